//! The formats of files, and what messages print.

mod arguments;
mod backup;
mod codec;
mod encrypted;
mod erased;
mod island;
mod passphrase;
mod secrets;

//! Mailboxes over IMAP and SMTP.
//!
//! A [`Mailbox`] is an inbox source. The `messaging` crate runs it under a lease, and commits each
//! mail together with the read position. The folder is never modified, and remains the only store
//! of originals and attachments.

mod account;
mod acknowledgement;
mod compose;
mod config;
mod cursor;
mod download;
mod error;
mod forward;
mod imap;
mod import;
mod mailbox;
mod message;
mod oauth;
mod original;
mod own_addresses;
mod read_mail;
mod reader;
mod responses;
mod rules;
mod sent;
#[cfg(test)]
mod server_tests;
mod smtp;
#[cfg(test)]
mod test_cluster;
mod text;
mod thread;
#[cfg(test)]
mod thread_property_tests;
#[cfg(test)]
mod thread_tests;
mod triage;

pub use config::{MailboxConfig, MailboxToml};
pub use mailbox::Mailbox;

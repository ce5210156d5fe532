//! Written conversations: web chat, mailboxes, Telegram and messenger adapters.

mod adapter;
mod admin;
pub mod chat;
mod chat_bench;
mod erasure;
mod mail;
mod reads;
mod supervisor;
mod telegram;
mod telegram_mock;

//! Web chat and messengers, from the customer to the agent.

mod adapter;
mod admin;
pub mod chat;
mod chat_bench;
mod supervisor;
mod telegram;
pub mod telegram_mock;

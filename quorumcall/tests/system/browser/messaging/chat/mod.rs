//! The chat widget and its server.

mod browser;
pub mod clients;
mod failover;
pub mod fixture;
mod server;
mod team;
pub mod widget;

//! The chat widget and its server.

mod browser;
pub mod clients;
mod failover;
pub mod fixture;
mod privacy;
mod server;
mod team;
pub mod widget;

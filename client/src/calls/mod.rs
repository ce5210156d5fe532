//! Typed calls of the gRPC API: queries, administrative commands, watches and backups.

pub(crate) mod administration;
mod backup;
pub mod commands;
pub(crate) mod dashboard;
pub(crate) mod export;
pub(crate) mod features;
mod history;
mod older_node;
pub(crate) mod query;
pub(crate) mod replicas;
pub(crate) mod watch;
pub mod webhook;
mod write_access;

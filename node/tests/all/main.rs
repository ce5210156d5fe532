//! The node's integration tests, in one binary so that linking and common code are paid for once.
//!
//! `cargo test -p quorumcall-node cluster::` runs the tests of one module.

#![allow(clippy::disallowed_methods, reason = "a test runs on this machine's clocks and chance")]

mod api;
mod bootstrapping;
mod cluster;
mod command_line;
mod common;
mod config;
mod deploy;
mod disk_rollback;
mod documentation;
mod drill;
mod error_codes;
mod former_leader;
mod handshake;
mod identities;
mod identity_files;
mod idle;
mod joining;
mod leader_placement;
mod metrics;
mod month;
mod one_thread;
mod operations;
mod other_clients;
mod quorum;
mod renewal;
mod replacement;
mod reports;
mod sessions;
mod sign_ins;
mod single_node;
mod sites;
mod source_address;
mod storage_log_suite;
mod unauthenticated;
mod upgrade;

//! The node's integration tests, in one binary so that linking and common code are paid for once.
//!
//! `cargo test -p quorumcall-node cluster::` runs the tests of one module.

#![allow(clippy::disallowed_methods, reason = "a test runs on this machine's clocks and chance")]

mod alone;
mod api;
mod cluster;
mod common;
mod config;
mod deploy;
mod documentation;
mod drill;
mod duty;
mod error_codes;
mod former_leader;
mod founding;
mod handshake;
mod identities;
mod identity_files;
mod joining;
mod metrics;
mod month;
mod one_thread;
mod other_clients;
mod placement;
mod program;
mod quiet;
mod quorum;
mod renewal;
mod replacement;
mod reports;
mod sessions;
mod sign_ins;
mod sites;
mod source;
mod storage_log_suite;
mod strangers;
mod upgrade;
mod went_back;

//! The node's integration tests, in one binary so that linking and common code are paid for once.
//!
//! `cargo test -p quorumcall-node cluster::` runs the tests of one module.

#![allow(clippy::disallowed_methods, reason = "a test runs on this machine's clocks and chance")]

mod api;
mod cluster;
mod common;
mod identity;
mod month;
mod program;
mod sessions;

//! End-to-end tests of the binary, using real local processes.
//!
//! `cargo test -p quorumcall drill::` runs one module. Tests that need a cluster take a
//! `test_support::Turn`, since a small machine cannot run many at once.
//!
//! Tests start in name order. The longest are in modules that sort early, so that they do not delay
//! the end of the run.

mod bench;
#[cfg(target_os = "linux")]
mod by_ssh;
mod cities;
mod cli;
mod console;
mod country_codes;
mod credentials;
mod demo;
mod deploy;
mod drain;
mod drill;
mod files;
mod from_nothing;
mod guides;
mod http;
mod island;
mod pages;
mod receiver;
mod recovery;
mod released;
mod replay_cluster;
mod restore;
mod roles;
mod slow_line;
mod terminal;
mod world;

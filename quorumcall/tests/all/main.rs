//! The program as people use it: real processes, on this machine.
//!
//! `cargo test -p quorumcall drill::` runs the tests of one module. Tests that need a cluster take
//! a [`test_support::Turn`]: many at once are too much for a small machine.
//!
//! Tests start in the order of their names. The longest ones are in modules that come early, so that nothing is left to
//! wait for in the end.

mod bench;
#[cfg(target_os = "linux")]
mod by_ssh;
mod cities;
mod cli;
mod console;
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

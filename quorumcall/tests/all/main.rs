//! End-to-end tests of the binary, using real local processes.
//!
//! `cargo test -p quorumcall drill::` runs one module. Tests that need a cluster take a
//! `test_support::ClusterPermit`, since a small machine cannot run many at once.
//!
//! Tests start in name order. The longest are in modules that sort early, so that they do not delay
//! the end of the run.

mod announcements;
mod ansible;
mod api_contract;
mod bench;
mod bootstrap;
mod campaigns;
mod cli;
mod console;
mod continuity;
mod country_codes;
mod credentials;
mod demo;
mod deploy;
mod drain;
mod drill;
mod files;
mod guides;
mod http;
mod incidents;
mod integrations;
mod island;
mod kubernetes;
mod messaging;
mod probes;
mod prompts;
mod proxies;
mod quality;
mod receiver;
mod recovery;
mod released;
mod replay_cluster;
mod restore;
mod roles;
mod s3;
mod scripts;
mod sites;
mod slow_link;
#[cfg(target_os = "linux")]
mod ssh_login;
mod start;
mod terminal;
mod web_app;
mod workforce;
mod world;

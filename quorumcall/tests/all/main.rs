//! End-to-end tests of the binary, using real local processes. Tests that need root or other
//! software belong to the target `system`.
//!
//! `cargo test -p quorumcall drill::` runs one module. Tests that need a cluster take a
//! `test_support::ClusterPermit`, since a small machine cannot run many at once.
//!
//! Tests start in name order. The longest are in modules that sort early, so that they do not delay
//! the end of the run.

mod agent_planning;
mod announcements;
mod automatic_backups;
mod bench;
mod bootstrap;
mod campaigns;
mod cli;
#[path = "../common/mod.rs"]
mod common;
mod console;
mod continuity;
mod country_codes;
mod credentials;
mod customer_export;
mod demo;
mod deploy;
mod drain;
mod drill;
mod files;
mod http_routes;
mod incidents;
mod island;
mod local_access;
mod messaging;
mod no_quorum;
mod node_errors;
mod partitions;
mod probes;
mod prompts;
mod recovery;
mod released;
mod replay_cluster;
mod resilience;
mod restore;
mod roles;
mod serve;
mod serve_admin;
mod serve_lifecycle;
mod serve_restore;
mod site_removal;
mod start;
mod terminal;
mod webhook_replay;

use common::{
    backups, demo_run, http, load_generator, orchestrated, pane, past_days, probing, receiver,
    sites, web_user, world,
};

//! The Quorumcall daemon: Raft, storage, peer networking, identity and the APIs around the `acd`
//! state machine.
//!
//! Modules depend only on those below them:
//!
//! ```text
//! program     the daemon's command line                      metrics     Prometheus metrics
//! daemon      runs a node: directory, sockets, maintenance   setup       loads and validates the directory
//! assemble    builds a node from its components              joining     node joins, certificate renewal
//! api         client services                                ssh_login   local SSH logins
//! peer_api    peer services                                  sessions    sessions without a certificate
//! island      island mode for a partitioned site
//! node        handle to a running node                       quorum      quorum status from heartbeats
//! streams     agent sessions and ingress streams             read_index  linearizable reads
//! leader      leader tasks                                   submit      the path of commands into the log
//! backup      backup and restore                             recovery    recovery from one surviving node
//! peers       Raft transport, members, peer clocks           founding    cluster bootstrap
//! replica     the replicated state machine                   rpc         gRPC over any byte stream
//! storage     log, snapshots and records on disk             drill       node isolation for drills
//! log_time    the clock that timestamps entries              identity    certificates and TLS
//! config      `node.toml`                                    environment injectable I/O and clock
//! runtime     the production tokio runtime                   raft        Raft types and storage
//! ```
//!
//! Any module may use `explain` (user-facing errors), `dir`, `panics`, `shutdown`, `stopwatch`
//! and `metric_types` (counters and histograms).

pub mod api;
mod assemble;
pub mod backup;
pub mod config;
#[allow(clippy::disallowed_methods, reason = "this module provides the real system dependencies")]
pub mod daemon;
pub mod dir;
pub mod drill;
pub mod environment;
pub mod explain;
pub mod founding;
pub mod identity;
pub mod island;
pub mod joining;
pub mod leader;
pub mod log_time;
pub mod metric_types;
#[allow(clippy::disallowed_methods, reason = "daemon code that uses real sockets")]
pub mod metrics;
mod node;
pub mod panics;
pub mod peer_api;
pub mod peers;
#[allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    reason = "this module wires a node to the real system dependencies"
)]
pub mod program;
pub mod quorum;
pub mod raft;
pub mod read_index;
pub mod recovery;
pub mod replica;
pub mod rpc;
mod runtime;
pub mod sessions;
pub mod setup;
pub mod shutdown;
#[allow(clippy::disallowed_methods, reason = "uses a real socket")]
pub mod ssh_login;
pub mod stopwatch;
pub mod storage;
pub mod streams;
pub mod submit;

pub use assemble::{Deps, IslandDir, IslandDirs, StartError};
pub use node::{CommandBacklog, Freshness, Node, Role};
pub use read_index::ReadError;
pub use runtime::TokioRuntime;

//! The Quorumcall daemon: Raft, peer networking, identity and the gRPC API around the `acd` state
//! machine. The [`storage`] crate holds everything on disk.
//!
//! Modules depend only on those in lower rows:
//!
//! ```text
//! program     the daemon's command line
//! daemon      runs a node: directory, sockets, upkeep
//! assemble    builds a node from its components        setup         loads the data directory
//! ssh_login   local SSH logins                         metrics       Prometheus metrics
//! api         client services                          peer_api      peer services
//! island      island mode for a partitioned site       joining       joins, certificate renewal
//! sessions    sessions without a certificate           backup        backup and restore
//! node        handle to a running node                 recovery      recovery from one node
//! streams     agent sessions and ingress streams       leader        leader tasks
//! read_index  linearizable reads                       quorum        quorum status from heartbeats
//! submit      the path of commands into the log        assets        replication of large files
//! peers       Raft transport, members, peer clocks     bootstrap     cluster bootstrap
//! replica     the replicated state machine             rpc           gRPC over any byte stream
//! drill       node isolation for drills                identity      certificates and TLS
//! log_time    the clock that timestamps entries        config        `node.toml`
//! environment injectable I/O and clock                 raft          Raft types
//! ```
//!
//! Any module may use `explain` (user-facing errors), `dir`, `panics`, `runtime` (the production
//! tokio runtime), `shutdown`, `stopwatch`, `holder_status` and `metric_types` (counters and
//! histograms).

pub mod api;
mod assemble;
pub mod assets;
pub mod backup;
pub mod bootstrap;
pub mod config;
#[allow(clippy::disallowed_methods, reason = "this module provides the real system dependencies")]
pub mod daemon;
pub mod dir;
pub mod drill;
pub mod environment;
mod errors;
pub mod explain;
pub mod holder_status;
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
pub mod streams;
pub mod submit;

pub use assemble::{Deps, IslandDir, IslandDirs, StartError};
pub use node::{CommandBacklog, Freshness, Node, Role};
pub use read_index::ReadError;
pub use runtime::TokioRuntime;

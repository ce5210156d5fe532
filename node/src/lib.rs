//! The daemon of Quorumcall: Raft, storage, peers, identity and the APIs around the state
//! machine of the crate `acd`.
//!
//! A map from the top: modules use those below them.
//!
//! ```text
//! program     the commands of the daemon                         metrics     for Prometheus
//! daemon      a node on this machine: folder, sockets, upkeep    setup       reads and checks its folder
//! assemble    makes a node of its parts                          joining     lets nodes join, renews certificates
//! api         services for clients                               ssh_login   log-ins by SSH on this machine
//! peer_api    services for other nodes                           sessions    of people without a certificate
//! island      a city that is cut off serves its own callers
//! node        the handle of a running node                       quorum      whether heartbeats confirm a quorum
//! streams     sessions of agents, streams of front ends          read_index  linearizable reads
//! leader      the leader's own work                              submit      commands on their way into the log
//! backup      a cluster in one file                              recovery    a new beginning from one survivor
//! peers       Raft's network, the members, their clocks          founding    several nodes at once
//! replica     the copy of the contact centre that Raft drives    rpc         gRPC over any byte stream
//! storage     log, snapshots and records on disk                 drill       cuts a node off for a drill
//! log_time    the clock that stamps entries                      identity    certificates, TLS
//! config      `node.toml`                                        seams       disk, network and clock, from outside
//! runtime     tokio, as real machines have it                    raft        Raft's types, and their stored form
//! ```
//!
//! All of them may use `explain` (errors for people), `folder`, `panics`, `shutdown`, `stopwatch` and `tally` (counters).

pub mod api;
mod assemble;
pub mod backup;
pub mod config;
#[allow(clippy::disallowed_methods, reason = "here the seams are filled with this machine's")]
pub mod daemon;
pub mod drill;
pub mod explain;
pub mod folder;
pub mod founding;
pub mod identity;
pub mod island;
pub mod joining;
pub mod leader;
pub mod log_time;
#[allow(clippy::disallowed_methods, reason = "a part of the daemon: sockets of this machine")]
pub mod metrics;
mod node;
pub mod panics;
pub mod peer_api;
pub mod peers;
#[allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    reason = "the seams of a node are filled here, with those of this machine"
)]
pub mod program;
pub mod quorum;
pub mod raft;
pub mod read_index;
pub mod recovery;
pub mod replica;
pub mod rpc;
mod runtime;
pub mod seams;
pub mod sessions;
pub mod setup;
pub mod shutdown;
#[allow(clippy::disallowed_methods, reason = "a socket of this machine")]
pub mod ssh_login;
pub mod stopwatch;
pub mod storage;
pub mod streams;
pub mod submit;
pub mod tally;

pub use assemble::{Deps, IslandFolder, IslandFolders, StartError};
pub use node::{Freshness, Load, Node, Role};
pub use read_index::ReadError;
pub use runtime::TokioRuntime;

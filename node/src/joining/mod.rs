//! Joining a new node to a running cluster.
//!
//! ```text
//!   quorumcall cluster join-token        quorumcall-node join            cluster node
//!   secret, CA hash ───────────────────▶ key, disk ── join.pending
//!                                        Join(request, disk, proof) ───▶ validate the token (state)
//!                                                                        RedeemToken ─▶ log
//!                                        node id, certificate, members ◀ sign
//!                                        node.identity, node.toml, joined.toml, marker
//!                                        run ◀──────── entries ───────── the leader adds a learner
//! ```
//!
//! The operator's CLI generates the secret, which only the token and the joiner hold; it never
//! reaches a cluster node, log or snapshot. The secret seeds a key pair: the log stores a hash of
//! the public key, and the joiner signs its request with the private key.
//!
//! Every step can be interrupted and retried. The joiner persists its random values before sending
//! a request, and the cluster assigns the same node id to the same key and disk.

mod address;
mod ca_key;
mod client;
mod error;
mod greeting;
mod pending;
mod proof;
mod rate_limit;
mod record;
mod renewal;
mod service;
mod token;

pub(crate) use address::announce_address;
pub use ca_key::CaKeyReplicator;
pub(crate) use ca_key::is_ca_key_holder;
pub use client::request_join;
pub use error::JoinError;
pub(crate) use greeting::greet;
pub use pending::{PENDING_FILE, PendingJoin};
pub use proof::TokenKey;
pub use record::{JOINED_FILE, JoinedRecord};
pub use renewal::{Renewal, renew_at_start};
pub use service::JoiningService;
pub(crate) use service::MESSAGE_BYTES_MAX;
pub use token::Token;

use acd::ids::{NodeId, SiteId};
use rustls::pki_types::CertificateDer;

use crate::config::Timing;
use crate::raft::Member;

/// The cluster's response to a successful join.
#[derive(Clone, Debug)]
pub struct JoinGrant {
    pub node: NodeId,
    pub site: SiteId,
    pub certificate: CertificateDer<'static>,
    pub ca_certificate: CertificateDer<'static>,
    pub timing: Timing,
    /// The current members, by node id.
    pub members: Vec<(u64, Member)>,
}

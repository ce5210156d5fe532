//! A client for a Quorumcall cluster, with automatic failover between nodes.
//!
//! ```text
//! identity file → Client ─┬─ channel to endpoint 1 (mutual TLS, connected on first use)
//!                         ├─ channel to endpoint 2
//!                         └─ …
//! ```
//!
//! [`Client`] makes individual calls. [`Ingress`] and [`Desktop`] maintain the streams of ingresses
//! and agents, and move to another node when theirs fails. [`Boards`] and [`watch::Watch`] follow
//! the state and the events at one node.
//!
//! # Retries
//!
//! A call is tried on each node in turn until the deadline. If every node asks to retry later, the
//! client retries for only one second, and a command does not then wait for nodes that are down.
//!
//! Commands are idempotent through a contact id, token or request id, so the client retries them
//! until the outcome is known. At the deadline it reports the outcome as unknown.
//!
//! If a node hangs, the call moves to another node within half a second, and later calls try the
//! slow node last. A node that is working on a long response gets a share of the deadline.
//!
//! An identity may list the nodes of only one site. The other nodes are cached next to it and tried
//! when none of the listed nodes can respond.
//!
//! # Stale reads
//!
//! A halted or partitioned node still responds with the state that it has. Reads therefore prefer a
//! current response, and fall back to the best stale response only if there is none.
//!
//! # Upgrades
//!
//! During an upgrade, older nodes do not implement every call. Such a node is tried only once. The
//! other nodes are retried for one second for a read, and until the deadline for a command. An
//! `Unimplemented` error means that none of them could respond.
//!
//! # Modules
//!
//! Each directory depends only on those below it.
//!
//! | directory | purpose |
//! |---|---|
//! | `compat` | deprecated names of released items |
//! | [`customer_export`] | all data of one customer, for a subject access request |
//! | `streams` | ingress and agent streams |
//! | [`islands`] | island mode for partitioned sites |
//! | `certificates` | keys, certificate issuance and renewal, join tokens |
//! | `calls` | queries, administration, backups, dashboards, [`commands`], [`watch`], [`webhook`] |
//! | `connection` | [`Client`], identities, mutual TLS, [`ssh_login`], retries and failover |
//! | `secrets` | API keys, session secrets, invitations, SSH keys |
//! | `sections` | the features' parts of an agent's session: [`Sections`] |
//! | `json` | [`live`], [`counters`], [`period`], [`quality`], [`responses`], [`scores`], [`surveys`], [`record`], [`message`], [`transcript`], [`incident`], [`ivr`], [`rebalancing`], [`resilience`], [`backups`], [`labels`] |

#![warn(missing_docs)]

mod calls;
mod certificates;
mod compat;
mod connection;
pub mod customer_export;
pub mod islands;
mod json;
mod secrets;
mod sections;
mod streams;

pub use calls::administration::administer_at;
pub use calls::dashboard::Boards;
pub use calls::export::{Export, ExportWithoutHistory};
pub use calls::features::automatic_backups::ExportedKey;
pub use calls::features::messages::ThreadFeed;
pub use calls::features::recording_problems::has_unattributed_parts;
pub use calls::query::Question;
pub use calls::replicas::Comparison;
pub use calls::{commands, webhook};
pub use certificates::new_key::{NewKey, NewKeyError};
pub use certificates::renewal::RenewalError;
pub use certificates::token::{ADDRESSES_MAX as TOKEN_ADDRESSES_MAX, Secret};
#[allow(deprecated)]
pub use compat::{DesktopNews, IngressNews, ProgramKey};
pub use connection::error::ClientError;
pub use connection::identity::{Identity, IdentityError};
pub use connection::liveness::until_silent;
pub use connection::outcome::Committed;
pub use connection::response_freshness::{CURRENT_MS_MAX, Fresh, is_current};
pub use connection::tls::{CertificateExpired, certificate_expiry_ms};
pub use connection::translation::{set_error_translator, with_error_translator};
pub use connection::{ACT_BYTES, Client, answer_bytes_max, new_request, reads};
pub use json::{
    backups, counters, incident, ivr, labels, live, message, period, quality, rebalancing, record,
    resilience, responses, scores, surveys, transcript,
};
pub use proto::ATTACHMENT_BYTES_MAX;
pub use secrets::api_key::ApiKey;
pub use secrets::bearer::{Bearer, SessionSecret};
pub use secrets::invitation::Invitation;
pub use secrets::ssh_key::{SshKeyError, SshPublicKey};
pub use sections::{Sections, SessionSection};
pub use streams::desktop::{Desktop, DesktopUpdate};
pub use streams::endpoint::Endpoint;
pub use streams::ingress::{Ingress, IngressUpdate, event_age_ms};
pub use streams::timeline::Timeline;

pub mod ssh_login {
    //! SSH login through the local node.
    //!
    //! The node knows users who log in over SSH, so they need no certificate. Their session is also
    //! valid on other nodes.

    #[allow(deprecated)]
    pub use crate::compat::Visit;
    pub use crate::connection::ssh_login::*;
}

/// Watches: streams of cluster events from one node, entry by entry.
pub mod watch {
    pub use crate::calls::watch::*;
    #[allow(deprecated)]
    pub use crate::compat::Happened;
}

//! Identities: a cluster's certificate authority, the certificates that it issues, and mutual TLS
//! with them.
//!
//! Each cluster has its own authority ([`Authority`]), so certificates of other clusters are
//! worthless here. A certificate names exactly one principal of exactly one cluster
//! ([`principal_of`]). The principal's rights are state of the contact centre and not in the
//! certificate. A node's peers check whether it is still a member.
//!
//! - Nodes have Ed25519 keys: signatures and keys have one length, so that a handshake between the
//!   same two nodes is the same number of bytes on every run, which a simulation with a modelled
//!   network needs; and there is no random number per signature to get wrong. So has the authority.
//! - People and machines have P-256 keys, which every TLS library can use. A node shows a second
//!   certificate, with a P-256 key, to clients without Ed25519 ([`KeyKind`]). The authority's
//!   signature in it is no obstacle: BoringSSL checks Ed25519 in certificates, but does not offer
//!   it.
//! - All connections are TLS 1.3 with certificates on both sides, without resumption: a resumed
//!   session would outlive the check of the certificate. Two kinds of clients show none: joiners
//!   ([`join_name`]), who can only ask for one, and log-ins by SSH, which show the secret of their session.
//! - A node's certificate is renewed while it is valid ([`Renewal`](crate::joining::Renewal)); open
//!   connections keep the old one.
//! - This module reads no clock. The caller sets validities, and verification asks the node's
//!   [`WallClock`](crate::seams::WallClock).
//!
//! Cost of a handshake for each end: one signature and two verifications of Ed25519, two
//! multiplications of X25519, and about 1 KiB sent.

mod ca;
mod credentials;
mod error;
mod expiry;
mod files;
mod handshake;
mod keeper;
mod key_kept;
mod key_kind;
mod names;
mod outside;
mod pin;
mod request;
mod tls;
mod validity;

pub use ca::{Authority, authority_cluster, serial};
pub use credentials::{Credentials, Held};
pub use error::IdentityError;
pub use expiry::{CredentialKind, Expiry, HttpsReports, expiries, utc_date};
pub use files::{Identity, read_private, write_private};
pub use handshake::HandshakeError;
pub use keeper::Keeper;
pub use key_kept::KeyKept;
pub use key_kind::KeyKind;
pub use names::{ClusterId, Signed, join_name, node_name, principal_of};
pub(crate) use names::{is_join_name, node_of, node_principal, parse_hex};
pub(crate) use outside::outside_config;
#[cfg(test)]
pub(crate) use outside::trusting;
pub use request::{NewKey, SigningRequest, Subject, fingerprint, sha256};
pub use tls::{ALPN, client_config, joining_config, peer_principal, pinned_config, server_config};
pub use validity::{SKEW, Validity};

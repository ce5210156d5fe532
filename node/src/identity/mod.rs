//! Identities: the cluster's certificate authority (CA), the certificates it issues, and mutual
//! TLS.
//!
//! Each cluster has its own CA ([`CertificateAuthority`]), so certificates of other clusters are
//! never trusted. A certificate names exactly one principal in one cluster ([`principal_of`]).
//! Permissions are replicated state and are not part of the certificate. Peers check separately
//! whether a node is still a member.
//!
//! - Nodes and the CA use Ed25519 keys. Signatures and keys have a fixed length, so a handshake
//!   between two nodes has the same size on every run, as deterministic network simulation
//!   requires, and signing needs no per-signature randomness.
//! - Users and machines use P-256 keys, which every TLS library supports. A node presents a second,
//!   P-256 certificate to clients without Ed25519 ([`KeyKind`]). The CA's signature on it is no
//!   obstacle: BoringSSL verifies Ed25519 in certificates, although it does not offer it in
//!   handshakes.
//! - All connections use mutual TLS 1.3 without resumption, since a resumed session would bypass
//!   certificate validation. Two kinds of client present no certificate: joining nodes
//!   ([`join_name`]), which can only request one, and SSH logins, which present a session secret.
//! - Node certificates are renewed before they expire ([`Renewal`](crate::joining::Renewal)). Open
//!   connections keep the old certificate.
//! - This module never reads the system clock. Callers supply validity periods, and verification
//!   uses the node's [`WallClock`](crate::environment::WallClock).
//!
//! A handshake costs each side one Ed25519 signature, two verifications, two X25519 multiplications
//! and about 1 KiB of traffic.

mod ca;
mod ca_key_presence;
mod credentials;
mod error;
mod expiry;
mod external_tls;
mod files;
mod handshake;
mod key_kind;
mod names;
mod pin;
mod request;
mod sealing;
mod secret_store;
mod tls;
mod validity;

pub use ca::{CertificateAuthority, ca_cluster_id, to_serial_number};
pub use ca_key_presence::CaKeyPresence;
pub use credentials::{ActiveIdentities, Credentials};
pub use error::IdentityError;
pub use expiry::{
    CredentialKind, Expiry, HttpsReports, HttpsValidity, expiring_credentials, utc_date,
};
#[cfg(test)]
pub(crate) use external_tls::config_with_roots;
pub(crate) use external_tls::external_tls_config;
pub use files::{Identity, read_private, write_private};
pub(crate) use files::{endpoint_lines, read_endpoints};
pub use handshake::HandshakeError;
pub use key_kind::KeyKind;
pub use names::{CertificateInfo, ClusterId, join_name, node_name, principal_of};
pub(crate) use names::{is_join_name, node_of, node_principal, parse_hex};
pub use request::{NewKey, SigningRequest, Subject, fingerprint, sha256};
pub use sealing::SealingKey;
pub use secret_store::SecretStore;
pub use tls::{ALPN, client_config, joining_config, peer_principal, pinned_config, server_config};
pub use validity::{CLOCK_SKEW, Validity};

//! Subject names in certificates.
//!
//! Every certificate identifies its principal by a single URI in the form of a SPIFFE ID
//! (SPIFFE-ID.md, section 2):
//!
//! ```text
//! spiffe://<cluster, 32 hex digits>.quorumcall.internal/principal/<slug>
//! ```
//!
//! A DNS name would not suffice: a slug may contain dots, which separate labels, and may end in a
//! hyphen, which a label may not. A URI path holds any slug unescaped, so names are unambiguous.
//! SPIFFE uses this form for the same reason, and proxies understand it.
//!
//! TLS server verification uses DNS names, so a node's certificate also has
//! `node-7.<cluster>.quorumcall.internal` ([`node_name`]) and, for clients that accept any node,
//! `nodes.<cluster>.quorumcall.internal`. Only node certificates have these names and are valid for
//! servers.

use std::fmt;
use std::str::FromStr;

use acd::ids::{NodeId, PrincipalId};
use acd::time::LogTime;
use rustls::pki_types::{CertificateDer, DnsName, ServerName};
use webpki::EndEntityCert;

use super::{IdentityError, Validity};

/// The DNS domain of all names in cluster certificates. `.internal` is reserved for private use
/// (ICANN, 2024).
const DOMAIN: &str = "quorumcall.internal";

/// The prefix of the TLS server name that a joining node dials.
const JOIN_PREFIX: &str = "join.";

/// A cluster id, generated randomly at bootstrap and formatted as 32 hex digits.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ClusterId(pub u128);

impl fmt::Display for ClusterId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:032x}", self.0)
    }
}

impl fmt::Debug for ClusterId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

/// The error returned when an id is not 32 lower-case hex digits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("expected 32 lower-case hexadecimal digits")]
pub struct ParseHexError;

/// Parses exactly 32 lower-case hex digits. The form is canonical, so ids can be compared as
/// strings.
pub(crate) fn parse_hex(text: &str) -> Result<u128, ParseHexError> {
    let digit = |b: u8| b.is_ascii_digit() || (b'a'..=b'f').contains(&b);
    if text.len() != 32 || !text.bytes().all(digit) {
        return Err(ParseHexError);
    }
    u128::from_str_radix(text, 16).map_err(|_| ParseHexError)
}

impl FromStr for ClusterId {
    type Err = ParseHexError;

    fn from_str(text: &str) -> Result<Self, ParseHexError> {
        parse_hex(text).map(Self)
    }
}

pub(crate) fn node_principal(node: NodeId) -> PrincipalId {
    // "node-" and at most 20 digits form a slug.
    PrincipalId::new(&format!("node-{}", node.0)).expect("a slug")
}

/// Returns the node id if `principal` is a node's name.
pub(crate) fn node_of(principal: &PrincipalId) -> Option<NodeId> {
    let digits = principal.as_str().strip_prefix("node-")?;
    let number: u64 = digits.parse().ok()?;
    (number.to_string() == digits).then_some(NodeId(number))
}

pub(super) fn node_dns_name(cluster: ClusterId, node: NodeId) -> String {
    format!("node-{}.{cluster}.{DOMAIN}", node.0)
}

/// Returns the DNS name shared by all nodes of the cluster.
pub(super) fn shared_dns_name(cluster: ClusterId) -> String {
    format!("nodes.{cluster}.{DOMAIN}")
}

/// Returns the server name that a joining node without an identity uses to dial any node.
///
/// For this name, the server also presents the CA certificate and requests no client certificate. A
/// separate port would need a second address in every token and firewall, and without a dedicated
/// name, unauthenticated clients could speak HTTP/2 to every node.
pub fn join_name(cluster: ClusterId) -> ServerName<'static> {
    ServerName::DnsName(
        DnsName::try_from(join_dns_name(cluster)).expect("the name must be a valid DNS name"),
    )
}

fn join_dns_name(cluster: ClusterId) -> String {
    format!("{JOIN_PREFIX}{cluster}.{DOMAIN}")
}

/// Returns whether `name` is a TLS server name that joining nodes dial, for this or any other
/// cluster. A joining node with a wrong address may name another cluster.
pub(crate) fn is_join_name(name: &str) -> bool {
    name.starts_with(JOIN_PREFIX) && name.ends_with(DOMAIN)
}

/// A certificate's serial number and signing time. The time keeps a reused principal name from
/// inheriting its predecessor's certificates.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CertificateInfo {
    pub serial: u128,
    /// The signing time, by the issuer's clock. Meaningless for node certificates.
    pub signed_at: LogTime,
}

impl CertificateInfo {
    /// Extracts the serial number and signing time from a certificate issued by this cluster's CA.
    ///
    /// # Errors
    ///
    /// Returns [`IdentityError::BadCertificate`] if it cannot be parsed or its serial number
    /// exceeds 16 bytes.
    pub(super) fn of(certificate: &CertificateDer<'_>) -> Result<Self, IdentityError> {
        let bad = IdentityError::BadCertificate;
        let Ok(parsed) = EndEntityCert::try_from(certificate) else { return Err(bad) };
        let bytes = parsed.serial();
        let mut number = [0; 16];
        let Some(start) = number.len().checked_sub(bytes.len()) else { return Err(bad) };
        number[start..].copy_from_slice(bytes);
        let serial = u128::from_be_bytes(number);
        Ok(Self { serial, signed_at: Validity::of(certificate)?.signed_at() })
    }
}

/// Returns the server name for dialling a node. The handshake succeeds only if the peer has this
/// cluster's certificate for exactly that node.
pub fn node_name(cluster: ClusterId, node: NodeId) -> ServerName<'static> {
    // Always valid: labels hold only letters, digits and inner hyphens, and have at most 32
    // characters.
    let name =
        DnsName::try_from(node_dns_name(cluster, node)).expect("the name must be a valid DNS name");
    ServerName::DnsName(name)
}

pub(super) fn spiffe_uri(cluster: ClusterId, principal: &PrincipalId) -> String {
    format!("spiffe://{cluster}.{DOMAIN}/principal/{principal}")
}

/// Parses the cluster and principal from a SPIFFE URI.
fn parse_uri(uri: &str) -> Option<(ClusterId, PrincipalId)> {
    let rest = uri.strip_prefix("spiffe://")?;
    let (domain, path) = rest.split_once('/')?;
    let cluster = domain.strip_suffix(DOMAIN)?.strip_suffix('.')?.parse().ok()?;
    let principal = PrincipalId::new(path.strip_prefix("principal/")?).ok()?;
    Some((cluster, principal))
}

/// Returns the cluster and principal that a certificate names.
pub(super) fn parse_subject(
    certificate: &CertificateDer<'_>,
) -> Result<(ClusterId, PrincipalId), IdentityError> {
    let parsed = EndEntityCert::try_from(certificate).map_err(|_| IdentityError::BadCertificate)?;
    let mut uris = parsed.valid_uri_names();
    // Reject multiple URIs, since different verifiers could pick different ones.
    match (uris.next(), uris.next()) {
        (Some(uri), None) => parse_uri(uri).ok_or(IdentityError::NoPrincipal),
        _ => Err(IdentityError::NoPrincipal),
    }
}

/// Returns the principal that a certificate names. Does not check signatures, so the certificate
/// must already be verified.
///
/// # Errors
///
/// Returns [`IdentityError::BadCertificate`], [`IdentityError::NoPrincipal`] unless there is
/// exactly one well-formed URI, or [`IdentityError::OtherCluster`].
pub fn principal_of(
    certificate: &CertificateDer<'_>,
    cluster: ClusterId,
) -> Result<PrincipalId, IdentityError> {
    let (peer_cluster, principal) = parse_subject(certificate)?;
    if peer_cluster != cluster {
        return Err(IdentityError::OtherCluster { ours: cluster, theirs: peer_cluster });
    }
    Ok(principal)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_slug_round_trips_through_uri() {
        let cluster = ClusterId(0xfeed);
        let long = format!("{}.", "9".repeat(62));
        for slug in ["a", "0", "a.", "a-", "a_", "a..b", "a.-.b", "node-3", "x.y_z-", &long] {
            let principal = PrincipalId::new(slug).unwrap();
            let uri = spiffe_uri(cluster, &principal);
            assert_eq!(parse_uri(&uri), Some((cluster, principal)), "{uri}");
        }
    }

    #[test]
    fn malformed_uris_are_rejected() {
        let cluster = "0000000000000000000000000000feed";
        for uri in [
            "".to_owned(),
            format!("spiffe://{cluster}.quorumcall.internal/principal/"),
            format!("spiffe://{cluster}.quorumcall.internal/principal/a/b"),
            format!("spiffe://{cluster}.quorumcall.internal/principal/A"),
            format!("spiffe://{cluster}.quorumcall.internal/agent/a"),
            format!("spiffe://{cluster}quorumcall.internal/principal/a"),
            format!("spiffe://{cluster}.quorumcall.internal.evil.example/principal/a"),
            "spiffe://feed.quorumcall.internal/principal/a".to_owned(),
            "spiffe://0000000000000000000000000000FEED.quorumcall.internal/principal/a".to_owned(),
            format!("https://{cluster}.quorumcall.internal/principal/a"),
        ] {
            assert_eq!(parse_uri(&uri), None, "{uri}");
        }
    }

    #[test]
    fn only_canonical_numbers_are_nodes() {
        let node = |slug| node_of(&PrincipalId::new(slug).unwrap());
        assert_eq!(node("node-7"), Some(NodeId(7)));
        for slug in ["node-", "node-07", "node-7a", "node-7.", "node7", "a-node-7"] {
            assert_eq!(node(slug), None, "{slug}");
        }
    }

    #[test]
    fn maximum_node_id_has_valid_name() {
        node_name(ClusterId(u128::MAX), NodeId(u64::MAX));
        assert_eq!(node_of(&node_principal(NodeId(u64::MAX))), Some(NodeId(u64::MAX)));
    }
}

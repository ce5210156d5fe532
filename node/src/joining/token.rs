//! Join token parsing.

use std::fmt;

use acd::ids::SiteId;
use data_encoding::BASE64URL_NOPAD;
use prost::Message;
use proto::api::v1 as api;
use proto::stored::v1 as stored;

use super::{JoinError, TokenKey};
use crate::config::is_address;
use crate::identity::{ClusterId, sha256};

/// Prefix of a join token, including the format version.
const PREFIX: &str = "qcj2.";
/// Prefix of legacy join tokens, whose secret was sent over the wire.
const LEGACY_PREFIX: &str = "qcj1.";
/// Length of a join token's trailing checksum, in bytes.
const CHECKSUM_BYTES: usize = 4;
/// Maximum length of a join token: enough for five 259-byte addresses and the other fields.
const TEXT_BYTES_MAX: usize = 4_096;
const ADDRESSES_MAX: usize = 5;

/// A parsed join token. Only the cluster can determine whether it is valid.
pub struct Token {
    pub cluster: ClusterId,
    /// The SHA-256 hash of the CA certificate.
    pub ca_hash: [u8; 32],
    /// The token's secret, which is never transmitted.
    pub secret: [u8; 32],
    /// Addresses of cluster nodes.
    pub addresses: Vec<String>,
    /// The site of the joining node.
    pub site: SiteId,
    /// The role of the joining node.
    pub role: stored::NodeRole,
    /// The expiry, in milliseconds since the Unix epoch by the cluster's clock.
    pub expires_ms: u64,
    /// The options that `quorumcall serve` inherits, or an empty string.
    pub serve_toml: String,
    /// The id of the member that the joining node replaces.
    pub replaces: Option<u64>,
}

impl fmt::Debug for Token {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Token")
            .field("cluster", &self.cluster)
            .field("site", &self.site)
            .finish_non_exhaustive()
    }
}

impl Token {
    /// Parses the output of `quorumcall cluster join-token`, ignoring surrounding whitespace.
    ///
    /// # Errors
    ///
    /// Returns [`JoinError::Token`] if the text is malformed.
    pub fn parse(text: &str) -> Result<Self, JoinError> {
        let refused = |what| JoinError::Token { what };
        // `--token "$(cat file)"` keeps a byte-order mark.
        let text = text.trim_start_matches('\u{feff}').trim();
        if text.len() > TEXT_BYTES_MAX {
            return Err(refused("the token is too long"));
        }
        if text.starts_with(LEGACY_PREFIX) {
            return Err(refused(
                "the token was created by an older release; create a new one with the version \
                 that the cluster runs",
            ));
        }
        let coded = text.strip_prefix(PREFIX);
        let coded = coded.ok_or_else(|| refused("the token does not start with `qcj2.`"))?;
        let damaged = || refused("the token is corrupt; it may have been copied incompletely");
        let bytes = BASE64URL_NOPAD.decode(coded.as_bytes()).map_err(|_| damaged())?;
        let at = bytes.len().checked_sub(CHECKSUM_BYTES).ok_or_else(damaged)?;
        let (message, check) = bytes.split_at(at);
        if sha256(&[message])[..CHECKSUM_BYTES] != *check {
            return Err(damaged());
        }
        // The checksum matches, so any further error is not due to corruption.
        let decoded = api::JoinToken::decode(message).map_err(|_| damaged())?;
        let invalid = || refused("the token contains data that this version does not support");
        let role = stored::NodeRole::try_from(decoded.role).unwrap_or_default();
        if role == stored::NodeRole::Unspecified
            || !(1..=ADDRESSES_MAX).contains(&decoded.addresses.len())
            || !decoded.addresses.iter().all(|address| is_address(address, false))
        {
            return Err(invalid());
        }
        Ok(Self {
            cluster: ClusterId(u128::from_be_bytes(
                fixed_bytes(&decoded.cluster).ok_or_else(invalid)?,
            )),
            ca_hash: fixed_bytes(&decoded.authority).ok_or_else(invalid)?,
            secret: fixed_bytes(&decoded.secret).ok_or_else(invalid)?,
            addresses: decoded.addresses,
            role,
            site: SiteId::new(&decoded.site).map_err(|_| invalid())?,
            expires_ms: decoded.expires_ms,
            serve_toml: decoded.serve_toml,
            replaces: decoded.replaces,
        })
    }

    /// Returns whether the token's cluster uses `ca_certificate`, in DER.
    pub fn has_ca(&self, ca_certificate: &[u8]) -> bool {
        sha256(&[ca_certificate]) == self.ca_hash
    }

    /// Returns the key with which the joiner signs its request.
    pub fn key(&self) -> TokenKey {
        TokenKey::from_secret(&self.secret)
    }

    /// Returns the hash that identifies the token in the replicated state.
    pub fn hash(&self) -> u128 {
        self.key().hash()
    }
}

pub(super) fn fixed_bytes<const N: usize>(bytes: &[u8]) -> Option<[u8; N]> {
    bytes.try_into().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn text(change: impl FnOnce(&mut api::JoinToken)) -> String {
        let mut token = api::JoinToken {
            cluster: vec![7; 16].into(),
            authority: vec![8; 32].into(),
            secret: vec![9; 32].into(),
            addresses: vec!["127.0.0.1:7101".into()],
            site: "lviv".into(),
            role: stored::NodeRole::Voter.into(),
            expires_ms: 5,
            ..Default::default()
        };
        change(&mut token);
        let mut bytes = token.encode_to_vec();
        let check = sha256(&[&bytes]);
        bytes.extend(&check[..4]);
        format!("qcj2.{}", BASE64URL_NOPAD.encode(&bytes))
    }

    #[test]
    fn token_round_trips() {
        let token = Token::parse(&format!(" {}\n", text(|_| {}))).unwrap();
        assert_eq!((token.site.as_str(), token.expires_ms), ("lviv", 5));
        assert_eq!((token.secret, token.ca_hash), ([9; 32], [8; 32]));
        assert_eq!(token.hash(), TokenKey::from_secret(&[9; 32]).hash());
        assert!(!format!("{token:?}").contains('9'), "no secret is shown");
    }

    #[test]
    fn truncated_or_corrupt_token_is_malformed() {
        let whole = text(|_| {});
        for cut in 0..whole.len() {
            let error = Token::parse(&whole[..cut]).unwrap_err();
            assert!(error.to_string().contains("E-TOKEN-MALFORMED"), "{error}");
        }
        for at in 5..whole.len() {
            let mut bytes = whole.clone().into_bytes();
            bytes[at] = if bytes[at] == b'A' { b'B' } else { b'A' };
            assert!(Token::parse(std::str::from_utf8(&bytes).unwrap()).is_err(), "at {at}");
        }
        assert!(Token::parse(&"q".repeat(5_000)).is_err());
        let former = Token::parse(&whole.replacen('2', "1", 1)).unwrap_err();
        assert!(former.to_string().contains("older release"), "{former}");
    }

    #[test]
    fn token_with_invalid_fields_is_rejected() {
        let invalid: [fn(&mut api::JoinToken); 6] = [
            |token| token.secret = vec![9; 31].into(),
            |token| token.addresses.clear(),
            |token| token.addresses = vec!["a:1".into(); 6],
            |token| token.addresses = vec!["not an address".into()],
            |token| token.site = "Lviv".into(),
            |token| token.role = 0,
        ];
        for change in invalid {
            assert!(Token::parse(&text(change)).is_err());
        }
    }
}

//! API keys: secrets, shown only once, with which a gateway acts on behalf of an integration.

use std::fmt;
use std::net::IpAddr;

use acd::ssh_key::PublicKey;
use data_encoding::{BASE32_NOPAD, HEXLOWER};
use rand::Rng;
use ring::digest::{SHA256, digest};
use tonic::Request;
use tonic::metadata::{Ascii, MetadataValue};

/// The prefix of all API keys, so that people and secret scanners recognise them.
const PREFIX: &str = "qc_";
/// Number of random bytes per API key. 160 bits cannot be guessed and encode as 32 base32
/// characters.
const SECRET_BYTES: usize = 20;
const SECRET_DIGITS: usize = 32;

/// An API key's secret. `Debug` redacts it.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct ApiKey {
    secret: String,
    /// The address from which the integration called the gateway, if known.
    address: Option<IpAddr>,
}

/// Generates a random secret with the given prefix.
pub(crate) fn generate_secret(prefix: &str) -> String {
    let mut bytes = [0; SECRET_BYTES];
    rand::rng().fill_bytes(&mut bytes);
    format!("{prefix}{}", BASE32_NOPAD.encode(&bytes).to_ascii_lowercase())
}

impl fmt::Debug for ApiKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("qc_…")
    }
}

impl ApiKey {
    /// Generates a random key from the system's entropy source.
    #[doc(alias = "generate")]
    pub fn draw() -> Self {
        Self { secret: generate_secret(PREFIX), address: None }
    }

    /// Parses a key. Returns `None` if the format is invalid.
    pub fn parse(text: &str) -> Option<Self> {
        is_secret(text, PREFIX).then(|| Self { secret: text.to_owned(), address: None })
    }

    /// Returns the secret in clear, for showing to its owner.
    pub fn reveal(&self) -> &str {
        &self.secret
    }

    /// Returns the secret's hash, which is all that the cluster stores.
    pub fn public(&self) -> PublicKey {
        PublicKey::of_program(sha256(&self.secret))
    }

    /// Deterministically derives 32 hex digits from the key and `text`.
    pub fn derive(&self, text: &str) -> String {
        derive_hex(&self.secret, text)
    }

    /// Attaches the integration's IP address, which requests made with this key then pass on for
    /// the audit log.
    #[doc(alias = "with_source_address")]
    pub fn used_from(self, address: IpAddr) -> Self {
        Self { address: Some(address), ..self }
    }

    /// Creates a request authenticated with this key, to send over a gateway's connection.
    pub fn request<T>(&self, message: T) -> Request<T> {
        let mut request = bearer_request(&self.secret, message);
        let address = self.address.map(|address| address.to_string());
        // Addresses are valid metadata.
        if let Some(Ok(address)) = address.map(MetadataValue::<Ascii>::try_from) {
            request.metadata_mut().insert(proto::PROGRAM_ADDRESS, address);
        }
        request
    }
}

/// Returns whether `text` is `prefix` followed by a well-formed secret.
pub(crate) fn is_secret(text: &str, prefix: &str) -> bool {
    let is_digit = |b: u8| matches!(b, b'a'..=b'z' | b'2'..=b'7');
    text.strip_prefix(prefix)
        .is_some_and(|digits| digits.len() == SECRET_DIGITS && digits.bytes().all(is_digit))
}

pub(crate) fn sha256(text: &str) -> [u8; 32] {
    let mut hash = [0; 32];
    hash.copy_from_slice(digest(&SHA256, text.as_bytes()).as_ref());
    hash
}

/// Derives 32 hex digits from `secret` and `text`.
pub(crate) fn derive_hex(secret: &str, text: &str) -> String {
    HEXLOWER.encode(&sha256(&format!("{secret}\0{text}"))[..16])
}

/// Creates a request with `secret` as its bearer token.
pub(crate) fn bearer_request<T>(secret: &str, message: T) -> Request<T> {
    let mut request = Request::new(message);
    // Cannot fail: secrets have only letters, digits and `_`.
    if let Ok(mut bearer) = MetadataValue::<Ascii>::try_from(format!("Bearer {secret}")) {
        bearer.set_sensitive(true);
        request.metadata_mut().insert("authorization", bearer);
    }
    request
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn key_round_trips_and_invalid_text_is_rejected() {
        let key = ApiKey::draw();
        assert_eq!(ApiKey::parse(key.reveal()), Some(key.clone()));
        assert_ne!(ApiKey::draw(), key);
        for malformed in ["", "qc_", "qc_abc", &key.reveal()[3..], &key.reveal().to_uppercase()] {
            assert_eq!(ApiKey::parse(malformed), None, "{malformed}");
        }
        assert!(!format!("{key:?}").contains(&key.reveal()[3..]));
    }

    #[test]
    fn public_key_is_hash_of_secret() {
        let key = ApiKey::parse("qc_aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa").expect("a key");
        let hash = "17baa7f0f34f89bc0362e81be78c1b5c9564212eef7bcc73c0332cf7ef7848c3";
        assert_eq!(key.public().as_str(), format!("quorumcall-key {hash}"));
        let request = key.request(());
        assert_eq!(
            request.metadata().get("authorization").unwrap().to_str().unwrap(),
            format!("Bearer {}", key.reveal())
        );
        assert!(request.metadata().get(proto::PROGRAM_ADDRESS).is_none());
        let request = key.used_from(IpAddr::from([10, 1, 0, 9])).request(());
        assert_eq!(request.metadata().get(proto::PROGRAM_ADDRESS).unwrap(), "10.1.0.9");
    }
}

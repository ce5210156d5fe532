//! Proof of possession of a join token: a signature by a key derived from the token's secret.
//!
//! The secret seeds an Ed25519 key (RFC 8032, section 5.1.5). The cluster stores a hash of the
//! public key; the joiner sends the public key and signs its whole request with the private key. A
//! party that sees the request, such as a node, can therefore neither use the token nor change the
//! request's key, address or disk. A replayed request yields only the same response, with a
//! certificate for the joiner's key, so the signature needs no channel binding and is valid at any
//! node.

use proto::api::v1 as api;
use ring::signature::{ED25519, Ed25519KeyPair, KeyPair, UnparsedPublicKey};

use crate::identity::fingerprint;

/// Domain separator that prefixes every signed join request.
const DOMAIN_SEPARATOR: &[u8] = b"quorumcall join 1\0";

pub struct TokenKey(Ed25519KeyPair);

impl TokenKey {
    pub fn from_secret(secret: &[u8; 32]) -> Self {
        // Any 32 bytes are a valid seed.
        Self(Ed25519KeyPair::from_seed_unchecked(secret).expect("32 bytes"))
    }

    /// Returns the hash that identifies the token in the replicated state.
    pub fn hash(&self) -> u128 {
        hash(self.0.public_key().as_ref())
    }

    /// Signs a join request, adding the token's public key and the signature.
    pub fn sign(&self, request: &mut api::JoinRequest) {
        request.token_key = self.0.public_key().as_ref().to_vec().into();
        request.signature = self.0.sign(&signed_bytes(request)).as_ref().to_vec().into();
    }
}

/// Returns the first 16 bytes of a public key's SHA-256 hash.
fn hash(public_key: &[u8]) -> u128 {
    fingerprint(&[public_key])
}

/// Returns the hash of the token that signed a request, or `None` if the signature is invalid.
pub fn verified_token_hash(request: &api::JoinRequest) -> Option<u128> {
    let key = UnparsedPublicKey::new(&ED25519, &request.token_key);
    key.verify(&signed_bytes(request), &request.signature).ok()?;
    Some(hash(&request.token_key))
}

/// Returns the bytes of a join request to sign: every field except the signature, each
/// length-prefixed so that the encoding is unambiguous.
fn signed_bytes(request: &api::JoinRequest) -> Vec<u8> {
    let api::JoinRequest {
        cluster,
        signing_request,
        address,
        incarnation,
        rules: feature_level,
        token_key,
        signature: _,
    } = request;
    let feature_level = feature_level.to_be_bytes();
    let parts: [&[u8]; 6] =
        [cluster, token_key, signing_request, address.as_bytes(), incarnation, &feature_level];
    let mut statement = DOMAIN_SEPARATOR.to_vec();
    for part in parts {
        statement.extend((part.len() as u64).to_be_bytes());
        statement.extend(part);
    }
    statement
}

#[cfg(test)]
mod tests {
    use super::*;

    fn request() -> api::JoinRequest {
        api::JoinRequest {
            cluster: vec![1; 16].into(),
            signing_request: vec![2; 150].into(),
            address: "10.0.0.2:7400".to_owned(),
            incarnation: vec![3; 16].into(),
            rules: 1,
            ..Default::default()
        }
    }

    #[test]
    fn signed_request_identifies_its_token() {
        let (one, two) = (TokenKey::from_secret(&[7; 32]), TokenKey::from_secret(&[8; 32]));
        assert_ne!(one.hash(), two.hash());
        for key in [one, two] {
            let mut request = request();
            key.sign(&mut request);
            assert_eq!(verified_token_hash(&request), Some(key.hash()));
            let sent = prost::Message::encode_to_vec(&request);
            assert!(!sent.windows(32).any(|window| window == [7; 32] || window == [8; 32]));
        }
    }

    #[test]
    fn tampered_request_fails_verification() {
        let key = TokenKey::from_secret(&[7; 32]);
        let mut sound = request();
        key.sign(&mut sound);
        let changes: [fn(&mut api::JoinRequest); 9] = [
            |request| request.cluster = vec![9; 16].into(),
            |request| request.signing_request = vec![9; 150].into(),
            |request| request.address = "10.0.0.9:7400".to_owned(),
            |request| request.incarnation = vec![9; 16].into(),
            |request| request.rules = 9,
            // Shift a byte across a field boundary.
            |request| request.address.insert(0, 2 as char),
            |request| request.signature = vec![9; 64].into(),
            |request| request.signature = Vec::new().into(),
            |request| {
                let mut other = request.clone();
                TokenKey::from_secret(&[8; 32]).sign(&mut other);
                request.token_key = other.token_key;
            },
        ];
        for change in changes {
            let mut changed = sound.clone();
            change(&mut changed);
            assert_eq!(verified_token_hash(&changed), None, "{changed:?}");
        }
        assert_eq!(verified_token_hash(&api::JoinRequest::default()), None);
    }
}

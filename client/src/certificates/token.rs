//! Client-side generation of join tokens. The cluster receives only the hash of the public key
//! derived from the secret.

use data_encoding::BASE64URL_NOPAD;
use prost::Message;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use rand::Rng;
use ring::digest::{SHA256, digest};
use ring::signature::{Ed25519KeyPair, KeyPair};

use crate::connection::identity::Identity;

/// The prefix of a join token, which identifies its kind and version.
const PREFIX: &str = "qcj2.";
/// Length in bytes of the checksum at the end of a join token.
const CHECKSUM_BYTES: usize = 4;
/// Maximum number of node addresses in a join token.
pub const ADDRESSES_MAX: usize = 5;

/// What remains of a token's 4,096 characters beside five addresses of the maximum length.
const OPTIONS_BYTES_MAX: usize = 1_500;

/// The secret in a join token.
pub struct Secret([u8; 32]);

impl Secret {
    /// Generates a random secret from the system's entropy source.
    #[doc(alias = "generate")]
    pub fn draw() -> Self {
        let mut bytes = [0; 32];
        rand::rng().fill_bytes(&mut bytes);
        Self(bytes)
    }

    /// Returns the hash by which the cluster identifies the secret.
    ///
    /// The secret is the seed of an Ed25519 key, and the hash is the first 16 bytes of the SHA-256
    /// of the public key. The joining node signs with the private key.
    pub fn hash(&self) -> u128 {
        // Any 32 bytes are a valid seed.
        let key = Ed25519KeyPair::from_seed_unchecked(&self.0).expect("32 bytes");
        let mut half = [0; 16];
        half.copy_from_slice(&digest(&SHA256, key.public_key().as_ref()).as_ref()[..16]);
        u128::from_be_bytes(half)
    }

    /// Builds the text of the join token that contains this secret, for the joining node.
    pub fn token(
        &self,
        identity: &Identity,
        addresses: Vec<String>,
        site: &str,
        role: stored::NodeRole,
        expires_ms: u64,
    ) -> String {
        let (site, role) = (site.to_owned(), role.into());
        self.token_from(
            identity,
            api::JoinToken { addresses, site, role, expires_ms, ..Default::default() },
        )
    }

    /// Like [`token`](Self::token), with all fields of `contents` but the cluster, its CA and the
    /// secret. Omits inherited options that would make the token too long.
    pub fn token_from(&self, identity: &Identity, mut contents: api::JoinToken) -> String {
        if contents.serve_toml.len() > OPTIONS_BYTES_MAX {
            contents.serve_toml.clear();
        }
        let cluster = u128::from_str_radix(&identity.cluster, 16).unwrap_or_default();
        let ca_hash = digest(&SHA256, identity.authority_der()).as_ref().to_vec();
        let token = api::JoinToken {
            cluster: cluster.to_be_bytes().to_vec().into(),
            authority: ca_hash.into(),
            secret: self.0.to_vec().into(),
            ..contents
        };
        let mut bytes = token.encode_to_vec();
        let check = digest(&SHA256, &bytes);
        bytes.extend(&check.as_ref()[..CHECKSUM_BYTES]);
        format!("{PREFIX}{}", BASE64URL_NOPAD.encode(&bytes))
    }
}

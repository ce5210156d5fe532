//! The key types that the CA certifies.

use std::fmt;

use rcgen::{PKCS_ECDSA_P256_SHA256, PKCS_ED25519, PublicKeyData, SignatureAlgorithm};

/// Length of an uncompressed P-256 public key, in bytes (SEC 1, section 2.3.3).
const P256_BYTES: usize = 65;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum KeyKind {
    /// An Ed25519 key, used for connections between nodes.
    Ed25519,
    /// An ECDSA P-256 key, used by clients, and by nodes towards clients without Ed25519.
    /// BoringSSL, which gRPC uses for Python, C++, Ruby and PHP, does not offer Ed25519 in
    /// handshakes.
    P256,
}

impl KeyKind {
    /// Returns the kind of `key`, or `None` if it is unsupported.
    pub(super) fn of(key: &impl PublicKeyData) -> Option<Self> {
        let algorithm = key.algorithm();
        if algorithm == &PKCS_ED25519 {
            Some(Self::Ed25519)
        } else if algorithm == &PKCS_ECDSA_P256_SHA256 && key.der_bytes().len() == P256_BYTES {
            // A CSR's algorithm is that of its signature, which does not identify the curve; hence
            // the length check.
            Some(Self::P256)
        } else {
            None
        }
    }

    pub(super) fn algorithm(self) -> &'static SignatureAlgorithm {
        match self {
            Self::Ed25519 => &PKCS_ED25519,
            Self::P256 => &PKCS_ECDSA_P256_SHA256,
        }
    }
}

impl fmt::Display for KeyKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Ed25519 => "Ed25519",
            Self::P256 => "P-256",
        })
    }
}

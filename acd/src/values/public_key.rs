//! SSH public keys, and the hashes of API key, session and invitation secrets.

use alloc::format;
use alloc::string::String;
use core::fmt;

use ecow::EcoString;

use crate::ids::excerpt;
use crate::limits;
use crate::rejection::Rejection;

/// The OpenSSH key types that are still considered secure.
const SECURE_KEY_TYPES: [&str; 7] = [
    "ssh-ed25519",
    "ecdsa-sha2-nistp256",
    "ecdsa-sha2-nistp384",
    "ecdsa-sha2-nistp521",
    "ssh-rsa",
    "sk-ssh-ed25519@openssh.com",
    "sk-ecdsa-sha2-nistp256@openssh.com",
];

/// The type prefix of an API key's stored form. It is followed by the SHA-256 of the key's secret,
/// in hex.
const API_KEY_TYPE: &str = "quorumcall-key";
/// The type prefix of a sign-in session's stored key. It is followed by the SHA-256 of the
/// session's secret, in hex.
const SESSION_KEY_TYPE: &str = "quorumcall-session";
/// The type prefix of the stored key of an invitation to set a password. It is followed by the
/// SHA-256 of the invitation's secret, in hex.
const INVITATION_KEY_TYPE: &str = "quorumcall-invitation";
/// Length in bytes of a SHA-256 hash.
const HASH_BYTES: usize = 32;

/// An SSH public key, or the hash of an API key, session or invitation secret.
///
/// An SSH key is written as in a `.pub` file, without the comment: `ssh-ed25519 AAAA…`. Hashes are
/// written as `quorumcall-key 5f2b…`, `quorumcall-session 5f2b…` or `quorumcall-invitation 5f2b…`.
/// Cloning is cheap.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct PublicKey(EcoString);

impl PublicKey {
    /// Parses a key. Returns [`Rejection::Malformed`] for an unsupported type or any surrounding
    /// text.
    pub fn new(text: &str) -> Result<Self, Rejection> {
        let is_key = |(kind, key): (&str, &str)| {
            if [API_KEY_TYPE, SESSION_KEY_TYPE, INVITATION_KEY_TYPE].contains(&kind) {
                let is_digit = |b: u8| matches!(b, b'0'..=b'9' | b'a'..=b'f');
                return key.len() == 2 * HASH_BYTES && key.bytes().all(is_digit);
            }
            let digits = key.trim_end_matches('=');
            let is_digit = |b: u8| b.is_ascii_alphanumeric() || b == b'+' || b == b'/';
            // Every key starts with the length of its type name, which encodes as `AAAA`.
            SECURE_KEY_TYPES.contains(&kind)
                && key.len() % 4 == 0
                && key.len() - digits.len() <= 2
                && digits.starts_with("AAAA")
                && digits.bytes().all(is_digit)
        };
        match text.len() <= limits::SSH_KEY_BYTES_MAX && text.split_once(' ').is_some_and(is_key) {
            true => Ok(Self(EcoString::from(text))),
            false => {
                let what = format!("{} is no SSH key of a kind that is safe", excerpt(text));
                Err(Rejection::Malformed { what })
            }
        }
    }

    /// Creates an API key from the SHA-256 of its secret.
    #[doc(alias = "from_api_key_hash")]
    pub fn of_program(hash: [u8; HASH_BYTES]) -> Self {
        Self::with_secret_hash(API_KEY_TYPE, hash)
    }

    /// Creates a session key from the SHA-256 of its secret.
    pub fn of_session(hash: [u8; HASH_BYTES]) -> Self {
        Self::with_secret_hash(SESSION_KEY_TYPE, hash)
    }

    /// Creates the key of an invitation to set a password, from the SHA-256 of the invitation's
    /// secret.
    pub fn of_invitation(hash: [u8; HASH_BYTES]) -> Self {
        Self::with_secret_hash(INVITATION_KEY_TYPE, hash)
    }

    fn with_secret_hash(kind: &str, hash: [u8; HASH_BYTES]) -> Self {
        let digits: String = hash.iter().map(|byte| format!("{byte:02x}")).collect();
        Self(format!("{kind} {digits}").into())
    }

    /// Returns `true` if this is an API key.
    pub fn is_api_key(&self) -> bool {
        self.kind() == API_KEY_TYPE
    }

    /// Returns `true` if this is the hash of a sign-in session's secret.
    pub fn is_session(&self) -> bool {
        self.kind() == SESSION_KEY_TYPE
    }

    /// Returns `true` if this is the hash of an invitation to set a password. Any key that is not
    /// an API, session or invitation key is an SSH key.
    pub fn is_invitation(&self) -> bool {
        self.kind() == INVITATION_KEY_TYPE
    }

    fn kind(&self) -> &str {
        self.0.split_once(' ').map_or("", |(kind, _)| kind)
    }

    /// Returns the type and the key, separated by a space.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl fmt::Debug for PublicKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn key_with_surrounding_text_is_rejected() {
        let valid =
            "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHl5eXl5eXl5eXl5eXl5eXl5eXl5eXl5eXl5eXl5eXl5";
        assert_eq!(PublicKey::new(valid).unwrap().as_str(), valid);
        for invalid in [
            "",
            "ssh-ed25519",
            "ssh-dss AAAAC3NzaC1lZDI1NTE5AAAA",
            "command=\"sh\" ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAA",
            "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAA\nssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAA",
            "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAA olena",
            "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAA",
            "ssh-ed25519 bm90IGEga2V5",
            "quorumcall-key AAAAC3NzaC1lZDI1NTE5AAAA",
        ] {
            assert_eq!(PublicKey::new(invalid).unwrap_err().code(), "malformed", "{invalid}");
        }
        assert!(!PublicKey::new(valid).unwrap().is_api_key());
    }

    #[test]
    fn api_session_and_invitation_keys_hold_secret_hash() {
        let program = PublicKey::of_program([0x0f; 32]);
        assert_eq!(program.as_str(), format!("quorumcall-key {}", "0f".repeat(32)));
        assert!(program.is_api_key() && !program.is_session());
        let session = PublicKey::of_session([0x0f; 32]);
        assert_eq!(session.as_str(), format!("quorumcall-session {}", "0f".repeat(32)));
        assert!(session.is_session() && !session.is_api_key());
        let invitation = PublicKey::of_invitation([0x0f; 32]);
        assert_eq!(invitation.as_str(), format!("quorumcall-invitation {}", "0f".repeat(32)));
        assert!(invitation.is_invitation() && !invitation.is_session());
        for key in [program, session, invitation] {
            assert_eq!(PublicKey::new(key.as_str()).unwrap(), key);
            let invalid = key.as_str().replace("0f", "0F");
            assert_eq!(PublicKey::new(&invalid).unwrap_err().code(), "malformed");
        }
    }

    #[test]
    fn hardware_backed_key_is_accepted() {
        // As written by `ssh-keygen -t ed25519-sk`: the type, the key and `ssh:`.
        let key = "sk-ssh-ed25519@openssh.com AAAAGnNrLXNzaC1lZDI1NTE5QG9wZW5zc2guY29tAAAAIHl5eXl5eXl5eXl5eXl5eXl5eXl5eXl5eXl5eXl5eXl5AAAABHNzaDo=";
        let key = PublicKey::new(key).unwrap();
        assert!(!key.is_api_key() && !key.is_session());
    }
}

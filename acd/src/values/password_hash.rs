//! The hash of a password.

use core::fmt;

use ecow::EcoString;

use crate::limits;
use crate::rejection::Rejection;

/// The Argon2id hash of a password as a PHC string (`$argon2id$v=19$m=…`).
///
/// Nodes compute it and verify passwords against it. `Debug` does not print it.
#[derive(Clone, PartialEq, Eq)]
pub struct PasswordHash(EcoString);

impl PasswordHash {
    /// Parses a hash. Returns [`Rejection::Malformed`] unless it is an Argon2id PHC string.
    pub fn new(text: &str) -> Result<Self, Rejection> {
        let is_hash = text.starts_with("$argon2id$")
            && text.len() <= limits::PASSWORD_HASH_BYTES_MAX
            && text.bytes().all(|b| b.is_ascii_graphic());
        match is_hash {
            true => Ok(Self(EcoString::from(text))),
            false => Err(Rejection::Malformed { what: "the hash is of another kind".into() }),
        }
    }

    /// Returns the PHC string.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl fmt::Debug for PasswordHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("$argon2id$…")
    }
}

//! User passwords and the invitations to choose them.
//!
//! An administrator invites a user, who then chooses a password at sign-in. The state holds only
//! hashes, so its contents grant no access.

use crate::collections::digest::Digest;
use crate::ids::PrincipalId;
use crate::ssh_key::PublicKey;
use crate::table::Entity;
use crate::time::LogTime;
pub use crate::values::password_hash::PasswordHash;

/// A user's password.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Password {
    /// The user who owns the password.
    pub principal: PrincipalId,
    /// The password hash.
    pub hash: PasswordHash,
    /// Time at which the password was set.
    pub chosen: LogTime,
}

impl Entity for Password {
    type Names<'a> = ();
    const KIND: u8 = 21;

    fn key(&self) -> &str {
        self.principal.as_str()
    }

    fn digest(&self, (): (), out: &mut Digest) {
        let Self { principal, hash, chosen } = self;
        out.str(principal.as_str()).str(hash.as_str()).u64(chosen.0);
    }
}

/// A single-use invitation to choose a password.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Invitation {
    /// The hash of the invitation's secret. See [`PublicKey::of_invitation`].
    pub key: PublicKey,
    /// The invited user.
    pub principal: PrincipalId,
    /// The time at which the invitation expires.
    pub expires: LogTime,
    /// Whether the invitation was redeemed. A redeemed invitation is kept, so that a client that
    /// did not receive the reply can retry.
    pub used: bool,
}

impl Entity for Invitation {
    type Names<'a> = ();
    const KIND: u8 = 22;

    fn key(&self) -> &str {
        self.key.as_str()
    }

    fn digest(&self, (): (), out: &mut Digest) {
        let Self { key, principal, expires, used } = self;
        out.str(key.as_str()).str(principal.as_str()).u64(expires.0).u8(u8::from(*used));
    }
}

#[cfg(test)]
mod tests {
    use alloc::format;
    use alloc::string::ToString;

    use super::*;

    #[test]
    fn hash_must_be_argon2id_and_is_never_printed() {
        let text = "$argon2id$v=19$m=19456,t=2,p=1$AAAA$BBBB";
        let hash = PasswordHash::new(text).unwrap();
        assert_eq!(hash.as_str(), text);
        assert!(!format!("{hash:?}").contains("AAAA"));
        let long = format!("{text}{}", "B".repeat(crate::limits::PASSWORD_HASH_BYTES_MAX));
        for invalid in ["", "secret", "$argon2i$v=19$m=8$A$B", "$argon2id$ $A$B", long.as_str()] {
            let refused = PasswordHash::new(invalid).unwrap_err();
            assert_eq!(refused.code(), "malformed");
            assert!(invalid.is_empty() || !refused.to_string().contains(invalid));
        }
    }
}

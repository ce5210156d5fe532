//! Password hashing: Argon2id with 19 MiB, two passes and one lane, as recommended by OWASP's
//! password storage cheat sheet.

use acd::password::PasswordHash;
use argon2::{Argon2, PasswordHasher, PasswordVerifier};

/// A dummy password hash that matches no password, so that verification takes equally long for
/// users who have no password.
const DUMMY_HASH: &str = "$argon2id$v=19$m=19456,t=2,p=1$AAAAAAAAAAAAAAAAAAAAAA$AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";

/// Hashes a new password.
///
/// # Errors
///
/// Fails if the memory for hashing cannot be allocated.
pub(crate) fn hash(password: &str, salt: [u8; 16]) -> Result<PasswordHash, String> {
    let hash = Argon2::default().hash_password_with_salt(password.as_bytes(), &salt);
    let hash = hash.map_err(|why| why.to_string())?;
    PasswordHash::new(&hash.to_string()).map_err(|why| why.to_string())
}

/// Returns whether `password` matches `hash`. Without a hash, takes equally long and returns
/// `false`.
pub(crate) fn verify(password: &str, hash: Option<&PasswordHash>) -> bool {
    let hash = hash.map_or(DUMMY_HASH, PasswordHash::as_str);
    Argon2::default().verify_password(password.as_bytes(), hash).is_ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn password_verifies_only_against_its_hash() {
        let stored_hash = hash("correct horse battery", [7; 16]).unwrap();
        let parameters = DUMMY_HASH.split_inclusive('$').take(4).collect::<String>();
        assert_eq!(parameters, "$argon2id$v=19$m=19456,t=2,p=1$");
        assert!(stored_hash.as_str().starts_with(&parameters), "{}", stored_hash.as_str());
        assert!(verify("correct horse battery", Some(&stored_hash)));
        assert!(!verify("correct horse batterie", Some(&stored_hash)));
        assert!(!verify("", None));
        assert_ne!(hash("correct horse battery", [8; 16]).unwrap(), stored_hash);
        let of_nobody = Argon2::default().verify_password(b"", DUMMY_HASH);
        assert_eq!(
            of_nobody,
            Err(argon2::password_hash::Error::PasswordInvalid),
            "the dummy hash is actually verified"
        );
    }
}

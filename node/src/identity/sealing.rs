//! Encrypts channels' secrets with a key derived from the CA key, which is never in the log, a
//! snapshot or an unencrypted backup.
//!
//! The format is the base64 of a 12-byte nonce, the ChaCha20-Poly1305 ciphertext and its tag. The
//! nonce is a MAC of all inputs, so a retried request yields the same command on every node.

use data_encoding::BASE64;
use ring::aead::{Aad, CHACHA20_POLY1305, LessSafeKey, NONCE_LEN, Nonce};
use ring::{hkdf, hmac};

/// The key for channels' secrets.
pub struct SealingKey {
    cipher: LessSafeKey,
    nonces: hmac::Key,
}

impl SealingKey {
    pub(crate) fn derive(ca_key: &[u8]) -> Self {
        const FITS: &str = "HKDF can produce a 32-byte key";
        let root =
            hkdf::Salt::new(hkdf::HKDF_SHA256, b"quorumcall channel secrets 1").extract(ca_key);
        Self {
            cipher: LessSafeKey::new(
                root.expand(&[b"cipher"], &CHACHA20_POLY1305).expect(FITS).into(),
            ),
            nonces: root.expand(&[b"nonces"], hmac::HMAC_SHA256).expect(FITS).into(),
        }
    }

    /// Encrypts `secret`, so that it can be decrypted only for the same `scope`.
    pub fn seal(&self, secret: &str, scope: &str, request_id: &[u8]) -> String {
        let mut mac = hmac::Context::with_key(&self.nonces);
        for input in [secret.as_bytes(), scope.as_bytes(), request_id] {
            mac.update(&(input.len() as u64).to_be_bytes());
            mac.update(input);
        }
        let nonce: [u8; NONCE_LEN] =
            *mac.sign().as_ref().first_chunk().expect("a MAC has 32 bytes");
        let mut sealed = secret.as_bytes().to_vec();
        self.cipher
            .seal_in_place_append_tag(
                Nonce::assume_unique_for_key(nonce),
                Aad::from(scope),
                &mut sealed,
            )
            .expect("a secret is below the cipher's limit of 256 GiB");
        BASE64.encode(&[&nonce[..], &sealed].concat())
    }

    /// Decrypts a secret. Returns `None` if it is damaged, or has another key or scope.
    pub fn open(&self, sealed: &str, scope: &str) -> Option<String> {
        let mut bytes = BASE64.decode(sealed.as_bytes()).ok()?;
        let (nonce, rest) = bytes.split_first_chunk_mut()?;
        let secret =
            self.cipher.open_in_place(Nonce::assume_unique_for_key(*nonce), Aad::from(scope), rest);
        String::from_utf8(secret.ok()?.to_vec()).ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn secret_opens_only_with_its_key_and_scope() {
        let key = SealingKey::derive(b"one");
        let sealed = key.seal("пароль", "mail imaps://a", b"1");
        assert_eq!(key.open(&sealed, "mail imaps://a").as_deref(), Some("пароль"));
        assert_eq!(key.open(&sealed, "mail imaps://b"), None);
        assert_eq!(SealingKey::derive(b"two").open(&sealed, "mail imaps://a"), None);
        assert!((0..sealed.len()).all(|end| key.open(&sealed[..end], "mail imaps://a").is_none()));
    }

    #[test]
    fn only_a_retry_repeats_the_ciphertext() {
        let seal = |request| SealingKey::derive(b"one").seal("secret", "mail", request);
        assert_eq!(seal(b"1"), seal(b"1"));
        assert_ne!(seal(b"1"), seal(b"2"));
    }
}

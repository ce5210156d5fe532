//! The keys and the encryption of an incremental backup's objects.

use std::io;
use std::num::NonZeroU32;

use proto::encrypted::ITERATIONS;
use ring::aead::{AES_256_GCM, Aad, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use ring::rand::{SecureRandom, SystemRandom};
use ring::{hmac, pbkdf2};

/// The keys that a cluster's backups share while the passphrase is unchanged.
pub(super) struct ObjectKeys {
    /// The key with which a node names objects.
    pub name_key: Vec<u8>,
    pub cipher: ObjectCipher,
}

impl ObjectKeys {
    /// Derives the keys from a normalised passphrase. The random cluster id is the salt, so
    /// concurrent jobs agree on the keys without a shared object.
    pub fn derive(passphrase: &str, cluster: &str) -> Self {
        let iterations = NonZeroU32::new(ITERATIONS).expect("the count is positive");
        let (salt, mut secret) = (format!("quorumcall-objects-{cluster}"), [0; 32]);
        let algorithm = pbkdf2::PBKDF2_HMAC_SHA256;
        pbkdf2::derive(algorithm, iterations, salt.as_bytes(), passphrase.as_bytes(), &mut secret);
        let secret = hmac::Key::new(hmac::HMAC_SHA256, &secret);
        let cipher = ObjectCipher::new(hmac::sign(&secret, b"content").as_ref());
        Self {
            name_key: hmac::sign(&secret, b"names").as_ref()[..16].to_vec(),
            cipher: cipher.expect("SHA-256 has the length of the key"),
        }
    }
}

/// Encrypts objects with AES-256-GCM. An object is a random nonce, the ciphertext and the tag. Its
/// name is the associated data, so one object cannot replace another.
pub(super) struct ObjectCipher {
    key: LessSafeKey,
    pub key_bytes: Vec<u8>,
}

impl ObjectCipher {
    /// Returns `None` unless the key has 32 bytes.
    pub fn new(key_bytes: &[u8]) -> Option<Self> {
        let key = LessSafeKey::new(UnboundKey::new(&AES_256_GCM, key_bytes).ok()?);
        Some(Self { key, key_bytes: key_bytes.to_vec() })
    }

    pub fn encrypt(&self, name: u128, mut content: Vec<u8>) -> io::Result<Vec<u8>> {
        let mut nonce = [0; NONCE_LEN];
        let encrypted = SystemRandom::new().fill(&mut nonce).and_then(|()| {
            let nonce = Nonce::assume_unique_for_key(nonce);
            self.key.seal_in_place_append_tag(nonce, Aad::from(name.to_be_bytes()), &mut content)
        });
        encrypted.map_err(|error| io::Error::other(error.to_string()))?;
        Ok([&nonce[..], &content].concat())
    }

    /// Returns `None` if the object is damaged, or has another name or key.
    pub fn decrypt(&self, name: u128, mut object: Vec<u8>) -> Option<Vec<u8>> {
        let nonce = Nonce::assume_unique_for_key(*object.first_chunk::<NONCE_LEN>()?);
        let name = Aad::from(name.to_be_bytes());
        let length = self.key.open_within(nonce, name, &mut object, NONCE_LEN..).ok()?.len();
        object.truncate(length);
        Some(object)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn object_is_bound_to_its_name_and_key() {
        let [cipher, other] = [1, 2].map(|byte| ObjectCipher::new(&[byte; 32]).unwrap());
        let object = cipher.encrypt(7, b"records".to_vec()).unwrap();
        assert_ne!(cipher.encrypt(7, b"records".to_vec()).unwrap(), object);
        assert_eq!(cipher.decrypt(7, object.clone()).unwrap(), b"records");
        assert_eq!(cipher.decrypt(8, object.clone()), None);
        assert_eq!(other.decrypt(7, object.clone()), None);
        for length in 0..object.len() {
            assert_eq!(cipher.decrypt(7, object[..length].to_vec()), None);
        }
    }
}

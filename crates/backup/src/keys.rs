//! The keys and the encryption of the objects that backups share.

use std::num::NonZeroU32;

use ring::aead::{AES_256_GCM, Aad, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use ring::rand::{SystemRandom, generate};
use ring::{hmac, pbkdf2};

use crate::Error;

/// The keys that a cluster's backups share while the passphrase is unchanged.
pub struct Keys {
    pub(crate) cluster: String,
    pub(crate) passphrase: String,
    /// The key of the hash that names objects.
    pub(crate) name_key: [u8; 16],
    pub(crate) cipher: ObjectCipher,
}

impl Keys {
    /// Derives the keys from a normalised passphrase, which takes about 0.3 s unless it is a recovery
    /// key. The random cluster id is the salt, so concurrent jobs agree without a shared object.
    pub fn derive(passphrase: &str, cluster: &str) -> Self {
        let iterations = crate::passphrase::iterations(passphrase);
        let iterations = NonZeroU32::new(iterations).expect("the count is positive");
        let (salt, mut secret) = (format!("quorumcall-objects-{cluster}"), [0; 32]);
        let algorithm = pbkdf2::PBKDF2_HMAC_SHA256;
        pbkdf2::derive(algorithm, iterations, salt.as_bytes(), passphrase.as_bytes(), &mut secret);
        let secret = hmac::Key::new(hmac::HMAC_SHA256, &secret);
        let cipher = ObjectCipher::new(hmac::sign(&secret, b"content").as_ref());
        let names = hmac::sign(&secret, b"names");
        Self {
            cluster: cluster.into(),
            passphrase: passphrase.into(),
            name_key: *names.as_ref().first_chunk().expect("SHA-256 is longer than the key"),
            cipher: cipher.expect("SHA-256 has the length of the key"),
        }
    }

    /// Returns the keyed hash of `content`, as the name of an object.
    pub fn name(&self, content: &[u8]) -> u128 {
        proto::keyed_hash(u128::from_be_bytes(self.name_key), &[&b"content"[..], content].concat())
    }

    /// Encrypts an object, and binds it to its name.
    pub fn encrypt(&self, name: u128, content: Vec<u8>) -> Result<Vec<u8>, Error> {
        self.cipher.encrypt(name, content)
    }

    /// Returns `None` if the object is damaged, or has another name or key.
    pub fn decrypt(&self, name: u128, object: Vec<u8>) -> Option<Vec<u8>> {
        self.cipher.decrypt(name, object)
    }
}

/// Returns bytes from the system's entropy source.
pub(crate) fn random<const N: usize>() -> Result<[u8; N], Error> {
    generate(&SystemRandom::new()).map(|bytes| bytes.expose()).map_err(Error::encryption_failed)
}

/// Encrypts objects with AES-256-GCM. An object is a random nonce, the ciphertext and the tag. Its
/// name is the associated data, so one object cannot replace another.
pub(crate) struct ObjectCipher {
    key: LessSafeKey,
    pub key_bytes: Vec<u8>,
}

impl ObjectCipher {
    /// Returns `None` unless the key has 32 bytes.
    pub fn new(key_bytes: &[u8]) -> Option<Self> {
        let key = LessSafeKey::new(UnboundKey::new(&AES_256_GCM, key_bytes).ok()?);
        Some(Self { key, key_bytes: key_bytes.to_vec() })
    }

    pub fn encrypt(&self, name: u128, mut content: Vec<u8>) -> Result<Vec<u8>, Error> {
        let nonce = random::<NONCE_LEN>()?;
        let (unique, name) = (Nonce::assume_unique_for_key(nonce), Aad::from(name.to_be_bytes()));
        let tag = self.key.seal_in_place_separate_tag(unique, name, &mut content);
        Ok([&nonce[..], &content, tag.map_err(Error::encryption_failed)?.as_ref()].concat())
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

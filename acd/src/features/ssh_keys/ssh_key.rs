//! SSH keys and API keys, which identify their owners.
//!
//! OpenSSH verifies a person's SSH key; the state holds its expiry. An API key is a random secret,
//! of which the state stores only the hash. Keys are also rejected if all of their owner's
//! certificates have been revoked.
//!
//! A key has its owner's roles and scope, because commands in the log name only the principal.

use alloc::collections::BTreeMap;

use crate::collections::digest::Digest;
use crate::ids::PrincipalId;
use crate::rejection::Rejection;
use crate::text::Label;
use crate::time::LogTime;
pub use crate::values::public_key::PublicKey;

/// Returns the rejection for a key of the wrong kind, such as a session key in place of an SSH key.
pub(crate) fn wrong_key_kind() -> Rejection {
    Rejection::Malformed { what: "the key is of another kind".into() }
}

/// A registered SSH key or API key, and the principal who owns it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SshKey {
    /// The SSH public key, or the hash of the API key's secret.
    pub key: PublicKey,
    /// The principal who logs in with the key.
    pub principal: PrincipalId,
    /// The key's name, chosen by its owner.
    pub name: Label,
    /// Time at which the key was added.
    pub added: LogTime,
    /// Expiry time, or `None` if the key is valid until revoked.
    pub expires: Option<LogTime>,
}

impl SshKey {
    /// Returns whether the key is valid at `now`.
    #[doc(alias = "is_valid")]
    pub fn is_good(&self, now: LogTime) -> bool {
        self.expires.is_none_or(|expires| now < expires)
    }

    fn hash(&self) -> u128 {
        // No `..`, so that a new field cannot be left out of the hash.
        let Self { key, principal, name, added, expires } = self;
        let mut out = Digest::default();
        out.start(19);
        out.str(key.as_str()).str(principal.as_str()).str(name.as_str()).u64(added.0);
        out.option(*expires, |out, expires| {
            out.u64(expires.0);
        });
        out.finish()
    }
}

/// All registered SSH keys and API keys, indexed by public key or secret hash.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SshKeys {
    keys: BTreeMap<PublicKey, SshKey>,
    /// The keys' contribution to the state hash: the sum of their hashes. Cached because there may
    /// be many keys and they rarely change.
    sum: u128,
}

impl SshKeys {
    /// Returns the registration of `key`, including its owner, or `None` if it is not registered.
    pub fn find(&self, key: &PublicKey) -> Option<&SshKey> {
        self.keys.get(key)
    }

    /// Returns all registered keys, ordered by public key.
    pub fn iter(&self) -> impl Iterator<Item = &SshKey> {
        self.keys.values()
    }

    /// Returns the number of keys.
    pub fn len(&self) -> usize {
        self.keys.len()
    }

    /// Returns `true` if there are no keys.
    pub fn is_empty(&self) -> bool {
        self.keys.is_empty()
    }

    pub(crate) fn insert(&mut self, key: SshKey) {
        self.remove(&key.key);
        self.sum = self.sum.wrapping_add(key.hash());
        self.keys.insert(key.key.clone(), key);
    }

    pub(crate) fn remove(&mut self, key: &PublicKey) -> Option<SshKey> {
        let removed = self.keys.remove(key)?;
        self.sum = self.sum.wrapping_sub(removed.hash());
        Some(removed)
    }

    /// Returns the registered keys' contribution to the state hash, which is 0 if there are none.
    pub(crate) fn hash(&self) -> u128 {
        self.sum
    }
}

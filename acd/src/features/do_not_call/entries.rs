//! The entries and assets of the do-not-call list.

use alloc::vec::Vec;
use core::hash::Hasher;

use proto::stored::v1;
use siphasher::sip::SipHasher24;

use crate::asset::Asset;
use crate::codec::stored::{Stored, stored_messages};
use crate::ids::{ImportId, PrincipalId, Revision};
use crate::text::Label;
use crate::time::LogTime;

/// Returns the keyed hash under which a number in E.164 is listed. Part of the storage format.
pub fn hash_number(key: u128, number: &str) -> u64 {
    let mut hasher = SipHasher24::new_with_key(&key.to_be_bytes());
    number.bytes().filter(u8::is_ascii_digit).for_each(|digit| hasher.write_u8(digit));
    hasher.finish()
}

/// Returns the hash of a number's entry for marketing calls only.
///
/// That entry is separate from the one for all calls, which it therefore never weakens. A later
/// removal overrides both.
pub fn marketing_hash(hash: u64) -> u64 {
    !hash
}

/// Who changed the list, when and why.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DoNotCallChange {
    /// Orders the changes.
    pub revision: Revision,
    /// The principal that made the change.
    pub by: PrincipalId,
    /// The time of the change.
    pub at: LogTime,
    /// The reason that was given.
    pub reason: Option<Label>,
}

/// The latest single change for one number.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DoNotCallEntry {
    /// The number's hash.
    pub hash: u64,
    /// `false` if the number was removed.
    pub listed: bool,
    /// The addition or removal.
    pub change: DoNotCallChange,
}

/// A bulk list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DoNotCallImport {
    /// The bulk list's id.
    pub id: ImportId,
    /// Assets of ascending 8-byte big-endian hashes.
    pub parts: Vec<Asset>,
    /// The latest import under this id.
    pub change: DoNotCallChange,
    /// Whether the list blocks only campaigns' calls.
    pub is_marketing_only: bool,
}

/// The key and the assets of the list.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DoNotCallState {
    /// The key of [`hash_number`].
    pub key: u128,
    /// Changes with `imports` and `archives`.
    pub assets_revision: Revision,
    /// The bulk lists, by id.
    pub imports: Vec<DoNotCallImport>,
    /// The assets with older single entries, oldest first.
    pub archives: Vec<Asset>,
}

impl DoNotCallState {
    /// Iterates over the bulk lists' parts and the archives.
    pub fn assets(&self) -> impl Iterator<Item = Asset> {
        self.imports.iter().flat_map(|import| &import.parts).chain(&self.archives).copied()
    }
}

stored_messages! {
    DoNotCallChange { revision, by, reason; at as at_ms }
    DoNotCallEntry { hash, listed, change }
    DoNotCallImport { id, parts, change, is_marketing_only }
    DoNotCallState { key, assets_revision, imports, archives }
}

macro_rules! conversions {
    ($($type:ident),+) => {$(
        impl From<&$type> for v1::$type {
            fn from(value: &$type) -> Self {
                value.to_stored()
            }
        }
    )+};
}
conversions!(DoNotCallChange, DoNotCallEntry, DoNotCallImport);

//! The deduplication window of an inbox.

use alloc::collections::{BTreeMap, VecDeque};

use super::limits::RECEIPTS_MAX;
use crate::collections::digest::Digest;
use crate::features::ItemKind;
use crate::ids::ContactId;
use crate::reply::Reply;
use crate::table::HashMode;

/// The contacts and sequence numbers of the latest messages, by the hash of their idempotency keys.
#[derive(Clone, Default)]
pub(super) struct Receipts {
    by_key: BTreeMap<u128, (ContactId, u32)>,
    /// Oldest first.
    keys: VecDeque<u128>,
    /// The wrapping sum of the receipts' hashes.
    sum: u128,
}

impl Receipts {
    /// Returns the reply to the first submission of the message with `key`.
    pub(super) fn reply(&self, key: u128) -> Option<Reply> {
        let (contact, seq) = self.by_key.get(&key)?.clone();
        Some(Reply::Posted { contact, seq })
    }

    /// Adds a receipt with a new `key`, and evicts the oldest one if the window is full.
    pub(super) fn insert(&mut self, key: u128, contact: ContactId, seq: u32, digest: &mut Digest) {
        if self.keys.len() == RECEIPTS_MAX
            && let Some(oldest) = self.keys.pop_front()
            && let Some((contact, seq)) = self.by_key.remove(&oldest)
        {
            self.sum = self.sum.wrapping_sub(hash((oldest, &contact, seq), digest));
        }
        self.sum = self.sum.wrapping_add(hash((key, &contact, seq), digest));
        self.keys.push_back(key);
        self.by_key.insert(key, (contact, seq));
    }

    pub(super) fn len(&self) -> usize {
        self.keys.len()
    }

    /// Iterates over the receipts, oldest first.
    pub(super) fn iter(&self) -> impl Iterator<Item = (u128, &ContactId, u32)> {
        let entries = self.keys.iter().filter_map(|key| self.by_key.get_key_value(key));
        entries.map(|(key, (contact, seq))| (*key, contact, *seq))
    }

    pub(super) fn hash(&self, mode: HashMode, digest: &mut Digest) -> u128 {
        match mode {
            HashMode::Cached => self.sum,
            HashMode::Recompute => {
                self.iter().map(|receipt| hash(receipt, digest)).fold(0, u128::wrapping_add)
            }
        }
    }
}

fn hash((key, contact, seq): (u128, &ContactId, u32), digest: &mut Digest) -> u128 {
    digest.start(ItemKind::MessageReceipt as u8);
    digest.u128(key).str(contact.as_str()).u32(seq).finish()
}

//! The keyed hashes by which erasure finds a part without its contact's record.
//!
//! An erased customer may call again, and log indexes restart after a recovery. Each hash therefore
//! notes the erasure that preceded the call, instead of the call's own index: any other erasure
//! covers the call.

use acd::erasure::Erasures;
use proto::erased::hashed;
use proto::stored::v1::{RecordingCustomer, RecordingCustomerHash};

/// Returns a fingerprint of the erasure key. No customer id contains a NUL.
pub(super) fn key_id(key: u128) -> u64 {
    hashed(key, "\0key") as u64
}

pub(super) fn hash_id(key: u128, id: &str) -> RecordingCustomerHash {
    let hash = hashed(key, id);
    RecordingCustomerHash { high: (hash >> 64) as u64, low: hash as u64, earlier_erasure: 0 }
}

pub(super) fn value_of(hash: &RecordingCustomerHash) -> u128 {
    (u128::from(hash.high) << 64) | u128::from(hash.low)
}

/// The erasures of one cluster epoch.
#[derive(Clone, Copy)]
pub(super) struct EpochErasures<'a> {
    pub erasures: &'a Erasures,
    pub epoch: u64,
}

impl EpochErasures<'_> {
    /// Hashes the customer `ids` of a call that the erasures after log index `index` cover. Returns
    /// `None` if the cluster has no erasure key.
    pub fn customer(self, ids: &[String], index: u64) -> Option<RecordingCustomer> {
        let key = self.erasures.key()?;
        let hashes = ids.iter().map(|id| hash_id(key, id)).map(|hash| {
            let earlier = self.erasures.of(value_of(&hash)).filter(|erasure| *erasure <= index);
            RecordingCustomerHash { earlier_erasure: earlier.unwrap_or(0), ..hash }
        });
        let (key_id, hashes) = (key_id(key), hashes.collect());
        Some(RecordingCustomer { key_id, hashes, epoch: self.epoch, is_provisional: false })
    }

    /// Returns whether `customer` was erased after the call.
    pub fn covers(self, customer: &RecordingCustomer) -> bool {
        customer.hashes.iter().any(|hash| {
            let is_comparable = hash.earlier_erasure == 0 || customer.epoch == self.epoch;
            is_comparable && self.erasures.of(value_of(hash)) > Some(hash.earlier_erasure)
        })
    }

    /// Translates the log indexes of another epoch into this one.
    pub fn rebase(self, customer: &mut RecordingCustomer) {
        if customer.epoch != self.epoch {
            for hash in customer.hashes.iter_mut().filter(|hash| hash.earlier_erasure > 0) {
                hash.earlier_erasure = self.erasures.of(value_of(hash)).unwrap_or(0);
                customer.epoch = self.epoch;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ID: &str = "+380441234567";

    fn erased_at(index: u64) -> Erasures {
        Erasures::of_all(7, [hashed(7, ID)], index)
    }

    fn in_epoch(epoch: u64, erasures: &Erasures) -> EpochErasures<'_> {
        EpochErasures { erasures, epoch }
    }

    #[test]
    fn first_erasure_covers_a_call_in_any_epoch() {
        let others = Erasures::of_all(7, [1], 900);
        let customer = in_epoch(1, &others).customer(&[ID.into()], 500).unwrap();
        assert!(!in_epoch(1, &others).covers(&customer));
        assert!(in_epoch(1, &erased_at(501)).covers(&customer));
        assert!(in_epoch(2, &erased_at(20)).covers(&customer));
        let late = in_epoch(1, &erased_at(501)).customer(&[ID.into()], 500).unwrap();
        assert_eq!(late, customer);
    }

    #[test]
    fn call_after_an_erasure_is_kept_until_the_next() {
        let mut customer = in_epoch(1, &erased_at(400)).customer(&[ID.into()], 500).unwrap();
        assert!(!in_epoch(1, &erased_at(400)).covers(&customer));
        assert!(in_epoch(1, &erased_at(600)).covers(&customer));
        // A restore repeats the first erasure at another index.
        assert!(!in_epoch(2, &erased_at(450)).covers(&customer));
        in_epoch(2, &erased_at(100)).rebase(&mut customer);
        assert!(!in_epoch(2, &erased_at(100)).covers(&customer));
        assert!(in_epoch(2, &erased_at(101)).covers(&customer));
    }
}

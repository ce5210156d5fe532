//! The table of open reviews and its indexes.

use alloc::collections::BTreeSet;
use alloc::string::{String, ToString};
use alloc::sync::Arc;

use prost::Message;

use super::Review;
use crate::collections::digest::Digest;
use crate::features::ItemKind;
use crate::table::{Entity, Table};
use crate::time::LogTime;

#[derive(Clone)]
pub(super) struct ReviewEntry {
    /// The review's id in decimal.
    key: String,
    pub(super) review: Review,
}

impl Entity for Arc<ReviewEntry> {
    type Names<'a> = ();
    const KIND: u8 = ItemKind::Review as u8;

    fn key(&self) -> &str {
        &self.key
    }

    fn digest(&self, (): (), out: &mut Digest) {
        out.bytes(&self.review.encode_to_vec());
    }
}

#[derive(Clone, Default)]
pub(super) struct OpenReviews {
    pub(super) table: Table<Arc<ReviewEntry>>,
    by_deadline: BTreeSet<(LogTime, u64)>,
    by_contact: BTreeSet<(String, u64)>,
}

impl OpenReviews {
    pub(super) fn get(&self, id: u64) -> Option<&Review> {
        self.table.by_key(&id.to_string()).map(|entry| &entry.review)
    }

    /// Iterates in an order that differs between replicas.
    pub(super) fn iter(&self) -> impl Iterator<Item = &Review> {
        self.table.iter().map(|entry| &entry.review)
    }

    /// Iterates over a contact's reviews, by id.
    pub(super) fn of_contact(&self, contact: &str) -> impl Iterator<Item = &Review> {
        let range = (contact.to_string(), 0)..=(contact.to_string(), u64::MAX);
        self.by_contact.range(range).filter_map(|(_, id)| self.get(*id))
    }

    /// Returns the deadline and id of the review that closes first.
    pub(super) fn next_due(&self) -> Option<(LogTime, u64)> {
        self.by_deadline.first().copied()
    }

    /// Adds or replaces a review.
    pub(super) fn put(&mut self, review: Review) {
        self.remove(review.id);
        self.by_deadline.insert((LogTime(review.closes_ms), review.id));
        self.by_contact.insert((review.target().contact.clone(), review.id));
        self.table.insert(Arc::new(ReviewEntry { key: review.id.to_string(), review }));
    }

    pub(super) fn remove(&mut self, id: u64) -> Option<Review> {
        let slot = self.table.find(&id.to_string())?;
        let review = Arc::unwrap_or_clone(self.table.remove(slot)).review;
        self.by_deadline.remove(&(LogTime(review.closes_ms), id));
        self.by_contact.remove(&(review.target().contact.clone(), id));
        Some(review)
    }

    pub(super) fn has_consistent_indexes(&self) -> bool {
        self.by_deadline == self.iter().map(|it| (LogTime(it.closes_ms), it.id)).collect()
            && self.by_contact
                == self.iter().map(|it| (it.target().contact.clone(), it.id)).collect()
    }
}

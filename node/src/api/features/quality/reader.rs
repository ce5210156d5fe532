//! Reads open reviews from the state, and closed reviews, comments and contacts from the records.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::{ControlFlow, Range};
use std::sync::Arc;

use acd::features::quality::{QualityFork, Review, ReviewComment, ScoreCard};
use acd::ids::{ContactId, QueueId};
use acd::record::{ContactRecord, Record, ReviewComments, ReviewKey};
use acd::time::LogTime;
use openraft_rt::AsyncRuntime;
use storage::StorageError;
use storage::records::{
    ErasedCustomers, LoggedRecord, PAGE_MAX, RecordQuery, RecordStore, SearchKey,
};
use tonic::Status;

use crate::api::common::contact_history::{CHUNK_EVENTS_MAX, HistoryReader};
use crate::api::common::missing_records::unreadable_error;
use crate::api::reads::live::contacts::latest_records;
use crate::errors;
use crate::node::Node;
use crate::replica::ReplicaState;

/// Maximum number of reviews that one query searches: three years of 600 a week.
const SEARCHED_REVIEWS_MAX: usize = 100_000;
/// Number of closed reviews read at a time.
const BATCH_REVIEWS: usize = 200;

/// One operation's access to reviews and contact records. Its methods block.
pub(super) struct ReviewReader {
    pub open: QualityFork,
    /// The latest records, some of which are not on disk yet.
    recent: Vec<Arc<LoggedRecord>>,
    store: Arc<RecordStore>,
    state: ReplicaState,
    erased: ErasedCustomers,
    /// The end of the gaps in the records before the read.
    incomplete_until: Option<LogTime>,
}

/// Runs `read` on a blocking thread.
pub(super) async fn read_reviews<RT: AsyncRuntime, T: Send + 'static>(
    node: &Node<RT>,
    read: impl FnOnce(&ReviewReader) -> Result<T, StorageError> + Send + 'static,
) -> Result<T, Status> {
    let (store, state) = (node.records().clone(), node.state().clone());
    let result = RT::spawn_blocking(move || read(&ReviewReader::new(store, state))).await;
    result.map_err(errors::internal)?.map_err(|error| unreadable_error(&error))
}

impl ReviewReader {
    fn new(store: Arc<RecordStore>, state: ReplicaState) -> Self {
        // A review moves from the state to memory to disk, so read in that order to miss none.
        let (open, erased) = {
            let view = state.view();
            (view.centre().fork_quality(), ErasedCustomers::by(view.centre()))
        };
        let (recent, incomplete_until) = (state.recent_records(), store.incomplete_until());
        Self { open, recent, store, state, erased, incomplete_until }
    }

    /// Returns whether the reads so far may have missed records written at or after `time_ms`.
    pub fn is_incomplete_since(&self, time_ms: u64) -> bool {
        self.incomplete_until.max(self.store.incomplete_until()) >= Some(LogTime(time_ms))
    }

    /// Visits, once each, at least the reviews that match `key` and were open at or after `since_ms`.
    /// Returns `false` if some may be missing.
    ///
    /// `visitor` breaks to say that it needs no review that closed before the current one.
    pub fn visit_reviews(
        &self,
        key: ReviewKey,
        since_ms: u64,
        mut visitor: impl FnMut(&Review, &ScoreCard) -> ControlFlow<()>,
    ) -> Result<bool, StorageError> {
        let mut seen = BTreeSet::new();
        let recent = self.recent.iter().filter_map(|logged| closed_review(logged));
        for (review, card) in self.open.reviews().chain(recent) {
            if seen.insert(review.id) {
                // These reviews are unordered, so none can be skipped.
                let _ = visitor(review, card);
            }
        }
        let (by, from, to) = (SearchKey::Feature(key.into()), LogTime(since_ms), LogTime(u64::MAX));
        let mut query = RecordQuery { by, from, to, limit: BATCH_REVIEWS, after: None };
        while seen.len() < SEARCHED_REVIEWS_MAX {
            let page = self.store.find_newest_first(&query)?;
            let reviews = page.records.iter().filter_map(closed_review);
            let mut unseen = reviews.filter(|(review, _)| seen.insert(review.id));
            if unseen.any(|(review, card)| visitor(review, card).is_break()) || page.next.is_none()
            {
                return Ok(!self.is_incomplete_since(since_ms));
            }
            query.after = page.next;
        }
        Ok(false)
    }

    fn find(
        &self,
        key: ReviewKey,
        is_match: impl Fn(&Review) -> bool,
    ) -> Result<Option<(Review, ScoreCard)>, StorageError> {
        let mut found = None;
        self.visit_reviews(key, 0, |review, card| {
            if !is_match(review) {
                return ControlFlow::Continue(());
            }
            found = Some((review.clone(), card.clone()));
            ControlFlow::Break(())
        })?;
        Ok(found)
    }

    pub fn review(&self, id: u64) -> Result<Option<(Review, ScoreCard)>, StorageError> {
        self.find(ReviewKey::Id(id), |review| review.id == id)
    }

    /// Returns whether `contact` has an open or closed review for which `is_match` holds.
    pub fn has_review(
        &self,
        contact: &str,
        is_match: impl Fn(&Review) -> bool,
    ) -> Result<bool, StorageError> {
        let is_match = |review: &Review| review.target().contact == contact && is_match(review);
        Ok(self.find(ReviewKey::Contact(contact.to_owned()), is_match)?.is_some())
    }

    /// Returns a review's comments, oldest first. An erased customer's comments are deleted in the
    /// background, so check [`Self::has_contact_of`] first.
    pub fn comments(&self, review: u64) -> Result<Vec<ReviewComment>, StorageError> {
        let mut steps = BTreeMap::new();
        let mut add = |logged: &LoggedRecord| {
            if let Record::ReviewComments(step) = &logged.record
                && step.review == review
            {
                steps.insert((logged.index, logged.ordinal), step.comments.clone());
            }
        };
        self.store
            .find_each(SearchKey::Feature(ReviewComments::key(review)), |logged| add(&logged))?;
        self.recent.iter().for_each(|logged| add(logged));
        Ok(steps.into_values().flatten().collect())
    }

    /// Returns whether the reviewed contact has neither expired nor been erased.
    pub fn has_contact_of(&self, review: &Review) -> Result<bool, StorageError> {
        let Ok(id) = ContactId::new(&review.target().contact) else { return Ok(false) };
        let live = {
            let view = self.state.view();
            if view.centre().erasures().of_contact(&id).is_some() {
                return Ok(false);
            }
            // A transcript can open a review of one part while the call continues.
            view.centre().contact(&id).map(|contact| contact.arrived)
        };
        // A later contact may have reused the id.
        let is_reviewed = |arrived: LogTime| arrived.0 <= review.opened_ms;
        Ok(live.is_some_and(is_reviewed)
            || self.closed_contact(&id)?.is_some_and(|record| is_reviewed(record.arrived)))
    }

    /// Returns a contact's record with its whole history, unless it has expired or was erased.
    pub fn closed_contact(&self, id: &ContactId) -> Result<Option<ContactRecord>, StorageError> {
        let recent = self.state.recent_of_contact(id);
        let found = latest_records(&self.store, &recent, id, &self.erased, |_| true)?;
        found.latest().map(|(record, _)| self.with_history(record)).transpose()
    }

    /// Returns whether a call has a recording, which a connector may have reported after it closed.
    pub fn has_recording(&self, record: &ContactRecord) -> Result<bool, StorageError> {
        if record.recording.is_some() {
            return Ok(true);
        }
        let recent = self.state.recent_of_contact(&record.contact);
        let found = latest_records(&self.store, &recent, &record.contact, &self.erased, |_| true)?;
        Ok(found.recording().0.is_some())
    }

    fn with_history(&self, record: &ContactRecord) -> Result<ContactRecord, StorageError> {
        let (mut record, mut budget) = (record.clone(), CHUNK_EVENTS_MAX);
        if record.passages.is_some() {
            let history = HistoryReader::new(&self.store, self.recent.iter().map(Arc::as_ref));
            history.complete_history(&mut record, &mut budget)?;
        }
        Ok(record)
    }

    /// Visits, at least once each, the contacts of `queue` whose records were written in `period`.
    pub fn visit_contacts(
        &self,
        queue: &QueueId,
        period: &Range<LogTime>,
        mut visitor: impl FnMut(&ContactRecord) -> Result<(), StorageError>,
    ) -> Result<(), StorageError> {
        let mut visit = |logged: &LoggedRecord| match &logged.record {
            Record::Contact(record)
                if period.contains(&logged.timestamp)
                    && record.queues().contains(&queue)
                    && !self.erased.must_erase(logged.index, record) =>
            {
                visitor(&self.with_history(record)?)
            }
            _ => Ok(()),
        };
        self.recent.iter().try_for_each(|logged| visit(logged))?;
        let (by, from, to) = (SearchKey::Queue(queue.clone()), period.start, period.end);
        let mut query = RecordQuery { by, from, to, limit: PAGE_MAX, after: None };
        loop {
            let (page, _) = self.store.find_skipping_corrupt(&query)?;
            page.records.iter().try_for_each(&mut visit)?;
            query.after = page.next;
            if query.after.is_none() {
                return Ok(());
            }
        }
    }
}

fn closed_review(logged: &LoggedRecord) -> Option<(&Review, &ScoreCard)> {
    let Record::Review(closed) = &logged.record else { return None };
    Some((&closed.review, &closed.card))
}

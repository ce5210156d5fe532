//! Decides from the replicated state which parts are kept, transcribed and visible.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError, Weak};

use acd::erasure::Erasures;
use acd::ids::{ContactId, QueueId};
use acd::scope::Scope;
use acd::time::{LogTime, Millis};
use acd::{Centre, level};
use openraft_rt::AsyncRuntime;
use storage::recordings::{
    EntrySource, PartEntry, PartGroup, PartName, contact_hash, reference_hash,
};
use tonic::Status;

use super::customer_hashes::{EpochErasures, key_id};
use crate::api::common::catch_up::ensure_erasures_applied;
use crate::node::Node;
use crate::replica::ReplicaState;

/// How long an open review keeps a recording beyond its retention period.
pub(super) const REVIEW_HOLD: Millis = Millis::days(30);

/// What the erasures list, in the forms in which the store knows it.
#[derive(Default)]
pub(super) struct ErasedItems {
    references: BTreeSet<u128>,
    /// The parts that an operator has erased. Their names are listed among the references.
    parts: BTreeSet<PartName>,
    key_id: Option<u64>,
    /// The [erasure key](storage::recordings::RecordingStore::hours_with_keys) of each listed
    /// item, with the log index of its erasure. Sorted.
    keys: Vec<(u64, u64)>,
    /// The customers are too many to copy. This clone shares them with the state.
    erasures: Erasures,
}

impl ErasedItems {
    fn of(erasures: &Erasures) -> Self {
        let key_id = erasures.key().map(key_id);
        let mut items = Self { key_id, erasures: erasures.clone(), ..Self::default() };
        for erasure in erasures.with_lists() {
            let mut add_key = |hash: u128| items.keys.push((hash as u64, erasure.index));
            erasure.contacts.iter().for_each(|contact| add_key(contact_hash(contact.as_str())));
            for recording in &erasure.recordings {
                let (hash, name) = (reference_hash(recording), PartName::parse(recording.as_str()));
                add_key(name.map_or(hash, |name| name.contact_hash));
                items.references.insert(hash);
                items.parts.extend(name);
            }
        }
        items.keys.sort_unstable();
        items
    }

    /// Returns the sorted erasure keys of the items that were erased since `earlier`.
    pub fn keys_since(&self, earlier: &Self) -> Vec<u64> {
        let new = self.keys.iter().filter(|key| earlier.keys.binary_search(key).is_err());
        let since = if earlier.key_id == self.key_id { earlier.erasures.latest_index() } else { 0 };
        let customers = self.erasures.iter().filter(|erasure| erasure.index > since);
        let customers = customers.map(|erasure| erasure.customer as u64);
        let mut keys: Vec<_> = new.map(|(key, _)| *key).chain(customers).collect();
        keys.sort_unstable();
        keys
    }
}

/// Each queue's last known `recording.keep`.
pub(super) type RetentionPeriods = Arc<BTreeMap<QueueId, Millis>>;

/// Provides the current [`PartRules`].
pub(super) struct RulesSource<RT: AsyncRuntime> {
    node: Node<RT>,
    /// A cache, and the erasures from which it was built. A strong reference would make the state
    /// machine copy the erasures on their next change.
    erased: Mutex<(Weak<Erasures>, Arc<ErasedItems>)>,
    /// Covers a queue that is deleted before all of its parts have stored a new period.
    periods: Mutex<RetentionPeriods>,
}

impl<RT: AsyncRuntime> RulesSource<RT> {
    pub fn new(node: Node<RT>) -> Self {
        Self { node, erased: Mutex::default(), periods: Mutex::default() }
    }

    /// Notes the queues' retention periods. The replica must be [current](Self::current).
    pub fn remember_periods(&self) {
        let mut periods = self.periods.lock().unwrap_or_else(PoisonError::into_inner);
        let view = self.node.state().view();
        for queue in view.centre().tables().queues() {
            if let Some(rules) = queue.recording
                && view.centre().version() >= level::RECORDING_ATTRIBUTION
                && periods.get(&queue.config.id) != Some(&rules.keep)
            {
                Arc::make_mut(&mut periods).insert(queue.config.id.clone(), rules.keep);
            }
        }
    }

    /// Returns the rules, unless this node may have missed an erasure.
    pub async fn current(&self) -> Result<PartRules, Status> {
        ensure_erasures_applied(&self.node).await?;
        let (state, freshness) = (self.node.state().clone(), self.node.freshness());
        let (erasures, now, is_retention_suspended) = {
            let view = state.view();
            let (centre, now) = (view.centre(), self.node.current_as_of(freshness, view.centre()));
            (centre.erasures().clone(), now, centre.is_recording_retention_suspended(now))
        };
        let mut cache = self.erased.lock().unwrap_or_else(PoisonError::into_inner);
        if cache.0.as_ptr() != Arc::as_ptr(&erasures) {
            *cache = (Arc::downgrade(&erasures), Arc::new(ErasedItems::of(&erasures)));
        }
        let periods = self.periods.lock().unwrap_or_else(PoisonError::into_inner).clone();
        Ok(PartRules { state, erased: cache.1.clone(), periods, now, is_retention_suspended })
    }
}

/// Why a part awaits transcription, most urgent first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum TranscriptionReason {
    Review,
    Share,
}

/// What retention and erasure require for a part.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum PartVerdict {
    Keep {
        expiry: Option<LogTime>,
    },
    Delete,
    /// The customer was erased, but the erasure lacks the reference that the PBX needs.
    ReportAndDelete,
}

pub(super) fn erasures_of(centre: &Centre) -> EpochErasures<'_> {
    EpochErasures { erasures: centre.erasures(), epoch: centre.epoch() }
}

/// The rules for one request or sweep. Each method takes a brief view of the state.
pub(super) struct PartRules {
    state: ReplicaState,
    pub erased: Arc<ErasedItems>,
    pub periods: RetentionPeriods,
    /// Stops without a quorum, since the retention period may have been extended elsewhere.
    pub now: LogTime,
    pub is_retention_suspended: bool,
}

impl PartRules {
    /// Returns whether an erasure lists the contact. It lists only live and recent contacts.
    pub fn is_contact_erased(&self, contact: &ContactId) -> bool {
        self.state.view().centre().erasures().of_contact(contact).is_some()
    }

    /// Returns whether the feature level allows storing attributions.
    pub fn stores_attributions(&self) -> bool {
        self.state.view().centre().version() >= level::RECORDING_ATTRIBUTION
    }

    pub fn has_erasure_key(&self) -> bool {
        self.erased.key_id.is_some()
    }

    /// Returns whether a part's customer is known under this cluster's erasure key.
    pub fn has_customer(&self, part: &PartEntry) -> bool {
        part.attribution.customer.as_ref().is_some_and(|it| Some(it.key_id) == self.erased.key_id)
    }

    /// Returns whether a part's customer is known from its contact's record.
    pub fn has_final_customer(&self, part: &PartEntry) -> bool {
        self.has_customer(part) && part.attribution.customer.iter().all(|it| !it.is_provisional)
    }

    /// Returns a queue's current or last known retention period.
    fn keep(&self, centre: &Centre, queue: &QueueId) -> Option<Millis> {
        let rules = centre.queue(queue).and_then(|queue| queue.recording);
        rules.map(|rules| rules.keep).or_else(|| self.periods.get(queue).copied())
    }

    /// Returns the retention period of a group's parts, like [`expiry`](Self::expiry).
    pub fn group_keep(&self, group: &PartGroup) -> Option<Millis> {
        let (view, queue) = (self.state.view(), QueueId::new(&group.queue).ok());
        let keep = queue.and_then(|queue| self.keep(view.centre(), &queue));
        keep.or(group.stored_keep_ms.map(Millis))
    }

    fn has_customers(&self, group: &PartGroup) -> bool {
        group.key_id.is_some() && group.key_id == self.erased.key_id
    }

    /// Returns whether a group's parts lack a customer or an expiry.
    pub fn is_unattributed(&self, group: &PartGroup) -> bool {
        !self.has_customers(group) || self.group_keep(group).is_none()
    }

    /// Returns whether an inspection cannot change the attributions of a group's parts.
    pub fn is_settled(&self, group: &PartGroup) -> bool {
        let epoch = self.state.view().centre().epoch();
        self.has_customers(group)
            && !group.is_provisional
            && group.epoch.is_none_or(|own| own == epoch)
            && self.group_keep(group) == group.stored_keep_ms.map(Millis)
    }

    /// Returns a part's expiry under its queue's current or last known retention period.
    pub fn expiry(&self, centre: &Centre, part: &PartEntry) -> Option<LogTime> {
        let keep = self.keep(centre, &part.queue);
        let expiry = keep.map(|keep| LogTime(part.key.started_ms).plus(keep));
        let expiry = expiry.or(part.attribution.expires_ms.map(LogTime));
        expiry.filter(|_| part.source != EntrySource::ContactRecord)
    }

    pub fn verdict(&self, part: &PartEntry) -> PartVerdict {
        let ErasedItems { references, parts, .. } = &*self.erased;
        if references.contains(&part.reference) || parts.contains(&part.key.name()) {
            return PartVerdict::Delete;
        }
        let view = self.state.view();
        let (centre, customer) = (view.centre(), part.attribution.customer.as_ref());
        if customer.is_some_and(|customer| erasures_of(centre).covers(customer)) {
            return PartVerdict::ReportAndDelete;
        }
        // Contact ids can be reused, so the hashes take precedence.
        let is_identified = self.has_final_customer(part)
            && part.source == EntrySource::Metadata
            && customer.is_some_and(|customer| !customer.hashes.is_empty());
        let is_erased = !is_identified && centre.erasures().of_contact(&part.key.contact).is_some();
        let expiry = self.expiry(centre, part);
        let is_reviewed = || centre.has_open_review(part.key.contact.as_str());
        match is_erased || expiry.is_some_and(|expiry| self.is_expired(expiry, is_reviewed)) {
            true => PartVerdict::Delete,
            false => PartVerdict::Keep { expiry },
        }
    }

    /// Returns whether a part is neither erased nor expired.
    pub fn is_kept(&self, part: &PartEntry) -> bool {
        matches!(self.verdict(part), PartVerdict::Keep { .. })
    }

    fn is_expired(&self, expiry: LogTime, is_reviewed: impl FnOnce() -> bool) -> bool {
        !self.is_retention_suspended
            && self.now > expiry
            && (self.now > expiry.plus(REVIEW_HOLD) || !is_reviewed())
    }

    /// Returns a test of whether a damaged part with an unknown queue is erased or expired. Such a
    /// part gets the longest period of any queue, or the `longest` of the store's other parts.
    pub fn deletes_by_name(&self, longest: Option<Millis>) -> impl Fn(PartName) -> bool {
        let view = self.state.view();
        let centre = view.centre();
        let queues = centre.tables().queues().filter_map(|queue| Some(queue.recording?.keep));
        let keep = queues.chain(self.periods.values().copied()).max().max(longest);
        let reviewed: BTreeSet<_> =
            centre.open_reviews().map(|review| contact_hash(&review.target().contact)).collect();
        let erasures = centre.erasures().clone();
        drop(view);
        let erased = erasures.with_lists().flat_map(|erasure| &erasure.contacts);
        let erased: BTreeSet<_> = erased.map(|contact| contact_hash(contact.as_str())).collect();
        move |name| {
            let expiry = keep.map(|keep| LogTime(name.started_ms.saturating_add(keep.0)));
            let is_reviewed = || reviewed.contains(&name.contact_hash);
            self.erased.parts.contains(&name)
                || erased.contains(&name.contact_hash)
                || expiry.is_some_and(|expiry| self.is_expired(expiry, is_reviewed))
        }
    }

    /// Returns why a part awaits transcription, if it does. The share selects whole contacts.
    pub fn transcription_reason(&self, part: &PartEntry) -> Option<TranscriptionReason> {
        let (view, contact) = (self.state.view(), part.key.contact.as_str());
        let share = view.centre().quality_policy(part.queue.as_str())?.transcript_share;
        if share == 0 || part.has_transcript {
            return None;
        }
        if view.centre().has_open_review(contact) {
            return Some(TranscriptionReason::Review);
        }
        (part.share_rank() < share).then_some(TranscriptionReason::Share)
    }

    /// Returns whether the share of a group's queue selects a part that has no transcript.
    pub fn awaits_transcription(&self, group: &PartGroup) -> bool {
        let view = self.state.view();
        let policy = view.centre().quality_policy(&group.queue);
        !group.has_transcript && policy.is_some_and(|it| group.share_rank < it.transcript_share)
    }

    pub fn language(&self, queue: &QueueId) -> Option<String> {
        self.state.view().centre().quality_policy(queue.as_str())?.transcript_language.clone()
    }

    /// Returns whether `scope` includes the part's queue, site or agent.
    pub fn is_in_scope(&self, scope: &Scope, part: &PartEntry) -> bool {
        let view = self.state.view();
        let agent = part.agent.as_ref().and_then(|agent| view.centre().agent(agent));
        scope.has_queue(&part.queue)
            || scope.has_site(&part.site)
            || agent.is_some_and(|agent| scope.manages(agent))
    }

    /// Returns the contacts that have an open review.
    pub fn reviewed_contacts(&self) -> BTreeSet<ContactId> {
        let view = self.state.view();
        let reviews = view.centre().open_reviews();
        reviews.filter_map(|review| ContactId::new(&review.target().contact).ok()).collect()
    }

    pub fn version(&self) -> RulesVersion {
        let view = self.state.view();
        let centre = view.centre();
        let queues = centre.tables().queues();
        let queues = queues.filter_map(|it| Some((it.config.id.clone(), it.recording?.keep)));
        let settings = RuleSettings {
            periods: queues.collect(),
            policies: centre.quality_policies().map(|policy| policy.revision).collect(),
            key_id: self.erased.key_id,
            is_retention_suspended: self.is_retention_suspended,
        };
        let reviews = centre.open_reviews().map(|review| review.id).collect();
        RulesVersion { erased: self.erased.clone(), reviews, settings }
    }
}

/// The rules that affect parts of any age.
#[derive(Clone, PartialEq)]
pub(super) struct RuleSettings {
    periods: Vec<(QueueId, Millis)>,
    /// The revisions of the quality policies.
    policies: Vec<u64>,
    key_id: Option<u64>,
    is_retention_suspended: bool,
}

/// Changes whenever the rules may decide differently, except through the passage of time.
pub(super) struct RulesVersion {
    erased: Arc<ErasedItems>,
    reviews: Vec<u64>,
    pub settings: RuleSettings,
}

impl PartialEq for RulesVersion {
    fn eq(&self, other: &Self) -> bool {
        // The set is rebuilt after every erasure, even one that lists only contacts.
        Arc::ptr_eq(&self.erased, &other.erased)
            && self.reviews == other.reviews
            && self.settings == other.settings
    }
}

//! Decides from the replicated state which parts are kept, transcribed and visible.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, PoisonError, Weak};

use acd::erasure::Erasures;
use acd::ids::{ContactId, QueueId};
use acd::scope::Scope;
use acd::time::{LogTime, Millis};
use openraft_rt::AsyncRuntime;
use storage::recordings::{PartEntry, reference_hash};
use tonic::Status;
use xxhash_rust::xxh3::xxh3_64;

use crate::api::common::catch_up::ensure_erasures_applied;
use crate::node::Node;
use crate::replica::ReplicaState;

/// How long an open review keeps a recording beyond its retention period.
const REVIEW_HOLD: Millis = Millis::days(30);

/// The hashes of the recording references that erasures list.
type ErasedReferences = Arc<BTreeSet<u128>>;

/// Provides the current [`PartRules`].
pub(super) struct RulesSource<RT: AsyncRuntime> {
    node: Node<RT>,
    /// A cache, and the erasures from which it was built. A strong reference would make the state
    /// machine copy the erasures on their next change.
    erased: Mutex<(Weak<Erasures>, ErasedReferences)>,
}

impl<RT: AsyncRuntime> RulesSource<RT> {
    pub fn new(node: Node<RT>) -> Self {
        Self { node, erased: Mutex::default() }
    }

    /// Returns the rules, unless this node may have missed an erasure.
    pub async fn current(&self) -> Result<PartRules, Status> {
        ensure_erasures_applied(&self.node).await?;
        let (state, freshness) = (self.node.state().clone(), self.node.freshness());
        let (erasures, now) = {
            let view = state.view();
            (view.centre().erasures().clone(), self.node.current_as_of(freshness, view.centre()))
        };
        let mut cache = self.erased.lock().unwrap_or_else(PoisonError::into_inner);
        if cache.0.as_ptr() != Arc::as_ptr(&erasures) {
            let references = erasures.iter().flat_map(|erasure| &erasure.recordings);
            let references = Arc::new(references.map(reference_hash).collect());
            *cache = (Arc::downgrade(&erasures), references);
        }
        Ok(PartRules { state, erased: cache.1.clone(), now })
    }
}

/// Why a part awaits transcription, most urgent first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum TranscriptionReason {
    Review,
    Share,
}

/// The rules for one request or sweep. Each method takes a brief view of the state.
pub(super) struct PartRules {
    state: ReplicaState,
    erased: ErasedReferences,
    /// Stops without a quorum, since the retention period may have been extended elsewhere.
    pub now: LogTime,
}

impl PartRules {
    /// Returns whether an erasure lists the contact. It lists only live and recent contacts.
    pub fn is_contact_erased(&self, contact: &ContactId) -> bool {
        self.state.view().centre().erasures().of_contact(contact).is_some()
    }

    /// Returns whether a part is neither erased nor expired. As on the PBX, the parts of a queue
    /// without recording rules never expire.
    pub fn is_kept(&self, part: &PartEntry) -> bool {
        if self.erased.contains(&part.reference) || self.is_contact_erased(&part.key.contact) {
            return false;
        }
        let view = self.state.view();
        let rules = view.centre().queue(&part.queue).and_then(|queue| queue.recording);
        rules.is_none_or(|rules| {
            let expiry = LogTime(part.key.started_ms).plus(rules.keep);
            self.now <= expiry
                || (self.now <= expiry.plus(REVIEW_HOLD)
                    && view.centre().has_open_review(part.key.contact.as_str()))
        })
    }

    /// Returns why a part awaits transcription, if it does. The share selects whole contacts.
    pub fn transcription_reason(&self, part: &PartEntry) -> Option<TranscriptionReason> {
        let (view, contact) = (self.state.view(), part.key.contact.as_str());
        let share = view.centre().quality_policy(part.queue.as_str())?.transcript_share;
        if share == 0 || part.has_transcript() {
            return None;
        }
        if view.centre().has_open_review(contact) {
            return Some(TranscriptionReason::Review);
        }
        (xxh3_64(contact.as_bytes()) % 100 < u64::from(share)).then_some(TranscriptionReason::Share)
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

    pub fn version(&self) -> RulesVersion {
        let view = self.state.view();
        let centre = view.centre();
        let retention = centre.tables().queues().map(|it| it.recording.map_or(0, |it| it.keep.0));
        let policies = centre.quality_policies().map(|policy| policy.revision);
        let reviews = centre.open_reviews().map(|review| review.id);
        let inputs = retention.chain(policies).chain(reviews).collect();
        RulesVersion { erased: self.erased.clone(), inputs }
    }
}

/// Changes whenever the rules may decide differently, except through the passage of time.
pub(super) struct RulesVersion {
    erased: ErasedReferences,
    inputs: Vec<u64>,
}

impl PartialEq for RulesVersion {
    fn eq(&self, other: &Self) -> bool {
        // The set is rebuilt after every erasure, even one that lists only contacts.
        Arc::ptr_eq(&self.erased, &other.erased) && self.inputs == other.inputs
    }
}

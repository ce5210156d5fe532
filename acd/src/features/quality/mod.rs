//! Quality management: score cards, the queues' quality policies, and reviews.
//!
//! ```text
//! Sample, Flag, Open ─▶ pending ── Score ─▶ scored ── dispute window ends ─▶ final
//!                          │                 │  ▲
//!                          ▼         Dispute ▼  │ Resolve
//!                 cancelled, expired       disputed
//! ```
//!
//! - The state holds only open reviews, each with a deadline. A closed review becomes a
//!   [`ReviewRecord`](crate::record::ReviewRecord) with a copy of its card.
//! - Comments may quote the customer, so they reach neither the state nor events nor the audit log.
//!   They become [`ReviewComments`](crate::record::ReviewComments), which are erased with the
//!   contact.
//! - A calibration is one review that stays pending while several reviewers score it.

mod codec;
mod command;
mod configuration;
pub mod limits;
mod object_kind;
mod open_reviews;
mod opening;
pub(crate) mod records;
pub(crate) mod rejections;
#[cfg(test)]
mod samples;
mod scoring;
mod snapshot;
mod validation;
mod workflow;

use alloc::collections::BTreeMap;
use alloc::{string::String, sync::Arc, vec::Vec};

use proto::stored::v1::snapshot_item::Item;
use proto::stored::v1::{ReviewCounters, SamplingCursor};

use self::open_reviews::OpenReviews;
use crate::apply::Outcome;
use crate::collections::digest::Digest;
use crate::command::metadata::{centre_wide_metadata, node_only_metadata, scoped_admin_metadata};
use crate::command::{Command, CommandMetadata, ScopeHandling, Subject};
use crate::event::ObjectKind;
use crate::features::dispatch::{hash_items, misrouted};
use crate::features::{Feature, ItemKey, ItemKind, Merged, Sender};
use crate::ids::{ContactId, NodeId, PrincipalId, QueueId};
use crate::island::Island;
use crate::level;
use crate::record::Record;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::roles::Role::{Admin, Agent, Supervisor};
use crate::scope::Scope;
use crate::state::centre::Centre;
use crate::table::HashMode;
use crate::time::LogTime;

pub use self::command::{PhraseListId, QualityCommand, ScoreCardId, ScoreItemId};
pub use self::scoring::{corrected_answers, max_points};
pub use self::snapshot::QualityFork;
pub use self::validation::{default_policy, validate_card, validate_policy};
pub use self::workflow::ReviewAction;
pub use proto::stored::v1::{
    PhraseList, PhraseSpeaker, QualityPolicy, Review, ReviewAnswer, ReviewComment, ReviewKind,
    ReviewNotice, ReviewStatus, ReviewStep, ReviewTarget, ScoreCard, ScoreChoice, ScoreItem,
};

/// The score cards, policies and open reviews.
#[derive(Clone, Default)]
pub(crate) struct Quality {
    counters: ReviewCounters,
    /// By revision. Revisions that are no longer used are removed when any card changes.
    cards: BTreeMap<u64, Arc<ScoreCard>>,
    /// The current revision of each card.
    current_cards: BTreeMap<String, u64>,
    /// By queue.
    policies: BTreeMap<String, Arc<QualityPolicy>>,
    /// By queue.
    cursors: BTreeMap<String, SamplingCursor>,
    reviews: OpenReviews,
    /// Output of the current log entry, which is neither hashed nor part of snapshots.
    records: Vec<Record>,
}

impl Centre {
    /// Iterates over the current score cards, by id.
    pub fn score_cards(&self) -> impl Iterator<Item = &ScoreCard> {
        let Quality { cards, current_cards, .. } = &self.features.quality;
        current_cards.values().filter_map(|revision| cards.get(revision)).map(Arc::as_ref)
    }

    /// Returns a queue's quality policy.
    pub fn quality_policy(&self, queue: &str) -> Option<&QualityPolicy> {
        self.features.quality.policies.get(queue).map(Arc::as_ref)
    }

    /// Iterates over the quality policies, by queue.
    pub fn quality_policies(&self) -> impl Iterator<Item = &QualityPolicy> {
        self.features.quality.policies.values().map(Arc::as_ref)
    }

    /// Returns a review, unless it has closed.
    pub fn open_review(&self, id: u64) -> Option<&Review> {
        self.features.quality.reviews.get(id)
    }

    /// Iterates over the open reviews, in an order that differs between replicas.
    pub fn open_reviews(&self) -> impl Iterator<Item = &Review> {
        self.features.quality.reviews.iter()
    }

    /// Returns whether any part of `contact` has an open review.
    pub fn has_open_review(&self, contact: &str) -> bool {
        self.features.quality.reviews.of_contact(contact).next().is_some()
    }

    /// Forks the quality state, so that another thread can scan it.
    pub fn fork_quality(&self) -> QualityFork {
        self.features.quality.fork()
    }

    /// Returns whether `scope` includes the reviews of `agent` in `queue`.
    pub fn covers_reviews(&self, scope: &Scope, queue: &str, agent: &str) -> bool {
        QueueId::new(queue).is_ok_and(|queue| scope.has_contact(&queue, self.agents.by_key(agent)))
    }

    /// Returns the closed reviews and the comments of the last log entry.
    pub(crate) fn review_records(&self) -> &[Record] {
        &self.features.quality.records
    }
}

impl Feature for Quality {
    type Fork = QualityFork;

    fn metadata(command: &Command) -> CommandMetadata<'_> {
        use QualityCommand as C;
        let Command::Quality(command) = command else { misrouted() };
        let of_card = |name| centre_wide_metadata(name, level::QUALITY, &[Supervisor, Admin]);
        let of_policy = |name| scoped_admin_metadata(name, level::QUALITY, &[Supervisor, Admin]);
        // Only a node can look up the reviewed contact's record.
        let of_review = |name, role| {
            scoped_admin_metadata(name, level::QUALITY, &[role])
                .via_dedicated_method("this command must be sent with Quality.Submit")
        };
        match command {
            C::PutCard { card, .. } => {
                of_card("score-card put").with_subject(Subject::Other(&card.id))
            }
            C::DeleteCard { id } => {
                of_card("score-card delete").with_subject(Subject::Other(id.as_str()))
            }
            C::PutPolicy { policy, .. } => {
                of_policy("quality-policy put").with_subject(Subject::Other(&policy.queue))
            }
            C::DeletePolicy { queue } => of_policy("quality-policy delete").with_subject(queue),
            C::Open { contact, .. } => of_review("review open", Supervisor).with_subject(contact),
            C::Score { .. } => of_review("review score", Supervisor).previewable(),
            C::Resolve { .. } => of_review("review resolve", Supervisor).previewable(),
            C::Close { .. } => of_review("review close", Supervisor).previewable(),
            C::Dispute { .. } => {
                CommandMetadata { limit: ScopeHandling::Own, ..of_review("review dispute", Agent) }
            }
            C::Sample { .. } | C::Flag { .. } => {
                node_only_metadata(level::QUALITY, "only nodes select contacts for review")
            }
        }
    }

    fn apply(
        centre: &mut Centre,
        Sender { principal, .. }: Sender<'_>,
        command: Command,
    ) -> Outcome {
        use QualityCommand as C;
        let Command::Quality(command) = command else { misrouted() };
        let result = match command {
            C::PutCard { card, if_revision } => centre.put_score_card(*card, if_revision).map(drop),
            C::DeleteCard { id } => centre.features.quality.delete_card(id.as_str()),
            C::PutPolicy { policy, if_revision } => {
                centre.put_quality_policy(*policy, if_revision).map(drop)
            }
            C::DeletePolicy { queue } => centre.features.quality.delete_policy(queue.as_str()),
            C::Open { contact, card, calibration, target, .. } => {
                let (target, card) = (target.map(|target| *target), card.as_ref());
                return centre.open_picked_review(principal, &contact, target, card, calibration);
            }
            C::Score { review, answers, comments } => {
                centre.score_review(principal, review, &answers, comments)
            }
            C::Dispute { review, item, comment } => {
                centre.dispute_review(principal, review, item.as_str(), comment)
            }
            C::Resolve { review, item, points, comment } => {
                centre.resolve_dispute(principal, review, item.as_str(), points, comment)
            }
            C::Close { review } => centre.close_review(principal, review),
            C::Sample { queue, from, to, targets, is_last } => {
                centre.open_sampled_reviews(&queue, from..to, &targets, is_last)
            }
            C::Flag { target, phrase_list } => centre.open_flagged_review(*target, phrase_list),
        };
        result.map(|()| Reply::Done)
    }

    fn undo(centre: &Centre, command: &Command) -> Option<Command> {
        let Command::Quality(command) = command else { misrouted() };
        let state = &centre.features.quality;
        let undo = match command {
            QualityCommand::PutCard { card, .. } => state.card_undo(&card.id),
            QualityCommand::DeleteCard { id } => state.card_undo(id.as_str()),
            QualityCommand::PutPolicy { policy, .. } => state.policy_undo(&policy.queue),
            QualityCommand::DeletePolicy { queue } => state.policy_undo(queue.as_str()),
            _ => None,
        };
        undo.map(Command::from)
    }

    fn redact(command: &mut Command, _: u32) {
        let Command::Quality(command) = command else { misrouted() };
        match command {
            // Audited answers would reveal a calibration's evaluations to its other reviewers.
            QualityCommand::Score { answers, comments, .. } => {
                answers.clear();
                comments.clear();
            }
            QualityCommand::Dispute { comment, .. } | QualityCommand::Resolve { comment, .. } => {
                *comment = None;
            }
            _ => {}
        }
    }

    fn is_in_scope(centre: &Centre, scope: &Scope, command: &Command) -> bool {
        use QualityCommand as C;
        let Command::Quality(command) = command else { misrouted() };
        let covers =
            |target: &ReviewTarget| centre.covers_reviews(scope, &target.queue, &target.agent);
        // An unknown contact or review passes, so that the handler can report it.
        match command {
            C::PutPolicy { policy, .. } => {
                QueueId::new(&policy.queue).is_ok_and(|queue| scope.has_queue(&queue))
            }
            C::DeletePolicy { queue } => scope.has_queue(queue),
            C::Open { target, .. } => target.as_deref().is_none_or(covers),
            C::Score { review, .. } | C::Resolve { review, .. } | C::Close { review } => {
                centre.open_review(*review).map(Review::target).is_none_or(covers)
            }
            _ => false,
        }
    }

    #[cfg(test)]
    fn samples() -> Vec<Command> {
        samples::commands().into_iter().map(Command::from).collect()
    }

    fn hash(&self, mode: HashMode, digest: &mut Digest) -> u128 {
        use ItemKind as K;
        let kinds = [K::ReviewCounters, K::ScoreCardRevision, K::QualityPolicy, K::SamplingCursor];
        let configuration = hash_items::<Self>(&self.fork(), &kinds, digest);
        configuration.wrapping_add(mode.of(&self.reviews.table, (), digest))
    }

    fn update_cached_hashes(&mut self, digest: &mut Digest) {
        self.reviews.table.update_cached_hash(digest);
    }

    fn fork(&self) -> QualityFork {
        QualityFork::of(self)
    }

    fn write(fork: &QualityFork, kind: ItemKind, out: &mut impl FnMut(Item)) {
        fork.write(kind, out);
    }

    fn restore(centre: &mut Centre, item: Item) -> Result<ItemKey, Rejection> {
        snapshot::restore(centre, item)
    }

    fn check_invariants(centre: &Centre) -> Result<(), String> {
        snapshot::check_invariants(centre)
    }

    fn is_allowed_on_island(_: &Command) -> bool {
        // Another site could score the same review.
        false
    }

    fn on_island_start(centre: &mut Centre) {
        // Only the cluster closes and records reviews.
        centre.features.quality.reviews = OpenReviews::default();
        centre.features.quality.records.clear();
    }

    fn on_island_merge(_: &mut Centre, _: &Island, _: Merged<'_>) {
        // An island's contacts are sampled in the period in which their records are merged.
    }

    fn on_erasure(centre: &mut Centre, _: &[u128], contacts: &[ContactId]) {
        // Nothing is left to score. Scored reviews hold only points, and remain.
        let (now, state) = (centre.now(), &mut centre.features.quality);
        let reviews = contacts.iter().flat_map(|id| state.reviews.of_contact(id.as_str()));
        let pending = reviews.filter(|review| review.status() == ReviewStatus::Pending);
        for id in pending.map(|review| review.id).collect::<Vec<_>>() {
            state.close(id, ReviewStatus::Cancelled, now);
        }
        // Nodes erase only the records of earlier log entries.
        state.records.retain(|record| record.contact().is_none_or(|id| !contacts.contains(id)));
    }

    fn on_recovery(_: &mut Centre, _: NodeId) {
        // Reviews and cursors return to the same log position, so a lost sample is drawn again.
    }

    fn on_deletion(centre: &mut Centre, kind: ObjectKind, id: &str) {
        // Like contact records, reviews outlive their queue and their agent.
        if kind == ObjectKind::Queue {
            centre.features.quality.policies.remove(id);
            centre.features.quality.cursors.remove(id);
        }
    }

    fn on_revocation(_: &mut Centre, _: &PrincipalId) -> bool {
        // Reviews are not assigned to reviewers, and hold no credentials.
        false
    }

    fn next_deadline(&self) -> Option<LogTime> {
        self.reviews.next_due().map(|(deadline, _)| deadline)
    }

    fn on_deadline(centre: &mut Centre) {
        let (now, state) = (centre.now(), &mut centre.features.quality);
        for _ in 0..limits::CLOSED_PER_ENTRY_MAX {
            let Some((_, id)) = state.reviews.next_due().filter(|(due, _)| *due <= now) else {
                break;
            };
            state.close(id, ReviewStatus::Expired, now);
        }
    }

    fn on_entry(centre: &mut Centre) {
        centre.features.quality.records.clear();
    }
}

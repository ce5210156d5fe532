//! Forks, snapshot items and invariants of the quality state.

use alloc::collections::BTreeMap;
use alloc::{string::String, sync::Arc, vec::Vec};

use proto::stored::v1::snapshot_item::Item;
use proto::stored::v1::{ReviewCounters, SamplingCursor, ScoreCardRevision};

use super::open_reviews::ReviewEntry;
use super::{Quality, QualityPolicy, Review, ScoreCard, limits, validate_policy};
use crate::codec::stored::{Stored, malformed};
use crate::config::limit;
use crate::features::dispatch::misrouted;
use crate::features::{ItemKey, ItemKind};
use crate::ids::QueueId;
use crate::rejection::Rejection;
use crate::state::centre::Centre;
use crate::table::Fork;

/// An immutable copy of the quality state, which shares its cards, policies and reviews.
pub struct QualityFork {
    counters: ReviewCounters,
    cards: BTreeMap<u64, Arc<ScoreCard>>,
    current_revisions: Vec<u64>,
    policies: Vec<Arc<QualityPolicy>>,
    cursors: Vec<SamplingCursor>,
    reviews: Fork<Arc<ReviewEntry>>,
}

impl QualityFork {
    pub(super) fn of(state: &Quality) -> Self {
        Self {
            counters: state.counters,
            cards: state.cards.clone(),
            current_revisions: state.current_cards.values().copied().collect(),
            policies: state.policies.values().cloned().collect(),
            cursors: state.cursors.values().cloned().collect(),
            reviews: state.reviews.table.fork(),
        }
    }

    /// Iterates over the open reviews with their cards, in an order that differs between replicas.
    pub fn reviews(&self) -> impl Iterator<Item = (&Review, &ScoreCard)> {
        let reviews = self.reviews.iter().map(|entry| &entry.review);
        reviews.filter_map(|review| Some((review, &**self.cards.get(&review.card_revision)?)))
    }

    /// Iterates over the policies, by queue.
    pub fn policies(&self) -> impl Iterator<Item = &QualityPolicy> {
        self.policies.iter().map(Arc::as_ref)
    }

    pub(super) fn write(&self, kind: ItemKind, out: &mut impl FnMut(Item)) {
        match kind {
            ItemKind::ReviewCounters if self.counters == ReviewCounters::default() => {}
            ItemKind::ReviewCounters => out(Item::ReviewCounters(self.counters)),
            ItemKind::ScoreCardRevision => {
                for (revision, card) in &self.cards {
                    let is_current = self.current_revisions.contains(revision);
                    let card = Some(ScoreCard::clone(card));
                    out(Item::ScoreCardRevision(ScoreCardRevision { card, is_current }));
                }
            }
            ItemKind::QualityPolicy => {
                self.policies().cloned().map(Item::QualityPolicy).for_each(out)
            }
            ItemKind::SamplingCursor => {
                self.cursors.iter().cloned().map(Item::SamplingCursor).for_each(out)
            }
            ItemKind::Review => {
                let mut reviews: Vec<_> = self.reviews.iter().map(|entry| &entry.review).collect();
                reviews.sort_by_key(|review| review.id);
                reviews.into_iter().cloned().map(Item::Review).for_each(out);
            }
            _ => misrouted(),
        }
    }
}

pub(super) fn restore(centre: &mut Centre, item: Item) -> Result<ItemKey, Rejection> {
    if let Item::QualityPolicy(QualityPolicy { queue, .. })
    | Item::SamplingCursor(SamplingCursor { queue, .. }) = &item
    {
        centre.find_queue(&QueueId::new(queue)?)?;
    }
    let state = &mut centre.features.quality;
    Ok(match item {
        Item::ReviewCounters(counters) => {
            state.counters = counters;
            ItemKey::Number(0)
        }
        Item::ScoreCardRevision(ScoreCardRevision { card, is_current }) => {
            let card = ScoreCard::from_stored(card, "ScoreCardRevision.card")?;
            limit(
                "score card revisions in use",
                state.cards.len() + 1,
                limits::CARD_REVISIONS_MAX,
            )?;
            let revision = card.revision;
            if is_current {
                state.current_cards.insert(card.id.clone(), revision);
            }
            state.cards.insert(revision, Arc::new(card));
            ItemKey::Number(revision)
        }
        Item::QualityPolicy(policy) => {
            validate_policy(&policy)?;
            let queue = policy.queue.clone();
            state.policies.insert(queue.clone(), Arc::new(policy));
            ItemKey::Text(queue)
        }
        Item::SamplingCursor(cursor) => {
            let queue = cursor.queue.clone();
            state.cursors.insert(queue.clone(), cursor);
            ItemKey::Text(queue)
        }
        Item::Review(review) => {
            let review = Review::from_stored(review, "Review")?;
            limit("open reviews", state.reviews.table.len() + 1, limits::OPEN_REVIEWS_MAX)?;
            if !is_consistent(state, &review) {
                return Err(malformed("Review".into()));
            }
            let id = review.id;
            state.reviews.put(review);
            ItemKey::Number(id)
        }
        _ => misrouted(),
    })
}

fn is_consistent(state: &Quality, review: &Review) -> bool {
    review.status().is_open()
        && review.id <= state.counters.last_review
        && state.cards.get(&review.card_revision).is_some_and(|card| card.id == review.card)
}

pub(super) fn check_invariants(centre: &Centre) -> Result<(), String> {
    let state = &centre.features.quality;
    if !state.reviews.has_consistent_indexes() {
        return Err("the indexes of open reviews are out of date".into());
    }
    if !state.reviews.iter().all(|review| is_consistent(state, review)) {
        return Err("an open review has a wrong status, id or card".into());
    }
    let is_complete = |policy: &QualityPolicy| {
        centre.queues.find(&policy.queue).is_some()
            && policy.card.as_deref().is_none_or(|card| state.find_card(card).is_ok())
            && (policy.per_agent == 0 || state.cursors.contains_key(&policy.queue))
    };
    match centre.quality_policies().all(is_complete) {
        true => Ok(()),
        false => Err("a quality policy lacks its queue, card or sampling cursor".into()),
    }
}

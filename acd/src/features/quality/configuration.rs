//! Changes to score cards and quality policies.

use alloc::collections::BTreeSet;
use alloc::{boxed::Box, format, sync::Arc};

use super::{
    Quality, QualityCommand, QualityPolicy, ScoreCard, ScoreCardId, limits, validate_card,
    validate_policy,
};
use crate::apply::configuration::objects::{check_revision, check_unused};
use crate::apply::{Outcome, unknown_object};
use crate::config::limit;
use crate::features::object_kind::FeatureObject;
use crate::ids::{QueueId, Revision};
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::state::centre::Centre;

impl Quality {
    pub(super) fn find_card(&self, id: &str) -> Result<&Arc<ScoreCard>, Rejection> {
        let card = self.current_cards.get(id).and_then(|revision| self.cards.get(revision));
        card.ok_or_else(|| unknown_object("score card", id))
    }

    /// Returns the card revisions that stay in use if card `id` is replaced or deleted.
    fn revisions_needed_without(&self, id: &str) -> BTreeSet<u64> {
        let others = self.current_cards.iter().filter(|(other, _)| *other != id);
        let reviewed = self.reviews.iter().map(|review| review.card_revision);
        others.map(|(_, revision)| *revision).chain(reviewed).collect()
    }

    fn next_revision(&mut self) -> u64 {
        self.counters.last_revision += 1;
        self.counters.last_revision
    }

    /// Returns the command that restores card `id` to its current state.
    pub(super) fn card_undo(&self, id: &str) -> Option<QualityCommand> {
        Some(match self.find_card(id).ok().map(|it| Box::new(it.to_configuration())) {
            Some(card) => QualityCommand::PutCard { card, if_revision: None },
            None => QualityCommand::DeleteCard { id: ScoreCardId::new(id).ok()? },
        })
    }

    /// Returns the command that restores a queue's policy to its current state.
    pub(super) fn policy_undo(&self, queue: &str) -> Option<QualityCommand> {
        Some(match self.policies.get(queue).map(|it| Box::new(it.to_configuration())) {
            Some(policy) => QualityCommand::PutPolicy { policy, if_revision: None },
            None => QualityCommand::DeletePolicy { queue: QueueId::new(queue).ok()? },
        })
    }

    pub(super) fn delete_card(&mut self, id: &str) -> Result<(), Rejection> {
        self.find_card(id)?;
        let users = self.policies.values().filter(|policy| policy.card() == id);
        check_unused(id, users.map(|policy| format!("queue {}", policy.queue)))?;
        let needed = self.revisions_needed_without(id);
        self.cards.retain(|revision, _| needed.contains(revision));
        self.current_cards.remove(id);
        Ok(())
    }

    pub(super) fn delete_policy(&mut self, queue: &str) -> Result<(), Rejection> {
        self.policies.remove(queue).map(drop).ok_or_else(|| unknown_object("quality policy", queue))
    }
}

impl Centre {
    pub(super) fn put_score_card(
        &mut self,
        mut card: ScoreCard,
        expected: Option<Revision>,
    ) -> Outcome {
        validate_card(&card)?;
        let state = &mut self.features.quality;
        let old = state.find_card(&card.id).ok();
        card.revision = old.map_or(0, |old| old.revision);
        check_revision(&card.id, expected, Some(Revision(card.revision)))?;
        if old.is_none_or(|old| **old != card) {
            let count = state.current_cards.len() + usize::from(old.is_none());
            limit("score cards", count, limits::CARDS_MAX)?;
            let needed = state.revisions_needed_without(&card.id);
            limit("score card revisions in use", needed.len() + 1, limits::CARD_REVISIONS_MAX)?;
            state.cards.retain(|revision, _| needed.contains(revision));
            card.revision = state.next_revision();
            state.current_cards.insert(card.id.clone(), card.revision);
            state.cards.insert(card.revision, Arc::new(card.clone()));
        }
        Ok(Reply::Revised { revision: Revision(card.revision) })
    }

    pub(super) fn put_quality_policy(
        &mut self,
        mut policy: QualityPolicy,
        expected: Option<Revision>,
    ) -> Outcome {
        validate_policy(&policy)?;
        self.find_queue(&QueueId::new(&policy.queue)?)?;
        let (now, state) = (self.now(), &mut self.features.quality);
        policy.card.as_deref().map(|card| state.find_card(card)).transpose()?;
        let old = state.policies.get(&policy.queue);
        policy.revision = old.map_or(0, |old| old.revision);
        check_revision(&policy.queue, expected, Some(Revision(policy.revision)))?;
        if old.is_none_or(|old| **old != policy) {
            if policy.per_agent > 0 && old.is_none_or(|old| old.per_agent == 0) {
                state.start_sampling(&policy, now);
            }
            policy.revision = state.next_revision();
            state.policies.insert(policy.queue.clone(), Arc::new(policy.clone()));
        }
        Ok(Reply::Revised { revision: Revision(policy.revision) })
    }
}

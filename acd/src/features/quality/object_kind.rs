//! Score cards and quality policies as configuration objects.

use alloc::vec::Vec;

use super::{QualityCommand, QualityPolicy, ScoreCard, ScoreCardId};
use crate::apply::Outcome;
use crate::command::Command;
use crate::features::object_kind::{FeatureObject, ObjectRef, ObjectRules};
use crate::ids::{QueueId, Revision};
use crate::level;
use crate::rejection::Rejection;
use crate::roles::Role;
use crate::state::centre::Centre;

impl FeatureObject for ScoreCard {
    const KIND: ObjectRules = ObjectRules {
        keyword: "score_card",
        since: level::QUALITY,
        put_name: "score-card put",
        roles: &[Role::Supervisor, Role::Admin],
        event_kind: None,
        deleted_with: None,
    };

    fn id(&self) -> &str {
        &self.id
    }

    fn references(&self) -> Vec<ObjectRef<'_>> {
        Vec::new()
    }

    fn all(centre: &Centre) -> impl Iterator<Item = &Self> {
        centre.score_cards()
    }

    fn to_configuration(&self) -> Self {
        Self { revision: 0, ..self.clone() }
    }

    fn put(self, centre: &mut Centre, expected: Option<Revision>) -> Outcome {
        centre.put_score_card(self, expected)
    }

    fn deletion(id: &str, _: Option<Revision>) -> Result<Command, Rejection> {
        Ok(QualityCommand::DeleteCard { id: ScoreCardId::new(id)? }.into())
    }

    fn parse_deletion(command: &Command) -> Option<(&str, Option<Revision>)> {
        let Command::Quality(QualityCommand::DeleteCard { id }) = command else { return None };
        Some((id.as_str(), None))
    }

    fn parse_put(command: &Command) -> Option<&Self> {
        let Command::Quality(QualityCommand::PutCard { card, .. }) = command else { return None };
        Some(card)
    }
}

impl FeatureObject for QualityPolicy {
    const KIND: ObjectRules = ObjectRules {
        keyword: "quality_policy",
        since: level::QUALITY,
        put_name: "quality-policy put",
        roles: &[Role::Supervisor, Role::Admin],
        event_kind: None,
        deleted_with: Some("queue"),
    };

    fn id(&self) -> &str {
        &self.queue
    }

    fn references(&self) -> Vec<ObjectRef<'_>> {
        let card = self.card.iter().map(|id| ObjectRef::new(ScoreCard::KIND.keyword, id));
        [ObjectRef::new("queue", &self.queue)].into_iter().chain(card).collect()
    }

    fn all(centre: &Centre) -> impl Iterator<Item = &Self> {
        centre.quality_policies()
    }

    fn to_configuration(&self) -> Self {
        Self { revision: 0, ..self.clone() }
    }

    fn put(self, centre: &mut Centre, expected: Option<Revision>) -> Outcome {
        centre.put_quality_policy(self, expected)
    }

    fn deletion(id: &str, _: Option<Revision>) -> Result<Command, Rejection> {
        Ok(QualityCommand::DeletePolicy { queue: QueueId::new(id)? }.into())
    }

    fn parse_deletion(command: &Command) -> Option<(&str, Option<Revision>)> {
        let Command::Quality(QualityCommand::DeletePolicy { queue }) = command else { return None };
        Some((queue.as_str(), None))
    }

    fn parse_put(command: &Command) -> Option<&Self> {
        let Command::Quality(QualityCommand::PutPolicy { policy, .. }) = command else {
            return None;
        };
        Some(policy)
    }
}

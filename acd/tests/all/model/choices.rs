//! Code lists: break reasons and dispositions.

use acd::config::{Choice, ChoiceList};
use acd::event::{NotReadyReason, ObjectKind};
use acd::ids::{AgentId, ChoiceId, QueueId, Revision};
use acd::limits;
use acd::rejection::Rejection;
use acd::reply::Reply;

use super::config::revision_is;
use super::things::Presence;
use super::{Model, Outcome, unknown};

fn kind(list: ChoiceList) -> ObjectKind {
    match list {
        ChoiceList::Breaks => ObjectKind::Break,
        ChoiceList::Dispositions => ObjectKind::Disposition,
    }
}

impl Model {
    pub fn put_choice(&mut self, config: Choice, expected: Option<Revision>) -> Outcome {
        let config = config.normalise()?;
        let (list, id) = (config.list, config.id.clone());
        let old = self.choices.get(&(list, id.clone())).map(|(_, revision)| *revision);
        revision_is(id.as_str(), expected, old)?;
        for queue in &config.queues {
            self.find_queue(queue)?;
        }
        let there = self.choices.keys().filter(|(other, _)| *other == list).count();
        if old.is_none() && there == limits::CHOICES_MAX {
            let max = limits::CHOICES_MAX as u64;
            return Err(Rejection::LimitReached { what: "choices", max });
        }
        let revision = old.unwrap_or(0) + 1;
        self.choices.insert((list, id.clone()), (config, revision));
        self.revised(kind(list), id.as_str(), revision)
    }

    pub fn delete_choice(
        &mut self,
        list: ChoiceList,
        id: ChoiceId,
        expected: Option<Revision>,
    ) -> Outcome {
        let Some((_, revision)) = self.choices.get(&(list, id.clone())) else {
            return Err(unknown("choice", id.as_str()));
        };
        revision_is(id.as_str(), expected, Some(*revision))?;
        self.choices.remove(&(list, id.clone()));
        self.deleted(kind(list), id.as_str())
    }

    pub fn choices_of_successor(&mut self, gone: &QueueId, to: &QueueId) -> Result<(), Rejection> {
        let named = self.choices.values().filter(|(choice, _)| choice.queues.contains(gone));
        let named: Vec<_> = named.cloned().collect();
        for (mut choice, revision) in named {
            choice.queues.retain(|queue| queue != gone && queue != to);
            choice.queues.push(to.clone());
            choice.queues.sort();
            let (list, id) = (choice.list, choice.id.clone());
            self.choices.insert((list, id.clone()), (choice, revision + 1));
            let _: Reply = self.revised(kind(list), id.as_str(), revision + 1)?;
        }
        Ok(())
    }

    /// Returns whether the agent is on a break that is listed as work.
    pub fn works_otherwise(&self, agent: &AgentId) -> bool {
        match &self.agents[agent].presence {
            Presence::NotReady(NotReadyReason::Said(why) | NotReadyReason::Supervisor(why)) => {
                let mut breaks = self.choices.values().map(|(choice, _)| choice);
                breaks.any(|choice| choice.is_work && choice.id.as_str() == why.as_str())
            }
            _ => false,
        }
    }
}

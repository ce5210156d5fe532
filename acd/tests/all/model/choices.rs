//! Code lists: break reasons and dispositions.

use acd::config::{CodeConfig, CodeList};
use acd::event::{NotReadyReason, ObjectKind};
use acd::ids::{AgentId, ChoiceId, QueueId, Revision};
use acd::limits;
use acd::rejection::Rejection;
use acd::reply::Reply;

use super::config::check_revision;
use super::entities::Presence;
use super::{Model, Outcome, unknown_object};

fn kind(list: CodeList) -> ObjectKind {
    match list {
        CodeList::Breaks => ObjectKind::Break,
        CodeList::Dispositions => ObjectKind::Disposition,
    }
}

impl Model {
    pub fn put_code(&mut self, config: CodeConfig, expected: Option<Revision>) -> Outcome {
        let config = config.normalise()?;
        let (list, id) = (config.list, config.id.clone());
        let old = self.codes.get(&(list, id.clone())).map(|(_, revision)| *revision);
        check_revision(id.as_str(), expected, old)?;
        for queue in &config.queues {
            self.find_queue(queue)?;
        }
        let existing = self.codes.keys().filter(|(other, _)| *other == list).count();
        if old.is_none() && existing == limits::CHOICES_MAX {
            let max = limits::CHOICES_MAX as u64;
            return Err(Rejection::LimitReached { what: "choices", max });
        }
        let revision = old.unwrap_or(0) + 1;
        self.codes.insert((list, id.clone()), (config, revision));
        self.emit_revised(kind(list), id.as_str(), revision)
    }

    pub fn delete_code(
        &mut self,
        list: CodeList,
        id: ChoiceId,
        expected: Option<Revision>,
    ) -> Outcome {
        let Some((_, revision)) = self.codes.get(&(list, id.clone())) else {
            return Err(unknown_object("choice", id.as_str()));
        };
        check_revision(id.as_str(), expected, Some(*revision))?;
        self.codes.remove(&(list, id.clone()));
        self.emit_deleted(kind(list), id.as_str())
    }

    pub fn move_codes_to_successor(
        &mut self,
        gone: &QueueId,
        to: &QueueId,
    ) -> Result<(), Rejection> {
        let named = self.codes.values().filter(|(choice, _)| choice.queues.contains(gone));
        let named: Vec<_> = named.cloned().collect();
        for (mut choice, revision) in named {
            choice.queues.retain(|queue| queue != gone && queue != to);
            choice.queues.push(to.clone());
            choice.queues.sort();
            let (list, id) = (choice.list, choice.id.clone());
            self.codes.insert((list, id.clone()), (choice, revision + 1));
            let _: Reply = self.emit_revised(kind(list), id.as_str(), revision + 1)?;
        }
        Ok(())
    }

    /// Returns whether the agent is not ready with a reason code that is configured to count as
    /// working time.
    pub fn is_on_work_break(&self, agent: &AgentId) -> bool {
        match &self.agents[agent].presence {
            Presence::NotReady(NotReadyReason::Said(why) | NotReadyReason::Supervisor(why)) => {
                let mut breaks = self.codes.values().map(|(choice, _)| choice);
                breaks.any(|choice| choice.is_work && choice.id.as_str() == why.as_str())
            }
            _ => false,
        }
    }
}

//! Configuration of break reason codes and disposition codes.

use crate::agent::{Agent, Presence};
use crate::apply::configuration::objects::check_revision;
use crate::apply::{Outcome, unknown_object};
use crate::config::{CodeEntry, CodeList, WholeChoice, limit};
use crate::event::NotReadyReason;
use crate::ids::{ChoiceId, QueueId, Revision};
use crate::limits;
use crate::state::centre::Centre;
use crate::text::Label;

impl Centre {
    pub(crate) fn put_code(
        &mut self,
        level: u32,
        WholeChoice { config, options }: WholeChoice,
        expected: Option<Revision>,
    ) -> Outcome {
        let (config, options) = (config.normalise()?, options.normalise()?);
        let place = (config.list, config.id.clone());
        let existing = self.codes.get(&place);
        let old = existing.map(|entry| entry.revision);
        let existing = existing.map(|entry| entry.options.clone()).unwrap_or_default();
        check_revision(config.id.as_str(), expected, old)?;
        for queue in &config.queues {
            self.find_queue(queue)?;
        }
        if old.is_none() {
            let others = self.codes.keys().filter(|(list, _)| *list == config.list).count();
            limit(config.list.plural_noun(), others + 1, limits::CHOICES_MAX)?;
        }
        let revision = Revision(old.unwrap_or_default().0 + 1);
        let options = options.with_newer_fields(existing, level);
        self.codes.insert(place.clone(), CodeEntry { config, revision, options });
        self.emit_revised(place.0.kind(), place.1.as_str(), revision)
    }

    pub(crate) fn delete_code(
        &mut self,
        list: CodeList,
        id: ChoiceId,
        expected: Option<Revision>,
    ) -> Outcome {
        let place = (list, id);
        let Some(entry) = self.codes.get(&place) else {
            return Err(unknown_object(list.word(), place.1.as_str()));
        };
        check_revision(place.1.as_str(), expected, Some(entry.revision))?;
        self.codes.remove(&place);
        self.emit_deleted(list.kind(), place.1.as_str())
    }

    /// Replaces queue `replaced`, which is being deleted, with `successor` in every disposition
    /// code that is restricted to certain queues.
    pub(crate) fn reassign_dispositions(&mut self, successor: &QueueId, replaced: &QueueId) {
        let mut changed = alloc::vec::Vec::new();
        for ((list, id), entry) in &mut self.codes {
            let queues = &mut entry.config.queues;
            let Some(at) = queues.iter().position(|queue| queue == replaced) else { continue };
            queues.remove(at);
            if let Err(place) = queues.binary_search(successor) {
                queues.insert(place, successor.clone());
            }
            entry.revision.0 += 1;
            changed.push((list.kind(), id.clone(), entry.revision));
        }
        for (kind, id, revision) in changed {
            self.emit_revision(kind, id.as_str(), revision);
        }
    }

    /// Returns a contact's resolved flag: true if the code of `disposition` implies it, and
    /// otherwise the flag that the agent or integration `stated`.
    pub(crate) fn resolution(
        &self,
        disposition: Option<&Label>,
        stated: Option<bool>,
    ) -> Option<bool> {
        let id = disposition.and_then(|text| ChoiceId::new(text.as_str()).ok());
        let entry = id.and_then(|id| self.codes.get(&(CodeList::Dispositions, id)));
        if entry.is_some_and(|entry| entry.options.resolves) { Some(true) } else { stated }
    }

    /// Returns whether an agent has no contacts and is not ready with a break reason code that is
    /// configured to count as working time.
    pub(crate) fn is_at_work(&self, agent: &Agent) -> bool {
        let (Presence::NotReady(reason), false) = (&agent.presence, agent.is_busy()) else {
            return false;
        };
        let (NotReadyReason::Said(text) | NotReadyReason::Supervisor(text)) = reason else {
            return false;
        };
        let id = ChoiceId::new(text.as_str()).ok();
        let entry = id.and_then(|id| self.codes.get(&(CodeList::Breaks, id)));
        entry.is_some_and(|entry| entry.config.is_work)
    }
}

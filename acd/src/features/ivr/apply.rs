//! Handlers for changes to flows, and for reported sessions.

use alloc::sync::Arc;

use xxhash_rust::xxh3::xxh3_64;

use super::flow::{Action, Flow, FlowId};
use super::session::{IvrChoice, IvrEvent, IvrKey, IvrSession};
use super::{FlowEntry, FlowError, limits};
use crate::apply::configuration::objects::{check_revision, check_unused};
use crate::apply::{Outcome, unknown_object};
use crate::channel::Channel;
use crate::config::limit;
use crate::event::ObjectKind;
use crate::features::object_kind::describe_users;
use crate::ids::Revision;
use crate::metrics::interval_start;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::state::centre::Centre;

impl Centre {
    pub(super) fn put_flow(&mut self, flow: Flow, expected: Option<Revision>) -> Outcome {
        flow.validate().map_err(FlowError::into_rejection)?;
        let id = flow.id.clone();
        let current = self.flow(&id).map(|entry| entry.revision);
        check_revision(id.as_str(), expected, current)?;
        self.check_flow_references(&flow)?;
        self.check_flow_queues(&flow)?;
        let flows = &mut self.features.ivr.flows;
        limit("flows", flows.len() + usize::from(current.is_none()), limits::FLOWS_MAX)?;
        let revision = Revision(current.map_or(1, |current| current.0 + 1));
        flows.insert(id.clone(), FlowEntry::new(Arc::new(flow), revision));
        self.emit_revised(ObjectKind::Flow, id.as_str(), revision)
    }

    pub(super) fn delete_flow(&mut self, id: &FlowId, expected: Option<Revision>) -> Outcome {
        let entry = self.flow(id).ok_or_else(|| unknown_object("flow", id.as_str()))?;
        check_revision(id.as_str(), expected, Some(entry.revision))?;
        check_unused(id.as_str(), describe_users(self, "flow", id.as_str()).into_iter())?;
        self.features.ivr.flows.remove(id);
        self.emit_deleted(ObjectKind::Flow, id.as_str())
    }

    /// Checks that the queues, prompts and calendars of `flow` exist.
    pub(super) fn check_flow_references(&self, flow: &Flow) -> Result<(), Rejection> {
        for queue in flow.queues() {
            self.find_queue(queue)?;
        }
        for prompt in flow.prompts() {
            self.find_prompt(prompt)?;
        }
        match flow.calendars().find(|id| self.calendars.find(id.as_str()).is_none()) {
            Some(calendar) => Err(unknown_object("calendar", calendar.as_str())),
            None => Ok(()),
        }
    }

    /// Checks that the queues of `flow` support what its steps do with them. A later change to a
    /// queue is not checked against flows: the step then fails for each caller.
    fn check_flow_queues(&self, flow: &Flow) -> Result<(), Rejection> {
        for step in &flow.steps {
            let (id, channel) = match &step.action {
                Action::Enqueue { queue, .. } => (queue, Some(Channel::Voice)),
                Action::Callback { queue, .. } => (queue, Some(Channel::Callback)),
                Action::Voicemail { queue, .. } => (queue, Some(Channel::Message)),
                Action::Lookup { queue, .. } => (queue, None),
                _ => continue,
            };
            let queue = self.queues.get(self.find_queue(id)?);
            match channel {
                Some(channel) if !queue.config.channels.contains(channel) => {
                    return Err(Rejection::ChannelNotTaken { queue: id.as_str().into() });
                }
                None if queue.card.look_up.is_none() => {
                    return Err(Rejection::InvalidConfig {
                        what: "the queue of a lookup step needs a lookup_url",
                    });
                }
                _ => {}
            }
        }
        Ok(())
    }

    /// Counts a session in the interval statistics, unless the report is a retry. The flow may have
    /// been changed or deleted since the session began.
    pub(crate) fn count_ivr_session(&mut self, session: IvrSession) -> Outcome {
        let IvrSession { id, flow, choices, step, outcome } = session;
        let (recent, id) =
            (&mut self.features.ivr.recent_sessions, xxh3_64(id.as_str().as_bytes()));
        if recent.contains(&id) {
            return Ok(Reply::Done);
        }
        if recent.len() == limits::RECENT_SESSIONS_MAX {
            recent.pop_front();
        }
        recent.push_back(id);
        let quarter = interval_start(self.now());
        let choices = choices.into_iter();
        let events = choices.map(|IvrChoice { step, choice }| (step, IvrEvent::Choice(choice)));
        let stats = Arc::make_mut(&mut self.stats);
        for (step, event) in events.chain([(step, IvrEvent::Outcome(outcome))]) {
            stats.count_ivr(&IvrKey { quarter, flow: flow.clone(), step, event }, 1);
        }
        Ok(Reply::Done)
    }
}

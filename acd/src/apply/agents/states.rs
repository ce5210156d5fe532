//! Tracks agent state periods for the records.

use alloc::boxed::Box;
use alloc::sync::Arc;

use crate::agent::{Agent, Presence, StatePeriod};
use crate::event::{AgentEvent, Event, NotReadyReason};
use crate::level;
use crate::record::{AgentRecord, AgentState};
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::time::LogTime;

impl AgentState {
    /// Converts an agent's presence to the state used in agent state records. Returns `None` if the
    /// agent is offline.
    fn of(presence: &Presence) -> Option<Self> {
        match presence {
            Presence::Offline => None,
            Presence::Ready => Some(Self::Ready),
            Presence::NotReady(reason) => Some(Self::NotReady(reason.clone())),
            Presence::Unreachable { .. } => Some(Self::Unreachable),
        }
    }
}

impl Centre {
    /// If `event` changed the agent's state or site, emits a record of the period spent in the
    /// previous state and starts a new period.
    pub(crate) fn record_agent_state(&mut self, slot: Slot<Agent>, event: &AgentEvent) {
        if !self.supports_level(level::CONTACT_HISTORY) {
            return;
        }
        let agent = self.agents.get(slot);
        let setter = self.entry.state_setter.as_ref().filter(|(subject, _)| subject == agent.id());
        let setter = setter.map(|(_, setter)| setter.clone());
        let state = AgentState::of(&agent.presence);
        let site = agent.session.map(|session| self.sites.get(session.site).id());
        if let Some(now) = agent.stretch.as_deref()
            && Some(&now.state) == state.as_ref()
            && Some(&now.site) == site
        {
            // The period continues, but the pending request may have changed.
            let asked_by = match event {
                AgentEvent::NotReadyWhenFree { .. } => setter,
                AgentEvent::Ready => None,
                _ => return,
            };
            if now.asked_by != asked_by
                && let Some(period) = &mut self.agents.get_mut(slot).stretch
            {
                period.asked_by = asked_by;
            }
            return;
        }
        let began = self.clocks.now;
        let next = state.zip(site.cloned());
        let agent = self.agents.get_mut(slot);
        let before = agent.stretch.take();
        let (set_by, asked_by) = match (before.as_deref(), &next) {
            // Same state at another site.
            (Some(now), Some((state, _))) if now.state == *state => {
                (now.set_by.clone(), now.asked_by.clone())
            }
            // Keep the principal for when the agent reconnects.
            (Some(now), Some((AgentState::Unreachable, _))) => {
                (None, now.asked_by.clone().or_else(|| now.set_by.clone()))
            }
            (Some(now), Some((state, _)))
                if now.state == AgentState::Unreachable || is_requested_state(state) =>
            {
                (now.asked_by.clone(), None)
            }
            _ => (None, None),
        };
        let set_by = setter.or(set_by);
        agent.stretch = next.map(|(state, site)| {
            let carried_over = before.as_deref().and_then(|before| carry_over(before, &state));
            let (since, interrupted) = carried_over.unwrap_or((began, None));
            Box::new(StatePeriod { state, site, began, since, interrupted, set_by, asked_by })
        });
        let Some(before) = before else { return };
        let agent = agent.id().clone();
        let StatePeriod { state, site, began, set_by, .. } = *before;
        let ended = self.clocks.now;
        let record = AgentRecord { agent: agent.clone(), site, state, began, ended, set_by };
        Arc::make_mut(&mut self.stats).add_state(&record);
        self.events.push(Event::Agent { agent, what: AgentEvent::StateEnded(Box::new(record)) });
    }
}

/// Returns the displayed start time and the interrupted state that an agent's new period in `state`
/// inherits from the `previous` period.
///
/// A state continues across a change of site, a lost session and a reconnection. Returns `None` for
/// any other change of state.
fn carry_over(previous: &StatePeriod, state: &AgentState) -> Option<(LogTime, Option<AgentState>)> {
    let interrupted = match state {
        _ if previous.state == *state => previous.interrupted.clone(),
        AgentState::Unreachable => Some(previous.state.clone()),
        _ if previous.interrupted.as_ref() == Some(state) => None,
        _ => return None,
    };
    Some((previous.since, interrupted))
}

/// Returns whether `state` is a not-ready state set by a supervisor.
fn is_requested_state(state: &AgentState) -> bool {
    matches!(state, AgentState::NotReady(NotReadyReason::Supervisor(_)))
}

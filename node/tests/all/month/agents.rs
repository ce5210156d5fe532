//! Reference model of agent time, computed from agent and contact events.

use std::collections::BTreeMap;
use std::mem;

use acd::event::{AgentEvent, ContactEvent, Event, NotReadyReason, OfferEnd};
use acd::ids::AgentId;
use acd::time::LogTime;
use proto::api::v1::ReportSubject;

use super::rows::{ExpectedRows, QUARTER_MS, add_not_ready};

/// A reference model of the time spent by every agent who has logged in.
#[derive(Default)]
pub struct AgentModel(BTreeMap<AgentId, Agent>);

#[derive(Default)]
struct Agent {
    presence: Presence,
    /// When the agent's current presence state began.
    since: LogTime,
    /// Number of current offers, conversations and wrap-ups.
    contacts: u32,
    /// The time up to which handling and available time have been counted.
    counted_to: LogTime,
}

#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum Presence {
    #[default]
    LoggedOut,
    Ready,
    /// Not ready, with the reason.
    NotReady(&'static str),
}

impl AgentModel {
    /// Counts the agent time for the period that `event` ends.
    pub fn on_event(&mut self, at: LogTime, event: &Event, rows: &mut ExpectedRows) {
        match event {
            Event::Agent { agent, what } => {
                let presence = match what {
                    AgentEvent::LoggedIn { .. } => Presence::NotReady("logged-in"),
                    AgentEvent::Ready => Presence::Ready,
                    AgentEvent::NotReady { reason: NotReadyReason::Rona } => {
                        Presence::NotReady("rona")
                    }
                    AgentEvent::LoggedOut => Presence::LoggedOut,
                    AgentEvent::WrapUpEnded { .. } => {
                        self.count(at, agent, rows).contacts -= 1;
                        return;
                    }
                    _ => return,
                };
                self.set_presence(at, agent, presence, rows);
            }
            Event::Contact { what, .. } => match what {
                ContactEvent::Offered { agent, .. } => {
                    self.count(at, agent, rows).contacts += 1;
                }
                // The wrap-up replaces the transferred contact.
                ContactEvent::OfferEnded { agent, end: OfferEnd::Transferred, .. } => {
                    self.count(at, agent, rows);
                }
                ContactEvent::OfferEnded { agent, .. } => {
                    self.count(at, agent, rows).contacts -= 1;
                }
                ContactEvent::Closed(record) => {
                    if let Some(agent) = &record.agent {
                        self.count(at, agent, rows).contacts -= 1;
                    }
                }
                _ => {}
            },
            _ => {}
        }
    }

    /// Adds the time since the agent's last change to the expected handling or available time,
    /// splitting it across its 15-minute intervals.
    fn count(&mut self, at: LogTime, id: &AgentId, rows: &mut ExpectedRows) -> &mut Agent {
        let agent = self.0.entry(id.clone()).or_default();
        let mut from = mem::replace(&mut agent.counted_to, at);
        while (agent.contacts > 0 || agent.presence == Presence::Ready) && from < at {
            let until = LogTime((from.0 / QUARTER_MS + 1) * QUARTER_MS).min(at);
            let row = rows.row_at(ReportSubject::Agents, from, id.as_str());
            let time =
                if agent.contacts > 0 { &mut row.handling_ms } else { &mut row.available_ms };
            *time += until.since(from).0;
            from = until;
        }
        agent
    }

    /// Changes an agent's presence, splitting the previous presence across its 15-minute intervals.
    fn set_presence(
        &mut self,
        at: LogTime,
        id: &AgentId,
        presence: Presence,
        rows: &mut ExpectedRows,
    ) {
        let agent = self.count(at, id, rows);
        let before = mem::replace(&mut agent.presence, presence);
        let mut from = mem::replace(&mut agent.since, at);
        while before != Presence::LoggedOut && from < at {
            let until = LogTime((from.0 / QUARTER_MS + 1) * QUARTER_MS).min(at);
            let spent = until.since(from).0;
            let row = rows.row_at(ReportSubject::Agents, from, id.as_str());
            match before {
                Presence::LoggedOut => {}
                Presence::Ready => row.ready_ms += spent,
                Presence::NotReady(reason) => add_not_ready(row, reason, spent),
            }
            from = until;
        }
    }
}

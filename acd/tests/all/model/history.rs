//! Contact histories and agent state records.

use acd::agent::Stretch;
use acd::channel::Channel;
use acd::event::{AgentEvent, ContactEvent, Event, NotReadyReason, OfferEnd};
use acd::ids::{AgentId, ContactId, QueueId, SiteId};
use acd::limits;
use acd::record::{AgentRecord, AgentState};
use acd::time::Millis;
use acd::way::{CarryOver, Happened, Moment, OpenWrapUp, Passages, Plain, WithAgent};

use super::Model;
use super::things::{Contact, Presence};

impl Model {
    pub fn remember(&mut self, id: &ContactId, what: Happened) {
        let since = self.c(id).entered_queue.since(self.c(id).arrived);
        self.remember_from(id, (self.c(id).queue.clone(), since), what);
    }

    /// Appends an event to a contact's history. If the history is empty, `first` gives the initial
    /// queue and the time of entering it.
    fn remember_from(&mut self, id: &ContactId, first: (QueueId, Millis), what: Happened) {
        if self.version < 3 {
            return;
        }
        let after = self.now.since(self.c(id).arrived);
        let contact = self.cm(id);
        if contact.way.is_empty() {
            let (queue, after) = first;
            contact.way.push(Moment { after, what: Happened::Enqueued(queue) });
        }
        if contact.way.len() - contact.recorded == limits::MOMENTS_MAX {
            contact.recorded += limits::PASSAGE_MOMENTS;
            // Keep a wrap-up with the preceding event, which identifies its agent.
            if contact.way[contact.recorded].what == Happened::Plain(Plain::WrapUp) {
                contact.recorded += 1;
            }
        }
        contact.way.push(Moment { after, what });
    }

    pub fn remember_event(&mut self, id: &ContactId, event: &ContactEvent) {
        let what = match event.clone() {
            ContactEvent::Overflowed { to, cause, .. } => Happened::Overflowed { to, cause },
            ContactEvent::Transferred { to, .. } => Happened::Transferred(to),
            ContactEvent::Offered { agent, site, .. } => Happened::Offered { agent, site },
            ContactEvent::OfferEnded { end, .. } if end != OfferEnd::Transferred => {
                Happened::OfferEnded(end)
            }
            ContactEvent::ConsultStarted { consult } => Happened::Consulted(consult),
            ContactEvent::ConferenceStarted { consult } => Happened::Conferred(consult),
            ContactEvent::BecameCallback { cause } => Happened::BecameCallback(cause),
            event => match plain(&event) {
                Some(plain) => Happened::Plain(plain),
                None => return,
            },
        };
        match event {
            ContactEvent::Overflowed { from, .. } | ContactEvent::Transferred { from, .. } => {
                self.remember_from(id, (from.clone(), Millis::ZERO), what);
            }
            _ => self.remember(id, what),
        }
    }

    /// Updates an agent's state record after an agent event.
    pub fn remember_state(&mut self, id: &AgentId, told: &AgentEvent) {
        if self.version < 3 {
            return;
        }
        let agent = self.agents[id].clone();
        let setter = self.setter.clone().filter(|(subject, _)| subject == id).map(|(_, who)| who);
        let state = match agent.presence {
            Presence::Offline => None,
            Presence::Ready => Some(AgentState::Ready),
            Presence::NotReady(reason) => Some(AgentState::NotReady(reason)),
            Presence::Unreachable { .. } => Some(AgentState::Unreachable),
        };
        let next = state.zip(agent.session.map(|session| session.site));
        let before = agent.stretch;
        if before.as_ref().map(|s| (s.state.clone(), s.site.clone())) == next {
            if let Some(stretch) = &mut self.am(id).stretch {
                match told {
                    AgentEvent::NotReadyWhenFree { .. } => stretch.asked_by = setter,
                    AgentEvent::Ready => stretch.asked_by = None,
                    _ => {}
                }
            }
            return;
        }
        let began = self.now;
        self.am(id).stretch = next.map(|(state, site)| {
            let (mut set_by, mut asked_by) = (None, None);
            if let Some(before) = &before {
                let was_asked =
                    matches!(state, AgentState::NotReady(NotReadyReason::Supervisor(_)));
                if before.state == state {
                    (set_by, asked_by) = (before.set_by.clone(), before.asked_by.clone());
                } else if state == AgentState::Unreachable {
                    asked_by = before.asked_by.clone().or(before.set_by.clone());
                } else if before.state == AgentState::Unreachable || was_asked {
                    set_by = before.asked_by.clone();
                }
            }
            let (mut since, mut interrupted) = (began, None);
            if let Some(before) = &before {
                let comes_back = before.interrupted.as_ref() == Some(&state);
                if before.state == state || state == AgentState::Unreachable || comes_back {
                    since = before.since;
                }
                if state == AgentState::Unreachable {
                    interrupted = before.interrupted.clone().or(Some(before.state.clone()));
                }
            }
            let set_by = setter.or(set_by);
            Stretch { state, site, began, since, interrupted, set_by, asked_by }
        });
        if let Some(Stretch { state, site, began, set_by, .. }) = before {
            let (agent, ended) = (id.clone(), self.now);
            let record = AgentRecord { agent, site, state, began, ended, set_by };
            let what = AgentEvent::StateEnded(Box::new(record));
            self.events.push(Event::Agent { agent: id.clone(), what });
        }
    }
}

impl Contact {
    /// Computes the summary of the recorded history chunks from scratch.
    pub fn passages(&self) -> Option<Passages> {
        let way = &self.way[..self.recorded];
        let carried = CarryOver {
            queue: queues(way).last()?,
            entered: way.iter().rfind(|moment| enters(moment))?.after,
            is_call: self.was_called(way),
            with: with_agent(way),
            wrap_ups: self.wrap_ups(way),
        };
        let agents = (0..way.len()).filter(|at| is(way, *at, Plain::Connected));
        let agents = agents.filter_map(|at| Some(last_offer(&way[..at])?.1));
        let sites = way.iter().filter_map(|moment| match &moment.what {
            Happened::Offered { site, .. } => Some(site.clone()),
            _ => None,
        });
        Some(Passages {
            moments: self.recorded as u32,
            queues: first_ones(queues(way)),
            agents: first_ones(agents),
            sites: first_ones(sites),
            carried,
        })
    }

    /// Returns whether the contact was still an outbound call at the end of `way`.
    fn was_called(&self, way: &[Moment]) -> bool {
        let came_as = self.origin.as_ref().map_or(self.channel, |origin| origin.channel);
        let is_transfer = |moment: &Moment| matches!(moment.what, Happened::Transferred(_));
        came_as == Channel::Outgoing && !way.iter().any(is_transfer)
    }

    /// Returns the wrap-ups after transfers that are still in progress at the end of `way`.
    fn wrap_ups(&self, way: &[Moment]) -> Vec<OpenWrapUp> {
        let mut open: Vec<OpenWrapUp> = Vec::new();
        for (at, moment) in way.iter().enumerate() {
            if let Happened::WrappedUp(agent) = &moment.what
                && let Some(ended) = open.iter().position(|wrap_up| wrap_up.agent == *agent)
            {
                open.remove(ended);
            }
            let before = &way[..at];
            if let Happened::Transferred(_) = moment.what
                && is(way, at + 1, Plain::WrapUp)
                && let Some((_, agent, site)) = last_offer(before)
                && let Some(queue) = queues(before).last()
            {
                let has_called = self.was_called(before);
                open.push(OpenWrapUp { agent, site, queue, since: moment.after, has_called });
            }
        }
        open
    }
}

fn is(way: &[Moment], at: usize, plain: Plain) -> bool {
    way.get(at).is_some_and(|moment| moment.what == Happened::Plain(plain))
}

/// Returns whether the event starts a wait in a queue.
fn enters(moment: &Moment) -> bool {
    match moment.what {
        Happened::Enqueued(_) | Happened::Overflowed { .. } | Happened::Transferred(_) => true,
        _ => moment.what == Happened::Plain(Plain::Due),
    }
}

fn queues(way: &[Moment]) -> impl Iterator<Item = QueueId> {
    way.iter().filter_map(|moment| match &moment.what {
        Happened::Enqueued(queue) | Happened::Transferred(queue) => Some(queue.clone()),
        Happened::Overflowed { to, .. } => Some(to.clone()),
        _ => None,
    })
}

/// Returns the index, agent and site of the last offer in a history.
fn last_offer(way: &[Moment]) -> Option<(usize, AgentId, SiteId)> {
    way.iter().enumerate().rev().find_map(|(at, moment)| match &moment.what {
        Happened::Offered { agent, site } => Some((at, agent.clone(), site.clone())),
        _ => None,
    })
}

/// Returns the offer or conversation in progress at the end of `way`.
fn with_agent(way: &[Moment]) -> Option<WithAgent> {
    let (at, agent, site) = last_offer(way)?;
    let since = &way[at..];
    let is_over =
        |moment: &Moment| matches!(moment.what, Happened::OfferEnded(_) | Happened::Transferred(_));
    if since.iter().any(is_over) {
        return None;
    }
    let times = |plain| since.iter().filter(move |m| m.what == Happened::Plain(plain));
    let (mut held, mut hold) = (None, Millis::ZERO);
    let mut retrieved = times(Plain::Retrieved);
    for began in times(Plain::Held) {
        match retrieved.next() {
            Some(ended) => hold.0 += ended.after.0 - began.after.0,
            None => held = Some(began.after),
        }
    }
    let ends = [Plain::HungUp, Plain::Ended, Plain::WrapUp];
    let over = ends.into_iter().filter_map(|end| Some(times(end).next()?.after)).min();
    let answered = times(Plain::Connected).next().map(|moment| moment.after);
    Some(WithAgent { agent, site, answered, held, hold, over })
}

/// Returns the first distinct items, up to the limit.
fn first_ones<T: PartialEq>(all: impl Iterator<Item = T>) -> Vec<T> {
    let mut first = Vec::new();
    for one in all {
        if first.len() < limits::PASSED_MAX && !first.contains(&one) {
            first.push(one);
        }
    }
    first
}

fn plain(event: &ContactEvent) -> Option<Plain> {
    Some(match event {
        ContactEvent::Connected { .. } => Plain::Connected,
        ContactEvent::Held => Plain::Held,
        ContactEvent::Retrieved => Plain::Retrieved,
        ContactEvent::PassedOut { .. } => Plain::PassedOut,
        ContactEvent::Scheduled { .. } => Plain::Scheduled,
        ContactEvent::Stranded { .. } => Plain::Stranded,
        ContactEvent::Resumed => Plain::Resumed,
        ContactEvent::Orphaned { .. } => Plain::Orphaned,
        ContactEvent::Adopted => Plain::Adopted,
        ContactEvent::WrapUpStarted { .. } => Plain::WrapUp,
        _ => return None,
    })
}

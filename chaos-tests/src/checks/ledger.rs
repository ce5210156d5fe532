//! An independent model of contacts, agents and sites, folded from events.
//!
//! The ledger uses different rules and data structures from the state machine. It accepts every
//! event; the checks decide whether an event was legal.

use std::collections::{BTreeMap, BTreeSet};

use acd::channel::{Channel, Media, Medium};
use acd::command::{
    AgentCommand, Command, ContactCommand, Submission, TransferTarget, WorkCommand,
};
use acd::config::{AgentConfig, QueueConfig, Requirements, Settings};
use acd::event::{AgentEvent, ContactEvent, Event, OfferEnd, SiteState};
use acd::ids::{AgentId, ContactId, OfferToken, QueueId, SiteId};
use acd::limits;
use acd::record::ContactRecord;
use acd::reply::Reply;
use acd::time::{Clocks, LogTime, Millis};

use super::configured;
use super::entities::{Agent, Contact, PassedOn, Past, Presence, Session, Stage, With};
use crate::history::{AppliedEntry, Log};

#[derive(Default)]
pub(crate) struct Ledger {
    pub(crate) clocks: Clocks,
    /// Log time of the previous entry.
    pub(crate) previous: LogTime,
    /// Index of the current entry.
    index: u64,
    pub(crate) contacts: BTreeMap<ContactId, Contact>,
    pub(crate) closed: BTreeMap<ContactId, Box<ContactRecord>>,
    pub(crate) agents: BTreeMap<AgentId, Agent>,
    pub(crate) queues: BTreeMap<QueueId, QueueConfig>,
    shut: BTreeSet<QueueId>,
    pub(crate) sites: BTreeMap<SiteId, SiteState>,
    pub(crate) settings: Settings,
    /// Agents that were requested by name, by contact.
    pub(crate) wishes: BTreeMap<ContactId, BTreeSet<AgentId>>,
    /// The customer's contact of each consultation.
    pub(crate) consults: BTreeMap<ContactId, ContactId>,
    /// Consultations with an external number, which the agent dials.
    outside: BTreeSet<ContactId>,
    /// Consultations that became conferences.
    pub(crate) conferences: BTreeSet<ContactId>,
    /// Post-transfer wrap-ups, keyed by the transferring agent's offer token.
    pub(crate) passed_on: BTreeMap<OfferToken, PassedOn>,
    /// Sequence numbers and requirements of the contacts that arrive in the current entry.
    arriving: BTreeMap<ContactId, (u64, Requirements)>,
}

/// Replays a log and returns the final ledger.
///
/// `look` is called with `None` at the start of each entry, and then before each event is applied.
pub(crate) fn walk(
    log: &Log,
    mut look: impl FnMut(&Ledger, &AppliedEntry, Option<&Event>),
) -> Ledger {
    let mut ledger = log.before.as_ref().map_or_else(Ledger::default, Ledger::of);
    for entry in log.entries.values() {
        ledger.begin(entry);
        look(&ledger, entry, None);
        for event in &entry.events {
            look(&ledger, entry, Some(event));
            ledger.fold(event);
        }
    }
    ledger
}

impl Ledger {
    pub(crate) fn attended(&self) -> u64 {
        self.clocks.attended().0
    }

    fn due_in(&self, duration: Millis) -> u64 {
        self.clocks.attended().plus(duration).0
    }

    fn begin(&mut self, entry: &AppliedEntry) {
        let previous = self.clocks.now;
        (self.previous, self.index) = (previous, entry.index);
        self.clocks.now = previous.max(entry.stamp);
        for event in &entry.events {
            match event {
                Event::TimeSet { from, to } => {
                    self.clocks.now = *to;
                    self.clocks.gaps.0 += to.since(*from).0;
                }
                Event::TermStarted { gap, .. } => {
                    self.clocks.gaps.0 += gap.0.min(self.clocks.now.since(previous).0);
                }
                _ => {}
            }
        }
        self.end_wrap_up(entry);
        self.arriving.clear();
        for (submission, answer) in entry.submissions.iter().zip(&entry.answers) {
            if let Ok(reply) = answer {
                self.note_arrival(submission, reply);
            }
        }
    }

    /// Ends the post-transfer wrap-ups that the agent has completed or that have timed out.
    fn end_wrap_up(&mut self, entry: &AppliedEntry) {
        let answered = entry.submissions.iter().zip(&entry.answers).filter(|(_, a)| a.is_ok());
        let completed: BTreeSet<OfferToken> = answered
            .filter_map(|(submission, _)| match &submission.command {
                Command::Work(WorkCommand::Complete { token, .. }) => Some(*token),
                _ => None,
            })
            .collect();
        let attended = self.attended();
        for (token, passed_on) in &mut self.passed_on {
            let ends = passed_on.due <= attended || completed.contains(token);
            if passed_on.over.is_none() && ends {
                passed_on.over = Some(entry.index);
                load(&mut self.agents, &passed_on.agent, passed_on.medium, false);
            }
        }
    }

    /// Returns whether this entry completes a transfer to the consulted colleague: the consultation
    /// closes, and the colleague gets the customer without an offer.
    pub(crate) fn is_taken_over(
        &self,
        entry: &AppliedEntry,
        customer: &ContactId,
        colleague: &AgentId,
    ) -> bool {
        is_passed_on(entry, customer)
            && entry.events.iter().any(|event| match event {
                Event::Contact { contact, what: ContactEvent::Closed(record) } => {
                    self.consults.get(contact) == Some(customer)
                        && record.agent.as_ref() == Some(colleague)
                }
                _ => false,
            })
    }

    fn note_arrival(&mut self, submission: &Submission, reply: &Reply) {
        let (contact, requirements, wish) = match &submission.command {
            Command::Contact(ContactCommand::Enqueue(e)) => {
                (&e.contact, e.requirements.clone(), e.preferred.as_ref())
            }
            Command::Work(WorkCommand::Consult { consult, to, .. }) => {
                (consult, Requirements::default(), named(to))
            }
            Command::Work(WorkCommand::CallBackAt { contact, callback, .. }) => {
                let customer = self.contacts.get(contact);
                let requirements = customer.map(|customer| customer.requirements.clone());
                let with = customer.and_then(|customer| customer.stage.with());
                (callback, requirements.unwrap_or_default(), with.map(|with| &with.agent))
            }
            Command::Agent(AgentCommand::Call { contact, .. }) => {
                (contact, Requirements::default(), None)
            }
            Command::Work(WorkCommand::Transfer { contact, to, .. }) => {
                if let Some(agent) = named(to) {
                    self.wishes.entry(contact.clone()).or_default().insert(agent.clone());
                }
                return;
            }
            _ => return,
        };
        if let Some(agent) = wish {
            self.wishes.entry(contact.clone()).or_default().insert(agent.clone());
        }
        let seq = if let Reply::Enqueued { seq, .. } = reply { seq.0 } else { u64::MAX };
        self.arriving.entry(contact.clone()).or_insert((seq, requirements));
    }

    pub(crate) fn fold(&mut self, event: &Event) {
        match event {
            Event::Contact { contact, what } => self.fold_contact(contact, what),
            Event::Agent { agent, what } => self.fold_agent(agent, what),
            Event::Site { site, state } => {
                self.sites.insert(site.clone(), *state);
            }
            Event::QueueClosed { queue, .. } => {
                self.shut.insert(queue.clone());
            }
            Event::QueueReopened { queue } => {
                self.shut.remove(queue);
            }
            // A site may be created along with its first node.
            Event::NodeAdded { site, .. } => {
                self.sites.entry(site.clone()).or_insert(SiteState::Active);
            }
            Event::Audit(record) if record.refused.is_none() => {
                configured::note(self, &record.command);
            }
            _ => {}
        }
    }

    /// Returns whether the contact is a consultation with an external number, which uses none of
    /// the agent's capacity.
    pub(crate) fn asks_outside(&self, id: &ContactId) -> bool {
        self.outside.contains(id)
    }

    fn enqueued(&mut self, id: &ContactId, what: &ContactEvent) {
        let ContactEvent::Enqueued { queue, channel, effective, site, .. } = what else {
            return;
        };
        if *channel == Channel::Outgoing && self.consults.contains_key(id) {
            self.outside.insert(id.clone());
        }
        let (seq, requirements) = self.arriving.get(id).cloned().unwrap_or_default();
        let contact = Contact {
            seq,
            queue: queue.clone(),
            left: None,
            channel: *channel,
            effective: *effective,
            site: site.clone(),
            requirements,
            step: 0,
            spilled: false,
            entered: self.clocks.now,
            stage: Stage::Queued,
            due: 0,
            wait_due: self.wait_due(queue, *channel),
            past: Vec::new(),
        };
        self.contacts.insert(id.clone(), contact);
    }

    /// Returns the earliest time at which a wait that starts now in `queue` may time out.
    fn wait_due(&self, queue: &QueueId, channel: Channel) -> u64 {
        let longest = self.queues.get(queue).map_or(Millis::ZERO, |config| config.wait_max);
        let none = longest == Millis::ZERO || channel == Channel::Callback;
        self.due_in(if none { limits::DURATION_MAX } else { longest })
    }

    /// Like [`wait_due`](Self::wait_due), for a contact that waits for a specific agent while the
    /// queue is closed.
    fn wait_due_if_shut(&self, queue: &QueueId) -> u64 {
        let config = self.queues.get(queue).filter(|_| self.shut.contains(queue));
        let longest = config.map(|config| config.preferred_wait.0 + config.offer_timeout.0);
        longest.map_or(u64::MAX, |longest| self.due_in(Millis(longest)))
    }

    fn fold_contact(&mut self, id: &ContactId, what: &ContactEvent) {
        if let ContactEvent::Enqueued { .. } = what {
            return self.enqueued(id, what);
        }
        let Some(mut contact) = self.contacts.remove(id) else { return };
        let now = self.clocks.now;
        let with = contact.stage.with().cloned();
        match what {
            ContactEvent::Queued { .. } | ContactEvent::Stranded { .. } => {
                if let Stage::Scheduled { .. } = contact.stage {
                    self.enter(&mut contact);
                }
                contact.stage = Stage::Queued;
                if let ContactEvent::Stranded { .. } = what {
                    contact.stage = Stage::Stranded;
                    contact.due = self.due_in(match contact.channel {
                        Channel::Callback => self.settings.stranded_callback_for,
                        _ => self.settings.stranded_for,
                    });
                }
            }
            ContactEvent::Scheduled { until } => {
                contact.stage = Stage::Scheduled { until: *until };
            }
            ContactEvent::StepReached { step } => contact.step = *step,
            ContactEvent::PlaceChanged { to, .. } => contact.effective = *to,
            ContactEvent::Spilled => contact.spilled = true,
            ContactEvent::Offered { token, agent, queue, .. } => {
                let timeout = self.queues.get(queue).map_or(Millis::ZERO, |q| q.offer_timeout);
                contact.due = self.due_in(timeout);
                contact.stage = Stage::Offered(With { token: *token, agent: agent.clone() });
                load(&mut self.agents, agent, contact.channel.medium(), true);
            }
            ContactEvent::OfferEnded { token, agent, end } => {
                let cool_down = self.queues.get(&contact.queue).map(|q| q.cool_down);
                let excludes = excludes(*end).then_some(now.plus(cool_down.unwrap_or_default()));
                let with = With { token: *token, agent: agent.clone() };
                if contact.past.len() == limits::PAST_OFFERS_MAX {
                    contact.past.remove(0);
                }
                let excluded_until = excludes.unwrap_or(LogTime(0));
                let has_wrap_up = matches!(contact.stage, Stage::WrapUp(_));
                contact.past.push(Past { with, end: *end, excluded_until });
                contact.stage = Stage::Queued;
                let medium = contact.channel.medium();
                if has_wrap_up && *end == OfferEnd::Transferred {
                    let from = contact.left.as_ref().and_then(|left| self.queues.get(left));
                    let due = self.due_in(from.map_or(Millis::ZERO, |queue| queue.wrap_up));
                    let (contact, agent) = (id.clone(), agent.clone());
                    let passed_on = PassedOn { contact, agent, medium, due, over: None };
                    self.passed_on.insert(*token, passed_on);
                } else {
                    load(&mut self.agents, agent, medium, false);
                }
            }
            ContactEvent::Accepted { token, agent } => {
                let queue = self.queues.get(&contact.queue);
                contact.due = self.due_in(match contact.channel {
                    // Outbound calls may ring for longer.
                    Channel::Outgoing => limits::CALLING_FOR,
                    _ => queue.map_or(Millis::ZERO, |q| q.connect_timeout),
                });
                contact.stage = Stage::Accepted(With { token: *token, agent: agent.clone() });
            }
            ContactEvent::Connected { token, agent, .. } => {
                let queue = self.queues.get(&contact.queue);
                contact.due = self.due_in(queue.map_or(Millis::ZERO, |q| q.handle_max));
                contact.stage = Stage::Connected(With { token: *token, agent: agent.clone() });
                // Once reached, the customer is treated as an inbound caller.
                if let Channel::Callback | Channel::Outgoing = contact.channel {
                    contact.channel = Channel::Voice;
                }
            }
            ContactEvent::Orphaned { .. } => {
                contact.due = contact.due.min(self.due_in(self.settings.orphan_after));
            }
            ContactEvent::Adopted => {
                let queue = self.queues.get(&contact.queue);
                contact.due = self.due_in(queue.map_or(Millis::ZERO, |q| q.handle_max));
            }
            ContactEvent::Held => {
                contact.stage = with.map_or(contact.stage, Stage::Held);
            }
            ContactEvent::Retrieved => {
                contact.stage = with.map_or(contact.stage, Stage::Connected);
            }
            ContactEvent::WrapUpStarted { .. } => {
                let queue = self.queues.get(&contact.queue);
                contact.due = self.due_in(queue.map_or(Millis::ZERO, |q| q.wrap_up));
                contact.stage = with.map_or(contact.stage, Stage::WrapUp);
            }
            ContactEvent::Transferred { to, .. } | ContactEvent::Overflowed { to, .. } => {
                contact.left = Some(std::mem::replace(&mut contact.queue, to.clone()));
                self.enter(&mut contact);
                if let ContactEvent::Transferred { .. } = what {
                    contact.wait_due = contact.wait_due.min(self.wait_due_if_shut(to));
                }
            }
            ContactEvent::BecameCallback { .. } => {
                contact.channel = Channel::Callback;
                contact.wait_due = self.wait_due(&contact.queue, Channel::Callback);
            }
            ContactEvent::Closed(record) => {
                if let Some(with) = with {
                    load(&mut self.agents, &with.agent, contact.channel.medium(), false);
                }
                self.closed.insert(id.clone(), record.clone());
                return;
            }
            ContactEvent::ConsultStarted { consult } => {
                self.consults.insert(consult.clone(), id.clone());
            }
            ContactEvent::ConferenceStarted { consult } => {
                self.conferences.insert(consult.clone());
            }
            ContactEvent::Enqueued { .. }
            | ContactEvent::PreferredGivenUp { .. }
            | ContactEvent::Resumed
            | ContactEvent::DispositionSet { .. }
            | ContactEvent::SubjectSet { .. }
            | ContactEvent::ResolvedSet { .. }
            | ContactEvent::RecordingSet { .. }
            | ContactEvent::CsatReceived { .. }
            | ContactEvent::Ring { .. }
            | ContactEvent::Overheard { .. }
            | ContactEvent::Muted { .. }
            | ContactEvent::RecordingAsked { .. }
            | ContactEvent::PassedOut { .. }
            | ContactEvent::RecordingPlayed { .. }
            | ContactEvent::ListenerCalled { .. }
            | ContactEvent::NotesSet { .. } => {}
        }
        self.contacts.insert(id.clone(), contact);
    }

    /// Resets the routing step and wait timer, keeping the queue position.
    fn enter(&self, contact: &mut Contact) {
        contact.entered = self.clocks.now;
        (contact.step, contact.spilled) = (0, false);
        contact.wait_due = self.wait_due(&contact.queue, contact.channel);
    }

    fn fold_agent(&mut self, id: &AgentId, what: &AgentEvent) {
        let unreachable_due = self.due_in(self.settings.unreachable_for);
        let Some(agent) = self.agents.get_mut(id) else { return };
        match what {
            AgentEvent::LoggedIn { epoch, site, .. } => {
                agent.session = Some(Session { epoch: *epoch, site: site.clone() });
                match agent.presence {
                    Presence::Offline => {
                        agent.closed_media = Media::NONE;
                        agent.presence = Presence::NotReady;
                    }
                    // The next event shows the agent's new state.
                    Presence::Unreachable => agent.presence = Presence::NotReady,
                    Presence::Ready | Presence::NotReady => {}
                }
            }
            AgentEvent::LoggedOut | AgentEvent::Offline => {
                agent.presence = Presence::Offline;
                (agent.session, agent.pending) = (None, false);
            }
            AgentEvent::Unreachable => {
                agent.presence = Presence::Unreachable;
                (agent.pending, agent.due) = (false, unreachable_due);
            }
            AgentEvent::Ready => (agent.presence, agent.pending) = (Presence::Ready, false),
            AgentEvent::NotReady { .. } => {
                (agent.presence, agent.pending) = (Presence::NotReady, false);
            }
            AgentEvent::NotReadyWhenFree { .. } => agent.pending = true,
            AgentEvent::MediumClosed { medium } => {
                agent.closed_media = agent.closed_media.with(*medium);
            }
            AgentEvent::MediumOpened { medium } => {
                agent.closed_media = agent.closed_media.without(*medium);
            }
            // Emitted in the same entry as the transfer.
            AgentEvent::WrapUpEnded { contact } => {
                let is_it = |passed_on: &&mut PassedOn| {
                    passed_on.over.is_none()
                        && passed_on.agent == *id
                        && passed_on.contact == *contact
                };
                if let Some(passed_on) = self.passed_on.values_mut().find(is_it) {
                    passed_on.over = Some(self.index);
                    load(&mut self.agents, id, passed_on.medium, false);
                }
            }
            AgentEvent::Moved { .. } | AgentEvent::StateEnded(_) => {}
            AgentEvent::MoveEnded => agent.moved = None,
        }
    }

    pub(crate) fn put_agent(&mut self, config: &AgentConfig) {
        match self.agents.get_mut(&config.id) {
            Some(agent) => agent.config = config.clone(),
            None => {
                self.agents.insert(config.id.clone(), Agent::new(config.clone()));
            }
        }
    }
}

fn load(agents: &mut BTreeMap<AgentId, Agent>, agent: &AgentId, medium: Medium, more: bool) {
    if let Some(agent) = agents.get_mut(agent) {
        let load = &mut agent.load[medium.index()];
        *load = if more { load.saturating_add(1) } else { load.saturating_sub(1) };
    }
}

/// Returns whether, in this entry, the contact's agent transfers it, leaves it to a colleague in a
/// conference, or loses it after a long absence.
pub(super) fn is_passed_on(entry: &AppliedEntry, id: &ContactId) -> bool {
    let mut answered = entry.submissions.iter().zip(&entry.answers);
    has_happened(entry, id, |what| matches!(what, ContactEvent::Transferred { .. }))
        || answered.any(|(submission, answer)| match &submission.command {
            Command::Work(WorkCommand::Transfer { contact, .. }) => contact == id && answer.is_ok(),
            _ => false,
        })
}

/// Returns whether `entry` has an event for contact `id` that matches `is`.
pub(super) fn has_happened(
    entry: &AppliedEntry,
    id: &ContactId,
    is: impl Fn(&ContactEvent) -> bool,
) -> bool {
    entry.events.iter().any(|event| match event {
        Event::Contact { contact, what } => contact == id && is(what),
        _ => false,
    })
}

fn named(to: &TransferTarget) -> Option<&AgentId> {
    match to {
        TransferTarget::Agent(agent) => Some(agent),
        TransferTarget::Queue(_) | TransferTarget::Number(_) => None,
    }
}

/// Returns whether this offer outcome temporarily excludes the agent from the contact.
fn excludes(end: OfferEnd) -> bool {
    matches!(
        end,
        OfferEnd::Declined
            | OfferEnd::Rona
            | OfferEnd::BridgeFailed
            | OfferEnd::BridgeTimeout
            | OfferEnd::Transferred
    )
}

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
use acd::event_history::HistoryEvent;
use acd::ids::{AgentId, ContactId, OfferToken, QueueId, SiteId};
use acd::limits;
use acd::record::ContactRecord;
use acd::reply::Reply;
use acd::time::{Clocks, LogTime, Millis};

use super::config_changes;
use super::entities::{
    Agent, AgentOffer, Contact, PastOffer, Presence, Session, Stage, TransferWrapUp,
};
use crate::history::{AgreedLog, AppliedEntry};

#[derive(Default)]
pub(crate) struct Ledger {
    pub(crate) clocks: Clocks,
    /// Log time of the previously replayed log entry.
    pub(crate) previous_time: LogTime,
    /// Index of the log entry being replayed.
    index: u64,
    pub(crate) contacts: BTreeMap<ContactId, Contact>,
    pub(crate) closed: BTreeMap<ContactId, Box<ContactRecord>>,
    pub(crate) agents: BTreeMap<AgentId, Agent>,
    pub(crate) queues: BTreeMap<QueueId, QueueConfig>,
    closed_queues: BTreeSet<QueueId>,
    pub(crate) sites: BTreeMap<SiteId, SiteState>,
    /// The draining and drained sites whose agents are off duty.
    pub(crate) off_duty: BTreeSet<SiteId>,
    pub(crate) settings: Settings,
    /// The specific agents that each contact requested.
    pub(crate) preferred_agents: BTreeMap<ContactId, BTreeSet<AgentId>>,
    /// Maps each consultation to the customer contact that it concerns.
    pub(crate) consults: BTreeMap<ContactId, ContactId>,
    /// Consultations with an external number, which the agent dials.
    external_consults: BTreeSet<ContactId>,
    /// Consultations that became conferences.
    pub(crate) conferences: BTreeSet<ContactId>,
    /// Post-transfer wrap-ups, keyed by the transferring agent's offer token.
    pub(crate) transfer_wrap_ups: BTreeMap<OfferToken, TransferWrapUp>,
    /// Sequence numbers and routing requirements of the contacts enqueued by the log entry being
    /// replayed.
    arriving: BTreeMap<ContactId, (u64, Requirements)>,
}

/// Replays a log and returns the final ledger.
///
/// `visit` is called with `None` at the start of each entry, and then with each event before it is
/// applied.
pub(crate) fn replay(
    log: &AgreedLog,
    mut visit: impl FnMut(&Ledger, &AppliedEntry, Option<&Event>),
) -> Ledger {
    let mut ledger = log.initial.as_ref().map_or_else(Ledger::default, Ledger::of);
    for entry in log.entries.values() {
        ledger.begin_entry(entry);
        visit(&ledger, entry, None);
        for event in &entry.events {
            visit(&ledger, entry, Some(event));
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

    fn begin_entry(&mut self, entry: &AppliedEntry) {
        let previous = self.clocks.now;
        (self.previous_time, self.index) = (previous, entry.index);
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
        for (submission, answer) in entry.submissions.iter().zip(&entry.results) {
            if let Ok(reply) = answer {
                self.record_arrival(submission, reply);
            }
        }
    }

    /// Ends the post-transfer wrap-ups that the agent has completed or that have timed out.
    fn end_wrap_up(&mut self, entry: &AppliedEntry) {
        let answered = entry.submissions.iter().zip(&entry.results).filter(|(_, a)| a.is_ok());
        let completed: BTreeSet<OfferToken> = answered
            .filter_map(|(submission, _)| match &submission.command {
                Command::Work(WorkCommand::Complete { token, .. }) => Some(*token),
                _ => None,
            })
            .collect();
        let attended = self.attended();
        for (token, wrap_up) in &mut self.transfer_wrap_ups {
            let ends = wrap_up.due <= attended || completed.contains(token);
            if wrap_up.ended_index.is_none() && ends {
                wrap_up.ended_index = Some(entry.index);
                adjust_load(&mut self.agents, &wrap_up.agent, wrap_up.medium, false);
            }
        }
    }

    /// Returns whether `entry` completes a transfer to the consulted colleague: the consultation
    /// closes, and the colleague gets the customer without an offer.
    pub(crate) fn completes_transfer(
        &self,
        entry: &AppliedEntry,
        customer: &ContactId,
        colleague: &AgentId,
    ) -> bool {
        is_transferred(entry, customer)
            && entry.events.iter().any(|event| match event {
                Event::Contact { contact, what: ContactEvent::Closed(record) } => {
                    self.consults.get(contact) == Some(customer)
                        && record.agent.as_ref() == Some(colleague)
                }
                _ => false,
            })
    }

    fn record_arrival(&mut self, submission: &Submission, reply: &Reply) {
        let (contact, requirements, preferred) = match &submission.command {
            Command::Contact(ContactCommand::Enqueue(e)) => {
                (&e.contact, e.requirements.clone(), e.preferred.as_ref())
            }
            Command::Work(WorkCommand::Consult { consult, to, .. }) => {
                (consult, Requirements::default(), target_agent(to))
            }
            Command::Work(WorkCommand::CallBackAt { contact, callback, .. }) => {
                let customer = self.contacts.get(contact);
                let requirements = customer.map(|customer| customer.requirements.clone());
                let with = customer.and_then(|customer| customer.stage.offer());
                (callback, requirements.unwrap_or_default(), with.map(|with| &with.agent))
            }
            Command::Agent(AgentCommand::Call { contact, .. }) => {
                (contact, Requirements::default(), None)
            }
            Command::Work(WorkCommand::Transfer { contact, to, .. }) => {
                if let Some(agent) = target_agent(to) {
                    self.preferred_agents.entry(contact.clone()).or_default().insert(agent.clone());
                }
                return;
            }
            _ => return,
        };
        if let Some(agent) = preferred {
            self.preferred_agents.entry(contact.clone()).or_default().insert(agent.clone());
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
                if *state != SiteState::Drained {
                    self.off_duty.remove(site);
                }
            }
            // The workload's desk phones are at the agents' home sites.
            Event::VersionRaised { to: acd::level::WORK_SITES } => {
                for agent in self.agents.values_mut() {
                    if let Some(session) = &mut agent.session {
                        session.site = agent.config.home_site.clone();
                    }
                }
            }
            Event::QueueClosed { queue, .. } => {
                self.closed_queues.insert(queue.clone());
            }
            Event::QueueReopened { queue } => {
                self.closed_queues.remove(queue);
            }
            // A site may be created along with its first node.
            Event::NodeAdded { site, .. } => {
                self.sites.entry(site.clone()).or_insert(SiteState::Active);
            }
            Event::Audit(record) if record.refused.is_none() => {
                config_changes::apply_command(self, &record.command);
                if let Command::Site(acd::command::SiteCommand::DrainOffDuty { site, .. }) =
                    &record.command
                {
                    self.off_duty.insert(site.clone());
                }
            }
            _ => {}
        }
    }

    /// Returns whether the contact is a consultation with an external number, which uses none of
    /// the agent's capacity.
    pub(crate) fn is_external_consult(&self, id: &ContactId) -> bool {
        self.external_consults.contains(id)
    }

    fn on_enqueued(&mut self, id: &ContactId, what: &ContactEvent) {
        let ContactEvent::Enqueued { queue, channel, effective, site, .. } = what else {
            return;
        };
        if *channel == Channel::Outgoing && self.consults.contains_key(id) {
            self.external_consults.insert(id.clone());
        }
        let (seq, requirements) = self.arriving.get(id).cloned().unwrap_or_default();
        let contact = Contact {
            seq,
            queue: queue.clone(),
            previous_queue: None,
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
            past_offers: Vec::new(),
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
    fn wait_due_if_closed(&self, queue: &QueueId) -> u64 {
        let config = self.queues.get(queue).filter(|_| self.closed_queues.contains(queue));
        let longest = config.map(|config| config.preferred_wait.0 + config.offer_timeout.0);
        longest.map_or(u64::MAX, |longest| self.due_in(Millis(longest)))
    }

    fn fold_contact(&mut self, id: &ContactId, what: &ContactEvent) {
        if let ContactEvent::Enqueued { .. } = what {
            return self.on_enqueued(id, what);
        }
        let Some(mut contact) = self.contacts.remove(id) else { return };
        let now = self.clocks.now;
        let offer = contact.stage.offer().cloned();
        match what {
            ContactEvent::Queued { .. } | ContactEvent::Stranded { .. } => {
                if let Stage::Scheduled { .. } = contact.stage {
                    self.restart_routing(&mut contact);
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
            ContactEvent::PriorityChanged { effective, .. } => contact.effective = *effective,
            ContactEvent::Spilled => contact.spilled = true,
            ContactEvent::Offered { token, agent, queue, .. } => {
                let timeout = self.queues.get(queue).map_or(Millis::ZERO, |q| q.offer_timeout);
                contact.due = self.due_in(timeout);
                contact.stage = Stage::Offered(AgentOffer { token: *token, agent: agent.clone() });
                adjust_load(&mut self.agents, agent, contact.channel.medium(), true);
            }
            ContactEvent::OfferEnded { token, agent, end } => {
                let cool_down = self.queues.get(&contact.queue).map(|q| q.cool_down);
                let excludes =
                    excludes_agent(*end).then_some(now.plus(cool_down.unwrap_or_default()));
                let offer = AgentOffer { token: *token, agent: agent.clone() };
                if contact.past_offers.len() == limits::PAST_OFFERS_MAX {
                    contact.past_offers.remove(0);
                }
                let excluded_until = excludes.unwrap_or(LogTime(0));
                let has_wrap_up = matches!(contact.stage, Stage::WrapUp(_));
                let may_be_waived = *end == OfferEnd::BridgeFailed
                    && self.agents.get(agent).is_some_and(|agent| agent.break_pending);
                let past = PastOffer { offer, end: *end, excluded_until, may_be_waived };
                contact.past_offers.push(past);
                contact.stage = Stage::Queued;
                let medium = contact.channel.medium();
                if has_wrap_up && *end == OfferEnd::Transferred {
                    let from =
                        contact.previous_queue.as_ref().and_then(|left| self.queues.get(left));
                    let due = self.due_in(from.map_or(Millis::ZERO, |queue| queue.wrap_up));
                    let (contact, agent) = (id.clone(), agent.clone());
                    let wrap_up = TransferWrapUp { contact, agent, medium, due, ended_index: None };
                    self.transfer_wrap_ups.insert(*token, wrap_up);
                } else {
                    adjust_load(&mut self.agents, agent, medium, false);
                }
            }
            ContactEvent::Accepted { token, agent } => {
                let queue = self.queues.get(&contact.queue);
                contact.due = self.due_in(match contact.channel {
                    // Outbound calls may ring for longer.
                    Channel::Outgoing => limits::CALLING_FOR,
                    _ => queue.map_or(Millis::ZERO, |q| q.connect_timeout),
                });
                contact.stage = Stage::Accepted(AgentOffer { token: *token, agent: agent.clone() });
            }
            ContactEvent::Connected { token, agent, .. } => {
                let queue = self.queues.get(&contact.queue);
                contact.due = self.due_in(queue.map_or(Millis::ZERO, |q| q.handle_max));
                contact.stage =
                    Stage::Connected(AgentOffer { token: *token, agent: agent.clone() });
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
                contact.stage = offer.map_or(contact.stage, Stage::Held);
            }
            ContactEvent::Retrieved => {
                contact.stage = offer.map_or(contact.stage, Stage::Connected);
            }
            ContactEvent::WrapUpStarted { .. } => {
                let queue = self.queues.get(&contact.queue);
                contact.due = self.due_in(queue.map_or(Millis::ZERO, |q| q.wrap_up));
                contact.stage = offer.map_or(contact.stage, Stage::WrapUp);
            }
            ContactEvent::Transferred { to, .. } | ContactEvent::Overflowed { to, .. } => {
                contact.previous_queue = Some(std::mem::replace(&mut contact.queue, to.clone()));
                self.restart_routing(&mut contact);
                if let ContactEvent::Transferred { .. } = what {
                    contact.wait_due = contact.wait_due.min(self.wait_due_if_closed(to));
                }
            }
            ContactEvent::BecameCallback { .. } => {
                contact.channel = Channel::Callback;
                contact.wait_due = self.wait_due(&contact.queue, Channel::Callback);
            }
            ContactEvent::Closed(record) => {
                if let Some(redial) = redial_of(record) {
                    let mut agents = self.preferred_agents.get(id).cloned().unwrap_or_default();
                    agents.extend(record.agents().into_iter().cloned());
                    if !agents.is_empty() {
                        self.preferred_agents.entry(redial.clone()).or_default().extend(agents);
                    }
                }
                if let Some(offer) = offer {
                    adjust_load(&mut self.agents, &offer.agent, contact.channel.medium(), false);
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
            | ContactEvent::NpsReceived { .. }
            | ContactEvent::Reviewed(_)
            | ContactEvent::Ring { .. }
            | ContactEvent::RingAgain { .. }
            | ContactEvent::UnverifiedCaller
            | ContactEvent::AttributesChanged
            | ContactEvent::Annotated
            | ContactEvent::Overheard { .. }
            | ContactEvent::Muted { .. }
            | ContactEvent::RecordingAsked { .. }
            | ContactEvent::ControlsRequested(_)
            | ContactEvent::DtmfRequested { .. }
            | ContactEvent::PassedOut { .. }
            | ContactEvent::RecordingPlayed { .. }
            | ContactEvent::ListenerCalled { .. }
            | ContactEvent::NotesSet { .. } => {}
        }
        self.contacts.insert(id.clone(), contact);
    }

    /// Resets the routing step and wait timer, keeping the queue position.
    fn restart_routing(&self, contact: &mut Contact) {
        contact.entered = self.clocks.now;
        (contact.step, contact.spilled) = (0, false);
        contact.wait_due = self.wait_due(&contact.queue, contact.channel);
    }

    fn fold_agent(&mut self, id: &AgentId, what: &AgentEvent) {
        let unreachable_due = self.due_in(self.settings.unreachable_for);
        let Some(agent) = self.agents.get_mut(id) else { return };
        match what {
            AgentEvent::LoggedIn { epoch, site, host, .. } => {
                let host = host.as_ref().unwrap_or(site).clone();
                agent.session = Some(Session { epoch: *epoch, site: site.clone(), host });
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
                (agent.session, agent.break_pending) = (None, false);
            }
            AgentEvent::Unreachable => {
                agent.presence = Presence::Unreachable;
                (agent.break_pending, agent.offline_due) = (false, unreachable_due);
            }
            AgentEvent::Ready => (agent.presence, agent.break_pending) = (Presence::Ready, false),
            AgentEvent::NotReady { .. } => {
                (agent.presence, agent.break_pending) = (Presence::NotReady, false);
            }
            AgentEvent::NotReadyWhenFree { .. } => agent.break_pending = true,
            AgentEvent::MediumClosed { medium } => {
                agent.closed_media = agent.closed_media.with(*medium);
            }
            AgentEvent::MediumOpened { medium } => {
                agent.closed_media = agent.closed_media.without(*medium);
            }
            // Emitted in the same entry as the transfer.
            AgentEvent::WrapUpEnded { contact } => {
                let is_match = |wrap_up: &&mut TransferWrapUp| {
                    wrap_up.ended_index.is_none()
                        && wrap_up.agent == *id
                        && wrap_up.contact == *contact
                };
                if let Some(wrap_up) = self.transfer_wrap_ups.values_mut().find(is_match) {
                    wrap_up.ended_index = Some(self.index);
                    adjust_load(&mut self.agents, id, wrap_up.medium, false);
                }
            }
            AgentEvent::Moved { .. } | AgentEvent::StateEnded(_) => {}
            AgentEvent::MoveEnded => agent.queue_override = None,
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

fn adjust_load(agents: &mut BTreeMap<AgentId, Agent>, agent: &AgentId, medium: Medium, more: bool) {
    if let Some(agent) = agents.get_mut(agent) {
        let load = &mut agent.load[medium.index()];
        *load = if more { load.saturating_add(1) } else { load.saturating_sub(1) };
    }
}

/// Returns whether, in `entry`, the agent of contact `id` transfers it, leaves it to a colleague in
/// a conference, or loses it after a long absence.
pub(super) fn is_transferred(entry: &AppliedEntry, id: &ContactId) -> bool {
    let mut answered = entry.submissions.iter().zip(&entry.results);
    has_event(entry, id, |what| matches!(what, ContactEvent::Transferred { .. }))
        || answered.any(|(submission, answer)| match &submission.command {
            Command::Work(WorkCommand::Transfer { contact, .. }) => contact == id && answer.is_ok(),
            _ => false,
        })
}

/// Returns the contact that replaced a closed one, if its customer dialled again.
pub(super) fn redial_of(record: &ContactRecord) -> Option<&ContactId> {
    record.way.iter().find_map(|entry| match &entry.what {
        HistoryEvent::Redialled(redial) => Some(redial),
        _ => None,
    })
}

/// Returns whether `entry` has an event for contact `id` that matches `predicate`.
pub(super) fn has_event(
    entry: &AppliedEntry,
    id: &ContactId,
    predicate: impl Fn(&ContactEvent) -> bool,
) -> bool {
    entry.events.iter().any(|event| match event {
        Event::Contact { contact, what } => contact == id && predicate(what),
        _ => false,
    })
}

fn target_agent(to: &TransferTarget) -> Option<&AgentId> {
    match to {
        TransferTarget::Agent(agent) => Some(agent),
        TransferTarget::Queue(_) | TransferTarget::Number(_) | TransferTarget::Flow(_) => None,
    }
}

/// Returns whether an offer that ends with `end` temporarily excludes its agent from further offers
/// of that contact.
fn excludes_agent(end: OfferEnd) -> bool {
    matches!(
        end,
        OfferEnd::Declined
            | OfferEnd::Rona
            | OfferEnd::BridgeFailed
            | OfferEnd::BridgeTimeout
            | OfferEnd::Transferred
    )
}

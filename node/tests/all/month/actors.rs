//! Simulated behaviour of customers and agents.
//!
//! Customers call, and some abandon. Agents accept, decline or miss offers, hold and transfer
//! calls, and wrap up. Some also make outbound calls, which are not always answered.

use std::collections::BTreeMap;

use acd::channel::Channel;
use acd::command::{
    AgentCommand, BridgeFailure, Command, ContactCommand, Enqueue, TransferTarget, WorkCommand,
};
use acd::config::PhoneNumber;
use acd::event::{AgentEvent, ContactEvent, Event, NotReadyReason, OfferEnd};
use acd::ids::{AgentId, ContactId, NodeId, OfferToken, QueueId, SessionEpoch, SiteId};
use acd::text::Attributes;
use acd::time::{LogTime, Millis};

use super::rng::SplitMix64;

/// Maximum transfers per contact, so that all contacts close before the agents log out.
const TRANSFERS_MAX: u32 = 2;

/// A scheduled action of a simulated customer, agent or ingress.
pub enum Step {
    LogIn(AgentId, NodeId),
    Ready(AgentId),
    LogOut(AgentId),
    /// A customer calls.
    Call,
    /// The agent makes an outbound call, if idle.
    CallCustomer(AgentId),
    /// The customer abandons the contact, unless it has been answered.
    Abandon(ContactId),
    /// An action on an offered or connected contact, skipped if the offer with this token is no
    /// longer current.
    Work(ContactId, OfferToken, CallAction),
    /// The agent who accepted this offer ends wrap-up. The contact may be with another agent by
    /// then.
    WrapUp(ContactId, OfferToken),
}

#[derive(Clone, Copy)]
pub enum CallAction {
    Accept,
    Decline,
    /// The ingress bridges customer and agent.
    Bridge,
    /// The customer does not answer the agent's call.
    NoAnswer,
    Hold,
    Retrieve,
    Transfer,
    /// The customer hangs up.
    HangUp,
    /// The agent ends the conversation.
    End,
}

/// A live contact in the simulation.
struct Call {
    queue: QueueId,
    /// The token of the current offer or conversation.
    token: Option<OfferToken>,
    is_answered: bool,
    transfers: u32,
    /// Whether this is an outbound call that is still with its first agent.
    is_outbound: bool,
}

pub struct Actors {
    pub rng: SplitMix64,
    /// The sites where calls arrive.
    pub sites: Vec<SiteId>,
    pub queues: Vec<QueueId>,
    sessions: BTreeMap<AgentId, SessionEpoch>,
    calls: BTreeMap<ContactId, Call>,
    /// Number of current offers, conversations and wrap-ups per agent.
    agent_load: BTreeMap<AgentId, u32>,
    /// The scheduled actions, ordered by time and then by insertion.
    steps: BTreeMap<(LogTime, u64), Step>,
    next_step_id: u64,
}

impl Actors {
    pub fn new(rng: SplitMix64, sites: Vec<SiteId>, queues: Vec<QueueId>) -> Self {
        let (sessions, calls, agent_load) = (BTreeMap::new(), BTreeMap::new(), BTreeMap::new());
        Self {
            rng,
            sites,
            queues,
            sessions,
            calls,
            agent_load,
            steps: BTreeMap::new(),
            next_step_id: 0,
        }
    }

    pub fn schedule(&mut self, at: LogTime, step: Step) {
        self.next_step_id += 1;
        self.steps.insert((at, self.next_step_id), step);
    }

    /// Returns the time of the next scheduled action.
    pub fn next_step_time(&self) -> Option<LogTime> {
        self.steps.first_key_value().map(|((at, _), _)| *at)
    }

    /// Removes the next scheduled action and returns its command, or `None` if the action no longer
    /// applies.
    pub fn take_step(&mut self) -> Option<Command> {
        let (_, step) = self.steps.pop_first()?;
        Some(match step {
            Step::LogIn(agent, node) => AgentCommand::LogIn { agent, node }.into(),
            Step::Ready(agent) => {
                let epoch = *self.sessions.get(&agent)?;
                AgentCommand::Ready { agent, epoch }.into()
            }
            Step::LogOut(agent) => {
                let epoch = *self.sessions.get(&agent)?;
                AgentCommand::LogOut { agent, epoch }.into()
            }
            Step::Call => ContactCommand::Enqueue(self.call()).into(),
            Step::CallCustomer(agent) => {
                if self.agent_load.get(&agent).is_some_and(|work| *work > 0) {
                    return None;
                }
                let epoch = Some(*self.sessions.get(&agent)?);
                let (contact, queue) = (self.new_contact(), self.rng.one_of(&self.queues).clone());
                let number = PhoneNumber::new(&self.number()).expect("a valid number");
                let attributes = Attributes::default();
                AgentCommand::Call { agent, epoch, contact, queue, number, attributes }.into()
            }
            Step::Abandon(contact) => {
                self.calls.get(&contact).filter(|call| !call.is_answered)?;
                ContactCommand::HangUp { contact }.into()
            }
            Step::Work(contact, token, action) => self.action_command(contact, token, action)?,
            Step::WrapUp(contact, token) => {
                let (disposition, resolved) = (None, None);
                WorkCommand::Complete { contact, token, disposition, resolved }.into()
            }
        })
    }

    fn action_command(
        &mut self,
        contact: ContactId,
        token: OfferToken,
        action: CallAction,
    ) -> Option<Command> {
        let call = self.calls.get(&contact).filter(|call| call.token == Some(token))?;
        Some(match action {
            CallAction::Accept => WorkCommand::Accept { contact, token }.into(),
            CallAction::Decline => WorkCommand::Decline { contact, token }.into(),
            CallAction::Bridge => ContactCommand::Bridged { contact, token }.into(),
            CallAction::NoAnswer => {
                let why = BridgeFailure::CustomerNoAnswer;
                ContactCommand::BridgeFailedBecause { contact, token, why }.into()
            }
            CallAction::Hold => WorkCommand::Hold { contact, token }.into(),
            CallAction::Retrieve => WorkCommand::Retrieve { contact, token }.into(),
            CallAction::HangUp => ContactCommand::HangUp { contact }.into(),
            CallAction::End => WorkCommand::End { contact, token }.into(),
            CallAction::Transfer => {
                let others = self.queues.iter().filter(|queue| **queue != call.queue);
                let others: Vec<_> = others.cloned().collect();
                let to = TransferTarget::Queue(self.rng.one_of(&others).clone());
                WorkCommand::Transfer { contact, token, to }.into()
            }
        })
    }

    fn new_contact(&mut self) -> ContactId {
        let (a, b) = (self.rng.next_u64(), self.rng.next_u64());
        let (first, third, last) = (a >> 32, a & 0xfff, b & 0xffff_ffff_ffff);
        let id = format!("{first:08x}-{:04x}-4{third:03x}-9c1d-{last:012x}", b >> 48);
        ContactId::new(&id).expect("a valid ID")
    }

    /// Picks a caller's number. A third of the calls come from a small set of frequent callers.
    fn number(&mut self) -> String {
        let customers = if self.rng.below(3) == 0 { 2_000 } else { 5_000_000 };
        format!("+38044{:07}", self.rng.below(customers))
    }

    fn call(&mut self) -> Enqueue {
        let contact = self.new_contact();
        let queue = self.rng.one_of(&self.queues).clone();
        let site = Some(self.rng.one_of(&self.sites).clone());
        let number = self.number();
        let attributes =
            Attributes::default().with_prepended("from", &number).expect("a short text");
        Enqueue { site, attributes, ..Enqueue::new(contact, queue, Channel::Voice) }
    }

    // -- Reactions to events ----------------------------------------------------------------------

    /// Schedules the simulated customers' and agents' reactions to an event.
    pub fn on_event(&mut self, now: LogTime, event: &Event) {
        self.count_work(event);
        match event {
            Event::Contact { contact, what } => self.on_contact_event(now, contact, what),
            Event::Agent { agent, what: AgentEvent::LoggedIn { epoch, .. } } => {
                self.sessions.insert(agent.clone(), *epoch);
            }
            Event::Agent { agent, what: AgentEvent::NotReady { reason: NotReadyReason::Rona } } => {
                let back = now.plus(self.rng.seconds(10, 90));
                self.schedule(back, Step::Ready(agent.clone()));
            }
            _ => {}
        }
    }

    fn count_work(&mut self, event: &Event) {
        let (agent, is_more) = match event {
            Event::Agent { agent, what: AgentEvent::WrapUpEnded { .. } } => (agent, false),
            Event::Contact { what, .. } => match what {
                ContactEvent::Offered { agent, .. } => (agent, true),
                // The wrap-up replaces the transferred contact.
                ContactEvent::OfferEnded { end: OfferEnd::Transferred, .. } => return,
                ContactEvent::OfferEnded { agent, .. } => (agent, false),
                ContactEvent::Closed(record) => match &record.agent {
                    Some(agent) => (agent, false),
                    None => return,
                },
                _ => return,
            },
            _ => return,
        };
        let work = self.agent_load.entry(agent.clone()).or_default();
        *work = if is_more { *work + 1 } else { *work - 1 };
    }

    fn on_contact_event(&mut self, now: LogTime, contact: &ContactId, what: &ContactEvent) {
        if let ContactEvent::Enqueued { queue, channel, .. } = what {
            let (queue, is_outbound) = (queue.clone(), *channel == Channel::Outgoing);
            let call = Call { queue, token: None, is_answered: false, transfers: 0, is_outbound };
            self.calls.insert(contact.clone(), call);
            if !is_outbound {
                self.schedule_abandon(now, contact);
            }
            return;
        }
        let Some(call) = self.calls.get_mut(contact) else { return };
        match what {
            ContactEvent::Offered { token, .. } => {
                call.token = Some(*token);
                if call.is_outbound {
                    return; // Outbound calls are already accepted.
                }
                let (seconds, action) = match self.rng.below(100) {
                    // The agent misses the offer (RONA).
                    0..2 => return,
                    2..5 => (self.rng.seconds(2, 10), CallAction::Decline),
                    _ => (self.rng.seconds(1, 9), CallAction::Accept),
                };
                self.schedule(now.plus(seconds), Step::Work(contact.clone(), *token, action));
            }
            ContactEvent::Accepted { token, .. } => {
                let (after, action) = match call.is_outbound && self.rng.chance(30) {
                    true => (self.rng.seconds(10, 40), CallAction::NoAnswer),
                    false => (Millis(100 + self.rng.below(900)), CallAction::Bridge),
                };
                self.schedule(now.plus(after), Step::Work(contact.clone(), *token, action));
            }
            ContactEvent::Connected { token, .. } => {
                call.is_answered = true;
                let may_go_on = call.transfers < TRANSFERS_MAX;
                self.schedule_conversation(now, contact, *token, may_go_on);
            }
            ContactEvent::WrapUpStarted { .. } => {
                // The rest use the queue's full wrap-up time.
                if let Some(token) = call.token.filter(|_| self.rng.chance(80)) {
                    let done = now.plus(self.rng.seconds(5, 25));
                    self.schedule(done, Step::WrapUp(contact.clone(), token));
                }
            }
            ContactEvent::Transferred { to, .. } => {
                (call.queue, call.is_answered, call.is_outbound) = (to.clone(), false, false);
                call.transfers += 1;
                self.schedule_abandon(now, contact);
            }
            ContactEvent::Overflowed { to, .. } => call.queue = to.clone(),
            ContactEvent::OfferEnded { .. } => call.token = None,
            ContactEvent::Closed(_) => {
                self.calls.remove(contact);
            }
            _ => {}
        }
    }

    /// Schedules the customer's abandonment.
    fn schedule_abandon(&mut self, now: LogTime, contact: &ContactId) {
        let (from, to) = if self.rng.chance(5) { (1, 5) } else { (15, 180) };
        let end = now.plus(self.rng.seconds(from, to));
        self.schedule(end, Step::Abandon(contact.clone()));
    }

    /// Schedules a conversation, possibly with a hold that may end in a transfer.
    fn schedule_conversation(
        &mut self,
        now: LogTime,
        contact: &ContactId,
        token: OfferToken,
        may_transfer: bool,
    ) {
        let work = |action| Step::Work(contact.clone(), token, action);
        let length = self.rng.seconds(20, 130);
        if self.rng.chance(15) {
            self.schedule(now.plus(Millis(length.0 / 3)), work(CallAction::Hold));
            if self.rng.chance(80) {
                self.schedule(now.plus(Millis(length.0 * 2 / 3)), work(CallAction::Retrieve));
            }
        }
        let end = match self.rng.below(100) {
            0..10 if may_transfer => CallAction::Transfer,
            0..55 => CallAction::HangUp,
            _ => CallAction::End,
        };
        self.schedule(now.plus(length), work(end));
    }
}

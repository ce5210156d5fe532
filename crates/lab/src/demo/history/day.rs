//! Simulates one day: customers and agents react to the state machine's events with commands.

use std::collections::{BTreeMap, BTreeSet};

use acd::Centre;
use acd::channel::Channel;
use acd::command::{
    AgentCommand, ClusterCommand, Command, ContactCommand, Enqueue, Submission, TransferTarget,
    WorkCommand,
};
use acd::event::{AgentEvent, ContactEvent, Event};
use acd::ids::{AgentId, ContactId, NodeId, OfferToken, PrincipalId, QueueId, SessionEpoch};
use acd::record::{self, Record};
use acd::rejection::Rejection;
use acd::text::{Attributes, Label, Notes};
use acd::time::{LogTime, Millis};
use jiff::civil::Weekday;

use super::customers::{Customer, customers, seconds};
use super::shifts::{Shift, shifts};
use crate::demo::scenario::plan::{Agent, DESKTOPS, SITES, ingress_principal};
use crate::demo::scenario::rng::Rng;
use crate::demo::scenario::traffic::{fake_name, fake_phone_number};

/// How long before the end of a day the last customer arrives, so that conversations finish in it.
const LAST_ARRIVAL_BEFORE_END: Millis = Millis::minutes(15);
/// The first log index of a day, which follows the entries that configured the centre.
const FIRST_INDEX: u64 = 1_000;
/// The random stream of today. Earlier days follow, and the live demo uses lower streams.
const FIRST_STREAM: u64 = 10_000;
/// Each shift's breaks: the reason, the earliest start in minutes into the shift, and the minutes
/// taken.
const BREAKS: [(&str, u64, u64); 3] =
    [("coffee", 100, 10), ("lunch", 200, 35), ("coffee", 350, 10)];

/// A local day, or the part of today before the demo starts.
#[derive(Clone, Copy, Debug)]
pub(super) struct Day {
    pub days_ago: u8,
    pub weekday: Weekday,
    pub start: LogTime,
    pub end: LogTime,
}

/// A scheduled step of the simulation.
enum Action {
    Submit(Box<Submission>),
    /// The customer hangs up, unless an agent has answered.
    Abandon(ContactId),
    Ready(AgentId),
    Break(AgentId, &'static str),
    /// The agent stops taking contacts, and logs out after the last one.
    EndShift(AgentId),
}

struct Simulation {
    centre: Centre,
    index: u64,
    now: LogTime,
    rng: Rng,
    desktops: PrincipalId,
    /// The steps by time, and then in the order of scheduling.
    agenda: BTreeMap<(LogTime, u64), Action>,
    scheduled: u64,
    customers: BTreeMap<ContactId, Customer>,
    answered: BTreeSet<ContactId>,
    sessions: BTreeMap<AgentId, SessionEpoch>,
    leaving: BTreeSet<AgentId>,
    records: Vec<(LogTime, Record)>,
}

/// Runs `day` on a configured and idle centre, and returns the records with their timestamps.
pub(super) fn simulate(
    centre: Centre,
    day: Day,
    agents: &[Agent],
    seed: u64,
) -> Result<Vec<(LogTime, Record)>, Rejection> {
    let mut simulation = Simulation {
        centre,
        index: FIRST_INDEX,
        now: day.start,
        rng: Rng::new(seed, FIRST_STREAM + u64::from(day.days_ago)),
        desktops: PrincipalId::new(DESKTOPS)?,
        agenda: BTreeMap::new(),
        scheduled: 0,
        customers: BTreeMap::new(),
        answered: BTreeSet::new(),
        sessions: BTreeMap::new(),
        leaving: BTreeSet::new(),
        records: Vec::new(),
    };
    for shift in shifts(&day, agents) {
        simulation.schedule_shift(&day, &shift)?;
    }
    let last_arrival = LogTime(day.end.0 - LAST_ARRIVAL_BEFORE_END.0);
    for (serial, customer) in (1..).zip(customers(&day, last_arrival, &mut simulation.rng)) {
        let contact = ContactId::new(&format!("generated-{}-{serial}", day.days_ago))?;
        simulation.schedule_arrival(contact, customer)?;
    }
    simulation.run_until(day.end)?;
    Ok(simulation.records)
}

impl Simulation {
    fn schedule(&mut self, at: LogTime, action: Action) {
        self.scheduled += 1;
        self.agenda.insert((at, self.scheduled), action);
    }

    fn schedule_desktop(&mut self, at: LogTime, command: impl Into<Command>) {
        let submission = Submission::new(self.desktops.clone(), command.into());
        self.schedule(at, Action::Submit(Box::new(submission)));
    }

    fn schedule_ingress(
        &mut self,
        at: LogTime,
        site: usize,
        command: ContactCommand,
    ) -> Result<(), Rejection> {
        let ingress = PrincipalId::new(&ingress_principal(SITES[site]))?;
        self.schedule(at, Action::Submit(Box::new(Submission::new(ingress, command.into()))));
        Ok(())
    }

    /// Returns a random time from `low_s` to `high_s` seconds after `from`.
    fn after(&mut self, from: LogTime, low_s: f64, high_s: f64) -> LogTime {
        from.plus(seconds(low_s + self.rng.unit() * (high_s - low_s)))
    }

    fn schedule_shift(&mut self, day: &Day, shift: &Shift<'_>) -> Result<(), Rejection> {
        let agent = AgentId::new(&shift.agent.id)?;
        let start = day.start.plus(Millis::hours(shift.from_hour));
        // A state is recorded when it ends, so agents leave before the day does.
        let latest_end = LogTime(day.end.0 - Millis::minutes(1).0);
        let end = day.start.plus(Millis::hours(shift.to_hour)).min(latest_end);
        if end <= start {
            return Ok(());
        }
        let node = NodeId(shift.agent.site as u64 + 1);
        self.schedule_desktop(start, AgentCommand::LogIn { agent: agent.clone(), node });
        self.schedule(start, Action::Ready(agent.clone()));
        for (reason, after_minutes, minutes) in BREAKS {
            let from = self.after(start.plus(Millis::minutes(after_minutes)), 0.0, 5_400.0);
            let to = from.plus(Millis::minutes(minutes));
            if to < end {
                self.schedule(from, Action::Break(agent.clone(), reason));
                self.schedule(to, Action::Ready(agent.clone()));
            }
        }
        self.schedule(end, Action::EndShift(agent));
        Ok(())
    }

    fn schedule_arrival(
        &mut self,
        contact: ContactId,
        customer: Customer,
    ) -> Result<(), Rejection> {
        let attributes = Attributes::default()
            .with_appended("from", &fake_phone_number(SITES[customer.site], customer.number))?
            .with_appended("name", &fake_name(customer.number))?
            .with_appended("generated", "demo history")?;
        let channel = if customer.is_chat() { Channel::Chat } else { Channel::Voice };
        let queue = QueueId::new(customer.queue)?;
        let enqueue = Enqueue { attributes, ..Enqueue::new(contact.clone(), queue, channel) };
        self.schedule_ingress(customer.arrives, customer.site, ContactCommand::Enqueue(enqueue))?;
        self.schedule(customer.arrives.plus(customer.patience), Action::Abandon(contact.clone()));
        self.customers.insert(contact, customer);
        Ok(())
    }

    /// Performs the agenda and fires the centre's deadlines up to `end`.
    fn run_until(&mut self, end: LogTime) -> Result<(), Rejection> {
        let tick = Submission::new(PrincipalId::new("node-1")?, ClusterCommand::Tick.into());
        loop {
            let next = self.agenda.first_key_value().map_or(end, |((at, _), _)| end.min(*at));
            let deadline = self.centre.next_deadline().map(|at| at.max(self.now.plus(Millis(1))));
            if let Some(deadline) = deadline.filter(|deadline| *deadline < next) {
                self.now = deadline;
                self.apply(tick.clone())?;
                continue;
            }
            self.now = next;
            match self.agenda.pop_first() {
                Some((_, action)) if next < end => self.perform(action)?,
                // The first entry of the next quarter hour records the last statistics.
                _ => return self.apply(tick),
            }
        }
    }

    fn perform(&mut self, action: Action) -> Result<(), Rejection> {
        let (agent, reason) = match action {
            Action::Submit(submission) => return self.apply(*submission),
            Action::Abandon(contact) if self.answered.contains(&contact) => return Ok(()),
            Action::Abandon(contact) => {
                let site = self.customers[&contact].site;
                return self.schedule_ingress(self.now, site, ContactCommand::HangUp { contact });
            }
            Action::Ready(agent) => (agent, None),
            Action::Break(agent, reason) => (agent, Some(reason)),
            Action::EndShift(agent) => {
                self.leaving.insert(agent.clone());
                (agent, Some(BREAKS[0].0))
            }
        };
        let Some(&epoch) = self.sessions.get(&agent) else { return Ok(()) };
        let command = match reason {
            Some(reason) => AgentCommand::NotReady { agent, epoch, reason: Label::new(reason)? },
            None => AgentCommand::Ready { agent, epoch },
        };
        self.apply(Submission::new(self.desktops.clone(), command.into()))
    }

    /// Applies a command as its own log entry, and schedules the reactions to its events.
    fn apply(&mut self, submission: Submission) -> Result<(), Rejection> {
        self.index += 1;
        let mut events = Vec::new();
        // Commands race as in a real centre: a customer may hang up while the phone is ringing.
        let _ = self.centre.apply(self.index, self.now, submission, &mut events);
        let records = record::of_entry(&self.centre, &events).into_iter();
        // Audit entries belong to the hash chain of the cluster that wrote them.
        let records = records.filter(|record| !matches!(record, Record::Audit(_)));
        let now = self.now;
        self.records.extend(records.map(|record| (now, record)));
        for event in events {
            match event {
                Event::Contact { contact, what } => self.on_contact_event(contact, &what)?,
                Event::Agent { agent, what } => self.on_agent_event(agent, &what),
                _ => {}
            }
        }
        Ok(())
    }

    fn on_agent_event(&mut self, agent: AgentId, event: &AgentEvent) {
        match event {
            AgentEvent::LoggedIn { epoch, .. } => drop(self.sessions.insert(agent, *epoch)),
            AgentEvent::NotReady { .. } if self.leaving.contains(&agent) => {
                if let Some(epoch) = self.sessions.remove(&agent) {
                    self.schedule_desktop(self.now, AgentCommand::LogOut { agent, epoch });
                }
            }
            _ => {}
        }
    }

    fn on_contact_event(
        &mut self,
        contact: ContactId,
        event: &ContactEvent,
    ) -> Result<(), Rejection> {
        match *event {
            ContactEvent::Offered { token, .. } => {
                let at = self.after(self.now, 0.6, 2.2);
                let command = match self.rng.chance(0.015) {
                    true => WorkCommand::Decline { contact, token },
                    false => WorkCommand::Accept { contact, token },
                };
                self.schedule_desktop(at, command);
            }
            ContactEvent::Accepted { token, .. } => {
                let (at, site) = (self.now.plus(Millis(200)), self.customers[&contact].site);
                self.schedule_ingress(at, site, ContactCommand::Bridged { contact, token })?;
            }
            ContactEvent::Connected { token, .. } => self.schedule_conversation(&contact, token)?,
            _ => {}
        }
        Ok(())
    }

    fn schedule_conversation(
        &mut self,
        id: &ContactId,
        token: OfferToken,
    ) -> Result<(), Rejection> {
        let Customer { talk, hold, transfer_to, conclusion, notes, .. } = self.customers[id];
        let contact = || id.clone();
        let is_first_agent = self.answered.insert(contact());
        if let Some(queue) = transfer_to.filter(|_| is_first_agent) {
            let to = TransferTarget::Queue(QueueId::new(queue)?);
            let at = self.after(self.now, 30.0, 90.0);
            self.schedule_desktop(at, WorkCommand::Transfer { contact: contact(), token, to });
            return Ok(());
        }
        if let Some(hold) = hold {
            let at = self.now.plus(Millis(talk.0 / 2));
            self.schedule_desktop(at, WorkCommand::Hold { contact: contact(), token });
            self.schedule_desktop(
                at.plus(hold),
                WorkCommand::Retrieve { contact: contact(), token },
            );
        }
        let end = self.now.plus(talk).plus(hold.unwrap_or_default());
        if let Some(notes) = notes {
            let notes = Notes::new(notes)?;
            self.schedule_desktop(end, WorkCommand::SetNotes { contact: contact(), token, notes });
        }
        self.schedule_desktop(end, WorkCommand::End { contact: contact(), token });
        let disposition = Some(Label::new(conclusion.disposition)?);
        let resolved = Some(conclusion.resolved);
        // The demo's shortest wrap-up limit is 10 s.
        let at = self.after(end, 4.0, 9.5);
        let complete = WorkCommand::Complete { contact: contact(), token, disposition, resolved };
        self.schedule_desktop(at, complete);
        Ok(())
    }
}

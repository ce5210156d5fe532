//! Simulates one day: customers and agents react to the state machine's events with commands.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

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
use workforce::rebalance::LOOKBACK;

use super::customers::{Customer, customers, seconds};
use super::shifts::{Shift, shifts};
use super::statistics::statistics;
use crate::demo::quality::{self, Dialogue};
use crate::demo::scenario::plan::{Agent, DESKTOPS, SITES, ingress_principal};
use crate::demo::scenario::rng::Rng;
use crate::demo::scenario::traffic::{fake_name, fake_phone_number};

/// How long before the end of a day the last customer arrives. Rebalancing learns from the contacts
/// that closed within its lookback, which must all be live ones.
const LAST_ARRIVAL_BEFORE_END: Millis = Millis(LOOKBACK.0 + 2 * DURATION_MAX.0 + 60_000);
/// The longest patience and the longest conversation.
const DURATION_MAX: Millis = Millis::minutes(1);
/// The longest wrap-up. The demo's shortest wrap-up limit is 10 s.
const WRAP_UP_MAX: Millis = Millis::seconds(9);
/// The first log index of a day, which follows the entries that configured the centre.
const FIRST_INDEX: u64 = 1_000;
/// The random stream of today. Earlier days follow, and the live demo uses lower streams.
const FIRST_STREAM: u64 = 10_000;
/// Each shift's breaks: the reason, the earliest start in minutes into the shift, and the minutes
/// taken.
const BREAKS: [(&str, u64, u64); 3] = [("coffee", 70, 10), ("lunch", 210, 30), ("coffee", 380, 10)];
/// The reason with which agents stop taking contacts, just before they log out.
const LEAVING_REASON: &str = "end-of-shift";
/// On each of the last days, a few agents have their first call in the reviewed queue recorded.
const RECORDED_DAYS: u8 = 6;
const RECORDED_AGENTS: usize = 6;
/// The share of customers who answer the survey.
const SURVEY_SHARE: f64 = 0.35;

/// A working day, or the part of today before the demo starts.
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
    /// A step of an offer or its conversation, which lapses if the customer has hung up.
    Work(ContactId, OfferToken, Box<Submission>),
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
    /// The latest offer of each open contact.
    offers: BTreeMap<ContactId, OfferToken>,
    sessions: BTreeMap<AgentId, SessionEpoch>,
    leaving: BTreeSet<AgentId>,
    /// The agents whose next call in the reviewed queue is recorded.
    to_record: BTreeSet<String>,
    records: Vec<(LogTime, Record)>,
}

/// Runs `day` on a configured and idle centre, and returns its records with their timestamps, in
/// order. Fails if the centre rejects a command.
pub(super) fn simulate(
    centre: Centre,
    day: Day,
    agents: &[Agent],
    seed: u64,
) -> Result<Vec<(LogTime, Record)>, Rejection> {
    let recorded = agents
        .iter()
        .filter(|agent| day.days_ago < RECORDED_DAYS && agent.main_queue() == quality::QUEUE);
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
        offers: BTreeMap::new(),
        sessions: BTreeMap::new(),
        leaving: BTreeSet::new(),
        to_record: recorded.take(RECORDED_AGENTS).map(|agent| agent.id.clone()).collect(),
        records: Vec::new(),
    };
    let shifts = shifts(&day, agents);
    for shift in &shifts {
        simulation.schedule_shift(shift)?;
    }
    let last_arrival = LogTime(day.end.0 - LAST_ARRIVAL_BEFORE_END.0);
    let customers = customers(day.start, last_arrival, &shifts, &mut simulation.rng);
    for (serial, customer) in (1..).zip(customers) {
        let contact = ContactId::new(&format!("generated-{}-{serial}", day.days_ago))?;
        simulation.schedule_arrival(contact, customer)?;
    }
    simulation.run_until(day.end)?;
    let Simulation { mut records, mut rng, .. } = simulation;
    let states = records.iter().filter_map(|(_, record)| match record {
        Record::Agent(state) => Some(&**state),
        _ => None,
    });
    let modelled = statistics(&day, agents, &states.collect::<Vec<_>>(), &mut rng);
    records.extend(modelled);
    records.sort_by_key(|(at, _)| *at);
    Ok(records)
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

    fn schedule_work(&mut self, at: LogTime, id: &ContactId, command: WorkCommand) {
        let submission = Submission::new(self.desktops.clone(), command.into());
        self.schedule(at, Action::Work(id.clone(), self.offers[id], Box::new(submission)));
    }

    /// Builds a command of the ingress that owns a contact.
    fn ingress_submission(
        &self,
        id: &ContactId,
        command: ContactCommand,
    ) -> Result<Submission, Rejection> {
        let ingress = PrincipalId::new(&ingress_principal(SITES[self.customers[id].site]))?;
        Ok(Submission::new(ingress, command.into()))
    }

    /// Returns a random time from `low_s` to `high_s` seconds after `from`.
    fn after(&mut self, from: LogTime, low_s: f64, high_s: f64) -> LogTime {
        from.plus(seconds(low_s + self.rng.unit() * (high_s - low_s)))
    }

    fn schedule_shift(&mut self, shift: &Shift<'_>) -> Result<(), Rejection> {
        let agent = AgentId::new(&shift.agent.id)?;
        let (start, end) = (shift.period.start, shift.period.end);
        let node = NodeId(shift.agent.site as u64 + 1);
        self.schedule_desktop(start, AgentCommand::LogIn { agent: agent.clone(), node });
        self.schedule(start, Action::Ready(agent.clone()));
        for (reason, after_minutes, minutes) in BREAKS {
            let from = self.after(start.plus(Millis::minutes(after_minutes)), 0.0, 7_200.0);
            let to = from.plus(Millis::minutes(minutes));
            if from < end {
                self.schedule(from, Action::Break(agent.clone(), reason));
            }
            if to < end {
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
        let (arrives, kind) = (customer.arrives, customer.script.kind);
        let channel = if kind.chat { Channel::Chat } else { Channel::Voice };
        let queue = QueueId::new(kind.queue)?;
        let enqueue = Enqueue { attributes, ..Enqueue::new(contact.clone(), queue, channel) };
        let abandons = arrives.plus(capped(customer.script.patience));
        self.customers.insert(contact.clone(), customer);
        let enqueue = self.ingress_submission(&contact, ContactCommand::Enqueue(enqueue))?;
        self.schedule(arrives, Action::Submit(Box::new(enqueue)));
        self.schedule(abandons, Action::Abandon(contact));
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
                _ => return Ok(()),
            }
        }
    }

    fn perform(&mut self, action: Action) -> Result<(), Rejection> {
        let (agent, reason) = match action {
            Action::Submit(submission) => return self.apply(*submission),
            Action::Work(contact, token, submission) => {
                let is_current = self.offers.get(&contact) == Some(&token);
                return if is_current { self.apply(*submission) } else { Ok(()) };
            }
            Action::Abandon(contact) if self.answered.contains(&contact) => return Ok(()),
            Action::Abandon(id) => {
                let hang_up = ContactCommand::HangUp { contact: id.clone() };
                return self.apply(self.ingress_submission(&id, hang_up)?);
            }
            Action::Ready(agent) => (agent, None),
            Action::Break(agent, reason) => (agent, Some(reason)),
            Action::EndShift(agent) => {
                self.leaving.insert(agent.clone());
                (agent, Some(LEAVING_REASON))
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
        self.centre.apply(self.index, self.now, submission, &mut events)?;
        let records = record::of_entry(&self.centre, &events).into_iter();
        let records = records.filter(|record| match record {
            // Audit entries belong to the hash chain of the cluster that wrote them, and the
            // sample's statistics are replaced by modelled ones.
            Record::Audit(_) | Record::Tally(_) => false,
            Record::Agent(state) => state.began < state.ended,
            _ => true,
        });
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

    fn on_contact_event(&mut self, id: ContactId, event: &ContactEvent) -> Result<(), Rejection> {
        match *event {
            ContactEvent::Offered { token, .. } => {
                self.offers.insert(id.clone(), token);
                let (at, contact) = (self.after(self.now, 0.6, 2.2), id.clone());
                let command = match self.rng.chance(0.015) {
                    true => WorkCommand::Decline { contact, token },
                    false => WorkCommand::Accept { contact, token },
                };
                self.schedule_work(at, &id, command);
            }
            ContactEvent::Accepted { token, .. } if !self.customers[&id].script.kind.chat => {
                let bridged = ContactCommand::Bridged { contact: id.clone(), token };
                let bridged = Box::new(self.ingress_submission(&id, bridged)?);
                self.schedule(self.now.plus(Millis(200)), Action::Work(id, token, bridged));
            }
            ContactEvent::Connected { token, ref agent, .. } => {
                self.schedule_conversation(&id, token, agent)?
            }
            ContactEvent::Closed(_) => drop(self.offers.remove(&id)),
            _ => {}
        }
        Ok(())
    }

    fn schedule_conversation(
        &mut self,
        id: &ContactId,
        token: OfferToken,
        agent: &AgentId,
    ) -> Result<(), Rejection> {
        let dialogue = self.start_recording(id, agent)?;
        let Customer { ref script, transfer_to, conclusion, notes, .. } = self.customers[id];
        let (talk, has_hold) =
            dialogue.map_or((capped(script.talk), script.hold), |it| (it.duration(), false));
        let wrap_up = capped(script.wrap_up).min(WRAP_UP_MAX);
        let (now, contact) = (self.now, || id.clone());
        let after_thirds = |thirds: u64| now.plus(Millis(talk.0 * thirds / 3));
        let is_first_agent = self.answered.insert(contact());
        if let Some(queue) = transfer_to.filter(|_| is_first_agent) {
            let to = TransferTarget::Queue(QueueId::new(queue)?);
            let transfer = WorkCommand::Transfer { contact: contact(), token, to };
            self.schedule_work(after_thirds(1), id, transfer);
            return Ok(());
        }
        if has_hold {
            let hold = WorkCommand::Hold { contact: contact(), token };
            self.schedule_work(after_thirds(1), id, hold);
            let retrieve = WorkCommand::Retrieve { contact: contact(), token };
            self.schedule_work(after_thirds(2), id, retrieve);
        }
        let end = now.plus(talk);
        if let Some(notes) = notes.filter(|_| dialogue.is_none()) {
            let notes = Notes::new(notes)?;
            self.schedule_work(end, id, WorkCommand::SetNotes { contact: contact(), token, notes });
        }
        self.schedule_work(end, id, WorkCommand::End { contact: contact(), token });
        let disposition = Some(Label::new(conclusion.disposition)?);
        let resolved = Some(conclusion.resolved);
        let complete = WorkCommand::Complete { contact: contact(), token, disposition, resolved };
        self.schedule_work(end.plus(wrap_up), id, complete);
        self.schedule_survey(id, end, conclusion.resolved)
    }

    /// Gives the call a recording reference if it is to be recorded, and returns its dialogue.
    fn start_recording(
        &mut self,
        id: &ContactId,
        agent: &AgentId,
    ) -> Result<Option<&'static Dialogue>, Rejection> {
        let Customer { ref script, site, transfer_to, conclusion, .. } = self.customers[id];
        let is_eligible = script.kind.queue == quality::QUEUE && transfer_to.is_none();
        if !is_eligible || !self.to_record.remove(agent.as_str()) {
            return Ok(None);
        }
        let dialogue = Dialogue::with_outcome(conclusion.resolved);
        let reference = Label::new(&dialogue.reference(SITES[site], id))?;
        let command = ContactCommand::SetRecording { contact: id.clone(), reference };
        self.schedule(self.now, Action::Submit(Box::new(self.ingress_submission(id, command)?)));
        Ok(Some(dialogue))
    }

    /// Lets some customers answer the survey, with higher scores if their issue was resolved.
    fn schedule_survey(
        &mut self,
        id: &ContactId,
        end: LogTime,
        is_resolved: bool,
    ) -> Result<(), Rejection> {
        if !self.rng.chance(SURVEY_SHARE) {
            return Ok(());
        }
        let mean = if is_resolved { 0.9 } else { 0.6 };
        let satisfaction = (mean + 0.16 * self.rng.normal()).clamp(0.0, 1.0);
        let csat = Some((satisfaction * 4.0).round() as u8 * 25);
        let nps = Some((satisfaction * 10.0).round() as u8);
        let command = ContactCommand::RecordSurvey { contact: id.clone(), csat, nps };
        let at = self.after(end, 3.0, 12.0);
        self.schedule(at, Action::Submit(Box::new(self.ingress_submission(id, command)?)));
        Ok(())
    }
}

fn capped(duration: Duration) -> Millis {
    Millis(duration.as_millis() as u64).min(DURATION_MAX)
}

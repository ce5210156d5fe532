//! A discrete-event simulation of callers and agents around the production router.
//!
//! ```text
//! arrivals, shifts ─▶ agenda ─▶ commands ─▶ acd::Centre ─▶ events ─▶ visits
//!                        ▲───────── ring, handle and patience times ─┘
//! ```
//!
//! Skills, steps, priorities, site policies, capacities and overflows all apply as in production,
//! because `acd` makes every routing decision. Agents accept every offer.

mod model;

use std::cmp::Reverse;
use std::collections::{BinaryHeap, HashMap};
use std::convert::Infallible;

use acd::Centre;
use acd::command::{AgentCommand, Command, ContactCommand, Enqueue, Submission, WorkCommand};
use acd::config::{Phone, PhoneName};
use acd::event::{ContactEvent, Event};
use acd::ids::{AgentId, ContactId, OfferToken, QueueId, SessionEpoch, SiteId};
use acd::record::Outcome;
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::text::Label;
use acd::time::{LogTime, Millis};

pub(crate) use self::model::is_out_of_service;
pub use self::model::{Model, Sandbox};
use crate::shift::Shift;
use crate::visit::{Demand, Visit, VisitEnd};

/// A simulated contact.
#[derive(Clone, Debug, PartialEq)]
pub struct Arrival {
    /// When the contact is enqueued.
    pub at: LogTime,
    /// How the contact is routed.
    pub demand: Demand,
    /// The queue in whose figures the contact counts, even if a change routes it elsewhere.
    pub reported_in: QueueId,
    /// The wait after which the customer abandons. `None` means never.
    pub patience: Option<Millis>,
    /// The time from an offer to its answer.
    pub ring: Millis,
    /// The talk, hold and wrap-up time.
    pub handle: Millis,
}

/// Something that a caller or an agent does, with the position of its arrival or shift.
/// Simultaneous steps happen in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Step {
    StartShift(usize),
    EndShift(usize),
    Complete(usize, OfferToken),
    Arrive(usize),
    Accept(usize, OfferToken),
    Bridge(usize, OfferToken),
    Abandon(usize),
}

struct AgentSession<'a> {
    epoch: SessionEpoch,
    site: &'a SiteId,
    open_shifts: u32,
}

/// A running simulation.
pub struct Simulation<'a> {
    sandbox: Sandbox,
    arrivals: &'a [Arrival],
    shifts: &'a [Shift],
    agenda: BinaryHeap<Reverse<(LogTime, Step)>>,
    sessions: HashMap<&'a AgentId, AgentSession<'a>>,
    /// Each arrival's wait and its end.
    fates: Vec<(Millis, VisitEnd)>,
    /// The site of the agent to whom each arrival was last offered.
    offered_at: Vec<Option<SiteId>>,
    /// The number of arrivals that have happened.
    arrived: usize,
    events: Vec<Event>,
    now: LogTime,
}

impl<'a> Simulation<'a> {
    /// Prepares a simulation. `arrivals` and `shifts` may be in any order.
    pub fn new(sandbox: Sandbox, arrivals: &'a [Arrival], shifts: &'a [Shift]) -> Self {
        let contacts = arrivals.iter().enumerate().map(|(at, it)| (it.at, Step::Arrive(at)));
        let worked = shifts.iter().enumerate().filter(|(_, shift)| !shift.period.is_empty());
        let bounds = worked.flat_map(|(at, Shift { period, .. })| {
            [(period.start, Step::StartShift(at)), (period.end, Step::EndShift(at))]
        });
        Self {
            sandbox,
            arrivals,
            shifts,
            agenda: contacts.chain(bounds).map(Reverse).collect(),
            sessions: HashMap::new(),
            fates: vec![(Millis::ZERO, VisitEnd::Waiting); arrivals.len()],
            offered_at: vec![None; arrivals.len()],
            arrived: 0,
            events: Vec::new(),
            now: LogTime(0),
        }
    }

    /// Runs a simulation until `end`, and returns the visit of each arrival.
    pub fn run(
        sandbox: &Sandbox,
        arrivals: &'a [Arrival],
        shifts: &'a [Shift],
        end: LogTime,
    ) -> Vec<Visit> {
        let mut simulation = Self::new(sandbox.clone(), arrivals, shifts);
        simulation.run_until(end);
        simulation.visits()
    }

    /// Returns the simulated centre.
    pub fn centre(&self) -> &Centre {
        &self.sandbox.centre
    }

    /// Advances the simulation to `end`.
    pub fn run_until(&mut self, end: LogTime) {
        let Ok(()) = self.try_run_until(end, |_| Ok::<(), Infallible>(()));
    }

    /// Advances the simulation to `end`. Before each step, calls `on_progress` with the share of the
    /// arrivals that have happened.
    ///
    /// # Errors
    ///
    /// Stops at the first error of `on_progress`.
    pub fn try_run_until<E>(
        &mut self,
        end: LogTime,
        mut on_progress: impl FnMut(f64) -> Result<(), E>,
    ) -> Result<(), E> {
        loop {
            on_progress(self.arrived as f64 / self.arrivals.len().max(1) as f64)?;
            let next = self.agenda.peek().map_or(end, |Reverse((at, _))| end.min(*at));
            let deadline = self.sandbox.centre.next_deadline().filter(|at| *at < next);
            self.now = self.now.max(deadline.unwrap_or(next));
            self.sandbox.index += 1;
            self.sandbox.centre.begin(self.sandbox.index, self.now);
            if deadline.is_some() {
                self.sandbox.centre.end(&mut self.events);
                self.react();
            } else if next == end {
                return Ok(());
            }
            while let Some(&Reverse((at, step))) = self.agenda.peek()
                && at <= self.now
            {
                self.agenda.pop();
                self.perform(step);
            }
        }
    }

    /// Applies a submission at the current time, such as a command of the leader.
    ///
    /// # Errors
    ///
    /// Fails if the centre rejects the command.
    pub fn submit(&mut self, submission: Submission) -> Result<Reply, Rejection> {
        let reply = self.sandbox.centre.execute(submission, &mut self.events);
        self.react();
        reply
    }

    /// Returns the visit of each arrival, in the order of the arrivals. Future arrivals are waiting,
    /// with a wait of 0.
    pub fn visits(&self) -> Vec<Visit> {
        let visits = self.arrivals.iter().zip(&self.fates).map(|(arrival, (waited, end))| Visit {
            demand: Demand { queue: arrival.reported_in.clone(), ..arrival.demand.clone() },
            arrived: arrival.at,
            waited: if *end == VisitEnd::Waiting { self.now.since(arrival.at) } else { *waited },
            end: end.clone(),
        });
        visits.collect()
    }

    fn schedule(&mut self, after: Millis, step: Step) {
        self.agenda.push(Reverse((self.now.plus(after), step)));
    }

    /// Sends an agent's command. A rejection means that the caller has left in the meantime.
    fn submit_as_desktop(&mut self, command: impl Into<Command>) -> Option<Reply> {
        self.submit(Submission::new(self.sandbox.desktops.clone(), command.into())).ok()
    }

    fn submit_as_ingress(&mut self, command: ContactCommand) -> Option<Reply> {
        self.submit(Submission::new(self.sandbox.ingress.clone(), command.into())).ok()
    }

    fn perform(&mut self, step: Step) -> Option<Reply> {
        let id = |arrival: usize| ContactId::new(&arrival.to_string()).ok();
        match step {
            Step::StartShift(shift) => self.start_shift(&self.shifts[shift]),
            Step::EndShift(shift) => self.end_shift(&self.shifts[shift].agent),
            Step::Arrive(at) => self.enqueue(at, id(at)?),
            Step::Accept(at, token) => {
                self.submit_as_desktop(WorkCommand::Accept { contact: id(at)?, token })
            }
            Step::Bridge(at, token) => {
                self.submit_as_ingress(ContactCommand::Bridged { contact: id(at)?, token })
            }
            Step::Complete(at, token) => {
                let (contact, disposition, resolved) = (id(at)?, None, None);
                let complete = WorkCommand::Complete { contact, token, disposition, resolved };
                self.submit_as_desktop(complete)
            }
            Step::Abandon(at) if self.fates[at].1 == VisitEnd::Waiting => {
                self.submit_as_ingress(ContactCommand::HangUp { contact: id(at)? })
            }
            Step::Abandon(_) => None,
        }
    }

    fn start_shift(&mut self, Shift { agent, site, .. }: &'a Shift) -> Option<Reply> {
        let session = self.sessions.get(agent);
        let open_shifts = session.map_or(0, |session| session.open_shifts) + 1;
        let epoch = match session.filter(|session| session.site == site) {
            Some(session) => session.epoch,
            None => {
                let (agent, node) = (agent.clone(), *self.sandbox.nodes.get(site)?);
                match self.submit_as_desktop(AgentCommand::LogIn { agent, node })? {
                    Reply::LoggedIn { epoch, .. } => epoch,
                    _ => return None,
                }
            }
        };
        let centre = &self.sandbox.centre;
        if centre.tables().site(centre.agent(agent)?.session?.site).id() != site {
            // On a shift away from home, the agent uses a desk phone at that site.
            let phone =
                Some(Phone { name: PhoneName::new(agent.as_str()).ok()?, site: site.clone() });
            let agent = agent.clone();
            self.submit_as_desktop(AgentCommand::UsePhone { agent, epoch, phone, alone: false })?;
        }
        self.sessions.insert(agent, AgentSession { epoch, site, open_shifts });
        self.submit_as_desktop(AgentCommand::Ready { agent: agent.clone(), epoch })
    }

    fn end_shift(&mut self, agent: &AgentId) -> Option<Reply> {
        let session = self.sessions.get_mut(agent)?;
        session.open_shifts = session.open_shifts.saturating_sub(1);
        let epoch = (session.open_shifts == 0).then_some(session.epoch)?;
        let (agent, reason) = (agent.clone(), Label::new("off").ok()?);
        self.submit_as_desktop(AgentCommand::NotReady { agent, epoch, reason })
    }

    fn enqueue(&mut self, at: usize, contact: ContactId) -> Option<Reply> {
        self.arrived += 1;
        let Arrival { demand, patience, .. } = &self.arrivals[at];
        let Demand { queue, site, channel, priority, requirements } = demand.clone();
        if let Some(patience) = patience {
            self.schedule(*patience, Step::Abandon(at));
        }
        // The site may have been deleted since the contact was observed.
        let site = self.sandbox.nodes.contains_key(&site).then_some(site);
        let enqueue =
            Enqueue { priority, site, requirements, ..Enqueue::new(contact, queue, channel) };
        let reply = self.submit_as_ingress(ContactCommand::Enqueue(enqueue));
        if reply.is_none() {
            self.fates[at].1 = VisitEnd::Unanswered;
        }
        reply
    }

    /// Schedules the reactions to the centre's latest events.
    fn react(&mut self) {
        let mut events = std::mem::take(&mut self.events);
        for event in events.drain(..) {
            if let Event::Contact { contact, what } = event
                && let Ok(at) = contact.as_str().parse()
            {
                self.on_contact_event(at, what);
            }
        }
        self.events = events;
    }

    fn on_contact_event(&mut self, at: usize, event: ContactEvent) {
        let arrival = &self.arrivals[at];
        let waited = self.now.since(arrival.at);
        match event {
            ContactEvent::Offered { token, site, .. } => {
                self.offered_at[at] = Some(site);
                self.schedule(arrival.ring, Step::Accept(at, token));
            }
            ContactEvent::Accepted { token, .. } => {
                self.schedule(Millis::ZERO, Step::Bridge(at, token));
            }
            ContactEvent::Connected { token, .. } => {
                let site =
                    self.offered_at[at].take().unwrap_or_else(|| arrival.demand.site.clone());
                let (ring, handle) = (arrival.ring, Some(arrival.handle));
                self.fates[at] = (waited, VisitEnd::Answered { ring, handle, site });
                self.schedule(arrival.handle, Step::Complete(at, token));
            }
            ContactEvent::Closed(record) if self.fates[at].1 == VisitEnd::Waiting => {
                let is_abandoned = record.outcome == Outcome::Abandoned;
                let end = if is_abandoned { VisitEnd::Abandoned } else { VisitEnd::Unanswered };
                self.fates[at] = (waited, end);
            }
            _ => {}
        }
    }
}

//! Reference model of contact statistics, computed from events.
//!
//! An agent is in one activity at a time per contact. Each contact event ends that activity and
//! adds up its duration. This is independent of the node's reports, which are derived from the
//! history in a closed contact's record.

use std::collections::BTreeMap;

use acd::channel::Channel;
use acd::event::{AgentEvent, ContactEvent, Event, OfferEnd};
use acd::ids::{AgentId, ContactId, QueueId, SiteId};
use acd::record::Outcome;
use acd::time::LogTime;
use proto::api::v1::ReportSubject;
use proto::stored::v1::{OutgoingCounters, QueueCounters};

use super::agents::Agents;
use super::rows::Rows;

/// The service level threshold of all simulated queues.
pub const TARGET_MS: u64 = 20_000;
/// The short abandon threshold.
pub const SHORT_MS: u64 = 5_000;
/// Upper bounds of all wait time buckets but the last.
const WAITS_MS: [u64; 11] =
    [5_000, 10_000, 15_000, 20_000, 30_000, 45_000, 60_000, 120_000, 300_000, 600_000, 1_800_000];

/// The statistics accumulated so far.
#[derive(Default)]
pub struct Sums {
    open: BTreeMap<ContactId, Open>,
    /// Agents who may still be in wrap-up after transferring a contact that has since closed.
    left: BTreeMap<ContactId, Vec<Part>>,
    agents: Agents,
    rows: Rows,
}

/// A live contact.
struct Open {
    queue: QueueId,
    /// The site that holds the contact's media.
    site: SiteId,
    /// When the contact entered its current queue.
    entered: LogTime,
    /// All queues that the contact has been in.
    queues: Vec<QueueId>,
    /// Whether an agent has talked with the customer.
    is_answered: bool,
    /// Whether the customer initiated the contact.
    is_theirs: bool,
    /// Whether this is an outbound call that is still with its first agent.
    is_called: bool,
    /// The agent who is offered or is handling the contact.
    with: Option<Part>,
    /// Agents in wrap-up after transferring the contact.
    behind: Vec<Part>,
}

/// One agent's leg of a contact.
struct Part {
    agent: AgentId,
    /// The site where the agent works.
    site: SiteId,
    /// The queue that routed the contact to the agent.
    queue: QueueId,
    /// Whether the agent called the customer.
    has_called: bool,
    doing: Doing,
    since: LogTime,
    talk_ms: u64,
    hold_ms: u64,
    wrap_up_ms: u64,
}

#[derive(Clone, Copy)]
enum Doing {
    /// An activity that is not counted.
    Other,
    Talk,
    Hold,
    WrapUp,
}

impl Sums {
    /// Returns the expected rows of all reports.
    pub fn into_rows(self) -> Rows {
        self.rows
    }

    /// Accounts for an event.
    pub fn see(&mut self, at: LogTime, event: &Event) {
        let Self { open, left, agents, rows } = self;
        agents.see(at, event, rows);
        match event {
            Event::Agent { agent, what: AgentEvent::WrapUpEnded { contact } } => {
                let behind = open.get_mut(contact).map(|contact| &mut contact.behind);
                if let Some(behind) = behind.or_else(|| left.get_mut(contact)) {
                    end_wrap_up(behind, at, agent, rows);
                }
            }
            Event::Contact {
                contact,
                what: ContactEvent::Enqueued { queue, site, channel, .. },
            } => {
                let (queue, site, behind) = (queue.clone(), site.clone(), Vec::new());
                let is_called = *channel == Channel::Outgoing;
                let arrived = Open {
                    queues: vec![queue.clone()],
                    queue,
                    site,
                    entered: at,
                    is_answered: false,
                    is_theirs: !is_called,
                    is_called,
                    with: None,
                    behind,
                };
                open.insert(contact.clone(), arrived);
            }
            Event::Contact { contact, what: ContactEvent::Closed(record) } => {
                if let Some(closed) = open.remove(contact) {
                    let customer = record.customer();
                    for queue in closed.queues.iter().filter(|_| closed.is_theirs) {
                        let (queue, customer) = (queue.as_str(), customer.clone());
                        rows.came.add(queue, customer, at, closed.is_answered);
                    }
                    let behind = closed.close(at, record.outcome, rows);
                    if !behind.is_empty() {
                        left.insert(contact.clone(), behind);
                    }
                }
            }
            Event::Contact { contact, what } => {
                if let Some(contact) = open.get_mut(contact) {
                    contact.see(at, what, rows);
                }
            }
            _ => {}
        }
    }
}

impl Open {
    fn see(&mut self, at: LogTime, what: &ContactEvent, rows: &mut Rows) {
        match (what, &mut self.with) {
            (ContactEvent::Offered { agent, site, queue, .. }, with) => {
                let part = with.insert(Part {
                    agent: agent.clone(),
                    site: site.clone(),
                    queue: queue.clone(),
                    has_called: self.is_called,
                    doing: Doing::Other,
                    since: at,
                    talk_ms: 0,
                    hold_ms: 0,
                    wrap_up_ms: 0,
                });
                if part.has_called {
                    part.count_call(at, rows, |sum| sum.calls += 1);
                }
            }
            (ContactEvent::Connected { .. }, Some(part)) => {
                part.begin(at, Doing::Talk);
                self.is_answered = true;
                if part.has_called {
                    return part.count_call(at, rows, |sum| sum.reached += 1);
                }
                let waited = at.since(self.entered).0;
                part.count(at, rows, |sum| answer(sum, waited));
            }
            (ContactEvent::Retrieved, Some(part)) => part.begin(at, Doing::Talk),
            (ContactEvent::Held, Some(part)) => part.begin(at, Doing::Hold),
            (ContactEvent::WrapUpStarted { .. }, Some(part)) => part.begin(at, Doing::WrapUp),
            // The agent has just transferred the contact.
            (ContactEvent::WrapUpStarted { .. }, None) => {
                if let Some(part) = self.behind.last_mut() {
                    part.begin(at, Doing::WrapUp);
                }
            }
            // The contact waits again, and counts in both queues.
            (ContactEvent::Transferred { to, .. }, with) => {
                if let Some(mut part) = with.take() {
                    part.begin(at, Doing::Other);
                    if !part.has_called {
                        part.count(at, rows, |sum| sum.transferred += 1);
                    }
                    part.count_handled(at, rows);
                    self.behind.push(part);
                }
                self.is_called = false;
                self.enter(at, to);
            }
            // No agent has handled the contact, so it counts for no site.
            (ContactEvent::Overflowed { to, .. }, _) => {
                let waited = at.since(self.entered).0;
                let sum = rows.contacts_at(ReportSubject::Queues, at, self.queue.as_str());
                sum.offered += 1;
                sum.overflowed += 1;
                sum.wait_max_ms = sum.wait_max_ms.max(waited);
                self.enter(at, to);
            }
            (ContactEvent::OfferEnded { end, .. }, with) => match (end, with.take()) {
                (OfferEnd::Declined, Some(part)) => {
                    part.count(at, rows, |sum| sum.declined += 1);
                }
                (OfferEnd::Rona, Some(part)) => part.count(at, rows, |sum| sum.rona += 1),
                _ => {}
            },
            _ => {}
        }
    }

    /// Moves the contact to another queue.
    fn enter(&mut self, at: LogTime, to: &QueueId) {
        if !self.queues.contains(to) {
            self.queues.push(to.clone());
        }
        (self.queue, self.entered) = (to.clone(), at);
    }

    /// Closes the contact and returns the legs that may still be in wrap-up.
    fn close(self, at: LogTime, outcome: Outcome, rows: &mut Rows) -> Vec<Part> {
        if let Some(mut part) = self.with {
            part.begin(at, Doing::Other);
            part.count_handled(at, rows);
            return self.behind;
        }
        assert_eq!(outcome, Outcome::Abandoned, "no other outcome is simulated");
        let waited = at.since(self.entered).0;
        let (queue, site) = (self.queue.as_str(), self.site.as_str());
        for (subject, id) in [(ReportSubject::Queues, queue), (ReportSubject::Sites, site)] {
            let sum = rows.contacts_at(subject, at, id);
            sum.offered += 1;
            sum.abandoned += 1;
            sum.abandoned_in_target += u32::from(waited <= TARGET_MS);
            sum.short_abandons += u32::from(waited < SHORT_MS);
            sum.wait_max_ms = sum.wait_max_ms.max(waited);
        }
        self.behind
    }
}

fn end_wrap_up(behind: &mut Vec<Part>, at: LogTime, agent: &AgentId, rows: &mut Rows) {
    if let Some(place) = behind.iter().position(|part| part.agent == *agent) {
        behind.remove(place).count_wrap_up(at, rows);
    }
}

impl Part {
    /// Ends the current activity and starts `doing`.
    fn begin(&mut self, at: LogTime, doing: Doing) {
        let spent = at.since(self.since).0;
        match self.doing {
            Doing::Other => {}
            Doing::Talk => self.talk_ms += spent,
            Doing::Hold => self.hold_ms += spent,
            Doing::WrapUp => self.wrap_up_ms += spent,
        }
        (self.doing, self.since) = (doing, at);
    }

    /// Applies `add` to the contact counters of the queue, the agent and the site.
    fn count(&self, at: LogTime, rows: &mut Rows, add: impl Fn(&mut QueueCounters)) {
        add(rows.contacts_at(ReportSubject::Queues, at, self.queue.as_str()));
        add(rows.contacts_at(ReportSubject::Agents, at, self.agent.as_str()));
        add(rows.contacts_at(ReportSubject::Sites, at, self.site.as_str()));
    }

    /// Applies `add` to the outbound call counters of the queue, the agent and the site.
    fn count_call(&self, at: LogTime, rows: &mut Rows, add: impl Fn(&mut OutgoingCounters)) {
        add(rows.calls_at(ReportSubject::Queues, at, self.queue.as_str()));
        add(rows.calls_at(ReportSubject::Agents, at, self.agent.as_str()));
        add(rows.calls_at(ReportSubject::Sites, at, self.site.as_str()));
    }

    fn count_handled(&self, at: LogTime, rows: &mut Rows) {
        if self.has_called {
            let spent = self.talk_ms + self.hold_ms + self.wrap_up_ms;
            if spent > 0 {
                self.count_call(at, rows, |sum| {
                    sum.handling_ms += spent;
                    sum.talk_ms += self.talk_ms;
                });
            }
            return;
        }
        self.count(at, rows, |sum| {
            sum.handled += 1;
            sum.talk_ms += self.talk_ms;
            sum.hold_ms += self.hold_ms;
            sum.wrap_up_ms += self.wrap_up_ms;
        });
    }

    /// Counts the wrap-up after a transfer. The rest of the leg was counted at the transfer.
    fn count_wrap_up(mut self, at: LogTime, rows: &mut Rows) {
        self.begin(at, Doing::Other);
        if self.wrap_up_ms == 0 {
            return;
        }
        match self.has_called {
            true => self.count_call(at, rows, |sum| sum.handling_ms += self.wrap_up_ms),
            false => self.count(at, rows, |sum| sum.wrap_up_ms += self.wrap_up_ms),
        }
    }
}

fn answer(sum: &mut QueueCounters, waited: u64) {
    sum.offered += 1;
    sum.answered += 1;
    sum.answered_in_target += u32::from(waited <= TARGET_MS);
    sum.wait_ms += waited;
    sum.wait_max_ms = sum.wait_max_ms.max(waited);
    let class = WAITS_MS.iter().position(|longest| waited <= *longest);
    sum.wait_histogram[class.unwrap_or(WAITS_MS.len())] += 1;
}

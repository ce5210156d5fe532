//! Observed contacts, reduced to what planning needs. They hold no customer data.

use acd::board::Board;
use acd::channel::Channel;
use acd::config::{Priority, Requirements};
use acd::contact::Stage;
use acd::event_history::{HistoryEvent, SimpleEvent};
use acd::ids::{QueueId, SiteId};
use acd::record::{ContactRecord, Outcome};
use acd::time::{LogTime, Millis};

/// The properties by which a contact is routed.
#[derive(Clone, Debug, PartialEq)]
pub struct Demand {
    /// The queue that the contact enters.
    pub queue: QueueId,
    /// The site at which the contact enters.
    pub site: SiteId,
    /// The contact's channel on arrival.
    pub channel: Channel,
    /// The contact's priority.
    pub priority: Priority,
    /// The skills that the contact itself requires. Records do not keep them.
    pub requirements: Requirements,
}

/// One wait for an agent. An overflow continues a visit, and a transfer starts a new one.
#[derive(Clone, Debug, PartialEq)]
pub struct Visit {
    /// How the contact was routed.
    pub demand: Demand,
    /// When the wait started.
    pub arrived: LogTime,
    /// The length of the wait, including ringing.
    pub waited: Millis,
    /// How the wait ended.
    pub end: VisitEnd,
}

/// How a wait ended.
#[derive(Clone, Debug, PartialEq)]
pub enum VisitEnd {
    /// An agent answered.
    Answered {
        /// The time from the successful offer to the answer.
        ring: Millis,
        /// The talk, hold and wrap-up time. `None` while the contact is being handled.
        handle: Option<Millis>,
        /// The agent's site.
        site: SiteId,
    },
    /// The customer abandoned.
    Abandoned,
    /// The contact was rejected or dropped.
    Unanswered,
    /// The contact is still waiting.
    Waiting,
}

impl Visit {
    /// Returns whether the contact was answered within `threshold`, or `None` if it still can be.
    pub fn is_in_target(&self, threshold: Millis) -> Option<bool> {
        match self.end {
            VisitEnd::Answered { .. } => Some(self.waited <= threshold),
            VisitEnd::Waiting if self.waited < threshold => None,
            _ => Some(false),
        }
    }

    /// Returns the visits of a closed contact. Consultations, discarded contacts and contacts that a
    /// closed queue rejected have none. An agent's own call or conversation has none until a transfer.
    pub fn of_record(record: &ContactRecord) -> Vec<Self> {
        let is_closed = matches!(record.outcome, Outcome::TurnedAwayClosed | Outcome::Flushed);
        if record.consult_of.is_some() || is_closed || record.outcome == Outcome::Discarded {
            return Vec::new();
        }
        let (channel, site) = match &record.origin {
            Some(origin) => (origin.channel, &origin.site),
            None => (record.channel, &record.site),
        };
        let start = |queue: &QueueId, channel, arrived| Self {
            demand: Demand {
                queue: queue.clone(),
                site: site.clone(),
                channel,
                priority: record.priority,
                requirements: Requirements::default(),
            },
            arrived,
            waited: Millis::ZERO,
            end: VisitEnd::Waiting,
        };
        let (mut visits, mut offer) = (Vec::new(), None);
        let mut visit = start(record.queues()[0], channel, record.arrived);
        for entry in &record.way {
            let at = record.arrived.plus(entry.after);
            match &entry.what {
                HistoryEvent::Offered { site, .. } => offer = Some((at, site)),
                HistoryEvent::Plain(SimpleEvent::Due) => visit.arrived = at,
                HistoryEvent::Plain(SimpleEvent::AgentInitiated) => {
                    visit.demand.channel = Channel::Outgoing;
                }
                HistoryEvent::Plain(SimpleEvent::Connected) => {
                    let (offered, site) = offer.unwrap_or((at, site));
                    let (ring, site) = (at.since(offered), site.clone());
                    visit.waited = at.since(visit.arrived);
                    visit.end = VisitEnd::Answered { ring, handle: None, site };
                }
                // The conversation was interrupted, and the customer waits again.
                HistoryEvent::OfferEnded(_) if matches!(visit.end, VisitEnd::Answered { .. }) => {
                    let next = start(&visit.demand.queue, visit.demand.channel, at);
                    visits.push(std::mem::replace(&mut visit, next).ended(at, Outcome::Handled));
                }
                // The interrupted conversation had in fact continued.
                HistoryEvent::Plain(SimpleEvent::Adopted)
                    if matches!(visit.end, VisitEnd::Waiting) =>
                {
                    visit = visits.pop().unwrap_or(visit);
                }
                HistoryEvent::Transferred(queue) => {
                    let channel =
                        if channel == Channel::Outgoing { Channel::Voice } else { channel };
                    let previous = std::mem::replace(&mut visit, start(queue, channel, at));
                    visits.push(previous.ended(at, Outcome::Handled));
                }
                _ => {}
            }
        }
        visits.push(visit.ended(record.closed, record.outcome));
        visits.retain(|visit| visit.demand.channel != Channel::Outgoing);
        visits
    }

    /// Returns the time for which a closed outbound call occupied its agent, as a visit on the channel
    /// `Outgoing`. Only [`Situation`](crate::rebalance::Situation) accepts such visits.
    pub fn of_outbound_record(record: &ContactRecord) -> Option<Self> {
        let is_outbound = record.channel == Channel::Outgoing && record.transfers == 0;
        let site = record.agent_site.clone().filter(|_| is_outbound && record.consult_of.is_none());
        let handle = Some(record.closed.since(record.arrived));
        let end = VisitEnd::Answered { ring: Millis::ZERO, handle, site: site? };
        let demand = Demand {
            queue: record.queue.clone(),
            site: record.site.clone(),
            channel: Channel::Outgoing,
            priority: record.priority,
            requirements: Requirements::default(),
        };
        Some(Self { demand, arrived: record.arrived, waited: Millis::ZERO, end })
    }

    fn ended(mut self, at: LogTime, outcome: Outcome) -> Self {
        if let VisitEnd::Answered { handle, .. } = &mut self.end {
            *handle = Some(at.since(self.arrived.plus(self.waited)));
            return self;
        }
        let is_abandoned = outcome == Outcome::Abandoned;
        let end = if is_abandoned { VisitEnd::Abandoned } else { VisitEnd::Unanswered };
        Self { waited: at.since(self.arrived), end, ..self }
    }

    /// Returns the current visit of each live contact.
    pub fn live(board: &Board) -> Vec<Self> {
        let due = board.customers().filter(|it| !matches!(it.stage, Stage::Scheduled { .. }));
        let visits = due.map(|contact| {
            let answer = contact.answered.zip(contact.stage.engagement());
            let (until, end) = match answer.filter(|_| contact.stage.is_live()) {
                Some((at, with)) => {
                    let (ring, site) = (at.since(with.offered), board.site(with.site).id().clone());
                    (at, VisitEnd::Answered { ring, handle: None, site })
                }
                None => (board.now(), VisitEnd::Waiting),
            };
            let demand = Demand {
                queue: board.queue(contact.queue).id().clone(),
                site: board.site(contact.site).id().clone(),
                channel: contact.channel,
                priority: contact.priority,
                requirements: contact.requirements.clone(),
            };
            let arrived = contact.entered_queue;
            (contact.seq, Self { demand, arrived, waited: until.since(arrived), end })
        });
        // The order of the contact table differs between replicas.
        let mut visits: Vec<_> = visits.collect();
        visits.sort_unstable_by_key(|(seq, _)| *seq);
        visits.into_iter().map(|(_, visit)| visit).collect()
    }
}

/// Returns the share of `visits` that was answered within its channel's `threshold`, and the number
/// of visits on which that share is based. Returns `None` if that number is 0.
pub fn service_level<'a>(
    visits: impl IntoIterator<Item = &'a Visit>,
    threshold: impl Fn(Channel) -> Millis,
) -> Option<(f64, u32)> {
    let results = visits.into_iter().filter_map(|it| it.is_in_target(threshold(it.demand.channel)));
    let (met, all) = results.fold((0, 0), |(met, all), is_met| (met + u32::from(is_met), all + 1));
    (all > 0).then(|| (f64::from(met) / f64::from(all), all))
}

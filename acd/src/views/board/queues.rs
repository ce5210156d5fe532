//! Queue rows for dashboard snapshots.

use alloc::collections::BTreeMap;
use alloc::vec;
use alloc::vec::Vec;

use super::{AgentStateCounts, Board, UrgentWait};
use crate::agent::Presence;
use crate::config::ServiceTarget;
use crate::contact::{Contact, QueuePosition, Stage};
use crate::ids::{CalendarId, QueueId};
use crate::level;
use crate::metrics::{Block, OutgoingCounters, QueueCounters};
use crate::queue::Queue;
use crate::time::{LogTime, Millis};
use crate::views::estimate::{ExpectedWait, estimate_by_queue_length};

/// A queue's row in a dashboard snapshot.
#[derive(Clone, Debug)]
pub struct QueueRow<'a> {
    /// The queue that the row describes, with its configuration and runtime state.
    pub queue: &'a Queue,
    /// Whether the queue is within its opening hours and not manually closed.
    pub is_open: bool,
    /// The time at which the closed queue reopens, as far as its calendar shows. `None` if the
    /// queue is open.
    pub opens: Option<LogTime>,
    /// The number of contacts waiting in the queue.
    pub waiting: u32,
    /// Number of contacts that are offered to an agent, or accepted but not yet connected.
    pub offered: u32,
    /// The number of the queue's contacts that are with an agent, including those in wrap-up.
    pub connected: u32,
    /// The number of waiting contacts whose ingress is disconnected, including calls that await a
    /// rescue or that an island may be serving.
    pub stranded: u32,
    /// The number of customers waiting in the queue whom no agent on duty can take now or within a
    /// minute.
    pub unserved: u32,
    /// The longest time that a contact now waiting has spent in the queue, or `None` if no contact
    /// is waiting.
    pub oldest_wait: Option<Millis>,
    /// The wait that is longest relative to its threshold, or `None` if no contact is waiting.
    pub most_urgent: Option<UrgentWait>,
    /// The service-level target of the queue's primary channel.
    pub target: ServiceTarget,
    /// The number of agents who serve the queue, by state.
    pub agents: AgentStateCounts,
    /// The queue's counters for the current interval, the previous interval and the day.
    pub metrics: Block<QueueCounters>,
    /// Current counters of outbound calls for this queue, or `None` if there have never been any.
    pub outgoing: Option<Block<OutgoingCounters>>,
    /// The expected wait of a contact that arrives now.
    pub expected: ExpectedWait,
}

/// A queue's recent service statistics.
#[derive(Clone, Debug)]
pub struct RecentQueueStats<'a> {
    /// The queue that these statistics describe, with its configuration and runtime state.
    pub queue: &'a Queue,
    /// The sum of the queue's counters for the current and the previous statistics interval.
    pub counted: QueueCounters,
    /// The counters from which the current service level is computed: those of the current
    /// interval, plus those of the previous one until the sample is large enough. See
    /// [`QueueCounters::lately`].
    pub now: QueueCounters,
    /// The queue's counters for the current day.
    pub today: QueueCounters,
    /// The longest time that a contact now waiting has spent in the queue, or `None` if no contact
    /// is waiting.
    pub longest_wait: Option<Millis>,
    /// The longest wait of each channel with waiting contacts.
    pub channel_waits: Vec<UrgentWait>,
    /// The number of customers waiting in the queue whom no agent on duty can take now or within a
    /// minute.
    pub unserved: u32,
}

/// Running totals from which a queue's row in a dashboard snapshot is built.
#[derive(Clone, Copy, Default)]
struct QueueAccumulator {
    waiting: u32,
    offered: u32,
    connected: u32,
    stranded: u32,
    oldest_wait: Option<Millis>,
    most_urgent: Option<UrgentWait>,
    /// The position and wait of the contact at the head of the queue.
    head: Option<(QueuePosition, Millis)>,
    agents: AgentStateCounts,
    /// The number of the queue's ready agents at sites that are in service.
    ready: u64,
}

impl QueueAccumulator {
    fn add(&mut self, contact: &Contact, board: &Board) {
        match contact.stage {
            Stage::Scheduled { .. } => {}
            Stage::Queued => {
                let urgent = board.wait_of(contact);
                let waited = urgent.wait;
                self.waiting += 1;
                self.most_urgent = Some(urgent.or_more_urgent(self.most_urgent));
                self.oldest_wait = self.oldest_wait.max(Some(waited));
                if self.head.is_none_or(|(earliest, _)| contact.place() < earliest) {
                    self.head = Some((contact.place(), waited));
                }
            }
            Stage::Stranded { .. } => self.stranded += 1,
            Stage::Offered { .. } | Stage::Accepted { .. } => self.offered += 1,
            Stage::Connected { .. } | Stage::Held { .. } | Stage::WrapUp { .. } => {
                self.connected += 1;
            }
        }
    }
}

impl Board {
    /// Returns the rows of all queues, or just of `only`, sorted by id. Scans all agents and
    /// contacts.
    pub fn queue_rows(&self, only: Option<&QueueId>) -> Vec<QueueRow<'_>> {
        let wanted = |queue: &Queue| only.is_none_or(|id| queue.id() == id);
        let mut counts = vec![QueueAccumulator::default(); self.queues.slots_max()];
        let by_id: BTreeMap<_, _> =
            self.queues.slots().map(|slot| (self.queue(slot).id(), slot)).collect();
        let counts_kept = self.rules >= level::DEFAULT_RESCUE;
        let is_counted =
            |it: &&Contact| it.is_customer(self.rules) && (counts_kept || !it.is_kept());
        for contact in self.contacts().filter(is_counted) {
            counts[contact.queue.index()].add(contact, self);
        }
        for agent in self.agents() {
            let in_service = agent.is_in_service(&self.sites, self.rules);
            let is_ready =
                in_service && agent.presence == Presence::Ready && agent.pending.is_none();
            for assignment in agent.queues() {
                if let Some(slot) = by_id.get(&assignment.queue) {
                    let count = &mut counts[slot.index()];
                    count.agents.add(agent, in_service);
                    count.ready += u64::from(is_ready);
                }
            }
        }
        let unserved = self.unserved(None);
        let rows = by_id.into_values().filter(|slot| wanted(self.queue(*slot)));
        let rows = rows.map(|slot| QueueRow {
            unserved: unserved[slot.index()],
            ..self.queue_row(self.queue(slot), counts[slot.index()])
        });
        rows.collect()
    }

    /// Returns the queue with the longest current wait of a call, callback or chat, and that wait.
    /// Ties go to the lowest queue id. Scans all contacts.
    pub fn longest_wait(&self) -> Option<(QueueId, Millis)> {
        let waiting =
            self.customers().filter(|it| it.stage == Stage::Queued && it.channel.needs_ingress());
        let waits = waiting
            .map(|contact| (self.now.since(contact.entered_queue), self.queue(contact.queue).id()));
        let longest = waits.max_by(|(a, x), (b, y)| a.cmp(b).then(y.cmp(x)));
        longest.map(|(wait, queue)| (queue.clone(), wait))
    }

    /// Returns the recent service statistics of all queues, in arbitrary order. Scans all contacts
    /// twice.
    #[doc(alias = "recent_queue_stats")]
    pub fn queues_lately(&self) -> Vec<RecentQueueStats<'_>> {
        let mut longest = vec![BTreeMap::new(); self.queues.slots_max()];
        for contact in self.customers().filter(|contact| contact.stage == Stage::Queued) {
            let wait = self.wait_of(contact);
            let longest = longest[contact.queue.index()].entry(contact.channel).or_insert(wait);
            longest.wait = longest.wait.max(wait.wait);
        }
        let unserved = self.unserved(None);
        let lately = self.queues.slots().map(|slot| {
            let queue = self.queue(slot);
            let metrics = queue.metrics.at(self.now, &self.settings);
            let mut counted = metrics.previous;
            counted.merge(&metrics.interval);
            let channel_waits: Vec<UrgentWait> = longest[slot.index()].values().copied().collect();
            let longest_wait = channel_waits.iter().map(|it| it.wait).max();
            let (today, unserved) = (metrics.today, unserved[slot.index()]);
            let now = QueueCounters::lately(&metrics.interval, &metrics.previous);
            RecentQueueStats { queue, counted, now, today, longest_wait, channel_waits, unserved }
        });
        lately.collect()
    }

    /// Returns the ids of the calendars that a queue uses and whose list of opening hours runs out
    /// within `within`, in sorted order. Once a calendar has run out, its queues are treated as
    /// always open.
    #[doc(alias = "expiring_calendars")]
    pub fn calendars_that_end(&self, within: Millis) -> Vec<&CalendarId> {
        let is_used = |id: &CalendarId| {
            self.queues.iter().any(|queue| queue.config.calendar.as_ref() == Some(id))
        };
        let by = self.now.plus(within);
        let end = self.calendars.iter().map(|calendar| &calendar.config);
        let end = end.filter(|calendar| calendar.covers_until <= by && is_used(&calendar.id));
        let mut end: Vec<_> = end.map(|calendar| &calendar.id).collect();
        end.sort();
        end
    }

    fn queue_row<'a>(&'a self, queue: &'a Queue, count: QueueAccumulator) -> QueueRow<'a> {
        let QueueAccumulator {
            waiting,
            offered,
            connected,
            stranded,
            oldest_wait,
            most_urgent,
            head,
            agents,
            ready,
        } = count;
        let metrics = queue.metrics.at(self.now, &self.settings);
        let calendar = queue.config.calendar.as_ref();
        let calendar = calendar.and_then(|id| self.calendars.iter().find(|c| c.config.id == *id));
        let is_open = calendar.is_none_or(|calendar| calendar.config.is_open(self.now));
        let is_open = is_open && queue.closure.is_none();
        let from = queue.closure.map_or(self.now, |closure| closure.until.max(self.now));
        let opens = || calendar.map_or(from, |calendar| calendar.config.opens(from));
        QueueRow {
            queue,
            is_open,
            opens: (!is_open).then(opens),
            waiting,
            offered,
            connected,
            stranded,
            unserved: 0,
            most_urgent,
            target: self.target(queue, queue.config.primary_channel()),
            oldest_wait,
            agents,
            metrics,
            outgoing: queue.outgoing.as_ref().map(|block| block.at(self.now, &self.settings)),
            expected: ExpectedWait {
                head_of_line: head.map(|(_, waited)| waited),
                queue_length: estimate_by_queue_length(&metrics.today, u64::from(waiting), ready),
            },
        }
    }
}

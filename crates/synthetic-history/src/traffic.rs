//! A year of traffic from 08:00 to 20:00 UTC, in 20 queues.
//!
//! Of the contacts, 15 % are chats, 5 % are abandoned, a third have notes, and one in eleven has a
//! CSAT score. Every agent is ready all day. There are no messages, breaks or transfers.

use acd::channel::Channel;
use acd::config::{Priority, ServiceTarget};
use acd::event_history::{HistoryEntry, HistoryEvent, SimpleEvent};
use acd::ids::{AgentId, ContactId, OfferToken, PrincipalId, QueueId, Seq, SiteId};
use acd::limits::INTERVAL;
use acd::record::{AgentRecord, AgentState, Amended, Amendment, ContactRecord, Outcome, Record};
use acd::report::{AgentTime, IntervalStats, Subject};
use acd::text::{Attributes, Label, Notes};
use acd::time::{LogTime, Millis};

const OPENING_TIME: Millis = Millis::hours(8);
const QUARTERS_PER_DAY: u64 = 48;
/// The number of quarter-hours with traffic.
pub const QUARTERS: u64 = 365 * QUARTERS_PER_DAY;
const QUEUES: u64 = 20;
const DISPOSITIONS: u64 = 7;
const CUSTOMERS: u64 = 5_000_000;
const TARGET: ServiceTarget =
    ServiceTarget { percent: 80, within: Millis(20_000), short_abandon: Millis(5_000) };
const RING: Millis = Millis(2_000);
const WRAP_UP: Millis = Millis(20_000);
/// The name of exactly one customer, in the middle of the year. The benchmark searches for it.
const UNIQUE_NAME: &str = "Needle Haystack";
/// The number of customers, from +380670000000, who have ten contacts each, spread over the year.
/// The benchmark erases them.
const REGULAR_CUSTOMERS: u64 = 20;

/// A deterministic generator of records.
pub struct Traffic {
    contacts: u64,
    first_day: LogTime,
    site: SiteId,
    ingress: PrincipalId,
    agents: Vec<AgentId>,
    queues: Vec<QueueId>,
    vocabulary: Vec<String>,
    /// The state of the SplitMix64 generator.
    seed: u64,
}

impl Traffic {
    pub fn new(contacts: u64, agents: u64, first_day: LogTime) -> Self {
        let agent = |n| AgentId::new(&format!("agent-{n}")).expect("a valid id");
        let queue = |n| QueueId::new(&format!("q{n}")).expect("a valid id");
        let mut traffic = Self {
            contacts,
            first_day,
            site: SiteId::new("kyiv").expect("a valid id"),
            ingress: PrincipalId::new("pbx").expect("a valid id"),
            agents: (0..agents).map(agent).collect(),
            queues: (0..QUEUES).map(queue).collect(),
            vocabulary: Vec::new(),
            seed: 0,
        };
        traffic.vocabulary = (0..3_000).map(|_| traffic.new_word()).collect();
        traffic
    }

    fn below(&mut self, bound: u64) -> u64 {
        self.seed = self.seed.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (self.seed ^ (self.seed >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        (mixed ^ (mixed >> 31)) % bound
    }

    fn new_word(&mut self) -> String {
        const LETTERS: &[u8] = b"aeioubdklmprstv";
        let length = 2 + self.below(8);
        (0..length)
            .map(|_| char::from(LETTERS[self.below(LETTERS.len() as u64) as usize]))
            .collect()
    }

    fn text(&mut self, words: usize) -> String {
        let mut text = String::new();
        for _ in 0..words {
            let word = self.below(self.vocabulary.len() as u64) as usize;
            text.push_str(&self.vocabulary[word]);
            text.push(' ');
        }
        text.pop();
        text
    }

    /// Returns the records of one of the [`QUARTERS`] with their timestamps, in order.
    pub fn records_of(&mut self, quarter: u64) -> Vec<(LogTime, Record)> {
        let opening =
            self.first_day.plus(Millis::days(quarter / QUARTERS_PER_DAY)).plus(OPENING_TIME);
        let start = opening.plus(Millis(quarter % QUARTERS_PER_DAY * INTERVAL.0));
        let end = start.plus(INTERVAL);
        let [first, last] = [quarter, quarter + 1].map(|at| self.contacts * at / QUARTERS);
        let (mut records, mut stats) = (Vec::new(), IntervalStats::since(start));
        for n in first..last {
            let closed = start.plus(Millis((n - first) * INTERVAL.0 / (last - first)));
            let record = self.contact(n, closed);
            stats.add_contact(&record, |_| TARGET);
            let is_surveyed = record.agent.is_some() && n.is_multiple_of(11);
            let survey = is_surveyed.then(|| Amendment {
                contact: record.contact.clone(),
                what: Amended::Csat(25 * self.below(5) as u8),
            });
            if let Some(agent) = record.agent.clone() {
                let available = Millis(INTERVAL.0 - record.talk.0);
                stats.times.insert((start, agent), AgentTime { handling: record.talk, available });
            }
            records.push((closed, Record::Contact(Box::new(record))));
            records.extend(survey.map(|survey| (closed, Record::Amendment(Box::new(survey)))));
        }
        if (quarter + 1).is_multiple_of(QUARTERS_PER_DAY) {
            let ended = LogTime(end.0 - 1);
            for agent in self.agents.iter().cloned() {
                let (site, state) = (self.site.clone(), AgentState::Ready);
                let shift = AgentRecord { agent, site, state, began: opening, ended, set_by: None };
                stats.add_state(&shift);
                records.push((ended, Record::Agent(Box::new(shift))));
            }
        }
        let parts = split_by_subject(stats).into_iter().filter(|part| !part.is_empty());
        records.extend(parts.map(|part| (end, Record::Tally(Box::new(part)))));
        records
    }

    fn attributes(&mut self, n: u64) -> Attributes {
        let (round, turn) = (n / (self.contacts / 10), n % (self.contacts / 10));
        let from = if round < 10 && turn < REGULAR_CUSTOMERS {
            format!("+38067{turn:07}")
        } else {
            format!("+38044{:07}", self.below(CUSTOMERS))
        };
        let name = if n == self.contacts / 20 * 11 { UNIQUE_NAME.to_owned() } else { self.text(2) };
        let pairs = [("from", from.as_str()), ("name", name.as_str()), ("to", "600")];
        pairs.into_iter().fold(Attributes::default(), |attributes, (name, value)| {
            attributes.with_appended(name, value).expect("a short text")
        })
    }

    /// Returns contact number `n`, which closes at `closed`.
    fn contact(&mut self, n: u64, closed: LogTime) -> ContactRecord {
        let agent = self.below(self.agents.len() as u64);
        let queue = self.queues[(agent % QUEUES) as usize].clone();
        let wait = Millis(RING.0 + self.below(30_000));
        let arrived = LogTime(closed.0 - wait.0);
        let entry = |after, what| HistoryEntry { after, what };
        let abandoned = ContactRecord {
            contact: ContactId::new(&format!("pbx1-{}.{n}", closed.0 / 1_000)).expect("a valid id"),
            seq: Seq(2 * n),
            channel: if self.below(100) < 15 { Channel::Chat } else { Channel::Voice },
            priority: Priority::default(),
            ingress: self.ingress.clone(),
            site: self.site.clone(),
            queue: queue.clone(),
            agent: None,
            agent_site: None,
            token: None,
            outcome: Outcome::Abandoned,
            arrived,
            entered_queue: arrived,
            answered: None,
            closed,
            talk: Millis::ZERO,
            hold: Millis::ZERO,
            wrap_up: Millis::ZERO,
            transfers: 0,
            failed_offers: 0,
            disposition: None,
            resolved: None,
            recording: None,
            consult_of: None,
            attributes: self.attributes(n),
            passages: None,
            way: vec![
                entry(Millis::ZERO, HistoryEvent::Enqueued(queue.clone())),
                entry(wait, HistoryEvent::Plain(SimpleEvent::HungUp)),
            ],
            notes: None,
            origin: None,
            targets: vec![TARGET],
            about: Attributes::default(),
            conversation: None,
            script: None,
        };
        if self.below(100) < 5 {
            return abandoned;
        }
        let (agent, site) = (self.agents[agent as usize].clone(), self.site.clone());
        let talk = Millis(30_000 + self.below(400_000));
        let arrived = LogTime(arrived.0 - talk.0 - WRAP_UP.0);
        let ended = Millis(wait.0 + talk.0);
        let disposition = format!("code-{}", self.below(DISPOSITIONS));
        let recording = format!("kyiv:{}", abandoned.contact);
        let is_call = abandoned.channel == Channel::Voice;
        ContactRecord {
            agent: Some(agent.clone()),
            agent_site: Some(site.clone()),
            token: Some(OfferToken(2 * n + 1)),
            outcome: Outcome::Handled,
            arrived,
            entered_queue: arrived,
            answered: Some(arrived.plus(wait)),
            talk,
            wrap_up: WRAP_UP,
            disposition: Some(Label::new(&disposition).expect("a short text")),
            recording: is_call.then(|| Label::new(&recording).expect("a short text")),
            notes: n.is_multiple_of(3).then(|| Notes::new(&self.text(12)).expect("a short text")),
            way: vec![
                entry(Millis::ZERO, HistoryEvent::Enqueued(queue)),
                entry(Millis(wait.0 - RING.0), HistoryEvent::Offered { agent, site }),
                entry(wait, HistoryEvent::Plain(SimpleEvent::Connected)),
                entry(ended, HistoryEvent::Plain(SimpleEvent::HungUp)),
                entry(ended, HistoryEvent::Plain(SimpleEvent::WrapUp)),
            ],
            ..abandoned
        }
    }
}

/// Separates the agents' statistics from those of queues and sites, as a node does.
fn split_by_subject(mut stats: IntervalStats) -> [IntervalStats; 2] {
    let rows = std::mem::take(&mut stats.rows).into_iter();
    let (of_agents, others) = rows.partition(|(key, _)| key.subject == Subject::Agent);
    let others = IntervalStats { rows: others, ..IntervalStats::since(stats.since) };
    [IntervalStats { rows: of_agents, ..stats }, others]
}

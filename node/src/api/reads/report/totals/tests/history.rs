//! A random history of records, with a store that keeps daily totals.

use std::collections::BTreeSet;
use std::fs;
use std::sync::Arc;

use acd::channel::Channel;
use acd::config::ServiceTarget;
use acd::erasure::Erasures;
use acd::event::NotReadyReason;
use acd::ids::{AgentId, SiteId};
use acd::metrics::interval_start;
use acd::record::{AgentRecord, AgentState, Amended, Amendment, ContactRecord, Outcome, Record};
use acd::report::{AgentTime, IntervalStats, Subject};
use acd::text::{Attributes, Label};
use acd::time::{LogTime, Millis};
use proto::erased::hashed;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use storage::records::{
    ErasedCustomers, LoggedRecord, MemoryIndex, RangeRecords, RecordStore, UnrecordedContacts,
};
use storage::testing::contact;
use storage::totals::{TOTALS_DIR, TotalsStore};
use tempfile::TempDir;

use super::super::super::StateFork;
use super::super::super::outcomes::before;
use super::super::super::testing::fork_in;
use super::super::refresh::Refresh;
use crate::environment::RealDisk;

/// 2026-03-20 00:00 in Kyiv, nine days before the clocks change.
pub const START: LogTime = LogTime(1_773_957_600_000);
/// The configured disposition code.
pub const CODE: &str = "refund-given";
/// A disposition that is not a code.
pub const FREE_TEXT: &str = "Mrs Quetzalcoatl";
/// The common prefix of the customers' numbers.
pub const NUMBER_PREFIX: &str = "+38044123456";
const TARGET: ServiceTarget =
    ServiceTarget { percent: 80, within: Millis::minutes(20), short_abandon: Millis::minutes(5) };
const AGENTS: [&str; 3] = ["anna", "borys", "olena"];

pub struct History {
    pub rng: StdRng,
    pub records: RecordStore,
    /// The records that are not in a segment yet.
    pub recent: Vec<Arc<LoggedRecord>>,
    pub now: LogTime,
    pub zone: &'static str,
    pub dir: TempDir,
    next_index: u64,
    /// The first log index of the next segment.
    segment_start: u64,
    contact_count: u64,
}

fn open(dir: &TempDir) -> RecordStore {
    let disk = Arc::new(RealDisk::new(dir.path()));
    RecordStore::open(disk, Box::new(MemoryIndex::default())).unwrap()
}

impl History {
    pub fn new(seed: u64) -> Self {
        let dir = tempfile::tempdir().unwrap();
        Self {
            rng: StdRng::seed_from_u64(seed),
            records: open(&dir).with_totals(TotalsStore::new(&RealDisk::new(dir.path()))),
            recent: Vec::new(),
            now: START,
            zone: "Europe/Kyiv",
            dir,
            next_index: 1,
            segment_start: 0,
            contact_count: 0,
        }
    }

    pub fn fork(&self) -> StateFork {
        let mut fork = fork_in(self.zone);
        (fork.now, fork.pending_stats) = (self.now, Arc::new(IntervalStats::since(self.now)));
        fork
    }

    pub fn pick<T: Copy>(&mut self, items: &[T]) -> T {
        items[self.rng.random_range(0..items.len())]
    }

    /// Returns a time that is mostly minutes or hours before `at`, and sometimes days.
    fn earlier(&mut self, at: LogTime) -> LogTime {
        let hours = self.pick(&[1, 1, 1, 1, 1, 1, 1, 12, 12, 200]);
        before(at, Millis(self.rng.random_range(0..Millis::hours(hours).0)))
    }

    fn agent(&mut self) -> AgentId {
        AgentId::new(self.pick(&AGENTS)).unwrap()
    }

    fn disposition(&mut self) -> Label {
        Label::new(self.pick(&[CODE, FREE_TEXT, "sold"])).unwrap()
    }

    /// Returns the number of an earlier contact, or of one that will close soon.
    fn contact_number(&mut self) -> u64 {
        let back = self.pick(&[4, 4, 20, 150]);
        (self.contact_count + 2).saturating_sub(self.rng.random_range(0..back))
    }

    fn closed_contact(&mut self) -> ContactRecord {
        self.contact_count += 1;
        let reuses_id = self.rng.random_ratio(1, 8);
        let number = if reuses_id { self.contact_number() } else { self.contact_count };
        // An island's contacts are recorded when it merges.
        let closed = if self.rng.random_ratio(1, 5) { self.earlier(self.now) } else { self.now };
        let arrived = self.earlier(closed);
        let is_handled = self.rng.random_ratio(4, 5);
        let customer = format!("{NUMBER_PREFIX}{}", self.rng.random_range(0..10));
        ContactRecord {
            channel: self.pick(&[Channel::Voice, Channel::Email]),
            outcome: if is_handled { Outcome::Handled } else { Outcome::Abandoned },
            agent: is_handled.then(|| self.agent()),
            agent_site: is_handled.then(|| SiteId::new(self.pick(&["kyiv", "lviv"])).unwrap()),
            arrived,
            entered_queue: arrived,
            answered: is_handled.then(|| self.earlier(closed).max(arrived)),
            closed,
            disposition: self.rng.random_ratio(2, 3).then(|| self.disposition()),
            resolved: self.pick(&[None, Some(true), Some(false)]),
            attributes: Attributes::default().with_prepended("from", &customer).unwrap(),
            ..contact(number)
        }
    }

    fn amendment(&mut self) -> Amendment {
        let resolved = self.pick(&[None, Some(true), Some(false)]);
        let what = match self.rng.random_range(0..4) {
            0 => Amended::Csat(self.rng.random_range(0..=100)),
            1 => Amended::Nps(self.rng.random_range(0..=10)),
            2 => Amended::Disposition { disposition: self.disposition(), resolved },
            _ => Amended::Resolved(resolved == Some(true)),
        };
        Amendment { contact: contact(self.contact_number()).contact, what }
    }

    /// Advances the time, and appends a log entry with contacts, amendments and their statistics.
    pub fn append_entry(&mut self) {
        let since = self.now;
        let hours = if self.rng.random_ratio(1, 40) { 70 } else { 8 };
        self.now = since.plus(Millis(self.rng.random_range(1..Millis::hours(hours).0)));
        let (mut records, mut stats) = (Vec::new(), IntervalStats::since(LogTime(1)));
        for _ in 0..self.rng.random_range(2..7) {
            records.push(if self.rng.random_ratio(3, 5) {
                let closed = self.closed_contact();
                stats.add_contact(&closed, |_| TARGET);
                Record::Contact(Box::new(closed))
            } else {
                Record::Amendment(Box::new(self.amendment()))
            });
        }
        let state = match self.rng.random_ratio(1, 2) {
            true => AgentState::Ready,
            false => AgentState::NotReady(NotReadyReason::Rona),
        };
        let (agent, site) = (self.agent(), SiteId::new("kyiv").unwrap());
        let time = AgentTime { handling: Millis(self.next_index), available: Millis(7) };
        stats.times.insert((interval_start(self.now), agent.clone()), time);
        let (began, ended) = (self.earlier(self.now), self.now);
        stats.add_state(&AgentRecord { agent, site, state, began, ended, set_by: None });
        // Agents have a separate record.
        let (of_agents, others): (Vec<_>, Vec<_>) =
            stats.rows.clone().into_iter().partition(|(key, _)| key.subject == Subject::Agent);
        let tallies = [
            IntervalStats { since, rows: of_agents.into_iter().collect(), ..stats },
            IntervalStats { rows: others.into_iter().collect(), ..IntervalStats::since(since) },
        ];
        records.extend(tallies.map(|stats| Record::Tally(Box::new(stats))));
        let (index, timestamp) = (self.next_index, self.now);
        let logged =
            |(ordinal, record)| Arc::new(LoggedRecord { index, ordinal, timestamp, record });
        self.recent.extend((0..).zip(records).map(logged));
        self.next_index += 1;
    }

    /// Removes the records from memory, and returns them as the next segment.
    pub fn take_segment(&mut self) -> RangeRecords {
        let first = std::mem::replace(&mut self.segment_start, self.next_index);
        let records = std::mem::take(&mut self.recent).into_iter().map(Arc::unwrap_or_clone);
        (first..=self.next_index - 1, records.collect())
    }

    /// Appends entries for at least `days` days. The last ones stay in memory.
    pub fn advance(&mut self, days: u64) {
        let end = self.now.plus(Millis::days(days));
        while self.now < end {
            if self.recent.len() > 30 {
                let (range, records) = self.take_segment();
                self.records.write_segment(range, records).unwrap();
            }
            self.append_entry();
        }
    }

    /// Deletes a customer's records from the segments.
    pub fn erase(&self, customer: u8) {
        let index = self.records.covered_to().unwrap();
        let hash = hashed(5, &format!("{NUMBER_PREFIX}{customer}"));
        let erased = ErasedCustomers::with_erasures(Erasures::of_all(5, [hash], index));
        self.records.restart_erasure().unwrap();
        let count = || self.records.segments().iter().filter_map(|it| it.records).sum::<u64>();
        let count_before = count();
        while self.records.erase_step(&erased, UnrecordedContacts::default).unwrap() {}
        assert!(count() < count_before);
    }

    /// Computes at most `steps` of the stale totals.
    pub fn refresh(&self, steps: usize) {
        let codes = BTreeSet::from([CODE.to_owned()]);
        let mut refresh = Refresh::plan(&self.records, &self.fork(), codes);
        for _ in 0..steps {
            if refresh.is_finished() {
                break;
            }
            refresh.step(&self.records);
        }
        refresh.finish().unwrap();
    }

    /// Stops without flushing the totals, runs `meanwhile` on a store that knows no totals, and
    /// starts again.
    pub fn crash(&mut self, meanwhile: impl FnOnce(&Self)) {
        let totals = self.dir.path().join(TOTALS_DIR);
        let files = fs::read_dir(&totals).unwrap().map(|entry| entry.unwrap().path());
        let files = files.filter(|path| path.is_file());
        let files: Vec<_> = files.map(|path| (fs::read(&path).unwrap(), path)).collect();
        self.records = open(&self.dir);
        meanwhile(self);
        fs::remove_dir_all(&totals).unwrap();
        fs::create_dir(&totals).unwrap();
        files.into_iter().for_each(|(bytes, path)| fs::write(path, bytes).unwrap());
        self.records =
            open(&self.dir).with_totals(TotalsStore::new(&RealDisk::new(self.dir.path())));
    }
}

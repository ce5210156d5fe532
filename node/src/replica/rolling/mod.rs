//! Queue and site counters over a rolling window.
//!
//! The replicated state counts by quarter hour. To find the counts since an arbitrary time, each
//! node samples the running interval's counters every 10 s of log time, and subtracts a sample:
//!
//! ```text
//!        previous interval        current interval
//!   ├────────────┬────────────┼────────────┤ now
//!   └── sample ──┴──────── the window ─────┘
//! ```
//!
//! A window starts at the latest sample that is old enough or, failing that, at the start of the
//! interval. It is therefore never shorter than requested, and its counts are exact for its reported
//! length, also after a jump in log time.
//!
//! Readers take the samples, from their forks of the state, so the apply loop does no extra work.
//! The task that stores dashboard snapshots is such a reader. Up to 100 samples are kept, with about
//! 170 bytes for each queue that has had traffic in the interval.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use acd::board::Board;
use acd::codec::queue_counters_from_stored;
use acd::ids::{Seq, SiteId};
use acd::limits::INTERVAL;
use acd::metrics::{Block, QueueCounters, interval_start};
use acd::queue::Queue;
use acd::site::Site;
use acd::time::{LogTime, Millis};
use proto::api::v1 as api;
use proto::stored::v1 as stored;

/// The length of the window over which the live service level is measured.
pub const ROLLING_WINDOW: Millis = INTERVAL;
/// The interval between counter samples.
pub const SAMPLE_INTERVAL: Millis = Millis::seconds(10);
/// How long samples are kept. The extra minute serves readers whose fork is slightly older.
const SAMPLE_RETENTION: Millis = Millis(ROLLING_WINDOW.0 + 60_000);
/// The longest period without a sample that does not count as a gap.
const SAMPLE_GAP_MAX: Millis = Millis::seconds(30);

/// The running interval's counters at one point in log time.
struct Sample {
    at: LogTime,
    /// Sorted by sequence number, which distinguishes a re-created queue from its predecessor.
    /// Queues without counts are omitted.
    queues: Vec<(Seq, QueueCounters)>,
    sites: BTreeMap<SiteId, SiteSample>,
}

struct SiteSample {
    counters: QueueCounters,
    /// The number of agents with at least one contact.
    busy: u32,
    /// The number of ready agents without a contact.
    available: u32,
}

impl Sample {
    fn new(
        at: LogTime,
        queues: impl Iterator<Item = (Seq, QueueCounters)>,
        sites: impl Iterator<Item = (SiteId, SiteSample)>,
    ) -> Self {
        let mut queues: Vec<_> =
            queues.filter(|(_, counters)| *counters != QueueCounters::default()).collect();
        queues.sort_unstable_by_key(|(seq, _)| *seq);
        queues.shrink_to_fit();
        Self { at, queues, sites: sites.collect() }
    }

    /// Samples `board`. Scans all agents and contacts.
    fn of_board(board: &Board) -> Self {
        let queues = board.queue_rows(None).into_iter();
        let sites = board.site_rows().into_iter().map(|row| {
            let (busy, available) = (row.agents.busy, row.agents.free + row.agents.out_of_service);
            (row.site.id().clone(), SiteSample { counters: row.metrics.interval, busy, available })
        });
        Self::new(board.now(), queues.map(|row| (row.queue.seq, row.metrics.interval)), sites)
    }

    /// Extracts the sample from a stored dashboard snapshot. `queue_seqs` maps the ids of the
    /// current queues to their sequence numbers.
    fn of_snapshot(snapshot: api::Screen, queue_seqs: &BTreeMap<&str, Seq>) -> Option<Self> {
        let running = |metrics: Option<stored::QueueMetrics>| {
            let counters = metrics.and_then(|metrics| metrics.interval);
            counters.and_then(|sums| queue_counters_from_stored(sums).ok()).unwrap_or_default()
        };
        let queues = snapshot.queues.into_iter().filter_map(|queue| {
            Some((*queue_seqs.get(queue.config?.id.as_str())?, running(queue.metrics)))
        });
        let sites = snapshot.cluster?.sites.into_iter().filter_map(|site| {
            let agents = site.agents.unwrap_or_default();
            let (busy, available) = (agents.busy, agents.free + agents.out_of_service);
            let sample = SiteSample { counters: running(site.metrics), busy, available };
            Some((SiteId::new(&site.id).ok()?, sample))
        });
        Some(Self::new(LogTime(snapshot.freshness?.now_ms), queues, sites))
    }

    fn queue(&self, seq: Seq) -> Option<&QueueCounters> {
        let found = self.queues.binary_search_by_key(&seq, |(seq, _)| *seq);
        found.ok().map(|index| &self.queues[index].1)
    }
}

/// This node's recent counter samples, keyed by their 10-second slot.
#[derive(Default)]
pub struct CounterSamples(Mutex<BTreeMap<u64, Arc<Sample>>>);

fn slot(at: LogTime) -> u64 {
    at.0 / SAMPLE_INTERVAL.0
}

impl CounterSamples {
    fn lock(&self) -> MutexGuard<'_, BTreeMap<u64, Arc<Sample>>> {
        // Poisoning is harmless: any subset of the samples is valid.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the [`ROLLING_WINDOW`] that ends at the time of `board`, and samples `board` if a
    /// sample is due. May scan all agents and contacts, so call it on a blocking thread.
    pub fn window(&self, board: &Board) -> RollingWindow {
        let is_due = !self.lock().contains_key(&slot(board.now()));
        if is_due {
            self.insert(Sample::of_board(board));
        }
        self.window_of_length(board.now(), ROLLING_WINDOW)
    }

    /// Returns the shortest available window that ends at `now` and spans at least `length`, which
    /// is capped at [`ROLLING_WINDOW`].
    pub fn window_of_length(&self, now: LogTime, length: Millis) -> RollingWindow {
        let latest_start = LogTime(now.0.saturating_sub(length.min(ROLLING_WINDOW).0));
        let first_interval = interval_start(latest_start);
        let all = self.lock();
        let times = all.values().map(|sample| sample.at);
        let from = times.filter(|at| *at <= latest_start).fold(first_interval, LogTime::max);
        let samples = all.values().filter(|sample| (from..=now).contains(&sample.at));
        RollingWindow { from, now, samples: samples.cloned().collect() }
    }

    fn insert(&self, sample: Sample) {
        let mut all = self.lock();
        let expiry = LogTime(sample.at.0.saturating_sub(SAMPLE_RETENTION.0));
        all.entry(slot(sample.at)).or_insert_with(|| Arc::new(sample));
        // Keep the latest expired sample too: after a gap, the window starts there.
        while all.values().nth(1).is_some_and(|second| second.at <= expiry) {
            all.pop_first();
        }
    }

    /// Returns the periods before `now` that lack samples, such as the time before startup.
    pub fn gaps(&self, now: LogTime) -> Vec<Range<LogTime>> {
        let oldest = LogTime(now.0.saturating_sub(SAMPLE_RETENTION.0));
        let mut times = vec![oldest];
        times.extend(self.lock().values().map(|sample| sample.at.max(oldest).min(now)));
        times.push(now);
        let gaps = times.windows(2).filter(|pair| pair[1].since(pair[0]) > SAMPLE_GAP_MAX);
        gaps.map(|pair| pair[0]..pair[1]).collect()
    }

    /// Adds samples from stored dashboard snapshots, for the queues that exist in `board`.
    pub fn restore(&self, board: &Board, snapshots: impl IntoIterator<Item = api::Screen>) {
        let rows = board.queue_rows(None);
        let queue_seqs = rows.iter().map(|row| (row.queue.id().as_str(), row.queue.seq)).collect();
        for snapshot in snapshots {
            if let Some(sample) = Sample::of_snapshot(snapshot, &queue_seqs) {
                self.insert(sample);
            }
        }
    }
}

/// A period that ends now, with the samples needed to compute its counters.
pub struct RollingWindow {
    from: LogTime,
    now: LogTime,
    /// The samples in the window, oldest first.
    samples: Vec<Arc<Sample>>,
}

impl RollingWindow {
    /// Returns the log time at which the window starts.
    pub fn start(&self) -> LogTime {
        self.from
    }

    /// Returns the window's actual length, which exceeds the requested one if samples are missing.
    pub fn length(&self) -> Millis {
        self.now.since(self.from)
    }

    /// Returns the counters of `queue` in the window.
    pub fn queue_counters(&self, queue: &Queue) -> QueueCounters {
        self.counters(&queue.metrics, self.baseline().and_then(|sample| sample.queue(queue.seq)))
    }

    /// Returns the counters of `site` in the window.
    pub fn site_counters(&self, site: &Site) -> QueueCounters {
        let baseline = self.baseline().and_then(|sample| sample.sites.get(site.id()));
        self.counters(&site.metrics, baseline.map(|sample| &sample.counters))
    }

    /// Estimates the handling time and the available time of the agents at `site`, assuming that
    /// each sample's agent counts hold until the next sample.
    ///
    /// The sites' daily totals cannot be subtracted, because an agent's total moves with the agent.
    pub fn agent_time(&self, site: &SiteId) -> (Millis, Millis) {
        let ends = self.samples.iter().skip(1).map(|sample| sample.at).chain([self.now]);
        let (mut handling, mut available) = (0, 0);
        for (sample, end) in self.samples.iter().zip(ends) {
            if let Some(agents) = sample.sites.get(site) {
                handling += u64::from(agents.busy) * end.since(sample.at).0;
                available += u64::from(agents.available) * end.since(sample.at).0;
            }
        }
        (Millis(handling), Millis(available))
    }

    /// Returns the sample at which the window starts, or `None` if it starts with an interval.
    fn baseline(&self) -> Option<&Sample> {
        self.samples.first().map(Arc::as_ref).filter(|sample| sample.at == self.from)
    }

    fn counters(
        &self,
        metrics: &Block<QueueCounters>,
        baseline: Option<&QueueCounters>,
    ) -> QueueCounters {
        let (first, current) = (interval_start(self.from), interval_start(self.now));
        let whole = interval_counters(metrics, first);
        // A baseline that exceeds the counters belongs to a deleted namesake.
        let mut counters = baseline.and_then(|baseline| whole.since(baseline)).unwrap_or(whole);
        if current != first {
            counters.merge(&interval_counters(metrics, current));
        }
        QueueCounters { wait_max_ms: 0, ..counters }
    }
}

/// Returns the counters of the interval that starts at `start`. Blocks roll over only when written,
/// so `metrics` may be older than that interval.
fn interval_counters(metrics: &Block<QueueCounters>, start: LogTime) -> QueueCounters {
    if metrics.interval_start == start {
        metrics.interval
    } else if metrics.interval_start == start.plus(INTERVAL) {
        metrics.previous
    } else {
        QueueCounters::default()
    }
}

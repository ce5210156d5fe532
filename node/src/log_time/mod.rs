//! Log time: the clock that stamps entries.
//!
//! A leader's stamp is the last stamp in the log plus its own monotonic time since it had that
//! entry, slewed by at most 1 % towards its wall clock. So time advances evenly from leader to
//! leader, whatever their wall clocks say, and a clock that jumps moves it by no more. If log time
//! is far behind, as after a pause of the whole cluster, a leader sets it by a separate entry. It
//! does so only if its wall clock agrees with those of a majority.
//!
//! The first stamp after a pause is the last one in the log, not the leader's wall clock. No clock
//! measured the pause, and a single one proves nothing: a wall clock that is 42 minutes ahead would
//! expire all data that the cluster remembers for minutes, and a repeated enqueue would count as a
//! new contact.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use acd::time::{LogTime, Millis};
use openraft_rt::{AsyncRuntime, Instant};

use crate::raft::LeaderId;
use crate::seams::WallClock;

/// Slewing may change a stamp by at most this fraction of the elapsed time.
const SLEW_DIVISOR: i128 = 100;
/// If the wall clock is further ahead than this, log time is not slewed but set, with an audit
/// record.
const SET_BEYOND: Duration = Duration::from_secs(2);
const NANOS_PER_MS: i128 = 1_000_000;

/// Converts this node's monotonic time to log time. Clones share it.
pub struct LogClock<RT: AsyncRuntime> {
    shared: Arc<Shared<RT>>,
}

struct Shared<RT: AsyncRuntime> {
    wall: Arc<dyn WallClock>,
    base: Mutex<Base<RT::Instant>>,
}

struct Base<I> {
    /// The last stamp in the log that this node knows, in ns, as slewing creates fractions of a ms.
    stamp: i128,
    /// The last stamp that is certainly in the log, as a leader's own entries may fail.
    logged: i128,
    /// The time of that stamp. None: the entry is from before this program's start.
    at: Option<I>,
    /// The last leader whose first entry this node has. Another leader's first entry may never be
    /// written. Until it is, the gap before its term is not in the log, and the leader does not
    /// count as present.
    begun: Option<LeaderId>,
    /// The first entry of a term, or after a silence, on its way into the log.
    beginning: Option<Beginning<I>>,
    /// The last time when a leader could hear clients: this follower took entries from it, or a
    /// quorum answered this leader.
    attended: Option<I>,
    /// The last time when the leader was known to have a quorum.
    confirmed: Option<I>,
    /// The last argument and result of [`LogClock::time_at`].
    converted: Option<(I, LogTime)>,
    /// Silence of the quorum towards this leader that is not in the log yet.
    gap: Duration,
}

/// The quorum's answers since an entry with a gap was written. They count once the entry is in the
/// log; the gap continues until then.
struct Beginning<I> {
    leader: LeaderId,
    /// The last answer of the quorum; at first the time of the entry's write.
    attended: I,
    /// Later silence of the quorum.
    gap: Duration,
}

impl<RT: AsyncRuntime> Clone for LogClock<RT> {
    fn clone(&self) -> Self {
        Self { shared: self.shared.clone() }
    }
}

impl<RT: AsyncRuntime> LogClock<RT> {
    /// `last`: the last stamp in the log.
    pub fn new(wall: Arc<dyn WallClock>, last: LogTime) -> Self {
        let stamp = i128::from(last.0) * NANOS_PER_MS;
        let base = Base {
            stamp,
            logged: stamp,
            at: None,
            begun: None,
            beginning: None,
            attended: None,
            confirmed: None,
            converted: None,
            gap: Duration::ZERO,
        };
        let base = Mutex::new(base);
        Self { shared: Arc::new(Shared { wall, base }) }
    }

    fn base(&self) -> MutexGuard<'_, Base<RT::Instant>> {
        // No code under this lock panics half-way.
        self.shared.base.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The wall clock, in ms since 1970.
    pub fn wall_ms(&self) -> u64 {
        self.shared.wall.now_ms()
    }

    /// Notes that the log has an entry with this stamp since then.
    pub fn observe(&self, stamp: LogTime, since: RT::Instant) {
        let stamp = i128::from(stamp.0) * NANOS_PER_MS;
        let mut base = self.base();
        base.logged = base.logged.max(stamp);
        if stamp > base.stamp || base.at.is_none() {
            base.stamp = base.stamp.max(stamp);
            base.at = Some(since);
        }
    }

    /// Notes the time of this node's initial state, if it is later than the last entry.
    pub fn begin_at(&self, time: LogTime) {
        let mut base = self.base();
        base.stamp = base.stamp.max(i128::from(time.0) * NANOS_PER_MS);
        base.logged = base.stamp;
    }

    /// Notes that an entry set log time to this.
    pub fn set(&self, to: LogTime) {
        self.observe(to, RT::Instant::now());
    }

    /// Whether no entry has ever had a stamp.
    pub fn is_new(&self) -> bool {
        self.base().stamp == 0
    }

    /// Notes that a follower took entries from a leader. `since`: their arrival, as the time for
    /// the follower's own disk tells nothing about the leader.
    pub fn followed(&self, leader: LeaderId, since: RT::Instant) {
        let mut base = self.base();
        if base.begun != Some(leader) {
            return;
        }
        base.attended = base.attended.max(Some(since));
        // If this node missed a gap as a leader, the next leader wrote it to the log.
        base.gap = Duration::ZERO;
    }

    /// Notes the last time when a quorum answered this leader. A silence is a gap: the leader keeps
    /// its term, but could not write for clients.
    pub fn answered_by_quorum(&self, leader: LeaderId, at: RT::Instant, silence: Duration) {
        let mut base = self.base();
        base.confirmed = base.confirmed.max(Some(at));
        let (attended, gap) = match &mut *base {
            Base { beginning: Some(beginning), .. } if beginning.leader == leader => {
                (&mut beginning.attended, &mut beginning.gap)
            }
            Base { begun, attended: Some(attended), gap, .. } if *begun == Some(leader) => {
                (attended, gap)
            }
            _ => return,
        };
        let silent = at.saturating_duration_since(*attended);
        if silent > silence {
            *gap += silent;
        }
        *attended = at.max(*attended);
    }

    /// Records that an append which arrived at `at` confirmed the leader's quorum.
    pub fn confirm_quorum(&self, at: RT::Instant) {
        let mut base = self.base();
        base.confirmed = base.confirmed.max(Some(at));
    }

    /// Whether a quorum was confirmed within `lease`.
    pub fn has_quorum_within(&self, lease: Duration) -> bool {
        let confirmed = self.base().confirmed;
        confirmed.is_some_and(|at| RT::Instant::now().saturating_duration_since(at) <= lease)
    }

    /// When this node last followed, or was, a leader with a quorum. None: not since it started.
    pub fn last_quorum(&self) -> Option<RT::Instant> {
        let base = self.base();
        base.attended.min(base.confirmed)
    }

    /// Converts a past instant to log time. Repeated calls with one instant return exactly the same value, because clients
    /// take any advance of it as a sign of progress.
    pub fn time_at(&self, instant: RT::Instant) -> LogTime {
        let mut base = self.base();
        if let Some((_, time)) = base.converted.filter(|(at, _)| *at == instant) {
            return time;
        }
        let offset = base.at.map_or(0, |at| {
            nanos(instant.saturating_duration_since(at))
                - nanos(at.saturating_duration_since(instant))
        });
        let time = millis(base.stamp + offset);
        base.converted = Some((instant, time));
        time
    }

    /// Whether a silence must be written to the log, or lasts now.
    pub fn has_gap(&self, silence: Duration) -> bool {
        !self.base().gap.is_zero() || self.since_attended().is_some_and(|since| since > silence)
    }

    /// The time since a leader was last known to be present. None: not since this program's start.
    pub fn since_attended(&self) -> Option<Duration> {
        self.base().attended.map(|at| RT::Instant::now().saturating_duration_since(at))
    }

    /// The stamp of the next entry. This advances log time, so only the entry's writer may call it.
    pub fn stamp(&self) -> LogTime {
        let now = RT::Instant::now();
        let wall = i128::from(self.wall_ms()) * NANOS_PER_MS;
        let mut base = self.base();
        base.stamp = match base.at {
            Some(at) => {
                let passed = nanos(now.saturating_duration_since(at));
                let slew = passed / SLEW_DIVISOR;
                let even = base.stamp + passed;
                even + (wall - even).clamp(-slew, slew)
            }
            // A new log begins at wall time. No clock measured the pause of an old one, so it
            // continues from its last stamp, and is set after a comparison of the wall clocks.
            None if base.stamp == 0 => wall,
            None => base.stamp,
        };
        base.at = Some(now);
        millis(base.stamp)
    }

    /// The present log time, as far as this node knows it. Changes nothing.
    pub fn reading(&self) -> LogTime {
        let base = self.base();
        let passed = base.at.map(|at| RT::Instant::now().saturating_duration_since(at));
        millis(base.stamp + passed.map_or(0, nanos))
    }

    /// The remaining time until this log time.
    pub fn until(&self, time: LogTime) -> Duration {
        let base = self.base();
        let passed = base.at.map(|at| RT::Instant::now().saturating_duration_since(at));
        let left = i128::from(time.0) * NANOS_PER_MS - base.stamp - passed.map_or(0, nanos);
        Duration::from_nanos(u64::try_from(left.max(0)).unwrap_or(u64::MAX))
    }

    /// The stamp of this leader's first entry of a term, or after a silence, and the length of the
    /// gap without a leader. The caller writes the entry now.
    pub fn begin_term(&self, leader: LeaderId) -> (LogTime, Millis) {
        let before = millis(self.base().logged);
        let since_attended = self.since_attended();
        let stamp = self.stamp();
        let mut base = self.base();
        let gap = match since_attended {
            Some(since) => Millis((base.gap + since).as_millis() as u64),
            None => stamp.since(before),
        };
        let attended = RT::Instant::now();
        base.beginning = Some(Beginning { leader, attended, gap: Duration::ZERO });
        (stamp, gap)
    }

    /// Notes that this entry is in the log. The time for its write is no gap, as the leader hears
    /// clients even if a disk is slow. Silences since the write are counted separately.
    pub fn term_begun(&self, leader: LeaderId) {
        let mut base = self.base();
        let Some(begun) = base.beginning.take_if(|beginning| beginning.leader == leader) else {
            return;
        };
        if base.begun.is_some_and(|known| known > leader) {
            return; // Somebody else leads by now.
        }
        base.begun = Some(leader);
        base.gap = begun.gap;
        base.attended = Some(begun.attended);
    }

    /// Notes that a leader's first entry, or a later one, is in the log. From now on the leader
    /// counts as present whenever this node hears it.
    pub fn term_known(&self, leader: LeaderId) {
        let mut base = self.base();
        if base.begun.is_none_or(|known| known < leader) {
            base.begun = Some(leader);
            base.gap = Duration::ZERO;
        }
    }

    /// The log time to set, if it is too far behind this wall time for slewing.
    pub fn correction(&self, wall_ms: u64) -> Option<LogTime> {
        let base = self.base();
        let passed = base.at.map(|at| RT::Instant::now().saturating_duration_since(at));
        let even = base.stamp + passed.map_or(0, nanos);
        let wall = i128::from(wall_ms) * NANOS_PER_MS;
        (wall - even > nanos(SET_BEYOND)).then(|| millis(wall))
    }
}

fn nanos(duration: Duration) -> i128 {
    // 10^38 ns are 5 × 10^21 years.
    duration.as_nanos() as i128
}

fn millis(nanos: i128) -> LogTime {
    LogTime(u64::try_from(nanos / NANOS_PER_MS).unwrap_or(0))
}

#[cfg(test)]
mod tests;

//! Log time: the clock that timestamps entries.
//!
//! A leader's timestamp is the log's last timestamp plus the monotonic time since it received that
//! entry, slewed towards its wall clock by at most 1 %. Time therefore advances smoothly across
//! leaders regardless of their wall clocks, and a clock jump affects it by no more than the slew.
//! If log time falls far behind, as after a whole-cluster outage, the leader sets it with a
//! separate entry, but only if its wall clock agrees with a quorum.
//!
//! After an outage, time resumes from the log's last timestamp rather than the leader's wall clock.
//! Nothing measured the outage, and a single clock cannot be trusted: one that is 42 minutes ahead
//! would expire everything that the cluster retains for minutes, and a retried enqueue would create
//! a duplicate contact.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use acd::time::{LogTime, Millis};
use openraft_rt::{AsyncRuntime, Instant};

use crate::environment::WallClock;
use crate::raft::LeaderId;

/// Limits how fast log time is slewed towards the wall clock: a timestamp is adjusted by at most
/// the elapsed time divided by this value.
const SLEW_DIVISOR: i128 = 100;
/// If the wall clock is further ahead than this, log time is stepped with an audited entry rather
/// than slewed.
const STEP_THRESHOLD: Duration = Duration::from_secs(2);
const NANOS_PER_MS: i128 = 1_000_000;

/// Converts this node's monotonic time to log time. Shared between clones.
pub struct LogClock<RT: AsyncRuntime> {
    shared: Arc<ClockInner<RT>>,
}

struct ClockInner<RT: AsyncRuntime> {
    wall_clock: Arc<dyn WallClock>,
    base: Mutex<ClockState<RT::Instant>>,
}

struct ClockState<I> {
    /// The latest known timestamp, in nanoseconds because slewing produces fractions of a
    /// millisecond.
    stamp: i128,
    /// The latest timestamp known to be in the log. A leader's own entries may fail to be written.
    logged: i128,
    /// The local instant that corresponds to the latest known timestamp, or `None` if the log entry
    /// with that timestamp predates this process.
    stamped_at: Option<I>,
    /// The latest leader whose first entry this node has.
    ///
    /// A newer leader's first entry may never be written. Until it is, the leaderless period before
    /// its term is unrecorded and that leader does not count as present.
    started_term: Option<LeaderId>,
    /// The in-flight log entry that starts a term or ends a quorum outage.
    pending_start: Option<PendingTermStart<I>>,
    /// When a leader was last available to clients: this follower received its entries, or a quorum
    /// responded to this leader.
    attended_at: Option<I>,
    /// When the leader was last known to have a quorum.
    confirmed_at: Option<I>,
    /// The latest argument of [`LogClock::time_at`], and its result.
    last_conversion: Option<(I, LogTime)>,
    /// Time without a quorum that this leader has not yet recorded in the log.
    gap: Duration,
    /// See [`LogClock::is_resuming`].
    is_resuming: bool,
    /// The latest wall-clock time that agreed with a quorum, in ms, and when it was read.
    agreed_wall: Option<(u64, I)>,
}

/// Tracks quorum responses since the submission of an entry that records a leaderless period. They
/// take effect once the entry is in the log; until then that period continues.
struct PendingTermStart<I> {
    leader: LeaderId,
    /// The time of the last quorum response, initially the time at which the term's first entry was
    /// submitted.
    attended_at: I,
    /// Time without a quorum since the term's first entry was submitted.
    gap: Duration,
}

impl<RT: AsyncRuntime> Clone for LogClock<RT> {
    fn clone(&self) -> Self {
        Self { shared: self.shared.clone() }
    }
}

impl<RT: AsyncRuntime> LogClock<RT> {
    /// Creates a clock that resumes from `last`, the log's last timestamp.
    pub fn new(wall_clock: Arc<dyn WallClock>, last: LogTime) -> Self {
        let stamp = i128::from(last.0) * NANOS_PER_MS;
        let base = ClockState {
            stamp,
            logged: stamp,
            stamped_at: None,
            started_term: None,
            pending_start: None,
            attended_at: None,
            confirmed_at: None,
            last_conversion: None,
            gap: Duration::ZERO,
            is_resuming: true,
            agreed_wall: None,
        };
        let base = Mutex::new(base);
        Self { shared: Arc::new(ClockInner { wall_clock, base }) }
    }

    fn lock_state(&self) -> MutexGuard<'_, ClockState<RT::Instant>> {
        // Poisoning is harmless: no code panics midway under this lock.
        self.shared.base.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the wall-clock time in milliseconds since the Unix epoch.
    pub fn wall_ms(&self) -> u64 {
        self.shared.wall_clock.now_ms()
    }

    /// Records that the log has held an entry with timestamp `stamp` since the local instant
    /// `since`.
    pub fn observe(&self, stamp: LogTime, since: RT::Instant) {
        let stamp = i128::from(stamp.0) * NANOS_PER_MS;
        let mut base = self.lock_state();
        base.logged = base.logged.max(stamp);
        if stamp > base.stamp || base.stamped_at.is_none() {
            base.stamp = base.stamp.max(stamp);
            base.stamped_at = Some(since);
        }
    }

    /// Advances the clock to the time of the node's initial state, if that is later than the last
    /// entry.
    pub fn advance_to(&self, time: LogTime) {
        let mut base = self.lock_state();
        base.stamp = base.stamp.max(i128::from(time.0) * NANOS_PER_MS);
        base.logged = base.stamp;
    }

    /// Records that an entry has set log time to `to`.
    pub fn set(&self, to: LogTime) {
        self.observe(to, RT::Instant::now());
    }

    /// Returns whether no entry has been timestamped yet.
    pub fn is_new(&self) -> bool {
        self.lock_state().stamp == 0
    }

    /// Records that this follower received entries from `leader`.
    ///
    /// `since` is their arrival time, because the follower's own disk latency says nothing about
    /// the leader.
    pub fn record_append(&self, leader: LeaderId, since: RT::Instant) {
        let mut base = self.lock_state();
        if base.started_term != Some(leader) {
            return;
        }
        base.attended_at = base.attended_at.max(Some(since));
        base.is_resuming = false;
        // Any gap that this node left unrecorded as leader has been recorded by its successor.
        base.gap = Duration::ZERO;
    }

    /// Records that a quorum last responded to this leader at `at`.
    ///
    /// An interval longer than `gap_threshold` counts as a quorum outage: the leader kept its term
    /// but could not serve writes.
    pub fn on_quorum_response(&self, leader: LeaderId, at: RT::Instant, gap_threshold: Duration) {
        let mut base = self.lock_state();
        base.confirmed_at = base.confirmed_at.max(Some(at));
        let (attended, gap) = match &mut *base {
            ClockState { pending_start: Some(beginning), .. } if beginning.leader == leader => {
                (&mut beginning.attended_at, &mut beginning.gap)
            }
            ClockState { started_term, attended_at: Some(attended), gap, .. }
                if *started_term == Some(leader) =>
            {
                (attended, gap)
            }
            _ => return,
        };
        let unattended = at.saturating_duration_since(*attended);
        if unattended > gap_threshold {
            *gap += unattended;
        }
        *attended = at.max(*attended);
    }

    /// Records that an append which arrived at `at` confirmed the leader's quorum.
    pub fn confirm_quorum(&self, at: RT::Instant) {
        let mut base = self.lock_state();
        base.confirmed_at = base.confirmed_at.max(Some(at));
    }

    /// Returns whether a quorum was confirmed within `lease`.
    pub fn has_quorum_within(&self, lease: Duration) -> bool {
        let confirmed = self.lock_state().confirmed_at;
        confirmed.is_some_and(|at| RT::Instant::now().saturating_duration_since(at) <= lease)
    }

    /// Returns when this node last followed, or was, a leader with a quorum, or `None` if it has
    /// not since startup.
    pub fn last_quorum(&self) -> Option<RT::Instant> {
        let base = self.lock_state();
        base.attended_at.min(base.confirmed_at)
    }

    /// Converts the instant of a quorum confirmation to log time.
    ///
    /// The result changes only for a later instant than all previous ones, because clients take any
    /// advance of it as a sign of progress.
    pub fn time_at(&self, instant: RT::Instant) -> LogTime {
        let mut base = self.lock_state();
        if let Some((_, time)) = base.last_conversion.filter(|(at, _)| instant <= *at) {
            return time;
        }
        let offset = base.stamped_at.map_or(0, |at| {
            nanos(instant.saturating_duration_since(at))
                - nanos(at.saturating_duration_since(instant))
        });
        let time = millis(base.stamp + offset);
        base.last_conversion = Some((instant, time));
        time
    }

    /// Returns whether a quorum outage is ongoing or has yet to be recorded in the log. An outage
    /// is a period longer than `gap_threshold` without a leader.
    pub fn has_gap(&self, gap_threshold: Duration) -> bool {
        !self.lock_state().gap.is_zero()
            || self.since_attended().is_some_and(|since| since > gap_threshold)
    }

    /// Returns the time since a leader was last known to be present, or `None` if none has been
    /// since startup.
    pub fn since_attended(&self) -> Option<Duration> {
        self.lock_state().attended_at.map(|at| RT::Instant::now().saturating_duration_since(at))
    }

    /// Returns the timestamp for the next entry. This advances log time, so only the entry's writer
    /// may call it.
    pub fn next_timestamp(&self) -> LogTime {
        let now = RT::Instant::now();
        let wall = i128::from(self.wall_ms()) * NANOS_PER_MS;
        let mut base = self.lock_state();
        base.stamp = match base.stamped_at {
            Some(at) => {
                let passed = nanos(now.saturating_duration_since(at));
                let slew = passed / SLEW_DIVISOR;
                let even = base.stamp + passed;
                even + (wall - even).clamp(-slew, slew)
            }
            // A new log starts at wall-clock time. An existing log resumes from its last timestamp,
            // since nothing measured the downtime, and is corrected once wall clocks have been
            // compared.
            None if base.stamp == 0 => wall,
            None => base.stamp,
        };
        base.stamped_at = Some(now);
        millis(base.stamp)
    }

    /// Returns this node's estimate of the current log time, without advancing it.
    pub fn estimate(&self) -> LogTime {
        let base = self.lock_state();
        let passed = base.stamped_at.map(|at| RT::Instant::now().saturating_duration_since(at));
        millis(base.stamp + passed.map_or(0, nanos))
    }

    /// Returns the time remaining until the given log time.
    pub fn time_until(&self, time: LogTime) -> Duration {
        let base = self.lock_state();
        let passed = base.stamped_at.map(|at| RT::Instant::now().saturating_duration_since(at));
        let left = i128::from(time.0) * NANOS_PER_MS - base.stamp - passed.map_or(0, nanos);
        Duration::from_nanos(u64::try_from(left.max(0)).unwrap_or(u64::MAX))
    }

    /// Returns the timestamp for this leader's first entry of a term or after a quorum outage, and
    /// the length of the preceding leaderless period. The caller must write the entry immediately.
    pub fn begin_term(&self, leader: LeaderId) -> (LogTime, Millis) {
        let before = millis(self.lock_state().logged);
        let since_attended = self.since_attended();
        let stamp = self.next_timestamp();
        let mut base = self.lock_state();
        let gap = match since_attended {
            Some(since) => Millis((base.gap + since).as_millis() as u64),
            None => stamp.since(before),
        };
        let attended_at = RT::Instant::now();
        base.pending_start = Some(PendingTermStart { leader, attended_at, gap: Duration::ZERO });
        (stamp, gap)
    }

    /// Records that the entry from `begin_term` is in the log.
    ///
    /// The write itself does not count as an outage, since the leader remains available even with a
    /// slow disk. Quorum outages during the write are counted separately.
    pub fn on_term_begun(&self, leader: LeaderId) {
        let mut base = self.lock_state();
        let Some(pending) = base.pending_start.take_if(|beginning| beginning.leader == leader)
        else {
            return;
        };
        if base.started_term.is_some_and(|started| started > leader) {
            return; // A newer leader has taken over.
        }
        base.started_term = Some(leader);
        base.gap = pending.gap;
        base.attended_at = Some(pending.attended_at);
    }

    /// Records that the log has an entry from `leader`. From then on, that leader counts as present
    /// whenever this node receives messages from it.
    pub fn on_leader_entry(&self, leader: LeaderId) {
        let mut base = self.lock_state();
        if base.started_term.is_none_or(|started| started < leader) {
            base.started_term = Some(leader);
            base.gap = Duration::ZERO;
        }
    }

    /// Returns whether this node has neither followed a leader nor accepted commands since startup.
    /// Its log time may then be as old as an outage or a backup.
    pub fn is_resuming(&self) -> bool {
        self.lock_state().is_resuming
    }

    /// Records that this leader is about to accept commands.
    pub fn finish_resuming(&self) {
        self.lock_state().is_resuming = false;
    }

    /// Records that the current wall-clock time, `wall_ms`, agrees with a quorum.
    pub fn record_agreed_wall(&self, wall_ms: u64) {
        self.lock_state().agreed_wall = Some((wall_ms, RT::Instant::now()));
    }

    /// Extrapolates the last agreed wall-clock time monotonically, so that a later jump has no effect.
    pub fn agreed_wall_ms(&self) -> Option<u64> {
        let (wall_ms, at) = self.lock_state().agreed_wall?;
        Some(wall_ms + RT::Instant::now().saturating_duration_since(at).as_millis() as u64)
    }

    /// Returns the time to which log time must be stepped, or `None` if it is not too far behind
    /// `wall_ms` to be slewed.
    pub fn correction(&self, wall_ms: u64) -> Option<LogTime> {
        let base = self.lock_state();
        let passed = base.stamped_at.map(|at| RT::Instant::now().saturating_duration_since(at));
        let even = base.stamp + passed.map_or(0, nanos);
        let wall = i128::from(wall_ms) * NANOS_PER_MS;
        (wall - even > nanos(STEP_THRESHOLD)).then(|| millis(wall))
    }
}

fn nanos(duration: Duration) -> i128 {
    // The cast cannot overflow: 10^38 ns are 5 × 10^21 years.
    duration.as_nanos() as i128
}

fn millis(nanos: i128) -> LogTime {
    LogTime(u64::try_from(nanos / NANOS_PER_MS).unwrap_or(0))
}

#[cfg(test)]
mod tests;

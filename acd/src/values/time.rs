//! Log time. The timestamp in each log entry is the state machine's only clock, and it is
//! monotonic.
//!
//! Two clocks derive from it:
//!
//! - `LogTime` is the leader's wall time as written to the log. It measures waiting time, steps,
//!   cool-downs, closures and schedules.
//! - `AttendedTime` is log time minus the *gaps* in which no leader was reachable. It measures
//!   deadlines for agents and ingresses (answer an offer, bridge a call, reconnect), so that half a
//!   minute without a leader does not use up an agent's time to answer.
//!
//! A gap updates the single value [`Clocks::gaps`] instead of every pending deadline.

/// A duration in milliseconds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Millis(pub u64);

impl Millis {
    /// A duration of zero.
    pub const ZERO: Self = Self(0);

    /// Creates a duration of `n` seconds.
    pub const fn seconds(n: u64) -> Self {
        Self(n * 1_000)
    }

    /// Creates a duration of `n` minutes.
    pub const fn minutes(n: u64) -> Self {
        Self(n * 60_000)
    }

    /// Creates a duration of `n` hours.
    pub const fn hours(n: u64) -> Self {
        Self(n * 3_600_000)
    }

    /// Creates a duration of `n` days of 24 hours.
    pub const fn days(n: u64) -> Self {
        Self::hours(n * 24)
    }
}

macro_rules! instant {
    ($(#[$doc:meta])* $name:ident) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub struct $name(pub u64);

        impl $name {
            /// Adds `duration`, saturating on overflow.
            pub fn plus(self, duration: Millis) -> Self {
                Self(self.0.saturating_add(duration.0))
            }

            /// Returns the time elapsed since `earlier`, saturating at zero.
            pub fn since(self, earlier: Self) -> Millis {
                Millis(self.0.saturating_sub(earlier.0))
            }
        }

        impl core::fmt::Display for $name {
            fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
                self.0.fmt(f)
            }
        }
    };
}

instant!(
    /// The replicated log's clock: milliseconds since 1970-01-01T00:00:00Z, as stamped on log
    /// entries by the Raft leader.
    LogTime
);
instant!(
    /// A clock that pauses while the cluster has no quorum: log time minus all such periods so far,
    /// in milliseconds.
    AttendedTime
);

/// The state machine's two clocks at one point in the log: log time, and attended time, which
/// excludes periods without a quorum.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Clocks {
    /// Log time of the entry that is being applied.
    pub now: LogTime,
    /// Total duration of all periods without a quorum so far.
    pub gaps: Millis,
}

impl Clocks {
    /// Returns the attended time: log time minus all periods without a quorum. It is monotonic,
    /// because such a period is only added when `now` advances by at least as much.
    pub fn attended(&self) -> AttendedTime {
        AttendedTime(self.now.0.saturating_sub(self.gaps.0))
    }
}

//! Metrics for commands and their outcomes.

use std::fmt;
use std::time::Duration;

use super::answer::Answer;
use crate::metric_types::{Counter, Histogram};
use crate::stopwatch::Stopwatch;

/// Histogram buckets for commands per log entry: powers of two up to the default limit, plus one
/// larger bucket.
const BATCH_SIZES: [u64; 12] = [1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1_024, 4_096];

/// Histogram buckets for command latency in µs, from half a millisecond on loopback to the command
/// deadline.
const LATENCIES_US: [u64; 14] = [
    500, 1_000, 2_000, 5_000, 10_000, 20_000, 50_000, 100_000, 200_000, 500_000, 1_000_000,
    2_000_000, 5_000_000, 10_000_000,
];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Origin {
    /// The command was sent by a client of this node, or by the node's own API.
    Client,
    /// The command was forwarded by another node, whose own metrics count it as `Client`.
    Peer,
    /// The command was issued by the leader itself.
    Node,
}

impl Origin {
    pub const ALL: [Self; 3] = [Self::Client, Self::Peer, Self::Node];

    pub const fn label(self) -> &'static str {
        match self {
            Self::Client => "client",
            Self::Peer => "peer",
            Self::Node => "node",
        }
    }
}

/// The metric labels of command outcomes, in counter order.
pub const OUTCOMES: [&str; 4] = ["committed", "refused", "unavailable", "unknown"];

fn outcome(answer: &Answer) -> usize {
    match answer {
        Answer::Committed { .. } => 0,
        Answer::Rejected { .. } => 1,
        Answer::Unavailable { .. } => 2,
        Answer::Unknown { .. } => 3,
    }
}

/// A node's command metrics since startup.
pub struct SubmitStats {
    now: Stopwatch,
    answers: [[Counter; OUTCOMES.len()]; Origin::ALL.len()],
    /// Number of commands per entry proposed by this node.
    pub batches: Histogram<{ BATCH_SIZES.len() }>,
    /// Latency of committed client commands from arrival to response, in µs.
    pub latencies_us: Histogram<{ LATENCIES_US.len() }>,
}

impl fmt::Debug for SubmitStats {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("SubmitTally").field("answers", &self.answers).finish_non_exhaustive()
    }
}

impl SubmitStats {
    /// Creates zeroed metrics. `now` is the clock for latencies.
    pub fn new(now: Stopwatch) -> Self {
        Self {
            now,
            answers: Default::default(),
            batches: Histogram::new(BATCH_SIZES),
            latencies_us: Histogram::new(LATENCIES_US),
        }
    }

    pub(super) fn now(&self) -> Duration {
        (self.now)()
    }

    /// Counts a command's outcome and latency.
    pub(super) fn record(&self, origin: Origin, latency: Duration, response: &Answer) {
        self.answers[origin as usize][outcome(response)].increment();
        if origin == Origin::Client && matches!(response, Answer::Committed { .. }) {
            self.latencies_us.observe(u64::try_from(latency.as_micros()).unwrap_or(u64::MAX));
        }
    }

    /// Returns the number of commands from `origin` for each of [`OUTCOMES`].
    pub fn outcome_counts(&self, origin: Origin) -> [(&'static str, u64); OUTCOMES.len()] {
        let counters = &self.answers[origin as usize];
        std::array::from_fn(|outcome| (OUTCOMES[outcome], counters[outcome].get()))
    }
}

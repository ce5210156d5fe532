//! Rate-limits openraft's warnings.
//!
//! openraft logs every failed heartbeat and append, up to 35 lines a second while a member is down.
//! The node reports an unreachable peer itself, with its address and the cause, so the repeats add
//! nothing.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use tracing::{Event, Level, Subscriber};
use tracing_subscriber::Layer;
use tracing_subscriber::filter::Targets;
use tracing_subscriber::layer::Context;

const TARGET: &str = "openraft";
/// Minimum interval between two messages from the same openraft log statement.
const INTERVAL: Duration = Duration::from_secs(60);

/// A layer that passes each of openraft's warning and error statements at most once per
/// [`INTERVAL`].
pub(super) struct RaftLogThrottle {
    /// Whether throttling is on. It is off if the log filter selects openraft's `info` events,
    /// since the operator then wants the details.
    is_active: bool,
    /// When each log statement was last let through, keyed by its name, which includes the file and
    /// line.
    last_logged: Mutex<BTreeMap<&'static str, Instant>>,
}

impl RaftLogThrottle {
    pub(super) fn new(filter: &Targets) -> Self {
        Self {
            is_active: !filter.would_enable(TARGET, &Level::INFO),
            last_logged: Mutex::default(),
        }
    }

    fn admit(&self, statement: &'static str, now: Instant) -> bool {
        let mut passed = self.last_logged.lock().unwrap_or_else(PoisonError::into_inner);
        let is_due = passed.get(statement).is_none_or(|last| now.duration_since(*last) >= INTERVAL);
        if is_due {
            passed.insert(statement, now);
        }
        is_due
    }
}

impl<S: Subscriber> Layer<S> for RaftLogThrottle {
    fn event_enabled(&self, event: &Event<'_>, _: Context<'_, S>) -> bool {
        let metadata = event.metadata();
        let is_throttled = self.is_active
            && *metadata.level() <= Level::WARN
            && metadata.target().starts_with(TARGET);
        !is_throttled || self.admit(metadata.name(), Instant::now())
    }
}

#[cfg(test)]
mod tests {
    use std::io::Read;

    use tracing_subscriber::layer::SubscriberExt;

    use super::*;

    /// Logs three rounds of warnings under `filter`, and returns how many lines each of the three
    /// log statements produced.
    fn count_lines(filter: &str) -> [usize; 3] {
        let filter: Targets = filter.parse().unwrap();
        let (mut reader, writer) = std::io::pipe().unwrap();
        let output = tracing_subscriber::fmt::layer().with_writer(Mutex::new(writer));
        let throttle = RaftLogThrottle::new(&filter);
        let log = tracing_subscriber::registry().with(filter).with(throttle).with(output);
        tracing::subscriber::with_default(log, || {
            for _ in 0..3 {
                tracing::warn!(target: "openraft::core", "heartbeat");
                tracing::warn!(target: "openraft::replication", "append");
                tracing::warn!(target: "node::peers", "probe");
                tracing::error!(target: "node::peers", "end");
            }
        });
        let mut text = String::new();
        while text.matches("end\n").count() < 3 {
            let mut buffer = [0; 4_096];
            let length = reader.read(&mut buffer).unwrap();
            assert_ne!(length, 0, "{text}");
            text.push_str(&String::from_utf8_lossy(&buffer[..length]));
        }
        ["heartbeat", "append", "probe"].map(|message| text.matches(message).count())
    }

    #[test]
    fn repeated_raft_warnings_are_logged_once() {
        assert_eq!(count_lines("info,openraft=warn"), [1, 1, 3]);
        assert_eq!(count_lines("info,openraft=info"), [3, 3, 3]);
    }

    #[test]
    fn warning_passes_again_after_the_interval() {
        let (throttle, start) = (RaftLogThrottle::new(&Targets::new()), Instant::now());
        let passes = [0, 59, 60, 61].map(|s| throttle.admit("a", start + Duration::from_secs(s)));
        assert_eq!(passes, [true, false, true, false]);
    }
}

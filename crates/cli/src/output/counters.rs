//! Agent counts by state, and interval statistics.

use std::ops::Deref;

use acd::metrics::{AgentCounters as AgentSums, QueueCounters as QueueSums};
use client::counters::{self, AgentCounters, OutgoingCounters, QueueCounters};
use i18n::tr;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use serde::Serialize;

/// Agent counts by state, for JSON and table output.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(transparent)]
pub struct AgentCounts(pub counters::AgentCounts);

impl Deref for AgentCounts {
    type Target = counters::AgentCounts;

    fn deref(&self) -> &Self::Target {
        &self.0
    }
}

impl AgentCounts {
    /// Converts from the API type. `None` yields all zeros.
    pub fn of(stored: Option<api::AgentCounts>) -> Self {
        Self(counters::AgentCounts::of(stored))
    }

    /// Formats the counts, as in `2 free, 5 busy, 1 not ready, 12 offline`.
    pub fn describe(&self) -> String {
        let counters::AgentCounts { free, busy, not_ready, unreachable, offline, out_of_service } =
            self.0;
        let summary = tr!("agent-state-counts", free, busy, not_ready, unreachable, offline);
        match out_of_service {
            0 => summary,
            count => tr!("agent-state-counts-out-of-service", words = summary, count),
        }
    }
}

/// Busy agents by activity, each counted once.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct BusyCounts {
    /// The number of agents in a call or chat, or with a customer on hold.
    pub talking: u32,
    /// The number of agents with a pending offer, or being connected.
    pub ringing: u32,
    pub wrapping_up: u32,
}

impl BusyCounts {
    pub fn of(stored: api::BusyCounts) -> Self {
        let api::BusyCounts { talking, ringing, wrapping_up } = stored;
        Self { talking, ringing, wrapping_up }
    }
}

/// Interval and daily statistics of a queue or site.
#[derive(Clone, Debug, Serialize)]
pub struct QueueMetrics {
    interval_start_ms: u64,
    day_start_ms: u64,
    interval: QueueCounters,
    previous: QueueCounters,
    today: QueueCounters,
    /// `None` if the node runs an earlier release.
    #[serde(skip_serializing_if = "Option::is_none")]
    rolling: Option<RollingCounters>,
}

/// Counters over the rolling window, normally the last 15 minutes.
#[derive(Clone, Debug, Serialize)]
struct RollingCounters {
    window_ms: u64,
    #[serde(flatten)]
    counters: QueueCounters,
}

impl QueueMetrics {
    /// Converts from the stored type. `None` yields all zeros.
    pub fn of(stored: Option<stored::QueueMetrics>) -> Self {
        let stored::QueueMetrics { interval_start_ms, day_start_ms, interval, previous, today } =
            stored.unwrap_or_default();
        Self {
            interval_start_ms,
            day_start_ms,
            interval: QueueCounters::of(interval),
            previous: QueueCounters::of(previous),
            today: QueueCounters::of(today),
            rolling: None,
        }
    }

    /// Adds the counters of the rolling window.
    #[must_use]
    pub fn with_rolling(self, rolling: Option<api::RollingCounters>) -> Self {
        let rolling = rolling.map(|rolling| RollingCounters {
            window_ms: rolling.window_ms,
            counters: QueueCounters::of(rolling.counters),
        });
        Self { rolling, ..self }
    }

    /// Returns the counters for the reporting day.
    pub fn today(&self) -> &QueueSums {
        self.today.sums()
    }

    /// Returns the counters of the rolling 15-minute window, or the closest whole intervals if the
    /// node runs an earlier release.
    pub fn current(&self) -> QueueSums {
        match &self.rolling {
            Some(rolling) => *rolling.counters.sums(),
            None => QueueSums::lately(self.interval(), self.previous()),
        }
    }

    /// Returns the counters for the current interval.
    pub fn interval(&self) -> &QueueSums {
        self.interval.sums()
    }

    /// Returns the counters for the previous interval.
    pub fn previous(&self) -> &QueueSums {
        self.previous.sums()
    }
}

/// Interval and daily statistics of an agent.
#[derive(Clone, Debug, Serialize)]
pub struct AgentMetrics {
    interval_start_ms: u64,
    day_start_ms: u64,
    interval: AgentCounters,
    previous: AgentCounters,
    today: AgentCounters,
}

impl AgentMetrics {
    pub fn of(stored: stored::AgentMetrics) -> Self {
        let stored::AgentMetrics { interval_start_ms, day_start_ms, interval, previous, today } =
            stored;
        Self {
            interval_start_ms,
            day_start_ms,
            interval: AgentCounters::of(interval),
            previous: AgentCounters::of(previous),
            today: AgentCounters::of(today),
        }
    }

    /// Returns the counters for the reporting day.
    pub fn today(&self) -> &AgentSums {
        self.today.sums()
    }
}

/// Interval and daily statistics of outbound calls.
#[derive(Clone, Debug, Serialize)]
pub struct OutgoingMetrics {
    interval_start_ms: u64,
    day_start_ms: u64,
    interval: OutgoingCounters,
    previous: OutgoingCounters,
    pub today: OutgoingCounters,
}

impl OutgoingMetrics {
    pub fn of(stored: stored::OutgoingMetrics) -> Self {
        let stored::OutgoingMetrics { interval_start_ms, day_start_ms, interval, previous, today } =
            stored;
        Self {
            interval_start_ms,
            day_start_ms,
            interval: OutgoingCounters::of(interval),
            previous: OutgoingCounters::of(previous),
            today: OutgoingCounters::of(today),
        }
    }

    /// Formats today's outbound call counts, as in `12, of them 9 reached`.
    pub fn describe(&self) -> String {
        let OutgoingCounters { calls, reached, .. } = self.today;
        tr!("outbound-call-counts", calls, reached)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ratios_derive_from_counters_without_dividing_by_zero() {
        let today = stored::QueueCounters {
            offered: 8,
            answered: 6,
            answered_in_target: 5,
            abandoned: 2,
            abandoned_in_target: 1,
            short_abandons: 1,
            wait_ms: 60_001,
            wait_histogram: vec![5, 0, 1],
            ..stored::QueueCounters::default()
        };
        let metrics = QueueMetrics::of(Some(stored::QueueMetrics {
            today: Some(today),
            ..stored::QueueMetrics::default()
        }));
        let json = serde_json::to_value(&metrics).expect("JSON");
        let level = &json["today"]["service_level"];
        assert_eq!((&level["negative"], &level["ignore"]), (&0.625.into(), &0.7143.into()));
        assert_eq!(json["today"]["asa_ms"], 10_000);
        assert_eq!(json["today"]["abandon_rate"], 0.125);
        assert_eq!(json["today"]["wait_histogram"][2], 1);
        assert_eq!(json["interval"]["service_level"]["negative"], serde_json::Value::Null);
        assert_eq!(json["interval"]["asa_ms"], serde_json::Value::Null);
    }

    #[test]
    fn current_counters_prefer_the_rolling_window() {
        let counters = |offered| Some(stored::QueueCounters { offered, ..Default::default() });
        let stored = stored::QueueMetrics { interval: counters(30), ..Default::default() };
        let metrics = QueueMetrics::of(Some(stored));
        assert_eq!(metrics.current().offered, 30);
        let rolling = api::RollingCounters {
            window_ms: 900_000,
            counters: counters(45),
            ..Default::default()
        };
        let metrics = metrics.with_rolling(Some(rolling));
        assert_eq!(metrics.current().offered, 45);
        let json = &serde_json::to_value(&metrics).expect("JSON")["rolling"];
        assert_eq!((&json["window_ms"], &json["offered"]), (&900_000.into(), &45.into()));
    }

    #[test]
    fn occupancy_is_handling_over_handling_plus_available() {
        let today = stored::AgentCounters {
            handling_ms: 3_000,
            available_ms: 1_000,
            ..stored::AgentCounters::default()
        };
        let metrics = AgentMetrics::of(stored::AgentMetrics {
            today: Some(today),
            ..stored::AgentMetrics::default()
        });
        let json = serde_json::to_value(&metrics).expect("JSON");
        assert_eq!(json["today"]["occupancy"], 0.75);
        assert_eq!(json["previous"]["occupancy"], serde_json::Value::Null);
    }
}

//! Agents by state, and counters over time.

use std::ops::Deref;

use acd::metrics::{AgentCounters as AgentSums, QueueCounters as QueueSums};
use client::counters::{self, AgentCounters, OutgoingCounters, QueueCounters};
use language::tr;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use serde::Serialize;

/// Agents by state, for programs and for people.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(transparent)]
pub(crate) struct AgentCounts(pub counters::AgentCounts);

impl Deref for AgentCounts {
    type Target = counters::AgentCounts;

    fn deref(&self) -> &Self::Target {
        &self.0
    }
}

impl AgentCounts {
    /// None: all counts are 0.
    pub(crate) fn of(stored: Option<api::AgentCounts>) -> Self {
        Self(counters::AgentCounts::of(stored))
    }

    /// In words: `2 free, 5 busy, 1 not ready, 12 offline`.
    pub(crate) fn words(&self) -> String {
        let counters::AgentCounts { free, busy, not_ready, unreachable, offline, out_of_service } =
            self.0;
        let words = tr!(
            "{free} free, {busy} busy, {not_ready} not ready, {unreachable} unreachable, \
             {offline} offline",
            free,
            busy,
            not_ready,
            unreachable,
            offline
        );
        match out_of_service {
            0 => words,
            count => tr!("{words}, {count} out of service", words, count),
        }
    }
}

/// Busy agents by what they do, each counted once.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub(crate) struct BusyCounts {
    /// In conversation, in writing, or with a customer on hold.
    pub talking: u32,
    /// Before an offer, or being connected.
    pub ringing: u32,
    pub wrapping_up: u32,
}

impl BusyCounts {
    pub(crate) fn of(stored: api::BusyCounts) -> Self {
        let api::BusyCounts { talking, ringing, wrapping_up } = stored;
        Self { talking, ringing, wrapping_up }
    }
}

/// Counters of a queue or a site over time.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct QueueMetrics {
    interval_start_ms: u64,
    day_start_ms: u64,
    interval: QueueCounters,
    previous: QueueCounters,
    today: QueueCounters,
}

impl QueueMetrics {
    /// None: all counts are 0.
    pub(crate) fn of(stored: Option<stored::QueueMetrics>) -> Self {
        let stored::QueueMetrics { interval_start_ms, day_start_ms, interval, previous, today } =
            stored.unwrap_or_default();
        Self {
            interval_start_ms,
            day_start_ms,
            interval: QueueCounters::of(interval),
            previous: QueueCounters::of(previous),
            today: QueueCounters::of(today),
        }
    }

    /// Counters of the reporting day.
    pub(crate) fn today(&self) -> &QueueSums {
        self.today.sums()
    }

    /// Counters by which it is judged now.
    pub(crate) fn now(&self) -> QueueSums {
        QueueSums::lately(self.interval(), self.previous())
    }

    /// Counters of the running interval.
    pub(crate) fn interval(&self) -> &QueueSums {
        self.interval.sums()
    }

    /// Counters of the interval before it.
    pub(crate) fn previous(&self) -> &QueueSums {
        self.previous.sums()
    }
}

/// Counters of an agent over time.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct AgentMetrics {
    interval_start_ms: u64,
    day_start_ms: u64,
    interval: AgentCounters,
    previous: AgentCounters,
    today: AgentCounters,
}

impl AgentMetrics {
    pub(crate) fn of(stored: stored::AgentMetrics) -> Self {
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

    /// Counters of the reporting day.
    pub(crate) fn today(&self) -> &AgentSums {
        self.today.sums()
    }
}

/// Counters of the calls that agents made to customers, over time.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct OutgoingMetrics {
    interval_start_ms: u64,
    day_start_ms: u64,
    interval: OutgoingCounters,
    previous: OutgoingCounters,
    pub today: OutgoingCounters,
}

impl OutgoingMetrics {
    pub(crate) fn of(stored: stored::OutgoingMetrics) -> Self {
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

    /// In words: `12, of them 9 reached`.
    pub(crate) fn words(&self) -> String {
        let OutgoingCounters { calls, reached, .. } = self.today;
        tr!("{calls}, of them {reached} reached", calls, reached)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ratios_are_made_of_the_counters_and_nothing_divides_by_zero() {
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
    fn occupancy_is_handling_of_handling_and_available() {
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

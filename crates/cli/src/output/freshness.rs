//! The freshness information shown with every response.

use std::time::{SystemTime, UNIX_EPOCH};

use client::CURRENT_MS_MAX;
use i18n::{localise_received, localise_static, tr};
use proto::api::v1 as api;
use serde::Serialize;

use super::{decimal_mark, duration, time, zone};
use crate::failure::{ErrorCode, Failure};
use crate::text::sanitise;

/// Skew between log time and the local clock above which it is reported.
const CLOCK_SKEW_MS_MIN: u64 = 5_000;

/// The age of a response and the state of the responding node.
#[derive(Clone, Debug, Serialize)]
pub struct Freshness {
    /// The cluster's name.
    pub cluster: String,
    /// The responding node.
    pub node: u64,
    pub site: String,
    /// The node's role: `leader`, `follower`, `learner`, or `leaderless` for a leader that has lost
    /// its quorum.
    pub part: &'static str,
    /// The Raft term.
    pub term: u64,
    /// The leader. Null if the node knows of none or cannot currently confirm one.
    pub leader: Option<u64>,
    /// The last leader known to the node.
    #[serde(skip)]
    pub led: Option<u64>,
    /// The last applied log index.
    pub applied: u64,
    /// Number of committed entries not yet applied.
    pub lag: u64,
    /// Time since the node last confirmed that the leader has a quorum. Null if it has not since
    /// starting.
    pub age_ms: Option<u64>,
    /// The log time of the response.
    pub now_ms: u64,
    /// Local wall-clock time at which the response was read.
    #[serde(skip)]
    pub read_ms: u64,
    /// Why the node has halted. Null if it is running.
    pub halted: Option<String>,
    /// Whether the response comes from an island and so covers only `site`.
    pub island: bool,
}

impl Freshness {
    /// Extracts the freshness of a response, and records the centre's time zone for this thread's
    /// output.
    ///
    /// A response without freshness is rejected, because it could be arbitrarily stale.
    pub fn of(stored: Option<api::Freshness>) -> Result<Self, Failure> {
        let Some(stored) = stored else {
            return Err(missing_field_failure(tr!("response-lacks-freshness")));
        };
        zone::set_centre_zone(&stored.time_zone);
        let is_current = stored.age_ms.is_some_and(|age| age <= CURRENT_MS_MAX);
        let decides = is_current && stored.leader.is_some() && stored.halted.is_none();
        let part = match stored.part() {
            api::Part::Leader if !decides => "leaderless",
            api::Part::Leader => "leader",
            api::Part::Follower => "follower",
            api::Part::Learner => "learner",
            api::Part::Unspecified => "unknown",
        };
        let api::Freshness {
            cluster,
            node,
            site,
            term,
            leader: led,
            applied,
            lag,
            age_ms,
            now_ms,
            halted,
            island,
            ..
        } = stored;
        let leader = led.filter(|_| decides);
        let wall = SystemTime::now().duration_since(UNIX_EPOCH);
        // Skip the comparison if the clock is before 1970.
        let read_ms = wall.map_or(now_ms, |wall| wall.as_millis() as u64);
        Ok(Self {
            cluster,
            node,
            site,
            part,
            term,
            leader,
            led,
            applied,
            lag,
            age_ms,
            now_ms,
            read_ms,
            halted,
            island,
        })
    }

    /// Returns the last index known to be committed.
    pub(crate) fn committed(&self) -> u64 {
        self.applied.saturating_add(self.lag)
    }

    /// Returns whether the node has recently confirmed a leader with a quorum. Only then is its
    /// state current.
    pub fn has_recent_leader(&self) -> bool {
        self.leader.is_some() && self.age_ms.is_some_and(|age| age <= CURRENT_MS_MAX)
    }

    /// Returns how far the present is ahead of the response's log time, which stops advancing while
    /// the node has no quorum.
    pub fn frozen_ms(&self) -> u64 {
        self.age_ms.filter(|age| *age > CURRENT_MS_MAX).unwrap_or(0)
    }

    /// Returns the table footer, preceded by a warning if the node has halted or has no leader.
    pub(crate) fn footer(&self) -> String {
        let Self { node, lag, now_ms, read_ms, .. } = self;
        let site = sanitise(&self.site);
        let age = match self.age_ms {
            Some(ms) if ms < 10_000 => {
                let seconds = format!("{}{}{}", ms / 1_000, decimal_mark(), ms % 1_000 / 100);
                tr!("freshness-as-of-seconds", seconds)
            }
            Some(ms) => tr!("freshness-as-of-duration", duration = duration(ms)),
            None => tr!("freshness-age-unknown").into(),
        };
        let part = localise_static(self.part);
        let mut line = tr!("freshness-line", age, lag, part, node, site);
        if now_ms.abs_diff(*read_ms) > CLOCK_SKEW_MS_MIN {
            let (time, by) = (time(*now_ms), duration(now_ms.abs_diff(*read_ms)));
            line += ", ";
            line += &match now_ms < read_ms {
                true => tr!("freshness-log-time-behind", time, by),
                false => tr!("freshness-log-time-ahead", time, by),
            };
        }
        line.push('\n');
        let warning = match (self.led, self.age_ms) {
            (None, _) => Some(tr!("freshness-no-leader", node)),
            (Some(_), Some(ms)) if ms <= CURRENT_MS_MAX => None,
            // The leader must reach a quorum, and other nodes must reach the leader.
            (Some(leader), _) if leader == *node => Some(tr!("freshness-leader-lost-quorum", node)),
            (Some(leader), _) => Some(tr!("freshness-quorum-unconfirmed", node, leader)),
        };
        if let Some(warning) = warning {
            line = format!("{}\n{line}", tr!("freshness-may-be-stale", warning));
        }
        if self.island {
            let island = tr!("freshness-island", site);
            line = format!("{island}\n{line}");
        }
        if let Some(why) = &self.halted {
            let why = sanitise(why);
            let halted = tr!("freshness-halted", node, site, why = localise_received(&why));
            line = format!("{halted}\n{line}");
        }
        line
    }
}

/// Returns a warning if the node's contact or agent state records are `incomplete`.
pub(crate) fn incomplete_warning(incomplete: bool) -> Option<&'static str> {
    incomplete.then(|| tr!("freshness-records-incomplete"))
}

/// Returns the failure for a response that lacks a required field.
pub fn missing_field_failure(field: &str) -> Failure {
    Failure::new(
        ErrorCode::NodeFailed,
        tr!("response-invalid"),
        tr!("response-invalid-cause", what = field),
        tr!("response-invalid-remedy"),
    )
}

#[cfg(test)]
mod tests {
    use i18n::Language;

    use super::*;

    fn fresh() -> api::Freshness {
        api::Freshness {
            cluster: "Three cities".into(),
            node: 1,
            site: "kyiv".into(),
            part: api::Part::Follower.into(),
            term: 7,
            leader: Some(2),
            applied: 100,
            lag: 14,
            age_ms: Some(234),
            now_ms: 1_801_476_000_000,
            ..api::Freshness::default()
        }
    }

    fn footer(stored: api::Freshness, read_ms: u64) -> String {
        let read = Freshness::of(Some(stored)).expect("complete");
        Freshness { read_ms, ..read }.footer()
    }

    #[test]
    fn footer_shows_age_and_source_node() {
        let now = fresh().now_ms;
        assert_eq!(footer(fresh(), now), "as of 0.2 s ago, lag 14, follower node 1 (kyiv)\n");
        assert_eq!(
            Language::Ukrainian.scope(|| footer(fresh(), now)),
            "давність 0,2 с, відставання 14, вузол 1 (kyiv), ведений\n"
        );
        let old = api::Freshness { age_ms: Some(125_000), ..fresh() };
        assert_eq!(
            footer(old, now),
            "STALE: node 1 cannot confirm that leader 2 has a quorum; this data may be out of date\n\
             as of 2m 05s ago, lag 14, follower node 1 (kyiv)\n"
        );
        let isolated = api::Freshness {
            age_ms: Some(8_000),
            leader: Some(1),
            part: api::Part::Leader.into(),
            ..fresh()
        };
        let freshness = Freshness::of(Some(isolated.clone())).expect("complete");
        assert_eq!(
            (freshness.leader, freshness.part),
            (None, "leaderless"),
            "the node still records itself as leader"
        );
        assert_eq!(
            footer(isolated, now),
            "STALE: node 1 was the leader but has lost its quorum; this data may be out of date\n\
             as of 8.0 s ago, lag 14, leaderless node 1 (kyiv)\n"
        );
        let never = api::Freshness { age_ms: None, leader: Some(1), ..fresh() };
        assert!(
            footer(never.clone(), now).contains("\ndata age unknown, "),
            "{}",
            footer(never, now)
        );
        assert!(Freshness::of(None).is_err());
    }

    #[test]
    fn warnings_precede_footer() {
        let now = fresh().now_ms;
        let halted = api::Freshness {
            halted: Some("its state\u{1b}[2J differs".into()),
            leader: None,
            ..fresh()
        };
        let text = footer(halted, now);
        let mut lines = text.lines();
        let first = lines.next().expect("a line");
        assert!(first.starts_with("HALTED: node 1 (kyiv) has stopped (its state"), "{text}");
        assert!(!text.contains('\u{1b}'));
        assert!(lines.next().is_some_and(|line| line.starts_with("NO LEADER")), "{text}");
    }

    #[test]
    fn skew_between_log_time_and_clock_is_reported() {
        let now = fresh().now_ms;
        let text = footer(fresh(), now + 65_000);
        assert!(
            text.contains("log time 2027-02-01 10:00:00Z (1m 05s behind this machine's clock)"),
            "{text}"
        );
        assert!(!footer(fresh(), now + 5_000).contains("log time"));
    }

    #[test]
    fn clock_skew_is_measured_at_response_time() {
        let wall = SystemTime::now().duration_since(UNIX_EPOCH).expect("after 1970");
        let stored = api::Freshness { now_ms: wall.as_millis() as u64, ..fresh() };
        let mut plan = Freshness::of(Some(stored)).expect("complete");
        // The operator spends 10 s reading the plan.
        (plan.now_ms, plan.read_ms) = (plan.now_ms - 10_000, plan.read_ms - 10_000);
        assert!(!plan.footer().contains("log time"), "{}", plan.footer());
    }
}

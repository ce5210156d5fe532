//! The age of an answer, which is shown with it.

use std::time::{SystemTime, UNIX_EPOCH};

use client::CURRENT_MS_MAX;
use language::{fixed, received, tr};
use proto::api::v1 as api;
use serde::Serialize;

use super::{decimal_mark, duration, plain, time, zone};
use crate::failure::{ErrorCode, Failure};

/// Smallest difference between log time and this machine's clock that is shown.
const CLOCK_DIFFERENCE_MS_MIN: u64 = 5_000;

/// The age of an answer, and the state of the node that sent it.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Freshness {
    /// The cluster's name.
    pub cluster: String,
    /// The node that answered.
    pub node: u64,
    pub site: String,
    /// The node's part: leader, follower or learner. Leaderless: it led, and hears no majority any
    /// more.
    pub part: &'static str,
    /// Raft's term.
    pub term: u64,
    /// The leader. Null: the node knows of none, or hears none now.
    pub leader: Option<u64>,
    /// The last leader that the node heard.
    #[serde(skip)]
    pub led: Option<u64>,
    /// The last index it has applied.
    pub applied: u64,
    /// Committed entries that it has not applied.
    pub lag: u64,
    /// Time since it last confirmed that the leader has a quorum. Null: not since it started.
    pub age_ms: Option<u64>,
    /// The log time of the answer.
    pub now_ms: u64,
    /// The time on the clock of this machine when the answer was read.
    #[serde(skip)]
    pub read_ms: u64,
    /// The reason why the node has stopped. Null: it runs.
    pub halted: Option<String>,
    /// Whether the answer comes from an island, and so covers only `site`.
    pub island: bool,
}

impl Freshness {
    /// Reads the freshness of an answer. Without it an answer is refused, because it could be of
    /// any age. From then on, this thread writes times as the clocks of the centre show them.
    pub(crate) fn of(stored: Option<api::Freshness>) -> Result<Self, Failure> {
        let Some(stored) = stored else {
            return Err(incomplete(tr!("does not say how current it is")));
        };
        zone::note(&stored.time_zone);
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
        // A clock before 1970 is not compared.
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

    /// The last entry that is known to be committed.
    pub(crate) fn committed(&self) -> u64 {
        self.applied.saturating_add(self.lag)
    }

    /// Whether it hears the leader or, on the leader, a quorum. Only then does it know the present
    /// state.
    pub(crate) fn hears_a_leader(&self) -> bool {
        self.leader.is_some() && self.age_ms.is_some_and(|age| age <= CURRENT_MS_MAX)
    }

    /// How far the present is ahead of `now_ms`, which freezes while the node has no quorum.
    pub(crate) fn frozen_ms(&self) -> u64 {
        self.age_ms.filter(|age| *age > CURRENT_MS_MAX).unwrap_or(0)
    }

    /// The line under a table, after a warning if the node has stopped or hears no leader.
    pub(crate) fn line(&self) -> String {
        let Self { node, lag, now_ms, read_ms, .. } = self;
        let site = plain(&self.site);
        let age = match self.age_ms {
            Some(ms) if ms < 10_000 => {
                let seconds = format!("{}{}{}", ms / 1_000, decimal_mark(), ms % 1_000 / 100);
                tr!("as of {seconds} s ago", seconds)
            }
            Some(ms) => tr!("as of {duration} ago", duration = duration(ms)),
            None => tr!("of unknown age").into(),
        };
        let part = fixed(self.part);
        let mut line =
            tr!("{age}, lag {lag}, {part} node {node} ({site})", age, lag, part, node, site);
        if now_ms.abs_diff(*read_ms) > CLOCK_DIFFERENCE_MS_MIN {
            let (time, by) = (time(*now_ms), duration(now_ms.abs_diff(*read_ms)));
            line += ", ";
            line += &match now_ms < read_ms {
                true => tr!("log time {time} ({by} behind this machine's clock)", time, by),
                false => tr!("log time {time} ({by} ahead of this machine's clock)", time, by),
            };
        }
        line.push('\n');
        let warning = match (self.led, self.age_ms) {
            (None, _) => Some(tr!("NO LEADER that node {node} knows of", node)),
            (Some(_), Some(ms)) if ms <= CURRENT_MS_MAX => None,
            // A leader must hear a majority, and the other nodes must hear the leader.
            (Some(leader), _) if leader == *node => {
                Some(tr!("STALE: node {node} led, and hears no majority", node))
            }
            (Some(leader), _) => Some(tr!(
                "STALE: node {node} cannot confirm that leader {leader} has a quorum",
                node,
                leader
            )),
        };
        if let Some(warning) = warning {
            line = format!("{}\n{line}", tr!("{warning}: this may be out of date", warning));
        }
        if self.island {
            let island = tr!("ISLAND: {site} is partitioned; this covers only that site", site);
            line = format!("{island}\n{line}");
        }
        if let Some(why) = &self.halted {
            let why = plain(why);
            let halted = tr!(
                "HALTED: node {node} ({site}) has stopped ({why}); what it tells is not to be \
                 trusted",
                node,
                site,
                why = received(&why)
            );
            line = format!("{halted}\n{line}");
        }
        line
    }
}

/// The warning for contacts or states from a node that may lack some. None: it has all.
pub(crate) fn may_lack(incomplete: bool) -> Option<&'static str> {
    incomplete.then(|| {
        tr!("This node lacks some records: a partitioned site is not merged yet, or the node is \
             catching up. Results may be incomplete; try again later.")
    })
}

/// The failure for an answer that lacks what the contract promises.
pub(crate) fn incomplete(what: &str) -> Failure {
    Failure::new(
        ErrorCode::NodeFailed,
        tr!("the answer cannot be used"),
        tr!("it {what}", what),
        tr!("the node and this program may be of different releases: upgrade the older one"),
    )
}

#[cfg(test)]
mod tests {
    use language::Language;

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

    fn line(stored: api::Freshness, read_ms: u64) -> String {
        let read = Freshness::of(Some(stored)).expect("complete");
        Freshness { read_ms, ..read }.line()
    }

    #[test]
    fn an_answer_says_how_old_it_is_and_of_whom() {
        let now = fresh().now_ms;
        assert_eq!(line(fresh(), now), "as of 0.2 s ago, lag 14, follower node 1 (kyiv)\n");
        assert_eq!(
            Language::Ukrainian.within(|| line(fresh(), now)),
            "давність 0,2 с, відставання 14, вузол 1 (kyiv), за лідером\n"
        );
        let old = api::Freshness { age_ms: Some(125_000), ..fresh() };
        assert_eq!(
            line(old, now),
            "STALE: node 1 cannot confirm that leader 2 has a quorum: this may be out of date\n\
             as of 2m 05s ago, lag 14, follower node 1 (kyiv)\n"
        );
        let alone = api::Freshness {
            age_ms: Some(8_000),
            leader: Some(1),
            part: api::Part::Leader.into(),
            ..fresh()
        };
        let known = Freshness::of(Some(alone.clone())).expect("complete");
        assert_eq!((known.leader, known.part), (None, "leaderless"), "it remembers itself");
        assert_eq!(
            line(alone, now),
            "STALE: node 1 led, and hears no majority: this may be out of date\n\
             as of 8.0 s ago, lag 14, leaderless node 1 (kyiv)\n"
        );
        let never = api::Freshness { age_ms: None, leader: Some(1), ..fresh() };
        assert!(line(never.clone(), now).contains("\nof unknown age, "), "{}", line(never, now));
        assert!(Freshness::of(None).is_err());
    }

    #[test]
    fn what_is_not_to_be_trusted_is_said_first() {
        let now = fresh().now_ms;
        let halted = api::Freshness {
            halted: Some("its state\u{1b}[2J differs".into()),
            leader: None,
            ..fresh()
        };
        let text = line(halted, now);
        let mut lines = text.lines();
        let first = lines.next().expect("a line");
        assert!(first.starts_with("HALTED: node 1 (kyiv) has stopped (its state"), "{text}");
        assert!(!text.contains('\u{1b}'));
        assert!(lines.next().is_some_and(|line| line.starts_with("NO LEADER")), "{text}");
    }

    #[test]
    fn log_time_that_is_not_the_clocks_is_told() {
        let now = fresh().now_ms;
        let text = line(fresh(), now + 65_000);
        assert!(
            text.contains("log time 2027-02-01 10:00:00Z (1m 05s behind this machine's clock)"),
            "{text}"
        );
        assert!(!line(fresh(), now + 5_000).contains("log time"));
    }

    #[test]
    fn clocks_are_compared_when_an_answer_is_read_and_not_when_its_plan_has_been() {
        let wall = SystemTime::now().duration_since(UNIX_EPOCH).expect("after 1970");
        let stored = api::Freshness { now_ms: wall.as_millis() as u64, ..fresh() };
        let mut plan = Freshness::of(Some(stored)).expect("complete");
        // Somebody has thought about it for 10 s.
        (plan.now_ms, plan.read_ms) = (plan.now_ms - 10_000, plan.read_ms - 10_000);
        assert!(!plan.line().contains("log time"), "{}", plan.line());
    }
}

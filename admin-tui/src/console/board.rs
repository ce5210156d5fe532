//! The latest board of the cluster, in the terms of the command line.

use std::time::Duration;

use client::CURRENT_MS_MAX;
use language::tr;
use proto::api::v1 as api;
use proto::stored::v1 as stored;

use super::long;
use crate::cli::{AgentRow, LineRow, NodeRow, QueueRow, SiteRow};
use crate::failure::Failure;
use crate::output::{Freshness, incomplete, note_zone};

/// One whole answer of a node. Everything on the screen comes from the same answer.
pub(crate) struct Board {
    /// Time of arrival, since the session began.
    pub at: Duration,
    pub freshness: Freshness,
    /// The life of the cluster. A recovery and a restore begin another one.
    pub epoch: u64,
    pub viewer: api::Viewer,
    pub drill: Option<stored::Drill>,
    pub tokens: Vec<stored::JoinToken>,
    pub alarms: Vec<stored::Alarm>,
    pub nodes: Vec<NodeRow>,
    pub sites: Vec<SiteRow>,
    pub lines: Vec<LineRow>,
    pub queues: Vec<QueueRow>,
    /// The requested rows: agents or contacts.
    pub agents: Vec<AgentRow>,
    pub contacts: Vec<api::WaitingContact>,
    /// All rows that match the request.
    pub total: usize,
    /// Matching rows before these.
    pub skipped: usize,
    /// Tag of the request that asked for these rows.
    pub tag: u64,
    /// Whether this is a moment of the past, where no time passes.
    pub is_past: bool,
}

impl Board {
    /// Reads an answer that arrived at `at`.
    ///
    /// # Errors
    ///
    /// The answer lacks what the contract promises.
    pub(crate) fn of(answer: api::FollowResponse, at: Duration) -> Result<Self, Failure> {
        let api::FollowResponse {
            freshness,
            viewer,
            cluster,
            queues,
            agents,
            contacts,
            total,
            skipped,
            tag,
        } = answer;
        let token = freshness.as_ref().and_then(|freshness| freshness.token);
        let epoch = token.unwrap_or_default().epoch;
        let freshness = Freshness::of(freshness)?;
        let cluster = cluster.ok_or_else(|| incomplete(tr!("does not describe the cluster")))?;
        note_zone(&cluster.time_zone);
        let nodes = NodeRow::all(cluster.nodes, &freshness);
        let sites = cluster.sites.into_iter().map(|site| SiteRow::of(site, &nodes, &freshness));
        let lines = LineRow::all(cluster.lines, cluster.lines_shortened, &nodes, &freshness);
        Ok(Self {
            at,
            epoch,
            viewer: viewer.unwrap_or_default(),
            drill: cluster.drill,
            tokens: cluster.tokens,
            alarms: cluster.alarms,
            sites: sites.collect(),
            lines,
            nodes,
            agents: long::rows(agents, &queues)?,
            queues: queues.into_iter().map(QueueRow::of).collect::<Result<_, _>>()?,
            contacts,
            total: usize::try_from(total).unwrap_or(usize::MAX),
            skipped: usize::try_from(skipped).unwrap_or(usize::MAX),
            tag,
            is_past: false,
            freshness,
        })
    }

    /// Reads the screen of a past moment.
    ///
    /// # Errors
    ///
    /// As [`of`](Self::of).
    pub(crate) fn of_the_past(screen: api::Screen, at: Duration) -> Result<Self, Failure> {
        let api::Screen { freshness, cluster, queues } = screen;
        let answer = api::FollowResponse { freshness, cluster, queues, ..Default::default() };
        Ok(Self { is_past: true, ..Self::of(answer, at)? })
    }

    /// The states of the cities, in their order.
    pub(crate) fn states(&self) -> Vec<&'static str> {
        self.sites.iter().map(|site| site.state).collect()
    }

    /// Time since the answer arrived. Always 0 for the past.
    fn since_ms(&self, now: Duration) -> u64 {
        let since = if self.is_past { Duration::ZERO } else { now.saturating_sub(self.at) };
        u64::try_from(since.as_millis()).unwrap_or(u64::MAX)
    }

    /// Log time now, estimated from the time since the answer arrived.
    pub(crate) fn now_ms(&self, now: Duration) -> u64 {
        self.freshness.now_ms.saturating_add(self.since_ms(now))
    }

    /// Log time up to which the waits on the screen grow. It stops soon after the last answer,
    /// because nobody then knows who still waits.
    pub(crate) fn holds_until_ms(&self, now: Duration) -> u64 {
        self.freshness.now_ms.saturating_add(self.since_ms(now).min(CURRENT_MS_MAX))
    }

    /// Age of the board. None: the node has heard no leader since it started.
    pub(crate) fn age_ms(&self, now: Duration) -> Option<u64> {
        self.freshness.age_ms.map(|age| age.saturating_add(self.since_ms(now)))
    }

    /// Whether the board may no longer be true: it is too old, or there is no leader.
    pub(crate) fn is_old(&self, now: Duration) -> bool {
        let freshness = &self.freshness;
        let is_recent = self.age_ms(now).is_some_and(|age| age <= CURRENT_MS_MAX);
        !is_recent || freshness.leader.is_none()
    }
}

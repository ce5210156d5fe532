//! The latest dashboard snapshot, converted to the CLI's row types.

use std::time::Duration;

use cli::Failure;
use cli::commands::QueueRow;
use cli::output::{Freshness, missing_field_failure, note_zone};
use cli::status::{AgentRow, LinkRow, NodeRow, SiteRow};
use client::CURRENT_MS_MAX;
use i18n::tr;
use proto::api::v1 as api;
use proto::stored::v1 as stored;

use super::overlong;

/// A dashboard snapshot. Everything on screen comes from the same snapshot.
pub(crate) struct Dashboard {
    /// When the snapshot arrived, relative to the start of the console session.
    pub at: Duration,
    pub freshness: Freshness,
    /// The cluster's epoch, which changes on recovery or restore.
    pub epoch: u64,
    pub viewer: api::Viewer,
    pub drill: Option<stored::Drill>,
    pub tokens: Vec<stored::JoinToken>,
    pub alarms: Vec<stored::Alarm>,
    pub nodes: Vec<NodeRow>,
    pub sites: Vec<SiteRow>,
    pub links: Vec<LinkRow>,
    pub queues: Vec<QueueRow>,
    /// The requested window of agents. A request asks for either agents or contacts.
    pub agents: Vec<AgentRow>,
    pub contacts: Vec<api::WaitingContact>,
    /// The total number of rows that match the request.
    pub total: usize,
    /// The number of matching rows before the window.
    pub skipped: usize,
    /// The tag that identifies the request to which these rows respond.
    pub tag: u64,
    /// Whether this is a historical snapshot, whose clocks do not advance.
    pub is_historical: bool,
}

impl Dashboard {
    /// Converts a node's response that arrived at session time `arrived_at`.
    ///
    /// # Errors
    ///
    /// Fails if a required field is missing.
    pub(crate) fn of(response: api::FollowResponse, arrived_at: Duration) -> Result<Self, Failure> {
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
        } = response;
        let token = freshness.as_ref().and_then(|freshness| freshness.token);
        let epoch = token.unwrap_or_default().epoch;
        let freshness = Freshness::of(freshness)?;
        let cluster =
            cluster.ok_or_else(|| missing_field_failure(tr!("response-missing-cluster")))?;
        note_zone(&cluster.time_zone);
        let nodes = NodeRow::build_all(cluster.nodes, &freshness);
        let sites = cluster.sites.into_iter().map(|site| SiteRow::of(site, &nodes, &freshness));
        let links = LinkRow::build_all(cluster.lines, cluster.lines_shortened, &nodes, &freshness);
        Ok(Self {
            at: arrived_at,
            epoch,
            viewer: viewer.unwrap_or_default(),
            drill: cluster.drill,
            tokens: cluster.tokens,
            alarms: cluster.alarms,
            sites: sites.collect(),
            links,
            nodes,
            agents: overlong::rows(agents, &queues)?,
            queues: queues.into_iter().map(QueueRow::of).collect::<Result<_, _>>()?,
            contacts,
            total: usize::try_from(total).unwrap_or(usize::MAX),
            skipped: usize::try_from(skipped).unwrap_or(usize::MAX),
            tag,
            is_historical: false,
            freshness,
        })
    }

    /// Converts a historical dashboard snapshot.
    ///
    /// # Errors
    ///
    /// Fails if a required field is missing.
    pub(crate) fn historical(snapshot: api::Screen, arrived_at: Duration) -> Result<Self, Failure> {
        let api::Screen { freshness, cluster, queues, .. } = snapshot;
        let answer = api::FollowResponse { freshness, cluster, queues, ..Default::default() };
        Ok(Self { is_historical: true, ..Self::of(answer, arrived_at)? })
    }

    /// Returns the states of the sites, in order.
    pub(crate) fn site_states(&self) -> Vec<&'static str> {
        self.sites.iter().map(|site| site.state).collect()
    }

    /// Returns the time since the snapshot arrived, or 0 for a historical snapshot.
    fn snapshot_age_ms(&self, now: Duration) -> u64 {
        let since = if self.is_historical { Duration::ZERO } else { now.saturating_sub(self.at) };
        u64::try_from(since.as_millis()).unwrap_or(u64::MAX)
    }

    /// Estimates the current log time from the time since the snapshot arrived.
    pub(crate) fn now_ms(&self, now: Duration) -> u64 {
        self.freshness.now_ms.saturating_add(self.snapshot_age_ms(now))
    }

    /// Returns the log time up to which displayed waits keep growing. It stops soon after the last
    /// snapshot, since the contacts may no longer be waiting.
    pub(crate) fn extrapolation_limit_ms(&self, now: Duration) -> u64 {
        self.freshness.now_ms.saturating_add(self.snapshot_age_ms(now).min(CURRENT_MS_MAX))
    }

    /// Returns the age of the data. `None` if the node has not reached a leader since it started.
    pub(crate) fn age_ms(&self, now: Duration) -> Option<u64> {
        self.freshness.age_ms.map(|age| age.saturating_add(self.snapshot_age_ms(now)))
    }

    /// Returns whether the snapshot is stale: it is too old, or there is no leader.
    pub(crate) fn is_stale(&self, now: Duration) -> bool {
        let freshness = &self.freshness;
        let is_recent = self.age_ms(now).is_some_and(|age| age <= CURRENT_MS_MAX);
        !is_recent || freshness.leader.is_none()
    }
}

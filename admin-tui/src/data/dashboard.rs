//! The latest dashboard snapshot, converted to the CLI's row types.

use std::cmp::Reverse;
use std::ops::Deref;
use std::time::Duration;

use acd::metrics::QueueCounters;
use cli::Failure;
use cli::commands::QueueRow;
use cli::output::{Freshness, duration, missing_field_failure, note_zone};
use cli::status::{AgentRow, LinkRow, NodeRow, SiteRow};
use client::CURRENT_MS_MAX;
use i18n::tr;
use proto::api::v1 as api;
use proto::api::v1::get_curve_response::Point;
use proto::stored::v1 as stored;

use super::overlong;
use super::wait_reasons::WaitReason;

/// A queue's row, with its figures over the rolling window.
pub(crate) struct Queue {
    row: QueueRow,
    /// The counters over the rolling window or, from a node of an earlier release, over the current
    /// statistics interval.
    pub recent: QueueCounters,
    /// The queue's point in its time series.
    pub point: Point,
}

impl Queue {
    fn of(status: api::QueueStatus, now_ms: u64) -> Result<Self, Failure> {
        let point = Point::aggregate(now_ms, [&status], &[]);
        let row = QueueRow::of(status)?;
        Ok(Self { recent: row.metrics.current(), point, row })
    }
}

impl Deref for Queue {
    type Target = QueueRow;

    fn deref(&self) -> &QueueRow {
        &self.row
    }
}

/// A site's row, with where its contacts and agents are.
pub(crate) struct Site {
    row: SiteRow,
    /// The sites whose agents handle this site's contacts, busiest first. `None` if the node does
    /// not report them.
    pub handled_at: Option<Vec<api::Carrier>>,
    /// Where the agents whose home is this site have their sessions.
    pub agents_at: Vec<api::AgentsAtSite>,
}

impl Site {
    fn of(status: api::SiteStatus, nodes: &[NodeRow], freshness: &Freshness) -> Self {
        // Nodes of earlier releases report only the carriers of a site that is out of service.
        let carriers = status.handled_at.as_ref().or(status.carried_by.as_ref());
        Self {
            handled_at: carriers.map(|carriers| carriers.sites.clone()),
            agents_at: status.agents_at.clone(),
            row: SiteRow::of(status, nodes, freshness),
        }
    }

    /// Returns how many of this site's contacts are with agents at `site`.
    pub(crate) fn contacts_at(&self, site: &str) -> u32 {
        let mut carriers = self.handled_at.iter().flatten();
        carriers.find(|carrier| carrier.site == site).map_or(0, |carrier| carrier.contacts)
    }

    /// Returns how many of this site's own agents are connected at `site`.
    pub(crate) fn agents_connected_at(&self, site: &str) -> u32 {
        self.agents_at.iter().find(|at| at.site == site).map_or(0, |at| at.connected)
    }

    /// Returns how many of this site's own agents are connected at other sites, and how many have a
    /// session at all.
    pub(crate) fn displaced_agents(&self) -> (u32, u32) {
        let elsewhere = self.agents_at.iter().filter(|at| at.site != self.id);
        let all = self.agents_at.iter().map(|at| at.connected + at.unreachable);
        (elsewhere.map(|at| at.connected).sum(), all.sum())
    }
}

impl Deref for Site {
    type Target = SiteRow;

    fn deref(&self) -> &SiteRow {
        &self.row
    }
}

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
    pub sites: Vec<Site>,
    pub links: Vec<LinkRow>,
    pub queues: Vec<Queue>,
    /// The centre's point in its time series.
    pub point: Point,
    /// The length of the rolling window. `None` if the node runs an earlier release.
    pub window_ms: Option<u64>,
    /// How long ago the first contact came, if the centre is known to have had none before.
    pub active_ms: Option<u64>,
    /// Why contacts were waiting. Only historical snapshots have this.
    pub wait_reasons: Vec<WaitReason>,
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
        let now_ms = freshness.now_ms;
        let point = Point::aggregate(now_ms, &queues, &cluster.sites);
        let windows = queues.iter().filter_map(|queue| Some(queue.rolling.as_ref()?.window_ms));
        let window_ms = windows.max();
        let nodes = NodeRow::build_all(cluster.nodes, &freshness);
        let sites = cluster.sites.into_iter().map(|site| Site::of(site, &nodes, &freshness));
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
            queues: queues
                .into_iter()
                .map(|queue| Queue::of(queue, now_ms))
                .collect::<Result<_, _>>()?,
            point,
            window_ms,
            active_ms: None,
            wait_reasons: Vec::new(),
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
        let api::Screen { freshness, cluster, queues, wait_reasons, .. } = snapshot;
        let answer = api::FollowResponse { freshness, cluster, queues, ..Default::default() };
        let reason =
            |api::QueueWaitReason { queue, stage, excluded }| WaitReason { queue, stage, excluded };
        let wait_reasons = wait_reasons.into_iter().map(reason).collect();
        Ok(Self { is_historical: true, wait_reasons, ..Self::of(answer, arrived_at)? })
    }

    pub(crate) fn queue(&self, id: &str) -> Option<&Queue> {
        self.queues.iter().find(|queue| queue.id == id)
    }

    pub(crate) fn site(&self, id: &str) -> Option<&Site> {
        self.sites.iter().find(|site| site.id == id)
    }

    /// Returns all alarms: critical first, then newest first, with shelved alarms last.
    pub(crate) fn alarms_by_severity(&self) -> Vec<&stored::Alarm> {
        let mut alarms: Vec<_> = self.alarms.iter().collect();
        alarms.sort_by_key(|alarm| {
            // In an island, the other critical alarms are consequences of the partition.
            let is_own_island = self.freshness.island && cli::status::is_island_alarm(&alarm.id);
            (
                alarm.shelved_until_ms.is_some(),
                !alarm.critical,
                !is_own_island,
                Reverse(alarm.since_ms),
            )
        });
        alarms
    }

    /// Returns the alarms that are not shelved, worst first.
    pub(crate) fn open_alarms(&self) -> Vec<&stored::Alarm> {
        let mut alarms = self.alarms_by_severity();
        alarms.retain(|alarm| alarm.shelved_until_ms.is_none());
        alarms
    }

    /// Returns the numbers of open critical alarms and of open warnings.
    pub(crate) fn alarm_counts(&self) -> (usize, usize) {
        let open = self.open_alarms();
        let critical = open.iter().filter(|alarm| alarm.critical).count();
        (critical, open.len() - critical)
    }

    /// Names the period that the rolling figures cover, such as `15m`.
    pub(crate) fn window_text(&self) -> String {
        // A node of a new cluster reports a longer window, but its earlier part is empty.
        let usual_ms = acd::limits::INTERVAL.0;
        let is_new = self.active_ms.is_some_and(|ms| ms <= usual_ms);
        match self.window_ms.map(|ms| if is_new { ms.min(usual_ms) } else { ms }) {
            Some(ms) => duration(((ms + 30_000) / 60_000).max(1) * 60_000),
            None => tr!("console-time-now").into(),
        }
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

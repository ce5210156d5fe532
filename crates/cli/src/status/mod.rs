//! The status of the cluster, its nodes, sites and alarms, as reported by a node. `cluster status`
//! shows all of it; other commands show parts.

pub(crate) mod agent;
mod alarm;
pub(crate) mod flatten;
mod island;
mod link;
mod node;
mod site;
mod survival;
mod upgrade;

use client::labels::drilled_site;
use i18n::{localise_static, tr};
use proto::api::v1 as api;
use serde::Serialize;

use self::survival::FaultTolerance;
use crate::connection::ClusterConnection;
use crate::failure::{ErrorCode, Failure};
use crate::options::{Options, ReadArgs};
use crate::output::{
    Freshness, Printable, PropertyList, format_future, missing_field_failure, note_zone,
};

pub use self::agent::{AgentRow, state_keywords};
pub(super) use self::alarm::AlarmRow;
pub use self::island::{IslandRow, Islands, MergeRow, is_island_alarm};
pub use self::link::LinkRow;
pub use self::node::NodeRow;
pub use self::site::SiteRow;
pub(crate) use self::site::{Drain, Unreachable};
pub(super) use self::survival::format_tolerance;
pub use self::survival::quorum_shortfall;
pub(super) use self::upgrade::{BlockingNode, UpgradeProgress, format_blockers};

/// Site states in which a site should not host the leader. Leadership moves as soon as another node
/// can take it.
const DRAIN_STATES: [&str; 2] = ["draining", "drained"];

/// Reads the cluster status linearizably, for use in plans.
pub(super) fn read_cluster_linearizable(
    connection: &ClusterConnection,
) -> Result<api::ClusterStatus, Failure> {
    let cluster = connection.read(api::GetClusterRequest { linearizable: true })?.cluster;
    cluster.ok_or_else(|| missing_field_failure(tr!("response-missing-cluster")))
}

/// Queries the reachable nodes for islands. Uses the cluster members' addresses, since an island
/// itself reports no islands.
fn read_islands(options: &Options) -> Result<Islands, Failure> {
    let conversation = ClusterConnection::open(&options.for_members())?;
    conversation.request(|client| async move { Ok::<_, Failure>(Islands::read(&client).await) })
}

/// Formats a node as `node 3 (lviv)`, or `node 3` if `site` is `None`.
pub(super) fn format_node(node: u64, site: Option<&str>) -> String {
    match site {
        Some(site) => tr!("status-node-at-site", node, site),
        None => tr!("node-numbered", node),
    }
}

/// A running drill.
#[derive(Debug, Serialize)]
struct RunningDrill {
    id: u64,
    site: String,
    /// When the drill's simulated failure is scheduled to end.
    until_ms: u64,
    /// Whether the drill was aborted.
    aborted: bool,
}

impl RunningDrill {
    fn of(drill: proto::stored::v1::Drill) -> Self {
        let site = drilled_site(&drill).to_owned();
        let (id, until_ms) = (drill.id, drill.until_ms);
        Self { id, site, until_ms, aborted: drill.aborted.is_some() }
    }

    fn describe(&self, now_ms: u64) -> String {
        let Self { id, site, until_ms, aborted } = self;
        match *aborted || *until_ms <= now_ms {
            true => tr!("status-drill-recovering", id, site),
            false => tr!("status-drill-running", id, site, time = format_future(*until_ms, now_ms)),
        }
    }
}

/// The cluster, its nodes and its sites.
#[derive(Debug, Serialize)]
pub(crate) struct StatusReport {
    freshness: Freshness,
    name: String,
    id: String,
    /// The active feature level. Duplicates the `rules` field for compatibility.
    version: u32,
    /// The active feature level.
    pub(crate) rules: u32,
    /// The progress of the upgrade to the next feature level.
    pub(crate) upgrade: UpgradeProgress,
    replay: bool,
    /// Whether there is a leader with a quorum. Without one, nothing is committed and no contact is
    /// routed.
    decides: bool,
    /// The leader's node id. `None` if no leader has a quorum, even if an isolated node still
    /// remembers one.
    pub(crate) leader: Option<u64>,
    pub(crate) term: u64,
    state_hash: String,
    contacts: u64,
    agents: u64,
    queues: u64,
    members_revision: u64,
    survival: FaultTolerance,
    /// The running drill, if any.
    drill: Option<RunningDrill>,
    pub(crate) alarms: Vec<AlarmRow>,
    pub(crate) nodes: Vec<NodeRow>,
    pub(crate) sites: Vec<SiteRow>,
    lines: Vec<LinkRow>,
    /// The islands reported by reachable nodes.
    pub(crate) islands: Vec<IslandRow>,
}

impl StatusReport {
    pub(crate) fn read(options: &Options, read: ReadArgs) -> Result<Self, Failure> {
        Self::query(&ClusterConnection::open(options)?, read.linearizable)
    }

    pub(crate) fn query(
        conversation: &ClusterConnection,
        linearizable: bool,
    ) -> Result<Self, Failure> {
        Self::of(conversation.read(api::GetClusterRequest { linearizable })?)
    }

    /// Reads the cluster status and also queries all nodes for islands, since a merge may still be
    /// running when all sites are in service.
    pub(crate) fn read_with_islands(options: &Options, read: ReadArgs) -> Result<Self, Failure> {
        let status = Self::read(options, read)?;
        Ok(Self { islands: read_islands(options)?.now, ..status })
    }

    pub(crate) fn of(answer: api::GetClusterResponse) -> Result<Self, Failure> {
        let freshness = Freshness::of(answer.freshness)?;
        let cluster =
            answer.cluster.ok_or_else(|| missing_field_failure(tr!("response-missing-cluster")))?;
        let api::ClusterStatus {
            name,
            id,
            version: feature_level,
            replay,
            state_hash,
            nodes,
            sites,
            contacts,
            agents,
            queues,
            members_revision,
            tokens: _,
            drill,
            alarms,
            time_zone,
            lines,
            lines_shortened,
            test_call_connector: _,
            endpoints: _,
        } = cluster;
        note_zone(&time_zone);
        let nodes = NodeRow::build_all(nodes, &freshness);
        let sites = sites.into_iter().map(|site| SiteRow::of(site, &nodes, &freshness));
        let sites = sites.collect();
        let lines = LinkRow::build_all(lines, lines_shortened, &nodes, &freshness);
        let survival = FaultTolerance::of(&nodes, &lines);
        Ok(Self {
            name,
            id,
            version: feature_level,
            rules: feature_level,
            upgrade: UpgradeProgress::compute(feature_level, &nodes, freshness.node),
            replay,
            decides: freshness.has_recent_leader(),
            leader: freshness.leader,
            term: freshness.term,
            state_hash,
            contacts,
            agents,
            queues,
            members_revision,
            survival,
            drill: drill.map(RunningDrill::of),
            alarms: alarms.into_iter().map(AlarmRow::from).collect(),
            nodes,
            sites,
            lines,
            islands: Vec::new(),
            freshness,
        })
    }

    /// Returns a failure if the cluster has no quorum.
    pub(crate) fn no_quorum_failure(&self) -> Option<Failure> {
        (!self.decides).then(|| {
            Failure::new(
                ErrorCode::NothingDecided,
                tr!("status-no-quorum"),
                match &self.freshness.halted {
                    Some(_) => {
                        let node = self.freshness.node;
                        tr!("status-only-halted-node", node)
                    }
                    None => self.survival.no_quorum_reason(),
                },
                tr!("status-no-quorum-remedy"),
            )
        })
    }

    /// Returns the freshness of the data.
    pub(crate) fn freshness(&self) -> &Freshness {
        &self.freshness
    }
}

impl Printable for StatusReport {
    fn table(&self) -> String {
        let leader = match self.leader {
            Some(node) => {
                let row = self.nodes.iter().find(|row| row.id == node);
                let leader = format_node(node, row.map(|row| row.site.as_str()));
                let leader = tr!("status-leader-term", leader, term = self.term);
                let state = row.and_then(|row| self.sites.iter().find(|site| site.id == row.site));
                let state =
                    state.map(|site| site.state).filter(|state| DRAIN_STATES.contains(state));
                match state.map(localise_static) {
                    Some(state) => {
                        format!("{leader}, {}", tr!("status-leader-site-state", state))
                    }
                    None => leader,
                }
            }
            None => tr!("status-no-leader-term", term = self.term),
        };
        let (hash, index) = (&self.state_hash, self.freshness.applied);
        let mut facts = PropertyList::default();
        if let Some(drill) = &self.drill {
            facts.fact("drill", drill.describe(self.freshness.now_ms));
        }
        if let Some(alarms) = alarm::summary(&self.alarms) {
            facts.fact("alarms", alarms);
        }
        let islands = self.islands.iter().map(IslandRow::describe);
        for text in islands.chain(island::suspected_islands(&self.alarms, &self.islands)) {
            facts.fact("island", text);
        }
        facts
            .fact("cluster", format!("{} ({})", self.name, self.id))
            .fact("leader", leader)
            .fact("contacts", self.contacts.to_string())
            .fact("agents", self.agents.to_string())
            .fact("queues", self.queues.to_string())
            .fact("feature level", self.upgrade.describe(self.rules))
            .fact("state hash", tr!("status-hash-at-index", hash, index))
            .fact("resilience", self.survival.describe(self.decides));
        if let Some(lines) = LinkRow::summary(&self.lines) {
            facts.fact("links", lines);
        }
        if self.replay {
            facts.fact("log time", tr!("status-log-time-manual"));
        }
        format!(
            "{}\n{}\n{}\n{}{}",
            facts.text(),
            NodeRow::table(&self.nodes, self.freshness.now_ms),
            SiteRow::table(&self.sites),
            NodeRow::fetch_progress(&self.nodes),
            self.freshness.footer()
        )
    }
}

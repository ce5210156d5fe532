//! Cluster, node and site status.

use std::collections::BTreeMap;
use std::time::Duration;

use acd::board::{AgentStateCounts, Board, BusyAgentCounts, SiteRow};
use acd::codec::{
    alarm_to_stored, drain_to_stored, drill_to_stored, node_role_to_stored,
    queue_metrics_to_stored, site_state_to_stored, token_to_stored,
};
use acd::ids::{PrincipalId, SiteId};
use acd::scope::Scope;
use acd::site::CutOff;
use acd::{Centre, StateToHash};
use openraft_rt::AsyncRuntime;
use openraft_rt::watch::WatchReceiver;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use storage::records::Period;
use tonic::Status;

use super::links::inter_site_links;
use super::rolling;
use super::site_flows::{DESTINATIONS_MAX, agents_by_home_site};
use crate::api::auth::visibility::has_queue;
use crate::api::reads::service::freshness::{is_current, time_zone};
use crate::api::reads::service::{ReadsService, Viewer};
use crate::environment::DiskSpace;
use crate::node::Node;
use crate::peers::{RollbackState, client_endpoints};
use crate::replica::RollingWindow;

impl<RT: AsyncRuntime> ReadsService<RT> {
    pub(crate) async fn cluster(
        &self,
        caller: &PrincipalId,
        request: api::GetClusterRequest,
    ) -> Result<api::GetClusterResponse, Status> {
        let state = self.node.state().clone();
        let scan = self.scan(
            Viewer::Statistics(caller),
            request.linearizable,
            |centre, _| Ok(basic_status(centre)),
            move |board, scope, basic| {
                with_sites(board, scope, &state.samples().window(board), basic)
            },
        );
        let (freshness, mut cluster) = scan.await?;
        add_local_data(&mut cluster, &self.node, &freshness);
        self.add_last_copies(&mut cluster.nodes);
        cluster.endpoints =
            client_endpoints(self.node.state().view().centre(), self.node.directory());
        Ok(api::GetClusterResponse { freshness: Some(freshness), cluster: Some(cluster) })
    }
}

/// Cluster status without the parts that take milliseconds to compute: the sites, which need a scan
/// of all agents, and the state hash.
pub(in crate::api) struct BasicClusterStatus {
    cluster: api::ClusterStatus,
    to_hash: StateToHash,
}

/// Extracts the inexpensive part of the cluster status.
pub(in crate::api) fn basic_status(centre: &Centre) -> BasicClusterStatus {
    let (contacts, agents, queues, _) = centre.counts();
    let nodes = centre.members().map(|(member, site)| api::NodeStatus {
        node: member.id.0,
        site: site.to_string(),
        address: member.address().map_or("", |address| address.as_str()).to_owned(),
        role: node_role_to_stored(&member.role),
        leaving: member.leaving,
        ..api::NodeStatus::default()
    });
    let cluster = api::ClusterStatus {
        name: centre.cluster().map_or(String::new(), |name| name.as_str().to_owned()),
        id: String::new(),
        version: centre.version(),
        replay: centre.is_replay(),
        state_hash: String::new(),
        nodes: nodes.collect(),
        sites: Vec::new(),
        contacts: contacts as u64,
        agents: agents as u64,
        queues: queues as u64,
        members_revision: centre.members_revision().0,
        tokens: centre
            .tokens()
            .map(|token| proto::stored::v1::JoinToken {
                replaces: centre.replaced_by_token(token.id).map(|node| node.0),
                reusable: centre.is_site_token(token.id),
                ..token_to_stored(token)
            })
            .collect(),
        drill: centre.running_drill().map(drill_to_stored),
        alarms: centre.alarms().into_iter().map(alarm_to_stored).collect(),
        time_zone: time_zone(centre),
        lines: Vec::new(),
        lines_shortened: false,
        endpoints: Vec::new(),
        test_call_connector: centre
            .test_call_connector()
            .map(|id| id.to_string())
            .unwrap_or_default(),
    };
    BasicClusterStatus { cluster, to_hash: centre.state_to_hash() }
}

/// Adds the sites and the state hash to the cluster status and restricts it to `scope`.
pub(in crate::api) fn with_sites(
    board: &Board,
    scope: &Scope,
    window: &RollingWindow,
    basic: BasicClusterStatus,
) -> api::ClusterStatus {
    let BasicClusterStatus { cluster, to_hash } = basic;
    let state_hash = format!("{:032x}", to_hash.state_hash());
    let mut agents_at = agents_by_home_site(board, scope);
    let sites = board.site_rows_within(scope).into_iter().map(|row| {
        let agents_at = agents_at.remove(row.site.id()).unwrap_or_default();
        let rolling = rolling::of_site(window, scope, row.site);
        let usage = row.site.drain.and_then(|it| board.server_use(row.site.id(), it.has_pbx));
        let drain_work = usage.map(|it| it.offered + it.talking + it.wrapping_up);
        api::SiteStatus { drain_work, ..site_status(row, rolling, agents_at) }
    });
    let sites = sites.collect();
    let mut cluster = api::ClusterStatus { state_hash, sites, ..cluster };
    if !scope.is_everything() {
        restrict_to_scope(&mut cluster, scope);
        cluster.contacts = board.contacts().filter(|c| board.covers(scope, c)).count() as u64;
        cluster.agents = board.agents().filter(|agent| scope.has_agent(agent)).count() as u64;
        cluster.queues = scope.queues.len() as u64;
    }
    cluster
}

/// Removes out-of-scope data. Node and site health is visible to every scope.
pub(in crate::api) fn restrict_to_scope(cluster: &mut api::ClusterStatus, scope: &Scope) {
    cluster.alarms.retain(|alarm| match alarm.id.split_once(':') {
        Some((kind, queue)) if kind.starts_with("queue-") => has_queue(scope, queue),
        Some((kind, _)) => kind.starts_with("site-") || kind.starts_with("node-"),
        None => false,
    });
    cluster.tokens.clear();
    cluster.drill = None;
    cluster.test_call_connector.clear();
}

/// Adds data that is not replicated: the time, Raft membership, peer vitals and inter-site links.
pub(in crate::api) fn add_local_data<RT: AsyncRuntime>(
    cluster: &mut api::ClusterStatus,
    node: &Node<RT>,
    freshness: &api::Freshness,
) {
    cluster.id = format!("{:032x}", node.directory().own_identity().cluster);
    for alarm in &mut cluster.alarms {
        // Show an alarm whose shelving has expired as not shelved.
        alarm.shelved_until_ms.take_if(|until| *until <= freshness.now_ms);
    }
    if !node.is_quorum_recent(freshness.age_ms.map(Duration::from_millis)) {
        // Replicated alarms need a quorum, so each node raises this one itself.
        let no_quorum = stored::Alarm {
            id: format!("no-quorum:{}", node.number()),
            text: "NO QUORUM: start the stopped nodes, or restore the links between sites".into(),
            critical: true,
            since_ms: freshness.now_ms,
            ..stored::Alarm::default()
        };
        cluster.alarms.insert(0, no_quorum);
    }
    // During a joint configuration the old voters still need their own quorum, so a new voter
    // counts only once the change completes.
    let votes = {
        let metrics = node.raft().metrics();
        let metrics = metrics.borrow_watched();
        metrics.committed_membership_config.membership().get_joint_config().clone()
    };
    let known = std::mem::take(&mut cluster.nodes);
    let mut statuses: BTreeMap<_, _> = known.into_iter().map(|known| (known.node, known)).collect();
    for (number, member) in node.directory().all() {
        let status = statuses.entry(number).or_default();
        (status.node, status.member) = (number, true);
        (status.site, status.address) = (member.site, member.address);
    }
    let heard = node.peer_probes().aged_readings();
    let binaries = node.leadership().member_releases();
    for (number, status) in &mut statuses {
        let heard = heard.get(number);
        let is_own = *number == node.number();
        status.voter = !votes.is_empty() && votes.iter().all(|voters| voters.contains(number));
        status.leads = freshness.leader == Some(*number);
        status.reached_by_leader = freshness
            .leader
            .is_some_and(|leader| node.peer_probes().is_reached_only_by(leader, *number));
        status.applied = match is_own {
            true => Some(freshness.applied),
            false => heard.map(|(reading, _)| reading.applied),
        };
        status.heard_ms = match is_own {
            true => Some(0),
            false => heard.map(|(_, age)| age.as_millis() as u64),
        };
        let said = binaries.get(number).and_then(|member| member.last_report.as_ref());
        if let Some((program, _)) = said {
            (status.rules_known, status.program) =
                (Some(program.feature_level), program.version.clone());
        }
        status.round_trip_us = heard.map(|(reading, _)| reading.round_trip.as_micros() as u64);
        status.clock_offset_ms = heard.map(|(reading, _)| reading.clock_offset_ms);
        let vitals = match is_own {
            true => node.vitals(),
            false => heard.map(|(reading, _)| reading.vitals).unwrap_or_default(),
        };
        if let Some(DiskSpace { free, size }) = vitals.disk {
            (status.disk_free, status.disk_size) = (free, size);
        }
        status.certificate_until_ms = vitals.certificate_expiry_ms;
        status.went_back = vitals.rollback == Some(RollbackState::MissingEntries);
        if let Some(Period { from, to }) = vitals.records_missing {
            // A gap without a later record extends to the present.
            let until_ms = to.0.min(freshness.now_ms);
            status.records_missing_from_ms = Some(from.0);
            status.records_missing_to_ms = Some(until_ms);
        }
    }
    let sites: BTreeMap<_, _> =
        statuses.iter().map(|(number, status)| (*number, status.site.as_str())).collect();
    let mut reported = node.peer_probes().peer_links();
    reported.insert(node.number(), (node.peer_probes().links(), Duration::ZERO));
    (cluster.lines, cluster.lines_shortened) =
        inter_site_links(&node.directory().own_identity().site, &sites, &reported);
    cluster.nodes = statuses.into_values().collect();
    if is_current(freshness) {
        // With many sites, this field would dominate the response.
        for site in cluster.sites.iter_mut().filter(|site| site.is_in_service()) {
            site.carried_by = None;
        }
    }
}

fn site_status(
    row: SiteRow<'_>,
    rolling: api::RollingCounters,
    agents_at: Vec<api::AgentsAtSite>,
) -> api::SiteStatus {
    let SiteRow {
        site,
        nodes,
        agents,
        busy,
        waiting,
        engaged,
        carried_by,
        metrics,
        handling,
        available,
    } = row;
    let BusyAgentCounts { talking, ringing, wrapping_up } = busy;
    let isolation = |CutOff { site, until }: &CutOff| stored::CutOff {
        site: site.as_str().to_owned(),
        until_ms: until.0,
    };
    let carrier = |(site, contacts): (&SiteId, u32)| {
        let site = site.as_str().to_owned();
        api::Carrier { site, contacts }
    };
    let handled_at = carried_by.iter().copied().take(DESTINATIONS_MAX).map(carrier).collect();
    api::SiteStatus {
        id: site.id().as_str().to_owned(),
        name: site.config.name.as_str().to_owned(),
        state: Some(site_state_to_stored(&site.state)),
        silent: site.silent,
        drain: site.drain.as_ref().map(drain_to_stored),
        leader_priority: u32::from(site.config.leader_priority),
        revision: site.revision.0,
        nodes: nodes.into_iter().map(|node| node.0).collect(),
        agents: Some(agent_counts(agents)),
        engaged,
        waiting,
        metrics: Some(queue_metrics_to_stored(&metrics)),
        handling_ms: handling.0,
        available_ms: available.0,
        cut_off: site.cut_off.iter().map(isolation).collect(),
        busy: Some(api::BusyCounts { talking, ringing, wrapping_up }),
        carried_by: Some(api::Carriers { sites: carried_by.into_iter().map(carrier).collect() }),
        rolling: Some(rolling),
        handled_at: Some(api::Carriers { sites: handled_at }),
        agents_at,
        drain_work: None,
    }
}

pub(crate) fn agent_counts(stats: AgentStateCounts) -> api::AgentCounts {
    let AgentStateCounts { free, busy, not_ready, unreachable, offline, out_of_service } = stats;
    api::AgentCounts { free, busy, not_ready, unreachable, offline, out_of_service }
}

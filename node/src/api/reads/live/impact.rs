//! The impact of losing a site on its workload and on the quorum.

use std::collections::BTreeSet;

use acd::codec::{drain_to_stored, site_state_to_stored};
use acd::config::ReturnMode;
use acd::event::SiteState;
use acd::ids::SiteId;
use acd::impact::{Load, QueueImpact, SiteImpact};
use openraft_rt::AsyncRuntime;
use openraft_rt::watch::WatchReceiver;
use proto::api::v1 as api;
use proto::api::v1::site_impact as wire;
use tonic::Status;

use super::cluster::agent_counts;
use crate::api::reads::service::{ReadsService, Viewer, malformed, not_found_status};
use crate::node::Node;
use crate::peers::UNREACHABLE_TIMEOUT;
use crate::raft::NodeId;

impl<RT: AsyncRuntime> ReadsService<RT> {
    pub(crate) async fn site_impact(
        &self,
        request: api::GetSiteImpactRequest,
    ) -> Result<api::GetSiteImpactResponse, Status> {
        let id = SiteId::new(&request.site).map_err(malformed)?;
        let site = id.clone();
        let scan = self.scan(
            Viewer::Unscoped,
            request.linearizable,
            |centre, _| match centre.site(&id) {
                Some(_) => Ok((centre.attached_only_at(&id), centre.has_pbx(&id))),
                None => Err(not_found_status("site", id.as_str())),
            },
            move |board, _, (isolated, has_pbx)| {
                Some(to_wire(
                    board.site_impact(&site, &isolated)?,
                    board.server_use(&site, has_pbx),
                ))
            },
        );
        let (freshness, impact) = scan.await?;
        let quorum = remaining_quorum(&self.node, freshness.leader, id.as_str());
        // The site exists in the fork, since both come from the same view.
        let impact = impact.map(|impact| api::SiteImpact { quorum: Some(quorum), ..impact });
        Ok(api::GetSiteImpactResponse { freshness: Some(freshness), impact })
    }
}

fn server_use_to_wire(usage: acd::board::ServerUse<'_>) -> wire::ServerUse {
    wire::ServerUse {
        sessions: usage.sessions,
        desk_phones: usage.desk_phones,
        offered: usage.offered,
        talking: usage.talking,
        wrapping_up: usage.wrapping_up,
        has_other_host: usage.has_other_host,
        queues_without_phones: usage
            .queues_without_phones
            .iter()
            .map(ToString::to_string)
            .collect(),
    }
}

fn to_wire(impact: SiteImpact<'_>, servers: Option<acd::board::ServerUse<'_>>) -> api::SiteImpact {
    let SiteImpact {
        site,
        nodes: _,
        agents,
        offered,
        talking,
        wrapping_up,
        waiting,
        cut_off: isolated,
        load_now,
        load_then,
        load_back,
        queues,
    } = impact;
    api::SiteImpact {
        site: site.id().as_str().to_owned(),
        state: Some(site_state_to_stored(&site.state)),
        silent: site.silent,
        drain: site.drain.as_ref().map(drain_to_stored),
        revision: site.revision.0,
        return_after_ms: match site.config.return_mode {
            ReturnMode::After(hold) => Some(hold.0),
            ReturnMode::ByHand => None,
        },
        agents: Some(agent_counts(agents)),
        offered,
        talking,
        wrapping_up,
        waiting,
        cut_off: isolated,
        load_now_per_mille: per_mille(load_now),
        load_then_per_mille: per_mille(load_then),
        load_back_per_mille: per_mille(load_back),
        queues: queues.into_iter().map(queue_to_wire).collect(),
        quorum: None,
        servers: servers.map(server_use_to_wire),
    }
}

fn queue_to_wire(impact: QueueImpact<'_>) -> wire::QueueImpact {
    let QueueImpact {
        queue,
        waiting,
        handled,
        handled_there,
        agents_there,
        agents_elsewhere,
        load_now,
        load_then,
        load_back,
    } = impact;
    wire::QueueImpact {
        queue: queue.id().as_str().to_owned(),
        waiting,
        handled,
        handled_there,
        agents_there: Some(agent_counts(agents_there)),
        agents_elsewhere: Some(agent_counts(agents_elsewhere)),
        load_now_per_mille: per_mille(load_now),
        load_then_per_mille: per_mille(load_then),
        load_back_per_mille: per_mille(load_back),
    }
}

fn per_mille(load: Load) -> Option<u64> {
    match load {
        Load::PerMille(load) => Some(load),
        Load::Nobody => None,
    }
}

/// Returns the quorum that would remain without the nodes of a site.
pub(in crate::api) fn remaining_quorum<RT: AsyncRuntime>(
    node: &Node<RT>,
    leader: Option<NodeId>,
    site: &str,
) -> api::QuorumLeft {
    let directory = node.directory();
    let site_of = |number: &NodeId| directory.get(*number).map(|member| member.site);
    // During a membership change, both the old and the new configuration need a quorum.
    let configs: Vec<BTreeSet<NodeId>> = {
        let metrics = node.raft().metrics();
        let metrics = metrics.borrow_watched();
        metrics.membership_config.membership().get_joint_config().clone()
    };
    let vitals = node.peer_probes().aged_readings();
    let answers = |number: &NodeId| {
        let is_reachable = || vitals.get(number).is_some_and(|(_, age)| *age < UNREACHABLE_TIMEOUT);
        *number == node.number() || is_reachable()
    };
    let is_left = |number: &NodeId| site_of(number).is_some_and(|at| at != site) && answers(number);
    let voters: BTreeSet<NodeId> = configs.iter().flatten().copied().collect();
    let sites: BTreeSet<String> = voters.iter().filter_map(site_of).collect();
    let drained: Vec<String> = {
        let view = node.state().view();
        let is_drained = |at: &acd::site::Site| {
            matches!(at.state, SiteState::Draining | SiteState::Drained) && at.id().as_str() != site
        };
        let drained = view.centre().tables().sites().filter(|at| is_drained(at));
        drained.map(|at| at.id().to_string()).filter(|at| sites.contains(at)).collect()
    };
    let is_kept = |without: &[String]| {
        let survives = |number: &&NodeId| {
            is_left(number) && site_of(number).is_some_and(|at| !without.contains(&at))
        };
        let has_quorum =
            |config: &BTreeSet<NodeId>| config.iter().filter(survives).count() > config.len() / 2;
        !configs.is_empty() && configs.iter().all(has_quorum)
    };
    let keeps_quorum = is_kept(&[]);
    let count = |number: usize| u32::try_from(number).unwrap_or(u32::MAX);
    api::QuorumLeft {
        voters: count(voters.len()),
        needed: count(voters.len() / 2 + 1),
        answer_elsewhere: count(voters.iter().filter(|number| is_left(number)).count()),
        kept: keeps_quorum,
        leader,
        leader_site: leader.as_ref().and_then(site_of),
        drained_needed: if keeps_quorum && !is_kept(&drained) { drained } else { Vec::new() },
        voter_sites: sites.into_iter().collect(),
    }
}

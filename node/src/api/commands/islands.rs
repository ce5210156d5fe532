//! The `Islands` service: reports this node's view of the quorum, and starts and ends island mode
//! for its site.

use std::cmp::Reverse;

use acd::codec::{given_back_to_stored, island_to_stored};
use acd::command::Submission;
use acd::ids::{NodeId, SiteId};
use acd::island::IslandMerge;
use acd::roles::{Role, Roles};
use acd::site::NodeRole;
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::api::v1::island_status::State;
use proto::api::v1::islands_server::Islands as IslandsApi;
use proto::stored::v1 as stored;
use proto::stored::v1::cluster_command::{Command, EndIsland, Isolated};
use proto::stored::v1::submission::Command as Group;
use rand::RngExt as _;
use tonic::{Request, Response, Status};

use super::administration::NO_REQUEST;
use crate::api::common::intake::{admin_submission, authenticated_caller};
use crate::errors;
use crate::identity::node_principal;
use crate::island::{IslandError, Islands, has_rejoined};
use crate::node::Node;
use crate::rpc::Caller;

/// Maximum number of past island mode periods, already merged, that a status response lists.
/// Bounded because gateways poll every second.
const MERGED_ISLANDS_MAX: usize = 50;

/// Starts, ends and reports on this node's islands.
pub(crate) struct IslandsService<RT: AsyncRuntime> {
    pub node: Node<RT>,
    pub islands: Islands<RT>,
}

impl<RT: AsyncRuntime> IslandsService<RT> {
    /// Fails while the node is still loading its islands, so that an ingress does not wrongly
    /// conclude that the node hosts none.
    fn check_ready(&self) -> Result<(), Status> {
        match self.islands.is_loaded() {
            true => Ok(()),
            false => Err(errors::unavailable(error_text!("api-node-starting"))),
        }
    }

    /// Builds the submission for a caller's command to start or end island mode. If the caller is
    /// an ingress, the node submits the command under its own principal.
    fn submission(
        &self,
        caller: &Caller,
        request: Option<stored::Request>,
        reason: Option<String>,
        command: Command,
    ) -> Result<Submission, Status> {
        let command = Some(Group::Cluster(stored::ClusterCommand { command: Some(command) }));
        let view = self.node.state().view();
        let centre = view.centre();
        let submission = admin_submission(centre, caller, request, reason, command);
        let mut submission =
            submission.map_err(|why| errors::invalid_argument(errors::rejection(&why)))?;
        let Some(request) = &mut submission.request else {
            let ingresses = Roles::of(&[Role::Ingress, Role::Gateway]);
            if !centre.roles_of(&caller.principal).any_of(ingresses) {
                return Err(errors::invalid_argument(errors::rejection(&NO_REQUEST)));
            }
            let own = node_principal(NodeId(self.node.number()));
            return Ok(Submission::new(own, submission.command));
        };
        let is_elevated =
            centre.check_elevation(&submission.principal, request, &submission.command);
        is_elevated.map_err(|why| errors::failed_precondition(errors::rejection(&why)))?;
        // Islands have no elevations.
        request.elevation = None;
        Ok(submission)
    }

    /// Returns the status of an island that this node holds or has fully merged.
    fn status(&self, epoch: u64) -> Result<Response<api::IslandStatus>, Status> {
        let hosted = self.islands.get(epoch).and_then(|island| self.hosted_island_status(&island));
        let status = hosted.or_else(|| {
            let view = self.node.state().view();
            let given = view.centre().merge_of(epoch).filter(|given| given.whole)?;
            let island = Some(island_to_stored(&given.island));
            let state = State::GivenBack.into();
            Some(api::IslandStatus { island, state, ..Default::default() })
        });
        let unknown = || errors::not_found(error_text!("island-not-on-node"));
        status.map(Response::new).ok_or_else(unknown)
    }

    /// Returns the status of an island that this process still hosts.
    fn hosted_island_status(&self, island: &Node<RT>) -> Option<api::IslandStatus> {
        let (epoch, mut status) = {
            let view = island.state().view();
            let centre = view.centre();
            let own = centre.island()?;
            let contacts = centre.counts().0 as u32;
            let tables = centre.tables();
            let at_work = tables.agents().filter(|agent| agent.live_session().is_some());
            let state = if own.over.is_some() { State::Ended } else { State::Serves };
            let status = api::IslandStatus {
                island: Some(island_to_stored(&own.island)),
                state: state.into(),
                contacts,
                agents: at_work.count() as u32,
                to_give_back: own.closed.saturating_add(contacts),
                ended_by: own.ended_by.as_ref().map(ToString::to_string),
            };
            (own.island.epoch, status)
        };
        let view = self.node.state().view();
        match view.centre().merge_of(epoch) {
            Some(given) if given.whole => {
                status.set_state(State::GivenBack);
                status.to_give_back = 0;
            }
            Some(given) => {
                let given = given.closed.saturating_add(given.live);
                status.to_give_back = status.to_give_back.saturating_sub(given);
            }
            None => {}
        }
        Some(status)
    }
}

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> IslandsApi for IslandsService<RT> {
    async fn get_island(
        &self,
        request: Request<api::GetIslandRequest>,
    ) -> Result<Response<api::GetIslandResponse>, Status> {
        self.check_ready()?;
        let caller = authenticated_caller(&request)?;
        let Self { node, islands } = self;
        let quorum_age = islands.quorum_age(node);
        let after = islands.start_delay(node);
        let refuses = islands.rejection_reason(node, &caller.principal, false).unwrap_or_default();
        let island = islands.latest().and_then(|island| self.hosted_island_status(&island));
        let site = &node.directory().own_identity().site;
        let view = node.state().view();
        let centre = view.centre();
        let own = SiteId::new(site).ok().and_then(|site| centre.site(&site));
        let member = centre.node(NodeId(node.number()));
        let accepts_sessions =
            member.is_some_and(|member| member.role != NodeRole::Witness && !member.leaving);
        let (relay, callers_site) =
            (NodeId(node.number()), centre.site_of_principal(&caller.principal));
        Ok(Response::new(api::GetIslandResponse {
            relays_streams: callers_site.is_some_and(|site| centre.relays_streams(relay, site)),
            relays_sessions: callers_site.is_some_and(|site| centre.relays_sessions(relay, site)),
            accepts_sessions: Some(accepts_sessions),
            site_active: Some(own.is_some_and(|site| site.state.takes_offers())),
            node: node.number(),
            site: site.clone(),
            heard_ms: quorum_age.map(|quorum_age| quorum_age.as_millis() as u64),
            in_service: own.is_some_and(has_rejoined),
            after_ms: after.map(|after| after.as_millis() as u64),
            refuses,
            island,
            given_back: latest_merged(centre.merges())
                .into_iter()
                .map(given_back_to_stored)
                .collect(),
        }))
    }

    async fn begin(
        &self,
        request: Request<api::BeginIslandRequest>,
    ) -> Result<Response<api::IslandStatus>, Status> {
        self.check_ready()?;
        let caller = authenticated_caller(&request)?;
        let api::BeginIslandRequest { request, reason } = request.into_inner();
        let (epoch, node) = (RT::thread_rng().random_range(1..=u64::MAX), self.node.number());
        let isolated = Command::Isolated(Isolated { epoch, node });
        let isolated = self.submission(&caller, request, reason, isolated)?;
        let started = self.islands.begin(&self.node, caller.principal, epoch, isolated).await;
        self.status(started.map_err(refusal)?)
    }

    async fn end(
        &self,
        request: Request<api::EndIslandRequest>,
    ) -> Result<Response<api::IslandStatus>, Status> {
        self.check_ready()?;
        let caller = authenticated_caller(&request)?;
        let api::EndIslandRequest { epoch, request, reason } = request.into_inner();
        let is_ingress = request.is_none();
        let site = self.node.directory().own_identity().site.clone();
        let end = Command::EndIsland(EndIsland { site });
        let end = self.submission(&caller, request, reason, end)?;
        match self.islands.end(&self.node, epoch, end).await {
            // Wait for the merge, because the ingress switches to the cluster once this call
            // returns.
            Ok(()) if is_ingress => {
                self.islands.wait_merged(&self.node, epoch).await.map_err(refusal)?;
            }
            // An unknown island may already be fully merged.
            Ok(()) | Err(IslandError::NotFound) => {}
            Err(error) => return Err(refusal(error)),
        }
        self.status(epoch)
    }
}

/// Returns the most recently merged islands, ordered by epoch. A month of an unreliable link can
/// produce a thousand.
fn latest_merged<'a>(merged: impl Iterator<Item = &'a IslandMerge>) -> Vec<&'a IslandMerge> {
    let mut last: Vec<_> = merged.collect();
    last.sort_by_key(|given| Reverse(given.at));
    last.truncate(MERGED_ISLANDS_MAX);
    last.sort_by_key(|given| given.island.epoch);
    last
}

fn refusal(error: IslandError) -> Status {
    let message = errors::relayed(&error);
    match error {
        IslandError::Rejected(_) => errors::failed_precondition(message),
        IslandError::Unavailable(_) => errors::unavailable(message),
        IslandError::NotFound => errors::not_found(error_text!("island-not-on-node")),
    }
}

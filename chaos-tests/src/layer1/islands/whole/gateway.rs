//! A site's simulated gateway. It talks to nodes as the real one does, except that it uses
//! individual calls instead of long-lived streams.

use std::time::Duration;

use acd::Centre;
use acd::ids::{NodeId, PrincipalId, SiteId};
use client::islands::{Decision, Side};
use futures::future::join_all;
use hyper::Uri;
use node::rpc::Channel;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::api::v1::island_status::State;
use proto::api::v1::islands_client::IslandsClient;

use super::super::setup;
use super::super::site::SimSite;
use super::super::{LOST_TIMEOUT, POLL_INTERVAL};
use super::{IslandRun, SUBMIT_TIMEOUT};
use crate::history::Outcome;
use crate::sim::{NodeRuntime, lock};

/// Pause between two rounds of commands from a simulated gateway.
const PAUSE: Duration = Duration::from_millis(400);
/// Timeout for querying a node's island status. Reachable nodes respond immediately.
const STATUS_TIMEOUT: Duration = Duration::from_millis(300);
/// Timeout for starting or ending an island.
const SWITCH_TIMEOUT: Duration = Duration::from_secs(35);

pub(super) struct Gateway<'a> {
    run: &'a IslandRun,
    site: SimSite,
    connector: PrincipalId,
    /// A local node that has a quorum.
    local_node: Option<u64>,
}

impl<'a> Gateway<'a> {
    pub(super) fn new(run: &'a IslandRun, seed: u64, site: SiteId) -> Self {
        let connector = setup::connector_principal(&site);
        Self { run, site: SimSite::new(seed, site), connector, local_node: None }
    }

    /// Runs the gateway until the end of the run. Returns the number of acknowledged commands.
    pub(super) async fn run(mut self) -> usize {
        let (mut looks_at, mut acknowledged) = (0, 0);
        while !self.run.is_over.get() {
            if self.run.now() >= looks_at {
                looks_at = self.run.now() + POLL_INTERVAL;
                self.poll_nodes().await;
            }
            acknowledged += self.run_round().await;
            NodeRuntime::sleep(PAUSE).await;
        }
        self.site.report_waits(self.run.now(), &mut lock(&self.run.observations).liveness);
        acknowledged
    }

    /// Returns a client for a node's `Islands` service.
    fn islands_client(&self, node: u64) -> IslandsClient<Channel<NodeRuntime>> {
        let channel = self.run.transport.channel(&self.connector, node);
        IslandsClient::with_origin(channel, Uri::from_static("https://quorumcall"))
    }

    /// Polls the nodes' island status and, if necessary, switches the site between the cluster and
    /// an island.
    async fn poll_nodes(&mut self) {
        let request = (1..=self.run.topology.nodes.len() as u64).map(|node| {
            let mut islands = self.islands_client(node);
            async move {
                let says = islands.get_island(api::GetIslandRequest {});
                let says = NodeRuntime::timeout(STATUS_TIMEOUT, says).await.ok()?.ok()?;
                Some((node.to_string(), says.into_inner()))
            }
        });
        let answers: Vec<_> = join_all(request).await.into_iter().flatten().collect();
        let is_near = |says: &&api::GetIslandResponse| {
            let has_quorum = says.heard_ms.is_some_and(|ms| ms <= LOST_TIMEOUT);
            has_quorum && says.site == self.site.site.as_str()
        };
        let says = answers.iter().map(|(_, says)| says);
        self.local_node = says.filter(is_near).map(|says| says.node).min();
        match self.site.decide(self.run.now(), answers) {
            Decision::Stay => {}
            Decision::Begin(address) => {
                let mut islands = self.islands_client(number(&address));
                let response = islands.begin(api::BeginIslandRequest::default());
                let response = NodeRuntime::timeout(SWITCH_TIMEOUT, response).await;
                let status = response.ok().and_then(Result::ok);
                if let Some(island) = status.and_then(|status| status.into_inner().island) {
                    self.site.switch_side(self.site.island_side(island.epoch, address));
                }
            }
            Decision::Go(epoch, address) => {
                self.site.switch_side(self.site.island_side(epoch, address));
            }
            Decision::End(epoch, address) => {
                let mut islands = self.islands_client(number(&address));
                let ended = islands.end(api::EndIslandRequest { epoch, ..Default::default() });
                let ended = NodeRuntime::timeout(SWITCH_TIMEOUT, ended).await;
                let status = ended.ok().and_then(Result::ok);
                if status.is_some_and(|status| status.into_inner().state() == State::GivenBack) {
                    self.site.switch_side(Side::Cluster);
                }
            }
            Decision::Leave => self.site.switch_side(Side::Cluster),
        }
    }

    /// Runs the site's callers and agents for one round and submits their commands. Returns the
    /// number of acknowledged commands.
    async fn run_round(&mut self) -> usize {
        let run = self.run;
        let is_busy = run.has_load.get();
        self.site.advance_probe(run.now(), is_busy);
        let (node, island) = match &self.site.side {
            Side::Cluster => {
                (self.site.remote_node.as_deref().map(number).or(self.local_node), None)
            }
            Side::Island { epoch, address, .. } => (Some(number(address)), Some(*epoch)),
        };
        let own = run.transport.host(&self.connector);
        let reaches = |site: &SiteId| {
            !run.network.is_cut(own, run.transport.host(&setup::connector_principal(site)))
        };
        let request = node.and_then(|node| {
            let next_commands =
                |centre: &Centre| self.site.next_commands(centre, NodeId(node), reaches, is_busy);
            match island {
                Some(epoch) => lock(&run.observations).islands.get(&epoch).map(next_commands),
                None => run.cluster.read(node, next_commands),
            }
        });
        let (Some(node), Some(request)) = (node, request) else {
            self.site.step_disconnected(is_busy);
            return 0;
        };
        let outcomes = run.transport.submit_all(node, island, &request, SUBMIT_TIMEOUT).await;
        for (submission, outcome) in request.into_iter().zip(&outcomes) {
            for (held, verdict) in self.site.on_outcome(submission, outcome) {
                lock(&run.observations).sides.record_disconnect(&held, verdict, run.log_time());
            }
        }
        let last_index = outcomes.iter().filter_map(Outcome::index).max();
        match last_index {
            None if outcomes.is_empty() => {}
            None => self.site.step_disconnected(is_busy),
            Some(index) if island.is_none() => {
                self.site.last_executed = Some(run.now());
                // Provide read-your-writes consistency.
                if let Some(node) = run.cluster.node(node) {
                    let applied = node.state().wait_applied(index);
                    let _ = NodeRuntime::timeout(SUBMIT_TIMEOUT, applied).await;
                }
            }
            Some(_) => {}
        }
        let is_done = |outcome: &&Outcome| matches!(outcome, Outcome::Committed { .. });
        outcomes.iter().filter(is_done).count()
    }
}

/// Parses a node address, which in this simulation is the node ID.
fn number(address: &str) -> u64 {
    address.parse().expect("a number")
}

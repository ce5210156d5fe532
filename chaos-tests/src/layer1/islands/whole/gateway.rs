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

use super::super::city::City;
use super::super::setup::{self, NODES};
use super::super::{LOOKS_EVERY, LOST_AFTER};
use super::{ANSWERED_WITHIN, Run};
use crate::history::Outcome;
use crate::sim::{NodeRuntime, lock};

/// The pause between two rounds of commands.
const PAUSE: Duration = Duration::from_millis(400);
/// Timeout for a node's island status. Reachable nodes respond immediately.
const SAID_WITHIN: Duration = Duration::from_millis(300);
/// Timeout for starting or ending an island.
const CHANGED_WITHIN: Duration = Duration::from_secs(35);

pub(super) struct Gateway<'a> {
    run: &'a Run,
    city: City,
    connector: PrincipalId,
    /// A local node that has a quorum.
    near: Option<u64>,
}

impl<'a> Gateway<'a> {
    pub(super) fn new(run: &'a Run, seed: u64, site: SiteId) -> Self {
        let connector = setup::connector(&site);
        Self { run, city: City::new(seed, site), connector, near: None }
    }

    /// Runs the gateway until the end of the run. Returns the number of acknowledged commands.
    pub(super) async fn work(mut self) -> usize {
        let (mut looks_at, mut acknowledged) = (0, 0);
        while !self.run.is_over.get() {
            if self.run.now() >= looks_at {
                looks_at = self.run.now() + LOOKS_EVERY;
                self.look().await;
            }
            acknowledged += self.serve().await;
            NodeRuntime::sleep(PAUSE).await;
        }
        self.city.report_waits(self.run.now(), &mut lock(&self.run.seen).liveness);
        acknowledged
    }

    /// Returns a client for a node's `Islands` service.
    fn islands(&self, node: u64) -> IslandsClient<Channel<NodeRuntime>> {
        let channel = self.run.transport.channel(&self.connector, node);
        IslandsClient::with_origin(channel, Uri::from_static("https://quorumcall"))
    }

    /// Polls the nodes and acts on the decision.
    async fn look(&mut self) {
        let asked = (1..=NODES.len() as u64).map(|node| {
            let mut islands = self.islands(node);
            async move {
                let says = islands.get_island(api::GetIslandRequest {});
                let says = NodeRuntime::timeout(SAID_WITHIN, says).await.ok()?.ok()?;
                Some((node.to_string(), says.into_inner()))
            }
        });
        let answers: Vec<_> = join_all(asked).await.into_iter().flatten().collect();
        let is_near = |says: &&api::GetIslandResponse| {
            let hears = says.heard_ms.is_some_and(|ms| ms <= LOST_AFTER);
            hears && says.site == self.city.site.as_str()
        };
        let says = answers.iter().map(|(_, says)| says);
        self.near = says.filter(is_near).map(|says| says.node).min();
        match self.city.decide(self.run.now(), answers) {
            Decision::Stay => {}
            Decision::Begin(address) => {
                let mut islands = self.islands(number(&address));
                let begun = islands.begin(api::BeginIslandRequest::default());
                let begun = NodeRuntime::timeout(CHANGED_WITHIN, begun).await;
                let status = begun.ok().and_then(Result::ok);
                if let Some(island) = status.and_then(|status| status.into_inner().island) {
                    self.city.go_over(self.city.island(island.epoch, address));
                }
            }
            Decision::Go(epoch, address) => {
                self.city.go_over(self.city.island(epoch, address));
            }
            Decision::End(epoch, address) => {
                let mut islands = self.islands(number(&address));
                let ended = islands.end(api::EndIslandRequest { epoch, ..Default::default() });
                let ended = NodeRuntime::timeout(CHANGED_WITHIN, ended).await;
                let status = ended.ok().and_then(Result::ok);
                if status.is_some_and(|status| status.into_inner().state() == State::GivenBack) {
                    self.city.go_over(Side::Cluster);
                }
            }
            Decision::Leave => self.city.go_over(Side::Cluster),
        }
    }

    /// Runs the site's users for one round and submits their commands. Returns the number of
    /// acknowledged commands.
    async fn serve(&mut self) -> usize {
        let run = self.run;
        let is_busy = run.is_busy.get();
        self.city.probe(run.now(), is_busy);
        let (node, island) = match &self.city.side {
            Side::Cluster => (self.city.remote.as_deref().map(number).or(self.near), None),
            Side::Island { epoch, address, .. } => (Some(number(address)), Some(*epoch)),
        };
        let own = run.transport.host(&self.connector);
        let reaches =
            |site: &SiteId| !run.network.is_cut(own, run.transport.host(&setup::connector(site)));
        let asked = node.and_then(|node| {
            let act = |there: &Centre| self.city.act(there, NodeId(node), reaches, is_busy);
            match island {
                Some(epoch) => lock(&run.seen).islands.get(&epoch).map(act),
                None => run.cluster.read(node, act),
            }
        });
        let (Some(node), Some(asked)) = (node, asked) else {
            self.city.be_apart(is_busy);
            return 0;
        };
        let outcomes = run.transport.submit_all(node, island, &asked, ANSWERED_WITHIN).await;
        for (submission, outcome) in asked.into_iter().zip(&outcomes) {
            for (held, verdict) in self.city.hear(submission, outcome) {
                lock(&run.seen).sides.parted(&held, verdict, run.log_time());
            }
        }
        let known = outcomes.iter().filter_map(Outcome::index).max();
        match known {
            None if outcomes.is_empty() => {}
            None => self.city.be_apart(is_busy),
            Some(index) if island.is_none() => {
                self.city.carried_out = Some(run.now());
                // Provide read-your-writes consistency.
                if let Some(node) = run.cluster.node(node) {
                    let applied = node.state().wait_applied(index);
                    let _ = NodeRuntime::timeout(ANSWERED_WITHIN, applied).await;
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

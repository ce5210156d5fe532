//! Plays a schedule of mixed faults against complete nodes, which elect their own leaders.

use std::time::Duration;

use acd::command::{Command, Submission};
use openraft_rt::AsyncRuntime;

use super::super::plan::Plan;
use super::super::{STEP, setup};
use super::IslandRun;
use crate::cluster::ADMIN;
use crate::sim::{Host, NodeRuntime, lock};
use crate::workload::SplitMix64;

impl IslandRun {
    /// Injects and heals the mixed faults of `seed`. Returns the number of link failures and
    /// outages.
    pub(super) async fn inject_mixed_faults(&self, seed: u64) -> u64 {
        let plan = Plan::new(seed, &mut SplitMix64::new(seed, "islands"));
        if let Some(command) = setup::witness_command(self.topology) {
            self.submit_as_operator(self.cluster.leader().expect("no fault so far"), command);
        }
        for time in (STEP..plan.load_until).step_by(STEP as usize) {
            NodeRuntime::sleep(Duration::from_millis(STEP)).await;
            self.update_links(&plan, time);
            let leader = self.cluster.leader();
            for site in plan.sites() {
                let (id, is_drained) = (self.topology.sites[site], plan.is_drained(site, time));
                let command =
                    setup::drain_command(&lock(&self.observations).cluster, id, is_drained);
                if let Some((leader, command)) = leader.zip(command) {
                    self.submit_as_operator(leader, command);
                }
                self.record_exemption(&plan, site, time);
            }
        }
        plan.partition_count()
    }

    /// Cuts and heals the links that have changed since the previous step.
    fn update_links(&self, plan: &Plan, time: u64) {
        let hosts = |site: usize| self.hosts(|at| at == self.topology.sites[site]);
        for (first, second) in plan.sites().flat_map(|b| (0..b).map(move |a| (a, b))) {
            match [time - STEP, time].map(|time| plan.has_link(first, second, time)) {
                [true, false] => self.network.partition(&[&hosts(first), &hosts(second)]),
                [false, true] => self.network.heal_partition(&[&hosts(first), &hosts(second)]),
                _ => continue,
            }
            self.record_change();
        }
    }

    /// Records that the liveness invariant does not apply to `site`, if so.
    fn record_exemption(&self, plan: &Plan, site: usize, time: u64) {
        // A deposed leader may still consider itself the leader, but has no recent quorum.
        let leaders = self.cluster.leaders().into_iter().filter_map(|node| self.cluster.node(node));
        let leader = leaders.min_by_key(|node| node.freshness().age.unwrap_or(Duration::MAX));
        let leader = leader
            .map(|node| self.topology.site_index(self.topology.nodes[node.number() as usize - 1]));
        for node in self.topology.nodes_at(site) {
            self.cluster.read(node.0, |local| {
                let mut observations = lock(&self.observations);
                if !plan.requires_service(site, time, leader, (&observations.cluster, local)) {
                    let id = setup::site(self.topology.sites[site]);
                    observations.liveness.record_exemption(&id, self.now());
                }
            });
        }
    }

    /// Submits an operator's command to a node, without waiting for the outcome.
    fn submit_as_operator(&self, node_id: u64, command: Command) {
        let node = self.cluster.node(node_id).expect("no node crashes in this scenario");
        let submission = Submission::new(setup::principal(ADMIN), command);
        drop(self.world.spawn_on(Host::Node(node_id), async move { node.call(&submission).await }));
    }
}

//! Fault injection and healing.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures::future::join_all;
use proto::api::v1::{Freshness, Part};
use tokio::time::{Instant, sleep};

use super::RunError;
use super::cluster::Cluster;
use super::faults::{Fault, PlannedFault};
use super::net::{Net, SITES, nodes, nodes_of, site_of};
use super::transport::ProcessTransport;
use crate::history::Recorder;

/// Time limit for all nodes of a healthy cluster to follow one leader. Generous, to allow for a
/// busy machine.
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(60);
/// Time limit for a node to detect and log a fault.
const LOG_TIMEOUT: Duration = Duration::from_secs(20);
const POLL_INTERVAL: Duration = Duration::from_millis(50);
const HOUR_MS: i64 = 3_600_000;

/// Log message of a node whose clock is wrong.
const CLOCK_SKEW_LOG: &str = "clock skew detected";
const FULL_DISK_LOG: &str = "E-NODE-ENDED";
/// Log message of a node that was paused.
const STALLED_LOG: &str = "node stalled";
/// Messages that a leader logs when it cannot reach a site.
const SITE_UNREACHABLE_LOG: [&str; 3] = [
    "all nodes at the site are unreachable",
    "cannot reach any node at the site",
    "all its nodes are unreachable",
];
/// Text that no node may log, since injected faults are not bugs.
const BUG_LOG: &str = "this is a bug";

/// An interval in which `nodes` were down. The cluster was leaderless if one of them was the
/// leader.
#[derive(Clone, Debug)]
pub(super) struct Downtime {
    pub(super) nodes: Vec<u64>,
    /// Start of the downtime, in milliseconds since the history began.
    pub(super) from: u64,
    /// End of the downtime, or `None` if it lasts until another node becomes leader.
    pub(super) until: Option<u64>,
}

#[derive(Debug, Default)]
pub(super) struct InjectedFaults {
    /// Fault counts by name.
    pub(super) faults: BTreeMap<String, u64>,
    pub(super) downtimes: Vec<Downtime>,
    /// Fault descriptions, with their times in milliseconds since the history began.
    pub(super) timeline: Vec<(u64, String)>,
}

/// Injects faults into a cluster of processes.
#[derive(Clone)]
pub(super) struct Injector {
    pub(super) cluster: Arc<Cluster>,
    pub(super) net: Arc<Net>,
    pub(super) transport: Arc<ProcessTransport>,
    pub(super) recorder: Recorder,
}

impl Injector {
    /// Returns the status of every node that responds.
    pub(super) async fn node_statuses(&self) -> Vec<Freshness> {
        let responses = join_all(nodes().map(|node| self.transport.status(node))).await;
        responses.into_iter().flatten().filter_map(|status| status.freshness).collect()
    }

    /// Returns the node that reports itself as leader in the highest term.
    pub(super) async fn leader(&self) -> Option<u64> {
        let statuses = self.node_statuses().await;
        let leads = statuses.iter().filter(|node| node.part() == Part::Leader);
        leads.max_by_key(|node| node.term).map(|node| node.node)
    }

    /// Waits until all nodes follow one leader, and returns it.
    pub(super) async fn wait_for_leader(&self) -> Result<u64, RunError> {
        let until = Instant::now() + RECOVERY_TIMEOUT;
        loop {
            let statuses = self.node_statuses().await;
            if let Some(leader) = statuses.first().and_then(|node| node.leader)
                && statuses.len() == nodes().count()
                && statuses.iter().all(|node| node.leader == Some(leader))
            {
                return Ok(leader);
            }
            if Instant::now() > until {
                let views: Vec<_> = statuses.iter().map(|n| (n.node, n.term, n.leader)).collect();
                return Err(RunError(format!(
                    "without faults, the nodes still disagree on the leader after \
                     {RECOVERY_TIMEOUT:?}: (node, term, leader) {views:?}"
                )));
            }
            sleep(POLL_INTERVAL).await;
        }
    }

    /// Injects the faults of `plan` until `within` has elapsed. All faults are healed on return.
    pub(super) async fn execute(
        &self,
        plan: impl Iterator<Item = PlannedFault>,
        within: Duration,
    ) -> Result<InjectedFaults, RunError> {
        let mut injected = InjectedFaults::default();
        let until = Instant::now() + within;
        for PlannedFault { delay, fault, duration } in plan {
            sleep(delay).await;
            let leader = self.wait_for_leader().await?;
            // Stop before a fault that would outlast the run.
            if Instant::now() + duration > until {
                break;
            }
            *injected.faults.entry(fault.name().to_owned()).or_default() += 1;
            let what = format!("{fault:?} for {duration:?}; node {leader} leads");
            injected.timeline.push((self.recorder.now(), what));
            self.inject(fault, leader, duration, &mut injected).await?;
            injected.timeline.push((self.recorder.now(), "all is healed".to_owned()));
        }
        sleep(until.saturating_duration_since(Instant::now())).await;
        self.wait_for_leader().await?;
        Ok(injected)
    }

    async fn inject(
        &self,
        fault: Fault,
        leader: u64,
        duration: Duration,
        injected: &mut InjectedFaults,
    ) -> Result<(), RunError> {
        let site = site_of(leader);
        match fault {
            Fault::KillSite => {
                injected.downtimes.push(self.kill(leader, nodes_of(site)));
                sleep(duration).await;
                self.start(nodes_of(site))?;
            }
            Fault::LoseQuorum => {
                // Pick the largest other site, so that the remaining nodes have no quorum.
                let others = (0..SITES.len()).filter(|other| *other != site);
                let other = others.max_by_key(|other| nodes_of(*other).len()).unwrap_or(site);
                let all: Vec<_> = nodes_of(site).into_iter().chain(nodes_of(other)).collect();
                injected.downtimes.push(self.kill(leader, all.clone()));
                sleep(duration).await;
                self.start(all)?;
            }
            Fault::BlackHole => self.cut_links(site, duration, |net| net.partition(site)).await?,
            Fault::DropOutbound => {
                self.cut_links(site, duration, |net| net.drop_outbound(site)).await?
            }
            Fault::DropInbound => {
                self.cut_links(site, duration, |net| net.drop_inbound(site)).await?
            }
            Fault::PauseLeader => {
                let before = count(&self.cluster.output(leader), STALLED_LOG);
                self.cluster.pause(leader)?;
                let from = self.recorder.now();
                sleep(duration).await;
                let until = Some(self.recorder.now());
                self.cluster.resume(leader)?;
                injected.downtimes.push(Downtime { nodes: vec![leader], from, until });
                if !eventually(|| count(&self.cluster.output(leader), STALLED_LOG) > before).await {
                    let last = self.cluster.output_tail(leader);
                    return Err(RunError(format!(
                        "node {leader} did not log its stall of {duration:?}: {last}"
                    )));
                }
            }
            Fault::FullDisk => {
                let before = self.cluster.output(leader);
                self.cluster.fill_disk(leader)?;
                let code = self.cluster.wait_for_exit(leader, LOG_TIMEOUT).await;
                let logged = self.cluster.output(leader);
                let more = |needle| count(&logged, needle) > count(&before, needle);
                if code != Some(1) || !more(FULL_DISK_LOG) || more(BUG_LOG) {
                    let last = self.cluster.output_tail(leader);
                    return Err(RunError(format!(
                        "the disk of node {leader} is full, and it does not end with code 1 and \
                         {FULL_DISK_LOG}, but with {code:?}: {last}"
                    )));
                }
                sleep(duration).await;
                self.start(vec![leader])?;
            }
            Fault::ClockJump { ahead } => {
                self.cluster.clocks().set_offset(leader, if ahead { HOUR_MS } else { -HOUR_MS })?;
                let noticed = self.wait_for_skew_handover(leader).await;
                sleep(duration).await;
                self.cluster.clocks().set_offset(leader, 0)?;
                noticed?;
            }
        }
        Ok(())
    }

    /// Kills `leader` and then the rest of `victims`, and returns the resulting downtime.
    pub(super) fn kill(&self, leader: u64, victims: Vec<u64>) -> Downtime {
        self.cluster.kill(leader);
        let from = self.recorder.now();
        for node in victims.iter().filter(|node| **node != leader) {
            self.cluster.kill(*node);
        }
        Downtime { nodes: victims, from, until: None }
    }

    /// Pauses the process of `leader` and then the rest of `victims`, and returns the resulting
    /// downtime.
    pub(super) fn freeze(&self, leader: u64, victims: Vec<u64>) -> Result<Downtime, RunError> {
        self.cluster.pause(leader)?;
        let from = self.recorder.now();
        victims
            .iter()
            .filter(|node| **node != leader)
            .try_for_each(|node| self.cluster.pause(*node))?;
        Ok(Downtime { nodes: victims, from, until: None })
    }

    pub(super) fn thaw(&self, all: Vec<u64>) -> Result<(), RunError> {
        all.into_iter().try_for_each(|node| self.cluster.resume(node))
    }

    pub(super) fn start(&self, all: Vec<u64>) -> Result<(), RunError> {
        all.into_iter().try_for_each(|node| self.cluster.start(node))
    }

    /// Cuts a site's links by calling `cut_links`. The fault lasts for at least `duration`, and
    /// until a node has logged the site as unreachable.
    async fn cut_links(
        &self,
        site_index: usize,
        duration: Duration,
        cut: impl FnOnce(&Net),
    ) -> Result<(), RunError> {
        let site = format!("\"site\":\"{}\"", SITES[site_index]);
        let is_unreachable_line = |line: &&str| {
            SITE_UNREACHABLE_LOG.iter().any(|text| line.contains(text)) && line.contains(&site)
        };
        let logged = || -> usize {
            nodes()
                .map(|node| self.cluster.output(node).lines().filter(is_unreachable_line).count())
                .sum()
        };
        let before = logged();
        cut(&self.net);
        sleep(duration).await;
        let is_logged = eventually(|| logged() > before).await;
        self.net.heal();
        match is_logged {
            true => Ok(()),
            false => Err(RunError(format!("no node reports {} as unreachable", SITES[site_index]))),
        }
    }

    /// Waits until the leader has logged its clock skew and another node has taken over.
    async fn wait_for_skew_handover(&self, leader: u64) -> Result<(), RunError> {
        let before = count(&self.cluster.output(leader), CLOCK_SKEW_LOG);
        let until = Instant::now() + LOG_TIMEOUT;
        loop {
            let logged = count(&self.cluster.output(leader), CLOCK_SKEW_LOG) > before;
            let leads = self.leader().await;
            if logged && leads.is_some_and(|leads| leads != leader) {
                return Ok(());
            }
            if Instant::now() > until {
                return Err(RunError(format!(
                    "the clock of node {leader} jumped an hour; logged: {logged}; node \
                     {leads:?} leads: {}",
                    self.cluster.output_tail(leader)
                )));
            }
            sleep(POLL_INTERVAL).await;
        }
    }
}

/// Returns whether the condition becomes true within [`LOG_TIMEOUT`].
async fn eventually(condition: impl Fn() -> bool) -> bool {
    let until = Instant::now() + LOG_TIMEOUT;
    while !condition() {
        if Instant::now() > until {
            return false;
        }
        sleep(POLL_INTERVAL).await;
    }
    true
}

fn count(text: &str, needle: &str) -> usize {
    text.matches(needle).count()
}

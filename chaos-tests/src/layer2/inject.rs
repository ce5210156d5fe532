//! Fault injection and healing.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures::future::join_all;
use proto::api::v1::{Freshness, Part};
use tokio::time::{Instant, sleep};

use super::Trouble;
use super::cluster::Cluster;
use super::faults::{Fault, Planned};
use super::net::{CITIES, Net, city_of, nodes, nodes_of};
use super::transport::ProcessTransport;
use crate::history::Recorder;

/// Time limit for all nodes of a healthy cluster to follow one leader. Generous, to allow for a
/// busy machine.
const RECOVERS_WITHIN: Duration = Duration::from_secs(60);
/// Time limit for a node to detect and log a fault.
const SAYS_WITHIN: Duration = Duration::from_secs(20);
const LOOK_EVERY: Duration = Duration::from_millis(50);
const HOUR_MS: i64 = 3_600_000;

/// Log message of a node whose clock is wrong.
const WRONG_CLOCK: &str = "clock skew detected";
const FULL_DISK: &str = "E-NODE-ENDED";
/// Log message of a node that was paused.
const STOOD_STILL: &str = "node stalled";
/// Log messages of a leader that cannot reach a site.
const SILENT_CITY: [&str; 3] = [
    "all nodes at the site are unreachable",
    "cannot reach any node at the site",
    "all its nodes are unreachable",
];
/// Text that no node may log, since injected faults are not bugs.
const A_BUG: &str = "this is a bug";

/// An interval in which `nodes` were down. The cluster was leaderless if one of them was the
/// leader.
#[derive(Clone, Debug)]
pub(super) struct Silence {
    pub(super) nodes: Vec<u64>,
    /// Start, in milliseconds since the history began.
    pub(super) from: u64,
    /// End, or `None` if the interval lasts until another node leads.
    pub(super) until: Option<u64>,
}

#[derive(Debug, Default)]
pub(super) struct Injected {
    /// Fault counts by name.
    pub(super) faults: BTreeMap<String, u64>,
    pub(super) silences: Vec<Silence>,
    /// Fault descriptions, with their times in milliseconds since the history began.
    pub(super) chronicle: Vec<(u64, String)>,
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
    pub(super) async fn look(&self) -> Vec<Freshness> {
        let asked = join_all(nodes().map(|node| self.transport.status(node))).await;
        asked.into_iter().flatten().filter_map(|status| status.freshness).collect()
    }

    /// Returns the node that reports itself as leader in the highest term.
    pub(super) async fn leader(&self) -> Option<u64> {
        let looked = self.look().await;
        let leads = looked.iter().filter(|node| node.part() == Part::Leader);
        leads.max_by_key(|node| node.term).map(|node| node.node)
    }

    /// Waits until all nodes follow one leader, and returns it.
    pub(super) async fn one_leads(&self) -> Result<u64, Trouble> {
        let until = Instant::now() + RECOVERS_WITHIN;
        loop {
            let looked = self.look().await;
            if let Some(leader) = looked.first().and_then(|node| node.leader)
                && looked.len() == nodes().count()
                && looked.iter().all(|node| node.leader == Some(leader))
            {
                return Ok(leader);
            }
            if Instant::now() > until {
                let heard: Vec<_> = looked.iter().map(|n| (n.node, n.term, n.leader)).collect();
                return Err(Trouble(format!(
                    "nothing is wrong, and not all nodes follow one leader after \
                     {RECOVERS_WITHIN:?}: (node, term, leader) {heard:?}"
                )));
            }
            sleep(LOOK_EVERY).await;
        }
    }

    /// Executes `plan` for the duration `within`. All faults are healed on return.
    pub(super) async fn carry_out(
        &self,
        plan: impl Iterator<Item = Planned>,
        within: Duration,
    ) -> Result<Injected, Trouble> {
        let mut injected = Injected::default();
        let until = Instant::now() + within;
        for Planned { after, fault, lasts } in plan {
            if matches!(fault, Fault::ClockJump { .. }) && !self.cluster.clocks().can_be_set() {
                continue;
            }
            sleep(after).await;
            let leader = self.one_leads().await?;
            // Stop before a fault that would outlast the run.
            if Instant::now() + lasts > until {
                break;
            }
            *injected.faults.entry(fault.name().to_owned()).or_default() += 1;
            let what = format!("{fault:?} for {lasts:?}; node {leader} leads");
            injected.chronicle.push((self.recorder.now(), what));
            self.inject(fault, leader, lasts, &mut injected).await?;
            injected.chronicle.push((self.recorder.now(), "all is healed".to_owned()));
        }
        sleep(until.saturating_duration_since(Instant::now())).await;
        self.one_leads().await?;
        Ok(injected)
    }

    async fn inject(
        &self,
        fault: Fault,
        leader: u64,
        lasts: Duration,
        injected: &mut Injected,
    ) -> Result<(), Trouble> {
        let city = city_of(leader);
        match fault {
            Fault::KillCity => {
                injected.silences.push(self.kill(leader, nodes_of(city)));
                sleep(lasts).await;
                self.start(nodes_of(city))?;
            }
            Fault::LoseQuorum => {
                // Pick the largest other site, so that the remaining nodes have no quorum.
                let others = (0..CITIES.len()).filter(|other| *other != city);
                let other = others.max_by_key(|other| nodes_of(*other).len()).unwrap_or(city);
                let all: Vec<_> = nodes_of(city).into_iter().chain(nodes_of(other)).collect();
                injected.silences.push(self.kill(leader, all.clone()));
                sleep(lasts).await;
                self.start(all)?;
            }
            Fault::BlackHole => self.cut(city, lasts, |net| net.cut_off(city)).await?,
            Fault::MuteCity => self.cut(city, lasts, |net| net.mute(city)).await?,
            Fault::DeafCity => self.cut(city, lasts, |net| net.deafen(city)).await?,
            Fault::PauseLeader => {
                let before = count(&self.cluster.said(leader), STOOD_STILL);
                self.cluster.pause(leader)?;
                let from = self.recorder.now();
                sleep(lasts).await;
                let until = Some(self.recorder.now());
                self.cluster.resume(leader)?;
                injected.silences.push(Silence { nodes: vec![leader], from, until });
                if !soon(|| count(&self.cluster.said(leader), STOOD_STILL) > before).await {
                    let last = self.cluster.last_words(leader);
                    return Err(Trouble(format!(
                        "node {leader} stood still for {lasts:?}, and does not say so: {last}"
                    )));
                }
            }
            Fault::FullDisk => {
                let before = self.cluster.said(leader);
                self.cluster.fill_disk(leader)?;
                let code = self.cluster.ended(leader, SAYS_WITHIN).await;
                let said = self.cluster.said(leader);
                let more = |words| count(&said, words) > count(&before, words);
                if code != Some(1) || !more(FULL_DISK) || more(A_BUG) {
                    let last = self.cluster.last_words(leader);
                    return Err(Trouble(format!(
                        "the disk of node {leader} is full, and it does not end with code 1 and \
                         {FULL_DISK}, but with {code:?}: {last}"
                    )));
                }
                sleep(lasts).await;
                self.start(vec![leader])?;
            }
            Fault::ClockJump { ahead } => {
                self.cluster.clocks().set(leader, if ahead { HOUR_MS } else { -HOUR_MS })?;
                let noticed = self.gives_lead_away_for_its_clock(leader).await;
                sleep(lasts).await;
                self.cluster.clocks().set(leader, 0)?;
                noticed?;
            }
        }
        Ok(())
    }

    /// Kills nodes, the leader first.
    pub(super) fn kill(&self, leader: u64, all: Vec<u64>) -> Silence {
        self.cluster.kill(leader);
        let from = self.recorder.now();
        for node in all.iter().filter(|node| **node != leader) {
            self.cluster.kill(*node);
        }
        Silence { nodes: all, from, until: None }
    }

    /// Freezes nodes, the leader first.
    pub(super) fn freeze(&self, leader: u64, all: Vec<u64>) -> Result<Silence, Trouble> {
        self.cluster.pause(leader)?;
        let from = self.recorder.now();
        all.iter()
            .filter(|node| **node != leader)
            .try_for_each(|node| self.cluster.pause(*node))?;
        Ok(Silence { nodes: all, from, until: None })
    }

    pub(super) fn thaw(&self, all: Vec<u64>) -> Result<(), Trouble> {
        all.into_iter().try_for_each(|node| self.cluster.resume(node))
    }

    pub(super) fn start(&self, all: Vec<u64>) -> Result<(), Trouble> {
        all.into_iter().try_for_each(|node| self.cluster.start(node))
    }

    /// Cuts a site's links for at least `lasts`, and until a node has logged the site as
    /// unreachable.
    async fn cut(
        &self,
        city: usize,
        lasts: Duration,
        cut: impl FnOnce(&Net),
    ) -> Result<(), Trouble> {
        let site = format!("\"site\":\"{}\"", CITIES[city]);
        let silent = |line: &&str| {
            SILENT_CITY.iter().any(|text| line.contains(text)) && line.contains(&site)
        };
        let said = || -> usize {
            nodes().map(|node| self.cluster.said(node).lines().filter(silent).count()).sum()
        };
        let before = said();
        cut(&self.net);
        sleep(lasts).await;
        let is_said = soon(|| said() > before).await;
        self.net.heal();
        match is_said {
            true => Ok(()),
            false => Err(Trouble(format!("nobody says that {} does not answer", CITIES[city]))),
        }
    }

    /// Waits until the leader has logged its clock skew and another node has taken over.
    async fn gives_lead_away_for_its_clock(&self, leader: u64) -> Result<(), Trouble> {
        let before = count(&self.cluster.said(leader), WRONG_CLOCK);
        let until = Instant::now() + SAYS_WITHIN;
        loop {
            let said = count(&self.cluster.said(leader), WRONG_CLOCK) > before;
            let leads = self.leader().await;
            if said && leads.is_some_and(|leads| leads != leader) {
                return Ok(());
            }
            if Instant::now() > until {
                return Err(Trouble(format!(
                    "the clock of node {leader} jumped an hour; it said so: {said}; node \
                     {leads:?} leads: {}",
                    self.cluster.last_words(leader)
                )));
            }
            sleep(LOOK_EVERY).await;
        }
    }
}

/// Returns whether the condition becomes true within [`SAYS_WITHIN`].
async fn soon(is_so: impl Fn() -> bool) -> bool {
    let until = Instant::now() + SAYS_WITHIN;
    while !is_so() {
        if Instant::now() > until {
            return false;
        }
        sleep(LOOK_EVERY).await;
    }
    true
}

fn count(text: &str, words: &str) -> usize {
    text.matches(words).count()
}

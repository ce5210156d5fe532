//! Starting, aborting and ending drills.

use alloc::format;
use alloc::vec::Vec;

use crate::apply::configuration::objects::check_revision;
use crate::apply::{Outcome, unknown_object};
use crate::channel::Channel;
use crate::drill::{Aborted, Drill, DrillMeasurements, DrillPlan, LogCheck, Phase, Scenario};
use crate::event::{Event, SiteState};
use crate::ids::{DrillId, NodeId, PrincipalId, Revision, SiteId};
use crate::limits;
use crate::members::{VoterCandidate, spread};
use crate::metrics::QueueCounters;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::site::{NodeRole, Site};
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::text::Label;

impl Centre {
    pub(super) fn start_drill(
        &mut self,
        principal: &PrincipalId,
        reason: Option<&Label>,
        plan: DrillPlan,
        expected: Option<Revision>,
        island: bool,
    ) -> Outcome {
        self.check_drill(&plan, expected, island)?;

        let now = self.clocks.now;
        let id = DrillId(
            self.features.drills.recent.last().map_or(1, |last| last.id.0.saturating_add(1)),
        );
        let until = now.plus(plan.duration);
        let nodes = self.nodes().filter(|(_, site)| plan.scenario.is_fenced(site.as_str()));
        let nodes = nodes.map(|(node, _)| node).collect();
        self.events.push(Event::DrillStarted {
            drill: id,
            site: plan.site().clone(),
            duration: plan.duration,
            until,
        });
        // A real loss has this effect after the first failed call.
        if let Scenario::PbxLoss { site } = &plan.scenario
            && let Some(site) = self.sites.find(site.as_str())
        {
            self.mark_phones_unreachable(site, until);
        }
        if self.features.drills.recent.len() == limits::DRILLS_KEPT {
            self.features.drills.recent.remove(0);
        }
        self.features.drills.recent.push(Drill {
            id,
            plan,
            by: principal.clone(),
            reason: reason.cloned(),
            index: self.entry.index,
            started: now,
            until,
            nodes,
            aborted: None,
            ended: None,
            facts: DrillMeasurements { stillness_from: now, ..DrillMeasurements::default() },
            logs: Vec::new(),
            before: self.recent_counters(),
            during: QueueCounters::default(),
            after: QueueCounters::default(),
            island,
        });
        Ok(Reply::DrillStarted { drill: id, until })
    }

    pub(super) fn abort_drill(&mut self, by: &PrincipalId, drill: DrillId, why: Label) -> Outcome {
        let at = self.clocks.now;
        let found = self.find_drill(drill)?;
        if found.phase(at) != Phase::Failing {
            return Err(Rejection::DrillOver { drill });
        }
        found.aborted = Some(Aborted { at, by: by.clone(), why });
        self.events.push(Event::DrillAborted { drill });
        self.end_simulated_pbx_loss();
        Ok(Reply::Done)
    }

    /// Routes other sites' calls to the drilled site again, if the latest drill is of a PBX and
    /// ends early.
    fn end_simulated_pbx_loss(&mut self) {
        if let Some(drill) = self.features.drills.recent.last()
            && let Scenario::PbxLoss { site } = &drill.plan.scenario
        {
            let (site, until) = (site.clone(), drill.until);
            self.mark_phones_reachable(&site, until);
        }
    }

    pub(super) fn end_drill(&mut self, drill: DrillId, logs: Vec<LogCheck>) -> Outcome {
        let now = self.clocks.now;
        let orphans = self.drill_orphan_count(drill);
        let found = self.find_drill(drill)?;
        match found.phase(now) {
            Phase::Failing => return Err(Rejection::DrillRunning { drill }),
            // A new leader may repeat its predecessor's command.
            Phase::Over => return Ok(Reply::Done),
            Phase::Recovering => {}
        }
        found.ended = Some(now);
        found.logs = logs;
        found.facts.parted = found.facts.parted.saturating_add(orphans);
        self.events.push(Event::DrillEnded { drill });
        Ok(Reply::Done)
    }

    /// Ends a running drill, whatever it has measured, when the cluster is recovered from a single
    /// node.
    pub(super) fn close_drill(&mut self, node: NodeId) {
        let now = self.clocks.now;
        let Some(drill) =
            self.features.drills.recent.last_mut().filter(|drill| drill.ended.is_none())
        else {
            return;
        };
        if drill.phase(now) == Phase::Failing {
            let by = PrincipalId::new(&format!("node-{}", node.0));
            let why = Label::new("the cluster began anew");
            // Both values are always valid.
            if let (Ok(by), Ok(why)) = (by, why) {
                drill.aborted = Some(Aborted { at: now, by, why });
                self.events.push(Event::DrillAborted { drill: drill.id });
            }
        }
        drill.ended = Some(now);
        self.events.push(Event::DrillEnded { drill: drill.id });
        self.end_simulated_pbx_loss();
    }

    fn find_drill(&mut self, drill: DrillId) -> Result<&mut Drill, Rejection> {
        let found = self.features.drills.recent.iter_mut().find(|existing| existing.id == drill);
        found.ok_or_else(|| unknown_object("drill", &format!("{drill}")))
    }

    // -- Preconditions ----------------------------------------------------------------------------

    /// Checks a plan and all preconditions of its drill.
    pub(super) fn check_drill(
        &self,
        plan: &DrillPlan,
        expected: Option<Revision>,
        island: bool,
    ) -> Result<(), Rejection> {
        plan.check(island)?;
        if let Some(drill) = self.running_drill() {
            return Err(Rejection::DrillRunning { drill: drill.id });
        }
        let slot = self.find_site(plan.site())?;
        let revision = self.sites.get(slot).revision;
        check_revision(plan.site().as_str(), expected, Some(revision))?;
        self.check_cluster_healthy()?;
        // A failed link can take either end out of service until leadership has moved.
        for site in plan.scenario.fenced_sites() {
            self.check_drill_is_safe(self.find_site(site)?)?;
        }
        if let Scenario::PbxLoss { site } = &plan.scenario {
            self.check_pbx_drill_is_safe(site)?;
        }
        if island && self.sites.get(slot).options.island.is_none() {
            let site = plan.site().as_str().into();
            let why = "nobody would serve its callers, as `island` is not set for it";
            return Err(Rejection::DrillUnsafe { site, why });
        }
        if let Some(call) = &plan.test_call {
            let config = &self.queues.get(self.find_queue(&call.queue)?).config;
            if !config.channels.contains(Channel::Voice) {
                return Err(Rejection::ChannelNotTaken { queue: config.id.as_str().into() });
            }
        }
        if !plan.overload {
            plan.scenario.sites().try_for_each(|site| self.check_drill_staffing(site))?;
        }
        Ok(())
    }

    /// Rejects a drill of a site's PBX unless an ingress of another site is connected.
    fn check_pbx_drill_is_safe(&self, site: &SiteId) -> Result<(), Rejection> {
        let is_elsewhere = |ingress: &PrincipalId| {
            self.principal(ingress).and_then(|it| it.site.as_ref()).is_some_and(|at| at != site)
        };
        let mut attached = self.ingresses.iter().filter(|(_, nodes)| !nodes.is_empty());
        if attached.any(|(ingress, _)| is_elsewhere(ingress)) {
            return Ok(());
        }
        let why = "no other site has a connected ingress that could take the calls";
        Err(Rejection::DrillUnsafe { site: site.as_str().into(), why })
    }

    /// Rejects a drill while any site is unhealthy or any node is leaving.
    fn check_cluster_healthy(&self) -> Result<(), Rejection> {
        let unwell = |site: &&Site| site.state != SiteState::Active || site.silent;
        if let Some(site) = self.sites.iter().filter(unwell).min_by_key(|site| site.id()) {
            let state = if site.silent { "silent" } else { site.state.word() };
            return Err(Rejection::WrongSiteState { site: site.id().as_str().into(), state });
        }
        match self.nodes.values().find(|node| node.leaving) {
            Some(node) => Err(Rejection::NodeLeaving { node: node.id }),
            None => Ok(()),
        }
    }

    /// Rejects a drill of a site unless the remaining sites would keep a quorum and have a node
    /// that the drilled site's users could connect to.
    fn check_drill_is_safe(&self, slot: Slot<Site>) -> Result<(), Rejection> {
        let is_unsafe = |why| {
            let site = self.sites.get(slot).id().as_str().into();
            Err(Rejection::DrillUnsafe { site, why })
        };
        if self.replay {
            return is_unsafe(
                "its clients own the time of the log, and its nodes could not tell when it is over",
            );
        }
        if !self.nodes.values().any(|node| node.site == slot) {
            return is_unsafe("it has no nodes, there is nothing to lose");
        }
        let takes_people =
            |site: Slot<Site>, role: NodeRole| site != slot && role != NodeRole::Witness;
        if !self.nodes.values().any(|node| takes_people(node.site, node.role)) {
            return is_unsafe("no other city could take its people in");
        }
        let voter_sites = self.members().filter(|(node, _)| node.role.votes());
        let voter_sites: Vec<_> = voter_sites
            .map(|(node, site)| VoterCandidate { node: node.id, site, votes: true })
            .collect();
        let voters = spread(&voter_sites);
        let present = |node: &&NodeId| self.nodes.get(node).is_some_and(|n| n.site == slot);
        let present = voters.iter().filter(present).count();
        if (voters.len() - present) * 2 <= voters.len() {
            return is_unsafe("without its voters there is no majority");
        }
        Ok(())
    }

    /// Rejects a drill of `site` if losing that site's agents would overload a queue. Scans every
    /// agent and contact once, as a real site loss does.
    fn check_drill_staffing(&self, site: &SiteId) -> Result<(), Rejection> {
        let board = self.board();
        let impact = board.site_impact(site, &self.attached_only_at(site));
        let short =
            impact.iter().flat_map(|impact| &impact.queues).find(|queue| queue.falls_short());
        match short {
            Some(short) => {
                Err(Rejection::DrillOverload { queue: short.queue.id().as_str().into() })
            }
            None => Ok(()),
        }
    }

    /// Returns the sum of all queues' counters over the current and the previous statistics
    /// interval, as the baseline for a drill's report.
    fn recent_counters(&self) -> QueueCounters {
        let mut sum = QueueCounters::default();
        for queue in self.queues.iter() {
            let block = queue.metrics.at(self.clocks.now, &self.settings);
            sum.merge(&block.previous);
            sum.merge(&block.interval);
        }
        sum
    }
}

//! Drills: preconditions and measurements.
//!
//! Measurements are derived from each command's events after the fact, so a drill never changes the
//! contact centre's behaviour.

use alloc::format;
use alloc::vec::Vec;

use super::configure::check_revision;
use super::{Outcome, unknown_object};
use crate::centre::Centre;
use crate::command::DrillCommand;
use crate::contact::{Contact, Stage};
use crate::drill::{Aborted, Drill, DrillMeasurements, DrillPlan, LogCheck, NewLeader, Phase};
use crate::event::{AgentEvent, ContactEvent, Event, OfferEnd, SiteState};
use crate::ids::{AgentId, ContactId, DrillId, NodeId, PrincipalId, Revision, SiteId};
use crate::island::IslandMerge;
use crate::limits;
use crate::members::{VoterCandidate, spread};
use crate::metrics::QueueCounters;
use crate::record::Outcome as Ending;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::site::{NodeRole, Site};
use crate::table::Slot;
use crate::text::Label;
use crate::time::LogTime;

impl Centre {
    pub(super) fn drill_command(
        &mut self,
        principal: &PrincipalId,
        reason: Option<&Label>,
        command: DrillCommand,
    ) -> Outcome {
        match command {
            DrillCommand::Start { plan, expected } => {
                self.start_drill(principal, reason, plan, expected, false)
            }
            DrillCommand::Isolate { plan, expected } => {
                self.start_drill(principal, reason, plan, expected, true)
            }
            DrillCommand::Abort { drill, why } => self.abort_drill(principal, drill, why),
            DrillCommand::End { drill, logs } => self.end_drill(drill, logs),
        }
    }

    fn start_drill(
        &mut self,
        principal: &PrincipalId,
        reason: Option<&Label>,
        plan: DrillPlan,
        expected: Option<Revision>,
        island: bool,
    ) -> Outcome {
        plan.check()?;
        if let Some(drill) = self.running_drill() {
            return Err(Rejection::DrillRunning { drill: drill.id });
        }
        let slot = self.find_site(plan.site())?;
        let revision = self.sites.get(slot).revision;
        check_revision(plan.site().as_str(), expected, Some(revision))?;
        self.check_cluster_healthy()?;
        self.check_drill_is_safe(slot)?;
        if island && self.sites.get(slot).options.island.is_none() {
            let site = plan.site().as_str().into();
            let why = "nobody would serve its callers, as `island` is not set for it";
            return Err(Rejection::DrillUnsafe { site, why });
        }
        if !plan.overload {
            self.check_drill_staffing(plan.site())?;
        }
        let now = self.clocks.now;
        let id = DrillId(self.drills.last().map_or(1, |last| last.id.0.saturating_add(1)));
        let until = now.plus(plan.duration);
        let nodes = self.nodes.values().filter(|node| node.site == slot).map(|node| node.id);
        let nodes = nodes.collect();
        self.events.push(Event::DrillStarted {
            drill: id,
            site: plan.site().clone(),
            duration: plan.duration,
            until,
        });
        if self.drills.len() == limits::DRILLS_KEPT {
            self.drills.remove(0);
        }
        self.drills.push(Drill {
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

    fn abort_drill(&mut self, by: &PrincipalId, drill: DrillId, why: Label) -> Outcome {
        let at = self.clocks.now;
        let found = self.find_drill(drill)?;
        if found.phase(at) != Phase::Failing {
            return Err(Rejection::DrillOver { drill });
        }
        found.aborted = Some(Aborted { at, by: by.clone(), why });
        self.events.push(Event::DrillAborted { drill });
        Ok(Reply::Done)
    }

    fn end_drill(&mut self, drill: DrillId, logs: Vec<LogCheck>) -> Outcome {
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
        let Some(drill) = self.drills.last_mut().filter(|drill| drill.ended.is_none()) else {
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
    }

    fn find_drill(&mut self, drill: DrillId) -> Result<&mut Drill, Rejection> {
        let found = self.drills.iter_mut().find(|existing| existing.id == drill);
        found.ok_or_else(|| unknown_object("drill", &format!("{drill}")))
    }

    // -- Preconditions ----------------------------------------------------------------------------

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

    // -- Measurements -----------------------------------------------------------------------------

    /// Returns the merge records of the periods that the drilled site spent in island mode during
    /// `drill`, oldest first.
    pub fn islands_of(&self, drill: &Drill) -> Vec<IslandMerge> {
        let islands = self.merges().filter(|existing| drill.has_island(&existing.island));
        let mut islands: Vec<_> = islands.cloned().collect();
        islands.sort_by_key(|existing| (existing.island.began, existing.island.epoch));
        islands
    }

    /// Returns the number of conversations at the drilled site that still lack their agent or
    /// ingress. Returns 0 unless `drill` rehearses island mode.
    fn drill_orphan_count(&self, drill: DrillId) -> u32 {
        let drill = self.drill(drill).filter(|drill| drill.island);
        let Some(site) = drill.and_then(|drill| self.sites.find(drill.site().as_str())) else {
            return 0;
        };
        let is_connected = |contact: &Contact| {
            matches!(contact.stage, Stage::Connected { .. } | Stage::Held { .. })
        };
        let is_alone =
            |contact: &&Contact| contact.site == site && contact.orphaned && is_connected(contact);
        self.contacts.iter().filter(is_alone).count() as u32
    }

    /// Applies `count` to the queue counters that the running drill keeps for its current phase
    /// (failure or recovery). Does nothing if no drill is running.
    pub(super) fn count_in_drill(&mut self, count: impl Fn(&mut QueueCounters)) {
        let now = self.clocks.now;
        let Some(drill) = self.drills.last_mut() else { return };
        match drill.phase(now) {
            Phase::Failing => count(&mut drill.during),
            Phase::Recovering => count(&mut drill.after),
            Phase::Over => {}
        }
    }

    /// Records, for the drill's report, the longest gap between log entries that starts in the
    /// drill's failure phase. Called before each entry is applied.
    pub(super) fn measure_log_stall(&mut self) {
        let (now, previous) = (self.clocks.now, self.entry.previous);
        let is_failing = |drill: &&mut Drill| drill.phase(previous) == Phase::Failing;
        let Some(drill) = self.drills.last_mut().filter(is_failing) else { return };
        let still = now.since(previous);
        if still > drill.facts.stillness {
            (drill.facts.stillness, drill.facts.stillness_from) = (still, previous);
        }
    }

    /// Updates the running drill's measurements from the events emitted since position `from` in
    /// the event buffer.
    pub(super) fn measure_drill(&mut self, from: usize) {
        if self.running_drill().is_none() {
            return;
        }
        let Some(mut drill) = self.drills.pop() else { return };
        for event in &self.events[from..] {
            self.record_drill_event(&mut drill, event);
        }
        self.drills.push(drill);
    }

    fn record_drill_event(&self, drill: &mut Drill, event: &Event) {
        let now = self.clocks.now;
        let is_failing = drill.phase(now) == Phase::Failing;
        let is_drill_site = |site: &SiteId| site == drill.plan.site();
        let facts = &mut drill.facts;
        match event {
            Event::Site { site, state } if is_drill_site(site) => match state {
                SiteState::Suspect | SiteState::Lost => {
                    let first = match state {
                        SiteState::Lost => &mut facts.lost,
                        _ => &mut facts.suspect,
                    };
                    record_first_time(first, now);
                    if is_failing {
                        // The site had returned only briefly.
                        facts.active = None;
                    }
                }
                SiteState::Returning { .. } => record_first_time(&mut facts.returning, now),
                // Can precede the abort entry: a recalled site returns without waiting for it.
                SiteState::Active if !is_failing || facts.was_detected() => {
                    record_first_time(&mut facts.active, now);
                }
                SiteState::Active | SiteState::Draining | SiteState::Drained => {}
            },
            Event::TermStarted { leader, gap } if is_failing && facts.leader.is_none() => {
                let site = self.nodes.get(leader).map(|node| self.sites.get(node.site).id());
                facts.leader = site.map(|site| NewLeader {
                    node: *leader,
                    site: site.clone(),
                    at: now,
                    gap: *gap,
                });
            }
            Event::Contact { contact, what } => match what {
                ContactEvent::Offered { site, .. } if is_failing && !is_drill_site(site) => {
                    record_first_time(&mut facts.offer, now);
                    if facts.moved.is_none() && self.was_offer_withdrawn(contact, drill.started) {
                        facts.moved = Some((contact.clone(), now));
                    }
                }
                ContactEvent::OfferEnded { agent, end: OfferEnd::AgentLost, .. }
                    if self.session_site(agent).is_some_and(is_drill_site) =>
                {
                    increment(&mut facts.taken_back);
                }
                ContactEvent::Stranded { .. } => increment(&mut facts.stranded),
                ContactEvent::Resumed => increment(&mut facts.resumed),
                ContactEvent::Orphaned { .. } => increment(&mut facts.orphaned),
                ContactEvent::Closed(record) if drill.island && is_drill_site(&record.site) => {
                    use Ending::{Cut, LostIngress, Orphaned};
                    if matches!(record.outcome, Orphaned | LostIngress | Cut) {
                        increment(&mut facts.parted);
                    }
                }
                _ => {}
            },
            Event::Agent { agent, what } => match what {
                AgentEvent::Unreachable if self.session_site(agent).is_some_and(is_drill_site) => {
                    increment(&mut facts.agents_unreachable);
                }
                AgentEvent::LoggedIn { site, .. } if is_failing && !is_drill_site(site) => {
                    increment(&mut facts.log_ins_elsewhere);
                }
                _ => {}
            },
            _ => {}
        }
    }

    /// Returns the site of an agent's latest session.
    fn session_site(&self, agent: &AgentId) -> Option<&SiteId> {
        let session = self.agents.by_key(agent.as_str())?.session?;
        Some(self.sites.get(session.site).id())
    }

    /// Returns whether the contact's last offer was withdrawn at or after `since` because its agent
    /// was lost.
    fn was_offer_withdrawn(&self, contact: &ContactId, since: LogTime) -> bool {
        let last = self.contacts.by_key(contact.as_str()).and_then(|c| c.past_offers.last());
        last.is_some_and(|offer| offer.end == OfferEnd::AgentLost && offer.ended >= since)
    }
}

fn record_first_time(at: &mut Option<LogTime>, now: LogTime) {
    at.get_or_insert(now);
}

fn increment(count: &mut u32) {
    *count = count.saturating_add(1);
}

//! Reference model of drills: preconditions, and measurements derived from events.

use acd::command::DrillCommand;
use acd::drill::{Aborted, Drill, DrillMeasurements, DrillPlan, NewLeader};
use acd::event::{AgentEvent, ContactEvent, Event, OfferEnd, SiteState};
use acd::ids::{AgentId, DrillId, NodeId, PrincipalId, Revision, SiteId};
use acd::limits;
use acd::members::{VoterCandidate, spread};
use acd::metrics::QueueCounters;
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::site::NodeRole;
use acd::text::Label;
use acd::time::{LogTime, Millis};

use super::config::{check_revision, within};
use super::entities::{Agent, Presence, Queue, Stage};
use super::metrics::recent;
use super::{Model, Outcome, unknown_object};

impl Model {
    pub fn drill_command(
        &mut self,
        principal: &PrincipalId,
        reason: Option<Label>,
        command: DrillCommand,
    ) -> Outcome {
        let now = self.now;
        match command {
            DrillCommand::Start { plan, expected } => {
                self.check_drill(&plan, expected)?;
                self.start_drill(principal, reason, plan)
            }
            DrillCommand::Isolate { .. } => unreachable!("islands are tested separately"),
            DrillCommand::Record { .. }
            | DrillCommand::StartScheduled { .. }
            | DrillCommand::SkipScheduled { .. } => unreachable!("schedules are tested separately"),
            DrillCommand::Abort { drill, why } => {
                let found = self.find_drill(drill)?;
                if found.ended.is_some() || found.aborted.is_some() || now >= found.until {
                    return Err(Rejection::DrillOver { drill });
                }
                found.aborted = Some(Aborted { at: now, by: principal.clone(), why });
                self.events.push(Event::DrillAborted { drill });
                Ok(Reply::Done)
            }
            DrillCommand::End { drill, logs } => {
                let found = self.find_drill(drill)?;
                if found.ended.is_some() {
                    return Ok(Reply::Done);
                }
                if found.aborted.is_none() && now < found.until {
                    return Err(Rejection::DrillRunning { drill });
                }
                (found.ended, found.logs) = (Some(now), logs);
                self.events.push(Event::DrillEnded { drill });
                Ok(Reply::Done)
            }
        }
    }

    /// Returns a rejection if a failure drill is running.
    pub fn check_no_drill(&self) -> Result<(), Rejection> {
        match self.drills.iter().find(|d| d.ended.is_none()) {
            Some(drill) => Err(Rejection::DrillRunning { drill: drill.id }),
            None => Ok(()),
        }
    }

    /// Returns a rejection if a drill is currently simulating a site failure.
    pub fn check_no_simulated_failure(&self) -> Result<(), Rejection> {
        let fails = |d: &&Drill| d.ended.is_none() && d.aborted.is_none() && self.now < d.until;
        match self.drills.iter().find(fails) {
            Some(drill) => Err(Rejection::DrillRunning { drill: drill.id }),
            None => Ok(()),
        }
    }

    /// Ends a drill that was still running when the cluster was recovered into a new epoch.
    pub fn void_drill(&mut self, node: NodeId) {
        let now = self.now;
        let Some(drill) = self.drills.iter_mut().find(|d| d.ended.is_none()) else { return };
        if drill.aborted.is_none() && now < drill.until {
            let by = PrincipalId::new(&format!("node-{}", node.0)).unwrap();
            let why = Label::new("the cluster began anew").unwrap();
            drill.aborted = Some(Aborted { at: now, by, why });
            self.events.push(Event::DrillAborted { drill: drill.id });
        }
        drill.ended = Some(now);
        self.events.push(Event::DrillEnded { drill: drill.id });
    }

    fn find_drill(&mut self, drill: DrillId) -> Result<&mut Drill, Rejection> {
        let found = self.drills.iter_mut().find(|d| d.id == drill);
        found.ok_or_else(|| unknown_object("drill", &drill.0.to_string()))
    }

    fn check_drill(&self, plan: &DrillPlan, expected: Option<Revision>) -> Result<(), Rejection> {
        let site = plan.site();
        let (min, max) = (10_000, 3_600_000);
        if plan.duration.0 < min || plan.duration.0 > max {
            let value = plan.duration.0;
            return Err(Rejection::OutOfRange { what: "ms of a drill", value, min, max });
        }
        if let Some(wait) = plan.stop.longest_wait {
            within(wait, 1)?;
        }
        if plan.stop.service_level.is_some_and(|percent| percent == 0 || percent > 100) {
            return Err(Rejection::OutOfRange { what: "percent", value: 0, min: 1, max: 100 });
        }
        self.check_no_drill()?;
        let revision = self.find_site(site)?.revision;
        check_revision(site.as_str(), expected, Some(revision))?;
        for (id, other) in &self.sites {
            if other.state != SiteState::Active || other.silent {
                let state = if other.silent { "silent" } else { other.state.word() };
                return Err(Rejection::WrongSiteState { site: id.as_str().into(), state });
            }
        }
        if let Some((node, _)) = self.nodes.iter().find(|(_, n)| n.leaving) {
            return Err(Rejection::NodeLeaving { node: *node });
        }
        let outage = |why| Err(Rejection::DrillUnsafe { site: site.as_str().into(), why });
        if self.replay {
            return outage("time");
        }
        if self.nodes.values().all(|n| n.site != *site) {
            return outage("nodes");
        }
        if self.nodes.values().all(|n| n.site == *site || n.role == NodeRole::Witness) {
            return outage("people");
        }
        let candidates = self.nodes.iter().filter(|(_, n)| n.role != NodeRole::Learner);
        let candidates =
            candidates.map(|(node, n)| VoterCandidate { node: *node, site: &n.site, votes: true });
        let voters: Vec<NodeId> = spread(&candidates.collect::<Vec<_>>());
        let left = voters.iter().filter(|v| self.nodes[v].site != *site).count();
        if left < voters.len() / 2 + 1 {
            return outage("majority");
        }
        if plan.overload {
            return Ok(());
        }
        match self.queues.values().find(|queue| self.would_overload(queue, site)) {
            Some(queue) => Err(Rejection::DrillOverload { queue: queue.config.id.to_string() }),
            None => Ok(()),
        }
    }

    /// Returns whether losing `site` would leave `queue` overloaded or without agents. Always
    /// `false` if the site has no agents or conversations for that queue.
    fn would_overload(&self, queue: &Queue, site: &SiteId) -> bool {
        let id = &queue.config.id;
        let has_session = |a: &&Agent| a.session.is_some() && a.presence != Presence::Offline;
        let serving: Vec<&Agent> =
            self.agents.values().filter(has_session).filter(|a| a.grade(id).is_some()).collect();
        let is_at_site = |a: &Agent| a.session.as_ref().is_some_and(|s| s.site == *site);
        let contacts: Vec<_> = self.contacts.values().filter(|c| c.queue == *id).collect();
        let handled_there =
            contacts.iter().any(|c| c.with.as_ref().is_some_and(|with| with.site == *site));
        let (at_site, elsewhere): (Vec<&Agent>, Vec<&Agent>) =
            serving.into_iter().partition(|a| is_at_site(a));
        if at_site.is_empty() && !handled_there {
            return false;
        }
        let is_here = |a: &&Agent| !matches!(a.presence, Presence::Unreachable { .. });
        if at_site.iter().any(&is_here) && !elsewhere.iter().any(is_here) {
            return true;
        }
        let mut load = 0;
        for medium in 0..4 {
            let is_work = |c: &&&super::entities::Contact| {
                let is_of_it = c.channel.medium() as usize == medium;
                // A consultation counts as work only once it is assigned.
                let waits = c.stage == Stage::Queued && self.is_customer(&c.id);
                is_of_it && (c.with.is_some() || waits)
            };
            let work = contacts.iter().filter(is_work).count() as u64;
            let takes_more = |a: &&&Agent| a.presence == Presence::Ready && a.pending.is_none();
            let with_capacity = elsewhere.iter().filter(takes_more);
            let room: u64 = with_capacity.map(|a| u64::from(a.config.capacity.max[medium])).sum();
            match (work, room) {
                (0, _) => {}
                (_, 0) => return true,
                (work, room) => load += (work * 2_000 + room) / (2 * room),
            }
        }
        load > 1_000
    }

    fn start_drill(
        &mut self,
        principal: &PrincipalId,
        reason: Option<Label>,
        plan: DrillPlan,
    ) -> Outcome {
        let (id, now) = (DrillId(self.drill_count + 1), self.now);
        self.drill_count += 1;
        let until = LogTime(now.0 + plan.duration.0);
        let site = plan.site().clone();
        let at_site = self.nodes.iter().filter(|(_, n)| n.site == site).map(|(node, _)| *node);
        let nodes = at_site.collect();
        let mut before = QueueCounters::default();
        for queue in self.queues.values() {
            for counters in recent(&queue.metrics, now, &self.settings) {
                sum(&mut before, &counters);
            }
        }
        let (aborted, ended, logs) = (None, None, Vec::new());
        let facts = DrillMeasurements { stillness_from: now, ..DrillMeasurements::default() };
        let (during, after) = Default::default();
        let (by, index, started) = (principal.clone(), self.index, now);
        let duration = plan.duration;
        self.drills.push(Drill {
            id,
            plan,
            by,
            reason,
            index,
            started,
            until,
            nodes,
            aborted,
            ended,
            facts,
            logs,
            before,
            during,
            after,
            island: false,
        });
        if self.drills.len() > limits::DRILLS_KEPT {
            self.drills.remove(0);
        }
        self.events.push(Event::DrillStarted { drill: id, site, duration, until });
        Ok(Reply::DrillStarted { drill: id, until })
    }

    /// Applies `add` to the running drill's counters for its current phase: during or after the
    /// simulated failure. Called when a contact's wait ends.
    pub fn count_drill(&mut self, add: impl Fn(&mut QueueCounters)) {
        let now = self.now;
        if let Some(drill) = self.drills.iter_mut().find(|d| d.ended.is_none()) {
            let is_failing = drill.aborted.is_none() && now < drill.until;
            add(if is_failing { &mut drill.during } else { &mut drill.after });
        }
    }

    /// Records the gap since the previous log entry as the running drill's longest stall, if it is
    /// the longest so far.
    pub fn record_stall(&mut self) {
        let (from, still) = (self.previous, Millis(self.now.0 - self.previous.0));
        if let Some(drill) = self.drills.iter_mut().find(|d| d.ended.is_none())
            && from < drill.aborted.as_ref().map_or(drill.until, |a| a.at)
            && still > drill.facts.stillness
        {
            (drill.facts.stillness, drill.facts.stillness_from) = (still, from);
        }
    }

    /// Updates the running drill's measurements from the model's emitted events, starting at
    /// position `since` in the event list.
    pub fn measure_drill(&mut self, since: usize) {
        let Some(at) = self.drills.iter().position(|d| d.ended.is_none()) else { return };
        let mut drill = self.drills[at].clone();
        for event in self.events[since..].iter().cloned() {
            self.record_drill_event(&mut drill, event);
        }
        self.drills[at] = drill;
    }

    fn record_drill_event(&self, drill: &mut Drill, event: Event) {
        let now = self.now;
        let site_name = drill.plan.site().clone();
        let is_failing = drill.aborted.is_none() && now < drill.until;
        let facts = &mut drill.facts;
        let was_there = |agent: &AgentId| {
            let session = self.agents.get(agent).and_then(|a| a.session.as_ref());
            session.is_some_and(|s| s.host == site_name)
        };
        match event {
            Event::Site { site, state } if site == site_name => {
                let is_gone = matches!(state, SiteState::Suspect | SiteState::Lost);
                if is_gone && is_failing {
                    facts.active = None;
                }
                let was_gone = facts.suspect.is_some() || facts.lost.is_some();
                let at = match state {
                    SiteState::Suspect => &mut facts.suspect,
                    SiteState::Lost => &mut facts.lost,
                    SiteState::Returning { .. } => &mut facts.returning,
                    SiteState::Active if !is_failing || was_gone => &mut facts.active,
                    _ => return,
                };
                *at = at.or(Some(now));
            }
            Event::TermStarted { leader, gap } if is_failing && facts.leader.is_none() => {
                let site = self.nodes[&leader].site.clone();
                facts.leader = Some(NewLeader { node: leader, site, at: now, gap });
            }
            Event::Contact { contact, what: ContactEvent::Offered { agent, .. } }
                if is_failing && !was_there(&agent) =>
            {
                facts.offer = facts.offer.or(Some(now));
                let last = self.contacts.get(&contact).and_then(|c| c.past_offers.last());
                let was_theirs = last.is_some_and(|offer| {
                    offer.end == OfferEnd::AgentLost && offer.ended >= drill.started
                });
                if was_theirs && facts.moved.is_none() {
                    facts.moved = Some((contact, now));
                }
            }
            Event::Contact { what, .. } => match what {
                ContactEvent::OfferEnded { agent, end, .. } => {
                    let counts = end == OfferEnd::AgentLost && was_there(&agent);
                    facts.taken_back += u32::from(counts);
                }
                ContactEvent::Stranded { .. } => facts.stranded += 1,
                ContactEvent::Resumed => facts.resumed += 1,
                ContactEvent::Orphaned { .. } => facts.orphaned += 1,
                _ => {}
            },
            Event::Agent { agent, what: AgentEvent::Unreachable } => {
                facts.agents_unreachable += u32::from(was_there(&agent));
            }
            Event::Agent { agent, what: AgentEvent::LoggedIn { .. } } => {
                facts.log_ins_elsewhere += u32::from(is_failing && !was_there(&agent));
            }
            _ => {}
        }
    }
}

fn sum(into: &mut QueueCounters, more: &QueueCounters) {
    let QueueCounters { wait_max_ms, wait_histogram, .. } = more;
    into.wait_max_ms = into.wait_max_ms.max(*wait_max_ms);
    for (bucket, count) in into.wait_histogram.iter_mut().zip(wait_histogram) {
        *bucket += count;
    }
    macro_rules! add {
        ($($field:ident),+) => {$(into.$field += more.$field;)+};
    }
    add!(offered, answered, answered_in_target, abandoned, abandoned_in_target, short_abandons);
    add!(overflowed, rejected, callbacks, lost, transferred, declined, rona, handled);
    add!(wait_ms, talk_ms, hold_ms, wrap_up_ms, closed);
}

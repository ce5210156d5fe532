//! The measurements for a drill's report.
//!
//! Measurements are derived from each command's events after the fact, so a drill never changes the
//! contact centre's behaviour.

use alloc::string::ToString;
use alloc::vec::Vec;

use crate::channel::Channel;
use crate::contact::{Contact, Stage};
use crate::drill::{Drill, NewLeader, Phase, Scenario, TestCall, TestCallResult};
use crate::event::{AgentEvent, ContactEvent, Event, OfferEnd, SiteState};
use crate::ids::{AgentId, ContactId, DrillId, SiteId};
use crate::island::IslandMerge;
use crate::metrics::QueueCounters;
use crate::record::Outcome as Ending;
use crate::state::centre::Centre;
use crate::time::LogTime;

impl Centre {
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
    pub(super) fn drill_orphan_count(&self, drill: DrillId) -> u32 {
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
        let Some(drill) = self.features.drills.recent.last_mut() else { return };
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
        let Some(drill) = self.features.drills.recent.last_mut().filter(is_failing) else { return };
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
        let Some(mut drill) = self.features.drills.recent.pop() else { return };
        for event in &self.events[from..] {
            self.record_drill_event(&mut drill, event);
            if let Event::Contact { contact, what } = event
                && drill.phase(self.clocks.now) == Phase::Failing
            {
                self.record_test_call(&mut drill, contact, what);
                record_carrier_failover(&mut drill, what);
            }
        }
        self.features.drills.recent.push(drill);
    }

    fn record_drill_event(&self, drill: &mut Drill, event: &Event) {
        let now = self.clocks.now;
        let is_failing = drill.phase(now) == Phase::Failing;
        let is_drill_site = |site: &SiteId| drill.plan.scenario.sites().any(|it| it == site);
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
                ContactEvent::Offered { agent, site, .. }
                    if is_failing && !is_drill_site(self.session_site(agent).unwrap_or(site)) =>
                {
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
                AgentEvent::LoggedIn { site, .. }
                    if is_failing && !is_drill_site(self.session_site(agent).unwrap_or(site)) =>
                {
                    increment(&mut facts.log_ins_elsewhere);
                }
                _ => {}
            },
            _ => {}
        }
    }

    /// Records that the drill's test call was enqueued or answered. A repeated call replaces an
    /// unanswered one.
    fn record_test_call(&self, drill: &mut Drill, contact: &ContactId, event: &ContactEvent) {
        if !drill.is_test_call_unanswered() {
            return;
        }
        let answered = match event {
            ContactEvent::Enqueued { .. } => None,
            ContactEvent::Connected { agent, .. } => Some((self.clocks.now, agent.clone())),
            _ => return,
        };
        let is_test_call = |call: &&Contact| {
            call.channel == Channel::Voice
                && call.arrived >= drill.started
                && call.attributes.value(TestCall::ATTRIBUTE) == Some(drill.id.0.to_string())
        };
        if let Some(call) = self.contacts.by_key(contact.as_str()).filter(is_test_call) {
            drill.facts.test_call = Some(TestCallResult {
                contact: contact.clone(),
                enqueued: call.arrived,
                site: self.sites.get(call.site).id().clone(),
                answered,
            });
        }
    }

    /// Returns the site whose servers carry an agent's latest session.
    fn session_site(&self, agent: &AgentId) -> Option<&SiteId> {
        let session = self.agents.by_key(agent.as_str())?.session?;
        Some(self.sites.get(session.host).id())
    }

    /// Returns whether the contact's last offer was withdrawn at or after `since` because its agent
    /// was lost.
    fn was_offer_withdrawn(&self, contact: &ContactId, since: LogTime) -> bool {
        let last = self.contacts.by_key(contact.as_str()).and_then(|c| c.past_offers.last());
        last.is_some_and(|offer| offer.end == OfferEnd::AgentLost && offer.ended >= since)
    }
}

/// Counts where new calls arrive while a drill simulates the loss of a PBX.
fn record_carrier_failover(drill: &mut Drill, event: &ContactEvent) {
    if let Scenario::PbxLoss { site: drilled } = &drill.plan.scenario
        && let ContactEvent::Enqueued { channel: Channel::Voice, site, .. } = event
    {
        increment(match site == drilled {
            true => &mut drill.facts.calls_at_site,
            false => &mut drill.facts.calls_elsewhere,
        });
    }
}

fn record_first_time(at: &mut Option<LogTime>, now: LogTime) {
    at.get_or_insert(now);
}

fn increment(count: &mut u32) {
    *count = count.saturating_add(1);
}

//! Starting and skipping scheduled drills, and recording finished ones.

use alloc::format;
use alloc::string::{String, ToString};

use crate::apply::Outcome;
use crate::apply::access::owners::is_node;
use crate::config::{DrillSchedule, DrillSettings};
use crate::drill::{Drill, DrillPlan, Rehearsal, ScheduledRun};
use crate::ids::{PrincipalId, SiteId};
use crate::level;
use crate::limits::{self, DRILL_START_WINDOW};
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::state::centre::Centre;
use crate::text::Label;
use crate::time::LogTime;

impl Centre {
    /// Returns the drill schedules and their settings, if any are configured.
    pub fn drill_settings(&self) -> Option<&DrillSettings> {
        self.settings_options.drills.as_deref()
    }

    /// Returns each site's last rehearsal, sorted by site. Omits sites that have had none.
    pub fn rehearsals(&self) -> &[Rehearsal] {
        &self.features.drills.tracker.rehearsals
    }

    /// Returns the sites whose last rehearsal is older than `overdue_after`, or that have had none.
    pub fn overdue_sites(&self, now: LogTime) -> impl Iterator<Item = &SiteId> {
        let age_max = self.drill_settings().and_then(|settings| settings.overdue_after);
        // An island has discarded the rehearsals.
        let age_max = age_max.filter(|_| self.island().is_none());
        self.sites.iter().map(|site| site.id()).filter(move |site| {
            let last = self.rehearsals().iter().find(|rehearsal| rehearsal.site == **site);
            age_max.is_some_and(|max| last.is_none_or(|last| now.since(last.at) > max))
        })
    }

    /// Returns each schedule's latest failed drill, unless a manual or scheduled drill of the same
    /// scenario has passed since. Considers only the recent drills that the state keeps.
    pub fn failed_scheduled_drills(&self) -> impl Iterator<Item = &Drill> {
        let schedules = self.drill_settings().into_iter().flat_map(|it| &it.schedules);
        schedules.filter_map(|schedule| {
            let is_comparable = |drill: &&Drill| {
                drill.ended.is_some()
                    && drill.plan.scenario == schedule.plan.scenario
                    && drill.island == schedule.island
            };
            let is_scheduled =
                |drill: &Drill| is_node(&drill.by) && drill.reason.as_ref() == Some(&schedule.name);
            let latest_first = self.drills().iter().rev().filter(is_comparable);
            latest_first
                .take_while(|drill| drill.aborted.is_some() || self.has_drill_failed(drill))
                .find(|drill| is_scheduled(drill) && self.has_drill_failed(drill))
        })
    }

    /// Returns whether a finished drill failed. A drill that an operator aborted is inconclusive,
    /// unless it lost operations.
    fn has_drill_failed(&self, drill: &Drill) -> bool {
        let has_failed = match &drill.aborted {
            Some(aborted) => is_node(&aborted.by),
            None => !drill.is_rehearsal() || self.lacks_island(drill),
        };
        has_failed || drill.nodes_that_differ().is_some_and(|count| count > 0)
    }

    /// Returns whether the site of an island drill returned without having entered island mode.
    fn lacks_island(&self, drill: &Drill) -> bool {
        // A much later merge may have pruned the drill's own.
        let is_pruned =
            self.merges().any(|it| it.at.since(drill.started) > limits::GIVEN_BACK_KEPT);
        drill.island
            && drill.facts.active.is_some()
            && !is_pruned
            && !self.merges().any(|merge| drill.has_island(&merge.island))
    }

    /// Returns the last slot of a schedule that was started or skipped.
    pub fn last_scheduled_run(&self, schedule: &Label) -> Option<&ScheduledRun> {
        self.features.drills.tracker.runs.iter().find(|run| run.schedule == *schedule)
    }

    /// Returns the time up to which a schedule has no pending slot: its last run, or the last
    /// change of the settings if that is later.
    pub fn drill_schedule_cursor(&self, schedule: &Label) -> LogTime {
        let armed = self.features.drills.tracker.armed;
        self.last_scheduled_run(schedule).map_or(armed, |run| run.slot.max(armed))
    }

    /// Returns why the run that was due at `slot` must be skipped at `now`, or `None` if it may
    /// start. May scan every agent and contact.
    pub fn drill_skip_reason(
        &self,
        schedule: &DrillSchedule,
        slot: LogTime,
        now: LogTime,
    ) -> Option<String> {
        if self.drill_settings()?.is_blacked_out(now.max(slot), schedule.plan.duration) {
            return Some("the drill would overlap a blackout window".into());
        }
        if now.since(slot) > DRILL_START_WINDOW {
            return Some("the cluster had no leader when the drill was due".into());
        }
        if let Some(open) = self.unrecorded_incidents().find(|it| it.ended_ms.is_none()) {
            return Some(format!("incident {} is still open", open.id));
        }
        // With a link down, the drill could take down the only site that reaches all others.
        let blocking = self
            .alarms()
            .into_iter()
            .find(|alarm| alarm.critical || alarm.id.as_str().starts_with("site-link-down:"));
        if let Some(alarm) = blocking {
            return Some(format!("alarm {} is active", alarm.id));
        }
        self.check_drill(&schedule.plan, None, schedule.island).err().map(|why| why.to_string())
    }

    /// Returns the oldest finished drill that is not in the audit log yet.
    pub fn unrecorded_drill(&self) -> Option<&Drill> {
        let recorded = self.features.drills.tracker.recorded;
        let next = self.drills().iter().find(|drill| drill.id.0 > recorded)?;
        (next.ended.is_some() && self.supports_level(level::DRILL_SCHEDULES)).then_some(next)
    }

    pub(super) fn record_drill(&mut self, drill: &Drill) -> Outcome {
        if self.unrecorded_drill() != Some(drill) {
            return Err(Rejection::InvalidConfig { what: "the drill is not due to be recorded" });
        }
        self.features.drills.tracker.recorded = drill.id.0;
        if drill.is_rehearsal() {
            for site in drill.plan.scenario.sites() {
                if self.site(site).is_some() {
                    let last = Rehearsal { site: site.clone(), drill: drill.id, at: drill.started };
                    self.features.drills.tracker.put_rehearsal(last);
                }
            }
        }
        Ok(Reply::Done)
    }

    pub(super) fn start_scheduled_drill(
        &mut self,
        leader: &PrincipalId,
        schedule: Label,
        slot: LogTime,
        plan: DrillPlan,
        island: bool,
    ) -> Outcome {
        self.check_slot_is_due(&schedule, slot)?;
        let reply = self.start_drill(leader, Some(&schedule), plan, None, island)?;
        let drill = self.running_drill().map(|drill| drill.id);
        self.features.drills.tracker.put_run(ScheduledRun { schedule, slot, drill, skipped: None });
        Ok(reply)
    }

    pub(super) fn skip_scheduled_drill(
        &mut self,
        schedule: Label,
        slot: LogTime,
        why: Label,
    ) -> Outcome {
        self.check_slot_is_due(&schedule, slot)?;
        let run = ScheduledRun { schedule, slot, drill: None, skipped: Some(why) };
        self.features.drills.tracker.put_run(run);
        Ok(Reply::Done)
    }

    /// Rejects a slot that is in the future or behind the cursor. This makes each slot run at most
    /// once, also if two leaders propose it.
    fn check_slot_is_due(&self, name: &Label, slot: LogTime) -> Result<(), Rejection> {
        let exists = self
            .drill_settings()
            .is_some_and(|settings| settings.schedules.iter().any(|it| it.name == *name));
        match exists && self.drill_schedule_cursor(name) < slot && slot <= self.now() {
            true => Ok(()),
            false => Err(Rejection::InvalidConfig { what: "the scheduled drill is not due" }),
        }
    }

    /// Moves all cursors to the present if the settings have changed, so that applying a schedule
    /// never starts a drill for a slot in the past.
    pub(super) fn follow_drill_settings(&mut self) {
        if self.settings_revision().0 != self.features.drills.tracker.settings_revision {
            self.arm_drill_schedules();
        }
    }

    /// Moves all cursors to the present. Does nothing without drill settings.
    pub(super) fn arm_drill_schedules(&mut self) {
        if self.drill_settings().is_some() {
            self.features.drills.tracker.settings_revision = self.settings_revision().0;
            self.features.drills.tracker.armed = self.now();
        }
    }
}

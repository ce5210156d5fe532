//! The timing of [rescues](super::rescue).
//!
//! An automatic rescue is due `rescue_after` after its call's interruption, whatever the state of
//! the site's nodes, or else at its [default time](super::rescue_defaults). Each site has one timer,
//! for its earliest call. Below feature level 6, the timer runs from the loss of the site, and stops
//! when the site returns.

use alloc::vec::Vec;

use crate::apply::contacts::interruptions::interrupted_since;
use crate::contact::{Contact, Stage};
use crate::features::dispatch::earliest;
use crate::ids::PrincipalId;
use crate::site::{Rescue, Site};
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::time::{LogTime, Millis};
use crate::{level, limits};

/// The time for a connector to report all its lost calls, so that they are rescued in order.
const REPORT_BATCH_TIME: Millis = Millis::seconds(1);

impl Centre {
    /// Starts to keep a lost site's callers for a rescue, and schedules the rescue if the site
    /// has the `rescue_after` option. A drill never calls customers.
    pub(crate) fn prepare_rescue(&mut self, slot: Slot<Site>) {
        if !self.supports_level(level::CONTINUITY) || self.island.is_some() {
            return;
        }
        let now = self.clocks.now;
        let is_drill = self.is_site_drilled(slot);
        let earlier = self.sites.get(slot).rescue.and_then(|rescue| rescue.due);
        let earlier = earlier.filter(|_| self.tracks_continuity());
        let site = self.sites.get_mut(slot);
        let due = site.options.rescue_after.filter(|_| !is_drill).map(|delay| now.plus(delay));
        let until = due.unwrap_or(now).plus(limits::RESCUE_WITHIN);
        site.rescue = Some(Rescue { until, due: earliest(earlier, due), started: false });
    }

    /// Returns the interrupted calls of a site that a rescue would call back, in queue order.
    pub(crate) fn rescue_candidates(&self, site: Slot<Site>) -> Vec<Slot<Contact>> {
        let site = self.sites.get(site).id();
        let is_candidate = |slot: &Slot<Contact>| {
            let contact = self.contacts.get(*slot);
            // A connected connector reports its own calls.
            (matches!(contact.stage, Stage::Stranded { .. }) || self.lacks_ingress(*slot))
                && self.is_connector_of(&contact.ingress, site)
                && self.can_be_rescued(*slot)
        };
        let mut calls: Vec<_> = self.contacts.slots().filter(is_candidate).collect();
        calls.sort_unstable_by_key(|slot| self.contacts.get(*slot).place());
        calls
    }

    /// Turns `calls` into rescue callbacks. Calls that are interrupted later, while the site is
    /// still lost, follow automatically.
    pub(crate) fn start_rescue(&mut self, site: Slot<Site>, calls: &[Slot<Contact>]) {
        let until = self.clocks.now.plus(limits::RESCUE_WITHIN);
        self.sites.get_mut(site).rescue = Some(Rescue { until, due: None, started: true });
        self.rescue_calls(calls);
        if !self.rescue_candidates(site).is_empty() {
            self.schedule_rescue(site);
        }
    }

    /// Schedules another round of a started rescue, because `connector` has lost further calls.
    pub(crate) fn extend_rescue(&mut self, connector: &PrincipalId) {
        let site = self.site_of_connector(connector).and_then(|id| self.sites.find(id.as_str()));
        if let Some(site) = site {
            self.schedule_rescue(site);
        }
    }

    fn schedule_rescue(&mut self, site: Slot<Site>) {
        let is_idle = |rescue: &Rescue| rescue.started && rescue.due.is_none();
        if let Some(rescue) = self.sites.get(site).rescue.filter(is_idle) {
            let due = Some(self.clocks.now.plus(limits::RESCUE_GRACE));
            self.sites.get_mut(site).rescue = Some(Rescue { due, ..rescue });
        }
    }

    /// Runs a site's scheduled rescue. Returns whether one was due.
    pub(crate) fn rescue_if_due(&mut self, site: Slot<Site>) -> bool {
        let is_due = |rescue: &Rescue| rescue.due.is_some_and(|due| due <= self.clocks.now);
        let Some(rescue) = self.sites.get(site).rescue.filter(is_due) else { return false };
        if rescue.started || !self.tracks_continuity() {
            self.start_rescue(site, &self.rescue_candidates(site));
        } else {
            let due = self.rescue_overdue_calls(site);
            let until =
                due.map_or(rescue.until, |due| due.plus(limits::RESCUE_WITHIN).max(rescue.until));
            self.sites.get_mut(site).rescue = Some(Rescue { until, due, started: false });
        }
        true
    }

    /// Returns the site's `rescue_after`, unless automatic rescues are disabled.
    fn rescue_delay(&self, site: Slot<Site>) -> Option<Millis> {
        let options = &self.sites.get(site).options;
        options.rescue_after.filter(|_| !options.never_rescues)
    }

    /// Rescues the calls that are due. Returns the time at which the next call is due.
    fn rescue_overdue_calls(&mut self, site: Slot<Site>) -> Option<LogTime> {
        let (delay, now) = (self.rescue_delay(site), self.clocks.now);
        if delay.is_none() && !self.has_default_rescue(site) {
            return None;
        }
        if self.is_site_drilled(site) {
            return Some(now.plus(delay.unwrap_or(Millis::ZERO).max(limits::RESCUE_GRACE)));
        }
        let due = |slot: &Slot<Contact>| {
            let contact = self.contacts.get(*slot);
            // An accepted call has no event for the loss of its connector.
            let offered = contact.stage.engagement().map(|with| with.offered);
            let since = interrupted_since(contact).or(offered);
            match delay {
                Some(delay) => Some(since.map_or(now, |since| since.plus(delay))),
                None => self.default_rescue_time(site, *slot, since.unwrap_or(contact.arrived)),
            }
        };
        let is_overdue = |slot: &Slot<Contact>| {
            // Calls that were confirmed together are rescued together.
            let is_batched = delay.is_none() && self.loss_confirmed_at(*slot).is_some();
            let horizon = if is_batched { now.plus(REPORT_BATCH_TIME) } else { now };
            due(slot).is_some_and(|due| due <= horizon)
        };
        let (overdue, later): (Vec<_>, Vec<_>) =
            self.rescue_candidates(site).into_iter().partition(is_overdue);
        let next = later.iter().filter_map(due).min();
        self.rescue_calls(&overdue);
        next
    }

    /// Schedules the rescue of an interrupted call, unless an operator must decide.
    pub(crate) fn schedule_automatic_rescue(&mut self, slot: Slot<Contact>) {
        let contact = self.contacts.get(slot);
        let site = self.site_of_connector(&contact.ingress);
        let Some(site) = site.and_then(|id| self.sites.find(id.as_str())) else { return };
        if !self.tracks_continuity() || !self.can_be_rescued(slot) {
            return;
        }
        let now = self.clocks.now;
        // A conversation may have been orphaned earlier by the loss of its agent.
        let since = interrupted_since(contact).filter(|_| !contact.stage.is_live()).unwrap_or(now);
        let due = match self.rescue_delay(site) {
            Some(_) if self.is_site_drilled(site) => return,
            Some(delay) => {
                since.plus(delay).max(now.plus(REPORT_BATCH_TIME.min(delay).max(Millis(1))))
            }
            None if !self.has_default_rescue(site) => return,
            None if self.sites.get(site).rescue.is_some_and(|rescue| rescue.started) => {
                return self.schedule_rescue(site);
            }
            None => match self.default_rescue_time(site, slot, since) {
                Some(due) => due.max(now.plus(REPORT_BATCH_TIME)),
                None => return,
            },
        };
        let until = due.plus(limits::RESCUE_WITHIN);
        let rescue = &mut self.sites.get_mut(site).rescue;
        let rescue = rescue.get_or_insert(Rescue { until, due: None, started: false });
        (rescue.until, rescue.due) = (rescue.until.max(until), earliest(rescue.due, Some(due)));
    }

    /// Starts the rescues that were scheduled when a backup was taken, so that the restore holds
    /// them like its other callbacks. Calls that only the restore interrupted are not rescued.
    pub(crate) fn start_rescues_from_backup(&mut self) {
        let Some(recovery) = self.recovery else { return };
        let is_scheduled = |site: &Slot<Site>| {
            self.sites.get(*site).rescue.is_some_and(|rescue| rescue.due.is_some())
        };
        let was_interrupted = |call: &Slot<Contact>| {
            interrupted_since(self.contacts.get(*call)).is_some_and(|since| since < recovery.at)
        };
        let sites = self.sites.slots().filter(is_scheduled);
        let mut calls: Vec<_> =
            sites.flat_map(|site| self.rescue_candidates(site)).filter(was_interrupted).collect();
        calls.sort_unstable_by_key(|slot| self.contacts.get(*slot).place());
        self.rescue_calls(&calls);
    }

    /// Ends an operator's rescue of a site that is not lost. The site's interrupted calls are still
    /// kept, and their automatic rescue stays scheduled.
    pub(crate) fn end_site_rescue(&mut self, site: Slot<Site>) {
        let kept = self.sites.get(site).rescue.filter(|_| self.tracks_continuity());
        self.sites.get_mut(site).rescue = kept.map(|rescue| Rescue { started: false, ..rescue });
    }

    pub(super) fn is_site_drilled(&self, site: Slot<Site>) -> bool {
        self.running_drill().is_some_and(|drill| drill.site() == self.sites.get(site).id())
    }
}

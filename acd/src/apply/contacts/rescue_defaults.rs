//! The timing of [rescues](super::rescue) at a site without a `rescue_after` option.
//!
//! A call is rescued automatically only if its customer is unlikely to be on the line:
//!
//! | evidence | rescue |
//! |---|---|
//! | the connector confirms that its PBX lost the call | after [`limits::RESCUE_CONFIRMED_AFTER`] |
//! | the connector is silent, and its site cannot be an island | after [`limits::RESCUE_SILENT_AFTER`] |
//! | the site may be an island, or is drained | by an operator |

use crate::contact::Contact;
use crate::event::SiteState;
use crate::ids::SiteId;
use crate::site::{NodeRole, Site};
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::time::LogTime;
use crate::{level, limits};

impl Centre {
    /// Returns whether the default timing applies to the rescues of `site`.
    pub(crate) fn has_default_rescue(&self, site: Slot<Site>) -> bool {
        let options = &self.sites.get(site).options;
        self.supports_level(level::DEFAULT_RESCUE)
            && options.rescue_after.is_none()
            && !options.never_rescues
    }

    /// Records that the call in `slot` no longer exists on its PBX, and schedules its rescue.
    pub(crate) fn confirm_call_lost(&mut self, slot: Slot<Contact>) {
        if self.supports_level(level::DEFAULT_RESCUE)
            && self.tracks_continuity()
            && self.can_be_rescued(slot)
        {
            let (id, now) = (self.contacts.get(slot).id.clone(), self.clocks.now);
            let notes = self.recovery_notes_mut(&id, limits::RESCUE_CONFIRMED_AFTER);
            notes.confirmed_lost.get_or_insert(now);
            self.schedule_automatic_rescue(slot);
        }
    }

    /// Returns when the connector confirmed the loss of the call in `slot`, if it has.
    pub(super) fn loss_confirmed_at(&self, slot: Slot<Contact>) -> Option<LogTime> {
        self.recovery_notes(&self.contacts.get(slot).id)?.confirmed_lost
    }

    /// Returns when to rescue a call that has been interrupted `since`, or `None` if an operator
    /// must decide.
    pub(super) fn default_rescue_time(
        &self,
        site: Slot<Site>,
        call: Slot<Contact>,
        since: LogTime,
    ) -> Option<LogTime> {
        if let Some(confirmed) = self.loss_confirmed_at(call) {
            return Some(confirmed.plus(limits::RESCUE_CONFIRMED_AFTER));
        }
        let Site { state, drain, rescue, island_until, .. } = self.sites.get(site);
        let is_given_up = *state == SiteState::Lost && rescue.is_none();
        if is_given_up || drain.is_some() || self.is_site_drilled(site) {
            return None;
        }
        let due = since.plus(limits::RESCUE_SILENT_AFTER);
        let has_replica =
            self.nodes.values().any(|node| node.site == site && node.role != NodeRole::Witness);
        match (island_until.filter(|_| has_replica), state) {
            (None, _) => Some(due),
            (Some(_), SiteState::Lost | SiteState::Returning { .. }) => None,
            // The site is back, and has until then to merge its island.
            (Some(merged_by), _) => Some(due.max(merged_by)),
        }
    }

    /// Schedules the default rescues of `site` again, after a change of its state or feature level.
    pub(crate) fn review_default_rescues(&mut self, site: Slot<Site>) {
        if self.has_default_rescue(site) && self.sites.get(site).rescue.is_some() {
            for call in self.rescue_candidates(site) {
                self.schedule_automatic_rescue(call);
            }
        }
    }

    /// Iterates over the lost or returning sites whose interrupted callers can still be rescued.
    /// Omits a site in a drill. Scans the live contacts once for each lost or returning site.
    pub fn sites_awaiting_rescue(&self) -> impl Iterator<Item = &SiteId> {
        let is_awaiting = move |slot: &Slot<Site>| {
            let site = self.sites.get(*slot);
            matches!(site.state, SiteState::Lost | SiteState::Returning { .. })
                && site.rescue.is_some_and(|rescue| !rescue.started)
                && !self.is_site_drilled(*slot)
                && !self.rescue_candidates(*slot).is_empty()
        };
        self.sites.slots().filter(is_awaiting).map(|slot| self.sites.get(slot).id())
    }
}

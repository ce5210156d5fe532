//! The capacity of the sites' trunks.
//!
//! Only a connector sees all calls on its trunk, so it enforces the limits. Its reports let the
//! cluster send calls where there is room, before an agent or a row is committed.

use proto::stored::v1::TrunkCapacity;

use crate::Centre;
use crate::apply::unknown_object;
use crate::config::in_range;
use crate::contact::{Contact, Stage};
use crate::event::SiteState;
use crate::ids::PrincipalId;
use crate::limits::NO_LINE_FOR;
use crate::rejection::Rejection;
use crate::site::Site;
use crate::table::Slot;
use crate::time::{LogTime, Millis};

/// How far ahead a trunk's call rate can be booked. The connector spaces these calls.
const BOOKING_MAX_MS: u64 = 1_000;
const INTERVAL_MAX_MS: u32 = 2_000;
/// How long a callback waits after it has moved to another site.
const HANDOVER_DELAY: Millis = Millis(1_000);

pub(super) fn validate_capacity(capacity: &TrunkCapacity) -> Result<(), Rejection> {
    in_range("interval_ms", capacity.interval_ms, 0, INTERVAL_MAX_MS).map(drop)
}

impl Centre {
    pub(super) fn on_trunk_report(
        &mut self,
        connector: &PrincipalId,
        capacity: TrunkCapacity,
    ) -> Result<(), Rejection> {
        self.site_of_connector(connector)
            .ok_or_else(|| unknown_object("principal", connector.as_str()))?;
        let trunk = self.features.campaigns.trunks.entry(connector.clone()).or_default();
        (trunk.connector, trunk.capacity) = (connector.as_str().into(), Some(capacity));
        Ok(())
    }

    /// Returns how many campaign calls the trunk of `connector` can start at `now`.
    pub fn trunk_room(&self, connector: &PrincipalId, now: LogTime) -> usize {
        let state = &self.features.campaigns;
        let Some(trunk) = state.trunks.get(connector) else { return usize::MAX };
        let TrunkCapacity { campaign_channels, interval_ms, .. } =
            trunk.capacity.unwrap_or_default();
        let by_rate =
            match BOOKING_MAX_MS.saturating_sub(trunk.booked_until_ms.saturating_sub(now.0)) {
                _ if interval_ms == 0 => usize::MAX,
                free_ms => free_ms.div_ceil(interval_ms.into()) as usize,
            };
        let Some(channels) = campaign_channels else { return by_rate };
        let live = state.calls.values().filter(|call| call.closed.is_none());
        let calls = live.filter_map(|call| self.contact(&call.contact));
        let used = calls
            .filter(|it| it.ingress == *connector && !matches!(it.stage, Stage::WrapUp { .. }));
        by_rate.min((channels as usize).saturating_sub(used.count()))
    }

    pub(super) fn book_trunk(&mut self, connector: &PrincipalId) {
        if let Some(trunk) = self.features.campaigns.trunks.get_mut(connector) {
            let interval_ms = trunk.capacity.unwrap_or_default().interval_ms;
            trunk.booked_until_ms =
                trunk.booked_until_ms.max(self.clocks.now.0) + u64::from(interval_ms);
        }
    }

    /// Returns `None` if `connector` has not reported a trunk.
    fn is_trunk_unavailable(&self, connector: &PrincipalId) -> Option<bool> {
        Some(self.features.campaigns.trunks.get(connector)?.capacity?.is_unavailable)
    }

    /// Returns whether `connector` has no channel for a call to a customer. An island receives no
    /// reports, so it leaves the decision to the connector.
    pub(crate) fn is_trunk_full(&self, connector: &PrincipalId) -> bool {
        let capacity = self.features.campaigns.trunks.get(connector).and_then(|it| it.capacity);
        self.island.is_none() && capacity.is_some_and(|it| it.is_full)
    }

    /// Moves a waiting callback to another site, or postpones it, so that no agent's phone rings for
    /// a call that cannot be dialled. Returns `false` if the contact can be offered now.
    pub(crate) fn postpone_if_trunk_full(&mut self, slot: Slot<Contact>) -> bool {
        let contact = self.contacts.get(slot);
        if !self.is_pending_callback(slot) || !self.is_trunk_full(&contact.ingress) {
            return false;
        }
        // The connector may still have the customer on an earlier attempt's call.
        let is_reserved = self.clocks.attended() < contact.callback().called_until;
        let alternative = self.alternative_trunk(&contact.ingress).filter(|_| !is_reserved);
        let delay = if alternative.is_some() { HANDOVER_DELAY } else { NO_LINE_FOR };
        self.stop_waiting(slot);
        if let Some(trunk) = alternative {
            let contact = self.contacts.get_mut(slot);
            (contact.ingress, contact.site) = trunk;
        }
        self.schedule(slot, self.now().plus(delay));
        true
    }

    /// Counts the connected connectors whose trunks are full or failing.
    pub fn unavailable_trunks(&self) -> usize {
        self.connectors().filter(|(id, _)| self.is_trunk_unavailable(id) == Some(true)).count()
    }

    /// Returns another connector with its site, if the trunk of `own` is full or failing.
    pub(crate) fn alternative_trunk(&self, own: &PrincipalId) -> Option<(PrincipalId, Slot<Site>)> {
        self.is_trunk_unavailable(own).filter(|is_unavailable| *is_unavailable)?;
        self.connectors().find_map(|(id, site)| {
            let site = self.sites.find(site.as_str())?;
            let is_usable = self.sites.get(site).state == SiteState::Active
                && !self.is_trunk_unavailable(id)?;
            is_usable.then(|| (id.clone(), site))
        })
    }
}

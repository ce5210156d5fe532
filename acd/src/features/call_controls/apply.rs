//! Records desktops' requests and ingresses' confirmations.

use alloc::boxed::Box;
use alloc::vec::Vec;

use proto::stored::v1::{
    ConfirmedControls, ContactControls, RecordingState, RequestedControls, UnconfirmedPause,
};

use super::PAUSES_MAX;
use crate::apply::Outcome;
use crate::contact::{Contact, Stage};
use crate::event::ContactEvent;
use crate::ids::{ContactId, OfferToken, PrincipalId};
use crate::level;
use crate::reply::Reply;
use crate::state::centre::Centre;
use crate::table::Slot;

/// The number of closed contacts whose unconfirmed pauses survive pruning.
const CLOSED_KEPT: usize = 2_000;
/// Pauses that were confirmed within this time are pruned first: their connector was running.
const PROMPT_CONFIRMATION_MS: u64 = 1_000;

impl Centre {
    /// Keeps a request to record or pause until the ingress confirms it.
    pub(crate) fn add_recording_request(&mut self, slot: Slot<Contact>, on: bool) {
        let now_ms = self.now().0;
        if let Some(controls) = self.controls_mut(slot) {
            request_recording(controls, on, now_ms);
        }
    }

    /// Records whether a hold that is about to begin must still be applied by the ingress.
    pub(crate) fn set_hold_pending(&mut self, slot: Slot<Contact>, is_pending: bool) {
        if matches!(self.contacts.get(slot).stage, Stage::Connected { .. })
            && let Some(controls) = self.controls_mut(slot)
        {
            controls.is_hold_pending = is_pending && !controls.confirmed.is_some_and(|it| it.held);
        }
    }

    /// Returns whether an ingress that confirms controls has yet to apply the contact's hold.
    pub(crate) fn is_hold_pending(&self, slot: Slot<Contact>) -> bool {
        let contact = self.contacts.get(slot);
        let controls = self.current_controls(contact);
        matches!(contact.stage, Stage::Held { .. })
            && controls.is_some_and(|it| it.is_hold_pending && it.confirmed.is_some())
    }

    /// Stores an ingress's report, and emits the state that the ingress must apply.
    pub(crate) fn on_controls_reported(
        &mut self,
        principal: &PrincipalId,
        id: &ContactId,
        token: OfferToken,
        state: Option<ConfirmedControls>,
    ) -> Outcome {
        let Some(slot) = self.find_own_contact(principal, id)? else {
            return Err(self.closed_or_unknown(id));
        };
        let (contact, now_ms) = (self.contacts.get(slot), self.now().0);
        let held = matches!(contact.stage, Stage::Held { .. });
        let Some(controls) = self.controls_mut(slot) else { return Err(self.wrong_state(slot)) };
        if controls.token == token.0 {
            let state = *controls.confirmed.insert(state.unwrap_or_default());
            controls.is_hold_pending &= held && !state.held;
            if state.recording_request_id == controls.recording_request_id
                && state.recording() != RecordingState::Unspecified
            {
                settle_recording_request(controls, now_ms);
            }
        }
        self.emit_requested_controls(slot)
    }

    pub(super) fn emit_requested_controls(&mut self, slot: Slot<Contact>) -> Outcome {
        let contact = self.contacts.get(slot);
        let (muted, held) = (contact.is_muted(), matches!(contact.stage, Stage::Held { .. }));
        let Some(controls) = self.current_controls(contact) else {
            return Err(self.wrong_state(slot));
        };
        let requested = RequestedControls {
            flow: controls.flow.clone().filter(|flow| held && !flow.destination.is_empty()),
            token: controls.token,
            recording_request: controls.recording_request,
            recording_request_id: controls.recording_request_id,
            muted,
            held,
            is_hold_pending: held && controls.is_hold_pending,
            confirmed: controls.confirmed,
        };
        self.emit_contact_event(slot, ContactEvent::ControlsRequested(Box::new(requested)));
        Ok(Reply::Done)
    }

    /// Returns the controls of a call's current offer, which inherits only a recording's pause.
    /// Returns `None` unless the contact is a call in conversation and the feature is enabled.
    pub(super) fn controls_mut(&mut self, slot: Slot<Contact>) -> Option<&mut ContactControls> {
        let contact = self.contacts.get(slot);
        let (Stage::Accepted { with, .. }
        | Stage::Connected { with, .. }
        | Stage::Held { with, .. }) = contact.stage
        else {
            return None;
        };
        if !self.supports_level(level::CONFIRMED_CONTROLS) || !contact.channel.needs_bridging() {
            return None;
        }
        let (id, now_ms) = (contact.id.clone(), self.now().0);
        let inherits_pause = self.supports_level(level::CALL_PRIVACY);
        self.prune_controls();
        let controls = self.features.call_controls.by_contact.entry(id).or_insert_with_key(|id| {
            ContactControls { contact: id.as_str().into(), ..ContactControls::default() }
        });
        if controls.token != with.token.0 {
            // The ingress may have missed the pause, or be another site's after a failover.
            match inherits_pause && is_paused(controls) {
                true => request_recording(controls, false, now_ms),
                false => settle_recording_request(controls, now_ms),
            }
            (controls.token, controls.confirmed) = (with.token.0, None);
            (controls.is_hold_pending, controls.flow) = (false, None);
        }
        Some(controls)
    }

    /// Bounds the entries of closed contacts. Prunes in batches, to amortise the scan.
    pub(super) fn prune_controls(&mut self) {
        let all = &self.features.call_controls.by_contact;
        if all.len() < self.contacts.len() + 2 * CLOSED_KEPT {
            return;
        }
        let is_late = |pause: &UnconfirmedPause| duration_ms(pause) > PROMPT_CONFIRMATION_MS;
        let mut closed: Vec<_> = all
            .iter()
            .filter(|(id, _)| self.contact(id).is_none())
            .map(|(id, it)| {
                (it.unconfirmed_pauses.iter().any(is_late), it.recording_request_id, id.clone())
            })
            .collect();
        closed.sort();
        for (_, _, id) in closed.iter().rev().skip(CLOSED_KEPT) {
            self.features.call_controls.by_contact.remove(id);
        }
    }
}

fn is_paused(controls: &ContactControls) -> bool {
    let is_confirmed =
        controls.confirmed.is_some_and(|it| it.recording() == RecordingState::Paused);
    controls.recording_request.map_or(is_confirmed, |on| !on)
}

fn request_recording(controls: &mut ContactControls, on: bool, now_ms: u64) {
    if on {
        settle_recording_request(controls, now_ms);
    } else if controls.recording_request != Some(false) {
        let pauses = &mut controls.unconfirmed_pauses;
        let shortest = (0..pauses.len()).min_by_key(|at| duration_ms(&pauses[*at]));
        if let Some(at) = shortest.filter(|_| pauses.len() >= PAUSES_MAX) {
            pauses.remove(at);
        }
        pauses.push(UnconfirmedPause { from_ms: now_ms, until_ms: None });
    }
    controls.recording_request = Some(on);
    // Unlike a counter, log time also orders the requests of an island and the cluster.
    controls.recording_request_id = now_ms.max(controls.recording_request_id.saturating_add(1));
}

fn settle_recording_request(controls: &mut ContactControls, now_ms: u64) {
    controls.recording_request = None;
    if let Some(pause) = controls.unconfirmed_pauses.last_mut() {
        pause.until_ms.get_or_insert(now_ms);
    }
}

pub(super) fn duration_ms(pause: &UnconfirmedPause) -> u64 {
    pause.until_ms.map_or(u64::MAX, |until_ms| until_ms.saturating_sub(pause.from_ms))
}

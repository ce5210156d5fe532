//! Confirms recording, mute and hold to the cluster, and applies the requests that were missed.
//!
//! Asterisk handles a call's requests in order. After each change, the call therefore sends a probe,
//! and reports the new state only when Asterisk has responded to it. The cluster answers each report
//! with the requested state.

use client::ClientError;
use proto::stored::v1::contact_command::{Command, ReportControls};
use proto::stored::v1::{ConfirmedControls, RecordingState, RequestedControls};

use super::arrival::is_final;
use super::hold::Hold;
use super::leg::{Leg, LegStage};
use super::reconcile::ConsultAudio;
use super::{Call, CallAction, ContactState, PendingConfirmation, RequestPurpose};
use crate::ari::Request;

/// The state of a conversation in which no control has been used. It needs no report.
const UNTOUCHED: ConfirmedControls = ConfirmedControls {
    recording: RecordingState::Off as i32,
    muted: false,
    held: false,
    recording_request_id: 0,
};

/// The synchronisation of one offer's controls with the cluster.
#[derive(Default)]
pub(super) struct ControlSync {
    stage: ReportStage,
    /// Whether events or requests may have been lost since the cluster sent the requested state.
    is_stale: bool,
    recording_request_id: u64,
}

/// The progress of the latest report. A state of `None` is reported as unknown.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum ReportStage {
    #[default]
    Unused,
    Due,
    Probing {
        probe: u32,
        state: Option<ConfirmedControls>,
    },
    Submitted(Option<ConfirmedControls>),
    Settled(Option<ConfirmedControls>),
}

impl Call {
    /// Sends a probe for each conversation whose state differs from its latest report.
    pub(super) fn probe_controls(&mut self) {
        if self.contact_state != ContactState::In
            || self.pending_confirmation != PendingConfirmation::Nothing
            || self.pbx.is_uncertain
        {
            return;
        }
        let talking = self.offers().filter(|(_, leg)| leg.stage == LegStage::Talking);
        let states: Vec<_> = talking
            .map(|(contact, leg)| (leg.token, leg.channel.clone(), self.controls_of(contact, leg)))
            .collect();
        // After a transfer, the workspace knows only that the contact has a recording.
        let has_recording = self.recording_reference().is_some();
        for (token, channel, state) in states {
            let sync = self.controls.entry(token).or_default();
            let is_due = match sync.stage {
                ReportStage::Unused => has_recording || state != Some(UNTOUCHED),
                ReportStage::Due => true,
                ReportStage::Probing { state: latest, .. }
                | ReportStage::Submitted(latest)
                | ReportStage::Settled(latest) => latest != state,
            };
            if is_due {
                self.probe_counter = self.probe_counter.wrapping_add(1);
                let probe = self.probe_counter;
                sync.stage = ReportStage::Probing { probe, state };
                let request = Request::get_variable(&channel, "CHANNEL(state)");
                self.request_with_reply(request, RequestPurpose::ControlsProbe { token, probe });
            }
        }
    }

    fn controls_of(&self, contact: &str, leg: &Leg) -> Option<ConfirmedControls> {
        let sync = self.controls.get(&leg.token);
        let (recording, held) = match self.consults.get(contact) {
            Some(consult) => (RecordingState::Off, consult.audio == ConsultAudio::Nobody),
            None => {
                let held = leg.hold.leaves_bridge() || self.phone_hold_state() == Some(true);
                (self.recording_state(), held)
            }
        };
        sync.is_none_or(|sync| !sync.is_stale).then_some(ConfirmedControls {
            recording: recording.into(),
            muted: leg.is_muted,
            held,
            recording_request_id: sync.map_or(0, |sync| sync.recording_request_id),
        })
    }

    /// Reports the probed state, unless it has changed since. The response's status is irrelevant:
    /// a channel that is gone carries no audio, and its replacement gets the same state.
    pub(super) fn on_controls_probed(&mut self, token: u64, answered: u32) {
        let contact = self.offers().find(|(_, leg)| leg.token == token).map(|it| it.0.to_owned());
        if let (Some(contact), Some(sync)) = (contact, self.controls.get_mut(&token))
            && let ReportStage::Probing { probe, state } = sync.stage
            && probe == answered
        {
            sync.stage = ReportStage::Submitted(state);
            self.submit(Command::ReportControls(ReportControls { contact, token, state }));
        }
    }

    pub(super) fn on_controls_result(
        &mut self,
        report: &ReportControls,
        error: Option<ClientError>,
    ) {
        if let Some(sync) = self.controls.get_mut(&report.token)
            && sync.stage == ReportStage::Submitted(report.state)
        {
            // A rejection means that the conversation has ended, or that the cluster has not been
            // upgraded. The workspace then shows the state as unconfirmed.
            sync.stage = match error.as_ref().is_none_or(is_final) {
                true => ReportStage::Settled(report.state),
                false => ReportStage::Due,
            };
        }
    }

    /// Reports the agent's controls even if they are unchanged, to fetch the id of a new request.
    pub(super) fn repeat_controls_report(&mut self) {
        if let Some(leg) = &self.leg {
            self.controls.entry(leg.token).or_default().stage = ReportStage::Due;
        }
    }

    /// Marks the controls of all conversations as unknown, after events or requests were lost.
    pub(super) fn invalidate_controls(&mut self) {
        let tokens: Vec<_> = self.legs().map(|leg| leg.token).collect();
        for token in tokens {
            let sync = self.controls.entry(token).or_default();
            (sync.stage, sync.is_stale) = (ReportStage::Due, true);
        }
    }

    /// Applies the requested state of `contact`, which is this call or one of its consultations.
    pub(super) fn on_controls_requested(&mut self, contact: &str, requested: &RequestedControls) {
        if let Some(flow) = &requested.flow {
            self.on_flow_requested(requested.token, flow);
        }
        let is_current = |leg: &Leg| leg.token == requested.token && leg.stage == LegStage::Talking;
        if !self.legs().any(is_current) {
            return;
        }
        let sync = self.controls.entry(requested.token).or_default();
        if matches!(sync.stage, ReportStage::Settled(state) if state != requested.confirmed) {
            // A retried report has overtaken a later one.
            sync.stage = ReportStage::Due;
        }
        let id = requested.recording_request_id;
        let known_id = std::mem::replace(&mut sync.recording_request_id, id);
        if std::mem::take(&mut sync.is_stale) {
            self.mute(contact, requested.muted);
            match contact == self.contact {
                true => self.apply_requested_hold(requested),
                false => self.hold_colleague(contact, requested.held),
            }
        }
        if contact == self.contact {
            // An older request, from before island mode, may pause but never resume.
            let is_new = |on: &bool| if *on { id > known_id } else { id != known_id };
            self.apply_missed_record_request(requested.recording_request.filter(is_new));
        }
    }

    fn apply_requested_hold(&mut self, requested: &RequestedControls) {
        let Some(leg) = &self.leg else { return };
        match (leg.hold, requested.held) {
            (Hold::ByDesktop | Hold::ByPhone, false) => self.on_retrieved(),
            (_, true) if requested.is_hold_pending => self.on_held(),
            // The phone began this hold, and may have ended it unobserved.
            (Hold::No | Hold::ByPhone, true) if self.phone_hold_state().is_none() => {
                self.actions.push(CallAction::LookUpPhoneHold(leg.channel.clone()));
            }
            _ => {}
        }
    }
}

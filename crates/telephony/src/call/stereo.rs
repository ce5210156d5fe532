//! Records the two sides of a conversation separately, in addition to the bridge's mono recording.
//!
//! Both snoop channels are attached to the customer's channel: one receives what the customer says,
//! and the other what the customer hears. The second therefore includes conferences and barging,
//! excludes whispers and beeps, and is unaffected when a softphone's channel is replaced.
//!
//! The mono recording is authoritative. After any failure, the part is uploaded in mono.

use super::recorder_mute::RecorderMute;
use super::{Call, CallAction, Inventory, RequestPurpose};
use crate::ari::Request;
use crate::ari::cause::NORMAL;
use crate::recording_upload::PartEvent;
use crate::recordings::CallSide;

/// The snoop channels that record one part.
pub(super) struct StereoCapture {
    bridge: String,
    /// The name of the part's mono recording.
    part: String,
    recorders: [SideRecorder; 2],
}

struct SideRecorder {
    side: CallSide,
    snoop: String,
    state: SideState,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum SideState {
    /// The snoop channel has not entered the application yet.
    Creating,
    Recording(RecorderMute),
}

impl StereoCapture {
    fn new(bridge: &str, part: &str, state: SideState) -> Self {
        // A restarted connector derives the same ids.
        let recorder = |side| SideRecorder { side, snoop: format!("{bridge}-{side}"), state };
        let recorders = CallSide::BOTH.map(recorder);
        Self { bridge: bridge.to_owned(), part: part.to_owned(), recorders }
    }

    fn snoops(&self) -> impl Iterator<Item = &String> {
        self.recorders.iter().map(|recorder| &recorder.snoop)
    }
}

impl Call {
    fn new_stereo_capture(&self, state: SideState) -> Option<StereoCapture> {
        Some(StereoCapture::new(self.talk_bridge()?, &self.recording_name()?, state))
    }

    /// Creates the snoop channels for the part that has just started, if stereo is enabled.
    pub(super) fn start_stereo(&mut self) {
        self.stop_stereo();
        let context = self.context.clone();
        let Some(line) = self.line().filter(|_| context.config.recordings.stereo) else { return };
        let Some(capture) = self.new_stereo_capture(SideState::Creating) else { return };
        for SideRecorder { side, snoop, .. } in &capture.recorders {
            let direction = if *side == CallSide::Customer { "in" } else { "out" };
            let spy = Request::spy(&line, snoop, &context.config.asterisk.application, direction);
            self.actions.push(CallAction::OwnChannel(snoop.clone()));
            self.request_with_reply(spy, RequestPurpose::Stereo);
        }
        self.stereo = Some(capture);
    }

    /// Takes over the snoop channels of a previous connector.
    pub(super) fn recover_stereo(&mut self, inventory: &Inventory) {
        let state = SideState::Recording(RecorderMute::Uncertain);
        let Some(capture) = self.new_stereo_capture(state) else { return };
        if capture.snoops().all(|snoop| inventory.channels.contains_key(snoop)) {
            self.actions.extend(capture.snoops().cloned().map(CallAction::OwnChannel));
            self.stereo = Some(capture);
        }
    }

    /// Makes the next reconciliation repeat the requests to mute or unmute the sides.
    pub(super) fn invalidate_stereo_mutes(&mut self) {
        let recorders = self.stereo.iter_mut().flat_map(|capture| &mut capture.recorders);
        for recorder in recorders.filter(|recorder| recorder.state != SideState::Creating) {
            recorder.state = SideState::Recording(RecorderMute::Uncertain);
        }
    }

    pub(super) fn is_stereo_channel(&self, channel: &str) -> bool {
        self.stereo.iter().flat_map(StereoCapture::snoops).any(|snoop| snoop == channel)
    }

    /// Starts recording `channel` if it is one of the new snoop channels.
    pub(super) fn on_stereo_channel_started(&mut self, channel: &str) {
        let Some(capture) = &mut self.stereo else { return };
        let is_new =
            |it: &&mut SideRecorder| it.snoop == channel && it.state == SideState::Creating;
        let Some(recorder) = capture.recorders.iter_mut().find(is_new) else { return };
        recorder.state = SideState::Recording(RecorderMute::Audible);
        let record = Request::record_channel(channel, &recorder.side.recording_name(&capture.part));
        self.request_with_reply(record, RequestPurpose::Stereo);
    }

    /// Discards both sides, because one is incomplete or may contain a paused passage.
    pub(super) fn on_stereo_failed(&mut self, status: u16) {
        let Some(capture) = &self.stereo else { return };
        tracing::warn!(contact = self.contact, status, "stereo recording failed; keeping mono");
        self.actions.push(CallAction::Recording(capture.part.clone(), PartEvent::StereoFailed));
        self.stop_stereo();
    }

    /// Stops the sides once the customer has left the recorded bridge.
    pub(super) fn reconcile_stereo(&mut self) {
        let Some(capture) = &self.stereo else { return };
        let line = self.line().unwrap_or_default();
        if self.pbx.bridge_of(&line).is_none_or(|bridge| bridge.id != capture.bridge) {
            self.stop_stereo();
        }
    }

    /// Mutes or unmutes both sides.
    pub(super) fn update_stereo_mutes(&mut self, is_muted: bool) {
        let Some(capture) = &mut self.stereo else { return };
        for SideRecorder { side, state, .. } in &mut capture.recorders {
            let SideState::Recording(state) = state else { continue };
            for mute in state.set(&side.recording_name(&capture.part), is_muted) {
                self.actions.push(CallAction::SendRequest(mute, RequestPurpose::Stereo));
            }
        }
    }

    fn stop_stereo(&mut self) {
        for recorder in self.stereo.take().into_iter().flat_map(|capture| capture.recorders) {
            self.request(Request::hang_up(&recorder.snoop, NORMAL));
        }
    }
}

//! The mute state of one of Asterisk's live recordings.

use crate::ari::Request;

/// Whether a live recording is muted, once the requests sent so far have succeeded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum RecorderMute {
    Audible,
    Muted,
    /// A request has failed, or may have been lost.
    Uncertain,
}

impl RecorderMute {
    /// Changes the state, and returns the requests that apply the change to the recording `name`.
    pub fn set(&mut self, name: &str, is_muted: bool) -> Vec<Request> {
        let mute = |is_muted| Request::pause_recording(name, is_muted);
        let suspend = |is_suspended| Request::suspend_recording(name, is_suspended);
        let wanted = if is_muted { Self::Muted } else { Self::Audible };
        match std::mem::replace(self, wanted) {
            // Muting is not idempotent. Nothing is written while the recording is briefly unmuted.
            Self::Uncertain if is_muted => {
                vec![suspend(true), mute(false), mute(true), suspend(false)]
            }
            // The sequence above may have been interrupted.
            Self::Uncertain => vec![mute(false), suspend(false)],
            previous if previous == wanted => Vec::new(),
            _ => vec![mute(is_muted)],
        }
    }
}

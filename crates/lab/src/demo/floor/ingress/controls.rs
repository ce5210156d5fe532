//! Confirms recording, mute and hold, as a PBX's connector would.

use proto::stored::v1::contact_command::{Command, ReportControls};
use proto::stored::v1::contact_event::Event;
use proto::stored::v1::{ConfirmedControls, RecordingState};

/// Returns the report that `event` calls for, if any.
pub(super) fn report_for(contact: &str, event: &Event) -> Option<Command> {
    let (token, state) = match event {
        // A report without an offer only fetches the requested state.
        Event::Held(_) | Event::Retrieved(_) | Event::Muted(_) | Event::RecordingAsked(_) => {
            (0, None)
        }
        Event::ControlsRequested(requested) => {
            let recording = match requested.recording_request {
                Some(true) => RecordingState::On,
                Some(false) => RecordingState::Paused,
                None => requested.confirmed.map_or(RecordingState::Off, |it| it.recording()),
            };
            let state = Some(ConfirmedControls {
                recording: recording.into(),
                muted: requested.muted,
                held: requested.held,
                recording_request_id: requested.recording_request_id,
            });
            (state != requested.confirmed).then_some((requested.token, state))?
        }
        _ => return None,
    };
    Some(Command::ReportControls(ReportControls { contact: contact.to_owned(), token, state }))
}

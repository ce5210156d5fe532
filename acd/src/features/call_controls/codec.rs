//! Validation of the protobuf messages that commands and events carry unchanged.

use proto::stored::v1::{ConfirmedControls, RecordingState, RequestedControls};

use crate::codec::stored::{Stored, missing};
use crate::rejection::Rejection;

impl Stored<ConfirmedControls> for ConfirmedControls {
    fn to_stored(&self) -> Self {
        *self
    }

    fn from_stored(stored: Self, _: &'static str) -> Result<Self, Rejection> {
        let recording = RecordingState::try_from(stored.recording);
        recording.map(|_| stored).map_err(|_| missing("ConfirmedControls.recording"))
    }
}

impl Stored<RequestedControls> for RequestedControls {
    fn to_stored(&self) -> Self {
        self.clone()
    }

    fn from_stored(stored: Self, _: &'static str) -> Result<Self, Rejection> {
        Ok(stored)
    }
}

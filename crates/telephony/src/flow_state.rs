//! The state of an IVR session, as stored in a variable of the caller's channel.
//!
//! A restarted connector resumes the session from it. When the flow has ended, it carries the
//! caller's choices and input through the dial plan into the queue.

use ivr::Progress;
use serde::{Deserialize, Serialize};

use crate::ari::Channel;

/// The channel variable that holds a [`FlowState`] as JSON.
pub const STATE_VARIABLE: &str = "QC_IVR";
/// The channel variable that names the caller's flow. It becomes the contact attribute `flow`.
pub const FLOW_VARIABLE: &str = "QC_FLOW";

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct FlowState {
    /// The number of flows that the call had passed through before this one.
    pub visit: u32,
    /// The number of the latest playback, which a restarted connector must stop.
    pub playback: u32,
    /// The name of the voicemail being recorded, which a restarted connector must stop.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub recording: Option<String>,
    pub has_ended: bool,
    /// The id of the agent's transfer that started the flow, or 0.
    pub transfer: u64,
    /// The priority with which the flow sent the caller to a queue.
    pub priority: u8,
    pub progress: Progress,
}

impl FlowState {
    /// Returns the state that is stored in `channel`, if any.
    pub fn of(channel: &Channel) -> Option<Self> {
        serde_json::from_str(channel.variable(STATE_VARIABLE)?).ok()
    }

    pub fn encode(&self) -> String {
        serde_json::to_string(self).expect("all keys are strings")
    }

    /// Returns what the session adds to a contact, in the form of the dial plan's arguments.
    pub fn contact_arguments(&self) -> Vec<(String, String)> {
        let priority = (self.priority > 0).then(|| ("priority".into(), self.priority.to_string()));
        self.progress.contact_attributes().into_iter().chain(priority).collect()
    }
}

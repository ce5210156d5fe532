//! A queue's `thresholds`.

use acd::config::QueueOptions;
use serde::{Deserialize, Serialize};

use crate::duration::Duration;

/// The service-level thresholds of channels other than calls, such as
/// `thresholds = { chat = "1m", email = "8h" }`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ThresholdsEntry {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub chat: Option<Duration>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub email: Option<Duration>,
    /// Also applies to voicemail.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub message: Option<Duration>,
}

impl ThresholdsEntry {
    /// Returns the thresholds that `options` sets, or `None` if it sets none.
    pub(crate) fn from_options(options: &QueueOptions) -> Option<Self> {
        let entry = Self {
            chat: options.chat_threshold.map(Duration),
            email: options.email_threshold.map(Duration),
            message: options.message_threshold.map(Duration),
        };
        (entry != Self::default()).then_some(entry)
    }
}

//! A call's known state in Asterisk: bridge membership, and what each channel plays.
//!
//! The state is updated with each request, to avoid duplicate requests. After a restart or a lost
//! connection, Asterisk's inventory takes precedence.

use std::collections::BTreeMap;
use std::time::Duration;

use crate::ari::Bridge;

/// The audio that a channel plays.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) enum ChannelAudio {
    #[default]
    Silence,
    /// The caller hears ringback, because Asterisk has not answered the channel yet.
    Ringback,
    /// A tone, such as the ringback that an agent hears while the customer is dialled. Holds the
    /// playback id.
    Tone(String),
    /// Music on hold. It plays while a party waits in a queue, or was put on hold from the agent's
    /// desktop.
    Music,
    /// An announcement, with its playback id. Queue music follows.
    Announcement(String),
    /// Music on hold for a recorded conversation that a phone has put on hold. The connector starts
    /// it, because Asterisk plays none in this case.
    HoldMusic,
    /// The channel's audio is unknown, and may be music on hold. Asterisk's channel list does not
    /// show what is playing.
    Unknown,
}

/// The last known state of one of a call's Asterisk channels: its audio, hold state and time limit.
#[derive(Debug, Default)]
pub(super) struct ChannelState {
    pub audio: ChannelAudio,
    /// Whether the phone has the other party on hold. `None` if Asterisk has not reported the hold
    /// state since the connector last connected.
    pub is_holding: Option<bool>,
    /// The time limit last set on the channel. Asterisk ends the call when it expires. `None` if
    /// the dial plan's limit applies.
    pub time_limit: Option<Duration>,
}

/// The last known state of a call's channels and bridges in Asterisk.
#[derive(Debug, Default)]
pub(super) struct PbxState {
    pub bridges: Vec<Bridge>,
    channels: BTreeMap<String, ChannelState>,
    /// Whether the stored channel and bridge state may be wrong. Asterisk was unreachable, so it
    /// may have missed the call's latest requests.
    pub is_uncertain: bool,
}

impl PbxState {
    pub fn line(&mut self, channel: &str) -> &mut ChannelState {
        self.channels.entry(channel.to_owned()).or_default()
    }

    pub fn audio(&self, channel: &str) -> ChannelAudio {
        self.channels.get(channel).map(|line| line.audio.clone()).unwrap_or_default()
    }

    /// Returns whether the phone on `channel` has the other party on hold, or `None` if unknown.
    pub fn hold_state(&self, channel: &str) -> Option<bool> {
        self.channels.get(channel)?.is_holding
    }

    pub fn bridge_of(&self, channel: &str) -> Option<&Bridge> {
        self.bridges.iter().find(|bridge| bridge.contains(channel))
    }

    /// Returns whether two channels are in the same bridge.
    pub fn is_bridged_with(&self, one: &str, other: &str) -> bool {
        self.bridge_of(one).is_some_and(|bridge| bridge.contains(other))
    }

    /// Returns whether `channel` shares no bridge with another channel of the call.
    pub fn is_alone(&self, channel: &str) -> bool {
        self.bridge_of(channel).is_none_or(|bridge| bridge.channels.len() < 2)
    }

    /// Forgets `channel`, which has ended or is about to, and removes it from the recorded bridge
    /// membership.
    pub fn remove(&mut self, channel: &str) {
        self.channels.remove(channel);
        for bridge in &mut self.bridges {
            bridge.channels.retain(|line| line != channel);
        }
    }

    /// Records that Asterisk replaced `old_channel` with `new_channel`.
    pub fn replace(&mut self, old_channel: &str, new_channel: &str) {
        self.channels.remove(old_channel);
        for channel in self.bridges.iter_mut().flat_map(|bridge| &mut bridge.channels) {
            if channel == old_channel {
                new_channel.clone_into(channel);
            }
        }
    }

    /// Records that requests and events were lost while Asterisk was unreachable.
    pub fn on_asterisk_lost(&mut self) {
        self.is_uncertain = true;
        self.channels.values_mut().for_each(|line| line.is_holding = None);
    }
}

//! Ownership of channels and playbacks, and channels without an owner.

use std::collections::{HashMap, HashSet};

use super::external_pairs::ChannelPairs;
use super::inbound::PinEntries;
use super::recording_playback::PlaybackChannels;

/// Maps the id of each Asterisk channel and playback to the contact id of the call that owns it.
#[derive(Debug, Default)]
pub(super) struct ChannelOwners {
    contacts: HashMap<String, String>,
}

impl ChannelOwners {
    pub fn insert(&mut self, id: String, contact: &str) {
        self.contacts.insert(id, contact.to_owned());
    }

    pub fn get(&self, id: &str) -> Option<&String> {
        self.contacts.get(id)
    }

    pub fn remove(&mut self, id: &str) {
        self.contacts.remove(id);
    }

    /// Removes the entries of channels that no longer exist, once their call has ended too. This is
    /// needed because Asterisk does not report every hang-up, and reports none while unreachable.
    pub fn prune(&mut self, is_call: impl Fn(&str) -> bool, exists: impl Fn(&str) -> bool) {
        self.contacts.retain(|id, contact| is_call(contact) || exists(id));
    }
}

/// Channels in the Stasis application that belong to no call.
#[derive(Default)]
pub(super) struct UnownedChannels {
    /// The ids of the channels with an agent's request in progress. The request is a dialled
    /// feature code or an outbound number.
    pub feature_codes: HashSet<String>,
    pub pin_entries: PinEntries,
    pub playbacks: PlaybackChannels,
    pub pairs: ChannelPairs,
}

impl UnownedChannels {
    pub fn contains(&self, line: &str) -> bool {
        self.feature_codes.contains(line)
            || self.playbacks.contains(line)
            || self.pairs.has_channel(line)
    }

    /// Forgets the feature code and playback channels after Asterisk was unreachable, since the
    /// requests to hang them up may have been lost. The next reconciliation with Asterisk hangs up
    /// those that remain.
    pub fn on_asterisk_lost(&mut self) {
        self.feature_codes.clear();
        self.playbacks.on_asterisk_lost();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn prune_keeps_only_live_channels_and_calls() {
        let mut owners = ChannelOwners::default();
        for (id, contact) in [("caller", "over"), ("survey", "over"), ("agent", "talks")] {
            owners.insert(id.into(), contact);
        }
        owners.prune(|contact| contact == "talks", |line| line == "survey");
        assert_eq!(owners.get("caller"), None);
        assert!(owners.get("survey").is_some() && owners.get("agent").is_some());
    }
}

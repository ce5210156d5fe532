//! Customers that agents have left with an external party, and that the cluster no longer tracks.
//! When one of the two hangs up, the connector ends the other channel. After a restart it recovers
//! the pairs from their bridges.

use std::collections::HashMap;

use super::Connector;
use crate::ari::cause::NORMAL;
use crate::ari::{Bridge, Request};

/// The id prefix of bridges that connect a customer with an external party.
const PAIR_BRIDGE_PREFIX: &str = "qc-pair-";

/// Tracks calls in which a customer is bridged with an external party. When either party's channel
/// ends, the other is hung up.
#[derive(Debug, Default)]
pub(super) struct ChannelPairs {
    /// Maps each party's channel id to the other party's channel id and their bridge id. The
    /// parties are a customer and an external party.
    peers: HashMap<String, (String, String)>,
}

impl ChannelPairs {
    pub fn add(&mut self, bridge: &str, [one, other]: [String; 2]) {
        self.peers.insert(one.clone(), (other.clone(), bridge.to_owned()));
        self.peers.insert(other, (one, bridge.to_owned()));
    }

    pub fn has_channel(&self, line: &str) -> bool {
        self.peers.contains_key(line)
    }

    pub fn has_bridge(&self, bridge: &str) -> bool {
        self.peers.values().any(|(_, existing)| existing == bridge)
    }

    /// Returns the ids of the bridges that connect a customer with an external party. Each id
    /// appears twice, once per channel.
    pub fn bridges(&self) -> Vec<String> {
        self.peers.values().map(|(_, bridge)| bridge.clone()).collect()
    }

    /// Stops tracking the customer and external party channels in the bridges `bridge_ids`.
    fn remove_bridges(&mut self, bridge_ids: &[String]) {
        self.peers.retain(|_, (_, bridge)| !bridge_ids.contains(bridge));
    }

    /// Stops tracking the call on `channel_id` between a customer and an external party. Returns
    /// the other party's channel id and their bridge id.
    fn remove_pair(&mut self, channel_id: &str) -> Option<(String, String)> {
        let (other, bridge) = self.peers.remove(channel_id)?;
        self.peers.remove(&other);
        Some((other, bridge))
    }
}

impl Connector {
    /// If `channel_id` is one side of a call between a customer and an external party, hangs up the
    /// other side and destroys their bridge.
    pub(super) fn on_pair_channel_ended(&mut self, channel_id: &str) {
        if let Some((other, bridge)) = self.unowned.pairs.remove_pair(channel_id) {
            self.request(Request::hang_up(&other, NORMAL));
            self.request(Request::destroy_bridge(&bridge));
        }
    }

    /// Reconciles the calls between customers and external parties with Asterisk's `existing`
    /// bridges. Hangs up any party left alone in a bridge.
    ///
    /// `known` lists the bridges that were tracked when Asterisk's list was requested. Newer
    /// bridges are kept.
    pub(super) fn reconcile_pairs(&mut self, known: &[String], existing: &[Bridge]) {
        self.unowned.pairs.remove_bridges(known);
        for Bridge { id, channels, .. } in
            existing.iter().filter(|bridge| bridge.id.starts_with(PAIR_BRIDGE_PREFIX))
        {
            match &channels[..] {
                [one, other] => self.unowned.pairs.add(id, [one.clone(), other.clone()]),
                alone => {
                    for line in alone {
                        self.request(Request::hang_up(line, NORMAL));
                    }
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hang_up_ends_only_the_paired_channel() {
        let mut pairs = ChannelPairs::default();
        pairs.add("qc-pair-1", ["ann".into(), "bank".into()]);
        pairs.add("qc-pair-2", ["olha".into(), "shop".into()]);
        assert_eq!(pairs.remove_pair("bank"), Some(("ann".into(), "qc-pair-1".into())));
        assert!(!pairs.has_channel("ann") && pairs.remove_pair("ann").is_none());
        assert!(
            pairs.has_channel("olha")
                && pairs.has_bridge("qc-pair-2")
                && !pairs.has_bridge("qc-pair-1")
        );
        let known = pairs.bridges();
        pairs.add("qc-pair-3", ["iryna".into(), "bank".into()]);
        pairs.remove_bridges(&known);
        assert!(
            !pairs.has_channel("olha") && pairs.has_channel("iryna"),
            "the pair was created after the query"
        );
    }
}

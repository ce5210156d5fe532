//! Customers that agents have left with an external party, and that the cluster no longer tracks.
//! When one of the two hangs up, the connector ends the other channel. After a restart it recovers
//! the pairs from their bridges.

use std::collections::HashMap;

use super::Connector;
use crate::ari::cause::NORMAL;
use crate::ari::{Bridge, Request};

/// The id prefix of the pairs' bridges.
const PAIR_BRIDGE_PREFIX: &str = "qc-pair-";

/// Pairs of channels that end together.
#[derive(Debug, Default)]
pub(super) struct Pairs {
    /// Maps each channel to its peer and their bridge.
    lines: HashMap<String, (String, String)>,
}

impl Pairs {
    pub fn add(&mut self, bridge: &str, [one, other]: [String; 2]) {
        self.lines.insert(one.clone(), (other.clone(), bridge.to_owned()));
        self.lines.insert(other, (one, bridge.to_owned()));
    }

    pub fn has(&self, line: &str) -> bool {
        self.lines.contains_key(line)
    }

    pub fn has_bridge(&self, bridge: &str) -> bool {
        self.lines.values().any(|(_, there)| there == bridge)
    }

    /// Returns the bridge ids, once per channel.
    pub fn bridges(&self) -> Vec<String> {
        self.lines.values().map(|(_, bridge)| bridge.clone()).collect()
    }

    /// Removes the pairs in these bridges.
    fn forget(&mut self, known: &[String]) {
        self.lines.retain(|_, (_, bridge)| !known.contains(bridge));
    }

    /// Removes the pair of an ended channel, and returns the peer and the bridge.
    fn part(&mut self, line: &str) -> Option<(String, String)> {
        let (other, bridge) = self.lines.remove(line)?;
        self.lines.remove(&other);
        Some((other, bridge))
    }
}

impl Connector {
    /// Handles the end of a channel by hanging up its peer.
    pub(super) fn on_pair_channel_ended(&mut self, line: &str) {
        if let Some((other, bridge)) = self.unowned.pairs.part(line) {
            self.ask(Request::hang_up(&other, NORMAL));
            self.ask(Request::destroy_bridge(&bridge));
        }
    }

    /// Adopts the existing pairs, and ends those that lost a channel unobserved. `known` holds the
    /// bridges at the time of the request; pairs created since then are kept.
    pub(super) fn reconcile_pairs(&mut self, known: &[String], there: &[Bridge]) {
        self.unowned.pairs.forget(known);
        for Bridge { id, channels, .. } in
            there.iter().filter(|bridge| bridge.id.starts_with(PAIR_BRIDGE_PREFIX))
        {
            match &channels[..] {
                [one, other] => self.unowned.pairs.add(id, [one.clone(), other.clone()]),
                alone => {
                    for line in alone {
                        self.ask(Request::hang_up(line, NORMAL));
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
        let mut pairs = Pairs::default();
        pairs.add("qc-pair-1", ["ann".into(), "bank".into()]);
        pairs.add("qc-pair-2", ["olha".into(), "shop".into()]);
        assert_eq!(pairs.part("bank"), Some(("ann".into(), "qc-pair-1".into())));
        assert!(!pairs.has("ann") && pairs.part("ann").is_none());
        assert!(
            pairs.has("olha") && pairs.has_bridge("qc-pair-2") && !pairs.has_bridge("qc-pair-1")
        );
        let known = pairs.bridges();
        pairs.add("qc-pair-3", ["iryna".into(), "bank".into()]);
        pairs.forget(&known);
        assert!(!pairs.has("olha") && pairs.has("iryna"), "the pair was created after the query");
    }
}

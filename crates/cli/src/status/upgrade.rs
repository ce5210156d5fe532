//! The progress of the upgrade to the next feature level.

use acd::ids::NodeId;
use acd::rules::{SupportedLevel, Upgrade, upgrade};
use i18n::tr;
use serde::Serialize;

use super::{NodeRow, format_node};
use crate::text::sanitise;

/// A node that blocks an upgrade.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct BlockingNode {
    node: u64,
    site: String,
    /// The highest feature level that the node supports. `None` if the node is unreachable.
    rules_known: Option<u32>,
}

#[derive(Clone, Debug, Serialize)]
pub(crate) struct UpgradeProgress {
    /// The upgrade's state: `none` (no node supports a higher feature level), `waits` (blocked by
    /// some nodes), `ready`, or `unknown` (the responding node does not report feature levels).
    pub(crate) state: &'static str,
    /// The next feature level, if any node supports it.
    pub(crate) next: Option<u32>,
    /// The nodes that block the upgrade, sorted by id.
    pub(crate) waits_for: Vec<BlockingNode>,
}

impl UpgradeProgress {
    /// Computes the progress of the upgrade from the active `feature_level`. `responding_node` is
    /// the node that reported `nodes`.
    pub(crate) fn compute(feature_level: u32, nodes: &[NodeRow], responding_node: u64) -> Self {
        let nothing = |state| Self { state, next: None, waits_for: Vec::new() };
        // A node that reports feature levels at all reports its own.
        if !nodes.iter().any(|row| row.id == responding_node && row.rules_known.is_some()) {
            return nothing("unknown");
        }
        let knows = |row: &NodeRow| SupportedLevel {
            node: NodeId(row.id),
            rules: row.rules_known.filter(|_| !row.is_unreachable()),
        };
        let members: Vec<_> = nodes.iter().map(knows).collect();
        match upgrade(feature_level, &members) {
            Upgrade::None => nothing("none"),
            Upgrade::Ready { next } => Self { next: Some(next), ..nothing("ready") },
            Upgrade::Waits { next, waits_for } => {
                let held = |knows: SupportedLevel| {
                    let row = nodes.iter().find(|row| row.id == knows.node.0)?;
                    let site = row.site.clone();
                    Some(BlockingNode { node: row.id, site, rules_known: knows.rules })
                };
                let waits_for = waits_for.into_iter().filter_map(held).collect();
                Self { state: "waits", next: Some(next), waits_for }
            }
        }
    }

    /// Formats the active feature level and the upgrade's progress.
    pub(crate) fn describe(&self, feature_level: u32) -> String {
        let now = feature_level.to_string();
        let then = match (self.next, self.state) {
            (Some(next), "ready") => tr!("upgrade-level-ready", next),
            (Some(next), _) => {
                tr!("upgrade-level-blocked", next, nodes = format_blockers(&self.waits_for))
            }
            (None, "unknown") => tr!("upgrade-levels-not-reported").into(),
            (None, _) => return now,
        };
        format!("{now}; {then}")
    }
}

/// Formats the nodes that block an upgrade.
pub(crate) fn format_blockers(nodes: &[BlockingNode]) -> String {
    let descriptions = nodes.iter().map(|held| {
        let node = format_node(held.node, Some(&sanitise(&held.site)));
        match held.rules_known {
            Some(supported) => tr!("upgrade-node-supports", node, known = supported),
            None => tr!("upgrade-node-unreachable", node),
        }
    });
    descriptions.collect::<Vec<_>>().join("; ")
}

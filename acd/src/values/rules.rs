//! Feature levels, and the check whether a cluster can be raised to the next one.
//!
//! Two releases run side by side during a rolling upgrade and must compute the same state. Every
//! node therefore follows the feature level stored in the *state*, however new its binary is. The
//! level is raised once every member supports the next one
//! ([`RaiseVersion`](crate::command::ClusterCommand::RaiseVersion)).
//!
//! # Adding a feature level
//!
//! - Increment [`level::LATEST`](crate::level::LATEST).
//! - Add a constant for each new feature to [`level`](crate::level), and use it in the steps below.
//! - Declare the level of each new command in its [metadata](crate::command::Command::metadata). Below that
//!   level, all nodes reject the command as unknown and leave no trace, as an older binary would
//!   (`Centre::execute`).
//! - Gate every change to `apply`, the state hash, snapshots and records on
//!   `self.supports_level(level::FEATURE)`.
//! - Declare the level of each new *field* of an object in [`config::options`](crate::config).
//! - Regenerate `proto`, which lists each new command and each new *field* of a command in
//!   `proto::older`. Below its level, all nodes skip it as an older binary would.
//! - Describe what the level changes for users in `CHANGELOG.md`, which has a section per level.

use alloc::vec::Vec;

use crate::ids::NodeId;

released_names!(rules);

/// The highest feature level that one cluster node's binary supports.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SupportedLevel {
    /// Id of the cluster node.
    pub node: NodeId,
    /// The highest feature level that the node supports, or `None` if the node has not reported it
    /// recently.
    pub rules: Option<u32>,
}

/// Progress of a rolling upgrade of the cluster to the next feature level.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Upgrade {
    /// No member supports a feature level above the cluster's.
    None,
    /// Some members support the next feature level, while others do not or have not reported.
    Waits {
        /// The feature level to which the cluster is being upgraded.
        next: u32,
        /// The nodes that block the upgrade because they do not support the next feature level or
        /// have not reported, ordered by id.
        waits_for: Vec<SupportedLevel>,
    },
    /// All nodes support the next feature level, so the upgrade can be finalised.
    Ready {
        /// The feature level to which the cluster can now be raised.
        next: u32,
    },
}

/// Returns the upgrade status of a cluster at feature level `now`.
pub fn upgrade(now: u32, members: &[SupportedLevel]) -> Upgrade {
    let next = now.saturating_add(1);
    let is_ready = |member: &&SupportedLevel| member.rules.is_some_and(|level| level >= next);
    if !members.iter().any(|member| is_ready(&member)) {
        return Upgrade::None;
    }
    let mut waits_for: Vec<_> = members.iter().filter(|m| !is_ready(m)).copied().collect();
    waits_for.sort_by_key(|member| member.node);
    match waits_for.is_empty() {
        true => Upgrade::Ready { next },
        false => Upgrade::Waits { next, waits_for },
    }
}

#[cfg(test)]
mod tests {
    use alloc::vec;

    use super::*;

    #[test]
    fn upgrade_is_ready_when_all_members_support_next_level() {
        let knows = |node, level| SupportedLevel { node: NodeId(node), rules: level };
        let (old, new, unreported) = (knows(1, Some(1)), knows(2, Some(2)), knows(3, None));
        assert_eq!(upgrade(1, &[]), Upgrade::None);
        assert_eq!(upgrade(1, &[old, unreported]), Upgrade::None, "no node runs the new binary");
        let waits = Upgrade::Waits { next: 2, waits_for: vec![old, unreported] };
        assert_eq!(upgrade(1, &[unreported, new, old]), waits);
        assert_eq!(upgrade(1, &[new, knows(4, Some(3))]), Upgrade::Ready { next: 2 });
        assert_eq!(upgrade(2, &[new]), Upgrade::None, "the upgrade is finalised");
    }
}

//! Commands for sites and nodes.

use crate::config::SiteConfig;
use crate::ids::{NodeId, Revision, Seq, SiteId};
use crate::site::NodeRole;
use crate::text::Address;
use crate::time::Millis;

/// A command that changes a site or a node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SiteCommand {
    /// Creates or updates a site.
    Put {
        /// The site's configuration, including its id.
        config: SiteConfig,
        /// The site's expected revision: 0 if the site must not exist yet, or `None` to skip the
        /// check.
        expected: Option<Revision>,
    },
    /// Deletes an unused site.
    Delete {
        /// The site to delete.
        site: SiteId,
        /// The site's expected revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Adds a node to the cluster. The reply contains its node id.
    AddNode {
        /// The node's site.
        site: SiteId,
    },
    /// Issues a single-use join token. The reply contains its number.
    IssueToken {
        /// The first 16 bytes of the SHA-256 of the token's public key.
        hash: u128,
        /// The node's site, which is created on joining if needed.
        site: SiteId,
        /// The role with which the node joins.
        role: NodeRole,
        /// How long the token is valid.
        ttl: Millis,
    },
    /// Issues a join token whose node replaces a member: it gets that member's site and role, and
    /// may use its address. Redeeming the token retires the member.
    IssueReplacementToken {
        /// The first 16 bytes of the SHA-256 of the token's public key.
        hash: u128,
        /// The member to replace.
        node: NodeId,
        /// How long the token is valid.
        ttl: Millis,
    },
    /// Revokes a join token. Rejected if the token was used.
    RevokeToken {
        /// The number of the join token to revoke.
        token: Seq,
    },
    /// Redeems a join token. A retry with the same key and disk gets the same node id.
    RedeemToken {
        /// The first 16 bytes of the SHA-256 of the token's public key.
        hash: u128,
        /// The first 16 bytes of the SHA-256 of the node's public key.
        key: u128,
        /// Random id of the joining node's disk, regenerated each time the disk is initialised.
        incarnation: u128,
        /// The `host:port` at which peers reach the joining node.
        address: Address,
    },
    /// Changes the role of a node.
    SetNodeRole {
        /// The node whose role changes.
        node: NodeId,
        /// The new role. The Raft membership follows.
        role: NodeRole,
        /// Whether the number of voters may decrease.
        fewer: bool,
        /// Expected membership revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Retires a node. It accepts no further sessions and is removed once it no longer votes.
    RetireNode {
        /// The member to retire.
        node: NodeId,
        /// Whether the number of voters may decrease.
        fewer: bool,
        /// Expected membership revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Cancels the retirement of a node that is still a member, restoring its role.
    KeepNode {
        /// The node whose retirement is cancelled.
        node: NodeId,
        /// Expected membership revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Changes a node's address. The Raft membership follows once the node responds there.
    MoveNode {
        /// The node whose address changes.
        node: NodeId,
        /// The new `host:port` at which peers and clients reach the node.
        address: Address,
        /// Expected membership revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Removes a fully retired node. Sent by the leader. The node id is never reused.
    RemoveNode {
        /// The member that was retired.
        node: NodeId,
    },
    /// Reports an unreachable node at a live site, which ends the node's sessions and streams.
    NodeLost {
        /// The unreachable node.
        node: NodeId,
    },
    /// Reports that all nodes of a site have been briefly unreachable, which stops new offers
    /// there.
    Suspect {
        /// The unreachable site.
        site: SiteId,
    },
    /// Reports that a suspect site responded before it was declared lost.
    Heard {
        /// The site that was unreachable.
        site: SiteId,
    },
    /// Reports that a site has stayed unreachable, which makes its agents unreachable.
    Lost {
        /// The unreachable site.
        site: SiteId,
    },
    /// Reports that a lost site has returned and caught up.
    CaughtUp {
        /// The site that was lost.
        site: SiteId,
    },
    /// Declares a site and its telephony lost. Sent by an operator.
    ///
    /// Callbacks that the site's connectors were placing move to another site. From feature level
    /// 3, the site may already be lost.
    DeclareLost {
        /// The site to declare lost.
        site: SiteId,
        /// The site's expected revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Stops new work at a site and lets current work finish.
    Drain {
        /// The site to drain.
        site: SiteId,
        /// Time from now until the site's open offers are withdrawn.
        deadline: Millis,
        /// Time from now until the drain expires and the site returns to service automatically,
        /// provided that it is healthy.
        expiry: Millis,
        /// Whether calls and chats waiting at the site become callbacks at the deadline.
        callback: bool,
        /// Whether conversations are disconnected at the deadline.
        force: bool,
        /// The site's expected revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Cancels a drain.
    CancelDrain {
        /// The site that is being drained.
        site: SiteId,
        /// The site's expected revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Puts a drained or returning site back into service.
    Return {
        /// The site to return to service.
        site: SiteId,
        /// The site's expected revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
}

impl SiteCommand {
    /// Returns the site that the command names, if any.
    pub fn subject(&self) -> Option<&SiteId> {
        match self {
            Self::Put { config, .. } => Some(&config.id),
            Self::Delete { site, .. }
            | Self::AddNode { site }
            | Self::IssueToken { site, .. }
            | Self::Suspect { site }
            | Self::Heard { site }
            | Self::Lost { site }
            | Self::CaughtUp { site }
            | Self::DeclareLost { site, .. }
            | Self::Drain { site, .. }
            | Self::CancelDrain { site, .. }
            | Self::Return { site, .. } => Some(site),
            Self::RevokeToken { .. }
            | Self::IssueReplacementToken { .. }
            | Self::RedeemToken { .. }
            | Self::SetNodeRole { .. }
            | Self::RetireNode { .. }
            | Self::KeepNode { .. }
            | Self::MoveNode { .. }
            | Self::RemoveNode { .. }
            | Self::NodeLost { .. } => None,
        }
    }
}

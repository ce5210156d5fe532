//! Commands for sites and nodes.

use crate::config::SiteConfig;
use crate::ids::{NodeId, Revision, Seq, SiteId};
use crate::text::Address;
use crate::time::Millis;
use crate::values::node_role::NodeRole;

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
        /// The site of the node to add.
        site: SiteId,
    },
    /// Issues a single-use token with which a new node joins the cluster. The reply contains the
    /// token's number.
    IssueToken {
        /// The first 16 bytes of the SHA-256 of the join token's public key.
        hash: u128,
        /// The site of the node that will join with the token. If the site does not exist, it is
        /// created when the node joins.
        site: SiteId,
        /// The role with which the new node joins the cluster: voter, learner or witness.
        role: NodeRole,
        /// How long the join token is valid.
        ttl: Millis,
    },
    /// Issues a join token for a node that replaces an existing member. The new node gets that
    /// member's site and role, and may use its address. Redeeming the token retires the old member.
    IssueReplacementToken {
        /// The first 16 bytes of the SHA-256 of the join token's public key.
        hash: u128,
        /// The cluster member that the joining node will replace.
        node: NodeId,
        /// How long the join token is valid.
        ttl: Millis,
    },
    /// Issues a site token: a join token that admits nodes of one site until it expires or is
    /// revoked. The reply contains the token's number.
    IssueSiteToken {
        /// The first 16 bytes of the SHA-256 of the join token's public key.
        hash: u128,
        /// The site of the joining nodes, which is created at the first join if it does not exist.
        site: SiteId,
        /// The role with which new nodes join the cluster.
        role: NodeRole,
        /// How long the join token is valid.
        ttl: Millis,
    },
    /// Redeems a site token. Like [`RedeemToken`](Self::RedeemToken), it is idempotent.
    RedeemSiteToken {
        /// The first 16 bytes of the SHA-256 of the join token's public key.
        hash: u128,
        /// The first 16 bytes of the SHA-256 of the joining node's public key.
        key: u128,
        /// Random id of the joining node's disk.
        incarnation: u128,
        /// The `host:port` at which peers reach the joining node.
        address: Address,
        /// The member to retire. The sender has verified that this member is down, and that its
        /// address leads to the joining node.
        replaces: Option<NodeId>,
    },
    /// Changes a node's address like [`MoveNode`](Self::MoveNode). Sent by the node that has moved.
    AnnounceAddress {
        /// The node whose address has changed.
        node: NodeId,
        /// The new `host:port` at which peers and clients reach the node.
        address: Address,
    },
    /// Revokes a join token. Rejected for a single-use token that was used.
    RevokeToken {
        /// The number of the join token to revoke.
        token: Seq,
    },
    /// Redeems a join token to add a node to the cluster. A retry with the same node key and disk
    /// id gets the same node id.
    RedeemToken {
        /// The first 16 bytes of the SHA-256 of the join token's public key.
        hash: u128,
        /// The first 16 bytes of the SHA-256 of the joining node's public key.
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
        /// The node's new role: voter, learner or witness. The Raft membership is then updated to
        /// match.
        role: NodeRole,
        /// Whether the role change may reduce the number of Raft voters. If `false`, such a change
        /// is rejected.
        fewer: bool,
        /// Expected membership revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Starts removing a node from the cluster. The node accepts no further sessions and is removed
    /// once it is no longer a Raft voter.
    RetireNode {
        /// The node to retire from the cluster.
        node: NodeId,
        /// Whether retiring the node may reduce the number of Raft voters. If `false`, such a
        /// retirement is rejected.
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
    /// Changes a node's address. The Raft membership is updated once the node responds at the new
    /// address.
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
        /// The retired node to remove from the cluster.
        node: NodeId,
    },
    /// Reports that a node is unreachable while its site is still up. The agent sessions and
    /// ingress streams on that node end.
    NodeLost {
        /// The unreachable node.
        node: NodeId,
    },
    /// Reports that all nodes of a site have just become unreachable. The site becomes suspect, and
    /// its agents get no new offers.
    Suspect {
        /// The unreachable site.
        site: SiteId,
    },
    /// Reports that a suspect (briefly unreachable) site responded again before it was declared
    /// lost.
    Heard {
        /// The briefly unreachable site that has responded again.
        site: SiteId,
    },
    /// Reports that a site has stayed unreachable long enough to count as lost. Its agents are
    /// marked unreachable.
    Lost {
        /// The unreachable site.
        site: SiteId,
    },
    /// Reports that a lost site is reachable again and has caught up with the Raft log.
    CaughtUp {
        /// The lost site that is reachable again and has caught up with the Raft log.
        site: SiteId,
    },
    /// Declares a site lost, including its telephony. Sent by an operator.
    ///
    /// Callbacks that the site's connectors were placing move to another site. From feature level
    /// 3, the command is also accepted for a site that is already marked lost.
    DeclareLost {
        /// The site to declare lost.
        site: SiteId,
        /// The site's expected revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Declares a site lost like [`DeclareLost`](Self::DeclareLost), and turns its waiting and
    /// talking callers into callbacks that other sites place. Sent by an operator. From feature
    /// level 6, a reachable and undrained site keeps its state.
    Rescue {
        /// The site to declare lost.
        site: SiteId,
        /// The site's expected revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Drains a site's servers for maintenance: the sessions on its nodes and, from feature level 7,
    /// the phones on its PBX get no new offers. Its agents keep working through other sites.
    Drain {
        /// The site to drain.
        site: SiteId,
        /// The time from now until the drain's deadline, when the offers still pending at the site
        /// are withdrawn.
        deadline: Millis,
        /// Time from now until the drain expires and the site returns to service automatically,
        /// provided that it is healthy.
        expiry: Millis,
        /// Whether calls and chats still waiting at the site become callbacks at the drain's
        /// deadline.
        callback: bool,
        /// Whether conversations still in progress at the site are disconnected at the drain's
        /// deadline.
        force: bool,
        /// The site's expected revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Drains a site like [`Drain`](Self::Drain), and also takes its agents off duty: they get no new
    /// offers, wherever their sessions are.
    DrainOffDuty {
        /// The site to drain.
        site: SiteId,
        /// The time from now until pending offers are withdrawn.
        deadline: Millis,
        /// The time from now until the site returns to service automatically, if it is healthy.
        expiry: Millis,
        /// Whether calls and chats waiting at the site become callbacks at the deadline.
        callback: bool,
        /// Whether conversations are disconnected at the deadline.
        force: bool,
        /// The site's expected revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Cancels the drain (planned removal from service) of a site.
    CancelDrain {
        /// The site that is being drained.
        site: SiteId,
        /// The site's expected revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Returns a site to service after a drain, or after it has recovered from being lost.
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
            | Self::IssueSiteToken { site, .. }
            | Self::Suspect { site }
            | Self::Heard { site }
            | Self::Lost { site }
            | Self::CaughtUp { site }
            | Self::DeclareLost { site, .. }
            | Self::Rescue { site, .. }
            | Self::Drain { site, .. }
            | Self::DrainOffDuty { site, .. }
            | Self::CancelDrain { site, .. }
            | Self::Return { site, .. } => Some(site),
            Self::RevokeToken { .. }
            | Self::IssueReplacementToken { .. }
            | Self::RedeemToken { .. }
            | Self::RedeemSiteToken { .. }
            | Self::AnnounceAddress { .. }
            | Self::SetNodeRole { .. }
            | Self::RetireNode { .. }
            | Self::KeepNode { .. }
            | Self::MoveNode { .. }
            | Self::RemoveNode { .. }
            | Self::NodeLost { .. } => None,
        }
    }
}

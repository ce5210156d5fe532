//! Cities and nodes.

use crate::config::SiteConfig;
use crate::ids::{NodeId, Revision, Seq, SiteId};
use crate::site::NodeRole;
use crate::text::Address;
use crate::time::Millis;

/// Cities and nodes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SiteCommand {
    /// Creates or changes a site.
    Put {
        /// The whole configuration; its id says which site.
        config: SiteConfig,
        /// Revision it replaces; 0: must not exist; none: whatever is there.
        expected: Option<Revision>,
    },
    /// Deletes a site that nothing uses.
    Delete {
        /// The site to delete.
        site: SiteId,
        /// Revision it must have; none: any.
        expected: Option<Revision>,
    },
    /// Makes a node a member; its number is in the reply.
    AddNode {
        /// The site it runs at.
        site: SiteId,
    },
    /// A token by which one node may join. Its number is in the reply.
    IssueToken {
        /// The first 16 bytes of the SHA-256 of its public key.
        hash: u128,
        /// The site of the node; made when it joins, if it is not there then.
        site: SiteId,
        /// Role that the node joins for.
        role: NodeRole,
        /// For how long it is good.
        ttl: Millis,
    },
    /// Issues a join token whose node replaces a member: it gets that member's site and role, and may use its address.
    /// Redeeming the token retires the member.
    IssueReplacementToken {
        /// The first 16 bytes of the SHA-256 of the token's public key.
        hash: u128,
        /// The member to replace.
        node: NodeId,
        /// How long the token is valid.
        ttl: Millis,
    },
    /// Ends a token; one that was used is refused.
    RevokeToken {
        /// Number of the token.
        token: Seq,
    },
    /// A node joins by a token. The same key and disk get the same number again.
    RedeemToken {
        /// The first 16 bytes of the SHA-256 of the public key.
        hash: u128,
        /// The first 16 bytes of the SHA-256 of the node's public key.
        key: u128,
        /// Random number of its disk, new each time the disk is set up.
        incarnation: u128,
        /// `host:port` at which other nodes reach it.
        address: Address,
    },
    /// Changes the role of a node.
    SetNodeRole {
        /// The member to change.
        node: NodeId,
        /// Role from now on; Raft's membership follows.
        role: NodeRole,
        /// Fewer voters than before will do.
        fewer: bool,
        /// Revision of the members.
        expected: Option<Revision>,
    },
    /// Retires a node: it takes nobody in from now on, and is removed when it does not vote any
    /// more.
    RetireNode {
        /// The member to retire.
        node: NodeId,
        /// Fewer voters than before will do.
        fewer: bool,
        /// Revision of the members.
        expected: Option<Revision>,
    },
    /// Takes the retirement of a node back that is still a member: it is meant to be what it was.
    KeepNode {
        /// The member that stays.
        node: NodeId,
        /// Revision of the members.
        expected: Option<Revision>,
    },
    /// Others find a node at another address from now on; Raft's membership follows once the node answers there.
    MoveNode {
        /// The member that moves.
        node: NodeId,
        /// `host:port` at which other nodes and clients reach it.
        address: Address,
        /// Revision of the members.
        expected: Option<Revision>,
    },
    /// The leader has retired a node to the end. Its number is never used again.
    RemoveNode {
        /// The member that was retired.
        node: NodeId,
    },
    /// The leader has not heard of one node of a living site: its sessions and streams are gone.
    NodeLost {
        /// The node that is silent.
        node: NodeId,
    },
    /// The leader has not heard of any node of the site for a moment: no new offers there.
    Suspect {
        /// The site that is silent.
        site: SiteId,
    },
    /// The leader has heard of it again before it was lost.
    Heard {
        /// The site that was silent.
        site: SiteId,
    },
    /// The leader has not heard of it for longer: its agents are unreachable.
    Lost {
        /// The site that is silent.
        site: SiteId,
    },
    /// A lost site is back and caught up.
    CaughtUp {
        /// The site that was lost.
        site: SiteId,
    },
    /// An operator declares a site lost, and its telephones with it: customers whom a connector there was calling when it
    /// was lost are called from another site. Since version 3 of the rules also for a site that is lost already.
    DeclareLost {
        /// The site to declare lost.
        site: SiteId,
        /// Revision it must have; none: any.
        expected: Option<Revision>,
    },
    /// Gives a site no new work and lets it finish.
    Drain {
        /// The site to drain.
        site: SiteId,
        /// Time from now until offers there are taken back.
        deadline: Millis,
        /// Time from now until the cordon is lifted by itself, if the site is well.
        expiry: Millis,
        /// At the deadline: calls and chats that wait at this site are called back instead.
        callback: bool,
        /// At the deadline: conversations are cut.
        force: bool,
        /// Revision it must have; none: any.
        expected: Option<Revision>,
    },
    /// Ends a drain before its time.
    CancelDrain {
        /// The site that is being drained.
        site: SiteId,
        /// Revision it must have; none: any.
        expected: Option<Revision>,
    },
    /// Puts a drained or returning site back into service.
    Return {
        /// The site that goes into service.
        site: SiteId,
        /// Revision it must have; none: any.
        expected: Option<Revision>,
    },
}

impl SiteCommand {
    /// The site it is about, if it names one.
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

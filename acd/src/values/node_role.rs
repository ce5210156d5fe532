//! The role of a node in the Raft cluster.

/// The intended role of a node. Raft membership converges on this role.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[repr(u8)]
pub enum NodeRole {
    /// Replicates the state and votes.
    Voter = 0,
    /// Replicates the state but does not vote.
    Learner = 1,
    /// Votes but serves no clients: no agent sessions or ingress streams.
    Witness = 2,
}

impl NodeRole {
    /// All roles, in order.
    pub const ALL: [Self; 3] = [Self::Voter, Self::Learner, Self::Witness];

    /// Returns the role's name.
    pub fn word(self) -> &'static str {
        match self {
            Self::Voter => "voter",
            Self::Learner => "learner",
            Self::Witness => "witness",
        }
    }

    /// Returns whether the role has a vote.
    pub fn votes(self) -> bool {
        self != Self::Learner
    }
}

//! Membership: join tokens and voter selection.
//!
//! Voters are few, odd in number, and spread so that no site holds a quorum, which lets the cluster
//! survive the loss of any site. Voters are selected only here, so previews always agree with the
//! actual result.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::collections::digest::Digest;
use crate::ids::{NodeId, PrincipalId, Seq, SiteId};
use crate::limits::VOTERS_MAX;
use crate::rejection::Rejection;
use crate::site::NodeRole;
use crate::time::LogTime;

released_names!(members);

/// A token with which a new node joins the cluster. Only its issuer and the joining node know the
/// secret; the state holds only a hash.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct JoinToken {
    /// The token's id, which is a sequence number.
    pub id: Seq,
    /// The first 16 bytes of the SHA-256 of the token's public key, which is derived from the
    /// secret.
    pub hash: u128,
    /// The site that the joining node belongs to. If the site does not exist, it is created when
    /// the node joins.
    pub site: SiteId,
    /// The role with which the node joins.
    pub role: NodeRole,
    /// The time at which the join token was issued.
    pub issued: LogTime,
    /// The time at which the join token expires.
    pub expires: LogTime,
    /// Whether the token was used or revoked, or `None` if it stays valid until it expires.
    pub end: Option<TokenEnd>,
}

/// How a join token was invalidated before its expiry: by use or by revocation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TokenEnd {
    /// A node used the join token to join the cluster.
    Used {
        /// The node that joined the cluster with the token.
        node: NodeId,
        /// The first 16 bytes of the SHA-256 of the joining node's public key.
        key: u128,
        /// Random id of the joining node's disk, regenerated each time the disk is initialised.
        incarnation: u128,
        /// Time at which the node joined.
        at: LogTime,
    },
    /// The token was revoked.
    Revoked {
        /// The time at which the join token was revoked.
        at: LogTime,
    },
}

impl JoinToken {
    /// Returns whether the token can still be redeemed.
    pub fn is_open(&self, now: LogTime) -> bool {
        self.end.is_none() && now < self.expires
    }

    /// Returns the time at which the token was used, was revoked or expired, or `now` if it is
    /// still valid.
    pub(crate) fn ended_at(&self, now: LogTime) -> LogTime {
        match self.end {
            Some(TokenEnd::Used { at, .. } | TokenEnd::Revoked { at }) => at,
            None => self.expires.min(now),
        }
    }

    /// Checks whether a node with this key and disk may redeem the token.
    ///
    /// Returns the node's id if it has already done so, even after expiry, because the first reply
    /// may have been lost.
    ///
    /// # Errors
    ///
    /// Fails if the token was used by another node, was revoked or has expired.
    pub fn may_redeem(
        &self,
        key: u128,
        incarnation: u128,
        now: LogTime,
    ) -> Result<Option<NodeId>, Rejection> {
        match self.end {
            Some(TokenEnd::Used { node, key: k, incarnation: i, .. }) => {
                match (k, i) == (key, incarnation) {
                    true => Ok(Some(node)),
                    false => Err(Rejection::TokenUsed { node }),
                }
            }
            Some(TokenEnd::Revoked { .. }) => Err(Rejection::TokenRevoked),
            None if self.expires <= now => Err(Rejection::TokenExpired { at: self.expires }),
            None => Ok(None),
        }
    }
}

/// A join token as stored in the state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct IssuedToken {
    pub(crate) token: JoinToken,
    pub(crate) kind: TokenKind,
    /// The admin whose access the token ends with. `None` for a site token, which belongs to its
    /// site, and below feature level 7.
    pub(crate) issuer: Option<PrincipalId>,
}

/// Which nodes a join token admits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TokenKind {
    /// One additional node.
    SingleUse,
    /// One node that replaces this member, which is retired when the token is redeemed.
    Replacement(NodeId),
    /// Any number of nodes. Each redemption is recorded as a used token of one of the other kinds,
    /// with the same hash.
    Site,
}

impl IssuedToken {
    /// Returns the member that the joining node replaces, if any.
    pub(crate) fn replaces(&self) -> Option<NodeId> {
        match self.kind {
            TokenKind::Replacement(node) => Some(node),
            TokenKind::SingleUse | TokenKind::Site => None,
        }
    }

    /// Writes the token's contribution to the state hash.
    pub(crate) fn digest(&self, out: &mut Digest) {
        let Self { token, kind, issuer } = self;
        let JoinToken { id, hash, site, role, issued, expires, end } = token;
        out.u64(id.0).u128(*hash).str(site.as_str()).u8(*role as u8);
        out.u64(issued.0).u64(expires.0);
        match end {
            None => out.u8(0),
            Some(TokenEnd::Used { node, key, incarnation, at }) => {
                out.u8(1).u64(node.0).u128(*key).u128(*incarnation).u64(at.0)
            }
            Some(TokenEnd::Revoked { at }) => out.u8(2).u64(at.0),
        };
        // Ordinary tokens hash as they did before feature level 5.
        match kind {
            TokenKind::SingleUse => &mut *out,
            TokenKind::Replacement(node) => out.str("replaces").u64(node.0),
            TokenKind::Site => out.str("reusable"),
        };
        if let Some(issuer) = issuer {
            out.str("issuer").str(issuer.as_str());
        }
    }
}

/// A recovery of the cluster from a single node, after the loss of quorum or from a backup.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Recovery {
    /// A random number that identifies the cluster's incarnation after this recovery.
    pub epoch: u64,
    /// Time of the recovery.
    pub at: LogTime,
    /// The last sequence number in the recovered state, or 0 below feature level 4. The old cluster
    /// may have assigned later numbers in log entries that were lost.
    pub known: Seq,
}

/// A node that may be chosen as a voter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct VoterCandidate<'a> {
    /// The node's id.
    pub node: NodeId,
    /// The node's site.
    pub site: &'a SiteId,
    /// Whether the node is already a voter.
    pub votes: bool,
}

/// Chooses the Raft voters among `candidates` and returns them in id order.
///
/// If possible, chooses five or three voters such that no site has a quorum alone, preferring
/// current voters and then low ids. Otherwise, with one or two sites, chooses the largest odd
/// number of voters such that one site has a quorum, so that the cluster survives losing the link
/// between the sites.
#[doc(alias = "select_voters")]
pub fn spread(candidates: &[VoterCandidate<'_>]) -> Vec<NodeId> {
    spread_replacing(candidates, &[])
}

/// Chooses the voters like [`spread`] while some voters are being retired. `vacated` lists the site
/// of each retiring voter.
///
/// A vacated vote stays at its site if possible: the site's newest node, which is the replacement
/// machine, takes precedence over spares and witnesses elsewhere. The number of voters is the same
/// as with [`spread`].
pub fn spread_replacing(candidates: &[VoterCandidate<'_>], vacated: &[&SiteId]) -> Vec<NodeId> {
    let mut heirs = Vec::new();
    for site in vacated {
        let at_site = candidates
            .iter()
            .filter(|candidate| candidate.site == *site)
            .map(|candidate| candidate.node);
        let newest = at_site.filter(|node| !heirs.contains(node)).max();
        heirs.extend(newest);
    }
    let mut candidates = candidates.to_vec();
    candidates.sort_by_key(|candidate| {
        (!heirs.contains(&candidate.node), !candidate.votes, candidate.node)
    });
    let mut sites: BTreeMap<&SiteId, Vec<&VoterCandidate<'_>>> = BTreeMap::new();
    for candidate in &candidates {
        sites.entry(candidate.site).or_default().push(candidate);
    }
    for count in [VOTERS_MAX, 3] {
        let per_site = (count - 1) / 2;
        let mut taken: BTreeMap<&SiteId, usize> = BTreeMap::new();
        let chosen = candidates.iter().filter(|candidate| {
            let here = taken.entry(candidate.site).or_default();
            *here += 1;
            *here <= per_site
        });
        let chosen: Vec<_> = chosen.take(count).map(|candidate| candidate.node).collect();
        if chosen.len() == count {
            return sorted(chosen);
        }
    }
    // The site with the most candidates. Ties go to the most current voters, then the lowest node
    // id.
    let home = sites.values().max_by(|a, b| {
        let voting = |candidates: &[&VoterCandidate<'_>]| {
            candidates.iter().filter(|candidate| candidate.votes).count()
        };
        let first = |candidates: &[&VoterCandidate<'_>]| {
            candidates.iter().map(|candidate| candidate.node).min()
        };
        (a.len(), voting(a)).cmp(&(b.len(), voting(b))).then(first(b).cmp(&first(a)))
    });
    let Some(home) = home else { return Vec::new() };
    let most = candidates.len().min(VOTERS_MAX);
    let odd = (1..=most).rev().filter(|count| count % 2 == 1);
    let at_home = |count: usize| count / 2 + 1;
    let count = odd.into_iter().find(|count| {
        let others = candidates.len() - home.len();
        home.len() >= at_home(*count) && home.len().min(*count) + others >= *count
    });
    let Some(count) = count else { return Vec::new() };
    let others =
        candidates.iter().filter(|candidate| !home.iter().any(|at| at.node == candidate.node));
    let others: Vec<_> =
        others.take(count - at_home(count)).map(|candidate| candidate.node).collect();
    let mut chosen: Vec<_> =
        home.iter().map(|candidate| candidate.node).take(count - others.len()).collect();
    chosen.extend(others);
    sorted(chosen)
}

fn sorted(mut nodes: Vec<NodeId>) -> Vec<NodeId> {
    nodes.sort();
    nodes
}

/// Returns the sites whose nodes are all witnesses, in order. Such a site serves no agents.
///
/// `nodes` yields each node's site, and whether the node is a witness.
pub fn witness_sites<S: Ord>(nodes: impl IntoIterator<Item = (S, bool)>) -> Vec<S> {
    let mut sites = BTreeMap::new();
    for (site, is_witness) in nodes {
        *sites.entry(site).or_insert(true) &= is_witness;
    }
    sites.into_iter().filter_map(|(site, is_witness)| is_witness.then_some(site)).collect()
}

/// Which site failures a cluster's set of voters can tolerate without losing quorum.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(alias = "FaultTolerance")]
pub struct Survival {
    /// Whether the cluster keeps quorum after the loss of any one site.
    pub automatic: bool,
    /// The sites whose loss would break quorum, sorted by id.
    pub needed: Vec<SiteId>,
    /// Why the cluster would not survive the loss of a site, with a remedy. Empty if it survives
    /// the loss of any site.
    pub why: String,
}

/// Evaluates the fault tolerance of a cluster, given the site of each voter.
#[doc(alias = "fault_tolerance")]
pub fn survival<'a>(voters: impl IntoIterator<Item = &'a SiteId>) -> Survival {
    let mut sites: BTreeMap<&SiteId, usize> = BTreeMap::new();
    for site in voters {
        *sites.entry(site).or_default() += 1;
    }
    let total: usize = sites.values().sum();
    let stops_all = |at_site: &usize| (total - at_site) * 2 <= total;
    let needed: Vec<SiteId> = sites
        .iter()
        .filter(|(_, at_site)| stops_all(at_site))
        .map(|(site, _)| (*site).clone())
        .collect();
    let names: Vec<&SiteId> = sites.keys().copied().collect();
    let why = match (needed.as_slice(), names.as_slice()) {
        (_, []) => String::from("nobody votes"),
        ([], _) => String::new(),
        (_, [only]) => format!(
            "all voters are at {only}: when it is lost, nothing goes on until it is back. Voters at \
             three places make the loss of any one survivable; a witness will do at one of them"
        ),
        (_, [a, b]) => format!(
            "automatic failover between {a} and {b} is impossible: whichever of them is left cannot \
             tell a lost city from a broken line, and both must not decide. It needs a third place; \
             a witness will do, a small machine without agents"
        ),
        (needed, _) => {
            let mut names = String::new();
            for site in needed {
                if !names.is_empty() {
                    names.push_str(" or ");
                }
                names.push_str(site.as_str());
            }
            format!("without {names} there is no majority: nothing goes on until it is back")
        }
    };
    Survival { automatic: why.is_empty(), needed, why }
}

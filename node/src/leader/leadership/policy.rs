//! Leadership policy: which voter should lead.
//!
//! A voter is eligible if its site is in service, it responds, its clock is correct and it is
//! within a batch of the leader's log.
//!
//! Leadership belongs to the highest-priority site with an eligible voter, and does not move
//! between sites of equal priority. It moves automatically only while the cluster is stable: no
//! site is unreachable and the membership is settled. [`TransferBackoff`] limits how often, but the
//! leader of a drained site does not wait out its minimum tenure.
//!
//! Reachability takes precedence over priority. If the leader has lost a site that another voter
//! still reaches, that voter takes over, even if it is a witness or its site is out of service.
//! Leadership never moves automatically to a voter that would lose a site.
//!
//! An operator can choose another leader, but leadership later returns according to the priorities.
//! To move it permanently, change the priorities or drain the site.
//!
//! An evaluation inspects every node and site.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;

use acd::Centre;
use acd::command::LeaderChoice;
use acd::event::SiteState;
use acd::ids::SiteId;
use acd::limits::LABEL_BYTES_MAX;
use acd::site::{NodeRole, Site};
use acd::text::Label;

use super::backoff::TransferBackoff;
use super::reachability::Links;
use crate::leader::failure_detector::CAUGHT_UP_LAG_MAX;
use crate::raft::NodeId;

/// The leader's view of a voter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct VoterHealth {
    /// Whether the voter has responded recently.
    pub is_responsive: bool,
    /// Whether the voter's wall clock is known to be close to the cluster median.
    pub is_clock_synced: bool,
    /// The number of the leader's entries that the voter may lack.
    pub lag: u64,
}

pub struct PolicyInput<'a> {
    pub own_id: NodeId,
    /// The replicated state, including everything committed before this term.
    pub centre: &'a Centre,
    pub voters: BTreeMap<NodeId, VoterHealth>,
    pub links: Links,
    /// Whether the membership is committed and no change is in progress.
    pub is_settled: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LeadershipObstacle {
    NotVoter,
    /// The node has not responded recently.
    Unresponsive,
    /// The node's clock is wrong or unknown.
    BadClock,
    Lagging(u64),
    /// The node's site is out of service, in the given state.
    SiteOutOfService(SiteId, &'static str),
    /// The node has no site yet because the cluster is being bootstrapped.
    NoSite,
    Leaving,
}

impl LeadershipObstacle {
    fn describe(&self, node: NodeId) -> String {
        match self {
            Self::NotVoter => format!("node {node} is not a voter"),
            Self::Unresponsive => format!("node {node} is not responding"),
            Self::BadClock => format!("the clock of node {node} is skewed or unverified"),
            Self::Lagging(entries) => format!("node {node} is {entries} log entries behind"),
            Self::SiteOutOfService(site, state) => {
                format!("node {node} is at site {site}, which is {state}")
            }
            Self::Leaving => format!("node {node} is being retired"),
            Self::NoSite => format!("node {node} does not belong to a site yet"),
        }
    }
}

/// Why leadership cannot be transferred.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TransferBlocker {
    MembershipChanging,
    /// Another leadership transfer is already running.
    TransferInProgress,
    /// A single node was requested as the new leader, and it is ineligible for the given reason.
    Ineligible(NodeId, LeadershipObstacle),
    /// None of the requested nodes is eligible, for the listed reasons. Empty if no node matches.
    NoCandidate(Vec<(NodeId, LeadershipObstacle)>),
}

impl fmt::Display for TransferBlocker {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::MembershipChanging => f.write_str("a membership change is in progress"),
            Self::TransferInProgress => f.write_str("a leadership transfer is already in progress"),
            Self::Ineligible(node, obstacle) => f.write_str(&obstacle.describe(*node)),
            Self::NoCandidate(nodes) if nodes.is_empty() => {
                f.write_str("the target has no other voter")
            }
            Self::NoCandidate(nodes) => {
                let reasons = nodes.iter().map(|(node, obstacle)| obstacle.describe(*node));
                f.write_str(&reasons.collect::<Vec<_>>().join("; "))
            }
        }
    }
}

impl TransferBlocker {
    /// Returns the reason for the audit log, truncated to the label limit.
    pub fn label(&self) -> Label {
        let mut text = self.to_string();
        // Truncation is safe because the text, including site ids, is ASCII.
        text.truncate(LABEL_BYTES_MAX);
        Label::new(&text).expect("the text must fit in a label")
    }
}

/// A leadership transfer that is due.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DueTransfer {
    pub to: NodeId,
    pub why: TransferReason,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TransferReason {
    /// The leader's site is being drained.
    Drained,
    /// A site with a higher priority is eligible.
    Priority,
    /// Another voter reaches a site that the leader has lost.
    Reachability,
}

impl PolicyInput<'_> {
    /// Returns the best node to lead among those matching an operator's `choice`, or `None` if the
    /// current leader already matches.
    ///
    /// # Errors
    ///
    /// Returns the reason why no requested node can take over.
    pub fn choose(&self, choice: &LeaderChoice) -> Result<Option<NodeId>, TransferBlocker> {
        let is_requested =
            |node| choice.is(acd::ids::NodeId(node), self.site_of(node).map(Site::id));
        if is_requested(self.own_id) {
            return Ok(None);
        }
        if !self.is_settled {
            return Err(TransferBlocker::MembershipChanging);
        }
        if let LeaderChoice::Node(node) = choice {
            return match self.obstacle(node.0) {
                None => Ok(Some(node.0)),
                Some(obstacle) => Err(TransferBlocker::Ineligible(node.0, obstacle)),
            };
        }
        let requested = || self.voters.keys().copied().filter(|node| is_requested(*node));
        let fit = requested().filter(|node| self.obstacle(*node).is_none());
        let best = fit.max_by_key(|node| self.rank(*node));
        let no_candidate = || {
            let obstacles = requested().filter_map(|node| Some((node, self.obstacle(node)?)));
            TransferBlocker::NoCandidate(obstacles.collect())
        };
        best.map(Some).ok_or_else(no_candidate)
    }

    /// Returns the transfer that is due because of site priority or a drain, if any.
    pub fn due_transfer(&self, backoff: &TransferBackoff, now: Duration) -> Option<DueTransfer> {
        let is_silent = |site: &Site| site.silent || site.state == SiteState::Suspect;
        if !self.is_settled || self.centre.tables().sites().any(is_silent) {
            return None;
        }
        let leaves = self.is_site_draining();
        let own = self.priority(self.own_id);
        let better = self.voters.keys().copied().filter(|node| {
            self.priority(*node) > own
                && self.obstacle(*node).is_none()
                && self.links.sites_lost_by(*node, self.centre) == 0
                && backoff.allows(now, self.own_id, *node, leaves)
        });
        let to = better.max_by_key(|node| self.rank(*node))?;
        Some(DueTransfer {
            to,
            why: if leaves { TransferReason::Drained } else { TransferReason::Priority },
        })
    }

    /// Returns whether an undrained site is lost because the leader's links to it are down.
    pub fn has_unreachable_site(&self) -> bool {
        let is_lost = |id| self.centre.site(id).is_some_and(|site| site.state == SiteState::Lost);
        self.links.unreachable_sites(self.centre).into_iter().any(is_lost)
    }

    /// Returns the best voter that reaches a lost site as well as every site that the leader
    /// reaches.
    pub fn better_connected_voter(&self) -> Option<NodeId> {
        if !self.is_settled || !self.has_unreachable_site() {
            return None;
        }
        let gained = |node: NodeId| self.links.sites_gained_by(node, self.centre);
        let candidates = self.voters.keys().copied().filter(|node| {
            matches!(self.obstacle(*node), None | Some(LeadershipObstacle::SiteOutOfService(..)))
                && gained(*node) > 0
                && self.links.sites_lost_by(*node, self.centre) == 0
        });
        candidates.max_by_key(|node| (gained(*node), self.rank(*node)))
    }

    /// Returns whether the leader's site is draining or drained.
    pub fn is_site_draining(&self) -> bool {
        let state = self.site_of(self.own_id).map(|site| site.state);
        matches!(state, Some(SiteState::Draining | SiteState::Drained))
    }

    /// Returns why no node can take over from the leader of a drained site. Returns `None` if one
    /// can or the leader may stay.
    pub fn drain_blocker(&self) -> Option<TransferBlocker> {
        let site = self.site_of(self.own_id).filter(|_| self.is_site_draining())?;
        self.choose(&LeaderChoice::NotSite(site.id().clone())).err()
    }

    /// Returns a successor for a leader that must step down: a responsive voter with a correct
    /// clock, regardless of its site's state.
    pub fn successor(&self) -> Option<NodeId> {
        let fit = self.voters.iter().filter(|(node, voter)| {
            voter.is_responsive && voter.is_clock_synced && !self.is_leaving(**node)
        });
        let rank = |(node, voter): &(&NodeId, &VoterHealth)| {
            (voter.lag <= CAUGHT_UP_LAG_MAX, self.rank(**node))
        };
        fit.max_by_key(rank).map(|(node, _)| *node)
    }

    /// Returns why `node` is ineligible to lead, or `None` if it is eligible.
    fn obstacle(&self, node: NodeId) -> Option<LeadershipObstacle> {
        let Some(voter) = self.voters.get(&node) else { return Some(LeadershipObstacle::NotVoter) };
        let Some(site) = self.site_of(node) else { return Some(LeadershipObstacle::NoSite) };
        if self.is_leaving(node) {
            return Some(LeadershipObstacle::Leaving);
        }
        if !voter.is_responsive {
            return Some(LeadershipObstacle::Unresponsive);
        }
        if !voter.is_clock_synced {
            return Some(LeadershipObstacle::BadClock);
        }
        if voter.lag > CAUGHT_UP_LAG_MAX {
            return Some(LeadershipObstacle::Lagging(voter.lag));
        }
        let state = if site.silent { SiteState::Suspect } else { site.state };
        (state != SiteState::Active)
            .then(|| LeadershipObstacle::SiteOutOfService(site.id().clone(), state.word()))
    }

    /// Ranks a leadership candidate by fewest sites lost, then priority, then log length, then
    /// lowest id.
    fn rank(&self, node: NodeId) -> (Reverse<usize>, Option<u8>, Reverse<u64>, Reverse<NodeId>) {
        let lag = self.voters.get(&node).map_or(0, |voter| voter.lag);
        let lost = self.links.sites_lost_by(node, self.centre);
        (Reverse(lost), self.priority(node), Reverse(lag), Reverse(node))
    }

    /// Returns a node's leadership priority, or `None` if its site is out of service. Witnesses
    /// have priority 0, so they lead only as a last resort.
    fn priority(&self, node: NodeId) -> Option<u8> {
        let site = self.site_of(node)?;
        let is_in_service = site.state == SiteState::Active && !site.silent;
        let member = self.centre.node(acd::ids::NodeId(node));
        let is_witness = member.is_some_and(|member| member.role == NodeRole::Witness);
        let priority = if is_witness { 0 } else { site.config.leader_priority };
        is_in_service.then_some(priority)
    }

    fn is_leaving(&self, node: NodeId) -> bool {
        self.centre.node(acd::ids::NodeId(node)).is_some_and(|member| member.leaving)
    }

    fn site_of(&self, node: NodeId) -> Option<&Site> {
        let (_, site) = self.centre.nodes().find(|(number, _)| number.0 == node)?;
        self.centre.site(site)
    }
}

#[cfg(test)]
mod tests;

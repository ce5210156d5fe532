//! Failure detector: marks sites and nodes that do not respond to the leader as suspect or lost.
//!
//! ```text
//! site    unreachable: Suspect → Lost    responds again: Heard    lost, responds, caught up: CaughtUp
//! node    unreachable for as long as a lost site, and has sessions or streams: NodeLost
//! ```
//!
//! Unreachability is measured in *quorum time*, the time during which a quorum was responding to
//! this leader. It starts at zero in each term, except that a site that never responds to a new
//! leader is [suspected immediately](unresponsive_sites). Quorum time stops while the leader is
//! partitioned, stalled or transferring leadership, since no response could arrive then. Only a
//! minority of nodes can therefore be unreachable, and findings about them can be committed.
//!
//! Findings derive from the responses and the replicated state, so a new leader continues where the
//! old one stopped and no finding is written twice.
//!
//! Each heartbeat inspects every node and site. A lost node also costs a scan of all agents every
//! few seconds.

use std::collections::BTreeMap;
use std::time::Duration;

use acd::Centre;
use acd::command::SiteCommand;
use acd::event::SiteState;
use acd::ids::SiteId;

use crate::config::SiteDelays;
use crate::raft::{LeaderId, NodeId};

/// Divisor of the suspect delay that gives the failure detector's tolerance for gaps between quorum
/// responses. At most that much of a gap counts against unresponsive nodes, leaving them the rest
/// of the delay to respond. No verdict is issued while the last quorum response is older than that.
const SUSPECT_DELAY_DIVISOR: u32 = 2;

/// Maximum lag, in entries, at which a node counts as caught up. Under load, this many are in
/// flight to every node (`batches_in_flight`).
pub(super) const CAUGHT_UP_LAG_MAX: u64 = 32;

/// Initial delay before retrying a failure detector verdict that was rejected or not written to the
/// log. Doubles with each retry.
const RETRY_DELAY: Duration = Duration::from_secs(1);
/// Maximum delay before retrying the write of a failure detector verdict.
const RETRY_DELAY_MAX: Duration = Duration::from_secs(60);

/// A verdict of the failure detector. Variants are ordered by urgency.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Finding {
    /// All nodes of the site have been unreachable for the lost delay.
    Lost(SiteId),
    /// A node with sessions or streams has been unreachable for the lost delay.
    NodeLost(NodeId),
    /// All nodes of the site have been unreachable for the suspect delay.
    Suspect(SiteId),
    /// A suspect site responds again before being declared lost.
    Responsive(SiteId),
    /// A lost site responds and has caught up.
    CaughtUp(SiteId),
}

impl Finding {
    /// Returns the command that records this failure detector verdict in the log.
    pub fn command(&self) -> SiteCommand {
        match self.clone() {
            Self::Lost(site) => SiteCommand::Lost { site },
            Self::NodeLost(node) => SiteCommand::NodeLost { node: acd::ids::NodeId(node) },
            Self::Suspect(site) => SiteCommand::Suspect { site },
            Self::Responsive(site) => SiteCommand::Heard { site },
            Self::CaughtUp(site) => SiteCommand::CaughtUp { site },
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DueFinding {
    pub finding: Finding,
    /// How long the site or node has not responded, counting only time with a quorum.
    pub unreachable_for: Duration,
}

/// Decides from the nodes' responses to the leader which sites and nodes are suspect or lost. Times
/// are durations since a fixed instant before the term.
pub struct FailureDetector {
    own_id: NodeId,
    delays: SiteDelays,
    term: Option<TermState>,
}

struct TermState {
    leader: LeaderId,
    /// When a quorum last responded.
    last_quorum: Duration,
    /// The total time for which the leader has had a quorum in this term.
    quorum_time: Duration,
    nodes: BTreeMap<NodeId, NodeLiveness>,
    retries: BTreeMap<Finding, FindingRetry>,
}

#[derive(Clone, Copy)]
struct NodeLiveness {
    /// The time of the last message that the node acknowledged, or `None` if there was none in this
    /// term.
    last_ack: Option<Duration>,
    /// The leader's accumulated time with a quorum at the node's last acknowledgement, or when
    /// tracking began.
    quorum_time: Duration,
    /// The leader's accumulated time with a quorum when the node was last checked for sessions or
    /// streams.
    checked_at: Option<Duration>,
}

/// Retry state of a failure detector verdict that was submitted but is still due.
#[derive(Clone, Copy)]
struct FindingRetry {
    /// When to retry, measured in the leader's accumulated time with a quorum.
    retry_at: Duration,
    backoff: Duration,
}

impl FailureDetector {
    pub fn new(own_id: NodeId, delays: SiteDelays) -> Self {
        Self { own_id, delays, term: None }
    }

    /// Discards the term's state because this node is not the leader.
    pub fn end_term(&mut self) {
        self.term = None;
    }

    /// Records the latest response times of the quorum and of each member, including learners.
    pub fn record_responses(
        &mut self,
        leader: LeaderId,
        quorum_responded_at: Duration,
        responses: impl IntoIterator<Item = (NodeId, Option<Duration>)>,
    ) {
        if self.term.as_ref().is_none_or(|term| term.leader != leader) {
            self.term = None;
        }
        let term = self.term.get_or_insert_with(|| TermState::start(leader, quorum_responded_at));
        let passed = quorum_responded_at.saturating_sub(term.last_quorum);
        term.quorum_time += passed.min(self.delays.suspect / SUSPECT_DELAY_DIVISOR);
        term.last_quorum = term.last_quorum.max(quorum_responded_at);
        let before = std::mem::take(&mut term.nodes);
        let quorum_time = term.quorum_time;
        let now = responses.into_iter().map(|(node, last_ack)| {
            let before = before.get(&node).copied();
            let answers =
                before.unwrap_or(NodeLiveness { last_ack: None, quorum_time, checked_at: None });
            let is_news = last_ack > answers.last_ack;
            (
                node,
                if is_news {
                    NodeLiveness { last_ack, quorum_time, checked_at: None }
                } else {
                    answers
                },
            )
        });
        term.nodes = now.collect();
    }

    /// Returns how long `node` has not responded, counting only time with a quorum.
    pub fn unreachable_for(&self, node: NodeId) -> Duration {
        self.term.as_ref().map_or(Duration::ZERO, |term| term.unreachable_for(node, self.own_id))
    }

    /// Returns whether a node is responding to this leader.
    pub fn is_responsive(&self, node: NodeId) -> bool {
        let term = self.term.as_ref();
        term.is_some_and(|term| term.is_responsive(node, self.own_id, self.delays.suspect))
    }

    /// Returns the next verdict to write to the log. The same verdict is returned again only after
    /// a backoff.
    ///
    /// `centre` must include everything committed before this term. `lag` returns a node's lag in
    /// entries, if known.
    pub fn next_finding(
        &mut self,
        now: Duration,
        centre: &Centre,
        lag: impl Fn(NodeId) -> Option<u64>,
    ) -> Option<DueFinding> {
        let (own, delays) = (self.own_id, self.delays);
        let term = self.term.as_mut()?;
        // Without a recent quorum, a finding might be stale by the time it commits.
        if now.saturating_sub(term.last_quorum) > delays.suspect / SUSPECT_DELAY_DIVISOR {
            return None;
        }
        let sites = expected_nodes(centre, own, |node| term.nodes.contains_key(&node))?;
        let has_caught_up = |node| node == own || lag(node).is_some_and(|n| n <= CAUGHT_UP_LAG_MAX);
        let mut due = BTreeMap::new();
        for (id, nodes) in sites {
            // Every node belongs to an existing site.
            let Some(site) = centre.site(id) else { continue };
            let silence = |node| term.unreachable_for(node, own);
            let unreachable_for = nodes.iter().map(|node| silence(*node)).min().unwrap_or_default();
            let answers = |node: &&NodeId| term.is_responsive(**node, own, delays.suspect);
            let finding = if site.state == SiteState::Lost {
                let is_back = nodes.iter().filter(answers).any(|node| has_caught_up(*node));
                is_back.then(|| Finding::CaughtUp(id.clone()))
            } else if unreachable_for >= delays.lost {
                Some(Finding::Lost(id.clone()))
            } else if unreachable_for >= delays.suspect && !site.silent {
                Some(Finding::Suspect(id.clone()))
            } else if site.silent && nodes.iter().any(|node| answers(&node)) {
                Some(Finding::Responsive(id.clone()))
            } else {
                None
            };
            // Losing a site implies losing its nodes.
            let is_node_level = finding.as_ref().is_none_or(|f| !matches!(f, Finding::Lost(_)));
            due.extend(finding.map(|finding| (finding, unreachable_for)));
            let lost = nodes.iter().filter(|node| is_node_level && silence(**node) >= delays.lost);
            due.extend(lost.map(|node| (Finding::NodeLost(*node), silence(*node))));
        }
        term.retries.retain(|finding, _| due.contains_key(finding));
        due.into_iter().find_map(|(finding, unreachable_for)| {
            let is_due = match finding {
                Finding::NodeLost(node) => term.check_connections(node, centre, delays.lost),
                _ => term.try_start_write(&finding),
            };
            is_due.then_some(DueFinding { finding, unreachable_for })
        })
    }
}

/// Returns the sites that have not responded to a new leader and are not yet marked unreachable.
/// `has_responded` says whether each Raft member has responded.
///
/// A new leader suspects these sites after one heartbeat, which is at least two round trips, and
/// before writing other commands. A site that failed together with the previous leader may have the
/// longest-idle agents, who would otherwise get offers until the normal suspect delay expires. A
/// site that was merely slow returns to service immediately.
pub(super) fn unresponsive_sites(
    centre: &Centre,
    own_id: NodeId,
    has_responded: &BTreeMap<NodeId, bool>,
) -> Vec<SiteId> {
    let sites = expected_nodes(centre, own_id, |node| has_responded.contains_key(&node))
        .unwrap_or_default();
    let is_unheard = |(id, nodes): &(&SiteId, Vec<NodeId>)| {
        let is_news =
            centre.site(id).is_some_and(|site| site.state != SiteState::Lost && !site.silent);
        is_news && !nodes.iter().any(|node| *node == own_id || has_responded[node])
    };
    sites.into_iter().filter(is_unheard).map(|(id, _)| id.clone()).collect()
}

/// Returns the nodes expected to respond at each site, or `None` if this node may not write failure
/// detector verdicts.
fn expected_nodes(
    centre: &Centre,
    own_id: NodeId,
    is_member: impl Fn(NodeId) -> bool,
) -> Option<BTreeMap<&SiteId, Vec<NodeId>>> {
    let mut sites: BTreeMap<&SiteId, Vec<NodeId>> = BTreeMap::new();
    for (node, site) in centre.nodes() {
        // A node that is not yet a Raft member is not expected to respond.
        if node.0 == own_id || is_member(node.0) {
            sites.entry(site).or_default().push(node.0);
        }
    }
    // During bootstrap, a node may not write until it is listed in the state.
    let is_listed = sites.values().flatten().any(|node| *node == own_id);
    is_listed.then_some(sites)
}

impl TermState {
    fn start(leader: LeaderId, last_quorum: Duration) -> Self {
        let (nodes, retries) = (BTreeMap::new(), BTreeMap::new());
        Self { leader, last_quorum, quorum_time: Duration::ZERO, nodes, retries }
    }

    fn unreachable_for(&self, node: NodeId, own: NodeId) -> Duration {
        match self.nodes.get(&node) {
            Some(answers) if node != own => self.quorum_time.saturating_sub(answers.quorum_time),
            _ => Duration::ZERO,
        }
    }

    /// Returns whether a node is responding. `false` if it has not responded in this term.
    fn is_responsive(&self, node: NodeId, own_id: NodeId, suspect_delay: Duration) -> bool {
        let has_answered = self.nodes.get(&node).is_some_and(|answers| answers.last_ack.is_some());
        node == own_id || (has_answered && self.unreachable_for(node, own_id) < suspect_delay)
    }

    /// Returns whether a failure detector verdict may be written to the log now and, if so, starts
    /// its retry backoff.
    fn try_start_write(&mut self, finding: &Finding) -> bool {
        let backoff = match self.retries.get(finding) {
            None => RETRY_DELAY,
            Some(before) if before.retry_at <= self.quorum_time => {
                (2 * before.backoff).min(RETRY_DELAY_MAX)
            }
            Some(_) => return false,
        };
        let written = FindingRetry { retry_at: self.quorum_time + backoff, backoff };
        self.retries.insert(finding.clone(), written);
        true
    }

    /// Returns whether a lost node has agent sessions or ingress streams, checking at most once per
    /// `interval`.
    ///
    /// Sessions and streams can appear after the loss, through the node's last forwarded commands
    /// or a client that names the node by mistake.
    fn check_connections(&mut self, node: NodeId, centre: &Centre, interval: Duration) -> bool {
        let quorum_time = self.quorum_time;
        let Some(answers) = self.nodes.get_mut(&node) else { return false };
        if answers
            .checked_at
            .is_some_and(|checked_at| quorum_time.saturating_sub(checked_at) < interval)
        {
            return false;
        }
        answers.checked_at = Some(quorum_time);
        centre.has_connections(acd::ids::NodeId(node))
    }
}

#[cfg(test)]
mod tests;

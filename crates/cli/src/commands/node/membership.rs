//! `quorumcall node promote|demote|witness|remove|keep`: changes the intended roles of nodes.

use std::io::Write;

use acd::command::{Command, SiteCommand};
use acd::ids::{NodeId, Revision, SiteId};
use acd::members::{VoterCandidate, spread_replacing, survival};
use acd::site::NodeRole;
use clap::Args;
use i18n::{LastCopy, localise_static, tr};
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use serde::Serialize;

use super::plan::NodeChange;
use super::unknown_node;
use crate::change::consent::{Confirmation, Consent};
use crate::change::flow::{ChangeFlow, PlannedCommand};
use crate::change::outcome::Outcome;
use crate::change::plan::PlanReport;
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::options::Options;
use crate::output::{Freshness, PropertyList, missing_field_failure, print};
use crate::status::{NodeRow, format_tolerance};
use crate::terminal::Terminal;
use crate::text::labels;

/// Arguments of `quorumcall node promote`, `witness` and `keep`.
#[derive(Debug, Args)]
pub struct RoleArgs {
    /// Node number.
    #[arg(value_name = "NODE")]
    pub node: u64,
    /// Confirmation and audit reason.
    #[command(flatten)]
    pub consent: Consent,
}

/// Arguments of `quorumcall node demote` and `quorumcall node remove`.
#[derive(Debug, Args)]
pub struct DemoteArgs {
    /// Node number.
    #[arg(value_name = "NODE")]
    pub node: u64,
    /// Allow a plan that reduces the number of voters or concentrates too many at one site.
    #[arg(long)]
    pub fewer: bool,
    /// Confirmation and audit reason.
    #[command(flatten)]
    pub consent: Consent,
}

/// A change of a node's membership.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum MembershipChange {
    /// The node gets this role.
    Role(NodeRole),
    /// The node leaves the cluster.
    Remove,
    /// The removal of the node is cancelled.
    CancelRemoval,
}

impl MembershipChange {
    /// Returns the confirmation prompt.
    fn confirmation(self, node: u64, site: &str) -> Confirmation {
        let prompt = match self {
            Self::Role(NodeRole::Voter) => tr!("node-promote-confirm", node),
            Self::Role(NodeRole::Learner) => tr!("node-demote-confirm", node),
            Self::Role(NodeRole::Witness) => tr!("node-witness-confirm", node),
            Self::CancelRemoval => tr!("node-keep-confirm", node),
            Self::Remove => {
                return Confirmation::Name {
                    name: site.to_owned(),
                    action: tr!("node-remove-confirm-action"),
                };
            }
        };
        Confirmation::YesOrNo(prompt)
    }

    /// Returns whether the change can remove the node's vote.
    fn can_remove_vote(self) -> bool {
        matches!(self, Self::Remove | Self::Role(NodeRole::Learner))
    }

    fn command(self, node: u64, fewer: bool, expected: u64) -> Command {
        let (node, expected) = (NodeId(node), Some(Revision(expected)));
        Command::Site(match self {
            Self::Role(role) => SiteCommand::SetNodeRole { node, role, fewer, expected },
            Self::Remove => SiteCommand::RetireNode { node, fewer, expected },
            Self::CancelRemoval => SiteCommand::KeepNode { node, expected },
        })
    }
}

/// The plan for a membership change, showing the state once all intended changes are complete.
#[derive(Clone, Debug, Serialize)]
struct NodePlan {
    node: u64,
    site: String,
    /// The current intended role: `voter`, `learner`, `witness`, or `none` if the node is being
    /// retired.
    role: &'static str,
    /// The intended role afterwards: `voter`, `learner`, `witness` or `none`.
    then: &'static str,
    /// The membership revision.
    revision: u64,
    /// Intended voters now.
    voters: Vec<u64>,
    /// Intended voters afterwards.
    voters_then: Vec<u64>,
    /// The site losses that the cluster would not survive now. Empty if it survives the loss of any
    /// one site.
    losses: String,
    /// The site losses that the cluster would not survive afterwards.
    losses_then: String,
    /// Whether agents and ingresses connected to the node will be disconnected.
    ends_sessions: bool,
    /// Whether the node holds the CA key and will lose its vote, so that its disk must stay
    /// protected.
    keeps_key: bool,
    /// The data that may be lost with the node. Empty unless the node is removed.
    last_copies: Vec<LastCopy>,
}

/// The facts about a node that a plan needs.
struct NodeFacts {
    node: u64,
    site: SiteId,
    votes: bool,
    is_voter: bool,
}

fn node_facts(nodes: &[api::NodeStatus]) -> Vec<NodeFacts> {
    nodes.iter().filter(|node| !node.leaving).filter_map(facts_of).collect()
}

fn facts_of(node: &api::NodeStatus) -> Option<NodeFacts> {
    Some(NodeFacts {
        node: node.node,
        site: SiteId::new(&node.site).ok()?,
        votes: matches!(node.role(), stored::NodeRole::Voter | stored::NodeRole::Witness),
        is_voter: node.voter,
    })
}

/// Returns the intended voters and the site losses they would not survive. Voters of `cluster` that
/// are not in `nodes` are treated as leaving.
fn projected_voters(cluster: &api::ClusterStatus, nodes: &[NodeFacts]) -> (Vec<u64>, String) {
    let is_remaining = |row: &api::NodeStatus| nodes.iter().any(|facts| facts.node == row.node);
    let leaving = cluster.nodes.iter().filter(|row| row.voter && !is_remaining(row));
    let leaving: Vec<_> = leaving.filter_map(facts_of).collect();
    let vacated: Vec<_> = leaving.iter().map(|facts| &facts.site).collect();
    let intended = nodes.iter().filter(|node| node.votes);
    let candidates = intended.map(|facts| VoterCandidate {
        node: NodeId(facts.node),
        site: &facts.site,
        votes: facts.is_voter,
    });
    let voters = spread_replacing(&candidates.collect::<Vec<_>>(), &vacated);
    let voters: Vec<u64> = voters.into_iter().map(|node| node.0).collect();
    let sites = nodes.iter().filter(|node| voters.contains(&node.node)).map(|node| &node.site);
    let losses = survival(sites).why;
    (voters, losses)
}

impl NodePlan {
    fn of(
        cluster: &api::ClusterStatus,
        node: u64,
        change: MembershipChange,
    ) -> Result<Self, Failure> {
        let row =
            cluster.nodes.iter().find(|row| row.node == node).ok_or_else(|| unknown_node(node))?;
        let mut nodes = node_facts(&cluster.nodes);
        let (voters, losses) = projected_voters(cluster, &nodes);
        match change {
            MembershipChange::Remove => nodes.retain(|facts| facts.node != node),
            MembershipChange::CancelRemoval => nodes.extend(facts_of(row).filter(|_| row.leaving)),
            MembershipChange::Role(role) => {
                for facts in nodes.iter_mut().filter(|facts| facts.node == node) {
                    facts.votes = role.votes();
                }
            }
        }
        let (voters_then, losses_then) = projected_voters(cluster, &nodes);
        // A node receives the key on becoming a voter, or beside a sole voter, so one that never
        // finished joining has none.
        let has_key = row.voter
            || row.member
                && row.role() == stored::NodeRole::Voter
                && cluster.nodes.iter().filter(|it| it.voter).count() == 1
                && cluster.version >= acd::level::LOCAL_OWNERS
                && change.can_remove_vote();
        Ok(Self {
            node,
            site: row.site.clone(),
            role: if row.leaving { "none" } else { labels::node_role(row.role()) },
            then: match change {
                MembershipChange::Remove => "none",
                MembershipChange::CancelRemoval => labels::node_role(row.role()),
                MembershipChange::Role(role) => role.word(),
            },
            revision: cluster.members_revision,
            ends_sessions: matches!(
                change,
                MembershipChange::Remove | MembershipChange::Role(NodeRole::Witness)
            ),
            keeps_key: has_key && !voters_then.contains(&node),
            last_copies: match change {
                MembershipChange::Remove => LastCopy::all_of(row),
                _ => Vec::new(),
            },
            voters,
            voters_then,
            losses,
            losses_then,
        })
    }

    /// Returns whether the node is down and a newer node of its site takes its vote, with the loss
    /// of any site still survivable.
    ///
    /// With a spare in the cluster, the new machine temporarily raises the voters from three to
    /// five. Going back to three then needs no `--fewer`: five voters with one down tolerate no
    /// more failures than three.
    fn completes_replacement(&self, rows: &[NodeRow]) -> bool {
        let is_down = rows.iter().any(|row| row.id == self.node && row.is_unreachable());
        let is_heir = |row: &NodeRow| {
            row.site == self.site && row.id > self.node && self.voters_then.contains(&row.id)
        };
        let has_heir = rows.iter().any(|row| is_heir(row) && !row.is_unreachable());
        is_down && has_heir && self.losses_then.is_empty()
    }

    /// Returns the failure that `--fewer` overrides: the number of voters is kept, but too many are
    /// at one site. A reduction in voters is rejected by the state machine itself.
    fn check_voter_spread(&self, change: MembershipChange) -> Option<Failure> {
        let is_worse = self.losses.is_empty() && !self.losses_then.is_empty();
        let are_as_many = self.voters_then.len() >= self.voters.len();
        (change.can_remove_vote() && is_worse && are_as_many).then(|| {
            Failure::new(
                ErrorCode::Precondition,
                tr!("node-not-changed", node = self.node),
                tr!("node-change-loses-tolerance", losses = format_tolerance(&self.losses_then)),
                tr!("node-change-loses-tolerance-remedy"),
            )
        })
    }
}

impl NodeChange for NodePlan {
    fn node(&self) -> u64 {
        self.node
    }

    fn facts(&self) -> String {
        let list = |nodes: &[u64]| nodes.iter().map(u64::to_string).collect::<Vec<_>>().join(", ");
        let (role, then) = (localise_static(self.role), localise_static(self.then));
        let mut facts = PropertyList::default();
        facts
            .fact("node", tr!("node-at-site", node = self.node, site = self.site))
            .fact("target role", format!("{role} → {then}"))
            .fact("voters", format!("{} → {}", list(&self.voters), list(&self.voters_then)))
            .fact("tolerance now", format_tolerance(&self.losses))
            .fact("tolerance after", format_tolerance(&self.losses_then))
            .fact("revision", self.revision.to_string());
        if self.ends_sessions {
            let note = tr!("node-change-agents-warning");
            facts.fact("people", note);
        }
        if self.keeps_key {
            let key = tr!("node-change-ca-key-warning");
            facts.fact("key", key);
        }
        for copy in &self.last_copies {
            facts.fact(tr!("node-last-copy"), copy.warning());
        }
        facts.text()
    }

    fn next_steps(&self) -> String {
        tr!("node-change-in-progress").into()
    }
}

/// Plans, confirms and carries out a change of a node's membership.
pub(crate) fn change(
    options: &Options,
    node: u64,
    change: MembershipChange,
    allow_fewer: bool,
    consent: &Consent,
    terminal: &mut dyn Terminal,
    out: &mut dyn Write,
) -> Result<CommandOutput, Failure> {
    let conversation = ClusterConnection::open(options)?;
    let answer = conversation.read(api::GetClusterRequest { linearizable: true })?;
    let cluster =
        answer.cluster.ok_or_else(|| missing_field_failure(tr!("response-missing-cluster")))?;
    let rows = NodeRow::build_all(cluster.nodes.clone(), &Freshness::of(answer.freshness)?);
    let plan = NodePlan::of(&cluster, node, change)?;
    let is_leaving = cluster.nodes.iter().any(|row| row.node == node && row.leaving);
    // The state machine counts intended voters, but a node that is not yet a voter removes no
    // actual vote.
    let votes = cluster.nodes.iter().any(|row| row.node == node && row.voter);
    let may_be_fewer =
        allow_fewer || (change.can_remove_vote() && (!votes || plan.completes_replacement(&rows)));
    if change == MembershipChange::CancelRemoval && !is_leaving {
        let report = PlanReport { plan, outcome: Outcome::unchanged() };
        return print(&report, options.output).map(CommandOutput::from);
    }
    let planned = PlannedCommand {
        // With `--dry-run`, the plan itself shows this.
        failed_precondition: plan
            .check_voter_spread(change)
            .filter(|_| !allow_fewer && !consent.dry_run),
        confirmation: change.confirmation(node, &plan.site),
        needs_reason: true,
        command: change.command(node, may_be_fewer, plan.revision),
    };
    ChangeFlow { options, consent, terminal, out }.send(&conversation, plan, planned)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns a cluster of intended voters, of which the first three actually vote.
    fn cluster(sites: &[&str]) -> api::ClusterStatus {
        let nodes = sites.iter().zip(1..).map(|(site, node)| {
            let role = stored::NodeRole::Voter.into();
            let site = (*site).to_owned();
            api::NodeStatus { node, site, role, voter: node < 4, ..Default::default() }
        });
        api::ClusterStatus { nodes: nodes.collect(), ..Default::default() }
    }

    #[test]
    fn node_that_never_voted_has_no_ca_key() {
        let cluster = cluster(&["kyiv", "lviv", "dnipro", "odesa", "kharkiv"]);
        let plan = |node| NodePlan::of(&cluster, node, MembershipChange::Remove).unwrap();
        assert!(plan(5).voters.contains(&5), "the node is planned as a voter");
        assert_eq!([3, 5].map(|node| plan(node).keeps_key), [true, false]);
    }

    #[test]
    fn removal_warns_of_last_copies_and_of_unknown_ones() {
        let mut cluster = cluster(&["kyiv", "lviv", "dnipro"]);
        for (row, is_last) in cluster.nodes.iter_mut().zip([true, false]) {
            row.last_copies =
                Some(api::LastCopies { recordings: Some(is_last), ..Default::default() });
        }
        let plan = |node| NodePlan::of(&cluster, node, MembershipChange::Remove).unwrap();
        assert!(plan(1).facts().contains("LAST COPY"));
        let expected = [vec![LastCopy::Recordings], Vec::new(), vec![LastCopy::Unknown]];
        assert_eq!([1, 2, 3].map(|node| plan(node).last_copies), expected);
    }

    #[test]
    fn replaced_voter_needs_no_fewer_flag_while_down() {
        let mut cluster = cluster(&["kyiv", "lviv", "dnipro", "odesa", "dnipro"]);
        for row in &mut cluster.nodes {
            (row.voter, row.member, row.heard_ms) = (true, true, Some(0));
        }
        let freshness = api::Freshness { node: 1, ..Default::default() };
        let freshness = Freshness::of(Some(freshness)).unwrap();
        let is_waived = |node, down: usize| {
            let mut nodes = cluster.nodes.clone();
            nodes[down - 1].heard_ms = Some(60_000);
            let plan = NodePlan::of(&cluster, node, MembershipChange::Remove).unwrap();
            plan.completes_replacement(&NodeRow::build_all(nodes, &freshness))
        };
        assert_eq!(
            NodePlan::of(&cluster, 3, MembershipChange::Remove).unwrap().voters_then,
            [1, 2, 5]
        );
        assert!(is_waived(3, 3));
        assert!(!is_waived(3, 4), "node 3 is healthy");
        assert!(!is_waived(2, 2), "nothing replaces node 2");
    }

    #[test]
    fn quorum_in_one_site_requires_fewer_flag() {
        let cluster = cluster(&["kyiv", "lviv", "dnipro", "kyiv"]);
        let obstacle = |node| {
            NodePlan::of(&cluster, node, MembershipChange::Remove)
                .unwrap()
                .check_voter_spread(MembershipChange::Remove)
        };
        let refused = obstacle(3).expect("Kyiv would have two of three voters");
        assert!(refused.remedy.contains("--fewer"), "{refused}");
        assert!(obstacle(1).is_none(), "the other Kyiv node replaces it");
    }
}

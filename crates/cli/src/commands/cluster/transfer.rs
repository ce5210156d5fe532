//! `quorumcall cluster transfer-leader`.

use std::{fmt, io};

use acd::command::LeaderChoice;
use acd::ids::{NodeId, SiteId};
use acd::text::Label;
use clap::Args;
use i18n::tr;
use serde::Serialize;

use crate::change::consent::{Confirmation, Consent};
use crate::change::flow::{ChangeFlow, Proposal, SentCommand};
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::options::Options;
use crate::options::values::parse_site;
use crate::output::{Freshness, Printable, print};
use crate::status::{StatusReport, format_node};
use crate::terminal::Terminal;
use crate::text::sanitise;

/// Arguments of `quorumcall cluster transfer-leader`.
#[derive(Debug, Args)]
pub struct TransferLeaderArgs {
    /// Node to make leader. Default: a node other than the current leader, at the site with the
    /// highest leader priority.
    #[arg(long, value_name = "NODE", conflicts_with = "to_site")]
    pub to: Option<u64>,
    /// Site to transfer leadership to.
    #[arg(long, value_name = "SITE", value_parser = parse_site)]
    pub to_site: Option<SiteId>,
    /// Confirmation and audit reason.
    #[command(flatten)]
    pub consent: Consent,
}

/// Transfers leadership after showing the consequences.
pub(crate) fn run(
    options: &Options,
    args: &TransferLeaderArgs,
    terminal: &mut dyn Terminal,
) -> Result<CommandOutput, Failure> {
    let conversation = ClusterConnection::open(options)?;
    let status = StatusReport::query(&conversation, false)?;
    let plan = TransferPlan::make(&status, args)?;
    if plan.is_satisfied_by(&plan.from) {
        let done = Transfer::of(&status, &plan, &plan.from, None);
        return print(&done, options.output).map(CommandOutput::from);
    }
    let returns_to = plan.returns_to.as_ref().map(|(site, _)| site.clone());
    let proposal = Proposal {
        text: plan.text(),
        failed_precondition: None,
        confirmation: Confirmation::YesOrNo(tr!(
            "leader-transfer-confirm",
            cluster = sanitise(&plan.cluster)
        )),
        needs_reason: true,
        report: Transfer { returns_to, ..Transfer::of(&status, &plan, &plan.from, None) },
    };
    let flow = ChangeFlow { options, consent: &args.consent, terminal, out: &mut io::sink() };
    flow.execute(proposal, |report, reason, _| {
        let (choice, reason) = (&plan.choice, reason.as_ref().map(Label::as_str));
        let mut leader = None;
        let told = &mut leader;
        let sent = SentCommand::send_with(&conversation, |client, request| async move {
            let moved = client.transfer_leader_as(request, choice, reason).await;
            moved.map(|(committed, leader)| {
                *told = leader;
                committed
            })
        })?;
        let committed =
            sent.committed(tr!("leader-transfer-in-doubt"), "quorumcall cluster status")?;
        // The responding node may not know the leader, or the outcome may have been looked up
        // afterwards.
        let leader = match leader {
            None => StatusReport::query(&conversation, false)?.leader,
            known => known,
        };
        let leader = NodeLocation::of(&status, leader.unwrap_or(plan.from.node));
        *report = Transfer::of(&status, &plan, &leader, Some(committed.index));
        Ok((!plan.is_satisfied_by(&leader)).then(|| {
            let choice = describe_choice(&plan.choice);
            let why = tr!("leader-transfer-missed-cause");
            Failure::new(
                ErrorCode::LeaderElsewhere,
                tr!("leader-transfer-missed", leader, choice),
                why,
                tr!("leader-transfer-missed-remedy"),
            )
        }))
    })
}

/// A node and its site.
#[derive(Clone, Debug, PartialEq, Eq)]
struct NodeLocation {
    node: u64,
    /// The node's site, or `None` if the node has just joined.
    site: Option<SiteId>,
}

impl NodeLocation {
    fn of(status: &StatusReport, node: u64) -> Self {
        let row = status.nodes.iter().find(|row| row.id == node);
        Self { node, site: row.and_then(|row| SiteId::new(&row.site).ok()) }
    }
}

impl fmt::Display for NodeLocation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&format_node(self.node, self.site.as_ref().map(SiteId::as_str)))
    }
}

/// Describes the requested leader.
fn describe_choice(choice: &LeaderChoice) -> String {
    match choice {
        LeaderChoice::Node(node) => format_node(node.0, None),
        LeaderChoice::Site(site) => tr!("leader-target-site", site),
        LeaderChoice::NotNode(node) => tr!("leader-target-other-node", node = node.0),
        LeaderChoice::NotSite(site) => tr!("leader-target-other-site", site),
    }
}

struct TransferPlan {
    cluster: String,
    from: NodeLocation,
    term: u64,
    choice: LeaderChoice,
    /// A site with a higher leader priority than the target, and that priority.
    returns_to: Option<(String, u32)>,
}

impl TransferPlan {
    fn make(status: &StatusReport, args: &TransferLeaderArgs) -> Result<Self, Failure> {
        let leader = status.leader.ok_or_else(|| {
            let remedy = tr!("leader-transfer-no-leader-remedy");
            Failure::new(
                ErrorCode::Unavailable,
                tr!("leader-transfer-no-leader"),
                tr!("leader-transfer-no-leader-cause"),
                remedy,
            )
        })?;
        let choice = match (args.to, &args.to_site) {
            (Some(node), _) => LeaderChoice::Node(NodeId(node)),
            (None, Some(site)) => LeaderChoice::Site(site.clone()),
            (None, None) => LeaderChoice::NotNode(NodeId(leader)),
        };
        let exists = match &choice {
            LeaderChoice::Node(node) => status.nodes.iter().any(|row| row.id == node.0),
            LeaderChoice::Site(site) => status.sites.iter().any(|row| row.id == site.as_str()),
            LeaderChoice::NotNode(_) | LeaderChoice::NotSite(_) => true,
        };
        if !exists {
            let (what, why, remedy) = match &args.to_site {
                Some(site) => (
                    tr!("site-not-found", site),
                    tr!("leader-transfer-unknown-site"),
                    tr!("site-not-found-remedy"),
                ),
                None => (
                    tr!("node-not-found", node = args.to.unwrap_or_default()),
                    tr!("leader-transfer-unknown-node"),
                    tr!("leader-transfer-unknown-node-remedy"),
                ),
            };
            return Err(Failure::new(ErrorCode::NotFound, what, why, remedy));
        }
        let returns_to = failback_site(status, &choice);
        let cluster = status.freshness().cluster.clone();
        let from = NodeLocation::of(status, leader);
        Ok(Self { cluster, from, term: status.term, choice, returns_to })
    }

    fn is_satisfied_by(&self, place: &NodeLocation) -> bool {
        self.choice.is(NodeId(place.node), place.site.as_ref())
    }

    fn failback_notice(&self) -> String {
        self.returns_to.as_ref().map_or_else(String::new, |(site, priority)| {
            let why = tr!("leader-transfer-priority-warning", site, priority);
            format!("{why}\n")
        })
    }

    fn text(&self) -> String {
        let Self { from, term, choice, .. } = self;
        format!(
            "{}\n{}\n{}",
            tr!("leader-transfer-plan", from, term, choice = describe_choice(choice)),
            tr!("leader-transfer-impact"),
            self.failback_notice()
        )
    }
}

/// Returns the site that would take leadership back, and its priority. Returns `None` if no site
/// outranks the target.
fn failback_site(status: &StatusReport, choice: &LeaderChoice) -> Option<(String, u32)> {
    // Only voters at active sites can lead.
    let site_of =
        |id: &str| status.sites.iter().find(|site| site.id == id && site.state == "active");
    let voters = || {
        let voters = status.nodes.iter().filter(|node| node.role == "voter");
        voters.filter_map(|node| Some((node.id, site_of(&node.site)?)))
    };
    let is_target =
        |node: u64, site: &str| choice.is(NodeId(node), SiteId::new(site).ok().as_ref());
    let targets = voters().filter(|(node, site)| is_target(*node, &site.id));
    let goes_to = targets.map(|(_, site)| site.leader_priority).max()?;
    let (_, best) = voters().max_by_key(|(_, site)| site.leader_priority)?;
    (best.leader_priority > goes_to).then(|| (best.id.clone(), best.leader_priority))
}

#[derive(Debug, Serialize)]
struct Transfer {
    /// The freshness of the data that the plan is based on.
    freshness: Freshness,
    /// The previous leader.
    from: u64,
    leader: u64,
    /// The site of the leader.
    site: Option<String>,
    /// A description of the requested leader.
    wanted: String,
    /// Whether the leader has changed.
    moved: bool,
    /// The log index of the audit entry. `None` if no transfer was requested.
    index: Option<u64>,
    /// The site that will take leadership back after a minute, because its priority is higher.
    returns_to: Option<String>,
    #[serde(skip)]
    text: String,
}

impl Transfer {
    fn of(
        status: &StatusReport,
        plan: &TransferPlan,
        leader: &NodeLocation,
        index: Option<u64>,
    ) -> Self {
        let from = &plan.from;
        let moved = leader.node != from.node;
        let text = match moved {
            true => {
                let now = tr!("leader-transferred", leader, from);
                format!("{now}\n{}", plan.failback_notice())
            }
            false => format!("{}\n", tr!("leader-unchanged", leader)),
        };
        Self {
            freshness: status.freshness().clone(),
            from: from.node,
            leader: leader.node,
            site: leader.site.as_ref().map(|site| site.as_str().to_owned()),
            wanted: plan.choice.to_string(),
            moved,
            index,
            returns_to: plan.returns_to.as_ref().filter(|_| moved).map(|(site, _)| site.clone()),
            text,
        }
    }
}

impl Printable for Transfer {
    fn table(&self) -> String {
        self.text.clone()
    }
}

#[cfg(test)]
mod tests;

//! `quorumcall node`.

mod address;
mod island;
mod membership;
mod plan;
mod wait;

use std::io::Write;
use std::slice;

use acd::site::NodeRole;
use clap::{Args, Subcommand};
use i18n::{localise_static, tr};
use serde::Serialize;

use self::address::NodeAddressArgs;
use self::island::IslandVerb;
use self::membership::{DemoteArgs, MembershipChange, RoleArgs};
use self::wait::ExplicitTimeout;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::noun::{Effect, Noun};
use crate::options::{Options, ReadArgs};
use crate::output::{Freshness, Printable, PropertyList, print};
use crate::status::{NodeRow, StatusReport};
use crate::terminal::Terminal;

/// Node subcommands.
#[derive(Debug, Subcommand)]
pub enum NodeVerb {
    /// List cluster nodes by number.
    List(ReadArgs),
    /// Show a node's details.
    Show(NodeShowArgs),
    /// Wait until it is safe to restart the next machine: nodes have caught up, voter changes are
    /// complete and sites are in service.
    Wait(NodeWaitArgs),
    /// Promote a node to voter, once it has caught up and a voter slot is available.
    Promote(RoleArgs),
    /// Demote a voter to learner.
    Demote(DemoteArgs),
    /// Make a node a witness: it votes, transfers leadership away when possible, and accepts no
    /// agents or ingresses.
    Witness(RoleArgs),
    /// Retire a node: it stops accepting agents and ingresses, loses its vote, and is removed from
    /// the cluster.
    ///
    /// The node number is never reused; to rejoin the machine, empty its data directory except for
    /// `island`, `backups` and `recording-store`.
    Remove(DemoteArgs),
    /// Cancel the retirement of a node that is still a member.
    #[command(visible_alias = "cancel-remove")]
    Keep(RoleArgs),
    /// Change a node's address or port. Peers switch to the new address as soon as the node
    /// responds there.
    Address(NodeAddressArgs),
    /// Manage island mode, in which a partitioned site serves its own callers.
    #[command(subcommand)]
    Island(IslandVerb),
}

/// Arguments of `quorumcall node show`.
#[derive(Debug, Args)]
pub struct NodeShowArgs {
    /// Node number.
    #[arg(value_name = "NODE")]
    pub node: u64,
    /// Read options.
    #[command(flatten)]
    pub read: ReadArgs,
}

/// Arguments of `quorumcall node wait`.
#[derive(Debug, Args)]
pub struct NodeWaitArgs {
    /// Node that was restarted. Default: wait for all nodes.
    #[arg(value_name = "NODE")]
    pub node: Option<u64>,
    #[command(flatten)]
    timeout: ExplicitTimeout,
}

impl Noun for NodeVerb {
    fn effect(&self) -> Effect {
        match self {
            Self::List(_) | Self::Show(_) | Self::Wait(_) => Effect::Read,
            Self::Promote(args) | Self::Witness(args) | Self::Keep(args) => {
                Effect::for_dry_run(args.consent.dry_run)
            }
            Self::Demote(args) | Self::Remove(args) => Effect::for_dry_run(args.consent.dry_run),
            Self::Address(args) => Effect::for_dry_run(args.consent.dry_run),
            Self::Island(verb) => verb.effect(),
        }
    }

    fn run(
        &self,
        options: &Options,
        terminal: &mut dyn Terminal,
        out: &mut dyn Write,
    ) -> Result<CommandOutput, Failure> {
        let mut change = |node, membership_change, fewer, consent| {
            membership::change(options, node, membership_change, fewer, consent, terminal, out)
        };
        match self {
            Self::Address(args) => address::change_address(options, args, terminal, out),
            Self::Island(verb) => verb.run(options, terminal, out),
            Self::Promote(args) => {
                change(args.node, MembershipChange::Role(NodeRole::Voter), false, &args.consent)
            }
            Self::Witness(args) => {
                change(args.node, MembershipChange::Role(NodeRole::Witness), false, &args.consent)
            }
            Self::Demote(args) => change(
                args.node,
                MembershipChange::Role(NodeRole::Learner),
                args.fewer,
                &args.consent,
            ),
            Self::Keep(args) => {
                change(args.node, MembershipChange::CancelRemoval, false, &args.consent)
            }
            Self::Remove(args) => {
                change(args.node, MembershipChange::Remove, args.fewer, &args.consent)
            }
            Self::List(read) => {
                list(StatusReport::read(options, *read)?, options).map(CommandOutput::from)
            }
            Self::Show(args) => show(StatusReport::read(options, args.read)?, args.node, options)
                .map(CommandOutput::from),
            Self::Wait(args) => {
                let limit = args.timeout.0.then_some(options.timeout);
                let status = wait::wait_for_safe_restart(options, args.node, limit, terminal)?;
                match args.node {
                    Some(node) => show(status, node, options),
                    None => list(status, options),
                }
                .map(CommandOutput::from)
            }
        }
    }
}

fn list(status: StatusReport, options: &Options) -> Result<String, Failure> {
    let freshness = status.freshness().clone();
    print(&NodeList { freshness, nodes: status.nodes }, options.output)
}

fn show(status: StatusReport, node: u64, options: &Options) -> Result<String, Failure> {
    let freshness = status.freshness().clone();
    let row = status.nodes.into_iter().find(|row| row.id == node);
    let node = row.ok_or_else(|| unknown_node(node))?;
    print(&NodeDetails { freshness, node }, options.output)
}

/// Explains why retired nodes without a vote are still members, one line each.
fn pending_removals(nodes: &[NodeRow]) -> String {
    let line = |row: &NodeRow| match row.is_unreachable() {
        true => tr!("node-retired-unreachable-note", node = row.id),
        false => tr!("node-retired-note", node = row.id),
    };
    let retired = nodes.iter().filter(|row| row.leaving && !row.is_voting());
    retired.map(|row| line(row) + "\n").collect()
}

pub(super) fn unknown_node(node: u64) -> Failure {
    Failure::new(
        ErrorCode::NotFound,
        tr!("node-not-found", node),
        tr!("node-not-found-cause"),
        tr!("node-not-found-remedy"),
    )
}

#[derive(Debug, Serialize)]
struct NodeList {
    freshness: Freshness,
    nodes: Vec<NodeRow>,
}

impl Printable for NodeList {
    fn table(&self) -> String {
        let nodes = NodeRow::table(&self.nodes, self.freshness.now_ms);
        let (fetching, removals) =
            (NodeRow::fetch_progress(&self.nodes), pending_removals(&self.nodes));
        format!("{nodes}\n{fetching}{removals}{}", self.freshness.footer())
    }
}

#[derive(Debug, Serialize)]
struct NodeDetails {
    freshness: Freshness,
    node: NodeRow,
}

impl Printable for NodeDetails {
    fn table(&self) -> String {
        let node = &self.node;
        let text =
            |text: String| if text.is_empty() { tr!("value-not-known").into() } else { text };
        let number = |n: Option<u64>| text(n.map(|n| n.to_string()).unwrap_or_default());
        let mut facts = PropertyList::default();
        facts
            .fact("node", node.id.to_string())
            .fact("site", &node.site)
            .fact("address", &node.address)
            .fact("role", node.role_text())
            .fact("state", localise_static(node.state))
            .fact("applied", number(node.applied))
            .fact("lag", number(node.lag))
            .fact("last seen", text(node.last_seen_text()))
            .fact("round trip", text(node.round_trip_text()))
            .fact("clock offset", text(node.clock_text()))
            .fact("version", text(node.version_text()))
            .fact("supported level", number(node.rules_known.map(u64::from)))
            .fact("disk free", text(node.disk_text()))
            .fact("certificate", text(node.certificate_text(self.freshness.now_ms)));
        let fetching = NodeRow::fetch_progress(slice::from_ref(node));
        let removal = pending_removals(slice::from_ref(node));
        format!("{}\n{fetching}{removal}{}", facts.text(), self.freshness.footer())
    }
}

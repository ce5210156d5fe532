//! `quorumcall node address`: changes a node's address.
//!
//! The command only records the address. The leader switches the other nodes over once the node
//! responds there, so the command and the node's restart can happen in either order.

use std::io::Write;

use acd::command::{Command, SiteCommand};
use acd::ids::{NodeId, Revision};
use acd::text::Address;
use clap::Args;
use i18n::{Installation, tr};
use proto::api::v1 as api;
use serde::Serialize;

use super::plan::NodeChange;
use super::unknown_node;
use crate::change::consent::{Confirmation, Consent};
use crate::change::flow::{ChangeFlow, PlannedCommand};
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::options::Options;
use crate::options::values::parse_node_address;
use crate::output::PropertyList;
use crate::status::read_cluster_linearizable;
use crate::terminal::Terminal;

/// Arguments of `quorumcall node address`.
#[derive(Debug, Args)]
pub struct NodeAddressArgs {
    /// Node number.
    #[arg(value_name = "NODE")]
    pub node: u64,
    /// New address at which other nodes reach this node.
    #[arg(value_name = "HOST:PORT", value_parser = parse_node_address)]
    pub address: Address,
    /// Confirmation and audit reason.
    #[command(flatten)]
    pub consent: Consent,
}

/// The plan for an address change.
#[derive(Clone, Debug, Serialize)]
struct AddressChangePlan {
    node: u64,
    site: String,
    /// The node's current address.
    address: String,
    /// The node's new address.
    then: String,
    /// The membership revision.
    revision: u64,
}

impl AddressChangePlan {
    fn of(cluster: &api::ClusterStatus, node: u64, then: &Address) -> Result<Self, Failure> {
        let row = cluster.nodes.iter().find(|row| row.node == node);
        let row = row.ok_or_else(|| unknown_node(node))?;
        let (site, address) = (row.site.clone(), row.address.clone());
        let (then, revision) = (then.as_str().to_owned(), cluster.members_revision);
        Ok(Self { node, site, address, then, revision })
    }

    /// Fails if another node has the new address. Checked here because the state does not hold the
    /// addresses of bootstrap nodes.
    fn address_conflict(&self, cluster: &api::ClusterStatus) -> Option<Failure> {
        let has_it = |row: &&api::NodeStatus| {
            row.node != self.node
                && !row.leaving
                && proto::address::is_same(&row.address, &self.then)
        };
        let other = cluster.nodes.iter().find(has_it)?.node;
        Some(Failure::new(
            ErrorCode::Precondition,
            tr!("node-not-changed", node = self.node),
            tr!("node-address-in-use", node = other, address = self.then),
            tr!("node-not-found-remedy"),
        ))
    }
}

impl NodeChange for AddressChangePlan {
    fn node(&self) -> u64 {
        self.node
    }

    fn facts(&self) -> String {
        let mut facts = PropertyList::default();
        facts
            .fact("node", tr!("node-at-site", node = self.node, site = self.site))
            .fact("address", format!("{} → {}", self.address, self.then))
            .fact("revision", self.revision.to_string());
        facts.text()
    }

    fn next_steps(&self) -> String {
        match Installation::current().is_serve() {
            true => tr!("node-address-next-steps-serve", address = self.then),
            false => tr!("node-address-next-steps", address = self.then),
        }
    }
}

/// Plans, confirms and carries out the change of a node's address.
pub(super) fn change_address(
    options: &Options,
    args: &NodeAddressArgs,
    terminal: &mut dyn Terminal,
    out: &mut dyn Write,
) -> Result<CommandOutput, Failure> {
    let NodeAddressArgs { node, address, consent } = args;
    let conversation = ClusterConnection::open(options)?;
    let cluster = read_cluster_linearizable(&conversation)?;
    let plan = AddressChangePlan::of(&cluster, *node, address)?;
    let planned = PlannedCommand {
        failed_precondition: plan.address_conflict(&cluster),
        confirmation: Confirmation::YesOrNo(tr!(
            "node-address-confirm",
            node,
            address = address.as_str()
        )),
        needs_reason: true,
        command: Command::Site(SiteCommand::MoveNode {
            node: NodeId(*node),
            address: address.clone(),
            expected: Some(Revision(plan.revision)),
        }),
    };
    ChangeFlow { options, consent, terminal, out }.send(&conversation, plan, planned)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn address_of_another_node_is_rejected() {
        let node = |node, address: &str| api::NodeStatus {
            node,
            address: address.to_owned(),
            ..api::NodeStatus::default()
        };
        let nodes = vec![node(1, "kyiv-1:7400"), node(2, "lviv-1:7400")];
        let mut cluster = api::ClusterStatus { nodes, ..api::ClusterStatus::default() };
        let obstacle = |cluster: &api::ClusterStatus, to: &str| {
            let to = Address::new(to).expect("a valid address");
            AddressChangePlan::of(cluster, 2, &to)
                .expect("the entry exists")
                .address_conflict(cluster)
        };
        let refused = obstacle(&cluster, "kyiv-1:7400").expect("node 1 already uses the address");
        assert!(refused.why.contains("node 1"), "{refused}");
        assert!(obstacle(&cluster, "lviv-1:7400").is_none(), "the address is the node's own");
        assert!(obstacle(&cluster, "kyiv-1:7401").is_none());
        cluster.nodes[0].leaving = true;
        assert!(obstacle(&cluster, "kyiv-1:7400").is_none(), "node 1 is leaving");
        let there = Address::new("a:1").expect("a valid address");
        assert_eq!(
            AddressChangePlan::of(&cluster, 9, &there).expect_err("none").code,
            ErrorCode::NotFound
        );
    }
}

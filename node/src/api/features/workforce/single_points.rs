//! Counts the single points of failure, without predicting service levels.

use acd::codec::node_role_to_stored;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::api::v1::failure_assessment::Verdict;
use tonic::Status;
use workforce::rebalance::Situation;
use workforce::resilience::{Matrix, MatrixInputs};

use super::resilience::{resources, topology};
use crate::api::reads::live::cluster::add_local_data;
use crate::api::reads::service::{ReadsService, Viewer, malformed};
use crate::config::Timing;
use crate::node::Node;

/// The number of critical single failures in the failure matrix.
#[derive(Clone, Copy)]
pub(crate) struct SinglePoints {
    pub count: usize,
    /// The hash of the inputs from which `count` was derived.
    fingerprint: u64,
}

impl SinglePoints {
    /// Assesses a fork of the state, or returns `previous` if no input has changed. Blocks.
    pub fn assess<RT: AsyncRuntime>(
        node: &Node<RT>,
        timing: Timing,
        previous: Option<Self>,
    ) -> Result<Self, Status> {
        let reads = ReadsService::new(node.clone(), node.records().clone());
        let (freshness, (board, gateways, resources, nodes)) =
            reads.read_current_state(Viewer::Unscoped, |centre, _| {
                let nodes = centre.members().map(|(member, _)| api::NodeStatus {
                    node: member.id.0,
                    role: node_role_to_stored(&member.role),
                    ..Default::default()
                });
                let gateways: Vec<_> = centre.gateways().cloned().collect();
                let resources = resources(centre, &node.own_vitals().service_reports);
                Ok((centre.board(), gateways, resources, nodes.collect::<Vec<_>>()))
            })?;
        let mut cluster = api::ClusterStatus { nodes, ..Default::default() };
        add_local_data(&mut cluster, node, &freshness);
        let (topology, inventories) = (topology(&cluster, timing), reads.data_inventories());
        let (situation, up) = (Situation::new(&board, Vec::new()), topology.nodes_up());
        let last_copies = |lost: &[u64]| inventories.lost_with(lost, &up);
        let inputs = MatrixInputs {
            board: &board,
            situation: &situation,
            predictor: None,
            peak: None,
            topology: &topology,
            gateways: &gateways,
            resources: &resources,
            ivr_callers: &[],
            last_copies: &last_copies,
        };
        let fingerprint = inputs.fingerprint();
        if let Some(previous) = previous.filter(|it| it.fingerprint == fingerprint) {
            return Ok(previous);
        }
        let (mut matrix, mut count) = (Matrix::new(inputs).map_err(malformed)?, 0);
        for failure in matrix.failures(false) {
            let verdict = matrix.assess(&failure).map_err(malformed)?.verdict();
            count += usize::from(verdict == Verdict::Critical);
        }
        Ok(Self { count, fingerprint })
    }
}

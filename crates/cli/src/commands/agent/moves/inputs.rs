//! Reads the agents and queues on which a move is planned.

use std::collections::BTreeSet;

use client::Client;
use i18n::tr;
use proto::api::v1 as api;

use super::AgentMoveArgs;
use crate::failure::{ErrorCode, Failure};

pub(super) struct MoveInputs {
    pub freshness: Option<api::Freshness>,
    /// The agents to move, sorted by id.
    pub agents: Vec<api::AgentStatus>,
    pub queues: Vec<api::QueueStatus>,
}

/// Reads, linearizably, the agents and queues needed to plan an agent move.
pub(super) async fn read_inputs(
    client: Client,
    args: &AgentMoveArgs,
) -> Result<MoveInputs, Failure> {
    let (_, agents) = args.who.find(&client).await?;
    let queues = client.ask(api::ListQueuesRequest { linearizable: true, queue: None }).await?;
    let ids: BTreeSet<&str> =
        queues.queues.iter().filter_map(|q| Some(q.config.as_ref()?.id.as_str())).collect();
    for queue in args.queues() {
        if !ids.contains(queue.as_str()) {
            return Err(not_found(
                tr!("queue-not-found", queue),
                tr!("queue-not-found-cause"),
                tr!("queue-not-found-remedy"),
            ));
        }
    }
    if let Some(site) = &args.to_site {
        let response = client.ask(api::GetClusterRequest { linearizable: true }).await?;
        let sites = response.cluster.unwrap_or_default().sites;
        if !sites.iter().any(|candidate| candidate.id == site.as_str()) {
            return Err(not_found(
                tr!("site-not-found", site),
                tr!("site-not-found-cause"),
                tr!("site-not-found-remedy"),
            ));
        }
    }
    Ok(MoveInputs { freshness: queues.freshness, agents, queues: queues.queues })
}

fn not_found(what: String, why: &str, remedy: &str) -> Failure {
    let code = ErrorCode::NotFound;
    Failure::new(code, what, why, remedy)
}

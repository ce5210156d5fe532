//! Reads a queue from a node.

use acd::ids::QueueId;
use i18n::tr;
use proto::api::v1 as api;

use crate::connection::ClusterConnection;
use crate::failure::{ErrorCode, Failure};
use crate::output::Freshness;

/// Reads a queue's status and its freshness.
pub(crate) fn read_queue(
    connection: &ClusterConnection,
    linearizable: bool,
    queue: &QueueId,
) -> Result<(Freshness, api::QueueStatus), Failure> {
    let request = api::ListQueuesRequest { linearizable, queue: Some(queue.to_string()) };
    let answer = connection.read(request)?;
    let freshness = Freshness::of(answer.freshness)?;
    let is_match = |row: &api::QueueStatus| {
        row.config.as_ref().is_some_and(|config| config.id == queue.as_str())
    };
    let found = answer.queues.into_iter().find(is_match).ok_or_else(|| {
        Failure::new(
            ErrorCode::NotFound,
            tr!("queue-not-found", queue),
            tr!("queue-read-not-found-cause"),
            tr!("queue-read-not-found-remedy"),
        )
    })?;
    Ok((freshness, found))
}

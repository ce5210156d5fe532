//! Queue queries.

use acd::board::{Board, QueueRow};
use acd::codec::{
    call_treatment_to_stored, outgoing_metrics_to_stored, queue_config_to_stored,
    queue_metrics_to_stored, queue_options_to_stored,
};
use acd::ids::{PrincipalId, QueueId};
use acd::scope::Scope;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use tonic::Status;

use super::cluster::agent_counts;
use super::rolling;
use crate::api::reads::service::{ReadsService, Viewer, not_found_status, parse_optional_id};
use crate::replica::RollingWindow;

impl<RT: AsyncRuntime> ReadsService<RT> {
    pub(crate) async fn queues(
        &self,
        caller: &PrincipalId,
        request: api::ListQueuesRequest,
    ) -> Result<api::ListQueuesResponse, Status> {
        let queue = parse_optional_id(request.queue, QueueId::new)?;
        let state = self.node.state().clone();
        let scan = self.scan(
            Viewer::Statistics(caller),
            request.linearizable,
            |centre, scope| match queue {
                Some(id) if centre.queue(&id).is_none() || !scope.has_queue(&id) => {
                    Err(not_found_status("queue", id.as_str()))
                }
                queue => Ok(queue),
            },
            move |board, scope, queue| {
                statuses(board, scope, &state.samples().window(board), queue.as_ref())
            },
        );
        let (freshness, queues) = scan.await?;
        Ok(api::ListQueuesResponse { freshness: Some(freshness), queues })
    }
}

pub(in crate::api) fn statuses(
    board: &Board,
    scope: &Scope,
    window: &RollingWindow,
    only: Option<&QueueId>,
) -> Vec<api::QueueStatus> {
    let rows = board.queue_rows(only).into_iter();
    rows.filter(|row| scope.has_queue(row.queue.id())).map(|row| status(row, window)).collect()
}

fn status(row: QueueRow<'_>, window: &RollingWindow) -> api::QueueStatus {
    let queue = row.queue;
    api::QueueStatus {
        config: Some(queue_config_to_stored(&queue.config)),
        revision: queue.revision.0,
        open: row.is_open,
        closed_until_ms: queue.closure.map(|closure| closure.until.0),
        waiting: row.waiting,
        offered: row.offered,
        connected: row.connected,
        stranded: row.stranded,
        unserved: row.unserved,
        oldest_wait_ms: row.oldest_wait.map(|wait| wait.0),
        threshold_ms: Some(row.target.within.0),
        most_urgent: row.most_urgent.map(|it| api::queue_status::UrgentWait {
            wait_ms: it.wait.0,
            threshold_ms: it.threshold.0,
        }),
        agents: Some(agent_counts(row.agents)),
        metrics: Some(queue_metrics_to_stored(&row.metrics)),
        expected_head_of_line_ms: row.expected.head_of_line.map(|wait| wait.0),
        expected_queue_length_ms: row.expected.queue_length.map(|wait| wait.0),
        outgoing: row.outgoing.as_ref().map(outgoing_metrics_to_stored),
        options: queue_options_to_stored(&queue.options),
        treatment: call_treatment_to_stored(&queue.treatment.without_canned_replies()),
        opens_ms: row.opens.map(|at| at.0),
        rolling: Some(rolling::of_queue(window, queue)),
    }
}

//! Queries of the recent history that nodes retain.

use proto::api::v1 as api;
use proto::api::v1::get_curve_response::Point;
use proto::api::v1::history_client::HistoryClient;
use proto::api::v1::queue_history_client::QueueHistoryClient;
use tonic::transport::Channel;
use tonic::{Code, Status};

use crate::connection::error::ClientError;
use crate::connection::response_freshness::ResponseQuality;
use crate::connection::{ANSWER_BYTES_MAX, Client};

fn new_history_client(channel: Channel) -> HistoryClient<Channel> {
    HistoryClient::new(channel).max_decoding_message_size(ANSWER_BYTES_MAX)
}

/// Maps `Unimplemented` to `Unavailable`: a node of an earlier release keeps no history, but
/// another node may.
fn elsewhere(status: Status) -> Status {
    match status.code() {
        Code::Unimplemented => {
            Status::unavailable("this node's version does not support history: upgrade the node")
        }
        _ => status,
    }
}

impl Client {
    /// Returns the dashboard snapshot at a given log time, or `None` if no node has it.
    #[doc(alias = "dashboard_snapshot")]
    pub async fn screen(&self, at_ms: u64) -> Result<Option<api::Screen>, ClientError> {
        let call = |channel| async move {
            let request = api::GetScreenRequest { at_ms };
            new_history_client(channel).get_screen(request).await.map_err(elsewhere)
        };
        let worth = |answer: &api::GetScreenResponse| match answer.screen {
            Some(_) => ResponseQuality::Complete,
            None => ResponseQuality::Stale,
        };
        Ok(self.read_preferring(call, worth, |_, _| false).await?.screen)
    }

    /// Returns a time series of a few metrics, oldest first.
    #[doc(alias = "time_series")]
    pub async fn curve(&self, request: api::GetCurveRequest) -> Result<Vec<Point>, ClientError> {
        let call = |channel| async move {
            new_history_client(channel).get_curve(request).await.map_err(elsewhere)
        };
        Ok(self.read(call).await?.points)
    }

    /// Returns a time series of one queue's metrics, oldest first.
    pub async fn queue_curve(
        &self,
        queue: &str,
        range: api::GetCurveRequest,
    ) -> Result<Vec<Point>, ClientError> {
        let call = |channel| async move {
            let request = api::GetQueueCurveRequest { queue: queue.to_owned(), range: Some(range) };
            QueueHistoryClient::new(channel).get_queue_curve(request).await.map_err(elsewhere)
        };
        Ok(self.read(call).await?.points)
    }

    /// Returns past events, newest first.
    pub async fn events(
        &self,
        request: &api::ListEventsRequest,
    ) -> Result<api::ListEventsResponse, ClientError> {
        let call = |channel| {
            let request = request.clone();
            async move { new_history_client(channel).list_events(request).await.map_err(elsewhere) }
        };
        self.read(call).await
    }
}

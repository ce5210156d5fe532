//! Queries of the recent history that nodes retain.

use proto::api::v1 as api;
use proto::api::v1::get_curve_response::Point;
use proto::api::v1::history_client::HistoryClient;
use tonic::transport::Channel;
use tonic::{Code, Status};

use super::fresh::ResponseQuality;
use super::{ANSWER_BYTES_MAX, Client, ClientError};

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
    pub async fn screen(&self, at_ms: u64) -> Result<Option<api::Screen>, ClientError> {
        let ask = |channel| async move {
            let request = api::GetScreenRequest { at_ms };
            new_history_client(channel).get_screen(request).await.map_err(elsewhere)
        };
        let worth = |answer: &api::GetScreenResponse| match answer.screen {
            Some(_) => ResponseQuality::Whole,
            None => ResponseQuality::Stale,
        };
        Ok(self.read_preferring(ask, worth, |_, _| false).await?.screen)
    }

    /// Returns a time series of a few metrics, oldest first.
    pub async fn curve(&self, request: api::GetCurveRequest) -> Result<Vec<Point>, ClientError> {
        let ask = |channel| async move {
            new_history_client(channel).get_curve(request).await.map_err(elsewhere)
        };
        Ok(self.read(ask).await?.points)
    }

    /// Returns past events, newest first.
    pub async fn events(
        &self,
        request: &api::ListEventsRequest,
    ) -> Result<api::ListEventsResponse, ClientError> {
        let ask = |channel| {
            let request = request.clone();
            async move { new_history_client(channel).list_events(request).await.map_err(elsewhere) }
        };
        self.read(ask).await
    }
}

//! Dashboard snapshots, streamed from one node whenever they change.

use futures::stream;
use proto::api::v1 as api;
use proto::api::v1::boards_client::BoardsClient;
use tokio::sync::watch;
use tonic::transport::Channel;
use tonic::{Code, Streaming};

use crate::connection::answer_bytes_max;
use crate::connection::error::{ClientError, failed};

/// A subscription to dashboard snapshots from one node.
#[derive(Debug)]
#[doc(alias = "DashboardSubscription")]
pub struct Boards {
    /// The latest request. A request that is superseded before being sent is dropped.
    request: watch::Sender<api::FollowRequest>,
    responses: Streaming<api::FollowResponse>,
}

impl Boards {
    /// Subscribes to a node's dashboard snapshots, starting with the rows selected by
    /// `initial_request`.
    ///
    /// # Errors
    ///
    /// Returns the node's error. If the node is unavailable, another node may succeed.
    pub async fn open(
        channel: Channel,
        initial_request: api::FollowRequest,
    ) -> Result<Self, ClientError> {
        let (request, mut request_rx) = watch::channel(initial_request);
        // The first request must be sent, too.
        request_rx.mark_changed();
        let requests = stream::unfold(request_rx, |mut request_rx| async {
            request_rx.changed().await.ok()?;
            let latest = request_rx.borrow_and_update().clone();
            Some((latest, request_rx))
        });
        let mut client = BoardsClient::new(channel).max_decoding_message_size(answer_bytes_max());
        let responses = client.follow(requests).await.map_err(|status| failed(&status))?;
        Ok(Self { request, responses: responses.into_inner() })
    }

    /// Changes which dashboard rows the subscription receives. The latest request wins and is
    /// answered immediately, although a response already in flight may arrive first.
    #[doc(alias = "select_rows")]
    pub fn look_at(&self, request: api::FollowRequest) {
        self.request.send_replace(request);
    }

    /// Waits for the next snapshot. Snapshots follow changes, at most four times and at least once
    /// per second. Cancel safe.
    ///
    /// # Errors
    ///
    /// Fails when the stream has ended. Subscribe again, possibly at another node.
    pub async fn next(&mut self) -> Result<api::FollowResponse, ClientError> {
        match self.responses.message().await {
            Ok(Some(response)) => Ok(response),
            Ok(None) => Err(ClientError::Failed {
                code: Code::Unavailable,
                message: "the node stopped sending updates".to_owned(),
            }),
            Err(status) => Err(failed(&status)),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use api::boards_server::BoardsServer;
    use api::follow_request::{AgentWindow, Rows};
    use futures::stream::{BoxStream, StreamExt as _};
    use tokio::net::TcpListener;
    use tonic::transport::server::TcpIncoming;
    use tonic::transport::{Endpoint, Server};
    use tonic::{Request, Response, Status};

    use super::*;

    /// The number of skipped rows that, in a request, makes the mock node end the stream.
    const LAST: u64 = 99;

    fn rows_from(skip: u64) -> api::FollowRequest {
        let window = AgentWindow { skip, ..AgentWindow::default() };
        api::FollowRequest { rows: Some(Rows::Agents(window)), tag: skip, patient: false }
    }

    /// A mock node that echoes the number of rows that each request skips.
    struct Echo;

    #[tonic::async_trait]
    impl api::boards_server::Boards for Echo {
        type FollowStream = BoxStream<'static, Result<api::FollowResponse, Status>>;

        async fn follow(
            &self,
            request: Request<Streaming<api::FollowRequest>>,
        ) -> Result<Response<Self::FollowStream>, Status> {
            let answers = request.into_inner().map(|request| match request?.rows {
                Some(Rows::Agents(AgentWindow { skip: LAST, .. })) => {
                    Err(Status::permission_denied("vera has no role"))
                }
                Some(Rows::Agents(AgentWindow { skip: skipped, .. })) => {
                    Ok(api::FollowResponse { skipped, ..api::FollowResponse::default() })
                }
                _ => Err(Status::invalid_argument("no agents")),
            });
            Ok(Response::new(answers.boxed()))
        }
    }

    async fn echo() -> Channel {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let address = listener.local_addr().expect("a valid address");
        let server = Server::builder().add_service(BoardsServer::new(Echo));
        tokio::spawn(server.serve_with_incoming(TcpIncoming::from(listener)));
        Endpoint::from_shared(format!("http://{address}")).expect("a valid address").connect_lazy()
    }

    #[tokio::test]
    async fn latest_request_wins() {
        let mut boards = Boards::open(echo().await, rows_from(1)).await.expect("the peer responds");
        assert_eq!(boards.next().await.expect("an answer").skipped, 1);
        // Nothing is sent between these two calls.
        boards.look_at(rows_from(2));
        boards.look_at(rows_from(3));
        assert_eq!(boards.next().await.expect("an answer").skipped, 3);
        // Cancelling the wait does not lose a response.
        let gave_up = tokio::time::timeout(Duration::from_millis(1), boards.next()).await;
        assert!(gave_up.is_err(), "nothing was requested");
        boards.look_at(rows_from(4));
        assert_eq!(boards.next().await.expect("an answer").skipped, 4);
        boards.look_at(rows_from(LAST));
        let refused = boards.next().await.expect_err("refused");
        assert!(matches!(refused, ClientError::NotPermitted { .. }), "{refused:?}");
    }
}

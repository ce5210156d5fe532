//! The test node's dashboard snapshots, which carry freshness and cluster status.

use std::time::Duration;

use futures::stream::{self, BoxStream};
use proto::api::v1 as api;
use proto::api::v1::boards_server::Boards;
use tokio::time::sleep;
use tonic::{Request, Response, Status, Streaming};

use crate::server::TestService;

const SNAPSHOT_INTERVAL: Duration = Duration::from_millis(100);

#[tonic::async_trait]
impl Boards for TestService {
    type FollowStream = BoxStream<'static, Result<api::FollowResponse, Status>>;

    async fn follow(
        &self,
        request: Request<Streaming<api::FollowRequest>>,
    ) -> Result<Response<Self::FollowStream>, Status> {
        // Keep the request stream open; the client would treat its closure as the end of the
        // snapshots.
        let follower = (self.clone(), request.into_inner());
        let boards = stream::unfold(follower, |follower| async {
            sleep(SNAPSHOT_INTERVAL).await;
            let snapshot = follower.0.read(false).await.map(|inside| api::FollowResponse {
                freshness: Some(inside.freshness.clone()),
                cluster: inside.canned.cluster.clone(),
                ..api::FollowResponse::default()
            });
            Some((snapshot, follower))
        });
        Ok(Response::new(Box::pin(boards)))
    }
}

//! Uses the generated messages, gRPC clients and a gRPC server without the `client` crate.

use std::error::Error;

use prost::Message;
use proto::api::v1 as api;
use proto::stored::v1::{self as stored, contact_command, submission};

fn new_call() -> stored::Enqueue {
    stored::Enqueue {
        contact: "call-1".into(),
        queue: "billing".into(),
        channel: stored::Channel::Voice.into(),
        ..Default::default()
    }
}

pub fn main() -> Result<(), Box<dyn Error>> {
    let command = Some(contact_command::Command::Enqueue(new_call()));
    let command = stored::ContactCommand { command, ..Default::default() };
    let sent = stored::Submission {
        principal: "edge".into(),
        command: Some(submission::Command::Contact(command.clone())),
        ..Default::default()
    };
    match stored::Submission::decode(sent.encode_to_vec().as_slice())?.command {
        Some(submission::Command::Contact(received)) => assert_eq!(received, command),
        other => panic!("unexpected command: {other:?}"),
    }
    assert_eq!(new_call().channel().as_str_name(), "CHANNEL_VOICE");
    assert_eq!(stored::Channel::try_from(2), Ok(stored::Channel::Chat));
    assert!(api::Answer::default().answer.is_none());
    assert!(proto::METHODS.contains(&"quorumcall.api.v1.Contacts/Enqueue"));
    assert_eq!(proto::descriptors(), proto::DESCRIPTORS);
    assert_eq!(proto::island_of(&proto::island_authority(7)), Some(7));
    Ok(())
}

#[allow(dead_code, reason = "these functions need a network, so they are only type-checked")]
mod rpc {
    use futures::stream::{self, BoxStream};
    use proto::api::v1::commands_client::CommandsClient;
    use proto::api::v1::contacts_client::ContactsClient;
    use proto::api::v1::reads_client::ReadsClient;
    use proto::api::v1::recordings_client::RecordingsClient;
    use proto::api::v1::watches_client::WatchesClient;
    use proto::api::v1::{self as api, answer};
    use proto::grpc::health::v1 as health;
    use proto::grpc::health::v1::health_server::{Health, HealthServer};
    use tonic::codegen::{Body, Bytes, StdError};
    use tonic::service::Routes;
    use tonic::transport::Channel;
    use tonic::{Request, Response, Status, Streaming};

    async fn enqueue(channel: Channel) -> Result<u64, Status> {
        let add_age = |mut request: Request<()>| {
            request.metadata_mut().insert(proto::EVENT_AGE, 250.into());
            Ok(request)
        };
        let mut contacts = ContactsClient::with_interceptor(channel, add_age);
        match contacts.enqueue(Request::new(super::new_call())).await?.into_inner().answer {
            Some(answer::Answer::Committed(committed)) => Ok(committed.index),
            Some(answer::Answer::Refused(rejection)) => Err(Status::aborted(rejection.code)),
            _ => Err(Status::unknown("the outcome is unknown")),
        }
    }

    /// Accepts any transport that satisfies the bounds of the released clients.
    async fn count_queues<T>(transport: T) -> Result<usize, Status>
    where
        T: tonic::client::GrpcService<tonic::body::Body>,
        T::Error: Into<StdError>,
        T::ResponseBody: Body<Data = Bytes> + Send + 'static,
        <T::ResponseBody as Body>::Error: Into<StdError> + Send,
    {
        let mut reads = ReadsClient::new(transport).max_decoding_message_size(16 << 20);
        let request = api::ListQueuesRequest { linearizable: true, ..Default::default() };
        Ok(reads.list_queues(request).await?.get_ref().queues.len())
    }

    async fn use_streams(channel: Channel) -> Result<(), Status> {
        let mut watches: WatchesClient<Channel> = WatchesClient::new(channel.clone());
        let mut events: Streaming<api::WatchResponse> =
            watches.watch(api::WatchRequest::default()).await?.into_inner();
        println!("{:?}", events.message().await?);
        let chunks = stream::iter([api::RecordingChunk::default()]);
        RecordingsClient::new(channel.clone()).upload(chunks).await?;
        let commands = stream::iter([api::SubmitRequest::default()]);
        CommandsClient::new(channel).submit(commands).await?.into_inner().message().await?;
        Ok(())
    }

    fn spawn_calls(channel: Channel) {
        tokio::spawn(enqueue(channel.clone()));
        tokio::spawn(count_queues(channel.clone()));
        tokio::spawn(use_streams(channel));
    }

    struct Probe;

    #[tonic::async_trait]
    impl Health for Probe {
        type WatchStream = BoxStream<'static, Result<health::HealthCheckResponse, Status>>;

        async fn check(
            &self,
            _: Request<health::HealthCheckRequest>,
        ) -> Result<Response<health::HealthCheckResponse>, Status> {
            Ok(Response::new(Default::default()))
        }

        async fn list(
            &self,
            _: Request<health::HealthListRequest>,
        ) -> Result<Response<health::HealthListResponse>, Status> {
            Err(Status::unimplemented("the probe has one service"))
        }

        async fn watch(
            &self,
            _: Request<health::HealthCheckRequest>,
        ) -> Result<Response<Self::WatchStream>, Status> {
            Ok(Response::new(Box::pin(stream::empty())))
        }
    }

    fn routes() -> Routes {
        Routes::new(HealthServer::new(Probe).max_decoding_message_size(1 << 10))
    }
}

//! Tests of the standard gRPC health and reflection services.

use std::collections::BTreeSet;

use futures::stream;
use prost::Message;
use proto::grpc::health::v1::health_check_response::ServingStatus;
use proto::grpc::health::v1::health_client::HealthClient;
use proto::grpc::health::v1::{HealthCheckRequest, HealthListRequest};
use proto::grpc::reflection::v1::ServerReflectionRequest;
use proto::grpc::reflection::v1::server_reflection_client::ServerReflectionClient;
use proto::grpc::reflection::v1::server_reflection_request::MessageRequest as Question;
use proto::grpc::reflection::v1::server_reflection_response::MessageResponse as Answer;
use tonic::Code;

use super::centre::*;
use crate::common::*;

const SERVICES: [&str; 44] = [
    "grpc.health.v1.Health",
    "grpc.reflection.v1.ServerReflection",
    "quorumcall.api.v1.Administration",
    "quorumcall.api.v1.Announcements",
    "quorumcall.api.v1.AutomaticBackups",
    "quorumcall.api.v1.Backups",
    "quorumcall.api.v1.Boards",
    "quorumcall.api.v1.Campaigns",
    "quorumcall.api.v1.Channels",
    "quorumcall.api.v1.Commands",
    "quorumcall.api.v1.ContactUpdates",
    "quorumcall.api.v1.Contacts",
    "quorumcall.api.v1.Desktop",
    "quorumcall.api.v1.DoNotCall",
    "quorumcall.api.v1.Exports",
    "quorumcall.api.v1.GatewayCertificates",
    "quorumcall.api.v1.History",
    "quorumcall.api.v1.Identities",
    "quorumcall.api.v1.Inboxes",
    "quorumcall.api.v1.Incidents",
    "quorumcall.api.v1.Ingress",
    "quorumcall.api.v1.Islands",
    "quorumcall.api.v1.Ivr",
    "quorumcall.api.v1.Joining",
    "quorumcall.api.v1.Messages",
    "quorumcall.api.v1.PhonePins",
    "quorumcall.api.v1.Prompts",
    "quorumcall.api.v1.Quality",
    "quorumcall.api.v1.QueueHistory",
    "quorumcall.api.v1.Reads",
    "quorumcall.api.v1.Recordings",
    "quorumcall.api.v1.Restores",
    "quorumcall.api.v1.Scripts",
    "quorumcall.api.v1.Seat",
    "quorumcall.api.v1.Services",
    "quorumcall.api.v1.SignIn",
    "quorumcall.api.v1.SiteTrunks",
    "quorumcall.api.v1.Voicemails",
    "quorumcall.api.v1.Watches",
    "quorumcall.api.v1.Work",
    "quorumcall.api.v1.Workforce",
    "quorumcall.peer.v1.BackupUploader",
    "quorumcall.peer.v1.Peer",
    "quorumcall.peer.v1.RecordingHolder",
];

fn check(service: &str) -> HealthCheckRequest {
    HealthCheckRequest { service: service.to_owned() }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn health_is_serving_while_node_runs_with_leader() {
    let centre = TestCentre::open("").await;
    wait_for_leader(&centre.cluster).await;
    // Any principal with a cluster certificate may check health.
    let health = HealthClient::with_origin(centre.channel(2, "probe"), origin());
    wait_for("it serves", async || {
        let status = health.clone().check(check("")).await.unwrap().into_inner().status();
        (status == ServingStatus::Serving).then_some(())
    })
    .await;
    for service in SERVICES {
        let status = health.clone().check(check(service)).await.unwrap().into_inner().status();
        assert_eq!(status, ServingStatus::Serving, "{service}");
    }
    let unknown = health.clone().check(check("quorumcall.api.v1.Sales")).await.unwrap_err();
    assert_eq!(unknown.code(), Code::NotFound);
    let list = health.clone().list(HealthListRequest {}).await.unwrap().into_inner().statuses;
    let names: BTreeSet<_> = list.keys().map(String::as_str).collect();
    assert_eq!(names, SERVICES.into_iter().chain([""]).collect());

    let request = check("quorumcall.api.v1.Reads");
    let mut watch = health.clone().watch(request).await.unwrap().into_inner();
    let first = watch.message().await.unwrap().unwrap().status();
    assert_eq!(first, ServingStatus::Serving);
    let mut unknown = health.clone().watch(check("nothing")).await.unwrap().into_inner();
    let told = unknown.message().await.unwrap().unwrap().status();
    assert_eq!(told, ServingStatus::ServiceUnknown);
    // The node stops.
    centre.cluster.node(2).state().close();
    loop {
        let status = watch.message().await.unwrap().unwrap().status();
        if status == ServingStatus::NotServing {
            break;
        }
    }
    let status = health.clone().check(check("")).await.unwrap().into_inner().status();
    assert_eq!(status, ServingStatus::NotServing);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn reflection_describes_the_api() {
    let centre = TestCentre::open("").await;
    let mut reflection = ServerReflectionClient::with_origin(centre.channel(1, "probe"), origin());
    let request =
        |query| ServerReflectionRequest { host: "any".into(), message_request: Some(query) };
    let queries = [
        request(Question::ListServices(String::new())),
        request(Question::FileContainingSymbol("quorumcall.api.v1.Contacts".into())),
        request(Question::FileContainingSymbol("quorumcall.api.v1.Reads.GetAgent".into())),
        request(Question::FileByFilename("quorumcall/stored/v1/contact_command.proto".into())),
        request(Question::FileContainingSymbol("quorumcall.api.v1.Sales".into())),
        request(Question::AllExtensionNumbersOfType("quorumcall.api.v1.Answer".into())),
        ServerReflectionRequest { host: "any".into(), message_request: None },
    ];
    let responses = reflection.server_reflection_info(stream::iter(queries.clone())).await.unwrap();
    let mut responses = responses.into_inner();
    let mut answers = Vec::new();
    while let Some(answer) = responses.message().await.unwrap() {
        assert_eq!(answer.valid_host, "any");
        assert_eq!(answer.original_request.as_ref(), Some(&queries[answers.len()]));
        answers.push(answer.message_response.unwrap());
    }
    let Answer::ListServicesResponse(list) = &answers[0] else { panic!("{:?}", answers[0]) };
    let names: BTreeSet<_> = list.service.iter().map(|service| &*service.name).collect();
    assert_eq!(names, SERVICES.into_iter().collect());
    for (answer, name) in answers[1..4].iter().zip([
        "quorumcall/api/v1/contacts.proto",
        "quorumcall/api/v1/reads.proto",
        "quorumcall/stored/v1/contact_command.proto",
    ]) {
        let Answer::FileDescriptorResponse(files) = answer else { panic!("{answer:?}") };
        let [file] = &*files.file_descriptor_proto else { panic!() };
        assert_eq!(prost_types::FileDescriptorProto::decode(&**file).unwrap().name(), name);
    }
    let Answer::ErrorResponse(error) = &answers[4] else { panic!("{:?}", answers[4]) };
    assert_eq!(error.error_code, Code::NotFound as i32);
    let Answer::AllExtensionNumbersResponse(none) = &answers[5] else { panic!() };
    assert!(none.extension_number.is_empty());
    let Answer::ErrorResponse(error) = &answers[6] else { panic!("{:?}", answers[6]) };
    assert_eq!(error.error_code, Code::InvalidArgument as i32);
}

//! The mock node's sign-in handling.

use std::convert::Infallible;

use futures::stream;
use http_body_util::StreamBody;
use hyper::Response;
use hyper::body::{Bytes, Frame};
use hyper::header::{HeaderMap, HeaderValue};
use proto::api::v1 as api;
use proto::api::v1::with_provider_request::Message as Wanted;
use proto::api::v1::with_provider_response::{Admitted, Connect, Message as Said};
use proto::stored::v1 as stored;
use tokio::sync::mpsc::unbounded_channel;
use tonic::Code;

use super::wire::{Messages, framed, grpc, refuse, reply};
use super::{PASSWORD, secret};
use crate::protocol::responses::Body;

pub(super) fn person(role: &str) -> api::Person {
    let stored_role = stored::Role::from_str_name(&format!("ROLE_{}", role.to_uppercase()));
    api::Person {
        principal: role.to_owned(),
        roles: stored_role.into_iter().map(i32::from).collect(),
        agent_name: (role == "agent").then(|| "Anna \"<b>\" Шевченко".to_owned()),
        until_ms: 4_102_444_800_000,
        vouched: false,
        supervises: None,
        closes: None,
        reads: None,
    }
}

/// Simulates a node's handling of an OpenID request.
///
/// The mock node treats the authorisation code as the mock provider's port number. It connects to
/// that port through the gateway's tunnel and reads the user's name. A session renewal is rejected
/// if its refresh token is `disabled`, and the token `endless` has no sign-out page.
pub(super) fn query_provider(mut messages: Messages) -> Response<Body> {
    let (sender, receiver) = unbounded_channel();
    tokio::spawn(async move {
        let tells = |said| {
            let message = api::WithProviderResponse { message: Some(said) };
            // An error only means that the gateway disconnected.
            let _ = sender.send(Frame::data(framed(&message)));
        };
        let admitted = |role: &str, refresh_token: &str| {
            let person = Some(api::Person { vouched: true, ..person(role) });
            let signed_in = Some(api::SignedIn { secret: secret(role), person });
            Said::Admitted(Admitted { signed_in, refresh_token: refresh_token.to_owned() })
        };
        match messages.wanted().await {
            Some(Wanted::Begin(begin)) => {
                let page = if begin.binds || begin.reauthenticate { "again" } else { "in" };
                tells(Said::GoTo(format!("https://id.example/{page}?state={}", begin.state)));
            }
            Some(Wanted::Finish(finish)) => {
                let port = finish.code.parse().expect("a port");
                tells(Said::Connect(Connect { host: "127.0.0.1".to_owned(), port }));
                assert!(matches!(messages.wanted().await, Some(Wanted::Connected(_))));
                tells(Said::Data(Bytes::from_static(b"who?")));
                let Some(Wanted::Data(role)) = messages.wanted().await else { panic!("no answer") };
                let role = str::from_utf8(&role).expect("a role");
                tells(admitted(role, "first"));
            }
            Some(Wanted::Renew(renew)) if renew.refresh_token == "disabled" => {
                let mut status = HeaderMap::new();
                status.insert("grpc-status", HeaderValue::from(Code::Unauthenticated as i32));
                let _ = sender.send(Frame::trailers(status));
            }
            Some(Wanted::Renew(renew)) => {
                let role = renew.session.trim_start_matches("qs_").trim_end_matches('a').to_owned();
                tells(admitted(&role, "second"));
            }
            Some(Wanted::Leave(leave)) if leave.refresh_token == "endless" => {
                tells(Said::GoTo(leave.return_to));
            }
            Some(Wanted::Leave(leave)) => {
                tells(Said::GoTo(format!("https://id.example/out?to={}", leave.return_to)));
            }
            _ => panic!("unexpected first request"),
        }
    });
    let frames = stream::unfold(receiver, |mut receiver| async move {
        let frame: Frame<Bytes> = receiver.recv().await?;
        Some((Ok::<_, Infallible>(frame), receiver))
    });
    grpc(Body::new(StreamBody::new(frames)))
}

/// Handles a password sign-in on the mock node. For the user `hasty`, a wrong password yields a
/// rate-limit error instead of an authentication error.
pub(super) fn password_sign_in(request: &api::WithPasswordRequest) -> Response<Body> {
    let name = &request.principal;
    match request.password.as_str() {
        PASSWORD => reply(&api::SignedIn { secret: secret(name), person: Some(person(name)) }),
        _ if name == "hasty" => refuse(Code::ResourceExhausted, "wait for a minute"),
        _ => refuse(Code::Unauthenticated, "no"),
    }
}

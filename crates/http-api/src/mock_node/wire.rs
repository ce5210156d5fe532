//! The subset of gRPC that the mock node needs.

use std::convert::Infallible;

use futures::{StreamExt, stream};
use http_body_util::{BodyExt, StreamBody};
use hyper::Response;
use hyper::body::{Bytes, Frame, Incoming};
use hyper::header::{CONTENT_TYPE, HeaderMap, HeaderValue};
use prost::Message;
use proto::api::v1 as api;
use proto::api::v1::with_provider_request::Message as Wanted;
use proto::stored::v1 as stored;
use tonic::Code;

use crate::protocol::responses::{Body, whole};

/// A reader of the gRPC messages in the body of a request to the mock node.
pub(super) struct Messages {
    body: Incoming,
    buffer: Vec<u8>,
}

impl Messages {
    pub fn of(body: Incoming) -> Self {
        Self { body, buffer: Vec::new() }
    }

    pub async fn wanted(&mut self) -> Option<Wanted> {
        self.next::<api::WithProviderRequest>().await?.message
    }

    pub async fn next<M: Message + Default>(&mut self) -> Option<M> {
        loop {
            // A flag byte, then a four-byte length.
            if let Some(([_, length @ ..], rest)) = self.buffer.split_first_chunk::<5>() {
                let length = u32::from_be_bytes(*length) as usize;
                if let Some(message) = rest.get(..length) {
                    let message = M::decode(message).expect("a message");
                    self.buffer.drain(..5 + length);
                    return Some(message);
                }
            }
            let frame = self.body.frame().await?.ok()?;
            if let Ok(data) = frame.into_data() {
                self.buffer.extend_from_slice(&data);
            }
        }
    }
}

pub(super) fn framed(message: &impl Message) -> Bytes {
    let message = message.encode_to_vec();
    let length = u32::try_from(message.len()).expect("the length is within range").to_be_bytes();
    Bytes::from([&[0][..], &length[..], &message[..]].concat())
}

pub(super) fn grpc(body: Body) -> Response<Body> {
    let mut response = Response::new(body);
    response.headers_mut().insert(CONTENT_TYPE, HeaderValue::from_static("application/grpc"));
    response
}

pub(super) fn reply(message: &impl Message) -> Response<Body> {
    let mut status = HeaderMap::new();
    status.insert("grpc-status", HeaderValue::from_static("0"));
    let frames = [Frame::data(framed(message)), Frame::trailers(status)];
    grpc(Body::new(StreamBody::new(stream::iter(frames).map(Ok::<_, Infallible>))))
}

pub(super) fn refuse(code: Code, why: &str) -> Response<Body> {
    let mut response = grpc(whole(""));
    let headers = response.headers_mut();
    headers.insert("grpc-status", HeaderValue::from(code as i32));
    headers.insert("grpc-message", HeaderValue::try_from(why).expect("ASCII"));
    response
}

pub(super) fn ok_reply() -> api::Answer {
    committed(stored::reply::Reply::Done(stored::reply::Done {}))
}

/// Returns the mock node's reply to a configuration change: committed, with revision 1.
pub(super) fn revised_reply() -> api::Answer {
    committed(stored::reply::Reply::Revised(1))
}

pub(super) fn committed(reply: stored::reply::Reply) -> api::Answer {
    let reply = Some(stored::Reply { reply: Some(reply) });
    let committed = api::answer::Committed { index: 1, reply, over: false };
    api::Answer { answer: Some(api::answer::Answer::Committed(committed)) }
}

pub(super) fn refused(code: &str) -> api::Answer {
    let refused = api::answer::Refused { code: code.to_owned(), ..Default::default() };
    api::Answer { answer: Some(api::answer::Answer::Refused(refused)) }
}

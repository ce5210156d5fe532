use std::pin::pin;
use std::task::{Context, Poll, Waker};

use quorumcall_proto::codec::MessageDecoder;
use quorumcall_proto::peer::v1::{AppendRequest, LogEntry};
use quorumcall_proto::stored::v1::LogId;
use tonic::codec::{Decoder, Streaming};
use tonic::{Code, Status};

/// Decodes the first message in a gRPC request body. On failure, returns the status code and
/// message that the sender would receive.
fn decode_first_message(
    decoder: impl Decoder<Item = AppendRequest, Error = Status> + Send + 'static,
    message: &str,
) -> Result<Option<AppendRequest>, (Code, String)> {
    // The gRPC frame header: uncompressed, with a four-byte length.
    let body = format!("\0\0\0\0{}{message}", char::from(message.len() as u8));
    let mut messages = Streaming::new_request(decoder, body, None, None);
    let first = pin!(messages.message()).poll(&mut Context::from_waker(Waker::noop()));
    let Poll::Ready(first) = first else { panic!("the whole body is available") };
    first.map_err(|status| (status.code(), status.message().to_owned()))
}

#[test]
fn decoder_works_under_its_released_name() {
    let whole = "\x1a\x09\n\x02\x08\x07\x12\x03abc";
    let log_id = Some(LogId { term: 7, ..LogId::default() });
    let entries = vec![LogEntry { log_id, payload: "abc".into() }];
    let request = AppendRequest { entries, ..AppendRequest::default() };
    assert_eq!(decode_first_message(MessageDecoder::default(), whole), Ok(Some(request)));
    let cut_short = decode_first_message(MessageDecoder::default(), "\x1a\x09\n");
    assert_eq!(cut_short.map_err(|(code, _)| code), Err(Code::Internal));
}

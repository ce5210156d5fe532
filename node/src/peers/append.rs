//! Sends log entries to a peer.
//!
//! An entry has hundreds of commands. So it is copied once for each peer, from the log's memory into the buffer of the
//! connection, and not into an [`AppendRequest`](v1::AppendRequest) before. The bytes are the same.

use std::marker::PhantomData;

use bytes::BufMut;
use futures::Stream;
use hyper::http::uri::PathAndQuery;
use openraft::raft::AppendEntriesRequest;
use openraft_rt::AsyncRuntime;
use prost::Message;
use prost::encoding::{WireType, encode_key, encode_varint, encoded_len_varint, key_len};
use proto::codec::MessageDecoder;
use proto::peer::v1;
use tonic::client::Grpc;
use tonic::codec::{Codec, EncodeBuf, Encoder};
use tonic::{Request, Response, Status, Streaming};

use super::acknowledged::Reminder;
use super::network::{MESSAGE_BYTES_MAX, origin};
use super::pace::entry_bytes;
use crate::raft::stored::{entry_head, log_id_to_stored, payload_to_bytes, vote_to_stored};
use crate::raft::{Entry, Payload, Types};
use crate::rpc::Channel;

const METHOD: &str = "/quorumcall.peer.v1.Peer/Append";
/// The field of an [`AppendRequest`](v1::AppendRequest) with the entries.
const ENTRIES: u32 = 3;
/// The field of a [`LogEntry`](v1::LogEntry) with what it holds.
const PAYLOAD: u32 = 2;

/// Opens a stream of requests to a peer, and of its answers.
pub(super) async fn append<RT: AsyncRuntime>(
    channel: Channel<RT>,
    reminder: Option<Reminder>,
    requests: impl Stream<Item = AppendEntriesRequest<Types<RT>>> + Send + 'static,
) -> Result<Response<Streaming<v1::AppendResponse>>, Status> {
    let mut peer = Grpc::with_origin(channel, origin())
        .max_decoding_message_size(MESSAGE_BYTES_MAX)
        .max_encoding_message_size(MESSAGE_BYTES_MAX);
    peer.ready().await.map_err(|error| Status::unavailable(error.to_string()))?;
    let mut call = Request::new(requests);
    if let Some(reminder) = reminder {
        reminder.write(call.metadata_mut());
    }
    peer.streaming(call, PathAndQuery::from_static(METHOD), AppendCodec(PhantomData)).await
}

struct AppendCodec<RT>(PhantomData<fn() -> RT>);

impl<RT: AsyncRuntime> Codec for AppendCodec<RT> {
    type Encode = AppendEntriesRequest<Types<RT>>;
    type Decode = v1::AppendResponse;
    type Encoder = Self;
    type Decoder = MessageDecoder<v1::AppendResponse>;

    fn encoder(&mut self) -> Self {
        Self(PhantomData)
    }

    fn decoder(&mut self) -> Self::Decoder {
        MessageDecoder::default()
    }
}

impl<RT: AsyncRuntime> Encoder for AppendCodec<RT> {
    type Item = AppendEntriesRequest<Types<RT>>;
    type Error = Status;

    fn encode(&mut self, request: Self::Item, bytes: &mut EncodeBuf<'_>) -> Result<(), Status> {
        // The rest fits into the room that there is at first.
        bytes.reserve(request.entries.iter().map(entry_bytes).sum());
        write(&request, bytes);
        Ok(())
    }
}

fn write<RT: AsyncRuntime>(request: &AppendEntriesRequest<Types<RT>>, bytes: &mut impl BufMut) {
    let AppendEntriesRequest { vote, prev_log_id, entries, leader_commit } = request;
    // Messages one after the other are one message with the fields of all.
    let begin = v1::AppendRequest {
        vote: Some(vote_to_stored(vote)),
        previous: prev_log_id.as_ref().map(log_id_to_stored),
        ..Default::default()
    };
    bytes.put_slice(&begin.encode_to_vec());
    entries.iter().for_each(|entry| write_entry(entry, bytes));
    let committed = leader_commit.as_ref().map(log_id_to_stored);
    let end = v1::AppendRequest { committed, ..Default::default() };
    bytes.put_slice(&end.encode_to_vec());
}

fn write_entry(Entry { log_id, payload }: &Entry, bytes: &mut impl BufMut) {
    let place = v1::LogEntry { log_id: Some(log_id_to_stored(log_id)), ..Default::default() };
    let place = place.encode_to_vec();
    let (head, commands) = match payload {
        Payload::Normal(entry) => (entry_head(entry), &entry.0[..]),
        payload => (payload_to_bytes(payload), &[][..]),
    };
    let length = head.len() + commands.len();
    let all = place.len() + key_len(PAYLOAD) + encoded_len_varint(length as u64) + length;
    encode_key(ENTRIES, WireType::LengthDelimited, bytes);
    encode_varint(all as u64, bytes);
    bytes.put_slice(&place);
    encode_key(PAYLOAD, WireType::LengthDelimited, bytes);
    encode_varint(length as u64, bytes);
    bytes.put_slice(&head);
    bytes.put_slice(commands);
}

#[cfg(test)]
mod tests {
    use std::collections::{BTreeMap, BTreeSet};

    use bytes::Bytes;
    use openraft_rt_tokio::TokioRuntime;

    use super::*;
    use crate::peers::convert::append_to_wire;
    use crate::raft::{EntryBytes, LeaderId, LogId, Member, Membership, Vote};

    #[test]
    fn the_bytes_are_those_of_the_message() {
        let leader_id = LeaderId { term: 3, node_id: 2 };
        let log_id = |index| LogId::new(leader_id, index);
        let members = BTreeMap::from([(2, Member::default())]);
        let membership = Membership::new(vec![BTreeSet::from([2])], members).unwrap();
        let payloads = [
            Payload::Blank,
            Payload::Normal(EntryBytes(Bytes::from(vec![7; 300]))),
            Payload::Normal(EntryBytes(Bytes::new())),
            Payload::Membership(membership),
        ];
        let entries =
            (5..).zip(payloads).map(|(index, payload)| Entry { log_id: log_id(index), payload });
        let full = AppendEntriesRequest::<Types<TokioRuntime>> {
            vote: Vote { leader_id, committed: true },
            prev_log_id: Some(log_id(4)),
            entries: entries.collect(),
            leader_commit: Some(log_id(2)),
        };
        let heartbeat = AppendEntriesRequest {
            entries: Vec::new(),
            prev_log_id: None,
            leader_commit: None,
            ..full.clone()
        };
        for request in [full, heartbeat] {
            let mut bytes = Vec::new();
            write(&request, &mut bytes);
            assert_eq!(bytes, append_to_wire(request).encode_to_vec());
        }
    }
}

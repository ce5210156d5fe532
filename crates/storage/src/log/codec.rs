//! Encodes the values in log records as `quorumcall.stored.v1` messages, each in a small frame.
//!
//! ```text
//! kind 1 | version 1 | length 4 | check 4 | message
//! ```
//!
//! `raft-log` concatenates values between a record's type and its CRC-32 without storing the
//! record's length. If a value's length is corrupt, the reader hits the end of the file and cannot
//! tell this from a torn write. Each header therefore has its own check (half of the XXH3-64 of the
//! other fields). A valid header is followed by `length` bytes unless the file is truncated, and a
//! corrupt header fails immediately.
//!
//! `kind` is read first, so that a corrupt record *type* is detected before anything is parsed with
//! the wrong layout. Kinds are never 0 or 1, which distinguishes them from the flags and version
//! numbers that `raft-log` writes in the same position. [`super::check`] relies on all of this.

use std::cmp::Ordering;
use std::io::{self, Read, Write};

use bytes::Bytes;
use codeq::{Decode, Encode};
use openraft_rt::AsyncRuntime;
use prost::Message;
use proto::stored::v1;
use raft_log::RaftLogRecord;

use super::group_commit::Request;
use crate::framed::format_versions;
use crate::raft::stored::{
    DecodeError, log_id_from_stored, log_id_to_stored, payload_from_bytes, payload_to_bytes,
    vote_from_stored, vote_to_stored,
};
use crate::raft::{LogId, Payload, Types, Vote};

pub(super) type Record<RT> = RaftLogRecord<Types<RT>>;

const HEADER_BYTES: usize = 10;
/// Maximum size of the message in one log record, in bytes. An entry has at most 10,000 commands,
/// and batches between peers are much smaller.
const MESSAGE_BYTES_MAX: usize = 64 << 20;

struct ValueFormat<T: 'static> {
    kind: u8,
    name: &'static str,
    /// The readable versions and their readers, oldest first. The last version is the one written.
    readers: &'static [(u8, Reader<T>)],
}

type Reader<T> = fn(Bytes) -> Result<T, DecodeError>;

const LOG_IDS: ValueFormat<LogId> =
    ValueFormat { kind: 0xa1, name: "log id", readers: &[(1, read_log_id_v1)] };
const VOTES: ValueFormat<Vote> =
    ValueFormat { kind: 0xa2, name: "vote", readers: &[(1, read_vote_v1)] };
const PAYLOADS: ValueFormat<Payload> =
    ValueFormat { kind: 0xa3, name: "log payload", readers: &[(1, payload_from_bytes)] };

fn read_log_id_v1(message: Bytes) -> Result<LogId, DecodeError> {
    let stored = v1::LogId::decode(message).map_err(|_| DecodeError { what: LOG_IDS.name })?;
    Ok(log_id_from_stored(stored))
}

fn read_vote_v1(message: Bytes) -> Result<Vote, DecodeError> {
    let stored = v1::Vote::decode(message).map_err(|_| DecodeError { what: VOTES.name })?;
    Ok(vote_from_stored(stored))
}

/// An error in decoding a value in a log record, other than premature end of file.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub(super) enum ValueDecodeError {
    #[error("expected a {what}")]
    Other { what: &'static str },
    #[error("corrupt {what} header")]
    Header { what: &'static str },
    /// The value has an unsupported version.
    #[error("{what} has format version {version}; this release supports {known}")]
    Version { what: &'static str, version: u8, newer: bool, known: String },
    #[error("a {0}")]
    Message(DecodeError),
}

impl From<ValueDecodeError> for io::Error {
    fn from(bad: ValueDecodeError) -> Self {
        Self::new(io::ErrorKind::InvalidData, bad)
    }
}

impl<T> ValueFormat<T> {
    fn write(&self, message: &[u8], mut to: impl Write) -> io::Result<usize> {
        let length = message.len();
        if length > MESSAGE_BYTES_MAX {
            let what = format!("{} is too long ({length} bytes)", self.name);
            return Err(io::Error::new(io::ErrorKind::InvalidInput, what));
        }
        let version = self.readers.last().map_or(0, |(version, _)| *version);
        let mut head = [0; HEADER_BYTES];
        head[0] = self.kind;
        head[1] = version;
        head[2..6].copy_from_slice(&(length as u32).to_be_bytes());
        let check = header_checksum(&head);
        head[6..].copy_from_slice(&check);
        to.write_all(&head)?;
        to.write_all(message)?;
        Ok(HEADER_BYTES + length)
    }

    /// Reads and decodes one framed value. Returns [`io::ErrorKind::UnexpectedEof`] if and only if
    /// the value is incomplete.
    fn read(&self, mut from: impl Read) -> io::Result<T> {
        let what = self.name;
        let mut head = [0; HEADER_BYTES];
        // Read the kind on its own: a value of another kind may be shorter than a header, which
        // must not look like truncation.
        from.read_exact(&mut head[..1])?;
        if head[0] != self.kind {
            return Err(ValueDecodeError::Other { what }.into());
        }
        from.read_exact(&mut head[1..])?;
        if head[6..] != header_checksum(&head) {
            return Err(ValueDecodeError::Header { what }.into());
        }
        let version = head[1];
        let length = u32::from_be_bytes([head[2], head[3], head[4], head[5]]) as usize;
        if length > MESSAGE_BYTES_MAX {
            return Err(ValueDecodeError::Header { what }.into());
        }
        let mut message = Vec::with_capacity(length);
        from.take(length as u64).read_to_end(&mut message)?;
        if message.len() < length {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        let reader = self.reader(version)?;
        reader(message.into()).map_err(|malformed| ValueDecodeError::Message(malformed).into())
    }

    fn reader(&self, version: u8) -> Result<Reader<T>, ValueDecodeError> {
        if let Some((_, reader)) = self.readers.iter().find(|(known, _)| *known == version) {
            return Ok(*reader);
        }
        Err(ValueDecodeError::Version {
            what: self.name,
            version,
            newer: self.readers.last().is_none_or(|(last, _)| version > *last),
            known: format_versions(self.readers.iter().map(|(version, _)| u32::from(*version))),
        })
    }
}

fn header_checksum(head: &[u8; HEADER_BYTES]) -> [u8; 4] {
    let hash = xxhash_rust::xxh3::xxh3_64(&head[..6]);
    (hash as u32).to_be_bytes()
}

// -- raft-log trait implementations ---------------------------------------------------------------

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct StoredLogId(pub LogId);

impl Encode for StoredLogId {
    fn encode<W: Write>(&self, to: W) -> io::Result<usize> {
        LOG_IDS.write(&log_id_to_stored(&self.0).encode_to_vec(), to)
    }
}

impl Decode for StoredLogId {
    fn decode<R: Read>(from: R) -> io::Result<Self> {
        LOG_IDS.read(from).map(Self)
    }
}

/// A vote, and the number of padding bytes with which it is written (see `rotation`). The padding is
/// an unknown protobuf field, which every release skips. Comparisons ignore it.
#[derive(Clone, Copy, Debug, Eq)]
pub struct StoredVote(pub Vote, pub usize);

/// The field number of a vote's padding: the highest that protobuf allows.
const PADDING_FIELD: u32 = (1 << 29) - 1;

impl PartialEq for StoredVote {
    fn eq(&self, other: &Self) -> bool {
        self.0 == other.0
    }
}

impl PartialOrd for StoredVote {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        self.0.partial_cmp(&other.0)
    }
}

impl Encode for StoredVote {
    fn encode<W: Write>(&self, to: W) -> io::Result<usize> {
        let Self(vote, padding) = self;
        let mut message = vote_to_stored(vote).encode_to_vec();
        if *padding > 0 {
            // Not zeros, which `check` takes for unwritten blocks.
            prost::encoding::bytes::encode(PADDING_FIELD, &vec![0xFF_u8; *padding], &mut message);
        }
        VOTES.write(&message, to)
    }
}

impl Decode for StoredVote {
    fn decode<R: Read>(from: R) -> io::Result<Self> {
        VOTES.read(from).map(|vote| Self(vote, 0))
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct StoredPayload(pub Payload);

impl Encode for StoredPayload {
    fn encode<W: Write>(&self, to: W) -> io::Result<usize> {
        PAYLOADS.write(&payload_to_bytes(&self.0), to)
    }
}

impl Decode for StoredPayload {
    fn decode<R: Read>(from: R) -> io::Result<Self> {
        PAYLOADS.read(from).map(Self)
    }
}

impl<RT: AsyncRuntime> raft_log::Types for Types<RT> {
    type LogId = StoredLogId;
    type LogPayload = StoredPayload;
    type Vote = StoredVote;
    type Callback = Request<RT>;
    type UserData = ();

    fn log_index(log_id: &StoredLogId) -> u64 {
        log_id.0.index
    }

    fn payload_size(payload: &StoredPayload) -> u64 {
        file_bytes(&payload.0)
    }
}

/// Returns a lower bound on an entry's size on disk, so that the entries in a file never count for
/// more than the file's size.
pub(super) fn file_bytes(payload: &Payload) -> u64 {
    /// Bytes that a log record occupies on disk besides its payload: the record type, the log id
    /// and payload headers, and the checksum.
    const RECORD_OVERHEAD_BYTES: u64 = 4 + 2 * HEADER_BYTES as u64 + 8;
    RECORD_OVERHEAD_BYTES
        + match payload {
            Payload::Blank => 0,
            Payload::Normal(entry) => entry.0.len() as u64,
            Payload::Membership(_) => payload_to_bytes(payload).len() as u64,
        }
}

/// Returns the approximate memory usage of a payload.
pub(super) fn payload_bytes(payload: &Payload) -> u64 {
    /// Approximate memory overhead of a cached payload, in bytes: the tree node and the byte
    /// containers.
    const OVERHEAD: u64 = 128;
    /// Approximate memory usage of one member in a cached membership entry (its address, site and
    /// incarnation), in bytes.
    const MEMBER_BYTES: u64 = 128;
    OVERHEAD
        + match payload {
            Payload::Blank => 0,
            Payload::Normal(entry) => entry.0.len() as u64,
            Payload::Membership(membership) => membership.nodes().count() as u64 * MEMBER_BYTES,
        }
}

#[cfg(test)]
mod tests {
    use std::collections::{BTreeMap, BTreeSet};

    use openraft_rt_tokio::TokioRuntime;

    use super::*;
    use crate::raft::{EntryBytes, LeaderId, Member, Membership};

    fn encoded_payload(payload: &'static [u8]) -> Vec<u8> {
        let mut bytes = Vec::new();
        let payload = StoredPayload(Payload::Normal(EntryBytes(Bytes::from_static(payload))));
        payload.encode(&mut bytes).unwrap();
        bytes
    }

    #[test]
    fn values_round_trip_without_overreading() {
        let id = StoredLogId(LogId::new(LeaderId { term: 9, node_id: 3 }, 1 << 40));
        let vote =
            StoredVote(Vote { leader_id: LeaderId { term: 9, node_id: 3 }, committed: true }, 0);
        let mut bytes = Vec::new();
        let mut length = id.encode(&mut bytes).unwrap();
        length += vote.encode(&mut bytes).unwrap();
        assert_eq!(length, bytes.len());
        bytes.push(77);

        let mut rest = &bytes[..];
        assert_eq!(StoredLogId::decode(&mut rest).unwrap(), id);
        assert_eq!(StoredVote::decode(&mut rest).unwrap(), vote);
        assert_eq!(rest, [77]);
    }

    #[test]
    fn payload_size_never_exceeds_record_size() {
        let members = |count: u64| {
            let member = Member { address: "a:1".into(), site: "b".into(), incarnation: 7 };
            let members = (1..=count).map(|node| (node, member.clone()));
            let members: BTreeMap<_, _> = members.collect();
            let voters = vec![BTreeSet::from([1])];
            Payload::Membership(Membership::new(voters, members).unwrap())
        };
        let normal = |bytes| Payload::Normal(EntryBytes(vec![1; bytes].into()));
        for payload in [Payload::Blank, normal(0), normal(1_000), members(1), members(256)] {
            let counted = file_bytes(&payload);
            let id = StoredLogId(LogId::new(LeaderId { term: 0, node_id: 0 }, 0));
            let action = raft_log::RaftLogAction::Append(id, StoredPayload(payload));
            let mut bytes = Vec::new();
            Record::<TokioRuntime>::Action(action).encode(&mut bytes).unwrap();
            assert!(counted <= bytes.len() as u64, "{counted} of {}", bytes.len());
            assert!(counted + 40 > bytes.len() as u64, "{counted} of {}", bytes.len());
        }
    }

    /// Checks that the encoding of values in log records is unchanged, because existing disks
    /// depend on it.
    #[test]
    fn value_encoding_is_stable() {
        let hex = |bytes: &[u8]| bytes.iter().map(|b| format!("{b:02x}")).collect::<String>();
        let mut id = Vec::new();
        StoredLogId(LogId::new(LeaderId { term: 2, node_id: 3 }, 4)).encode(&mut id).unwrap();
        assert_eq!(hex(&id), "a10100000006c70b27e9080210031804");
        assert_eq!(hex(&encoded_payload(b"hi")), "a3010000000445a8a30212026869");
    }

    #[test]
    fn corrupt_header_is_never_reported_as_truncation() {
        let valid = encoded_payload(b"payload");
        for at in 0..HEADER_BYTES {
            for value in 0..=u8::MAX {
                let mut bytes = valid.clone();
                if std::mem::replace(&mut bytes[at], value) == value {
                    continue;
                }
                let error = StoredPayload::decode(&bytes[..]).unwrap_err();
                assert_eq!(error.kind(), io::ErrorKind::InvalidData, "byte {at} = {value}");
            }
        }
    }

    #[test]
    fn truncated_value_is_unexpected_eof() {
        let valid = encoded_payload(b"payload");
        for length in 0..valid.len() {
            let error = StoredPayload::decode(&valid[..length]).unwrap_err();
            assert_eq!(error.kind(), io::ErrorKind::UnexpectedEof, "{length} bytes");
        }
    }

    // -- Version compatibility --------------------------------------------------------------------

    /// A hypothetical next payload version that stores each entry reversed.
    const NEXT: ValueFormat<Payload> =
        ValueFormat { readers: &[(1, payload_from_bytes), (2, reversed)], ..PAYLOADS };

    fn reversed(message: Bytes) -> Result<Payload, DecodeError> {
        let bytes: Vec<u8> = message.iter().rev().copied().collect();
        Ok(Payload::Normal(EntryBytes(bytes.into())))
    }

    #[test]
    fn previous_value_version_is_readable() {
        let hello = Payload::Normal(EntryBytes(Bytes::from_static(b"hello")));
        assert_eq!(NEXT.read(&encoded_payload(b"hello")[..]).unwrap(), hello);

        let mut next = Vec::new();
        NEXT.write(b"olleh", &mut next).unwrap();
        assert_eq!(NEXT.read(&next[..]).unwrap(), hello);

        let error = PAYLOADS.read(&next[..]).unwrap_err();
        assert_eq!(
            error.to_string(),
            "log payload has format version 2; this release supports version 1"
        );
    }
}

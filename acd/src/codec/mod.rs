//! The format of log entries on disk and between nodes: versioned messages of
//! `quorumcall.stored.v1`.
//!
//! An entry is a timestamp and a list of submissions. Each submission is encoded once by the node
//! that received it and decoded once by each replica that applies it. Batching, replication and
//! storage handle opaque bytes.
//!
//! Decoding builds every id, level and string through its constructor, so decoded values satisfy
//! the usual invariants. Invalid input is rejected with the name of the field. Rejection messages
//! must be identical on every replica, so they never include text from a library.

mod asset;
mod audit_chain;
pub(crate) mod command;
mod config;
mod event;
pub(crate) mod fast_decode;
mod fast_encode;
mod history;
mod message;
mod message_record;
mod record;
mod reply;
pub(crate) mod stored;
mod version;
mod views;

#[cfg(test)]
mod event_tests;
#[cfg(test)]
mod fast_decode_tests;
#[cfg(test)]
mod fast_encode_tests;
#[cfg(test)]
mod record_tests;
#[cfg(test)]
pub(crate) mod samples;
#[cfg(test)]
mod tests;

use alloc::vec::Vec;

use bytes::Bytes;
use prost::Message;
use proto::older;
use proto::stored::v1;

use self::stored::{Stored, malformed};
use crate::command::Submission;
use crate::config::limit;
use crate::limits;
use crate::rejection::Rejection;
use crate::time::LogTime;

pub use self::command::{command_from_stored, command_to_stored};
pub use self::event::{encode_events, event_from_stored, event_to_stored};
pub use self::record::{
    append_record, audit_link_from_stored, audit_record_from_stored, decode_record, encode_record,
};
pub use self::reply::{reply_from_stored, reply_to_stored};
use self::version::VersionReaders;
pub use self::views::*;

/// The version of the storage format in which this binary writes log entries and records.
///
/// A binary reads its own version and the previous one, through the reader tables in this module.
/// Version 1 is the first. Version 2 will add a reader and keep that of version 1; version 3 will
/// drop that of version 1.
pub const FORMAT_VERSION: u32 = 1;

/// Decoders for log entries, one per supported format version.
const ENTRY_READERS: VersionReaders<StoredEntry> =
    VersionReaders { what: "entry", readers: &[(1, decode_entry_1)] };

/// A log entry whose submissions are still encoded.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoredEntry {
    /// The log entry's timestamp.
    pub stamp: LogTime,
    /// The encoded submissions in the order in which they are applied, each decodable by
    /// [`decode_submission`]. They are slices of the log entry's buffer, not copies.
    pub submissions: Vec<Bytes>,
}

/// Encodes a submission (a command with its sender) as protobuf, for inclusion in a log entry.
pub fn encode_submission(submission: &Submission) -> Vec<u8> {
    v1::Submission::encode_to_vec(&submission.to_stored())
}

/// Decodes and validates a submission (a command with its sender).
///
/// A configuration object in the command is only parsed; the caller must validate it with the
/// object's `normalise` method.
///
/// # Errors
///
/// Returns [`Rejection::Malformed`] if the bytes are not a submission of this version or lack a
/// field, and [`Rejection::LimitReached`] if a list is too long. Also propagates the validation
/// errors of ids, strings and numbers.
pub fn decode_submission(bytes: &[u8]) -> Result<Submission, Rejection> {
    match fast_decode::submission(bytes, None, |_| None) {
        Some(quick) => Ok(quick.into()),
        None => decode_submission_general(bytes),
    }
}

/// Decodes a submission with the general decoder, which, unlike the fast one, handles all commands
/// and fields in any order.
pub(crate) fn decode_submission_general(bytes: &[u8]) -> Result<Submission, Rejection> {
    let stored = v1::Submission::decode(Bytes::copy_from_slice(bytes));
    submission_from_stored(stored.map_err(|_| not_a_submission())?)
}

/// Decodes a submission from the log, ignoring fields introduced after feature level `level`. This
/// makes old and new binaries decode it identically during an upgrade.
pub(crate) fn decode_submission_at_level(
    level: u32,
    bytes: &[u8],
) -> Result<Submission, Rejection> {
    if level >= limits::CLUSTER_VERSION_MAX {
        return decode_submission_general(bytes);
    }
    decode_submission_general(&older::without_later(bytes, level).map_err(|_| not_a_submission())?)
}

fn not_a_submission() -> Rejection {
    malformed("not a Submission message".into())
}

/// Validates and converts the stored form of a submission.
///
/// # Errors
///
/// Fails like [`decode_submission`].
pub fn submission_from_stored(stored: v1::Submission) -> Result<Submission, Rejection> {
    Submission::from_stored(stored, "Submission")
}

/// Encodes a log entry from already encoded submissions.
///
/// The entry cannot be decoded if it has more than [`limits::COMMANDS_PER_ENTRY_MAX`] submissions
/// or `stamp` exceeds `limits::STAMP_MAX`.
pub fn encode_entry(
    stamp: LogTime,
    submissions: impl IntoIterator<Item = impl Into<Bytes>>,
) -> Vec<u8> {
    let submissions: Vec<Bytes> = submissions.into_iter().map(Into::into).collect();
    debug_assert!(stamp.0 <= limits::STAMP_MAX);
    debug_assert!(submissions.len() <= limits::COMMANDS_PER_ENTRY_MAX);
    let entry = v1::Entry { format_version: FORMAT_VERSION, stamp_ms: stamp.0, submissions };
    entry.encode_to_vec()
}

/// Decodes a log entry without copying or decoding its submissions.
///
/// # Errors
///
/// Returns [`Rejection::Malformed`] if the bytes are not a log entry of a supported version,
/// [`Rejection::OutOfRange`] for an invalid timestamp, and [`Rejection::LimitReached`] for too many
/// submissions.
pub fn decode_entry(bytes: Bytes) -> Result<StoredEntry, Rejection> {
    // Read the version first, since the rest of another version's entry may be misparsed.
    let version = match &bytes[..] {
        // Fast path: a one-byte version in the first field avoids scanning hundreds of submissions.
        [0x08, version, ..] if *version < 0x80 => u32::from(*version),
        _ => v1::EntryVersion::decode(&*bytes).map_err(|_| invalid_entry())?.format_version,
    };
    ENTRY_READERS.read(version, bytes)
}

fn invalid_entry() -> Rejection {
    malformed("not an Entry message".into())
}

fn decode_entry_1(bytes: Bytes) -> Result<StoredEntry, Rejection> {
    let entry = v1::Entry::decode(bytes).map_err(|_| invalid_entry())?;
    limit("commands in an entry", entry.submissions.len(), limits::COMMANDS_PER_ENTRY_MAX)?;
    let stamp = LogTime::from_stored(entry.stamp_ms, "Entry.stamp_ms")?;
    Ok(StoredEntry { stamp, submissions: entry.submissions })
}

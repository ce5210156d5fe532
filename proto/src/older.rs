//! Emulates how earlier releases decode the log.
//!
//! During an upgrade, nodes of two releases apply the same log. An older binary skips unknown
//! fields, and of two commands in one message it uses the last that it knows. To stay consistent,
//! every node skips a field until the cluster reaches the feature level that introduced it.

use prost::DecodeError;
use prost::encoding::{
    DecodeContext, MAX_TAG, WireType, decode_key, decode_varint, encode_key, encode_varint,
    skip_field,
};

// Copies of the constants in `acd::level`, which this crate cannot import: `acd` depends on it.
const AUDIT_CHAIN: u32 = 4;
const BUSY_PHONES: u32 = 4;
const ISLANDS: u32 = 4;
const MONITORING_OUTCOME: u32 = 4;
const NODE_ADDRESS: u32 = 4;
const OBJECT_PUT: u32 = 4;
const ACCESS_AUDIT: u32 = 5;
const CANONICAL_CUSTOMERS: u32 = 5;
const CERTIFICATE_RENEWAL: u32 = 5;
const EVENT_AGE: u32 = 5;
const NODE_REPLACEMENT: u32 = 5;

/// The protobuf fields added to log messages since the first release. Each is given as its path of
/// field numbers within a `Submission`, and the feature level that introduced it.
#[doc(alias = "ADDED_FIELDS")]
pub const LATER: &[(&[u32], u32)] = &[
    (&[4, 14], ISLANDS),             // ClusterCommand.isolated
    (&[4, 15], ISLANDS),             // ClusterCommand.end_island
    (&[4, 16], ISLANDS),             // ClusterCommand.adopt
    (&[5, 17], MONITORING_OUTCOME),  // ContactCommand.listener_called
    (&[5, 18], BUSY_PHONES),         // ContactCommand.on_the_line
    (&[8, 20], NODE_ADDRESS),        // SiteCommand.move_node
    (&[8, 30], NODE_REPLACEMENT),    // SiteCommand.issue_replacement_token
    (&[9, 31], OBJECT_PUT),          // ConfigCommand.put
    (&[11, 8], CERTIFICATE_RENEWAL), // IdentityCommand.renew
    (&[12, 4], ISLANDS),             // DrillCommand.isolate
    (&[13, 10], AUDIT_CHAIN),        // DutyCommand.read
    (&[13, 11], ACCESS_AUDIT),       // DutyCommand.access
    (&[14], AUDIT_CHAIN),            // Submission.way
    (&[15], EVENT_AGE),              // Submission.age_ms
    (&[16], CANONICAL_CUSTOMERS),    // Submission.numbers
];

/// Rewrites an encoded submission so that fields introduced after feature level `level` are
/// ignored.
///
/// Those fields are given an unused field number. The decoder then skips them, and rejects what it
/// cannot skip, exactly as an older binary would.
///
/// # Errors
///
/// Fails if `submission` is not a valid protobuf message.
#[doc(alias = "strip_newer_fields")]
pub fn without_later(submission: &[u8], level: u32) -> Result<Vec<u8>, DecodeError> {
    let later = LATER.iter().filter(|(_, since)| *since > level);
    let later: Vec<&[u32]> = later.map(|(field, _)| *field).collect();
    strip_fields(submission, &later)
}

fn strip_fields(mut message: &[u8], fields: &[&[u32]]) -> Result<Vec<u8>, DecodeError> {
    let mut read = Vec::with_capacity(message.len() + 8);
    while !message.is_empty() {
        let field = message;
        let (number, wire) = decode_key(&mut message)?;
        let mut value = message;
        skip_field(wire, number, &mut message, DecodeContext::default())?;
        let field = &field[..field.len() - message.len()];
        value = &value[..value.len() - message.len()];
        let nested = fields.iter().filter_map(|path| path.strip_prefix(&[number]));
        let nested: Vec<&[u32]> = nested.collect();
        match nested.first() {
            Some([]) => {
                encode_key(MAX_TAG, wire, &mut read);
                if wire == WireType::StartGroup {
                    read.extend_from_slice(group_body(value)?);
                    encode_key(MAX_TAG, WireType::EndGroup, &mut read);
                } else {
                    read.extend_from_slice(value);
                }
            }
            Some(_) if wire == WireType::LengthDelimited => {
                decode_varint(&mut value)?;
                let value = strip_fields(value, &nested)?;
                encode_key(number, wire, &mut read);
                encode_varint(value.len() as u64, &mut read);
                read.extend_from_slice(&value);
            }
            _ => read.extend_from_slice(field),
        }
    }
    Ok(read)
}

/// Returns the encoded fields of a protobuf group, without its end tag.
fn group_body(group: &[u8]) -> Result<&[u8], DecodeError> {
    let mut rest = group;
    loop {
        let fields = group.len() - rest.len();
        let (number, wire) = decode_key(&mut rest)?;
        if wire == WireType::EndGroup {
            return Ok(&group[..fields]);
        }
        skip_field(wire, number, &mut rest, DecodeContext::default())?;
    }
}

//! Errors for a node whose records are incomplete or unreadable, in which case another node may
//! have the data.

use std::ops::RangeInclusive;

use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::error_text::ErrorText;
use storage::StorageError;
use tonic::metadata::{MetadataMap, MetadataValue};
use tonic::{Response, Status};

use crate::errors;
use crate::node::Node;
use crate::submit::{Answer, answer_to_wire};

/// Error message of a node that lacks some records, which makes clients fail over to a node that
/// may have them.
pub(crate) fn still_replicating() -> ErrorText {
    error_text!("records-still-replicating")
}

/// The retry delay, in seconds, that a node with missing records suggests to clients.
const RETRY_DELAY_S: &str = "10";

/// Returns `message`, a plain not-found message, with a note that records are missing on every
/// node. Returns `None` if another node may have the records that this node lacks.
pub(crate) fn not_found_message<RT: AsyncRuntime>(
    node: &Node<RT>,
    what: &ErrorText,
) -> Option<ErrorText> {
    (!peer_may_have_more(node)).then(|| error_text!("records-incomplete-everywhere"; what))
}

/// Returns whether another node may have records that `node` lacks.
pub(crate) fn peer_may_have_more<RT: AsyncRuntime>(node: &Node<RT>) -> bool {
    let (own, peer_gaps) =
        (node.records().unavailable(), node.peer_probes().missing_record_ranges());
    let others = node.directory().other_members();
    // Assume that a node that has not responded yet has all records.
    let others =
        others.iter().map(|(other, _)| peer_gaps.get(other).map(Vec::as_slice).unwrap_or_default());
    may_be_on_peer(&own, others)
}

/// Returns whether `node` cannot read records that may still exist, in a corrupt file or on a peer.
pub(crate) fn has_recoverable_gap<RT: AsyncRuntime>(node: &Node<RT>) -> bool {
    let unavailable = node.records().unavailable();
    !unavailable.is_empty() && (unavailable != node.records().missing() || peer_may_have_more(node))
}

/// Builds the error for a lookup that found nothing.
///
/// `error` is used if the records are complete, and `incomplete` indicates that some may be
/// missing.
pub(crate) fn not_found<RT: AsyncRuntime>(
    node: &Node<RT>,
    error: ErrorText,
    incomplete: bool,
) -> Status {
    if !incomplete {
        return errors::not_found(error);
    }
    if let Some(message) = not_found_message(node, &error) {
        return errors::not_found(message);
    }
    retry_later_error(still_replicating())
}

/// Builds the error for unreadable records.
pub(crate) fn unreadable_error(error: &StorageError) -> Status {
    match error {
        StorageError::Unindexed { .. } => {
            retry_later_error(error_text!("records-period-unindexed"))
        }
        error => retry_later_error(error_text!("records-unreadable-on-node", error)),
    }
}

/// Builds the response to a command that was not started because the records are unreadable.
/// `prefix` starts the message.
pub(crate) fn unreadable_response(prefix: &str, error: &StorageError) -> Response<api::Answer> {
    let status = unreadable_error(error);
    let why = format!("{prefix}{}", status.message());
    let mut answer = Response::new(answer_to_wire(Answer::unavailable(&why, None)));
    *answer.metadata_mut() = status.metadata().clone();
    answer
}

/// Builds an `Unavailable` error with a retry delay.
pub(crate) fn retry_later_error(why: ErrorText) -> Status {
    let mut status = errors::unavailable(why);
    add_retry_delay(status.metadata_mut());
    status
}

/// Builds the response to a command that this node cannot execute yet and has not started.
pub(crate) fn retry_later_response(why: &str) -> Response<api::Answer> {
    // Omit the leader hint, since the leader may lack the same records.
    let mut answer = Response::new(answer_to_wire(Answer::unavailable(why, None)));
    add_retry_delay(answer.metadata_mut());
    answer
}

/// Adds a retry delay to response metadata. Clients give up early if every node sends one.
fn add_retry_delay(metadata: &mut MetadataMap) {
    metadata.insert(proto::RETRY_AFTER, MetadataValue::from_static(RETRY_DELAY_S));
}

/// Returns whether another node may have records that this node lacks, given each node's missing
/// log ranges.
pub(crate) fn may_be_on_peer<'a>(
    own_gaps: &[RangeInclusive<u64>],
    mut peer_gaps: impl Iterator<Item = &'a [RangeInclusive<u64>]>,
) -> bool {
    let has_some = |gaps: &[RangeInclusive<u64>]| {
        let is_missing = |range: &RangeInclusive<u64>| {
            gaps.iter().any(|gap| gap.start() <= range.start() && range.end() <= gap.end())
        };
        !own_gaps.iter().all(is_missing)
    };
    // If nothing is missing now, the records arrived after the search and are not in its result.
    own_gaps.is_empty() || peer_gaps.any(has_some)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn redirects_only_if_another_node_may_have_missing_records() {
        let is_asked = |own: &[RangeInclusive<u64>], others: &[&[RangeInclusive<u64>]]| {
            may_be_on_peer(own, others.iter().copied())
        };
        let own = [1..=9, 20..=29];
        assert!(is_asked(&own, &[&[0..=40], &[]]), "one peer has all records");
        assert!(is_asked(&own, &[&[0..=25]]), "the peer has the end of the range");
        assert!(!is_asked(&own, &[&own, &[0..=40]]), "both nodes lack the same range");
        assert!(!is_asked(&own, &[]), "there is no peer");
        assert!(is_asked(&[], &[]), "all records have arrived in the meantime");
    }
}

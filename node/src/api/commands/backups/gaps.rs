//! Decides whether a node with missing records may send a backup.
//!
//! The admin names the lost ranges in each request. This needs no replicated state, so it works
//! before an upgrade is finalised, and a further loss stops the backups again.

use std::ops::RangeInclusive;

use acd::limits::LABEL_BYTES_MAX;
use i18n::error_text;
use proto::record_gaps::RecordGaps;
use tonic::Status;

use crate::api::common::missing_records::{may_be_on_peer, retry_later_error, still_replicating};

/// Fails unless every gap of this node is `accepted`, and is also a gap of all its peers.
pub(super) fn check<'a>(
    gaps: &RecordGaps,
    peer_gaps: impl Iterator<Item = &'a [RangeInclusive<u64>]>,
    accepted: &RecordGaps,
) -> Result<(), Status> {
    if !gaps.is_empty() && may_be_on_peer(&gaps.ranges, peer_gaps) {
        return Err(retry_later_error(still_replicating()));
    }
    if !gaps.is_within(accepted) {
        return Err(retry_later_error(error_text!("records-lost-on-all-nodes", ranges = gaps)));
    }
    Ok(())
}

/// Returns the reason for a backup's audit entry, which starts with the gaps if there are any.
pub(super) fn audit_reason(gaps: &RecordGaps, reason: Option<String>) -> Option<String> {
    if gaps.is_empty() {
        return reason;
    }
    let reason = reason.map_or_else(String::new, |reason| format!(": {reason}"));
    let mut text = format!("--without-records {gaps}{reason}");
    if text.len() > LABEL_BYTES_MAX {
        while text.len() > LABEL_BYTES_MAX - '…'.len_utf8() {
            text.pop();
        }
        text.push('…');
    }
    Some(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn gaps(text: &str) -> RecordGaps {
        RecordGaps::parse(text).unwrap_or_default()
    }

    #[test]
    fn only_accepted_gaps_of_all_nodes_permit_a_backup() {
        let error = |own: &str, peer: &str, accepted: &str| {
            let peer = gaps(peer);
            let result = check(&gaps(own), [&peer.ranges[..]].into_iter(), &gaps(accepted));
            result.err().map(|status| status.message().to_owned())
        };
        assert_eq!(error("", "0-9", ""), None);
        assert_eq!(error("0-9", "0-20", "0-9"), None);
        assert_eq!(error("0-9", "0-5", "0-9").unwrap(), still_replicating().message);
        for accepted in ["", "0-9"] {
            let message = error("0-9,20-29", "0-40", accepted).unwrap();
            assert!(message.contains("--without-records 0-9,20-29`"), "{message}");
        }
    }

    #[test]
    fn audit_entry_names_the_gaps() {
        assert_eq!(audit_reason(&gaps(""), None), None);
        let reason = audit_reason(&gaps("0-9"), Some("ї".repeat(100))).unwrap();
        assert!(reason.starts_with("--without-records 0-9: ї"), "{reason}");
        acd::text::Label::new(&reason).unwrap();
    }
}

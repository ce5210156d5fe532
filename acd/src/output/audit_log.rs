//! The hash chain of the audit log.
//!
//! From feature level 4, each audit entry has a sequence number and a hash that covers the entry
//! and its predecessor. The state holds the last link, which all nodes compare, so deleting or
//! modifying an entry on disk breaks the chain.
//!
//! The hash covers the principal, command, authentication origin, reason, time and rejection code.
//! It excludes the rejection message and the undo command, which may change between releases.
//!
//! Audit entries are records and are subject to the retention settings. Each reduction of their
//! retention is stored in the state, so it outlives the entries that it deleted.

use alloc::vec::Vec;
use core::cmp::Ordering;

use crate::collections::digest::Digest;
use crate::ids::PrincipalId;
use crate::level;
use crate::time::{LogTime, Millis};

released_names!(audit_log);

/// The first feature level at which audit entries form a hash chain and record how and from where
/// their principal authenticated.
pub const SINCE: u32 = level::AUDIT_CHAIN;

/// The replicated state of the audit log.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AuditTrail {
    /// The last link of the audit log's hash chain, or `None` if there has been no audit entry
    /// since the cluster reached feature level 4.
    pub last: Option<AuditLink>,
    /// The last [`SHORTENED_TRAILS_MAX`](crate::limits::SHORTENED_TRAILS_MAX) reductions of the
    /// audit log's retention period, oldest first.
    pub shortened: Vec<ShortenedTrail>,
}

impl AuditTrail {
    /// Returns the audit log's contribution to the [state hash](crate::Centre::state_hash). This is
    /// 0 while its hash chain is empty, so that the state hashes of older clusters are unchanged.
    pub fn hash(&self) -> u128 {
        let Self { last: Some(AuditLink { number, hash }), shortened } = self else { return 0 };
        let mut out = Digest::default();
        out.start(27);
        out.u64(*number).u128(*hash).list(shortened.iter(), |out, shortened| {
            let ShortenedTrail { at, principal, kept: retention, before } = shortened;
            out.u64(at.0).str(principal.as_str()).u64(retention.0).option(
                *before,
                |out, before| {
                    out.u64(before.0);
                },
            );
        });
        out.finish()
    }
}

/// A reduction of the audit log's retention period.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(alias = "AuditRetentionCut")]
pub struct ShortenedTrail {
    /// The time at which the audit log's retention period was reduced.
    pub at: LogTime,
    /// The principal who reduced the audit log's retention period.
    pub principal: PrincipalId,
    /// The audit log's retention period after the reduction.
    pub kept: Millis,
    /// The audit log's retention period before the reduction, or `None` if it was unlimited.
    pub before: Option<Millis>,
}

/// An entry's link in the audit log's hash chain.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AuditLink {
    /// The audit entry's sequence number, starting at 1.
    pub number: u64,
    /// The hash of this audit entry and all its predecessors.
    pub hash: u128,
}

/// An integrity violation in the audit log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AuditViolation {
    /// The audit entries in this inclusive range of sequence numbers are missing.
    Missing(u64, u64),
    /// The audit entry with this sequence number, or an earlier one, was modified.
    Changed(u64),
    /// An audit entry reuses this sequence number, because the cluster lost its last entries when
    /// it was restored from a backup or recovered from one node.
    Again(u64),
}

/// Verifies the audit log's hash chain entry by entry, oldest first.
#[derive(Clone, Copy, Debug, Default)]
pub struct AuditVerifier {
    pub(crate) last: Option<AuditLink>,
}

impl AuditVerifier {
    /// Creates a verifier that resumes after the audit entry whose hash-chain link is `last`.
    pub fn after(last: Option<AuditLink>) -> Self {
        Self { last }
    }

    /// Verifies that the audit entries read so far reach `last`, the hash-chain link held in the
    /// replicated state. `last` must have been obtained before the final entries were read.
    #[doc(alias = "verify_end")]
    pub fn end(&self, last: AuditLink) -> Option<AuditViolation> {
        let previous = self.last?;
        match previous.number.cmp(&last.number) {
            Ordering::Less => Some(AuditViolation::Missing(previous.number + 1, last.number)),
            Ordering::Equal => (previous != last).then_some(AuditViolation::Changed(last.number)),
            Ordering::Greater => None,
        }
    }

    /// Returns the hash-chain link of the last audit entry processed.
    pub fn last(&self) -> Option<AuditLink> {
        self.last
    }
}

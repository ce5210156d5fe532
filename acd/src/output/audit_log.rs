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

use crate::codec::encode_submission;
use crate::collections::digest::Digest;
use crate::command::Submission;
use crate::ids::PrincipalId;
use crate::level;
use crate::limits::SHORTENED_TRAILS_MAX;
use crate::record::AuditRecord;
use crate::time::{LogTime, Millis};

pub use crate::compat::aliases::audit_log::*;

/// The first feature level at which audit entries form a hash chain and record how and from where
/// their principal authenticated.
pub const SINCE: u32 = level::AUDIT_CHAIN;

/// The replicated state of the audit log.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AuditTrail {
    /// The last link of the audit log's hash chain, or `None` if there has been no audit entry
    /// since the cluster reached feature level 4.
    pub last: Option<AuditLink>,
    /// The last [`SHORTENED_TRAILS_MAX`] reductions of the audit log's retention period, oldest
    /// first.
    pub shortened: Vec<ShortenedTrail>,
}

impl AuditTrail {
    /// Appends an audit entry to the hash chain. `retention_before` and `retention_after` are the
    /// retention periods before and after the entry; `None` means unlimited.
    pub(crate) fn append(
        &mut self,
        entry: &mut AuditRecord,
        retention_before: Option<Millis>,
        retention_after: Option<Millis>,
    ) {
        entry.link = Some(AuditLink::after(self.last, entry));
        self.last = entry.link;
        if let Some(retention) = retention_after
            && retention_before.is_none_or(|retention_before| retention < retention_before)
        {
            if self.shortened.len() >= SHORTENED_TRAILS_MAX {
                self.shortened.remove(0);
            }
            let principal = entry.principal.clone();
            self.shortened.push(ShortenedTrail {
                at: entry.at,
                principal,
                kept: retention,
                before: retention_before,
            });
        }
    }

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

impl AuditLink {
    /// Computes the hash-chain link for `entry`. `previous` is the preceding link, or `None` for
    /// the first entry.
    pub fn after(previous: Option<Self>, entry: &AuditRecord) -> Self {
        let number = previous.map_or(1, |previous| previous.number + 1);
        let previous = previous.map_or(0, |previous| previous.hash);
        Self { number, hash: proto::keyed_hash(previous, &Self::covered_bytes(number, entry)) }
    }

    /// Returns the bytes covered by the hash of entry `number`: the number and the time (8 bytes
    /// each, big-endian), the rejection code, a zero byte, and the encoded submission.
    pub fn covered_bytes(number: u64, entry: &AuditRecord) -> Vec<u8> {
        let submission = Submission {
            request: entry.request,
            reason: entry.reason.clone(),
            way: entry.way.clone(),
            ..Submission::new(entry.principal.clone(), entry.command.clone())
        };
        let refused = entry.refused.as_ref().map_or("", |why| why.code());
        let mut bytes = Vec::from(number.to_be_bytes());
        bytes.extend(entry.at.0.to_be_bytes());
        bytes.extend_from_slice(refused.as_bytes());
        // Terminator: no code contains a zero byte.
        bytes.push(0);
        bytes.extend(encode_submission(&submission));
        bytes
    }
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
    last: Option<AuditLink>,
}

impl AuditVerifier {
    /// Creates a verifier that resumes after the audit entry whose hash-chain link is `last`.
    pub fn after(last: Option<AuditLink>) -> Self {
        Self { last }
    }

    /// Verifies the next audit entry against its predecessor in the hash chain, and returns the
    /// violation found. Returns `None` if the entry is valid or predates the chain.
    #[doc(alias = "verify_next")]
    pub fn take(&mut self, entry: &AuditRecord) -> Option<AuditViolation> {
        let link = entry.link?;
        let before = self.last.replace(link);
        match before {
            Some(before) if link.number > before.number + 1 => {
                Some(AuditViolation::Missing(before.number + 1, link.number - 1))
            }
            Some(before) if link.number <= before.number => {
                Some(AuditViolation::Again(link.number))
            }
            // The first entry read cannot be verified unless it starts the chain.
            None if link.number > 1 => None,
            before => (AuditLink::after(before, entry) != link)
                .then_some(AuditViolation::Changed(link.number)),
        }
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

//! Computes and verifies the links of the [audit log's hash chain](crate::audit_log), which cover
//! each submission in its stored form.

use alloc::vec::Vec;

use super::encode_submission;
use crate::audit_log::{AuditLink, AuditTrail, AuditVerifier, AuditViolation, ShortenedTrail};
use crate::command::Submission;
use crate::limits::SHORTENED_TRAILS_MAX;
use crate::record::AuditRecord;
use crate::time::Millis;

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

impl AuditVerifier {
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
}

//! The chain of the audit trail.
//!
//! Since version 4 of the rules each act has a number, and a hash of itself and of the act before. The state has the last link,
//! which all nodes compare. So whoever takes an act off a disk, or changes one there, leaves a chain with a gap.
//!
//! The hash covers who asked for what, how they had come in, why, when, and whether it was refused. The words of a refusal and
//! the command that takes an act back are not in it: the next release may choose others.
//!
//! The acts are records, which are kept for as long as the settings say. Who has them kept for less long is in the state, and so
//! outlives what they had deleted.

use alloc::vec::Vec;
use core::cmp::Ordering;

use crate::codec::encode_submission;
use crate::command::Submission;
use crate::digest::Digest;
use crate::ids::PrincipalId;
use crate::limits::SHORTENED_TRAILS_MAX;
use crate::record::AuditRecord;
use crate::time::{LogTime, Millis};

/// The first version of the rules by which acts say from where they came, and are a chain.
pub const SINCE: u32 = 4;

/// What the state has of the audit trail.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AuditTrail {
    /// The last act; none: there was none since version 4 of the rules.
    pub last: Option<AuditLink>,
    /// Who has shortened it, the latest last: at most [`SHORTENED_TRAILS_MAX`] times.
    pub shortened: Vec<ShortenedTrail>,
}

impl AuditTrail {
    /// Adds an act. `before` and `now`: for how long acts were kept before it, and are kept since; none: for good.
    pub(crate) fn add(
        &mut self,
        act: &mut AuditRecord,
        before: Option<Millis>,
        now: Option<Millis>,
    ) {
        act.link = Some(AuditLink::after(self.last, act));
        self.last = act.link;
        if let Some(kept) = now
            && before.is_none_or(|before| kept < before)
        {
            if self.shortened.len() >= SHORTENED_TRAILS_MAX {
                self.shortened.remove(0);
            }
            let principal = act.principal.clone();
            self.shortened.push(ShortenedTrail { at: act.at, principal, kept, before });
        }
    }

    /// What it adds to the [state hash](crate::Centre::state_hash): nothing without any act, as the state of an older cluster
    /// has the hash it always had.
    pub fn hash(&self) -> u128 {
        let Self { last: Some(AuditLink { number, hash }), shortened } = self else { return 0 };
        let mut out = Digest::default();
        out.start(27);
        out.u64(*number).u128(*hash).list(shortened.iter(), |out, shortened| {
            let ShortenedTrail { at, principal, kept, before } = shortened;
            out.u64(at.0).str(principal.as_str()).u64(kept.0).option(*before, |out, before| {
                out.u64(before.0);
            });
        });
        out.finish()
    }
}

/// Acts of administration are kept for less long than before.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ShortenedTrail {
    /// Since when.
    pub at: LogTime,
    /// Who has set it.
    pub principal: PrincipalId,
    /// For how long they are kept since then.
    pub kept: Millis,
    /// For how long they were kept before; none: for good.
    pub before: Option<Millis>,
}

/// The place of an act in the audit trail.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AuditLink {
    /// From 1 on, one more for each act.
    pub number: u64,
    /// The hash of the act and of all before it.
    pub hash: u128,
}

impl AuditLink {
    /// The link of an act that follows another one; none: it is the first.
    pub fn after(before: Option<Self>, act: &AuditRecord) -> Self {
        let number = before.map_or(1, |before| before.number + 1);
        let before = before.map_or(0, |before| before.hash);
        Self { number, hash: proto::keyed_hash(before, &Self::covered_bytes(number, act)) }
    }

    /// The bytes that the hash of entry `number` covers: the number and the time (8 bytes each, big-endian), the rejection
    /// code, a zero byte, and the encoded submission.
    pub fn covered_bytes(number: u64, act: &AuditRecord) -> Vec<u8> {
        let asked = Submission {
            request: act.request,
            reason: act.reason.clone(),
            way: act.way.clone(),
            ..Submission::new(act.principal.clone(), act.command.clone())
        };
        let refused = act.refused.as_ref().map_or("", |why| why.code());
        let mut bytes = Vec::from(number.to_be_bytes());
        bytes.extend(act.at.0.to_be_bytes());
        bytes.extend_from_slice(refused.as_bytes());
        // No code has it: it ends there.
        bytes.push(0);
        bytes.extend(encode_submission(&asked));
        bytes
    }
}

/// What is wrong with a trail.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Broken {
    /// Acts are missing: from this number to that one.
    Missing(u64, u64),
    /// An act is not as it was written, or one before it.
    Changed(u64),
    /// An act has the number of one that was taken before: the cluster began anew without its last acts, from a backup or
    /// with one node.
    Again(u64),
}

/// Follows a trail, act by act, the oldest first.
#[derive(Clone, Copy, Debug, Default)]
pub struct Followed {
    last: Option<AuditLink>,
}

impl Followed {
    /// Goes on behind an act that was taken before.
    pub fn after(last: Option<AuditLink>) -> Self {
        Self { last }
    }

    /// Takes the next act. What is wrong between it and the one before; none: nothing, or it is older than the chain.
    pub fn take(&mut self, act: &AuditRecord) -> Option<Broken> {
        let link = act.link?;
        let before = self.last.replace(link);
        match before {
            Some(before) if link.number > before.number + 1 => {
                Some(Broken::Missing(before.number + 1, link.number - 1))
            }
            Some(before) if link.number <= before.number => Some(Broken::Again(link.number)),
            // Nobody can tell of the first one that is read, unless it is the first of all.
            None if link.number > 1 => None,
            before => {
                (AuditLink::after(before, act) != link).then_some(Broken::Changed(link.number))
            }
        }
    }

    /// What is wrong at the end. `last`: the last link that the state had before the last acts were read.
    pub fn end(&self, last: AuditLink) -> Option<Broken> {
        let known = self.last?;
        match known.number.cmp(&last.number) {
            Ordering::Less => Some(Broken::Missing(known.number + 1, last.number)),
            Ordering::Equal => (known != last).then_some(Broken::Changed(last.number)),
            Ordering::Greater => None,
        }
    }

    /// The last act that was taken.
    pub fn last(&self) -> Option<AuditLink> {
        self.last
    }
}

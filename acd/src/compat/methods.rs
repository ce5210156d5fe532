//! The released names of renamed methods.

use alloc::sync::Arc;

use crate::agent::Agent;
use crate::assertion::IdpAssertion;
use crate::audit_log::AuditTrail;
use crate::board::{AgentActivity, Board};
use crate::command::{Command, CommandMetadata};
use crate::config::{CodeEntry, Phone};
use crate::event_history::{ChunkSummary, ContactHistory, HistoryChunk, HistoryEntry};
use crate::identity::CertificateSubject;
use crate::ids::{ContactId, PrincipalId};
use crate::island::IslandMerge;
use crate::metrics::QueueCounters;
use crate::record::Record;
use crate::rejection::Rejection;
use crate::report::IntervalStats;
use crate::scope::Scope;
use crate::ssh_key::PublicKey;
use crate::state::centre::Centre;
use crate::text::Attributes;
use crate::time::LogTime;

impl Agent {
    /// Former name of [`Self::effective_phone`].
    #[deprecated(since = "0.1.5", note = "renamed to `effective_phone`")]
    pub fn rings(&self) -> Option<&Phone> {
        self.effective_phone()
    }
}

impl Attributes {
    /// Former name of [`Self::with_prepended`].
    #[deprecated(since = "0.1.5", note = "renamed to `with_prepended`")]
    pub fn behind(&self, name: &str, value: &str) -> Result<Self, Rejection> {
        self.with_prepended(name, value)
    }

    /// Former name of [`Self::with_appended`].
    #[deprecated(since = "0.1.5", note = "renamed to `with_appended`")]
    pub fn before(&self, name: &str, value: &str) -> Result<Self, Rejection> {
        self.with_appended(name, value)
    }
}

impl Board {
    /// Former name of [`Self::activity`].
    #[deprecated(since = "0.1.5", note = "renamed to `activity`")]
    pub fn doing(&self, agent: &Agent) -> (AgentActivity, LogTime) {
        self.activity(agent)
    }

    /// Former name of [`Self::missed_offers`].
    #[deprecated(since = "0.1.5", note = "renamed to `missed_offers`")]
    pub fn let_ring(&self, agent: &Agent) -> u32 {
        self.missed_offers(agent)
    }
}

impl Centre {
    /// Former name of [`Self::audit_trail`].
    #[deprecated(since = "0.1.5", note = "renamed to `audit_trail`")]
    pub fn trail(&self) -> &AuditTrail {
        self.audit_trail()
    }

    /// Former name of [`Self::codes`].
    #[deprecated(since = "0.1.5", note = "renamed to `codes`")]
    pub fn choices(&self) -> impl Iterator<Item = &CodeEntry> {
        self.codes()
    }

    /// Former name of [`Self::interval_stats`].
    #[deprecated(since = "0.1.5", note = "renamed to `interval_stats`")]
    pub fn tally(&self) -> &Arc<IntervalStats> {
        self.interval_stats()
    }

    /// Former name of [`Self::subject`].
    #[deprecated(since = "0.1.5", note = "renamed to `subject`")]
    pub fn holder(&self, principal: &PrincipalId) -> Option<&CertificateSubject> {
        self.subject(principal)
    }

    /// Former name of [`Self::subjects`].
    #[deprecated(since = "0.1.5", note = "renamed to `subjects`")]
    pub fn holders(&self) -> impl Iterator<Item = &CertificateSubject> {
        self.subjects()
    }

    /// Former name of [`Self::assertions`].
    #[deprecated(since = "0.1.5", note = "renamed to `assertions`")]
    pub fn vouchers(&self) -> impl Iterator<Item = &IdpAssertion> {
        self.assertions()
    }

    /// Former name of [`Self::assertion`].
    #[deprecated(since = "0.1.5", note = "renamed to `assertion`")]
    pub fn voucher(&self, principal: &PrincipalId, now: LogTime) -> Option<&IdpAssertion> {
        self.assertion(principal, now)
    }

    /// Former name of [`Self::merges`].
    #[deprecated(since = "0.1.5", note = "renamed to `merges`")]
    pub fn given_back(&self) -> impl Iterator<Item = &IslandMerge> + Clone {
        self.merges()
    }

    /// Former name of [`Self::merge_of`].
    #[deprecated(since = "0.1.5", note = "renamed to `merge_of`")]
    pub fn given_back_by(&self, epoch: u64) -> Option<&IslandMerge> {
        self.merge_of(epoch)
    }
}

impl Command {
    /// Former name of [`Self::metadata`].
    #[deprecated(since = "0.1.5", note = "renamed to `metadata`")]
    pub fn terms(&self) -> CommandMetadata<'_> {
        self.metadata()
    }
}

impl ContactHistory {
    /// Former name of [`Self::chunk_summary`].
    #[deprecated(since = "0.1.5", note = "renamed to `chunk_summary`")]
    pub fn passages(&self) -> Option<&ChunkSummary> {
        self.chunk_summary()
    }

    /// Former name of [`Self::entries`].
    #[deprecated(since = "0.1.5", note = "renamed to `entries`")]
    pub fn moments(&self) -> &[HistoryEntry] {
        self.entries()
    }
}

impl PublicKey {
    /// Former name of [`Self::is_api_key`].
    #[deprecated(since = "0.1.5", note = "renamed to `is_api_key`")]
    pub fn is_program(&self) -> bool {
        self.is_api_key()
    }
}

impl QueueCounters {
    /// Former name of [`Self::is_significant`].
    #[deprecated(since = "0.1.5", note = "renamed to `is_significant`")]
    pub fn is_telling(&self) -> bool {
        self.is_significant()
    }
}

impl Record {
    /// Former name of [`Self::history_chunk`].
    #[deprecated(since = "0.1.5", note = "renamed to `history_chunk`")]
    pub fn passage(&self) -> Option<(&ContactId, &HistoryChunk)> {
        self.history_chunk()
    }
}

impl Scope {
    /// Former name of [`Self::manages`].
    #[deprecated(since = "0.1.5", note = "renamed to `manages`")]
    pub fn leads(&self, agent: &Agent) -> bool {
        self.manages(agent)
    }
}

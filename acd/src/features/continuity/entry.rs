//! The feature's values and their protobuf conversions.

use alloc::boxed::Box;
use alloc::collections::BTreeSet;

use bytes::Bytes;
use prost::Message;
use proto::stored::v1;

use crate::codec::stored::{Stored, malformed, stored_messages, stored_words};
use crate::ids::{ContactId, PrincipalId, QueueId, SiteId};
use crate::record::ContactRecord;
use crate::rejection::Rejection;
use crate::text::Attributes;
use crate::time::{AttendedTime, LogTime, Millis};

/// A connector's report of a caller who has not reached a queue.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct CallerReport {
    /// The contact id under which the call is to be enqueued.
    pub call: ContactId,
    /// The queue for which the caller is heading. Defaults to the oldest queue that accepts calls.
    pub queue: Option<QueueId>,
    /// The call's attributes.
    pub attributes: Attributes,
    /// The reported event.
    pub state: CallerState,
    /// The time from the caller's arrival to the event.
    pub duration: Millis,
    /// The time since the event, in addition to the submission's age.
    pub age: Millis,
    /// A log index from before the call. A later erasure of the customer covers the report.
    pub known_index: u64,
}

impl CallerReport {
    /// Creates a report of a caller who has just arrived.
    pub fn new(call: ContactId, attributes: Attributes, state: CallerState) -> Self {
        let (duration, age) = (Millis::ZERO, Millis::ZERO);
        Self { call, queue: None, attributes, state, duration, age, known_index: 0 }
    }
}

/// The state of a caller who has not reached a queue.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum CallerState {
    /// The caller is in an IVR flow or a greeting.
    Present,
    /// The caller has left the flow or the greeting normally.
    Left,
    /// The call was lost with its PBX.
    Interrupted,
    /// The caller hung up while the cluster was unreachable.
    Abandoned,
    /// The caller was returned to the dial plan because the cluster was unreachable.
    TurnedAway,
    /// The admission check rejected the call because the cluster was unreachable.
    RefusedToCarrier,
}

/// A caller in an IVR flow or a greeting.
#[derive(Clone)]
pub(super) struct RegisteredCaller {
    pub ingress: PrincipalId,
    pub queue: Option<QueueId>,
    pub attributes: Attributes,
    pub arrived: LogTime,
    pub known_index: u64,
    /// The contact that was created when the connector or the PBX was lost.
    pub contact: Option<ContactId>,
}

/// The data for recovering a contact from an interruption.
#[derive(Clone, Default)]
pub(crate) struct RecoveryNotes {
    /// A later call from the same number at another connector.
    pub early_redial: Option<ContactId>,
    pub early_redial_until: AttendedTime,
    pub was_rescued: bool,
    /// For a rescued conversation, the time until which the cluster counted its talk time.
    pub separated: Option<LogTime>,
    /// Whether the rescue callback waits for its lookup in the do-not-call list.
    pub awaits_screening: bool,
    /// The connectors that received an offer of the rescue callback.
    pub diallers: BTreeSet<PrincipalId>,
    /// The site of a chat visitor's gateway, if the visitor has changed gateways.
    pub visitor_site: Option<SiteId>,
    /// Whether the history shows that the rescued customer's own site served them too.
    pub is_double_call: bool,
    /// When the connector confirmed that its PBX had lost the call.
    pub confirmed_lost: Option<LogTime>,
}

#[derive(Clone)]
pub(super) struct ContinuityEntry {
    pub id: ContactId,
    /// The expiry time, which is extended while the entry's contact is live.
    pub until: AttendedTime,
    pub caller: Option<RegisteredCaller>,
    pub notes: RecoveryNotes,
    /// The unfinished record of an island's conversation that has outlasted the merge.
    pub running: Option<RunningRecord>,
}

/// A record that is stored as bytes, because `record.proto` imports the snapshot's messages.
#[derive(Clone)]
pub(super) struct RunningRecord(pub Box<ContactRecord>);

impl Stored<Bytes> for RunningRecord {
    fn to_stored(&self) -> Bytes {
        let record: v1::ContactRecord = self.0.to_stored();
        record.encode_to_vec().into()
    }

    fn from_stored(stored: Bytes, field: &'static str) -> Result<Self, Rejection> {
        let record = v1::ContactRecord::decode(stored)
            .map_err(|_| malformed(alloc::format!("{field} is not a ContactRecord message")))?;
        Ok(Self(Stored::from_stored(record, field)?))
    }
}

stored_words! {
    CallerState { Present, Left, Interrupted, Abandoned, TurnedAway, RefusedToCarrier }
}

stored_messages! {
    CallerReport { call, queue, attributes, state, known_index; duration as duration_ms, age as age_ms }
    RegisteredCaller { ingress, queue, attributes, known_index, contact; arrived as arrived_ms }
    RecoveryNotes {
        early_redial, was_rescued, awaits_screening, diallers, visitor_site, is_double_call;
        early_redial_until as early_redial_until_ms, separated as separated_ms,
        confirmed_lost as confirmed_lost_ms
    }
    ContinuityEntry { id, caller, notes, running; until as until_ms }
}

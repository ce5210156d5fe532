//! Encoding of records, which outlive the state that they describe.

use alloc::string::ToString;
use alloc::vec::Vec;

use bytes::Bytes;
use prost::Message;
use proto::stored::v1;

use super::stored::{Stored, malformed, missing, missing_oneof, stored_messages, stored_words};
use super::version::VersionReaders;
use super::{FORMAT_VERSION, fast_encode, message};
use crate::audit_log::{AuditLink, AuditTrail, ShortenedTrail};
use crate::command::Command;
use crate::config::{PhoneNumber, in_range, limit};
use crate::features::ivr::IvrKey;
use crate::ids::AgentId;
use crate::limits;
use crate::metrics::OutgoingCounters;
use crate::record::{AgentRecord, Amended, Amendment, AuditRecord, ContactRecord, Record};
use crate::rejection::Rejection;
use crate::report::{
    AgentTime, DemandCounters, IntervalStats, QualityCounters, StatsKey, Subject, Sums,
};
use crate::text::{Label, Notes};
use crate::time::{LogTime, Millis};

/// Decoders for stored records, such as contact and audit records, one per supported format
/// version.
pub(super) const RECORD_READERS: VersionReaders<Record> =
    VersionReaders { what: "record", readers: &[(1, decode_record_1)] };

/// Encodes a record, such as a contact or audit record, as protobuf. For an audit record of a
/// rejected command, only the rejection's code and message are kept.
pub fn encode_record(record: &Record) -> Vec<u8> {
    match record {
        Record::Contact(contact) if contact.passages.is_none() => fast_encode::record(contact),
        _ => encode_record_general(record),
    }
}

/// Appends a record to the protobuf message in `bytes` as field number `field`. The field's content
/// is what [`encode_record`] returns.
pub fn append_record(record: &Record, field: u8, bytes: &mut Vec<u8>) {
    match record {
        Record::Contact(contact) if contact.passages.is_none() => {
            fast_encode::append_record(contact, field, bytes);
        }
        _ => message::MessageWriter(bytes).bytes(field, &encode_record_general(record)),
    }
}

/// Encodes a record of any kind through the generated protobuf types, bypassing the fast path for
/// contact records.
pub(super) fn encode_record_general(record: &Record) -> Vec<u8> {
    let record = to_oneof(record);
    v1::Record { format_version: FORMAT_VERSION, record: Some(record) }.encode_to_vec()
}

/// Decodes and validates a record, such as a contact or audit record.
///
/// In an audit record of a rejected command, the rejection is decoded as [`Rejection::FirstAnswer`]
/// with its original code and message.
///
/// # Errors
///
/// Returns [`Rejection::Malformed`] if the bytes are not a record of a supported version or lack a
/// field, and propagates the validation errors of ids, strings and numbers.
pub fn decode_record(bytes: Bytes) -> Result<Record, Rejection> {
    let version = v1::RecordVersion::decode(&*bytes).map_err(|_| invalid_record())?.format_version;
    RECORD_READERS.read(version, bytes)
}

/// Validates and converts the stored form of an audit entry.
///
/// # Errors
///
/// Fails like [`decode_record`].
pub fn audit_record_from_stored(stored: v1::AuditRecord) -> Result<AuditRecord, Rejection> {
    Stored::from_stored(stored, "AuditRecord")
}

/// Validates and converts the stored form of an audit entry's link in the hash chain.
///
/// # Errors
///
/// Fails like [`decode_record`].
pub fn audit_link_from_stored(stored: v1::AuditLink) -> Result<AuditLink, Rejection> {
    Stored::from_stored(stored, "AuditLink")
}

fn invalid_record() -> Rejection {
    malformed("not a Record message".into())
}

fn decode_record_1(bytes: Bytes) -> Result<Record, Rejection> {
    let stored = v1::Record::decode(bytes).map_err(|_| invalid_record())?;
    from_oneof(stored.record.ok_or_else(|| missing_oneof("Record.record"))?)
}

/// Implements the conversions between [`Record`] and its `oneof`, given the features' kinds.
macro_rules! stored_records {
    ($($(#[$doc:meta])+ $variant:ident($type:ty) = $at:literal,)+) => {
        stored_records! {
            Contact "Record.contact" Audit "Record.audit" Amendment "Record.amendment"
            Agent "Record.agent" Tally "Record.tally" $($variant $at)+
        }
    };
    ($($variant:ident $at:literal)+) => {
        fn to_oneof(record: &Record) -> v1::record::Record {
            match record {
                $(Record::$variant(it) => v1::record::Record::$variant(it.to_stored()),)+
            }
        }

        fn from_oneof(stored: v1::record::Record) -> Result<Record, Rejection> {
            match stored {
                $(v1::record::Record::$variant(it) => {
                    Stored::from_stored(it, $at).map(Record::$variant)
                })+
            }
        }
    };
}
crate::features::with_record_kinds!(stored_records);

stored_messages! {
    ContactRecord {
        contact, seq, channel, priority, ingress, site, queue, agent, agent_site, token, outcome,
        transfers, failed_offers, disposition, resolved, recording, consult_of, attributes,
        passages, way, notes, origin, targets, about, conversation, script;
        arrived as arrived_ms => any_time,
        entered_queue as entered_queue_ms => any_time,
        answered as answered_ms => any_time_or_none,
        closed as closed_ms => any_time,
        talk as talk_ms => any_duration,
        hold as hold_ms => any_duration,
        wrap_up as wrap_up_ms => any_duration,
    }
    AuditRecord {
        principal, request, reason, command, refused, inverse, way, link, before;
        at as at_ms => any_time
    }
    AuditLink { number, hash }
    AuditTrail { last, shortened => limited_truncations }
    ShortenedTrail {
        principal;
        at as at_ms => any_time,
        kept as kept_ms => any_duration,
        before as before_ms => any_duration_or_none,
    }
    Amendment { contact, what }
    AgentRecord {
        agent, site, state, set_by;
        began as began_ms => any_time,
        ended as ended_ms => any_time,
    }
}

fn limited_truncations(shortened: Vec<ShortenedTrail>) -> Result<Vec<ShortenedTrail>, Rejection> {
    limit(
        "times that the audit trail was shortened",
        shortened.len(),
        limits::SHORTENED_TRAILS_MAX,
    )?;
    Ok(shortened)
}

impl DemandCounters {
    /// Converts the counters to protobuf, or returns `None` if they are zero.
    pub fn to_optional_stored(self) -> Option<v1::DemandCounters> {
        let Self { arrived, unanswered_wait_ms } = self;
        (self != Self::default()).then_some(v1::DemandCounters { arrived, unanswered_wait_ms })
    }
}

impl QualityCounters {
    /// Converts the counters to protobuf, or returns `None` if they are zero.
    pub fn to_optional_stored(self) -> Option<v1::QualityCounters> {
        let Self { packets, lost, jitter_sum_ms } = self;
        (self != Self::default()).then_some(v1::QualityCounters { packets, lost, jitter_sum_ms })
    }
}

impl From<v1::QualityCounters> for QualityCounters {
    fn from(v1::QualityCounters { packets, lost, jitter_sum_ms }: v1::QualityCounters) -> Self {
        Self { packets, lost, jitter_sum_ms }
    }
}

impl Stored<v1::Tally> for IntervalStats {
    fn to_stored(&self) -> v1::Tally {
        let Self { since, rows, states, times, ivr } = self;
        let row = |(key, sums): (&StatsKey, &Sums)| v1::TallyRow {
            quarter: (key.quarter.0 / limits::INTERVAL.0) as u32,
            subject: key.subject.to_stored(),
            id: key.id.as_str().into(),
            channel: key.channel.to_stored(),
            contacts: Some(sums.contacts.to_stored()),
            outgoing: (sums.outgoing != OutgoingCounters::default())
                .then(|| sums.outgoing.to_stored()),
            demand: sums.demand.to_optional_stored(),
            quality: sums.quality.to_optional_stored(),
            responses: sums.responses.to_optional_stored(),
        };
        let rows = rows.sorted().into_iter().map(row).collect();
        let time = |((quarter, agent), time): (&(LogTime, AgentId), &AgentTime)| v1::AgentTime {
            quarter: (quarter.0 / limits::INTERVAL.0) as u32,
            agent: agent.to_stored(),
            handling_ms: time.handling.0,
            available_ms: time.available.0,
        };
        let times = times.sorted().into_iter().map(time).collect();
        v1::Tally {
            since_ms: since.0,
            rows,
            states: states.iter().map(Stored::to_stored).collect(),
            times,
            ivr: ivr.sorted().into_iter().map(|(key, n)| key.clone().with_count(*n)).collect(),
        }
    }

    fn from_stored(stored: v1::Tally, at: &'static str) -> Result<Self, Rejection> {
        let v1::Tally { since_ms, rows, states, times, ivr } = stored;
        let row = |row: v1::TallyRow| {
            let v1::TallyRow {
                quarter,
                subject,
                id,
                channel,
                contacts,
                outgoing,
                demand,
                quality,
                responses,
            } = row;
            let quarter = LogTime(u64::from(quarter) * limits::INTERVAL.0);
            let subject = Stored::from_stored(subject, "TallyRow.subject")?;
            let channel = Stored::from_stored(channel, "TallyRow.channel")?;
            let contacts = contacts.ok_or_else(|| missing("TallyRow.contacts"))?;
            let contacts = Stored::from_stored(contacts, "TallyRow.contacts")?;
            let outgoing = Option::<OutgoingCounters>::from_stored(outgoing, "TallyRow.outgoing")?
                .unwrap_or_default();
            let v1::DemandCounters { arrived, unanswered_wait_ms } = demand.unwrap_or_default();
            let demand = DemandCounters { arrived, unanswered_wait_ms };
            let sums = Sums {
                contacts,
                outgoing,
                demand,
                quality: quality.unwrap_or_default().into(),
                responses: responses.unwrap_or_default().into(),
            };
            Ok((StatsKey { quarter, subject, id: id.into(), channel }, sums))
        };
        let rows = rows.into_iter().map(row).collect::<Result<_, _>>()?;
        let time = |time: v1::AgentTime| {
            let v1::AgentTime { quarter, agent, handling_ms, available_ms } = time;
            let quarter = LogTime(u64::from(quarter) * limits::INTERVAL.0);
            let agent = Stored::from_stored(agent, "AgentTime.agent")?;
            let (handling, available) = (Millis(handling_ms), Millis(available_ms));
            Ok(((quarter, agent), AgentTime { handling, available }))
        };
        let times = times.into_iter().map(time).collect::<Result<_, _>>()?;
        let states = states.into_iter().map(|state| Stored::from_stored(state, at));
        let states = states.collect::<Result<_, _>>()?;
        let ivr = ivr.into_iter().map(|count| <(IvrKey, u32)>::from_stored(count, "Tally.ivr"));
        let ivr = ivr.collect::<Result<_, _>>()?;
        Ok(Self { since: LogTime(since_ms), rows, states, times, ivr })
    }
}

impl Stored<Option<v1::amendment::What>> for Amended {
    fn to_stored(&self) -> Option<v1::amendment::What> {
        use v1::amendment as wire;
        Some(match self {
            Self::Csat(score) => wire::What::Csat(score.to_stored()),
            Self::Nps(score) => wire::What::Nps(score.to_stored()),
            Self::Disposition { disposition, resolved } => {
                let (disposition, resolved) = (disposition.to_stored(), *resolved);
                wire::What::Disposition(wire::Disposition { disposition, resolved })
            }
            Self::Resolved(resolved) => wire::What::Resolved(*resolved),
            Self::PassedOut(number) => wire::What::PassedOut(number.to_stored()),
            Self::Recording(reference) => wire::What::Recording(reference.to_stored()),
            Self::Notes(notes) => wire::What::Notes(notes.to_stored()),
            Self::Passage(chunk) => wire::What::Passage(chunk.to_stored()),
            Self::WrappedUp(agent) => wire::What::WrappedUp(agent.to_stored()),
            Self::ServedOnIsland => wire::What::ServedOnIsland(true),
            Self::Dismissed => wire::What::Dismissed(true),
            Self::Script(progress) => wire::What::Script((&**progress).into()),
        })
    }

    fn from_stored(
        stored: Option<v1::amendment::What>,
        at: &'static str,
    ) -> Result<Self, Rejection> {
        use v1::amendment as wire;
        Ok(match stored.ok_or_else(|| missing_oneof(at))? {
            wire::What::Csat(score) => Self::Csat(in_range("Amendment.csat", score, 0, 100)?),
            wire::What::Nps(score) => Self::Nps(in_range("Amendment.nps", score, 0, 10)?),
            wire::What::Disposition(wire::Disposition { disposition, resolved }) => {
                Self::Disposition { disposition: Label::new(&disposition)?, resolved }
            }
            wire::What::Resolved(resolved) => Self::Resolved(resolved),
            wire::What::PassedOut(number) => Self::PassedOut(PhoneNumber::new(&number)?),
            wire::What::Recording(reference) => Self::Recording(Label::new(&reference)?),
            wire::What::Notes(notes) => Self::Notes(Notes::new(&notes)?),
            wire::What::Passage(chunk) => {
                Self::Passage(Stored::from_stored(chunk, "Amendment.passage")?)
            }
            wire::What::WrappedUp(agent) => Self::WrappedUp(AgentId::new(&agent)?),
            wire::What::ServedOnIsland(_) => Self::ServedOnIsland,
            wire::What::Dismissed(_) => Self::Dismissed,
            wire::What::Script(progress) => {
                Self::Script(Stored::from_stored(progress, "Amendment.script")?)
            }
        })
    }
}

stored_words! {
    Subject { Queue, Agent, Site }
}

// Values computed by the state machine are unbounded.

pub(super) fn any_time(ms: u64) -> Result<LogTime, Rejection> {
    Ok(LogTime(ms))
}

pub(super) fn any_time_or_none(ms: Option<u64>) -> Result<Option<LogTime>, Rejection> {
    Ok(ms.map(LogTime))
}

pub(super) fn any_duration(ms: u64) -> Result<Millis, Rejection> {
    Ok(Millis(ms))
}

pub(super) fn any_duration_or_none(ms: Option<u64>) -> Result<Option<Millis>, Rejection> {
    Ok(ms.map(Millis))
}

impl Stored<v1::AnyCommand> for Command {
    fn to_stored(&self) -> v1::AnyCommand {
        v1::AnyCommand { command: self.to_stored() }
    }

    fn from_stored(stored: v1::AnyCommand, _: &'static str) -> Result<Self, Rejection> {
        Self::from_stored(stored.command, "AnyCommand.command")
    }
}

impl Stored<Option<v1::AnyCommand>> for Command {
    fn to_stored(&self) -> Option<v1::AnyCommand> {
        Some(self.to_stored())
    }

    fn from_stored(stored: Option<v1::AnyCommand>, at: &'static str) -> Result<Self, Rejection> {
        Self::from_stored(stored.ok_or_else(|| missing(at))?, at)
    }
}

impl Stored<v1::Refusal> for Rejection {
    fn to_stored(&self) -> v1::Refusal {
        v1::Refusal { code: self.code().into(), message: self.to_string() }
    }

    fn from_stored(stored: v1::Refusal, _: &'static str) -> Result<Self, Rejection> {
        let v1::Refusal { code, message } = stored;
        Ok(Self::FirstAnswer { code: code.into(), message: message.into() })
    }
}

use alloc::{boxed::Box, string::String, string::ToString, vec, vec::Vec};

use bytes::Bytes;
use proptest::prelude::*;
use prost::Message;
use proto::stored::v1;

use super::samples::{self, variant, variants};
use super::version::VersionReaders;
use super::*;
use crate::channel::Channel;
use crate::config::ServiceTarget;
use crate::features::scripts::{ScriptId, ScriptProgress};
use crate::metrics::OutgoingCounters;
use crate::record::{Amended, Amendment, AuditRecord, Outcome, Record};
use crate::report::{AgentTime, IntervalStats, StatsKey, Subject, Sums};
use crate::time::{LogTime, Millis};

#[test]
fn contact_record_round_trips() {
    for record in samples::contact_records() {
        let record = Record::Contact(Box::new(record));
        assert_eq!(decode_record(encode_record(&record).into()), Ok(record));
    }
}

#[test]
fn every_outcome_has_record() {
    const OUTCOMES: [Outcome; 19] = [
        Outcome::Handled,
        Outcome::Abandoned,
        Outcome::WaitedTooLong,
        Outcome::TurnedAwayClosed,
        Outcome::TurnedAwayFull,
        Outcome::Flushed,
        Outcome::LostIngress,
        Outcome::Orphaned,
        Outcome::Removed,
        Outcome::ConsultOver,
        Outcome::Cut,
        Outcome::Unreached,
        Outcome::Withdrawn,
        Outcome::NoAnswer,
        Outcome::Busy,
        Outcome::WrongNumber,
        Outcome::PassedOut,
        Outcome::Redialled,
        Outcome::Discarded,
    ];
    for outcome in OUTCOMES {
        let mut contact = samples::contact_records().remove(0);
        contact.outcome = outcome;
        let record = Record::Contact(Box::new(contact));
        assert_eq!(decode_record(encode_record(&record).into()), Ok(record));
    }
}

#[test]
fn amendments_round_trip() {
    let disposition = Amended::Disposition { disposition: samples::label(), resolved: Some(true) };
    let amended = [
        Amended::Csat(0),
        Amended::Csat(100),
        Amended::Nps(0),
        Amended::Nps(10),
        Amended::Resolved(false),
        disposition,
        Amended::PassedOut(samples::number()),
        Amended::Recording(samples::label()),
        Amended::Notes(samples::notes()),
        Amended::WrappedUp(samples::agent()),
        Amended::ServedOnIsland,
        Amended::Dismissed,
        Amended::Script(Box::new(ScriptProgress {
            script: ScriptId::new("offer").unwrap(),
            revision: crate::ids::Revision(2),
            answers: Default::default(),
            step: None,
            ending: Some(samples::label()),
        })),
    ];
    let chunks = samples::history_chunks().into_iter().map(Box::new);
    for what in amended.into_iter().chain(chunks.map(Amended::Passage)) {
        let contact = samples::contact();
        let record = Record::Amendment(Box::new(Amendment { contact, what }));
        assert_eq!(decode_record(encode_record(&record).into()), Ok(record));
    }
}

#[test]
fn agent_records_round_trip() {
    for record in samples::agent_records() {
        let record = Record::Agent(Box::new(record));
        assert_eq!(decode_record(encode_record(&record).into()), Ok(record));
    }
}

#[test]
fn interval_statistics_round_trip() {
    let mut stats = IntervalStats::since(LogTime(900_000));
    let target = ServiceTarget { percent: 80, within: Millis(1), short_abandon: Millis(1) };
    samples::contact_records().iter().for_each(|record| stats.add_contact(record, |_| target));
    samples::agent_records().iter().for_each(|record| stats.add_state(record));
    let time = AgentTime { handling: Millis(1), available: Millis(2) };
    stats.times.insert((LogTime(900_000), samples::agent_records()[0].agent.clone()), time);
    assert!(!stats.rows.is_empty() && !stats.states.is_empty());
    let (quarter, id) = (LogTime(900_000), "anna".into());
    let called = StatsKey { quarter, subject: Subject::Agent, id, channel: Channel::Outgoing };
    let outgoing = OutgoingCounters { calls: 3, reached: 2, handling_ms: 9, talk_ms: 5 };
    stats.rows.insert(called, Sums { outgoing, ..Sums::default() });
    let record = Record::Tally(Box::new(stats));
    assert_eq!(decode_record(encode_record(&record).into()), Ok(record));
}

#[test]
fn every_audited_command_round_trips_with_its_inverse() {
    let records = samples::audit_records();
    let seen: Vec<_> = records.iter().map(|record| variant(&record.command)).collect();
    assert!(variants().iter().all(|variant| seen.contains(variant)));
    for record in records {
        let record = Record::Audit(Box::new(record));
        assert_eq!(decode_record(encode_record(&record).into()), Ok(record));
    }
}

#[test]
fn rejection_in_audit_record_keeps_code_and_message() {
    let refused = Rejection::NotInitialised;
    let audit =
        AuditRecord { refused: Some(refused.clone()), ..samples::audit_records().remove(0) };
    let bytes = encode_record(&Record::Audit(Box::new(audit)));
    let Ok(Record::Audit(audit)) = decode_record(bytes.clone().into()) else {
        panic!("an audit record");
    };
    let read = audit.refused.clone().expect("the command was rejected");
    assert_eq!((read.code(), read.to_string()), (refused.code(), refused.to_string()));
    assert_eq!(encode_record(&Record::Audit(audit)), bytes);
}

/// Checks that a contact record still encodes to fixed, expected bytes, because users have data in
/// this format on disk. If this test fails, add a format version instead of updating the expected
/// bytes.
#[test]
fn record_encoding_is_stable() {
    let record = Record::Contact(Box::new(samples::contact_records().remove(1)));
    let bytes = encode_record(&record);
    let hex: String = bytes.iter().map(|byte| alloc::format!("{byte:02x}")).collect();
    assert_eq!(hex, ABANDONED);
}

#[rustfmt::skip] // one field a line
const ABANDONED: &str = concat!(
    "0801",                                               // format_version
    "1266",                                               // contact:
        "0a0d", "43616c6c3a3140656467657e37",             //   contact
        "10c801",                                         //   seq
        "1801",                                           //   channel
        "2002",                                           //   priority
        "2a0a", "7369702d656467652e31",                   //   ingress
        "3204", "6b796976",                               //   site
        "3a07", "62696c6c696e67",                         //   queue
        "5802",                                           //   outcome
        "60fbc8e2e1c133",                                 //   arrived_ms
        "68fbc8e2e1c133",                                 //   entered_queue_ms
        "78fbc8e2e1c133",                                 //   closed_ms
        "ca011b", "0a120a046e616d65120ad09ed0bbd0b5d0bdd0b00a050a03766970", // attributes
);

#[test]
fn missing_record_field_is_rejected_by_name() {
    let audit = |change: fn(&mut v1::AuditRecord)| {
        let mut stored: v1::AuditRecord = samples::audit_records().remove(0).to_stored();
        change(&mut stored);
        let record = v1::record::Record::Audit(stored);
        decode_record(v1::Record { format_version: 1, record: Some(record) }.encode_to_vec().into())
    };
    let refused = [
        (
            decode_record(v1::Record { format_version: 1, record: None }.encode_to_vec().into()),
            "malformed: Record.record is missing or unknown to this version",
        ),
        (decode_record(Bytes::from_static(&[0xff])), "malformed: not a Record message"),
        (audit(|audit| audit.command = None), "malformed: AuditRecord.command is missing"),
        (
            audit(|audit| audit.inverse = Some(v1::AnyCommand::default())),
            "malformed: AnyCommand.command is missing or unknown to this version",
        ),
    ];
    for (actual, expected) in refused {
        assert_eq!(actual.unwrap_err().to_string(), expected);
    }
}

#[test]
fn record_of_newer_version_is_rejected() {
    // A version in which field 2 is a number.
    let newer = Bytes::from_static(&[0x08, 0x02, 0x10, 0x01]);
    assert_eq!(
        decode_record(newer).unwrap_err().to_string(),
        "malformed: the record is of format version 2; this program knows version 1"
    );
}

// -- Previous format version ----------------------------------------------------------------------

/// The log entry decoders of a hypothetical next release, for testing format upgrades. That release
/// reads both the current format and a new one with timestamps in seconds.
const NEXT_ENTRY_READERS: VersionReaders<StoredEntry> =
    VersionReaders { what: "entry", readers: &[(1, decode_entry_1), (2, decode_entry_2)] };

fn decode_entry_2(bytes: Bytes) -> Result<StoredEntry, Rejection> {
    let mut entry = decode_entry_1(bytes)?;
    entry.stamp.0 *= 1_000;
    Ok(entry)
}

#[test]
fn entry_of_previous_version_is_readable() {
    let read = |bytes: &Bytes| {
        let version = v1::EntryVersion::decode(&**bytes).unwrap().format_version;
        NEXT_ENTRY_READERS.read(version, bytes.clone())
    };
    let entry = |stamp| StoredEntry { stamp: LogTime(stamp), submissions: vec![] };

    let of_this_version = Bytes::from(encode_entry(LogTime(7_000), Vec::<Bytes>::new()));
    assert_eq!(read(&of_this_version), Ok(entry(7_000)));
    let next = v1::Entry { format_version: 2, stamp_ms: 7, submissions: vec![] };
    assert_eq!(read(&next.encode_to_vec().into()), Ok(entry(7_000)));

    let last = v1::Entry { format_version: 3, stamp_ms: 7, submissions: vec![] };
    assert_eq!(
        read(&last.encode_to_vec().into()).unwrap_err().to_string(),
        "malformed: the entry is of format version 3; this program knows versions 1 to 2"
    );
}

#[test]
fn readers_cover_current_and_previous_version_only() {
    fn versions<T>(readers: &VersionReaders<T>) -> Vec<u32> {
        readers.readers.iter().map(|(version, _)| *version).collect()
    }
    let before = FORMAT_VERSION.saturating_sub(1).max(1);
    let expected: Vec<u32> = (before..=FORMAT_VERSION).collect();
    assert_eq!(versions(&ENTRY_READERS), expected);
    assert_eq!(versions(&record::RECORD_READERS), expected);
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..Default::default() })]

    #[test]
    fn corrupt_records_are_rejected_or_round_trip(
        sample in any::<prop::sample::Index>(),
        flips in prop::collection::vec((any::<prop::sample::Index>(), any::<u8>()), 0..4),
        cut in any::<prop::sample::Index>(),
    ) {
        let contacts = samples::contact_records().into_iter();
        let contacts = contacts.map(|contact| Record::Contact(Box::new(contact)));
        let audits = samples::audit_records().into_iter();
        let audits = audits.map(|audit| Record::Audit(Box::new(audit)));
        let chunks = samples::history_chunks().into_iter().map(|chunk| {
            let (contact, what) = (samples::contact(), Amended::Passage(Box::new(chunk)));
            Record::Amendment(Box::new(Amendment { contact, what }))
        });
        let records: Vec<Record> = contacts.chain(audits).chain(chunks).collect();
        let mut bytes = encode_record(sample.get(&records));
        for (at, byte) in flips {
            let at = at.index(bytes.len());
            bytes[at] = byte;
        }
        bytes.truncate(cut.index(bytes.len() + 1));
        if let Ok(record) = decode_record(bytes.into()) {
            prop_assert_eq!(decode_record(encode_record(&record).into()), Ok(record));
        }
    }
}

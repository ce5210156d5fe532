//! Checks the contact, agent-state and audit records on each node's disk at the end of a run.
//!
//! I1 covers their content: every closed contact has its record, unless the customer was erased. I5
//! covers completeness: the records span everything purged from the log.

use std::collections::BTreeMap;

use acd::codec::{decode_record, encode_record};
use acd::event::{AgentEvent, ContactEvent, Event};
use acd::record::{Amended, Amendment, Record};
use acd::time::LogTime;
use storage::records::LoggedRecord;

use super::erasures::Erasures;
use super::{Findings, Verdict, ledger};
use crate::history::{AgreedLog, FinalNode, FinalRecords, History};

/// A record's position: the index of the log entry that produced it, and its ordinal within that
/// entry.
pub(super) type Position = (u64, u32);

/// Encoded records by position. Encoding keeps only the code and message of a rejection.
type Records = BTreeMap<Position, (LogTime, Vec<u8>)>;

/// Checks that each closed contact and each audited action has exactly one record in a node's
/// segment files, as far as they extend, and that there are no other records (invariant I1). Erased
/// customers must have none.
pub(super) fn check_recorded_once(history: &History, log: &AgreedLog, findings: &mut Findings) {
    let (made, erasures) = expected_records(log);
    let erased = erasures.records();
    let mut others = Records::new();
    for (node, stored) in stored_records(history) {
        let covered_to = stored.covered_to.unwrap_or(0);
        let place = || format!("the records of node {} at the end", node.node);
        let mut seen = BTreeMap::new();
        for LoggedRecord { index, ordinal, timestamp, record } in &stored.records {
            let key = (*index, *ordinal);
            if seen.insert(key, ()).is_some() {
                findings.at(|| format!("record {ordinal} of entry {index} is duplicated"), place);
            }
            // Interval statistics and history chunks have no event of their own, so compare them
            // across nodes.
            let chunk_contact = record.history_chunk().map(|(contact, _)| contact);
            if chunk_contact.is_some() || matches!(record, Record::Tally(_)) {
                let this = (*timestamp, encode_record(record));
                if *others.entry(key).or_insert_with(|| this.clone()) != this {
                    let why = || format!("record {ordinal} of entry {index} differs: {record:?}");
                    findings.at(why, place);
                }
                let must_go = chunk_contact
                    .and_then(|contact| erasures.must_delete(key, *timestamp, contact));
                if stored.has_erased && must_go == Some(true) {
                    let why =
                        || format!("record {ordinal} of entry {index} is an erased customer's");
                    findings.at(why, place);
                }
                continue;
            }
            match made.get(&key) {
                None => {
                    findings.at(|| format!("entry {index} never made record {ordinal}"), place);
                }
                Some((made_at, made)) if made_at != timestamp || made != &encode_record(record) => {
                    let why = || {
                        let made = decode_record(made.clone().into());
                        format!("record {ordinal} of entry {index} is {record:?}, not {made:?}")
                    };
                    findings.at(why, place);
                }
                Some(_) if stored.has_erased && erased.get(&key) == Some(&true) => {
                    let why =
                        || format!("record {ordinal} of entry {index} is an erased customer's");
                    findings.at(why, place);
                }
                Some(_) => {}
            }
        }
        // I5 covers missing and damaged segments.
        let is_readable = |index: u64| {
            stored.read_error.is_none()
                && !stored.missing.iter().any(|range| range.contains(&index))
        };
        let expected = made.range(..=(covered_to, u32::MAX)).map(|(key, _)| *key);
        let is_present = |key: &Position| seen.contains_key(key) || erased.contains_key(key);
        let lost = expected.into_iter().find(|key| is_readable(key.0) && !is_present(key));
        if let Some((index, ordinal)) = lost {
            findings.at(|| format!("record {ordinal} of entry {index} is missing"), place);
        }
    }
}

/// Checks that each node's record segments are readable, have no gaps, and cover everything purged
/// from its log (invariant I5).
pub(super) fn check_purged_coverage(history: &History, findings: &mut Findings) {
    for (node, stored) in stored_records(history) {
        let place = || format!("the records of node {} at the end", node.node);
        if let Some(why) = &stored.read_error {
            findings.at(|| why.clone(), place);
        }
        if let Some(missing) = stored.missing.first() {
            findings.at(|| format!("the records of entries {missing:?} are missing"), place);
        }
        if node.purged > stored.covered_to {
            let (purged, to) = (node.purged, stored.covered_to);
            findings.at(
                || format!("the log is purged up to {purged:?}, but the records end at {to:?}"),
                place,
            );
        }
    }
}

/// Returns an unknown verdict if nodes keep records but none were written.
pub(super) fn unknown_if_unwritten(history: &History) -> Option<Verdict> {
    let mut all = stored_records(history).map(|(_, stored)| stored).peekable();
    let some = all.peek().is_some();
    let none_written = all.all(|stored| stored.covered_to.is_none());
    (some && none_written).then(|| Verdict::Unknown { why: "no node wrote any records".into() })
}

fn stored_records(history: &History) -> impl Iterator<Item = (&FinalNode, &FinalRecords)> {
    let nodes = history.final_state.iter().flat_map(|ending| &ending.nodes);
    nodes.filter_map(|node| Some((node, node.records.as_ref()?)))
}

/// Returns the records that the log's events should produce, and the log's customer erasures.
fn expected_records(log: &AgreedLog) -> (Records, Erasures) {
    let mut expected = Records::new();
    let mut erased = Erasures::collect_from(log);
    let mut ordinal = 0;
    ledger::replay(log, |ledger, entry, event| {
        let record = match event {
            None => {
                ordinal = 0;
                return;
            }
            Some(Event::Contact { what: ContactEvent::Closed(record), .. }) => {
                Record::Contact(record.clone())
            }
            Some(Event::Audit(record)) => Record::Audit(record.clone()),
            Some(Event::Agent { what: AgentEvent::StateEnded(record), .. }) => {
                Record::Agent(record.clone())
            }
            Some(Event::Agent { agent, what: AgentEvent::WrapUpEnded { contact } })
                if !ledger.contacts.contains_key(contact) =>
            {
                let (contact, what) = (contact.clone(), Amended::WrappedUp(agent.clone()));
                Record::Amendment(Box::new(Amendment { contact, what }))
            }
            Some(Event::Contact { contact, what }) => {
                let what = match what {
                    ContactEvent::CsatReceived { score } => Amended::Csat(*score),
                    ContactEvent::NpsReceived { score } => Amended::Nps(*score),
                    // Notes on a live contact go into its own record.
                    ContactEvent::DispositionSet { disposition, resolved }
                        if !ledger.contacts.contains_key(contact) =>
                    {
                        let (disposition, resolved) = (disposition.clone(), Some(*resolved));
                        Amended::Disposition { disposition, resolved }
                    }
                    ContactEvent::SubjectSet { disposition }
                        if !ledger.contacts.contains_key(contact) =>
                    {
                        Amended::Disposition { disposition: disposition.clone(), resolved: None }
                    }
                    ContactEvent::ResolvedSet { resolved }
                        if !ledger.contacts.contains_key(contact) =>
                    {
                        Amended::Resolved(*resolved)
                    }
                    ContactEvent::PassedOut { number, .. } => Amended::PassedOut(number.clone()),
                    ContactEvent::RecordingSet { reference }
                        if !ledger.contacts.contains_key(contact) =>
                    {
                        Amended::Recording(reference.clone())
                    }
                    ContactEvent::NotesSet { notes } if !ledger.contacts.contains_key(contact) => {
                        Amended::Notes(notes.clone())
                    }
                    _ => return,
                };
                Record::Amendment(Box::new(Amendment { contact: contact.clone(), what }))
            }
            Some(_) => return,
        };
        let at = (entry.index, ordinal);
        erased.add_record(at, ledger.clocks.now, &record);
        expected.insert(at, (ledger.clocks.now, encode_record(&record)));
        ordinal += 1;
    });
    (expected, erased)
}

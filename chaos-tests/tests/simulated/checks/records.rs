//! Checks of the records on the nodes' disks.

use acd::command::{ClusterCommand, ContactCommand, Enqueue, Submission};
use acd::event::{AgentEvent, ContactEvent, Event};
use acd::record::Record;
use acd::reply::Reply;
use acd::text::Attributes;
use acd::time::LogTime;
use chaos_tests::checks::{Invariant, Verdict};
use chaos_tests::history::{FinalNode, FinalRecords, History, ReplicaAction};
use proto::erased::hashed;
use storage::records::LoggedRecord;

use super::{BOTH_REPLICAS, served_call_history};
use crate::history_builder::{
    HistoryBuilder, assert_all_hold, assert_violated, call, contact, modify_entry, principal,
    verdict,
};

/// Adds the records implied by the history's log to each node's disk.
fn with_records(mut history: History) -> History {
    let mut records = Vec::new();
    for action in &history.runs[0].actions {
        let ReplicaAction::Applied(entry) = action else { continue };
        let of = |event: &Event| match event {
            Event::Contact { what: ContactEvent::Closed(record), .. } => {
                Some(Record::Contact(record.clone()))
            }
            Event::Audit(record) => Some(Record::Audit(record.clone())),
            Event::Agent { what: AgentEvent::StateEnded(record), .. } => {
                Some(Record::Agent(record.clone()))
            }
            _ => None,
        };
        let made = (0..).zip(entry.events.iter().filter_map(of));
        records.extend(made.map(|(ordinal, record)| LoggedRecord {
            index: entry.index,
            ordinal,
            timestamp: entry.stamp,
            record,
        }));
    }
    let last = records.last().expect("at least one record exists").index;
    for node in &mut history.final_state.as_mut().expect("the run ended").nodes {
        node.purged = Some(last - 1);
        let covered_to = Some(last);
        let records = records.clone();
        node.records = Some(FinalRecords { covered_to, records, ..Default::default() });
    }
    history
}

/// Returns a history in which `change` has modified one node's records.
fn with_changed_records(change: impl Fn(&mut FinalNode, &mut FinalRecords)) -> History {
    let mut history = with_records(served_call_history().0.finish());
    let node = &mut history.final_state.as_mut().expect("the run ended").nodes[1];
    let mut records = node.records.take().expect("the node has records");
    change(node, &mut records);
    node.records = Some(records);
    history
}

#[test]
fn detects_lost_duplicated_altered_or_invented_records() {
    assert_all_hold(&with_records(served_call_history().0.finish()));
    let edited = |edit: &dyn Fn(&mut Vec<LoggedRecord>)| {
        assert_violated(
            &with_changed_records(|_, stored| edit(&mut stored.records)),
            Invariant::I1,
        );
    };
    edited(&|records| {
        records.pop();
    });
    edited(&|records| records.insert(1, records[0].clone()));
    edited(&|records| records[0].timestamp = LogTime(7));
    edited(&|records| {
        let Some(Record::Contact(record)) = records.last_mut().map(|last| &mut last.record) else {
            unreachable!("the last event closes a contact")
        };
        record.resolved = Some(false);
    });
    edited(&|records| {
        let record = records[0].record.clone();
        records.push(LoggedRecord { index: 999, ordinal: 0, timestamp: LogTime(7), record });
    });
}

/// Returns a history in which two customers hang up and the first is then erased. The nodes still
/// have both records.
fn erasure_history() -> History {
    let mut builder = HistoryBuilder::new();
    for caller in ["anna", "bohdan"] {
        let ContactCommand::Enqueue(enqueue) = call(caller) else {
            unreachable!("the variant matches")
        };
        let attributes =
            Attributes::default().with_prepended("from", caller).expect("a valid attribute");
        builder.must_execute("edge", ContactCommand::Enqueue(Enqueue { attributes, ..enqueue }));
        builder.must_execute("edge", ContactCommand::HangUp { contact: contact(caller) });
    }
    builder.tick();
    let last = builder.index;
    let mut history = with_records(builder.finish());
    modify_entry(&mut history, last, &BOTH_REPLICAS, |entry| {
        let customers = vec![hashed(7, "anna")];
        let (recordings, contacts) = (Vec::new(), Vec::new());
        let erase = ClusterCommand::Erase { key: 7, customers, recordings, contacts };
        entry.submissions.push(Submission::new(principal("olena"), erase.into()));
        entry.results.push(Ok(Reply::Done));
    });
    history
}

#[test]
fn detects_incomplete_or_excessive_erasure() {
    let without = |callers: &[&str], has_erased| {
        let mut history = erasure_history();
        for node in &mut history.final_state.as_mut().expect("the run ended").nodes {
            let stored = node.records.as_mut().expect("the node has records");
            stored.has_erased = has_erased;
            stored.records.retain(|logged| match &logged.record {
                Record::Contact(record) => !callers.contains(&record.contact.as_str()),
                _ => true,
            });
        }
        history
    };
    // A node may not have applied the erasure yet.
    assert_all_hold(&without(&[], false));
    assert_all_hold(&without(&["anna"], false));
    assert_all_hold(&without(&["anna"], true));
    assert_violated(&without(&[], true), Invariant::I1);
    assert_violated(&without(&["anna", "bohdan"], true), Invariant::I1);
}

#[test]
fn detects_log_purged_before_records_are_durable() {
    let edited = |edit: &dyn Fn(&mut FinalNode, &mut FinalRecords)| {
        assert_violated(&with_changed_records(edit), Invariant::I5);
    };
    edited(&|node, stored| node.purged = stored.covered_to.map(|to| to + 1));
    edited(&|_, stored| *stored = FinalRecords::default());
    edited(&|_, stored| stored.missing.push(3..=4));
    edited(&|_, stored| stored.read_error = Some("a segment is damaged".into()));

    // Nodes without records prove nothing.
    let mut none = with_records(served_call_history().0.finish());
    for node in &mut none.final_state.as_mut().expect("the run ended").nodes {
        (node.purged, node.records) = (None, Some(FinalRecords::default()));
    }
    assert!(matches!(verdict(&none, Invariant::I5), Verdict::Unknown { .. }));
}

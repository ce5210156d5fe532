//! I7: a watch delivers entries in log order, exactly once and atomically, with no unreported gaps.
//! It keeps up until it is closed.

use std::collections::BTreeMap;

use super::ledger::{self, Ledger};
use super::{Findings, Verdict, contacts};
use crate::history::{AgreedLog, Contacts, History, ResumeToken, WatchHistory, WatchMessage};

/// Time limit for a healthy cluster to commit an entry and deliver it to all watches, in
/// milliseconds.
const DELIVERY_MS_MAX: u64 = 1_000;

/// Checks that watches deliver log entries in order, exactly once and atomically, with no
/// unreported gaps (invariant I7).
pub(super) fn check_delivery(history: &History, log: &AgreedLog) -> Verdict {
    let mut findings = Findings::default();
    let mut received_any = false;
    let due = last_due_index(history, log);
    for (name, watched) in &history.watches {
        let followed = replay_watch(name, watched, log, &mut findings);
        received_any |= followed.received_any;
        if let (Some(due), false) = (due, followed.is_closed)
            && !matches!(followed.cursor, Cursor::At(at) if at.index >= due)
        {
            let why = || format!("the watch neither received entry {due} nor closed");
            findings.at(why, || format!("watch {name} at the end"));
        }
    }
    check_lists(history, log, &mut findings);
    let verdict = findings.verdict();
    if verdict.holds() && !received_any {
        return Verdict::Unknown { why: "no watch received an entry".into() };
    }
    verdict
}

/// A watch's position in the log.
enum Cursor {
    /// The watch must fetch a full state listing before it can receive log entries.
    NeedsList,
    /// The watch has received every log entry up to this resume token.
    At(ResumeToken),
}

/// The final state of a watch.
struct WatchState {
    cursor: Cursor,
    received_any: bool,
    /// Whether the client closed the watch.
    is_closed: bool,
}

/// Returns the index of the last entry with events that every watch had time to deliver.
fn last_due_index(history: &History, log: &AgreedLog) -> Option<u64> {
    let recorded_at = history.final_state.as_ref()?.recorded_at;
    let in_time = |index: &u64| {
        history
            .written_at
            .get(index)
            .is_some_and(|written| written + DELIVERY_MS_MAX <= recorded_at)
    };
    let mut with_events = log.entries.iter().rev().filter(|(_, entry)| !entry.events.is_empty());
    with_events.find(|(index, _)| in_time(index)).map(|(index, _)| *index)
}

fn replay_watch(
    name: &str,
    watched: &WatchHistory,
    log: &AgreedLog,
    findings: &mut Findings,
) -> WatchState {
    let mut cursor = Cursor::NeedsList;
    let mut received_any = false;
    let mut is_closed = false;
    for (time, message) in watched {
        let place = || format!("watch {name} at {time} ms");
        is_closed = matches!(message, WatchMessage::Closed);
        match message {
            WatchMessage::Subscribed { from, .. } => {
                cursor = from.map_or(Cursor::NeedsList, Cursor::At);
            }
            WatchMessage::Listed { token, .. } => {
                if let Cursor::At(at) = cursor {
                    let why = || format!("relisted from {at:?} without a compaction notice");
                    findings.at(why, place);
                }
                cursor = Cursor::At(*token);
            }
            WatchMessage::Entry { token, events } => {
                received_any = true;
                let Cursor::At(at) = cursor else {
                    findings.at(|| "received an entry before the listing".into(), place);
                    continue;
                };
                cursor = Cursor::At(*token);
                if token.epoch != at.epoch {
                    findings.at(
                        || format!("changed epoch from {at:?} to {token:?} without notice"),
                        place,
                    );
                    continue;
                }
                if token.index <= at.index {
                    let why = || format!("received entry {} after {}", token.index, at.index);
                    findings.at(why, place);
                    continue;
                }
                let between = log.entries.range(at.index + 1..token.index);
                for (index, entry) in between {
                    if !entry.events.is_empty() {
                        findings.at(|| format!("missed entry {index}"), place);
                    }
                }
                let whole = log.entries.get(&token.index).map(|entry| &entry.events);
                if whole != Some(&**events) {
                    findings.at(
                        || format!("received the wrong events for entry {}", token.index),
                        place,
                    );
                }
            }
            WatchMessage::Compacted => cursor = Cursor::NeedsList,
            WatchMessage::Ended | WatchMessage::Closed => {}
        }
    }
    WatchState { cursor, received_any, is_closed }
}

/// Checks that each state listing that a watch received matches the cluster's state at the
/// listing's log index.
fn check_lists(history: &History, log: &AgreedLog, findings: &mut Findings) {
    let mut lists: BTreeMap<u64, Vec<(&str, &Contacts)>> = BTreeMap::new();
    for (name, watched) in &history.watches {
        for (_, message) in watched {
            if let WatchMessage::Listed { token, contacts } = message {
                lists.entry(token.index).or_default().push((name, contacts));
            }
        }
    }
    let mut compare = |ledger: &Ledger, before: u64, lists: &mut BTreeMap<u64, _>| {
        while let Some(first) = lists.first_entry().filter(|first| *first.key() < before) {
            let (index, at): (u64, Vec<(&str, &Contacts)>) = first.remove_entry();
            for (name, listed) in at {
                if let Err(why) = contacts::check_same_contacts(ledger, listed) {
                    findings.at(|| why, || format!("the list of watch {name} at index {index}"));
                }
            }
        }
    };
    let ledger = ledger::replay(log, |ledger, entry, event| {
        if event.is_none() {
            compare(ledger, entry.index, &mut lists);
        }
    });
    compare(&ledger, u64::MAX, &mut lists);
}

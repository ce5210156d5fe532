//! Counts handled contacts by disposition.
//!
//! Agents can set a disposition after a contact has closed, so interval statistics cannot hold
//! these counts. They come from the contact records and their amendments.

use std::collections::BTreeMap;
use std::ops::{ControlFlow, Range};
use std::sync::Arc;

use acd::ids::ContactId;
use acd::record::{Amended, ContactRecord, Outcome, Record};
use acd::report::{LATE_AFTER, Subject};
use acd::text::Label;
use acd::time::LogTime;
use proto::api::v1 as api;
use storage::records::{LoggedRecord, RecordStore};

use super::aggregation::{AggregationError, visit_all};

/// The most contacts that one report counts, which take about 60 MB of memory.
pub(super) const CONTACTS_MAX: usize = 500_000;

/// A handled contact's row, and what its agents last recorded.
struct Conclusion {
    row: String,
    disposition: Option<Label>,
    resolved: Option<bool>,
}

/// Returns the id of the contact's last queue, last agent, or that agent's site.
pub(super) fn row_of(record: &ContactRecord, subject: Subject) -> Option<String> {
    match subject {
        Subject::Queue => Some(record.queue.to_string()),
        Subject::Agent => record.agent.as_ref().map(ToString::to_string),
        Subject::Site => record.agent_site.as_ref().map(ToString::to_string),
    }
}

/// Counts the handled contacts that closed in `time`, with the amendments of the following day.
/// Also returns whether records may be missing.
pub(super) fn count_dispositions(
    records: &RecordStore,
    recent: &[Arc<LoggedRecord>],
    (subject, time): (Subject, Range<LogTime>),
    is_wanted: impl Fn() -> bool,
) -> Result<(Vec<api::DispositionCount>, bool), AggregationError> {
    let mut contacts: BTreeMap<ContactId, Conclusion> = BTreeMap::new();
    // Contacts whose id has been reused, so that later amendments are not theirs.
    let mut replaced = Vec::new();
    let written = time.start..time.end.plus(LATE_AFTER);
    let is_complete = visit_all(records, recent, written, |logged| {
        match &logged.record {
            Record::Contact(record) => {
                replaced.extend(contacts.remove(&record.contact));
                let is_counted = record.outcome == Outcome::Handled
                    && record.consult_of.is_none()
                    && time.contains(&record.closed);
                if let Some(row) = row_of(record, subject).filter(|_| is_counted) {
                    let (disposition, resolved) = (record.disposition.clone(), record.resolved);
                    let conclusion = Conclusion { row, disposition, resolved };
                    contacts.insert(record.contact.clone(), conclusion);
                }
            }
            Record::Amendment(amendment) => {
                match (contacts.get_mut(&amendment.contact), &amendment.what) {
                    (Some(contact), Amended::Disposition { disposition, resolved }) => {
                        contact.disposition = Some(disposition.clone());
                        contact.resolved = resolved.or(contact.resolved);
                    }
                    (Some(contact), Amended::Resolved(resolved)) => {
                        contact.resolved = Some(*resolved);
                    }
                    _ => {}
                }
            }
            _ => {}
        }
        match contacts.len() + replaced.len() <= CONTACTS_MAX && is_wanted() {
            true => ControlFlow::Continue(()),
            false => ControlFlow::Break(()),
        }
    })?;
    if contacts.len() + replaced.len() > CONTACTS_MAX {
        return Err(AggregationError::TooManyContacts);
    }
    let mut counts: BTreeMap<_, (u32, u32)> = BTreeMap::new();
    for Conclusion { row, disposition, resolved } in contacts.into_values().chain(replaced) {
        let count = counts.entry((row, disposition.map(|code| code.to_string()))).or_default();
        count.0 += 1;
        count.1 += u32::from(resolved == Some(true));
    }
    let count = |((id, disposition), (contacts, resolved))| api::DispositionCount {
        id,
        disposition,
        contacts,
        resolved,
    };
    Ok((counts.into_iter().map(count).collect(), !is_complete))
}

#[cfg(test)]
mod tests {
    use acd::record::Amendment;
    use storage::testing::contact;

    use super::*;
    use crate::api::reads::service::testing::store_of;

    #[test]
    fn handled_contacts_count_under_their_last_disposition() {
        let closed = |seq, at, outcome, disposition: Option<&str>| {
            let disposition = disposition.map(|code| Label::new(code).unwrap());
            let (closed, resolved) = (LogTime(at), None);
            let record = ContactRecord { closed, outcome, disposition, resolved, ..contact(seq) };
            (at, Record::Contact(Box::new(record)))
        };
        let sold = Label::new("sold").unwrap();
        let what = Amended::Disposition { disposition: sold, resolved: Some(true) };
        let all = [
            closed(1, 5, Outcome::Handled, Some("before the period")),
            closed(2, 10, Outcome::Handled, Some("complaint")),
            closed(3, 11, Outcome::Handled, Some("complaint")),
            closed(4, 12, Outcome::Handled, None),
            closed(5, 13, Outcome::Abandoned, None),
            closed(6, 20, Outcome::Handled, Some("after the period")),
            (21, Record::Amendment(Box::new(Amendment { contact: contact(3).contact, what }))),
        ];
        let logged =
            |(index, record)| LoggedRecord { index, ordinal: 0, timestamp: LogTime(index), record };
        let all = all.map(logged);
        for on_disk in 0..=all.len() {
            let (_dir, store) = store_of(&all[..on_disk]);
            let recent: Vec<_> = all[on_disk..].iter().cloned().map(Arc::new).collect();
            let query = (Subject::Queue, LogTime(10)..LogTime(20));
            let (counts, _) = count_dispositions(&store, &recent, query, || true).unwrap();
            let counts: Vec<_> = counts
                .iter()
                .map(|it| (it.disposition.as_deref(), it.contacts, it.resolved))
                .collect();
            assert_eq!(counts, [(None, 1, 0), (Some("complaint"), 1, 0), (Some("sold"), 1, 1)]);
        }
    }
}

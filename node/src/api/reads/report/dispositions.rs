//! Counts handled contacts by disposition.
//!
//! Agents can set a disposition after a contact has closed, so interval statistics cannot hold
//! these counts. They come from the contacts' [outcomes](super::outcomes).

use std::collections::BTreeMap;
use std::ops::Range;

use acd::report::{ReportSpec, Subject};
use acd::text::Label;
use acd::time::LogTime;
use proto::api::v1 as api;

use super::outcomes::{HandledContact, scan_outcomes, written_for};
use super::totals::{Counts, TotalPart, decode_labels, select_sections};
use super::{AggregationError, COUNTS_MAX, Sources};

/// Numbers of contacts and of resolved contacts, by id and by the [number](LabelNumbers) of the
/// disposition.
pub(super) type DispositionCounts = Counts<2>;

/// Assigns numbers from 1 to dispositions. 0 means no disposition.
#[derive(Default)]
pub(super) struct LabelNumbers(BTreeMap<Label, u32>);

impl LabelNumbers {
    pub fn number(&mut self, label: Option<&Label>) -> u32 {
        let next = self.0.len() as u32 + 1;
        label.map_or(0, |label| *self.0.entry(label.clone()).or_insert(next))
    }

    /// Returns the dispositions in the order of their numbers.
    pub fn into_labels(self) -> Vec<Label> {
        let by_number: BTreeMap<_, _> = self.0.into_iter().map(|(label, n)| (n, label)).collect();
        by_number.into_values().collect()
    }
}

/// Returns a contact's contribution to [`DispositionCounts`].
pub(super) fn disposition_counters(contact: &HandledContact, sign: i64) -> [i64; 2] {
    [sign, sign * i64::from(contact.is_resolved)]
}

/// Counts the handled contacts that closed in `time`. Also returns whether the records that were
/// read are complete.
pub(super) fn count_dispositions(
    sources: &Sources<'_>,
    subject: Subject,
    time: &Range<LogTime>,
) -> Result<(Vec<api::DispositionCount>, bool), AggregationError> {
    let (mut counts, mut labels) = (DispositionCounts::default(), LabelNumbers::default());
    let (written, spec) = (written_for(sources, time), ReportSpec::default());
    let uncovered =
        sources.totals.read(TotalPart::Dispositions(subject), written, |_, mut total| {
            if total.is_empty() {
                return Ok(true);
            }
            let table = total.block()?;
            let Some(sections) = select_sections(total, time, &spec)? else { return Ok(false) };
            if sections.is_empty() {
                return Ok(true);
            }
            let Some(stored) = decode_labels(table, sources.records)? else { return Ok(false) };
            let mut numbers = vec![0];
            numbers.extend(stored.iter().map(|label| labels.number(Some(label))));
            for (_, section) in sections {
                counts.add_encoded(section, |stored| numbers.get(stored as usize).copied())?;
            }
            match counts.row_count() > COUNTS_MAX {
                true => Err(AggregationError::TooManyDispositions),
                false => Ok(true),
            }
        })?;
    let is_complete = scan_outcomes(sources, uncovered, time, |contact, sign| {
        if let Some(id) = contact.row(subject).filter(|_| counts.row_count() <= COUNTS_MAX) {
            let number = labels.number(contact.disposition.as_ref().map(|it| &it.label));
            counts.add(id, number, disposition_counters(contact, sign));
        }
    })?;
    if counts.row_count() > COUNTS_MAX {
        return Err(AggregationError::TooManyDispositions);
    }
    let labels = labels.into_labels();
    let count = |(id, number, [contacts, resolved]): (&str, u32, [u64; 2])| api::DispositionCount {
        id: id.to_owned(),
        disposition: number.checked_sub(1).map(|at| labels[at as usize].to_string()),
        contacts: contacts as u32,
        resolved: resolved as u32,
    };
    let mut counts: Vec<_> = counts.rows().map(count).collect();
    counts.sort_by(|a, b| (&a.id, &a.disposition).cmp(&(&b.id, &b.disposition)));
    Ok((counts, is_complete))
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use acd::record::{Amended, Amendment, ContactRecord, Outcome, Record};
    use storage::records::LoggedRecord;
    use storage::testing::contact;

    use super::super::testing::sources;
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
            let (sources, time) = (sources(&store, &recent), LogTime(10)..LogTime(20));
            let (counts, _) = count_dispositions(&sources, Subject::Queue, &time).unwrap();
            let counts: Vec<_> = counts
                .iter()
                .map(|it| (it.disposition.as_deref(), it.contacts, it.resolved))
                .collect();
            assert_eq!(counts, [(None, 1, 0), (Some("complaint"), 1, 0), (Some("sold"), 1, 1)]);
        }
    }
}

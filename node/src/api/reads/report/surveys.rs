//! Sums the survey answers of handled contacts.
//!
//! An answer is an amendment, which precedes the contact's record if the agent was still in
//! wrap-up, and otherwise follows it.

use std::collections::BTreeMap;
use std::ops::{ControlFlow, Range};
use std::sync::Arc;

use acd::ids::ContactId;
use acd::record::{Amended, ContactRecord, Outcome, Record};
use acd::report::{LATE_AFTER, ReportSpec, Subject};
use acd::time::{LogTime, Millis};
use proto::api::v1 as api;
use storage::records::{LoggedRecord, RecordStore};

use super::aggregation::{AggregationError, visit_all};
use super::dispositions::{CONTACTS_MAX, row_of};

/// How long after a contact closes its answers still count.
const ANSWER_WINDOW: Millis = Millis::days(7);

/// The parameters of a survey report.
pub(super) struct SurveyQuery {
    pub subject: Subject,
    /// The period in which the contacts closed.
    pub time: Range<LogTime>,
    pub spec: ReportSpec,
}

/// A contact that the report counts.
struct HandledContact {
    /// The row's interval and id.
    row: (LogTime, String),
    /// When answers under the contact's id belong to this contact, since ids can be reused.
    window: Range<LogTime>,
}

/// One question's answers by contact id, with their times, in log order.
#[derive(Default)]
struct Answers(BTreeMap<ContactId, Vec<(LogTime, u8)>>);

impl Answers {
    fn last(&self, id: &ContactId, window: &Range<LogTime>) -> Option<u8> {
        self.0.get(id)?.iter().rfind(|(at, _)| window.contains(at)).map(|(_, score)| *score)
    }
}

impl SurveyQuery {
    /// Returns the report's rows, and whether records may be missing.
    pub fn run(
        &self,
        records: &RecordStore,
        recent: &[Arc<LoggedRecord>],
        is_wanted: impl Fn() -> bool,
    ) -> Result<(Vec<api::SurveyRow>, bool), AggregationError> {
        let mut contacts: BTreeMap<ContactId, HandledContact> = BTreeMap::new();
        let mut replaced = Vec::new();
        let (mut csat, mut nps) = (Answers::default(), Answers::default());
        let mut is_too_large = false;
        let start = LogTime(self.time.start.0.saturating_sub(LATE_AFTER.0));
        let written = start..self.time.end.plus(ANSWER_WINDOW);
        let is_complete = visit_all(records, recent, written, |logged| {
            match &logged.record {
                Record::Contact(record) => {
                    if let Some((id, mut earlier)) = contacts.remove_entry(&record.contact) {
                        earlier.window.end = earlier.window.end.min(record.arrived);
                        replaced.push((id, earlier));
                    }
                    contacts.extend(self.select(record).map(|it| (record.contact.clone(), it)));
                }
                Record::Amendment(amendment) => {
                    let (answers, score) = match amendment.what {
                        Amended::Csat(score) => (&mut csat.0, score),
                        Amended::Nps(score) => (&mut nps.0, score),
                        _ => return ControlFlow::Continue(()),
                    };
                    let answers = answers.entry(amendment.contact.clone()).or_default();
                    answers.push((logged.timestamp, score));
                }
                _ => {}
            }
            let sizes = [contacts.len() + replaced.len(), csat.0.len(), nps.0.len()];
            is_too_large = sizes.iter().any(|size| *size > CONTACTS_MAX);
            match !is_too_large && is_wanted() {
                true => ControlFlow::Continue(()),
                false => ControlFlow::Break(()),
            }
        })?;
        if is_too_large {
            return Err(AggregationError::TooManyContacts);
        }
        let mut rows = BTreeMap::new();
        for (id, HandledContact { row, window }) in contacts.into_iter().chain(replaced) {
            add_contact(
                rows.entry(row).or_default(),
                csat.last(&id, &window),
                nps.last(&id, &window),
            );
        }
        let rows =
            rows.into_iter().map(|((from, id), row)| api::SurveyRow { from_ms: from.0, id, ..row });
        Ok((rows.collect(), !is_complete))
    }

    /// Returns the contact's place in the report, or `None` if the report does not count it.
    fn select(&self, record: &ContactRecord) -> Option<HandledContact> {
        let is_counted = record.outcome == Outcome::Handled
            && record.consult_of.is_none()
            && self.time.contains(&record.closed)
            && self.spec.channel.is_none_or(|channel| channel == record.channel);
        let id = row_of(record, self.subject).filter(|_| is_counted)?;
        let interval = self.spec.interval(record.closed).start.max(self.time.start);
        let window = record.arrived..record.closed.plus(ANSWER_WINDOW);
        Some(HandledContact { row: (interval, id), window })
    }
}

fn add_contact(row: &mut api::SurveyRow, csat: Option<u8>, nps: Option<u8>) {
    row.handled += 1;
    if let Some(score) = csat.map(u64::from) {
        row.csat_responses += 1;
        row.csat_sum += score;
        row.csat_sum_of_squares += score * score;
    }
    match nps {
        Some(0..=6) => row.detractors += 1,
        Some(7..=8) => row.passives += 1,
        Some(9..) => row.promoters += 1,
        None => {}
    }
}

#[cfg(test)]
mod tests {
    use acd::record::Amendment;
    use storage::testing::contact;

    use super::*;
    use crate::api::reads::service::testing::store_of;

    #[test]
    fn each_handled_contact_counts_its_own_last_answers() {
        let closed = |seq, at: u64, outcome| {
            let (arrived, closed) = (LogTime(at - 2), LogTime(at));
            let queue = contact(1).queue;
            let record = ContactRecord { arrived, closed, outcome, queue, ..contact(seq) };
            (at, Record::Contact(Box::new(record)))
        };
        let answer = |seq, at: u64, what| {
            (at, Record::Amendment(Box::new(Amendment { contact: contact(seq).contact, what })))
        };
        let all = [
            // During wrap-up, and before the period.
            answer(1, 9, Amended::Nps(9)),
            closed(1, 10, Outcome::Handled),
            closed(2, 11, Outcome::Handled),
            closed(3, 12, Outcome::Handled),
            closed(4, 13, Outcome::Abandoned),
            answer(4, 14, Amended::Nps(10)),
            answer(2, 15, Amended::Csat(0)),
            answer(2, 21, Amended::Csat(50)),
            answer(2, 22, Amended::Nps(6)),
            answer(3, 23, Amended::Nps(7)),
            // Another contact reuses the first id.
            answer(1, 29, Amended::Nps(0)),
            closed(1, 30, Outcome::Handled),
            answer(3, 12 + ANSWER_WINDOW.0, Amended::Csat(100)),
        ];
        let logged =
            |(index, record)| LoggedRecord { index, ordinal: 0, timestamp: LogTime(index), record };
        let all = all.map(logged);
        let (time, spec) = (LogTime(10)..LogTime(20), ReportSpec::default());
        let query = SurveyQuery { subject: Subject::Queue, time, spec };
        let expected = [api::SurveyRow {
            from_ms: 10,
            id: contact(1).queue.to_string(),
            handled: 3,
            csat_responses: 1,
            csat_sum: 50,
            csat_sum_of_squares: 2_500,
            promoters: 1,
            passives: 1,
            detractors: 1,
        }];
        for on_disk in [0, 1, 7] {
            let (_dir, store) = store_of(&all[..on_disk]);
            let recent: Vec<_> = all[on_disk..].iter().cloned().map(Arc::new).collect();
            assert_eq!(query.run(&store, &recent, || true).unwrap().0, expected);
        }
    }
}

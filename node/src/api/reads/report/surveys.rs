//! Sums the survey answers of handled contacts, from their [outcomes](super::outcomes).

use std::collections::BTreeMap;
use std::ops::Range;

use acd::report::{ReportSpec, Subject};
use acd::time::LogTime;
use proto::api::v1 as api;

use super::outcomes::{HandledContact, scan_outcomes, written_for};
use super::totals::{Counts, TotalPart, select_sections};
use super::{AggregationError, COUNTS_MAX, Sources};

/// The counters of [`api::SurveyRow`] in their order, by id and by channel.
pub(super) type SurveyCounts = Counts<7>;

/// Returns a contact's contribution to [`SurveyCounts`].
pub(super) fn survey_counters(contact: &HandledContact, sign: i64) -> [i64; 7] {
    let score = contact.csat.map_or(0, i64::from);
    let has_nps = |scores: Range<u8>| i64::from(contact.nps.is_some_and(|it| scores.contains(&it)));
    let [promoters, passives, detractors] = [9..u8::MAX, 7..9, 0..7].map(has_nps);
    let responses = i64::from(contact.csat.is_some());
    [1, responses, score, score * score, promoters, passives, detractors].map(|count| sign * count)
}

/// The rows of a survey report, by the start of their interval.
#[derive(Default)]
struct SurveyRows {
    intervals: BTreeMap<LogTime, SurveyCounts>,
    len: usize,
}

impl SurveyRows {
    fn update<T>(&mut self, interval: LogTime, change: impl FnOnce(&mut SurveyCounts) -> T) -> T {
        let counts = self.intervals.entry(interval).or_default();
        let before = counts.row_count();
        let changed = change(counts);
        self.len += counts.row_count() - before;
        changed
    }

    fn check_limit(&self) -> Result<(), AggregationError> {
        if self.len > COUNTS_MAX { Err(AggregationError::TooManyRows(COUNTS_MAX)) } else { Ok(()) }
    }
}

/// Sums the answers of the handled contacts that closed in `time`. Also returns whether the records
/// that were read are complete.
pub(super) fn count_surveys(
    sources: &Sources<'_>,
    subject: Subject,
    time: &Range<LogTime>,
    spec: &ReportSpec,
) -> Result<(Vec<api::SurveyRow>, bool), AggregationError> {
    let mut rows = SurveyRows::default();
    // The selected channels share one row.
    let select = |channel: u32| spec.channel.is_none_or(|only| only as u32 == channel).then_some(0);
    let written = written_for(sources, time);
    let uncovered = sources.totals.read(TotalPart::Surveys(subject), written, |_, total| {
        let Some(sections) = select_sections(total, time, spec)? else { return Ok(false) };
        for (interval, section) in sections {
            rows.update(interval, |counts| counts.add_encoded(section, select))?;
        }
        rows.check_limit().map(|()| true)
    })?;
    let is_complete = scan_outcomes(sources, uncovered, time, |contact, sign| {
        if let Some((id, tag)) = contact.row(subject).zip(select(contact.channel as u32))
            && rows.check_limit().is_ok()
        {
            let interval = spec.interval(contact.closed).start.max(time.start);
            rows.update(interval, |counts| counts.add(id, tag, survey_counters(contact, sign)));
        }
    })?;
    rows.check_limit()?;
    let rows = rows.intervals.iter().flat_map(|(from, counts)| {
        counts.rows().map(|(id, _, counters)| to_wire(*from, id, counters))
    });
    Ok((rows.collect(), is_complete))
}

fn to_wire(from: LogTime, id: &str, counters: [u64; 7]) -> api::SurveyRow {
    let [handled, responses, csat_sum, csat_sum_of_squares, promoters, passives, detractors] =
        counters;
    api::SurveyRow {
        from_ms: from.0,
        id: id.to_owned(),
        handled: handled as u32,
        csat_responses: responses as u32,
        csat_sum,
        csat_sum_of_squares,
        promoters: promoters as u32,
        passives: passives as u32,
        detractors: detractors as u32,
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use acd::record::{Amended, Amendment, ContactRecord, Outcome, Record};
    use storage::records::LoggedRecord;
    use storage::testing::contact;

    use super::super::outcomes::AMENDMENT_WINDOW;
    use super::super::testing::sources;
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
            answer(3, 12 + AMENDMENT_WINDOW.0, Amended::Csat(100)),
        ];
        let logged =
            |(index, record)| LoggedRecord { index, ordinal: 0, timestamp: LogTime(index), record };
        let all = all.map(logged);
        let (time, spec) = (LogTime(10)..LogTime(20), ReportSpec::default());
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
            let counted = count_surveys(&sources(&store, &recent), Subject::Queue, &time, &spec);
            assert_eq!(counted.unwrap().0, expected);
        }
    }
}

//! Today's report by agent, kept up to date incrementally for the agent workspace.

use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::sync::Arc;

use acd::limits::REPORT_ROWS_MAX;
use acd::record::Record;
use acd::report::{Report, ReportSpec, Row, Subject};
use acd::time::{LogTime, Millis};
use storage::records::{LoggedRecord, RecordStore, SearchKey};
use tonic::Status;

use super::aggregation::{add_recorded, visit_matching};
use super::totals::TotalsReader;
use super::{AggregationError, Sources, StateFork, expand_to_quarters};

/// Today's figures of all agents. Each refresh reads only the interval statistics that were recorded
/// since the previous one.
#[derive(Default)]
pub(in crate::api) struct AgentsToday(Option<RecordedDay>);

/// The sum of a day's complete records.
struct RecordedDay {
    start: LogTime,
    /// The report has all interval statistics that began before this time.
    until: LogTime,
    report: Report,
}

impl AgentsToday {
    /// Returns each agent's row by id, and whether records may be missing.
    pub fn refresh(
        &mut self,
        fork: &StateFork,
        records: &RecordStore,
        recent: &[Arc<LoggedRecord>],
    ) -> Result<(BTreeMap<String, Row>, bool), Status> {
        let now = fork.now;
        let time = expand_to_quarters(&(fork.settings.day_start(now)..now.plus(Millis(1))));
        let (start, until) = (time.start, fork.pending_stats.since);
        let mut inputs = fork.inputs(Subject::Agent, time, ReportSpec::default());
        let mut today = inputs.unrecorded();
        inputs.time.end = LogTime(u64::MAX);

        let (report, lacks_some) = match self.0.take().filter(|day| day.start == start) {
            Some(mut day) => {
                let is_complete = day.advance(until, records, recent)?;
                (day.report, !is_complete)
            }
            None => {
                let totals = TotalsReader::new(records, fork, start);
                let sources = Sources { records, recent, totals, is_wanted: &|| true };
                let (time, spec) = (inputs.time.clone(), inputs.scale.clone());
                let mut report = Report::new(Subject::Agent, time, spec);
                let lacks_some = add_recorded(&sources, &inputs, &mut report)?;
                (report, lacks_some)
            }
        };
        for ((_, id), row) in report.rows() {
            today.add_row(start, id, row.clone());
        }
        if today.has_too_many_rows() || report.has_too_many_rows() {
            return Err(AggregationError::TooManyRows(REPORT_ROWS_MAX).into());
        }
        // Missing records would arrive out of order, and feature level 2 has no interval statistics.
        if !lacks_some && until > LogTime(0) {
            self.0 = Some(RecordedDay { start, until, report });
        }
        Ok((today.into_rows().into_iter().map(|((_, id), row)| (id, row)).collect(), lacks_some))
    }
}

impl RecordedDay {
    /// Adds the interval statistics that began before `until`. Returns whether they are complete.
    fn advance(
        &mut self,
        until: LogTime,
        records: &RecordStore,
        recent: &[Arc<LoggedRecord>],
    ) -> Result<bool, AggregationError> {
        let (new, written) = (self.until..until, self.until..LogTime(u64::MAX));
        let had_gaps = records.may_be_incomplete(&written);
        let by = SearchKey::Stats { agents: true };
        let is_undamaged = visit_matching(records, recent, by, written.clone(), |logged| {
            if matches!(&logged.record, Record::Tally(stats) if new.contains(&stats.since)) {
                self.report.add(&logged.record);
            }
            ControlFlow::Continue(())
        })?;
        Ok(is_undamaged && !had_gaps && !records.may_be_incomplete(&written))
    }
}

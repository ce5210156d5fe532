//! The state that a report needs, and the report intervals that follow from it.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use acd::Centre;
use acd::agent::Agent;
use acd::board::Board;
use acd::config::{Retention, ServiceTarget, Settings};
use acd::ids::QueueId;
use acd::limits::INTERVAL;
use acd::record::Record;
use acd::report::{AgentTime, IntervalStats, ReportSpec, Subject};
use acd::time::{LogTime, Millis};
use hours::{InvalidZone, TimeOutOfRange, Zone, day_starts, daypart_starts, week_starts};
use i18n::error_text;
use storage::records::ErasedCustomers;
use tonic::Status;

use super::aggregation::ReportInputs;
use super::{DAY, WEEK, current_state_record, targets};
use crate::errors;
use crate::leader::time_zone;

const HALF_HOUR: Millis = Millis::minutes(30);

/// A fork of the state, from which reports are computed without blocking the state machine.
pub(in crate::api) struct StateFork {
    pub board: Board,
    pub now: LogTime,
    pub settings: Settings,
    /// The time zone of the reporting days, or `None` if none is configured.
    pub(super) zone: Result<Option<Zone>, InvalidZone>,
    pub(super) retention: Retention,
    pub(super) erased: ErasedCustomers,
    /// Interval statistics that have not been recorded yet.
    pub(super) pending_stats: Arc<IntervalStats>,
    targets: BTreeMap<QueueId, ServiceTarget>,
    site_count: usize,
    feature_level: u32,
}

impl StateFork {
    /// Forks `centre`, copying nothing that grows with the roster.
    pub fn of(centre: &Centre) -> Self {
        Self {
            board: centre.board(),
            feature_level: centre.version(),
            now: centre.now(),
            settings: centre.settings().clone(),
            zone: time_zone(centre),
            retention: centre.retention(),
            erased: ErasedCustomers::by(centre),
            pending_stats: centre.interval_stats().clone(),
            targets: targets(centre),
            site_count: centre.tables().sites().count(),
        }
    }

    /// Returns the number of configured queues, agents or sites.
    pub(super) fn count(&self, subject: Subject) -> usize {
        match subject {
            Subject::Queue => self.targets.len(),
            Subject::Agent => self.board.agents().count(),
            Subject::Site => self.site_count,
        }
    }

    /// Returns the time zone of the reporting days, or `None` if none is configured.
    pub(super) fn reporting_zone(&self) -> Result<Option<Zone>, Status> {
        self.zone.clone().map_err(|error| {
            errors::failed_precondition(error_text!("report-time-zone-unreadable", error))
        })
    }

    /// Adds to `spec` the centre's reporting days, and the boundaries of its weekly or intraday
    /// intervals.
    pub(super) fn with_reporting_days(
        &self,
        time: &Range<LogTime>,
        spec: ReportSpec,
    ) -> Result<ReportSpec, Status> {
        let spec = ReportSpec { settings: self.settings.clone(), ..spec };
        // 15-minute intervals align in all time zones.
        let Some(every) = spec.every.filter(|every| *every > INTERVAL) else { return Ok(spec) };
        let dated = match self.reporting_zone()? {
            Some(zone) => with_local_boundaries(&zone, time, every, spec),
            None if every == WEEK => {
                explicit_week_starts(&spec.settings, time).map(|weeks| ReportSpec { weeks, ..spec })
            }
            None => Ok(spec),
        };
        dated.map_err(|error| errors::invalid_argument(errors::relayed(error)))
    }

    /// Builds the inputs of a report. `spec` must already contain its reporting days.
    pub(super) fn inputs(
        &self,
        subject: Subject,
        time: Range<LogTime>,
        spec: ReportSpec,
    ) -> ReportInputs {
        let now = self.now;
        let (mut states, mut times) = (Vec::new(), Vec::new());
        if subject == Subject::Agent {
            let current = self.board.agents().filter_map(|agent| current_state_record(agent, now));
            states.extend(current.map(|state| Record::Agent(Box::new(state))));
            times.extend(self.board.agents().filter_map(|agent: &Agent| {
                let (handling, available) = agent.spent(now);
                let time = AgentTime { handling, available };
                (time != AgentTime::default()).then(|| (agent.id().clone(), time))
            }));
        }
        let scale = ReportSpec { targets: self.targets.clone(), ..spec };
        let pending_stats = self.pending_stats.clone();
        let feature_level = self.feature_level;
        ReportInputs { subject, time, scale, states, times, now, feature_level, pending_stats }
    }
}

/// Computes the interval boundaries of `spec` in the local time of `zone`.
fn with_local_boundaries(
    zone: &Zone,
    time: &Range<LogTime>,
    interval: Millis,
    mut spec: ReportSpec,
) -> Result<ReportSpec, TimeOutOfRange> {
    // The settings list day starts only from yesterday onwards.
    spec.settings.day_starts = day_starts(zone, time.start)?;
    if interval == WEEK {
        spec.weeks = week_starts(zone, time)?;
    } else if interval > HALF_HOUR && interval < DAY {
        // Shorter intervals always align with local time, since clocks change by whole hours, or by
        // half an hour on Lord Howe Island.
        spec.parts = daypart_starts(zone, time, interval)?;
    }
    Ok(spec)
}

/// Returns the week starts in a period when reporting days are listed explicitly.
///
/// Such days have no weekday, so the weekday is taken at noon UTC, which falls on the same day in
/// nearly all countries.
fn explicit_week_starts(
    settings: &Settings,
    time: &Range<LogTime>,
) -> Result<Vec<LogTime>, TimeOutOfRange> {
    let around = LogTime(time.start.0.saturating_sub(DAY.0))..time.end.plus(DAY);
    let mondays = week_starts(&Zone::utc(), &around)?.into_iter();
    Ok(mondays.map(|monday| settings.day_start(monday.plus(Millis::hours(12)))).collect())
}

#[cfg(test)]
mod tests {
    use acd::ids::{AgentId, SiteId};
    use acd::record::{AgentRecord, AgentState};
    use acd::report::Report;

    use super::super::testing::fork_in;
    use super::*;

    #[test]
    fn invalid_time_zone_fails_reports_that_need_days() {
        let days = |zone, start, every| {
            let (fork, scale) = (fork_in(zone), ReportSpec { every, ..ReportSpec::default() });
            fork.with_reporting_days(&(LogTime(start)..LogTime(start)), scale)
        };
        for every in [None, Some(INTERVAL)] {
            assert!(days("Europe/Kiyv", 0, every).is_ok(), "{every:?}");
        }
        for every in [HALF_HOUR, DAY, WEEK] {
            let unreadable = days("Europe/Kiyv", 0, Some(every)).expect_err("no such time zone");
            let why = unreadable.message();
            assert!(why.contains("\"Europe/Kiyv\" is no time zone"), "{why}");
            let late = days("Europe/Kyiv", u64::MAX, Some(every)).expect_err("no such day");
            assert_eq!(late.message(), "the time is not between 1970 and 2999");
        }
    }

    #[test]
    fn intervals_follow_local_time_across_dst() {
        // The days of the DST changes in 2026.
        for (name, midnights) in [
            ("Europe/Kyiv", [1_774_735_200_000, 1_792_875_600_000]),
            ("Australia/Lord_Howe", [1_775_307_600_000, 1_791_034_200_000]),
        ] {
            let (fork, zone) = (fork_in(name), name.parse::<Zone>().unwrap());
            for midnight in midnights.map(LogTime) {
                let time = midnight..midnight.plus(Millis::days(2));
                let ready = Record::Agent(Box::new(AgentRecord {
                    agent: AgentId::new("anna").unwrap(),
                    site: SiteId::new("kyiv").unwrap(),
                    state: AgentState::Ready,
                    began: time.start,
                    ended: time.end,
                    set_by: None,
                }));
                for minutes in [15, 30, 45, 60, 90, 120, 180, 240, 360, 480, 720] {
                    let every = Millis::minutes(minutes);
                    let scale = ReportSpec { every: Some(every), ..ReportSpec::default() };
                    let scale = fork.with_reporting_days(&time, scale).unwrap();
                    let mut report = Report::new(Subject::Agent, time.clone(), scale);
                    report.add(&ready);
                    let rows: Vec<_> = report.rows().keys().map(|(from, _)| *from).collect();
                    let mut starts = daypart_starts(&zone, &time, every).unwrap();
                    starts.retain(|start| time.contains(start));
                    assert_eq!(rows, starts, "{minutes} minutes in {name}");
                }
            }
        }
    }
}

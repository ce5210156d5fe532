//! Historical reports.

mod aggregation;
mod dispositions;
mod state_history;
mod surveys;

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use acd::Centre;
use acd::agent::Agent;
use acd::codec::{channel_from_stored, outgoing_counters_to_stored, queue_counters_to_stored};
use acd::config::{ServiceTarget, Settings};
use acd::ids::{AgentId, PrincipalId, QueueId, SiteId};
use acd::limits::{INTERVAL, REPORT_ROWS_MAX};
use acd::metrics::{OutgoingCounters, QueueCounters, interval_start};
use acd::record::Record;
use acd::report::{AgentTime, RepeatCounters, ReportSpec, Row, Subject};
use acd::time::{LogTime, Millis};
use hours::{TimeOutOfRange, Zone, day_starts, daypart_starts, week_starts};
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use storage::records::{ErasedCustomers, Expiry, LoggedRecord, RecordStore};
use tonic::Status;

use self::aggregation::{
    AggregationError, ComparisonPeriod, RepeatsQuery, ReportInputs, aggregate_with_comparison,
    days_later,
};
use self::dispositions::count_dispositions;
use self::surveys::SurveyQuery;
use super::service::{PERMIT_TIMEOUT, ReadsService, Viewer, malformed};
use crate::api::auth::visibility::{VisibleScope, has_queue};
use crate::api::common::missing_records::unreadable_error;
use crate::errors;
use crate::leader::time_zone;
pub(in crate::api) use state_history::current_state_record;

const DAY: Millis = Millis::days(1);
const HALF_HOUR: Millis = Millis::minutes(30);
const WEEK: Millis = Millis::days(7);
/// Maximum period of a report, in days: enough for a year plus the same day of the previous year.
const DAYS_MAX: u64 = 400;
/// Maximum repeat-contact window, in days.
const REPEAT_DAYS_MAX: u32 = 31;

impl<RT: AsyncRuntime> ReadsService<RT> {
    pub(super) async fn report(
        &self,
        caller: &PrincipalId,
        request: api::GetReportRequest,
    ) -> Result<api::GetReportResponse, Status> {
        let subject = match request.subject() {
            api::ReportSubject::Queues => Subject::Queue,
            api::ReportSubject::Agents => Subject::Agent,
            api::ReportSubject::Sites => Subject::Site,
            api::ReportSubject::Unspecified => {
                return Err(errors::invalid_argument(error_text!("report-grouping-required")));
            }
        };
        let every = request.interval_ms.map(Millis);
        let fits = |every: Millis| {
            let divides_days = every.0.is_multiple_of(INTERVAL.0) && DAY.0.is_multiple_of(every.0);
            every == WEEK || every >= INTERVAL && divides_days
        };
        if every.is_some_and(|every| !fits(every)) {
            return Err(errors::invalid_argument(error_text!("report-invalid-interval")));
        }
        let channel = request.channel.map(channel_from_stored).transpose().map_err(malformed)?;
        let earlier_days = request.earlier_days;
        if earlier_days.is_some_and(|days| days == 0 || u64::from(days) > DAYS_MAX) {
            return Err(errors::invalid_argument(error_text!(
                "report-comparison-range",
                days = DAYS_MAX
            )));
        }
        let within = request.repeat_days.map(repeat_window).transpose()?;
        if within.is_some() && subject != Subject::Queue {
            return Err(errors::invalid_argument(error_text!("report-repeats-queues-only")));
        }
        // Run one report at a time, since each occupies a CPU for seconds. Dashboards use separate
        // permits.
        let turn = RT::timeout(PERMIT_TIMEOUT, self.report_permits.clone().acquire_owned()).await;
        let busy = || errors::unavailable(error_text!("report-node-busy"));
        let turn = turn.map_err(|_| busy())?.map_err(|_| busy())?;
        let (from, to) = (LogTime(request.from_ms), request.to_ms.map(LogTime));
        // Reports cover whole quarters of an hour, and repeat contacts depend on later contacts.
        let end = to.filter(|to| within.is_none() && to.0 <= self.node.now().0 + DAY.0);
        let end = end.map_or(LogTime(u64::MAX), |to| expand_to_quarters(&(to..to)).end);
        let is_partial = self.is_incomplete_before(end);
        let taken =
            self.read_state(Viewer::Caller(caller), request.linearizable, |centre, scope| {
                let now = centre.now().plus(Millis(1));
                let time = expand_to_quarters(&(from..to.unwrap_or(now).min(now)));
                if time.end.since(time.start).0 > DAYS_MAX * DAY.0 {
                    return Err(errors::invalid_argument(error_text!(
                        "report-period-too-long",
                        days = DAYS_MAX
                    )));
                }
                let scale = ReportSpec { every, channel, ..ReportSpec::default() };
                let earlier = earlier_days
                    .map(|days| comparison_period(centre, subject, &time, &scale, days));
                let earlier = earlier.transpose()?;
                let scale = with_reporting_days(centre, &time, scale)?;
                let inputs = report_inputs(centre, subject, time, scale);
                let repeats = within.map(|within| {
                    let first = earlier.as_ref().map_or(inputs.time.start, |e| e.asked.time.start);
                    repeats_query(centre, within, first)
                });
                let has_expired = inputs.time.start < Expiry::at(now, centre.retention()).contacts;
                Ok((inputs, earlier, repeats.transpose()?, has_expired, scope.clone()))
            });
        let (freshness, (inputs, earlier, repeats, has_expired, scope)) = taken.await?;
        let dispositions = request.dispositions.then(|| (subject, inputs.time.clone()));
        let surveys = request.surveys.then(|| SurveyQuery {
            subject,
            time: inputs.time.clone(),
            spec: inputs.scale.clone(),
        });
        let (records, state) = (self.records.clone(), self.node.state().clone());
        let visible_scope = VisibleScope::new(&scope, &state);
        // Dropped with this future, so that the work stops if the client disconnects.
        let call = Arc::new(());
        let is_wanted = Arc::downgrade(&call);
        let added = RT::spawn_blocking(move || {
            // Fetch these before reading the disk, so that no record is missed in between.
            let recent = state.recent_records();
            let is_wanted = || is_wanted.strong_count() > 0;
            let added =
                aggregate_with_comparison(&records, &recent, inputs, earlier, repeats, is_wanted)?;
            let counted =
                dispositions.map(|query| count_dispositions(&records, &recent, query, is_wanted));
            let surveys = surveys.map(|query| query.run(&records, &recent, is_wanted));
            drop(turn);
            Ok((added, counted.transpose()?, surveys.transpose()?))
        });
        let added = added.await.map_err(errors::internal)?;
        drop(call);
        let ((report, mut incomplete), counted, surveys) = added.map_err(aggregation_status)?;
        let dispositions = counted.map(|(mut counts, lacks_some)| {
            incomplete |= lacks_some || has_expired;
            counts.retain(|count| is_in_scope(&visible_scope, subject, &count.id));
            api::DispositionReport { counts }
        });
        let surveys = surveys.map(|(mut rows, lacks_some)| {
            incomplete |= lacks_some || has_expired;
            rows.retain(|row| is_in_scope(&visible_scope, subject, &row.id));
            api::SurveyReport { rows }
        });
        if report.has_too_many_rows() {
            return Err(errors::invalid_argument(error_text!(
                "report-too-many-rows",
                rows = REPORT_ROWS_MAX
            )));
        }
        let rows = report.into_rows().into_iter();
        let rows = rows.filter(|((_, id), _)| is_in_scope(&visible_scope, subject, id));
        let rows = rows.map(|((from, id), row)| to_wire(from, id, row));
        let (rows, incomplete) = (rows.collect(), incomplete || is_partial);
        Ok(api::GetReportResponse {
            freshness: Some(freshness),
            rows,
            incomplete,
            dispositions,
            surveys,
            scoped: !scope.is_everything(),
        })
    }
}

/// Returns whether the row for a queue, agent or site is in scope. An agent's row covers all of the
/// agent's queues.
fn is_in_scope(visible_scope: &VisibleScope, subject: Subject, id: &str) -> bool {
    match subject {
        Subject::Queue => has_queue(visible_scope.scope(), id),
        Subject::Agent => AgentId::new(id).is_ok_and(|agent| visible_scope.has_agent_fully(&agent)),
        Subject::Site => SiteId::new(id).is_ok_and(|site| visible_scope.scope().has_site(&site)),
    }
}

/// The inputs for today's agent counters, which are aggregated on a blocking thread.
pub(in crate::api) struct AgentsToday(ReportInputs);

impl AgentsToday {
    pub(in crate::api) fn of(centre: &Centre) -> Self {
        let now = centre.now();
        let time = expand_to_quarters(&(centre.settings().day_start(now)..now.plus(Millis(1))));
        Self(report_inputs(centre, Subject::Agent, time, ReportSpec::default()))
    }

    /// Returns each agent's row by id, and whether records may be missing.
    pub(in crate::api) fn aggregate(
        self,
        records: &RecordStore,
        recent: &[Arc<LoggedRecord>],
    ) -> Result<(BTreeMap<String, Row>, bool), Status> {
        let added = aggregate_with_comparison(records, recent, self.0, None, None, || true);
        let (report, incomplete) = added.map_err(aggregation_status)?;
        let rows = report.into_rows().into_iter().map(|((_, id), row)| (id, row));
        Ok((rows.collect(), incomplete))
    }
}

fn aggregation_status(why: AggregationError) -> Status {
    match why {
        AggregationError::Unreadable(error) => unreadable_error(&error),
        AggregationError::TooManyCustomers => errors::invalid_argument(error_text!(
            "report-too-many-customers",
            rows = acd::limits::REPEAT_CUSTOMERS_MAX
        )),
        AggregationError::TooManyContacts => errors::invalid_argument(error_text!(
            "report-too-many-contacts",
            max = dispositions::CONTACTS_MAX
        )),
    }
}

/// Validates a repeat-contact window given in days.
pub(super) fn repeat_window(days: u32) -> Result<Millis, Status> {
    if days == 0 || days > REPEAT_DAYS_MAX {
        return Err(errors::invalid_argument(error_text!(
            "report-repeat-window-range",
            days = REPEAT_DAYS_MAX
        )));
    }
    Ok(Millis::days(days.into()))
}

/// Builds the inputs for counting repeat contacts in a report that starts at `start`.
fn repeats_query(centre: &Centre, window: Millis, start: LogTime) -> Result<RepeatsQuery, Status> {
    let now = centre.now();
    if let Some(retention) = centre.retention().contacts
        && now.since(start).0.saturating_add(window.0) > retention.0
    {
        let days = retention.0 / DAY.0;
        return Err(errors::invalid_argument(error_text!("report-repeats-beyond-retention", days)));
    }
    Ok(RepeatsQuery { window, now, forgotten: ErasedCustomers::by(centre) })
}

/// Builds the inputs for the comparison period, `days` earlier.
fn comparison_period(
    centre: &Centre,
    subject: Subject,
    time: &Range<LogTime>,
    spec: &ReportSpec,
    days: u32,
) -> Result<ComparisonPeriod, Status> {
    let (days, zone) = (days as i32, reporting_zone(centre)?);
    let before = |at| days_later(zone.as_ref(), at, -days);
    let time = expand_to_quarters(&(before(time.start)..before(time.end)));
    let spec = with_reporting_days(centre, &time, spec.clone())?;
    Ok(ComparisonPeriod { asked: report_inputs(centre, subject, time, spec), days, zone })
}

/// Returns the time zone of the reporting days, or `None` if none is configured.
fn reporting_zone(centre: &Centre) -> Result<Option<Zone>, Status> {
    time_zone(centre).map_err(|error| {
        errors::failed_precondition(error_text!("report-time-zone-unreadable", error))
    })
}

/// Adds to `spec` the centre's reporting days, and the boundaries of its weekly or intraday
/// intervals.
fn with_reporting_days(
    centre: &Centre,
    time: &Range<LogTime>,
    spec: ReportSpec,
) -> Result<ReportSpec, Status> {
    let spec = ReportSpec { settings: centre.settings().clone(), ..spec };
    // 15-minute intervals align in all time zones.
    let Some(every) = spec.every.filter(|every| *every > INTERVAL) else { return Ok(spec) };
    let zone = reporting_zone(centre)?;
    let dated = match &zone {
        Some(zone) => with_local_boundaries(zone, time, every, spec),
        None if every == WEEK => {
            explicit_week_starts(&spec.settings, time).map(|weeks| ReportSpec { weeks, ..spec })
        }
        None => Ok(spec),
    };
    dated.map_err(|error| errors::invalid_argument(errors::relayed(error)))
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

/// Builds the inputs of a report. `spec` must already contain its reporting days.
fn report_inputs(
    centre: &Centre,
    subject: Subject,
    time: Range<LogTime>,
    spec: ReportSpec,
) -> ReportInputs {
    let ended = centre.now();
    let states = centre.tables().agents().filter_map(|agent| current_state_record(agent, ended));
    let states = states.map(|state| Record::Agent(Box::new(state))).collect();
    let spent = |agent: &Agent| {
        let (handling, available) = agent.spent(ended);
        let time = AgentTime { handling, available };
        (time != AgentTime::default()).then(|| (agent.id().clone(), time))
    };
    let times = centre.tables().agents().filter_map(spent).collect();
    let spec = ReportSpec { targets: targets(centre), ..spec };
    ReportInputs {
        subject,
        time,
        scale: spec,
        states,
        times,
        now: ended,
        pending_stats: centre.interval_stats().clone(),
    }
}

/// Returns the current service level target of each queue.
pub(super) fn targets(centre: &Centre) -> BTreeMap<QueueId, ServiceTarget> {
    let queues = centre.tables().queues();
    queues.map(|queue| (queue.id().clone(), queue.config.target)).collect()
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

/// Expands a period to whole 15-minute intervals.
pub(super) fn expand_to_quarters(time: &Range<LogTime>) -> Range<LogTime> {
    let end = interval_start(time.end);
    let end = if end < time.end { end.plus(INTERVAL) } else { end };
    interval_start(time.start)..end
}

fn to_wire(from: LogTime, id: String, row: Row) -> api::ReportRow {
    let Row {
        contacts,
        outgoing,
        demand,
        quality,
        responses,
        ready,
        not_ready,
        unreachable,
        time: spent,
        repeats,
        earlier,
    } = row;
    let counted = contacts != QueueCounters::default();
    let time = |(reason, time): (String, Millis)| api::NotReadyTime { reason, ms: time.0 };
    let earlier = earlier.map(|earlier| Box::new(to_wire(from, id.clone(), *earlier)));
    api::ReportRow {
        from_ms: from.0,
        id,
        contacts: counted.then(|| queue_counters_to_stored(&contacts)),
        demand: demand.to_optional_stored(),
        quality: quality.to_optional_stored(),
        responses: responses.to_optional_stored(),
        ready_ms: ready.0,
        not_ready: not_ready.into_iter().map(time).collect(),
        unreachable_ms: unreachable.0,
        handling_ms: spent.handling.0,
        available_ms: spent.available.0,
        earlier,
        repeats: (repeats != RepeatCounters::default()).then(|| {
            let RepeatCounters { repeats, first_contacts, resolved, undecided, unknown } = repeats;
            api::RepeatCounters { repeats, first_contacts, resolved, undecided, unknown }
        }),
        outgoing: (outgoing != OutgoingCounters::default())
            .then(|| outgoing_counters_to_stored(&outgoing)),
    }
}

#[cfg(test)]
mod tests {
    use acd::command::{ClusterCommand, Command, ConfigCommand, Submission};
    use acd::record::{AgentRecord, AgentState};
    use acd::report::Report;
    use acd::text::Label;
    use acd::timetable::Rules;

    use super::*;

    #[test]
    fn period_is_expanded_to_whole_quarter_hours() {
        let of = |from, to| expand_to_quarters(&(LogTime(from)..LogTime(to)));
        assert_eq!(of(900_000, 1_800_000), LogTime(900_000)..LogTime(1_800_000));
        assert_eq!(of(900_001, 1_800_001), LogTime(900_000)..LogTime(2_700_000));
    }

    fn centre_in(zone: &str) -> Centre {
        let mut centre = Centre::new();
        let olena = PrincipalId::new("olena").unwrap();
        let init = ClusterCommand::Init {
            cluster: Label::new("test").unwrap(),
            site: SiteId::new("kyiv").unwrap(),
            admin: olena.clone(),
            replay: false,
            rules: Some(acd::limits::CLUSTER_VERSION_MAX),
        };
        let rules = Some(Rules::new(zone).unwrap());
        let days = ConfigCommand::PutTimetable { of: None, rules };
        for (index, command) in [(1, Command::from(init)), (2, days.into())] {
            let submission = Submission::new(olena.clone(), command);
            centre.apply(index, LogTime(0), submission, &mut Vec::new()).unwrap();
        }
        centre
    }

    #[test]
    fn invalid_time_zone_fails_reports_that_need_days() {
        let days = |zone, start, every| {
            let (centre, scale) = (centre_in(zone), ReportSpec { every, ..ReportSpec::default() });
            with_reporting_days(&centre, &(LogTime(start)..LogTime(start)), scale)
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
            let (centre, zone) = (centre_in(name), name.parse::<Zone>().unwrap());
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
                    let scale = with_reporting_days(&centre, &time, scale).unwrap();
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

//! `quorumcall report ivr`: containment by flow, and choices and hang-ups by step.

use acd::metrics::Ratio;
use clap::Args;
use client::ivr::{FlowReport, IvrOutcomes};
use client::period::ReportPeriod;
use i18n::tr;
use proto::api::v1 as api;
use serde::Serialize;

use super::coverage::{period_footer, with_period};
use crate::connection::ClusterConnection;
use crate::failure::{ErrorCode, Failure};
use crate::options::{Options, ReadArgs};
use crate::output::{
    Cell, ColumnType, Freshness, Heading, Printable, Sheet, Table, incomplete_warning, left,
    percent, right, whole,
};
use crate::records::clock::{CentreClock, TimePoint, parse_time_point};
use crate::records::report_args::FileArgs;
use crate::terminal::Terminal;

/// Arguments of `quorumcall report ivr`.
#[derive(Debug, Args)]
pub struct IvrReportArgs {
    /// Start of the period: a duration ago (7d), a date (2026-12-20, yesterday, today) or a time
    /// (2026-12-20T08:00), in the centre's reporting time zone or with a UTC offset (Z, +02).
    #[arg(long, value_name = "TIME", value_parser = parse_time_point, default_value = "today")]
    from: TimePoint,
    /// End of the period, exclusive, in the same formats as --from: a date means the start of that
    /// day [default: now].
    #[arg(long, value_name = "TIME", value_parser = parse_time_point)]
    to: Option<TimePoint>,
    #[command(flatten)]
    pub(super) file: FileArgs,
    #[command(flatten)]
    read: ReadArgs,
}

#[derive(Debug, Serialize)]
struct IvrReport {
    freshness: Freshness,
    from_ms: u64,
    to_ms: Option<u64>,
    flows: Vec<FlowReport>,
    /// Whether the responding node may lack records of the period.
    incomplete: bool,
    period: ReportPeriod,
    #[serde(skip)]
    clock: CentreClock,
}

pub(super) fn run(
    options: &Options,
    args: &IvrReportArgs,
    terminal: &mut dyn Terminal,
) -> Result<String, Failure> {
    let connection = ClusterConnection::open(options)?;
    let clock = CentreClock::of(&connection, args.read)?;
    let (from_ms, to_ms) = (clock.ms(args.from), args.to.map(|to| clock.ms(to)));
    if to_ms.is_some_and(|to_ms| to_ms <= from_ms) {
        return Err(Failure::new(
            ErrorCode::InvalidArgument,
            tr!("ivr-report-failed"),
            tr!("continuity-empty-period"),
            tr!("continuity-empty-period-remedy"),
        ));
    }
    let request = api::GetIvrReportRequest { from_ms, to_ms: to_ms.unwrap_or(u64::MAX) };
    let api::GetIvrReportResponse { freshness, incomplete, counts } = connection.read(request)?;
    let period = ReportPeriod::of_statistics(from_ms, to_ms, freshness.as_ref());
    let (freshness, flows) = (Freshness::of(freshness)?, FlowReport::of(&counts));
    let report = IvrReport { freshness, from_ms, to_ms, flows, incomplete, period, clock };
    let sheet = || with_period(report.sheet(), period, &report.clock);
    args.file.emit(options, &report, sheet, incomplete_warning(incomplete), terminal)
}

impl IvrReport {
    /// Returns one row for each choice and each outcome at a step.
    fn sheet(&self) -> Sheet {
        let texts =
            ["flow", "step", "choice", "outcome"].map(|it| Heading::new(it, ColumnType::Text));
        let mut rows = Vec::new();
        for FlowReport { flow, steps, .. } in &self.flows {
            for step in steps {
                let it = step.outcomes;
                let outcomes = [
                    ("contained", it.contained),
                    ("queued", it.queued),
                    ("callback", it.callback),
                    ("voicemail", it.voicemail),
                    ("transferred", it.transferred),
                    ("abandoned", it.abandoned),
                    ("disconnected", it.disconnected),
                ];
                let outcomes = outcomes.into_iter().filter(|(_, count)| *count > 0);
                let choices = step.choices.iter().map(|(choice, n)| (Some(&**choice), None, *n));
                let events = choices.chain(outcomes.map(|(outcome, n)| (None, Some(outcome), n)));
                rows.extend(events.map(|(choice, outcome, count)| {
                    let texts = [Some(&**flow), Some(&*step.step), choice, outcome].map(Cell::text);
                    texts.into_iter().chain([Cell::Count(count)]).collect()
                }));
            }
        }
        let columns = texts.into_iter().chain([Heading::new("count", ColumnType::Count)]).collect();
        Sheet {
            columns,
            rows,
            zone: self.clock.zone.time_zone().clone(),
            incomplete: self.incomplete,
        }
    }

    fn flow_table(&self) -> String {
        let mut table = Table::new([
            whole("FLOW"),
            right("SESSIONS"),
            right("CONTAINMENT"),
            right("QUEUED"),
            right("CALLBACKS"),
            right("VOICEMAILS"),
            right("TRANSFERRED"),
            right("ABANDONED"),
            right("DISCONNECTED"),
        ]);
        for FlowReport { flow, sessions, outcomes, .. } in &self.flows {
            let IvrOutcomes {
                contained,
                queued,
                callback,
                voicemail,
                transferred,
                abandoned,
                disconnected,
            } = *outcomes;
            table.row([
                flow.clone(),
                sessions.to_string(),
                percent(Ratio::new(contained, *sessions)),
                queued.to_string(),
                callback.to_string(),
                voicemail.to_string(),
                transferred.to_string(),
                abandoned.to_string(),
                disconnected.to_string(),
            ]);
        }
        table.text("no IVR sessions in this period")
    }

    fn step_table(&self) -> String {
        let choices = left("CHOICES").wrappable();
        let mut table =
            Table::new([whole("FLOW"), whole("STEP"), right("ENDED"), right("ABANDONED"), choices]);
        for FlowReport { flow, steps, .. } in &self.flows {
            for step in steps {
                let choices = step.choices.iter().map(|(choice, n)| format!("{choice}: {n}"));
                table.row([
                    flow.clone(),
                    step.step.clone(),
                    step.outcomes.total().to_string(),
                    step.outcomes.abandoned.to_string(),
                    choices.collect::<Vec<_>>().join(", "),
                ]);
            }
        }
        table.text("")
    }
}

impl Printable for IvrReport {
    fn table(&self) -> String {
        let mut parts = vec![self.flow_table()];
        parts.extend((!self.flows.is_empty()).then(|| self.step_table()));
        parts.extend(incomplete_warning(self.incomplete).map(|warning| format!("{warning}\n")));
        parts.push(tr!("report-definition-containment").into());
        parts.push(period_footer(self.period, &self.clock) + &self.freshness.footer());
        parts.join("\n")
    }
}

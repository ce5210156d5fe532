//! `quorumcall report surveys`: CSAT and NPS by queue, agent or site.

use acd::time::Millis;
use clap::{Args, ValueEnum};
use client::period::ReportPeriod;
use client::surveys::SurveyRow;
use i18n::tr;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use serde::Serialize;

use super::coverage::{omissions, period_footer, with_period};
use super::pages::read_pages;
use crate::connection::ClusterConnection;
use crate::failure::{ErrorCode, Failure};
use crate::options::values::parse_channel;
use crate::options::{Options, ReadArgs};
use crate::output::{Cell, ColumnType, Freshness, Heading, Printable, Sheet, Table, right, whole};
use crate::records::clock::{CentreClock, TimeArgs};
use crate::records::report_args::{FileArgs, parse_interval};
use crate::terminal::Terminal;

/// Arguments of `quorumcall report surveys`.
#[derive(Debug, Args)]
pub struct SurveysArgs {
    #[command(flatten)]
    time: TimeArgs,
    /// Count each contact under its last queue, its last agent, or that agent's site.
    #[arg(long, value_name = "KIND", value_enum, default_value = "queue")]
    group: SurveyGroup,
    /// Interval covered by each row, such as 30m, day or week.
    #[arg(long, value_name = "DURATION", value_parser = parse_interval)]
    by: Option<Millis>,
    /// Only contacts on this channel when they ended.
    #[arg(long, value_name = "CHANNEL", value_parser = parse_channel)]
    channel: Option<stored::Channel>,
    #[command(flatten)]
    pub(super) file: FileArgs,
    #[command(flatten)]
    read: ReadArgs,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum SurveyGroup {
    Queue,
    Agent,
    Site,
}

#[derive(Debug, Serialize)]
struct SurveyReport {
    freshness: Freshness,
    /// Whether the responding node may lack records of the period.
    incomplete: bool,
    /// Whether the caller has a scope, outside which rows are omitted.
    scoped: bool,
    period: ReportPeriod,
    rows: Vec<SurveyRow>,
    /// The same rows in whole points.
    #[serde(skip)]
    table_rows: Vec<SurveyRow>,
    #[serde(skip)]
    clock: CentreClock,
}

pub(super) fn run(
    options: &Options,
    args: &SurveysArgs,
    terminal: &mut dyn Terminal,
) -> Result<String, Failure> {
    let connection = ClusterConnection::open(options)?;
    let clock = CentreClock::of(&connection, args.read)?;
    let (from_ms, to_ms) = clock.range(&args.time);
    let subject = match args.group {
        SurveyGroup::Queue => api::ReportSubject::Queues,
        SurveyGroup::Agent => api::ReportSubject::Agents,
        SurveyGroup::Site => api::ReportSubject::Sites,
    };
    let request = api::GetReportRequest {
        linearizable: args.read.linearizable,
        subject: subject.into(),
        from_ms,
        to_ms,
        interval_ms: args.by.map(|by| by.0),
        channel: args.channel.map(Into::into),
        surveys: true,
        ..Default::default()
    };
    let (rows, last_page) = read_pages(&connection, request, |page| match page.surveys.take() {
        Some(surveys) => Ok(surveys.rows.into_iter().map(|row| (row.from_ms, row)).collect()),
        None => Err(Failure::new(
            ErrorCode::NodeFailed,
            tr!("survey-report-failed"),
            tr!("survey-report-old-node"),
            tr!("survey-report-old-node-remedy"),
        )),
    })?;
    let api::GetReportResponse { freshness, incomplete, scoped, .. } = last_page;
    let table_rows = rows.iter().map(|row| SurveyRow::rounded(row.clone(), 0)).collect();
    let rows = rows.into_iter().map(Into::into).collect();
    let period = ReportPeriod::of_statistics(from_ms, to_ms, freshness.as_ref());
    let freshness = Freshness::of(freshness)?;
    let report = SurveyReport { freshness, incomplete, scoped, period, rows, table_rows, clock };
    let sheet = || with_period(report.sheet(), period, &report.clock);
    args.file.emit(options, &report, sheet, omissions(incomplete, scoped).as_deref(), terminal)
}

impl SurveyReport {
    fn sheet(&self) -> Sheet {
        let columns = [
            ("from", ColumnType::Time),
            ("id", ColumnType::Text),
            ("handled", ColumnType::Count),
            ("csat_responses", ColumnType::Count),
            ("csat", ColumnType::Decimal),
            ("csat_margin", ColumnType::Decimal),
            ("nps_responses", ColumnType::Count),
            ("nps", ColumnType::Decimal),
            ("nps_margin", ColumnType::Decimal),
            ("promoters", ColumnType::Count),
            ("passives", ColumnType::Count),
            ("detractors", ColumnType::Count),
        ];
        let count = |count: u32| Cell::Count(count.into());
        let points = |points: Option<f64>| points.map_or(Cell::Empty, Cell::Decimal);
        let cells = |SurveyRow { from_ms, id, handled, csat, nps }: &SurveyRow| {
            let mut cells = vec![Cell::Time(*from_ms), Cell::Text(id.clone()), count(*handled)];
            cells.extend([count(csat.responses), points(csat.score), points(csat.margin)]);
            cells.extend([count(nps.responses), points(nps.score), points(nps.margin)]);
            cells.extend([nps.promoters, nps.passives, nps.detractors].map(count));
            cells
        };
        Sheet {
            columns: columns.map(|(name, kind)| Heading::new(name, kind)).into(),
            rows: self.rows.iter().map(cells).collect(),
            zone: self.clock.zone.time_zone().clone(),
            incomplete: self.incomplete,
        }
    }
}

impl Printable for SurveyReport {
    fn table(&self) -> String {
        let mut table = Table::new([
            whole("FROM"),
            whole("ID"),
            right("HANDLED"),
            right("CSAT"),
            right("CSAT ANSWERS"),
            right("NPS"),
            right("NPS ANSWERS"),
        ]);
        let estimate = |score: Option<f64>, margin: Option<f64>| match score.zip(margin) {
            Some((score, margin)) => format!("{} ±{margin}", score as i32),
            None => "-".to_owned(),
        };
        for SurveyRow { from_ms, id, handled, csat, nps } in &self.table_rows {
            table.row([
                self.clock.text(*from_ms),
                id.clone(),
                handled.to_string(),
                estimate(csat.score, csat.margin),
                csat.responses.to_string(),
                estimate(nps.score, nps.margin),
                nps.responses.to_string(),
            ]);
        }
        let mut parts = vec![table.text("no handled contacts in this period")];
        parts.extend(omissions(self.incomplete, self.scoped).map(|lines| lines + "\n"));
        parts.push(tr!("report-definition-surveys").into());
        parts.push(period_footer(self.period, &self.clock) + &self.freshness.footer());
        parts.join("\n")
    }
}

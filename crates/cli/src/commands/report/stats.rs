//! `quorumcall report queues`, `agents` and `sites`.

use acd::metrics::{QueueCounters, Ratio};
use acd::report::RepeatCounters;
use acd::time::Millis;
use clap::Args;
use client::period::ReportPeriod;
use i18n::tr;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use serde::Serialize;

use super::coverage::{omissions, period_footer, with_period};
use super::pages::read_pages;
use super::row::{self, Row};
use crate::connection::ClusterConnection;
use crate::failure::Failure;
use crate::options::values::parse_channel;
use crate::options::{Options, ReadArgs};
use crate::output::{
    Cell, Column, ColumnType, Freshness, Heading, OutgoingCounters, Printable, Sheet, Table,
    duration, left, mean_duration, percent, print, right,
};
use crate::records::clock::{CentreClock, TimeArgs};
use crate::records::report_args::{FileArgs, parse_interval};
use crate::terminal::Terminal;
use crate::text::labels;

/// The number of rows that are converted to a file's cells at once, which take about 100 MB.
const ROWS_PER_BATCH: usize = 50_000;

/// Arguments of `quorumcall report queues`.
#[derive(Debug, Args)]
pub struct QueuesArgs {
    /// Report repeat contacts and first-contact resolution instead, with a window of this many days
    /// after an answered contact (7 if omitted).
    #[arg(long, value_name = "DAYS", value_parser = clap::value_parser!(u32).range(1..=31), num_args = 0..=1, default_missing_value = "7", conflicts_with_all = ["calls", "quality", "responses"])]
    pub repeats: Option<u32>,
    /// Options common to all reports.
    #[command(flatten)]
    pub numbers: StatsArgs,
}

/// Arguments of `quorumcall report queues`, `agents` and `sites`.
#[derive(Debug, Args)]
pub struct StatsArgs {
    /// Report period, in whole 15-minute intervals.
    #[command(flatten)]
    pub time: TimeArgs,
    /// Interval covered by each row, such as 30m, day or week.
    #[arg(long, value_name = "DURATION", value_parser = parse_interval)]
    pub by: Option<Millis>,
    /// Compare with the same period this many days earlier (7 if omitted).
    #[arg(long, value_name = "DAYS", value_parser = clap::value_parser!(u32).range(1..=400), num_args = 0..=1, default_missing_value = "7")]
    pub compare: Option<u32>,
    /// Report agents' outbound calls to customers instead.
    #[arg(long)]
    pub calls: bool,
    /// Report the packet loss and jitter of softphone calls instead.
    #[arg(long, conflicts_with = "calls")]
    pub quality: bool,
    /// Report the first-response and resolution times of chats, e-mails and messages instead.
    #[arg(long, conflicts_with_all = ["calls", "quality"])]
    pub responses: bool,
    /// Count only opening hours, without the time spent waiting for the customer.
    #[arg(long, requires = "responses")]
    pub opening_hours: bool,
    /// Only contacts on this channel when they ended.
    #[arg(long, value_name = "CHANNEL", value_parser = parse_channel)]
    pub channel: Option<stored::Channel>,
    /// File output options.
    #[command(flatten)]
    pub file: FileArgs,
    /// Read options.
    #[command(flatten)]
    pub read: ReadArgs,
}

/// The figures that a report's table shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ReportTopic {
    Contacts,
    OutboundCalls,
    CallQuality,
    ResponseTimes,
}

impl StatsArgs {
    fn topic(&self) -> ReportTopic {
        match self {
            Self { calls: true, .. } => ReportTopic::OutboundCalls,
            Self { quality: true, .. } => ReportTopic::CallQuality,
            Self { responses: true, .. } => ReportTopic::ResponseTimes,
            _ => ReportTopic::Contacts,
        }
    }
}

pub(super) fn run(
    options: &Options,
    subject: api::ReportSubject,
    args: &StatsArgs,
    repeat_days: Option<u32>,
    terminal: &mut dyn Terminal,
) -> Result<String, Failure> {
    let conversation = ClusterConnection::open(options)?;
    let clock = CentreClock::of(&conversation, args.read)?;
    let (from_ms, to_ms) = clock.range(&args.time);
    let request = api::GetReportRequest {
        linearizable: args.read.linearizable,
        subject: subject.into(),
        from_ms,
        to_ms,
        interval_ms: args.by.map(|by| by.0),
        channel: args.channel.map(Into::into),
        earlier_days: args.compare,
        repeat_days,
        ..Default::default()
    };
    let (rows, answer) = read_pages(&conversation, request, |page| {
        let mut rows: Vec<_> =
            page.rows.drain(..).map(|row| (row.from_ms, Row::of(row, true))).collect();
        for (_, row) in rows.iter_mut().filter(|_| args.opening_hours) {
            row.responses = row.responses.map(|times| times.in_opening_hours());
        }
        Ok(rows)
    })?;
    let period = match args.compare {
        Some(_) => ReportPeriod::of_comparison(from_ms, to_ms, answer.freshness.as_ref()),
        None => ReportPeriod::of_statistics(from_ms, to_ms, answer.freshness.as_ref()),
    };
    let report = StatsReport {
        period,
        scoped: answer.scoped,
        freshness: Freshness::of(answer.freshness)?,
        incomplete: answer.incomplete,
        rows,
        of_agents: subject == api::ReportSubject::Agents,
        has_intervals: args.by.is_some(),
        compared_with: args.compare,
        repeat_days,
        topic: args.topic(),
        behind: drill_down_command(subject, args, repeat_days),
        clock,
    };
    let Some(file) = args.file.create()? else { return print(&report, options.output) };
    let sheet = |rows: &[Row]| with_period(report.sheet(from_ms, rows), period, &report.clock);
    let mut stdout = Vec::new();
    let summary =
        file.write(&sheet(&[]), report.rows.len() as u64, &mut stdout, &mut |writer| {
            let mut batches = report.rows.chunks(ROWS_PER_BATCH);
            batches.try_for_each(|rows| {
                sheet(rows).rows.iter().try_for_each(|row| writer.write_row(row))
            })
        })?;
    if let Some(warning) = report.warning() {
        terminal.say(&warning);
    }
    Ok(String::from_utf8_lossy(&stdout).into_owned() + &summary)
}

/// Returns the command line that lists the contacts behind a figure in the report.
fn drill_down_command(
    subject: api::ReportSubject,
    args: &StatsArgs,
    repeat_days: Option<u32>,
) -> String {
    let (subject_name, number) = match subject {
        api::ReportSubject::Agents => ("agent", "answered"),
        api::ReportSubject::Sites => ("site", "abandoned"),
        _ => ("queue", "abandoned"),
    };
    let number = match args.topic() {
        ReportTopic::Contacts => number,
        ReportTopic::OutboundCalls => "called",
        ReportTopic::CallQuality => "answered",
        ReportTopic::ResponseTimes => "handled",
    };
    let number = repeat_days
        .map_or_else(|| number.to_owned(), |days| format!("repeat --repeat-days {days}"));
    let channel = args.channel.map(|channel| format!(" --channel {}", labels::channel(channel)));
    let channel = channel.unwrap_or_default();
    format!("quorumcall report contacts --{subject_name} ID --counted-as {number}{channel}")
}

#[derive(Debug, Serialize)]
struct StatsReport {
    freshness: Freshness,
    /// Whether the responding node may be missing records for the period.
    incomplete: bool,
    /// Whether the caller has a scope, outside which rows are omitted.
    scoped: bool,
    period: ReportPeriod,
    rows: Vec<Row>,
    #[serde(skip)]
    of_agents: bool,
    #[serde(skip)]
    has_intervals: bool,
    /// How many days earlier the comparison period is, if there is one.
    #[serde(skip)]
    compared_with: Option<u32>,
    /// The window of repeat contacts and first-contact resolution, if requested.
    repeat_days: Option<u32>,
    #[serde(skip)]
    topic: ReportTopic,
    /// The command line that lists the contacts behind a figure in the report (drill-down).
    #[serde(skip)]
    behind: String,
    #[serde(skip)]
    clock: CentreClock,
}

impl StatsReport {
    fn contacts_table(&self) -> String {
        let columns = [
            left("FROM"),
            left("ID"),
            right("OFFERED"),
            right("ANSWERED"),
            right("WITHIN SL"),
            right("ABANDONED"),
            right("OTHER"),
            right("WAIT"),
            right("MAX WAIT"),
            right("AHT"),
            right("TRANSFERS"),
        ];
        let cells = |row: &Row| {
            let sums = row.contacts.sums();
            let otherwise = sums.offered.saturating_sub(sums.answered + sums.abandoned);
            let mean = |ratio: Ratio| ratio.scaled(1).map(mean_duration);
            [
                self.start(row),
                row.id.clone(),
                sums.offered.to_string(),
                sums.answered.to_string(),
                percent(sums.service_level().negative),
                sums.abandoned.to_string(),
                otherwise.to_string(),
                mean(sums.asa_ms()).unwrap_or_default(),
                mean_duration(sums.wait_max_ms),
                mean(sums.aht_ms()).unwrap_or_default(),
                sums.transferred.to_string(),
            ]
        };
        self.build_table(columns, cells).text("no activity in this period")
    }

    fn repeats_table(&self) -> String {
        let columns = [
            left("FROM"),
            left("ID"),
            right("REPEATS"),
            right("FIRST CONTACTS"),
            right("RESOLVED"),
            right("FCR"),
            right("PENDING"),
            right("UNKNOWN"),
        ];
        let cells = |row: &Row| {
            let sums = row::repeats(row);
            let RepeatCounters { repeats, first_contacts, resolved, undecided, unknown } = sums;
            [
                self.start(row),
                row.id.clone(),
                repeats.to_string(),
                first_contacts.to_string(),
                resolved.to_string(),
                percent(sums.resolution()),
                undecided.to_string(),
                unknown.to_string(),
            ]
        };
        self.build_table(columns, cells).text("no activity in this period")
    }

    fn calls(&self) -> String {
        let columns = [left("FROM"), left("ID"), right("DIALLED"), right("REACHED"), right("TALK")];
        let cells = |row: &Row| {
            let OutgoingCounters { calls, reached, talk_ms, .. } = row.outgoing;
            let start = self.start(row);
            [start, row.id.clone(), calls.to_string(), reached.to_string(), duration(talk_ms)]
        };
        self.build_table(columns, cells).text("no activity in this period")
    }

    fn quality_table(&self) -> String {
        let columns = [
            left("FROM"),
            left("ID"),
            right("PACKETS"),
            right("PACKET LOSS"),
            right("JITTER (MS)"),
        ];
        let cells = |row: &Row| {
            let figures = row.quality.map(|it| {
                [it.packets.to_string(), percent(it.packet_loss()), it.jitter_ms.to_string()]
            });
            let [packets, loss, jitter] = figures.unwrap_or_default();
            [self.start(row), row.id.clone(), packets, loss, jitter]
        };
        self.build_table(columns, cells).text("no activity in this period")
    }

    fn responses_table(&self) -> String {
        let columns = [
            left("FROM"),
            left("ID"),
            right("RESPONDED"),
            right("FIRST RESPONSE"),
            right("RESOLVED"),
            right("RESOLUTION TIME"),
        ];
        let cells = |row: &Row| {
            let times = row.responses.unwrap_or_default();
            [
                self.start(row),
                row.id.clone(),
                times.responded.to_string(),
                times.mean_first_response_ms.map(mean_duration).unwrap_or_default(),
                times.resolved.to_string(),
                times.mean_resolution_ms.map(mean_duration).unwrap_or_default(),
            ]
        };
        self.build_table(columns, cells).text("no activity in this period")
    }

    fn agents_table(&self) -> String {
        let columns = [
            left("FROM"),
            left("AGENT"),
            right("ANSWERED"),
            right("TRANSFERS"),
            right("DECLINED"),
            right("MISSED (RONA)"),
            right("TALK"),
            right("HOLD"),
            right("WRAP-UP"),
            right("READY"),
            right("OCCUPANCY"),
            left("NOT READY"),
        ];
        let cells = |row: &Row| {
            let sums = row.contacts.sums();
            [
                self.start(row),
                row.id.clone(),
                sums.answered.to_string(),
                sums.transferred.to_string(),
                sums.declined.to_string(),
                sums.rona.to_string(),
                duration(sums.talk_ms),
                duration(sums.hold_ms),
                duration(sums.wrap_up_ms),
                duration(row.ready_ms),
                percent(row.time().occupancy()),
                row::format_reasons(row),
            ]
        };
        self.build_table(columns, cells).text("no agent activity in this period")
    }

    /// Builds the table. The first two cells identify a row; the others are followed by the
    /// comparison period's figure in brackets, if there is one.
    fn build_table<const N: usize>(
        &self,
        columns: [Column; N],
        cells: impl Fn(&Row) -> [String; N],
    ) -> Table<N> {
        let nothing = Row::of(api::ReportRow::default(), true);
        let mut table = Table::new(columns);
        for row in &self.rows {
            let mut now = cells(row);
            if self.compared_with.is_some() {
                let before = cells(row.earlier.as_deref().unwrap_or(&nothing));
                for (cell, before) in now.iter_mut().zip(before).skip(2) {
                    let before = if before.is_empty() { "–" } else { &before };
                    *cell = format!("{cell} ({before})").trim_start().to_owned();
                }
            }
            table.row(now);
        }
        table
    }

    fn start(&self, row: &Row) -> String {
        if self.has_intervals {
            self.clock.text(row.from_ms)
        } else {
            tr!("report-row-total").into()
        }
    }

    /// Builds the spreadsheet for some of the report's `rows`, with all counters.
    fn sheet(&self, from_ms: u64, rows: &[Row]) -> Sheet {
        let mut numbers = row::contact_columns();
        if self.of_agents {
            numbers.extend(row::agent_columns(&self.rows));
        }
        if self.repeat_days.is_some() {
            numbers.extend(row::repeat_columns());
        }
        // Append newer columns, so that existing ones keep their positions.
        let mut groups = vec![numbers, row::service_level_columns(), row::outbound_columns()];
        groups.extend((self.topic == ReportTopic::CallQuality).then(row::quality_columns));
        groups.extend((self.topic == ReportTopic::ResponseTimes).then(row::response_columns));
        groups.push(row::ratio_columns());
        let mut columns =
            vec![Heading::new("from", ColumnType::Time), Heading::new("id", ColumnType::Text)];
        for group in &groups {
            columns.extend(group.iter().map(|column| column.heading.clone()));
            if self.compared_with.is_some() {
                columns.extend(group.iter().map(|column| {
                    let Heading { name, kind } = &column.heading;
                    Heading::new(format!("earlier_{name}"), *kind)
                }));
            }
        }
        columns.extend(self.repeat_days.map(|_| Heading::new("repeat_days", ColumnType::Count)));
        let nothing = Row::of(api::ReportRow::default(), true);
        let cells = |row: &Row| {
            let from = if self.has_intervals { row.from_ms } else { from_ms };
            let mut cells = vec![Cell::Time(from), Cell::Text(row.id.clone())];
            let earlier = row.earlier.as_deref().unwrap_or(&nothing);
            for group in &groups {
                cells.extend(group.iter().map(|column| column.cell(row)));
                if self.compared_with.is_some() {
                    cells.extend(group.iter().map(|column| column.cell(earlier)));
                }
            }
            cells.extend(self.repeat_days.map(|days| Cell::Count(days.into())));
            cells
        };
        let rows = rows.iter().map(cells).collect();
        Sheet {
            columns,
            rows,
            zone: self.clock.zone.time_zone().clone(),
            incomplete: self.incomplete,
        }
    }

    fn warning(&self) -> Option<String> {
        omissions(self.incomplete, self.scoped)
    }

    /// Returns the definitions of the table's derived figures.
    fn definitions(&self) -> Vec<String> {
        match (self.topic, self.repeat_days) {
            (ReportTopic::OutboundCalls | ReportTopic::CallQuality, _) => Vec::new(),
            (ReportTopic::ResponseTimes, _) => vec![tr!("report-definition-responses").into()],
            (ReportTopic::Contacts, Some(days)) => vec![tr!("report-definition-fcr", days)],
            (ReportTopic::Contacts, None) if self.of_agents => {
                vec![tr!("report-definition-occupancy").into()]
            }
            (ReportTopic::Contacts, None) => {
                let mut total = QueueCounters::default();
                self.rows.iter().for_each(|row| total.merge(row.contacts.sums()));
                let QueueCounters { abandoned, short_abandons: short, offered, .. } = total;
                let rate = percent(total.abandon_rate());
                vec![
                    tr!("report-definition-service-level").into(),
                    tr!("report-definition-abandon-rate", abandoned, short, offered, rate),
                    tr!("report-definition-means").into(),
                ]
            }
        }
    }
}

impl Printable for StatsReport {
    fn table(&self) -> String {
        let rows = match self.topic {
            ReportTopic::OutboundCalls => self.calls(),
            ReportTopic::CallQuality => self.quality_table(),
            ReportTopic::ResponseTimes => self.responses_table(),
            ReportTopic::Contacts if self.of_agents => self.agents_table(),
            ReportTopic::Contacts if self.repeat_days.is_some() => self.repeats_table(),
            ReportTopic::Contacts => self.contacts_table(),
        };
        let mut text = rows + "\n";
        if let Some(warning) = self.warning() {
            text += &warning;
            text.push('\n');
        }
        if let Some(days) = self.compared_with {
            text += &tr!("report-comparison-note", days);
            text.push('\n');
        }
        let calls = self.rows.iter().map(|row| u64::from(row.outgoing.calls)).sum::<u64>();
        if calls > 0 && self.topic != ReportTopic::OutboundCalls {
            text += &tr!("report-outbound-calls-note", calls);
            text.push('\n');
        }
        if !self.rows.is_empty() {
            text.extend(self.definitions().into_iter().map(|line| line + "\n"));
            text += &tr!("report-drill-down-hint", command = self.behind);
            text.push('\n');
        }
        text += tr!("report-open-contacts-note");
        text.push('\n');
        text + &period_footer(self.period, &self.clock) + &self.freshness.footer()
    }
}

//! `quorumcall report quality`: the mean scores of sampled reviews, by agent or by item.

use clap::Args;
use client::period::ReportPeriod;
use client::scores::{AgentQuality, ItemQuality, MeanScore};
use i18n::tr;
use proto::api::v1 as api;
use serde::Serialize;

use super::coverage::{period_footer, with_period};
use crate::commands::review::ReviewFilterArgs;
use crate::connection::ClusterConnection;
use crate::failure::Failure;
use crate::options::{Options, ReadArgs};
use crate::output::{
    Cell, ColumnType, Freshness, Heading, Printable, Sheet, Table, decimal, incomplete_warning,
    right, whole,
};
use crate::records::clock::CentreClock;
use crate::records::report_args::FileArgs;
use crate::terminal::Terminal;

/// Arguments of `quorumcall report quality`.
#[derive(Debug, Args)]
pub struct QualityReportArgs {
    #[command(flatten)]
    filter: ReviewFilterArgs,
    /// Report by score card item instead of by agent.
    #[arg(long)]
    items: bool,
    #[command(flatten)]
    pub(super) file: FileArgs,
    #[command(flatten)]
    read: ReadArgs,
}

#[derive(Debug, Serialize)]
struct QualityReport {
    freshness: Freshness,
    overall: MeanScore,
    agents: Vec<AgentQuality>,
    items: Vec<ItemQuality>,
    /// Whether closed reviews may be missing.
    incomplete: bool,
    period: ReportPeriod,
    #[serde(skip)]
    clock: CentreClock,
    #[serde(skip)]
    is_by_item: bool,
}

pub(super) fn run(
    options: &Options,
    args: &QualityReportArgs,
    terminal: &mut dyn Terminal,
) -> Result<String, Failure> {
    let connection = ClusterConnection::open(options)?;
    let clock = CentreClock::of(&connection, args.read)?;
    let filter = args.filter.resolve(&clock);
    let period = ReportPeriod::elapsed(filter.from_ms.unwrap_or(0), filter.to_ms, clock.now_ms);
    let (linearizable, filter) = (args.read.linearizable, Some(filter));
    let response = connection.read(api::GetQualityReportRequest { linearizable, filter })?;
    if response.agents.is_empty() && !response.incomplete {
        args.filter.check_ids(&connection, terminal)?;
    }
    let report = QualityReport {
        freshness: Freshness::of(response.freshness)?,
        overall: response.overall.unwrap_or_default().into(),
        agents: response.agents.into_iter().map(Into::into).collect(),
        items: response.items.into_iter().map(Into::into).collect(),
        incomplete: response.incomplete,
        is_by_item: args.items,
        period,
        clock,
    };
    let sheet = || with_period(report.sheet(), period, &report.clock);
    args.file.emit(options, &report, sheet, incomplete_warning(report.incomplete), terminal)
}

/// Formats the count, the mean and the margin of error.
fn format_score(MeanScore { count, mean, margin }: MeanScore) -> [String; 3] {
    let [mean, margin] = [mean, margin].map(|it| it.map_or("–".into(), |it| decimal(it, 1)));
    [count.to_string(), mean, margin]
}

fn sheet_row(keys: &[&String], score: MeanScore, counts: &[u32]) -> Vec<Cell> {
    let mut row: Vec<_> = keys.iter().map(|key| Cell::text(Some(*key))).collect();
    row.push(Cell::Count(score.count.into()));
    row.extend([score.mean, score.margin].map(|it| it.map_or(Cell::Empty, Cell::Decimal)));
    row.extend(counts.iter().map(|count| Cell::Count(u64::from(*count))));
    row
}

impl QualityReport {
    fn sheet(&self) -> Sheet {
        let (keys, counts, rows): (&[&str], &[&str], _) = if self.is_by_item {
            let row = |it: &ItemQuality| sheet_row(&[&it.card, &it.item, &it.name], it.score, &[]);
            (&["card", "item", "name"], &[], self.items.iter().map(row).collect())
        } else {
            let rows = self.agents.iter().map(|it| {
                let counts = [
                    it.critical_failures,
                    it.disputed,
                    it.pending,
                    it.skipped,
                    it.too_few_contacts.into(),
                ];
                sheet_row(&[&it.agent], it.score, &counts)
            });
            let counts =
                &["critical_failures", "disputed", "pending", "skipped", "too_few_contacts"];
            (&["agent"], counts, rows.collect())
        };
        let mut columns: Vec<_> =
            keys.iter().map(|key| Heading::new(*key, ColumnType::Text)).collect();
        columns.push(Heading::new("count", ColumnType::Count));
        columns.extend(["mean", "margin"].map(|name| Heading::new(name, ColumnType::Decimal)));
        columns.extend(counts.iter().map(|name| Heading::new(*name, ColumnType::Count)));
        Sheet {
            columns,
            rows,
            zone: self.clock.zone.time_zone().clone(),
            incomplete: self.incomplete,
        }
    }

    fn agent_table(&self) -> String {
        let mut table = Table::new([
            whole("AGENT"),
            right("REVIEWS"),
            right("MEAN SCORE"),
            right("MARGIN"),
            right("CRITICAL FAILURES"),
            right("DISPUTED"),
            right("UNSCORED"),
            whole("SAMPLE"),
        ]);
        for row in &self.agents {
            let [count, mean, margin] = format_score(row.score);
            let [critical, disputed, pending] =
                [row.critical_failures, row.disputed, row.pending].map(|count| count.to_string());
            let sample = if row.too_few_contacts { tr!("review-too-few-contacts") } else { "" };
            table.row([
                row.agent.clone(),
                count,
                mean,
                margin,
                critical,
                disputed,
                pending,
                sample.into(),
            ]);
        }
        table.text("no reviews")
    }

    fn item_table(&self) -> String {
        let mut table = Table::new([
            whole("SCORE CARD"),
            whole("CRITERION"),
            right("REVIEWS"),
            right("MEAN SCORE"),
            right("MARGIN"),
        ]);
        for row in &self.items {
            let [count, mean, margin] = format_score(row.score);
            table.row([row.card.clone(), row.name.clone(), count, mean, margin]);
        }
        table.text("no reviews")
    }
}

impl Printable for QualityReport {
    fn table(&self) -> String {
        let [count, mean, margin] = format_score(self.overall);
        let mut parts = vec![if self.is_by_item { self.item_table() } else { self.agent_table() }];
        parts.push(tr!("review-report-overall", count, mean, margin) + "\n");
        parts.extend(incomplete_warning(self.incomplete).map(|warning| format!("{warning}\n")));
        parts.push(period_footer(self.period, &self.clock) + &self.freshness.footer());
        parts.join("\n")
    }
}

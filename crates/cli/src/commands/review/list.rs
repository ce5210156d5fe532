//! `quorumcall review list`.

use std::collections::BTreeSet;

use clap::Args;
use client::labels::{review_kind, review_status};
use client::period::ReportPeriod;
use i18n::tr;
use proto::api::v1 as api;
use proto::stored::v1::{ReviewKind, ReviewStatus};
use serde::Serialize;

use super::ReviewFilterArgs;
use super::row::ReviewRow;
use crate::commands::report::coverage::with_period;
use crate::connection::ClusterConnection;
use crate::failure::Failure;
use crate::options::values::parse_enum;
use crate::options::{Options, ReadArgs};
use crate::output::{
    Cell, ColumnType, Freshness, Heading, Printable, RowLimit, Sheet, Table, incomplete_warning,
    left, right, time, whole,
};
use crate::records::clock::CentreClock;
use crate::records::report_args::FileArgs;
use crate::terminal::Terminal;

/// The number of rows that a terminal shows by default.
const SCREEN_ROWS: u32 = 50;
/// The maximum number of reviews in a node's response.
const PAGE_REVIEWS_MAX: u32 = 500;

type SheetColumn = (&'static str, ColumnType, fn(&ReviewRow) -> Cell);

/// The columns of an export. One column per item follows them.
const COLUMNS: [SheetColumn; 15] = [
    ("review", ColumnType::Count, |row| Cell::Count(row.id)),
    ("contact", ColumnType::Text, |row| Cell::Id(row.contact.clone())),
    ("contact_at", ColumnType::Time, |row| Cell::Time(row.contact_ms)),
    ("channel", ColumnType::Text, |row| Cell::Text(row.channel.into())),
    ("queue", ColumnType::Text, |row| Cell::Text(row.queue.clone())),
    ("agent", ColumnType::Text, |row| Cell::Text(row.agent.clone())),
    ("kind", ColumnType::Text, |row| Cell::Text(row.kind.clone())),
    ("phrase_list", ColumnType::Text, |row| Cell::text(row.phrase_list.clone())),
    ("status", ColumnType::Text, |row| Cell::Text(row.status.clone())),
    ("card", ColumnType::Text, |row| Cell::Text(row.card.clone())),
    ("card_revision", ColumnType::Count, |row| Cell::Count(row.card_revision)),
    ("reviewer", ColumnType::Text, |row| Cell::Text(row.reviewers())),
    ("score", ColumnType::Count, |row| count(row.score)),
    ("critical_failure", ColumnType::Count, |row| Cell::Count(row.critical_failure.into())),
    ("disputes", ColumnType::Count, |row| Cell::Count(row.disputes.len() as u64)),
];

/// Arguments of `quorumcall review list`.
#[derive(Debug, Args)]
pub struct ReviewListArgs {
    #[command(flatten)]
    filter: ReviewFilterArgs,
    /// Only these statuses: pending, scored, disputed, final, cancelled, expired.
    #[arg(long, value_name = "STATUS", value_delimiter = ',', value_parser = |text: &str| parse_enum(text, review_status))]
    status: Vec<ReviewStatus>,
    /// Only these kinds: sampled, manual, low-csat, phrase, calibration.
    #[arg(long, value_name = "KIND", value_delimiter = ',', value_parser = |text: &str| parse_enum(text, review_kind))]
    kind: Vec<ReviewKind>,
    /// Maximum number of rows, keeping the most recent [default: 50 on a terminal, otherwise all].
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..), conflicts_with = "file")]
    last: Option<u32>,
    #[command(flatten)]
    pub(super) file: FileArgs,
    #[command(flatten)]
    read: ReadArgs,
}

#[derive(Debug, Serialize)]
struct ReviewList {
    freshness: Freshness,
    /// Whether closed reviews may be missing.
    incomplete: bool,
    /// Whether the limit cut off older reviews.
    more: bool,
    reviews: Vec<ReviewRow>,
}

pub(super) fn run(
    options: &Options,
    args: &ReviewListArgs,
    terminal: &mut dyn Terminal,
) -> Result<String, Failure> {
    let connection = ClusterConnection::open(options)?;
    let clock = CentreClock::of(&connection, args.read)?;
    let limit = match args.file.file {
        Some(_) => RowLimit::All,
        None => RowLimit::new(args.last, SCREEN_ROWS, options.output),
    };
    let filter = args.filter.resolve(&clock);
    let period = ReportPeriod::elapsed(filter.from_ms.unwrap_or(0), filter.to_ms, clock.now_ms);
    let mut request = api::ListReviewsRequest {
        linearizable: args.read.linearizable,
        filter: Some(filter),
        statuses: args.status.iter().copied().map(i32::from).collect(),
        kinds: args.kind.iter().copied().map(i32::from).collect(),
        limit: PAGE_REVIEWS_MAX,
        before: None,
    };
    let (mut reviews, mut incomplete) = (Vec::new(), false);
    let list = loop {
        let page = connection.read(request.clone())?;
        incomplete |= page.incomplete;
        reviews.extend(page.reviews.into_iter().map(ReviewRow::from));
        let more = reviews.len() > limit.rows();
        if more || page.next.is_none() {
            limit.check(more)?;
            reviews.truncate(limit.rows());
            break ReviewList {
                freshness: Freshness::of(page.freshness)?,
                incomplete,
                more,
                reviews,
            };
        }
        request.before = page.next;
    };
    if list.reviews.is_empty() && !incomplete {
        args.filter.check_ids(&connection, terminal)?;
    }
    let sheet = || with_period(list.sheet(&clock), period, &clock);
    args.file.emit(options, &list, sheet, incomplete_warning(incomplete), terminal)
}

fn count(value: Option<u32>) -> Cell {
    value.map_or(Cell::Empty, |value| Cell::Count(value.into()))
}

impl ReviewList {
    fn sheet(&self, clock: &CentreClock) -> Sheet {
        let items: BTreeSet<_> = self.reviews.iter().flat_map(|row| row.points.keys()).collect();
        let fixed = COLUMNS.iter().map(|(name, kind, _)| Heading::new(*name, *kind));
        let points =
            items.iter().map(|item| Heading::new(format!("points.{item}"), ColumnType::Count));
        let rows = self.reviews.iter().map(|row| {
            let points = items.iter().map(|item| count(row.points.get(*item).copied().flatten()));
            COLUMNS.iter().map(|(_, _, cell)| cell(row)).chain(points).collect()
        });
        Sheet {
            columns: fixed.chain(points).collect(),
            rows: rows.collect(),
            zone: clock.zone.time_zone().clone(),
            incomplete: self.incomplete,
        }
    }
}

/// Formats reviews as a table.
pub(super) fn review_table(reviews: &[ReviewRow]) -> String {
    let mut table = Table::new([
        right("ID"),
        whole("CONTACT"),
        left("TIME"),
        whole("QUEUE"),
        whole("AGENT"),
        left("KIND"),
        left("STATUS"),
        right("SCORE"),
        left("REVIEWER"),
    ]);
    for row in reviews {
        let [kind, status] = row.labels.clone();
        table.row([
            row.id.to_string(),
            row.contact.clone(),
            time(row.contact_ms),
            row.queue.clone(),
            row.agent.clone(),
            kind,
            status,
            row.score.map(|score| score.to_string()).unwrap_or_default(),
            row.reviewers(),
        ]);
    }
    table.text("no reviews")
}

impl Printable for ReviewList {
    fn table(&self) -> String {
        let notes = [
            self.more.then(|| tr!("transcript-more-matches")),
            incomplete_warning(self.incomplete),
        ];
        let mut parts = vec![review_table(&self.reviews)];
        parts.extend(notes.into_iter().flatten().map(|note| format!("{note}\n")));
        parts.push(self.freshness.footer());
        parts.join("\n")
    }
}

//! `quorumcall report contacts --file`.
//!
//! `--last` selects the newest contacts, but a file starts with the oldest, and its columns depend
//! on the scripts of all contacts. The rows therefore pass through [`ReversedRows`].

use std::io::{self, Write};

use acd::features::ivr::PATH_ATTRIBUTE;
use i18n::tr;
use proto::api::v1 as api;
use sheet_writer::{ReversedRows, SparseRow};

use super::pages::{ContactFilter, decode_row, read_pages};
use super::script_columns::ScriptColumns;
use super::{ContactsArgs, RecordRow, omissions};
use crate::commands::report::coverage::with_period;
use crate::connection::ClusterConnection;
use crate::failure::Failure;
use crate::output::{Cell, ColumnType, Heading, Sheet};
use crate::records::clock::CentreClock;
use crate::records::record::{Attribute, Record};
use crate::records::report_file::ReportFile;
use crate::terminal::{ProgressBar, Terminal};

/// The columns before the optional interval.
const FIRST_COLUMNS: [(&str, ColumnType); 20] = [
    ("arrived", ColumnType::Time),
    ("closed", ColumnType::Time),
    ("contact", ColumnType::Text),
    ("channel", ColumnType::Text),
    ("queue", ColumnType::Text),
    ("site", ColumnType::Text),
    ("agent", ColumnType::Text),
    ("customer", ColumnType::Text),
    ("outcome", ColumnType::Text),
    ("waited_s", ColumnType::Duration),
    ("talk_s", ColumnType::Duration),
    ("hold_s", ColumnType::Duration),
    ("wrap_up_s", ColumnType::Duration),
    ("transfers", ColumnType::Count),
    ("disposition", ColumnType::Text),
    ("resolved", ColumnType::Text),
    ("opinion", ColumnType::Count),
    ("recording", ColumnType::Text),
    ("attributes", ColumnType::Text),
    ("number", ColumnType::Text),
];
/// New columns go last, because scripts may select the others by position.
const ADDED_COLUMNS: [(&str, ColumnType); 3] =
    [("ivr_choices", ColumnType::Text), ("notes", ColumnType::Text), ("nps", ColumnType::Count)];

/// Writes the contacts that match `args` to `file`, and returns the summary to print.
pub(super) fn export(
    connection: &ClusterConnection,
    args: &ContactsArgs,
    file: ReportFile<'_>,
    terminal: &mut dyn Terminal,
    stdout: &mut dyn Write,
) -> Result<String, Failure> {
    let clock = CentreClock::of(connection, args.read)?;
    let request = api::ListRecordsRequest { newest_first: true, ..args.request(&clock) };
    let (range, limit) = ((request.from_ms, request.to_ms), args.last.map_or(u64::MAX, u64::from));
    let temporary_dir = file.temporary_dir();
    let spool_failed = |error: io::Error| Failure::write_failed(&temporary_dir, &error);
    let mut scripts = ScriptColumns::default();
    let mut bar = ProgressBar::new(terminal);

    let interval = args.by.map(|_| ("from", ColumnType::Time));
    let columns = FIRST_COLUMNS.into_iter().chain(interval).chain(ADDED_COLUMNS);
    let mut columns: Vec<_> = columns.map(|(name, kind)| Heading::new(name, kind)).collect();
    let mut rows = ReversedRows::new(file.format(), &columns, &temporary_dir);
    let in_campaign: ContactFilter<'_> = &|contact| args.matches_campaign(contact);
    let filter = args.campaign.is_some().then_some(in_campaign);
    let searched = args.period(range, clock.now_ms);
    let (mut spooled, mut oldest_ms) = (0_u64, searched.to_ms);
    let read = read_pages(connection, request, limit, filter, &mut |page| {
        spooled += page.len() as u64;
        file.check_capacity(spooled)?;
        for contact in page {
            let mut row = decode_row(contact)?;
            oldest_ms = row.record.contact.closed_ms;
            row.from_ms =
                args.by.map(|length| clock.interval_start(oldest_ms, length)).transpose()?;
            let script = row.record.contact.script.take();
            let texts = script.map(|result| scripts.add(result)).unwrap_or_default();
            let mut cells = Vec::with_capacity(columns.len());
            append_cells(row, &mut cells);
            rows.push(SparseRow { cells, texts }).map_err(spool_failed)?;
        }
        // The number of matches is unknown: reading ends at the limit or at the period's start.
        let length_ms = searched.to_ms.saturating_sub(searched.from_ms);
        let elapsed_ms = searched.to_ms.saturating_sub(oldest_ms);
        let by_time = elapsed_ms.saturating_mul(100) / length_ms.max(1);
        let label = tr!("export-progress-reading", contacts = spooled);
        bar.update(by_time.max(spooled * 100 / limit), 100, &label);
        Ok(())
    })?;

    columns.extend(scripts.headings());
    let sheet = Sheet {
        // This row receives the cells that are the same for all contacts.
        rows: vec![vec![Cell::Empty; columns.len()]],
        columns,
        zone: clock.zone.time_zone().clone(),
        incomplete: read.incomplete,
    };
    let sheet = with_period(sheet, args.period(range, read.now_ms), &clock);
    // The rows may go to the same terminal as the bar.
    let mut bar = (!file.is_stdout()).then_some(bar);
    let mut written = 0_u64;
    let summary = file.write(&sheet, read.contacts, stdout, &mut |writer| {
        while let Some(batch) = rows.pop()? {
            written += writer.write_batch(batch, &sheet)? as u64;
            if let Some(bar) = &mut bar {
                let label = tr!("export-progress-writing", contacts = written);
                bar.update(written, read.contacts, &label);
            }
        }
        Ok(())
    })?;
    drop(bar);
    for line in omissions(&clock, read.incomplete, read.deleted_before_ms, read.more) {
        terminal.say(&line);
    }
    Ok(summary)
}

/// Appends the cells of [`FIRST_COLUMNS`], the interval if any, and [`ADDED_COLUMNS`].
fn append_cells(row: RecordRow, cells: &mut Vec<Cell>) {
    let (waited_ms, choices, notes) = (row.waited_ms(), row.ivr_choices(), row.notes());
    let (csat, nps) = (row.csat(), row.nps());
    let Record { contact: record, attributes, .. } = row.record;
    let attributes = attributes.iter().filter(|it| it.name != PATH_ATTRIBUTE || choices.is_none());
    let attributes: Vec<_> =
        attributes.map(|Attribute { name, value }| [name.as_str(), value].join("=")).collect();
    cells.extend([
        Cell::Time(record.arrived_ms),
        Cell::Time(record.closed_ms),
        Cell::Id(row.contact),
        Cell::Text(record.channel.0),
        Cell::Text(record.queue),
        Cell::Text(record.site),
        Cell::text(record.agent),
        Cell::text(row.customer),
        Cell::Text(record.outcome.0),
        Cell::Duration(waited_ms),
        Cell::Duration(record.talk_ms),
        Cell::Duration(record.hold_ms),
        Cell::Duration(record.wrap_up_ms),
        Cell::Count(record.transfers.into()),
        Cell::text(record.disposition),
        Cell::yes_or_no(record.resolved),
        Cell::count(csat),
        Cell::text(record.recording),
        Cell::text(Some(attributes.join("; ")).filter(|text| !text.is_empty())),
        Cell::text(row.number),
    ]);
    cells.extend(row.from_ms.map(Cell::Time));
    cells.extend([Cell::text(choices), Cell::text(notes), Cell::count(nps)]);
}

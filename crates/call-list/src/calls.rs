//! Builds a campaign's list from a file.

use std::cmp::Reverse;
use std::collections::hash_map::Entry;
use std::collections::{BTreeMap, BTreeSet, HashMap};

use acd::features::campaigns::limits::{COLUMNS_MAX, ROW_BYTES_MAX, ROWS_MAX};
use dialler::consent::{ConsentRule, Effect};
use i18n::tr;
use proto::stored::v1::CallListRows;
use spreadsheet::{Row, Skip, excerpt};

use crate::columns::{Columns, MEANINGS, TIME_ZONE};
use crate::consent::{ConsentCheck, ValueDecisions};
use crate::layout::{Layout, NUMBER};
use crate::parts::{PendingRows, RowKey, divide};
use crate::report::UNDECIDED;
use crate::source::Source;
use crate::zones::{ZoneSpans, parse_zone};
use crate::{Decision, FileError, ImportReport, ListOptions, ProblemKind, StruckRows, scan};

/// A campaign's list.
#[derive(Debug, Default, PartialEq)]
pub struct CallList {
    /// The usable rows, in the file's order. Empty if a decision is open, or if there are invalid
    /// rows without `skip_invalid`.
    pub parts: Vec<CallListRows>,
    /// The names of the rows' attributes.
    pub columns: Vec<String>,
    pub first_number: Option<String>,
    pub rows_with_time_zone: usize,
    pub report: ImportReport,
}

/// Reads a campaign's list.
///
/// # Errors
///
/// Fails if an option is invalid, or the file as a whole is unreadable, empty or too large.
pub fn read_call_list(bytes: &[u8], options: &ListOptions) -> Result<CallList, FileError> {
    let source = Source::open(bytes, options, &MEANINGS)?;
    let list = Importer::run(&source, false)?;
    if options.skip_invalid && list.report.is_partial() {
        Importer::run(&source, true)
    } else {
        Ok(list)
    }
}

/// A sheet with a column of numbers.
struct ListSheet<'a> {
    index: usize,
    layout: &'a Layout,
    number: usize,
    columns: Columns,
    /// The index among the list's attributes, and the column, of each attribute.
    attributes: Vec<(usize, usize)>,
    /// Whether a stray separator could move a value out of a column about consent.
    can_shift: bool,
    /// The row that starts another table, to which the header does not apply.
    other_table: Option<u64>,
}

struct Importer<'a> {
    source: &'a Source<'a>,
    report: ImportReport,
    names: Vec<String>,
    pending: PendingRows,
    /// The line of each number that has been accepted.
    accepted: HashMap<u64, u32>,
    /// The line of each number's first refusal, or of a row whose consent is unknown.
    refused: HashMap<u64, u32>,
    /// The numbers of `refused` that certainly refuse calls.
    certain_refusals: BTreeSet<u64>,
    /// The first struck-through row that needs a decision.
    first_struck: Option<u64>,
    /// The IANA name for each spelling of a time zone.
    zones: BTreeMap<String, String>,
}

impl<'a> Importer<'a> {
    /// Reads the file. Unless `checks_all`, a heavily damaged file is only spot-checked.
    fn run(source: &'a Source<'a>, checks_all: bool) -> Result<CallList, FileError> {
        let mut importer = Self {
            source,
            report: ImportReport::new(source.file.account()),
            names: Vec::new(),
            pending: PendingRows::default(),
            accepted: HashMap::new(),
            refused: HashMap::new(),
            certain_refusals: BTreeSet::new(),
            first_struck: None,
            zones: BTreeMap::from([(String::new(), String::new())]),
        };
        let mut rows = 0;
        for mut sheet in importer.prepare_sheets()? {
            let index = sheet.index;
            source.read(index, |row| {
                if sheet.layout.is_header(row) {
                    importer.report.file.skip(index, row.number, Skip::Header);
                    return Ok(());
                }
                rows += 1;
                if rows > ROWS_MAX {
                    return Err(FileError::TooManyRows { max: ROWS_MAX });
                }
                if !checks_all && importer.report.skip_if_hopeless(index, row.number) {
                    return Ok(());
                }
                importer.add_row(&mut sheet, row)
            })?;
            sheet.columns.record(index, &mut importer.report);
        }
        importer.finish()
    }

    /// Returns the sheets that the user has selected, or else the most likely visible one.
    fn choose_sheets(&mut self) -> Vec<usize> {
        let (sheets, layouts) = (self.source.file.sheets(), &self.source.layouts);
        let eligible = sheets.iter().filter(|it| it.is_selected.unwrap_or(!it.is_hidden));
        let mut chosen: Vec<_> = eligible.map(|it| it.index).collect();
        if self.source.options.mapping.sheets.is_empty() {
            chosen.sort_by_key(|at| Reverse(layouts[*at].confidence));
            if let [first, second, ..] = chosen[..]
                && layouts[second].confidence.is_some_and(|it| it.has_numbers)
            {
                let [first, second] = [first, second].map(|at| excerpt(&sheets[at].name));
                self.report.decisions.push(Decision::SeveralSheets(first, second));
            }
            chosen.truncate(1);
        }
        chosen
    }

    /// Returns the sheets to import, and accounts for all others.
    fn prepare_sheets(&mut self) -> Result<Vec<ListSheet<'a>>, FileError> {
        let (source, chosen, mut sheets) = (self.source, self.choose_sheets(), Vec::new());
        let decisions = ValueDecisions::parse(&source.options.consent_values)?;
        for (index, layout) in source.layouts.iter().enumerate() {
            let name = &source.file.sheets()[index].name;
            let data = source.file.sample(index)?.split_off(layout.header_rows);
            let mut columns = Columns::detect(layout, name, &data, &decisions);
            if !chosen.contains(&index) {
                source.file.ignore_sheet(index, &mut self.report.file)?;
                self.collect_refusals(index, &columns.checks)?;
                continue;
            }
            source.use_sheet(index, ROWS_MAX, &mut self.report)?;
            let attributes = columns.choose_attributes(&mut self.names)?;
            let Some(number) = layout.number.filter(|_| layout.rival.is_none()) else {
                self.require_number_column(index)?;
                columns.record(index, &mut self.report);
                continue;
            };
            self.report.file.sheets[index].set_meaning(number, NUMBER);
            let can_shift = name.is_empty() && columns.checks.iter().any(ConsentCheck::is_decisive);
            sheets.push(ListSheet {
                index,
                layout,
                number,
                columns,
                attributes,
                can_shift,
                other_table: None,
            });
        }
        Ok(sheets)
    }

    /// Accounts for a sheet whose column of numbers the user must choose.
    fn require_number_column(&mut self, sheet: usize) -> Result<(), FileError> {
        let (layout, report) = (&self.source.layouts[sheet], &mut self.report);
        let decision = match layout.number.zip(layout.rival) {
            Some((first, second)) => {
                let [first, second] = [first, second].map(|column| {
                    report.file.sheets[sheet].set_meaning(column, UNDECIDED);
                    report.column_label(sheet, column)
                });
                Decision::SeveralNumberColumns(first, second)
            }
            None => self.source.missing_column()?,
        };
        report.decisions.push(decision);
        self.source.read(sheet, |row| {
            if layout.is_header(row) {
                report.file.skip(sheet, row.number, Skip::Header);
            } else {
                report.file.sheets[sheet].observe(row);
                skip_undecided(report, sheet, row);
            }
            Ok(())
        })
    }

    /// Honours the refusals in a sheet that is not imported.
    fn collect_refusals(&mut self, sheet: usize, checks: &[ConsentCheck]) -> Result<(), FileError> {
        let source = self.source;
        let (layout, name) = (&source.layouts[sheet], &source.file.sheets()[sheet].name);
        let lists_opt_outs =
            ConsentRule::for_headings(std::slice::from_ref(name)) == [ConsentRule::OptOut];
        source.read(sheet, |row| {
            let refuses = |it: &ConsentCheck| it.effect(row.cell(it.column)) == Effect::Exclude;
            if !layout.is_header(row) && (lists_opt_outs || checks.iter().any(refuses)) {
                let numbers = self.refuse(layout, row, layout.number.is_none());
                self.certain_refusals.extend(numbers);
            }
            Ok(())
        })
    }

    /// Excludes every number in `row`. In a column of numbers, or `in_any_column`, that includes the
    /// damaged ones. Returns the numbers.
    fn refuse(&mut self, layout: &Layout, row: &Row, in_any_column: bool) -> Vec<u64> {
        let (parser, mut numbers) = (&self.source.parser, Vec::new());
        let is_phone =
            |at: &usize| in_any_column || layout.number == Some(*at) || layout.phones.contains(at);
        for column in 0..row.cells.len() {
            if !is_phone(&column) {
                scan::find_numbers(row.cell(column), parser, &mut numbers);
                if row.value(column).is_some() {
                    scan::find_numbers(&row.unformatted(column), parser, &mut numbers);
                }
                continue;
            }
            match layout.parse(row, column, parser) {
                Ok(number) => numbers.push(number),
                Err(_) => {
                    scan::find_numbers(row.cell(column), parser, &mut numbers);
                    numbers.extend(parser.with_lost_prefix(row.cell(column)));
                }
            }
        }
        for number in &numbers {
            self.refused.entry(*number).or_insert(row.number as u32);
        }
        numbers
    }

    fn add_row(&mut self, sheet: &mut ListSheet<'_>, row: &Row) -> Result<(), FileError> {
        if sheet.layout.starts_other_table(row) {
            sheet.other_table = Some(row.number);
        }
        let written = row.cell(sheet.number);
        let remark = Some(written)
            .filter(|written| written.contains(char::is_alphabetic) && scan::has_digits(written));
        let comment = self.source.file.comments(sheet.index).of_row(row.number);
        let has_refusal = [remark, comment]
            .into_iter()
            .flatten()
            .any(|text| ConsentRule::Remarks.effect(text) != Effect::None);
        let (index, columns) = (sheet.index, &mut sheet.columns);
        self.report.file.sheets[index].observe(row);
        columns.watch_for_zones(row);
        let beyond = |width: usize| row.cells.iter().skip(width);
        let is_shifted = sheet.can_shift && beyond(columns.regular_width).any(|it| !it.is_empty())
            || beyond(columns.width).any(|it| ConsentRule::Possible.effect(it) != Effect::None);
        let damage =
            row.damage.map(ProblemKind::Damaged).or(is_shifted.then_some(ProblemKind::ExtraCells));
        let effect = match damage {
            // The consent of a damaged row is unknown, so another row must not stand in for it.
            Some(_) => Effect::Exclude,
            None if has_refusal || sheet.can_shift && columns.has_displaced_refusal(row) => {
                Effect::Exclude
            }
            None => columns
                .checks
                .iter_mut()
                .map(|it| it.count(row.cell(it.column)))
                .max()
                .unwrap_or(Effect::None),
        };
        let is_hidden = row.is_hidden && !self.source.options.mapping.include_hidden;
        let effect = match self.source.options.struck_rows {
            _ if !row.is_struck => effect,
            Some(StruckRows::Call) => effect,
            Some(StruckRows::Exclude) => Effect::Exclude,
            None => effect.max(Effect::Undecided),
        };
        if effect == Effect::Exclude || is_hidden && effect == Effect::Undecided {
            let numbers = self.refuse(sheet.layout, row, damage.is_some());
            if effect == Effect::Exclude && damage.is_none() {
                self.certain_refusals.extend(numbers);
            }
        }
        if is_hidden {
            self.report.file.skip(index, row.number, Skip::Hidden);
            return Ok(());
        }
        self.report.struck_rows += usize::from(row.is_struck);
        let number = match effect {
            Effect::Exclude => Err(damage.unwrap_or(ProblemKind::NoConsent)),
            Effect::Undecided
                if scan::has_digits(&row.unformatted(sheet.number))
                    || sheet.layout.prefix.is_some() =>
            {
                for check in columns.checks.iter_mut().filter(|it| !it.needs_decision) {
                    check.needs_decision =
                        check.effect(row.cell(check.column)) == Effect::Undecided;
                }
                if row.is_struck && self.source.options.struck_rows.is_none() {
                    self.first_struck.get_or_insert(row.number);
                }
                skip_undecided(&mut self.report, index, row);
                return Ok(());
            }
            Effect::Undecided => sheet
                .layout
                .parse(row, sheet.number, &self.source.parser)
                .and(Err(ProblemKind::NoConsent)),
            _ => sheet.layout.parse(row, sheet.number, &self.source.parser),
        };
        match number {
            Ok(number) => return self.accept(sheet, row, number),
            Err(kind) => self.report.reject(index, row.number, written, kind),
        }
        Ok(())
    }

    /// Stores a row with a valid number and consent, unless its other cells make it unusable.
    fn accept(&mut self, sheet: &ListSheet<'_>, row: &Row, number: u64) -> Result<(), FileError> {
        if let Some(line) = sheet.other_table {
            return Err(self.source.file.sheets()[sheet.index]
                .locate(tr!("list-file-other-table", line))
                .into());
        }
        let zone = sheet.columns.time_zone.map_or("", |at| row.cell(at));
        if !self.zones.contains_key(zone) {
            let Some(name) = parse_zone(zone) else {
                self.report.reject(sheet.index, row.number, zone, ProblemKind::UnknownTimeZone);
                return Ok(());
            };
            self.zones.insert(zone.into(), name);
        }
        let values = &mut [""; COLUMNS_MAX][..self.names.len()];
        for (index, column) in &sheet.attributes {
            values[*index] = row.cell(*column);
        }
        let bytes: usize =
            self.names.iter().zip(&*values).map(|(name, it)| name.len() + it.len()).sum();
        let kind = match self.accepted.entry(number) {
            _ if bytes > ROW_BYTES_MAX => ProblemKind::TooLong,
            Entry::Occupied(first) => ProblemKind::Duplicate { first_line: *first.get() },
            Entry::Vacant(entry) => {
                let key = RowKey {
                    number,
                    sheet: sheet.index as u32,
                    line: *entry.insert(row.number as u32),
                };
                return self.pending.push(key, &self.zones[zone], values);
            }
        };
        self.report.reject(sheet.index, row.number, row.cell(sheet.number), kind);
        Ok(())
    }

    /// Removes the refused numbers from the pending rows, and builds the list.
    fn finish(self) -> Result<CallList, FileError> {
        let Self {
            source,
            mut report,
            names,
            pending,
            accepted,
            refused,
            certain_refusals,
            first_struck,
            ..
        } = self;
        let count = report.struck_rows;
        report
            .decisions
            .extend(first_struck.map(|first_line| Decision::StruckRows { count, first_line }));
        report.refused = certain_refusals.into_iter().collect();
        let is_importable =
            report.decisions.is_empty() && (report.invalid == 0 || source.options.skip_invalid);
        drop(accepted);
        let (mut first_number, mut rows_with_time_zone) = (None, 0);
        let mut spans = ZoneSpans::default();
        let usable = pending.rows(names.len()).filter_map(|(key, row)| {
            let (sheet, line) = (key.sheet as usize, u64::from(key.line));
            if let Some(refusal) = refused.get(&key.number) {
                report.reject(
                    sheet,
                    line,
                    &row.number,
                    ProblemKind::RefusedElsewhere { line: *refusal },
                );
                return None;
            }
            report.rows += 1;
            report.file.count_used(sheet, line, || {
                let fixed = [
                    (NUMBER.to_owned(), row.number.clone()),
                    (TIME_ZONE.to_owned(), row.time_zone.clone()),
                ];
                names.iter().cloned().zip(row.values.clone()).chain(fixed).collect()
            });
            first_number.get_or_insert_with(|| row.number.clone());
            rows_with_time_zone += usize::from(!row.time_zone.is_empty());
            report.rows_in_several_zones +=
                usize::from(row.time_zone.is_empty() && spans.spans_clocks(&row.number));
            is_importable.then_some(row)
        });
        let parts = divide(&names, usable)?;
        report.problems.sort_by(|a, b| (&a.sheet, a.line).cmp(&(&b.sheet, b.line)));
        source.finish(&mut report)?;
        Ok(CallList { parts, columns: names, first_number, rows_with_time_zone, report })
    }
}

fn skip_undecided(report: &mut ImportReport, sheet: usize, row: &Row) {
    report.file.skip_as(sheet, row.number, UNDECIDED, || tr!("list-row-undecided").into());
}

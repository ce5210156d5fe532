//! Loads an OpenDocument spreadsheet (ODF 1.3, part 3, chapter 9), which stores the displayed text
//! of each cell next to its value.

use std::collections::BTreeSet;

use jiff::SignedDuration;

use super::archive::{Archive, TOKEN_BYTES_MAX, Tag, Xml};
use super::assembler::Cell;
use super::store::CellStore;
use super::strikes::OdsStrikes;
use super::{CommentBudget, Merge, Outline, SHEETS_MAX, check_limit};
use crate::{COLUMNS_MAX, Value, excerpt};

/// The part that holds all sheets.
pub(super) const CONTENT: &str = "content.xml";
/// The part that holds the named styles.
const STYLES: &str = "styles.xml";
/// The longest run of spaces that is kept.
const SPACES_MAX: u32 = 64;

pub(super) fn load(
    archive: &Archive<'_>,
    outlines: &mut Vec<Outline>,
) -> Result<CellStore, String> {
    let mut loader = OdsLoader::default();
    if archive.has(STYLES) {
        archive.parse(STYLES, &mut |event| loader.strikes.on_event(event).map(|()| true))?;
    }
    archive.parse(CONTENT, &mut |event| loader.on_event(event, outlines).map(|()| true))?;
    Ok(loader.store)
}

#[derive(Default)]
struct OdsLoader {
    store: CellStore,
    /// The style that is being defined, and the styles of hidden sheets.
    style: String,
    hidden_styles: BTreeSet<String>,
    strikes: OdsStrikes,
    /// The current sheet's columns whose default cell style is struck through.
    struck_columns: BTreeSet<u32>,
    /// Whether the current row's default cell style is struck through.
    is_row_struck: bool,
    /// The depth within an element whose text is not displayed in a cell, such as a drawing.
    skipped_depth: usize,
    /// The text of the comment that is being read.
    comment: Option<String>,
    comment_budget: CommentBudget,
    /// The current row's first cell in the store, and its number of repetitions.
    row_start: usize,
    row_repeats: u32,
    cell: Cell<String>,
    /// The attributes of the current cell, while one is open.
    open_cell: Option<CellAttributes>,
    is_in_paragraph: bool,
}

struct CellAttributes {
    repeats: u32,
    /// The number of further rows and columns that are merged with the cell.
    rows_below: u32,
    columns_beside: u32,
    /// A Boolean or string value, which replaces the displayed text.
    literal: Option<String>,
    /// Whether the cell's own style replaces its column's.
    has_style: bool,
}

fn is_hidden(tag: Tag<'_>) -> bool {
    matches!(&*tag.text("visibility"), "collapse" | "filter")
}

impl OdsLoader {
    fn on_event(&mut self, event: Xml<'_>, outlines: &mut Vec<Outline>) -> Result<(), String> {
        self.strikes.on_event(event)?;
        match event {
            Xml::Start(..) if self.skipped_depth > 0 => self.skipped_depth += 1,
            Xml::End(_) if self.skipped_depth > 0 => self.skipped_depth -= 1,
            _ if self.skipped_depth > 0 => {}
            Xml::Start("annotation", _) => self.comment = Some(String::new()),
            _ if self.comment.is_some() => self.on_comment_event(event, outlines)?,
            Xml::End("table-cell" | "covered-table-cell") => self.end_cell()?,
            _ if self.open_cell.is_some() => self.on_cell_event(event)?,
            Xml::Start("table-cell" | "covered-table-cell", tag) => self.start_cell(tag),
            Xml::Start("table-row", tag) => {
                (self.cell.column, self.cell.is_row_hidden) = (0, is_hidden(tag));
                self.is_row_struck = self.strikes.has(&tag.text("default-cell-style-name"));
                self.row_start = self.store.current.len();
                self.row_repeats = tag.number("number-rows-repeated").unwrap_or(1).max(1);
            }
            Xml::End("table-row") => self.end_row()?,
            Xml::Start("table-column", tag) => {
                let start = self.cell.column;
                self.cell.column =
                    start.saturating_add(tag.number("number-columns-repeated").unwrap_or(1));
                if let Some(outline) = outlines.last_mut().filter(|_| is_hidden(tag)) {
                    outline.hide_columns(start, self.cell.column);
                }
                if self.strikes.has(&tag.text("default-cell-style-name")) {
                    self.struck_columns.extend(start..self.cell.column.min(COLUMNS_MAX as u32));
                }
            }
            Xml::Start("table", tag) => {
                let is_hidden = self.hidden_styles.contains(&excerpt(&tag.text("style-name")));
                Outline::add(outlines, &tag.text("name"), is_hidden)?;
                self.cell = Cell::default();
                self.struck_columns.clear();
            }
            Xml::End("table") => {
                outlines.last_mut().into_iter().for_each(|it| self.store.end_sheet(it))
            }
            Xml::Start("style", tag) => self.style = excerpt(&tag.text("name")),
            Xml::Start("table-properties", tag) if tag.text("display") == "false" => {
                self.hidden_styles.insert(self.style.clone());
                check_limit(self.hidden_styles.len(), SHEETS_MAX)?;
            }
            Xml::Start("shapes" | "dde-links" | "tracked-changes" | "text" | "presentation", _) => {
                self.skipped_depth = 1
            }
            _ => {}
        }
        Ok(())
    }

    fn start_cell(&mut self, tag: Tag<'_>) {
        let mut open = CellAttributes {
            repeats: 1,
            rows_below: 0,
            columns_beside: 0,
            literal: None,
            has_style: false,
        };
        self.cell.text.clear();
        (self.cell.value, self.cell.is_struck) = (None, self.is_row_struck);
        for (name, text) in tag.attributes() {
            let count = || text.parse::<u32>().unwrap_or(1).max(1);
            match name {
                "number-columns-repeated" => open.repeats = count(),
                "number-rows-spanned" => open.rows_below = count() - 1,
                "number-columns-spanned" => open.columns_beside = count() - 1,
                "style-name" => {
                    open.has_style = true;
                    self.cell.is_struck |= self.strikes.has(&tag.text(name));
                }
                "value" => self.cell.value = text.parse().ok().map(Value::Number),
                "date-value" => self.cell.value = text.parse().ok().map(Value::DateTime),
                "time-value" => {
                    let duration =
                        text.parse::<SignedDuration>().ok().filter(|it| !it.is_negative());
                    self.cell.value =
                        duration.map(|it| Value::Time(it.as_secs_f64().round() as u32));
                }
                "boolean-value" | "string-value" if !text.is_empty() && open.literal.is_none() => {
                    open.literal = Some(tag.text(name).into_owned());
                }
                _ => {}
            }
        }
        self.open_cell = Some(open);
    }

    fn on_cell_event(&mut self, event: Xml<'_>) -> Result<(), String> {
        let text = &mut self.cell.text;
        match event {
            Xml::Start("p" | "h", _) => self.is_in_paragraph = true,
            Xml::End("p" | "h") => {
                self.is_in_paragraph = false;
                text.push('\n');
            }
            Xml::Start(..) if !self.is_in_paragraph => self.skipped_depth = 1,
            Xml::Start("s", tag) => {
                text.extend((0..tag.number("c").unwrap_or(1).min(SPACES_MAX)).map(|_| ' '))
            }
            Xml::Start("span", tag) => {
                self.cell.is_struck |= self.strikes.has(&tag.text("style-name"))
            }
            Xml::Start("tab", _) => text.push('\t'),
            Xml::Start("line-break", _) => text.push('\n'),
            Xml::Text(part) if self.is_in_paragraph => text.push_str(part),
            _ => {}
        }
        check_limit(text.len(), TOKEN_BYTES_MAX)
    }

    fn on_comment_event(&mut self, event: Xml<'_>, outlines: &mut [Outline]) -> Result<(), String> {
        let text = self.comment.get_or_insert_default();
        match event {
            Xml::Start("creator" | "date", _) => self.skipped_depth = 1,
            Xml::Start("s" | "tab" | "line-break", _) | Xml::End("p") => text.push(' '),
            Xml::Text(part) => text.push_str(part),
            Xml::End("annotation") => {
                self.comment_budget.spend(text)?;
                if let Some(outline) = outlines.last_mut() {
                    outline.comments.add(self.cell.row, text);
                }
                self.comment = None;
                return Ok(());
            }
            _ => {}
        }
        check_limit(text.len(), TOKEN_BYTES_MAX)
    }

    fn end_cell(&mut self) -> Result<(), String> {
        let Some(open) = self.open_cell.take() else { return Ok(()) };
        let (top, left) = (self.cell.row, self.cell.column);
        self.cell.column = left.saturating_add(open.repeats);
        // A column that is too narrow for its number displays `###`.
        let undisplayed =
            self.cell.value.filter(|_| self.cell.text.trim().chars().all(|c| c == '#'));
        let replacement = open.literal.or(undisplayed.map(|value| value.to_string()));
        let text = replacement.as_ref().unwrap_or(&self.cell.text).trim();
        if text.is_empty() {
            return Ok(());
        }
        let cell = self.cell.with_text(self.store.strings.push(text)?);
        for column in (left..self.cell.column).take(COLUMNS_MAX + 1) {
            let is_struck =
                cell.is_struck || !open.has_style && self.struck_columns.contains(&column);
            self.store.push(Cell { column, is_struck, ..cell })?;
        }
        if open.rows_below > 0 || open.columns_beside > 0 {
            let bottom =
                top.saturating_add(open.rows_below.max(self.row_repeats.saturating_sub(1)));
            self.store.merge(Merge {
                top,
                left,
                bottom,
                right: left.saturating_add(open.columns_beside),
            })?;
        }
        Ok(())
    }

    fn end_row(&mut self) -> Result<(), String> {
        let (first, cells) = (self.cell.row, self.row_start..self.store.current.len());
        self.cell.row = first.saturating_add(self.row_repeats);
        for row in (first..self.cell.row).skip(1).take_while(|_| !cells.is_empty()) {
            for at in cells.clone() {
                self.store.push(Cell { row, ..self.store.current[at] })?;
            }
        }
        Ok(())
    }
}

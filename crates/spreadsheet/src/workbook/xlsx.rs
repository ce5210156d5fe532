//! Streams the worksheets of an Office Open XML workbook (ECMA-376, part 1, chapter 18).

use std::collections::{BTreeMap, BTreeSet};

use memchr::memmem;

use super::archive::{Archive, ELEMENTS_MAX, TOKEN_BYTES_MAX, Tag, Xml, entry_key};
use super::assembler::{Cell, RowAssembler};
use super::formats::Formats;
use super::store::StringTable;
use super::strikes::{ExcelStrikes, is_strike_on};
use super::{CommentBudget, MERGES_MAX, Merge, Outline, check_limit, unreadable, unsupported};
use crate::Value;

const RELATIONSHIP_BYTES_MAX: usize = 2 << 20;
/// The most rows of a worksheet: twice as many as Excel can open.
const ROWS_MAX: usize = 2 << 20;

/// The parts of a workbook that its worksheets share.
pub(super) struct Xlsx<'a> {
    archive: Archive<'a>,
    sheet_paths: Vec<String>,
    strings: StringTable,
    formats: Formats,
    strikes: ExcelStrikes,
}

/// The type and the target path of a part's relationships, by id.
struct Relationships(BTreeMap<String, (String, String)>);

impl Relationships {
    fn read(archive: &Archive<'_>, part: &str) -> Result<Self, String> {
        let (directory, name) = part.rsplit_once('/').unwrap_or(("", part));
        let (path, mut found, mut bytes) =
            (format!("{directory}/_rels/{name}.rels"), BTreeMap::new(), 0);
        if archive.has(&path) {
            archive.parse(&path, &mut |event| {
                if let Xml::Start("Relationship", tag) = event {
                    let target = tag.text("Target");
                    let relative = format!("{directory}/{}", target.trim_start_matches("./"));
                    let path = if archive.has(&relative) {
                        &relative
                    } else {
                        target.trim_start_matches("../")
                    };
                    found.insert(
                        tag.text("Id").into_owned(),
                        (tag.text("Type").into_owned(), entry_key(path)),
                    );
                    bytes += tag.0.len() + relative.len();
                }
                check_limit(bytes, RELATIONSHIP_BYTES_MAX).map(|()| true)
            })?;
        }
        Ok(Self(found))
    }

    /// Returns the path of the part of type `kind`, or else `usual`, if that part exists.
    fn find<'a>(&'a self, archive: &Archive<'_>, kind: &str, usual: &'a str) -> Option<&'a str> {
        let related = self.0.values().filter(|it| it.0.ends_with(kind)).map(|it| it.1.as_str());
        related.chain([usual]).find(|path| archive.has(path))
    }
}

impl<'a> Xlsx<'a> {
    pub fn open(archive: Archive<'a>, outlines: &mut Vec<Outline>) -> Result<Self, String> {
        let root = Relationships::read(&archive, "")?;
        let book = root.find(&archive, "/officeDocument", "xl/workbook.xml");
        let book = book.filter(|path| !path.ends_with(".bin")).ok_or_else(unsupported)?;
        let parts = Relationships::read(&archive, book)?;
        let (mut sheet_paths, mut formats) = (Vec::new(), Formats::default());
        archive.parse(book, &mut |event| {
            match event {
                Xml::Start("workbookPr", tag) if tag.is_set("date1904") => formats.use_1904_epoch(),
                // Macro modules are listed as sheets without an id.
                Xml::Start("sheet", tag) if !tag.text("id").is_empty() => {
                    let part =
                        parts.0.get(&*tag.text("id")).filter(|it| !sheet_paths.contains(&it.1));
                    let (kind, path) = part.ok_or_else(|| unreadable(book))?;
                    if kind.ends_with("/worksheet") {
                        let is_hidden = matches!(&*tag.text("state"), "hidden" | "veryHidden");
                        Outline::add(outlines, &tag.text("name"), is_hidden)?;
                        sheet_paths.push(path.clone());
                    }
                }
                _ => {}
            }
            Ok(true)
        })?;
        scan_sheets(&archive, &sheet_paths, outlines)?;
        read_comments(&archive, &sheet_paths, outlines)?;
        let mut strikes = ExcelStrikes::default();
        if let Some(path) = parts.find(&archive, "/styles", "xl/styles.xml") {
            read_styles(&archive, path, &mut formats, &mut strikes)?;
        }
        let (mut strings, mut content) = (StringTable::default(), CellContent::default());
        if let Some(path) = parts.find(&archive, "/sharedStrings", "xl/sharedStrings.xml") {
            archive.parse(path, &mut |event| {
                match event {
                    Xml::Start("si", _) => content.clear(),
                    Xml::End("si") => {
                        strings.push(content.unescaped())?;
                        strikes.strings.push(content.has_strike);
                    }
                    _ => content.on_event(event)?,
                }
                Ok(true)
            })?;
        }
        Ok(Self { archive, sheet_paths, strings, formats, strikes })
    }

    pub fn read(&self, sheet: usize, rows: &mut RowAssembler<'_>) -> Result<(), String> {
        let (mut cell, mut content) = (Cell::<()>::default(), CellContent::default());
        let (path, mut is_row_struck) = (&self.sheet_paths[sheet], false);
        self.archive.parse(path, &mut |event| {
            match event {
                Xml::Start("row", tag) => {
                    (cell.column, cell.is_row_hidden, is_row_struck) = (0, false, false);
                    for (name, value) in tag.attributes() {
                        match (name, &*value) {
                            ("r", number) => {
                                cell.row = parse_row(number).ok_or_else(|| unreadable(path))?
                            }
                            ("hidden", "1" | "true") | ("ht", "0") => cell.is_row_hidden = true,
                            ("s", style) => {
                                is_row_struck = self.strikes.has_style(style.parse().unwrap_or(0))
                            }
                            _ => {}
                        }
                    }
                }
                Xml::Start("c", tag) => {
                    content.clear();
                    for (name, value) in tag.attributes() {
                        match name {
                            "r" => {
                                (cell.row, cell.column) =
                                    parse_reference(&value).ok_or_else(|| unreadable(path))?
                            }
                            "s" => content.style = value.parse().unwrap_or(0),
                            "t" => content.kind.push_str(&value),
                            _ => {}
                        }
                    }
                }
                Xml::End("c") => {
                    cell.is_struck = is_row_struck || self.is_struck(&content);
                    let (text, value) =
                        self.display(&mut content).ok_or_else(|| unreadable(path))?;
                    rows.push(Cell { value, ..cell.with_text(text) })?;
                    cell.column = cell.column.saturating_add(1);
                }
                Xml::End("row") => cell.row = cell.row.saturating_add(1),
                Xml::End("sheetData") => return Ok(false),
                _ => content.on_event(event)?,
            }
            Ok(!rows.is_done)
        })
    }

    fn is_struck(&self, content: &CellContent) -> bool {
        let is_struck_string = |index: u32| self.strikes.has_string(index);
        content.has_strike
            || self.strikes.has_style(content.style)
            || content.kind == "s" && content.text.trim().parse().is_ok_and(is_struck_string)
    }

    /// Returns a cell's text and value, or `None` if it refers to a missing shared string.
    fn display<'b>(&'b self, content: &'b mut CellContent) -> Option<(&'b str, Option<Value>)> {
        let value = match (content.kind.as_str(), content.text.trim()) {
            // Some libraries save formulas without their results, which are unknown rather than empty.
            ("" | "n", "") if content.has_formula => return Some(("#N/A", None)),
            (_, "") => None,
            ("s", index) => return Some((self.strings.get(index.parse().ok()?)?, None)),
            ("b", "0" | "false") => return Some(("false", None)),
            ("b", _) => return Some(("true", None)),
            ("d", text) => text.trim_end_matches('Z').parse().ok().map(Value::DateTime),
            ("" | "n", number) => number
                .parse::<f64>()
                .ok()
                .map(|it| self.formats.display(it, content.style, &mut content.text)),
            _ => None,
        };
        Some((content.unescaped(), value))
    }
}

/// Collects the contents of a cell or a shared string.
#[derive(Default)]
struct CellContent {
    kind: String,
    style: usize,
    text: String,
    has_formula: bool,
    /// Whether a run of rich text is struck through.
    has_strike: bool,
    is_in_text: bool,
    /// Phonetic guides are not part of the text.
    is_in_phonetic: bool,
}

impl CellContent {
    fn clear(&mut self) {
        self.kind.clear();
        self.text.clear();
        (self.style, self.has_formula, self.has_strike) = (0, false, false);
    }

    fn on_event(&mut self, event: Xml<'_>) -> Result<(), String> {
        match event {
            Xml::Start("v", _) => self.is_in_text = self.text.is_empty(),
            Xml::Start("t", _) => self.is_in_text = !self.is_in_phonetic,
            Xml::End("v" | "t") => self.is_in_text = false,
            Xml::Start("is", _) => self.text.clear(),
            Xml::Start("f", _) => self.has_formula = true,
            Xml::Start("strike", tag) => self.has_strike |= is_strike_on(tag),
            Xml::Start("rPh", _) => self.is_in_phonetic = true,
            Xml::End("rPh") => self.is_in_phonetic = false,
            Xml::Text(text) if self.is_in_text => self.text.push_str(text),
            _ => {}
        }
        check_limit(self.text.len(), TOKEN_BYTES_MAX)
    }

    /// Returns the text after replacing escapes such as `_x000D_`.
    fn unescaped(&mut self) -> &str {
        if self.text.as_bytes().contains(&b'_') {
            let escaped = std::mem::take(&mut self.text);
            let mut rest = escaped.as_str();
            while let Some((before, after)) = rest.split_once("_x") {
                let digits = after.get(..5).and_then(|it| it.strip_suffix('_'));
                let code = digits.and_then(|it| char::from_u32(u32::from_str_radix(it, 16).ok()?));
                self.text.push_str(before);
                match code {
                    Some(c) => self.text.push(c),
                    None => self.text.push_str("_x"),
                }
                rest = if code.is_some() { &after[5..] } else { after };
            }
            self.text.push_str(rest);
        }
        &self.text
    }
}

fn read_styles(
    archive: &Archive<'_>,
    path: &str,
    formats: &mut Formats,
    strikes: &mut ExcelStrikes,
) -> Result<(), String> {
    let (mut is_in_formats, mut is_in_styles) = (false, false);
    let (mut is_in_fonts, mut is_font_struck) = (false, false);
    archive.parse(path, &mut |event| {
        let id = |tag: Tag<'_>| tag.number("numFmtId").unwrap_or(0);
        match event {
            Xml::Start("numFmts", _) | Xml::End("numFmts") => is_in_formats = !is_in_formats,
            Xml::Start("cellXfs", _) | Xml::End("cellXfs") => is_in_styles = !is_in_styles,
            Xml::Start("numFmt", tag) if is_in_formats => {
                formats.define(id(tag), &tag.text("formatCode"))?
            }
            Xml::Start("fonts", _) | Xml::End("fonts") => is_in_fonts = !is_in_fonts,
            Xml::Start("font", _) => is_font_struck = false,
            Xml::Start("strike", tag) => is_font_struck = is_strike_on(tag),
            Xml::End("font") if is_in_fonts => strikes.add_font(is_font_struck)?,
            Xml::Start("xf", tag) if is_in_styles => {
                formats.add_style(id(tag))?;
                strikes.add_style(tag.number("fontId").unwrap_or(0));
            }
            _ => {}
        }
        Ok(true)
    })
}

/// Completes the outlines. This takes a pass of its own, because merged ranges follow the cells.
fn scan_sheets(
    archive: &Archive<'_>,
    paths: &[String],
    outlines: &mut [Outline],
) -> Result<(), String> {
    let (mut ranges, mut elements) = (0, 0);
    for (path, outline) in paths.iter().zip(outlines) {
        archive.scan(path, |chunk| {
            for tag in find_tags(chunk, "mergeCell") {
                outline.merges.extend(parse_range(&tag.text("ref")));
                ranges += 1;
            }
            for tag in find_tags(chunk, "col") {
                if tag.is_set("hidden") || tag.text("width") == "0" {
                    let [first, last] = ["min", "max"].map(|name| tag.number(name).unwrap_or(0));
                    outline.hide_columns(first.saturating_sub(1), last);
                }
                ranges += 1;
            }
            outline.rows +=
                memmem::find_iter(chunk, "row>").filter(|at| !chunk[..*at].ends_with(b"<")).count();
            elements += count_elements(chunk);
            check_limit(ranges, MERGES_MAX)?;
            check_limit(outline.rows, ROWS_MAX)?;
            check_limit(elements, ELEMENTS_MAX)
        })?;
    }
    Ok(())
}

/// Reads the comments of all worksheets. Excel repeats threaded comments in the same parts.
fn read_comments(
    archive: &Archive<'_>,
    paths: &[String],
    outlines: &mut [Outline],
) -> Result<(), String> {
    let (mut budget, mut seen) = (CommentBudget::default(), BTreeSet::new());
    for (path, outline) in paths.iter().zip(outlines) {
        let parts = Relationships::read(archive, path)?.0.into_values();
        for (_, part) in parts.filter(|(kind, _)| kind.ends_with("/comments")) {
            // Sheets refer to `../comments1.xml`, relative to `xl/worksheets`.
            let parent = path.rsplitn(3, '/').nth(2).unwrap_or_default();
            let part = [format!("{parent}/{part}"), part].into_iter().find(|it| archive.has(it));
            let Some(part) = part.filter(|it| seen.insert(entry_key(it))) else { continue };
            let (mut row, mut content) = (0, CellContent::default());
            archive.parse(&part, &mut |event| {
                match event {
                    Xml::Start("comment", tag) => {
                        row = parse_reference(&tag.text("ref")).unwrap_or_default().0;
                        content.clear();
                    }
                    Xml::End("comment") => {
                        let text = content.unescaped();
                        budget.spend(text)?;
                        outline.comments.add(row, text);
                    }
                    _ => content.on_event(event)?,
                }
                Ok(true)
            })?;
        }
    }
    Ok(())
}

fn count_elements(chunk: &[u8]) -> usize {
    let pairs = chunk.iter().zip(chunk.get(1..).unwrap_or_default());
    pairs.map(|(byte, next)| usize::from((*byte == b'<') & (*next != b'/'))).sum()
}

/// Finds the start tags that have the local name `name` and attributes.
fn find_tags<'a>(chunk: &'a [u8], name: &'a str) -> impl Iterator<Item = Tag<'a>> {
    memmem::find_iter(chunk, name).filter_map(move |at| {
        let (before, after) = (&chunk[..at], &chunk[at + name.len()..]);
        let opening = match before.strip_suffix(b":") {
            Some(prefix) => prefix.iter().rfind(|byte| !byte.is_ascii_alphanumeric()),
            None => before.last(),
        };
        if opening != Some(&b'<') || !after.first()?.is_ascii_whitespace() {
            return None;
        }
        std::str::from_utf8(&after[..memchr::memchr2(b'>', b'<', after)?]).ok().map(Tag)
    })
}

fn parse_row(number: &str) -> Option<u32> {
    number.parse::<u32>().ok()?.checked_sub(1)
}

/// Parses a reference such as `B7` into a zero-based row and column.
fn parse_reference(text: &str) -> Option<(u32, u32)> {
    let (letters, digits) =
        text.split_at(text.bytes().take(4).take_while(u8::is_ascii_alphabetic).count());
    let column = letters
        .bytes()
        .fold(0, |column: u32, it| column * 26 + u32::from(it.to_ascii_uppercase() - b'@'));
    Some((parse_row(digits)?, column.checked_sub(1)?))
}

fn parse_range(text: &str) -> Option<Merge> {
    let text = text.replace('$', "");
    let (first, last) = text.split_once(':')?;
    let ((top, left), (bottom, right)) = (parse_reference(first)?, parse_reference(last)?);
    Some(Merge { top, left, bottom, right })
}

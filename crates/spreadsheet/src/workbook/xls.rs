//! Loads a workbook of Excel 95 (BIFF5) or Excel 97 to 2003 (BIFF8). Record names follow MS-XLS.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{Cursor, Read};

use encoding_rs::Encoding;
use i18n::tr;

use super::assembler::Cell;
use super::biff::{Records, malformed};
use super::formats::Formats;
use super::store::CellStore;
use super::strikes::ExcelStrikes;
use super::{CommentBudget, Merge, Outline, check_limit, unreadable, unsupported};

const STREAM_BYTES_MAX: usize = 64 << 20;

const FORMULA: u16 = 0x0006;
const EOF: u16 = 0x000A;
const NOTE: u16 = 0x001C;
const DATE_1904: u16 = 0x0022;
const FILE_PASS: u16 = 0x002F;
const FONT: u16 = 0x0031;
const CODE_PAGE: u16 = 0x0042;
const OBJ: u16 = 0x005D;
const COL_INFO: u16 = 0x007D;
const BOUND_SHEET: u16 = 0x0085;
const MUL_RK: u16 = 0x00BD;
const RICH_LABEL: u16 = 0x00D6;
const XF: u16 = 0x00E0;
const MERGE_CELLS: u16 = 0x00E5;
const SST: u16 = 0x00FC;
const LABEL_SST: u16 = 0x00FD;
const TXO: u16 = 0x01B6;
const NUMBER: u16 = 0x0203;
const LABEL: u16 = 0x0204;
const BOOL_ERR: u16 = 0x0205;
const STRING: u16 = 0x0207;
const ROW: u16 = 0x0208;
const RK: u16 = 0x027E;
const FORMAT: u16 = 0x041E;
const BOF: u16 = 0x0809;

pub(super) fn load(
    bytes: &[u8],
    encoding: Option<&'static Encoding>,
    outlines: &mut Vec<Outline>,
) -> Result<CellStore, String> {
    let stream = read_stream(bytes)?;
    let mut loader = XlsLoader { encoding, ..XlsLoader::default() };
    let offsets = loader.read_globals(&mut Records::new(&stream), outlines)?;
    let mut bytes_read = 0;
    for (offset, outline) in offsets.into_iter().zip(outlines) {
        let mut records = Records::new(stream.get(offset..).ok_or_else(malformed)?);
        loader.read_sheet(&mut records, outline)?;
        // Sheets that overlap would multiply the work.
        bytes_read += stream.len() - offset - records.rest.len();
        check_limit(bytes_read, STREAM_BYTES_MAX)?;
    }
    Ok(loader.store)
}

fn read_stream(bytes: &[u8]) -> Result<Vec<u8>, String> {
    let mut file = cfb::CompoundFile::open(Cursor::new(bytes)).map_err(unreadable)?;
    if file.exists("EncryptedPackage") {
        return Err(tr!("table-workbook-encrypted").into());
    }
    let name =
        ["Workbook", "Book"].into_iter().find(|name| file.exists(name)).ok_or_else(unsupported)?;
    let (mut source, mut stream) = (file.open_stream(name).map_err(unreadable)?, Vec::new());
    check_limit(source.len() as usize, STREAM_BYTES_MAX)?;
    stream.reserve_exact(source.len() as usize);
    source.read_to_end(&mut stream).map_err(unreadable)?;
    Ok(stream)
}

#[derive(Default)]
struct XlsLoader {
    store: CellStore,
    formats: Formats,
    strikes: ExcelStrikes,
    is_biff8: bool,
    /// The encoding of BIFF5 strings.
    encoding: Option<&'static Encoding>,
    /// The number of shared strings, which are the first strings in the store.
    shared_strings: u32,
    /// The position of the latest cell.
    cell: Cell<()>,
    /// The id of the latest drawing object.
    object: u32,
    /// The texts of the current sheet's drawing objects, to which its comments refer.
    object_texts: BTreeMap<u32, String>,
    comment_budget: CommentBudget,
}

impl XlsLoader {
    /// Reads the records that precede the sheets, and returns the offsets of the worksheets.
    fn read_globals(
        &mut self,
        records: &mut Records<'_>,
        outlines: &mut Vec<Outline>,
    ) -> Result<Vec<usize>, String> {
        if records.advance()? != BOF {
            return Err(unsupported());
        }
        self.is_biff8 = records.word()? >= 0x0600;
        let mut offsets = Vec::new();
        loop {
            match records.advance()? {
                EOF => return Ok(offsets),
                FILE_PASS => return Err(tr!("table-workbook-encrypted").into()),
                CODE_PAGE => {
                    self.encoding = self.encoding.or(codepage::to_encoding(records.word()? as u16))
                }
                DATE_1904 if records.body.starts_with(&[1]) => self.formats.use_1904_epoch(),
                FORMAT => {
                    let id = records.word()?;
                    let length = if self.is_biff8 { records.word()? } else { records.u8()?.into() };
                    let code = self.read_string(records, length)?;
                    self.formats.define(id, &code)?;
                }
                FONT => self.strikes.add_font(records.body.get(2).is_some_and(|it| it & 8 != 0))?,
                XF => {
                    let font = records.word()?;
                    self.formats.add_style(records.word()?)?;
                    self.strikes.add_style(font_position(font));
                }
                BOUND_SHEET => {
                    let (offset, [state, kind, length]) = (records.u32()?, records.bytes()?);
                    if kind == 0 {
                        Outline::add(
                            outlines,
                            &self.read_string(records, length.into())?,
                            state & 3 != 0,
                        )?;
                        offsets.push(offset as usize);
                    }
                }
                SST => {
                    records.skip(8)?;
                    while records.has_more() {
                        let length = records.word()?;
                        let mut is_struck = false;
                        let text = records.rich_unicode(length, |font| {
                            is_struck |= self.strikes.has_font(font_position(font));
                        })?;
                        self.shared_strings = self.store.strings.push(&text)? + 1;
                        self.strikes.strings.push(is_struck);
                    }
                }
                _ => {}
            }
        }
    }

    fn read_string(&self, records: &mut Records<'_>, length: u32) -> Result<String, String> {
        if self.is_biff8 {
            return records.unicode(length);
        }
        let bytes = (0..length).map(|_| records.u8()).collect::<Result<Vec<_>, _>>()?;
        match self.encoding.filter(|it| it.is_ascii_compatible()) {
            Some(encoding) => Ok(encoding.decode_without_bom_handling(&bytes).0.into_owned()),
            None => String::from_utf8(bytes).map_err(|_| tr!("table-encoding-needed").into()),
        }
    }

    fn read_sheet(
        &mut self,
        records: &mut Records<'_>,
        outline: &mut Outline,
    ) -> Result<(), String> {
        if records.advance()? != BOF {
            return Err(malformed());
        }
        let (mut depth, mut hidden_rows, mut struck_rows) = (1, BTreeSet::new(), BTreeSet::new());
        while depth > 0 {
            match records.advance()? {
                BOF => depth += 1,
                EOF => depth -= 1,
                // An embedded chart has cell records of its own.
                _ if depth > 1 => {}
                ROW => {
                    let byte = |at: usize| records.body.get(at).copied().map_or(0, usize::from);
                    let (flags, style) = (byte(12), (byte(15) << 8 | byte(14)) & 0xFFF);
                    let row = records.word()?;
                    hidden_rows.extend((flags & 0x20 != 0).then_some(row));
                    let is_struck = flags & 0x80 != 0 && self.strikes.has_style(style);
                    struck_rows.extend(is_struck.then_some(row));
                }
                COL_INFO if records.body.get(8).is_some_and(|flags| flags & 1 != 0) => {
                    outline.hide_columns(records.word()?, records.word()? + 1);
                }
                MERGE_CELLS => {
                    for _ in 0..records.word()? {
                        let (top, bottom) = (records.word()?, records.word()?);
                        self.store.merge(Merge {
                            top,
                            bottom,
                            left: records.word()?,
                            right: records.word()?,
                        })?;
                    }
                }
                kind @ (OBJ | TXO | NOTE) => self.read_comment_part(kind, records, outline)?,
                STRING => self.read_label(records)?,
                kind @ (LABEL_SST | LABEL | RICH_LABEL | NUMBER | RK | MUL_RK | BOOL_ERR
                | FORMULA) => {
                    self.read_cell(kind, records)?;
                }
                _ => {}
            }
        }
        for cell in &mut self.store.current {
            cell.is_row_hidden = hidden_rows.contains(&cell.row);
            cell.is_struck |= struck_rows.contains(&cell.row);
        }
        self.store.end_sheet(outline);
        self.object_texts.clear();
        Ok(())
    }

    /// Reads a record of a comment. In BIFF8, `Note` refers to an `Obj`, whose `TxO` has the text.
    fn read_comment_part(
        &mut self,
        kind: u16,
        records: &mut Records<'_>,
        outline: &mut Outline,
    ) -> Result<(), String> {
        match kind {
            OBJ if self.is_biff8 => {
                records.skip(6)?;
                self.object = records.word()?;
            }
            TXO => {
                records.skip(10)?;
                let length = records.word()?;
                // The text starts in the first `Continue` record.
                records.body = &[];
                let text = if length == 0 { String::new() } else { records.unicode(length)? };
                self.comment_budget.spend(&text)?;
                self.object_texts.insert(self.object, text);
            }
            NOTE if self.is_biff8 => {
                let row = records.word()?;
                records.skip(4)?;
                if let Some(text) = self.object_texts.remove(&records.word()?) {
                    outline.comments.add(row, &text);
                }
            }
            NOTE => {
                let row = records.word()?;
                records.skip(4)?;
                let length = records.body.len() as u32;
                let text = self.read_string(records, length)?;
                self.comment_budget.spend(&text)?;
                outline.comments.add(row, &text);
            }
            _ => {}
        }
        Ok(())
    }

    fn read_cell(&mut self, kind: u16, records: &mut Records<'_>) -> Result<(), String> {
        (self.cell.row, self.cell.column) = (records.word()?, records.word()?);
        let style = records.word()?;
        self.cell.is_struck = self.strikes.has_style(style as usize);
        match kind {
            LABEL_SST => match records.u32()? {
                index if index < self.shared_strings => {
                    self.cell.is_struck |= self.strikes.has_string(index);
                    self.store.push(self.cell.with_text(index))
                }
                _ => Err(malformed()),
            },
            NUMBER => self.push_number(style, f64::from_le_bytes(records.bytes()?)),
            RK | MUL_RK => {
                self.push_number(style, records.rk_number()?)?;
                while kind == MUL_RK && records.body.len() >= 6 {
                    self.cell.column += 1;
                    self.push_number(records.word()?, records.rk_number()?)?;
                }
                Ok(())
            }
            BOOL_ERR => self.push_text(boolean_or_error(records.u8()?, records.u8()? != 0)),
            FORMULA => match records.bytes::<8>()? {
                [kind @ (1 | 2), _, code, .., 0xFF, 0xFF] => {
                    self.push_text(boolean_or_error(code, kind == 2))
                }
                // The result is empty, or follows in a `String` record.
                [.., 0xFF, 0xFF] => Ok(()),
                number => self.push_number(style, f64::from_le_bytes(number)),
            },
            _ => self.read_label(records),
        }
    }

    fn read_label(&mut self, records: &mut Records<'_>) -> Result<(), String> {
        let length = records.word()?;
        let text = self.read_string(records, length)?;
        // An `RString` ends with a count, then each run's start and font: words in BIFF8, else bytes.
        let width = 1 + usize::from(self.is_biff8);
        let fonts = records.body.chunks_exact(width).skip(2).step_by(2);
        let mut fonts =
            fonts.map(|it| it.iter().rfold(0, |font, byte| font << 8 | u32::from(*byte)));
        self.cell.is_struck |= fonts.any(|font| self.strikes.has_font(font_position(font)));
        self.push_text(&text)
    }

    fn push_text(&mut self, text: &str) -> Result<(), String> {
        let text = self.store.strings.push(text)?;
        self.store.push(self.cell.with_text(text))
    }

    fn push_number(&mut self, style: u32, number: f64) -> Result<(), String> {
        let mut text = String::new();
        let value = Some(self.formats.display(number, style as usize, &mut text));
        let text = self.store.strings.push(&text)?;
        let is_struck = self.strikes.has_style(style as usize);
        self.store.push(Cell { value, is_struck, ..self.cell.with_text(text) })
    }
}

/// Converts a font's index to its position among the `Font` records. Index 4 does not exist.
fn font_position(index: u32) -> u32 {
    index - u32::from(index > 4)
}

fn boolean_or_error(code: u8, is_error: bool) -> &'static str {
    match (is_error, code) {
        (false, 0) => "false",
        (false, _) => "true",
        (true, 0x00) => "#NULL!",
        (true, 0x07) => "#DIV/0!",
        (true, 0x0F) => "#VALUE!",
        (true, 0x17) => "#REF!",
        (true, 0x1D) => "#NAME?",
        (true, 0x24) => "#NUM!",
        (true, _) => "#N/A",
    }
}

//! Reads XLSX, XLS and ODS workbooks within fixed bounds on memory and time.
//!
//! The formats are read on top of `zip`, `quick-xml` and `cfb`. `calamine` reports no hidden rows,
//! no number formats of XLS and no merged cells of ODS, and holds those two formats in dense ranges.

mod archive;
mod assembler;
mod biff;
mod formats;
mod ods;
mod store;
mod strikes;
mod xls;
mod xlsx;

use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

use encoding_rs::Encoding;
use i18n::tr;

use self::archive::Archive;
use self::assembler::RowAssembler;
use self::store::CellStore;
use self::xlsx::Xlsx;
use crate::{COLUMNS_MAX, Comments, Row, Sheet, excerpt};

const SHEETS_MAX: usize = 500;
/// The most merged ranges of a workbook.
const MERGES_MAX: usize = 2 << 20;
/// The maximum size of all rows, after shared strings and merged ranges are expanded.
const EXPANDED_BYTES_MAX: usize = 512 << 20;
/// The maximum size of a workbook's comments, each with [`COMMENT_OVERHEAD_BYTES`].
const COMMENT_BYTES_MAX: usize = 64 << 20;
const COMMENT_OVERHEAD_BYTES: usize = 64;

/// Limits the size of a workbook's comments.
#[derive(Default)]
struct CommentBudget {
    used_bytes: usize,
}

impl CommentBudget {
    fn spend(&mut self, text: &str) -> Result<(), String> {
        self.used_bytes += text.len() + COMMENT_OVERHEAD_BYTES;
        check_limit(self.used_bytes, COMMENT_BYTES_MAX)
    }
}

/// A range of merged cells. The bounds are zero-based and inclusive.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Merge {
    top: u32,
    left: u32,
    bottom: u32,
    right: u32,
}

/// The properties of a worksheet that are known before its rows are read.
#[derive(Default)]
pub(crate) struct Outline {
    name: String,
    is_hidden: bool,
    merges: Vec<Merge>,
    pub hidden_columns: Vec<bool>,
    pub comments: Comments,
    /// An upper bound of the number of rows.
    pub rows: usize,
    /// The part of [`EXPANDED_BYTES_MAX`] that the sheet has used.
    expanded_bytes: AtomicUsize,
}

impl Outline {
    /// Appends a sheet to `outlines`, unless there are too many.
    fn add(outlines: &mut Vec<Self>, name: &str, is_hidden: bool) -> Result<(), String> {
        outlines.push(Self { name: excerpt(name), is_hidden, ..Self::default() });
        check_limit(outlines.len(), SHEETS_MAX)
    }

    /// Hides the zero-based columns from `start` up to but excluding `end`.
    fn hide_columns(&mut self, start: u32, end: u32) {
        self.hidden_columns.resize(COLUMNS_MAX, false);
        let columns = self.hidden_columns.get_mut(start as usize..COLUMNS_MAX.min(end as usize));
        columns.unwrap_or_default().fill(true);
    }
}

/// An open workbook. Errors are localised messages.
pub(crate) struct Workbook<'a> {
    pub format: &'static str,
    pub outlines: Vec<Outline>,
    cells: Cells<'a>,
}

enum Cells<'a> {
    Streamed(Box<Xlsx<'a>>),
    Stored(CellStore),
}

impl<'a> Workbook<'a> {
    /// Opens `bytes`. Returns `None` if they are not a workbook, and so may be text. `encoding`
    /// applies only to Excel 95 files.
    pub fn open(
        bytes: &'a [u8],
        encoding: Option<&'static Encoding>,
    ) -> Result<Option<Self>, String> {
        let mut outlines = Vec::new();
        let (format, cells) = if bytes.starts_with(b"\xD0\xCF\x11\xE0") {
            ("xls", Cells::Stored(xls::load(bytes, encoding, &mut outlines)?))
        } else if bytes.starts_with(b"PK\x03\x04") {
            let archive = Archive::open(bytes)?;
            if archive.has(ods::CONTENT) {
                ("ods", Cells::Stored(ods::load(&archive, &mut outlines)?))
            } else {
                ("xlsx", Cells::Streamed(Box::new(Xlsx::open(archive, &mut outlines)?)))
            }
        } else {
            return Ok(None);
        };
        if outlines.is_empty() {
            return Err(unsupported());
        }
        outlines.iter_mut().for_each(|outline| outline.merges.sort_unstable());
        Ok(Some(Self { format, outlines, cells }))
    }

    pub fn sheets(&self) -> Vec<Sheet> {
        let sheet = |(index, outline): (usize, &Outline)| Sheet {
            index,
            name: outline.name.clone(),
            is_hidden: outline.is_hidden,
            is_selected: None,
        };
        self.outlines.iter().enumerate().map(sheet).collect()
    }

    pub fn read(&self, sheet: usize, on_row: &mut dyn FnMut(&Row) -> bool) -> Result<(), String> {
        let outline = &self.outlines[sheet];
        let others = self.outlines.iter().enumerate().filter(|(at, _)| *at != sheet);
        let used: usize = others.map(|(_, it)| it.expanded_bytes.load(Relaxed)).sum();
        let mut rows =
            RowAssembler::new(&outline.merges, EXPANDED_BYTES_MAX.saturating_sub(used), on_row);
        match &self.cells {
            Cells::Streamed(xlsx) => xlsx.read(sheet, &mut rows)?,
            Cells::Stored(store) => store.read(sheet, &mut rows)?,
        }
        outline.expanded_bytes.fetch_max(rows.finish()?, Relaxed);
        Ok(())
    }
}

fn check_limit(amount: usize, max: usize) -> Result<(), String> {
    if amount > max { Err(tr!("table-too-large").into()) } else { Ok(()) }
}

/// Describes a damaged workbook. `error` is a library's error, or the name of the damaged part.
fn unreadable(error: impl std::fmt::Display) -> String {
    tr!("table-workbook-unreadable", error = excerpt(&error.to_string()))
}

fn unsupported() -> String {
    tr!("table-format-unsupported").into()
}

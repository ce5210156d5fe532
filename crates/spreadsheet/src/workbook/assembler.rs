//! Assembles a worksheet's cells into rows, and fills merged ranges.

use super::{Merge, check_limit};
use crate::{COLUMNS_MAX, Damage, ROW_BYTES_MAX, Row, Value};

/// The size that a cell counts for in addition to its text, so that wide, sparse rows are bounded.
const CELL_OVERHEAD_BYTES: usize = 8;

/// A cell with zero-based coordinates.
#[derive(Clone, Copy, Default)]
pub(super) struct Cell<T> {
    pub row: u32,
    pub column: u32,
    pub text: T,
    pub value: Option<Value>,
    pub is_row_hidden: bool,
    /// Whether any of the text is struck through.
    pub is_struck: bool,
}

impl<T> Cell<T> {
    pub fn with_text<U>(&self, text: U) -> Cell<U> {
        Cell {
            row: self.row,
            column: self.column,
            text,
            value: self.value,
            is_row_hidden: self.is_row_hidden,
            is_struck: self.is_struck,
        }
    }
}

/// Receives cells in row order. A row that has no text of its own is blank, even within a merged
/// range, so a record that is two rows high is read once.
pub(super) struct RowAssembler<'a> {
    on_row: &'a mut dyn FnMut(&Row) -> bool,
    /// Whether `on_row` wants no more rows.
    pub is_done: bool,
    /// The current row, whose allocations are reused, and its extent.
    row: Row,
    width: usize,
    row_bytes: usize,
    /// The sorted ranges that start in later rows.
    pending: &'a [Merge],
    /// The ranges that cover the current row, with the contents of their first cells.
    active: Vec<(Merge, String, Option<Value>)>,
    bytes: usize,
    bytes_max: usize,
}

impl<'a> RowAssembler<'a> {
    pub fn new(
        merges: &'a [Merge],
        bytes_max: usize,
        on_row: &'a mut dyn FnMut(&Row) -> bool,
    ) -> Self {
        Self {
            on_row,
            is_done: false,
            row: Row::default(),
            width: 0,
            row_bytes: 0,
            pending: merges,
            active: Vec::new(),
            bytes: 0,
            bytes_max,
        }
    }

    pub fn push(&mut self, cell: Cell<&str>) -> Result<(), String> {
        let (text, number) = (cell.text.trim(), u64::from(cell.row) + 1);
        self.bytes += cell.text.len();
        if !text.is_empty() {
            if number != self.row.number {
                self.flush()?;
                (self.row.number, self.row.is_hidden) = (number, cell.is_row_hidden);
                self.row.is_struck = false;
            }
            self.row.is_struck |= cell.is_struck;
            self.set(cell.column as usize, text, cell.value);
        }
        check_limit(self.bytes, self.bytes_max)
    }

    /// Emits the last row, and returns the size of all rows.
    pub fn finish(mut self) -> Result<usize, String> {
        self.flush().map(|()| self.bytes)
    }

    fn set(&mut self, column: usize, text: &str, value: Option<Value>) {
        self.row_bytes += text.len();
        if column >= COLUMNS_MAX || self.row_bytes > ROW_BYTES_MAX {
            return self.row.mark(Damage::TooLong);
        }
        self.width = self.width.max(column + 1);
        text.clone_into(self.row.cell_mut(column));
        let values = &mut self.row.values;
        match (values.binary_search_by_key(&column, |it| it.0), value) {
            (Ok(at), Some(value)) => values[at].1 = value,
            (Ok(at), None) => _ = values.remove(at),
            (Err(at), Some(value)) => values.insert(at, (column, value)),
            (Err(_), None) => {}
        }
    }

    fn flush(&mut self) -> Result<(), String> {
        if self.row_bytes == 0 || self.is_done {
            return Ok(());
        }
        self.activate_merges()?;
        self.fill_merges()?;
        self.row.cells.truncate(self.width);
        self.bytes += self.width * CELL_OVERHEAD_BYTES;
        self.is_done = !(self.on_row)(&self.row);
        self.row.cells.iter_mut().for_each(String::clear);
        self.row.values.clear();
        self.row.spanned.clear();
        self.row.covered.clear();
        (self.row.damage, self.width, self.row_bytes) = (None, 0, 0);
        Ok(())
    }

    fn activate_merges(&mut self) -> Result<(), String> {
        let row = (self.row.number - 1) as u32;
        self.active.retain(|(merge, ..)| (merge.top..=merge.bottom).contains(&row));
        let started;
        (started, self.pending) =
            self.pending.split_at(self.pending.partition_point(|it| it.top <= row));
        // Ranges with the same first cell are duplicates; the largest is sorted last.
        let distinct =
            started.chunk_by(|a, b| (a.top, a.left) == (b.top, b.left)).filter_map(<[_]>::last);
        for merge in distinct.filter(|merge| merge.top == row) {
            let column = merge.left as usize;
            if !self.row.cell(column).is_empty() {
                self.active.push((
                    *merge,
                    self.row.cell(column).to_owned(),
                    self.row.value(column),
                ));
            }
        }
        check_limit(self.active.len(), COLUMNS_MAX)
    }

    fn fill_merges(&mut self) -> Result<(), String> {
        let active = std::mem::take(&mut self.active);
        for (merge, text, value) in &active {
            let left = merge.left as usize;
            for column in left..=(merge.right as usize).clamp(left, COLUMNS_MAX - 1) {
                let own = self.row.cell(column);
                if !own.is_empty() && own != text && self.row.damage.is_none() {
                    self.row.covered.push((column, own.to_owned()));
                }
                self.set(column, text, *value);
                self.row.spanned.extend((column > left).then_some(column));
                self.bytes += text.len() + CELL_OVERHEAD_BYTES;
            }
            check_limit(self.bytes, self.bytes_max)?;
        }
        self.row.spanned.sort_unstable();
        self.active = active;
        // Only overlapping ranges, which no spreadsheet writes, exceed this limit.
        check_limit(self.row.spanned.len(), COLUMNS_MAX)
    }
}

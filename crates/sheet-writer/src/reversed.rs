//! Reverses the order of a table whose columns are known only after its last row.
//!
//! Rows are collected in batches, each of which is reversed, compressed and pushed on a stack. For
//! Parquet, a batch is a finished row group, so the second pass only copies bytes.

use std::collections::BTreeMap;
use std::io::{self, Read, Write};
use std::mem::take;
use std::path::Path;

use flate2::Compression;
use flate2::read::DeflateDecoder;
use flate2::write::DeflateEncoder;
use serde::{Deserialize, Serialize};

use crate::parquet::RowGroup;
use crate::sheet::{Cell, Heading, Sheet, SheetFormat};
use crate::spool::Spool;

/// The length of a batch for CSV and XLSX, which fits the CPU's cache.
const BATCH_ROWS: usize = 500;

/// A row that omits the optional columns for which it has no value.
#[derive(Serialize, Deserialize)]
pub struct SparseRow {
    /// One cell for each of the table's leading columns.
    pub cells: Vec<Cell>,
    /// The values of optional text columns, by column name.
    pub texts: BTreeMap<String, String>,
}

impl SparseRow {
    /// Returns one cell for each column of `sheet`.
    pub(crate) fn into_cells(self, sheet: &Sheet) -> Vec<Cell> {
        let Self { mut cells, mut texts } = self;
        let optional = sheet.columns.iter().enumerate().skip(cells.len());
        cells.extend(optional.map(|(at, column)| {
            texts.remove(&column.name).map_or_else(|| sheet.default_cell(at).clone(), Cell::Text)
        }));
        cells
    }
}

/// A stack of rows, most of which are on disk.
pub struct ReversedRows {
    spool: Spool,
    batch: OpenBatch,
}

enum OpenBatch {
    Rows(Vec<SparseRow>),
    Columns(RowGroup),
}

impl ReversedRows {
    /// Creates a stack in `dir`, for a table in `format` that starts with `columns`.
    pub fn new(format: SheetFormat, columns: &[Heading], dir: &Path) -> Self {
        let batch = match format {
            SheetFormat::Parquet => OpenBatch::Columns(RowGroup::new(columns)),
            SheetFormat::Csv | SheetFormat::Xlsx => OpenBatch::Rows(Vec::new()),
        };
        Self { spool: Spool::new(dir), batch }
    }

    /// Adds the row that precedes all rows so far.
    pub fn push(&mut self, row: SparseRow) -> io::Result<()> {
        let is_full = match &mut self.batch {
            OpenBatch::Rows(rows) => {
                rows.push(row);
                rows.len() == BATCH_ROWS
            }
            OpenBatch::Columns(group) => {
                group.push_sparse(row);
                group.is_full()
            }
        };
        if is_full && let Some(batch) = self.close_batch()? {
            self.spool.push(&batch)?;
        }
        Ok(())
    }

    /// Removes the table's first rows, as a [batch](crate::RowWriter::write_batch).
    pub fn pop(&mut self) -> io::Result<Option<Vec<u8>>> {
        self.close_batch()?.map_or_else(|| self.spool.pop(), |batch| Ok(Some(batch)))
    }

    /// Encodes and empties the open batch. Returns `None` if it has no rows.
    fn close_batch(&mut self) -> io::Result<Option<Vec<u8>>> {
        match &mut self.batch {
            OpenBatch::Rows(rows) if !rows.is_empty() => {
                rows.reverse();
                let mut encoder = DeflateEncoder::new(Vec::new(), Compression::fast());
                encoder.write_all(&postcard::to_vec(&take(rows)).map_err(io::Error::other)?)?;
                encoder.finish().map(Some)
            }
            OpenBatch::Columns(group) if !group.is_empty() => Ok(Some(group.drain_reversed()?)),
            _ => Ok(None),
        }
    }
}

/// Decodes a batch for CSV or XLSX.
pub(crate) fn decode_rows(batch: &[u8]) -> io::Result<Vec<SparseRow>> {
    let mut bytes = Vec::new();
    DeflateDecoder::new(batch).read_to_end(&mut bytes)?;
    postcard::from_bytes(&bytes).map_err(io::Error::other)
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;
    use jiff::tz::TimeZone;
    use parquet::file::reader::{FileReader, SerializedFileReader};

    use super::*;
    use crate::ColumnType::{Count, Duration, Text, Time};
    use crate::{CsvStyle, CsvWriter, ParquetWriter, RowWriter};

    /// Returns a file that was written through the stack, and one that was written in order.
    fn write_both_ways(format: SheetFormat, count: u64, padding: usize) -> [Vec<u8>; 2] {
        let columns = [
            ("n", Count),
            ("s", Duration),
            ("text", Text),
            ("first", Text),
            ("some", Text),
            ("at", Time),
        ];
        let sheet = Sheet {
            columns: columns.map(|(name, kind)| Heading::new(name, kind)).into(),
            rows: vec![[vec![Cell::Empty; 5], vec![Cell::Time(7_000)]].concat()],
            zone: TimeZone::UTC,
            incomplete: false,
        };
        let row = |n: u64| {
            let text = Cell::text((n != 2).then(|| "x".repeat(padding + n as usize % 7)));
            let optional = [(n == 0).then(|| "ї".to_owned()), (n % 3 == 1).then(|| n.to_string())];
            (vec![Cell::Count(n), Cell::Duration(n), text], optional)
        };
        let dir = tempfile::tempdir().unwrap();
        let mut stack = ReversedRows::new(format, &sheet.columns[..3], dir.path());
        for (cells, optional) in (0..count).rev().map(row) {
            let named = ["first", "some"].into_iter().zip(optional);
            let texts = named.filter_map(|(name, text)| Some((name.into(), text?))).collect();
            stack.push(SparseRow { cells, texts }).unwrap();
        }
        let mut files = [Vec::new(), Vec::new()];
        let [mut stacked, mut direct] = files.each_mut().map(|out| match format {
            SheetFormat::Parquet => {
                Box::new(ParquetWriter::new(out, &sheet).unwrap()) as Box<dyn RowWriter>
            }
            _ => Box::new(CsvWriter::new(out, &sheet, CsvStyle::default()).unwrap()),
        });
        let batches = std::iter::from_fn(|| stack.pop().unwrap());
        let written = batches.map(|batch| stacked.write_batch(batch, &sheet).unwrap() as u64);
        assert_eq!(written.sum::<u64>(), count);
        for (mut cells, optional) in (0..count).map(row) {
            cells.extend(optional.map(Cell::text));
            cells.push(Cell::Time(7_000));
            direct.write_row(&cells).unwrap();
        }
        stacked.finish().and(direct.finish()).unwrap();
        files
    }

    #[test]
    fn reversed_csv_equals_csv_written_in_order() {
        for count in [0, 1, BATCH_ROWS, 2 * BATCH_ROWS + 3] {
            let [stacked, direct] = write_both_ways(SheetFormat::Csv, count as u64, 0);
            assert_eq!(String::from_utf8(stacked), String::from_utf8(direct));
        }
    }

    #[test]
    fn reversed_parquet_fills_the_columns_that_a_row_group_lacks() {
        for (count, groups) in [(0, 0), (11, 2)] {
            let files = write_both_ways(SheetFormat::Parquet, count, 2 << 20);
            let readers = files.map(|file| SerializedFileReader::new(Bytes::from(file)).unwrap());
            assert_eq!(readers[0].num_row_groups(), groups);
            let [stacked, direct] =
                readers.each_ref().map(|it| it.get_row_iter(None).unwrap().map(Result::unwrap));
            assert!(stacked.eq(direct));
        }
    }
}

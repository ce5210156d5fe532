//! Writes typed tables as CSV, XLSX and Parquet, in bounded memory.
//!
//! This crate is separate from the command line so that it can be optimised for speed.

mod parquet;
mod parquet_column;
mod parquet_reader;
mod reversed;
mod sheet;
mod spool;
mod xlsx;

pub use self::parquet::ParquetWriter;
pub use self::parquet_reader::ParquetReader;
pub use self::reversed::{ReversedRows, SparseRow};
pub use self::sheet::{
    Cell, ColumnType, CsvStyle, CsvWriter, Heading, RowWriter, Separator, Sheet, SheetFormat,
};
pub use self::xlsx::{XLSX_ROWS_MAX, XlsxWriter};

/// The most data that is written between two syncs. A disk takes a few milliseconds for it.
pub const UNSYNCED_BYTES_MAX: usize = 4 << 20;

//! Buffers the cells of one Parquet column.

use std::mem::take;
use std::ops::Range;

use parquet::data_type::{ByteArray, ByteArrayType, DoubleType, Int64Type};
use parquet::errors::ParquetError;
use parquet::file::writer::SerializedColumnWriter;

use crate::sheet::{Cell, ColumnType, seconds};

/// One column of the current row group.
pub(crate) struct ColumnBuffer {
    /// For each row, 1 if it has a value and 0 for null.
    definition_levels: Vec<i16>,
    values: ColumnValues,
}

enum ColumnValues {
    /// The concatenated texts, and the position of each.
    Text {
        bytes: Vec<u8>,
        ranges: Vec<Range<usize>>,
    },
    Whole(Vec<i64>),
    Decimal(Vec<f64>),
}

impl ColumnBuffer {
    pub(crate) fn new(kind: ColumnType) -> Self {
        let values = match kind {
            ColumnType::Text => ColumnValues::Text { bytes: Vec::new(), ranges: Vec::new() },
            ColumnType::Count | ColumnType::Time => ColumnValues::Whole(Vec::new()),
            ColumnType::Duration | ColumnType::Ratio | ColumnType::Decimal => {
                ColumnValues::Decimal(Vec::new())
            }
        };
        Self { definition_levels: Vec::new(), values }
    }

    /// Creates a column that has `cell` in each of its `rows`.
    pub(crate) fn repeating(kind: ColumnType, cell: &Cell, rows: usize) -> Self {
        let mut column = Self::new(kind);
        for _ in 0..rows {
            column.push(cell);
        }
        column
    }

    pub(crate) fn reverse(&mut self) {
        self.definition_levels.reverse();
        match &mut self.values {
            ColumnValues::Text { ranges, .. } => ranges.reverse(),
            ColumnValues::Whole(values) => values.reverse(),
            ColumnValues::Decimal(values) => values.reverse(),
        }
    }

    /// Appends `cell`, or null if it has no value of the column's type. Returns the bytes added.
    pub(crate) fn push(&mut self, cell: &Cell) -> usize {
        let bytes = match (&mut self.values, cell) {
            (ColumnValues::Text { bytes, ranges }, Cell::Text(text) | Cell::Id(text)) => {
                bytes.extend_from_slice(text.as_bytes());
                ranges.push(bytes.len() - text.len()..bytes.len());
                text.len() + size_of::<Range<usize>>()
            }
            (ColumnValues::Whole(values), Cell::Count(number) | Cell::Time(number))
                if *number <= i64::MAX as u64 =>
            {
                values.push(*number as i64);
                size_of::<i64>()
            }
            (ColumnValues::Decimal(values), Cell::Duration(ms)) => {
                values.push(seconds(*ms));
                size_of::<f64>()
            }
            (ColumnValues::Decimal(values), Cell::Ratio(number) | Cell::Decimal(number)) => {
                values.push(*number);
                size_of::<f64>()
            }
            _ => 0,
        };
        self.definition_levels.push(i16::from(bytes > 0));
        bytes + size_of::<i16>()
    }

    pub(crate) fn drain_into(
        &mut self,
        mut column: SerializedColumnWriter<'_>,
    ) -> Result<(), ParquetError> {
        let levels = take(&mut self.definition_levels);
        let levels = Some(levels.as_slice());
        let written = match &mut self.values {
            ColumnValues::Text { bytes, ranges } => {
                let all = ByteArray::from(take(bytes));
                let texts: Vec<_> =
                    ranges.drain(..).map(|at| all.slice(at.start, at.len())).collect();
                column.typed::<ByteArrayType>().write_batch(&texts, levels, None)
            }
            ColumnValues::Whole(values) => {
                column.typed::<Int64Type>().write_batch(&take(values), levels, None)
            }
            ColumnValues::Decimal(values) => {
                column.typed::<DoubleType>().write_batch(&take(values), levels, None)
            }
        };
        written.and_then(|_| column.close())
    }
}

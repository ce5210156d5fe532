//! The Parquet encoding of a column file: one schema, and a row group per kind of row.

use std::sync::Arc;

use bytes::Bytes;
use parquet::basic::{Compression, Encoding, GzipLevel};
use parquet::column::reader::get_typed_column_reader;
use parquet::data_type::{ByteArray, ByteArrayType, DataType, Int64Type};
use parquet::errors::{ParquetError, Result};
use parquet::file::properties::{EnabledStatistics, WriterProperties};
use parquet::file::reader::{FileReader, SerializedFileReader};
use parquet::file::writer::{SerializedFileWriter, SerializedRowGroupWriter};
use parquet::schema::parser::parse_message_type;

use crate::yielding::yield_cpu;

/// The columns, in the order of [`NumberColumn`] and then [`TextColumn`].
const SCHEMA: &str = "message records {
    required int64 time_ms;
    required int64 log_index;
    required int64 ordinal;
    required int64 offset;
    required int64 contact_hash;
    required binary customer (STRING);
    required binary text (STRING);
    required binary queues (STRING);
    required binary agents (STRING);
    required binary sites (STRING);
    required binary dispositions (STRING);
    required binary flags (STRING);
}";
const NUMBER_COLUMNS: usize = NumberColumn::ContactHash as usize + 1;
const TEXT_COLUMNS: usize = TextColumn::Flags as usize + 1;
const ROW_GROUPS: usize = RowGroup::LooseAmendments as usize + 1;
/// The gzip level. Level 1 has no adaptive Huffman codes, which digits need.
const GZIP_LEVEL: u32 = 3;

/// A kind of row. Each has its own row group, which may be empty.
#[derive(Clone, Copy)]
pub(super) enum RowGroup {
    Contacts,
    Messages,
    LocalAmendments,
    LooseAmendments,
}

#[derive(Clone, Copy)]
pub(super) enum NumberColumn {
    /// The record's log time.
    Time,
    LogIndex,
    Ordinal,
    /// The record's offset in its segment.
    Offset,
    ContactHash,
}

#[derive(Clone, Copy)]
pub(super) enum TextColumn {
    /// The search keys of the customer's name and addresses.
    Customer,
    /// The search keys of all other text.
    Text,
    Queues,
    Agents,
    Sites,
    Dispositions,
    Flags,
}

/// The column values of one record.
pub(super) struct Row {
    pub numbers: [u64; NUMBER_COLUMNS],
    pub texts: [String; TEXT_COLUMNS],
}

/// The rows of a segment, indexed by [`RowGroup`].
pub(super) type Rows = [Vec<Row>; ROW_GROUPS];

pub(super) fn encode(rows: Rows) -> Result<Vec<u8>> {
    let mut properties = WriterProperties::builder()
        .set_compression(Compression::GZIP(GzipLevel::try_new(GZIP_LEVEL)?))
        .set_statistics_enabled(EnabledStatistics::None)
        .set_offset_index_disabled(true);
    for name in ["time_ms", "log_index", "ordinal", "offset"] {
        properties = properties
            .set_column_dictionary_enabled(name.into(), false)
            .set_column_encoding(name.into(), Encoding::DELTA_BINARY_PACKED)
            .set_column_compression(name.into(), Compression::UNCOMPRESSED);
    }
    for name in ["contact_hash", "customer", "text"] {
        properties = properties.set_column_dictionary_enabled(name.into(), false);
    }
    properties =
        properties.set_column_compression("contact_hash".into(), Compression::UNCOMPRESSED);
    let schema = Arc::new(parse_message_type(SCHEMA)?);
    let mut writer = SerializedFileWriter::new(Vec::new(), schema, Arc::new(properties.build()))?;
    for mut rows in rows {
        let mut group = writer.next_row_group()?;
        for column in 0..NUMBER_COLUMNS {
            let values: Vec<_> = rows.iter().map(|row| row.numbers[column].cast_signed()).collect();
            write_column::<Int64Type>(&mut group, &values)?;
        }
        for column in 0..TEXT_COLUMNS {
            let take = |row: &mut Row| std::mem::take(&mut row.texts[column]).into_bytes();
            let values: Vec<_> = rows.iter_mut().map(take).map(ByteArray::from).collect();
            write_column::<ByteArrayType>(&mut group, &values)?;
            yield_cpu();
        }
        group.close()?;
    }
    writer.into_inner()
}

fn write_column<T: DataType>(
    group: &mut SerializedRowGroupWriter<'_, Vec<u8>>,
    values: &[T::T],
) -> Result<()> {
    let missing = || ParquetError::General("the schema lacks a column".into());
    let mut column = group.next_column()?.ok_or_else(missing)?;
    column.typed::<T>().write_batch(values, None, None)?;
    column.close()
}

/// A column file in memory. Columns are decompressed on demand.
pub(super) struct ColumnFile(SerializedFileReader<Bytes>);

impl ColumnFile {
    /// Parses the footer. The caller must have verified the checksum of `bytes`.
    pub fn open(bytes: Bytes) -> Result<Self> {
        SerializedFileReader::new(bytes).map(Self)
    }

    pub fn row_count(&self, group: RowGroup) -> usize {
        self.0.metadata().row_group(group as usize).num_rows() as usize
    }

    /// Returns the uncompressed size of a row group, in bytes.
    pub fn byte_count(&self, group: RowGroup) -> u64 {
        self.0.metadata().row_group(group as usize).total_byte_size().cast_unsigned()
    }

    pub fn numbers(&self, group: RowGroup, column: NumberColumn) -> Result<Vec<u64>> {
        let values = self.read::<Int64Type>(group, column as usize)?;
        Ok(values.into_iter().map(i64::cast_unsigned).collect())
    }

    pub fn texts(&self, group: RowGroup, column: TextColumn) -> Result<Vec<ByteArray>> {
        self.read::<ByteArrayType>(group, NUMBER_COLUMNS + column as usize)
    }

    /// Returns exactly one value per row.
    fn read<T: DataType>(&self, group: RowGroup, column: usize) -> Result<Vec<T::T>> {
        let rows = self.row_count(group);
        let mut values = Vec::with_capacity(rows);
        if rows > 0 {
            let reader = self.0.get_row_group(group as usize)?.get_column_reader(column)?;
            get_typed_column_reader::<T>(reader).read_records(rows, None, None, &mut values)?;
        }
        if values.len() != rows {
            return Err(ParquetError::General("a column is shorter than its row group".into()));
        }
        Ok(values)
    }
}

//! Parquet export, for DuckDB and other analytics engines.

use std::io::{self, Write};
use std::sync::Arc;

use bytes::Bytes;
use parquet::basic::{Compression, GzipLevel, LogicalType, Repetition, TimeUnit, Type as Physical};
use parquet::column::writer::ColumnCloseResult;
use parquet::errors::ParquetError;
use parquet::file::metadata::{KeyValue, ParquetMetaDataReader};
use parquet::file::properties::{EnabledStatistics, WriterProperties};
use parquet::file::writer::SerializedFileWriter;
use parquet::schema::types::{Type, TypePtr};

use crate::parquet_column::ColumnBuffer;
use crate::reversed::SparseRow;
use crate::sheet::{Cell, ColumnType, Heading, RowWriter, Sheet};

/// The size of the buffered values at which a row group ends: about 30,000 contacts.
const ROW_GROUP_BYTES: usize = 16 << 20;
/// Higher levels are several times slower on contacts, for files that are hardly smaller.
const GZIP_LEVEL: u32 = 2;
/// The size at which a column gives up its dictionary. It holds a few thousand agent ids, and soon
/// stops the hashing of unique values, such as contact ids.
const DICTIONARY_BYTES_MAX: usize = 64 << 10;

/// Writes compressed Parquet, with one row group in memory at a time.
///
/// A column's type depends only on its kind, so files from different days can be combined. Times
/// are instants, independent of the sheet's zone.
pub struct ParquetWriter<'a> {
    file: FileWriter<'a>,
    group: RowGroup,
}

type FileWriter<'a> = SerializedFileWriter<&'a mut (dyn Write + Send)>;

impl<'a> ParquetWriter<'a> {
    /// Starts a file with the columns and metadata of `sheet`.
    pub fn new(out: &'a mut (dyn Write + Send), sheet: &Sheet) -> io::Result<Self> {
        let mut file = start_file(out, &sheet.columns)?;
        file.append_key_value_metadata(KeyValue::new(
            "incomplete".into(),
            sheet.incomplete.to_string(),
        ));
        Ok(Self { file, group: RowGroup::new(&sheet.columns) })
    }
}

impl RowWriter for ParquetWriter<'_> {
    fn write_row(&mut self, row: &[Cell]) -> io::Result<()> {
        self.group.push(row);
        if self.group.is_full() {
            self.group.drain_into(&mut self.file)?;
        }
        Ok(())
    }

    /// Copies the column chunks of `batch`, a Parquet file, without decoding them.
    fn write_batch(&mut self, batch: Vec<u8>, sheet: &Sheet) -> io::Result<usize> {
        self.group.drain_into(&mut self.file)?;
        let batch = Bytes::from(batch);
        let footer = ParquetMetaDataReader::new().parse_and_finish(&batch)?;
        let (source, mut target) = (footer.row_group(0), self.file.next_row_group()?);
        let rows = source.num_rows() as usize;
        for (at, heading) in sheet.columns.iter().enumerate() {
            let chunk = source.columns().iter().find(|it| it.column_descr().name() == heading.name);
            if let Some(chunk) = chunk {
                let copy = ColumnCloseResult {
                    bytes_written: chunk.compressed_size() as u64,
                    rows_written: rows as u64,
                    metadata: chunk.clone(),
                    bloom_filter: None,
                    column_index: None,
                    offset_index: None,
                };
                target.append_column(&batch, copy)?;
            } else if let Some(column) = target.next_column()? {
                ColumnBuffer::repeating(heading.kind, sheet.default_cell(at), rows)
                    .drain_into(column)?;
            }
        }
        target.close()?;
        Ok(rows)
    }

    fn finish(mut self: Box<Self>) -> io::Result<()> {
        self.group.drain_into(&mut self.file)?;
        self.file.into_inner()?.flush()
    }
}

fn start_file<'a>(
    out: &'a mut (dyn Write + Send),
    columns: &[Heading],
) -> Result<FileWriter<'a>, ParquetError> {
    let fields = columns.iter().map(field).collect::<Result<_, _>>()?;
    let schema = Arc::new(Type::group_type_builder("report").with_fields(fields).build()?);
    let properties = WriterProperties::builder()
        .set_created_by("quorumcall".into())
        .set_compression(Compression::GZIP(GzipLevel::try_new(GZIP_LEVEL)?))
        .set_dictionary_page_size_limit(DICTIONARY_BYTES_MAX)
        // Row groups are small, so a page index would let readers skip little more.
        .set_statistics_enabled(EnabledStatistics::Chunk)
        .set_offset_index_disabled(true)
        .build();
    SerializedFileWriter::new(out, schema, Arc::new(properties))
}

/// The buffered values of a row group.
pub(crate) struct RowGroup {
    headings: Vec<Heading>,
    columns: Vec<ColumnBuffer>,
    rows: usize,
    bytes: usize,
}

impl RowGroup {
    pub(crate) fn new(headings: &[Heading]) -> Self {
        let columns = headings.iter().map(|heading| ColumnBuffer::new(heading.kind)).collect();
        Self { headings: headings.to_vec(), columns, rows: 0, bytes: 0 }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.rows == 0
    }

    pub(crate) fn is_full(&self) -> bool {
        self.bytes >= ROW_GROUP_BYTES
    }

    fn push(&mut self, row: &[Cell]) {
        for (column, cell) in self.columns.iter_mut().zip(row) {
            self.bytes += column.push(cell);
        }
        self.rows += 1;
    }

    /// Appends a row, and a column for each of its optional values that has none yet.
    pub(crate) fn push_sparse(&mut self, SparseRow { mut cells, mut texts }: SparseRow) {
        let optional = &self.headings[cells.len()..];
        cells.extend(optional.iter().map(|heading| Cell::text(texts.remove(&heading.name))));
        for (name, text) in texts {
            self.headings.push(Heading::new(name, ColumnType::Text));
            self.columns.push(ColumnBuffer::repeating(ColumnType::Text, &Cell::Empty, self.rows));
            cells.push(Cell::Text(text));
        }
        self.push(&cells);
    }

    /// Moves the rows, if there are any, to a new row group of `file`.
    fn drain_into(&mut self, file: &mut FileWriter<'_>) -> Result<(), ParquetError> {
        if self.is_empty() {
            return Ok(());
        }
        let mut group = file.next_row_group()?;
        for buffer in &mut self.columns {
            let Some(column) = group.next_column()? else { break };
            buffer.drain_into(column)?;
        }
        (self.rows, self.bytes) = (0, 0);
        group.close().map(drop)
    }

    /// Removes the rows, and returns them in reverse order as a Parquet file.
    pub(crate) fn drain_reversed(&mut self) -> Result<Vec<u8>, ParquetError> {
        self.columns.iter_mut().for_each(ColumnBuffer::reverse);
        let mut bytes = Vec::new();
        let mut file = start_file(&mut bytes, &self.headings)?;
        self.drain_into(&mut file)?;
        file.close()?;
        Ok(bytes)
    }
}

fn field(heading: &Heading) -> Result<TypePtr, ParquetError> {
    let (physical, logical) = match heading.kind {
        ColumnType::Text => (Physical::BYTE_ARRAY, Some(LogicalType::String)),
        ColumnType::Count => (Physical::INT64, None),
        ColumnType::Time => (Physical::INT64, Some(LogicalType::timestamp(true, TimeUnit::MILLIS))),
        ColumnType::Duration | ColumnType::Ratio | ColumnType::Decimal => (Physical::DOUBLE, None),
    };
    let field = Type::primitive_type_builder(&heading.name, physical)
        .with_repetition(Repetition::OPTIONAL)
        .with_logical_type(logical);
    field.build().map(Arc::new)
}

#[cfg(test)]
mod tests {
    use std::fs::File;

    use jiff::tz::TimeZone;
    use parquet::file::reader::{FileReader, SerializedFileReader};
    use parquet::record::RowAccessor;

    use super::*;

    fn write_and_open(sheet: &Sheet) -> SerializedFileReader<File> {
        let mut file = tempfile::tempfile().expect("a file");
        let mut writer = Box::new(ParquetWriter::new(&mut file, sheet).expect("a schema"));
        sheet.rows.iter().try_for_each(|row| writer.write_row(row)).expect("room");
        writer.finish().expect("room");
        SerializedFileReader::new(file).expect("Parquet")
    }

    #[test]
    fn large_sheet_is_split_into_compressed_row_groups() {
        let text = |row: usize| row.to_string().repeat(ROW_GROUP_BYTES / 4);
        let reader = write_and_open(&Sheet {
            columns: vec![Heading::new("text", ColumnType::Text)],
            rows: (0..5).map(|row| vec![Cell::Text(text(row))]).collect(),
            zone: TimeZone::UTC,
            incomplete: false,
        });
        let groups = reader.metadata().row_groups();
        assert_eq!(groups.iter().map(|group| group.num_rows()).collect::<Vec<_>>(), [4, 1]);
        assert!(groups[0].compressed_size() < groups[0].total_byte_size() / 10);
        let rows = reader.get_row_iter(None).expect("rows").map(Result::unwrap);
        assert!(rows.map(|row| row.get_string(0).expect("text").clone()).eq((0..5).map(text)));
    }

    #[test]
    fn parquet_has_typed_nullable_columns() {
        let kinds = [
            ColumnType::Text,
            ColumnType::Count,
            ColumnType::Duration,
            ColumnType::Ratio,
            ColumnType::Time,
        ];
        let columns = ["text", "count", "duration", "share", "time"].into_iter().zip(kinds);
        let columns = columns.map(|(name, kind)| Heading::new(name, kind)).collect();
        let full = vec![
            Cell::Text("=1+1, Київ".into()),
            Cell::Count(7),
            Cell::Duration(1_500),
            Cell::Ratio(0.5),
            Cell::Time(1_801_476_000_000),
        ];
        let rows = vec![full, vec![Cell::Empty; 5]];
        let zone = TimeZone::get("Europe/Kyiv").expect("the time zone is built in");
        let reader = write_and_open(&Sheet { columns, rows, zone, incomplete: true });
        let notes = reader.metadata().file_metadata().key_value_metadata();
        let incomplete = KeyValue::new("incomplete".into(), "true".to_owned());
        assert!(notes.is_some_and(|notes| notes.contains(&incomplete)), "{notes:?}");
        let rows: Vec<_> = reader.get_row_iter(None).expect("rows").map(Result::unwrap).collect();
        let rendered: Vec<_> = rows.iter().map(ToString::to_string).collect();
        let full = r#"{text: "=1+1, Київ", count: 7, duration: 1.5, share: 0.5, time: 2027-02-01 10:00:00.000 +00:00}"#;
        let empty = "{text: null, count: null, duration: null, share: null, time: null}";
        assert_eq!(rendered, [full, empty]);
    }
}

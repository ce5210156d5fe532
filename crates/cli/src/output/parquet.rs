//! Parquet export, for DuckDB and other analytics engines.

use std::io::{self, Write};
use std::mem::take;
use std::sync::Arc;

use parquet::basic::{Compression, GzipLevel, LogicalType, Repetition, TimeUnit, Type as Physical};
use parquet::data_type::{ByteArray, ByteArrayType, DoubleType, Int64Type};
use parquet::errors::ParquetError;
use parquet::file::metadata::KeyValue;
use parquet::file::properties::WriterProperties;
use parquet::file::writer::{SerializedColumnWriter, SerializedFileWriter};
use parquet::schema::types::{Type, TypePtr};

use super::sheet::{Cell, ColumnType, Heading, RowWriter, Sheet, seconds};

/// The size of the buffered values at which a row group ends: about 50,000 contacts.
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
pub(crate) struct ParquetWriter<'a> {
    file: SerializedFileWriter<&'a mut (dyn Write + Send)>,
    columns: Vec<ColumnBuffer>,
    buffered_bytes: usize,
}

impl<'a> ParquetWriter<'a> {
    /// Starts a file with the columns and metadata of `sheet`.
    pub(crate) fn new(out: &'a mut (dyn Write + Send), sheet: &Sheet) -> io::Result<Self> {
        let fields = sheet.columns.iter().map(field).collect::<Result<_, _>>()?;
        let schema = Arc::new(Type::group_type_builder("report").with_fields(fields).build()?);
        let incomplete = KeyValue::new("incomplete".into(), sheet.incomplete.to_string());
        let properties = WriterProperties::builder()
            .set_created_by("quorumcall".into())
            .set_compression(Compression::GZIP(GzipLevel::try_new(GZIP_LEVEL)?))
            .set_dictionary_page_size_limit(DICTIONARY_BYTES_MAX)
            .set_key_value_metadata(Some(vec![incomplete]))
            .build();
        Ok(Self {
            file: SerializedFileWriter::new(out, schema, Arc::new(properties))?,
            columns: sheet.columns.iter().map(|heading| ColumnBuffer::new(heading.kind)).collect(),
            buffered_bytes: 0,
        })
    }

    fn write_row_group(&mut self) -> Result<(), ParquetError> {
        let mut group = self.file.next_row_group()?;
        for buffer in &mut self.columns {
            let Some(mut column) = group.next_column()? else { break };
            buffer.drain_into(&mut column)?;
            column.close()?;
        }
        self.buffered_bytes = 0;
        group.close().map(drop)
    }
}

impl RowWriter for ParquetWriter<'_> {
    fn write_row(&mut self, row: &[Cell]) -> io::Result<()> {
        for (column, cell) in self.columns.iter_mut().zip(row) {
            self.buffered_bytes += column.push(cell);
        }
        if self.buffered_bytes >= ROW_GROUP_BYTES {
            self.write_row_group()?;
        }
        Ok(())
    }

    fn finish(mut self: Box<Self>) -> io::Result<()> {
        if self.buffered_bytes > 0 {
            self.write_row_group()?;
        }
        self.file.into_inner()?.flush()
    }
}

/// One column of the current row group.
struct ColumnBuffer {
    /// For each row, 1 if it has a value and 0 for null.
    definition_levels: Vec<i16>,
    values: ColumnValues,
}

enum ColumnValues {
    /// The concatenated texts, and the length of each.
    Text {
        bytes: Vec<u8>,
        lengths: Vec<usize>,
    },
    Whole(Vec<i64>),
    Decimal(Vec<f64>),
}

impl ColumnBuffer {
    fn new(kind: ColumnType) -> Self {
        let values = match kind {
            ColumnType::Text => ColumnValues::Text { bytes: Vec::new(), lengths: Vec::new() },
            ColumnType::Count | ColumnType::Time => ColumnValues::Whole(Vec::new()),
            ColumnType::Duration | ColumnType::Ratio | ColumnType::Decimal => {
                ColumnValues::Decimal(Vec::new())
            }
        };
        Self { definition_levels: Vec::new(), values }
    }

    /// Appends `cell`, or null if it has no value of the column's type. Returns the bytes added.
    fn push(&mut self, cell: &Cell) -> usize {
        let bytes = match (&mut self.values, cell) {
            (ColumnValues::Text { bytes, lengths }, Cell::Text(text) | Cell::Id(text)) => {
                bytes.extend_from_slice(text.as_bytes());
                lengths.push(text.len());
                text.len() + size_of::<usize>()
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

    fn drain_into(&mut self, column: &mut SerializedColumnWriter<'_>) -> Result<(), ParquetError> {
        let levels = take(&mut self.definition_levels);
        let levels = Some(levels.as_slice());
        let written = match &mut self.values {
            ColumnValues::Text { bytes, lengths } => {
                let (all, mut end) = (ByteArray::from(take(bytes)), 0);
                let next_text = |length: usize| {
                    end += length;
                    all.slice(end - length, length)
                };
                let texts: Vec<_> = lengths.drain(..).map(next_text).collect();
                column.typed::<ByteArrayType>().write_batch(&texts, levels, None)
            }
            ColumnValues::Whole(values) => {
                column.typed::<Int64Type>().write_batch(&take(values), levels, None)
            }
            ColumnValues::Decimal(values) => {
                column.typed::<DoubleType>().write_batch(&take(values), levels, None)
            }
        };
        written.map(drop)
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

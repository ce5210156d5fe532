//! Parquet export, for DuckDB and other analytics engines.

use std::sync::Arc;

use parquet::basic::{LogicalType, Repetition, TimeUnit, Type as Physical};
use parquet::data_type::{ByteArray, ByteArrayType, DataType, DoubleType, Int64Type};
use parquet::errors::ParquetError;
use parquet::file::metadata::KeyValue;
use parquet::file::properties::WriterProperties;
use parquet::file::writer::{SerializedColumnWriter, SerializedFileWriter};
use parquet::schema::types::{Type, TypePtr};

use super::sheet::{Cell, ColumnType, Heading, Sheet, seconds};

impl Sheet {
    /// Encodes the sheet as Parquet.
    ///
    /// A column's type depends only on its kind, so files from different days can be combined.
    /// Times are instants, independent of the sheet's zone.
    pub(crate) fn to_parquet(&self) -> Result<Vec<u8>, ParquetError> {
        let fields = self.columns.iter().map(field).collect::<Result<_, _>>()?;
        let schema = Arc::new(Type::group_type_builder("report").with_fields(fields).build()?);
        let incomplete = KeyValue::new("incomplete".into(), self.incomplete.to_string());
        let properties = WriterProperties::builder()
            .set_created_by("quorumcall".into())
            .set_key_value_metadata(Some(vec![incomplete]))
            .build();
        let mut file = SerializedFileWriter::new(Vec::new(), schema, Arc::new(properties))?;
        let mut rows = file.next_row_group()?;
        for (at, heading) in self.columns.iter().enumerate() {
            let Some(mut column) = rows.next_column()? else { break };
            let cells = self.rows.iter().map(|row| &row[at]);
            match heading.kind {
                ColumnType::Text => write::<ByteArrayType>(&mut column, cells, text)?,
                ColumnType::Count | ColumnType::Time => {
                    write::<Int64Type>(&mut column, cells, whole)?
                }
                ColumnType::Duration | ColumnType::Ratio | ColumnType::Decimal => {
                    write::<DoubleType>(&mut column, cells, decimal)?
                }
            }
            column.close()?;
        }
        rows.close()?;
        file.into_inner()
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

/// Writes a column, with nulls where `value` returns `None`.
fn write<'a, T: DataType>(
    column: &mut SerializedColumnWriter<'_>,
    cells: impl Iterator<Item = &'a Cell>,
    value: impl Fn(&Cell) -> Option<T::T>,
) -> Result<(), ParquetError> {
    let fields: Vec<_> = cells.map(value).collect();
    let definition_levels: Vec<_> = fields.iter().map(|field| i16::from(field.is_some())).collect();
    let values: Vec<_> = fields.into_iter().flatten().collect();
    column.typed::<T>().write_batch(&values, Some(&definition_levels), None).map(drop)
}

fn text(cell: &Cell) -> Option<ByteArray> {
    let (Cell::Text(text) | Cell::Id(text)) = cell else { return None };
    Some(text.as_str().into())
}

fn whole(cell: &Cell) -> Option<i64> {
    let (Cell::Count(number) | Cell::Time(number)) = cell else { return None };
    i64::try_from(*number).ok()
}

fn decimal(cell: &Cell) -> Option<f64> {
    match cell {
        Cell::Duration(ms) => Some(seconds(*ms)),
        Cell::Ratio(number) | Cell::Decimal(number) => Some(*number),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use std::io::Write;

    use jiff::tz::TimeZone;
    use parquet::file::reader::{FileReader, SerializedFileReader};

    use super::*;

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
        let sheet = Sheet { columns, rows, zone, incomplete: true };
        let bytes = sheet.to_parquet().expect("an in-memory write succeeds");
        let mut file = tempfile::tempfile().expect("a file");
        file.write_all(&bytes).expect("room");
        let reader = SerializedFileReader::new(file).expect("Parquet");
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

//! Reads a Parquet file of [`ParquetWriter`](crate::ParquetWriter) back, so that it can be rewritten.

use std::fs::File;
use std::io;

use jiff::tz::TimeZone;
use parquet::basic::{ConvertedType, Type as Physical};
use parquet::file::reader::{FileReader, SerializedFileReader};
use parquet::record::Field;
use parquet::schema::types::ColumnDescPtr;

use crate::sheet::{Cell, ColumnType, Heading, Sheet};

/// An open Parquet file.
pub struct ParquetReader(SerializedFileReader<File>);

impl ParquetReader {
    /// Reads the footer of `file`.
    pub fn new(file: File) -> io::Result<Self> {
        Ok(Self(SerializedFileReader::new(file)?))
    }

    /// Returns the file's columns and metadata, without rows. Fails if a column has a type that
    /// the writer does not produce.
    pub fn sheet(&self) -> io::Result<Sheet> {
        let metadata = self.0.metadata().file_metadata();
        let columns = metadata.schema_descr().columns().iter().map(heading);
        let mut notes = metadata.key_value_metadata().into_iter().flatten();
        Ok(Sheet {
            columns: columns.collect::<Result<_, _>>()?,
            rows: Vec::new(),
            zone: TimeZone::UTC,
            incomplete: notes
                .any(|it| it.key == "incomplete" && it.value.as_deref() == Some("true")),
        })
    }

    /// Iterates over the rows. A duration is a [`Cell::Decimal`] of seconds.
    pub fn rows(&self) -> io::Result<impl Iterator<Item = io::Result<Vec<Cell>>>> {
        let rows = self.0.get_row_iter(None)?;
        Ok(rows.map(|row| row?.into_columns().into_iter().map(cell).collect()))
    }
}

fn unsupported(column: &str) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, format!("unsupported column `{column}`"))
}

fn heading(column: &ColumnDescPtr) -> io::Result<Heading> {
    let kind = match (column.physical_type(), column.converted_type()) {
        _ if column.path().parts().len() > 1 => return Err(unsupported(column.name())),
        (Physical::BYTE_ARRAY, ConvertedType::UTF8) => ColumnType::Text,
        (Physical::INT64, ConvertedType::TIMESTAMP_MILLIS) => ColumnType::Time,
        (Physical::INT64, ConvertedType::NONE | ConvertedType::INT_64) => ColumnType::Count,
        (Physical::DOUBLE, _) => ColumnType::Decimal,
        _ => return Err(unsupported(column.name())),
    };
    Ok(Heading::new(column.name(), kind))
}

fn cell((column, field): (String, Field)) -> io::Result<Cell> {
    Ok(match field {
        Field::Null => Cell::Empty,
        Field::Str(text) => Cell::Text(text),
        Field::Long(count @ 0..) => Cell::Count(count.cast_unsigned()),
        Field::TimestampMillis(ms @ 0..) => Cell::Time(ms.cast_unsigned()),
        Field::Double(number) => Cell::Decimal(number),
        _ => return Err(unsupported(&column)),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{ParquetWriter, RowWriter};

    #[test]
    fn written_file_is_read_back() {
        let kinds = [ColumnType::Text, ColumnType::Count, ColumnType::Decimal, ColumnType::Time];
        let columns = ["a", "b", "c", "d"].into_iter().zip(kinds);
        let full =
            vec![Cell::Text("Київ".into()), Cell::Count(7), Cell::Decimal(1.5), Cell::Time(9)];
        let sheet = Sheet {
            columns: columns.map(|(name, kind)| Heading::new(name, kind)).collect(),
            rows: vec![full, vec![Cell::Empty; 4]],
            zone: TimeZone::UTC,
            incomplete: true,
        };
        let mut file = tempfile::tempfile().unwrap();
        let mut writer = Box::new(ParquetWriter::new(&mut file, &sheet).unwrap());
        sheet.rows.iter().try_for_each(|row| writer.write_row(row)).unwrap();
        writer.finish().unwrap();

        let reader = ParquetReader::new(file).unwrap();
        let read = reader.sheet().unwrap();
        assert_eq!((read.columns, read.incomplete), (sheet.columns, true));
        assert_eq!(reader.rows().unwrap().collect::<io::Result<Vec<_>>>().unwrap(), sheet.rows);
    }
}

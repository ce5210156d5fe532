//! Searches column files for customer data, which their compression hides from a plain search.

use bytes::Bytes;
use i18n::search_key;
use memchr::memmem;
use parquet::column::reader::ColumnReader;
use parquet::data_type::ByteArray;
use parquet::errors::Result;
use parquet::file::reader::{FileReader, SerializedFileReader};

use crate::records::searchable_text;

/// Returns whether any text column of a column file has `text`, literally or as its search key.
///
/// # Errors
///
/// Fails if `file` is not a Parquet file.
pub fn column_file_contains(file: Vec<u8>, text: &str) -> Result<bool> {
    let (reader, mut values) =
        (SerializedFileReader::new(Bytes::from(file))?, Vec::<ByteArray>::new());
    for group in 0..reader.num_row_groups() {
        let group = reader.get_row_group(group)?;
        let rows = group.metadata().num_rows() as usize;
        if rows == 0 {
            continue;
        }
        for column in 0..group.num_columns() {
            if let ColumnReader::ByteArrayColumnReader(mut column) =
                group.get_column_reader(column)?
            {
                column.read_records(rows, None, None, &mut values)?;
            }
        }
    }
    let is_found = |needle: &str| {
        values.iter().any(|value| memmem::find(value.data(), needle.as_bytes()).is_some())
    };
    Ok(is_found(text) || is_found(&search_key(&searchable_text(text))))
}

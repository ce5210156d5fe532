//! Holds the accepted rows of a call list, and divides them into parts.

use acd::features::campaigns::limits::{PART_BYTES_MAX, PART_ROWS_MAX, PARTS_MAX};
use prost::Message;
use proto::stored::v1::{CallListRow, CallListRows};

use crate::FileError;

/// Maximum estimated memory of a call list's values.
const MEMORY_BYTES_MAX: usize = 1 << 30;
/// The most bytes that the tag and the length add to an encoded row.
const ROW_FRAMING_BYTES: usize = 3;

/// The rows that are usable unless a later row refuses their number. They are stored compactly, so
/// that an oversized file is rejected without taking the memory of a whole list.
#[derive(Default)]
pub(crate) struct PendingRows {
    keys: Vec<RowKey>,
    /// Each row's time zone and values, concatenated.
    text: String,
    lengths: Vec<u16>,
}

#[derive(Clone, Copy)]
pub(crate) struct RowKey {
    pub number: u64,
    pub sheet: u32,
    pub line: u32,
}

impl PendingRows {
    /// Adds a row, whose size the caller has checked.
    pub fn push(&mut self, key: RowKey, time_zone: &str, values: &[&str]) -> Result<(), FileError> {
        self.keys.push(key);
        for text in [time_zone].iter().chain(values) {
            self.text.push_str(text);
            self.lengths.push(text.len() as u16);
        }
        let memory = self.text.len() + self.lengths.len() * size_of::<String>();
        if memory > MEMORY_BYTES_MAX { Err(FileError::TooMuchData) } else { Ok(()) }
    }

    /// Iterates over the rows, each of which has `columns` values.
    pub fn rows(&self, columns: usize) -> impl Iterator<Item = (RowKey, CallListRow)> {
        let mut rest = self.text.as_str();
        self.keys.iter().zip(self.lengths.chunks(columns + 1)).map(move |(key, lengths)| {
            let mut texts = lengths.iter().map(|length| {
                let text;
                (text, rest) = rest.split_at(usize::from(*length));
                text.to_owned()
            });
            let (number, time_zone) =
                (format!("+{}", key.number), texts.next().unwrap_or_default());
            (*key, CallListRow { number, time_zone, values: texts.collect(), line: key.line })
        })
    }
}

/// Divides `rows` into parts that a node accepts.
pub(crate) fn divide(
    columns: &[String],
    rows: impl Iterator<Item = CallListRow>,
) -> Result<Vec<CallListRows>, FileError> {
    let empty = CallListRows {
        columns: columns.to_vec(),
        rows: Vec::new(),
        consent_checked: true,
        answers_checked: true,
    };
    let (mut parts, mut part_bytes) = (Vec::<CallListRows>::new(), 0);
    for row in rows {
        let bytes = row.encoded_len() + ROW_FRAMING_BYTES;
        part_bytes += bytes;
        match parts.last_mut() {
            Some(part) if part.rows.len() < PART_ROWS_MAX && part_bytes <= PART_BYTES_MAX => {
                part.rows.push(row)
            }
            _ => {
                part_bytes = empty.encoded_len() + bytes;
                parts.push(CallListRows { rows: vec![row], ..empty.clone() });
            }
        }
    }
    if parts.len() > PARTS_MAX { Err(FileError::TooMuchData) } else { Ok(parts) }
}

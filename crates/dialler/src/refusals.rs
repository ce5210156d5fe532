//! Finds the stored rows that a refusal stops.

use std::collections::BTreeSet;

use acd::rejection::Rejection;
use bytes::Bytes;
use prost::Message;
use proto::stored::v1::CallListRows;

use crate::consent::{ImportCheck, StoredConsent};
use crate::list::malformed;

/// A `CallListRows` message without its values, which is several times faster to decode.
#[derive(Message)]
struct NumberColumn {
    #[prost(message, repeated, tag = "2")]
    rows: Vec<RowNumber>,
}

#[derive(Message)]
struct RowNumber {
    #[prost(string, tag = "1")]
    number: String,
}

/// Returns the digits of a number in E.164, or `None` for an erased row's.
pub fn digits_of(number: &str) -> Option<u64> {
    number.strip_prefix('+')?.parse().ok()
}

/// Returns the numbers that refuse calls in an uploaded `part`. An importer reports its own.
pub fn refused_numbers(part: &CallListRows) -> BTreeSet<u64> {
    if part.consent_checked {
        return BTreeSet::new();
    }
    let consent = StoredConsent::new(&part.columns, ImportCheck::None, part.rows.iter().cloned());
    let refusing = part.rows.iter().filter(|row| consent.is_refusal(&row.values));
    refusing.filter_map(|row| digits_of(&row.number)).collect()
}

/// Returns the positions within a list asset of the rows that have one of `numbers`.
///
/// # Errors
///
/// Fails if `asset` is not a list.
pub fn find_rows(asset: Bytes, numbers: &BTreeSet<u64>) -> Result<Vec<u32>, Rejection> {
    let rows = NumberColumn::decode(asset).map_err(malformed)?.rows;
    let is_refused =
        |row: &RowNumber| digits_of(&row.number).is_some_and(|it| numbers.contains(&it));
    Ok((0..).zip(&rows).filter(|(_, row)| is_refused(row)).map(|(at, _)| at).collect())
}

//! Erases customers from archived days, whose files are the only copy of their contacts.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use acd::limits::CUSTOMER_BYTES_MAX;
use hours::Day;
use proto::api::v1 as api;
use serde_json::{Map, Value};
use sheet_writer::ParquetReader;

use super::destination::Destination;
use crate::connection::ClusterConnection;
use crate::failure::Failure;
use crate::output::{Cell, ParquetWriter, RowWriter, Sheet};

/// The most customers that a node looks up per request.
const LOOKUP_CUSTOMERS_MAX: usize = 1_000;

/// The positions of the columns that show whose contact a row is.
struct CustomerColumns {
    arrived: usize,
    channel: usize,
    attributes: usize,
}

impl CustomerColumns {
    fn of(sheet: &Sheet) -> io::Result<Self> {
        let position = |name: &str| {
            let found = sheet.columns.iter().position(|column| column.name == name);
            found.ok_or_else(|| io::Error::other(format!("no column `{name}`")))
        };
        Ok(Self {
            arrived: position("arrived")?,
            channel: position("channel")?,
            attributes: position("attributes")?,
        })
    }

    /// Returns the ids of a row's customer, like [`acd::record::customers`].
    fn customers(&self, row: &[Cell]) -> io::Result<Vec<String>> {
        let Cell::Text(attributes) = &row[self.attributes] else { return Ok(Vec::new()) };
        let mut attributes: Map<String, Value> = serde_json::from_str(attributes)?;
        let is_outgoing =
            matches!(&row[self.channel], Cell::Text(channel) if channel == "outgoing");
        let names = ["customer", "callback", if is_outgoing { "to" } else { "from" }];
        let values = names.into_iter().filter_map(|name| attributes.remove(name));
        let values = values.flat_map(|value| match value {
            Value::Array(repeated) => repeated,
            single => vec![single],
        });
        let ids = values.filter_map(|value| value.as_str().map(str::to_owned));
        // No erasure names a longer id.
        Ok(ids.filter(|id| id.len() <= CUSTOMER_BYTES_MAX).collect())
    }

    /// Returns whether a row's customer was erased after the contact arrived.
    fn is_erased(&self, row: &[Cell], erased_ms: &BTreeMap<String, u64>) -> io::Result<bool> {
        let arrived_ms = if let Cell::Time(ms) = row[self.arrived] { ms } else { 0 };
        Ok(self.customers(row)?.iter().any(|id| erased_ms.get(id) >= Some(&arrived_ms)))
    }
}

/// Removes the erased customers' rows from the file of `day`, and returns their number. Leaves the
/// file as it is if it has none.
pub(super) fn erase_customers(
    connection: &ClusterConnection,
    destination: &Destination,
    day: Day,
) -> Result<u64, Failure> {
    let path = destination.local_path();
    let unreadable = |error: io::Error| Failure::read_failed(&path, &error);
    let reader = ParquetReader::new(destination.open_day(day)?).map_err(unreadable)?;
    let sheet = reader.sheet().map_err(unreadable)?;
    let columns = CustomerColumns::of(&sheet).map_err(unreadable)?;

    let mut customers = BTreeSet::new();
    for row in reader.rows().map_err(unreadable)? {
        customers.extend(row.and_then(|row| columns.customers(&row)).map_err(unreadable)?);
    }
    let mut erased_ms = BTreeMap::new();
    for chunk in Vec::from_iter(customers).chunks(LOOKUP_CUSTOMERS_MAX) {
        erased_ms.extend(
            connection.read(api::FindErasedRequest { customers: chunk.to_vec() })?.erased_ms,
        );
    }
    if erased_ms.is_empty() {
        return Ok(0);
    }

    let mut removed = 0;
    destination.write_day(day, &mut |out| {
        let mut rewrite = || {
            let mut writer = Box::new(ParquetWriter::new(&mut *out, &sheet)?);
            for row in reader.rows()? {
                let row = row?;
                match columns.is_erased(&row, &erased_ms)? {
                    true => removed += 1,
                    false => writer.write_row(&row)?,
                }
            }
            writer.finish()
        };
        rewrite().map_err(|error| Failure::write_failed(&path, &error))?;
        Ok(removed > 0)
    })?;
    Ok(removed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn row_is_erased_by_its_customers_later_erasure_only() {
        let columns = CustomerColumns { arrived: 0, channel: 1, attributes: 2 };
        let erased_ms = BTreeMap::from([("+380441234567".to_owned(), 100)]);
        for (arrived_ms, channel, attributes, expected) in [
            (50, "voice", r#"{"from": "+380441234567"}"#, true),
            (50, "outgoing", r#"{"to": "+380441234567"}"#, true),
            (50, "chat", r#"{"customer": ["C-17", "+380441234567"]}"#, true),
            (50, "voice", r#"{"to": "+380441234567", "from": "+380440000000"}"#, false),
            (150, "voice", r#"{"from": "+380441234567"}"#, false),
        ] {
            let row =
                [Cell::Time(arrived_ms), Cell::Text(channel.into()), Cell::Text(attributes.into())];
            assert_eq!(columns.is_erased(&row, &erased_ms).unwrap(), expected, "{row:?}");
        }
    }
}

//! Customer lookup by the last digits of the number.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use acd::customer_id::{plain, without_fillers};
use acd::time::Millis;
use proto::api::v1 as api;

use super::{ContactRecords, RecordRow};
use crate::connection::ClusterConnection;
use crate::failure::Failure;
use crate::records::clock::CentreClock;

/// The valid number of digits in a search by phone number suffix. A shorter suffix would match too
/// many numbers.
const SUFFIX_DIGITS: RangeInclusive<usize> = 3..=15;
/// The number of digits from which a phone number's leading zeros are treated as a dialling prefix
/// rather than part of the number.
const NATIONAL_DIGITS: usize = 7;
/// The default period of a search by phone number suffix. It is limited because the node scans
/// every contact in it.
const SUFFIX_SEARCH_WINDOW: Millis = Millis::days(30);
/// The maximum number of contacts examined in a search by phone number suffix.
const SUFFIX_SEARCH_MAX: usize = 1_000;

/// Returns the suffix to search for, or `None` if `customer` is not a partial number.
fn last_digits(customer: &str) -> Option<String> {
    let written = without_fillers(&plain(customer));
    let national = written.trim_start_matches('0');
    let digits = if written.len() < NATIONAL_DIGITS { written.as_str() } else { national };
    let are_digits = digits.bytes().all(|byte| byte.is_ascii_digit());
    (SUFFIX_DIGITS.contains(&digits.len()) && are_digits).then(|| digits.to_owned())
}

impl RecordRow {
    /// Returns the contact's customer numbers that end with `digits`.
    fn numbers_ending(&self, digits: &str) -> impl Iterator<Item = String> {
        let is_number = |name: &String| {
            name.strip_prefix('+').unwrap_or(name).bytes().all(|byte| byte.is_ascii_digit())
        };
        let names = [&self.customer, &self.number].into_iter().flatten();
        let names = names.map(|name| plain(name).into_owned());
        names.filter(move |name| name.ends_with(digits) && is_number(name))
    }
}

impl ContactRecords {
    /// Reads the `limit` most recent matching contacts, falling back to a search by phone number
    /// suffix if the named customer has no records. Users remember the last few digits, and
    /// gateways add country codes.
    pub(crate) fn read_by_suffix(
        connection: &ClusterConnection,
        request: api::ListRecordsRequest,
        limit: usize,
        clock: CentreClock,
    ) -> Result<Self, Failure> {
        let named = Self::read(connection, request.clone(), limit, clock)?;
        let digits = request.customer.as_deref().and_then(last_digits);
        let Some(digits) = digits.filter(|_| named.contacts.is_empty()) else { return Ok(named) };
        let ending = request.customer.clone();
        let request = api::ListRecordsRequest {
            customer: None,
            text: Some(digits.clone()),
            from_ms: match request.from_ms {
                0 => named.clock.ago(SUFFIX_SEARCH_WINDOW),
                from_ms => from_ms,
            },
            ..request
        };
        let mut found = Self::read(connection, request, SUFFIX_SEARCH_MAX, named.clock)?;
        found.contacts.retain(|recorded| recorded.numbers_ending(&digits).next().is_some());
        let surplus = found.contacts.len().saturating_sub(limit);
        found.contacts.drain(..surplus);
        found.more |= surplus > 0;
        found.ending = ending.filter(|_| !found.contacts.is_empty());
        Ok(found)
    }

    /// Returns all customer numbers in these records that end with `digits`.
    pub(crate) fn numbers_ending(&self, digits: &str) -> BTreeSet<String> {
        self.contacts.iter().flat_map(|recorded| recorded.numbers_ending(digits)).collect()
    }
}

//! List assets: validation, random access, and removal of erased customers.

use std::collections::BTreeMap;
use std::collections::HashSet;

use acd::Centre;
use acd::channel::Channel;
use acd::erasure::Erasures;
use acd::features::campaigns::limits::{COLUMNS_MAX, PART_ROWS_MAX, ROW_BYTES_MAX};
use acd::features::campaigns::{Campaign, RESERVED_COLUMNS};
use acd::features::do_not_call::DIGITS_MIN;
use acd::limits::ATTRIBUTE_NAME_BYTES_MAX;
use acd::rejection::Rejection;
use acd::text::{Attributes, Label};
use bytes::Bytes;
use prost::Message;
use proto::erased::hashed;
use proto::stored::v1::{self as stored, CallListRow, CallListRows};

use crate::calling_hours::Zones;
use crate::consent::{ImportCheck, StoredConsent};
use crate::refusals::digits_of;
use crate::{parse_zone, zones_of_number};

/// Returns whether `number` is a plus sign followed by 7 to 15 digits.
pub fn is_e164(number: &str) -> bool {
    number.strip_prefix('+').is_some_and(|digits| {
        (DIGITS_MIN..=15).contains(&digits.len())
            && !digits.starts_with('0')
            && digits.bytes().all(|byte| byte.is_ascii_digit())
    })
}

pub(crate) fn malformed(what: impl ToString) -> Rejection {
    Rejection::Malformed { what: what.to_string() }
}

/// Checks that every row of an uploaded part can be dialled.
///
/// # Errors
///
/// Returns a rejection that names the first invalid field.
pub fn validate(part: &CallListRows) -> Result<(), Rejection> {
    let is_column = |name: &String| {
        (1..=ATTRIBUTE_NAME_BYTES_MAX).contains(&name.len()) && !RESERVED_COLUMNS.contains(&&**name)
    };
    if part.columns.len() > COLUMNS_MAX || !part.columns.iter().all(is_column) {
        return Err(malformed("CallListRows.columns"));
    }
    if !(1..=PART_ROWS_MAX).contains(&part.rows.len()) {
        return Err(malformed("CallListRows.rows"));
    }
    let mut zones = std::collections::BTreeSet::from([""]);
    for (at, row) in part.rows.iter().enumerate() {
        let bytes: usize = part.columns.iter().chain(&row.values).map(String::len).sum();
        if !is_e164(&row.number) || row.values.len() != part.columns.len() || bytes > ROW_BYTES_MAX
        {
            return Err(malformed(format!("CallListRows.rows[{at}]")));
        }
        if zones.insert(&row.time_zone) {
            parse_zone(&row.time_zone)?;
        }
    }
    Ok(())
}

/// Returns the attributes with the given names and values, without the empty values.
fn attributes<'a>(
    items: impl Iterator<Item = (&'a str, &'a String)>,
) -> Result<Attributes, Rejection> {
    let items = items.filter(|(_, value)| !value.is_empty());
    let items =
        items.map(|(name, value)| stored::Attribute { name: name.into(), value: value.clone() });
    Attributes::new(&stored::Attributes { items: items.collect() }.encode_to_vec())
}

/// A `CallListRows` message whose rows stay encoded, which takes a third of the memory.
#[derive(Message)]
struct EncodedPart {
    #[prost(string, repeated, tag = "1")]
    columns: Vec<String>,
    #[prost(bytes = "bytes", repeated, tag = "2")]
    rows: Vec<Bytes>,
    #[prost(bool, tag = "3")]
    consent_checked: bool,
    #[prost(bool, tag = "4")]
    answers_checked: bool,
}

impl EncodedPart {
    /// Iterates over the rows that can be decoded. The others are never dialled.
    fn decoded_rows(&self) -> impl Iterator<Item = CallListRow> {
        self.rows.iter().filter_map(|row| CallListRow::decode(&**row).ok())
    }

    fn check(&self) -> ImportCheck {
        ImportCheck::new(self.consent_checked, self.answers_checked)
    }

    fn consent(&self) -> StoredConsent {
        StoredConsent::new(&self.columns, self.check(), self.decoded_rows())
    }
}

/// Returns the number of rows in a list asset that refuse calls.
///
/// # Errors
///
/// Fails if `asset` is not a list.
pub fn count_refusals(asset: Bytes) -> Result<u32, Rejection> {
    let part = EncodedPart::decode(asset).map_err(malformed)?;
    if part.check() == ImportCheck::All {
        return Ok(0);
    }
    let consent = part.consent();
    // An erased row has no number.
    let refuses = |row: &CallListRow| !row.number.is_empty() && consent.is_refusal(&row.values);
    let count = part.decoded_rows().filter(refuses).count();
    Ok(count as u32)
}

/// Returns the number of rows in a list asset.
///
/// # Errors
///
/// Fails if `asset` is not a list.
pub fn count_rows(asset: Bytes) -> Result<usize, Rejection> {
    Ok(EncodedPart::decode(asset).map_err(malformed)?.rows.len())
}

/// Removes from a valid `addition` the numbers that the list `assets` has, and gives it that list's
/// columns.
///
/// # Errors
///
/// Fails if `addition` has a column that the list lacks.
pub fn fit_addition(addition: &mut CallListRows, assets: Vec<Bytes>) -> Result<(), Rejection> {
    let mut new: HashSet<_> = addition.rows.iter().map(|row| row.number.clone()).collect();
    let mut columns = Vec::new();
    for asset in assets {
        let part = EncodedPart::decode(asset).map_err(malformed)?;
        for row in part.decoded_rows() {
            new.remove(&row.number);
        }
        columns = part.columns;
    }
    let position = |name: &String| {
        let found = columns
            .iter()
            .position(|it| it == name)
            .or_else(|| columns.iter().position(|it| it.to_lowercase() == name.to_lowercase()));
        found.ok_or_else(|| Rejection::Unknown { kind: "column", id: name.clone() })
    };
    let positions = addition.columns.iter().map(position).collect::<Result<Vec<_>, _>>()?;
    addition.rows.retain(|row| new.remove(&row.number));
    for row in &mut addition.rows {
        let values = std::mem::replace(&mut row.values, vec![String::new(); columns.len()]);
        positions.iter().zip(values).for_each(|(at, value)| row.values[*at] = value);
    }
    addition.columns = columns;
    Ok(())
}

/// Returns the numbers that occur in several rows, at least one of which refuses calls.
fn refused_duplicates(parts: &[EncodedPart], consents: &[StoredConsent]) -> HashSet<u64> {
    let mut refused = HashSet::new();
    // An importer leaves out duplicates.
    if parts.iter().all(|part| part.consent_checked) {
        return refused;
    }
    let rows = parts.iter().flat_map(EncodedPart::decoded_rows);
    let mut seen = HashSet::new();
    let duplicates: HashSet<_> =
        rows.filter_map(|row| digits_of(&row.number)).filter(|it| !seen.insert(*it)).collect();
    for (part, consent) in parts.iter().zip(consents).filter(|_| !duplicates.is_empty()) {
        for row in part.decoded_rows() {
            let number = digits_of(&row.number).filter(|it| duplicates.contains(it));
            refused.extend(number.filter(|_| consent.is_refusal(&row.values)));
        }
    }
    refused
}

/// A campaign's list in memory.
pub(crate) struct CallList {
    /// Each part by the index of its first row.
    parts: BTreeMap<usize, (EncodedPart, StoredConsent)>,
    /// The numbers that another row refuses.
    refused: HashSet<u64>,
    /// The distinct time zones of the rows, beginning with the campaign's.
    pub(crate) zones: Vec<Zones>,
    /// Each row's index in `zones`.
    pub(crate) row_zones: Vec<u32>,
}

impl CallList {
    pub(crate) fn new(time_zone: &str, assets: Vec<Bytes>) -> Result<Self, Rejection> {
        let parts = assets.into_iter().map(|asset| EncodedPart::decode(asset).map_err(malformed));
        let parts = parts.collect::<Result<Vec<_>, _>>()?;
        let mut consents: Vec<_> = parts.iter().map(EncodedPart::consent).collect();
        StoredConsent::share_answers(&mut consents);
        let mut list = Self {
            parts: BTreeMap::new(),
            refused: refused_duplicates(&parts, &consents),
            zones: vec![Zones::parse(time_zone)?],
            row_zones: Vec::new(),
        };
        let mut indexes = BTreeMap::from([(String::new(), 0)]);
        for (part, consent) in parts.into_iter().zip(consents) {
            let first = list.row_zones.len();
            for row in &part.rows {
                let row = CallListRow::decode(&**row).map_err(malformed)?;
                let names = match row.time_zone.as_str() {
                    "" => zones_of_number(&row.number).unwrap_or_default(),
                    own => own,
                };
                if !indexes.contains_key(names) {
                    indexes.insert(names.to_owned(), list.zones.len() as u32);
                    list.zones.push(Zones::parse(names)?);
                }
                list.row_zones.push(indexes[names]);
            }
            list.parts.insert(first, (part, consent));
        }
        Ok(list)
    }

    /// Iterates over the numbers of all rows.
    pub(crate) fn numbers(&self) -> impl Iterator<Item = String> {
        self.parts.values().flat_map(|(part, _)| part.decoded_rows()).map(|row| row.number)
    }

    /// Returns whether a row, or another row with its number, refuses calls.
    pub(crate) fn is_refusal(&self, row: u32) -> bool {
        let part = self.parts.range(..=row as usize).next_back();
        part.is_some_and(|(first, (part, consent))| {
            let row = part.rows.get(row as usize - first).map(|row| CallListRow::decode(&**row));
            let Some(Ok(row)) = row else { return false };
            consent.is_refusal(&row.values)
                || digits_of(&row.number).is_some_and(|it| self.refused.contains(&it))
        })
    }

    /// Returns a row's number and attributes, or `None` if the row was erased.
    pub(crate) fn row(&self, row: u32) -> Option<(String, Attributes)> {
        let (first, (part, _)) = self.parts.range(..=row as usize).next_back()?;
        let row = CallListRow::decode(&**part.rows.get(row as usize - first)?).ok()?;
        let attributes =
            attributes(part.columns.iter().map(String::as_str).zip(&row.values)).ok()?;
        is_e164(&row.number).then_some((row.number, attributes))
    }
}

/// Blanks the rows of the customers who were erased after a campaign's creation.
#[derive(Clone)]
pub struct Eraser {
    erasures: std::sync::Arc<Erasures>,
    /// The columns besides `customer` that identify a customer.
    id_columns: Vec<Label>,
    created_index: u64,
}

impl Eraser {
    pub fn new(centre: &Centre, campaign: &Campaign) -> Self {
        let (erasures, id_columns) =
            (centre.erasures().clone(), centre.customer_attributes().to_vec());
        Self { erasures, id_columns, created_index: campaign.created_index }
    }

    /// Blanks the erased rows of `part`, and returns whether there were any.
    pub fn apply(&self, part: &mut CallListRows) -> bool {
        let Some(key) = self.erasures.key() else { return false };
        let is_id =
            |name: &str| name == "customer" || self.id_columns.iter().any(|it| it.as_str() == name);
        let is_erased = |id: &String| self.erasures.of(hashed(key, id)) >= Some(self.created_index);
        let mut has_changed = false;
        for row in &mut part.rows {
            let ids = part.columns.iter().zip(&row.values).filter(|(name, _)| is_id(name));
            let ids = attributes(ids.map(|(_, id)| ("customer", id))).unwrap_or_default();
            if is_erased(&row.number)
                || acd::record::customers(Channel::Outgoing, &ids).iter().any(is_erased)
            {
                let values = vec![String::new(); part.columns.len()];
                *row = CallListRow { line: row.line, values, ..CallListRow::default() };
                has_changed = true;
            }
        }
        has_changed
    }
}

//! The index keys by which erasure finds a customer's records without reading other segments.
//!
//! ```text
//! h HASH                 a record that names the customer with this keyed hash
//! c CONTACT              an amendment or feature record of a contact
//! c CONTACT ARRIVAL      the contact's own record
//! ```
//!
//! The last two are adjacent in key order, so one pass over them finds orphans. An index has these
//! keys only once it has the [erasure key](super::RecordIndex::set_erasure_key).

use acd::ids::ContactId;
use acd::record::Record;
use acd::time::LogTime;
use proto::erased::hashed;

use super::{LOG_POSITION_BYTES, kind, push_prefix};

/// The bit of the erasure keys in a mask of key kinds.
pub(in crate::records) const ERASURE_KIND: u32 = 1 << kind::ERASURE;
/// Exclusive bounds of all keys that [`ContactLink::parse`] accepts.
pub(in crate::records) const CONTACT_LINKS: [[u8; 2]; 2] =
    [[kind::ERASURE, b'c'], [kind::ERASURE, b'd']];
/// Number of leading bits of a customer's hash in a key. A collision only costs reading a segment.
const HASH_BITS: u32 = 48;

/// A search term for erasure, before the erasure key is applied.
pub(in crate::records) enum ErasureTerm {
    Customer(String),
    Child(ContactId),
    Parent(ContactId, LogTime),
}

impl ErasureTerm {
    /// Calls `add` with each of a record's terms.
    pub(super) fn for_each(record: &Record, mut add: impl FnMut(Self)) {
        let customers = match (record, record.as_feature()) {
            (Record::Contact(contact), _) => {
                add(Self::Parent(contact.contact.clone(), contact.arrived));
                contact.customers_as_written()
            }
            (_, Some((_, record))) => record.erasure_ids(),
            _ => Vec::new(),
        };
        customers.into_iter().map(Self::Customer).for_each(&mut add);
        if let Some(contact) = record.parent_contact() {
            add(Self::Child(contact.clone()));
        }
    }

    /// Returns the prefix of the term's index keys under the erasure key `key`.
    pub(in crate::records) fn prefix(&self, key: u128) -> Vec<u8> {
        match self {
            Self::Customer(customer) => customer_prefix(hashed(key, customer)),
            Self::Child(contact) => child_prefix(contact),
            Self::Parent(contact, arrived) => prefix_of(&format!("c{contact} {:016x}", arrived.0)),
        }
    }
}

/// Returns the key prefix of the records that name the customer with the keyed hash `customer`.
pub(in crate::records) fn customer_prefix(customer: u128) -> Vec<u8> {
    prefix_of(&format!("h{:012x}", customer >> (u128::BITS - HASH_BITS)))
}

/// Returns the key prefix of a contact's amendments and feature records.
pub(in crate::records) fn child_prefix(contact: &ContactId) -> Vec<u8> {
    prefix_of(&format!("c{contact}"))
}

/// Returns the bounds of the keys that link records to `contact`.
pub(in crate::records) fn links_of(contact: &ContactId) -> [Vec<u8>; 2] {
    let start = [&CONTACT_LINKS[0][..], contact.as_str().as_bytes()].concat();
    let end = [&start[..], &[b' ' + 1]].concat();
    [start, end]
}

fn prefix_of(name: &str) -> Vec<u8> {
    let mut prefix = Vec::with_capacity(name.len() + 2);
    push_prefix(&mut prefix, kind::ERASURE, name);
    prefix
}

/// A decoded index key that links a record to a contact.
pub(in crate::records) struct ContactLink<'a> {
    pub contact: &'a str,
    /// The contact's arrival time, if the key belongs to the contact's own record.
    pub arrived: Option<LogTime>,
    /// When the record was written.
    pub timestamp: LogTime,
    /// The record's log index.
    pub index: u64,
}

impl<'a> ContactLink<'a> {
    /// Decodes a key within [`CONTACT_LINKS`].
    pub(in crate::records) fn parse(key: &'a [u8]) -> Option<Self> {
        let (prefix, position) = key.split_last_chunk::<LOG_POSITION_BYTES>()?;
        let name = prefix.strip_prefix(&CONTACT_LINKS[0])?.strip_suffix(&[0])?;
        let name = std::str::from_utf8(name).ok()?;
        let (contact, arrived) = match name.split_once(' ') {
            Some((contact, at)) => (contact, Some(LogTime(u64::from_str_radix(at, 16).ok()?))),
            None => (name, None),
        };
        let number = |at: usize| position[at..].first_chunk().copied().map(u64::from_be_bytes);
        Some(Self { contact, arrived, timestamp: LogTime(number(0)?), index: number(8)? })
    }
}

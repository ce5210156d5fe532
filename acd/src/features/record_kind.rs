//! The declaration of a feature's kind of record. Indexing, retention and erasure follow from it.

use alloc::string::String;
use alloc::vec::Vec;

use crate::ids::ContactId;
use crate::record::Record;

/// A record that a feature writes. Its type also has a constant `KIND`.
///
/// No method has a default, so that a kind cannot overlook erasure.
pub trait FeatureRecord {
    /// Returns the keys under which the record is indexed.
    fn keys(&self) -> Vec<RecordKey>;

    /// Returns the contact with which the record is erased, or `None` if it holds no customer data.
    fn contact(&self) -> Option<&ContactId>;

    /// Returns the customer's identifiers in every form under which they may have been erased.
    /// Used only if the kind [is written live](RecordKind::is_written_live).
    fn erasure_ids(&self) -> Vec<String>;
}

/// The rules that all records of one kind share.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct RecordKind {
    /// The kind's name in rejections, in the plural. It is replicated, and must not change.
    pub name: &'static str,
    /// The retention period that applies.
    pub retention: RetentionClass,
    /// Whether records are written while their contact is live. They then expire with the contact's
    /// record, and erasure finds them without it.
    pub is_written_live: bool,
    /// The list in `customer export` that has the records, if they hold customer data.
    pub export_field: Option<&'static str>,
}

/// One of the periods in [`Retention`](crate::config::Retention).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum RetentionClass {
    /// The period of contact records.
    Contacts,
    /// The period of statistics, for records without customer data.
    Counters,
}

/// A key under which records of one kind are indexed and searched.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct RecordKey {
    /// The search term, which index files store. It must not change or contain customer data.
    pub term: String,
    /// How the key is searched.
    pub access: KeyAccess,
    /// The retention period of the key's records.
    pub retention: RetentionClass,
}

/// The access pattern of a [`RecordKey`].
///
/// Listings and lookups share their index with contact ids, so their terms must contain a space.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum KeyAccess {
    /// A constant term that very many records share.
    Timeline,
    /// A term whose search may have to skip many expired records.
    Listing,
    /// A term with few records that is searched frequently.
    Lookup,
}

impl RecordKind {
    pub(crate) fn key(self, access: KeyAccess, term: String) -> RecordKey {
        RecordKey { term, access, retention: self.retention }
    }
}

macro_rules! record_kinds {
    ($($(#[$doc:meta])+ $variant:ident($type:ty) = $at:literal,)+) => {
        impl RecordKind {
            /// The kinds of all features.
            pub const ALL: &[Self] = &[$(<$type>::KIND,)+];
        }

        impl Record {
            /// Returns the record with its kind, or `None` if the routing core writes it.
            pub fn as_feature(&self) -> Option<(RecordKind, &dyn FeatureRecord)> {
                match self {
                    $(Self::$variant(record) => Some((<$type>::KIND, &**record)),)+
                    _ => None,
                }
            }
        }
    };
}
super::with_record_kinds!(record_kinds);

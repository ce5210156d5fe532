//! Names the objects of an incremental backup, and tracks those that the client already has.

use std::collections::BTreeSet;

use acd::asset::Asset;
use proto::api::v1::StoredBackupObjects;
use proto::backup::STORED_OBJECTS_MAX;

/// The objects that a client has from earlier backups. A name is a hash under the client's key.
pub(crate) struct StoredObjects {
    name_key: u128,
    names: BTreeSet<u128>,
}

impl StoredObjects {
    /// Returns `None` if a field has the wrong length. Blocks while it sorts the names.
    pub fn parse(stored: &StoredBackupObjects) -> Option<Self> {
        let name_key = u128::from_be_bytes(stored.name_key[..].try_into().ok()?);
        let (names, rest) = stored.names.as_chunks::<16>();
        let is_valid = rest.is_empty() && names.len() <= STORED_OBJECTS_MAX;
        is_valid.then(|| Self {
            name_key,
            names: names.iter().copied().map(u128::from_be_bytes).collect(),
        })
    }

    pub(super) fn segment_name(&self, fingerprint: &[u8]) -> u128 {
        proto::keyed_hash(self.name_key, &[&b"segment"[..], fingerprint].concat())
    }

    pub fn asset_name(&self, asset: Asset) -> u128 {
        proto::keyed_hash(self.name_key, &[&b"asset"[..], &asset.id.0[..]].concat())
    }

    pub fn contains(&self, name: u128) -> bool {
        self.names.contains(&name)
    }
}

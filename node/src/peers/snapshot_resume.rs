//! Headers for resuming a snapshot transfer.
//!
//! They appear in the request, and in the rejection from a node that already has a prefix of the
//! snapshot. Older releases ignore them and receive the whole snapshot.

use tonic::metadata::{MetadataMap, MetadataValue};

const CHECKSUM_HEADER: &str = "quorumcall-snapshot";
const OFFSET_HEADER: &str = "quorumcall-snapshot-from";

/// The point from which a snapshot transfer resumes: the snapshot file and a byte offset in it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SnapshotOffset {
    /// Identifies the snapshot file.
    pub checksum: u128,
    /// The byte offset in the snapshot file at which the transfer resumes.
    pub from: u64,
}

impl SnapshotOffset {
    /// Writes the snapshot checksum and offset to request or response headers.
    pub fn write_headers(self, headers: &mut MetadataMap) {
        // Hex digits are always a valid header value.
        if let Ok(checksum) = MetadataValue::try_from(format!("{:032x}", self.checksum)) {
            headers.insert(CHECKSUM_HEADER, checksum);
            headers.insert(OFFSET_HEADER, MetadataValue::from(self.from));
        }
    }

    /// Reads the snapshot checksum and offset from headers. Returns `None` if they are absent or
    /// malformed.
    pub fn read(headers: &MetadataMap) -> Option<Self> {
        let checksum =
            u128::from_str_radix(headers.get(CHECKSUM_HEADER)?.to_str().ok()?, 16).ok()?;
        let from = headers.get(OFFSET_HEADER)?.to_str().ok()?.parse().ok()?;
        Some(Self { checksum, from })
    }
}

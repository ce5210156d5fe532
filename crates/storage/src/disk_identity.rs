//! A disk's identity, stored in a marker file. It is checked at startup and on every peer call, so
//! that a wiped, swapped or cloned disk is detected before it votes.

use bytes::Bytes;
use prost::Message;
use proto::stored::v1;

use super::framed::{self, FileFormat};
use crate::disk::Disk;
use crate::error::StorageError;
use crate::raft::NodeId;

/// The name of the file in the data directory that holds the disk identity.
pub const MARKER: &str = "marker";
const MARKER_TEMPORARY: &str = "marker.tmp";

const FORMAT: FileFormat<DiskIdentity> = FileFormat {
    magic: *b"QC-MARK\n",
    readers: &[(1, DiskIdentity::read_v1)],
    damaged: |file, what| StorageError::MarkerDamaged { file, what },
};

/// The owner of a data directory: cluster, node and incarnation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DiskIdentity {
    /// The cluster id, chosen at random during bootstrap.
    pub cluster: u128,
    pub node: NodeId,
    /// A random number chosen when the directory is created. A node that lost its disk returns with
    /// a new incarnation, so it is not mistaken for one that remembers its votes.
    pub incarnation: u128,
    /// The site at which the node joined.
    pub site: String,
}

impl DiskIdentity {
    /// Durably writes this identity to a data directory's marker file.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::MarkerExists`] if a marker exists, even a corrupt one, or
    /// [`StorageError::Io`].
    pub fn create(&self, disk: &dyn Disk) -> Result<(), StorageError> {
        let names = disk.list("").map_err(StorageError::io("list", "the data directory"))?;
        if names.iter().any(|name| name == MARKER) {
            return Err(StorageError::MarkerExists { file: MARKER.into() });
        }
        let Self { cluster, node, incarnation, site } = self;
        let message = v1::StorageMarker {
            cluster: Bytes::copy_from_slice(&cluster.to_be_bytes()),
            node: *node,
            incarnation: Bytes::copy_from_slice(&incarnation.to_be_bytes()),
            site: site.clone(),
        };
        let bytes = FORMAT.frame(&message.encode_to_vec());
        let mut file =
            disk.create(MARKER_TEMPORARY).map_err(StorageError::io("create", MARKER_TEMPORARY))?;
        file.write_at(0, &bytes).map_err(StorageError::io("write", MARKER_TEMPORARY))?;
        file.sync().map_err(StorageError::io("sync", MARKER_TEMPORARY))?;
        framed::publish(disk, "", MARKER_TEMPORARY, MARKER)
    }

    /// Reads the identity from a data directory's marker file.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::NoMarker`], [`StorageError::MarkerDamaged`],
    /// [`StorageError::NewerVersion`], [`StorageError::OlderVersion`] or [`StorageError::Io`].
    pub fn open(disk: &dyn Disk) -> Result<Self, StorageError> {
        let file = match disk.open(MARKER) {
            Ok(file) => file,
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => {
                return Err(StorageError::NoMarker { file: MARKER.into() });
            }
            Err(error) => return Err(StorageError::io("open", MARKER)(error)),
        };
        let (marker, end) = FORMAT.read(&*file, MARKER)?;
        let length = file.length().map_err(StorageError::io("read", MARKER))?;
        if length != end {
            let what = "unexpected trailing data".into();
            return Err(StorageError::MarkerDamaged { file: MARKER.into(), what });
        }
        Ok(marker)
    }

    fn read_v1(message: &[u8]) -> Result<Self, String> {
        let stored = v1::StorageMarker::decode(message).map_err(|_| "not a valid marker file")?;
        Ok(Self {
            cluster: framed::number(&stored.cluster, "cluster")?,
            node: stored.node,
            incarnation: framed::number(&stored.incarnation, "incarnation")?,
            site: stored.site,
        })
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;
    use crate::disk::RealDisk;

    fn marker() -> DiskIdentity {
        DiskIdentity { cluster: 1 << 127, node: 3, incarnation: 0xfeed, site: "kyiv".into() }
    }

    fn marked_disk() -> (tempfile::TempDir, RealDisk) {
        let dir = tempfile::tempdir().expect("a temporary directory");
        let disk = RealDisk::new(dir.path());
        marker().create(&disk).expect("the marker is written to an empty directory");
        (dir, disk)
    }

    #[test]
    fn marker_round_trips() {
        let (_dir, disk) = marked_disk();
        assert_eq!(DiskIdentity::open(&disk).unwrap(), marker());
        assert_eq!(disk.list("").unwrap(), [MARKER]);
    }

    #[test]
    fn existing_marker_is_not_overwritten() {
        let (dir, disk) = marked_disk();
        assert_eq!(marker().create(&disk).unwrap_err().code(), "E-MARKER-EXISTS");
        fs::write(dir.path().join(MARKER), b"").unwrap();
        assert_eq!(marker().create(&disk).unwrap_err().code(), "E-MARKER-EXISTS");
    }

    #[test]
    fn crash_before_rename_leaves_no_marker() {
        let (dir, disk) = marked_disk();
        fs::rename(dir.path().join(MARKER), dir.path().join(MARKER_TEMPORARY)).unwrap();
        assert_eq!(DiskIdentity::open(&disk).unwrap_err().code(), "E-NO-MARKER");
        marker().create(&disk).unwrap();
        assert_eq!(DiskIdentity::open(&disk).unwrap(), marker());
    }

    #[test]
    fn corrupt_byte_is_detected() {
        let (dir, disk) = marked_disk();
        let path = dir.path().join(MARKER);
        let original = fs::read(&path).unwrap();
        for at in 0..original.len() {
            let mut bytes = original.clone();
            bytes[at] ^= 0x10;
            fs::write(&path, &bytes).unwrap();
            assert_eq!(
                DiskIdentity::open(&disk).unwrap_err().code(),
                "E-MARKER-DAMAGED",
                "byte {at}"
            );
            fs::write(&path, &original[..at]).unwrap();
            assert_eq!(
                DiskIdentity::open(&disk).unwrap_err().code(),
                "E-MARKER-DAMAGED",
                "{at} bytes"
            );
        }
        let mut longer = original;
        longer.push(0);
        fs::write(&path, &longer).unwrap();
        assert_eq!(DiskIdentity::open(&disk).unwrap_err().code(), "E-MARKER-DAMAGED");
    }

    /// Checks that the encoding of the disk identity (marker) file is unchanged, because existing
    /// disks depend on it.
    #[test]
    fn marker_encoding_is_stable() {
        let (dir, _disk) = marked_disk();
        let bytes = fs::read(dir.path().join(MARKER)).unwrap();
        let hex: String = bytes.iter().map(|byte| format!("{byte:02x}")).collect();
        assert_eq!(
            hex,
            concat!(
                "51432d4d41524b0a",
                "00000001",
                "0000002c",                         // magic, version, length
                "f94637f273dfed9d059a0e4740730c72", // checksum
                "0a10",
                "80000000000000000000000000000000", // cluster
                "1003",                             // node
                "1a10",
                "0000000000000000000000000000feed", // incarnation
                "2204",
                "6b796976", // site
            )
        );
    }
}

//! Format versions and their readers.

use alloc::format;

use bytes::Bytes;

use super::stored::malformed;
use crate::rejection::Rejection;

/// The decoders for the supported versions of a storage format, oldest first. This binary writes
/// the last of those versions.
pub(super) struct VersionReaders<T: 'static> {
    /// The name of the storage format in error messages, such as `entry`.
    pub what: &'static str,
    /// Each supported format version with the function that decodes it.
    pub readers: &'static [(u32, Reader<T>)],
}

/// A function that decodes one version of a format.
pub(super) type Reader<T> = fn(Bytes) -> Result<T, Rejection>;

impl<T> VersionReaders<T> {
    /// Decodes `bytes` with the decoder for format version `version`, or returns an error if that
    /// version is unsupported.
    pub fn read(&self, version: u32, bytes: Bytes) -> Result<T, Rejection> {
        match self.readers.iter().find(|(supported, _)| *supported == version) {
            Some((_, reader)) => reader(bytes),
            None => Err(self.unknown_version(version)),
        }
    }

    fn unknown_version(&self, version: u32) -> Rejection {
        let what = self.what;
        let supported = match self.readers {
            [(first, _), .., (last, _)] => format!("versions {first} to {last}"),
            [(only, _)] => format!("version {only}"),
            [] => "no version".into(),
        };
        malformed(format!(
            "the {what} is of format version {version}; this program knows {supported}"
        ))
    }
}

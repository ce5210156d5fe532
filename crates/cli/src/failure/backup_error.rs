//! Converts the errors of backup archives into user-facing failures.

use std::io;
use std::path::Path;

use backup::{Error, ErrorKind};

use super::{ErrorCode, Failure};
use crate::text::sanitise;

impl From<Error> for Failure {
    fn from(Error { kind, what, why, remedy }: Error) -> Self {
        // The text may quote the storage's response.
        let why = sanitise(&why).into_owned();
        let code = match kind {
            ErrorKind::Read(kind) => {
                return Self {
                    what,
                    ..Self::read_failed(Path::new(""), &io::Error::new(kind, why))
                };
            }
            ErrorKind::InvalidArgument => ErrorCode::InvalidArgument,
            ErrorKind::NotFound => ErrorCode::NotFound,
            ErrorKind::S3 | ErrorKind::Archived => ErrorCode::S3,
            ErrorKind::Damaged => ErrorCode::BackupDamaged,
            ErrorKind::Passphrase => ErrorCode::Passphrase,
            ErrorKind::Write(_) => ErrorCode::Output,
            ErrorKind::Cancelled => ErrorCode::Interrupted,
            ErrorKind::Source => ErrorCode::System,
        };
        Self::new(code, what, why, remedy)
    }
}

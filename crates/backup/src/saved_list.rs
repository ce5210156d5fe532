//! The list of erasures, objections and revocations, which is kept outside the cluster.

use std::fmt;
use std::io::Read;
use std::str::FromStr;

use i18n::{localise_received, tr};
use proto::erased::ErasedList;
use proto::stored::v1::Safeguards;

use crate::{Error, ErrorKind, passphrase};

/// Maximum size of a list in bytes: enough for a full do-not-call list in which every entry has a
/// long reason.
pub const LIST_BYTES_MAX: u64 = 1 << 30;

/// The changes that a restore must repeat. Its text is the output of `quorumcall customer erased`.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct SavedList {
    pub erased: ErasedList,
    /// `None` in an empty list, and in that of an earlier release.
    pub safeguards: Option<Safeguards>,
}

impl SavedList {
    /// Returns the list as a file that is encrypted with a normalised passphrase.
    pub fn encrypt(&self, passphrase: &str) -> Result<Vec<u8>, Error> {
        passphrase::encrypt(self.to_string().as_bytes(), passphrase)
    }

    /// Reads a list that is clear text, or encrypted with one of `passphrases`.
    pub fn read(
        name: &str,
        file: impl Read + 'static,
        passphrases: &[&str],
    ) -> Result<Self, Error> {
        let file = passphrase::decrypt(name, file, passphrases)?;
        let text = proto::text_file::read_from(file, LIST_BYTES_MAX);
        let text = text.map_err(|error| match Error::read_failed(name, &error) {
            Error { kind: ErrorKind::Damaged, why, .. } => damaged_list(name, &why),
            other => other,
        })?;
        text.parse().map_err(|why: String| damaged_list(name, &why))
    }
}

pub(crate) fn damaged_list(file: &str, why: &str) -> Error {
    let (what, why) = (tr!("backup-list-damaged", file), localise_received(why).into_owned());
    Error::new(ErrorKind::Damaged, what, why, tr!("s3-erasures-remedy"))
}

impl fmt::Display for SavedList {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&proto::safeguards::format(&self.erased, self.safeguards.as_ref()))
    }
}

impl FromStr for SavedList {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        Ok(Self { erased: text.parse()?, safeguards: proto::safeguards::parse(text)? })
    }
}

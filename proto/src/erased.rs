//! The list of erased customers, kept outside the cluster.
//!
//! A backup taken before an erasure still contains the customer, so restoring it requires this
//! list.
//!
//! ```text
//! # …
//! key 00112233445566778899aabbccddeeff
//! epoch 1
//! customer ffeeddccbbaa99887766554433221100 1234
//! recording kyiv:2026-12-21/pbx1-1797746878.0-*
//! ```
//!
//! The index of the last entry that erased a customer, within the given epoch, shows whether a
//! backup already reflects the erasure. Data recorded about the customer after that entry is kept.
//! For a connector that has been offline since before the backup, this list is the only source of
//! the recordings that it must delete.
//!
//! An encrypted list is text too: the line `encrypted`, and an [encrypted file](crate::encrypted)
//! in Base64. Earlier releases reject that line, instead of taking the list for an empty one.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::io;
use std::path::PathBuf;
use std::str::FromStr;

use data_encoding::BASE64;

use crate::api::v1::FileKey;
use crate::encrypted::{Encrypter, is_encrypted};

/// The comment written at the top of a file that lists erased customers.
const HEADER_COMMENT: &str = "\
# Customers of whom Quorumcall forgets what it recorded, by keyed hashes, and the names of their recordings.
# `quorumcall node restore --erased` reads this.
# Whoever has it can try out whether a number is in it: keep it as you keep backups, but not among them.
";

/// The beginning of an encrypted list.
const ENCRYPTED_HEADER: &str = "\
# Quorumcall's erasures, objections and revocations. `quorumcall snapshot restore --erased` decrypts them.
encrypted
";
/// A multiple of 3, so that only the last line of Base64 has padding.
const ENCRYPTED_LINE_BYTES: usize = 72;

/// A list of the customers whose personal data was erased, kept outside the cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ErasedList {
    /// The key with which customer ids are hashed, or `None` if no customer has been erased.
    pub key: Option<u128>,
    /// The cluster epoch to which the log indexes in `customers` refer.
    pub epoch: Option<u64>,
    /// The hash of each erased customer's id, with the index of the last log entry that erased the
    /// customer, if known.
    pub customers: BTreeMap<u128, Option<u64>>,
    /// References to the erased customers' call recordings.
    pub recordings: BTreeSet<String>,
}

/// Returns the keyed hash by which the cluster identifies an erased customer.
pub fn hashed(key: u128, customer: &str) -> u128 {
    crate::keyed_hash(key, customer.as_bytes())
}

/// Parses the path of the list of erased customers, as entered by an operator during a restore.
/// `none` selects an empty list. Returns `None` for blank input.
#[doc(alias = "parse_path")]
pub fn named(input: &str) -> Option<PathBuf> {
    match input.trim() {
        "" => None,
        "none" => Some("/dev/null".into()),
        file => Some(file.into()),
    }
}

/// Encrypts the text of a list, and returns the result as text.
///
/// # Errors
///
/// Fails if the key is malformed.
pub fn format_encrypted(list: &str, key: FileKey) -> io::Result<String> {
    let (mut encrypter, mut bytes) = Encrypter::with_file_key(key)?;
    // The encrypter copies its backlog for each chunk, so a large list is split.
    for piece in list.as_bytes().chunks(crate::backup::PIECE_BYTES) {
        bytes.extend(encrypter.push(piece)?);
    }
    bytes.extend(encrypter.end()?);
    let lines = bytes.chunks(ENCRYPTED_LINE_BYTES).map(|line| BASE64.encode(line) + "\n");
    Ok(ENCRYPTED_HEADER.to_owned() + &String::from_iter(lines))
}

/// Returns the encrypted file in the text of an encrypted list, or `None` for a list in clear text.
///
/// # Errors
///
/// Fails if the Base64 is damaged, or holds no encrypted file.
pub fn parse_encrypted(text: &str) -> io::Result<Option<Vec<u8>>> {
    let lines = text.trim_start_matches('\u{feff}').lines().map(str::trim);
    let mut lines = lines.filter(|line| !line.is_empty() && !line.starts_with('#'));
    if lines.next() != Some("encrypted") {
        return Ok(None);
    }
    let bytes = BASE64.decode(String::from_iter(lines).as_bytes()).map_err(io::Error::other)?;
    let is_complete = is_encrypted(&bytes[..])?.0;
    // Otherwise a list that was cut off after its first line would pass for an empty one.
    if is_complete { Ok(Some(bytes)) } else { Err(io::ErrorKind::InvalidData.into()) }
}

impl fmt::Display for ErasedList {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(HEADER_COMMENT)?;
        if let Some(key) = self.key {
            writeln!(f, "key {key:032x}")?;
        }
        if let Some(epoch) = self.epoch {
            writeln!(f, "epoch {epoch}")?;
        }
        for (customer, entry) in &self.customers {
            match entry {
                Some(entry) => writeln!(f, "customer {customer:032x} {entry}")?,
                None => writeln!(f, "customer {customer:032x}")?,
            }
        }
        self.recordings.iter().try_for_each(|reference| writeln!(f, "recording {reference}"))
    }
}

impl FromStr for ErasedList {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let mut list = Self::default();
        // Some editors prepend a byte order mark.
        for (at, line) in text.trim_start_matches('\u{feff}').lines().enumerate() {
            // A recording reference may contain any character.
            if let Some(reference) = line.trim().strip_prefix("recording ") {
                list.recordings.insert(reference.to_owned());
                continue;
            }
            let line = line.split('#').next().unwrap_or_default().trim();
            let line_error = |what: &str| format!("line {}: {what}", at + 1);
            let number = |text: &str| {
                let is_hash = text.len() == 32 && text.bytes().all(|byte| byte.is_ascii_hexdigit());
                let number = u128::from_str_radix(text, 16).ok().filter(|_| is_hash);
                number.ok_or_else(|| line_error("a key or hash has 32 digits, 0-9 and a-f"))
            };
            let unknown = || line_error("it is neither `key` nor `customer` with a number");
            let plain = |text: &str| text.parse::<u64>().map_err(|_| unknown());
            match line.split_whitespace().collect::<Vec<_>>()[..] {
                [] => {}
                ["key", key] if list.key.is_none() => list.key = Some(number(key)?),
                ["key", _] => return Err(line_error("there is a second key")),
                ["epoch", epoch] => list.epoch = Some(plain(epoch)?),
                ["customer", customer] => {
                    list.customers.insert(number(customer)?, None);
                }
                ["customer", customer, entry] => {
                    list.customers.insert(number(customer)?, Some(plain(entry)?));
                }
                _ => return Err(unknown()),
            }
        }
        match (list.key, list.customers.is_empty()) {
            (None, false) => Err("it has customers and no key".to_owned()),
            _ => Ok(list),
        }
    }
}

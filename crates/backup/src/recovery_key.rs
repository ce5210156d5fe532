//! The recovery key: a generated passphrase that can be typed from paper.

use std::fmt;
use std::sync::LazyLock;

use data_encoding::{Encoding, HEXLOWER, Specification};
use ring::digest::{SHA256, digest};
use ring::hkdf;

const PREFIX: &str = "QCRK";
const KEY_BYTES: usize = 20;
/// The length of the key in Base32.
const KEY_SYMBOLS: usize = 32;
/// The length of a printed group, and of the checksum.
const GROUP_SYMBOLS: usize = 4;

/// Crockford's Base32, which has no letters that look like digits.
static BASE32: LazyLock<Encoding> = LazyLock::new(|| {
    let mut specification = Specification::new();
    specification.symbols.push_str("0123456789ABCDEFGHJKMNPQRSTVWXYZ");
    specification.encoding().expect("the alphabet has 32 distinct symbols")
});

/// The secret that encrypts a cluster's backups. Its `Display` form is the passphrase.
#[derive(Clone, PartialEq, Eq)]
pub struct RecoveryKey([u8; KEY_BYTES]);

/// Why a text is not a [`RecoveryKey`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum KeyError {
    /// The text may be an ordinary passphrase.
    NotAKey,
    /// The text starts like a key, but its length, a character or the checksum is wrong.
    Mistyped,
}

impl RecoveryKey {
    /// Derives the key from the CA's private key, with HKDF-SHA256.
    pub fn derive(ca_key: &[u8]) -> Self {
        let secret = hkdf::Salt::new(hkdf::HKDF_SHA256, &[]).extract(ca_key);
        let mut block = [0; 32];
        let expanded = secret.expand(&[b"quorumcall recovery key"], hkdf::HKDF_SHA256);
        expanded.and_then(|it| it.fill(&mut block)).expect("HKDF can produce one block");
        Self(*block.first_chunk().expect("the key is shorter than a block"))
    }

    /// Generates a key from system entropy, for a cluster whose CA key is offline.
    pub fn generate() -> Result<Self, crate::Error> {
        crate::keys::random().map(Self)
    }

    /// Parses a key. Ignores case, spaces, dashes and a missing prefix, and reads `O` as 0, and `I`
    /// and `L` as 1.
    pub fn parse(text: &str) -> Result<Self, KeyError> {
        let is_separator =
            |c: char| c.is_whitespace() || matches!(c, '-' | '\u{2010}'..='\u{2015}' | '\u{2212}');
        let text = proto::passphrase::normalise(text).replace(is_separator, "");
        let text = text.to_ascii_uppercase().replace('O', "0").replace(['I', 'L'], "1");
        let decode = |symbols: &str| {
            let (key, checksum) = symbols.split_at_checked(KEY_SYMBOLS)?;
            let key = Self(BASE32.decode(key.as_bytes()).ok()?.try_into().ok()?);
            (key.checksum() == checksum).then_some(key)
        };
        let unprefixed = text.strip_prefix(PREFIX);
        let error = if unprefixed.is_some() { KeyError::Mistyped } else { KeyError::NotAKey };
        unprefixed.and_then(decode).or_else(|| decode(&text)).ok_or(error)
    }

    /// Returns 16 hex digits that identify the key without revealing it.
    pub fn fingerprint(&self) -> String {
        HEXLOWER.encode(&self.hash(b"fingerprint")[..8])
    }

    fn checksum(&self) -> String {
        let mut symbols = BASE32.encode(&self.hash(b"checksum"));
        symbols.truncate(GROUP_SYMBOLS);
        symbols
    }

    fn hash(&self, purpose: &[u8]) -> Vec<u8> {
        digest(&SHA256, &[purpose, &self.0[..]].concat()).as_ref().to_vec()
    }
}

impl fmt::Display for RecoveryKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let symbols = BASE32.encode(&self.0) + &self.checksum();
        f.write_str(PREFIX)?;
        let mut starts = (0..symbols.len()).step_by(GROUP_SYMBOLS);
        starts.try_for_each(|start| write!(f, "-{}", &symbols[start..start + GROUP_SYMBOLS]))
    }
}

impl fmt::Debug for RecoveryKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("RecoveryKey").field(&self.fingerprint()).finish()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Printed keys must stay valid. The values come from an independent implementation.
    const KEY: &str = "QCRK-YAC7-P710-KSYE-57Y2-34B0-V27S-5N8C-SN9V-KB4C";

    #[test]
    fn derivation_and_format_are_stable() {
        let key = RecoveryKey::derive(b"a CA key");
        assert_eq!((key.to_string(), key.fingerprint()), (KEY.into(), "5e2e5966507f200a".into()));
        assert!(!format!("{key:?}").contains(&KEY[5..14]));
    }

    #[test]
    fn retyped_key_is_accepted() {
        for text in [
            KEY.to_lowercase().replace('-', " "),
            KEY.replace('-', "–").replace('0', "O").replace('1', "l"),
            format!("\u{feff} {}\r\n", KEY[5..].replace('-', "")),
        ] {
            assert_eq!(RecoveryKey::parse(&text).unwrap().to_string(), KEY, "{text}");
        }
    }

    #[test]
    fn every_single_typo_is_named() {
        for (at, symbol) in KEY.char_indices().skip(PREFIX.len()).filter(|(_, c)| *c != '-') {
            let (before, after) = (&KEY[..at], &KEY[at + 1..]);
            let replacements = "07AUZЖ".chars().filter(|c| *c != symbol).map(String::from);
            for typo in replacements.chain([String::new(), format!("{symbol}{symbol}")]) {
                let text = format!("{before}{typo}{after}");
                assert_eq!(RecoveryKey::parse(&text), Err(KeyError::Mistyped), "{text}");
            }
        }
        for text in ["", "correct horse battery staple", &"ї".repeat(18)] {
            assert_eq!(RecoveryKey::parse(text), Err(KeyError::NotAKey));
        }
    }
}

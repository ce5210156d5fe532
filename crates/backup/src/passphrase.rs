//! Passphrases, of which a [`RecoveryKey`] is one, and the files that they encrypt.

use std::io::Read;

use i18n::tr;
use proto::encrypted::{self, Encrypter, ITERATIONS, Unreadable};

use crate::{Error, ErrorKind, KeyError, RecoveryKey};

/// Returns the form of a passphrase that encrypts a new backup.
///
/// # Errors
///
/// Rejects a mistyped recovery key, because the right key could not decrypt the backup.
pub fn normalise(entered: &str) -> Result<String, Error> {
    match RecoveryKey::parse(entered) {
        Ok(key) => Ok(key.to_string()),
        Err(KeyError::NotAKey) => Ok(proto::passphrase::normalise(entered)),
        Err(KeyError::Mistyped) => Err(mistyped_key(tr!("passphrase-invalid").into())),
    }
}

/// Returns the forms of a passphrase to try when decrypting.
pub fn candidates(entered: &str) -> Vec<String> {
    match RecoveryKey::parse(entered) {
        Ok(key) => vec![key.to_string()],
        Err(_) => proto::passphrase::candidates(entered),
    }
}

/// Returns the number of PBKDF2 iterations for a passphrase. A recovery key has 160 random bits,
/// and needs no stretching.
pub fn iterations(passphrase: &str) -> u32 {
    if RecoveryKey::parse(passphrase).is_ok() { 1 } else { ITERATIONS }
}

/// Returns the error for a passphrase that does not decrypt `file`.
pub fn wrong(file: &str, entered: &str) -> Error {
    let what = tr!("file-read-failed", file);
    let (why, remedy) = match RecoveryKey::parse(entered) {
        Ok(key) => {
            let why = tr!("backup-key-wrong", fingerprint = key.fingerprint());
            (why, tr!("backup-key-wrong-remedy"))
        }
        Err(KeyError::NotAKey) => {
            (tr!("passphrase-wrong-cause").into(), tr!("passphrase-wrong-remedy"))
        }
        Err(KeyError::Mistyped) => return mistyped_key(what),
    };
    Error::new(ErrorKind::Passphrase, what, why, remedy)
}

fn mistyped_key(what: String) -> Error {
    let (why, remedy) = (tr!("backup-key-mistyped"), tr!("backup-key-mistyped-remedy"));
    Error::new(ErrorKind::Passphrase, what, why, remedy)
}

/// Returns the error for a file that none of the `entered` passphrases decrypts.
pub(crate) fn none_fits(file: &str, entered: &[&str]) -> Error {
    if let Some(first) = entered.first() {
        return wrong(file, first);
    }
    let (what, why) = (tr!("file-read-failed", file), tr!("backup-needs-passphrase"));
    Error::new(ErrorKind::Passphrase, what, why, tr!("passphrase-missing-remedy"))
}

/// Starts an encrypted file with a normalised passphrase. Returns the encrypter and the header.
pub fn encrypter(passphrase: &str) -> Result<(Encrypter, Vec<u8>), Error> {
    Encrypter::with_iterations(passphrase.as_bytes(), iterations(passphrase))
        .map_err(Error::encryption_failed)
}

/// Returns `content` as an encrypted file.
pub(crate) fn encrypt(content: &[u8], passphrase: &str) -> Result<Vec<u8>, Error> {
    let (mut encrypter, mut file) = encrypter(passphrase)?;
    // The encrypter copies its backlog for each chunk, so large inputs are split.
    for piece in content.chunks(proto::backup::PIECE_BYTES) {
        file.extend(encrypter.push(piece).map_err(Error::encryption_failed)?);
    }
    file.extend(encrypter.end().map_err(Error::encryption_failed)?);
    Ok(file)
}

/// Opens a file, and decrypts it with one of the `entered` passphrases if it is encrypted.
pub(crate) fn decrypt(
    name: &str,
    file: impl Read + 'static,
    entered: &[&str],
) -> Result<Box<dyn Read>, Error> {
    let all: Vec<_> = entered.iter().flat_map(|passphrase| candidates(passphrase)).collect();
    encrypted::open_with_any(file, &all).map_err(|why| match why {
        Unreadable::Io(error) => Error::read_failed(name, &error),
        Unreadable::NoPassphrase | Unreadable::WrongPassphrase => none_fits(name, entered),
    })
}

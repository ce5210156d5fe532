//! The passphrase that seals the CA key or encrypts a whole backup.

use std::io::ErrorKind;
use std::path::Path;

use i18n::tr;
use proto::files;
use proto::passphrase::{BYTES, normalise, read_line};

use crate::failure::{ErrorCode, Failure};
use crate::terminal::Terminal;

fn refused(why: String) -> Failure {
    Failure::new(
        ErrorCode::Passphrase,
        tr!("passphrase-invalid"),
        why,
        tr!("passphrase-invalid-remedy"),
    )
}

fn missing(why: String) -> Failure {
    let remedy = tr!("passphrase-missing-remedy");
    Failure::new(ErrorCode::Passphrase, tr!("passphrase-missing"), why, remedy)
}

/// The error for a wrong passphrase.
pub(super) fn wrong_passphrase(path: &Path) -> Failure {
    Failure::new(
        ErrorCode::Passphrase,
        tr!("file-read-failed", file = path.display()),
        tr!("passphrase-wrong-cause"),
        tr!("passphrase-wrong-remedy"),
    )
}

fn interrupted() -> Failure {
    Failure::new(
        ErrorCode::Interrupted,
        tr!("error-nothing-done"),
        tr!("passphrase-prompt-interrupted"),
        tr!("remedy-run-again"),
    )
}

/// The environment variable that names a passphrase file, for unattended jobs.
const PASSPHRASE_FILE_VARIABLE: &str = "QUORUMCALL_PASSPHRASE_FILE";

/// What a passphrase protects.
#[derive(Clone, Copy)]
pub(super) enum PassphraseUse {
    CaKey,
    Backup,
}

/// Obtains an existing passphrase from `file`, the file named in the environment, or a prompt, in
/// that order.
pub(super) fn obtain_existing(
    purpose: PassphraseUse,
    file: Option<&Path>,
    terminal: &mut dyn Terminal,
) -> Result<String, Failure> {
    match file {
        Some(file) => from_file(file),
        None => match from_environment()? {
            Some(passphrase) => Ok(passphrase),
            None => prompt_passphrase(terminal, purpose, false),
        },
    }
}

/// Reads the passphrase from the file named in the environment, if any.
pub(super) fn from_environment() -> Result<Option<String>, Failure> {
    match std::env::var_os(PASSPHRASE_FILE_VARIABLE).filter(|name| !name.is_empty()) {
        None => Ok(None),
        Some(name) => from_file(Path::new(&name)).map(Some),
    }
}

/// Reads the passphrase from the first line of a file.
pub(super) fn from_file(path: &Path) -> Result<String, Failure> {
    match files::open(path).and_then(read_line) {
        Ok(line) => validate_passphrase(line),
        Err(error) if error.kind() == ErrorKind::InvalidData => Err(wrong_encoding()),
        Err(error) => Err(missing(format!("{}: {error}", path.display()))),
    }
}

fn wrong_encoding() -> Failure {
    let why = tr!("passphrase-file-encoding");
    Failure { remedy: tr!("file-not-utf8-remedy").into(), ..refused(why.into()) }
}

/// Normalises the passphrase for a new backup. Rejects control characters, which could not be
/// retyped from a paper copy.
pub(super) fn normalise_new_passphrase(entered: &str) -> Result<String, Failure> {
    let passphrase = normalise(entered);
    // UTF-32, and UTF-16 without a byte-order mark, decode as control characters.
    match passphrase.chars().any(|c| c.is_control() && c != '\t') {
        true => Err(wrong_encoding()),
        false => validate_passphrase(passphrase),
    }
}

/// Prompts for a passphrase. If `confirm` is set, prompts twice, for cases where a typo would go
/// unnoticed.
pub(super) fn prompt_passphrase(
    terminal: &mut dyn Terminal,
    purpose: PassphraseUse,
    confirm: bool,
) -> Result<String, Failure> {
    if !terminal.is_attended() {
        return Err(missing(tr!("passphrase-no-terminal").into()));
    }
    let mut read_secret = |prompt: &str| {
        terminal.prompt_secret(prompt).map_err(|error| match error.kind() {
            ErrorKind::Interrupted => interrupted(),
            _ => refused(error.to_string()),
        })
    };
    let entered = validate_passphrase(read_secret(match purpose {
        PassphraseUse::CaKey => tr!("passphrase-prompt-ca-key"),
        PassphraseUse::Backup => tr!("passphrase-prompt-backup"),
    })?)?;
    if confirm && read_secret(tr!("passphrase-prompt-confirm"))? != entered {
        return Err(refused(tr!("passphrase-mismatch").into()));
    }
    Ok(entered)
}

fn validate_passphrase(text: String) -> Result<String, Failure> {
    match BYTES.contains(&text.len()) || BYTES.contains(&normalise(&text).len()) {
        true => Ok(text),
        false => Err(refused(tr!("passphrase-length", bytes = text.len()))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn missing_file_is_not_reported_as_a_weak_passphrase() {
        let dir = tempfile::tempdir().unwrap();
        let failure = from_file(&dir.path().join("backup.secret")).unwrap_err();
        assert_eq!(failure.code, ErrorCode::Passphrase);
        assert!(failure.remedy.starts_with("write the passphrase to a file"), "{failure:?}");
    }
}

//! The passphrase that seals the CA key or encrypts a whole backup.

use std::io::ErrorKind;
use std::path::Path;

use language::tr;
use proto::files;
use proto::passphrase::{BYTES, normalise, read_line};

use crate::failure::{ErrorCode, Failure};
use crate::terminal::Terminal;

fn refused(why: String) -> Failure {
    Failure::new(
        ErrorCode::Passphrase,
        tr!("the passphrase cannot be used"),
        why,
        tr!("choose 12 to 1,024 bytes, because anybody who has the file can keep trying; \
             --passphrase-file FILE or QUORUMCALL_PASSPHRASE_FILE names a file whose first line is \
             read"),
    )
}

/// The error for a wrong passphrase.
pub(super) fn wrong(path: &Path) -> Failure {
    Failure::new(
        ErrorCode::Passphrase,
        tr!("{file} cannot be read", file = path.display()),
        tr!("it is encrypted by another passphrase, or its beginning is damaged"),
        tr!("give the right one: without it nobody can read the backup"),
    )
}

fn interrupted() -> Failure {
    Failure::new(
        ErrorCode::Interrupted,
        tr!("nothing was done"),
        tr!("Ctrl-C at a question"),
        tr!("run the command again"),
    )
}

/// The environment variable that names a passphrase file, for unattended jobs.
const PASSPHRASE_FILE_VARIABLE: &str = "QUORUMCALL_PASSPHRASE_FILE";

/// What a passphrase protects.
#[derive(Clone, Copy)]
pub(super) enum Opens {
    Key,
    Backup,
}

/// Obtains an existing passphrase from `file`, the file named in the environment, or a prompt, in
/// that order.
pub(super) fn to_open(
    what: Opens,
    file: Option<&Path>,
    terminal: &mut dyn Terminal,
) -> Result<String, Failure> {
    match file {
        Some(file) => from_file(file),
        None => match from_environment()? {
            Some(passphrase) => Ok(passphrase),
            None => prompt_passphrase(terminal, what, false),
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
        Err(error) => Err(refused(format!("{}: {error}", path.display()))),
    }
}

fn wrong_encoding() -> Failure {
    let why = tr!("its file is neither UTF-8 nor UTF-16 with a byte-order mark");
    Failure { remedy: tr!("save it as UTF-8").into(), ..refused(why.into()) }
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

/// Prompts for a passphrase. Set `twice` where a typo would go unnoticed.
pub(super) fn prompt_passphrase(
    terminal: &mut dyn Terminal,
    what: Opens,
    twice: bool,
) -> Result<String, Failure> {
    if !terminal.is_attended() {
        return Err(refused(tr!("there is no terminal to type it at").into()));
    }
    let mut ask = |question: &str| {
        terminal.ask_secret(question).map_err(|error| match error.kind() {
            ErrorKind::Interrupted => interrupted(),
            _ => refused(error.to_string()),
        })
    };
    let said = validate_passphrase(ask(match what {
        Opens::Key => tr!("Passphrase for the authority's key:"),
        Opens::Backup => tr!("Passphrase of the backup:"),
    })?)?;
    if twice && ask(tr!("Once more:"))? != said {
        return Err(refused(tr!("the two entries differ").into()));
    }
    Ok(said)
}

fn validate_passphrase(text: String) -> Result<String, Failure> {
    match BYTES.contains(&text.len()) || BYTES.contains(&normalise(&text).len()) {
        true => Ok(text),
        false => Err(refused(tr!("it has {bytes} bytes", bytes = text.len()))),
    }
}

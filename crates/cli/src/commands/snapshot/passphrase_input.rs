//! The passphrase or recovery key that encrypts a backup and seals its CA key.

use std::io::ErrorKind;
use std::path::Path;

use backup::{BackupReader, Content, Summary};
use client::{ClientError, ExportedKey};
use i18n::tr;
use proto::files;
use proto::passphrase::{BYTES, normalise, read_line};

use super::progress::TerminalProgress;
use crate::connection::ClusterConnection;
use crate::failure::{ErrorCode, Failure};
use crate::options::Options;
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

/// Reads the passphrase from `file`, or else from the file named in the environment, if any.
pub(super) fn given(file: Option<&Path>) -> Result<Option<String>, Failure> {
    let variable = std::env::var_os(PASSPHRASE_FILE_VARIABLE).filter(|name| !name.is_empty());
    file.or(variable.as_deref().map(Path::new)).map(from_file).transpose()
}

/// Returns the given passphrase of a clear-text backup's CA key, or prompts for it.
pub(super) fn for_ca_key(
    file: Option<&Path>,
    terminal: &mut dyn Terminal,
) -> Result<String, Failure> {
    given(file)?.map_or_else(|| prompt_passphrase(terminal, PassphraseUse::CaKey, false), Ok)
}

/// Requests the cluster's recovery key, which the node audits. The inner error is the cluster's.
pub(super) fn export_recovery_key(
    connection: &ClusterConnection,
    reason: Option<&str>,
) -> Result<Result<ExportedKey, ClientError>, Failure> {
    connection.request(|client| async move {
        let request = client.new_request().await;
        Ok::<_, Failure>(client.export_recovery_key(None, request, reason).await)
    })
}

/// Verifies a backup, and returns its summary with the passphrase if it is encrypted.
///
/// Without a given passphrase, tries the recovery key of the cluster that `options` name, if there is
/// one, and then prompts.
pub(super) fn verify(
    reader: &mut BackupReader<'_>,
    content: Content,
    file: Option<&Path>,
    options: &Options,
    terminal: &mut dyn Terminal,
) -> Result<(Summary, Option<String>), Failure> {
    let is_encrypted = reader.is_encrypted();
    let mut attempt = |passphrase: Option<String>, terminal: &mut dyn Terminal| {
        let summary =
            reader.verify(content, passphrase.as_deref(), &mut TerminalProgress(terminal));
        summary.map(|summary| (summary, passphrase)).map_err(Failure::from)
    };
    if !is_encrypted {
        return attempt(None, terminal);
    }
    if let Some(passphrase) = given(file)? {
        return attempt(Some(passphrase), terminal);
    }
    if let Ok(connection) = ClusterConnection::open(options) {
        let exported = export_recovery_key(&connection, None)?.map_err(Failure::from);
        match exported.map(|exported| attempt(Some(exported.key), terminal)) {
            Ok(Err(failure)) if failure.code == ErrorCode::Passphrase && terminal.is_attended() => {
                terminal.say(&failure.why);
            }
            Ok(result) => return result,
            Err(Failure { why, .. }) => terminal.say(&tr!("backup-key-unavailable", why)),
        }
    }
    let entered = prompt_passphrase(terminal, PassphraseUse::Backup, false)?;
    attempt(Some(entered), terminal)
}

/// Reads the passphrase from the first line of a file.
fn from_file(path: &Path) -> Result<String, Failure> {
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
    let passphrase = backup::passphrase::normalise(entered)?;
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

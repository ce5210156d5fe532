//! The terminal's part in a restore: its input files, prompts and progress.

use std::env;
use std::io::{self, ErrorKind, IsTerminal};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use backup::Progress;
use i18n::{OnSignal, prompt_if_interactive, prompt_secret, tr};
use proto::{erased, files};

use crate::backup::{BackupError, Passphrase, RestorePrompts, RestoreRequest};
use crate::environment::{SystemClock, WallClock};
use crate::identity::CertificateAuthority;
use crate::program::arguments::RestoreInputs;
use crate::program::output::note;

/// The environment variable that names a passphrase file, for unattended jobs.
const PASSPHRASE_FILE_VARIABLE: &str = "QUORUMCALL_PASSPHRASE_FILE";
const PROGRESS_INTERVAL: Duration = Duration::from_secs(2);

impl RestoreInputs {
    /// Reads the keys that the options name, and returns the request with its prompts.
    ///
    /// # Errors
    ///
    /// Fails if a file is unusable, or if several arguments name standard input.
    pub fn prepare(
        &self,
        source: &Path,
        data_dir: &Path,
        on_signal: OnSignal,
    ) -> Result<(RestoreRequest, TerminalPrompts), BackupError> {
        let Self { passphrase_file, authority, new_authority, erased, erased_passphrase_file } =
            self;
        let paths = [passphrase_file, authority, erased, erased_passphrase_file];
        let paths = paths.into_iter().flat_map(Option::as_deref).chain([source]);
        let from_stdin = paths.filter(|path| files::is_stdin(path)).count();
        if from_stdin > 1 {
            let error = io::Error::other(tr!("stdin-used-twice-cause"));
            return Err(BackupError::File { path: "-".into(), error });
        }
        let request = RestoreRequest {
            source: source.to_owned(),
            data_dir: data_dir.to_owned(),
            old_dir: Some(data_dir.to_owned()),
            passphrase: passphrase_file.as_deref().map(read_passphrase).transpose()?,
            ca: authority.as_deref().map(CertificateAuthority::load).transpose()?,
            new_ca: *new_authority,
            lists: erased.iter().cloned().collect(),
            list_passphrase: erased_passphrase_file.as_deref().map(read_passphrase).transpose()?,
            now_ms: SystemClock.now_ms(),
            ..RestoreRequest::default()
        };
        let may_prompt = from_stdin == 0 && io::stdin().is_terminal() && io::stderr().is_terminal();
        Ok((request, TerminalPrompts { may_prompt, on_signal, reported_at: Instant::now() }))
    }
}

/// Prompts on the terminal, if there is one, and prints the progress to standard error.
pub struct TerminalPrompts {
    may_prompt: bool,
    on_signal: OnSignal,
    reported_at: Instant,
}

impl Progress for TerminalPrompts {
    fn on_message(&mut self, text: &str) {
        note(text);
    }

    fn on_step(&mut self, done: usize, total: usize) {
        if self.reported_at.elapsed() >= PROGRESS_INTERVAL {
            self.reported_at = Instant::now();
            note(&tr!("restore-progress", percent = done * 100 / total.max(done).max(1)));
        }
    }
}

impl RestorePrompts for TerminalPrompts {
    fn passphrase(&mut self) -> Result<Option<String>, BackupError> {
        if let Some(file) = env::var_os(PASSPHRASE_FILE_VARIABLE).filter(|file| !file.is_empty()) {
            return read_passphrase(Path::new(&file)).map(Some);
        }
        if !self.may_prompt {
            return Ok(None);
        }
        match prompt_secret(tr!("restore-key-prompt"), self.on_signal) {
            Ok(entered) => Passphrase::new(&entered).map(|_| Some(entered)),
            Err(error) if error.kind() == ErrorKind::Interrupted => Err(BackupError::Interrupted),
            Err(error) => Err(BackupError::File { path: "-".into(), error }),
        }
    }

    fn list(&mut self) -> Result<Option<PathBuf>, BackupError> {
        if !self.may_prompt {
            return Ok(None);
        }
        let answer = prompt_if_interactive(tr!("restore-list-prompt"));
        Ok(erased::named(&answer.map_err(BackupError::file(Path::new("-")))?))
    }
}

fn read_passphrase(path: &Path) -> Result<String, BackupError> {
    match files::open(path).and_then(proto::passphrase::read_line) {
        Ok(line) => Passphrase::new(&line).map(|_| line),
        Err(error) if error.kind() == ErrorKind::InvalidData => {
            let what = tr!("passphrase-file-encoding").into();
            Err(BackupError::Passphrase { what })
        }
        Err(error) => Err(BackupError::File { path: path.to_owned(), error }),
    }
}

//! `quorumcall snapshot check`: a restore into a temporary directory.

use std::fs::File;
use std::io::{self, Write};
use std::os::fd::AsRawFd;
use std::os::unix::fs::FileTypeExt;
use std::path::Path;
use std::process::Stdio;

use acd::features::restores::RestoreCommand;
use acd::limits::LABEL_BYTES_MAX;
use acd::text::Label;
use backup::{Archive, BackupReader, Content, Summary};
use i18n::{Language, tr};
use proto::api::v1::ListErasuresRequest;
use proto::files;

use super::inspect::{InspectArgs, open_file};
use super::passphrase_input;
use super::progress::TerminalProgress;
use super::scratch::ScratchDir;
use super::summary::{self, Verification};
use crate::connection::ClusterConnection;
use crate::failure::{ErrorCode, Failure};
use crate::options::Options;
use crate::output::print;
use crate::process::Daemon;
use crate::terminal::Terminal;

pub(super) fn run(
    options: &Options,
    args: &InspectArgs,
    terminal: &mut dyn Terminal,
) -> Result<String, Failure> {
    let connection = ClusterConnection::open(options)?;
    let checked = check(&connection, options, args, terminal).inspect_err(|failure| {
        if failure.code != ErrorCode::Interrupted
            && let Err(Failure { why, .. }) = record_failure(&connection, failure)
        {
            terminal.say(&tr!("backup-check-failure-not-recorded", why));
        }
    })?;
    terminal.say(tr!("backup-check-passed"));
    if let Err(failure) = summary::record(&checked, Verification::Restored, &connection, None) {
        // An operator who checks a backup during an outage needs the result without its audit entry.
        if matches!(connection.has_quorum(), Ok(true)) {
            return Err(failure);
        }
        terminal.say(tr!("backup-check-needs-quorum"));
    }
    summary::warn_of_defects(&checked, terminal);
    print(&checked, options.output)
}

fn check(
    connection: &ClusterConnection,
    options: &Options,
    InspectArgs { file: path, passphrase_file }: &InspectArgs,
    terminal: &mut dyn Terminal,
) -> Result<Summary, Failure> {
    // An empty page names the epoch. Without it, the check selects the backup that a restore would.
    let page = connection.read(ListErasuresRequest { linearizable: false, after: Some(u64::MAX) });
    let (cluster, epoch) = (connection.identity().cluster.as_str(), page.ok().map(|it| it.epoch));
    let (archive, progress) = (Archive::open_source(path)?, &mut TerminalProgress(terminal));
    let mut reader = match &archive {
        Some(archive) => {
            archive.reader(&archive.select(Some((cluster, epoch)), progress)?, progress)?
        }
        None => BackupReader::from_file(path, open_rereadable(path)?)?,
    };
    reader.marks_damage = true;
    let given = passphrase_file.as_deref();
    let (verified, mut passphrase) =
        passphrase_input::verify(&mut reader, Content::Outline, given, options, terminal)?;
    if verified.id != cluster {
        return Err(Failure::new(
            ErrorCode::InvalidArgument,
            tr!("error-nothing-done"),
            tr!("backup-other-cluster"),
            tr!("backup-other-cluster-remedy"),
        ));
    }
    if verified.authority && passphrase.is_none() {
        passphrase = Some(passphrase_input::for_ca_key(given, terminal)?);
    }
    let (passphrase, progress) = (passphrase.as_deref(), &mut TerminalProgress(terminal));
    if let Some(archive) = archive.as_ref().filter(|_| reader.file().is_some()) {
        // The daemon receives only the file, so its list is verified here.
        let Summary { taken_ms, epoch, .. } = verified;
        archive.read_lists(cluster, taken_ms, epoch, passphrase.as_slice(), progress)?;
    }
    progress.0.say(tr!("backup-checking"));
    let restored = restore(&reader, passphrase);
    if restored.is_err() && reader.file().is_none() {
        // Only the daemon has read the objects. Damage has its own error code and remedy.
        reader.verify(Content::All, passphrase, progress)?;
    }
    restored.map(|()| verified)
}

/// Opens a file for this process and then the daemon. A stream is copied, even a regular file on
/// standard input: under `runuser`, the daemon may lack permission to reopen that.
fn open_rereadable(path: &Path) -> Result<File, Failure> {
    let (file, failed) = (open_file(path)?, |error| Failure::read_failed(path, &error));
    // A character device may never end.
    if !files::is_stream(path) || file.metadata().map_err(failed)?.file_type().is_char_device() {
        return Ok(file);
    }
    files::temporary_copy(file).map_err(failed)
}

/// Runs the daemon's restore in a temporary directory.
fn restore(reader: &BackupReader<'_>, passphrase: Option<&str>) -> Result<(), Failure> {
    let not_restored = |why: String, remedy: &str| {
        Failure::new(ErrorCode::NotRestored, tr!("restore-failed"), why, remedy)
    };
    let system = |error: io::Error| not_restored(error.to_string(), tr!("remedy-try-again"));
    let directory = ScratchDir::create(&std::env::temp_dir());
    let directory = directory.map_err(backup::Error::temporary_failed)?;
    let daemon = Daemon::for_current_exe()
        .map_err(|error| not_restored(error.to_string(), tr!("restore-binary-path-remedy")))?;
    let mut command = daemon.command("restore");
    command.args(["--check-only", "--lang", Language::current().code()]).stdout(Stdio::null());
    command.arg("--data").arg(directory.content());
    match passphrase {
        // Use a pipe, since other users may see arguments and the environment.
        Some(_) => command.args(["--passphrase-file", "-"]).stdin(Stdio::piped()),
        None => command.stdin(Stdio::null()),
    };
    // Unlike `try_clone`, `dup` does not set close-on-exec.
    let inherited = reader.file().map(rustix::io::dup).transpose();
    let inherited = inherited.map_err(|error| system(error.into()))?;
    match &inherited {
        Some(file) => {
            command.args(["--erased", "/dev/null", &format!("/dev/fd/{}", file.as_raw_fd())])
        }
        None => command.args(["--", reader.name()]),
    };
    let mut child = command.spawn().map_err(system)?;
    if let (Some(mut input), Some(passphrase)) = (child.stdin.take(), passphrase) {
        // If the daemon has already exited, it has printed the reason.
        let _ = writeln!(input, "{passphrase}");
    }
    let status = child.wait().map_err(system)?;
    if status.success() {
        return Ok(());
    }
    Err(not_restored(tr!("restore-exit-status", status), tr!("restore-see-above-remedy")))
}

fn record_failure(connection: &ClusterConnection, failure: &Failure) -> Result<(), Failure> {
    let mut why =
        format!("{}: {}", failure.code.as_str(), failure.why).replace(char::is_control, " ");
    while why.len() > LABEL_BYTES_MAX {
        why.pop();
    }
    let why = Label::new(&why).expect("the text is short, printable and not empty");
    let command = RestoreCommand::CheckFailed { why }.into();
    connection.request(|client| async move { client.administer(&command, None).await }).map(drop)
}

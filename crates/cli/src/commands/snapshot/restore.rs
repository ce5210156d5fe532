//! `quorumcall snapshot restore`: runs the daemon to create a node's data directory from a backup.

use std::fs::File;
use std::io::{self, Write};
use std::os::fd::{AsRawFd, OwnedFd};
use std::os::unix::fs::FileTypeExt;
use std::path::{Path, PathBuf};
use std::process::Stdio;

use acd::ids::{PrincipalId, SiteId};
use acd::text::Label;
use clap::Args;
use i18n::{Language, tr};
use proto::passphrase::candidates;
use proto::{erased, files};

use super::file::{self, BackupSummary};
use super::passphrase_input::{self, PassphraseUse};
use super::source::BackupSource;
use crate::failure::{ErrorCode, Failure};
use crate::options::values::{parse_reason, parse_site};
use crate::process::Daemon;
use crate::terminal::Terminal;

/// Backup to restore and settings of the new node.
#[derive(Debug, Args)]
pub struct RestoreArgs {
    /// Backup file, `-` for standard input, or the `s3://` URL of a backup. An S3 prefix selects
    /// its newest backup.
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    /// Site of the new node.
    #[arg(long, value_name = "SITE", value_parser = parse_site)]
    pub site: SiteId,
    /// Address to listen on.
    #[arg(long, value_name = "HOST:PORT")]
    pub listen: String,
    /// Data directory of the node; must be empty or not exist.
    #[arg(long, value_name = "DIR")]
    pub data: PathBuf,
    /// Address advertised to other nodes and clients. Default: the listen address, unless it is a
    /// wildcard.
    #[arg(long, value_name = "HOST:PORT")]
    pub address: Option<String>,
    /// Timing profile for the latency between sites. Use the original cluster's profile, which the
    /// backup does not record.
    #[arg(long, value_name = "city|metro|wan")]
    pub profile: String,
    /// File whose first line is the passphrase of the CA key or of an encrypted backup. Default:
    /// the file named by QUORUMCALL_PASSPHRASE_FILE, or a prompt if needed.
    #[arg(long, value_name = "FILE")]
    pub passphrase_file: Option<PathBuf>,
    /// The cluster's CA certificate and key, if stored outside the backup: ca.pem or an
    /// authority.pem.
    #[arg(long, value_name = "FILE")]
    pub authority: Option<PathBuf>,
    /// Create a new CA even if the backup contains one. All identities must then be reissued.
    #[arg(long, conflicts_with = "authority")]
    pub new_authority: bool,
    /// Owner of the first identity issued by a new CA. Default: the first admin in alphabetical
    /// order.
    #[arg(long, value_name = "NAME", value_parser = parse_admin)]
    pub admin: Option<PrincipalId>,
    /// Latest list of erased customers from `quorumcall customer erased`, as the backup may predate
    /// some erasures. Use /dev/null if there are none. Prompted for if omitted in an interactive
    /// session.
    #[arg(long, value_name = "FILE")]
    pub erased: Option<PathBuf>,
    /// File with the passphrase of the latest list in S3, if it has changed since the backup.
    #[arg(long, value_name = "FILE", conflicts_with = "erased")]
    pub erased_passphrase_file: Option<PathBuf>,
    /// Reason to record in the audit log: 1 to 200 bytes.
    #[arg(long, value_name = "TEXT", value_parser = parse_reason)]
    pub reason: Option<Label>,
}

fn parse_admin(text: &str) -> Result<PrincipalId, String> {
    PrincipalId::new(text).map_err(|why| why.to_string())
}

/// Returns the path of the erasure list, prompting an interactive user if none was given.
fn erasure_list_path(
    given: Option<&PathBuf>,
    terminal: &mut dyn Terminal,
) -> io::Result<Option<PathBuf>> {
    if given.is_some() {
        return Ok(given.cloned());
    }
    let prompt = tr!("restore-erased-list-prompt");
    terminal.prompt_if_typed(prompt).map(|answer| erased::named(&answer))
}

/// Descriptors that the daemon inherits in place of streams that this process has consumed.
#[derive(Default)]
struct InheritedFds(Vec<OwnedFd>);

impl InheritedFds {
    /// Returns the path under which the daemon can open `file`.
    fn pass(&mut self, file: &File) -> io::Result<PathBuf> {
        // Unlike `try_clone`, `dup` does not set close-on-exec.
        let descriptor = rustix::io::dup(file)?;
        let path = format!("/dev/fd/{}", descriptor.as_raw_fd());
        self.0.push(descriptor);
        Ok(path.into())
    }

    /// Returns the path to pass to the daemon for an input file. Standard input is passed as a
    /// temporary copy, because the daemon's own standard input carries the passphrase.
    fn pass_path(&mut self, path: &Path) -> io::Result<PathBuf> {
        match files::is_stdin(path) {
            true => self.pass(&files::temporary_copy(files::open(path)?)?),
            false => Ok(path.to_owned()),
        }
    }
}

pub(super) fn run(args: &RestoreArgs, terminal: &mut dyn Terminal) -> Result<String, Failure> {
    let source = BackupSource::open(&args.file, args.passphrase_file.as_deref(), None, terminal)?;
    restore(source, args, Purpose::Node, terminal).map(|_| String::new())
}

/// What a backup is restored for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Purpose {
    Node,
    /// A restore check, which writes no keys and prints no instructions.
    Check,
}

/// Verifies `source` and restores it.
pub(super) fn restore(
    source: BackupSource,
    args: &RestoreArgs,
    purpose: Purpose,
    terminal: &mut dyn Terminal,
) -> Result<BackupSummary, Failure> {
    let BackupSource { name, file: mut backup, archive, passphrase: entered } = source;
    let unreadable = |error| Failure::read_failed(&name, &error);
    let (mut inherited, mut backup_path) = (InheritedFds::default(), args.file.clone());
    // Copy even a regular file on standard input: under `runuser`, the daemon may lack permission
    // to reopen it.
    let is_device = backup.metadata().map_err(unreadable)?.file_type().is_char_device();
    if archive.is_some() {
        backup_path = inherited.pass(&backup).map_err(unreadable)?;
    } else if files::is_stream(&args.file) && !is_device {
        backup = files::temporary_copy(backup).map_err(unreadable)?;
        backup_path = inherited.pass(&backup).map_err(unreadable)?;
    }
    let mut obtain =
        |what| passphrase_input::obtain_existing(what, args.passphrase_file.as_deref(), terminal);
    let mut passphrase = None;
    let summary = file::read(&name, backup, || {
        Ok(passphrase.insert(entered.map_or_else(|| obtain(PassphraseUse::Backup), Ok)?).clone())
    })?;
    let needs_key = summary.has_ca_key() && !args.new_authority && args.authority.is_none();
    if needs_key && passphrase.is_none() {
        passphrase = Some(obtain(PassphraseUse::CaKey)?);
    }
    let not_restored = |why: String, remedy: &str| {
        Failure::new(ErrorCode::NotRestored, tr!("restore-failed"), why, remedy)
    };
    let daemon = Daemon::for_current_exe()
        .map_err(|error| not_restored(error.to_string(), tr!("restore-binary-path-remedy")))?;
    let mut command = daemon.command("restore");
    command.arg(backup_path).arg("--data").arg(&args.data);
    command.args(["--site", args.site.as_str(), "--listen", &args.listen]);
    command.args(["--profile", &args.profile, "--lang", Language::current().code()]);
    let options = [
        ("--address", args.address.as_deref()),
        ("--admin", args.admin.as_ref().map(PrincipalId::as_str)),
        ("--reason", args.reason.as_ref().map(Label::as_str)),
    ];
    for (name, value) in options {
        command.args(value.into_iter().flat_map(|value| [name, value]));
    }
    let system = |error: io::Error| not_restored(error.to_string(), tr!("remedy-try-again"));
    if let Some(ca) = &args.authority {
        command.arg("--authority").arg(inherited.pass_path(ca).map_err(system)?);
    }
    if let Some(archive) = archive.filter(|_| args.erased.is_none()) {
        let later =
            args.erased_passphrase_file.as_deref().map(passphrase_input::from_file).transpose()?;
        let passphrases: Vec<_> =
            passphrase.iter().chain(&later).flat_map(|it| candidates(it)).collect();
        let lists = archive.fetch_lists(&summary.id, summary.taken_ms, &passphrases, terminal)?;
        for (position, list) in lists.iter().enumerate() {
            command.arg(if position == 0 { "--erased" } else { "--also-erased" });
            command.arg(inherited.pass(list).map_err(system)?);
        }
    } else if let Some(list) = erasure_list_path(args.erased.as_ref(), terminal).map_err(system)? {
        command.arg("--erased").arg(inherited.pass_path(&list).map_err(system)?);
    }
    if args.new_authority {
        command.arg("--new-authority");
    }
    if purpose == Purpose::Check {
        command.arg("--check-only").stdout(Stdio::null());
    }
    match &passphrase {
        // Use a pipe, since other users may see arguments and the environment.
        Some(_) => command.args(["--passphrase-file", "-"]).stdin(Stdio::piped()),
        None => command.stdin(Stdio::null()),
    };
    let mut child = command.spawn().map_err(system)?;
    if let (Some(mut input), Some(passphrase)) = (child.stdin.take(), passphrase) {
        // If the daemon has already exited, it has printed the reason.
        let _ = writeln!(input, "{passphrase}");
    }
    let status = child.wait().map_err(system)?;
    match status.success() {
        true => Ok(summary),
        false => {
            Err(not_restored(tr!("restore-exit-status", status), tr!("restore-see-above-remedy")))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A mock terminal that gives a fixed answer to every prompt, or is unattended if it holds
    /// `None`.
    struct FixedTerminal(Option<&'static str>);

    impl Terminal for FixedTerminal {
        fn is_attended(&self) -> bool {
            self.0.is_some()
        }

        fn prompt(&mut self, _: &str, _: &str) -> io::Result<String> {
            self.0.map(str::to_owned).ok_or_else(|| io::Error::other("nobody is there"))
        }

        fn say(&mut self, _: &str) {}

        fn progress(&mut self, _: usize, _: usize) {}
    }

    #[test]
    fn interactive_restore_prompts_for_erasure_list() {
        let list = |given: Option<&str>, answer| {
            let given = given.map(PathBuf::from);
            let list =
                erasure_list_path(given.as_ref(), &mut FixedTerminal(answer)).expect("an answer");
            list.map(|file| file.display().to_string())
        };
        assert_eq!(list(None, Some("erased.txt")).as_deref(), Some("erased.txt"));
        assert_eq!(list(None, Some("none")).as_deref(), Some("/dev/null"));
        assert_eq!(list(None, Some("")), None, "the command warns and continues");
        assert_eq!(list(None, None), None);
        assert_eq!(list(Some("a.txt"), Some("b.txt")).as_deref(), Some("a.txt"));
    }
}

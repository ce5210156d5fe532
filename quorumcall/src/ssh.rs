//! `quorumcall ssh`: the commands that `sshd` runs on a node's host so that users log in under
//! their own identity, and the command that sets this up.
//!
//! ```text
//! AuthorizedKeysCommand       quorumcall ssh keys UID KIND KEY   ─▶ the key, with a forced command and ticket
//!                             an OpenSSH certificate             ─▶ its CA, if trusted here
//! forced command              quorumcall ssh enter TICKET        ─▶ the console, or a single command
//! ```

mod machine;
mod self_test;
mod set_up;
mod sshd;

use std::env;
use std::ffi::OsString;
use std::fs;
use std::io::IsTerminal;
use std::net::IpAddr;
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};

use acd::ids::PrincipalId;
use clap::Subcommand;
use cli::{CommandOutput, ErrorCode, Failure};
use client::ssh_login::{SshSession, ticket_for_certificate, ticket_for_key};
use i18n::{localise_received, tr};
use node::ssh_login::{SERVICE_SOCKET, USER_SOCKET};

use self::set_up::SetUpArgs;
use crate::ssh_certificate::Certificate;

/// Default path of the file that lists the CAs trusted to sign OpenSSH user certificates.
const TRUSTED_CA_FILE: &str = "/etc/quorumcall/ssh-authority.pub";

/// SSH subcommands. `sshd` invokes the hidden ones.
#[derive(Debug, Subcommand)]
pub enum SshVerb {
    /// Let users with a registered key log in to the console on this machine. Run as root.
    ///
    /// Creates the shared account, configures and reloads sshd, and tests a log-in. See docs/ssh.md.
    SetUp(SetUpArgs),
    /// Print the authorized_keys line for a key, or nothing if the key is not authorised.
    #[command(hide = true)]
    Keys {
        /// UID of the login account (%U).
        uid: u32,
        /// Key type (%t).
        kind: String,
        /// Public key (%k).
        key: String,
        /// Path of the node's socket. Default: that of the node on this machine.
        #[arg(long, value_name = "FILE")]
        socket: Option<PathBuf>,
        /// File with the public keys of trusted SSH CAs, one per line.
        #[arg(long, value_name = "FILE", default_value = TRUSTED_CA_FILE)]
        authorities: PathBuf,
    },
    /// Log in with a ticket, then open the console or run the command passed to ssh.
    #[command(hide = true)]
    Enter {
        /// Login ticket, valid for one SSH connection.
        ticket: String,
        /// Path of the node's socket.
        #[arg(long, value_name = "FILE", default_value = SERVICE_SOCKET)]
        socket: PathBuf,
    },
}

impl SshVerb {
    /// Runs a subcommand other than `enter`, which [`log_in`] handles.
    ///
    /// `keys` prints the `authorized_keys` line that `sshd` requests for a user's key. Rejections go
    /// to standard error, which `sshd` logs.
    pub fn run(&self) -> Result<CommandOutput, Failure> {
        let (uid, kind, key, socket, authorities) = match self {
            Self::SetUp(args) => return args.run(),
            Self::Keys { uid, kind, key, socket, authorities } => {
                (*uid, kind, key, socket.clone().unwrap_or_else(node_socket), authorities)
            }
            Self::Enter { .. } => return Ok(String::new().into()),
        };
        let line = match Certificate::is_certificate_type(kind) {
            true => line_for_certificate(uid, (kind, key), &socket, authorities),
            false => line_for_key(uid, &format!("{kind} {key}"), &socket),
        };
        let line = line.inspect_err(|why| eprintln!("quorumcall: login denied: {why}"));
        Ok(line.unwrap_or_default().into())
    }
}

/// Returns the socket on which this machine's node listens, or should listen.
fn node_socket() -> PathBuf {
    let is_set_up = Path::new(USER_SOCKET).parent().is_some_and(Path::exists);
    let listening =
        [USER_SOCKET, SERVICE_SOCKET].into_iter().find(|it| UnixStream::connect(it).is_ok());
    listening.unwrap_or(if is_set_up { USER_SOCKET } else { SERVICE_SOCKET }).into()
}

/// Returns whether `text` needs no quoting in the settings of `sshd` or in a shell.
fn is_plain(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"/._-".contains(&byte))
}

fn line_for_key(uid: u32, key: &str, socket: &Path) -> Result<String, String> {
    let command = forced_command(&ticket_for_key(socket, uid, key)?, socket)?;
    Ok(format!("command=\"{command}\",restrict,pty {key}\n"))
}

/// Returns the `authorized_keys` line for an OpenSSH user certificate. `sshd` then verifies the
/// certificate's CA signature and that it lists the user as a principal.
fn line_for_certificate(
    uid: u32,
    (kind, key): (&str, &str),
    socket: &Path,
    trusted_ca_file: &Path,
) -> Result<String, String> {
    let Certificate { name, ca_key, valid_from, valid_until } = Certificate::parse(kind, key)
        .ok_or("the certificate is malformed or is a host certificate")?;
    let trusted_cas = fs::read_to_string(trusted_ca_file).map_err(|error| error.to_string())?;
    let is_match = |line: &str| line.split_whitespace().take(2).eq(ca_key.split(' '));
    if !trusted_cas.lines().any(is_match) {
        return Err(format!("the certificate's CA is not listed in {}", trusted_ca_file.display()));
    }
    // Validate the name, because it is placed inside quotes.
    let name = PrincipalId::new(&name).map_err(|why| why.to_string())?;
    let ticket = ticket_for_certificate(socket, uid, name.as_str(), valid_from, valid_until)?;
    let command = forced_command(&ticket, socket)?;
    let options =
        format!("cert-authority,principals=\"{name}\",command=\"{command}\",restrict,pty");
    Ok(format!("{options} {ca_key}\n"))
}

/// Returns the SSH forced command, which `sshd` runs regardless of the command that the client
/// requests.
fn forced_command(ticket: &str, socket: &Path) -> Result<String, String> {
    let program = env::current_exe().map_err(|error| error.to_string())?;
    let (program, socket) = (program.display().to_string(), socket.display().to_string());
    // Both paths are controlled by root, but special characters could escape the quoting.
    match is_plain(&program) && is_plain(&socket) && is_plain(ticket) {
        true => Ok(format!("{program} ssh enter {ticket} --socket {socket}")),
        false => {
            Err("the path of the binary or the socket contains unsupported characters".to_owned())
        }
    }
}

/// Logs an SSH user in to the local node with a login ticket, and returns the session and the
/// command line that the user requested.
///
/// # Errors
///
/// Fails if the ticket is invalid or the command line cannot be parsed.
pub fn log_in(ticket: &str, socket: &Path) -> Result<(SshSession, Vec<OsString>), Failure> {
    let original_command = env::var("SSH_ORIGINAL_COMMAND").unwrap_or_default();
    let words = shlex::split(&original_command).ok_or_else(|| {
        Failure::new(
            ErrorCode::NotByVisitors,
            tr!("error-nothing-done"),
            tr!("ssh-command-unclosed-quote"),
            tr!("ssh-command-unclosed-quote-remedy"),
        )
    })?;
    let words = match &words[..] {
        [] if !std::io::stdout().is_terminal() => vec!["--help".to_owned()],
        // Accept the command with or without the binary name.
        [first, ..] if first == "quorumcall" => words[1..].to_vec(),
        _ => words,
    };
    let session =
        SshSession::begin(socket, ticket, &connection_id(), &login_origin()).map_err(|why| {
            Failure::new(
                ErrorCode::Ssh,
                tr!("ssh-login-denied"),
                localise_received(&why).into_owned(),
                tr!("ssh-login-denied-remedy"),
            )
        })?;
    let program = std::iter::once(OsString::from("quorumcall"));
    Ok((session, program.chain(words.into_iter().map(OsString::from)).collect()))
}

/// Returns the client and server addresses and ports from `SSH_CONNECTION`, joined into a string
/// without spaces.
fn connection_id() -> String {
    let connection = env::var("SSH_CONNECTION").unwrap_or_default();
    if connection.is_empty() { "-".to_owned() } else { connection.replace(' ', ",") }
}

/// Describes where the SSH login came from, for the audit log.
fn login_origin() -> String {
    let connection = env::var("SSH_CONNECTION").unwrap_or_default();
    let address = connection.split(' ').next().and_then(|text| text.parse::<IpAddr>().ok());
    address.map_or_else(|| "ssh".to_owned(), |address| format!("ssh from {address}"))
}

//! Daemon failures and their exit codes.

use std::io::{self, ErrorKind};
use std::process::ExitCode;

use i18n::{localise_or_quote, localise_received, tr};
use storage::StorageError;

use super::exit_codes::{REJECTED, UNAVAILABLE, USAGE_ERROR, exit_code};
use super::json_output::{self, json_error};
use super::logging::flush_log;
use super::name::adapt_to_invocation;
use crate::backup::BackupError;
use crate::bootstrap::BootstrapError;
use crate::config::ConfigError;
use crate::daemon::DaemonError;
use crate::explain::{Explain, Explanation};
use crate::identity::IdentityError;
use crate::joining::JoinError;
use crate::panics;
use crate::recovery::RecoveryError;
use crate::setup::SetupError;

/// A fatal error and its exit code.
pub struct Failure {
    /// The message for the user.
    pub explanation: Explanation,
    pub code: u8,
}

/// Makes any panic exit the process, with an explanation in the same format as other failures.
pub(super) fn exit_on_panic() {
    // Translate now, since the translation code could be what panics.
    panics::install_panic_hook(flush_log, Failure::panicked().renderer());
}

impl Failure {
    /// Creates a failure. `default_exit_code` is used if the error code has no fixed exit code.
    fn new(explanation: Explanation, default_exit_code: u8) -> Self {
        let code = exit_code(explanation.code).unwrap_or(default_exit_code);
        Self { explanation, code }
    }

    /// Returns the explanation in the user's language.
    pub(super) fn text(&self) -> String {
        let Explanation { code, problem, why, remedy } = &self.explanation;
        let problem = tr!("error-heading", code, what = localise_received(problem));
        let why = tr!("error-cause-line", why = localise_or_quote(why));
        let remedy = tr!("error-remedy-line", remedy = localise_received(remedy));
        adapt_to_invocation(&format!("{problem}\n  {why}\n  {remedy}"))
    }

    /// Translates the explanation now, and returns a function that renders it in the log format of
    /// this process.
    fn renderer(&self) -> impl Fn() -> String + Send + Sync + use<> {
        let Explanation { code, problem, why, remedy } = &self.explanation;
        let (code, text) = (*code, self.text());
        let (problem, why) = (
            adapt_to_invocation(&localise_received(problem)),
            adapt_to_invocation(&localise_or_quote(why)),
        );
        let remedy = adapt_to_invocation(&localise_received(remedy));
        move || match json_output::is_selected() {
            true => json_error(code, &problem, &why, &remedy),
            false => text.clone(),
        }
    }

    /// Prints the explanation to standard error.
    pub fn report(&self) -> ExitCode {
        eprintln!("{}", self.renderer()());
        ExitCode::from(self.code)
    }

    /// Returns the failure to report after a panic whose message is already on standard error.
    pub(super) fn panicked() -> Self {
        Explanation::new(
            "E-FAULT",
            "the node is shutting down",
            "internal error (see above)",
            "restart the node, and report the error above as a bug",
        )
        .into()
    }

    /// Returns the failure for being unable to listen on `address`.
    pub fn listen_failed(address: &str, error: &io::Error) -> Self {
        let (code, remedy) = match error.kind() {
            ErrorKind::AddrInUse => (
                "E-LISTEN-IN-USE",
                "stop the process that uses the address (see `ss -ltnp`), or change `listen` in \
                 node.toml",
            ),
            ErrorKind::AddrNotAvailable => (
                "E-LISTEN-ELSEWHERE",
                "set `listen` in node.toml to an address of this machine, or to 0.0.0.0:PORT",
            ),
            ErrorKind::PermissionDenied => {
                ("E-LISTEN-FORBIDDEN", "set `listen` in node.toml to port 1024 or higher")
            }
            _ => ("E-LISTEN", "check `listen` in node.toml, and that its host name resolves"),
        };
        let what = tr!("node-listen-failed", address);
        Explanation::new(code, what, error.to_string(), remedy).into()
    }

    /// Returns the failure for a running node that cannot continue.
    pub fn stopped(reason: String) -> Self {
        Explanation::new(
            "E-NODE-ENDED",
            "the node cannot continue",
            reason,
            "follow any instructions above; if the disk is full or faulty, free space or repair \
             it; then restart the node, and report a bug if the error persists",
        )
        .into()
    }

    /// Returns the failure for an operating system error in setting up threads or signals.
    pub fn system(error: &io::Error) -> Self {
        Explanation::new(
            "E-SYSTEM",
            "the node cannot start",
            error.to_string(),
            "check this user's resource limits: threads, open files, memory",
        )
        .into()
    }
}

/// Returns the process exit code for a failure to load the identity supplied to a command.
fn identity_exit_code(error: &IdentityError) -> u8 {
    match error {
        IdentityError::File { .. } => UNAVAILABLE,
        _ => USAGE_ERROR,
    }
}

impl From<Explanation> for Failure {
    fn from(explanation: Explanation) -> Self {
        Self::new(explanation, REJECTED)
    }
}

impl From<SetupError> for Failure {
    fn from(error: SetupError) -> Self {
        Self::new(error.explain(), USAGE_ERROR)
    }
}

impl From<IdentityError> for Failure {
    fn from(error: IdentityError) -> Self {
        Self::new(error.explain(), identity_exit_code(&error))
    }
}

impl From<DaemonError> for Failure {
    fn from(error: DaemonError) -> Self {
        let otherwise = match &error {
            DaemonError::Identity(_) => USAGE_ERROR,
            _ => REJECTED,
        };
        Self::new(error.explain(), otherwise)
    }
}

impl From<RecoveryError> for Failure {
    fn from(error: RecoveryError) -> Self {
        let otherwise = match &error {
            RecoveryError::Identity(error) => identity_exit_code(error),
            _ => REJECTED,
        };
        Self::new(error.explain(), otherwise)
    }
}

impl From<BackupError> for Failure {
    fn from(error: BackupError) -> Self {
        let otherwise = if error.is_unavailable() { UNAVAILABLE } else { REJECTED };
        Self::new(error.explain(), otherwise)
    }
}

impl From<StorageError> for Failure {
    fn from(error: StorageError) -> Self {
        error.explain().into()
    }
}

impl From<ConfigError> for Failure {
    fn from(error: ConfigError) -> Self {
        error.explain().into()
    }
}

impl From<JoinError> for Failure {
    fn from(error: JoinError) -> Self {
        let otherwise = match &error {
            JoinError::Identity(error) => identity_exit_code(error),
            _ => REJECTED,
        };
        Self::new(error.explain(), otherwise)
    }
}

impl From<BootstrapError> for Failure {
    fn from(error: BootstrapError) -> Self {
        let otherwise = match &error {
            BootstrapError::Identity(error) => identity_exit_code(error),
            _ => REJECTED,
        };
        Self::new(error.explain(), otherwise)
    }
}

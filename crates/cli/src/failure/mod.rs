//! Command failures: a code, what happened, why, and the remedy.

mod backup_error;
pub(crate) mod client_error;
pub(crate) mod codes;

use std::path::Path;
use std::{fmt, io};

use acd::ids::RequestId;
use i18n::tr;

pub use self::codes::explainable_codes;

/// Declares the error codes, one row each: variant, name and exit code. Each is documented in
/// `docs/errors.md`.
macro_rules! error_codes {
    ($($variant:ident = $name:literal, $exit_code:literal;)+) => {
        /// An error code. Names are stable.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum ErrorCode {
            $(#[doc = $name] $variant,)+
        }

        impl ErrorCode {
            /// All codes, in reference order.
            pub const ALL: &'static [Self] = &[$(Self::$variant),+];

            pub fn as_str(self) -> &'static str {
                match self {
                    $(Self::$variant => $name,)+
                }
            }

            /// Returns the exit code: 1 rejected, 2 usage, 3 unavailable, 4 outcome unknown, 5 not
            /// permitted, or the conventional 130 after Ctrl-C.
            pub fn exit_code(self) -> u8 {
                match self {
                    $(Self::$variant => $exit_code,)+
                }
            }
        }
    };
}

error_codes! {
    FileMissing = "E-FILE-MISSING", 2;
    FileIsDirectory = "E-FILE-IS-DIRECTORY", 2;
    FileForbidden = "E-FILE-FORBIDDEN", 5;
    FileUnreadable = "E-FILE-UNREADABLE", 3;
    NotACallLog = "E-NOT-A-CALL-LOG", 2;
    NoCalls = "E-NO-CALLS", 2;
    NoAgents = "E-NO-AGENTS", 2;
    NoSuchCall = "E-NO-SUCH-CALL", 2;
    BadCities = "E-BAD-CITIES", 2;
    CentreRefused = "E-CENTRE-REFUSED", 1;
    AsteriskConfig = "E-ASTERISK-CONFIG", 2;
    NoCluster = "E-NO-CLUSTER", 3;
    LocalCluster = "E-LOCAL-CLUSTER", 3;
    BadIdentity = "E-BAD-IDENTITY", 2;
    NotPermitted = "E-NOT-PERMITTED", 5;
    NotByVisitors = "E-NOT-BY-SSH", 5;
    Ssh = "E-SSH", 3;
    NotForReplay = "E-NOT-FOR-REPLAY", 1;
    NoResult = "E-NO-RESULT", 3;
    NotAsExpected = "E-NOT-AS-EXPECTED", 1;
    BadSchedule = "E-BAD-SCHEDULE", 2;
    ScheduleFile = "E-SCHEDULE-FILE", 2;
    AudioFile = "E-AUDIO-FILE", 2;
    ListFile = "E-LIST-FILE", 2;
    PromptCall = "E-PROMPT-CALL", 1;
    Interrupted = "E-INTERRUPTED", 130;
    NoTerminal = "E-NO-TERMINAL", 2;
    Output = "E-OUTPUT", 3;
    IdentityMissing = "E-IDENTITY-MISSING", 2;
    IdentityExposed = "E-IDENTITY-EXPOSED", 2;
    IdentityMalformed = "E-IDENTITY-MALFORMED", 2;
    CertificateDate = "E-CERTIFICATE-DATE", 2;
    NoEndpoint = "E-NO-ENDPOINT", 2;
    Unavailable = "E-UNAVAILABLE", 3;
    NothingDecided = "E-NOTHING-DECIDED", 3;
    OutcomeUnknown = "E-OUTCOME-UNKNOWN", 4;
    Refused = "E-REFUSED", 1;
    NotFound = "E-NOT-FOUND", 1;
    InvalidArgument = "E-INVALID-ARGUMENT", 2;
    NodeFailed = "E-NODE-FAILED", 3;
    StalePlan = "E-STALE-PLAN", 1;
    Drift = "E-DRIFT", 1;
    NotResilient = "E-NOT-RESILIENT", 1;
    AuditBroken = "E-AUDIT-BROKEN", 1;
    LeaderElsewhere = "E-LEADER-ELSEWHERE", 1;
    NeedsYes = "E-NEEDS-YES", 2;
    NeedsReason = "E-NEEDS-REASON", 2;
    Removals = "E-REMOVALS", 2;
    NotConfirmed = "E-NOT-CONFIRMED", 1;
    Precondition = "E-PRECONDITION", 1;
    NotDrained = "E-NOT-DRAINED", 1;
    DrillAborted = "E-DRILL-ABORTED", 1;
    DrillLost = "E-DRILL-LOST", 1;
    DrillNoIsland = "E-DRILL-NO-ISLAND", 1;
    DrillTestCall = "E-DRILL-TEST-CALL", 1;
    ExportIncomplete = "E-EXPORT-INCOMPLETE", 3;
    ExportErasure = "E-EXPORT-ERASURE", 1;
    ExportDestination = "E-EXPORT-DESTINATION", 1;
    Mail = "E-MAIL", 3;
    Webhook = "E-WEBHOOK", 1;
    System = "E-SYSTEM", 3;
    FileExists = "E-FILE-EXISTS", 1;
    BackupDamaged = "E-BACKUP-DAMAGED", 1;
    S3 = "E-OBJECT-STORAGE", 3;
    Passphrase = "E-PASSPHRASE", 2;
    NotRestored = "E-NOT-RESTORED", 1;
    Contexts = "E-CONTEXTS", 2;
    GatewayConfig = "E-GATEWAY-CONFIG", 2;
    AsteriskRefused = "E-ASTERISK-REFUSED", 2;
    AsteriskVersion = "E-ASTERISK-VERSION", 1;
    AsteriskSetup = "E-ASTERISK-SETUP", 1;
    GatewayHttp = "E-GATEWAY-HTTP", 3;
    GatewayReplaced = "E-GATEWAY-REPLACED", 1;
    Serve = "E-SERVE", 3;
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Failure {
    pub code: ErrorCode,
    pub what: String,
    pub why: String,
    pub remedy: String,
    /// The id for looking up a request whose outcome is unknown. `None` if the outcome is known or
    /// no request with an id was sent.
    pub request: Option<RequestId>,
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { code, what, why, remedy, request: _ } = self;
        let code = code.as_str();
        f.write_str(&tr!("error-heading", code, what))?;
        f.write_str("\n  ")?;
        f.write_str(&tr!("error-cause-line", why))?;
        f.write_str("\n  ")?;
        f.write_str(&tr!("error-remedy-line", remedy))
    }
}

/// A command's output and its failure, if any.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CommandOutput {
    /// The text for standard output.
    pub text: String,
    /// Why the command did not complete.
    pub failure: Option<Failure>,
}

impl From<String> for CommandOutput {
    fn from(text: String) -> Self {
        Self { text, failure: None }
    }
}

impl Failure {
    /// Creates a failure with a known outcome from what happened, why, and the remedy.
    pub fn new(
        code: ErrorCode,
        what: impl Into<String>,
        why: impl Into<String>,
        remedy: impl Into<String>,
    ) -> Self {
        let (what, why, remedy) = (what.into(), why.into(), remedy.into());
        Self { code, what, why, remedy, request: None }
    }

    /// Creates the failure for an object that does not exist.
    pub fn not_found(what: &str, why: impl Into<String>, remedy: String) -> Self {
        Self::new(ErrorCode::NotFound, what, why, remedy)
    }

    /// Creates the failure for a file that cannot be read.
    pub fn read_failed(path: &Path, error: &io::Error) -> Self {
        let (code, why, remedy) = match error.kind() {
            io::ErrorKind::NotFound => (
                ErrorCode::FileMissing,
                tr!("file-not-found-cause").into(),
                tr!("file-not-found-remedy"),
            ),
            io::ErrorKind::IsADirectory => (
                ErrorCode::FileIsDirectory,
                tr!("file-is-directory-cause").into(),
                tr!("file-is-directory-remedy"),
            ),
            io::ErrorKind::PermissionDenied => (
                ErrorCode::FileForbidden,
                tr!("file-permission-denied-cause").into(),
                tr!("file-permission-denied-remedy"),
            ),
            _ => (ErrorCode::FileUnreadable, error.to_string(), tr!("file-check-disk-remedy")),
        };
        let what = tr!("file-read-failed", file = path.display());
        Self::new(code, what, why, remedy)
    }

    /// Creates the failure for a file that cannot be written.
    pub fn write_failed(path: &Path, error: &io::Error) -> Self {
        Self::new(
            ErrorCode::Output,
            tr!("file-write-failed", file = path.display()),
            error.to_string(),
            tr!("context-file-not-saved-remedy"),
        )
    }

    /// Creates the failure for output that cannot be written to standard output or standard error.
    pub(crate) fn output_failed(error: &io::Error) -> Self {
        Self::new(
            ErrorCode::Output,
            tr!("output-write-failed"),
            error.to_string(),
            tr!("output-write-failed-remedy"),
        )
    }

    /// Creates the failure for a response that violates the cluster's guarantees.
    pub fn unexpected_response(why: String) -> Self {
        Self::new(
            ErrorCode::NotAsExpected,
            tr!("invariant-violated"),
            why,
            tr!("invariant-violated-remedy"),
        )
    }
}

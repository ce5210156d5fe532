//! Maps error codes to exit codes. The error reference shows the same mapping.

use crate::panics;

/// Exit code: the command was rejected, or the node stopped on its own.
pub const REJECTED: u8 = 1;
/// Exit code: invalid usage or configuration.
pub const USAGE_ERROR: u8 = 2;
/// Exit code: a resource that the command needs, such as a file, is unavailable.
pub const UNAVAILABLE: u8 = 3;
/// The conventional exit code after Ctrl-C.
const INTERRUPTED: u8 = 130;

pub(super) const EXIT_CODES: [(u8, &[&str]); 5] = [
    (
        REJECTED,
        &[
            "E-BACKUP-DAMAGED",
            "E-BACKUP-NOT-EMPTY",
            "E-FOUND-NOT-EMPTY",
            "E-IDENTITY-EXISTS",
            "E-JOIN-ANSWER",
            "E-JOIN-AUTHORITY",
            "E-JOIN-OTHER-CLUSTER",
            "E-JOIN-REFUSED",
            "E-LOG-DAMAGED",
            "E-LOG-REFUSED",
            "E-MARKER-DAMAGED",
            "E-MARKER-EXISTS",
            "E-MARKER-OF-ANOTHER",
            "E-NEWER-FORMAT",
            "E-NO-MARKER",
            "E-NO-MEMBERS",
            "E-NODE-ENDED",
            "E-NOT-FOUND",
            "E-OLDER-FORMAT",
            "E-PASSPHRASE-WRONG",
            "E-RAFT-START",
            "E-RECOVER-BEHIND",
            "E-RECOVER-DOUBTFUL",
            "E-RECOVER-NOTHING",
            "E-RECOVER-QUORUM",
            "E-RECOVER-UNFINISHED",
            "E-RECOVER-UNSUITABLE",
            "E-RULES-UNKNOWN",
            "E-SNAPSHOT-DAMAGED",
            "E-STRANGE-FILE",
        ],
    ),
    (
        USAGE_ERROR,
        &[
            "E-ADDRESS-UNSPECIFIED",
            "E-BACKUP-ADMIN",
            "E-BACKUP-NO-CA",
            "E-CONFIG-FILE",
            "E-CONFIG-SYNTAX",
            "E-CONFIG-VALUE",
            "E-ERASED-LIST",
            "E-ERASED-MISSING",
            "E-FOLDER-OWNER",
            "E-FOUNDED-BEFORE",
            "E-INVALID-ARGUMENT",
            "E-JOIN-FOLDER",
            "E-LOG-FILTER",
            "E-PASSPHRASE",
            "E-PASSPHRASE-MISSING",
            "E-RECOVER-SURVIVOR",
            "E-SETUP-MISMATCH",
            "E-TOKEN-MALFORMED",
        ],
    ),
    (
        UNAVAILABLE,
        &[
            "E-BACKUP-FILE",
            "E-DISK",
            "E-FOUND-FOLDER",
            "E-JOIN-FILE",
            "E-JOIN-NO-ANSWER",
            "E-JOIN-UNREACHABLE",
            "E-LISTEN",
            "E-LISTEN-ELSEWHERE",
            "E-LISTEN-FORBIDDEN",
            "E-LISTEN-IN-USE",
            "E-LOG-IN-USE",
            "E-METRICS-IN-USE",
            "E-METRICS-LISTEN",
            "E-OBJECT-STORAGE",
            "E-RECOVER-FOLDER",
            "E-SYSTEM",
        ],
    ),
    (panics::EXIT_CODE as u8, &["E-FAULT"]),
    (INTERRUPTED, &["E-INTERRUPTED"]),
];

/// Returns the daemon's exit code for an error code, or `None` if it depends on the command or no
/// command exits with this error.
pub fn exit_code(error: &str) -> Option<u8> {
    EXIT_CODES.iter().find(|(_, errors)| errors.contains(&error)).map(|(exit_code, _)| *exit_code)
}

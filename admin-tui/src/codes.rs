//! The codes of errors that `quorumcall explain` knows. Their texts are in a crate above this one.

use std::sync::OnceLock;

/// The function that lists them: the same for all commands and sessions of this process.
static CODES: OnceLock<fn() -> Vec<&'static str>> = OnceLock::new();

/// Names the function that lists the codes.
pub fn list_by(codes: fn() -> Vec<&'static str>) {
    // Whoever names it again names the same one.
    _ = CODES.set(codes);
}

/// All codes. Empty: nobody has named the function.
pub(crate) fn codes() -> Vec<&'static str> {
    CODES.get().map(|codes| codes()).unwrap_or_default()
}

/// All that `explain` knows: these codes, and the kinds of alarms.
pub(crate) fn explained() -> impl Iterator<Item = &'static str> {
    codes().into_iter().chain(language::Advice::kinds())
}

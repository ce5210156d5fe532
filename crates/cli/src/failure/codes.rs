//! The error codes known to `quorumcall explain`. Their texts are in a crate that depends on this
//! one.

use std::sync::OnceLock;

/// The process-wide function that lists the error codes known to `quorumcall explain`.
static CODES: OnceLock<fn() -> Vec<&'static str>> = OnceLock::new();

/// Registers the function that lists the error codes known to `quorumcall explain`.
pub fn register_codes(codes: fn() -> Vec<&'static str>) {
    // Later calls register the same function, so they can be ignored.
    _ = CODES.set(codes);
}

/// Returns all error codes, or none if no function has been registered to list them.
pub(crate) fn codes() -> Vec<&'static str> {
    CODES.get().map(|codes| codes()).unwrap_or_default()
}

/// Returns everything that `explain` knows: error codes and alarm kinds.
pub fn explainable_codes() -> impl Iterator<Item = &'static str> {
    codes().into_iter().chain(i18n::Advice::alarm_kinds())
}

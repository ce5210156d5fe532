//! Support for `explain E-DISK` and similar lines. The texts are those of `quorumcall explain`, in
//! a crate that depends on this one.

use std::sync::OnceLock;

/// The console command that explains an error code.
pub(crate) const EXPLAIN: &str = "explain";

/// The process-wide function that explains an error code.
static EXPLAINER: OnceLock<fn(&str) -> String> = OnceLock::new();

/// Registers the function that returns the explanation of an error code, or a message that the code
/// is unknown.
pub fn register_explainer(explain: fn(&str) -> String) {
    // Later calls register the same function, so they can be ignored.
    _ = EXPLAINER.set(explain);
}

/// Returns the explanation if `line` is an `explain` command.
pub(crate) fn explanation_for(line: &[String]) -> Option<String> {
    let [word, code] = line else { return None };
    let explain = EXPLAINER.get().filter(|_| word == EXPLAIN)?;
    Some(explain(code))
}

//! Arbitrary user-written text, for property tests.

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;

const EDGE_CASES: [&str; 20] = [
    "O’Brien",
    "Łęcka-Müller",
    "<b>",
    "</script>",
    "</t></si>",
    "\"",
    "'",
    "&amp;",
    ",;\t",
    "\r\n",
    "\n\ndata: ",
    "\0",
    "\u{1b}[31m",
    "%0d%0a",
    "{name}",
    "?a=b&c+d",
    "/../",
    "\\",
    "=HYPERLINK(\"https://example.net\")",
    "+380441234567",
];

/// Returns a proptest strategy for user-entered text: a mix of names, markup, quotes, control
/// characters, formulas and arbitrary characters.
pub fn arbitrary_text() -> impl Strategy<Value = String> {
    let any = vec(any::<char>(), 0..8).prop_map(|all| all.into_iter().collect::<String>());
    let part = prop_oneof![select(EDGE_CASES.to_vec()).prop_map(str::to_owned), any];
    vec(part, 0..6).prop_map(|parts| parts.concat())
}

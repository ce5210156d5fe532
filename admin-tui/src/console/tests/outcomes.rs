//! Localised output of finished commands, produced by the CLI against a node.

use std::sync::LazyLock;

use language::Language;

use crate::console::worker::{Nobody, carry_out};
use crate::failure::Failure;
use crate::options::Options;
use crate::testing::{ADMIN, Node};

/// Command lines as typed, each with the extra flags needed to run non-interactively. The node
/// rejects the first.
const LINES: [(&str, &str); 2] =
    [("alarm acknowledge site-lost:lviv", ""), ("agent not-ready anna --reason training", "--yes")];

/// The outcome of a command.
pub(super) struct Ended {
    pub line: Vec<String>,
    pub text: String,
    pub failure: Option<Failure>,
}

/// The outcomes of `LINES` per language, in the order of [`Language::ALL`].
static ENDED: LazyLock<[Vec<Ended>; 3]> =
    LazyLock::new(|| Language::ALL.map(|language| language.within(end_all)));

fn end_all() -> Vec<Ended> {
    let node = Node::at_work();
    let options = Options::of(node.identity(ADMIN, &[node.address]));
    let words = |line: &str| line.split_whitespace().map(str::to_owned).collect::<Vec<_>>();
    let end = |(line, more): (&str, &str)| {
        let whole = words(&format!("{line} {more}"));
        let (text, failure) = carry_out(&options, None, &whole, &mut Nobody);
        // Drop the last line, because the data age varies.
        let text = text.trim_end().rsplit_once('\n').map_or("", |(table, _)| table);
        Ended { line: words(line), text: text.to_owned(), failure }
    };
    LINES.map(end).into()
}

/// Returns the command outcomes in the current language.
pub(super) fn ended() -> &'static [Ended] {
    let at = Language::ALL.iter().position(|language| *language == Language::current());
    &ENDED[at.expect("a matching item")]
}

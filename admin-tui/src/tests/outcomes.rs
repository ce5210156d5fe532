//! Localised output of finished commands, produced by the CLI against a node.

use std::sync::LazyLock;

use cli::{Failure, Options};
use i18n::Language;
use test_node::{ADMIN, TestNode};

use crate::session::worker::{NullTerminal, run_line};

/// Command lines as typed, each with the extra flags needed to run non-interactively. The node
/// rejects the first.
const LINES: [(&str, &str); 2] =
    [("alarm acknowledge site-lost:lviv", ""), ("agent not-ready anna --reason training", "--yes")];

/// The outcome of a command.
pub(super) struct FinishedCommand {
    pub line: Vec<String>,
    pub text: String,
    pub failure: Option<Failure>,
}

/// The outcomes of `LINES` per language, in the order of [`Language::ALL`].
static FINISHED_COMMANDS: LazyLock<[Vec<FinishedCommand>; 3]> =
    LazyLock::new(|| Language::ALL.map(|language| language.scope(run_all)));

fn run_all() -> Vec<FinishedCommand> {
    let node = TestNode::with_live_work();
    let options = Options::with_identity(node.identity(ADMIN, &[node.address]));
    let split_args = |line: &str| line.split_whitespace().map(str::to_owned).collect::<Vec<_>>();
    let end = |(line, more): (&str, &str)| {
        let whole = split_args(&format!("{line} {more}"));
        let (text, failure) = run_line(&options, None, &whole, &mut NullTerminal);
        // Drop the last line, because the data age varies.
        let text = text.trim_end().rsplit_once('\n').map_or("", |(table, _)| table);
        FinishedCommand { line: split_args(line), text: text.to_owned(), failure }
    };
    LINES.map(end).into()
}

/// Returns the command outcomes in the current language.
pub(super) fn finished_commands() -> &'static [FinishedCommand] {
    let at = Language::ALL.iter().position(|language| *language == Language::current());
    &FINISHED_COMMANDS[at.expect("a matching item")]
}

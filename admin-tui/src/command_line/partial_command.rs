//! Analysis of partial input at the `:` prompt: the command so far, the expected value and
//! completions, all derived from the CLI parser.

use std::sync::LazyLock;

use clap::builder::StyledStr;
use clap::{Arg, ArgAction, CommandFactory};
use cli::Cli;
use cli::failure::explainable_codes;
use i18n::{localise_static, tr};

use super::explanation::EXPLAIN;
use crate::components::key::KeyPress;
use crate::data::views::View;

/// The command that switches the theme.
pub(super) const THEME: &str = "theme";
/// Console-only commands.
const CONSOLE_COMMANDS: [(&str, &str); 5] = [
    (EXPLAIN, "explain CODE: describe an error and how to fix it"),
    (THEME, "theme light: for a light background; also default and mono"),
    ("elevate", "elevate 15m REASON: request temporary write access"),
    ("step-down", "drop write access before it expires"),
    ("quit", "quit the console"),
];
/// Commands that act on the local machine and are not offered in the console.
pub(super) const LOCAL_COMMANDS: [&str; 2] = ["context", "snapshot check"];
/// The maximum number of completions shown at the command prompt.
const SUGGESTIONS_MAX: usize = 8;

/// Strips a leading shell prompt and binary name, because operators paste shell commands from
/// guides and the undo column.
pub(super) fn strip_binary_name(text: &str) -> &str {
    let line = text.trim_start();
    let line = line.strip_prefix("$ ").map_or(line, str::trim_start);
    match line.strip_prefix("quorumcall") {
        Some(rest) if rest.is_empty() || rest.starts_with(char::is_whitespace) => rest.trim_start(),
        _ => line,
    }
}

/// The CLI value names whose values are free text, in any alphabet.
const FREE_TEXT_VALUES: [&str; 4] = ["CUSTOMER", "NAME", "TEXT", "WORD"];

/// Returns whether the word after the input `before` is free text rather than a command, option or
/// object name.
fn is_free_text(before: &str) -> bool {
    let line = strip_binary_name(before);
    // Inside quotes.
    if shlex::split(line).is_none() {
        return true;
    }
    match line.split_once(' ') {
        Some(("elevate", rest)) => rest.trim_start().contains(' '),
        Some(("incident", rest)) if rest.starts_with("note ") => {
            rest["note ".len()..].trim_start().contains(' ')
        }
        _ => PartialCommand::of(line)
            .value_name()
            .is_some_and(|value| FREE_TEXT_VALUES.contains(&value.as_str())),
    }
}

/// Maps a key typed on a Cyrillic layout to the Latin letter at the same position, unless free text
/// is expected after `before`.
pub(crate) fn transliterate_key(before: &str, key: KeyPress) -> KeyPress {
    match key {
        KeyPress::Char(c) if !c.is_ascii() && !is_free_text(before) => key.shortcut(),
        key => key,
    }
}

/// Returns all commands available in the console, with descriptions.
pub(crate) fn commands() -> Vec<(String, String)> {
    // Cached: building the parser is slower than drawing a frame, so key presses would back up in
    // the help view.
    static CLI_COMMANDS: LazyLock<Vec<(String, Option<StyledStr>)>> = LazyLock::new(|| {
        let (command, mut all) = (Cli::command(), Vec::new());
        for noun in command.get_subcommands().filter(|noun| !noun.is_hide_set()) {
            let name = noun.get_name();
            let verbs = noun.get_subcommands();
            all.extend(
                verbs
                    .map(|verb| (format!("{name} {}", verb.get_name()), verb.get_about().cloned())),
            );
            if !noun.has_subcommands() {
                all.push((name.into(), noun.get_about().cloned()));
            }
        }
        all.retain(|(name, _)| is_offered_in_console(name));
        all
    });
    let own = CONSOLE_COMMANDS.map(|(name, about)| (name.into(), localise_static(about).into()));
    let others =
        CLI_COMMANDS.iter().map(|(name, about)| (name.clone(), translate_help(about.as_ref())));
    own.into_iter().chain(others).collect()
}

/// Returns whether `command` is offered in the console.
fn is_offered_in_console(command: &str) -> bool {
    let mut elsewhere = LOCAL_COMMANDS.into_iter();
    !elsewhere.any(|other| format!("{command} ").starts_with(&format!("{other} ")))
}

/// Translates a CLI help text into the operator's language.
pub(crate) fn translate_help(about: Option<&StyledStr>) -> String {
    about.map(|about| i18n::text(&about.to_string()).into_owned()).unwrap_or_default()
}

/// Returns the name and description of the console-only command that the line starts with, if any.
pub(crate) fn console_command(before: &str) -> Option<(String, String)> {
    let (first, _) = strip_binary_name(before).split_once(' ')?;
    let (name, about) = CONSOLE_COMMANDS.into_iter().find(|(name, _)| *name == first)?;
    Some((name.into(), localise_static(about).into()))
}

/// The CLI's commands. Cached, because building them takes longer than drawing a frame.
static COMMAND_TREE: LazyLock<clap::Command> = LazyLock::new(|| {
    let mut command = Cli::command();
    command.build();
    command
});

/// The command parsed from a partial line.
struct PartialCommand<'a> {
    command: &'static clap::Command,
    /// The subcommand's noun and verb, each followed by a space.
    path: String,
    /// The complete words after `path`.
    given: Vec<&'a str>,
    /// The word being typed.
    prefix: &'a str,
}

impl<'a> PartialCommand<'a> {
    fn of(before: &'a str) -> Self {
        let before = strip_binary_name(before);
        let (words, prefix) = before.rsplit_once(' ').unwrap_or(("", before));
        let mut command = &*COMMAND_TREE;
        let (mut path, mut given) = (String::new(), Vec::new());
        for word in words.split_whitespace() {
            match command.find_subcommand(word) {
                Some(next) => {
                    path = format!("{path}{} ", next.get_name());
                    command = next;
                }
                None => given.push(word),
            }
        }
        Self { command, path, given, prefix }
    }

    /// Returns the argument whose value is being typed.
    fn argument(&self) -> Option<&Arg> {
        let mut option = None;
        let mut positions = 0;
        for word in &self.given {
            option = match (option, word.strip_prefix("--")) {
                // This word is the option's value.
                (Some(_), _) => None,
                (None, Some(name)) => {
                    let mut options = self.command.get_arguments();
                    let is_match = |option: &&Arg| {
                        let names = option.get_long_and_visible_aliases();
                        names.is_some_and(|names| names.contains(&name))
                    };
                    options.find(is_match).filter(|option| option.get_action().takes_values())
                }
                (None, None) => {
                    positions += 1;
                    None
                }
            };
        }
        let takes_many = |argument: &&Arg| matches!(argument.get_action(), ArgAction::Append);
        let positional = || {
            let next = self.command.get_positionals().nth(positions);
            next.or_else(|| self.command.get_positionals().last().filter(takes_many))
        };
        option.or_else(positional)
    }

    /// Returns the name of the value being typed, such as `QUEUE` after `queue close` or `--to`.
    fn value_name(&self) -> Option<String> {
        self.argument()?.get_value_names()?.first().map(ToString::to_string)
    }
}

/// Returns the name and description of the value being typed, if any.
pub(crate) fn expected_value(before: &str) -> Option<(String, String)> {
    let named = PartialCommand::of(before);
    Some((named.value_name()?, translate_help(named.argument()?.get_help())))
}

/// Returns the name of the value being typed and the partial word, or `None` if no named value is
/// expected.
pub(crate) fn partial_value(before: &str) -> Option<(String, &str)> {
    let named = PartialCommand::of(before);
    Some((named.value_name()?, named.prefix))
}

/// Returns whether `line` ends with an option that is missing its value.
pub(crate) fn lacks_value(line: &str) -> bool {
    let line = format!("{} ", line.trim_end());
    let named = PartialCommand::of(&line);
    named.argument().is_some_and(|argument| !argument.is_positional())
}

/// Returns completions for the current word, with descriptions. `objects` supplies the candidates
/// for a value name.
pub(crate) fn suggestions(
    before: &str,
    objects: impl FnOnce(&str) -> Vec<(String, String)>,
) -> Vec<(String, String)> {
    if let Some((EXPLAIN, prefix)) = strip_binary_name(before).split_once(' ') {
        let codes =
            explainable_codes().filter(|code| !prefix.is_empty() && code.starts_with(prefix));
        return codes.take(SUGGESTIONS_MAX).map(|code| (code.into(), String::new())).collect();
    }
    if console_command(before).is_some() {
        return Vec::new();
    }
    let named = PartialCommand::of(before);
    let PartialCommand { command, path, given, prefix } = &named;
    let mut found: Vec<(String, String)> = Vec::new();
    if path.is_empty() && given.is_empty() {
        found.extend(
            CONSOLE_COMMANDS.map(|(name, about)| (name.into(), localise_static(about).into())),
        );
        let views = View::MAIN
            .into_iter()
            .map(|view| (view.name().into(), tr!("console-completion-view").into()));
        found.extend(views);
    }
    for next in command.get_subcommands().filter(|next| !next.is_hide_set()) {
        if next.get_name() != "help" && is_offered_in_console(&format!("{path}{}", next.get_name()))
        {
            found.push((next.get_name().into(), translate_help(next.get_about())));
        }
    }
    if prefix.starts_with('-') {
        for option in command.get_arguments() {
            if let Some(long) = option.get_long().filter(|_| !option.is_global_set()) {
                found.push((format!("--{long}"), translate_help(option.get_help())));
            }
        }
    } else if let Some(value) = named.value_name() {
        found.extend(objects(&value));
    }
    found.retain(|(name, _)| name.starts_with(prefix) && name != prefix);
    found.truncate(SUGGESTIONS_MAX);
    found
}

/// Returns the subcommand that `words` starts with.
pub(crate) fn find_subcommand<'a>(
    words: impl IntoIterator<Item = &'a str>,
) -> &'static clap::Command {
    let mut command = &*COMMAND_TREE;
    for word in words {
        let Some(next) = command.find_subcommand(word) else { break };
        command = next;
    }
    command
}

/// Returns whether the command supports `--dry-run`.
pub(crate) fn supports_dry_run(line: &[String]) -> bool {
    let command = find_subcommand(line.iter().map(String::as_str));
    command.get_arguments().any(|argument| argument.get_long() == Some("dry-run"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn explain_completes_alarm_kinds() {
        let found = suggestions("explain site-lo", |_| Vec::new());
        assert_eq!(found, [("site-lost".to_owned(), String::new())]);
    }

    #[test]
    fn option_aliases_share_description() {
        let until = expected_value("queue close billing --until ").expect("a value");
        assert!(until.0 == "TIME" && until.1.contains("18:00"), "{until:?}");
        assert_eq!(expected_value("queue close billing --for "), Some(until));
    }

    #[test]
    fn keyboard_layout_is_mapped_except_in_free_text() {
        let typed = |keys: &str| {
            keys.chars().fold(String::new(), |mut line, c| {
                match transliterate_key(&line, KeyPress::Char(c)) {
                    KeyPress::Char(mapped) => line.push(mapped),
                    other => panic!("{other:?}"),
                }
                line
            })
        };
        let words = expected_value("find 0138 ").expect("words");
        assert!(words.0 == "WORD" && words.1.contains("last digits of a number"), "{words:?}");
        for (keys, line) in [
            ("фпуте дшіе", "agent list"),
            ("йгугу сдщіу ишддштп --ащк 1р", "queue close billing --for 1h"),
            ("аштв Шевченко 10:42", "find Шевченко 10:42"),
            ("удумфеу 15ь зв'язок зник", "elevate 15m зв'язок зник"),
            (
                "agent not-ready anna --reason 'обід у місті' --вкн-кгт",
                "agent not-ready anna --reason 'обід у місті' --dry-run",
            ),
        ] {
            assert_eq!(typed(keys), line, "{keys}");
        }
    }

    #[test]
    fn completions_come_from_cli_parser() {
        let names = |before| {
            let found = suggestions(before, |_| Vec::new()).into_iter();
            found.map(|(name, _)| name).collect::<Vec<_>>()
        };
        assert_eq!(names("site dr"), ["drain"]);
        assert_eq!(names("quorumcall site dr"), ["drain"]);
        assert!(names("site drain lviv --dead").contains(&"--deadline".into()));
        assert!(names("ele").contains(&"elevate".into()));
        assert_eq!(names("elevate 15m "), [""; 0]);
        assert!(!names("de").contains(&"demo".into()));
        assert_eq!(names("snapshot s"), ["status", "secret", "save"]);
        assert_eq!(names("snapshot res"), ["resume"], "`restore` is only available in the shell");
        assert_eq!(names("snapshot ch"), [""; 0]);
        assert_eq!(names("context "), [""; 0]);
    }

    #[test]
    fn expected_value_name_follows_cli_definition() {
        let value = |before| partial_value(before).map(|(value, _)| value);
        for (before, expected) in [
            ("queue close s", "QUEUE"),
            ("quorumcall site drain ", "SITE"),
            ("agent move anna --for 1h --to b", "QUEUE"),
            ("agent move anna ben c", "AGENT"),
            ("agent move --for 1h an", "AGENT"),
            ("node promote ", "NODE"),
            ("alarm acknowledge site", "ALARM"),
        ] {
            assert_eq!(value(before).as_deref(), Some(expected), "{before}");
        }
        assert_eq!(value("queue close support "), None);
        assert_eq!(value("que"), None);
        let found = suggestions("queue close s", |value| {
            assert_eq!(value, "QUEUE");
            ["sales", "billing", "support"].map(|id| (id.to_owned(), String::new())).into()
        });
        assert_eq!(
            found.iter().map(|(id, _)| id.as_str()).collect::<Vec<_>>(),
            ["sales", "support"]
        );
    }

    #[test]
    fn trailing_option_without_value_is_detected() {
        for (line, lacks) in [
            ("agent move anna --to", true),
            ("agent move anna --to support  --for ", true),
            ("queue close billing --flush", false),
            ("agent ready", false),
            ("contact move --to vip -- -c", false),
            ("elevate 15m", false),
        ] {
            assert_eq!(lacks_value(line), lacks, "{line}");
        }
    }

    #[test]
    fn dry_run_support_is_detected() {
        let has_plan =
            |line: &str| supports_dry_run(&line.split(' ').map(str::to_owned).collect::<Vec<_>>());
        assert!(has_plan("site drain lviv") && has_plan("queue close billing --for"));
        assert!(has_plan("drill run site-loss --site lviv"));
        assert!(!has_plan("alarm shelve site-lost:lviv --for") && !has_plan("site show lviv"));
    }
}

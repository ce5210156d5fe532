//! Checks that the command lines of an earlier release are still accepted.
//!
//! `tests/released/commands` lists every command of commit 32a586f with its arguments. Two options
//! of which exactly one was required appear there as one option with two names.
//! `tests/released/examples` has sample command lines, mostly from that release's documentation.

use std::ffi::OsString;

use clap::{Arg, ArgAction, Command, CommandFactory, Parser};
use node::program::Arguments;

use super::{parse, whole};

const COMMANDS: &str = include_str!("../../tests/released/commands");
const EXAMPLES: &str = include_str!("../../tests/released/examples");

/// Returns the parser of the binary `name`: the operator CLI or the daemon.
fn parser_for(name: &str) -> Command {
    let mut program = if name == "quorumcall-node" { Arguments::command() } else { whole() };
    program.build();
    program
}

/// A command-line argument of an earlier release, parsed from usage notation such as `SITE`,
/// `[AGENT]…`, `[-o|--output table|json]` or `[--watch [DURATION]]`.
#[derive(Debug)]
struct ReleasedArgument<'a> {
    /// The option's short and long names. Empty for a positional argument.
    names: Vec<&'a str>,
    /// The placeholder for the argument's value, or its possible values. `None` for a flag.
    value: Option<&'a str>,
    is_required: bool,
    /// Whether the argument may be repeated.
    is_repeatable: bool,
}

impl<'a> ReleasedArgument<'a> {
    fn read(text: &'a str) -> Self {
        let (text, is_repeatable) =
            text.strip_suffix('…').map_or((text, false), |text| (text, true));
        let inner = text.strip_prefix('[').and_then(|text| text.strip_suffix(']'));
        let (names, value) = match inner.unwrap_or(text).split_once(' ') {
            Some((names, value)) => (names, Some(value)),
            None if inner.unwrap_or(text).starts_with('-') => (inner.unwrap_or(text), None),
            None => ("", inner.or(Some(text))),
        };
        let names = names.split('|').filter(|name| !name.is_empty()).collect();
        Self { names, value, is_required: inner.is_none(), is_repeatable }
    }

    fn is_named(&self, arg: &Arg) -> bool {
        self.names.iter().all(|name| match name.strip_prefix("--") {
            Some(long) => {
                let aliases = arg.get_all_aliases().unwrap_or_default();
                arg.get_long() == Some(long) || aliases.contains(&long)
            }
            None => arg.get_short().is_some_and(|short| *name == format!("-{short}")),
        })
    }

    /// Returns why `arg` no longer accepts this argument's usage from the earlier release, or
    /// `None` if it still does.
    fn incompatibility(&self, arg: &Arg) -> Option<&'static str> {
        let takes_value = arg.get_action().takes_values();
        let may_be_bare = arg.get_num_args().is_some_and(|values| values.min_values() == 0);
        let values = arg.get_possible_values();
        let accepted = |value: &str| {
            values.is_empty() || values.iter().any(|accepted| accepted.matches(value, false))
        };
        match self.value {
            _ if arg.is_required_set() && !self.is_required => Some("has to be given now"),
            _ if self.is_repeatable && !matches!(arg.get_action(), ArgAction::Append) => {
                Some("can be given only once")
            }
            None if takes_value && !may_be_bare => Some("needs a value now"),
            Some(_) if !takes_value => Some("takes no value any more"),
            Some(value) if value.starts_with('[') && !may_be_bare => Some("needs a value now"),
            Some(value) if !value.split('|').all(accepted) => Some("does not know all its values"),
            _ => None,
        }
    }
}

/// Describes each incompatibility between `command` and the arguments that it accepted in an
/// earlier release.
fn incompatibilities(command: &Command, released: &[ReleasedArgument]) -> Vec<String> {
    let mut lost = Vec::new();
    let mut matched = Vec::new();
    let mut places = command.get_positionals();
    for argument in released {
        let found = match argument.names.is_empty() {
            true => places.next(),
            false => command.get_arguments().find(|arg| argument.is_named(arg)),
        };
        match found.map(|arg| (arg, argument.incompatibility(arg))) {
            None => lost.push(format!("{argument:?} is gone")),
            Some((_, Some(problem))) => lost.push(format!("{argument:?} {problem}")),
            Some((arg, None)) => matched.push(arg.get_id()),
        }
    }
    let is_new = |arg: &&Arg| arg.is_required_set() && !matched.contains(&arg.get_id());
    lost.extend(command.get_arguments().filter(is_new).map(|arg| format!("{arg} is needed now")));
    lost
}

#[test]
fn released_commands_and_options_still_exist() {
    let parsers = ["quorumcall", "quorumcall-node"].map(|name| (name, parser_for(name)));
    let mut all = Vec::new();
    for line in COMMANDS.lines() {
        let (path, arguments) = line.split_once("  ").unwrap_or((line, ""));
        let mut words = path.split(' ');
        let name = words.next().expect("a program");
        let (_, program) =
            parsers.iter().find(|(program, _)| *program == name).expect("one of two");
        let Some(command) = words.try_fold(program, |command, word| command.find_subcommand(word))
        else {
            all.push(format!("{path} is gone"));
            continue;
        };
        let arguments = arguments.split("  ").filter(|text| !text.is_empty());
        let released: Vec<_> = arguments.map(ReleasedArgument::read).collect();
        all.extend(
            incompatibilities(command, &released).into_iter().map(|lost| format!("{path}: {lost}")),
        );
    }
    assert!(all.is_empty(), "{}", all.join("\n"));
}

#[test]
fn released_command_lines_still_parse() {
    for line in EXAMPLES.lines() {
        let words = shlex::split(line).expect("proper quotes");
        let understood = match words[0].as_str() {
            "quorumcall-node" => Arguments::try_parse_from(&words).map(drop),
            _ => parse(words.iter().map(OsString::from).collect()).map(drop),
        };
        if let Err(error) = understood {
            panic!("{line}: {error}");
        }
    }
    for line in COMMANDS.lines() {
        let (path, _) = line.split_once("  ").unwrap_or((line, ""));
        let is_of = |example: &str| format!("{example} ").starts_with(&format!("{path} "));
        assert!(EXAMPLES.lines().any(is_of), "no line for `{path}`");
    }
}

#[test]
fn incompatible_changes_are_detected() {
    let today = Command::new("drain")
        .arg(Arg::new("site").required(true))
        .arg(Arg::new("to").long("to").alias("towards").value_parser(["lviv", "kyiv"]))
        .arg(Arg::new("yes").long("yes").short('y').action(ArgAction::SetTrue));
    let lost = |released: &[&str]| {
        let released: Vec<_> = released.iter().map(|text| ReleasedArgument::read(text)).collect();
        incompatibilities(&today, &released)
    };
    assert_eq!(lost(&["SITE", "[--towards kyiv]", "[-y|--yes]"]), Vec::<String>::new());
    for (released, problem) in [
        ("[--wait]", "is gone"),
        ("[--to kyiv|odesa]", "does not know all its values"),
        ("[--to kyiv]…", "can be given only once"),
        ("[--to]", "needs a value now"),
        ("[--yes WORD]", "takes no value any more"),
    ] {
        let lost = lost(&["SITE", released]);
        assert!(matches!(&lost[..], [one] if one.ends_with(problem)), "{released}: {lost:?}");
    }
    assert!(lost(&["[SITE]"])[0].ends_with("has to be given now"));
    assert_eq!(lost(&[]), ["<site> is needed now"]);
}

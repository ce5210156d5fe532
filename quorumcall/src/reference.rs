//! The generated parts of the command and error references. The tests check them, or rewrite them
//! if `UPDATE_DOCS` is set, and keep the written text between them.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::{env, fs};

use clap::{Arg, ArgAction, Command};

use crate::command::whole;
use crate::errors;

/// The shell command that regenerates the reference pages in `docs/`.
const UPDATE_COMMAND: &str = "UPDATE_DOCS=1 cargo test -p quorumcall --bin quorumcall reference";

fn docs_dir() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs")
}

/// Asserts that the documentation page `name` matches the generated text, rewriting it first if
/// `UPDATE_DOCS` is set.
fn assert_page_current(name: &str, page: &str) {
    let path = docs_dir().join(name);
    if env::var_os("UPDATE_DOCS").is_some() {
        fs::write(&path, page).expect("the page is writable");
    }
    assert!(
        fs::read_to_string(&path).is_ok_and(|existing| existing == page),
        "docs/{name} is out of date: run `{UPDATE_COMMAND}`"
    );
}

#[test]
fn error_reference_is_up_to_date() {
    let notice =
        format!("<!-- `{UPDATE_COMMAND}` updates the headings, messages and exit codes. -->");
    assert_page_current("errors.md", &format!("{notice}\n\n{}", errors::reference_page()));
}

/// Minimum number of commands that must share an option for the CLI reference to describe it once
/// rather than per command.
const SHARED_OPTION_COMMANDS_MIN: usize = 3;

const GENERATED_END: &str = "<!-- End of the generated text. -->\n";
const GROUPS_DIR: &str = "reference/commands";
/// The page of the commands that have no verb.
const OTHER_GROUP: &str = "other";

#[test]
fn cli_reference_is_up_to_date() {
    let mut program = whole();
    program.build();
    let paths = leaf_command_paths(&program, &[]);
    let mut rows: BTreeMap<String, usize> = BTreeMap::new();
    for arg in paths.iter().flat_map(|path| described_arguments(find_command(&program, path))) {
        *rows.entry(row(arg)).or_default() += 1;
    }
    rows.retain(|_, commands| *commands >= SHARED_OPTION_COMMANDS_MIN);
    let common = program.get_arguments().filter(|arg| arg.is_global_set()).map(row);
    let mut groups: BTreeMap<&str, Vec<&[String]>> = BTreeMap::new();
    for path in &paths {
        groups.entry(if path.len() > 1 { &path[0] } else { OTHER_GROUP }).or_default().push(path);
    }
    let mut index = String::from("| page | commands |\n|---|---|\n");
    for (group, paths) in &groups {
        let name = format!("{GROUPS_DIR}/{group}.md");
        let verbs = paths.iter().map(|path| path[usize::from(path.len() > 1)..].join(" "));
        index += &format!("| [{group}]({name}) | {} |\n", Vec::from_iter(verbs).join(", "));
        let mut page = match program.find_subcommand(group).and_then(Command::get_about) {
            Some(about) => {
                format!("# `quorumcall {group}`\n\n{} ", with_full_stop(&about.to_string()))
            }
            None => "# Other commands\n\n".into(),
        };
        page += "See also the [global and shared options](../../cli.md#options).\n";
        let mut written = written_texts(&name);
        for path in paths {
            page += &section(path, find_command(&program, path), &rows);
            page += &written.remove(&path.join(" ")).unwrap_or_default();
        }
        assert_eq!(written.keys().next(), None, "docs/{name} describes an unknown command");
        assert_page_current(&name, &page);
    }
    let pages = fs::read_dir(docs_dir().join(GROUPS_DIR)).expect("a directory");
    assert_eq!(pages.count(), groups.len(), "docs/{GROUPS_DIR} has a page without commands");

    let mut page = fs::read_to_string(docs_dir().join("cli.md")).expect("the page is readable");
    let shared = table(rows.into_keys());
    for (name, text) in
        [("command groups", index), ("global options", table(common)), ("shared options", shared)]
    {
        let marker = format!("<!-- Generated: {name}. -->\n");
        let (before, rest) = page.split_once(&marker).expect("the page has the marker");
        let (_, after) = rest.split_once(GENERATED_END).expect("the generated text ends");
        page = format!("{before}{marker}\n{text}\n{GENERATED_END}{after}");
    }
    assert_page_current("cli.md", &page);
}

/// Returns the text that follows each command's generated help on the page `name`, such as an
/// example and the JSON fields.
fn written_texts(name: &str) -> BTreeMap<String, String> {
    let page = fs::read_to_string(docs_dir().join(name)).unwrap_or_default();
    let texts = page.split("\n## `quorumcall ").skip(1).map(|section| {
        let (generated, written) =
            section.split_once(GENERATED_END).expect("the generated text ends");
        let path = generated.split(|c: char| c.is_uppercase() || "[`".contains(c)).next();
        (path.unwrap_or_default().trim().to_owned(), written.to_owned())
    });
    texts.collect()
}

fn find_command<'a>(program: &'a Command, path: &[String]) -> &'a Command {
    path.iter().fold(program, |command, name| {
        command.find_subcommand(name).expect("the path names a command")
    })
}

/// Returns the arguments that are specific to `command`, excluding global ones.
fn own_arguments(command: &Command) -> impl Iterator<Item = &Arg> {
    command
        .get_arguments()
        .filter(|arg| !arg.is_global_set() && !arg.is_hide_set())
        .filter(|arg| !matches!(arg.get_id().as_str(), "help" | "version"))
}

/// Returns the arguments that need a description, omitting self-explanatory ones such as `SITE`.
fn described_arguments(command: &Command) -> impl Iterator<Item = &Arg> {
    own_arguments(command).filter(|arg| {
        let obvious = format!("The {}.", value(arg).to_lowercase());
        !arg.is_positional() || format_description(arg) != obvious
    })
}

/// Returns the paths of all leaf commands, in help order.
fn leaf_command_paths(command: &Command, path: &[String]) -> Vec<Vec<String>> {
    let below =
        command.get_subcommands().filter(|sub| sub.get_name() != "help" && !sub.is_hide_set());
    let below: Vec<_> = below
        .flat_map(|sub| leaf_command_paths(sub, &[path, &[sub.get_name().to_owned()]].concat()))
        .collect();
    if below.is_empty() { vec![path.to_vec()] } else { below }
}

fn section(path: &[String], command: &Command, shared: &BTreeMap<String, usize>) -> String {
    let positional = own_arguments(command).filter(|arg| arg.is_positional());
    let title: String = positional
        .map(|arg| match arg.is_required_set() {
            true => format!(" {}", value(arg)),
            false => format!(" [{}]", value(arg)),
        })
        .collect();
    let about =
        command.get_long_about().or(command.get_about()).expect("every command has help text");
    let about = about.to_string().replace("\n\n", " ");
    let mut section =
        format!("\n## `quorumcall {}{title}`\n\n{}", path.join(" "), with_full_stop(&about));
    for alias in command.get_visible_aliases() {
        section += &format!(" Alias: `{alias}`.");
    }
    let (common, own): (Vec<_>, Vec<_>) =
        described_arguments(command).partition(|arg| shared.contains_key(&row(arg)));
    let options = common.into_iter().filter(|arg| !arg.is_positional()).map(format_usage);
    let options = options.collect::<Vec<_>>().join(", ");
    if !options.is_empty() {
        section += &format!(" Options: {options}.");
    }
    section += "\n";
    if !own.is_empty() {
        let items = own
            .into_iter()
            .map(|arg| format!("- {}: {}\n", format_usage(arg), format_description(arg)));
        section += &format!("\n{}", items.collect::<String>());
    }
    section + "\n" + GENERATED_END
}

fn table(rows: impl Iterator<Item = String>) -> String {
    format!("| option | meaning |\n|---|---|\n{}", rows.collect::<String>())
}

fn row(arg: &Arg) -> String {
    let escaped = |cell: String| cell.replace('|', "\\|");
    format!("| {} | {} |\n", escaped(format_usage(arg)), escaped(format_description(arg)))
}

/// Formats an argument as the user would type it, such as `` `-f`, `--file` FILE ``.
fn format_usage(arg: &Arg) -> String {
    if arg.is_positional() {
        return format!("`{}`", value(arg));
    }
    let short = arg.get_short().map(|short| format!("`-{short}`"));
    let aliases = arg.get_visible_aliases().unwrap_or_default();
    let long = arg.get_long().into_iter().chain(aliases).map(|long| format!("`--{long}`"));
    let names = short.into_iter().chain(long).collect::<Vec<_>>().join(", ");
    let names = match arg.get_action().takes_values() {
        true => format!("{names} {}", value(arg)),
        false => names,
    };
    if arg.is_required_set() { names + " (required)" } else { names }
}

fn value(arg: &Arg) -> String {
    let names = arg.get_value_names().unwrap_or_default();
    let names = names.iter().map(|name| name.as_str()).collect::<Vec<_>>().join(" ");
    let is_list = arg.is_positional() && matches!(arg.get_action(), ArgAction::Append);
    if is_list { names + "…" } else { names }
}

/// Formats an argument's help, possible values and default.
fn format_description(arg: &Arg) -> String {
    let help = arg.get_long_help().or(arg.get_help()).map(ToString::to_string).unwrap_or_default();
    let mut meaning = with_full_stop(&help.replace('\n', " "));
    if arg.get_action().takes_values() {
        let values: Vec<_> = arg
            .get_possible_values()
            .iter()
            .filter(|value| !value.is_hide_set())
            .map(|value| match value.get_help() {
                Some(help) => format!("`{}` ({})", value.get_name(), lower(&help.to_string())),
                None => format!("`{}`", value.get_name()),
            })
            .collect();
        if !values.is_empty() {
            meaning += &format!(" Values: {}.", values.join(", "));
        }
        if let Some(variable) = arg.get_env() {
            meaning += &format!(" Variable: `{}`.", variable.display());
        }
        if let [default] = arg.get_default_values()
            && !default.is_empty()
            && !arg.is_hide_default_value_set()
        {
            meaning += &format!(" Default: `{}`.", default.display());
        }
    }
    meaning
}

/// Appends a full stop to `text` unless it has one. CLI help texts omit it.
fn with_full_stop(text: &str) -> String {
    let text = text.trim();
    if text.ends_with('.') { text.to_owned() } else { format!("{text}.") }
}

fn lower(text: &str) -> String {
    let mut letters = text.chars();
    letters.next().map(|first| first.to_lowercase().chain(letters).collect()).unwrap_or_default()
}

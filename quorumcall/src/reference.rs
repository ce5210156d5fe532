//! Pages in `docs/` that are generated from the code. The tests check them, or rewrite them if
//! `UPDATE_DOCS` is set.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::{env, fs};

use clap::{Arg, ArgAction, Command};

use crate::command::whole;
use crate::errors;

/// The command that regenerates the pages.
const UPDATE: &str = "UPDATE_DOCS=1 cargo test -p quorumcall --bin quorumcall reference";

fn docs_dir() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs")
}

/// Asserts that a page matches the generated text, rewriting it first if `UPDATE_DOCS` is set.
fn assert_page_current(name: &str, page: &str) {
    let path = docs_dir().join(name);
    let page = format!(
        "<!-- Made by `{UPDATE}` from the code and docs/{}/. -->\n\n{page}",
        name.trim_end_matches(".md")
    );
    if env::var_os("UPDATE_DOCS").is_some() {
        fs::write(&path, &page).expect("the page can be written");
    }
    assert!(
        fs::read_to_string(&path).is_ok_and(|there| there == page),
        "docs/{name} is out of date: run `{UPDATE}`"
    );
}

#[test]
fn error_reference_is_up_to_date() {
    assert_page_current("errors.md", &errors::page());
}

#[test]
fn cli_reference_is_up_to_date() {
    assert_page_current("cli.md", &cli_reference());
}

/// An option shared by at least this many commands is described once for all of them.
const SHARED_MIN: usize = 3;

/// Generates the CLI reference: the introduction, then a section per command.
///
/// Each section has the parser's help and options, followed by any additions from
/// `docs/cli/NOUN-VERB.md`, such as an example and the JSON fields.
fn cli_reference() -> String {
    let folder = docs_dir().join("cli");
    let mut program = whole();
    program.build();
    let paths = commands(&program, &[]);
    let mut rows: BTreeMap<String, usize> = BTreeMap::new();
    for arg in paths.iter().flat_map(|path| described_arguments(find(&program, path))) {
        *rows.entry(row(arg)).or_default() += 1;
    }
    rows.retain(|_, commands| *commands >= SHARED_MIN);
    let common = program.get_arguments().filter(|arg| arg.is_global_set()).map(row);
    let introduction =
        fs::read_to_string(folder.join("introduction.md")).expect("the introduction");
    let mut page = introduction
        .replace("{options}\n", &table(common))
        .replace("{shared}\n", &table(rows.keys().cloned()));
    let mut used = BTreeSet::from(["introduction.md".to_owned()]);
    for path in &paths {
        let name = path.join("-") + ".md";
        let more = fs::read_to_string(folder.join(&name)).unwrap_or_default();
        page += &section(path, find(&program, path), &rows, &more);
        used.insert(name);
    }
    for file in fs::read_dir(folder).expect("a folder") {
        let name = file.expect("a file").file_name().into_string().expect("UTF-8");
        assert!(used.contains(&name), "docs/cli/{name} is of no command");
    }
    page
}

fn find<'a>(program: &'a Command, path: &[String]) -> &'a Command {
    path.iter().fold(program, |command, name| {
        command.find_subcommand(name).expect("the path leads to a command")
    })
}

/// Returns the arguments specific to this command.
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
        !arg.is_positional() || meaning(arg) != obvious
    })
}

/// Returns the paths of all leaf commands, in help order.
fn commands(command: &Command, path: &[String]) -> Vec<Vec<String>> {
    let below =
        command.get_subcommands().filter(|sub| sub.get_name() != "help" && !sub.is_hide_set());
    let below: Vec<_> = below
        .flat_map(|sub| commands(sub, &[path, &[sub.get_name().to_owned()]].concat()))
        .collect();
    if below.is_empty() { vec![path.to_vec()] } else { below }
}

fn section(
    path: &[String],
    command: &Command,
    shared: &BTreeMap<String, usize>,
    more: &str,
) -> String {
    let positional = own_arguments(command).filter(|arg| arg.is_positional());
    let title: String = positional
        .map(|arg| match arg.is_required_set() {
            true => format!(" {}", value(arg)),
            false => format!(" [{}]", value(arg)),
        })
        .collect();
    let about = command.get_long_about().or(command.get_about()).expect("each command has a help");
    let about = about.to_string().replace("\n\n", " ");
    let mut section =
        format!("\n## `quorumcall {}{title}`\n\n{}", path.join(" "), sentence(&about));
    for alias in command.get_visible_aliases() {
        section += &format!(" Alias: `{alias}`.");
    }
    let (common, own): (Vec<_>, Vec<_>) =
        described_arguments(command).partition(|arg| shared.contains_key(&row(arg)));
    let options = common.into_iter().filter(|arg| !arg.is_positional()).map(name);
    let options = options.collect::<Vec<_>>().join(", ");
    if !options.is_empty() {
        section += &format!(" Options: {options}.");
    }
    section += "\n";
    // Prose that directly follows the help continues its paragraph.
    let is_prose = !["```", "|", "#"].iter().any(|start| more.starts_with(start));
    if !own.is_empty() {
        let items = own.into_iter().map(|arg| format!("- {}: {}\n", name(arg), meaning(arg)));
        section += &format!("\n{}", items.collect::<String>());
        section += if more.is_empty() { "" } else { "\n" };
    } else if !is_prose {
        section += "\n";
    }
    section + more
}

fn table(rows: impl Iterator<Item = String>) -> String {
    format!("| option | meaning |\n|---|---|\n{}", rows.collect::<String>())
}

fn row(arg: &Arg) -> String {
    let escaped = |cell: String| cell.replace('|', "\\|");
    format!("| {} | {} |\n", escaped(name(arg)), escaped(meaning(arg)))
}

/// Formats an argument as typed: `` `-f`, `--file` FILE ``.
fn name(arg: &Arg) -> String {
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
fn meaning(arg: &Arg) -> String {
    let help = arg.get_long_help().or(arg.get_help()).map(ToString::to_string).unwrap_or_default();
    let mut meaning = sentence(&help.replace('\n', " "));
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

/// Appends the full stop that help texts omit.
fn sentence(text: &str) -> String {
    let text = text.trim();
    if text.ends_with('.') { text.to_owned() } else { format!("{text}.") }
}

fn lower(text: &str) -> String {
    let mut letters = text.chars();
    letters.next().map(|first| first.to_lowercase().chain(letters).collect()).unwrap_or_default()
}

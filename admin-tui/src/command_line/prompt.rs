//! The `:` prompt, which accepts view names, console commands and CLI commands.

use acd::text::Label;
use acd::time::Millis;
use clap::{CommandFactory, Parser, ValueEnum};
use cli::commands::{NodeVerb, SnapshotVerb};
use cli::runner::usage;
use cli::{Cli, Command, Options};
use i18n::{format_rejection, tr};

use super::explanation::EXPLAIN;
use super::partial_command::{LOCAL_COMMANDS, THEME, strip_binary_name, supports_dry_run};
use crate::components::theme::Theme;
use crate::data::views::View;

/// A parsed prompt line.
#[derive(Debug)]
pub(crate) enum PromptLine {
    Go(View),
    Quit,
    /// Changes the session's theme.
    Theme(Theme),
    /// Requests temporary write access.
    Elevate(Millis, Label),
    /// Drops write access.
    DropElevation,
    Change(Vec<String>),
    /// A command that does not modify the cluster, and is run once rather than refreshed.
    Once(Vec<String>),
    Read(Vec<String>),
    /// A search command, whose result is a list.
    Find(Vec<String>),
}

/// The sorted names of the commands that run only in a shell and are defined in crates that depend
/// on this one. A test in `quorumcall` checks the list against its CLI. The console handles
/// `explain` itself.
pub const SHELL_COMMANDS: [&str; 21] = [
    "bench",
    "completions",
    "console",
    "demo",
    "explain",
    "gateway",
    "import",
    "man",
    "node bootstrap",
    "node check",
    "node init",
    "node issue",
    "node join",
    "node recover",
    "node restore",
    "node run",
    "node start",
    "replay",
    "serve",
    "snapshot restore",
    "ssh",
];

/// Drops a pre-filled option that the operator replaced, as in `--until --for 2h`, and joins
/// `tomorrow 8:00` so that it needs no quotes.
fn normalise_words(words: Vec<String>) -> Vec<String> {
    let mut tidy: Vec<String> = Vec::with_capacity(words.len());
    for word in words {
        let last = tidy.last().map_or("", String::as_str);
        let (is_replaced, continues) = (
            ["--for", "--until"].contains(&last) && word.starts_with("--"),
            last.ends_with("tomorrow") && word.contains(':'),
        );
        if is_replaced {
            tidy.pop();
        }
        match tidy.last_mut().filter(|_| continues) {
            Some(last) => *last = format!("{last} {word}"),
            None => tidy.push(word),
        }
    }
    tidy
}

/// Parses a typed line.
///
/// # Errors
///
/// Returns a message that describes the mistake and how to correct it.
pub(crate) fn parse(text: &str) -> Result<PromptLine, String> {
    let text = strip_binary_name(text);
    // A reason is plain text and may contain apostrophes.
    if let Some(rest) = text.trim().strip_prefix("elevate")
        && !rest.starts_with(char::is_alphanumeric)
    {
        return parse_elevate(rest);
    }
    let words = split_note(text).or_else(|| shlex::split(text)).or_else(|| {
        // A name in a search may contain apostrophes too.
        let is_name = text.trim_start().starts_with("find ");
        is_name.then(|| text.split_whitespace().map(str::to_owned).collect())
    });
    let words = normalise_words(words.ok_or_else(|| tr!("console-unclosed-quote"))?);
    let Some(first) = words.first() else {
        return Err(tr!("console-prompt-empty").into());
    };
    if let (Some(view), 1) = (view(first), words.len()) {
        return Ok(PromptLine::Go(view));
    }
    match first.as_str() {
        "q" | "quit" | "exit" => return Ok(PromptLine::Quit),
        "step-down" => return Ok(PromptLine::DropElevation),
        EXPLAIN => {
            return match words.len() {
                2 => Ok(PromptLine::Read(words)),
                _ => Err(tr!("console-explain-usage").into()),
            };
        }
        THEME => {
            let theme = words.get(1).and_then(|name| Theme::from_str(name, true).ok());
            let how = tr!("console-theme-usage");
            return theme.map(PromptLine::Theme).ok_or_else(|| how.into());
        }
        _ => {}
    }
    let line = || std::iter::once("quorumcall").chain(words.iter().map(String::as_str));
    if let Some(other) = elsewhere(line()) {
        return Err(tr!("console-shell-only-command", command = other));
    }
    let cli = Cli::try_parse_from(line()).map_err(|error| condense_error(&error))?;
    let Options { identity, context, endpoints, watch, .. } = &cli.options;
    if identity.is_some() || context.is_some() || !endpoints.is_empty() {
        return Err(tr!("console-single-cluster").into());
    }
    if words.iter().take_while(|word| *word != "--").any(|word| word == "--yes") {
        return Err(tr!("console-yes-not-allowed").into());
    }
    if watch.is_some() {
        return Err(tr!("console-watch-not-allowed").into());
    }
    match &cli.command {
        // Run these only once; `node wait`, for example, blocks and reports its progress.
        Command::Snapshot(SnapshotVerb::Inspect(_))
        | Command::Diff(_)
        | Command::Node(NodeVerb::Wait(_)) => Ok(PromptLine::Once(words)),
        command if command.is_mutating() => Ok(PromptLine::Change(words)),
        // Pages are refreshed periodically, which would rewrite the file each time.
        command if command.touches_files() && !supports_dry_run(&words) => {
            Ok(PromptLine::Once(words))
        }
        _ if cli.is_search() => Ok(PromptLine::Find(words)),
        _ => Ok(PromptLine::Read(words)),
    }
}

/// Splits `incident note ID TEXT`, whose text needs no quotes. Returns `None` for any other line, and
/// if the text is quoted.
fn split_note(line: &str) -> Option<Vec<String>> {
    let (id, text) = line.trim().strip_prefix("incident note ")?.trim_start().split_once(' ')?;
    let text = text.trim_start();
    let is_plain = !id.starts_with('-') && !text.starts_with(['"', '\'', '-']);
    is_plain.then(|| ["incident", "note", id, text].map(str::to_owned).to_vec())
}

/// Returns the command in `line` if it is shell-only. Leading options and parse errors are ignored.
fn elsewhere<'a>(line: impl Iterator<Item = &'a str>) -> Option<&'static str> {
    let all = SHELL_COMMANDS.into_iter().fold(Cli::command(), |all, program| {
        match program.split_once(' ') {
            Some((noun, verb)) => {
                all.mut_subcommand(noun, |noun| noun.subcommand(clap::Command::new(verb)))
            }
            None => all.subcommand(clap::Command::new(program)),
        }
    });
    let matches = all.ignore_errors(true).try_get_matches_from(line).ok()?;
    let (noun, rest) = matches.subcommand()?;
    let verb = rest.subcommand_name().map(|verb| format!("{noun} {verb}"));
    LOCAL_COMMANDS
        .into_iter()
        .chain(SHELL_COMMANDS)
        .find(|other| *other == noun || Some(*other) == verb.as_deref())
}

fn view(name: &str) -> Option<View> {
    // Released names of views.
    let name = match name {
        "cities" => "sites",
        "wallboard" => "overview",
        name => name,
    };
    let mut views = View::MAIN.into_iter().chain([View::WallDisplay, View::Timeline, View::Help]);
    views.find(|view| view.name() == name)
}

fn parse_elevate(text: &str) -> Result<PromptLine, String> {
    let how = tr!("console-elevate-usage");
    let (duration, reason) = text.trim().split_once(' ').ok_or(how)?;
    let duration: centre_file::Duration = duration.parse().map_err(|_| how)?;
    let reason = Label::new(reason.trim())
        .map_err(|why| tr!("console-reason-too-long", why = format_rejection(&why)))?;
    Ok(PromptLine::Elevate(duration.0, reason))
}

/// Condenses a parser error into a single line.
fn condense_error(error: &clap::Error) -> String {
    let text = usage::localised_error(error).unwrap_or_else(|| error.to_string());
    let lines = text.lines().map(str::trim).take_while(|line| !line.starts_with("Usage"));
    let message_lines: Vec<_> = lines.filter(|line| !line.is_empty()).collect();
    message_lines.join(" ").trim_start_matches("error: ").to_owned()
}

#[cfg(test)]
mod tests {
    use cli::commands::AgentVerb;

    use super::*;

    #[test]
    fn line_parses_as_view_or_command() {
        assert!(matches!(parse("queues"), Ok(PromptLine::Go(View::Queues))));
        assert!(matches!(parse("queue list"), Ok(PromptLine::Read(_))));
        assert!(matches!(parse("site drain lviv"), Ok(PromptLine::Change(_))));
        assert!(matches!(parse("site drain lviv --dry-run"), Ok(PromptLine::Read(_))));
        assert!(matches!(parse("q"), Ok(PromptLine::Quit)));
        assert!(matches!(parse("quorumcall explain E-DISK"), Ok(PromptLine::Read(_))));
        for once in ["node wait 2", "report queues --from 30d --file month.xlsx", "diff -f a.toml"]
        {
            assert!(matches!(parse(once), Ok(PromptLine::Once(_))), "{once}");
        }
        // A dry run writes no file.
        assert!(matches!(parse("apply -f a.toml --dry-run"), Ok(PromptLine::Read(_))));
    }

    #[test]
    fn pasted_shell_line_is_accepted() {
        for line in [
            "quorumcall site show lviv",
            " quorumcall  site show lviv ",
            "$ quorumcall site show lviv",
        ] {
            let Ok(PromptLine::Read(words)) = parse(line) else { panic!("{line}") };
            assert_eq!(words, ["site", "show", "lviv"], "{line}");
        }
        assert!(matches!(parse("quorumcall site drain lviv"), Ok(PromptLine::Change(_))));
        assert!(matches!(parse("quorumcall elevate 15m works"), Ok(PromptLine::Elevate(..))));
        let Ok(PromptLine::Find(words)) = parse("find Мар'яна") else { panic!() };
        assert_eq!(words, ["find", "Мар'яна"]);
        assert!(parse("quorumcall").is_err_and(|error| error.contains("enter a command")));
        assert!(parse("quorumcall-node check").is_err());
    }

    #[test]
    fn invalid_lines_report_their_error() {
        for (line, expected) in [
            ("", "enter a command"),
            ("site drain 'lviv", "unclosed quote"),
            ("site drian lviv", "drain"),
            ("site drain", "SITE"),
            ("demo", "only in a shell"),
            ("--timeout 5s bench", "only in a shell"),
            ("-o json context use staging", "only in a shell"),
            ("snapshot restore", "only in a shell"),
            ("import asterisk queues.conf", "only in a shell"),
            ("gateway run", "only in a shell"),
            ("node run --data here", "only in a shell"),
            ("site drain lviv --context staging", "one cluster"),
            ("site drain lviv --yes --reason works", "omit --yes"),
            ("cluster status --watch", "refreshes automatically"),
            ("explain", "explain CODE"),
            ("theme", "theme light"),
            ("theme pink", "theme light"),
            ("queue close billing --until soon", "tomorrow 8:00"),
            ("elevate", "elevate 15m REASON"),
            ("elevate 15m", "elevate 15m REASON"),
            ("elevate soon because", "elevate 15m REASON"),
        ] {
            let error = parse(line).expect_err(line);
            assert!(error.contains(expected) && !error.contains('\n'), "{line}: {error}");
        }
    }

    #[test]
    fn last_for_or_until_option_wins() {
        for (line, end) in [
            ("--until 18:00", "18:00"),
            ("--until tomorrow 8:00", "tomorrow 8:00"),
            ("--until --for 2h", "2h"),
            ("--for --until 18:00", "18:00"),
            ("--for 1h --until 18:00", "18:00"),
            ("--until 18:00 --for 1h", "1h"),
        ] {
            let parsed = |line: &str| {
                let line = parse(&format!("agent move anna --to support {line}"));
                let Ok(PromptLine::Change(words)) = line else { panic!("{line:?}") };
                let words = std::iter::once("quorumcall".to_owned()).chain(words);
                let cli = Cli::try_parse_from(words).expect("proper");
                let Command::Agent(AgentVerb::Move(args)) = cli.command else { panic!() };
                args.length
            };
            assert_eq!(parsed(line), parsed(&format!("--for '{end}'")), "{line}");
            assert!(parsed(line).is_some(), "{line}");
        }
    }

    #[test]
    fn elevation_has_duration_and_reason() {
        let Ok(PromptLine::Elevate(duration, reason)) = parse("elevate 15m  зв'язок зник ")
        else {
            panic!()
        };
        assert_eq!((duration, reason.as_str()), (Millis::minutes(15), "зв'язок зник"));
    }
}

//! Tests of the argument parser and its coverage in the reference.

use std::path::PathBuf;
use std::time::Duration;

use clap::{CommandFactory, Parser};

use super::REFERENCE;
use crate::commands::Cli;
use crate::output::format::Output;

fn parse(args: &[&str]) -> Result<Cli, String> {
    let all = ["quorumcall"].iter().chain(args);
    Cli::try_parse_from(all).map_err(|error| error.to_string())
}

#[test]
fn the_command_line_is_consistent() {
    Cli::command().debug_assert();
}

#[test]
fn global_options_are_accepted_in_any_position() {
    let options = ["--identity", "me", "--endpoint", "a:1", "--endpoint", "[::1]:2"];
    let more = ["--timeout", "250ms", "-o", "json"];
    let verb = ["cluster", "status"];
    for args in [
        [&options[..], &more, &verb].concat(),
        [&verb[..], &options, &more].concat(),
        [&options[..], &verb, &more].concat(),
    ] {
        let cli = parse(&args).expect("proper");
        assert_eq!(cli.options.identity, Some(PathBuf::from("me")));
        assert_eq!(cli.options.endpoints, ["a:1", "[::1]:2"]);
        assert_eq!(cli.options.timeout, Duration::from_millis(250));
        assert_eq!(cli.options.output, Output::Json);
    }
}

#[test]
fn invalid_arguments_are_usage_errors() {
    for (args, part) in [
        (&["cluster", "status", "--endpoint", "kyiv"][..], "HOST:PORT"),
        (&["cluster", "status", "--endpoint", "https://kyiv:1"], "HOST:PORT"),
        (&["cluster", "status", "--endpoint", "kyiv:0"], "HOST:PORT"),
        (&["cluster", "status", "--timeout", "10"], "invalid duration"),
        (&["cluster", "status", "--timeout", "2h"], "between 100ms and 1h"),
        (&["queue", "show", "Київ"], "not a valid queue id"),
        (&["contact", "explain", "a b"], "not a valid contact id"),
        (&["agent", "list", "--presence", "asleep"], "not-ready"),
        (&["agent", "list", "--limit", "0"], "1..=1000"),
        (&["contact", "list", "--limit", "1001"], "1..=1000"),
        (&["node", "show", "kyiv"], "invalid"),
        (&["site", "drain"], "SITE"),
        (&["site", "drain", "lviv", "--deadline", "0s"], "between 1s and 400d"),
        (&["site", "drain", "lviv", "--yes", "--dry-run"], "cannot be used with"),
        (&["site", "failover", "lviv", "--unplanned", "--wait"], "cannot be used with"),
        (&["site", "failover", "lviv", "--callback"], "--unplanned"),
        (&["site", "return", "lviv", "--reason", ""], "1 to 200 bytes"),
        (&["drill", "run", "site-loss"], "--site"),
        (&["drill", "run", "site-loss", "--site", "lviv", "--duration", "9s"], "10s to 1h"),
        (
            &["drill", "run", "site-loss", "--site", "lviv", "--abort-if", "wait=3"],
            "longest-wait=60s",
        ),
        (
            &["drill", "run", "site-loss", "--site", "lviv", "--abort-if", "service-level=0%"],
            "service-level=80%",
        ),
        (&["drill", "abort", "0"], "1.."),
        (&["agent", "move", "anna"], "--to"),
        (&["agent", "move", "--to", "billing"], "--queue"),
        (&["agent", "move", "anna", "--queue", "sales", "--to", "billing"], "cannot be used with"),
        (&["agent", "move", "anna", "--to-site", "lviv", "--grade", "1"], "--to <QUEUE>"),
        (&["agent", "move", "anna", "--to", "billing", "--grade", "11"], "1..=10"),
        (&["agent", "move", "anna", "--serve", "billing=11"], "QUEUE=N"),
        (&["agent", "move", "anna", "--serve", "billing", "--to", "sales"], "cannot be used with"),
        (&["agent", "ready"], "--queue"),
        (&["queue", "close", "billing"], "--for"),
        (&["queue", "close", "billing", "--for", "1h", "--until", "x"], "tomorrow 8:00"),
        (&["contact", "move", "c-1"], "--to"),
        (&["context", "use", "a b"], "a-z"),
        (&["apply"], "--file"),
        (&["apply", "-f", "x", "--reason", ""], "1 to 200 bytes"),
        (&["cluster"], "status"),
    ] {
        let error = parse(args).expect_err("refused");
        assert!(error.contains(part), "{args:?}: {error}");
    }
}

#[test]
fn reference_documents_every_command_and_option() {
    fn visit(command: &clap::Command, path: &str) {
        let path = format!("{path} {}", command.get_name());
        let path = path.trim();
        if command.get_subcommands().next().is_none() {
            assert!(REFERENCE.contains(&format!("\n## `{path}")), "no section for `{path}`");
        }
        // An option is documented in its command's section or in the common part.
        let section = REFERENCE.split(&format!("\n## `{path}")).nth(1).unwrap_or_default();
        let section = section.split("\n## ").next().unwrap_or_default();
        let common =
            REFERENCE.split("\n## ").find(|it| it.starts_with("Options")).unwrap_or_default();
        for arg in command.get_arguments().filter(|arg| !arg.is_hide_set()) {
            let Some(long) = arg.get_long().filter(|long| !matches!(*long, "help" | "version"))
            else {
                continue;
            };
            let name = format!("`--{long}`");
            let is_documented = section.contains(&name) || common.contains(&name);
            assert!(is_documented, "{name} of `{path}`");
        }
        for command in command.get_subcommands().filter(|command| command.get_name() != "help") {
            visit(command, path);
        }
    }
    visit(&Cli::command(), "");
}

use centre_file::CentreFile;
use clap::Parser;

use super::*;
use crate::commands::{Cli, Command};
use crate::output::Printable;

const MANUAL: &str = include_str!("../../../../../docs/connect/ivr.md");

/// Returns the first block of the manual that is fenced as `language`.
fn example(language: &str) -> &'static str {
    let (_, rest) = MANUAL.split_once(&format!("```{language}\n")).unwrap();
    rest.split_once("```").unwrap().0
}

/// Runs a command line against the manual's flow.
fn run(line: &str) -> Transcript {
    let cli = Cli::try_parse_from(shlex::split(line).unwrap()).unwrap();
    let Command::Ivr(IvrVerb::Test(args)) = cli.command else { panic!("{line}") };
    let objects = CentreFile::parse(example("toml")).unwrap().to_objects(LogTime(0)).unwrap();
    let is_open = args.hours.as_deref() != Some("closed");
    walk(find_flow(&objects, &args.flow).unwrap(), &args, &|_| is_open, None)
}

fn json(arguments: &str) -> serde_json::Value {
    serde_json::to_value(run(&format!("quorumcall ivr test main {arguments}"))).unwrap()
}

#[test]
fn manual_shows_the_real_transcript() {
    let (line, output) = example("console").split_once('\n').unwrap();
    assert_eq!(run(&line[2..]).table(), output);
}

#[test]
fn silent_caller_reaches_an_exit() {
    let transcript = json("");
    assert_eq!(transcript["outcome"], "queued");
    assert_eq!(transcript["attributes"]["ivr"], "hours=open; menu=timeout");
}

#[test]
fn options_select_the_simulated_conditions() {
    for (arguments, outcome) in [
        ("--hours closed --keys 1", "callback"),
        ("--hours closed --keys 1 --no-callback", "disconnected"),
        ("--keys '2 12 h'", "abandoned"),
        ("--keys 2123456 --lookup error", "queued"),
        ("--keys 0", "transferred"),
    ] {
        assert_eq!(json(arguments)["outcome"], outcome, "{arguments}");
    }
}

#[test]
fn unknown_flow_and_invalid_keys_are_explained() {
    let objects = CentreFile::parse(example("toml")).unwrap().to_objects(LogTime(0)).unwrap();
    let failure = find_flow(&objects, &FlowId::new("mian").unwrap()).unwrap_err();
    assert_eq!(failure.why, "the flows are: main");
    assert!(parse_keys("1x").unwrap_err().contains("0 to 9"));
}

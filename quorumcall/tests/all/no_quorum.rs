//! Every command that only reads, on the last running node of three.

use std::process::ExitCode;
use std::{fs, io, thread};

use acd::features::prompts::wav;
use clap::{CommandFactory, Parser};
use cli::Cli;
use test_support::ClusterPermit;

use self::Expected::{Advice, Failure, Success};
use crate::site_removal::enqueue_mail;
use crate::world::{World, text, wait_until};

const CENTRE: &str = r#"
site = [{ id = "kyiv", name = "Kyiv" }]
queue = [{ id = "support", name = "Support", channels = ["voice", "email"] }]
agent = [{ id = "anna", name = "Anna", home_site = "kyiv", queues = { support = 1 } }]
flow = [{ id = "main", name = "Main", step = [{ id = "agent", queue = "support" }] }]
principal = [
    { id = "operator", roles = ["viewer", "supervisor", "operator", "admin", "listener"] },
    { id = "crm", roles = ["ingress"], site = "kyiv" },
]
[settings]
time_zone = "Europe/Kyiv"
"#;

/// A command's result without a quorum.
#[derive(Clone, Copy, Debug)]
enum Expected {
    Success,
    /// The node's own replica has answered, and the answer is a failure with this text.
    Failure(&'static str),
    /// The command needs a quorum, and explains how to restore it.
    Advice,
}

/// The reads that need arguments or do not succeed. Every other read must succeed as it is.
const READS: &[(&str, Expected)] = &[
    ("cluster status", Failure("quorum")),
    ("alarm list", Failure("quorum")),
    ("site show lviv", Success),
    ("node show 2", Success),
    ("node wait --timeout 1s", Failure("E-PRECONDITION")),
    ("queue show support", Success),
    ("agent show anna", Success),
    ("agent history anna", Success),
    ("contact show mail-1", Success),
    ("contact explain mail-1", Success),
    ("message list mail-1", Success),
    ("message search refund", Success),
    ("customer show +380441234567", Success),
    ("customer export +380441234567", Failure("E-EXPORT-INCOMPLETE")),
    ("customer export +380441234567 --allow-incomplete", Success),
    ("customer erased", Success),
    ("find anna", Success),
    ("campaign show spring", Success),
    ("ivr test main --keys 1", Success),
    ("prompt download welcome DIR/copy.wav", Success),
    ("recording list mail-1", Success),
    ("recording search refund", Success),
    ("recording download mail-1 DIR/call.wav", Failure("E-NOT-FOUND")),
    ("recording transcript mail-1", Success),
    ("review show 7", Failure("E-NOT-FOUND")),
    ("drill show", Failure("E-NOT-FOUND")),
    ("incident show 99", Failure("E-NOT-FOUND")),
    ("incident report 99", Failure("E-NOT-FOUND")),
    ("audit export DIR/audit.log", Advice),
    ("campaign check DIR/list.csv", Advice),
    ("campaign export spring DIR/results.csv", Advice),
    ("dnc check +380441234567", Advice),
    ("diff -f DIR/centre.toml", Advice),
    ("report export DIR/partitions", Advice),
    ("webhook lookup-secret", Advice),
    ("queue list", Success),
    ("queue list --linearizable", Advice),
    ("node remove 2 --dry-run", Advice),
    ("site drain lviv --dry-run", Advice),
];

/// The commands without `--dry-run` that need arguments, and change a cluster or use none.
const OTHERS: &[&str] = &[
    "agent listen",
    "alarm acknowledge",
    "alarm shelve",
    "alarm unshelve",
    "audit verify",
    "context add",
    "context remove",
    "context use",
    "erlang",
    "recording play",
    "report mail",
    "snapshot check",
    "snapshot inspect",
    "snapshot list",
    "snapshot restore",
    "snapshot save",
    "webhook test",
];

/// Adds the reads below `command` that [`READS`] omits.
fn add_unlisted_reads(command: &clap::Command, path: &str, reads: &mut Vec<(String, Expected)>) {
    for verb in command.get_subcommands() {
        add_unlisted_reads(verb, format!("{path} {}", verb.get_name()).trim(), reads);
    }
    let is_listed =
        READS.iter().any(|(line, _)| format!("{line} ").starts_with(&format!("{path} ")));
    if is_listed || OTHERS.contains(&path) {
        return;
    }
    match Cli::try_parse_from(format!("quorumcall {path}").split_whitespace()) {
        Ok(cli) => reads.extend(cli.command.is_query().then(|| (path.to_owned(), Success))),
        Err(_) => {
            let is_change = command.get_arguments().any(|arg| arg.get_long() == Some("dry-run"));
            assert!(is_change || command.has_subcommands(), "add `{path}` to READS or OTHERS");
        }
    }
}

/// Runs a command in this process, and returns whether it succeeded, with its error output.
fn run(world: &World, line: &str, timeout: &str) -> (bool, String) {
    let dir = world.data_path("").display().to_string();
    let timeout =
        if line.contains("--timeout") { String::new() } else { format!("--timeout {timeout}") };
    let line = format!("quorumcall --identity DIR/kyiv/operator.identity {line} {timeout}");
    let words = line.split_whitespace().map(|word| word.replace("DIR/", &dir));
    let cli = Cli::try_parse_from(words).unwrap_or_else(|error| panic!("{line}: {error}"));
    let mut errors = Vec::new();
    let code = cli::run(cli, &mut io::sink(), &mut errors);
    (code == ExitCode::SUCCESS, text(&errors).to_owned())
}

/// Describes how the result of `line` differs from the `expected` one.
fn mismatch(world: &World, line: &str, expected: Expected) -> Option<String> {
    // A command that needs a quorum retries until its timeout.
    let (is_ok, errors) = run(world, line, if matches!(expected, Advice) { "5s" } else { "1m" });
    let has_advice = errors.contains("this request needs a quorum");
    let is_expected = match expected {
        Success => is_ok,
        Failure(part) => errors.contains(part) && !has_advice,
        Advice => has_advice && errors.contains("quorumcall cluster status"),
    };
    (!is_expected).then(|| format!("`{line}`: expected {expected:?}, got: {errors}\n"))
}

#[test]
fn every_read_answers_locally_or_explains_how_to_restore_the_quorum() {
    let mut reads: Vec<_> = READS.iter().map(|(line, it)| ((*line).to_owned(), *it)).collect();
    add_unlisted_reads(&Cli::command(), "", &mut reads);
    assert!(reads.iter().any(|(line, _)| line == "config export"), "{reads:?}");

    let _turn = ClusterPermit::acquire_idle();
    let mut world = World::bootstrap_single("no-quorum");
    fs::write(world.data_path("centre.toml"), CENTRE).expect("writable");
    fs::write(world.data_path("list.csv"), "Phone\n+380671234567\n").expect("writable");
    let tone: Vec<i16> = (0..8_000).map(|sample| sample % 20 * 500 - 5_000).collect();
    fs::write(world.data_path("welcome.wav"), wav::encode(&tone)).expect("writable");
    for line in [
        "apply -f DIR/centre.toml",
        "prompt upload welcome DIR/welcome.wav",
        "campaign create spring --list DIR/list.csv --queue support --caller-id +380441234567",
    ] {
        assert_eq!(mismatch(&world, &format!("{line} --yes --reason test"), Success), None);
    }
    enqueue_mail(&world);
    let backup = world.data_path("all.qc").display().to_string();
    world.must_run(&["snapshot", "save", &backup, "--without-authority", "--clear-text"]);
    world.grow_to_three();
    world.kill("lviv");
    world.kill("dnipro");
    wait_until("the loss of the quorum", || mismatch(&world, "cluster status", Success).is_some());

    // Reads mostly wait for the stopped nodes, so several run concurrently.
    let mut mismatches = String::new();
    for batch in reads.chunks(12) {
        thread::scope(|scope| {
            let checks = batch.iter().map(|(line, it)| scope.spawn(|| mismatch(&world, line, *it)));
            let checks: Vec<_> = checks.collect();
            mismatches.extend(checks.into_iter().filter_map(|it| it.join().expect("no panic")));
        });
    }
    assert!(mismatches.is_empty(), "{mismatches}");
    let export = world.run_as_operator(&["--timeout", "1m", "config", "export"]);
    assert!(text(&export.stdout).contains("Support") && text(&export.stderr).contains("as of"));
    let check = world.run_as_operator(&["--timeout", "2s", "snapshot", "check", &backup]);
    let warnings = text(&check.stderr);
    assert!(check.status.success() && warnings.contains("may lack this check"), "{warnings}");
    let save = world.run_as_operator(&["--timeout", "2s", "snapshot", "save", &backup, "--force"]);
    let advice = text(&save.stderr);
    assert!(advice.contains("node recover") && !advice.contains("stale"), "{advice}");

    // Following the advice makes the remaining reads work.
    world.start(&["run"], "lviv");
    for (line, _) in READS.iter().filter(|(line, it)| matches!(it, Advice) && !line.contains("dry"))
    {
        wait_until(line, || mismatch(&world, line, Success).is_none());
    }
}

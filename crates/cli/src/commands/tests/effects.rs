//! Tests the effects of each command on the cluster and on the local machine.

use clap::{CommandFactory, Parser};

use crate::commands::Cli;
use crate::noun::Effect;

/// A command line for each command, with its effect.
const LINES: &[(&str, Effect)] = &[
    ("cluster status", Effect::Read),
    ("cluster join-token --site lviv", Effect::Change),
    ("cluster tokens", Effect::Read),
    ("cluster revoke-token 7", Effect::Change),
    ("cluster transfer-leader", Effect::Change),
    ("cluster finalize-upgrade", Effect::Change),
    ("config export", Effect::Read),
    ("config owner web --all", Effect::Change),
    ("site list", Effect::Read),
    ("site show lviv", Effect::Read),
    ("site drain lviv", Effect::Change),
    ("site cancel-drain lviv", Effect::Change),
    ("site failover lviv", Effect::Change),
    ("site return lviv", Effect::Change),
    ("site replace lviv", Effect::Change),
    ("site remove lviv", Effect::Change),
    ("node list", Effect::Read),
    ("node show 2", Effect::Read),
    ("node wait 2", Effect::Read),
    ("node promote 2", Effect::Change),
    ("node demote 2", Effect::Change),
    ("node witness 2", Effect::Change),
    ("node remove 2", Effect::Change),
    ("node keep 2", Effect::Change),
    ("node address 2 lviv-2.example:7400", Effect::Change),
    ("node island begin", Effect::Change),
    ("node island end", Effect::Change),
    ("node island forbid", Effect::Change),
    ("queue list", Effect::Read),
    ("queue show billing", Effect::Read),
    ("queue close billing --for 2h", Effect::Change),
    ("queue reopen billing", Effect::Change),
    ("agent list", Effect::Read),
    ("agent show anna", Effect::Read),
    ("agent history anna --from yesterday", Effect::Read),
    ("agent move anna --to billing", Effect::Change),
    ("agent end-move anna", Effect::Change),
    ("agent ready anna", Effect::Change),
    ("agent not-ready anna", Effect::Change),
    ("agent log-out anna", Effect::Change),
    ("agent set-pin anna", Effect::Change),
    ("agent clear-pin anna", Effect::Change),
    ("agent listen anna --phone 7001 --reason training", Effect::Change),
    ("contact list", Effect::Read),
    ("contact show c-1", Effect::Read),
    ("contact explain c-1", Effect::Read),
    ("contact move c-1 --to general", Effect::Change),
    ("contact remove c-1", Effect::Change),
    ("contact follow-up c-1", Effect::Change),
    ("contact dismiss c-1", Effect::Change),
    ("message list c-1", Effect::Read),
    ("message search refund", Effect::Read),
    ("message release support.c7", Effect::Change),
    ("customer unlink support.c7", Effect::Change),
    ("inbox list", Effect::Read),
    ("inbox import support", Effect::Change),
    ("inbox skip-import support", Effect::Change),
    ("inbox delete support", Effect::Change),
    ("identity key add crm --name import", Effect::Change),
    ("identity key list", Effect::Read),
    ("identity key revoke 5f2b01c47a9e", Effect::Change),
    ("identity ssh-key add vera --key 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAAXk='", Effect::Change),
    ("identity ssh-key list", Effect::Read),
    ("identity ssh-key revoke k", Effect::Change),
    ("customer erase +380441234567", Effect::Change),
    ("customer erased", Effect::Read),
    ("recording play c-1 --phone 7001 --reason complaint", Effect::Change),
    ("recording list c-1", Effect::Read),
    ("recording download c-1 a.wav", Effect::Read),
    ("recording transcript c-1", Effect::Read),
    ("recording check", Effect::Read),
    ("recording erase 1-0", Effect::Change),
    ("recording abandon 3", Effect::Change),
    ("recording search refund", Effect::Read),
    ("review list --status pending,disputed", Effect::Read),
    ("review show 7", Effect::Read),
    ("report quality --items", Effect::Read),
    ("audit list", Effect::Read),
    ("audit export trail.jsonl", Effect::Read),
    ("audit undo 5f2b01c47a9e", Effect::Change),
    ("audit verify audit.log", Effect::None),
    ("announcement post Hello --team night", Effect::Change),
    ("announcement list", Effect::Read),
    ("announcement withdraw outage", Effect::Change),
    ("service list", Effect::Read),
    ("service retire web-kyiv", Effect::Change),
    ("campaign check a.csv", Effect::Read),
    ("campaign create spring --list a.csv --queue sales --caller-id +380441234567", Effect::Change),
    ("campaign list", Effect::Read),
    ("campaign show spring", Effect::Read),
    ("campaign set spring --attempts 2", Effect::Change),
    ("campaign pause spring", Effect::Change),
    ("campaign resume spring", Effect::Change),
    ("campaign add spring --list -", Effect::Change),
    ("campaign reset spring --result busy", Effect::Change),
    ("campaign end spring", Effect::Change),
    ("campaign export spring a.csv", Effect::Read),
    ("campaign delete spring", Effect::Change),
    ("dnc add +380671234567", Effect::Change),
    ("dnc remove +380671234567", Effect::Change),
    ("dnc check +380671234567", Effect::Read),
    ("dnc import registry a.csv", Effect::Change),
    ("dnc list", Effect::Read),
    ("dnc delete registry", Effect::Change),
    ("ivr test main", Effect::Read),
    ("prompt upload welcome welcome.mp3", Effect::Change),
    ("prompt list", Effect::Read),
    ("prompt download welcome welcome.wav", Effect::Read),
    ("prompt record welcome --phone 202", Effect::Change),
    ("prompt play welcome --phone 202", Effect::Change),
    ("prompt delete welcome", Effect::Change),
    (
        "prompt restore welcome --audio uk:0707070707070707070707070707070707070707070707070707070707070707:16044",
        Effect::Change,
    ),
    ("prompt emergency storm", Effect::Change),
    ("erlang --contacts 100 --aht 3m", Effect::None),
    ("plan", Effect::Read),
    ("rebalance apply", Effect::Change),
    ("rebalance move sales anna", Effect::Change),
    ("rebalance return sales anna", Effect::Change),
    ("rebalance widen sales", Effect::Change),
    ("rebalance overflow sales billing", Effect::Change),
    ("rebalance restore sales", Effect::Change),
    ("rebalance history", Effect::Read),
    ("resilience", Effect::Read),
    ("schedule import week.csv", Effect::Change),
    ("schedule adherence", Effect::Read),
    ("schedule cost", Effect::Read),
    ("incident list", Effect::Read),
    ("incident show", Effect::Read),
    ("incident note 1 Hello", Effect::Change),
    ("incident report last", Effect::Read),
    ("alarm list", Effect::Read),
    ("alarm acknowledge site-lost:lviv", Effect::Change),
    ("alarm shelve site-lost:lviv --for 1h", Effect::Change),
    ("alarm unshelve site-lost:lviv", Effect::Change),
    ("snapshot save f", Effect::Change),
    ("snapshot inspect f", Effect::None),
    ("snapshot list s3://b/p", Effect::None),
    ("snapshot check f", Effect::Change),
    ("snapshot status", Effect::Read),
    ("snapshot key", Effect::Change),
    ("snapshot now", Effect::Change),
    ("snapshot test", Effect::Change),
    ("snapshot abandon /mnt/old", Effect::Change),
    ("snapshot secret", Effect::Change),
    ("snapshot remove-destination", Effect::Change),
    ("snapshot held", Effect::Read),
    ("snapshot discard --all", Effect::Change),
    ("snapshot resume", Effect::Change),
    ("identity issue vera --out f", Effect::Change),
    ("identity list", Effect::Read),
    ("identity revoke vera", Effect::Change),
    ("identity rotate vera --out f", Effect::Change),
    ("identity invite vera", Effect::Change),
    ("identity delete-password vera", Effect::Change),
    ("identity unbind vera", Effect::Change),
    ("webhook add crm --url https://crm.example/hook", Effect::Change),
    ("webhook list", Effect::Read),
    ("webhook remove crm", Effect::Change),
    ("webhook replay crm", Effect::Change),
    ("webhook test crm", Effect::Change),
    ("webhook lookup-secret", Effect::Read),
    ("drill run site-loss --site lviv", Effect::Change),
    ("drill run pbx-loss --site lviv", Effect::Change),
    ("drill run link-loss --site lviv --other kyiv", Effect::Change),
    ("drill list", Effect::Read),
    ("drill schedule", Effect::Read),
    ("drill show", Effect::Read),
    ("drill abort 3", Effect::Change),
    ("context add there", Effect::None),
    ("context use there", Effect::None),
    ("find 0138 10:42", Effect::Read),
    ("report queues --by 30m", Effect::Read),
    ("report agents --from 2026-12-20", Effect::Read),
    ("report sites --from 7d --to 1d", Effect::Read),
    ("report contacts --outcome abandoned", Effect::Read),
    ("report export contacts", Effect::Read),
    ("report continuity --html", Effect::Read),
    ("report ivr --from 7d", Effect::Read),
    ("report surveys --from 7d --group agent", Effect::Read),
    ("report mail --to noc@example.com queues.xlsx", Effect::None),
    ("customer show +380441234567", Effect::Read),
    ("customer export +380441234567", Effect::Read),
    ("context list", Effect::None),
    ("context remove there", Effect::None),
    ("apply -f f", Effect::Change),
    ("diff -f f", Effect::Read),
];

/// Mutating commands without `--dry-run`. Monitoring, backups and test events change only the
/// audit log, and `snapshot inspect` previews a backup.
const WITHOUT_PLAN: [&str; 11] = [
    "snapshot key",
    "snapshot now",
    "snapshot test",
    "agent listen",
    "recording play",
    "snapshot save",
    "snapshot check",
    "alarm acknowledge",
    "alarm shelve",
    "alarm unshelve",
    "webhook test",
];

fn effect(line: &str) -> Effect {
    let words = shlex::split(line).expect("the quotes are balanced");
    let args = ["quorumcall".to_owned()].into_iter().chain(words);
    Cli::try_parse_from(args)
        .unwrap_or_else(|error| panic!("{line}: {error}"))
        .command
        .noun()
        .effect()
}

/// Visits each leaf command with its path.
fn visit(command: &clap::Command, path: &str, visitor: &mut impl FnMut(&str, &clap::Command)) {
    let mut further = command.get_subcommands().filter(|c| c.get_name() != "help").peekable();
    if further.peek().is_none() {
        visitor(path, command);
    }
    for command in further {
        visit(command, format!("{path} {}", command.get_name()).trim(), visitor);
    }
}

#[test]
fn standard_output_does_not_count_as_file_access() {
    let touches = |line: &str, file: &str| {
        let words = format!("quorumcall {line}{file}");
        Cli::try_parse_from(words.split(' ')).expect("a command").command.noun().touches_files()
    };
    for line in ["report queues", "report contacts", "report continuity", "agent history anna"] {
        assert!(touches(line, " --file a.csv"), "{line}");
        assert!(!touches(line, " --file -") && !touches(line, ""), "{line}");
    }
    let create = "campaign create spring --queue sales --caller-id +380441234567 --list";
    for line in [create, "campaign check", "dnc import registry"] {
        assert!(touches(line, " a.csv") && !touches(line, " -"), "{line}");
    }
    assert!(touches("campaign export spring", " a.csv"));
    let erase = "customer erase +380441234567";
    assert!(touches(erase, " --erased a.txt") && !touches(erase, ""));
}

#[test]
fn every_report_supports_file_output() {
    let mut seen = 0;
    visit(&Cli::command(), "", &mut |path, command| {
        // `report mail` sends report files, and `report export` writes a directory of them.
        if path.starts_with("report ") && !matches!(path, "report mail" | "report export") {
            let mut options = command.get_arguments().filter_map(|arg| arg.get_long());
            assert!(options.any(|name| name == "file"), "{path}");
            seen += 1;
        }
    });
    assert!(seen > 0, "there are reports");
}

#[test]
fn every_command_has_known_effect() {
    let mut seen = 0;
    visit(&Cli::command(), "", &mut |path, command| {
        let is_of = |line: &str| line == path || line.starts_with(&format!("{path} "));
        let found = LINES.iter().find(|(line, _)| is_of(line));
        let (line, expected) = found.unwrap_or_else(|| panic!("no line for `{path}`"));
        assert_eq!(effect(line), *expected, "{line}");
        seen += 1;
        let has_plan = command.get_arguments().any(|arg| arg.get_long() == Some("dry-run"));
        if has_plan {
            assert_eq!(effect(&format!("{line} --dry-run")), Effect::Read, "{line}");
        }
        let needs_plan = *expected == Effect::Change && !WITHOUT_PLAN.contains(&path);
        assert_eq!(has_plan, needs_plan, "--dry-run of `{path}`");
    });
    assert_eq!(seen, LINES.len(), "a line refers to a nonexistent command");
}

//! Tests for the command line as a whole. Individual commands are tested in their own modules.

use super::*;

fn run_line(line: &str) -> (ExitCode, String, String) {
    let (mut out, mut err) = (Vec::new(), Vec::new());
    let arguments = std::iter::once("quorumcall").chain(line.split(' ')).map(Into::into).collect();
    let code = run(arguments, &mut out, &mut err);
    let text = |bytes| String::from_utf8(bytes).expect("UTF-8");
    (code, text(out), text(err))
}

#[test]
fn the_command_line_is_consistent() {
    whole().debug_assert();
}

#[test]
fn console_knows_shell_only_commands() {
    let cli = Cli::command();
    let mut others = Vec::new();
    for noun in whole().get_subcommands().filter(|noun| !noun.is_hide_set()) {
        let name = noun.get_name();
        let Some(cli_command) = cli.find_subcommand(name) else {
            others.push(name.to_owned());
            continue;
        };
        let verbs = noun.get_subcommands().map(clap::Command::get_name);
        let verbs = verbs.filter(|verb| cli_command.find_subcommand(verb).is_none());
        others.extend(verbs.map(|verb| format!("{name} {verb}")));
    }
    others.sort();
    assert_eq!(others, admin_tui::SHELL_COMMANDS);
}

#[test]
fn node_noun_has_operator_and_daemon_subcommands() {
    let words = |line: &str| line.split(' ').map(OsString::from).collect::<Vec<_>>();
    let own = daemon_arguments(&words("quorumcall node run --data d"))
        .expect("the arguments are for the daemon");
    assert_eq!(own, ["quorumcall node", "run", "--data", "d"]);
    assert_eq!(daemon_arguments(&words("quorumcall node list")), None);
    assert_eq!(daemon_arguments(&words("quorumcall site run")), None);
    let help = whole().find_subcommand_mut("node").expect("a noun").render_help().to_string();
    for verb in ["list", "promote", "run", "init", "join", "bootstrap", "issue", "check", "recover"]
    {
        assert!(help.contains(&format!("\n  {verb} ")), "{verb}: {help}");
    }
    let at = |verb: &str| help.find(&format!("\n  {verb} ")).expect("a verb");
    assert!(at("keep") < at("init"), "cluster commands are listed first: {help}");
}

#[test]
fn version_names_the_feature_level() {
    let (_, version, _) = run_line("--version");
    assert_eq!(version, "quorumcall 0.2.0 (feature level 7)\n");
}

#[test]
fn aliases_name_the_same_commands() {
    let program = whole();
    let find = |line: &str| {
        let command = line.split(' ').try_fold(&program, clap::Command::find_subcommand);
        command.map(clap::Command::get_name)
    };
    for (alias, name) in [
        ("node found", "bootstrap"),
        ("alarm ack", "acknowledge"),
        ("agent monitor", "listen"),
        ("agent logout", "log-out"),
        ("node cancel-remove", "keep"),
        ("node island start", "begin"),
        ("node island stop", "end"),
    ] {
        assert_eq!(find(alias), Some(name), "{alias}");
    }
    assert!(is_daemon_verb("found") && is_daemon_verb("bootstrap"));
}

#[test]
fn help_lists_own_options_before_common_ones() {
    let (_, help, _) = run_line("site drain --help");
    let (own, common) = help.split_once("\nCommon options:\n").expect("a heading");
    assert!(own.contains("--deadline") && !common.contains("--deadline"), "{help}");
    assert!(common.contains("--identity") && !own.contains("--identity <"), "{help}");
}

#[test]
fn global_options_are_rejected_before_daemon_subcommands() {
    for verb in ["run --data d", "check --data d", "issue --authority a --principal p --out o"] {
        for option in ["--timeout 3s", "-o json", "--identity me"] {
            let (code, _, err) = run_line(&format!("{option} node {verb}"));
            assert_eq!(code, ExitCode::from(2), "{option} node {verb}: {err}");
            assert!(err.contains("does not connect to a cluster"), "{option} node {verb}: {err}");
        }
    }
}

#[test]
fn help_offers_markdown_only_where_supported() {
    for name in ["replay", "bench", "demo"] {
        let mut program = whole();
        let program = program.find_subcommand_mut(name).expect("a program");
        let help = program.render_long_help().to_string();
        assert!(help.contains("json") && !help.contains("markdown"), "{name}: {help}");
    }
}

#[test]
fn lab_commands_reject_markdown_and_watch() {
    for (line, words) in [
        ("bench -o markdown", "support Markdown output"),
        ("demo --output markdown", "support Markdown output"),
        ("bench --watch", "only with commands that query a cluster"),
        ("replay f --local --watch", "only with commands that query a cluster"),
        ("replay f --identity me --watch", "--dry-run"),
        ("bench --identity me --watch", "--dry-run"),
    ] {
        let (code, out, err) = run_line(line);
        assert_eq!(code, ExitCode::from(2), "{line}: {err}");
        assert!(out.is_empty() && err.contains(words), "{line}: {err}");
    }
}

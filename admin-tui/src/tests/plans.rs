//! Tests for plan rendering in every language.

use std::process::ExitCode;

use acd::text::Label;
use clap::Parser;
use cli::Cli;
use i18n::{Language, tr};
use test_node::{ADMIN, TestNode};
use unicode_width::UnicodeWidthStr;

use super::{Session, sample, terminals};
use crate::components::text_input::TextInput;
use crate::state::message::Message;
use crate::state::model::{CommandPrompt, PromptAnswer};
use crate::state::reason_field::ReasonField;

/// Runs a command as the initial operator, asserts that it succeeds, and returns its output.
fn run_cli(node: &TestNode, args: &[&str]) -> String {
    let identity = node.identity(ADMIN, &[node.address]);
    let common = ["quorumcall", "--identity", identity.to_str().expect("a UTF-8 path")];
    let command = Cli::try_parse_from(common.iter().chain(args)).expect("a valid command");
    let (mut out, mut err) = (Vec::new(), Vec::new());
    let code = cli::run(command, &mut out, &mut err);
    assert_eq!((code, &*String::from_utf8_lossy(&err)), (ExitCode::SUCCESS, ""));
    String::from_utf8(out).expect("UTF-8")
}

/// Returns the plan of a command, from a dry run against `node`.
fn dry_run_plan(node: &TestNode, line: &str) -> String {
    let args: Vec<_> = line.split(' ').chain(["--dry-run"]).collect();
    let plan = run_cli(node, &args);
    // Drop the last line, because the data age varies.
    let (plan, _) = plan.trim_end().rsplit_once('\n').expect("a plan");
    plan.to_owned()
}

#[test]
fn plan_renders_at_every_size() {
    let node = TestNode::start();
    for (terminal, language, appearance, size) in terminals() {
        language.scope(|| {
            let plan = dry_run_plan(&node, "site drain kyiv");
            let queue = plan.lines().find(|line| line.starts_with("billing ")).expect("a queue");
            assert!(queue.width() < 80, "{queue}");
            // The second prompt is scrolled to the end.
            for (name, answer, scroll) in [
                ("text", PromptAnswer::Text(TextInput::new("ky")), 0),
                ("yes-or-no", PromptAnswer::YesOrNo, usize::MAX),
            ] {
                let mut session = Session::new(appearance, size);
                session.deliver_snapshot(sample::draining_snapshot());
                session.elevate();
                session.press("2jd");
                let prompt = CommandPrompt {
                    text: plan.clone(),
                    question: tr!(
                        "confirm-type-name",
                        name = "kyiv",
                        deed = tr!("site-confirm-drain")
                    ),
                    reason: Some(ReasonField::new(Label::new("night shift").ok(), true)),
                    scroll,
                    ..sample::drain_prompt(1, answer)
                };
                session.deliver(Message::Prompt(prompt));
                let text = session.text();
                assert!(appearance.unicode || text.is_ascii(), "{text}");
                insta::assert_snapshot!(format!("plan-{name}-{terminal}"), text);
            }
        });
    }
}

#[test]
fn move_plan_fits_standard_terminal() {
    let node = TestNode::with_live_work();
    let serve = "agent move anna --serve billing=1,general=2,post=3 --reason mail --yes";
    run_cli(&node, &serve.split(' ').collect::<Vec<_>>());
    node.refresh_dashboard();
    for language in Language::ALL {
        let plan =
            language.scope(|| dry_run_plan(&node, "agent move anna olha petro --to general"));
        assert!(plan.lines().all(|line| line.width() < 80), "{plan}");
        insta::assert_snapshot!(format!("move-{}", language.code()), plan);
    }
}

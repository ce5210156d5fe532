//! Tests for concurrent changes during `apply`.

use acd::config;
use acd::ids::{AgentId, Revision, TeamId};
use acd::roles::Roles;
use acd::scope::Scope;
use acd::time::Millis;

use super::*;
use centre_file::reconcile::RETRIES_MAX;

/// An operator who confirms a plan while another operator issues a command.
struct RacingTerminal<'a> {
    node: &'a TestNode,
    /// Number of plan commands applied before the concurrent one.
    after: usize,
    concurrent: Option<Command>,
    /// The plan and prompt shown.
    shown: String,
}

impl RacingTerminal<'_> {
    fn on_progress(&mut self, done: usize) {
        if let Some(command) = self.concurrent.take_if(|_| done >= self.after) {
            self.node.state().configure(command).expect("the operator role suffices");
        }
    }
}

impl Terminal for RacingTerminal<'_> {
    fn is_attended(&self) -> bool {
        true
    }

    fn prompt(&mut self, text: &str, question: &str) -> io::Result<String> {
        self.shown = format!("{text}{question}");
        self.on_progress(0);
        Ok("y".into())
    }

    fn say(&mut self, _: &str) {}

    fn progress(&mut self, done: usize, _: usize) {
        self.on_progress(done);
    }
}

/// Applies a file, injecting the `concurrent` command once `after` commands have been sent. Returns
/// what the operator saw and the result.
fn apply_with_race(
    node: &TestNode,
    after: usize,
    concurrent: impl Into<Command>,
    content: &str,
) -> (String, CommandOutput) {
    let (options, args) = parse_apply_args(node, content);
    let concurrent = Some(concurrent.into());
    let mut operator = RacingTerminal { node, after, concurrent, shown: String::new() };
    let answer =
        apply(&options, &args, &mut operator).expect("the result reports what was applied");
    (operator.shown, answer)
}

fn anna() -> AgentId {
    AgentId::new("anna").expect("a slug")
}

#[test]
fn concurrently_modified_plan_is_rejected_as_stale() {
    let node = TestNode::start();
    apply_file(&node, TWO_QUEUES, &[]).assert_ok();
    let changed = TWO_QUEUES
        .replace("name = \"A\"", "name = \"Aa\"")
        .replace("queues = { a = 1 }", "queues = { b = 2 }")
        + "[[principal]]\nid = \"petro\"\nroles = [\"viewer\"]\n";
    let mut config = node.state().centre.agent(&anna()).expect("there").config.to_config();
    config.name = Label::new("Ann").expect("a label");
    let rename = ConfigCommand::PutAgent { config, expected: None };
    let (seen, answer) = apply_with_race(&node, 0, rename, &changed);
    assert!(seen.contains("queues.a: 1 → (none)"), "{seen}");
    assert!(seen.ends_with("Apply changes to Three cities (1 added, 2 changed)? [y/N]"), "{seen}");
    let failure = answer.failure.expect("stale");
    assert_eq!(failure.code, ErrorCode::StalePlan);
    assert!(failure.why.contains("anna has changed (revision 2, expected 1)"), "{failure}");
    assert!(answer.text.contains("done        ~ queue a"), "{}", answer.text);
    assert!(answer.text.contains("REJECTED    ~ agent anna (revision 1)"), "{}", answer.text);

    let again = apply_file(&node, &changed, &[]).assert_ok();
    assert!(again.out.contains("done        ~ agent anna (revision 2)"), "{}", again.out);

    // Teams count as part of the agent, even when set by a separate command.
    let teams = vec![TeamId::new("night").expect("a slug")];
    let join = ConfigCommand::PutTeams { agent: anna(), teams, expected: None };
    let (_, answer) = apply_with_race(&node, 0, join, TWO_QUEUES);
    assert_eq!(answer.failure.map(|failure| failure.code), Some(ErrorCode::StalePlan));
}

#[test]
fn concurrent_change_between_agent_parts_is_not_overwritten() {
    let node = TestNode::start();
    reset_centre(&node, 3);
    apply_file(&node, TWO_QUEUES, &[]).assert_ok();
    let teams = vec![TeamId::new("night").expect("a slug")];
    let join = ConfigCommand::PutTeams { agent: anna(), teams, expected: None };
    // An older cluster receives the roster entry before the teams.
    let file = TWO_QUEUES.replace("\"Anna\"", "\"Ann\"") + "teams = [\"day\"]\n";
    let (_, answer) = apply_with_race(&node, 1, join, &file);
    let failure = answer.failure.expect("stale");
    assert_eq!(failure.code, ErrorCode::StalePlan);
    assert!(
        failure.what.ends_with("; the change to agent anna was only partly applied"),
        "{failure}"
    );
    let inside = node.state();
    let teams = &inside.centre.agent(&anna()).expect("there").teams;
    assert_eq!(teams.iter().map(ToString::to_string).collect::<Vec<_>>(), ["night"]);
}

#[test]
fn loss_of_another_site_does_not_make_plan_stale() {
    let node = TestNode::start();
    let lviv = "[[site]]\nid = \"lviv\"\nname = \"Lviv\"\n";
    apply_file(&node, &format!("{TWO_QUEUES}{lviv}"), &[]).assert_ok();
    node.state().commands.clear();
    let site = SiteId::new("kyiv").expect("a slug");
    let lose = SiteCommand::DeclareLost { site, expected: None };
    let renamed = format!("{TWO_QUEUES}{}", lviv.replace("Lviv", "Львів"));
    let (_, answer) = apply_with_race(&node, 0, lose, &renamed);
    assert_eq!(answer.failure, None);
    assert!(answer.text.contains("done        ~ site lviv (revision 1)"), "{}", answer.text);
    let inside = node.state();
    let expected = inside.commands.iter().map(|(command, _)| match command {
        Command::Config(ConfigCommand::Put(put)) => put.expected,
        other => panic!("{other:?}"),
    });
    assert_eq!(expected.collect::<Vec<_>>(), [Some(Revision(1)), Some(Revision(2))]);
}

#[test]
fn closing_partly_created_queue_does_not_stop_apply() {
    let node = TestNode::start();
    let a = QueueId::new("a").expect("a slug");
    let until = node.state().now().plus(Millis::hours(1));
    let close = ConfigCommand::CloseQueue { queue: a.clone(), until, flush: false, expected: None };
    // The site and both queues exist, but the queues do not reference each other yet.
    let (_, answer) = apply_with_race(&node, 3, close, TWO_QUEUES);
    assert_eq!(answer.failure, None);
    assert_eq!(overflow_of(&node, "a"), Overflow::Queue(QueueId::new("b").expect("a slug")));
    let inside = node.state();
    let expected = inside.commands.iter().filter_map(|(command, _)| match command {
        Command::Config(ConfigCommand::Put(put)) => match &put.object {
            config::Object::Queue(queue) if queue.config.id == a => put.expected,
            _ => None,
        },
        _ => None,
    });
    assert_eq!(expected.collect::<Vec<_>>(), [0, 1, 2].map(Revision));
}

#[test]
fn role_is_not_granted_after_concurrent_scope_removal() {
    let node = TestNode::start();
    reset_centre(&node, 3);
    let only = "roles = [\"supervisor\"]\nonly = { queues = [\"a\"] }\n";
    let file = format!("{TWO_QUEUES}\n[[principal]]\nid = \"vera\"\n{only}");
    let (vera, scope) = (principal("vera"), Scope::default());
    let lift = ConfigCommand::PutScope { principal: vera.clone(), scope, expected: None };
    // Only the role remains to be granted.
    let (_, answer) = apply_with_race(&node, 8, lift, &file);
    assert_eq!(answer.failure.map(|failure| failure.code), Some(ErrorCode::StalePlan));
    let inside = node.state();
    assert_eq!(inside.centre.principal(&vera).map(|vera| vera.roles), Some(Roles::NONE));
}

#[test]
fn repeatedly_stale_change_is_abandoned() {
    let node = TestNode::start();
    node.state().fault = Fault::BumpsRevisions;
    let refused = apply_file(&node, TWO_QUEUES, &[]);
    assert_eq!(refused.error(), "E-STALE-PLAN");
    assert_eq!(node.state().commands.len(), 1 + RETRIES_MAX);
}

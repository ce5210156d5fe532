//! End-to-end operator tasks from the overview, with their keystroke counts. An in-process node
//! executes the commands.

use std::time::{Duration, Instant};

use acd::agent::Presence;
use acd::alarm;
use acd::codec::alarm_to_stored;
use acd::command::{AgentCommand, ConfigCommand, ContactCommand, OperationsCommand, Submission};
use acd::config::AgentConfig;
use acd::ids::{AgentId, AlarmId, ContactId, NodeId, QueueId, SiteId};
use acd::roles::{Role, Roles};
use acd::text::Label;
use acd::time::LogTime;
use cli::Options;
use cli::audit_log::recent_entries;
use cli::connection::ClusterConnection;
use hours::Zone;
use jiff::civil::Time;
use proto::api::v1 as api;
use test_node::{ADMIN, TestNode, principal};
use tokio::sync::mpsc;

use super::screens::APPEARANCE;
use super::{Session, sample};
use crate::session::worker::{self, PendingPrompts};
use crate::state::message::{Effect, Message};
use crate::state::model::AUDIT_ENTRIES_MAX;

/// How long a test waits for a console command to finish.
const COMMAND_TIMEOUT: Duration = Duration::from_secs(60);
const ZONE: &str = "Europe/Kyiv";

/// A console session connected to a node.
struct ConnectedSession {
    session: Session,
    node: TestNode,
    options: Options,
    sender: mpsc::Sender<Message>,
    messages: mpsc::Receiver<Message>,
    pending_prompts: PendingPrompts,
}

impl ConnectedSession {
    /// Opens a console on a centre in Kyiv with six agents.
    fn open() -> Self {
        let node = TestNode::with_live_work();
        for name in ["chen", "dana", "ihor"] {
            let (agent, label) = (AgentId::new(name), Label::new(name));
            let (agent, label) = (agent.expect("a slug"), label.expect("a label"));
            let config = AgentConfig::new(agent, label, SiteId::new("kyiv").expect("a slug"));
            node.state().must_apply(ADMIN, ConfigCommand::PutAgent { config, expected: None });
        }
        node.state().freshness.time_zone = ZONE.into();
        let options = Options::with_identity(node.identity(ADMIN, &[node.address]));
        let (sender, messages) = mpsc::channel(64);
        let session = Session::new(APPEARANCE, (120, 30));
        let mut desk = Self {
            session,
            node,
            options,
            sender,
            messages,
            pending_prompts: PendingPrompts::default(),
        };
        desk.deliver_snapshot();
        desk
    }

    /// Delivers a snapshot of the node's current state.
    fn deliver_snapshot(&mut self) {
        self.node.refresh_audit_log();
        let mut answer = sample::snapshot();
        let inside = self.node.state();
        (answer.agents, answer.queues) =
            (inside.canned.agents.clone(), inside.canned.queues.clone());
        // The recommended action for a queue depends on whether any agent is on a break.
        let dashboard = inside.centre.board();
        for (queue, row) in answer.queues.iter_mut().zip(dashboard.queue_rows(None)) {
            let not_ready = row.agents.not_ready;
            queue.agents = Some(api::AgentCounts { not_ready, ..api::AgentCounts::default() });
        }
        let alarms = inside.centre.alarms().into_iter().map(alarm_to_stored);
        answer.cluster.as_mut().expect("a cluster").alarms = alarms.collect();
        let freshness = answer.freshness.as_mut().expect("freshness");
        (freshness.now_ms, freshness.time_zone) = (inside.now().0, ZONE.into());
        drop(inside);
        self.session.deliver_snapshot(answer);
    }

    /// Advances the session's clock by one second, then presses `keys`.
    fn press(&mut self, keys: &str) {
        self.session.now += Duration::from_secs(1);
        self.session.press(keys);
        self.execute_effects();
    }

    fn execute_effects(&mut self) {
        for effect in std::mem::take(&mut self.session.effects) {
            match effect {
                Effect::Run { task, line, elevation, reason } => {
                    let Self { options, sender, pending_prompts, .. } = self;
                    worker::spawn_command(
                        options,
                        elevation,
                        task,
                        line,
                        reason,
                        sender,
                        pending_prompts,
                    );
                }
                Effect::Answer { task, text } => self.pending_prompts.answer(task, text),
                Effect::Confirm { task, text, reason } => {
                    self.pending_prompts.confirm(task, text, reason)
                }
                Effect::Elevate(duration, reason) => {
                    let elevated =
                        ClusterConnection::open(&self.options).and_then(|conversation| {
                            conversation.request(|client| async move {
                                client.elevate(duration, reason.as_str()).await
                            })
                        });
                    self.session.deliver(Message::Elevated(elevated));
                    // The session may now continue with the open plan.
                    self.execute_effects();
                }
                Effect::ReadAuditLog { number, from_ms } => {
                    let entries = ClusterConnection::open(&self.options).and_then(|conversation| {
                        recent_entries(&conversation, from_ms, AUDIT_ENTRIES_MAX)
                    });
                    self.session.deliver(Message::AuditLog { number, entries });
                }
                // These tests need no other effects.
                _ => {}
            }
        }
    }

    /// Processes messages until `needle` appears on screen.
    fn wait_for_text(&mut self, needle: &str) {
        let started = Instant::now();
        while !self.session.shows(needle) {
            match self.messages.try_recv() {
                Ok(message) => {
                    self.session.deliver(message);
                    self.execute_effects();
                }
                Err(_) => std::thread::sleep(Duration::from_millis(5)),
            }
            assert!(
                started.elapsed() < COMMAND_TIMEOUT,
                "timed out waiting for {needle} on:\n{}",
                self.session.text()
            );
        }
    }

    /// Raises an alarm as the leader.
    fn raise_alarm(&self, id: &str, text: &str) {
        let alarm = AlarmId::new(id).expect("a valid alarm ID");
        let text = Label::new(text).expect("a label");
        let raise = OperationsCommand::RaiseAlarm { alarm, text, critical: true };
        self.node.state().must_apply("node-1", raise);
    }

    /// Returns the number of temporarily moved agents.
    fn moved_agents(&self) -> usize {
        let inside = self.node.state();
        inside.centre.tables().agents().filter(|agent| agent.moved.is_some()).count()
    }

    /// Obtains write access and reassigns six agents for two hours, using console keys.
    fn move_six_agents(&mut self) {
        self.press("Erush hour<enter>");
        self.wait_for_text("READ-WRITE");
        self.press("4");
        self.deliver_snapshot();
        self.press("      mg<tab>2h<enter>");
        self.wait_for_text("Move 6 agents to general for 2h?");
        assert!(self.session.shows("Reason  rush hour"), "{}", self.session.text());
        self.press("y");
        self.wait_for_text("v details");
        assert_eq!((self.moved_agents(), self.reasons()), (6, vec!["rush hour".to_owned(); 6]));
        self.deliver_snapshot();
    }

    /// Returns the reasons of the commands that the node has recorded.
    fn reasons(&self) -> Vec<String> {
        let inside = self.node.state();
        let reasons = inside.commands.iter().flat_map(|(_, reason)| reason);
        reasons.map(ToString::to_string).collect()
    }
}

#[test]
fn temporary_move_of_six_agents_reverts_with_one_key() {
    let mut desk = ConnectedSession::open();
    desk.move_six_agents();
    // With write access already granted, it takes 14 keys.
    assert_eq!(desk.session.keys, 25);
    desk.press("b");
    desk.wait_for_text("Move 6 agents back to their usual queues?");
    desk.press("y");

    desk.wait_for_text("v details");
    assert_eq!((desk.moved_agents(), desk.session.keys), (0, 27));
}

#[test]
fn multi_command_action_is_one_row_and_one_undo() {
    let mut desk = ConnectedSession::open();
    desk.move_six_agents();
    desk.press("6");
    desk.deliver_snapshot();
    assert!(desk.session.shows("anna +5"), "{}", desk.session.text());
    desk.press("u");
    desk.wait_for_text("Move 6 agents back to their usual queues?");
    let line = "agent end-move anna chen dana ihor olha petro";
    assert!(desk.session.shows(line), "{}", desk.session.text());
    desk.press("<esc>");
    desk.wait_for_text("v details");
    desk.press("8");
    assert!(desk.session.shows("  6 agents to "), "{}", desk.session.text());
    desk.press("u");
    desk.wait_for_text("Undo 6 changes?");
    desk.press("<tab>yes, a mistake<enter>");
    desk.press("y");
    desk.wait_for_text("v details");
    assert_eq!(desk.reasons().last().map(String::as_str), Some("yes, a mistake"));
    assert_eq!(desk.moved_agents(), 0);
}

#[test]
fn queue_closes_until_time_in_centre_zone() {
    let mut desk = ConnectedSession::open();
    let kyiv: Zone = ZONE.parse().expect("the time zone is built in");
    let evening = Time::new(18, 0, 0, 0).expect("a time");
    let next = |desk: &ConnectedSession| {
        kyiv.next_occurrence(desk.node.state().now(), evening).expect("a time")
    };
    let before = next(&desk);
    desk.press("Ephones<enter>");
    desk.wait_for_text("READ-WRITE");
    desk.press("3c18:00<enter>");
    desk.wait_for_text("Close billing until ");
    assert!(desk.session.shows(" 18:00:00+0"), "{}", desk.session.text());
    desk.press("y");

    desk.wait_for_text("v details");
    assert_eq!(desk.session.keys, 17);
    let billing = QueueId::new("billing").expect("a slug");
    let closure = desk.node.state().centre.queue(&billing).expect("there").closure;
    let until: LogTime = closure.expect("the closure is in effect").until;
    // The test may be running at 18:00.
    assert!([before, next(&desk)].contains(&until), "{until:?}");
}

#[test]
fn unserved_queue_is_fixed_by_readying_agents() {
    let mut desk = ConnectedSession::open();
    {
        let mut inside = desk.node.state();
        let olha = AgentId::new("olha").expect("a slug");
        inside.must_apply("olha", AgentCommand::LogIn { agent: olha, node: NodeId(1) });
        for agent in ["anna", "olha", "petro"] {
            let agent = AgentId::new(agent).expect("a slug");
            let reason = Label::new("lunch").expect("a label");
            inside.must_apply(ADMIN, AgentCommand::SetNotReady { agent, reason });
        }
        // Two of the callers were being offered to these agents.
        for contact in ["c-1", "c-2"] {
            let contact = ContactId::new(contact).expect("a valid ID");
            inside.must_apply("edge", ContactCommand::HangUp { contact });
        }
    }
    desk.raise_alarm("queue-unserved:billing", &alarm::queue_unserved("billing"));
    desk.deliver_snapshot();
    let text = desk.session.text();
    assert!(text.contains("billing: 1 waiting, nobody on duty: set agents ready"), "{text}");

    desk.press("7");
    let line = "d  agent ready --queue billing --presence not-ready";
    assert!(desk.session.shows(line), "{}", desk.session.text());
    desk.press("d");
    assert!(desk.session.shows("read-only session: press E"), "{}", desk.session.text());
    desk.press("Enobody is there<enter>");
    desk.wait_for_text("Set 3 agents to ready?");
    // The reason defaults to that of the elevation.
    assert!(desk.session.shows("Reason  nobody is there"), "{}", desk.session.text());
    desk.press("y");
    desk.wait_for_text("v details");
    // With write access already granted, it takes three keys: 7, d and y.
    assert_eq!(desk.session.keys, 20);

    let dashboard = desk.node.state().centre.board();
    assert!(dashboard.queue_rows(None).iter().all(|queue| queue.unserved == 0));
    assert!(!dashboard.agents().any(|agent| matches!(agent.presence, Presence::NotReady(_))));
}

#[test]
fn alarm_is_taken_over_with_colleagues_note() {
    let mut desk = ConnectedSession::open();
    desk.raise_alarm("site-lost:lviv", &alarm::site_lost("lviv"));
    {
        let mut inside = desk.node.state();
        let (colleague, roles) = (principal("taras"), Roles::of(&[Role::Operator]));
        let put = ConfigCommand::PutPrincipal {
            principal: colleague.clone(),
            roles,
            site: None,
            expected: None,
        };
        inside.must_apply(ADMIN, put);
        let alarm = AlarmId::new("site-lost:lviv").expect("a valid alarm ID");
        let command = OperationsCommand::AcknowledgeAlarm { alarm }.into();
        let reason = Label::new("the carrier looks for the break").ok();
        let taken = Submission { reason, ..Submission::new(colleague, command) };
        inside.apply(taken).expect("the command is accepted");
    }
    desk.deliver_snapshot();
    let text = desk.session.text();
    assert!(text.contains("acked by taras: the carrier looks"), "{text}");

    desk.press("7");
    let text = desk.session.text();
    assert!(text.contains("a  taras, ") && text.contains(" ago: the carrier looks"), "{text}");
    desk.press("a");
    desk.wait_for_text("Note for the next shift");
    desk.press("found, mended by noon<enter>");
    desk.wait_for_text("v details");
    assert_eq!(desk.session.keys, 24);

    desk.press("1");
    desk.deliver_snapshot();
    let text = desk.session.text();
    assert!(text.contains("acked by olena: found, mended"), "{text}");
}

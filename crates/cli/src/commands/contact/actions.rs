//! `quorumcall contact move` and `quorumcall contact remove`: supervisors move or remove waiting
//! contacts.

use std::io::Write;

use acd::command::ContactCommand;
use acd::ids::{ContactId, QueueId};
use clap::Args;
use i18n::{localise_static, tr};
use proto::api::v1 as api;
use proto::api::v1::preview_response::Fate;
use proto::api::v1::preview_response::fate::State;
use serde::Serialize;

use super::ContactRow;
use crate::change::consent::{Confirmation, Consent};
use crate::change::flow::{ChangeFlow, PlannedCommand};
use crate::change::plan::{Plan, Precondition, format_outline};
use crate::change::preview::{Preview, preview_caveat};
use crate::commands::queue::read_queue;
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::options::Options;
use crate::options::values::{parse_contact, parse_queue};
use crate::output::{AgentCounts, Freshness, PropertyList, duration, missing_field_failure};
use crate::terminal::Terminal;
use crate::text::labels;

/// Arguments of `quorumcall contact move`.
#[derive(Debug, Args)]
pub struct ContactMoveArgs {
    /// Contact id.
    #[arg(value_name = "CONTACT", value_parser = parse_contact)]
    pub contact: ContactId,
    /// Destination queue.
    #[arg(long, value_name = "QUEUE", value_parser = parse_queue)]
    pub to: QueueId,
    /// Confirmation and audit reason.
    #[command(flatten)]
    pub consent: Consent,
}

/// Arguments of `quorumcall contact remove`.
#[derive(Debug, Args)]
pub struct ContactRemoveArgs {
    /// Contact id.
    #[arg(value_name = "CONTACT", value_parser = parse_contact)]
    pub contact: ContactId,
    /// Confirmation and audit reason.
    #[command(flatten)]
    pub consent: Consent,
}

/// Moves a contact to another queue.
pub(super) fn move_to_queue(
    options: &Options,
    args: &ContactMoveArgs,
    terminal: &mut dyn Terminal,
    out: &mut dyn Write,
) -> Result<CommandOutput, Failure> {
    let ContactMoveArgs { contact, to, consent } = args;
    let conversation = ClusterConnection::open(options)?;
    let (freshness, live) = read_live_contact(&conversation, contact)?;
    let (_, queue) = read_queue(&conversation, true, to)?;
    let command = ContactCommand::Move { contact: contact.clone(), to: to.clone() }.into();
    let forecast = Preview::request(&conversation, [&command]);
    let plan = ContactPlan::for_move(freshness, live, Destination::of(queue)?, forecast.as_ref());
    let change = PlannedCommand {
        failed_precondition: plan.failed_precondition(),
        confirmation: Confirmation::YesOrNo(tr!("contact-move-confirm", contact, to))
            .unless_rejected(forecast.as_ref()),
        needs_reason: false,
        command,
    };
    ChangeFlow { options, consent, terminal, out }.send(&conversation, plan, change)
}

/// Removes an unanswered contact from its queue.
pub(crate) fn remove(
    options: &Options,
    args: &ContactRemoveArgs,
    terminal: &mut dyn Terminal,
    out: &mut dyn Write,
) -> Result<CommandOutput, Failure> {
    let ContactRemoveArgs { contact, consent } = args;
    let conversation = ClusterConnection::open(options)?;
    let (freshness, live) = read_live_contact(&conversation, contact)?;
    let command = ContactCommand::Remove { contact: contact.clone() }.into();
    let forecast = Preview::request(&conversation, [&command]);
    let plan = ContactPlan::for_removal(freshness, live, forecast.as_ref());
    let change = PlannedCommand {
        failed_precondition: plan.failed_precondition(),
        confirmation: Confirmation::YesOrNo(tr!("contact-remove-confirm", contact))
            .unless_rejected(forecast.as_ref()),
        needs_reason: true,
        command,
    };
    ChangeFlow { options, consent, terminal, out }.send(&conversation, plan, change)
}

/// Reads a live contact.
fn read_live_contact(
    connection: &ClusterConnection,
    contact: &ContactId,
) -> Result<(Freshness, ContactRow), Failure> {
    let request = api::GetContactRequest { linearizable: true, contact: contact.to_string() };
    let answer = connection.read(request)?;
    let freshness = Freshness::of(answer.freshness)?;
    let live = answer.live.ok_or_else(|| {
        Failure::new(
            ErrorCode::Precondition,
            tr!("contact-change-closed", contact),
            tr!("contact-change-closed-cause"),
            tr!("contact-change-closed-remedy", contact),
        )
    })?;
    let now_ms = freshness.now_ms;
    Ok((freshness, ContactRow::of(live, now_ms)))
}

/// The queue that a contact is moved to.
#[derive(Debug, Serialize)]
struct Destination {
    id: String,
    open: bool,
    waiting: u32,
    agents: AgentCounts,
    #[serde(skip)]
    channels: Vec<&'static str>,
}

impl Destination {
    fn of(queue: api::QueueStatus) -> Result<Self, Failure> {
        let config = queue
            .config
            .ok_or_else(|| missing_field_failure(tr!("response-queue-without-name")))?;
        Ok(Self {
            channels: config.channels().map(labels::channel).collect(),
            id: config.id,
            open: queue.open,
            waiting: queue.waiting,
            agents: AgentCounts::of(queue.agents),
        })
    }
}

#[derive(Debug, Serialize)]
struct ContactPlan {
    freshness: Freshness,
    contact: String,
    /// The action's name: `move` or `remove`.
    action: &'static str,
    preconditions: Vec<Precondition>,
    consequences: Vec<String>,
    live: ContactRow,
    /// The target queue. `None` if the contact is being removed.
    to: Option<Destination>,
}

impl ContactPlan {
    /// Plans a move, taking the consequences from the preview.
    ///
    /// The first three preconditions are computed locally, so that clients can read each one even
    /// if the nodes do not support previews.
    fn for_move(
        freshness: Freshness,
        live: ContactRow,
        to: Destination,
        preview: Option<&Preview>,
    ) -> Self {
        let other_queue = Precondition {
            holds: live.queue != to.id,
            text: tr!("contact-plan-current-queue", queue = live.queue),
        };
        let queue = &to.id;
        let kinds = [live.channel, live.waits_as];
        let taken = kinds.into_iter().find(|kind| to.channels.contains(kind));
        let channel = localise_static(taken.unwrap_or(live.channel));
        let accepts = Precondition {
            holds: taken.is_some(),
            text: match taken {
                Some(_) => tr!("contact-plan-channel-accepted", queue, channel),
                None => tr!("contact-plan-channel-rejected", queue, channel),
            },
        };
        let mut preconditions = vec![require_unanswered(&live), other_queue, accepts];
        let mut consequences = Vec::new();
        if preconditions.iter().all(|precondition| precondition.holds) {
            match preview.and_then(Preview::refusal) {
                Some("queue-closed") => preconditions.push(Precondition {
                    holds: false,
                    text: tr!("contact-plan-queue-closed").into(),
                }),
                _ => consequences.extend(preview_caveat(preview)),
            }
        }
        let effect = preview.and_then(|preview| preview.contact_effect(&live.id));
        consequences.extend(effect.into_iter().flat_map(|effect| describe_move(effect, &to)));
        consequences.extend(describe_withdrawn_offer(&live));
        consequences
            .extend(effect.and_then(|effect| closed_queue_note(effect, &to)).map(str::to_owned));
        Self {
            freshness,
            contact: live.id.clone(),
            action: "move",
            preconditions,
            consequences,
            live,
            to: Some(to),
        }
    }

    fn for_removal(freshness: Freshness, live: ContactRow, forecast: Option<&Preview>) -> Self {
        let mut consequences =
            vec![tr!("contact-plan-rejected").to_owned(), tr!("plan-irreversible").to_owned()];
        consequences.extend(describe_withdrawn_offer(&live));
        let waits = require_unanswered(&live);
        if waits.holds {
            consequences.extend(preview_caveat(forecast));
        }
        Self {
            freshness,
            contact: live.id.clone(),
            action: "remove",
            preconditions: vec![waits],
            consequences,
            live,
            to: None,
        }
    }
}

/// Describes where a moved contact will wait.
fn describe_move(effect: &Fate, to: &Destination) -> Vec<String> {
    let Destination { id, waiting, agents, .. } = to;
    let mut all = vec![
        tr!("contact-plan-keeps-arrival", queue = effect.queue),
        tr!("contact-plan-steps-restart").to_owned(),
    ];
    all.push(match effect.queue == *id {
        true => {
            tr!("contact-plan-destination-load", waiting, free = agents.free)
        }
        false => tr!("contact-plan-closed-overflow").into(),
    });
    if matches!(&effect.state, Some(State::Stage(stage)) if stage == "offered") {
        all.push(tr!("contact-plan-offered-immediately").into());
    }
    all
}

/// Describes the consequence if the contact will wait in a closed queue.
fn closed_queue_note(effect: &Fate, to: &Destination) -> Option<&'static str> {
    match effect.callback {
        _ if to.open || effect.queue != to.id => None,
        true => Some(tr!("contact-plan-closed-callback")),
        false => Some(tr!("contact-plan-closed-waits")),
    }
}

/// Requires the contact to be unanswered. Answered contacts belong to their agents.
fn require_unanswered(live: &ContactRow) -> Precondition {
    let holds = !matches!(&*live.stage, "connected" | "held" | "wrap-up");
    let stage = i18n::text(&live.stage);
    let text = match holds {
        true => tr!("contact-plan-unanswered", stage),
        false => tr!("contact-plan-already-answered", stage),
    };
    Precondition { holds, text }
}

fn describe_withdrawn_offer(live: &ContactRow) -> Option<String> {
    let with = live.with.as_ref()?;
    Some(tr!("contact-plan-offer-withdrawn", agent = with.agent))
}

impl Plan for ContactPlan {
    fn name(&self) -> String {
        let contact = &self.contact;
        match &self.to {
            Some(to) => tr!("contact-plan-move-name", contact, queue = to.id),
            None => tr!("contact-plan-remove-name", contact),
        }
    }

    fn preconditions(&self) -> &[Precondition] {
        &self.preconditions
    }

    fn text(&self) -> String {
        let ContactRow { channel, stage, waited_ms, now, .. } = &self.live;
        let (queue, site) = (&now.queue, &now.site);
        let mut facts = PropertyList::default();
        let (channel, stage) = (i18n::text(channel), i18n::text(stage));
        facts.fact("contact", tr!("contact-plan-summary", channel, stage, queue, site));
        if let Some(waited) = waited_ms {
            facts.fact("waited", duration(*waited));
        }
        let outline = format_outline(&self.preconditions, &self.consequences);
        let plan = tr!("plan-title", plan = self.name());
        format!("{plan}\n{outline}\n{}\n{}", facts.text(), self.freshness.footer())
    }

    fn inspect_command(&self) -> String {
        format!("quorumcall contact show {}", self.contact)
    }
}

#[cfg(test)]
mod tests {
    use acd::command::{Command, ConfigCommand, ContactCommand};
    use acd::config::{Overflow, QueueConfig};
    use acd::ids::{ContactId, QueueId};
    use acd::text::Label;
    use acd::time::Millis;
    use proto::api::v1::preview_response::Fate;
    use proto::api::v1::preview_response::fate::State;
    use proto::stored::v1::Channel;
    use test_node::{ADMIN, Fault, TestNode, preview_with, wall_time};

    use crate::commands::tests::assert_documented;
    use crate::testing::RunCli;

    fn queue(id: &str) -> QueueId {
        QueueId::new(id).expect("a slug")
    }

    /// Closes the queue `general`, with `closed` as the treatment of new contacts.
    fn close_queue(node: &TestNode, closed: Overflow) {
        let mut config =
            QueueConfig::new(queue("general"), Label::new("General").expect("a label"));
        config.closed = closed;
        let put = ConfigCommand::PutQueue { config, expected: None };
        let close = ConfigCommand::CloseQueue {
            queue: queue("general"),
            until: wall_time().plus(Millis::hours(1)),
            flush: false,
            expected: None,
        };
        let mut inside = node.state();
        inside.must_apply(ADMIN, put);
        inside.must_apply(ADMIN, close);
        drop(inside);
        node.refresh_dashboard();
    }

    #[test]
    fn waiting_contact_is_moved_to_another_queue() {
        let node = TestNode::with_live_work();
        let general = ["contact", "move", "c-3", "--to", "general"];
        let plan =
            node.run(&[&general[..], &["--dry-run", "-o", "json"]].concat()).assert_ok().json();
        assert_documented(&plan);
        assert_eq!(node.sent_commands(), []);
        let output = node.run(&[&general[..], &["--yes"]].concat()).assert_ok();
        assert!(
            output.out.contains("waits in general and keeps its arrival time"),
            "{}",
            output.out
        );
        assert!(output.out.ends_with("move c-3 to general: done\n"), "{}", output.out);
        assert!(matches!(node.sent_commands()[..], [Command::Contact(_)]));
        node.refresh_dashboard();
        let again = node.run(&[&general[..], &["--yes"]].concat());
        assert_eq!(again.error(), "E-PRECONDITION");
        let mail = node.run(&["contact", "move", "c-3", "--to", "post", "--yes"]);
        assert_eq!(mail.error(), "E-PRECONDITION");
        assert!(mail.err.contains("post does not accept voice contacts"), "{}", mail.err);
        let unknown_queue = node.run(&["contact", "move", "c-3", "--to", "nothing", "--yes"]);
        assert_eq!(unknown_queue.error(), "E-NOT-FOUND");
    }

    #[test]
    fn move_to_closed_queue_matches_plan() {
        let node = TestNode::with_live_work();
        let config = QueueConfig::new(queue("sales"), Label::new("Sales").expect("a label"));
        node.state().must_apply(ADMIN, ConfigCommand::PutQueue { config, expected: None });
        let to_general = ["contact", "move", "c-3", "--to", "general"];
        // The contact is in `billing` and would overflow straight back.
        for closed in [Overflow::Reject, Overflow::Queue(queue("billing"))] {
            close_queue(&node, closed);
            let output = node.run(&[&to_general[..], &["--yes"]].concat());
            assert_eq!(output.error(), "E-PRECONDITION");
            assert!(
                output.err.contains("the queue is closed and rejects such contacts"),
                "{output:?}"
            );
            let contact = ContactId::new("c-3").expect("a valid ID");
            let sent = ContactCommand::Move { contact, to: queue("general") };
            let refused = node.state().configure(sent).expect_err("closed");
            assert_eq!(refused.code(), "queue-closed");
        }
        for (closed, expected, place) in [
            (Overflow::Queue(queue("sales")), "waits in sales and keeps its", ("sales", "voice")),
            (Overflow::Callback, "called back when it opens", ("general", "callback")),
        ] {
            close_queue(&node, closed);
            let output = node.run(&[&to_general[..], &["--yes"]].concat()).assert_ok();
            assert!(
                output.out.contains("queue is CLOSED") && output.out.contains(expected),
                "{output:?}"
            );
            node.refresh_dashboard();
            let inside = node.state();
            let contact = inside.canned.contacts.iter().find(|contact| contact.id == "c-3");
            let contact = contact.expect("live");
            assert_eq!((&*contact.queue, crate::text::labels::channel(contact.channel())), place);
        }
    }

    /// Checks that a contact cannot be moved to a closed queue whose overflow queue is also closed.
    #[test]
    fn move_is_blocked_if_overflow_queue_is_closed() {
        let node = TestNode::with_live_work();
        let config = QueueConfig::new(queue("sales"), Label::new("Sales").expect("a label"));
        node.state().must_apply(ADMIN, ConfigCommand::PutQueue { config, expected: None });
        close_queue(&node, Overflow::Queue(queue("sales")));
        let close = ConfigCommand::CloseQueue {
            queue: queue("sales"),
            until: wall_time().plus(Millis::hours(1)),
            flush: false,
            expected: None,
        };
        node.state().must_apply(ADMIN, close);
        node.refresh_dashboard();
        let output = node.run(&["contact", "move", "c-3", "--to", "general", "--yes"]);
        assert_eq!(output.error(), "E-PRECONDITION");
        assert!(!output.out.contains("waits in sales"), "{}", output.out);
        assert_eq!(node.sent_commands(), []);
    }

    #[test]
    fn move_without_preview_warns_and_proceeds() {
        let node = TestNode::with_live_work();
        node.state().fault = Fault::NoPreviews;
        let output = node.run(&["contact", "move", "c-3", "--to", "general", "--yes"]).assert_ok();
        assert!(
            output.out.contains("no node can preview the effect at the moment"),
            "{}",
            output.out
        );
        assert!(output.out.ends_with("move c-3 to general: done\n"), "{}", output.out);
    }

    #[test]
    fn connected_callback_is_moved_as_voice_call() {
        let node = TestNode::with_live_work();
        let move_to_general =
            || node.run(&["contact", "move", "c-3", "--to", "general", "--dry-run"]);
        let plan_text = || {
            let mut inside = node.state();
            for contact in &mut inside.canned.contacts {
                contact.set_channel(Channel::Callback);
                contact.waits_as = Some(Channel::Voice.into());
            }
            for config in inside.canned.queues.iter_mut().filter_map(|queue| queue.config.as_mut())
            {
                config.channels = vec![Channel::Voice.into()];
            }
        };
        plan_text();
        let plan = move_to_general().assert_ok();
        assert!(plan.out.contains("general accepts voice contacts"), "{}", plan.out);
        close_queue(&node, Overflow::Reject);
        plan_text();
        let plan = move_to_general();
        assert!(plan.out.contains("the queue is closed and rejects such contacts"), "{plan:?}");
    }

    #[test]
    fn contact_waits_in_closed_queue_below_feature_level_3() {
        let node = TestNode::with_live_work();
        close_queue(&node, Overflow::Reject);
        node.state().canned.preview = Some(preview_with(Ok(Fate {
            queue: "general".into(),
            state: Some(State::Stage("queued".into())),
            contacts: 1,
            first: vec!["c-3".into()],
            ..Fate::default()
        })));
        let plan =
            node.run(&["contact", "move", "c-3", "--to", "general", "--dry-run"]).assert_ok();
        assert!(
            plan.out.contains("the queue is CLOSED, but the contact will still wait in it"),
            "{}",
            plan.out
        );
    }

    #[test]
    fn removal_needs_reason_and_withdraws_offer() {
        let node = TestNode::with_live_work();
        let remove = ["contact", "remove", "c-1", "--yes"];
        let unexplained = node.run(&remove);
        assert_eq!(unexplained.error(), "E-NEEDS-REASON");
        assert!(unexplained.out.contains("is withdrawn"), "{}", unexplained.out);
        node.run(&[&remove[..], &["--reason", "a test call"]].concat()).assert_ok();
        assert_eq!(node.state().centre.counts().0, 2);
        assert_eq!(node.run(&["contact", "remove", "c-9", "--yes"]).error(), "E-NOT-FOUND");
    }

    #[test]
    fn connected_contact_cannot_be_removed() {
        let node = TestNode::with_live_work();
        node.state().canned.contacts[0].stage = "connected".into();
        let id = node.state().canned.contacts[0].id.clone();
        node.state().canned.preview = Some(preview_with(Err("wrong-state")));
        let output = node.run(&["contact", "remove", &id, "--yes", "--reason", "x"]);
        assert_eq!(output.error(), "E-PRECONDITION");
        assert!(output.err.contains("the contact has already been answered"), "{}", output.err);
        assert_eq!(node.sent_commands(), []);
    }
}

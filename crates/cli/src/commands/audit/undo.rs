//! `quorumcall audit undo`: reverts all commands of an action.
//!
//! Objects that were changed again since are left alone, and the plan shows who changed them.

use std::io;

use acd::command::Command;
use clap::Args;
use i18n::tr;
use serde::Serialize;

use super::{parse_request, parse_since};
use crate::audit_log::{AuditListing, AuditRow, cluster_time_ago};
use crate::change::batch::send_each;
use crate::change::consent::{Confirmation, Consent};
use crate::change::flow::{ChangeFlow, Proposal, SentCommand};
use crate::change::outcome::Outcome;
use crate::change::preview::{Preview, preview_caveat};
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::options::{Options, ReadArgs};
use crate::output::{Freshness, Printable, Table, left, print};
use crate::terminal::Terminal;
use crate::text::sanitise;

/// Arguments of `quorumcall audit undo`.
#[derive(Debug, Args)]
pub struct AuditUndoArgs {
    /// Id of one of the action's requests, or the prefix that they share.
    #[arg(value_name = "ID", value_parser = parse_request)]
    pub request: String,
    /// How far back to search, in cluster time.
    #[arg(long, value_name = "DURATION", value_parser = parse_since, default_value = "24h")]
    pub since: u64,
    /// Confirmation and audit reason.
    #[command(flatten)]
    pub consent: Consent,
}

#[derive(Debug, Serialize)]
struct UndoPlan {
    freshness: Freshness,
    acts: Vec<UndoItem>,
    /// Descriptions of the effects on customers and queues.
    consequences: Vec<String>,
}

/// A command to undo.
#[derive(Debug, Serialize)]
struct UndoItem {
    command: &'static str,
    subject: String,
    /// The inverse command line.
    undo: String,
    /// The principal that has since changed the same object, if any.
    changed_by: Option<String>,
    #[serde(flatten)]
    outcome: Outcome,
    #[serde(skip)]
    back: Command,
}

impl UndoItem {
    /// Plans the undo of `entry`, given the `later` audit entries. Returns `None` if its command
    /// has no inverse.
    fn plan(entry: &AuditRow, later: &[AuditRow]) -> Option<Self> {
        let (undo, back) = (entry.undo_line()?, entry.back.clone()?);
        let inverse = entry.inverse.as_ref().map(|inverse| inverse.command);
        let is_same = |other: &&AuditRow| {
            let is_such = other.command == entry.command || Some(other.command) == inverse;
            let object = other.back.as_ref().and_then(Command::feature_object);
            let is_same_object = object.is_some() && object == back.feature_object();
            (is_same_object || is_such && other.about == entry.about) && other.refused.is_none()
        };
        let changed_by = later.iter().rfind(is_same).map(|other| other.principal.clone());
        let outcome = if changed_by.is_some() { Outcome::unchanged() } else { Outcome::planned() };
        let (command, subject) = (entry.command, entry.subject.clone());
        Some(Self { command, subject, undo, changed_by, outcome, back })
    }
}

impl UndoPlan {
    fn of(audit_log: AuditListing, request: &str) -> Self {
        let AuditListing { freshness, acts: entries, .. } = audit_log;
        let is_of_it =
            |entry: &AuditRow| entry.request.as_ref().is_some_and(|id| id.starts_with(request));
        let all = entries.iter().enumerate().filter(|(_, entry)| is_of_it(entry));
        let (mut acts, mut irreversible) = (Vec::new(), 0_usize);
        for (at, entry) in all {
            match UndoItem::plan(entry, &entries[at + 1..]) {
                Some(item) => acts.push(item),
                None => irreversible += usize::from(entry.refused.is_none()),
            }
        }
        let warning = (irreversible > 0).then(|| tr!("audit-undo-partial", number = irreversible));
        Self { freshness, acts, consequences: warning.into_iter().collect() }
    }

    /// Returns the commands that can still be undone.
    fn pending(&self) -> impl Iterator<Item = &UndoItem> {
        self.acts.iter().filter(|entry| entry.changed_by.is_none())
    }
}

pub(super) fn run(
    options: &Options,
    args: &AuditUndoArgs,
    terminal: &mut dyn Terminal,
) -> Result<CommandOutput, Failure> {
    let AuditUndoArgs { request, since, consent } = args;
    let conversation = ClusterConnection::open(options)?;
    let read = ReadArgs { linearizable: true };
    let from_ms = cluster_time_ago(&conversation, *since, read)?;
    let audit_log = AuditListing::read(&conversation, (from_ms, None), |_| true, usize::MAX, read)?;
    let mut plan = UndoPlan::of(audit_log, request);
    if plan.acts.is_empty() {
        let why = tr!("audit-undo-not-found", request);
        let remedy = tr!("audit-undo-not-found-remedy");
        return Err(Failure::not_found(tr!("error-nothing-changed"), why, remedy.into()));
    }
    let commands: Vec<Command> = plan.pending().map(|entry| entry.back.clone()).collect();
    if commands.is_empty() {
        return print(&plan, options.output).map(CommandOutput::from);
    }
    let forecast = Preview::request(&conversation, &commands);
    plan.consequences.extend(forecast.iter().flat_map(Preview::describe));
    plan.consequences.extend(preview_caveat(forecast.as_ref()));
    let count = commands.len();
    let proposal = Proposal {
        text: plan.table(),
        failed_precondition: None,
        confirmation: Confirmation::YesOrNo(tr!("audit-undo-confirm", count))
            .unless_rejected(forecast.as_ref()),
        needs_reason: false,
        report: plan,
    };
    let flow = ChangeFlow { options, consent, terminal, out: &mut io::sink() };
    flow.execute(proposal, |plan, reason, terminal| {
        let sent = conversation.request(|client| async move {
            Ok::<_, Failure>(send_each(&client, &commands, reason.as_ref(), terminal).await)
        })?;
        let failure = sent.iter().flatten().find_map(failure);
        let to_do = plan.acts.iter_mut().filter(|entry| entry.changed_by.is_none());
        for (entry, sent) in to_do.zip(sent) {
            entry.outcome = sent.map_or_else(Outcome::skipped, |sent| sent.outcome());
        }
        Ok(failure)
    })
}

/// Returns the failure of a command, or `None` if it succeeded.
fn failure(sent: &SentCommand) -> Option<Failure> {
    let failure = Failure::from_error(sent.reply.as_ref().err()?);
    Some(match failure.code {
        ErrorCode::OutcomeUnknown => {
            let whether = tr!("audit-undo-outcome-unknown");
            failure.with_unknown_outcome(whether, "`quorumcall audit list`", sent.request)
        }
        _ => Failure { what: tr!("audit-undo-incomplete").into(), ..failure },
    })
}

impl Printable for UndoPlan {
    fn table(&self) -> String {
        let mut table = Table::new([
            left("ACTION").wrappable(),
            left("UNDO WITH").wrappable(),
            left("OUTCOME"),
        ]);
        for UndoItem { command, subject, undo, changed_by, outcome, .. } in &self.acts {
            table.row([
                format!("{command} {subject}").trim_end().to_owned(),
                undo.strip_prefix("quorumcall ").unwrap_or(undo).to_owned(),
                match changed_by {
                    Some(who) => tr!("audit-undo-superseded", who),
                    None => outcome.describe(),
                },
            ]);
        }
        let more: String =
            self.consequences.iter().map(|text| format!("{}\n", sanitise(text))).collect();
        format!("{}{more}\n{}", table.text("no audit entries"), self.freshness.footer())
    }
}

#[cfg(test)]
mod tests {
    use acd::ids::AgentId;
    use test_node::TestNode;

    use crate::commands::tests::assert_documented;
    use crate::testing::{CliRun, RunCli};

    fn run(node: &TestNode, line: &str) -> CliRun {
        let output = node.run(&line.split(' ').collect::<Vec<_>>());
        node.refresh_audit_log();
        output
    }

    fn is_moved(node: &TestNode, agent: &str) -> bool {
        let agent = AgentId::new(agent).expect("a slug");
        node.state().centre.agent(&agent).expect("there").moved.is_some()
    }

    #[test]
    fn undo_reverts_whole_action_but_keeps_later_changes() {
        let node = TestNode::with_live_work();
        let for_an_hour = "--to general --for 1h --reason rush --yes";
        run(&node, &format!("agent move anna olha petro {for_an_hour}")).assert_ok();
        let audit_log = run(&node, "audit list -o json").assert_ok().json();
        let entries = audit_log["acts"].as_array().expect("acts").iter();
        let moves: Vec<_> = entries
            .filter(|entry| entry["command"] == "agent move")
            .map(|entry| entry["request"].as_str().expect("a valid ID").to_owned())
            .collect();
        assert_eq!(moves.len(), 3);
        let entry = &moves[0][..16];
        assert!(moves.iter().all(|id| id.starts_with(entry)), "{moves:?}");

        run(&node, "agent move petro --to billing --for 2h").assert_ok();
        let plan = run(&node, &format!("audit undo {entry} --dry-run -o json")).assert_ok().json();
        assert_documented(&plan);
        let changed = ["anna", "olha", "petro"].map(|agent| {
            let entries = plan["acts"].as_array().expect("acts");
            let is_match = |entry: &&serde_json::Value| {
                entry["subject"].as_str().is_some_and(|subject| subject.starts_with(agent))
            };
            entries.iter().find(is_match).expect("an audit entry")["changed_by"].clone()
        });
        assert_eq!(serde_json::json!(changed), serde_json::json!([null, null, "olena"]));
        assert_eq!(run(&node, &format!("audit undo {entry}")).error(), "E-NEEDS-YES");

        let done = run(&node, &format!("audit undo {entry} --yes")).assert_ok();
        assert!(done.out.contains("agent end-move anna"), "{}", done.out);
        assert_eq!(["anna", "olha", "petro"].map(|it| is_moved(&node, it)), [false, false, true]);
        let again = run(&node, &format!("audit undo {entry} --yes")).assert_ok();
        assert!(again.out.contains("skipped: since changed by olena"), "{}", again.out);
        assert_eq!(run(&node, "audit undo 0123456789abcdef").error(), "E-NOT-FOUND");
    }

    #[test]
    fn undo_restores_a_script_and_counts_the_changes_that_remain() {
        let node = TestNode::with_live_work();
        let centre = run(&node, "config export").assert_ok().out;
        let apply = |more: &str| {
            let file = node.write_file("centre.toml", &format!("{centre}\n{more}"));
            run(&node, &format!("apply -f {} --reason test --yes", file.display())).assert_ok();
            let log = run(&node, "audit list -o json").assert_ok().json();
            let last = log["acts"].as_array().and_then(|acts| acts.last()).expect("an entry");
            format!("audit undo {} --yes", &last["request"].as_str().expect("an ID")[..16])
        };
        let script = |name| {
            format!(
                "[[script]]\nid = 'a'\nname = '{name}'\nstep = [{{ id = 'a', say = 'Hi', end = 'b' }}]\n"
            )
        };
        let name = || node.state().centre.scripts().next().map(|it| it.script.name.to_string());
        let undo_creation = apply(&script("First"));
        let undo_change = apply(&(script("Second") + "[[skill]]\nid = 'new'\nname = 'New'"));

        // The web app sends such changes as one action.
        if let [.., skill, script] = &mut node.state().canned.audit[..] {
            let request = script.record.as_ref().and_then(|record| record.request.clone());
            skill.record.as_mut().expect("a record").request = request;
        }
        let done = run(&node, &undo_change).assert_ok().out;
        assert!(done.contains("have no undo, and remain: 1"), "{done}");
        assert_eq!(name().as_deref(), Some("First"));
        assert!(run(&node, &undo_creation).assert_ok().out.contains("skipped"));
        assert_eq!(name().as_deref(), Some("First"));
    }

    #[test]
    fn undo_restores_each_agents_own_queues() {
        let node = TestNode::with_live_work();
        run(&node, "agent move olha --serve billing=2,general=1 --reason usual --yes").assert_ok();
        run(&node, "agent move anna olha --to post --reason mail --yes").assert_ok();
        let audit_log = run(&node, "audit list -o json").assert_ok().json();
        let last = audit_log["acts"]
            .as_array()
            .and_then(|entries| entries.last())
            .expect("an audit entry");
        let entry = &last["request"].as_str().expect("a valid ID")[..16];
        run(&node, &format!("audit undo {entry} --yes")).assert_ok();
        let serves = |agent: &str| {
            let agent = AgentId::new(agent).expect("a slug");
            let inside = node.state();
            let queues = inside.centre.agent(&agent).expect("there").queues().to_vec();
            queues.iter().map(|a| format!("{} {}", a.queue, a.grade.get())).collect::<Vec<_>>()
        };
        assert_eq!(serves("anna"), ["billing 1"]);
        assert_eq!(serves("olha"), ["billing 2", "general 1"]);
    }
}

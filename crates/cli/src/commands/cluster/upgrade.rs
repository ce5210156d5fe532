//! `quorumcall cluster finalize-upgrade`.

use std::io::Write;

use acd::text::Label;
use clap::Args;
use i18n::{localise_static, tr};
use serde::Serialize;

use crate::change::consent::{Confirmation, Consent};
use crate::change::flow::{ChangeFlow, Proposal, SentCommand};
use crate::change::outcome::Outcome;
use crate::change::plan::{Plan, PlanReport};
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::options::Options;
use crate::output::{Table, left, print, right};
use crate::status::{BlockingNode, StatusReport, UpgradeProgress, format_blockers};
use crate::terminal::Terminal;
use crate::text::sanitise;

/// Arguments of `quorumcall cluster finalize-upgrade`.
#[derive(Debug, Args)]
pub struct FinalizeUpgradeArgs {
    /// Confirmation and audit reason.
    #[command(flatten)]
    pub consent: Consent,
}

#[derive(Debug, Serialize)]
struct UpgradePlan {
    /// The active feature level.
    now: u32,
    /// The feature level after the upgrade. `None` if there is no higher level.
    next: Option<u32>,
    state: &'static str,
    waits_for: Vec<BlockingNode>,
    nodes: Vec<PlannedNode>,
    /// The behaviour that changes with the next level, without a change of the configuration.
    changes: Vec<&'static str>,
}

/// Returns the defaults that change when a cluster reaches `level`.
fn changed_defaults(level: u32) -> Vec<&'static str> {
    if level != acd::level::OUTBOUND_GATE {
        return Vec::new();
    }
    vec![
        tr!("upgrade-change-outbound-gate"),
        tr!("upgrade-change-incomplete-numbers"),
        tr!("upgrade-change-campaign-limits"),
        tr!("upgrade-change-campaign-previews"),
        tr!("upgrade-change-revoked-agents"),
        tr!("upgrade-change-hot-desking"),
        tr!("upgrade-change-sign-in"),
        tr!("upgrade-change-join-tokens"),
        tr!("upgrade-change-local-access"),
        tr!("upgrade-change-call-privacy"),
        tr!("upgrade-change-channel-targets"),
        tr!("upgrade-change-agent-initiated"),
        tr!("upgrade-change-agent-time"),
        tr!("upgrade-change-voice-only"),
        tr!("upgrade-change-site-trunks"),
        tr!("upgrade-change-work-sites"),
        tr!("upgrade-change-drains"),
        tr!("upgrade-change-contact-files"),
        tr!("upgrade-change-rescue"),
        tr!("upgrade-change-late-results"),
        tr!("upgrade-change-island-mode"),
        tr!("upgrade-change-lookups"),
        tr!("upgrade-change-cookies"),
        tr!("upgrade-change-centre-name"),
        tr!("upgrade-change-blocks"),
        tr!("upgrade-change-fallback-queue"),
        tr!("upgrade-change-waiting-chats"),
        tr!("upgrade-change-agents-work"),
        tr!("upgrade-change-backups"),
        tr!("upgrade-change-erased-list"),
        tr!("upgrade-change-recordings"),
    ]
}

/// A member and the feature level that it supports.
#[derive(Debug, Serialize)]
struct PlannedNode {
    id: u64,
    site: String,
    state: &'static str,
    program: Option<String>,
    rules_known: Option<u32>,
}

impl UpgradePlan {
    fn of(status: &StatusReport) -> Self {
        let UpgradeProgress { state, next, waits_for } = status.upgrade.clone();
        let nodes = status.nodes.iter().map(|row| PlannedNode {
            id: row.id,
            site: row.site.clone(),
            state: row.state,
            program: row.program.clone(),
            rules_known: row.rules_known,
        });
        let changes = next.map(changed_defaults).unwrap_or_default();
        Self { now: status.rules, next, state, waits_for, nodes: nodes.collect(), changes }
    }
}

impl Plan for UpgradePlan {
    fn name(&self) -> String {
        let now = self.now;
        match self.next {
            Some(next) => tr!("upgrade-level-change", now, next),
            None => tr!("upgrade-level", now),
        }
    }

    fn text(&self) -> String {
        let mut table = Table::new([
            right("NODE"),
            left("SITE"),
            left("STATE"),
            left("VERSION"),
            right("LEVEL"),
        ]);
        for node in &self.nodes {
            table.row([
                node.id.to_string(),
                sanitise(&node.site).into_owned(),
                localise_static(node.state).into(),
                sanitise(node.program.as_deref().unwrap_or_default()).into_owned(),
                node.rules_known.map(|supported| supported.to_string()).unwrap_or_default(),
            ]);
        }
        let then = match self.next {
            Some(next) => tr!("upgrade-plan-irreversible", now = self.now, next),
            None => self.name(),
        };
        let mut text = table.text("no nodes") + "\n";
        if !self.changes.is_empty() {
            let changes = self.changes.join("\n- ");
            text += &format!("{}\n- {changes}\n\n", tr!("upgrade-changes"));
        }
        format!("{text}{then}\n")
    }

    fn failed_precondition(&self) -> Option<Failure> {
        let failure = |why: String, remedy: &str| {
            Failure::new(ErrorCode::Precondition, tr!("upgrade-blocked"), why, remedy)
        };
        match (self.state, self.next) {
            ("unknown", _) => Some(failure(
                tr!("upgrade-node-too-old-cause").into(),
                tr!("upgrade-node-too-old-remedy"),
            )),
            ("waits", Some(next)) => Some(failure(
                tr!("upgrade-blocked-cause", next, nodes = format_blockers(&self.waits_for)),
                tr!("upgrade-blocked-remedy"),
            )),
            _ => None,
        }
    }

    fn inspect_command(&self) -> String {
        "quorumcall cluster status".into()
    }

    fn success_hint(&self) -> String {
        format!(" {}", tr!("upgrade-level-hint"))
    }

    fn uncertainty(&self) -> String {
        tr!("upgrade-in-doubt").into()
    }

    fn format_outcome(&self, outcome: &Outcome) -> String {
        match self.next {
            None => {
                let now = self.now;
                let all = tr!("upgrade-nothing-to-finalise", now);
                format!("{all}\n")
            }
            Some(_) => format!("{}: {}\n", self.name(), outcome.describe()),
        }
    }
}

/// Plans, confirms and finalises an upgrade to the next feature level.
pub(crate) fn run(
    options: &Options,
    args: &FinalizeUpgradeArgs,
    terminal: &mut dyn Terminal,
    out: &mut dyn Write,
) -> Result<CommandOutput, Failure> {
    let conversation = ClusterConnection::open(options)?;
    let status = StatusReport::query(&conversation, true)?;
    let plan = UpgradePlan::of(&status);
    let failed_precondition = plan.failed_precondition();
    if plan.next.is_none() && failed_precondition.is_none() && !args.consent.dry_run {
        let report = PlanReport { plan, outcome: Outcome::unchanged() };
        return print(&report, options.output).map(CommandOutput::from);
    }
    // Without a higher level there is nothing to confirm.
    let next = plan.next.unwrap_or(plan.now);
    let proposal = Proposal {
        text: plan.text(),
        failed_precondition,
        confirmation: Confirmation::YesOrNo(tr!("upgrade-confirm", next)),
        needs_reason: true,
        report: PlanReport::planned(plan),
    };
    let flow = ChangeFlow { options, consent: &args.consent, terminal, out };
    flow.execute(proposal, |report, reason, _| {
        let reason = reason.as_ref().map(Label::as_str);
        let sent = SentCommand::send_with(&conversation, |client, request| async move {
            client.finalize_upgrade(next, request, reason).await
        })?;
        report.outcome = sent.outcome();
        Ok(sent.failure(&report.plan))
    })
}

#[cfg(test)]
mod tests;

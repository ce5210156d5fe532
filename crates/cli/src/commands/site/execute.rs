//! Executes site operations.

use std::io::Write;

use acd::level;
use acd::time::Millis;
use i18n::{localise_static, tr};
use serde::Serialize;

use super::impact::{self, ImpactReport};
use super::plan::{SiteAction, SitePlan};
use super::{SitePlanArgs, wait};
use crate::audit_log::attribute_stale_plan;
use crate::change::consent::Confirmation;
use crate::change::flow::{ChangeFlow, Proposal, SentCommand};
use crate::change::outcome::Outcome;
use crate::change::plan::{Plan, stale_plan};
use crate::change::preview::Preview;
use crate::commands::rebalance::wording::prediction_without;
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::options::Options;
use crate::output::Printable;
use crate::status::read_cluster_linearizable;
use crate::terminal::Terminal;
use crate::text::sanitise;

/// The feature level from which other sites take over the callbacks of a site that is declared
/// lost. From this level, a site that is already lost can therefore still be declared lost.
const CALLBACK_TAKEOVER_LEVEL: u32 = level::INGRESS_FAILOVER;

/// The shortest possible deadline of a drain or planned failover.
const DEADLINE_MIN: Millis = Millis(1);

/// The plan of a site operation, such as a drain or failover, and its outcome.
#[derive(Debug, Serialize)]
struct SiteOperationReport {
    plan: SitePlan,
    outcome: Outcome,
    /// The site's current state, if known.
    state: Option<&'static str>,
}

impl Printable for SiteOperationReport {
    fn table(&self) -> String {
        let state = self.state.map(|state| tr!("site-check-state", state = localise_static(state)));
        let state = state.map(|state| format!("; {state}")).unwrap_or_default();
        format!("{}: {}{state}\n", self.plan.name(), self.outcome.describe())
    }
}

/// Plans, confirms and executes a site operation. If `wait` is set, waits until the site is
/// drained.
pub(super) fn run_action(
    options: &Options,
    args: &SitePlanArgs,
    action: SiteAction,
    wait: bool,
    terminal: &mut dyn Terminal,
    out: &mut dyn Write,
) -> Result<CommandOutput, Failure> {
    let SitePlanArgs { site, expected, consent } = args;
    let conversation = ClusterConnection::open(options)?;
    let (freshness, found) = impact::read(&conversation, site, true)?;
    let feature_level = match action {
        SiteAction::DeclareLost { .. } => read_cluster_linearizable(&conversation)?.version,
        _ => 0,
    };
    let leaves_callbacks = feature_level >= CALLBACK_TAKEOVER_LEVEL;
    // An older cluster cannot rescue callers, but its site must still be declared lost.
    let action = match (1..level::CONTINUITY).contains(&feature_level) {
        true => SiteAction::DeclareLost { rescue: false },
        false => action.supported_by(&found),
    };
    // Preview the deadline as if it were now, since future calls are unknown.
    let command = action.with_deadline(DEADLINE_MIN).command(site.clone(), found.revision);
    let forecast = Preview::request_with_horizon(&conversation, [&command], DEADLINE_MIN);
    let mut plan =
        SitePlan::new(site, action, freshness, found, leaves_callbacks, forecast.as_ref());
    if matches!(action, SiteAction::Drain { .. } | SiteAction::Failover { .. })
        && plan.scenario == impact::ImpactScenario::WithoutSite
    {
        plan.consequences.extend(prediction_without(&conversation, site.as_str()));
    }
    if matches!(action, SiteAction::DeclareLost { rescue: true })
        && feature_level >= level::CALLER_CONTINUITY
    {
        plan.restrict_to_interrupted_calls(forecast.as_ref());
    }
    let stale = stale_plan(&tr!("site-named", site), plan.revision, *expected);
    let proposal = Proposal {
        text: plan.text(),
        failed_precondition: stale.or_else(|| plan.failed_precondition()),
        confirmation: Confirmation::Name { name: site.to_string(), action: action.verb_phrase() }
            .unless_rejected(forecast.as_ref()),
        needs_reason: action.needs_reason(),
        report: SiteOperationReport { plan, outcome: Outcome::planned(), state: None },
    };
    let flow = ChangeFlow { options, consent, terminal, out };
    flow.execute(proposal, |report, reason, terminal| {
        let command = action.command(site.clone(), report.plan.revision);
        let sent = SentCommand::command(&conversation, &command, reason.as_ref())?;
        report.outcome = sent.outcome();
        let mut failure = sent.failure(&report.plan);
        match &mut failure {
            Some(failure) if failure.code == ErrorCode::StalePlan => {
                // Best effort: the plan is stale even if this read fails.
                if let Ok((_, now)) = impact::read(&conversation, site, true) {
                    failure.why =
                        sanitise(&describe_changes(&report.plan.impact, &now)).into_owned();
                }
                attribute_stale_plan(
                    failure,
                    &conversation,
                    &command,
                    report.plan.freshness.now_ms,
                );
            }
            Some(_) => {}
            None if wait => match wait::wait_until_drained(&conversation, site, terminal) {
                Ok(()) => report.state = Some("drained"),
                Err(ended) => failure = Some(ended),
            },
            // The change succeeded, so a failed read only omits the state.
            None => {
                let now = impact::read(&conversation, site, true);
                report.state = now.ok().map(|(_, now)| now.state);
            }
        }
        Ok(failure)
    })
}

/// Describes how a site's state and impact have changed since the plan was made.
fn describe_changes(planned: &ImpactReport, current: &ImpactReport) -> String {
    let mut all =
        vec![tr!("site-diff-revision", before = planned.revision, now = current.revision)];
    if planned.state != current.state {
        let (before, current) = (localise_static(planned.state), localise_static(current.state));
        all.push(tr!("site-diff-state", before, now = current));
    }
    match (planned.drain.is_some(), current.drain.is_some()) {
        (false, true) => all.push(tr!("site-diff-drain-started").into()),
        (true, false) => all.push(tr!("site-drain-ended").into()),
        _ => {}
    }
    if all.len() == 1 {
        let reason = tr!("site-diff-other");
        all.push(reason.into());
    }
    all.join("; ")
}

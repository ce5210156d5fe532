//! Starts a drill.

use std::io::Write;

use acd::command::{DrillCommand, SiteCommand};
use acd::drill::{DrillPlan, Scenario, TestCall};
use acd::ids::{Revision, SiteId};
use acd::reply::Reply;
use acd::text::Label;
use acd::time::Millis;
use centre_file::DEFAULT_DRILL_DURATION;
use client::ClientError;
use i18n::{localise_received, tr};
use proto::api::v1 as api;
use serde::Serialize;

use super::plan::{DrillProposal, island_precondition};
use super::report::{DrillSummary, Report};
use super::{DrillArgs, DrillRequest, follow, markdown, parse_drill_span, stop_rule};
use crate::change::consent::{Confirmation, prompt_failed};
use crate::change::flow::{ChangeFlow, Proposal, SentCommand};
use crate::change::outcome::Outcome;
use crate::change::plan::{Plan, stale_plan};
use crate::change::preview::Preview;
use crate::commands::rebalance::wording::prediction_without;
use crate::commands::site::{ImpactReport, read_impact};
use crate::connection::ClusterConnection;
use crate::connection::access::addresses;
use crate::connection::island::QUERY_TIMEOUT;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::options::Options;
use crate::options::values::parse_reason;
use crate::output::Printable;
use crate::status::read_cluster_linearizable;
use crate::terminal::Terminal;
use crate::text::sanitise;

/// A drill's plan and outcome, and its report if the command waited for it.
#[derive(Debug, Serialize)]
struct DrillOutput {
    plan: DrillProposal,
    outcome: Outcome,
    /// The drill's id. `None` if it did not start or the outcome is unknown.
    id: Option<u64>,
    /// The report. `None` if the command did not wait.
    drill: Option<DrillSummary>,
}

impl Printable for DrillOutput {
    fn table(&self) -> String {
        match (&self.drill, self.id) {
            (Some(drill), _) => markdown::markdown(drill),
            (None, Some(id)) => {
                let started = tr!("drill-started", id, site = self.plan.scenario.target());
                format!("{started}\n")
            }
            (None, None) => format!("{}: {}\n", self.plan.name(), self.outcome.describe()),
        }
    }
}

/// A drill's duration and objective.
pub(super) struct DrillObjective {
    pub duration: Millis,
    pub objective: Option<Label>,
}

impl DrillObjective {
    /// Prompts for the values missing from the command line.
    fn of(args: &DrillArgs, terminal: &mut dyn Terminal) -> Result<Self, Failure> {
        let (mut duration, mut objective) = (args.duration, args.objective.clone());
        if !args.consent.yes && !args.consent.dry_run {
            if duration.is_none() {
                let prompt = tr!("drill-duration-prompt");
                duration = prompt_parsed(terminal, prompt, parse_drill_span)?;
            }
            if objective.is_none() {
                let prompt = tr!("drill-objective-prompt");
                objective = prompt_parsed(terminal, prompt, parse_reason)?;
            }
        }
        Ok(Self { duration: duration.unwrap_or(DEFAULT_DRILL_DURATION), objective })
    }
}

/// Prompts until the answer parses. Returns `None` for an empty answer.
fn prompt_parsed<T>(
    terminal: &mut dyn Terminal,
    prompt: &str,
    parse: fn(&str) -> Result<T, String>,
) -> Result<Option<T>, Failure> {
    let mut current_prompt = prompt.to_owned();
    loop {
        let text =
            terminal.prompt_if_typed(&current_prompt).map_err(|error| prompt_failed(&error))?;
        match parse(text.trim()) {
            Ok(value) => return Ok(Some(value)),
            Err(_) if text.trim().is_empty() => return Ok(None),
            Err(why) => current_prompt = format!("{why}. {prompt}"),
        }
    }
}

/// Asks whether to accept the overload that the drill may cause. Only the console asks, because a
/// drill that starts from a key has no `--accept-load`.
fn confirm_overload(
    impact: &ImpactReport,
    args: &DrillArgs,
    terminal: &mut dyn Terminal,
) -> Result<bool, Failure> {
    let may_prompt = terminal.is_console() && !args.consent.yes && !args.consent.dry_run;
    let Some(overload) = impact.overload().filter(|it| may_prompt && it.involves_site) else {
        return Ok(false);
    };
    let warning = tr!("drill-overload-warning", site = args.site, loads = overload.summary);
    terminal.confirm(&warning, tr!("drill-overload-prompt")).map_err(|error| prompt_failed(&error))
}

/// Plans, confirms, starts and follows a drill.
pub(super) fn run_drill(
    options: &Options,
    request: &DrillRequest<'_>,
    terminal: &mut dyn Terminal,
    out: &mut dyn Write,
) -> Result<CommandOutput, Failure> {
    request.check()?;
    let DrillRequest { scenario, args, .. } = request;
    let DrillArgs { site, consent, .. } = args;
    let is_site_loss = matches!(scenario, Scenario::SiteLoss { .. });
    let aim = DrillObjective::of(args, terminal)?;
    let conversation = ClusterConnection::open(options)?;
    let (freshness, impact) = read_impact(&conversation, site, true)?;
    let accepts_load = request.accepts_load || confirm_overload(&impact, args, terminal)?;
    let request = &DrillRequest { accepts_load, ..request.clone() };
    let cluster = read_cluster_linearizable(&conversation)?;
    let lost = SiteCommand::DeclareLost { site: site.clone(), expected: None };
    // A user who may start a drill is not necessarily allowed to declare a site lost.
    let loss = is_site_loss.then(|| Preview::request(&conversation, [&lost.into()]));
    let loss = loss.flatten().filter(|it| it.refusal().is_none());
    let mut plan = DrillProposal::new(request, &aim, freshness, impact, &cluster, loss.as_ref());
    if is_site_loss {
        plan.consequences.extend(prediction_without(&conversation, site.as_str()));
    }
    if request.island {
        let response = conversation.request(|client| async move {
            Ok::<_, Failure>(client.islands(QUERY_TIMEOUT).await)
        })?;
        plan.preconditions.extend(island_precondition(site.as_str(), aim.duration, response));
    }
    let stale = stale_plan(&tr!("site-named", site), plan.revision, args.expected);
    let is_here = is_site_loss && options.visit.is_some() && plan.freshness.site == site.as_str();
    let cuts_off = || is_here.then(|| check_operator_lockout(&conversation, &cluster, site))?;
    let failed_precondition = stale.or_else(|| plan.failed_precondition()).or_else(cuts_off);
    let proposal = Proposal {
        text: plan.text(),
        failed_precondition,
        confirmation: Confirmation::Name {
            name: site.to_string(),
            action: match scenario {
                Scenario::SiteLoss { .. } if request.island => tr!("drill-confirm-partition"),
                Scenario::SiteLoss { .. } => tr!("drill-confirm-loss"),
                Scenario::PbxLoss { .. } => tr!("drill-confirm-pbx"),
                Scenario::LinkLoss { .. } => tr!("drill-confirm-link"),
            },
        },
        needs_reason: true,
        report: DrillOutput { plan, outcome: Outcome::planned(), id: None, drill: None },
    };
    let flow = ChangeFlow { options, consent, terminal, out };
    flow.execute(proposal, |run, reason, terminal| {
        // Create the client before starting, because the current node may be at the drilled site.
        let others = conversation
            .request(|_| async { follow::other_sites_client(&conversation, &cluster, scenario) })?;
        let command = start(request, aim, run.plan.revision).into();
        let reason = reason.as_ref().map(Label::as_str);
        let way = &others;
        let started = SentCommand::send_with(&conversation, |client, request| async move {
            // `client` may be able to reach only the drilled site.
            match client.administer_as(request.clone(), &command, reason).await {
                Err(ClientError::Unknown { .. }) => {
                    way.administer_as(request, &command, reason).await
                }
                definite => definite,
            }
        })?;
        run.outcome = started.outcome();
        run.id = match &started.reply {
            Ok(committed) => match committed.reply {
                Reply::DrillStarted { drill, .. } => Some(drill.0),
                _ => None,
            },
            Err(_) => None,
        };
        match (started.failure(&run.plan), run.id) {
            (None, Some(number)) if !args.no_wait => {
                let followed = conversation
                    .request(|_| follow::wait_until_finished(others, number, terminal))?;
                let follow::FollowResult { response: answer, longest_gap_ms } = followed;
                let drill = Report::of(answer, Some(longest_gap_ms))?.drill;
                let failure = failure_of(&drill, number);
                run.drill = Some(drill);
                Ok(failure)
            }
            (failure, _) => Ok(failure),
        }
    })
}

/// Rejects a drill of the site that hosts the operator's SSH session, unless a node at another site
/// accepts that session. Otherwise the operator could neither confirm that the drill started nor
/// follow it.
fn check_operator_lockout(
    connection: &ClusterConnection,
    cluster: &api::ClusterStatus,
    site: &SiteId,
) -> Option<Failure> {
    // Save the addresses now: the operator may disconnect during the partition.
    connection.identity().remember(&addresses(cluster));
    let answer = connection.request(|_| async {
        let scenario = Scenario::SiteLoss { site: site.clone() };
        let others = follow::other_sites_client(connection, cluster, &scenario)?;
        Ok::<_, Failure>(others.ask(api::GetClusterRequest::default()).await?)
    });
    answer.is_err().then(|| {
        Failure::new(
            ErrorCode::Precondition,
            tr!("drill-not-started"),
            tr!("drill-own-site-cause", site),
            tr!("drill-own-site-remedy"),
        )
    })
}

fn start(request: &DrillRequest<'_>, aim: DrillObjective, revision: u64) -> DrillCommand {
    let args = request.args;
    let number = args.test_number.clone();
    let plan = DrillPlan {
        scenario: request.scenario.clone(),
        duration: aim.duration,
        objective: aim.objective,
        stop: stop_rule(&args.abort_if),
        overload: request.accepts_load,
        test_call: args.test_call.clone().map(|queue| TestCall { queue, number }),
    };
    let expected = Some(Revision(revision));
    match request.island {
        true => DrillCommand::Isolate { plan, expected },
        false => DrillCommand::Start { plan, expected },
    }
}

/// Returns the failure of a finished drill, or `None` if it passed.
fn failure_of(drill: &DrillSummary, drill_id: u64) -> Option<Failure> {
    let aborted = drill.aborted.as_ref().map(|aborted| {
        Failure::new(
            ErrorCode::DrillAborted,
            tr!("drill-aborted", drill = drill_id),
            sanitise(&format!("{}: {}", aborted.by, localise_received(&aborted.why))).into_owned(),
            tr!("drill-aborted-remedy", drill = drill_id),
        )
    });
    // Lost operations are worse than an abort.
    let lost = drill.acknowledged_operations_lost.filter(|lost| *lost > 0).map(|lost| {
        let what = tr!("drill-data-lost", drill = drill_id);
        let why = tr!("drill-data-lost-cause", count = lost, site = drill.scenario.target());
        let remedy = tr!("drill-data-lost-remedy", drill = drill_id);
        Failure::new(ErrorCode::DrillLost, what, why, remedy)
    });
    let failure = lost.or(aborted).or_else(|| missing_island_failure(drill, drill_id));
    failure.or_else(|| test_call_failure(drill, drill_id))
}

/// Returns a failure if the drill's test call was not answered during the fault.
fn test_call_failure(drill: &DrillSummary, drill_id: u64) -> Option<Failure> {
    let call = drill.test_call.as_ref().filter(|call| call.answered_ms.is_none())?;
    let queue = &call.queue;
    let (cause, remedy) = match call.enqueued_ms {
        Some(_) => {
            (tr!("drill-test-call-unanswered", queue), tr!("drill-test-call-unanswered-remedy"))
        }
        None => (tr!("drill-test-call-missing", queue), tr!("drill-test-call-missing-remedy")),
    };
    Some(Failure::new(
        ErrorCode::DrillTestCall,
        tr!("drill-failed", drill = drill_id),
        cause,
        remedy,
    ))
}

/// Returns a failure if the site of an island drill is back in service without having entered
/// island mode.
fn missing_island_failure(drill: &DrillSummary, drill_id: u64) -> Option<Failure> {
    let island = drill.island.as_ref()?;
    (island.given_back.is_empty() && drill.times.full_return_ms.is_some()).then(|| {
        Failure::new(
            ErrorCode::DrillNoIsland,
            tr!("drill-failed", drill = drill_id),
            tr!("drill-no-island-cause", site = drill.scenario.target()),
            tr!("drill-no-island-remedy"),
        )
    })
}

#[cfg(test)]
mod tests {
    use test_node::{ADMIN, Fault, TestNode};

    use super::*;

    #[test]
    fn island_drill_fails_if_site_started_no_island() {
        use proto::stored::v1 as stored;
        let failure = |island, islands| {
            let site = stored::SiteLoss { site: "kyiv".into() };
            let scenario = Some(stored::drill_plan::Scenario::SiteLoss(site));
            let plan = Some(stored::DrillPlan { scenario, ..Default::default() });
            let drill = stored::Drill { plan, island, active_ms: Some(9), ..Default::default() };
            let report = api::DrillReport { drill: Some(drill), islands, ..Default::default() };
            let drill = DrillSummary::of(report, None).expect("a complete report");
            failure_of(&drill, 1).map(|failure| failure.code)
        };
        assert_eq!(failure(true, Vec::new()), Some(ErrorCode::DrillNoIsland));
        assert_eq!(failure(true, vec![stored::GivenBack::default()]), None);
        assert_eq!(failure(false, Vec::new()), None);
    }

    #[test]
    fn drill_fails_unless_its_test_call_was_answered() {
        use proto::stored::v1 as stored;
        let summary = |test_call| {
            let site = stored::PbxLoss { site: "kyiv".into() };
            let plan = Some(stored::DrillPlan {
                scenario: Some(stored::drill_plan::Scenario::PbxLoss(site)),
                test_call: Some(stored::TestCall { queue: "drills".into(), number: None }),
                ..Default::default()
            });
            let drill = Some(stored::Drill { id: 1, plan, test_call, ..Default::default() });
            DrillSummary::of(api::DrillReport { drill, ..Default::default() }, None).unwrap()
        };
        let code = |call| failure_of(&summary(call), 1).map(|failure| failure.code);
        let enqueued = stored::drill::TestCallResult { site: "lviv".into(), ..Default::default() };
        assert_eq!(code(None), Some(ErrorCode::DrillTestCall));
        assert_eq!(code(Some(enqueued.clone())), Some(ErrorCode::DrillTestCall));
        let (answered_ms, agent) = (Some(2_000), Some("anna".into()));
        let answered = Some(stored::drill::TestCallResult { answered_ms, agent, ..enqueued });
        assert_eq!(code(answered.clone()), None);
        let report = markdown::markdown(&summary(answered));
        assert!(report.starts_with("# Drill 1: loss of the PBX at kyiv"), "{report}");
        assert!(report.contains("answered by anna"), "{report}");
    }

    #[test]
    fn drill_of_own_site_requires_another_reachable_site() {
        let kyiv = TestNode::start();
        let lviv = kyiv.start_peer();
        let nodes = [("kyiv", &kyiv), ("lviv", &lviv)].map(|(site, node)| api::NodeStatus {
            site: site.into(),
            address: node.address.to_string(),
            ..api::NodeStatus::default()
        });
        let cluster = api::ClusterStatus { nodes: nodes.into(), ..api::ClusterStatus::default() };
        for node in [&kyiv, &lviv] {
            node.state().canned.cluster = Some(cluster.clone());
        }
        let options = Options::with_identity(kyiv.identity(ADMIN, &[kyiv.address]));
        let conversation = ClusterConnection::open(&options).expect("an identity");
        let local_site = SiteId::new("kyiv").expect("a slug");
        let obstacle = || check_operator_lockout(&conversation, &cluster, &local_site);
        assert!(obstacle().is_none());
        lviv.state().fault = Fault::Unavailable;
        let refused = obstacle().expect("only the Kyiv node responds");
        assert_eq!(refused.code, ErrorCode::Precondition);
        assert!(refused.remedy.contains("log in at another site"), "{refused}");
    }
}

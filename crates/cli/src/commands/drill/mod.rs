//! `quorumcall drill`: failover drills.
//!
//! ```text
//! read (linearizable) → plan: preconditions, impact, consequences → confirmation → Start → follow
//!                       (ten reads per second, to measure the outage) → report
//! ```
//!
//! A drill runs in the cluster: it continues and ends without this process, and the cluster keeps
//! its report. This process adds its own measurements.

mod follow;
mod former_goals;
mod goals;
mod markdown;
mod plan;
mod report;
mod run;
mod scenario;
mod schedule;

use std::io::Write;

use acd::command::DrillCommand;
use acd::config::PhoneNumber;
use acd::drill::{Scenario, StopRule};
use acd::ids::{DrillId, QueueId, SiteId};
use acd::limits::{DRILL_MAX, DRILL_MIN};
use acd::text::Label;
use acd::time::Millis;
use clap::{Args, Subcommand};
use i18n::tr;
use proto::api::v1 as api;
use serde::Serialize;

use self::report::{DrillSummary, Report};
use crate::change::consent::{Confirmation, Consent, no_reason};
use crate::change::flow::{ChangeFlow, Proposal, SentCommand};
use crate::change::outcome::Outcome;
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::noun::{Effect, Noun};
use crate::options::values::{parse_duration, parse_queue, parse_reason, parse_site};
use crate::options::{Options, ReadArgs};
use crate::output::{
    Freshness, Printable, Table, duration, left, missing_field_failure, print, right, time,
};
use crate::terminal::Terminal;

pub use self::goals::{OFFER_GOALS_MS, detection_goal_ms};

/// Drill subcommands.
#[derive(Debug, Subcommand)]
pub enum DrillVerb {
    /// Run a failure drill after previewing its impact, and report the results.
    #[command(subcommand)]
    Run(DrillRun),
    /// List recent drills, oldest first.
    List(ReadArgs),
    /// List the drill schedules with their next and last runs.
    Schedule(ReadArgs),
    /// Show a drill report as Markdown, or as JSON with `-o json`.
    Show(DrillShowArgs),
    /// Abort a drill; the site reconnects within seconds.
    Abort(DrillAbortArgs),
}

/// Drill scenarios.
#[derive(Debug, Subcommand)]
#[allow(clippy::enum_variant_names, reason = "the variants name the subcommands")]
pub enum DrillRun {
    /// Simulate the loss of a site: its nodes disconnect for a set time, then reconnect
    /// automatically.
    ///
    /// The drill ends automatically, even if this command exits. Ctrl-C only stops the progress
    /// output.
    SiteLoss(SiteLossArgs),
    /// Simulate the loss of a site's PBX: it rejects new calls, so that the carrier fails over.
    PbxLoss(DrillArgs),
    /// Simulate a failed link: the nodes of two sites drop each other's traffic.
    LinkLoss(LinkLossArgs),
}

impl DrillRun {
    fn request(&self) -> DrillRequest<'_> {
        let (scenario, island, args) = match self {
            Self::SiteLoss(SiteLossArgs { drill, island }) => {
                (Scenario::SiteLoss { site: drill.site.clone() }, *island, drill)
            }
            Self::PbxLoss(drill) => (Scenario::PbxLoss { site: drill.site.clone() }, false, drill),
            Self::LinkLoss(LinkLossArgs { drill, other }) => {
                let (site, other) = (drill.site.clone(), other.clone());
                (Scenario::LinkLoss { site, other }, false, drill)
            }
        };
        DrillRequest { scenario, island, accepts_load: args.accept_load, args }
    }
}

/// The arguments of `quorumcall drill run`, for any scenario.
#[derive(Clone)]
struct DrillRequest<'a> {
    scenario: Scenario,
    island: bool,
    /// Whether the operator has accepted an overload, by `--accept-load` or in the console.
    accepts_load: bool,
    args: &'a DrillArgs,
}

impl DrillRequest<'_> {
    /// Rejects arguments that contradict each other, before anything is prompted for or planned.
    fn check(&self) -> Result<(), Failure> {
        let (cause, remedy) = if self.scenario.other() == Some(self.scenario.site()) {
            (tr!("drill-same-site-cause"), tr!("drill-same-site-remedy"))
        } else if self.island && self.args.test_call.is_some() {
            (tr!("drill-island-test-call-cause"), tr!("drill-island-test-call-remedy"))
        } else {
            return Ok(());
        };
        Err(Failure::new(ErrorCode::InvalidArgument, tr!("drill-not-started"), cause, remedy))
    }
}

/// Arguments of `quorumcall drill run site-loss`.
#[derive(Debug, Args)]
pub struct SiteLossArgs {
    /// Options of every drill.
    #[command(flatten)]
    pub drill: DrillArgs,
    /// Partition the site instead of taking it down: it serves its own callers in island mode, then
    /// merges.
    #[arg(long)]
    pub island: bool,
}

/// Arguments of `quorumcall drill run link-loss`.
#[derive(Debug, Args)]
pub struct LinkLossArgs {
    /// Site at the other end of the link.
    #[arg(long, value_name = "SITE", value_parser = parse_site)]
    pub other: SiteId,
    /// Options of every drill.
    #[command(flatten)]
    pub drill: DrillArgs,
}

/// Arguments shared by all scenarios of `quorumcall drill run`.
#[derive(Debug, Args)]
pub struct DrillArgs {
    /// Site to drill.
    #[arg(long, value_name = "SITE", value_parser = parse_site)]
    pub site: SiteId,
    /// Duration of the fault: 10s to 1h. Default: `2m`.
    #[arg(long, value_name = "DURATION", value_parser = parse_drill_span)]
    pub duration: Option<Millis>,
    /// Objective of the drill: 1 to 200 bytes.
    #[arg(long, value_name = "TEXT", value_parser = parse_reason)]
    pub objective: Option<Label>,
    /// Abort condition, such as `longest-wait=60s` or `service-level=80%`; repeatable. A drill
    /// always aborts if another voter or site becomes unreachable.
    #[arg(long = "abort-if", value_name = "RULE", value_parser = parse_rule)]
    pub abort_if: Vec<AbortCondition>,
    /// Place a test call to this queue. The drill fails unless an agent answers it during the
    /// fault.
    #[arg(long, value_name = "QUEUE", value_parser = parse_queue)]
    pub test_call: Option<QueueId>,
    /// Dial the test call to this number through the carrier, instead of directly into the queue.
    #[arg(long, value_name = "NUMBER", requires = "test_call", value_parser = parse_number)]
    pub test_number: Option<PhoneNumber>,
    /// Run the drill even if it would overload the agents at other sites.
    #[arg(long)]
    pub accept_load: bool,
    /// Revision of the plan that you reviewed. The command is rejected if the object has changed
    /// since.
    #[arg(long, value_name = "REVISION")]
    pub expected: Option<u64>,
    /// Do not wait for the drill to finish.
    #[arg(long)]
    pub no_wait: bool,
    /// Confirmation and audit reason.
    #[command(flatten)]
    pub consent: Consent,
}

/// A condition that aborts a drill.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AbortCondition {
    /// A contact waits longer than this.
    LongestWait(Millis),
    /// The service level falls below this percentage.
    ServiceLevel(u8),
}

/// Arguments of `quorumcall drill show`.
#[derive(Debug, Args)]
pub struct DrillShowArgs {
    /// Drill number. Default: the latest drill.
    #[arg(value_name = "ID", default_value = "0", hide_default_value = true)]
    pub drill: u64,
    /// Read options.
    #[command(flatten)]
    pub read: ReadArgs,
}

/// Arguments of `quorumcall drill abort`.
#[derive(Debug, Args)]
pub struct DrillAbortArgs {
    /// Drill number.
    #[arg(value_name = "ID", value_parser = clap::value_parser!(u64).range(1..))]
    pub drill: u64,
    /// Confirmation and audit reason.
    #[command(flatten)]
    pub consent: Consent,
}

fn parse_drill_span(text: &str) -> Result<Millis, String> {
    let span = parse_duration(text);
    span.ok()
        .filter(|span| (DRILL_MIN..=DRILL_MAX).contains(span))
        .ok_or_else(|| tr!("drill-invalid-duration").into())
}

fn parse_number(text: &str) -> Result<PhoneNumber, String> {
    PhoneNumber::new(text).map_err(|why| i18n::format_rejection(&why))
}

fn parse_rule(text: &str) -> Result<AbortCondition, String> {
    let rule = match text.split_once('=') {
        Some(("longest-wait", wait)) => parse_duration(wait).map(AbortCondition::LongestWait).ok(),
        Some(("service-level", level)) => {
            let percent = level.strip_suffix('%').and_then(|level| level.parse().ok());
            percent.filter(|percent| (1..=100).contains(percent)).map(AbortCondition::ServiceLevel)
        }
        _ => None,
    };
    rule.ok_or_else(|| tr!("drill-invalid-abort-rule").into())
}

/// Combines a drill's abort conditions into one rule. The last condition of each kind wins.
fn stop_rule(conditions: &[AbortCondition]) -> StopRule {
    let mut stop = StopRule::default();
    for rule in conditions {
        match rule {
            AbortCondition::LongestWait(wait) => stop.longest_wait = Some(*wait),
            AbortCondition::ServiceLevel(percent) => stop.service_level = Some(*percent),
        }
    }
    stop
}

impl Noun for DrillVerb {
    fn effect(&self) -> Effect {
        match self {
            Self::List(_) | Self::Schedule(_) | Self::Show(_) => Effect::Read,
            Self::Run(run) => Effect::for_dry_run(run.request().args.consent.dry_run),
            Self::Abort(args) => Effect::for_dry_run(args.consent.dry_run),
        }
    }

    fn supports_markdown(&self) -> bool {
        matches!(self, Self::Show(_) | Self::Run(_))
    }

    fn run(
        &self,
        options: &Options,
        terminal: &mut dyn Terminal,
        out: &mut dyn Write,
    ) -> Result<CommandOutput, Failure> {
        match self {
            Self::Run(run) => run::run_drill(options, &run.request(), terminal, out),
            Self::Schedule(read) => schedule::list(options, *read).map(CommandOutput::from),
            Self::List(read) => list(options, *read).map(CommandOutput::from),
            Self::Show(args) => show(options, args).map(CommandOutput::from),
            Self::Abort(args) => abort(options, args, terminal, out),
        }
    }
}

pub fn drill_report(
    conversation: &ClusterConnection,
    drill: u64,
) -> Result<api::DrillReport, Failure> {
    let answer = conversation.read(api::GetDrillRequest { linearizable: false, drill })?;
    answer.drill.ok_or_else(|| missing_field_failure(tr!("response-missing-drill")))
}

fn show(options: &Options, args: &DrillShowArgs) -> Result<String, Failure> {
    let DrillShowArgs { drill, read: ReadArgs { linearizable } } = *args;
    let ask = api::GetDrillRequest { linearizable, drill };
    let connection = ClusterConnection::open(options)?;
    let mut report = Report::of(connection.read(ask)?, None)?;
    former_goals::apply(&connection, std::slice::from_mut(&mut report.drill))?;
    report.drill.watched = options.watched.filter(|watched| watched.drill == report.drill.id);
    print(&report, options.output)
}

/// Returns the most recent drills, oldest first.
pub fn last_drills(connection: &ClusterConnection) -> Result<Vec<api::DrillReport>, Failure> {
    Ok(connection.read(api::ListDrillsRequest { linearizable: false })?.drills)
}

#[derive(Debug, Serialize)]
struct DrillList {
    freshness: Freshness,
    drills: Vec<DrillSummary>,
}

fn list(options: &Options, read: ReadArgs) -> Result<String, Failure> {
    let ask = api::ListDrillsRequest { linearizable: read.linearizable };
    let connection = ClusterConnection::open(options)?;
    let answer = connection.read(ask)?;
    let freshness = Freshness::of(answer.freshness)?;
    let drills = answer.drills.into_iter().map(|drill| DrillSummary::of(drill, None));
    let mut list = DrillList { freshness, drills: drills.collect::<Result<_, _>>()? };
    former_goals::apply(&connection, &mut list.drills)?;
    print(&list, options.output)
}

impl Printable for DrillList {
    fn table(&self) -> String {
        let mut table = Table::new([
            right("DRILL"),
            left("SITE"),
            left("STARTED"),
            right("LENGTH"),
            left("STATE"),
            left("BY"),
            left("OBJECTIVE"),
            left("KIND"),
        ]);
        for drill in &self.drills {
            table.row([
                drill.id.to_string(),
                drill.scenario.target(),
                time(drill.times.fault_ms),
                duration(drill.elapsed_ms()),
                drill.state_text(),
                drill.by.clone(),
                drill.objective.clone().unwrap_or_default(),
                drill.scenario.kind.to_owned(),
            ]);
        }
        format!("{}\n{}", table.text("no drills"), self.freshness.footer())
    }
}

#[derive(Debug, Serialize)]
struct AbortResult {
    drill: u64,
    outcome: Outcome,
}

impl Printable for AbortResult {
    fn table(&self) -> String {
        let (drill, outcome) = (self.drill, self.outcome.describe());
        format!("{}\n", tr!("drill-abort-outcome", drill, outcome))
    }
}

fn abort(
    options: &Options,
    args: &DrillAbortArgs,
    terminal: &mut dyn Terminal,
    out: &mut dyn Write,
) -> Result<CommandOutput, Failure> {
    let DrillAbortArgs { drill, consent } = args;
    let conversation = ClusterConnection::open(options)?;
    let answer = conversation.read(api::GetDrillRequest { linearizable: true, drill: *drill })?;
    let now_ms = answer.freshness.as_ref().map_or(0, |freshness| freshness.now_ms);
    let summary =
        answer.drill.ok_or_else(|| missing_field_failure(tr!("response-missing-drill")))?;
    let summary = DrillSummary::of(summary, None)?;
    if summary.phase != "failing" {
        return Err(Failure::new(
            ErrorCode::Precondition,
            tr!("drill-abort-too-late", drill),
            tr!("drill-abort-too-late-cause", state = summary.state_text()),
            tr!("drill-abort-too-late-remedy", drill),
        ));
    }
    let planned = AbortResult { drill: *drill, outcome: Outcome::planned() };
    let text = format!(
        "{}\n{}\n",
        tr!(
            "drill-abort-plan-remaining",
            drill,
            site = summary.scenario.target(),
            time = duration(summary.times.until_ms.saturating_sub(now_ms))
        ),
        tr!("drill-abort-plan-effect")
    );
    let confirmation = Confirmation::YesOrNo(tr!("drill-abort-confirm", drill));
    let proposal = Proposal {
        text,
        report: planned,
        failed_precondition: None,
        confirmation,
        needs_reason: true,
    };
    let flow = ChangeFlow { options, consent, terminal, out };
    flow.execute(proposal, |abortion, reason, _| {
        let why = reason.ok_or_else(no_reason)?;
        let command = DrillCommand::Abort { drill: DrillId(*drill), why: why.clone() }.into();
        let sent = SentCommand::command(&conversation, &command, Some(&why))?;
        abortion.outcome = sent.outcome();
        let hint = format!("quorumcall drill show {drill}");
        Ok(sent.committed(&tr!("drill-abort-outcome-unknown", drill), &hint).err())
    })
}

#[cfg(test)]
mod tests;

//! `quorumcall campaign set`, `pause`, `resume`, `reset`, `end` and `delete`.

use std::io;

use acd::command::Command;
use acd::features::campaigns::{CampaignCommand, CampaignStatus, RESETTABLE_RESULTS};
use acd::ids::{CampaignId, Revision};
use acd::time::LogTime;
use call_list::{parse_resettable_result, result_code};
use clap::Args;
use i18n::tr;
use proto::stored::v1::RowResult;
use serde::Serialize;

use super::read::find;
use super::settings::SettingsArgs;
use super::settings_view::SettingsView;
use crate::change::consent::{Confirmation, Consent};
use crate::change::flow::{ChangeFlow, PlannedCommand};
use crate::change::outcome::Outcome;
use crate::change::plan::{Plan, PlanReport, format_outline};
use crate::change::preview::Preview;
use crate::connection::ClusterConnection;
use crate::failure::client_error::predicted_rejection;
use crate::failure::{CommandOutput, Failure};
use crate::options::Options;
use crate::options::values::parse_campaign;
use crate::output::print;
use crate::terminal::Terminal;
use crate::text::campaign::result_name;

/// Arguments of `quorumcall campaign set`.
#[derive(Debug, Args)]
pub struct CampaignSetArgs {
    /// Campaign id.
    #[arg(value_name = "CAMPAIGN", value_parser = parse_campaign)]
    campaign: CampaignId,
    #[command(flatten)]
    settings: SettingsArgs,
    #[command(flatten)]
    pub(super) consent: Consent,
}

/// Arguments of `quorumcall campaign pause`, `resume`, `end` and `delete`.
#[derive(Debug, Args)]
pub struct CampaignChangeArgs {
    /// Campaign id.
    #[arg(value_name = "CAMPAIGN", value_parser = parse_campaign)]
    campaign: CampaignId,
    #[command(flatten)]
    pub(super) consent: Consent,
}

/// Arguments of `quorumcall campaign reset`.
#[derive(Debug, Args)]
pub struct CampaignResetArgs {
    /// Campaign id.
    #[arg(value_name = "CAMPAIGN", value_parser = parse_campaign)]
    campaign: CampaignId,
    /// Latest result of the rows, such as invalid-number, no-answer or failed.
    #[arg(long, value_name = "RESULT", value_parser = parse_result)]
    result: RowResult,
    #[command(flatten)]
    pub(super) consent: Consent,
}

fn parse_result(text: &str) -> Result<RowResult, String> {
    parse_resettable_result(text).ok_or_else(|| {
        let results: Vec<_> = RESETTABLE_RESULTS.iter().copied().map(result_code).collect();
        tr!("campaign-expected-result", results = results.join(", "))
    })
}

#[derive(Debug, Serialize)]
struct ChangePlan {
    campaign: String,
    consequences: Vec<String>,
    #[serde(skip)]
    name: String,
}

impl Plan for ChangePlan {
    fn name(&self) -> String {
        self.name.clone()
    }

    fn text(&self) -> String {
        format!("{}\n{}", self.name, format_outline(&[], &self.consequences))
    }

    fn inspect_command(&self) -> String {
        format!("quorumcall campaign show {}", self.campaign)
    }
}

pub(super) fn set(
    options: &Options,
    connection: &ClusterConnection,
    args: &CampaignSetArgs,
    terminal: &mut dyn Terminal,
) -> Result<CommandOutput, Failure> {
    let CampaignSetArgs { campaign, settings, consent } = args;
    let (freshness, current) = find(connection, campaign, true)?;
    let new = SettingsView(settings.apply(current.settings.0.clone(), LogTime(freshness.now_ms))?);
    settings.check_dispositions(connection, &new.0)?;
    if options.time_zone.as_ref().is_some_and(|zone| zone.to_string() != new.0.time_zone) {
        terminal.say(&tr!("campaign-time-zone-kept", zone = new.0.time_zone));
    }
    let (name, consequences) =
        (tr!("campaign-set-plan", campaign), new.changes_since(&current.settings));
    let plan = ChangePlan { campaign: current.id, consequences, name };
    if new.0 == current.settings.0 {
        return print(&PlanReport { plan, outcome: Outcome::unchanged() }, options.output)
            .map(CommandOutput::from);
    }
    let revision = Some(Revision(current.revision));
    let command = CampaignCommand::Configure {
        campaign: campaign.clone(),
        settings: Box::new(new.0),
        revision,
    };
    let flow = ChangeFlow { options, consent, terminal, out: &mut io::sink() };
    flow.send(connection, plan, plan_command(connection, command, Confirmation::NotNeeded, consent))
}

pub(super) fn set_status(
    options: &Options,
    connection: &ClusterConnection,
    args: &CampaignChangeArgs,
    status: CampaignStatus,
    terminal: &mut dyn Terminal,
) -> Result<CommandOutput, Failure> {
    let CampaignChangeArgs { campaign, consent } = args;
    let (_, current) = find(connection, campaign, true)?;
    let (calls, count) = (tr!("campaign-calls-continue", count = current.calls), current.remaining);
    let (name, consequences) = match status {
        CampaignStatus::Running => {
            (tr!("campaign-resume-plan", campaign), vec![tr!("campaign-resume-effect", count)])
        }
        CampaignStatus::Paused => (tr!("campaign-pause-plan", campaign), vec![calls]),
        CampaignStatus::Ended => {
            let mut effects = vec![tr!("campaign-end-effect", count), calls];
            if let Some(list) = current.callback_list() {
                let callbacks = tr!("campaign-end-callbacks", list);
                // With `--yes`, the plan is not shown.
                if consent.yes && !consent.dry_run {
                    terminal.say(&callbacks);
                }
                effects.push(callbacks);
            }
            (tr!("campaign-end-plan", campaign), effects)
        }
    };
    let confirmation = match status {
        CampaignStatus::Ended => Confirmation::YesOrNo(tr!("campaign-end-confirm").into()),
        _ => Confirmation::NotNeeded,
    };
    let plan = ChangePlan { campaign: current.id, consequences, name };
    let command = CampaignCommand::SetStatus { campaign: campaign.clone(), status };
    let flow = ChangeFlow { options, consent, terminal, out: &mut io::sink() };
    flow.send(connection, plan, plan_command(connection, command, confirmation, consent))
}

pub(super) fn reset(
    options: &Options,
    connection: &ClusterConnection,
    args: &CampaignResetArgs,
    terminal: &mut dyn Terminal,
) -> Result<CommandOutput, Failure> {
    let CampaignResetArgs { campaign, result, consent } = args;
    let (_, current) = find(connection, campaign, true)?;
    let count = current.results.iter().find(|it| it.result() == *result).map_or(0, |it| it.rows);
    let plan = ChangePlan {
        campaign: current.id,
        consequences: vec![
            tr!("campaign-reset-effect", result = result_name(*result), count),
            tr!("campaign-reset-limits").into(),
        ],
        name: tr!("campaign-reset-plan", campaign),
    };
    let confirmation = Confirmation::YesOrNo(tr!("campaign-reset-confirm").into());
    let command = CampaignCommand::ResetRows { campaign: campaign.clone(), result: *result };
    let flow = ChangeFlow { options, consent, terminal, out: &mut io::sink() };
    flow.send(connection, plan, plan_command(connection, command, confirmation, consent))
}

pub(super) fn delete(
    options: &Options,
    connection: &ClusterConnection,
    args: &CampaignChangeArgs,
    terminal: &mut dyn Terminal,
) -> Result<CommandOutput, Failure> {
    let CampaignChangeArgs { campaign, consent } = args;
    let plan = ChangePlan {
        campaign: campaign.to_string(),
        consequences: vec![tr!("campaign-delete-effect").into()],
        name: tr!("campaign-delete-plan", campaign),
    };
    let confirmation = Confirmation::YesOrNo(tr!("campaign-delete-confirm").into());
    let command = CampaignCommand::Delete { campaign: campaign.clone() };
    let flow = ChangeFlow { options, consent, terminal, out: &mut io::sink() };
    flow.send(connection, plan, plan_command(connection, command, confirmation, consent))
}

/// Plans a command, with a preview if the operator will see the plan.
fn plan_command(
    connection: &ClusterConnection,
    command: CampaignCommand,
    confirmation: Confirmation,
    consent: &Consent,
) -> PlannedCommand {
    let command = Command::from(command);
    let is_shown =
        consent.dry_run || !(consent.yes || matches!(confirmation, Confirmation::NotNeeded));
    let failed_precondition = is_shown.then(|| predict_rejection(connection, &command)).flatten();
    PlannedCommand { failed_precondition, confirmation, needs_reason: false, command }
}

/// Returns the failure with which the cluster would reject `command`, if a preview shows one.
pub(super) fn predict_rejection(
    connection: &ClusterConnection,
    command: &Command,
) -> Option<Failure> {
    Preview::request(connection, [command])?.rejection_of(0).map(predicted_rejection)
}

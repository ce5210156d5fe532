//! `quorumcall campaign add`.

use std::path::PathBuf;

use acd::features::campaigns::CampaignCommand;
use acd::ids::CampaignId;
use clap::Args;
use i18n::tr;
use proto::api::v1 as api;
use serde::Serialize;

use super::LIST_COMMAND;
use super::create::{CallListArgs, ListSummary, decode_part, read_list};
use crate::change::consent::{Confirmation, Consent};
use crate::change::flow::{ChangeFlow, Proposal, SentCommand};
use crate::change::outcome::Outcome;
use crate::change::plan::{Plan, PlanReport};
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, Failure};
use crate::options::values::parse_campaign;
use crate::output::Printable;

/// Arguments of `quorumcall campaign add`.
#[derive(Debug, Args)]
pub struct CampaignAddArgs {
    /// Campaign id.
    #[arg(value_name = "CAMPAIGN", value_parser = parse_campaign)]
    campaign: CampaignId,
    /// CSV, XLSX, XLS or ODS file of up to 128 MiB, or `-` for standard input.
    #[arg(long, value_name = "FILE")]
    pub(super) list: PathBuf,
    #[command(flatten)]
    format: CallListArgs,
    #[command(flatten)]
    pub(super) consent: Consent,
}

#[derive(Debug, Serialize)]
struct AddPlan {
    campaign: String,
    list: ListSummary,
    /// The rows whose numbers the campaign already had. Known once the rows are uploaded.
    duplicates: Option<usize>,
}

impl Plan for AddPlan {
    fn name(&self) -> String {
        tr!("campaign-add-plan", campaign = self.campaign)
    }

    fn text(&self) -> String {
        format!("{}\n\n{}", self.name(), self.list.table())
    }

    fn inspect_command(&self) -> String {
        LIST_COMMAND.into()
    }

    fn format_outcome(&self, outcome: &Outcome) -> String {
        let duplicates = self.duplicates.map(|count| tr!("campaign-add-duplicates", count) + "\n");
        let counts = self.list.stopped_line() + &duplicates.unwrap_or_default();
        format!("{counts}{}: {}\n", self.name(), outcome.describe())
    }
}

pub(super) fn add(
    flow: ChangeFlow<'_>,
    connection: &ClusterConnection,
    args: &CampaignAddArgs,
) -> Result<CommandOutput, Failure> {
    let (parts, list) = read_list(connection, &args.list, &args.format)?;
    let plan = AddPlan { campaign: args.campaign.to_string(), list, duplicates: None };
    let proposal = Proposal {
        text: plan.text(),
        failed_precondition: plan.list.file.failure.clone(),
        report: PlanReport::planned(plan),
        confirmation: Confirmation::YesOrNo(tr!("campaign-add-confirm").into()),
        needs_reason: false,
    };
    flow.execute(proposal, |report, reason, _| {
        report.plan.list.stop_refused_rows(connection)?;
        if parts.is_empty() {
            report.outcome = Outcome::done_by_node();
            return Ok(None);
        }
        let (mut list, mut known_rows) = (Vec::new(), u32::MAX);
        let offered: usize = parts.iter().map(|part| part.rows.len()).sum();
        for rows in parts {
            let stored = connection.read(api::UploadAdditionRequest {
                campaign: args.campaign.to_string(),
                rows: Some(rows),
            })?;
            known_rows = known_rows.min(stored.known_rows);
            list.extend(stored.part.map(decode_part).transpose()?);
        }
        report.plan.duplicates =
            Some(offered - list.iter().map(|part| part.rows as usize).sum::<usize>());
        let command = CampaignCommand::Append { campaign: args.campaign.clone(), known_rows, list };
        let sent = SentCommand::command(connection, &command.into(), reason.as_ref())?;
        report.outcome = sent.outcome();
        Ok(sent.failure(&report.plan))
    })
}

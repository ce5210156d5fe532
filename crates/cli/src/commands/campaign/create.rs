//! `quorumcall campaign check` and `quorumcall campaign create`.

use std::path::{Path, PathBuf};

use acd::asset::{Asset, AssetId};
use acd::command::Command;
use acd::features::campaigns::limits::REFUSED_NUMBERS_MAX;
use acd::features::campaigns::{CallListPart, CampaignCommand, default_settings};
use acd::ids::CampaignId;
use acd::time::{LogTime, Millis};
use call_list::{CallList, FileError, ListOptions, StruckRows, read_call_list};
use clap::Args;
use i18n::{format_rejection, tr};
use proto::api::v1 as api;
use proto::stored::v1::{CallListRows, CampaignSettings};
use serde::Serialize;

use super::LIST_COMMAND;
use super::change::predict_rejection;
use super::settings::{SettingsArgs, invalid};
use super::settings_view::SettingsView;
use crate::change::consent::{Confirmation, Consent};
use crate::change::flow::{ChangeFlow, Proposal, SentCommand};
use crate::change::outcome::Outcome;
use crate::change::plan::{Plan, PlanReport};
use crate::commands::list_file::{FileSummary, ListFileArgs, unusable};
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, Failure};
use crate::options::Options;
use crate::options::values::parse_campaign;
use crate::output::{Freshness, Printable, print};
use crate::text::sanitise;

/// The duration of a campaign without `--ends`.
const DEFAULT_DURATION: Millis = Millis::days(30);

/// Options for reading a call list.
#[derive(Debug, Args)]
pub(super) struct CallListArgs {
    #[command(flatten)]
    common: ListFileArgs,
    /// Decide whether a value permits calls: `[COLUMN:]VALUE=call` or `=exclude`. Repeatable.
    #[arg(long, value_name = "VALUE", allow_hyphen_values = true)]
    consent_value: Vec<String>,
    /// Decide whether rows with struck-through text are called: `call` or `exclude`.
    #[arg(long, value_name = "EFFECT")]
    struck_rows: Option<StruckRows>,
}

/// Arguments of `quorumcall campaign check`.
#[derive(Debug, Args)]
pub struct CampaignCheckArgs {
    /// CSV, XLSX, XLS or ODS file of up to 128 MiB, or `-` for standard input.
    #[arg(value_name = "FILE")]
    pub(super) file: PathBuf,
    #[command(flatten)]
    format: CallListArgs,
}

/// Arguments of `quorumcall campaign create`.
#[derive(Debug, Args)]
#[command(mut_arg("queue", |arg| arg.required(true)), mut_arg("caller_id", |arg| arg.required(true)))]
pub struct CampaignCreateArgs {
    /// Campaign id.
    #[arg(value_name = "CAMPAIGN", value_parser = parse_campaign)]
    campaign: CampaignId,
    /// CSV, XLSX, XLS or ODS file of up to 128 MiB, or `-` for standard input.
    #[arg(long, value_name = "FILE")]
    pub(super) list: PathBuf,
    #[command(flatten)]
    settings: SettingsArgs,
    /// Make no calls until the campaign is resumed.
    #[arg(long)]
    paused: bool,
    #[command(flatten)]
    format: CallListArgs,
    #[command(flatten)]
    pub(super) consent: Consent,
}

/// How a file was interpreted.
#[derive(Debug, Serialize)]
pub(super) struct ListSummary {
    /// The attributes that agents see.
    columns: Vec<String>,
    /// The first usable row's number, which shows whether the right column was chosen.
    first_number: Option<String>,
    /// The number of rows with their own time zone.
    rows_with_time_zone: usize,
    /// The number of other rows, whose numbers span time zones with different clocks.
    rows_in_several_zones: usize,
    /// The rows of all campaigns that the file's refusals have stopped. Known after the import.
    stopped: Option<u32>,
    #[serde(flatten)]
    pub(super) file: FileSummary,
}

impl ListSummary {
    /// Stops the stored rows of the numbers that refuse calls.
    pub(super) fn stop_refused_rows(
        &mut self,
        connection: &ClusterConnection,
    ) -> Result<(), Failure> {
        let mut stopped = 0;
        for numbers in self.file.refused.chunks(REFUSED_NUMBERS_MAX) {
            stopped +=
                connection.read(api::RefuseNumbersRequest { numbers: numbers.to_vec() })?.rows;
        }
        self.stopped = Some(stopped);
        Ok(())
    }

    /// Returns a line with the number of stopped rows, or an empty string if there are none.
    pub(super) fn stopped_line(&self) -> String {
        let count = self.stopped.filter(|count| *count > 0);
        count.map(|count| tr!("list-stopped-rows", count) + "\n").unwrap_or_default()
    }
}

impl Printable for ListSummary {
    fn table(&self) -> String {
        let has_consent =
            self.file.consent.iter().flat_map(|it| &it.values).any(|it| it.effect != "none");
        let lines = [
            (self.file.rows > 0 && !has_consent).then(|| tr!("list-no-consent-column").to_owned()),
            self.first_number.as_ref().map(|number| tr!("list-first-number", number)),
            (!self.columns.is_empty())
                .then(|| tr!("list-columns", columns = self.columns.join(", "))),
            (self.rows_with_time_zone > 0)
                .then(|| tr!("list-zoned-rows", count = self.rows_with_time_zone)),
            (self.rows_in_several_zones > 0)
                .then(|| tr!("list-several-zones", count = self.rows_in_several_zones)),
            (!self.file.refused.is_empty())
                .then(|| tr!("list-refused-numbers", count = self.file.refused.len())),
        ];
        lines.iter().flatten().fold(self.file.text(), |text, line| text + &sanitise(line) + "\n")
    }
}

pub(super) fn read_list(
    connection: &ClusterConnection,
    path: &Path,
    format: &CallListArgs,
) -> Result<(Vec<CallListRows>, ListSummary), Failure> {
    let decisions = ListOptions {
        consent_values: format.consent_value.clone(),
        struck_rows: format.struck_rows,
        ..ListOptions::default()
    };
    let CallList { parts, columns, first_number, rows_with_time_zone, report } =
        format.common.read(connection, path, decisions, read_call_list)?;
    let rows_in_several_zones = report.rows_in_several_zones;
    let file = format.common.assess(path, report);
    let summary = ListSummary {
        columns,
        first_number,
        rows_with_time_zone,
        rows_in_several_zones,
        stopped: None,
        file,
    };
    Ok((parts, summary))
}

pub(super) fn check(
    options: &Options,
    connection: &ClusterConnection,
    args: &CampaignCheckArgs,
) -> Result<CommandOutput, Failure> {
    let (_, summary) = read_list(connection, &args.file, &args.format)?;
    Ok(CommandOutput { text: print(&summary, options.output)?, failure: summary.file.failure })
}

#[derive(Debug, Serialize)]
struct CreatePlan {
    campaign: String,
    paused: bool,
    settings: SettingsView,
    list: ListSummary,
}

impl Plan for CreatePlan {
    fn name(&self) -> String {
        match self.paused {
            true => tr!("campaign-create-paused-plan", campaign = self.campaign),
            false => tr!("campaign-create-plan", campaign = self.campaign),
        }
    }

    fn text(&self) -> String {
        format!("{}\n\n{}\n{}", self.name(), self.settings.properties().text(), self.list.table())
    }

    fn inspect_command(&self) -> String {
        LIST_COMMAND.into()
    }

    fn format_outcome(&self, outcome: &Outcome) -> String {
        format!("{}{}: {}\n", self.list.stopped_line(), self.name(), outcome.describe())
    }
}

pub(super) fn create(
    flow: ChangeFlow<'_>,
    connection: &ClusterConnection,
    args: &CampaignCreateArgs,
) -> Result<CommandOutput, Failure> {
    let (campaign, paused) = (&args.campaign, args.paused);
    let settings = initial_settings(flow.options, connection, &args.settings)?;
    let (parts, list) = read_list(connection, &args.list, &args.format)?;
    let command = |list| -> Command {
        let (campaign, settings) = (campaign.clone(), Box::new(settings.clone()));
        CampaignCommand::Create { campaign, settings, list, paused }.into()
    };
    // The state machine does not read assets, so a preview needs only the numbers of rows.
    let asset = Asset { id: AssetId([0; 32]), bytes: 1 };
    let outline = parts.iter().map(|part| CallListPart { asset, rows: part.rows.len() as u32 });
    let no_rows = parts.is_empty().then(|| unusable(&args.list, &FileError::Empty));
    // A file that has only refusals creates no campaign, but still stops stored rows.
    let stops_rows = !list.file.refused.is_empty() && !args.consent.dry_run;
    let failed_precondition = list.file.failure.clone().or_else(|| match &no_rows {
        Some(failure) => (!stops_rows).then(|| failure.clone()),
        None => predict_rejection(connection, &command(outline.collect())),
    });
    let plan = CreatePlan {
        campaign: campaign.to_string(),
        paused,
        settings: SettingsView(settings.clone()),
        list,
    };
    let proposal = Proposal {
        text: plan.text(),
        report: PlanReport::planned(plan),
        failed_precondition,
        confirmation: match paused {
            true => Confirmation::NotNeeded,
            false => Confirmation::YesOrNo(tr!("campaign-create-confirm").into()),
        },
        needs_reason: false,
    };
    flow.execute(proposal, |report, reason, _| {
        report.plan.list.stop_refused_rows(connection)?;
        if no_rows.is_some() {
            report.outcome = Outcome::skipped();
            return Ok(no_rows);
        }
        let list =
            parts.into_iter().map(|part| upload(connection, part)).collect::<Result<_, _>>()?;
        let sent = SentCommand::command(connection, &command(list), reason.as_ref())?;
        report.outcome = sent.outcome();
        Ok(sent.failure(&report.plan))
    })
}

fn initial_settings(
    options: &Options,
    connection: &ClusterConnection,
    args: &SettingsArgs,
) -> Result<CampaignSettings, Failure> {
    let freshness = connection.read(api::GetClusterRequest { linearizable: true })?.freshness;
    // `TZ` is ignored, because the operator's location says nothing about the customers'.
    let centre_zone = freshness.as_ref().and_then(|it| it.time_zone.parse().ok());
    let time_zone = options.time_zone.clone().or(centre_zone);
    let time_zone =
        time_zone.ok_or_else(|| invalid(tr!("campaign-time-zone-missing")))?.to_string();
    let now = LogTime(Freshness::of(freshness)?.now_ms);
    let defaults =
        CampaignSettings { time_zone, ends_ms: now.plus(DEFAULT_DURATION).0, ..default_settings() };
    let settings = args.apply(defaults, now)?;
    args.check_dispositions(connection, &settings)?;
    Ok(settings)
}

fn upload(connection: &ClusterConnection, part: CallListRows) -> Result<CallListPart, Failure> {
    decode_part(connection.read(part)?)
}

pub(super) fn decode_part(
    stored: proto::stored::v1::CallListPart,
) -> Result<CallListPart, Failure> {
    let asset = Asset::try_from(stored.asset.unwrap_or_default());
    let asset = asset.map_err(|why| Failure::unexpected_response(format_rejection(&why)))?;
    Ok(CallListPart { asset, rows: stored.rows })
}

//! `quorumcall dnc add`, `remove`, `import` and `delete`.
//!
//! A change that allows calls again needs confirmation and a reason, because it cannot be undone.

use std::path::PathBuf;

use acd::features::do_not_call::limits::PART_NUMBERS_MAX;
use acd::ids::ImportId;
use acd::rejection::Rejection;
use acd::text::Label;
use call_list::{NumberList, keep_previous, read_numbers};
use clap::Args;
use i18n::{format_rejection, tr};
use proto::api::v1 as api;
use proto::api::v1::change_do_not_call_request::Change;
use proto::stored::v1::do_not_call_command::Import;
use serde::Serialize;

use super::read;
use crate::change::consent::{Confirmation, Consent};
use crate::change::flow::{ChangeFlow, Proposal};
use crate::change::outcome::Outcome;
use crate::change::plan::{Plan, PlanReport, format_outline};
use crate::commands::list_file::{FileSummary, ListFileArgs};
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, Failure};
use crate::options::values::slug_format;
use crate::output::Printable;
use crate::text::sanitise;

const LIST_COMMAND: &str = "quorumcall dnc list";

/// Arguments of `quorumcall dnc add` and `remove`.
#[derive(Debug, Args)]
pub struct DncNumberArgs {
    /// Telephone number in international or national format.
    #[arg(value_name = "NUMBER")]
    number: String,
    #[command(flatten)]
    pub(super) consent: Consent,
}

/// Arguments of `quorumcall dnc add`.
#[derive(Debug, Args)]
pub struct DncAddArgs {
    #[command(flatten)]
    pub(super) common: DncNumberArgs,
    /// Block only campaigns' calls, and allow callbacks and agents' own calls.
    #[arg(long)]
    marketing: bool,
}

/// Arguments of `quorumcall dnc import`.
#[derive(Debug, Args)]
pub struct DncImportArgs {
    /// Id of the imported list, such as `registry`.
    #[arg(value_name = "LIST", value_parser = parse_list)]
    list: ImportId,
    /// CSV, XLSX, XLS or ODS file of up to 128 MiB, or `-` for standard input.
    #[arg(value_name = "FILE")]
    pub(super) file: PathBuf,
    /// Block only campaigns' calls, and allow callbacks and agents' own calls.
    #[arg(long)]
    marketing: bool,

    #[command(flatten)]
    format: ListFileArgs,
    #[command(flatten)]
    pub(super) consent: Consent,
}

/// Arguments of `quorumcall dnc delete`.
#[derive(Debug, Args)]
pub struct DncDeleteArgs {
    /// Id of the imported list, such as `registry`.
    #[arg(value_name = "LIST", value_parser = parse_list)]
    list: ImportId,
    #[command(flatten)]
    pub(super) consent: Consent,
}

fn parse_list(text: &str) -> Result<ImportId, String> {
    ImportId::new(text).map_err(|why| format!("{}: {}", format_rejection(&why), slug_format()))
}

#[derive(Debug, Default, Serialize)]
struct DncPlan {
    #[serde(skip_serializing_if = "Option::is_none")]
    number: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    list: Option<String>,
    #[serde(flatten)]
    file: Option<FileSummary>,
    /// Whether the numbers of the previous list stay blocked, because the file has unusable rows.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    keeps_previous: bool,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    marketing: bool,
    #[serde(skip)]
    name: String,
    /// Describes the numbers that the change allows again, if there may be any.
    #[serde(skip)]
    unblocks: Option<String>,
}

impl DncPlan {
    fn file_text(&self) -> String {
        self.file.as_ref().map(FileSummary::text).unwrap_or_default()
    }
}

impl Plan for DncPlan {
    fn name(&self) -> String {
        match self.marketing {
            true => format!("{} ({})", sanitise(&self.name), tr!("dnc-marketing-entry")),
            false => sanitise(&self.name).into_owned(),
        }
    }

    fn text(&self) -> String {
        format!(
            "{}\n{}{}",
            self.name(),
            self.unblocks.as_deref().unwrap_or_default(),
            self.file_text()
        )
    }

    fn inspect_command(&self) -> String {
        LIST_COMMAND.into()
    }

    fn format_outcome(&self, outcome: &Outcome) -> String {
        format!("{}{}: {}\n", self.file_text(), self.name(), outcome.describe())
    }
}

pub(super) fn add(
    flow: ChangeFlow<'_>,
    connection: &ClusterConnection,
    DncAddArgs { common: args, marketing }: &DncAddArgs,
) -> Result<CommandOutput, Failure> {
    // Only a dry run needs the lookup, which fails while a node is loading an import.
    let number = match args.consent.dry_run {
        true => read::check(connection, &args.number)?.number,
        false => args.number.clone(),
    };
    let plan = DncPlan {
        name: tr!("dnc-add-plan", number),
        marketing: *marketing,
        number: Some(number.clone()),
        ..DncPlan::default()
    };
    submit(flow, connection, plan, || {
        Ok(if *marketing { Change::AddMarketing(number) } else { Change::Add(number) })
    })
}

pub(super) fn remove(
    flow: ChangeFlow<'_>,
    connection: &ClusterConnection,
    args: &DncNumberArgs,
) -> Result<CommandOutput, Failure> {
    let lookup = read::check(connection, &args.number)?;
    let plan = DncPlan {
        name: tr!("dnc-remove-plan", number = lookup.number),
        number: Some(lookup.number.clone()),
        unblocks: Some(lookup.table()),
        ..DncPlan::default()
    };
    submit(flow, connection, plan, || Ok(Change::Remove(lookup.number)))
}

pub(super) fn import(
    flow: ChangeFlow<'_>,
    connection: &ClusterConnection,
    args: &DncImportArgs,
) -> Result<CommandOutput, Failure> {
    let list = args.list.to_string();
    let replaced = read::list(connection, true)?.numbers_in(&list);
    let NumberList { numbers, report } =
        args.format.read(connection, &args.file, Default::default(), read_numbers)?;
    let keeps_previous = replaced.is_some() && report.unusable > 0;
    let effect = |count| match keeps_previous {
        true => tr!("list-keeps-previous", count),
        false => tr!("dnc-replace-effect", count),
    };
    let plan = DncPlan {
        name: if keeps_previous {
            tr!("list-extend-plan", list)
        } else {
            tr!("dnc-import-plan", list)
        },
        keeps_previous,
        number: None,
        marketing: args.marketing,
        list: Some(list.clone()),
        file: Some(args.format.assess(&args.file, report)),
        unblocks: replaced.map(|count| format_outline(&[], &[effect(count)])),
    };
    submit(flow, connection, plan, || {
        let upload =
            |part: &[u64]| connection.read(api::UploadDoNotCallRequest { numbers: part.to_vec() });
        let mut parts =
            numbers.chunks(PART_NUMBERS_MAX).map(upload).collect::<Result<Vec<_>, _>>()?;
        if keeps_previous {
            let imports =
                connection.read(api::ListDoNotCallImportsRequest { linearizable: true })?.imports;
            keep_previous(&mut parts, &list, imports);
        }
        let import = Import { list, parts };
        Ok(if args.marketing { Change::ImportMarketing(import) } else { Change::Import(import) })
    })
}

pub(super) fn delete(
    flow: ChangeFlow<'_>,
    connection: &ClusterConnection,
    args: &DncDeleteArgs,
) -> Result<CommandOutput, Failure> {
    let list = args.list.to_string();
    let count = read::list(connection, true)?.numbers_in(&list).ok_or_else(|| {
        let why =
            format_rejection(&Rejection::Unknown { kind: "do-not-call list", id: list.clone() });
        let remedy = tr!("remedy-check-current-state", command = LIST_COMMAND);
        Failure::not_found(tr!("client-not-found"), why, remedy)
    })?;
    let plan = DncPlan {
        name: tr!("dnc-delete-plan", list),
        list: Some(list.clone()),
        unblocks: Some(format_outline(&[], &[tr!("dnc-delete-effect", count)])),
        ..DncPlan::default()
    };
    submit(flow, connection, plan, || Ok(Change::DeleteImport(list)))
}

/// Confirms `plan`, and submits the change that `prepare` returns.
fn submit(
    flow: ChangeFlow<'_>,
    connection: &ClusterConnection,
    plan: DncPlan,
    prepare: impl FnOnce() -> Result<Change, Failure>,
) -> Result<CommandOutput, Failure> {
    let proposal = Proposal {
        text: plan.text(),
        failed_precondition: plan.file.as_ref().and_then(|file| file.failure.clone()),
        confirmation: match plan.unblocks {
            Some(_) => Confirmation::YesOrNo(tr!("dnc-confirm").into()),
            None => Confirmation::NotNeeded,
        },
        needs_reason: plan.unblocks.is_some(),
        report: PlanReport::planned(plan),
    };
    flow.execute(proposal, |report, reason, _| {
        let (change, reason) = (prepare()?, reason.as_ref().map(Label::as_str));
        connection.request(|client| async move {
            client.change_do_not_call(None, change, reason).await
        })?;
        report.outcome = Outcome::done_by_node();
        Ok(None)
    })
}

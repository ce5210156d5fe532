//! `quorumcall snapshot test`, `secret`, `remove-destination` and `abandon`.

use acd::features::backups::BackupCommand;
use acd::ids::Revision;
use acd::text::Label;
use clap::Args;
use client::ClientError;
use i18n::{localise_received, tr};
use proto::api::v1 as api;
use serde::Serialize;
use tonic::Code;

use super::read_status;
use super::status::describe_location;
use crate::change::consent::{Confirmation, Consent};
use crate::change::flow::{ChangeFlow, PlannedCommand, Proposal, SentCommand};
use crate::change::plan::{Plan, PlanReport, format_outline};
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::options::Options;
use crate::output::{Printable, print};
use crate::text::sanitise;

/// Arguments of `quorumcall snapshot abandon`.
#[derive(Debug, Args)]
pub struct AbandonArgs {
    /// Former destination, as `snapshot status` shows it.
    #[arg(value_name = "DESTINATION")]
    pub(super) destination: String,
    #[command(flatten)]
    pub(super) consent: Consent,
}

#[derive(Serialize)]
struct PassedTest {
    node: u64,
}

impl Printable for PassedTest {
    fn table(&self) -> String {
        tr!("backup-test-passed", node = self.node) + "\n"
    }
}

pub(super) fn test(
    connection: &ClusterConnection,
    options: &Options,
) -> Result<CommandOutput, Failure> {
    let explain = |error: ClientError| match error {
        ClientError::Failed { code: Code::FailedPrecondition, message } => Failure::new(
            ErrorCode::Precondition,
            tr!("backup-test-failed"),
            localise_received(&sanitise(&message)).into_owned(),
            tr!("backup-test-failed-remedy"),
        ),
        error => error.into(),
    };
    let api::TestBackupDestinationResponse { node } = connection.request(|client| async move {
        client.ask(api::TestBackupDestinationRequest::default()).await.map_err(explain)
    })?;
    print(&PassedTest { node }, options.output).map(CommandOutput::from)
}

#[derive(Debug, Serialize)]
struct DestinationPlan {
    destination: String,
    revision: u64,
    #[serde(skip)]
    action: &'static str,
    #[serde(skip)]
    consequence: &'static str,
}

impl DestinationPlan {
    fn read(
        connection: &ClusterConnection,
        action: &'static str,
        consequence: &'static str,
    ) -> Result<Self, Failure> {
        let off_site = read_status(connection, true)?.off_site.ok_or_else(|| {
            let remedy = tr!("backup-test-failed-remedy").to_owned();
            Failure::not_found(tr!("error-nothing-changed"), tr!("backup-no-destination"), remedy)
        })?;
        let destination = off_site.settings.unwrap_or_default().destination;
        Ok(Self { destination, revision: off_site.revision, action, consequence })
    }
}

impl Plan for DestinationPlan {
    fn name(&self) -> String {
        format!("{} {}", self.action, sanitise(&self.destination))
    }

    fn text(&self) -> String {
        format!("{}\n{}", self.name(), format_outline(&[], &[self.consequence.into()]))
    }

    fn inspect_command(&self) -> String {
        "quorumcall snapshot status".into()
    }
}

pub(super) fn set_secret(
    connection: &ClusterConnection,
    flow: ChangeFlow<'_>,
) -> Result<CommandOutput, Failure> {
    let plan =
        DestinationPlan::read(connection, tr!("backup-secret-plan"), tr!("backup-secret-effect"))?;
    let proposal = Proposal {
        text: plan.text(),
        report: PlanReport::planned(plan),
        failed_precondition: None,
        // Entering the secret confirms the change.
        confirmation: Confirmation::NotNeeded,
        needs_reason: false,
    };
    flow.execute(proposal, |report, reason, terminal| {
        // An argument would stay in the shell's history.
        let question = tr!("backup-secret-prompt");
        let entered = match terminal.is_attended() {
            true => terminal.prompt_secret(question),
            false => terminal.prompt("", question),
        };
        let secret = entered.map_err(|error| {
            let (what, remedy) = (tr!("error-nothing-changed"), tr!("remedy-run-again"));
            Failure::new(ErrorCode::Interrupted, what, error.to_string(), remedy)
        })?;
        let (secret, revision) = (secret.trim(), report.plan.revision);
        let reason = reason.as_ref().map(Label::as_str);
        let sent = SentCommand::send_with(connection, |client, request| async move {
            client.set_backup_secret(revision, secret, request, reason).await
        })?;
        report.outcome = sent.outcome();
        Ok(sent.failure(&report.plan))
    })
}

pub(super) fn abandon(
    connection: &ClusterConnection,
    destination: &str,
    flow: ChangeFlow<'_>,
) -> Result<CommandOutput, Failure> {
    let former = read_status(connection, true)?.former.into_iter();
    let mut former = former.filter_map(|it| Some((it.settings?, it.revision)));
    let (settings, revision) =
        former.find(|(settings, _)| settings.destination == destination).ok_or_else(|| {
            let why = tr!("backup-former-unknown", destination = sanitise(destination));
            let remedy = tr!("remedy-check-current-state", command = "quorumcall snapshot status");
            Failure::not_found(tr!("error-nothing-changed"), why, remedy)
        })?;
    let plan = DestinationPlan {
        destination: describe_location(destination, settings.endpoint.as_deref()),
        revision,
        action: tr!("backup-abandon-plan"),
        consequence: tr!("backup-abandon-effect"),
    };
    let change = PlannedCommand {
        failed_precondition: None,
        confirmation: Confirmation::YesOrNo(tr!("backup-abandon-confirm").into()),
        needs_reason: false,
        command: BackupCommand::AbandonDestination { settings: Box::new(settings) }.into(),
    };
    flow.send(connection, plan, change)
}

pub(super) fn remove(
    connection: &ClusterConnection,
    flow: ChangeFlow<'_>,
) -> Result<CommandOutput, Failure> {
    let plan =
        DestinationPlan::read(connection, tr!("backup-remove-plan"), tr!("backup-remove-effect"))?;
    let change = PlannedCommand {
        failed_precondition: None,
        confirmation: Confirmation::YesOrNo(tr!("backup-remove-confirm").into()),
        needs_reason: false,
        command: BackupCommand::DeleteDestination { expected: Some(Revision(plan.revision)) }
            .into(),
    };
    flow.send(connection, plan, change)
}

//! `quorumcall webhook replay`.

use std::io;

use acd::command::ConfigCommand;
use acd::ids::WebhookId;
use clap::Args;
use i18n::tr;
use serde::Serialize;

use super::{LIST_COMMAND, parse_webhook, require};
use crate::change::consent::{Confirmation, Consent};
use crate::change::flow::{ChangeFlow, PlannedCommand};
use crate::change::plan::{Plan, format_outline};
use crate::change::preview::Preview;
use crate::connection::ClusterConnection;
use crate::failure::client_error::predicted_rejection;
use crate::failure::{CommandOutput, Failure};
use crate::options::Options;
use crate::terminal::Terminal;

/// Arguments of `quorumcall webhook replay`.
#[derive(Debug, Args)]
pub struct WebhookReplayArgs {
    /// Webhook id.
    #[arg(value_name = "WEBHOOK", value_parser = parse_webhook)]
    pub webhook: WebhookId,
    /// Confirmation and audit reason.
    #[command(flatten)]
    pub consent: Consent,
}

#[derive(Debug, Serialize)]
struct ReplayPlan {
    webhook: String,
    /// The time of the first rejected event.
    rejected_since_ms: Option<u64>,
}

impl Plan for ReplayPlan {
    fn name(&self) -> String {
        tr!("webhook-replay-plan", webhook = self.webhook)
    }

    fn text(&self) -> String {
        let effects = [tr!("webhook-replay-effect").to_owned()];
        format!("{}\n{}", self.name(), format_outline(&[], &effects))
    }

    fn inspect_command(&self) -> String {
        LIST_COMMAND.into()
    }
}

pub(super) fn run(
    options: &Options,
    connection: &ClusterConnection,
    WebhookReplayArgs { webhook, consent }: &WebhookReplayArgs,
    terminal: &mut dyn Terminal,
) -> Result<CommandOutput, Failure> {
    let progress = require(connection, webhook)?.progress.unwrap_or_default();
    let rejected_since_ms = progress.rejected.first().map(|it| it.from_ms);
    let plan = ReplayPlan { webhook: webhook.to_string(), rejected_since_ms };
    let command = ConfigCommand::ReplayWebhook { webhook: webhook.clone() }.into();
    let preview = Preview::request(connection, [&command]);
    let planned = PlannedCommand {
        failed_precondition: preview.and_then(|it| it.rejection_of(0).map(predicted_rejection)),
        confirmation: Confirmation::YesOrNo(tr!("webhook-replay-confirm").into()),
        needs_reason: false,
        command,
    };
    ChangeFlow { options, consent, terminal, out: &mut io::sink() }.send(connection, plan, planned)
}

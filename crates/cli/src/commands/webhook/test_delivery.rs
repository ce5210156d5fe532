//! `quorumcall webhook test`.

use std::time::{Duration, Instant};

use acd::ids::WebhookId;
use acd::text::Label;
use clap::Args;
use client::{Client, ClientError};
use i18n::tr;
use proto::stored::v1 as stored;
use serde::Serialize;
use tokio::time::sleep;

use super::{LIST_COMMAND, has_id, parse_webhook, put_command, require};
use crate::change::flow::SentCommand;
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::options::Options;
use crate::options::values::parse_reason;
use crate::output::{Printable, print};

/// How long `webhook test` waits for a gateway to send the test event and report the result. The
/// gateway gives the receiver 15 s.
const TEST_TIMEOUT: Duration = Duration::from_secs(30);
const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// Arguments of `quorumcall webhook test`.
#[derive(Debug, Args)]
pub struct WebhookTestArgs {
    /// Webhook id.
    #[arg(value_name = "WEBHOOK", value_parser = parse_webhook)]
    pub webhook: WebhookId,
    /// Reason to record in the audit log: 1 to 200 bytes.
    #[arg(long, value_name = "TEXT", value_parser = parse_reason)]
    pub reason: Option<Label>,
}

#[derive(Debug, Serialize)]
struct WebhookTestResult {
    webhook: String,
}

impl Printable for WebhookTestResult {
    fn table(&self) -> String {
        format!("{}\n", tr!("webhook-test-passed", webhook = self.webhook))
    }
}

pub(super) fn run(
    options: &Options,
    conversation: &ClusterConnection,
    args: &WebhookTestArgs,
) -> Result<CommandOutput, Failure> {
    let WebhookTestArgs { webhook, reason } = args;
    let stored::Webhook { config, revision, .. } = require(conversation, webhook)?;
    // Gateways test each revision once, so create a new revision that changes nothing else.
    let command = put_command(config.unwrap_or_default(), None, revision)?;
    let sent = SentCommand::command(conversation, &command, reason.as_ref())?;
    sent.committed(&tr!("webhook-test-in-doubt", webhook), LIST_COMMAND)?;
    let progress = conversation.request(|client| wait_for_test(client, webhook, revision + 1))?;
    let Some(stored::WebhookProgress { test_failure, .. }) = progress else {
        return Err(Failure::new(
            ErrorCode::Webhook,
            tr!("webhook-test-not-run", webhook),
            tr!("webhook-no-gateway"),
            tr!("webhook-test-not-run-remedy"),
        ));
    };
    match test_failure {
        None => print(&WebhookTestResult { webhook: webhook.to_string() }, options.output)
            .map(CommandOutput::from),
        Some(why) => Err(Failure::new(
            ErrorCode::Webhook,
            tr!("webhook-test-failed", webhook),
            why,
            tr!("webhook-test-failed-remedy"),
        )),
    }
}

/// Waits until a gateway has sent the test event for the webhook's `revision`, and returns its
/// progress report. Returns `None` on timeout.
async fn wait_for_test(
    client: Client,
    webhook: &WebhookId,
    revision: u64,
) -> Result<Option<stored::WebhookProgress>, ClientError> {
    let until = Instant::now() + TEST_TIMEOUT;
    while Instant::now() < until {
        let webhooks = client.webhooks(false).await?.webhooks;
        let found = webhooks.into_iter().find(|candidate| has_id(candidate, webhook));
        let progress = found.and_then(|found| found.progress);
        if let Some(progress) = progress.filter(|progress| progress.tested >= revision) {
            return Ok(Some(progress));
        }
        sleep(POLL_INTERVAL).await;
    }
    Ok(None)
}

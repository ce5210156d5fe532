//! `quorumcall webhook`: delivery of events to external HTTP endpoints.

mod change;
mod lookup_secret;
mod replay;
mod test_delivery;

use std::io::Write;

use acd::codec::command_from_stored;
use acd::command::Command;
use acd::ids::WebhookId;
use clap::Subcommand;
use i18n::tr;
use proto::stored::v1 as stored;
use proto::stored::v1::any_command;
use proto::stored::v1::config_command::{self, PutWebhook};
use serde::Serialize;

use self::change::{WebhookAddArgs, WebhookRemoveArgs};
use self::replay::WebhookReplayArgs;
use self::test_delivery::WebhookTestArgs;
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, Failure};
use crate::noun::{Effect, Noun};
use crate::options::values::slug_format;
use crate::options::{Options, ReadArgs};
use crate::output::{
    Freshness, Printable, Table, duration, left, missing_field_failure, print, right, whole,
};
use crate::terminal::Terminal;

/// The command line that lists the webhooks.
const LIST_COMMAND: &str = "quorumcall webhook list";

/// Webhook subcommands.
#[derive(Debug, Subcommand)]
pub enum WebhookVerb {
    /// Add a webhook that sends signed events to a URL. Its secret is shown only once.
    Add(WebhookAddArgs),
    /// List webhooks and their delivery status.
    List(ReadArgs),
    /// Remove a webhook.
    Remove(WebhookRemoveArgs),
    /// Send a webhook's rejected events again.
    Replay(WebhookReplayArgs),
    /// Send a test event to a webhook and wait for the response.
    Test(WebhookTestArgs),
    /// Print the secret that signs CRM lookups.
    LookupSecret,
}

fn parse_webhook(text: &str) -> Result<WebhookId, String> {
    WebhookId::new(text).map_err(|why| format!("{why}: {}", slug_format()))
}

impl Noun for WebhookVerb {
    fn effect(&self) -> Effect {
        match self {
            Self::List(_) | Self::LookupSecret => Effect::Read,
            Self::Add(args) => Effect::for_dry_run(args.consent.dry_run),
            Self::Remove(args) => Effect::for_dry_run(args.consent.dry_run),
            Self::Replay(args) => Effect::for_dry_run(args.consent.dry_run),
            Self::Test(_) => Effect::Change,
        }
    }

    fn run(
        &self,
        options: &Options,
        terminal: &mut dyn Terminal,
        _out: &mut dyn Write,
    ) -> Result<CommandOutput, Failure> {
        let conversation = ClusterConnection::open(options)?;
        match self {
            Self::Add(args) => change::add(options, &conversation, args, terminal),
            Self::List(read) => {
                let (freshness, webhooks) = list_webhooks(&conversation, *read)?;
                let row = |webhook| WebhookRow::of(webhook, freshness.now_ms);
                let webhooks = webhooks.into_iter().map(row).collect();
                print(&WebhookList { freshness, webhooks }, options.output).map(CommandOutput::from)
            }
            Self::Remove(args) => change::remove(options, &conversation, args, terminal),
            Self::Replay(args) => replay::run(options, &conversation, args, terminal),
            Self::Test(args) => test_delivery::run(options, &conversation, args),
            Self::LookupSecret => lookup_secret::run(options, &conversation),
        }
    }
}

/// A webhook's configuration.
#[derive(Clone, Debug, Serialize)]
struct WebhookSettings {
    id: String,
    url: String,
    events: Vec<String>,
    queues: Vec<String>,
    addresses: Vec<String>,
}

impl From<stored::WebhookConfig> for WebhookSettings {
    fn from(config: stored::WebhookConfig) -> Self {
        let stored::WebhookConfig { id, url, events, queues, addresses } = config;
        Self { id, url, events, queues, addresses }
    }
}

#[derive(Debug, Serialize)]
struct WebhookRow {
    #[serde(flatten)]
    config: WebhookSettings,
    /// The gateway that delivers the events, if any.
    sender: Option<String>,
    /// The log time up to which all events have been delivered.
    delivered_ms: u64,
    /// The period of events that could not be delivered in time, if there was one recently.
    missed: Option<MissedEventsRow>,
    /// The time of the first rejected event that can be replayed.
    rejected_since_ms: Option<u64>,
    #[serde(flatten)]
    now: client::live::Webhook,
}

#[derive(Debug, Serialize)]
struct MissedEventsRow {
    from_ms: u64,
    to_ms: u64,
}

crate::status::flatten::flattened!(WebhookRow, Webhook);

impl WebhookRow {
    fn of(webhook: stored::Webhook, now_ms: u64) -> Self {
        let now = (&webhook).into();
        let stored::Webhook { config, secret: _, revision: _, progress, sender, reserved_ms } =
            webhook;
        let progress = progress.unwrap_or_default();
        let missed = progress.missed;
        Self {
            config: config.unwrap_or_default().into(),
            sender: sender.filter(|_| now_ms < reserved_ms),
            delivered_ms: progress.upto_ms,
            rejected_since_ms: progress.rejected.first().map(|rejected| rejected.from_ms),
            missed: missed
                .map(|missed| MissedEventsRow { from_ms: missed.from_ms, to_ms: missed.to_ms }),
            now,
        }
    }

    /// Describes any delivery problem.
    fn delivery_problem(&self) -> String {
        match (&self.sender, &self.failure) {
            _ if self.gone => tr!("webhook-gone").into(),
            (None, _) => tr!("webhook-no-gateway").into(),
            (Some(_), None) if self.rejected_since_ms.is_some() => tr!("webhook-rejected").into(),
            (Some(_), failure) => failure.clone().unwrap_or_default(),
        }
    }
}

#[derive(Debug, Serialize)]
struct WebhookList {
    freshness: Freshness,
    webhooks: Vec<WebhookRow>,
}

impl Printable for WebhookList {
    fn table(&self) -> String {
        let columns = [left("ID"), whole("URL"), right("WAITING"), right("LAG"), left("REMARKS")];
        let mut table = Table::new(columns);
        for row in &self.webhooks {
            let lag_ms = self.freshness.now_ms.saturating_sub(row.delivered_ms);
            let lag = if row.waiting > 0 { duration(lag_ms) } else { String::new() };
            let WebhookSettings { id, url, .. } = &row.config;
            table.row([
                id.clone(),
                url.clone(),
                row.waiting.to_string(),
                lag,
                row.delivery_problem(),
            ]);
        }
        format!("{}\n{}", table.text("no webhooks"), self.freshness.footer())
    }
}

/// Lists the webhooks, sorted by id.
fn list_webhooks(
    connection: &ClusterConnection,
    read: ReadArgs,
) -> Result<(Freshness, Vec<stored::Webhook>), Failure> {
    let answer =
        connection.request(|client| async move { client.webhooks(read.linearizable).await })?;
    Ok((Freshness::of(answer.freshness)?, answer.webhooks))
}

/// Returns whether the webhook has this id.
fn has_id(webhook: &stored::Webhook, id: &WebhookId) -> bool {
    webhook.config.as_ref().is_some_and(|config| config.id == id.as_str())
}

/// Reads a webhook linearizably. Returns `None` if it does not exist.
fn find(
    connection: &ClusterConnection,
    id: &WebhookId,
) -> Result<Option<stored::Webhook>, Failure> {
    let (_, webhooks) = list_webhooks(connection, ReadArgs { linearizable: true })?;
    Ok(webhooks.into_iter().find(|webhook| has_id(webhook, id)))
}

/// Reads a webhook linearizably. Fails if it does not exist.
fn require(connection: &ClusterConnection, id: &WebhookId) -> Result<stored::Webhook, Failure> {
    find(connection, id)?.ok_or_else(|| {
        let why = tr!("rejection-unknown", kind = "webhook", id);
        let remedy = tr!("remedy-check-current-state", command = LIST_COMMAND);
        Failure::not_found(tr!("error-nothing-changed"), why, remedy)
    })
}

/// Builds the command that configures a webhook. `revision` is the expected revision, or 0 for a
/// new webhook.
fn put_command(
    config: stored::WebhookConfig,
    secret: Option<String>,
    revision: u64,
) -> Result<Command, Failure> {
    let put = PutWebhook { config: Some(config), secret, expected: Some(revision) };
    let command = Some(config_command::Command::PutWebhook(put));
    let command = Some(any_command::Command::Config(stored::ConfigCommand { command }));
    command_from_stored(stored::AnyCommand { command })
        .map_err(|_| missing_field_failure(tr!("response-unknown-configuration")))
}

#[cfg(test)]
mod tests;

//! `quorumcall inbox`: the replicated state of chat widgets, mailboxes, bots and adapters.

use std::io::Write;

use acd::features::conversations::ConversationCommand;
use acd::ids::InboxId;
use clap::{Args, Subcommand};
use i18n::{format_rejection, tr};
use proto::api::v1 as api;
use serde::Serialize;

use crate::change::consent::{Confirmation, Consent};
use crate::change::flow::{ChangeFlow, PlannedCommand};
use crate::change::plan::{Plan, format_outline};
use crate::change::preview::Preview;
use crate::connection::ClusterConnection;
use crate::failure::client_error::predicted_rejection;
use crate::failure::{CommandOutput, Failure};
use crate::noun::{Effect, Noun};
use crate::options::values::slug_format;
use crate::options::{Options, ReadArgs};
use crate::output::{Freshness, Printable, Table, duration, left, print, right, whole};
use crate::terminal::Terminal;

/// Inbox subcommands.
#[derive(Debug, Subcommand)]
pub enum InboxVerb {
    /// List the inboxes with their readers, conversations and unsent replies.
    List(ReadArgs),
    /// Import the unread mail from before a mailbox was added.
    Import(InboxChangeArgs),
    /// Decline the import of a mailbox's unread mail.
    SkipImport(InboxChangeArgs),
    /// Delete a retired inbox with its read position and unsent replies.
    Delete(InboxChangeArgs),
}

/// Arguments of the commands that change an inbox.
#[derive(Debug, Args)]
pub struct InboxChangeArgs {
    /// Inbox name, as shown by `inbox list`.
    #[arg(value_name = "INBOX", value_parser = parse_inbox)]
    inbox: InboxId,
    #[command(flatten)]
    consent: Consent,
}

fn parse_inbox(text: &str) -> Result<InboxId, String> {
    InboxId::new(text).map_err(|why| format!("{}: {}", format_rejection(&why), slug_format()))
}

impl Noun for InboxVerb {
    fn effect(&self) -> Effect {
        match self {
            Self::List(_) => Effect::Read,
            Self::Import(args) | Self::SkipImport(args) | Self::Delete(args) => {
                Effect::for_dry_run(args.consent.dry_run)
            }
        }
    }

    fn run(
        &self,
        options: &Options,
        terminal: &mut dyn Terminal,
        out: &mut dyn Write,
    ) -> Result<CommandOutput, Failure> {
        let connection = ClusterConnection::open(options)?;
        match self {
            Self::List(read) => print(&list(&connection, read.linearizable)?, options.output)
                .map(CommandOutput::from),
            Self::Import(args) | Self::SkipImport(args) => {
                let flow = ChangeFlow { options, consent: &args.consent, terminal, out };
                decide_import(flow, &connection, &args.inbox, matches!(self, Self::Import(_)))
            }
            Self::Delete(InboxChangeArgs { inbox, consent }) => {
                delete(ChangeFlow { options, consent, terminal, out }, &connection, inbox)
            }
        }
    }
}

#[derive(Debug, Serialize)]
struct InboxRow {
    id: String,
    /// The adapter's principal. `None` for gateways' inboxes.
    owner: Option<String>,
    /// The last holder of the lease.
    holder: Option<String>,
    /// Whether the lease is current.
    leased: bool,
    used_ms: u64,
    conversations: u32,
    unsent: u32,
    oldest_unsent_ms: Option<u64>,
    /// The number of unread mails from before the mailbox was added that can be imported.
    importable: u32,
    /// Whether their import was accepted. `None` until the decision.
    import_accepted: Option<bool>,
}

#[derive(Debug, Serialize)]
struct InboxList {
    freshness: Freshness,
    inboxes: Vec<InboxRow>,
}

impl Printable for InboxList {
    fn table(&self) -> String {
        let mut table = Table::new([
            whole("INBOX"),
            left("ADAPTER"),
            left("READER"),
            right("CONTACTS"),
            right("UNSENT"),
            right("OLDEST UNSENT"),
        ]);
        for row in &self.inboxes {
            let reader = match &row.holder {
                Some(_) if !row.leased => tr!("inbox-lease-expired"),
                holder => holder.as_deref().unwrap_or_default(),
            };
            let age = |ms| duration(self.freshness.now_ms.saturating_sub(ms));
            table.row([
                row.id.clone(),
                row.owner.clone().unwrap_or_default(),
                reader.to_owned(),
                row.conversations.to_string(),
                row.unsent.to_string(),
                row.oldest_unsent_ms.map(age).unwrap_or_default(),
            ]);
        }
        let offers =
            self.inboxes.iter().filter(|it| it.importable > 0 && it.import_accepted.is_none());
        let offers =
            offers.map(|it| tr!("inbox-import-offer", inbox = it.id, count = it.importable) + "\n");
        format!(
            "{}{}\n{}",
            table.text("no inboxes"),
            offers.collect::<String>(),
            self.freshness.footer()
        )
    }
}

fn list(connection: &ClusterConnection, linearizable: bool) -> Result<InboxList, Failure> {
    let response = connection.read(api::ListInboxesRequest { linearizable })?;
    let freshness = Freshness::of(response.freshness)?;
    let rows = response.inboxes.into_iter().map(|status| InboxRow {
        id: status.id,
        owner: status.owner,
        holder: status.holder,
        leased: status.leased_until_ms > freshness.now_ms,
        used_ms: status.used_ms,
        conversations: status.conversations,
        unsent: status.unsent,
        oldest_unsent_ms: status.oldest_unsent_ms,
        importable: status.importable,
        import_accepted: status.import_accepted,
    });
    Ok(InboxList { inboxes: rows.collect(), freshness })
}

#[derive(Debug, Serialize)]
struct ImportPlan {
    inbox: String,
    unread: u32,
    accept: bool,
}

impl Plan for ImportPlan {
    fn name(&self) -> String {
        match self.accept {
            true => tr!("inbox-import-plan", inbox = self.inbox, count = self.unread),
            false => tr!("inbox-skip-import-plan", inbox = self.inbox, count = self.unread),
        }
    }

    fn text(&self) -> String {
        let effect = match self.accept {
            true => tr!("inbox-import-effect"),
            false => tr!("inbox-skip-import-effect"),
        };
        format!("{}\n{}", self.name(), format_outline(&[], &[effect.to_owned()]))
    }

    fn inspect_command(&self) -> String {
        "quorumcall inbox list".into()
    }
}

fn decide_import(
    flow: ChangeFlow<'_>,
    connection: &ClusterConnection,
    inbox: &InboxId,
    accept: bool,
) -> Result<CommandOutput, Failure> {
    let row = list(connection, true)?.inboxes.into_iter().find(|row| row.id == inbox.as_str());
    let unread = row.map_or(0, |row| row.importable);
    let command = ConversationCommand::DecideImport { inbox: inbox.clone(), accept }.into();
    let preview = Preview::request(connection, [&command]);
    let planned = PlannedCommand {
        failed_precondition: preview.and_then(|it| it.rejection_of(0).map(predicted_rejection)),
        confirmation: Confirmation::YesOrNo(tr!("inbox-import-confirm").into()),
        needs_reason: false,
        command,
    };
    flow.send(connection, ImportPlan { inbox: inbox.to_string(), unread, accept }, planned)
}

#[derive(Debug, Serialize)]
struct DeletionPlan {
    inbox: String,
    /// The number of replies that will never be delivered.
    unsent: u32,
}

impl Plan for DeletionPlan {
    fn name(&self) -> String {
        tr!("inbox-delete-plan", inbox = self.inbox)
    }

    fn text(&self) -> String {
        let mut effects = vec![tr!("inbox-delete-effect").to_owned()];
        effects.extend((self.unsent > 0).then(|| tr!("inbox-delete-unsent", count = self.unsent)));
        format!("{}\n{}", self.name(), format_outline(&[], &effects))
    }

    fn inspect_command(&self) -> String {
        "quorumcall inbox list".into()
    }
}

fn delete(
    flow: ChangeFlow<'_>,
    connection: &ClusterConnection,
    inbox: &InboxId,
) -> Result<CommandOutput, Failure> {
    let row = list(connection, true)?.inboxes.into_iter().find(|row| row.id == inbox.as_str());
    let plan = DeletionPlan { inbox: inbox.to_string(), unsent: row.map_or(0, |row| row.unsent) };
    let command = ConversationCommand::DeleteInbox { inbox: inbox.clone() }.into();
    let preview = Preview::request(connection, [&command]);
    let planned = PlannedCommand {
        failed_precondition: preview.and_then(|it| it.rejection_of(0).map(predicted_rejection)),
        confirmation: Confirmation::YesOrNo(tr!("inbox-delete-confirm").into()),
        needs_reason: true,
        command,
    };
    flow.send(connection, plan, planned)
}

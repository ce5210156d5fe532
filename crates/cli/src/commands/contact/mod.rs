//! `quorumcall contact`.

mod actions;
mod dismiss;
mod explain;
mod follow_up;
mod list;
mod offer;
mod show;

use std::io::Write;

use acd::ids::ContactId;
use clap::{Args, Subcommand};
use i18n::tr;
use proto::api::v1 as api;
use serde::Serialize;

use self::actions::{ContactMoveArgs, ContactRemoveArgs};
use self::dismiss::ContactDismissArgs;
use self::follow_up::ContactFollowUpArgs;
use self::list::ContactListArgs;
use self::offer::CurrentOffer;
use crate::failure::{CommandOutput, Failure};
use crate::noun::{Effect, Noun};
use crate::options::values::parse_contact;
use crate::options::{Options, ReadArgs};
use crate::terminal::Terminal;
use crate::text::labels;

pub(crate) use self::show::LiveDetails;

/// Contact subcommands.
#[derive(Debug, Subcommand)]
pub enum ContactVerb {
    /// List active contacts in queue order, one page at a time.
    List(ContactListArgs),
    /// Show an active contact, or the records of a closed one.
    Show(ContactShowArgs),
    /// Explain a contact's routing state and what happens next.
    Explain(ContactExplainArgs),
    /// Move an unanswered contact to another queue, keeping its arrival time.
    Move(ContactMoveArgs),
    /// Reject an unanswered contact and remove it from its queue.
    Remove(ContactRemoveArgs),
    /// Call a closed contact's customer from your agent phone, or open a reply in your workspace.
    FollowUp(ContactFollowUpArgs),
    /// Dismiss unserved customers from the list to call back.
    Dismiss(ContactDismissArgs),
}

/// Arguments of `quorumcall contact show`.
#[derive(Debug, Args)]
pub struct ContactShowArgs {
    /// Contact id.
    #[arg(value_name = "CONTACT", value_parser = parse_contact)]
    pub contact: ContactId,
    /// Read options.
    #[command(flatten)]
    pub read: ReadArgs,
}

/// Arguments of `quorumcall contact explain`.
#[derive(Debug, Args)]
pub struct ContactExplainArgs {
    /// Contact id.
    #[arg(value_name = "CONTACT", value_parser = parse_contact)]
    pub contact: ContactId,
    /// List up to 1,000 excluded agents, each with the first rule that excludes them.
    #[arg(long)]
    pub agents: bool,
    /// Read options.
    #[command(flatten)]
    pub read: ReadArgs,
}

impl Noun for ContactVerb {
    fn effect(&self) -> Effect {
        match self {
            Self::List(_) | Self::Show(_) | Self::Explain(_) => Effect::Read,
            Self::Move(args) => Effect::for_dry_run(args.consent.dry_run),
            Self::Remove(args) => Effect::for_dry_run(args.consent.dry_run),
            Self::FollowUp(args) => Effect::for_dry_run(args.dry_run),
            Self::Dismiss(args) => Effect::for_dry_run(args.consent.dry_run),
        }
    }

    fn concerns_live_work(&self) -> bool {
        true
    }

    fn run(
        &self,
        options: &Options,
        terminal: &mut dyn Terminal,
        out: &mut dyn Write,
    ) -> Result<CommandOutput, Failure> {
        match self {
            Self::List(args) => list::run(options, args).map(CommandOutput::from),
            Self::Show(args) => show::run(options, args).map(CommandOutput::from),
            Self::Explain(args) => explain::run(options, args).map(CommandOutput::from),
            Self::Move(args) => actions::move_to_queue(options, args, terminal, out),
            Self::Remove(args) => actions::remove(options, args, terminal, out),
            Self::FollowUp(args) => follow_up::run(options, args).map(CommandOutput::from),
            Self::Dismiss(args) => dismiss::run(options, args, terminal, out),
        }
    }
}

/// A live contact.
#[derive(Debug, Serialize)]
struct ContactRow {
    id: String,
    /// The cluster-wide sequence number.
    seq: u64,
    /// The contact's channel: `voice`, `chat`, `email`, `message`, `callback` or `outgoing`.
    channel: &'static str,
    /// The channel as which the contact waits. A callback whose customer is already on the line
    /// waits as a voice call.
    #[serde(skip)]
    waits_as: &'static str,
    /// The principal that enqueued the contact.
    ingress: String,
    /// The contact's stage: `scheduled`, `queued`, `stranded`, `offered`, `accepted`, `connected`,
    /// `held` or `wrap-up`.
    stage: String,
    arrived_ms: u64,
    /// The effective arrival time, which determines the queue position. Ties are broken by sequence
    /// number.
    effective_ms: i64,
    /// When the contact entered its queue.
    entered_queue_ms: u64,
    /// The time waited in the queue. `None` if the contact has been answered or is not due yet.
    waited_ms: Option<u64>,
    /// The zero-based routing step reached.
    step: u32,
    /// The current offer or assignment.
    with: Option<CurrentOffer>,
    failed_offers: u32,
    transfers: u32,
    /// Whether the agent or ingress was lost during the conversation.
    orphaned: bool,
    /// Whether the agent is muted.
    muted: bool,
    /// The number of contacts ahead in the queue. `None` if the contact is not waiting, and in
    /// listings.
    ahead: Option<u32>,
    #[serde(flatten)]
    now: client::live::Contact,
}

crate::status::flatten::flattened!(ContactRow, Contact);

impl ContactRow {
    fn of(stored: api::ContactStatus, now_ms: u64) -> Self {
        let channel = labels::channel(stored.channel());
        let waits_as = stored.waits_as.map_or(channel, |_| labels::channel(stored.waits_as()));
        let now = (&stored).into();
        let api::ContactStatus {
            id,
            seq,
            channel: _,
            priority: _,
            queue: _,
            site: _,
            ingress,
            stage,
            arrived_ms,
            effective_ms,
            entered_queue_ms,
            step,
            with,
            failed_offers,
            transfers,
            orphaned,
            ahead,
            attributes: _,
            muted,
            way: _,
            notes: _,
            waits_as: _,
            origin: _,
        } = stored;
        let is_in_line = matches!(&*stage, "queued" | "stranded" | "offered" | "accepted");
        Self {
            id,
            seq,
            channel,
            waits_as,
            ingress,
            waited_ms: is_in_line.then(|| now_ms.saturating_sub(entered_queue_ms)),
            stage,
            arrived_ms,
            effective_ms,
            entered_queue_ms,
            step,
            with: with.map(CurrentOffer::of),
            failed_offers,
            transfers,
            orphaned,
            muted,
            ahead,
            now,
        }
    }

    /// Returns the human-readable stage, with a warning if the contact is orphaned.
    fn stage_text(&self) -> String {
        let stage = i18n::text(&self.stage);
        match self.orphaned {
            true => format!("{stage}, {}", tr!("contact-orphaned-flag")),
            false => stage.into_owned(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_unanswered_contacts_have_waiting_time() {
        let row = |stage: &str| {
            let stored = api::ContactStatus {
                stage: stage.into(),
                entered_queue_ms: 1_000,
                ..api::ContactStatus::default()
            };
            ContactRow::of(stored, 24_000).waited_ms
        };
        for stage in ["queued", "stranded", "offered", "accepted"] {
            assert_eq!(row(stage), Some(23_000), "{stage}");
        }
        for stage in ["scheduled", "connected", "held", "wrap-up"] {
            assert_eq!(row(stage), None, "{stage}");
        }
    }
}

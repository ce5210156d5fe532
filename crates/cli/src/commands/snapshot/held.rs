//! `quorumcall snapshot held`, `discard` and `resume`: the outbound work of a restored backup.

use acd::features::restores::RestoreCommand;
use acd::ids::ContactId;
use clap::Args;
use i18n::tr;
use proto::api::v1 as api;
use serde::Serialize;

use crate::change::consent::{Confirmation, Consent};
use crate::change::flow::{ChangeFlow, PlannedCommand};
use crate::change::plan::{Plan, format_outline};
use crate::change::preview::Preview;
use crate::connection::ClusterConnection;
use crate::failure::client_error::predicted_rejection;
use crate::failure::{CommandOutput, Failure};
use crate::options::values::parse_contact;
use crate::options::{Options, ReadArgs};
use crate::output::{Freshness, Printable, Table, left, print, time, whole};

/// Arguments of `quorumcall snapshot discard`.
#[derive(Debug, Args)]
pub struct DiscardArgs {
    /// Contacts, as shown by `snapshot held`.
    #[arg(value_name = "CONTACT", value_parser = parse_contact, required_unless_present = "all")]
    pub contacts: Vec<ContactId>,
    /// Drop all held callbacks and replies.
    #[arg(long, conflicts_with = "contacts")]
    pub all: bool,
    /// Confirmation and audit reason.
    #[command(flatten)]
    pub consent: Consent,
}

#[derive(Serialize)]
struct HeldRow {
    contact: String,
    kind: &'static str,
    source: String,
    since_ms: u64,
}

#[derive(Serialize)]
struct HeldList {
    freshness: Freshness,
    callbacks: u64,
    replies: u64,
    items: Vec<HeldRow>,
}

impl Printable for HeldList {
    fn table(&self) -> String {
        let mut table = Table::new([whole("CONTACT"), left("KIND"), left("TIME")]);
        for HeldRow { contact, kind, source, since_ms } in &self.items {
            let kind = match *kind {
                "reply" => tr!("held-reply", source),
                _ => tr!("held-callback", source),
            };
            table.row([contact.clone(), kind, time(*since_ms)]);
        }
        let total = tr!("held-total", callbacks = self.callbacks, replies = self.replies);
        format!("{}{total}\n{}", table.text(tr!("held-none")), self.freshness.footer())
    }
}

pub(super) fn list(options: &Options, read: ReadArgs) -> Result<String, Failure> {
    let request = api::ListHeldRequest { linearizable: read.linearizable };
    let api::ListHeldResponse { freshness, items, callbacks, replies, .. } =
        ClusterConnection::open(options)?.read(request)?;
    let items = items.into_iter().map(|api::HeldItem { contact, is_reply, source, since_ms }| {
        HeldRow { contact, kind: if is_reply { "reply" } else { "callback" }, source, since_ms }
    });
    let (freshness, items) = (Freshness::of(freshness)?, items.collect());
    print(&HeldList { freshness, callbacks, replies, items }, options.output)
}

#[derive(Debug, Serialize)]
struct DecisionPlan {
    callbacks: u64,
    replies: u64,
    #[serde(skip)]
    name: &'static str,
    #[serde(skip)]
    consequence: &'static str,
}

impl Plan for DecisionPlan {
    fn name(&self) -> String {
        self.name.into()
    }

    fn text(&self) -> String {
        let total = tr!("held-total", callbacks = self.callbacks, replies = self.replies);
        format!("{}\n{}", self.name, format_outline(&[], &[total, self.consequence.into()]))
    }

    fn inspect_command(&self) -> String {
        "quorumcall snapshot held".into()
    }
}

/// Resumes all held work, or drops that of the `discarded` contacts. An empty list drops all.
pub(super) fn decide(
    flow: ChangeFlow<'_>,
    discarded: Option<&[ContactId]>,
) -> Result<CommandOutput, Failure> {
    let connection = ClusterConnection::open(flow.options)?;
    let api::ListHeldResponse { mut items, mut callbacks, mut replies, .. } =
        connection.read(api::ListHeldRequest { linearizable: true })?;
    if let Some(named @ [_, ..]) = discarded {
        items.retain(|item| named.iter().any(|contact| contact.as_str() == item.contact));
        replies = items.iter().filter(|item| item.is_reply).count() as u64;
        callbacks = items.len() as u64 - replies;
    }
    let (command, name, consequence) = match discarded.map(<[_]>::to_vec) {
        Some(contacts) => (
            RestoreCommand::Discard { contacts },
            tr!("held-discard-plan"),
            tr!("held-discard-effect"),
        ),
        None => (RestoreCommand::Resume, tr!("held-resume-plan"), tr!("held-resume-effect")),
    };
    let command = command.into();
    let preview = Preview::request(&connection, [&command]);
    let planned = PlannedCommand {
        command,
        confirmation: Confirmation::YesOrNo(tr!("held-confirm").into()),
        failed_precondition: preview.and_then(|it| it.rejection_of(0).map(predicted_rejection)),
        needs_reason: false,
    };
    flow.send(&connection, DecisionPlan { callbacks, replies, name, consequence }, planned)
}

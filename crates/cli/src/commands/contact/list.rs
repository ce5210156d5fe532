//! `quorumcall contact list`.

use acd::ids::{QueueId, SiteId};
use clap::{Args, ValueEnum};
use i18n::{localise_static, tr};
use proto::api::v1 as api;
use proto::api::v1::list_contacts_request::Position;
use serde::Serialize;

use super::ContactRow;
use crate::connection::ClusterConnection;
use crate::failure::Failure;
use crate::options::values::{parse_queue, parse_site};
use crate::options::{Options, ReadArgs};
use crate::output::{Freshness, Printable, RowLimit, Table, duration, left, print, right};

/// The number of rows that a terminal shows by default.
const SCREEN_ROWS: u32 = 100;
const PAGE_ROWS_MAX: u32 = 1_000;

/// Arguments of `quorumcall contact list`.
#[derive(Debug, Args)]
pub struct ContactListArgs {
    /// Only contacts in this queue.
    #[arg(long, value_name = "QUEUE", value_parser = parse_queue)]
    pub queue: Option<QueueId>,
    /// Only contacts whose media is at this site.
    #[arg(long, value_name = "SITE", value_parser = parse_site)]
    pub site: Option<SiteId>,
    /// Only contacts at this stage.
    #[arg(long, value_enum)]
    pub stage: Option<StageArg>,
    /// Only contacts whose id contains this text (case-insensitive).
    #[arg(long, value_name = "TEXT", default_value = "")]
    pub text: String,
    /// Number of matching contacts to skip.
    #[arg(long, value_name = "N", default_value_t = 0)]
    pub skip: u64,
    /// Maximum number of rows: 1 to 1,000 [default: 100 on a terminal, otherwise all].
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=1_000))]
    pub limit: Option<u32>,
    /// Read options.
    #[command(flatten)]
    pub read: ReadArgs,
}

/// Contact lifecycle stage.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum StageArg {
    /// Callback that is not yet due.
    Scheduled,
    /// Waiting in a queue.
    Queued,
    /// Waiting, with its ingress disconnected.
    Stranded,
    /// Offered to an agent.
    Offered,
    /// Accepted by the agent and being connected.
    Accepted,
    /// In conversation.
    Connected,
    /// On hold.
    Held,
    /// In wrap-up.
    WrapUp,
}

impl StageArg {
    /// Returns the stage's name in the API.
    fn keyword(self) -> &'static str {
        match self {
            Self::Scheduled => "scheduled",
            Self::Queued => "queued",
            Self::Stranded => "stranded",
            Self::Offered => "offered",
            Self::Accepted => "accepted",
            Self::Connected => "connected",
            Self::Held => "held",
            Self::WrapUp => "wrap-up",
        }
    }
}

pub(super) fn run(options: &Options, args: &ContactListArgs) -> Result<String, Failure> {
    let limit = RowLimit::new(args.limit, SCREEN_ROWS, options.output);
    let mut request = api::ListContactsRequest {
        linearizable: args.read.linearizable,
        queue: args.queue.as_ref().map(|id| id.as_str().to_owned()),
        site: args.site.as_ref().map(|id| id.as_str().to_owned()),
        stage: args.stage.map(|stage| stage.keyword().to_owned()),
        text: args.text.clone(),
        skip: args.skip,
        page_size: limit.page_size(PAGE_ROWS_MAX),
        ..Default::default()
    };
    let connection = ClusterConnection::open(options)?;
    let mut answer = connection.read(request.clone())?;
    while limit == RowLimit::All
        && answer.more == Some(true)
        && let Some(last) = answer.contacts.last()
    {
        request.after = Some(Position { effective_ms: last.effective_ms, seq: last.seq });
        let page = connection.read(request.clone())?;
        answer.more = page.more.map(|more| more && !page.contacts.is_empty());
        answer.contacts.extend(page.contacts);
    }
    let freshness = Freshness::of(answer.freshness)?;
    let rows = answer.contacts.into_iter();
    let contacts: Vec<_> = rows.map(|row| ContactRow::of(row, freshness.now_ms)).collect();
    let shown = args.skip.saturating_add(contacts.len() as u64);
    let has_more = answer.more.unwrap_or(shown < answer.total) && !contacts.is_empty();
    limit.check(has_more)?;
    let next_skip = has_more.then_some(shown);
    print(&ContactList { freshness, contacts, total: answer.total, next_skip }, options.output)
}

#[derive(Debug, Serialize)]
struct ContactList {
    freshness: Freshness,
    contacts: Vec<ContactRow>,
    /// The number of matching contacts across all pages.
    total: u64,
    /// The `--skip` value for the next page. `None` on the last page.
    next_skip: Option<u64>,
}

impl Printable for ContactList {
    fn table(&self) -> String {
        let mut table = Table::new([
            left("CONTACT"),
            left("CHANNEL"),
            left("QUEUE"),
            right("PRIORITY"),
            left("STAGE"),
            right("WAITED"),
            right("STEP"),
            left("SITE"),
            left("AGENT"),
        ]);
        for contact in &self.contacts {
            let agent = contact.with.as_ref().map(|with| with.agent.clone());
            table.row([
                contact.id.clone(),
                localise_static(contact.channel).into(),
                contact.queue.clone(),
                contact.priority.to_string(),
                contact.stage_text(),
                contact.waited_ms.map(duration).unwrap_or_default(),
                (u64::from(contact.step) + 1).to_string(),
                contact.site.clone(),
                agent.unwrap_or_default(),
            ]);
        }
        let more = match self.next_skip {
            Some(skip) => {
                tr!("contact-list-more", count = self.total, shown = self.contacts.len(), skip)
                    + "\n"
            }
            None => String::new(),
        };
        format!("{}{more}\n{}", table.text("no contacts"), self.freshness.footer())
    }
}

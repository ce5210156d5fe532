//! `quorumcall message`: transcripts, message search and set-aside messages.

mod release;
mod row;

use std::io::Write;

use acd::ids::{AgentId, ContactId, QueueId};
use clap::{Args, Subcommand};
use client::message::Message;
use i18n::tr;
use proto::api::v1 as api;
use proto::api::v1::search_messages_request::Only;
use serde::Serialize;

use self::release::{MessageReleaseArgs, release};
use self::row::format_message;
use crate::change::flow::ChangeFlow;
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, Failure};
use crate::noun::{Effect, Noun};
use crate::options::values::{parse_agent, parse_contact, parse_queue};
use crate::options::{Options, ReadArgs};
use crate::output::format::Output;
use crate::output::{Freshness, Printable, RowLimit, incomplete_warning, print};
use crate::records::clock::{CentreClock, TimeArgs};
use crate::terminal::Terminal;

/// The number of rows that a terminal shows by default.
const SCREEN_ROWS: u32 = 20;
/// The maximum number of messages in a node's response.
const PAGE_MESSAGES_MAX: u32 = 200;

/// Message subcommands.
#[derive(Debug, Subcommand)]
pub enum MessageVerb {
    /// Print a contact's transcript.
    List(MessageListArgs),
    /// Find messages by text, newest first.
    Search(MessageSearchArgs),
    /// Pass a set-aside message to the agents.
    Release(MessageReleaseArgs),
}

/// Arguments of `quorumcall message list`.
#[derive(Debug, Args)]
pub struct MessageListArgs {
    /// Contact id.
    #[arg(value_name = "CONTACT", value_parser = parse_contact)]
    contact: ContactId,
    #[command(flatten)]
    read: ReadArgs,
}

/// Arguments of `quorumcall message search`.
#[derive(Debug, Args)]
pub struct MessageSearchArgs {
    /// Words that must all occur in the text or subject, ignoring case.
    #[arg(value_name = "TEXT", required_unless_present_any = ["set_aside", "missed"])]
    words: Vec<String>,
    /// Only unreleased messages that were set aside, such as automatic replies.
    #[arg(long, conflicts_with = "missed")]
    set_aside: bool,
    /// Only chats that closed while they were waiting.
    #[arg(long)]
    missed: bool,
    #[command(flatten)]
    time: TimeArgs,
    /// Only messages written while their contact was in this queue.
    #[arg(long, value_name = "QUEUE", value_parser = parse_queue)]
    queue: Option<QueueId>,
    /// Only messages written while this agent handled their contact.
    #[arg(long, value_name = "AGENT", value_parser = parse_agent)]
    agent: Option<AgentId>,
    /// Maximum number of rows, keeping the most recent [default: 20 on a terminal, otherwise all].
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=10_000))]
    last: Option<u32>,
}

impl Noun for MessageVerb {
    fn effect(&self) -> Effect {
        match self {
            Self::List(_) | Self::Search(_) => Effect::Read,
            Self::Release(args) => Effect::for_dry_run(args.consent.dry_run),
        }
    }

    fn run(
        &self,
        options: &Options,
        terminal: &mut dyn Terminal,
        out: &mut dyn Write,
    ) -> Result<CommandOutput, Failure> {
        let connection = ClusterConnection::open(options)?;
        let list = match self {
            Self::List(args) => read_transcript(&connection, args.contact.as_str(), args.read)?,
            Self::Search(args) => search(&connection, args, options.output)?,
            Self::Release(MessageReleaseArgs { contact, consent }) => {
                return release(
                    ChangeFlow { options, consent, terminal, out },
                    &connection,
                    contact,
                );
            }
        };
        print(&list, options.output).map(CommandOutput::from)
    }
}

/// A transcript, or the results of a search.
#[derive(Debug, Serialize)]
struct MessageList {
    freshness: Freshness,
    /// Whether a responding node may be missing messages.
    incomplete: bool,
    /// Whether the limit cut off older matches.
    more: bool,
    messages: Vec<Message>,
}

impl Printable for MessageList {
    fn table(&self) -> String {
        let notes = [
            self.messages.is_empty().then(|| tr!("transcript-empty")),
            self.more.then(|| tr!("transcript-more-matches")),
            incomplete_warning(self.incomplete),
        ];
        let notes = notes.into_iter().flatten().map(|note| format!("{note}\n"));
        let parts = self.messages.iter().map(format_message).chain(notes);
        parts.chain([self.freshness.footer()]).collect::<Vec<_>>().join("\n")
    }
}

/// Reads all messages of a contact, oldest first.
fn read_transcript(
    connection: &ClusterConnection,
    contact: &str,
    read: ReadArgs,
) -> Result<MessageList, Failure> {
    let (mut messages, mut incomplete) = (Vec::<Message>::new(), false);
    loop {
        let page = connection.read(api::ListMessagesRequest {
            contact: contact.to_owned(),
            after_seq: messages.last().map_or(0, |last| last.seq),
            limit: PAGE_MESSAGES_MAX,
            linearizable: read.linearizable,
        })?;
        let is_last = !page.more || page.messages.is_empty();
        incomplete |= page.incomplete;
        messages.extend(page.messages.into_iter().map(Message::from));
        if is_last {
            let freshness = Freshness::of(page.freshness)?;
            return Ok(MessageList { freshness, incomplete, more: false, messages });
        }
    }
}

fn search(
    connection: &ClusterConnection,
    args: &MessageSearchArgs,
    output: Output,
) -> Result<MessageList, Failure> {
    let limit = RowLimit::new(args.last, SCREEN_ROWS, output);
    let clock = CentreClock::of(connection, ReadArgs { linearizable: false })?;
    let (from_ms, to_ms) = clock.range(&args.time);
    let only = match (args.set_aside, args.missed) {
        (true, _) => Only::SetAside,
        (_, true) => Only::Missed,
        _ => Only::Unspecified,
    };
    let mut request = api::SearchMessagesRequest {
        only: only.into(),
        text: args.words.join(" "),
        from_ms,
        to_ms,
        queue: args.queue.as_ref().map(ToString::to_string),
        agent: args.agent.as_ref().map(ToString::to_string),
        // One extra match shows whether the limit cuts off any.
        limit: limit.page_size(PAGE_MESSAGES_MAX - 1) + 1,
        after: None,
    };
    let (mut messages, mut incomplete) = (Vec::new(), false);
    loop {
        let page = connection.read(request.clone())?;
        incomplete |= page.incomplete;
        messages.extend(page.messages.into_iter().map(Message::from));
        let more = messages.len() > limit.rows();
        if more || page.next.is_none() {
            limit.check(more)?;
            messages.truncate(limit.rows());
            let freshness = Freshness::of(page.freshness)?;
            return Ok(MessageList { freshness, incomplete, more, messages });
        }
        request.after = page.next;
    }
}

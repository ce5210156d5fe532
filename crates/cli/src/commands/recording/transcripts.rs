//! `quorumcall recording transcript` and `quorumcall recording search`.

use acd::ids::{AgentId, ContactId, QueueId};
use clap::Args;
use client::labels;
use client::transcript::{RecordingPart, Segment, Transcript};
use i18n::tr;
use proto::api::v1 as api;
use proto::api::v1::TranscriptState;
use proto::stored::v1 as stored;
use serde::Serialize;

use super::parts::{RecordingList, RecordingRow, describe_state, list, unreachable_warning};
use crate::connection::ClusterConnection;
use crate::failure::Failure;
use crate::options::ReadArgs;
use crate::options::values::{parse_agent, parse_enum, parse_queue};
use crate::output::format::Output;
use crate::output::{Printable, RowLimit, playback_position, time};
use crate::records::clock::{CentreClock, TimePoint, parse_time_point};
use crate::terminal::Terminal;
use crate::text::sanitise;

/// The number of rows that a terminal shows by default.
const SCREEN_ROWS: u32 = 20;
/// The maximum number of hits in a node's response.
const PAGE_HITS_MAX: u32 = 200;

/// Arguments of `quorumcall recording search`.
#[derive(Debug, Args)]
pub struct RecordingSearchArgs {
    /// Consecutive words, or their beginnings, ignoring case.
    #[arg(value_name = "TEXT", required = true)]
    words: Vec<String>,
    /// Only the words of this side: customer or agent.
    #[arg(long, value_name = "SIDE", value_parser = |text: &str| parse_enum(text, labels::speaker))]
    speaker: Option<stored::Speaker>,
    /// Start of the period: a duration ago (7d), a date (2026-12-20, yesterday, today) or a time
    /// (2026-12-20T08:00), in the centre's reporting time zone or with a UTC offset (Z, +02).
    #[arg(long, value_name = "TIME", value_parser = parse_time_point)]
    from: Option<TimePoint>,
    /// End of the period, exclusive, in the same formats as --from: a date means the start of that
    /// day [default: now].
    #[arg(long, value_name = "TIME", value_parser = parse_time_point)]
    to: Option<TimePoint>,
    /// Only contacts in this queue.
    #[arg(long, value_name = "QUEUE", value_parser = parse_queue)]
    queue: Option<QueueId>,
    /// Only this agent's parts of contacts.
    #[arg(long, value_name = "AGENT", value_parser = parse_agent)]
    agent: Option<AgentId>,
    /// Maximum number of rows, keeping the most recent [default: 20 on a terminal, otherwise all].
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=10_000))]
    last: Option<u32>,
}

fn format_transcript(transcript: &Transcript) -> String {
    let RecordingPart { contact, started_ms, queue, agent, .. } = &transcript.part;
    let agent = agent.as_deref().unwrap_or_default();
    let mut lines = vec![format!("{contact}  {}  {queue}  {agent}", time(*started_ms))];
    if transcript.state != TranscriptState::Ready {
        lines.push(format!("  ({})", describe_state(transcript.state)));
    }
    lines.extend(transcript.segments.iter().map(|Segment { speaker, start_ms, text, .. }| {
        let speech = match *speaker {
            "customer" => tr!("recording-customer-speech", text),
            "agent" => tr!("recording-agent-speech", text),
            _ => text.clone(),
        };
        format!("{:>7}  {speech}", playback_position(*start_ms))
    }));
    lines.iter().map(|line| sanitise(line.trim_end()) + "\n").collect()
}

#[derive(Debug, Default, Serialize)]
pub(super) struct TranscriptList {
    recordings: Vec<Transcript>,
    unreachable_sites: Vec<String>,
    /// Whether the limit cut off older matches.
    more: bool,
}

impl Printable for TranscriptList {
    fn table(&self) -> String {
        let notes = [
            (self.recordings.is_empty() && self.unreachable_sites.is_empty())
                .then(|| tr!("recording-list-empty")),
            self.more.then(|| tr!("transcript-more-matches")),
        ];
        let notes = notes.into_iter().flatten().map(|note| format!("{note}\n"));
        let parts: Vec<_> = self.recordings.iter().map(format_transcript).chain(notes).collect();
        parts.join("\n") + &unreachable_warning(&self.unreachable_sites)
    }
}

/// Reads the transcripts of all parts of a contact.
pub(super) fn read(
    connection: &ClusterConnection,
    contact: &ContactId,
    terminal: &mut dyn Terminal,
) -> Result<TranscriptList, Failure> {
    let RecordingList { recordings, unreachable_sites } = list(connection, contact, terminal)?;
    let mut found = TranscriptList { unreachable_sites, ..TranscriptList::default() };
    for RecordingRow { part, state, .. } in recordings {
        let (contact, started_ms) = (part.contact.clone(), part.started_ms);
        let segments = match state {
            TranscriptState::Ready => {
                connection
                    .read(api::GetRecordingTranscriptRequest { contact, started_ms })?
                    .segments
            }
            _ => Vec::new(),
        };
        found.recordings.push(Transcript::new(part, state, segments));
    }
    Ok(found)
}

pub(super) fn search(
    connection: &ClusterConnection,
    args: &RecordingSearchArgs,
    output: Output,
) -> Result<TranscriptList, Failure> {
    let limit = RowLimit::new(args.last, SCREEN_ROWS, output);
    let mut request = api::SearchTranscriptsRequest {
        text: args.words.join(" "),
        speaker: args.speaker.unwrap_or_default().into(),
        queue: args.queue.as_ref().map(ToString::to_string),
        agent: args.agent.as_ref().map(ToString::to_string),
        // One extra match shows whether the limit cuts off any.
        limit: limit.page_size(PAGE_HITS_MAX - 1) + 1,
        ..Default::default()
    };
    // The listener role alone does not allow reading the centre's time zone.
    if args.from.or(args.to).is_some() {
        let clock = CentreClock::of(connection, ReadArgs { linearizable: false })?;
        request.from_ms = args.from.map(|from| clock.ms(from));
        request.until_ms = args.to.map(|to| clock.ms(to));
    }
    let mut found = TranscriptList::default();
    loop {
        let page = connection.read(request.clone())?;
        found.unreachable_sites.extend(page.unreachable_sites);
        found.recordings.extend(page.hits.into_iter().map(
            |api::TranscriptHit { part, segments }| {
                Transcript::new(part.unwrap_or_default().into(), TranscriptState::Ready, segments)
            },
        ));
        found.more = found.recordings.len() > limit.rows();
        if found.more || page.next_page.is_empty() {
            limit.check(found.more)?;
            found.recordings.truncate(limit.rows());
            found.unreachable_sites.sort();
            found.unreachable_sites.dedup();
            return Ok(found);
        }
        request.page = page.next_page;
    }
}

//! `quorumcall recording transcript` and `quorumcall recording search`.

use acd::ids::{AgentId, ContactId, QueueId};
use clap::Args;
use client::labels;
use i18n::tr;
use proto::api::v1 as api;
use proto::api::v1::TranscriptState;
use proto::stored::v1 as stored;
use serde::Serialize;

use super::parts::{
    PartRow, RecordingList, RecordingRow, describe_state, list, unreachable_warning,
};
use crate::connection::ClusterConnection;
use crate::failure::Failure;
use crate::options::ReadArgs;
use crate::options::values::{parse_agent, parse_enum, parse_queue};
use crate::output::{Printable, playback_position, time};
use crate::records::clock::{CentreClock, TimePoint, parse_time_point};
use crate::terminal::Terminal;
use crate::text::sanitise;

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
    /// Maximum number of results to show, keeping the most recent.
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=10_000), default_value = "20")]
    last: u32,
}

#[derive(Debug, Serialize)]
struct SegmentRow {
    speaker: &'static str,
    start_ms: u64,
    end_ms: u64,
    text: String,
}

/// A part with its whole transcript, or with the segments that match a search.
#[derive(Debug, Serialize)]
pub(crate) struct TranscriptRow {
    #[serde(flatten)]
    part: PartRow,
    transcript: &'static str,
    #[serde(skip)]
    state: TranscriptState,
    segments: Vec<SegmentRow>,
}

impl TranscriptRow {
    fn new(
        part: PartRow,
        state: TranscriptState,
        segments: Vec<stored::TranscriptSegment>,
    ) -> Self {
        let segments = segments.into_iter().map(|segment| SegmentRow {
            speaker: labels::speaker(segment.speaker()),
            start_ms: segment.start_ms,
            end_ms: segment.end_ms,
            text: segment.text,
        });
        Self {
            part,
            transcript: labels::transcript_state(state),
            state,
            segments: segments.collect(),
        }
    }

    /// Reads a part's whole transcript, if it is ready.
    pub(crate) fn read(
        connection: &ClusterConnection,
        part: PartRow,
        state: TranscriptState,
    ) -> Result<Self, Failure> {
        let request = api::GetRecordingTranscriptRequest {
            contact: part.contact.clone(),
            started_ms: part.started_ms,
        };
        let segments = match state {
            TranscriptState::Ready => connection.read(request)?.segments,
            _ => Vec::new(),
        };
        Ok(Self::new(part, state, segments))
    }

    fn format(&self) -> String {
        let PartRow { contact, started_ms, queue, agent, .. } = &self.part;
        let agent = agent.as_deref().unwrap_or_default();
        let mut lines = vec![format!("{contact}  {}  {queue}  {agent}", time(*started_ms))];
        if self.state != TranscriptState::Ready {
            lines.push(format!("  ({})", describe_state(self.state)));
        }
        lines.extend(self.segments.iter().map(|SegmentRow { speaker, start_ms, text, .. }| {
            let speech = match *speaker {
                "customer" => tr!("recording-customer-speech", text),
                "agent" => tr!("recording-agent-speech", text),
                _ => text.clone(),
            };
            format!("{:>7}  {speech}", playback_position(*start_ms))
        }));
        lines.iter().map(|line| sanitise(line.trim_end()) + "\n").collect()
    }
}

#[derive(Debug, Default, Serialize)]
pub(super) struct TranscriptList {
    recordings: Vec<TranscriptRow>,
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
        let parts: Vec<_> =
            self.recordings.iter().map(TranscriptRow::format).chain(notes).collect();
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
        found.recordings.push(TranscriptRow::read(connection, part, state)?);
    }
    Ok(found)
}

pub(super) fn search(
    connection: &ClusterConnection,
    args: &RecordingSearchArgs,
) -> Result<TranscriptList, Failure> {
    let mut request = api::SearchTranscriptsRequest {
        text: args.words.join(" "),
        speaker: args.speaker.unwrap_or_default().into(),
        queue: args.queue.as_ref().map(ToString::to_string),
        agent: args.agent.as_ref().map(ToString::to_string),
        // One extra match shows whether the limit cuts off any.
        limit: (args.last + 1).min(PAGE_HITS_MAX),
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
                TranscriptRow::new(
                    part.unwrap_or_default().into(),
                    TranscriptState::Ready,
                    segments,
                )
            },
        ));
        found.more = found.recordings.len() > args.last as usize;
        if found.more || page.next_page.is_empty() {
            found.recordings.truncate(args.last as usize);
            found.unreachable_sites.sort();
            found.unreachable_sites.dedup();
            return Ok(found);
        }
        request.page = page.next_page;
    }
}

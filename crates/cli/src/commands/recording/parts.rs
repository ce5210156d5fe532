//! `quorumcall recording list` and `quorumcall recording download`.

use std::path::PathBuf;

use acd::ids::ContactId;
use clap::Args;
use client::labels::transcript_state;
use client::transcript::RecordingPart;
use i18n::tr;
use proto::api::v1 as api;
use proto::api::v1::TranscriptState;
use serde::Serialize;

use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::options::Options;
use crate::options::values::parse_contact;
use crate::output::file::{OutputFile, keep_stdout_for_data};
use crate::output::{Printable, Table, duration, left, print, right, time, whole};
use crate::terminal::Terminal;
use crate::text::sanitise;

/// Arguments of `quorumcall recording list` and `quorumcall recording transcript`.
#[derive(Debug, Args)]
pub struct RecordingArgs {
    /// Contact id (live or closed).
    #[arg(value_name = "CONTACT", value_parser = parse_contact)]
    pub(super) contact: ContactId,
}

/// Arguments of `quorumcall recording download`.
#[derive(Debug, Args)]
pub struct RecordingDownloadArgs {
    /// Contact id (live or closed).
    #[arg(value_name = "CONTACT", value_parser = parse_contact)]
    contact: ContactId,
    /// WAV file to write; `-` is standard output.
    #[arg(value_name = "FILE")]
    file: PathBuf,
    /// Number of the part, as shown by `recording list`.
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..), default_value = "1")]
    part: u16,
}

#[derive(Debug, Serialize)]
pub(super) struct RecordingRow {
    #[serde(flatten)]
    pub part: RecordingPart,
    sites: Vec<String>,
    transcript: &'static str,
    #[serde(skip)]
    pub state: TranscriptState,
}

#[derive(Debug, Serialize)]
pub(super) struct RecordingList {
    pub recordings: Vec<RecordingRow>,
    pub unreachable_sites: Vec<String>,
}

impl Printable for RecordingList {
    fn table(&self) -> String {
        let mut table = Table::new([
            right("PART"),
            left("STARTED"),
            right("DURATION"),
            whole("QUEUE"),
            whole("AGENT"),
            whole("SITES"),
            left("TRANSCRIPT"),
        ]);
        for (RecordingRow { part, sites, state, .. }, number) in self.recordings.iter().zip(1_u32..)
        {
            table.row([
                number.to_string(),
                time(part.started_ms),
                duration(part.duration_ms),
                part.queue.clone(),
                part.agent.clone().unwrap_or_default(),
                sites.join(","),
                describe_state(*state).to_owned(),
            ]);
        }
        let warning = unreachable_warning(&self.unreachable_sites);
        if self.recordings.is_empty() && !warning.is_empty() {
            return warning;
        }
        table.text("no recordings") + &warning
    }
}

pub(super) fn describe_state(state: TranscriptState) -> &'static str {
    match state {
        TranscriptState::Unspecified => tr!("recording-transcript-none"),
        TranscriptState::Pending => tr!("recording-transcript-pending"),
        TranscriptState::Failed => tr!("recording-transcript-failed"),
        TranscriptState::Ready => tr!("recording-transcript-ready"),
    }
}

/// Returns a line that names the `sites` whose recordings may be missing, or an empty string.
pub(super) fn unreachable_warning(sites: &[String]) -> String {
    match sites {
        [] => String::new(),
        sites => tr!("recording-sites-unreachable", sites = sites.join(", ")) + "\n",
    }
}

pub(super) fn list(
    connection: &ClusterConnection,
    contact: &ContactId,
    terminal: &mut dyn Terminal,
) -> Result<RecordingList, Failure> {
    let response = connection.read(api::ListRecordingsRequest { contact: contact.to_string() })?;
    if response.parts.is_empty() && response.unreachable_sites.is_empty() {
        let contact = contact.to_string();
        connection
            .check_exists(api::GetContactRequest { linearizable: false, contact }, terminal)?;
    }
    let rows = response.parts.into_iter().map(|listed| RecordingRow {
        transcript: transcript_state(listed.transcript()),
        state: listed.transcript(),
        part: listed.part.unwrap_or_default().into(),
        sites: listed.sites,
    });
    Ok(RecordingList { recordings: rows.collect(), unreachable_sites: response.unreachable_sites })
}

#[derive(Debug, Serialize)]
struct Download {
    file: String,
    part: u16,
    /// The number of parts in the recording.
    parts: usize,
}

impl Printable for Download {
    fn table(&self) -> String {
        let (file, part, parts) = (sanitise(&self.file), self.part, self.parts);
        tr!("recording-downloaded", part, parts, file) + "\n"
    }
}

pub(super) fn download(
    options: &Options,
    connection: &ClusterConnection,
    RecordingDownloadArgs { contact, file, part }: &RecordingDownloadArgs,
    terminal: &mut dyn Terminal,
) -> Result<CommandOutput, Failure> {
    let RecordingList { recordings, unreachable_sites } = list(connection, contact, terminal)?;
    let Some(row) = recordings.get(usize::from(*part) - 1) else {
        let what = tr!("recording-part-not-found", part, contact);
        let command = format!("quorumcall recording list {contact}");
        let remedy = tr!("remedy-check-current-state", command);
        return Err(match unreachable_warning(&unreachable_sites).trim_end() {
            "" => Failure::not_found(&what, tr!("recording-part-not-found-cause"), remedy),
            why => Failure::new(ErrorCode::Unavailable, what, why, remedy),
        });
    };
    let mut output = OutputFile::create(file)?;
    output.write(&connection.request(|client| async move {
        client.download_recording(None, contact.as_str(), row.part.started_ms).await
    })?)?;
    output.publish()?;
    let download =
        Download { file: file.display().to_string(), part: *part, parts: recordings.len() };
    Ok(keep_stdout_for_data(file, print(&download, options.output)?.into(), terminal))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn incomplete_list_does_not_claim_that_there_are_no_recordings() {
        let text =
            |unreachable_sites| RecordingList { recordings: Vec::new(), unreachable_sites }.table();
        assert_eq!(text(Vec::new()), "no recordings\n");
        let incomplete = text(vec!["kyiv".to_owned()]);
        assert!(incomplete.starts_with("recordings may be missing"), "{incomplete}");
    }
}

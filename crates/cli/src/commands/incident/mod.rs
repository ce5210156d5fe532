//! `quorumcall incident`: outages and sustained service-level breaches.
//!
//! [`IncidentList`] and [`IncidentDetail`] hold the localised wording, which the console shares.

mod markdown;
mod note;
mod observations;
mod rows;
mod tables;
#[cfg(test)]
mod tests;
mod wording;

use std::collections::BTreeSet;
use std::io::Write;
use std::time::{SystemTime, UNIX_EPOCH};

use acd::time::Millis;
use clap::{Args, Subcommand};
use i18n::tr;
use proto::api::v1 as api;

use self::note::IncidentNoteArgs;
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, Failure};
use crate::noun::{Effect, Noun};
use crate::options::values::parse_duration;
use crate::options::{Options, ReadArgs};
use crate::output::format::Output;
use crate::output::{RowLimit, print};
use crate::terminal::Terminal;

pub use self::markdown::post_mortem;
pub use self::rows::{
    ChangeRow, IncidentDetail, IncidentList, IncidentRow, NoteRow, SeriesRow, TimelineRow,
    TimelineTone,
};

/// The number of rows that a terminal shows by default.
const SCREEN_ROWS: u32 = 50;
const PAGE_INCIDENTS_MAX: u32 = 1_000;

/// Incident subcommands.
#[derive(Debug, Subcommand)]
pub enum IncidentVerb {
    /// List incidents, newest first.
    List(IncidentListArgs),
    /// Show an incident: likely cause, impact, timeline, changes and notes.
    Show(IncidentShowArgs),
    /// Append a note to an open or resolved incident.
    Note(IncidentNoteArgs),
    /// Print an incident's post-mortem as Markdown.
    Report(IncidentShowArgs),
}

/// Arguments of `quorumcall incident list`.
#[derive(Debug, Args)]
pub struct IncidentListArgs {
    /// Only incidents that are open or ended within this time.
    #[arg(long, value_name = "DURATION", value_parser = parse_duration)]
    since: Option<Millis>,
    /// Maximum number of rows, keeping the most recent [default: 50 on a terminal, otherwise all].
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=1_000))]
    last: Option<u32>,
    #[command(flatten)]
    read: ReadArgs,
}

/// Arguments of `quorumcall incident show` and `quorumcall incident report`.
#[derive(Debug, Args)]
pub struct IncidentShowArgs {
    /// Incident number, or `last` for the incident that started last.
    #[arg(value_name = "ID", value_parser = parse_selector, default_value = "last")]
    incident: IncidentSelector,
    #[command(flatten)]
    read: ReadArgs,
}

/// An incident's id, or `None` for the incident that started last.
#[derive(Clone, Copy, Debug)]
struct IncidentSelector(Option<u64>);

fn parse_selector(text: &str) -> Result<IncidentSelector, String> {
    match text.trim_start_matches('#').parse::<u64>() {
        Ok(id) if id > 0 => Ok(IncidentSelector(Some(id))),
        _ if text == "last" => Ok(IncidentSelector(None)),
        _ => Err(tr!("incident-invalid-id").into()),
    }
}

impl Noun for IncidentVerb {
    fn effect(&self) -> Effect {
        match self {
            Self::List(_) | Self::Show(_) | Self::Report(_) => Effect::Read,
            Self::Note(args) => Effect::for_dry_run(args.consent.dry_run),
        }
    }

    fn supports_markdown(&self) -> bool {
        matches!(self, Self::Show(_) | Self::Report(_))
    }

    fn run(
        &self,
        options: &Options,
        terminal: &mut dyn Terminal,
        _out: &mut dyn Write,
    ) -> Result<CommandOutput, Failure> {
        let connection = ClusterConnection::open(options)?;
        let text = match self {
            Self::Note(args) => return note::append(options, &connection, args, terminal),
            Self::List(args) => print(&list(&connection, args, options.output)?, options.output)?,
            Self::Show(IncidentShowArgs { incident, read })
            | Self::Report(IncidentShowArgs { incident, read }) => {
                let (linearizable, incident) = (read.linearizable, incident.0);
                let response =
                    connection.read(api::GetIncidentRequest { linearizable, incident })?;
                let detail = IncidentDetail::of(response)?;
                match (self, options.output) {
                    (Self::Report(_), Output::Table) | (_, Output::Markdown) => {
                        post_mortem(&detail)
                    }
                    (_, output) => print(&detail, output)?,
                }
            }
        };
        Ok(text.into())
    }
}

fn list(
    connection: &ClusterConnection,
    args: &IncidentListArgs,
    output: Output,
) -> Result<IncidentList, Failure> {
    // The local clock saves a request, which is slow while there is no quorum.
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    let from_ms = args.since.map_or(0, |since| (now.as_millis() as u64).saturating_sub(since.0));
    let limit = RowLimit::new(args.last, SCREEN_ROWS, output);
    let (linearizable, page_size) = (args.read.linearizable, limit.page_size(PAGE_INCIDENTS_MAX));
    let request = api::ListIncidentsRequest { linearizable, from_ms, page_size, after: None };
    let mut all = connection.read(request.clone())?;
    while all.next.is_some() && all.incidents.len() < limit.rows() {
        let page = connection
            .read(api::ListIncidentsRequest { after: all.next.take(), ..request.clone() })?;
        all.incidents.extend(page.incidents);
        (all.next, all.incomplete) = (page.next, all.incomplete || page.incomplete);
        // A later page may repeat an incident, with an earlier revision.
        let mut ids = BTreeSet::new();
        all.incidents.retain(|incident| ids.insert(incident.id));
    }
    let mut list = IncidentList::of(all)?;
    list.truncated |= list.incidents.len() > limit.rows();
    limit.check(list.truncated)?;
    list.incidents.truncate(limit.rows());
    Ok(list)
}

//! `quorumcall report export`: keeps daily Parquet partitions equal to the cluster's contacts.
//!
//! ```text
//! manifest ─┐
//!           ├─▶ plan ─▶ save manifest ─▶ for each changed day: read, replace file, save manifest
//! digests ──┘
//! ```
//!
//! Digests are read before contacts, so a file is never older than its digest in the manifest. A
//! change in between only causes another rewrite.

mod archive;
mod destination;
mod manifest;
mod plan;
mod schema;

use std::collections::BTreeMap;
use std::io;
use std::path::PathBuf;
use std::thread::sleep;
use std::time::{Duration, Instant};

use clap::Args;
use hours::{Day, Zone};
use i18n::tr;
use proto::api::v1 as api;
use serde::Serialize;

use self::destination::{Destination, unusable};
use self::manifest::{FORMAT, Manifest};
use self::plan::{Action, PlannedDay, plan};
use super::pages::{decode_row, read_pages};
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::options::Options;
use crate::output::{ParquetWriter, Printable, RowWriter, Sheet, print, to_json};
use crate::records::clock::CentreClock;
use crate::terminal::{ProgressBar, Terminal};
use crate::text::sanitise;

/// How long a run waits for the digests. A node keeps its progress for the next run.
const DIGESTS_TIMEOUT: Duration = Duration::from_secs(3_600);
/// The pause between requests to a node that is still erasing a customer.
const ERASURE_POLL_INTERVAL: Duration = Duration::from_millis(500);

/// Arguments of `quorumcall report export`.
#[derive(Debug, Args)]
pub struct ExportArgs {
    /// Directory or s3://BUCKET/PREFIX that holds the partitions.
    #[arg(value_name = "DESTINATION")]
    pub destination: PathBuf,
    /// Also write days whose records are incomplete.
    #[arg(long)]
    pub allow_incomplete: bool,
    /// Confirm that the erasures up to this log index have been applied to the archived days.
    #[arg(long, value_name = "INDEX")]
    pub confirm_erasures: Option<u64>,
}

/// The result of a run.
#[derive(Default, Serialize)]
struct ExportSummary {
    /// The days whose files were created or replaced.
    written: Vec<Day>,
    /// The number of contacts in those files.
    contacts: u64,
    /// The number of files that matched the cluster.
    unchanged: usize,
    /// The number of files that are kept, although the cluster no longer has their contacts.
    archived: usize,
    /// The days that are left to a later run.
    postponed: Vec<Day>,
    /// The number of erased customers' contacts that were removed from archived days.
    erased: u64,
    /// The archived days that may contain erased customers, because they could not be rewritten.
    unerased: Vec<Day>,
    /// The log index of the latest erasure that the run has applied.
    erasure_index: u64,
}

impl Printable for ExportSummary {
    fn table(&self) -> String {
        let Self { contacts, unchanged, archived, .. } = self;
        let (written, postponed) = (self.written.len(), self.postponed.len());
        tr!("export-summary", written, contacts, unchanged, archived, postponed) + "\n"
    }
}

pub(in crate::commands::report) fn run(
    options: &Options,
    args: &ExportArgs,
    terminal: &mut dyn Terminal,
) -> Result<CommandOutput, Failure> {
    let connection = ClusterConnection::open(options)?;
    let destination = Destination::open(&args.destination)?;
    let mut manifest = load_manifest(&connection, &destination, args)?;
    let cluster = read_digests(&connection, &manifest.time_zone, terminal)?;
    let plan = plan(&manifest, &cluster, args.allow_incomplete)?;
    let planned = |action: Action| plan.iter().filter(move |planned| planned.action == action);
    for PlannedDay { day, .. } in planned(Action::ArchiveLost) {
        if manifest.days.get(day).is_some_and(|exported| !exported.is_archived) {
            terminal.say(&tr!("export-day-lost", day = day.0));
        }
    }
    manifest.begin(&plan);
    if args.confirm_erasures == Some(cluster.erasure_index) {
        manifest.confirm_erasures(cluster.erasure_index);
    }
    let save = |manifest: &Manifest| destination.write_manifest(to_json(manifest)?.into_bytes());
    save(&manifest)?;

    // Erasures come first, so that a day that cannot be exported does not delay them.
    let mut erased = 0;
    for day in manifest.unerased_days(cluster.erasure_index) {
        match archive::erase_customers(&connection, &destination, day) {
            Ok(removed) => {
                erased += removed;
                manifest.record_erasure(day, removed, cluster.erasure_index);
                save(&manifest)?;
            }
            // The day stays unerased, which fails the run once the other days are written.
            Err(Failure { what, why, .. }) => terminal.say(&format!("{}: {what}: {why}", day.0)),
        }
    }

    let mut summary = ExportSummary {
        unchanged: planned(Action::Keep).count(),
        archived: manifest.days.values().filter(|exported| exported.is_archived).count(),
        postponed: planned(Action::Postpone).map(|planned| planned.day).collect(),
        unerased: manifest.unerased_days(cluster.erasure_index),
        erased,
        erasure_index: cluster.erasure_index,
        ..ExportSummary::default()
    };
    let total: u64 = planned(Action::Write).map(|planned| planned.current.contacts).sum();
    let mut bar = ProgressBar::new(terminal);
    for day in planned(Action::Write) {
        let (before, label) = (summary.contacts, day.day.0.to_string());
        let mut on_progress = |rows: u64| bar.update(before + rows, total, &label);
        if export_day(&connection, &destination, day, &manifest.time_zone, &mut on_progress)? {
            manifest.days.insert(day.day, day.current);
            save(&manifest)?;
            summary.written.push(day.day);
            summary.contacts += day.current.contacts;
        } else {
            summary.postponed.push(day.day);
        }
    }
    summary.postponed.sort_unstable();

    // A day whose records are all missing has no digest, and so is not among the postponed days.
    let failure = summary
        .failure(cluster.incomplete && !args.allow_incomplete)
        .or_else(|| connection.read(api::ReportExportSuccessRequest {}).err());
    Ok(CommandOutput { text: print(&summary, options.output)?, failure })
}

impl ExportSummary {
    /// Returns why the partitions are not up to date, if they are not.
    fn failure(&self, has_missing_records: bool) -> Option<Failure> {
        if let Some((Day(first), Day(last))) = self.unerased.first().zip(self.unerased.last()) {
            return Some(Failure::new(
                ErrorCode::ExportErasure,
                tr!("export-unerased"),
                tr!("export-unerased-cause", days = self.unerased.len(), first, last),
                tr!("export-unerased-remedy", index = self.erasure_index),
            ));
        }
        (has_missing_records || !self.postponed.is_empty()).then(|| {
            Failure::new(
                ErrorCode::ExportIncomplete,
                tr!("export-incomplete"),
                tr!("export-incomplete-cause"),
                tr!("export-incomplete-remedy"),
            )
        })
    }
}

/// Reads the destination's manifest, or starts one, and matches it with the files.
fn load_manifest(
    connection: &ClusterConnection,
    destination: &Destination,
    args: &ExportArgs,
) -> Result<Manifest, Failure> {
    let status = connection.read(api::GetClusterRequest { linearizable: true })?;
    let cluster = status.cluster.as_ref().map(|cluster| cluster.id.clone()).unwrap_or_default();
    let invalid = |why: String| unusable(&args.destination, why);
    let mut manifest = match destination.read_manifest()? {
        Some(content) => serde_json::from_slice(&content).map_err(|error| {
            invalid(tr!("export-manifest-invalid", error = sanitise(&error.to_string())))
        })?,
        None => Manifest {
            format: FORMAT,
            cluster: cluster.clone(),
            time_zone: CentreClock::from_response(status)?.zone,
            days: BTreeMap::new(),
        },
    };
    if manifest.format != FORMAT {
        return Err(invalid(tr!("export-manifest-newer").into()));
    }
    if manifest.cluster != cluster {
        return Err(invalid(tr!("export-other-cluster").into()));
    }
    manifest.match_files(&destination.days()?);
    Ok(manifest)
}

/// Requests the digests of all days until a node has them, and they reflect the erasures committed
/// before this run. Waiting for later erasures too might never end in a large centre.
fn read_digests(
    connection: &ClusterConnection,
    zone: &Zone,
    terminal: &mut dyn Terminal,
) -> Result<api::ListDayDigestsResponse, Failure> {
    let (started, mut bar, mut segments) = (Instant::now(), ProgressBar::new(terminal), 0);
    let (mut first_index, mut has_announced_wait) = (None, false);
    while started.elapsed() < DIGESTS_TIMEOUT {
        let response =
            connection.read(api::ListDayDigestsRequest { time_zone: zone.to_string() })?;
        let pending = response.pending_segments;
        let applied = response.freshness.as_ref().map_or(0, |freshness| freshness.applied);
        let first_index = *first_index.get_or_insert(applied);
        if pending > 0 {
            segments = pending.max(segments);
            bar.update(segments - pending, segments, tr!("export-progress-digests"));
        } else if response.awaits_erasure && response.erasure_index < first_index {
            if !std::mem::replace(&mut has_announced_wait, true) {
                bar.say(tr!("export-progress-erasure"));
            }
            sleep(ERASURE_POLL_INTERVAL);
        } else {
            return Ok(response);
        }
    }
    Err(Failure::new(
        ErrorCode::ExportIncomplete,
        tr!("export-incomplete"),
        tr!("export-digests-timeout-cause"),
        tr!("export-digests-timeout-remedy"),
    ))
}

/// Writes one day's file. Returns `false`, and leaves the file as it is, if the contacts that were
/// read are not those of the plan.
fn export_day(
    connection: &ClusterConnection,
    destination: &Destination,
    planned: &PlannedDay,
    zone: &Zone,
    on_progress: &mut dyn FnMut(u64),
) -> Result<bool, Failure> {
    let request = api::ListRecordsRequest {
        linearizable: true,
        from_ms: planned.range_ms.start,
        to_ms: Some(planned.range_ms.end),
        ..api::ListRecordsRequest::default()
    };
    let sheet = Sheet {
        columns: schema::headings(),
        rows: Vec::new(),
        zone: zone.time_zone().clone(),
        incomplete: planned.is_incomplete,
    };
    let failed = |error: io::Error| Failure::write_failed(&destination.local_path(), &error);
    destination.write_day(planned.day, &mut |out| {
        let mut writer = Box::new(ParquetWriter::new(out, &sheet).map_err(failed)?);
        let mut rows = 0;
        let read = read_pages(connection, request.clone(), u64::MAX, None, &mut |page| {
            rows += page.len() as u64;
            for contact in page {
                writer.write_row(&schema::cells(&decode_row(contact)?)).map_err(failed)?;
            }
            on_progress(rows);
            Ok(())
        })?;
        writer.finish().map_err(failed)?;
        Ok(read.contacts == planned.current.contacts && (planned.is_incomplete || !read.incomplete))
    })
}

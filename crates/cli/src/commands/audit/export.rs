//! `quorumcall audit export`: copies the whole audit log out of the cluster.

use std::collections::BTreeSet;
use std::io;
use std::path::{Path, PathBuf};

use acd::audit_log::{AuditLink, AuditVerifier, AuditViolation};
use acd::codec::{audit_link_from_stored, audit_record_from_stored};
use acd::limits::CLUSTER_VERSION_MAX;
use clap::Args;
use i18n::tr;
use proto::api::v1 as api;
use proto::files;

use super::cursor::{self, Cursor};
use super::export_target::{Target, hashes_in};
use super::line::ExportLine;
use super::syslog;
use crate::audit_log::PAGE_SIZE;
use crate::audit_log::link_of;
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::options::Options;
use crate::output::file::keep_stdout_for_data;
use crate::terminal::Terminal;
use crate::text::sanitise;

/// Arguments of `quorumcall audit export`.
#[derive(Debug, Args)]
pub struct AuditExportArgs {
    /// Output file; an existing export is resumed. `-` is standard output.
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    /// Write each entry as a syslog line.
    #[arg(long)]
    pub syslog: bool,
    /// Also send new entries to this syslog server: `/dev/log`, or HOST:PORT over TCP.
    #[arg(long, value_name = "SERVER")]
    pub send_to: Option<String>,
    /// File that records the last exported entry, to resume from. Default: `.NAME.cursor` next to a
    /// regular output file.
    #[arg(long, value_name = "FILE")]
    pub cursor_file: Option<PathBuf>,
}

impl AuditExportArgs {
    pub(super) fn touches_files(&self) -> bool {
        !files::is_dash(&self.file) || self.send_to.is_some() || self.cursor_file.is_some()
    }
}

/// Returns whether the audit log still contains `entry`. If not, the entry was deleted or the
/// cluster was restored from an older backup.
fn audit_log_contains(
    connection: &ClusterConnection,
    mut request: api::ListAuditRequest,
    entry: AuditLink,
) -> Result<bool, Failure> {
    loop {
        let page = connection.read(request.clone())?;
        let mut links = page.entries.iter().filter_map(link_of);
        if let Some(found) = links.find(|link| link.number >= entry.number) {
            return Ok(found == entry);
        }
        request.after = page.next;
        if request.after.is_none() {
            return Ok(false);
        }
    }
}

fn send_failure(server: &str, error: &io::Error) -> Failure {
    Failure::new(
        ErrorCode::Output,
        tr!("audit-syslog-send-failed", server),
        error.to_string(),
        tr!("audit-syslog-send-failed-remedy"),
    )
}

/// Returns the error for a page of audit entries that may be incomplete. A gap in the exported file
/// would be permanent, since the next export resumes after it.
fn incomplete_page_failure() -> Failure {
    Failure::new(
        ErrorCode::Unavailable,
        tr!("audit-export-failed"),
        tr!("audit-export-incomplete-cause"),
        tr!("audit-export-incomplete-remedy"),
    )
}

/// Returns the error for a cluster whose feature level is newer than this binary supports, so that
/// an export would omit unknown data.
fn binary_too_old(feature_level: u32) -> Failure {
    Failure::new(
        ErrorCode::Precondition,
        tr!("audit-export-failed"),
        tr!("feature-level-unsupported", version = feature_level, known = CLUSTER_VERSION_MAX),
        tr!("audit-export-outdated-remedy"),
    )
}

/// Builds a request for the audit entries from log time `from_ms` onwards.
fn entries_since(from_ms: u64) -> api::ListAuditRequest {
    api::ListAuditRequest {
        linearizable: true,
        from_ms,
        page_size: PAGE_SIZE,
        ..Default::default()
    }
}

pub(super) fn run(
    options: &Options,
    args: &AuditExportArgs,
    terminal: &mut dyn Terminal,
) -> Result<CommandOutput, Failure> {
    let conversation = ClusterConnection::open(options)?;
    let existing = conversation.read(api::GetClusterRequest { linearizable: false })?;
    let version = existing.cluster.unwrap_or_default().version;
    if version > CLUSTER_VERSION_MAX {
        return Err(binary_too_old(version));
    }
    let default_cursor =
        || (!files::is_stream(&args.file)).then(|| cursor::default_cursor_path(&args.file));
    let cursor_file = args.cursor_file.clone().or_else(default_cursor);
    let was_deleted =
        args.cursor_file.is_none() && !args.file.exists() && !cursor::has_rotated_copy(&args.file);
    let (mut to, in_file) = Target::open(args)?;
    let saved = match cursor_file.as_deref().map(Cursor::load).transpose() {
        // Fall back to the file's last line if the default cursor is damaged; the cursor is then
        // rewritten.
        Err(_) if in_file.is_some() && args.cursor_file.is_none() => None,
        saved => saved?.flatten(),
    };
    // The number of the last entry already sent to the log server.
    let mut sent = None;
    let last = match (in_file, &saved) {
        (Some(last), _) => last,
        // A file that was deleted rather than rotated is written again from the start, unless that
        // would hide a gap.
        (None, Some(saved)) if was_deleted => match saved.link() {
            Some(link) if !audit_log_contains(&conversation, entries_since(saved.at_ms), link)? => {
                saved.clone()
            }
            link => {
                sent = link.map(|link| link.number);
                Cursor::default()
            }
        },
        (None, saved) => saved.clone().unwrap_or_default(),
    };
    let end = last.link();
    let (mut followed, mut preceding, mut reached) = (AuditVerifier::after(end), end, last.clone());
    let mut request = entries_since(last.at_ms);
    // A restored cluster resumes from the time of the backup, and reuses the numbers of the lost
    // entries.
    let mut existing = BTreeSet::new();
    let mut is_behind = match end {
        Some(end) if audit_log_contains(&conversation, request.clone(), end)? => false,
        Some(_) => {
            if matches!(to, Target::File(..)) {
                existing = hashes_in(&args.file)?;
            }
            request.from_ms = 0;
            true
        }
        None => true,
    };
    let (mut count, mut broken) = (0_u64, Vec::new());
    loop {
        let page = conversation.read(request.clone())?;
        if page.incomplete && cursor_file.is_some() {
            return Err(incomplete_page_failure());
        }
        let cluster = page.freshness.map(|freshness| freshness.cluster).unwrap_or_default();
        let mut entries = Vec::new();
        for entry in page.entries {
            let (link, record) = (link_of(&entry), entry.record.clone().unwrap_or_default());
            let before = std::mem::replace(&mut preceding, link);
            // Entries merged from an island can have earlier timestamps, so rely only on log order.
            if !is_behind {
                is_behind = link == end;
                continue;
            }
            let line = ExportLine::of(entry, previous_hash(before, link))?;
            let act = &line.act;
            let is_known = match link {
                Some(link) => existing.contains(&link.hash),
                None => {
                    (act.at_ms, act.index, act.ordinal) <= (last.at_ms, last.index, last.ordinal)
                }
            };
            if is_known {
                continue;
            }
            match audit_record_from_stored(record) {
                Ok(record) => broken.extend(followed.take(&record)),
                // The record is from a later release.
                Err(_) => followed = AuditVerifier::after(link),
            }
            reached = Cursor::at(act);
            let json = to_json_line(&line)?;
            entries.push((line.act, json));
        }
        count += entries.len() as u64;
        // Send before writing: the next export resumes from the file, so unsent entries must not be
        // in it.
        if let Some(server) = &args.send_to {
            let new = &entries
                [entries.partition_point(|(act, _)| sent.is_some() && act.number <= sent)..];
            syslog::send(server, new, &cluster).map_err(|error| send_failure(server, &error))?;
        }
        let lines = entries.into_iter().map(|(act, json)| match args.syslog {
            true => syslog::syslog_line(&act, &json, &cluster) + "\n",
            false => json + "\n",
        });
        to.write(&lines.collect::<String>())?;
        request.after = page.next;
        if request.after.is_none() {
            let end = page.trail.and_then(|audit_log| audit_link_from_stored(audit_log.last?).ok());
            broken.extend(end.and_then(|end| followed.end(end)));
            break;
        }
    }
    let failure = (!broken.is_empty()).then(|| broken_chain_failure(&broken));
    match to {
        Target::Text(text) => return Ok(CommandOutput { text, failure }),
        Target::Stream(stream) => stream.publish()?,
        Target::File(path, file) => {
            file.sync_all().map_err(|error| Failure::write_failed(&path, &error))?;
        }
    }
    let mut text = tr!("audit-export-done", count, file = args.file.display()) + "\n";
    if let Some(path) = cursor_file.filter(|_| reached != saved.unwrap_or_default())
        && let Err(error) = reached.save(&path)
    {
        if args.cursor_file.is_some() {
            return Err(Failure::write_failed(&path, &error));
        }
        text += &tr!("audit-cursor-unwritable-warning", file = path.display(), error);
        text.push('\n');
    }
    Ok(keep_stdout_for_data(&args.file, CommandOutput { text, failure }, terminal))
}

/// Returns the hash that `link` is chained to, if `before` is its predecessor.
fn previous_hash(before: Option<AuditLink>, link: Option<AuditLink>) -> Option<u128> {
    match link?.number {
        1 => Some(0),
        number => before.filter(|before| before.number + 1 == number).map(|before| before.hash),
    }
}

/// Serialises an entry as one line of JSON.
fn to_json_line(line: &ExportLine) -> Result<String, Failure> {
    serde_json::to_string(line)
        .map_err(|error| Failure::write_failed(Path::new("-"), &error.into()))
}

/// The error for an audit log with missing or modified entries.
fn broken_chain_failure(violations: &[AuditViolation]) -> Failure {
    let described = violations.iter().map(|violations| match violations {
        AuditViolation::Missing(from, to) if from == to => tr!("audit-gap-entry-missing", from),
        AuditViolation::Missing(from, to) => tr!("audit-gap-entries-missing", from, to),
        AuditViolation::Changed(number) => tr!("audit-gap-entry-altered", number),
        AuditViolation::Again(number) => {
            tr!("audit-gap-entry-diverged", number)
        }
    });
    Failure::new(
        ErrorCode::AuditBroken,
        tr!("audit-gap"),
        sanitise(&described.collect::<Vec<_>>().join("; ")).into_owned(),
        tr!("audit-gap-remedy"),
    )
}

#[cfg(test)]
pub(super) mod tests;

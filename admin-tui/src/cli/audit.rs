//! `quorumcall audit`.

mod cursor;
mod export;
mod line;
mod syslog;
mod undo;
mod verify;

use std::cell::Cell;

use acd::codec::command_from_stored;
use acd::command::{Command, DutyCommand};
use acd::ids::PrincipalId;
use acd::time::LogTime;
use clap::{Args, Subcommand};
use client::ACT_BYTES;
use language::tr;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use serde::Serialize;

pub use self::export::AuditExportArgs;
pub use self::undo::AuditUndoArgs;
pub use self::verify::AuditVerifyArgs;
use super::command_line::{line_of, name_of, shell_line};
use super::effect::Effect;
use crate::conversation::ClusterConnection;
use crate::failure::{Answer, ErrorCode, Failure};
use crate::options::{Options, ReadArgs};
use crate::output::{
    Freshness, Printable, Table, duration, incomplete, left, plain, print, time, whole,
};
use crate::reconcile::{Field, fields_changed};
use crate::terminal::Terminal;

/// Rows per page.
const PAGE_SIZE: u32 = 1_000;
const DAY_MS: u64 = 86_400_000;

/// Audit log subcommands.
#[derive(Debug, Subcommand)]
pub enum AuditVerb {
    /// List audit entries, oldest first: principal, action, time, reason and outcome.
    List(AuditListArgs),
    /// Export the entire audit log to a file, and check that no entries are missing.
    Export(AuditExportArgs),
    /// Verify the hash chain of an exported audit log and print its last hash. Works offline.
    Verify(AuditVerifyArgs),
    /// Undo all changes made by an action, such as a move of several agents.
    Undo(AuditUndoArgs),
}

/// Arguments of `quorumcall audit list`.
#[derive(Debug, Args)]
pub struct AuditListArgs {
    /// How far back to list, in cluster time.
    #[arg(long, value_name = "DURATION", value_parser = parse_since, default_value = "24h")]
    pub since: u64,
    /// Only actions by this principal.
    #[arg(long, value_name = "PRINCIPAL", value_parser = parse_principal)]
    pub principal: Option<PrincipalId>,
    /// Only entries with this request id or id prefix.
    #[arg(long, value_name = "ID", value_parser = parse_request)]
    pub request: Option<String>,
    /// Maximum number of entries to show, keeping the most recent.
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=100_000), default_value = "1000")]
    pub last: u32,
    /// Read options.
    #[command(flatten)]
    pub read: ReadArgs,
}

fn parse_since(text: &str) -> Result<u64, String> {
    let duration: crate::centre_file::Duration =
        text.parse().map_err(|error| format!("{error}"))?;
    Ok(duration.0.0)
}

fn parse_principal(text: &str) -> Result<PrincipalId, String> {
    PrincipalId::new(text).map_err(|why| why.to_string())
}

fn parse_request(text: &str) -> Result<String, String> {
    let is_id = !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_hexdigit());
    is_id.then(|| text.to_lowercase()).ok_or_else(|| tr!("audit-invalid-request-id").into())
}

impl AuditVerb {
    pub(super) fn effect(&self) -> Effect {
        match self {
            Self::List(_) | Self::Export(_) => Effect::Reads,
            Self::Verify(_) => Effect::None,
            Self::Undo(args) => Effect::unless(args.consent.dry_run),
        }
    }

    /// Returns whether the command reads or writes local files.
    pub(super) fn touches_files(&self) -> bool {
        match self {
            Self::List(_) | Self::Undo(_) => false,
            Self::Export(args) => args.touches_files(),
            Self::Verify(args) => !args.files.iter().all(|file| proto::files::is_dash(file)),
        }
    }

    pub(crate) fn run(
        &self,
        options: &Options,
        terminal: &mut dyn Terminal,
    ) -> Result<Answer, Failure> {
        let AuditListArgs { since, principal, request, last, read } = match self {
            Self::List(args) => args,
            Self::Export(args) => return export::run(options, args, terminal),
            Self::Verify(args) => return verify::run(options, args),
            Self::Undo(args) => return undo::run(options, args, terminal),
        };
        let conversation = ClusterConnection::open(options)?;
        let from_ms = ago(&conversation, *since, *read)?;
        let principal = principal.as_ref().map(PrincipalId::to_string);
        let asked = |act: &Act| match request {
            Some(id) => act.request.as_ref().is_some_and(|request| request.starts_with(id)),
            None => true,
        };
        let trail = Trail::read(&conversation, (from_ms, principal), asked, *last as usize, *read)?;
        print(&trail, options.output).map(Answer::from)
    }
}

/// Returns the `last` most recent audit entries since `from_ms` (default: one day ago), newest
/// first.
pub(crate) fn trail(
    conversation: &ClusterConnection,
    from_ms: Option<u64>,
    last: usize,
) -> Result<Vec<Act>, Failure> {
    let read = ReadArgs { linearizable: false };
    let from_ms = match from_ms {
        Some(from_ms) => from_ms,
        None => ago(conversation, DAY_MS, read)?,
    };
    let mut acts = Trail::read(conversation, (from_ms, None), |_| true, last, read)?.acts;
    acts.reverse();
    Ok(acts)
}

/// Adds to a stale-plan failure who changed the object since `since_ms`, if the audit log shows it.
///
/// For sites, a change to another site is the fallback, because draining one site affects the
/// others.
pub(super) fn attribute_stale_plan(
    failure: &mut Failure,
    conversation: &ClusterConnection,
    command: &Command,
    since_ms: u64,
) {
    if failure.code != ErrorCode::StalePlan {
        return;
    }
    let (name, subject) = name_of(command);
    let noun = name.split(' ').next();
    let is_like = |act: &Act| {
        let is_about = act.subject == subject || noun == Some("site");
        act.refused.is_none() && act.command.split(' ').next() == noun && is_about
    };
    let read = ReadArgs { linearizable: true };
    // Best effort: the plan is stale even if the audit log cannot be read.
    let trail = Trail::read(conversation, (since_ms, None), is_like, PAGE_SIZE as usize, read);
    let acts = trail.map(|trail| trail.acts).unwrap_or_default();
    let own = acts.iter().rfind(|act| act.subject == subject);
    if let Some(Act { principal, command, subject, reason, .. }) = own.or(acts.last()) {
        let reason = reason.as_ref().map(|reason| format!(" ({reason})")).unwrap_or_default();
        let who = format!("{principal}: {command} {subject}{reason}");
        failure.why = format!("{}; {}", failure.why, plain(&who));
    }
}

/// Returns the audit entries of one log entry, and whether some may be missing. The list is empty
/// if they have been deleted.
pub(super) fn audit_entries_at(
    conversation: &ClusterConnection,
    index: u64,
) -> Result<(Vec<Act>, bool), Failure> {
    let incomplete = Cell::new(false);
    let page = |from_ms, to_ms, page_size| {
        let request =
            api::ListAuditRequest { from_ms, to_ms, page_size, ..api::ListAuditRequest::default() };
        let page = conversation.read(request)?;
        incomplete.set(incomplete.get() || page.incomplete);
        Ok::<_, Failure>(page)
    };
    let now_ms = ago(conversation, 0, ReadArgs { linearizable: true })?;
    let at_ms = find_entry_time(index, now_ms, |from_ms| {
        let first = page(from_ms, None, 1)?.entries.into_iter().next();
        Ok(first.map(|entry| entry.index))
    })?;
    let acts = page(at_ms, Some(at_ms + 1), PAGE_SIZE)?.entries.into_iter();
    let acts = acts.filter(|entry| entry.index == index).map(Act::of).collect::<Result<_, _>>()?;
    Ok((acts, incomplete.get()))
}

/// Finds the time of log entry `index` by binary search. About forty requests are cheaper than
/// reading years of audit log.
///
/// `first_since` returns the log index of the first audit entry at or after a given time.
fn find_entry_time(
    index: u64,
    now_ms: u64,
    first_since: impl Fn(u64) -> Result<Option<u64>, Failure>,
) -> Result<u64, Failure> {
    let (mut from_ms, mut later_ms) = (0, now_ms.saturating_add(1));
    while later_ms - from_ms > 1 {
        let middle = from_ms.midpoint(later_ms);
        match first_since(middle)? {
            Some(found) if found <= index => from_ms = middle,
            _ => later_ms = middle,
        }
    }
    Ok(from_ms)
}

/// Returns the cluster's time minus `since_ms`.
fn ago(conversation: &ClusterConnection, since_ms: u64, read: ReadArgs) -> Result<u64, Failure> {
    let cluster = conversation.read(api::GetClusterRequest { linearizable: read.linearizable })?;
    let now_ms = cluster.freshness.map_or(0, |freshness| freshness.now_ms);
    Ok(now_ms.saturating_sub(since_ms))
}

impl Trail {
    /// Reads the `last` most recent matching entries since `from_ms`, optionally for one principal,
    /// oldest first.
    fn read(
        conversation: &ClusterConnection,
        (from_ms, principal): (u64, Option<String>),
        is_wanted: impl Fn(&Act) -> bool,
        last: usize,
        read: ReadArgs,
    ) -> Result<Self, Failure> {
        let mut request = api::ListAuditRequest {
            linearizable: read.linearizable,
            from_ms,
            to_ms: None,
            principal,
            page_size: PAGE_SIZE,
            after: None,
        };
        let (mut acts, mut incomplete) = (Vec::new(), false);
        let (freshness, trail, deleted_before_ms) = loop {
            let page = conversation.read(request.clone())?;
            incomplete |= page.incomplete;
            // This also sets the time zone in which the entries are displayed.
            let freshness = Freshness::of(page.freshness)?;
            for entry in page.entries {
                acts.extend(Some(Act::of(entry)?).filter(&is_wanted));
            }
            // Keep only the most recent entries while paging.
            let surplus = acts.len().saturating_sub(last);
            acts.drain(..surplus);
            match page.next {
                Some(next) => request.after = Some(next),
                None => {
                    break (freshness, page.trail, page.deleted_before_ms);
                }
            }
        };
        let shortened = trail.unwrap_or_default().shortened.into_iter().map(Shortened::of);
        Ok(Self { freshness, acts, incomplete, deleted_before_ms, shortened: shortened.collect() })
    }
}

/// An audit entry.
#[derive(Debug, Serialize)]
pub(crate) struct Act {
    pub at_ms: u64,
    /// The index of the log entry.
    pub index: u64,
    /// The zero-based position within the log entry.
    pub ordinal: u32,
    pub principal: String,
    /// The authentication method and source address. `None` if the entry predates feature level 4.
    pub way: Option<String>,
    pub reason: Option<String>,
    /// The command's name, matching the CLI where possible, such as `site drain`.
    pub command: &'static str,
    /// The target of the command.
    pub subject: String,
    /// The rejection. `None` if the command succeeded.
    pub refused: Option<Refused>,
    /// The request id, in hex.
    pub request: Option<String>,
    /// The inverse command and its target, if there is one.
    pub inverse: Option<Inverse>,
    /// The inverse as a command line, if there is one.
    pub undo: Option<String>,
    /// The configuration fields that changed, with old and new values.
    pub changes: Vec<Field>,
    /// The sequence number in the audit log, from 1. `None` if the entry predates feature level 4.
    pub number: Option<u64>,
    /// The hash of this entry and all before it, in hex. `None` if the entry predates feature
    /// level 4.
    pub hash: Option<String>,
    /// Present for a search, an opened record or an export of customer data.
    #[serde(flatten)]
    pub access: Option<Access>,
    /// The id of the target.
    #[serde(skip)]
    pub about: String,
    /// The command that `undo` represents.
    #[serde(skip)]
    pub back: Option<Command>,
    /// Earlier commands of the same action. Only the console groups them.
    #[serde(skip)]
    pub others: Vec<Self>,
}

/// The filter and the result size of a read of customer data.
#[derive(Debug, Serialize)]
pub(crate) struct Access {
    /// The criteria, each as `name=value`. Search terms are keyed hashes.
    filter: Vec<String>,
    count: u64,
}

impl Access {
    fn of(command: &Command) -> Option<Self> {
        let Command::Duty(DutyCommand::Access { filter, count, .. }) = command else { return None };
        Some(Self { filter: filter.iter().map(ToString::to_string).collect(), count: *count })
    }

    fn details(&self) -> Vec<String> {
        self.filter.iter().cloned().chain([format!("count={}", self.count)]).collect()
    }
}

#[derive(Debug, Serialize)]
pub(crate) struct Refused {
    pub code: String,
    pub message: String,
}

#[derive(Debug, Serialize)]
pub(crate) struct Inverse {
    pub command: &'static str,
    pub subject: String,
}

impl Act {
    pub(crate) fn of(entry: api::AuditEntry) -> Result<Self, Failure> {
        let hash = line::link_of(&entry).map(|link| line::hex(link.hash));
        let record = entry.record.ok_or_else(|| incomplete(tr!("response-empty-audit-entry")))?;
        let stored::AuditRecord {
            at_ms,
            principal,
            request,
            reason,
            command,
            refused,
            inverse,
            way,
            link,
            before,
        } = record;
        // `None` if the command is from a later release.
        let known = |command: stored::AnyCommand| command_from_stored(command).ok();
        let words = |command: Option<&Command>| match command {
            Some(command) => name_of(command),
            None => (crate::labels::UNKNOWN, String::new()),
        };
        let (command, inverse) = (command.and_then(known), inverse.map(known));
        let before = before.and_then(known);
        let changes = match (&command, before.as_ref().or(inverse.iter().flatten().next())) {
            (Some(command), Some(before)) => fields_changed(command, before, LogTime(at_ms)),
            _ => Vec::new(),
        };
        let about = command.as_ref().map(|command| command.terms().subject.to_string());
        let access = command.as_ref().and_then(Access::of);
        let (command, subject) = words(command.as_ref());
        let undo = inverse.iter().flatten().find_map(line_of).map(|line| shell_line(&line));
        let back = inverse.clone().flatten().filter(|_| undo.is_some());
        let inverse = inverse.map(|inverse| {
            let (command, subject) = words(inverse.as_ref());
            Inverse { command, subject }
        });
        Ok(Self {
            at_ms,
            index: entry.index,
            ordinal: entry.ordinal,
            principal,
            way,
            reason,
            command,
            subject,
            refused: refused.map(|stored::Refusal { code, message }| Refused { code, message }),
            request: request
                .map(|request| request.id.iter().map(|byte| format!("{byte:02x}")).collect()),
            inverse,
            undo,
            changes,
            number: link.map(|link| link.number),
            hash,
            access,
            about: about.unwrap_or_default(),
            back,
            others: Vec::new(),
        })
    }

    /// Returns the request id prefix shared by all commands of the action.
    pub(crate) fn act(&self) -> Option<&str> {
        self.request.as_deref()?.get(..ACT_BYTES * 2)
    }

    /// Returns all commands of the action, newest first.
    pub(crate) fn all(&self) -> impl Iterator<Item = &Self> {
        std::iter::once(self).chain(&self.others)
    }

    /// Groups the commands of each action under its newest command. Input and output are newest
    /// first.
    pub(crate) fn joined(acts: Vec<Self>) -> Vec<Self> {
        let mut joined: Vec<Self> = Vec::with_capacity(acts.len());
        for mut act in acts {
            let is_one = |other: &&mut Self| act.act().is_some() && other.act() == act.act();
            match joined.iter_mut().find(is_one) {
                Some(first) => {
                    let others = std::mem::take(&mut act.others);
                    first.others.extend(std::iter::once(act).chain(others));
                }
                None => joined.push(act),
            }
        }
        joined
    }
}

#[derive(Debug, Serialize)]
struct Trail {
    freshness: Freshness,
    acts: Vec<Act>,
    /// Whether entries may be missing, such as those of an island that is not merged yet.
    incomplete: bool,
    /// Entries before this time have been deleted. `None` if none have.
    deleted_before_ms: Option<u64>,
    /// Reductions of the audit log's retention period, oldest first.
    shortened: Vec<Shortened>,
}

/// A reduction of the audit log's retention period.
#[derive(Debug, Serialize)]
struct Shortened {
    at_ms: u64,
    principal: String,
    /// The new retention period.
    kept_ms: u64,
    /// The previous retention period. `None` if it was unlimited.
    before_ms: Option<u64>,
}

impl Shortened {
    fn of(stored: stored::ShortenedTrail) -> Self {
        let stored::ShortenedTrail { at_ms, principal, kept_ms, before_ms } = stored;
        Self { at_ms, principal, kept_ms, before_ms }
    }
}

impl Printable for Trail {
    fn table(&self) -> String {
        let mut table = Table::new([
            left("TIME"),
            left("PRINCIPAL"),
            left("ACTION"),
            left("OUTCOME"),
            left("REASON"),
            whole("UNDO"),
            whole("ORIGIN").wrappable(),
            whole("CHANGES").wrappable(),
        ]);
        for act in &self.acts {
            let outcome = match &act.refused {
                Some(why) => tr!("audit-outcome-rejected", code = plain(&why.code)),
                None => tr!("word-done").to_owned(),
            };
            let details = match &act.access {
                Some(access) => access.details(),
                None => act.changes.iter().map(Field::to_string).collect(),
            };
            table.row([
                time(act.at_ms),
                act.principal.clone(),
                format!("{} {}", act.command, act.subject).trim_end().to_owned(),
                outcome,
                act.reason.clone().unwrap_or_default(),
                act.undo.clone().unwrap_or_default(),
                act.way.clone().unwrap_or_default(),
                details.join(", "),
            ]);
        }
        let mut text = table.text("no audit entries");
        if let Some(warning) = crate::output::may_lack(self.incomplete) {
            text += warning;
            text.push('\n');
        }
        if let Some(before_ms) = self.deleted_before_ms {
            text += &tr!("audit-entries-expired", time = time(before_ms));
            text.push('\n');
        }
        for Shortened { at_ms, principal, kept_ms, .. } in &self.shortened {
            let (since, kept) = (time(*at_ms), duration(*kept_ms));
            let principal = plain(principal);
            text += &tr!("audit-retention-shortened", since, principal, kept);
            text.push('\n');
        }
        format!("{text}\n{}", self.freshness.line())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn binary_search_finds_time_of_entry() {
        // Some entries share a millisecond.
        let acts: Vec<(u64, u64)> = (0..1_000).map(|n| (5_000 + n / 3 * 70, 10 + 2 * n)).collect();
        for (at, index) in &acts {
            let found = find_entry_time(*index, 100_000, |from| {
                let first = acts.iter().find(|(at, _)| *at >= from);
                Ok(first.map(|(_, index)| *index))
            });
            assert_eq!(found.unwrap(), *at, "{index}");
        }
    }
}

//! Reads and formats the audit log, for `quorumcall audit`, stale plans and the console.

mod changes;
pub(crate) mod command_line;
mod narrative;

use std::cell::Cell;

use acd::audit_log::AuditLink;
use acd::codec::{audit_link_from_stored, command_from_stored};
use acd::command::{ClusterCommand, Command, ConfigCommand, OperationsCommand};
use acd::features::incidents::RECORD_AUDIT_NAME;
use acd::time::LogTime;
use centre_file::reconcile::FieldChange;
use client::ACT_BYTES;
use i18n::tr;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use serde::Serialize;

use self::command_line::{line_of, name_of};
use crate::connection::ClusterConnection;
use crate::failure::{ErrorCode, Failure};
use crate::options::ReadArgs;
use crate::output::{
    Freshness, Printable, Table, duration, left, missing_field_failure, time, whole,
};
use crate::text::sanitise;

pub use self::changes::AuditChanges;
pub use self::command_line::{shell_join, shell_line, shell_quote};
pub use self::narrative::Narrative;

/// The number of audit entries requested per page.
pub(super) const PAGE_SIZE: u32 = 1_000;
const DAY_MS: u64 = 86_400_000;

/// Returns the `limit` most recent audit entries since `from_ms` (default: one day ago), newest
/// first.
pub fn recent_entries(
    connection: &ClusterConnection,
    from_ms: Option<u64>,
    limit: usize,
) -> Result<Vec<AuditRow>, Failure> {
    let read = ReadArgs { linearizable: false };
    let from_ms = match from_ms {
        Some(from_ms) => from_ms,
        None => cluster_time_ago(connection, DAY_MS, read)?,
    };
    let is_action = |entry: &AuditRow| !entry.is_incident_record();
    let mut entries = AuditListing::read(connection, (from_ms, None), is_action, limit, read)?.acts;
    entries.reverse();
    Ok(entries)
}

/// Extends a stale-plan failure with the principal who changed the object since `since_ms`, if the
/// audit log shows one.
///
/// For a site, falls back to a change to another site, because draining one site affects the
/// others.
pub(super) fn attribute_stale_plan(
    failure: &mut Failure,
    connection: &ClusterConnection,
    command: &Command,
    since_ms: u64,
) {
    if failure.code != ErrorCode::StalePlan {
        return;
    }
    let (name, subject) = name_of(command);
    let noun = name.split(' ').next();
    let is_like = |entry: &AuditRow| {
        let is_about = entry.subject == subject || noun == Some("site");
        entry.refused.is_none() && entry.command.split(' ').next() == noun && is_about
    };
    let read = ReadArgs { linearizable: true };
    // Best effort: the plan is stale even if the audit log cannot be read.
    let audit_log =
        AuditListing::read(connection, (since_ms, None), is_like, PAGE_SIZE as usize, read);
    let entries = audit_log.map(|audit_log| audit_log.acts).unwrap_or_default();
    let own = entries.iter().rfind(|entry| entry.subject == subject);
    if let Some(AuditRow { principal, command, subject, reason, .. }) = own.or(entries.last()) {
        let reason = reason.as_ref().map(|reason| format!(" ({reason})")).unwrap_or_default();
        let who = format!("{principal}: {command} {subject}{reason}");
        failure.why = format!("{}; {}", failure.why, sanitise(&who));
    }
}

/// Returns the audit entries of one log entry, and whether some may be missing. The list is empty
/// if they have been deleted.
pub(super) fn audit_entries_at(
    connection: &ClusterConnection,
    index: u64,
) -> Result<(Vec<AuditRow>, bool), Failure> {
    let incomplete = Cell::new(false);
    let page = |from_ms, to_ms, page_size| {
        let request =
            api::ListAuditRequest { from_ms, to_ms, page_size, ..api::ListAuditRequest::default() };
        let page = connection.read(request)?;
        incomplete.set(incomplete.get() || page.incomplete);
        Ok::<_, Failure>(page)
    };
    let now_ms = cluster_time_ago(connection, 0, ReadArgs { linearizable: true })?;
    let at_ms = find_entry_time(index, now_ms, |from_ms| {
        let first = page(from_ms, None, 1)?.entries.into_iter().next();
        Ok(first.map(|entry| entry.index))
    })?;
    let entries = page(at_ms, Some(at_ms + 1), PAGE_SIZE)?.entries.into_iter();
    let entries =
        entries.filter(|entry| entry.index == index).map(AuditRow::of).collect::<Result<_, _>>()?;
    Ok((entries, incomplete.get()))
}

/// Finds the time of log entry `index` by binary search. About forty requests are cheaper than
/// reading years of audit log.
///
/// `first_since` returns the log index of the first audit entry at or after a given time.
pub(super) fn find_entry_time(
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
pub(super) fn cluster_time_ago(
    connection: &ClusterConnection,
    since_ms: u64,
    read: ReadArgs,
) -> Result<u64, Failure> {
    let cluster = connection.read(api::GetClusterRequest { linearizable: read.linearizable })?;
    let now_ms = cluster.freshness.map_or(0, |freshness| freshness.now_ms);
    Ok(now_ms.saturating_sub(since_ms))
}

impl AuditListing {
    /// Reads the `limit` most recent matching audit entries since `from_ms`, optionally for one
    /// principal, oldest first.
    pub(super) fn read(
        connection: &ClusterConnection,
        (from_ms, principal): (u64, Option<String>),
        is_wanted: impl Fn(&AuditRow) -> bool,
        limit: usize,
        read: ReadArgs,
    ) -> Result<Self, Failure> {
        let mut request = api::ListAuditRequest {
            linearizable: read.linearizable,
            from_ms,
            to_ms: None,
            principal,
            page_size: PAGE_SIZE,
            ..Default::default()
        };
        let (mut entries, mut incomplete) = (Vec::new(), false);
        let (freshness, audit_log, deleted_before_ms) = loop {
            let page = connection.read(request.clone())?;
            incomplete |= page.incomplete;
            // This also sets the time zone in which the entries are displayed.
            let freshness = Freshness::of(page.freshness)?;
            for entry in page.entries {
                entries.extend(Some(AuditRow::of(entry)?).filter(&is_wanted));
            }
            // Keep only the most recent entries while paging.
            let surplus = entries.len().saturating_sub(limit);
            entries.drain(..surplus);
            match page.next {
                Some(next) => request.after = Some(next),
                None => {
                    break (freshness, page.trail, page.deleted_before_ms);
                }
            }
        };
        let shortened = audit_log.unwrap_or_default().shortened.into_iter().map(RetentionCut::of);
        Ok(Self {
            freshness,
            acts: entries,
            incomplete,
            deleted_before_ms,
            shortened: shortened.collect(),
        })
    }
}

/// An audit entry.
#[derive(Debug, Serialize)]
pub struct AuditRow {
    pub at_ms: u64,
    /// The index of the replicated log entry that contains the command.
    pub index: u64,
    /// The command's zero-based position within its log entry.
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
    pub refused: Option<AuditRejection>,
    /// The request id, in hex.
    pub request: Option<String>,
    /// The inverse command and its target, if there is one.
    pub inverse: Option<Inverse>,
    /// The inverse as a command line, if there is one.
    pub undo: Option<String>,
    pub changes: AuditChanges,
    /// Whether a backup contains the CA key. `None` if the command is not `snapshot save`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub includes_ca_key: Option<bool>,
    /// The sequence number in the audit log, from 1. `None` if the entry predates feature level 4.
    pub number: Option<u64>,
    /// The hash of this entry and all before it, in hex. `None` if the entry predates feature
    /// level 4.
    pub hash: Option<String>,
    /// The details of a customer data access, present for a search, an opened record or an export.
    #[serde(flatten)]
    pub access: Option<DataAccess>,
    /// The id of the object that the command targets.
    #[serde(skip)]
    pub about: String,
    /// The command, for describing it in a sentence.
    #[serde(skip)]
    pub narrative: Narrative,
    /// The inverse command, if the command can be undone.
    #[serde(skip)]
    pub back: Option<Command>,
    /// Earlier commands of the same action. Only the console groups them.
    #[serde(skip)]
    pub others: Vec<Self>,
}

/// The filter and the result size of a read of customer data.
#[derive(Debug, Serialize)]
pub struct DataAccess {
    /// The search criteria, each as `name=value`. Search terms are stored as keyed hashes.
    pub(super) filter: Vec<String>,
    pub(super) count: u64,
}

impl DataAccess {
    pub(super) fn of(command: &Command) -> Option<Self> {
        let Command::Duty(OperationsCommand::Access { filter, count, .. }) = command else {
            return None;
        };
        Some(Self { filter: filter.iter().map(ToString::to_string).collect(), count: *count })
    }

    fn details(&self) -> Vec<String> {
        self.filter.iter().cloned().chain([format!("count={}", self.count)]).collect()
    }
}

#[derive(Debug, Serialize)]
pub struct AuditRejection {
    pub code: String,
    pub message: String,
}

#[derive(Debug, Serialize)]
pub struct Inverse {
    pub command: &'static str,
    pub subject: String,
}

/// Returns an entry's link in the hash chain, or `None` if the entry predates the chain.
pub(crate) fn link_of(entry: &api::AuditEntry) -> Option<AuditLink> {
    let link = entry.record.as_ref()?.link.clone()?;
    audit_link_from_stored(link).ok()
}

/// Formats a hash of the chain as 32 hex digits.
pub(crate) fn hex(hash: u128) -> String {
    format!("{hash:032x}")
}

impl AuditRow {
    /// Returns the command line that undoes the command, if there is one.
    ///
    /// For a feature's configuration object, `undo` stays empty, because `audit verify` compares it
    /// with the exports of earlier releases.
    pub fn undo_line(&self) -> Option<String> {
        let request = self.back.as_ref().and(self.request.as_ref());
        self.undo.clone().or_else(|| Some(format!("quorumcall audit undo {}", request?)))
    }

    /// Returns the name of a record's command, without computing its changes and undo line.
    pub fn command_name(record: &stored::AuditRecord) -> &'static str {
        let command = record.command.clone().and_then(|it| command_from_stored(it).ok());
        command.map_or(crate::text::labels::UNKNOWN, |command| name_of(&command).0)
    }

    pub fn of(entry: api::AuditEntry) -> Result<Self, Failure> {
        let hash = link_of(&entry).map(|link| hex(link.hash));
        let record =
            entry.record.ok_or_else(|| missing_field_failure(tr!("response-empty-audit-entry")))?;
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
        let decode = |command: stored::AnyCommand| command_from_stored(command).ok();
        let describe = |command: Option<&Command>| match command {
            Some(command) => name_of(command),
            None => (crate::text::labels::UNKNOWN, String::new()),
        };
        let (command, inverse) = (command.and_then(decode), inverse.map(decode));
        let before = before.and_then(decode);
        let changes = match (&command, before.as_ref().or(inverse.iter().flatten().next())) {
            (Some(command), Some(before)) => AuditChanges::between(before, command, LogTime(at_ms)),
            _ => AuditChanges::default(),
        };
        let includes_ca_key = match command {
            Some(Command::Cluster(ClusterCommand::BackUp { with_authority, .. })) => {
                Some(with_authority)
            }
            _ => None,
        };
        let about = command.as_ref().map(|command| command.metadata().subject.to_string());
        let access = command.as_ref().and_then(DataAccess::of);
        let narrative = command.as_ref().map(Narrative::of).unwrap_or_default();
        let request: Option<String> =
            request.map(|request| request.id.iter().map(|byte| format!("{byte:02x}")).collect());
        let undo = inverse.iter().flatten().find_map(|inverse| match inverse {
            // Rebalancing changes a queue's routing, which no other command line can restore.
            Command::Config(ConfigCommand::PutQueue { .. }) if link.is_some() => {
                Some(vec!["audit".to_owned(), "undo".to_owned(), request.clone()?])
            }
            // `campaign set` needs only the options that the action changed.
            Command::Campaign(_) => {
                let (mut line, applied) = (line_of(inverse)?, line_of(command.as_ref()?)?);
                line.retain(|word| !word.starts_with("--") || !applied.contains(word));
                Some(line)
            }
            inverse => line_of(inverse),
        });
        let (command, subject) = describe(command.as_ref());
        let undo = undo.map(|line| shell_line(&line));
        let back =
            inverse.clone().flatten().filter(|it| undo.is_some() || it.feature_object().is_some());
        let inverse = inverse.map(|inverse| {
            let (command, subject) = describe(inverse.as_ref());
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
            refused: refused
                .map(|stored::Refusal { code, message }| AuditRejection { code, message }),
            request,
            inverse,
            undo,
            changes,
            includes_ca_key,
            number: link.map(|link| link.number),
            hash,
            access,
            about: about.unwrap_or_default(),
            narrative,
            back,
            others: Vec::new(),
        })
    }

    /// Returns whether the entry is the leader's copy of an incident, rather than an action.
    pub fn is_incident_record(&self) -> bool {
        self.command == RECORD_AUDIT_NAME && self.refused.is_none()
    }

    /// Returns the request id prefix shared by all commands of the action.
    pub fn action_id(&self) -> Option<&str> {
        self.request.as_deref()?.get(..ACT_BYTES * 2)
    }

    /// Returns all commands of the action, newest first.
    pub fn commands(&self) -> impl Iterator<Item = &Self> {
        std::iter::once(self).chain(&self.others)
    }

    /// Groups the commands of each action under its newest command. Input and output are newest
    /// first.
    pub fn group_by_action(entries: Vec<Self>) -> Vec<Self> {
        let mut joined: Vec<Self> = Vec::with_capacity(entries.len());
        for mut entry in entries {
            let is_one = |other: &&mut Self| {
                entry.action_id().is_some() && other.action_id() == entry.action_id()
            };
            match joined.iter_mut().find(is_one) {
                Some(first) => {
                    let others = std::mem::take(&mut entry.others);
                    first.others.extend(std::iter::once(entry).chain(others));
                }
                None => joined.push(entry),
            }
        }
        joined
    }
}

#[derive(Debug, Serialize)]
pub(super) struct AuditListing {
    pub(super) freshness: Freshness,
    pub(super) acts: Vec<AuditRow>,
    /// Whether entries may be missing, such as those of an island that is not merged yet.
    pub(super) incomplete: bool,
    /// Entries before this time have been deleted. `None` if none have.
    deleted_before_ms: Option<u64>,
    /// Reductions of the audit log's retention period, oldest first.
    pub(super) shortened: Vec<RetentionCut>,
}

/// A reduction of the audit log's retention period.
#[derive(Debug, Serialize)]
pub(crate) struct RetentionCut {
    at_ms: u64,
    principal: String,
    /// The new retention period.
    kept_ms: u64,
    /// The previous retention period. `None` if it was unlimited.
    before_ms: Option<u64>,
}

impl RetentionCut {
    pub(super) fn of(stored: stored::ShortenedTrail) -> Self {
        let stored::ShortenedTrail { at_ms, principal, kept_ms, before_ms } = stored;
        Self { at_ms, principal, kept_ms, before_ms }
    }
}

impl Printable for AuditListing {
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
        for entry in &self.acts {
            let outcome = match &entry.refused {
                Some(why) => tr!("audit-outcome-rejected", code = sanitise(&why.code)),
                None => tr!("word-done").to_owned(),
            };
            let details = match &entry.access {
                Some(access) => access.details(),
                None => entry.changes.entered.iter().map(FieldChange::to_string).collect(),
            };
            table.row([
                time(entry.at_ms),
                entry.principal.clone(),
                format!("{} {}", entry.command, entry.subject).trim_end().to_owned(),
                outcome,
                entry.reason.clone().unwrap_or_default(),
                entry.undo_line().unwrap_or_default(),
                entry.way.clone().unwrap_or_default(),
                details.join(", "),
            ]);
        }
        let mut text = table.text("no audit entries");
        if let Some(warning) = crate::output::incomplete_warning(self.incomplete) {
            text += warning;
            text.push('\n');
        }
        if let Some(before_ms) = self.deleted_before_ms {
            text += &tr!("audit-entries-expired", time = time(before_ms));
            text.push('\n');
        }
        for RetentionCut { at_ms, principal, kept_ms, .. } in &self.shortened {
            let (since, retention) = (time(*at_ms), duration(*kept_ms));
            let principal = sanitise(principal);
            text += &tr!("audit-retention-shortened", since, principal, kept = retention);
            text.push('\n');
        }
        format!("{text}\n{}", self.freshness.footer())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn binary_search_finds_time_of_entry() {
        // Some entries share a millisecond.
        let entries: Vec<(u64, u64)> =
            (0..1_000).map(|n| (5_000 + n / 3 * 70, 10 + 2 * n)).collect();
        for (at, index) in &entries {
            let found = find_entry_time(*index, 100_000, |from| {
                let first = entries.iter().find(|(at, _)| *at >= from);
                Ok(first.map(|(_, index)| *index))
            });
            assert_eq!(found.unwrap(), *at, "{index}");
        }
    }
}

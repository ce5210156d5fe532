//! Prints a verified backup's summary and warnings, and records the verification.

use acd::command::OperationsCommand;
use acd::level;
use acd::time::LogTime;
use backup::Summary;
use i18n::tr;

use crate::connection::ClusterConnection;
use crate::failure::Failure;
use crate::output::{Printable, PropertyList, time};
use crate::terminal::Terminal;
use crate::text::sanitise;

impl Printable for Summary {
    fn table(&self) -> String {
        let mut facts = PropertyList::default();
        let key = match self.authority {
            true => tr!("backup-ca-key-included"),
            false => tr!("backup-ca-key-missing"),
        };
        facts
            .fact("backup", tr!("backup-file-size", file = self.file, bytes = self.bytes))
            .fact("cluster", format!("{} ({})", sanitise(&self.name), self.id))
            .fact("taken", tr!("backup-taken-at", time = time(self.taken_ms), node = self.node))
            .fact(
                "state",
                tr!(
                    "backup-state-hash",
                    hash = self.state_hash,
                    index = self.index,
                    term = self.term
                ),
            )
            .fact("log time", time(self.log_time_ms))
            .fact("contacts", self.contacts.to_string())
            .fact("agents", self.agents.to_string())
            .fact("queues", self.queues.to_string())
            .fact("sites", tr!("backup-sites-and-nodes", sites = self.sites, nodes = self.nodes))
            .fact(
                "records",
                tr!("backup-records-size", bytes = self.record_bytes, files = self.segments),
            )
            .fact("CA", key)
            .fact(
                "encrypted",
                match self.encrypted {
                    true => tr!("backup-encrypted-yes"),
                    false => tr!("backup-encrypted-no"),
                },
            )
            .fact("feature level", self.version.to_string());
        facts.text()
    }
}

/// Warns if the backup may contain erased customers, or lacks records or audio.
pub(super) fn warn_of_defects(summary: &Summary, terminal: &mut dyn Terminal) {
    if summary.awaits_erasure {
        terminal.say(tr!("backup-erasure-unfinished-warning"));
    }
    if !summary.missing_records.is_empty() {
        let ranges = summary.missing_records.to_string();
        terminal.say(&tr!("backup-records-missing-warning", ranges));
    }
    if let Some(until_ms) = summary.incomplete_until_ms {
        terminal.say(&tr!("backup-records-complete-after", time = time(until_ms)));
    }
    if summary.missing_assets > 0 {
        terminal.say(&tr!("backup-assets-missing-warning", count = summary.missing_assets));
    }
    if !summary.incomplete_prompts.is_empty() {
        let prompts = summary.incomplete_prompts.join(", ");
        terminal.say(&tr!("backup-assets-missing-remedy", prompts));
    }
}

/// How a backup was verified.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Verification {
    /// While it was written to a stream.
    InTransit,
    /// By reading the stored copy.
    ReadBack,
    /// By restoring the stored copy.
    Restored,
}

/// Records the verification in the audit log, if the feature level permits.
pub(super) fn record(
    summary: &Summary,
    verification: Verification,
    connection: &ClusterConnection,
    reason: Option<&str>,
) -> Result<(), Failure> {
    if summary.version < level::VERIFIED_BACKUPS {
        return Ok(());
    }
    let command = OperationsCommand::BackupVerified {
        taken: LogTime(summary.taken_ms),
        index: summary.index,
        read_back: verification != Verification::InTransit,
        has_ca_key: summary.authority,
        restored: verification == Verification::Restored,
    }
    .into();
    // A node of release 0.1.5 does not audit the one gap that its backup can have.
    let is_undeclared =
        !summary.missing_records.is_empty() && summary.incomplete_until_ms.is_none();
    let note = is_undeclared.then(|| format!("--without-records {}", summary.missing_records));
    let reason = note.as_deref().or(reason);
    let recorded =
        connection.request(|client| async move { client.administer(&command, reason).await });
    recorded.map(drop)
}

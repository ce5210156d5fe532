//! Handlers for the backup commands.

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::former::is_at;
use super::limits::{CHECKS_MAX, HISTORY_GAP, HISTORY_MAX};
use super::{
    BackupCommand, BackupReport, BackupSettings, Backups, DESTINATION_ID, NodeBackups,
    OffSiteBackups, RecoveryKeyState, RestoreCheck, SavedBackup, secret_scope, validate_settings,
};
use crate::apply::configuration::objects::check_revision;
use crate::apply::{Outcome, unknown_object};
use crate::codec::stored::Stored;
use crate::features::channels::require;
use crate::ids::{NodeId, PrincipalId, Revision, SiteId};
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::state::centre::Centre;
use crate::text::Label;
use crate::time::LogTime;

impl Centre {
    pub(super) fn apply_backup_command(
        &mut self,
        sender: &PrincipalId,
        command: BackupCommand,
    ) -> Outcome {
        let now = self.now();
        match command {
            BackupCommand::DeleteDestination { expected } => {
                self.find_off_site(expected)?;
                self.retire_backup_destination(None)?;
            }
            BackupCommand::AbandonDestination { settings } => {
                self.abandon_backup_destination(&settings)?;
            }
            BackupCommand::TestDestination => {}
            BackupCommand::AdoptKey { node, fingerprint } => {
                self.find_node_site(node)?;
                require(!self.has_recovery_key_holder(), "a node has the current recovery key")?;
                self.features.backups.update(|it| it.adopt_key(node, &fingerprint, now));
            }
            BackupCommand::SetSecret { expected, sealed } => {
                let current = self.find_off_site(Some(expected))?.clone();
                require(
                    current.settings.as_ref().and_then(secret_scope).is_some(),
                    "only a destination with access_key_id has a secret",
                )?;
                let (sealed_secret, revision) = (sealed.to_stored(), self.next_seq().0);
                let changed = OffSiteBackups { sealed_secret, revision, ..current };
                return Ok(self.store_off_site(changed));
            }
            BackupCommand::ExportKey { fingerprint } => {
                self.features.backups.update(|it| it.record_key(&fingerprint, now));
            }
            BackupCommand::ConfirmKey { fingerprint } => {
                let key = self.recovery_key().filter(|it| it.fingerprint == fingerprint.as_str());
                let what = "the fingerprint is not that of the current recovery key";
                let mut key = key.ok_or(Rejection::InvalidConfig { what })?.clone();
                (key.confirmed_by, key.confirmed_ms) = (Some(sender.as_str().into()), Some(now.0));
                self.features.backups.update(|it| it.state.key = Some(key));
            }
            BackupCommand::Start => {
                let request = self.next_seq().0;
                self.features.backups.update(|it| it.state.request = request);
                return Ok(Reply::Revised { revision: Revision(request) });
            }
            BackupCommand::ReportLocal { node, fingerprint, report } => {
                self.find_node_site(node)?;
                let since_ms = self.node_backups(node).map_or(now.0, |it| it.since_ms);
                self.features.backups.update(|it| {
                    it.record_history(&report, now);
                    fingerprint.iter().for_each(|fingerprint| it.record_key(fingerprint, now));
                    let has_key = fingerprint.is_some_and(|own| it.is_current_key(&own));
                    let report = Some(*report);
                    it.nodes.insert(node, NodeBackups { node: node.0, since_ms, has_key, report });
                });
            }
            BackupCommand::ReportOffSite { revision, report } => {
                let Some(report) = self.report_former_destination(revision, *report) else {
                    return Ok(Reply::Done);
                };
                let current = self.find_off_site(None)?.clone();
                if revision.0 < current.location_revision {
                    self.find_off_site(Some(revision))?;
                }
                self.features.backups.record_history(&report, now);
                let is_used = current.is_used || report.is_reached || report.count > 0;
                self.store_off_site(OffSiteBackups { report: Some(report), is_used, ..current });
            }
            BackupCommand::AssignUploader { node } => {
                self.find_node_site(node)?;
                self.features.backups.update(|it| it.state.uploader = Some(node.0));
            }
            BackupCommand::RecordSiteOptions { options } => {
                self.find_site(&SiteId::new(&options.site)?)?;
                let site = options.site.clone();
                self.features.backups.update(|it| drop(it.sites.insert(site, Arc::from(options))));
            }
        }
        Ok(Reply::Done)
    }

    pub(super) fn put_backup_destination(
        &mut self,
        settings: BackupSettings,
        expected: Option<Revision>,
    ) -> Outcome {
        validate_settings(&settings)?;
        let current = self.off_site_backups().cloned();
        check_revision(DESTINATION_ID, expected, current.as_ref().map(|it| Revision(it.revision)))?;
        let unchanged = current.filter(|it| is_at(it, &settings));
        let resumed = match unchanged {
            Some(_) => None,
            None => self.retire_backup_destination(Some(&settings))?,
        };
        let (revision, since_ms) = (self.next_seq().0, self.now().0);
        let kept = unchanged.unwrap_or_else(|| OffSiteBackups {
            location_revision: revision,
            since_ms,
            report: None,
            ..resumed.unwrap_or_default()
        });
        let keeps_secret = kept.settings.as_ref().and_then(secret_scope) == secret_scope(&settings);
        Ok(self.store_off_site(OffSiteBackups {
            settings: Some(settings),
            revision,
            sealed_secret: kept.sealed_secret.filter(|_| keeps_secret),
            ..kept
        }))
    }

    /// Drops the report of a node that has left the cluster.
    pub(crate) fn forget_node_backups(&mut self, node: NodeId) {
        self.features.backups.update(|it| {
            it.nodes.remove(&node);
            it.state.uploader.take_if(|uploader| *uploader == node.0);
        });
    }

    /// Returns whether a member has reported that it has the current recovery key.
    pub fn has_recovery_key_holder(&self) -> bool {
        self.features.backups.nodes.values().any(|it| it.has_key)
    }

    /// Lets the key that is derived from a new CA replace a generated one.
    pub(crate) fn forget_generated_recovery_key(&mut self) {
        self.features.backups.update(|it| drop(it.state.key.take_if(|key| key.is_generated)));
    }

    fn find_off_site(&self, expected: Option<Revision>) -> Result<&OffSiteBackups, Rejection> {
        let found =
            self.off_site_backups().ok_or_else(|| unknown_object("backup", DESTINATION_ID))?;
        check_revision(DESTINATION_ID, expected, Some(Revision(found.revision))).map(|()| found)
    }

    fn store_off_site(&mut self, off_site: OffSiteBackups) -> Reply {
        let revision = Revision(off_site.revision);
        self.features.backups.update(|it| it.state.off_site = Some(off_site));
        Reply::Revised { revision }
    }
}

impl Backups {
    fn is_current_key(&self, fingerprint: &Label) -> bool {
        self.state.key.as_ref().is_some_and(|key| key.fingerprint == fingerprint.as_str())
    }

    fn adopt_key(&mut self, node: NodeId, fingerprint: &Label, now: LogTime) {
        self.state.key = None;
        self.record_key(fingerprint, now);
        self.state.key.iter_mut().for_each(|key| key.is_generated = true);
        let report = Some(BackupReport::default());
        let first = NodeBackups { node: node.0, since_ms: now.0, has_key: true, report };
        self.nodes.entry(node).or_insert(first).has_key = true;
    }

    /// Makes `fingerprint` the current key's. A new key needs a new confirmation. A generated key
    /// stays, because an offline CA key is installed whenever a node joins.
    fn record_key(&mut self, fingerprint: &Label, now: LogTime) {
        let is_generated = self.state.key.as_ref().is_some_and(|key| key.is_generated);
        if !is_generated && !self.is_current_key(fingerprint) {
            self.state.key = Some(RecoveryKeyState {
                fingerprint: String::from(fingerprint.as_str()),
                since_ms: now.0,
                ..RecoveryKeyState::default()
            });
        }
    }

    /// Adds a report's backup and restore check to the history, unless they repeat its last entries.
    fn record_history(&mut self, report: &BackupReport, now: LogTime) {
        // An entry from a clock that is far ahead would keep all later ones out.
        let is_plausible = |at_ms| LogTime(at_ms).since(now) < HISTORY_GAP;
        let is_next = |at_ms, last_ms| LogTime(at_ms).since(LogTime(last_ms)) >= HISTORY_GAP;
        let (history, checks) = (&mut self.state.history, &mut self.state.checks);
        let is_new_backup = |new: &SavedBackup| {
            is_plausible(new.taken_ms)
                && history.last().is_none_or(|last| is_next(new.taken_ms, last.taken_ms))
        };
        if let Some(backup) = report.newest.filter(is_new_backup) {
            push_bounded(history, backup, HISTORY_MAX);
        }
        let is_new_check = |new: &&RestoreCheck| {
            is_plausible(new.at_ms)
                && checks.last().is_none_or(|last| {
                    match new.error.is_some() == last.error.is_some() {
                        true => is_next(new.at_ms, last.at_ms),
                        false => new.at_ms > last.at_ms,
                    }
                })
        };
        if let Some(check) = report.check.as_ref().filter(is_new_check) {
            push_bounded(checks, check.clone(), CHECKS_MAX);
        }
    }
}

fn push_bounded<T>(list: &mut Vec<T>, item: T, max: usize) {
    list.push(item);
    list.drain(..list.len().saturating_sub(max));
}

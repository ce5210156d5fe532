//! Backup commands and their protobuf conversion.

use alloc::boxed::Box;

use super::validation::{validate_report, validate_site_options};
use super::{BackupReport, BackupSettings, SiteLaunchOptions, validate_settings};
use crate::codec::stored::{Stored, required, stored_commands, validated};
use crate::features::channels::SealedSecret;
use crate::ids::{NodeId, Revision};
use crate::rejection::Rejection;
use crate::text::Label;

/// A command about automatic backups. [`Put`](crate::command::Put) creates and changes the off-site
/// destination.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum BackupCommand {
    /// Stops the upkeep of a former destination, and deletes its secret.
    AbandonDestination {
        /// Its settings, of which only the location is compared.
        settings: Box<BackupSettings>,
    },
    /// Records a connection test in the audit log.
    TestDestination,
    /// Makes a generated key the recovery key, unless a node has the current one.
    AdoptKey {
        /// The node that generated the key.
        node: NodeId,
        /// The key's fingerprint.
        fingerprint: Label,
    },
    /// Stops off-site backups. A destination that has been used becomes a former one.
    DeleteDestination {
        /// The expected revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Stores the secret access key.
    SetSecret {
        /// The revision of the destination that the secret is for.
        expected: Revision,
        /// The encrypted secret. `None` in the audit log.
        sealed: Option<SealedSecret>,
    },
    /// Records that the sender received the recovery key.
    ExportKey {
        /// The key's fingerprint.
        fingerprint: Label,
    },
    /// Confirms that a copy of the recovery key is kept outside the cluster.
    ConfirmKey {
        /// The fingerprint of the current key.
        fingerprint: Label,
    },
    /// Requests a backup in every location. The reply's revision is the request's number.
    Start,
    /// Replaces a node's report on its own backups.
    ReportLocal {
        /// The node.
        node: NodeId,
        /// The fingerprint of the recovery key, or `None` if the node lacks the key.
        fingerprint: Option<Label>,
        /// The new report.
        report: Box<BackupReport>,
    },
    /// Replaces the report on the current or a former destination.
    ReportOffSite {
        /// The revision of that destination.
        revision: Revision,
        /// The new report.
        report: Box<BackupReport>,
    },
    /// Names the node that writes the off-site backups.
    AssignUploader {
        /// The node.
        node: NodeId,
    },
    /// Replaces the options from which a restore rebuilds a site.
    RecordSiteOptions {
        /// The new options.
        options: Box<SiteLaunchOptions>,
    },
}

stored_commands! {
    BackupCommand in backup_command {
        AbandonDestination { settings }
        TestDestination {}
        AdoptKey { node, fingerprint }
        DeleteDestination { expected }
        SetSecret { expected, sealed }
        ExportKey { fingerprint }
        ConfirmKey { fingerprint }
        Start {}
        ReportLocal { node, fingerprint, report }
        ReportOffSite { revision, report }
        AssignUploader { node }
        RecordSiteOptions { options }
    }
}

validated!(BackupReport by validate_report, SiteLaunchOptions by validate_site_options);

impl Stored<Self> for BackupSettings {
    fn to_stored(&self) -> Self {
        self.clone()
    }

    fn from_stored(stored: Self, _: &'static str) -> Result<Self, Rejection> {
        validate_settings(&stored).map(|()| stored)
    }
}

required!(BackupSettings);

#[cfg(test)]
pub(super) fn samples() -> alloc::vec::Vec<crate::command::Command> {
    use BackupCommand as C;

    let (node, revision) = (NodeId(1), Revision(3));
    let fingerprint = || Label::new("1A2B-3C4D").unwrap();
    let newest = Some(super::SavedBackup { taken_ms: 5, index: 9, ..Default::default() });
    let report = || Box::new(BackupReport { newest, count: 1, ..Default::default() });
    let options = Box::new(SiteLaunchOptions { site: "kyiv".into(), ..Default::default() });
    let keep_ms = super::limits::KEEP_DEFAULT.0;
    let settings = BackupSettings { destination: "/mnt".into(), keep_ms, ..Default::default() };
    let commands = [
        C::AbandonDestination { settings: Box::new(settings) },
        C::TestDestination,
        C::AdoptKey { node, fingerprint: fingerprint() },
        C::DeleteDestination { expected: None },
        C::DeleteDestination { expected: Some(revision) },
        C::SetSecret { expected: revision, sealed: None },
        C::SetSecret { expected: revision, sealed: SealedSecret::new("AAAA").ok() },
        C::ExportKey { fingerprint: fingerprint() },
        C::ConfirmKey { fingerprint: fingerprint() },
        C::Start,
        C::ReportLocal { node, fingerprint: None, report: Box::default() },
        C::ReportLocal { node, fingerprint: Some(fingerprint()), report: report() },
        C::ReportOffSite { revision, report: report() },
        C::AssignUploader { node },
        C::RecordSiteOptions { options },
    ];
    commands.map(Into::into).into()
}

//! The status of the automatic backups. Times are in ms since 1970.

use acd::features::backups::limits::INTERVAL;
use proto::api::v1 as api;
use proto::stored::v1::backup_failure::Kind as FailureKind;
use proto::stored::v1::{BackupReport, RecoveryKeyState};
use schemars::JsonSchema;
use serde::Serialize;

/// The automatic backups of every location, and their problems.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[schemars(inline, description = "")]
#[non_exhaustive]
pub struct BackupOverview {
    /// Whether the cluster's feature level has automatic backups.
    pub is_enabled: bool,
    /// When the newest backup in any location was taken. Null if there is none.
    pub newest_ms: Option<u64>,
    /// The time by which today's backups will have been deleted. Null if no node takes backups.
    pub expire_by_ms: Option<u64>,
    /// The recovery key. Null until a node that has it has reported.
    pub key: Option<RecoveryKeyStatus>,
    /// The backups on each node's own disk.
    pub nodes: Vec<NodeBackups>,
    /// The off-site destination. Null if there is none.
    pub off_site: Option<OffSiteBackups>,
    /// The former off-site destinations whose backups have not expired, oldest first.
    pub former: Vec<FormerDestination>,
    /// Empty if the backups protect the centre.
    pub problems: Vec<BackupProblem>,
}

/// The recovery key's fingerprint and confirmation.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct RecoveryKeyStatus {
    /// Identifies the key without revealing it.
    pub fingerprint: String,
    /// Whether an administrator has confirmed keeping a copy outside the cluster.
    pub is_confirmed: bool,
    /// That administrator.
    pub confirmed_by: Option<String>,
    /// When the copy was confirmed.
    pub confirmed_ms: Option<u64>,
}

/// The backups on a node's own disk.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct NodeBackups {
    /// The node's id.
    pub node: u64,
    /// The node's site.
    pub site: String,
    /// Whether the node is down or being retired, so that no backup is expected.
    pub is_inactive: bool,
    /// Whether the node has the recovery key. Other nodes mirror a voter's backups.
    pub has_key: bool,
    /// The backups' directory. Null until the node has reported.
    pub directory: Option<String>,
    /// The backups.
    pub backups: BackupLocation,
}

/// The off-site destination and its backups.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct OffSiteBackups {
    /// An absolute directory, or `s3://BUCKET[/PREFIX]`.
    pub destination: String,
    /// The URL of storage other than AWS.
    pub endpoint: Option<String>,
    /// The bucket's region.
    pub region: Option<String>,
    /// Null for a directory, and with workload identity.
    pub access_key_id: Option<String>,
    /// Whether the secret access key is stored.
    pub has_secret: bool,
    /// The retention.
    pub keep_ms: u64,
    /// Whether the backups include recordings.
    pub recordings: bool,
    /// The revision to send with an edit or a secret.
    pub revision: u64,
    /// The node that uploads. Null until one has been chosen.
    pub uploader: Option<u64>,
    /// The backups.
    pub backups: BackupLocation,
    /// The recordings at the destination. Null if it has none, or until they have been compared.
    pub recording_copies: Option<RecordingCopies>,
}

/// The recordings at the off-site destination.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct RecordingCopies {
    /// When they were last compared with a holder, and a sample was read back.
    pub compared_ms: Option<u64>,
    /// The number of recording parts at that time. Null before the first comparison.
    pub parts: Option<u64>,
    /// Why the latest comparison failed, as human-readable text.
    pub error: Option<String>,
}

/// A former off-site destination. The cluster updates its list, and expires its backups.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct FormerDestination {
    /// An absolute directory, or `s3://BUCKET[/PREFIX]`.
    pub destination: String,
    /// The URL of storage other than AWS.
    pub endpoint: Option<String>,
    /// The time by which its backups will have been deleted, unless backups fail.
    pub expire_by_ms: u64,
    /// The backups.
    pub backups: BackupLocation,
}

/// The backups in one location.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct BackupLocation {
    /// The result of the latest attempt: `ok`, `pending` (none has ended), `skipped` or `failed`.
    pub state: &'static str,
    /// The number of backups. Null until the location has been reported.
    pub count: Option<u32>,
    /// When the newest backup was taken.
    pub newest_ms: Option<u64>,
    /// When the oldest backup was taken.
    pub oldest_ms: Option<u64>,
    /// The bytes that the newest backup added.
    pub written_bytes: Option<u64>,
    /// Whether the newest backup lacks records that no node had.
    pub is_incomplete: bool,
    /// Why the latest attempt produced no backup, as human-readable text.
    pub error: Option<String>,
    /// When the list of erasures, objections and revocations was last written.
    pub list_ms: Option<u64>,
    /// Why that list is outdated, as human-readable text.
    pub list_error: Option<String>,
    /// When the latest restore check ended.
    pub checked_ms: Option<u64>,
    /// Why that check failed, as human-readable text.
    pub check_error: Option<String>,
    /// Why the check that is due could not start, as human-readable text.
    pub check_skipped: Option<String>,
}

/// A reason why the backups may not restore the centre.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct BackupProblem {
    /// The kind of its alarm, such as `backup-old`.
    pub kind: String,
    /// A node's id or `off-site`. Null if the problem concerns the whole centre.
    pub subject: Option<String>,
    /// Whether the problem has lasted long enough for an alarm.
    pub is_alarm: bool,
    /// The text of its alarm, in English.
    pub text: String,
}

/// Iterates over the reports of all locations.
pub fn reports(status: &api::BackupStatus) -> impl Iterator<Item = &BackupReport> {
    let own = status.nodes.iter().filter_map(|it| it.backups.as_ref()?.report.as_ref());
    own.chain(status.off_site.iter().flat_map(|it| &it.report))
}

impl From<&api::BackupStatus> for BackupOverview {
    fn from(status: &api::BackupStatus) -> Self {
        let off_site = status.off_site.as_ref().and_then(|off_site| {
            let settings = off_site.settings.clone()?;
            let copies = off_site.report.as_ref().and_then(|it| it.recordings.clone());
            Some(OffSiteBackups {
                destination: settings.destination,
                endpoint: settings.endpoint,
                region: settings.region,
                access_key_id: settings.access_key_id,
                has_secret: status.has_secret,
                keep_ms: settings.keep_ms,
                recordings: settings.recordings,
                revision: off_site.revision,
                uploader: status.uploader,
                backups: off_site.report.as_ref().into(),
                recording_copies: copies.map(|it| RecordingCopies {
                    compared_ms: it.compared_ms,
                    parts: it.compared_ms.map(|_| it.parts),
                    error: it.error,
                }),
            })
        });
        let former = status.former.iter().filter_map(|former| {
            let settings = former.settings.clone()?;
            Some(FormerDestination {
                destination: settings.destination,
                endpoint: settings.endpoint,
                expire_by_ms: former.since_ms.saturating_add(settings.keep_ms + INTERVAL.0),
                backups: former.report.as_ref().into(),
            })
        });
        Self {
            is_enabled: status.is_enabled,
            newest_ms: reports(status).filter_map(|it| Some(it.newest?.taken_ms)).max(),
            expire_by_ms: status.expire_by_ms,
            key: status.key.as_ref().map(Into::into),
            nodes: status.nodes.iter().map(Into::into).collect(),
            off_site,
            former: former.collect(),
            problems: status.problems.iter().map(Into::into).collect(),
        }
    }
}

impl From<&RecoveryKeyState> for RecoveryKeyStatus {
    fn from(key: &RecoveryKeyState) -> Self {
        Self {
            fingerprint: key.fingerprint.clone(),
            is_confirmed: key.confirmed_ms.is_some(),
            confirmed_by: key.confirmed_by.clone(),
            confirmed_ms: key.confirmed_ms,
        }
    }
}

impl From<&api::NodeBackupStatus> for NodeBackups {
    fn from(status: &api::NodeBackupStatus) -> Self {
        let report = status.backups.as_ref().and_then(|it| it.report.as_ref());
        Self {
            node: status.node,
            site: status.site.clone(),
            is_inactive: status.is_inactive,
            has_key: status.backups.as_ref().is_some_and(|it| it.has_key),
            directory: report.map(|it| it.directory.clone()),
            backups: report.into(),
        }
    }
}

impl From<Option<&BackupReport>> for BackupLocation {
    fn from(report: Option<&BackupReport>) -> Self {
        let count = report.map(|it| it.count);
        let BackupReport { newest, oldest_ms, failure, list_ms, list_failure, check, .. } =
            report.cloned().unwrap_or_default();
        Self {
            state: match failure.as_ref().map(|it| it.kind()) {
                Some(FailureKind::NoSpace) => "skipped",
                Some(_) => "failed",
                None if newest.is_some() => "ok",
                None => "pending",
            },
            count,
            newest_ms: newest.map(|it| it.taken_ms),
            oldest_ms,
            written_bytes: newest.and_then(|it| it.written_bytes),
            is_incomplete: newest.is_some_and(|it| it.is_incomplete),
            error: failure.map(|it| it.detail),
            list_ms,
            list_error: list_failure.map(|it| it.detail),
            checked_ms: check.as_ref().map(|it| it.at_ms),
            check_error: check.and_then(|it| it.error),
            check_skipped: report.and_then(|it| Some(it.check_skipped.as_ref()?.detail.clone())),
        }
    }
}

impl From<&api::BackupProblem> for BackupProblem {
    fn from(problem: &api::BackupProblem) -> Self {
        let api::BackupProblem { kind, subject, text, is_alarm } = problem.clone();
        Self { kind, subject: Some(subject).filter(|it| !it.is_empty()), is_alarm, text }
    }
}

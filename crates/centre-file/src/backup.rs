//! `[backup]`: the destination of off-site backups. Its secret is stored separately.

use acd::config::Object;
use acd::features::backups::limits::KEEP_DEFAULT;
use acd::features::backups::{BackupSettings, validate_settings};
use acd::ids::Revision;
use acd::time::Millis;
use proto::api::v1::GetBackupStatusRequest;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::kinds::{FeatureKind, ObjectsFuture};
use crate::reconcile::{Cluster, ReadError, VersionedObject};
use crate::{CentreFileError, Duration};

pub(crate) const KIND: FeatureKind = FeatureKind {
    since: acd::level::AUTOMATIC_BACKUPS,
    to_objects: |file| file.backups.iter().map(BackupEntry::to_object).collect(),
    to_entry: |object| {
        let Object::BackupSettings(settings) = object else { return None };
        toml::Table::try_from(BackupEntry::from_object(settings)).ok()
    },
    conflict: |_, _| None,
    read,
};

fn read(cluster: &Cluster, linearizable: bool) -> ObjectsFuture<'_> {
    Box::pin(async move {
        let request = GetBackupStatusRequest { linearizable, with_history: false };
        let objects = cluster.query(request).await?.off_site.into_iter().map(|off_site| {
            let whole = off_site.settings.ok_or_else(ReadError::unknown_object)?.into();
            Ok(VersionedObject { revision: Revision(off_site.revision), whole })
        });
        objects.collect()
    })
}

/// The `[backup]` table.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct BackupEntry {
    destination: String,
    endpoint: Option<String>,
    region: Option<String>,
    access_key_id: Option<String>,
    keep: Option<Duration>,
    recordings: Option<bool>,
}

impl BackupEntry {
    fn to_object(&self) -> Result<Object, CentreFileError> {
        let Self { destination, endpoint, region, access_key_id, keep, recordings } = self.clone();
        let settings = BackupSettings {
            destination,
            endpoint,
            region,
            access_key_id,
            keep_ms: keep.map_or(KEEP_DEFAULT, |keep| keep.0).0,
            recordings: recordings.unwrap_or_default(),
        };
        let invalid = |why| CentreFileError::Invalid { entry: "backup".into(), why };
        validate_settings(&settings).map_err(invalid).map(|()| settings.into())
    }

    fn from_object(settings: &BackupSettings) -> Self {
        let BackupSettings { destination, endpoint, region, access_key_id, keep_ms, recordings } =
            settings.clone();
        let keep = (keep_ms != KEEP_DEFAULT.0).then_some(Duration(Millis(keep_ms)));
        let recordings = recordings.then_some(true);
        Self { destination, endpoint, region, access_key_id, keep, recordings }
    }
}

/// Writes the list of at most one entry as a table.
pub(crate) fn serialize<S: Serializer>(list: &[BackupEntry], out: S) -> Result<S::Ok, S::Error> {
    list.first().serialize(out)
}

/// Reads a table as a list of one entry.
pub(crate) fn deserialize<'de, D: Deserializer<'de>>(
    input: D,
) -> Result<Vec<BackupEntry>, D::Error> {
    BackupEntry::deserialize(input).map(|entry| vec![entry])
}

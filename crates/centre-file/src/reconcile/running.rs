//! The configuration of a running centre.

use std::collections::BTreeMap;

use acd::codec::put_from_stored;
use acd::config::Object as Whole;
use acd::ids::Revision;
use acd::limits;
use acd::time::LogTime;
use client::{ClientError, reads};
use i18n::tr;
use proto::api::v1 as api;
use proto::api::v1::configured_object::Object as Wire;
use tonic::{Response, Status};

use super::cluster::Cluster;
use super::legacy;
use super::object::{Object, ObjectKind};
use crate::ObjectEntry;
use crate::export::minimal_entry;

/// Maximum number of objects in a centre.
const OBJECTS_MAX: usize = limits::SITES_MAX
    + limits::SKILLS_MAX
    + limits::CALENDARS_MAX
    + limits::QUEUES_MAX
    + limits::AGENTS_MAX
    + limits::CHOICES_MAX * 2
    + limits::PRINCIPALS_MAX
    + 2;

/// Why the configuration of a running centre could not be read.
#[derive(Debug, thiserror::Error)]
pub enum ReadError {
    /// A request failed.
    #[error(transparent)]
    Request(#[from] ClientError),
    /// The response lacks the named part.
    #[error("{0}")]
    Malformed(&'static str),
}

impl ReadError {
    pub(crate) fn unknown_object() -> Self {
        Self::Malformed(tr!("response-unknown-object"))
    }
}

/// The configuration objects of a running centre, with their revisions.
pub struct RunningConfig {
    /// The age of the configuration data and the state of the node that served it.
    pub freshness: api::Freshness,
    /// The reference time for compiling local opening hours.
    pub now: LogTime,
    /// The cluster's feature level.
    pub feature_level: u32,
    pub objects: BTreeMap<Object, VersionedObject>,
}

/// A complete configuration object and its revision.
pub struct VersionedObject {
    pub revision: Revision,
    pub whole: Whole,
}

impl VersionedObject {
    /// Returns the object's `centre.toml` entry as JSON, without default values.
    pub fn minimal_entry(&self) -> Entry {
        to_json(minimal_entry(&self.whole))
    }

    /// Returns the object's `centre.toml` entry as JSON, including default values.
    pub fn full_entry(&self) -> Entry {
        to_json(ObjectEntry::entered(&self.whole).into_table())
    }
}

/// An object's table in `centre.toml`, as JSON.
pub type Entry = serde_json::Map<String, serde_json::Value>;

fn to_json(table: toml::Table) -> Entry {
    // Cannot fail: TOML keys are strings.
    let json = |value: toml::Value| serde_json::to_value(value).unwrap_or_default();
    table.into_iter().map(|(key, value)| (key, json(value))).collect()
}

async fn fetch_objects(
    cluster: &Cluster,
    allow_stale: bool,
) -> Result<Vec<api::ConfiguredObject>, ClientError> {
    cluster
        .client()
        .read(|channel| async move {
            let request =
                cluster.request(api::GetConfigurationRequest { whole: true, allow_stale });
            let mut stream = reads(channel).get_configuration(request).await?.into_inner();
            let mut objects = Vec::new();
            while let Some(object) = stream.message().await? {
                if objects.len() >= OBJECTS_MAX {
                    return Err(Status::internal(tr!("apply-too-many-objects")));
                }
                objects.push(object);
            }
            Ok(Response::new(objects))
        })
        .await
}

impl RunningConfig {
    /// Returns the objects of one kind with their ids, sorted by id.
    pub fn of_kind(&self, kind: ObjectKind) -> impl Iterator<Item = (&str, &VersionedObject)> {
        let from = self.objects.range(Object { kind, id: String::new() }..);
        let objects = from.take_while(move |(object, _)| object.kind == kind);
        objects.map(|(object, versioned)| (object.id.as_str(), versioned))
    }

    /// Returns the configuration as a canonical `centre.toml`.
    pub fn export(&self) -> String {
        crate::export(self.objects.values().map(|it| &it.whole))
    }

    /// Reads the whole configuration.
    ///
    /// # Errors
    ///
    /// Fails if no node responds, or if the response is malformed.
    pub async fn read(cluster: &Cluster) -> Result<Self, ReadError> {
        Self::fetch(cluster, true).await
    }

    /// Reads the whole configuration from a node's own replica, which needs no quorum.
    ///
    /// # Errors
    ///
    /// Fails like [`Self::read`].
    pub async fn read_stale(cluster: &Cluster) -> Result<Self, ReadError> {
        Self::fetch(cluster, false).await
    }

    async fn fetch(cluster: &Cluster, linearizable: bool) -> Result<Self, ReadError> {
        let mut reported = fetch_objects(cluster, !linearizable).await?;
        let mut feature_level = None;
        if !reported.iter().any(|reported| matches!(reported.object, Some(Wire::Whole(_)))) {
            // Read the parts after the objects. A concurrent change to a part then leaves us with
            // an outdated object revision, so a command that expects it is rejected.
            let parts = cluster.query(api::GetRulesRequest {}).await?;
            feature_level = Some(parts.version);
            reported = legacy::assemble(reported, parts);
        }
        let mut freshness = None;
        let mut objects = BTreeMap::new();
        for api::ConfiguredObject { revision, object } in reported {
            let put = match object {
                Some(Wire::Freshness(stored)) => {
                    freshness = Some(stored);
                    continue;
                }
                Some(Wire::Whole(put)) => put_from_stored(put).ok(),
                _ => None,
            };
            let put = put.ok_or_else(ReadError::unknown_object)?;
            feature_level.get_or_insert(put.rules);
            let (name, whole) = (Object::of(&put.object), put.object);
            objects.insert(name, VersionedObject { revision: Revision(revision), whole });
        }
        let freshness =
            freshness.ok_or_else(|| ReadError::Malformed(tr!("response-lacks-freshness")))?;
        let (now, feature_level) = (LogTime(freshness.now_ms), feature_level.unwrap_or_default());
        for (_, kind) in ObjectKind::FEATURES {
            if feature_level >= kind.since {
                let listed = (kind.read)(cluster, linearizable).await?;
                objects.extend(listed.into_iter().map(|it| (Object::of(&it.whole), it)));
            }
        }
        Ok(Self { freshness, now, feature_level, objects })
    }
}

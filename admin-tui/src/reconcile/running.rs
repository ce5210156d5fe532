//! The configuration of a running centre.

use std::collections::BTreeMap;

use acd::codec::put_from_stored;
use acd::config::Object as Whole;
use acd::ids::Revision;
use acd::limits;
use acd::time::LogTime;
use client::{Client, ClientError, reads};
use language::tr;
use proto::api::v1 as api;
use proto::api::v1::configured_object::Object as Wire;
use tonic::{Response, Status};

use super::object::Object;
use super::released;
use crate::failure::Failure;
use crate::output::{Freshness, incomplete};

/// Maximum number of objects in a centre.
const OBJECTS_MAX: usize = limits::SITES_MAX
    + limits::SKILLS_MAX
    + limits::CALENDARS_MAX
    + limits::QUEUES_MAX
    + limits::AGENTS_MAX
    + limits::CHOICES_MAX * 2
    + limits::PRINCIPALS_MAX
    + 2;

pub(super) struct Running {
    /// The freshness of the data.
    pub freshness: Freshness,
    /// The reference time for compiling local opening hours.
    pub now: LogTime,
    /// The cluster's feature level.
    pub rules: u32,
    pub objects: BTreeMap<Object, Configured>,
}

/// A complete configuration object and its revision.
pub(super) struct Configured {
    pub revision: Revision,
    pub whole: Whole,
}

async fn ask(client: &Client) -> Result<Vec<api::ConfiguredObject>, ClientError> {
    client
        .read(|channel| async move {
            let request = api::GetConfigurationRequest { whole: true };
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

impl Running {
    /// Reads the whole configuration.
    pub(super) async fn read(client: Client) -> Result<Self, Failure> {
        let mut told = ask(&client).await?;
        let mut rules = None;
        if !told.iter().any(|told| matches!(told.object, Some(Wire::Whole(_)))) {
            // Read the parts after the objects. A concurrent change to a part then leaves us with
            // an outdated object revision, so a command that expects it is rejected.
            let parts = client.ask(api::GetRulesRequest {}).await?;
            rules = Some(parts.version);
            told = released::wholes(told, parts);
        }
        let mut freshness = None;
        let mut objects = BTreeMap::new();
        for api::ConfiguredObject { revision, object } in told {
            let put = match object {
                Some(Wire::Freshness(stored)) => {
                    freshness = Some(Freshness::of(Some(stored))?);
                    continue;
                }
                Some(Wire::Whole(put)) => put_from_stored(put).ok(),
                _ => None,
            };
            let put = put.ok_or_else(|| incomplete(tr!("response-unknown-object")))?;
            rules.get_or_insert(put.rules);
            let (name, whole) = (Object::of(&put.object), put.object);
            objects.insert(name, Configured { revision: Revision(revision), whole });
        }
        let freshness = freshness.ok_or_else(|| incomplete(tr!("response-lacks-freshness")))?;
        let now = LogTime(freshness.now_ms);
        Ok(Self { freshness, now, rules: rules.unwrap_or_default(), objects })
    }
}

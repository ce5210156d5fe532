//! The configuration as entered values: reading, export, edits and ownership.
//!
//! Plans, validation and sending are those of `quorumcall apply`, from [`centre_file::reconcile`].
//! Nodes authorise and audit each command.

mod change;
mod errors;
mod flow_trial;
mod import;
mod settings;
mod site_removal;

use std::borrow::Cow;
use std::collections::BTreeMap;

use centre_file::reconcile::{Cluster, Entry, ObjectKind, Owner, ReadError, RunningConfig};
use hyper::{Response, StatusCode};
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Serialize, Serializer};

use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::responses::{Body, ok};
use crate::routing::docs::{LIVE_STATUSES, READER_ROLES};
use crate::routing::{Access, Route};
use crate::views::{self, AsOf};

/// The running configuration. Each list is sorted by ID.
#[derive(Serialize, JsonSchema)]
struct Configuration {
    /// For each kind that the web app can edit, its owner: `file` or `web`.
    #[schemars(with = "BTreeMap<String, String>")]
    owners: BTreeMap<ObjectKind, Owner>,
    /// The time zone of reporting days, if one is set.
    time_zone: Option<String>,
    /// The centre's name, if the settings have one.
    name: Option<String>,
    /// The country calling code of the default numbering plan, if there is one.
    country: Option<String>,
    feature_level: u32,
    /// The sites that have only witnesses, and so serve no agents.
    witness_sites: Vec<String>,
    #[serde(flatten)]
    lists: ObjectLists,
}

/// The objects of each listed kind, under the name of their list.
struct ObjectLists(Vec<(&'static str, Vec<ConfigObject>)>);

/// Returns the kinds that the web app can edit, and the sites to which they refer.
fn listed_kinds() -> impl Iterator<Item = (ObjectKind, &'static str)> {
    let kinds = ObjectKind::LISTS.iter().copied();
    kinds.filter(|(kind, _)| kind.has_web_editor() || *kind == ObjectKind::Site)
}

impl Serialize for ObjectLists {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(self.0.iter().map(|(name, objects)| (name, objects)))
    }
}

impl JsonSchema for ObjectLists {
    fn schema_name() -> Cow<'static, str> {
        "ObjectLists".into()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        let required: Vec<_> = listed_kinds().map(|(_, name)| name).collect();
        let lists = listed_kinds().map(|(kind, name)| {
            let mut list = generator.subschema_for::<Vec<ConfigObject>>();
            if kind == ObjectKind::Queue {
                let description = "Unlike other entries, these include default values.";
                list.insert("description".into(), description.into());
            }
            (name, list)
        });
        let properties: BTreeMap<_, _> = lists.collect();
        json_schema!({ "type": "object", "properties": properties, "required": required })
    }
}

/// A configuration object.
#[derive(Serialize, JsonSchema)]
struct ConfigObject {
    /// The revision to send with an edit.
    revision: u64,
    /// The object's table in `centre.toml`. An absent field has its default value.
    entry: Entry,
}

/// The running configuration as a file.
#[derive(Serialize, JsonSchema)]
#[schemars(inline, description = "")]
struct Export {
    /// A canonical `centre.toml`, as written by `quorumcall config export`.
    toml: String,
}

pub(super) fn routes() -> Vec<Route> {
    let mut routes = vec![
        Route::get("/v1/config", Access::KeyOrSession, get_configuration)
            .calls("Reads/GetConfiguration")
            .with_docs("getConfiguration", "Read the configuration", READER_ROLES)
            .with_response::<AsOf<Configuration>>(LIVE_STATUSES),
        Route::get("/v1/config/export", Access::KeyOrSession, export)
            .calls("Reads/GetConfiguration")
            .with_docs("exportConfiguration", "Export the configuration as TOML", READER_ROLES)
            .with_response::<AsOf<Export>>(LIVE_STATUSES),
    ];
    routes.extend(change::routes());
    routes.extend(import::routes());
    routes.push(flow_trial::route());
    routes.extend(settings::routes());
    routes.push(site_removal::route());
    routes
}

impl RequestContext {
    fn config_cluster(&self) -> Cluster {
        Cluster::on_behalf_of(self.client.clone(), self.key.clone())
    }

    async fn read_configuration(&self) -> Result<RunningConfig, Problem> {
        RunningConfig::read(&self.config_cluster()).await.map_err(read_failed)
    }
}

fn read_failed(error: ReadError) -> Problem {
    match error {
        ReadError::Request(error) => error.into(),
        ReadError::Malformed(what) => node_failed(what),
    }
}

fn node_failed(why: &str) -> Problem {
    Problem::new(StatusCode::BAD_GATEWAY, "node-failed", why)
}

/// Runs work that grows with the size of the centre off the threads that serve agents.
async fn compute<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, Problem> + Send + 'static,
) -> Result<T, Problem> {
    let result = tokio::task::spawn_blocking(work).await;
    result.map_err(|error| node_failed(&error.to_string()))?
}

async fn get_configuration(context: RequestContext) -> Result<Response<Body>, Problem> {
    let running = context.read_configuration().await?;
    let nodes = context.get_cluster().await?.cluster.unwrap_or_default().nodes;
    compute(move || {
        let list = |kind| {
            let objects = running.of_kind(kind).map(|(_, object)| {
                let is_full = kind == ObjectKind::Queue;
                let entry = if is_full { object.full_entry() } else { object.minimal_entry() };
                ConfigObject { revision: object.revision.0, entry }
            });
            objects.collect()
        };
        let days = running.settings().and_then(|settings| settings.days.as_ref());
        let configuration = Configuration {
            owners: running.owners().into(),
            time_zone: days.map(|zone| zone.as_str().to_owned()),
            name: running.settings().and_then(|it| Some(it.options.name.as_ref()?.to_string())),
            country: running
                .settings()
                .and_then(|it| Some(it.options.numbers.as_ref()?.country.clone())),
            feature_level: running.feature_level,
            witness_sites: views::witness_sites(&nodes),
            lists: ObjectLists(listed_kinds().map(|(kind, name)| (name, list(kind))).collect()),
        };
        Ok(ok(&views::as_of(configuration, Some(&running.freshness))))
    })
    .await
}

async fn export(context: RequestContext) -> Result<Response<Body>, Problem> {
    let running = context.read_configuration().await?;
    compute(move || {
        Ok(ok(&views::as_of(Export { toml: running.export() }, Some(&running.freshness))))
    })
    .await
}

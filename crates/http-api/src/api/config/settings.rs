//! The settings that the web app can change: ownership, and the centre's name, zone and country.

use acd::config::EditableKind;
use acd::level;
use acd::rejection::Rejection;
use axum::extract::Request;
use centre_file::reconcile::{CentreProfile, EditError, ObjectKind, Owner, Plan};
use hyper::Response;
use schemars::JsonSchema;
use serde::de::value::StringDeserializer;
use serde::{Deserialize, Deserializer};

use super::change::Editor;
use super::compute;
use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::responses::{Body, Done};
use crate::routing::{Access, Route};

const ROLES: &str = "Requires the admin role and a user session. Recorded in the audit log.";

/// A change of ownership.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct NewOwner {
    /// A kind of object, as in an edit, or `all`.
    #[schemars(with = "String")]
    #[serde(deserialize_with = "kind_or_all")]
    kind: Option<ObjectKind>,
    /// `file` or `web`.
    #[schemars(with = "String")]
    owner: Owner,
    /// Reason for the audit log.
    reason: Option<String>,
}

fn kind_or_all<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<ObjectKind>, D::Error> {
    let kind = Some(String::deserialize(deserializer)?).filter(|kind| kind != "all");
    kind.map(|kind| ObjectKind::deserialize(StringDeserializer::new(kind))).transpose()
}

/// The centre's basic settings.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct NewCentreProfile {
    name: String,
    /// An IANA name, such as `Europe/Kyiv`.
    time_zone: String,
    /// The country calling code, such as `380`.
    country: String,
    /// Reason for the audit log.
    reason: Option<String>,
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::post("/v1/config/owner", Access::Session, set_owner)
            .calls("Administration/Configure")
            .with_docs(
                "setConfigurationOwner",
                "Hand a kind of object to the file or to the web app",
                ROLES,
            )
            .with_body::<NewOwner>()
            .with_response::<Done>(&[(200, "Success.")]),
        Route::post("/v1/config/centre", Access::Session, set_profile)
            .calls("Administration/Configure")
            .with_docs("setCentreProfile", "Set the centre's name, time zone and country", ROLES)
            .with_body::<NewCentreProfile>()
            .with_response::<Done>(&[(200, "Success.")]),
    ]
}

async fn set_owner(context: RequestContext, request: Request) -> Result<Response<Body>, Problem> {
    let (editor, NewOwner { kind, owner, reason }) = Editor::admit(context, request).await?;
    let reason = editor.parse_reason(reason)?;
    let file_owned = |kind| editor.language.scope(|| Problem::from(EditError::FileOwned(kind)));
    let kinds = match kind {
        Some(kind) => vec![kind.editable().ok_or_else(|| file_owned(kind))?],
        None => EditableKind::ALL.into(),
    };
    let running = editor.context.read_configuration().await?;
    let plan = Plan::for_ownership(&kinds, owner, &running, &editor.principal)?;
    editor.send_settings(plan, running.feature_level, reason).await
}

async fn set_profile(context: RequestContext, request: Request) -> Result<Response<Body>, Problem> {
    let (editor, NewCentreProfile { name, time_zone, country, reason }) =
        Editor::admit(context, request).await?;
    let (profile, reason) =
        (CentreProfile { name, time_zone, country }, editor.parse_reason(reason)?);
    let running = editor.context.read_configuration().await?;
    let (now, needs) = (running.feature_level, level::CENTRE_NAME);
    if now < needs {
        return Err(Rejection::NeedsUpgrade { now, needs }.into());
    }
    let (principal, language) = (editor.principal.clone(), editor.language);
    let plan =
        compute(move || language.scope(|| Ok(Plan::for_profile(&profile, &running, &principal)?)))
            .await?;
    editor.send_settings(plan, now, reason).await
}

//! Previews and applies edits of the configuration.

use std::sync::Arc;

use acd::codec::command_to_stored;
use acd::ids::{PrincipalId, Revision};
use acd::text::Label;
use axum::extract::Request;
use centre_file::reconcile::{
    ChangeKind, EDITS_MAX, Edit, Entry, FieldChange, Object, ObjectChange, ObjectKind, Outcome,
    Plan, RETRIES_MAX, commands, is_stale, send,
};
use client::counters::AgentCounts;
use hyper::{Response, StatusCode};
use i18n::resilience::describe_new_weakness;
use i18n::{Language, format_rejection, tr};
use proto::api::v1 as api;
use proto::api::v1::answer::Answer;
use schemars::JsonSchema;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::errors::{invalid_field, object_error};
use super::{compute, node_failed};
use crate::cluster::request_context::RequestContext;
use crate::protocol::parse::{parse_json, read_body_within};
use crate::protocol::problem::Problem;
use crate::protocol::responses::{Body, DONE, json_with_status, ok};
use crate::routing::{Access, Route};
use crate::server::language_of;
use crate::views::WhenClosed;

/// The maximum size of a request, enough for [`EDITS_MAX`] agents or the largest CSV file.
const BODY_BYTES_MAX: usize = 4 << 20;
const EDITOR_ROLES: &str = "Requires a user session with an unscoped role: admin for principals and channels, \
                            supervisor for other objects. The web app must own their kinds.";

/// The creation, replacement or removal of one configuration object.
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct ConfigEdit {
    /// `skill`, `calendar`, `queue`, `flow`, `script`, `channel`, `agent`, `break`, `disposition` or
    /// `principal`.
    #[schemars(with = "String")]
    kind: ObjectKind,
    id: String,
    /// The revision on which the edit is based, or 0 for a new object.
    revision: u64,
    /// The object's whole table in `centre.toml`, or null to remove the object.
    // A forgotten entry must not remove the object.
    #[serde(deserialize_with = "Option::deserialize")]
    entry: Option<Entry>,
}

impl From<ConfigEdit> for Edit {
    fn from(ConfigEdit { kind, id, revision, entry }: ConfigEdit) -> Self {
        Self { object: Object { kind, id }, revision: Revision(revision), entry }
    }
}

impl From<Edit> for ConfigEdit {
    fn from(Edit { object: Object { kind, id }, revision, entry }: Edit) -> Self {
        Self { kind, id, revision: revision.0, entry }
    }
}

/// Edits of the configuration.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct ConfigEdits {
    #[schemars(length(max = EDITS_MAX))]
    edits: Vec<ConfigEdit>,
    /// Reason for the audit log.
    reason: Option<String>,
}

/// The changes that edits make, and their immediate effects.
#[derive(Default, Serialize, JsonSchema)]
struct ConfigPlan {
    /// One change for each object that differs.
    changes: Vec<ConfigChange>,
    /// The queues whose number of logged-in agents changes.
    staffing: Vec<StaffingChange>,
    /// The queues whose treatment of new contacts changes.
    arrivals: Vec<ArrivalChange>,
    /// The single points of failure that the edits create, as plain text.
    warnings: Vec<String>,
}

/// The outcome of applying edits.
#[derive(Serialize, JsonSchema)]
struct AppliedChanges {
    /// The changes that this request made and the cluster confirmed.
    changes: Vec<ConfigChange>,
    /// The code of the error that stopped the remaining edits; null if all are in effect. Edits
    /// that were in flight may still take effect: plan the same edits again to see what remains.
    interrupted_by: Option<String>,
}

/// The change to one configuration object.
#[derive(Serialize, JsonSchema)]
struct ConfigChange {
    kind: &'static str,
    id: String,
    /// `added`, `changed` or `removed`.
    #[schemars(with = "String")]
    change: ChangeKind,
    fields: Vec<ConfigFieldChange>,
}

/// The change to one field, with values as in `centre.toml`.
#[derive(Serialize, JsonSchema)]
struct ConfigFieldChange {
    /// The field's name, dotted for nested tables. Each holiday is a change of its own.
    field: String,
    before: Option<String>,
    after: Option<String>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct StaffingChange {
    queue: String,
    before: u64,
    after: u64,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct ArrivalChange {
    queue: String,
    /// Where new contacts go. Names the queue itself if it admits them.
    treatment: WhenClosed,
}

impl From<&ObjectChange> for ConfigChange {
    fn from(ObjectChange { object, kind, fields, .. }: &ObjectChange) -> Self {
        let fields = fields.iter().cloned();
        let fields = fields.map(|FieldChange { field, before, after }| ConfigFieldChange {
            field,
            before,
            after,
        });
        Self {
            kind: object.kind.keyword(),
            id: object.id.clone(),
            change: *kind,
            fields: fields.collect(),
        }
    }
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::post("/v1/config/plan", Access::Session, plan)
            .calls("Reads/Preview")
            .with_docs("planConfiguration", "Preview edits of the configuration", EDITOR_ROLES)
            .with_body::<ConfigEdits>()
            .with_response::<ConfigPlan>(&[(200, "The edits are valid. Nothing was changed.")]),
        Route::post("/v1/config/apply", Access::Session, apply)
            .calls("Administration/Configure")
            .with_docs("applyConfiguration", "Apply edits of the configuration", EDITOR_ROLES)
            .with_body::<ConfigEdits>()
            .with_response::<AppliedChanges>(&[
                (200, "All edits are in effect."),
                (207, "Only some edits were applied. Repeat the request to apply the rest."),
            ]),
    ]
}

/// A signed-in user who edits the configuration.
pub(super) struct Editor {
    pub context: RequestContext,
    pub principal: PrincipalId,
    pub language: Language,
}

impl Editor {
    /// Authenticates the user, and only then reads the request's body, which may be large.
    pub(super) async fn admit<T: DeserializeOwned>(
        context: RequestContext,
        request: Request,
    ) -> Result<(Self, T), Problem> {
        let language = language_of(request.headers());
        let principal =
            PrincipalId::new(&context.query(api::GetPersonRequest {}).await?.principal)?;
        let body = read_body_within(request.into_body(), BODY_BYTES_MAX).await?;
        Ok((Self { context, principal, language }, parse_json(&body)?))
    }

    pub(super) fn parse_reason(&self, reason: Option<String>) -> Result<Option<Label>, Problem> {
        let reason = reason.filter(|it| !it.is_empty()).map(|it| Label::new(&it)).transpose();
        reason
            .map_err(|why| self.language.scope(|| invalid_field("reason", format_rejection(&why))))
    }

    fn parse_edits(&self, edits: Vec<ConfigEdit>) -> Result<Arc<[Edit]>, Problem> {
        if edits.len() > EDITS_MAX {
            let problem = || invalid_field("edits", tr!("config-too-many-edits", max = EDITS_MAX));
            return Err(self.language.scope(problem));
        }
        Ok(edits.into_iter().map(Edit::from).collect())
    }

    /// Plans `edits` against the current configuration. Also returns the cluster's feature level.
    async fn plan(&self, edits: Arc<[Edit]>) -> Result<(Plan, u32), Problem> {
        let running = self.context.read_configuration().await?;
        let (principal, language) = (self.principal.clone(), self.language);
        let plan =
            move || Ok((Plan::for_edits(&edits, &running, &principal)?, running.feature_level));
        compute(move || language.scope(plan)).await
    }

    /// Runs the plan on a copy of the state, so that a rejection stops it before its first command.
    async fn preview(&self, plan: &Plan, feature_level: u32) -> Result<ConfigPlan, Problem> {
        let commands = commands(&plan.changes, feature_level, &plan.waves);
        if commands.is_empty() {
            return Ok(ConfigPlan::default());
        }
        let request = api::PreviewRequest {
            linearizable: true,
            commands: commands.iter().map(|(_, command)| command_to_stored(command)).collect(),
            ..Default::default()
        };
        let api::PreviewResponse { answers, staffing, newcomers, weaknesses, .. } =
            self.context.query(request).await?;
        for (answer, (change, _)) in answers.into_iter().zip(&commands) {
            if let Some(Answer::Refused(refused)) = answer.answer {
                return Err(self.name_object(refused.into(), &plan.changes[*change].object));
            }
        }
        let staffing = staffing.into_iter().map(|it| {
            let [before, after] = [it.before, it.after].map(|it| AgentCounts::of(it).logged_in());
            StaffingChange { queue: it.queue, before, after }
        });
        let arrivals = newcomers
            .into_iter()
            .map(|it| ArrivalChange { queue: it.queue, treatment: it.fate.into() });
        Ok(ConfigPlan {
            changes: plan.changes.iter().map(ConfigChange::from).collect(),
            staffing: staffing.filter(|it| it.before != it.after).collect(),
            arrivals: arrivals.collect(),
            warnings: self
                .language
                .scope(|| weaknesses.iter().map(describe_new_weakness).collect()),
        })
    }

    /// Adds to a rejection the object that it concerns.
    fn name_object(&self, problem: Problem, object: &Object) -> Problem {
        let problem = problem.translate(self.language);
        let error = object_error(object, None, problem.detail().to_owned());
        problem.with_errors(vec![error])
    }

    /// Sends a plan. Returns the confirmed changes, and the first change that failed with its error.
    async fn send(
        &self,
        Plan { changes, waves, .. }: Plan,
        feature_level: u32,
        reason: Option<&Label>,
    ) -> (Vec<ConfigChange>, Option<(Object, client::ClientError)>) {
        let cluster = self.context.config_cluster();
        let outcomes = send(&cluster, &changes, feature_level, waves, reason, |_, _| {}).await;
        let (mut applied, mut failure) = (Vec::new(), None);
        for (outcome, change) in outcomes.into_iter().zip(changes) {
            match outcome {
                Outcome::Applied { .. } => applied.push(ConfigChange::from(&change)),
                Outcome::Failed { error, .. } => failure = failure.or(Some((change.object, error))),
                Outcome::Partial { .. } | Outcome::Skipped => {}
            }
        }
        (applied, failure)
    }

    /// Sends a plan that changes only the settings.
    pub(super) async fn send_settings(
        &self,
        plan: Plan,
        feature_level: u32,
        reason: Option<Label>,
    ) -> Result<Response<Body>, Problem> {
        match self.send(plan, feature_level, reason.as_ref()).await.1 {
            None => Ok(ok(&DONE)),
            Some((_, error)) => Err(error.into()),
        }
    }

    /// Applies `edits`, and appends each confirmed change to `applied`, also if a later one fails.
    async fn apply(
        &self,
        edits: Arc<[Edit]>,
        reason: Option<Label>,
        applied: &mut Vec<ConfigChange>,
    ) -> Result<(), Problem> {
        let mut retries = 0..RETRIES_MAX;
        loop {
            let (plan, feature_level) = self.plan(edits.clone()).await?;
            self.preview(&plan, feature_level).await?;
            let (confirmed, failure) = self.send(plan, feature_level, reason.as_ref()).await;
            applied.extend(confirmed);
            match failure {
                None => return Ok(()),
                // Another gateway may be applying the same request. A new plan distinguishes that
                // from a conflict.
                Some((_, error)) if is_stale(&error) && retries.next().is_some() => {}
                Some((object, error)) => return Err(self.name_object(error.into(), &object)),
            }
        }
    }
}

async fn plan(context: RequestContext, request: Request) -> Result<Response<Body>, Problem> {
    let (editor, ConfigEdits { edits, .. }) = Editor::admit(context, request).await?;
    let (plan, feature_level) = editor.plan(editor.parse_edits(edits)?).await?;
    Ok(ok(&editor.preview(&plan, feature_level).await?))
}

async fn apply(context: RequestContext, request: Request) -> Result<Response<Body>, Problem> {
    let (editor, ConfigEdits { edits, reason }) = Editor::admit(context, request).await?;
    let (edits, reason) = (editor.parse_edits(edits)?, editor.parse_reason(reason)?);
    // A task of its own completes the plan even if the browser disconnects.
    let task = tokio::spawn(async move {
        let mut changes = Vec::new();
        let (status, interrupted_by) = match editor.apply(edits, reason, &mut changes).await {
            Ok(()) => (StatusCode::OK, None),
            Err(problem) if changes.is_empty() => return Err(problem),
            Err(problem) => (StatusCode::MULTI_STATUS, Some(problem.code().to_owned())),
        };
        Ok(json_with_status(status, &AppliedChanges { changes, interrupted_by }))
    });
    task.await.map_err(|error| node_failed(&error.to_string()))?
}

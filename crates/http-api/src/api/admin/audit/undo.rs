//! Undo of an action, by the rules of `quorumcall audit undo`: an object that has been changed
//! again since is left alone.

use std::collections::HashMap;

use acd::codec::command_to_stored;
use acd::command::{
    AgentCommand, Command, ConfigCommand, ContactCommand, OperationsCommand, SiteCommand,
};
use acd::limits::REQUEST_WINDOW;
use client::{ACT_BYTES, ClientError};
use data_encoding::HEXLOWER;
use futures::future::join_all;
use hyper::{Response, StatusCode};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::entry::{AuditChange, AuditEntry};
use super::{AUDIT_READER_ROLES, end_of_log, read_window};
use crate::api::admin::Reason;
use crate::cluster::request_context::RequestContext;
use crate::protocol::parse::parse_time;
use crate::protocol::problem::Problem;
use crate::protocol::query::{Parameter, Query};
use crate::protocol::responses::{Body, ok};
use crate::routing::{Access, Change, ResourceId, Route};

/// Maximum number of pages of later entries that are searched for further changes.
const PAGES_MAX: usize = 50;
/// Maximum number of concurrent commands.
const IN_FLIGHT_MAX: usize = 32;

/// The commands that would undo an action.
#[derive(Debug, Serialize, JsonSchema)]
struct UndoPlan {
    steps: Vec<UndoStep>,
    /// Number of the action's other changes, which have no undo.
    irreversible: usize,
}

/// The undo of one command.
#[derive(Debug, Serialize, JsonSchema)]
struct UndoStep {
    /// The name of the command that would be sent, such as `queue reopen`.
    command: &'static str,
    subject: String,
    changes: Vec<AuditChange>,
    /// The principal that has since changed the same object. If set, the step is skipped.
    changed_by: Option<String>,
    #[serde(skip)]
    inverse: Command,
}

/// A request to undo an action.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct UndoRequest {
    /// The time of one of the action's entries.
    at: String,
    /// The number of steps that the plan did not skip. The request is rejected if it has changed.
    steps: usize,
    reason: Reason,
}

/// The outcome of an undo.
#[derive(Debug, Serialize, JsonSchema)]
struct UndoResult {
    /// Number of applied steps.
    undone: usize,
    /// The messages of the rejected steps.
    rejections: Vec<String>,
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::get("/v1/admin/audit/{action}/undo", Access::Session, preview)
            .calls("Reads/ListAudit")
            .historical()
            .with_docs("previewUndo", "Plan the undo of an action", AUDIT_READER_ROLES)
            .with_parameters(&[Parameter::text("at", "The time of one of the action's entries.")])
            .with_response::<UndoPlan>(&[(200, "The plan. Nothing was changed.")]),
        Route::action("/v1/admin/audit/{action}/undo", undo)
            .calls("Administration/Configure")
            .historical()
            .with_docs(
                "undoAction",
                "Undo an action",
                "Requires a user session and the roles of the plan's commands. Recorded in the \
                 audit log.",
            )
            .with_body::<UndoRequest>()
            .with_response::<UndoResult>(&[(200, "At least one step was applied.")]),
    ]
}

/// Returns whether `inverse` is one of the undo commands that the command line offers too. Other
/// configuration is restored by editing it, so that the change gets a full plan.
pub(super) fn is_supported_inverse(inverse: &Command) -> bool {
    use ConfigCommand as C;
    use SiteCommand as S;
    match inverse {
        Command::Config(C::MoveAgent { queues, .. }) => !queues.is_empty(),
        Command::Config(
            C::CloseQueue { .. }
            | C::ReopenQueue { .. }
            | C::EndMove { .. }
            | C::PutQueue { .. }
            | C::DeleteWebhook { .. },
        )
        | Command::Contact(ContactCommand::Move { .. })
        | Command::Agent(AgentCommand::SetReady { .. })
        | Command::Site(
            S::CancelDrain { .. } | S::SetNodeRole { .. } | S::KeepNode { .. } | S::MoveNode { .. },
        )
        | Command::Announcement(_)
        | Command::Conversation(_)
        | Command::Prompt(_)
        | Command::Campaign(_)
        | Command::Workforce(_)
        | Command::Duty(OperationsCommand::ShelveAlarm { .. }) => true,
        _ => inverse.feature_object().is_some(),
    }
}

async fn preview(
    context: RequestContext,
    ResourceId(action): ResourceId,
    query: Query,
) -> Result<Response<Body>, Problem> {
    let at = query.text("at").unwrap_or_default();
    Ok(ok(&read_plan(&context, &action, at, None).await?))
}

async fn undo(
    context: RequestContext,
    ResourceId(action): ResourceId,
    Change(idempotency, request): Change<UndoRequest>,
) -> Result<Response<Body>, Problem> {
    let own = idempotency.id(&context.key).map(|id| HEXLOWER.encode(&id[..ACT_BYTES]));
    let steps = read_plan(&context, &action, &request.at, own.as_deref()).await?.steps;
    let mut pending = Vec::new();
    for (number, step) in (0..).zip(steps).filter(|(_, step)| step.changed_by.is_none()) {
        let command = command_to_stored(&step.inverse).command;
        pending.extend(command.map(|command| (idempotency.part(number), command)));
    }
    if pending.is_empty() || pending.len() != request.steps {
        let why = "the objects of this action have changed since the plan was made";
        return Err(Problem::new(StatusCode::CONFLICT, "stale-revision", why));
    }
    let (mut undone, mut errors) = (0, Vec::new());
    for batch in pending.chunks(IN_FLIGHT_MAX) {
        let mut sent = Vec::new();
        for (part, command) in batch {
            sent.push(context.commit(part, request.reason.clone().into(), command.clone()));
        }
        for outcome in join_all(sent).await {
            match outcome {
                Ok(_) => undone += 1,
                Err(error @ (ClientError::Refused { .. } | ClientError::NotPermitted { .. })) => {
                    errors.push(error);
                }
                Err(error) => return Err(error.into()),
            }
        }
    }
    if undone == 0 {
        return Err(errors.swap_remove(0).into());
    }
    Ok(ok(&UndoResult { undone, rejections: errors.iter().map(ToString::to_string).collect() }))
}

/// Plans the undo of `action`. The entries of the action `own`, an earlier attempt at the same
/// undo, do not count as later changes.
async fn read_plan(
    context: &RequestContext,
    action: &str,
    at: &str,
    own: Option<&str>,
) -> Result<UndoPlan, Problem> {
    let period = parse_time(at)?.saturating_sub(REQUEST_WINDOW.0)..end_of_log(context).await?;
    let window = read_window(context, period, None, PAGES_MAX).await?.ok_or_else(|| {
        Problem::bad_request("this action is too old to undo here: use `quorumcall audit undo`")
    })?;
    let mut entries = window.entries;
    entries.retain(|entry| own.is_none() || entry.action.as_deref() != own);
    let steps = plan(&entries, action);
    if steps.is_empty() {
        return Err(Problem::not_found(format!("action {action:?} has no undo")));
    }
    let applied = entries.iter().filter(|entry| entry.rejection.is_none());
    let count = applied.filter(|entry| entry.action.as_deref() == Some(action)).count();
    Ok(UndoPlan { irreversible: count - steps.len(), steps })
}

/// Plans the undo of `action`, given the audit entries since its start, oldest first.
fn plan(entries: &[AuditEntry], action: &str) -> Vec<UndoStep> {
    let mut steps = Vec::new();
    // The principal that last sent each command to each object, among the later entries.
    let mut later: HashMap<(&str, &str), &str> = HashMap::new();
    for entry in entries.iter().rev().filter(|entry| entry.rejection.is_none()) {
        let subject = entry.subject.as_str();
        // Any change to a feature's object supersedes any other.
        let object = entry.inverse.as_ref().and_then(Command::feature_object);
        let key = |name| object.map_or((name, subject), |object| (object.keyword, object.id));
        let inverse = entry.inverse.as_ref().filter(|_| entry.action.as_deref() == Some(action));
        if let Some(inverse) = inverse {
            let command = inverse.metadata().name.unwrap_or_default();
            let changed_by = [entry.command, command]
                .into_iter()
                .find_map(|name| later.get(&key(name)).map(|&by| by.to_owned()));
            steps.push(UndoStep {
                command,
                subject: subject.to_owned(),
                changes: entry.changes.iter().cloned().map(AuditChange::reversed).collect(),
                changed_by,
                inverse: inverse.clone(),
            });
        }
        later.entry(key(entry.command)).or_insert(&entry.principal);
    }
    steps.reverse();
    steps
}

//! Automatic backups and the recovery key. `/v1/config` edits the off-site destination.

use acd::features::backups::limits::KEEP_DEFAULT;
use client::backups::{BackupLocation, BackupOverview};
use client::{Client, ClientError, ExportedKey};
use hyper::{HeaderMap, Response};
use i18n::backups::{describe_problem, describe_remedy};
use i18n::{Language, localise_received};
use proto::api::v1 as api;
use proto::stored::v1::any_command::Command as Group;
use proto::stored::v1::backup_command::{AbandonDestination, Command, ConfirmKey, Start};
use proto::stored::v1::{BackupCommand, BackupSettings};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;
use tonic::Code;

use super::{ADMIN_ROLES, Reason};
use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::query::{Parameter, Query};
use crate::protocol::responses::{Body, DONE, ok};
use crate::routing::docs::{LIVE_STATUSES, READER_ROLES};
use crate::routing::{Access, Change, Json, Route};
use crate::server::language_of;
use crate::views::{AsOf, as_of};

const LINEARIZABLE: Parameter = Parameter {
    name: "linearizable",
    description: "Whether the response must reflect every earlier change, which needs a quorum.",
    schema: || json!({ "type": "boolean", "default": false }),
};

/// The automatic backups, with a verdict.
#[derive(Serialize, JsonSchema)]
struct BackupReport {
    #[serde(flatten)]
    overview: BackupOverview,
    /// Whether a backup exists, and there are no `problems`.
    is_protected: bool,
    /// In the order of `problems`.
    advice: Vec<BackupAdvice>,
}

/// A problem as plain text, in the language of `Accept-Language`. The wording may change.
#[derive(Serialize, JsonSchema)]
struct BackupAdvice {
    problem: String,
    remedy: String,
}

/// A request whose only input is for the audit log.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
struct AuditedRequest {
    reason: Option<Reason>,
}

/// The off-site destination's secret access key, which no request returns.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct NewBackupSecret {
    secret: String,
    /// The destination's revision, so that the secret goes only to the storage that the user has seen.
    revision: u64,
    reason: Reason,
}

/// A former off-site destination, as the status names it.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct AbandonedDestination {
    destination: String,
    endpoint: Option<String>,
    reason: Reason,
}

/// The result of the off-site destination's connection test.
#[derive(Serialize, JsonSchema)]
struct DestinationTest {
    /// Why the test failed, as plain text. Null if it passed.
    error: Option<String>,
}

/// The key that decrypts the backups.
#[derive(Serialize, JsonSchema)]
struct RecoveryKey {
    key: String,
    /// Identifies the key without revealing it.
    fingerprint: String,
}

/// A confirmation that a copy of the recovery key is kept outside the cluster.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct KeyConfirmation {
    /// The fingerprint of the key that is kept.
    fingerprint: String,
    reason: Option<Reason>,
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::get("/v1/admin/backups", Access::KeyOrSession, status)
            .calls("AutomaticBackups/GetStatus")
            .with_docs("getBackupStatus", "Read the status of the automatic backups", READER_ROLES)
            .with_parameters(&[LINEARIZABLE])
            .with_response::<AsOf<BackupReport>>(LIVE_STATUSES),
        Route::action("/v1/admin/backups/start", start)
            .calls("AutomaticBackups/Submit")
            .with_docs(
                "startBackups",
                "Request a backup from every node, and an off-site backup",
                "Requires the operator or admin role and a user session. Recorded in the audit log.",
            )
            .with_body::<AuditedRequest>(),
        Route::action("/v1/admin/backups/secret", set_secret)
            .calls("AutomaticBackups/SetSecret")
            .with_docs("setBackupSecret", "Store the off-site destination's secret", ADMIN_ROLES)
            .with_body::<NewBackupSecret>(),
        Route::post("/v1/admin/backups/test", Access::Session, test)
            .calls("AutomaticBackups/TestDestination")
            .historical()
            .with_docs(
                "testBackupDestination",
                "Test the off-site destination from the node that uploads",
                ADMIN_ROLES,
            )
            .with_response::<DestinationTest>(&[(200, "The test was run.")]),
        Route::action("/v1/admin/backups/abandon", abandon)
            .calls("AutomaticBackups/Submit")
            .with_docs(
                "abandonBackupDestination",
                "Stop updating and expiring the backups at a former destination",
                ADMIN_ROLES,
            )
            .with_body::<AbandonedDestination>(),
        Route::post("/v1/admin/recovery-key", Access::Session, export_key)
            .calls("AutomaticBackups/ExportKey")
            .with_docs("exportRecoveryKey", "Get the recovery key", ADMIN_ROLES)
            .with_body::<AuditedRequest>()
            .with_response::<RecoveryKey>(&[(200, "The key.")]),
        Route::action("/v1/admin/recovery-key/confirm", confirm_key)
            .calls("AutomaticBackups/Submit")
            .with_docs("confirmRecoveryKey", "Confirm that the recovery key is kept", ADMIN_ROLES)
            .with_body::<KeyConfirmation>(),
    ]
}

/// Reads the status. A node of an earlier release counts as having no automatic backups.
pub(super) async fn read_status(
    context: &RequestContext,
    linearizable: bool,
) -> Result<api::BackupStatus, ClientError> {
    match context.query(api::GetBackupStatusRequest { linearizable, with_history: false }).await {
        Err(ClientError::Refused { code, .. }) if code == "needs-upgrade" => Ok(Default::default()),
        status => status,
    }
}

async fn status(
    context: RequestContext,
    headers: HeaderMap,
    query: Query,
) -> Result<Response<Body>, Problem> {
    let status = read_status(&context, query.parse_bool(LINEARIZABLE.name)?).await?;
    let (mut overview, language) = (BackupOverview::from(&status), language_of(&headers));
    let local = overview.nodes.iter_mut().map(|it| &mut it.backups);
    let local = local.chain(overview.former.iter_mut().map(|it| &mut it.backups));
    for location in local.chain(overview.off_site.as_mut().map(|it| &mut it.backups)) {
        localise_errors(location, language);
    }
    let copies = overview.off_site.as_mut().and_then(|it| it.recording_copies.as_mut());
    copies.into_iter().for_each(|it| localise_error(&mut it.error, language));
    let advise = |problem: &api::BackupProblem| BackupAdvice {
        problem: describe_problem(problem),
        remedy: describe_remedy(problem),
    };
    let report = BackupReport {
        is_protected: overview.newest_ms.is_some() && overview.problems.is_empty(),
        advice: language.scope(|| status.problems.iter().map(advise).collect()),
        overview,
    };
    Ok(ok(&as_of(report, status.freshness.as_ref())))
}

/// Translates the errors of a location, which nodes report in English.
fn localise_errors(location: &mut BackupLocation, language: Language) {
    let BackupLocation { error, list_error, check_error, check_skipped, .. } = location;
    for error in [error, list_error, check_error, check_skipped] {
        localise_error(error, language);
    }
}

fn localise_error(error: &mut Option<String>, language: Language) {
    if let Some(error) = error {
        *error = language.scope(|| localise_received(error.as_str()).into_owned());
    }
}

fn group(command: Command) -> Group {
    Group::Backup(BackupCommand { command: Some(command) })
}

async fn start(
    context: RequestContext,
    Change(idempotency, AuditedRequest { reason }): Change<AuditedRequest>,
) -> Result<Response<Body>, Problem> {
    let command = group(Command::Start(Start {}));
    context.submit_change(&idempotency, reason.and_then(Into::into), command).await
}

async fn abandon(
    context: RequestContext,
    Change(idempotency, former): Change<AbandonedDestination>,
) -> Result<Response<Body>, Problem> {
    let AbandonedDestination { destination, endpoint, reason } = former;
    let settings =
        BackupSettings { destination, endpoint, keep_ms: KEEP_DEFAULT.0, ..Default::default() };
    let command = Command::AbandonDestination(AbandonDestination { settings: Some(settings) });
    context.submit_change(&idempotency, reason.into(), group(command)).await
}

async fn set_secret(
    context: RequestContext,
    Change(idempotency, new): Change<NewBackupSecret>,
) -> Result<Response<Body>, Problem> {
    let send = |node, request| {
        let message = api::SetBackupSecretRequest {
            request: Some(request),
            reason: new.reason.clone().into(),
            revision: new.revision,
            secret: Some(api::BackupSecret { value: new.secret.clone() }),
        };
        Client::set_backup_secret_at(node, Some(&context.key), message)
    };
    context.commit_with(&idempotency, send).await?;
    Ok(ok(&DONE))
}

async fn test(context: RequestContext) -> Result<Response<Body>, Problem> {
    let error = match context.query(api::TestBackupDestinationRequest::default()).await {
        Ok(_) => None,
        Err(ClientError::Failed { code: Code::FailedPrecondition, message }) => Some(message),
        Err(error) => return Err(error.into()),
    };
    Ok(ok(&DestinationTest { error }))
}

/// Takes no idempotency key, so that every disclosure has its own audit entry.
async fn export_key(
    context: RequestContext,
    Json(AuditedRequest { reason }): Json<AuditedRequest>,
) -> Result<Response<Body>, Problem> {
    let (request, reason) = (context.client.new_request().await, reason.map(|it| it.0));
    let ExportedKey { key, fingerprint, .. } =
        context.client.export_recovery_key(Some(&context.key), request, reason.as_deref()).await?;
    Ok(ok(&RecoveryKey { key, fingerprint }))
}

async fn confirm_key(
    context: RequestContext,
    Change(idempotency, KeyConfirmation { fingerprint, reason }): Change<KeyConfirmation>,
) -> Result<Response<Body>, Problem> {
    let command = group(Command::ConfirmKey(ConfirmKey { fingerprint }));
    context.submit_change(&idempotency, reason.and_then(Into::into), command).await
}

#[cfg(test)]
mod tests {
    use proto::stored::v1 as stored;

    use super::*;

    #[test]
    fn errors_of_a_location_are_translated() {
        let detail = "cannot read /mnt/backups: No such file or directory (os error 2)".to_owned();
        let failure = Some(stored::BackupFailure { detail, ..Default::default() });
        let report = stored::BackupReport { failure, ..Default::default() };
        let mut location = BackupLocation::from(Some(&report));
        localise_errors(&mut location, Language::parse("uk").unwrap());
        assert!(location.error.unwrap().starts_with("не вдалося прочитати /mnt/backups"));
    }
}

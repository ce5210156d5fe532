//! The progress of the guided set-up that the statistics and the audit log show.

use acd::time::Millis;
use client::backups::BackupOverview;
use hyper::Response;
use proto::api::v1 as api;
use proto::stored::v1::any_command::Command as Group;
use proto::stored::v1::duty_command::Command::BackupVerified;
use proto::stored::v1::{Channel, DutyCommand};
use schemars::JsonSchema;
use serde::Serialize;

use super::backups::read_status;
use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::responses::{Body, ok};
use crate::routing::{Access, Route};
use crate::views::now_ms;

const PERIOD: Millis = Millis::days(7);
const ROLES: &str =
    "Requires one of these roles without a scope: viewer, supervisor, operator, admin.";

/// What the centre has done in the last 7 days. A field is null if a brief search was inconclusive.
#[derive(Serialize, JsonSchema)]
struct SetupProgress {
    has_handled_contact: Option<bool>,
    has_handled_call: Option<bool>,
    has_verified_backup: Option<bool>,
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::get("/v1/admin/setup", Access::KeyOrSession, progress)
            .calls("Reads/ListAudit")
            .with_docs("getSetupProgress", "Read the progress of the guided set-up", ROLES)
            .with_response::<SetupProgress>(&[(200, "Success.")]),
    ]
}

async fn progress(context: RequestContext) -> Result<Response<Body>, Problem> {
    let from_ms = now_ms().saturating_sub(PERIOD.0);
    let request = api::ListAuditRequest {
        from_ms,
        continuity_only: true,
        page_size: 1_000,
        ..Default::default()
    };
    let page = context.query(request).await?;
    let mut commands = page.entries.into_iter().filter_map(|entry| entry.record?.command?.command);
    let automatic_ms = BackupOverview::from(&read_status(&context, false).await?).newest_ms;
    let has_backup = automatic_ms.is_some_and(|taken_ms| taken_ms >= from_ms)
        || commands
            .any(|it| matches!(it, Group::Duty(DutyCommand { command: Some(BackupVerified(_)) })));
    Ok(ok(&SetupProgress {
        has_handled_contact: has_handled(&context, from_ms, None).await?,
        has_handled_call: has_handled(&context, from_ms, Some(Channel::Voice)).await?,
        has_verified_backup: (has_backup || page.next.is_none()).then_some(has_backup),
    }))
}

/// Reads statistics, because every read of contact records is audited and the guide polls.
async fn has_handled(
    context: &RequestContext,
    from_ms: u64,
    channel: Option<Channel>,
) -> Result<Option<bool>, Problem> {
    let (subject, channel) = (api::ReportSubject::Queues.into(), channel.map(Into::into));
    let report = context
        .query(api::GetReportRequest { subject, from_ms, channel, ..Default::default() })
        .await?;
    let is_found = report.rows.iter().flat_map(|row| &row.contacts).any(|it| it.handled > 0);
    Ok((is_found || !report.incomplete).then_some(is_found))
}

//! Finds the changes made in the web app that a plan would undo.
//!
//! The source is the audit log. A web change is still in force if the running object has the value
//! that the change set, and a plan undoes it by replacing that value.

use std::collections::BTreeMap;

use acd::codec::audit_record_from_stored;
use acd::command::{Command, ConfigCommand as C};
use acd::level;
use acd::record::AuditRecord;
use client::ClientError;
use proto::api::v1 as api;
use serde::Serialize;

use super::audit::{fields_changed, object_from_command};
use super::cluster::Cluster;
use super::difference::{
    ChangeKind, FieldChange, Fields, HOLIDAYS_FIELD, ObjectChange, diff_fields,
};
use super::object::{Object, ObjectKind};

const PAGE_SIZE: u32 = 1_000;

/// A change made in the web app that a plan would undo.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct UndoneChange {
    /// The user who made the change.
    pub principal: String,
    pub at_ms: u64,
    pub reason: Option<String>,
    /// The fields that lose their values. Empty if the plan removes or restores the whole object.
    pub fields: Vec<String>,
}

/// The web app's changes to the objects of a plan, oldest first.
#[derive(Default)]
pub struct WebChanges(BTreeMap<Object, Vec<AuditRecord>>);

impl WebChanges {
    /// Reads the web app's changes to the objects in `changes` from the audit log.
    ///
    /// # Errors
    ///
    /// Fails if no node responds, or if the caller may not read the audit log.
    pub async fn read(
        cluster: &Cluster,
        changes: &[ObjectChange],
        feature_level: u32,
    ) -> Result<Self, ClientError> {
        let editable = changes.iter().filter(|change| change.object.kind.has_web_editor());
        let mut found = Self(editable.map(|change| (change.object.clone(), Vec::new())).collect());
        // Nodes of earlier releases would send the whole audit log.
        if found.0.is_empty() || feature_level < level::WEB_OWNERSHIP {
            return Ok(found);
        }
        let mut request = api::ListAuditRequest {
            linearizable: true,
            web_changes_only: true,
            page_size: PAGE_SIZE,
            ..Default::default()
        };
        loop {
            let page = cluster.query(request.clone()).await?;
            let records = page.entries.into_iter().filter_map(|entry| entry.record);
            // An entry that a later release wrote may be unreadable, and cannot be compared.
            let records = records.filter_map(|record| audit_record_from_stored(record).ok());
            for record in records.filter(AuditRecord::is_web_change) {
                if let Some(history) = subject(&record).and_then(|it| found.0.get_mut(&it)) {
                    history.push(record);
                }
            }
            request.after = page.next;
            if request.after.is_none() {
                return Ok(found);
            }
        }
    }

    /// Returns the web changes that `change` would undo, newest first.
    pub fn undone_by(&self, change: &ObjectChange) -> Vec<UndoneChange> {
        let history = self.0.get(&change.object).map_or(&[][..], Vec::as_slice);
        let undone = |record: &AuditRecord, fields| UndoneChange {
            principal: record.principal.to_string(),
            at_ms: record.at.0,
            reason: record.reason.as_ref().map(ToString::to_string),
            fields,
        };
        if matches!(change.kind, ChangeKind::Added | ChangeKind::Removed) {
            let is_reversed = |last: &&AuditRecord| is_deletion(last) == change.before.is_none();
            let last = history.last().filter(is_reversed);
            return last.map(|record| undone(record, Vec::new())).into_iter().collect();
        }
        let mut remaining: Vec<_> = change.fields.iter().collect();
        let mut found = Vec::new();
        for record in history.iter().rev().filter(|record| !is_deletion(record)) {
            let made = fields_set(record);
            let replaced =
                remaining.extract_if(.., |it| made.iter().any(|made| replaces(it, made)));
            let mut fields: Vec<_> = replaced.map(|it| it.field.clone()).collect();
            fields.dedup();
            if !fields.is_empty() {
                found.push(undone(record, fields));
            }
        }
        found
    }
}

/// Returns whether the `planned` change replaces the value that the change `made` set.
fn replaces(planned: &FieldChange, made: &FieldChange) -> bool {
    let is_same_item = planned.field != HOLIDAYS_FIELD || planned.after == made.before;
    planned.field == made.field && planned.before == made.after && is_same_item
}

fn subject(record: &AuditRecord) -> Option<Object> {
    if let Command::Config(C::MoveAgent { agent, .. }) = &record.command {
        return Some(Object { kind: ObjectKind::Agent, id: agent.to_string() });
    }
    let object = object_from_command(&record.command);
    object.or_else(|| object_from_command(record.inverse.as_deref()?)).as_ref().map(Object::of)
}

fn is_deletion(record: &AuditRecord) -> bool {
    use C::{MoveAgent, Put, PutPrincipal, PutQueue};
    !matches!(
        record.command,
        Command::Config(Put(_) | PutPrincipal { .. } | PutQueue { .. } | MoveAgent { .. })
    )
}

/// Returns the fields that an entry changed, named as in a plan.
fn fields_set(record: &AuditRecord) -> Vec<FieldChange> {
    let Some(before) = record.inverse.as_deref().or(record.before.as_deref()) else {
        return Vec::new();
    };
    match (assignments(before), assignments(&record.command)) {
        (Some(before), Some(after)) => diff_fields(before, after),
        _ => fields_changed(&record.command, before, record.at, |ms| ms.to_string()),
    }
}

/// Returns the fields that `command` sets, if it moves an agent.
fn assignments(command: &Command) -> Option<Fields> {
    let Command::Config(C::MoveAgent { queues, home_site, .. }) = command else { return None };
    let queues =
        queues.iter().map(|it| (format!("queues.{}", it.queue), it.grade.get().to_string()));
    let site = home_site.iter().map(|site| ("home_site".to_owned(), format!("\"{site}\"")));
    Some(queues.chain(site).collect())
}

//! Audits reads of recorded customer data.

use std::sync::Arc;
use std::time::Duration;

use acd::command::{Command, OperationsCommand, Submission};
use acd::ids::ContactId;
use acd::record::Record;
use acd::roles::OF_MACHINES;
use acd::time::LogTime;
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use storage::StorageError;
use storage::records::{LoggedRecord, RecordStore, SearchKey};
use tonic::Status;

use crate::api::reads::service::pagination::{PageRequest, read_page};
use crate::api::reads::service::{PAGE_ROWS_MAX, malformed};
use crate::errors;
use crate::node::Node;
use crate::read_index::ReadError;
use crate::rpc::{Caller, not_started};
use crate::submit::{Answer, describe_auth_origin};

/// Delay before retrying to submit the audit entry for a read of customer data.
const RETRY_DELAY: Duration = Duration::from_secs(5);
/// Maximum number of contacts and customers per principal per hour whose reads get individual audit
/// entries.
///
/// Further reads, such as those of an integration that uses a certificate, are audited as a single
/// list read.
const INDIVIDUAL_AUDITS_MAX: usize = 200;

/// Records a read for the audit log. Must be called before the response is sent.
///
/// `contact` is the contact that was read, or one belonging to the `customer` searched for; it is
/// `None` for lists and events. API key clients read continuously, so all their reads are audited
/// as list reads. Ingresses and gateways read on behalf of others and are not audited.
pub(in crate::api) async fn audit_customer_read<RT: AsyncRuntime>(
    node: &Node<RT>,
    caller: &Caller,
    contact: Option<&str>,
    customer: Option<String>,
) -> Result<(), Status> {
    let contact = contact.map(ContactId::new).transpose().map_err(malformed)?;
    let is_program = caller.credential.is_api_key();
    let origin = {
        let view = node.state().view();
        let roles = view.centre().roles_of(&caller.principal);
        let is_for_others = !is_program && roles.any_of(OF_MACHINES);
        describe_auth_origin(view.centre(), caller).filter(|_| !is_for_others)
    };
    // Also `None` if the feature level does not support read auditing yet.
    let Some(origin) = origin else { return Ok(()) };
    let (traces, now_ms) = (node.read_audit().clone(), node.wall_ms());
    let is_single = !is_program && traces.count(&caller.principal, now_ms) < INDIVIDUAL_AUDITS_MAX;
    let contact = contact.filter(|_| is_single);
    let customer = customer.filter(|_| contact.is_some());
    let what = match (&contact, &customer) {
        (_, Some(customer)) => format!("customer {customer}"),
        (Some(contact), None) => format!("contact {contact}"),
        (None, None) => "lists".to_owned(),
    };
    if traces.is_audited(&caller.principal, &what, now_ms) {
        return Ok(());
    }
    let (customer, at) = (customer.is_some(), LogTime(now_ms));
    let read = OperationsCommand::Read { contact, customer, at }.into();
    let read = Submission { way: Some(origin), ..Submission::new(caller.principal.clone(), read) };
    let stored = RT::spawn_blocking(move || traces.add(&read, what, now_ms)).await;
    let stored = stored.map_err(errors::internal)?;
    stored.map_err(audit_write_error)
}

/// Builds the error for a read whose audit entry cannot be stored.
pub(crate) fn audit_write_error(error: StorageError) -> Status {
    tracing::error!(%error, "customer data read denied: audit write failed");
    not_started(error_text!("read-audit-unavailable"))
}

/// Submits pending read audit entries to the log, starting with those left from before a restart.
pub async fn submit_read_audits<RT: AsyncRuntime>(node: Node<RT>) {
    // Whether an entry may already be in the log, because the node stopped before removing its file
    // or the outcome was unknown.
    let mut is_unsure = true;
    loop {
        let traces = node.read_audit().clone();
        let first = RT::spawn_blocking(move || traces.first()).await;
        let (path, read) = match first {
            Ok(Ok(Some(first))) => first,
            Ok(Ok(None)) => {
                is_unsure = false;
                node.read_audit().added.notified().await;
                continue;
            }
            Ok(Err(error)) => {
                tracing::warn!(%error, "failed to load pending read audit entries from disk");
                RT::sleep(RETRY_DELAY).await;
                continue;
            }
            // The node is shutting down.
            Err(_) => return,
        };
        let already_logged =
            if is_unsure { is_in_audit_log(&node, &read).await } else { Ok(false) };
        let is_logged = match already_logged {
            Ok(true) => true,
            Ok(false) => match node.router().call(&read).await {
                // Rejected entries are audited too; the principal may have been removed since the
                // read.
                Answer::Committed { .. } | Answer::Rejected { .. } => true,
                Answer::Unavailable { .. } => false,
                Answer::Unknown { .. } => {
                    is_unsure = true;
                    false
                }
            },
            // There is no leader to check or accept the entry.
            Err(_) => false,
        };
        if !is_logged {
            RT::sleep(RETRY_DELAY).await;
            continue;
        }
        let traces = node.read_audit().clone();
        let removed = RT::spawn_blocking(move || traces.remove(&path)).await;
        if let Ok(Err(error)) = removed {
            tracing::warn!(%error, "failed to delete a read audit file after committing it to the audit log");
            is_unsure = true;
            RT::sleep(RETRY_DELAY).await;
        }
    }
}

/// Returns whether the audit log already contains the entry for `read`, to avoid duplicates.
async fn is_in_audit_log<RT: AsyncRuntime>(
    node: &Node<RT>,
    read: &Submission,
) -> Result<bool, ReadError> {
    drop(node.catch_up().await?);
    let (node, read) = (node.clone(), read.clone());
    let found = RT::spawn_blocking(move || {
        // Fetch these before reading the disk, so that no record is missed in between.
        let recent = node.state().recent_records();
        has_audit_entry(node.records(), &recent, &read)
    });
    let exists = found.await.is_ok_and(|found| {
        found.unwrap_or_else(|error| {
            tracing::warn!(%error, "a read may be recorded twice in the audit log");
            false
        })
    });
    Ok(exists)
}

/// Returns whether the entry for `read`, identified by its millisecond timestamp, is among the last
/// 10,000 audit entries.
fn has_audit_entry(
    records: &RecordStore,
    recent: &[Arc<LoggedRecord>],
    read: &Submission,
) -> Result<bool, StorageError> {
    let wanted = PageRequest {
        by: SearchKey::Audit,
        from: LogTime(0),
        to: LogTime(u64::MAX),
        limit: PAGE_ROWS_MAX as usize,
        after: None,
        newest_first: true,
    };
    let mut command = read.command.clone();
    if let Command::Duty(OperationsCommand::Access { key, .. }) = &mut command {
        // Audit entries omit the key.
        *key = None;
    }
    let (found, _) = read_page(records, recent, wanted, |logged| {
        let Record::Audit(audit_record) = &logged.record else { return None };
        (audit_record.principal == read.principal && audit_record.command == command)
            .then_some(logged.index)
    })?;
    Ok(!found.is_empty())
}

#[cfg(test)]
mod tests {
    use acd::ids::PrincipalId;
    use acd::record::AuditRecord;

    use super::*;
    use crate::api::reads::service::testing::store_of;

    #[test]
    fn audited_read_is_found_on_disk_or_in_memory() {
        let read = |at: u64| {
            let contact = ContactId::new("c1").ok();
            let read = OperationsCommand::Read { contact, customer: false, at: LogTime(at) };
            Submission::new(PrincipalId::new("vera").unwrap(), read.into())
        };
        let all: Vec<_> = (1..=20)
            .map(|index| {
                let Submission { principal, command, .. } = read(index);
                let timestamp = LogTime(100 + index);
                let audit_record = AuditRecord::new(timestamp, principal, command);
                LoggedRecord {
                    index,
                    ordinal: 0,
                    timestamp,
                    record: Record::Audit(Box::new(audit_record)),
                }
            })
            .collect();
        for on_disk in [0, 10, 20] {
            let (_dir, records) = store_of(&all[..on_disk]);
            let recent: Vec<_> = all[on_disk..].iter().cloned().map(Arc::new).collect();
            let is_audited = |read: &Submission| has_audit_entry(&records, &recent, read).unwrap();
            assert!(
                (1..=20).all(|at| is_audited(&read(at))) && !is_audited(&read(21)),
                "{on_disk}"
            );
            let other = Submission { principal: PrincipalId::new("olena").unwrap(), ..read(1) };
            assert!(!is_audited(&other), "{on_disk}");
        }
    }
}

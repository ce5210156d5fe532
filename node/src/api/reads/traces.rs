//! Traces that people leave in the audit trail when they read what is recorded of a customer.

use std::sync::Arc;
use std::time::Duration;

use acd::command::{Command, DutyCommand, Submission};
use acd::ids::ContactId;
use acd::record::Record;
use acd::roles::OF_MACHINES;
use acd::time::LogTime;
use openraft_rt::AsyncRuntime;
use tonic::Status;

use super::paged::{Wanted, page};
use super::{PAGE_ROWS_MAX, malformed};
use crate::node::Node;
use crate::read_index::ReadError;
use crate::rpc::{Caller, not_done};
use crate::storage::StorageError;
use crate::storage::records::{By, LoggedRecord, RecordStore};
use crate::submit::{Answer, way_in};

/// The pause after the log did not take a trace.
const AGAIN_AFTER: Duration = Duration::from_secs(5);
/// Contacts and customers that somebody reads one by one within an hour. Whoever reads more makes a list of them, such as a
/// program that comes in by a certificate, and leaves one trace for all the others.
const SINGLY_MAX: usize = 200;

/// Has somebody leave a trace, before they get the answer. `contact`: the one they read, or one of the `customer` whom they
/// looked for; none: they read a list, or events. A program with a key reads all day long, and leaves the trace of a list
/// whatever it reads. Front ends and gateways leave none: they read for others.
pub(in crate::api) async fn leave_trace<RT: AsyncRuntime>(
    node: &Node<RT>,
    caller: &Caller,
    contact: Option<&str>,
    customer: Option<String>,
) -> Result<(), Status> {
    let contact = contact.map(ContactId::new).transpose().map_err(malformed)?;
    let is_program = caller.proof.is_program();
    let way = {
        let view = node.state().view();
        let roles = view.centre().roles_of(&caller.principal);
        let is_for_others = !is_program && roles.any_of(OF_MACHINES);
        way_in(view.centre(), caller).filter(|_| !is_for_others)
    };
    // Otherwise the cluster's rules do not have it yet.
    let Some(way) = way else { return Ok(()) };
    let (traces, now_ms) = (node.traces().clone(), node.wall_ms());
    let is_single = !is_program && traces.count(&caller.principal, now_ms) < SINGLY_MAX;
    let contact = contact.filter(|_| is_single);
    let customer = customer.filter(|_| contact.is_some());
    let what = match (&contact, &customer) {
        (_, Some(customer)) => format!("customer {customer}"),
        (Some(contact), None) => format!("contact {contact}"),
        (None, None) => "lists".to_owned(),
    };
    if traces.is_told(&caller.principal, &what, now_ms) {
        return Ok(());
    }
    let (customer, at) = (customer.is_some(), LogTime(now_ms));
    let read = DutyCommand::Read { contact, customer, at }.into();
    let read = Submission { way: Some(way), ..Submission::new(caller.principal.clone(), read) };
    let kept = RT::spawn_blocking(move || traces.add(&read, what, now_ms)).await;
    let kept = kept.map_err(|error| Status::internal(error.to_string()))?;
    kept.map_err(not_recorded)
}

/// The error for a read whose audit entry cannot be stored.
pub(super) fn not_recorded(error: StorageError) -> Status {
    tracing::error!(%error, "nobody reads what is recorded of customers here: it would leave no trace");
    not_done("this node cannot note who reads what; ask another")
}

/// Hands the traces over to the log, those first that the node had kept when it stopped.
pub async fn hand_over_traces<RT: AsyncRuntime>(node: Node<RT>) {
    // Whether the log may have them already: the node stopped before it removed a file, or got no answer.
    let mut is_unsure = true;
    loop {
        let traces = node.traces().clone();
        let first = RT::spawn_blocking(move || traces.first()).await;
        let (path, read) = match first {
            Ok(Ok(Some(first))) => first,
            Ok(Ok(None)) => {
                is_unsure = false;
                node.traces().added.notified().await;
                continue;
            }
            Ok(Err(error)) => {
                tracing::warn!(%error, "who reads what cannot be read from the disk now");
                RT::sleep(AGAIN_AFTER).await;
                continue;
            }
            // The node ends.
            Err(_) => return,
        };
        let known = if is_unsure { is_in_trail(&node, &read).await } else { Ok(false) };
        let is_told = match known {
            Ok(true) => true,
            Ok(false) => match node.router().call(&read).await {
                // One that was refused is in the trail, too: they may have been removed meanwhile.
                Answer::Committed { .. } | Answer::Refused { .. } => true,
                Answer::Unavailable { .. } => false,
                Answer::Unknown { .. } => {
                    is_unsure = true;
                    false
                }
            },
            // Nobody leads who could say it, or take it.
            Err(_) => false,
        };
        if !is_told {
            RT::sleep(AGAIN_AFTER).await;
            continue;
        }
        let traces = node.traces().clone();
        let removed = RT::spawn_blocking(move || traces.remove(&path)).await;
        if let Ok(Err(error)) = removed {
            tracing::warn!(%error, "the audit trail has who has read something, and its file stays");
            is_unsure = true;
            RT::sleep(AGAIN_AFTER).await;
        }
    }
}

/// Whether the audit trail has a trace already, so that nothing is there twice.
async fn is_in_trail<RT: AsyncRuntime>(
    node: &Node<RT>,
    read: &Submission,
) -> Result<bool, ReadError> {
    drop(node.catch_up().await?);
    let (node, read) = (node.clone(), read.clone());
    let found = RT::spawn_blocking(move || {
        // Taken before the disk is read, so that no record is missed in between.
        let recent = node.state().recent_records();
        has_trace(node.records(), &recent, &read)
    });
    let is_there = found.await.is_ok_and(|found| {
        found.unwrap_or_else(|error| {
            tracing::warn!(%error, "who has read something may be in the audit trail twice");
            false
        })
    });
    Ok(is_there)
}

/// Whether a trace is among the last 10,000 acts: it has the millisecond in which somebody read something.
fn has_trace(
    records: &RecordStore,
    recent: &[Arc<LoggedRecord>],
    read: &Submission,
) -> Result<bool, StorageError> {
    let wanted = Wanted {
        by: By::Audit,
        from: LogTime(0),
        to: LogTime(u64::MAX),
        limit: PAGE_ROWS_MAX as usize,
        after: None,
        newest_first: true,
    };
    let mut command = read.command.clone();
    if let Command::Duty(DutyCommand::Access { key, .. }) = &mut command {
        // Audit entries omit the key.
        *key = None;
    }
    let (found, _) = page(records, recent, wanted, |logged| {
        let Record::Audit(act) = &logged.record else { return None };
        (act.principal == read.principal && act.command == command).then_some(logged.index)
    })?;
    Ok(!found.is_empty())
}

#[cfg(test)]
mod tests {
    use acd::ids::PrincipalId;
    use acd::record::AuditRecord;

    use super::*;
    use crate::api::reads::testing::store_of;

    #[test]
    fn a_trace_that_the_trail_has_is_found_wherever_it_is() {
        let read = |at: u64| {
            let contact = ContactId::new("c1").ok();
            let read = DutyCommand::Read { contact, customer: false, at: LogTime(at) };
            Submission::new(PrincipalId::new("vera").unwrap(), read.into())
        };
        let all: Vec<_> = (1..=20)
            .map(|index| {
                let Submission { principal, command, .. } = read(index);
                let stamp = LogTime(100 + index);
                let act = AuditRecord::new(stamp, principal, command);
                LoggedRecord { index, ordinal: 0, stamp, record: Record::Audit(Box::new(act)) }
            })
            .collect();
        for on_disk in [0, 10, 20] {
            let (_folder, records) = store_of(&all[..on_disk]);
            let recent: Vec<_> = all[on_disk..].iter().cloned().map(Arc::new).collect();
            let has = |read: &Submission| has_trace(&records, &recent, read).unwrap();
            assert!((1..=20).all(|at| has(&read(at))) && !has(&read(21)), "{on_disk}");
            let other = Submission { principal: PrincipalId::new("olena").unwrap(), ..read(1) };
            assert!(!has(&other), "{on_disk}");
        }
    }
}

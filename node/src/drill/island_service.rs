//! The service on the island of a drilled site. The leader queries it to apply the drill's stop
//! rules.

use std::sync::Arc;

use acd::Centre;
use acd::contact::{Contact, Stage};
use acd::drill::Drill;
use acd::ids::QueueId;
use acd::record::{ContactRecord, Record};
use acd::time::{LogTime, Millis};
use proto::peer::v1::DrillServiceResponse;
use storage::records::LoggedRecord;

/// Measures how an island has served its callers since a drill began.
///
/// `cluster` is the partitioned node's copy of the cluster state. That copy stopped when the drill
/// began, so its counters are the baseline for those of the `island`. `records` are the island's
/// recent records.
pub fn measure(
    drill: &Drill,
    cluster: &Centre,
    island: &Centre,
    records: &[Arc<LoggedRecord>],
    now: LogTime,
) -> DrillServiceResponse {
    let mut service = DrillServiceResponse::default();
    if !island.island().is_some_and(|own| drill.has_island(&own.island)) {
        return service;
    }
    let tables = island.tables();
    for queue in tables.queues() {
        let today = queue.metrics.at(now, island.settings()).today;
        let before = cluster.queue(queue.id()).map(|it| it.metrics.at(now, cluster.settings()));
        let before = before.unwrap_or_default().today;
        let offered = today.served().saturating_sub(before.served());
        let in_target = today.answered_in_target.saturating_sub(before.answered_in_target);
        service.offered = service.offered.saturating_add(offered);
        service.answered_in_target = service.answered_in_target.saturating_add(in_target);
    }
    for logged in records {
        if let Record::Contact(record) = &logged.record
            && let Some(wait) = ended_wait(drill, record)
        {
            record_wait(&mut service, &record.queue, wait);
        }
    }
    for contact in tables.contacts().filter(|contact| contact.is_customer(island.version())) {
        if let Some(wait) = wait_during(drill, contact, now) {
            record_wait(&mut service, tables.queue(contact.queue).id(), wait);
        }
    }
    service
}

/// Returns how long a contact has been waiting, or how long it waited if it was answered during the
/// drill. A caller who waited for the island to start is often answered before the leader's next
/// query.
fn wait_during(drill: &Drill, contact: &Contact, now: LogTime) -> Option<Millis> {
    let until = match contact.stage {
        Stage::Queued => now,
        stage if stage.is_live() => contact.answered.filter(|at| *at >= drill.started)?,
        _ => return None,
    };
    Some(until.since(contact.entered_queue))
}

/// Returns the duration of a closed contact's last wait, if the contact was answered or abandoned
/// during the drill.
fn ended_wait(drill: &Drill, record: &ContactRecord) -> Option<Millis> {
    let ended = record.answered.filter(|at| *at >= record.entered_queue).unwrap_or(record.closed);
    let is_inbound =
        record.consult_of.is_none() && record.channel != acd::channel::Channel::Outgoing;
    (is_inbound && ended >= drill.started).then(|| ended.since(record.entered_queue))
}

fn record_wait(service: &mut DrillServiceResponse, queue: &QueueId, wait: Millis) {
    if wait.0 > service.longest_wait_ms {
        service.longest_wait_ms = wait.0;
        queue.as_str().clone_into(&mut service.longest_wait_queue);
    }
}

/// Returns the reason to abort a drill if the cluster and the drilled site's `islands`, taken
/// together, violate one of its stop rules. `longest_wait` is the longest current wait in the
/// cluster.
pub fn violated_stop_rule(
    drill: &Drill,
    mut longest_wait: Option<(QueueId, Millis)>,
    islands: &[DrillServiceResponse],
) -> Option<String> {
    let mut drill = drill.clone();
    for island in islands {
        let during = &mut drill.during;
        during.offered = during.offered.saturating_add(island.offered);
        during.answered_in_target =
            during.answered_in_target.saturating_add(island.answered_in_target);
        let wait = Millis(island.longest_wait_ms);
        if let Ok(queue) = QueueId::new(&island.longest_wait_queue)
            && longest_wait.as_ref().is_none_or(|(_, longest_wait)| wait > *longest_wait)
        {
            longest_wait = Some((queue, wait));
        }
    }
    drill.breaks_its_rule(longest_wait)
}

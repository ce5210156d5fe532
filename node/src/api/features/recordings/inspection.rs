//! Checks each part's files, and from feature level 6 keeps its attribution current.
//!
//! The task follows the store's changes, which begin with every part. The first pass after the
//! upgrade is therefore the migration. Each part is rewritten atomically and there is no progress
//! marker, so a crash only repeats the checks. Deletions have their own task and never wait for a pass.

use std::collections::BTreeSet;
use std::io::ErrorKind;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use acd::time::LogTime;
use openraft_rt::{AsyncRuntime, Instant as _};
use storage::recordings::{EntrySource, PartEntry, PartKey, RecordingStore};
use tonic::Status;

use super::attribution::{self, CLOSING_WINDOW};
use super::erasure::create_key;
use super::holder::{Holder, storage_status};
use super::rules::{PartRules, RetentionPeriods};
use crate::errors;

const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// Interval between checks of quarantined parts, and of parts whose contacts are still live.
const RETRY_INTERVAL: Duration = Duration::from_secs(30);
/// Interval between passes, which find the records of islands that were merged late.
const PASS_INTERVAL: Duration = Duration::from_secs(6 * 3_600);
const PARTS_PER_BATCH: usize = 128;

/// The inputs whose change starts a new pass.
#[derive(PartialEq)]
struct PassInputs {
    can_attribute: bool,
    lacks_records: bool,
    periods: RetentionPeriods,
}

#[derive(Default)]
struct InspectionProgress {
    inputs: Option<PassInputs>,
    /// The sequence number of the last inspected change.
    cursor: u64,
    /// Recent parts whose contacts have no record yet.
    unsettled: BTreeSet<PartKey>,
    /// Parts whose attribution could not be read or written.
    failed: BTreeSet<PartKey>,
    is_caught_up: bool,
}

pub(super) async fn run<RT: AsyncRuntime>(holder: Arc<Holder<RT>>) {
    let progress = Arc::new(tokio::sync::Mutex::new(InspectionProgress::default()));
    let (mut next_retry, mut next_pass) = (RT::Instant::now(), RT::Instant::now() + PASS_INTERVAL);
    loop {
        let rules = holder.rules.current().await;
        if rules.is_ok_and(|rules| rules.stores_attributions() && !rules.has_erasure_key()) {
            create_key(&holder.node).await;
        }
        let (mut progress, now) = (progress.clone().lock_owned().await, RT::Instant::now());
        if now >= next_pass && progress.is_caught_up {
            (progress.inputs, next_pass) = (None, now + PASS_INTERVAL);
        }
        let is_retry_due = now >= next_retry;
        let step = holder.with_store(move |holder, store, rules| {
            progress.advance(holder, store, rules, is_retry_due);
            Ok(progress.is_caught_up)
        });
        // The step fails only while the store is not open or the replica is behind.
        if step.await.unwrap_or(true) {
            RT::sleep(POLL_INTERVAL).await;
        }
        if is_retry_due {
            next_retry = RT::Instant::now() + RETRY_INTERVAL;
        }
    }
}

impl InspectionProgress {
    /// Inspects the next batch of parts. Blocks.
    fn advance<RT: AsyncRuntime>(
        &mut self,
        holder: &Holder<RT>,
        store: &RecordingStore,
        rules: &PartRules,
        is_retry_due: bool,
    ) {
        let can_attribute = rules.stores_attributions() && rules.has_erasure_key();
        let lacks_records = holder.node.own_vitals().records.is_index_incomplete();
        let inputs =
            Some(PassInputs { can_attribute, lacks_records, periods: rules.periods.clone() });
        if self.inputs != inputs {
            (self.inputs, self.cursor) = (inputs, 0);
            if let Err(error) = attribution::identify_orphans(&holder.node, store) {
                tracing::warn!(%error, "cannot search the records for damaged recordings' contacts");
            }
        }
        let mut parts = store.changes_after(self.cursor, PARTS_PER_BATCH);
        self.cursor = parts.last().map_or(self.cursor, |part| part.sequence);
        self.is_caught_up = parts.len() < PARTS_PER_BATCH;
        if is_retry_due {
            store.recheck();
            let keys = [&mut self.unsettled, &mut self.failed].into_iter().flat_map(std::mem::take);
            parts.extend(keys.filter_map(|key| store.get(&key)));
        }
        let mut failure = None;
        for part in parts.iter().filter(|part| rules.is_kept(part)) {
            store.check_size(part);
            if !can_attribute || part.source != EntrySource::Metadata {
                continue;
            }
            if let Err(status) = attribute(holder, store, rules, part) {
                self.failed.insert(part.key.clone());
                failure = Some(status);
            } else if !rules.has_final_customer(part)
                && rules.now <= LogTime(part.key.started_ms).plus(CLOSING_WINDOW)
            {
                self.unsettled.insert(part.key.clone());
            }
        }
        if let Some(status) = failure {
            tracing::error!(why = status.message(), "cannot attribute recordings; will retry");
        }
        if self.is_caught_up {
            holder.is_migrated.store(can_attribute && self.failed.is_empty(), Ordering::Relaxed);
        }
    }
}

fn attribute<RT: AsyncRuntime>(
    holder: &Holder<RT>,
    store: &RecordingStore,
    rules: &PartRules,
    part: &PartEntry,
) -> Result<(), Status> {
    let attribution = attribution::resolve(&holder.node, rules, part);
    let attribution = attribution.map_err(|error| errors::unavailable(errors::relayed(error)))?;
    if attribution == part.attribution && !part.is_damaged {
        return Ok(());
    }
    match store.put_attribution(&part.key, attribution) {
        // The part was just deleted, or its metadata is quarantined.
        Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::InvalidData) => {
            Ok(())
        }
        result => result.map_err(storage_status),
    }
}

//! Rechecks quarantined parts, and from feature level 6 keeps each part's attribution current.
//!
//! The task follows the store's changes. A *pass* also visits the hours whose summaries show an
//! outdated or incomplete attribution, so the first pass after the upgrade is the migration. Each
//! part is rewritten atomically, so a crash loses nothing. Deletions have their own task and never
//! wait for a pass.

use std::collections::BTreeSet;
use std::io::ErrorKind;
use std::mem::take;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use acd::time::LogTime;
use openraft_rt::{AsyncRuntime, Instant as _};
use storage::recordings::{EntrySource, PartEntry, PartGroup, PartKey, RecordingStore};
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
    /// Indexing finds parts that are not among the store's changes.
    generation: u64,
    periods: RetentionPeriods,
}

#[derive(Default)]
struct InspectionProgress {
    inputs: Option<PassInputs>,
    /// The sequence number of the last inspected change.
    cursor: u64,
    /// The hours that the pass has yet to reach.
    hours: Vec<u64>,
    /// The hour that the pass is inspecting.
    hour: Option<u64>,
    /// The parts of that hour that the pass has yet to inspect.
    parts: Vec<PartKey>,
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
        let (generation, periods) = (store.generation(), rules.periods.clone());
        let inputs = Some(PassInputs { can_attribute, lacks_records, generation, periods });
        let changes = store.changes_after(self.cursor, PARTS_PER_BATCH);
        let is_indexing = store.is_indexing();
        if changes.is_none() {
            (self.inputs, self.cursor) = (None, store.last_sequence());
        }
        if self.inputs != inputs && !is_indexing {
            self.inputs = inputs;
            self.start_pass(holder, store, can_attribute);
        }
        let changes = changes.unwrap_or_default();
        self.cursor = changes.last().map_or(self.cursor, |change| change.sequence);
        let mut keys: Vec<_> = changes.into_iter().map(|change| change.key).collect();
        keys.extend(self.next_of_pass(store, rules));
        self.is_caught_up =
            keys.len() < PARTS_PER_BATCH && self.parts.is_empty() && self.hours.is_empty();
        if is_retry_due {
            store.recheck();
            keys.extend(take(&mut self.unsettled).into_iter().chain(take(&mut self.failed)));
        }
        let parts = store.get_all(keys.iter().filter(|_| can_attribute)).into_values();
        let mut failure = None;
        for part in parts.filter(|it| it.source == EntrySource::Metadata && rules.is_kept(it)) {
            if let Err(status) = attribute(holder, store, rules, &part) {
                self.failed.insert(part.key.clone());
                failure = Some(status);
            } else if !rules.has_final_customer(&part)
                && rules.now <= LogTime(part.key.started_ms).plus(CLOSING_WINDOW)
            {
                self.unsettled.insert(part.key.clone());
            }
        }
        if let Some(status) = failure {
            tracing::error!(why = status.message(), "cannot attribute recordings; will retry");
        }
        if self.is_caught_up && !is_indexing {
            holder.is_migrated.store(can_attribute && self.failed.is_empty(), Ordering::Relaxed);
        }
    }

    fn start_pass<RT: AsyncRuntime>(
        &mut self,
        holder: &Holder<RT>,
        store: &RecordingStore,
        can_attribute: bool,
    ) {
        self.hours = if can_attribute { store.hours() } else { Vec::new() };
        self.parts.clear();
        if let Err(error) = attribution::identify_orphans(&holder.node, store) {
            tracing::warn!(%error, "cannot search the records for damaged recordings' contacts");
        }
    }

    /// Returns the pass's next batch of parts, from the newest hour that needs an inspection.
    fn next_of_pass(&mut self, store: &RecordingStore, rules: &PartRules) -> Vec<PartKey> {
        if let Some(hour) = self.hour.take_if(|_| self.parts.is_empty()) {
            // The next sweep retries, and reports the error.
            let _ = store.checkpoint_hour(hour);
        }
        while self.parts.is_empty()
            && let Some(hour) = self.hours.pop()
        {
            if !store.groups(hour).iter().all(|group| rules.is_settled(group)) {
                let mut parts = store.entries(hour);
                parts.retain(|part| !rules.is_settled(&PartGroup::class_of(part)));
                self.parts = parts.iter().map(|part| part.key.clone()).collect();
                self.hour = Some(hour);
            }
        }
        self.parts.split_off(self.parts.len().saturating_sub(PARTS_PER_BATCH))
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
    let is_erased = !rules.is_kept(&PartEntry { attribution: attribution.clone(), ..part.clone() });
    let stored = store.put_attribution(&part.key, attribution);
    holder.is_sweep_due.fetch_or(is_erased, Ordering::Relaxed);
    match stored {
        // The part was just deleted, or its metadata is quarantined.
        Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::InvalidData) => {
            Ok(())
        }
        result => result.map_err(storage_status),
    }
}

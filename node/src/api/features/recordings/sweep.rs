//! Deletes expired and erased parts, and derives the transcription backlog.
//!
//! A sweep reads only the hours that need it:
//!
//! | reason | how the hours are found |
//! |---|---|
//! | a part has expired | each hour's next expiry is planned from its summary |
//! | a part was added, changed or indexed | the hour's revision |
//! | an erasure | the erasure keys of the new items |
//! | a review opened or closed | the contact's parts |
//! | a share selects parts for transcription | the hour's summary |

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use acd::ids::ContactId;
use acd::text::Label;
use acd::time::{LogTime, Millis};
use openraft_rt::AsyncRuntime;
use storage::recordings::{EntrySource, PartEntry, PartGroup, PartKey, RecordingStore};

use super::holder::Holder;
use super::problems::problem_of;
use super::rules::{ErasedItems, PartRules, PartVerdict, REVIEW_HOLD, RuleSettings};

/// What is known about an hour's parts without reading them.
#[derive(Clone, Copy, Default)]
struct HourPlan {
    /// The hour's revision when the plan was made.
    revision: u64,
    /// Whether the next sweep must read the parts, whatever their expiry.
    is_due: bool,
    next_expiry: Option<LogTime>,
    /// The longest retention period of any part.
    longest_period: Option<Millis>,
    /// The number of intact parts without a customer or an expiry.
    unattributed: u64,
}

impl HourPlan {
    /// Replaces the plan with one from the hour's summary.
    fn replan(&mut self, groups: &[PartGroup], rules: &PartRules) {
        *self = Self { revision: self.revision, is_due: self.is_due, ..Self::default() };
        for group in groups {
            let keep = rules.group_keep(group);
            // The summary does not show whether a damaged part's queue can be trusted.
            self.is_due |= group.is_damaged || rules.awaits_transcription(group);
            self.add(group.oldest_ms, keep.map(|keep| LogTime(group.oldest_ms).plus(keep)), None);
            if !group.is_damaged && rules.is_unattributed(group) {
                self.unattributed += group.parts;
            }
        }
    }

    /// Adds a part that is deleted at its `expiry`, unless it is held until a later time.
    fn add(&mut self, started_ms: u64, expiry: Option<LogTime>, held_until: Option<LogTime>) {
        let period = expiry.map_or(u64::MAX, |at| at.0.saturating_sub(started_ms));
        self.longest_period = self.longest_period.max(Some(Millis(period)));
        self.next_expiry = self.next_expiry.into_iter().chain(held_until.or(expiry)).min();
    }
}

/// The results of one sweep.
#[derive(Default)]
struct SweepOutcome {
    deleted: usize,
    failure: Option<io::Error>,
    /// The parts that must be reported before their deletion.
    unreported: Vec<(PartKey, Label)>,
    /// The damaged parts whose queue is unknown.
    without_queue: Vec<PartKey>,
}

impl SweepOutcome {
    /// Counts a deletion, and returns whether it succeeded.
    fn count(&mut self, removal: io::Result<()>) -> bool {
        let is_deleted = removal.map_err(|error| self.failure = Some(error)).is_ok();
        self.deleted += usize::from(is_deleted);
        is_deleted
    }
}

/// The plans of all hours, and the rules under which they were made.
#[derive(Default)]
pub(super) struct Sweeper {
    plans: BTreeMap<u64, HourPlan>,
    settings: Option<RuleSettings>,
    erased: Arc<ErasedItems>,
    reviewed: BTreeSet<ContactId>,
}

impl Sweeper {
    /// Applies the rules, and returns the parts that must be reported before their deletion. A part
    /// that cannot be deleted does not stop the sweep. Saves the index after a deletion, or if the
    /// sweep `is_periodic`. Blocks.
    pub fn sweep<RT: AsyncRuntime>(
        &mut self,
        holder: &Holder<RT>,
        store: &RecordingStore,
        rules: &PartRules,
        is_periodic: bool,
    ) -> Vec<(PartKey, Label)> {
        let was_complete = store.is_complete();
        self.update_plans(holder, store, rules);
        let is_expired = |at: LogTime| !rules.is_retention_suspended && rules.now > at;
        let due =
            self.plans.iter().filter(|(_, it)| it.is_due || it.next_expiry.is_some_and(is_expired));
        let mut outcome = SweepOutcome::default();
        for hour in due.map(|(hour, _)| *hour).rev().collect::<Vec<_>>() {
            self.sweep_hour(holder, store, rules, hour, &mut outcome);
        }
        let orphans = store.orphans();
        if !orphans.is_empty() || !outcome.without_queue.is_empty() {
            let longest = self.plans.values().filter_map(|plan| plan.longest_period).max();
            // The parts that are not indexed may have any period.
            let longest = if was_complete { longest } else { Some(Millis(u64::MAX)) };
            let is_deleted = rules.deletes_by_name(longest);
            let without_queue = std::mem::take(&mut outcome.without_queue);
            for key in without_queue.iter().filter(|key| is_deleted(key.name())) {
                outcome.count(store.remove(key));
            }
            for name in orphans.into_iter().filter(|name| is_deleted(*name)) {
                outcome.count(store.remove_orphan(name));
            }
        }
        let SweepOutcome { deleted, failure, unreported, .. } = outcome;
        if deleted > 0 {
            tracing::info!(count = deleted, "deleted expired or erased recording parts");
        }
        if let Some(error) = &failure {
            tracing::error!(%error, "cannot delete expired or erased recording parts; will retry");
        }
        let (status, unattributed) =
            (&holder.status, self.plans.values().map(|it| it.unattributed));
        let mut has_failed = failure.is_some();
        if (is_periodic || deleted > 0 || status.has_failed_deletion.load(Ordering::Relaxed))
            && let Err(error) = store.checkpoint()
        {
            tracing::error!(%error, "cannot save the recording index; will retry");
            has_failed = true;
        }
        status.has_failed_deletion.store(has_failed, Ordering::Relaxed);
        status.unattributed_parts.store(unattributed.sum(), Ordering::Relaxed);
        status.transcription_backlog.store(holder.backlog().count(), Ordering::Relaxed);
        unreported
    }

    /// Brings the plans up to date with the store and the rules.
    fn update_plans<RT: AsyncRuntime>(
        &mut self,
        holder: &Holder<RT>,
        store: &RecordingStore,
        rules: &PartRules,
    ) {
        let (revisions, settings) = (store.hour_revisions(), Some(rules.version().settings));
        let has_new_settings = self.settings != settings;
        self.settings = settings;
        self.plans.retain(|hour, _| revisions.contains_key(hour));
        holder.backlog().reset_omitted(|hour| has_new_settings || !revisions.contains_key(&hour));
        for (hour, revision) in revisions {
            let plan = self.plans.entry(hour).or_default();
            plan.is_due |= std::mem::replace(&mut plan.revision, revision) != revision;
            if has_new_settings && !plan.is_due {
                plan.replan(&store.groups(hour), rules);
            }
        }
        let mut due = holder.backlog().hours_to_load();
        if !Arc::ptr_eq(&self.erased, &rules.erased) {
            due.extend(store.hours_with_keys(&rules.erased.keys_since(&self.erased)));
            self.erased = rules.erased.clone();
        }
        let previous = std::mem::replace(&mut self.reviewed, rules.reviewed_contacts());
        let contacts: Vec<_> = if has_new_settings {
            // Drops the parts that are no longer selected.
            let pending = holder.backlog().keys();
            pending.iter().for_each(|key| holder.update_backlog(store, rules, key));
            previous.union(&self.reviewed).collect()
        } else {
            previous.symmetric_difference(&self.reviewed).collect()
        };
        for part in contacts.into_iter().flat_map(|contact| store.parts_of(contact)) {
            match rules.is_kept(&part) {
                true => refresh_backlog(holder, store, rules, &part),
                false => due.push(part.key.name().hour()),
            }
        }
        for hour in due {
            self.plans.entry(hour).or_default().is_due = true;
        }
    }

    /// Applies the rules to an hour's parts, and plans the hour again.
    fn sweep_hour<RT: AsyncRuntime>(
        &mut self,
        holder: &Holder<RT>,
        store: &RecordingStore,
        rules: &PartRules,
        hour: u64,
        outcome: &mut SweepOutcome,
    ) {
        let plan = self.plans.entry(hour).or_default();
        *plan = HourPlan { revision: plan.revision, ..HourPlan::default() };
        holder.backlog().reset_omitted(|omitted| omitted == hour);
        for part in store.entries(hour) {
            let reference = match rules.verdict(&part) {
                PartVerdict::Keep { expiry: None } if part.source != EntrySource::Metadata => {
                    outcome.without_queue.push(part.key.clone());
                    plan.is_due = true;
                    continue;
                }
                PartVerdict::Keep { expiry } => {
                    let held = expiry.filter(|at| rules.now > *at && !rules.is_retention_suspended);
                    if held.is_some() {
                        // The review may have opened since the contacts were noted.
                        self.reviewed.insert(part.key.contact.clone());
                    }
                    plan.add(part.key.started_ms, expiry, held.map(|at| at.plus(REVIEW_HOLD)));
                    let has_problem = problem_of(rules, &part, expiry).is_some();
                    plan.unattributed += u64::from(has_problem && !part.is_damaged);
                    refresh_backlog(holder, store, rules, &part);
                    continue;
                }
                PartVerdict::ReportAndDelete => store.reference(&part.key),
                PartVerdict::Delete => None,
            };
            holder.backlog().set(&part.key, None);
            if let Some(reference) = reference {
                outcome.unreported.push((part.key.clone(), reference));
                plan.is_due = true;
            } else if !outcome.count(store.remove(&part.key)) {
                plan.is_due = true;
            }
        }
    }
}

/// Updates the backlog, if it disagrees with a kept part.
fn refresh_backlog<RT: AsyncRuntime>(
    holder: &Holder<RT>,
    store: &RecordingStore,
    rules: &PartRules,
    part: &PartEntry,
) {
    let (reason, mut backlog) = (rules.transcription_reason(part), holder.backlog());
    if backlog.reason(&part.key) == reason {
        return;
    }
    if backlog.is_full() {
        // Most such parts are only counted, and a claim checks the others.
        backlog.set(&part.key, reason);
    } else {
        // The part may have been transcribed since it was read.
        drop(backlog);
        holder.update_backlog(store, rules, &part.key);
    }
}

//! The core's calls into the features. A command goes to the feature that owns it, and a hook goes
//! to every feature. [`Feature`] documents each call.
//!
//! All calls are static, so a hook that a feature leaves empty costs nothing.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use proto::stored::v1::island_item::Item as IslandItem;

use super::{Feature, Features, Merged, Sender, for_each_feature, route};
use crate::apply::Outcome;
use crate::asset::Asset;
use crate::collections::digest::Digest;
use crate::command::{Command, CommandMetadata};
use crate::event::ObjectKind;
use crate::ids::{ContactId, NodeId, PrincipalId};
use crate::island::{Island, IslandMerge};
use crate::metrics::QueueCounters;
use crate::scope::Scope;
use crate::state::centre::Centre;
use crate::table::HashMode;
use crate::time::{LogTime, Millis};

/// Ends a `match` whose remaining commands or snapshot items have another owner.
///
/// # Panics
///
/// Always. It is reached only if a `match` disagrees with the list of features, which the tests
/// with a sample of every command detect.
#[track_caller]
pub(crate) fn misrouted() -> ! {
    unreachable!("the list of features routes this to another owner")
}

// -- Commands -------------------------------------------------------------------------------------

/// Returns whether a feature, rather than the core, handles `command`.
pub(crate) fn is_feature_command(command: &Command) -> bool {
    route!(command, |_F| true, false)
}

pub(crate) fn metadata(command: &Command) -> CommandMetadata<'_> {
    route!(command, |F| F::metadata(command), misrouted())
}

pub(crate) fn apply(centre: &mut Centre, sender: Sender<'_>, command: Command) -> Outcome {
    route!(command, |F| F::apply(centre, sender, command), misrouted())
}

pub(crate) fn undo(centre: &Centre, command: &Command) -> Option<Command> {
    route!(command, |F| F::undo(centre, command), misrouted())
}

pub(crate) fn prior_state(centre: &Centre, command: &Command) -> Option<Command> {
    route!(command, |F| F::prior_state(centre, command), None)
}

pub(crate) fn redact(command: &mut Command, level: u32) {
    route!(command, |F| F::redact(command, level), ())
}

pub(crate) fn is_in_scope(centre: &Centre, scope: &Scope, command: &Command) -> bool {
    route!(command, |F| F::is_in_scope(centre, scope, command), misrouted())
}

pub(crate) fn is_urgent(command: &Command) -> bool {
    route!(command, |F| F::is_urgent(command), misrouted())
}

pub(crate) fn is_allowed_on_island(command: &Command) -> bool {
    route!(command, |F| F::is_allowed_on_island(command), misrouted())
}

/// Returns the sample commands of all features.
#[cfg(test)]
pub(crate) fn samples() -> Vec<Command> {
    let mut samples = Vec::new();
    for_each_feature!(|F| samples.extend(F::samples()));
    samples
}

// -- Hooks ----------------------------------------------------------------------------------------

pub(crate) fn on_island_start(centre: &mut Centre) {
    for_each_feature!(|F| F::on_island_start(centre));
}

pub(crate) fn on_island_merge(centre: &mut Centre, island: &Island, merged: Merged<'_>) {
    for_each_feature!(|F| F::on_island_merge(centre, island, merged));
}

pub(crate) fn on_island_merged(centre: &mut Centre, merge: &IslandMerge) {
    for_each_feature!(|F| F::on_island_merged(centre, merge));
}

pub(crate) fn on_erasure(centre: &mut Centre, customers: &[u128], contacts: &[ContactId]) {
    for_each_feature!(|F| F::on_erasure(centre, customers, contacts));
}

pub(crate) fn on_recovery(centre: &mut Centre, node: NodeId) {
    for_each_feature!(|F| F::on_recovery(centre, node));
}

pub(crate) fn on_deletion(centre: &mut Centre, kind: ObjectKind, id: &str) {
    for_each_feature!(|F| F::on_deletion(centre, kind, id));
}

/// Returns whether any feature removed a credential that could have authenticated a connection.
pub(crate) fn on_revocation(centre: &mut Centre, principal: &PrincipalId) -> bool {
    let mut had_credentials = false;
    for_each_feature!(|F| had_credentials |= F::on_revocation(centre, principal));
    had_credentials
}

pub(crate) fn on_entry(centre: &mut Centre) {
    for_each_feature!(|F| F::on_entry(centre));
}

pub(crate) fn on_events(centre: &mut Centre, first: usize) {
    for_each_feature!(|F| F::on_events(centre, first));
}

pub(crate) fn on_contact_closed(centre: &mut Centre, contact: &ContactId) {
    for_each_feature!(|F| F::on_contact_closed(centre, contact));
}

pub(crate) fn on_wait_counted(centre: &mut Centre, count: impl Fn(&mut QueueCounters)) {
    for_each_feature!(|F| F::on_wait_counted(centre, &count));
}

/// Calls [`Feature::on_deadline`] for each feature whose deadline has passed.
pub(crate) fn fire_due(centre: &mut Centre) {
    let now = centre.now();
    for_each_feature!(|F| {
        if deadline_of(F::of(&centre.features), centre.clocks.gaps).is_some_and(|due| due <= now) {
            F::on_deadline(centre);
        }
    });
}

pub(crate) fn check_invariants(centre: &Centre) -> Result<(), String> {
    for_each_feature!(|F| F::check_invariants(centre)?);
    Ok(())
}

impl Centre {
    /// Returns all [assets](crate::asset) that the state names.
    pub fn assets(&self) -> BTreeSet<Asset> {
        let mut assets = BTreeSet::new();
        for_each_feature!(|F| F::of(&self.features).add_assets(&mut assets));
        assets
    }
}

impl Features {
    /// Returns the features' contribution to the state hash.
    pub(crate) fn hash(&self, mode: HashMode, digest: &mut Digest) -> u128 {
        let mut sum = 0u128;
        for_each_feature!(|F| sum = sum.wrapping_add(F::of(self).hash(mode, digest)));
        sum
    }

    pub(crate) fn update_cached_hashes(&mut self, digest: &mut Digest) {
        for_each_feature!(|F| F::of_mut(self).update_cached_hashes(digest));
    }

    /// Returns the earliest deadline of any feature, given the total time without a quorum.
    #[inline]
    pub(crate) fn next_deadline(&self, gaps: Millis) -> Option<LogTime> {
        let mut next = None;
        for_each_feature!(|F| next = earliest(next, deadline_of(F::of(self), gaps)));
        next
    }

    pub(crate) fn export_from_island(&self, island: &Island) -> Vec<IslandItem> {
        let mut items = Vec::new();
        for_each_feature!(|F| F::of(self).export_from_island(island, &mut items));
        items
    }
}

/// Returns the wrapping sum of the hashes of a feature's encoded snapshot items of the given `kinds`.
pub(crate) fn hash_items<F: Feature>(
    fork: &F::Fork,
    kinds: &[super::ItemKind],
    digest: &mut Digest,
) -> u128 {
    let (mut sum, mut bytes) = (0u128, Vec::new());
    for kind in kinds {
        F::write(fork, *kind, &mut |item| {
            bytes.clear();
            item.encode(&mut bytes);
            digest.start(*kind as u8);
            sum = sum.wrapping_add(digest.bytes(&bytes).finish());
        });
    }
    sum
}

/// Returns a feature's next deadline in log time, given the total time without a quorum.
#[inline]
fn deadline_of(feature: &impl Feature, gaps: Millis) -> Option<LogTime> {
    let attended = feature.next_attended_deadline().map(|due| LogTime(due.0).plus(gaps));
    earliest(feature.next_deadline(), attended)
}

/// Returns the earlier of two optional deadlines.
#[inline]
pub(crate) fn earliest(first: Option<LogTime>, second: Option<LogTime>) -> Option<LogTime> {
    match (first, second) {
        (Some(first), Some(second)) => Some(first.min(second)),
        _ => first.or(second),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Fails if a feature's `match` lacks a command that its row lists, or if the feature has a
    /// sample of a command that it does not own.
    #[test]
    fn each_feature_handles_the_commands_in_its_row() {
        let principal = PrincipalId::new("olena").unwrap();
        // The core applies a flow's `Put` and the report of an IVR session.
        let is_core = |command: &Command| {
            matches!(
                command,
                Command::Config(crate::command::ConfigCommand::Put(_))
                    | Command::Contact(crate::command::ContactCommand::ReportIvrSession { .. })
            )
        };
        for command in samples().into_iter().filter(|command| !is_core(command)) {
            assert!(is_feature_command(&command), "{command:?}");
            assert!(!metadata(&command).roles.is_empty(), "{command:?}");
            let mut centre = Centre::new();
            let before = centre.state_hash();
            let sender = Sender { principal: &principal, reason: None };
            if apply(&mut centre, sender, command.clone()).is_err() {
                assert_eq!(centre.state_hash(), before, "{command:?} left a trace");
            }
        }
    }

    #[test]
    fn unused_features_leave_the_hash_unchanged() {
        let features = Features::default();
        assert_eq!(features.hash(HashMode::Recompute, &mut Digest::default()), 0);
        assert_eq!(features.next_deadline(Millis::ZERO), None);
    }
}

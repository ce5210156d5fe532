//! Predicts the handling of future arrivals by comparing each queue's admission before and after
//! the commands.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec;
use alloc::vec::Vec;

use super::Preview;
use crate::apply::contacts::admission::Admission;
use crate::channel::Channel;
use crate::config::Overflow;
use crate::event::Event;
use crate::ids::QueueId;
use crate::state::centre::Centre;

/// For each queue and channel, what would happen to a newly arriving contact: it would be queued,
/// become a callback or be rejected.
pub(super) type AdmissionOutcomes = BTreeMap<QueueId, Vec<(Channel, Overflow)>>;

/// What would happen to contacts that arrive at a queue after the previewed commands.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(alias = "ArrivalPrediction")]
pub struct Newcomers {
    /// The queue at which the new contacts would arrive.
    pub queue: QueueId,
    /// The channels to which the prediction applies, or empty for all. Callbacks are considered
    /// only if the queue accepts no other channel.
    pub channels: Vec<Channel>,
    /// Whether the new contacts would be queued, become callbacks or be rejected. `Overflow::Queue`
    /// names the queue itself if they would be admitted normally.
    pub fate: Overflow,
}

impl Preview {
    /// Predicts what would happen to contacts that arrive after the previewed commands. Covers each
    /// queue that would close, would reopen while full or outside its hours, or would otherwise
    /// treat new contacts differently.
    ///
    /// A queue that closes also rejects the contacts that other queues would overflow to it.
    #[doc(alias = "arrival_predictions")]
    pub fn newcomers(&self) -> Vec<Newcomers> {
        let stays_shut = |queue: &QueueId| {
            let slot = self.centre.queues.find(queue.as_str());
            slot.is_some_and(|slot| self.centre.rejection_cause(slot).is_some())
        };
        let shut = self.events.iter().filter_map(|event| match event {
            Event::QueueClosed { queue, .. } => Some(queue),
            Event::QueueReopened { queue } if stays_shut(queue) => Some(queue),
            _ => None,
        });
        let shut: BTreeSet<_> = shut.collect();
        let mut all = Vec::new();
        for (queue, admissions) in self.centre.admission_outcomes() {
            let mut before = self.admissions_before.get(&queue).into_iter().flatten();
            let differs =
                before.any(|was| admissions.iter().any(|is| was.0 == is.0 && was.1 != is.1));
            if differs || shut.contains(&queue) {
                all.extend(Newcomers::group_by_outcome(&queue, &admissions));
            }
        }
        all
    }
}

impl Centre {
    pub(super) fn admission_outcomes(&self) -> AdmissionOutcomes {
        let admissions = |slot| {
            let queue = self.queues.get(slot);
            let outcome = |channel| match self.admit(slot, channel) {
                Admission::Admitted if channel == Channel::Callback => Overflow::Callback,
                Admission::Admitted => Overflow::Queue(queue.id().clone()),
                Admission::Overflow(other, _) => {
                    Overflow::Queue(self.queues.get(other).id().clone())
                }
                Admission::AsCallback(_) => Overflow::Callback,
                Admission::NotAdmitted(_) => Overflow::Reject,
            };
            // Callbacks usually result from calls and are not an entry channel of their own.
            let all = queue.config.channels;
            let inbound =
                Some(all.without(Channel::Callback)).filter(|inbound| !inbound.is_empty());
            (
                queue.id().clone(),
                inbound.unwrap_or(all).iter().map(|it| (it, outcome(it))).collect(),
            )
        };
        self.queues.slots().map(admissions).collect()
    }
}

impl Newcomers {
    /// Groups a queue's channels by what would happen to a new contact on each, and returns one
    /// prediction per group.
    fn group_by_outcome(queue: &QueueId, admissions: &[(Channel, Overflow)]) -> Vec<Self> {
        let mut all: Vec<Self> = Vec::new();
        for (channel, outcome) in admissions.iter().cloned() {
            match all.iter_mut().find(|alike| alike.fate == outcome) {
                Some(alike) => alike.channels.push(channel),
                None => {
                    all.push(Self { queue: queue.clone(), channels: vec![channel], fate: outcome })
                }
            }
        }
        if let [only] = &mut all[..] {
            only.channels.clear();
        }
        all
    }
}

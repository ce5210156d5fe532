//! The list of the events that a receiver kept rejecting, and their replay.
//!
//! The list has only positions, and a replay reads the events again. An entry stays until a replay,
//! which reports the events that have expired meanwhile, so the webhook's alarm never clears unseen.

use acd::limits::WEBHOOK_REJECTIONS_MAX;
use futures::StreamExt;
use futures::stream::BoxStream;
use proto::stored::v1::RejectedEvents;

use super::event_reader::EntryEvents;
use super::lanes::PendingEvent;
use super::poster::EventPoster;
use super::receiver::DeliveryError;

impl From<&PendingEvent> for RejectedEvents {
    fn from(event: &PendingEvent) -> Self {
        Self {
            epoch: event.after.epoch,
            index: event.after.index,
            from_ms: event.stamp_ms,
            to_ms: event.stamp_ms,
            id: Some(event.id.clone()),
            is_replaying: false,
        }
    }
}

/// Adds `new` to `list`. Beyond the list's limit, the two closest entries become one period.
pub(super) fn add_rejected(list: &mut Vec<RejectedEvents>, new: RejectedEvents) {
    if list.contains(&new) {
        return;
    }
    list.push(new);
    list.sort_by_key(|it| (it.from_ms, it.index));
    let end = |at: usize| list[at - 1].to_ms.max(list[at].to_ms);
    let closest = (1..list.len()).min_by_key(|at| end(*at).saturating_sub(list[at - 1].from_ms));
    if let Some(at) = closest.filter(|_| list.len() > WEBHOOK_REJECTIONS_MAX) {
        let to_ms = end(at);
        let is_replaying = list.remove(at).is_replaying || list[at - 1].is_replaying;
        list[at - 1] = RejectedEvents { to_ms, id: None, is_replaying, ..list[at - 1].clone() };
    }
}

/// The outcome of replaying one entry of the list.
#[derive(Default)]
pub(super) struct Replayed {
    /// The events that the receiver has rejected again.
    pub rejected: Vec<RejectedEvents>,
    /// The log time up to which the events had expired.
    pub expired_until_ms: Option<u64>,
}

/// Sends each of the `wanted` events once. `entries` begins at their position. Also returns the last
/// failure.
pub(super) async fn replay(
    poster: &EventPoster,
    wanted: &RejectedEvents,
    mut entries: BoxStream<'static, EntryEvents>,
) -> (Replayed, Result<(), DeliveryError>) {
    let (mut outcome, mut result) = (Replayed::default(), Ok(()));
    let is_wanted = |event: &PendingEvent| {
        (wanted.from_ms..=wanted.to_ms).contains(&event.stamp_ms)
            && wanted.id.as_ref().is_none_or(|id| *id == event.id)
    };
    while let Some(entry) = entries.next().await {
        if entry.has_gap && entry.stamp_ms > wanted.from_ms {
            outcome.expired_until_ms = Some(entry.stamp_ms.min(wanted.to_ms));
        }
        let mut is_done = entry.stamp_ms > wanted.to_ms;
        for event in entry.events.into_iter().filter(is_wanted) {
            is_done |= wanted.id.is_some();
            let position = RejectedEvents::from(&event);
            match poster.post(event).await {
                Ok(()) => {}
                Err(DeliveryError::Gone) => {
                    outcome.rejected =
                        vec![RejectedEvents { is_replaying: false, ..wanted.clone() }];
                    return (outcome, Err(DeliveryError::Gone));
                }
                failure => {
                    add_rejected(&mut outcome.rejected, position);
                    result = failure;
                }
            }
        }
        if is_done {
            break;
        }
    }
    (outcome, result)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn full_list_merges_its_closest_events() {
        let event = |at: u64| {
            let (index, from_ms, to_ms, id) = (at, at, at, Some(at.to_string()));
            RejectedEvents { epoch: 1, index, from_ms, to_ms, id, is_replaying: false }
        };
        let mut list = Vec::new();
        for at in (0..WEBHOOK_REJECTIONS_MAX as u64).map(|number| number * 100).chain([0, 199]) {
            add_rejected(&mut list, event(at));
        }
        let period = RejectedEvents { to_ms: 200, id: None, ..event(199) };
        assert_eq!(list[..4], [event(0), event(100), period, event(300)]);
        assert_eq!(list.len(), WEBHOOK_REJECTIONS_MAX);
    }
}

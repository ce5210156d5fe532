//! Verifies that the remaining holders have every part of a leaving or surplus holder.
//!
//! A departing holder accepts no parts, and the remaining holders copy from it as usual.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use acd::ids::NodeId;
use openraft_rt::AsyncRuntime;
use proto::peer::v1::ListDigestsRequest;
use proto::peer::v1::part_digests::Period;
use storage::recordings::{HOUR_MS, HOURS_PER_DAY};
use tonic::Status;

use super::holder::Holder;
use super::holders::{CALL_TIMEOUT, HolderLink, Holders, within};

const CHECK_INTERVAL: Duration = Duration::from_secs(1);

/// Keeps `is_handed_over` current. Returns once this is a surplus holder whose parts all remaining
/// holders have, with the store's sequence number for which that was verified.
pub(super) async fn run<RT: AsyncRuntime>(holder: &Arc<Holder<RT>>) -> u64 {
    let (peers, own) = (Holders::remote(holder.node.clone()), NodeId(holder.node.number()));
    loop {
        RT::sleep(CHECK_INTERVAL).await;
        let store = holder.store.get().filter(|store| store.is_complete() && holder.is_departing());
        let Some(store) = store else {
            holder.status.is_handed_over.store(false, Ordering::Relaxed);
            continue;
        };
        let sequence = store.last_sequence();
        let remaining: Vec<_> = {
            let view = holder.node.state().view();
            view.centre().remaining_holders().map(|it| it.node.0).collect()
        };
        let mut copies = 0;
        for link in peers.nearest_first() {
            if remaining.contains(&link.node) && !link.is_suspect {
                // A holder that fails to respond is no copy.
                copies += usize::from(has_all_parts(holder, &link).await.unwrap_or(false));
            }
        }
        let is_empty = store.totals().parts == 0;
        holder.status.is_handed_over.store(is_empty || copies > 0, Ordering::Relaxed);
        let assignment = holder.node.state().view().centre().recording_holder(own).copied();
        if holder.status.is_default
            && assignment.is_some_and(|it| it.is_surplus)
            && (is_empty || copies >= remaining.len().max(1))
        {
            return sequence;
        }
    }
}

/// Returns whether `peer` has an intact copy of each of `holder`'s parts and transcripts.
async fn has_all_parts<RT: AsyncRuntime>(
    holder: &Arc<Holder<RT>>,
    peer: &Arc<HolderLink<RT>>,
) -> Result<bool, Status> {
    let (mut day, mut digests) = (None, Vec::new());
    // Holders copy their newest parts first, so a missing part is soonest found among the oldest.
    for (hour, totals) in holder.opened_store()?.hour_totals() {
        if day.replace(hour / HOURS_PER_DAY) != Some(hour / HOURS_PER_DAY) {
            let listed = peer.clone().list_digests(ListDigestsRequest { day });
            digests = within::<RT, _>(CALL_TIMEOUT, listed).await?.periods;
        }
        let own = Period { number: hour, parts: totals.parts, digest: totals.digest };
        if totals.damaged == 0 && digests.contains(&own) {
            continue;
        }
        let theirs = peer.list_period(hour * HOUR_MS..(hour + 1) * HOUR_MS).await?;
        let is_copied = holder.with_store(move |_, store, rules| {
            Ok(store.entries(hour).iter().filter(|part| rules.is_kept(part)).all(|part| {
                theirs
                    .get(&part.key)
                    .is_some_and(|has_transcript| *has_transcript || !part.has_transcript)
            }))
        });
        if !is_copied.await? {
            return Ok(false);
        }
    }
    Ok(true)
}

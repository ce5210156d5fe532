//! Carries an island's recording requests and unconfirmed pauses into the cluster, where connectors
//! read the pauses before they upload the island's recordings.

use core::cmp::Reverse;

use proto::stored::v1::ContactControls;

use super::PAUSES_MAX;
use super::apply::duration_ms;
use crate::ids::ContactId;
use crate::level;
use crate::state::centre::Centre;
use crate::time::LogTime;

/// Returns whether a recording request was made, or a pause was confirmed, at or after `time`.
pub(super) fn has_changed_since(controls: &ContactControls, time: LogTime) -> bool {
    controls.recording_request_id >= time.0
        || controls.unconfirmed_pauses.iter().any(|pause| pause.until_ms >= Some(time.0))
}

impl Centre {
    /// Keeps the pauses of both sides of a partition, and the current offer's latest request.
    pub(super) fn merge_controls(&mut self, of_island: ContactControls) {
        let Ok(id) = ContactId::new(&of_island.contact) else { return };
        if !self.supports_level(level::CONFIRMED_CONTROLS) {
            return;
        }
        let offer = self.contact(&id).and_then(|it| it.stage.engagement()).map(|it| it.token.0);
        let rank = |it: &ContactControls| (Some(it.token) == offer, it.recording_request_id);
        let now_ms = self.now().0;
        let merged = match self.features.call_controls.by_contact.remove(&id) {
            Some(local) if rank(&local) > rank(&of_island) => combine(local, of_island, now_ms),
            local => combine(of_island, local.unwrap_or_default(), now_ms),
        };
        self.features.call_controls.by_contact.insert(id, merged);
        self.prune_controls();
    }
}

/// Adds the pauses that only `superseded` has to `current`, whose request ends an open one.
fn combine(
    mut current: ContactControls,
    superseded: ContactControls,
    now_ms: u64,
) -> ContactControls {
    let (pauses, request_ms) = (&mut current.unconfirmed_pauses, current.recording_request_id);
    for mut pause in superseded.unconfirmed_pauses {
        if pauses.iter().all(|known| known.from_ms != pause.from_ms) {
            let end_ms = if request_ms > pause.from_ms { request_ms } else { now_ms };
            pause.until_ms.get_or_insert(end_ms);
            pauses.push(pause);
        }
    }
    pauses.sort_by_key(|pause| Reverse(duration_ms(pause)));
    pauses.truncate(PAUSES_MAX);
    // The open pause must be last, even if the two sides' clocks differ.
    pauses.sort_by_key(|pause| (pause.until_ms.is_none(), pause.from_ms));
    current
}

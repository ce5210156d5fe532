//! Metrics of the recording store. All are 0 or absent on a node that is not a holder.

use std::fmt;
use std::sync::PoisonError;
use std::sync::atomic::Ordering;

use monitoring::MetricsWriter;

use crate::holder_status::HolderStatus;

pub(super) fn write(page: &mut MetricsWriter<'_>, holder: Option<&HolderStatus>) -> fmt::Result {
    page.write_gauge(
        "quorumcall_recordings_holder",
        "1 if this node is a holder of recordings, otherwise 0.",
        Some(u64::from(holder.is_some())),
    )?;
    let empty = HolderStatus::default();
    let status = holder.unwrap_or(&empty);
    page.write_gauge(
        "quorumcall_recordings_indexing",
        "1 while this node indexes recordings, so that its lists and searches are incomplete.",
        Some(u64::from(status.is_indexing.load(Ordering::Relaxed))),
    )?;
    let days = *status.days_until_full.lock().unwrap_or_else(PoisonError::into_inner);
    page.write_gauge(
        "quorumcall_recordings_full_in_seconds",
        "Forecast time until the recordings volume is full, rounded down to days; absent if over \
         90 days or not yet known.",
        days.map(|days| days * 86_400),
    )?;
    let gauges = [
        ("quorumcall_recordings_parts", "Number of recording parts on this node.", &status.parts),
        (
            "quorumcall_recordings_bytes",
            "Size of the recorded audio on this node, in bytes.",
            &status.audio_bytes,
        ),
        (
            "quorumcall_recordings_available_bytes",
            "Space left for recordings above the reserve, in bytes; 0 until the directory is open.",
            &status.available_bytes,
        ),
        (
            "quorumcall_recordings_missing_parts",
            "Number of recording parts that this node has yet to copy from other holders.",
            &status.missing_parts,
        ),
        (
            "quorumcall_recordings_quarantined_parts",
            "Number of recording parts on this node with a corrupt, missing or unreadable file.",
            &status.quarantined_parts,
        ),
        (
            "quorumcall_recordings_unattributed_parts",
            "Number of recording parts on this node whose customer or expiry is not stored.",
            &status.unattributed_parts,
        ),
        (
            "quorumcall_transcription_backlog",
            "Number of recording parts on this node that await transcription.",
            &status.transcription_backlog,
        ),
    ];
    gauges.into_iter().try_for_each(|(name, help, value)| {
        page.write_gauge(name, help, Some(value.load(Ordering::Relaxed)))
    })
}

//! Copies parts and transcripts from the other holders.
//!
//! A holder polls each peer's changes. After either has restarted, it compares the digests of
//! their days, then of a differing day's hours, and lists only the differing hours. This covers
//! downtime, damage and new holders. A peer that runs release 0.1.5 has no digests, and lists all of
//! its parts as changes instead. Parts are copied one at a time and newest first, so a backfill
//! does not delay today's calls.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::Bytes;
use futures::{StreamExt, stream};
use openraft_rt::{AsyncRuntime, Instant as _};
use proto::api::v1::{PutTranscriptRequest, ReadRecordingRequest, UploadOutcome};
use proto::peer::v1::part_changes::Change;
use proto::peer::v1::recording_holder_client::RecordingHolderClient;
use proto::peer::v1::{
    ChangeCursor, GetPartRequest, HeldPart, ListDigestsRequest, ListPartsRequest,
};
use proto::stored::v1::RecordingPart;
use storage::recordings::{HOUR_MS, PartKey, RecordingStore};
use tonic::{Code, Status};

use super::changes::{CHANGES_PER_PAGE, differing_periods, digests};
use super::holder::{AudioStream, Holder};
use super::holders::{HolderTransport, Holders, within};
use super::validation::{RANGE_BYTES_MAX, parse_key, part_not_found};
use crate::assets;
use crate::raft::NodeId;
use crate::rpc::Channel;

/// The pause between polls when idle, and the length of each peer's turn when busy.
const POLL_INTERVAL: Duration = Duration::from_millis(500);
const CALL_TIMEOUT: Duration = Duration::from_secs(20);
/// The most polls between retries, since a part that is damaged on every holder never succeeds.
const RETRY_POLLS_MAX: u64 = 64;
/// The most parts that are remembered for a retry. A comparison finds any further ones again.
const FAILED_PARTS_MAX: usize = 20_000;
const WARNING_INTERVAL: Duration = Duration::from_secs(60);

type HolderClient<RT> = RecordingHolderClient<Channel<RT>>;

/// The progress of copying from one peer. Each part maps to whether the peer has its transcript.
#[derive(Default)]
struct PeerProgress {
    cursor: ChangeCursor,
    missing: BTreeMap<PartKey, bool>,
    /// Parts that are retried after all others, so that an unreadable part blocks nothing.
    failed: BTreeMap<PartKey, bool>,
    /// The number of consecutive polls that found only failed parts.
    failed_polls: u64,
    /// Whether the peer has digests.
    has_digests: bool,
    needs_comparison: bool,
    /// Whether all of the peer's parts have been listed or compared once.
    is_compared: bool,
    /// The days that differ, each with the number of parts that the peer has in excess.
    days: Vec<(u64, u64)>,
    /// The same for the hours of the day that is being copied.
    hours: Vec<(u64, u64)>,
    /// The start from which the listing of the last of `hours` continues, or 0.
    listed_ms: u64,
}

pub(super) async fn run<RT: AsyncRuntime>(holder: Arc<Holder<RT>>) {
    let peers = Holders::remote(holder.node.clone());
    let mut progress = BTreeMap::<NodeId, PeerProgress>::new();
    let (mut version, mut next_warning, mut is_busy) = ((0, 0), RT::Instant::now(), false);
    loop {
        if !std::mem::take(&mut is_busy) {
            RT::sleep(POLL_INTERVAL).await;
        }
        let Some(store) = holder.store.get() else { continue };
        // A new comparison finds a replacement for a damaged or lost part.
        let current = (store.damage_count(), store.generation());
        if std::mem::replace(&mut version, current) != current {
            progress.clear();
        }
        let mut links = peers.nearest_first();
        links.retain(|_| !holder.is_departing());
        let members: BTreeSet<_> = links.iter().map(|link| link.node).collect();
        progress.retain(|node, _| members.contains(node));
        links.retain(|link| !link.is_suspect);
        for link in links {
            let HolderTransport::Remote(client, _) = &link.transport else { continue };
            let peer = progress.entry(link.node).or_default();
            match peer.advance(&holder, store, client).await {
                Ok(has_more) => {
                    is_busy |= has_more;
                    peer.is_compared |= !has_more && !peer.needs_comparison && !store.is_indexing();
                }
                // The peer has only just been chosen, or is no longer a holder.
                Err(status) if status.code() == Code::Unimplemented => {}
                Err(status) if RT::Instant::now() >= next_warning => {
                    next_warning = RT::Instant::now() + WARNING_INTERVAL;
                    let (node, why) = (link.node, status.message());
                    tracing::warn!(node, why, "recording replication failed; will retry");
                }
                Err(_) => {}
            }
        }
        // Peers mostly offer the same parts, so a sum would count them repeatedly.
        let missing = progress.values().map(PeerProgress::missing_count).max();
        holder.status.missing_parts.store(missing.unwrap_or(0), Ordering::Relaxed);
        holder.status.is_compared.store(is_compared(&holder, &progress), Ordering::Release);
    }
}

/// Returns whether the state lists this holder, and it has compared its parts with all others'.
fn is_compared<RT: AsyncRuntime>(
    holder: &Holder<RT>,
    progress: &BTreeMap<NodeId, PeerProgress>,
) -> bool {
    let (view, own) = (holder.node.state().view(), holder.node.number());
    let mut listed = view.centre().recording_holders().map(|it| it.node.0);
    view.centre().remaining_holders().any(|it| it.node.0 == own)
        && listed.all(|node| node == own || progress.get(&node).is_some_and(|it| it.is_compared))
}

/// Returns those of a peer's `parts` that this holder lacks, or has only in quarantine or without
/// the peer's transcript.
async fn select_missing<RT: AsyncRuntime>(
    holder: &Arc<Holder<RT>>,
    mut parts: Vec<(PartKey, bool)>,
) -> Result<Vec<(PartKey, bool)>, Status> {
    if parts.is_empty() {
        return Ok(parts);
    }
    let selected = holder.with_store(move |_, store, _| {
        let own = store.get_all(parts.iter().map(|(key, _)| key));
        parts.retain(|(key, has_transcript)| {
            own.get(key)
                .is_none_or(|own| own.is_damaged || (*has_transcript && !own.has_transcript))
        });
        Ok(parts)
    });
    selected.await
}

impl PeerProgress {
    /// Returns the number of parts to copy. For periods that are not listed yet, it is a minimum.
    fn missing_count(&self) -> u64 {
        let unlisted = self.days.iter().chain(&self.hours).map(|(_, excess)| *excess);
        unlisted.fold((self.missing.len() + self.failed.len()) as u64, u64::saturating_add)
    }

    /// Notes the listed parts that are missing, and returns their number.
    async fn note_missing<RT: AsyncRuntime>(
        &mut self,
        holder: &Arc<Holder<RT>>,
        listed: &[Change],
    ) -> Result<u64, Status> {
        let mut parts = Vec::new();
        for change in listed {
            parts.push((parse_key(&change.contact, change.started_ms)?, change.has_transcript));
        }
        let missing = select_missing(holder, parts).await?;
        let count = missing.len() as u64;
        for (key, has_transcript) in missing {
            self.failed.remove(&key);
            self.missing.insert(key, has_transcript);
        }
        Ok(count)
    }

    /// Takes the next step of a comparison. Returns `false` if there is none.
    async fn compare<RT: AsyncRuntime>(
        &mut self,
        holder: &Arc<Holder<RT>>,
        store: &RecordingStore,
        mut client: HolderClient<RT>,
    ) -> Result<bool, Status> {
        if self.needs_comparison {
            self.days = compare_digests(store, client, None).await?;
            (self.needs_comparison, self.hours, self.listed_ms) = (false, Vec::new(), 0);
        } else if let Some(&(hour, excess)) = self.hours.last() {
            let start_ms = hour.saturating_mul(HOUR_MS);
            let (from_ms, to_ms) =
                (start_ms.max(self.listed_ms), start_ms.saturating_add(HOUR_MS - 1));
            let page = client.list_parts(ListPartsRequest { from_ms, to_ms });
            let listed = within::<RT, _>(CALL_TIMEOUT, page).await?.into_inner().changes;
            let count = self.note_missing(holder, &listed).await?;
            self.hours.pop();
            self.listed_ms = 0;
            if let Some(last) = listed.last().filter(|_| listed.len() >= CHANGES_PER_PAGE) {
                self.hours.push((hour, excess.saturating_sub(count)));
                self.listed_ms = last.started_ms.saturating_add(1);
            }
        } else if let Some(&(day, _)) = self.days.last() {
            self.hours = compare_digests(store, client, Some(day)).await?;
            self.days.pop();
        } else {
            return Ok(false);
        }
        Ok(true)
    }

    /// Reads a page of the peer's changes. After the last page, copies parts for one turn or
    /// continues a comparison. Returns whether more work is ready.
    async fn advance<RT: AsyncRuntime>(
        &mut self,
        holder: &Arc<Holder<RT>>,
        store: &RecordingStore,
        client: &HolderClient<RT>,
    ) -> Result<bool, Status> {
        if self.has_digests && self.failed.len() >= FAILED_PARTS_MAX {
            *self = Self::default();
        }
        let cursor = ChangeCursor { compares_digests: true, ..self.cursor };
        let page = within::<RT, _>(CALL_TIMEOUT, client.clone().list_changes(cursor)).await?;
        let page = page.into_inner();
        self.note_missing(holder, &page.changes).await?;
        self.has_digests |= page.needs_comparison;
        self.needs_comparison |= page.needs_comparison;
        self.cursor = page.next.unwrap_or_default();
        if page.changes.len() >= CHANGES_PER_PAGE {
            return Ok(true);
        }
        if self.missing.is_empty() {
            // An incomplete index would differ everywhere.
            if !store.is_indexing() && self.compare(holder, store, client.clone()).await? {
                return Ok(true);
            }
            self.failed_polls = if self.failed.is_empty() { 0 } else { self.failed_polls + 1 };
            let polls = self.failed_polls;
            if polls.is_power_of_two() || polls.is_multiple_of(RETRY_POLLS_MAX) {
                self.missing = std::mem::take(&mut self.failed);
            }
        }
        let turn_end = RT::Instant::now() + POLL_INTERVAL;
        while RT::Instant::now() < turn_end
            && let Some((key, has_transcript)) = self.missing.pop_last()
        {
            // `NotFound` means that the peer has deleted the part.
            if let Err(status) = copy(holder, client.clone(), &key, has_transcript).await
                && status.code() != Code::NotFound
            {
                self.failed.insert(key, has_transcript);
                return Err(status);
            }
        }
        let is_comparing = !store.is_indexing() && self.days.len() + self.hours.len() > 0;
        Ok(is_comparing || !self.missing.is_empty())
    }
}

/// Returns the days, or the hours of `day`, in which the peer may have parts that are missing.
async fn compare_digests<RT: AsyncRuntime>(
    store: &RecordingStore,
    mut client: HolderClient<RT>,
    day: Option<u64>,
) -> Result<Vec<(u64, u64)>, Status> {
    let theirs = within::<RT, _>(CALL_TIMEOUT, client.list_digests(ListDigestsRequest { day }));
    let theirs = theirs.await?.into_inner().periods;
    Ok(differing_periods(&digests(store, day), &theirs))
}

/// Copies whatever this holder lacks of a part, unless its own rules discard the part.
async fn copy<RT: AsyncRuntime>(
    holder: &Arc<Holder<RT>>,
    mut client: HolderClient<RT>,
    key: &PartKey,
    has_transcript: bool,
) -> Result<(), Status> {
    // Another peer may have supplied the part.
    if select_missing(holder, vec![(key.clone(), has_transcript)]).await?.is_empty() {
        return Ok(());
    }
    let (contact, started_ms) = (key.contact.to_string(), key.started_ms);
    let held = client.get_part(GetPartRequest { contact: contact.clone(), started_ms });
    let HeldPart { part, transcript, attribution, .. } =
        within::<RT, _>(CALL_TIMEOUT, held).await?.into_inner();
    let part = part.ok_or_else(part_not_found)?;
    match holder.offer(part.clone()).await?.outcome() {
        UploadOutcome::Unspecified => {
            let audio = fetch_audio(client, &part);
            holder.receive(part, audio, transcript, attribution).await.map(drop)
        }
        UploadOutcome::Stored if transcript.is_some() => {
            let request = PutTranscriptRequest { contact, started_ms, transcript };
            holder.put_transcript(request).await.map(drop)
        }
        _ => Ok(()),
    }
}

/// Reads a range of a peer's audio, yielding to Raft's traffic.
pub(super) async fn fetch_range<RT: AsyncRuntime>(
    mut client: HolderClient<RT>,
    range: ReadRecordingRequest,
) -> Result<Bytes, Status> {
    let chunks = within::<RT, _>(CALL_TIMEOUT, client.copy_audio(range)).await?;
    assets::receive::<RT>(chunks.into_inner(), RANGE_BYTES_MAX).await
}

fn fetch_audio<RT: AsyncRuntime>(client: HolderClient<RT>, part: &RecordingPart) -> AudioStream {
    let (contact, started_ms, length) = (part.contact.clone(), part.started_ms, RANGE_BYTES_MAX);
    let ranges = stream::iter((0..part.bytes).step_by(length as usize)).then(move |offset| {
        let request = ReadRecordingRequest { contact: contact.clone(), started_ms, offset, length };
        fetch_range(client.clone(), request)
    });
    ranges.boxed()
}

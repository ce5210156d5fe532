//! Copies parts and transcripts from the other holders.
//!
//! A holder polls each peer's changes. After either has restarted, the changes begin with all of
//! the peer's parts, so one mechanism covers new uploads, downtime and new holders. Parts are copied
//! one at a time and newest first, so a backfill does not delay today's calls.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use futures::{StreamExt, stream};
use openraft_rt::{AsyncRuntime, Instant as _};
use proto::api::v1::{PutTranscriptRequest, ReadRecordingRequest, UploadOutcome};
use proto::peer::v1::recording_holder_client::RecordingHolderClient;
use proto::peer::v1::{ChangeCursor, GetPartRequest, HeldPart};
use proto::stored::v1::RecordingPart;
use storage::recordings::{PartKey, RecordingStore};
use tonic::{Code, Status};

use super::holder::{AudioStream, CHANGES_PER_PAGE, Holder};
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
}

pub(super) async fn run<RT: AsyncRuntime>(holder: Arc<Holder<RT>>) {
    let peers = Holders { node: holder.node.clone(), local: None };
    let mut progress = BTreeMap::<NodeId, PeerProgress>::new();
    let (mut damage_count, mut next_warning, mut is_busy) = (0, RT::Instant::now(), false);
    loop {
        if !std::mem::take(&mut is_busy) {
            RT::sleep(POLL_INTERVAL).await;
        }
        let Some(store) = holder.store.get() else { continue };
        // Listing everything again finds a replacement for a damaged part.
        if damage_count != store.damage_count() {
            damage_count = store.damage_count();
            progress.clear();
        }
        let mut links = peers.nearest_first();
        let members: BTreeSet<_> = links.iter().map(|link| link.node).collect();
        progress.retain(|node, _| members.contains(node));
        links.retain(|link| !link.is_suspect);
        for link in links {
            let HolderTransport::Remote(client, _) = &link.transport else { continue };
            match progress.entry(link.node).or_default().advance(&holder, store, client).await {
                Ok(has_more) => is_busy |= has_more,
                Err(status) if RT::Instant::now() >= next_warning => {
                    next_warning = RT::Instant::now() + WARNING_INTERVAL;
                    let (node, why) = (link.node, status.message());
                    tracing::warn!(node, why, "recording replication failed; will retry");
                }
                Err(_) => {}
            }
        }
        // Peers mostly offer the same parts, so a sum would count them repeatedly.
        let missing = progress.values().map(|peer| peer.missing.len() + peer.failed.len()).max();
        holder.status.missing_parts.store(missing.unwrap_or(0) as u64, Ordering::Relaxed);
    }
}

fn is_missing(store: &RecordingStore, key: &PartKey, has_transcript: bool) -> bool {
    store.get(key).is_none_or(|own| own.is_damaged || (has_transcript && !own.has_transcript()))
}

impl PeerProgress {
    /// Reads a page of the peer's changes or, after the last page, copies parts for one turn.
    /// Returns whether more work is ready.
    async fn advance<RT: AsyncRuntime>(
        &mut self,
        holder: &Arc<Holder<RT>>,
        store: &RecordingStore,
        client: &HolderClient<RT>,
    ) -> Result<bool, Status> {
        let page = within::<RT, _>(CALL_TIMEOUT, client.clone().list_changes(self.cursor)).await?;
        let page = page.into_inner();
        for change in &page.changes {
            let key = parse_key(&change.contact, change.started_ms)?;
            if is_missing(store, &key, change.has_transcript) {
                self.failed.remove(&key);
                self.missing.insert(key, change.has_transcript);
            }
        }
        self.cursor = page.next.unwrap_or_default();
        if page.changes.len() >= CHANGES_PER_PAGE {
            return Ok(true);
        }
        if self.missing.is_empty() {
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
            if is_missing(store, &key, has_transcript)
                && let Err(status) = copy(holder, client.clone(), &key).await
                && status.code() != Code::NotFound
            {
                self.failed.insert(key, has_transcript);
                return Err(status);
            }
        }
        Ok(!self.missing.is_empty())
    }
}

/// Copies whatever this holder lacks of a part, unless its own rules discard the part.
async fn copy<RT: AsyncRuntime>(
    holder: &Arc<Holder<RT>>,
    mut client: HolderClient<RT>,
    key: &PartKey,
) -> Result<(), Status> {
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

fn fetch_audio<RT: AsyncRuntime>(client: HolderClient<RT>, part: &RecordingPart) -> AudioStream {
    let (contact, started_ms, length) = (part.contact.clone(), part.started_ms, RANGE_BYTES_MAX);
    let ranges = stream::iter((0..part.bytes).step_by(length as usize)).then(move |offset| {
        let request = ReadRecordingRequest { contact: contact.clone(), started_ms, offset, length };
        let mut client = client.clone();
        async move {
            let chunks = within::<RT, _>(CALL_TIMEOUT, client.copy_audio(request)).await?;
            assets::receive::<RT>(chunks.into_inner(), length).await
        }
    });
    ranges.boxed()
}

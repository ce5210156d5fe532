//! Backfill of events and dashboard snapshots (screens) between peers.
//!
//! A new or returning node fetches what it missed, newest first, and votes and serves in the
//! meantime. Received data is persisted, so an interrupted backfill resumes.

use std::collections::{BTreeMap, BTreeSet};
use std::pin::pin;
use std::time::Duration;

use acd::time::LogTime;
use bytes::{Bytes, BytesMut};
use futures::stream::{self, BoxStream};
use futures::{Stream, StreamExt};
use openraft_rt::AsyncRuntime;
use proto::peer::v1;
use proto::peer::v1::peer_client::PeerClient;
use proto::stored::v1::ScreenMinute;
use storage::events::{BlockHeader, EventBlock, EventGap};
use tonic::{Code, Status};

use super::compression::{compress, decompress};
use super::{PeerService, error_status, refused};
use crate::peers::Pacer;
use crate::rpc::Channel;

/// Interval between scans for gaps in the stored events and dashboard snapshots that a peer may be
/// able to fill.
const BACKFILL_INTERVAL: Duration = Duration::from_secs(60);
/// Interval between checks for a gap in the dashboard snapshots that has just ended.
const RECENT_GAP_INTERVAL: Duration = Duration::from_secs(3);
/// Maximum number of times that the dashboard snapshot backfill interval doubles while a peer is
/// unreachable (to about an hour). Backoff matters because the reachable peers resend whole hours
/// on every attempt.
const BACKOFF_DOUBLINGS_MAX: u32 = 6;
/// Size of a batch of backfilled data written at once, in bytes.
const BACKFILL_BATCH_BYTES: usize = 8 << 20;
/// Maximum size of an event block, in bytes. A single log entry can produce 100,000 events.
const BLOCK_BYTES_MAX: usize = 256 << 20;
/// Maximum number of hours of dashboard snapshots per backfill request.
const HOURS_MAX: usize = 1_000;

impl<RT: AsyncRuntime> PeerService<RT> {
    // -- Serving peers ----------------------------------------------------------------------------

    /// Streams the events of a log range block by block, newest first.
    pub(super) fn stream_events_backwards(
        &self,
        request: v1::FetchEventsRequest,
        pacer: Pacer<RT>,
    ) -> BoxStream<'static, Result<v1::EventsChunk, Status>> {
        let v1::FetchEventsRequest { from, to, since_ms, accepts_compression } = request;
        let (events, state) = (self.events.clone(), self.state.clone());
        let blocks = stream::unfold(Some(to), move |to| {
            let (events, state) = (events.clone(), state.clone());
            async move {
                let to = to?;
                // Sampled before the read, so that later entries are not mistaken for a gap.
                let applied = state.last_applied();
                let read = RT::spawn_blocking(move || {
                    let block = events.last_block(from..=to, LogTime(since_ms), applied)?;
                    Some((block.header(), encode_block(&block, accepts_compression)))
                });
                let (header, encoded) = read.await.ok()??;
                let next = header.from.checked_sub(1).filter(|next| *next >= from);
                Some((encoded, next))
            }
        });
        let chunks = blocks.flat_map(move |encoded| match encoded {
            Ok(block) => split_block(block, pacer.clone()).map(Ok).left_stream(),
            Err(status) => stream::iter([Err(status)]).right_stream(),
        });
        Box::pin(chunks)
    }

    pub(super) fn stream_screens(
        &self,
        request: v1::FetchScreensRequest,
        pace: Pacer<RT>,
    ) -> BoxStream<'static, Result<v1::ScreensChunk, Status>> {
        let (screens, store) = (self.dashboard_snapshots.clone(), self.dashboard_snapshots.clone());
        let mut requested = request.hours_ms;
        requested.truncate(HOURS_MAX);
        // Filter first: a new node requests a whole month, of which perhaps one hour exists, and
        // each blocking call occupies a thread.
        let stored = async move {
            RT::spawn_blocking(move || store.filter_stored_hours(requested))
                .await
                .unwrap_or_default()
        };
        let hours = stream::once(stored).flat_map(stream::iter);
        let minutes =
            hours.then(move |hour| {
                let screens = screens.clone();
                async move {
                    RT::spawn_blocking(move || screens.minutes(hour)).await.unwrap_or_default()
                }
            });
        let chunks = minutes.flat_map(stream::iter).then(move |minute| {
            let pace = pace.clone();
            async move {
                pace.throttle(minute.screens.len()).await;
                Ok(v1::ScreensChunk { minutes: vec![minute] })
            }
        });
        Box::pin(chunks)
    }

    // -- Backfilling this node --------------------------------------------------------------------

    /// Backfills missing events. Never returns.
    pub async fn backfill_events(&self) {
        // Set once all peers have responded without the oldest events, meaning no node has them.
        let mut begins_at = None;
        loop {
            let now = self.state.view().centre().now();
            let gaps = if self.has_disk_space().await { self.events.gaps(now) } else { Vec::new() };
            let gaps = gaps.into_iter();
            let gaps = gaps.filter(|gap| !gap.is_oldest || begins_at != Some(*gap.range.end()));
            let mut has_come = false;
            for gap in gaps.collect::<Vec<_>>() {
                let (come, are_all_asked) =
                    self.backfill_gap(&gap, self.events.retention_start(now)).await;
                has_come |= come;
                if gap.is_oldest && !come && are_all_asked {
                    begins_at = Some(*gap.range.end());
                }
            }
            // After progress, retry immediately: another node may be able to fill the remaining
            // gap.
            if !has_come {
                drop(RT::timeout(BACKFILL_INTERVAL, pin!(self.events.wait_gap())).await);
            }
        }
    }

    /// Asks each peer in turn for the events missing from the local store in `gap`. Returns whether
    /// any events arrived, and whether all queried peers responded.
    async fn backfill_gap(&self, gap: &EventGap, since: LogTime) -> (bool, bool) {
        let (mut has_come, mut have_answered) = (false, true);
        for (node, member) in self.directory.other_members() {
            let peer = self.peers.bulk_client(node, &member);
            match self.fetch_events(peer, gap, since).await {
                Ok(0) => {}
                Ok(blocks) => {
                    tracing::info!(node, blocks, range = ?gap.range, "fetched missing events from peer");
                    has_come = true;
                    break;
                }
                // The peer runs an older release without this store.
                Err(status) if status.code() == Code::Unimplemented => {}
                Err(why) => {
                    tracing::debug!(node, %why, "failed to fetch events from peer");
                    have_answered = false;
                }
            }
        }
        (has_come, have_answered)
    }

    /// Fetches the events of a gap from a peer, newest first, as far back as the peer has them.
    /// Returns the number of blocks stored.
    async fn fetch_events(
        &self,
        mut peer: PeerClient<Channel<RT>>,
        gap: &EventGap,
        since: LogTime,
    ) -> Result<usize, Status> {
        let (from, to) = (*gap.range.start(), *gap.range.end());
        let wanted =
            v1::FetchEventsRequest { from, to, since_ms: since.0, accepts_compression: true };
        let mut chunks = peer.fetch_events(wanted).await?.into_inner();
        let (mut blocks, mut bytes, mut filled) = (Vec::new(), 0, 0);
        let mut data = BytesMut::new();
        let outcome = loop {
            let chunk = match chunks.message().await {
                Ok(Some(chunk)) => chunk,
                Ok(None) => break Ok(()),
                // Blocks received before the error are still valid.
                Err(status) => break Err(status),
            };
            if data.len() + chunk.data.len() > BLOCK_BYTES_MAX {
                break Err(refused("event block is too large"));
            }
            data.extend_from_slice(&chunk.data);
            let Some(head) = chunk.head else { continue };
            let (header, whole) = (BlockHeader::decode_stored(&head), data.split().freeze());
            let is_compressed = chunk.is_compressed;
            let decoded = RT::spawn_blocking(move || decode_block(header, whole, is_compressed));
            let block = match decoded.await.map_err(error_status)? {
                Ok(block) => block,
                Err(status) => break Err(status),
            };
            bytes += block.bytes().len();
            blocks.push(block);
            if bytes >= BACKFILL_BATCH_BYTES {
                filled += self.write_events(std::mem::take(&mut blocks)).await?;
                bytes = 0;
                if !self.has_disk_space().await || gap.is_oldest && !self.events.has_space() {
                    break Ok(());
                }
            }
        };
        filled += self.write_events(blocks).await?;
        outcome.map(|()| filled).or_else(|status| if filled > 0 { Ok(filled) } else { Err(status) })
    }

    /// Stores event blocks that arrived newest first. They need not be contiguous.
    async fn write_events(&self, mut blocks: Vec<EventBlock>) -> Result<usize, Status> {
        blocks.reverse();
        let (events, count) = (self.events.clone(), blocks.len());
        let written = RT::spawn_blocking(move || {
            let follow = |a: &EventBlock, b: &EventBlock| {
                a.header().to.checked_add(1) == Some(b.header().from)
            };
            blocks.chunk_by(follow).rev().try_for_each(|run| events.backfill(run.to_vec()))
        });
        let written = written.await;
        written.map_err(error_status)?.map_err(error_status)?;
        Ok(count)
    }

    /// Backfills missing dashboard snapshots from peers. Never returns.
    pub async fn backfill_dashboard_snapshots(&self) {
        futures::future::join(self.backfill_incomplete_hours(), self.backfill_recent_gaps()).await;
    }

    /// Fetches the dashboard snapshots of an outage as soon as this node is back.
    async fn backfill_recent_gaps(&self) {
        loop {
            RT::sleep(RECENT_GAP_INTERVAL).await;
            let hours = self.dashboard_snapshots.take_interrupted_hours();
            if !hours.is_empty() && self.has_disk_space().await {
                self.backfill_hours(&hours).await;
            }
        }
    }

    /// Periodically fetches the hours that lack several minutes of dashboard snapshots.
    async fn backfill_incomplete_hours(&self) {
        // Per hour, the minutes held after all peers were queried. No peer has more.
        let mut requested: BTreeMap<u64, u32> = BTreeMap::new();
        let mut backoff = Backoff::default();
        loop {
            let replaced = pin!(self.state.replaced());
            let now = self.state.view().centre().now();
            let mut missing = self.incomplete_dashboard_hours(now).await;
            missing.retain(|(hour, minutes)| requested.get(hour) != Some(minutes));
            let hours: Vec<_> = missing.iter().map(|(hour, _)| *hour).collect();
            // There is no log time until the first entry is applied.
            let may_ask = now.0 > 0 && !hours.is_empty() && self.has_disk_space().await;
            if may_ask && backoff.tick(&hours) {
                let have_answered = self.backfill_hours(&hours).await;
                backoff.record_backfill(&hours, have_answered);
                if have_answered {
                    requested.retain(|hour, _| hours.last().is_some_and(|oldest| hour >= oldest));
                    let left = self.incomplete_dashboard_hours(now).await.into_iter();
                    requested.extend(left.filter(|(hour, _)| hours.contains(hour)));
                }
            }
            // After a restart the log provides the time almost immediately. A node that fell behind
            // gets it from a snapshot.
            let pause = if now.0 > 0 { BACKFILL_INTERVAL } else { BACKFILL_INTERVAL / 60 };
            RT::select2(replaced, RT::sleep(pause)).await;
        }
    }

    /// Returns the hours in which some minutes lack a dashboard snapshot. Runs on a blocking thread
    /// because the store stays locked while writing a file.
    async fn incomplete_dashboard_hours(&self, now: LogTime) -> Vec<(u64, u32)> {
        let screens = self.dashboard_snapshots.clone();
        // An error means the node is shutting down.
        RT::spawn_blocking(move || screens.incomplete_hours(now)).await.unwrap_or_default()
    }

    /// Fetches the dashboard snapshots of `hours` from every peer. Returns `true` if all peers
    /// responded.
    async fn backfill_hours(&self, hours: &[u64]) -> bool {
        let mut have_answered = true;
        for (node, member) in self.directory.other_members() {
            let peer = self.peers.bulk_client(node, &member);
            match self.fetch_screens(peer, hours).await {
                Ok(0) => {}
                Ok(minutes) => {
                    tracing::info!(node, minutes, "fetched dashboard snapshots from peer")
                }
                // The peer runs an older release without this store.
                Err(status) if status.code() == Code::Unimplemented => {}
                Err(why) => {
                    tracing::debug!(node, %why, "failed to fetch dashboard snapshots from peer");
                    have_answered = false;
                }
            }
        }
        have_answered
    }

    async fn fetch_screens(
        &self,
        mut peer: PeerClient<Channel<RT>>,
        hours: &[u64],
    ) -> Result<usize, Status> {
        let wanted = v1::FetchScreensRequest { hours_ms: hours.to_vec() };
        let mut chunks = peer.fetch_screens(wanted).await?.into_inner();
        let (mut minutes, mut bytes, mut filled) = (Vec::new(), 0, 0);
        while let Some(chunk) = chunks.message().await? {
            bytes += chunk.minutes.iter().map(|minute| minute.screens.len()).sum::<usize>();
            minutes.extend(chunk.minutes);
            if bytes >= BACKFILL_BATCH_BYTES {
                filled += self.write_screens(std::mem::take(&mut minutes)).await?;
                bytes = 0;
            }
        }
        Ok(filled + self.write_screens(minutes).await?)
    }

    async fn write_screens(&self, minutes: Vec<ScreenMinute>) -> Result<usize, Status> {
        let screens = self.dashboard_snapshots.clone();
        let written = RT::spawn_blocking(move || screens.backfill(minutes)).await;
        written.map_err(error_status)?.map_err(error_status)
    }
}

/// Exponential backoff for dashboard snapshot backfill while a peer is unreachable.
#[derive(Default)]
struct Backoff {
    /// Number of consecutive backfill attempts in which some peer did not respond.
    failures: u32,
    /// Backfill intervals elapsed since the last attempt.
    intervals_elapsed: u32,
    /// The hours of dashboard snapshots requested in the last backfill attempt.
    hours: BTreeSet<u64>,
}

impl Backoff {
    /// Counts one backfill interval and returns whether to request the dashboard snapshots of
    /// `hours` now. Hours not covered by the last attempt bypass the backoff, since the reachable
    /// peers may have them.
    fn tick(&mut self, hours: &[u64]) -> bool {
        self.intervals_elapsed += 1;
        let doubled = self.failures.saturating_sub(1).min(BACKOFF_DOUBLINGS_MAX);
        self.intervals_elapsed >= 2_u32.pow(doubled)
            || hours.iter().any(|hour| !self.hours.contains(hour))
    }

    fn record_backfill(&mut self, hours: &[u64], have_answered: bool) {
        let failures = if have_answered { 0 } else { self.failures + 1 };
        *self = Self { failures, intervals_elapsed: 0, hours: hours.iter().copied().collect() };
    }
}

/// Encodes an event block as a single message. Blocks while it compresses.
fn encode_block(block: &EventBlock, is_compressed: bool) -> Result<v1::EventsChunk, Status> {
    let data = if is_compressed { compress(block.bytes())? } else { block.bytes().clone() };
    Ok(v1::EventsChunk { head: Some(block.header().to_stored()), data, is_compressed })
}

/// Verifies a received event block. Blocks while it decompresses.
fn decode_block(
    header: BlockHeader,
    data: Bytes,
    is_compressed: bool,
) -> Result<EventBlock, Status> {
    let bytes = if is_compressed { decompress(&data, BLOCK_BYTES_MAX)? } else { data };
    EventBlock::verified(header, bytes).ok_or_else(|| refused("received a corrupt event block"))
}

/// Splits an encoded event block into messages sized for the link's current throughput.
fn split_block<RT: AsyncRuntime>(
    block: v1::EventsChunk,
    pacer: Pacer<RT>,
) -> impl Stream<Item = v1::EventsChunk> + Send + 'static {
    let v1::EventsChunk { head, data, is_compressed } = block;
    stream::unfold(Some(data), move |rest| {
        let pacer = pacer.clone();
        async move {
            let mut rest = rest?;
            let data = rest.split_to(rest.len().min(pacer.chunk_bytes()));
            pacer.throttle(data.len()).await;
            let is_last = rest.is_empty();
            let chunk = v1::EventsChunk { head: head.filter(|_| is_last), data, is_compressed };
            Some((chunk, (!is_last).then_some(rest)))
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn event_blocks_are_compressed_only_on_request() {
        let bytes = Bytes::from("event ".repeat(1_000));
        let head = proto::stored::v1::EventBlockHead {
            length: bytes.len() as u32,
            checksum: xxhash_rust::xxh3::xxh3_64(&bytes),
            ..Default::default()
        };
        let header = BlockHeader::decode_stored(&head);
        let block = EventBlock::verified(header, bytes.clone()).unwrap();
        for is_compressed in [false, true] {
            let sent = encode_block(&block, is_compressed).unwrap();
            assert_eq!(sent.data.len() < bytes.len(), is_compressed);
            let received = decode_block(header, sent.data, sent.is_compressed).unwrap();
            assert_eq!(received.bytes(), &bytes);
        }
    }

    #[test]
    fn screen_backfill_backs_off_except_for_new_gaps() {
        let mut backoff = Backoff::default();
        let hours = [7, 6, 5];
        for pauses in [1, 1, 2, 4, 8, 16, 32, 64, 64] {
            assert_eq!((1..).find(|_| backoff.tick(&hours)), Some(pauses));
            backoff.record_backfill(&hours, false);
        }
        assert!(!backoff.tick(&hours[..2]), "the oldest entries have expired");
        assert!(backoff.tick(&[9, 7]));
        backoff.record_backfill(&hours, true);
        assert!(backoff.tick(&hours));
    }
}

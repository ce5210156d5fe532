//! Backfill of records between peers.
//!
//! A new or returning node receives the state as a snapshot, then fetches the records that precede
//! it, newest first. It votes and serves in the meantime. Received records are persisted in
//! segments, so an interrupted backfill resumes. Each message is compressed if the caller accepts
//! that.

use std::ops::RangeInclusive;
use std::time::Duration;

use acd::alarm::DISK_FREE_PERCENT_MIN;
use acd::time::LogTime;
use futures::stream::{self, BoxStream};
use futures::{Stream, StreamExt, future};
use openraft_rt::{AsyncRuntime, Instant as _};
use prost::Message;
use proto::peer::v1;
use proto::peer::v1::peer_client::PeerClient;
use storage::records::{LoggedRecord, Period, SegmentInfo};
use time::OffsetDateTime;
use tonic::Status;

use super::compression::{compress, decompress};
use super::{PeerService, error_status, refused};
use crate::environment::DiskSpace;
use crate::peers::{Pacer, convert};
use crate::raft::NodeId;
use crate::rpc::Channel;

/// Interval between attempts to fetch missing records from peers while no peer has any of them.
const BACKFILL_INTERVAL: Duration = Duration::from_secs(2);
/// Delay before retrying the backfill of an unavailable log range while other ranges are still
/// arriving. It is long because a node that is down delays every request.
const RANGE_RETRY_DELAY: Duration = Duration::from_secs(60);
/// Interval between warnings that this node still lacks records, which it must backfill from peers.
const LOG_INTERVAL: Duration = Duration::from_secs(60);
/// Maximum size of a decompressed message, in bytes. A single record can have 16 MiB.
const DECOMPRESSED_BYTES_MAX: usize = 32 << 20;

/// A peer's response to a request for the records of a log range.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum RangeResponse {
    Records,
    Nothing,
}

/// Records fetched from a peer that have not yet been written to a segment file.
struct ReceivedRecords {
    wanted: RangeInclusive<u64>,
    /// The first log index covered by the segment file that these records will form.
    from: u64,
    records: Vec<LoggedRecord>,
}

impl ReceivedRecords {
    fn new(wanted: RangeInclusive<u64>) -> Self {
        Self { from: *wanted.start(), wanted, records: Vec::new() }
    }

    /// Adds a chunk. Returns the segment's last log index if the segment is now complete. Blocks
    /// while it decodes the chunk.
    fn add(&mut self, chunk: v1::RecordsChunk) -> Result<Option<u64>, Status> {
        let v1::RecordsChunk { from, mut records, covered_to, compressed, .. } = chunk;
        let to = covered_to.unwrap_or(from);
        if from > to || !self.wanted.contains(&from) || !self.wanted.contains(&to) {
            return Err(refused("the records cover a different log range than requested"));
        }
        if !compressed.is_empty() {
            let encoded = decompress(&compressed, DECOMPRESSED_BYTES_MAX)?;
            records = v1::RecordsChunk::decode(encoded).map_err(refused)?.records;
        }
        // The peer may lack the earlier entries.
        self.from = self.from.max(from);
        let records = records.into_iter().map(convert::record_from_wire);
        let records: Vec<_> = records.collect::<Result<_, _>>().map_err(refused)?;
        self.records.extend(records);
        Ok(covered_to)
    }

    /// Returns the last log index whose records are known to be complete after a dropped
    /// connection. The newest entry is excluded because it may have more records.
    fn complete_to(&self) -> Option<u64> {
        let to = self.records.last()?.index.checked_sub(1)?;
        (to >= self.from).then_some(to)
    }

    /// Removes and returns the records up to and including log index `to`, with the log range that
    /// they cover.
    fn take(&mut self, to: u64) -> (RangeInclusive<u64>, Vec<LoggedRecord>) {
        let mut records = std::mem::take(&mut self.records);
        records.retain(|record| record.index <= to);
        (std::mem::replace(&mut self.from, to.saturating_add(1))..=to, records)
    }
}

impl<RT: AsyncRuntime> PeerService<RT> {
    // -- Serving peers ----------------------------------------------------------------------------

    /// Streams the records of a log range, segment by segment.
    pub(super) async fn stream_records(
        &self,
        request: v1::FetchRecordsRequest,
        pacer: Pacer<RT>,
    ) -> Result<BoxStream<'static, Result<v1::RecordsChunk, Status>>, Status> {
        let v1::FetchRecordsRequest { from, to, latest, accepts_compression } = request;
        if latest {
            return self.stream_latest_records(from..=to, accepts_compression, pacer).await;
        }
        if self.records.is_missing(from) {
            // Older releases assume that anything before the first record received was deleted.
            return Err(error_status("this node is still fetching these records"));
        }
        let within = |segment: &SegmentInfo| segment.from.max(from)..=segment.to.min(to);
        let mut ranges: Vec<_> = self.records.segments().iter().map(within).collect();
        ranges.retain(|range| !range.is_empty());
        let store = self.records.clone();
        // Read one segment at a time to bound memory use.
        let chunks = stream::iter(ranges).then(move |range| {
            let (store, pacer) = (store.clone(), pacer.clone());
            async move {
                let covered = range.clone();
                let records = RT::spawn_blocking(move || store.records(range)).await;
                match records.map_err(error_status).and_then(|read| read.map_err(error_status)) {
                    Ok(records) => {
                        split_records(records, covered, accepts_compression, pacer).left_stream()
                    }
                    Err(status) => stream::iter([Err(status)]).right_stream(),
                }
            }
        });
        Ok(Box::pin(chunks.flatten()))
    }

    /// Streams the newest locally readable records of a log range.
    async fn stream_latest_records(
        &self,
        range: RangeInclusive<u64>,
        is_compressed: bool,
        pacer: Pacer<RT>,
    ) -> Result<BoxStream<'static, Result<v1::RecordsChunk, Status>>, Status> {
        let to = *range.end();
        let store = self.records.clone();
        let read = RT::spawn_blocking(move || store.latest_records(range)).await;
        if let Some((range, records)) = read.map_err(error_status)?.map_err(error_status)? {
            return Ok(Box::pin(split_records(records, range, is_compressed, pacer)));
        }
        if to <= self.state.last_applied() && !self.records.is_missing(to) {
            // The records are only in memory. A snapshot flushes them in time for the peer's retry.
            self.raft.trigger().snapshot().await.map_err(error_status)?;
        }
        Ok(Box::pin(stream::empty()))
    }

    // -- Backfilling this node --------------------------------------------------------------------

    /// Backfills missing records and logs the missing period once a minute. Never returns.
    pub async fn backfill_records(&self) {
        future::join(self.fetch_missing(), self.log_missing_records()).await;
    }

    async fn fetch_missing(&self) {
        // Ranges that no peer had, with the time of the attempt.
        let mut in_vain: Vec<(RangeInclusive<u64>, RT::Instant)> = Vec::new();
        let mut source = None;
        loop {
            let mut missing = self.records.missing();
            if missing.is_empty() {
                self.records.wait_gap().await;
                continue;
            }
            let now = RT::Instant::now();
            in_vain.retain(|(_, at)| now.saturating_duration_since(*at) < RANGE_RETRY_DELAY);
            missing.retain(|range| in_vain.iter().all(|(other, _)| other != range));
            let has_room = self.has_disk_space().await;
            // Newest first, since recent records are queried most.
            let Some(range) = missing.pop().filter(|_| has_room) else {
                RT::sleep(BACKFILL_INTERVAL).await;
                in_vain.clear();
                continue;
            };
            if !self.backfill_range(range.clone(), &mut source).await {
                in_vain.push((range, now));
            }
        }
    }

    async fn log_missing_records(&self) {
        loop {
            if let Some(Period { from, to }) = self.records.missing_period() {
                let to = to.min(self.state.view().centre().now());
                let (from, to) = (format_time(from), format_time(to));
                match self.has_disk_space().await {
                    true => tracing::info!(
                        from,
                        to,
                        "still fetching older records from peers; this node's reports for the \
                         period are incomplete"
                    ),
                    false => tracing::warn!(
                        from,
                        to,
                        "cannot fetch missing older records: not enough disk space"
                    ),
                }
            }
            RT::sleep(LOG_INTERVAL).await;
        }
    }

    /// Returns whether the disk has enough free space to backfill missing history from peers. The
    /// node can run without that history, but not with a full disk.
    pub(super) async fn has_disk_space(&self) -> bool {
        let is_enough = |DiskSpace { free, size }| free >= size / 100 * DISK_FREE_PERCENT_MIN;
        self.vitals.disk_space.measure_now::<RT>().await.is_none_or(is_enough)
    }

    /// Fetches the newest records of a missing range from any peer that has them. Returns `true` if
    /// records arrived or, if no peer has any, the whole range has expired.
    ///
    /// `source` tracks the last peer that supplied records, which is tried first.
    async fn backfill_range(
        &self,
        range: RangeInclusive<u64>,
        source: &mut Option<NodeId>,
    ) -> bool {
        let leader = self.raft.current_leader().await;
        let mut members = self.directory.other_members();
        // Try the leader last to keep load off it.
        members.sort_by_key(|(node, _)| (Some(*node) != *source, Some(*node) == leader));
        let mut have_answered = true;
        for (node, member) in members {
            let peer = self.peers.bulk_client(node, &member);
            match self.fetch_latest(peer, range.clone()).await {
                Ok(RangeResponse::Records) => {
                    *source = Some(node);
                    return true;
                }
                Ok(RangeResponse::Nothing) => {}
                Err(why) => {
                    tracing::debug!(node, %why, "failed to fetch records from peer");
                    have_answered = false;
                }
            }
        }
        if !have_answered || !self.records.has_gap_expired(&range) {
            return false;
        }
        tracing::info!(?range, "missing records are past their retention period");
        match self.store_records(range, Vec::new()).await {
            Ok(()) => true,
            Err(error) => {
                tracing::warn!(%error, "failed to write fetched records");
                false
            }
        }
    }

    /// Fetches the newest records of `range` from a peer. Records received before an error are
    /// kept.
    async fn fetch_latest(
        &self,
        mut peer: PeerClient<Channel<RT>>,
        range: RangeInclusive<u64>,
    ) -> Result<RangeResponse, Status> {
        let (from, to) = (*range.start(), *range.end());
        let wanted = v1::FetchRecordsRequest { from, to, latest: true, accepts_compression: true };
        let mut chunks = peer.fetch_records(wanted).await?.into_inner();
        let mut arriving = ReceivedRecords::new(range);
        let mut sent = RangeResponse::Nothing;
        loop {
            let (complete_to, cut) = match chunks.message().await {
                Ok(Some(chunk)) if chunk.deleted => return Ok(sent),
                Ok(Some(chunk)) => {
                    let decoded = RT::spawn_blocking(move || (arriving.add(chunk), arriving));
                    let (added, received) = decoded.await.map_err(error_status)?;
                    arriving = received;
                    (added?, None)
                }
                Ok(None) => return Ok(sent),
                Err(status) => (arriving.complete_to(), Some(status)),
            };
            if let Some(to) = complete_to {
                let (range, records) = arriving.take(to);
                self.store_records(range, records).await?;
                sent = RangeResponse::Records;
            }
            match cut {
                Some(status) if sent == RangeResponse::Nothing => return Err(status),
                Some(_) => return Ok(sent),
                None => {}
            }
        }
    }

    async fn store_records(
        &self,
        range: RangeInclusive<u64>,
        records: Vec<LoggedRecord>,
    ) -> Result<(), Status> {
        let store = self.records.clone();
        let started = RT::Instant::now();
        let written = RT::spawn_blocking(move || store.write_segment(range, records)).await;
        written.map_err(error_status)?.map_err(error_status)?;
        // Leave the disk to Raft at least half of the time.
        RT::sleep(RT::Instant::now().saturating_duration_since(started)).await;
        Ok(())
    }
}

/// Formats a log time in UTC for log messages.
fn format_time(at: LogTime) -> String {
    match OffsetDateTime::from_unix_timestamp((at.0 / 1_000) as i64) {
        Ok(time) if at.0 > 0 => {
            let (hour, minute, _) = time.to_hms();
            format!("{} {hour:02}:{minute:02} UTC", time.date())
        }
        _ => "the beginning".to_owned(),
    }
}

/// Splits the records of a range into messages sized for the link's current throughput.
fn split_records<RT: AsyncRuntime>(
    records: Vec<LoggedRecord>,
    range: RangeInclusive<u64>,
    is_compressed: bool,
    pacer: Pacer<RT>,
) -> impl Stream<Item = Result<v1::RecordsChunk, Status>> {
    let (from, to) = range.into_inner();
    stream::try_unfold(Some(records.into_iter()), move |rest| {
        let pacer = pacer.clone();
        async move {
            let Some(mut rest) = rest else { return Ok(None) };
            // Larger messages compress better. Even an incompressible one only fills the window.
            let target_bytes = pacer.chunk_bytes() * if is_compressed { 2 } else { 1 };
            let encode = move || (encode_chunk(&mut rest, target_bytes, is_compressed), rest);
            let (chunk, rest) = RT::spawn_blocking(encode).await.map_err(error_status)?;
            let is_last = rest.as_slice().is_empty();
            let chunk = v1::RecordsChunk { from, covered_to: is_last.then_some(to), ..chunk? };
            pacer.throttle(chunk.encoded_len()).await;
            Ok::<_, Status>(Some((chunk, (!is_last).then_some(rest))))
        }
    })
}

/// Encodes the next records, until they reach `target_bytes` before compression.
fn encode_chunk(
    rest: &mut impl Iterator<Item = LoggedRecord>,
    target_bytes: usize,
    is_compressed: bool,
) -> Result<v1::RecordsChunk, Status> {
    let (mut chunk, mut bytes) = (v1::RecordsChunk::default(), 0);
    while bytes < target_bytes
        && let Some(record) = rest.next()
    {
        let record = convert::record_to_wire(&record);
        bytes += record.encoded_len();
        chunk.records.push(record);
    }
    if !is_compressed || chunk.records.is_empty() {
        return Ok(chunk);
    }
    Ok(v1::RecordsChunk { compressed: compress(&chunk.encode_to_vec())?, ..Default::default() })
}

#[cfg(test)]
mod tests {
    use acd::command::ClusterCommand;
    use acd::ids::PrincipalId;
    use acd::record::{AuditRecord, Record};
    use openraft_rt_tokio::TokioRuntime;

    use super::*;

    fn record(index: u64, ordinal: u32) -> LoggedRecord {
        let olena = PrincipalId::new("olena").unwrap();
        let audit_record = AuditRecord::new(LogTime(1), olena, ClusterCommand::Tick.into());
        LoggedRecord {
            index,
            ordinal,
            timestamp: LogTime(1),
            record: Record::Audit(Box::new(audit_record)),
        }
    }

    #[tokio::test(start_paused = true)]
    async fn record_chunks_grow_with_link_throughput() {
        let pace = Pacer::<TokioRuntime>::new(Duration::from_millis(100));
        let all = (0..20_000).map(|index| record(index, 0)).collect();
        let mut chunks = Box::pin(split_records(all, 0..=19_999, false, pace.clone()));
        let mut counts = Vec::new();
        while let Some(chunk) = chunks.next().await {
            let chunk = chunk.unwrap();
            // Heartbeats are acknowledged immediately.
            pace.start_request().on_response();
            counts.push(chunk.records.len());
            assert_eq!(chunk.covered_to.is_some(), counts.iter().sum::<usize>() == 20_000);
        }
        assert!(counts[1] > counts[0] && counts[2] > counts[1], "{counts:?}");
    }

    #[tokio::test(start_paused = true)]
    async fn records_are_compressed_only_on_request() {
        let all: Vec<_> = (0..2_000).map(|index| record(index, 0)).collect();
        let mut sent_bytes = Vec::new();
        for is_compressed in [false, true] {
            let pacer = Pacer::<TokioRuntime>::new(Duration::from_millis(100));
            let chunks = split_records(all.clone(), 0..=2_500, is_compressed, pacer);
            let chunks: Vec<_> = chunks.map(Result::unwrap).collect().await;
            assert!(chunks.iter().all(|chunk| chunk.records.is_empty() == is_compressed));
            sent_bytes.push(chunks.iter().map(Message::encoded_len).sum::<usize>());
            let mut arriving = ReceivedRecords::new(0..=2_500);
            let ends: Vec<_> =
                chunks.into_iter().filter_map(|it| arriving.add(it).unwrap()).collect();
            assert_eq!(ends, [2_500]);
            assert_eq!(arriving.take(2_500).1, all);
        }
        assert!(sent_bytes[1] < sent_bytes[0] / 2, "{sent_bytes:?}");
    }

    #[test]
    fn records_received_before_disconnect_are_kept() {
        let chunk = |from, entries: &[(u64, u32)], covered_to| {
            let records = entries.iter().map(|(index, ordinal)| record(*index, *ordinal));
            let records = records.map(|record| convert::record_to_wire(&record)).collect();
            v1::RecordsChunk { from, records, covered_to, ..Default::default() }
        };
        let places = |records: &[LoggedRecord]| {
            records.iter().map(|record| (record.index, record.ordinal)).collect::<Vec<_>>()
        };
        // The peer has no records of entries 10 to 14.
        let mut arriving = ReceivedRecords::new(10..=30);
        assert_eq!(arriving.add(chunk(15, &[(16, 0), (18, 0)], None)).unwrap(), None);
        assert_eq!(arriving.add(chunk(15, &[(18, 1)], Some(20))).unwrap(), Some(20));
        let (range, records) = arriving.take(20);
        assert_eq!((range, places(&records)), (15..=20, vec![(16, 0), (18, 0), (18, 1)]));

        // Entry 24 may have more records.
        assert_eq!(arriving.complete_to(), None);
        assert_eq!(arriving.add(chunk(21, &[(22, 0), (24, 0)], None)).unwrap(), None);
        assert_eq!(arriving.complete_to(), Some(23));
        let (range, records) = arriving.take(23);
        assert_eq!((range, places(&records)), (21..=23, vec![(22, 0)]));
    }

    #[test]
    fn unrequested_records_are_rejected() {
        let covered =
            |from, to| v1::RecordsChunk { from, covered_to: Some(to), ..Default::default() };
        for (from, to) in [(9, 20), (31, 31), (10, 31), (20, 19)] {
            ReceivedRecords::new(10..=30).add(covered(from, to)).unwrap_err();
        }
        assert_eq!(ReceivedRecords::new(10..=30).add(covered(10, 30)).unwrap(), Some(30));
    }

    #[test]
    fn log_times_are_formatted_as_utc() {
        assert_eq!(format_time(LogTime(1_775_026_800_000)), "2026-04-01 07:00 UTC");
        assert_eq!(format_time(LogTime(0)), "the beginning");
    }
}

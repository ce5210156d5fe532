//! Probes that query peers for their clocks, log positions, state hashes, software versions and
//! links.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use acd::time::LogTime;
use futures::future::join_all;
use openraft_rt::{AsyncRuntime, Instant as _};
use proto::peer::v1::{ProbeRequest, ProbeResponse};
use proto::stored::v1 as stored;

use super::convert::{links_from_wire, ranges_from_wire};
use super::lines::{Lines, NodeLinks};
use super::members::{CA_KEY_HELD_HEADER, Directory, REMOVED_HEADER};
use super::network::Peers;
use super::starts::boot_number_in;
use super::vitals::Vitals;
use crate::raft::stored::log_id_from_stored;
use crate::raft::{LogId, NodeId};
use crate::seams::WallClock;

pub(super) const PROBE_TIMEOUT: Duration = Duration::from_millis(500);

/// Measurements from a peer's latest probe response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Reading {
    /// The peer's wall clock minus this node's, in ms, at the midpoint of the round trip.
    pub clock_offset_ms: i64,
    pub round_trip: Duration,
    /// The peer's last applied index.
    pub applied: u64,
    /// Number of entries that this node had applied when it sent the probe, but the peer had not
    /// when it responded.
    pub behind: u64,
    /// Whether the peer holds the cluster's CA key.
    pub keeps_authority: bool,
    pub vitals: Vitals,
}

/// A node's progress in merging its islands into the cluster.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct MergeStatus {
    /// The log time before which the node has no records left to merge, or `None` if unknown.
    pub until: Option<LogTime>,
    /// Whether the node holds an island that is not completely merged.
    pub has_island: bool,
}

/// Maximum stored length of a version string, in bytes.
const VERSION_BYTES_MAX: usize = 64;

/// The software that a node runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Program {
    /// The highest supported feature level.
    pub rules: u32,
    /// The release version. Empty if unknown.
    pub version: String,
}

impl Program {
    /// Describes this binary, with `rules` as its highest feature level.
    pub fn own(rules: u32) -> Self {
        Self { rules, version: env!("CARGO_PKG_VERSION").to_owned() }
    }

    fn of(answer: &ProbeResponse) -> Self {
        let is_proper = |c: &char| c.is_ascii_graphic();
        let version = answer.program.chars().filter(is_proper).take(VERSION_BYTES_MAX).collect();
        // A release that reports no feature level supports only level 1.
        Self { rules: answer.rules.unwrap_or(1), version }
    }
}

/// A function that returns the time elapsed since an event.
pub(super) type Age = Arc<dyn Fn() -> Duration + Send + Sync>;

pub(super) fn age_of<RT: AsyncRuntime>(event: RT::Instant) -> Age {
    Arc::new(move || RT::Instant::now().saturating_duration_since(event))
}

/// A peer's latest probe response.
#[derive(Clone)]
struct Heard {
    reading: Reading,
    program: Program,
    /// Log ranges whose records the peer cannot supply.
    lacking: Vec<RangeInclusive<u64>>,
    merge: MergeStatus,
    age: Age,
}

/// The entries that a member is known to have held.
#[derive(Clone, Copy, Debug, Default)]
struct HeldEntries {
    /// The last applied entry as of the previous response, at least a second ago. The lag is needed
    /// because a committed entry may be applied before it reaches the member's own disk.
    durable: Option<LogId>,
    /// The last applied entry as of the latest response.
    applied: Option<LogId>,
}

/// The latest probe results for all peers. Clones share state.
#[derive(Clone, Default)]
pub struct PeerProbes {
    readings: Arc<Mutex<BTreeMap<NodeId, Reading>>>,
    /// Each member's latest response, with its age.
    heard: Arc<Mutex<BTreeMap<NodeId, Heard>>>,
    /// Retained across a missed probe, because the hash comparison needs every vote.
    checkpoints: Arc<Mutex<BTreeMap<NodeId, (u64, u128)>>>,
    /// The entries that each member has held, for disk rollback detection.
    had: Arc<Mutex<BTreeMap<NodeId, HeldEntries>>>,
    /// The addresses at which this node's disk is running, if peers report it as cloned.
    runs_at: Arc<Mutex<Vec<String>>>,
    lines: Lines,
    removed: Arc<AtomicBool>,
    authority_is_kept: Arc<AtomicBool>,
}

/// Returns whether `status` is a removal notice from a member with this incarnation.
fn is_removal_notice(status: &tonic::Status, incarnation: u128) -> bool {
    let whose = status.metadata().get(REMOVED_HEADER).and_then(|whose| whose.to_str().ok());
    whose.and_then(|whose| u128::from_str_radix(whose, 16).ok()) == Some(incarnation)
}

/// Maximum deviation of a node's wall clock from the cluster median for the node to be eligible as
/// leader.
pub const CLOCK_ERROR_MAX_MS: i64 = 500;

impl PeerProbes {
    pub fn readings(&self) -> BTreeMap<NodeId, Reading> {
        self.readings.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Returns each member's latest reading and its age.
    pub fn heard(&self) -> BTreeMap<NodeId, (Reading, Duration)> {
        let heard = self.heard.lock().unwrap_or_else(PoisonError::into_inner);
        heard.iter().map(|(node, heard)| (*node, (heard.reading, (heard.age)()))).collect()
    }

    /// Returns the software of each member that has ever responded, with the age of its latest
    /// response.
    pub fn programs(&self) -> BTreeMap<NodeId, (Program, Duration)> {
        let heard = self.heard.lock().unwrap_or_else(PoisonError::into_inner);
        let program = |heard: &Heard| (heard.program.clone(), (heard.age)());
        heard.iter().map(|(node, heard)| (*node, program(heard))).collect()
    }

    /// Returns the log ranges whose records each member cannot supply, as last reported.
    pub fn missing_record_ranges(&self) -> BTreeMap<NodeId, Vec<RangeInclusive<u64>>> {
        let heard = self.heard.lock().unwrap_or_else(PoisonError::into_inner);
        heard.iter().map(|(node, heard)| (*node, heard.lacking.clone())).collect()
    }

    /// Returns the merge status and applied index from a member's latest response, and the age of
    /// that response.
    pub fn merge_status(&self, node: NodeId) -> Option<(MergeStatus, u64, Duration)> {
        let heard = self.heard.lock().unwrap_or_else(PoisonError::into_inner);
        heard.get(&node).map(|heard| (heard.merge, heard.reading.applied, (heard.age)()))
    }

    /// Returns a member's software, as last reported.
    pub fn program(&self, node: NodeId) -> Option<Program> {
        let heard = self.heard.lock().unwrap_or_else(PoisonError::into_inner);
        heard.get(&node).map(|heard| heard.program.clone())
    }

    /// Returns the links from this node to its peers.
    pub fn lines(&self) -> NodeLinks {
        self.lines.own()
    }

    /// Returns the links of each reachable peer, with the age of its report.
    pub fn peer_links(&self) -> BTreeMap<NodeId, (NodeLinks, Duration)> {
        self.lines.reported()
    }

    /// Records a probe received from a peer.
    pub(crate) fn called<RT: AsyncRuntime>(&self, node: NodeId) {
        self.lines.called(node, age_of::<RT>(RT::Instant::now()));
    }

    /// Returns the nodes that make outbound calls but are unreachable at their registered
    /// addresses, for example because of NAT, a firewall or an address change. This node, `own`, is
    /// included based on its peers' reports.
    pub fn unreached(&self, own: NodeId) -> BTreeSet<NodeId> {
        self.lines.unreached(own)
    }

    /// Requests peers' link states every second for the next few seconds, on behalf of a watcher.
    pub fn watch_links(&self) {
        self.lines.watch();
    }

    /// Probes all peers concurrently, keeps their connections warm and stores the responses.
    /// `applied` is this node's last applied index.
    pub(crate) async fn ask<RT: AsyncRuntime>(
        &self,
        peers: &Peers<RT>,
        directory: &Directory,
        wall: &Arc<dyn WallClock>,
        applied: u64,
    ) {
        let lines = self.lines.begin();
        let questions = directory.others().into_iter().map(|(node, member)| {
            peers.keep_connected(node, &member);
            let mut peer = peers.urgent(node, &member);
            let pace = peers.pace(node, &member);
            let (wall, this) = (wall.clone(), self);
            async move {
                let waits = pace.ask();
                let asked = RT::Instant::now();
                this.lines.asked(node, age_of::<RT>(asked));
                let wall_ms = wall.now_ms();
                let question = ProbeRequest { wall_ms, lines, ..Default::default() };
                let answer = RT::timeout(PROBE_TIMEOUT, peer.probe(question)).await;
                let round_trip = RT::Instant::now().saturating_duration_since(asked);
                let answer = answer.ok()?;
                waits.answered();
                if let Err(status) = &answer
                    && is_removal_notice(status, member.incarnation)
                {
                    this.removed.store(true, Ordering::Relaxed);
                    if status.metadata().contains_key(CA_KEY_HELD_HEADER) {
                        this.authority_is_kept.store(true, Ordering::Relaxed);
                    }
                }
                if let Err(status) = &answer
                    && this.lines.take_outage_notice(node)
                {
                    let (address, why) = (&member.address, status.message());
                    tracing::warn!(node, address, why, "peer is unreachable");
                }
                let answer = answer.ok()?;
                let start = boot_number_in(answer.metadata());
                if let Some(start) = start {
                    directory.copies().answered(node, start);
                }
                let answer = answer.into_inner();
                let age = age_of::<RT>(asked + round_trip);
                let of_peer = lines.then(|| links_from_wire(&answer.lines));
                this.lines.answered(node, round_trip, age.clone(), of_peer);
                let reading = reading(&answer, wall_ms, round_trip, applied);
                let program = Program::of(&answer);
                let lacking = ranges_from_wire(&answer.records_lacking);
                this.record_applied(node, answer.applied_id);
                peers.record_probe(node, &member, start, this.has_had(node));
                let until = answer.merged_until_ms.map(LogTime);
                let merge = MergeStatus { until, has_island: answer.has_unmerged_island };
                let heard = Heard { reading, program, lacking, merge, age };
                Some((node, checkpoint(&answer), heard, answer.asker_runs_at))
            }
        });
        let answers = join_all(questions).await.into_iter().flatten();
        let mut runs_at = Vec::new();
        let answers = answers.map(|(node, checkpoint, heard, at)| {
            if !at.is_empty() {
                runs_at = at;
            }
            (node, checkpoint, heard)
        });
        let answers: Vec<_> = answers.collect();
        *self.runs_at.lock().unwrap_or_else(PoisonError::into_inner) = runs_at;
        self.lines.retain(|node| directory.get(node).is_some());
        let mut heard = self.heard.lock().unwrap_or_else(PoisonError::into_inner);
        heard.retain(|node, _| directory.get(*node).is_some());
        heard.extend(answers.iter().map(|(node, _, heard)| (*node, heard.clone())));
        drop(heard);
        self.had().retain(|node, _| directory.get(*node).is_some());
        let mut checkpoints = self.checkpoints.lock().unwrap_or_else(PoisonError::into_inner);
        checkpoints.extend(answers.iter().filter_map(|(node, kept, _)| Some((*node, (*kept)?))));
        drop(checkpoints);
        let readings: BTreeMap<_, _> =
            answers.into_iter().map(|(node, _, heard)| (node, heard.reading)).collect();
        *self.readings.lock().unwrap_or_else(PoisonError::into_inner) = readings;
    }

    fn had(&self) -> MutexGuard<'_, BTreeMap<NodeId, HeldEntries>> {
        self.had.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Records a peer's last applied entry.
    fn record_applied(&self, node: NodeId, applied: Option<stored::LogId>) {
        let mut had = self.had();
        let HeldEntries { durable, applied: before } = had.entry(node).or_default();
        *durable = (*durable).max(*before);
        *before = applied.map(log_id_from_stored);
    }

    /// Returns the addresses at which this node's disk is running, if peers report it as cloned.
    pub(crate) fn clone_addresses(&self) -> Option<[String; 2]> {
        let at = self.runs_at.lock().unwrap_or_else(PoisonError::into_inner);
        at.clone().try_into().ok()
    }

    /// Returns the last entry known to have been durable on a peer's disk.
    pub(crate) fn has_had(&self, node: NodeId) -> Option<LogId> {
        self.had().get(&node)?.durable
    }

    /// Returns whether a peer has reported that this node was removed. Peers are authenticated by
    /// certificate, so only members can report this.
    pub fn is_reported_removed(&self) -> bool {
        self.removed.load(Ordering::Relaxed)
    }

    /// Returns whether another node holds the CA key, as far as a removed node can tell.
    pub fn has_ca_key_holder(&self) -> bool {
        self.authority_is_kept.load(Ordering::Relaxed)
            || self.heard().values().any(|(reading, _)| reading.keeps_authority)
    }

    /// Returns each peer's latest checkpoint as a log index and state hash.
    pub fn checkpoints(&self) -> BTreeMap<NodeId, (u64, u128)> {
        self.checkpoints.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Returns whether a quorum of `voters` has roughly the same wall time as this node, `own`.
    /// Learners are ignored, so that skewed or absent learners cannot affect the result.
    pub fn has_clock_quorum(&self, own: NodeId, voters: &[NodeId]) -> bool {
        let readings = self.readings();
        let is_near = |reading: &Reading| reading.clock_offset_ms.abs() <= CLOCK_ERROR_MAX_MS;
        let agrees = |node: &&NodeId| **node == own || readings.get(node).is_some_and(is_near);
        voters.iter().filter(agrees).count() > voters.len() / 2
    }

    /// Returns the readings of peers whose clocks are within tolerance.
    pub fn accurate_readings(&self) -> BTreeMap<NodeId, Reading> {
        // Offsets are relative to this node's clock, which may itself be skewed.
        let median = self.clock_error_ms().map_or(0, |error| -error);
        let mut readings = self.readings();
        readings.retain(|_, reading| {
            reading.clock_offset_ms.abs_diff(median) <= CLOCK_ERROR_MAX_MS.unsigned_abs()
        });
        readings
    }

    /// Returns the node in `among` with the highest applied index whose clock is within tolerance.
    pub fn most_up_to_date(&self, among: &[NodeId]) -> Option<NodeId> {
        let fit = self.accurate_readings().into_iter().filter(|(node, _)| among.contains(node));
        fit.max_by_key(|(_, reading)| reading.applied).map(|(node, _)| node)
    }

    /// Returns the offset of this node's wall clock from the median of all nodes, including itself,
    /// in ms.
    ///
    /// Returns `None` if fewer than two peers responded, since the skewed clock cannot then be
    /// identified.
    pub fn clock_error_ms(&self) -> Option<i64> {
        let readings = self.readings();
        if readings.len() < 2 {
            return None;
        }
        let mut offsets: Vec<i64> = readings.values().map(|r| r.clock_offset_ms).collect();
        offsets.push(0);
        offsets.sort_unstable();
        Some(-offsets[offsets.len() / 2])
    }
}

fn checkpoint(answer: &ProbeResponse) -> Option<(u64, u128)> {
    let kept = answer.checkpoint.as_ref()?;
    let hash = <[u8; 16]>::try_from(&*kept.hash).ok()?;
    Some((kept.index, u128::from_be_bytes(hash)))
}

fn reading(answer: &ProbeResponse, asked_ms: u64, round_trip: Duration, applied: u64) -> Reading {
    let here = asked_ms.saturating_add(round_trip.as_millis() as u64 / 2);
    let offset = i128::from(answer.wall_ms) - i128::from(here);
    Reading {
        clock_offset_ms: offset.clamp(i64::MIN.into(), i64::MAX.into()) as i64,
        round_trip,
        applied: answer.applied,
        behind: applied.saturating_sub(answer.applied),
        keeps_authority: answer.keeps_authority,
        vitals: Vitals::of(answer),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::seams::DiskSpace;

    fn neighbours(offsets: &[i64]) -> PeerProbes {
        let reading = |(node, offset): (u64, &i64)| {
            let round_trip = Duration::ZERO;
            let reading = Reading {
                clock_offset_ms: *offset,
                round_trip,
                applied: node,
                behind: 0,
                keeps_authority: false,
                vitals: Vitals::default(),
            };
            (node, reading)
        };
        let readings = (2..).zip(offsets).map(reading).collect();
        PeerProbes { readings: Arc::new(Mutex::new(readings)), ..PeerProbes::default() }
    }

    #[test]
    fn outlier_clock_is_reported_as_skewed() {
        assert_eq!(neighbours(&[900, 910]).clock_error_ms(), Some(-900));
        assert_eq!(neighbours(&[-3, 900]).clock_error_ms(), Some(0));
        assert_eq!(
            neighbours(&[900]).clock_error_ms(),
            None,
            "the faulty clock cannot be identified"
        );
    }

    #[test]
    fn leadership_is_not_given_to_skewed_clock() {
        assert_eq!(neighbours(&[-900, -901]).most_up_to_date(&[2, 3]), Some(3));
        assert_eq!(neighbours(&[0, 900]).most_up_to_date(&[2, 3]), Some(2));
        assert_eq!(neighbours(&[0, 0]).most_up_to_date(&[2]), Some(2));
        assert_eq!(neighbours(&[]).most_up_to_date(&[2, 3]), None);
    }

    #[test]
    fn only_voters_count_for_clock_agreement() {
        // Node 1 probes. Nodes 2 and 3 agree with its clock, and nodes 4 to 6 do not.
        let neighbours = neighbours(&[0, -20, 900, 900, 900]);
        assert!(
            neighbours.has_clock_quorum(1, &[1, 2, 3]),
            "three learners with wrong clocks do not count"
        );
        assert!(
            !neighbours.has_clock_quorum(1, &[1, 4, 5]),
            "two learners with correct clocks do not count"
        );
        assert!(!neighbours.has_clock_quorum(1, &[1, 2, 4, 5]), "half is not a quorum");
        assert!(neighbours.has_clock_quorum(1, &[1]), "a sole voter is a quorum");
        assert!(neighbours.has_clock_quorum(1, &[2, 3, 4]), "this node is not a voter");
        assert!(!neighbours.has_clock_quorum(1, &[1, 8, 9]), "unreachable voters do not count");
        assert!(!neighbours.has_clock_quorum(1, &[]), "no voters are known");
    }

    #[test]
    fn clock_offset_compensates_for_half_round_trip() {
        let answer = ProbeResponse { wall_ms: 1_050, ..ProbeResponse::default() };
        let reading = reading(&answer, 1_000, Duration::from_millis(80), 0);
        assert_eq!(reading.clock_offset_ms, 10);
    }

    #[test]
    fn peer_lag_is_relative_to_index_at_probe_time() {
        let behind = |applied| {
            let answer = ProbeResponse { applied, ..ProbeResponse::default() };
            reading(&answer, 0, Duration::ZERO, 100).behind
        };
        assert_eq!((behind(70), behind(100), behind(130)), (30, 0, 0));
    }

    #[test]
    fn full_disk_differs_from_unreported_disk() {
        let vitals = |disk_free, disk_size| {
            let answer = ProbeResponse { disk_free, disk_size, ..ProbeResponse::default() };
            reading(&answer, 0, Duration::ZERO, 0).vitals.disk
        };
        assert_eq!(vitals(0, 0), None);
        assert_eq!(vitals(0, 100), Some(DiskSpace { free: 0, size: 100 }));
    }

    #[test]
    fn missing_feature_level_defaults_to_one() {
        let silent = Program { rules: 1, version: String::new() };
        assert_eq!(Program::of(&ProbeResponse::default()), silent);
        let program = format!("1.2.3\u{1b}[2J {}", "x".repeat(100));
        let answer = ProbeResponse { rules: Some(7), program, ..ProbeResponse::default() };
        let Program { rules, version } = Program::of(&answer);
        assert_eq!((rules, version.len(), &version[..9]), (7, VERSION_BYTES_MAX, "1.2.3[2Jx"));
    }

    #[test]
    fn removal_notice_requires_matching_incarnation() {
        let mut status = tonic::Status::permission_denied("node 2 was removed");
        assert!(!is_removal_notice(&status, 0xfeed));
        let whose = tonic::metadata::MetadataValue::try_from(format!("{:032x}", 0xfeed)).unwrap();
        status.metadata_mut().insert(REMOVED_HEADER, whose);
        assert!(is_removal_notice(&status, 0xfeed));
        // After a recovery that excluded this node, the same peer belongs to a different cluster.
        assert!(!is_removal_notice(&status, 0xbeef));
    }
}

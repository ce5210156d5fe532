//! Interval statistics, accumulated live by quarter hour.
//!
//! ```text
//! contact closed, agent state ended → `IntervalStats` in the state → a record, at the first entry of the next quarter hour
//! ```
//!
//! The statistics are replicated state, so all replicas write identical records, using the service
//! level targets in force at the time. An event from an earlier quarter hour counts in that quarter
//! hour, regardless of when its contact closed.

use ecow::EcoString;
use xxhash_rust::xxh3::xxh3_64_with_seed;

use super::counts::{Attribution, StatsAccumulator};
use super::keyed_counters::{Counted, Hashed};
use super::late::is_late;
use super::{
    AgentTime, DemandCounters, QualityCounters, ResponseCounters, SPAN_PARTS_MAX, Subject, Sums,
};
use crate::channel::Channel;
use crate::collections::chunks::Chunks;
use crate::collections::digest::Digest;
use crate::config::ServiceTarget;
use crate::event_history::HistoryChunk;
use crate::features::ivr::IvrKey;
use crate::ids::{AgentId, QueueId};
use crate::metrics::{Counters, OutgoingCounters, QueueCounters, interval_start};
use crate::record::digest_state;
use crate::record::{AgentRecord, ContactRecord};
use crate::time::{LogTime, Millis};
use crate::{level, limits};

/// Contact counters and agent times per quarter hour, accumulated since a given time.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct IntervalStats {
    /// Start of accumulation, or 0 if not started. Contacts closed earlier are in an earlier
    /// `IntervalStats` or predate interval statistics.
    pub since: LogTime,
    /// Contact counters, keyed by quarter hour, channel, and queue, agent or site.
    pub rows: Counted<StatsKey, Sums>,
    /// Completed periods that an agent spent in one state (ready, not ready or unreachable), in the
    /// order added.
    pub states: Chunks<AgentRecord>,
    /// Each agent's handling time and available time, keyed by the start of the quarter hour and
    /// the agent's id.
    pub times: Counted<(LogTime, AgentId), AgentTime>,
    /// The choices and outcomes of IVR sessions.
    pub ivr: Counted<IvrKey, u32>,
}

/// The key of a row of interval statistics.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct StatsKey {
    /// Start of the quarter hour.
    pub quarter: LogTime,
    /// Whether the row is for a queue, an agent or a site.
    pub subject: Subject,
    /// Id of the queue, agent or site that the row is for.
    pub id: EcoString,
    /// The channel of the contacts that the row counts. A contact counts under the channel that it
    /// had when it closed or when its history chunk was recorded.
    pub channel: Channel,
}

impl Hashed for StatsKey {
    fn hash(&self) -> u64 {
        hash_row(self.quarter, self.subject, &self.id, self.channel)
    }
}

fn hash_row(quarter: LogTime, subject: Subject, id: &str, channel: Channel) -> u64 {
    let seed = quarter.0 << 16 | (subject as u64) << 8 | channel as u64;
    xxh3_64_with_seed(id.as_bytes(), seed)
}

impl Hashed for (LogTime, AgentId) {
    fn hash(&self) -> u64 {
        hash_time(self.0, &self.1)
    }
}

fn hash_time(quarter: LogTime, agent: &AgentId) -> u64 {
    xxh3_64_with_seed(agent.as_str().as_bytes(), quarter.0)
}

/// Adds the events of one contact to the queue, agent and site rows of an `IntervalStats`.
struct StatsAdder<'a, T> {
    stats: &'a mut IntervalStats,
    channel: Channel,
    targets: T,
    /// Cached positions of the queue, agent and site rows last updated. Most contacts update the
    /// same rows twice: on answer and on close.
    rows: [u32; 3],
    separates_closed: bool,
    counts_demand: bool,
    counts_dialled_attempts: bool,
}

impl IntervalStats {
    /// Creates empty statistics that count from `since`.
    pub fn since(since: LogTime) -> Self {
        Self { since, ..Self::default() }
    }

    /// Returns `true` if nothing has been counted.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    fn len(&self) -> usize {
        self.rows.len() + self.states.len() + self.times.len() + self.ivr.len()
    }

    /// Returns whether the statistics are due to be written as a record: they are not empty, and
    /// either the next quarter hour has begun or they have reached the size limit.
    pub(crate) fn is_due(&self, now: LogTime) -> bool {
        let is_large = self.len() >= limits::TALLY_MAX;
        let is_later = interval_start(now) > interval_start(self.since);
        !self.is_empty() && (is_later || is_large && now > self.since)
    }

    /// Splits the statistics into four possibly empty sets, so that a report reads only what it
    /// needs. In order: recent agent data, recent queue and site data, late agent data, and late
    /// queue and site data.
    ///
    /// Data is [late](super::LATE_AFTER) if it is more than a day old at `written_at`.
    pub(crate) fn split(&self, written_at: LogTime) -> [Self; 4] {
        let Self { since, rows, states, times, ivr } = self;
        [(true, false), (false, false), (true, true), (false, true)].map(|(agents, late)| {
            let is_in = |of_agents: bool, at: LogTime| {
                of_agents == agents && is_late(at, written_at) == late
            };
            let is_row_in = |key: &StatsKey| is_in(key.subject == Subject::Agent, key.quarter);
            let rows = rows.iter().filter(|(key, _)| is_row_in(key));
            let states = states.iter().filter(|state| is_in(true, state.began));
            let times = times.iter().filter(|((quarter, _), _)| is_in(true, *quarter));
            let ivr = ivr.iter().filter(|(key, _)| is_in(false, key.quarter));
            Self {
                since: *since,
                rows: rows.map(|(key, sums)| (key.clone(), *sums)).collect(),
                states: states.cloned().collect(),
                times: times.map(|(key, time)| (key.clone(), *time)).collect(),
                ivr: ivr.map(|(key, count)| (key.clone(), *count)).collect(),
            }
        })
    }

    /// Returns whether any of these statistics are [late](super::LATE_AFTER), that is, describe a
    /// time more than a day before `written_at`.
    pub fn is_late(&self, written_at: LogTime) -> bool {
        let rows = self.rows.iter().map(|(key, _)| key.quarter);
        let times = self.times.iter().map(|((quarter, _), _)| *quarter);
        let states = self.states.iter().map(|state| state.began);
        let ivr = self.ivr.iter().map(|(key, _)| key.quarter);
        rows.chain(times).chain(states).chain(ivr).any(|at| is_late(at, written_at))
    }

    /// Returns whether these statistics hold agent data rather than queue and site data.
    #[doc(alias = "has_agent_data")]
    pub fn is_of_agents(&self) -> bool {
        !self.states.is_empty()
            || !self.times.is_empty()
            || self.rows.iter().any(|(key, _)| key.subject == Subject::Agent)
    }

    /// Adds a closed contact. `targets` supplies each queue's service level target.
    pub fn add_contact(
        &mut self,
        record: &ContactRecord,
        targets: impl Fn(&QueueId) -> ServiceTarget,
    ) {
        self.add_contact_with(record, targets, level::LATEST);
    }

    /// Adds a closed contact. `targets` supplies each queue's service level target, and the
    /// feature `level` selects the counters.
    pub(crate) fn add_contact_with(
        &mut self,
        record: &ContactRecord,
        targets: impl Fn(&QueueId) -> ServiceTarget,
        level: u32,
    ) {
        // A contact closed at the moment of the upgrade predates interval statistics.
        if self.since <= record.closed {
            let mut adding = StatsAdder::new(self, record.channel, targets).at_level(level);
            adding.separates_closed = level >= level::CLOSED_QUEUE_ACCOUNTING;
            adding.count_contact(record);
        }
    }

    /// Adds a contact that closed before these statistics began (`since`), using the service level
    /// targets stored in its record.
    pub(crate) fn add_earlier_contact(&mut self, record: &ContactRecord, level: u32) {
        let targets = |_: &QueueId| ServiceTarget::NONE;
        StatsAdder::new(self, record.channel, targets).at_level(level).count_contact(record);
    }

    /// Adds the events of a contact's history chunk that was recorded before these statistics began
    /// (`since`).
    pub(crate) fn add_earlier_chunk(&mut self, chunk: &HistoryChunk, level: u32) {
        let targets = |_: &QueueId| ServiceTarget::NONE;
        StatsAdder::new(self, chunk.channel, targets).at_level(level).count_passage(chunk);
    }

    /// Adds `count` to an IVR counter, unless these statistics have not started.
    pub(crate) fn count_ivr(&mut self, key: &IvrKey, count: u32) {
        if self.since != LogTime(0) {
            let total = self.ivr.of(key.hash(), |existing| existing == key, || key.clone());
            *total = total.saturating_add(count);
        }
    }

    /// Adds the part of an island's statistics that its records do not imply: agents' handling and
    /// available time, and the IVR counters.
    pub(crate) fn add_from_island(&mut self, other: &Self) {
        other.ivr.iter().for_each(|(key, count)| self.count_ivr(key, *count));
        for (key, time) in other.times.iter() {
            self.times.of(key.hash(), |existing| existing == key, || key.clone()).merge(*time);
        }
    }

    /// Adds the events in a history chunk of a contact that is still open. Does nothing if the
    /// chunk was `recorded` before these statistics began.
    #[doc(alias = "add_history_chunk")]
    pub fn add_passage(&mut self, chunk: &HistoryChunk, recorded: LogTime) {
        self.add_chunk_with(chunk, recorded, level::LATEST);
    }

    /// Adds the events in a history chunk of a contact that is still open, unless the chunk was
    /// `recorded` before these statistics began. The feature `level` selects the counters.
    pub(crate) fn add_chunk_with(&mut self, chunk: &HistoryChunk, recorded: LogTime, level: u32) {
        if self.since <= recorded {
            let targets = |_: &QueueId| ServiceTarget::NONE;
            let mut adding = StatsAdder::new(self, chunk.channel, targets).at_level(level);
            adding.separates_closed = level >= level::CLOSED_QUEUE_ACCOUNTING;
            adding.count_passage(chunk);
        }
    }

    /// Adds the wrap-up time of an agent who transferred a contact and finished wrap-up after the
    /// contact closed.
    pub(crate) fn add_wrap_up(
        &mut self,
        attribution: Attribution<'_>,
        channel: Channel,
        spent: Millis,
    ) {
        if self.since <= attribution.at {
            let targets = |_: &QueueId| ServiceTarget::NONE;
            StatsAdder::new(self, channel, targets).count(attribution, |c| c.add_wrap_up(spent));
        }
    }

    /// Adds the wrap-up time of an agent who transferred an outbound call and finished wrap-up
    /// after the call closed.
    pub(crate) fn add_outbound_wrap_up(
        &mut self,
        attribution: Attribution<'_>,
        channel: Channel,
        spent: Millis,
    ) {
        if self.since <= attribution.at {
            let targets = |_: &QueueId| ServiceTarget::NONE;
            StatsAdder::new(self, channel, targets)
                .count_outgoing(attribution, |c| c.add_wrap_up(spent));
        }
    }

    /// Adds a completed period that an agent spent in one state.
    pub fn add_state(&mut self, record: &AgentRecord) {
        if self.since <= record.ended {
            self.states.push(record.clone());
        }
    }

    /// Adds a span of an agent's time that ends at `now`. From [`level::SPLIT_AGENT_TIME`], it is
    /// split among its quarter hours.
    ///
    /// `cached_row` caches the position of the agent's row in `times` to save a lookup. It is
    /// corrected if it is stale, for example because it refers to another `IntervalStats`.
    pub(crate) fn add_span(
        &mut self,
        agent: &AgentId,
        now: LogTime,
        time: AgentTime,
        feature_level: u32,
        cached_row: &mut u32,
    ) {
        if now < self.since {
            return;
        }
        if feature_level < level::SPLIT_AGENT_TIME {
            return self.add_time(agent, now, time, cached_row);
        }
        // One entry can end the spans of all agents, and the size limit applies only between entries.
        let room = (2 * limits::TALLY_MAX).saturating_sub(self.len());
        for (at, part) in time.split(now, room.clamp(1, SPAN_PARTS_MAX)) {
            self.add_time(agent, at, part, cached_row);
        }
    }

    /// Adds an agent's time to the quarter hour that contains `at`.
    fn add_time(&mut self, agent: &AgentId, at: LogTime, time: AgentTime, cached_row: &mut u32) {
        let quarter = interval_start(at);
        let is_match = |(start, id): &(LogTime, AgentId)| *start == quarter && id == agent;
        if !self.times.key_matches_at(*cached_row, is_match) {
            let key = || (quarter, agent.clone());
            *cached_row = self.times.position_or_insert(hash_time(quarter, agent), is_match, key);
        }
        self.times.at(*cached_row).merge(time);
    }

    /// Returns these statistics' contribution to the state hash. This is 0 before accumulation
    /// starts, so that the hash matches that of releases without interval statistics.
    pub(crate) fn hash(&self, digest: &mut Digest) -> u128 {
        if self.since == LogTime(0) {
            return 0;
        }
        digest.start(STATS_HASH_TAG);
        digest.u64(self.since.0).u32(self.states.len() as u32);
        self.states.iter().for_each(|state| digest_record(digest, state));
        let mut sum = digest.finish();
        for ((quarter, agent), AgentTime { handling, available }) in self.times.iter() {
            digest.start(STATS_HASH_TAG);
            digest
                .u64(quarter.0)
                .u8(AGENT_TIME_TAG)
                .str(agent.as_str())
                .u64(handling.0)
                .u64(available.0);
            sum = sum.wrapping_add(digest.finish());
        }
        for (StatsKey { quarter, subject, id, channel }, sums) in self.rows.iter() {
            digest.start(STATS_HASH_TAG);
            digest.u64(quarter.0).u8(*subject as u8).str(id).u8(*channel as u8);
            let Sums { contacts, outgoing, demand, quality, responses } = sums;
            contacts.digest(digest);
            outgoing.digest(digest);
            // Omitted when zero, so that the hashes of earlier feature levels are unchanged.
            if *demand != DemandCounters::default() {
                digest.u32(demand.arrived).u64(demand.unanswered_wait_ms);
            }
            if *quality != QualityCounters::default() {
                digest.u64s([quality.packets, quality.lost, quality.jitter_sum_ms]);
            }
            if *responses != ResponseCounters::default() {
                digest.u64s([responses.responded, responses.first_response_sum_ms]);
                digest.u64s([responses.resolved, responses.resolution_sum_ms]);
            }
            if responses.open_responded > 0 || responses.open_resolved > 0 {
                digest.u64s([responses.open_responded, responses.open_first_response_sum_ms]);
                digest.u64s([responses.open_resolved, responses.open_resolution_sum_ms]);
            }
            sum = sum.wrapping_add(digest.finish());
        }
        for (key, count) in self.ivr.iter() {
            digest.start(STATS_HASH_TAG);
            digest.u64(key.quarter.0).u8(IVR_TAG).u32(*count);
            key.digest(digest);
            sum = sum.wrapping_add(digest.finish());
        }
        sum
    }
}

/// Tag that prefixes interval statistics in the state hash, to distinguish them from other kinds of
/// state.
const STATS_HASH_TAG: u8 = 16;
/// Tag that marks a row of agent times in the state hash. It is hashed in place of the `Subject`
/// (queue, agent or site) of a row of contact counters, so that the two kinds of row cannot
/// collide.
const AGENT_TIME_TAG: u8 = u8::MAX;
/// Tag that marks an IVR counter in the state hash, like [`AGENT_TIME_TAG`].
const IVR_TAG: u8 = u8::MAX - 1;

fn digest_record(out: &mut Digest, record: &AgentRecord) {
    let AgentRecord { agent, site, state, began, ended, set_by } = record;
    out.str(agent.as_str()).str(site.as_str()).u64(began.0).u64(ended.0);
    digest_state(out, state);
    out.option(set_by.as_ref(), |out, who| {
        out.str(who.as_str());
    });
}

impl<'a, T> StatsAdder<'a, T> {
    fn new(stats: &'a mut IntervalStats, channel: Channel, targets: T) -> Self {
        Self {
            stats,
            channel,
            targets,
            rows: [u32::MAX; 3],
            separates_closed: true,
            counts_demand: false,
            counts_dialled_attempts: false,
        }
    }

    fn at_level(self, level: u32) -> Self {
        Self {
            counts_demand: level >= level::DEMAND_STATISTICS,
            counts_dialled_attempts: level >= level::DIAL_RESULTS,
            ..self
        }
    }

    fn add(&mut self, attribution: Attribution<'_>, add: impl Fn(&mut Sums)) {
        let subjects = [
            Some((Subject::Queue, attribution.queue.as_str())),
            attribution.agent.map(|agent| (Subject::Agent, agent.as_str())),
            attribution.site.map(|site| (Subject::Site, site.as_str())),
        ];
        let quarter = interval_start(attribution.at);
        for (subject, id) in subjects.into_iter().flatten() {
            let row = self.row(quarter, subject, id);
            add(self.stats.rows.at(row));
        }
    }

    fn row(&mut self, quarter: LogTime, subject: Subject, id: &str) -> u32 {
        let channel = self.channel;
        let is_match = |key: &StatsKey| {
            key.id == id
                && key.quarter == quarter
                && key.subject == subject
                && key.channel == channel
        };
        let row = &mut self.rows[subject as usize];
        if !self.stats.rows.key_matches_at(*row, is_match) {
            let key = || StatsKey { quarter, subject, id: id.into(), channel };
            *row = self.stats.rows.position_or_insert(
                hash_row(quarter, subject, id, channel),
                is_match,
                key,
            );
        }
        *row
    }
}

impl<T: Fn(&QueueId) -> ServiceTarget> StatsAccumulator for StatsAdder<'_, T> {
    fn counts_dialled_attempts(&self) -> bool {
        self.counts_dialled_attempts
    }

    fn knows_closed(&self) -> bool {
        self.separates_closed
    }

    fn target(&self, queue: &QueueId) -> ServiceTarget {
        (self.targets)(queue)
    }

    fn count(&mut self, attribution: Attribution<'_>, add: impl Fn(&mut QueueCounters)) {
        self.add(attribution, |sums| add(&mut sums.contacts));
    }

    fn count_quality(&mut self, attribution: Attribution<'_>, quality: QualityCounters) {
        self.add(attribution, |sums| sums.quality.merge(quality));
    }

    fn count_responses(&mut self, attribution: Attribution<'_>, responses: ResponseCounters) {
        self.add(attribution, |sums| sums.responses.merge(responses));
    }

    fn count_demand(&mut self, queue: &QueueId, at: LogTime, demand: DemandCounters) {
        if self.counts_demand {
            let attribution = Attribution { at, queue, site: None, agent: None };
            self.add(attribution, |sums| sums.demand.merge(demand));
        }
    }

    fn count_outgoing(
        &mut self,
        attribution: Attribution<'_>,
        add: impl Fn(&mut OutgoingCounters),
    ) {
        self.add(attribution, |sums| add(&mut sums.outgoing));
    }
}

#[cfg(test)]
mod tests {
    use alloc::collections::BTreeMap;

    use super::*;

    #[test]
    fn agent_time_is_attributed_correctly_with_stale_position() {
        let agents = ["anna", "borys", "olena"].map(|id| AgentId::new(id).unwrap());
        let (mut stats, mut plain) = (IntervalStats::default(), BTreeMap::new());
        let mut existing = [0, 7, u32::MAX];
        for minute in 0..100_u64 {
            let now = LogTime(Millis::minutes(minute).0);
            for (agent, existing) in agents.iter().zip(&mut existing) {
                let time = AgentTime { handling: Millis(minute), available: Millis(1) };
                stats.add_time(agent, now, time, existing);
                let spent: &mut AgentTime =
                    plain.entry((interval_start(now), agent.clone())).or_default();
                spent.merge(time);
            }
            // Periodically give each agent another agent's cached position.
            existing.rotate_left(usize::from(minute.is_multiple_of(4)));
        }
        assert_eq!(plain.len(), 21);
        assert!(stats.times.sorted().into_iter().eq(&plain));
    }
}

//! Agents' schedules. Routing ignores them; plans and adherence reports read them.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::ops::Range;

use prost::Message;
use proto::stored::v1::{AgentSchedule, SchedulePart};

use super::codec::validate_schedule;
use super::limits::{SCHEDULE_KEPT, all_periods_max};
use crate::apply::{Outcome, unknown_object};
use crate::collections::digest::Digest;
use crate::config::limit;
use crate::features::ItemKind;
use crate::ids::AgentId;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::state::centre::Centre;
use crate::time::{LogTime, Millis};

const MINUTE_MS: u64 = 60_000;
/// The longest time after midnight for which a period counts as a night shift of the day before.
const NIGHT_MAX: Millis = Millis::hours(12);

/// Decodes the periods of a schedule, in order.
pub fn periods(schedule: &AgentSchedule) -> impl Iterator<Item = Range<LogTime>> {
    schedule.boundaries.as_chunks().0.iter().scan(0, |minute: &mut u64, &[gap, length]| {
        let start = *minute + u64::from(gap);
        *minute = start + u64::from(length);
        Some(LogTime(start * MINUTE_MS)..LogTime(*minute * MINUTE_MS))
    })
}

/// Encodes periods that are sorted by their start, rounding down to minutes and joining those that
/// overlap or touch.
pub fn encode_schedule(
    agent: &str,
    periods: impl IntoIterator<Item = Range<LogTime>>,
) -> AgentSchedule {
    let (mut boundaries, mut last) = (Vec::<u32>::new(), 0);
    let minute = |at: LogTime| u32::try_from(at.0 / MINUTE_MS).unwrap_or(u32::MAX);
    for period in periods {
        let (start, end) = (minute(period.start).max(last), minute(period.end));
        match boundaries.last_mut() {
            _ if end <= start => continue,
            Some(length) if start == last => *length += end - start,
            _ => boundaries.extend([start - last, end - start]),
        }
        last = end;
    }
    AgentSchedule { agent: agent.into(), boundaries }
}

/// The schedules of all agents. Clones are cheap.
#[derive(Clone, Default)]
pub struct Schedules {
    by_agent: Arc<BTreeMap<String, Arc<AgentSchedule>>>,
    /// The wrapping sum of the schedules' hashes.
    pub(super) hash: u128,
}

impl Schedules {
    /// Iterates over the schedules, ordered by agent.
    pub fn iter(&self) -> impl ExactSizeIterator<Item = &AgentSchedule> {
        self.by_agent.values().map(Arc::as_ref)
    }

    /// Returns an agent's schedule, if the agent has one.
    pub fn of(&self, agent: &AgentId) -> Option<&AgentSchedule> {
        self.by_agent.get(agent.as_str()).map(Arc::as_ref)
    }

    /// Sets an agent's schedule. An empty schedule removes it.
    pub(super) fn put(&mut self, schedule: AgentSchedule) {
        let by_agent = Arc::make_mut(&mut self.by_agent);
        if let Some(old) = by_agent.remove(&schedule.agent) {
            self.hash = self.hash.wrapping_sub(hash_of(&old));
        }
        if !schedule.boundaries.is_empty() {
            self.hash = self.hash.wrapping_add(hash_of(&schedule));
            by_agent.insert(schedule.agent.clone(), Arc::new(schedule));
        }
    }
}

pub(super) fn hash_of(schedule: &AgentSchedule) -> u128 {
    let mut digest = Digest::default();
    digest.start(ItemKind::AgentSchedule as u8);
    digest.bytes(&schedule.encode_to_vec()).finish()
}

/// Returns the parts of `period` that an import of `days` keeps, which may be empty. A night shift
/// is kept or replaced as a whole, with the day on which it starts.
fn parts_outside(period: Range<LogTime>, days: Range<LogTime>) -> [Range<LogTime>; 2] {
    let cut_at = |midnight: LogTime| {
        let is_night_shift = period.start < midnight && period.end <= midnight.plus(NIGHT_MAX);
        if is_night_shift { period.end } else { midnight }
    };
    [
        period.start..period.end.min(cut_at(days.start)),
        period.start.max(cut_at(days.end))..period.end,
    ]
}

impl Centre {
    /// Stages a part of an upload, or applies the upload if the part is its last.
    pub(super) fn import_schedule(&mut self, part: SchedulePart) -> Outcome {
        let staged = if part.number == 0 { &[][..] } else { &self.features.workforce.upload };
        let is_next = staged.len() == part.number as usize
            && staged.first().is_none_or(|first| first.upload == part.upload);
        if !is_next {
            return Err(Rejection::InvalidConfig { what: "another import replaced this one" });
        }
        if let Some(unknown) = part.agents.iter().find(|it| self.agents.find(&it.agent).is_none()) {
            return Err(unknown_object("agent", &unknown.agent));
        }
        let mut parts = staged.to_vec();
        parts.push(Arc::new(part));
        if let Some(last) = parts.last().filter(|last| last.number + 1 == last.count) {
            self.features.workforce.schedules = self.merged_schedules(last, &parts)?;
            parts.clear();
        }
        self.features.workforce.upload = parts;
        Ok(Reply::Done)
    }

    fn merged_schedules(
        &self,
        last: &SchedulePart,
        parts: &[Arc<SchedulePart>],
    ) -> Result<Schedules, Rejection> {
        let (from, to) = (LogTime(last.from_ms), LogTime(last.to_ms));
        let expired = LogTime(self.now().0.saturating_sub(SCHEDULE_KEPT.0));
        let uploaded = parts.iter().flat_map(|part| &part.agents);
        let uploaded: BTreeMap<_, _> = uploaded.map(|it| (&it.agent, it)).collect();
        let current = &self.features.workforce.schedules;
        let added = uploaded.keys().copied().filter(|it| !current.by_agent.contains_key(*it));
        let (mut merged, mut count) = (current.clone(), 0);
        for agent in current.by_agent.keys().chain(added) {
            let old = current.by_agent.get(agent);
            let kept = || old.into_iter().flat_map(|old| periods(old));
            let mut all: Vec<_> = match uploaded.get(agent) {
                None if !last.replaces_all => kept().collect(),
                new => {
                    let outside = kept().flat_map(|period| parts_outside(period, from..to));
                    outside.chain(new.into_iter().flat_map(|new| periods(new))).collect()
                }
            };
            // The agent may have been deleted since an earlier part.
            let exists = self.agents.find(agent).is_some();
            all.retain(|period| exists && !period.is_empty() && period.end > expired);
            all.sort_by_key(|period| period.start);
            let schedule = encode_schedule(agent, all);
            validate_schedule(&schedule)?;
            count += schedule.boundaries.len() / 2;
            if old.is_none_or(|old| **old != schedule) {
                merged.put(schedule);
            }
        }
        limit("Schedules.periods", count, all_periods_max(self.feature_level))?;
        Ok(merged)
    }
}

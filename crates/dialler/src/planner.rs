//! Chooses the rows to dial next.

use std::collections::VecDeque;

use acd::Centre;
use acd::config::PhoneNumber;
use acd::features::campaigns::FrequencyGuard;
use acd::features::campaigns::{
    Campaign, CampaignCommand, DialOrder, Progress, RowState, Staffing,
};
use acd::limits::CALLING_FOR;
use acd::rejection::Rejection;
use acd::time::{LogTime, Millis};
use bytes::Bytes;
use proto::stored::v1::{DialMode, RowResult};

use crate::calling_hours::{Zones, day_start};
use crate::list::CallList;
use crate::pacing::wants_line;
use crate::promises::with_hours;

/// Maximum number of due rows that one scan of the list collects.
const CANDIDATES_MAX: usize = 500;
/// Interval between scans while candidates remain.
const SCAN_INTERVAL: Millis = Millis::seconds(30);
/// Interval between scans while no row is due.
const IDLE_SCAN_INTERVAL: Millis = Millis::seconds(5);
/// Maximum number of calls that one plan starts.
const ORDERS_MAX: usize = 32;
/// How long an order may take to be committed.
const ORDER_LIFETIME: Millis = Millis::seconds(10);

/// A copy of the state that the planning for one campaign needs.
pub struct Situation {
    pub campaign: Campaign,
    staffing: Staffing,
    now: LogTime,
    lead_time: Millis,
    /// Whether dialling is suspended at every site, so that only one call may start.
    is_probe: bool,
    /// The number of calls that the trunks can start now.
    trunk_room: usize,
    frequency: Option<FrequencyGuard>,
}

/// Returns the longest time from an order until the customer's phone rings, or `None` if the
/// campaign's queue is closed.
pub(crate) fn lead_time(centre: &Centre, campaign: &Campaign, now: LogTime) -> Option<Millis> {
    let queue = centre.tables().queue(centre.open_campaign_queue_at(campaign, now)?);
    Some(Millis(ORDER_LIFETIME.0 + queue.config.offer_timeout.0 + CALLING_FOR.0))
}

impl Situation {
    /// Returns `None` if the campaign cannot start a call at `now`, the leader's estimate of log
    /// time. The state's own time stands still between log entries.
    pub fn of(centre: &Centre, campaign: &Campaign, now: LogTime) -> Option<Self> {
        let now = now.max(centre.now());
        if !campaign.is_running(now) || campaign.pending_erasure != 0 {
            return None;
        }
        // The minimum is `None` if any site is working.
        let probe =
            centre.campaign_connectors_at(now).map(|(_, at)| campaign.next_probe(at)).min()?;
        if probe.is_some_and(|due| now < due) {
            return None;
        }
        let rooms = centre.campaign_connectors_at(now).map(|(id, at)| {
            let room = centre.trunk_room(id, now);
            campaign.next_probe(at).map_or(room, |due| room.min(usize::from(due <= now)))
        });
        let trunk_room = Some(rooms.fold(0, usize::saturating_add)).filter(|room| *room > 0)?;
        let (lead_time, staffing) =
            (lead_time(centre, campaign, now)?, centre.campaign_staffing(campaign));
        // A preview must not outlast its campaign.
        if campaign.settings.mode() == DialMode::Preview
            && campaign.has_ended(now.plus(Millis(lead_time.0 - CALLING_FOR.0)))
        {
            return None;
        }
        (staffing.available + staffing.reserved + staffing.busy > 0).then(|| Self {
            campaign: campaign.clone(),
            staffing,
            now,
            lead_time,
            is_probe: probe.is_some(),
            trunk_room,
            frequency: centre.frequency_guard(now),
        })
    }
}

/// Plans the calls of one campaign. It holds only caches, so a new leader can start afresh.
pub struct Planner {
    list: CallList,
    /// The rows that were due at the last scan: retries first, then in the list's order.
    candidates: VecDeque<u32>,
    last_scan: LogTime,
    /// Whether the last scan found more rows than it collected.
    has_more: bool,
    /// The hash of each row's number, once there is a frequency limit.
    hashes: Vec<u64>,
}

impl Planner {
    /// Indexes the content of a campaign's list assets.
    ///
    /// # Errors
    ///
    /// Fails if an asset is not a list, or a time zone is unknown.
    pub fn new(campaign: &Campaign, assets: Vec<Bytes>) -> Result<Self, Rejection> {
        let list = CallList::new(&campaign.settings.time_zone, assets)?;
        Ok(Self {
            list,
            candidates: VecDeque::new(),
            last_scan: LogTime(0),
            has_more: false,
            hashes: Vec::new(),
        })
    }

    /// Returns the commands to submit, in order. `is_blocked` looks a number up in the do-not-call
    /// list, and `is_invalid` applies the outbound gate's other rules. Every few seconds, this
    /// takes time linear in the list's length.
    pub fn plan(
        &mut self,
        situation: &Situation,
        is_blocked: impl Fn(&str) -> bool,
        is_invalid: impl Fn(&str) -> bool,
    ) -> Vec<CampaignCommand> {
        let Situation {
            ref campaign,
            mut staffing,
            now,
            lead_time,
            is_probe,
            trunk_room,
            ref frequency,
        } = *situation;
        if let Some(limit) = frequency.as_ref().filter(|_| self.hashes.is_empty()) {
            self.hashes = self.list.numbers().map(|number| limit.hash(&number)).collect();
        }
        let Some(campaign_day) = day_start(self.list.zones[0].first(), now) else {
            return Vec::new();
        };
        let open_day = |zones: &Zones| {
            day_start(zones.first(), now)
                .filter(|_| zones.are_open(&campaign.settings, now, lead_time))
        };
        let days: Vec<_> = self.list.zones.iter().map(open_day).collect();
        if days.iter().all(Option::is_none) {
            return Vec::new();
        }
        let due = |row: u32| {
            let day = days[*self.list.row_zones.get(row as usize)? as usize]?;
            let state = campaign.progress.get(row)?;
            let is_allowed =
                || frequency.as_ref().is_none_or(|it| it.allows(self.hashes[row as usize]));
            (campaign.is_due(state, now, day) && is_allowed()).then_some((state, day))
        };
        let interval = match (self.candidates.is_empty(), self.has_more) {
            (false, _) => SCAN_INTERVAL,
            (true, false) => IDLE_SCAN_INTERVAL,
            (true, true) => Millis::ZERO,
        };
        if is_probe {
            if !staffing.has_spare_agent() || now.since(self.last_scan) < IDLE_SCAN_INTERVAL {
                return Vec::new();
            }
            let probe = choose_probe(campaign, now, |row| due(row).is_some());
            (self.candidates, self.has_more, self.last_scan) =
                (probe.into_iter().collect(), true, now);
        } else if now.since(self.last_scan) >= interval {
            self.candidates = scan(&campaign.progress, |row| Some(due(row)?.0));
            self.has_more = self.candidates.len() == CANDIDATES_MAX;
            self.last_scan = now;
        }
        let (today, budget) = (campaign.day(campaign_day), campaign.abandon_budget(campaign_day));
        let (mut commands, mut blocked, mut erased) = (Vec::new(), Vec::new(), Vec::new());
        let mut invalid = Vec::new();
        while commands.len() < ORDERS_MAX.min(trunk_room) {
            let has_line = staffing.allows_line(budget) && wants_line(&staffing, &today, budget);
            let can_dial = has_line || staffing.has_spare_agent();
            let Some(row) = self.candidates.front().copied().filter(|_| can_dial) else { break };
            self.candidates.pop_front();
            let Some((state, customer_day)) = due(row) else { continue };
            let Some((number, attributes)) = self.list.row(row) else {
                erased.push(row);
                continue;
            };
            let is_callable = !is_blocked(&number) && !self.list.is_refusal(row);
            let Some(number) = PhoneNumber::new(&number).ok().filter(|_| is_callable) else {
                blocked.push(row);
                continue;
            };
            if is_invalid(number.as_str()) {
                invalid.push(row);
                continue;
            }
            let zones = &self.list.zones[self.list.row_zones[row as usize] as usize];
            // The limits on a row leave room for these attributes.
            let attributes =
                with_hours(&attributes, &campaign.settings, zones).unwrap_or(attributes);
            let predictive = has_line && !state.was_abandoned;
            if predictive {
                staffing.ringing += 1;
            } else if staffing.has_spare_agent() {
                staffing.available -= 1;
            } else {
                continue;
            }
            let (revision, expires) = (campaign.revision, now.plus(ORDER_LIFETIME));
            let order = DialOrder {
                revision,
                row,
                number,
                attributes,
                customer_day,
                campaign_day,
                expires,
                predictive,
            };
            commands
                .push(CampaignCommand::Dial { campaign: campaign.id.clone(), order: order.into() });
        }
        if [&blocked, &erased, &invalid].iter().any(|rows| !rows.is_empty()) {
            let (campaign, revision) = (campaign.id.clone(), campaign.revision);
            commands.push(CampaignCommand::Exclude {
                campaign,
                revision,
                blocked,
                erased,
                invalid,
            });
        }
        commands
    }
}

/// Chooses a due row to test a suspended trunk, preferably one that has not been rejected. The
/// search starts at a pseudo-random row, because dead numbers are often adjacent in a list.
fn choose_probe(campaign: &Campaign, now: LogTime, is_due: impl Fn(u32) -> bool) -> Option<u32> {
    let rows = campaign.progress.rows();
    // Fibonacci hashing.
    let start =
        (((now.0.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 32) * u64::from(rows)) >> 32) as u32;
    let due = || (start..rows).chain(0..start).filter(|row| is_due(*row));
    due().find(|row| !campaign.was_rejected(*row)).or_else(|| due().next())
}

/// Collects the first rows for which `due` returns a state. Retries come before new rows.
fn scan(progress: &Progress, due: impl Fn(u32) -> Option<RowState>) -> VecDeque<u32> {
    let (mut retries, mut new) = (Vec::new(), Vec::new());
    for (row, state) in (0..progress.rows()).filter_map(|row| Some((row, due(row)?))) {
        let group = if state.result == RowResult::Pending { &mut new } else { &mut retries };
        if group.len() < CANDIDATES_MAX {
            group.push(row);
        } else if row >= progress.untried_from() {
            break;
        }
    }
    retries.into_iter().chain(new).take(CANDIDATES_MAX).collect()
}

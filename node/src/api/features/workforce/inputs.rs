//! The inputs of workforce queries: a fork of the state, and what the records add to it.

use std::cell::Cell;
use std::sync::Arc;

use acd::Centre;
use acd::board::Board;
use acd::config::RebalancingRules;
use acd::features::workforce::Schedules;
use acd::ids::QueueId;
use acd::record::{AgentRecord, ContactRecord, Record};
use acd::report::{IntervalStats, LATE_AFTER};
use acd::time::{LogTime, Millis};
use acd::timetable::Timetable;
use hours::Zone;
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::stored::v1::{AutomaticMove, TemporaryRouting};
use storage::records::{PAGE_MAX, RecordStore, SearchKey};
use tonic::Status;
use workforce::shift::Period;
use workforce::visit::Visit;

use super::cancellation::Cancellation;
use crate::api::common::missing_records::unreadable_error;
use crate::api::reads::report::current_state_record;
use crate::api::reads::service::pagination::{PageRequest, read_page};
use crate::errors;
use crate::leader::time_zone;
use crate::node::Node;
use crate::replica::ReplicaState;

/// The most contacts that one query loads or simulates: a day of 2,500 busy agents.
pub(super) const CONTACTS_MAX: usize = 500_000;
/// The number of interval statistics records that are read at once. One can take 0.5 MB.
const STATS_PER_PAGE: usize = 32;
/// How long after a day its contacts are still looked for.
const CLOSING_TIME: Millis = Millis::hours(4);

/// A fork of the state, with access to the records. Methods that read records block.
pub(in crate::api::features) struct Inputs {
    pub board: Board,
    /// The centre's time zone, or UTC if it has none.
    pub zone: Zone,
    pub timetables: Vec<Timetable>,
    pub schedules: Schedules,
    pub rules: Option<RebalancingRules>,
    pub moves: Vec<AutomaticMove>,
    pub temporary_routings: Vec<TemporaryRouting>,
    /// The queues of the running campaigns.
    pub campaign_queues: Vec<QueueId>,
    pub feature_level: u32,
    pub cancellation: Cancellation,
    pending_stats: Arc<IntervalStats>,
    records: Arc<RecordStore>,
    state: ReplicaState,
    is_incomplete: Cell<bool>,
}

impl Inputs {
    /// Forks `centre`. This blocks the state machine, and copies nothing that grows with the roster.
    pub(in crate::api::features) fn fork<RT: AsyncRuntime>(
        node: &Node<RT>,
        centre: &Centre,
    ) -> Self {
        let running = centre.campaigns().filter(|campaign| campaign.is_running(centre.now()));
        Self {
            board: centre.board(),
            zone: time_zone(centre).ok().flatten().unwrap_or_else(Zone::utc),
            timetables: centre.timetables().cloned().collect(),
            schedules: centre.schedules().clone(),
            rules: centre.rebalancing_rules().cloned(),
            moves: centre.automatic_moves().to_vec(),
            temporary_routings: centre.temporary_routings(),
            campaign_queues: running.flat_map(|it| QueueId::new(&it.settings.queue)).collect(),
            feature_level: centre.version(),
            cancellation: Cancellation::default(),
            pending_stats: centre.interval_stats().clone(),
            records: node.records().clone(),
            state: node.state().clone(),
            is_incomplete: Cell::new(false),
        }
    }

    /// Returns whether records that have been looked for may be missing on this node.
    pub(in crate::api::features) fn is_incomplete(&self) -> bool {
        self.is_incomplete.get()
    }

    /// Visits the records written in `written` that `by` finds, and possibly others.
    fn for_each_record(
        &self,
        (by, limit): (SearchKey, usize),
        written: Period,
        mut visit: impl FnMut(&Record) -> Result<(), Status>,
    ) -> Result<(), Status> {
        self.is_incomplete.set(self.is_incomplete() || self.records.may_be_incomplete(&written));
        // Later records describe contacts that the fork still has.
        let (from, to) = (written.start, written.end.min(self.board.now().plus(Millis(1))));
        let (recent, mut after) = (self.state.recent_records(), None);
        loop {
            self.cancellation.check()?;
            let (by, newest_first, mut outcome) = (by.clone(), false, Ok(()));
            let request = PageRequest { by, from, to, limit, after, newest_first };
            let page = read_page(&self.records, &recent, request, |logged| {
                if outcome.is_ok() {
                    outcome = visit(&logged.record);
                }
                None::<()>
            });
            after = page.map_err(|error| unreadable_error(&error))?.1;
            if outcome.is_err() || after.is_none() {
                return outcome;
            }
        }
    }

    /// Returns the visits of the contacts that closed in `closed`.
    pub(super) fn visits_closed_in(&self, closed: Period) -> Result<Vec<Visit>, Status> {
        self.read_visits(closed, Visit::of_record)
    }

    /// Returns the visits and outbound calls that closed since `start`, for a `Situation`.
    pub(super) fn work_closed_since(&self, start: LogTime) -> Result<Vec<Visit>, Status> {
        self.read_visits(start..LogTime(u64::MAX), |record| {
            Visit::of_outbound_record(record)
                .map_or_else(|| Visit::of_record(record), |it| vec![it])
        })
    }

    fn read_visits(
        &self,
        closed: Period,
        visits_of: impl Fn(&ContactRecord) -> Vec<Visit>,
    ) -> Result<Vec<Visit>, Status> {
        let mut visits = Vec::new();
        self.for_each_record((SearchKey::Time, PAGE_MAX), closed, |record| {
            if let Record::Contact(contact) = record {
                visits.extend(visits_of(contact));
            }
            if visits.len() > CONTACTS_MAX { Err(too_many_contacts()) } else { Ok(()) }
        })?;
        Ok(visits)
    }

    /// Returns the closed visits that started in `period`, in order.
    pub(super) fn visits_started_in(&self, period: &Period) -> Result<Vec<Visit>, Status> {
        let mut visits = self.visits_closed_in(period.start..period.end.plus(CLOSING_TIME))?;
        visits.retain(|visit| period.contains(&visit.arrived));
        visits.sort_by_key(|visit| visit.arrived);
        Ok(visits)
    }

    /// Visits the interval statistics that may describe `period`, of agents or else of queues.
    pub(in crate::api::features) fn for_each_stats(
        &self,
        agents: bool,
        period: &Period,
        mut visit: impl FnMut(&IntervalStats),
    ) -> Result<(), Status> {
        let written = period.start..period.end.plus(LATE_AFTER);
        self.for_each_record((SearchKey::Stats { agents }, STATS_PER_PAGE), written, |record| {
            match record {
                Record::Tally(stats) if stats.since < self.pending_stats.since => visit(stats),
                _ => {}
            }
            Ok(())
        })?;
        visit(&self.pending_stats);
        Ok(())
    }

    /// Returns the periods that agents spent in each state, clipped to `period`.
    pub(super) fn agent_states(&self, period: &Period) -> Result<Vec<AgentRecord>, Status> {
        let now = self.board.now();
        let mut states: Vec<_> =
            self.board.agents().filter_map(|agent| current_state_record(agent, now)).collect();
        self.for_each_stats(true, period, |stats| states.extend(stats.states.iter().cloned()))?;
        states.retain_mut(|state| {
            (state.began, state.ended) =
                (state.began.max(period.start), state.ended.min(period.end));
            state.began < state.ended
        });
        Ok(states)
    }
}

pub(super) fn too_many_contacts() -> Status {
    errors::out_of_range(error_text!("workforce-too-many-contacts", max = CONTACTS_MAX))
}

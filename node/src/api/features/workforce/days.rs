//! Local days, and each day's shifts and forecast.

use std::collections::BTreeMap;

use acd::config::QueueConfig;
use acd::features::workforce::periods;
use acd::ids::QueueId;
use acd::metrics::QueueCounters;
use acd::record::{AgentRecord, AgentState};
use acd::report::Subject;
use acd::time::{LogTime, Millis};
use hours::LocalHours;
use i18n::error_text;
use jiff::civil::{Date, Time};
use jiff::{Timestamp, ToSpan};
use proto::api::v1::ShiftSource;
use tonic::Status;
use workforce::forecast::{Forecast, Profile, SLOTS, WEEKS};
use workforce::rebalance::{LOOKBACK, Situation};
use workforce::shift::{Adherence, Period, Shift};

use super::inputs::Inputs;
use crate::errors;

const HALF_HOUR: Millis = Millis::minutes(30);
/// The days of history that a forecast reads: its weeks, and one more in place of a holiday.
const HISTORY_DAYS: i64 = 7 * (WEEKS as i64 + 1);
/// How far from today a day may be.
const DAYS_AWAY_MAX: i32 = 400;

/// A queue's recorded traffic.
#[derive(Default)]
pub(super) struct QueueHistory {
    days: BTreeMap<Date, Profile>,
    /// The counters of all days together.
    pub counters: QueueCounters,
    /// The waits of all contacts, and the number of abandons, where both are recorded.
    pub waits: (u64, u32),
    /// The current arrivals per half-hour, if the centre has no earlier day.
    current_rate: Option<f64>,
}

impl Inputs {
    pub(super) fn today(&self) -> Date {
        self.local(self.board.now()).0
    }

    /// Returns the local date of `at`, and its half-hour on the clock.
    fn local(&self, at: LogTime) -> (Date, usize) {
        let instant = Timestamp::from_millisecond(at.0.cast_signed()).unwrap_or_default();
        let local = self.zone.time_zone().to_datetime(instant);
        (local.date(), (local.hour() * 2 + local.minute() / 30) as usize)
    }

    pub(super) fn parse_date(&self, text: &str) -> Result<Date, Status> {
        let is_near = |date: &Date| (*date - self.today()).get_days().abs() <= DAYS_AWAY_MAX;
        text.parse().ok().filter(is_near).ok_or_else(|| {
            errors::invalid_argument(error_text!("workforce-day-invalid", days = DAYS_AWAY_MAX))
        })
    }

    /// Returns the instant at which the local clock shows `minute` minutes after midnight of `date`.
    pub(super) fn instant(&self, date: Date, minute: u32) -> LogTime {
        let local = date.to_datetime(Time::midnight()).saturating_add(i64::from(minute).minutes());
        self.zone.opening_instant(local).unwrap_or_default()
    }

    pub(super) fn day(&self, date: Date) -> Period {
        self.instant(date, 0)..self.instant(date, 24 * 60)
    }

    /// Returns a day's half-hours, each with its position on the clock. There are 46 or 50 when the
    /// clocks change.
    pub(super) fn half_hours(&self, date: Date) -> Vec<(Period, usize)> {
        let day = self.day(date);
        let starts = (day.start.0..day.end.0).step_by(HALF_HOUR.0 as usize).map(LogTime);
        starts.map(|start| (start..start.plus(HALF_HOUR), self.local(start).1)).collect()
    }

    /// Returns the scheduled shifts, clipped to `period`.
    pub(super) fn scheduled_shifts(&self, period: &Period) -> Vec<Shift> {
        let mut shifts = Vec::new();
        for agent in self.board.agents() {
            let Some(schedule) = self.schedules.of(agent.id()) else { continue };
            let clipped =
                periods(schedule).map(|it| it.start.max(period.start)..it.end.min(period.end));
            shifts.extend(clipped.filter(|it| !it.is_empty()).map(|period| Shift {
                agent: agent.id().clone(),
                site: agent.config.home_site.clone(),
                period,
            }));
        }
        sorted(shifts)
    }

    /// Returns a day's shifts: the schedule or, without one, the best evidence of who will work.
    pub(super) fn expected_shifts(&self, date: Date) -> Result<(Vec<Shift>, ShiftSource), Status> {
        let day = self.day(date);
        let scheduled = self.scheduled_shifts(&day);
        if !scheduled.is_empty() {
            return Ok((scheduled, ShiftSource::Schedule));
        }
        let earlier = self.day(self.latest_like(date));
        let mut shifts = ready_shifts(&self.agent_states(&earlier)?);
        for Shift { period, .. } in &mut shifts {
            let later = |at: LogTime| day.start.plus(at.since(earlier.start));
            *period = later(period.start)..later(period.end);
        }
        if !shifts.is_empty() {
            return Ok((shifts, ShiftSource::LastWeek));
        }
        let logged_in = self.board.agents().filter(|agent| agent.live_session().is_some());
        let shifts = logged_in.map(|agent| {
            let (agent, site) = (agent.id().clone(), self.board.works_at(agent).clone());
            Shift { agent, site, period: day.clone() }
        });
        Ok((sorted(shifts.collect()), ShiftSource::LoggedIn))
    }

    /// Returns the latest day before both `date` and today that has the weekday of `date`.
    pub(super) fn latest_like(&self, date: Date) -> Date {
        date.min(self.today()).nth_weekday(-1, date.weekday()).unwrap_or(date)
    }

    /// Returns the share of the last week's scheduled time in which agents were ready.
    pub(super) fn presence(&self) -> Result<Option<f64>, Status> {
        let week = self.day(self.today().saturating_sub(7.days())).start..self.board.now();
        let scheduled = self.scheduled_shifts(&week);
        if scheduled.is_empty() {
            return Ok(None);
        }
        let ready = ready_shifts(&self.agent_states(&week)?);
        // A schedule may have been imported for days before the centre was in use.
        let start = ready.iter().map(|shift| shift.period.start).min().unwrap_or(week.end);
        let scheduled = self.scheduled_shifts(&(start..week.end));
        Ok(Adherence::presence(Adherence::by_agent(&scheduled, &ready).values()))
    }

    /// Reads each queue's traffic in the weeks before `date`, up to today.
    pub(super) fn history(&self, date: Date) -> Result<BTreeMap<QueueId, QueueHistory>, Status> {
        let end = date.min(self.today());
        let period = self.day(end.saturating_sub(HISTORY_DAYS.days())).start..self.day(end).end;
        let mut queues: BTreeMap<QueueId, QueueHistory> = BTreeMap::new();
        self.for_each_stats(false, &period, |stats| {
            // Before feature level 5, a contact was counted only when its wait ended.
            let has_arrivals = stats.rows.iter().any(|(_, sums)| sums.demand.arrived > 0);
            for (key, sums) in stats.rows.iter().filter(|(key, _)| key.subject == Subject::Queue) {
                let (Ok(queue), true) = (QueueId::new(&key.id), period.contains(&key.quarter))
                else {
                    continue;
                };
                let (history, (day, slot)) =
                    (queues.entry(queue).or_default(), self.local(key.quarter));
                history.counters.merge(&sums.contacts);
                let arrived =
                    if has_arrivals { sums.demand.arrived } else { sums.contacts.served() };
                if day < end {
                    history.days.entry(day).or_insert([0.0; SLOTS])[slot] += f64::from(arrived);
                }
                if has_arrivals {
                    history.waits.0 += sums.contacts.wait_ms + sums.demand.unanswered_wait_ms;
                    history.waits.1 += sums.contacts.abandoned;
                }
            }
        })?;
        for days in queues.values_mut().map(|history| &mut history.days) {
            // A day without contacts has no statistics.
            let first = days.keys().next().copied().unwrap_or(end);
            for day in first.series(1.day()).take_while(|day| *day < end) {
                days.entry(day).or_insert([0.0; SLOTS]);
            }
        }
        if queues.values().all(|history| history.days.is_empty()) && date >= self.today() {
            let now = self.board.now();
            let recent = self
                .visits_closed_in(LogTime(now.0.saturating_sub(LOOKBACK.0))..LogTime(u64::MAX))?;
            let situation = Situation::new(&self.board, recent);
            for (config, state) in situation.model.queues.iter().zip(&situation.queues) {
                let rate = state.load.traffic.rate * HALF_HOUR.0 as f64 / 1_000.0;
                queues.entry(config.id.clone()).or_default().current_rate = Some(rate);
            }
        }
        Ok(queues)
    }

    /// Forecasts a queue's arrivals on `date`. Holidays are those of the queue's calendar or, if it
    /// has none, of any calendar.
    pub(super) fn forecast(
        &self,
        queue: &QueueConfig,
        history: &QueueHistory,
        date: Date,
    ) -> Option<Forecast> {
        let is_relevant =
            |of: &Option<_>| of.is_some() && (queue.calendar.is_none() || *of == queue.calendar);
        let timetables = self.timetables.iter().filter(|timetable| is_relevant(&timetable.of));
        let calendars: Vec<_> =
            timetables.filter_map(|it| LocalHours::from_stored(&it.rules).ok()).collect();
        let is_holiday = |day: Date| calendars.iter().any(|hours| hours.is_holiday(day));
        if queue.calendar.is_some() && calendars.iter().any(|hours| hours.of(date).is_closed()) {
            return None;
        }
        Forecast::of(date, &history.days, is_holiday)
            .or(history.current_rate.map(Forecast::constant))
    }
}

/// Returns the periods in which agents were ready or handling contacts.
pub(super) fn ready_shifts(states: &[AgentRecord]) -> Vec<Shift> {
    let ready = states.iter().filter(|it| it.state == AgentState::Ready);
    let shifts = ready.map(|it| Shift {
        agent: it.agent.clone(),
        site: it.site.clone(),
        period: it.began..it.ended,
    });
    sorted(shifts.collect())
}

/// Sorts shifts, so that a simulation gives the same result on every node.
fn sorted(mut shifts: Vec<Shift>) -> Vec<Shift> {
    shifts.sort_by(|one, other| {
        (&one.agent, one.period.start).cmp(&(&other.agent, other.period.start))
    });
    shifts
}

//! The staffing plan: forecast, required and scheduled agents per half-hour and queue.

use std::collections::BTreeMap;

use acd::config::QueueConfig;
use acd::ids::QueueId;
use acd::time::Millis;
use i18n::error_text;
use jiff::ToSpan;
use jiff::civil::Date;
use proto::api::v1 as api;
use proto::api::v1::ShiftSource;
use tonic::Status;
use workforce::behaviour::DEFAULT_HANDLE_TIME;
use workforce::erlang::Traffic;
use workforce::forecast::Forecast;
use workforce::resilience::Peak;
use workforce::shift::Periods;
use workforce::simulation::Model;
use workforce::staffing::{Pools, QueueLoad, allocate, concurrency};

use super::days::QueueHistory;
use super::inputs::Inputs;
use crate::api::reads::service::not_found_status;
use crate::errors;

const DAYS_MAX: u32 = 7;
const HALF_HOUR: Millis = Millis::minutes(30);

pub(super) fn respond(
    inputs: &Inputs,
    request: api::GetPlanRequest,
) -> Result<api::GetPlanResponse, Status> {
    let (first, model) = (inputs.parse_date(&request.date)?, Model::of(&inputs.board));
    if !(1..=DAYS_MAX).contains(&request.days) {
        return Err(errors::invalid_argument(error_text!("workforce-plan-days", max = DAYS_MAX)));
    }
    if request.shrinkage.is_some_and(|share| !(0.0..1.0).contains(&share)) {
        return Err(errors::invalid_argument(error_text!("workforce-shrinkage-range")));
    }
    if let Some(queue) =
        request.queue.as_ref().filter(|id| model.queues.iter().all(|it| it.id.as_str() != *id))
    {
        return Err(not_found_status("queue", queue));
    }
    let presence = match request.shrinkage {
        Some(shrinkage) => Some(1.0 - shrinkage),
        None => inputs.presence()?,
    };
    let planner = Planner { inputs, history: inputs.history(first)?, model, presence };
    let mut days = Vec::new();
    for date in first.series(1.day()).take(request.days as usize) {
        let mut day = planner.plan(date)?;
        day.rows.retain(|row| request.queue.as_ref().is_none_or(|queue| row.queue == *queue));
        days.push(day);
    }
    Ok(api::GetPlanResponse { days, presence, ..Default::default() })
}

/// Returns the half-hour of the next 24 hours with the highest forecast load, if any has contacts.
pub(super) fn forecast_peak(inputs: &Inputs) -> Result<Option<Peak>, Status> {
    let (today, now) = (inputs.today(), inputs.board.now());
    let (model, history) = (Model::of(&inputs.board), inputs.history(today)?);
    let mut planner = Planner { inputs, model, history, presence: None };
    let mut busiest = (0.0, None);
    for date in today.series(1.day()).take(2) {
        let mut forecasts = planner.forecasts(date);
        // Without an earlier day, a forecast only repeats the current rate.
        forecasts.iter_mut().for_each(|it| *it = it.take().filter(|forecast| forecast.days > 0));
        let mut loads = planner.idle_loads();
        for (period, slot) in inputs.half_hours(date) {
            set_rates(&mut loads, &forecasts, slot);
            let erlangs: f64 = loads.iter().map(|it| it.traffic.load() / it.concurrency).sum();
            if period.end > now && period.start < now.plus(Millis::days(1)) && erlangs > busiest.0 {
                busiest = (erlangs, Some((date, period, loads.clone())));
            }
        }
    }
    let Some((date, period, loads)) = busiest.1 else { return Ok(None) };
    planner.presence = inputs.presence()?;
    let (shifts, source) = inputs.expected_shifts(date)?;
    let (worked, presence) = (Periods::by_agent(&shifts), planner.presence_for(source));
    let agents = planner.model.agents.into_iter().filter_map(|agent| {
        let share =
            worked.get(&agent.id)?.length_within(period.clone()).0 as f64 / HALF_HOUR.0 as f64;
        (share > 0.0).then_some((agent, share * presence))
    });
    Ok(Some(Peak { from: period.start, loads, agents: agents.collect() }))
}

/// Sets each queue's arrival rate to its forecast for the half-hour `slot`.
fn set_rates(loads: &mut [QueueLoad], forecasts: &[Option<Forecast>], slot: usize) {
    for (load, forecast) in loads.iter_mut().zip(forecasts) {
        let expected = forecast.as_ref().map_or(0.0, |forecast| forecast.expected[slot]);
        load.traffic.rate = expected * 1_000.0 / HALF_HOUR.0 as f64;
    }
}

struct Planner<'a> {
    inputs: &'a Inputs,
    model: Model,
    history: BTreeMap<QueueId, QueueHistory>,
    presence: Option<f64>,
}

impl Planner<'_> {
    /// Returns each queue's load, without its arrival rate.
    fn idle_loads(&self) -> Vec<QueueLoad> {
        let loads = self.model.queues.iter().map(|queue| {
            let history = self.history.get(&queue.id);
            let handle_ms = history.and_then(|it| it.counters.aht_ms().scaled(1));
            let waits =
                history.map(|it| it.waits).filter(|(ms, abandons)| *ms > 0 && *abandons > 0);
            let traffic = Traffic {
                rate: 0.0,
                handle_s: handle_ms.unwrap_or(DEFAULT_HANDLE_TIME.0).max(1) as f64 / 1_000.0,
                patience_s: waits.map(|(ms, abandons)| ms as f64 / 1_000.0 / f64::from(abandons)),
                threshold_s: self.model.primary_threshold(queue).0 as f64 / 1_000.0,
            };
            let target = f64::from(queue.target.percent) / 100.0;
            QueueLoad { traffic, target, concurrency: concurrency(queue, self.model.agents.iter()) }
        });
        loads.collect()
    }

    fn forecasts(&self, date: Date) -> Vec<Option<Forecast>> {
        let Self { inputs, model, history, .. } = self;
        let forecast = |queue: &QueueConfig| inputs.forecast(queue, history.get(&queue.id)?, date);
        model.queues.iter().map(forecast).collect()
    }

    fn presence_for(&self, source: ShiftSource) -> f64 {
        // Last week's shifts are ready time already.
        self.presence.filter(|_| source != ShiftSource::LastWeek).unwrap_or(1.0)
    }

    fn plan(&self, date: Date) -> Result<api::PlanDay, Status> {
        let Self { inputs, model, .. } = self;
        let (shifts, source) = inputs.expected_shifts(date)?;
        let (forecasts, presence) = (self.forecasts(date), self.presence_for(source));
        let worked = Periods::by_agent(&shifts);
        let agents =
            model.agents.iter().filter_map(|it| Some((model.queues_of(it), worked.get(&it.id)?)));
        let (agents, mut loads, mut rows): (Vec<_>, _, _) =
            (agents.collect(), self.idle_loads(), Vec::new());
        for (period, slot) in inputs.half_hours(date) {
            set_rates(&mut loads, &forecasts, slot);
            let required: Vec<_> = loads.iter().map(QueueLoad::agents_required).collect();
            let mut pools = Pools::new();
            for (queues, periods) in &agents {
                let share = periods.length_within(period.clone()).0 as f64 / HALF_HOUR.0 as f64;
                if share > 0.0 {
                    *pools.entry(queues.clone()).or_default() += share;
                }
            }
            for (at, scheduled) in allocate(&pools, &required).into_iter().enumerate() {
                let (load, forecast) = (&loads[at], forecasts[at].as_ref());
                let (low, high) = forecast.map_or((0.0, 0.0), |forecast| forecast.range(slot));
                let has_contacts = load.traffic.rate > 0.0;
                rows.extend((has_contacts || scheduled >= 0.05).then(|| api::PlanRow {
                    from_ms: period.start.0,
                    queue: model.queues[at].id.to_string(),
                    contacts: forecast.map_or(0.0, |forecast| forecast.expected[slot]) as f32,
                    contacts_low: low as u32,
                    contacts_high: high as u32,
                    required: required[at] as u32,
                    scheduled: scheduled as f32,
                    present: (scheduled * presence) as f32,
                    service_level:
                        has_contacts.then(|| load.service_level(scheduled * presence) as f32),
                    target: load.target as f32,
                }));
            }
        }
        let best = forecasts.iter().flatten().max_by_key(|it| (it.is_by_weekday, it.days));
        Ok(api::PlanDay {
            date: date.to_string(),
            shifts: source.into(),
            history_days: best.map_or(0, |forecast| forecast.days as u32),
            by_weekday: best.is_some_and(|forecast| forecast.is_by_weekday),
            rows,
        })
    }
}

//! What-if: a past or a forecast day, simulated without and with changes.

use std::time::Duration;

use acd::ids::{QueueId, SiteId};
use acd::rejection::Rejection;
use acd::time::{LogTime, Millis};
use i18n::error_text;
use jiff::civil::Date;
use openraft_rt::{AsyncRuntime, Instant as _};
use proto::api::v1 as api;
use proto::api::v1::ShiftSource;
use proto::api::v1::what_if_change::Kind;
use tonic::Status;
use workforce::shift::Period;
use workforce::simulation::Model;
use workforce::visit::Visit;
use workforce::what_if::{Change, Comparison, Day, DayForecast, Figures, Group, PAIRS_MIN};

use super::days::ready_shifts;
use super::inputs::{CONTACTS_MAX, Inputs, too_many_contacts};
use crate::api::reads::service::{malformed, not_found_status};
use crate::errors;

const CHANGES_MAX: usize = 16;
const AGENTS_MAX: u32 = 10_000;
const FACTOR_MAX: f64 = 10.0;
const MINUTES_PER_DAY: u32 = 24 * 60;
/// The longest simulation. A node runs one at a time, and the web app waits for 55 s.
const DURATION_MAX: Duration = Duration::from_secs(45);
/// The longest simulation with more than the minimum number of runs.
const PRECISE_DURATION_MAX: Duration = Duration::from_secs(15);
/// How long a simulation runs before its speed is extrapolated.
const ESTIMATE_AFTER: Duration = Duration::from_secs(3);

/// The reason why a comparison ended early.
enum Aborted {
    TooSlow,
    Failed(Status),
}

impl From<Aborted> for Status {
    fn from(aborted: Aborted) -> Self {
        match aborted {
            Aborted::TooSlow => errors::out_of_range(error_text!(
                "workforce-too-slow",
                seconds = DURATION_MAX.as_secs()
            )),
            Aborted::Failed(status) => status,
        }
    }
}

impl From<Rejection> for Aborted {
    fn from(rejection: Rejection) -> Self {
        Self::Failed(malformed(rejection))
    }
}

pub(super) fn respond<RT: AsyncRuntime>(
    inputs: &Inputs,
    request: api::GetWhatIfRequest,
) -> Result<api::GetWhatIfResponse, Status> {
    let (date, model) = (inputs.parse_date(&request.date)?, Model::of(&inputs.board));
    if request.changes.len() > CHANGES_MAX {
        return Err(errors::invalid_argument(error_text!(
            "workforce-too-many-changes",
            max = CHANGES_MAX
        )));
    }
    let changes = request.changes.iter().map(|change| parse_change(inputs, date, &model, change));
    let changes = changes.collect::<Result<Vec<_>, _>>()?;
    let (from, to) = (request.from_minute, request.to_minute.unwrap_or(MINUTES_PER_DAY));
    if from >= to || to > MINUTES_PER_DAY {
        return Err(errors::invalid_argument(error_text!("workforce-hours-range")));
    }
    let period = inputs.instant(date, from)..inputs.instant(date, to);
    let (day, source) = load_day(inputs, date, period, model)?;
    let growth = |change: &Change| match change {
        Change::Volume { factor, .. } => factor.max(1.0),
        _ => 1.0,
    };
    if day.contacts() as f64 * changes.iter().map(growth).product::<f64>() > CONTACTS_MAX as f64 {
        return Err(too_many_contacts());
    }
    let started = RT::Instant::now();
    let compare = |pairs: usize, limit: Duration| {
        let mut first_step = None;
        let comparisons = day.compare_with_progress(&changes, pairs, |share| {
            inputs.cancellation.check().map_err(Aborted::Failed)?;
            let elapsed = first_step.get_or_insert_with(RT::Instant::now).elapsed();
            if is_on_time(elapsed, share, limit) { Ok(()) } else { Err(Aborted::TooSlow) }
        });
        comparisons.map(|comparisons| (pairs as u32, comparisons))
    };
    let precise = (day.pairs() > PAIRS_MIN).then(|| compare(day.pairs(), PRECISE_DURATION_MAX));
    let (runs, comparisons) = match precise {
        None | Some(Err(Aborted::TooSlow)) => {
            compare(PAIRS_MIN, DURATION_MAX.saturating_sub(started.elapsed()))?
        }
        Some(result) => result?,
    };
    let rows = comparisons.into_iter().map(to_wire).collect();
    Ok(api::GetWhatIfResponse { shifts: source.into(), runs, rows, ..Default::default() })
}

/// Returns whether a simulation that has done `share` of its work may still end within `limit`.
fn is_on_time(elapsed: Duration, share: f64, limit: Duration) -> bool {
    elapsed < ESTIMATE_AFTER || elapsed.div_duration_f64(limit) <= share
}

/// Loads `period`, which is a part of `date`.
fn load_day(
    inputs: &Inputs,
    date: Date,
    period: Period,
    model: Model,
) -> Result<(Day, ShiftSource), Status> {
    if date < inputs.today() {
        let visits = inputs.visits_started_in(&period)?;
        // A state is recorded when it ends, which may be long after `period`.
        let states = inputs.agent_states(&inputs.day(date))?;
        let day = Day {
            period,
            model,
            shifts: ready_shifts(&states),
            presence: 1.0,
            visits,
            forecast: None,
        };
        return Ok((day, ShiftSource::Actual));
    }
    let history = inputs.history(date)?;
    let queues = model.queues.iter().filter_map(|queue| {
        Some((queue.id.clone(), inputs.forecast(queue, history.get(&queue.id)?, date)?))
    });
    let half_hours = inputs.half_hours(date);
    let forecast = Some(DayForecast { half_hours, queues: queues.collect() });
    // The latest contacts show handle times and patience, also for queues that are new.
    let mut visits = inputs.visits_started_in(&inputs.day(inputs.latest_like(date)))?;
    let since = LogTime(inputs.board.now().0.saturating_sub(Millis::days(1).0));
    visits.extend(inputs.visits_closed_in(since..LogTime(u64::MAX))?);
    visits.extend(Visit::live(&inputs.board));
    let (shifts, source) = inputs.expected_shifts(date)?;
    let presence = if source == ShiftSource::Schedule { inputs.presence()? } else { None };
    Ok((Day { period, model, shifts, presence: presence.unwrap_or(1.0), visits, forecast }, source))
}

fn parse_change(
    inputs: &Inputs,
    date: Date,
    model: &Model,
    change: &api::WhatIfChange,
) -> Result<Change, Status> {
    let api::WhatIfChange { agents, from_minute, to_minute, factor, .. } = *change;
    let invalid = || errors::invalid_argument(error_text!("workforce-change-range"));
    let is_valid = agents.unsigned_abs() <= AGENTS_MAX
        && (0.0..=FACTOR_MAX).contains(&factor)
        && from_minute <= to_minute
        && to_minute <= MINUTES_PER_DAY;
    if !is_valid {
        return Err(invalid());
    }
    let known_queue = |id: &String| {
        let queue = QueueId::new(id).ok().filter(|queue| model.position(queue).is_some());
        queue.ok_or_else(|| not_found_status("queue", id))
    };
    let queues = change.queues.iter().map(known_queue).collect::<Result<Vec<_>, _>>()?;
    let site = SiteId::new(&change.site).ok().filter(|site| model.sites.contains(site));
    let site = site.ok_or_else(|| not_found_status("site", &change.site));
    let (queue, count) = (queues.first().cloned(), agents.unsigned_abs());
    let period = inputs.instant(date, from_minute)..inputs.instant(date, to_minute);
    Ok(match change.kind() {
        Kind::Agents => Change::Agents { count: agents, site: site?, queue, period },
        Kind::LoseSite => Change::LoseSite { site: site?, period },
        Kind::Merge if queues.len() >= 2 => Change::Merge(queues),
        Kind::Train => Change::Train { count, queue: queue.ok_or_else(invalid)? },
        Kind::Skill => {
            Change::Skill { queue: queue.ok_or_else(invalid)?, share: factor, agents: count }
        }
        Kind::Volume => Change::Volume { factor, queue },
        Kind::HandleTime => Change::HandleTime { factor, queue },
        Kind::Merge | Kind::Unspecified => return Err(invalid()),
    })
}

fn to_wire((group, comparison): (Group, Comparison)) -> api::WhatIfRow {
    let figures = |Figures { contacts, service_level, abandoned, asa_s }| api::WhatIfFigures {
        contacts,
        service_level,
        abandoned,
        asa_ms: (asa_s * 1_000.0) as u64,
    };
    let Comparison { actual, before, after, margin, range: (lowest, highest) } = comparison;
    let (queue, from_ms) = match group {
        Group::All => (None, None),
        Group::Queue(queue) => (Some(queue.to_string()), None),
        Group::Hour(from) => (None, Some(from.0)),
    };
    let (actual, before, after) =
        (actual.map(figures), Some(figures(before)), Some(figures(after)));
    api::WhatIfRow { queue, from_ms, actual, before, after, margin, lowest, highest }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn slow_simulation_is_rejected_early() {
        let continues =
            |seconds, share| is_on_time(Duration::from_secs(seconds), share, DURATION_MAX);
        assert!(continues(2, 0.0) && continues(3, 0.1) && continues(40, 0.9));
        assert!(!continues(3, 0.05) && !continues(46, 1.0));
    }
}

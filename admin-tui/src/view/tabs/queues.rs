//! The list of queues.

use cli::output::{duration, mean_duration};
use i18n::{localise_static, tr};

use super::local_list::{EXTRA_WIDTH, ListSpec, SortKey, elapsed_text};
use crate::components::bar::Gauge;
use crate::components::columns::{Column, number, text, wide};
use crate::components::list::{Cell, ListState, Listing, cell, count_cell, styled_cell};
use crate::components::theme::Tone;
use crate::data::dashboard::{Dashboard, Queue};
use crate::data::format::{NO_VALUE, clock_minutes, date_and_time, tenths_percent, whole_percent};
use crate::data::kpi::{level_tone, wait_tone};
use crate::data::queue_problems::QueueProblem;
use crate::state::model::Model;

pub(crate) const NO_QUEUES: &str =
    "no queues yet: create them with `quorumcall apply -f centre.toml`";

const STATE_COLUMN: usize = 2;
const LEVEL_COLUMN: usize = 5;
/// The minimum screen width for service level gauges.
const GAUGE_SCREEN_WIDTH_MIN: u16 = 80;
const DAY_MS: u64 = 24 * 3_600_000;

const fn columns(more: u16) -> [Column; 16] {
    [
        text("QUEUE", 12, 0),
        wide("NAME", 10, 7).with_max_width(20),
        text("STATE", 6, 1),
        number("WAITING", 7, 0).with_max_width(16),
        number("LONGEST", 7 + more, 0),
        number("SL", 6, 0).with_max_width(36),
        number("TARGET", 6 + more / 2, 3),
        number("TODAY", 5, 4),
        number("ASA", 5 + more, 5),
        number("ABAND", 5, 4),
        number("EST WAIT", 7 + more, 8),
        number("AVAIL", 4, 2),
        number("BUSY", 4, 3),
        number("NOT READY", 4, 9),
        number("LOST", 4, 10),
        number("OFFLINE", 4, 11),
    ]
}

const SPEC: ListSpec<Queue> = ListSpec {
    columns: [&columns(0), &columns(EXTRA_WIDTH)],
    empty_text: NO_QUEUES,
    id: |queue| queue.id.clone(),
    search_text: |queue| {
        let state = queue.open_text();
        format!("{} {} {state} {}", queue.id, queue.name, localise_static(state))
    },
    sortable_columns: &[1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15],
    sort_key: |queue, column| match column {
        1 => SortKey::Text(queue.name.clone()),
        STATE_COLUMN => {
            SortKey::Number(if queue.open { u64::MAX } else { queue.reopens_at().unwrap_or(0) })
        }
        3 => SortKey::Number(queue.total_waiting().into()),
        4 => SortKey::Number(queue.oldest_wait_ms.unwrap_or(0)),
        LEVEL_COLUMN => {
            SortKey::Number(queue.recent.service_level().negative.per_mille().unwrap_or(1_001))
        }
        6 => SortKey::Number(queue.target.percent.into()),
        7 => SortKey::Number(
            queue.metrics.today().service_level().negative.per_mille().unwrap_or(1_001),
        ),
        8 => SortKey::Number(queue.recent.asa_ms().scaled(1).unwrap_or(0)),
        9 => SortKey::Number(queue.recent.abandon_rate().per_mille().unwrap_or(0)),
        10 => SortKey::Number(expected_wait(queue).unwrap_or(0)),
        11 => SortKey::Number(queue.agents.free.into()),
        12 => SortKey::Number(queue.agents.busy.into()),
        13 => SortKey::Number(queue.agents.not_ready.into()),
        14 => SortKey::Number(queue.agents.unreachable.into()),
        15 => SortKey::Number(queue.agents.offline.into()),
        _ => SortKey::Text(queue.id.clone()),
    },
};

/// Returns whether the queue is open, or until when it is closed, such as `closed until 18:00`.
pub(crate) fn state(queue: &Queue, now_ms: u64) -> String {
    match queue.reopens_at() {
        Some(at_ms) if at_ms < now_ms + DAY_MS => {
            tr!("console-queue-closed-until", time = clock_minutes(at_ms))
        }
        Some(at_ms) => tr!("console-queue-closed-until", time = date_and_time(at_ms).0),
        None => if queue.open { tr!("state-open") } else { tr!("state-closed") }.into(),
    }
}

/// Returns all queues, most troubled first, then by id.
pub(crate) fn worst_first<'a>(model: &Model, dashboard: &'a Dashboard) -> Vec<&'a Queue> {
    let mut queues: Vec<_> = dashboard.queues.iter().collect();
    queues.sort_by_cached_key(|queue| model.queue_problems.problem_for(dashboard, queue));
    queues
}

/// Returns the most troubled queue with waiting contacts, or else the most troubled queue of all.
/// Short waits in a healthy queue do not count, so that the choice is steady.
pub(crate) fn worst<'a>(model: &Model, dashboard: &'a Dashboard) -> Option<&'a Queue> {
    let queues = worst_first(model, dashboard);
    let is_troubled = |queue: &&&Queue| {
        let has_problem = model.queue_problems.problem_for(dashboard, queue) != QueueProblem::None;
        let (wait_ms, threshold_ms) = queue.most_urgent_wait();
        queue.total_waiting() > 0 && (has_problem || wait_ms > threshold_ms)
    };
    queues.iter().find(is_troubled).or(queues.first()).copied()
}

/// Returns the expected wait of a new contact, preferring the queue-length estimator.
fn expected_wait(queue: &Queue) -> Option<u64> {
    queue.expected_wait.queue_length_ms.or(queue.expected_wait.head_of_line_ms)
}

/// Formats the service level target conventionally: `80/20` means 80 % within 20 seconds.
pub(crate) fn format_target(queue: &Queue) -> String {
    let within = match queue.target.within_ms {
        ms @ 1_000..120_000 => (ms / 1_000).to_string(),
        // Other durations need an explicit unit.
        ms => duration(ms),
    };
    format!("{}/{within}", queue.target.percent)
}

/// Returns the heading of the rolling service level, which names its window.
pub(crate) fn level_heading(dashboard: &Dashboard) -> String {
    tr!("console-level-window", window = dashboard.window_text())
}

/// Returns the rolling service level, with a gauge that marks the target.
pub(crate) fn level_cell<'a>(queue: &Queue) -> Cell<'a> {
    let level = queue.recent.service_level().negative;
    let tone = level_tone(level, queue.target.percent);
    let gauge =
        Gauge::new(level.per_mille().unwrap_or(0) as f64 / 1_000.0, tone.problem_or(Tone::Data));
    let gauge = Gauge { target: Some(f64::from(queue.target.percent) / 100.0), ..gauge };
    let text_tone = if tone == Tone::Good { Tone::Plain } else { tone };
    styled_cell(tone.flag(&whole_percent(level)), text_tone).with_gauge(gauge, 5)
}

/// Returns the backlog that fills a bar. It grows in steps, so that the bars' scale rarely changes.
pub(crate) fn backlog_scale(dashboard: &Dashboard) -> u32 {
    dashboard
        .queues
        .iter()
        .map(|queue| queue.total_waiting())
        .fold(16, u32::max)
        .next_power_of_two()
}

/// Returns the number of waiting contacts, with a bar that `scale` contacts fill.
pub(crate) fn waiting_cell<'a>(queue: &Queue, scale: u32) -> Cell<'a> {
    let tone = match queue.total_waiting() {
        _ if queue.unserved > 0 => Tone::Critical,
        0 => Tone::Dim,
        _ => Tone::Waiting,
    };
    let gauge = Gauge {
        has_track: false,
        ..Gauge::new(f64::from(queue.total_waiting()) / f64::from(scale), tone)
    };
    styled_cell(tone.flag(&queue.total_waiting().to_string()), tone).with_gauge(gauge, 2)
}

pub(crate) fn longest_cell<'a>(model: &Model, queue: &Queue) -> Cell<'a> {
    let (urgent_ms, threshold_ms) = queue.most_urgent_wait();
    match queue.oldest_wait_ms {
        Some(wait) => styled_cell(
            elapsed_text(model, wait / 1_000 * 1_000),
            wait_tone(urgent_ms, threshold_ms),
        ),
        None => styled_cell(NO_VALUE, Tone::Dim),
    }
}

pub(crate) fn listing<'a>(
    model: &'a Model,
    dashboard: &'a Dashboard,
    list_state: &ListState,
) -> Listing<'a> {
    let (now_ms, backlog_scale) = (dashboard.freshness.now_ms, backlog_scale(dashboard));
    let mut listing = SPEC.build_listing(&dashboard.queues, list_state, move |queue| {
        vec![
            cell(&queue.id),
            styled_cell(&queue.name, Tone::Dim),
            styled_cell(state(queue, now_ms), if queue.open { Tone::Plain } else { Tone::Warning }),
            waiting_cell(queue, backlog_scale),
            longest_cell(model, queue),
            level_cell(queue),
            cell(format_target(queue)),
            cell(whole_percent(queue.metrics.today().service_level().negative)),
            cell(queue.recent.asa_ms().scaled(1).map(mean_duration).unwrap_or_default()),
            cell(tenths_percent(queue.recent.abandon_rate())),
            cell(
                expected_wait(queue)
                    .map(|wait| elapsed_text(model, wait / 1_000 * 1_000))
                    .unwrap_or_default(),
            ),
            count_cell(queue.agents.free),
            count_cell(queue.agents.busy),
            count_cell(queue.agents.not_ready),
            // Agents with unreachable sessions.
            count_cell(queue.agents.unreachable),
            count_cell(queue.agents.offline),
        ]
    });
    let (columns, queues) = (&mut listing.columns, || dashboard.queues.iter());
    columns[0] = columns[0].fitted(queues().map(|queue| &queue.id), (model.size.0 / 4).min(24));
    columns[STATE_COLUMN] =
        columns[STATE_COLUMN].fitted(queues().map(|queue| state(queue, now_ms)), 24);
    if model.size.0 >= GAUGE_SCREEN_WIDTH_MIN {
        columns[LEVEL_COLUMN].width = 17;
    }
    Listing { variable_heading: Some((LEVEL_COLUMN, level_heading(dashboard))), ..listing }
}

//! The wallboard: alarms, six KPIs, and as many sites, queues, agents and events as fit.

mod bars;
mod charts;
mod links;
mod loads;
mod panels;
mod recent_events;

use i18n::tr;
use proto::stored::v1 as stored;
use ratatui::layout::{Position, Rect};
use unicode_width::UnicodeWidthStr;

use super::tabs::local_list::{extra_width, or_dash};
use super::tabs::{alarms, queues};
use crate::components::canvas::Canvas;
use crate::components::layout::body_area;
use crate::components::theme::Tone;
use crate::data::dashboard::Dashboard;
use crate::data::kpi::{KPI_COUNT, Kpi, SITES_KPI, kpis};
use crate::data::past_event::PastEvent;
use crate::data::views::{View, WallboardRow};
use crate::state::advice::{meaning, recommended_command};
use crate::state::model::Model;

pub(crate) use self::panels::{has_agents, has_events};

/// The minimum width and height at which the wallboard shows lists. Smaller screens show one KPI
/// per line.
const LISTS_SIZE_MIN: (u16, u16) = (72, 14);
/// Minimum height for lists below a timeline, which shows the events itself.
const TIMELINE_LISTS_HEIGHT_MIN: u16 = 8;
/// The number of KPIs in each row of the wallboard's grid.
const KPIS_PER_ROW: u16 = 3;
/// Minimum KPI width for showing its target.
const WIDTH_WITH_TARGET: u16 = 54;
/// Width of an alarm's status symbol.
const SYMBOL_WIDTH: u16 = 2;
/// The number of wallboard lines for alarms on a tall screen. The last line counts any alarms that
/// do not fit.
const ALARMS_MAX: usize = 3;
/// The number of wallboard lines for alarms on a short screen: one alarm and the overflow count.
const ALARMS_MIN: usize = 2;
/// Column at which alarms start, after their key hint.
const ALARMS_COLUMN: u16 = 2;

pub(super) fn draw(canvas: &mut Canvas<'_>, model: &Model, dashboard: &Dashboard) {
    let figures = displayed_kpis(model, dashboard);
    if !fits_lists(canvas.area, dashboard) {
        return draw_compact(canvas, model, dashboard, &figures);
    }
    let lists = lists_area(canvas.area, model, dashboard);
    let y = alarm_lines(canvas.area, dashboard);
    canvas.text(0, 0, 1, "7", Tone::Key);
    let Rect { x, y: top, width, height } = canvas.area;
    let area =
        Rect { x: x + ALARMS_COLUMN, width: width - ALARMS_COLUMN, height: y, ..canvas.area };
    draw_alarms(&mut canvas.clipped(area), model, dashboard, 0, y.into());
    highlight_alarm(canvas, model, dashboard);
    let area = Rect { y: top + y, height: height - y, ..canvas.area };
    draw_kpis(&mut canvas.clipped(area), model, dashboard, &figures);
    panels::draw(canvas, lists, model, dashboard);
    if !dashboard.is_historical {
        let Rect { width, height, .. } = canvas.area;
        for (y, label) in (height.saturating_sub(welcome_height(model))..).zip(&model.welcome) {
            canvas.text(0, y, width, label, Tone::Plain);
        }
    }
}

/// Returns the KPIs for a snapshot.
///
/// With stale data the number of sites in service is unknown, except that a leaderless node still
/// reports the sites it can reach.
pub(super) fn displayed_kpis(model: &Model, dashboard: &Dashboard) -> [Kpi; KPI_COUNT] {
    let mut figures = kpis(dashboard);
    if model.is_state_unknown(dashboard) && dashboard.freshness.has_recent_leader() {
        figures[SITES_KPI].mark_unknown();
    }
    figures
}

/// Returns a KPI's trend, which is only available for live data.
fn trend(model: &Model, dashboard: &Dashboard, kpi_index: u16, kpi: &Kpi) -> &'static str {
    if dashboard.is_historical { "" } else { model.trend(kpi_index.into(), kpi.value) }
}

/// Draws the KPIs in a grid. Returns the number of lines used.
pub(super) fn draw_kpis(
    canvas: &mut Canvas<'_>,
    model: &Model,
    dashboard: &Dashboard,
    kpis: &[Kpi],
) -> u16 {
    let Rect { x, y, width, .. } = canvas.area;
    let wide = width / KPIS_PER_ROW;
    for (at, figure) in (0..).zip(kpis) {
        let (x, y) = (x + at % KPIS_PER_ROW * wide, y + at / KPIS_PER_ROW);
        let area = Rect { x, y, width: wide.saturating_sub(1), height: 1 };
        draw_kpi(&mut canvas.clipped(area), figure, trend(model, dashboard, at, figure));
    }
    (kpis.len() as u16).div_ceil(KPIS_PER_ROW)
}

/// Draws alarms and KPIs one per line. Healthy values come last, since the end may be cut off.
fn draw_compact(canvas: &mut Canvas<'_>, model: &Model, dashboard: &Dashboard, kpis: &[Kpi]) {
    let has_alarms = !open_alarms(dashboard).is_empty();
    let room = alarm_lines(canvas.area, dashboard).into();
    let mut y = if has_alarms { draw_alarms(canvas, model, dashboard, 0, room) } else { 0 };
    let mut kpis: Vec<_> = (0..).zip(kpis).collect();
    kpis.sort_by_key(|(_, figure)| figure.tone.severity_rank());
    for (at, figure) in kpis {
        draw_line(canvas, y, figure, trend(model, dashboard, at, figure));
        y += 1;
    }
    if !has_alarms {
        draw_alarms(canvas, model, dashboard, y, 1);
    }
    highlight_alarm(canvas, model, dashboard);
}

/// Highlights the selected alarm.
fn highlight_alarm(canvas: &mut Canvas<'_>, model: &Model, dashboard: &Dashboard) {
    let chosen = if dashboard.is_historical { None } else { selected_row(model) };
    let mut spots = alarm_rows(canvas.area, dashboard).into_iter();
    if let Some(y) = spots.position(|spot| Some(spot) == chosen) {
        canvas.paint_row(y as u16, Tone::Selected);
    }
}

/// Returns the alarm selected on the wallboard, if any.
pub(crate) fn selected_alarm(model: &Model) -> Option<String> {
    let (_, alarm) = selected_row(model).filter(|(list, _)| *list == View::Alarms)?;
    Some(alarm).filter(|alarm| !alarm.is_empty())
}

/// Returns the suggested first command and the explanation for the selected alarm, or `None` if no
/// alarm is selected or this release does not know its kind.
fn advice(model: &Model) -> Option<(String, &'static str)> {
    let alarm = selected_alarm(model)?;
    let line = recommended_command(model, &alarm)?;
    Some((line.replace(" _", " …"), meaning(model, &alarm)))
}

/// Draws advice for the selected alarm, or else introductory key hints.
pub(super) fn draw_hints(canvas: &mut Canvas<'_>, x: u16, y: u16, model: &Model) {
    if let Some((line, meaning)) = advice(model) {
        let (command, meaning) = ((&*line, Tone::Title), (meaning, Tone::Plain));
        let gap = |cells| (cells, Tone::Plain);
        canvas.draw_spans(x, y, &[("d", Tone::Key), gap(" "), command, gap("  "), meaning]);
        return;
    }
    let label = match model.demo {
        None => tr!("console-welcome"),
        Some(_) => tr!("console-welcome-demo"),
    };
    let parts = label.split('`').enumerate().map(|(at, part)| match at {
        0 => (part, Tone::Plain),
        at if at % 2 == 1 => (part, Tone::Key),
        _ => (part, Tone::Dim),
    });
    canvas.draw_spans(x, y, &parts.collect::<Vec<_>>());
}

/// Returns the number of bottom lines taken by the welcome text.
fn welcome_height(model: &Model) -> u16 {
    model.welcome.len() as u16
}

fn fits_lists(area: Rect, dashboard: &Dashboard) -> bool {
    let height = if dashboard.is_historical { TIMELINE_LISTS_HEIGHT_MIN } else { LISTS_SIZE_MIN.1 };
    area.width >= LISTS_SIZE_MIN.0 && area.height >= height
}

/// Returns whether the wallboard has room for its lists.
pub(crate) fn has_lists(model: &Model) -> bool {
    model.dashboard().is_some_and(|dashboard| fits_lists(body_area(model.size), dashboard))
}

/// Returns the number of alarm lines. In the list layout they are reserved even without alarms, so
/// that nothing below moves.
fn alarm_lines(area: Rect, dashboard: &Dashboard) -> u16 {
    let lines = match fits_lists(area, dashboard) {
        false => usize::from(area.height).saturating_sub(KPI_COUNT).max(ALARMS_MIN),
        true if dashboard.is_historical => open_alarms(dashboard).len().clamp(1, ALARMS_MAX),
        true if panels::is_tall(area.height) => ALARMS_MAX,
        true => ALARMS_MIN,
    };
    lines as u16
}

/// Returns the selectable alarm rows.
fn alarm_rows(area: Rect, dashboard: &Dashboard) -> Vec<WallboardRow> {
    let open = open_alarms(dashboard);
    let shown = visible_alarm_count(open.len(), alarm_lines(area, dashboard).into());
    let rest = (open.len() > shown).then(String::new);
    let ids = open[..shown].iter().map(|alarm| alarm.id.clone());
    ids.chain(rest).map(|id| (View::Alarms, id)).collect()
}

/// Returns how many alarms fit in `lines`, reserving the last line for an overflow count if needed.
fn visible_alarm_count(alarms: usize, lines: usize) -> usize {
    if alarms > lines { lines - 1 } else { alarms }
}

/// Returns the area of the lists, below the alarms, the KPIs and one further line. That line shows
/// the agent state bars, or is blank if agents have their own list.
fn lists_area(area: Rect, model: &Model, dashboard: &Dashboard) -> Rect {
    let above = alarm_lines(area, dashboard) + (KPI_COUNT as u16).div_ceil(KPIS_PER_ROW) + 1;
    let below = if dashboard.is_historical { 0 } else { welcome_height(model) };
    Rect { y: area.y + above, height: area.height.saturating_sub(above + below), ..area }
}

/// Returns the view and row of the list at a screen position.
pub(crate) fn list_at(model: &Model, x: u16, y: u16) -> Option<(View, Option<String>)> {
    let (dashboard, area) = (model.dashboard()?, body_area(model.size));
    let line = usize::from(y.checked_sub(area.y)?);
    if let Some((list, id)) = alarm_rows(area, dashboard).into_iter().nth(line) {
        return Some((list, Some(id).filter(|id| !id.is_empty())));
    }
    let lists = fits_lists(area, dashboard).then(|| lists_area(area, model, dashboard))?;
    panels::view_at(lists, model, dashboard, Position { x, y })
}

/// Returns all selectable wallboard rows, list by list.
pub(crate) fn selectable_rows(model: &Model) -> Vec<WallboardRow> {
    let (area, Some(dashboard)) = (body_area(model.size), model.dashboard()) else {
        return Vec::new();
    };
    let mut spots = alarm_rows(area, dashboard);
    match fits_lists(area, dashboard) {
        true => {
            spots.extend(panels::visible_rows(lists_area(area, model, dashboard), model, dashboard))
        }
        false => spots.extend(worst_row(model)),
    }
    spots
}

/// Returns the row of the queue most in need of attention.
fn worst_row(model: &Model) -> Option<WallboardRow> {
    Some((View::Queues, queues::worst(model, model.dashboard()?)?.id.clone()))
}

/// Returns the row that Enter opens: the selected row if still visible, otherwise the worst queue.
pub(crate) fn selected_row(model: &Model) -> Option<WallboardRow> {
    let chosen =
        model.wallboard_cursor.clone().filter(|spot| selectable_rows(model).contains(spot));
    chosen.or_else(|| worst_row(model))
}

/// Returns the view of the object that an event refers to.
pub(super) fn object(model: &Model, id: &str) -> Option<View> {
    find(model, id)?.object.clone()
}

/// Returns the name of an event's object, for copying.
pub(super) fn name(model: &Model, id: &str) -> Option<String> {
    find(model, id).map(|event| event.name.clone())
}

fn find<'a>(model: &'a Model, id: &str) -> Option<&'a PastEvent> {
    model.recent_events.events.iter().find(|event| event.id == id)
}

/// Returns a short description of what Enter opens, if anything.
pub(super) fn enter_hint(model: &Model) -> Option<String> {
    let has_waiting = |id: &str| {
        let mut rows = model.dashboard().into_iter().flat_map(|dashboard| &dashboard.queues);
        rows.any(|queue| queue.id == id && queues::has_waiting(queue))
    };
    Some(match selected_row(model)? {
        (View::Queues, queue) if has_waiting(&queue) => tr!("console-open-waiting", queue),
        (View::Wallboard, _) => tr!("console-open-details").to_owned(),
        (list, id) if id.is_empty() => tr!("console-open-item", name = list.title()),
        (_, name) => tr!("console-open-item", name),
    })
}

/// Returns the unshelved alarms, worst first.
fn open_alarms(dashboard: &Dashboard) -> Vec<&stored::Alarm> {
    let mut open = alarms::alarms_by_severity(dashboard);
    open.retain(|alarm| alarm.shelved_until_ms.is_none());
    open
}

/// Describes manually closed queues and how they treat new contacts. A closure raises no alarm but
/// should still be visible.
fn closed_queues_text(dashboard: &Dashboard) -> String {
    let closed = dashboard.queues.iter().filter(|queue| queue.manually_closed_until().is_some());
    let label = closed.map(|queue| {
        let (queue, new_contacts) = (&queue.id, queue.closed_treatment());
        format!("; {}", tr!("console-queue-closed-note", queue, newcomers = new_contacts))
    });
    label.collect()
}

/// Draws one KPI of the grid, with its status symbol.
pub(super) fn draw_kpi(canvas: &mut Canvas<'_>, kpi: &Kpi, trend: &'static str) {
    const VALUE_COLUMN: u16 = 15;
    const VALUE_WIDTH: u16 = 8;
    let arrow = arrow(trend, canvas.appearance.symbols());
    let symbol = canvas.appearance.symbol(kpi.tone);
    canvas.draw_spans(0, 0, &[(symbol, kpi.tone), (" ", Tone::Plain), (kpi.name, Tone::Plain)]);
    let text = or_dash(kpi.value, &kpi.text, VALUE_WIDTH.into());
    // A long duration overwrites the end of the label.
    canvas.draw_text_right(
        VALUE_COLUMN - extra_width(),
        0,
        VALUE_WIDTH + extra_width(),
        text,
        kpi.tone,
    );
    let target = if canvas.area.width < WIDTH_WITH_TARGET { "" } else { &kpi.target };
    let end = VALUE_COLUMN + VALUE_WIDTH + 1;
    canvas.draw_spans(end, 0, &[(arrow, Tone::Dim), (" ", Tone::Plain), (target, Tone::Dim)]);
}

fn draw_line(canvas: &mut Canvas<'_>, y: u16, figure: &Kpi, trend: &'static str) {
    let symbols = canvas.appearance.symbols();
    let arrow = arrow(trend, symbols);
    let symbol = canvas.appearance.symbol(figure.tone);
    canvas.draw_spans(
        0,
        y,
        &[(symbol, figure.tone), (" ", Tone::Plain), (figure.name, Tone::Plain)],
    );
    canvas.draw_text_right(18, y, 9, or_dash(figure.value, &figure.text, 9), figure.tone);
    // Omit the target rather than truncate it.
    let target = format!("  {}", figure.target);
    let target = if canvas.area.width < 60 { "" } else { target.as_str() };
    canvas.draw_spans(
        28,
        y,
        &[
            (arrow, Tone::Dim),
            (" ", Tone::Plain),
            (figure.status_label, figure.tone),
            (target, Tone::Dim),
        ],
    );
}

fn arrow(trend: &str, symbols: &'static crate::components::theme::Symbols) -> &'static str {
    match trend {
        "rises" => symbols.rising,
        "falls" => symbols.falling,
        "steady" => symbols.steady,
        _ => " ",
    }
}

/// Draws the alarms in at most `lines` lines. Returns the next free line.
pub(super) fn draw_alarms(
    canvas: &mut Canvas<'_>,
    model: &Model,
    dashboard: &Dashboard,
    mut y: u16,
    lines: usize,
) -> u16 {
    let open = open_alarms(dashboard);
    let shown = visible_alarm_count(open.len(), lines);
    let tone = |alarm: &stored::Alarm| if alarm.critical { Tone::Critical } else { Tone::Warning };
    for alarm in &open[..shown] {
        let tone = tone(alarm);
        let symbol = canvas.appearance.symbol(tone);
        let width = canvas.area.width.saturating_sub(SYMBOL_WIDTH);
        let [who, since, note] = alarms::acknowledgement_parts(model, dashboard, alarm);
        let room = width.saturating_sub(who.width() as u16);
        let text = alarms::text_with_age(model, dashboard, alarm, room);
        canvas.draw_spans(0, y, &[(symbol, tone), (" ", Tone::Plain)]);
        let end = SYMBOL_WIDTH + canvas.text(SYMBOL_WIDTH, y, room, &text, tone);
        // Show each part only if it fits entirely; the note takes priority over the time.
        let left = usize::from(canvas.area.width.saturating_sub(end));
        let mut left = left.saturating_sub(who.width());
        let mut whole = |text: String| match left.checked_sub(text.width()) {
            Some(rest) => {
                left = rest;
                text
            }
            None => String::new(),
        };
        let (note, since) = (whole(note), whole(since));
        canvas.draw_spans(
            end,
            y,
            &[(&who, Tone::Plain), (&since, Tone::Plain), (&note, Tone::Dim)],
        );
        y += 1;
    }
    match open.get(shown) {
        None if shown == 0 => match dashboard.alarms.len() {
            0 if !dashboard.is_historical && !dashboard.freshness.has_recent_leader() => {
                let label = tr!("console-alarms-no-leader");
                canvas.text(0, y, canvas.area.width, label, Tone::Warning);
            }
            _ if model.is_state_unknown(dashboard) => {
                let label = tr!("alarm-status-unknown");
                canvas.text(0, y, canvas.area.width, label, Tone::Warning);
            }
            0 => {
                let closed = closed_queues_text(dashboard);
                let tone = if closed.is_empty() { Tone::Dim } else { Tone::Warning };
                let label = format!("{}{closed}", tr!("alarms-none"));
                canvas.text(0, y, canvas.area.width, &label, tone);
            }
            count => {
                let label = tr!("console-alarms-only-shelved", count);
                canvas.draw_spans(
                    0,
                    y,
                    &[(&label, Tone::Dim), ("  ", Tone::Dim), ("7", Tone::Key)],
                );
            }
        },
        None => return y,
        Some(worst) => {
            let (tone, count) = (tone(worst), open.len() - shown);
            let label = match shown {
                0 => tr!("console-alarm-count", count),
                _ => tr!("console-alarm-count-more", count),
            };
            let label = format!(" {label}: ");
            let symbol = canvas.appearance.symbol(tone);
            canvas.draw_spans(0, y, &[(symbol, tone), (&label, tone), ("7", Tone::Key)]);
        }
    }
    y + 1
}

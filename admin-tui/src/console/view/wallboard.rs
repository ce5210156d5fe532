//! The wallboard: alarms, six KPIs, and as many sites, queues, agents and events as fit.

mod bars;
mod charts;
mod lines;
mod loads;
mod panels;
mod recent_events;

use language::tr;
use proto::stored::v1 as stored;
use ratatui::layout::{Position, Rect};
use unicode_width::UnicodeWidthStr;

use super::layout::body;
use super::shape::{more, or_dash};
use super::{alarms, queues};
use crate::console::board::Board;
use crate::console::canvas::Canvas;
use crate::console::figures::{CITIES, Figure, KPI_COUNT, figures};
use crate::console::first_step;
use crate::console::model::Model;
use crate::console::past_event::PastEvent;
use crate::console::theme::Tone;
use crate::console::views::{View, WallboardRow};

pub(crate) use panels::{has_agents, has_events};

/// Minimum width and height for lists. Smaller screens show one KPI per line.
const ROOMY: (u16, u16) = (72, 14);
/// Minimum height for lists below a timeline, which shows the events itself.
const TIMELINE_LISTS_HEIGHT_MIN: u16 = 8;
/// KPIs per row.
const KPIS_PER_ROW: u16 = 3;
/// Minimum KPI width for showing its target.
const WIDTH_WITH_TARGET: u16 = 54;
/// Width of an alarm's status symbol.
const SYMBOL: u16 = 2;
/// Alarm lines on a tall screen. The last line counts any alarms that do not fit.
const ALARMS_MAX: usize = 3;
/// Alarm lines on other screens: one alarm and the overflow count.
const ALARMS_MIN: usize = 2;
/// Column at which alarms start, after their key hint.
const ALARMS_COLUMN: u16 = 2;

pub(super) fn draw(canvas: &mut Canvas<'_>, model: &Model, board: &Board) {
    let figures = kpis_of(model, board);
    if !is_roomy(canvas.area, board) {
        return draw_lines(canvas, model, board, &figures);
    }
    let lists = lists(canvas.area, model, board);
    let y = alarm_lines(canvas.area, board);
    canvas.text(0, 0, 1, "7", Tone::Key);
    let Rect { x, y: top, width, height } = canvas.area;
    let area =
        Rect { x: x + ALARMS_COLUMN, width: width - ALARMS_COLUMN, height: y, ..canvas.area };
    draw_alarms(&mut canvas.part(area), model, board, 0, y.into());
    highlight_alarm(canvas, model, board);
    let area = Rect { y: top + y, height: height - y, ..canvas.area };
    draw_kpis(&mut canvas.part(area), model, board, &figures);
    panels::draw(canvas, lists, model, board);
    if !board.is_past {
        let Rect { width, height, .. } = canvas.area;
        for (y, words) in (height.saturating_sub(welcome(model))..).zip(&model.welcome) {
            canvas.text(0, y, width, words, Tone::Plain);
        }
    }
}

/// Returns the KPIs for a snapshot.
///
/// With stale data the number of sites in service is unknown, except that a leaderless node still
/// reports the sites it can reach.
pub(super) fn kpis_of(model: &Model, board: &Board) -> [Figure; KPI_COUNT] {
    let mut figures = figures(board);
    if model.is_state_unknown(board) && board.freshness.hears_a_leader() {
        figures[CITIES].forget();
    }
    figures
}

/// Returns a KPI's trend, which is only available for live data.
fn trend(model: &Model, board: &Board, at: u16, figure: &Figure) -> &'static str {
    if board.is_past { "" } else { model.trend(at.into(), figure.value) }
}

/// Draws the KPIs in a grid. Returns the number of lines used.
pub(super) fn draw_kpis(
    canvas: &mut Canvas<'_>,
    model: &Model,
    board: &Board,
    figures: &[Figure],
) -> u16 {
    let Rect { x, y, width, .. } = canvas.area;
    let wide = width / KPIS_PER_ROW;
    for (at, figure) in (0..).zip(figures) {
        let (x, y) = (x + at % KPIS_PER_ROW * wide, y + at / KPIS_PER_ROW);
        let area = Rect { x, y, width: wide.saturating_sub(1), height: 1 };
        draw_kpi(&mut canvas.part(area), figure, trend(model, board, at, figure));
    }
    (figures.len() as u16).div_ceil(KPIS_PER_ROW)
}

/// Draws alarms and KPIs one per line. Healthy values come last, since the end may be cut off.
fn draw_lines(canvas: &mut Canvas<'_>, model: &Model, board: &Board, figures: &[Figure]) {
    let has_alarms = !open_alarms(board).is_empty();
    let room = alarm_lines(canvas.area, board).into();
    let mut y = if has_alarms { draw_alarms(canvas, model, board, 0, room) } else { 0 };
    let mut figures: Vec<_> = (0..).zip(figures).collect();
    figures.sort_by_key(|(_, figure)| figure.tone.order());
    for (at, figure) in figures {
        draw_line(canvas, y, figure, trend(model, board, at, figure));
        y += 1;
    }
    if !has_alarms {
        draw_alarms(canvas, model, board, y, 1);
    }
    highlight_alarm(canvas, model, board);
}

/// Highlights the selected alarm.
fn highlight_alarm(canvas: &mut Canvas<'_>, model: &Model, board: &Board) {
    let chosen = if board.is_past { None } else { chosen(model) };
    let mut spots = alarm_rows(canvas.area, board).into_iter();
    if let Some(y) = spots.position(|spot| Some(spot) == chosen) {
        canvas.paint_row(y as u16, Tone::Selected);
    }
}

/// Returns the alarm selected on the wallboard, if any.
pub(crate) fn selected_alarm(model: &Model) -> Option<String> {
    let (_, alarm) = chosen(model).filter(|(list, _)| *list == View::Alarms)?;
    Some(alarm).filter(|alarm| !alarm.is_empty())
}

/// Returns the first-step command and the meaning of the selected alarm, or `None` if no alarm is
/// selected or this release does not know its kind.
fn advice(model: &Model) -> Option<(String, &'static str)> {
    let alarm = selected_alarm(model)?;
    let line = first_step::of(model, &alarm)?;
    Some((line.replace(" _", " …"), first_step::meaning(model, &alarm)))
}

/// Draws advice for the selected alarm, or else introductory key hints.
pub(super) fn draw_hints(canvas: &mut Canvas<'_>, x: u16, y: u16, model: &Model) {
    if let Some((line, meaning)) = advice(model) {
        let (command, meaning) = ((&*line, Tone::Title), (meaning, Tone::Plain));
        let gap = |cells| (cells, Tone::Plain);
        canvas.parts(x, y, &[("d", Tone::Key), gap(" "), command, gap("  "), meaning]);
        return;
    }
    let words = match model.demonstration {
        None => tr!("console-welcome"),
        Some(_) => tr!("console-welcome-demo"),
    };
    let parts = words.split('`').enumerate().map(|(at, part)| match at {
        0 => (part, Tone::Plain),
        at if at % 2 == 1 => (part, Tone::Key),
        _ => (part, Tone::Dim),
    });
    canvas.parts(x, y, &parts.collect::<Vec<_>>());
}

/// Returns the number of bottom lines taken by the welcome text.
fn welcome(model: &Model) -> u16 {
    model.welcome.len() as u16
}

fn is_roomy(area: Rect, board: &Board) -> bool {
    let height = if board.is_past { TIMELINE_LISTS_HEIGHT_MIN } else { ROOMY.1 };
    area.width >= ROOMY.0 && area.height >= height
}

/// Returns whether there is room for lists.
pub(crate) fn has_lists(model: &Model) -> bool {
    model.board().is_some_and(|board| is_roomy(body(model.size), board))
}

/// Returns the number of alarm lines. In the list layout they are reserved even without alarms, so
/// that nothing below moves.
fn alarm_lines(area: Rect, board: &Board) -> u16 {
    let lines = match is_roomy(area, board) {
        false => usize::from(area.height).saturating_sub(KPI_COUNT).max(ALARMS_MIN),
        true if board.is_past => open_alarms(board).len().clamp(1, ALARMS_MAX),
        true if panels::is_tall(area.height) => ALARMS_MAX,
        true => ALARMS_MIN,
    };
    lines as u16
}

/// Returns the selectable alarm rows.
fn alarm_rows(area: Rect, board: &Board) -> Vec<WallboardRow> {
    let open = open_alarms(board);
    let shown = visible_alarm_count(open.len(), alarm_lines(area, board).into());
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
fn lists(area: Rect, model: &Model, board: &Board) -> Rect {
    let above = alarm_lines(area, board) + (KPI_COUNT as u16).div_ceil(KPIS_PER_ROW) + 1;
    let below = if board.is_past { 0 } else { welcome(model) };
    Rect { y: area.y + above, height: area.height.saturating_sub(above + below), ..area }
}

/// Returns the view and row of the list at a screen position.
pub(crate) fn list_at(model: &Model, x: u16, y: u16) -> Option<(View, Option<String>)> {
    let (board, area) = (model.board()?, body(model.size));
    let line = usize::from(y.checked_sub(area.y)?);
    if let Some((list, id)) = alarm_rows(area, board).into_iter().nth(line) {
        return Some((list, Some(id).filter(|id| !id.is_empty())));
    }
    let lists = is_roomy(area, board).then(|| lists(area, model, board))?;
    panels::view_at(lists, model, board, Position { x, y })
}

/// Returns all selectable wallboard rows, list by list.
pub(crate) fn spots(model: &Model) -> Vec<WallboardRow> {
    let (area, Some(board)) = (body(model.size), model.board()) else { return Vec::new() };
    let mut spots = alarm_rows(area, board);
    match is_roomy(area, board) {
        true => spots.extend(panels::spots(lists(area, model, board), model, board)),
        false => spots.extend(worst(model)),
    }
    spots
}

/// Returns the row of the queue most in need of attention.
fn worst(model: &Model) -> Option<WallboardRow> {
    Some((View::Queues, queues::worst(model, model.board()?)?.id.clone()))
}

/// Returns the row that Enter opens: the selected row if still visible, otherwise the worst queue.
pub(crate) fn chosen(model: &Model) -> Option<WallboardRow> {
    let chosen = model.spot.clone().filter(|spot| spots(model).contains(spot));
    chosen.or_else(|| worst(model))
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
pub(super) fn opens(model: &Model) -> Option<String> {
    let has_waiting = |id: &str| {
        let mut rows = model.board().into_iter().flat_map(|board| &board.queues);
        rows.any(|queue| queue.id == id && queues::has_waiting(queue))
    };
    Some(match chosen(model)? {
        (View::Queues, queue) if has_waiting(&queue) => tr!("console-open-waiting", queue),
        (View::Wallboard, _) => tr!("console-open-details").to_owned(),
        (list, id) if id.is_empty() => tr!("console-open-item", name = list.title()),
        (_, name) => tr!("console-open-item", name),
    })
}

/// Returns the unshelved alarms, worst first.
fn open_alarms(board: &Board) -> Vec<&stored::Alarm> {
    let mut open = alarms::worst_first(board);
    open.retain(|alarm| alarm.shelved_until_ms.is_none());
    open
}

/// Describes manually closed queues and how they treat new contacts. A closure raises no alarm but
/// should still be visible.
fn closed(board: &Board) -> String {
    let closed = board.queues.iter().filter(|queue| queue.manually_closed_until().is_some());
    let words = closed.map(|queue| {
        let (queue, newcomers) = (&queue.id, queue.newcomers());
        format!("; {}", tr!("console-queue-closed-note", queue, newcomers))
    });
    words.collect()
}

/// Draws one KPI of the grid, with its status symbol.
pub(super) fn draw_kpi(canvas: &mut Canvas<'_>, figure: &Figure, trend: &'static str) {
    const VALUE_COLUMN: u16 = 15;
    const VALUE_WIDTH: u16 = 8;
    let arrow = arrow(trend, canvas.look.symbols());
    let symbol = canvas.look.symbol(figure.tone);
    canvas.parts(0, 0, &[(symbol, figure.tone), (" ", Tone::Plain), (figure.name, Tone::Plain)]);
    let text = or_dash(figure.value, &figure.text, VALUE_WIDTH.into());
    // A long duration overwrites the end of the label.
    canvas.text_right(VALUE_COLUMN - more(), 0, VALUE_WIDTH + more(), text, figure.tone);
    let target = if canvas.area.width < WIDTH_WITH_TARGET { "" } else { &figure.target };
    let end = VALUE_COLUMN + VALUE_WIDTH + 1;
    canvas.parts(end, 0, &[(arrow, Tone::Dim), (" ", Tone::Plain), (target, Tone::Dim)]);
}

fn draw_line(canvas: &mut Canvas<'_>, y: u16, figure: &Figure, trend: &'static str) {
    let symbols = canvas.look.symbols();
    let arrow = arrow(trend, symbols);
    let symbol = canvas.look.symbol(figure.tone);
    canvas.parts(0, y, &[(symbol, figure.tone), (" ", Tone::Plain), (figure.name, Tone::Plain)]);
    canvas.text_right(18, y, 9, or_dash(figure.value, &figure.text, 9), figure.tone);
    // Omit the target rather than truncate it.
    let target = format!("  {}", figure.target);
    let target = if canvas.area.width < 60 { "" } else { target.as_str() };
    canvas.parts(
        28,
        y,
        &[(arrow, Tone::Dim), (" ", Tone::Plain), (figure.word, figure.tone), (target, Tone::Dim)],
    );
}

fn arrow(trend: &str, symbols: &'static crate::console::theme::Symbols) -> &'static str {
    match trend {
        "rises" => symbols.rises,
        "falls" => symbols.falls,
        "steady" => symbols.stays,
        _ => " ",
    }
}

/// Draws the alarms in at most `lines` lines. Returns the next free line.
pub(super) fn draw_alarms(
    canvas: &mut Canvas<'_>,
    model: &Model,
    board: &Board,
    mut y: u16,
    lines: usize,
) -> u16 {
    let open = open_alarms(board);
    let shown = visible_alarm_count(open.len(), lines);
    let tone = |alarm: &stored::Alarm| if alarm.critical { Tone::Critical } else { Tone::Warning };
    for alarm in &open[..shown] {
        let tone = tone(alarm);
        let symbol = canvas.look.symbol(tone);
        let width = canvas.area.width.saturating_sub(SYMBOL);
        let [who, since, note] = alarms::acknowledgement_parts(model, board, alarm);
        let room = width.saturating_sub(who.width() as u16);
        let text = alarms::text_with_age(model, board, alarm, room);
        canvas.parts(0, y, &[(symbol, tone), (" ", Tone::Plain)]);
        let end = SYMBOL + canvas.text(SYMBOL, y, room, &text, tone);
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
        canvas.parts(end, y, &[(&who, Tone::Plain), (&since, Tone::Plain), (&note, Tone::Dim)]);
        y += 1;
    }
    match open.get(shown) {
        None if shown == 0 => match board.alarms.len() {
            0 if !board.is_past && !board.freshness.hears_a_leader() => {
                let words = tr!("console-alarms-no-leader");
                canvas.text(0, y, canvas.area.width, words, Tone::Warning);
            }
            _ if model.is_state_unknown(board) => {
                let words = tr!("alarm-status-unknown");
                canvas.text(0, y, canvas.area.width, words, Tone::Warning);
            }
            0 => {
                let closed = closed(board);
                let tone = if closed.is_empty() { Tone::Dim } else { Tone::Warning };
                let words = format!("{}{closed}", tr!("alarms-none"));
                canvas.text(0, y, canvas.area.width, &words, tone);
            }
            count => {
                let words = tr!("console-alarms-only-shelved", count);
                canvas.parts(0, y, &[(&words, Tone::Dim), ("  ", Tone::Dim), ("7", Tone::Key)]);
            }
        },
        None => return y,
        Some(worst) => {
            let (tone, count) = (tone(worst), open.len() - shown);
            let words = match shown {
                0 => tr!("console-alarm-count", count),
                _ => tr!("console-alarm-count-more", count),
            };
            let words = format!(" {words}: ");
            let symbol = canvas.look.symbol(tone);
            canvas.parts(0, y, &[(symbol, tone), (&words, tone), ("7", Tone::Key)]);
        }
    }
    y + 1
}

//! The frame around every view: header, banner, breadcrumbs and key hints.
//!
//! ```text
//! cluster · node and site · user and role          read-only or write access left · data age
//! banner: drill, no leader, no response, frozen screen (or the breadcrumbs)
//! breadcrumbs and filter                           (on their own line from a height of 16)
//! … the view …
//! input line, notice or key hints
//! ```

use std::time::Duration;

use language::{fixed, received, tr};
use ratatui::layout::Rect;
use unicode_width::UnicodeWidthStr;

use super::layout::{HEIGHT_MIN, HEIGHT_ROOMY, WIDTH_MIN, body, is_too_small, top};
use super::{alarms, dialog, failover, listing, page, timeline, wall, wallboard};
use crate::cli::{UNSERVED_PREFIX, missing_majority, typed};
use crate::console::actions::{Does, On, bindings_for};
use crate::console::board::Board;
use crate::console::canvas::Canvas;
use crate::console::completion;
use crate::console::frames::snapshot_age_max;
use crate::console::list::{self, Place};
use crate::console::model::{Entry, FeedOutage, Model, Weight};
use crate::console::operations::drill_banner;
use crate::console::theme::Tone;
use crate::console::typed::{console_command, expected, suggestions};
use crate::console::views::View;
use crate::labels;
use crate::output::duration;

/// Below this width the header is abbreviated, with the cluster, site and role first.
const FULL_HEADER_WIDTH_MIN: u16 = 70;
/// Minimum width at which the header shows the node's cluster role.
const ROLE_WIDTH_MIN: u16 = 100;
/// How long a running command's latest message displaces key hints.
const MESSAGE_DISPLAY_TIME: Duration = Duration::from_secs(5);
/// Maximum length of the view name in the back-key hint.
const BACK_LABEL_MAX: usize = 16;

/// Draws the whole screen.
pub(crate) fn draw(canvas: &mut Canvas<'_>, model: &Model) {
    let Rect { width, height, .. } = canvas.area;
    if is_too_small((width, height)) {
        let needed = format!("{WIDTH_MIN}x{HEIGHT_MIN}");
        let present = format!("{width}x{height}");
        let words = tr!("console-too-small", needed, present);
        canvas.text(0, 0, width, &words, Tone::Warning);
        canvas.text(0, 1, width, tr!("console-too-small-hint"), Tone::Plain);
        return;
    }
    let top = top(height);
    let mut has_way = true;
    match model.board() {
        Some(board) => {
            draw_header(canvas, model, board);
            // Use the latest snapshot even while the screen is frozen.
            let banner = banner(model, model.latest().unwrap_or(board));
            has_way = height >= HEIGHT_ROOMY || banner.is_empty();
            if has_way {
                draw_breadcrumbs(canvas, top - 1, model);
            }
            if !banner.is_empty() {
                canvas.text(0, 1, width, &format!(" {banner}"), Tone::Banner);
                canvas.paint_row(1, Tone::Banner);
            }
            let mut part = canvas.part(body((width, height)));
            part.stale = board.is_old(model.now) || model.overdue_age().is_some();
            draw_view(&mut part, model, board);
        }
        None => draw_startup(canvas, model),
    }
    draw_bottom(canvas, model, has_way);
    if let Some(question) = model.questions.front().filter(|question| question.since.is_some()) {
        dialog::draw(canvas, model, question);
    }
}

fn draw_startup(canvas: &mut Canvas<'_>, model: &Model) {
    let width = canvas.area.width;
    canvas.text(0, 0, width, "Quorumcall", Tone::Title);
    let words = match &model.silence {
        None => tr!("console-connecting").to_owned(),
        Some(FeedOutage { why, bars: true, .. }) => {
            tr!("console-permission-denied", why = received(why))
        }
        Some(FeedOutage { since, why, .. }) => {
            let for_ms = model.now.saturating_sub(*since).as_millis() as u64;
            let (time, why) = (duration(for_ms), received(why));
            tr!("console-no-response", time, why)
        }
    };
    let mut lines = page::wrapped(words.into(), width.into(), Tone::Plain);
    lines.push((tr!("console-retrying").into(), Tone::Dim));
    for (y, (line, tone)) in (2..).zip(&lines) {
        canvas.text(0, y, width, line, *tone);
    }
}

fn draw_view(canvas: &mut Canvas<'_>, model: &Model, board: &Board) {
    let place = model.place();
    match (model.view(), listing(model, model.view(), &place)) {
        (View::Timeline, Some(listing)) => timeline::draw(canvas, model, &listing, &place),
        (View::Failover(_), Some(listing)) => failover::draw(canvas, model, &listing, &place),
        (View::Alarms, Some(listing)) => alarms::draw(canvas, model, board, &listing, &place),
        (_, Some(listing)) => list::draw(canvas, &listing, &place),
        (View::Wallboard, _) => wallboard::draw(canvas, model, board),
        (View::Wall, _) => wall::draw(canvas, model, board),
        _ => page::draw(canvas, model),
    }
}

/// Draws the cluster, node, site, user and data age, all from the same snapshot.
fn draw_header(canvas: &mut Canvas<'_>, model: &Model, board: &Board) {
    let width = canvas.area.width;
    let freshness = &board.freshness;
    let is_narrow = width < FULL_HEADER_WIDTH_MIN;
    let (age_ms, up_to_ms) =
        (board.age_ms(model.now), snapshot_age_max(model.view()).as_millis() as u64);
    let age = match age_ms {
        // The screen is not redrawn sooner, so show an upper bound.
        Some(ms) if ms < up_to_ms => duration(up_to_ms),
        Some(ms) if ms < 10_000 => {
            tr!("console-age-seconds", whole = ms / 1_000, tenths = ms % 1_000 / 100)
        }
        Some(ms) => duration(ms),
        None => tr!("console-age-unknown").into(),
    };
    let age = match age_ms {
        Some(ms) if ms < up_to_ms && !is_narrow => tr!("console-age-up-to", age),
        Some(_) if !is_narrow => tr!("console-age", age),
        _ => age,
    };
    let age_tone = if board.is_old(model.now) { Tone::Critical } else { Tone::Good };
    let (right, right_tone) = match model.elevation_left_ms() {
        Some(left) => {
            // Whole minutes are enough on a narrow screen.
            let step = if is_narrow && left >= 60_000 { 60_000 } else { 1_000 };
            (tr!("console-read-write", left = duration(left / step * step)), Tone::Warning)
        }
        None => (tr!("console-read-only-badge").into(), Tone::Dim),
    };
    let taken = (right.chars().count() + age.chars().count() + 3) as u16;
    let start = width.saturating_sub(taken);
    // Roles are ordered by privilege, so show the highest.
    let role = board.viewer.roles().max();
    let role = role.map_or_else(|| tr!("console-no-role"), |role| fixed(labels::role(role)));
    let (node, site) = (tr!("node-numbered", node = freshness.node), freshness.site.as_str());
    let place = format!("{node} {site}");
    let cluster = (freshness.cluster.as_str(), Tone::Title);
    let mut left = canvas.part(Rect { width: start.saturating_sub(1), height: 1, ..canvas.area });
    if is_narrow {
        // The end may be truncated, so the cluster and site come first.
        let rest = format!(" {site} {role} {node}");
        left.parts(0, 0, &[cluster, (&rest, Tone::Plain)]);
    } else {
        let part = if width < ROLE_WIDTH_MIN { "" } else { fixed(freshness.part) };
        let comma = if part.is_empty() { "" } else { ", " };
        let who = format!("{place}{comma}{part}");
        let viewer = format!("{} {role}", board.viewer.principal);
        let dot = (" · ", Tone::Dim);
        left.parts(0, 0, &[cluster, dot, (&who, Tone::Plain), dot, (&viewer, Tone::Plain)]);
    }
    canvas.parts(start, 0, &[(&right, right_tone), (" · ", Tone::Dim), (&age, age_tone)]);
}

/// Returns the banner's warnings, abbreviated if they do not fit. Empty if there are none.
fn banner(model: &Model, board: &Board) -> String {
    let mut all: Vec<(String, String)> = Vec::new();
    let mut say = |short: String, more: String| all.push((short, more));
    if let Some((short, more)) = timeline::banner(model, board.now_ms(model.now)) {
        say(short, more);
    }
    if let Some(drill) = &board.drill {
        let mut more = drill_banner(drill, board.now_ms(model.now));
        if !matches!(model.view(), View::Failover(_)) {
            more = format!("{more} · {}", tr!("console-banner-phases-hint"));
        }
        say(tr!("console-banner-drill", drill = drill.id), more);
    }
    let own = model.islands.island_for_epoch(board.epoch);
    for island in model.islands.now() {
        let site = &island.site;
        match own.is_some_and(|own| own.number == island.number) {
            true => say(
                tr!("console-banner-site-only", site),
                tr!("console-banner-site-only-detail", site),
            ),
            false => say(tr!("console-banner-island", site), island.words()),
        }
    }
    let freshness = &board.freshness;
    let node = freshness.node;
    if let Some(why) = &freshness.halted {
        let why = received(why);
        say(tr!("console-banner-halted", node), tr!("console-banner-halted-detail", node, why));
    } else if let Some(FeedOutage { why, bars: true, .. }) = &model.silence {
        let more = tr!("console-banner-access-denied-detail", why = received(why));
        say(tr!("console-banner-access-denied").into(), more);
    } else if let Some(FeedOutage { since, why, .. }) = &model.silence {
        let for_ms = model.now.saturating_sub(*since).as_millis() as u64;
        let (time, why) = (duration(for_ms / 1_000 * 1_000), received(why));
        say(
            tr!("console-banner-no-response").into(),
            tr!("console-banner-no-response-detail", time, why),
        );
    } else if !freshness.hears_a_leader() {
        let more = tr!("console-banner-no-quorum-detail", node);
        let more = match missing_majority(&board.nodes) {
            Some(why) => format!("{more} · {why}"),
            None => more,
        };
        say(tr!("console-banner-no-quorum").into(), more);
    } else if board.is_old(model.now) {
        say(tr!("console-banner-stale").into(), tr!("console-banner-stale-detail", node));
    }
    // These views already show alarms.
    if !matches!(model.view(), View::Wallboard | View::Wall | View::Alarms) {
        let open = board.alarms.iter().filter(|alarm| alarm.shelved_until_ms.is_none());
        let unserved: Vec<_> =
            open.filter_map(|alarm| alarm.id.strip_prefix(UNSERVED_PREFIX)).collect();
        if let [first, ..] = unserved[..] {
            let more = tr!("console-banner-unserved", queue = unserved.join(", "));
            say(tr!("console-banner-unserved", queue = first), more);
        }
    }
    if model.frozen {
        let more = match model.marks {
            true => tr!("console-banner-frozen-marking"),
            false => tr!("console-banner-frozen-detail"),
        };
        say(tr!("console-banner-frozen").into(), more.into());
    }
    if let Some(outcome) = model.outcomes.iter().rfind(|outcome| outcome.is_unclear) {
        let line = typed(&outcome.line);
        let more = tr!("console-banner-unknown-outcome-detail", line);
        say(tr!("console-banner-unknown-outcome").into(), more);
    }
    let joined = |part: fn(&(String, String)) -> &str| {
        all.iter().map(part).collect::<Vec<_>>().join("  ·  ")
    };
    let more = joined(|(_, more)| more);
    let is_too_much = all.len() > 1 && more.width() + 1 > usize::from(model.size.0);
    if is_too_much { joined(|(short, _)| short) } else { more }
}

fn draw_breadcrumbs(canvas: &mut Canvas<'_>, y: u16, model: &Model) {
    let crumb = format!(" {} ", canvas.look.symbols().crumb);
    let titles: Vec<_> = model.breadcrumbs().iter().map(View::title).collect();
    let place = model.place();
    let mut x = canvas.parts(0, y, &[(&titles.join(&crumb), Tone::Title)]);
    if let Some(listing) = listing(model, model.view(), &place) {
        let all = listing.total;
        let is_gone = place.selected.is_some() && !place.is_selection_loaded(&listing);
        let some = if is_gone { 0 } else { all.min(place.at + 1) };
        let count = format!("  {}", tr!("console-count-of-total", some, all));
        x += canvas.text(x, y, canvas.area.width - x, &count, Tone::Dim);
    }
    let (more, tone) = match (model.view(), model.board()) {
        (View::Nodes, Some(board)) => {
            (format!("  {}", tr!("console-header-term", term = board.freshness.term)), Tone::Dim)
        }
        (View::Contacts(queue), Some(board)) => (closed_label(model, board, queue), Tone::Warning),
        _ => (String::new(), Tone::Plain),
    };
    x += canvas.text(x, y, canvas.area.width - x, &more, tone);
    if let Some(age) = model.overdue_age() {
        let age = format!("  {}", tr!("console-page-age", age = duration(age.as_secs() * 1_000)));
        x += canvas.text(x, y, canvas.area.width - x, &age, Tone::Warning);
    }
    draw_marks_and_filter(canvas, x, y, &place);
    // The wallboard's short breadcrumb leaves room for hints.
    if *model.view() == View::Wallboard && wallboard::has_lists(model) {
        wallboard::draw_hints(canvas, x + 2, y, model);
    }
}

/// Draws the marked-row count and the filter. Returns the next free column.
fn draw_marks_and_filter(canvas: &mut Canvas<'_>, x: u16, y: u16, place: &Place) -> u16 {
    let marked = match place.marked.len() {
        0 => String::new(),
        // The next command applies to these rows only if the cursor is on one of them.
        marked if place.is_done => format!("  {}", tr!("console-marked-earlier", marked)),
        marked => format!("  {}", tr!("console-marked-count", marked)),
    };
    let filter = match place.filter.as_str() {
        "" => String::new(),
        filter => format!("  /{filter}"),
    };
    canvas.parts(x, y, &[(&marked, Tone::Key), (&filter, Tone::Warning)])
}

/// Returns a label saying that the queue is closed and when it reopens. Empty if the queue is open.
fn closed_label(model: &Model, board: &Board, queue: &str) -> String {
    let shown = board.queues.iter().find(|row| row.id == queue && !row.open);
    let Some(shown) = shown else { return String::new() };
    let words = match shown.opens() {
        Some(until) => {
            let left = duration(until.saturating_sub(board.now_ms(model.now)));
            tr!("console-queue-opens-in", left)
        }
        None => tr!("state-closed").to_owned(),
    };
    format!("  {words}")
}

/// Draws the input line, notice or key hints. `has_way` is set if the breadcrumb line already shows
/// the marks and filter.
fn draw_bottom(canvas: &mut Canvas<'_>, model: &Model, has_way: bool) {
    let Rect { width, height, .. } = canvas.area;
    let y = height - 1;
    match (&model.entry, &model.notice) {
        (Some(Entry::Filter(typing)), _) => canvas.typed(y, "/", typing.before(), typing.text()),
        (Some(Entry::Line(typing, _)), notice) => {
            let own = console_command(typing.before());
            let objects = |value: &str| completion::objects(model, value);
            let mut found =
                own.map_or_else(|| suggestions(typing.before(), objects), |own| vec![own]);
            if found.is_empty() {
                found.extend(expected(typing.before()));
            }
            // Suggestions must not cover the header.
            found.truncate(usize::from(y.saturating_sub(2 + u16::from(notice.is_some()))));
            let lines = found.len() as u16 + u16::from(notice.is_some());
            let mut above = y.saturating_sub(lines);
            let area = Rect { y: canvas.area.y + above, height: lines, ..canvas.area };
            canvas.part(area).clear();
            for (name, about) in &found {
                let end = canvas.parts(1, above, &[(name, Tone::Key), ("  ", Tone::Plain)]);
                canvas.text(end.max(20), above, width, about, Tone::Dim);
                above += 1;
            }
            if let Some(notice) = notice {
                canvas.text(0, above, width, &notice.text, Tone::Warning);
            }
            canvas.typed(y, ":", typing.before(), typing.text());
        }
        (None, Some(notice)) => {
            let tone = match notice.weight {
                Weight::Said => Tone::Good,
                Weight::Refused => Tone::Warning,
                Weight::Unknown => Tone::Critical,
            };
            const IN_FULL_HINT_WIDTH: u16 = 12;
            let room =
                if notice.is_outcome { width.saturating_sub(IN_FULL_HINT_WIDTH) } else { width };
            let mut end = canvas.text(0, y, room, &notice.text, tone);
            if notice.is_outcome {
                let words =
                    [("v", Tone::Key), (" ", Tone::Dim), (tr!("console-show-full"), Tone::Dim)];
                end = canvas.parts(end + 2, y, &words);
            }
            if end + 2 <= fixed_hints_column(model) {
                draw_fixed_hints(canvas, y, model);
            }
        }
        (None, None) => {
            let mut x = match model.tasks() {
                [] => 0,
                // Give immediate feedback for a key press, before the plan arrives.
                [.., task] if model.now.saturating_sub(task.heard_at) < MESSAGE_DISPLAY_TIME => {
                    let words = tr!("console-task-running", task = task.words());
                    canvas.text(0, y, width / 2, &words, Tone::Good) + 2
                }
                tasks => {
                    let words = tr!("console-tasks-running", count = tasks.len());
                    let parts = [(&*words, Tone::Good), (" ", Tone::Dim), ("6", Tone::Key)];
                    canvas.parts(0, y, &parts) + 2
                }
            };
            if !has_way {
                let end = draw_marks_and_filter(canvas, x, y, &model.place());
                x = if end > x { end + 2 } else { x };
            }
            draw_hints(canvas, x, y, model);
        }
    }
}

/// Returns the key hints that are always visible: back and help.
fn fixed_hints(model: &Model) -> Vec<(&'static str, String)> {
    let is_narrow = model.size.0 < FULL_HEADER_WIDTH_MIN;
    let back = match model.behind() {
        _ if !model.place().filter.is_empty() => {
            Some(("Esc", tr!("console-clear-filter").to_owned()))
        }
        None if is_narrow => None,
        None => Some(("q", fixed("quit").to_owned())),
        Some(view) => {
            let title =
                Some(view.title()).filter(|title| !is_narrow && title.width() <= BACK_LABEL_MAX);
            Some(("Esc", title.unwrap_or_else(|| fixed("back").to_owned())))
        }
    };
    back.into_iter().chain([("?", fixed("help").to_owned())]).collect()
}

/// Returns the column at which the always-visible hints start.
fn fixed_hints_column(model: &Model) -> u16 {
    let width = |(key, name): &(&str, String)| key.width() + 1 + name.width();
    let all = fixed_hints(model);
    let width = all.iter().map(width).sum::<usize>() + 2 * (all.len() - 1);
    model.size.0.saturating_sub(width as u16)
}

fn draw_fixed_hints(canvas: &mut Canvas<'_>, y: u16, model: &Model) {
    let mut x = fixed_hints_column(model);
    for (key, name) in fixed_hints(model) {
        x = canvas.parts(x, y, &[(key, Tone::Key), (" ", Tone::Dim), (&name, Tone::Dim)]) + 2;
    }
}

fn draw_hints(canvas: &mut Canvas<'_>, mut x: u16, y: u16, model: &Model) {
    draw_fixed_hints(canvas, y, model);
    // The wall display is unattended.
    if *model.view() == View::Wall {
        return;
    }
    let is_first = *model.view() == View::Wallboard;
    let (particular, general): (Vec<_>, Vec<_>) = bindings_for(model.view())
        .filter(|action| action.is_there(model))
        .filter(|action| match action.does {
            Does::Move(_) | Does::Go(_) | Does::Stop => false,
            Does::Wall | Does::Timeline | Does::Failover => false,
            // There are no rows before the first snapshot.
            Does::Open => model.board().is_some(),
            // On the wallboard, keep the space for keys that new users need.
            Does::Copy => !is_first,
            // Other views need the space for their own keys.
            Does::Lose(_) => is_first,
            _ => true,
        })
        .partition(|action| !matches!(action.on, On::Anywhere | On::Lists | On::Sorted));
    let end = fixed_hints_column(model);
    let is_last = |does: Does| match does {
        Does::Help | Does::Back => true,
        Does::Quit => is_first,
        _ => false,
    };
    let others = particular.into_iter().chain(general).filter(|action| !is_last(action.does));
    for action in others {
        let Some(key) = action.keys_on(model.view()).next() else { continue };
        let key = key.name();
        let fits = |name: &String| end > x + (key.width() + name.width()) as u16;
        let opens = is_first && action.does == Does::Open;
        let opens = opens.then(|| wallboard::opens(model)).flatten();
        let opens = opens.map(|words| format!(" {words}  ")).filter(fits);
        let name = opens.unwrap_or_else(|| format!(" {}  ", action.name()));
        if !fits(&name) {
            break;
        }
        x = canvas.parts(x, y, &[(&key, Tone::Key), (&name, Tone::Dim)]);
    }
}

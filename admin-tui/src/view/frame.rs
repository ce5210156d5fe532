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

use cli::audit_log::shell_join;
use cli::commands::UNSERVED_PREFIX;
use cli::output::duration;
use cli::status::quorum_shortfall;
use cli::text::labels;
use i18n::{localise_received, localise_static, tr};
use ratatui::layout::Rect;
use unicode_width::UnicodeWidthStr;

use super::tabs::{alarm_details, failover};
use super::{dialog, listing, page, timeline, wall_display, wallboard};
use crate::command_line::partial_command::{console_command, expected_value, suggestions};
use crate::components::canvas::Canvas;
use crate::components::layout::{
    BREADCRUMB_HEIGHT_MIN, HEIGHT_MIN, WIDTH_MIN, body_area, header_height, is_too_small,
};
use crate::components::list::{self, ListState};
use crate::components::theme::Tone;
use crate::components::wrap::wrap_line;
use crate::data::dashboard::Dashboard;
use crate::data::operations::drill_banner;
use crate::data::views::View;
use crate::keymap::actions::{BindingScope, KeyAction, bindings_for};
use crate::state::completion;
use crate::state::model::{FeedOutage, InputLine, Model, Severity};
use crate::state::refresh::snapshot_age_max;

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
        let label = tr!("console-too-small", needed, present);
        canvas.text(0, 0, width, &label, Tone::Warning);
        canvas.text(0, 1, width, tr!("console-too-small-hint"), Tone::Plain);
        return;
    }
    let top = header_height(height);
    let mut has_breadcrumbs = true;
    match model.dashboard() {
        Some(dashboard) => {
            draw_header(canvas, model, dashboard);
            // Use the latest snapshot even while the screen is frozen.
            let banner = banner(model, model.latest().unwrap_or(dashboard));
            has_breadcrumbs = height >= BREADCRUMB_HEIGHT_MIN || banner.is_empty();
            if has_breadcrumbs {
                draw_breadcrumbs(canvas, top - 1, model);
            }
            if !banner.is_empty() {
                canvas.text(0, 1, width, &format!(" {banner}"), Tone::Banner);
                canvas.paint_row(1, Tone::Banner);
            }
            let mut part = canvas.clipped(body_area((width, height)));
            part.stale = dashboard.is_stale(model.now) || model.overdue_age().is_some();
            draw_view(&mut part, model, dashboard);
        }
        None => draw_startup(canvas, model),
    }
    draw_bottom(canvas, model, has_breadcrumbs);
    if let Some(prompt) = model.prompts.front().filter(|prompt| prompt.shown_at.is_some()) {
        dialog::draw(canvas, model, prompt);
    }
}

fn draw_startup(canvas: &mut Canvas<'_>, model: &Model) {
    let width = canvas.area.width;
    canvas.text(0, 0, width, "Quorumcall", Tone::Title);
    let label = match &model.outage {
        None => tr!("console-connecting").to_owned(),
        Some(FeedOutage { reason, access_denied: true, .. }) => {
            tr!("console-permission-denied", why = localise_received(reason))
        }
        Some(FeedOutage { since, reason, .. }) => {
            let for_ms = model.now.saturating_sub(*since).as_millis() as u64;
            let (time, reason) = (duration(for_ms), localise_received(reason));
            tr!("console-no-response", time, why = reason)
        }
    };
    let mut lines = wrap_line(label.into(), width.into(), Tone::Plain);
    lines.push((tr!("console-retrying").into(), Tone::Dim));
    for (y, (line, tone)) in (2..).zip(&lines) {
        canvas.text(0, y, width, line, *tone);
    }
}

fn draw_view(canvas: &mut Canvas<'_>, model: &Model, dashboard: &Dashboard) {
    let place = model.list_state();
    match (model.view(), listing(model, model.view(), &place)) {
        (View::Timeline, Some(listing)) => timeline::draw(canvas, model, &listing, &place),
        (View::Failover(_), Some(listing)) => failover::draw(canvas, model, &listing, &place),
        (View::Alarms, Some(listing)) => {
            alarm_details::draw(canvas, model, dashboard, &listing, &place)
        }
        (_, Some(listing)) => list::draw(canvas, &listing, &place),
        (View::Wallboard, _) => wallboard::draw(canvas, model, dashboard),
        (View::WallDisplay, _) => wall_display::draw(canvas, model, dashboard),
        _ => page::draw(canvas, model),
    }
}

/// Draws the cluster, node, site, user and data age, all from the same snapshot.
fn draw_header(canvas: &mut Canvas<'_>, model: &Model, dashboard: &Dashboard) {
    let width = canvas.area.width;
    let freshness = &dashboard.freshness;
    let is_narrow = width < FULL_HEADER_WIDTH_MIN;
    let (age_ms, up_to_ms) =
        (dashboard.age_ms(model.now), snapshot_age_max(model.view()).as_millis() as u64);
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
    let age_tone = if dashboard.is_stale(model.now) { Tone::Critical } else { Tone::Good };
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
    let role = dashboard.viewer.roles().max();
    let role =
        role.map_or_else(|| tr!("console-no-role"), |role| localise_static(labels::role(role)));
    let (node, site) = (tr!("node-numbered", node = freshness.node), freshness.site.as_str());
    let place = format!("{node} {site}");
    let cluster = (freshness.cluster.as_str(), Tone::Title);
    let mut left =
        canvas.clipped(Rect { width: start.saturating_sub(1), height: 1, ..canvas.area });
    if is_narrow {
        // The end may be truncated, so the cluster and site come first.
        let rest = format!(" {site} {role} {node}");
        left.draw_spans(0, 0, &[cluster, (&rest, Tone::Plain)]);
    } else {
        let part = if width < ROLE_WIDTH_MIN { "" } else { localise_static(freshness.part) };
        let comma = if part.is_empty() { "" } else { ", " };
        let who = format!("{place}{comma}{part}");
        let viewer = format!("{} {role}", dashboard.viewer.principal);
        let dot = (" · ", Tone::Dim);
        left.draw_spans(0, 0, &[cluster, dot, (&who, Tone::Plain), dot, (&viewer, Tone::Plain)]);
    }
    canvas.draw_spans(start, 0, &[(&right, right_tone), (" · ", Tone::Dim), (&age, age_tone)]);
}

/// Returns the banner's warnings, abbreviated if they do not fit. Empty if there are none.
fn banner(model: &Model, dashboard: &Dashboard) -> String {
    let mut all: Vec<(String, String)> = Vec::new();
    let mut add_warning = |short: String, more: String| all.push((short, more));
    if let Some((short, more)) = timeline::banner(model, dashboard.now_ms(model.now)) {
        add_warning(short, more);
    }
    if let Some(drill) = &dashboard.drill {
        let mut more = drill_banner(drill, dashboard.now_ms(model.now));
        if !matches!(model.view(), View::Failover(_)) {
            more = format!("{more} · {}", tr!("console-banner-phases-hint"));
        }
        add_warning(tr!("console-banner-drill", drill = drill.id), more);
    }
    let own = model.islands.island_for_epoch(dashboard.epoch);
    for island in model.islands.active() {
        let site = &island.site;
        match own.is_some_and(|own| own.number == island.number) {
            true => add_warning(
                tr!("console-banner-site-only", site),
                tr!("console-banner-site-only-detail", site),
            ),
            false => add_warning(tr!("console-banner-island", site), island.describe()),
        }
    }
    let freshness = &dashboard.freshness;
    let node = freshness.node;
    if let Some(reason) = &freshness.halted {
        let reason = localise_received(reason);
        add_warning(
            tr!("console-banner-halted", node),
            tr!("console-banner-halted-detail", node, why = reason),
        );
    } else if let Some(FeedOutage { reason, access_denied: true, .. }) = &model.outage {
        let more = tr!("console-banner-access-denied-detail", why = localise_received(reason));
        add_warning(tr!("console-banner-access-denied").into(), more);
    } else if let Some(FeedOutage { since, reason, .. }) = &model.outage {
        let for_ms = model.now.saturating_sub(*since).as_millis() as u64;
        let (time, reason) = (duration(for_ms / 1_000 * 1_000), localise_received(reason));
        add_warning(
            tr!("console-banner-no-response").into(),
            tr!("console-banner-no-response-detail", time, why = reason),
        );
    } else if !freshness.has_recent_leader() {
        let more = tr!("console-banner-no-quorum-detail", node);
        let more = match quorum_shortfall(&dashboard.nodes) {
            Some(reason) => format!("{more} · {reason}"),
            None => more,
        };
        add_warning(tr!("console-banner-no-quorum").into(), more);
    } else if dashboard.is_stale(model.now) {
        add_warning(tr!("console-banner-stale").into(), tr!("console-banner-stale-detail", node));
    }
    // These views already show alarms.
    if !matches!(model.view(), View::Wallboard | View::WallDisplay | View::Alarms) {
        let open = dashboard.alarms.iter().filter(|alarm| alarm.shelved_until_ms.is_none());
        let unserved: Vec<_> =
            open.filter_map(|alarm| alarm.id.strip_prefix(UNSERVED_PREFIX)).collect();
        if let [first, ..] = unserved[..] {
            let more = tr!("console-banner-unserved", queue = unserved.join(", "));
            add_warning(tr!("console-banner-unserved", queue = first), more);
        }
    }
    if model.frozen {
        let more = match model.frozen_for_marking {
            true => tr!("console-banner-frozen-marking"),
            false => tr!("console-banner-frozen-detail"),
        };
        add_warning(tr!("console-banner-frozen").into(), more.into());
    }
    if let Some(outcome) = model.outcomes.iter().rfind(|outcome| outcome.is_unknown) {
        let line = shell_join(&outcome.line);
        let more = tr!("console-banner-unknown-outcome-detail", line);
        add_warning(tr!("console-banner-unknown-outcome").into(), more);
    }
    let joined = |part: fn(&(String, String)) -> &str| {
        all.iter().map(part).collect::<Vec<_>>().join("  ·  ")
    };
    let more = joined(|(_, more)| more);
    let is_too_much = all.len() > 1 && more.width() + 1 > usize::from(model.size.0);
    if is_too_much { joined(|(short, _)| short) } else { more }
}

fn draw_breadcrumbs(canvas: &mut Canvas<'_>, y: u16, model: &Model) {
    let crumb = format!(" {} ", canvas.appearance.symbols().breadcrumb);
    let titles: Vec<_> = model.breadcrumbs().iter().map(View::title).collect();
    let place = model.list_state();
    let mut x = canvas.draw_spans(0, y, &[(&titles.join(&crumb), Tone::Title)]);
    if let Some(listing) = listing(model, model.view(), &place) {
        let all = listing.total;
        let is_gone = place.selected.is_some() && !place.is_selection_loaded(&listing);
        let some = if is_gone { 0 } else { all.min(place.selected_index + 1) };
        let count = format!("  {}", tr!("console-count-of-total", some, all));
        x += canvas.text(x, y, canvas.area.width - x, &count, Tone::Dim);
    }
    let (more, tone) = match (model.view(), model.dashboard()) {
        (View::Nodes, Some(dashboard)) => (
            format!("  {}", tr!("console-header-term", term = dashboard.freshness.term)),
            Tone::Dim,
        ),
        (View::Contacts(queue), Some(dashboard)) => {
            (closed_label(model, dashboard, queue), Tone::Warning)
        }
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

/// Draws the number of multi-selected rows and the list's filter. Returns the next free column.
fn draw_marks_and_filter(canvas: &mut Canvas<'_>, x: u16, y: u16, list_state: &ListState) -> u16 {
    let marked = match list_state.marked.len() {
        0 => String::new(),
        // The next command applies to these rows only if the cursor is on one of them.
        marked if list_state.is_done => format!("  {}", tr!("console-marked-earlier", marked)),
        marked => format!("  {}", tr!("console-marked-count", marked)),
    };
    let filter = match list_state.filter.as_str() {
        "" => String::new(),
        filter => format!("  /{filter}"),
    };
    canvas.draw_spans(x, y, &[(&marked, Tone::Key), (&filter, Tone::Warning)])
}

/// Returns a label saying that the queue is closed and when it reopens. Empty if the queue is open.
fn closed_label(model: &Model, dashboard: &Dashboard, queue: &str) -> String {
    let shown = dashboard.queues.iter().find(|row| row.id == queue && !row.open);
    let Some(shown) = shown else { return String::new() };
    let label = match shown.reopens_at() {
        Some(until) => {
            let left = duration(until.saturating_sub(dashboard.now_ms(model.now)));
            tr!("console-queue-opens-in", left)
        }
        None => tr!("state-closed").to_owned(),
    };
    format!("  {label}")
}

/// Draws the bottom line: the input, a notice or key hints. `has_breadcrumbs` is set if the
/// breadcrumb line already shows the multi-selection count and the filter.
fn draw_bottom(canvas: &mut Canvas<'_>, model: &Model, has_breadcrumbs: bool) {
    let Rect { width, height, .. } = canvas.area;
    let y = height - 1;
    match (&model.input, &model.notice) {
        (Some(InputLine::Filter(typing)), _) => {
            canvas.draw_input_line(y, "/", typing.before_cursor(), typing.text())
        }
        (Some(InputLine::Command(typing, _)), notice) => {
            let own = console_command(typing.before_cursor());
            let objects = |value: &str| completion::candidates(model, value);
            let mut found =
                own.map_or_else(|| suggestions(typing.before_cursor(), objects), |own| vec![own]);
            if found.is_empty() {
                found.extend(expected_value(typing.before_cursor()));
            }
            // Suggestions must not cover the header.
            found.truncate(usize::from(y.saturating_sub(2 + u16::from(notice.is_some()))));
            let lines = found.len() as u16 + u16::from(notice.is_some());
            let mut above = y.saturating_sub(lines);
            let area = Rect { y: canvas.area.y + above, height: lines, ..canvas.area };
            canvas.clipped(area).clear();
            for (name, about) in &found {
                let end = canvas.draw_spans(1, above, &[(name, Tone::Key), ("  ", Tone::Plain)]);
                canvas.text(end.max(20), above, width, about, Tone::Dim);
                above += 1;
            }
            if let Some(notice) = notice {
                canvas.text(0, above, width, &notice.text, Tone::Warning);
            }
            canvas.draw_input_line(y, ":", typing.before_cursor(), typing.text());
        }
        (None, Some(notice)) => {
            let tone = match notice.severity {
                Severity::Info => Tone::Good,
                Severity::Rejected => Tone::Warning,
                Severity::Unknown => Tone::Critical,
            };
            const IN_FULL_HINT_WIDTH: u16 = 12;
            let room =
                if notice.has_details { width.saturating_sub(IN_FULL_HINT_WIDTH) } else { width };
            let mut end = canvas.text(0, y, room, &notice.text, tone);
            if notice.has_details {
                let label =
                    [("v", Tone::Key), (" ", Tone::Dim), (tr!("console-show-full"), Tone::Dim)];
                end = canvas.draw_spans(end + 2, y, &label);
            }
            if end + 2 <= fixed_hints_column(model) {
                draw_fixed_hints(canvas, y, model);
            }
        }
        (None, None) => {
            let mut x = match model.tasks() {
                [] => 0,
                // Give immediate feedback for a key press, before the plan arrives.
                [.., task]
                    if model.now.saturating_sub(task.last_message_at) < MESSAGE_DISPLAY_TIME =>
                {
                    let label = tr!("console-task-running", task = task.status_text());
                    canvas.text(0, y, width / 2, &label, Tone::Good) + 2
                }
                tasks => {
                    let label = tr!("console-tasks-running", count = tasks.len());
                    let parts = [(&*label, Tone::Good), (" ", Tone::Dim), ("6", Tone::Key)];
                    canvas.draw_spans(0, y, &parts) + 2
                }
            };
            if !has_breadcrumbs {
                let end = draw_marks_and_filter(canvas, x, y, &model.list_state());
                x = if end > x { end + 2 } else { x };
            }
            draw_hints(canvas, x, y, model);
        }
    }
}

/// Returns the key hints that are always visible: back and help.
fn fixed_hints(model: &Model) -> Vec<(&'static str, String)> {
    let is_narrow = model.size.0 < FULL_HEADER_WIDTH_MIN;
    let back = match model.previous_view() {
        _ if !model.list_state().filter.is_empty() => {
            Some(("Esc", tr!("console-clear-filter").to_owned()))
        }
        None if is_narrow => None,
        None => Some(("q", localise_static("quit").to_owned())),
        Some(view) => {
            let title =
                Some(view.title()).filter(|title| !is_narrow && title.width() <= BACK_LABEL_MAX);
            Some(("Esc", title.unwrap_or_else(|| localise_static("back").to_owned())))
        }
    };
    back.into_iter().chain([("?", localise_static("help").to_owned())]).collect()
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
        x = canvas.draw_spans(x, y, &[(key, Tone::Key), (" ", Tone::Dim), (&name, Tone::Dim)]) + 2;
    }
}

fn draw_hints(canvas: &mut Canvas<'_>, mut x: u16, y: u16, model: &Model) {
    draw_fixed_hints(canvas, y, model);
    // The wall display is unattended.
    if *model.view() == View::WallDisplay {
        return;
    }
    let is_first = *model.view() == View::Wallboard;
    let (particular, general): (Vec<_>, Vec<_>) = bindings_for(model.view())
        .filter(|action| action.is_available(model))
        .filter(|action| match action.action {
            KeyAction::Move(_) | KeyAction::Go(_) | KeyAction::Suspend => false,
            KeyAction::WallDisplay | KeyAction::Timeline | KeyAction::Failover => false,
            // There are no rows before the first snapshot.
            KeyAction::Open => model.dashboard().is_some(),
            // On the wallboard, keep the space for keys that new users need.
            KeyAction::Copy => !is_first,
            // Other views need the space for their own keys.
            KeyAction::InjectFault(_) => is_first,
            _ => true,
        })
        .partition(|action| {
            !matches!(
                action.on,
                BindingScope::Anywhere | BindingScope::Lists | BindingScope::SortableLists
            )
        });
    let end = fixed_hints_column(model);
    let is_last = |does: KeyAction| match does {
        KeyAction::Help | KeyAction::Back => true,
        KeyAction::Quit => is_first,
        _ => false,
    };
    let others = particular.into_iter().chain(general).filter(|action| !is_last(action.action));
    for action in others {
        let Some(key) = action.keys_in(model.view()).next() else { continue };
        let key = key.name();
        let fits = |name: &String| end > x + (key.width() + name.width()) as u16;
        let opens = is_first && action.action == KeyAction::Open;
        let opens = opens.then(|| wallboard::enter_hint(model)).flatten();
        let opens = opens.map(|label| format!(" {label}  ")).filter(fits);
        let name = opens.unwrap_or_else(|| format!(" {}  ", action.name()));
        if !fits(&name) {
            break;
        }
        x = canvas.draw_spans(x, y, &[(&key, Tone::Key), (&name, Tone::Dim)]);
    }
}

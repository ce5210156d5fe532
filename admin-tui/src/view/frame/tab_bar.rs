//! The tab bar, with one tab per entry of [`View::MAIN`].

use std::ops::Range;

use cli::text::labels;
use i18n::{localise_static, tr};

use crate::components::canvas::Canvas;
use crate::components::layout::is_compact;
use crate::components::rich_text::{RichText, rich};
use crate::components::theme::{Ground, Tone};
use crate::data::dashboard::Dashboard;
use crate::data::views::View;
use crate::keymap::actions::KeyAction;
use crate::keymap::bindings::BINDINGS;
use crate::state::model::Model;
use crate::view::heading::{position, title};

/// The screen row of the tab bar.
pub(crate) const TAB_BAR_ROW: u16 = 1;
/// The number of tabs with a digit key. The session label takes precedence over the others.
const NUMBERED_TABS: usize = 10;

/// Returns the key that opens tab `at`.
fn tab_key(at: usize) -> String {
    let binding = BINDINGS.iter().find(|binding| binding.action == KeyAction::Go(at));
    binding.map(|binding| binding.keys[0].name()).unwrap_or_default()
}

struct Tab {
    view: View,
    label: RichText,
    columns: Range<u16>,
}

/// Returns the tab that the open view belongs to.
fn active_view(model: &Model) -> &View {
    &model.breadcrumbs()[0]
}

/// Returns the longest session label that fits after column `start`: the user's role and the node
/// that sent the snapshot, as in `viewer · via kyiv-1`, or only the node.
fn session_label(dashboard: &Dashboard, start: u16, width: u16) -> Option<RichText> {
    // Roles are ordered by privilege, so show the highest.
    let role = dashboard.viewer.roles().max();
    let role = role.map_or(tr!("console-no-role"), |role| localise_static(labels::role(role)));
    let freshness = &dashboard.freshness;
    let via = tr!("console-status-via", node = format!("{}-{}", freshness.site, freshness.node));
    let forms = [format!("{role} · {via}"), via].map(|text| rich(text, Tone::Dim));
    forms.into_iter().find(|form| start + form.width() + 2 <= width)
}

/// Lays out the tabs that fit. On a narrow terminal, they scroll to keep the active one visible.
fn tabs(model: &Model, dashboard: &Dashboard) -> Vec<Tab> {
    let numbered_end = lay_out(model, dashboard, 0, false)[NUMBERED_TABS - 1].columns.end;
    let label = session_label(dashboard, numbered_end, model.size.0);
    let reserved = label.map_or(0, |label| label.width() + 2);
    let (width, active) = (model.size.0.saturating_sub(reserved), active_view(model));
    let fits = |tabs: &Vec<Tab>| tabs.iter().all(|tab| tab.columns.end <= width);
    let whole = [false, true].map(|is_short| lay_out(model, dashboard, 0, is_short));
    whole.into_iter().find(fits).unwrap_or_else(|| {
        let scrolled = (0..View::MAIN.len()).map(|first| {
            let mut tabs = lay_out(model, dashboard, first, true);
            tabs.retain(|tab| tab.columns.end < width);
            tabs
        });
        let is_tab = View::MAIN.contains(active);
        scrolled
            .into_iter()
            .find(|tabs| !is_tab || tabs.iter().any(|tab| tab.view == *active))
            .unwrap_or_default()
    })
}

/// Lays out the tabs from position `first` on.
fn lay_out(model: &Model, dashboard: &Dashboard, first: usize, is_short: bool) -> Vec<Tab> {
    let mut x = u16::from(first > 0);
    let tab = |(at, view): (usize, View)| {
        let name = match view {
            View::Operations if is_short => format!(" {}", tr!("console-tab-operations-short")),
            _ => format!(" {}", view.title()),
        };
        let label = match view == *active_view(model) {
            true => rich(tab_key(at) + &name, Tone::Title),
            false => rich(tab_key(at), Tone::Key).and(name, Tone::Plain),
        };
        let label = if view == View::Alarms { label.then(alarm_counts(dashboard)) } else { label };
        let columns = x..x + label.width() + 2;
        x = columns.end;
        Tab { view, label, columns }
    };
    View::MAIN.into_iter().enumerate().skip(first).map(tab).collect()
}

fn alarm_counts(dashboard: &Dashboard) -> RichText {
    let (critical, warnings) = dashboard.alarm_counts();
    let counts = [(critical, Tone::Critical), (warnings, Tone::Warning)].into_iter();
    counts.filter(|(count, _)| *count > 0).fold(RichText::default(), |line, (count, tone)| {
        line.and(format!(" {}{count}", tone.symbol()), tone.bold())
    })
}

/// Returns the view whose tab is at column `x`.
pub(crate) fn tab_at(model: &Model, x: u16) -> Option<View> {
    let dashboard = model.latest().filter(|_| !is_compact(model.size))?;
    tabs(model, dashboard).into_iter().find(|tab| tab.columns.contains(&x)).map(|tab| tab.view)
}

pub(super) fn draw(canvas: &mut Canvas<'_>, model: &Model, dashboard: &Dashboard) {
    let width = canvas.area.width;
    if is_compact(model.size) {
        // There are no panes to carry the title, so it takes the place of the tabs.
        let end = canvas.put(1, 0, &title(model)) + 1;
        canvas.region(0, 0, end, 1).paint(Ground::ActiveTab);
        let end = canvas.put(end + 1, 0, &position(model));
        let counts = alarm_counts(dashboard);
        if end + counts.width() < width {
            canvas.put_right(width - 1, 0, &counts);
        }
        return;
    }
    let (mut end, tabs) = (0, tabs(model, dashboard));
    let is_hidden = |view: &View| tabs.iter().all(|tab| tab.view != *view);
    if View::MAIN.first().is_some_and(is_hidden) {
        canvas.symbol(0, 0, '‹', Tone::Dim);
    }
    let is_truncated = View::MAIN.last().is_some_and(is_hidden);
    if is_truncated {
        let counts =
            if is_hidden(&View::Alarms) { alarm_counts(dashboard) } else { RichText::default() };
        let end = tabs.last().map_or(0, |tab| tab.columns.end);
        canvas.put(end, 0, &rich("›", Tone::Dim).then(counts));
    }
    for Tab { view, label, columns } in tabs {
        canvas.put(columns.start + 1, 0, &label);
        if view == *active_view(model) {
            canvas.region(columns.start, 0, columns.len() as u16, 1).paint(Ground::ActiveTab);
        }
        end = columns.end + u16::from(is_truncated);
    }
    if let Some(label) = session_label(dashboard, end, width) {
        canvas.put_right(width - 1, 0, &label);
    }
}

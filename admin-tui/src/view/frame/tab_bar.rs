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

/// How far the tabs are abbreviated.
#[derive(Clone, Copy)]
struct Abbreviation {
    has_short_names: bool,
    gap: u16,
    /// The number of tabs, from the left, that keep their names. The active tab always does.
    named: usize,
}

/// Returns the tab that the open view belongs to.
fn active_view(model: &Model) -> &View {
    &model.breadcrumbs()[0]
}

/// Lays out the tabs with the least abbreviation that fits.
fn tabs(model: &Model, dashboard: &Dashboard) -> Vec<Tab> {
    let all = View::MAIN.len();
    let full = Abbreviation { has_short_names: false, gap: 2, named: all };
    let short = Abbreviation { has_short_names: true, ..full };
    let tight = (0..=all).rev().map(|named| Abbreviation { gap: 1, named, ..short });
    let mut layouts =
        [full, short].into_iter().chain(tight).map(|it| lay_out(model, dashboard, it));
    layouts.find(|tabs| tabs.iter().all(|tab| tab.columns.end <= model.size.0)).unwrap_or_default()
}

fn lay_out(model: &Model, dashboard: &Dashboard, abbreviation: Abbreviation) -> Vec<Tab> {
    let mut x = 0;
    let tab = |(at, view): (usize, View)| {
        let (key, is_active) = (tab_key(at), view == *active_view(model));
        let name = match view {
            _ if at >= abbreviation.named && !is_active => String::new(),
            View::Operations if abbreviation.has_short_names => {
                format!(" {}", tr!("console-tab-operations-short"))
            }
            _ => format!(" {}", view.title()),
        };
        let label = match is_active {
            true => rich(key + &name, Tone::Title),
            false => rich(key, Tone::Key).and(name, Tone::Plain),
        };
        let label = if view == View::Alarms { label.then(alarm_counts(dashboard)) } else { label };
        let columns = x..x + label.width() + 2;
        x += label.width() + abbreviation.gap;
        Tab { view, label, columns }
    };
    View::MAIN.into_iter().enumerate().map(tab).collect()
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
    let mut end = 0;
    for Tab { view, label, columns } in tabs(model, dashboard) {
        canvas.put(columns.start + 1, 0, &label);
        if view == *active_view(model) {
            canvas.region(columns.start, 0, columns.len() as u16, 1).paint(Ground::ActiveTab);
        }
        end = columns.end;
    }
    // Roles are ordered by privilege, so show the highest.
    let role = dashboard.viewer.roles().max();
    let role = role.map_or(tr!("console-no-role"), |role| localise_static(labels::role(role)));
    let freshness = &dashboard.freshness;
    let via = tr!("console-status-via", node = format!("{}-{}", freshness.site, freshness.node));
    let forms = [format!("{role} · {via}"), via].map(|text| rich(text, Tone::Dim));
    if let Some(source) = forms.iter().find(|form| end + form.width() + 2 <= width) {
        canvas.put_right(width - 1, 0, source);
    }
}

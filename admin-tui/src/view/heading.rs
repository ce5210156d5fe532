//! The open view's title, and the cursor's position in it.

use cli::output::duration;
use i18n::resilience::{single_points_of_failure, summarise};
use i18n::tr;

use super::listing;
use super::tabs::queues;
use crate::components::layout::is_compact;
use crate::components::rich_text::{RichText, rich};
use crate::components::theme::Tone;
use crate::data::views::View;
use crate::state::model::Model;

/// Returns the navigation stack as breadcrumbs.
pub(super) fn title(model: &Model) -> RichText {
    let crumb = |view: &View| {
        rich(view.title(), if view == model.view() { Tone::Title } else { Tone::Dim })
    };
    RichText::join(model.breadcrumbs().iter().map(crumb), " › ")
}

/// Returns the cursor's position, the marks, the filter, and what else qualifies the view.
pub(super) fn position(model: &Model) -> RichText {
    let state = model.list_state();
    let count = listing(model, model.view(), &state).map(|listing| {
        let all = listing.total;
        let is_gone = state.selected.is_some() && !state.is_selection_loaded(&listing);
        let some = if is_gone { 0 } else { all.min(state.selected_index + 1) };
        rich(tr!("console-count-of-total", some, all), Tone::Dim)
    });
    let qualifier = model.dashboard().and_then(|dashboard| match model.view() {
        View::Nodes => {
            Some(rich(tr!("console-header-term", term = dashboard.freshness.term), Tone::Dim))
        }
        View::Resilience => {
            let failures = &model.resilience.matrix.as_ref()?.response.failures;
            let is_weak = single_points_of_failure(failures).next().is_some();
            let tone = if is_weak { Tone::Warning } else { Tone::Good };
            model.overdue_age().is_none().then(|| rich(summarise(failures), tone))
        }
        View::Contacts(queue) => {
            let queue = dashboard.queue(queue).filter(|queue| !queue.open)?;
            Some(rich(queues::state(queue, dashboard.freshness.now_ms), Tone::Warning))
        }
        _ => None,
    });
    let age = model.overdue_age().map(|age| {
        rich(tr!("console-page-age", age = duration(age.as_secs() * 1_000)), Tone::Warning)
    });
    let marked = match state.marked.len() {
        0 => None,
        // The next command applies to these rows only if the cursor is on one of them.
        marked if state.is_done => Some(rich(tr!("console-marked-earlier", marked), Tone::Key)),
        marked => Some(rich(tr!("console-marked-count", marked), Tone::Key)),
    };
    let filter = (!state.filter.is_empty()).then(|| rich(format!("/{}", state.filter), Tone::Key));
    let frozen = model.frozen_for_marking.then(|| match is_compact(model.size) {
        true => rich(tr!("console-banner-frozen"), Tone::Warning),
        false => rich(tr!("console-banner-frozen-marking"), Tone::Warning),
    });
    RichText::join([count, qualifier, age, marked, filter, frozen].into_iter().flatten(), "  ")
}

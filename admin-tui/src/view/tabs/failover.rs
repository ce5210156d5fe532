//! Live view of a drill or failover, showing each phase's time since the failure and its goal.

use cli::output::{QueueCounters, duration, percent, time};
use cli::text::sanitise;
use client::labels::drilled_site;
use i18n::{localise_received, localise_static, tr};

use super::local_list::{Columns, EXTRA_WIDTH, localised_columns};
use super::phases::{Phase, drain, longest_wait, phases};
use crate::components::columns::{Column, number, text, wide};
use crate::components::list::{Cell, Graphic, ListState, Listing, cell, styled_cell};
use crate::components::rich_text::{RichText, cells, rich};
use crate::components::theme::Tone;
use crate::components::wrap::wrap_paragraph;
use crate::data::dashboard::Dashboard;
use crate::data::failover::{FailoverProgress, Loss};
use crate::data::format::clock_seconds;
use crate::data::views::View;
use crate::state::demo;
use crate::state::model::Model;

const COLUMNS: Columns = [&columns(0), &columns(EXTRA_WIDTH)];

const fn columns(more: u16) -> [Column; 5] {
    [
        // In every language, the first two columns fit in 40 cells.
        wide("PHASE", 27 - more * 2, 0).with_max_width(27),
        number("AFTER", 9 + more * 2, 0),
        number("OBJECTIVE", 16, 1).with_max_width(20),
        wide("REMARKS", 18, 2).with_max_width(64),
        text("TIME", 8, 3),
    ]
}

/// Returns the phases of the open failover view, or `None` if they are not loaded yet.
fn shown_phases(model: &Model) -> Option<Vec<Phase>> {
    let View::Failover(loss) = model.view() else { return None };
    Some(phases(model, model.dashboard()?, loss, model.page.failover.as_ref()?))
}

/// Returns the site loss that an alarm refers to, if any.
pub(crate) fn loss_of_alarm(dashboard: &Dashboard, id: &str) -> Option<Loss> {
    let (kind, site) = id.split_once(':')?;
    if !matches!(kind, "site-lost" | "site-silent" | "site-returning-by-hand") {
        return None;
    }
    let drill = dashboard.drill.as_ref().filter(|drill| drilled_site(drill) == site);
    Some(drill.map_or_else(|| Loss::Site(site.to_owned()), |drill| Loss::Drill(drill.id)))
}

pub(crate) fn listing<'a>(
    model: &'a Model,
    dashboard: &'a Dashboard,
    place: &ListState,
) -> Listing<'a> {
    let progress = model.page.failover.as_ref();
    let mut phases = shown_phases(model).unwrap_or_default();
    let wanted = i18n::fold(&place.filter);
    phases.retain(|phase| {
        let text = i18n::fold(&format!("{} {}", phase.description, phase.remark_and_hint()));
        wanted.split_whitespace().all(|word| text.contains(word))
    });
    Listing {
        columns: localised_columns(COLUMNS).to_vec(),
        variable_heading: None,
        ids: phases.iter().map(|phase| phase.id.to_owned()).collect(),
        skipped: 0,
        total: phases.len(),
        row: Box::new(move |at| {
            let phase = &phases[at];
            let Phase { description, at_ms, elapsed, tone, objective_ms, .. } = phase;
            let (symbol, symbol_tone) = phase.symbol();
            let name_tone = if phase.is_current { Tone::Title } else { *tone };
            let name = rich(symbol, symbol_tone).and(format!(" {description}"), name_tone);
            let objective = styled_cell(objective_ms.map(duration).unwrap_or_default(), Tone::Dim);
            let gauge =
                progress.and_then(|progress| phase.gauge(progress, dashboard.now_ms(model.now)));
            vec![
                Cell { graphic: Some(Graphic::Symbols(name)), ..cell(description.clone()) },
                styled_cell(elapsed.clone(), *tone),
                Cell {
                    graphic: gauge.map(|gauge| Graphic::Gauge { gauge, text_width: 5 }),
                    ..objective
                },
                styled_cell(phase.remark_and_hint(), Tone::Dim),
                styled_cell(at_ms.map(clock_seconds).unwrap_or_default(), Tone::Dim),
            ]
        }),
        empty_text: match (progress, model.page.lines.is_empty()) {
            (Some(_), _) => "nothing matches the filter",
            (None, true) => "loading …",
            (None, false) => "no data from nodes",
        },
        order: (0, false),
        sortable_columns: &[],
    }
}

/// Returns the view of the object that a phase refers to.
pub(crate) fn related_view(model: &Model, id: &str) -> Option<View> {
    let progress = model.page.failover.as_ref()?;
    match id {
        "leader" => Some(View::for_object("node", &progress.leader.as_ref()?.node.to_string())),
        "moved" => {
            let contact = &progress.drill.as_ref()?.moved_offer.as_ref()?.contact;
            // A contact id may look like an option.
            let line = ["contact", "show", "--", contact].map(str::to_owned);
            Some(View::Page(vec![line.to_vec()]))
        }
        "served" => Some(View::Contacts(longest_wait(model.dashboard()?)?.0.to_owned())),
        "report" => report_view(model),
        "test-call" => {
            Some(View::for_contact(&progress.drill.as_ref()?.test_call.as_ref()?.contact))
        }
        "agents" => Some(View::Agents),
        "level" => Some(View::Queues),
        "offer" => None,
        _ => Some(View::for_object("site", &progress.site)),
    }
}

/// Returns a phase's text for copying, such as `drill 3: lviv counts as lost, 3.1s`.
pub(crate) fn name(model: &Model, id: &str) -> Option<String> {
    let phases = shown_phases(model)?;
    let Phase { description, elapsed, .. } = phases.into_iter().find(|phase| phase.id == id)?;
    Some(format!("{}: {description}, {elapsed}", model.view().title()))
}

/// Returns the failover's phases as a Markdown table without key hints, or `None` if they are not
/// loaded yet. This is useful because the cluster keeps reports only for drills.
pub(crate) fn phases_text(model: &Model) -> Option<String> {
    let all = shown_phases(model)?;
    let headings = ["PHASE", "AFTER", "TIME", "REMARKS"].map(localise_static).join(" | ");
    let title = model.view().title();
    let mut text = format!("# {title}\n\n| {headings} |\n|---|---|---|---|\n");
    for Phase { description, at_ms, elapsed, remark, .. } in &all {
        let at = at_ms.map(time).unwrap_or_default();
        text += &sanitise(&format!("| {description} | {elapsed} | {at} | {remark} |"));
        text.push('\n');
    }
    Some(text)
}

/// Returns the CLI report view for the displayed drill, or `None` if the outage is not a drill.
pub(crate) fn report_view(model: &Model) -> Option<View> {
    match model.view() {
        View::Failover(Loss::Drill(drill)) => Some(View::for_object("drill", &drill.to_string())),
        _ => None,
    }
}

/// Returns the command that cancels the displayed drain or aborts the displayed drill, if still
/// running.
pub(crate) fn cancel_command(model: &Model) -> Option<String> {
    if let View::Failover(Loss::Drain(site)) = model.view() {
        let row = model.latest()?.sites.iter().find(|row| row.id == *site)?;
        return row.drain.is_some().then(|| format!("site cancel-drain {site}"));
    }
    let drill = model.page.failover.as_ref()?.drill.as_ref()?;
    let is_failing = drill.aborted.is_none() && drill.until_ms > model.now_ms();
    is_failing.then(|| format!("drill abort {}", drill.id))
}

/// Returns the demo's narration and the state of the failover, wrapped to `width`. `is_spaced`
/// separates the paragraphs with blank lines.
pub(crate) fn summary(
    model: &Model,
    dashboard: &Dashboard,
    width: u16,
    is_spaced: bool,
) -> Vec<RichText> {
    let narration = demo::current_narration(model).map_or("", |narration| &narration.text);
    // The first sentence has its own line, so that wrapping keeps the others' figures together.
    let end = narration.find(". ").filter(|_| cells(narration) > width);
    let (first, rest) = narration.split_at(end.map_or(0, |at| at + 2));
    let parts = [first, rest].into_iter().filter(|part| !part.is_empty());
    let mut paragraphs: Vec<_> =
        parts.map(|part| (part.trim_end().to_owned(), Tone::Title)).collect();
    match &model.page.failover {
        Some(progress) => paragraphs.extend([
            state(model, dashboard, progress),
            service_line(dashboard, progress),
            drill_objective(progress),
        ]),
        None => paragraphs
            .extend(model.page.lines.first().map(|reason| (reason.clone(), Tone::Warning))),
    }
    let lines = |(text, tone): (String, Tone)| {
        wrap_paragraph(&text, width, tone).into_iter().chain(is_spaced.then(RichText::default))
    };
    paragraphs.into_iter().flat_map(lines).collect()
}

/// Returns a one-line summary of the failover's current state, with its colour tone.
fn state(model: &Model, dashboard: &Dashboard, progress: &FailoverProgress) -> (String, Tone) {
    let site = &progress.site;
    let now_ms = dashboard.now_ms(model.now);
    let Some(drill) = &progress.drill else {
        let row = dashboard.sites.iter().find(|row| row.id == *site);
        if let (View::Failover(Loss::Drain(_)), Some(row)) = (model.view(), row) {
            return drain::state(row);
        }
        let state =
            row.map_or_else(|| localise_static("unknown").to_owned(), |row| row.state_text());
        let elapsed = duration(now_ms.saturating_sub(progress.began_ms) / 1_000 * 1_000);
        return match progress.active_ms {
            Some(at) => {
                let lasted = duration(at.saturating_sub(progress.began_ms));
                (tr!("console-outage-lasted", site, lasted), Tone::Plain)
            }
            None => {
                let line = tr!("console-outage-ongoing", site, state, lasts = elapsed);
                (line, Tone::Warning)
            }
        };
    };
    if progress.is_over() {
        return match progress.deviations.as_slice() {
            [] => (tr!("console-drill-finished").into(), Tone::Good),
            all => {
                let localised: Vec<_> =
                    all.iter().map(|deviation| localise_received(deviation)).collect();
                let line = tr!(
                    "console-drill-finished-deviations",
                    count = all.len(),
                    told = localised.join("; ")
                );
                (line, Tone::Warning)
            }
        };
    }
    let all_ms = drill.until_ms.saturating_sub(progress.began_ms);
    let gone_ms = now_ms.saturating_sub(progress.began_ms);
    if drill.aborted.is_some() || gone_ms >= all_ms {
        return (tr!("drill-progress-recovering", site), Tone::Plain);
    }
    let (some, all) = (duration(gone_ms / 1_000 * 1_000), duration(all_ms));
    (tr!("console-drill-running", site, some, all), Tone::Warning)
}

/// Returns a line with the current service figures and the thresholds that would abort the drill.
fn service_line(dashboard: &Dashboard, progress: &FailoverProgress) -> (String, Tone) {
    let waiting: u64 = dashboard.queues.iter().map(|queue| u64::from(queue.total_waiting())).sum();
    let (_, wait_ms) = longest_wait(dashboard).unwrap_or_default();
    let drill = progress.drill.as_ref();
    let stop = drill.and_then(|drill| drill.plan.as_ref()?.stop).unwrap_or_default();
    let ends = |limit: Option<String>| {
        limit
            .map(|limit| format!(" ({})", tr!("console-drill-abort-limit", limit)))
            .unwrap_or_default()
    };
    let wait_ends = ends(stop.longest_wait_ms.map(duration));
    let mut line = tr!("console-drill-waiting", waiting, wait = duration(wait_ms));
    line += &wait_ends;
    if let Some(drill) = drill {
        let during = QueueCounters::of(drill.during.clone());
        let level_ends = ends(stop.service_level.map(|percent| format!("{percent} %")));
        let level = percent(during.sums().service_level().negative);
        line += &format!("; {}{level_ends}", tr!("console-drill-service-level", level));
    }
    (line, Tone::Plain)
}

/// Returns the drill's objective.
fn drill_objective(progress: &FailoverProgress) -> (String, Tone) {
    let plan = progress.drill.as_ref().and_then(|drill| drill.plan.as_ref());
    let objective = plan.and_then(|plan| plan.objective.as_ref());
    (objective.map(|text| tr!("console-drill-objective", text)).unwrap_or_default(), Tone::Dim)
}

//! Live view of a drill or failover, showing each phase's time since the failure and its goal.

use cli::commands::{OFFER_GOALS_MS, detection_goal_ms};
use cli::output::{QueueCounters, duration, percent, time};
use cli::text::sanitise;
use client::labels::drilled_site;
use i18n::{localise_received, localise_static, tr};
use ratatui::layout::Rect;

use super::drain;
use super::local_list::{Columns, EXTRA_WIDTH, localised_columns};
use crate::components::canvas::Canvas;
use crate::components::graph::bar;
use crate::components::layout::body_area;
use crate::components::list::{
    self, Column, ListState, Listing, cell, number, styled_cell, text, wide,
};
use crate::components::theme::{Appearance, Tone};
use crate::data::backlog::BacklogState;
use crate::data::dashboard::Dashboard;
use crate::data::failover::{FailoverProgress, Loss};
use crate::data::views::View;
use crate::state::demo;
use crate::state::model::Model;

const COLUMNS: Columns = [&columns(0), &columns(EXTRA_WIDTH)];

const fn columns(more: u16) -> [Column; 4] {
    [
        // In every language, the first two columns fit in 40 cells and the remark in 80.
        wide("PHASE", 27 - more * 2, 0),
        number("AFTER", 9 + more * 2, 0),
        wide("REMARKS", 36, 1),
        text("TIME", 9, 2),
    ]
}

/// Minimum view height for a multi-line summary above the phases.
const SUMMARY_HEIGHT_MIN: u16 = 16;
/// Width of the drill progress bar.
const BAR_WIDTH: u16 = 20;

/// Returns the current site outage, preferring a drill, then a loss, then a drain. Returns `None`
/// if all sites are in service.
pub(crate) fn current_outage(model: &Model) -> Option<Loss> {
    let dashboard = model.latest()?;
    if let Some(drill) = &dashboard.drill {
        return Some(Loss::Drill(drill.id));
    }
    let find = |states: &[&str]| dashboard.sites.iter().find(|site| states.contains(&site.state));
    let lost = find(&["suspect", "lost", "returning"]).map(|site| Loss::Site(site.id.clone()));
    let drained = || find(&["draining"]).or_else(|| find(&["drained"]));
    lost.or_else(|| drained().map(|site| Loss::Drain(site.id.clone())))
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

pub(super) struct Phase {
    pub id: &'static str,
    pub description: String,
    /// When the phase was reached. `None` if not reached or unknown.
    pub at_ms: Option<u64>,
    /// Time since the failure, or a placeholder.
    pub elapsed: String,
    pub remark: String,
    /// Key hint, shown only on screen. May be empty.
    pub hint: &'static str,
    pub tone: Tone,
}

impl Phase {
    pub(super) fn new(
        progress: &FailoverProgress,
        id: &'static str,
        at_ms: Option<u64>,
        what: &str,
        remark: &str,
    ) -> Self {
        let (elapsed, tone) = match at_ms {
            Some(_) if progress.began_ms == 0 => (String::new(), Tone::Plain),
            Some(at) => (duration(at.saturating_sub(progress.began_ms)), Tone::Plain),
            None if progress.is_over() => (tr!("console-phase-never").into(), Tone::Warning),
            None => (tr!("drill-goal-pending").into(), Tone::Dim),
        };
        Self { id, description: what.into(), at_ms, elapsed, remark: remark.into(), hint: "", tone }
    }

    /// Returns the remark and key hint as displayed.
    fn remark_and_hint(&self) -> String {
        let colon = if self.remark.is_empty() || self.hint.is_empty() { "" } else { ": " };
        format!("{}{colon}{}", self.remark, self.hint)
    }

    fn symbol(&self, appearance: Appearance) -> &'static str {
        // A phase that was reached without a goal counts as good.
        appearance.symbol(if self.tone == Tone::Plain { Tone::Good } else { self.tone })
    }
}

/// Returns a failover's phases: those reached so far in chronological order, followed by the
/// pending ones.
fn phases(model: &Model, dashboard: &Dashboard, progress: &FailoverProgress) -> Vec<Phase> {
    if let View::Failover(Loss::Drain(_)) = model.view() {
        return drain::phases(dashboard, progress, dashboard.now_ms(model.now));
    }
    let phase = |id, at_ms, what: &str, remark: &str| Phase::new(progress, id, at_ms, what, remark);
    let site = &progress.site;
    let mut all = Vec::new();
    if let Some(drill) = &progress.drill {
        let by = &drill.by;
        let by = match &drill.reason {
            Some(reason) => tr!("console-phase-simulated-reason", by, reason),
            None => tr!("console-phase-simulated", by),
        };
        all.push(phase(
            "cut-off",
            Some(progress.began_ms),
            &tr!("drill-progress-partitioned", site),
            &by,
        ));
    }
    all.push(phase("silent", progress.suspect_ms, &tr!("console-phase-unreachable", site), ""));
    match &progress.leader {
        Some(leader) => {
            let node = dashboard.nodes.iter().find(|node| node.id == leader.node);
            let place = node.map(|node| format!(" ({})", node.site)).unwrap_or_default();
            let gap = tr!("console-phase-leader-gap", gap = duration(leader.gap_ms));
            let what = format!("{}{place}", tr!("event-leader-elected", node = leader.node));
            all.push(phase("leader", Some(leader.at_ms), &what, &gap));
        }
        None if progress.suspect_ms.is_none() && !progress.is_over() => {
            let remark = tr!("console-phase-leader-remark");
            all.push(phase("leader", None, tr!("console-phase-new-leader"), remark));
        }
        // The leader that detected the failure never lost leadership.
        None => {}
    }
    all.push(first_offer(progress));
    let goal_ms = detection_goal_ms(progress.leader.is_some());
    let goal = tr!("console-phase-goal", goals = duration(goal_ms));
    let mut lost = phase("lost", progress.lost_ms, &tr!("console-phase-lost", site), &goal);
    if let Some(at) = progress.lost_ms {
        let in_time = at.saturating_sub(progress.began_ms) <= goal_ms;
        lost.tone = if in_time { Tone::Good } else { Tone::Warning };
    }
    all.push(lost);
    all.extend(rerouted_phase(progress));
    all.extend(backlog_phase(model, dashboard, progress));
    all.extend(drill_end_phase(progress, dashboard.now_ms(model.now)));
    if !progress.is_over() || progress.suspect_ms.or(progress.lost_ms).is_some() {
        all.extend(recovery_phases(model, dashboard, progress));
    }
    if let Some(drill) = &progress.drill {
        let hint = if progress.is_over() { tr!("console-phase-report-hint") } else { "" };
        let report = phase("report", drill.ended_ms, tr!("console-phase-report"), "");
        all.push(Phase { hint, ..report });
    }
    all.sort_by_key(|phase| phase.at_ms.unwrap_or(u64::MAX));
    all
}

fn first_offer(progress: &FailoverProgress) -> Phase {
    let goals = OFFER_GOALS_MS.map(|(profile, ms)| format!("{profile} {}", duration(ms)));
    let went_on = progress.leader.is_none() && progress.suspect_ms.is_some();
    let remark = match went_on {
        true => tr!("console-phase-leader-elsewhere").to_owned(),
        false => tr!("console-phase-goal", goals = goals.join(", ")),
    };
    let what = tr!("drill-event-first-offer");
    let mut phase = Phase::new(progress, "offer", progress.offer_ms, what, &remark);
    if let (Some(at), false) = (progress.offer_ms, went_on) {
        let after = at.saturating_sub(progress.began_ms);
        // Between the strictest and laxest goals the verdict depends on the profile, so stay
        // neutral.
        phase.tone = match OFFER_GOALS_MS.map(|(_, goal)| after <= goal) {
            [true, ..] => Tone::Good,
            [.., false] => Tone::Warning,
            _ => Tone::Plain,
        };
    }
    phase
}

/// Returns the phase in which the drilled site's offers are rerouted, or `None` if there were none.
fn rerouted_phase(progress: &FailoverProgress) -> Option<Phase> {
    let drill = progress.drill.as_ref()?;
    let at_ms = drill.moved_offer.as_ref().map(|moved| moved.at_ms);
    let taken_back = drill.taken_back;
    let is_open = progress.lost_ms.is_none() && !progress.is_over();
    let remark = match taken_back {
        0 => String::new(),
        count => tr!("console-phase-offers-withdrawn", count),
    };
    (at_ms.is_some() || taken_back > 0 || is_open)
        .then(|| Phase::new(progress, "moved", at_ms, tr!("console-phase-rerouted"), &remark))
}

/// Returns the phase in which the backlog present at the loss is cleared, or `None` if the site was
/// never declared lost.
fn backlog_phase(
    model: &Model,
    dashboard: &Dashboard,
    progress: &FailoverProgress,
) -> Option<Phase> {
    if progress.lost_ms.is_none() && progress.is_over() {
        return None;
    }
    // Contacts ringing at the site are requeued only once it is declared lost.
    let served =
        progress.lost_ms.map_or(BacklogState::Waiting, |_| model.backlog.state(progress.began_ms));
    let what = tr!("console-phase-backlog-cleared");
    let phase = |at_ms, remark: &str| Phase::new(progress, "served", at_ms, what, remark);
    Some(match served {
        BacklogState::ClearedAt(at_ms) => phase(Some(at_ms), tr!("console-phase-bound-console")),
        BacklogState::ClearedEarlier(Some(at_ms)) => {
            phase(Some(at_ms), tr!("console-phase-bound-nodes"))
        }
        BacklogState::ClearedEarlier(None) => Phase {
            elapsed: String::new(),
            tone: Tone::Plain,
            ..phase(None, tr!("console-phase-before-console"))
        },
        BacklogState::Waiting => {
            let stranded: u64 =
                dashboard.queues.iter().map(|queue| u64::from(queue.stranded)).sum();
            let remark = match (stranded, longest_wait(dashboard)) {
                (0, Some((queue, wait))) => {
                    tr!("console-phase-longest-wait", queue, wait = duration(wait))
                }
                (0, None) => String::new(),
                (count, _) => tr!("console-phase-stranded", count),
            };
            Phase {
                elapsed: tr!("drill-goal-pending").into(),
                tone: Tone::Dim,
                ..phase(None, &remark)
            }
        }
    })
}

/// Returns the queue with the longest wait, and that wait in milliseconds.
fn longest_wait(dashboard: &Dashboard) -> Option<(&str, u64)> {
    let waits =
        dashboard.queues.iter().filter_map(|queue| Some((&*queue.id, queue.oldest_wait_ms?)));
    waits.max_by_key(|(_, wait)| *wait)
}

/// Returns the phase in which a drill's simulated failure ends.
fn drill_end_phase(progress: &FailoverProgress, now_ms: u64) -> Option<Phase> {
    let drill = progress.drill.as_ref()?;
    let what = tr!("console-phase-failure-ended");
    let phase = |at_ms, remark: &str| Phase::new(progress, "over", at_ms, what, remark);
    Some(match &drill.aborted {
        Some(aborted) => {
            let (by, why) = (&aborted.by, localise_received(&aborted.why));
            let remark = tr!("console-phase-aborted", by, why);
            Phase { tone: Tone::Warning, ..phase(Some(aborted.at_ms), &remark) }
        }
        None if drill.until_ms <= now_ms => phase(Some(drill.until_ms), ""),
        None => {
            let left = duration((drill.until_ms - now_ms).next_multiple_of(1_000));
            let hint = tr!("console-phase-abort-hint");
            Phase { elapsed: tr!("console-time-left", left), hint, ..phase(None, "") }
        }
    })
}

/// Returns the phases of the site's return to service.
fn recovery_phases(
    model: &Model,
    dashboard: &Dashboard,
    progress: &FailoverProgress,
) -> [Phase; 2] {
    let site = &progress.site;
    let back = tr!("event-site-returning", site);
    let what = tr!("event-site-in-service", site);
    let mut active = Phase::new(progress, "active", progress.active_ms, &what, "");
    let row = dashboard.sites.iter().find(|row| row.id == *site && row.state == "returning");
    if let (Some(row), None) = (row, progress.active_ms) {
        match row.returns_ms {
            Some(at) => {
                let left = at.saturating_sub(dashboard.now_ms(model.now));
                active.elapsed =
                    tr!("console-time-left", left = duration(left.next_multiple_of(1_000)));
            }
            None => {
                (active.remark, active.hint) =
                    (tr!("console-phase-manual").to_owned(), tr!("console-phase-return-hint"));
            }
        }
    }
    [Phase::new(progress, "back", progress.returning_ms.or(progress.active_ms), &back, ""), active]
}

pub(crate) fn listing<'a>(
    model: &'a Model,
    dashboard: &'a Dashboard,
    place: &ListState,
) -> Listing<'a> {
    let progress = model.page.failover.as_ref();
    let mut phases =
        progress.map(|progress| phases(model, dashboard, progress)).unwrap_or_default();
    let wanted = i18n::fold(&place.filter);
    phases.retain(|phase| {
        let text = i18n::fold(&format!("{} {}", phase.description, phase.remark_and_hint()));
        wanted.split_whitespace().all(|word| text.contains(word))
    });
    Listing {
        columns: localised_columns(COLUMNS),
        ids: phases.iter().map(|phase| phase.id.to_owned()).collect(),
        skipped: 0,
        total: phases.len(),
        row: Box::new(move |at| {
            let phase = &phases[at];
            let Phase { description, at_ms, elapsed, tone, .. } = phase;
            let clock = at_ms.map(time).unwrap_or_default();
            let clock = clock.split_once(' ').map_or("", |(_, clock)| clock).to_owned();
            vec![
                styled_cell(format!("{} {description}", phase.symbol(model.appearance)), *tone),
                styled_cell(elapsed.clone(), *tone),
                cell(phase.remark_and_hint()),
                cell(clock),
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
        "offer" => None,
        _ => Some(View::for_object("site", &progress.site)),
    }
}

/// Returns a phase's text for copying, such as `drill 3: lviv counts as lost, 3.1s`.
pub(crate) fn name(model: &Model, id: &str) -> Option<String> {
    let phases = phases(model, model.dashboard()?, model.page.failover.as_ref()?);
    let Phase { description, elapsed, .. } = phases.into_iter().find(|phase| phase.id == id)?;
    Some(format!("{}: {description}, {elapsed}", model.view().title()))
}

/// Returns the failover's phases as a Markdown table without key hints, or `None` if they are not
/// loaded yet. This is useful because the cluster keeps reports only for drills.
pub(crate) fn phases_text(model: &Model) -> Option<String> {
    let all = phases(model, model.dashboard()?, model.page.failover.as_ref()?);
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

// -- Drawing ----------------------------------------------------------------------------------------

/// Returns the height of the summary above the phases.
fn summary_height(height: u16) -> u16 {
    if height < SUMMARY_HEIGHT_MIN { 1 } else { 4 }
}

fn area_below(area: Rect) -> Rect {
    let above = summary_height(area.height);
    Rect { y: area.y + above, height: area.height.saturating_sub(above), ..area }
}

/// Returns the screen area of the phase list.
pub(crate) fn list_area(size: (u16, u16)) -> Rect {
    area_below(body_area(size))
}

pub(crate) fn draw(
    canvas: &mut Canvas<'_>,
    model: &Model,
    listing: &Listing<'_>,
    place: &ListState,
) {
    let area = canvas.area;
    let narration =
        demo::current_narration(model).map(|narration| (narration.text.clone(), Tone::Title));
    let mut lines: Vec<_> = narration.into_iter().collect();
    match (&model.page.failover, model.dashboard()) {
        (Some(progress), Some(dashboard)) => {
            lines.extend([
                state(model, dashboard, progress),
                service_line(dashboard, progress),
                drill_objective(progress),
            ]);
        }
        _ => lines.extend(model.page.lines.first().map(|why| (why.clone(), Tone::Warning))),
    }
    // Leave a blank line below the summary.
    let room = summary_height(area.height).saturating_sub(1).max(1);
    for (y, (line, tone)) in (0..room).zip(&lines) {
        canvas.text(0, y, area.width, line, *tone);
    }
    list::draw(&mut canvas.clipped(area_below(area)), listing, place);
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
    let done = bar(model.appearance, gone_ms, all_ms, BAR_WIDTH);
    let left = usize::from(BAR_WIDTH).saturating_sub(done.chars().count());
    let left = model.appearance.symbols().rule.repeat(left);
    let (some, all) = (duration(gone_ms / 1_000 * 1_000), duration(all_ms));
    (format!("{done}{left} {}", tr!("console-count-of-total", some, all)), Tone::Warning)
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

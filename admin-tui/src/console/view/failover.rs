//! Live view of a drill or failover, showing each phase's time since the failure and its goal.

mod drain;

use client::labels::drilled_site;
use language::{fixed, received, tr};
use ratatui::layout::Rect;

use super::layout::body;
use super::shape::{Columns, MORE, fitting};
use crate::cli::{OFFER_GOALS_MS, detection_goal_ms};
use crate::console::board::Board;
use crate::console::canvas::Canvas;
use crate::console::demonstration;
use crate::console::failover::{Course, Loss};
use crate::console::graph::bar;
use crate::console::list::{self, Column, Listing, Place, cell, number, styled_cell, text, wide};
use crate::console::model::Model;
use crate::console::theme::{Look, Tone};
use crate::console::views::View;
use crate::console::waits::Served;
use crate::output::{QueueCounters, duration, percent, plain, time};

const COLUMNS: Columns = [&columns(0), &columns(MORE)];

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
const HEIGHT_ROOMY: u16 = 16;
/// Width of the drill progress bar.
const BAR_WIDTH: u16 = 20;

/// Returns the current site outage, preferring a drill, then a loss, then a drain. Returns `None`
/// if all sites are in service.
pub(crate) fn present(model: &Model) -> Option<Loss> {
    let board = model.latest()?;
    if let Some(drill) = &board.drill {
        return Some(Loss::Drill(drill.id));
    }
    let find = |states: &[&str]| board.sites.iter().find(|site| states.contains(&site.state));
    let lost = find(&["suspect", "lost", "returning"]).map(|site| Loss::City(site.id.clone()));
    let drained = || find(&["draining"]).or_else(|| find(&["drained"]));
    lost.or_else(|| drained().map(|site| Loss::Drain(site.id.clone())))
}

/// Returns the site loss that an alarm refers to, if any.
pub(super) fn of_alarm(board: &Board, id: &str) -> Option<Loss> {
    let (kind, site) = id.split_once(':')?;
    if !matches!(kind, "site-lost" | "site-silent" | "site-returning-by-hand") {
        return None;
    }
    let drill = board.drill.as_ref().filter(|drill| drilled_site(drill) == site);
    Some(drill.map_or_else(|| Loss::City(site.to_owned()), |drill| Loss::Drill(drill.id)))
}

struct Phase {
    id: &'static str,
    what: String,
    /// When the phase was reached. `None` if not reached or unknown.
    at_ms: Option<u64>,
    /// Time since the failure, or a placeholder.
    after: String,
    remark: String,
    /// Key hint, shown only on screen. May be empty.
    hint: &'static str,
    tone: Tone,
}

impl Phase {
    fn new(
        course: &Course,
        id: &'static str,
        at_ms: Option<u64>,
        what: &str,
        remark: &str,
    ) -> Self {
        let (after, tone) = match at_ms {
            Some(_) if course.began_ms == 0 => (String::new(), Tone::Plain),
            Some(at) => (duration(at.saturating_sub(course.began_ms)), Tone::Plain),
            None if course.is_over() => (tr!("console-phase-never").into(), Tone::Warning),
            None => (tr!("drill-goal-pending").into(), Tone::Dim),
        };
        Self { id, what: what.into(), at_ms, after, remark: remark.into(), hint: "", tone }
    }

    /// Returns the remark and key hint as displayed.
    fn remark_and_hint(&self) -> String {
        let colon = if self.remark.is_empty() || self.hint.is_empty() { "" } else { ": " };
        format!("{}{colon}{}", self.remark, self.hint)
    }

    fn symbol(&self, look: Look) -> &'static str {
        // A phase that was reached without a goal counts as good.
        look.symbol(if self.tone == Tone::Plain { Tone::Good } else { self.tone })
    }
}

/// Returns the phases reached so far in chronological order, followed by the pending ones.
fn phases(model: &Model, board: &Board, course: &Course) -> Vec<Phase> {
    if let View::Failover(Loss::Drain(_)) = model.view() {
        return drain::phases(board, course, board.now_ms(model.now));
    }
    let phase = |id, at_ms, what: &str, remark: &str| Phase::new(course, id, at_ms, what, remark);
    let site = &course.site;
    let mut all = Vec::new();
    if let Some(drill) = &course.drill {
        let by = &drill.by;
        let by = match &drill.reason {
            Some(reason) => tr!("console-phase-simulated-reason", by, reason),
            None => tr!("console-phase-simulated", by),
        };
        all.push(phase(
            "cut-off",
            Some(course.began_ms),
            &tr!("drill-progress-partitioned", site),
            &by,
        ));
    }
    all.push(phase("silent", course.suspect_ms, &tr!("console-phase-unreachable", site), ""));
    match &course.leader {
        Some(leader) => {
            let node = board.nodes.iter().find(|node| node.id == leader.node);
            let place = node.map(|node| format!(" ({})", node.site)).unwrap_or_default();
            let gap = tr!("console-phase-leader-gap", gap = duration(leader.gap_ms));
            let what = format!("{}{place}", tr!("event-leader-elected", node = leader.node));
            all.push(phase("leader", Some(leader.at_ms), &what, &gap));
        }
        None if course.suspect_ms.is_none() && !course.is_over() => {
            let remark = tr!("console-phase-leader-remark");
            all.push(phase("leader", None, tr!("console-phase-new-leader"), remark));
        }
        // The leader that detected the failure never lost leadership.
        None => {}
    }
    all.push(first_offer(course));
    let goal_ms = detection_goal_ms(course.leader.is_some());
    let goal = tr!("console-phase-goal", goals = duration(goal_ms));
    let mut lost = phase("lost", course.lost_ms, &tr!("console-phase-lost", site), &goal);
    if let Some(at) = course.lost_ms {
        let in_time = at.saturating_sub(course.began_ms) <= goal_ms;
        lost.tone = if in_time { Tone::Good } else { Tone::Warning };
    }
    all.push(lost);
    all.extend(moved(course));
    all.extend(served(model, board, course));
    all.extend(over(course, board.now_ms(model.now)));
    if !course.is_over() || course.suspect_ms.or(course.lost_ms).is_some() {
        all.extend(back(model, board, course));
    }
    if let Some(drill) = &course.drill {
        let hint = if course.is_over() { tr!("console-phase-report-hint") } else { "" };
        let report = phase("report", drill.ended_ms, tr!("console-phase-report"), "");
        all.push(Phase { hint, ..report });
    }
    all.sort_by_key(|phase| phase.at_ms.unwrap_or(u64::MAX));
    all
}

fn first_offer(course: &Course) -> Phase {
    let goals = OFFER_GOALS_MS.map(|(profile, ms)| format!("{profile} {}", duration(ms)));
    let went_on = course.leader.is_none() && course.suspect_ms.is_some();
    let remark = match went_on {
        true => tr!("console-phase-leader-elsewhere").to_owned(),
        false => tr!("console-phase-goal", goals = goals.join(", ")),
    };
    let what = tr!("drill-event-first-offer");
    let mut phase = Phase::new(course, "offer", course.offer_ms, what, &remark);
    if let (Some(at), false) = (course.offer_ms, went_on) {
        let after = at.saturating_sub(course.began_ms);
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
fn moved(course: &Course) -> Option<Phase> {
    let drill = course.drill.as_ref()?;
    let at_ms = drill.moved_offer.as_ref().map(|moved| moved.at_ms);
    let taken_back = drill.taken_back;
    let is_open = course.lost_ms.is_none() && !course.is_over();
    let remark = match taken_back {
        0 => String::new(),
        count => tr!("console-phase-offers-withdrawn", count),
    };
    (at_ms.is_some() || taken_back > 0 || is_open)
        .then(|| Phase::new(course, "moved", at_ms, tr!("console-phase-rerouted"), &remark))
}

/// Returns the phase in which the backlog present at the loss is cleared, or `None` if the site was
/// never declared lost.
fn served(model: &Model, board: &Board, course: &Course) -> Option<Phase> {
    if course.lost_ms.is_none() && course.is_over() {
        return None;
    }
    // Contacts ringing at the site are requeued only once it is declared lost.
    let served = course.lost_ms.map_or(Served::NotYet, |_| model.waits.served(course.began_ms));
    let what = tr!("console-phase-backlog-cleared");
    let phase = |at_ms, remark: &str| Phase::new(course, "served", at_ms, what, remark);
    Some(match served {
        Served::At(at_ms) => phase(Some(at_ms), tr!("console-phase-bound-console")),
        Served::Before(Some(at_ms)) => phase(Some(at_ms), tr!("console-phase-bound-nodes")),
        Served::Before(None) => Phase {
            after: String::new(),
            tone: Tone::Plain,
            ..phase(None, tr!("console-phase-before-console"))
        },
        Served::NotYet => {
            let stranded: u64 = board.queues.iter().map(|queue| u64::from(queue.stranded)).sum();
            let remark = match (stranded, longest(board)) {
                (0, Some((queue, wait))) => {
                    tr!("console-phase-longest-wait", queue, wait = duration(wait))
                }
                (0, None) => String::new(),
                (count, _) => tr!("console-phase-stranded", count),
            };
            Phase {
                after: tr!("drill-goal-pending").into(),
                tone: Tone::Dim,
                ..phase(None, &remark)
            }
        }
    })
}

/// Returns the queue with the longest wait, and that wait in milliseconds.
fn longest(board: &Board) -> Option<(&str, u64)> {
    let waits = board.queues.iter().filter_map(|queue| Some((&*queue.id, queue.oldest_wait_ms?)));
    waits.max_by_key(|(_, wait)| *wait)
}

/// Returns the phase in which a drill's simulated failure ends.
fn over(course: &Course, now_ms: u64) -> Option<Phase> {
    let drill = course.drill.as_ref()?;
    let what = tr!("console-phase-failure-ended");
    let phase = |at_ms, remark: &str| Phase::new(course, "over", at_ms, what, remark);
    Some(match &drill.aborted {
        Some(aborted) => {
            let (by, why) = (&aborted.by, received(&aborted.why));
            let remark = tr!("console-phase-aborted", by, why);
            Phase { tone: Tone::Warning, ..phase(Some(aborted.at_ms), &remark) }
        }
        None if drill.until_ms <= now_ms => phase(Some(drill.until_ms), ""),
        None => {
            let left = duration((drill.until_ms - now_ms).next_multiple_of(1_000));
            let hint = tr!("console-phase-abort-hint");
            Phase { after: tr!("console-time-left", left), hint, ..phase(None, "") }
        }
    })
}

/// Returns the phases of the site's return to service.
fn back(model: &Model, board: &Board, course: &Course) -> [Phase; 2] {
    let site = &course.site;
    let back = tr!("event-site-returning", site);
    let what = tr!("event-site-in-service", site);
    let mut active = Phase::new(course, "active", course.active_ms, &what, "");
    let row = board.sites.iter().find(|row| row.id == *site && row.state == "returning");
    if let (Some(row), None) = (row, course.active_ms) {
        match row.returns_ms {
            Some(at) => {
                let left = at.saturating_sub(board.now_ms(model.now));
                active.after =
                    tr!("console-time-left", left = duration(left.next_multiple_of(1_000)));
            }
            None => {
                (active.remark, active.hint) =
                    (tr!("console-phase-manual").to_owned(), tr!("console-phase-return-hint"));
            }
        }
    }
    [Phase::new(course, "back", course.returning_ms.or(course.active_ms), &back, ""), active]
}

pub(super) fn listing<'a>(model: &'a Model, board: &'a Board, place: &Place) -> Listing<'a> {
    let course = model.page.course.as_ref();
    let mut phases = course.map(|course| phases(model, board, course)).unwrap_or_default();
    let wanted = language::fold(&place.filter);
    phases.retain(|phase| {
        let text = language::fold(&format!("{} {}", phase.what, phase.remark_and_hint()));
        wanted.split_whitespace().all(|word| text.contains(word))
    });
    Listing {
        columns: fitting(COLUMNS),
        ids: phases.iter().map(|phase| phase.id.to_owned()).collect(),
        skipped: 0,
        total: phases.len(),
        row: Box::new(move |at| {
            let phase = &phases[at];
            let Phase { what, at_ms, after, tone, .. } = phase;
            let clock = at_ms.map(time).unwrap_or_default();
            let clock = clock.split_once(' ').map_or("", |(_, clock)| clock).to_owned();
            vec![
                styled_cell(format!("{} {what}", phase.symbol(model.look)), *tone),
                styled_cell(after.clone(), *tone),
                cell(phase.remark_and_hint()),
                cell(clock),
            ]
        }),
        nothing: match (course, model.page.lines.is_empty()) {
            (Some(_), _) => "nothing matches the filter",
            (None, true) => "loading …",
            (None, false) => "no data from nodes",
        },
        order: (0, false),
        orders: &[],
    }
}

/// Returns the view of the object that a phase refers to.
pub(super) fn object(model: &Model, id: &str) -> Option<View> {
    let course = model.page.course.as_ref()?;
    match id {
        "leader" => Some(View::for_object("node", &course.leader.as_ref()?.node.to_string())),
        "moved" => {
            let contact = &course.drill.as_ref()?.moved_offer.as_ref()?.contact;
            // A contact id may look like an option.
            let line = ["contact", "show", "--", contact].map(str::to_owned);
            Some(View::Page(vec![line.to_vec()]))
        }
        "served" => Some(View::Contacts(longest(model.board()?)?.0.to_owned())),
        "report" => report(model),
        "offer" => None,
        _ => Some(View::for_object("site", &course.site)),
    }
}

/// Returns a phase's text for copying, such as `drill 3: lviv counts as lost, 3.1s`.
pub(super) fn name(model: &Model, id: &str) -> Option<String> {
    let phases = phases(model, model.board()?, model.page.course.as_ref()?);
    let Phase { what, after, .. } = phases.into_iter().find(|phase| phase.id == id)?;
    Some(format!("{}: {what}, {after}", model.view().title()))
}

/// Returns the phases as a Markdown table without key hints, or `None` if they are not loaded yet.
/// This is useful because the cluster keeps reports only for drills.
pub(crate) fn phases_text(model: &Model) -> Option<String> {
    let all = phases(model, model.board()?, model.page.course.as_ref()?);
    let headings = ["PHASE", "AFTER", "TIME", "REMARKS"].map(fixed).join(" | ");
    let title = model.view().title();
    let mut text = format!("# {title}\n\n| {headings} |\n|---|---|---|---|\n");
    for Phase { what, at_ms, after, remark, .. } in &all {
        let at = at_ms.map(time).unwrap_or_default();
        text += &plain(&format!("| {what} | {after} | {at} | {remark} |"));
        text.push('\n');
    }
    Some(text)
}

/// Returns the CLI report view for the displayed drill, or `None` if the outage is not a drill.
pub(crate) fn report(model: &Model) -> Option<View> {
    match model.view() {
        View::Failover(Loss::Drill(drill)) => Some(View::for_object("drill", &drill.to_string())),
        _ => None,
    }
}

/// Returns the command that cancels the displayed drain or aborts the displayed drill, if still
/// running.
pub(super) fn undo(model: &Model) -> Option<String> {
    if let View::Failover(Loss::Drain(site)) = model.view() {
        let row = model.latest()?.sites.iter().find(|row| row.id == *site)?;
        return row.drain.is_some().then(|| format!("site cancel-drain {site}"));
    }
    let drill = model.page.course.as_ref()?.drill.as_ref()?;
    let is_failing = drill.aborted.is_none() && drill.until_ms > model.now_ms();
    is_failing.then(|| format!("drill abort {}", drill.id))
}

// -- Drawing ----------------------------------------------------------------------------------------

/// Returns the height of the summary above the phases.
fn summary_height(height: u16) -> u16 {
    if height < HEIGHT_ROOMY { 1 } else { 4 }
}

fn below(area: Rect) -> Rect {
    let above = summary_height(area.height);
    Rect { y: area.y + above, height: area.height.saturating_sub(above), ..area }
}

/// Returns the screen area of the phase list.
pub(super) fn list_area(size: (u16, u16)) -> Rect {
    below(body(size))
}

pub(super) fn draw(canvas: &mut Canvas<'_>, model: &Model, listing: &Listing<'_>, place: &Place) {
    let area = canvas.area;
    let story = demonstration::told(model).map(|story| (story.words.clone(), Tone::Title));
    let mut lines: Vec<_> = story.into_iter().collect();
    match (&model.page.course, model.board()) {
        (Some(course), Some(board)) => {
            lines.extend([
                state(model, board, course),
                service(board, course),
                drill_objective(course),
            ]);
        }
        _ => lines.extend(model.page.lines.first().map(|why| (why.clone(), Tone::Warning))),
    }
    // Leave a blank line below the summary.
    let room = summary_height(area.height).saturating_sub(1).max(1);
    for (y, (line, tone)) in (0..room).zip(&lines) {
        canvas.text(0, y, area.width, line, *tone);
    }
    list::draw(&mut canvas.part(below(area)), listing, place);
}

/// Returns a one-line summary of the current state.
fn state(model: &Model, board: &Board, course: &Course) -> (String, Tone) {
    let site = &course.site;
    let now_ms = board.now_ms(model.now);
    let Some(drill) = &course.drill else {
        let row = board.sites.iter().find(|row| row.id == *site);
        if let (View::Failover(Loss::Drain(_)), Some(row)) = (model.view(), row) {
            return drain::state(row);
        }
        let state = row.map_or_else(|| fixed("unknown").to_owned(), |row| row.state_text());
        let lasts = duration(now_ms.saturating_sub(course.began_ms) / 1_000 * 1_000);
        return match course.active_ms {
            Some(at) => {
                let lasted = duration(at.saturating_sub(course.began_ms));
                (tr!("console-outage-lasted", site, lasted), Tone::Plain)
            }
            None => {
                let line = tr!("console-outage-ongoing", site, state, lasts);
                (line, Tone::Warning)
            }
        };
    };
    if course.is_over() {
        return match course.deviations.as_slice() {
            [] => (tr!("console-drill-finished").into(), Tone::Good),
            all => {
                let told: Vec<_> = all.iter().map(|deviation| received(deviation)).collect();
                let line = tr!(
                    "console-drill-finished-deviations",
                    count = all.len(),
                    told = told.join("; ")
                );
                (line, Tone::Warning)
            }
        };
    }
    let all_ms = drill.until_ms.saturating_sub(course.began_ms);
    let gone_ms = now_ms.saturating_sub(course.began_ms);
    if drill.aborted.is_some() || gone_ms >= all_ms {
        return (tr!("drill-progress-recovering", site), Tone::Plain);
    }
    let done = bar(model.look, gone_ms, all_ms, BAR_WIDTH);
    let left = usize::from(BAR_WIDTH).saturating_sub(done.chars().count());
    let left = model.look.symbols().line.repeat(left);
    let (some, all) = (duration(gone_ms / 1_000 * 1_000), duration(all_ms));
    (format!("{done}{left} {}", tr!("console-count-of-total", some, all)), Tone::Warning)
}

/// Returns a line with the current service figures and the thresholds that would abort the drill.
fn service(board: &Board, course: &Course) -> (String, Tone) {
    let waiting: u64 = board.queues.iter().map(|queue| u64::from(queue.total_waiting())).sum();
    let (_, wait_ms) = longest(board).unwrap_or_default();
    let drill = course.drill.as_ref();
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
fn drill_objective(course: &Course) -> (String, Tone) {
    let plan = course.drill.as_ref().and_then(|drill| drill.plan.as_ref());
    let objective = plan.and_then(|plan| plan.objective.as_ref());
    (objective.map(|text| tr!("console-drill-objective", text)).unwrap_or_default(), Tone::Dim)
}

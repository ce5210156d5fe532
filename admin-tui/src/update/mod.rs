//! The session state machine: messages update the model and produce effects.
//!
//! It has no access to a clock, terminal or network, so the same messages always yield the same
//! screen.

mod demo;
mod dialog;
mod first_step;
pub(crate) mod frames;
mod incidents;
mod key_handling;
mod marks;
mod mouse;
mod navigation;
mod rebalancing;
mod resilience;
pub(crate) mod subscription;

use std::time::Duration;

use acd::limits::REQUEST_WINDOW;
use cli::audit_log::shell_join;
use i18n::tr;
use proto::stored::v1 as stored;

use self::demo::{on_narration, suggest_fault};
use self::key_handling::{execute_plan, on_key, on_paste, replay_type_ahead};
use self::mouse::on_mouse;
use crate::components::layout;
use crate::components::list::ListState;
use crate::data::dashboard::Dashboard;
use crate::data::failover::{FailoverProgress, Loss};
use crate::data::search::SearchResults;
use crate::data::time_series::SeriesKey;
use crate::data::views::View;
use crate::state::demo::{current_narration, is_outdated};
use crate::state::message::{Effect, Message, RequestRecord};
use crate::state::model::{ElevationGrant, Model, Notice};
use crate::state::{completion, islands};
use crate::view;

/// Idle time after which the session drops write access.
const IDLE_TIMEOUT: Duration = Duration::from_secs(300);
/// How long a notice stays on the unattended wall display.
const WALL_NOTICE_DURATION: Duration = Duration::from_secs(60);
/// How long after the operations view opens its rows may still be regrouped.
const REGROUPING_TIME: Duration = Duration::from_secs(3);
/// Interval between lookups of an unknown outcome.
const LOOKUP_INTERVAL: Duration = Duration::from_secs(5);
/// The maximum age of a request; the cluster rejects one that arrives later.
const REQUEST_EXPIRY: Duration = Duration::from_millis(REQUEST_WINDOW.0);

/// Applies a message and returns the resulting effects. `now` is the time since the session
/// started.
pub(crate) fn update(model: &mut Model, now: Duration, message: Message) -> Vec<Effect> {
    model.now = now;
    let mut effects = Vec::new();
    match message {
        Message::Key(key) => {
            model.last_input_at = now;
            on_key(model, key, &mut effects);
        }
        Message::Mouse(pointed) => {
            model.last_input_at = now;
            on_mouse(model, pointed, &mut effects);
        }
        Message::Pasted(text) => {
            model.last_input_at = now;
            on_paste(model, &text);
        }
        Message::Resized(width, height) => model.size = (width, height),
        Message::Tick => on_tick(model, &mut effects),
        Message::Snapshot { response, received_at } => {
            match Dashboard::of(*response, received_at) {
                Ok(dashboard) => {
                    let before = model.latest().map(Dashboard::site_states);
                    model.store_snapshot(dashboard);
                    let is_news =
                        before.is_some() && before != model.latest().map(Dashboard::site_states);
                    if is_news {
                        model.recent_events.expire();
                        model.incidents.expire();
                        read_recent_events(model, &mut effects);
                        read_outage(model, &mut effects);
                    }
                }
                Err(failure) => model.on_feed_lost(failure.why, false),
            }
        }
        Message::FeedDown { reason: why, access_denied } => model.on_feed_lost(why, access_denied),
        Message::Prompt(prompt) if model.last_answered == Some(prompt.task) => {
            model.prompts.push_front(prompt);
        }
        Message::Prompt(prompt) => model.prompts.push_back(prompt),
        Message::TaskProgress { task, text: words } => model.add_task_message(task, words),
        Message::TaskFinished { task, text, failure } => {
            model.finish_task(task, text, failure);
            // The command may have removed an entry.
            model.search.take_if(|search| crate::data::views::is_unserved_list(&search.line));
            model.balance.expire(model.now);
            model.resilience.expire(now);
            model.services.expire();
            model.incidents.expire();
            model.recent_events.expire();
        }
        Message::PageText { number, text } => {
            if model.page.complete_request(number) {
                model.page.lines = text.lines().map(str::to_owned).collect();
                let asked_at = model.page.requested_at.unwrap_or(now);
                (model.page.received_at, model.page.latency) =
                    (Some(now), now.saturating_sub(asked_at));
            }
        }
        Message::Found { number, found } => {
            if model.page.complete_request(number)
                && let View::Found(line) = model.view().clone()
            {
                let missing = found.as_ref().ok().and_then(|found| found.as_ref()?.warning.clone());
                let why = found
                    .as_ref()
                    .err()
                    .map(|failure| format!("{}: {}", failure.what, failure.why));
                if let Some(words) = why.or(missing) {
                    model.refuse(words.replace('\n', " "));
                }
                model.search =
                    Some(SearchResults { line, found: found.ok().flatten(), received_at: now });
            }
        }
        Message::Failover { number, progress } => {
            model.site_outage.on_response(number, progress.as_deref().ok());
            if model.page.complete_request(number) {
                match progress {
                    // The events do not yet include the loss being narrated.
                    Ok(progress) if is_outdated(model, &progress) => {}
                    Err(_) if current_narration(model).is_some() => {}
                    Ok(progress) => {
                        // The request was for the latest drill, whose id is now known.
                        if let Some(drill) = &progress.drill {
                            model.replace_view(View::Failover(Loss::Drill(drill.id)));
                        }
                        model.site_outage.update(&progress);
                        model.page.failover = Some(*progress);
                    }
                    Err(failure) => model.page.lines = vec![failure.why],
                }
            }
        }
        Message::Drills { number, drills } => {
            model.page.complete_request(number);
            if let Ok(drills) = drills {
                model.store_drills(drills);
            }
        }
        Message::Campaigns(Some(reports)) => {
            model.store_campaigns(reports.into_iter().map(Into::into).collect());
        }
        // The status line reports an unreachable cluster, and an earlier release has no campaigns.
        Message::Campaigns(None) => {}
        Message::Rebalancing(response) => {
            model.balance.store(response, model.now);
            if *model.view() == View::Rebalance {
                let mut state = ListState { is_new: true, ..model.list_state() };
                // A cursor on the best option stays on whichever option is best now.
                state.selected.take_if(|_| state.selected_index == 0);
                model.set_list_state(state);
            }
        }
        Message::Resilience(response) => resilience::on_assessment(model, response),
        Message::Services(response) => resilience::on_services(model, response),
        Message::DataCopies(copies) => resilience::on_data_copies(model, copies),
        Message::Incidents(list) => {
            model.incidents.store_list(list.map(|list| *list));
            // The provisional incident is replaced when the quorum returns.
            if *model.view() == View::Incidents {
                model.set_list_state(ListState { is_new: true, ..model.list_state() });
            }
        }
        Message::Incident(detail) => model.incidents.store_detail(detail.map(|detail| *detail)),
        Message::Islands(islands) => model.store_islands(islands),
        Message::AuditLog { number, entries } => {
            let is_awaited = model.page.complete_request(number);
            match entries {
                Ok(entries) => {
                    model.merge_audit_entries(entries);
                    model.page.received_at =
                        if is_awaited { Some(now) } else { model.page.received_at };
                }
                // A command's notice takes precedence.
                Err(failure)
                    if is_awaited && model.notice.is_none() && *model.view() == View::Audit =>
                {
                    model.refuse(tr!("console-audit-read-failed", why = failure.why));
                }
                Err(_) => {}
            }
        }
        Message::Events { to_ms, events } => model.recent_events.merge(to_ms, events.ok()),
        Message::Series { key, points } => model.series.store(&key, points, now),
        Message::WaitReason(reason) => model.wait_reasons.store(reason),
        Message::Agents(agents) => {
            model.completion.store(agents);
            // The input may have changed meanwhile.
            completion::request_agents(model, &mut effects);
        }
        Message::History { number, history } => {
            model.timeline.on_response(number, history, now);
            if let Some(past) = &mut model.timeline.dashboard {
                past.active_ms =
                    model.series.get(&SeriesKey::default()).active_ms(past.freshness.now_ms);
            }
            if *model.view() == View::Timeline {
                // The list was replaced. If the selected row is gone, the cursor keeps its
                // position.
                model.set_list_state(ListState { is_new: true, ..model.list_state() });
            }
            read_history(model, &mut effects);
        }
        Message::BacklogCleared { moment_ms, cleared_ms } => {
            model.backlog.store(moment_ms, cleared_ms)
        }
        Message::LookupResult { task, record } => on_lookup_result(model, task, record),
        Message::Elevated(Ok(elevation)) => {
            let stored::Elevation { number, until_ms, .. } = elevation;
            // Running commands keep using the old elevation, which is left to expire.
            let before = model.elevation.replace(ElevationGrant { number, until_ms });
            if let Some(before) = before.filter(|_| model.tasks().is_empty()) {
                effects.push(Effect::DropElevation(before.number));
            }
            model.say(tr!("console-write-access-granted"));
            execute_plan(model, &mut effects);
        }
        Message::Elevated(Err(failure)) => {
            model.refuse(format!("{}: {}", failure.what, failure.why));
        }
        Message::Notice(text) => model.say(text),
        Message::Narration(narration) => on_narration(model, narration, &mut effects),
        Message::Shutdown => effects.push(Effect::Quit),
    }
    // Hold back a prompt while the operator is typing or answering another command's prompts, so
    // that keys meant for one cannot answer the other.
    if let (Some(prompt), None) = (model.prompts.front_mut(), &model.input)
        && !layout::is_too_small(model.size)
        && model.last_answered.is_none_or(|task| task == prompt.task)
    {
        prompt.shown_at.get_or_insert(now);
    }
    replay_type_ahead(model, &mut effects);
    follow_drill(model);
    let requested = model.last_subscription.clone();
    // Update the subscription before moving the cursor, because the old list's rows do not belong
    // to the new one.
    model.last_subscription = model.subscription();
    track_selection(model);
    marks::finish_mark_all(model);
    model.last_subscription = model.subscription();
    if model.last_subscription != requested {
        effects.push(Effect::Subscribe(model.last_subscription.clone()));
    }
    read_for_selection(model, &mut effects);
    incidents::read(model, &mut effects);
    rebalancing::read(model, &mut effects);
    resilience::read(model, &mut effects);
    effects
}

/// Updates the failover view from the latest snapshot.
///
/// Snapshots include a running drill, whose report is fetched once it ends. They also include drain
/// progress; only the phase times are fetched separately.
fn follow_drill(model: &mut Model) {
    let drill = running_drill(model).cloned();
    if let Some(drill) = drill {
        model.page.failover = Some(FailoverProgress::for_drill(drill, Vec::new()));
    }
    if let View::Failover(Loss::Drain(site)) = model.view()
        && model.page.failover.is_none()
    {
        let progress = FailoverProgress { site: site.clone(), ..FailoverProgress::default() };
        model.page.failover = Some(progress);
    }
}

/// Returns the displayed drill if it is still running.
fn running_drill(model: &Model) -> Option<&stored::Drill> {
    let View::Failover(Loss::Drill(number)) = model.view() else { return None };
    model.dashboard()?.drill.as_ref().filter(|drill| drill.id == *number)
}

/// Keeps the cursor on the selected object as rows move.
fn track_selection(model: &mut Model) {
    let mut place = model.list_state();
    // Operations are regrouped when the audit log arrives, shortly after the view opens.
    place.is_new |= *model.view() == View::Operations
        && model.now.saturating_sub(model.view_opened_at) < REGROUPING_TIME
        && model.last_input_at <= model.view_opened_at;
    let height = usize::from(view::list_area(model).height).saturating_sub(1);
    match view::listing(model, model.view(), &place) {
        Some(listing) if listing.is_loaded() => place.track_selection(&listing, height),
        _ => return,
    }
    model.set_list_state(place);
}

fn on_tick(model: &mut Model, effects: &mut Vec<Effect>) {
    if let Some(elevated) = model.elevation {
        // Never interrupt a command that the operator confirmed.
        let is_idle =
            model.now.saturating_sub(model.last_input_at) >= IDLE_TIMEOUT && !model.is_busy();
        if is_idle {
            model.elevation = None;
            effects.push(Effect::DropElevation(elevated.number));
            model.say(tr!("console-write-access-idle"));
        } else if model.dashboard().is_some() && model.elevation_left_ms().is_none() {
            model.elevation = None;
            model.say(tr!("console-write-access-expired"));
        }
    }
    let now = model.now;
    let is_outdated = |notice: &mut Notice| now.saturating_sub(notice.at) >= WALL_NOTICE_DURATION;
    if *model.view() == View::WallDisplay {
        model.notice.take_if(is_outdated);
    }
    suggest_fault(model);
    read_view(model, effects);
    look_up_outcomes(model, effects);
}

/// Requests data that snapshots do not include, if it is due and no request is in flight.
pub(super) fn read_view(model: &mut Model, effects: &mut Vec<Effect>) {
    read_recent_events(model, effects);
    read_outage(model, effects);
    read_history(model, effects);
    read_backlog_cleared(model, effects);
    if !model.frozen {
        islands::poll_if_due(model, effects);
    }
    let again = model.refresh_interval();
    let is_due = model.page.requested_at.is_none_or(|at| model.now.saturating_sub(at) >= again);
    if !is_due || model.page.in_flight.is_some() || model.frozen {
        return;
    }
    match model.view().clone() {
        View::Page(lines) => {
            let (number, observations) =
                (model.request_page(), model.drill_observations.observation());
            effects.push(Effect::ReadPage { number, lines, observations });
        }
        View::Found(line) if model.search.as_ref().is_none_or(|it| it.line != line) => {
            let number = model.request_page();
            effects.push(Effect::Find { number, line });
        }
        View::Failover(loss) => {
            let is_settled = model.page.failover.as_ref().is_some_and(FailoverProgress::is_settled);
            if !is_settled && running_drill(model).is_none() {
                let (number, now_ms) = (model.request_page(), model.now_ms());
                effects.push(Effect::ReadFailoverTimeline { number, loss, now_ms });
            }
        }
        View::Operations => {
            // The audit log groups agent moves begun by one action into one operation.
            read_audit_log(model, effects);
            effects.push(Effect::ReadCampaigns);
            effects.push(Effect::ReadDrills(model.request_page()));
        }
        View::Audit => read_audit_log(model, effects),
        _ => {}
    }
}

/// Requests audit entries newer than those already loaded.
fn read_audit_log(model: &mut Model, effects: &mut Vec<Effect>) {
    let number = model.request_page();
    let last = model.audit_log.as_ref().and_then(|entries| entries.first());
    effects.push(Effect::ReadAuditLog { number, from_ms: last.map(|entry| entry.at_ms) });
}

/// Requests the time series and the wait reason that the screen shows, which depend on the cursor.
fn read_for_selection(model: &mut Model, effects: &mut Vec<Effect>) {
    let Some(dashboard) = model.dashboard() else { return };
    let shown = view::shown_series(model);
    let explained =
        view::selected_queue(model, dashboard).filter(|queue| queue.total_waiting() > 0);
    let explained = explained.map(|queue| queue.id.clone());
    if let Some(queue) = explained.filter(|_| !model.frozen)
        && model.wait_reasons.start_if_due(&queue, model.now)
    {
        effects.push(Effect::ReadWaitReason(queue));
    }
    let request = model.request_series(&shown);
    effects.extend(request.map(|(key, range)| Effect::ReadSeries { key, range }));
}

/// Requests the phases of the current site outage, if the view shows them beside other panes.
fn read_outage(model: &mut Model, effects: &mut Vec<Effect>) {
    if matches!(model.view(), View::Overview | View::Sites) && !model.frozen {
        let Some(loss) = model.site_outage.due_loss(model.now) else { return };
        let (number, now_ms) = (model.next_request_id(), model.now_ms());
        model.site_outage.on_request(number, model.now);
        effects.push(Effect::ReadFailoverTimeline { number, loss, now_ms });
    }
}

/// Requests the recent events, which most views show beside their own content.
fn read_recent_events(model: &mut Model, effects: &mut Vec<Effect>) {
    let is_shown = model.dashboard().is_some() && !layout::is_compact(model.size);
    if is_shown && !model.frozen && model.recent_events.start_if_due(model.now) {
        // The range includes the current instant.
        let to_ms = model.now_ms() + 1;
        let from_ms = model.recent_events.next_start_ms(to_ms);
        effects.push(Effect::ReadEventRange { from_ms, to_ms });
    }
}

/// Requests when the backlog of the displayed site loss was cleared, if that preceded the first
/// snapshot.
fn read_backlog_cleared(model: &mut Model, effects: &mut Vec<Effect>) {
    let progress = match model.view() {
        View::Failover(_) => model.page.failover.as_ref(),
        View::Overview | View::Sites => model.site_outage.progress(),
        _ => None,
    };
    let progress = progress.filter(|progress| progress.lost_ms.is_some());
    let Some(moment_ms) = progress.map(|progress| progress.began_ms) else { return };
    let until_ms = model.backlog.query_if_due(moment_ms, model.now);
    effects.extend(until_ms.map(|until_ms| Effect::ReadBacklogCleared { moment_ms, until_ms }));
}

/// Requests the history for the selected moment, unless already loaded.
pub(super) fn read_history(model: &mut Model, effects: &mut Vec<Effect>) {
    if *model.view() == View::Timeline {
        let cells = view::chart_width(model);
        model.timeline.set_width(cells);
        let requested = model.timeline.request_if_due(model.now);
        let read = |(number, window, before)| Effect::ReadHistory { number, window, before };
        effects.extend(requested.map(read));
    }
}

/// Looks up commands with unknown outcomes, one at a time.
fn look_up_outcomes(model: &mut Model, effects: &mut Vec<Effect>) {
    let now = model.now;
    let due = model.outcomes.iter_mut().find_map(|outcome| {
        let due = outcome.look_up_at.filter(|at| *at <= now)?;
        outcome.look_up_at = Some(due.max(now) + LOOKUP_INTERVAL);
        Some(Effect::LookUp { task: outcome.number, request: outcome.request? })
    });
    effects.extend(due);
}

fn on_lookup_result(model: &mut Model, task: u64, trace: RequestRecord) {
    let now = model.now;
    let Some(outcome) = model.outcomes.iter_mut().find(|outcome| outcome.number == task) else {
        return;
    };
    let is_too_late = now.saturating_sub(outcome.ended_at) >= REQUEST_EXPIRY;
    let became = match trace {
        RequestRecord::Applied => tr!("console-trace-applied").to_owned(),
        RequestRecord::Rejected(why) => tr!("console-trace-rejected", why),
        RequestRecord::None if is_too_late => tr!("console-trace-not-applied").to_owned(),
        RequestRecord::None | RequestRecord::Unavailable => return,
    };
    outcome.look_up_at = None;
    if std::mem::take(&mut outcome.is_unknown) {
        let message = format!("{}: {became}", shell_join(&outcome.line));
        outcome.text += &format!("\n{}\n", tr!("console-trace-result", became));
        model.say(message);
    }
}

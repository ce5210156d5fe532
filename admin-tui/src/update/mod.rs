//! The session state machine: messages update the model and produce effects.
//!
//! It has no access to a clock, terminal or network, so the same messages always yield the same
//! screen.

use std::time::Duration;

use acd::ids::RequestId;
use acd::limits::REQUEST_WINDOW;
use acd::text::Label;
use acd::time::Millis;
use client::ClientError;
use i18n::tr;
use proto::api::v1 as api;
use proto::stored::v1 as stored;

use super::completion;
use super::dashboard::Dashboard;
use super::demonstration::{self, DemoFault, Narration};
use super::failover::{FailoverProgress, Loss};
use super::islands;
use super::key::KeyPress;
use super::key_handling::{execute_plan, on_key, on_paste, replay_type_ahead};
use super::list::ListState;
use super::marks;
use super::model::{CommandPrompt, ElevationGrant, Model, Notice};
use super::mouse::{MouseAction, on_mouse};
use super::search::SearchResults;
use super::timeline::{Window, WindowHistory};
use super::view;
use super::views::View;
use super::wait_reasons::WaitReason;
use crate::cli::{AuditRow, DrillObservation, FindOutput, Islands, shell_join};
use crate::failure::Failure;

/// Idle time after which the session drops write access.
const IDLE_TIMEOUT: Duration = Duration::from_secs(300);
/// How long a notice stays on the unattended wall display.
const WALL_NOTICE_DURATION: Duration = Duration::from_secs(60);
/// Interval between lookups of an unknown outcome.
const LOOKUP_INTERVAL: Duration = Duration::from_secs(5);
/// The maximum age of a request; the cluster rejects one that arrives later.
const REQUEST_EXPIRY: Duration = Duration::from_millis(REQUEST_WINDOW.0);

/// An input to the session.
pub(crate) enum Message {
    Key(KeyPress),
    /// A mouse action.
    Mouse(MouseAction),
    Pasted(String),
    /// The terminal's new width and height.
    Resized(u16, u16),
    /// A periodic timer tick.
    Tick,
    /// A dashboard snapshot from a node.
    Snapshot {
        response: Box<api::FollowResponse>,
        /// When the snapshot arrived. Its processing may have been delayed by a stalled terminal.
        received_at: Duration,
    },
    /// No node is sending snapshots. `access_denied` is set if nodes are reachable but deny this
    /// user access.
    FeedDown {
        reason: String,
        access_denied: bool,
    },
    /// A prompt from a running command.
    Prompt(CommandPrompt),
    /// A progress message from a running command.
    TaskProgress {
        task: u64,
        text: String,
    },
    TaskFinished {
        task: u64,
        text: String,
        failure: Option<Failure>,
    },
    /// The content of a text view, in response to a read request.
    PageText {
        number: u64,
        text: String,
    },
    /// Search results for request `number`. `None` if the command was not a search.
    Found {
        number: u64,
        found: Result<Option<Box<FindOutput>>, Failure>,
    },
    /// The timeline of a drill or failover, for request `number`.
    Failover {
        number: u64,
        progress: Result<Box<FailoverProgress>, Failure>,
    },
    /// Recent drill reports, for request `number`.
    Drills {
        number: u64,
        drills: Result<Vec<api::DrillReport>, Failure>,
    },
    /// Island status reported by the nodes.
    Islands(Islands),
    /// New audit entries, newest first.
    AuditLog {
        number: u64,
        entries: Result<Vec<AuditRow>, Failure>,
    },
    /// Events up to log time `to_ms`, newest first, for request `number`.
    Events {
        number: u64,
        to_ms: u64,
        events: Result<Vec<api::PastEvent>, ClientError>,
    },
    /// Queue statistics in 15-minute intervals. `rows` is `None` if the read failed.
    Hours {
        /// The log time at which the reported range ends. `None` for the present.
        to_ms: Option<u64>,
        rows: Option<Vec<api::ReportRow>>,
    },
    /// Why a queue's first contact is waiting. `None` if the queue is empty or the read failed.
    WaitReason(Option<WaitReason>),
    /// Completion candidates for an agent id.
    Agents(Vec<(String, String)>),
    /// Historical state for request `number`.
    History {
        number: u64,
        history: Result<Box<WindowHistory>, Failure>,
    },
    /// When the backlog present at `moment_ms` was cleared. `cleared_ms` is `None` if no node
    /// knows.
    BacklogCleared {
        moment_ms: u64,
        cleared_ms: Option<u64>,
    },
    /// The result of looking up a command with an unknown outcome.
    LookupResult {
        task: u64,
        record: RequestRecord,
    },
    /// The response to a request for write access.
    Elevated(Result<stored::Elevation, Failure>),
    /// A notice from the code that opened the console.
    Notice(String),
    /// The demo's summary of how a site loss affects callers.
    Narration(Narration),
    /// An external request to end the session.
    Shutdown,
}

/// The cluster's record of a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum RequestRecord {
    /// The request was applied.
    Applied,
    /// The request was rejected for the given reason.
    Rejected(String),
    /// The request has not arrived yet.
    None,
    /// No node could be queried.
    Unavailable,
}

/// A side effect for the session runtime to perform.
#[derive(Debug)]
pub(crate) enum Effect {
    /// Changes the rows requested from the node.
    Subscribe(api::FollowRequest),
    /// Runs a CLI command under the write-access grant `elevation`, or under none if that is 0.
    Run {
        task: u64,
        line: Vec<String>,
        elevation: u64,
        /// Default reason, used unless the operator gives another.
        reason: Option<Label>,
    },
    /// Answers a command's prompt. `None` cancels the command.
    Answer {
        task: u64,
        text: Option<String>,
    },
    /// Reads the content of a text view by running the commands in `lines`. `observations` holds
    /// what this console observed of a drill.
    ReadPage {
        number: u64,
        lines: Vec<Vec<String>>,
        observations: Option<DrillObservation>,
    },
    /// Reads recent drill reports.
    ReadDrills(u64),
    /// Queries all nodes for sites in island mode.
    ReadIslands,
    /// Runs a search command.
    Find {
        number: u64,
        line: Vec<String>,
    },
    /// Reads the timeline of a drill or failover.
    ReadFailoverTimeline {
        number: u64,
        loss: Loss,
        now_ms: u64,
    },
    /// Reads the audit log from log time `from_ms`, or the last day if `None`.
    ReadAuditLog {
        number: u64,
        from_ms: Option<u64>,
    },
    /// Reads the events in a range of log time.
    ReadEventRange {
        number: u64,
        from_ms: u64,
        to_ms: u64,
    },
    /// Reads completion candidates for a partial agent id.
    ReadAgents(String),
    /// Reads why the queue's first contact is waiting.
    ReadWaitReason(String),
    /// Reads queue service levels in 15-minute intervals, up to `to_ms` or the present.
    ReadServiceLevels {
        from_ms: u64,
        to_ms: Option<u64>,
    },
    /// Reads historical state, or only the events before log index `before`.
    ReadHistory {
        number: u64,
        window: Window,
        before: Option<u64>,
    },
    /// Reads when the backlog present at `moment_ms` was cleared. It is known to be clear by
    /// `until_ms`.
    ReadBacklogCleared {
        moment_ms: u64,
        until_ms: u64,
    },
    /// Looks up a command's outcome by request id.
    LookUp {
        task: u64,
        request: RequestId,
    },
    Elevate(Millis, Label),
    DropElevation(u64),
    /// Injects a site failure in the demo.
    InjectFault(DemoFault),
    /// Copies text to the terminal's clipboard.
    Copy(String),
    /// Enables or disables mouse capture.
    CaptureMouse(bool),
    /// Redraws the whole screen.
    Redraw,
    /// Suspends the process until the shell resumes it.
    Suspend,
    Quit,
}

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
                    if is_news && *model.view() == View::Wallboard {
                        // Refresh the event list on the next tick.
                        model.page.requested_at = None;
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
        Message::TaskFinished { task, text, failure } => model.finish_task(task, text, failure),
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
            if model.page.complete_request(number) {
                match progress {
                    // The events do not yet include the loss being narrated.
                    Ok(progress) if demonstration::is_outdated(model, &progress) => {}
                    Err(_) if demonstration::current_narration(model).is_some() => {}
                    Ok(progress) => {
                        // The request was for the latest drill, whose id is now known.
                        if let Some(drill) = &progress.drill {
                            model.replace_view(View::Failover(Loss::Drill(drill.id)));
                        }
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
        Message::Events { number, to_ms, events } => {
            model.page.complete_request(number);
            model.recent_events.merge(to_ms, events.ok());
        }
        Message::Hours { to_ms, rows } => {
            let hours = if to_ms.is_some() {
                &mut model.timeline.service_levels
            } else {
                &mut model.service_levels
            };
            match rows {
                // The operator may have selected another moment since.
                Some(_) if to_ms.is_some_and(|to_ms| !hours.covers(to_ms)) => {}
                Some(rows) => hours.store(rows),
                None => hours.schedule_retry(now),
            }
        }
        Message::WaitReason(reason) => model.wait_reasons.store(reason),
        Message::Agents(agents) => {
            model.completion.store(agents);
            // The input may have changed meanwhile.
            completion::request_agents(model, &mut effects);
        }
        Message::History { number, history } => {
            model.timeline.on_response(number, history, now);
            if *model.view() == View::Timeline {
                // The list was replaced. If the selected row is gone, the cursor keeps its
                // position.
                model.set_list_state(ListState { is_new: true, ..model.list_state() });
            }
            read_history(model, &mut effects);
            read_service_levels(model, &mut effects);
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
        Message::Narration(narration) => {
            demonstration::on_narration(model, narration, &mut effects)
        }
        Message::Shutdown => effects.push(Effect::Quit),
    }
    // Hold back a prompt while the operator is typing or answering another command's prompts, so
    // that keys meant for one cannot answer the other.
    if let (Some(prompt), None) = (model.prompts.front_mut(), &model.input)
        && !view::is_too_small(model.size)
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
    demonstration::suggest_fault(model);
    read_view(model, effects);
    look_up_outcomes(model, effects);
}

/// Requests data that snapshots do not include, if it is due and no request is in flight.
pub(super) fn read_view(model: &mut Model, effects: &mut Vec<Effect>) {
    read_service_levels(model, effects);
    read_wait_reason(model, effects);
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
        View::Wallboard if model.dashboard().is_none() || !view::has_events(model.size) => {}
        View::Wallboard => {
            // The range includes the current instant.
            let (number, to_ms) = (model.request_page(), model.now_ms() + 1);
            let from_ms = model.recent_events.next_start_ms(to_ms);
            effects.push(Effect::ReadEventRange { number, from_ms, to_ms });
        }
        View::Operations => {
            // The audit log groups agent moves begun by one action into one operation.
            read_audit_log(model, effects);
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

/// Requests the service levels leading up to the displayed snapshot, if the view shows them.
fn read_service_levels(model: &mut Model, effects: &mut Vec<Effect>) {
    if model.frozen {
        return;
    }
    let (now, now_ms) = (model.now, model.dashboard().map(|dashboard| dashboard.now_ms(model.now)));
    let (hours, until_ms, to_ms) = match model.view() {
        View::Wallboard | View::WallDisplay | View::Queues => {
            (&mut model.service_levels, now_ms, None)
        }
        View::Timeline if model.timeline.is_loaded() => {
            let past =
                model.timeline.dashboard.as_ref().map(|dashboard| dashboard.freshness.now_ms);
            (&mut model.timeline.service_levels, past, past)
        }
        _ => return,
    };
    let from_ms = until_ms.and_then(|until_ms| hours.request_if_due(now, until_ms));
    effects.extend(from_ms.map(|from_ms| Effect::ReadServiceLevels { from_ms, to_ms }));
}

/// Requests the reason why contacts are waiting in the worst queue, if the view shows it.
fn read_wait_reason(model: &mut Model, effects: &mut Vec<Effect>) {
    if *model.view() != View::Wallboard || model.frozen || !view::has_lists(model) {
        return;
    }
    let queue = model.dashboard().and_then(|dashboard| view::worst_queue(model, dashboard));
    if let Some(queue) = queue.filter(|queue| view::has_waiting(queue)).map(|row| row.id.clone())
        && model.wait_reasons.start_if_due(model.now)
    {
        effects.push(Effect::ReadWaitReason(queue));
    }
}

/// Requests when the backlog of the displayed site loss was cleared, if that preceded the first
/// snapshot.
fn read_backlog_cleared(model: &mut Model, effects: &mut Vec<Effect>) {
    let View::Failover(Loss::Drill(_) | Loss::Site(_)) = model.view() else { return };
    let progress = model.page.failover.as_ref().filter(|progress| progress.lost_ms.is_some());
    let Some(moment_ms) = progress.map(|progress| progress.began_ms) else { return };
    let until_ms = model.backlog.query_if_due(moment_ms, model.now);
    effects.extend(until_ms.map(|until_ms| Effect::ReadBacklogCleared { moment_ms, until_ms }));
}

/// Requests the history for the selected moment, unless already loaded.
pub(super) fn read_history(model: &mut Model, effects: &mut Vec<Effect>) {
    if *model.view() == View::Timeline {
        model.timeline.set_width(view::chart_width(model.size));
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

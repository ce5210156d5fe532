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
use language::tr;
use proto::api::v1 as api;
use proto::stored::v1 as stored;

use super::board::Board;
use super::completion;
use super::demonstration::{self, DemoFault, Story};
use super::failover::{Course, Loss};
use super::finding::Finding;
use super::islands;
use super::key::KeyPress;
use super::keys::{catch_up, execute_plan, paste, press};
use super::list::Place;
use super::marks;
use super::model::{Elevated, Model, Notice, Question};
use super::pointer::{Pointed, point};
use super::reasons::Reason;
use super::timeline::{Past, Window};
use super::view;
use super::views::View;
use crate::cli::{Act, Found, Islands, Watched, typed};
use crate::failure::Failure;

/// Idle time after which the session drops write access.
const IDLE_TIMEOUT: Duration = Duration::from_secs(300);
/// How long a notice stays on the unattended wall display.
const WALL_NOTICE_DURATION: Duration = Duration::from_secs(60);
/// Interval between lookups of an unknown outcome.
const LOOKUP_INTERVAL: Duration = Duration::from_secs(5);
/// The cluster rejects requests that arrive later than this.
const REQUEST_EXPIRY: Duration = Duration::from_millis(REQUEST_WINDOW.0);

/// An input to the session.
pub(crate) enum Message {
    Key(KeyPress),
    /// A mouse action.
    Pointed(Pointed),
    Pasted(String),
    /// The terminal's new width and height.
    Resized(u16, u16),
    /// A periodic timer tick.
    Tick,
    /// A dashboard snapshot from a node.
    Told {
        answer: Box<api::FollowResponse>,
        /// Arrival time. Processing may have been delayed by a stalled terminal.
        at: Duration,
    },
    /// No node is sending snapshots. `bars` is set if nodes are reachable but deny this user
    /// access.
    Silent {
        why: String,
        bars: bool,
    },
    /// A prompt from a running command.
    Asked(Question),
    /// A progress message from a running command.
    Said {
        task: u64,
        words: String,
    },
    Ended {
        task: u64,
        text: String,
        failure: Option<Failure>,
    },
    /// The text of a page, for request `number`.
    Read {
        number: u64,
        text: String,
    },
    /// Search results for request `number`. `None` if the command was not a search.
    Found {
        number: u64,
        found: Result<Option<Box<Found>>, Failure>,
    },
    /// The timeline of a drill or failover, for request `number`.
    Course {
        number: u64,
        course: Result<Box<Course>, Failure>,
    },
    /// Recent drill reports, for request `number`.
    Drills {
        number: u64,
        drills: Result<Vec<api::DrillReport>, Failure>,
    },
    /// Island status reported by the nodes.
    Islands(Islands),
    /// New audit entries, newest first.
    Trail {
        number: u64,
        acts: Result<Vec<Act>, Failure>,
    },
    /// Events up to log time `to_ms`, newest first, for request `number`.
    Happened {
        number: u64,
        to_ms: u64,
        events: Result<Vec<api::PastEvent>, ClientError>,
    },
    /// Queue statistics in 15-minute intervals. `rows` is `None` if the read failed.
    Hours {
        /// End of the range. `None` for the present.
        to_ms: Option<u64>,
        rows: Option<Vec<api::ReportRow>>,
    },
    /// Why a queue's first contact is waiting. `None` if the queue is empty or the read failed.
    Reason(Option<Reason>),
    /// Completion candidates for an agent id.
    Agents(Vec<(String, String)>),
    /// Historical state for request `number`.
    Past {
        number: u64,
        past: Result<Box<Past>, Failure>,
    },
    /// When the backlog present at `moment_ms` was cleared. `served_ms` is `None` if no node knows.
    Served {
        moment_ms: u64,
        served_ms: Option<u64>,
    },
    /// The result of looking up a command with an unknown outcome.
    LookupResult {
        task: u64,
        trace: Trace,
    },
    /// The response to a request for write access.
    Elevated(Result<stored::Elevation, Failure>),
    /// A notice from the code that opened the console.
    Noted(String),
    /// The demo's narration of a site loss.
    Story(Story),
    /// An external request to end the session.
    Leave,
}

/// The cluster's record of a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Trace {
    /// The request was applied.
    Done,
    /// The request was rejected for the given reason.
    Refused(String),
    /// The request has not arrived yet.
    None,
    /// No node could be queried.
    Unheard,
}

/// A side effect for the session runtime to perform.
#[derive(Debug)]
pub(crate) enum Effect {
    /// Changes the rows requested from the node.
    Subscribe(api::FollowRequest),
    /// Runs a command. An `elevation` of 0 means none.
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
    /// Reads the text of a page. `watched` holds this console's observations of a drill.
    Read {
        number: u64,
        lines: Vec<Vec<String>>,
        watched: Option<Watched>,
    },
    /// Reads recent drill reports.
    ReadDrills(u64),
    /// Queries all nodes for islands.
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
    StepDown(u64),
    /// Injects a site failure in the demo.
    Lose(DemoFault),
    /// Copies text to the terminal's clipboard.
    Copy(String),
    /// Enables or disables mouse capture.
    Point(bool),
    /// Redraws the whole screen.
    Redraw,
    /// Suspends the process until the shell resumes it.
    Stop,
    Quit,
}

/// Applies a message and returns the resulting effects. `now` is the time since the session
/// started.
pub(crate) fn update(model: &mut Model, now: Duration, message: Message) -> Vec<Effect> {
    model.now = now;
    let mut effects = Vec::new();
    match message {
        Message::Key(key) => {
            model.touched = now;
            press(model, key, &mut effects);
        }
        Message::Pointed(pointed) => {
            model.touched = now;
            point(model, pointed, &mut effects);
        }
        Message::Pasted(text) => {
            model.touched = now;
            paste(model, &text);
        }
        Message::Resized(width, height) => model.size = (width, height),
        Message::Tick => tick(model, &mut effects),
        Message::Told { answer, at } => match Board::of(*answer, at) {
            Ok(board) => {
                let before = model.latest().map(Board::states);
                model.store_snapshot(board);
                let is_news = before.is_some() && before != model.latest().map(Board::states);
                if is_news && *model.view() == View::Wallboard {
                    // Refresh the event list on the next tick.
                    model.page.asked_at = None;
                }
            }
            Err(failure) => model.on_feed_lost(failure.why, false),
        },
        Message::Silent { why, bars } => model.on_feed_lost(why, bars),
        Message::Asked(question) if model.answered == Some(question.task) => {
            model.questions.push_front(question);
        }
        Message::Asked(question) => model.questions.push_back(question),
        Message::Said { task, words } => model.add_task_message(task, words),
        Message::Ended { task, text, failure } => model.end(task, text, failure),
        Message::Read { number, text } => {
            if model.page.takes(number) {
                model.page.lines = text.lines().map(str::to_owned).collect();
                let asked_at = model.page.asked_at.unwrap_or(now);
                (model.page.read_at, model.page.took) = (Some(now), now.saturating_sub(asked_at));
            }
        }
        Message::Found { number, found } => {
            if model.page.takes(number)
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
                model.finding = Some(Finding { line, found: found.ok().flatten(), at: now });
            }
        }
        Message::Course { number, course } => {
            if model.page.takes(number) {
                match course {
                    // The events do not yet include the loss being narrated.
                    Ok(course) if demonstration::is_outdated(model, &course) => {}
                    Err(_) if demonstration::told(model).is_some() => {}
                    Ok(course) => {
                        // The request was for the latest drill, whose id is now known.
                        if let Some(drill) = &course.drill {
                            model.replace_view(View::Failover(Loss::Drill(drill.id)));
                        }
                        model.page.course = Some(*course);
                    }
                    Err(failure) => model.page.lines = vec![failure.why],
                }
            }
        }
        Message::Drills { number, drills } => {
            model.page.takes(number);
            if let Ok(drills) = drills {
                model.store_drills(drills);
            }
        }
        Message::Islands(islands) => model.store_islands(islands),
        Message::Trail { number, acts } => {
            let is_awaited = model.page.takes(number);
            match acts {
                Ok(acts) => {
                    model.merge_audit_entries(acts);
                    model.page.read_at = if is_awaited { Some(now) } else { model.page.read_at };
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
        Message::Happened { number, to_ms, events } => {
            model.page.takes(number);
            model.recent_events.take(to_ms, events.ok());
        }
        Message::Hours { to_ms, rows } => {
            let hours = if to_ms.is_some() { &mut model.timeline.hours } else { &mut model.hours };
            match rows {
                // The operator may have selected another moment since.
                Some(_) if to_ms.is_some_and(|to_ms| !hours.reaches(to_ms)) => {}
                Some(rows) => hours.take(rows),
                None => hours.schedule_retry(now),
            }
        }
        Message::Reason(reason) => model.reasons.take(reason),
        Message::Agents(agents) => {
            model.completion.take(agents);
            // The input may have changed meanwhile.
            completion::ask(model, &mut effects);
        }
        Message::Past { number, past } => {
            model.timeline.take(number, past, now);
            if *model.view() == View::Timeline {
                // The list was replaced. If the selected row is gone, the cursor keeps its
                // position.
                model.set_list_state(Place { is_new: true, ..model.place() });
            }
            read_history(model, &mut effects);
            read_service_levels(model, &mut effects);
        }
        Message::Served { moment_ms, served_ms } => model.waits.take(moment_ms, served_ms),
        Message::LookupResult { task, trace } => on_lookup_result(model, task, trace),
        Message::Elevated(Ok(elevation)) => {
            let stored::Elevation { number, until_ms, .. } = elevation;
            // Running commands keep using the old elevation, which is left to expire.
            let before = model.elevated.replace(Elevated { number, until_ms });
            if let Some(before) = before.filter(|_| model.tasks().is_empty()) {
                effects.push(Effect::StepDown(before.number));
            }
            model.say(tr!("console-write-access-granted"));
            execute_plan(model, &mut effects);
        }
        Message::Elevated(Err(failure)) => {
            model.refuse(format!("{}: {}", failure.what, failure.why));
        }
        Message::Noted(text) => model.say(text),
        Message::Story(story) => demonstration::take(model, story, &mut effects),
        Message::Leave => effects.push(Effect::Quit),
    }
    // Hold back a prompt while the operator is typing or answering another command's prompts, so
    // that keys meant for one cannot answer the other.
    if let (Some(question), None) = (model.questions.front_mut(), &model.entry)
        && !view::is_too_small(model.size)
        && model.answered.is_none_or(|task| task == question.task)
    {
        question.since.get_or_insert(now);
    }
    catch_up(model, &mut effects);
    follow_drill(model);
    let asked = model.looked_at.clone();
    // Update the subscription before moving the cursor, because the old list's rows do not belong
    // to the new one.
    model.looked_at = model.subscription();
    follow(model);
    marks::catch_up(model);
    model.looked_at = model.subscription();
    if model.looked_at != asked {
        effects.push(Effect::Subscribe(model.looked_at.clone()));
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
        model.page.course = Some(Course::of_drill(drill, Vec::new()));
    }
    if let View::Failover(Loss::Drain(site)) = model.view()
        && model.page.course.is_none()
    {
        let course = Course { site: site.clone(), ..Course::default() };
        model.page.course = Some(course);
    }
}

/// Returns the displayed drill if it is still running.
fn running_drill(model: &Model) -> Option<&stored::Drill> {
    let View::Failover(Loss::Drill(number)) = model.view() else { return None };
    model.board()?.drill.as_ref().filter(|drill| drill.id == *number)
}

/// Keeps the cursor on the selected object as rows move.
fn follow(model: &mut Model) {
    let mut place = model.place();
    let height = usize::from(view::list_area(model).height).saturating_sub(1);
    match view::listing(model, model.view(), &place) {
        Some(listing) if listing.is_loaded() => place.follow(&listing, height),
        _ => return,
    }
    model.set_list_state(place);
}

fn tick(model: &mut Model, effects: &mut Vec<Effect>) {
    if let Some(elevated) = model.elevated {
        // Never interrupt a command that the operator confirmed.
        let is_idle = model.now.saturating_sub(model.touched) >= IDLE_TIMEOUT && !model.works();
        if is_idle {
            model.elevated = None;
            effects.push(Effect::StepDown(elevated.number));
            model.say(tr!("console-write-access-idle"));
        } else if model.board().is_some() && model.elevation_left_ms().is_none() {
            model.elevated = None;
            model.say(tr!("console-write-access-expired"));
        }
    }
    let now = model.now;
    let is_outdated = |notice: &mut Notice| now.saturating_sub(notice.at) >= WALL_NOTICE_DURATION;
    if *model.view() == View::Wall {
        model.notice.take_if(is_outdated);
    }
    demonstration::offer(model);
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
        islands::ask(model, effects);
    }
    let again = model.refresh_interval();
    let is_due = model.page.asked_at.is_none_or(|at| model.now.saturating_sub(at) >= again);
    if !is_due || model.page.awaited.is_some() || model.frozen {
        return;
    }
    match model.view().clone() {
        View::Page(lines) => {
            let (number, watched) = (model.request_page(), model.watching.seen());
            effects.push(Effect::Read { number, lines, watched });
        }
        View::Found(line) if model.finding.as_ref().is_none_or(|it| it.line != line) => {
            let number = model.request_page();
            effects.push(Effect::Find { number, line });
        }
        View::Failover(loss) => {
            let is_settled = model.page.course.as_ref().is_some_and(Course::is_settled);
            if !is_settled && running_drill(model).is_none() {
                let (number, now_ms) = (model.request_page(), model.now_ms());
                effects.push(Effect::ReadFailoverTimeline { number, loss, now_ms });
            }
        }
        View::Wallboard if model.board().is_none() || !view::has_events(model.size) => {}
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
    let last = model.trail.as_ref().and_then(|acts| acts.first());
    effects.push(Effect::ReadAuditLog { number, from_ms: last.map(|act| act.at_ms) });
}

/// Requests the service levels leading up to the displayed snapshot, if the view shows them.
fn read_service_levels(model: &mut Model, effects: &mut Vec<Effect>) {
    if model.frozen {
        return;
    }
    let (now, now_ms) = (model.now, model.board().map(|board| board.now_ms(model.now)));
    let (hours, until_ms, to_ms) = match model.view() {
        View::Wallboard | View::Wall | View::Queues => (&mut model.hours, now_ms, None),
        View::Timeline if model.timeline.is_told() => {
            let past = model.timeline.board.as_ref().map(|board| board.freshness.now_ms);
            (&mut model.timeline.hours, past, past)
        }
        _ => return,
    };
    let from_ms = until_ms.and_then(|until_ms| hours.ask(now, until_ms));
    effects.extend(from_ms.map(|from_ms| Effect::ReadServiceLevels { from_ms, to_ms }));
}

/// Requests the reason why contacts are waiting in the worst queue, if the view shows it.
fn read_wait_reason(model: &mut Model, effects: &mut Vec<Effect>) {
    if *model.view() != View::Wallboard || model.frozen || !view::has_lists(model) {
        return;
    }
    let queue = model.board().and_then(|board| view::worst_queue(model, board));
    if let Some(queue) = queue.filter(|queue| view::has_waiting(queue)).map(|row| row.id.clone())
        && model.reasons.begin(model.now)
    {
        effects.push(Effect::ReadWaitReason(queue));
    }
}

/// Requests when the backlog of the displayed site loss was cleared, if that preceded the first
/// snapshot.
fn read_backlog_cleared(model: &mut Model, effects: &mut Vec<Effect>) {
    let View::Failover(Loss::Drill(_) | Loss::City(_)) = model.view() else { return };
    let course = model.page.course.as_ref().filter(|course| course.lost_ms.is_some());
    let Some(moment_ms) = course.map(|course| course.began_ms) else { return };
    let until_ms = model.waits.ask(moment_ms, model.now);
    effects.extend(until_ms.map(|until_ms| Effect::ReadBacklogCleared { moment_ms, until_ms }));
}

/// Requests the history for the selected moment, unless already loaded.
pub(super) fn read_history(model: &mut Model, effects: &mut Vec<Effect>) {
    if *model.view() == View::Timeline {
        model.timeline.fit(view::cells(model.size));
        let asked = model.timeline.ask(model.now);
        let read = |(number, window, before)| Effect::ReadHistory { number, window, before };
        effects.extend(asked.map(read));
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

fn on_lookup_result(model: &mut Model, task: u64, trace: Trace) {
    let now = model.now;
    let Some(outcome) = model.outcomes.iter_mut().find(|outcome| outcome.number == task) else {
        return;
    };
    let is_too_late = now.saturating_sub(outcome.ended_at) >= REQUEST_EXPIRY;
    let became = match trace {
        Trace::Done => tr!("console-trace-applied").to_owned(),
        Trace::Refused(why) => tr!("console-trace-rejected", why),
        Trace::None if is_too_late => tr!("console-trace-not-applied").to_owned(),
        Trace::None | Trace::Unheard => return,
    };
    outcome.look_up_at = None;
    if std::mem::take(&mut outcome.is_unclear) {
        let words = format!("{}: {became}", typed(&outcome.line));
        outcome.text += &format!("\n{}\n", tr!("console-trace-result", became));
        model.say(words);
    }
}

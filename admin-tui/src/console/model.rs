//! The state of a console session: the latest snapshot, navigation, input, prompts and running
//! commands.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use acd::text::Label;
use proto::api::v1 as api;

use super::board::Board;
use super::completion::Completion;
use super::demonstration::DemoState;
use super::failover::{Course, Loss};
use super::figures::{KPI_COUNT, figures};
use super::finding::Finding;
use super::hours::Hours;
use super::islands::KnownIslands;
use super::key::KeyPress;
use super::list::Place;
use super::operations::{Operation, operations};
use super::reasons::WaitReasons;
use super::recent_events::RecentEvents;
use super::text_input::TextInput;
use super::theme::Look;
use super::timeline::Timeline;
use super::troubles::QueueProblems;
use super::views::{BY_STATE, View, WallboardRow};
use super::waits::Waits;
use super::watching::DrillObservations;
use crate::cli::{Act, Islands};

mod tasks;

pub(crate) use tasks::{Answer, Notice, Outcome, Question, Task, Weight};

/// The size of the command history.
const LINES_MAX: usize = 100;
/// The maximum number of audit entries shown.
pub(crate) const AUDIT_ENTRIES_MAX: usize = 500;
/// The refresh interval of an open page or the audit log.
const READ_AGAIN: Duration = Duration::from_secs(2);
/// A page's refresh interval is at least this multiple of its last response time, up to
/// `REFRESH_INTERVAL_MAX`, so that expensive reports do not keep nodes busy.
const REFRESH_FACTOR: u32 = 10;
const REFRESH_INTERVAL_MAX: Duration = Duration::from_secs(30);
/// How long search results, which are never refreshed, count as current.
const SEARCH_RESULTS_TTL: Duration = Duration::from_secs(60);
/// The refresh interval of wallboard and drain events, recent drills, and plans.
const EVENTS_REFRESH_INTERVAL: Duration = Duration::from_secs(10);
/// The sampling interval for trends.
const SAMPLE_INTERVAL: Duration = Duration::from_secs(10);
/// The number of samples kept.
const SAMPLES_MAX: usize = 30;
/// The smallest change that counts as a trend, in percent.
const TREND_PERCENT_MIN: u64 = 5;

/// A line that the operator is typing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Entry {
    /// A row filter.
    Filter(TextInput),
    /// A command line, and the history position if an earlier command was recalled.
    Line(TextInput, Option<RecalledCommand>),
}

/// A command recalled from the history.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct RecalledCommand {
    /// The index in the history.
    pub at: usize,
    /// The text typed before the recall, restored on moving past the newest command.
    pub draft: TextInput,
}

/// Data that only the open view needs.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Page {
    /// The text, or an error message.
    pub lines: Vec<String>,
    /// The open drill or failover.
    pub course: Option<Course>,
    /// When the last request was sent, if any.
    pub asked_at: Option<Duration>,
    /// The id of the request in flight, if any.
    pub awaited: Option<u64>,
    /// When the last response arrived, if any.
    pub read_at: Option<Duration>,
    /// The response time of the last request.
    pub took: Duration,
    pub scrolled: usize,
}

impl Page {
    /// Returns whether `number` is the request in flight and, if so, marks it as complete.
    pub(crate) fn takes(&mut self, number: u64) -> bool {
        self.awaited.take_if(|awaited| *awaited == number).is_some()
    }
}

/// A period in which no snapshots arrive, and its cause.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct FeedOutage {
    pub since: Duration,
    pub why: String,
    /// Whether the nodes respond but deny access.
    pub bars: bool,
}

/// A temporary grant of write access.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Elevated {
    pub number: u64,
    pub until_ms: u64,
}

pub(crate) struct Model {
    pub look: Look,
    /// The width and height, in cells.
    pub size: (u16, u16),
    /// The time since the session began.
    pub now: Duration,
    /// When the last input arrived.
    pub touched: Duration,
    /// When the current view was opened.
    pub arrived: Duration,
    board: Option<Board>,
    /// The latest snapshot, held back while the screen is frozen.
    held: Option<Board>,
    pub frozen: bool,
    /// Whether the screen is frozen for marking rows.
    pub marks: bool,
    /// The current outage. `None` while snapshots arrive.
    pub silence: Option<FeedOutage>,
    /// The navigation stack, with the open view last. Never empty.
    views: Vec<View>,
    places: BTreeMap<View, Place>,
    /// The wallboard row that the operator moved to, if any.
    pub spot: Option<WallboardRow>,
    /// The row and field index of the last copy.
    pub copied: Option<(WallboardRow, usize)>,
    /// Lines shown above the wallboard's hints.
    pub welcome: Vec<String>,
    pub entry: Option<Entry>,
    pub questions: VecDeque<Question>,
    /// The most recently answered command, while it may prompt again. Other commands' prompts wait
    /// for it.
    pub answered: Option<u64>,
    /// Since when a prompt for a reason or note has been expected, if one is.
    pub agreed_at: Option<Duration>,
    /// Keys typed ahead for that prompt.
    pub ahead: Vec<KeyPress>,
    tasks: Vec<Task>,
    last_task: u64,
    pub outcomes: VecDeque<Outcome>,
    pub notice: Option<Notice>,
    pub page: Page,
    last_read: u64,
    /// The audit log, newest first. `None` until it has been read.
    pub trail: Option<Vec<Act>>,
    pub operations: Vec<Operation>,
    pub islands: KnownIslands,
    pub hours: Hours,
    pub recent_events: RecentEvents,
    pub reasons: WaitReasons,
    pub troubles: QueueProblems,
    /// The most recent search, if any.
    pub finding: Option<Finding>,
    pub timeline: Timeline,
    pub waits: Waits,
    pub watching: DrillObservations,
    /// Recent drills, oldest first.
    drills: Vec<api::DrillReport>,
    pub elevated: Option<Elevated>,
    /// The reason given for the elevation, which commands use by default.
    pub reason: Option<Label>,
    /// The command history, oldest first.
    pub lines: Vec<String>,
    /// Agent suggestions for the word being typed.
    pub completion: Completion,
    samples: VecDeque<(Duration, [Option<u64>; KPI_COUNT])>,
    /// The last request for rows.
    pub looked_at: api::FollowRequest,
    /// Whether the operator tried to quit while commands were running.
    pub leaving: bool,
    /// Whether the console captures the mouse.
    pub points: bool,
    /// The demo state. `None` for a real cluster.
    pub demonstration: Option<DemoState>,
}

impl Model {
    pub(crate) fn new(look: Look, size: (u16, u16), view: View) -> Self {
        Self {
            look,
            size,
            now: Duration::ZERO,
            touched: Duration::ZERO,
            arrived: Duration::ZERO,
            board: None,
            held: None,
            frozen: false,
            marks: false,
            silence: None,
            views: vec![view],
            places: BTreeMap::new(),
            spot: None,
            copied: None,
            welcome: Vec::new(),
            entry: None,
            questions: VecDeque::new(),
            answered: None,
            agreed_at: None,
            ahead: Vec::new(),
            tasks: Vec::new(),
            last_task: 0,
            outcomes: VecDeque::new(),
            notice: None,
            page: Page::default(),
            last_read: 0,
            trail: None,
            operations: Vec::new(),
            islands: KnownIslands::default(),
            hours: Hours::default(),
            recent_events: RecentEvents::default(),
            reasons: WaitReasons::default(),
            troubles: QueueProblems::default(),
            finding: None,
            timeline: Timeline::default(),
            waits: Waits::default(),
            watching: DrillObservations::default(),
            drills: Vec::new(),
            elevated: None,
            reason: None,
            lines: Vec::new(),
            completion: Completion::default(),
            samples: VecDeque::new(),
            looked_at: api::FollowRequest::default(),
            leaving: false,
            points: true,
            demonstration: None,
        }
    }

    // -- Dashboard snapshots. ---------------------------------------------------------------------

    /// Returns the snapshot on screen, if one has arrived.
    pub(crate) fn board(&self) -> Option<&Board> {
        self.board.as_ref()
    }

    /// Stores a new snapshot. A frozen screen holds it back, unless the screen still lacks the
    /// requested rows.
    pub(crate) fn store_snapshot(&mut self, board: Board) {
        self.silence = None;
        if self.latest().is_some_and(|before| before.epoch != board.epoch) {
            // In a new epoch the log may be shorter, so new entries can reuse the positions of lost
            // ones. The elevation belongs to the old epoch too.
            (self.trail, self.recent_events) = (None, RecentEvents::default());
            self.elevated = None;
        }
        self.waits.note(&board);
        self.watching.note(&board);
        let has_its_rows = |shown: &Board| {
            let is_of_them = (shown.tag, shown.skipped) == (board.tag, board.skipped);
            self.looked_at.rows.is_none() || is_of_them
        };
        if self.frozen && self.board.as_ref().is_some_and(has_its_rows) {
            self.held = Some(board);
            return;
        }
        self.held = None;
        let sampled = self.samples.back().map(|(at, _)| *at);
        if sampled.is_none_or(|at| self.now.saturating_sub(at) >= SAMPLE_INTERVAL) {
            let figures = figures(&board).map(|figure| figure.value);
            self.samples.push_back((self.now, figures));
            if self.samples.len() > SAMPLES_MAX {
                self.samples.pop_front();
            }
        }
        self.troubles.take(&board, self.now);
        self.board = Some(board);
        self.rebuild_operations();
    }

    /// Stores the recent drills.
    pub(crate) fn store_drills(&mut self, drills: Vec<api::DrillReport>) {
        self.drills = drills;
        self.rebuild_operations();
    }

    /// Stores the island status.
    pub(crate) fn store_islands(&mut self, islands: Islands) {
        self.islands.take(islands);
        self.rebuild_operations();
    }

    /// Rebuilds the operations list: running operations, then past drills and islands.
    fn rebuild_operations(&mut self) {
        let Some(board) = &self.board else { return };
        let now_ms = board.now_ms(self.now);
        let here = |task: &Task| Operation::for_command(task.number, task.words());
        let trail = self.trail.as_deref().unwrap_or_default();
        let mut all = operations(board, now_ms, trail, self.islands.now());
        all.extend(self.tasks.iter().map(here));
        let drills = self.drills.iter().rev();
        all.extend(drills.filter_map(|report| Operation::for_past_drill(report, now_ms)));
        let islands = self.islands.past().iter();
        all.extend(islands.filter_map(|island| Operation::for_past_island(island, now_ms)));
        self.operations = all;
    }

    /// Records that snapshots have stopped arriving.
    pub(crate) fn on_feed_lost(&mut self, why: String, bars: bool) {
        let since = self.silence.as_ref().map_or(self.now, |silence| silence.since);
        self.silence = Some(FeedOutage { since, why, bars });
    }

    /// Returns the latest snapshot, even while the screen is frozen.
    pub(crate) fn latest(&self) -> Option<&Board> {
        self.held.as_ref().or(self.board.as_ref())
    }

    /// Returns whether the current state is unknown: no node responds, or `board` is stale.
    pub(crate) fn is_state_unknown(&self, board: &Board) -> bool {
        !board.is_past && (self.silence.is_some() || board.is_old(self.now))
    }

    /// Returns the estimated current log time, or 0 before the first snapshot.
    pub(crate) fn now_ms(&self) -> u64 {
        self.latest().map_or(0, |board| board.now_ms(self.now))
    }

    /// Returns whether `board` has the rows of the open list rather than a previous one.
    pub(crate) fn has_rows(&self, board: &Board) -> bool {
        board.tag == self.looked_at.tag
    }

    /// Toggles the freeze. Unfreezing shows the latest snapshot.
    pub(crate) fn freeze(&mut self) {
        (self.frozen, self.marks) = (!self.frozen, false);
        if let Some(board) = self.held.take() {
            self.store_snapshot(board);
        }
    }

    /// Returns a KPI's trend over the last few minutes: `rises`, `falls`, `steady`, or empty if
    /// unknown.
    pub(crate) fn trend(&self, figure: usize, now: Option<u64>) -> &'static str {
        let before = self.samples.front().and_then(|(at, figures)| {
            let is_long_ago = self.now.saturating_sub(*at) >= SAMPLE_INTERVAL;
            figures.get(figure).copied().flatten().filter(|_| is_long_ago)
        });
        let (Some(before), Some(now)) = (before, now) else { return "" };
        match now.abs_diff(before) * 100 > before.max(now) * TREND_PERCENT_MIN {
            false => "steady",
            true if now > before => "rises",
            true => "falls",
        }
    }

    // -- Navigation. ------------------------------------------------------------------------------

    pub(crate) fn view(&self) -> &View {
        // The stack is never empty.
        &self.views[self.views.len() - 1]
    }

    /// Returns the navigation stack, with the open view last.
    pub(crate) fn breadcrumbs(&self) -> &[View] {
        &self.views
    }

    /// Opens a top-level view, resetting the navigation stack.
    pub(crate) fn go(&mut self, view: View) {
        self.views.clear();
        self.views.push(view);
        self.on_view_opened();
    }

    /// Pushes a view onto the navigation stack.
    pub(crate) fn open(&mut self, view: View) {
        if *self.view() != view {
            self.views.push(view);
            self.on_view_opened();
        }
    }

    /// Replaces the open view without resetting its content.
    pub(crate) fn replace_view(&mut self, view: View) {
        self.views.pop();
        self.views.push(view);
    }

    /// Returns to the previous view, if there is one.
    pub(crate) fn back(&mut self) {
        if self.views.len() > 1 {
            self.views.pop();
            self.on_view_opened();
        }
    }

    fn on_view_opened(&mut self) {
        self.page = Page::default();
        self.arrived = self.now;
        if let Some(place) = self.places.get_mut(self.views.last().unwrap_or(&View::Wallboard)) {
            (place.is_new, place.marks_all) = (true, false);
        }
    }

    /// Records a request for the view's content and returns its id.
    pub(crate) fn request_page(&mut self) -> u64 {
        self.last_read += 1;
        (self.page.asked_at, self.page.awaited) = (Some(self.now), Some(self.last_read));
        self.last_read
    }

    /// Returns the view that Esc leads to, or `None` at the top-level wallboard.
    pub(crate) fn behind(&self) -> Option<&View> {
        let first = || (*self.view() != View::Wallboard).then_some(&View::Wallboard);
        self.views.iter().rev().nth(1).or_else(first)
    }

    /// Returns the state of the open list.
    pub(crate) fn place(&self) -> Place {
        self.list_state_for(self.view())
    }

    /// Returns the state of a view's list.
    pub(crate) fn list_state_for(&self, view: &View) -> Place {
        self.places.get(view).cloned().unwrap_or_else(|| match view {
            View::Agents => Place { order: BY_STATE, ..Place::default() },
            _ => Place::default(),
        })
    }

    pub(crate) fn set_list_state(&mut self, place: Place) {
        self.places.insert(self.view().clone(), place);
    }

    /// Merges new audit entries (newest first), skipping known ones. The commands of one action
    /// become one row.
    pub(crate) fn merge_audit_entries(&mut self, mut acts: Vec<Act>) {
        let known = self.trail.take().unwrap_or_default();
        let place = |act: &Act| (act.index, act.ordinal);
        let last = known.first().map(place);
        acts.retain(|act| Some(place(act)) > last);
        acts.extend(known);
        let mut acts = Act::joined(acts);
        acts.truncate(AUDIT_ENTRIES_MAX);
        self.trail = Some(acts);
        self.rebuild_operations();
    }

    pub(crate) fn remember(&mut self, line: &str) {
        self.lines.retain(|other| other != line);
        self.lines.push(line.to_owned());
        if self.lines.len() > LINES_MAX {
            self.lines.remove(0);
        }
    }

    /// Returns the refresh interval of the open view.
    pub(crate) fn refresh_interval(&self) -> Duration {
        let least = match self.view() {
            View::Wallboard | View::Operations | View::Failover(Loss::Drain(_)) => {
                EVENTS_REFRESH_INTERVAL
            }
            // A preview makes the node copy its state.
            view if view.plan().is_some() => EVENTS_REFRESH_INTERVAL,
            _ => READ_AGAIN,
        };
        least.max((REFRESH_FACTOR * self.page.took).min(REFRESH_INTERVAL_MAX))
    }

    /// Returns the age of the open view's content if its refresh is overdue.
    pub(crate) fn overdue_age(&self) -> Option<Duration> {
        let (read_at, lasts) = match self.view() {
            View::Page(_) | View::Audit => (self.page.read_at, 2 * self.refresh_interval()),
            View::Found(_) => (self.finding.as_ref().map(|finding| finding.at), SEARCH_RESULTS_TTL),
            _ => return None,
        };
        let age = self.now.saturating_sub(read_at?);
        Some(age).filter(|age| *age >= lasts)
    }

    /// Returns the remaining write access in milliseconds, or `None` if the session is read-only.
    pub(crate) fn elevation_left_ms(&self) -> Option<u64> {
        let now_ms = self.latest()?.now_ms(self.now);
        self.elevated?.until_ms.checked_sub(now_ms).filter(|left| *left > 0)
    }
}

//! The state of a console session: the latest snapshot, navigation, input, prompts and running
//! commands.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use acd::text::Label;
use cli::audit_log::AuditRow;
use cli::commands::CampaignRow;
use cli::status::Islands;
use proto::api::v1 as api;

use super::completion::Completion;
use super::demo::DemoState;
use super::islands::KnownIslands;
use crate::components::key::KeyPress;
use crate::components::list::ListState;
use crate::components::text_input::TextInput;
use crate::components::theme::Appearance;
use crate::data::backlog::BacklogTracker;
use crate::data::dashboard::Dashboard;
use crate::data::drill_observations::DrillObservations;
use crate::data::failover::{FailoverProgress, Loss};
use crate::data::incidents::Incidents;
use crate::data::operations::{Operation, operations};
use crate::data::outage::OutageTracker;
use crate::data::queue_problems::QueueProblems;
use crate::data::rebalancing::Balance;
use crate::data::recent_events::RecentEvents;
use crate::data::resilience::Resilience;
use crate::data::search::SearchResults;
use crate::data::services::Services;
use crate::data::time_series::{SeriesCache, SeriesKey};
use crate::data::timeline::Timeline;
use crate::data::views::{BY_STATE, OverviewRow, View};
use crate::data::wait_reasons::WaitReasons;

pub(crate) use super::tasks::{CommandPrompt, Notice, Outcome, PromptAnswer, Severity, Task};

/// The maximum number of entries in the command history.
const HISTORY_MAX: usize = 100;
/// The maximum number of audit entries shown.
pub(crate) const AUDIT_ENTRIES_MAX: usize = 500;
/// The refresh interval of an open text view or the audit log.
const REFRESH_INTERVAL: Duration = Duration::from_secs(2);
/// A page's refresh interval is at least this multiple of its last response time, up to
/// `REFRESH_INTERVAL_MAX`, so that expensive reports do not keep nodes busy.
const REFRESH_FACTOR: u32 = 10;
const REFRESH_INTERVAL_MAX: Duration = Duration::from_secs(30);
/// How long search results, which are never refreshed, count as current.
const SEARCH_RESULTS_TTL: Duration = Duration::from_secs(60);
/// The refresh interval of drain events, recent drills, and plans.
const EVENTS_REFRESH_INTERVAL: Duration = Duration::from_secs(10);

/// A line that the operator is typing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum InputLine {
    /// A row filter.
    Filter(TextInput),
    /// A command line, and the history position if an earlier command was recalled.
    Command(TextInput, Option<RecalledCommand>),
}

/// A command recalled from the history.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct RecalledCommand {
    /// The index in the history.
    pub history_index: usize,
    /// The text typed before the recall, restored on moving past the newest command.
    pub draft: TextInput,
}

/// Data that only the open view needs.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Page {
    /// The lines of the view's text, or of an error message.
    pub lines: Vec<String>,
    /// The progress of the drill or failover that the view shows, if any.
    pub failover: Option<FailoverProgress>,
    /// When the last request was sent, if any.
    pub requested_at: Option<Duration>,
    /// The id of the request in flight, if any.
    pub in_flight: Option<u64>,
    /// When the last response arrived, if any.
    pub received_at: Option<Duration>,
    /// The response time of the last request.
    pub latency: Duration,
    pub scroll: usize,
    /// Whether the help lists all keys and commands, rather than only those of one view.
    pub is_expanded: bool,
    /// How many columns tables are scrolled to the right.
    pub scroll_right: usize,
}

impl Page {
    /// Returns whether `request_id` is the request in flight and, if so, marks it as complete.
    pub(crate) fn complete_request(&mut self, request_id: u64) -> bool {
        self.in_flight.take_if(|awaited| *awaited == request_id).is_some()
    }
}

/// A period in which no snapshots arrive, and its cause.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct FeedOutage {
    pub since: Duration,
    pub reason: String,
    /// Whether the nodes respond but deny access.
    pub access_denied: bool,
}

/// A temporary grant of write access.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ElevationGrant {
    pub number: u64,
    pub until_ms: u64,
}

pub(crate) struct Model {
    pub appearance: Appearance,
    /// Whether routine frames are rare, to save bandwidth.
    pub is_low_bandwidth: bool,
    /// The terminal's width and height, in cells.
    pub size: (u16, u16),
    /// The time since the session began.
    pub now: Duration,
    /// When the last input arrived.
    pub last_input_at: Duration,
    /// When the current view was opened.
    pub view_opened_at: Duration,
    dashboard: Option<Dashboard>,
    /// The latest snapshot, held back while the screen is frozen.
    held_dashboard: Option<Dashboard>,
    pub frozen: bool,
    /// Whether live updates are paused because the operator is multi-selecting rows.
    pub frozen_for_marking: bool,
    /// The current outage of the snapshot feed. `None` while snapshots arrive.
    pub outage: Option<FeedOutage>,
    /// The navigation stack, with the open view last. Never empty.
    views: Vec<View>,
    pub(super) list_states: BTreeMap<View, ListState>,
    /// The overview row that the operator moved to, if any.
    pub overview_cursor: Option<OverviewRow>,
    /// The row and field index last copied to the clipboard.
    pub copied: Option<(OverviewRow, usize)>,
    /// The welcome text shown above the overview's key hints.
    pub welcome: Vec<String>,
    pub input: Option<InputLine>,
    pub prompts: VecDeque<CommandPrompt>,
    /// The id of the command whose prompt was last answered, while it may prompt again. Other
    /// commands' prompts wait for it.
    pub last_answered: Option<u64>,
    /// When the console began to expect a prompt for a reason or note. `None` if it expects none.
    pub reason_expected_at: Option<Duration>,
    /// Keystrokes buffered for an expected prompt for a reason or note.
    pub type_ahead: Vec<KeyPress>,
    pub(super) tasks: Vec<Task>,
    pub(super) last_task: u64,
    pub outcomes: VecDeque<Outcome>,
    pub notice: Option<Notice>,
    pub page: Page,
    last_read: u64,
    /// The audit log, newest first. `None` until it has been read.
    pub audit_log: Option<Vec<AuditRow>>,
    pub operations: Vec<Operation>,
    pub islands: KnownIslands,
    pub series: SeriesCache,
    pub site_outage: OutageTracker,
    pub recent_events: RecentEvents,
    pub wait_reasons: WaitReasons,
    pub queue_problems: QueueProblems,
    /// The most recent search, if any.
    pub search: Option<SearchResults>,
    pub timeline: Timeline,
    pub incidents: Incidents,
    pub balance: Balance,
    pub resilience: Resilience,
    pub services: Services,
    pub backlog: BacklogTracker,
    pub drill_observations: DrillObservations,
    campaigns: Vec<CampaignRow>,
    /// Recent drills, oldest first.
    drills: Vec<api::DrillReport>,
    pub elevation: Option<ElevationGrant>,
    /// The reason given for the elevation, which commands use by default.
    pub elevation_reason: Option<Label>,
    /// The command history, oldest first.
    pub history: Vec<String>,
    /// Agent suggestions for the word being typed.
    pub completion: Completion,
    /// The most recent subscription request, which selects the rows that snapshots include.
    pub last_subscription: api::FollowRequest,
    /// Whether the operator tried to quit while commands were running.
    pub quit_requested: bool,
    /// Whether the console captures the mouse.
    pub captures_mouse: bool,
    /// The demo state. `None` for a real cluster.
    pub demo: Option<DemoState>,
}

impl Model {
    pub(crate) fn new(appearance: Appearance, size: (u16, u16), view: View) -> Self {
        Self {
            appearance,
            is_low_bandwidth: false,
            size,
            now: Duration::ZERO,
            last_input_at: Duration::ZERO,
            view_opened_at: Duration::ZERO,
            dashboard: None,
            held_dashboard: None,
            frozen: false,
            frozen_for_marking: false,
            outage: None,
            views: vec![view],
            list_states: BTreeMap::new(),
            overview_cursor: None,
            copied: None,
            welcome: Vec::new(),
            input: None,
            prompts: VecDeque::new(),
            last_answered: None,
            reason_expected_at: None,
            type_ahead: Vec::new(),
            tasks: Vec::new(),
            last_task: 0,
            outcomes: VecDeque::new(),
            notice: None,
            page: Page::default(),
            last_read: 0,
            audit_log: None,
            operations: Vec::new(),
            islands: KnownIslands::default(),
            series: SeriesCache::default(),
            site_outage: OutageTracker::default(),
            recent_events: RecentEvents::default(),
            wait_reasons: WaitReasons::default(),
            queue_problems: QueueProblems::default(),
            search: None,
            timeline: Timeline::default(),
            incidents: Incidents::default(),
            balance: Balance::default(),
            resilience: Resilience::default(),
            services: Services::default(),
            backlog: BacklogTracker::default(),
            drill_observations: DrillObservations::default(),
            campaigns: Vec::new(),
            drills: Vec::new(),
            elevation: None,
            elevation_reason: None,
            history: Vec::new(),
            completion: Completion::default(),
            last_subscription: api::FollowRequest::default(),
            quit_requested: false,
            captures_mouse: true,
            demo: None,
        }
    }

    // -- Dashboard snapshots. ---------------------------------------------------------------------

    /// Returns the snapshot on screen, if one has arrived.
    pub(crate) fn dashboard(&self) -> Option<&Dashboard> {
        self.dashboard.as_ref()
    }

    /// Stores a new snapshot. A frozen screen holds it back, unless the screen still lacks the
    /// requested rows.
    pub(crate) fn store_snapshot(&mut self, mut dashboard: Dashboard) {
        self.outage = None;
        if self.latest().is_some_and(|before| before.epoch != dashboard.epoch) {
            // In a new epoch the log may be shorter, so new entries can reuse the positions of lost
            // ones. The elevation belongs to the old epoch too.
            (self.audit_log, self.recent_events) = (None, RecentEvents::default());
            (self.series, self.elevation) = (SeriesCache::default(), None);
            self.incidents.expire();
        }
        self.series.record(&dashboard);
        dashboard.active_ms =
            self.series.get(&SeriesKey::default()).active_ms(dashboard.freshness.now_ms);
        self.backlog.sample(&dashboard);
        self.drill_observations.record(&dashboard);
        self.resilience.on_snapshot(&dashboard, self.now);
        let has_its_rows = |shown: &Dashboard| {
            let is_of_them = (shown.tag, shown.skipped) == (dashboard.tag, dashboard.skipped);
            self.last_subscription.rows.is_none() || is_of_them
        };
        if self.frozen && self.dashboard.as_ref().is_some_and(has_its_rows) {
            self.held_dashboard = Some(dashboard);
            return;
        }
        self.held_dashboard = None;
        self.site_outage.on_snapshot(&dashboard);
        self.queue_problems.update(&dashboard, self.now);
        self.dashboard = Some(dashboard);
        self.rebuild_operations();
    }

    /// Returns the next of the `shown` time series to read, with its request, if one is due.
    pub(crate) fn request_series(
        &mut self,
        shown: &[SeriesKey],
    ) -> Option<(SeriesKey, api::GetCurveRequest)> {
        self.series.request_if_due(shown, self.dashboard.as_ref()?, self.now)
    }

    /// Stores the recent drills.
    pub(crate) fn store_drills(&mut self, drills: Vec<api::DrillReport>) {
        self.drills = drills;
        self.rebuild_operations();
    }

    pub(crate) fn store_campaigns(&mut self, campaigns: Vec<CampaignRow>) {
        self.campaigns = campaigns;
        self.rebuild_operations();
    }

    /// Stores the island status.
    pub(crate) fn store_islands(&mut self, islands: Islands) {
        self.islands.store(islands);
        self.rebuild_operations();
    }

    /// Rebuilds the operations list: running operations, then past drills and islands.
    fn rebuild_operations(&mut self) {
        let Some(dashboard) = &self.dashboard else { return };
        let now_ms = dashboard.now_ms(self.now);
        let to_operation = |task: &Task| Operation::for_command(task.number, task.status_text());
        let audit_log = self.audit_log.as_deref().unwrap_or_default();
        let mut all = operations(dashboard, now_ms, audit_log, self.islands.active());
        all.extend(self.campaigns.iter().filter_map(|it| Operation::for_campaign(it, now_ms)));
        all.extend(self.tasks.iter().map(to_operation));
        let drills = self.drills.iter().rev();
        all.extend(drills.filter_map(|report| Operation::for_past_drill(report, now_ms)));
        let islands = self.islands.past_merges().iter();
        all.extend(islands.filter_map(|island| Operation::for_past_island(island, now_ms)));
        self.operations = all;
    }

    /// Records that snapshots have stopped arriving.
    pub(crate) fn on_feed_lost(&mut self, reason: String, access_denied: bool) {
        let since = self.outage.as_ref().map_or(self.now, |silence| silence.since);
        self.outage = Some(FeedOutage { since, reason, access_denied });
    }

    /// Returns the latest snapshot, even while the screen is frozen.
    pub(crate) fn latest(&self) -> Option<&Dashboard> {
        self.held_dashboard.as_ref().or(self.dashboard.as_ref())
    }

    /// Returns whether the current state is unknown: no node responds, or `dashboard` is stale.
    pub(crate) fn is_state_unknown(&self, dashboard: &Dashboard) -> bool {
        !dashboard.is_historical && (self.outage.is_some() || dashboard.is_stale(self.now))
    }

    /// Returns the estimated current log time, or 0 before the first snapshot.
    pub(crate) fn now_ms(&self) -> u64 {
        self.latest().map_or(0, |dashboard| dashboard.now_ms(self.now))
    }

    /// Returns whether `dashboard` has the rows of the open list rather than those of a previous
    /// subscription.
    pub(crate) fn has_rows(&self, dashboard: &Dashboard) -> bool {
        dashboard.tag == self.last_subscription.tag
    }

    /// Pauses or resumes live updates. Resuming shows the latest snapshot.
    pub(crate) fn toggle_freeze(&mut self) {
        (self.frozen, self.frozen_for_marking) = (!self.frozen, false);
        if let Some(dashboard) = self.held_dashboard.take() {
            self.store_snapshot(dashboard);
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
    pub(crate) fn open_top_level(&mut self, view: View) {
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
    pub(crate) fn pop_view(&mut self) {
        if self.views.len() > 1 {
            self.views.pop();
            self.on_view_opened();
        }
    }

    fn on_view_opened(&mut self) {
        self.page = Page::default();
        self.view_opened_at = self.now;
        if let Some(place) = self.list_states.get_mut(self.views.last().unwrap_or(&View::Overview))
        {
            (place.is_new, place.mark_all_pending) = (true, false);
        }
    }

    /// Records a request for the view's content and returns its id.
    pub(crate) fn request_page(&mut self) -> u64 {
        let number = self.next_request_id();
        (self.page.requested_at, self.page.in_flight) = (Some(self.now), Some(number));
        number
    }

    /// Returns an id that no earlier read request has.
    pub(crate) fn next_request_id(&mut self) -> u64 {
        self.last_read += 1;
        self.last_read
    }

    /// Returns the view that Esc leads to, or `None` at the top-level overview.
    pub(crate) fn previous_view(&self) -> Option<&View> {
        let first = || (*self.view() != View::Overview).then_some(&View::Overview);
        self.views.iter().rev().nth(1).or_else(first)
    }

    /// Returns the state of the open list.
    pub(crate) fn list_state(&self) -> ListState {
        self.list_state_for(self.view())
    }

    /// Returns the state of a view's list.
    pub(crate) fn list_state_for(&self, view: &View) -> ListState {
        self.list_states.get(view).cloned().unwrap_or_else(|| match view {
            View::Agents => ListState { sort_column: BY_STATE, ..ListState::default() },
            _ => ListState::default(),
        })
    }

    pub(crate) fn set_list_state(&mut self, place: ListState) {
        self.list_states.insert(self.view().clone(), place);
    }

    /// Merges new audit entries (newest first), skipping known ones. The commands of one action
    /// become one row.
    pub(crate) fn merge_audit_entries(&mut self, mut entries: Vec<AuditRow>) {
        let existing = self.audit_log.take().unwrap_or_default();
        let place = |entry: &AuditRow| (entry.index, entry.ordinal);
        let last = existing.first().map(place);
        entries.retain(|entry| Some(place(entry)) > last);
        entries.extend(existing);
        let mut entries = AuditRow::group_by_action(entries);
        entries.truncate(AUDIT_ENTRIES_MAX);
        self.audit_log = Some(entries);
        self.rebuild_operations();
    }

    pub(crate) fn push_history(&mut self, line: &str) {
        self.history.retain(|other| other != line);
        self.history.push(line.to_owned());
        if self.history.len() > HISTORY_MAX {
            self.history.remove(0);
        }
    }

    /// Returns the refresh interval of the open view.
    pub(crate) fn refresh_interval(&self) -> Duration {
        let least = match self.view() {
            View::Operations | View::Failover(Loss::Drain(_)) => EVENTS_REFRESH_INTERVAL,
            // A preview makes the node copy its state.
            view if view.planned_command().is_some() => EVENTS_REFRESH_INTERVAL,
            _ => REFRESH_INTERVAL,
        };
        least.max((REFRESH_FACTOR * self.page.latency).min(REFRESH_INTERVAL_MAX))
    }

    /// Returns the age of the open view's content if its refresh is overdue.
    pub(crate) fn overdue_age(&self) -> Option<Duration> {
        let (read_at, interval) = match self.view() {
            View::Page(_) | View::Audit => (self.page.received_at, 2 * self.refresh_interval()),
            View::Found(_) => {
                (self.search.as_ref().map(|finding| finding.received_at), SEARCH_RESULTS_TTL)
            }
            View::Resilience => return self.resilience.stale_age(self.now),
            View::Services => return self.services.stale_age(self.now),
            _ => return None,
        };
        let age = self.now.saturating_sub(read_at?);
        Some(age).filter(|age| *age >= interval)
    }

    /// Returns the remaining write access in milliseconds, or `None` if the session is read-only.
    pub(crate) fn elevation_left_ms(&self) -> Option<u64> {
        let now_ms = self.latest()?.now_ms(self.now);
        self.elevation?.until_ms.checked_sub(now_ms).filter(|left| *left > 0)
    }
}

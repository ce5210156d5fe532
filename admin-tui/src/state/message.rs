//! The inputs and outputs of the pure core.

use std::time::Duration;

use acd::ids::RequestId;
use acd::text::Label;
use acd::time::Millis;
use cli::Failure;
use cli::audit_log::AuditRow;
use cli::options::DrillObservation;
use cli::records::FindOutput;
use cli::status::Islands;
use client::ClientError;
use crossterm::event::{KeyModifiers, MouseButton, MouseEvent, MouseEventKind};
use proto::api::v1 as api;
use proto::api::v1::get_curve_response::Point;
use proto::stored::v1 as stored;

use super::demo::{DemoFault, Narration};
use super::model::CommandPrompt;
use crate::components::key::KeyPress;
use crate::data::data_copies::DataCopies;
use crate::data::failover::{FailoverProgress, Loss};
use crate::data::time_series::SeriesKey;
use crate::data::timeline::{Window, WindowHistory};
use crate::data::wait_reasons::WaitReason;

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
    /// The campaigns with their progress, or `None` if the read failed.
    Campaigns(Option<Vec<api::CampaignReport>>),
    /// The balance of demand and capacity.
    Rebalancing(Result<Box<api::GetRebalancingResponse>, Failure>),
    /// The failure matrix, or only its critical weaknesses.
    Resilience(Result<Box<api::GetResilienceResponse>, Failure>),
    /// The gateways and their services.
    Services(Result<Box<api::ListServicesResponse>, Failure>),
    /// The evidence of recordings and backups.
    DataCopies(DataCopies),
    /// The recent incidents.
    Incidents(Result<Box<api::ListIncidentsResponse>, Failure>),
    /// One incident in full.
    Incident(Result<Box<api::GetIncidentResponse>, Failure>),
    /// Island status reported by the nodes.
    Islands(Islands),
    /// New audit entries, newest first.
    AuditLog {
        number: u64,
        entries: Result<Vec<AuditRow>, Failure>,
    },
    /// Events up to log time `to_ms`, newest first.
    Events {
        to_ms: u64,
        events: Result<Vec<api::PastEvent>, ClientError>,
    },
    /// The points of a time series, or `None` if the read failed.
    Series {
        key: SeriesKey,
        points: Option<Vec<Point>>,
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
    /// Answers a confirmation that has a reason field.
    Confirm {
        task: u64,
        text: String,
        reason: Option<Label>,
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
    ReadCampaigns,
    ReadIncidents(api::ListIncidentsRequest),
    /// Reads the balance of demand and capacity.
    ReadRebalancing,
    ReadIncident(api::GetIncidentRequest),
    ReadResilience(api::GetResilienceRequest),
    ReadServices,
    /// Reads the evidence of recordings, and of backups before log time `now_ms`.
    ReadDataCopies {
        now_ms: u64,
    },
    /// Switches the snapshot feed from the cluster to a serving island, or back.
    ToggleIsland,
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
        from_ms: u64,
        to_ms: u64,
    },
    /// Reads completion candidates for a partial agent id.
    ReadAgents(String),
    /// Reads why the queue's first contact is waiting.
    ReadWaitReason(String),
    /// Reads the points of a time series.
    ReadSeries {
        key: SeriesKey,
        range: api::GetCurveRequest,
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

/// The number of rows scrolled per step of the mouse wheel.
const WHEEL_ROWS: isize = 3;

/// A mouse action.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum MouseAction {
    /// A click at this column and line.
    Click(u16, u16),
    /// Ctrl-click: adds the row on this screen line to the multi-selection.
    Mark(u16),
    /// Alt-click: extends the multi-selection to the row on this screen line.
    MarkRange(u16),
    /// Scrolls down by this many rows, or up if negative.
    Wheel(isize),
}

impl MouseAction {
    /// Converts a terminal event. Returns `None` for events that the console does not use.
    pub(crate) fn of(event: &MouseEvent) -> Option<Self> {
        let has_modifier = |key| event.modifiers.contains(key);
        match event.kind {
            MouseEventKind::Down(MouseButton::Left) if has_modifier(KeyModifiers::CONTROL) => {
                Some(Self::Mark(event.row))
            }
            MouseEventKind::Down(MouseButton::Left) if has_modifier(KeyModifiers::ALT) => {
                Some(Self::MarkRange(event.row))
            }
            MouseEventKind::Down(MouseButton::Left) => Some(Self::Click(event.column, event.row)),
            MouseEventKind::ScrollDown => Some(Self::Wheel(WHEEL_ROWS)),
            MouseEventKind::ScrollUp => Some(Self::Wheel(-WHEEL_ROWS)),
            _ => None,
        }
    }
}

//! Fans out events to the desktops and ingresses connected to this node.
//!
//! ```text
//!   event ring ──▶ one task ──┬─ which agent or contact? ─▶ current state
//!                             ├─▶ desktop outboxes          (state changes)
//!                             └─▶ ingress outboxes          (the event itself)
//! ```
//!
//! A single task follows the ring for all connections and inspects each event once, at the cost of
//! one lookup in the state and one for the connection. The state knows each contact's owner, so
//! nothing is stored here per contact. A desktop receives the current state (see `desktop_view`).
//! An ingress receives every event from the entry that attached it, which may already offer one of
//! its callbacks.
//!
//! Attaching reads the state and registers the connection atomically, under the lock that also
//! covers the delivery of each entry, so no event is lost between the first message and later ones.
//!
//! A connection that drops without the cluster's knowledge is queued for `reaper`.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::pin::pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use acd::Centre;
use acd::agent::Agent;
use acd::codec::event_to_stored;
use acd::contact::Contact;
use acd::event::{ContactEvent, Event};
use acd::ids::{AgentId, ContactId, NodeId, PrincipalId, SessionEpoch};
use i18n::error_text;
use openraft_rt::{AsyncRuntime, Select2};
use proto::api::v1::desktop_event::Why;
use proto::api::v1::{DesktopEvent, IngressEvent, desktop_event, ingress_event};
use proto::stored::v1 as stored;
use storage::events::EntryEvents;
use tokio::sync::broadcast::error::TryRecvError;
use tonic::Status;

use super::desktop_view::{self, DesktopView};
use super::outbox::{Outbox, OutboxFull};
use super::reaper::PendingReports;
use super::sections::{SentSections, SessionSection, StaleSections};
use crate::errors;
use crate::replica::{ConversationChanges, ReplicaState, StateView, Watch, WatchEnd};
use crate::shutdown::Shutdown;

mod guards;
#[cfg(test)]
mod tests;

pub(super) use guards::{SessionGuard, StreamGuard};

/// Capacity of an agent desktop's outgoing message queue: three messages for each of the 80
/// contacts that an agent can have at most.
pub(super) const DESKTOP_OUTBOX_MAX: usize = 256;
/// Capacity of an ingress's outbox: 0.4 s at 10,000 events per second.
pub(super) const INGRESS_OUTBOX_MAX: usize = 4_096;
/// Maximum streams from one ingress to one node. Two are normal while its process is being
/// replaced, and more indicate a leak.
pub(super) const STREAMS_PER_INGRESS_MAX: usize = 16;
/// Number of agent sessions that are sent their full state per acquisition of the state lock, after
/// a gap in the events or a new revision of a section. Each takes about 2 µs.
const RESYNC_BATCH: usize = 256;

pub(super) struct Connections {
    node: NodeId,
    state: ReplicaState,
    pub(super) reports: Arc<PendingReports>,
    sections: Vec<SessionSection>,
    table: Mutex<ConnectionTable>,
}

#[derive(Default)]
struct ConnectionTable {
    is_closed: bool,
    /// The number of connection slots in use, including ended connections with unread messages.
    slots_used: usize,
    sessions: BTreeMap<AgentId, OpenSession>,
    logging_in: BTreeMap<AgentId, u32>,
    /// Agents with an in-doubt login: its outcome is unknown and it may still commit. Bounded by
    /// the roster size. Agents are kept until the node stops, because a log entry can commit at any
    /// later time.
    in_doubt_agents: BTreeSet<AgentId>,
    /// Ingresses with open or opening streams to this node.
    ingresses: BTreeMap<PrincipalId, IngressSlots>,
    /// Ingresses with an attach command whose outcome is unknown. Bounded by the number of
    /// principals with roles.
    in_doubt_ingresses: BTreeSet<PrincipalId>,
    last_stream: u64,
}

struct OpenSession {
    epoch: SessionEpoch,
    view: DesktopView,
    sections: SentSections,
    outbox: Arc<Outbox<DesktopEvent>>,
}

impl OpenSession {
    /// Sends the agent's full state to `outbox`, in place of any queued messages.
    fn open(
        sections: &[SessionSection],
        state: &StateView<'_>,
        agent: &Agent,
        epoch: SessionEpoch,
        outbox: Arc<Outbox<DesktopEvent>>,
    ) -> Self {
        let (centre, index) = (state.centre(), index_of(state));
        let (sections, initial) = SentSections::open(sections, centre, agent);
        let (view, opened) = DesktopView::open(centre, index, agent, epoch, initial);
        outbox.replace_queued(opened);
        Self { epoch, view, sections, outbox }
    }
}

#[derive(Default)]
struct IngressSlots {
    attaching: usize,
    /// The latest events, kept while a stream is attaching. Holds one more than an outbox, so that a
    /// stream that would miss an event overflows instead.
    backlog: VecDeque<IngressEvent>,
    streams: Vec<StreamSlot>,
}

struct StreamSlot {
    number: u64,
    /// Events up to this log index are not sent to the stream.
    after: u64,
    outbox: Arc<Outbox<IngressEvent>>,
}

/// Why a stream was rejected: the ingress has too many, or the node is shutting down.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum StreamRejection {
    TooMany,
    Closed,
}

impl Connections {
    /// Creates an empty registry, and the watch to pass to [`run`](Self::run).
    pub(super) fn new(
        node: NodeId,
        state: ReplicaState,
        reports: Arc<PendingReports>,
        sections: Vec<SessionSection>,
    ) -> (Arc<Self>, Watch) {
        let ((), watch) = state.watch(|_| ());
        (Arc::new(Self { node, state, reports, sections, table: Mutex::default() }), watch)
    }

    fn table(&self) -> MutexGuard<'_, ConnectionTable> {
        // Poisoning is harmless: no code under this lock panics midway.
        self.table.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Delivers events until shutdown.
    pub(super) async fn run<RT: AsyncRuntime>(
        self: Arc<Self>,
        mut watch: Watch,
        shutdown: Shutdown,
    ) {
        let mut section_revisions = Vec::new();
        let mut conversations = self.state.conversation_changes();
        loop {
            let next = {
                let shutdown = pin!(shutdown.wait());
                let next = pin!(watch.next_or_progress());
                RT::select2(shutdown, next).await
            };
            match next {
                Select2::First(()) => return,
                Select2::Second(Ok(Some(entry))) => self.deliver(&entry),
                // A feature's timer can change a section without an event.
                Select2::Second(Ok(None)) => {}
                Select2::Second(Err(WatchEnd::Compacted | WatchEnd::Behind)) => {
                    watch = self.resync_all();
                    // The revisions of a replaced state are not comparable.
                    section_revisions.clear();
                }
                // The node has stopped or halted, so no more events will arrive.
                Select2::Second(Err(WatchEnd::Closed)) => {
                    self.close();
                    return shutdown.wait().await;
                }
            }
            if !self.deliver_conversations(&mut conversations) {
                section_revisions.clear();
            }
            self.deliver_revised_sections(&mut section_revisions);
        }
    }

    /// Updates the sessions of the agents who handle, or are consulted about, a changed conversation.
    /// Returns `false` if changes were missed.
    fn deliver_conversations(&self, subscription: &mut ConversationChanges) -> bool {
        let mut is_complete = true;
        loop {
            let changes = match subscription.try_recv() {
                Ok(Some(changes)) => changes,
                Ok(None) | Err(TryRecvError::Lagged(_)) => {
                    is_complete = false;
                    continue;
                }
                Err(TryRecvError::Empty | TryRecvError::Closed) => return is_complete,
            };
            let mut routes = self.table();
            let view = self.state.view();
            let centre = view.centre();
            for contact in changes.iter().filter_map(|change| centre.contact(&change.contact)) {
                let consults = contact.consults().iter().filter_map(|id| centre.contact(id));
                for with in consults.chain([contact]).flat_map(Contact::engagements) {
                    let agent = centre.tables().agent(with.agent).id();
                    routes.sync_sections(self, &view, agent, StaleSections::Work);
                }
            }
        }
    }

    /// Sends all sessions their changed sections if any section's revision differs from
    /// `delivered`, and updates `delivered`.
    fn deliver_revised_sections(&self, delivered: &mut Vec<u64>) {
        {
            let view = self.state.view();
            let revisions = self.sections.iter().map(|section| (section.revision)(view.centre()));
            if revisions.clone().eq(delivered.iter().copied()) {
                return;
            }
            *delivered = revisions.collect();
        }
        let mut routes = self.table();
        let agents: Vec<_> = routes.sessions.keys().cloned().collect();
        for agents in agents.chunks(RESYNC_BATCH) {
            let view = self.state.view();
            for agent in agents {
                routes.sync_sections(self, &view, agent, StaleSections::All);
            }
        }
    }

    /// Delivers a log entry's events to the connected desktops and ingresses.
    fn deliver(&self, entry: &EntryEvents) {
        let mut routes = self.table();
        let routes = &mut *routes;
        if routes.has_no_subscribers() {
            return;
        }
        let view = self.state.view();
        let centre = view.centre();
        // Agents whose desktops need an update, with the reason if they went offline.
        let mut touched: BTreeMap<AgentId, Option<Why>> = BTreeMap::new();
        let mut forced_out: BTreeMap<&AgentId, &PrincipalId> = BTreeMap::new();
        let mut stale_sections = BTreeSet::new();
        for event in &entry.events {
            let affected = self.sections.iter().map(|section| (section.affected_agent)(event));
            stale_sections.extend(affected.flatten());
            match event {
                Event::Contact { contact, what } => {
                    let live = centre.contact(contact);
                    if !routes.sessions.is_empty() {
                        let agent = agent_of(centre, live, what).into_iter();
                        for agent in agent.chain(affected_agents(centre, live, what)) {
                            if routes.sessions.contains_key(agent) {
                                touched.entry(agent.clone()).or_default();
                            }
                        }
                    }
                    if !routes.ingresses.is_empty()
                        && let Some(ingress) = ingress_of(centre, contact, live, what)
                        && let Some(front_end) = routes.ingresses.get_mut(ingress)
                    {
                        let is_idle = front_end.broadcast(ingress, entry.index, event);
                        if is_idle {
                            let ingress = ingress.clone();
                            routes.on_stream_closed(&self.reports, &ingress);
                        }
                    }
                }
                Event::Agent { agent, what }
                    if routes.sessions.contains_key(agent)
                        || routes.in_doubt_agents.contains(agent) =>
                {
                    let why = touched.entry(agent.clone()).or_default();
                    *why = why.or(desktop_view::offline_reason(what));
                }
                Event::IngressStreams { ingress, .. } => {
                    routes.check_streams(self, centre, ingress, entry.index);
                }
                Event::Audit(record) => forced_out.extend(desktop_view::forced_logout(record)),
                _ => {}
            }
        }
        for (agent, why_offline) in touched {
            let by = forced_out.get(&agent).copied();
            routes.sync_session(self, &view, &agent, why_offline, by);
            routes.sync_sections(self, &view, &agent, StaleSections::Work);
            routes.check_in_doubt_login(self, centre, &agent);
        }
        for agent in &stale_sections {
            routes.sync_sections(self, &view, agent, StaleSections::All);
        }
    }

    /// Resynchronises all connections after a gap in the events: agent sessions get their full
    /// state, and ingresses must reattach. Returns a new watch.
    fn resync_all(&self) -> Watch {
        let mut routes = self.table();
        let routes = &mut *routes;
        tracing::info!(
            sessions = routes.sessions.len(),
            "state replaced or events missed; resynchronising all sessions and streams"
        );
        let ((), watch) = self.state.watch(|_| ());
        for front_end in routes.ingresses.values_mut() {
            front_end.backlog.clear();
            for stream in front_end.streams.drain(..) {
                stream.compact(watch.token().index);
            }
        }
        let ingresses: Vec<_> = routes.ingresses.keys().cloned().collect();
        for ingress in ingresses {
            routes.on_stream_closed(&self.reports, &ingress);
        }
        let mut agents: Vec<_> =
            routes.sessions.keys().chain(&routes.in_doubt_agents).cloned().collect();
        agents.sort();
        agents.dedup();
        for agents in agents.chunks(RESYNC_BATCH) {
            let view = self.state.view();
            for agent in agents {
                routes.resync_session(self, &view, agent);
                routes.check_in_doubt_login(self, view.centre(), agent);
            }
        }
        for ingress in std::mem::take(&mut routes.in_doubt_ingresses) {
            let is_attached = self.is_attached(self.state.view().centre(), &ingress);
            if is_attached && !routes.ingresses.contains_key(&ingress) {
                self.reports.on_stream_lost(ingress.clone());
            }
            routes.in_doubt_ingresses.insert(ingress);
        }
        watch
    }

    /// Ends all connections at node shutdown.
    pub(super) fn close(&self) {
        let mut routes = self.table();
        routes.is_closed = true;
        let index = self.state.last_applied();
        for (_, open) in std::mem::take(&mut routes.sessions) {
            open.outbox.end(desktop_view::ended_message(index, Why::NodeEnding, None));
        }
        for (_, ingress) in std::mem::take(&mut routes.ingresses) {
            for stream in ingress.streams {
                stream.outbox.fail(errors::unavailable(error_text!("stream-node-stopping")));
            }
        }
    }

    /// Returns the number of open sessions and streams, including ended ones with unread messages.
    pub(super) fn slots_used(&self) -> usize {
        self.table().slots_used
    }

    fn is_attached(&self, centre: &Centre, ingress: &PrincipalId) -> bool {
        centre.streams_of(ingress).contains(&self.node)
    }
}

/// Returns the agent whose desktop `event` affects. `live` is the event's contact, or `None` if
/// that contact has closed.
fn agent_of<'a>(
    centre: &'a Centre,
    live: Option<&'a Contact>,
    event: &'a ContactEvent,
) -> Option<&'a AgentId> {
    match event {
        ContactEvent::Offered { agent, .. }
        | ContactEvent::OfferEnded { agent, .. }
        | ContactEvent::Accepted { agent, .. }
        | ContactEvent::Connected { agent, .. }
        | ContactEvent::WrapUpStarted { agent }
        | ContactEvent::PassedOut { agent, .. }
        | ContactEvent::Transferred { agent, .. } => Some(agent),
        ContactEvent::Closed(record) => record.agent.as_ref(),
        // If the contact has since left the agent, a later event reports that.
        ContactEvent::Held
        | ContactEvent::Retrieved
        | ContactEvent::Orphaned { .. }
        | ContactEvent::ConferenceStarted { .. }
        | ContactEvent::Muted { .. }
        | ContactEvent::RecordingAsked { .. }
        | ContactEvent::ControlsRequested(_)
        | ContactEvent::RecordingSet { .. }
        | ContactEvent::NotesSet { .. }
        | ContactEvent::PriorityChanged { .. }
        | ContactEvent::AttributesChanged
        | ContactEvent::Adopted => {
            let with = live?.stage.engagement()?;
            Some(centre.tables().agent(with.agent).id())
        }
        _ => None,
    }
}

/// Returns the agents, besides the contact's own, whose desktops `event` affects: for a
/// consultation, the consulting agent; for a customer contact, the consulted agents, who may hear
/// the customer and see the notes.
fn affected_agents<'a>(
    centre: &'a Centre,
    live: Option<&'a Contact>,
    event: &'a ContactEvent,
) -> Vec<&'a AgentId> {
    let asked_about = match event {
        ContactEvent::Closed(record) => record.consult_of.as_ref(),
        _ => live.and_then(Contact::consult_of),
    };
    let is_for_them = matches!(
        event,
        ContactEvent::ConferenceStarted { .. }
            | ContactEvent::Held
            | ContactEvent::Transferred { .. }
            | ContactEvent::NotesSet { .. }
    );
    let consulted = live.filter(|_| is_for_them).map_or(&[][..], Contact::consults);
    let others = asked_about.into_iter().chain(consulted).filter_map(|id| centre.contact(id));
    let with = others.filter_map(|other| other.stage.engagement());
    with.map(|with| centre.tables().agent(with.agent).id()).collect()
}

/// Returns a contact's ingress, or `None` if the contact closed so long ago that it has left the
/// state.
fn ingress_of<'a>(
    centre: &'a Centre,
    contact: &ContactId,
    live: Option<&'a Contact>,
    event: &'a ContactEvent,
) -> Option<&'a PrincipalId> {
    match event {
        ContactEvent::Enqueued { ingress, .. } => Some(ingress),
        ContactEvent::Closed(record) => Some(&record.ingress),
        ContactEvent::RecordingPlayed { ingress, .. } => Some(ingress),
        // An agent's score is not for the ingress.
        ContactEvent::Reviewed(_) => None,
        _ => match live {
            Some(live) => Some(&live.ingress),
            None => centre.closed_contact(contact).map(|closed| &closed.ingress),
        },
    }
}

impl ConnectionTable {
    fn has_no_subscribers(&self) -> bool {
        self.sessions.is_empty()
            && self.ingresses.is_empty()
            && self.in_doubt_agents.is_empty()
            && self.in_doubt_ingresses.is_empty()
    }

    /// Sends a session its state changes, or ends it. `forced_by` is the principal who just forced
    /// the logout, if any.
    fn sync_session(
        &mut self,
        connections: &Connections,
        view: &StateView<'_>,
        agent: &AgentId,
        offline_reason: Option<Why>,
        forced_by: Option<&PrincipalId>,
    ) {
        let Some(open) = self.sessions.get_mut(agent) else { return };
        let (centre, index) = (view.centre(), index_of(view));
        match desktop_view::connected_agent(centre, agent, open.epoch) {
            Ok(found) => {
                let outbox = &open.outbox;
                let sent =
                    open.view.send_changes(centre, index, found, |message| outbox.push(message));
                if let Err(OutboxFull) = sent {
                    self.drop_slow_session(connections, agent);
                }
            }
            Err(why) => {
                // If there is no reason yet, it comes with a later entry that the state already
                // reflects.
                if let Some(why) = why.or(offline_reason) {
                    self.end_session(agent, index, why, forced_by.filter(|_| why == Why::Forced));
                }
            }
        }
    }

    /// Sends a session the sections that have changed.
    fn sync_sections(
        &mut self,
        connections: &Connections,
        view: &StateView<'_>,
        agent: &AgentId,
        stale: StaleSections,
    ) {
        let Some(open) = self.sessions.get_mut(agent) else { return };
        let (centre, index) = (view.centre(), index_of(view));
        // A session that has ended is closed when its event is delivered.
        let Ok(found) = desktop_view::connected_agent(centre, agent, open.epoch) else { return };
        let changes = open.sections.take_changes(&connections.sections, stale, centre, found);
        let sent = changes.into_iter().try_for_each(|section| {
            open.outbox.push(desktop_view::message(index, desktop_event::Event::Section(section)))
        });
        if let Err(OutboxFull) = sent {
            self.drop_slow_session(connections, agent);
        }
    }

    /// Disconnects a session whose outbox is full.
    fn drop_slow_session(&mut self, connections: &Connections, agent: &AgentId) {
        if let Some(open) = self.sessions.remove(agent) {
            tracing::info!(%agent, "session dropped: the desktop is not reading its messages");
            open.outbox.fail(overflow_status(DESKTOP_OUTBOX_MAX));
            connections.reports.on_session_lost(agent.clone(), open.epoch);
        }
    }

    /// Sends a session its full state, or ends it.
    fn resync_session(&mut self, connections: &Connections, view: &StateView<'_>, agent: &AgentId) {
        let Some(open) = self.sessions.get_mut(agent) else { return };
        let (centre, index) = (view.centre(), index_of(view));
        match desktop_view::connected_agent(centre, agent, open.epoch) {
            Ok(found) => {
                let outbox = open.outbox.clone();
                *open = OpenSession::open(&connections.sections, view, found, open.epoch, outbox);
            }
            Err(why) => self.end_session(agent, index, why.unwrap_or(Why::Lost), None),
        }
    }

    fn end_session(&mut self, agent: &AgentId, index: u64, why: Why, by: Option<&PrincipalId>) {
        if let Some(open) = self.sessions.remove(agent) {
            tracing::debug!(%agent, epoch = open.epoch.0, ?why, "session ended");
            open.outbox.end(desktop_view::ended_message(index, why, by));
        }
    }

    /// Records that a login of `agent` has an unknown outcome, so it may still commit and open a
    /// session without a stream. Only agents on the roster can log in.
    fn record_in_doubt_login(&mut self, centre: &Centre, agent: &AgentId) {
        if centre.agent(agent).is_some() {
            self.in_doubt_agents.insert(agent.clone());
        }
    }

    /// Checks whether an in-doubt login has opened a session. Such a session has no stream, so it
    /// is reported as lost.
    fn check_in_doubt_login(
        &mut self,
        connections: &Connections,
        centre: &Centre,
        agent: &AgentId,
    ) {
        if !self.in_doubt_agents.contains(agent) || self.logging_in.contains_key(agent) {
            return;
        }
        let session = centre.agent(agent).and_then(|agent| agent.live_session());
        let Some(session) = session.filter(|session| session.node == connections.node) else {
            return;
        };
        if self.sessions.get(agent).is_none_or(|open| open.epoch != session.epoch) {
            connections.reports.on_session_lost(agent.clone(), session.epoch);
        }
    }

    /// Handles a change in the set of nodes to which an ingress is attached.
    fn check_streams(
        &mut self,
        connections: &Connections,
        centre: &Centre,
        ingress: &PrincipalId,
        index: u64,
    ) {
        let is_attached = connections.is_attached(centre, ingress);
        match self.ingresses.get_mut(ingress) {
            // The cluster declared this node lost, or a late report about an earlier stream
            // detached this one. The ingress's contacts may be stranded.
            Some(front_end) if !is_attached => {
                let streams = std::mem::take(&mut front_end.streams);
                let (over, rest) = streams.into_iter().partition(|stream| stream.after < index);
                front_end.streams = rest;
                for stream in over {
                    stream.compact(index);
                }
                self.on_stream_closed(&connections.reports, ingress);
            }
            Some(_) => {}
            None if is_attached && self.in_doubt_ingresses.contains(ingress) => {
                connections.reports.on_stream_lost(ingress.clone());
            }
            None => {}
        }
    }

    /// Handles the end of an ingress stream, and reports the loss to the cluster if it was the
    /// ingress's last stream to this node.
    fn on_stream_closed(&mut self, reports: &PendingReports, ingress: &PrincipalId) {
        let front_end = self.ingresses.get(ingress);
        if front_end.is_some_and(|f| f.streams.is_empty() && f.attaching == 0) {
            self.ingresses.remove(ingress);
            reports.on_stream_lost(ingress.clone());
        }
    }
}

fn index_of(view: &StateView<'_>) -> u64 {
    view.applied().map_or(0, |id| id.index)
}

fn overflow_status(waiting_max: usize) -> Status {
    errors::resource_exhausted(error_text!("stream-overflow", max = waiting_max))
}

impl IngressSlots {
    /// Sends an event to every stream. Returns `true` if no stream is open afterwards.
    fn broadcast(&mut self, ingress: &PrincipalId, index: u64, event: &Event) -> bool {
        if self.streams.is_empty() && self.attaching == 0 {
            return false;
        }
        let stored = event_to_stored(event);
        let Some(stored::event::Event::Contact(mut happened)) = stored.event else { return false };
        // Agents' notes are not disclosed to ingresses.
        match &mut happened.event {
            Some(stored::contact_event::Event::NotesSet(_)) => return false,
            Some(stored::contact_event::Event::Closed(record)) => {
                (record.notes, record.script) = (None, None)
            }
            _ => {}
        }
        let event = IngressEvent { index, event: Some(ingress_event::Event::Happened(happened)) };
        self.streams.retain(|stream| stream.send(ingress, &event));
        if self.attaching > 0 {
            if self.backlog.len() > INGRESS_OUTBOX_MAX {
                self.backlog.pop_front();
            }
            self.backlog.push_back(event);
        }
        self.streams.is_empty()
    }
}

impl StreamSlot {
    /// Sends an event unless it precedes the stream. Returns `false` if the stream has overflowed.
    fn send(&self, ingress: &PrincipalId, event: &IngressEvent) -> bool {
        if event.index <= self.after {
            return true;
        }
        let sent = self.outbox.push(event.clone());
        if sent == Err(OutboxFull) {
            tracing::info!(%ingress, "stream dropped: the ingress is not reading its messages");
            self.outbox.fail(overflow_status(INGRESS_OUTBOX_MAX));
        }
        sent.is_ok()
    }

    fn compact(self, index: u64) {
        let compacted = ingress_event::Event::Compacted(ingress_event::Compacted {});
        self.outbox.end(IngressEvent { index, event: Some(compacted) });
    }
}

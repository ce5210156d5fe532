//! RAII guards for sessions and streams. Each holds a connection slot until dropped, and ensures
//! that the cluster learns of the stream's end however that happens.

use std::collections::VecDeque;
use std::sync::Arc;

use acd::ids::{AgentId, PrincipalId, SessionEpoch};
use proto::api::v1::desktop_event::Why;
use proto::api::v1::{DesktopEvent, IngressEvent};

use super::{
    Connections, OpenSession, STREAMS_PER_INGRESS_MAX, StreamRejection, StreamSlot, index_of,
};
use crate::streams::desktop_view;
use crate::streams::outbox::Outbox;
use crate::streams::sections::StaleSections;

// -- Sessions -----------------------------------------------------------------------------------

/// A login in progress. On drop, any session that it opened without a stream is reported as lost.
pub(in crate::streams) struct LoginGuard {
    connections: Arc<Connections>,
    agent: AgentId,
    /// Whether a login was sent and its outcome is unknown.
    in_doubt: bool,
    /// The epoch of the session that the login opened, until the session has a connection slot.
    session: Option<SessionEpoch>,
}

impl Connections {
    /// Registers a login attempt. Must be called before the login is sent.
    pub(in crate::streams) fn begin_login(self: &Arc<Self>, agent: AgentId) -> LoginGuard {
        *self.table().logging_in.entry(agent.clone()).or_default() += 1;
        LoginGuard { connections: self.clone(), agent, in_doubt: false, session: None }
    }
}

impl LoginGuard {
    /// Records that the agent's login command is being sent or resent.
    pub(in crate::streams) fn mark_sent(&mut self) {
        self.in_doubt = true;
    }

    /// Records that a login's outcome will remain unknown.
    pub(in crate::streams) fn mark_in_doubt(&self) {
        let mut routes = self.connections.table();
        routes.record_in_doubt_login(self.connections.state.view().centre(), &self.agent);
    }

    /// Records that the last login attempt failed.
    pub(in crate::streams) fn on_login_failed(&mut self) {
        self.in_doubt = false;
    }

    pub(in crate::streams) fn on_opened(&mut self, epoch: SessionEpoch) {
        self.in_doubt = false;
        self.session = Some(epoch);
    }

    /// Registers the session and sends the opening message to `outbox`. The entry that opened the
    /// session must already be applied.
    ///
    /// # Errors
    ///
    /// Returns the reason if the session has already ended.
    pub(in crate::streams) fn register(
        mut self,
        outbox: Arc<Outbox<DesktopEvent>>,
    ) -> Result<SessionGuard, Why> {
        // The session was never opened.
        let epoch = self.session.ok_or(Why::Lost)?;
        let connected = self.connections.clone();
        let mut routes = connected.table();
        if routes.is_closed {
            // Release the lock first: dropping `self` needs it to report the session as lost.
            drop(routes);
            return Err(Why::NodeEnding);
        }
        let placed = {
            let view = connected.state.view();
            let (centre, index) = (view.centre(), index_of(&view));
            desktop_view::connected_agent(centre, &self.agent, epoch)
                .map_err(|why| why.unwrap_or(Why::Lost))
                .map(|agent| {
                    let sections = &connected.sections;
                    (OpenSession::open(sections, &view, agent, epoch, outbox), index)
                })
        };
        let (session, index) = match placed {
            Ok(placed) => placed,
            Err(why) => {
                self.session = None;
                drop(routes);
                return Err(why);
            }
        };
        self.session = None;
        routes.end_session(&self.agent, index, Why::TakenOver, None);
        routes.sessions.insert(self.agent.clone(), session);
        routes.slots_used += 1;
        drop(routes);
        Ok(SessionGuard {
            connections: self.connections.clone(),
            agent: self.agent.clone(),
            epoch,
            has_ended: false,
        })
    }
}

impl Drop for LoginGuard {
    fn drop(&mut self) {
        let mut routes = self.connections.table();
        if let Some(in_flight) = routes.logging_in.get_mut(&self.agent) {
            *in_flight -= 1;
            if *in_flight == 0 {
                routes.logging_in.remove(&self.agent);
            }
        }
        if let Some(epoch) = self.session {
            self.connections.reports.on_session_lost(self.agent.clone(), epoch);
        }
        let view = self.connections.state.view();
        if self.in_doubt {
            routes.record_in_doubt_login(view.centre(), &self.agent);
        }
        routes.check_in_doubt_login(&self.connections, view.centre(), &self.agent);
    }
}

/// A guard that holds an agent session's connection slot. Dropping it reports the session as lost,
/// unless the session has already ended.
pub(in crate::streams) struct SessionGuard {
    connections: Arc<Connections>,
    agent: AgentId,
    epoch: SessionEpoch,
    has_ended: bool,
}

impl SessionGuard {
    pub(in crate::streams) fn epoch(&self) -> SessionEpoch {
        self.epoch
    }

    /// Returns a future that sends the session its changed sections once entry `index` is applied.
    pub(in crate::streams) fn refresh_sections_at(
        &self,
        index: u64,
    ) -> impl Future<Output = ()> + Send + use<> {
        let (connections, agent) = (self.connections.clone(), self.agent.clone());
        async move {
            if connections.state.wait_applied(index).await.is_ok() {
                let mut routes = connections.table();
                let view = connections.state.view();
                routes.sync_sections(&connections, &view, &agent, StaleSections::All);
            }
        }
    }

    /// Records that the cluster already knows that the session has ended.
    pub(in crate::streams) fn mark_logged_out(&mut self) {
        self.has_ended = true;
    }
}

impl Drop for SessionGuard {
    fn drop(&mut self) {
        let mut routes = self.connections.table();
        routes.slots_used -= 1;
        if routes.sessions.get(&self.agent).is_none_or(|open| open.epoch != self.epoch) {
            return; // Ended from here.
        }
        routes.sessions.remove(&self.agent);
        if !self.has_ended {
            tracing::debug!(agent = %self.agent, epoch = self.epoch.0, "session lost: session stream disconnected");
            self.connections.reports.on_session_lost(self.agent.clone(), self.epoch);
        }
    }
}

// -- Ingresses ------------------------------------------------------------------------------------

/// An ingress stream that is being opened.
pub(in crate::streams) struct AttachGuard {
    connections: Arc<Connections>,
    ingress: PrincipalId,
    in_doubt: bool,
}

impl Connections {
    /// Registers an ingress's attempt to attach a stream. Must be called before the stream is
    /// reported to the cluster.
    ///
    /// # Errors
    ///
    /// Fails if the ingress has too many streams or the node is shutting down.
    pub(in crate::streams) fn begin_attach(
        self: &Arc<Self>,
        ingress: PrincipalId,
    ) -> Result<AttachGuard, StreamRejection> {
        let mut routes = self.table();
        if routes.is_closed {
            return Err(StreamRejection::Closed);
        }
        let front_end = routes.ingresses.entry(ingress.clone()).or_default();
        if front_end.attaching + front_end.streams.len() >= STREAMS_PER_INGRESS_MAX {
            return Err(StreamRejection::TooMany);
        }
        front_end.attaching += 1;
        drop(routes);
        self.reports.cancel_stream_report(&ingress);
        Ok(AttachGuard { connections: self.clone(), ingress, in_doubt: false })
    }

    /// Runs `action` if the ingress has no open or opening stream to this node, holding a lock that
    /// prevents new ones. Returns whether it ran.
    pub(in crate::streams) fn run_if_no_streams(
        &self,
        ingress: &PrincipalId,
        action: impl FnOnce(),
    ) -> bool {
        let routes = self.table();
        let is_without = !routes.ingresses.contains_key(ingress);
        if is_without {
            action();
        }
        is_without
    }
}

impl AttachGuard {
    /// Records that the stream is being reported to the cluster.
    pub(in crate::streams) fn mark_sent(&mut self) {
        self.in_doubt = true;
    }

    /// Records that the outcome of reporting the stream to the cluster is known.
    pub(in crate::streams) fn mark_resolved(&mut self) {
        self.in_doubt = false;
    }

    /// Registers the stream, so that the events from log entry `attach_index` on go to `outbox`. That
    /// entry must already be applied. Returns `None` if the stream is no longer attached.
    pub(in crate::streams) fn register(
        self,
        outbox: Arc<Outbox<IngressEvent>>,
        attach_index: u64,
    ) -> Option<StreamGuard> {
        let connected = self.connections.clone();
        let mut routes = connected.table();
        let is_attached = connected.is_attached(connected.state.view().centre(), &self.ingress);
        if routes.is_closed || !is_attached {
            drop(routes);
            return None;
        }
        routes.last_stream += 1;
        routes.slots_used += 1;
        let number = routes.last_stream;
        let ingress = routes.ingresses.entry(self.ingress.clone()).or_default();
        let stream = StreamSlot { number, after: attach_index.saturating_sub(1), outbox };
        if ingress.backlog.iter().all(|event| stream.send(&self.ingress, event)) {
            ingress.streams.push(stream);
        }
        drop(routes);
        Some(StreamGuard {
            connections: self.connections.clone(),
            ingress: self.ingress.clone(),
            number,
        })
    }
}

impl Drop for AttachGuard {
    fn drop(&mut self) {
        let mut routes = self.connections.table();
        // A principal without roles cannot attach.
        let has_roles =
            || self.connections.state.view().centre().principal(&self.ingress).is_some();
        if self.in_doubt && has_roles() {
            routes.in_doubt_ingresses.insert(self.ingress.clone());
        }
        if let Some(ingress) = routes.ingresses.get_mut(&self.ingress) {
            ingress.attaching -= 1;
            if ingress.attaching == 0 {
                ingress.backlog = VecDeque::new();
            }
            routes.on_stream_closed(&self.connections.reports, &self.ingress);
        }
    }
}

/// A guard that holds an ingress stream's connection slot. When an ingress's last guard on this
/// node is dropped, the ingress is reported as detached.
pub(in crate::streams) struct StreamGuard {
    connections: Arc<Connections>,
    ingress: PrincipalId,
    number: u64,
}

impl Drop for StreamGuard {
    fn drop(&mut self) {
        let mut routes = self.connections.table();
        routes.slots_used -= 1;
        let Some(front_end) = routes.ingresses.get_mut(&self.ingress) else { return };
        let before = front_end.streams.len();
        front_end.streams.retain(|stream| stream.number != self.number);
        if front_end.streams.len() < before {
            tracing::debug!(ingress = %self.ingress, "ingress stream closed");
            routes.on_stream_closed(&self.connections.reports, &self.ingress);
        }
    }
}

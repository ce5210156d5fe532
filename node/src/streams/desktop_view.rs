//! An agent's state as shown on the desktop.
//!
//! A desktop receives the resulting state rather than the events. It therefore does not matter how
//! far the state is ahead of the events, and an offer withdrawn in the meantime is never shown.

use acd::agent::{Agent, Presence, TransferWrapUp};
use acd::channel::Media;
use acd::codec::{
    channel_to_stored, media_to_stored, not_ready_reason_to_stored, presence_to_stored,
};
use acd::command::{AgentCommand, Command};
use acd::contact::{Contact, Stage};
use acd::event::{AgentEvent, NotReadyReason};
use acd::ids::{AgentId, ContactId, OfferToken, PrincipalId, SessionEpoch};
use acd::record::AuditRecord;
use acd::text::{Attributes, Notes};
use acd::time::{AttendedTime, LogTime};
use acd::{Centre, Tables};
use bytes::Bytes;
use proto::api::v1::desktop_event as wire;
use proto::api::v1::{DesktopEvent, desktop_event::Event, desktop_event::Why};
use proto::stored::v1::ConfirmedControls;

/// Returns the agent if this session is current and connected, or else why the session ended. The
/// reason is `None` if the agent is offline, in which case only the event has it.
pub(super) fn connected_agent<'a>(
    centre: &'a Centre,
    id: &AgentId,
    epoch: SessionEpoch,
) -> Result<&'a Agent, Option<Why>> {
    let agent = centre.agent(id).ok_or(Some(Why::Forced))?;
    match (agent.session, agent.live_session()) {
        (Some(session), _) if session.epoch != epoch => Err(Some(Why::TakenOver)),
        (Some(_), Some(_)) => Ok(agent),
        (Some(_), None) => Err(Some(Why::Lost)),
        (None, _) => Err(None),
    }
}

/// Returns why the session ends, if this event takes the agent offline.
pub(super) fn offline_reason(event: &AgentEvent) -> Option<Why> {
    match event {
        AgentEvent::LoggedOut => Some(Why::Forced),
        AgentEvent::Unreachable | AgentEvent::Offline => Some(Why::Lost),
        _ => None,
    }
}

/// Returns the agent and the acting principal if the audit entry is a successful forced logout.
pub(super) fn forced_logout(audit: &AuditRecord) -> Option<(&AgentId, &PrincipalId)> {
    match &audit.command {
        Command::Agent(AgentCommand::ForceLogOut { agent }) if audit.refused.is_none() => {
            Some((agent, &audit.principal))
        }
        _ => None,
    }
}

/// The state last sent to an agent's desktop.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct DesktopView {
    state: AgentStateView,
    items: Vec<ItemView>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct AgentStateView {
    presence: Presence,
    pending: Option<NotReadyReason>,
    closed_media: Media,
    since: Option<LogTime>,
    set_by: Option<PrincipalId>,
    pending_set_by: Option<PrincipalId>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct ItemView {
    contact: ContactId,
    token: OfferToken,
    stage: wire::Stage,
    deadline: Option<AttendedTime>,
    muted: bool,
    recorded: bool,
    confirmed: Option<ConfirmedControls>,
    recording_request: Option<bool>,
    in_conference: bool,
    consults: Vec<ConsultView>,
    notes: Notes,
    attributes: Attributes,
}

/// A consultation with another agent.
#[derive(Clone, Debug, PartialEq, Eq)]
struct ConsultView {
    contact: ContactId,
    with: Option<(AgentId, wire::Stage)>,
    in_conference: bool,
}

impl DesktopView {
    /// Captures an agent's current desktop view, and returns it with the opening message that
    /// carries the full state.
    pub(super) fn open(
        centre: &Centre,
        index: u64,
        agent: &Agent,
        epoch: SessionEpoch,
        sections: Vec<wire::Section>,
    ) -> (Self, DesktopEvent) {
        let desk = Self::of(centre, agent);
        let work = centre.tables().work_of(agent);
        let transferred =
            agent.passed_on.iter().map(|transferred| wrap_up_to_wire(centre, transferred));
        let opened = wire::Opened {
            epoch: epoch.0,
            standing: Some(desk.state.to_wire()),
            items: work
                .filter_map(|contact| item_to_wire(centre, agent, contact))
                .chain(transferred)
                .collect(),
            sections,
        };
        (desk, message(index, Event::Opened(opened)))
    }

    fn of(centre: &Centre, agent: &Agent) -> Self {
        let state_period = agent.stretch.as_deref();
        let asked_by = state_period.and_then(|state_period| state_period.asked_by.clone());
        let state = AgentStateView {
            presence: agent.presence.clone(),
            pending: agent.pending.clone(),
            closed_media: agent.closed_media,
            since: state_period.map(|state_period| state_period.since),
            set_by: state_period.and_then(|state_period| state_period.set_by.clone()),
            pending_set_by: asked_by.filter(|_| agent.pending.is_some()),
        };
        let items = centre
            .tables()
            .work_of(agent)
            .filter_map(|contact| ItemView::of(centre, agent, contact));
        let items = items.chain(agent.passed_on.iter().map(ItemView::for_transferred)).collect();
        Self { state, items }
    }

    /// Emits the changes to the agent's desktop view since the last message.
    pub(super) fn send_changes<E>(
        &mut self,
        centre: &Centre,
        index: u64,
        agent: &Agent,
        mut emit: impl FnMut(DesktopEvent) -> Result<(), E>,
    ) -> Result<(), E> {
        let now = Self::of(centre, agent);
        if now == *self {
            return Ok(());
        }
        for ItemView { contact, token, .. } in &self.items {
            let is_theirs = |item: &ItemView| item.contact == *contact && item.token == *token;
            if !now.items.iter().any(is_theirs) {
                let gone = wire::Gone { contact: contact.as_str().into(), token: token.0 };
                emit(message(index, Event::Gone(gone)))?;
            }
        }
        if now.state != self.state {
            emit(message(index, Event::Standing(now.state.to_wire())))?;
        }
        for contact in centre.tables().work_of(agent) {
            if ItemView::of(centre, agent, contact).is_some_and(|item| !self.items.contains(&item))
                && let Some(item) = item_to_wire(centre, agent, contact)
            {
                emit(message(index, Event::Changed(item)))?;
            }
        }
        for transferred in &agent.passed_on {
            if !self.items.contains(&ItemView::for_transferred(transferred)) {
                emit(message(index, Event::Changed(wrap_up_to_wire(centre, transferred))))?;
            }
        }
        *self = now;
        Ok(())
    }
}

/// Builds the message that ends a session. `forced_by` is the principal who forced the logout, if
/// any.
pub(super) fn ended_message(
    index: u64,
    reason: Why,
    forced_by: Option<&PrincipalId>,
) -> DesktopEvent {
    let forced_by = forced_by.map(|who| who.as_str().into());
    message(index, Event::Ended(wire::Ended { why: reason as i32, by: forced_by }))
}

pub(super) fn message(index: u64, event: Event) -> DesktopEvent {
    DesktopEvent { index, event: Some(event) }
}

impl AgentStateView {
    fn to_wire(&self) -> wire::Standing {
        wire::Standing {
            presence: Some(presence_to_stored(&self.presence)),
            pending: self.pending.as_ref().map(not_ready_reason_to_stored),
            closed_media: media_to_stored(&self.closed_media),
            since_ms: self.since.map(|since| since.0),
            set_by: self.set_by.as_ref().map(|who| who.as_str().into()),
            pending_set_by: self.pending_set_by.as_ref().map(|who| who.as_str().into()),
        }
    }
}

/// Returns a contact's stage as shown on the agent's desktop, or `None` if the contact is not
/// assigned to an agent.
fn stage_of(contact: &Contact) -> Option<wire::Stage> {
    Some(match contact.stage {
        Stage::Offered { .. } => wire::Stage::Offered,
        Stage::Accepted { .. } => wire::Stage::Accepted,
        Stage::Connected { .. } => wire::Stage::Connected,
        Stage::Held { .. } => wire::Stage::Held,
        Stage::WrapUp { .. } => wire::Stage::WrapUp,
        Stage::Scheduled { .. } | Stage::Queued | Stage::Stranded { .. } => return None,
    })
}

impl ItemView {
    /// Builds a contact's desktop view, or returns `None` if the contact is not assigned to
    /// `agent`.
    fn of(centre: &Centre, agent: &Agent, contact: &Contact) -> Option<Self> {
        let mut offers = contact.engagements();
        let with = offers.find(|with| centre.tables().agent(with.agent).id() == agent.id())?;
        let consults = contact.consults().iter().filter_map(|id| ConsultView::of(centre, id));
        Some(Self {
            contact: contact.id.clone(),
            token: with.token,
            stage: stage_of(contact)?,
            deadline: contact.stage.deadline(),
            muted: contact.is_muted(),
            recorded: contact.is_recorded(),
            confirmed: centre.confirmed_controls(contact),
            recording_request: centre.recording_request(contact),
            in_conference: contact.is_in_conference(),
            consults: consults.collect(),
            notes: notes_on(centre, contact),
            attributes: contact.attributes.clone(),
        })
    }

    /// Returns the item for a transferred contact, which stays on the desktop until its wrap-up
    /// ends.
    fn for_transferred(transferred: &TransferWrapUp) -> Self {
        Self {
            contact: transferred.contact.clone(),
            attributes: Attributes::default(),
            token: transferred.token,
            stage: wire::Stage::WrapUp,
            deadline: Some(transferred.deadline),
            muted: false,
            confirmed: None,
            recording_request: None,
            recorded: false,
            in_conference: false,
            consults: Vec::new(),
            notes: Notes::default(),
        }
    }
}

/// Returns the notes that an agent sees on a contact. A consulted agent sees those on the
/// customer's contact.
fn notes_on(centre: &Centre, contact: &Contact) -> Notes {
    let on_customer = || Some(centre.contact(contact.consult_of()?)?.notes());
    contact.notes().written().or_else(on_customer).unwrap_or_default()
}

impl ConsultView {
    fn of(centre: &Centre, id: &ContactId) -> Option<Self> {
        let contact = centre.contact(id)?;
        let with = contact.stage.engagement().zip(stage_of(contact));
        Some(Self {
            contact: id.clone(),
            with: with.map(|(with, stage)| (centre.tables().agent(with.agent).id().clone(), stage)),
            in_conference: contact.is_in_conference(),
        })
    }

    fn to_wire(&self) -> wire::Consult {
        let Self { contact, with, in_conference } = self;
        wire::Consult {
            contact: contact.as_str().into(),
            agent: with.as_ref().map(|(agent, _)| agent.as_str().into()),
            stage: with.as_ref().map_or(0, |(_, stage)| *stage as i32),
            in_conference: *in_conference,
        }
    }
}

/// Builds the wrap-up item for a transferred contact, which may be closed or with another agent.
fn wrap_up_to_wire(centre: &Centre, transferred: &TransferWrapUp) -> wire::Item {
    let live = centre.contact(&transferred.contact);
    let closed = centre.closed_contact(&transferred.contact);
    let channel = live.map(|contact| contact.channel).or(closed.map(|closed| closed.channel));
    let arrived = live.map(|contact| contact.arrived).or(closed.map(|closed| closed.arrived));
    let attributes = live.map(|contact| Bytes::copy_from_slice(contact.attributes.as_bytes()));
    let now = centre.clocks().attended();
    wire::Item {
        contact: transferred.contact.as_str().into(),
        token: transferred.token.0,
        stage: wire::Stage::WrapUp as i32,
        ends_in_ms: Some(transferred.deadline.since(now).0),
        auto_answer: false,
        channel: channel.as_ref().map_or(0, channel_to_stored),
        queue: transferred.queue.as_str().into(),
        priority: live.map_or(0, |contact| u32::from(contact.priority.get())),
        arrived_ms: arrived.unwrap_or(transferred.since).0,
        consult_of: None,
        attributes: attributes.unwrap_or_default(),
        muted: false,
        confirmed: None,
        recording_request: None,
        recorded: false,
        consults: Vec::new(),
        in_conference: false,
        notes: live.map(Contact::notes).unwrap_or_default().as_str().to_owned(),
    }
}

fn item_to_wire(centre: &Centre, agent: &Agent, contact: &Contact) -> Option<wire::Item> {
    let item = ItemView::of(centre, agent, contact)?;
    let ItemView { contact: id, token, stage, deadline, muted, recorded, .. } = item;
    let ItemView { in_conference, consults, notes, confirmed, recording_request, .. } = item;
    let tables: Tables<'_> = centre.tables();
    let queue = &tables.queue(contact.queue).config;
    let now = centre.clocks().attended();
    Some(wire::Item {
        contact: id.as_str().into(),
        token: token.0,
        stage: stage as i32,
        ends_in_ms: deadline.map(|deadline| deadline.since(now).0),
        auto_answer: queue.auto_answer && !centre.is_campaign_preview(contact),
        channel: channel_to_stored(&contact.channel),
        queue: queue.id.as_str().into(),
        priority: u32::from(contact.priority.get()),
        arrived_ms: contact.arrived.0,
        consult_of: contact.consult_of().map(|parent| parent.as_str().into()),
        attributes: Bytes::copy_from_slice(contact.attributes.as_bytes()),
        muted,
        recorded,
        confirmed,
        recording_request,
        consults: consults.iter().map(ConsultView::to_wire).collect(),
        in_conference,
        notes: notes.as_str().to_owned(),
    })
}

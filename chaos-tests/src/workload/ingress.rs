//! Simulated ingress that enqueues contacts, bridges them to agents, and loses and reopens its
//! stream. It also rings the phones of agents who accept offers by phone.

use std::collections::BTreeSet;
use std::sync::Arc;

use acd::channel::Channel;
use acd::command::{
    BridgeFailure, Command, ContactCommand, Enqueue, HeldContact, Submission, WorkCommand,
};
use acd::config::{Priority, Requirements};
use acd::event::{ContactEvent, Event};
use acd::ids::{AgentId, ContactId, NodeId, OfferToken, PrincipalId, QueueId};
use acd::text::Attributes;
use acd::time::Millis;
use openraft_rt::AsyncRuntime;
use proto::stored::v1::{ConfirmedControls, RecordingState};

use super::client::Client;
use super::resuming_watch::ResumingWatch;
use super::timeline::{Next, Timeline};
use super::{Phase, Transport, WatchUpdate, setup};
use crate::history::ContactPlace;

/// The reasons for which the simulated ingress reports a failed bridge. Omits those after which the
/// cluster waits a minute before retrying the same route, since those contacts would not be served
/// before the run ends.
const BRIDGE_FAILURES: [BridgeFailure; 5] = [
    BridgeFailure::CustomerNoAnswer,
    BridgeFailure::CustomerBusy,
    BridgeFailure::CustomerWrongNumber,
    BridgeFailure::AgentNoAnswer,
    BridgeFailure::AgentPhoneOff,
];

#[derive(Clone, Debug)]
enum IngressAction {
    Arrive,
    HangUp(ContactId),
    CallBack(ContactId),
    /// Withdraws a callback request.
    Withdraw(ContactId),
    /// The agent answers the phone.
    PickUp(ContactId, OfferToken),
    Bridge(ContactId, OfferToken),
    BridgeFails(ContactId, OfferToken),
    Survey(ContactId),
    ReportControls(ContactId, OfferToken, Option<ConfirmedControls>),
    /// Changes a contact's priority, and sometimes its queue.
    Update(ContactId),
    Discard(ContactId),
    /// Drops the ingress's stream, or moves it to another node.
    Detach,
    Attach,
    /// At the end of the run, checks which contacts are left.
    Recheck,
}

struct SimIngress<T: Transport> {
    client: Client<T>,
    principal: PrincipalId,
    view: ResumingWatch<T>,
    /// Contacts that the ingress believes to be live.
    live: BTreeSet<ContactId>,
    timeline: Timeline<IngressAction>,
    arrivals: u64,
    recent_commands: Vec<Submission>,
    is_finishing: bool,
}

/// Runs the ingress until the run ends.
pub(super) async fn run_ingress<T: Transport, RT: AsyncRuntime>(
    client: Client<T>,
    node_index: usize,
) {
    // Cannot fail: ingresses are named after sites, which are slugs.
    let principal = PrincipalId::new(&client.name).expect("an ingress name is a slug");
    let view = ResumingWatch::new(&client, &client.name, node_index);
    let mut ingress = SimIngress {
        client,
        principal,
        view,
        live: BTreeSet::new(),
        timeline: Timeline::new(),
        arrivals: 0,
        recent_commands: Vec::new(),
        is_finishing: false,
    };
    ingress.attach::<RT>();
    ingress.schedule(100, IngressAction::Arrive);
    let first = ingress.client.rng.between(6_000, 12_000);
    ingress.schedule(first, IngressAction::Detach);
    ingress.run::<RT>().await;
    let timeout = ingress.client.plan.timeout;
    ingress.view.follow::<RT>(timeout).await;
}

impl<T: Transport> SimIngress<T> {
    fn schedule(&mut self, after: u64, action: IngressAction) {
        self.timeline.schedule(self.client.now() + after, action);
    }

    /// Schedules an action after a random delay between `min_ms` and `max_ms` milliseconds.
    fn schedule_between(&mut self, min_ms: u64, max_ms: u64, action: IngressAction) {
        let after = self.client.rng.between(min_ms, max_ms);
        self.schedule(after, action);
    }

    async fn run<RT: AsyncRuntime>(&mut self) {
        while self.client.phase() != Phase::Over {
            if self.client.phase() == Phase::Finishing && !self.is_finishing {
                self.is_finishing = true;
                self.timeline.retain_actions(|action| matches!(action, IngressAction::Bridge(..)));
                self.schedule(10, IngressAction::Attach);
                self.schedule(500, IngressAction::Recheck);
            }
            if !self.view.ensure_open::<RT>(self.client.plan.timeout).await {
                self.on_watch_update::<RT>(WatchUpdate::Ended).await;
                continue;
            }
            match self.timeline.next::<T, RT>(&self.client, &mut self.view).await {
                Next::Update(seen) => self.on_watch_update::<RT>(seen).await,
                Next::Due(action) => self.perform::<RT>(action),
                Next::Nothing => {}
            }
        }
    }

    fn send<RT: AsyncRuntime>(&mut self, command: impl Into<Command>) {
        let submission = Submission::new(self.principal.clone(), command.into());
        self.recent_commands.push(submission.clone());
        self.client.submit_in_background::<RT>(self.view.node_index, submission);
    }

    fn perform<RT: AsyncRuntime>(&mut self, action: IngressAction) {
        match action {
            IngressAction::Arrive => {
                self.arrive::<RT>();
                let pace = self.client.plan.arrival_interval_ms;
                self.schedule_between(pace / 2, pace + pace / 2, IngressAction::Arrive);
            }
            IngressAction::HangUp(contact) => self.send::<RT>(ContactCommand::HangUp { contact }),
            IngressAction::CallBack(contact) => {
                let later = self.client.rng.percent(40);
                let at = self.client.recorder.log_time().plus(Millis(2_000));
                let not_before = later.then_some(at);
                if self.client.rng.percent(40) {
                    self.schedule_between(200, 4_000, IngressAction::Withdraw(contact.clone()));
                }
                self.send::<RT>(ContactCommand::RequestCallback { contact, not_before });
            }
            IngressAction::Withdraw(contact) => {
                self.send::<RT>(ContactCommand::WithdrawCallback { contact });
            }
            IngressAction::PickUp(contact, token) => {
                self.send::<RT>(WorkCommand::Accept { contact, token });
            }
            IngressAction::Bridge(contact, token) => {
                self.send::<RT>(ContactCommand::Bridged { contact, token });
            }
            IngressAction::BridgeFails(contact, token) => {
                let command = match self.client.rng.pick(&BRIDGE_FAILURES) {
                    Some(why) if self.client.rng.percent(80) => {
                        ContactCommand::BridgeFailedBecause { contact, token, why: *why }
                    }
                    _ => ContactCommand::BridgeFailed { contact, token },
                };
                self.send::<RT>(command);
            }
            IngressAction::ReportControls(contact, token, state) => {
                self.send::<RT>(ContactCommand::ReportControls { contact, token, state });
            }
            IngressAction::Survey(contact) => {
                let score = self.client.rng.below(101) as u8;
                self.send::<RT>(ContactCommand::RecordCsat { contact: contact.clone(), score });
                if let Ok(reference) = setup::recording_reference(&contact) {
                    self.send::<RT>(ContactCommand::SetRecording { contact, reference });
                }
            }
            IngressAction::Update(contact) => {
                let priority = Priority::new([0, 5, 9][self.client.rng.below(3) as usize]).ok();
                let queue = QueueId::new("service").ok().filter(|_| self.client.rng.percent(30));
                let attributes = Attributes::default();
                self.send::<RT>(ContactCommand::Update { contact, priority, queue, attributes });
            }
            IngressAction::Discard(contact) => self.send::<RT>(ContactCommand::Discard { contact }),
            IngressAction::Detach => {
                let (ingress, node) = (self.principal.clone(), self.node());
                self.send::<RT>(ContactCommand::Detach { ingress, node });
                self.schedule_between(300, 3_500, IngressAction::Attach);
                self.schedule_between(9_000, 20_000, IngressAction::Detach);
            }
            IngressAction::Attach => {
                if self.client.rng.percent(50) {
                    self.view.move_to(self.view.node_index + 1);
                }
                self.attach::<RT>();
            }
            IngressAction::Recheck => {
                self.view =
                    ResumingWatch::new(&self.client, &self.client.name, self.view.node_index);
                self.schedule(1_500, IngressAction::Recheck);
            }
        }
    }

    fn node(&self) -> NodeId {
        NodeId(self.client.node_id(self.view.node_index))
    }

    /// Opens a stream and claims the contacts that the ingress still holds.
    fn attach<RT: AsyncRuntime>(&mut self) {
        let (ingress, node) = (self.principal.clone(), self.node());
        self.send::<RT>(ContactCommand::Attach { ingress, node });
        let held = |contact: &ContactId| HeldContact { contact: contact.clone(), token: None };
        let contacts: Vec<HeldContact> = self.live.iter().take(500).map(held).collect();
        if !contacts.is_empty() {
            self.send::<RT>(ContactCommand::Reattach { contacts });
        }
    }

    fn arrive<RT: AsyncRuntime>(&mut self) {
        // Occasionally replay an earlier command, or enqueue a different contact with the same ID.
        if self.client.rng.percent(12)
            && let Some(past) = self.client.rng.pick(&self.recent_commands).cloned()
        {
            self.client.submit_in_background::<RT>(self.view.node_index + 1, past);
        }
        let Some(enqueue) = self.contact() else { return };
        let contact = enqueue.contact.clone();
        self.live.insert(contact.clone());
        if self.client.rng.percent(4) {
            let priority = Priority::new(1).unwrap_or_default();
            let other = Enqueue { priority, ..enqueue.clone() };
            self.send::<RT>(ContactCommand::Enqueue(other));
        }
        self.send::<RT>(ContactCommand::Enqueue(enqueue));
        match self.client.rng.below(100) {
            0..12 => self.schedule_between(500, 9_000, IngressAction::HangUp(contact)),
            12..18 => self.schedule_between(300, 5_000, IngressAction::CallBack(contact)),
            18..26 => self.schedule_between(2_000, 12_000, IngressAction::Survey(contact)),
            _ if !self.client.plan.updates_contacts => {}
            26..56 => self.schedule_between(50, 2_000, IngressAction::Update(contact)),
            56..62 => self.schedule_between(50, 2_000, IngressAction::Discard(contact)),
            _ => {}
        }
    }

    fn contact(&mut self) -> Option<Enqueue> {
        self.arrivals += 1;
        let contact = ContactId::new(&format!("{}:{}", self.client.name, self.arrivals)).ok()?;
        let rng = &mut self.client.rng;
        let (queue, channel) = match rng.below(100) {
            0..34 => ("sales", Channel::Voice),
            34..54 => ("service", Channel::Voice),
            54..66 => ("vip", Channel::Voice),
            66..78 => ("service", Channel::Chat),
            78..86 => ("mail", Channel::Email),
            86..92 => ("mail", Channel::Message),
            _ => ("sales", Channel::Callback),
        };
        let priority = [0, 0, 0, 5, 9][rng.below(5) as usize];
        let later = channel == Channel::Callback && rng.percent(50);
        let at = self.client.recorder.log_time().plus(Millis(1_000 + rng.below(2_000)));
        let picky = queue == "vip" && rng.percent(30);
        let desks = setup::agents(&self.client.plan);
        let named = rng.percent(8).then(|| rng.pick(&desks)).flatten();
        let preferred: Option<AgentId> = named.map(|desk| desk.config.id.clone());
        let attributes = Attributes::default()
            .with_prepended("from", &setup::random_customer_number(rng))
            .ok()?;
        Some(Enqueue {
            contact,
            queue: QueueId::new(queue).ok()?,
            channel,
            priority: Priority::new(priority).ok()?,
            site: None,
            requirements: if picky { setup::vip_requirements(5) } else { Requirements::from([]) },
            preferred,
            preferred_wait: None,
            not_before: later.then_some(at),
            attributes,
            asked_for: None,
            can_ring_all: false,
        })
    }

    async fn on_watch_update<RT: AsyncRuntime>(&mut self, seen: WatchUpdate) {
        match seen {
            WatchUpdate::Entry { events, .. } => self.on_events(&events),
            WatchUpdate::Listed { contacts, .. } => {
                let prefix = format!("{}:", self.client.name);
                for (contact, place) in contacts {
                    if !contact.as_str().starts_with(&prefix) {
                        continue;
                    }
                    match place {
                        ContactPlace::WithAgent { token, stage: "accepted", .. } => {
                            self.schedule(50, IngressAction::Bridge(contact, token));
                        }
                        // Some callbacks are delayed until minutes after the customer's last call,
                        // which is beyond the end of the run.
                        ContactPlace::Scheduled if self.is_finishing => {
                            self.schedule(50, IngressAction::Withdraw(contact));
                        }
                        ContactPlace::Stranded if self.is_finishing => {
                            self.live.insert(contact);
                            self.schedule(50, IngressAction::Attach);
                        }
                        _ => {
                            self.live.insert(contact);
                        }
                    }
                }
            }
            WatchUpdate::Compacted => {}
            WatchUpdate::Ended => {
                self.client.pause::<RT>(50, 250).await;
                self.attach::<RT>();
            }
        }
    }

    fn on_events(&mut self, events: &Arc<Vec<Event>>) {
        let prefix = format!("{}:", self.client.name);
        for event in events.iter() {
            let Event::Contact { contact, what } = event else { continue };
            if !contact.as_str().starts_with(&prefix) {
                continue;
            }
            match what {
                ContactEvent::Ring { token, answers: true, .. } => {
                    let (contact, token) = (contact.clone(), *token);
                    let roll = if self.is_finishing { 0 } else { self.client.rng.below(100) };
                    match roll {
                        0..70 => {
                            self.schedule_between(100, 900, IngressAction::PickUp(contact, token))
                        }
                        70..85 => self.schedule_between(
                            100,
                            900,
                            IngressAction::BridgeFails(contact, token),
                        ),
                        _ => {} // The phone is not answered, or the agent answers in the workspace.
                    }
                }
                ContactEvent::RecordingAsked { .. } => {
                    let (contact, token) = (contact.clone(), OfferToken(0));
                    self.schedule_between(
                        5,
                        300,
                        IngressAction::ReportControls(contact, token, None),
                    );
                }
                ContactEvent::ControlsRequested(requested) => {
                    if let Some(on) = requested.recording_request {
                        let recording =
                            if on { RecordingState::On } else { RecordingState::Paused };
                        let state = ConfirmedControls {
                            recording: recording.into(),
                            muted: requested.muted,
                            held: requested.held,
                            recording_request_id: requested.recording_request_id,
                        };
                        let token = OfferToken(requested.token);
                        let report =
                            IngressAction::ReportControls(contact.clone(), token, Some(state));
                        self.schedule_between(5, 300, report);
                    }
                }
                ContactEvent::Accepted { token, .. } => {
                    let (contact, token) = (contact.clone(), *token);
                    let roll = if self.is_finishing { 0 } else { self.client.rng.below(100) };
                    match roll {
                        0..86 => {
                            self.schedule_between(40, 300, IngressAction::Bridge(contact, token))
                        }
                        86..93 => self.schedule_between(
                            40,
                            300,
                            IngressAction::BridgeFails(contact, token),
                        ),
                        _ => {} // The outcome is never reported.
                    }
                }
                ContactEvent::Connected { .. }
                    if !self.is_finishing && self.client.rng.percent(6) =>
                {
                    self.schedule_between(200, 1_500, IngressAction::HangUp(contact.clone()));
                }
                ContactEvent::Enqueued { .. } => {
                    self.live.insert(contact.clone());
                }
                ContactEvent::Closed(_) => {
                    self.live.remove(contact);
                }
                _ => {}
            }
        }
    }
}

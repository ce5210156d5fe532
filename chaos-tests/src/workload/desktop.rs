//! Simulated agent desktop with human errors. The agent misses and declines offers, repeats
//! commands, sends stale ones, takes other calls, and logs in elsewhere when the node is lost.

use std::collections::BTreeMap;

use acd::channel::Medium;
use acd::command::{
    AgentCommand, Command, ContactCommand, MonitorMode, Submission, TransferTarget, WorkCommand,
};
use acd::config::{Phone, PhoneName, PhoneNumber};
use acd::event::{AgentEvent, ContactEvent, Event, NotReadyReason};
use acd::ids::{AgentId, ContactId, NodeId, OfferToken, PrincipalId, QueueId, SessionEpoch};
use acd::reply::{Reply, WorkState};
use acd::text::{Attributes, Label, Notes};
use acd::time::Millis;
use openraft_rt::AsyncRuntime;

use super::client::Client;
use super::resuming_watch::ResumingWatch;
use super::setup::{self, AgentPlacement};
use super::timeline::{Next, Timeline};
use super::{Phase, Transport, WatchUpdate};
use crate::history::{ContactPlace, Outcome};

/// Maximum number of recent commands that a simulated desktop keeps for resending as stale or
/// duplicate commands.
const REPLAY_BUFFER_MAX: usize = 64;

#[derive(Clone, Debug)]
enum DesktopAction {
    Ready,
    Break,
    Open(Medium),
    /// Selects the phone to ring, and whether picking it up accepts offers.
    UsePhone,
    /// Starts or ends a phone call that the contact centre does not route.
    OtherCall(bool),
    Accept(ContactId, OfferToken),
    Decline(ContactId, OfferToken),
    Talk(ContactId, OfferToken),
    Retrieve(ContactId, OfferToken),
    Complete(ContactId, OfferToken),
    Call,
    /// Cancels an unanswered outbound call.
    CancelCall(ContactId, OfferToken),
    /// Turns a consultation into a conference, or ends it.
    Join(ContactId, OfferToken, ContactId),
    /// Sends a stale or duplicate command.
    SendStale,
    /// Logs in on another node or, at the end of the run, logs in again to check for remaining
    /// contacts.
    LogIn,
}

struct Desktop<T: Transport> {
    client: Client<T>,
    principal: PrincipalId,
    agent: AgentId,
    phone: Phone,
    /// Whether a gateway submits the agent's commands. If so, the commands carry no session epoch,
    /// because the gateway keeps sessions apart itself.
    via_gateway: bool,
    view: ResumingWatch<T>,
    epoch: Option<SessionEpoch>,
    jobs: BTreeMap<ContactId, OfferToken>,
    timeline: Timeline<DesktopAction>,
    /// Number of related contacts, such as consultations and callbacks, that the agent has created.
    /// Used to generate unique IDs.
    derived_contacts: u64,
    calls: u64,
    recent_commands: Vec<Submission>,
    is_finishing: bool,
}

/// Simulates an agent's desktop, including human errors, until the run ends.
pub(super) async fn run_desktop<T: Transport, RT: AsyncRuntime>(
    client: Client<T>,
    AgentPlacement { config, node: at }: AgentPlacement,
    via_gateway: bool,
) {
    let (agent, phone) = (config.id.clone(), setup::desk_phone(&config));
    let who = if via_gateway { "desk" } else { agent.as_str() };
    // Cannot fail: agent IDs are slugs, and every slug is a valid principal name.
    let principal = PrincipalId::new(who).expect("an agent's name is a slug");
    let view = ResumingWatch::new(&client, &client.name, at);
    let mut desktop = Desktop {
        client,
        principal,
        agent,
        phone,
        via_gateway,
        view,
        epoch: None,
        jobs: BTreeMap::new(),
        timeline: Timeline::new(),
        derived_contacts: 0,
        calls: 0,
        recent_commands: Vec::new(),
        is_finishing: false,
    };
    desktop.client.pause::<RT>(0, 800).await;
    desktop.schedule_between(2_000, 6_000, DesktopAction::SendStale);
    desktop.schedule_between(8_000, 30_000, DesktopAction::LogIn);
    desktop.schedule_between(5_000, 25_000, DesktopAction::Break);
    desktop.schedule_between(2_000, 15_000, DesktopAction::Call);
    if via_gateway {
        desktop.schedule_between(2_000, 12_000, DesktopAction::OtherCall(true));
    }
    desktop.run::<RT>().await;
    let timeout = desktop.client.plan.timeout;
    desktop.view.follow::<RT>(timeout).await;
}

impl<T: Transport> Desktop<T> {
    fn schedule_between(&mut self, low: u64, high: u64, action: DesktopAction) {
        let after = self.client.rng.between(low, high);
        self.timeline.schedule(self.client.now() + after, action);
    }

    async fn run<RT: AsyncRuntime>(&mut self) {
        while self.client.phase() != Phase::Over {
            if self.client.phase() == Phase::Finishing && !self.is_finishing {
                self.is_finishing = true;
                self.timeline.retain_actions(|_| false);
                self.schedule_between(50, 500, DesktopAction::LogIn);
            }
            if self.epoch.is_none() && !self.log_in::<RT>().await {
                self.client.pause::<RT>(100, 600).await;
                continue;
            }
            if !self.view.ensure_open::<RT>(self.client.plan.timeout).await {
                self.on_watch_update::<RT>(WatchUpdate::Ended).await;
                continue;
            }
            match self.timeline.next::<T, RT>(&self.client, &mut self.view).await {
                Next::Update(seen) => self.on_watch_update::<RT>(seen).await,
                Next::Due(action) => self.perform::<RT>(action).await,
                Next::Nothing => {}
            }
        }
    }

    fn submission(&self, command: impl Into<Command>) -> Submission {
        let command = command.into();
        let fenced = matches!(command, Command::Work(_)) && !self.via_gateway;
        let session = self.epoch.filter(|_| fenced);
        Submission { session, ..Submission::new(self.principal.clone(), command) }
    }

    /// Submits a command, retrying until it gets a reply. Returns `None` if the client gives up.
    async fn send<RT: AsyncRuntime>(&mut self, command: impl Into<Command>) -> Option<Outcome> {
        let submission = self.submission(command);
        if self.recent_commands.len() == REPLAY_BUFFER_MAX {
            self.recent_commands.remove(0);
        }
        self.recent_commands.push(submission.clone());
        let outcome = self.client.submit_with_retry::<RT>(self.view.node_index, &submission).await;
        if let Some(Outcome::Rejected { code, .. }) = &outcome
            && code == "stale-session"
        {
            self.epoch = None;
        }
        outcome
    }

    /// Opens an agent session on the node that the desktop is watching, and returns whether that
    /// succeeded.
    async fn log_in<RT: AsyncRuntime>(&mut self) -> bool {
        let node = NodeId(self.client.node_id(self.view.node_index));
        let agent = self.agent.clone();
        let outcome = self.send::<RT>(AgentCommand::LogIn { agent, node }).await;
        let Some(Outcome::Committed { reply: Reply::LoggedIn { epoch, work }, .. }) = outcome
        else {
            self.view.move_to(self.view.node_index + 1);
            return false;
        };
        self.epoch = Some(epoch);
        self.jobs.clear();
        for item in work {
            let stage = match item.state {
                WorkState::Offered(_) => "offered",
                WorkState::Accepted => "accepted",
                WorkState::Connected => "connected",
                WorkState::Held => "held",
                WorkState::WrapUp => "wrap-up",
            };
            self.schedule_next(item.contact, item.token, stage);
        }
        if self.is_finishing {
            for medium in Medium::ALL {
                self.schedule_between(10, 100, DesktopAction::Open(medium));
            }
            if self.via_gateway {
                // An earlier phone state report may have been applied late.
                self.schedule_between(1, 9, DesktopAction::OtherCall(false));
            }
            self.schedule_between(2_500, 4_500, DesktopAction::LogIn);
        } else {
            self.schedule_between(20, 900, DesktopAction::UsePhone);
        }
        self.schedule_between(50, 600, DesktopAction::Ready);
        true
    }

    /// Schedules the next action for a contact, based on its stage.
    fn schedule_next(&mut self, contact: ContactId, token: OfferToken, stage: &str) {
        if self.jobs.insert(contact.clone(), token) == Some(token) {
            return;
        }
        match stage {
            "offered" => self.schedule_between(80, 500, DesktopAction::Accept(contact, token)),
            "connected" => self.schedule_between(200, 900, DesktopAction::Talk(contact, token)),
            "held" => self.schedule_between(200, 600, DesktopAction::Retrieve(contact, token)),
            "wrap-up" => self.schedule_between(100, 500, DesktopAction::Complete(contact, token)),
            _ => {}
        }
    }

    fn is_assigned(&self, contact: &ContactId, token: OfferToken) -> bool {
        self.jobs.get(contact) == Some(&token)
    }

    async fn perform<RT: AsyncRuntime>(&mut self, action: DesktopAction) {
        let Some(epoch) = self.epoch else { return };
        let agent = self.agent.clone();
        match action {
            DesktopAction::Ready => {
                let _ = self.send::<RT>(AgentCommand::Ready { agent, epoch }).await;
            }
            DesktopAction::Break => {
                if let Ok(reason) = Label::new("lunch") {
                    let _ = self.send::<RT>(AgentCommand::NotReady { agent, epoch, reason }).await;
                }
                self.schedule_between(500, 3_000, DesktopAction::Ready);
                self.schedule_between(9_000, 25_000, DesktopAction::Break);
            }
            DesktopAction::Open(medium) => {
                let _ = self.send::<RT>(AgentCommand::OpenMedium { agent, epoch, medium }).await;
            }
            DesktopAction::UsePhone => {
                let phone = self.client.rng.percent(70).then(|| self.phone.clone());
                let alone = self.client.rng.percent(40);
                let _ =
                    self.send::<RT>(AgentCommand::UsePhone { agent, epoch, phone, alone }).await;
            }
            DesktopAction::OtherCall(in_use) => {
                // Not kept for replay: after a duplicate, nothing would report the end of the call.
                let submission = self.submission(AgentCommand::PhoneInUse { agent, in_use });
                let _ =
                    self.client.submit_with_retry::<RT>(self.view.node_index, &submission).await;
                if in_use {
                    self.schedule_between(500, 2_500, DesktopAction::OtherCall(false));
                } else if !self.is_finishing {
                    self.schedule_between(8_000, 20_000, DesktopAction::OtherCall(true));
                }
            }
            DesktopAction::Accept(contact, token) if self.is_assigned(&contact, token) => {
                let _ = self.send::<RT>(WorkCommand::Accept { contact, token }).await;
            }
            DesktopAction::Decline(contact, token) if self.is_assigned(&contact, token) => {
                let _ = self.send::<RT>(WorkCommand::Decline { contact, token }).await;
            }
            DesktopAction::Talk(contact, token) if self.is_assigned(&contact, token) => {
                self.advance_conversation::<RT>(contact, token).await;
            }
            DesktopAction::Retrieve(contact, token) if self.is_assigned(&contact, token) => {
                let command = WorkCommand::Retrieve { contact: contact.clone(), token };
                let _ = self.send::<RT>(command).await;
                self.schedule_between(100, 500, DesktopAction::Complete(contact, token));
            }
            DesktopAction::Complete(contact, token) if self.is_assigned(&contact, token) => {
                self.complete::<RT>(contact, token).await;
            }
            DesktopAction::Call => {
                self.dial_customer::<RT>(agent, epoch).await;
                self.schedule_between(6_000, 15_000, DesktopAction::Call);
            }
            DesktopAction::CancelCall(contact, token) if self.is_assigned(&contact, token) => {
                let _ = self.send::<RT>(WorkCommand::End { contact, token }).await;
            }
            DesktopAction::Join(contact, token, consult) if self.is_assigned(&contact, token) => {
                let command = match self.client.rng.percent(20) {
                    true => WorkCommand::EndConsult { contact, token, consult },
                    false => WorkCommand::Conference { contact, token, consult },
                };
                let _ = self.send::<RT>(command).await;
            }
            DesktopAction::CancelCall(..)
            | DesktopAction::Join(..)
            | DesktopAction::Accept(..)
            | DesktopAction::Decline(..)
            | DesktopAction::Talk(..)
            | DesktopAction::Retrieve(..)
            | DesktopAction::Complete(..) => {} // The contact has ended meanwhile.
            DesktopAction::SendStale => {
                self.replay_stale_command::<RT>(epoch).await;
                self.schedule_between(600, 3_000, DesktopAction::SendStale);
            }
            DesktopAction::LogIn => {
                if self.client.rng.percent(60) {
                    self.view.move_to(self.view.node_index + 1);
                }
                if !self.log_in::<RT>().await {
                    self.schedule_between(200, 900, DesktopAction::LogIn);
                } else if !self.is_finishing {
                    self.schedule_between(12_000, 40_000, DesktopAction::LogIn);
                }
            }
        }
    }

    /// Dials a customer through the ingress at the site of the agent's phone.
    async fn dial_customer<RT: AsyncRuntime>(&mut self, agent: AgentId, epoch: SessionEpoch) {
        let site = &self.phone.site;
        self.calls += 1;
        let id = format!("edge-{site}:{agent}.{}", self.calls);
        let queue = self.client.rng.pick(&["sales", "service", "vip"]).copied();
        let parts = (ContactId::new(&id), queue.map(QueueId::new), PhoneNumber::new("0441234567"));
        if let (Ok(contact), Some(Ok(queue)), Ok(number)) = parts {
            let (epoch, attributes) = (Some(epoch), Attributes::default());
            let call = AgentCommand::Call { agent, epoch, contact, queue, number, attributes };
            let _ = self.send::<RT>(call).await;
        }
    }

    async fn complete<RT: AsyncRuntime>(&mut self, contact: ContactId, token: OfferToken) {
        let disposition = Label::new("solved").ok().filter(|_| self.client.rng.percent(50));
        let resolved = self.client.rng.percent(50).then_some(true);
        let command = WorkCommand::Complete { contact, token, disposition, resolved };
        let _ = self.send::<RT>(command).await;
    }

    /// Continues the conversation, transfers it, or ends it.
    async fn advance_conversation<RT: AsyncRuntime>(
        &mut self,
        contact: ContactId,
        token: OfferToken,
    ) {
        let roll = if self.is_finishing { 0 } else { self.client.rng.below(100) };
        match roll {
            0..40 => self.complete::<RT>(contact, token).await,
            40..64 => {
                let _ = self.send::<RT>(WorkCommand::End { contact, token }).await;
            }
            64..66 => {
                self.schedule_callback::<RT>(contact.clone(), token).await;
                self.schedule_between(100, 900, DesktopAction::Complete(contact, token));
            }
            66..68 => {
                self.start_monitoring::<RT>(contact.clone());
                self.schedule_between(200, 900, DesktopAction::Complete(contact, token));
            }
            68..82 => {
                let command = WorkCommand::Hold { contact: contact.clone(), token };
                let _ = self.send::<RT>(command).await;
                self.schedule_between(100, 900, DesktopAction::Retrieve(contact, token));
            }
            82..90 => {
                let Some(to) = self.transfer_target() else { return };
                let command = WorkCommand::Transfer { contact: contact.clone(), token, to };
                let refused =
                    !matches!(self.send::<RT>(command).await, Some(Outcome::Committed { .. }));
                if refused {
                    self.schedule_between(100, 500, DesktopAction::Complete(contact, token));
                }
            }
            90..95 => {
                if let (Some(consult), Some(to)) =
                    (self.related_contact_id(&contact), self.consult_target())
                {
                    let customer = contact.clone();
                    let join = DesktopAction::Join(contact.clone(), token, consult.clone());
                    let command = WorkCommand::Consult { contact: customer, token, consult, to };
                    let _ = self.send::<RT>(command).await;
                    self.schedule_between(600, 1_800, join);
                }
                self.schedule_between(300, 2_500, DesktopAction::Complete(contact, token));
            }
            95..97 => {
                let about = contact.clone();
                let command = match roll {
                    95 => WorkCommand::Mute { contact: about, token, muted: true },
                    _ => {
                        WorkCommand::Record { contact: about, token, on: token.0.is_multiple_of(2) }
                    }
                };
                let _ = self.send::<RT>(command).await;
                self.schedule_between(100, 900, DesktopAction::Complete(contact, token));
            }
            _ => {
                if let Ok(notes) = Notes::new("asked\ncall back") {
                    let command = WorkCommand::SetNotes { contact: contact.clone(), token, notes };
                    let _ = self.send::<RT>(command).await;
                }
                if let Ok(disposition) = Label::new("asked") {
                    let command = WorkCommand::SetDisposition {
                        contact: contact.clone(),
                        token,
                        disposition,
                        resolved: false,
                    };
                    let _ = self.send::<RT>(command).await;
                }
                self.schedule_between(100, 600, DesktopAction::Complete(contact, token));
            }
        }
    }

    /// Returns an ID for a related contact with the same customer. The ingress recognises it by its
    /// prefix.
    fn related_contact_id(&mut self, contact: &ContactId) -> Option<ContactId> {
        self.derived_contacts += 1;
        ContactId::new(&format!("{contact}+{}.{}", self.agent, self.derived_contacts)).ok()
    }

    /// Schedules a callback to the customer for the near future, possibly to another number. A
    /// callback to the current number is delayed, since that number is in use.
    async fn schedule_callback<RT: AsyncRuntime>(&mut self, contact: ContactId, token: OfferToken) {
        let Some(callback) = self.related_contact_id(&contact) else { return };
        let at = self.client.recorder.log_time().plus(Millis(2_000));
        let other = self
            .client
            .rng
            .percent(50)
            .then(|| setup::random_customer_number(&mut self.client.rng));
        let number = other.and_then(|number| PhoneNumber::new(&number).ok());
        let command = WorkCommand::CallBackAt { contact, token, callback, at, number };
        let _ = self.send::<RT>(command).await;
    }

    /// Has a supervisor monitor the conversation.
    fn start_monitoring<RT: AsyncRuntime>(&mut self, contact: ContactId) {
        let modes = [MonitorMode::Listen, MonitorMode::Whisper, MonitorMode::Barge];
        let Some(how) = self.client.rng.pick(&modes).copied() else { return };
        let Ok(name) = PhoneName::new("supervisor") else { return };
        let phone = Phone { name, site: self.phone.site.clone() };
        let supervisor = self.client.plan.admin.clone();
        let listen = ContactCommand::Overhear { contact, phone, how };
        let listen = self.client.admin_submission(&supervisor, listen);
        self.client.submit_in_background::<RT>(self.view.node_index, listen);
    }

    /// Picks a consultation target: an external number or any transfer target.
    fn consult_target(&mut self) -> Option<TransferTarget> {
        match self.client.rng.percent(35) {
            true => PhoneNumber::new("0447654321").ok().map(TransferTarget::Number),
            false => self.transfer_target(),
        }
    }

    /// Picks a transfer target: a queue or a colleague.
    fn transfer_target(&mut self) -> Option<TransferTarget> {
        let desks = setup::agents(&self.client.plan);
        if self.client.rng.percent(40) {
            let colleague = self.client.rng.pick(&desks)?;
            return Some(TransferTarget::Agent(colleague.config.id.clone()));
        }
        let queue = self.client.rng.pick(&["sales", "service", "vip"]).copied()?;
        QueueId::new(queue).ok().map(TransferTarget::Queue)
    }

    /// Replays an earlier command whose session or token may have expired.
    async fn replay_stale_command<RT: AsyncRuntime>(&mut self, epoch: SessionEpoch) {
        let at = self.view.node_index + self.client.rng.below(3) as usize;
        let agent = self.agent.clone();
        let Some(mut past) = self.client.rng.pick(&self.recent_commands).cloned() else { return };
        if self.client.rng.percent(30) {
            // Use the same token with a different command: a stale token must not pass as the
            // current one.
            if let Command::Work(work) = &past.command {
                let (contact, token) = (work.subject().0.clone(), work.subject().1);
                past.command = match self.client.rng.below(3) {
                    0 => WorkCommand::Accept { contact, token },
                    1 => WorkCommand::Decline { contact, token },
                    _ => {
                        WorkCommand::Complete { contact, token, disposition: None, resolved: None }
                    }
                }
                .into();
            }
        } else if self.client.rng.percent(20) {
            let old = SessionEpoch(epoch.0.saturating_sub(self.client.rng.between(1, 9)));
            past = self.submission(AgentCommand::LogOut { agent, epoch: old });
        }
        // Do not replay logins, which would take over the session.
        if !matches!(past.command, Command::Agent(AgentCommand::LogIn { .. })) {
            let _ = self.client.submit_once::<RT>(at, past).await;
        }
    }

    async fn on_watch_update<RT: AsyncRuntime>(&mut self, seen: WatchUpdate) {
        match seen {
            WatchUpdate::Entry { events, .. } => {
                for event in events.iter() {
                    self.on_event(event);
                }
            }
            WatchUpdate::Listed { contacts, .. } => {
                for (contact, place) in contacts {
                    match place {
                        ContactPlace::WithAgent { agent, token, stage } if agent == self.agent => {
                            self.schedule_next(contact, token, stage);
                        }
                        _ => {}
                    }
                }
            }
            WatchUpdate::Compacted => {}
            WatchUpdate::Ended => {
                // The session was lost with the node.
                self.epoch = None;
                self.client.pause::<RT>(50, 400).await;
            }
        }
    }

    fn on_event(&mut self, event: &Event) {
        match event {
            Event::Contact { contact, what } => self.on_contact_event(contact.clone(), what),
            Event::Agent { agent, what } if *agent == self.agent => match what {
                AgentEvent::NotReady {
                    reason:
                        NotReadyReason::Rona | NotReadyReason::PhoneOff | NotReadyReason::Supervisor(_),
                } => self.schedule_between(300, 1_800, DesktopAction::Ready),
                AgentEvent::MediumClosed { medium } => {
                    self.schedule_between(300, 1_500, DesktopAction::Open(*medium));
                }
                AgentEvent::Unreachable | AgentEvent::Offline | AgentEvent::LoggedOut => {
                    self.schedule_between(100, 1_200, DesktopAction::LogIn);
                }
                _ => {}
            },
            _ => {}
        }
    }

    fn on_contact_event(&mut self, contact: ContactId, what: &ContactEvent) {
        match what {
            ContactEvent::Offered { token, agent, .. } if *agent == self.agent => {
                let token = *token;
                self.jobs.insert(contact.clone(), token);
                let called = format!(":{}.", self.agent);
                if !self.is_finishing && contact.as_str().contains(&called) {
                    return self.schedule_between(
                        2_000,
                        4_000,
                        DesktopAction::CancelCall(contact, token),
                    );
                }
                match if self.is_finishing { 0 } else { self.client.rng.below(100) } {
                    0..82 => self.schedule_between(60, 700, DesktopAction::Accept(contact, token)),
                    82..91 => {
                        self.schedule_between(60, 700, DesktopAction::Decline(contact, token))
                    }
                    _ => {} // Let the offer time out.
                }
            }
            ContactEvent::Connected { token, agent, .. } if *agent == self.agent => {
                self.jobs.insert(contact.clone(), *token);
                self.schedule_between(200, 1_600, DesktopAction::Talk(contact, *token));
            }
            ContactEvent::WrapUpStarted { agent } if *agent == self.agent => {
                if let Some(token) = self.jobs.get(&contact).copied()
                    && self.client.rng.percent(75)
                {
                    self.schedule_between(100, 800, DesktopAction::Complete(contact, token));
                }
            }
            ContactEvent::OfferEnded { agent, .. } if *agent == self.agent => {
                self.jobs.remove(&contact);
            }
            ContactEvent::Closed(_) => {
                self.jobs.remove(&contact);
            }
            _ => {}
        }
    }
}

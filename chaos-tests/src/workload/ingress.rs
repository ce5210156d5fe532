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

use super::client::Client;
use super::timeline::{Next, Timeline};
use super::view::View;
use super::{Phase, Seen, Transport, setup};
use crate::history::ContactPlace;

/// Bridge failure reasons. Omits those after which the cluster waits a minute before retrying the
/// same route, since those contacts would not be served before the run ends.
const REASONS: [BridgeFailure; 5] = [
    BridgeFailure::CustomerNoAnswer,
    BridgeFailure::CustomerBusy,
    BridgeFailure::CustomerWrongNumber,
    BridgeFailure::AgentNoAnswer,
    BridgeFailure::AgentPhoneOff,
];

#[derive(Clone, Debug)]
enum Act {
    Arrive,
    HangUp(ContactId),
    CallBack(ContactId),
    /// Withdraws a callback request.
    Withdraw(ContactId),
    /// The agent answers the phone.
    PickUp(ContactId, OfferToken),
    Bridge(ContactId, OfferToken),
    BridgeFails(ContactId, OfferToken),
    Opinion(ContactId),
    /// Breaks or moves the stream.
    Detach,
    Attach,
    /// At the end of the run, checks which contacts are left.
    LookAgain,
}

struct FrontEnd<T: Transport> {
    client: Client<T>,
    principal: PrincipalId,
    view: View<T>,
    /// Contacts that the ingress believes to be live.
    live: BTreeSet<ContactId>,
    timeline: Timeline<Act>,
    arrived: u64,
    past: Vec<Submission>,
    is_finishing: bool,
}

/// Runs the ingress until the run ends.
pub(super) async fn work<T: Transport, RT: AsyncRuntime>(client: Client<T>, at: usize) {
    // Cannot fail: ingresses are named after sites, which are slugs.
    let principal = PrincipalId::new(&client.name).expect("an ingress name is a slug");
    let view = View::new(&client, &client.name, at);
    let mut front_end = FrontEnd {
        client,
        principal,
        view,
        live: BTreeSet::new(),
        timeline: Timeline::new(),
        arrived: 0,
        past: Vec::new(),
        is_finishing: false,
    };
    front_end.attach::<RT>();
    front_end.note(100, Act::Arrive);
    let first = front_end.client.dice.between(6_000, 12_000);
    front_end.note(first, Act::Detach);
    front_end.run::<RT>().await;
    let patience = front_end.client.plan.patience;
    front_end.view.follow::<RT>(patience).await;
}

impl<T: Transport> FrontEnd<T> {
    fn note(&mut self, after: u64, act: Act) {
        self.timeline.note(self.client.now() + after, act);
    }

    /// Schedules an action after a random delay between `low` and `high`.
    fn note_between(&mut self, low: u64, high: u64, act: Act) {
        let after = self.client.dice.between(low, high);
        self.note(after, act);
    }

    async fn run<RT: AsyncRuntime>(&mut self) {
        while self.client.phase() != Phase::Over {
            if self.client.phase() == Phase::Finishing && !self.is_finishing {
                self.is_finishing = true;
                self.timeline.keep(|act| matches!(act, Act::Bridge(..)));
                self.note(10, Act::Attach);
                self.note(500, Act::LookAgain);
            }
            if !self.view.ready::<RT>(self.client.plan.patience).await {
                self.see::<RT>(Seen::Ended).await;
                continue;
            }
            match self.timeline.next::<T, RT>(&self.client, &mut self.view).await {
                Next::Seen(seen) => self.see::<RT>(seen).await,
                Next::Due(act) => self.act::<RT>(act),
                Next::Nothing => {}
            }
        }
    }

    fn send<RT: AsyncRuntime>(&mut self, command: impl Into<Command>) {
        let submission = Submission::new(self.principal.clone(), command.into());
        self.past.push(submission.clone());
        self.client.insist_aside::<RT>(self.view.at, submission);
    }

    fn act<RT: AsyncRuntime>(&mut self, act: Act) {
        match act {
            Act::Arrive => {
                self.arrive::<RT>();
                let pace = self.client.plan.pace;
                self.note_between(pace / 2, pace + pace / 2, Act::Arrive);
            }
            Act::HangUp(contact) => self.send::<RT>(ContactCommand::HangUp { contact }),
            Act::CallBack(contact) => {
                let later = self.client.dice.percent(40);
                let at = self.client.recorder.log_time().plus(Millis(2_000));
                let not_before = later.then_some(at);
                if self.client.dice.percent(40) {
                    self.note_between(200, 4_000, Act::Withdraw(contact.clone()));
                }
                self.send::<RT>(ContactCommand::RequestCallback { contact, not_before });
            }
            Act::Withdraw(contact) => {
                self.send::<RT>(ContactCommand::WithdrawCallback { contact });
            }
            Act::PickUp(contact, token) => {
                self.send::<RT>(WorkCommand::Accept { contact, token });
            }
            Act::Bridge(contact, token) => {
                self.send::<RT>(ContactCommand::Bridged { contact, token });
            }
            Act::BridgeFails(contact, token) => {
                let command = match self.client.dice.pick(&REASONS) {
                    Some(why) if self.client.dice.percent(80) => {
                        ContactCommand::BridgeFailedBecause { contact, token, why: *why }
                    }
                    _ => ContactCommand::BridgeFailed { contact, token },
                };
                self.send::<RT>(command);
            }
            Act::Opinion(contact) => {
                let score = self.client.dice.below(101) as u8;
                self.send::<RT>(ContactCommand::RecordCsat { contact: contact.clone(), score });
                if let Ok(reference) = setup::recording(&contact) {
                    self.send::<RT>(ContactCommand::SetRecording { contact, reference });
                }
            }
            Act::Detach => {
                let (ingress, node) = (self.principal.clone(), self.node());
                self.send::<RT>(ContactCommand::Detach { ingress, node });
                self.note_between(300, 3_500, Act::Attach);
                self.note_between(9_000, 20_000, Act::Detach);
            }
            Act::Attach => {
                if self.client.dice.percent(50) {
                    self.view.move_to(self.view.at + 1);
                }
                self.attach::<RT>();
            }
            Act::LookAgain => {
                self.view = View::new(&self.client, &self.client.name, self.view.at);
                self.note(1_500, Act::LookAgain);
            }
        }
    }

    fn node(&self) -> NodeId {
        NodeId(self.client.node(self.view.at))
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
        if self.client.dice.percent(12)
            && let Some(past) = self.client.dice.pick(&self.past).cloned()
        {
            self.client.insist_aside::<RT>(self.view.at + 1, past);
        }
        let Some(enqueue) = self.contact() else { return };
        let contact = enqueue.contact.clone();
        self.live.insert(contact.clone());
        if self.client.dice.percent(4) {
            let priority = Priority::new(1).unwrap_or_default();
            let other = Enqueue { priority, ..enqueue.clone() };
            self.send::<RT>(ContactCommand::Enqueue(other));
        }
        self.send::<RT>(ContactCommand::Enqueue(enqueue));
        match self.client.dice.below(100) {
            0..12 => self.note_between(500, 9_000, Act::HangUp(contact)),
            12..18 => self.note_between(300, 5_000, Act::CallBack(contact)),
            18..26 => self.note_between(2_000, 12_000, Act::Opinion(contact)),
            _ => {}
        }
    }

    fn contact(&mut self) -> Option<Enqueue> {
        self.arrived += 1;
        let contact = ContactId::new(&format!("{}:{}", self.client.name, self.arrived)).ok()?;
        let dice = &mut self.client.dice;
        let (queue, channel) = match dice.below(100) {
            0..34 => ("sales", Channel::Voice),
            34..54 => ("service", Channel::Voice),
            54..66 => ("vip", Channel::Voice),
            66..78 => ("service", Channel::Chat),
            78..86 => ("mail", Channel::Email),
            86..92 => ("mail", Channel::Message),
            _ => ("sales", Channel::Callback),
        };
        let priority = [0, 0, 0, 5, 9][dice.below(5) as usize];
        let later = channel == Channel::Callback && dice.percent(50);
        let at = self.client.recorder.log_time().plus(Millis(1_000 + dice.below(2_000)));
        let picky = queue == "vip" && dice.percent(30);
        let desks = setup::agents(&self.client.plan);
        let named = dice.percent(8).then(|| dice.pick(&desks)).flatten();
        let preferred: Option<AgentId> = named.map(|desk| desk.config.id.clone());
        let attributes = Attributes::default().behind("from", &setup::customer(dice)).ok()?;
        Some(Enqueue {
            contact,
            queue: QueueId::new(queue).ok()?,
            channel,
            priority: Priority::new(priority).ok()?,
            site: None,
            requirements: if picky { setup::speaks(5) } else { Requirements::from([]) },
            preferred,
            preferred_wait: None,
            not_before: later.then_some(at),
            attributes,
            asked_for: None,
        })
    }

    async fn see<RT: AsyncRuntime>(&mut self, seen: Seen) {
        match seen {
            Seen::Entry { events, .. } => self.see_events(&events),
            Seen::Listed { contacts, .. } => {
                let prefix = format!("{}:", self.client.name);
                for (contact, place) in contacts {
                    if !contact.as_str().starts_with(&prefix) {
                        continue;
                    }
                    match place {
                        ContactPlace::WithAgent { token, stage: "accepted", .. } => {
                            self.note(50, Act::Bridge(contact, token));
                        }
                        // Some callbacks are delayed until minutes after the customer's last call,
                        // which is beyond the end of the run.
                        ContactPlace::Scheduled if self.is_finishing => {
                            self.note(50, Act::Withdraw(contact));
                        }
                        ContactPlace::Stranded if self.is_finishing => {
                            self.live.insert(contact);
                            self.note(50, Act::Attach);
                        }
                        _ => {
                            self.live.insert(contact);
                        }
                    }
                }
            }
            Seen::Compacted => {}
            Seen::Ended => {
                self.client.pause::<RT>(50, 250).await;
                self.attach::<RT>();
            }
        }
    }

    fn see_events(&mut self, events: &Arc<Vec<Event>>) {
        let prefix = format!("{}:", self.client.name);
        for event in events.iter() {
            let Event::Contact { contact, what } = event else { continue };
            if !contact.as_str().starts_with(&prefix) {
                continue;
            }
            match what {
                ContactEvent::Ring { token, answers: true, .. } => {
                    let (contact, token) = (contact.clone(), *token);
                    let roll = if self.is_finishing { 0 } else { self.client.dice.below(100) };
                    match roll {
                        0..70 => self.note_between(100, 900, Act::PickUp(contact, token)),
                        70..85 => self.note_between(100, 900, Act::BridgeFails(contact, token)),
                        _ => {} // The phone is not answered, or the agent answers in the workspace.
                    }
                }
                ContactEvent::Accepted { token, .. } => {
                    let (contact, token) = (contact.clone(), *token);
                    let roll = if self.is_finishing { 0 } else { self.client.dice.below(100) };
                    match roll {
                        0..86 => self.note_between(40, 300, Act::Bridge(contact, token)),
                        86..93 => self.note_between(40, 300, Act::BridgeFails(contact, token)),
                        _ => {} // The outcome is never reported.
                    }
                }
                ContactEvent::Connected { .. }
                    if !self.is_finishing && self.client.dice.percent(6) =>
                {
                    self.note_between(200, 1_500, Act::HangUp(contact.clone()));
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

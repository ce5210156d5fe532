//! One customer's call, from the first ring to the goodbye.
//!
//! ```text
//!            ┌───────────── the agent's phone: created → rings → up ─────────────┐
//!  arriving → waiting (music, place) ──────────── both up, and accepted ─────────┴→ talking → over
//!     │           ▲ └→ wants to be called back → away → called ──────────────────┘      │
//!     └ no answer │                                                                     │
//!       of the    └────────────── the bridge failed, or the customer is passed on ──────┘
//!       cluster: the dial plan goes on
//! ```
//! A [`Call`] has no socket and no clock. Events of Asterisk and of the cluster go in through its
//! methods, and [`Call::acts`] returns the actions, in order. Every event may arrive twice. After
//! lost events, [`Call::compare`] checks the channels that exist, and [`Call::judge`] applies the
//! cluster's verdict.
//!
//! Events change the stages of the customer, of the lines to agents (`leg`) and of questions to
//! colleagues (`consult`). Who hears whom follows from these alone, in one place: `comparison`.
//!
//! Two rules come before all others: an outage of the cluster never ends a conversation, and a
//! caller always hears something.

mod act;
mod arrival;
mod asker;
mod callback;
mod causes;
mod channels;
mod comparison;
mod conference;
mod consult;
mod customer;
mod hold;
mod leg;
mod listener;
mod outgoing;
mod outsider;
mod parting;
mod phones;
mod recording;
mod resume;
mod ringing;
mod there;
mod verdict;
mod waiting;

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use proto::stored::v1 as stored;
use proto::stored::v1::contact_command::Command;
use proto::stored::v1::contact_event::Event as Happened;
use proto::stored::v1::work_command::{self as work, Command as WorkCommand};

use crate::ari::Request;
use crate::ari::cause::{ANSWERED_ELSEWHERE, NORMAL};
use crate::config::Config;

use consult::Consult;
use customer::Customer;
use leg::{Leg, Passing, Place};
use listener::Listener;
use outgoing::Outgoing;
use recording::Recording;
use there::There;

pub use act::{Act, Alarm, Asked};
pub use arrival::Arrival;
pub use asker::Asker;
pub use parting::PASSED_ON_WITHIN;
pub use recording::Part;
pub use resume::Inventory;
pub use waiting::QueueEstimate;

/// Stands for a cause: the line ended, or was never created, while Asterisk was unreachable.
const MISSED: u32 = 0;

/// What the cluster has of a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Standing {
    /// Nothing, as far as this connector knows.
    Unknown,
    /// It was asked a moment ago to accept the contact. The caller hears a ringing tone.
    Arriving,
    /// It has not answered yet. The caller hears music.
    Entering,
    /// The same, but events of the contact have arrived.
    Heard,
    /// The contact.
    In,
    /// It has given up the contact, and customer and agent talk on.
    GivenUp,
}

impl Standing {
    fn is_in(self) -> bool {
        matches!(self, Self::Heard | Self::In | Self::GivenUp)
    }

    fn is_entering(self) -> bool {
        matches!(self, Self::Arriving | Self::Entering | Self::Heard)
    }

    /// The cluster has answered.
    fn answered(self) -> Self {
        match self {
            Self::Arriving | Self::Entering => Self::Unknown,
            Self::Heard => Self::In,
            other => other,
        }
    }
}

/// Who calls whom.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Course {
    /// The customer has called, and waits on the line.
    Waits,
    /// The customer gets a callback instead.
    Callback,
    /// They have talked to an agent by it, and the cluster has not confirmed that it knows.
    Served,
    /// An agent calls the customer.
    Outgoing(Outgoing),
}

impl Course {
    fn is_callback(self) -> bool {
        matches!(self, Self::Callback | Self::Served)
    }

    fn is_outgoing(self) -> bool {
        matches!(self, Self::Outgoing(_))
    }
}

/// What the cluster has yet to say about a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Awaits {
    Nothing,
    /// It was away, and may have given up the contact.
    Verdict,
    /// The same, and the agent hung up while no connector was there.
    VerdictAlone,
}

/// Data that all calls of a connector share.
pub struct Shared {
    /// The connector's configuration.
    pub config: Config,
    /// The start of the connector, in seconds since 1970.
    pub begun: u32,
}

/// One customer's call.
pub struct Call {
    shared: Arc<Shared>,
    /// The contact's id.
    contact: String,
    arrival: Arrival,
    customer: Customer,
    standing: Standing,
    awaits: Awaits,
    course: Course,
    /// The queue that has refused callbacks.
    no_callback: Option<String>,
    /// The agent's phone that rings or talks.
    leg: Option<Leg>,
    /// The last offer, for agents without a phone on the roster: its token, the agent and the city.
    offered: Option<(u64, String, String)>,
    /// Offers that the cluster has named, and whose events have not arrived, with their contacts.
    unheard: BTreeMap<u64, String>,
    /// Questions to colleagues, by contact.
    consults: BTreeMap<String, Consult>,
    /// The phone of a colleague who was asked and may get the customer. After a conference, the two
    /// talk already.
    spare: Option<Leg>,
    /// Supervisors who listen.
    listeners: Vec<Listener>,
    recording: Recording,
    /// What Asterisk has of the call.
    there: There,
    /// Requests that end lines, or return them to the dial plan. They follow when the lines are out
    /// of their bridge.
    over: Vec<Request>,
    /// The number of bridges and announcements so far, so that no id is used twice.
    made: u32,
    acts: Vec<Act>,
}

impl Call {
    fn new(shared: Arc<Shared>, contact: &str, arrival: Arrival, customer: Customer) -> Self {
        Self {
            shared,
            contact: contact.to_owned(),
            arrival,
            customer,
            standing: Standing::Unknown,
            awaits: Awaits::Nothing,
            course: Course::Waits,
            no_callback: None,
            leg: None,
            offered: None,
            unheard: BTreeMap::new(),
            consults: BTreeMap::new(),
            spare: None,
            listeners: Vec::new(),
            recording: Recording::default(),
            there: There::default(),
            over: Vec::new(),
            made: 0,
            acts: Vec::new(),
        }
    }

    /// The contact's id.
    pub fn contact(&self) -> &str {
        &self.contact
    }

    /// Takes the actions to be carried out.
    pub fn acts(&mut self) -> Vec<Act> {
        self.arrange();
        std::mem::take(&mut self.acts)
    }

    /// Has the call forgotten after its last requests.
    fn finish(&mut self) {
        self.arrange();
        self.acts.push(Act::Forget);
    }

    /// The offer by which customer and agent talk.
    pub fn talks_by(&self) -> Option<u64> {
        self.leg.as_ref().filter(|leg| leg.was_connected()).map(|leg| leg.token)
    }

    /// Whether the conversation is over when this line ends: it is the line of the agent who has the
    /// customer, and who does not pass them on.
    pub fn ends_with(&self, line: &str) -> bool {
        let has_customer = |leg: &Leg| leg.channel == line && leg.was_connected();
        let stays = |leg: &Leg| !matches!(leg.passing, Passing::Asked | Passing::Refused);
        self.leg.as_ref().is_some_and(|leg| has_customer(leg) && stays(leg))
    }

    /// Whether the agent's phone on this line is at another city's telephone system.
    pub fn has_far_phone(&self, line: &str) -> bool {
        self.leg.as_ref().is_some_and(|leg| leg.channel == line && leg.place == Place::Far)
    }

    /// Whether the caller is on the line from this phone or trunk.
    pub fn is_from(&self, endpoint: &str) -> bool {
        matches!(self.customer, Customer::Here { .. }) && self.arrival.endpoint == endpoint
    }

    fn ask(&mut self, request: Request) {
        self.acts.push(Act::Ask(request, Asked::Nothing));
    }

    fn ask_and_hear(&mut self, request: Request, asked: Asked) {
        self.acts.push(Act::Ask(request, asked));
    }

    fn tell(&mut self, command: Command) {
        self.acts.push(Act::Tell(command));
    }

    fn wake(&mut self, after: Duration, alarm: Alarm) {
        self.acts.push(Act::Wake(after, alarm));
    }

    /// A new id for a bridge or an announcement. Reused ids have crashed Asterisk
    /// (asterisk/asterisk#211).
    fn new_id(&mut self, what: &str) -> String {
        self.made += 1;
        format!("qc-{what}-{}-{}", self.contact, self.made)
    }

    // -- What the cluster says --------------------------------------------------------------------------

    /// Handles an event of this contact, or of a question about it.
    pub fn happened(&mut self, contact: &str, event: Happened) {
        self.is_heard(&event);
        if contact != self.contact {
            return self.consult_happened(contact, event);
        }
        // Any event shows that the cluster has the contact.
        if !self.standing.is_in() {
            self.came_in();
        }
        match event {
            Happened::Offered(offered) => {
                self.arrival.queue = offered.queue;
                self.offered = Some((offered.token, offered.agent, offered.site));
            }
            Happened::Ring(ring) => {
                let stored::contact_event::Ring { token, agent, phone, answers } = ring;
                if let Some(phone) = phone {
                    self.ring(token, &agent, &phone, answers);
                }
            }
            Happened::Accepted(accepted) => self.accepted(accepted.token, &accepted.agent),
            Happened::OfferEnded(ended) => {
                self.offer_ended(ended.token, causes::shown(ended.end()))
            }
            Happened::Queued(_) => {
                self.drop_spare();
                self.end_questions();
            }
            Happened::Connected(_) => self.is_known_as_served(),
            Happened::Held(_) => self.hold(),
            Happened::Retrieved(_) => self.retrieve(),
            Happened::Transferred(_) => self.passed_on(),
            Happened::WrapUpStarted(agent) => self.agent_is_done(&agent),
            Happened::BecameCallback(_) => self.becomes_callback(),
            // A customer who picked up after the time to connect them does not wait for the next
            // call on the line.
            Happened::ScheduledUntilMs(_) if self.line().is_some() => self.becomes_callback(),
            Happened::ConsultStarted(consult) => self.consult_started(consult),
            Happened::ConferenceStarted(question) => self.confer(&question),
            Happened::Muted(is_muted) => self.mute(contact, is_muted),
            Happened::RecordingAsked(on) => self.asked_to_record(on),
            Happened::PassedOut(passed_out) => self.leaves_the_house(&passed_out.number),
            Happened::Overheard(overheard) => self.overheard(overheard),
            Happened::Closed(record) => self.closed(record.outcome()),
            _ => {}
        }
    }

    /// The contact is closed.
    fn closed(&mut self, outcome: stored::Outcome) {
        use stored::Outcome as O;
        // The agent or this connector was away for long, and the two still talk.
        if matches!(outcome, O::Orphaned | O::Withdrawn | O::LostIngress) && self.outlives_contact()
        {
            return;
        }
        if outcome == O::LostIngress && !self.has_talked() && self.enters_anew() {
            return;
        }
        let word = match outcome {
            O::Handled | O::Orphaned | O::Cut => "handled",
            O::TurnedAwayClosed | O::Flushed => "closed",
            O::TurnedAwayFull | O::WaitedTooLong => "full",
            _ => "over",
        };
        self.drop_agents();
        self.let_go(word);
        self.finish();
    }

    /// Wrap-up begins: the agent or the customer has ended the conversation. This event also
    /// follows a transfer, when the agent's phone is no longer here.
    fn agent_is_done(&mut self, agent: &str) {
        // After a restart, the agent of the phone may be unknown.
        let is_theirs = |leg: &Leg| leg.agent == agent || leg.agent.is_empty();
        if self.leg.as_ref().is_some_and(|leg| is_theirs(leg) && leg.was_connected()) {
            self.drop_agents();
            self.let_go("handled");
        }
    }

    /// The agent has transferred the customer, who hears music until the next agent has them. That
    /// may be the consulted colleague.
    fn passed_on(&mut self) {
        self.tell_phone(true);
        self.keep_spare();
        self.drop_leg(NORMAL);
    }

    /// Ends the lines to all agents, and to supervisors who listen to them.
    fn drop_agents(&mut self) {
        self.drop_spare();
        self.drop_leg(ANSWERED_ELSEWHERE);
        self.end_questions();
        self.drop_listeners();
    }

    /// The agent has transferred the customer to an outside number. The dial plan calls it, unless
    /// somebody there is being consulted.
    pub fn leaves_the_house(&mut self, number: &str) {
        self.tell_phone(true);
        if self.stays_with_outsider(number) {
            return;
        }
        self.drop_agents();
        if let Some(line) = self.line() {
            self.ask(Request::set(&line, "QC_TRANSFER", number));
            // If nobody has that number, the dial plan returns the caller.
            let queue = self.arrival.queue.clone();
            self.ask(Request::set(&line, "QC_QUEUE", &queue));
        }
        self.let_go("transfer");
    }

    /// Like [`leaves_the_house`](Self::leaves_the_house), for a number that the cluster does not
    /// know. For the cluster, the agent has ended the call.
    pub fn leaves_unnoticed(&mut self, number: &str) {
        let Some(token) = self.leg.as_ref().map(|leg| leg.token) else { return };
        let contact = self.contact.clone();
        self.acts.push(Act::Work(WorkCommand::End(work::End { contact, token })));
        self.leaves_the_house(number);
    }

    /// Handles an alarm.
    pub fn handle_alarm(&mut self, alarm: Alarm) {
        match alarm {
            Alarm::Arriving => self.arrives_slowly(),
            Alarm::Announce(count) => self.time_to_announce(count),
            Alarm::Silent(token) => self.is_silent(token),
            Alarm::Unheard(token) => self.was_not_told(token),
            Alarm::PassedOn(token) => self.not_passed_on(token),
            Alarm::Refused(token) => self.keeps_customer(token),
            Alarm::Parted => self.not_parted(),
            Alarm::Music => self.end_music_again(),
            Alarm::Beep(count) => self.beep_now(count),
        }
    }

    /// The lines to phones of agents, and of people who are asked.
    fn legs(&self) -> impl Iterator<Item = &Leg> {
        let asked = self.consults.values().filter_map(|consult| consult.leg.as_ref());
        self.leg.iter().chain(&self.spare).chain(asked).filter(|leg| !leg.is_over())
    }

    /// The lines of offers, each with its contact: this one, or a question about it.
    fn offers(&self) -> impl Iterator<Item = (&str, &Leg)> {
        let own = self.leg.iter().map(|leg| (self.contact.as_str(), leg));
        let asked = self.consults.iter();
        own.chain(asked.filter_map(|(id, asked)| Some((id.as_str(), asked.leg.as_ref()?))))
    }

    fn legs_mut(&mut self) -> impl Iterator<Item = &mut Leg> {
        let asked = self.consults.values_mut().filter_map(|consult| consult.leg.as_mut());
        self.leg.iter_mut().chain(&mut self.spare).chain(asked).filter(|leg| !leg.is_over())
    }

    fn leg_mut(&mut self, channel: &str) -> Option<&mut Leg> {
        self.legs_mut().find(|leg| leg.channel == channel)
    }
}

/// A phone that should ring and stays silent for this long is off, or its city is unreachable.
const SILENT_FOR: Duration = Duration::from_secs(3);

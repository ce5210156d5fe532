//! A site's simulated ingress, whose customers arrive, wait, abandon or are connected.

use std::collections::BTreeMap;
use std::iter::Peekable;
use std::mem;
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use acd::reply::{Reply, Verdict};
use client::{ClientError, Committed, Ingress, IngressNews, Timeline};
use futures::FutureExt;
use language::{received, refusal, tr};
use prost::Message;
use proto::api::v1::answer::Refused;
use proto::stored::v1 as stored;
use proto::stored::v1::contact_command::{BridgeFailed, Bridged, Command, HangUp, RequestCallback};
use proto::stored::v1::contact_event::{Accepted, Event};
use tokio::sync::watch;
use tokio::time::Instant;

use super::dice::Dice;
use super::plan::USER_AGENT_ID;
use super::reach::Reachability;
use super::shared_state::{Phase, SharedState};
use super::traffic::Customer;

/// Command timeout, long enough to span elections and node failures.
const PATIENCE: Duration = Duration::from_secs(30);
/// Number of sites to which the ingress keeps a stream.
const CONNECTED_SITES: usize = 2;
/// Range of the time a PBX takes to bridge a call, in milliseconds.
const BRIDGE_MS: (u64, u64) = (60, 240);
/// Fraction of bridge attempts that fail.
const BRIDGE_FAILURE_RATE: f64 = 0.01;
/// How long a customer waits for a callback.
const CALLBACK_PATIENCE: Duration = Duration::from_secs(60);
/// Range of the talk time with the user in the browser, in milliseconds. Long enough to explore the
/// workspace.
const USER_TALK_MS: (u64, u64) = (30_000, 60_000);
/// Number of distinct customers per site, who call repeatedly.
const CUSTOMERS: u64 = 200;
/// Hysteresis for the number of waiting customers: arrivals pause at the end of the range and
/// resume below its start. A partitioned site is counted separately from the others.
pub(super) const WAITING_WATERMARKS: Range<usize> = 11..15;
/// Retry delay for an arrival while arrivals are paused.
const PAUSED_RETRY_DELAY: Duration = Duration::from_millis(50);
/// Timeout for draining in-flight commands at shutdown, equal to the node's command timeout.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(10);

/// Contact attribute read by the desktop: the talk time in milliseconds.
pub(super) const TALK_MS: &str = "demo.talk-ms";
/// Contact attribute: the wrap-up time in milliseconds.
pub(super) const WRAP_UP_MS: &str = "demo.wrap-up-ms";
/// Contact attribute: "yes" if the customer ends the conversation.
pub(super) const CUSTOMER_ENDS: &str = "demo.customer-ends";
/// Contact attribute: "yes" if the agent puts the customer on hold midway.
pub(super) const HOLD: &str = "demo.hold";

/// The configuration of a site's ingress.
pub struct IngressPlan {
    pub city: String,
    /// The ingress principal.
    pub name: String,
    /// The reachable nodes.
    pub reach: Reachability,
    /// The random number generator.
    pub dice: Dice,
}

/// A customer's state, as known to the ingress.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum CustomerStage {
    Waiting,
    /// The ingress is bridging the customer to the agent of this offer.
    Connecting(u64),
    Talking,
}

struct TrackedCustomer {
    customer: Customer,
    came: Instant,
    stage: CustomerStage,
    /// Whether the cluster acknowledged the contact.
    is_in: bool,
    /// Whether the customer has hung up.
    has_left: bool,
    called_back: bool,
}

enum IngressTimer {
    Arrive,
    PatienceExpired(String),
    Bridge(String, u64),
    HangUp(String),
}

/// A site's running ingress.
pub struct Edge<A: Iterator> {
    city: String,
    reach: Reachability,
    ingress: Ingress,
    arrivals: Peekable<A>,
    /// Time base for arrivals, shifted by every pause.
    began: Instant,
    /// Whether arrivals are paused because too many customers are waiting.
    is_full: bool,
    is_present: bool,
    guests: BTreeMap<String, TrackedCustomer>,
    /// Customers set aside during island mode, whom only the cluster can serve.
    left: BTreeMap<String, TrackedCustomer>,
    timeline: Timeline<IngressTimer>,
    dice: Dice,
    shared: Arc<SharedState>,
}

impl<A: Iterator<Item = Customer> + Send> Edge<A> {
    pub fn new(plan: IngressPlan, arrivals: A, shared: Arc<SharedState>) -> Self {
        let IngressPlan { city, name, reach, dice } = plan;
        Self {
            city,
            ingress: Ingress::new(&name, reach.nodes(), CONNECTED_SITES, PATIENCE),
            reach,
            arrivals: arrivals.peekable(),
            began: Instant::now(),
            is_full: false,
            is_present: false,
            guests: BTreeMap::new(),
            left: BTreeMap::new(),
            timeline: Timeline::default(),
            dice,
            shared,
        }
    }

    /// Runs until the demo ends.
    pub async fn run(mut self, mut phase: watch::Receiver<Phase>) {
        let mut before = Phase::Opening;
        loop {
            let now = *phase.borrow_and_update();
            if now != before {
                match now {
                    Phase::Opening | Phase::Healing => {}
                    Phase::Open => {
                        self.began = Instant::now();
                        self.schedule_next_arrival();
                    }
                    Phase::Closing => self.timeline.clear(),
                    Phase::Over => break,
                }
                before = now;
            }
            tokio::select! {
                news = self.ingress.next() => self.on_ingress_event(news),
                () = self.reach.changed() => self.go_over(),
                () = self.timeline.wait() => {
                    if let Some(act) = self.timeline.due(Instant::now()) {
                        self.act(act);
                    }
                }
                changed = phase.changed() => {
                    if changed.is_err() {
                        break;
                    }
                }
            }
        }
        // Drain in-flight commands, so that the ledger has every acknowledgement.
        let drained = async {
            while self.ingress.pending() > 0 {
                let news = self.ingress.next().await;
                self.on_ingress_event(news);
            }
        };
        // Contacts still unacknowledged by then carry no guarantee.
        let _ = tokio::time::timeout(DRAIN_TIMEOUT, drained).await;
    }

    fn schedule_in(&mut self, after: Duration, act: IngressTimer) {
        self.timeline.note(Instant::now() + after, act);
    }

    fn schedule_next_arrival(&mut self) {
        if let Some(next) = self.arrivals.peek() {
            self.timeline.note(self.began + next.at, IngressTimer::Arrive);
        }
    }

    fn ask(&mut self, command: Command) {
        if self.ingress.ask(command).is_none() {
            self.shared.tell(tr!("demo-ingress-overloaded", city = self.city));
        }
    }

    /// Switches to a different set of nodes, taking all callers along.
    fn go_over(&mut self) {
        // Drain pending events from the old nodes, which belong to a different log.
        while let Some(news) = self.ingress.next().now_or_never() {
            self.on_ingress_event(news);
        }
        let was_island = self.reach.is_island();
        let nodes = self.reach.go_over();
        match (was_island, self.reach.is_island()) {
            (false, true) => self.suspend_cluster_contacts(),
            (true, false) => self.resume_cluster_contacts(),
            _ => {}
        }
        self.ingress.go_over(nodes);
    }

    /// Sets aside chats and earlier callbacks, which an island does not handle.
    fn suspend_cluster_contacts(&mut self) {
        let is_left = |guest: &TrackedCustomer| {
            guest.is_in && (guest.customer.kind.chat || guest.called_back)
        };
        let guests = mem::take(&mut self.guests).into_iter();
        (self.left, self.guests) = guests.partition(|(_, guest)| is_left(guest));
        self.left.keys().for_each(|contact| self.ingress.forget(contact));
    }

    /// Resumes tracking the customers that were set aside. The cluster reports their current state.
    fn resume_cluster_contacts(&mut self) {
        for (contact, guest) in mem::take(&mut self.left) {
            self.ingress.hold(&contact, None);
            self.schedule_in(
                guest.customer.patience,
                IngressTimer::PatienceExpired(contact.clone()),
            );
            self.guests.insert(contact, TrackedCustomer { stage: CustomerStage::Waiting, ..guest });
        }
    }

    // -- Customer actions -------------------------------------------------------------------------

    fn act(&mut self, act: IngressTimer) {
        match act {
            IngressTimer::Arrive => {
                let in_line = self.shared.ledger.in_line(|site| self.reach.is_with(site));
                self.is_full = in_line
                    >= if self.is_full { WAITING_WATERMARKS.start } else { WAITING_WATERMARKS.end };
                if self.is_full {
                    self.began += PAUSED_RETRY_DELAY;
                } else if let Some(customer) = self.arrivals.next()
                    && !(customer.kind.chat && self.reach.is_cut_off())
                {
                    self.arrive(customer);
                }
                self.schedule_next_arrival();
            }
            IngressTimer::PatienceExpired(contact) => self.on_patience_expired(&contact),
            IngressTimer::Bridge(contact, token) => self.bridge(&contact, token),
            IngressTimer::HangUp(contact) => {
                let is_talking = self
                    .guests
                    .get(&contact)
                    .is_some_and(|guest| guest.stage == CustomerStage::Talking);
                if is_talking {
                    self.ask(Command::HangUp(HangUp { contact }));
                }
            }
        }
    }

    fn arrive(&mut self, customer: Customer) {
        let contact = format!("{}-{}", self.city, customer.number);
        self.shared.ledger.comes(&contact, &self.city);
        let from = fake_phone_number(&self.city, customer.number);
        self.ask(Command::Enqueue(enqueue(&contact, from, &customer)));
        self.schedule_in(customer.patience, IngressTimer::PatienceExpired(contact.clone()));
        let guest = TrackedCustomer {
            customer,
            came: Instant::now(),
            stage: CustomerStage::Waiting,
            is_in: false,
            has_left: false,
            called_back: false,
        };
        self.guests.insert(contact, guest);
    }

    fn on_patience_expired(&mut self, contact: &str) {
        let Some(guest) = self.guests.get_mut(contact) else { return };
        if guest.stage != CustomerStage::Waiting {
            return;
        }
        let call_back = guest.customer.called_back && !guest.called_back;
        guest.has_left = !call_back;
        guest.called_back |= call_back;
        // An unacknowledged contact leaves as soon as it is acknowledged.
        if !guest.is_in {
            return;
        }
        self.leave_queue(contact);
    }

    /// Ends a customer's wait by hanging up or requesting a callback.
    fn leave_queue(&mut self, contact: &str) {
        let Some(guest) = self.guests.get(contact) else { return };
        let contact = contact.to_owned();
        if guest.has_left {
            return self.ask(Command::HangUp(HangUp { contact }));
        }
        self.schedule_in(CALLBACK_PATIENCE, IngressTimer::PatienceExpired(contact.clone()));
        self.ask(Command::RequestCallback(RequestCallback { contact, not_before_ms: None }));
    }

    fn bridge(&mut self, contact: &str, token: u64) {
        let stage = self.guests.get(contact).map(|guest| guest.stage);
        if stage != Some(CustomerStage::Connecting(token)) {
            return;
        }
        let contact = contact.to_owned();
        let fails = self.dice.happens(BRIDGE_FAILURE_RATE);
        self.ask(match fails {
            true => Command::BridgeFailed(BridgeFailed { contact, token }),
            false => Command::Bridged(Bridged { contact, token }),
        });
    }

    // -- Cluster events ---------------------------------------------------------------------------

    fn on_ingress_event(&mut self, news: IngressNews) {
        match news {
            IngressNews::Attached { .. } => {
                if !self.is_present {
                    self.is_present = true;
                    self.shared.is_present();
                }
            }
            IngressNews::Detached { endpoint, why, .. } => {
                let (who, why) = (&self.city, received(&why));
                self.shared.trouble(tr!("demo-client-error", who, endpoint, why));
            }
            IngressNews::Answered { command, result, .. } => self.answered(command, result),
            IngressNews::Happened { index, event } => {
                let index = self.reach.index(index);
                self.shared.failovers.record_index(index);
                if let Some(what) = event.event {
                    self.happened(index, &event.contact, what);
                }
            }
            IngressNews::Verdict { index, contact, verdict } => {
                self.shared.failovers.record_index(self.reach.index(index));
                self.on_verdict(&contact, verdict);
            }
        }
    }

    fn answered(&mut self, command: Command, result: Result<Committed, ClientError>) {
        if let Ok(done) = &result {
            self.shared.failovers.record_index(self.reach.index(done.index));
        }
        match (command, result) {
            (Command::Enqueue(enqueue), result) => self.on_enqueue_result(&enqueue.contact, result),
            (Command::Bridged(bridged), Ok(_)) => self.talk(&bridged.contact),
            // Other outcomes show up as events: a late hang-up, a stale token, or a callback
            // request racing with an offer.
            _ => {}
        }
    }

    fn on_enqueue_result(&mut self, contact: &str, result: Result<Committed, ClientError>) {
        match result {
            Ok(Committed { reply: Reply::TurnedAway { .. }, .. }) => {
                self.shared.ledger.acknowledged(contact);
                self.closed(contact, None);
            }
            Ok(_) => {
                self.shared.ledger.acknowledged(contact);
                let Some(guest) = self.guests.get_mut(contact) else { return };
                guest.is_in = true;
                if guest.stage == CustomerStage::Waiting && (guest.has_left || guest.called_back) {
                    self.leave_queue(contact);
                }
            }
            Err(error @ ClientError::Refused { .. }) => {
                let Refused { code, message, values, .. } = error.refusal().unwrap_or_default();
                let why = format!("{code}: {}", refusal(&code, &message, &values));
                self.shared.tell(tr!("demo-contact-rejected", contact, why));
                self.shared.ledger.mark_unacknowledged(contact);
                self.guests.remove(contact);
            }
            // The customer gets silence and hangs up. Report the hang-up in case the contact was
            // enqueued after all.
            Err(error) => {
                let why = error.to_string();
                self.shared.tell(tr!("demo-contact-failed", contact, why = received(&why)));
                self.shared.ledger.mark_unacknowledged(contact);
                self.guests.remove(contact);
                self.ask(Command::HangUp(HangUp { contact: contact.to_owned() }));
            }
        }
    }

    fn happened(&mut self, index: u64, contact: &str, what: Event) {
        match what {
            Event::Offered(offered) => {
                self.shared.ledger.had(contact, offered.token, index);
                self.shared.ledger.rings(contact, true);
            }
            Event::Accepted(accepted) => {
                self.shared.ledger.had(contact, accepted.token, index);
                self.accepted(contact, &accepted);
            }
            Event::Connected(connected) => {
                self.shared.ledger.had(contact, connected.token, index);
                self.talk(contact);
            }
            Event::OfferEnded(_) => self.resume_waiting(contact),
            Event::Closed(record) => {
                if record.answered_ms.is_some() {
                    self.shared.ledger.answered(contact);
                }
                let outcome = stored::Outcome::try_from(record.outcome).ok();
                self.closed(contact, outcome);
            }
            _ => {}
        }
    }

    /// Applies the cluster's verdict on a contact after events may have been missed.
    fn on_verdict(&mut self, contact: &str, verdict: Verdict) {
        let stage = self.guests.get(contact).map(|guest| guest.stage);
        if verdict == Verdict::Waiting {
            self.shared.ledger.rings(contact, false);
        }
        match verdict {
            Verdict::Waiting if stage != Some(CustomerStage::Waiting) => {
                self.resume_waiting(contact)
            }
            Verdict::Waiting => {}
            Verdict::WithAgent(token) => {
                let is_known =
                    [CustomerStage::Talking, CustomerStage::Connecting(token.0)].map(Some);
                // If the offer has not been accepted yet, this is rejected and an event will report
                // the acceptance.
                if !is_known.contains(&stage) {
                    self.connect(contact, token.0, false);
                }
            }
            // The outcome was missed, but the ingress knows whether the customer hung up.
            Verdict::Closed => {
                let has_left = self.guests.get(contact).is_some_and(|guest| guest.has_left);
                self.closed(contact, has_left.then_some(stored::Outcome::Abandoned));
            }
            Verdict::NotYours => {
                self.guests.remove(contact);
            }
            // Keep the contact in the ledger, since the cluster should know it.
            Verdict::Unknown => {
                self.guests.remove(contact);
                self.shared.tell(tr!("demo-contact-unknown", contact));
            }
        }
    }

    fn accepted(&mut self, contact: &str, Accepted { token, agent }: &Accepted) {
        let Some(guest) = self.guests.get_mut(contact) else {
            // This is a consultation with a colleague.
            let contact = contact.to_owned();
            return self.ask(Command::Bridged(Bridged { contact, token: *token }));
        };
        if agent == USER_AGENT_ID {
            let (low, high) = USER_TALK_MS;
            guest.customer.talk = self.dice.between(low, high);
            guest.customer.customer_ends = true;
        }
        self.connect(contact, *token, true);
    }

    fn connect(&mut self, contact: &str, token: u64, takes_time: bool) {
        let Some(guest) = self.guests.get_mut(contact) else { return };
        guest.stage = CustomerStage::Connecting(token);
        let after = match takes_time {
            true => self.dice.between(BRIDGE_MS.0, BRIDGE_MS.1),
            false => Duration::ZERO,
        };
        self.schedule_in(after, IngressTimer::Bridge(contact.to_owned(), token));
    }

    fn talk(&mut self, contact: &str) {
        let Some(guest) = self.guests.get_mut(contact) else { return };
        if guest.stage == CustomerStage::Talking {
            return;
        }
        guest.stage = CustomerStage::Talking;
        self.shared.ledger.answered(contact);
        if guest.customer.customer_ends {
            let after = guest.customer.talk;
            self.schedule_in(after, IngressTimer::HangUp(contact.to_owned()));
        }
    }

    fn resume_waiting(&mut self, contact: &str) {
        let Some(guest) = self.guests.get_mut(contact) else { return };
        if guest.stage == CustomerStage::Talking {
            return;
        }
        guest.stage = CustomerStage::Waiting;
        self.shared.ledger.rings(contact, false);
        // A customer whose patience has run out leaves now.
        if !guest.called_back && guest.came.elapsed() > guest.customer.patience {
            self.on_patience_expired(contact);
        }
    }

    fn closed(&mut self, contact: &str, outcome: Option<stored::Outcome>) {
        self.guests.remove(contact);
        self.shared.ledger.closed(contact, outcome);
    }
}

/// Returns a fictitious phone number. Real subscriber numbers in these cities never start with 0.
fn fake_phone_number(city: &str, customer: u64) -> String {
    let code = match city {
        "kyiv" => 44,
        "lviv" => 32,
        _ => 56,
    };
    format!("+380{code}{:07}", customer % CUSTOMERS)
}

fn enqueue(contact: &str, from: String, customer: &Customer) -> stored::Enqueue {
    let ms = |duration: Duration| duration.as_millis().to_string();
    let mut items = vec![
        attribute("from", from),
        attribute(TALK_MS, ms(customer.talk)),
        attribute(WRAP_UP_MS, ms(customer.wrap_up)),
    ];
    for (name, is_so) in [(CUSTOMER_ENDS, customer.customer_ends), (HOLD, customer.hold)] {
        if is_so {
            items.push(attribute(name, "yes".to_owned()));
        }
    }
    let channel = match customer.kind.chat {
        true => stored::Channel::Chat,
        false => stored::Channel::Voice,
    };
    let english = stored::Requirement { skill: "english".to_owned(), level: 5 };
    stored::Enqueue {
        contact: contact.to_owned(),
        queue: customer.kind.queue.to_owned(),
        channel: channel.into(),
        priority: u32::from(customer.gold),
        requirements: if customer.english { vec![english] } else { Vec::new() },
        attributes: stored::Attributes { items }.encode_to_vec().into(),
        ..stored::Enqueue::default()
    }
}

fn attribute(name: &str, value: String) -> stored::Attribute {
    stored::Attribute { name: name.to_owned(), value }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::demo::reach::CutOff;
    use crate::demo::traffic::Arrivals;

    fn edge(cut_off: watch::Receiver<Option<CutOff>>) -> Edge<Arrivals> {
        let plan = IngressPlan {
            city: "kyiv".into(),
            name: "edge-kyiv".into(),
            reach: Reachability::new("kyiv", Vec::new(), cut_off),
            dice: Dice::new(1, 1),
        };
        Edge::new(plan, Arrivals::new(7, 0), Arc::default())
    }

    fn arrive(edge: &mut Edge<Arrivals>) {
        let customer = edge.arrivals.next().expect("a customer arrives");
        edge.arrive(customer);
    }

    #[tokio::test]
    async fn browser_agent_gets_long_calls_and_can_consult() {
        let accepted =
            |agent: &str| Event::Accepted(Accepted { token: 7, agent: agent.to_owned() });
        let mut edge = edge(watch::channel(None).1);
        arrive(&mut edge);
        edge.happened(1, "kyiv-1", accepted(USER_AGENT_ID));
        let customer = &edge.guests["kyiv-1"].customer;
        assert!(customer.customer_ends && customer.talk >= Duration::from_secs(30));

        let asked = edge.ingress.pending();
        edge.happened(2, "a-question", accepted("olena"));
        assert_eq!(edge.ingress.pending(), asked + 1, "the two are connected");
    }

    #[tokio::test]
    async fn chats_and_callbacks_stay_with_cluster_in_island_mode() {
        let (line, cut_off) = watch::channel(None);
        let mut edge = edge(cut_off);
        (0..30).for_each(|_| arrive(&mut edge));
        for (at, guest) in edge.guests.values_mut().enumerate() {
            guest.is_in = true;
            guest.called_back = at == 0;
        }
        let called_back = edge.guests.keys().next().cloned().expect("a customer arrived");
        let is_held = |edge: &Edge<Arrivals>| edge.ingress.held() == edge.guests.len();

        for island in [None, Some(Vec::new())] {
            line.send_replace(Some(CutOff { city: "kyiv".into(), island }));
            edge.go_over();
        }
        let chats = edge.left.values().filter(|guest| guest.customer.kind.chat).count();
        assert!(chats > 0 && edge.left.contains_key(&called_back), "{:?}", edge.left.keys());
        assert!(!edge.guests.is_empty() && is_held(&edge));
        assert!(edge.guests.values().all(|guest| !guest.customer.kind.chat));

        line.send_replace(None);
        edge.go_over();
        assert!(edge.left.is_empty() && edge.guests.len() == 30 && is_held(&edge));
    }
}

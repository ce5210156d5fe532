//! A site's simulated ingress, whose customers arrive, wait, abandon or are connected.

mod campaign;
mod controls;
mod site_loss;

use std::collections::BTreeMap;
use std::iter::Peekable;
use std::mem;
use std::sync::Arc;
use std::time::Duration;

use acd::reply::{Reply, Verdict};
use client::{Client, ClientError, Committed, Ingress, IngressUpdate, Timeline};
use futures::FutureExt;
use i18n::{localise_received, refusal, tr};
use proto::api::v1::answer::Refused;
use proto::stored::v1 as stored;
use proto::stored::v1::contact_command::{BridgeFailed, Bridged, Command, HangUp, RequestCallback};
use proto::stored::v1::contact_event::{Accepted, Event};
use tokio::sync::{mpsc, watch};
use tokio::time::Instant;

use self::campaign::{CampaignCalls, is_attempt};
pub use self::site_loss::IngressControl;
use super::enqueue::{CUSTOMERS, enqueue};
use super::reachability::Reachability;
use crate::demo::scenario::plan::USER_AGENT_ID;
use crate::demo::scenario::rng::Rng;
use crate::demo::scenario::traffic::{Customer, fake_phone_number};
use crate::demo::tracking::shared_state::{Phase, SharedState};

/// The timeout of a simulated ingress's commands, long enough to span elections and node failures.
const COMMAND_TIMEOUT: Duration = Duration::from_secs(30);
/// Number of sites to which the ingress keeps a stream.
const CONNECTED_SITES: usize = 2;
/// Range of the time a PBX takes to bridge a call, in milliseconds.
const BRIDGE_MS: (u64, u64) = (60, 240);
/// Fraction of bridge attempts that fail.
const BRIDGE_FAILURE_RATE: f64 = 0.01;
/// How long a simulated customer waits for a callback.
const CALLBACK_PATIENCE: Duration = Duration::from_secs(60);
/// The minimum and maximum talk time of contacts answered by the demo's human user, in
/// milliseconds. Long enough to explore the agent workspace.
const USER_TALK_MS: (u64, u64) = (30_000, 60_000);
/// The number of waiting customers at which arrivals pause, as during an outage. A partitioned site
/// is counted separately from the others.
const WAITING_MAX: usize = 80;
/// The wait after which a customer no longer pauses arrivals, so that an unserved queue does not stop
/// the traffic of the others.
const BACKLOG_AGE_MAX: Duration = Duration::from_secs(10);
/// The delay before a simulated customer's arrival is retried while arrivals are paused because too
/// many are waiting.
const PAUSED_RETRY_DELAY: Duration = Duration::from_millis(50);
/// Timeout for draining in-flight commands at shutdown, equal to the node's command timeout.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(10);

/// The configuration of a site's ingress.
pub struct IngressPlan {
    pub site: String,
    /// The ingress principal.
    pub name: String,
    /// The reachable nodes.
    pub reachability: Reachability,
    /// The client that reports predictive lines. Without one, they time out.
    pub client: Option<Client>,
    /// The number of inbound agents at all sites, which sets the arrival rate.
    pub agents: u8,
    /// The random number generator.
    pub rng: Rng,
    /// Instructions from the fault injector.
    pub controls: mpsc::UnboundedReceiver<IngressControl>,
}

/// A customer's state, as known to the ingress.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum CustomerStage {
    Waiting,
    /// The ingress is bridging the customer to the agent who holds the offer with this token.
    Connecting(u64),
    Talking,
}

struct TrackedCustomer {
    customer: Customer,
    /// The customer's phone number.
    from: String,
    arrived_at: Instant,
    stage: CustomerStage,
    /// Whether the cluster acknowledged the contact.
    is_acknowledged: bool,
    /// Whether the customer has hung up.
    has_hung_up: bool,
    called_back: bool,
}

enum IngressTimer {
    Arrive,
    PatienceExpired(String),
    Bridge(String, u64),
    HangUp(String),
    DialResult(String),
}

/// A site's running ingress.
pub struct SimulatedIngress<A: Iterator> {
    site: String,
    reachability: Reachability,
    ingress: Ingress,
    arrivals: Peekable<A>,
    /// Time base for arrivals, shifted by every pause.
    time_base: Instant,
    agents: u8,
    is_present: bool,
    /// Whether the ingress is down together with its site.
    is_destroyed: bool,
    controls: mpsc::UnboundedReceiver<IngressControl>,
    customers: BTreeMap<String, TrackedCustomer>,
    /// The customers that only the cluster can serve, which are suspended during island mode.
    parked: BTreeMap<String, TrackedCustomer>,
    campaign: CampaignCalls,
    timeline: Timeline<IngressTimer>,
    rng: Rng,
    shared: Arc<SharedState>,
}

impl<A: Iterator<Item = Customer> + Send> SimulatedIngress<A> {
    pub fn new(plan: IngressPlan, arrivals: A, shared: Arc<SharedState>) -> Self {
        let IngressPlan { site, name, reachability, client, agents, rng, controls } = plan;
        Self {
            site,
            ingress: Ingress::new(&name, reachability.nodes(), CONNECTED_SITES, COMMAND_TIMEOUT),
            reachability,
            arrivals: arrivals.peekable(),
            time_base: Instant::now(),
            agents,
            is_present: false,
            is_destroyed: false,
            controls,
            customers: BTreeMap::new(),
            parked: BTreeMap::new(),
            campaign: CampaignCalls::new(client),
            timeline: Timeline::default(),
            rng,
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
                        self.time_base = Instant::now();
                        self.schedule_next_arrival();
                    }
                    Phase::Closing => self.timeline.clear(),
                    Phase::Over => break,
                }
                before = now;
            }
            tokio::select! {
                news = self.ingress.next() => self.on_ingress_event(news),
                () = self.reachability.changed() => self.switch_nodes(),
                Some(control) = self.controls.recv() => self.on_control(control),
                () = self.timeline.wait() => {
                    if let Some(timer) = self.timeline.due(Instant::now()) {
                        self.on_timer(timer);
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

    fn schedule_in(&mut self, after: Duration, timer: IngressTimer) {
        self.timeline.schedule(Instant::now() + after, timer);
    }

    fn schedule_next_arrival(&mut self) {
        if let Some(next) = self.arrivals.peek() {
            self.timeline.schedule(self.time_base + next.at, IngressTimer::Arrive);
        }
    }

    fn submit(&mut self, command: Command) {
        if self.ingress.ask(command).is_none() {
            self.shared.push_message(tr!("demo-ingress-overloaded", city = self.site));
        }
    }

    /// Reconnects the ingress to the nodes that are now reachable, moving all its callers to them.
    fn switch_nodes(&mut self) {
        // Drain pending events from the old nodes, which belong to a different log.
        while let Some(news) = self.ingress.next().now_or_never() {
            self.on_ingress_event(news);
        }
        let was_island = self.reachability.is_island();
        let nodes = self.reachability.switch_nodes();
        match (was_island, self.reachability.is_island()) {
            (false, true) => self.suspend_cluster_contacts(),
            (true, false) => self.resume_cluster_contacts(),
            _ => {}
        }
        self.ingress.switch_endpoints(nodes);
    }

    /// Sets aside chats and earlier callbacks, which an island does not handle.
    fn suspend_cluster_contacts(&mut self) {
        let is_left = |tracked: &TrackedCustomer| {
            tracked.is_acknowledged && (tracked.customer.kind.chat || tracked.called_back)
        };
        let guests = mem::take(&mut self.customers).into_iter();
        (self.parked, self.customers) = guests.partition(|(_, tracked)| is_left(tracked));
        self.parked.keys().for_each(|contact| self.ingress.forget(contact));
    }

    /// Resumes tracking the customers that were suspended during island mode. The cluster reports
    /// their current state.
    fn resume_cluster_contacts(&mut self) {
        for (contact, tracked) in mem::take(&mut self.parked) {
            self.ingress.hold(&contact, None);
            self.schedule_in(
                tracked.customer.patience,
                IngressTimer::PatienceExpired(contact.clone()),
            );
            self.customers
                .insert(contact, TrackedCustomer { stage: CustomerStage::Waiting, ..tracked });
        }
    }

    // -- Customer actions -------------------------------------------------------------------------

    fn on_timer(&mut self, timer: IngressTimer) {
        match timer {
            IngressTimer::Arrive => {
                let is_same_side = |site: &str| self.reachability.is_same_side(site);
                let in_line = self.shared.ledger.waiting_count(BACKLOG_AGE_MAX, is_same_side);
                if in_line >= WAITING_MAX {
                    self.time_base += PAUSED_RETRY_DELAY;
                } else if let Some(customer) = self.arrivals.next()
                    && !self.is_destroyed
                    && !(customer.kind.chat && self.reachability.is_partitioned())
                    && self.rng.chance(self.shared.surge.arrival_share(&customer, self.agents))
                {
                    self.arrive(customer);
                }
                self.schedule_next_arrival();
            }
            IngressTimer::PatienceExpired(contact) => self.on_patience_expired(&contact),
            IngressTimer::DialResult(contact) => self.on_dial_result(contact),
            IngressTimer::Bridge(contact, token) => self.bridge(&contact, token),
            IngressTimer::HangUp(contact) => {
                let is_talking = self
                    .customers
                    .get(&contact)
                    .is_some_and(|tracked| tracked.stage == CustomerStage::Talking);
                if is_talking {
                    self.submit(Command::HangUp(HangUp { contact }));
                }
            }
        }
    }

    fn arrive(&mut self, customer: Customer) {
        let contact = format!("{}-{}", self.site, customer.number);
        self.shared.ledger.record_arrival(&contact, &self.site);
        let from = fake_phone_number(&self.site, customer.number % CUSTOMERS);
        self.submit(Command::Enqueue(enqueue(&contact, from.clone(), &customer)));
        self.schedule_in(customer.patience, IngressTimer::PatienceExpired(contact.clone()));
        let tracked = TrackedCustomer {
            customer,
            from,
            arrived_at: Instant::now(),
            stage: CustomerStage::Waiting,
            is_acknowledged: false,
            has_hung_up: false,
            called_back: false,
        };
        self.customers.insert(contact, tracked);
    }

    fn on_patience_expired(&mut self, contact: &str) {
        let Some(tracked) = self.customers.get_mut(contact) else { return };
        if tracked.stage != CustomerStage::Waiting {
            return;
        }
        let call_back = tracked.customer.wants_callback && !tracked.called_back;
        tracked.has_hung_up = !call_back;
        tracked.called_back |= call_back;
        // An unacknowledged contact leaves as soon as it is acknowledged.
        if !tracked.is_acknowledged {
            return;
        }
        self.leave_queue(contact);
    }

    /// Ends a customer's wait by hanging up or requesting a callback.
    fn leave_queue(&mut self, contact: &str) {
        let Some(tracked) = self.customers.get(contact) else { return };
        let contact = contact.to_owned();
        if tracked.has_hung_up {
            return self.submit(Command::HangUp(HangUp { contact }));
        }
        self.schedule_in(CALLBACK_PATIENCE, IngressTimer::PatienceExpired(contact.clone()));
        self.submit(Command::RequestCallback(RequestCallback { contact, not_before_ms: None }));
    }

    fn bridge(&mut self, contact: &str, token: u64) {
        let stage = self.customers.get(contact).map(|tracked| tracked.stage);
        if stage != Some(CustomerStage::Connecting(token)) {
            return;
        }
        let contact = contact.to_owned();
        // A rescue callback is dialled only once, so a simulated failure would lose its caller.
        let fails =
            self.rng.chance(BRIDGE_FAILURE_RATE) && self.shared.rescue.caller(&contact).is_none();
        self.submit(match fails {
            true => Command::BridgeFailed(BridgeFailed { contact, token }),
            false => Command::Bridged(Bridged { contact, token }),
        });
    }

    // -- Cluster events ---------------------------------------------------------------------------

    fn on_ingress_event(&mut self, news: IngressUpdate) {
        match news {
            IngressUpdate::Attached { .. } => {
                if !self.is_present {
                    self.is_present = true;
                    self.shared.record_connection();
                }
            }
            IngressUpdate::Detached { endpoint, why, .. } => {
                let (who, why) = (&self.site, localise_received(&why));
                self.shared.record_error(tr!("demo-client-error", who, endpoint, why));
            }
            IngressUpdate::Answered { command, result, .. } => self.on_response(command, result),
            IngressUpdate::Happened { index, event } => {
                let index = self.reachability.cluster_index(index);
                self.shared.failovers.record_index(index);
                if let Some(what) = event.event {
                    self.on_contact_event(index, &event.contact, what);
                }
            }
            IngressUpdate::Verdict { index, contact, verdict } => {
                self.shared.failovers.record_index(self.reachability.cluster_index(index));
                self.on_verdict(&contact, verdict);
            }
        }
    }

    fn on_response(&mut self, command: Command, result: Result<Committed, ClientError>) {
        if let Ok(done) = &result {
            self.shared.failovers.record_index(self.reachability.cluster_index(done.index));
        }
        match (command, result) {
            (Command::Enqueue(enqueue), result) => self.on_enqueue_result(&enqueue.contact, result),
            (Command::Bridged(bridged), Ok(_)) if !is_attempt(&bridged.contact) => {
                self.shared.rescue.record_conversation(&bridged.contact, bridged.token);
                self.start_talking(&bridged.contact);
            }
            // Other outcomes show up as events: a late hang-up, a stale token, or a callback
            // request racing with an offer.
            _ => {}
        }
    }

    fn on_enqueue_result(&mut self, contact: &str, result: Result<Committed, ClientError>) {
        match result {
            Ok(Committed { reply: Reply::TurnedAway { .. }, .. }) => {
                self.shared.ledger.record_ack(contact);
                self.on_closed(contact, None);
            }
            Ok(_) => {
                self.shared.ledger.record_ack(contact);
                let Some(tracked) = self.customers.get_mut(contact) else { return };
                tracked.is_acknowledged = true;
                if tracked.stage == CustomerStage::Waiting
                    && (tracked.has_hung_up || tracked.called_back)
                {
                    self.leave_queue(contact);
                }
            }
            Err(error @ ClientError::Refused { .. }) => {
                let Refused { code, message, values, .. } = error.refusal().unwrap_or_default();
                let why = format!("{code}: {}", refusal(&code, &message, &values));
                self.shared.push_message(tr!("demo-contact-rejected", contact, why));
                self.shared.ledger.mark_unacknowledged(contact);
                self.customers.remove(contact);
            }
            // The customer gets silence and hangs up. Report the hang-up in case the contact was
            // enqueued after all.
            Err(error) => {
                let why = error.to_string();
                self.shared.push_message(tr!(
                    "demo-contact-failed",
                    contact,
                    why = localise_received(&why)
                ));
                self.shared.ledger.mark_unacknowledged(contact);
                self.customers.remove(contact);
                self.submit(Command::HangUp(HangUp { contact: contact.to_owned() }));
            }
        }
    }

    fn on_contact_event(&mut self, index: u64, contact: &str, what: Event) {
        if let Some(report) = controls::report_for(contact, &what) {
            self.submit(report);
        }
        match what {
            _ if is_attempt(contact) => self.on_attempt_event(contact, &what),
            Event::Offered(offered) => {
                self.adopt_callback(contact);
                self.shared.ledger.record_offer(contact, offered.token, index);
                self.shared.ledger.set_ringing(contact, true);
            }
            Event::Accepted(accepted) => {
                self.adopt_callback(contact);
                self.shared.ledger.record_offer(contact, accepted.token, index);
                self.on_accepted(contact, &accepted);
            }
            Event::Connected(connected) => {
                self.shared.rescue.record_conversation(contact, connected.token);
                self.shared.ledger.record_offer(contact, connected.token, index);
                self.start_talking(contact);
            }
            Event::OfferEnded(_) => self.resume_waiting(contact),
            Event::Transferred(_) => self.shared.rescue.record_transfer(contact),
            Event::Closed(record) => {
                if record.answered_ms.is_some() {
                    self.shared.ledger.record_answer(contact);
                }
                let outcome = stored::Outcome::try_from(record.outcome).ok();
                self.shared.rescue.record_end(contact, outcome);
                self.on_closed(contact, outcome);
            }
            _ => {}
        }
    }

    /// Reconciles a contact with the state that the cluster reports for it, after events may have
    /// been missed.
    fn on_verdict(&mut self, contact: &str, verdict: Verdict) {
        let stage = self.customers.get(contact).map(|tracked| tracked.stage);
        if verdict == Verdict::Waiting {
            self.shared.ledger.set_ringing(contact, false);
        }
        match verdict {
            _ if is_attempt(contact) => self.on_attempt_verdict(contact, verdict),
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
                let has_left =
                    self.customers.get(contact).is_some_and(|tracked| tracked.has_hung_up);
                self.on_closed(contact, has_left.then_some(stored::Outcome::Abandoned));
            }
            Verdict::NotYours => {
                self.customers.remove(contact);
            }
            // Keep the contact in the ledger, since the cluster should know it.
            Verdict::Unknown => {
                self.customers.remove(contact);
                self.shared.push_message(tr!("demo-contact-unknown", contact));
            }
        }
    }

    fn on_accepted(&mut self, contact: &str, Accepted { token, agent }: &Accepted) {
        let Some(tracked) = self.customers.get_mut(contact) else {
            // This is a consultation, an agent's outbound call or a callback from elsewhere.
            let contact = contact.to_owned();
            return self.submit(Command::Bridged(Bridged { contact, token: *token }));
        };
        if agent == USER_AGENT_ID {
            let (low, high) = USER_TALK_MS;
            tracked.customer.talk = self.rng.between(low, high);
            tracked.customer.customer_ends = true;
        }
        self.connect(contact, *token, true);
    }

    fn connect(&mut self, contact: &str, token: u64, takes_time: bool) {
        let Some(tracked) = self.customers.get_mut(contact) else { return };
        tracked.stage = CustomerStage::Connecting(token);
        let after = match takes_time {
            true => self.rng.between(BRIDGE_MS.0, BRIDGE_MS.1),
            false => Duration::ZERO,
        };
        self.schedule_in(after, IngressTimer::Bridge(contact.to_owned(), token));
    }

    fn start_talking(&mut self, contact: &str) {
        let Some(tracked) = self.customers.get_mut(contact) else { return };
        if tracked.stage == CustomerStage::Talking {
            return;
        }
        tracked.stage = CustomerStage::Talking;
        self.shared.ledger.record_answer(contact);
        if tracked.customer.customer_ends {
            let after = tracked.customer.talk;
            self.schedule_in(after, IngressTimer::HangUp(contact.to_owned()));
        }
    }

    fn resume_waiting(&mut self, contact: &str) {
        let Some(tracked) = self.customers.get_mut(contact) else { return };
        if tracked.stage == CustomerStage::Talking {
            return;
        }
        tracked.stage = CustomerStage::Waiting;
        self.shared.ledger.set_ringing(contact, false);
        // A customer whose patience has run out leaves now.
        if !tracked.called_back && tracked.arrived_at.elapsed() > tracked.customer.patience {
            self.on_patience_expired(contact);
        }
    }

    fn on_closed(&mut self, contact: &str, outcome: Option<stored::Outcome>) {
        self.customers.remove(contact);
        self.shared.ledger.record_close(contact, outcome);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::demo::floor::reachability::Partition;
    use crate::demo::scenario::traffic::Arrivals;

    fn test_ingress(partition: watch::Receiver<Option<Partition>>) -> SimulatedIngress<Arrivals> {
        let plan = IngressPlan {
            controls: mpsc::unbounded_channel().1,
            site: "kyiv".into(),
            name: "edge-kyiv".into(),
            reachability: Reachability::new("kyiv", Vec::new(), partition),
            client: None,
            agents: 60,
            rng: Rng::new(1, 1),
        };
        SimulatedIngress::new(plan, Arrivals::new(7, 0), Arc::default())
    }

    fn arrive(edge: &mut SimulatedIngress<Arrivals>) {
        let customer = edge.arrivals.next().expect("a customer arrives");
        edge.arrive(customer);
    }

    #[tokio::test]
    async fn browser_agent_gets_long_calls_and_can_consult() {
        let accepted =
            |agent: &str| Event::Accepted(Accepted { token: 7, agent: agent.to_owned() });
        let mut edge = test_ingress(watch::channel(None).1);
        arrive(&mut edge);
        edge.on_contact_event(1, "kyiv-1", accepted(USER_AGENT_ID));
        let customer = &edge.customers["kyiv-1"].customer;
        assert!(customer.customer_ends && customer.talk >= Duration::from_secs(30));

        let pending = edge.ingress.pending();
        edge.on_contact_event(2, "a-question", accepted("olena"));
        assert_eq!(edge.ingress.pending(), pending + 1, "the two are connected");
    }

    #[tokio::test]
    async fn chats_and_callbacks_stay_with_cluster_in_island_mode() {
        let (line, partition) = watch::channel(None);
        let mut edge = test_ingress(partition);
        (0..30).for_each(|_| arrive(&mut edge));
        for (at, tracked) in edge.customers.values_mut().enumerate() {
            tracked.is_acknowledged = true;
            tracked.called_back = at == 0;
        }
        let called_back = edge.customers.keys().next().cloned().expect("a customer arrived");
        let is_held =
            |edge: &SimulatedIngress<Arrivals>| edge.ingress.held() == edge.customers.len();

        for island in [None, Some(Vec::new())] {
            line.send_replace(Some(Partition { site: "kyiv".into(), island }));
            edge.switch_nodes();
        }
        let chats = edge.parked.values().filter(|tracked| tracked.customer.kind.chat).count();
        assert!(chats > 0 && edge.parked.contains_key(&called_back), "{:?}", edge.parked.keys());
        assert!(!edge.customers.is_empty() && is_held(&edge));
        assert!(edge.customers.values().all(|tracked| !tracked.customer.kind.chat));

        line.send_replace(None);
        edge.switch_nodes();
        assert!(edge.parked.is_empty() && edge.customers.len() == 30 && is_held(&edge));
    }
}

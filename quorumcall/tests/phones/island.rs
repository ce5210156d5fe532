//! A partitioned site serves its own callers in island mode, and each contact appears exactly once
//! after the merge.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::Receiver;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use client::Client;
use phone_lab::{Asterisk, AutoResponse, Call, Config, Dial, Phone, network, with_asterisk};
use serde_json::Value;
use tokio::task::JoinSet;
use tokio::time::{interval, sleep};

use crate::centre::{CENTRE, Centre, Connector};
use crate::cities::PATIENCE;
use crate::kyiv;
use crate::receiver::{Delivery, receiver};
use crate::recording::files;

const AGENTS: [&str; 3] = ["anna", "borys", "vira"];
const ISLAND: &str = r#"
[[site]]
id = "kyiv"
name = "kyiv"
island = "10s"
return_after = "1s"

[[site]]
id = "lviv"
name = "lviv"
island = "10s"

[[queue]]
id = "sales"
name = "Sales"
wrap_up = "10m"
recording = { share = 100, keep = "90d" }

[[agent]]
id = "maria"
name = "Maria"
home_site = "kyiv"
phone = "maria"
queues = { sales = 2 }

[[agent]]
id = "lena"
name = "Lena"
home_site = "lviv"
phone = "lena"
queues = { sales = 1 }
wrap_up = "0s"

[[disposition]]
id = "solved"
name = "Solved"
key = "1"
"#;
/// Enables HTTP, so that the connector's gateway also delivers webhooks.
const HTTP: &str = "[http]\nlisten = \"127.0.0.1:8080\"";
/// Maximum time from the partition until a new caller is answered, on top of the normal call set-up
/// time.
const SERVED_WITHIN: Duration = Duration::from_secs(15);
/// Minimum duration of the partition.
const CUT_FOR: Duration = Duration::from_secs(60);
/// Maximum time for an island to disappear after its site rejoins the cluster.
const GONE_WITHIN: Duration = Duration::from_secs(60);
/// Interval between calls. `TALKS_FOR` is their duration.
const CALL_EVERY: Duration = Duration::from_secs(2);
const TALKS_FOR: Duration = Duration::from_millis(500);
/// Duration of a link flap right after recovery. Too short for the site to be declared lost.
const FLAPS_FOR: Duration = Duration::from_secs(2);
/// Polling interval.
const LOOK_AGAIN: Duration = Duration::from_millis(50);
/// Tolerance for wait times: reports measure until the call is bridged, phones until audio arrives.
const HEARD_WITHIN: Duration = Duration::from_secs(3);

/// Ann stays on a call throughout. Oleh waits until an agent logs in on the island. Ivan calls Lviv
/// during the partition.
const ANN: &str = "+380441110001";
const OLEH: &str = "+380441110002";
const IVAN: &str = "+380321110003";

/// A call that an agent answered.
#[derive(Clone, Debug)]
struct Served {
    number: String,
    agent: String,
    called: Instant,
    answered: Instant,
    over: Instant,
}

/// Outcomes observed by the simulated callers.
#[derive(Default)]
struct Floor {
    served: Mutex<Vec<Served>>,
    is_closed: AtomicBool,
}

impl Floor {
    fn served(&self) -> Vec<Served> {
        self.served.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Waits for the first answered call among those placed after `since`.
    async fn until_served(&self, since: Instant) -> Served {
        let begun = Instant::now();
        loop {
            let served = self.served().into_iter().filter(|one| one.called > since);
            if let Some(first) = served.min_by_key(|one| one.answered) {
                return first;
            }
            assert!(begun.elapsed() < PATIENCE, "no caller was served");
            sleep(LOOK_AGAIN).await;
        }
    }
}

/// Places a call, waits for an agent, and talks briefly.
async fn call(phone: Arc<Phone>, floor: Arc<Floor>, number: String) {
    let call = phone.dial(Dial::to("600").from(number.as_str()));
    let agent = loop {
        assert!(!call.is_over(), "{number} was disconnected");
        let voices = call.hears().await;
        if let [voice] = voices.as_slice()
            && AGENTS.contains(&voice.as_str())
        {
            break voice.clone();
        }
        sleep(LOOK_AGAIN).await;
    };
    let answered = Instant::now();
    sleep(TALKS_FOR).await;
    call.until_hears(&agent).await;
    call.hang_up();
    call.until_over().await;
    let served = Served { number, agent, called: call.began(), answered, over: Instant::now() };
    floor.served.lock().unwrap_or_else(PoisonError::into_inner).push(served);
}

/// Generates calls until the floor is closed.
async fn let_them_call(phone: Arc<Phone>, floor: Arc<Floor>) -> JoinSet<()> {
    let (mut customers, mut next) = (JoinSet::new(), interval(CALL_EVERY));
    for number in 0..10_000 {
        next.tick().await;
        if floor.is_closed.load(Ordering::Relaxed) {
            break;
        }
        let number = format!("+38044200{number:04}");
        customers.spawn(call(phone.clone(), floor.clone(), number));
    }
    customers
}

/// Waits until no node has an island.
async fn until_no_island(centre: &Centre) {
    let identity = centre.identity("pbx-kyiv");
    let client = Client::new(&identity, &[], PATIENCE).expect("nodes");
    let begun = Instant::now();
    loop {
        let nodes = client.islands(Duration::from_secs(1)).await;
        if nodes.len() == 3 && nodes.iter().all(|(_, says)| says.island.is_none()) {
            return;
        }
        assert!(begun.elapsed() < GONE_WITHIN, "{nodes:?}");
        sleep(LOOK_AGAIN).await;
    }
}

/// Has Borys transfer a customer: a transfer to Lviv fails, and an attended transfer to Maria
/// succeeds. He then enters a disposition.
async fn pass_on(
    customer: &Call,
    boryss: &Call,
    [borys, maria]: [&Phone; 2],
    connector: &Connector,
) -> Call {
    boryss.transfer("lena").await;
    assert!(boryss.until_transferred().await >= 400, "the transfer target is unreachable");
    connector.until_says("this site is partitioned from the phone's site");
    customer.until_hears("borys").await;

    assert_eq!(maria.call("*45").until_over().await.code, 0);
    boryss.hold().await;
    customer.until_hears("music").await;
    let asks = borys.call("204");
    let asked = maria.next_incoming_call().await;
    asked.answer();
    asks.until_hears("maria").await;
    boryss.transfer_to(&asks).await;
    assert_eq!(boryss.until_transferred().await, 200);
    asked.until_over().await;
    boryss.until_over().await;
    let marias = maria.next_incoming_call().await;
    marias.answer();
    customer.until_hears("maria").await;
    wrap_up(borys, "*481").await;
    marias
}

/// Dials `keys` repeatedly until they end a wrap-up.
async fn wrap_up(phone: &Phone, keys: &str) {
    let begun = Instant::now();
    while phone.call(keys).until_over().await.code != 0 {
        assert!(begun.elapsed() < PATIENCE, "there is nothing to wrap up");
        sleep(LOOK_AGAIN).await;
    }
}

/// Waits until the webhook has received the closure of all `contacts`. Returns one contact ID per
/// event; redeliveries with the same event ID are ignored.
fn ended(events: &Receiver<Delivery>, contacts: &[String]) -> Vec<String> {
    let mut told = BTreeMap::new();
    while !contacts.iter().all(|contact| told.values().any(|told| told == contact)) {
        let delivery = events.recv_timeout(PATIENCE).expect("all events are delivered");
        let event = delivery.event();
        if event["type"] == "quorumcall.contact.closed" {
            let contact = event["subject"].as_str().expect("a contact").to_owned();
            told.insert(delivery.headers["webhook-id"].clone(), contact);
        }
    }
    let mut told: Vec<_> = told.into_values().collect();
    told.sort();
    told
}

/// Returns the wait time of a report row.
fn waited(contact: &Value) -> Duration {
    let time = |name: &str| contact[name].as_u64().expect("a time");
    Duration::from_millis(time("answered_ms") - time("arrived_ms"))
}

#[test]
fn island_serves_callers_and_reports_count_each_once() {
    with_asterisk(async || {
        let mut centre = Centre::with_lines("island", CENTRE);
        centre.apply(ISLAND);
        let kyiv = Asterisk::start(kyiv().phone("maria", "204"));
        let mut connector = centre.connect_with("kyiv", &kyiv, HTTP);
        let lviv =
            Asterisk::start(Config::new("lviv", 2).queue("601", "sales").phone("lena", "301"));
        let of_lviv = centre.connect_lviv(&lviv);
        let (lena, ivan) = (lviv.phone("lena"), lviv.caller("ivan"));
        let (at, events) = receiver();
        let url = format!("http://{at}/hook");
        let add = ["webhook", "add", "crm", "--url", &url, "--event", "contact.closed", "--yes"];
        centre.must(&[&add[..], &["--allow-address", "127.0.0.1"]].concat());
        let [anna, borys, vira] = AGENTS.map(|name| kyiv.phone(name));
        let maria = kyiv.phone("maria");
        let (ann, oleh) = (kyiv.caller("ann"), kyiv.caller("oleh"));
        vira.call("*45").until_over().await;
        centre.until_ready("vira");
        let talks = ann.dial(Dial::to("600").from(ANN));
        let viras = vira.next_incoming_call().await;
        viras.answer();
        talks.until_hears("vira").await;
        let waits = oleh.dial(Dial::to("601").from(OLEH));
        waits.until_hears("music").await;
        anna.react(AutoResponse::Answer);
        anna.call("*45").until_over().await;
        let (floor, customers) = (Arc::new(Floor::default()), Arc::new(kyiv.caller("customers")));
        let customers = tokio::spawn(let_them_call(customers, floor.clone()));
        let usual = floor.until_served(talks.began()).await;

        let cut = Instant::now();
        centre.cut_off();
        let first = floor.until_served(cut).await;
        let took = first.answered - cut;
        println!("the first new caller is answered {took:.1?} after the cut");
        assert!(took < SERVED_WITHIN + (usual.answered - usual.called), "{first:?}");
        // Borys logs in on the island and gets a caller who was waiting before the partition.
        borys.call("*45").until_over().await;
        let boryss = borys.next_incoming_call().await;
        boryss.answer();
        waits.until_hears("borys").await;
        let oleh_waited = waits.began().elapsed();
        let marias = pass_on(&waits, &boryss, [&borys, &maria], &connector).await;

        assert!(!files(&kyiv.recordings()).is_empty(), "the island records Oleh's call");

        // The quorum side serves its own callers, and none from Kyiv.
        assert_eq!(lena.call("*45").until_over().await.code, 0);
        let ivans = ivan.dial(Dial::to("601").from(IVAN));
        let lenas = lena.next_incoming_call().await;
        lenas.answer();
        ivans.until_hears("lena").await;

        let killed = Instant::now();
        centre.kill(1);
        connector.kill();
        centre.start_again(1);
        connector.start();
        let restarted = Instant::now();
        let first = floor.until_served(restarted).await;
        let took = first.answered - killed;
        println!("the first new caller is answered {took:.1?} after node and gateway were killed");
        assert!(took < SERVED_WITHIN + (usual.answered - usual.called), "{first:?}");
        talks.until_hears("vira").await;
        waits.until_hears("maria").await;

        floor.until_served(cut + CUT_FOR - CALL_EVERY).await;
        sleep(CUT_FOR.saturating_sub(cut.elapsed())).await;
        network::mend();
        floor.until_served(Instant::now()).await;
        centre.cut_off();
        sleep(FLAPS_FOR).await;
        network::mend();
        connector.until_says("site left island mode and rejoined the cluster");
        floor.until_served(Instant::now()).await;
        until_no_island(&centre).await;
        floor.is_closed.store(true, Ordering::Relaxed);
        let mut calls = customers.await.expect("customers call");
        while let Some(call) = calls.join_next().await {
            call.expect("a customer is served");
        }
        for (call, hears) in
            [(&talks, "vira"), (&viras, "ann"), (&waits, "maria"), (&marias, "oleh")]
        {
            call.until_hears(hears).await;
        }
        assert_eq!((vira.called(), maria.called()), (1, 2), "a phone in a call does not ring");
        ivans.until_hears("lena").await;
        assert_eq!(lena.called(), 1);
        assert!(!of_lviv.has_said("site is partitioned"), "the site never lost quorum");
        ivans.hang_up();
        lenas.until_over().await;
        talks.hang_up();
        waits.hang_up();
        viras.until_over().await;
        marias.until_over().await;
        wrap_up(&maria, "*48").await;
        centre.until_no_contact();

        let mut served = floor.served();
        served.sort_by_key(|one| one.answered);
        for pair in served.windows(2) {
            assert!(pair[0].over <= pair[1].answered, "Anna has two overlapping calls: {pair:?}");
        }
        let report = centre.report();
        let told = |contact: &Value, name: &str| contact[name].as_str().unwrap_or("–").to_owned();
        // A call that was answered and ended while the connector was down has no recorded agent.
        let unheard = served.iter().find(|one| one.answered < restarted && one.over > killed);
        let is_unheard =
            |customer: &str| unheard.is_some_and(|one: &Served| one.number == customer);
        let who = |contact: &Value| match told(contact, "customer") {
            customer if is_unheard(&customer) => (customer, "anna".to_owned()),
            customer => (customer, told(contact, "agent")),
        };
        let mut in_report: Vec<_> = report.iter().map(who).collect();
        let seen = served.iter().map(|one| (one.number.clone(), one.agent.clone()));
        let others = [(ANN, "vira"), (OLEH, "maria"), (IVAN, "lena")]
            .map(|(who, by)| (who.to_owned(), by.to_owned()));
        let mut seen: Vec<_> = seen.chain(others).collect();
        in_report.sort();
        seen.sort();
        assert_eq!(in_report, seen);
        for contact in &report {
            let customer = told(contact, "customer");
            if is_unheard(&customer) {
                continue;
            }
            assert_eq!(contact["outcome"], "handled", "{contact}");
            if let Some(one) = served.iter().find(|one| one.number == customer) {
                let longest = one.answered - one.called + HEARD_WITHIN;
                assert!(waited(contact) <= longest, "{one:?}: {contact}");
            }
            if customer == OLEH {
                assert!(waited(contact) + HEARD_WITHIN >= oleh_waited, "{contact}");
                assert_eq!(
                    contact["disposition"], "solved",
                    "the disposition is the one Borys entered: {contact}"
                );
                assert_ne!(contact["wrap_up_ms"], 0, "{contact}");
                assert!(contact["recording"].is_string(), "{contact}");
            }
        }
        let mut contacts: Vec<_> = report.iter().map(|one| told(one, "contact")).collect();
        contacts.sort();
        assert_eq!(ended(&events, &contacts), contacts, "a webhook receives each contact once");
    });
}

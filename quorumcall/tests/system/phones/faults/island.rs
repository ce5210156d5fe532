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

use crate::phones::calls::recording::recording_files;
use crate::phones::fixture::{Connector, DEFAULT_CENTRE_CONFIG, PhoneFixture};
use crate::phones::kyiv_config;
use crate::receiver::{Delivery, start_receiver};
use crate::sites::TEST_TIMEOUT;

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
/// Gateway settings that enable HTTP, so that the connector's gateway also delivers webhooks.
const HTTP_SETTINGS: &str = "[http]\nlisten = \"127.0.0.1:8080\"";
/// Minimum time for which the site stays partitioned in the island test.
const PARTITION_DURATION: Duration = Duration::from_secs(60);
/// Maximum time for an island to be merged and removed after its site rejoins the cluster.
const MERGE_TIMEOUT: Duration = Duration::from_secs(60);
/// Interval between the generated calls.
const CALL_INTERVAL: Duration = Duration::from_secs(2);
const TALK_TIME: Duration = Duration::from_millis(500);
/// How long the link fails again right after it has recovered. Too short for the site to be
/// declared lost.
const FLAP_DURATION: Duration = Duration::from_secs(2);
/// Interval between checks while the island test waits for a condition.
const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// Allowed difference between a reported wait time and the one that a phone observed. Reports
/// measure until the call is bridged, phones until audio arrives.
const WAIT_TOLERANCE: Duration = Duration::from_secs(3);

/// Phone number of Ann, the customer who stays on a call throughout the partition.
const ANN: &str = "+380441110001";
const OLEH: &str = "+380441110002";
const IVAN: &str = "+380321110003";

/// A call that an agent answered.
#[derive(Clone, Debug)]
struct ServedCall {
    number: String,
    agent: String,
    called: Instant,
    answered: Instant,
    ended: Instant,
}

/// Outcomes observed by the simulated callers.
#[derive(Default)]
struct CallLog {
    served: Mutex<Vec<ServedCall>>,
    is_closed: AtomicBool,
}

impl CallLog {
    fn served(&self) -> Vec<ServedCall> {
        self.served.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Waits for the first answered call among those placed after `since`.
    async fn wait_for_served(&self, since: Instant) -> ServedCall {
        let start = Instant::now();
        loop {
            let served = self.served().into_iter().filter(|one| one.called > since);
            if let Some(first) = served.min_by_key(|one| one.answered) {
                return first;
            }
            assert!(start.elapsed() < TEST_TIMEOUT, "no caller was served");
            sleep(POLL_INTERVAL).await;
        }
    }
}

/// Places a call, waits for an agent, and talks briefly.
async fn place_call(phone: Arc<Phone>, call_log: Arc<CallLog>, number: String) {
    let call = phone.dial(Dial::to("600").from(number.as_str()));
    let agent = loop {
        assert!(!call.has_ended(), "{number} was disconnected");
        let voices = call.audible_voices().await;
        if let [voice] = voices.as_slice()
            && AGENTS.contains(&voice.as_str())
        {
            break voice.clone();
        }
        sleep(POLL_INTERVAL).await;
    };
    let answered = Instant::now();
    sleep(TALK_TIME).await;
    call.until_hears(&agent).await;
    call.hang_up();
    call.until_ended().await;
    let served =
        ServedCall { number, agent, called: call.started_at(), answered, ended: Instant::now() };
    call_log.served.lock().unwrap_or_else(PoisonError::into_inner).push(served);
}

/// Generates calls at regular intervals until `call_log` is closed.
async fn generate_calls(phone: Arc<Phone>, call_log: Arc<CallLog>) -> JoinSet<()> {
    let (mut customers, mut next) = (JoinSet::new(), interval(CALL_INTERVAL));
    for number in 0..10_000 {
        next.tick().await;
        if call_log.is_closed.load(Ordering::Relaxed) {
            break;
        }
        let number = format!("+38044200{number:04}");
        customers.spawn(place_call(phone.clone(), call_log.clone(), number));
    }
    customers
}

/// Waits until no node has an island.
async fn wait_for_no_island(centre: &PhoneFixture) {
    let identity = centre.identity("pbx-kyiv");
    let client = Client::new(&identity, &[], TEST_TIMEOUT).expect("nodes");
    let start = Instant::now();
    loop {
        let nodes = client.islands(Duration::from_secs(1)).await;
        if nodes.len() == 3 && nodes.iter().all(|(_, status)| status.island.is_none()) {
            return;
        }
        assert!(start.elapsed() < MERGE_TIMEOUT, "{nodes:?}");
        sleep(POLL_INTERVAL).await;
    }
}

/// Makes the agent Borys transfer a customer while the site is partitioned: a transfer to Lviv
/// fails, and an attended transfer to Maria succeeds. Borys then enters a disposition.
async fn transfer_customer(
    customer: &Call,
    agent_leg: &Call,
    [borys, maria]: [&Phone; 2],
    connector: &Connector,
) -> Call {
    agent_leg.transfer("lena").await;
    assert!(agent_leg.until_transferred().await >= 400, "the transfer target is unreachable");
    connector.wait_for_log("this site is partitioned from the phone's site");
    customer.until_hears("borys").await;

    assert_eq!(maria.call("*45").until_ended().await.code, 0);
    agent_leg.hold().await;
    customer.until_hears("music").await;
    let consult_leg = borys.call("204");
    let consulted_leg = maria.next_incoming_call().await;
    consulted_leg.answer();
    consult_leg.until_hears("maria").await;
    agent_leg.attended_transfer(&consult_leg).await;
    assert_eq!(agent_leg.until_transferred().await, 200);
    consulted_leg.until_ended().await;
    agent_leg.until_ended().await;
    let marias = maria.next_incoming_call().await;
    marias.answer();
    customer.until_hears("maria").await;
    end_wrap_up(borys, "*481").await;
    marias
}

/// Dials the feature code `digits` repeatedly until that ends the agent's wrap-up.
async fn end_wrap_up(phone: &Phone, digits: &str) {
    let start = Instant::now();
    while phone.call(digits).until_ended().await.code != 0 {
        assert!(start.elapsed() < TEST_TIMEOUT, "there is nothing to wrap up");
        sleep(POLL_INTERVAL).await;
    }
}

/// Waits until the webhook has received the closure of all `contacts`. Returns one contact ID per
/// event; redeliveries with the same event ID are ignored.
fn wait_for_closures(events: &Receiver<Delivery>, contacts: &[String]) -> Vec<String> {
    let mut told = BTreeMap::new();
    while !contacts.iter().all(|contact| told.values().any(|told| told == contact)) {
        let delivery = events.recv_timeout(TEST_TIMEOUT).expect("all events are delivered");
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

/// Returns a contact's wait time from its row in the contact report.
fn wait_time(contact: &Value) -> Duration {
    let time = |name: &str| contact[name].as_u64().expect("a time");
    Duration::from_millis(time("answered_ms") - time("arrived_ms"))
}

#[test]
fn island_serves_callers_and_reports_count_each_once() {
    with_asterisk(async || {
        let mut centre = PhoneFixture::with_partitionable_links("island", DEFAULT_CENTRE_CONFIG);
        centre.apply(ISLAND);
        let kyiv = Asterisk::start(kyiv_config().phone("maria", "204"));
        let mut connector = centre.start_connector_with("kyiv", &kyiv, HTTP_SETTINGS);
        let lviv =
            Asterisk::start(Config::new("lviv", 2).queue("601", "sales").phone("lena", "301"));
        let of_lviv = centre.start_lviv_connector(&lviv);
        let (lena, ivan) = (lviv.phone("lena"), lviv.caller("ivan"));
        let (at, events) = start_receiver();
        let url = format!("http://{at}/hook");
        let add = ["webhook", "add", "crm", "--url", &url, "--event", "contact.closed", "--yes"];
        centre.must_succeed(&[&add[..], &["--allow-address", "127.0.0.1"]].concat());
        let [anna, borys, vira] = AGENTS.map(|name| kyiv.phone(name));
        let maria = kyiv.phone("maria");
        let (ann, oleh) = (kyiv.caller("ann"), kyiv.caller("oleh"));
        vira.call("*45").until_ended().await;
        centre.wait_until_ready("vira");
        let anns_call = ann.dial(Dial::to("600").from(ANN));
        let viras = vira.next_incoming_call().await;
        viras.answer();
        anns_call.until_hears("vira").await;
        let waits = oleh.dial(Dial::to("601").from(OLEH));
        waits.until_hears("music").await;
        anna.set_auto_response(AutoResponse::Answer);
        anna.call("*45").until_ended().await;
        let (floor, customers) = (Arc::new(CallLog::default()), Arc::new(kyiv.caller("customers")));
        let customers = tokio::spawn(generate_calls(customers, floor.clone()));
        floor.wait_for_served(anns_call.started_at()).await;

        let cut = Instant::now();
        centre.partition_kyiv();
        let first = floor.wait_for_served(cut).await;
        let took = first.answered - cut;
        println!("the first new caller is answered {took:.1?} after the cut");
        // Borys logs in on the island and gets a caller who was waiting before the partition.
        borys.call("*45").until_ended().await;
        let boryss = borys.next_incoming_call().await;
        boryss.answer();
        waits.until_hears("borys").await;
        let oleh_waited = waits.started_at().elapsed();
        let marias = transfer_customer(&waits, &boryss, [&borys, &maria], &connector).await;

        assert!(
            !recording_files(&kyiv.recordings_dir()).is_empty(),
            "the island records Oleh's call"
        );

        // The quorum side serves its own callers, and none from Kyiv.
        assert_eq!(lena.call("*45").until_ended().await.code, 0);
        let ivans = ivan.dial(Dial::to("601").from(IVAN));
        let lenas = lena.next_incoming_call().await;
        lenas.answer();
        ivans.until_hears("lena").await;

        let killed = Instant::now();
        centre.kill(1);
        connector.kill();
        centre.restart_node(1);
        connector.start();
        let restarted = Instant::now();
        let first = floor.wait_for_served(restarted).await;
        let took = first.answered - killed;
        println!("the first new caller is answered {took:.1?} after node and gateway were killed");
        anns_call.until_hears("vira").await;
        waits.until_hears("maria").await;

        floor.wait_for_served(cut + PARTITION_DURATION - CALL_INTERVAL).await;
        sleep(PARTITION_DURATION.saturating_sub(cut.elapsed())).await;
        network::heal();
        floor.wait_for_served(Instant::now()).await;
        centre.partition_kyiv();
        sleep(FLAP_DURATION).await;
        network::heal();
        connector.wait_for_log("site left island mode and rejoined the cluster");
        floor.wait_for_served(Instant::now()).await;
        wait_for_no_island(&centre).await;
        floor.is_closed.store(true, Ordering::Relaxed);
        let mut calls = customers.await.expect("customers call");
        while let Some(call) = calls.join_next().await {
            call.expect("a customer is served");
        }
        for (call, expected_voice) in
            [(&anns_call, "vira"), (&viras, "ann"), (&waits, "maria"), (&marias, "oleh")]
        {
            call.until_hears(expected_voice).await;
        }
        assert_eq!(
            (vira.incoming_count(), maria.incoming_count()),
            (1, 2),
            "a phone in a call does not ring"
        );
        ivans.until_hears("lena").await;
        assert_eq!(lena.incoming_count(), 1);
        assert!(!of_lviv.has_logged("site is partitioned"), "the site never lost quorum");
        ivans.hang_up();
        lenas.until_ended().await;
        anns_call.hang_up();
        waits.hang_up();
        viras.until_ended().await;
        marias.until_ended().await;
        end_wrap_up(&maria, "*48").await;
        centre.wait_for_no_contacts();

        let mut served = floor.served();
        served.sort_by_key(|one| one.answered);
        for pair in served.windows(2) {
            assert!(pair[0].ended <= pair[1].answered, "Anna has two overlapping calls: {pair:?}");
        }
        let report = centre.contact_report();
        let told = |contact: &Value, name: &str| contact[name].as_str().unwrap_or("–").to_owned();
        // A call that was answered and ended while the connector was down has no recorded agent.
        let unheard = served.iter().find(|one| one.answered < restarted && one.ended > killed);
        let is_unheard =
            |customer: &str| unheard.is_some_and(|one: &ServedCall| one.number == customer);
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
                let longest = one.answered - one.called + WAIT_TOLERANCE;
                assert!(wait_time(contact) <= longest, "{one:?}: {contact}");
            }
            if customer == OLEH {
                assert!(wait_time(contact) + WAIT_TOLERANCE >= oleh_waited, "{contact}");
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
        assert_eq!(
            wait_for_closures(&events, &contacts),
            contacts,
            "a webhook receives each contact once"
        );
    });
}

//! The replay of a webhook's rejected event, from the rejection to the receiver.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use client::{Client, Identity};
use http_api::{Backoff, deliver_webhooks};
use serde_json::Value;
use test_support::ClusterPermit;

use crate::http::bootstrap_for_http;
use crate::messaging::reads::receive;
use crate::receiver::start_selective_receiver;
use crate::world::{TEST_TIMEOUT, wait_until};

/// With a gateway's backoff, an event is skipped only after an hour.
const BACKOFF: Backoff =
    Backoff { initial: Duration::from_millis(20), max: Duration::from_millis(20) };

fn is_arrival(event: &Value, contact: &str) -> bool {
    event["type"] == "quorumcall.contact.enqueued" && event["subject"] == contact
}

#[test]
fn replay_delivers_a_rejected_event_and_clears_the_alarm() {
    let _turn = ClusterPermit::acquire_idle();
    let hooks = "[[principal]]\nid = \"hooks\"\nroles = [\"gateway\"]\n";
    let world = bootstrap_for_http("webhook-replay", hooks);
    let identity = world.data_path("gateway.identity");
    world.must_run(&["identity", "issue", "hooks", "--out", &identity.display().to_string()]);
    let rejected_contact = Arc::new(Mutex::new(String::new()));
    let (address, deliveries) = start_selective_receiver({
        let contact = rejected_contact.clone();
        move |delivery| !is_arrival(&delivery.event(), &contact.lock().unwrap())
    });
    let url = format!("http://{address}/hook");
    let add = ["webhook", "add", "crm", "--url", &url, "--event", "contact", "--yes"];
    world.must_run(&[&add[..], &["--allow-address", "127.0.0.1"]].concat());

    let runtime = tokio::runtime::Runtime::new().expect("threads");
    let _inside = runtime.enter();
    let identity = Arc::new(Identity::load(&identity).expect("an identity"));
    let client = Client::new(&identity, &[], TEST_TIMEOUT).expect("a node");
    let write = |customer: &str| runtime.block_on(receive(&client, "support", customer, "Hello"));
    let contact = write("olena").to_string();
    rejected_contact.lock().unwrap().clone_from(&contact);
    runtime.spawn(async { deliver_webhooks(identity, "kyiv", BACKOFF).await.expect("a node") });
    let mut deliveries = std::iter::repeat_with(|| deliveries.recv_timeout(TEST_TIMEOUT).unwrap());
    let first = deliveries.find(|it| is_arrival(&it.event(), &contact)).expect("endless");

    // A rejection counts only if the receiver has accepted another event since the last.
    for (n, delivery) in deliveries.by_ref().enumerate() {
        let event = delivery.event();
        if event["type"] == "quorumcall.webhook.events-missed" {
            break;
        }
        assert!(n < 1_000, "the event is never skipped");
        if is_arrival(&event, &contact) {
            write(&format!("customer-{n}"));
        }
    }
    let has_alarm = || {
        let listed = world.run_as_operator(&["alarm", "list", "-o", "json"]);
        String::from_utf8_lossy(&listed.stdout).contains("webhook-rejected:crm")
    };
    wait_until("the alarm is raised", has_alarm);

    rejected_contact.lock().unwrap().clear();
    world.must_run(&["webhook", "replay", "crm", "--yes"]);
    let replayed = deliveries.find(|it| is_arrival(&it.event(), &contact)).expect("endless");
    assert_eq!(replayed.headers["webhook-id"], first.headers["webhook-id"]);
    assert_eq!(replayed.event(), first.event());
    wait_until("the alarm clears", || !has_alarm());
}

//! Kyiv's callers are served during partial partitions, and after outages that are too short for island mode.

use std::net::Ipv4Addr;
use std::time::{Duration, Instant};

use client::Client;
use phone_lab::{Asterisk, Phone, network, with_asterisk};
use proto::api::v1 as api;
use proto::stored::v1::site_state::State;
use serde_json::Value;
use tokio::time::sleep;

use crate::cities::TEST_TIMEOUT;
use crate::fixture::{CENTRE, PhoneFixture};
use crate::{connect_call, kyiv};

/// Time from a change of the network until a caller is connected, in addition to the time that a call usually takes.
const RECOVERY_BOUND: Duration = Duration::from_secs(15);
const LVIV: u64 = 2;
const DNIPRO: u64 = 3;
/// A source address that no cut affects.
const UNAFFECTED: Ipv4Addr = Ipv4Addr::new(127, 0, 110, 1);

/// Kyiv stays `returning` until an operator acts, and never starts an island within a test.
const SITES: &str = r#"
[[site]]
id = "kyiv"
name = "kyiv"
island = "1m"
return_after = "by-hand"

[[site]]
id = "lviv"
name = "lviv"
leader_priority = 90
"#;

/// Three sites with one node each, led from Lviv.
fn led_from_lviv(name: &str) -> PhoneFixture {
    let centre = PhoneFixture::with_links(name, CENTRE);
    centre.apply(SITES);
    let transfer = ["cluster", "transfer-leader", "--to-site", "lviv", "--yes", "--reason", "test"];
    let operator = centre.operator();
    operator.retry_until(&transfer, |output| output.status.success());
    operator.watch_until(&["cluster", "status", "--linearizable"], |json| json["leader"] == LVIV);
    centre
}

/// Waits until Kyiv's state, as committed by the quorum, matches.
async fn wait_for_kyiv_state(centre: &PhoneFixture, matches: fn(&State) -> bool) {
    let identity = centre.identity("pbx-lviv").from_address(UNAFFECTED.into());
    let client = Client::new(&identity, &[], TEST_TIMEOUT).expect("the identity lists nodes");
    let started = Instant::now();
    loop {
        let response = client.ask(api::GetClusterRequest { linearizable: true }).await;
        let sites = response.ok().and_then(|response| response.cluster).unwrap_or_default().sites;
        let site = sites.into_iter().find(|site| site.id == "kyiv");
        let state = site.and_then(|site| site.state?.state);
        if state.as_ref().is_some_and(matches) {
            return;
        }
        assert!(started.elapsed() < TEST_TIMEOUT, "Kyiv is still {state:?}");
        sleep(Duration::from_millis(100)).await;
    }
}

/// Makes one call that Anna answers, and returns when the caller first heard her.
async fn serve(caller: &Phone, anna: &Phone) -> Instant {
    let (call, answered) = connect_call(caller, anna, "anna").await;
    let connected = Instant::now();
    call.hang_up();
    answered.until_ended().await;
    connected
}

/// Logs Anna in and makes a call. Returns the time limit for a call after a change of the network.
async fn start_shift(centre: &PhoneFixture, caller: &Phone, anna: &Phone) -> Duration {
    // On a busy machine, an election can outlast one attempt.
    let started = Instant::now();
    while anna.call("*45").until_ended().await.code != 0 {
        assert!(started.elapsed() < TEST_TIMEOUT, "Anna cannot log in");
    }
    centre.wait_until_ready("anna");
    let dialled = Instant::now();
    let usual = serve(caller, anna).await - dialled;
    centre.wait_for_no_contacts();
    RECOVERY_BOUND + usual
}

#[test]
fn site_is_served_when_only_its_link_to_the_leader_is_down() {
    with_asterisk(async || {
        let centre = led_from_lviv("partial-partition");
        let kyiv = Asterisk::start(kyiv());
        let _connector = centre.connect("kyiv", &kyiv);
        let (anna, caller) = (kyiv.phone("anna"), kyiv.caller("ann"));
        let limit = start_shift(&centre, &caller, &anna).await;

        centre.partition_from(&[LVIV]);
        let cut = Instant::now();
        let waited = serve(&caller, &anna).await - cut;
        assert!(waited < limit, "connected {waited:?} after the partition");

        // Dnipro reaches both other sites, so it takes over despite Lviv's priority.
        wait_for_kyiv_state(&centre, |state| matches!(state, State::Returning(_))).await;
        let is_led_from_dnipro = |json: &Value| json["leader"] == DNIPRO;
        centre.operator().watch_until(&["cluster", "status"], is_led_from_dnipro);
        serve(&caller, &anna).await;
    });
}

#[test]
fn site_is_served_when_its_connector_reaches_a_quorum_and_its_node_does_not() {
    with_asterisk(async || {
        let centre = led_from_lviv("isolated-node");
        let kyiv = Asterisk::start(kyiv());
        let mut connector = centre.connect("kyiv", &kyiv);
        connector.reconfigure("identity = ", &format!("source = \"{UNAFFECTED}\"\nidentity = "));
        let (anna, caller) = (kyiv.phone("anna"), kyiv.caller("ann"));
        let limit = start_shift(&centre, &caller, &anna).await;

        centre.partition_kyiv();
        let cut = Instant::now();
        let waited = serve(&caller, &anna).await - cut;
        assert!(waited < limit, "connected {waited:?} after the partition");
        let log_in = kyiv.phone("borys").call("*45").until_ended().await;
        assert_eq!(log_in.code, 0, "a new session avoids the isolated node");

        // Anna's session returns to Kyiv, so that draining the other sites does not affect her.
        network::heal();
        wait_for_kyiv_state(&centre, |state| matches!(state, State::Returning(_))).await;
        let operator = centre.operator();
        let site_return = ["site", "return", "kyiv", "--yes", "--reason", "test"];
        operator.retry_until(&site_return, |output| output.status.success());
        operator.watch_until(&["site", "list"], |json| {
            let sites = json["sites"].as_array().map_or(&[][..], Vec::as_slice);
            sites.iter().any(|site| site["id"] == "kyiv" && site["agents_by_state"]["free"] == 2)
        });
        serve(&caller, &anna).await;
    });
}

#[test]
fn returning_site_serves_its_callers_after_a_short_outage() {
    with_asterisk(async || {
        let centre = led_from_lviv("short-outage");
        let kyiv = Asterisk::start(kyiv());
        let _connector = centre.connect("kyiv", &kyiv);
        let (anna, caller) = (kyiv.phone("anna"), kyiv.caller("ann"));
        let limit = start_shift(&centre, &caller, &anna).await;

        centre.partition_kyiv();
        wait_for_kyiv_state(&centre, |state| matches!(state, State::Lost(_))).await;
        network::heal();
        let healed = Instant::now();
        wait_for_kyiv_state(&centre, |state| matches!(state, State::Returning(_))).await;
        let waited = serve(&caller, &anna).await - healed;
        assert!(waited < limit, "connected {waited:?} after the network healed");
    });
}

//! Kyiv's callers are served during partial partitions, and after outages that are too short for
//! island mode.
//!
//! Each test prints its recovery time. The simulation checks the 15 s bound (invariant J7) on
//! virtual time.

use std::net::Ipv4Addr;
use std::time::{Duration, Instant};

use client::Client;
use phone_lab::{Asterisk, AutoResponse, Phone, network, with_asterisk};
use proto::api::v1 as api;
use proto::stored::v1::site_state::State;
use serde_json::Value;
use tokio::time::sleep;

use crate::phones::fixture::{DEFAULT_CENTRE_CONFIG, PhoneFixture};
use crate::phones::{connect_call, kyiv_config, log_in};
use crate::sites::TEST_TIMEOUT;

const KYIV: u64 = 1;
const LVIV: u64 = 2;
const DNIPRO: u64 = 3;
/// A client source address that no simulated partition affects.
const UNPARTITIONED_ADDRESS: Ipv4Addr = Ipv4Addr::new(127, 0, 110, 1);

/// Site configuration in which Kyiv stays `returning` until an operator returns it to service, and
/// never enters island mode.
const SITE_CONFIG: &str = r#"
[[site]]
id = "kyiv"
name = "kyiv"
island = "never"
return_after = "by-hand"

[[site]]
id = "lviv"
name = "lviv"
leader_priority = 90
"#;

/// Bootstraps three sites with one node each, with the leader in Lviv.
fn bootstrap_with_leader_in_lviv(name: &str) -> PhoneFixture {
    let centre = PhoneFixture::with_partitionable_links(name, DEFAULT_CENTRE_CONFIG);
    centre.apply(SITE_CONFIG);
    let transfer = ["cluster", "transfer-leader", "--to-site", "lviv", "--yes", "--reason", "test"];
    let operator = centre.operator();
    operator.retry_until(&transfer, |output| output.status.success());
    operator.watch_until(&["cluster", "status", "--linearizable"], |json| json["leader"] == LVIV);
    centre
}

/// Waits until the state of the Kyiv site, as committed by the quorum, satisfies `predicate`.
async fn wait_for_kyiv_state(centre: &PhoneFixture, predicate: fn(&State) -> bool) {
    let identity = centre.identity("pbx-lviv").from_address(UNPARTITIONED_ADDRESS.into());
    let client = Client::new(&identity, &[], TEST_TIMEOUT).expect("the identity lists nodes");
    let started = Instant::now();
    loop {
        let response = client.ask(api::GetClusterRequest { linearizable: true }).await;
        let sites = response.ok().and_then(|response| response.cluster).unwrap_or_default().sites;
        let site = sites.into_iter().find(|site| site.id == "kyiv");
        let state = site.and_then(|site| site.state?.state);
        if state.as_ref().is_some_and(predicate) {
            return;
        }
        assert!(started.elapsed() < TEST_TIMEOUT, "Kyiv is still {state:?}");
        sleep(Duration::from_millis(100)).await;
    }
}

/// Makes one call that the agent Anna answers, and returns the time at which the caller first heard
/// her.
async fn make_answered_call(caller: &Phone, anna: &Phone) -> Instant {
    // A session or stream that is replaced after a fault withdraws its offer, and Anna is rung again.
    anna.set_auto_response(AutoResponse::Answer);
    let call = caller.call("600");
    call.until_hears("anna").await;
    let (connected, answered) = (Instant::now(), anna.last_call());
    call.hang_up();
    answered.until_ended().await;
    connected
}

/// Logs the agent Anna in, and checks with one call that the site works.
async fn start_shift(centre: &PhoneFixture, caller: &Phone, anna: &Phone) {
    log_in(anna).await;
    centre.wait_until_ready("anna");
    make_answered_call(caller, anna).await;
    centre.wait_for_no_contacts();
}

#[test]
fn site_is_served_when_only_its_link_to_the_leader_is_down() {
    with_asterisk(async || {
        let centre = bootstrap_with_leader_in_lviv("partial-partition");
        let kyiv = Asterisk::start(kyiv_config());
        let _connector = centre.start_connector("kyiv", &kyiv);
        let (anna, caller) = (kyiv.phone("anna"), kyiv.caller("ann"));
        start_shift(&centre, &caller, &anna).await;

        centre.partition_from(&[LVIV]);
        let cut = Instant::now();
        let waited = make_answered_call(&caller, &anna).await - cut;
        println!("connected {waited:.1?} after the partition");

        // Dnipro reaches both other sites, so it takes over despite Lviv's priority.
        wait_for_kyiv_state(&centre, |state| matches!(state, State::Returning(_))).await;
        let is_led_from_dnipro = |json: &Value| json["leader"] == DNIPRO;
        centre.operator().watch_until(&["cluster", "status"], is_led_from_dnipro);
        make_answered_call(&caller, &anna).await;
    });
}

#[test]
fn site_is_served_when_its_connector_reaches_a_quorum_and_its_node_does_not() {
    with_asterisk(async || {
        let centre = bootstrap_with_leader_in_lviv("isolated-node");
        let kyiv = Asterisk::start(kyiv_config());
        let mut connector = centre.start_connector("kyiv", &kyiv);
        connector.reconfigure(
            "identity = ",
            &format!("source = \"{UNPARTITIONED_ADDRESS}\"\nidentity = "),
        );
        let (anna, caller) = (kyiv.phone("anna"), kyiv.caller("ann"));
        start_shift(&centre, &caller, &anna).await;

        centre.partition_kyiv();
        let cut = Instant::now();
        let waited = make_answered_call(&caller, &anna).await - cut;
        println!("connected {waited:.1?} after the partition");
        let login = kyiv.phone("borys").call("*45").until_ended().await;
        assert_eq!(login.code, 0, "a new session avoids the isolated node");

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
        make_answered_call(&caller, &anna).await;
    });
}

/// Bootstraps two sites and a witness at Dnipro, with the leader in Lviv.
fn bootstrap_with_witness(name: &str) -> PhoneFixture {
    let centre = bootstrap_with_leader_in_lviv(name);
    let witness = ["node", "witness", "3", "--yes", "--reason", "test"];
    centre.operator().retry_until(&witness, |output| output.status.success());
    centre
}

#[test]
fn site_is_served_when_the_link_between_two_sites_with_a_witness_is_down() {
    with_asterisk(async || {
        let centre = bootstrap_with_witness("witness-link");
        let kyiv = Asterisk::start(kyiv_config());
        let _connector = centre.start_connector("kyiv", &kyiv);
        let (anna, caller) = (kyiv.phone("anna"), kyiv.caller("ann"));
        start_shift(&centre, &caller, &anna).await;

        centre.partition_from(&[LVIV]);
        let cut = Instant::now();
        let waited = make_answered_call(&caller, &anna).await - cut;
        println!("connected {waited:.1?} after the partition");
    });
}

#[test]
fn witness_relays_for_a_lost_site() {
    with_asterisk(async || {
        let mut centre = bootstrap_with_witness("witness-relay");
        let kyiv = Asterisk::start(kyiv_config());
        let _connector = centre.start_connector("kyiv", &kyiv);
        let (anna, caller) = (kyiv.phone("anna"), kyiv.caller("ann"));
        start_shift(&centre, &caller, &anna).await;

        // Without Kyiv's node, a leadership transfer cannot restore service; only the relay can.
        centre.partition_from(&[LVIV]);
        centre.kill(KYIV);
        let cut = Instant::now();
        let is_lost = |state: &State| matches!(state, State::Lost(_));
        wait_for_kyiv_state(&centre, is_lost).await;
        let waited = make_answered_call(&caller, &anna).await - cut;
        println!("connected {waited:.1?} after the partition");
        wait_for_kyiv_state(&centre, is_lost).await;
    });
}

#[test]
fn returning_site_serves_its_callers_after_a_short_outage() {
    with_asterisk(async || {
        let centre = bootstrap_with_leader_in_lviv("short-outage");
        let kyiv = Asterisk::start(kyiv_config());
        let _connector = centre.start_connector("kyiv", &kyiv);
        let (anna, caller) = (kyiv.phone("anna"), kyiv.caller("ann"));
        start_shift(&centre, &caller, &anna).await;

        centre.partition_kyiv();
        wait_for_kyiv_state(&centre, |state| matches!(state, State::Lost(_))).await;
        network::heal();
        let healed = Instant::now();
        wait_for_kyiv_state(&centre, |state| matches!(state, State::Returning(_))).await;
        let waited = make_answered_call(&caller, &anna).await - healed;
        println!("connected {waited:.1?} after the network healed");

        // Anna's session may have reopened at an active site. A new session opens at Kyiv.
        centre.wait_for_no_contacts();
        assert_eq!(anna.call("*47").until_ended().await.code, 0, "Anna logs out");
        let vira = kyiv.phone("vira");
        assert_eq!(vira.call("*45").until_ended().await.code, 0, "Vira logs in");
        let ready_at_kyiv = ["agent", "list", "--site", "kyiv", "--presence", "ready"];
        centre.operator().watch_until(&ready_at_kyiv, |json| json["total"] == 1);
        connect_call(&caller, &vira, "vira").await;
        wait_for_kyiv_state(&centre, |state| matches!(state, State::Returning(_))).await;
    });
}

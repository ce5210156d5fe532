//! Kyiv's callers are served during partial partitions, and after outages that are too short for island mode.

use std::net::Ipv4Addr;
use std::time::{Duration, Instant};

use client::Client;
use phone_lab::{Asterisk, Phone, network, with_asterisk};
use proto::api::v1 as api;
use proto::stored::v1::site_state::State;
use serde_json::Value;
use tokio::time::sleep;

use crate::centre::{CENTRE, Centre};
use crate::cities::PATIENCE;
use crate::{kyiv, talk};

/// Time from a change of the network until a caller is connected, in addition to the time that a call usually takes.
const SERVED_WITHIN: Duration = Duration::from_secs(15);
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
fn led_from_lviv(name: &str) -> Centre {
    let centre = Centre::with_lines(name, CENTRE);
    centre.apply(SITES);
    let transfer = ["cluster", "transfer-leader", "--to-site", "lviv", "--yes", "--reason", "test"];
    let operator = centre.operator();
    operator.until_answered(&transfer, |output| output.status.success());
    operator.until(&["cluster", "status", "--linearizable"], |json| json["leader"] == LVIV);
    centre
}

/// Waits until Kyiv's state, as committed by the quorum, matches.
async fn until_kyiv(centre: &Centre, matches: fn(&State) -> bool) {
    let identity = centre.identity("pbx-lviv").from_address(UNAFFECTED.into());
    let client = Client::new(&identity, &[], PATIENCE).expect("the identity lists nodes");
    let started = Instant::now();
    loop {
        let response = client.ask(api::GetClusterRequest { linearizable: true }).await;
        let sites = response.ok().and_then(|response| response.cluster).unwrap_or_default().sites;
        let site = sites.into_iter().find(|site| site.id == "kyiv");
        let state = site.and_then(|site| site.state?.state);
        if state.as_ref().is_some_and(matches) {
            return;
        }
        assert!(started.elapsed() < PATIENCE, "Kyiv is still {state:?}");
        sleep(Duration::from_millis(100)).await;
    }
}

/// Makes one call that Anna answers, and returns when the caller first heard her.
async fn serve(caller: &Phone, anna: &Phone) -> Instant {
    let (call, answered) = talk(caller, anna, "anna").await;
    let connected = Instant::now();
    call.hang_up();
    answered.until_over().await;
    connected
}

/// Logs Anna in and makes a call. Returns the time limit for a call after a change of the network.
async fn start_shift(centre: &Centre, caller: &Phone, anna: &Phone) -> Duration {
    // On a busy machine, an election can outlast one attempt.
    let started = Instant::now();
    while anna.call("*45").until_over().await.code != 0 {
        assert!(started.elapsed() < PATIENCE, "Anna cannot log in");
    }
    centre.until_ready("anna");
    let dialled = Instant::now();
    let usual = serve(caller, anna).await - dialled;
    centre.until_no_contact();
    SERVED_WITHIN + usual
}

#[test]
fn site_is_served_when_only_its_link_to_the_leader_is_down() {
    with_asterisk(async || {
        let centre = led_from_lviv("partial-partition");
        let kyiv = Asterisk::start(kyiv());
        let _connector = centre.connect("kyiv", &kyiv);
        let (anna, caller) = (kyiv.phone("anna"), kyiv.caller("ann"));
        let limit = start_shift(&centre, &caller, &anna).await;

        centre.cut_off_from(&[LVIV]);
        let cut = Instant::now();
        let waited = serve(&caller, &anna).await - cut;
        assert!(waited < limit, "connected {waited:?} after the partition");

        // Dnipro reaches both other sites, so it takes over despite Lviv's priority.
        until_kyiv(&centre, |state| matches!(state, State::Returning(_))).await;
        let is_led_from_dnipro = |json: &Value| json["leader"] == DNIPRO;
        centre.operator().until(&["cluster", "status"], is_led_from_dnipro);
        serve(&caller, &anna).await;
    });
}

#[test]
fn site_is_served_when_its_connector_reaches_a_quorum_and_its_node_does_not() {
    with_asterisk(async || {
        let centre = led_from_lviv("isolated-node");
        let kyiv = Asterisk::start(kyiv());
        let mut connector = centre.connect("kyiv", &kyiv);
        connector.change("identity = ", &format!("source = \"{UNAFFECTED}\"\nidentity = "));
        let (anna, caller) = (kyiv.phone("anna"), kyiv.caller("ann"));
        let limit = start_shift(&centre, &caller, &anna).await;

        centre.cut_off();
        let cut = Instant::now();
        let waited = serve(&caller, &anna).await - cut;
        assert!(waited < limit, "connected {waited:?} after the partition");
        let log_in = kyiv.phone("borys").call("*45").until_over().await;
        assert_eq!(log_in.code, 0, "a new session avoids the isolated node");

        // Anna's session returns to Kyiv, so that draining the other sites does not affect her.
        network::mend();
        until_kyiv(&centre, |state| matches!(state, State::Returning(_))).await;
        let operator = centre.operator();
        let site_return = ["site", "return", "kyiv", "--yes", "--reason", "test"];
        operator.until_answered(&site_return, |output| output.status.success());
        operator.until(&["site", "list"], |json| {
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

        centre.cut_off();
        until_kyiv(&centre, |state| matches!(state, State::Lost(_))).await;
        network::mend();
        let healed = Instant::now();
        until_kyiv(&centre, |state| matches!(state, State::Returning(_))).await;
        let waited = serve(&caller, &anna).await - healed;
        assert!(waited < limit, "connected {waited:?} after the network healed");
    });
}

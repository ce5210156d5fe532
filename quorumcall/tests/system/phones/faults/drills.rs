//! Drills with real PBXs: the simulated loss of a PBX, and test calls.

use phone_lab::{Asterisk, Config, Phone, with_asterisk};
use serde_json::Value;

use super::carrier::{try_call, until_admitted};
use super::rescue::{CENTRE, start_sites};
use crate::phones::fixture::{PhoneFixture, poll_until};
use crate::phones::log_in;

/// The public number of the queue `support`.
const PUBLIC_NUMBER: &str = "+380449990600";

/// Starts drill 1, which lasts until it is aborted.
fn start_drill(centre: &PhoneFixture, arguments: &str) {
    let drill = format!(
        "drill run {arguments} --site kyiv --test-call support --duration 10m --accept-load --no-wait \
         --reason test --yes"
    );
    let drill: Vec<_> = drill.split(' ').collect();
    centre.operator().retry_until(&drill, |output| output.status.success());
}

fn abort_drill(centre: &PhoneFixture) {
    centre.must_succeed(&["drill", "abort", "1", "--yes", "--reason", "test"]);
}

/// Has `agent` answer the test call and hang up.
async fn answer_test_call(agent: &Phone, connected: impl FnOnce()) {
    let rings = agent.next_incoming_call().await;
    assert!(rings.header("From").contains("TEST CALL drill 1"), "{}", rings.header("From"));
    rings.answer();
    connected();
    rings.hang_up();
}

/// Waits until the report of drill 1 shows an answered test call, and returns that call.
fn answered_test_call(centre: &PhoneFixture) -> Value {
    let is_answered = |json: &Value| json["drill"]["test_call"]["answered_ms"].is_u64();
    centre.operator().watch_until(&["drill", "show", "1"], is_answered)["drill"]["test_call"].take()
}

#[test]
fn pbx_loss_drill_rejects_calls_and_places_one_test_call() {
    with_asterisk(async || {
        let centre = PhoneFixture::with_three_nodes("drill-pbx", CENTRE);
        let (pbxs, connectors) = start_sites(&centre, |config| config);
        let (carrier, lena) = (pbxs[0].caller("carrier"), pbxs[1].phone("lena"));
        log_in(&lena).await;

        start_drill(&centre, "pbx-loss");
        connectors[0].wait_for_log("simulates the loss of this PBX");
        assert_eq!(try_call(&carrier).await, Err(503));
        answer_test_call(&lena, || {
            let call = answered_test_call(&centre);
            assert_eq!((&call["site"], &call["agent"]), (&"dnipro".into(), &"lena".into()));
            centre.wait_for_attribute(&centre.wait_for_only_contact(), "drill", "1");
        })
        .await;
        centre.wait_for_no_contacts();
        poll_until("the test call has ended", || {
            pbxs[2].run_cli("core show channels count").contains("0 active channels")
        });
        assert_eq!(centre.contact_report().len(), 1);
        let placed = connectors.iter().filter(|it| it.has_logged("placing the drill's test call"));
        assert_eq!(placed.count(), 1);

        abort_drill(&centre);
        until_admitted(&carrier).await;
    });
}

/// Returns a fourth Asterisk that acts as the carrier. It delivers the public number to Kyiv, and
/// to Lviv after SIP 503, and drops the caller name.
fn start_carrier() -> Asterisk {
    let route = format!(
        "[quorumcall-cities]\nexten => {PUBLIC_NUMBER},1,Set(CALLERID(name)=)\n\
         same => n,Dial(PJSIP/600@kyiv)\n\
         same => n,GotoIf($[\"${{DIALSTATUS}}\" != \"CONGESTION\"]?end)\n\
         same => n,Dial(PJSIP/600@lviv)\nsame => n(end),Hangup()\n"
    );
    let carrier = Config::new("carrier", 9).append("extensions.conf", &route);
    let sites = [("kyiv", 1), ("lviv", 2), ("dnipro", 3)];
    Asterisk::start(
        sites.into_iter().fold(carrier, |config, (site, at)| config.trunk_to_site(site, at)),
    )
}

#[test]
fn test_call_with_a_number_follows_the_carriers_failover() {
    with_asterisk(async || {
        let centre = PhoneFixture::with_three_nodes("drill-carrier", CENTRE);
        let carrier = start_carrier();
        let (pbxs, _connectors) = start_sites(&centre, |config| config.trunk_to_carrier(9));
        ["kyiv", "lviv"].into_iter().for_each(|site| carrier.wait_until_reachable(site));
        let lena = pbxs[1].phone("lena");
        log_in(&lena).await;

        start_drill(&centre, &format!("pbx-loss --test-number {PUBLIC_NUMBER}"));
        answer_test_call(&lena, || assert_eq!(answered_test_call(&centre)["site"], "lviv")).await;
        pbxs[0].wait_for_log("Hangup(");
        centre.wait_for_no_contacts();
    });
}

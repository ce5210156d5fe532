//! An agent plays a voicemail and returns the call.

use std::fs;

use acd::features::prompts::wav;
use acd::text::Attributes;
use client::{Client, Identity};
use proto::api::v1::DeliverVoicemailRequest;
use test_support::ClusterPermit;
use tokio::runtime::Runtime;

use super::admin_api::Session;
use super::agent::answer;
use super::axe::assert_accessible;
use super::fixture::WebFixture;
use super::pbx::MockPbx;
use crate::world::TEST_TIMEOUT;

const CONFIG: &str = r#"
[[site]]
id = "kyiv"
name = "Kyiv"

[[queue]]
id = "desk"
name = "Front desk"
channels = ["voice", "message"]
offer_timeout = "10m"
connect_timeout = "10m"

[[agent]]
id = "iryna"
name = "Iryna"
home_site = "kyiv"
queues = { desk = 1 }
"#;

fn deliver_longest_voicemail(centre: &WebFixture) {
    let identity = Identity::load(&centre.world.data_path("exchange.identity")).expect("issued");
    let attributes = [("from", "+380670004567"), ("flow", "main"), ("ivr", "hours=closed; menu=2")]
        .into_iter()
        .try_fold(Attributes::default(), |all, (name, value)| all.with_appended(name, value));
    let request = DeliverVoicemailRequest {
        contact: "vm-1".into(),
        queue: "desk".into(),
        attributes: attributes.expect("short").as_bytes().to_vec().into(),
        wav: wav::encode(&vec![0; 180 * wav::SAMPLE_RATE as usize]).into(),
        age_ms: 0,
    };
    Runtime::new().expect("threads").block_on(async {
        let client = Client::new(&identity, &[], TEST_TIMEOUT).expect("a node");
        client.deliver_voicemail(&request).await.expect("committed");
    });
}

#[test]
fn only_the_assigned_agent_plays_a_voicemail_and_calls_back() {
    let _turn = ClusterPermit::acquire_loaded();
    let centre = WebFixture::isolated("pages-voicemail");
    let file = centre.world.data_path("voicemail.toml").display().to_string();
    fs::write(&file, CONFIG).expect("writable");
    centre.world.must_run(&["apply", "-f", &file, "--yes", "--reason", "test"]);
    let mut exchange = MockPbx::start(&centre.world, "exchange");
    let [anna, iryna] = ["anna", "iryna"].map(|agent| centre.start_agent(agent, &centre.gateway));
    deliver_longest_voicemail(&centre);

    answer(&iryna);
    iryna.wait_for_all(&["3:00", "hours: Closed → menu: 2"]);
    iryna.click("button", "Play");
    iryna.wait_for_script("document.querySelector('audio').currentTime > 0");
    assert_accessible(&iryna);
    iryna.screenshot("voicemail");
    let status = "fetch('/v1/contacts/vm-1/voicemail').then(response => response.status)";
    assert_eq!([iryna.evaluate(status), anna.evaluate(status)], [200, 404]);

    iryna.press_shortcut("Alt+B");
    iryna.wait_for_value("+380 67 000 45 67");
    iryna.press("Enter");
    exchange.connect();
    iryna.wait_for_all(&["On call"]);
    iryna.wait_for_script("document.querySelector('audio').paused");
    let started = std::time::Instant::now();
    while !centre.world.must_run(&["audit", "list", "-o", "json"]).contains("vm-1") {
        assert!(started.elapsed() < TEST_TIMEOUT, "playback is not audited");
        test_support::back_off(started);
    }
    // A session checks its responses against the OpenAPI document.
    Session::of(&centre, "iryna").get("/v1/contacts/vm-1/voicemail");
}

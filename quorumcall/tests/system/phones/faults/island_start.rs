//! Calls that are in progress when an island starts: cross-site conversations, and events in the
//! gap before the island.

use std::time::{Duration, Instant};

use phone_lab::{Asterisk, Config, Dial, network, with_asterisk};
use serde_json::Value;

use crate::phones::calls::cross_site::TWO_SITES;
use crate::phones::fixture::{Connector, PhoneFixture};
use crate::phones::{connect_call, log_in};

const ISLAND: &str = r#"
[[site]]
id = "kyiv"
name = "kyiv"
island = "10s"
return_after = "1s"
"#;
const ISLAND_STARTED: &str = "serving its own callers in island mode";
/// Allowed difference between a time in a contact record and the one that the phones observed. An
/// event wrongly dated at the island's start would be 10 s off.
const TOLERANCE: Duration = Duration::from_secs(4);

/// Starts an Asterisk and a connector in both Kyiv, where Borys works, and Lviv, where Lena works.
fn start_sites(centre: &PhoneFixture) -> ([Asterisk; 2], [Connector; 2]) {
    centre.apply(ISLAND);
    let kyiv = Config::new("kyiv", 1).queue("600", "support").phone("borys", "202");
    let lviv = Config::new("lviv", 2).queue("600", "support").phone("lena", "301");
    let kyiv = Asterisk::start(kyiv.trunk_to_site("lviv", 2));
    let lviv = Asterisk::start(lviv.trunk_to_site("kyiv", 1));
    let connectors = [centre.start_connector("kyiv", &kyiv), centre.start_lviv_connector(&lviv)];
    kyiv.wait_until_reachable("lviv");
    ([kyiv, lviv], connectors)
}

fn millis(record: &Value, field: &str) -> Duration {
    Duration::from_millis(record[field].as_u64().unwrap_or_else(|| panic!("{field}: {record}")))
}

#[track_caller]
fn assert_close(recorded: Duration, real: Duration) {
    assert!(recorded.abs_diff(real) < TOLERANCE, "recorded {recorded:?}, but it was {real:?}");
}

#[test]
fn cross_site_conversation_survives_an_island_if_the_trunk_works() {
    with_asterisk(async || {
        let centre = PhoneFixture::with_partitionable_links("trunk-works", TWO_SITES);
        let ([kyiv, lviv], [at_kyiv, _at_lviv]) = start_sites(&centre);
        let (ann, ivan, lena) = (kyiv.caller("ann"), lviv.caller("ivan"), lviv.phone("lena"));
        log_in(&lena).await;
        centre.wait_until_ready("lena");
        let (call, lenas) = connect_call(&ann, &lena, "lena").await;
        let (answered, contact) = (Instant::now(), centre.wait_for_only_contact());
        centre.wait_for_stage(&contact, "connected");

        centre.partition_kyiv();
        at_kyiv.wait_for_log(ISLAND_STARTED);
        network::heal();
        at_kyiv.wait_for_log("site left island mode and rejoined the cluster");
        let second = ivan.call("600");
        second.until_hears("music").await;
        centre.wait_for_queue_length(1);
        centre.wait_for_stage(&contact, "connected");
        lenas.until_hears("ann").await;
        assert_eq!(lena.incoming_count(), 1, "the agent's phone does not ring during her call");

        call.hang_up();
        let talked = answered.elapsed();
        assert_eq!(centre.wait_until_closed(&contact), ("handled".into(), "lena".into()));
        lena.next_incoming_call().await.answer();
        second.until_hears("lena").await;
        let report = centre.contact_report();
        let [record] = &report[..] else { panic!("{report:?}") };
        assert_eq!(record["transfers"], 0, "{record}");
        assert_close(millis(record, "talk_ms"), talked);
    });
}

#[test]
fn caller_keeps_their_place_if_the_trunk_fails_with_the_partition() {
    with_asterisk(async || {
        let centre = PhoneFixture::with_partitionable_links("trunk-fails", TWO_SITES);
        let ([kyiv, lviv], [at_kyiv, _at_lviv]) = start_sites(&centre);
        let (ann, oleh) = (kyiv.caller("ann"), kyiv.caller("oleh"));
        let (borys, lena) = (kyiv.phone("borys"), lviv.phone("lena"));
        log_in(&lena).await;
        centre.wait_until_ready("lena");
        let (call, _lenas) = connect_call(&ann, &lena, "lena").await;
        let contact = centre.wait_for_only_contact();
        centre.wait_for_stage(&contact, "connected");
        let later = oleh.call("600");
        centre.wait_for_queue_length(1);

        // The trunk fails last, so the connector still claims the conversation on the island.
        centre.partition_kyiv();
        at_kyiv.wait_for_log(ISLAND_STARTED);
        network::cut_link(kyiv.sip_address().ip(), lviv.sip_address().ip());
        call.until_hears("music").await;
        log_in(&borys).await;
        let boryss = borys.next_incoming_call().await;
        boryss.answer();
        boryss.until_hears("ann").await;
        later.hang_up();
        call.hang_up();

        network::heal();
        at_kyiv.wait_for_log("site left island mode and rejoined the cluster");
        centre.wait_for_no_contacts();
        assert_eq!(centre.wait_until_closed(&contact), ("handled".into(), "borys".into()));
        assert_eq!(centre.contact_report().len(), 2, "each caller has one record");
    });
}

#[test]
fn drill_sees_the_real_times_of_calls_in_the_gap_before_the_island() {
    with_asterisk(async || {
        let centre = PhoneFixture::with_three_nodes("drill-gap", TWO_SITES);
        centre.apply(ISLAND);
        let kyiv = Config::new("kyiv", 1).queue("600", "support").phone("borys", "202");
        let kyiv = Asterisk::start(kyiv);
        let _connector = centre.start_connector("kyiv", &kyiv);
        let (ann, oleh, borys) = (kyiv.caller("ann"), kyiv.caller("oleh"), kyiv.phone("borys"));
        log_in(&borys).await;
        centre.wait_until_ready("borys");
        let (first, _boryss) = connect_call(&ann, &borys, "borys").await;
        let (answered, contact) = (Instant::now(), centre.wait_for_only_contact());
        centre.wait_for_stage(&contact, "connected");

        let drill = "drill run site-loss --site kyiv --island --duration 2m --abort-if longest-wait=5s \
                     --accept-load --no-wait --reason test --yes";
        centre.must_succeed(&drill.split(' ').collect::<Vec<_>>());
        first.hang_up();
        let talked = answered.elapsed();
        let second = oleh.dial(Dial::to("600").from("+380441110002"));
        borys.next_incoming_call().await.answer();
        second.until_hears("borys").await;
        let waited = second.started_at().elapsed();
        let (operator, show) = (centre.operator(), ["drill", "show", "1"]);
        let shown = operator.watch_until(&show, |json| json["drill"]["phase"] != "failing");
        let why = shown["drill"]["aborted"]["why"].as_str().unwrap_or_default();
        assert!(why.starts_with("in support somebody has been waiting"), "{shown}");

        second.hang_up();
        operator.watch_until(&show, |json| {
            let service = &json["drill"]["service"];
            service["during"]["answered"] == 1 || service["after"]["answered"] == 1
        });
        centre.wait_for_no_contacts();
        let report = centre.contact_report();
        assert_eq!(report.len(), 2, "{report:?}");
        for record in &report {
            match record["contact"] == contact.as_str() {
                true => assert_close(millis(record, "talk_ms"), talked),
                false => {
                    assert_close(
                        millis(record, "answered_ms") - millis(record, "arrived_ms"),
                        waited,
                    );
                }
            }
        }
    });
}

//! Permanent loss of a site's Asterisk and connector.

use phone_lab::{Asterisk, Config, Dial, with_asterisk};
use proto::api::v1::desktop_event::Stage;

use crate::phones::agents::desktop::TestDesktop;
use crate::phones::calls::recording::recording_files;
use crate::phones::fixture::{Connector, PhoneFixture, poll_until};

const LVIV: &str = r#"
[[queue]]
id = "support"
name = "Support"
cool_down = "0s"
wrap_up = "0s"

[[agent]]
id = "lena"
name = "Lena"
home_site = "lviv"
phone = "lena"
queues = { support = 1 }
"#;

/// Starts Asterisk and a connector in Kyiv, where calls arrive, and in Lviv, where Lena works.
fn start_sites(centre: &PhoneFixture) -> ([Asterisk; 2], [Connector; 2]) {
    let kyiv = Config::new("kyiv", 1).queue("600", "support");
    let lviv = Config::new("lviv", 2).queue("600", "support").phone("lena", "301");
    let kyiv = Asterisk::start(kyiv.trunk_to_site("lviv", 2));
    let lviv = Asterisk::start(lviv.trunk_to_site("kyiv", 1));
    let connectors = [centre.start_connector("kyiv", &kyiv), centre.start_connector("lviv", &lviv)];
    poll_until("the trunk is up", || kyiv.run_cli("pjsip show contacts").contains("lviv"));
    ([kyiv, lviv], connectors)
}

#[test]
fn another_site_places_callbacks_of_lost_site() {
    with_asterisk(async || {
        let centre = PhoneFixture::with_three_nodes("called-elsewhere", LVIV);
        let ([mut kyiv, lviv], [mut at_kyiv, _at_lviv]) = start_sites(&centre);
        let (ann, lena) = (kyiv.caller("ann"), lviv.phone("lena"));
        // The same customer, as reached through Lviv's carrier.
        let ann_by_lviv = lviv.caller("ann-by-lviv");

        let call = ann.dial(Dial::to("600").from("+380441234567"));
        call.until_hears("music").await;
        call.send_dtmf("1");
        call.until_ended().await;
        let contact = centre.wait_for_only_contact();
        centre.wait_for_stage(&contact, "queued");
        at_kyiv.kill();
        kyiv.kill();
        centre.wait_for_stage(&contact, "stranded");

        lena.call("*45").until_ended().await;
        let lenas = lena.next_incoming_call().await;
        lenas.answer();
        let back = ann_by_lviv.next_incoming_call().await;
        back.answer();
        back.until_hears("lena").await;
        lenas.until_hears("ann-by-lviv").await;
        lenas.hang_up();
        back.until_ended().await;
        assert_eq!(centre.wait_until_closed(&contact), ("handled".into(), "lena".into()));
        assert_eq!((ann.incoming_count(), ann_by_lviv.incoming_count()), (0, 1));
    });
}

/// Kills Kyiv's Asterisk, and optionally its connector, while it is dialling a customer for Lena in
/// Lviv.
async fn ring_until_kyiv_dies(name: &str, with_connector: bool) {
    // On a busy machine, the connect timeout must not expire before the outcome is reported.
    let patient = LVIV.replace("cool_down", "connect_timeout = \"2m\"\ncool_down");
    let centre = PhoneFixture::with_three_nodes(name, &patient);
    let ([mut kyiv, lviv], [mut at_kyiv, _at_lviv]) = start_sites(&centre);
    let (ann, lena) = (kyiv.caller("ann"), lviv.phone("lena"));
    let call = ann.dial(Dial::to("600").from("+380441234567"));
    call.until_hears("music").await;
    call.send_dtmf("1");
    call.until_ended().await;
    let contact = centre.wait_for_only_contact();
    lena.call("*45").until_ended().await;
    let lenas = lena.next_incoming_call().await;
    lenas.answer();
    ann.next_incoming_call().await;
    if with_connector {
        at_kyiv.kill();
    }
    kyiv.kill();
    if with_connector {
        // Her audio stops. The Lviv connector sees only that her channel hangs up.
        lenas.hang_up();
    }
    let show = ["contact", "show", contact.as_str()];
    centre.operator().watch_until(&show, |json| json["live"]["site"] == "lviv");
    lenas.hang_up();
}

#[test]
fn ringing_callback_moves_to_another_site_when_asterisk_dies() {
    with_asterisk(async || ring_until_kyiv_dies("left-ringing", false).await);
}

#[test]
fn ringing_callback_moves_to_agents_site_when_site_dies() {
    with_asterisk(async || ring_until_kyiv_dies("left-by-both", true).await);
}

#[test]
fn lost_call_frees_agent_and_erasure_reaches_both_sites() {
    const CUSTOMER: &str = "+380441234567";

    with_asterisk(async || {
        let recorded = "recording = { share = 100, keep = \"90d\" }\nwrap_up";
        let centre =
            PhoneFixture::with_three_nodes("caller-lost", &LVIV.replace("wrap_up", recorded));
        let ([mut kyiv, lviv], [mut at_kyiv, mut at_lviv]) = start_sites(&centre);
        let (ann, lena, olha) = (kyiv.caller("ann"), lviv.phone("lena"), lviv.caller("olha"));
        lena.call("*45").until_ended().await;
        centre.wait_until_ready("lena");
        let call = ann.dial(Dial::to("600").from(CUSTOMER));
        let lenas = lena.next_incoming_call().await;
        lenas.answer();
        call.until_hears("lena").await;
        let contact = centre.wait_for_only_contact();
        at_kyiv.wait_for_any_log("RecordingSet");
        // Asterisk acknowledges a recording request before it starts recording.
        poll_until("it is recorded", || !recording_files(&kyiv.recordings_dir()).is_empty());

        at_kyiv.kill();
        kyiv.kill();
        lenas.until_ended().await;
        // The same customer, through another carrier.
        let next = olha.dial(Dial::to("600").from(CUSTOMER));
        let lenas = lena.next_incoming_call().await;
        lenas.answer();
        next.until_hears("lena").await;
        assert_eq!(centre.wait_until_closed(&contact).0, "redialled");
        let contact = centre.wait_for_only_contact();
        at_lviv.wait_for_any_log("RecordingSet");
        poll_until("it is recorded", || !recording_files(&lviv.recordings_dir()).is_empty());
        next.hang_up();
        lenas.until_ended().await;
        centre.wait_until_closed(&contact);

        // Erase the customer while both connectors are down. A running connector would delete its
        // files at its next poll, before they are checked below.
        at_lviv.kill();
        centre.must_succeed(&["customer", "erase", CUSTOMER, "--yes", "--reason", "asked for it"]);
        kyiv.boot();
        for (asterisk, connector) in [(&kyiv, &mut at_kyiv), (&lviv, &mut at_lviv)] {
            let own = asterisk.recordings_dir();
            assert!(!recording_files(&own).is_empty());
            connector.kill();
            connector.start();
            let copies = connector.recordings_dir();
            poll_until("both are deleted", || {
                recording_files(&own).is_empty() && recording_files(&copies).is_empty()
            });
        }
    });
}

#[test]
fn home_agent_gets_next_call_after_asterisk_dies() {
    with_asterisk(async || {
        let at_home = LVIV.replace("phone = \"lena\"", "phone = \"+380447654321\"");
        let centre = PhoneFixture::with_three_nodes("lost-at-home", &at_home);
        let ([mut kyiv, lviv], _connectors) = start_sites(&centre);
        // Her phone, as reached through each site's carrier.
        let (by_kyiv, by_lviv) = (kyiv.caller("lena"), lviv.caller("lena-by-lviv"));
        let (ann, olha) = (kyiv.caller("ann"), lviv.caller("olha"));
        let mut at_lena = TestDesktop::log_in(&centre, "lena").await;
        let call = ann.call("600");
        let (contact, _) = at_lena.accept().await;
        by_kyiv.next_incoming_call().await.answer();
        call.until_hears("lena").await;
        at_lena.wait_for_item(Stage::Connected).await;

        // Her phone is not notified, and no other Asterisk has a channel to it.
        kyiv.kill();
        centre.wait_for_stage(&contact, "stranded");
        let next = olha.call("600");
        at_lena.accept().await;
        let lenas = by_lviv.next_incoming_call().await;
        lenas.answer();
        next.until_hears("lena-by-lviv").await;
        next.hang_up();
        lenas.until_ended().await;
    });
}

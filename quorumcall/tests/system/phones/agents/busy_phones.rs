//! Phones that are busy with a call unknown to the site that rings them.

use phone_lab::{Asterisk, Config, with_asterisk};
use proto::api::v1::desktop_request::{Ready, Request};

use crate::phones::agents::desktop::TestDesktop;
use crate::phones::fixture::{PhoneFixture, poll_until};
use crate::phones::{connect_call, kyiv_config};

const AGENTS: &str = r#"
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

[[agent]]
id = "vira"
name = "Vira"
home_site = "dnipro"
phone = "vira"
queues = { support = 2 }
"#;

#[test]
fn phone_in_call_is_busy_for_other_sites() {
    with_asterisk(async || {
        let mut centre = PhoneFixture::with_three_nodes("guarded", AGENTS);
        let kyiv = Config::new("kyiv", 1).queue("600", "support").trunk_to_site("lviv", 2);
        let lviv = Config::new("lviv", 2).phone("lena", "301").phone("marko", "302");
        let dnipro = Config::new("dnipro", 3).queue("600", "support").phone("vira", "401");
        let kyiv = Asterisk::start(kyiv);
        let lviv = Asterisk::start(lviv.trunk_to_site("kyiv", 1).trunk_to_site("dnipro", 3));
        let dnipro = Asterisk::start(dnipro.trunk_to_site("lviv", 2));
        let mut in_kyiv = centre.start_connector("kyiv", &kyiv);
        let mut in_lviv = centre.start_connector("lviv", &lviv);
        let _in_dnipro = centre.start_connector("dnipro", &dnipro);
        let (lena, marko, vira) = (lviv.phone("lena"), lviv.phone("marko"), dnipro.phone("vira"));
        let (ann, oleh) = (kyiv.caller("ann"), dnipro.caller("oleh"));
        kyiv.wait_until_reachable("lviv");
        dnipro.wait_until_reachable("lviv");

        // Lena is available in the backup.
        lena.call("*45").until_ended().await;
        centre.wait_until_ready("lena");
        let backup = centre.save_backup();
        let (anns, lenas) = connect_call(&ann, &lena, "lena").await;
        let olehs = oleh.call("600");
        centre.wait_for_queue_length(1);

        // The connector at Ann's site is down, so nothing reports that Lena is still on that call.
        in_kyiv.kill();
        in_lviv.kill();
        centre.restore(1, &backup);
        centre.wait_for_queue_length(1);
        let calls_before = lena.incoming_count();
        in_lviv.start();
        // `next_incoming_call` omits a missed call, and this one rings for only milliseconds.
        poll_until("the offer rings Lena", || lena.incoming_count() > calls_before);
        let refused = lena.until_ended().await;
        assert!(refused.reason.contains("cause=17"), "{refused:?}");
        centre.wait_until_not_ready("lena", "other-call");
        anns.until_hears("lena").await;
        vira.call("*45").until_ended().await;
        let viras = vira.next_incoming_call().await;
        viras.answer();
        olehs.until_hears("vira").await;

        in_kyiv.start();
        anns.hang_up();
        lenas.until_ended().await;
        centre.wait_until_ready("lena");

        // Only the Lviv PBX knows about an internal call.
        let listen = ["agent", "listen", "vira", "--phone", "lena", "--site", "lviv"];
        let listen = [&listen[..], &["--reason", "coaching"]].concat();
        let lenas = lena.call("302");
        marko.next_incoming_call().await.answer();
        lenas.until_hears("marko").await;
        centre.wait_until_not_ready("lena", "other-call");
        centre.wait_for_rejection(&listen, "cannot ring lena: the phone is on another call");
        lenas.until_hears("marko").await;
        lenas.hang_up();
        centre.wait_until_ready("lena");

        // A supervisor who is already monitoring can switch to whisper.
        centre.must_succeed(&listen);
        let mut monitor_leg = lena.next_incoming_call().await;
        while monitor_leg.has_ended() {
            monitor_leg = lena.next_incoming_call().await; // That attempt was rejected.
        }
        monitor_leg.answer();
        monitor_leg.until_hears("oleh+vira").await;
        centre.wait_until_not_ready("lena", "other-call");
        centre.must_succeed(&[&listen[..], &["--whisper"]].concat());
        lena.next_incoming_call().await.answer();
        viras.until_hears("lena+oleh").await;
    });
}

#[test]
fn busy_phone_does_not_ring_while_its_connector_is_down() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_with("unguarded", AGENTS);
        let kyiv = Config::new("kyiv", 1).queue("600", "support").trunk_to_site("lviv", 2);
        let lviv = Config::new("lviv", 2).phone("lena", "301").phone("marko", "302");
        let (kyiv, lviv) = (Asterisk::start(kyiv), Asterisk::start(lviv.trunk_to_site("kyiv", 1)));
        let _in_kyiv = centre.start_connector("kyiv", &kyiv);
        let (lena, marko, ann) = (lviv.phone("lena"), lviv.phone("marko"), kyiv.caller("ann"));
        kyiv.wait_until_reachable("lviv");

        let mut at_lena = TestDesktop::log_in(&centre, "lena").await;
        let lenas = lena.call("302");
        marko.next_incoming_call().await.answer();
        lenas.until_hears("marko").await;
        let anns = ann.call("600");
        let (contact, _) = at_lena.accept().await;
        centre.wait_for_offer_end(&contact, "lena", "bridge-failed");
        assert_eq!(lena.incoming_count(), 0);
        lenas.until_hears("marko").await;

        // No connector is watching for this hang-up.
        lenas.hang_up();
        at_lena.request_ok(Request::Ready(Ready {})).await;
        at_lena.accept().await;
        lena.next_incoming_call().await.answer();
        anns.until_hears("lena").await;
    });
}

#[test]
fn dialling_out_cancels_ringing_for_offer_or_monitoring() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_centre("calls-instead");
        let kyiv = Asterisk::start(kyiv_config());
        let _connector = centre.start_connector("kyiv", &kyiv);
        let (anna, borys, ann) = (kyiv.phone("anna"), kyiv.phone("borys"), kyiv.caller("ann"));
        let vira = kyiv.phone("vira");
        anna.call("*45").until_ended().await;
        let anns = ann.call("600");
        let rings = anna.next_incoming_call().await;

        let annas = anna.call("202");
        borys.next_incoming_call().await.answer();
        annas.until_hears("borys").await;
        let ending = rings.until_ended().await;
        assert!(!ending.reason.contains("cause=19"), "the agent missed no call: {ending:?}");
        centre.wait_until_not_ready("anna", "other-call");
        anns.until_hears("music").await;
        annas.until_hears("borys").await;

        annas.hang_up();
        anna.next_incoming_call().await.answer();
        anns.until_hears("anna").await;
        // The cluster is notified slightly later.
        centre.wait_for_stage(&centre.wait_for_only_contact(), "connected");

        centre
            .must_succeed(&["agent", "listen", "anna", "--phone", "vira", "--reason", "coaching"]);
        let monitor_leg = vira.next_incoming_call().await;
        let viras = vira.call("202");
        borys.next_incoming_call().await.answer();
        viras.until_hears("borys").await;
        monitor_leg.until_ended().await;
        viras.until_hears("borys").await;
    });
}

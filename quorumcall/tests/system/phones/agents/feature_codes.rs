//! Agent feature codes, and the state that phones report.

use phone_lab::{Asterisk, with_asterisk};
use proto::api::v1::desktop_request::{NotReady, Ready, Request};

use crate::phones::agents::desktop::TestDesktop;
use crate::phones::fixture::PhoneFixture;
use crate::phones::kyiv_config;

#[test]
fn feature_codes_change_presence_and_blf_lamp() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_centre("keys");
        let kyiv = Asterisk::start(kyiv_config());
        let mut connector = centre.start_connector("kyiv", &kyiv);
        let (anna, borys) = (kyiv.phone("anna"), kyiv.phone("borys"));
        // The BLF lamp is on a colleague's phone.
        let lamp = borys.subscribe("*45201");
        lamp.until_off().await;

        anna.call("*45").until_ended().await;
        lamp.until_lit().await;
        centre.wait_until_ready("anna");
        anna.call("*461").until_ended().await;
        lamp.until_off().await;
        centre.wait_until_not_ready("anna", "lunch");
        anna.call("*45").until_ended().await;
        lamp.until_lit().await;
        // The reason code is optional.
        anna.call("*46").until_ended().await;
        lamp.until_off().await;
        centre.wait_for_presence("anna", "not-ready");
        anna.call("*45").until_ended().await;
        lamp.until_lit().await;

        // The session and the lamp state survive a connector restart.
        connector.kill();
        connector.start();
        centre.wait_until_ready("anna");
        lamp.until_lit().await;
        anna.call("*47").until_ended().await;
        lamp.until_off().await;
        centre.wait_for_presence("anna", "offline");
        // There is no wrap-up to end.
        assert_eq!(anna.call("*48").until_ended().await.code, 486);
    });
}

#[test]
fn agent_on_another_call_gets_no_offers() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_centre("another-call");
        let kyiv = Asterisk::start(kyiv_config());
        let _connector = centre.start_connector("kyiv", &kyiv);
        let (anna, borys, ann) = (kyiv.phone("anna"), kyiv.phone("borys"), kyiv.caller("ann"));
        anna.call("*45").until_ended().await;
        centre.wait_until_ready("anna");

        let private = anna.call("202");
        let rings = borys.next_incoming_call().await;
        rings.answer();
        private.until_hears("borys").await;
        centre.wait_until_not_ready("anna", "other-call");
        let call = ann.call("600");
        call.until_hears("music").await;
        assert_eq!(anna.incoming_count(), 0);

        private.hang_up();
        let rings = anna.next_incoming_call().await;
        rings.answer();
        call.until_hears("anna").await;
        call.hang_up();
        rings.until_ended().await;
    });
}

#[test]
fn going_ready_during_another_call_yields_no_offers() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_centre("ready-on-a-call");
        let kyiv = Asterisk::start(kyiv_config());
        let connector = centre.start_connector("kyiv", &kyiv);
        let (anna, borys, ann) = (kyiv.phone("anna"), kyiv.phone("borys"), kyiv.caller("ann"));

        // The call starts before she logs in.
        let private = anna.call("202");
        let rings = borys.next_incoming_call().await;
        rings.answer();
        private.until_hears("borys").await;
        connector
            .wait_for_any_log("reported phone state to the cluster agent=\"anna\" in_use=true");
        let mut at_anna = TestDesktop::log_in(&centre, "anna").await;
        centre.wait_until_not_ready("anna", "other-call");
        let call = ann.call("600");
        call.until_hears("music").await;
        at_anna.request_ok(Request::NotReady(NotReady { reason: "lunch".into() })).await;
        centre.wait_until_not_ready("anna", "lunch");
        at_anna.request_ok(Request::Ready(Ready {})).await;
        centre.wait_until_not_ready("anna", "other-call");

        private.hang_up();
        rings.until_ended().await;
        at_anna.accept().await;
        let annas = anna.next_incoming_call().await;
        annas.answer();
        call.until_hears("anna").await;
        call.hang_up();
        annas.until_ended().await;
    });
}

//! Changing the connector's password in Asterisk.

use phone_lab::{Asterisk, with_asterisk};

use crate::phones::fixture::PhoneFixture;
use crate::phones::kyiv_config;

#[test]
fn connector_reports_wrong_password_and_recovers() {
    with_asterisk(async || {
        const OLD_PASSWORD: &str = "password = lab-only";
        const NEW_PASSWORD: &str = "password = changed";

        let centre = PhoneFixture::bootstrap_centre("password");
        let kyiv = Asterisk::start(kyiv_config());
        let connector = centre.start_connector("kyiv", &kyiv);
        let (anna, ann) = (kyiv.phone("anna"), kyiv.caller("ann"));
        anna.call("*45").until_ended().await;
        centre.wait_until_ready("anna");

        kyiv.edit_config("ari.conf", OLD_PASSWORD, NEW_PASSWORD, "res_ari.so");
        // The WebSocket stays open, so the connector notices only on its next request.
        let call = ann.call("600");
        connector.wait_for_any_log("Asterisk rejected the connector");
        kyiv.edit_config("ari.conf", NEW_PASSWORD, OLD_PASSWORD, "res_ari.so");
        let rings = anna.next_incoming_call().await;
        rings.answer();
        call.until_hears("anna").await;
        call.hang_up();
        rings.until_ended().await;
    });
}

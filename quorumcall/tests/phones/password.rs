//! Changing the connector's password in Asterisk.

use phone_lab::{Asterisk, with_asterisk};

use crate::centre::Centre;
use crate::kyiv;

#[test]
fn connector_reports_wrong_password_and_recovers() {
    with_asterisk(async || {
        const OLD: &str = "password = lab-only";
        const NEW: &str = "password = changed";

        let centre = Centre::found("password");
        let kyiv = Asterisk::start(kyiv());
        let connector = centre.connect("kyiv", &kyiv);
        let (anna, ann) = (kyiv.phone("anna"), kyiv.caller("ann"));
        anna.call("*45").until_over().await;
        centre.until_ready("anna");

        kyiv.change("ari.conf", OLD, NEW, "res_ari.so");
        // The WebSocket stays open, so the connector notices only on its next request.
        let call = ann.call("600");
        connector.until_logs("Asterisk rejected the connector");
        kyiv.change("ari.conf", NEW, OLD, "res_ari.so");
        let rings = anna.next_incoming_call().await;
        rings.answer();
        call.until_hears("anna").await;
        call.hang_up();
        rings.until_over().await;
    });
}

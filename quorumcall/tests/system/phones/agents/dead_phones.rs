//! Agent and customer phones that are switched off or lose power during a call.

use phone_lab::{Asterisk, Config, with_asterisk};

use crate::phones::connect_call;
use crate::phones::fixture::PhoneFixture;

/// Returns an Asterisk configuration in which the agent's phone registers, and dead phones are
/// detected after 2 s.
fn kyiv_config() -> Config {
    let kyiv = Config::new("kyiv", 1).queue("600", "support");
    let kyiv = kyiv.registering_phone("anna", "201").phone("vira", "203");
    let of_customers = "whoever answers\nrtp_timeout = ";
    let kyiv =
        kyiv.substitute("pjsip.conf", &format!("{of_customers}30"), &format!("{of_customers}2"));
    kyiv.substitute("pjsip.conf", "rtp_timeout_hold = 300  ", "rtp_timeout_hold = 2  ")
}

#[test]
fn surviving_party_is_rerouted_when_phone_dies() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_centre("dead-phones");
        let kyiv = Asterisk::start(kyiv_config());
        let _connector = centre.start_connector("kyiv", &kyiv);
        let (anna, vira) = (kyiv.phone("anna"), kyiv.phone("vira"));
        let (ann, oleh) = (kyiv.caller("ann"), kyiv.caller("oleh"));

        // Asterisk knows that Anna's phone is off and does not dial it.
        anna.call("*45").until_ended().await;
        centre.wait_until_ready("anna");
        let anns = ann.call("600");
        anns.until_hears("music").await;
        centre.wait_until_not_ready("anna", "phone-off");
        assert_eq!(anna.incoming_count(), 0);
        anna.register().await;
        anna.call("*45").until_ended().await;
        let annas = anna.next_incoming_call().await;
        annas.answer();
        anns.until_hears("anna").await;

        // Only agents may transfer a call.
        assert_eq!(anns.transfer("601").await, 603);
        anns.until_hears("anna").await;
        annas.until_hears("ann").await;

        // The customer's phone loses power, and later Anna's while she has a caller on hold.
        ann.switch_off();
        annas.until_ended().await;
        let (olehs, annas) = connect_call(&oleh, &anna, "anna").await;
        vira.call("*45").until_ended().await;
        centre.wait_until_ready("vira");
        annas.hold().await;
        olehs.until_hears("music").await;
        anna.switch_off();
        let viras = vira.next_incoming_call().await;
        viras.answer();
        olehs.until_hears("vira").await;
        viras.until_hears("oleh").await;
        olehs.hang_up();
        viras.until_ended().await;
    });
}

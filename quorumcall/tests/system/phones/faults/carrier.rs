//! The dial plan rejects a carrier's call with SIP 503 while its site cannot serve it.

use std::time::Instant;

use phone_lab::{Asterisk, Phone, with_asterisk};
use rustix::process::Signal;

use crate::phones::fixture::{DEFAULT_CENTRE_CONFIG, PhoneFixture};
use crate::phones::kyiv_config;
use crate::sites::TEST_TIMEOUT;

/// Places a call to 600 and hangs up. Returns the SIP status code if the call is rejected.
pub(super) async fn try_call(carrier: &Phone) -> Result<(), u16> {
    let call = carrier.call("600");
    let result = call.until_answered().await;
    call.hang_up();
    call.until_ended().await;
    result
}

/// Calls until a call is answered. On a busy machine, the admission check may time out.
pub(super) async fn until_admitted(carrier: &Phone) {
    let started = Instant::now();
    while let Err(code) = try_call(carrier).await {
        assert_eq!(code, 503);
        assert!(started.elapsed() < TEST_TIMEOUT, "the site keeps rejecting calls");
    }
}

#[test]
fn calls_are_rejected_while_the_connector_is_down_or_frozen() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_centre("carrier-connector");
        let kyiv = Asterisk::start(kyiv_config().carrier_failover());
        let carrier = kyiv.caller("carrier");
        assert_eq!(try_call(&carrier).await, Err(503), "no connector has ever connected");
        assert_eq!(carrier.call("699").until_answered().await, Err(404));

        let mut connector = centre.start_connector("kyiv", &kyiv);
        until_admitted(&carrier).await;

        connector.signal(Signal::STOP);
        assert_eq!(try_call(&carrier).await, Err(503));
        connector.signal(Signal::CONT);
        until_admitted(&carrier).await;

        connector.kill();
        assert_eq!(try_call(&carrier).await, Err(503));
        connector.start();
        until_admitted(&carrier).await;
    });
}

#[test]
fn admission_check_waits_for_a_starting_connector() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_centre("carrier-restart");
        let patient =
            kyiv_config().substitute("extensions.conf", "(absolute)=3)", "(absolute)=90)");
        let kyiv = Asterisk::start(patient.carrier_failover());
        let carrier = kyiv.caller("carrier");
        let call = carrier.call("600");
        kyiv.wait_for_log("Wait(");
        let _connector = centre.start_connector("kyiv", &kyiv);
        call.until_hears("music").await;
        centre.wait_for_queue_length(1);
    });
}

#[test]
fn calls_are_rejected_while_the_site_is_drained_or_has_no_quorum() {
    with_asterisk(async || {
        let mut centre = PhoneFixture::with_three_nodes("carrier-drain", DEFAULT_CENTRE_CONFIG);
        let kyiv = Asterisk::start(kyiv_config().carrier_failover());
        let connector = centre.start_connector("kyiv", &kyiv);
        let (carrier, borys) = (kyiv.caller("carrier"), kyiv.phone("borys"));
        until_admitted(&carrier).await;

        centre.must_succeed(&["site", "drain", "kyiv", "--yes", "--reason", "test"]);
        connector.wait_for_log("the site is drained");
        assert_eq!(try_call(&carrier).await, Err(503));
        assert_eq!(try_call(&borys).await, Ok(()), "local phones have no other site to try");

        let site_return = ["site", "return", "kyiv", "--yes", "--reason", "test"];
        centre.operator().retry_until(&site_return, |output| output.status.success());
        until_admitted(&carrier).await;

        centre.break_quorum();
        connector.wait_for_log("neither a quorum nor an island");
        assert_eq!(try_call(&carrier).await, Err(503));
        centre.restart_node(1);
        until_admitted(&carrier).await;
    });
}

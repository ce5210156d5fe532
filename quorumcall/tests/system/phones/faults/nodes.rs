//! Connector behaviour as cluster nodes come and go.

use phone_lab::{Asterisk, with_asterisk};

use crate::phones::fixture::{DEFAULT_CENTRE_CONFIG, PhoneFixture};
use crate::phones::{connect_call, kyiv_config};

#[test]
fn connector_fails_over_to_discovered_nodes() {
    with_asterisk(async || {
        let mut centre = PhoneFixture::with_three_nodes("nodes", DEFAULT_CENTRE_CONFIG);
        let kyiv = Asterisk::start(kyiv_config());
        // The only node that the connector knows is down.
        let mut connector = centre.connector_for_node(1, "kyiv", &kyiv);
        centre.kill(1);
        connector.spawn();
        connector.wait_for_log("no cluster node is reachable yet");
        centre.restart_node(1);
        connector.wait_for_log("cluster node list changed");

        let (anna, ann) = (kyiv.phone("anna"), kyiv.caller("ann"));
        anna.call("*45").until_ended().await;
        centre.wait_until_ready("anna");
        centre.kill(1);
        let call = ann.call("600");
        let rings = anna.next_incoming_call().await;
        rings.answer();
        call.until_hears("anna").await;
        call.hang_up();
        rings.until_ended().await;

        // The connector remembers the other nodes, although its identity lists only the node that
        // is down.
        connector.kill();
        connector.start();
        centre.wait_until_ready("anna");
        let (call, rings) = connect_call(&ann, &anna, "anna").await;
        call.hang_up();
        rings.until_ended().await;
    });
}

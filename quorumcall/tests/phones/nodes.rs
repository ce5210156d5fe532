//! Connector behaviour as cluster nodes come and go.

use phone_lab::{Asterisk, with_asterisk};

use crate::centre::{CENTRE, Centre};
use crate::{kyiv, talk};

#[test]
fn connector_fails_over_to_discovered_nodes() {
    with_asterisk(async || {
        let mut centre = Centre::with_three_nodes("nodes", CENTRE);
        let kyiv = Asterisk::start(kyiv());
        // The only node that the connector knows is down.
        let mut connector = centre.connector_of(1, "kyiv", &kyiv);
        centre.kill(1);
        connector.spawn();
        connector.until_says("no cluster node is reachable yet");
        centre.start_again(1);
        connector.until_says("cluster node list changed");

        let (anna, ann) = (kyiv.phone("anna"), kyiv.caller("ann"));
        anna.call("*45").until_over().await;
        centre.until_ready("anna");
        centre.kill(1);
        let call = ann.call("600");
        let rings = anna.next_incoming_call().await;
        rings.answer();
        call.until_hears("anna").await;
        call.hang_up();
        rings.until_over().await;

        // The connector remembers the other nodes, although its identity lists only the node that
        // is down.
        connector.kill();
        connector.start();
        centre.until_ready("anna");
        let (call, rings) = talk(&ann, &anna, "anna").await;
        call.hang_up();
        rings.until_over().await;
    });
}

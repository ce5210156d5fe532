//! Caller actions, agent actions and failures while an agent's phone rings.

use phone_lab::{Asterisk, AutoResponse, Call, Dial, Phone, with_asterisk};

use crate::phones::agents::desktop::TestDesktop;
use crate::phones::fixture::{Connector, PhoneFixture};
use crate::phones::kyiv_config;

/// Queue configuration with a short offer timeout.
const QUEUE: &str = r#"
[[queue]]
id = "support"
name = "Support"
offer_timeout = "4s"
cool_down = "30s"
wrap_up = "0s"
"#;

const AGENTS: [(&str, u32); 2] = [("anna", 1), ("vira", 2)];

fn agents() -> String {
    let agent = |(name, level): (&str, u32)| {
        format!(
            "[[agent]]\nid = \"{name}\"\nname = \"{name}\"\nhome_site = \"kyiv\"\nphone = \"{name}\"\n\
             queues = {{ support = {level} }}\n"
        )
    };
    AGENTS.map(agent).concat()
}

#[test]
fn phone_rings_while_caller_waits_and_survives_connector_restart() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_with("ringing", &format!("{QUEUE}{}", agents()));
        let kyiv = Asterisk::start(kyiv_config());
        let mut connector = centre.start_connector("kyiv", &kyiv);
        let (anna, vira, ann) = (kyiv.phone("anna"), kyiv.phone("vira"), kyiv.caller("ann"));
        anna.call("*45").until_ended().await;
        centre.wait_until_ready("anna");

        // The phone shows the queue and caller, and no missed call if the caller abandons.
        let call = ann.call("600");
        let rings = anna.next_incoming_call().await;
        assert!(rings.header("From").contains("support: ann"), "{}", rings.header("From"));
        call.hang_up();
        let ending = rings.until_ended().await;
        assert!(
            ending.reason.contains("cause=26") || ending.reason.contains("elsewhere"),
            "{ending:?}"
        );
        // An immediate hang-up leaves nothing behind.
        ann.call("600").hang_up();
        centre.wait_for_no_contacts();

        // Anna answers while the connector is down.
        let call = ann.call("600");
        let rings = anna.next_incoming_call().await;
        connector.kill();
        rings.answer();
        connector.start();
        // The cluster has withdrawn the offer meanwhile, so her phone rings again.
        rings.until_ended().await;
        let rings = anna.next_incoming_call().await;
        rings.answer();
        call.until_hears("anna").await;
        rings.until_hears("ann").await;
        call.hang_up();
        rings.until_ended().await;

        // She declines the next caller, and Vira does not answer.
        vira.call("*45").until_ended().await;
        centre.wait_for_ready_count(2);
        let call = ann.call("600");
        anna.next_incoming_call().await.refuse(486);
        let missed = vira.next_incoming_call().await.until_ended().await;
        assert!(missed.reason.contains("cause=19"), "{missed:?}");
        centre.wait_until_not_ready("vira", "rona");
        centre.wait_until_ready("anna");
        call.until_hears("music").await;
        call.hang_up();
    });
}

#[test]
fn ringing_times_out_after_accept_and_on_callback() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_with("in-vain", &format!("{QUEUE}{}", agents()));
        let kyiv = Asterisk::start(kyiv_config());
        let mut connector = centre.start_connector("kyiv", &kyiv);
        let soon = "[phones]\nring_for = \"4s\"\nring_customers_for = \"4s\"\n";
        connector.reconfigure("[phones]\n", soon);
        let (anna, vira, ann) = (kyiv.phone("anna"), kyiv.phone("vira"), kyiv.caller("ann"));
        anna.set_auto_response(AutoResponse::KeepRinging);
        let mut at_anna = TestDesktop::log_in(&centre, "anna").await;
        let call = ann.dial(Dial::to("600").from("0441234567"));
        at_anna.accept().await;
        anna.next_incoming_call().await.until_ended().await;
        centre.wait_until_not_ready("anna", "rona");
        call.until_hears("music").await;

        call.send_dtmf("1");
        call.until_ended().await;
        let contact = centre.wait_for_only_contact();
        vira.call("*45").until_ended().await;
        let viras = vira.next_incoming_call().await;
        viras.answer();
        ann.next_incoming_call().await.until_ended().await;
        viras.until_ended().await;
        centre.wait_for_stage(&contact, "scheduled");
        centre.wait_until_ready("vira");
    });
}

/// A test fixture in which the agent Anna has accepted a customer's call on her desktop, and her
/// phone is ringing.
struct AcceptedCall {
    anna: Phone,
    _ann: Phone,
    call: Call,
    ringing_leg: Call,
    contact: String,
    connector: Connector,
    _kyiv: Asterisk,
    centre: PhoneFixture,
}

impl AcceptedCall {
    /// Creates the fixture and returns it with the agent's desktop. All timeouts except
    /// `connect_timeout` are long, since restarts are slow on a busy machine.
    async fn start(name: &str, connect_timeout: &str) -> (Self, TestDesktop) {
        let times = format!("\"2m\"\nconnect_timeout = \"{connect_timeout}\"");
        let queue = QUEUE.replace("\"4s\"", &times);
        let centre = PhoneFixture::bootstrap_with(name, &format!("{queue}{}", agents()));
        let kyiv = Asterisk::start(kyiv_config());
        let mut connector = centre.start_connector("kyiv", &kyiv);
        connector.reconfigure("[phones]\n", "[phones]\nring_for = \"2m\"\n");
        let (anna, ann) = (kyiv.phone("anna"), kyiv.caller("ann"));
        // Her phone does not auto-answer.
        anna.set_auto_response(AutoResponse::KeepRinging);
        let mut at_anna = TestDesktop::log_in(&centre, "anna").await;
        let call = ann.call("600");
        let (contact, _) = at_anna.accept().await;
        let ringing_leg = anna.next_incoming_call().await;
        let fixture =
            Self { anna, _ann: ann, call, ringing_leg, contact, connector, _kyiv: kyiv, centre };
        (fixture, at_anna)
    }

    /// Answers the agent's phone, and kills the connector before it can notify the cluster.
    async fn answer_while_connector_dies(&mut self) {
        self.centre.kill(1);
        self.ringing_leg.answer();
        self.call.until_hears("anna").await;
        self.connector.kill();
        self.centre.restart_node(1);
    }

    /// Checks that the call is still connected, makes the customer hang up, and checks that the
    /// agent's phone rang only once.
    async fn hang_up(&self) {
        self.call.until_hears("anna").await;
        self.ringing_leg.until_hears("ann").await;
        self.call.hang_up();
        self.ringing_leg.until_ended().await;
        assert_eq!(self.anna.incoming_count(), 1);
    }
}

#[test]
fn call_survives_when_bridging_was_not_reported() {
    with_asterisk(async || {
        let (mut fixture, at_anna) = AcceptedCall::start("unheard", "2m").await;
        // Her desktop disconnects while her phone keeps ringing.
        drop(at_anna);
        fixture.centre.wait_for_presence("anna", "unreachable");
        fixture.answer_while_connector_dies().await;
        fixture.connector.start();
        fixture.centre.wait_for_stage(&fixture.contact, "connected");
        fixture.hang_up().await;
        assert_eq!(
            fixture.centre.wait_until_closed(&fixture.contact),
            ("handled".into(), "anna".into())
        );
    });
}

#[test]
fn call_survives_long_connector_outage() {
    with_asterisk(async || {
        let (mut fixture, _at_anna) = AcceptedCall::start("heard-late", "15s").await;
        fixture.answer_while_connector_dies().await;
        // The connect timeout expires before the bridge is reported.
        fixture.centre.wait_for_stage(&fixture.contact, "stranded");
        fixture.connector.start();
        assert_eq!(fixture.centre.wait_until_closed(&fixture.contact).0, "orphaned");
        fixture.connector.wait_for_log("verdict=Closed");
        // The connector still handles a later hold, so it has not torn the call down.
        fixture.ringing_leg.hold().await;
        fixture.call.until_hears("music").await;
        fixture.ringing_leg.resume().await;
        fixture.hang_up().await;
    });
}

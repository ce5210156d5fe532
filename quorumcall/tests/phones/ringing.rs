//! Caller actions, agent actions and failures while an agent's phone rings.

use phone_lab::{Asterisk, AutoResponse, Call, Dial, Phone, with_asterisk};

use crate::centre::{Centre, Connector};
use crate::desk::Desk;
use crate::kyiv;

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
        let centre = Centre::found_with("ringing", &format!("{QUEUE}{}", agents()));
        let kyiv = Asterisk::start(kyiv());
        let mut connector = centre.connect("kyiv", &kyiv);
        let (anna, vira, ann) = (kyiv.phone("anna"), kyiv.phone("vira"), kyiv.caller("ann"));
        anna.call("*45").until_over().await;
        centre.until_ready("anna");

        // The phone shows the queue and caller, and no missed call if the caller abandons.
        let call = ann.call("600");
        let rings = anna.next_incoming_call().await;
        assert!(rings.header("From").contains("support: ann"), "{}", rings.header("From"));
        call.hang_up();
        let ending = rings.until_over().await;
        assert!(
            ending.reason.contains("cause=26") || ending.reason.contains("elsewhere"),
            "{ending:?}"
        );
        // An immediate hang-up leaves nothing behind.
        ann.call("600").hang_up();
        centre.until_no_contact();

        // Anna answers while the connector is down.
        let call = ann.call("600");
        let rings = anna.next_incoming_call().await;
        connector.kill();
        rings.answer();
        connector.start();
        // The cluster has withdrawn the offer meanwhile, so her phone rings again.
        rings.until_over().await;
        let rings = anna.next_incoming_call().await;
        rings.answer();
        call.until_hears("anna").await;
        rings.until_hears("ann").await;
        call.hang_up();
        rings.until_over().await;

        // She declines the next caller, and Vira does not answer.
        vira.call("*45").until_over().await;
        centre.until_all_ready(2);
        let call = ann.call("600");
        anna.next_incoming_call().await.refuse(486);
        let missed = vira.next_incoming_call().await.until_over().await;
        assert!(missed.reason.contains("cause=19"), "{missed:?}");
        centre.until_not_ready("vira", "rona");
        centre.until_ready("anna");
        call.until_hears("music").await;
        call.hang_up();
    });
}

#[test]
fn ringing_times_out_after_accept_and_on_callback() {
    with_asterisk(async || {
        let centre = Centre::found_with("in-vain", &format!("{QUEUE}{}", agents()));
        let kyiv = Asterisk::start(kyiv());
        let mut connector = centre.connect("kyiv", &kyiv);
        let soon = "[phones]\nring_for = \"4s\"\nring_customers_for = \"4s\"\n";
        connector.change("[phones]\n", soon);
        let (anna, vira, ann) = (kyiv.phone("anna"), kyiv.phone("vira"), kyiv.caller("ann"));
        anna.react(AutoResponse::KeepRinging);
        let mut at_anna = Desk::open(&centre, "anna").await;
        let call = ann.dial(Dial::to("600").from("0441234567"));
        at_anna.accept().await;
        anna.next_incoming_call().await.until_over().await;
        centre.until_not_ready("anna", "rona");
        call.until_hears("music").await;

        call.press("1");
        call.until_over().await;
        let contact = centre.contact();
        vira.call("*45").until_over().await;
        let viras = vira.next_incoming_call().await;
        viras.answer();
        ann.next_incoming_call().await.until_over().await;
        viras.until_over().await;
        centre.until_stage(&contact, "scheduled");
        centre.until_ready("vira");
    });
}

/// Fixture: Anna has accepted Ann's call on her desktop, and her phone is ringing.
struct AcceptedCall {
    anna: Phone,
    _ann: Phone,
    call: Call,
    rings: Call,
    contact: String,
    connector: Connector,
    _kyiv: Asterisk,
    centre: Centre,
}

impl AcceptedCall {
    /// Creates the fixture and returns it with Anna's desktop. The other timeouts are long, since
    /// restarts are slow on a busy machine.
    async fn begin(name: &str, connect_timeout: &str) -> (Self, Desk) {
        let times = format!("\"2m\"\nconnect_timeout = \"{connect_timeout}\"");
        let queue = QUEUE.replace("\"4s\"", &times);
        let centre = Centre::found_with(name, &format!("{queue}{}", agents()));
        let kyiv = Asterisk::start(kyiv());
        let mut connector = centre.connect("kyiv", &kyiv);
        connector.change("[phones]\n", "[phones]\nring_for = \"2m\"\n");
        let (anna, ann) = (kyiv.phone("anna"), kyiv.caller("ann"));
        // Her phone does not auto-answer.
        anna.react(AutoResponse::KeepRinging);
        let mut at_anna = Desk::open(&centre, "anna").await;
        let call = ann.call("600");
        let (contact, _) = at_anna.accept().await;
        let rings = anna.next_incoming_call().await;
        let story = Self { anna, _ann: ann, call, rings, contact, connector, _kyiv: kyiv, centre };
        (story, at_anna)
    }

    /// Has Anna answer, and kills the connector before it can notify the cluster.
    async fn pick_up_unheard(&mut self) {
        self.centre.kill(1);
        self.rings.answer();
        self.call.until_hears("anna").await;
        self.connector.kill();
        self.centre.start_again(1);
    }

    /// Checks that the call is still up, has Ann hang up, and checks that Anna's phone rang only
    /// once.
    async fn hang_up(&self) {
        self.call.until_hears("anna").await;
        self.rings.until_hears("ann").await;
        self.call.hang_up();
        self.rings.until_over().await;
        assert_eq!(self.anna.called(), 1);
    }
}

#[test]
fn call_survives_when_bridging_was_not_reported() {
    with_asterisk(async || {
        let (mut story, at_anna) = AcceptedCall::begin("unheard", "2m").await;
        // Her desktop disconnects while her phone keeps ringing.
        drop(at_anna);
        story.centre.until_presence("anna", "unreachable");
        story.pick_up_unheard().await;
        story.connector.start();
        story.centre.until_stage(&story.contact, "connected");
        story.hang_up().await;
        assert_eq!(story.centre.until_closed(&story.contact), ("handled".into(), "anna".into()));
    });
}

#[test]
fn call_survives_long_connector_outage() {
    with_asterisk(async || {
        let (mut story, _at_anna) = AcceptedCall::begin("heard-late", "15s").await;
        story.pick_up_unheard().await;
        // The connect timeout expires before the bridge is reported.
        story.centre.until_stage(&story.contact, "stranded");
        story.connector.start();
        assert_eq!(story.centre.until_closed(&story.contact).0, "orphaned");
        story.connector.until_says("verdict=Closed");
        // The connector still handles a later hold, so it has not torn the call down.
        story.rings.hold().await;
        story.call.until_hears("music").await;
        story.rings.resume().await;
        story.hang_up().await;
    });
}

//! Reconciliation after an outage of the connector or Asterisk.

use std::io::{self, Write};
use std::net::{Ipv4Addr, SocketAddr, TcpStream};
use std::time::Instant;

use acd::channel::Channel;
use acd::codec::encode_submission;
use acd::command::{ContactCommand, Enqueue, HeldContact, Submission};
use acd::ids::{ContactId, PrincipalId, QueueId};
use client::Client;
use phone_lab::{Asterisk, Dial, with_asterisk};

use super::rescue::KYIV_WITHOUT_RESCUE;
use crate::phones::fixture::PhoneFixture;
use crate::phones::{connect_call, kyiv_config};
use crate::sites::TEST_TIMEOUT;

#[test]
fn hang_ups_during_outage_are_reconciled() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_centre("restarts");
        let mut kyiv = Asterisk::start(kyiv_config());
        let mut connector = centre.start_connector_with("kyiv", &kyiv, "announce_every = \"1s\"");
        let (anna, ann, oleh) = (kyiv.phone("anna"), kyiv.caller("ann"), kyiv.caller("oleh"));

        // This Asterisk lacks the announcement prompts, so the music continues.
        let gives_up = ann.call("600");
        kyiv.wait_for_log("queue-youarenext does not exist");
        let olehs = oleh.call("600");
        centre.wait_for_queue_length(2);
        gives_up.until_hears("music").await;
        gives_up.hang_up();
        centre.wait_for_queue_length(1);
        anna.call("*45").until_ended().await;
        let annas = anna.next_incoming_call().await;
        annas.answer();
        olehs.until_hears("anna").await;
        annas.until_hears("oleh").await;

        // The agent hangs up while the connector is down.
        let contact = centre.wait_for_only_contact();
        connector.kill();
        annas.hang_up();
        olehs.until_silent().await;
        connector.start();
        olehs.until_ended().await;
        assert_eq!(centre.wait_until_closed(&contact), ("handled".into(), "anna".into()));

        // The next customer hangs up while the connector is down.
        let (anns, annas) = connect_call(&ann, &anna, "anna").await;
        connector.kill();
        anns.hang_up();
        annas.until_silent().await;
        connector.start();
        annas.until_ended().await;

        // An administrator restarts Asterisk, which interrupts the call. The redial replaces it.
        let call_from_oleh = async || {
            let call = oleh.dial(Dial::to("600").from("+380441234567"));
            let rings = anna.next_incoming_call().await;
            rings.answer();
            call.until_hears("anna").await;
            (call, rings)
        };
        let (olehs, annas) = call_from_oleh().await;
        let interrupted = centre.wait_for_only_contact();
        centre.wait_for_stage(&interrupted, "connected");
        kyiv.stop();
        olehs.until_ended().await;
        annas.until_ended().await;
        kyiv.boot();
        connector.wait_for_log("reported a call that was lost with its Asterisk");
        let (olehs, annas) = call_from_oleh().await;
        assert_eq!(centre.wait_until_closed(&interrupted).0, "redialled");
        olehs.hang_up();
        annas.until_ended().await;
        centre.wait_for_no_contacts();

        // Asterisk freezes. A waiting caller is not offered until it resumes.
        anna.call("*461").until_ended().await;
        let anns = ann.call("600");
        anns.until_hears("music").await;
        let contact = centre.wait_for_only_contact();
        kyiv.signal("STOP");
        centre.wait_for_stage(&contact, "stranded");
        kyiv.signal("CONT");
        connector.wait_for_any_log("Asterisk responds again");
        centre.wait_for_stage(&contact, "queued");
        anna.call("*45").until_ended().await;
        let annas = anna.next_incoming_call().await;
        annas.answer();
        anns.until_hears("anna").await;
        anns.hang_up();
        annas.until_ended().await;
    });
}

#[test]
fn call_lost_with_asterisk_is_not_offered_again() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_centre("lost-call");
        centre.apply(KYIV_WITHOUT_RESCUE);
        let mut kyiv = Asterisk::start(kyiv_config());
        let connector = centre.start_connector("kyiv", &kyiv);
        let (anna, ann, oleh) = (kyiv.phone("anna"), kyiv.caller("ann"), kyiv.caller("oleh"));
        let anns = ann.dial(Dial::to("600").from("+380441234501"));
        anns.until_hears("music").await;
        let lost = centre.wait_for_only_contact();
        kyiv.kill();
        anns.hang_up();
        kyiv.boot();
        connector.wait_for_log("reported a call that was lost with its Asterisk");
        anna.call("*45").until_ended().await;
        centre.wait_until_ready("anna");

        // A claim that was sent before the connector noticed the restart requeues the call.
        let claim = HeldContact { contact: ContactId::new(&lost).unwrap(), token: None };
        let claim = ContactCommand::Reattach { contacts: vec![claim] };
        submit_as_connector(&centre, claim.clone()).await;
        centre.wait_for_stage(&lost, "stranded");
        let serve_oleh = async || {
            let olehs = oleh.dial(Dial::to("600").from("+380441234502"));
            let annas = anna.next_incoming_call().await;
            assert!(annas.header("From").contains("441234502"), "{}", annas.header("From"));
            annas.answer();
            olehs.until_hears("anna").await;
            olehs.hang_up();
            annas.until_ended().await;
        };
        serve_oleh().await;

        // A call whose enqueue is committed after the restart looks like a callback, until the
        // connector lists the cluster's calls. An offer of the first call makes it do so.
        let late = "kyiv-1700000000.1";
        let (id, queue) = (ContactId::new(late).unwrap(), QueueId::new("support").unwrap());
        let enqueue = ContactCommand::Enqueue(Enqueue::new(id, queue, Channel::Voice));
        submit_as_connector(&centre, enqueue).await;
        let ring = anna.next_incoming_call().await;
        let vira = kyiv.phone("vira");
        vira.call("*45").until_ended().await;
        submit_as_connector(&centre, claim).await;
        ring.until_ended().await;
        centre.wait_for_stage(late, "stranded");
        centre.must_succeed(&["agent", "log-out", "vira", "--yes", "--reason", "test"]);
        serve_oleh().await;
    });
}

/// Commits `command` with the identity of Kyiv's connector, like a request that was delayed.
async fn submit_as_connector(centre: &PhoneFixture, command: ContactCommand) {
    let client = Client::new(&centre.identity("pbx-kyiv"), &[], TEST_TIMEOUT).expect("nodes");
    let submission = Submission::new(PrincipalId::new("pbx-kyiv").unwrap(), command.into());
    client.submit(encode_submission(&submission).into()).await.expect("the command is applied");
}

#[test]
fn metrics_and_readiness_follow_asterisk() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_centre("connector-metrics");
        let mut kyiv = Asterisk::start(kyiv_config());
        let address = test_support::address(Ipv4Addr::LOCALHOST);
        let settings = format!("[metrics]\nlisten = \"{address}\"");
        let _connector = centre.start_connector_with("kyiv", &kyiv, &settings);
        let ann = kyiv.caller("ann");
        let call = ann.call("600");
        call.until_hears("music").await;
        wait_for_samples(address, &["asterisk_connected 1", "ready 1", "calls 1"]);
        wait_for_samples(address, &["callers_rejected_total 0", "callers_unreported 0"]);
        kyiv.kill();
        wait_for_samples(address, &["asterisk_connected 0", "ready 0"]);
    });
}

fn wait_for_samples(address: SocketAddr, samples: &[&str]) {
    let start = Instant::now();
    loop {
        let mut stream = TcpStream::connect(address).expect("the gateway is listening");
        stream.write_all(b"GET /metrics HTTP/1.0\r\n\r\n").expect("the gateway is reading");
        let scrape = io::read_to_string(stream).expect("a response");
        if samples.iter().all(|it| scrape.contains(&format!("\nquorumcall_gateway_{it}\n"))) {
            return;
        }
        assert!(start.elapsed() < TEST_TIMEOUT, "expected {samples:?} in: {scrape}");
        test_support::back_off(start);
    }
}

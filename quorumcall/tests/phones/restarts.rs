//! Reconciliation after an outage of the connector or Asterisk.

use phone_lab::{Asterisk, with_asterisk};

use crate::centre::Centre;
use crate::{kyiv, talk};

#[test]
fn hang_ups_during_outage_are_reconciled() {
    with_asterisk(async || {
        let centre = Centre::found("restarts");
        let mut kyiv = Asterisk::start(kyiv());
        let mut connector = centre.connect_with("kyiv", &kyiv, "announce_every = \"1s\"");
        let (anna, ann, oleh) = (kyiv.phone("anna"), kyiv.caller("ann"), kyiv.caller("oleh"));

        // This Asterisk lacks the announcement prompts, so the music continues.
        let gives_up = ann.call("600");
        kyiv.until_logs("queue-youarenext does not exist");
        let olehs = oleh.call("600");
        centre.until_waiting(2);
        gives_up.until_hears("music").await;
        gives_up.hang_up();
        centre.until_waiting(1);
        anna.call("*45").until_over().await;
        let annas = anna.next_incoming_call().await;
        annas.answer();
        olehs.until_hears("anna").await;
        annas.until_hears("oleh").await;

        // The agent hangs up while the connector is down.
        let contact = centre.contact();
        connector.kill();
        annas.hang_up();
        olehs.until_silent().await;
        connector.start();
        olehs.until_over().await;
        assert_eq!(centre.until_closed(&contact), ("handled".into(), "anna".into()));

        // The next customer hangs up while the connector is down.
        let (anns, annas) = talk(&ann, &anna, "anna").await;
        connector.kill();
        anns.hang_up();
        annas.until_silent().await;
        connector.start();
        annas.until_over().await;

        // An administrator restarts Asterisk.
        let (olehs, annas) = talk(&oleh, &anna, "anna").await;
        kyiv.stop();
        olehs.until_over().await;
        annas.until_over().await;
        kyiv.start_again();
        let (anns, annas) = talk(&ann, &anna, "anna").await;
        anns.hang_up();
        annas.until_over().await;
        centre.until_no_contact();

        // Asterisk freezes. A waiting caller is not offered until it resumes.
        anna.call("*461").until_over().await;
        let anns = ann.call("600");
        anns.until_hears("music").await;
        let contact = centre.contact();
        kyiv.signal("STOP");
        centre.until_stage(&contact, "stranded");
        kyiv.signal("CONT");
        centre.until_stage(&contact, "queued");
        anna.call("*45").until_over().await;
        let annas = anna.next_incoming_call().await;
        annas.answer();
        anns.until_hears("anna").await;
        anns.hang_up();
        annas.until_over().await;
    });
}

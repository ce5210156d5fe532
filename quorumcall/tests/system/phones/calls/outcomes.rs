//! Announcements to callers, and where the dial plan continues afterwards.

use std::time::Duration;

use phone_lab::{Asterisk, with_asterisk};
use proto::api::v1::desktop_event::Stage;
use proto::stored::v1::work_command::{self as work, Command};

use crate::phones::agents::desktop::TestDesktop;
use crate::phones::calls::external_parties::external_target;
use crate::phones::calls::outbound::EXTERNAL_ROUTE;
use crate::phones::fixture::{PhoneFixture, poll_until};
use crate::phones::kyiv_config;

/// Dial plan with a survey for all callers. Calls to 602 carry digits from an IVR menu.
const MENU_AND_SURVEY: &str = "[globals]\nQC_SURVEY=how-was-it\nQC_SURVEY_NPS=recommend-us\n\
    [from-trunk]\nexten => 602,1,Set(QC_DIGITS=123456)\n\
    \x20same => n,Gosub(quorumcall-queue,${EXTEN},1(support))\n";

#[test]
fn caller_gets_announcement_survey_and_fallback_without_connector() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_centre("told");
        let long = Duration::from_millis(800);
        let kyiv = kyiv_config().prompt("queue-youarenext", long).prompt("how-was-it", long);
        let kyiv =
            kyiv.prompt("vm-nobodyavail", Duration::from_secs(5)).prompt("recommend-us", long);
        let kyiv = kyiv.append("extensions.conf", MENU_AND_SURVEY).queue("699", "missing");
        let kyiv = Asterisk::start(kyiv);
        let mut connector = centre.start_connector_with("kyiv", &kyiv, "announce_every = \"1s\"");
        let (anna, ann) = (kyiv.phone("anna"), kyiv.caller("ann"));
        let call = ann.call("602");
        call.until_hears("music").await;
        call.until_hears("queue-youarenext").await;
        call.until_hears("music").await;
        let contact = centre.wait_for_only_contact();
        centre.wait_for_attribute(&contact, "to", "602");
        centre.wait_for_attribute(&contact, "digits", "123456");

        anna.call("*45").until_ended().await;
        let rings = anna.next_incoming_call().await;
        rings.answer();
        call.until_hears("anna").await;
        rings.hang_up();
        call.until_hears("how-was-it").await;
        call.send_dtmf("4#");
        call.until_hears("recommend-us").await;
        call.send_dtmf("10");
        call.until_ended().await;
        // The score appears in the records only after the next snapshot.
        connector.wait_for_any_log("CsatReceived(75)");
        connector.wait_for_any_log("NpsReceived(10)");

        // The caller answers 1, and does not wait.
        anna.call("*48").until_ended().await;
        let call = ann.call("600");
        let rings = anna.next_incoming_call().await;
        rings.answer();
        call.until_hears("anna").await;
        rings.hang_up();
        call.until_hears("how-was-it").await;
        call.send_dtmf("4#");
        call.until_hears("recommend-us").await;
        call.send_dtmf("1");
        poll_until("the wait for a second digit", || {
            kyiv.run_cli("core show channels concise").contains("QC_SECOND_KEY")
        });
        call.hang_up();
        connector.wait_for_any_log("NpsReceived(1)");

        let customer = kyiv.caller("+380671110001");
        let call = customer.call("699");
        call.until_hears("vm-nobodyavail").await;
        call.hang_up();
        call.until_ended().await;
        centre.cli().watch_until(&["report", "contacts", "--call-back"], |json| {
            json["contacts"][0]["outcome"] == "lost-ingress"
        });

        // The connector dies and is not restarted.
        assert_eq!(anna.call("*47").until_ended().await.code, 0);
        let call = ann.call("600");
        // Music resumes after the announcement without the connector.
        call.until_hears("queue-youarenext").await;
        connector.kill();
        call.until_hears("music").await;
        // Simulate the expiry of the 10-minute timeout.
        let channels = kyiv.run_cli("core show channels concise");
        let line = channels.lines().find(|line| line.starts_with("PJSIP/trunk"));
        let line = line.and_then(|line| line.split('!').next()).expect("the caller's channel");
        kyiv.run_cli(&format!("dialplan set chanvar {line} TIMEOUT(absolute) 1"));
        call.until_hears("vm-nobodyavail").await;
        call.hang_up();
        call.until_ended().await;
    });
}

#[test]
fn agent_transfers_caller_to_external_number() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_centre("outside");
        let kyiv = Asterisk::start(kyiv_config().append("extensions.conf", EXTERNAL_ROUTE));
        let _connector = centre.start_connector("kyiv", &kyiv);
        // External numbers route to the first external phone.
        let (taxi, ann, anna) = (kyiv.caller("taxi"), kyiv.caller("ann"), kyiv.phone("anna"));
        anna.call("*45").until_ended().await;
        centre.wait_until_ready("anna");
        let call = ann.call("600");
        let rings = anna.next_incoming_call().await;
        rings.answer();
        call.until_hears("anna").await;
        let contact = centre.wait_for_only_contact();

        rings.transfer("0441112233").await;
        assert_eq!(rings.until_transferred().await, 200);
        let rings = taxi.next_incoming_call().await;
        rings.answer();
        call.until_hears("taxi").await;
        assert_eq!(centre.wait_until_closed(&contact), ("passed-out".into(), "anna".into()));
        call.hang_up();
        rings.until_ended().await;

        // Attended transfer: her consultation call ends, and the caller's call follows.
        let call = ann.call("600");
        let annas = anna.next_incoming_call().await;
        annas.answer();
        call.until_hears("anna").await;
        let contact = centre.wait_for_only_contact();
        annas.hold().await;
        call.until_hears("music").await;
        let consult_leg = anna.call("0441112233");
        let consulted_leg = taxi.next_incoming_call().await;
        consulted_leg.answer();
        consult_leg.until_hears("taxi").await;
        annas.attended_transfer(&consult_leg).await;
        assert_eq!(annas.until_transferred().await, 200);
        consulted_leg.until_ended().await;
        let rings = taxi.next_incoming_call().await;
        rings.answer();
        call.until_hears("taxi").await;
        assert_eq!(centre.wait_until_closed(&contact), ("passed-out".into(), "anna".into()));
        call.hang_up();
        rings.until_ended().await;
    });
}

const CALLED_TWICE: &str = r#"
[[queue]]
id = "support"
name = "Support"
cool_down = "0s"
wrap_up = "0s"
callbacks = { attempts = 2, pause = "2s" }
"#;

#[test]
fn unreachable_customer_is_retried_as_configured() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_centre("unreached");
        centre.apply(CALLED_TWICE);
        let kyiv = Asterisk::start(kyiv_config());
        let _connector = centre.start_connector("kyiv", &kyiv);
        let (ann, anna) = (kyiv.caller("ann"), kyiv.phone("anna"));
        let call = ann.dial(phone_lab::Dial::to("600").from("0441234567"));
        call.until_hears("music").await;
        call.send_dtmf("1");
        call.until_ended().await;
        let contact = centre.wait_for_only_contact();
        anna.call("*45").until_ended().await;
        for _ in 0..2 {
            let rings = anna.next_incoming_call().await;
            rings.answer();
            ann.next_incoming_call().await.refuse(486);
            rings.until_ended().await;
        }
        assert_eq!(centre.wait_until_closed(&contact), ("unreached".into(), String::new()));
        assert_eq!((anna.incoming_count(), ann.incoming_count()), (2, 2));
        centre.wait_until_ready("anna");
    });
}

#[test]
fn transfer_to_unassigned_number_requeues_caller() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_centre("nobodys-number");
        let kyiv = Asterisk::start(kyiv_config());
        let _connector = centre.start_connector("kyiv", &kyiv);
        let (ann, anna) = (kyiv.caller("ann"), kyiv.phone("anna"));
        let mut at_anna = TestDesktop::log_in(&centre, "anna").await;
        let call = ann.call("600");
        let (contact, token) = at_anna.accept().await;
        let annas = anna.next_incoming_call().await;
        call.until_hears("anna").await;
        at_anna.wait_for_item(Stage::Connected).await;
        let transfer = work::Transfer { contact: contact.clone(), token, to: external_target() };
        at_anna.send_work(Command::Transfer(transfer)).await;
        annas.until_ended().await;
        assert_eq!(centre.wait_until_closed(&contact), ("passed-out".into(), "anna".into()));
        assert_eq!(at_anna.accept().await.0, format!("{contact}.v2"));
        let annas = anna.next_incoming_call().await;
        call.until_hears("anna").await;
        call.hang_up();
        annas.until_ended().await;
    });
}

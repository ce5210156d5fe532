//! Outbound calls, from the desktop and by feature code.

use phone_lab::{Asterisk, recorded_voices, with_asterisk};
use proto::api::v1::desktop_event::Stage;
use proto::api::v1::desktop_request::{Call, Request};
use proto::stored::v1 as stored;
use proto::stored::v1::transfer_target::Target;
use proto::stored::v1::work_command::{self as work, Command};

use crate::phones::agents::desktop::{TestDesktop, agent_target};
use crate::phones::calls::recording::recording_files;
use crate::phones::fixture::{PhoneFixture, poll_until};
use crate::phones::kyiv_config;

/// Dial plan that routes external numbers to the first simulated customer phone.
pub const EXTERNAL_ROUTE: &str =
    "[from-agents]\nexten => _0XXXXXXXXX,1,Dial(PJSIP/${EXTEN}@trunk,30)\n";

#[test]
fn outbound_call_supports_conference_and_external_transfer() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_centre("calls-out");
        let kyiv = Asterisk::start(kyiv_config().append("extensions.conf", EXTERNAL_ROUTE));
        let mut connector = centre.start_connector("kyiv", &kyiv);
        let (ann, anna, borys) = (kyiv.caller("ann"), kyiv.phone("anna"), kyiv.phone("borys"));
        let mut at_anna = TestDesktop::log_in(&centre, "anna").await;
        let mut at_borys = TestDesktop::log_in(&centre, "borys").await;

        let (contact, queue) = ("to-ann".to_owned(), "support".to_owned());
        let number = "0441234567".to_owned();
        let call = Call { contact: contact.clone(), queue, number, ..Call::default() };
        at_anna.request_ok(Request::Call(call)).await;
        let annas = anna.next_incoming_call().await;
        // The call survives a connector restart.
        connector.kill();
        connector.start();
        annas.answer();
        let anns = ann.next_incoming_call().await;
        anns.answer();
        anns.until_hears("anna").await;
        annas.until_hears("ann").await;

        // Mute Anna for a while.
        let token = at_anna.wait_until_connected(&contact).await;
        let mute = |muted| Command::Mute(work::Mute { contact: contact.clone(), token, muted });
        at_anna.send_work(mute(true)).await;
        anns.until_silent().await;
        annas.until_hears("ann").await;
        at_anna.send_work(mute(false)).await;
        anns.until_hears("anna").await;

        // Anna consults Borys, then starts a conference.
        let consult = "question".to_owned();
        let (consult_id, to) = (consult.clone(), agent_target("borys"));
        let consult_command =
            work::Consult { contact: contact.clone(), token, consult: consult_id, to };
        at_anna.send_work(Command::Consult(consult_command)).await;
        at_borys.accept().await;
        let boryss = borys.next_incoming_call().await;
        boryss.answer();
        annas.until_hears("borys").await;
        anns.until_hears("music").await;
        at_borys.wait_for_item(Stage::Connected).await;
        let conference = work::Conference { contact: contact.clone(), token, consult };
        at_anna.send_work(Command::Conference(conference)).await;
        anns.until_hears("anna+borys").await;
        annas.until_hears("ann+borys").await;
        boryss.until_hears("ann+anna").await;

        // Anna leaves. Borys keeps the customer without his phone ringing again.
        annas.hang_up();
        anns.until_hears("borys").await;
        boryss.until_hears("ann").await;
        let token = at_borys.wait_until_connected(&contact).await;
        assert_eq!(borys.incoming_count(), 1);

        let to = Target::Number("0447654321".to_owned());
        let to = Some(stored::TransferTarget { target: Some(to) });
        let transfer = work::Transfer { contact: contact.clone(), token, to };
        at_borys.send_work(Command::Transfer(transfer)).await;
        boryss.until_ended().await;
        let outside = ann.next_incoming_call().await;
        outside.answer();
        outside.until_hears("ann").await;
        assert_eq!(centre.wait_until_closed(&contact), ("passed-out".into(), "borys".into()));
        anns.hang_up();
        outside.until_ended().await;
    });
}

const LISTS: &str = r#"
[[queue]]
id = "support"
name = "Support"
wrap_up = "60s"
recording = { share = 100, keep = "90d" }

[[agent]]
id = "anna"
name = "Anna"
home_site = "kyiv"
phone = "anna"
queues = { support = 1 }

[[principal]]
id = "operator"
roles = ["viewer", "supervisor", "operator", "admin", "listener"]

[[break]]
id = "coffee"
name = "Coffee"
key = "2"

[[disposition]]
id = "sold"
name = "Sold"
key = "1"

[[disposition]]
id = "no-interest"
name = "No interest"
key = "3"
"#;

#[test]
fn feature_code_call_gets_disposition_and_playable_recording() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_with("by-keys", LISTS);
        let kyiv = Asterisk::start(kyiv_config());
        let connector = centre.start_connector("kyiv", &kyiv);
        let (ann, anna, vira) = (kyiv.caller("ann"), kyiv.phone("anna"), kyiv.phone("vira"));
        // An agent must be logged in to call on behalf of a queue.
        assert_eq!(anna.call("*490441234567").until_ended().await.code, 486);
        anna.call("*45").until_ended().await;
        centre.wait_until_ready("anna");

        let annas = anna.call("*490441234567");
        let anns = ann.next_incoming_call().await;
        assert_eq!(anna.incoming_count(), 0, "the phone is already in the call");
        anns.answer();
        annas.until_hears("ann").await;
        anns.until_hears("anna").await;
        let contact = centre.wait_for_only_contact();
        connector.wait_for_any_log("RecordingSet");
        // Asterisk acknowledges a recording request before it starts recording.
        let both = "ann+anna".to_owned();
        poll_until("both are recorded", || {
            let mut all = recording_files(&kyiv.recordings_dir()).into_iter();
            all.any(|file| recorded_voices(&file).is_ok_and(|voices| voices.contains(&both)))
        });
        anns.hang_up();
        annas.until_ended().await;
        centre.wait_for_stage(&contact, "wrap-up");
        assert_eq!(
            anna.call("*487").until_ended().await.code,
            486,
            "there is no such feature code"
        );
        anna.call("*483").until_ended().await;
        centre.wait_for_disposition(&contact, "no-interest");
        anna.call("*462").until_ended().await;
        centre.wait_until_not_ready("anna", "coffee");

        // The recording plays once.
        let play = ["recording", "play", &contact, "--phone", "vira", "--reason", "coaching"];
        centre.must_succeed(&play);
        let playback_leg = vira.next_incoming_call().await;
        playback_leg.answer();
        playback_leg.until_hears("ann+anna").await;
        playback_leg.until_ended().await;
    });
}

#[test]
fn keypad_tones_reach_the_customer_and_a_consulted_number_once() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_centre("calls-dtmf");
        let kyiv = Asterisk::start(kyiv_config().append("extensions.conf", EXTERNAL_ROUTE));
        let _connector = centre.start_connector("kyiv", &kyiv);
        let (ann, anna) = (kyiv.caller("ann"), kyiv.phone("anna"));
        let mut at_anna = TestDesktop::log_in(&centre, "anna").await;
        let (contact, queue) = ("to-ann".to_owned(), "support".to_owned());
        let number = "0441234567".to_owned();
        let call = Call { contact: contact.clone(), queue, number, ..Call::default() };
        at_anna.request_ok(Request::Call(call)).await;
        anna.next_incoming_call().await.answer();
        let customer = ann.next_incoming_call().await;
        customer.answer();
        customer.until_hears("anna").await;
        let token = at_anna.wait_until_connected(&contact).await;
        let tones = |contact: &str, token, digits: &str, id| {
            let (contact, digits) = (contact.to_owned(), digits.to_owned());
            Command::SendDtmf(work::SendDtmf { contact, token, digits, id })
        };
        // The second request is a retry.
        for (digits, id) in [("11*", 1), ("11*", 1), ("0#", 2)] {
            at_anna.send_work(tones(&contact, token, digits, id)).await;
        }
        customer.until_dtmf_received("11*0#").await;
        customer.until_hears("anna").await;

        let target = Some(Target::Number("0449876543".to_owned()));
        let (consult, to) = ("bank".to_owned(), Some(stored::TransferTarget { target }));
        at_anna.send_work(Command::Consult(work::Consult { contact, token, consult, to })).await;
        let bank = ann.next_incoming_call().await;
        bank.answer();
        bank.until_hears("anna").await;
        let token = at_anna.wait_until_connected("bank").await;
        at_anna.send_work(tones("bank", token, "42", 3)).await;
        bank.until_dtmf_received("42").await;
        assert_eq!(customer.dtmf_digits(), "11*0#");
    });
}

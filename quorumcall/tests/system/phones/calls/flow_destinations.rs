//! Flows and voicemail as the destinations of transfers and queues.

use std::fs;
use std::path::Path;
use std::time::Duration;

use phone_lab::{Asterisk, Call, Dial, recorded_voices, with_asterisk};
use proto::stored::v1::TransferTarget;
use proto::stored::v1::transfer_target::Target;
use proto::stored::v1::work_command::{Command, End, Retrieve, Transfer};

use super::callback::start_crm;
use super::prompts::upload_lasting;
use super::recording::recording_files;
use crate::phones::agents::desktop::TestDesktop;
use crate::phones::fixture::{Connector, DEFAULT_CENTRE_CONFIG, PhoneFixture, poll_until};
use crate::phones::{connect_call, kyiv_config, log_in};

const CARD: &str = "4539148803436467";
const FLOWS: &str = r#"
[[principal]]
id = "quality"
roles = ["listener"]

[[flow]]
id = "payment"
name = "Payment"
step = [
    { id = "card", play = [{ sound = "enter-card" }], input = "card", digits = 16, sensitive = true, next = "charge", otherwise = "failed" },
    { id = "charge", lookup = "inbox", next = "paid", otherwise = "failed" },
    { id = "paid", hang_up = true },
    { id = "failed", hang_up = true },
]

[[flow]]
id = "directory"
name = "Directory"
step = [
    { id = "ask", play = [{ sound = "enter-extension" }], input = "extension", digits = 3, next = "dial", otherwise = "end" },
    { id = "dial", dial = "extension", range = "203-209", otherwise = "end" },
    { id = "end", hang_up = true },
]
"#;

/// Applies the flows, and gives the queue `support` these `settings`.
fn configure(centre: &PhoneFixture, settings: &str) {
    let inbox = format!(
        "[[queue]]\nid = 'inbox'\nname = 'Inbox'\nchannels = ['message']\nlookup_url = '{}'\n\
         lookup_within = '5s'\nlookup_addresses = ['127.0.0.1']",
        start_crm()
    );
    centre.apply(&format!(
        "{FLOWS}{inbox}\n[[queue]]\nid = 'support'\nname = 'Support'\nwrap_up = '0s'\n{settings}"
    ));
}

fn start(name: &str, settings: &str) -> (PhoneFixture, Asterisk, Connector) {
    start_in(PhoneFixture::bootstrap_centre(name), settings)
}

fn start_in(centre: PhoneFixture, settings: &str) -> (PhoneFixture, Asterisk, Connector) {
    upload_lasting(&centre, "rate-us", "default", "rate-us", Duration::from_secs(5));
    configure(&centre, settings);
    let long = Duration::from_secs(30);
    let kyiv =
        Asterisk::start(kyiv_config().prompt("enter-card", long).prompt("enter-extension", long));
    let mut connector = centre.connector("kyiv", &kyiv, "");
    connector.append_config("[flows]\n701 = 'payment'\n");
    connector.start();
    connector.wait_for_log("loaded the IVR flows");
    connector.wait_for_log("downloaded prompt audio");
    (centre, kyiv, connector)
}

/// Transfers a connected call to the payment flow, and returns the token of its offer.
async fn transfer_to_payment(desktop: &mut TestDesktop, contact: &str, call: &Call) -> u64 {
    let token = desktop.wait_until_connected(contact).await;
    let to = Some(TransferTarget { target: Some(Target::Flow("payment".into())) });
    desktop.send_work(Command::Transfer(Transfer { contact: contact.into(), token, to })).await;
    call.until_hears("enter-card").await;
    token
}

/// Waits until `count` recordings in `dir` contain Anna's voice.
fn wait_for_recordings(dir: &Path, count: usize) {
    poll_until("the conversation is recorded", || {
        let recordings = recording_files(dir).into_iter().flat_map(|file| recorded_voices(&file));
        recordings.filter(|voices| voices.join(" ").contains("anna")).count() == count
    });
}

fn assert_no_card_in(dir: &Path) {
    for path in fs::read_dir(dir).expect("a directory").flatten().map(|entry| entry.path()) {
        if path.is_dir() {
            assert_no_card_in(&path);
        } else if let Ok(bytes) = fs::read(&path) {
            assert!(!String::from_utf8_lossy(&bytes).contains(&CARD[..12]), "{}", path.display());
        }
    }
}

#[test]
fn payment_is_private_and_returns_to_the_same_agent() {
    with_asterisk(async || {
        let (centre, kyiv, connector) =
            start("flow-payment", "recording = { share = 100, keep = '90d' }");
        let (anna, ann) = (kyiv.phone("anna"), kyiv.caller("ann"));
        let mut desktop = TestDesktop::log_in(&centre, "anna").await;
        let call = ann.call("600");
        let (contact, _) = desktop.accept().await;
        let leg = anna.next_incoming_call().await;
        leg.answer();
        call.until_hears("anna").await;
        wait_for_recordings(&kyiv.recordings_dir(), 1);

        transfer_to_payment(&mut desktop, &contact, &call).await;
        leg.until_silent().await;
        // Stands for in-band tones, and for a caller who reads the number aloud.
        call.say(&phone_lab::voice_samples("secret", Duration::from_millis(600))).await;
        call.send_dtmf(&format!("{CARD}#"));
        call.until_hears("anna").await;
        leg.until_hears("ann").await;
        assert_eq!(leg.dtmf_digits(), "");
        centre.wait_for_attribute(&contact, "transfer_result", "paid");
        wait_for_recordings(&kyiv.recordings_dir(), 2);
        call.hang_up();
        assert_eq!(centre.wait_until_closed(&contact), ("handled".into(), "anna".into()));

        wait_for_recordings(&connector.recordings_dir(), 2);
        for file in recording_files(&connector.recordings_dir()) {
            let voices = recorded_voices(&file).expect("a recording").join(" ");
            assert!(
                voices.contains("anna")
                    && !voices.contains("secret")
                    && !voices.contains("enter-card"),
                "{voices}"
            );
        }
        assert_no_card_in(centre.file("").as_ref());
        assert!(!kyiv.log_tail().contains(CARD));
    });
}

#[test]
fn payment_outlasts_its_contact_and_the_leader() {
    with_asterisk(async || {
        let centre = PhoneFixture::with_three_nodes("flow-late-result", DEFAULT_CENTRE_CONFIG);
        let (mut centre, kyiv, _connector) = start_in(centre, "");
        let (anna, ann) = (kyiv.phone("anna"), kyiv.caller("ann"));
        let mut desktop = TestDesktop::log_in(&centre, "anna").await;
        let call = ann.call("600");
        let (contact, _) = desktop.accept().await;
        let leg = anna.next_incoming_call().await;
        leg.answer();

        let token = transfer_to_payment(&mut desktop, &contact, &call).await;
        desktop.send_work(Command::End(End { contact: contact.clone(), token })).await;
        centre.wait_until_closed(&contact);
        centre.kill_leader();
        call.send_dtmf(&format!("{CARD}#"));
        call.until_ended().await;
        centre.cli().watch_until(&["contact", "show", &contact], |json| {
            json.to_string().contains("payment: paid")
        });
        assert_no_card_in(centre.file("").as_ref());
    });
}

#[test]
fn caller_is_not_stranded_in_a_flow_by_a_connector_restart() {
    with_asterisk(async || {
        let (centre, kyiv, mut connector) = start("flow-restart", "");
        let (anna, ann) = (kyiv.phone("anna"), kyiv.caller("ann"));
        let mut desktop = TestDesktop::log_in(&centre, "anna").await;
        let call = ann.call("600");
        let (contact, _) = desktop.accept().await;
        let leg = anna.next_incoming_call().await;
        leg.answer();

        transfer_to_payment(&mut desktop, &contact, &call).await;
        connector.kill();
        connector.start();
        connector.wait_for_log("loaded the IVR flows");
        call.send_dtmf(&format!("{CARD}#{CARD}#"));
        call.until_hears("anna").await;
        assert_eq!(leg.dtmf_digits(), "");
    });
}

#[test]
fn rest_of_an_interrupted_card_number_reaches_neither_agent_nor_survey() {
    with_asterisk(async || {
        let (centre, kyiv, connector) = start("flow-interrupted", "survey = { csat = 'rate-us' }");
        let (anna, ann) = (kyiv.phone("anna"), kyiv.caller("ann"));
        let mut desktop = TestDesktop::log_in(&centre, "anna").await;
        let call = ann.call("600");
        let (contact, _) = desktop.accept().await;
        let leg = anna.next_incoming_call().await;
        leg.answer();
        for ends_call in [false, true] {
            let token = transfer_to_payment(&mut desktop, &contact, &call).await;
            desktop
                .send_work(Command::Retrieve(Retrieve { contact: contact.clone(), token }))
                .await;
            call.until_hears("music").await;
            // The caller pauses for 2.5 s to read the card.
            call.say(&vec![0; 20_000]).await;
            call.send_dtmf(&"4".repeat(16));
            if ends_call {
                desktop.send_work(Command::End(End { contact: contact.clone(), token })).await;
                call.until_ended().await;
            } else {
                call.until_hears("anna").await;
                assert_eq!(leg.dtmf_digits(), "");
            }
        }
        assert!(!connector.has_logged("CsatReceived"));
    });
}

#[test]
fn waiting_caller_leaves_by_key_or_after_the_longest_wait() {
    with_asterisk(async || {
        let (centre, kyiv, _connector) =
            start("flow-exits", "keys = { 9 = { flow = 'directory' } }");
        let (ann, borys, vira) = (kyiv.caller("ann"), kyiv.phone("borys"), kyiv.phone("vira"));
        let call = ann.call("600");
        call.until_hears("music").await;
        centre.wait_for_queue_length(1);
        call.send_dtmf("9");
        call.until_hears("enter-extension").await;
        call.send_dtmf("203");
        vira.next_incoming_call().await.answer();
        call.until_hears("vira").await;

        configure(&centre, "wait_max = '5s'\noverflow = { flow = 'directory' }");
        let call = ann.call("600");
        call.until_hears("enter-extension").await;
        call.send_dtmf("202");
        call.until_ended().await;
        assert_eq!(borys.incoming_count(), 0, "202 is outside the range");
    });
}

#[test]
fn closed_queue_takes_a_voicemail() {
    with_asterisk(async || {
        let (centre, kyiv, _connector) =
            start("flow-closed", "closed = { voicemail = 'inbox:rate-us' }");
        centre.must_succeed(&[
            "queue", "close", "support", "--for", "1h", "--yes", "--reason", "test",
        ]);
        let ann = kyiv.caller("ann");
        let call = ann.dial(Dial::to("600").from("+380441234567"));
        call.until_hears("rate-us").await;
        super::voicemail::wait_for_speech(&kyiv, 1);
        call.hang_up();
        assert!(
            super::voicemail::voices_in(&centre, &centre.wait_for_only_contact())
                .await
                .contains(&"ann".to_owned())
        );
    });
}

#[test]
fn survey_plays_a_cluster_prompt_and_phones_transfer_to_flows() {
    with_asterisk(async || {
        let (_centre, kyiv, connector) = start("flow-survey", "survey = { csat = 'rate-us' }");
        let (anna, ann) = (kyiv.phone("anna"), kyiv.caller("ann"));
        log_in(&anna).await;
        let (call, leg) = connect_call(&ann, &anna, "anna").await;
        leg.hang_up();
        call.until_hears("rate-us").await;
        call.send_dtmf("4#");
        call.until_ended().await;
        connector.wait_for_log("CsatReceived(75)");

        let (call, leg) = connect_call(&ann, &anna, "anna").await;
        leg.transfer("701").await;
        call.until_hears("enter-card").await;
    });
}

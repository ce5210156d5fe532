//! Voicemail, from a caller's voice to the audio that the cluster serves.

use std::fs;
use std::time::Duration;

use client::Client;
use phone_lab::{Asterisk, Call, Dial, Phone, network, recorded_voices, with_asterisk};

use super::ivr::{FLOW_NUMBER, wait_for_report, with_flow};
use crate::phones::fixture::{DEFAULT_CENTRE_CONFIG, PhoneFixture, poll_until};
use crate::phones::kyiv_config;
use crate::sites::TEST_TIMEOUT;

const CUSTOMER: &str = "+380441234567";
const TWO_SECONDS_BYTES: u64 = 32_000;
const CONFIG: &str = r#"
[[site]]
id = "kyiv"
name = "kyiv"
island = "10s"
return_after = "1s"

[[queue]]
id = "inbox"
name = "Inbox"
channels = ["message"]

[[principal]]
id = "quality"
roles = ["listener"]

[[flow]]
id = "main"
name = "Main"
step = [
    { id = "record", voicemail = "inbox", next = "thanks", otherwise = "sorry" },
    { id = "thanks", play = [{ sound = "thanks" }], hang_up = true },
    { id = "sorry", play = [{ sound = "sorry" }], hang_up = true },
]
"#;

fn start_asterisk() -> Asterisk {
    let length = Duration::from_secs(30);
    Asterisk::start(with_flow(kyiv_config().prompt("thanks", length).prompt("sorry", length)))
}

/// Returns the sizes of the voicemails on `asterisk`.
fn spool(asterisk: &Asterisk) -> Vec<u64> {
    let files = fs::read_dir(asterisk.recordings_dir().join("quorumcall-voicemail"));
    files.into_iter().flatten().filter_map(|file| Some(file.ok()?.metadata().ok()?.len())).collect()
}

/// Waits until the spool has `count` messages of at least two seconds.
pub(super) fn wait_for_speech(asterisk: &Asterisk, count: usize) {
    poll_until("the message is recorded", || {
        spool(asterisk).iter().filter(|bytes| **bytes >= TWO_SECONDS_BYTES).count() == count
    });
}

fn wait_for_empty_spool(asterisk: &Asterisk) {
    poll_until("the spool is empty", || spool(asterisk).is_empty());
}

fn dial(phone: &Phone) -> Call {
    phone.dial(Dial::to(FLOW_NUMBER).from(CUSTOMER))
}

pub(super) async fn voices_in(centre: &PhoneFixture, contact: &str) -> Vec<String> {
    let client = Client::new(&centre.identity("quality"), &[], TEST_TIMEOUT).expect("a node");
    let file = centre.file("voicemail.wav");
    fs::write(&file, client.voicemail_audio(None, contact).await.expect("audio"))
        .expect("writable");
    recorded_voices(file.as_ref()).expect("a WAV file")
}

#[test]
fn message_ends_with_hash_or_hang_up_and_survives_a_restore() {
    with_asterisk(async || {
        let mut centre = PhoneFixture::bootstrap_centre("voicemail");
        centre.apply(CONFIG);
        let kyiv = start_asterisk();
        let _connector = centre.start_connector("kyiv", &kyiv);
        let ann = kyiv.caller("ann");

        let silent = dial(&ann);
        silent.until_answered().await.expect("answered");
        silent.mute(true);
        silent.until_hears("sorry").await;
        silent.hang_up();
        wait_for_empty_spool(&kyiv);

        let call = dial(&ann);
        wait_for_speech(&kyiv, 1);
        let packets = call.packets_received();
        poll_until("RTP continues during the message", || call.packets_received() > packets + 5);
        call.send_dtmf("#");
        call.until_hears("thanks").await;
        call.hang_up();
        wait_for_empty_spool(&kyiv);
        centre.wait_for_attribute(&centre.wait_for_only_contact(), "flow", "main");
        centre.must_succeed(&["customer", "erase", CUSTOMER, "--reason", "request", "--yes"]);
        centre.wait_for_no_contacts();

        let call = dial(&ann);
        wait_for_speech(&kyiv, 1);
        call.hang_up();
        let contact = centre.wait_for_only_contact();
        let outcomes = wait_for_report(&centre, 3)["outcomes"].take();
        assert_eq!([&outcomes["voicemail"], &outcomes["disconnected"]], [2, 1]);
        // Only its record keeps the audio of a closed contact.
        centre.must_succeed(&["contact", "remove", &contact, "--reason", "test", "--yes"]);
        centre.wait_for_no_contacts();
        let backup = centre.save_backup();
        centre.restore(1, &backup);
        assert_eq!(voices_in(&centre, &contact).await, ["ann"]);
    });
}

#[test]
fn messages_wait_on_the_pbx_through_an_island_and_a_connector_restart() {
    with_asterisk(async || {
        let centre =
            PhoneFixture::with_partitionable_links("voicemail-island", DEFAULT_CENTRE_CONFIG);
        centre.apply(CONFIG);
        let kyiv = start_asterisk();
        let mut connector = centre.start_connector("kyiv", &kyiv);
        centre.partition_kyiv();
        connector.wait_for_log("serving its own callers in island mode");
        let ann = kyiv.caller("ann");
        let call = dial(&ann);
        wait_for_speech(&kyiv, 1);

        // The new connector keeps the first part, and repeats the step.
        connector.kill();
        connector.start();
        wait_for_speech(&kyiv, 2);
        call.send_dtmf("#");
        call.until_hears("thanks").await;
        call.hang_up();
        network::heal();
        wait_for_empty_spool(&kyiv);

        let has_both =
            |json: &serde_json::Value| json["contacts"].as_array().is_some_and(|it| it.len() == 2);
        let listed = centre.operator().watch_until(&["contact", "list"], has_both);
        for contact in listed["contacts"].as_array().expect("a list") {
            let id = contact["id"].as_str().expect("an id");
            centre.wait_for_attribute(id, "from", CUSTOMER);
            assert_eq!(voices_in(&centre, id).await, ["ann"]);
        }
    });
}

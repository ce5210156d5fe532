//! Calls are recorded as their queue specifies, copied, and deleted when retention expires.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use phone_lab::{Asterisk, Call, Phone, recorded_voices, voice_samples, with_asterisk};
use proto::stored::v1::RecordingState;
use proto::stored::v1::work_command::{self as work, Command};

use crate::phones::agents::desktop::TestDesktop;
use crate::phones::fixture::{Connector, PhoneFixture, poll_until};
use crate::phones::kyiv_config;

const PASSAGE: Duration = Duration::from_millis(600);

const SUPPORT: &str = r#"
[[queue]]
id = "support"
name = "Support"
wrap_up = "0s"
recording = { share = 100, keep = "90d" }
"#;

const ANNA: &str = r#"
[[agent]]
id = "anna"
name = "Anna"
home_site = "kyiv"
phone = "anna"
queues = { support = 1 }
"#;

/// Returns the recording files in the per-day subdirectories of `dir`.
pub fn recording_files(dir: &Path) -> Vec<PathBuf> {
    let days = fs::read_dir(dir).expect("a folder").flatten();
    let files = days.flat_map(|day| fs::read_dir(day.path()).into_iter().flatten().flatten());
    let mut found: Vec<_> = files.map(|file| file.path()).collect();
    found.retain(|path| path.extension().is_some_and(|ending| ending == "wav"));
    found.sort();
    found
}

/// A test fixture with a recorded call between the customer Ann and the agent Anna.
struct RecordedCall {
    _phones: [Phone; 2],
    ann_leg: Call,
    anna_leg: Call,
    connector: Connector,
    kyiv: Asterisk,
    centre: PhoneFixture,
}

impl RecordedCall {
    async fn start(name: &str, queue: &str) -> Self {
        let centre = PhoneFixture::bootstrap_with(name, &format!("{queue}{ANNA}"));
        let kyiv = Asterisk::start(kyiv_config().prompt("beep", Duration::from_millis(500)));
        let connector = centre.start_connector("kyiv", &kyiv);
        let (anna, ann) = (kyiv.phone("anna"), kyiv.caller("ann"));
        anna.call("*45").until_ended().await;
        let ann_leg = ann.call("600");
        let anna_leg = anna.next_incoming_call().await;
        anna_leg.answer();
        let recorded_call =
            Self { _phones: [anna, ann], ann_leg, anna_leg, connector, kyiv, centre };
        recorded_call.both_speak().await;
        recorded_call
    }

    async fn both_speak(&self) {
        self.anna_leg.until_hears("ann").await;
        self.ann_leg.until_hears("anna").await;
    }

    /// Mutes the customer so that only the agent speaks for a moment. This passage serves as a
    /// marker that must not appear in any recording.
    async fn speak_agent_only(&self) {
        self.ann_leg.mute(true);
        self.anna_leg.until_silent().await;
        self.ann_leg.until_hears("anna").await;
        self.ann_leg.mute(false);
        self.anna_leg.until_hears("ann").await;
    }

    /// Sends rapid DTMF `digits` from the agent's phone and waits for the confirmation beep. The
    /// beep must not leave the customer with a stuck tone.
    async fn send_dtmf(&self, digits: &str) {
        self.anna_leg.send_short_dtmf(digits);
        self.anna_leg.until_hears("beep").await;
    }

    /// Ends the call and returns the path of the copy of its only recording. Asserts that the
    /// recording has no passage in which only the agent speaks.
    async fn finish(&self) -> PathBuf {
        self.anna_leg.hang_up();
        self.ann_leg.until_ended().await;
        let copies = self.connector.recordings_dir();
        poll_until("it is copied", || recording_files(&copies).len() == 1);
        let copy = recording_files(&copies).remove(0);
        let voices = recorded_voices(&copy).expect("a recording");
        assert!(voices.contains(&"ann+anna".to_owned()), "{voices:?}");
        assert!(!voices.contains(&"anna".to_owned()), "{voices:?}");
        copy
    }
}

#[test]
fn recording_covers_whole_call_except_pauses() {
    with_asterisk(async || {
        let mut recorded_call = RecordedCall::start("recording", SUPPORT).await;
        let (own, copies) =
            (recorded_call.kyiv.recordings_dir(), recorded_call.connector.recordings_dir());
        poll_until("it is recorded", || recording_files(&own).len() == 1);

        // Ann hears hold music and then Anna, even if the hold ends while the connector is down.
        for is_restarted in [false, true] {
            recorded_call.anna_leg.hold().await;
            recorded_call.ann_leg.until_hears("music").await;
            recorded_call.ann_leg.say(&voice_samples("aside", PASSAGE)).await;
            recorded_call.ann_leg.say(&voice_samples("ann", PASSAGE)).await;
            if is_restarted {
                recorded_call.connector.kill();
            }
            recorded_call.anna_leg.resume().await;
            if is_restarted {
                recorded_call.connector.start();
            }
            recorded_call.both_speak().await;
        }

        recorded_call.send_dtmf("*3").await;
        recorded_call.speak_agent_only().await;
        // Ann's phone can also put Anna on hold.
        recorded_call.ann_leg.hold().await;
        recorded_call.anna_leg.until_hears("music").await;
        recorded_call.connector.kill();
        recorded_call.ann_leg.resume().await;
        recorded_call.connector.start();
        recorded_call.both_speak().await;
        recorded_call.send_dtmf("*3").await;
        recorded_call.both_speak().await;
        let contact = recorded_call.centre.wait_for_only_contact();
        let copy = recorded_call.finish().await;
        let voices = recorded_voices(&copy).expect("a recording");
        assert!(
            !voices.iter().any(|heard| heard.contains("aside")),
            "the hold is recorded: {voices:?}"
        );

        // The cluster stores the recording's location.
        let day = copy.parent().and_then(Path::file_name).expect("a day").display().to_string();
        recorded_call
            .connector
            .wait_for_any_log(&format!("RecordingSet(\"kyiv:{day}/{contact}-*\")"));

        recorded_call.connector.kill();
        recorded_call.centre.apply(&SUPPORT.replace("90d", "1ms"));
        recorded_call.connector.start();
        poll_until("both are deleted", || {
            recording_files(&own).is_empty() && recording_files(&copies).is_empty()
        });
    });
}

#[test]
fn agent_records_and_pauses_on_demand() {
    with_asterisk(async || {
        let on_demand = SUPPORT.replace("share = 100", "share = 0");
        let recorded_call = RecordedCall::start("on-demand", &on_demand).await;
        recorded_call.speak_agent_only().await;
        recorded_call.send_dtmf("*2").await;
        recorded_call.both_speak().await;
        recorded_call.send_dtmf("*3").await;
        recorded_call.speak_agent_only().await;
        recorded_call.finish().await;
    });
}

#[test]
fn controls_used_during_a_connector_outage_take_effect() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_with("missed-controls", &format!("{SUPPORT}{ANNA}"));
        let kyiv = Asterisk::start(kyiv_config());
        let mut connector = centre.start_connector("kyiv", &kyiv);
        let (anna, ann) = (kyiv.phone("anna"), kyiv.caller("ann"));
        let mut desktop = TestDesktop::log_in(&centre, "anna").await;
        let call = ann.call("600");
        let (contact, token) = desktop.accept().await;
        let annas = anna.next_incoming_call().await;
        annas.answer();
        let record = |on| Command::Record(work::Record { contact: contact.clone(), token, on });
        let say = async |voice| call.say(&voice_samples(voice, 2 * PASSAGE)).await;
        desktop.wait_for_recording(&contact, RecordingState::On).await;
        say("hello").await;

        connector.kill();
        desktop.wait_for_recording(&contact, RecordingState::Unspecified).await;
        desktop.send_work(record(false)).await;
        let mute = work::Mute { contact: contact.clone(), token, muted: true };
        desktop.send_work(Command::Mute(mute)).await;
        say("card").await;
        connector.start();
        desktop.wait_for_recording(&contact, RecordingState::Paused).await;
        call.until_silent().await;
        say("card").await;

        connector.kill();
        desktop.send_work(Command::Hold(work::Hold { contact: contact.clone(), token })).await;
        connector.start();
        call.until_hears("music").await;
        let retrieve = work::Retrieve { contact: contact.clone(), token };
        desktop.send_work(Command::Retrieve(retrieve)).await;
        call.until_silent().await;
        let unmute = work::Mute { contact: contact.clone(), token, muted: false };
        desktop.send_work(Command::Mute(unmute)).await;
        call.until_hears("anna").await;
        desktop.send_work(record(true)).await;
        desktop.wait_for_recording(&contact, RecordingState::On).await;
        say("resumed").await;

        // This pause is never confirmed, because the call ends first.
        connector.kill();
        desktop.send_work(record(false)).await;
        say("card").await;
        call.hang_up();
        annas.hang_up();
        connector.start();
        wait_until_card_is_discarded(&kyiv, &connector);
    });
}

#[test]
fn pause_key_during_a_connector_outage_takes_effect() {
    with_asterisk(async || {
        let mut call = RecordedCall::start("missed-key", SUPPORT).await;
        let say = async |voice| call.ann_leg.say(&voice_samples(voice, 4 * PASSAGE)).await;
        say("hello").await;
        call.connector.kill();
        call.anna_leg.send_short_dtmf("*3");
        say("card").await;
        call.connector.spawn();
        call.anna_leg.until_hears("beep").await;
        say("card").await;
        call.send_dtmf("*3").await;
        say("resumed").await;

        // The call ends before the connector returns.
        call.connector.kill();
        call.anna_leg.send_short_dtmf("*3");
        say("card").await;
        call.ann_leg.hang_up();
        call.anna_leg.hang_up();
        call.connector.start();
        wait_until_card_is_discarded(&call.kyiv, &call.connector);
    });
}

fn wait_until_card_is_discarded(asterisk: &Asterisk, connector: &Connector) {
    poll_until("only the paused audio is discarded", || {
        let dirs = [asterisk.recordings_dir(), connector.recordings_dir()];
        let files = dirs.iter().flat_map(|dir| recording_files(dir));
        let voices = files.flat_map(|file| recorded_voices(&file).expect("a recording"));
        let voices: String = voices.collect();
        voices.contains("hello") && voices.contains("resumed") && !voices.contains("card")
    });
}

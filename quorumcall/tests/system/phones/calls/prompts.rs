//! Prompts: what callers hear in a queue, and recording by phone.

use std::fs;
use std::path::Path;
use std::process::Stdio;
use std::time::Duration;

use acd::features::prompts::wav;
use phone_lab::{Asterisk, recorded_voices, voice_samples, with_asterisk};
use tokio::task::spawn_blocking;
use tokio::time::sleep;

use crate::phones::fixture::{DEFAULT_CENTRE_CONFIG, PhoneFixture};
use crate::phones::{kyiv_config, log_in};
use crate::sites::{text, with_long_timeout};

const CONFIG: &str = r#"
[[site]]
id = "kyiv"
name = "kyiv"
island = "10s"

[[queue]]
id = "support"
name = "Support"
greeting = "welcome"
music = "jazz"
periodic_announcement = { prompt = "stay", interval = "3s" }
"#;
/// Sets the caller's language before it enters `support`.
const UKRAINIAN_NUMBER: &str = "
[queues]
exten => 610,1,Set(CHANNEL(language)=uk)
 same => n,Goto(600,1)
";
const DOWNLOADED: &str = "downloaded prompt audio";

/// Uploads one second of the synthetic voice `voice`.
fn upload(centre: &PhoneFixture, prompt: &str, language: &str, voice: &str) {
    upload_lasting(centre, prompt, language, voice, Duration::from_secs(1));
}

/// Uploads the synthetic voice `voice`, with the given length.
pub fn upload_lasting(
    centre: &PhoneFixture,
    prompt: &str,
    language: &str,
    voice: &str,
    length: Duration,
) {
    let file = centre.file("upload.wav");
    fs::write(&file, wav::encode(&voice_samples(voice, length))).expect("writable");
    centre.must_succeed(&["prompt", "upload", prompt, &file, "--language", language]);
}

#[test]
fn callers_hear_the_prompts_in_order_even_on_an_island() {
    with_asterisk(async || {
        let centre = PhoneFixture::with_partitionable_links("prompts", DEFAULT_CENTRE_CONFIG);
        for prompt in ["storm", "welcome", "jazz", "stay"] {
            upload(&centre, prompt, "default", prompt);
        }
        upload(&centre, "welcome", "uk", "vitaiemo");
        centre.apply(CONFIG);
        centre.must_succeed(&["prompt", "emergency", "storm"]);
        let kyiv = Asterisk::start(kyiv_config().append("extensions.conf", UKRAINIAN_NUMBER));
        let mut connector = centre.start_connector("kyiv", &kyiv);
        connector.wait_for_log(DOWNLOADED);
        let (anna, ann) = (kyiv.phone("anna"), kyiv.caller("ann"));

        let customer = kyiv.caller("+380671110001");
        let call = customer.call("600");
        call.until_hears("storm").await;
        call.hang_up();
        centre.cli().watch_until(&["report", "contacts", "--call-back"], |json| {
            json["contacts"][0]["outcome"] == "abandoned"
        });

        let call = ann.call("600");
        for voice in ["storm", "welcome", "jazz", "stay", "jazz"] {
            call.until_hears(voice).await;
        }
        // A restarted connector takes over the playback, so that none of it reaches the agent.
        connector.kill();
        connector.start();
        for voice in ["stay", "jazz"] {
            call.until_hears(voice).await;
        }
        log_in(&anna).await;
        let annas = anna.next_incoming_call().await;
        annas.answer();
        call.until_hears("anna").await;
        annas.until_hears("ann").await;
        annas.hold().await;
        call.until_hears("music").await;
        call.hang_up();
        anna.call("*46").until_ended().await;

        centre.partition_kyiv();
        connector.wait_for_log("serving its own callers in island mode");
        let call = ann.call("610");
        for voice in ["storm", "vitaiemo", "jazz"] {
            call.until_hears(voice).await;
        }
    });
}

#[test]
fn prompt_is_recorded_and_played_by_phone() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_centre("prompt-calls");
        let kyiv = Asterisk::start(kyiv_config());
        let connector = centre.start_connector("kyiv", &kyiv);
        let (anna, borys) = (kyiv.phone("anna"), kyiv.phone("borys"));
        let start = |verb: &str, phone: &str| {
            let args = with_long_timeout(&["prompt", verb, "storm", "--phone", phone]);
            let mut command = centre.cli().command(&args);
            command.stdin(Stdio::null());
            spawn_blocking(move || command.output().expect("the binary starts"))
        };

        let command = start("record", "anna");
        anna.next_incoming_call().await.refuse(486);
        let output = command.await.expect("no panic");
        assert!(text(&output.stderr).contains("busy, unreachable or not answered"), "{output:?}");

        let command = start("record", "anna");
        let call = anna.next_incoming_call().await;
        call.answer();
        connector.wait_for_log("recording a prompt");
        // The length of the recording.
        sleep(Duration::from_secs(2)).await;
        call.send_dtmf("#");
        call.until_hears("anna").await;
        call.send_dtmf("1");
        call.until_ended().await;
        let output = command.await.expect("no panic");
        assert!(output.status.success(), "{output:?}");
        let file = centre.file("storm.wav");
        centre.must_succeed(&["prompt", "download", "storm", &file]);
        let voices = recorded_voices(Path::new(&file)).expect("the download");
        assert!(voices.iter().any(|voice| voice == "anna"), "{voices:?}");
        assert_eq!(fs::read_dir(kyiv.recordings_dir()).into_iter().flatten().count(), 0);

        connector.wait_for_log(DOWNLOADED);
        let command = start("play", "borys");
        let call = borys.next_incoming_call().await;
        call.answer();
        call.until_hears("anna").await;
        call.until_ended().await;
        let output = command.await.expect("no panic");
        assert!(output.status.success(), "{output:?}");
    });
}

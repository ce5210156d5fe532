//! Real calls are uploaded to the nodes' recording store, played over HTTP, and erased.

mod benchmark;
mod player;

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use phone_lab::{Asterisk, Call, Dial, recorded_voices, voice_samples, voices_in, with_asterisk};
use proto::api::v1::ListRecordingsRequest;
use proto::stored::v1::RecordingPart;
use proto::stored::v1::work_command::{self as work, Command};
use telephony::{AriLogin, ari_get};
use tokio::time::sleep;

use self::player::Player;
use crate::phones::agents::desktop::{TestDesktop, agent_target};
use crate::phones::fixture::{Connector, DEFAULT_CENTRE_CONFIG, PhoneFixture, poll_until};
use crate::phones::{kyiv_config, log_in};
use crate::sites::{SITES, TEST_TIMEOUT};

const CUSTOMER: &str = "+380441234567";
const LISTENERS: &str = r#"
[[principal]]
id = "operator"
roles = ["viewer", "supervisor", "operator", "admin", "listener"]

[[principal]]
id = "quality"
roles = ["listener"]
"#;

/// Returns the default configuration with listeners, and with every call recorded.
fn centre_config() -> String {
    let recorded = "[[queue]]\nrecording = { share = 100, keep = \"90d\" }";
    DEFAULT_CENTRE_CONFIG.replace("[[queue]]", recorded) + LISTENERS
}

fn start_stereo_connector(centre: &PhoneFixture, asterisk: &Asterisk) -> Connector {
    let mut connector = centre.connector("kyiv", asterisk, "");
    connector.append_config("stereo = true\n");
    connector.start();
    connector
}

/// Returns the files with `extension` at any depth below `dir`.
fn files_below(dir: &Path, extension: &str) -> Vec<PathBuf> {
    let paths = fs::read_dir(dir).into_iter().flatten().flatten().map(|entry| entry.path());
    let expand = |path: PathBuf| match path.extension().is_some_and(|it| it == extension) {
        true => vec![path],
        false => files_below(&path, extension),
    };
    paths.flat_map(expand).collect()
}

/// Returns whether Asterisk has written `voices` to a recording of `queue` below `dir`.
fn is_recorded(dir: &Path, queue: &str, voices: &str) -> bool {
    let has_voices = |file: &PathBuf| {
        file.to_string_lossy().ends_with(&format!("@{queue}.wav"))
            && recorded_voices(file).is_ok_and(|all| all.iter().any(|it| it == voices))
    };
    files_below(dir, "wav").iter().any(has_voices)
}

fn wait_until_recorded(dir: &Path, queue: &str, voices: &str) {
    poll_until(voices, || is_recorded(dir, queue, voices));
}

/// Returns the directories of the customer's and the agent's sides.
fn side_dirs(asterisk: &Asterisk) -> [PathBuf; 2] {
    ["stereo/customer", "stereo/agent"].map(|side| asterisk.recordings_dir().join(side))
}

/// Waits until both sides of Ann's conversation with `agent` are being recorded.
fn wait_for_sides(asterisk: &Asterisk, queue: &str, agent: &str) {
    for (dir, voice) in side_dirs(asterisk).iter().zip(["ann", agent]) {
        wait_until_recorded(dir, queue, voice);
    }
}

/// Waits until the connector has saved a pause in Asterisk, which it does after muting.
async fn wait_until_paused(asterisk: &Asterisk) {
    let login = AriLogin {
        address: asterisk.ari_address().to_string(),
        path: "/ari".into(),
        user: "quorumcall".into(),
        password: "lab-only".into(),
        application: "quorumcall".into(),
    };
    let started = Instant::now();
    loop {
        let channels = format!("{:?}", ari_get(&login, "/channels").await);
        if channels.contains(",paused") {
            return;
        }
        assert!(started.elapsed() < TEST_TIMEOUT, "{channels}");
        sleep(Duration::from_millis(100)).await;
    }
}

/// Waits until a contact has `count` parts with `copies` each, and returns them in order of time.
async fn wait_for_parts(
    centre: &PhoneFixture,
    contact: &str,
    count: usize,
    copies: usize,
) -> Vec<RecordingPart> {
    let (client, started) = (centre.operator_client(), Instant::now());
    loop {
        let listed = client.ask(ListRecordingsRequest { contact: contact.to_owned() }).await;
        let parts = listed.iter().flat_map(|listed| &listed.parts);
        let copied = parts.filter(|listed| listed.sites.len() == copies);
        let parts: Vec<_> = copied.filter_map(|listed| listed.part.clone()).collect();
        if parts.len() == count {
            return parts;
        }
        assert!(started.elapsed() < TEST_TIMEOUT, "{listed:?}");
        sleep(Duration::from_millis(100)).await;
    }
}

/// Returns the audible speakers in each channel of a part, such as `["ann", "anna+vira"]`.
fn speakers(player: &Player, part: &RecordingPart) -> Vec<String> {
    let of_channel = |samples: &Vec<i16>| {
        let voices = voices_in(samples);
        let names: BTreeSet<_> = voices.iter().flat_map(|it| it.split_terminator('+')).collect();
        Vec::from_iter(names).join("+")
    };
    player.play(part).iter().map(of_channel).collect()
}

async fn both_say(calls: [&Call; 2], samples: &[i16]) {
    tokio::join!(calls[0].say(samples), calls[1].say(samples));
}

#[test]
fn transferred_call_plays_after_site_loss_and_is_erased_everywhere() {
    with_asterisk(async || {
        let mut centre = PhoneFixture::with_recording_store(&SITES, "store", &centre_config());
        let mut kyiv = Asterisk::start(kyiv_config().prompt("beep", Duration::from_millis(500)));
        let mut connector = start_stereo_connector(&centre, &kyiv);
        let in_lviv = Player::start(&centre, "lviv");
        let [anna, borys, vira] = ["anna", "borys", "vira"].map(|name| kyiv.phone(name));
        let ann = kyiv.caller("ann");
        log_in(&anna).await;
        log_in(&borys).await;
        let call = ann.dial(Dial::to("600").from(CUSTOMER));
        let annas = anna.next_incoming_call().await;
        annas.answer();
        let contact = centre.wait_for_only_contact();
        centre.wait_for_stage(&contact, "connected");
        wait_for_sides(&kyiv, "support", "anna");

        // Neither a whisper nor a paused passage may be recorded.
        let whisper =
            ["agent", "listen", "anna", "--phone", "vira", "--whisper", "--reason", "test"];
        centre.must_succeed(&whisper);
        let viras = vira.next_incoming_call().await;
        viras.answer();
        annas.until_hears("ann+vira").await;
        call.say(&voice_samples("ann", Duration::from_millis(300))).await;
        viras.hang_up();
        annas.until_hears("ann").await;
        annas.send_short_dtmf("*3");
        wait_until_paused(&kyiv).await;
        // A restarted connector takes over both sides, and keeps them muted.
        connector.kill();
        connector.start();
        both_say([&call, &annas], &voice_samples("card", Duration::from_millis(500))).await;
        // A snoop channel buffers up to 0.5 s, which must have passed through Asterisk.
        both_say([&call, &annas], &[0; 8_000]).await;
        call.mute(true);
        annas.until_silent().await;
        call.mute(false);
        annas.until_hears("ann").await;
        annas.send_short_dtmf("*3");
        let started = Instant::now();
        while !side_dirs(&kyiv).iter().all(|dir| is_recorded(dir, "support", "resumed")) {
            assert!(started.elapsed() < TEST_TIMEOUT, "the sides stay muted");
            both_say([&call, &annas], &voice_samples("resumed", Duration::from_secs(1))).await;
        }

        centre.wait_until_ready("borys");
        annas.transfer("601").await;
        let boryss = borys.next_incoming_call().await;
        boryss.answer();
        wait_for_sides(&kyiv, "sales", "borys");
        call.hang_up();
        centre.wait_until_closed(&contact);
        let parts = wait_for_parts(&centre, &contact, 2, SITES.len()).await;
        let summary: Vec<_> = parts
            .iter()
            .map(|it| (it.agent.as_str(), it.queue.as_str(), it.pauses.len()))
            .collect();
        assert_eq!(summary, [("anna", "support", 1), ("borys", "sales", 0)]);
        let at_kyiv = [centre.holder_dir(1), kyiv.recordings_dir(), connector.recordings_dir()];
        let kyiv_has = |count| at_kyiv.iter().all(|dir| files_below(dir, "wav").len() == count);
        poll_until("the sides are deleted, and the mono files copied", || kyiv_has(2));

        connector.kill();
        kyiv.kill();
        centre.kill(1);
        assert_eq!(speakers(&in_lviv, &parts[0]), ["ann+resumed", "anna+resumed"]);
        assert_eq!(speakers(&in_lviv, &parts[1]), ["ann", "borys"]);

        centre.must_succeed(&["customer", "erase", CUSTOMER, "--yes", "--reason", "test"]);
        poll_until("the surviving sites have no audio", || {
            [2, 3].iter().all(|node| files_below(&centre.holder_dir(*node), "wav").is_empty())
        });
        assert!(kyiv_has(2));
        centre.restart_node(1);
        kyiv.boot();
        connector.start();
        poll_until("the returned site has no audio", || kyiv_has(0));
        for part in &parts {
            in_lviv.request(part, "0-", "404");
        }
        for node in 1..=3 {
            assert_eq!(files_below(&centre.holder_dir(node), "wav"), [] as [PathBuf; 0]);
        }
    });
}

#[test]
fn conference_parts_are_uploaded_after_an_outage() {
    with_asterisk(async || {
        let mut centre = PhoneFixture::with_recording_store(&["kyiv"], "uploads", &centre_config());
        let kyiv = Asterisk::start(kyiv_config());
        let mut connector = centre.start_connector("kyiv", &kyiv);
        let (anna, borys, ann) = (kyiv.phone("anna"), kyiv.phone("borys"), kyiv.caller("ann"));
        let mut at_anna = TestDesktop::log_in(&centre, "anna").await;
        let mut at_borys = TestDesktop::log_in(&centre, "borys").await;
        let (call, on_pbx) = (ann.dial(Dial::to("600").from(CUSTOMER)), kyiv.recordings_dir());
        let (contact, token) = at_anna.accept().await;
        anna.next_incoming_call().await.answer();
        at_anna.wait_until_connected(&contact).await;
        wait_until_recorded(&on_pbx, "support", "ann+anna");

        let (id, consult, to) =
            (|| contact.clone(), || "question".to_owned(), agent_target("borys"));
        let question = work::Consult { contact: id(), token, consult: consult(), to: to.clone() };
        at_anna.send_work(Command::Consult(question)).await;
        at_borys.accept().await;
        borys.next_incoming_call().await.answer();
        at_borys.wait_until_connected(&consult()).await;
        let conference = work::Conference { contact: id(), token, consult: consult() };
        at_anna.send_work(Command::Conference(conference)).await;
        wait_until_recorded(&on_pbx, "support", "ann+anna+borys");
        at_anna.send_work(Command::Transfer(work::Transfer { contact: id(), token, to })).await;
        poll_until("Borys has a recording of his own", || {
            let files = files_below(&on_pbx, "wav");
            let has_audio = |file: &PathBuf| recorded_voices(file).is_ok_and(|it| !it.is_empty());
            files.len() == 3 && files.iter().all(has_audio)
        });

        // The last part ends while the node is down, and the connector restarts before it returns.
        wait_for_parts(&centre, &contact, 2, 1).await;
        centre.kill(1);
        call.hang_up();
        connector.wait_for_log("recording upload failed");
        connector.kill();
        centre.restart_node(1);
        connector.start();
        let parts = wait_for_parts(&centre, &contact, 3, 1).await;
        let player = Player::start(&centre, "kyiv");
        let heard = |part: &RecordingPart| {
            format!("{}: {}", part.agent, speakers(&player, part).join(" | "))
        };
        let heard: Vec<_> = parts.iter().map(heard).collect();
        assert_eq!(heard, ["anna: ann+anna", "anna: ann+anna+borys", "borys: ann+borys"]);
        let journal = centre.identity_file("pbx-kyiv").with_extension("uploads");
        poll_until("the journal is empty", || {
            journal.is_dir() && files_below(&journal, "json").is_empty()
        });

        // The running connector does not wait for its next review of the recordings.
        centre.must_succeed(&["customer", "erase", CUSTOMER, "--yes", "--reason", "test"]);
        poll_until("the PBX has no audio", || files_below(&on_pbx, "wav").is_empty());
    });
}

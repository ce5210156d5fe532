//! A real call is transcribed by a real whisper.cpp server.
//!
//! `.ci/install` prepares the model and the caller's speech with the scripts in `tests/speech`.

use std::fs;
use std::io::{self, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::process::{Child, Command, Output, Stdio};
use std::time::{Duration, Instant};

use client::Client;
use phone_lab::{Asterisk, Phone, with_asterisk};
use proto::api::v1 as api;
use proto::stored::v1::{RecordingTranscript, Speaker};
use test_support::{quorumcall_binary, require_cached};
use tokio::time::sleep;

use crate::phones::fixture::{DEFAULT_CENTRE_CONFIG, PhoneFixture, poll_until};
use crate::phones::{kyiv_config, log_in};
use crate::sites::{self, TEST_TIMEOUT};

/// The test has its own network namespace, so the port is free.
const PORT: u16 = 8178;
const PATH: &str = "/v1/audio/transcriptions";
/// An overloaded machine garbles real-time audio, so the caller may have to repeat the call.
const CALLS_MAX: usize = 4;
/// Words of the caller. The model must recognise at least one.
const KEYWORDS: [&str; 4] = ["money", "problem", "order", "morning"];

const QUALITY: &str = r#"
[[principal]]
id = "operator"
roles = ["viewer", "supervisor", "operator", "admin", "listener"]

[[score_card]]
id = "calls"
name = "Calls"
item = [{ id = "solved", name = "Solved the problem" }]

[[quality_policy]]
queue = "support"
card = "calls"
transcript_share = 100
transcript_language = "en"

[[quality_policy.phrase_list]]
id = "complaints"
speaker = "customer"
"#;

struct WhisperServer(Child);

impl WhisperServer {
    fn start() -> Self {
        let mut command = Command::new("chroot");
        command.arg(require_cached("whisper")).arg("/usr/bin/whisper-server");
        command.args(["--model", "/speech/model.bin", "--inference-path", PATH]);
        command.args(["--host", "127.0.0.1", "--port", &PORT.to_string()]);
        // Several threads would busy-wait for each other on a loaded machine.
        command.args(["--threads", "1", "--no-fallback"]);
        command.args(["--no-language-probabilities", "--split-on-word"]);
        let server = Self(command.stdin(Stdio::null()).spawn().expect("chroot starts"));
        poll_until("whisper.cpp listens", || TcpStream::connect(("127.0.0.1", PORT)).is_ok());
        server
    }
}

impl Drop for WhisperServer {
    fn drop(&mut self) {
        // The process may already have exited.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// Makes a call in which the customer dictates a card number and the agent is silent. Returns the
/// contact's id.
async fn dictate_card(centre: &PhoneFixture, customer: &Phone, agent: &Phone) -> String {
    let bytes = fs::read(require_cached("whisper/speech/caller.raw")).expect("readable");
    let speech: Vec<_> = bytes.as_chunks().0.iter().copied().map(i16::from_le_bytes).collect();
    let call = customer.call("600");
    let agent_leg = agent.next_incoming_call().await;
    agent_leg.answer();
    agent_leg.mute(true);
    call.until_answered().await.expect("the call is answered");
    call.mute(true);
    let contact = centre.wait_for_only_contact();
    centre.wait_for_stage(&contact, "connected");
    call.say(&[vec![0; 8_000], speech].concat()).await;
    call.hang_up();
    agent_leg.until_ended().await;
    centre.wait_until_closed(&contact);
    contact
}

/// Answers one request in the service's place, with status 401.
fn reject_credentials_once() {
    let listener = TcpListener::bind(("127.0.0.1", PORT)).expect("a free port");
    let mut stream = BufReader::new(listener.accept().expect("a connection").0);
    let (_, headers) = test_support::read_http_head(&mut stream).expect("a request");
    let length = headers["content-length"].parse().expect("a number");
    io::copy(&mut stream.by_ref().take(length), &mut io::sink()).expect("a body");
    let response = b"HTTP/1.1 401 Unauthorized\r\nConnection: close\r\nContent-Length: 0\r\n\r\n";
    stream.get_mut().write_all(response).expect("the gateway is waiting");
    // The side that closes first keeps the port in TIME_WAIT.
    io::copy(&mut stream, &mut io::sink()).expect("the gateway closes the connection");
}

/// Polls until `read` returns a value.
async fn wait_for<T>(description: &str, read: impl AsyncFn() -> Option<T>) -> T {
    let started = Instant::now();
    loop {
        if let Some(value) = read().await {
            return value;
        }
        assert!(started.elapsed() < 2 * TEST_TIMEOUT, "timed out: {description}");
        sleep(Duration::from_millis(250)).await;
    }
}

async fn read_transcript(client: &Client, contact: &str) -> Option<RecordingTranscript> {
    let listed = client.ask(api::ListRecordingsRequest { contact: contact.to_owned() }).await;
    let part = listed.ok()?.parts.pop()?.part?;
    let (contact, started_ms) = (part.contact, part.started_ms);
    client.ask(api::GetRecordingTranscriptRequest { contact, started_ms }).await.ok()
}

/// Asserts that the transcript has no card number. Returns a recognised keyword if the number was
/// heard too, and only the customer has text.
fn check_transcript(transcript: &RecordingTranscript) -> Option<&'static str> {
    let segments = &transcript.segments;
    let text: String = segments.iter().map(|it| format!(" {}", it.text.to_lowercase())).collect();
    let letters = text.replace(|character: char| !character.is_alphanumeric(), "");
    let has_digits = letters.as_bytes().windows(3).any(|run| run.iter().all(u8::is_ascii_digit));
    assert!(!has_digits && !letters.contains("fivethreenine"), "{text}");
    let is_agent_silent = segments.iter().all(|it| it.speaker() == Speaker::Customer);
    let keyword = KEYWORDS.into_iter().find(|keyword| text.contains(&format!(" {keyword}")));
    keyword.filter(|_| is_agent_silent && text.contains("***"))
}

/// Returns the status that `gateway check` reports for the transcription service.
fn check_service(centre: &PhoneFixture) -> String {
    let mut command = Command::new(quorumcall_binary());
    command.args(["gateway", "check", "-o", "json", "--config"]);
    let Output { stdout, stderr, .. } =
        command.arg(centre.file("pbx-kyiv/gateway.toml")).output().expect("the binary starts");
    let report: serde_json::Value = serde_json::from_slice(&stdout)
        .unwrap_or_else(|error| panic!("{error}: {}", sites::text(&stderr)));
    let checks = report["checks"].as_array().expect("a list");
    let finding = checks.iter().find(|it| it["check"] == "transcription").expect("a finding");
    finding["status"].as_str().expect("a string").to_owned()
}

#[test]
fn call_is_transcribed_without_card_number_after_service_outage() {
    with_asterisk(async || {
        let recorded = "[[queue]]\nrecording = { share = 100, keep = \"90d\" }";
        let queues = DEFAULT_CENTRE_CONFIG.replace("[[queue]]", recorded);
        let config = format!("{queues}{QUALITY}phrases = {KEYWORDS:?}\n");
        let centre = PhoneFixture::with_recording_store(&["kyiv"], "transcripts", &config);
        let kyiv = Asterisk::start(kyiv_config());
        let mut connector = centre.connector("kyiv", &kyiv, "");
        connector.append_config(&format!(
            "stereo = true\n[transcription]\nurl = 'http://127.0.0.1:{PORT}{PATH}'\n\
             timeout = '4m'\n"
        ));
        connector.start();
        let (anna, ann, client) =
            (kyiv.phone("anna"), kyiv.caller("ann"), centre.operator_client());
        log_in(&anna).await;

        // The service is down during the call, which delays only the transcript.
        assert_eq!(check_service(&centre), "failed");
        let mut contact = dictate_card(&centre, &ann, &anna).await;
        connector.wait_for_log("transcription request failed");
        reject_credentials_once();
        let wait_for_alarm = |is_raised| {
            centre.cli().retry_until(&["alarm", "list", "-o", "json"], |output| {
                sites::text(&output.stdout).contains("transcription") == is_raised
            });
        };
        wait_for_alarm(true);
        let _whisper = WhisperServer::start();
        let mut garbled = Vec::new();
        let keyword = loop {
            let transcript =
                wait_for("a transcript", async || read_transcript(&client, &contact).await).await;
            if let Some(keyword) = check_transcript(&transcript) {
                break keyword;
            }
            garbled.push(transcript);
            assert!(garbled.len() < CALLS_MAX, "{garbled:#?}");
            contact = dictate_card(&centre, &ann, &anna).await;
        };

        centre.cli().retry_until(&["recording", "search", keyword, "-o", "json"], |output| {
            sites::text(&output.stdout).contains(&contact)
        });
        let review = wait_for("a review", async || {
            let listed = client.ask(api::ListReviewsRequest::default()).await.ok()?;
            let mut reviews = listed.reviews.into_iter();
            reviews.find(|it| it.target.as_ref().is_some_and(|it| it.contact == contact))
        });
        assert_eq!(review.await.phrase_list.as_deref(), Some("complaints"));
        assert_eq!(check_service(&centre), "ok");
        wait_for_alarm(false);
    });
}

//! Configuration, requests and failures, against a scripted server.

use std::collections::BTreeMap;
use std::fs;
use std::io::{BufReader, Read, Write};
use std::net::TcpListener;
use std::path::Path;
use std::thread;
use std::time::Duration;

use audio::g711;
use proto::stored::v1::{Speaker, TranscriptSegment};
use upstream::service_health::{FailureKind, ServiceRegistry};

use super::{NOISE, SPEECH, channel};
use crate::service::SpeechService;
use crate::transcript::{TranscriptError, transcribe};
use crate::{TranscriptionConfig, TranscriptionMetrics, TranscriptionToml};

const REJECTED: (u16, &str) = (400, "unsupported");
const HELLO: (u16, &str) = (200, r#"{"text": "Hello."}"#);

fn configure(text: &str, dir: &Path) -> Result<TranscriptionConfig, String> {
    toml::from_str::<TranscriptionToml>(text).expect("valid TOML").validate(dir)
}

struct Exchange {
    result: Result<Vec<TranscriptSegment>, TranscriptError>,
    /// The headers and body of each request.
    requests: Vec<(BTreeMap<String, String>, Vec<u8>)>,
    health: Option<Result<(), FailureKind>>,
}

/// Transcribes `wav` with a server that sends `responses` in order, and then errors.
async fn exchange(wav: Vec<u8>, responses: &'static [(u16, &str)]) -> Exchange {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a free port");
    let address = listener.local_addr().expect("a bound socket");
    let (sender, requests) = std::sync::mpsc::channel();
    thread::spawn(move || {
        for (index, stream) in listener.incoming().enumerate() {
            let mut stream = BufReader::new(stream.expect("a connection"));
            let (_, headers) = test_support::read_http_head(&mut stream).expect("a request");
            let mut form = vec![0; headers["content-length"].parse().expect("a number")];
            stream.read_exact(&mut form).expect("a body");
            sender.send((headers, form)).expect("the test is running");
            let (status, body) = responses.get(index).unwrap_or(&(500, "unexpected request"));
            let response = format!("HTTP/1.1 {status} -\r\nConnection: close\r\n\r\n{body}");
            stream.get_mut().write_all(response.as_bytes()).expect("the client is waiting");
        }
    });
    let dir = tempfile::tempdir().expect("a directory");
    fs::write(dir.path().join("key"), "sk-secret\n").expect("writable");
    let text = format!("url = 'http://{address}/v1/audio/transcriptions'\napi_key_file = 'key'");
    let config = configure(&text, dir.path()).expect("a valid configuration");
    let metrics = TranscriptionMetrics::default();
    let service = SpeechService::new(&config, &metrics, &ServiceRegistry::default());
    let result = transcribe(&service, wav.into(), "uk").await;
    let health = service.health.last_outcome();
    Exchange { result, requests: requests.try_iter().collect(), health }
}

fn mono_speech() -> Vec<u8> {
    g711::interleave(&[channel(&[(SPEECH, 2_000)])])
}

#[tokio::test]
async fn sides_are_sent_without_silence_and_masked_separately() {
    let customer = channel(&[(SPEECH, 1_000), (NOISE, 60_000), (SPEECH, 1_000)]);
    let agent = channel(&[(0, 30_000), (SPEECH, 2_000)]);
    let responses = &[(200, r#"{"text": "45. 39."}"#), (200, r#"{"text": "Yes, please go on."}"#)];
    let Exchange { result, requests, .. } =
        exchange(g711::interleave(&[customer, agent]), responses).await;
    let segments = result.expect("a transcript");
    assert_eq!(
        segments.iter().map(|it| (it.speaker(), it.text.as_str())).collect::<Vec<_>>(),
        [
            (Speaker::Customer, "***."),
            (Speaker::Agent, "Yes, please go on."),
            (Speaker::Customer, "***."),
        ]
    );
    for (headers, form) in requests {
        assert_eq!(headers["authorization"], "Bearer sk-secret");
        assert!(form.len() < 3 * 16_000, "more than 3 s of audio");
        assert!(String::from_utf8_lossy(&form).contains("name=\"language\"\r\n\r\nuk\r\n"));
    }
}

#[tokio::test]
async fn silent_and_unsupported_recordings_are_not_sent() {
    let silent = exchange(g711::interleave(&[channel(&[(NOISE, 5_000)]), vec![]]), &[]).await;
    assert_eq!(silent.result.expect("a transcript"), []);
    for wav in [b"RIFF".to_vec(), acd::features::prompts::wav::encode(&[])] {
        assert!(matches!(exchange(wav, &[]).await.result, Err(TranscriptError::UnsupportedAudio)));
    }
}

#[tokio::test]
async fn overloaded_service_is_retried() {
    let segments = exchange(mono_speech(), &[(429, ""), HELLO]).await.result.expect("a transcript");
    assert_eq!((segments[0].speaker(), &*segments[0].text), (Speaker::Unspecified, "Hello."));
}

#[tokio::test]
async fn rejection_is_final_only_if_other_audio_is_accepted() {
    let bad_audio = exchange(mono_speech(), &[REJECTED, REJECTED, HELLO]).await;
    assert!(matches!(bad_audio.result, Err(TranscriptError::RejectedAudio(_))));
    let bad_model = exchange(mono_speech(), &[REJECTED; 4]).await;
    assert!(matches!(bad_model.result, Err(TranscriptError::Service(_))));
}

#[tokio::test]
async fn errors_quote_neither_the_key_nor_the_text() {
    for responses in [&[(401, "wrong key sk-secret")], &[(200, r#""my secret is 4539""#)]] {
        let error = exchange(mono_speech(), responses).await.result.expect_err("a failure");
        assert!(matches!(error, TranscriptError::Service(_)), "{error}");
        assert!(!error.to_string().contains("secret"), "{error}");
    }
}

#[test]
fn invalid_settings_are_named() {
    let validate = |url, line| configure(&format!("url = '{url}'\n{line}"), Path::new(""));
    for url in
        ["", "ftp://a.test/v1", "https://a.test", "https://u:p@a.test/v1", "http://a.test/v1"]
    {
        assert!(validate(url, "").expect_err(url).starts_with("`transcription.url`"));
    }
    for line in ["model = ''", "concurrency = 0", "timeout = '11m'", "api_key_file = 'sk-secret'"] {
        let error = validate("https://a.test/v1", line).expect_err(line);
        let (key, _) = line.split_once(' ').expect("a key");
        assert!(error.contains(key) && !error.contains("secret"), "{error}");
    }
    assert!(validate("http://a.test/v1", "private_addresses = ['10.0.0.7']").is_ok());
    assert!(validate("http://[::1]:8178/v1", "").is_ok());
}

#[tokio::test]
async fn json_only_model_is_detected_once_and_masked() {
    const CARD: (u16, &str) = (200, r#"{"text": "It is 4539 1488 0343 6467.", "usage": {}}"#);
    for responses in [&[REJECTED, CARD, CARD], &[(500, "no verbose_json here"), CARD, CARD]] {
        let side = channel(&[(SPEECH, 2_000)]);
        let done = exchange(g711::interleave(&[side.clone(), side]), responses).await;
        let texts = done.result.expect("a transcript").into_iter().map(|it| it.text);
        assert_eq!(texts.collect::<Vec<_>>(), ["It is ***."; 2]);
        let forms = done.requests.iter().map(|(_, form)| String::from_utf8_lossy(form));
        assert!(forms.map(|form| form.contains("\r\njson\r\n")).eq([false, true, true]));
        assert_eq!(done.health, Some(Ok(())));
    }
}

#[tokio::test]
async fn only_failures_of_the_service_are_reported() {
    let health = |done: Exchange| done.health.expect("a report");
    assert_eq!(health(exchange(mono_speech(), &[(401, "")]).await), Err(FailureKind::Credentials));
    assert_eq!(health(exchange(mono_speech(), &[(200, "<p>")]).await), Err(FailureKind::Rejected));
    assert_eq!(health(exchange(mono_speech(), &[REJECTED, REJECTED, HELLO]).await), Ok(()));
}

#[tokio::test]
async fn hang_is_reported_before_the_request_times_out() {
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let text = format!("url = 'http://{}/v1'", listener.local_addr().expect("a bound socket"));
    let config = configure(&text, Path::new("")).expect("a valid configuration");
    let metrics = TranscriptionMetrics::default();
    let service = SpeechService::new(&config, &metrics, &ServiceRegistry::default());
    let hang = async {
        let (stream, _) = listener.accept().await.expect("a connection");
        stream.peek(&mut [0]).await.expect("a request");
        tokio::time::pause();
        tokio::time::sleep(Duration::from_secs(31)).await;
    };
    tokio::select! {
        result = service.probe("") => panic!("the request ended early: {result:?}"),
        () = hang => {}
    }
    assert_eq!(service.health.last_outcome(), Some(Err(FailureKind::Timeout)));
}

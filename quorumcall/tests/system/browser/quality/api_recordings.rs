//! Recordings and transcripts over HTTP and on the command line.

use std::fs;

use proto::stored::v1::Speaker;
use serde_json::{Value, json};
use test_support::ClusterPermit;

use super::fixture::{CUSTOMER, QUALITY_TOML, QualityFixture, call_audio};
use crate::browser::admin_api::Session;
use crate::world::{json as parsed, text, with_long_timeout};

const RECORDINGS: &str = "/v1/contacts/call-1/recordings";
const LISTENERS: &str = r#"
[[principal]]
id = "auditor"
roles = ["listener"]

[[principal]]
id = "clerk"
roles = ["viewer"]

[[principal]]
id = "outsider"
roles = ["listener"]
only = { queues = ["loans"] }
"#;

#[test]
fn recording_is_streamed_and_searched_until_erased() {
    let _turn = ClusterPermit::acquire_idle();
    let mut centre = QualityFixture::start("quality-recordings");
    centre.apply(&format!("{QUALITY_TOML}{LISTENERS}"));
    let [part, later] = ["call-1", "call-2"].map(|contact| centre.record_call(contact));
    let [auditor, outsider, lev] =
        ["auditor", "outsider", "lev"].map(|user| Session::of(&centre, user));
    let listed = &auditor.get(RECORDINGS)["recordings"][0];
    assert_eq!(
        json!([listed["part"], listed["agent"], listed["sites"], listed["transcript"]]),
        json!([part, "lev", ["kyiv"], "pending"])
    );
    check_ranges(&auditor, part);
    let greeting = (Speaker::Agent, 0, "Good morning");
    centre.transcribe("call-1", part, &[greeting, (Speaker::Customer, 7_000, "A refund, please")]);
    centre.transcribe("call-2", later, &[(Speaker::Agent, 1_000, "It was refunded")]);
    check_search(&auditor);
    check_command_line(&centre);
    check_customer_export(&centre);

    let assert_hidden = |user: &Session<'_>| {
        assert_eq!(user.get(RECORDINGS)["recordings"], json!([]));
        for content in ["audio", "transcript"] {
            user.expect(404, &format!("GET {RECORDINGS}/{content}?part={part}"), &Value::Null);
        }
    };
    assert_hidden(&lev);
    assert_hidden(&outsider);
    assert_eq!(outsider.get("/v1/transcripts?text=refund")["hits"], json!([]));
    centre.world.must_run(&["customer", "erase", CUSTOMER, "--yes", "--reason", "request"]);
    assert_hidden(&auditor);
    assert_eq!(auditor.get("/v1/transcripts?text=refund")["hits"], json!([]));
}

fn check_ranges(listener: &Session<'_>, part: u64) {
    let (audio, request) = (call_audio(), format!("GET {RECORDINGS}/audio?part={part}"));
    let size = audio.len();
    let whole = listener.send(&format!("GET {RECORDINGS}/audio"), "", &Value::Null);
    assert_eq!((whole.status, &*whole.headers["content-type"]), (200, "audio/wav"));
    assert!(whole.bytes() == audio);
    let get =
        |range: &str| listener.send(&request, &format!("Range: bytes={range}\r\n"), &Value::Null);
    // The second and third ranges need several reads from the node.
    for (range, first, last) in [
        ("0-1", 0, 1),
        ("45-", 45, size - 1),
        ("7-300000", 7, 300_000),
        ("300000-999999", 300_000, size - 1),
    ] {
        let response = get(range);
        assert_eq!(response.status, 206, "{range}");
        assert_eq!(response.headers["content-range"], format!("bytes {first}-{last}/{size}"));
        assert!(response.bytes() == audio[first..=last], "{range}");
    }
    for first in [size, usize::MAX - 1] {
        let beyond = get(&format!("{first}-"));
        assert_eq!(beyond.status, 416);
        assert_eq!(beyond.headers["content-range"], format!("bytes */{size}"));
    }
}

fn check_search(listener: &Session<'_>) {
    let segment = json!({ "speaker": "customer", "start_ms": 7_000, "end_ms": 9_000, "text": "A refund, please" });
    assert_eq!(listener.get(&format!("{RECORDINGS}/transcript"))["segments"][1], segment);
    let search = |query: &str| listener.get(&format!("/v1/transcripts?text=REFUND&{query}"));
    assert_eq!(search("speaker=customer&from=2000-01-01")["hits"][0]["segments"], json!([segment]));
    assert_eq!(search("to=2000-01-01")["hits"], json!([]));
    let first = search("limit=1");
    let second = search(&format!("cursor={}", first["next_cursor"].as_str().expect("a cursor")));
    assert_eq!([&first["hits"][0]["contact"], &second["hits"][0]["contact"]], ["call-2", "call-1"]);
    for query in ["text=", "text=a&speaker=nobody", "text=a&from=soon", "text=a&cursor=x"] {
        listener.expect(400, &format!("GET /v1/transcripts?{query}"), &Value::Null);
    }
}

fn check_command_line(centre: &QualityFixture) {
    let identity = centre.identity_of("auditor");
    let run = |args: &[&str]| {
        centre.world.must_run(&[&["--identity", &identity, "recording"], args].concat())
    };
    assert!(run(&["list", "call-1"]).contains("kyiv"));
    let transcript = run(&["transcript", "call-1"]);
    assert!(transcript.contains("0:07  customer: A refund, please"), "{transcript}");
    let found = parsed(&run(&["search", "refund", "--last", "1", "-o", "json"]));
    assert_eq!(json!([found["recordings"][0]["contact"], found["more"]]), json!(["call-2", true]));
    let file = centre.world.data_path("call.wav").display().to_string();
    run(&["download", "call-1", &file]);
    assert!(fs::read(&file).expect("readable") == call_audio());
    let audit_log = centre.world.must_run(&["audit", "list", "--linearizable"]);
    for action in ["recording download", "recording transcript", "recording search"] {
        assert!(audit_log.contains(action), "{audit_log}");
    }
}

fn check_customer_export(centre: &QualityFixture) {
    let [listener, viewer] = ["olena", "clerk"].map(|user| {
        centre.world.run_as_operator(&with_long_timeout(&[
            "--identity",
            &centre.identity_of(user),
            "customer",
            "export",
            CUSTOMER,
            "--allow-incomplete",
        ]))
    });
    let (full, partial) = (parsed(text(&listener.stdout)), parsed(text(&viewer.stdout)));
    assert_eq!(full["call_transcripts"][0]["segments"][1]["text"], "A refund, please", "{full}");
    assert_eq!(full["omitted_transcripts"], json!([]));
    assert_eq!([&full["gaps"], &partial["gaps"]], [&json!([]), &json!(["transcripts"])]);
    assert_eq!(partial["call_transcripts"], json!([]));
    assert_eq!(partial["omitted_transcripts"], json!(["call-1", "call-2"]));
    assert!(text(&viewer.stderr).contains("listener role"), "{viewer:?}");
}

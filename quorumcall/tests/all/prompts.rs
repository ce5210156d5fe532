//! Prompts through the CLI and the HTTP API, and the replication and backup of their audio.

use std::fs;
use std::path::Path;
use std::process::Command;
use std::time::Instant;

use acd::features::prompts::wav;
use acd::ids::PrincipalId;
use serde_json::{Value, json};
use test_support::{ClusterPermit, quorumcall_binary};

use crate::http::{Gateway, send_bytes};
use crate::sites::{
    Operator, TEST_TIMEOUT, bootstrap_sites, bootstrap_three_sites, text, with_long_timeout,
};
use crate::world::{json as parsed, reserve_address};

const MP3: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../crates/audio/tests/data/tone.mp3");
const QUEUE: &str = r#"
[[queue]]
id = "billing"
name = "Billing"
greeting = "welcome"
periodic_announcement = { prompt = "welcome", interval = "45s" }
"#;
const PRINCIPALS: &str = r#"
[[principal]]
id = "web"
roles = ["gateway"]
[[principal]]
id = "vera"
roles = ["supervisor"]
[[principal]]
id = "oleh"
roles = ["viewer"]
"#;

/// Returns a WAV file that is already in the format of prompts, and spans several chunks.
fn long_wav() -> Vec<u8> {
    wav::encode(&(0..160_000).map(|sample| (sample % 2_000 - 1_000) as i16).collect::<Vec<_>>())
}

/// Returns the number of complete assets in a node's data directory.
fn asset_count(data_dir: &Path) -> usize {
    let files = fs::read_dir(data_dir.join("assets")).into_iter().flatten().flatten();
    files.filter(|file| file.path().extension().is_none()).count()
}

/// Runs a command that must fail, and returns its error output.
fn error_of(operator: &Operator, args: &[&str]) -> String {
    let output = operator.run(&with_long_timeout(args));
    assert!(!output.status.success(), "{args:?}: {output:?}");
    text(&output.stderr).to_owned()
}

#[test]
fn audio_survives_node_loss_and_a_restore() {
    let _turn = ClusterPermit::acquire_idle();
    let (mut cluster, operator) = bootstrap_three_sites("prompts");
    let dir = cluster.dir().to_owned();
    let [source, centre, saved, backup, ca] =
        ["source.wav", "centre.toml", "saved.wav", "backup.qc", "cluster/ca.pem"]
            .map(|name| dir.join(name).display().to_string());
    let download = |language: &str| {
        let args = ["prompt", "download", "welcome", &saved, "--language", language];
        operator.retry_until(&args, |output| output.status.success());
        let content = fs::read(&saved).expect("the download");
        fs::remove_file(&saved).expect("removable");
        content
    };
    fs::write(&source, long_wav()).expect("writable");
    fs::write(&centre, QUEUE).expect("writable");
    let apply = ["apply", "-f", &centre, "--yes", "--reason", "test"];
    let error = error_of(&operator, &apply);
    assert!(error.contains("queue billing refers to prompt welcome"), "{error}");
    let error = error_of(&operator, &["prompt", "upload", "welcome", &centre]);
    assert!(error.contains("not WAV, MP3, M4A, Ogg Vorbis or FLAC"), "{error}");

    // Two of three sites suffice, and both have the audio before the upload succeeds.
    cluster.kill(3);
    operator.run_ok(&["prompt", "upload", "welcome", &source]);
    assert_eq!([1, 2, 3].map(|node| asset_count(&cluster.data_dir(node))), [1, 1, 0]);
    operator.run_ok(&["prompt", "upload", "welcome", MP3, "--language", "uk"]);
    operator.run_ok(&apply);
    let error = error_of(&operator, &["prompt", "delete", "welcome"]);
    assert!(error.contains("queue billing"), "{error}");

    // Undo brings replaced audio back.
    let replaced = parsed(&operator.run_ok(&["prompt", "upload", "welcome", MP3, "-o", "json"]));
    let request = replaced["outcome"]["request"].as_str().expect("a request id");
    operator.run_ok(&["audit", "undo", request, "--yes"]);
    operator.run_ok(&["snapshot", "save", &backup, "--without-authority", "--clear-text"]);

    // The returning node backfills, and then serves the audio without a quorum.
    cluster.start(3).expect("the node starts");
    let start = Instant::now();
    while asset_count(&cluster.data_dir(3)) < 2 {
        assert!(start.elapsed() < TEST_TIMEOUT, "the node does not backfill");
        test_support::back_off(start);
    }
    [1, 2].into_iter().for_each(|node| cluster.kill(node));
    let listed = ["prompt", "list", "-o", "json"];
    operator.retry_until(&listed, |output| text(&output.stdout).contains("queue billing"));
    let ukrainian = download("uk");
    assert!(wav::is_valid(&ukrainian) && ukrainian != long_wav());

    // All disks are lost.
    cluster.kill(3);
    let data = cluster.data_dir(1);
    fs::remove_dir_all(&data).expect("removable");
    let mut restore = Command::new(quorumcall_binary());
    restore.args(["node", "restore", &backup, "--site", "kyiv", "--profile", "metro"]);
    restore.args(["--listen", cluster.endpoint(1).expect("a node"), "--authority", &ca]);
    let output = restore.args(["--erased", "/dev/null", "--data"]).arg(data).output();
    assert!(output.as_ref().is_ok_and(|output| output.status.success()), "{output:?}");
    cluster.start(1).expect("the node starts");
    assert!(download("uk") == ukrainian && download("de") == long_wav());
}

#[test]
fn backup_commands_warn_of_audio_that_every_node_has_lost() {
    let _turn = ClusterPermit::acquire_idle();
    let (cluster, operator) = bootstrap_sites(&["kyiv"], "prompts-lost", "metro");
    let [backup, data] =
        ["backup.qc", "restored"].map(|name| cluster.dir().join(name).display().to_string());
    operator.run_ok(&["prompt", "upload", "welcome", MP3]);
    let save = [
        "snapshot",
        "save",
        &backup,
        "--without-authority",
        "--clear-text",
        "--force",
        "-o",
        "json",
    ];
    assert_eq!(parsed(&operator.run_ok(&save))["missing_assets"], 0);

    for file in fs::read_dir(cluster.data_dir(1).join("assets")).expect("readable") {
        fs::remove_file(file.expect("readable").path()).expect("removable");
    }
    let warning = "lacks audio, lists or contacts' files that every node had lost (files: 1)";
    for args in [&save[..], &["snapshot", "inspect", &backup, "-o", "json"]] {
        let output = operator.run(args);
        assert!(output.status.success() && text(&output.stderr).contains(warning), "{output:?}");
        assert_eq!(parsed(text(&output.stdout))["incomplete_prompts"][0], "welcome");
    }
    let mut restore = Command::new(quorumcall_binary());
    restore.args(["node", "restore", &backup, "--site", "kyiv", "--profile", "metro"]);
    restore.args(["--listen", "127.0.0.1:7400", "--erased", "/dev/null", "--data", &data]);
    let output = restore.output().expect("the binary starts");
    assert!(output.status.success() && format!("{output:?}").contains(warning), "{output:?}");
}

#[test]
fn prompts_are_managed_over_http() {
    let _turn = ClusterPermit::acquire_idle();
    let (cluster, operator) = bootstrap_sites(&["kyiv"], "prompts-http", "metro");
    let (dir, web) = (cluster.dir(), PrincipalId::new("web").expect("a slug"));
    let centre = dir.join("centre.toml").display().to_string();
    fs::write(&centre, PRINCIPALS).expect("writable");
    operator.run_ok(&["apply", "-f", &centre, "--yes", "--reason", "test"]);
    cluster.identity(&web).expect("an identity");
    fs::copy(cluster.identity_path(&web), dir.join("gateway.identity")).expect("writable");
    let [vera, oleh] = ["vera", "oleh"]
        .map(|who| operator.run_ok(&["identity", "key", "add", who, "--name", "test"]));
    let address = reserve_address();
    let _gateway = Gateway::start_binary(Path::new(quorumcall_binary()), dir, "kyiv", &address, "");
    let send = |key: &str, request: &str, headers: &str, body: &[u8]| {
        let headers = format!("Authorization: Bearer {}\r\n{headers}", key.trim());
        send_bytes(&address, request, &headers, body)
    };
    let switch = |body: Value| {
        send(&vera, "POST /v1/emergency-message", "", body.to_string().as_bytes()).status
    };

    let upload = "POST /v1/prompts/storm/audio?language=pt-BR";
    assert_eq!(send(&oleh, upload, "", b"").status, 403);
    let problem = send(&vera, upload, "", b"not audio").json();
    assert!(problem["detail"].as_str().is_some_and(|why| why.contains("not WAV")), "{problem}");
    let audio = send(&vera, upload, "", &long_wav()).json();
    assert_eq!((&audio["language"], &audio["duration_ms"]), (&json!("pt-br"), &json!(20_000)));
    assert_eq!(switch(json!({ "on": true, "prompt": "storm" })), 200);

    let list = send(&oleh, "GET /v1/prompts", "", b"").json();
    assert_eq!(list["prompts"][0]["audio"], json!([audio]), "{list}");
    assert_eq!(list["emergency_message"]["set_by"], "vera", "{list}");
    assert!(send(&oleh, "GET /v1/prompts/storm/audio", "", b"").bytes() == long_wav());
    let part = send(&oleh, "GET /v1/prompts/storm/audio", "Range: bytes=0-3\r\n", b"");
    assert_eq!((part.status, part.bytes()), (206, b"RIFF".to_vec()));

    let delete = || send(&vera, "DELETE /v1/prompts/storm", "", b"").status;
    assert_eq!(delete(), 409);
    assert_eq!(switch(json!({ "on": false })), 200);
    assert_eq!([delete(), delete()], [204, 404]);
    assert_eq!(send(&oleh, "GET /v1/prompts/storm/audio", "", b"").status, 404);
}

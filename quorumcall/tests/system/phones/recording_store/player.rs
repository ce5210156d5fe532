//! A listener who plays recordings through one site's HTTP gateway.

use std::fs;
use std::path::PathBuf;
use std::process::Command;
use std::time::{Duration, Instant};

use audio::g711::{HEADER_BYTES, decode_sample};
use proto::stored::v1::RecordingPart;

use crate::phones::fixture::{Connector, PhoneFixture};
use crate::sites::{SITES, TEST_TIMEOUT, text};

pub struct Player {
    _gateway: Connector,
    address: String,
    key: String,
}

impl Player {
    /// Starts a gateway at `site`, and issues an API key to the principal `quality`.
    pub fn start(centre: &PhoneFixture, site: &str) -> Self {
        test_support::require_program("curl", "curl");
        let index = SITES.iter().position(|it| *it == site).expect("a site");
        let address = format!("127.0.0.1:{}", 8_180 + index);
        let dir = PathBuf::from(centre.file(&format!("http-{site}")));
        let identity = centre.identity_file(&format!("pbx-{site}"));
        let config =
            format!("identity = {identity:?}\nsite = {site:?}\n[http]\nlisten = {address:?}\n");
        fs::create_dir_all(&dir).expect("writable");
        fs::write(dir.join("gateway.toml"), config).expect("writable");
        let key = centre.cli().run_ok(&["identity", "key", "add", "quality", "--name", site]);
        let mut gateway = Connector::with_config_dir(&dir);
        gateway.spawn();
        gateway.wait_for_log("HTTP server listening");
        Self { _gateway: gateway, address, key: key.trim().to_owned() }
    }

    /// Requests the byte `range` of a part, such as `0-99`, until the response has `status`, and
    /// returns its body. The audit entry of a read needs a leader, so reads fail during an election.
    pub fn request(&self, part: &RecordingPart, range: &str, status: &str) -> Vec<u8> {
        let (address, contact, id) = (&self.address, &part.contact, part.started_ms);
        let mut curl = Command::new("curl");
        curl.args([
            "--disable",
            "--silent",
            "--noproxy",
            "*",
            "--max-time",
            "60",
            "--range",
            range,
        ]);
        curl.args(["--write-out", "%{stderr}%{http_code}", "--oauth2-bearer", &self.key]);
        curl.arg(format!("http://{address}/v1/contacts/{contact}/recordings/audio?part={id}"));
        let started = Instant::now();
        loop {
            let output = curl.output().expect("curl starts");
            let received = text(&output.stderr);
            if output.status.success() && received == status {
                return output.stdout;
            }
            let body = String::from_utf8_lossy(&output.stdout);
            assert!(started.elapsed() < TEST_TIMEOUT, "status {received}: {body:.300}");
            std::thread::sleep(Duration::from_millis(200));
        }
    }

    /// Returns the samples of each of a part's channels.
    pub fn play(&self, part: &RecordingPart) -> Vec<Vec<i16>> {
        let audio = self.request(part, &format!("{HEADER_BYTES}-"), "206");
        let samples = audio.iter().copied().map(decode_sample);
        let channels = part.channels as usize;
        (0..channels).map(|index| samples.clone().skip(index).step_by(channels).collect()).collect()
    }
}

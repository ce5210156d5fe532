//! A call in Firefox, which the test drives through Marionette.

use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::process::{Child, ChildStdout, Stdio};
use std::time::Duration;

use phone_lab::{Host, voice_samples};
use serde_json::{Value, json};

use super::site::Site;
use super::{CENTRE_CONFIG, CUSTOMER, with_browsers};
use crate::phones::fixture::PhoneFixture;
use crate::sites::TEST_TIMEOUT;

/// Connects standard input and output to Marionette, in the browser's network namespace.
const RELAY: &str = "for _ in {1..600}; do exec 3<>/dev/tcp/127.0.0.1/2828 && break; sleep 0.2; done; cat <&3 & exec cat >&3";
/// Defines `level()`, the volume of the received audio that the page is playing.
const METER: &str = "
    const {play} = HTMLMediaElement.prototype, {setRemoteDescription} = RTCPeerConnection.prototype
    let player, connection
    HTMLMediaElement.prototype.play = function () { if (this.srcObject) player = this; return play.call(this) }
    RTCPeerConnection.prototype.setRemoteDescription = function (it) { connection = this; return setRemoteDescription.call(this, it) }
    window.level = async () => player.paused || player.muted ? NaN
        : [...(await connection.getStats()).values()].find(it => it.type === 'inbound-rtp')?.audioLevel";

struct Firefox {
    browser: Child,
    relay: Child,
    responses: BufReader<ChildStdout>,
}

impl Firefox {
    /// Starts a browser whose microphone plays `voice`.
    fn start(host: &Host, profile: &str, voice: &str) -> Self {
        let second = voice_samples(voice, Duration::from_secs(1));
        let crossings = second.windows(2).filter(|pair| pair[0] <= 0 && pair[1] > 0).count();
        let preferences = [
            ("media.navigator.streams.fake", json!(true)),
            ("media.navigator.audio.fake_frequency", json!(crossings)),
            ("permissions.default.microphone", json!(1)),
            ("media.navigator.permission.disabled", json!(true)),
            ("network.dns.forceResolve", json!("192.0.2.10")),
        ];
        let lines = preferences.map(|(name, value)| format!("user_pref({name:?}, {value});\n"));
        fs::create_dir_all(profile).expect("writable");
        fs::write(format!("{profile}/user.js"), lines.concat()).expect("writable");
        let mut browser = host.command("firefox-esr");
        browser.args(["--headless", "--marionette", "--profile", profile]).env("HOME", profile);
        let browser =
            browser.stdout(Stdio::null()).stderr(Stdio::null()).spawn().expect("Firefox starts");
        let mut relay = host.command("bash");
        relay
            .args(["-c", RELAY])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::null());
        let mut relay = relay.spawn().expect("bash starts");
        let responses = BufReader::new(relay.stdout.take().expect("a pipe"));
        let mut firefox = Self { browser, relay, responses };
        firefox.receive();
        let timeout = TEST_TIMEOUT.as_millis();
        firefox.call("NewSession", &json!({ "acceptInsecureCerts": true, "timeouts": { "implicit": timeout, "script": timeout } }));
        firefox
    }

    fn receive(&mut self) -> Value {
        let mut prefix = Vec::new();
        self.responses.read_until(b':', &mut prefix).expect("readable");
        let length =
            String::from_utf8_lossy(&prefix).trim_end_matches(':').parse().expect("a length");
        serde_json::from_reader(self.responses.by_ref().take(length)).expect("JSON")
    }

    fn try_call(&mut self, command: &str, parameters: &Value) -> Result<Value, Value> {
        let request = json!([0, 1, format!("WebDriver:{command}"), parameters]).to_string();
        write!(self.relay.stdin.as_ref().expect("a pipe"), "{}:{request}", request.len())
            .expect("writable");
        let mut response = self.receive();
        if response[2].is_null() {
            Ok(response[3]["value"].take())
        } else {
            Err(response[2]["message"].take())
        }
    }

    fn call(&mut self, command: &str, parameters: &Value) -> Value {
        self.try_call(command, parameters).unwrap_or_else(|error| {
            let page = self
                .try_call("ExecuteScript", &json!({ "script": "return document.body.innerText" }));
            panic!("{command} {parameters}: {error}\n{page:?}")
        })
    }

    /// Waits until `expression` is truthy, and returns its value.
    fn wait_for(&mut self, expression: &str) -> Value {
        let script = format!(
            "return (async () => {{ for (;;) {{ const value = {expression}; if (value) return value; await new Promise(next => setTimeout(next, 50)) }} }})()"
        );
        self.call("ExecuteScript", &json!({ "script": script }))
    }

    fn type_into(&mut self, element: &str, text: &str) {
        let id = self.wait_for(element)["element-6066-11e4-a52e-4f735466cecf"].take();
        self.call("ElementSendKeys", &json!({ "id": id, "text": format!("{text}\u{e007}") }));
    }

    fn press(&mut self, label: &str) {
        self.type_into(&format!("[...document.querySelectorAll('button:enabled')].find(it => it.checkVisibility() && it.innerText.startsWith('{label}'))"), "");
    }
}

impl Drop for Firefox {
    fn drop(&mut self) {
        for process in [&mut self.browser, &mut self.relay] {
            // The process may already have exited.
            let _ = process.kill().and_then(|()| process.wait());
        }
    }
}

#[test]
fn call_has_audio_in_both_directions() {
    test_support::require_program("firefox-esr", "firefox-esr");
    with_browsers(async || {
        let centre = PhoneFixture::bootstrap_with("softphone-firefox", CENTRE_CONFIG);
        let (kyiv, host) = (Site::kyiv(&centre), Host::start());
        let mut anna = Firefox::start(&host, &centre.file("firefox"), "anna");
        let link = centre.cli().run_ok(&["identity", "invite", "anna", "--address", &kyiv.url]);
        anna.call("Navigate", &json!({ "url": link.trim() }));
        anna.type_into("document.querySelector('[type=password]')", "four words nobody combines");
        anna.wait_for("document.body.innerText.includes('sign in with the user name')");
        anna.call("Navigate", &json!({ "url": kyiv.url }));
        anna.call("ExecuteScript", &json!({ "script": METER }));
        anna.wait_for("document.documentElement.dataset.softphone === 'ready'");
        anna.press("Go available");

        let customer = kyiv.asterisk.caller(CUSTOMER);
        let call = customer.call("600");
        anna.press("Answer");
        call.until_hears("anna").await;
        call.mute(true);
        anna.wait_for("await window.level() < 0.01");
        call.mute(false);
        anna.wait_for("await window.level() > 0.05");
        anna.press("End call");
        call.until_ended().await;
    });
}

//! A web app fixture whose node stores recordings, and recorded calls for it.

use std::fs;
use std::ops::Deref;

use client::{Client, Desktop, DesktopUpdate, Endpoint, Identity};
use proto::api::v1::UploadOutcome;
use proto::api::v1::desktop_request::{LogOut, Ready, Request};
use proto::stored::v1 as stored;
use proto::stored::v1::contact_command::{Command, HangUp, SetRecording};
use proto::stored::v1::{Speaker, work_command};
use tokio::runtime::Runtime;
use tokio::time::timeout;

use crate::browser::fixture::WebFixture;
use crate::browser::pbx::MockPbx;
use crate::world::{TEST_TIMEOUT, World};

/// The caller of every recorded call.
pub const CUSTOMER: &str = "+380670000067";
/// A score card, and a policy that transcribes every call and samples none.
pub const QUALITY_TOML: &str = r#"
[[score_card]]
id = "calls"
name = "Calls"
item = [
  { id = "greeting", name = "Greeting", critical = true },
  { id = "solved", name = "Solved", weight = 3, points = { No = 0, Partly = 1, Yes = 2 } },
  { id = "hold", name = "Hold", optional = true },
]

[[quality_policy]]
queue = "hotline"
card = "calls"
transcript_share = 100
"#;
const AGENT: &str = "lev";
const QUEUE: &str = "hotline";
const CALL_MS: u64 = 20_000;

/// A centre in which `olena` and `maria` are supervisors and listeners.
pub struct QualityFixture {
    pbx: MockPbx,
    runtime: Runtime,
    web: WebFixture,
}

impl Deref for QualityFixture {
    type Target = WebFixture;

    fn deref(&self) -> &WebFixture {
        &self.web
    }
}

/// Returns the stereo WAV file of every recorded call.
pub fn call_audio() -> Vec<u8> {
    let sawtooth = |period: u64| -> Vec<i16> {
        (0..CALL_MS * 8).map(|sample| (sample % period * 100) as i16).collect()
    };
    audio::g711::encode(&[&sawtooth(19), &sawtooth(29)])
}

fn part(contact: &str, started_ms: u64) -> stored::RecordingPart {
    stored::RecordingPart {
        contact: contact.into(),
        started_ms,
        duration_ms: CALL_MS,
        queue: QUEUE.into(),
        agent: AGENT.into(),
        reference: format!("kyiv:{contact}"),
        channels: 2,
        ..Default::default()
    }
}

fn work(command: work_command::Command) -> Request {
    Request::Work(stored::WorkCommand { command: Some(command) })
}

impl QualityFixture {
    pub fn start(name: &str) -> Self {
        let mut world = World::bootstrap_single(name);
        world.kill("kyiv");
        let config = world.data_path("kyiv/node.toml");
        let settings = fs::read_to_string(&config).expect("readable");
        fs::write(config, format!("recordings_dir = \"../recordings\"\n{settings}"))
            .expect("writable");
        world.start(&["run"], "kyiv");
        world.wait_for_status("the node leads again", |status| status["leader"] == 1);
        let web = WebFixture::start_in(world);
        let pbx = MockPbx::start(&web.world, "exchange");
        let fixture = Self { pbx, runtime: Runtime::new().expect("threads"), web };
        fixture.apply("");
        fixture
    }

    /// Applies the fixture's `centre.toml` with `extra` appended.
    pub fn apply(&self, extra: &str) {
        let mut centre = fs::read_to_string(self.world.data_path("centre.toml")).expect("readable");
        for user in ["olena", "maria"] {
            let roles = format!("id = \"{user}\"\nroles = [");
            centre = centre.replace(&roles, &format!("{roles}\"listener\", "));
        }
        let file = self.world.data_path("quality.toml").display().to_string();
        fs::write(&file, centre + extra).expect("writable");
        self.world.must_run(&["apply", "-f", &file, "--yes", "--reason", "test"]);
    }

    /// Returns the path of a principal's identity file, which is issued on first use.
    pub fn identity_of(&self, principal: &str) -> String {
        let file = self.world.data_path(&format!("{principal}.identity"));
        let path = file.display().to_string();
        if !file.exists() {
            self.world.must_run(&["identity", "issue", principal, "--out", &path]);
        }
        path
    }

    fn client_of(&self, principal: &str) -> Client {
        let identity = Identity::load(self.identity_of(principal).as_ref()).expect("an identity");
        self.runtime.block_on(async { Client::new(&identity, &[], TEST_TIMEOUT).expect("a node") })
    }

    /// Has `lev` handle a call in `hotline`, uploads its recording, and returns the part's id.
    pub fn record_call(&mut self, contact: &str) -> u64 {
        let (agent, id) = (self.client_of(AGENT), || contact.to_owned());
        let endpoints = agent.nodes().map(|(address, channel)| Endpoint {
            site: "kyiv".into(),
            address: address.into(),
            channel: channel.clone(),
        });
        let desktop = &mut self
            .runtime
            .block_on(async { Desktop::new(AGENT, endpoints.collect(), TEST_TIMEOUT) });
        self.request(desktop, Request::Ready(Ready {}));
        self.pbx.enqueue_call(contact, QUEUE, CUSTOMER);
        let (token, started_ms) = self.wait_for(desktop, |update| match update {
            DesktopUpdate::Changed { item, .. } => Some((item.token, item.arrived_ms)),
            DesktopUpdate::Opened { all, .. } => {
                all.items.first().map(|it| (it.token, it.arrived_ms))
            }
            _ => None,
        });
        let accept = work_command::Accept { contact: id(), token };
        self.request(desktop, work(work_command::Command::Accept(accept)));
        self.pbx.connect();
        let part = part(contact, started_ms);
        let reference = part.reference.clone();
        self.pbx.send_command(Command::SetRecording(SetRecording { contact: id(), reference }));
        self.pbx.send_command(Command::HangUp(HangUp { contact: id() }));
        let complete = work_command::Complete { contact: id(), token, ..Default::default() };
        self.request(desktop, work(work_command::Command::Complete(complete)));
        desktop.ask(Request::LogOut(LogOut {}));
        self.wait_for(desktop, |update| matches!(update, DesktopUpdate::Over { .. }).then_some(()));
        self.wait_for_resource(&format!("contacts/{contact}"), |it| it["state"] == "closed");

        let connector = self.client_of("exchange");
        let outcome = self.runtime.block_on(connector.upload_recording(&part, call_audio().into()));
        assert_eq!(outcome.expect("the upload succeeds"), UploadOutcome::Stored);
        started_ms
    }

    /// Stores a part's transcript. Each segment is a speaker, an offset in milliseconds and a text.
    pub fn transcribe(&self, contact: &str, part_id: u64, segments: &[(Speaker, u64, &str)]) {
        let segments =
            segments.iter().map(|&(speaker, start_ms, text)| stored::TranscriptSegment {
                speaker: speaker.into(),
                start_ms,
                end_ms: start_ms + 2_000,
                text: text.into(),
            });
        let transcript = stored::RecordingTranscript {
            language: "en".into(),
            segments: segments.collect(),
            failed: false,
        };
        let (gateway, part) = (self.client_of("exchange"), part(contact, part_id));
        self.runtime.block_on(gateway.put_transcript(&part, transcript)).expect("it is stored");
    }

    fn request(&self, desktop: &mut Desktop, request: Request) {
        let sent = desktop.ask(request);
        let result = self.wait_for(desktop, |update| match update {
            DesktopUpdate::Answered { tag, result, .. } if Some(tag) == sent => Some(result),
            _ => None,
        });
        result.expect("the agent's request succeeds");
    }

    fn wait_for<T>(
        &self,
        desktop: &mut Desktop,
        extract: impl Fn(DesktopUpdate) -> Option<T>,
    ) -> T {
        let found = async {
            loop {
                if let Some(found) = extract(desktop.next().await) {
                    return found;
                }
            }
        };
        self.runtime.block_on(async { timeout(TEST_TIMEOUT, found).await }).expect("an update")
    }
}

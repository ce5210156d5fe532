//! Writes, reads and traces every kind of stored customer data in the fixtures from level 5.
//!
//! [`super::rollback`] and [`super::formats`] share this workload. A change that stores customer
//! data in a new place or format must make [`Customer::write`] reach that code, and add a read to
//! [`Customer::reads`]. If the format hides plain text, also extend [`Customer::traces`].

use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::Arc;

use acd::channel::Channel;
use acd::command::{ContactCommand, Enqueue, Submission};
use acd::features::conversations::{ConversationCommand, ConversationRoute, MessageContent};
use acd::ids::{ContactId, InboxId, QueueId, ThreadKey};
use acd::text::Attributes;
use client::Client;
use proto::api::v1 as api;
use proto::stored::v1::{RecordingPart, RecordingTranscript, TranscriptSegment};
use storage::disk::RealDisk;
use storage::records::{COLUMN_DIR, MemoryIndex, RecordStore};
use storage::testing::column_file_contains;
use test_support::{label, principal};

use super::cluster::{NODES, ReleasedCluster, endpoint, wait_for};
use crate::sites::{TEST_TIMEOUT, text};
use crate::world::json;

/// The fixture's principal with the roles `ingress` and `gateway`.
const CONNECTOR: &str = "pbx";
/// A queue of the fixture that records its calls and has no reachable agent.
const QUEUE: &str = "care";

/// A customer whose data can be recognised in command output and in files.
pub struct Customer {
    /// The id of the customer's call, and part of other ids. Erasure does not remove ids.
    pub id: &'static str,
    pub number: &'static str,
    /// A word that occurs in all of the customer's texts and audio, and nowhere else.
    pub marker: &'static str,
}

impl Customer {
    /// Stores a recorded and transcribed call, a conversation, a voicemail and a campaign row, and
    /// waits until both holders have the recording.
    pub fn write(&self, cluster: &ReleasedCluster) {
        cluster.with_client(CONNECTOR, 1, async |client| {
            self.write_call(&client).await;
            self.write_conversation(&client).await;
            self.write_voicemail(&client).await;
        });
        self.write_campaign_row(cluster);
        wait_for(TEST_TIMEOUT, || {
            let parts = json(&cluster.run_ok(&format!("recording list {} -o json", self.id)));
            let is_copied = parts["recordings"][0]["sites"] == serde_json::json!(["kyiv", "lviv"]);
            is_copied.then_some(()).ok_or(format!("the recording is not copied: {parts}"))
        });
    }

    /// Waits until the holders have migrated their stores, and asserts that they find the customer's
    /// recording by its hashes.
    pub fn wait_until_attributed(&self, cluster: &ReleasedCluster) {
        wait_for(TEST_TIMEOUT, || {
            let check = json(&cluster.run_ok("recording check -o json"));
            let lists = ["problems", "unreachable_sites", "migrating_sites"];
            let is_done = lists.iter().all(|list| check[list] == serde_json::json!([]));
            is_done.then_some(()).ok_or(format!("the recordings are not migrated: {check}"))
        });
        let found = cluster.with_client("operator", 1, async |client| {
            client.ask(api::FindRecordingsRequest { customer: self.number.into() }).await.unwrap()
        });
        assert!(found.parts.iter().map(|part| &part.contact).eq([self.id]), "{found:?}");
    }

    /// Returns CLI commands whose output contains the marker unless the customer is erased.
    fn reads(&self) -> Vec<String> {
        let Self { id, number, marker } = self;
        vec![
            // Released nodes cannot list the customer's campaign rows, which the last line reads.
            format!("customer export {number} --allow-incomplete -o json"),
            format!("contact show {id} -o json"),
            format!("contact show {id}-voicemail -o json"),
            format!("recording search {marker} -o json"),
            format!("message search {marker} -o json"),
            format!("campaign export {id} -"),
        ]
    }

    /// Asserts that every node returns all of the customer's data.
    pub fn assert_readable(&self, cluster: &ReleasedCluster) {
        for node in NODES {
            for line in self.reads() {
                let output = cluster.run_ok(&format!("{line} --endpoint {}", endpoint(node)));
                assert!(output.contains(self.marker), "{line} at node {node}: {output}");
            }
            let download = format!("recording download {} call.wav", self.id);
            cluster.run_ok(&format!("{download} --endpoint {}", endpoint(node)));
            let file = cluster.dir.join("call.wav");
            assert!(fs::read(&file).expect("a download") == self.audio(), "node {node}");
            fs::remove_file(file).expect("removable");
        }
    }

    /// Asserts that no node returns any of the customer's data.
    pub fn assert_unreadable(&self, cluster: &ReleasedCluster) {
        for node in NODES {
            for line in self.reads() {
                let output = cluster.run_line(&format!("{line} --endpoint {}", endpoint(node)));
                let has_responded =
                    output.status.success() || text(&output.stderr).contains("E-NOT-FOUND");
                let is_withheld = has_responded && !text(&output.stdout).contains(self.marker);
                assert!(is_withheld, "{line} at node {node}: {output:?}");
            }
        }
    }

    /// Returns the files in a node's data directory that hold the customer's marker or number.
    pub fn traces(&self, data_dir: &Path) -> Vec<String> {
        // The log's files are too large for an unoptimised search.
        let mut grep = Command::new("grep");
        grep.args(["-rlsF", "-e", self.marker, "-e", self.number]).arg(data_dir).env("LC_ALL", "C");
        let plain = grep.output().expect("grep starts").stdout;
        let mut traces: Vec<_> = text(&plain).lines().map(str::to_owned).collect();
        let records = decompress_records(data_dir);
        if records.contains(self.marker) || records.contains(self.number) {
            traces.push(data_dir.join("records").display().to_string());
        }
        traces.extend(self.column_traces(data_dir));
        traces
    }

    /// Returns the column files in a node's data directory that hold the customer's marker or number.
    pub fn column_traces(&self, data_dir: &Path) -> Vec<String> {
        let has_trace = |file: &PathBuf| {
            let content = match fs::read(file) {
                // The running node has removed the file.
                Err(error) if error.kind() == ErrorKind::NotFound => return false,
                content => content.expect("readable"),
            };
            let has = |text| column_file_contains(content.clone(), text).expect("a column file");
            has(self.marker) || has(self.number)
        };
        let files = fs::read_dir(data_dir.join(COLUMN_DIR)).into_iter().flatten().flatten();
        let files = files.map(|file| file.path());
        let complete = files.filter(|file| file.extension().is_some_and(|it| it == "parquet"));
        complete.filter(has_trace).map(|file| file.display().to_string()).collect()
    }

    fn attributes(&self) -> Attributes {
        let attributes = Attributes::default().with_prepended("name", self.marker).unwrap();
        attributes.with_prepended("from", self.number).unwrap()
    }

    /// Returns a WAV file with one second of 16-bit samples at 8 kHz, which spell the marker.
    fn audio(&self) -> Vec<u8> {
        const HEADER: &[u8] = b"RIFF\xa4\x3e\0\0WAVEfmt \x10\0\0\0\x01\0\x01\0\
            \x40\x1f\0\0\x80\x3e\0\0\x02\0\x10\0data\x80\x3e\0\0";
        HEADER.iter().copied().chain(self.marker.bytes().cycle().take(16_000)).collect()
    }

    async fn write_call(&self, client: &Client) {
        let (contact, reference) = (ContactId::new(self.id).unwrap(), format!("kyiv:{}", self.id));
        let call = Enqueue::new(contact.clone(), QueueId::new(QUEUE).unwrap(), Channel::Voice);
        for command in [
            ContactCommand::Enqueue(Enqueue { attributes: self.attributes(), ..call }),
            ContactCommand::SetRecording { contact: contact.clone(), reference: label(&reference) },
            ContactCommand::HangUp { contact },
        ] {
            let submission = Submission::new(principal(CONNECTOR), command.into());
            client.submit(acd::codec::encode_submission(&submission).into()).await.unwrap();
        }
        let part = RecordingPart {
            contact: self.id.into(),
            started_ms: jiff::Timestamp::now().as_millisecond().unsigned_abs(),
            duration_ms: 1_000,
            queue: QUEUE.into(),
            reference,
            channels: 1,
            bytes: self.audio().len() as u64,
            ..Default::default()
        };
        client.upload_recording(&part, self.audio().into()).await.unwrap();
        let segment = TranscriptSegment { text: self.marker.into(), ..Default::default() };
        let transcript = RecordingTranscript { segments: vec![segment], ..Default::default() };
        client.put_transcript(&part, transcript).await.unwrap();
    }

    async fn write_conversation(&self, client: &Client) {
        let route = ConversationRoute::new(
            QueueId::new(QUEUE).unwrap(),
            Channel::Message,
            self.attributes(),
        );
        let receive = ConversationCommand::Receive {
            inbox: InboxId::new("sms").unwrap(),
            thread: ThreadKey::new(self.id).unwrap(),
            id: label(self.id),
            content: MessageContent::plain(self.marker).unwrap(),
            route: Some(Box::new(route)),
            progress: None,
        };
        client.submit_conversation(None, &receive).await.unwrap();
    }

    async fn write_voicemail(&self, client: &Client) {
        let voicemail = api::DeliverVoicemailRequest {
            contact: format!("{}-voicemail", self.id),
            queue: QUEUE.into(),
            attributes: self.attributes().as_bytes().to_vec().into(),
            wav: self.audio().into(),
            age_ms: 0,
        };
        client.deliver_voicemail(&voicemail).await.unwrap();
    }

    fn write_campaign_row(&self, cluster: &ReleasedCluster) {
        let Self { id, number, marker } = self;
        let list = format!("phone,name,consent\n{number},{marker},form\n");
        fs::write(cluster.dir.join("list.csv"), list).expect("writable");
        let options = "--list list.csv --caller-id +380442000000 --yes --reason test";
        let zone = "--time-zone Europe/Kyiv";
        cluster.run_ok(&format!("campaign create {id} --queue {QUEUE} {zone} {options}"));
    }
}

/// Returns the encoded records in a node's compressed segments, as text.
fn decompress_records(data_dir: &Path) -> String {
    // Opening a store would delete the running node's temporary files, so this reads a copy.
    let copy = tempfile::tempdir().expect("a directory");
    let records = copy.path().join("records");
    fs::create_dir(&records).expect("writable");
    for file in fs::read_dir(data_dir.join("records")).expect("records").flatten() {
        if file.path().extension().is_some_and(|extension| extension == "seg") {
            fs::copy(file.path(), records.join(file.file_name())).expect("a segment");
        }
    }
    let disk = Arc::new(RealDisk::new(copy.path()));
    let store = RecordStore::open(disk, Box::new(MemoryIndex::default())).expect("valid segments");
    let records =
        store.segments().into_iter().flat_map(|it| store.records(it.from..=it.to).unwrap());
    let bytes: Vec<u8> = records.flat_map(|it| acd::codec::encode_record(&it.record)).collect();
    String::from_utf8_lossy(&bytes).into_owned()
}

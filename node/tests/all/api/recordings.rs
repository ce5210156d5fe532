//! The recording store: uploads, mirroring, access, retention, erasure and transcripts.

mod default_holders;
mod index;
mod lifecycle;
mod off_site;

use std::fs;
use std::path::{Path, PathBuf};

use acd::command::{ConfigCommand, ContactCommand};
use acd::config::RecordingRules;
use acd::features::quality::{
    PhraseList, QualityCommand, QualityPolicy, ScoreCard, ScoreItem, default_policy,
};
use acd::ids::{ContactId, QueueId};
use acd::roles::Role;
use acd::scope::Scope;
use acd::text::Attributes;
use acd::time::Millis;
use bytes::Bytes;
use futures::stream;
use node::bootstrap::CONFIG_FILE;
use node::environment::{SystemClock, WallClock};
use proto::api::v1::quality_client::QualityClient;
use proto::api::v1::recordings_client::RecordingsClient;
use proto::api::v1::{self as api, UploadOutcome};
use proto::stored::v1::{self as stored, RecordingPart, RecordingTranscript};
use tonic::{Code, Response, Status};

use super::centre::*;
use super::recorded::{audit_entries_of, decode_read};
use crate::common::*;

const CUSTOMER: &str = "+380441234567";
/// The largest range that a node returns.
const RANGE_BYTES: usize = 1 << 20;
/// Spans two ranges, and ends in a partial chunk and checksum block.
const WAV_BYTES: usize = RANGE_BYTES + 66_000;

const HOLDER_SETTING: &str = "recordings_dir = \"audio\"";

fn add_setting(dir: &Path, line: &str) {
    let text = fs::read_to_string(dir.join(CONFIG_FILE)).unwrap();
    fs::write(dir.join(CONFIG_FILE), format!("{line}\n{text}")).unwrap();
}

fn wav(bytes: u64) -> Bytes {
    let samples = (12..bytes).map(|at| (at % 251) as u8);
    b"RIFF\0\0\0\0WAVE".iter().copied().chain(samples).collect()
}

fn part(contact: &str, queue: &str, age_days: u64) -> RecordingPart {
    RecordingPart {
        contact: contact.into(),
        started_ms: SystemClock.now_ms() - Millis::days(age_days).0,
        queue: queue.into(),
        agent: "anna".into(),
        reference: format!("kyiv:{contact}"),
        channels: 2,
        bytes: 100,
        ..Default::default()
    }
}

fn range(part: &RecordingPart, offset: u64) -> api::ReadRecordingRequest {
    let (contact, started_ms) = (part.contact.clone(), part.started_ms);
    api::ReadRecordingRequest { contact, started_ms, offset, length: u64::MAX }
}

fn search_for(text: &str) -> api::SearchTranscriptsRequest {
    api::SearchTranscriptsRequest { text: text.into(), ..Default::default() }
}

/// Retries a call while the node is unavailable, and returns its response or error code.
async fn settled<T>(mut call: impl AsyncFnMut() -> Result<Response<T>, Status>) -> Result<T, Code> {
    wait_for("a definite response", async || match call().await {
        Err(status) if status.code() == Code::Unavailable => None,
        result => Some(result.map(Response::into_inner).map_err(|status| status.code())),
    })
    .await
}

/// A centre in which nodes 2 and 3 are holders. `lida` may hear everything, and `lev` only `loans`.
struct StoreFixture(TestCentre);

impl StoreFixture {
    async fn open() -> Self {
        Self::at_level(acd::limits::CLUSTER_VERSION_MAX).await
    }

    async fn at_level(feature_level: u32) -> Self {
        Self::with_settings(feature_level, ["", HOLDER_SETTING, HOLDER_SETTING]).await
    }

    /// Opens a centre whose nodes have these lines in their `node.toml`.
    async fn with_settings(feature_level: u32, settings: [&str; 3]) -> Self {
        let options = ClusterOptions {
            feature_level,
            prepare: &|_, dir| {
                let index = (0..3).find(|index| dir.ends_with(format!("node-{}", index + 1)));
                add_setting(dir, settings[index.unwrap()]);
            },
            ..ClusterOptions::default()
        };
        Self::with_options(options).await
    }

    async fn with_options(options: ClusterOptions<'_>) -> Self {
        let centre = TestCentre::on(Cluster::bootstrap_with_options(options).await).await;
        for listener in ["lida", "lev"] {
            centre.cluster.grant(listener, &[Role::Listener], None).await;
        }
        let scope = Scope { queues: vec![QueueId::new("loans").unwrap()], ..Scope::default() };
        let fixture = Self(centre);
        let principal = principal("lev");
        fixture.apply(ConfigCommand::PutScope { principal, scope, expected: None }).await;
        fixture
    }

    async fn apply(&self, command: impl Into<acd::command::Command>) {
        self.0.submit(1, ADMIN, command).await;
        self.0.cluster.assert_converged().await;
    }

    async fn keep_billing_for(&self, days: u64) {
        let rules = Some(RecordingRules { share: 100, keep: Millis::days(days) });
        let queue = QueueId::new("billing").unwrap();
        self.apply(ConfigCommand::PutRecording { queue, rules, expected: None }).await;
    }

    fn client(&self, node: u64, who: &str) -> RecordingsClient<TestChannel> {
        RecordingsClient::with_origin(self.0.shared_channel(node, who), origin())
    }

    async fn send(
        &self,
        node: u64,
        part: &RecordingPart,
        wav: Bytes,
    ) -> Result<UploadOutcome, Code> {
        let chunk = |data| api::RecordingChunk {
            part: Some(part.clone()),
            data: wav.slice_ref(data),
            ..Default::default()
        };
        let chunks: Vec<_> = wav.chunks(64 << 10).map(chunk).collect();
        let upload = async || self.client(node, "edge").upload(stream::iter(chunks.clone())).await;
        settled(upload).await.map(|response| response.outcome())
    }

    async fn upload(&self, node: u64, part: &RecordingPart) -> UploadOutcome {
        self.send(node, part, wav(part.bytes)).await.unwrap()
    }

    async fn list(&self, who: &str, part: &RecordingPart) -> api::ListRecordingsResponse {
        let request = api::ListRecordingsRequest { contact: part.contact.clone() };
        with_retry(async || self.client(1, who).list(request.clone()).await).await
    }

    async fn wait_mirrored(&self, part: &RecordingPart) {
        self.wait_stored_at(part, &["dnipro", "lviv"]).await;
    }

    async fn wait_stored_at(&self, part: &RecordingPart, sites: &[&str]) {
        wait_for("the holders have the part", async || {
            (self.list("lida", part).await.parts.first()?.sites == sites).then_some(())
        })
        .await;
    }

    async fn read(&self, node: u64, who: &str, part: &RecordingPart) -> Result<Bytes, Code> {
        let read = settled(async || self.client(node, who).read_audio(range(part, 0)).await);
        read.await.map(|range| range.data)
    }

    /// Returns a part's files on a holder: the metadata, then the audio.
    fn files(&self, node: u64, part: &RecordingPart) -> Vec<PathBuf> {
        let day = format!("audio/day-{}", part.started_ms / Millis::days(1).0);
        let entries = fs::read_dir(self.0.cluster.data(node).join(day)).into_iter().flatten();
        let mut paths: Vec<_> = entries.flatten().map(|entry| entry.path()).collect();
        paths.retain(|path| path.to_string_lossy().contains(&format!("/{}-", part.started_ms)));
        paths.sort();
        paths
    }

    async fn wait_deleted(&self, part: &RecordingPart) {
        let is_deleted = || [2, 3].iter().all(|node| self.files(*node, part).is_empty());
        wait_until("no holder has the part's files", is_deleted).await;
    }

    async fn transcribe(&self, part: &RecordingPart, text: &str) -> Result<(), Code> {
        let segments = vec![stored::TranscriptSegment { text: text.into(), ..Default::default() }];
        let request = api::PutTranscriptRequest {
            contact: part.contact.clone(),
            started_ms: part.started_ms,
            transcript: Some(RecordingTranscript { segments, ..Default::default() }),
        };
        let put = async || self.client(1, "desk").put_transcript(request.clone()).await;
        settled(put).await.map(drop)
    }

    /// Returns the contacts of all pages of a search that reaches every holder.
    async fn search(&self, who: &str, mut request: api::SearchTranscriptsRequest) -> Vec<String> {
        let mut contacts = Vec::new();
        wait_for("the last page", async || {
            let search = async || self.client(1, who).search_transcripts(request.clone()).await;
            let page =
                Some(with_retry(search).await).filter(|it| it.unreachable_sites.is_empty())?;
            contacts.extend(page.hits.into_iter().map(|hit| hit.part.unwrap().contact));
            request.page = page.next_page;
            request.page.is_empty().then_some(())
        })
        .await;
        contacts
    }

    /// Claims a part at node 2, which always grants its own leases.
    async fn claim(&self, lease_ms: u64) -> api::ClaimTranscriptionResponse {
        let request = api::ClaimTranscriptionRequest { lease_ms };
        with_retry(async || self.client(2, "desk").claim_transcription(request).await).await
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn parts_are_mirrored_repaired_and_served_only_to_their_listeners() {
    let store = StoreFixture::open().await;
    let call = RecordingPart { bytes: WAV_BYTES as u64, ..part("c-1", "billing", 1) };
    let audio = wav(call.bytes);
    for node in [1, 1, 3] {
        assert_eq!(store.upload(node, &call).await, UploadOutcome::Stored);
        store.wait_mirrored(&call).await;
    }
    for node in [2, 3] {
        assert!(fs::read(store.files(node, &call).pop().unwrap()).unwrap() == audio, "node {node}");
    }

    for offset in [0, 65_530, RANGE_BYTES - 1, RANGE_BYTES, WAV_BYTES] {
        let read = async || store.client(1, "lida").read_audio(range(&call, offset as u64)).await;
        let end = WAV_BYTES.min(offset + RANGE_BYTES);
        assert!(with_retry(read).await.data == audio[offset..end], "from {offset}");
    }
    // A node audits reads in order, so the search's entry follows those of the ranges.
    store.search("lida", search_for("anything")).await;
    let audited_ranges = wait_for("the search is audited", async || {
        let entries = audit_entries_of(&store.0, "lida", 2).await;
        let contacts: Vec<_> = entries.iter().map(|entry| decode_read(entry).unwrap().0).collect();
        contacts.contains(&None).then(|| contacts.iter().flatten().count())
    });
    assert!(matches!(audited_ranges.await, 1 | 2), "one entry per ten-minute window");

    for who in ["lev", "anna", "bohdan"] {
        assert_eq!(store.read(1, who, &call).await, Err(Code::NotFound), "{who}");
        assert!(store.list(who, &call).await.parts.is_empty(), "{who}");
    }
    for who in ["vera", "desk", "edge"] {
        assert_eq!(store.read(1, who, &call).await, Err(Code::PermissionDenied), "{who}");
    }
    let unclaimed = async || store.client(1, "desk").read_claimed_audio(range(&call, 0)).await;
    assert_eq!(settled(unclaimed).await, Err(Code::NotFound));

    let file = store.files(2, &call).pop().unwrap();
    fs::write(&file, vec![0; WAV_BYTES]).unwrap();
    assert!(store.read(2, "lida", &call).await.unwrap() == audio[..RANGE_BYTES]);
    wait_until("the copy is repaired", || fs::read(&file).unwrap() == audio).await;

    let valid = part("c-2", "billing", 2);
    for (part, audio) in [
        (valid.clone(), Bytes::from(vec![0; 100])),
        (valid.clone(), wav(101)),
        (RecordingPart { channels: 3, ..valid.clone() }, wav(100)),
        (RecordingPart { bytes: 1 << 30, ..valid.clone() }, wav(100)),
        (RecordingPart { started_ms: u64::MAX, ..valid.clone() }, wav(100)),
        (RecordingPart { reference: String::new(), ..valid.clone() }, wav(100)),
    ] {
        assert_eq!(store.send(1, &part, audio).await, Err(Code::InvalidArgument), "{part:?}");
    }
    assert!(store.list("lida", &valid).await.parts.is_empty());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn returning_holder_applies_erasures_and_copies_what_it_missed() {
    let mut store = StoreFixture::open().await;
    let attributes = Attributes::default().with_prepended("from", CUSTOMER).unwrap();
    let attributes = attributes.as_bytes().to_vec().into();
    let enqueue = stored::Enqueue { attributes, ..call("erased", "billing") };
    retry_until_committed(async || store.0.contacts(2, "edge").enqueue(enqueue.clone()).await)
        .await;
    let (contact, reference) = (ContactId::new("erased").unwrap(), label("kyiv:old"));
    store.0.submit(1, "edge", ContactCommand::SetRecording { contact, reference }).await;
    store.0.hang_up("erased").await;
    // The erasure will list the first part by its contact, and the second by its reference.
    let [erased, old, kept, missed] = [("erased", 1), ("old", 2), ("kept", 3), ("missed", 4)]
        .map(|(contact, age_days)| part(contact, "billing", age_days));
    for part in [&erased, &old, &kept] {
        store.upload(3, part).await;
        store.wait_mirrored(part).await;
    }
    store.transcribe(&erased, "my address").await.unwrap();

    store.0.cluster.stop(3).await;
    assert_eq!(store.read(1, "lida", &erased).await, Ok(wav(100)));
    assert!(store.list("lida", &kept).await.unreachable_sites.contains(&"dnipro".into()));
    let (request, customer) = (Some(request()), CUSTOMER.to_owned());
    let erase = api::EraseCustomerRequest { request, reason: None, customer };
    let erase = async || store.0.administration(1, ADMIN).erase_customer(erase.clone()).await;
    retry_until_committed(erase).await;
    store.0.cluster.assert_converged().await;
    assert_eq!(store.read(1, "lida", &erased).await, Err(Code::NotFound));
    store.upload(1, &missed).await;
    store.transcribe(&kept, "your address").await.unwrap();
    assert_eq!(store.files(3, &erased).len(), 2);

    store.0.cluster.start(3).await;
    store.0.cluster.wait_serving(3).await;
    for part in [&erased, &old] {
        assert_eq!(store.read(3, "lida", part).await, Err(Code::NotFound));
        assert_eq!(store.upload(3, part).await, UploadOutcome::Discarded);
        store.transcribe(part, "late address").await.unwrap();
        store.wait_deleted(part).await;
    }
    store.wait_mirrored(&missed).await;
    wait_until("the transcript is copied", || {
        let metadata = store.files(3, &kept).first().and_then(|path| fs::read(path).ok());
        String::from_utf8_lossy(&metadata.unwrap_or_default()).contains("your address")
    })
    .await;
    assert_eq!(store.search("lida", search_for("address")).await, ["kept"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn reviewed_calls_are_transcribed_first_and_outlive_retention() {
    let store = StoreFixture::open().await;
    let choice = |(name, points): (&str, u32)| stored::ScoreChoice { name: name.into(), points };
    let choices = [("No", 0), ("Yes", 1)].map(choice).into();
    let (id, name) = ("calls".to_owned(), "Calls".to_owned());
    let item =
        ScoreItem { id: id.clone(), name: name.clone(), weight: 1, choices, ..Default::default() };
    let card = Box::new(ScoreCard { id, name, items: vec![item], revision: 0 });
    store.apply(QualityCommand::PutCard { card, if_revision: None }).await;
    let phrases = vec!["lawyer".into()];
    let policy = Box::new(QualityPolicy {
        queue: "billing".into(),
        card: Some("calls".into()),
        transcript_share: 100,
        transcript_language: Some("uk".into()),
        phrase_lists: vec![PhraseList { id: "legal".into(), phrases, ..Default::default() }],
        ..default_policy()
    });
    store.apply(QualityCommand::PutPolicy { policy, if_revision: None }).await;

    let [new, old, reviewed, ancient] = [("new", 1), ("old", 10), ("legal", 20), ("legal", 40)]
        .map(|(contact, age_days)| part(contact, "billing", age_days));
    let loan = part("loan", "loans", 50);
    store.upload(2, &ancient).await;
    store.transcribe(&ancient, "Refund it, or my lawyer will call").await.unwrap();
    store.0.cluster.assert_converged().await;
    for part in [&new, &old, &reviewed, &loan] {
        store.upload(2, part).await;
    }
    for part in [&new, &old, &loan] {
        store.wait_mirrored(part).await;
    }
    let first = store.claim(1).await;
    assert_eq!((first.part.as_ref(), &*first.language, first.backlog), (Some(&reviewed), "uk", 3));
    // The part whose lease has expired comes last.
    for part in [&new, &old, &reviewed] {
        assert_eq!(&wait_for("a claim", async || store.claim(0).await.part).await, part);
    }
    assert_eq!(store.claim(0).await.part, None);
    let claimed = async || store.client(1, "desk").read_claimed_audio(range(&new, 0)).await;
    assert_eq!(with_retry(claimed).await.data, wav(100));
    assert_eq!(store.transcribe(&new, &"x".repeat(4_097)).await, Err(Code::InvalidArgument));
    for part in [&new, &old, &loan] {
        store.transcribe(part, "It was refunded.").await.unwrap();
    }
    wait_for("one part is left", async || (store.claim(0).await.backlog == 1).then_some(())).await;

    let paged = api::SearchTranscriptsRequest { limit: 1, ..search_for("REFUND") };
    assert_eq!(store.search("lida", paged.clone()).await, ["new", "old", "legal", "loan"]);
    assert_eq!(store.search("lev", paged.clone()).await, ["loan"]);
    let (queue, until_ms) = (Some("billing".into()), Some(new.started_ms));
    let filtered = api::SearchTranscriptsRequest { queue, until_ms, ..paged.clone() };
    assert_eq!(store.search("lida", filtered).await, ["old", "legal"]);
    for request in [
        search_for("?"),
        search_for("a b c d e f g h i"),
        api::SearchTranscriptsRequest { limit: 201, ..paged.clone() },
        api::SearchTranscriptsRequest { page: "2".into(), ..paged },
    ] {
        let search = async || store.client(1, "lida").search_transcripts(request.clone()).await;
        assert_eq!(settled(search).await, Err(Code::InvalidArgument), "{request:?}");
    }

    store.keep_billing_for(5).await;
    assert_eq!(store.upload(1, &old).await, UploadOutcome::Discarded);
    store.wait_deleted(&old).await;
    store.wait_deleted(&ancient).await;
    for part in [&new, &reviewed, &loan] {
        assert_eq!(store.read(1, "lida", part).await, Ok(wav(100)));
    }
    let review = store.0.cluster.node(1).state().view().centre().open_reviews().next().unwrap().id;
    store.0.submit(1, "sasha", QualityCommand::Close { review }).await;
    store.wait_deleted(&reviewed).await;
    check_agent_access(&store, &new).await;
}

/// Checks that scoring gives Anna access to her own part of that call, and to no `unreviewed` call.
async fn check_agent_access(store: &StoreFixture, unreviewed: &RecordingPart) {
    let own = part("scored", "billing", 2);
    let colleagues = RecordingPart { agent: "bohdan".into(), ..part("scored", "billing", 3) };
    store.upload(2, &own).await;
    store.upload(2, &colleagues).await;
    store.transcribe(&own, "Ask my lawyer").await.unwrap();
    store.0.cluster.assert_converged().await;
    let review = store.0.cluster.node(1).state().view().centre().open_reviews().next().unwrap().id;
    assert_eq!(store.read(1, "anna", &own).await, Err(Code::NotFound), "the review is pending");

    let answers = vec![stored::ReviewAnswer { item: "calls".into(), points: Some(1) }];
    store.apply(QualityCommand::Score { review, answers, comments: Vec::new() }).await;
    assert_eq!(store.read(1, "anna", &own).await, Ok(wav(100)));
    assert_eq!(store.list("anna", &own).await.parts.len(), 1);
    for (who, part) in
        [("anna", &colleagues), ("anna", unreviewed), ("bohdan", &own), ("bohdan", &colleagues)]
    {
        assert_eq!(store.read(1, who, part).await, Err(Code::NotFound), "{who}: {part:?}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn store_is_disabled_and_logs_nothing_at_feature_level_4() {
    let store = StoreFixture::at_level(4).await;
    let get = async || store.client(2, "edge").get_store(api::GetRecordingStoreRequest {}).await;
    assert!(!with_retry(get).await.is_enabled);
    let call = part("c-1", "billing", 0);
    assert_eq!(store.upload(2, &call).await, UploadOutcome::NoHolders);
    assert!(store.files(2, &call).is_empty());
    assert_eq!(store.read(2, "lida", &call).await, Err(Code::NotFound));
    assert_eq!(store.claim(0).await.part, None);
    assert!(store.search("lida", search_for("refund")).await.is_empty());

    let policy = Box::new(QualityPolicy {
        queue: "billing".into(),
        transcript_share: 100,
        ..default_policy()
    });
    let command = stored_command(QualityCommand::PutPolicy { policy, if_revision: None });
    let stored::submission::Command::Quality(command) = command else { panic!() };
    let put = api::SubmitQualityRequest {
        request: Some(request()),
        reason: None,
        command: Some(command),
    };
    let mut quality = QualityClient::with_origin(store.0.shared_channel(1, ADMIN), origin());
    let (index, code, _) = refused(quality.submit(put)).await;
    assert_eq!((index, &*code), (0, "needs-upgrade"), "rejected without a log entry");
    assert!(audit_entries_of(&store.0, "lida", 0).await.is_empty());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn cluster_without_holders_declines_uploads() {
    let store = StoreFixture(TestCentre::open("").await);
    let get = async || store.client(1, "edge").get_store(api::GetRecordingStoreRequest {}).await;
    assert!(!with_retry(get).await.is_enabled);
    let call = part("c-1", "billing", 0);
    assert_eq!(store.upload(1, &call).await, UploadOutcome::NoHolders);
    assert_eq!(store.list("anna", &call).await, api::ListRecordingsResponse::default());
    assert_eq!(store.claim(0).await, api::ClaimTranscriptionResponse::default());
}

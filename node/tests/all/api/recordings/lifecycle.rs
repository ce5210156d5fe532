//! Parts that outlive their contact's record, their queue or their metadata.

use api::RecordingProblemKind::{self, Damaged, NoCustomer};
use storage::recordings::{PartEntry, RecordingStore};

use super::*;

fn id_of(part: &RecordingPart) -> String {
    PartEntry::new(part).unwrap().key.name().to_string()
}

impl StoreFixture {
    /// Closes a call from `customer`, and stores its recording on both holders.
    pub(super) async fn record_call(&self, id: &str, customer: &str) -> RecordingPart {
        let attributes = Attributes::default().with_prepended("from", customer).unwrap();
        let attributes = attributes.as_bytes().to_vec().into();
        let enqueue = stored::Enqueue { attributes, ..call(id, "billing") };
        retry_until_committed(async || self.0.contacts(2, "edge").enqueue(enqueue.clone()).await)
            .await;
        let part = part(id, "billing", 0);
        let (contact, reference) = (ContactId::new(id).unwrap(), label(&part.reference));
        self.0.submit(1, "edge", ContactCommand::SetRecording { contact, reference }).await;
        self.0.hang_up(id).await;
        self.0.cluster.assert_converged().await;
        self.upload(2, &part).await;
        self.wait_mirrored(&part).await;
        part
    }

    /// Uploads `part` with `ids` through node 1, which forwards it to a holder.
    async fn upload_for(&self, part: &RecordingPart, ids: &[&str]) -> Result<UploadOutcome, Code> {
        let customer_ids = ids.iter().map(|id| id.to_string()).collect();
        let chunk =
            api::RecordingChunk { part: Some(part.clone()), data: wav(part.bytes), customer_ids };
        let upload = async || self.client(1, "edge").upload(stream::iter([chunk.clone()])).await;
        settled(upload).await.map(|response| response.outcome())
    }

    pub(super) async fn erase_customer(&self) {
        let (request, customer) = (Some(request()), CUSTOMER.to_owned());
        let erase = api::EraseCustomerRequest { request, reason: None, customer };
        let erase = async || self.0.administration(1, ADMIN).erase_customer(erase.clone()).await;
        retry_until_committed(erase).await;
    }

    /// Waits until both holders are migrated, and report exactly these parts, newest first.
    async fn wait_problems(&self, expected: &[(&RecordingPart, RecordingProblemKind)]) {
        let expected: Vec<_> = expected.iter().map(|(part, kind)| (id_of(part), *kind)).collect();
        wait_for("the expected problems", async || {
            let request = api::ListRecordingProblemsRequest::default();
            let page = self.client(1, ADMIN).list_problems(request).await.ok()?.into_inner();
            let mut found: Vec<_> =
                page.problems.iter().map(|it| (it.id.clone(), it.kind())).collect();
            found.dedup();
            let is_complete = page.unreachable_sites.is_empty() && page.migrating_sites.is_empty();
            (is_complete && found == expected).then_some(())
        })
        .await;
    }

    pub(super) async fn wait_alarm(&self, id: &str, is_raised: bool) {
        wait_until("the alarm changes", || {
            let view = self.0.cluster.node(1).state().view();
            let alarms = view.centre().alarms();
            alarms.iter().any(|alarm| alarm.id.as_str() == id) == is_raised
        })
        .await;
    }

    /// Writes `part` to the stopped node 3, with the customer of `like`.
    fn plant(&self, part: &RecordingPart, like: &RecordingPart, expires_ms: u64) {
        let files = RecordingStore::open(&self.0.cluster.data(3).join("audio")).unwrap();
        let model = files.get(&PartEntry::new(like).unwrap().key).unwrap().attribution.clone();
        assert_eq!(model.expires_ms, Some(like.started_ms + Millis::days(30).0));
        let attribution = stored::RecordingAttribution { expires_ms: Some(expires_ms), ..model };
        let mut audio = files.create_audio().unwrap();
        audio.write(&wav(part.bytes)).unwrap();
        files.insert_attributed(part.clone(), audio, None, attribution).unwrap();
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn erasure_and_retention_need_neither_record_nor_queue() {
    let mut store = StoreFixture::open().await;
    store.keep_billing_for(30).await;
    store.wait_problems(&[]).await;
    let first = store.record_call("first", CUSTOMER).await;
    let other = store.record_call("other", "+380447654321").await;
    store.0.cluster.stop(3).await;
    let [erased, expired, kept, reused] =
        [("erased", 50), ("expired", 51), ("kept", 52), ("first", 53)]
            .map(|(contact, age_days)| part(contact, "deleted", age_days));
    let reused = RecordingPart { reference: "kyiv:earlier".into(), ..reused };
    let tomorrow = first.started_ms + Millis::days(1).0;
    store.plant(&erased, &first, tomorrow);
    store.plant(&expired, &other, erased.started_ms);
    store.plant(&kept, &other, tomorrow);
    store.plant(&reused, &other, tomorrow);
    store.erase_customer().await;

    store.0.cluster.start(3).await;
    for part in [&first, &erased, &expired] {
        store.wait_deleted(part).await;
    }
    store.0.cluster.assert_converged().await;
    let erasures = store.0.cluster.node(1).state().view().centre().erasures().clone();
    let reference = label(&erased.reference);
    assert!(erasures.iter().any(|it| it.recordings.contains(&reference)), "for the connector");
    assert_eq!(store.files(3, &reused).len(), 2, "another customer's call with the same id");
    store.wait_mirrored(&kept).await;
    store.record_call("again", CUSTOMER).await;
    store.wait_problems(&[]).await;
    let find = api::FindRecordingsRequest { customer: CUSTOMER.into() };
    let found = with_retry(async || store.client(1, ADMIN).find_by_customer(find.clone()).await);
    assert!(found.await.parts.iter().map(|part| &part.contact).eq(["again"]));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn erasure_finds_a_call_that_the_cluster_does_not_know() {
    let store = StoreFixture::open().await;
    store.keep_billing_for(30).await;
    store.wait_problems(&[]).await;
    let [lost, other, late] =
        [("lost", 1), ("other", 2), ("late", 3)].map(|(id, days)| part(id, "billing", days));
    assert_eq!(store.upload_for(&lost, &[CUSTOMER; 9]).await, Err(Code::InvalidArgument));
    for (part, customer) in [(&lost, CUSTOMER), (&other, "+380447654321")] {
        assert_eq!(store.upload_for(part, &[customer]).await, Ok(UploadOutcome::Stored));
        store.wait_mirrored(part).await;
    }
    store.wait_problems(&[]).await;

    store.erase_customer().await;
    store.wait_deleted(&lost).await;
    assert_eq!(store.upload_for(&late, &[CUSTOMER]).await, Ok(UploadOutcome::Discarded));
    store.wait_deleted(&late).await;
    let mut again = part("again", "billing", 0);
    again.started_ms += Millis::minutes(1).0;
    assert_eq!(store.upload_for(&again, &[CUSTOMER]).await, Ok(UploadOutcome::Stored));
    assert_eq!(store.read(1, "lida", &other).await, Ok(wav(100)));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn retention_resumes_a_week_after_a_restore() {
    use acd::features::restores::RestoreCommand;
    use acd::time::LogTime;
    let store = StoreFixture::open().await;
    let restore = async |days_ago| {
        let restored = LogTime(SystemClock.now_ms() - Millis::days(days_ago).0);
        let command = RestoreCommand::Restored { taken: LogTime(1), restored };
        submit_with_retry(store.0.cluster.node(1), "node-1", command).await;
        store.0.cluster.assert_converged().await;
    };
    let old = part("old", "billing", 20);
    store.keep_billing_for(30).await;
    store.upload(2, &old).await;
    store.wait_mirrored(&old).await;

    restore(6).await;
    store.keep_billing_for(2).await;
    assert_eq!(store.read(1, "lida", &old).await, Ok(wav(100)));
    let rules = node::api::rules_to_wire(store.0.cluster.node(1).state().view().centre());
    assert!(rules.is_recording_retention_suspended, "for the connectors");
    store.wait_alarm("retention-resumes", true).await;
    restore(8).await;
    store.wait_deleted(&old).await;
    store.wait_alarm("retention-resumes", false).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn damaged_parts_raise_an_alarm_until_repaired_erased_or_expired() {
    let mut store = StoreFixture::open().await;
    store.keep_billing_for(30).await;
    let erased = store.record_call("erased", CUSTOMER).await;
    let repaired = store.record_call("repaired", "+380447654321").await;
    let [unknown, orphan, old] = [("unknown", 1), ("orphan", 2), ("old", 20)]
        .map(|(contact, age_days)| part(contact, "billing", age_days));
    for part in [&unknown, &orphan, &old] {
        store.upload(2, part).await;
        store.wait_mirrored(part).await;
    }
    store.wait_problems(&[(&unknown, NoCustomer), (&orphan, NoCustomer), (&old, NoCustomer)]).await;
    for node in [2, 3] {
        store.0.cluster.stop(node).await;
        for part in [&erased, &orphan, &old] {
            fs::write(&store.files(node, part)[0], "").unwrap();
        }
    }
    fs::remove_file(&store.files(3, &repaired)[0]).unwrap();
    for node in [2, 3] {
        store.0.cluster.start(node).await;
    }
    let problems =
        [(&erased, Damaged), (&unknown, NoCustomer), (&orphan, Damaged), (&old, Damaged)];
    store.wait_problems(&problems).await;
    store.wait_alarm("recordings-damaged:3", true).await;
    let listed = store.list("lida", &erased).await;
    assert!(listed.parts[0].sites.is_empty(), "identified by its contact's record");
    assert_eq!(store.read(1, "lida", &erased).await, Err(Code::DataLoss));

    let (reason, ids) = (Some(format!("call from {CUSTOMER}")), vec![id_of(&erased)]);
    let identifying = api::EraseRecordingsRequest { request: Some(request()), reason, ids };
    assert!(invalid(store.client(1, ADMIN).erase(identifying)).await.contains("audit log"));

    store.erase_customer().await;
    store.wait_deleted(&erased).await;
    store.keep_billing_for(10).await;
    store.wait_deleted(&old).await;
    let erasure = |parts: [&RecordingPart; 2]| api::EraseRecordingsRequest {
        request: Some(request()),
        reason: None,
        ids: parts.map(id_of).into(),
    };
    let (_, code, _) = refused(store.client(1, ADMIN).erase(erasure([&orphan, &repaired]))).await;
    assert_eq!(code, "malformed");
    let erasure = erasure([&orphan, &unknown]);
    let erase = async || store.client(1, ADMIN).erase(erasure.clone()).await;
    retry_until_committed(erase).await;
    store.wait_deleted(&orphan).await;
    store.wait_deleted(&unknown).await;
    let retry = with_retry(erase).await;
    assert!(matches!(retry.answer, Some(api::answer::Answer::Committed(_))), "{retry:?}");
    store.wait_alarm("recordings-damaged:3", false).await;
    store.wait_mirrored(&repaired).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn corrupt_audio_is_repaired_without_being_played() {
    let mut store = StoreFixture::open().await;
    store.keep_billing_for(30).await;
    let part = store.record_call("rotten", CUSTOMER).await;
    store.0.cluster.stop(3).await;
    let path = store.files(3, &part)[0].with_extension("wav");
    let intact = fs::read(&path).unwrap();
    let mut corrupt = intact.clone();
    *corrupt.last_mut().unwrap() ^= 1;
    fs::write(&path, corrupt).unwrap();
    store.0.cluster.start(3).await;
    wait_until("the audio is repaired", || fs::read(&path).unwrap() == intact).await;
}

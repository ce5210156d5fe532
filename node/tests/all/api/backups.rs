//! Backups after a loss of records on every node, after an erasure, and before finalisation.

use std::fs;
use std::io::Write;
use std::sync::Arc;

use acd::record::Record;
use acd::text::Attributes;
use node::environment::RealDisk;
use proto::api::v1 as api;
use proto::api::v1::backups_client::BackupsClient;
use proto::backup::{BadBackup, Reader};
use proto::record_gaps::RecordGaps;
use proto::stored::v1::backup_item::Item;
use proto::stored::v1::{BackupSegment, Enqueue};
use storage::records::{MemoryIndex, RECORD_DIR, RecordStore, segment_file};

use super::centre::*;
use crate::common::*;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn lost_records_are_omitted_only_on_request() {
    let options = ClusterOptions { sites: &["kyiv"], ..ClusterOptions::default() };
    let mut cluster = Cluster::bootstrap_with_options(options).await;
    cluster.stop(1).await;
    let damaged = cluster.data(1).join(segment_file(0, 1));
    fs::create_dir_all(damaged.parent().unwrap()).unwrap();
    fs::write(&damaged, "damaged").unwrap();
    cluster.start(1).await;
    let client = BackupsClient::with_origin(cluster.channel(1, &cluster.identity(ADMIN)), origin());
    let save = async |without_records: Vec<BackupSegment>| {
        let request = Some(request());
        let message = api::SaveBackupRequest { request, without_records, ..Default::default() };
        client.clone().save(message).await
    };
    let mut stream = with_retry(async || save(vec![BackupSegment { from: 0, to: 1 }]).await).await;
    let (mut reader, mut segments) = (Reader::new(), Vec::new());
    while let Some(chunk) = stream.message().await.unwrap() {
        let pushed = reader.push(&chunk.bytes, |item| {
            match item {
                Item::Head(head) => assert!(head.incomplete_until_ms.is_some()),
                Item::Segment(segment) => segments.push(segment),
                _ => {}
            }
            Ok::<_, BadBackup>(())
        });
        pushed.unwrap();
    }
    assert_eq!(RecordGaps::between(&segments).to_string(), "0-1");

    let rejected = save(Vec::new()).await.map(drop).unwrap_err();
    assert!(rejected.message().contains("--without-records 0-1`"), "{rejected}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn incremental_backup_needs_the_upgrade() {
    let feature_level = acd::level::INCREMENTAL_BACKUPS - 1;
    let options = ClusterOptions { sites: &["kyiv"], feature_level, ..ClusterOptions::default() };
    let cluster = Cluster::bootstrap_with_options(options).await;
    let mut client =
        BackupsClient::with_origin(cluster.channel(1, &cluster.identity(ADMIN)), origin());
    let message = || api::SaveBackupRequest { request: Some(request()), ..Default::default() };
    drop(with_retry(async || client.clone().save(message()).await).await);

    let stored = api::StoredBackupObjects { name_key: vec![1; 16].into(), ..Default::default() };
    let message =
        api::SaveIncrementalBackupRequest { backup: Some(message()), stored: Some(stored) };
    let rejected = client.save_incremental(message).await.map(drop).unwrap_err();
    let error = proto::error_text::ErrorText::from_status(&rejected).unwrap();
    assert_eq!(error.id, "rejection-needs-upgrade");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn backup_omits_a_customer_who_has_just_been_erased() {
    let centre = TestCentre::open("").await;
    for (id, number) in [("c-1", "+380441234567"), ("c-2", "+380447654321")] {
        let attributes = Attributes::default().with_prepended("from", number).unwrap();
        let attributes = attributes.as_bytes().to_vec().into();
        let call = Enqueue { attributes, ..call(id, "billing") };
        retry_until_committed(async || centre.contacts(1, "edge").enqueue(call.clone()).await)
            .await;
        centre.hang_up(id).await;
    }
    let customer = "+380441234567".to_owned();
    let erase = api::EraseCustomerRequest { request: Some(request()), reason: None, customer };
    retry_until_committed(async || {
        centre.administration(1, ADMIN).erase_customer(erase.clone()).await
    })
    .await;

    let client = BackupsClient::with_origin(centre.channel(2, ADMIN), origin());
    let message = || api::SaveBackupRequest { request: Some(request()), ..Default::default() };
    let mut stream = with_retry(async || client.clone().save(message()).await).await;
    let dir = tempfile::tempdir().unwrap();
    fs::create_dir(dir.path().join(RECORD_DIR)).unwrap();
    let (mut reader, mut file) = (Reader::new(), None);
    while let Some(chunk) = stream.message().await.unwrap() {
        let pushed = reader.push(&chunk.bytes, |item| {
            match item {
                Item::Head(head) => assert!(!head.awaits_erasure),
                Item::Segment(BackupSegment { from, to }) => {
                    file = fs::File::create(dir.path().join(segment_file(from, to))).ok();
                }
                Item::Records(bytes) => file.as_mut().unwrap().write_all(&bytes).unwrap(),
                _ => {}
            }
            Ok::<_, BadBackup>(())
        });
        pushed.unwrap();
    }
    let disk = Arc::new(RealDisk::new(dir.path()));
    let store = RecordStore::open(disk, Box::new(MemoryIndex::default())).unwrap();
    let records = store.records(0..=store.covered_to().unwrap()).unwrap();
    let contacts = records.iter().filter_map(|logged| match &logged.record {
        Record::Contact(contact) => Some(contact.contact.as_str()),
        _ => None,
    });
    assert_eq!(contacts.collect::<Vec<_>>(), ["c-2"]);
}

//! Backups of a cluster that has lost records on every node, or has not finalised its upgrade.

use std::fs;

use proto::api::v1 as api;
use proto::api::v1::backups_client::BackupsClient;
use proto::backup::{BadBackup, Reader};
use proto::record_gaps::RecordGaps;
use proto::stored::v1::BackupSegment;
use proto::stored::v1::backup_item::Item;
use storage::records::segment_file;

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

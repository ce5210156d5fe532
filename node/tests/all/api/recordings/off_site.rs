//! Recordings in off-site backups.

use acd::command::Put;
use acd::features::backups::limits::KEEP_DEFAULT;
use acd::features::backups::{BackupCommand, BackupSettings};
use node::bootstrap::CA_FILE;

use super::*;

/// Returns the files below `dir` whose names end with `suffix`, in order.
fn files_below(dir: &Path, suffix: &str) -> Vec<PathBuf> {
    let paths = fs::read_dir(dir).into_iter().flatten().flatten().map(|entry| entry.path());
    let mut files: Vec<_> = paths
        .flat_map(|it| if it.is_dir() { files_below(&it, suffix) } else { vec![it] })
        .collect();
    files.retain(|file| file.to_string_lossy().ends_with(suffix));
    files.sort();
    files
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn lost_parts_return_from_the_destination_and_erased_ones_leave_it() {
    // Node 1 is the first to have the recovery key, so it uploads without being a holder.
    let options = ClusterOptions {
        prepare: &|cluster, dir| match dir.ends_with("node-1") {
            true => cluster.ca.save(&dir.join(CA_FILE)).unwrap(),
            false => add_setting(dir, HOLDER_SETTING),
        },
        ..ClusterOptions::default()
    };
    let (mut store, dir) =
        (StoreFixture::with_options(options).await, tempfile::tempdir().unwrap());
    let files = |suffix| files_below(dir.path(), suffix);
    let erased = store.record_call("erased", CUSTOMER).await;
    let kept = RecordingPart { bytes: WAV_BYTES as u64, ..part("kept-call", "billing", 1) };
    store.upload(2, &kept).await;
    store.wait_mirrored(&kept).await;
    store.transcribe(&kept, "refund").await.unwrap();
    let (destination, keep_ms) = (dir.path().display().to_string(), KEEP_DEFAULT.0);
    let settings = BackupSettings { destination, keep_ms, recordings: true, ..Default::default() };
    store.apply(Put::new(settings)).await;
    let counts = || [".wav", ".meta", ".text", ".retired"].map(|suffix| files(suffix).len());
    wait_until("both parts are uploaded", || counts() == [2, 1, 1, 0]).await;
    for file in [files(".wav"), files(".text")].concat() {
        let content = String::from_utf8_lossy(&fs::read(file).unwrap()).into_owned();
        assert!(!["RIFF\0", "kept-call", "refund"].iter().any(|it| content.contains(it)));
    }
    let modified = || fs::metadata(&files(".text")[0]).unwrap().modified().unwrap();
    let uploaded = modified();

    store.erase_customer().await;
    for node in [2, 3] {
        store.0.cluster.stop(node).await;
        fs::remove_dir_all(store.0.cluster.data(node).join("audio")).unwrap();
    }
    for node in [2, 3] {
        store.0.cluster.start(node).await;
    }
    store.0.cluster.wait_serving(1).await;
    store.apply(BackupCommand::Start).await;
    store.wait_mirrored(&kept).await;
    assert!(store.read(1, "lida", &kept).await.unwrap() == wav(kept.bytes)[..RANGE_BYTES]);
    assert_eq!(store.search("lida", search_for("refund")).await, ["kept-call"]);
    // A restarted uploader may retire the part with the first backup, and delete it with the second.
    let is_retired = || matches!(counts(), [2, 1, 1, 1] | [1, 0, 1, 0]);
    wait_until("the erased part is retired", is_retired).await;
    assert!([2, 3].iter().all(|node| store.files(*node, &erased).is_empty()));

    // The earlier backups expire.
    files(".manifest").iter().rev().skip(1).for_each(|file| fs::remove_file(file).unwrap());
    store.apply(BackupCommand::Start).await;
    wait_until("the erased part is deleted", || counts() == [1, 0, 1, 0]).await;
    assert_eq!(modified(), uploaded, "a part is uploaded once");

    let audio = files(".wav").remove(0);
    fs::write(&audio, "damaged").unwrap();
    store.apply(BackupCommand::Start).await;
    let is_replaced = || fs::metadata(&audio).is_ok_and(|it| it.len() > kept.bytes);
    wait_until("the damaged copy is replaced", is_replaced).await;
    wait_until("the status counts the part", || {
        let view = store.0.cluster.node(1).state().view();
        let report = view.centre().off_site_backups().and_then(|it| it.report.as_ref());
        report.and_then(|it| it.recordings.as_ref()).is_some_and(|it| it.parts == 1)
    })
    .await;
}

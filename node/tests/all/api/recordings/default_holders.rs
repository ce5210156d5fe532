//! The holders that the cluster chooses, and their handover.

use acd::command::SiteCommand;
use acd::ids::NodeId;
use acd::limits::CLUSTER_VERSION_MAX;
use node::dir::RECORDINGS;

use super::*;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn recordings_have_two_copies_by_default_and_move_to_configured_holders() {
    let mut store = StoreFixture::with_settings(CLUSTER_VERSION_MAX, [""; 3]).await;
    store.keep_billing_for(30).await;
    let call = part("c-1", "billing", 1);
    assert_eq!(store.upload(3, &call).await, UploadOutcome::Stored, "the first upload waits");
    store.wait_stored_at(&call, &["kyiv", "lviv"]).await;
    store.transcribe(&call, "refund").await.unwrap();
    let default_dirs = [1, 2, 3].map(|node| store.0.cluster.data(node).join(RECORDINGS));
    assert_eq!(default_dirs.each_ref().map(|dir| dir.exists()), [true, true, false]);

    // Node 2 takes its parts to its new directory, and node 1 becomes surplus.
    for node in [2, 3] {
        store.0.cluster.stop(node).await;
        add_setting(&store.0.cluster.data(node), HOLDER_SETTING);
        store.0.cluster.start(node).await;
        store.0.cluster.wait_serving(node).await;
    }
    wait_until("no default directory is left", || !default_dirs.iter().any(|it| it.exists())).await;
    assert_eq!([2, 3].map(|node| store.files(node, &call).len()), [2, 2]);
    assert_eq!(store.read(1, "lida", &call).await, Ok(wav(100)));
    assert_eq!(store.search("lida", search_for("refund")).await, ["c-1"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn removal_waits_until_another_holder_has_the_parts() {
    const EXEMPT: &str = "default_holder = false";
    let mut store = StoreFixture::with_settings(CLUSTER_VERSION_MAX, [EXEMPT, EXEMPT, ""]).await;
    store.keep_billing_for(30).await;
    let call = part("c-1", "billing", 1);
    assert_eq!(store.upload(3, &call).await, UploadOutcome::Stored);
    let node = NodeId(3);
    store.0.submit(1, ADMIN, SiteCommand::RetireNode { node, fewer: true, expected: None }).await;
    store.wait_alarm("recordings-last-copy:3", true).await;
    store.wait_stored_at(&call, &["dnipro"]).await;

    store.0.cluster.stop(2).await;
    let settings = store.0.cluster.data(2).join(CONFIG_FILE);
    fs::write(&settings, fs::read_to_string(&settings).unwrap().replace(EXEMPT, "")).unwrap();
    store.0.cluster.start(2).await;
    let is_removed = || store.0.cluster.node(1).state().view().centre().node(node).is_none();
    wait_until("node 3 is removed", is_removed).await;
    store.wait_stored_at(&call, &["lviv"]).await;
    store.wait_alarm("recordings-last-copy:3", false).await;
}

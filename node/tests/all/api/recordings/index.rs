//! Holders whose index is missing or outdated.

use super::*;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn holder_notices_lost_files_and_a_lost_index() {
    let mut store = StoreFixture::open().await;
    store.keep_billing_for(30).await;
    let [kept, lost, old] = [("kept", 1), ("lost", 2), ("old", 20)]
        .map(|(contact, age_days)| part(contact, "billing", age_days));
    for part in [&kept, &lost, &old] {
        store.upload(2, part).await;
        store.wait_mirrored(part).await;
    }
    for node in [2, 3] {
        store.0.cluster.stop(node).await;
    }
    fs::remove_dir_all(store.0.cluster.data(2).join("audio/index")).unwrap();
    store.files(3, &lost).iter().for_each(|path| fs::remove_file(path).unwrap());
    for node in [2, 3] {
        store.0.cluster.start(node).await;
    }
    wait_for("a complete list", async || {
        let list = store.list("lida", &old).await;
        let is_complete = list.unreachable_sites.is_empty();
        assert!(!is_complete || list.parts[0].sites.len() == 2, "{list:?}");
        is_complete.then_some(())
    })
    .await;
    store.wait_mirrored(&lost).await;
    store.keep_billing_for(10).await;
    store.wait_deleted(&old).await;
    assert_eq!(store.read(2, "lida", &kept).await, Ok(wav(100)));
}

//! Keypad digits, which reach the ingress without reaching a disk.

use std::fs;
use std::path::{Path, PathBuf};

use proto::api::v1::work_client::WorkClient;
use stored::work_command::SendDtmf;

use super::*;

fn files_with(dir: &Path, text: &str) -> Vec<PathBuf> {
    let search = |path: PathBuf| match fs::read(&path) {
        Ok(content) if content.windows(text.len()).any(|part| part == text.as_bytes()) => {
            vec![path]
        }
        _ if path.is_dir() => files_with(&path, text),
        _ => Vec::new(),
    };
    fs::read_dir(dir).unwrap().flat_map(|entry| search(entry.unwrap().path())).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn digits_reach_the_ingress_through_any_node_but_no_file() {
    let cluster = setup_centre(&["anna"]).await;
    let mut edge = attach(cluster.channel(2, &cluster.identity(EDGE)), EDGE, &[]).await;
    edge.wait_attached().await;
    let mut anna = log_in(cluster.channel(3, &cluster.identity("anna")), "anna").await;
    anna.opened().await;
    anna.request_ok(Ask::Ready(Ready {})).await;
    edge.call("payment").await;
    let token = anna.wait_item("payment", Stage::Offered).await;
    anna.request_ok(accept("payment", token)).await;
    edge.bridge("payment").await;
    // At least one of the ingress's two nodes is not the leader.
    let mut second = attach(cluster.channel(1, &cluster.identity(EDGE)), EDGE, &[]).await;
    second.wait_attached().await;

    let card = |id| format!("411111111111111{id}");
    let tones = |id, token| SendDtmf { contact: "payment".into(), token, digits: card(id), id };
    let played = |event: &Happened| match event {
        Happened::DtmfRequested(request) => Some(request.digits.clone()),
        _ => None,
    };
    let stale = anna.request(work(OfWork::SendDtmf(tones(9, token + 1)))).await;
    assert!(matches!(stale, Answer::Rejected { .. }), "{stale:?}");
    anna.request_ok(work(OfWork::SendDtmf(tones(0, token)))).await;
    for node in 1..=3 {
        let channel = cluster.channel(node, &cluster.identity(DESK));
        WorkClient::with_origin(channel, origin()).send_dtmf(tones(node, token)).await.unwrap();
    }
    for id in 0..=3 {
        assert_eq!(edge.wait_event("payment", played).await, card(id));
        assert_eq!(second.wait_event("payment", played).await, card(id));
    }

    // The node may not have closed the streams yet.
    drop((edge, second));
    let unread = async || match anna.request(work(OfWork::SendDtmf(tones(4, token)))).await {
        Answer::Rejected { code, .. } => Some(code),
        _ => None,
    };
    assert_eq!(wait_for("unread digits are rejected", unread).await, "no-connector");

    cluster.assert_converged().await;
    assert!(!files_with(cluster.dir.path(), "payment").is_empty(), "the log is searchable");
    assert_eq!(files_with(cluster.dir.path(), "411111111111111"), Vec::<PathBuf>::new());
}

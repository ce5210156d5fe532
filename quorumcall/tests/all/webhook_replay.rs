//! The replay of a webhook's rejected events, from the alarm to the receiver.

use client::{Client, Identity};
use prost::Message;
use proto::stored::v1 as stored;
use proto::stored::v1::config_command::{Command, ReportWebhook};
use test_support::ClusterPermit;

use crate::http::{Gateway, bootstrap_for_http};
use crate::messaging::reads::{receive, transcript};
use crate::receiver::start_receiver;
use crate::world::{TEST_TIMEOUT, reserve_address, wait_until};

/// Returns the stored progress of the only webhook, and the index of the log's last entry.
async fn read_progress(client: &Client) -> (stored::WebhookProgress, u64) {
    let mut listed = client.webhooks(true).await.expect("a quorum");
    let token = listed.freshness.and_then(|it| it.token).expect("a token");
    (listed.webhooks.remove(0).progress.expect("a cursor"), token.index)
}

/// Reports as a gateway that has skipped all events up to `to_ms`, which takes a real one an hour.
async fn skip_events(client: &Client, to_ms: u64) {
    let (start, end) = read_progress(client).await;
    let stored::WebhookProgress { epoch, index, upto_ms: from_ms, .. } = start;
    let rejected =
        vec![stored::RejectedEvents { epoch, index, from_ms, to_ms, ..Default::default() }];
    for progress in [None, Some(stored::WebhookProgress { index: end, rejected, ..start })] {
        let report = ReportWebhook { webhook: "crm".into(), sender: "hooks 1".into(), progress };
        let command = stored::ConfigCommand { command: Some(Command::ReportWebhook(report)) };
        let submission = stored::Submission {
            principal: "hooks".into(),
            command: Some(stored::submission::Command::Config(command)),
            ..Default::default()
        };
        client.submit(submission.encode_to_vec().into()).await.expect("the lease is free");
    }
}

#[test]
fn replay_delivers_skipped_events_and_clears_the_alarm() {
    let _turn = ClusterPermit::acquire_idle();
    let hooks = "[[principal]]\nid = \"hooks\"\nroles = [\"gateway\"]\n";
    let world = bootstrap_for_http("webhook-replay", hooks);
    let identity = world.data_path("gateway.identity");
    world.must_run(&["identity", "issue", "hooks", "--out", &identity.display().to_string()]);
    let (address, events) = start_receiver();
    let url = format!("http://{address}/hook");
    let add = ["webhook", "add", "crm", "--url", &url, "--event", "contact", "--yes"];
    world.must_run(&[&add[..], &["--allow-address", "127.0.0.1"]].concat());

    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    let (client, contact) = runtime.block_on(async {
        let identity = Identity::load(&identity).expect("an identity");
        let client = Client::new(&identity, &[], TEST_TIMEOUT).expect("a node");
        let contact = receive(&client, "support", "olena", "Hello").await;
        let to_ms = transcript(&client, &contact).await[0].at_ms;
        skip_events(&client, to_ms).await;
        (client, contact)
    });
    let has_alarm = || {
        let listed = world.run_as_operator(&["alarm", "list", "-o", "json"]);
        String::from_utf8_lossy(&listed.stdout).contains("webhook-rejected:crm")
    };
    wait_until("the alarm is raised", has_alarm);

    let _gateway = Gateway::serve(&world, "kyiv", &reserve_address(), "");
    world.must_run(&["webhook", "replay", "crm", "--yes"]);
    let next = || events.recv_timeout(TEST_TIMEOUT).expect("an event").event();
    let replayed = std::iter::repeat_with(next).find(|event| event["subject"] == contact.as_str());
    assert_eq!(replayed.expect("an endless iterator")["type"], "quorumcall.contact.enqueued");
    // A later event ends the replay of a period.
    runtime.block_on(receive(&client, "support", "taras", "Hello"));
    wait_until("the alarm clears", || !has_alarm());
}

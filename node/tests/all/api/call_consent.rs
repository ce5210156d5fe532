//! Customers' objections to calls, on the paths that no importer or supervisor prepares.

use acd::command::ContactCommand;
use acd::features::campaigns::default_settings;
use acd::ids::{CampaignId, NodeId};
use acd::roles::Role;
use proto::api::v1 as api;
use proto::api::v1::campaigns_client::CampaignsClient;
use proto::stored::v1 as stored;
use proto::stored::v1::{RowResult, campaign_command};

use super::centre::*;
use crate::common::*;

/// Returns a list as a gRPC client uploads it, without the importer's checks.
fn raw_list(rows: &[(&str, &str)]) -> stored::CallListRows {
    let row = |(number, consent): &(&str, &str)| stored::CallListRow {
        number: (*number).to_owned(),
        values: vec![(*consent).to_owned()],
        ..Default::default()
    };
    let (columns, rows) = (vec!["consent".to_owned()], rows.iter().map(row).collect());
    stored::CallListRows { columns, rows, ..Default::default() }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn refusal_in_a_raw_upload_stops_the_stored_rows() {
    let centre = TestCentre::open("").await;
    let client = CampaignsClient::with_origin(centre.channel(1, "sasha"), origin());
    let upload = async |consent: [&str; 3]| {
        let numbers = ["+380671234567", "+380501234567", "+380631234567"];
        let list = raw_list(&Vec::from_iter(numbers.into_iter().zip(consent)));
        with_retry(async || client.clone().upload(list.clone()).await).await
    };
    let settings = stored::CampaignSettings {
        queue: "billing".into(),
        caller_id: "+380442000000".into(),
        mode: stored::DialMode::Progressive.into(),
        time_zone: "UTC".into(),
        ends_ms: centre.cluster.node(1).state().view().centre().now().0 + 86_400_000,
        consent: Some("contract".into()),
        ..default_settings()
    };
    let create = campaign_command::Command::Create(campaign_command::Create {
        campaign: "spring".into(),
        settings: Some(settings),
        list: vec![upload(["yes"; 3]).await],
        paused: true,
    });
    let command = Some(stored::CampaignCommand { command: Some(create) });
    let create = api::SubmitCampaignRequest { request: Some(request()), reason: None, command };
    retry_until_committed(async || client.clone().submit(create.clone()).await).await;

    upload(["no", "yes", ""]).await;
    centre.cluster.assert_converged().await;
    let view = centre.cluster.node(1).state().view();
    let campaign = view.centre().campaign(&CampaignId::new("spring").unwrap()).unwrap();
    let is_stopped = |row| campaign.progress.get(row).unwrap().result == RowResult::DoNotCall;
    assert_eq!([0, 1, 2].map(is_stopped), [true, false, true]);
}

/// An island cannot create the key, and needs it to record an objection.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn do_not_call_key_is_created_when_a_connector_attaches() {
    let centre = TestCentre::open("").await;
    centre.cluster.grant("pbx", &[Role::Ingress, Role::Gateway], Some("kyiv")).await;
    let has_key = |node| centre.cluster.node(node).state().view().centre().do_not_call().is_some();
    assert!(!has_key(1));
    let attach = ContactCommand::Attach { ingress: principal("pbx"), node: NodeId(1) };
    wait_for("every node has the key", async || {
        // The node detaches an ingress that has no stream.
        centre.submit(1, "node-1", attach.clone()).await;
        [1, 2, 3].into_iter().all(has_key).then_some(())
    })
    .await;
}

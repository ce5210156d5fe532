//! The do-not-call list in a centre that has no country.

use acd::channel::{Channel, Channels};
use acd::command::{ConfigCommand, ContactCommand, Enqueue};
use acd::config::QueueConfig;
use acd::ids::{ContactId, QueueId};
use acd::text::{Attributes, Label};
use proto::api::v1::ChangeDoNotCallRequest;
use proto::api::v1::change_do_not_call_request::Change;
use proto::api::v1::do_not_call_client::DoNotCallClient;

use super::centre::*;
use crate::common::*;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn listing_withdraws_the_pending_callback_to_the_national_form() {
    let centre = TestCentre::open("").await;
    let queue = QueueId::new("returns").unwrap();
    let mut config = QueueConfig::new(queue.clone(), Label::new("Returns").unwrap());
    config.channels = Channels::of(&[Channel::Callback]);
    centre.configure(ConfigCommand::PutQueue { config, expected: None }).await;
    let [listed, other] = ["listed", "other"].map(|id| ContactId::new(id).unwrap());
    for (id, number) in [(&listed, "044 123 45 67"), (&other, "044 765 43 21")] {
        let attributes = Attributes::default().with_prepended("callback", number).unwrap();
        let callback = Enqueue::new(id.clone(), queue.clone(), Channel::Callback);
        centre.submit(1, "edge", ContactCommand::Enqueue(Enqueue { attributes, ..callback })).await;
    }
    let add = ChangeDoNotCallRequest {
        request: Some(request()),
        reason: Some("objection".into()),
        change: Some(Change::Add("+380441234567".into())),
    };
    let client = DoNotCallClient::with_origin(centre.channel(1, "sasha"), origin());
    retry_until_committed(async || client.clone().change(add.clone()).await).await;

    let is_pending = |id| centre.cluster.node(1).state().view().centre().contact(id).is_some();
    centre.cluster.assert_converged().await;
    wait_until("the callback is withdrawn", || !is_pending(&listed)).await;
    assert!(is_pending(&other));
}

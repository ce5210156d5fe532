//! The do-not-call list applies to numbers behind an allowed dialling prefix.

use acd::channel::{Channel, Channels};
use acd::command::{ConfigCommand, ContactCommand, Enqueue, Put};
use acd::config::{AllowedPrefixes, NumberPlan, QueueConfig, WholeSettings};
use acd::ids::{ContactId, QueueId};
use acd::text::{Attributes, Label};
use node::submit::Answer;
use proto::api::v1::change_do_not_call_request::Change;
use proto::api::v1::do_not_call_client::DoNotCallClient;
use proto::api::v1::{ChangeDoNotCallRequest, CheckTransferRequest};

use super::centre::*;
use crate::common::*;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn trunk_access_code_does_not_escape_the_list() {
    i18n::numbers::preload_metadata();
    let centre = TestCentre::open("").await;
    let mut settings = WholeSettings::default();
    settings.options.numbers = Some(NumberPlan::new("380"));
    settings.options.allowed_prefixes = AllowedPrefixes::new(vec!["9".into()]).unwrap();
    centre.configure(ConfigCommand::Put(Put::new(settings))).await;
    let queue = QueueId::new("returns").unwrap();
    let mut config = QueueConfig::new(queue.clone(), Label::new("Returns").unwrap());
    config.channels = Channels::of(&[Channel::Callback]);
    centre.configure(ConfigCommand::PutQueue { config, expected: None }).await;
    let add = ChangeDoNotCallRequest {
        request: Some(request()),
        reason: Some("objection".into()),
        change: Some(Change::Add("+380441234567".into())),
    };
    let client = DoNotCallClient::with_origin(centre.channel(1, "sasha"), origin());
    retry_until_committed(async || client.clone().change(add.clone()).await).await;
    centre.cluster.assert_converged().await;

    let listed = Some("do-not-call");
    for (number, expected) in
        [("90441234567", listed), ("900380441234567", listed), ("90447654321", None)]
    {
        let id = ContactId::new(&format!("c-{number}")).unwrap();
        let attributes = Attributes::default().with_prepended("callback", number).unwrap();
        let callback = Enqueue { attributes, ..Enqueue::new(id, queue.clone(), Channel::Callback) };
        let enqueue = submission("edge", ContactCommand::Enqueue(callback));
        let rejection =
            wait_for("a reply", async || match centre.cluster.node(1).call(&enqueue).await {
                Answer::Committed { .. } => Some(None),
                Answer::Rejected { code, .. } => Some(Some(code)),
                Answer::Unavailable { .. } | Answer::Unknown { .. } => None,
            })
            .await;
        assert_eq!(rejection.as_deref(), expected, "{number}");
    }

    let mut connector = DoNotCallClient::with_origin(centre.channel(1, "desk"), origin());
    for (number, expected) in [
        ("90441234567", listed),
        ("0441234567", listed),
        ("0900212345", Some("premium-number")),
        ("067123456", Some("impossible-number")),
        ("90447654321", None),
        ("0671234567", None),
    ] {
        let transfer = CheckTransferRequest { number: number.into(), site: "kyiv".into() };
        let decision = connector.check_transfer(transfer).await.unwrap().into_inner();
        assert_eq!(decision.rejection.as_deref(), expected, "flow transfer to {number}");
    }
}

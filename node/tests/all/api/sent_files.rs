//! The files of replies that were delivered before the upgrade to feature level 7.

use std::fs;

use acd::channel::{Channel, Channels};
use acd::command::{ConfigCommand, WorkCommand};
use acd::config::QueueConfig;
use acd::features::conversations::{ConversationCommand, ConversationRoute, MessageContent};
use acd::ids::{InboxId, OfferToken, QueueId, ThreadKey};
use acd::level::CONTACT_FILES;
use acd::reply::Reply;
use acd::text::Attributes;
use proto::api::v1 as api;
use proto::api::v1::answer::Answer;
use proto::api::v1::messages_client::MessagesClient;
use proto::stored::v1 as stored;
use storage::assets::{ASSET_DIR, asset_of};
use tonic::Code;

use super::centre::*;
use crate::common::*;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn finalisation_keeps_the_files_of_delivered_replies() {
    let options = ClusterOptions { feature_level: CONTACT_FILES - 1, ..ClusterOptions::default() };
    let mut centre = TestCentre::on(Cluster::bootstrap_with_options(options).await).await;
    let (billing, inbox) = (QueueId::new("billing").unwrap(), InboxId::new("sms").unwrap());
    let mut queue = QueueConfig::new(billing.clone(), label("Billing"));
    queue.channels = Channels::of(&[Channel::Message]);
    centre.configure(ConfigCommand::PutQueue { config: queue, expected: None }).await;
    centre.log_in(1, "anna").await;
    let from = Attributes::default().with_appended("from", "+380441234567").unwrap();
    let receive = ConversationCommand::Receive {
        inbox: inbox.clone(),
        thread: ThreadKey::new("t").unwrap(),
        id: label("1"),
        content: MessageContent::plain("hello").unwrap(),
        route: Some(ConversationRoute::new(billing, Channel::Message, from).into()),
        progress: None,
    };
    let Reply::Posted { contact, .. } = centre.submit(1, "edge", receive).await else { panic!() };
    let token = OfferToken(centre.wait_offer_token(contact.as_str()).await);
    centre.submit(1, "anna", WorkCommand::Accept { contact: contact.clone(), token }).await;

    let anna = MessagesClient::with_origin(centre.channel(1, "anna"), origin());
    let mut attachments = Vec::new();
    for content in ["expired", "invoice"] {
        let (contact, content) = (contact.to_string(), content.into());
        let file = api::UploadAttachmentRequest { contact, content };
        let asset = with_retry(async || anna.clone().upload_attachment(file.clone()).await).await;
        attachments.push(stored::MessageAttachment { asset: Some(asset), ..Default::default() });
    }
    let content = MessageContent::new(stored::MessageContent { attachments, ..Default::default() });
    let (id, content) = (label("2"), content.unwrap());
    let send =
        ConversationCommand::Send { contact: contact.clone(), token, id, content, read: None };
    let send = stored::ConversationCommand::from(&send);
    retry_until_committed(async || anna.clone().submit(send.clone()).await).await;
    let (seq, failure) = (2, None);
    let report =
        ConversationCommand::ReportDelivery { inbox, contact: contact.clone(), seq, failure };
    centre.submit(1, "edge", report).await;

    // A workspace keeps a draft only while its conversation is live.
    let ids = api::ConversationIds { contacts: vec![contact.to_string()] };
    let find_closed =
        async || with_retry(async || anna.clone().find_closed(ids.clone()).await).await;
    assert!(find_closed().await.contacts.is_empty());
    let (disposition, resolved) = (None, None);
    let complete = WorkCommand::Complete { contact: contact.clone(), token, disposition, resolved };
    centre.submit(1, "anna", complete).await;
    assert_eq!(find_closed().await, ids);

    let paths =
        ["expired", "invoice"].map(|it| format!("{ASSET_DIR}/{}", asset_of(it.as_bytes()).id));
    for node in 1..=3 {
        let files = paths.each_ref().map(|path| centre.cluster.data(node).join(path));
        wait_until("the node has the files", || files.iter().all(|file| file.exists())).await;
    }
    for node in 1..=3 {
        centre.cluster.stop(node).await;
        fs::remove_file(centre.cluster.data(node).join(&paths[0])).unwrap();
        centre.cluster.start(node).await;
    }
    let cluster = &centre.cluster;
    wait_for("the upgrade is finalised", async || {
        let (request, to) = (Some(request()), CONTACT_FILES);
        let finalise = api::FinalizeUpgradeRequest { request, reason: None, to };
        let mut operator = cluster.administration(1, &cluster.bootstrapped.operator);
        let answer = operator.finalize_upgrade(finalise).await.ok()?.into_inner().answer;
        matches!(answer, Some(Answer::Committed(_))).then_some(())
    })
    .await;
    wait_until("the files are recorded", || {
        let view = cluster.node(1).state().view();
        view.centre().version() == CONTACT_FILES && !view.centre().has_unrecorded_files()
    })
    .await;

    // Only a file that a record keeps counts as lost.
    for node in 1..=3 {
        fs::remove_file(cluster.data(node).join(&paths[1])).unwrap();
    }
    let reader = MessagesClient::with_origin(centre.channel(1, "vera"), origin());
    for (attachment, expected) in [(0, Code::NotFound), (1, Code::DataLoss)] {
        let file = api::GetScreenshotRequest { contact: contact.to_string(), seq, attachment };
        let code = wait_for("a final error", async || {
            let code = reader.clone().get_screenshot(file.clone()).await.unwrap_err().code();
            (code != Code::Unavailable).then_some(code)
        });
        assert_eq!(code.await, expected, "attachment {attachment}");
    }
}

//! An erasure leaves nothing of its customer in the audit log, a late voicemail or a draft.

use acd::asset::Asset;
use acd::channel::{Channel, Channels};
use acd::command::{ConfigCommand, WorkCommand};
use acd::config::QueueConfig;
use acd::features::conversations::{ConversationCommand, ConversationRoute, MessageContent};
use acd::features::prompts::wav;
use acd::ids::{ContactId, InboxId, OfferToken, QueueId, ThreadKey};
use acd::reply::Reply;
use acd::text::{Attributes, Label};
use proto::api::v1 as api;
use proto::api::v1::change_do_not_call_request::Change;
use proto::api::v1::do_not_call_client::DoNotCallClient;
use proto::api::v1::inboxes_client::InboxesClient;
use proto::api::v1::messages_client::MessagesClient;
use proto::api::v1::voicemails_client::VoicemailsClient;
use proto::stored::v1 as stored;
use proto::stored::v1::contact_command;

use super::centre::*;
use crate::common::*;

const NUMBER: &str = "+380441234567";

fn attributes(items: &[(&str, &str)]) -> bytes::Bytes {
    let append =
        |all: Attributes, (name, value): &(&str, &str)| all.with_appended(name, value).unwrap();
    items.iter().fold(Attributes::default(), append).as_bytes().to_vec().into()
}

fn erasure(reason: &str) -> api::EraseCustomerRequest {
    let (reason, customer) = (Some(reason.to_owned()), NUMBER.to_owned());
    api::EraseCustomerRequest { request: Some(request()), reason, customer }
}

async fn erase(centre: &TestCentre) {
    let erase = erasure("ticket 4567");
    retry_until_committed(async || {
        centre.administration(1, ADMIN).erase_customer(erase.clone()).await
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn reason_that_identifies_the_customer_is_rejected() {
    let centre = TestCentre::open("").await;
    let items = [("from", NUMBER), ("customer", "greta@example.org"), ("name", "Greta Holm")];
    let call = stored::Enqueue { attributes: attributes(&items), ..call("c-1", "billing") };
    retry_until_committed(async || centre.contacts(1, "edge").enqueue(call.clone()).await).await;

    let reason = Some("spam from 044 123 45 67".to_owned());
    let remove =
        contact_command::Command::Remove(contact_command::Remove { contact: "c-1".into() });
    let command = Some(stored::ContactCommand { command: Some(remove) });
    let remove =
        api::SteerContactRequest { request: Some(request()), reason: reason.clone(), command };
    invalid(centre.administration(1, "sasha").steer_contact(remove)).await;
    let change = Some(Change::Add(NUMBER.into()));
    let add = api::ChangeDoNotCallRequest { request: Some(request()), reason, change };
    invalid(DoNotCallClient::with_origin(centre.channel(1, "sasha"), origin()).change(add)).await;

    centre.hang_up("c-1").await;
    let contact = ContactId::new("c-1").unwrap();
    for command in [
        ConversationCommand::UnlinkCustomer { contact: contact.clone() },
        ConversationCommand::Close { contacts: vec![ContactId::new("c-0").unwrap(), contact] },
    ] {
        let submit = async |reason: &str| {
            let (request, reason) = (Some(request()), Some(reason.to_owned()));
            let command = Some((&command).into());
            InboxesClient::with_origin(centre.shared_channel(1, "sasha"), origin())
                .submit(api::SubmitInboxRequest { request, reason, command })
                .await
        };
        for reason in ["not 044 123 45 67", "greta@example.org objects", "Greta Holm objects"] {
            assert!(invalid(submit(reason)).await.contains("audit log"), "{reason}");
        }
        submit("mistake in c-1").await.unwrap();
    }
    for reason in ["(044) 123-45-67 asked", "Request from Greta@example.org", "GRETA HOLM, by post"]
    {
        let message =
            invalid(centre.administration(1, ADMIN).erase_customer(erasure(reason))).await;
        assert!(message.contains("audit log"), "{message}");
    }
    assert!(centre.cluster.node(1).state().view().centre().erasures().is_empty());
    erase(&centre).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn number_needs_its_country_code_and_then_covers_the_national_form() {
    let centre = TestCentre::open("").await;
    for (id, item) in [("c-1", ("from", "0441234567")), ("c-2", ("customer", "55512345"))] {
        let call = stored::Enqueue { attributes: attributes(&[item]), ..call(id, "billing") };
        retry_until_committed(async || centre.contacts(1, "edge").enqueue(call.clone()).await)
            .await;
    }
    let erase_by = async |customer: &str| {
        let erase = api::EraseCustomerRequest { customer: customer.into(), ..erasure("ticket 1") };
        centre.administration(1, ADMIN).erase_customer(erase).await
    };
    for national in ["044 123 45 67", "0449999999"] {
        assert!(invalid(erase_by(national)).await.contains("country code"), "{national}");
    }
    for (customer, contact) in [(NUMBER, "c-1"), ("55512345", "c-2")] {
        retry_until_committed(async || erase_by(customer).await).await;
        centre.cluster.assert_converged().await;
        let (view, contact) = (centre.cluster.node(1).state().view(), ContactId::new(contact));
        assert!(view.centre().erasures().of_contact(&contact.unwrap()).is_some(), "{customer}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn voicemail_from_before_the_erasure_is_discarded() {
    let centre = TestCentre::open("").await;
    let mut queue =
        QueueConfig::new(QueueId::new("mailbox").unwrap(), Label::new("Mailbox").unwrap());
    queue.channels = Channels::of(&[Channel::Message]);
    centre.configure(ConfigCommand::PutQueue { config: queue, expected: None }).await;
    erase(&centre).await;
    for (contact, age_ms, is_kept) in [("vm-old", 3_600_000, false), ("vm-new", 0, true)] {
        let voicemail = api::DeliverVoicemailRequest {
            contact: contact.into(),
            queue: "mailbox".into(),
            attributes: attributes(&[("from", NUMBER)]),
            wav: wav::encode(&[0; 16_000]).into(),
            age_ms,
        };
        let deliver = async || {
            VoicemailsClient::with_origin(centre.channel(1, "edge"), origin())
                .deliver(voicemail.clone())
                .await
        };
        retry_until_committed(deliver).await;
        centre.cluster.assert_converged().await;
        let audio = centre
            .cluster
            .node(1)
            .state()
            .view()
            .centre()
            .voicemail(&ContactId::new(contact).unwrap());
        assert_eq!(audio.is_some(), is_kept, "{contact}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn erasure_releases_only_its_own_customers_draft_files() {
    let centre = TestCentre::open("").await;
    let billing = QueueId::new("billing").unwrap();
    let mut queue = QueueConfig::new(billing.clone(), label("Billing"));
    queue.channels = Channels::of(&[Channel::Message]);
    centre.configure(ConfigCommand::PutQueue { config: queue, expected: None }).await;
    centre.log_in(1, "anna").await;
    let mut drafts = Vec::new();
    for (thread, customer) in [("erased", NUMBER), ("kept", "+380671112233")] {
        let from = Attributes::default().with_appended("from", customer).unwrap();
        let receive = ConversationCommand::Receive {
            inbox: InboxId::new("sms").unwrap(),
            thread: ThreadKey::new(thread).unwrap(),
            id: label(thread),
            content: MessageContent::plain("hello").unwrap(),
            route: Some(ConversationRoute::new(billing.clone(), Channel::Message, from).into()),
            progress: None,
        };
        let Reply::Posted { contact, .. } = centre.submit(1, "edge", receive).await else {
            panic!()
        };
        let token = OfferToken(centre.wait_offer_token(contact.as_str()).await);
        centre.submit(1, "anna", WorkCommand::Accept { contact: contact.clone(), token }).await;
        let client = MessagesClient::with_origin(centre.channel(1, "anna"), origin());
        let file =
            api::UploadAttachmentRequest { contact: contact.to_string(), content: thread.into() };
        let asset = with_retry(async || client.clone().upload_attachment(file.clone()).await).await;
        drafts.push(Asset::try_from(asset).unwrap());
    }
    erase(&centre).await;
    centre.cluster.assert_converged().await;
    assert_eq!(centre.cluster.node(3).state().view().centre().assets(), [drafts[1]].into());
}

//! The validation of links between customer ids.

use acd::command::Command;
use acd::features::conversations::ConversationCommand;
use acd::ids::ContactId;
use acd::text::Attributes;
use proto::api::v1 as api;
use proto::api::v1::inboxes_client::InboxesClient;
use proto::api::v1::seat_client::SeatClient;
use proto::stored::v1 as stored;
use tonic::{Response, Status};

use super::centre::*;
use crate::common::*;

async fn arrive(centre: &TestCentre, id: &str, queue: &str, customer: &str) {
    let attributes = Attributes::default().with_appended("customer", customer).unwrap();
    let attributes = attributes.with_appended("name", "Olena").unwrap();
    let call =
        stored::Enqueue { attributes: attributes.as_bytes().to_vec().into(), ..call(id, queue) };
    retry_until_committed(async || centre.contacts(2, "edge").enqueue(call.clone()).await).await;
}

fn link(customer: &str) -> ConversationCommand {
    let contact = ContactId::new("call-3").unwrap();
    ConversationCommand::LinkCustomer { contact, customer: Some(label(customer)) }
}

async fn submit(
    centre: &TestCentre,
    request: stored::Request,
    command: &ConversationCommand,
) -> Result<Response<api::Answer>, Status> {
    let (request, command) = (Some(request), Some(command.into()));
    let mut inboxes = InboxesClient::with_origin(centre.shared_channel(1, "anna"), origin());
    inboxes.submit(api::SubmitInboxRequest { request, reason: None, command }).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn link_needs_a_visible_customer_or_a_valid_address() {
    let centre = TestCentre::open("").await;
    for (contact, queue, customer) in [("call-1", "billing", "crm-7"), ("call-2", "loans", "crm-8")]
    {
        arrive(&centre, contact, queue, customer).await;
        centre.hang_up(contact).await;
    }
    centre.log_in(1, "anna").await;
    arrive(&centre, "call-3", "billing", "crm-9").await;
    centre.accept_and_connect("anna", "call-3").await;

    let workspace = SeatClient::with_origin(centre.channel(1, "anna"), origin());
    let search = api::FindContactsRequest { customer: Some("Olena".to_owned()) };
    let found = with_retry(async || workspace.clone().find_contacts(search.clone()).await).await;
    let offered: Vec<_> = found.contacts.iter().map(|found| found.customer.as_deref()).collect();
    assert_eq!(offered, [Some("crm-7")]);

    // Anna does not serve the queue of `crm-8`.
    for text in ["Olena", "crm-8", "crm", "12345", "+380 44 12", "+111111111111", "olena@", "a@b"] {
        let message = invalid(submit(&centre, request(), &link(text))).await;
        assert!(message.starts_with("no such customer"), "{text}: {message}");
    }
    let unlink = ConversationCommand::UnlinkCustomer { contact: ContactId::new("call-3").unwrap() };
    for text in ["crm-7", "Olena <Olena@example.com>", "+380 67 123 45 67"] {
        for command in [link(text), unlink.clone()] {
            let request = request();
            retry_until_committed(async || submit(&centre, request.clone(), &command).await).await;
        }
    }
}

#[test]
fn command_stream_cannot_bypass_the_validation() {
    assert!(Command::from(link("Olena")).metadata().sent_by.not_streamed().is_some());
}

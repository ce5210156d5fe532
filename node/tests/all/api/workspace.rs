//! Queries made by the agent workspace.

use acd::command::{AgentCommand, ConfigCommand, Put, WorkCommand};
use acd::config::{CardPage, CardUrl, PastFor, QueueConfig, ScreenPopRules, WholeQueue};
use acd::ids::{AgentId, ContactId, NodeId, OfferToken, QueueId};
use acd::text::{Attributes, Notes};
use proto::api::v1 as api;
use proto::api::v1::card::Why;
use proto::api::v1::seat_client::SeatClient;
use proto::stored::v1 as stored;
use tonic::Code;

use super::centre::*;
use crate::common::*;

async fn arrive(centre: &TestCentre, id: &str, queue: &str) {
    let attributes = Attributes::default().with_prepended("from", "+380441234567").unwrap();
    let attributes = attributes.as_bytes().to_vec().into();
    let call = stored::Enqueue { attributes, ..call(id, queue) };
    retry_until_committed(async || centre.contacts(2, "edge").enqueue(call.clone()).await).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn agent_sees_history_of_other_queues_only_if_shared() {
    let centre = TestCentre::open("").await;
    arrive(&centre, "call-1", "billing").await;
    centre.hang_up("call-1").await;
    centre.log_in(1, "iryna").await;
    arrive(&centre, "call-2", "loans").await;
    let token = centre.wait_offer_token("call-2").await;
    let workspace = SeatClient::with_origin(centre.channel(1, "iryna"), origin());
    let request = api::GetCardRequest { contact: "call-2".to_owned(), token };
    let screen_pop =
        async || with_retry(async || workspace.clone().get_card(request.clone()).await).await;
    assert_eq!(screen_pop().await.past, []);
    let queue = QueueConfig::new(QueueId::new("billing").unwrap(), label("billing"));
    let mut billing = WholeQueue::from(queue);
    billing.options.past_for = PastFor::Everybody;
    centre.configure(ConfigCommand::Put(Put::new(billing))).await;
    // A follower relays the leader's reply before applying the command itself.
    let past = async || Some(screen_pop().await.past).filter(|past| !past.is_empty());
    assert_eq!(wait_for("node 1 knows the setting", past).await.len(), 1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn workspace_shows_customer_day_colleagues_and_only_own_contacts() {
    let centre = TestCentre::open("").await;
    let url = CardUrl::new("https://crm.example/?phone={from}&id={contact}").unwrap();
    let page = CardPage { url, framed: true, by_hand: false };
    let rules = ScreenPopRules { page: Some(page), look_up: None };
    let queue = QueueId::new("billing").unwrap();
    centre.configure(ConfigCommand::PutCard { queue, rules, expected: None }).await;
    centre.log_in(1, "anna").await;
    arrive(&centre, "call-1", "billing").await;
    centre.accept_and_connect("anna", "call-1").await;
    let (contact, token) =
        (ContactId::new("call-1").unwrap(), centre.wait_offer_token("call-1").await);
    let token = OfferToken(token);
    let complete = WorkCommand::Complete {
        contact: contact.clone(),
        token,
        disposition: Some(label("solved")),
        resolved: Some(true),
    };
    centre.submit(1, "anna", complete).await;
    let notes = Notes::new("wants an invoice").unwrap();
    centre.submit(1, "anna", WorkCommand::SetNotes { contact, token, notes }).await;
    arrive(&centre, "call-2", "billing").await;

    let workspace = |who: &str| SeatClient::with_origin(centre.channel(1, who), origin());
    let (anna, bohdan) = (workspace("anna"), workspace("bohdan"));
    let token = centre.wait_offer_token("call-2").await;
    let request = |token| api::GetCardRequest { contact: "call-2".to_owned(), token };
    let screen_pop = with_retry(async || anna.clone().get_card(request(token)).await).await;
    assert_eq!(
        (&*screen_pop.queue_name, screen_pop.why(), screen_pop.incomplete),
        ("billing", Why::Unspecified, false)
    );
    let url = "https://crm.example/?phone=%2B380441234567&id=call-2";
    assert_eq!((screen_pop.url.as_deref(), screen_pop.framed), (Some(url), true));
    assert_eq!((screen_pop.past.len(), screen_pop.more), (1, 0));
    let past = &screen_pop.past[0];
    let (agent, disposition) = (past.agent.as_deref(), past.disposition.as_deref());
    assert_eq!(
        (agent, disposition, past.outcome()),
        (Some("anna"), Some("solved"), stored::Outcome::Handled)
    );
    assert_eq!(past.notes, "wants an invoice", "notes written after the end are kept");
    for (mut workspace, token) in [(bohdan.clone(), token), (anna.clone(), token + 1)] {
        assert_eq!(workspace.get_card(request(token)).await.unwrap_err().code(), Code::NotFound);
    }

    let request = api::GetReturnedRequest { contact: "call-1".to_owned() };
    let refused = wait_for("whether others have got it", async || {
        let refused = anna.clone().get_returned(request.clone()).await.unwrap_err();
        (refused.code() != Code::Unavailable).then_some(refused)
    });
    assert_eq!(refused.await.code(), Code::NotFound, "the agent has finished the contact");

    let day = with_retry(async || anna.clone().get_day(api::GetDayRequest {}).await).await;
    assert_eq!((day.own.unwrap().handled, day.team, day.incomplete), (1, None, false));

    centre.log_in(1, "bohdan").await;
    // No agent for this queue is logged in. The read ensures that node 1 has applied the contact.
    centre.enqueue("loan-1", "loans").await;
    centre.contact("loan-1").await;
    let all = api::ListTargetsRequest::default();
    let targets = with_retry(async || anna.clone().list_targets(all.clone()).await).await;
    assert!(targets.queues[0].channels().any(|channel| channel == stored::Channel::Voice));
    let queues = targets.queues.iter();
    let queues = queues.map(|queue| (&*queue.id, queue.open, queue.longest_wait_ms.is_some()));
    assert_eq!(queues.collect::<Vec<_>>(), [("billing", true, false), ("loans", true, true)]);
    let colleagues = targets.colleagues.iter().map(|one| (&*one.name, one.ready, &*one.site));
    assert_eq!(colleagues.collect::<Vec<_>>(), [("Bohdan", true, "lviv")]);
    let loans = api::ListTargetsRequest { filter: "LOAN".to_owned() };
    let targets = with_retry(async || anna.clone().list_targets(loans.clone()).await).await;
    assert_eq!((targets.queues.len(), targets.colleagues.len()), (1, 0));

    let ids = |ids: &[&str]| ids.iter().map(|id| (*id).to_owned()).collect();
    let (agents, queues, sites) = (ids(&["anna", "vera"]), ids(&["loans"]), ids(&["odesa"]));
    let ask_names = api::GetNamesRequest { agents, queues, sites };
    let names = with_retry(async || anna.clone().get_names(ask_names.clone()).await).await;
    assert_eq!(names.agents, ["Анна", "vera"], "vera is not an agent");
    assert_eq!((names.queues, names.sites), (ids(&["loans"]), ids(&["odesa"])));

    // Shortly after losing its peers, a node cannot report a contact's outcome.
    let mut centre = centre;
    let follows = wait_for_leader(&centre.cluster).await % 3 + 1;
    let mut isolated = SeatClient::with_origin(centre.channel(follows, "anna"), origin());
    for number in (1..=3).filter(|number| *number != follows) {
        centre.cluster.stop(number).await;
    }
    wait_for("that it does not know", async || {
        let unsure = isolated.get_returned(request.clone()).await.unwrap_err();
        (unsure.code() == Code::Unavailable).then_some(())
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn agent_finds_customers_only_in_visible_queues() {
    let centre = TestCentre::open("").await;
    arrive(&centre, "call-1", "billing").await;
    centre.hang_up("call-1").await;
    let search = async |agent: &str, text: Option<&str>| {
        let mut workspace = SeatClient::with_origin(centre.channel(1, agent), origin());
        workspace.find_contacts(api::FindContactsRequest { customer: text.map(Into::into) }).await
    };
    let found = async |agent, text| {
        let found = with_retry(async || search(agent, text).await).await;
        found.contacts.into_iter().map(|found| found.contact).collect::<Vec<_>>()
    };
    let by_number = async || Some(found("anna", Some("+380 44 123 45 67")).await);
    let by_number = async || by_number().await.filter(|found| !found.is_empty());
    assert_eq!(wait_for("the closed contact", by_number).await, ["call-1"]);
    assert_eq!(found("anna", Some("4567")).await, ["call-1"]);
    assert_eq!(found("anna", Some("9999")).await, [""; 0]);
    assert_eq!(found("anna", None).await, [""; 0], "Anna did not handle the contact");
    for text in ["+380441234567", "4567"] {
        assert_eq!(found("iryna", Some(text)).await, [""; 0], "Iryna does not serve the queue");
    }
    for invalid in ["", "45", "+ - +", &"4".repeat(201)] {
        let rejected = search("anna", Some(invalid)).await.unwrap_err();
        assert_eq!(rejected.code(), Code::InvalidArgument, "{invalid}");
    }

    let iryna = SeatClient::with_origin(centre.channel(1, "iryna"), origin());
    let request = api::ListOwnQueuesRequest {};
    let own = with_retry(async || iryna.clone().list_own_queues(request).await).await;
    let summary = |own: api::OwnQueues| {
        let statuses = own.queues.into_iter().filter_map(|queue| queue.status);
        statuses.map(|it| (it.id, it.waiting, it.needs_you)).collect::<Vec<_>>()
    };
    assert_eq!(summary(own), [("loans".to_owned(), 0, false)]);

    // Iryna is the queue's only agent, and is not ready.
    centre.cluster.wait_serving(1).await;
    let log_in = AgentCommand::LogIn { agent: AgentId::new("iryna").unwrap(), node: NodeId(1) };
    centre.submit(1, "iryna", log_in).await;
    arrive(&centre, "call-2", "loans").await;
    wait_for("that the queue needs Iryna", async || {
        let own = with_retry(async || iryna.clone().list_own_queues(request).await).await;
        (summary(own) == [("loans".to_owned(), 1, true)]).then_some(())
    })
    .await;
}

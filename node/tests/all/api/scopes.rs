//! Access control for users whose scope covers only part of the centre.

use std::fmt::Debug;

use acd::command::{ConfigCommand, ContactCommand, WorkCommand};
use acd::ids::{ContactId, OfferToken, PrincipalId, QueueId};
use acd::roles::Role;
use acd::scope::Scope;
use futures::StreamExt;
use proto::api::v1 as api;
use proto::api::v1::boards_client::BoardsClient;
use proto::api::v1::follow_request::{AgentWindow, ContactWindow, Rows};
use proto::api::v1::history_client::HistoryClient;
use proto::api::v1::watch_request::{Filter, Kind};
use proto::api::v1::watch_response::News;
use proto::stored::v1::submission;
use tonic::Code;

use super::centre::*;
use crate::common::*;

/// Restricts the scope of `who` to the `loans` queue.
async fn limit(centre: &TestCentre, who: &str) {
    let queues = vec![QueueId::new("loans").unwrap()];
    limit_to(centre, who, Scope { queues, ..Scope::default() }).await;
}

/// Restricts the scope of `who` to one site.
async fn limit_to_site(centre: &TestCentre, who: &str, site_name: &str) {
    limit_to(centre, who, Scope { sites: vec![site(site_name)], ..Scope::default() }).await;
}

async fn limit_to(centre: &TestCentre, who: &str, scope: Scope) {
    let principal = PrincipalId::new(who).unwrap();
    centre.configure(ConfigCommand::PutScope { principal, scope, expected: None }).await;
    centre.cluster.assert_converged().await;
}

/// Asserts that a response has data about the `loans` queue and none about the `billing` queue.
fn assert_only_loans(response: &impl Debug) {
    let text = format!("{response:?}");
    assert!(
        text.contains("loans") || text.contains("iryna"),
        "nothing in scope is reported: {text}"
    );
    assert_no_billing(response);
}

fn assert_no_billing(answer: &impl Debug) {
    let text = format!("{answer:?}");
    for other in ["billing", "anna", "bohdan"] {
        assert!(!text.contains(other), "{other} is disclosed: {text}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn queue_scope_hides_other_queues_from_reads() {
    let centre = TestCentre::open("").await;
    limit(&centre, "vera").await;
    for queue in ["billing", "loans"] {
        let closed = format!("{queue}-closed");
        centre.enqueue(&closed, queue).await;
        centre.hang_up(&closed).await;
        centre.enqueue(&format!("{queue}-live"), queue).await;
    }
    centre.cluster.assert_converged().await;
    let reads = || centre.reads(1, "vera");

    assert_only_loans(
        &with_retry(async || reads().list_queues(api::ListQueuesRequest::default()).await).await,
    );
    assert_only_loans(
        &with_retry(async || reads().list_agents(api::ListAgentsRequest::default()).await).await,
    );
    assert_only_loans(
        &with_retry(async || reads().list_contacts(api::ListContactsRequest::default()).await)
            .await,
    );
    assert_only_loans(
        &with_retry(async || reads().list_records(api::ListRecordsRequest::default()).await).await,
    );
    assert_no_billing(
        &with_retry(async || reads().get_cluster(api::GetClusterRequest::default()).await).await,
    );
    assert_no_billing(
        &with_retry(async || reads().get_rules(api::GetRulesRequest::default()).await).await,
    );
    for subject in [api::ReportSubject::Queues, api::ReportSubject::Agents] {
        let from_ms = centre.cluster.node(1).now().0 - 3_600_000;
        let subject = subject.into();
        let request = api::GetReportRequest { subject, from_ms, ..Default::default() };
        assert_no_billing(&with_retry(async || reads().get_report(request).await).await);
    }

    for (contact, is_visible) in [
        ("loans-live", true),
        ("loans-closed", true),
        ("billing-live", false),
        ("billing-closed", false),
    ] {
        let request = api::GetContactRequest { linearizable: false, contact: contact.to_owned() };
        match reads().get_contact(request).await {
            Ok(response) => assert!(is_visible, "{response:?}"),
            Err(status) => assert!(!is_visible && status.code() == Code::NotFound, "{status:?}"),
        }
    }
    let explain = |contact: &str| api::ExplainContactRequest {
        linearizable: false,
        contact: contact.to_owned(),
    };
    assert_only_loans(&reads().explain_contact(explain("loans-live")).await.unwrap());
    let refused = reads().explain_contact(explain("billing-live")).await.unwrap_err();
    assert_eq!(refused.code(), Code::NotFound);
    let agent = |agent: &str| api::GetAgentRequest { linearizable: false, agent: agent.to_owned() };
    assert_only_loans(&reads().get_agent(agent("iryna")).await.unwrap());
    assert_eq!(reads().get_agent(agent("anna")).await.unwrap_err().code(), Code::NotFound);

    // Centre-wide reads are denied.
    let refused = denied(reads().get_configuration(api::GetConfigurationRequest::default())).await;
    assert!(refused.ends_with("vera is limited to a part of it"), "{refused}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn wallboard_reads_statistics_but_no_customer_data() {
    let centre = TestCentre::open("").await;
    centre.cluster.grant("lobby", &[Role::Wallboard], None).await;
    centre.log_in(1, "iryna").await;
    centre.enqueue("call", "loans").await;
    centre.accept_and_connect("iryna", "call").await;
    centre.cluster.assert_converged().await;
    let reads = || centre.reads(1, "lobby");
    let queues = reads().list_queues(api::ListQueuesRequest::default()).await.unwrap();
    assert!(queues.into_inner().queues.iter().any(|queue| queue.connected == 1));
    reads().get_cluster(api::GetClusterRequest::default()).await.unwrap();
    let agents = reads().list_agents(api::ListAgentsRequest::default()).await.unwrap();
    let is_talking = |agent: &&api::AgentStatus| agent.doing == "talking";
    let iryna = agents
        .into_inner()
        .agents
        .iter()
        .find(is_talking)
        .cloned()
        .expect("the agent is in a call");
    assert!(iryna.work.is_empty() && iryna.metrics.is_none() && iryna.phone.is_none(), "{iryna:?}");
    denied(reads().list_contacts(api::ListContactsRequest::default())).await;
    denied(reads().list_records(api::ListRecordsRequest::default())).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn queue_scope_hides_other_queues_from_streams() {
    let centre = TestCentre::open("").await;
    limit(&centre, "vera").await;
    let list =
        async || centre.reads(1, "vera").list_queues(api::ListQueuesRequest::default()).await;
    let after = with_retry(list).await.freshness.unwrap().token;
    for queue in ["billing", "loans"] {
        let closed = format!("{queue}-closed");
        centre.enqueue(&closed, queue).await;
        centre.hang_up(&closed).await;
        centre.enqueue(&format!("{queue}-live"), queue).await;
    }
    centre.cluster.assert_converged().await;

    let watch = api::WatchRequest { after, filter: None };
    let mut watch = centre.watches(1, "vera").watch(watch).await.unwrap().into_inner();
    loop {
        let message = tokio::time::timeout(TEST_TIMEOUT, watch.message()).await.unwrap();
        let news = message.unwrap().unwrap().news.unwrap();
        assert_no_billing(&news);
        assert!(!matches!(news, News::Ended(_)), "{news:?}");
        if format!("{news:?}").contains("loans-live") {
            break;
        }
    }

    let queue = "loans".to_owned();
    for rows in [
        Rows::Agents(AgentWindow { size: 100, ..AgentWindow::default() }),
        Rows::Contacts(ContactWindow { queue, size: 100, ..ContactWindow::default() }),
    ] {
        let follow_request = api::FollowRequest { rows: Some(rows), ..Default::default() };
        let follow_request =
            futures::stream::iter([follow_request]).chain(futures::stream::pending());
        let mut boards = BoardsClient::with_origin(centre.channel(1, "vera"), origin());
        let mut dashboard = boards.follow(follow_request).await.unwrap().into_inner();
        let answer = tokio::time::timeout(TEST_TIMEOUT, dashboard.message()).await.unwrap();
        assert_only_loans(&answer.unwrap().unwrap());
    }

    let mut history = HistoryClient::with_origin(centre.channel(1, "vera"), origin());
    let events = api::ListEventsRequest { to_ms: u64::MAX, size: 100, ..Default::default() };
    assert_only_loans(&history.list_events(events).await.unwrap());
    let screen = wait_for("a screen is kept", async || {
        let at_ms = centre.cluster.node(1).now().0;
        let response = history.clone().get_screen(api::GetScreenRequest { at_ms }).await;
        // Snapshots that predate the queues list no queues.
        response.unwrap().into_inner().screen.filter(|screen| !screen.queues.is_empty())
    });
    assert_only_loans(&screen.await);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn queue_scope_rejects_commands_for_other_queues() {
    let centre = TestCentre::open("").await;
    limit(&centre, "sasha").await;
    centre.enqueue("ours", "loans").await;
    centre.enqueue("theirs", "billing").await;
    let remove = |contact: &str| {
        let contact = ContactId::new(contact).unwrap();
        let submission::Command::Contact(command) =
            stored_command(ContactCommand::Remove { contact })
        else {
            panic!()
        };
        let (request, command) = (Some(request()), Some(command));
        api::SteerContactRequest { request, reason: None, command }
    };
    let mut sasha = centre.administration(1, "sasha");
    assert_eq!(refused(sasha.steer_contact(remove("theirs"))).await.1, "out-of-scope");
    let in_scope = remove("ours");
    retry_until_committed(async || sasha.clone().steer_contact(in_scope.clone()).await).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn agent_statistics_exclude_queues_outside_scope() {
    let centre = TestCentre::open("").await;
    centre.log_in(1, "iryna").await;
    centre.enqueue("call", "loans").await;
    centre.accept_and_connect("iryna", "call").await;
    let (contact, token) =
        (ContactId::new("call").unwrap(), OfferToken(centre.wait_offer_token("call").await));
    centre.hang_up("call").await;
    let done = WorkCommand::Complete { contact, token, disposition: None, resolved: None };
    centre.submit(1, "iryna", done).await;
    for is_leader in [false, true] {
        match is_leader {
            true => limit_to_site(&centre, "vera", "dnipro").await,
            false => limit(&centre, "vera").await,
        }
        let reads = || centre.reads(1, "vera");
        let agent = api::GetAgentRequest { linearizable: false, agent: "iryna".to_owned() };
        let agent = reads().get_agent(agent).await.unwrap().into_inner().agent.unwrap();
        assert_eq!(agent.metrics.is_some(), is_leader);
        let from_ms = centre.cluster.node(1).now().0 - 3_600_000;
        let subject = api::ReportSubject::Agents.into();
        let request = api::GetReportRequest { subject, from_ms, ..Default::default() };
        let report = with_retry(async || reads().get_report(request).await).await;
        let has_counted = report.rows.iter().any(|row| row.contacts.is_some());
        assert_eq!((has_counted, report.rows.is_empty()), (is_leader, !is_leader), "{report:?}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn site_scope_allows_drill_down_to_contacts() {
    let centre = TestCentre::open("").await;
    limit_to_site(&centre, "vera", "kyiv").await;
    // The call arrives at Kyiv and is abandoned.
    centre.enqueue("call", "loans").await;
    centre.hang_up("call").await;
    centre.cluster.assert_converged().await;
    let from_ms = centre.cluster.node(1).now().0 - 3_600_000;
    let subject = api::ReportSubject::Sites.into();
    let request = api::GetReportRequest { subject, from_ms, ..Default::default() };
    let reads = || centre.reads(1, "vera");
    let report = with_retry(async || reads().get_report(request).await).await;
    assert_eq!(report.rows[0].contacts.as_ref().unwrap().offered, 1);
    let request = api::ListRecordsRequest {
        site: Some("kyiv".to_owned()),
        from_ms,
        counted_as: Some(api::CountedAs::Offered.into()),
        ..Default::default()
    };
    let matching = with_retry(async || reads().list_records(request.clone()).await).await;
    assert_eq!(matching.contacts.len(), 1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn contact_moved_out_of_scope_remains_readable() {
    let centre = TestCentre::open("").await;
    limit(&centre, "vera").await;
    centre.enqueue("call", "loans").await;
    let (contact, to) = (ContactId::new("call").unwrap(), QueueId::new("billing").unwrap());
    centre.submit(1, "sasha", ContactCommand::Move { contact, to }).await;
    assert_eq!(centre.contact("call").await.live.unwrap().queue, "billing");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn recording_of_live_contact_outside_scope_is_not_found() {
    let centre = TestCentre::open("").await;
    centre.cluster.grant("lina", &[Role::Listener], None).await;
    limit(&centre, "lina").await;
    let listen = async |contact: &str| {
        centre.enqueue(contact, if contact == "ours" { "loans" } else { "billing" }).await;
        let (id, reference) = (ContactId::new(contact).unwrap(), label("kyiv:pbx1-7"));
        let set = ContactCommand::SetRecording { contact: id, reference };
        centre.submit(1, "edge", set).await;
        centre.cluster.assert_converged().await;
        let (contact, phone) = (contact.to_owned(), "202".to_owned());
        let request = Some(request());
        let play_request =
            api::PlayRecordingRequest { request, contact, phone, ..Default::default() };
        refused(centre.administration(1, "lina").play_recording(play_request)).await.1
    };
    assert_eq!(listen("theirs").await, "unknown");
    assert_eq!(listen("ours").await, "reason-missing");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn watch_of_idle_queue_receives_resume_tokens() {
    let centre = TestCentre::open("").await;
    limit(&centre, "vera").await;
    let filter = Some(Filter { kinds: vec![Kind::Contact.into()] });
    let watch = api::WatchRequest { after: None, filter };
    let mut watch = centre.watches(1, "vera").watch(watch).await.unwrap().into_inner();
    let mut next = async || {
        let message = tokio::time::timeout(TEST_TIMEOUT, watch.message()).await.unwrap();
        let message = message.unwrap().unwrap();
        (message.token.unwrap().index, message.news.unwrap())
    };
    let (started, _) = next().await;
    centre.enqueue("call", "billing").await;
    let (index, news) = next().await;
    assert!(index > started, "{index}");
    assert!(matches!(&news, News::Entry(entry) if entry.events.is_empty()), "{news:?}");
}

//! Tests of dashboards, the live views of an operator's console.

use std::time::{Duration, Instant};

use acd::command::{ConfigCommand, TransferTarget, WorkCommand};
use acd::config::{Assignment, Grade, QueueConfig};
use acd::ids::{AgentId, ContactId, OfferToken, PrincipalId, QueueId};
use acd::roles::{Role, Roles};
use acd::time::Millis;
use proto::api::v1 as api;
use proto::api::v1::boards_client::BoardsClient;
use proto::api::v1::follow_request::{AgentWindow, ContactWindow, Rows, Word};
use proto::stored::v1 as stored;
use tokio::sync::mpsc;
use tonic::{Code, Status, Streaming};

use super::centre::*;
use crate::common::*;

/// An open dashboard stream.
struct DashboardStream {
    requests: mpsc::UnboundedSender<api::FollowRequest>,
    responses: Streaming<api::FollowResponse>,
}

impl DashboardStream {
    async fn try_open(
        centre: &TestCentre,
        number: u64,
        who: &str,
        rows: Option<Rows>,
    ) -> Result<Self, Status> {
        let (requests, requested) = mpsc::unbounded_channel();
        requests.send(api::FollowRequest { rows, ..Default::default() }).unwrap();
        let requested = futures::stream::unfold(requested, |mut requested| async {
            Some((requested.recv().await?, requested))
        });
        let mut client = BoardsClient::with_origin(centre.channel(number, who), origin())
            .max_decoding_message_size(32 << 20);
        let responses = client.follow(requested).await?.into_inner();
        Ok(Self { requests, responses })
    }

    async fn open(centre: &TestCentre, number: u64, rows: Option<Rows>) -> Self {
        Self::try_open(centre, number, "vera", rows).await.unwrap()
    }

    fn send(&self, request: api::FollowRequest) {
        self.requests.send(request).unwrap();
    }

    fn select_rows(&self, rows: Rows) {
        self.send(api::FollowRequest { rows: Some(rows), ..Default::default() });
    }

    async fn try_next(&mut self) -> Result<api::FollowResponse, Status> {
        let answer = tokio::time::timeout(TEST_TIMEOUT, self.responses.message()).await.unwrap();
        answer.map(|answer| answer.expect("the operation continues"))
    }

    async fn next(&mut self) -> api::FollowResponse {
        self.try_next().await.unwrap()
    }

    /// Waits for the stream to end and returns its status.
    async fn wait_end(&mut self) -> Status {
        let ended = async {
            loop {
                if let Err(status) = self.try_next().await {
                    return status;
                }
            }
        };
        tokio::time::timeout(TEST_TIMEOUT, ended).await.unwrap()
    }

    /// Returns the first response that satisfies `condition`.
    async fn wait_until(
        &mut self,
        condition: impl Fn(&api::FollowResponse) -> bool,
    ) -> api::FollowResponse {
        let found = async {
            loop {
                let answer = self.next().await;
                if condition(&answer) {
                    return answer;
                }
            }
        };
        tokio::time::timeout(TEST_TIMEOUT, found).await.unwrap()
    }

    /// Requests a window of the agent list once the node has caught up. Returns the agents' ids,
    /// the total number of agents, and the number before the window.
    async fn agents(&mut self, window: AgentWindow) -> (Vec<String>, u64, u64) {
        // A response to the previous request may be in flight, so first request something
        // distinguishable.
        self.select_rows(Rows::Contacts(waiting("none")));
        self.wait_until(|answer| answer.agents.is_empty() && answer.total == 0).await;
        self.select_rows(Rows::Agents(window));
        let answer = self.wait_until(|answer| answer.total > 0).await;
        let id = |agent: &api::AgentStatus| agent.config.as_ref().unwrap().id.clone();
        (answer.agents.iter().map(id).collect(), answer.total, answer.skipped)
    }
}

/// Summarises the fields of a dashboard update whose changes are sent immediately, bypassing the
/// rate limit.
fn urgent_fields(response: &api::FollowResponse) -> String {
    let freshness = response.freshness.as_ref().unwrap();
    let cluster = response.cluster.as_ref().unwrap();
    let alarms: Vec<_> = cluster.alarms.iter().map(|alarm| (&alarm.id, alarm.critical)).collect();
    let sites: Vec<_> = cluster.sites.iter().map(|site| (&site.state, site.silent)).collect();
    format!("{:?}", (freshness.part, freshness.term, freshness.leader, alarms, sites))
}

fn waiting(queue: &str) -> ContactWindow {
    ContactWindow { queue: queue.to_owned(), ..ContactWindow::default() }
}

fn waiting_in(answer: &api::FollowResponse, queue: &str) -> u32 {
    let id = |queue: &api::QueueStatus| queue.config.as_ref().unwrap().id.clone();
    answer.queues.iter().find(|status| id(status) == queue).unwrap().waiting
}

fn contact_ids(answer: &api::FollowResponse) -> Vec<&str> {
    answer.contacts.iter().map(|row| &*row.contact.as_ref().unwrap().id).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn dashboard_sends_initial_state_then_updates() {
    let centre = TestCentre::open("").await;
    centre.cluster.assert_converged().await;
    let mut dashboard = DashboardStream::open(&centre, 2, None).await;
    let first = dashboard.next().await;
    let viewer = first.viewer.as_ref().unwrap();
    assert_eq!((&*viewer.principal, &*viewer.roles), ("vera", &[stored::Role::Viewer.into()][..]));
    let cluster = first.cluster.as_ref().unwrap();
    assert_eq!((cluster.nodes.len(), cluster.sites.len(), first.queues.len()), (3, 3, 2));
    assert_eq!(
        (first.agents.len(), first.contacts.len(), first.total),
        (0, 0, 0),
        "no rows were requested"
    );
    assert_eq!(first.freshness.as_ref().unwrap().node, 2);
    assert_eq!(waiting_in(&first, "loans"), 0);

    centre.enqueue("c1", "loans").await;
    let changed = dashboard.wait_until(|answer| waiting_in(answer, "loans") == 1).await;
    // All parts of a response reflect the same point in time.
    assert_eq!(changed.cluster.as_ref().unwrap().contacts, 1);
    assert!(changed.freshness.unwrap().applied > first.freshness.unwrap().applied);

    // Each node reports its own vitals, and every node learns them.
    let is_known = |node: &api::NodeStatus| {
        node.disk_size > 0
            && node.disk_free <= node.disk_size
            && node.certificate_until_ms.is_some()
    };
    dashboard
        .wait_until(|answer| answer.cluster.as_ref().unwrap().nodes.iter().all(is_known))
        .await;

    // The dashboard resends even without a change, because the age of peers' reports grows.
    let (before, after) = (dashboard.next().await, dashboard.next().await);
    let last_seen = |answer: &api::FollowResponse| answer.freshness.as_ref().unwrap().age_ms;
    assert!(last_seen(&before).is_some() && last_seen(&after).is_some());

    // A client that closes its request stream still gets responses.
    let DashboardStream { requests, mut responses } = dashboard;
    drop(requests);
    assert!(responses.message().await.unwrap().is_some());
    assert!(responses.message().await.unwrap().is_some());

    // The node stops.
    let mut last = DashboardStream::open(&centre, 2, None).await;
    last.next().await;
    centre.cluster.node(2).state().close();
    let status = last.wait_end().await;
    assert_eq!(status.code(), Code::Unavailable, "{status}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn agents_are_paged_filtered_and_sorted() {
    let centre = TestCentre::open("").await;
    // In addition to anna (kyiv), bohdan (lviv) and iryna (dnipro).
    for (id, name) in [("vira", "Alla"), ("zoya", "Зоя")] {
        centre.configure(put_agent(id, name, "lviv", &["loans"])).await;
    }
    centre.log_in(1, "bohdan").await;
    centre.log_in(2, "anna").await;
    centre.enqueue("call-1", "billing").await;
    // The longest-idle agent gets the call.
    centre.accept_and_connect("bohdan", "call-1").await;
    centre.cluster.assert_converged().await;

    let mut dashboard = DashboardStream::open(&centre, 3, None).await;
    let all = AgentWindow::default;
    let by = |order: api::AgentOrder| AgentWindow { order: order.into(), ..all() };
    let with = |text: &str, means: &[&str]| {
        let means = means.iter().map(|word| (*word).to_owned()).collect();
        AgentWindow { words: vec![Word { text: text.into(), means }], ..all() }
    };
    use api::AgentOrder::{Contacts, Name, Presence, Since, Site};
    for (window, ids) in [
        (all(), vec!["anna", "bohdan", "iryna", "vira", "zoya"]),
        (
            AgentWindow { descending: true, ..all() },
            vec!["zoya", "vira", "iryna", "bohdan", "anna"],
        ),
        // Cyrillic names sort before Latin ones.
        (by(Name), vec!["anna", "zoya", "vira", "bohdan", "iryna"]),
        // By work site, although bohdan's session is in kyiv, and anna's in lviv.
        (by(Site), vec!["iryna", "anna", "bohdan", "vira", "zoya"]),
        // Agents in conversation sort before available ones.
        (by(Presence), vec!["bohdan", "anna", "iryna", "vira", "zoya"]),
        (
            AgentWindow { descending: true, presence: Some("ready".into()), ..by(Presence) },
            vec!["anna", "bohdan"],
        ),
        (by(Contacts), vec!["bohdan", "anna", "iryna", "vira", "zoya"]),
        (AgentWindow { queue: Some("loans".into()), ..all() }, vec!["iryna", "vira", "zoya"]),
        (AgentWindow { site: Some("lviv".into()), ..all() }, vec!["bohdan", "vira", "zoya"]),
        (AgentWindow { presence: Some("ready".into()), ..all() }, vec!["anna", "bohdan"]),
        (AgentWindow { doing: Some("ready".into()), ..all() }, vec!["anna"]),
        (AgentWindow { doing: Some("talking".into()), ..all() }, vec!["bohdan"]),
        (AgentWindow { text: "ЗО".into(), ..all() }, vec!["zoya"]),
        // Search by displayed text: a site, a queue, a transliterated name, or a state in another
        // language.
        (with("lviv", &[]), vec!["bohdan", "vira", "zoya"]),
        (with("loan", &[]), vec!["iryna", "vira", "zoya"]),
        (with("алла", &[]), vec!["vira"]),
        (with("розмовляє", &["talking"]), vec!["bohdan"]),
    ] {
        let count = ids.len() as u64;
        assert_eq!(
            dashboard.agents(window.clone()).await,
            (to_strings(&ids), count, 0),
            "{window:?}"
        );
    }
    let (since, ..) = dashboard.agents(by(Since)).await;
    assert_eq!(
        since.iter().position(|id| id == "iryna"),
        Some(0),
        "the agent has been inactive since the start"
    );

    // Pagination, including a page past the end.
    let part = |skip, size| AgentWindow { skip, size, ..all() };
    assert_eq!(dashboard.agents(part(1, 2)).await, (to_strings(&["bohdan", "iryna"]), 5, 1));
    assert_eq!(dashboard.agents(part(4, 2)).await, (to_strings(&["zoya"]), 5, 4));
    assert_eq!(dashboard.agents(part(40, 2)).await, (to_strings(&["vira", "zoya"]), 5, 3));

    // An agent is temporarily moved to other queues.
    let (agent, home_site) = (AgentId::new("vira").unwrap(), None);
    let queues =
        vec![Assignment { queue: QueueId::new("billing").unwrap(), grade: Grade::new(1).unwrap() }];
    let duration = Some(Millis::hours(1));
    let moved = ConfigCommand::MoveAgent { agent, queues, home_site, duration, expected: None };
    centre.configure(moved).await;
    centre.cluster.assert_converged().await;
    let moved = AgentWindow { moved: true, ..all() };
    assert_eq!(dashboard.agents(moved).await, (to_strings(&["vira"]), 1, 0));
    let next = AgentWindow { newer_order: api::AgentOrder::Moved.into(), size: 2, ..all() };
    assert_eq!(dashboard.agents(next).await, (to_strings(&["vira", "anna"]), 5, 0));

    // Agents with missed calls (RONA) today sort first.
    let (loans, offer_timeout) = (QueueId::new("loans").unwrap(), Millis::seconds(1));
    let config = QueueConfig { offer_timeout, ..QueueConfig::new(loans, label("loans")) };
    centre.configure(ConfigCommand::PutQueue { config, expected: None }).await;
    centre.log_in(3, "zoya").await;
    centre.enqueue("loan-1", "loans").await;
    let newer_order = api::AgentOrder::LetRing.into();
    dashboard.select_rows(Rows::Agents(AgentWindow { newer_order, size: 2, ..all() }));
    let let_ring = |agent: &api::AgentStatus| {
        let today = agent.metrics.as_ref().and_then(|metrics| metrics.today.as_ref());
        (agent.config.as_ref().unwrap().id.clone(), today.map_or(0, |today| today.rona))
    };
    let expected = [("zoya".to_owned(), 1), ("anna".to_owned(), 0)];
    dashboard.wait_until(|answer| answer.agents.iter().map(let_ring).eq(expected.clone())).await;

    // Filter by agents who are taking too long.
    dashboard.select_rows(Rows::Agents(with("довго", &["long"])));
    let config = QueueConfig::new(QueueId::new("billing").unwrap(), label("billing"));
    let config = QueueConfig { wrap_up: Millis::hours(1), ..config };
    centre.configure(ConfigCommand::PutQueue { config: config.clone(), expected: None }).await;
    centre.hang_up("call-1").await;
    dashboard.wait_until(|answer| answer.agents.is_empty()).await;
    // A wrap-up in progress keeps its deadline, which is far beyond the new limit.
    let config = QueueConfig { wrap_up: Millis::seconds(1), ..config };
    centre.configure(ConfigCommand::PutQueue { config, expected: None }).await;
    let long = dashboard.wait_until(|answer| answer.total == 1).await.agents.remove(0);
    assert_eq!(long.config.unwrap().id, "bohdan");
    assert_eq!(long.long_from_ms, Some(long.doing_since_ms + 750));

    // An invalid window ends the stream.
    dashboard.select_rows(Rows::Agents(part(0, 1_001)));
    let refused = dashboard.wait_end().await;
    assert_eq!(refused.code(), Code::InvalidArgument, "{refused}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn contacts_are_listed_by_position_with_wait_reasons() {
    let centre = TestCentre::open("").await;
    let billing = QueueId::new("billing").unwrap();
    let config =
        QueueConfig { cool_down: Millis::hours(1), ..QueueConfig::new(billing, label("billing")) };
    centre.configure(ConfigCommand::PutQueue { config, expected: None }).await;
    centre.log_in(1, "anna").await;
    centre.enqueue("call-1", "billing").await;
    centre.accept_and_connect("anna", "call-1").await;
    // Bohdan declines this call and is then offered others.
    centre.log_in(2, "bohdan").await;
    centre.enqueue("call-2", "billing").await;
    let offer = OfferToken(centre.wait_offer_token("call-2").await);
    let contact = ContactId::new("call-2").unwrap();
    centre.submit(1, "bohdan", WorkCommand::Decline { contact, token: offer }).await;
    // A consultation does not count as a waiting contact.
    let token = OfferToken(centre.wait_offer_token("call-1").await);
    let (contact, consult) = (ContactId::new("call-1").unwrap(), ContactId::new("ask").unwrap());
    let to = TransferTarget::Queue(QueueId::new("loans").unwrap());
    centre.submit(1, "anna", WorkCommand::Consult { contact, token, consult, to }).await;
    for n in 1..=5 {
        centre.enqueue(&format!("loan-{n}"), "loans").await;
    }
    centre.cluster.assert_converged().await;

    let explained = async |id: &str| {
        let request = api::ExplainContactRequest { contact: id.to_owned(), linearizable: true };
        let reads = centre.reads(1, "vera");
        let response =
            with_retry(async || reads.clone().explain_contact(request.clone()).await).await;
        assert!(!response.excluded.is_empty(), "{id} is waiting");
        response.excluded
    };
    let mut dashboard =
        DashboardStream::open(&centre, 3, Some(Rows::Contacts(waiting("billing")))).await;
    let cooling_down = explained("call-2").await;
    assert!(cooling_down.iter().any(|rule| rule.rule == "cooling-down"), "{cooling_down:?}");
    let response = dashboard.wait_until(|answer| contact_ids(answer) == ["call-2"]).await;
    assert_eq!((response.total, &response.contacts[0].excluded), (1, &cooling_down));

    let loans = |window| Rows::Contacts(ContactWindow { queue: "loans".into(), ..window });
    dashboard.select_rows(loans(ContactWindow { skip: 1, size: 3, ..ContactWindow::default() }));
    // The node computes the reasons once a second.
    let is_explained = |answer: &api::FollowResponse| {
        answer.contacts.iter().all(|contact| !contact.excluded.is_empty())
    };
    let page = ["loan-2", "loan-3", "loan-4"];
    let response =
        dashboard.wait_until(|answer| contact_ids(answer) == page && is_explained(answer)).await;
    assert_eq!((response.total, response.skipped), (5, 1));
    for (id, row) in page.into_iter().zip(&response.contacts) {
        assert_eq!(row.excluded, explained(id).await, "{id}");
    }
    dashboard.select_rows(loans(ContactWindow { text: "AN-5".into(), ..ContactWindow::default() }));
    let response = dashboard.wait_until(|answer| contact_ids(answer) == ["loan-5"]).await;
    assert_eq!(response.total, 1);
    let order = api::ContactOrder::Id.into();
    dashboard.select_rows(loans(ContactWindow {
        order,
        descending: true,
        size: 2,
        ..Default::default()
    }));
    let response = dashboard.wait_until(|answer| contact_ids(answer) == ["loan-5", "loan-4"]).await;
    assert_eq!(response.contacts.iter().map(|row| row.place).collect::<Vec<_>>(), [5, 4]);
    // Filter by wait reason.
    let why = |queue: &str, means: &str| {
        let words = vec![Word { text: "чому".into(), means: vec![means.into()] }];
        Rows::Contacts(ContactWindow { words, ..waiting(queue) })
    };
    for (queue, means, total) in [
        ("billing", "cooling-down", 1),
        ("billing", "nobody", 0),
        ("loans", "nobody", 5),
        ("loans", "cooling-down", 0),
    ] {
        dashboard.select_rows(why(queue, means));
        dashboard.wait_until(|answer| answer.total == total).await;
    }
    // A missing or deleted queue has no contacts.
    dashboard.select_rows(Rows::Contacts(waiting("cards")));
    dashboard.wait_until(|answer| answer.contacts.is_empty() && answer.total == 0).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn dashboard_updates_are_rate_limited() {
    let centre = TestCentre::open("").await;
    // Responses accumulate from when the first dashboard is opened.
    let started_at = Instant::now();
    let mut boards = [
        DashboardStream::open(&centre, 1, None).await,
        DashboardStream::open(&centre, 2, None).await,
        DashboardStream::open(&centre, 3, None).await,
    ];
    boards[2].send(api::FollowRequest { patient: true, ..Default::default() });
    let end = Instant::now() + Duration::from_secs(2);
    let calls = async {
        let mut calls = 0;
        while Instant::now() < end {
            let id = format!("call-{calls}");
            centre.enqueue(&id, "loans").await;
            centre.hang_up(&id).await;
            calls += 1;
        }
        calls
    };
    let response = async |dashboard: &mut DashboardStream, is_requested: bool| {
        let (mut answers, mut before) = (0, String::new());
        while Instant::now() < end {
            let urgent = urgent_fields(&dashboard.next().await);
            // On a busy machine, a site may briefly be suspect.
            answers += u32::from(urgent == before);
            before = urgent;
            // Simulate an operator holding a key down.
            for skip in (0..10).filter(|_| is_requested) {
                dashboard.select_rows(Rows::Agents(AgentWindow { skip, ..AgentWindow::default() }));
            }
        }
        (answers, started_at.elapsed().as_secs_f64())
    };
    let [quiet, busy, patient] = &mut boards;
    let (calls, (answers, seconds), (requested, asked_seconds), (few, few_seconds)) = futures::join!(
        calls,
        response(quiet, false),
        response(busy, true),
        response(patient, false)
    );
    assert!(calls > 0 && answers > 0);
    assert!(f64::from(answers) <= 4.0 * seconds + 2.0, "{answers} responses in {seconds} s");
    assert!(f64::from(requested) <= 10.0 * asked_seconds + 2.0, "{requested} in {asked_seconds} s");
    assert!(f64::from(few) <= few_seconds + 2.0, "{few} in {few_seconds} s");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn dashboard_ends_when_role_is_revoked() {
    let centre = TestCentre::open("").await;
    centre.cluster.assert_converged().await;
    let unauthorised = DashboardStream::try_open(&centre, 2, "edge", None).await.err().unwrap();
    assert_eq!(unauthorised.code(), Code::PermissionDenied, "{unauthorised}");
    let mut dashboard = DashboardStream::open(&centre, 2, None).await;
    dashboard.next().await;
    let (principal, roles) = (PrincipalId::new("vera").unwrap(), Roles::of(&[Role::Ingress]));
    let now = ConfigCommand::PutPrincipal { principal, roles, site: None, expected: None };
    centre.configure(now).await;
    let status = dashboard.wait_end().await;
    assert_eq!(status.code(), Code::PermissionDenied, "{status}");
    assert!(status.message().contains("vera has ingress"), "{status}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn dashboards_per_node_are_limited() {
    let centre = TestCentre::open("").await;
    centre.cluster.assert_converged().await;
    let mut boards = Vec::new();
    for _ in 0..64 {
        boards.push(DashboardStream::open(&centre, 1, None).await);
    }
    let refused = DashboardStream::try_open(&centre, 1, "vera", None).await.err().unwrap();
    assert_eq!(refused.code(), Code::Unavailable, "{refused}");
    assert!(refused.message().contains("64 dashboard streams"), "{refused}");
    DashboardStream::open(&centre, 2, None).await.next().await;
    // Closing a dashboard frees a slot.
    boards.pop();
    let next = async || DashboardStream::try_open(&centre, 1, "vera", None).await.ok();
    wait_for("there is room", next).await.next().await;
}

fn to_strings(ids: &[&str]) -> Vec<String> {
    ids.iter().map(|id| (*id).to_owned()).collect()
}

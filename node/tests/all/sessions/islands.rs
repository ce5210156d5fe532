//! Island mode: a partitioned site serves its own callers, then merges.

use std::fs;
use std::future::pending;
use std::pin::pin;

use acd::command::{DrillCommand, Put, Submission, WorkCommand};
use acd::config::{ReturnMode, SiteConfig, SiteOptions, WholeSite};
use acd::drill::{DrillPlan, Scenario, StopRule};
use acd::event::SiteState;
use acd::ids::{DrillId, OfferToken};
use acd::reply::Verdict;
use acd::text::Attributes;
use futures::future::select;
use node::environment::{SystemClock, WallClock};
use proto::api::v1 as api;
use proto::api::v1::island_status::State;
use proto::api::v1::islands_client::IslandsClient;
use proto::api::v1::reads_client::ReadsClient;
use proto::api::v1::seat_client::SeatClient;
use proto::peer::v1::DrillServiceRequest;
use proto::peer::v1::peer_client::PeerClient;
use stored::{contact_command, work_command};

use super::*;

/// Returns the origin URI that routes gRPC requests to an island.
fn island_origin(island: u64) -> Uri {
    format!("https://{}", proto::island_authority(island)).parse().unwrap()
}

fn islands(cluster: &Cluster, node: u64, who: &str) -> IslandsClient<TestChannel> {
    IslandsClient::with_origin(cluster.channel(node, &cluster.identity(who)), origin())
}

/// Enables island mode (local survivability) for the site `kyiv`.
async fn enable_island_mode(cluster: &Cluster) {
    let mut config = SiteConfig::new(site("kyiv"), label("Kyiv"));
    config.return_mode = ReturnMode::After(Millis(300));
    let options = SiteOptions { island: Some(Millis(10_000)), ..SiteOptions::default() };
    cluster.reply(1, ADMIN, Put::new(WholeSite { config, options })).await;
    cluster.grant(EDGE, &[Role::Ingress, Role::Gateway], Some("kyiv")).await;
    cluster.assert_converged().await;
}

/// Returns a node's island status.
async fn get_island_status(cluster: &Cluster, node: u64) -> api::GetIslandResponse {
    let request = async || {
        let response = islands(cluster, node, ADMIN).get_island(api::GetIslandRequest {}).await;
        Some(response.ok()?.into_inner())
    };
    wait_for("the node tells of islands", request).await
}

fn epoch_of(status: &api::IslandStatus) -> u64 {
    status.island.as_ref().expect("the state is in island mode").epoch
}

/// Returns the island status, or `None` if the node is not yet ready for the request
/// (`FAILED_PRECONDITION` or `UNAVAILABLE`).
fn status_if_due(
    response: Result<tonic::Response<api::IslandStatus>, Status>,
) -> Option<api::IslandStatus> {
    match response {
        Ok(status) => Some(status.into_inner()),
        Err(status) if [Code::FailedPrecondition, Code::Unavailable].contains(&status.code()) => {
            None
        }
        Err(status) => panic!("{status}"),
    }
}

/// Starts island mode on a node as soon as that is allowed, and returns the island's epoch.
async fn start_island(cluster: &Cluster, node: u64) -> u64 {
    start_island_for(cluster, node, EDGE).await
}

async fn start_island_for(cluster: &Cluster, node: u64, ingress: &str) -> u64 {
    let begin = async || {
        let request = api::BeginIslandRequest::default();
        status_if_due(islands(cluster, node, ingress).begin(request).await)
    };
    epoch_of(&wait_for("an island begins", begin).await)
}

/// Returns the reason why a node rejects an ingress's request to start island mode.
async fn refusal(cluster: &Cluster, node: u64) -> String {
    let begin = api::BeginIslandRequest::default();
    let refused = islands(cluster, node, EDGE).begin(begin).await.unwrap_err();
    assert_eq!(refused.code(), Code::FailedPrecondition, "{refused}");
    refused.message().to_owned()
}

/// Ends island mode on a node as soon as that is allowed, and waits until the island has merged
/// into the cluster.
async fn merge_island(cluster: &Cluster, node: u64, epoch: u64) {
    let end = async || {
        let request = api::EndIslandRequest { epoch, ..Default::default() };
        status_if_due(islands(cluster, node, EDGE).end(request).await)
    };
    assert_eq!(wait_for("the island ends", end).await.state(), State::GivenBack);
}

/// Attaches the test ingress to node 1, claiming the calls in `held`. The origin URI `side` selects
/// the cluster or the node's island.
async fn attach_edge(
    cluster: &Cluster,
    side: Uri,
    held: &[(&str, Option<u64>)],
) -> (TestIngress, Vec<Verdict>) {
    attach_to(cluster, (EDGE, 1), side, held).await
}

async fn attach_to(
    cluster: &Cluster,
    (front_end, node): (&str, u64),
    side: Uri,
    held: &[(&str, Option<u64>)],
) -> (TestIngress, Vec<Verdict>) {
    let held = held.iter().map(|&(contact, token)| {
        let contact = contact.to_owned();
        stored::HeldContact { contact, token }
    });
    let first = Report::Attach(Attach { ingress: front_end.to_owned(), held: held.collect() });
    let channel = cluster.channel(node, &cluster.identity(front_end));
    let mut edge = open_ingress_at(side, channel, first).await.unwrap();
    let verdicts = edge.wait_attached().await;
    (edge, verdicts)
}

/// Logs the agent Anna in at node 1 and makes her ready. The origin URI `side` selects the cluster
/// or the node's island.
async fn log_in_anna(cluster: &Cluster, side: Uri) -> (Desktop, Vec<(String, Stage)>) {
    let channel = cluster.channel(1, &cluster.identity("anna"));
    let mut anna = open_desktop_at(side, channel, open("anna")).await.unwrap();
    let (_, items) = anna.opened().await;
    anna.request_ok(Ask::Ready(Ready {})).await;
    (anna, items)
}

/// Returns an enqueue command for a call from a fixed customer number.
fn enqueue_fixed_caller(contact: &str) -> OfContact {
    let attributes = Attributes::default().with_prepended("from", "+380441234567").unwrap();
    let OfContact::Enqueue(call) = enqueue(contact) else { unreachable!() };
    let attributes = attributes.as_bytes().to_vec().into();
    OfContact::Enqueue(stored::Enqueue { attributes, ..call })
}

/// Has the agent Anna accept an offered call, and connects it.
async fn connect(edge: &mut TestIngress, anna: &mut Desktop, contact: &str) -> u64 {
    let token = anna.wait_item(contact, Stage::Offered).await;
    anna.request_ok(accept(contact, token)).await;
    edge.bridge(contact).await;
    anna.wait_item(contact, Stage::Connected).await
}

async fn complete(anna: &mut Desktop, contact: &str, token: u64) {
    let id = || contact.to_owned();
    anna.request_ok(work(OfWork::End(work_command::End { contact: id(), token }))).await;
    anna.wait_item(contact, Stage::WrapUp).await;
    let notes = format!("about {contact}");
    let note = work_command::SetNotes { contact: id(), token, notes };
    anna.request_ok(work(OfWork::SetNotes(note))).await;
    let (disposition, resolved) = (Some("solved".to_owned()), None);
    let complete = work_command::Complete { contact: id(), token, disposition, resolved };
    anna.request_ok(work(OfWork::Complete(complete))).await;
    anna.wait_gone(contact).await;
}

/// Partitions Kyiv from the other sites with a drill.
async fn partition_kyiv(cluster: &Cluster) {
    let is_well = |node: u64| {
        read(cluster, node, |centre| {
            SITES.iter().all(|id| {
                let site = centre.site(&site(id));
                site.is_some_and(|site| site.state == SiteState::Active && !site.silent)
            })
        })
    };
    wait_until("all cities are well", || (1..=3).all(is_well)).await;
    let scenario = Scenario::SiteLoss { site: site("kyiv") };
    let (duration, objective, stop) = (Millis::minutes(30), None, StopRule::default());
    let plan = DrillPlan { scenario, duration, objective, stop, overload: true, test_call: None };
    // The leader may be partitioned before it can reply.
    let request = pin!(async {
        cluster.reply(2, ADMIN, DrillCommand::Isolate { plan, expected: None }).await;
        pending::<()>().await;
    });
    let is_cut_off = || {
        cluster.node(1).fence().active().is_some()
            && read(cluster, 2, |centre| centre.running_drill().is_some())
    };
    select(request, pin!(wait_until("it is cut off", is_cut_off))).await;
}

/// Returns the `incomplete` flags of the contact list, the queue report, an agent's states and the
/// audit log up to `to_ms`.
async fn incomplete_flags(cluster: &Cluster, node: u64, to_ms: Option<u64>) -> [bool; 4] {
    let channel = cluster.channel(node, &cluster.identity(ADMIN));
    let mut reads = ReadsClient::with_origin(channel, origin());
    let from_ms = SystemClock.now_ms() - 7_200_000;
    let contacts = api::ListRecordsRequest { from_ms, to_ms, ..Default::default() };
    let subject = api::ReportSubject::Queues.into();
    let report = api::GetReportRequest { subject, from_ms, to_ms, ..Default::default() };
    let agent = "anna".to_owned();
    let states = api::ListAgentStatesRequest { agent, from_ms, to_ms, ..Default::default() };
    let audit = api::ListAuditRequest { from_ms, to_ms, ..Default::default() };
    [
        reads.list_records(contacts).await.unwrap().into_inner().incomplete,
        reads.get_report(report).await.unwrap().into_inner().incomplete,
        reads.list_agent_states(states).await.unwrap().into_inner().incomplete,
        reads.list_audit(audit).await.unwrap().into_inner().incomplete,
    ]
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn backdated_hang_up_is_listed_in_the_period_of_its_end() {
    let cluster = setup_centre(&[]).await;
    let (mut edge, _) = attach_edge(&cluster, origin(), &[]).await;
    let hang_up = OfContact::HangUp(contact_command::HangUp { contact: "c-1".to_owned() });
    for (tag, command, age_ms) in [(100, enqueue("c-1"), 600_000), (101, hang_up, 500_000)] {
        let request = Some(Report::Command(stored::ContactCommand { command: Some(command) }));
        edge.send(IngressRequest { tag, request, age_ms }).await;
        assert!(committed_or_retry(&edge.wait_outcome(tag).await).is_some());
    }
    let channel = cluster.channel(1, &cluster.identity(ADMIN));
    let to_ms = Some(cluster.node(1).now().0 - 60_000);
    let ask = api::ListRecordsRequest { linearizable: true, to_ms, ..Default::default() };
    let found = ReadsClient::with_origin(channel, origin()).list_records(ask).await.unwrap();
    assert_eq!(found.into_inner().contacts.len(), 1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_a_gateway_backdates_work_on_the_command_stream() {
    const TALK_MS: u64 = 300;
    let cluster = setup_centre(&["anna"]).await;
    let (mut edge, _) = attach_edge(&cluster, origin(), &[]).await;
    let mut anna = log_in(cluster.channel(1, &cluster.identity("anna")), "anna").await;
    let (epoch, _) = anna.opened().await;
    anna.request_ok(Ask::Ready(Ready {})).await;
    for (id, sender, session) in [("c-1", "anna", Some(epoch)), ("c-2", DESK, None)] {
        edge.call(id).await;
        let token = connect(&mut edge, &mut anna, id).await;
        let connected = SystemClock.now_ms();
        wait_until("they have talked", || SystemClock.now_ms() > connected + 2 * TALK_MS).await;
        let contact = ContactId::new(id).unwrap();
        let end = WorkCommand::End { contact, token: OfferToken(token) };
        let end = Submission { session, age: Some(Millis::minutes(1)), ..submission(sender, end) };
        let sender = cluster.identity(sender);
        wait_for("the call ends", async || {
            committed_or_retry(&cluster.submit(1, &sender, &end).await)
        })
        .await;
        let (contact, disposition, resolved) = (id.to_owned(), None, None);
        let complete = work_command::Complete { contact, token, disposition, resolved };
        anna.request_ok(work(OfWork::Complete(complete))).await;
    }
    let channel = cluster.channel(1, &cluster.identity(ADMIN));
    let request = api::ListRecordsRequest { linearizable: true, ..Default::default() };
    let found = ReadsClient::with_origin(channel, origin()).list_records(request).await.unwrap();
    let records = found.into_inner().contacts.into_iter().map(|it| it.record.unwrap());
    let talked: Vec<_> = records.map(|it| (it.contact, it.talk_ms >= TALK_MS)).collect();
    assert_eq!(talked, [("c-1".to_owned(), true), ("c-2".to_owned(), false)]);
}

/// Reports a call that was abandoned just now, after a wait of `age_ms`.
async fn abandon_after(edge: &mut TestIngress, contact: &str, age_ms: u64) {
    let request = Some(Report::Command(stored::ContactCommand { command: Some(enqueue(contact)) }));
    edge.send(IngressRequest { tag: 100, request, age_ms }).await;
    assert!(committed_or_retry(&edge.wait_outcome(100).await).is_some());
    edge.submit_ok(OfContact::HangUp(contact_command::HangUp { contact: contact.to_owned() }))
        .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn drill_measures_an_island_wait_after_an_earlier_longer_one() {
    let cluster = setup_centre(&[]).await;
    enable_island_mode(&cluster).await;
    let (mut edge, _) = attach_edge(&cluster, origin(), &[]).await;
    abandon_after(&mut edge, "c-1", 900_000).await;
    partition_kyiv(&cluster).await;
    let island = start_island(&cluster, 1).await;
    let (mut edge, _) = attach_edge(&cluster, island_origin(island), &[]).await;
    abandon_after(&mut edge, "c-2", 20_000).await;

    let founding = &cluster.bootstrapped.bootstrap;
    let mut request = tonic::Request::new(DrillServiceRequest { drill: 1 });
    for (name, value) in [
        ("quorumcall-cluster", founding.cluster.to_string()),
        ("quorumcall-from", "2".to_owned()),
        ("quorumcall-from-incarnation", format!("{:032x}", founding.members[1].incarnation)),
        ("quorumcall-to-incarnation", format!("{:032x}", founding.members[0].incarnation)),
    ] {
        request.metadata_mut().insert(name, value.parse().unwrap());
    }
    let node_2 = node::identity::Identity::load(&cluster.data(2).join("node.identity")).unwrap();
    let mut peer = PeerClient::with_origin(cluster.channel(1, &node_2), origin());
    let service = peer.drill_service(request).await.unwrap().into_inner();
    assert!((20_000..900_000).contains(&service.longest_wait_ms), "{service:?}");
    assert_eq!(service.longest_wait_queue, QUEUE);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn contact_list_is_incomplete_while_a_hang_up_may_be_unreported() {
    let cluster = setup_centre(&["anna"]).await;
    let (mut edge, _) = attach_edge(&cluster, origin(), &[]).await;
    let command = stored::ContactCommand { command: Some(enqueue("c-1")) };
    edge.send(IngressRequest {
        tag: 100,
        request: Some(Report::Command(command)),
        age_ms: 600_000,
    })
    .await;
    assert!(committed_or_retry(&edge.wait_outcome(100).await).is_some());
    let ago = |ms: u64| Some(SystemClock.now_ms() - ms);
    assert!(!incomplete_flags(&cluster, 1, ago(60_000)).await[0]);

    drop(edge);
    let is_stranded =
        |centre: &acd::Centre| centre.tables().contacts().all(|it| it.stage.word() == "stranded");
    wait_until("the caller is stranded", || read(&cluster, 1, is_stranded)).await;
    assert!(incomplete_flags(&cluster, 1, ago(60_000)).await[0]);
    assert!(!incomplete_flags(&cluster, 1, ago(900_000)).await[0], "before the call began");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn results_are_incomplete_until_the_island_is_merged() {
    let cluster = setup_centre(&["anna"]).await;
    enable_island_mode(&cluster).await;
    let becomes = async |node, to_ms, expected: bool| {
        let condition =
            async || (incomplete_flags(&cluster, node, to_ms).await == [expected; 4]).then_some(());
        wait_for(&format!("node {node} says incomplete = {expected}"), condition).await;
    };
    becomes(2, None, false).await;
    let has_reported = || {
        let status = cluster.node(2).peer_probes().merge_status(1);
        status.is_some_and(|(status, ..)| status.merged_until.is_some())
    };
    wait_until("Kyiv has answered a probe", has_reported).await;

    partition_kyiv(&cluster).await;
    let island = start_island(&cluster, 1).await;
    becomes(2, None, true).await;
    becomes(2, Some(SystemClock.now_ms() - 3_600_000), false).await;

    // The site is back in service, but its island still has the records.
    let (drill, why) = (DrillId(1), label("enough seen"));
    cluster.reply(2, ADMIN, DrillCommand::Abort { drill, why }).await;
    let is_active =
        |centre: &Centre| centre.site(&site("kyiv")).unwrap().state == SiteState::Active;
    wait_until("Kyiv is back", || cluster.node(1).is_serving() && read(&cluster, 2, is_active))
        .await;
    for node in [1, 2] {
        assert_eq!(incomplete_flags(&cluster, node, None).await, [true; 4], "node {node}");
    }

    merge_island(&cluster, 1, island).await;
    for node in [1, 2] {
        becomes(node, None, false).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn partitioned_site_serves_callers_and_merges() {
    let cluster = setup_centre(&["anna"]).await;
    enable_island_mode(&cluster).await;
    let (mut edge, _) = attach_edge(&cluster, origin(), &[]).await;
    edge.submit_ok(enqueue_fixed_caller("c-0")).await;
    let contact = "c-0".to_owned();
    edge.submit_ok(OfContact::HangUp(contact_command::HangUp { contact })).await;
    let (mut anna, _) = log_in_anna(&cluster, origin()).await;
    edge.submit_ok(enqueue_fixed_caller("c-1")).await;
    let first = connect(&mut edge, &mut anna, "c-1").await;
    assert_eq!(refusal(&cluster, 1).await, "this node can still reach a quorum");

    partition_kyiv(&cluster).await;
    let other_node = islands(&cluster, 2, EDGE).get_island(api::GetIslandRequest {}).await;
    let other_node = other_node.expect_err("the ingress cannot reach the other nodes either");
    assert_eq!(other_node.code(), Code::Unavailable, "{other_node}");
    let island = start_island(&cluster, 1).await;
    assert_eq!(start_island(&cluster, 1).await, island, "the island already exists");
    let (mut edge, verdicts) =
        attach_edge(&cluster, island_origin(island), &[("c-1", Some(first))]).await;
    assert_eq!(verdicts, [Verdict::WithAgent(OfferToken(first))]);
    let (mut anna, items) = log_in_anna(&cluster, island_origin(island)).await;
    assert_eq!(items, [("c-1".to_owned(), Stage::Connected)]);
    complete(&mut anna, "c-1", first).await;
    let over = SystemClock.now_ms() + 500;
    edge.submit_ok(enqueue_fixed_caller("c-2")).await;
    let second = connect(&mut edge, &mut anna, "c-2").await;
    let channel = cluster.channel(1, &cluster.identity("anna"));
    let mut workspace = SeatClient::with_origin(channel, island_origin(island));
    let screen_pop = api::GetCardRequest { contact: "c-2".to_owned(), token: second };
    let screen_pop = workspace.get_card(screen_pop).await.unwrap().into_inner();
    assert_eq!(
        screen_pop.past.len(),
        2,
        "one earlier contact and one from the island: {screen_pop:?}"
    );
    let status = get_island_status(&cluster, 1).await.island.expect("the state is in island mode");
    assert_eq!((status.state(), status.contacts, status.agents), (State::Serves, 1, 1));

    let (drill, why) = (DrillId(1), label("enough seen"));
    cluster.reply(2, ADMIN, DrillCommand::Abort { drill, why }).await;
    merge_island(&cluster, 1, island).await;
    edge.read_to_end().await;
    let (mut edge, verdicts) = attach_edge(&cluster, origin(), &[("c-2", Some(second))]).await;
    assert_eq!(verdicts, [Verdict::WithAgent(OfferToken(second))]);
    let (mut anna, items) = log_in_anna(&cluster, origin()).await;
    assert_eq!(items, [("c-2".to_owned(), Stage::Connected)]);
    complete(&mut anna, "c-2", second).await;
    edge.wait_event("c-2", |event| matches!(event, Happened::Closed(_)).then_some(())).await;

    let channel = cluster.channel(3, &cluster.identity(ADMIN));
    let mut reads = ReadsClient::with_origin(channel, origin());
    for (to_ms, expected) in [(Some(over), &["c-0", "c-1"][..]), (None, &["c-0", "c-1", "c-2"])] {
        let request = api::ListRecordsRequest { linearizable: true, to_ms, ..Default::default() };
        let found = reads.list_records(request).await.unwrap().into_inner().contacts;
        let found: Vec<_> = found.into_iter().map(|one| one.record.unwrap()).collect();
        let ids: Vec<_> = found.iter().map(|record| record.contact.as_str()).collect();
        assert_eq!(ids, expected, "each contact is listed in the period in which it ended");
        for record in &found[1..] {
            let recorded = (record.disposition.as_deref(), record.notes.as_deref());
            assert_eq!(recorded, (Some("solved"), Some(&*format!("about {}", record.contact))));
        }
    }
    let dir = cluster.setup(1).config.data.join("island");
    wait_until("its folder is gone", || fs::read_dir(&dir).unwrap().count() == 0).await;
    cluster.assert_converged().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn consecutive_islands_survive_restart_without_loss() {
    let mut cluster = setup_centre(&[]).await;
    enable_island_mode(&cluster).await;
    cluster.stop(2).await;
    cluster.stop(3).await;
    let first = start_island(&cluster, 1).await;
    let (mut edge, _) = attach_edge(&cluster, island_origin(first), &[]).await;
    edge.call("c-1").await;

    // Simulate a crash while another island was being created.
    let dir = cluster.setup(1).config.data.join("island");
    cluster.stop(1).await;
    fs::create_dir(dir.join("new")).unwrap();
    cluster.start(1).await;
    let status = get_island_status(&cluster, 1).await.island.expect("the operation continues");
    assert_eq!((epoch_of(&status), status.state(), status.contacts), (first, State::Serves, 1));
    assert!(!dir.join("new").exists());
    let (_edge, verdicts) = attach_edge(&cluster, island_origin(first), &[("c-1", None)]).await;
    assert_eq!(verdicts, [Verdict::Waiting]);

    let reason = Some("somebody is on the way to the line".to_owned());
    let end = api::EndIslandRequest { epoch: first, request: Some(request()), reason };
    let ended = islands(&cluster, 1, ADMIN).end(end).await.unwrap().into_inner();
    assert_eq!((ended.state(), ended.ended_by.as_deref()), (State::Ended, Some(ADMIN)));
    for is_new in [false, true] {
        if is_new {
            cluster.stop(1).await;
            cluster.start(1).await;
            assert_eq!(
                get_island_status(&cluster, 1).await.island.expect("the value is retained").state(),
                State::Ended
            );
        }
        let why = refusal(&cluster, 1).await;
        assert!(why.starts_with("olena has ended the last island"), "{why}");
    }

    let begin = api::BeginIslandRequest { request: Some(request()), reason: None };
    let second = islands(&cluster, 1, ADMIN).begin(begin).await.unwrap().into_inner();
    let second = epoch_of(&second);
    assert_ne!(second, first);
    let (mut edge, verdicts) = attach_edge(&cluster, island_origin(second), &[("c-1", None)]).await;
    assert_eq!(verdicts, [Verdict::Waiting], "the second island resumes where the first ended");
    edge.call("c-2").await;

    cluster.start(2).await;
    cluster.start(3).await;
    merge_island(&cluster, 1, second).await;
    let given = get_island_status(&cluster, 1).await.given_back;
    assert!(given.len() == 2 && given.iter().all(|island| island.whole), "{given:?}");
    let held = [("c-1", None), ("c-2", None)];
    let (_edge, verdicts) = attach_edge(&cluster, origin(), &held).await;
    assert_eq!(verdicts, [Verdict::Waiting, Verdict::Waiting]);
    wait_until("their folders are gone", || fs::read_dir(&dir).unwrap().count() == 0).await;
    // A retry gets the same response.
    merge_island(&cluster, 1, first).await;
    cluster.assert_converged().await;
}

/// The principal name of Kyiv's second connector.
const OTHER: &str = "other-edge";

/// Sets up a five-node cluster with nodes 1 and 2 in Kyiv, and stops the three nodes at other
/// sites.
async fn two_surviving_nodes() -> Cluster {
    let sites = ["kyiv", "kyiv", "lviv", "lviv", "dnipro"];
    let mut cluster = Cluster::bootstrap_with_options(ClusterOptions {
        sites: &sites,
        ..ClusterOptions::default()
    })
    .await;
    let config = QueueConfig::new(QueueId::new(QUEUE).unwrap(), label("Sales"));
    cluster.reply(1, ADMIN, ConfigCommand::PutQueue { config, expected: None }).await;
    cluster.grant(OTHER, &[Role::Ingress, Role::Gateway], Some("kyiv")).await;
    enable_island_mode(&cluster).await;
    for gone in 3..=5 {
        cluster.stop(gone).await;
    }
    cluster
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn site_with_two_nodes_has_one_island() {
    let cluster = two_surviving_nodes().await;
    start_island(&cluster, 1).await;
    let quorum_message = "this node can still reach a quorum";
    let why = async || Some(refusal(&cluster, 2).await).filter(|why| why != quorum_message);
    let why = wait_for("it does not hear one any more, either", why).await;
    assert_eq!(why, "node 1 is already running in island mode");
    assert_eq!(get_island_status(&cluster, 2).await.island, None);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn island_ends_automatically_after_its_ingress_moves_on() {
    /// Number of test calls made in island mode: enough that merging them needs more batches than
    /// can be in flight at once.
    const CALLS: u32 = 800;
    let mut cluster = two_surviving_nodes().await;
    let first = start_island(&cluster, 1).await;
    let (mut edge, _) = attach_edge(&cluster, island_origin(first), &[]).await;
    edge.call("c-0").await;
    cluster.stop(1).await;
    let second = start_island(&cluster, 2).await;
    let (mut edge, _) = attach_to(&cluster, (EDGE, 2), island_origin(second), &[]).await;
    for number in 0..CALLS {
        edge.call(&format!("c-{number}")).await;
    }
    for back in 3..=5 {
        cluster.start(back).await;
    }
    merge_island(&cluster, 2, second).await;
    let given = read(&cluster, 2, |centre| centre.merge_of(second).cloned()).unwrap();
    assert!(given.live == CALLS && given.next > 8, "{given:?}");

    // No client ends the first island, but it must end, or the site would return to it at the next
    // partition.
    cluster.start(1).await;
    let is_whole = |centre: &acd::Centre| centre.merge_of(first).is_some_and(|it| it.whole);
    wait_until("it has ended", || read(&cluster, 1, is_whole)).await;
    assert_eq!(
        read(&cluster, 1, |centre| centre.counts().0),
        CALLS as usize,
        "each contact appears once"
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn connectors_keep_calls_if_partition_recurs_between_merges() {
    let mut cluster = two_surviving_nodes().await;
    let first = start_island(&cluster, 1).await;
    let (mut edge, _) = attach_edge(&cluster, island_origin(first), &[]).await;
    edge.call("c-1").await;
    let end = api::EndIslandRequest { epoch: first, request: Some(request()), reason: None };
    islands(&cluster, 1, ADMIN).end(end).await.unwrap();
    cluster.stop(1).await;
    let second = start_island_for(&cluster, 2, OTHER).await;
    let (mut other, _) = attach_to(&cluster, (OTHER, 2), island_origin(second), &[]).await;
    other.call("c-2").await;
    for back in 3..=5 {
        cluster.start(back).await;
    }
    merge_island(&cluster, 2, second).await;
    for gone in 3..=5 {
        cluster.stop(gone).await;
    }

    // The nodes can now reach each other, and each connector needs an island that has its call.
    cluster.start(1).await;
    assert_eq!(
        get_island_status(&cluster, 1).await.island.expect("the value is retained").state(),
        State::Ended
    );
    let fourth = start_island_for(&cluster, 2, OTHER).await;
    let (_other, verdicts) =
        attach_to(&cluster, (OTHER, 2), island_origin(fourth), &[("c-2", None)]).await;
    assert_eq!(verdicts, [Verdict::Waiting]);
    let begin = api::BeginIslandRequest { request: Some(request()), reason: None };
    let third = epoch_of(islands(&cluster, 1, ADMIN).begin(begin).await.unwrap().get_ref());
    let (_edge, verdicts) = attach_edge(&cluster, island_origin(third), &[("c-1", None)]).await;
    assert_eq!(verdicts, [Verdict::Waiting]);

    for back in 3..=5 {
        cluster.start(back).await;
    }
    merge_island(&cluster, 2, fourth).await;
    merge_island(&cluster, 1, third).await;
    for (ingress, contact) in [(EDGE, "c-1"), (OTHER, "c-2")] {
        let (_, verdicts) = attach_to(&cluster, (ingress, 1), origin(), &[(contact, None)]).await;
        assert_eq!(verdicts, [Verdict::Waiting], "{contact}");
    }
    assert_eq!(read(&cluster, 1, |centre| centre.counts().0), 2, "each contact appears once");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn hot_desking_on_an_island_needs_the_pin() {
    let cluster = setup_centre(&["anna"]).await;
    enable_island_mode(&cluster).await;
    hot_desks::set_annas_pin(&cluster).await;
    partition_kyiv(&cluster).await;
    let island = island_origin(start_island(&cluster, 1).await);
    assert!(hot_desks::log_in_at_hot_desk(&cluster, island.clone(), None).await.is_none());
    let entered = hot_desks::enter_pin(&cluster, island.clone()).await;
    assert!(hot_desks::log_in_at_hot_desk(&cluster, island, entered).await.is_some());
}

//! Reads: lists, pages, single objects, and their freshness.

use std::collections::BTreeSet;

use acd::command::{AgentCommand, ConfigCommand, Put, TransferTarget, WorkCommand};
use acd::config::{NumberPlan, WholeSettings};
use acd::ids::{AgentId, ContactId, OfferToken, QueueId};
use acd::text::Attributes;
use proto::api::v1 as api;
use proto::api::v1::configured_object::Object;
use proto::api::v1::reads_client::ReadsClient;
use proto::stored::v1 as stored;

use super::centre::*;
use crate::common::*;

/// A `node.toml` fragment that makes nodes snapshot early, and therefore write record segments.
pub(super) const SMALL_LOG: &str = "[log]\nsnapshot_after_bytes = 65536\n";

fn ids<T>(rows: &[T], id: impl Fn(&T) -> &str) -> Vec<String> {
    rows.iter().map(|row| id(row).to_owned()).collect()
}

fn contact_ids(response: &api::ListContactsResponse) -> Vec<String> {
    ids(&response.contacts, |contact| &contact.id)
}

fn agent_ids(response: &api::ListAgentsResponse) -> Vec<String> {
    ids(&response.agents, |agent| &agent.config.as_ref().unwrap().id)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn lists_support_filters_pagination_and_totals() {
    let centre = TestCentre::open("").await;
    centre.log_in(1, "anna").await;
    centre.log_in(2, "bohdan").await;
    for n in 1..=7 {
        centre.enqueue(&format!("call-{n}"), "billing").await;
    }
    for n in 1..=3 {
        centre.enqueue(&format!("loan-{n}"), "loans").await;
    }
    centre.accept_and_connect("anna", "call-1").await;

    // Contacts are ordered by queue position.
    let reads = centre.reads(1, "vera");
    let contacts = async |request: api::ListContactsRequest| {
        let request = api::ListContactsRequest { linearizable: true, ..request };
        with_retry(async || reads.clone().list_contacts(request.clone()).await).await
    };
    let all = contacts(api::ListContactsRequest::default()).await;
    assert_eq!((all.total, all.contacts.len()), (10, 10));
    let places: Vec<_> = all.contacts.iter().map(|c| (c.effective_ms, c.seq)).collect();
    assert!(places.is_sorted(), "{places:?}");
    let mut pages = Vec::new();
    for skip in (0..10).step_by(4) {
        let page = contacts(api::ListContactsRequest { skip, page_size: 4, ..Default::default() });
        let page = page.await;
        assert_eq!(page.total, 10);
        pages.extend(contact_ids(&page));
    }
    assert_eq!(pages, contact_ids(&all));
    let of = async |queue: Option<&str>, site: Option<&str>, stage: Option<&str>, text: &str| {
        let of = |word: Option<&str>| word.map(str::to_owned);
        let (queue, site, stage, text) = (of(queue), of(site), of(stage), text.to_owned());
        contacts(api::ListContactsRequest { queue, site, stage, text, ..Default::default() }).await
    };
    assert_eq!(of(Some("loans"), None, None, "").await.total, 3);
    assert_eq!(
        of(None, Some("kyiv"), None, "").await.total,
        10,
        "the contacts' media is at the ingress's site"
    );
    assert_eq!(of(None, Some("lviv"), None, "").await.total, 0);
    assert_eq!(contact_ids(&of(None, None, Some("connected"), "").await), ["call-1"]);
    assert_eq!(contact_ids(&of(None, None, Some("offered"), "").await), ["call-2"]);
    let waiting = of(Some("billing"), None, Some("queued"), "CALL-").await;
    assert_eq!(contact_ids(&waiting), ["call-3", "call-4", "call-5", "call-6", "call-7"]);
    assert_eq!(of(None, None, None, "an-").await.total, 3);

    // Agents are ordered by id.
    let agents = async |request: api::ListAgentsRequest| {
        let request = api::ListAgentsRequest { linearizable: true, ..request };
        with_retry(async || reads.clone().list_agents(request.clone()).await).await
    };
    let all = agents(api::ListAgentsRequest::default()).await;
    assert_eq!(
        (all.total, agent_ids(&all)),
        (3, vec!["anna".into(), "bohdan".into(), "iryna".into()])
    );
    let first = agents(api::ListAgentsRequest { page_size: 2, ..Default::default() }).await;
    assert_eq!((first.total, agent_ids(&first)), (3, vec!["anna".into(), "bohdan".into()]));
    let after = "bohdan".to_owned();
    let rest = agents(api::ListAgentsRequest { after, page_size: 2, ..Default::default() }).await;
    assert_eq!((rest.total, agent_ids(&rest)), (3, vec!["iryna".into()]));
    let loans = api::ListAgentsRequest { queue: Some("loans".into()), ..Default::default() };
    assert_eq!(agent_ids(&agents(loans).await), ["iryna"]);
    let named = api::ListAgentsRequest { text: "АНН".into(), ..Default::default() };
    assert_eq!(agent_ids(&agents(named).await), ["anna"]);
    let ready = api::ListAgentsRequest { presence: Some("ready".into()), ..Default::default() };
    assert_eq!(agent_ids(&agents(ready).await), ["anna", "bohdan"]);
    for (site, who) in [("kyiv", "anna"), ("lviv", "bohdan"), ("dnipro", "iryna")] {
        let at_site = api::ListAgentsRequest { site: Some(site.into()), ..Default::default() };
        assert_eq!(agent_ids(&agents(at_site).await), [who], "{site}");
    }
    let anna = api::GetAgentRequest { linearizable: true, agent: "anna".into() };
    let anna = with_retry(async || reads.clone().get_agent(anna.clone()).await).await;
    let anna = anna.agent.unwrap();
    let mut listed = all.agents[0].clone();
    let interval = |agent: &api::AgentStatus| agent.metrics.as_ref().unwrap().interval_start_ms;
    // A quarter of an hour may have ended between the two reads.
    if interval(&listed) < interval(&anna) {
        listed = agents(api::ListAgentsRequest::default()).await.agents.remove(0);
    }
    assert_eq!(anna, listed);
    assert_eq!(anna.session.unwrap().site, "kyiv");
    let work = api::agent_status::AgentWork {
        contact: "call-1".into(),
        stage: "connected".into(),
        queue: "billing".into(),
    };
    assert_eq!(anna.work, [work]);
    assert_eq!(anna.metrics.unwrap().today.unwrap().answered, 1);

    // Queues are ordered by id and include agent and contact counts.
    let queues = api::ListQueuesRequest { linearizable: true, queue: None };
    let queues = with_retry(async || reads.clone().list_queues(queues.clone()).await).await.queues;
    assert_eq!(ids(&queues, |queue| &queue.config.as_ref().unwrap().id), ["billing", "loans"]);
    let billing = &queues[0];
    assert!(billing.open);
    let counts = (billing.waiting, billing.offered, billing.connected, billing.stranded);
    assert_eq!(counts, (5, 1, 1, 0));
    assert!(billing.oldest_wait_ms.is_some() && billing.expected_head_of_line_ms.is_some());
    assert_eq!(billing.agents, Some(api::AgentCounts { busy: 2, ..Default::default() }));
    assert_eq!(billing.metrics.as_ref().unwrap().today.as_ref().unwrap().answered, 1);
    assert_eq!(queues[1].agents, Some(api::AgentCounts { offline: 1, ..Default::default() }));
    let one = api::ListQueuesRequest { linearizable: true, queue: Some("loans".into()) };
    let one = with_retry(async || reads.clone().list_queues(one.clone()).await).await.queues;
    assert_eq!((one.len(), one[0].waiting), (1, 3));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn contact_is_explained_while_live_and_recorded_when_closed() {
    let centre = TestCentre::open(SMALL_LOG).await;
    centre.log_in(2, "bohdan").await;
    centre.enqueue("first", "billing").await;
    centre.enqueue("second", "billing").await;
    centre.enqueue("third", "billing").await;

    // The selected agent, and the reason for the match.
    let reads = centre.reads(3, "vera");
    let explain = async |id: &str| {
        let request = api::ExplainContactRequest { linearizable: true, contact: id.to_owned() };
        with_retry(async || reads.clone().explain_contact(request.clone()).await).await
    };
    let first = explain("first").await;
    let with = first.with.unwrap();
    assert_eq!((&*first.stage, &*with.agent, &*with.site), ("offered", "bohdan", "lviv"));
    assert_eq!(with.reason.unwrap().grade, 1);
    assert_eq!(first.excluded, []);
    // The reason why the contact is still waiting.
    let third = explain("third").await;
    assert_eq!((&*third.stage, &*third.queue, third.with), ("queued", "billing", None));
    let excluded: BTreeSet<_> =
        third.excluded.iter().map(|e| (&*e.rule, &*e.about, e.agents)).collect();
    assert_eq!(excluded, BTreeSet::from([("offline", "", 2), ("busy", "", 1)]));
    let agents: Vec<_> = third.agents.iter().map(|a| (&*a.agent, &*a.rule)).collect();
    assert_eq!(agents, [("anna", "offline"), ("bohdan", "busy"), ("iryna", "offline")]);
    let third = centre.contact("third").await;
    let live = third.live.unwrap();
    assert_eq!((live.ahead, &*live.ingress, &*live.site), (Some(1), "edge", "kyiv"));
    assert_eq!(
        centre.contact("first").await.live.unwrap().ahead,
        None,
        "the contact is not waiting"
    );
    let token = centre.wait_offer_token("first").await;
    let (contact, offer) = (ContactId::new("first").unwrap(), OfferToken(token));
    centre.submit(1, "bohdan", WorkCommand::Decline { contact, token: offer }).await;
    let first = explain("first").await;
    let past: Vec<_> = first.past_offers.iter().map(|o| (o.token, &*o.agent, o.end())).collect();
    assert_eq!(past, [(token, "bohdan", stored::OfferEnd::Declined)]);
    let history = centre.contact("first").await.live.unwrap().way;
    let declined = stored::moment::What::OfferEnded(stored::OfferEnd::Declined.into());
    assert_eq!(history.last().and_then(|last| last.what.clone()), Some(declined), "{history:?}");

    // A closed contact's record is readable immediately, before it is written to a file.
    centre.hang_up("first").await;
    let over = centre.contact("first").await;
    assert_eq!((over.live, over.closed.unwrap().outcome()), (None, stored::Outcome::Abandoned));
    let [record] = &*over.records else { panic!("{:?}", over.records) };
    assert_eq!((&*record.contact, record.outcome()), ("first", stored::Outcome::Abandoned));
    assert_eq!(record.failed_offers, 1);

    // A connected callback that is transferred waits like an inbound call.
    centre.log_in(3, "iryna").await;
    let channel = stored::Channel::Callback.into();
    let callback = stored::Enqueue { channel, ..call("wish", "loans") };
    retry_until_committed(async || centre.contacts(1, "edge").enqueue(callback.clone()).await)
        .await;
    assert_eq!(centre.contact("wish").await.live.unwrap().waits_as, None);
    centre.accept_and_connect("iryna", "wish").await;
    let (contact, token) = (ContactId::new("wish").unwrap(), centre.wait_offer_token("wish").await);
    let to = TransferTarget::Queue(QueueId::new("billing").unwrap());
    let transfer = WorkCommand::Transfer { contact, token: OfferToken(token), to };
    centre.submit(1, "iryna", transfer).await;
    let callback = centre.contact("wish").await.live.unwrap();
    assert_eq!((&*callback.stage, &*callback.queue), ("queued", "billing"));
    let kinds = (callback.channel(), callback.waits_as());
    assert_eq!(kinds, (stored::Channel::Callback, stored::Channel::Voice));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn wait_times_advance_when_idle_and_freeze_without_leader() {
    let mut centre = TestCentre::open("").await;
    centre.enqueue("call", "loans").await;
    let leads = wait_for_leader(&centre.cluster).await;
    let follows = leads % 3 + 1;
    let response = async |reads: &ReadsClient<TestChannel>| {
        let queue = Some("loans".to_owned());
        let request = api::ListQueuesRequest { queue, ..api::ListQueuesRequest::default() };
        let response = with_retry(async || reads.clone().list_queues(request.clone()).await).await;
        (response.freshness.unwrap(), response.queues[0].oldest_wait_ms)
    };
    for number in [leads, follows] {
        let reads = centre.reads(number, "vera");
        let mut first = None;
        wait_for("more waiting, and no entry", async || {
            let (freshness, wait) = response(&reads).await;
            let (index, before) = *first.get_or_insert((freshness.applied, wait?));
            if index != freshness.applied {
                // Another entry was applied in between; the next is due in 30 s.
                first = None;
            }
            (first.is_some() && wait? >= before + 1_500).then_some(())
        })
        .await;
    }

    let reads = centre.reads(follows, "vera");
    // Stop the leader last: it transfers leadership to a node that then has no reachable peers.
    let other = 6 - leads - follows;
    for number in [other, leads] {
        centre.cluster.stop(number).await;
    }
    let after = async |silence: u64| {
        wait_for("it is silent", async || {
            let (freshness, wait) = response(&reads).await;
            (freshness.age_ms? >= silence).then_some((freshness.now_ms, wait?))
        })
        .await
    };
    let (early, late) = (after(1_000).await, after(4_000).await);
    let moved = (late.0.abs_diff(early.0), late.1.abs_diff(early.1));
    assert!(moved.0 < 1_000 && moved.1 < 1_000, "the waiting contacts are unknown: {moved:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn cluster_status_lists_nodes_and_sites() {
    let centre = TestCentre::open("").await;
    centre.log_in(1, "anna").await;
    centre.log_in(2, "bohdan").await;
    centre.enqueue("c1", "billing").await;
    centre.enqueue("c2", "loans").await;
    let leads = wait_for_leader(&centre.cluster).await;
    let follows = leads % 3 + 1;
    let request = api::GetClusterRequest { linearizable: true };
    let reads = centre.reads(follows, "vera");
    let get = async || with_retry(async || reads.clone().get_cluster(request).await).await;
    // Nodes probe their peers every second, and request link statistics only while these are
    // watched.
    centre.cluster.node(follows).peer_probes().watch_links();
    let (response, own_hash) =
        wait_for("all are heard, and have told of their lines", async || {
            let response = get().await;
            let api::ClusterStatus { nodes, lines, .. } = response.cluster.as_ref().unwrap();
            let is_reported = nodes.iter().all(|node| node.applied.is_some()) && lines.len() == 6;
            // The hashes are comparable only if no entry was applied since the read.
            let state = centre.cluster.node(follows).state();
            let view = state.view();
            let is_same = state.token(&view).index == response.freshness.as_ref().unwrap().applied;
            (is_reported && is_same)
                .then(|| (response, format!("{:032x}", view.centre().state_hash())))
        })
        .await;
    let (freshness, cluster) = (response.freshness.unwrap(), response.cluster.unwrap());
    assert_eq!(
        (&*freshness.cluster, freshness.node, freshness.leader),
        ("Test", follows, Some(leads))
    );
    assert_eq!((freshness.part(), freshness.halted), (api::Part::Follower, None));
    assert_eq!(freshness.token.unwrap().index, freshness.applied);
    assert!(freshness.age_ms.is_some() && freshness.term > 0 && freshness.now_ms > 0);
    assert_eq!(
        (&*cluster.name, cluster.version, cluster.replay),
        ("Test", acd::limits::CLUSTER_VERSION_MAX, false)
    );
    assert_eq!(cluster.id, centre.cluster.bootstrapped.bootstrap.cluster.to_string());
    assert_eq!((cluster.contacts, cluster.agents, cluster.queues), (2, 3, 2));
    assert_eq!(cluster.state_hash, own_hash);

    for (number, node) in (1..).zip(&cluster.nodes) {
        assert_eq!((node.node, &*node.site), (number, SITES[number as usize - 1]));
        assert_eq!(node.address, centre.cluster.setup(number).config.address);
        assert_eq!((node.voter, node.leads), (true, number == leads));
        let seen = (node.heard_ms.is_some(), node.round_trip_us.is_some());
        assert_eq!(seen, (true, number != follows), "a node has no round-trip time to itself");
    }
    let works = |line: &api::LineStatus| line.round_trip_us.is_some() && line.from != line.to;
    assert!(cluster.lines.iter().all(works), "every link between sites is up: {:?}", cluster.lines);
    assert_eq!(ids(&cluster.sites, |site| &site.id), ["dnipro", "kyiv", "lviv"]);
    let kyiv = &cluster.sites[1];
    assert_eq!((&*kyiv.nodes, kyiv.engaged, kyiv.waiting), (&[1][..], 1, 1));
    assert_eq!(kyiv.agents, Some(api::AgentCounts { busy: 1, ..Default::default() }));
    assert_eq!(kyiv.busy, Some(api::BusyCounts { ringing: 1, ..Default::default() }));
    assert!(matches!(
        kyiv.state.as_ref().unwrap().state,
        Some(stored::site_state::State::Active(_))
    ));
    let lviv = &cluster.sites[2];
    assert_eq!(lviv.agents, Some(api::AgentCounts { free: 1, ..Default::default() }));
    let dnipro = &cluster.sites[0];
    assert_eq!(dnipro.agents, Some(api::AgentCounts { offline: 1, ..Default::default() }));

    // A down node keeps its last report, whose age increases.
    let mut centre = centre;
    let gone = (1..=3).find(|number| *number != leads && *number != follows).unwrap();
    let before = cluster.nodes[gone as usize - 1].heard_ms.unwrap();
    centre.cluster.stop(gone).await;
    let reads = centre.reads(follows, "vera");
    let node = wait_for("it gets old", async || {
        let response = reads.clone().get_cluster(api::GetClusterRequest::default()).await.unwrap();
        let node = response.into_inner().cluster.unwrap().nodes.swap_remove(gone as usize - 1);
        // Longer than the probe interval.
        (node.heard_ms.unwrap() > before + 1_500).then_some(node)
    })
    .await;
    assert!(node.applied.is_some() && node.round_trip_us.is_some(), "{node:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn configuration_streams_completely_in_dependency_order() {
    let centre = TestCentre::open("").await;
    centre.configure(put_skill("russian")).await;
    centre.configure(put_queue("loans")).await;
    let read = async |whole| {
        let request = api::GetConfigurationRequest { whole, allow_stale: false };
        let started = async || centre.reads(2, "vera").get_configuration(request).await;
        let mut stream = with_retry(started).await;
        let mut objects = Vec::new();
        while let Some(object) = stream.message().await.unwrap() {
            objects.push((object.revision, object.object.unwrap()));
        }
        objects
    };
    let objects = read(false).await;
    let Object::Freshness(freshness) = &objects[0].1 else { panic!("{:?}", objects[0]) };
    assert_eq!(freshness.node, 2);
    let name = |(revision, object): &(u64, Object)| match object {
        Object::Freshness(_) => "freshness".to_owned(),
        Object::Site(site) => format!("site {} {revision}", site.id),
        Object::Skill(skill) => format!("skill {} {revision}", skill.id),
        Object::Calendar(calendar) => format!("calendar {} {revision}", calendar.id),
        Object::Queue(queue) => format!("queue {} {revision}", queue.id),
        Object::Agent(agent) => format!("agent {} {revision}", agent.id),
        Object::Principal(principal) => {
            let roles: Vec<_> = principal.roles().map(|role| role.as_str_name()).collect();
            format!("principal {} {}", principal.id, roles.join(" "))
        }
        Object::Settings(_) => format!("settings {revision}"),
        Object::Whole(_) => panic!("the object was not requested"),
    };
    let names: Vec<_> = objects.iter().skip(1).map(name).collect();
    assert_eq!(
        names,
        [
            "site dnipro 1",
            "site kyiv 1",
            "site lviv 1",
            "skill russian 1",
            "queue billing 1",
            "queue loans 2",
            "agent anna 1",
            "agent bohdan 1",
            "agent iryna 1",
            "principal desk ROLE_GATEWAY",
            "principal edge ROLE_INGRESS",
            "principal olena ROLE_VIEWER ROLE_SUPERVISOR ROLE_OPERATOR ROLE_ADMIN",
            "principal sasha ROLE_SUPERVISOR",
            "principal vera ROLE_VIEWER",
            "settings 0",
        ]
    );
    let wholes = read(true).await;
    assert_eq!(wholes.len(), objects.len());
    let is_whole = |(_, object): &(u64, Object)| matches!(object, Object::Whole(_));
    assert!(wholes[1..].iter().all(is_whole), "{wholes:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn linearizable_follower_read_sees_latest_commit() {
    let centre = TestCentre::open("").await;
    for n in 1..=20 {
        let leads = wait_for_leader(&centre.cluster).await;
        let id = format!("call-{n}");
        retry_until_committed(async || {
            centre.contacts(leads, "edge").enqueue(call(&id, "loans")).await
        })
        .await;
        let contact = id.clone();
        let get = api::GetContactRequest { linearizable: true, contact };
        let follower = centre.reads(leads % 3 + 1, "vera");
        let response = with_retry(async || follower.clone().get_contact(get.clone()).await).await;
        assert_eq!(response.live.unwrap().ahead, Some(n - 1));
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn reports_match_on_all_nodes_from_memory_or_disk() {
    // Enough to trigger a snapshot, and therefore a segment.
    const CALLS: u32 = 200;

    let centre = TestCentre::open(SMALL_LOG).await;
    for n in 0..CALLS {
        let id = format!("call-{n}");
        centre.enqueue(&id, "billing").await;
        centre.hang_up(&id).await;
    }
    centre.log_in(2, "bohdan").await;
    let report = async |node: u64, request: api::GetReportRequest| {
        let reads = centre.reads(node, "vera");
        let request = api::GetReportRequest { linearizable: true, ..request };
        with_retry(async || reads.clone().get_report(request).await).await
    };
    let queues = api::GetReportRequest {
        subject: api::ReportSubject::Queues.into(),
        interval_ms: Some(24 * 3_600_000),
        ..api::GetReportRequest::default()
    };
    // Use a recent start time, since a report spanning 50 years is rejected.
    let now_ms = report(1, api::GetReportRequest { from_ms: u64::MAX, ..queues }).await;
    let from_ms = now_ms.freshness.unwrap().now_ms - 3_600_000;
    let queues = api::GetReportRequest { from_ms, ..queues };
    let first = report(1, queues).await;
    let abandoned = |row: &api::ReportRow| row.contacts.as_ref().map_or(0, |c| c.abandoned);
    assert_eq!(first.rows.iter().map(abandoned).sum::<u32>(), CALLS);
    assert!(first.rows.iter().all(|row| row.id == "billing") && !first.incomplete);
    for node in 2..=3 {
        assert_eq!(report(node, queues).await.rows, first.rows, "node {node}");
    }
    let weeks = api::GetReportRequest { interval_ms: Some(7 * 24 * 3_600_000), ..queues };
    let counted = |rows: &[api::ReportRow]| rows.iter().map(abandoned).sum::<u32>();
    assert_eq!(counted(&report(1, weeks).await.rows), CALLS);
    let compared = api::GetReportRequest { earlier_days: Some(7), ..queues };
    let compared = report(2, compared).await;
    let now_ms = compared.freshness.unwrap().now_ms;
    let whole_intervals =
        api::GetReportRequest { to_ms: Some(now_ms - now_ms % 900_000), ..queues };
    assert_eq!(
        compared.rows,
        report(2, whole_intervals).await.rows,
        "without the running interval"
    );
    // The ingress sent no caller numbers, and no call was answered.
    let repeats = api::GetReportRequest { repeat_days: Some(7), ..queues };
    assert_eq!(report(3, repeats).await.rows, first.rows);
    let subject = api::ReportSubject::Agents.into();
    let agents = report(3, api::GetReportRequest { subject, interval_ms: None, ..queues }).await;
    let [bohdan] = &*agents.rows else { panic!("{:?}", agents.rows) };
    assert_eq!(bohdan.id, "bohdan");
    assert!(bohdan.ready_ms + bohdan.not_ready.iter().map(|time| time.ms).sum::<u64>() > 0);

    let reads = centre.reads(1, "vera");
    let matching = api::ListRecordsRequest {
        linearizable: true,
        from_ms,
        queue: Some("billing".into()),
        page_size: 1_000,
        counted_as: Some(api::CountedAs::Abandoned.into()),
        ..api::ListRecordsRequest::default()
    };
    let matching = with_retry(async || reads.clone().list_records(matching.clone()).await).await;
    assert_eq!(
        matching.contacts.len(),
        CALLS as usize,
        "the drill-down lists the counted contacts"
    );
    let of = |agent: &str| api::ListAgentStatesRequest {
        linearizable: true,
        agent: agent.into(),
        ..api::ListAgentStatesRequest::default()
    };
    let bohdan = with_retry(async || reads.clone().list_agent_states(of("bohdan")).await).await;
    assert_eq!((bohdan.states.len(), bohdan.present.is_some()), (1, true), "{bohdan:?}");
    let nobody = reads.clone().list_agent_states(of("nobody")).await.unwrap_err();
    assert_eq!(nobody.code(), tonic::Code::NotFound, "{nobody}");
    // An ongoing agent state counts up to the time of the query.
    let log_out = AgentCommand::ForceLogOut { agent: AgentId::new("bohdan").unwrap() };
    centre.submit(1, ADMIN, log_out).await;
    let agents = api::GetReportRequest { subject, interval_ms: None, ..queues };
    let first = report(1, agents).await.rows;
    assert_eq!(first.len(), 1, "{first:?}");
    for node in 2..=3 {
        assert_eq!(report(node, agents).await.rows, first, "node {node}");
    }
    for invalid_request in [
        api::GetReportRequest { from_ms: 0, ..queues },
        api::GetReportRequest { interval_ms: Some(7 * 60_000), ..queues },
        api::GetReportRequest { interval_ms: Some(0), ..queues },
        api::GetReportRequest { subject: 0, ..queues },
        api::GetReportRequest { earlier_days: Some(0), ..queues },
        api::GetReportRequest { earlier_days: Some(401), ..queues },
        api::GetReportRequest { repeat_days: Some(32), ..queues },
        api::GetReportRequest { repeat_days: Some(7), subject, ..queues },
    ] {
        let refused = reads.clone().get_report(invalid_request).await.unwrap_err();
        assert_eq!(refused.code(), tonic::Code::InvalidArgument, "{refused}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn abandoned_caller_stays_on_callback_list_until_answered() {
    let centre = TestCentre::open("").await;
    let mut settings = WholeSettings::default();
    settings.options.numbers = Some(NumberPlan::new("380"));
    centre.configure(ConfigCommand::Put(Put::new(settings))).await;
    let arrive = async |id: &str, from: &str, customer: &str| {
        let attributes = Attributes::default().with_prepended("from", from).unwrap();
        let attributes = attributes.with_prepended("customer", customer).unwrap();
        let attributes = attributes.as_bytes().to_vec().into();
        let call = stored::Enqueue { attributes, ..call(id, "billing") };
        retry_until_committed(async || centre.contacts(2, "edge").enqueue(call.clone()).await)
            .await;
    };
    let to_call_back = async |node: u64| {
        let request = api::ListRecordsRequest {
            linearizable: true,
            unreached: true,
            ..api::ListRecordsRequest::default()
        };
        let reads = centre.reads(node, "vera");
        let response = with_retry(async || reads.clone().list_records(request.clone()).await).await;
        ids(&response.contacts, |contact| &contact.record.as_ref().unwrap().contact)
    };
    // One customer calls twice with differently formatted numbers, one withholds the number, and
    // one also has a customer id.
    for (id, from, customer) in [
        ("c-1", "+380441111111", ""),
        ("c-2", "+380442222222", ""),
        ("c-3", "0441111111", ""),
        ("c-4", "anonymous", ""),
        ("c-5", "0443333333", "4711"),
    ] {
        arrive(id, from, customer).await;
        centre.hang_up(id).await;
    }
    for node in 1..=3 {
        let last = ["c-2", "c-3", "c-5"];
        assert_eq!(
            to_call_back(node).await,
            last,
            "node {node}: the latest time for each customer"
        );
    }
    // Two customers call again, this time without an id, and are then answered.
    let again = [("anna", "c-6", "+380441111111"), ("bohdan", "c-7", "0443333333")];
    for (_, id, from) in again {
        arrive(id, from, "").await;
    }
    assert_eq!(to_call_back(1).await, ["c-2"]);
    // A search by trailing digits also finds live contacts.
    let digits = api::ListRecordsRequest {
        linearizable: true,
        text: Some("1111".into()),
        live: true,
        ..api::ListRecordsRequest::default()
    };
    let reads = centre.reads(2, "vera");
    let found = with_retry(async || reads.clone().list_records(digits.clone()).await).await;
    assert_eq!(ids(&found.live, |contact| &contact.id), ["c-6"]);
    let closed = ids(&found.contacts, |contact| &contact.record.as_ref().unwrap().contact);
    assert_eq!(closed, ["c-1", "c-3"]);
    // Any format of the number matches.
    for spelling in ["+380441111111", "(044) 111-11-11"] {
        let customer = Some(spelling.to_owned());
        let of = api::ListRecordsRequest { customer, text: None, ..digits.clone() };
        let found = with_retry(async || reads.clone().list_records(of.clone()).await).await;
        let closed = ids(&found.contacts, |contact| &contact.record.as_ref().unwrap().contact);
        assert_eq!((found.live.len(), closed), (1, vec!["c-1".into(), "c-3".into()]), "{spelling}");
    }
    let (request, customer) = (Some(request()), "0441111111".to_owned());
    let erase = api::EraseCustomerRequest { request, reason: None, customer };
    retry_until_committed(async || {
        centre.administration(1, ADMIN).erase_customer(erase.clone()).await
    })
    .await;
    let all = api::ListRecordsRequest { linearizable: true, ..api::ListRecordsRequest::default() };
    let left = with_retry(async || reads.clone().list_records(all.clone()).await).await;
    let left = ids(&left.contacts, |contact| &contact.record.as_ref().unwrap().contact);
    assert_eq!(left, ["c-2", "c-4", "c-5"]);
    for (agent, id, _) in again {
        centre.log_in(1, agent).await;
        centre.accept_and_connect(agent, id).await;
    }
    for (_, id, _) in again {
        centre.hang_up(id).await;
    }
    assert_eq!(to_call_back(3).await, ["c-2"]);
    // Dismissing a customer's last attempt does not bring back an earlier one.
    arrive("c-8", "+380442222222", "").await;
    centre.hang_up("c-8").await;
    assert_eq!(to_call_back(2).await, ["c-8"]);
    let dismiss = async |queue: &str| {
        let dismissal = stored::contact_command::Dismiss {
            queue: queue.to_owned(),
            contacts: vec!["c-8".to_owned()],
        };
        let command = Some(stored::contact_command::Command::Dismiss(dismissal));
        let message = api::SteerContactRequest {
            request: Some(self::request()),
            reason: Some("a test call".to_owned()),
            command: Some(stored::ContactCommand { command }),
        };
        with_retry(async || centre.administration(1, ADMIN).steer_contact(message.clone()).await)
            .await
    };
    let answer = dismiss("sales").await;
    assert_eq!(to_call_back(2).await, ["c-8"], "{answer:?}");
    let answer = dismiss("billing").await;
    assert_eq!(to_call_back(2).await, [""; 0], "{answer:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn restarted_node_withholds_records_until_erasures_are_known() {
    let mut centre = TestCentre::open("").await;
    // The ingress uses a custom attribute to identify customers.
    let attributes = vec![label("account")];
    centre.configure(ConfigCommand::PutCustomerAttributes { attributes, expected: None }).await;
    let caller = "4711";
    let attributes = Attributes::default().with_prepended("account", caller).unwrap();
    let attributes = attributes.as_bytes().to_vec().into();
    let call = stored::Enqueue { attributes, ..call("c-1", "billing") };
    retry_until_committed(async || centre.contacts(2, "edge").enqueue(call.clone()).await).await;
    centre.hang_up("c-1").await;
    centre.cluster.assert_converged().await;
    centre.cluster.stop(3).await;
    let request = Some(request());
    let erase = async |customer: &str| {
        let (request, customer) = (request.clone(), customer.to_owned());
        let erase = api::EraseCustomerRequest { request, reason: None, customer };
        centre.administration(1, ADMIN).erase_customer(erase).await
    };
    let all = erase("Anonymous").await.unwrap().into_inner().answer;
    assert!(
        matches!(all, Some(api::answer::Answer::Refused(_))),
        "the value matches many customers: {all:?}"
    );
    // With trailing whitespace, as if pasted.
    retry_until_committed(async || erase(&format!("{caller} ")).await).await;

    // Without peers, the node cannot learn of the erasure.
    centre.cluster.stop(2).await;
    centre.cluster.stop(1).await;
    centre.cluster.start(3).await;
    let reads = centre.reads(3, "vera");
    let past = api::ListRecordsRequest::default();
    let refused = reads.clone().list_records(past.clone()).await.unwrap_err();
    assert_eq!(refused.code(), tonic::Code::Unavailable, "{refused}");
    let events = api::WatchRequest::default();
    let refused = centre.watches(3, "vera").watch(events).await.unwrap_err();
    assert_eq!(refused.code(), tonic::Code::Unavailable, "{refused}");
    let queues = reads.clone().list_queues(api::ListQueuesRequest::default()).await.unwrap();
    assert_eq!(queues.into_inner().queues.len(), 2, "the current state is readable");

    centre.cluster.start(1).await;
    let response = with_retry(async || reads.clone().list_records(past.clone()).await).await;
    assert_eq!(response.contacts, []);
}

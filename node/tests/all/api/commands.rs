//! Tests of unary commands and the roles that they require.

use acd::codec::encode_submission;
use acd::command::{
    AgentCommand, ClusterCommand, ConfigCommand, ContactCommand, MonitorMode, SiteCommand,
    Submission, WorkCommand,
};
use acd::config::{Phone, PhoneName, SiteConfig};
use acd::ids::{AgentId, ContactId, NodeId, OfferToken, PrincipalId, QueueId, SiteId, SkillId};
use acd::reply::Reply;
use acd::roles::{Role, Roles};
use acd::text::Label;
use acd::time::LogTime;
use node::api::SESSION_METADATA_KEY;
use node::environment::{SystemClock, WallClock};
use node::submit::Answer;
use proto::CONTACT_OVER;
use proto::api::v1 as api;
use proto::api::v1::reads_client::ReadsClient;
use proto::api::v1::watch_request::Filter;
use proto::stored::v1 as stored;
use proto::stored::v1::{contact_command, submission, work_command};
use tonic::{Code, Request, Response, Status};

use super::centre::*;
use crate::common::*;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn unary_calls_cover_contact_lifecycle() {
    let centre = TestCentre::open("").await;
    let session = centre.log_in(1, "anna").await;
    let Reply::Enqueued { seq, .. } = centre.enqueue("c1", "billing").await else { panic!() };
    let Reply::Enqueued { seq: again, .. } = centre.enqueue("c1", "billing").await else {
        panic!()
    };
    assert_eq!(again, seq, "a retry gets the original response");
    let (contact, token) = ("c1".to_owned(), centre.wait_offer_token("c1").await);

    // An agent must name a session, whereas a gateway manages sessions itself.
    let accept = work_command::Accept { contact: contact.clone(), token };
    let (index, code, message) = refused(centre.work(3, "anna").accept(accept.clone())).await;
    assert_eq!((index, &*code), (0, "session-missing"));
    assert!(message.contains(SESSION_METADATA_KEY), "{message}");
    let mut malformed = Request::new(accept.clone());
    malformed.metadata_mut().insert(SESSION_METADATA_KEY, "first".parse().unwrap());
    assert_eq!(refused(centre.work(3, "anna").accept(malformed)).await.1, "malformed");
    let stale = in_session(session + 1_000_000, accept.clone());
    assert_eq!(refused(centre.work(3, "anna").accept(stale)).await.1, "stale-session");
    let anna = async || centre.work(3, "anna").accept(in_session(session, accept.clone())).await;
    assert_eq!(retry_until_committed(anna).await, Reply::Accepted { bridging: true });
    assert_eq!(retry_until_committed(anna).await, Reply::Accepted { bridging: true });
    // The command stream applies the same checks.
    let id = ContactId::new("c1").unwrap();
    let command = WorkCommand::Accept { contact: id, token: OfferToken(token) };
    let without = Submission::new(PrincipalId::new("anna").unwrap(), command.into());
    let answer = centre.cluster.submit(3, &centre.cluster.identity("anna"), &without).await;
    assert!(
        matches!(&answer, Answer::Rejected { code, .. } if code == "session-missing"),
        "{answer:?}"
    );
    // A lagging node may not know a gateway's roles yet, so it reports unavailability instead of
    // rejecting.
    let unknown_principal =
        Submission { principal: PrincipalId::new("nobody").unwrap(), ..without };
    let answer =
        centre.cluster.submit(3, &centre.cluster.identity("nobody"), &unknown_principal).await;
    assert!(matches!(&answer, Answer::Unavailable { .. }), "{answer:?}");
    let desk = async || centre.work(2, "desk").accept(accept.clone()).await;
    assert_eq!(retry_until_committed(desk).await, Reply::Accepted { bridging: true });

    let bridged = contact_command::Bridged { contact: contact.clone(), token };
    retry_until_committed(async || centre.contacts(3, "edge").bridged(bridged.clone()).await).await;
    let hold = work_command::Hold { contact: contact.clone(), token };
    retry_until_committed(async || {
        centre.work(1, "anna").hold(in_session(session, hold.clone())).await
    })
    .await;
    assert_eq!(centre.contact("c1").await.live.unwrap().stage, "held");
    let retrieve = work_command::Retrieve { contact: contact.clone(), token };
    let retrieve =
        async || centre.work(1, "anna").retrieve(in_session(session, retrieve.clone())).await;
    retry_until_committed(retrieve).await;
    let end = work_command::End { contact: contact.clone(), token };
    retry_until_committed(async || {
        centre.work(1, "anna").end(in_session(session, end.clone())).await
    })
    .await;
    assert_eq!(centre.contact("c1").await.live.unwrap().stage, "wrap-up");
    let complete = work_command::Complete {
        contact: contact.clone(),
        token,
        disposition: Some("bill explained".to_owned()),
        resolved: Some(true),
    };
    let complete =
        async || centre.work(1, "anna").complete(in_session(session, complete.clone())).await;
    retry_until_committed(complete).await;
    let csat = contact_command::RecordCsat { contact: contact.clone(), score: 90 };
    retry_until_committed(async || centre.contacts(1, "edge").record_csat(csat.clone()).await)
        .await;
    let over = centre.contact("c1").await;
    assert_eq!(over.live, None);
    let closed = over.closed.unwrap();
    assert_eq!((closed.outcome(), closed.agent), (stored::Outcome::Handled, Some("anna".into())));

    // A bridge that fails with a reason, and a customer who withdraws a callback.
    centre.enqueue("c2", "billing").await;
    let (other, accepted) = ("c2".to_owned(), centre.wait_offer_token("c2").await);
    let accept = work_command::Accept { contact: other.clone(), token: accepted };
    retry_until_committed(async || centre.work(2, "desk").accept(accept.clone()).await).await;
    let why = stored::BridgeFailure::AgentPhoneOff.into();
    let failed =
        contact_command::BridgeFailedBecause { contact: other.clone(), token: accepted, why };
    retry_until_committed(async || {
        centre.contacts(1, "edge").bridge_failed_because(failed.clone()).await
    })
    .await;
    assert_eq!(centre.contact("c2").await.live.unwrap().stage, "queued");
    let call_back =
        contact_command::RequestCallback { contact: other.clone(), ..Default::default() };
    retry_until_committed(async || {
        centre.contacts(1, "edge").request_callback(call_back.clone()).await
    })
    .await;
    let withdraw = contact_command::WithdrawCallback { contact: other };
    retry_until_committed(async || {
        centre.contacts(1, "edge").withdraw_callback(withdraw.clone()).await
    })
    .await;
    assert_eq!(centre.contact("c2").await.live, None);

    // The state machine rejects a stale token and reports the current one.
    for (index, code, message) in [
        refused(
            centre
                .contacts(1, "edge")
                .bridge_failed(contact_command::BridgeFailed { contact: contact.clone(), token }),
        )
        .await,
        refused(
            centre
                .work(1, "desk")
                .decline(work_command::Decline { contact: contact.clone(), token: token + 1 }),
        )
        .await,
    ] {
        assert!(index > 0);
        assert_eq!(code, "stale-token");
        assert!(message.contains("is closed"), "{message}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn reenqueueing_closed_contact_returns_original_reply_flagged_over() {
    /// Retries an enqueue request until it is committed. Returns the reply, and whether the
    /// response flags the contact as already closed.
    async fn reply_and_closed(
        mut request: impl AsyncFnMut() -> Result<Response<api::Answer>, Status>,
    ) -> (Reply, bool) {
        let mut is_over = false;
        let reply = retry_until_committed(async || {
            let answer = request().await?;
            is_over = answer.metadata().contains_key(CONTACT_OVER);
            if let Some(api::answer::Answer::Committed(committed)) = &answer.get_ref().answer {
                assert_eq!(committed.over, is_over);
            }
            Ok(answer)
        })
        .await;
        (reply, is_over)
    }

    let centre = TestCentre::open("").await;
    centre.log_in(1, "anna").await;
    centre.enqueue("c1", "billing").await;
    centre.accept_and_connect("anna", "c1").await;
    let at_ms = SystemClock.now_ms() + 3_600_000;
    let (contact, token) = ("c1".to_owned(), centre.wait_offer_token("c1").await);
    let promise =
        work_command::CallBackAt { contact, token, callback: "p1".to_owned(), at_ms, number: None };
    let promised = async || centre.work(3, "desk").call_back_at(promise.clone()).await;
    let new = call("c2", "billing");
    let enqueued = async || centre.contacts(3, "edge").enqueue(new.clone()).await;
    let first = (reply_and_closed(promised).await, reply_and_closed(enqueued).await);
    assert!(!first.0.1 && !first.1.1, "{first:?}");
    assert_eq!(
        (reply_and_closed(promised).await, reply_and_closed(enqueued).await),
        first,
        "a retry before the end gets the original response"
    );

    let withdraw = contact_command::WithdrawCallback { contact: "p1".to_owned() };
    retry_until_committed(async || {
        centre.contacts(2, "edge").withdraw_callback(withdraw.clone()).await
    })
    .await;
    centre.hang_up("c2").await;
    // The other nodes apply this slightly later.
    centre.cluster.assert_converged().await;
    let ((promise, _), (new, _)) = first;
    assert_eq!(
        (reply_and_closed(promised).await, reply_and_closed(enqueued).await),
        ((promise, true), (new, true))
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn unauthorised_and_invalid_calls_are_rejected_with_reasons() {
    let centre = TestCentre::open("").await;
    let path = "/quorumcall.api.v1.Contacts/Enqueue takes one of the roles ingress, gateway";
    let message = denied(centre.contacts(2, "vera").enqueue(call("c1", "billing"))).await;
    assert_eq!(message, format!("{path}; vera has viewer"));
    let message = denied(centre.contacts(2, "nobody").enqueue(call("c1", "billing"))).await;
    assert_eq!(message, format!("{path}; nobody has no roles known to this node"));
    denied(centre.reads(1, "edge").get_cluster(api::GetClusterRequest::default())).await;
    denied(centre.reads(1, "anna").get_cluster(api::GetClusterRequest::default())).await;
    denied(centre.watches(1, "edge").watch(api::WatchRequest::default())).await;
    denied(centre.administration(1, "vera").configure(api::ConfigureRequest::default())).await;
    denied(centre.work(1, "edge").hold(work_command::Hold::default())).await;

    // Granting or revoking a role takes effect as soon as a node has applied the change.
    let grant = |roles: &[Role]| ConfigCommand::PutPrincipal {
        principal: principal("nobody"),
        roles: Roles::of(roles),
        site: None,
        expected: None,
    };
    centre.configure(grant(&[Role::Viewer])).await;
    centre.cluster.assert_converged().await;
    let cluster = centre.reads(2, "nobody").get_cluster(api::GetClusterRequest::default()).await;
    assert_eq!(cluster.unwrap().into_inner().cluster.unwrap().name, "Test");
    centre.configure(grant(&[])).await;
    centre.cluster.assert_converged().await;
    // The node closes the connections of a principal who has lost the last role.
    let mut reconnected = ReadsClient::with_origin(centre.channel(2, "nobody"), origin());
    denied(reconnected.get_cluster(api::GetClusterRequest::default())).await;

    // A malformed id gets a command rejected, and makes a read an invalid argument.
    let (index, code, message) =
        refused(centre.contacts(1, "edge").enqueue(call("a b", "billing"))).await;
    assert_eq!((index, &*code, &*message), (0, "invalid-id", "\"a b\" is not a contact id"));
    let invalid_queue = stored::Enqueue { queue: "Billing".into(), ..call("c1", "billing") };
    assert_eq!(refused(centre.contacts(1, "edge").enqueue(invalid_queue)).await.1, "invalid-id");
    let mut reads = centre.reads(1, "vera");
    let contact = "a b".to_owned();
    let get = api::GetContactRequest { linearizable: false, contact: contact.clone() };
    assert_eq!(invalid(reads.get_contact(get)).await, "\"a b\" is not a contact id");
    let explain = api::ExplainContactRequest { linearizable: false, contact };
    assert_eq!(invalid(reads.explain_contact(explain)).await, "\"a b\" is not a contact id");
    let get = api::GetAgentRequest { linearizable: false, agent: "Anna".into() };
    assert_eq!(invalid(reads.get_agent(get)).await, "\"Anna\" is not a agent id");
    let list = api::ListQueuesRequest { queue: Some("!".into()), ..Default::default() };
    invalid(reads.list_queues(list)).await;
    let list = api::ListAgentsRequest { presence: Some("gone".into()), ..Default::default() };
    let message = invalid(reads.list_agents(list)).await;
    assert_eq!(message, "presence must be one of: offline, ready, not-ready, unreachable");
    let list = api::ListAgentsRequest { page_size: 1_001, ..Default::default() };
    assert_eq!(invalid(reads.list_agents(list)).await, "the page size must be at most 1000 rows");
    let list = api::ListContactsRequest { stage: Some("lost".into()), ..Default::default() };
    invalid(reads.list_contacts(list)).await;
    let list = api::ListContactsRequest { text: "x".repeat(201), ..Default::default() };
    invalid(reads.list_contacts(list)).await;
    let filter = Some(Filter { kinds: vec![0] });
    invalid(centre.watches(1, "vera").watch(api::WatchRequest { after: None, filter })).await;

    // Nonexistent objects.
    for status in [
        reads
            .list_queues(api::ListQueuesRequest {
                queue: Some("sales".into()),
                ..Default::default()
            })
            .await
            .unwrap_err(),
        reads
            .list_agents(api::ListAgentsRequest {
                site: Some("odesa".into()),
                ..Default::default()
            })
            .await
            .unwrap_err(),
        reads
            .get_agent(api::GetAgentRequest { agent: "danylo".into(), ..Default::default() })
            .await
            .unwrap_err(),
        reads
            .get_contact(api::GetContactRequest { contact: "c9".into(), ..Default::default() })
            .await
            .unwrap_err(),
        reads
            .explain_contact(api::ExplainContactRequest {
                contact: "c9".into(),
                ..Default::default()
            })
            .await
            .unwrap_err(),
    ] {
        assert_eq!(status.code(), Code::NotFound, "{status:?}");
    }

    // A message larger than any command is not decoded.
    let huge = stored::Enqueue { contact: "x".repeat(300 << 10), ..call("c1", "billing") };
    let status = centre.contacts(1, "edge").enqueue(huge).await.unwrap_err();
    assert_eq!(status.code(), Code::OutOfRange, "{status:?}");

    // An unknown method.
    let mut channel = centre.channel(1, ADMIN);
    let request = hyper::Request::post("https://quorumcall/quorumcall.api.v1.Contacts/Steal");
    let request = request.body(tonic::body::Body::empty()).unwrap();
    let response = tower_service::Service::call(&mut channel, request).await.unwrap();
    let status = Status::from_header_map(response.headers()).unwrap();
    assert_eq!(status.code(), Code::Unimplemented, "{status:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn admin_methods_require_request_id_and_matching_command() {
    let centre = TestCentre::open("").await;
    centre.log_in(1, "anna").await;
    let config = |command: ConfigCommand| match stored_command(command) {
        submission::Command::Config(command) => Some(command),
        _ => panic!(),
    };
    let agent = |command: AgentCommand| match stored_command(command) {
        submission::Command::Agent(command) => Some(command),
        _ => panic!(),
    };
    let site = |command: SiteCommand| match stored_command(command) {
        submission::Command::Site(command) => Some(command),
        _ => panic!(),
    };
    let contact = |command: ContactCommand| match stored_command(command) {
        submission::Command::Contact(command) => Some(command),
        _ => panic!(),
    };
    let mut sasha = centre.administration(2, "sasha");
    let mut olena = centre.administration(3, ADMIN);

    // A command without a request id is not executed, and a repeat gets the original response.
    let skill = ConfigCommand::PutSkill {
        skill: SkillId::new("russian").unwrap(),
        name: label("Russian"),
        expected: Some(acd::ids::Revision(0)),
    };
    let skill = config(skill);
    let put = api::ConfigureRequest { request: None, reason: None, command: skill.clone() };
    assert_eq!(refused(sasha.configure(put.clone())).await.1, "request-missing");
    let put =
        api::ConfigureRequest { request: Some(request()), reason: Some("asked".into()), ..put };
    let first = retry_until_committed(async || sasha.clone().configure(put.clone()).await).await;
    let again = retry_until_committed(async || sasha.clone().configure(put.clone()).await).await;
    assert_eq!(first, again);
    let other = api::ConfigureRequest { request: Some(request()), ..put.clone() };
    assert_eq!(refused(sasha.configure(other)).await.1, "stale-revision");
    let nothing = api::ConfigureRequest { command: None, request: Some(request()), reason: None };
    let (_, code, message) = refused(sasha.configure(nothing)).await;
    assert_eq!((&*code, message.contains("missing")), ("malformed", true), "{message}");

    // Authorisation is finer-grained than per method.
    let settings =
        ConfigCommand::PutSettings { settings: acd::config::Settings::default(), expected: None };
    let put =
        api::ConfigureRequest { request: Some(request()), reason: None, command: config(settings) };
    assert_eq!(refused(sasha.configure(put)).await.1, "not-permitted");

    let anna = AgentId::new("anna").unwrap();
    let steer =
        |command| api::SteerAgentRequest { request: Some(request()), reason: None, command };
    let not_ready =
        steer(agent(AgentCommand::SetNotReady { agent: anna.clone(), reason: label("training") }));
    retry_until_committed(async || sasha.clone().steer_agent(not_ready.clone()).await).await;
    let ask = api::GetAgentRequest { linearizable: true, agent: "anna".to_owned() };
    let now = with_retry(async || centre.reads(1, "vera").get_agent(ask.clone()).await).await;
    assert_eq!(now.agent.unwrap().set_by.as_deref(), Some("sasha"));
    let log_in = steer(agent(AgentCommand::LogIn { agent: anna, node: NodeId(1) }));
    assert_eq!(refused(sasha.steer_agent(log_in)).await.1, "wrong-method");

    centre.enqueue("c1", "billing").await;
    let c1 = ContactId::new("c1").unwrap();
    let steer =
        |command| api::SteerContactRequest { request: Some(request()), reason: None, command };
    let to = QueueId::new("loans").unwrap();
    let moved = steer(contact(ContactCommand::Move { contact: c1.clone(), to }));
    retry_until_committed(async || sasha.clone().steer_contact(moved.clone()).await).await;
    assert_eq!(centre.contact("c1").await.live.unwrap().queue, "loans");
    let hang_up = steer(contact(ContactCommand::HangUp { contact: c1.clone() }));
    assert_eq!(refused(sasha.steer_contact(hang_up)).await.1, "wrong-method");
    let phone = Phone { name: PhoneName::new("7001").unwrap(), site: SiteId::new("kyiv").unwrap() };
    let (contact_id, how) = (c1.clone(), MonitorMode::Listen);
    let listen = steer(contact(ContactCommand::Overhear { contact: contact_id, phone, how }));
    assert_eq!(refused(sasha.steer_contact(listen)).await.1, "reason-missing");
    let remove = steer(contact(ContactCommand::Remove { contact: c1 }));
    retry_until_committed(async || sasha.clone().steer_contact(remove.clone()).await).await;

    let kyiv = SiteId::new("kyiv").unwrap();
    let steer = |command| api::SteerSiteRequest { request: Some(request()), reason: None, command };
    let config =
        SiteConfig { leader_priority: 60, ..SiteConfig::new(kyiv.clone(), label("Київ")) };
    let put = steer(site(SiteCommand::Put { config, expected: None }));
    denied(sasha.steer_site(put.clone())).await;
    retry_until_committed(async || olena.clone().steer_site(put.clone()).await).await;
    for reported in [
        SiteCommand::Suspect { site: kyiv.clone() },
        SiteCommand::Lost { site: kyiv },
        SiteCommand::NodeLost { node: NodeId(1) },
    ] {
        let (index, code, _) = refused(olena.steer_site(steer(site(reported)))).await;
        assert_eq!((index, &*code), (0, "wrong-method"));
    }
    let submission::Command::Cluster(advance) =
        stored_command(ClusterCommand::AdvanceTo { to: LogTime(SystemClock.now_ms()) })
    else {
        panic!()
    };
    let Some(stored::cluster_command::Command::AdvanceTo(advance)) = advance.command else {
        panic!()
    };
    assert_eq!(refused(olena.advance_time(advance)).await.1, "not-a-replay");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn unknown_fields_cannot_bloat_the_log() {
    let centre = TestCentre::open("").await;
    let operator = &centre.cluster.bootstrapped.operator;
    let skill = ConfigCommand::PutSkill {
        skill: SkillId::new("german").unwrap(),
        name: Label::new("German").unwrap(),
        expected: None,
    };
    let plain = encode_submission(&Submission::new(operator.principal().clone(), skill.into()));
    // Appends unknown field 1000 with `bytes` bytes.
    let padded = |bytes: usize| {
        let mut padded = plain.clone();
        prost::encoding::bytes::encode(1_000, &vec![0; bytes], &mut padded);
        padded
    };
    let answer = centre.cluster.submit_encoded(1, operator, padded(1_000)).await;
    assert!(matches!(answer, Answer::Committed { .. }), "{answer:?}");
    let answer = centre.cluster.submit_encoded(1, operator, padded(128 << 10)).await;
    let Answer::Rejected { index: 0, code, message, .. } = answer else { panic!("{answer:?}") };
    assert_eq!(code, "malformed");
    assert!(message.contains("131072 bytes"), "{message}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn command_stream_cannot_bypass_checks_of_other_methods() {
    use acd::command::{Command, DrillCommand, LeaderChoice};
    use acd::config::Settings;
    use acd::drill::{DrillPlan, Scenario, StopRule};
    use acd::ids::DrillId;
    use acd::time::Millis;

    let centre = TestCentre::open("").await;
    let operator = &centre.cluster.bootstrapped.operator;
    let kyiv = SiteId::new("kyiv").unwrap();
    let plan = DrillPlan {
        scenario: Scenario::SiteLoss { site: kyiv.clone() },
        duration: Millis::minutes(1),
        objective: None,
        stop: StopRule::default(),
        overload: true,
        test_call: None,
    };
    let (node, next) = (NodeId(2), acd::limits::CLUSTER_VERSION_MAX + 1);
    let refused: [Command; 13] = [
        ClusterCommand::RaiseVersion { to: next }.into(),
        ClusterCommand::TransferLeader { to: LeaderChoice::Node(node), stays: None }.into(),
        ClusterCommand::Tick.into(),
        ClusterCommand::SetTime { to: LogTime(1) }.into(),
        SiteCommand::KeepNode { node, expected: None }.into(),
        SiteCommand::AddNode { site: kyiv.clone() }.into(),
        SiteCommand::RemoveNode { node }.into(),
        SiteCommand::NodeLost { node }.into(),
        SiteCommand::Suspect { site: kyiv.clone() }.into(),
        SiteCommand::Lost { site: kyiv.clone() }.into(),
        SiteCommand::CaughtUp { site: kyiv }.into(),
        DrillCommand::Start { plan, expected: None }.into(),
        DrillCommand::End { drill: DrillId(1), logs: vec![] }.into(),
    ];
    for command in refused {
        let raw = Submission::new(operator.principal().clone(), command);
        for at in 1..=3 {
            let answer = centre.cluster.submit(at, operator, &raw).await;
            let Answer::Rejected { index: 0, code, .. } = &answer else {
                panic!("{raw:?}: {answer:?}")
            };
            assert_eq!(code, "wrong-method", "{raw:?}");
        }
    }
    // The centre stays at its previous feature level.
    let settings = ConfigCommand::PutSettings { settings: Settings::default(), expected: None };
    centre.configure(settings).await;
    centre.cluster.assert_converged().await;
    let view = centre.cluster.node(1).state().view();
    assert_eq!(view.centre().version(), acd::limits::CLUSTER_VERSION_MAX);
    assert!(view.centre().drills().is_empty());
}

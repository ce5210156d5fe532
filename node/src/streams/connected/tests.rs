//! Tests of connections over a state without Raft. The tests apply commands and deliver events by
//! hand.

mod front_ends;
mod messages;

use std::cell::Cell;
use std::time::Duration;

use acd::channel::Channel;
use acd::command::{
    AgentCommand, ClusterCommand, Command, ConfigCommand, ContactCommand, Enqueue, SiteCommand,
    Submission, TransferTarget, WorkCommand,
};
use acd::config::{AgentConfig, Assignment, Capacity, Grade, QueueConfig, SiteConfig};
use acd::ids::{OfferToken, QueueId, SiteId};
use acd::reply::Reply;
use acd::roles::{Role, Roles};
use acd::text::Notes;
use acd::time::LogTime;
use futures::FutureExt as _;
use openraft_rt_tokio::TokioRuntime;
use proto::api::v1::desktop_event::{self, Stage};
use test_support::{MORNING, label, principal};

use self::messages::{heard, told};
use super::*;
use crate::streams::outbox::Next;
use crate::streams::reaper::Reaper;
use crate::submit::Answer;

/// The node under test. `ELSEWHERE` is another node.
const HERE: NodeId = NodeId(1);
const ELSEWHERE: NodeId = NodeId(2);

fn agent(id: &str) -> AgentId {
    AgentId::new(id).unwrap()
}

fn contact(id: &str) -> ContactId {
    ContactId::new(id).unwrap()
}

type SessionBox = Arc<Outbox<DesktopEvent>>;
type StreamBox = Arc<Outbox<IngressEvent>>;

struct Scene {
    state: State,
    connected: Arc<Connected>,
    reports: Arc<PendingReports>,
    watch: Watch,
    now: Cell<u64>,
}

impl Scene {
    /// Creates two nodes, a voice queue, the ingresses `edge` and `rim`, and the gateway `desk`.
    fn new() -> Self {
        let state = State::alone(1_000);
        let reports = Arc::new(PendingReports::default());
        let (connected, watch) = Connected::new(HERE, state.clone(), reports.clone());
        let scene = Self { state, connected, reports, watch, now: Cell::new(MORNING) };
        let site = |id: &str| SiteId::new(id).unwrap();
        scene.must(
            "olena",
            ClusterCommand::Init {
                cluster: label("test"),
                site: site("kyiv"),
                admin: principal("olena"),
                replay: false,
                rules: Some(acd::limits::CLUSTER_VERSION_MAX),
            },
        );
        let config = SiteConfig::new(site("lviv"), label("lviv"));
        scene.must("olena", SiteCommand::Put { config, expected: None });
        scene.must("olena", SiteCommand::AddNode { site: site("lviv") });
        for (who, role) in
            [("edge", Role::Ingress), ("rim", Role::Ingress), ("desk", Role::Gateway)]
        {
            let (principal, roles) = (principal(who), Roles::of(&[role]));
            let site = Some(site("kyiv"));
            scene.must(
                "olena",
                ConfigCommand::PutPrincipal { principal, roles, site, expected: None },
            );
        }
        let config = QueueConfig::new(QueueId::new("sales").unwrap(), label("Sales"));
        scene.must("olena", ConfigCommand::PutQueue { config, expected: None });
        for id in ["anna", "petro"] {
            scene.put_agent(id);
        }
        scene
    }

    fn put_agent(&self, id: &str) {
        let sales = QueueId::new("sales").unwrap();
        let config = AgentConfig {
            id: agent(id),
            name: label(id),
            home_site: SiteId::new("kyiv").unwrap(),
            skills: Vec::new(),
            queues: vec![Assignment { queue: sales, grade: Grade::new(1).unwrap() }],
            capacity: Capacity::default(),
        };
        self.must("olena", ConfigCommand::PutAgent { config, expected: None });
    }

    fn must(&self, who: &str, command: impl Into<Command>) -> Reply {
        let submission = Submission::new(principal(who), command.into());
        self.now.set(self.now.get() + 10);
        self.state.apply(LogTime(self.now.get()), submission).1.unwrap()
    }

    /// Delivers the events since the last call.
    fn pump(&mut self) {
        while let Some(next) = self.watch.next().now_or_never() {
            match next {
                Ok(entry) => self.connected.tell(&entry),
                Err(Ended::Compacted) => self.watch = self.connected.resync_all(),
                Err(other) => panic!("{other}"),
            }
        }
    }

    fn log_in(&self, id: &str, node: NodeId) -> SessionEpoch {
        let reply = self.must(id, AgentCommand::LogIn { agent: agent(id), node });
        let Reply::LoggedIn { epoch, .. } = reply else { panic!("{reply:?}") };
        epoch
    }

    fn ready(&self, id: &str, epoch: SessionEpoch) {
        self.must(id, AgentCommand::Ready { agent: agent(id), epoch });
    }

    fn open(&self, id: &str) -> (SessionGuard, SessionBox) {
        let mut joining = self.connected.joining(agent(id));
        joining.sent();
        joining.opened(self.log_in(id, HERE));
        let outbox = Arc::new(Outbox::new(DESKTOP_OUTBOX_MAX));
        (joining.take_place(outbox.clone()).unwrap(), outbox)
    }

    /// Attaches an ingress stream.
    fn attach(&self, ingress: &str) -> (StreamGuard, StreamBox) {
        let mut attaching = self.connected.attaching(principal(ingress)).unwrap();
        attaching.sent();
        self.must(ingress, ContactCommand::Attach { ingress: principal(ingress), node: HERE });
        attaching.answered();
        let outbox = Arc::new(Outbox::new(INGRESS_OUTBOX_MAX));
        (attaching.take_place(outbox.clone()).unwrap(), outbox)
    }

    fn call(&self, ingress: &str, id: &str) {
        let enqueue = Enqueue::new(contact(id), QueueId::new("sales").unwrap(), Channel::Voice);
        self.must(ingress, ContactCommand::Enqueue(enqueue));
    }

    fn token(&self, id: &str) -> OfferToken {
        let view = self.state.view();
        let stage = view.centre().contact(&contact(id)).unwrap().stage;
        stage.engagement().unwrap().token
    }

    /// Reports pending losses to the state, and returns them.
    async fn reap(&self, refusing: usize) -> Vec<String> {
        let reported: Arc<Mutex<Vec<String>>> = Arc::default();
        let (state, now, noted) = (self.state.clone(), self.now.get(), reported.clone());
        let refuse = Arc::new(Mutex::new(refusing));
        let shutdown = Shutdown::default();
        let reaper = Reaper {
            reports: self.reports.clone(),
            connected: self.connected.clone(),
            node: HERE,
            principal: principal("node-1"),
            submit: Arc::new(move |submitted| {
                let mut refuse = refuse.lock().unwrap();
                if *refuse > 0 {
                    *refuse -= 1;
                    submitted.reply_to.answer(Answer::unavailable("nobody leads", None));
                    return;
                }
                let submission = acd::codec::decode_submission(&submitted.submission).unwrap();
                let words = match &submission.command {
                    Command::Agent(AgentCommand::SessionLost { agent, .. }) => format!("{agent}"),
                    Command::Contact(ContactCommand::Detach { ingress, .. }) => {
                        format!("{ingress}")
                    }
                    other => panic!("{other:?}"),
                };
                let (index, outcome) = state.apply(LogTime(now), submission);
                noted.lock().unwrap().push(match &outcome {
                    Ok(_) => words,
                    Err(why) => format!("{words}: {}", why.code()),
                });
                submitted.reply_to.answer(match outcome {
                    Ok(reply) => Answer::Committed { index, reply },
                    Err(why) => Answer::refused(index, &why),
                });
            }),
            shutdown: shutdown.clone(),
        };
        // Time is paused and auto-advances once the reaper is idle.
        let working = TokioRuntime::spawn(reaper.run::<TokioRuntime>());
        TokioRuntime::sleep(Duration::from_secs(60)).await;
        shutdown.pull();
        working.await.unwrap();
        let reported = reported.lock().unwrap();
        reported.clone()
    }
}

#[test]
fn session_receives_only_its_own_agent_state() {
    let mut scene = Scene::new();
    let (place, anna) = scene.open("anna");
    let (_other, petro) = scene.open("petro");
    scene.pump();
    assert_eq!((told(&anna), told(&petro)), (vec!["opened".into()], vec!["opened".into()]));
    scene.ready("anna", place.epoch());
    scene.call("edge", "c-1");
    scene.pump();
    let token = scene.token("c-1");
    assert_eq!(told(&anna), ["ready", "c-1 Offered"]);
    scene.must("anna", WorkCommand::Accept { contact: contact("c-1"), token });
    scene.pump();
    scene.must("edge", ContactCommand::Bridged { contact: contact("c-1"), token });
    scene.pump();
    scene.must("anna", WorkCommand::Hold { contact: contact("c-1"), token });
    scene.pump();
    assert_eq!(told(&anna), ["c-1 Accepted", "c-1 Connected", "c-1 Held"]);
    scene.must("anna", WorkCommand::End { contact: contact("c-1"), token });
    scene.pump();
    let complete =
        WorkCommand::Complete { contact: contact("c-1"), token, disposition: None, resolved: None };
    scene.must("anna", complete);
    scene.pump();
    assert_eq!(told(&anna), ["c-1 WrapUp", "c-1 gone"]);
    assert_eq!(told(&petro), [""; 0]);
}

#[test]
fn agent_learns_who_forced_break_or_logout() {
    let mut scene = Scene::new();
    let (place, anna) = scene.open("anna");
    scene.ready("anna", place.epoch());
    scene.call("edge", "c-1");
    let break_for =
        |reason: &str| AgentCommand::SetNotReady { agent: agent("anna"), reason: label(reason) };
    scene.must("olena", break_for("training"));
    scene.pump();
    scene.must("olena", AgentCommand::ForceLogOut { agent: agent("anna") });
    scene.pump();
    let (mut asked_by, mut forced_by) = (None, None);
    while let Some(Next::Told(event) | Next::Last(event)) = anna.next().now_or_never() {
        match event.event {
            Some(desktop_event::Event::Standing(standing)) => asked_by = standing.pending_set_by,
            Some(desktop_event::Event::Ended(ended)) => forced_by = ended.by,
            _ => {}
        }
    }
    assert_eq!((asked_by.as_deref(), forced_by.as_deref()), (Some("olena"), Some("olena")));
}

#[test]
fn desktop_sees_wrap_up_end_after_transfer() {
    let mut scene = Scene::new();
    let (place, anna) = scene.open("anna");
    scene.ready("anna", place.epoch());
    let pass_on = |scene: &mut Scene, id: &str| {
        scene.call("edge", id);
        let (token, to) = (scene.token(id), TransferTarget::Queue(QueueId::new("sales").unwrap()));
        scene.must("anna", WorkCommand::Accept { contact: contact(id), token });
        scene.must("edge", ContactCommand::Bridged { contact: contact(id), token });
        scene.must("anna", WorkCommand::Transfer { contact: contact(id), token, to });
        scene.pump();
        told(&anna);
        token
    };
    let token = pass_on(&mut scene, "c-1");
    let complete =
        WorkCommand::Complete { contact: contact("c-1"), token, disposition: None, resolved: None };
    scene.must("anna", complete);
    scene.pump();
    assert_eq!(told(&anna), ["c-1 gone"]);

    pass_on(&mut scene, "c-2");
    let wrap_up = QueueConfig::new(QueueId::new("sales").unwrap(), label("x")).wrap_up;
    scene.now.set(scene.now.get() + wrap_up.0);
    scene.must("node-1", ClusterCommand::Tick);
    scene.pump();
    assert_eq!(told(&anna), ["c-2 gone"], "wrap-up ends automatically");
}

#[test]
fn offer_includes_desktop_details() {
    let mut scene = Scene::new();
    let (place, anna) = scene.open("anna");
    scene.ready("anna", place.epoch());
    scene.call("edge", "c-1");
    told(&anna);
    scene.pump();
    let mut changed = None;
    while let Some(Next::Told(event)) = anna.next().now_or_never() {
        if let Some(desktop_event::Event::Changed(item)) = event.event {
            changed = Some((event.index, item));
        }
    }
    let (index, item) = changed.unwrap();
    assert_eq!(index, scene.state.last_applied());
    assert_eq!(item.stage(), Stage::Offered);
    assert_eq!((item.queue.as_str(), item.priority), ("sales", 0));
    assert_eq!(item.channel(), stored::Channel::Voice);
    assert_eq!(item.arrived_ms, scene.now.get());
    let timeout = QueueConfig::new(QueueId::new("sales").unwrap(), label("x")).offer_timeout;
    assert_eq!(item.ends_in_ms, Some(timeout.0), "the full timeout remains");
}

#[test]
fn notes_reach_next_agent_but_not_ingress() {
    let mut scene = Scene::new();
    let (_stream, edge) = scene.attach("edge");
    let (place, _anna) = scene.open("anna");
    scene.ready("anna", place.epoch());
    scene.call("edge", "c-1");
    let (call, token) = (contact("c-1"), scene.token("c-1"));
    scene.must("anna", WorkCommand::Accept { contact: call.clone(), token });
    scene.must("edge", ContactCommand::Bridged { contact: call.clone(), token });
    let notes = Notes::new("lost card").unwrap();
    scene.must("anna", WorkCommand::SetNotes { contact: call.clone(), token, notes });
    let (place, petro) = scene.open("petro");
    scene.ready("petro", place.epoch());
    let to = TransferTarget::Agent(agent("petro"));
    scene.must("anna", WorkCommand::Transfer { contact: call.clone(), token, to });
    scene.pump();
    let mut seen = String::new();
    while let Some(Next::Told(event)) = petro.next().now_or_never() {
        if let Some(desktop_event::Event::Changed(item)) = event.event {
            seen = item.notes;
        }
    }
    assert_eq!(seen, "lost card");

    scene.must("edge", ContactCommand::HangUp { contact: call });
    scene.pump();
    let mut heard = Vec::new();
    while let Some(Next::Told(event)) = edge.next().now_or_never() {
        heard.push(format!("{event:?}"));
    }
    let heard = heard.concat();
    assert!(heard.contains("Closed(") && !heard.contains("lost card"), "{heard}");
}

#[test]
fn offer_withdrawn_before_delivery_is_never_sent() {
    let mut scene = Scene::new();
    let (place, anna) = scene.open("anna");
    scene.ready("anna", place.epoch());
    scene.pump();
    told(&anna);
    scene.call("edge", "c-1");
    scene.must("edge", ContactCommand::HangUp { contact: contact("c-1") });
    scene.call("edge", "c-2");
    scene.pump();
    assert_eq!(told(&anna), ["c-2 Offered"]);
}

#[test]
fn reoffered_contact_is_removed_before_being_added() {
    let mut scene = Scene::new();
    let config = QueueConfig {
        cool_down: acd::time::Millis::ZERO,
        ..QueueConfig::new(QueueId::new("sales").unwrap(), label("Sales"))
    };
    scene.must("olena", ConfigCommand::PutQueue { config, expected: None });
    let (place, anna) = scene.open("anna");
    scene.ready("anna", place.epoch());
    scene.call("edge", "c-1");
    scene.pump();
    told(&anna);
    let token = scene.token("c-1");
    scene.must("anna", WorkCommand::Decline { contact: contact("c-1"), token });
    assert_ne!(scene.token("c-1"), token, "no other agent is available");
    scene.pump();
    assert_eq!(told(&anna), ["c-1 gone", "c-1 Offered"]);
}

#[tokio::test(start_paused = true)]
async fn login_elsewhere_ends_session_without_loss_report() {
    let mut scene = Scene::new();
    let (place, anna) = scene.open("anna");
    scene.log_in("anna", ELSEWHERE);
    scene.pump();
    assert_eq!(told(&anna), ["opened", "TakenOver"]);
    drop(place);
    assert_eq!(scene.connected.taken(), 0);
    assert_eq!(scene.reap(0).await, [""; 0]);
}

#[tokio::test(start_paused = true)]
async fn second_stream_takes_over_session() {
    let mut scene = Scene::new();
    let (first, anna) = scene.open("anna");
    let (_second, anew) = scene.open("anna");
    scene.pump();
    assert_eq!(told(&anna), ["opened", "TakenOver"]);
    assert_eq!(told(&anew), ["opened"]);
    drop(first);
    assert_eq!(scene.reap(0).await, [""; 0], "the second stream continues");
}

#[test]
fn takeover_before_registration_is_reported() {
    let scene = Scene::new();
    let mut joining = scene.connected.joining(agent("anna"));
    joining.sent();
    joining.opened(scene.log_in("anna", HERE));
    scene.log_in("anna", ELSEWHERE);
    let outbox = Arc::new(Outbox::new(DESKTOP_OUTBOX_MAX));
    assert_eq!(joining.take_place(outbox).err(), Some(Why::TakenOver));
}

#[test]
fn session_receives_reason_for_its_end() {
    let mut scene = Scene::new();
    let (_place, anna) = scene.open("anna");
    let (_other, petro) = scene.open("petro");
    scene.must("olena", AgentCommand::ForceLogOut { agent: agent("anna") });
    scene.pump();
    scene.must("node-2", SiteCommand::NodeLost { node: HERE });
    scene.pump();
    assert_eq!(told(&anna), ["opened", "Forced"]);
    assert_eq!(told(&petro), ["opened", "Lost"]);
}

#[tokio::test(start_paused = true)]
async fn broken_stream_report_is_retried_until_leader_exists() {
    let scene = Scene::new();
    let (place, _anna) = scene.open("anna");
    drop(place);
    assert_eq!(scene.reap(7).await, ["anna"]);
    let view = scene.state.view();
    let anna = view.centre().agent(&agent("anna")).unwrap();
    assert!(anna.live_session().is_none() && anna.session.is_some());
}

#[tokio::test(start_paused = true)]
async fn many_broken_streams_are_all_reported() {
    let scene = Scene::new();
    let names: Vec<String> = (0..1_000).map(|n| format!("agent{n:04}")).collect();
    let places: Vec<_> = names
        .iter()
        .map(|name| {
            scene.put_agent(name);
            scene.open(name).0
        })
        .collect();
    drop(places);
    assert_eq!(scene.reap(300).await.len(), 1_000);
}

#[tokio::test(start_paused = true)]
async fn slow_desktop_is_disconnected_without_affecting_others() {
    let mut scene = Scene::new();
    let (place, anna) = scene.open("anna");
    let (_other, petro) = scene.open("petro");
    let epoch = place.epoch();
    for _ in 0..DESKTOP_OUTBOX_MAX {
        scene.ready("anna", epoch);
        scene.pump();
        let reason = label("lunch");
        scene.must("anna", AgentCommand::NotReady { agent: agent("anna"), epoch, reason });
        scene.pump();
    }
    assert_eq!(told(&anna), ["ResourceExhausted"], "queued messages are discarded");
    assert_eq!(told(&petro), ["opened"]);
    drop(place);
    assert_eq!(scene.reap(0).await, ["anna"]);
}

#[tokio::test(start_paused = true)]
async fn in_doubt_login_is_reaped_when_committed() {
    let mut scene = Scene::new();
    let mut joining = scene.connected.joining(agent("anna"));
    joining.sent();
    // The desktop disconnects before the response.
    drop(joining);
    scene.pump();
    assert_eq!(scene.reap(0).await, [""; 0]);
    scene.log_in("anna", HERE);
    scene.pump();
    assert_eq!(scene.reap(0).await, ["anna"]);

    // This time, the login commits before the disconnect.
    let mut joining = scene.connected.joining(agent("petro"));
    joining.sent();
    scene.log_in("petro", HERE);
    scene.pump();
    drop(joining);
    assert_eq!(scene.reap(0).await, ["petro"]);
}

#[tokio::test(start_paused = true)]
async fn foreign_session_without_stream_is_not_reaped() {
    let mut scene = Scene::new();
    scene.log_in("anna", HERE);
    let (_place, _petro) = scene.open("petro");
    scene.pump();
    assert_eq!(scene.reap(0).await, [""; 0]);
}

#[test]
fn state_replacement_resyncs_sessions_and_detaches_ingresses() {
    let mut scene = Scene::new();
    let (place, anna) = scene.open("anna");
    let (_other, petro) = scene.open("petro");
    let (_line, edge) = scene.attach("edge");
    scene.ready("anna", place.epoch());
    scene.pump();
    scene.call("edge", "c-1");
    scene.log_in("petro", ELSEWHERE);
    scene.state.forget_events();
    scene.pump();
    assert_eq!(told(&anna), ["opened c-1"], "stale updates are dropped");
    assert_eq!(told(&petro), ["opened", "TakenOver"]);
    assert_eq!(heard(&edge), ["compacted"]);
    // New events are delivered again.
    scene.must("edge", ContactCommand::HangUp { contact: contact("c-1") });
    scene.pump();
    assert_eq!(told(&anna), ["c-1 gone"]);
}

#[test]
fn shutdown_notifies_connections_and_rejects_new_ones() {
    let scene = Scene::new();
    let (_place, anna) = scene.open("anna");
    let (_line, edge) = scene.attach("edge");
    scene.connected.close();
    assert_eq!(told(&anna), ["opened", "NodeEnding"]);
    assert_eq!(heard(&edge), ["Unavailable"]);
    assert_eq!(scene.connected.attaching(principal("rim")).err(), Some(StreamRejection::Closed));
    let mut joining = scene.connected.joining(agent("petro"));
    joining.opened(scene.log_in("petro", HERE));
    let outbox = Arc::new(Outbox::new(DESKTOP_OUTBOX_MAX));
    assert_eq!(joining.take_place(outbox).err(), Some(Why::NodeEnding));
}

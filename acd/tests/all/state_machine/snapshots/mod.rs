//! Snapshots restore the state as of the moment they were taken, the restored centre behaves
//! identically, and corrupt input is rejected.

#![allow(clippy::disallowed_methods, reason = "a snapshot is written on another thread")]

mod equivalence;
mod refused;

use acd::Centre;
use acd::channel::{Channel, Channels};
use acd::command::{
    AgentCommand, ClusterCommand, Command, ConfigCommand, ContactCommand, DrillCommand, Enqueue,
    IdentityCommand, NewSession, OperationsCommand, Request, SiteCommand, Submission,
    TransferTarget, WorkCommand,
};
use acd::config::{
    Calendar, CardPage, CardUrl, CodeConfig, Interval, LookUp, Overflow, RecordingRules, Retention,
    ScreenPopRules, SitePolicy, Step, WebUrl,
};
use acd::drill::DrillPlan;
use acd::ids::{AlarmId, CalendarId, NodeId, RequestId};
use acd::password::PasswordHash;
use acd::roles::{Role, Roles};
use acd::scope::{RoleLimit, Scope};
use acd::snapshot::{Restorer, Snapshot};
use acd::ssh_key::PublicKey;
use acd::text::Attributes;
use acd::time::{LogTime, Millis};
use acd::webhook::WebhookProgress;
use prost::Message;
use proto::stored::v1;

use crate::administration::code_lists::disposition;
use crate::generator::CommandGenerator;
use crate::scene::*;

// -- Helpers --------------------------------------------------------------------------------------

fn encode_snapshot(snapshot: &Snapshot) -> Vec<u8> {
    let mut bytes = Vec::new();
    snapshot.write(&mut |chunk| bytes.extend_from_slice(chunk));
    bytes
}

pub fn bytes_of(centre: &Centre) -> Vec<u8> {
    encode_snapshot(&centre.snapshot())
}

/// Round-trips `centre` through a snapshot, asserts that the state is unchanged, and returns the
/// restored copy.
pub fn restored(centre: &Centre) -> Centre {
    let bytes = bytes_of(centre);
    let replica = Centre::restore(&bytes).unwrap();
    assert_eq!(replica.state_hash(), centre.state_hash());
    assert_eq!(replica.recompute_state_hash(), centre.state_hash());
    assert_eq!(replica.next_deadline(), centre.next_deadline());
    replica.check_invariants().unwrap();
    assert!(bytes_of(&replica) == bytes, "equal states encode to equal bytes");
    replica
}

/// Creates a test centre with contacts in every stage, agents in every presence state, and every
/// other kind of state that a snapshot stores.
fn full_scene() -> Scene {
    let mut s = Scene::new();
    s.put_skill("english");
    let mut calls = queue_config("calls");
    calls.channels = Channels::of(&[Channel::Voice, Channel::Chat, Channel::Callback]);
    calls.steps.push(Step { after: seconds(600), head_start: seconds(9), ..Step::default() });
    calls.overflow = Overflow::Callback;
    calls.calendar = Some(CalendarId::new("office").unwrap());
    let interval = |start, end| Interval { start: LogTime(start), end: LogTime(end) };
    let config = Calendar {
        id: CalendarId::new("office").unwrap(),
        name: label("Бюро"),
        open: vec![interval(0, MORNING_MS), interval(MORNING_MS, MORNING_MS + 36_000_000)],
        covers_until: LogTime(MORNING_MS + 36_000_000),
    };
    s.apply_ok("olena", ConfigCommand::PutCalendar { config, expected: None });
    s.put_queue(calls);
    for (id, policy) in [
        ("shared", SitePolicy::Shares(vec![(site("dnipro"), 2), (site("lviv"), 1)])),
        ("roomy", SitePolicy::FreeCapacity { hysteresis: 2 }),
        ("near", SitePolicy::LocalFirst { spill_after: seconds(600) }),
    ] {
        let mut config = queue_config(id);
        config.site_policy = policy;
        s.put_queue(config);
    }

    // Agent presences. The agent who declines c1 is temporarily excluded from it.
    for (id, site_name) in [("anna", "kyiv"), ("boris", "lviv"), ("clara", "kyiv"), ("dan", "kyiv")]
    {
        s.add_ready_agent(id, site_name, &[("calls", 1)]);
    }
    s.put_agent(roster_entry("emil", "lviv", &[("calls", 10)]));
    s.add_ready_agent("faina", "lviv", &[("shared", 1), ("roomy", 2)]);
    s.add_ready_agent("greta", "dnipro", &[("shared", 1), ("roomy", 2)]);
    s.add_ready_agent("inna", "dnipro", &[("shared", 1), ("roomy", 2)]);
    s.call("c1", "calls", "lviv");
    s.decline("c1");
    // Contact stages.
    s.connect("c1");
    s.work("c1", |contact, token| WorkCommand::Hold { contact, token });
    let from = Attributes::default().with_prepended("from", "+380441234567").unwrap();
    s.enqueue(Enqueue { attributes: from, ..call("c2", "calls") }, "kyiv");
    s.connect("c2");
    s.work("c2", |contact, token| {
        let to = TransferTarget::Agent(agent("boris"));
        WorkCommand::Consult { contact, token, consult: crate::scene::contact("c2x"), to }
    });
    let reference = label("s3://recordings/c2");
    let recording = ContactCommand::SetRecording { contact: contact("c2"), reference };
    s.apply_ok("edge-kyiv", recording);
    s.work("c2", |contact, token| WorkCommand::SetNotes {
        contact,
        token,
        notes: notes("lost card\ncall back at 15:00"),
    });
    s.call("c3", "calls", "kyiv");
    s.connect("c3");
    s.end("c3");
    for (id, to) in [("s1", "shared"), ("s2", "shared"), ("r1", "roomy"), ("r2", "roomy")] {
        s.call(id, to, "kyiv");
    }
    s.accept("s1");
    s.call("c4", "calls", "lviv");
    s.call("near1", "near", "lviv");
    let mut request = call("c5", "calls");
    (request.preferred, request.preferred_wait) =
        (s.with("s1").map(|id| agent(&id)), Some(seconds(300)));
    request.requirements = requires(&[("english", 3)]);
    request.attributes = attributes();
    s.enqueue(request, "kyiv");
    let mut later = call("c6", "calls");
    later.channel = Channel::Callback;
    later.not_before = Some(LogTime(MORNING_MS + 7_200_000));
    s.enqueue(later, "kyiv");
    for node in 1..3 {
        let ingress = principal("edge-dnipro");
        s.apply_ok("node-1", ContactCommand::Attach { ingress, node: NodeId(node) });
    }
    s.call("c7", "calls", "dnipro");
    for node in 1..3 {
        let ingress = principal("edge-dnipro");
        s.apply_ok("node-1", ContactCommand::Detach { ingress, node: NodeId(node) });
    }
    s.apply_ok(
        "node-1",
        ContactCommand::Attach { ingress: principal("edge-kyiv"), node: NodeId(3) },
    );
    let lost = AgentCommand::SessionLost { agent: agent("clara"), epoch: s.epoch("clara") };
    s.apply_ok("node-1", lost);
    let pause = AgentCommand::SetNotReady { agent: agent("anna"), reason: label("training") };
    s.apply_ok("olena", pause);
    let expires = LogTime(MORNING_MS + 999_000);
    for (who, serial) in [("desk", 1), ("desk", 2), ("anna", 3)] {
        let principal = principal(who);
        let issue =
            IdentityCommand::Issue { principal, serial, expires, instead: false, expected: None };
        s.apply_ok("olena", issue);
    }
    s.grant("petro", &[Role::Viewer], None);
    for (who, serial) in [("desk", Some(1)), ("petro", None)] {
        let principal = principal(who);
        s.apply_ok("olena", IdentityCommand::Revoke { principal, serial, expected: None });
    }
    s.add_ready_agent("hanna", "dnipro", &[("near", 3)]);
    let epoch = s.epoch("hanna");
    s.apply_ok(
        "hanna",
        AgentCommand::NotReady { agent: agent("hanna"), epoch, reason: label("tea") },
    );
    for config in
        [CodeConfig { is_work: true, ..break_reason("training") }, disposition("sold", "near")]
    {
        s.apply_ok("olena", ConfigCommand::PutChoice { config, expected: None });
    }
    let rules = Some(RecordingRules { share: 10, keep: Millis::days(90) });
    s.apply_ok(
        "olena",
        ConfigCommand::PutRecording { queue: queue("calls"), rules, expected: None },
    );
    let url = CardUrl::new("https://crm.example/?phone={from}").unwrap();
    let page = Some(CardPage { url, framed: false, by_hand: true });
    let url = WebUrl::new("https://crm.example/look-up").unwrap();
    let addresses = vec!["10.3.0.7".parse().unwrap()];
    let rules =
        ScreenPopRules { page, look_up: Some(LookUp { url, within: Millis(300), addresses }) };
    s.apply_ok("olena", ConfigCommand::PutCard { queue: queue("calls"), rules, expected: None });
    let keep = Retention { contacts: Some(Millis::days(400)), ..Retention::default() };
    s.apply_ok("olena", ConfigCommand::PutRetention { keep, expected: None });
    s.apply_ok("olena", ConfigCommand::PutProvider { provider: Some(provider()), expected: None });
    let attributes = vec![label("member"), label("account")];
    s.apply_ok("olena", ConfigCommand::PutCustomerAttributes { attributes, expected: None });
    let (roles, until) = (Roles::of(&[Role::Viewer]), LogTime(MORNING_MS + 999_000));
    let scope = Scope { queues: vec![queue("near")], ..Scope::default() };
    let limits = vec![RoleLimit { roles, scope }];
    let vouch = IdentityCommand::Vouch { principal: principal("olena"), roles, limits, until };
    s.apply_ok("node-1", vouch);
    s.grant("vira", &[Role::Viewer], None);
    // One invitation is used; the other stays open.
    for (who, number) in [("olena", 3), ("vira", 4)] {
        let (principal, expires) = (principal(who), LogTime(MORNING_MS + 999_000));
        let invitation = PublicKey::of_invitation([number; 32]);
        s.apply_ok("olena", IdentityCommand::Invite { principal, invitation, expires });
    }
    for (id, progress) in [("crm", Some(WebhookProgress::default())), ("desk", None)] {
        let (config, secret, expected) = (webhook(id), Some(webhook_secret()), None);
        s.apply_ok("olena", ConfigCommand::PutWebhook { config, secret, expected });
        for progress in [None].into_iter().chain(progress.map(Some)) {
            let (webhook, sender) = (webhook(id).id, label("web-kyiv 1"));
            s.apply_ok("desk", ConfigCommand::ReportWebhook { webhook, sender, progress });
        }
    }
    s.grant("vera", &[Role::Viewer], None);
    s.apply_ok(
        "olena",
        ConfigCommand::DeletePrincipal { principal: principal("vera"), expected: None },
    );
    let scope = Scope { teams: vec![team("night")], sites: vec![site("lviv")], ..Scope::default() };
    let limited = principal("petro");
    s.apply_ok("olena", ConfigCommand::PutScope { principal: limited, scope, expected: None });
    let password = Some(PasswordHash::new("$argon2id$v=19$m=19456,t=2,p=1$c2FsdA$aGFzaA").unwrap());
    let invitation = PublicKey::of_invitation([3; 32]);
    s.apply_ok("olena", OperationsCommand::SetPassword { invitation, password });
    let key = PublicKey::new("ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAA").unwrap();
    let (principal, name, expires) = (principal("olena"), label("laptop"), None);
    let ssh_key = Some(key.clone());
    s.apply_ok("olena", IdentityCommand::PutSshKey { principal, key, name, expires });
    for (number, ssh_key) in [(1, ssh_key), (2, None)] {
        let key = PublicKey::of_session([number; 32]);
        let session =
            NewSession { key, expires: LogTime(MORNING_MS + 999_000), ssh_key, vouched: false };
        s.apply_ok(
            "olena",
            OperationsCommand::SignIn { way: label("ssh"), session: Some(session) },
        );
    }
    let recordings = vec![label("kyiv:2026-12-21/c1-*")];
    let (customers, contacts) = (vec![1, u128::MAX], vec![contact("c1")]);
    s.apply_ok("olena", ClusterCommand::Erase { key: 7, customers, recordings, contacts });
    let (agent_id, at) = (agent("hanna"), Some(phone("201", "dnipro")));
    s.apply_ok("olena", ConfigCommand::PutPhone { agent: agent_id, phone: at, expected: None });
    // Change a phone during a call.
    let (agent_id, at) = (agent(&s.with("c2").unwrap()), Some(phone("205", "kyiv")));
    s.apply_ok("olena", ConfigCommand::PutPhone { agent: agent_id, phone: at, expected: None });
    let (agent_id, teams) = (agent("hanna"), vec![team("night"), team("leads")]);
    s.apply_ok("olena", ConfigCommand::PutTeams { agent: agent_id, teams, expected: None });
    for (who, phone) in [("hanna", Some(phone("+380501112233", "kyiv"))), ("emil", None)] {
        // Offline agents have no session phone.
        if s.centre.agent(&agent(who)).is_some_and(|found| found.live_session().is_some()) {
            let (agent, epoch, phone_only) = (agent(who), s.epoch(who), phone.is_some());
            s.apply_ok(who, AgentCommand::UsePhone { agent, epoch, phone, alone: phone_only });
        }
    }
    // An agent move, closures, drains, a checkpoint, and both accepted and rejected requests.
    let queues = roster_entry("x", "kyiv", &[("near", 2)]).queues;
    let duration = Some(seconds(3_600));
    let mover = ConfigCommand::MoveAgent {
        agent: agent("emil"),
        queues,
        home_site: Some(site("kyiv")),
        duration,
        expected: None,
    };
    s.apply_ok("olena", mover);
    let until = LogTime(s.now + 500_000);
    let close =
        ConfigCommand::CloseQueue { queue: queue("near"), until, flush: false, expected: None };
    s.apply_ok("olena", close);
    for (n, command) in requests().into_iter().enumerate() {
        _ = s.submit(request_submission(n as u128, command));
    }
    assert!(s.centre.running_drill().is_some(), "a drill is still running");
    for (alarm, critical) in [("site-lost:lviv", true), ("queue-behind:near", false)] {
        let alarm = AlarmId::new(alarm).unwrap();
        let raise =
            OperationsCommand::RaiseAlarm { alarm: alarm.clone(), text: label("x"), critical };
        s.apply_ok("node-1", raise);
        s.apply_ok(
            "olena",
            match critical {
                true => OperationsCommand::AcknowledgeAlarm { alarm },
                false => OperationsCommand::ShelveAlarm { alarm, duration: seconds(3_600) },
            },
        );
    }
    s.apply_ok("olena", SiteCommand::DeclareLost { site: site("lviv"), expected: None });
    s.apply_ok("node-1", SiteCommand::CaughtUp { site: site("lviv") });
    s.apply_ok("node-1", ClusterCommand::Checkpoint { about: 0, votes: Vec::new() });
    s.advance(seconds(1));
    s
}

fn attributes() -> acd::text::Attributes {
    let item = v1::Attribute { name: "name".into(), value: "Олена".into() };
    acd::text::Attributes::new(&v1::Attributes { items: vec![item] }.encode_to_vec()).unwrap()
}

/// Returns administrative commands, each with the principal that submits it. Together they produce
/// each kind of reply: done, drill started, revised, node added, time, rejected and elevated.
fn requests() -> Vec<(&'static str, Command)> {
    let drain: Command = SiteCommand::Drain {
        site: site("kyiv"),
        deadline: seconds(60),
        expiry: seconds(3_600),
        callback: true,
        force: false,
        expected: None,
    }
    .into();
    let plan = DrillPlan { overload: true, ..drill_of("dnipro") };
    vec![
        ("olena", DrillCommand::Start { plan, expected: None }.into()),
        ("olena", drain.clone()),
        ("olena", SiteCommand::AddNode { site: site("dnipro") }.into()),
        ("olena", ContactCommand::Remove { contact: contact("c4") }.into()),
        ("node-1", ClusterCommand::SetTime { to: LogTime(MORNING_MS + 5_000) }.into()),
        ("olena", drain),
        ("olena", OperationsCommand::Elevate { duration: seconds(3_600) }.into()),
    ]
}

fn request_submission(id: u128, (who, command): (&str, Command)) -> Submission {
    let request = Request { id: RequestId(id), issued_at: LogTime(MORNING_MS), elevation: None };
    Submission { request: Some(request), ..Submission::new(principal(who), command) }
}

// -- Round trips ----------------------------------------------------------------------------------

#[test]
fn every_kind_of_state_round_trips() {
    let s = full_scene();
    let stages: std::collections::BTreeSet<&str> =
        s.centre.tables().contacts().map(|c| c.stage.word()).collect();
    assert_eq!(stages.len(), 8, "{stages:?}");
    let presences: std::collections::BTreeSet<&str> =
        s.centre.tables().agents().map(|a| a.presence.word()).collect();
    assert_eq!(presences.len(), 4, "{presences:?}");
    let states: std::collections::BTreeSet<&str> =
        s.centre.tables().sites().map(|site| site.state.word()).collect();
    assert_eq!(states.len(), 3, "{states:?}");
    assert!(s.centre.queue(&queue("shared")).unwrap().credits.len() == 2);
    assert!(s.centre.queue(&queue("roomy")).unwrap().current_site.is_some());
    assert!(s.centre.tables().agents().any(|agent| agent.left_phone.is_some()));

    let replica = restored(&s.centre);
    for contact in s.centre.tables().contacts() {
        let copy = replica.contact(&contact.id).unwrap();
        assert_eq!(copy.place(), contact.place());
        assert_eq!(copy.attributes, contact.attributes);
        assert_eq!(copy.past_offers, contact.past_offers);
        assert_eq!(copy.details, contact.details);
    }
    for agent in s.centre.tables().agents() {
        let copy = replica.agent(agent.id()).unwrap();
        assert_eq!((copy.load(), copy.open_media()), (agent.load(), agent.open_media()));
        assert_eq!(copy.metrics, agent.metrics);
    }
    for queue in s.centre.tables().queues() {
        assert_eq!(replica.queue(queue.id()).unwrap().length(), queue.length());
    }
}

#[test]
fn uninitialised_centre_round_trips() {
    assert_eq!(restored(&Centre::new()).cluster(), None);
}

#[test]
fn restore_is_independent_of_chunk_size() {
    let bytes = bytes_of(&full_scene().centre);
    for size in [1, 2, 3, 7, 100, 4_096] {
        let mut restorer = Restorer::new();
        for chunk in bytes.chunks(size) {
            restorer = restorer.push(chunk).unwrap();
        }
        assert!(bytes_of(&restorer.finish().unwrap()) == bytes);
    }
}

#[test]
fn snapshot_is_written_in_bounded_chunks() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    for n in 0..1_000 {
        s.index += 1;
        let (enqueue, stamp) = (call(&format!("c{n}"), "billing"), LogTime(s.now));
        let command = ContactCommand::Enqueue(enqueue).into();
        let submission = Submission::new(principal("edge-kyiv"), command);
        s.centre.apply(s.index, stamp, submission, &mut s.events).unwrap();
    }
    let mut sizes = Vec::new();
    s.centre.snapshot().write(&mut |chunk| sizes.push(chunk.len()));
    assert!(sizes.len() > 2 && sizes.iter().all(|size| *size <= 64 * 1_024), "{sizes:?}");
}

#[test]
fn snapshot_is_isolated_from_later_commands() {
    let mut chance = CommandGenerator::new(7);
    let mut s = chance.scene();
    let mut taken = Vec::new();
    for n in 0..600 {
        if n % 50 == 0 {
            let (snapshot, to_hash) = (s.centre.snapshot(), s.centre.state_to_hash());
            let hash = s.centre.recompute_state_hash();
            taken.push((snapshot, to_hash, bytes_of(&s.centre), hash));
        }
        s.now += chance.next_delay();
        let submission = chance.submission(&s.centre);
        _ = s.submit(submission);
    }
    // Write on another thread, as a node does.
    let thread = std::thread::spawn(move || {
        for (snapshot, to_hash, bytes, hash) in taken {
            assert_eq!((snapshot.state_hash(), to_hash.state_hash()), (hash, hash));
            assert!(encode_snapshot(&snapshot) == bytes);
        }
    });
    thread.join().unwrap();
}

//! Tests of browser softphones: assignment, ownership, replacement legs and call quality.

use acd::call_quality::CallQuality;
use acd::channel::Channel;
use acd::codec::{decode_record, encode_record};
use acd::command::{
    AgentCommand, Command, ConfigCommand, ContactCommand, Enqueue, ListenerPhone, MonitorMode, Put,
    Submission, WorkCommand,
};
use acd::config::{Phone, PhoneNumber, QueueConfig, QueueOptions, WholeAgent, WholeQueue};
use acd::event::ContactEvent;
use acd::level;
use acd::record::Record;
use acd::report::{IntervalStats, QualityCounters, Subject, Sums};
use acd::roles::Role;

use crate::cluster::islands::{connect_site, enable_island_mode, merge, partition};
use crate::contacts::histories::restore;
use crate::scene::*;
use crate::views::reports::report;

fn softphone(owner: &str, site: &str) -> Phone {
    phone(&format!("browser:{owner}"), site)
}

fn use_phone(s: &Scene, id: &str, phone: Option<Phone>, alone: bool) -> AgentCommand {
    AgentCommand::UsePhone { agent: agent(id), epoch: s.epoch(id), phone, alone }
}

/// Connects an agent's page to the gateway of `site`.
fn open_page(s: &mut Scene, id: &str, site: &str, alone: bool) {
    s.apply_ok(id, use_phone(s, id, Some(softphone(id, site)), alone));
}

/// Returns both commands that assign the softphone of `owner` to Anna.
fn assignments(owner: &str) -> [Command; 2] {
    let phone = Some(softphone(owner, "kyiv"));
    let config = roster_entry("anna", "kyiv", &[("billing", 1)]);
    let whole = WholeAgent { phone: phone.clone(), ..WholeAgent::from(config) };
    [
        ConfigCommand::PutPhone { agent: agent("anna"), phone, expected: None }.into(),
        Put { rules: Put::SINCE, ..Put::new(whole) }.into(),
    ]
}

/// Returns both commands with which a supervisor listens to `c1` on the softphone of `owner`.
fn listening(owner: &str) -> [Command; 2] {
    let (phone, recording) = (softphone(owner, "kyiv"), label("kyiv:1"));
    let how = MonitorMode::Listen;
    [
        ContactCommand::Overhear { contact: contact("c1"), phone: phone.clone(), how }.into(),
        ContactCommand::PlayRecording { contact: contact("c1"), recording, phone }.into(),
    ]
}

fn scene_at(level: u32) -> Scene {
    let mut s = Scene::at_level(level);
    let (channels, wrap_up) = (all_channels(), seconds(30));
    s.put_queue(QueueConfig { channels, wrap_up, ..queue_config("billing") });
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s
}

fn scene() -> Scene {
    scene_at(level::LATEST)
}

/// Returns the replacement legs of a contact, such as `anna@kyiv accepted`.
fn replacements(s: &Scene, id: &str) -> Vec<String> {
    let describe = |event: &ContactEvent| {
        let ContactEvent::RingAgain { agent, phone, answers, .. } = event else { return None };
        Some(format!("{agent}@{} {}", phone.site, if *answers { "offered" } else { "accepted" }))
    };
    s.history(id).into_iter().filter_map(describe).collect()
}

fn quality(s: &Scene, [connection, packets, lost, jitter_ms]: [u32; 4]) -> WorkCommand {
    let quality = CallQuality { connection, packets, lost, jitter_ms };
    WorkCommand::ReportQuality { contact: contact("c1"), token: s.token("c1"), quality }
}

#[test]
fn assigned_softphone_takes_calls_only_with_a_page() {
    for assignment in assignments("anna") {
        let mut s = scene();
        s.apply_ok("olena", assignment);
        s.call("c1", "billing", "kyiv");
        restore(&mut s);
        assert_eq!(s.with("c1"), None);
        s.enqueue(on_channel(Channel::Chat, "chat", "billing"), "kyiv");
        s.connect_chat("chat");
        s.complete("chat");
        let dial = AgentCommand::Call {
            agent: agent("anna"),
            epoch: None,
            contact: contact("out"),
            queue: queue("billing"),
            number: PhoneNumber::new("+380441234567").unwrap(),
            attributes: Default::default(),
        };
        assert!(s.refused("anna", dial).to_string().contains("softphone is not connected"));
        assert_eq!(s.refused("anna", use_phone(&s, "anna", None, true)).code(), "invalid-config");

        open_page(&mut s, "anna", "kyiv", true);
        assert_eq!(s.with("c1").as_deref(), Some("anna"));
        assert!(replacements(&s, "c1").is_empty(), "a new offer rings once");

        s.log_out("anna");
        s.log_in("anna", "kyiv");
        s.set_ready("anna");
        s.call("c2", "billing", "kyiv");
        assert_eq!((s.with("c1"), s.with("c2")), (None, None));
    }
}

#[test]
fn returning_page_is_rung_again_at_its_new_site() {
    let mut s = scene();
    open_page(&mut s, "anna", "kyiv", true);
    s.call("c1", "billing", "dnipro");
    open_page(&mut s, "anna", "kyiv", true);
    s.connect("c1");
    s.hold("c1");
    s.lose("kyiv");
    s.log_in("anna", "lviv");
    open_page(&mut s, "anna", "lviv", true);
    s.end("c1");
    open_page(&mut s, "anna", "lviv", true);
    assert_eq!(replacements(&s, "c1"), ["anna@kyiv offered", "anna@lviv accepted"]);
}

#[test]
fn only_calls_on_the_softphone_are_rung_again() {
    let mut s = scene();
    s.call("desk", "billing", "kyiv");
    s.connect("desk");
    open_page(&mut s, "anna", "kyiv", false);
    open_page(&mut s, "anna", "lviv", false);
    s.complete("desk");
    s.enqueue(on_channel(Channel::Chat, "chat", "billing"), "kyiv");
    s.connect_chat("chat");
    open_page(&mut s, "anna", "kyiv", false);
    s.complete("chat");
    s.call("unaccepted", "billing", "kyiv");
    open_page(&mut s, "anna", "kyiv", false);
    for id in ["desk", "chat", "unaccepted"] {
        assert!(replacements(&s, id).is_empty(), "{id}");
    }
}

#[test]
fn ring_all_replaces_only_the_returning_agents_leg() {
    let mut s = scene();
    let options = QueueOptions { ring_all: 2, ..QueueOptions::default() };
    s.apply_ok("olena", Put::new(WholeQueue { options, ..queue_config("billing").into() }));
    s.add_ready_agent("borys", "lviv", &[("billing", 1)]);
    open_page(&mut s, "anna", "kyiv", true);
    open_page(&mut s, "borys", "lviv", true);
    s.enqueue(Enqueue { can_ring_all: true, ..call("c1", "billing") }, "kyiv");
    open_page(&mut s, "borys", "lviv", true);
    assert_eq!(replacements(&s, "c1"), ["borys@lviv offered"]);
    let Some(&ContactEvent::RingAgain { token, .. }) = s.history("c1").pop() else {
        panic!("the replacement is the last event");
    };
    s.apply_ok("borys", WorkCommand::Accept { contact: contact("c1"), token });
    assert_eq!(s.with("c1").as_deref(), Some("borys"));
}

#[test]
fn consultation_rings_each_party_again_on_its_own_contact() {
    let mut s = scene();
    open_page(&mut s, "anna", "kyiv", false);
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.add_ready_agent("borys", "lviv", &[("billing", 1)]);
    open_page(&mut s, "borys", "lviv", false);
    s.consult("c1", "ask", to_agent("borys"));
    s.connect("ask");
    open_page(&mut s, "anna", "kyiv", false);
    open_page(&mut s, "borys", "lviv", false);
    assert_eq!(replacements(&s, "c1"), ["anna@kyiv accepted"]);
    assert_eq!(replacements(&s, "ask"), ["borys@lviv accepted"]);
}

#[test]
fn softphone_and_quality_survive_an_island_merge() {
    let mut s = scene();
    enable_island_mode(&mut s);
    let [assignment, _] = assignments("anna");
    s.apply_ok("olena", assignment);
    s.call("c1", "billing", "kyiv");
    let mut island = partition(&mut s);
    connect_site(&mut island, &["anna"], &[("c1", None)]);
    assert_eq!(island.with("c1"), None);
    open_page(&mut island, "anna", "kyiv", true);
    island.connect("c1");
    island.apply_ok("anna", quality(&island, [1, 500, 5, 2]));
    let token = island.token("c1");

    merge(&mut s, &mut island);
    connect_site(&mut s, &["anna"], &[("c1", Some(token))]);
    open_page(&mut s, "anna", "kyiv", true);
    assert_eq!(replacements(&s, "c1"), ["anna@kyiv accepted"]);
    s.complete("c1");
    assert_eq!(Sums::of(s.record("c1")).quality.lost, 5);
}

#[test]
fn only_its_owner_can_use_a_softphone() {
    let mut s = scene();
    s.grant("sofia", &[Role::Supervisor, Role::Listener], None);
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    let select = use_phone(&s, "anna", Some(softphone("borys", "kyiv")), false);
    assert_eq!(s.refused("desk", select).code(), "not-yours");
    let mut submit = |command| {
        let submission = Submission::new(principal("sofia"), command);
        s.submit(Submission { reason: Some(label("coaching")), ..submission })
    };
    for command in assignments("borys").into_iter().chain(listening("borys")) {
        assert_eq!(submit(command).unwrap_err().code(), "not-yours");
    }
    let [monitor, _] = listening("sofia");
    submit(monitor).unwrap();
}

/// Older binaries cannot decode a softphone's name, so the rejection must leave no audit entry.
#[test]
fn softphones_need_an_upgrade() {
    let mut s = scene_at(level::SOFTPHONE - 1);
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    let (phone, outcome) = (softphone("anna", "kyiv"), ListenerPhone::Rings);
    let commands: [Command; 3] = [
        use_phone(&s, "anna", Some(phone.clone()), false).into(),
        ContactCommand::ListenerCalled { contact: contact("c1"), phone, outcome }.into(),
        quality(&s, [1, 50, 0, 0]).into(),
    ];
    let before = s.state_hash();
    for command in commands.into_iter().chain(assignments("anna")).chain(listening("olena")) {
        assert_eq!(s.refused("olena", command).code(), "needs-upgrade");
    }
    assert_eq!(s.state_hash(), before);
}

#[test]
fn reports_count_the_latest_quality_of_each_connection() {
    let mut s = scene();
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    // The third report is a delayed retry of the first, and the fourth follows a reload.
    for figures in [[1, 100, 0, 2], [1, 1_000, 10, 4], [1, 100, 0, 2], [2, 500, 20, 10]] {
        s.apply_ok("anna", quality(&s, figures));
        restore(&mut s);
    }
    s.add_ready_agent("borys", "lviv", &[("billing", 1)]);
    s.transfer("c1", to_agent("borys"));
    s.connect("c1");
    s.end("c1");
    let in_wrap_up = quality(&s, [1, 2_000, 1, 3]);
    s.apply_ok("borys", in_wrap_up.clone());
    s.complete("c1");
    s.apply_ok("borys", in_wrap_up);

    let mut stats = IntervalStats::default();
    stats.add_contact(s.record("c1"), |_| queue_config("billing").target);
    for record in [Record::Contact(Box::new(s.record("c1").clone())), Record::Tally(stats.into())] {
        let records = [decode_record(encode_record(&record).into()).unwrap()];
        let by = |subject| -> Vec<_> {
            report(&s, &records, subject, None).rows().values().map(|row| row.quality).collect()
        };
        let sums = |packets, lost, jitter_sum_ms| QualityCounters { packets, lost, jitter_sum_ms };
        assert_eq!(by(Subject::Agent), [sums(1_500, 30, 9_000), sums(2_000, 1, 6_000)]);
        assert_eq!(by(Subject::Site), by(Subject::Agent));
        assert_eq!(by(Subject::Queue), [sums(3_500, 31, 15_000)]);
    }
}

#[test]
fn invalid_quality_reports_are_rejected() {
    let mut s = scene();
    s.call("c1", "billing", "kyiv");
    assert_eq!(s.refused("anna", quality(&s, [1, 50, 0, 0])).code(), "wrong-state");
    s.connect("c1");
    for figures in [[1, 0, 0, 0], [1, 50, 51, 0], [1, 50, 0, 60_001]] {
        assert_eq!(s.refused("anna", quality(&s, figures)).code(), "out-of-range");
    }
    s.add_ready_agent("borys", "lviv", &[("billing", 1)]);
    assert_eq!(s.refused("borys", quality(&s, [1, 50, 0, 0])).code(), "not-yours");
}

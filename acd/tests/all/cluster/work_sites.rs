//! Tests of the site at which an agent works, and of the two kinds of drain.

use acd::channel::Channel;
use acd::command::{AgentCommand, ClusterCommand, ConfigCommand, SiteCommand};
use acd::config::{Phone, QueueConfig, SitePolicy};
use acd::roles::Role;

use crate::cluster::islands::{enable_island_mode, partition};
use crate::contacts::histories::restore;
use crate::scene::*;

/// Creates a centre in which Anna works in Lviv, and her browser has reached Kyiv.
fn centre_at(level: u32) -> Scene {
    let mut s = Scene::at_level(level);
    let site_policy = SitePolicy::LocalFirst { spill_after: seconds(60) };
    s.put_queue(QueueConfig { channels: all_channels(), site_policy, ..queue_config("all") });
    s.put_agent(roster_entry("anna", "lviv", &[("all", 1)]));
    s.log_in("anna", "kyiv");
    s.set_ready("anna");
    s
}

fn centre() -> Scene {
    centre_at(acd::level::WORK_SITES)
}

fn works_at(s: &Scene) -> String {
    let board = s.centre.board();
    board.works_at(s.centre.agent(&agent("anna")).unwrap()).to_string()
}

/// Returns the cause of Anna's offer block, and whether the block is total.
fn block(s: &Scene) -> Option<(&'static str, bool)> {
    let block = s.centre.offer_block(s.centre.agent(&agent("anna")).unwrap());
    block.map(|block| (block.cause.word(), block.is_total))
}

fn use_phone(s: &mut Scene, phone: Phone) {
    let (epoch, phone) = (s.epoch("anna"), Some(phone));
    s.apply_ok("anna", AgentCommand::UsePhone { agent: agent("anna"), epoch, phone, alone: false });
}

fn softphone(at: &str) -> Phone {
    Phone::softphone(&principal("anna"), site(at))
}

fn chat(s: &mut Scene, id: &str, at: &str) {
    s.enqueue(on_channel(Channel::Chat, id, "all"), at);
}

#[test]
fn agent_works_at_home_site_through_any_node() {
    let mut s = centre();
    restore(&mut s);
    s.call("remote", "all", "kyiv");
    s.call("local", "all", "lviv");
    assert_eq!((s.with("remote"), s.with("local").as_deref()), (None, Some("anna")));
    s.connect("local");
    s.end("local");
    s.complete("local");
    assert_eq!(s.record("local").agent_site, Some(site("lviv")));
}

#[test]
fn work_site_follows_desk_phone_and_moves_but_not_softphone() {
    let mut s = centre();
    use_phone(&mut s, phone("301", "dnipro"));
    assert_eq!(works_at(&s), "dnipro");
    use_phone(&mut s, softphone("kyiv"));
    assert_eq!(works_at(&s), "lviv");
    let (queues, home_site, duration) = (Vec::new(), Some(site("dnipro")), Some(seconds(60)));
    let agent = agent("anna");
    s.apply_ok(
        "olena",
        ConfigCommand::MoveAgent { agent, queues, home_site, duration, expected: None },
    );
    assert_eq!((works_at(&s).as_str(), block(&s)), ("dnipro", Some(("no-queues", true))));
    s.advance(seconds(60));
    assert_eq!((works_at(&s).as_str(), block(&s)), ("lviv", None));
}

#[test]
fn finalisation_moves_agents_to_their_own_sites() {
    let mut s = centre_at(6);
    s.call("c1", "all", "lviv");
    assert_eq!((works_at(&s).as_str(), s.with("c1")), ("kyiv", None));
    s.apply_ok("olena", ClusterCommand::RaiseVersion { to: 7 });
    assert_eq!((works_at(&s).as_str(), s.with("c1").as_deref()), ("lviv", Some("anna")));
}

#[test]
fn maintenance_ends_when_sessions_have_left_with_their_chats() {
    let mut s = centre();
    s.log_in("anna", "lviv");
    chat(&mut s, "c1", "lviv");
    s.connect_chat("c1");
    s.drain("lviv");
    assert_eq!((s.site_state("lviv"), block(&s)), ("draining", Some(("maintenance", true))));
    s.log_in("anna", "kyiv");
    assert_eq!((s.site_state("lviv"), s.state("c1"), block(&s)), ("drained", "connected", None));

    s.lose("lviv");
    assert!(s.centre.site(&site("lviv")).unwrap().is_off_as_planned());
    s.end("c1");
    s.complete("c1");
    chat(&mut s, "c2", "lviv");
    assert_eq!(s.with("c2").as_deref(), Some("anna"));
}

#[test]
fn off_duty_drain_idles_agents_wherever_they_log_in() {
    let mut s = centre();
    chat(&mut s, "c1", "lviv");
    s.connect_chat("c1");
    s.apply_ok("olena", drain_off_duty("lviv"));
    restore(&mut s);
    assert_eq!((s.site_state("lviv"), block(&s)), ("draining", Some(("off-duty", true))));
    s.end("c1");
    s.complete("c1");
    s.log_in("anna", "dnipro");
    chat(&mut s, "c2", "lviv");
    assert_eq!((s.site_state("lviv"), s.with("c2")), ("drained", None));
    s.apply_ok("olena", SiteCommand::Return { site: site("lviv"), expected: None });
    assert_eq!(s.with("c2").as_deref(), Some("anna"));
}

#[test]
fn off_duty_drain_spares_other_sites_agents_who_leave_its_servers() {
    let mut s = centre();
    s.apply_ok("olena", drain_off_duty("kyiv"));
    s.call("c1", "all", "lviv");
    assert_eq!((s.with("c1"), block(&s)), (None, Some(("maintenance", true))));
    s.log_in("anna", "dnipro");
    assert_eq!(s.with("c1").as_deref(), Some("anna"));
}

#[test]
fn desk_phone_on_drained_pbx_finishes_its_call_and_gets_no_more() {
    for has_own_number in [true, false] {
        let mut s = centre();
        s.grant("edge-lviv", &[Role::Ingress, Role::Gateway], Some("lviv"));
        s.attach("edge-lviv", "lviv");
        if has_own_number {
            use_phone(&mut s, phone("201", "lviv"));
        }
        s.call("c1", "all", "lviv");
        s.connect("c1");
        let board = s.centre.board();
        let usage = board.server_use(&site("lviv"), true).unwrap();
        assert_eq!((usage.sessions, usage.desk_phones), (0, 1));
        assert_eq!(usage.queues_without_phones, [&queue("all")]);

        s.drain("lviv");
        restore(&mut s);
        assert_eq!((s.site_state("lviv"), block(&s)), ("draining", Some(("phone-drained", false))));
        s.end("c1");
        assert_eq!(s.site_state("lviv"), "drained", "wrap-up needs no phone");
        s.complete("c1");
        s.call("c2", "all", "lviv");
        assert_eq!(s.with("c2"), None);
        use_phone(&mut s, softphone("kyiv"));
        assert_eq!((s.with("c2").as_deref(), block(&s)), (Some("anna"), None));
    }
}

#[test]
fn outage_affects_the_sessions_on_a_site_not_its_agents() {
    let mut s = centre();
    s.lose("lviv");
    assert_eq!(block(&s), None);
    s.suspect("kyiv");
    assert_eq!(block(&s), Some(("site-down", true)));
    s.caught_up("lviv");
    s.log_in("anna", "lviv");
    assert_eq!(block(&s), Some(("site-returning", false)));
}

#[test]
fn island_keeps_the_call_of_a_visiting_session() {
    let mut s = centre();
    enable_island_mode(&mut s);
    s.call("c1", "all", "kyiv");
    s.advance(seconds(60));
    s.connect("c1");
    let island = partition(&mut s);
    assert_eq!((works_at(&island).as_str(), island.state("c1")), ("kyiv", "connected"));
    assert!(island.centre.agent(&agent("anna")).unwrap().session.is_some());
}

//! Announcements: audiences, limits, access, and their lifetime across failures.

use acd::Centre;
use acd::codec::command_to_stored;
use acd::command::{ClusterCommand, Command, ConfigCommand, SiteCommand};
use acd::config::{Assignment, SiteConfig};
use acd::features::announcements::limits::{
    ANNOUNCEMENTS_MAX, DURATION_MAX, PER_AUDIENCE_MAX, TEXT_CHARS_MAX,
};
use acd::features::announcements::{
    AnnouncementCommand, AnnouncementId, AnnouncementText, Audience,
};
use acd::ids::NodeId;
use acd::level;
use acd::roles::Role;
use acd::scope::Scope;
use acd::text::Address;
use acd::time::Millis;
use prost::Message;

use crate::scene::*;
use crate::state_machine::snapshots::restored;

const TEXT: &str = "Card payments are down";
const NONE: [&str; 0] = [];

fn post_for(id: &str, audience: Audience, duration: Millis) -> AnnouncementCommand {
    let (id, text) = (AnnouncementId::new(id).unwrap(), AnnouncementText::new(TEXT).ok());
    AnnouncementCommand::Post { id, audience, text, duration }
}

fn post(id: &str, audience: Audience) -> AnnouncementCommand {
    post_for(id, audience, Millis::hours(1))
}

fn withdraw(id: &str) -> AnnouncementCommand {
    AnnouncementCommand::Withdraw { id: AnnouncementId::new(id).unwrap() }
}

fn billing() -> Audience {
    Audience::Queue(queue("billing"))
}

fn night() -> Audience {
    Audience::Team(team("night"))
}

fn lviv() -> Audience {
    Audience::Site(site("lviv"))
}

fn set_teams(s: &mut Scene, id: &str, teams: &[&str]) {
    let teams = teams.iter().map(|id| team(id)).collect();
    s.apply_ok("olena", ConfigCommand::PutTeams { agent: agent(id), teams, expected: None });
}

/// Creates a centre in which Anna serves `billing` in Kyiv, and Borys serves `loans` in Lviv on
/// the night team.
fn scene() -> Scene {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.put_queue(queue_config("loans"));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.add_ready_agent("borys", "lviv", &[("loans", 1)]);
    set_teams(&mut s, "borys", &["night"]);
    s
}

/// Like [`scene`], with one announcement for each kind of audience, named after that audience.
fn scene_with_announcements() -> Scene {
    let mut s = scene();
    for audience in [night(), billing(), lviv()] {
        s.now += 1;
        s.apply_ok("olena", post(audience.id(), audience.clone()));
    }
    s
}

fn shown_to<'a>(centre: &'a Centre, id: &str) -> Vec<&'a str> {
    let shown = centre.announcements_for(centre.agent(&agent(id)).unwrap());
    shown.into_iter().map(|announcement| announcement.id.as_str()).collect()
}

fn listed<'a>(s: &'a Scene, scope: &Scope) -> Vec<&'a str> {
    let listed = s.centre.announcements_within(scope);
    listed.into_iter().map(|announcement| announcement.id.as_str()).collect()
}

#[test]
fn agents_see_only_their_audiences_oldest_first() {
    let mut s = scene_with_announcements();
    assert_eq!(shown_to(&s.centre, "anna"), ["billing"]);
    assert_eq!(shown_to(&s.centre, "borys"), ["night", "lviv"]);
    s.apply_ok("olena", withdraw("night"));
    assert_eq!(shown_to(&s.centre, "borys"), ["lviv"]);
    assert_eq!(s.refused("olena", withdraw("night")).code(), "unknown");
}

#[test]
fn audience_follows_teams_and_temporary_moves() {
    let mut s = scene_with_announcements();
    set_teams(&mut s, "anna", &["night"]);
    set_teams(&mut s, "borys", &[]);
    assert_eq!(shown_to(&s.centre, "anna"), ["night", "billing"]);
    assert_eq!(shown_to(&s.centre, "borys"), ["lviv"]);
    let lend = ConfigCommand::MoveAgent {
        agent: agent("borys"),
        queues: vec![Assignment { queue: queue("billing"), grade: grade(1) }],
        home_site: Some(site("kyiv")),
        duration: Some(Millis::minutes(10)),
        expected: None,
    };
    s.apply_ok("olena", lend);
    assert_eq!(shown_to(&s.centre, "borys"), ["billing"]);
    s.advance(Millis::minutes(10));
    assert_eq!(shown_to(&s.centre, "borys"), ["lviv"]);
}

#[test]
fn agent_keeps_home_site_announcements_after_site_loss() {
    let mut s = scene_with_announcements();
    s.lose("lviv");
    s.log_in("borys", "kyiv");
    s.apply_ok("olena", post("power-cut", lviv()));
    assert_eq!(shown_to(&s.centre, "borys"), ["night", "lviv", "power-cut"]);
}

#[test]
fn announcement_expires_on_time() {
    let mut s = scene();
    s.apply_ok("olena", post_for("short", billing(), seconds(30)));
    s.apply_ok("olena", post("tomorrow", billing()));
    let revision = s.centre.announcements_revision();
    s.advance(Millis(29_999));
    assert_eq!(s.centre.announcements_revision(), revision, "sessions need no update");
    s.advance(Millis(1));
    assert_eq!(shown_to(&s.centre, "anna"), ["tomorrow"]);
    assert!(s.centre.announcements_revision() > revision);
}

#[test]
fn invalid_posts_are_rejected() {
    let mut s = scene_with_announcements();
    let without_text = AnnouncementCommand::Post {
        id: AnnouncementId::new("new").unwrap(),
        audience: billing(),
        text: None,
        duration: Millis::hours(1),
    };
    for (command, code) in [
        (post("night", billing()), "in-use"),
        (post("new", Audience::Team(team("day"))), "unknown"),
        (post("new", Audience::Queue(queue("sales"))), "unknown"),
        (post("new", Audience::Site(site("odesa"))), "unknown"),
        (post_for("new", billing(), Millis(999)), "out-of-range"),
        (post_for("new", billing(), Millis(DURATION_MAX.0 + 1)), "out-of-range"),
        (without_text, "malformed"),
    ] {
        assert_eq!(s.refused("olena", command.clone()).code(), code, "{command:?}");
    }
}

#[test]
fn text_is_one_bounded_line() {
    let code = |text: &str| AnnouncementText::new(text).unwrap_err().code().to_owned();
    assert!(AnnouncementText::new(&"ї".repeat(TEXT_CHARS_MAX)).is_ok());
    assert_eq!(code(&"a".repeat(TEXT_CHARS_MAX + 1)), "out-of-range");
    assert_eq!(code(" \n"), "out-of-range");
    assert_eq!(code("\u{200b} \u{feff}\u{3164}"), "out-of-range");
    assert!(AnnouncementText::new("👩\u{200d}💻").is_ok());
    for text in ["a\nb", "\u{1b}[2J", "\u{9b}31m", "a\u{2028}b", "a\u{202e}b"] {
        assert_eq!(code(text), "malformed", "{text:?}");
    }
    assert_eq!(AnnouncementText::new(" <b>&amp; ").unwrap().as_str(), "<b>&amp;");
}

#[test]
fn count_is_limited_per_audience_and_in_total() {
    let mut s = scene();
    for number in 0..ANNOUNCEMENTS_MAX {
        let queue_id = format!("queue-{}", number / PER_AUDIENCE_MAX);
        if number.is_multiple_of(PER_AUDIENCE_MAX) {
            s.put_queue(queue_config(&queue_id));
        }
        s.apply_ok("olena", post(&number.to_string(), Audience::Queue(queue(&queue_id))));
    }
    assert_eq!(s.refused("olena", post("new", billing())).code(), "limit-reached");
    s.apply_ok("olena", withdraw("0"));
    let full = Audience::Queue(queue("queue-1"));
    assert_eq!(s.refused("olena", post("new", full)).code(), "limit-reached");
    s.apply_ok("olena", post("new", billing()));
    restored(&s.centre);
}

#[test]
fn posting_needs_feature_level_5() {
    let mut s = Scene::at_level(level::ANNOUNCEMENTS - 1);
    let audit_entries = s.audit().len();
    assert_eq!(s.refused("olena", post("new", lviv())).code(), "needs-upgrade");
    assert_eq!(s.refused("olena", withdraw("new")).code(), "needs-upgrade");
    assert_eq!(s.audit().len(), audit_entries, "the previous release could not decode them");
}

#[test]
fn only_supervisors_post_and_withdraw() {
    let mut s = scene_with_announcements();
    s.grant("oleh", &[Role::Viewer, Role::Operator, Role::Admin], None);
    for who in ["anna", "desk", "oleh"] {
        assert_eq!(s.refused(who, post("new", billing())).code(), "not-permitted");
        assert_eq!(s.refused(who, withdraw("billing")).code(), "not-permitted");
    }
}

#[test]
fn scoped_supervisor_reaches_only_own_audiences() {
    let scopes = [
        (night(), Scope { teams: vec![team("night")], ..Scope::default() }),
        (billing(), Scope { queues: vec![queue("billing")], ..Scope::default() }),
        (lviv(), Scope { sites: vec![site("lviv")], ..Scope::default() }),
    ];
    for (own, scope) in scopes {
        let mut s = scene_with_announcements();
        assert_eq!(listed(&s, &scope), [own.id()]);
        s.grant("vera", &[Role::Supervisor], None);
        let restrict =
            ConfigCommand::PutScope { principal: principal("vera"), scope, expected: None };
        s.apply_ok("olena", restrict);
        for other in [night(), billing(), lviv()].into_iter().filter(|other| *other != own) {
            assert_eq!(s.refused("vera", withdraw(other.id())).code(), "out-of-scope");
            assert_eq!(s.refused("vera", post("new", other)).code(), "out-of-scope");
        }
        s.apply_ok("vera", withdraw(own.id()));
        s.apply_ok("vera", post("new", own));
    }
}

#[test]
fn audit_entries_omit_text_and_can_undo_posts() {
    let mut s = scene();
    s.apply_ok("olena", post("outage", billing()));
    let inverse = s.audit().last().unwrap().inverse.clone().unwrap();
    assert_eq!(*inverse, Command::from(withdraw("outage")));
    s.refused("anna", post("rejected", billing()));
    s.apply_ok("olena", *inverse);
    assert_eq!(shown_to(&s.centre, "anna"), NONE);
    assert_eq!(s.audit().last().unwrap().inverse, None);
    for entry in s.audit() {
        let encoded = command_to_stored(&entry.command).encode_to_vec();
        assert!(!String::from_utf8_lossy(&encoded).contains(TEXT), "{entry:?}");
    }
}

#[test]
fn deleting_queue_or_site_removes_its_announcements() {
    let mut s = scene();
    // The queue and the site share an id, so that a mix-up of the kinds would show.
    let config = SiteConfig::new(site("odesa"), label("Odesa"));
    s.apply_ok("olena", SiteCommand::Put { config, expected: None });
    s.put_queue(queue_config("odesa"));
    s.apply_ok("olena", post("to-queue", Audience::Queue(queue("odesa"))));
    s.apply_ok("olena", post("to-site", Audience::Site(site("odesa"))));
    let delete =
        ConfigCommand::DeleteQueue { queue: queue("odesa"), successor: None, expected: None };
    s.apply_ok("olena", delete);
    assert_eq!(listed(&s, &Scope::default()), ["to-site"]);
    s.apply_ok("olena", SiteCommand::Delete { site: site("odesa"), expected: None });
    assert_eq!(listed(&s, &Scope::default()), NONE);
}

#[test]
fn snapshot_keeps_announcements_and_their_expiry() {
    let mut s = scene_with_announcements();
    let replica = restored(&s.centre);
    let all = Scope::default();
    assert_eq!(replica.announcements_within(&all), s.centre.announcements_within(&all));
    s.centre = replica;
    s.advance(Millis::hours(1));
    assert_eq!(listed(&s, &all), NONE);
}

#[test]
fn island_shows_and_expires_announcements_but_rejects_changes() {
    let mut s = scene_with_announcements();
    crate::cluster::islands::enable_island_mode(&mut s);
    s.now += 10_000;
    s.apply_ok("node-1", ClusterCommand::Isolated { epoch: 7, node: NodeId(1) });
    assert_eq!(shown_to(&s.centre, "anna"), ["billing"]);
    assert_eq!(s.refused("olena", post("new", billing())).code(), "cut-off");
    assert_eq!(s.refused("olena", withdraw("billing")).code(), "cut-off");
    s.advance(Millis::hours(1));
    assert_eq!(listed(&s, &Scope::default()), NONE);
}

#[test]
fn recovery_keeps_announcements() {
    let mut s = scene_with_announcements();
    let recovered = ClusterCommand::Recovered {
        epoch: 7,
        node: NodeId(1),
        site: site("kyiv"),
        address: Address::new("kyiv-1:7400").unwrap(),
        incarnation: 99,
        new_authority: false,
    };
    s.apply_ok("node-1", recovered);
    assert_eq!(listed(&s, &Scope::default()), ["night", "billing", "lviv"]);
}

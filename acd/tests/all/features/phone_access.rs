//! Logins by phone: revoked agents, own phones and PINs.

use acd::agent::Presence;
use acd::channel::Channel;
use acd::command::{
    AgentCommand, ClusterCommand, Command, ConfigCommand, ContactCommand, IdentityCommand,
    OperationsCommand,
};
use acd::config::QueueConfig;
use acd::features::phone_access::limits::{FAILURES_BEFORE_LOCK, LOCK_MAX, LOCK_MIN};
use acd::features::phone_access::{PhoneLogin, PhonePinCommand};
use acd::ids::NodeId;
use acd::level;
use acd::password::PasswordHash;
use acd::roles::Role;
use acd::scope::Scope;
use acd::ssh_key::PublicKey;
use acd::time::{LogTime, Millis};

use crate::cluster::islands::{connect_site, enable_island_mode, merge, partition};
use crate::scene::*;
use crate::state_machine::snapshots::restored;

pub fn set_pin(id: &str) -> PhonePinCommand {
    let hash = PasswordHash::new("$argon2id$v=19$m=19456,t=2,p=1$AAAA$BBBB").ok();
    PhonePinCommand::SetPin { agent: agent(id), hash }
}

pub fn clear_pin(id: &str) -> PhonePinCommand {
    PhonePinCommand::ClearPin { agent: agent(id) }
}

pub fn attempt_at(set_at: LogTime, is_correct: bool) -> PhonePinCommand {
    let (agent, phone) = (agent("anna"), phone("209", "kyiv"));
    PhonePinCommand::RecordAttempt { agent, phone, set_at, is_correct }
}

fn attempt(s: &Scene, is_correct: bool) -> PhonePinCommand {
    attempt_at(s.centre.phone_pin(&agent("anna")).unwrap().set_at, is_correct)
}

fn revoke(id: &str) -> IdentityCommand {
    IdentityCommand::Revoke { principal: principal(id), serial: None, expected: None }
}

fn log_in(id: &str) -> AgentCommand {
    AgentCommand::LogIn { agent: agent(id), node: NodeId(1) }
}

fn assign_phone(s: &mut Scene, id: &str, name: &str, at: &str) {
    let phone = Some(phone(name, at));
    s.apply_ok("olena", ConfigCommand::PutPhone { agent: agent(id), phone, expected: None });
}

/// Creates a centre with the queue `billing` and its agents Anna, at phone 201, and Borys.
fn centre_at(level: u32) -> Scene {
    let mut s = Scene::at_level(level);
    enable_island_mode(&mut s);
    s.put_queue(queue_config("billing"));
    for id in ["anna", "borys"] {
        s.put_agent(roster_entry(id, "kyiv", &[("billing", 1)]));
    }
    assign_phone(&mut s, "anna", "201", "kyiv");
    s
}

fn centre() -> Scene {
    centre_at(level::LATEST)
}

/// Logs Anna in as a connector does for a feature code.
fn log_in_by_phone(s: &mut Scene, name: &str) {
    s.apply_ok("edge-kyiv", log_in("anna"));
    let (agent, epoch, phone) = (agent("anna"), s.epoch("anna"), Some(phone(name, "kyiv")));
    let use_phone = AgentCommand::UsePhone { agent: agent.clone(), epoch, phone, alone: true };
    s.apply_ok("edge-kyiv", use_phone);
    s.apply_ok("edge-kyiv", AgentCommand::Ready { agent, epoch });
}

fn annas_login<'a>(s: &'a Scene, name: &str, at: &str) -> PhoneLogin<'a> {
    s.centre.phone_login(&agent("anna"), &phone(name, at))
}

#[test]
fn phone_login_gets_only_calls_from_level_7() {
    for (level, offered_to) in [(6, Some("anna")), (7, None)] {
        let mut s = centre_at(level);
        s.put_queue(QueueConfig { channels: all_channels(), ..queue_config("billing") });
        log_in_by_phone(&mut s, "201");
        s.centre = restored(&s.centre);
        s.enqueue(on_channel(Channel::Message, "v1", "billing"), "kyiv");
        assert_eq!(s.with("v1").as_deref(), offered_to, "level {level}");
        s.call("c1", "billing", "kyiv");
        assert_eq!(s.with("c1").as_deref(), Some("anna"), "level {level}");
    }
}

#[test]
fn workspace_gets_messages_although_its_phone_accepts_calls() {
    let mut s = centre();
    s.put_queue(QueueConfig { channels: all_channels(), ..queue_config("billing") });
    log_in_by_phone(&mut s, "201");
    s.enqueue(on_channel(Channel::Message, "v1", "billing"), "kyiv");
    s.apply_ok("anna", log_in("anna"));
    assert_eq!(s.with("v1").as_deref(), Some("anna"));

    let (agent, epoch) = (agent("anna"), s.epoch("anna"));
    s.apply_ok("anna", AgentCommand::UsePhone { agent, epoch, phone: None, alone: true });
    s.accept("v1");
    s.complete("v1");
    s.enqueue(on_channel(Channel::Message, "v2", "billing"), "kyiv");
    assert_eq!(s.with("v2").as_deref(), Some("anna"));
}

#[test]
fn revocation_ends_a_phone_session_until_reactivation() {
    let mut s = centre();
    log_in_by_phone(&mut s, "201");
    s.call("c1", "billing", "kyiv");
    s.apply_ok("olena", revoke("anna"));
    assert_eq!((s.presence("anna"), s.state("c1")), (&Presence::Offline, "queued"));
    for sender in ["edge-kyiv", "desk", "anna"] {
        assert_eq!(s.refused(sender, log_in("anna")).code(), "identity-revoked");
    }
    assert_eq!(annas_login(&s, "201", "kyiv"), PhoneLogin::Inactive);
    // Borys has never had an account.
    s.apply_ok("edge-kyiv", log_in("borys"));

    let principal = principal("anna");
    s.apply_ok("olena", IdentityCommand::Reactivate { principal, expected: None });
    log_in_by_phone(&mut s, "201");
    assert_eq!(s.with("c1").as_deref(), Some("anna"));
}

#[test]
fn revoking_the_last_certificate_ends_the_session() {
    let mut s = centre();
    let (principal, expires) = (principal("anna"), s.centre.now().plus(Millis::days(1)));
    let (serial, instead, expected) = (7, true, None);
    let issue =
        IdentityCommand::Issue { principal: principal.clone(), serial, expires, instead, expected };
    s.apply_ok("olena", issue);
    log_in_by_phone(&mut s, "201");
    s.apply_ok("olena", IdentityCommand::Revoke { principal, serial: Some(serial), expected });
    assert_eq!(s.presence("anna"), &Presence::Offline);
}

#[test]
fn revoked_agents_customer_goes_to_a_colleague() {
    let mut s = centre();
    log_in_by_phone(&mut s, "201");
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.log_in("borys", "kyiv");
    s.set_ready("borys");
    s.apply_ok("olena", revoke("anna"));
    assert_eq!((s.state("c1"), s.with("c1").as_deref()), ("offered", Some("borys")));
}

#[test]
fn revocation_ends_a_consultation_but_not_the_customers_call() {
    let mut s = centre();
    log_in_by_phone(&mut s, "201");
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.log_in("borys", "kyiv");
    s.set_ready("borys");
    s.consult("c1", "q1", to_agent("borys"));
    s.connect("q1");
    s.apply_ok("olena", revoke("borys"));
    assert_eq!((s.state("q1"), s.with("c1").as_deref()), ("closed", Some("anna")));
}

#[test]
fn revoked_agent_cannot_pick_up_or_close_a_queue() {
    let mut s = centre();
    s.grant("anna", &[Role::Supervisor], None);
    s.log_in("borys", "kyiv");
    s.set_ready("borys");
    s.call("c1", "billing", "kyiv");
    log_in_by_phone(&mut s, "201");
    s.apply_ok("olena", revoke("anna"));
    let (contact, token) = (contact("c1"), s.token("c1"));
    let pick_up = ContactCommand::PickUp { contact, token, agent: agent("anna") };
    assert_eq!(s.refused("edge-kyiv", pick_up).code(), "agent-busy");
    let (queue, phone) = (queue("billing"), phone("201", "kyiv"));
    let close = ContactCommand::SetQueueOpen { queue, phone, open: false };
    assert_eq!(s.refused("edge-kyiv", close).code(), "identity-revoked");
}

#[test]
fn guest_cannot_close_a_queue_as_the_phones_owner() {
    let mut s = centre();
    assign_phone(&mut s, "borys", "202", "kyiv");
    s.grant("borys", &[Role::Supervisor], None);
    log_in_by_phone(&mut s, "202");
    let (queue, phone) = (queue("billing"), phone("202", "kyiv"));
    let close = ContactCommand::SetQueueOpen { queue, phone, open: false };
    assert_eq!(s.refused("edge-kyiv", close.clone()).code(), "not-yours");
    s.log_out("anna");
    s.apply_ok("edge-kyiv", close);
}

#[test]
fn phone_access_changes_exactly_at_finalisation() {
    let mut s = centre_at(level::PHONE_ACCESS - 1);
    s.apply_ok("olena", revoke("anna"));
    log_in_by_phone(&mut s, "201");
    let lobby = |s: &Scene| {
        s.centre.phone_login(&agent("borys"), &phone("209", "kyiv")) == PhoneLogin::Allowed
    };
    assert!(lobby(&s));
    s.apply_ok("olena", ClusterCommand::RaiseVersion { to: level::PHONE_ACCESS });
    assert_eq!(s.presence("anna"), &Presence::Offline);
    assert!(!lobby(&s));
}

#[test]
fn island_rejects_a_known_revocation_and_the_merge_applies_a_later_one() {
    let mut s = centre();
    s.apply_ok("olena", revoke("borys"));
    let mut island = partition(&mut s);
    s.apply_ok("olena", revoke("anna"));
    connect_site(&mut island, &[], &[]);
    assert_eq!(island.refused("edge-kyiv", log_in("borys")).code(), "identity-revoked");
    log_in_by_phone(&mut island, "201");
    merge(&mut s, &mut island);
    assert_eq!(s.presence("anna"), &Presence::Offline);
    assert_eq!(s.refused("edge-kyiv", log_in("anna")).code(), "identity-revoked");
}

#[test]
fn only_the_own_phone_needs_no_pin() {
    let mut s = centre();
    assign_phone(&mut s, "borys", "201", "dnipro");
    for at in ["kyiv", "lviv"] {
        assert_eq!(annas_login(&s, "201", at), PhoneLogin::OwnPhone);
    }
    let others = [("209", "kyiv"), ("anna", "kyiv"), ("201", "dnipro")];
    assert!(others.iter().all(|(name, at)| annas_login(&s, name, at) == PhoneLogin::NoPin));
    s.apply_ok("anna", set_pin("anna"));
    for (name, at) in others {
        assert!(matches!(annas_login(&s, name, at), PhoneLogin::NeedsPin(_)));
    }

    log_in_by_phone(&mut s, "209");
    assert_eq!(annas_login(&s, "209", "kyiv"), PhoneLogin::Allowed);
    s.log_out("anna");
    assert!(matches!(annas_login(&s, "209", "kyiv"), PhoneLogin::NeedsPin(_)));
}

#[test]
fn incorrect_pins_lock_hot_desking_at_every_site() {
    let mut s = centre();
    s.apply_ok("anna", set_pin("anna"));
    for connector in ["edge-kyiv", "edge-lviv"].iter().cycle().take(FAILURES_BEFORE_LOCK as usize) {
        s.apply_ok(connector, attempt(&s, false));
    }
    assert_eq!(s.refused("edge-dnipro", attempt(&s, true)).code(), "limit-reached");
    assert_eq!(annas_login(&s, "209", "dnipro"), PhoneLogin::PinLocked);
    assert_eq!(annas_login(&s, "201", "kyiv"), PhoneLogin::OwnPhone);
    assert_eq!(restored(&s.centre).phone_pin(&agent("anna")), s.centre.phone_pin(&agent("anna")));

    let mut locks = Vec::new();
    for _ in 0..8 {
        let lock = s.centre.phone_pin(&agent("anna")).unwrap().locked_until.since(s.centre.now());
        locks.push(lock.0 / LOCK_MIN.0);
        s.advance(lock);
        s.apply_ok("edge-kyiv", attempt(&s, false));
    }
    assert_eq!(locks, [1, 2, 4, 8, 16, 32, 60, 60]);
    s.advance(LOCK_MAX);
    s.apply_ok("edge-kyiv", attempt(&s, true));
    assert_eq!(s.centre.phone_pin(&agent("anna")).unwrap().failures, 0);
}

#[test]
fn islands_incorrect_pins_count_after_the_merge() {
    let mut s = centre();
    s.apply_ok("anna", set_pin("anna"));
    let mut island = partition(&mut s);
    assert_eq!(island.refused("anna", set_pin("anna")).code(), "cut-off");
    s.apply_ok("edge-lviv", attempt(&s, false));
    for _ in 1..FAILURES_BEFORE_LOCK {
        island.apply_ok("edge-kyiv", attempt(&island, false));
    }
    merge(&mut s, &mut island);
    assert_eq!(annas_login(&s, "209", "lviv"), PhoneLogin::PinLocked);
}

#[test]
fn only_the_agent_or_an_admin_changes_a_pin() {
    let mut s = centre();
    s.apply_ok("anna", set_pin("anna"));
    let logged = &s.audit().last().unwrap().command;
    assert_eq!(
        logged,
        &Command::from(PhonePinCommand::SetPin { agent: agent("anna"), hash: None })
    );
    for command in [set_pin("anna"), clear_pin("anna")] {
        assert_eq!(s.refused("borys", command).code(), "not-yours");
    }
    let outdated = attempt(&s, true);
    s.advance(seconds(1));
    s.apply_ok("olena", set_pin("anna"));
    assert_eq!(s.refused("edge-kyiv", outdated).code(), "unknown");
}

#[test]
fn admins_pin_change_ends_only_a_hot_desk_session() {
    for (name, presence) in [("201", Presence::Ready), ("209", Presence::Offline)] {
        let mut s = centre();
        s.apply_ok("anna", set_pin("anna"));
        log_in_by_phone(&mut s, name);
        s.apply_ok("olena", clear_pin("anna"));
        assert_eq!(s.presence("anna"), &presence);
    }
}

#[test]
fn pin_ends_with_the_account_even_across_a_restore() {
    let anna = principal("anna");
    let endings: [Command; 3] = [
        clear_pin("anna").into(),
        revoke("anna").into(),
        ConfigCommand::DeleteAgent { agent: agent("anna"), expected: None }.into(),
    ];
    for ending in endings {
        let mut s = centre();
        s.apply_ok("anna", set_pin("anna"));
        let mut backup = restored(&s.centre);
        assert!(backup.reapply_revocations(&s.centre.safeguards()).unwrap().is_empty());
        s.advance(seconds(5));
        s.apply_ok("olena", ending);
        assert!(backup.reapply_revocations(&s.centre.safeguards()).unwrap().contains(&anna));
        assert_eq!([&s.centre, &backup].map(|it| it.phone_pin(&agent("anna"))), [None, None]);
    }
}

fn redeem_invitation(s: &mut Scene, secret: u8) {
    let (key, expires) = (PublicKey::of_invitation([secret; 32]), s.centre.now().plus(seconds(60)));
    let (principal, invitation) = (principal("anna"), key.clone());
    s.apply_ok("olena", IdentityCommand::Invite { principal, invitation, expires });
    let password = PasswordHash::new("$argon2id$v=19$m=19456,t=2,p=1$AAAA$BBBB").ok();
    s.apply_ok("anna", OperationsCommand::SetPassword { invitation: key, password });
}

#[test]
fn credential_reset_removes_the_pin_and_ends_hot_desking() {
    let resets: [fn(&mut Scene); 3] = [
        |s| redeem_invitation(s, 2),
        |s| {
            s.apply_ok("olena", IdentityCommand::DeletePassword { principal: principal("anna") });
        },
        |s| {
            s.apply_ok("olena", IdentityCommand::UnbindSso { principal: principal("anna") });
        },
    ];
    for reset in resets {
        let mut s = centre();
        s.apply_ok("node-1", super::sso_bindings::bind("anna", "a-1", None));
        s.apply_ok("olena", set_pin("anna"));
        redeem_invitation(&mut s, 1);
        assert!(s.centre.phone_pin(&agent("anna")).is_some(), "a first password is no reset");
        log_in_by_phone(&mut s, "209");
        reset(&mut s);
        assert_eq!(annas_login(&s, "209", "kyiv"), PhoneLogin::NoPin);
        assert_eq!(s.presence("anna"), &Presence::Offline);
    }
}

#[test]
fn listening_ends_with_the_account_the_role_or_the_scope() {
    let endings: [fn(&mut Scene); 3] = [
        |s| {
            s.apply_ok("olena", revoke("vera"));
        },
        |s| s.grant("vera", &[Role::Viewer], None),
        |s| {
            s.put_queue(queue_config("loans"));
            let scope = Scope { queues: vec![queue("loans")], ..Scope::default() };
            let principal = principal("vera");
            s.apply_ok("olena", ConfigCommand::PutScope { principal, scope, expected: None });
        },
    ];
    let access = |s: &Scene| {
        let (vera, contact) = (principal("vera"), contact("c1"));
        [s.centre.may_monitor(&vera, &contact), s.centre.may_hear_recording(&vera, &contact)]
    };
    for end in endings {
        let mut s = centre();
        s.call("c1", "billing", "kyiv");
        s.grant("vera", &[Role::Supervisor], None);
        assert_eq!(access(&s), [true, false]);
        s.grant("vera", &[Role::Supervisor, Role::Listener], None);
        assert_eq!(access(&s), [true, true]);
        end(&mut s);
        assert_eq!(access(&s), [false, false]);
    }
}

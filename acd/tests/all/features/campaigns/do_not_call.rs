//! The do-not-call list.

use acd::channel::Channel;
use acd::command::{AgentCommand, Command, Enqueue, Screening, Submission, WorkCommand};
use acd::features::do_not_call::{DoNotCallCommand, hash_number};
use acd::ids::ImportId;

use super::callbacks::request;
use super::*;
use crate::cluster::islands::{enable_island_mode, merge, partition};
use crate::state_machine::snapshots::restored;

pub(super) const KEY: u128 = 0x0001_0203_0405_0607_0809_0a0b_0c0d_0e0f;

pub(super) fn scene_with_key() -> Scene {
    let mut s = scene(DialMode::Progressive);
    s.apply_ok("node-1", DoNotCallCommand::SetKey { key: KEY });
    s.apply_ok("node-2", DoNotCallCommand::SetKey { key: 1 });
    s
}

fn add(row: u32) -> DoNotCallCommand {
    DoNotCallCommand::Add { hash: hash_number(KEY, number(row).as_str()) }
}

#[test]
fn hash_is_siphash_2_4_of_the_digits() {
    // The reference implementation's first test vector, for an empty message.
    assert_eq!(hash_number(KEY, "+"), 0x726f_db47_dd0e_0e31);
}

#[test]
fn entry_stops_campaigns_programs_and_agents_but_not_inbound_calls() {
    let mut s = scene_with_key();
    s.apply_ok("desk", request("web-1", 0, Some(LogTime(s.now + 60_000))));
    dial(&mut s, 0, false);
    assert_eq!(s.refused("anna", add(1)).code(), "not-permitted");
    s.apply_ok("anna", add(0));
    assert!(s.centre.pending_calls().is_empty());
    assert_eq!(row(&s, 0).0, RowResult::DoNotCall);
    s.centre = restored(&s.centre);
    s.advance(Millis::days(1));
    s.apply_ok("olena", add(1));
    let manual = AgentCommand::Call {
        agent: agent("anna"),
        epoch: None,
        contact: contact("manual"),
        queue: queue("sales"),
        number: number(0),
        attributes: Attributes::default(),
    };
    let own_callback = Enqueue { channel: Channel::Callback, ..caller("own", 0) };
    let calls: [(_, Command); 4] = [
        ("node-1", order(&s, 1, false).into()),
        ("desk", request("web-2", 0, None).into()),
        ("anna", manual.into()),
        ("edge-dnipro", ContactCommand::Enqueue(own_callback).into()),
    ];
    for (who, command) in calls {
        assert_eq!(s.refused(who, command).code(), "do-not-call", "{who}");
    }
    s.enqueue(caller("inbound", 0), "kyiv");
    s.connect("inbound");
    let (token, at) = (s.token("inbound"), LogTime(s.now + 60_000));
    let promise = WorkCommand::CallBackAt {
        contact: contact("inbound"),
        token,
        callback: contact("later"),
        at,
        number: None,
    };
    assert_eq!(s.refused("anna", promise).code(), "do-not-call");
}

#[test]
fn bulk_list_needs_a_current_screening_and_yields_to_a_later_removal() {
    let mut s = scene_with_key();
    let list = ImportId::new("registry").unwrap();
    s.apply_ok("olena", DoNotCallCommand::Import { list, parts: vec![asset(2)] });
    let current = s.centre.do_not_call().unwrap().assets_revision;
    let try_dial = |s: &mut Scene, assets_revision, listed_by| {
        let submission = Submission::new(principal("node-1"), order(s, 0, false).into());
        let screening = Some(Screening { assets_revision, listed_by, dialled: None });
        s.submit(Submission { screening, ..submission }).err().map(|it| it.code().to_owned())
    };
    assert_eq!(dial_error(&mut s, 0, false), "do-not-call-stale");
    assert_eq!(try_dial(&mut s, Revision(0), Revision(0)).unwrap(), "do-not-call-stale");
    assert_eq!(try_dial(&mut s, current, current).unwrap(), "do-not-call");
    s.apply_ok("olena", DoNotCallCommand::Remove { hash: hash_number(KEY, number(0).as_str()) });
    assert_eq!(try_dial(&mut s, current, current), None);
}

#[test]
fn island_enforces_its_last_list_and_merges_new_entries() {
    let mut s = scene_with_key();
    s.apply_ok("olena", add(0));
    enable_island_mode(&mut s);
    let mut island = partition(&mut s);
    assert!(island.centre.screen_number(number(0).as_str(), None).is_err());
    island.apply_ok("olena", add(1));
    merge(&mut s, &mut island);
    assert!(s.centre.screen_number(number(1).as_str(), None).is_err());
}

#[test]
fn marketing_entry_stops_only_campaigns_and_never_weakens_another() {
    let mut s = scene_with_key();
    let marketing =
        |row| DoNotCallCommand::AddMarketing { hash: hash_number(KEY, number(row).as_str()) };
    s.apply_ok("olena", add(1));
    for row in [0, 1] {
        s.apply_ok("olena", marketing(row));
    }
    s.centre = restored(&s.centre);
    assert_eq!(dial_error(&mut s, 0, false), "do-not-call");
    s.apply_ok("desk", request("asked", 0, None));
    s.apply_ok("olena", marketing(0));
    assert_eq!(s.centre.pending_calls().len(), 1);
    assert_eq!(s.refused("desk", request("blocked", 1, None)).code(), "do-not-call");
}

#[test]
fn agent_can_record_an_objection_after_wrap_up_has_ended() {
    let mut s = scene_with_key();
    s.enqueue(caller("call", 0), "kyiv");
    s.connect("call");
    s.hang_up("call", "kyiv");
    s.advance(seconds(60));
    assert!(s.centre.contact(&contact("call")).is_none());
    s.apply_ok("anna", add(0));
    assert!(s.centre.screen_number(number(0).as_str(), None).is_err());
    s.advance(Millis::minutes(5));
    assert_eq!(s.refused("anna", add(1)).code(), "not-permitted");
}

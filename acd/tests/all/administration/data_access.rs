//! Audit entries for reads of customer data, and for the use of a wallboard's key.

use acd::command::{AccessKind, Command, OperationsCommand};
use acd::event::Event;
use acd::roles::Role;

use crate::cluster::recovery::recovered_with_ca;
use crate::scene::*;
use crate::state_machine::snapshots::restored;

fn search(key: Option<u128>) -> OperationsCommand {
    let filter = vec![label("queue=billing")];
    OperationsCommand::Access {
        kind: AccessKind::Search,
        contact: None,
        filter,
        count: 3,
        key,
        at: acd::time::LogTime(MORNING_MS + 1),
    }
}

#[test]
fn first_search_sets_the_hash_key_and_its_entry_omits_it() {
    let mut s = Scene::new();
    for key in [7, 8] {
        s.apply_ok("olena", search(Some(key)));
        assert_eq!(s.centre.erasures().key(), Some(7));
        let Some(Event::Audit(entry)) = s.events.last() else { panic!("no audit entry") };
        assert_eq!(entry.command, Command::from(search(None)));
    }
}

#[test]
fn first_read_sets_the_lookup_key_until_the_ca_is_replaced() {
    let read = |key| OperationsCommand::Access {
        kind: AccessKind::LookupSecret,
        contact: None,
        filter: Vec::new(),
        count: 1,
        key,
        at: acd::time::LogTime(MORNING_MS + 1),
    };
    let mut s = Scene::new();
    for key in [7, 8] {
        s.apply_ok("olena", read(Some(key)));
        assert_eq!((restored(&s.centre).lookup_key(), s.centre.erasures().key()), (Some(7), None));
        assert_eq!(s.audit().last().unwrap().command, Command::from(read(None)));
    }
    s.apply_ok("node-1", recovered_with_ca(7, 1, "kyiv", true));
    assert_eq!(s.centre.lookup_key(), None);
    assert_eq!(Scene::at_level(6).refused("olena", read(Some(7))).code(), "needs-upgrade");
}

#[test]
fn searches_are_audited_from_level_5() {
    assert_eq!(Scene::at_level(4).refused("olena", search(Some(7))).code(), "needs-upgrade");
}

#[test]
fn wallboard_key_signs_in_from_level_5() {
    let sign_in = || OperationsCommand::SignIn { way: label("key lobby"), session: None };
    let [mut released, mut current] = [4, 5].map(Scene::at_level);
    for s in [&mut released, &mut current] {
        s.grant("lobby", &[Role::Wallboard], None);
    }
    assert_eq!(released.refused("lobby", sign_in()).code(), "not-permitted");
    current.apply_ok("lobby", sign_in());
}

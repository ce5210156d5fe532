//! Audit entries for reads of customer data, and for the use of a wallboard's key.

use acd::command::{AccessKind, Command, DutyCommand};
use acd::event::Event;
use acd::roles::Role;

use crate::scene::*;

fn search(key: Option<u128>) -> DutyCommand {
    let filter = vec![label("queue=billing")];
    DutyCommand::Access {
        kind: AccessKind::Search,
        contact: None,
        filter,
        count: 3,
        key,
        at: acd::time::LogTime(MORNING + 1),
    }
}

#[test]
fn first_search_sets_the_hash_key_and_its_entry_omits_it() {
    let mut s = Scene::new();
    for key in [7, 8] {
        s.must("olena", search(Some(key)));
        assert_eq!(s.centre.erasures().key(), Some(7));
        let Some(Event::Audit(entry)) = s.events.last() else { panic!("no audit entry") };
        assert_eq!(entry.command, Command::from(search(None)));
    }
}

#[test]
fn searches_are_audited_from_level_5() {
    assert_eq!(Scene::of_rules(4).refused("olena", search(Some(7))).code(), "needs-upgrade");
}

#[test]
fn wallboard_key_signs_in_from_level_5() {
    let sign_in = || DutyCommand::SignIn { way: label("key lobby"), session: None };
    let [mut released, mut current] = [4, 5].map(Scene::of_rules);
    for s in [&mut released, &mut current] {
        s.grant("lobby", &[Role::Wallboard], None);
    }
    assert_eq!(released.refused("lobby", sign_in()).code(), "not-permitted");
    current.must("lobby", sign_in());
}

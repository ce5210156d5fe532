//! Tests of queues' canned replies.

use acd::command::Put;
use acd::config::{CannedReplies, WholeQueue};

use crate::contacts::histories::restore;
use crate::scene::*;

fn numbered(count: usize, text: &str) -> Vec<(String, String)> {
    (0..count).map(|number| (format!("{number:🙂>32}"), text.to_owned())).collect()
}

fn put(pairs: Vec<(String, String)>) -> Put {
    let mut queue = WholeQueue::from(queue_config("billing"));
    queue.treatment.canned_replies = CannedReplies::new(pairs).unwrap();
    Put::new(queue)
}

#[test]
fn largest_list_is_hashed_and_survives_a_snapshot() {
    let count = CannedReplies::COUNT_MAX;
    let [first, second] = ["a", "b"].map(|letter| {
        let mut s = Scene::new();
        let text = letter.repeat(CannedReplies::TOTAL_BYTES_MAX / count);
        s.apply_ok("olena", put(numbered(count, &text)));
        restore(&mut s);
        let restored = &s.centre.queue(&queue("billing")).unwrap().treatment.canned_replies;
        assert_eq!(restored.as_slice()[count - 1].text, text);
        s.centre.state_hash()
    });
    assert_ne!(first, second);
}

#[test]
fn replies_need_level_5() {
    let rejection = Scene::at_level(4).refused("olena", put(numbered(1, "Hello")));
    assert_eq!(rejection.code(), "needs-upgrade");
}

#[test]
fn invalid_replies_are_rejected() {
    let named = |shortcut: &str| vec![(shortcut.to_owned(), "Hello".to_owned())];
    for (pairs, code) in [
        (named(""), "invalid-id"),
        (named("two words"), "invalid-id"),
        (named("a.b"), "invalid-id"),
        (named(&"ї".repeat(33)), "invalid-id"),
        ([named("a"), named("b"), named("a")].concat(), "named-twice"),
        (numbered(1, " \n"), "invalid-config"),
        (numbered(1, "\u{1b}[2J"), "invalid-config"),
        (numbered(101, "Hello"), "limit-reached"),
        (numbered(1, &"x".repeat(4_001)), "limit-reached"),
        (numbered(9, &"x".repeat(4_000)), "limit-reached"),
    ] {
        assert_eq!(CannedReplies::new(pairs).unwrap_err().code(), code);
    }
}

//! Score cards and policies.

use acd::command::{Command, ConfigCommand, Put};
use acd::ids::Revision;
use acd::level;
use acd::scope::Scope;

use super::*;

#[test]
fn invalid_cards_and_policies_are_rejected() {
    let mut s = scene();
    let empty_list = PhraseList { id: "anger".into(), ..Default::default() };
    for (command, code) in [
        (put_card(|it| it.items.clear()), "invalid-config"),
        (put_card(|it| it.items[2].id = "solved".into()), "named-twice"),
        (put_card(|it| it.items[1].weight = 0), "out-of-range"),
        (put_card(|it| it.items[1].choices.truncate(1)), "invalid-config"),
        (put_card(|it| it.items[1].choices.reverse()), "invalid-config"),
        (put_card(|it| it.items = vec![it.items[0].clone(); 51]), "limit-reached"),
        (Q::PutCard { card: card().into(), if_revision: Some(Revision(0)) }, "stale-revision"),
        (delete_card(), "in-use"),
        (put_policy(|it| it.card = None), "invalid-config"),
        (put_policy(|it| it.card = Some("chats".into())), "unknown"),
        (put_policy(|it| it.queue = "loans".into()), "unknown"),
        (put_policy(|it| it.period_ms = 0), "out-of-range"),
        (put_policy(|it| it.transcript_language = Some("English".into())), "invalid-config"),
        (put_policy(|it| it.phrase_lists.push(empty_list)), "invalid-config"),
    ] {
        assert_eq!(s.refused("olena", command.clone()).code(), code, "{command:?}");
    }
}

#[test]
fn changes_can_be_undone_and_identical_puts_keep_the_revision() {
    let mut s = scene();
    assert_eq!(s.apply_ok("olena", Put::new(card())), Reply::Revised { revision: Revision(1) });
    let changes: [Command; 4] = [
        put_card(|it| it.name = "Renamed".into()).into(),
        Put::new(ScoreCard { name: "Renamed".into(), ..card() }).into(),
        Put::new(ScoreCard { id: "chats".into(), ..card() }).into(),
        Q::DeletePolicy { queue: queue("billing") }.into(),
    ];
    for change in changes {
        s.apply_ok("olena", change);
        let undo = s.audit().last().unwrap().inverse.clone().unwrap();
        s.apply_ok("olena", *undo);
        assert_eq!(s.centre.score_cards().map(|it| &*it.name).collect::<Vec<_>>(), ["Calls"]);
        assert_eq!(s.centre.quality_policy("billing").unwrap().per_agent, 2);
    }
}

#[test]
fn review_keeps_its_card_after_the_card_and_queue_are_deleted() {
    let mut s = scene();
    let id = open(&mut s, "c1");
    s.apply_ok("olena", put_card(|it| it.items.truncate(1)));
    s.put_queue(queue_config("loans"));
    let successor = Some(queue("loans"));
    s.apply_ok(
        "olena",
        ConfigCommand::DeleteQueue { queue: queue("billing"), successor, expected: None },
    );
    s.apply_ok("olena", delete_card());
    s.centre = restored(&s.centre);
    s.apply_ok("olena", score(id, &[Some(1), Some(2), None]));
    skip(&mut s, Millis::days(7));
    assert_eq!(closed(&s, id).card, ScoreCard { revision: 1, ..card() });
}

#[test]
fn scoped_supervisor_reviews_only_own_agents() {
    let mut s = scene();
    let id = open(&mut s, "c1");
    let restrict = |name| {
        let scope = Scope { sites: vec![site(name)], ..Scope::default() };
        ConfigCommand::PutScope { principal: principal("vera"), scope, expected: None }
    };
    let scoring = score(id, &[Some(1), Some(2), None]);
    s.apply_ok("olena", restrict("lviv"));
    for command in [
        put_card(|_| {}),
        put_policy(|_| {}),
        pick("c2", false),
        scoring.clone(),
        Q::Close { review: id },
    ] {
        assert_eq!(s.refused("vera", command).code(), "out-of-scope");
    }
    s.apply_ok("olena", restrict("kyiv"));
    s.apply_ok("vera", scoring);
}

#[test]
fn quality_needs_feature_level_5() {
    let mut s = Scene::at_level(level::QUALITY - 1);
    assert_eq!(s.refused("olena", put_card(|_| {})).code(), "needs-upgrade");
    assert_eq!(s.refused("olena", Put { rules: 4, ..Put::new(card()) }).code(), "needs-upgrade");
}

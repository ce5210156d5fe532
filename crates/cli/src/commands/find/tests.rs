//! Tests of `find` against an in-process node.

use test_node::TestNode;

use crate::commands::tests::assert_documented;
use crate::failure::codes;
use crate::testing::RunCli;

/// Returns the kind and id of each result.
fn search(node: &TestNode, words: &[&str]) -> Vec<(String, String)> {
    let json = node.run(&[&["find"], words, &["-o", "json"]].concat()).assert_ok().json();
    assert_documented(&json);
    let text = |value: &serde_json::Value| value.as_str().expect("a text").to_owned();
    let hits = json["found"].as_array().expect("a list").iter();
    hits.map(|hit| (text(&hit["kind"]), text(&hit["id"]))).collect()
}

#[test]
fn agents_queues_and_codes_match_by_substring() {
    codes::register_codes(|| vec!["E-DISK", "stale-revision"]);
    let node = TestNode::with_live_work();
    let hit = |kind: &str, id: &str| vec![(kind.to_owned(), id.to_owned())];
    assert_eq!(search(&node, &["Анна"]), hit("agent", "anna"), "the search matches across scripts");
    assert_eq!(search(&node, &["gener"]), hit("queue", "general"));
    {
        let mut inside = node.state();
        let general = &mut inside.canned.queues[1];
        (general.open, general.closed_until_ms) = (false, Some(1_801_476_000_000));
    }
    let closed = node.run(&["find", "gener"]).assert_ok().out;
    assert!(closed.contains("closed until 2027-02-01 10:00:00Z"), "{closed}");
    assert_eq!(search(&node, &["e-disk"]), hit("code", "E-DISK"));
    assert_eq!(search(&node, &["site-lo"]), hit("code", "site-lost"));
    assert_eq!(search(&node, &["anna", "general"]), [], "all words must match");
    let nothing = node.run(&["find", "nobody"]).assert_ok().out;
    assert!(nothing.starts_with("no results; add a day to search further back"), "{nothing}");
    let text = node.run(&["find", "anna"]).assert_ok().out;
    assert!(text.starts_with("KIND ") && text.contains("\nagent "), "{text}");
}

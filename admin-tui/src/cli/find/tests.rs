//! Tests of `find` against an in-process node.

use crate::cli::tests::is_documented;
use crate::codes;
use crate::testing::Node;

/// Returns the kind and id of each result.
fn found(node: &Node, words: &[&str]) -> Vec<(String, String)> {
    let json = node.run(&[&["find"], words, &["-o", "json"]].concat()).ok().json();
    is_documented(&json);
    let text = |value: &serde_json::Value| value.as_str().expect("a text").to_owned();
    let hits = json["found"].as_array().expect("a list").iter();
    hits.map(|hit| (text(&hit["kind"]), text(&hit["id"]))).collect()
}

#[test]
fn agents_queues_and_codes_match_by_substring() {
    codes::register_codes(|| vec!["E-DISK", "stale-revision"]);
    let node = Node::at_work();
    let hit = |kind: &str, id: &str| vec![(kind.to_owned(), id.to_owned())];
    assert_eq!(found(&node, &["Анна"]), hit("agent", "anna"), "the search matches across scripts");
    assert_eq!(found(&node, &["gener"]), hit("queue", "general"));
    {
        let mut inside = node.inside();
        let general = &mut inside.boards.queues[1];
        (general.open, general.closed_until_ms) = (false, Some(1_801_476_000_000));
    }
    let closed = node.run(&["find", "gener"]).ok().out;
    assert!(closed.contains("closed until 2027-02-01 10:00:00Z"), "{closed}");
    assert_eq!(found(&node, &["e-disk"]), hit("code", "E-DISK"));
    assert_eq!(found(&node, &["site-lo"]), hit("code", "site-lost"));
    assert_eq!(found(&node, &["anna", "general"]), [], "all words must match");
    let nothing = node.run(&["find", "nobody"]).ok().out;
    assert!(nothing.starts_with("no results; add a day to search further back"), "{nothing}");
    let told = node.run(&["find", "anna"]).ok().out;
    assert!(told.starts_with("KIND ") && told.contains("\nagent "), "{told}");
}

//! Tests for break reasons and disposition codes.

use super::*;

fn file_with(lists: &str) -> String {
    format!("{TWO_QUEUES}{lists}")
}

fn listed(node: &TestNode) -> Vec<String> {
    let inside = node.state();
    let all = inside.centre.codes();
    all.map(|entry| format!("{} {}", entry.config.list.word(), entry.config.id)).collect()
}

const LISTS: &str = r#"
[[break]]
id = "lunch"
name = "Lunch"
key = "1"

[[disposition]]
id = "sold"
name = "Sold"
names = { uk = "Продано" }
key = "1"
queues = ["a"]
"#;

#[test]
fn breaks_and_dispositions_match_file() {
    let node = TestNode::start();
    let plan = diff_file(&node, &file_with(LISTS), &[]).assert_ok();
    assert!(plan.out.contains("+ break lunch\n"), "{}", plan.out);
    assert!(plan.out.contains("names.uk: \"Продано\"\n"), "{}", plan.out);
    apply_file(&node, &file_with(LISTS), &[]).assert_ok();
    assert_eq!(listed(&node), ["break lunch", "disposition sold"]);
    let again = diff_file(&node, &file_with(LISTS), &["--check"]).assert_ok();
    assert!(again.out.starts_with("no changes: "), "{}", again.out);

    let paid = file_with(LISTS).replace("name = \"Lunch\"", "name = \"Lunch\"\nwork = true");
    let plan = diff_file(&node, &paid, &[]).assert_ok();
    let change = "~ break lunch (revision 1)\n    work: false → true\n";
    assert!(plan.out.contains(change), "{}", plan.out);

    // A disposition and its queue can be removed together.
    apply_file(&node, TWO_QUEUES, &[]).assert_ok();
    assert_eq!(listed(&node).len(), 2, "nothing was deleted");
    let other = "[[site]]\nid = \"kyiv\"\nname = \"Kyiv\"\n";
    prune(&node, other, &[]).assert_ok();
    assert_eq!(listed(&node), [""; 0]);
    assert_eq!(node.state().centre.counts(), (0, 0, 0, 1));
}

#[test]
fn duplicate_key_and_unknown_queue_are_rejected() {
    let twice = LISTS.replace("[[disposition]]", "[[break]]").replace("queues = [\"a\"]", "");
    let refused = centre_file::CentreFile::parse(&file_with(&twice)).unwrap_err();
    let why = "break sold: invalid configuration: this key is already in use";
    assert_eq!(refused.to_string(), why);
    let unknown = LISTS.replace("[\"a\"]", "[\"c\"]");
    let refused = centre_file::CentreFile::parse(&file_with(&unknown)).unwrap_err();
    assert_eq!(
        refused.to_string(),
        "disposition sold refers to queue c, which is not defined in the file"
    );
}

//! Tests of accounts that are deleted from the file, which is then applied without `--prune`.

use serde_json::json;

use super::*;

const LEAVERS: &str = r#"
[[agent]]
id = "ivo"
name = "Ivo"
home_site = "kyiv"

[[principal]]
id = "vera"
roles = ["supervisor"]
"#;

#[test]
fn accounts_missing_from_the_file_are_reported() {
    let node = TestNode::start();
    let complete = apply_file(&node, &format!("{TWO_QUEUES}{LEAVERS}"), &[]).assert_ok();
    assert!(!complete.out.contains("NOT REMOVED"), "{}", complete.out);

    let applied = apply_file(&node, TWO_QUEUES, &[]).assert_ok();
    assert!(applied.out.contains("NOT REMOVED: agent ivo, principal vera."), "{}", applied.out);
    let unlisted = |content: &str, args: &[&str]| {
        let args = [args, &["-o", "json"]].concat();
        diff_file(&node, content, &args).assert_ok().json()["unlisted"].clone()
    };
    let accounts = json!([{"kind": "agent", "id": "ivo"}, {"kind": "principal", "id": "vera"}]);
    assert_eq!(unlisted(TWO_QUEUES, &[]), accounts);
    assert_eq!(unlisted(TWO_QUEUES, &["--prune"]), json!([]));
    assert_eq!(unlisted("[[skill]]\nid = \"a\"\nname = \"A\"\n", &[]), json!([]));
}

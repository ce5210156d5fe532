//! Checks the JSON keys of release 32a586f that its recorded output does not cover.
//! `tests/released/keys` lists them, from the source of that commit.

use serde_json::Value;

use super::DIR;

/// Checks that the JSON `output` of `command_line` has the keys listed for that command in the
/// `keys` fixture file. Missing objects are allowed, since they depend on options.
pub fn check_keys(command_line: &str, output: &Value) {
    let recorded = std::fs::read_to_string(format!("{DIR}/keys")).expect("a list");
    let mut is_known = false;
    for recorded in recorded.lines() {
        let parts: Vec<_> = recorded.split("  ").collect();
        let &[command, place, keys] = &parts[..] else {
            panic!("{recorded}: expected a command, a path and its keys")
        };
        if !format!("{command_line} ").starts_with(&format!("{command} ")) {
            continue;
        }
        is_known = true;
        if let Some(Value::Object(object)) = output.pointer(place.trim_end_matches('/')) {
            let gone: Vec<_> = keys.split(' ').filter(|key| !object.contains_key(*key)).collect();
            assert!(gone.is_empty(), "{command}: {place} has no {gone:?}: {output}");
        }
    }
    assert!(is_known, "no keys recorded for {command_line}");
}

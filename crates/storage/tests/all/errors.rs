//! Checks that every storage error is documented and has a remedy.

use std::collections::BTreeSet;

use storage::StorageError;
use storage::testing::storage_errors;

#[test]
fn every_code_has_an_entry_in_the_reference() {
    let reference = include_str!("../../../../docs/errors.md");
    let section = reference.split("\n## Node storage\n").nth(1).expect("the section exists");
    let section = section.split("\n## ").next().unwrap_or_default();
    let entries: BTreeSet<&str> =
        section.lines().filter_map(|line| line.strip_prefix("### ")).collect();
    let codes: BTreeSet<&str> = storage_errors().iter().map(StorageError::code).collect();
    assert_eq!(codes, entries);
}

#[test]
fn every_error_says_what_to_do() {
    for error in storage_errors() {
        let message = error.to_string();
        assert!(message.contains("; ") || message.contains(": "), "{message}");
    }
}

//! The ids and argument names of node errors are part of the API. `error-ids.txt` lists them.

use std::collections::{BTreeMap, BTreeSet};

use crate::catalogue::{message_files, messages, variable_names};
use crate::sources::error_ids;

#[test]
fn node_errors_keep_their_ids_and_arguments() {
    let english: BTreeMap<_, _> =
        message_files("en").iter().flat_map(|file| messages("en", file)).collect();
    let signature =
        |id: &String| format!("{id}({})", Vec::from_iter(variable_names(&english[id])).join(", "));
    let sent: BTreeSet<_> = error_ids("node/src").iter().map(signature).collect();
    let listed: BTreeSet<_> = include_str!("error-ids.txt").lines().map(str::to_owned).collect();

    let changed: Vec<_> = listed.difference(&sent).collect();
    assert!(changed.is_empty(), "clients may depend on {changed:#?}");
    let added: Vec<_> = sent.difference(&listed).collect();
    assert!(added.is_empty(), "add to error-ids.txt: {added:#?}");
}

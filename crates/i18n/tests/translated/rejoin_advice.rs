//! Advice to rejoin a node must not make an operator delete unmerged calls or backups.

use std::fs;

use super::workspace_root;

/// The messages that advise a rejoin on a former node's machine, with their files.
const ADVICE: [(&str, &str); 11] = [
    ("received", "join-not-empty-remedy"),
    ("received", "node-halt-log-gap"),
    ("received", "node-halt-removed"),
    ("received", "node-halt-state-diverged"),
    ("received", "node-no-members-remedy"),
    ("received", "storage-log-corrupt-remedy"),
    ("received", "storage-marker-corrupt-remedy"),
    ("received", "storage-snapshot-corrupt-remedy"),
    ("rejections", "rejection-node-dropped"),
    ("daemon", "recover-rejoin-others"),
    ("restores", "advice-old-nodes"),
];

#[test]
fn advice_to_rejoin_keeps_islands_and_backups() {
    for language in ["en", "uk", "ru"] {
        for (file, id) in ADVICE {
            let path = workspace_root().join(format!("crates/i18n/texts/{language}/{file}.ftl"));
            let texts = fs::read_to_string(path).expect("a catalogue");
            let text = texts.lines().find_map(|line| line.strip_prefix(id)?.strip_prefix(" = "));
            let text = text.unwrap_or_default();
            assert!(text.contains("`island`") && text.contains("`backups`"), "{language}: {id}");
        }
    }
}

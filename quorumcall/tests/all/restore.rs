//! `node restore` and `snapshot restore` prompt for the list of erased customers when run
//! interactively, and never block otherwise.

use crate::pane::Pane;

/// Path of a backup, made by an earlier release, that does not contain the CA key.
const BACKUP: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/released/backup.qc");
const PROMPT: &str = "List of erased customers";
const WARNING: &str = "warning: no list of erased customers";

/// Opens a shell in a fresh directory, where `$RESTORE` and `$SNAPSHOT` both restore the backup.
fn open_restore_shell(name: &str) -> Pane {
    let dir = test_support::folder(env!("CARGO_TARGET_TMPDIR"), &format!("restore-{name}"));
    let program = test_support::quorumcall_binary();
    // The address is unused, since the node is never started.
    let place = "--site kyiv --listen 127.0.0.1:7800 --profile city --data node";
    let restore = |noun| format!("{program} {noun} restore {BACKUP} {place}");
    Pane::run_shell(&dir, &[("RESTORE", &restore("node")), ("SNAPSHOT", &restore("snapshot"))])
}

#[test]
fn interactive_restore_prompts_for_erased_customers() {
    // Cases: no erased customers, no list available, end of input.
    for (name, command, answer, is_warned) in [
        ("none", "$RESTORE", "none\r", false),
        ("enter", "$RESTORE", "\r", true),
        ("end", "$RESTORE", "\u{4}", true),
        ("snapshot", "$SNAPSHOT", "none\r", false),
    ] {
        let mut pane = open_restore_shell(name);
        pane.press(&format!("{command}; echo code $?\r"));
        pane.answer_prompt(PROMPT, answer);
        let text = pane.wait_for_text(&["code 0"]);
        assert_eq!(text.contains(WARNING), is_warned, "{name}: {text}");
    }
}

#[test]
fn restore_does_not_prompt_scripts_or_when_list_given() {
    for (name, line, is_warned) in [
        ("script", "sh -c '$RESTORE; echo code $?'\r", true),
        ("snapshot-script", "sh -c '$SNAPSHOT; echo code $?'\r", true),
        ("background", "$RESTORE & wait $!; echo code $?\r", true),
        ("no-list", "$RESTORE --erased /dev/null; echo code $?\r", false),
    ] {
        let mut pane = open_restore_shell(name);
        pane.press(line);
        let text = pane.wait_for_text(&["code 0"]);
        assert!(!text.contains(PROMPT), "{name}: {text}");
        assert_eq!(text.contains(WARNING), is_warned, "{name}: {text}");
    }
}

#[test]
fn typed_passphrase_is_not_taken_as_erasure_list() {
    for (name, passphrase, end) in [
        ("passphrase", "correct horse battery staple\r", "code 0"),
        ("short-passphrase", "too short\r", "code 2"),
    ] {
        let mut pane = open_restore_shell(name);
        pane.press("$RESTORE --passphrase-file -; echo code $?\r");
        pane.answer_prompt(WARNING, passphrase);
        let text = pane.wait_for_text(&[end]);
        assert!(!text.contains(PROMPT), "{name}: {text}");
        assert_eq!(text.contains("E-PASSPHRASE"), end == "code 2", "{name}: {text}");
    }
}

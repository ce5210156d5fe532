//! `node restore` and `snapshot restore` prompt for the list of erased customers when run
//! interactively, and otherwise stop without one.

use crate::pane::Pane;

/// Path of a backup, made by an earlier release, that does not contain the CA key.
const BACKUP: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/released/backup.qc");
const ENCRYPTED_BACKUP: &str =
    concat!(env!("CARGO_MANIFEST_DIR"), "/tests/released/backup-57352271-encrypted.qc");
const PROMPT: &str = "List of erased customers";
const STOPPED: &str = "E-ERASED-MISSING";
const WARNING: &str = "HAVE BEEN RESTORED";

/// Opens a shell in a fresh directory, where `$RESTORE` and `$SNAPSHOT` both restore the backup.
fn open_restore_shell(name: &str) -> Pane {
    let dir = test_support::folder(env!("CARGO_TARGET_TMPDIR"), &format!("restore-{name}"));
    let program = test_support::quorumcall_binary();
    let restore = |noun| format!("{program} {noun} restore {BACKUP} --data node");
    Pane::run_shell(&dir, &[("RESTORE", &restore("node")), ("SNAPSHOT", &restore("snapshot"))])
}

/// Checks that the restore either stopped for lack of a list, or warned of the accepted loss.
fn assert_outcome(pane: &mut Pane, name: &str, is_accepted: bool) -> String {
    let text = pane.wait_for_text(&[if is_accepted { "code 0" } else { "code 2" }]);
    let found = [text.contains(WARNING), text.contains(STOPPED)];
    assert_eq!(found, [is_accepted, !is_accepted], "{name}: {text}");
    text
}

#[test]
fn interactive_restore_prompts_for_erased_customers() {
    for (name, command, answer, is_accepted) in [
        ("none", "$RESTORE", "none\r", true),
        ("enter", "$RESTORE", "\r", false),
        ("end", "$RESTORE", "\u{4}", false),
        ("snapshot", "$SNAPSHOT", "none\r", true),
    ] {
        let mut pane = open_restore_shell(name);
        pane.press(&format!("{command}; echo code $?\r"));
        pane.answer_prompt(PROMPT, answer);
        assert_outcome(&mut pane, name, is_accepted);
    }
}

#[test]
fn list_can_be_named_at_the_prompt() {
    let mut pane = open_restore_shell("file");
    pane.press("echo '# nobody' >later.txt; $RESTORE; echo code $?\r");
    pane.answer_prompt(PROMPT, "later.txt\r");
    let text = pane.wait_for_text(&["code 0"]);
    assert!(text.contains("taken from later.txt") && !text.contains(WARNING), "{text}");
}

#[test]
fn restore_does_not_prompt_scripts_or_when_list_given() {
    for (name, line, is_accepted) in [
        ("script", "sh -c '$RESTORE; echo code $?'\r", false),
        ("snapshot-script", "sh -c '$SNAPSHOT; echo code $?'\r", false),
        ("background", "$RESTORE & wait $!; echo code $?\r", false),
        (
            "piped",
            "echo correct horse battery | $RESTORE --passphrase-file -; echo code $?\r",
            false,
        ),
        ("no-list", "$RESTORE --erased /dev/null; echo code $?\r", true),
    ] {
        let mut pane = open_restore_shell(name);
        pane.press(line);
        let text = assert_outcome(&mut pane, name, is_accepted);
        assert!(!text.contains(PROMPT), "{name}: {text}");
    }
}

#[test]
fn key_is_prompted_for_without_echo() {
    for (name, typed, error) in [
        ("wrong-key", "not the passphrase\r", "E-PASSPHRASE-WRONG"),
        ("interrupted-key", "not the pass\u{3}", "E-INTERRUPTED"),
    ] {
        let mut pane = open_restore_shell(name);
        let program = test_support::quorumcall_binary();
        pane.press(&format!("{program} node restore {ENCRYPTED_BACKUP} --data node\r"));
        pane.wait_for_text(&["Recovery key or backup passphrase:"]);
        pane.press(typed);
        let text = pane.wait_for_text(&[error]);
        assert!(!text.contains("not the pass"), "{name}: {text}");
    }
}

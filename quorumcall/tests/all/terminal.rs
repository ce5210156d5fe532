//! Checks that the binary restores the terminal state. Runs in a dedicated shell, without a
//! cluster.

use std::net::{Ipv4Addr, TcpListener};
use std::path::{Path, PathBuf};
use std::time::{SystemTime, UNIX_EPOCH};

use acd::ids::PrincipalId;
use node::identity::{CertificateAuthority, ClusterId, Validity};
use rustix::process::Signal;

use crate::pane::Pane;

/// Creates a temporary directory that only the calling test uses.
fn create_test_dir(name: &str) -> PathBuf {
    test_support::folder(env!("CARGO_TARGET_TMPDIR"), name)
}

/// Writes an identity for a cluster whose only node accepts connections but never responds.
fn identity(dir: &Path, node: &TcpListener) -> PathBuf {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).expect("after 1970").as_millis() as u64;
    let valid = Validity { not_before_ms: now - 3_600_000, not_after_ms: now + 3_600_000 };
    let ca = CertificateAuthority::create(ClusterId(7), valid, &mut rand::rng()).expect("keys");
    let who = PrincipalId::new("olena").expect("a slug");
    let issued = ca.issue_to(&who, valid, &mut rand::rng()).expect("a key");
    let path = dir.join("olena.identity");
    let endpoint = node.local_addr().expect("bound").to_string();
    issued.save_with_endpoints(&path, &[endpoint]).expect("writable");
    path
}

/// Starts the console in a shell, prefixed with the command `wrapper` unless that is empty. The
/// returned listener stands in for an unresponsive node.
fn start_console(name: &str, wrapper: &str) -> (Pane, TcpListener) {
    let program = test_support::quorumcall_binary();
    let directory = create_test_dir(name);
    let node = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).expect("a port");
    let identity = identity(&directory, &node);
    let mut pane = Pane::run_shell(&directory, &[]);
    pane.press(&format!("{wrapper} {program} --identity {} console\r", identity.display()));
    (pane, node)
}

#[test]
fn ctrl_c_at_hidden_prompt_restores_echo() {
    let program = test_support::quorumcall_binary();
    let directory = create_test_dir("terminal-hidden");
    let mut pane = Pane::run_shell(&directory, &[]);
    pane.press(&format!("{program} snapshot save backup.qc --encrypt; echo code $?; stty -a\r"));
    pane.wait_for_text(&["Backup passphrase:"]);
    pane.press("half a passph\u{3}");
    let text = pane.wait_for_text(&["E-INTERRUPTED", "code 130", " icanon", " echo "]);
    assert!(!text.contains("-icanon") && !text.contains(" -echo "), "{text}");
    assert!(!text.contains("half a"), "{text}");
}

#[test]
fn signal_at_hidden_prompt_restores_terminal() {
    let program = test_support::quorumcall_binary();
    let directory = create_test_dir("terminal-signalled");
    // Use a script, since an interactive shell would restore the terminal itself.
    let script = format!(
        "trap : TERM HUP; {program} snapshot save backup.qc --clear-text; echo code $?; stty -a"
    );
    std::fs::write(directory.join("script"), script).expect("writable");
    for (signal, code) in [(Signal::TERM, "code 143"), (Signal::HUP, "code 129")] {
        // Use a fresh screen, since the previous one still shows the prompt.
        let mut pane = Pane::run_shell(&directory, &[]);
        pane.press("sh script\r");
        pane.wait_for_text(&["CA key passphrase:"]);
        pane.signal_foreground(signal);
        let text = pane.wait_for_text(&[code, " icanon", " echo "]);
        assert!(!text.contains("-icanon") && !text.contains(" -echo "), "{text}");
    }
}

#[test]
fn redirected_errors_are_english_in_ukrainian_locale() {
    let program = test_support::quorumcall_binary();
    let directory = create_test_dir("terminal-language");
    let script = format!(
        "unset QUORUMCALL_IDENTITY QUORUMCALL_CONTEXT\n\
         export LC_ALL=uk_UA.UTF-8 HOME=\"$PWD\" XDG_CONFIG_HOME=\"$PWD\"\n\
         {program} queue list 2>said\n{program} queue list\necho code $?\n\
         {program} node run --data nowhere\n"
    );
    std::fs::write(directory.join("script"), script).expect("writable");
    let mut pane = Pane::run_shell(&directory, &[]);
    pane.press("sh script\r");
    pane.wait_for_text(&["помилка E-IDENTITY-MISSING", "code 2", "помилка E-CONFIG-FILE"]);
    let printed =
        std::fs::read_to_string(directory.join("said")).expect("the process wrote output");
    assert!(printed.starts_with("error E-IDENTITY-MISSING"), "{printed}");
}

#[test]
fn suspended_console_releases_terminal_until_resumed() {
    let (mut pane, _node) = start_console("terminal-stopped", "");
    // Suspend both by key and by signal.
    for stop in ["\u{1a}", "kill"] {
        pane.wait_for_text(&["Retrying; press q to quit."]);
        match stop {
            "kill" => pane.signal_foreground(Signal::TSTP),
            key => pane.press(key),
        }
        pane.wait_for_text(&["Stopped"]);
        assert!(!pane.is_alternate_screen(), "{}", pane.text());
        pane.press("clear; stty -a\r");
        let text = pane.wait_for_text(&[" icanon", " echo "]);
        assert!(!text.contains("-icanon") && !text.contains(" -echo "), "{text}");
        pane.press("fg\r");
    }
    pane.wait_for_text(&["Retrying; press q to quit."]);
    assert!(pane.is_alternate_screen());
    pane.press("q");
    pane.press("echo left $?\r");
    pane.wait_for_text(&["left 0"]);
    assert!(!pane.is_alternate_screen());
}

#[test]
fn console_detects_resize_without_sigwinch() {
    let (pane, _node) = start_console("terminal-resized", "env --block-signal=WINCH");
    pane.wait_for_text(&["Retrying; press q to quit."]);
    pane.resize(9, 60);
    pane.wait_for_text(&["Terminal is 60x9;"]);
    pane.resize(30, 100);
    pane.wait_for_text(&["Retrying; press q to quit."]);
}

#[test]
fn key_press_during_resize_is_handled_immediately() {
    let (mut pane, _node) = start_console("terminal-key", "");
    pane.wait_for_text(&["Retrying; press q to quit."]);
    let mut line = ":".to_owned();
    pane.press(&line);
    for columns in 60..100 {
        pane.resize(30, columns);
        pane.press("x");
        line.push('x');
        pane.wait_for_text(&[&line]);
    }
}

#[test]
fn dumb_terminal_gets_plain_error() {
    let program = test_support::quorumcall_binary();
    let directory = create_test_dir("terminal-dumb");
    let mut pane = Pane::run_shell(&directory, &[("TERM", "dumb")]);
    pane.press(&format!("{program} console 2>said; echo code $?\r"));
    pane.wait_for_text(&["code 2"]);
    assert!(!pane.is_alternate_screen());
    let printed =
        std::fs::read_to_string(directory.join("said")).expect("the process wrote output");
    assert!(printed.starts_with("error E-NO-TERMINAL") && printed.contains("`dumb`"), "{printed}");
    assert!(!printed.contains('\u{1b}'), "{printed:?}");
}

use std::os::unix::fs::PermissionsExt;

use clap::Parser;

use super::*;
use crate::commands::Cli;

fn options(args: &[&str]) -> Options {
    let all = ["quorumcall", "queue", "list"].iter().chain(args);
    Cli::try_parse_from(all).expect("proper").options
}

fn store_in(dir: &std::path::Path) -> ContextStore {
    ContextStore::in_dir(dir.join("quorumcall"))
}

/// Creates two contexts, with `here` as the current context.
fn two_contexts(dir: &std::path::Path) -> Environment {
    let context = |name: &str| Context {
        identity: PathBuf::from(format!("/{name}.identity")),
        endpoints: vec![format!("{name}:1")],
    };
    let put = |contexts: &mut Contexts| {
        contexts.contexts.insert("here".into(), context("here"));
        contexts.contexts.insert("there".into(), context("there"));
        contexts.in_use = Some("here".into());
        Ok(())
    };
    store_in(dir).update(put).expect("writable");
    Environment { dir: Some(dir.to_owned()), ..Environment::default() }
}

#[test]
fn explicit_options_override_current_context() {
    let dir = tempfile::tempdir().expect("a folder");
    let bare = two_contexts(dir.path());
    let context = Environment { context: Some("there".into()), ..bare.clone() };
    let all = Environment { identity: Some("variable".into()), ..context.clone() };
    for (args, environment, identity, endpoints) in [
        (&["--identity", "me", "--context", "there"][..], &all, "me", &[][..]),
        (&["--context", "there"], &all, "/there.identity", &["there:1"]),
        (&[], &all, "variable", &[]),
        (&["--context", "here"], &all, "/here.identity", &["here:1"]),
        (&[], &context, "/there.identity", &["there:1"]),
        (&[], &bare, "/here.identity", &["here:1"]),
        (&["--endpoint", "b:2"], &bare, "/here.identity", &["b:2"]),
        (&[], &Environment::default(), "operator.identity", &[]),
    ] {
        let access = options(args).access_in(environment).expect("known");
        assert_eq!(access.identity, PathBuf::from(identity), "{args:?}");
        assert_eq!(access.endpoints, endpoints, "{args:?}");
    }
    let unknown = options(&["--context", "nowhere"]).access_in(&bare);
    assert_eq!(unknown.map_err(|failure| failure.code), Err(ErrorCode::NotFound));
}

#[test]
fn unreadable_file_is_reported_and_preserved() {
    let dir = tempfile::tempdir().expect("a folder");
    let environment = two_contexts(dir.path());
    let path = dir.path().join("quorumcall/contexts.toml");
    let mode = std::fs::metadata(&path).expect("written").permissions().mode() & 0o777;
    assert_eq!(mode, 0o600);
    for damaged in ["in_use = ", "colour = \"red\"\n", "[context.a]\n", "\u{0}"] {
        std::fs::write(&path, damaged).expect("writable");
        let read = options(&[]).access_in(&environment);
        assert_eq!(read.map_err(|failure| failure.code), Err(ErrorCode::Contexts), "{damaged:?}");
        let changed = store_in(dir.path()).update(|contexts| {
            contexts.in_use = None;
            Ok(())
        });
        assert_eq!(changed.map_err(|failure| failure.code), Err(ErrorCode::Contexts));
        assert_eq!(std::fs::read_to_string(&path).expect("there"), damaged);
    }
    // An explicit identity needs no context.
    options(&["--identity", "me"]).access_in(&environment).expect("known");
}

#[test]
fn interrupted_write_does_not_block_later_updates() {
    let dir = tempfile::tempdir().expect("a folder");
    two_contexts(dir.path());
    std::fs::write(dir.path().join("quorumcall/contexts.toml.new"), "half").expect("writable");
    two_contexts(dir.path());
    assert_eq!(store_in(dir.path()).read().expect("whole").contexts.len(), 2);
}

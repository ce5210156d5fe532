//! Runs `quorumcall bench` with a small load.

use std::process::{Command, Output};

use serde_json::Value;
use test_support::quorumcall_binary;

use crate::world::text;

pub const SMALL: [&str; 6] = ["--contacts", "60", "--in-flight", "4", "--agents", "9"];

/// Arguments that select the `wan` timing profile, which keeps the leader stable on a busy machine.
pub const STABLE_PROFILE: [&str; 2] = ["--profile", "wan"];

pub fn bench(args: &[&str]) -> Output {
    let mut command = Command::new(quorumcall_binary());
    command.arg("bench").args(args).output().expect("the binary starts")
}

pub fn result(args: &[&str]) -> Value {
    let output = bench(args);
    assert_eq!(output.status.code(), Some(0), "{args:?}: {}", text(&output.stderr));
    serde_json::from_slice(&output.stdout).expect("JSON")
}

pub fn small<'a>(more: &[&'a str]) -> Vec<&'a str> {
    [&SMALL[..], &STABLE_PROFILE, &["--warm-up", "0s"], more].concat()
}

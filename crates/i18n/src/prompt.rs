//! Prompts the user only if the command was typed interactively.
//!
//! Earlier releases did not prompt, and scripts written for them must not block. The prompt
//! therefore appears only for a command started from a shell prompt. It also times out, because a
//! program may be typing there.

use std::io::{self, BufRead, IsTerminal, Read};
use std::os::fd::AsFd;

use rustix::event::{PollFd, PollFlags, Timespec, poll};
use rustix::process::{getpgrp, getpid, getsid};
use rustix::termios::tcgetpgrp;

use crate::tr;

/// How long an interactive prompt waits for input, in seconds.
const PROMPT_TIMEOUT_S: i64 = 60;
/// Maximum length in bytes of the user's input at an interactive prompt.
const INPUT_BYTES_MAX: u64 = 4_096;

/// Prompts the user and waits up to a minute for a line of input. Returns an empty string if the
/// command is not interactive or nothing is entered.
///
/// # Errors
///
/// Fails if standard input cannot be read.
pub fn prompt_if_interactive(prompt: &str) -> io::Result<String> {
    let input = io::stdin();
    let mut answer = String::new();
    // Input that is already pending is not an answer but the next command of a pasted text.
    if !io::stderr().is_terminal() || !is_interactive(&input) || wait_for_input(&input, 0) {
        return Ok(answer);
    }
    eprintln!("{}", tr!("prompt-continues-after-timeout"));
    eprint!("{prompt} ");
    if wait_for_input(&input, PROMPT_TIMEOUT_S) {
        input.lock().take(INPUT_BYTES_MAX).read_line(&mut answer)?;
    }
    if !answer.ends_with('\n') {
        // Terminate the prompt's line, since the user did not.
        eprintln!();
    }
    Ok(answer)
}

/// Returns whether this command was typed at a shell prompt.
///
/// Job control gives such a command its own foreground process group, whereas a script's commands
/// stay in the script's group. A program that opens a terminal for a single command makes that
/// command a session leader.
fn is_interactive(terminal: impl AsFd) -> bool {
    let group = getpgrp();
    group == getpid()
        && getsid(None).is_ok_and(|session| session != group)
        && tcgetpgrp(terminal).is_ok_and(|foreground| foreground == group)
}

/// Waits up to `timeout_secs` seconds for data or end-of-file on `input`, and returns whether
/// either arrived.
fn wait_for_input(input: impl AsFd, timeout_secs: i64) -> bool {
    let limit = Timespec { tv_sec: timeout_secs, tv_nsec: 0 };
    poll(&mut [PollFd::new(&input, PollFlags::IN)], Some(&limit)).is_ok_and(|ready| ready > 0)
}

#[cfg(test)]
mod tests {
    use std::io::Write;

    use super::*;

    #[test]
    fn input_polling_detects_data_and_eof() {
        let (reader, mut writer) = io::pipe().expect("a pipe");
        assert!(!wait_for_input(&reader, 0));
        writer.write_all(b"none\n").expect("a reader");
        assert!(wait_for_input(&reader, PROMPT_TIMEOUT_S));
        let (reader, writer) = io::pipe().expect("a pipe");
        drop(writer);
        assert!(wait_for_input(&reader, PROMPT_TIMEOUT_S), "end of input counts as input");
    }
}

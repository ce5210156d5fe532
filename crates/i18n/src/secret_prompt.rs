//! Prompts without echo.

use std::io::{self, Read, Write};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::thread;

use rustix::termios::{self, LocalModes, OptionalActions, SpecialCodeIndex, Termios};
use signal_hook::consts::{SIGHUP, SIGINT, SIGQUIT, SIGTERM};
use signal_hook::iterator::Signals;
use signal_hook::low_level::emulate_default_handler;

use crate::tr;

/// The maximum length of a secret in bytes.
const SECRET_BYTES_MAX: usize = 1_024;

/// The terminal modes saved while echo is off. `None` while echo is on.
static SAVED_MODES: Mutex<Option<Termios>> = Mutex::new(None);

/// What a termination signal does, during and after a [prompt](prompt_secret).
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum OnSignal {
    /// The process ends.
    Terminate,
    /// The process continues, because it has its own handlers.
    Continue,
}

/// Prints `question` to standard error, and reads a line from the terminal without echo.
///
/// # Errors
///
/// Returns [`Interrupted`](io::ErrorKind::Interrupted) on Ctrl-C, and another error if standard
/// input is no terminal.
pub fn prompt_secret(question: &str, on_signal: OnSignal) -> io::Result<String> {
    watch_signals(on_signal)?;
    let answer = {
        let _hidden = EchoGuard::disable_echo()?;
        write!(io::stderr(), "{question} ")?;
        read_hidden(&mut io::stdin().lock())
    };
    // The newline was not echoed either. Fails only if standard error is closed.
    let _ = writeln!(io::stderr());
    answer
}

fn saved_termios() -> MutexGuard<'static, Option<Termios>> {
    SAVED_MODES.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Guard that disables echo and restores it on drop, since the shell inherits the terminal modes.
struct EchoGuard;

impl EchoGuard {
    fn disable_echo() -> io::Result<Self> {
        let input = io::stdin();
        let before = termios::tcgetattr(&input)?;
        let mut hidden = before.clone();
        // Deliver Ctrl-C as a key too, so that we can print a message and choose the exit code.
        let modes = LocalModes::ECHO | LocalModes::ICANON | LocalModes::ISIG | LocalModes::IEXTEN;
        hidden.local_modes.remove(modes);
        (
            hidden.special_codes[SpecialCodeIndex::VMIN],
            hidden.special_codes[SpecialCodeIndex::VTIME],
        ) = (1, 0);
        let mut shown = saved_termios();
        termios::tcsetattr(&input, OptionalActions::Flush, &hidden)?;
        *shown = Some(before);
        Ok(Self)
    }
}

impl Drop for EchoGuard {
    fn drop(&mut self) {
        restore_echo(&mut saved_termios());
    }
}

fn restore_echo(shown: &mut Option<Termios>) {
    if let Some(before) = shown.take() {
        // Fails only if the terminal is gone.
        _ = termios::tcsetattr(io::stdin(), OptionalActions::Flush, &before);
    }
}

/// Installs handlers that restore the terminal before a fatal signal takes effect.
///
/// They stay installed from the first prompt on.
fn watch_signals(on_signal: OnSignal) -> io::Result<()> {
    static HANDLERS_INSTALLED: Mutex<bool> = Mutex::new(false);
    let mut are_watched = HANDLERS_INSTALLED.lock().unwrap_or_else(PoisonError::into_inner);
    if !*are_watched {
        let mut signals = Signals::new([SIGHUP, SIGINT, SIGQUIT, SIGTERM])?;
        thread::Builder::new().name("signals".to_owned()).spawn(move || {
            for signal in signals.forever() {
                // Hold the lock until exit, so that echo cannot be disabled again.
                let mut shown = saved_termios();
                restore_echo(&mut shown);
                if on_signal == OnSignal::Terminate {
                    _ = emulate_default_handler(signal);
                }
            }
        })?;
        *are_watched = true;
    }
    Ok(())
}

/// Reads a line key by key, emulating the terminal's line editing.
fn read_hidden(input: &mut impl Read) -> io::Result<String> {
    const CTRL_C: u8 = 0x03;
    const CTRL_D: u8 = 0x04;
    const CTRL_U: u8 = 0x15;
    const CTRL_BACKSLASH: u8 = 0x1c;
    const BACKSPACES: [u8; 2] = [0x08, 0x7f];
    let mut typed = Vec::new();
    loop {
        let mut key = [0];
        match input.read(&mut key) {
            Ok(0) => break,
            Ok(_) => {}
            // Interrupted by a non-fatal signal.
            Err(error) if error.kind() == io::ErrorKind::Interrupted => continue,
            Err(error) => return Err(error),
        }
        match key[0] {
            b'\n' | b'\r' | CTRL_D => break,
            CTRL_C | CTRL_BACKSLASH => return Err(io::ErrorKind::Interrupted.into()),
            CTRL_U => typed.clear(),
            // Remove a whole character, including its UTF-8 continuation bytes.
            key if BACKSPACES.contains(&key) => {
                while typed.pop().is_some_and(|byte| byte & 0xc0 == 0x80) {}
            }
            key if key < b' ' => {}
            key if typed.len() < SECRET_BYTES_MAX => typed.push(key),
            _ => {}
        }
    }
    let typed = String::from_utf8(typed);
    let typed = typed
        .map_err(|_| io::Error::new(io::ErrorKind::InvalidData, tr!("file-not-utf8-cause")))?;
    Ok(typed.trim().to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hidden_input_supports_editing_and_cancellation() {
        let read = |keys: &str| read_hidden(&mut keys.as_bytes());
        for (keys, line) in [
            ("a passphrase\r", "a passphrase"),
            ("Київ\u{7f}\u{7f}в\u{8}й\n", "Кий"),
            ("wrong\u{15}right\u{4}more", "right"),
            ("\u{7f}\u{1b}a", "a"),
        ] {
            assert_eq!(read(keys).expect("a line"), line, "{keys:?}");
        }
        let long = "x".repeat(2_000);
        assert_eq!(read(&long).expect("a line").len(), SECRET_BYTES_MAX);
        for keys in ["half\u{3}", "half\u{1c}"] {
            assert_eq!(read(keys).expect_err("Ctrl-C").kind(), io::ErrorKind::Interrupted);
        }
    }
}

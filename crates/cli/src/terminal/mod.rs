//! Interactive prompts and messages.

mod progress_bar;

use std::io::{self, BufRead, IsTerminal, Read, Write};

use acd::text::Label;
use i18n::tr;

pub(crate) use self::progress_bar::ProgressBar;

/// The maximum length in bytes of the user's answer to a prompt, ample for a reason.
const ANSWER_BYTES_MAX: u64 = 1_024;

/// The minimum number of steps for which a command shows progress. Fewer finish almost instantly.
const PROGRESS_STEPS_MIN: usize = 100;

/// Returns whether the terminal lacks escape code support, like an editor window or a log.
pub fn is_dumb() -> bool {
    std::env::var_os("TERM").is_some_and(|term| term == "dumb")
}

/// A plan to confirm together with its audit reason.
#[derive(Debug)]
pub struct ConfirmationDialog<'a> {
    pub plan: &'a str,
    pub question: &'a str,
    /// Whether the answer is a name or phrase to type, rather than yes or no.
    pub is_typed: bool,
    pub needs_reason: bool,
}

/// The answer to a [`ConfirmationDialog`] that was not declined.
#[derive(Debug)]
pub struct Confirmed {
    pub answer: String,
    pub reason: Option<Label>,
}

/// The user's terminal.
pub trait Terminal {
    /// Returns whether a user is available to answer prompts.
    fn is_attended(&self) -> bool;

    /// Returns whether this is the console, where single keys trigger actions. There, every change
    /// shows its plan and asks for a reason, so that a typed answer is never taken for shortcuts.
    fn is_console(&self) -> bool {
        false
    }

    /// Returns the reason that the user gave for all current changes, or `None` to prompt each
    /// time.
    fn default_reason(&self) -> Option<Label> {
        None
    }

    /// Shows `text`, which may be empty, and prompts with `question`. Returns the trimmed answer,
    /// empty if there is none.
    fn prompt(&mut self, text: &str, question: &str) -> io::Result<String>;

    /// Prompts only a user who typed the command, because scripts written for earlier releases do
    /// not expect this prompt. Returns an empty string if there is no answer.
    fn prompt_if_typed(&mut self, question: &str) -> io::Result<String> {
        if self.is_attended() { self.prompt("", question) } else { Ok(String::new()) }
    }

    /// Prompts for a secret without echoing it.
    fn prompt_secret(&mut self, question: &str) -> io::Result<String> {
        self.prompt("", question)
    }

    /// Shows `text` and asks a yes/no `question`. Returns `true` for yes.
    fn confirm(&mut self, text: &str, question: &str) -> io::Result<bool> {
        Ok(is_yes(&self.prompt(text, &tr!("prompt-yes-no", question))?))
    }

    /// Shows the plan, the reason and the question in one dialog, and returns the answer unless it is
    /// declined. Returns `None` if this terminal can only prompt line by line.
    fn show_confirmation(
        &mut self,
        _dialog: &ConfirmationDialog<'_>,
    ) -> Option<io::Result<Option<Confirmed>>> {
        None
    }

    /// Prints a line, even when non-interactive.
    fn say(&mut self, line: &str);

    fn progress(&mut self, done: usize, all: usize);

    /// Replaces the transient status line, if this terminal has one. An empty `line` removes it.
    fn show_status(&mut self, _line: &str) {}
}

/// A terminal on standard input and standard error.
pub(crate) struct StandardTerminal;

impl Terminal for StandardTerminal {
    fn is_attended(&self) -> bool {
        io::stdin().is_terminal() && io::stderr().is_terminal()
    }

    fn prompt(&mut self, text: &str, question: &str) -> io::Result<String> {
        let mut err = io::stderr().lock();
        if !text.is_empty() {
            writeln!(err, "{text}")?;
        }
        write!(err, "{question} ")?;
        err.flush()?;
        let mut answer = String::new();
        io::stdin().lock().take(ANSWER_BYTES_MAX).read_line(&mut answer)?;
        Ok(answer.trim().to_owned())
    }

    fn prompt_if_typed(&mut self, question: &str) -> io::Result<String> {
        i18n::prompt_if_interactive(question)
    }

    fn prompt_secret(&mut self, question: &str) -> io::Result<String> {
        i18n::prompt_secret(question, i18n::OnSignal::Terminate)
    }

    fn say(&mut self, line: &str) {
        // Fails only if stderr is closed.
        let _ = writeln!(io::stderr().lock(), "{line}");
    }

    fn progress(&mut self, done: usize, all: usize) {
        let mut err = io::stderr().lock();
        if all >= PROGRESS_STEPS_MIN && err.is_terminal() && !is_dumb() {
            let end = if done == all { "\n" } else { "" };
            // Fails only if stderr is closed.
            let _ = write!(err, "\r{}{end}", tr!("console-audit-done-of-all", done, all))
                .and_then(|()| err.flush());
        }
    }

    fn show_status(&mut self, line: &str) {
        let mut err = io::stderr().lock();
        if err.is_terminal() && !is_dumb() {
            // Clears the line, and suspends wrapping so that a narrow terminal does not scroll.
            // Fails only if stderr is closed.
            let _ = write!(err, "\r\x1b[K\x1b[?7l{line}\x1b[?7h").and_then(|()| err.flush());
        }
    }
}

/// Returns whether the answer is yes, in English or the current language. Anything else is no,
/// including the Ukrainian `т`, which shares a key with `n`.
fn is_yes(answer: &str) -> bool {
    let answer = answer.trim().to_lowercase();
    ["y", "yes", tr!("word-yes")].contains(&answer.as_str())
}

#[cfg(test)]
mod tests {
    use i18n::Language;

    use super::*;

    #[test]
    fn anything_but_yes_is_no() {
        for yes in ["y\n", "Y\n", "yes\n", " YES \r\n"] {
            assert!(is_yes(yes), "{yes:?}");
        }
        for no in ["", "\n", "n\n", "no\n", "yess\n", "т\n", "1\n"] {
            assert!(!is_yes(no), "{no:?}");
        }
        assert!(!is_yes("так"));
        Language::Ukrainian.scope(|| assert!(is_yes("Так\n") && is_yes("y\n") && !is_yes("т\n")));
    }
}

//! Prompts for confirmation of a planned change and for its audit reason.

use std::io::{ErrorKind, Write};

use acd::text::Label;
use clap::Args;
use i18n::{format_rejection, tr};

use super::preview::Preview;
use crate::failure::client_error::predicted_rejection;
use crate::failure::{ErrorCode, Failure};
use crate::options::Options;
use crate::options::values::parse_reason;
use crate::output::format::Output;
use crate::terminal::{ConfirmationDialog, StandardTerminal, Terminal};

/// Confirmation and audit reason options.
#[derive(Debug, Args)]
pub struct Consent {
    /// Reason to record in the audit log: 1 to 200 bytes.
    #[arg(long, value_name = "TEXT", value_parser = parse_reason)]
    pub reason: Option<Label>,
    /// Skip the confirmation prompt.
    #[arg(long)]
    pub yes: bool,
    /// Show the plan without making changes.
    #[arg(long, conflicts_with = "yes")]
    pub dry_run: bool,
}

/// The confirmation that a change needs.
pub(crate) enum Confirmation {
    /// The operator must type a name, so that a single key press cannot drop calls.
    Name {
        name: String,
        /// The action on the named object, such as `drain it`.
        action: &'static str,
    },
    /// The operator must type a specific phrase; "yes" is not enough.
    Phrase {
        phrase: String,
        prompt: String,
    },
    YesOrNo(String),
    /// No confirmation: the change is small or easily undone.
    NotNeeded,
    /// No prompt, because the cluster would reject the change in this way. `--yes` still sends it.
    Futile(Failure),
}

impl Confirmation {
    /// Drops the prompt if the preview rejects every command of the plan.
    pub(crate) fn unless_rejected(self, preview: Option<&Preview>) -> Self {
        match preview.and_then(Preview::total_rejection) {
            Some(rejection) if !matches!(self, Self::NotNeeded) => {
                Self::Futile(predicted_rejection(rejection))
            }
            _ => self,
        }
    }
}

impl Consent {
    /// Asks the operator to confirm the plan in `text`, unless `--yes` was given, and returns the
    /// reason.
    ///
    /// # Errors
    ///
    /// Fails if there is no interactive terminal, the plan is not confirmed, or a required reason
    /// is missing.
    pub(crate) fn obtain(
        &self,
        text: &str,
        confirmation: &Confirmation,
        needs_reason: bool,
        terminal: &mut dyn Terminal,
    ) -> Result<Option<Label>, Failure> {
        if let Confirmation::NotNeeded = confirmation {
            if self.yes {
                return Ok(self.reason.clone());
            }
            return obtain_reason(text, self.reason.as_ref(), false, terminal);
        }
        if self.yes {
            return match &self.reason {
                None if needs_reason => Err(no_reason()),
                reason => Ok(reason.clone()),
            };
        }
        if !terminal.is_attended() {
            return Err(Failure::new(
                ErrorCode::NeedsYes,
                tr!("error-nothing-changed"),
                tr!("confirm-no-terminal"),
                tr!("confirm-no-terminal-remedy"),
            ));
        }
        let (question, expected) = match confirmation {
            // The name comes first, because a narrow screen cuts off the end.
            Confirmation::Name { name, action } => {
                (tr!("confirm-type-name", name, deed = action), Some(name))
            }
            Confirmation::Phrase { phrase, prompt } => (prompt.clone(), Some(phrase)),
            Confirmation::YesOrNo(prompt) => (prompt.clone(), None),
            Confirmation::NotNeeded => return Ok(self.reason.clone()),
            Confirmation::Futile(rejection) => return Err(rejection.clone()),
        };
        let is_expected = |answer: &str| expected.is_none_or(|expected| answer.trim() == expected);
        let dialog = ConfirmationDialog {
            plan: text,
            question: &question,
            is_typed: expected.is_some(),
            needs_reason,
        };
        if self.reason.is_none()
            && let Some(answer) = terminal.show_confirmation(&dialog)
        {
            let confirmed = answer.map_err(|error| prompt_failed(&error))?;
            let confirmed = confirmed.filter(|confirmed| is_expected(&confirmed.answer));
            return Ok(confirmed.ok_or_else(|| not_confirmed(tr!("confirm-declined")))?.reason);
        }
        let consents = match expected {
            Some(_) => terminal.prompt(text, &question).map(|answer| is_expected(&answer)),
            None => terminal.confirm(text, &question),
        };
        if !consents.map_err(|error| prompt_failed(&error))? {
            return Err(not_confirmed(tr!("confirm-declined")));
        }
        obtain_reason("", self.reason.as_ref(), needs_reason, terminal)
    }

    /// Prints a plan that `--yes` confirmed, if the output is human-readable.
    pub(super) fn print_preconfirmed(
        &self,
        text: &str,
        options: &Options,
        out: &mut dyn Write,
    ) -> Result<(), Failure> {
        match self.yes && options.output == Output::Table {
            true => crate::output::write(&format!("{text}\n"), out),
            false => Ok(()),
        }
    }
}

/// Shows `plan` on the terminal and asks the yes/no `question`. For changes to the local host, which
/// have no audit reason.
///
/// # Errors
///
/// Fails if there is no interactive terminal, or the plan is not confirmed.
pub fn confirm_local_change(plan: &str, question: &str) -> Result<(), Failure> {
    let consent = Consent { reason: None, yes: false, dry_run: false };
    let confirmation = Confirmation::YesOrNo(question.to_owned());
    consent.obtain(plan, &confirmation, false, &mut StandardTerminal).map(drop)
}

/// Returns `given`, or prompts for one if the audit log requires it or the terminal is the
/// console.
///
/// In the console a single key can start a change, so the prompt shows `plan` unless it was already
/// confirmed.
pub(crate) fn obtain_reason(
    plan: &str,
    given: Option<&Label>,
    needs_reason: bool,
    terminal: &mut dyn Terminal,
) -> Result<Option<Label>, Failure> {
    if given.is_some() || !(needs_reason || terminal.is_console()) {
        return Ok(given.cloned());
    }
    let usual = terminal.default_reason();
    let mut prompt = match &usual {
        Some(usual) => tr!("confirm-reason-prompt-default", reason = usual),
        None if needs_reason => tr!("confirm-reason-prompt").to_owned(),
        None => tr!("confirm-reason-prompt-optional").to_owned(),
    };
    loop {
        let reason = terminal.prompt(plan, &prompt).map_err(|error| prompt_failed(&error))?;
        match Label::new(&reason) {
            Ok(reason) => return Ok(Some(reason)),
            Err(_) if reason.is_empty() && (usual.is_some() || !needs_reason) => return Ok(usual),
            Err(why) if reason.is_empty() => return Err(not_confirmed(&format_rejection(&why))),
            // Ask again for the reason only, not for the confirmation.
            Err(why) => prompt = tr!("confirm-reason-prompt-retry", why = format_rejection(&why)),
        }
    }
}

/// Returns the error for a change that lacks the reason that the audit log requires.
pub(crate) fn no_reason() -> Failure {
    Failure::new(
        ErrorCode::NeedsReason,
        tr!("error-nothing-changed"),
        tr!("confirm-reason-missing"),
        tr!("confirm-reason-missing-remedy"),
    )
}

/// The error for a prompt that was interrupted or could not be shown.
pub(crate) fn prompt_failed(error: &std::io::Error) -> Failure {
    match error.kind() {
        ErrorKind::Interrupted => not_confirmed(tr!("confirm-cancelled")),
        _ => not_confirmed(&tr!("confirm-terminal-error", error)),
    }
}

/// Returns the error for a change that the operator did not confirm.
pub(crate) fn not_confirmed(why: &str) -> Failure {
    Failure::new(
        ErrorCode::NotConfirmed,
        tr!("error-nothing-changed"),
        why,
        tr!("confirm-declined-remedy"),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A console that answers every prompt with Enter and records the plans shown.
    #[derive(Default)]
    struct Console(Vec<String>);

    impl Terminal for Console {
        fn is_attended(&self) -> bool {
            true
        }

        fn is_console(&self) -> bool {
            true
        }

        fn default_reason(&self) -> Option<Label> {
            Label::new("night shift").ok()
        }

        fn prompt(&mut self, text: &str, _prompt: &str) -> std::io::Result<String> {
            self.0.push(text.to_owned());
            Ok(String::new())
        }

        fn say(&mut self, _line: &str) {}

        fn progress(&mut self, _done: usize, _all: usize) {}
    }

    #[test]
    fn console_shows_plan_even_for_small_changes() {
        let consent = Consent { reason: None, yes: false, dry_run: false };
        let mut console = Console::default();
        let reason = consent.obtain("token 2", &Confirmation::NotNeeded, false, &mut console);
        assert_eq!(reason.expect("an answer").as_ref().map(Label::as_str), Some("night shift"));
        assert_eq!(console.0, ["token 2"]);
    }
}

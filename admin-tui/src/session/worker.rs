//! Runs a session's commands, each on its own thread, with the same plans, prompts and outcomes as
//! the CLI.

use std::panic::{self, AssertUnwindSafe};
use std::sync::{Arc, Mutex, PoisonError, mpsc as answers};
use std::{io, thread};

use acd::text::Label;
use clap::Parser;
use cli::records::FindOutput;
use cli::runner::dispatch;
use cli::terminal::{ConfirmationDialog, Confirmed, Terminal};
use cli::{Cli, ErrorCode, Failure, Options, Output, failure};
use futures::executor::block_on;
use i18n::{Language, tr};
use tokio::sync::mpsc;
use tokio::task::unconstrained;

use crate::command_line::explanation::explanation_for;
use crate::components::text_input::TextInput;
use crate::state::message::Message;
use crate::state::model::{CommandPrompt, PromptAnswer};
use crate::state::reason_field::ReasonField;

/// Sends a prompt's answer to a command. `None` means no answer.
type AnswerSender = answers::Sender<Option<Confirmed>>;

/// The commands waiting for an answer from the operator.
#[derive(Clone, Default)]
pub(crate) struct PendingPrompts(Arc<Mutex<Vec<(u64, AnswerSender)>>>);

impl PendingPrompts {
    /// Answers a command's prompt. `None` means no answer.
    pub(crate) fn answer(&self, task: u64, text: Option<String>) {
        self.send(task, text.map(|answer| Confirmed { answer, reason: None }));
    }

    /// Answers a command's confirmation, with the reason for the audit log.
    pub(crate) fn confirm(&self, task: u64, answer: String, reason: Option<Label>) {
        self.send(task, Some(Confirmed { answer, reason }));
    }

    fn send(&self, task: u64, answer: Option<Confirmed>) {
        let mut waiting = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(at) = waiting.iter().position(|(other, _)| *other == task) {
            // Fails only if the command has already ended.
            _ = waiting.remove(at).1.send(answer);
        }
    }

    /// Abandons all pending prompts.
    pub(super) fn abandon_all(&self) {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).clear();
    }

    fn register(&self, task: u64) -> answers::Receiver<Option<Confirmed>> {
        let (sender, receiver) = answers::channel();
        self.0.lock().unwrap_or_else(PoisonError::into_inner).push((task, sender));
        receiver
    }
}

/// The `Terminal` through which a command interacts with the console's operator.
struct DialogTerminal {
    task: u64,
    /// The reason the operator gave for write access.
    reason: Option<Label>,
    sender: mpsc::Sender<Message>,
    pending_prompts: PendingPrompts,
}

impl DialogTerminal {
    /// Sends a message to the session, blocking while it is busy.
    ///
    /// Commands also call this from within their own runtimes, where tokio's blocking send would
    /// panic.
    fn send(&self, message: Message) -> io::Result<()> {
        // Without `unconstrained`, a task that has exhausted its tokio budget would block forever.
        block_on(unconstrained(self.sender.send(message))).map_err(|_| console_closed_error())
    }

    fn show_prompt(
        &self,
        text: &str,
        question: &str,
        answer: PromptAnswer,
    ) -> io::Result<Option<String>> {
        Ok(self.show_dialog(text, question, answer, None)?.map(|confirmed| confirmed.answer))
    }

    fn show_dialog(
        &self,
        text: &str,
        question: &str,
        answer: PromptAnswer,
        reason: Option<ReasonField>,
    ) -> io::Result<Option<Confirmed>> {
        let receiver = self.pending_prompts.register(self.task);
        let question = CommandPrompt {
            task: self.task,
            text: text.to_owned(),
            question: question.to_owned(),
            answer,
            reason,
            scroll: 0,
            shown_at: None,
            non_latin_pressed: false,
        };
        self.send(Message::Prompt(question))?;
        receiver.recv().map_err(|_| console_closed_error())
    }
}

fn console_closed_error() -> io::Error {
    io::Error::other(tr!("console-closed"))
}

impl Terminal for DialogTerminal {
    fn is_attended(&self) -> bool {
        true
    }

    fn is_console(&self) -> bool {
        true
    }

    fn default_reason(&self) -> Option<Label> {
        self.reason.clone()
    }

    fn prompt(&mut self, text: &str, question: &str) -> io::Result<String> {
        let answer = self.show_prompt(text, question, PromptAnswer::Text(TextInput::default()))?;
        // An empty answer is valid; no answer means the operator cancelled.
        let answer = answer.ok_or(io::ErrorKind::Interrupted)?;
        Ok(answer.trim().to_owned())
    }

    fn prompt_secret(&mut self, question: &str) -> io::Result<String> {
        let answer = self.show_prompt("", question, PromptAnswer::Secret(TextInput::default()))?;
        Ok(answer.unwrap_or_default())
    }

    fn confirm(&mut self, text: &str, question: &str) -> io::Result<bool> {
        Ok(self.show_prompt(text, question, PromptAnswer::YesOrNo)?.is_some())
    }

    fn show_confirmation(
        &mut self,
        dialog: &ConfirmationDialog<'_>,
    ) -> Option<io::Result<Option<Confirmed>>> {
        let answer = match dialog.is_typed {
            true => PromptAnswer::Text(TextInput::default()),
            false => PromptAnswer::YesOrNo,
        };
        let reason = ReasonField::new(self.reason.clone(), dialog.needs_reason);
        Some(self.show_dialog(dialog.plan, dialog.question, answer, Some(reason)))
    }

    fn say(&mut self, line: &str) {
        // Fails only if the console has closed.
        _ = self.send(Message::TaskProgress { task: self.task, text: line.to_owned() });
    }

    fn progress(&mut self, done: usize, all: usize) {
        self.say(&tr!("console-count-of-total", some = done, all));
    }
}

pub(crate) fn spawn_command(
    options: &Options,
    elevation: u64,
    task: u64,
    line: Vec<String>,
    reason: Option<Label>,
    sender: &mpsc::Sender<Message>,
    pending_prompts: &PendingPrompts,
) {
    let (options, sender, pending_prompts) =
        (options.clone(), sender.clone(), pending_prompts.clone());
    let (to_tell, to_wait) = (sender.clone(), pending_prompts.clone());
    let spawned = thread::Builder::new().name(format!("command-{task}")).spawn(move || {
        let mut dialogs = DialogTerminal { task, reason, sender, pending_prompts };
        let done = panic::catch_unwind(AssertUnwindSafe(|| {
            run_line(&options, Some(elevation), &line, &mut dialogs)
        }));
        let (text, failure) = done.unwrap_or_else(|_| (String::new(), Some(panic_failure())));
        // Fails only if the console has closed.
        _ = dialogs.send(Message::TaskFinished { task, text, failure });
    });
    if let Err(error) = spawned {
        to_wait.answer(task, None);
        let failure = Failure::new(
            ErrorCode::System,
            tr!("console-command-not-started"),
            tr!("thread-spawn-failed-cause", error),
            tr!("thread-spawn-failed-remedy"),
        );
        let ended = Message::TaskFinished { task, text: String::new(), failure: Some(failure) };
        // This runs on the session's own task, which must not block on its own channel.
        _ = to_tell.try_send(ended);
    }
}

/// Returns the failure for a command that panicked. Any operations it started continue in the
/// cluster.
fn panic_failure() -> Failure {
    Failure::new(
        ErrorCode::OutcomeUnknown,
        tr!("console-command-crashed"),
        tr!("console-command-crashed-cause"),
        tr!("console-command-crashed-remedy"),
    )
}

/// Parses a command line. The session supplies the connection options; the line sets only the
/// output format and timeout.
pub(super) fn parse_line(
    options: &Options,
    elevation: Option<u64>,
    line: &[String],
) -> Result<Cli, Failure> {
    let args = std::iter::once("quorumcall").chain(line.iter().map(String::as_str));
    let mut cli = Cli::try_parse_from(args).map_err(|error| {
        Failure::new(
            ErrorCode::Precondition,
            tr!("console-command-invalid"),
            error.to_string(),
            tr!("console-command-invalid-remedy"),
        )
    })?;
    let says_how_long = line.iter().any(|word| word.starts_with("--timeout"));
    let timeout = if says_how_long { cli.options.timeout } else { options.timeout };
    cli.options = Options { output: cli.options.output, timeout, elevation, ..options.clone() };
    Ok(cli)
}

/// Runs a command line, returning its output and failure, if any.
pub(crate) fn run_line(
    options: &Options,
    elevation: Option<u64>,
    line: &[String],
    terminal: &mut impl Terminal,
) -> (String, Option<Failure>) {
    if let Some(text) = explanation_for(line) {
        return (text, None);
    }
    let cli = match parse_line(options, elevation, line) {
        Ok(cli) => cli,
        Err(failure) => return (String::new(), Some(failure)),
    };
    if cli.command.reads_standard_input() {
        let failure = Failure::new(
            ErrorCode::Precondition,
            tr!("error-nothing-done"),
            tr!("console-stdin-unavailable-cause"),
            tr!("console-stdin-unavailable-remedy"),
        );
        return (String::new(), Some(failure));
    }
    let mut out = Vec::new();
    let mut run = || dispatch(&cli, terminal, &mut out);
    let done = match cli.options.output {
        Output::Table => run(),
        // Machine-readable output and documents are always in English.
        Output::Json | Output::Markdown => Language::English.scope(run),
    };
    let text = String::from_utf8_lossy(&out).into_owned();
    match done {
        Ok(failure::CommandOutput { text: more, failure }) => (text + &more, failure),
        Err(failure) => (text, Some(failure)),
    }
}

/// A non-interactive terminal for read-only commands.
pub(crate) struct NullTerminal;

impl Terminal for NullTerminal {
    fn is_attended(&self) -> bool {
        false
    }

    fn prompt(&mut self, _text: &str, _question: &str) -> io::Result<String> {
        Err(io::Error::other(tr!("console-prompt-unavailable")))
    }

    fn say(&mut self, _line: &str) {}

    fn progress(&mut self, _done: usize, _all: usize) {}
}

/// Runs a search command. Returns `None` if `line` is not a search.
pub(crate) fn run_search(
    options: &Options,
    line: &[String],
) -> Result<Option<Box<FindOutput>>, Failure> {
    Ok(parse_line(options, Some(0), line)?.run_search()?.map(Box::new))
}

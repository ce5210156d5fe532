//! Running commands, with their prompts and outcomes.

use std::collections::VecDeque;
use std::time::Duration;

use acd::ids::RequestId;
use cli::audit_log::shell_join;
use cli::{ErrorCode, Failure};
use i18n::tr;

use super::model::Model;
use super::reason_field::ReasonField;
use crate::components::text_input::TextInput;

/// The maximum number of finished commands whose outcomes are kept.
const OUTCOMES_MAX: usize = 20;
/// The number of messages kept per running command.
const TASK_MESSAGES_MAX: usize = 100;

/// A running command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Task {
    pub number: u64,
    pub line: Vec<String>,
    /// The command's messages, oldest first.
    pub messages: VecDeque<String>,
    /// When the last message arrived, or when the command started.
    pub last_message_at: Duration,
}

impl Task {
    pub(crate) fn status_text(&self) -> String {
        match self.messages.back() {
            None => shell_join(&self.line),
            Some(message) => format!("{}: {message}", shell_join(&self.line)),
        }
    }
}

/// A prompt from a command that has not changed anything yet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct CommandPrompt {
    /// The id of the command that is prompting.
    pub task: u64,
    /// The text of the command's planned changes. Empty if an earlier prompt showed it.
    pub text: String,
    pub question: String,
    pub answer: PromptAnswer,
    /// The audit reason, if the prompt confirms a change whose command line gives none.
    pub reason: Option<ReasonField>,
    /// The plan's scroll offset, in lines.
    pub scroll: usize,
    /// When the prompt became visible, if it has.
    pub shown_at: Option<Duration>,
    /// Whether a non-Latin letter was pressed at a yes/no prompt.
    pub non_latin_pressed: bool,
}

/// The kind of answer that a prompt expects, with the text typed so far.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum PromptAnswer {
    /// Yes or no. The default is no.
    YesOrNo,
    Text(TextInput),
    /// Text that must not be shown.
    Secret(TextInput),
}

/// The result of a finished command.
#[derive(Clone, Debug)]
pub(crate) struct Outcome {
    pub number: u64,
    pub line: Vec<String>,
    pub text: String,
    pub failure: Option<Failure>,
    /// When the command finished.
    pub ended_at: Duration,
    /// Whether it is unknown if the command took effect.
    pub is_unknown: bool,
    /// Whether the operator has viewed the outcome.
    pub is_seen: bool,
    /// The command's request id, if the failure has one.
    pub request: Option<RequestId>,
    /// When to next look up an unknown outcome. `None` if it is known or cannot be determined.
    pub look_up_at: Option<Duration>,
}

/// The severity of a notice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Severity {
    Info,
    Rejected,
    /// The command's outcome is unknown.
    Unknown,
}

/// A message shown at the bottom until the next key press.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Notice {
    pub text: String,
    pub severity: Severity,
    /// Whether the last command's outcome has more details than the notice shows.
    pub has_details: bool,
    /// When the notice was posted.
    pub at: Duration,
}

impl Model {
    /// Returns the running commands.
    pub(crate) fn tasks(&self) -> &[Task] {
        &self.tasks
    }

    /// Returns whether any command is running and not waiting at a prompt.
    pub(crate) fn is_busy(&self) -> bool {
        let is_asked = |task: &Task| self.prompts.iter().any(|prompt| prompt.task == task.number);
        self.tasks.iter().any(|task| !is_asked(task))
    }

    /// Returns whether a command's line already has a reason or note.
    pub(crate) fn has_reason(&self, task: u64) -> bool {
        let mut line =
            self.tasks.iter().filter(|other| other.number == task).flat_map(|task| &task.line);
        line.any(|word| word.starts_with("--reason") || word.starts_with("--note"))
    }

    /// Registers a new command and returns its id.
    pub(crate) fn start_task(&mut self, line: Vec<String>) -> u64 {
        self.last_task += 1;
        let (number, messages) = (self.last_task, VecDeque::new());
        self.tasks.push(Task { number, line, messages, last_message_at: self.now });
        self.last_task
    }

    pub(crate) fn add_task_message(&mut self, task: u64, message: String) {
        self.last_answered = self.last_answered.filter(|answered| *answered != task);
        if let Some(task) = self.tasks.iter_mut().find(|other| other.number == task) {
            task.messages.push_back(message);
            if task.messages.len() > TASK_MESSAGES_MAX {
                task.messages.pop_front();
            }
            task.last_message_at = self.now;
        }
    }

    /// Records that a command has finished.
    pub(crate) fn finish_task(&mut self, task: u64, text: String, failure: Option<Failure>) {
        self.prompts.retain(|prompt| prompt.task != task);
        self.last_answered = self.last_answered.filter(|answered| *answered != task);
        let Some(at) = self.tasks.iter().position(|other| other.number == task) else { return };
        let Task { number, line, .. } = self.tasks.remove(at);
        let (message, severity) = match &failure {
            None => (summarise_outcome(&text, &line), Severity::Info),
            Some(failure) if failure.code == ErrorCode::OutcomeUnknown => {
                (format!("{}. {}", failure.what, failure.remedy), Severity::Unknown)
            }
            Some(failure) => (format!("{}: {}", failure.what, failure.why), Severity::Rejected),
        };
        if failure.is_none() {
            self.list_states.values_mut().for_each(|place| place.keep_marks(&line));
        }
        self.notice = Some(Notice { text: message, severity, has_details: true, at: self.now });
        let is_unknown = severity == Severity::Unknown;
        let request = failure.as_ref().and_then(|failure| failure.request);
        self.outcomes.push_back(Outcome {
            number,
            line,
            text,
            failure,
            ended_at: self.now,
            is_unknown,
            is_seen: false,
            look_up_at: request.map(|_| self.now),
            request,
        });
        if self.outcomes.len() > OUTCOMES_MAX {
            // Evict known outcomes before unknown ones.
            let evictable = self.outcomes.iter().position(|outcome| !outcome.is_unknown);
            self.outcomes.remove(evictable.unwrap_or(0));
        }
    }

    pub(crate) fn say(&mut self, text: impl Into<String>) {
        self.show_notice(text.into(), Severity::Info);
    }

    pub(crate) fn refuse(&mut self, text: impl Into<String>) {
        self.show_notice(text.into(), Severity::Rejected);
    }

    fn show_notice(&mut self, text: String, severity: Severity) {
        self.notice = Some(Notice { text, severity, has_details: false, at: self.now });
    }
}

/// Summarises an outcome in one line, using the command's output if that is a single line.
fn summarise_outcome(text: &str, line: &[String]) -> String {
    // Skip the freshness line, which is recognised by these prefixes.
    let ages = [
        tr!("freshness-as-of-duration", duration = '\n'),
        tr!("freshness-as-of-seconds", seconds = '\n'),
    ];
    let ages = ages.each_ref().map(|age| age.split('\n').next().unwrap_or_default());
    let is_age = |message: &str| ages.iter().any(|age| !age.is_empty() && message.starts_with(age));
    let mut lines = text.lines().filter(|message| !message.trim().is_empty() && !is_age(message));
    match (lines.next(), lines.next()) {
        (Some(one), None) => one.to_owned(),
        _ => tr!("console-command-done", line = shell_join(line)),
    }
}

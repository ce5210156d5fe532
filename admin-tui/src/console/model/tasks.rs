//! Running commands, with their prompts and outcomes.

use std::collections::VecDeque;
use std::time::Duration;

use acd::ids::RequestId;
use language::tr;

use super::Model;
use crate::cli::typed;
use crate::console::text_input::TextInput;
use crate::failure::{ErrorCode, Failure};

/// The number of outcomes kept.
const OUTCOMES_MAX: usize = 20;
/// The number of messages kept per running command.
const TASK_MESSAGES_MAX: usize = 100;

/// A running command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Task {
    pub number: u64,
    pub line: Vec<String>,
    /// The command's messages, oldest first.
    pub said: VecDeque<String>,
    /// When the last message arrived, or when the command started.
    pub heard_at: Duration,
}

impl Task {
    pub(crate) fn words(&self) -> String {
        match self.said.back() {
            None => typed(&self.line),
            Some(said) => format!("{}: {said}", typed(&self.line)),
        }
    }
}

/// A prompt from a command that has not changed anything yet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Question {
    /// The id of the command.
    pub task: u64,
    /// The plan. Empty if an earlier prompt showed it.
    pub text: String,
    pub question: String,
    pub answer: Answer,
    /// The plan's scroll offset, in lines.
    pub scrolled: usize,
    /// When the prompt became visible, if it has.
    pub since: Option<Duration>,
    /// Whether a non-Latin letter was pressed at a yes/no prompt.
    pub wants_latin: bool,
}

/// The kind of answer, with the text typed so far.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Answer {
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
    /// Whether the outcome is unknown.
    pub is_unclear: bool,
    /// Whether the operator has viewed the outcome.
    pub is_seen: bool,
    /// The command's request id, if the failure has one.
    pub request: Option<RequestId>,
    /// When to next look up an unknown outcome. `None` if it is known or cannot be determined.
    pub look_up_at: Option<Duration>,
}

/// The severity of a notice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Weight {
    Said,
    Refused,
    /// The command's outcome is unknown.
    Unknown,
}

/// A message shown at the bottom until the next key press.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Notice {
    pub text: String,
    pub weight: Weight,
    /// Whether the last outcome has more details.
    pub is_outcome: bool,
    /// When the notice was posted.
    pub at: Duration,
}

impl Model {
    /// Returns the running commands.
    pub(crate) fn tasks(&self) -> &[Task] {
        &self.tasks
    }

    /// Returns whether any command is running and not waiting at a prompt.
    pub(crate) fn works(&self) -> bool {
        let is_asked = |task: &Task| self.questions.iter().any(|asked| asked.task == task.number);
        self.tasks.iter().any(|task| !is_asked(task))
    }

    /// Returns whether a command's line already has a reason or note.
    pub(crate) fn has_reason(&self, task: u64) -> bool {
        let mut line =
            self.tasks.iter().filter(|other| other.number == task).flat_map(|task| &task.line);
        line.any(|word| word.starts_with("--reason") || word.starts_with("--note"))
    }

    /// Registers a new command and returns its id.
    pub(crate) fn begin(&mut self, line: Vec<String>) -> u64 {
        self.last_task += 1;
        let (number, said) = (self.last_task, VecDeque::new());
        self.tasks.push(Task { number, line, said, heard_at: self.now });
        self.last_task
    }

    pub(crate) fn add_task_message(&mut self, task: u64, words: String) {
        self.answered = self.answered.filter(|answered| *answered != task);
        if let Some(task) = self.tasks.iter_mut().find(|other| other.number == task) {
            task.said.push_back(words);
            if task.said.len() > TASK_MESSAGES_MAX {
                task.said.pop_front();
            }
            task.heard_at = self.now;
        }
    }

    /// Records that a command has finished.
    pub(crate) fn end(&mut self, task: u64, text: String, failure: Option<Failure>) {
        self.questions.retain(|question| question.task != task);
        self.answered = self.answered.filter(|answered| *answered != task);
        let Some(at) = self.tasks.iter().position(|other| other.number == task) else { return };
        let Task { number, line, .. } = self.tasks.remove(at);
        let (words, weight) = match &failure {
            None => (summarise_outcome(&text, &line), Weight::Said),
            Some(failure) if failure.code == ErrorCode::OutcomeUnknown => {
                (format!("{}. {}", failure.what, failure.remedy), Weight::Unknown)
            }
            Some(failure) => (format!("{}: {}", failure.what, failure.why), Weight::Refused),
        };
        if failure.is_none() {
            self.places.values_mut().for_each(|place| place.keep_marks(&line));
        }
        self.notice = Some(Notice { text: words, weight, is_outcome: true, at: self.now });
        let is_unclear = weight == Weight::Unknown;
        let request = failure.as_ref().and_then(|failure| failure.request);
        self.outcomes.push_back(Outcome {
            number,
            line,
            text,
            failure,
            ended_at: self.now,
            is_unclear,
            is_seen: false,
            look_up_at: request.map(|_| self.now),
            request,
        });
        if self.outcomes.len() > OUTCOMES_MAX {
            // Evict known outcomes before unknown ones.
            let known = self.outcomes.iter().position(|outcome| !outcome.is_unclear);
            self.outcomes.remove(known.unwrap_or(0));
        }
    }

    pub(crate) fn say(&mut self, text: impl Into<String>) {
        self.show_notice(text.into(), Weight::Said);
    }

    pub(crate) fn refuse(&mut self, text: impl Into<String>) {
        self.show_notice(text.into(), Weight::Refused);
    }

    fn show_notice(&mut self, text: String, weight: Weight) {
        self.notice = Some(Notice { text, weight, is_outcome: false, at: self.now });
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
    let is_age = |said: &str| ages.iter().any(|age| !age.is_empty() && said.starts_with(age));
    let mut lines = text.lines().filter(|said| !said.trim().is_empty() && !is_age(said));
    match (lines.next(), lines.next()) {
        (Some(one), None) => one.to_owned(),
        _ => tr!("console-command-done", line = typed(line)),
    }
}

//! `quorumcall alarm`.

mod list;

use std::io::Write;

use acd::command::OperationsCommand;
use acd::ids::AlarmId;
use acd::limits::{SHELVED_MAX, SHELVED_MIN};
use acd::text::Label;
use acd::time::{LogTime, Millis};
use clap::{Args, Subcommand};
use i18n::{format_rejection, localise_static, tr};
use proto::api::v1 as api;
use serde::Serialize;

use crate::change::consent::{not_confirmed, obtain_reason, prompt_failed};
use crate::change::flow::SentCommand;
use crate::change::period::{PeriodArg, length};
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, Failure};
use crate::noun::{Effect, Noun};
use crate::options::values::parse_reason;
use crate::options::{Options, ReadArgs};
use crate::output::{Printable, duration, print};
use crate::status::StatusReport;
use crate::terminal::Terminal;
use crate::text::sanitise;

pub use self::list::{UNSERVED_PREFIX, unserved_message};

/// Alarm subcommands.
#[derive(Debug, Subcommand)]
pub enum AlarmVerb {
    /// List alarms and who acknowledged them.
    List(ReadArgs),
    /// Acknowledge an alarm until it clears.
    #[command(visible_alias = "ack")]
    Acknowledge(AcknowledgeArgs),
    /// Shelve an alarm temporarily: it is listed last and marked as needing no attention.
    Shelve(ShelveArgs),
    /// Unshelve an alarm.
    Unshelve(AlarmArgs),
}

/// Alarm selection.
#[derive(Debug, Args)]
pub struct AlarmArgs {
    /// Alarm id as shown by `alarm list`, such as `site-lost:lviv`.
    #[arg(value_name = "ALARM", value_parser = parse_alarm)]
    pub alarm: AlarmId,
    /// Reason to record in the audit log: 1 to 200 bytes.
    #[arg(long, value_name = "TEXT", value_parser = parse_reason)]
    pub reason: Option<Label>,
}

/// Alarm to acknowledge, with a handover note.
#[derive(Debug, Args)]
pub struct AcknowledgeArgs {
    /// Alarm id as shown by `alarm list`, such as `site-lost:lviv`.
    #[arg(value_name = "ALARM", value_parser = parse_alarm)]
    pub alarm: AlarmId,
    /// Handover note for the next shift, also recorded in the audit log: 1 to 200 bytes.
    #[arg(long, alias = "reason", value_name = "TEXT", value_parser = parse_reason)]
    pub note: Option<Label>,
}

/// Alarm to shelve, with a duration.
#[derive(Debug, Args)]
pub struct ShelveArgs {
    #[command(flatten)]
    pub alarm: AlarmArgs,
    /// Duration (1m to 7d) or end time (18:00, 'tomorrow 8:00', 2027-02-01T12:00).
    #[arg(
        long = "for",
        visible_alias = "until",
        value_name = "TIME",
        value_parser = length(SHELVED_MIN, SHELVED_MAX),
        overrides_with = "length"
    )]
    pub length: PeriodArg,
}

fn parse_alarm(text: &str) -> Result<AlarmId, String> {
    let form = tr!("alarm-invalid-id");
    AlarmId::new(text).map_err(|why| format!("{why}: {form}"))
}

impl Noun for AlarmVerb {
    fn effect(&self) -> Effect {
        if matches!(self, Self::List(_)) { Effect::Read } else { Effect::Change }
    }

    fn concerns_live_work(&self) -> bool {
        true
    }

    fn run(
        &self,
        options: &Options,
        terminal: &mut dyn Terminal,
        _out: &mut dyn Write,
    ) -> Result<CommandOutput, Failure> {
        let result = match self {
            Self::List(read) => return list::list(options, *read),
            Self::Acknowledge(AcknowledgeArgs { alarm, note }) => {
                let current = current_note(options, alarm);
                let note = resolve_note(note.as_ref(), current.as_deref(), terminal)?;
                let replaced_note =
                    current.filter(|old| note.as_ref().is_some_and(|new| new.as_str() != old));
                let command = OperationsCommand::AcknowledgeAlarm { alarm: alarm.clone() };
                send_alarm_command(options, alarm, command, note.as_ref(), "acknowledged")
                    .map(|result| AlarmChangeResult { replaced_note, ..result })
            }
            Self::Shelve(ShelveArgs { alarm: AlarmArgs { alarm, reason: given }, length }) => {
                let duration = match length.duration() {
                    Some(duration) => duration,
                    None => length.start(cluster_time(options)?)?.length,
                };
                let reason = obtain_reason("", given.as_ref(), false, terminal)?;
                let command = OperationsCommand::ShelveAlarm { alarm: alarm.clone(), duration };
                send_alarm_command(options, alarm, command, reason.as_ref(), "shelved")
            }
            Self::Unshelve(AlarmArgs { alarm, reason: given }) => {
                let reason = obtain_reason("", given.as_ref(), false, terminal)?;
                let command =
                    OperationsCommand::ShelveAlarm { alarm: alarm.clone(), duration: Millis::ZERO };
                send_alarm_command(options, alarm, command, reason.as_ref(), "unshelved")
            }
        };
        print(&result?, options.output).map(CommandOutput::from)
    }
}

/// Reads an alarm's handover note. A failed read is ignored, so that it cannot prevent the
/// acknowledgement.
fn current_note(options: &Options, alarm: &AlarmId) -> Option<String> {
    let connection = ClusterConnection::open(options).ok()?;
    let cluster = connection.read(api::GetClusterRequest::default()).ok()?.cluster?;
    cluster.alarms.into_iter().find(|active| active.id == alarm.as_str())?.note
}

/// Returns the new handover note, prompting an interactive user if none was given. An empty answer
/// keeps the `current` note.
///
/// Only the console confirms a `given` note, because scripts do not expect a prompt.
fn resolve_note(
    given: Option<&Label>,
    current: Option<&str>,
    terminal: &mut dyn Terminal,
) -> Result<Option<Label>, Failure> {
    if let Some(given) = given {
        if let Some(note) = current.filter(|note| terminal.is_console() && *note != given.as_str())
        {
            let question = tr!("alarm-note-replace-question", note = sanitise(note));
            if !terminal.confirm("", &question).map_err(|error| prompt_failed(&error))? {
                return Err(not_confirmed(tr!("confirm-declined")));
            }
        }
        return Ok(Some(given.clone()));
    }
    let mut prompt = match current {
        Some(note) => tr!("alarm-note-prompt-replace", note = sanitise(note)),
        None => tr!("alarm-note-prompt").to_owned(),
    };
    loop {
        let answer = terminal.prompt_if_typed(&prompt).map_err(|error| prompt_failed(&error))?;
        match Label::new(answer.trim()) {
            Ok(note) => return Ok(Some(note)),
            Err(_) if answer.trim().is_empty() => return Ok(None),
            Err(why) => {
                prompt = tr!("alarm-note-prompt-retry", why = format_rejection(&why));
            }
        }
    }
}

/// Returns the cluster's current log time.
fn cluster_time(options: &Options) -> Result<LogTime, Failure> {
    let status = StatusReport::read(options, ReadArgs { linearizable: false })?;
    Ok(LogTime(status.freshness().now_ms))
}

fn send_alarm_command(
    options: &Options,
    alarm: &AlarmId,
    command: OperationsCommand,
    reason: Option<&Label>,
    done: &'static str,
) -> Result<AlarmChangeResult, Failure> {
    let conversation = ClusterConnection::open(options)?;
    let sent = SentCommand::command(&conversation, &command.into(), reason)?;
    let whether = tr!("alarm-change-outcome-unknown", alarm, done = localise_static(done));
    sent.committed(&whether, "quorumcall alarm list")?;
    Ok(AlarmChangeResult { id: alarm.to_string(), done, replaced_note: None })
}

/// Formats who acknowledged an alarm and, if known, how long ago.
pub fn acknowledged_text(who: &str, since_ms: Option<u64>, now_ms: u64) -> String {
    match since_ms {
        Some(since) => {
            tr!("alarm-acknowledged-by", who, time = duration(now_ms.saturating_sub(since)))
        }
        None => who.to_owned(),
    }
}

#[derive(Debug, Serialize)]
struct AlarmChangeResult {
    id: String,
    /// The change made to the alarm: `acknowledged`, `shelved` or `unshelved`.
    done: &'static str,
    /// The handover note that a new note replaced.
    #[serde(skip_serializing_if = "Option::is_none")]
    replaced_note: Option<String>,
}

impl Printable for AlarmChangeResult {
    fn table(&self) -> String {
        let done = tr!("alarm-change-done", alarm = self.id, done = localise_static(self.done));
        match &self.replaced_note {
            Some(note) => {
                format!("{done}\n{}\n", tr!("alarm-note-replaced", note = sanitise(note)))
            }
            None => done + "\n",
        }
    }
}

#[cfg(test)]
mod tests {
    use clap::Parser;
    use i18n::Advice;

    use super::*;
    use crate::commands::Cli;

    /// A console that gives one answer to every prompt, and records the questions.
    struct Console {
        answer: &'static str,
        questions: Vec<String>,
    }

    impl Terminal for Console {
        fn is_attended(&self) -> bool {
            true
        }

        fn is_console(&self) -> bool {
            true
        }

        fn prompt(&mut self, _text: &str, question: &str) -> std::io::Result<String> {
            self.questions.push(question.to_owned());
            Ok(self.answer.to_owned())
        }

        fn say(&mut self, _line: &str) {}

        fn progress(&mut self, _done: usize, _all: usize) {}
    }

    #[test]
    fn console_shows_a_note_before_replacing_it() {
        let new = Label::new("rebooting").ok();
        for (given, answer, expected) in [
            (None, "", Some(None)),
            (None, "rebooting", Some(new.clone())),
            (new.as_ref(), "y", Some(new.clone())),
            (new.as_ref(), "", None),
        ] {
            let mut console = Console { answer, questions: Vec::new() };
            assert_eq!(resolve_note(given, Some("carrier called"), &mut console).ok(), expected);
            assert!(console.questions[0].contains("carrier called"), "{:?}", console.questions);
        }
    }

    const REFERENCE: &str = include_str!("../../../../../docs/reference/commands/alarm.md");

    /// Returns a sample id for each kind of alarm in the reference.
    fn sample_alarm_ids() -> Vec<String> {
        let rows = REFERENCE.lines().filter_map(|line| line.strip_prefix("| `")?.split_once(" | "));
        let kinds = rows.flat_map(|(kinds, _)| kinds.split(['`', ',', ' ']).collect::<Vec<_>>());
        let kinds = kinds.filter_map(|kind| kind.split_once(':'));
        kinds.map(|(kind, _)| format!("{kind}:7")).collect()
    }

    #[test]
    fn alarm_advice_uses_valid_commands() {
        let alarms = sample_alarm_ids();
        assert!(alarms.len() > 15 && alarms.contains(&"days-outdated:7".into()), "{alarms:?}");
        for alarm in alarms {
            let advice = Advice::for_alarm(&alarm).unwrap_or_else(|| panic!("{alarm}"));
            for line in [Some(&advice.line), advice.fallback_command.as_ref()].into_iter().flatten()
            {
                // Fill in the placeholder for an address, agent or file.
                let rest = if line.contains("address") { " kyiv-1:7400" } else { " anna" };
                let whole = format!("quorumcall {}", line.replace(" _", rest));
                let parsed = Cli::try_parse_from(whole.split(' '));
                assert!(parsed.is_ok(), "{alarm}: {line}: {parsed:?}");
                assert!(!line.contains(char::is_uppercase), "{alarm}: {line}");
            }
        }
    }
}

//! Describes operators' actions as sentences, for event lists and incident timelines.

use acd::command::{Command, ConfigCommand, DrillCommand, OperationsCommand};
use i18n::tr;

use super::command_line::name_of;

/// One command of an action, reduced to what its description needs.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Narrative {
    /// The command's name in the audit log.
    command: &'static str,
    /// The id of the command's target.
    object: String,
    /// The target with its details, as in `quorumcall audit list`.
    subject: String,
    /// The queues to which an agent is moved.
    queues: String,
}

impl Narrative {
    pub(super) fn of(command: &Command) -> Self {
        let (name, subject) = name_of(command);
        let mut narrative = Self {
            command: name,
            object: command.metadata().subject.to_string(),
            subject,
            queues: String::new(),
        };
        match command {
            Command::Config(ConfigCommand::MoveAgent { queues, .. }) => {
                let queues: Vec<_> = queues.iter().map(|served| served.queue.as_str()).collect();
                narrative.queues = queues.join(", ");
            }
            Command::Drill(
                DrillCommand::Start { plan, .. } | DrillCommand::Isolate { plan, .. },
            ) => {
                narrative.object = plan.site().to_string();
            }
            // The site or queue is more telling than the kind of alarm.
            Command::Duty(OperationsCommand::AcknowledgeAlarm { alarm, .. }) => {
                let id = alarm.as_str();
                narrative.object = id.split_once(':').map_or(id, |(_, object)| object).to_owned();
            }
            _ => {}
        }
        narrative
    }

    /// Describes an action of `commands` such commands without its author, as in `moved 8 agents to
    /// sales`.
    pub fn action(&self, commands: usize) -> String {
        let Self { command, object, subject, queues } = self;
        let agents = match commands {
            ..=1 => object.clone(),
            count => tr!("agent-count", count),
        };
        let first = match *command {
            "agent move" if !queues.is_empty() => return tr!("action-agent-move", agents, queues),
            "agent end-move" => return tr!("action-agent-end-move", agents),
            "agent put" => tr!("action-agent-put", agent = object),
            "queue put" => tr!("action-queue-put", queue = object),
            "queue close" => tr!("action-queue-close", queue = object),
            "queue reopen" => tr!("action-queue-reopen", queue = object),
            "settings put" => tr!("action-settings-put").to_owned(),
            "site put" => tr!("action-site-put", site = object),
            "site drain" => tr!("action-site-drain", site = object),
            "node add" => tr!("action-node-add", site = subject),
            "identity invite" => tr!("action-identity-invite", user = object),
            "drill run" => tr!("action-drill-run", site = object),
            "alarm acknowledge" => tr!("action-alarm-acknowledge", object),
            _ if command.starts_with("agent ") && *command != "agent delete" => {
                return format!("{command} {}", subject.replacen(object, &agents, 1));
            }
            _ => format!("{command} {subject}").trim_end().to_owned(),
        };
        match commands {
            ..=1 => first,
            _ => tr!("action-several", first, more = commands - 1),
        }
    }

    /// Describes the action with its author, as in `olena moved 8 agents to sales`.
    pub fn sentence(&self, by: &str, commands: usize) -> String {
        let action = self.action(commands);
        // Commands without a description of their own appear in command-line syntax.
        match action.starts_with(self.command) {
            true => format!("{by}: {action}"),
            false => tr!("action-by", by, action),
        }
    }
}

#[cfg(test)]
mod tests {
    use acd::config::{Assignment, Grade};
    use acd::ids::{AgentId, QueueId};

    use super::*;

    #[test]
    fn common_actions_are_sentences_and_others_are_commands() {
        let agent = AgentId::new("anna").unwrap();
        let queue = QueueId::new("sales").unwrap();
        let queues = vec![Assignment { queue: queue.clone(), grade: Grade::new(1).unwrap() }];
        let (home_site, duration, expected) = (None, None, None);
        let moved = ConfigCommand::MoveAgent { agent, queues, home_site, duration, expected };
        let moved = Narrative::of(&moved.into());
        assert_eq!(moved.sentence("olena", 1), "olena moved anna to sales");
        assert_eq!(moved.sentence("olena", 8), "olena moved 8 agents to sales");

        let reopened = ConfigCommand::ReopenQueue { queue: queue.clone(), expected };
        assert_eq!(Narrative::of(&reopened.into()).sentence("olena", 1), "olena reopened sales");
        let deleted = ConfigCommand::DeleteQueue { queue, successor: None, expected };
        let deleted = Narrative::of(&deleted.into());
        assert_eq!(deleted.sentence("olena", 3), "olena: queue delete sales and 2 more");
    }
}

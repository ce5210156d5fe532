//! Computes the undo command of an administrative action, for the audit log.

use super::redact_for_audit;
use crate::agent::Presence;
use crate::command::feature_config_command;
use crate::command::{AgentCommand, Command, ConfigCommand, ContactCommand, Put, SiteCommand};
use crate::config::Object;
use crate::features::{dispatch, object_kind};
use crate::ids::AgentId;
use crate::level;
use crate::state::centre::Centre;
use crate::time::Millis;
use crate::timetable::rules_of;

impl Centre {
    /// Returns the command that would undo `command` if it succeeded now, or `None` if it is
    /// irreversible or not administrative.
    pub(crate) fn inverse(&self, command: &Command) -> Option<Command> {
        if self.supports_level(Put::SINCE)
            && let Some(object) = self.deleted_by(command)
        {
            return Some(Put { rules: self.feature_level, object, expected: None }.into());
        }
        match command {
            _ if dispatch::is_feature_command(command) => dispatch::undo(self, command),
            // A revocation is never undone; a new credential is issued instead.
            Command::Cluster(_) | Command::Work(_) | Command::Identity(_) | Command::Duty(_) => {
                None
            }
            Command::Contact(ContactCommand::Move { contact, .. }) => {
                let queue = self.contacts.by_key(contact.as_str())?.queue;
                let to = self.queues.get(queue).id().clone();
                Some(ContactCommand::Move { contact: contact.clone(), to }.into())
            }
            Command::Contact(_) => None,
            // An agent who was already not ready must not be made ready.
            Command::Agent(AgentCommand::SetNotReady { agent, .. }) => {
                let found = self.agents.by_key(agent.as_str())?;
                let was_ready = found.presence == Presence::Ready && found.pending.is_none();
                was_ready.then(|| AgentCommand::SetReady { agent: agent.clone() }.into())
            }
            Command::Agent(_) => None,
            Command::Site(site) => self.inverse_of_site(site).map(Command::Site),
            Command::Config(config) => self.inverse_of_config(config),
            _ => dispatch::misrouted(),
        }
    }

    /// Returns, for the audit log, a command that describes the state that `command` is about to
    /// change. Used for commands whose undo command does not show that state, such as webhook
    /// changes. The result is never executed.
    pub(crate) fn prior_state(&self, command: &Command) -> Option<Command> {
        use ConfigCommand as C;
        let before = match command {
            _ if !self.supports_level(level::AUDIT_CHAIN) => None,
            Command::Config(C::MoveAgent { agent, .. }) => {
                let old = self.agents.by_key(agent.as_str())?;
                let home_site =
                    old.moved.as_ref().map_or(&old.config.home_site, |it| &it.home_site);
                Some(Command::Config(C::MoveAgent {
                    agent: agent.clone(),
                    queues: old.queues().to_vec(),
                    home_site: Some(home_site.clone()),
                    duration: None,
                    expected: None,
                }))
            }
            _ => dispatch::prior_state(self, command),
        };
        Some(redact_for_audit(before?, self.feature_level))
    }

    /// Returns the current value of the configuration object that `command` would delete, if any.
    pub(super) fn deleted_by(&self, command: &Command) -> Option<Object> {
        use ConfigCommand as C;
        Some(match command {
            Command::Site(SiteCommand::Delete { site, .. }) => {
                self.sites.by_key(site.as_str())?.whole().into()
            }
            Command::Config(C::DeleteSkill { skill, .. }) => {
                self.skills.by_key(skill.as_str())?.whole().into()
            }
            Command::Config(C::DeleteCalendar { calendar, .. }) => {
                self.calendars.by_key(calendar.as_str())?.whole(&self.timetables).into()
            }
            // Whatever moved to a successor queue is not restored.
            Command::Config(C::DeleteQueue { queue, .. }) => {
                self.queues.by_key(queue.as_str())?.whole().into()
            }
            Command::Config(C::DeleteAgent { agent, .. }) => {
                self.agents.by_key(agent.as_str())?.whole().into()
            }
            Command::Config(C::DeleteChoice { list, choice, .. }) => {
                self.codes.get(&(*list, choice.clone()))?.whole().into()
            }
            Command::Config(C::DeletePrincipal { principal, .. }) => {
                self.principals.by_key(principal.as_str())?.whole().into()
            }
            _ => return object_kind::deleted_by(self, command),
        })
    }

    fn inverse_of_site(&self, command: &SiteCommand) -> Option<SiteCommand> {
        let expected = None;
        Some(match command {
            SiteCommand::Put { config, .. } => match self.sites.by_key(config.id.as_str()) {
                Some(old) => SiteCommand::Put { config: old.config.clone(), expected },
                None => SiteCommand::Delete { site: config.id.clone(), expected },
            },
            SiteCommand::Delete { site, .. } => {
                let config = self.sites.by_key(site.as_str())?.config.clone();
                SiteCommand::Put { config, expected }
            }
            SiteCommand::Drain { site, .. } | SiteCommand::DrainOffDuty { site, .. } => {
                SiteCommand::CancelDrain { site: site.clone(), expected }
            }
            SiteCommand::SetNodeRole { node, fewer, .. } => SiteCommand::SetNodeRole {
                node: *node,
                role: self.nodes.get(node)?.role,
                fewer: *fewer,
                expected,
            },
            SiteCommand::RetireNode { node, .. } if self.supports_level(level::NODE_RETENTION) => {
                SiteCommand::KeepNode { node: *node, expected }
            }
            // The state has no address for a bootstrap node.
            SiteCommand::MoveNode { node, .. } => {
                let address = self.nodes.get(node)?.address()?.clone();
                SiteCommand::MoveNode { node: *node, address, expected }
            }
            _ => return None,
        })
    }

    fn inverse_of_config(&self, command: &ConfigCommand) -> Option<Command> {
        use ConfigCommand as C;
        let expected = None;
        let inverse = match command {
            C::Put(Put { rules, object, .. }) => {
                return match self.whole(object) {
                    Some(object) => Some(Put { rules: *rules, object, expected }.into()),
                    None => object.deletion(expected),
                };
            }
            C::PutQueue { config, .. } => match self.queues.by_key(config.id.as_str()) {
                Some(old) => C::PutQueue { config: (*old.config).clone(), expected },
                None => C::DeleteQueue { queue: config.id.clone(), successor: None, expected },
            },
            C::DeleteQueue { queue, .. } => {
                let config = (*self.queues.by_key(queue.as_str())?.config).clone();
                C::PutQueue { config, expected }
            }
            C::CloseQueue { queue, .. } => match self.queues.by_key(queue.as_str())?.closure {
                Some(old) => {
                    let until = old.until;
                    C::CloseQueue { queue: queue.clone(), until, flush: false, expected }
                }
                None => C::ReopenQueue { queue: queue.clone(), expected },
            },
            C::ReopenQueue { queue, .. } => {
                let until = self.queues.by_key(queue.as_str())?.closure?.until;
                C::CloseQueue { queue: queue.clone(), until, flush: false, expected }
            }
            C::PutCalendar { config, .. } => match self.calendars.by_key(config.id.as_str()) {
                Some(old) => C::PutCalendar { config: old.config.clone(), expected },
                None => C::DeleteCalendar { calendar: config.id.clone(), expected },
            },
            C::DeleteCalendar { calendar, .. } => {
                let config = self.calendars.by_key(calendar.as_str())?.config.clone();
                C::PutCalendar { config, expected }
            }
            C::PutSkill { skill, .. } => match self.skills.by_key(skill.as_str()) {
                Some(old) => C::PutSkill { skill: skill.clone(), name: old.name.clone(), expected },
                None => C::DeleteSkill { skill: skill.clone(), expected },
            },
            C::DeleteSkill { skill, .. } => {
                let name = self.skills.by_key(skill.as_str())?.name.clone();
                C::PutSkill { skill: skill.clone(), name, expected }
            }
            C::PutAgent { config, .. } => match self.agents.by_key(config.id.as_str()) {
                Some(old) => C::PutAgent { config: old.config.to_config(), expected },
                None => C::DeleteAgent { agent: config.id.clone(), expected },
            },
            C::DeleteAgent { agent, .. } => {
                let config = self.agents.by_key(agent.as_str())?.config.to_config();
                C::PutAgent { config, expected }
            }
            C::MoveAgent { agent, duration, .. } => {
                let old = self.agents.by_key(agent.as_str())?;
                match (duration, &old.moved) {
                    (Some(_), None) => C::EndMove { agent: agent.clone(), expected },
                    (Some(_), Some(_)) => self.restore_move_command(agent)?,
                    // Changes both the roster and the temporary move; one command cannot restore
                    // both.
                    (None, Some(_)) => return None,
                    (None, None) => C::MoveAgent {
                        agent: agent.clone(),
                        queues: old.config.profile.queues.clone(),
                        home_site: Some(old.config.home_site.clone()),
                        duration: None,
                        expected,
                    },
                }
            }
            C::EndMove { agent, .. } => self.restore_move_command(agent)?,
            C::PutPrincipal { principal, .. } => match self.principals.by_key(principal.as_str()) {
                Some(old) => C::PutPrincipal {
                    principal: principal.clone(),
                    roles: old.roles,
                    site: old.site.clone(),
                    expected,
                },
                None => C::DeletePrincipal { principal: principal.clone(), expected },
            },
            C::PutScope { principal, .. } => {
                let old = self.principals.by_key(principal.as_str())?.scope.as_deref();
                let scope = old.cloned().unwrap_or_default();
                C::PutScope { principal: principal.clone(), scope, expected }
            }
            C::DeletePrincipal { principal, .. } => {
                let old = self.principals.by_key(principal.as_str())?;
                // One command cannot restore both the roles and the scope.
                if old.scope.is_some() {
                    return None;
                }
                C::PutPrincipal {
                    principal: principal.clone(),
                    roles: old.roles,
                    site: old.site.clone(),
                    expected,
                }
            }
            C::PutSettings { .. } => C::PutSettings { settings: self.settings.clone(), expected },
            C::PutRetention { .. } => C::PutRetention { keep: self.retention, expected },
            C::PutProvider { .. } => C::PutProvider { provider: self.provider.clone(), expected },
            C::PutCustomerAttributes { .. } => {
                let attributes = self.customer_attributes.clone();
                C::PutCustomerAttributes { attributes, expected }
            }
            C::PutTimetable { of, .. } => {
                C::PutTimetable { of: of.clone(), rules: rules_of(&self.timetables, of.clone()) }
            }
            C::PutChoice { config, .. } => {
                match self.codes.get(&(config.list, config.id.clone())) {
                    Some(old) => C::PutChoice { config: old.config.clone(), expected },
                    None => {
                        let (list, choice) = (config.list, config.id.clone());
                        C::DeleteChoice { list, choice, expected }
                    }
                }
            }
            C::DeleteChoice { list, choice, .. } => {
                let config = self.codes.get(&(*list, choice.clone()))?.config.clone();
                C::PutChoice { config, expected }
            }
            C::PutCallbacks { queue, .. } => {
                let rules = self.queues.by_key(queue.as_str())?.callbacks;
                C::PutCallbacks { queue: queue.clone(), rules, expected }
            }
            C::PutRecording { queue, .. } => {
                let rules = self.queues.by_key(queue.as_str())?.recording;
                C::PutRecording { queue: queue.clone(), rules, expected }
            }
            C::PutCard { queue, .. } => {
                let rules = self.queues.by_key(queue.as_str())?.card.clone();
                C::PutCard { queue: queue.clone(), rules, expected }
            }
            C::PutPhone { agent, .. } => {
                let phone = self.agents.by_key(agent.as_str())?.phone.as_deref().cloned();
                C::PutPhone { agent: agent.clone(), phone, expected }
            }
            C::PutTeams { agent, .. } => {
                let teams = self.agents.by_key(agent.as_str())?.teams.clone();
                C::PutTeams { agent: agent.clone(), teams, expected }
            }
            feature_config_command!() => dispatch::misrouted(),
        };
        Some(inverse.into())
    }

    /// Returns the command that would restore an agent's current temporary move to other queues for
    /// its remaining duration. Used to undo a change to that move.
    fn restore_move_command(&self, agent: &AgentId) -> Option<ConfigCommand> {
        let moved = self.agents.by_key(agent.as_str())?.moved.as_deref()?;
        let rest = moved.until.since(self.clocks.now);
        (rest > Millis::ZERO).then(|| ConfigCommand::MoveAgent {
            agent: agent.clone(),
            queues: moved.queues.clone(),
            home_site: Some(moved.home_site.clone()),
            duration: Some(rest),
            expected: None,
        })
    }
}

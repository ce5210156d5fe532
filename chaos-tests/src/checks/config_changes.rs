//! Tracks configuration changes from the audit log.

use acd::command::{ClusterCommand, Command, ConfigCommand, SiteCommand};
use acd::config::{Object, QueueConfig};
use acd::event::SiteState;

use super::ledger::Ledger;

/// Applies a successful administrative command to the ledger.
pub(crate) fn apply_command(ledger: &mut Ledger, command: &Command) {
    match command {
        Command::Cluster(ClusterCommand::Init { site, .. }) => {
            ledger.sites.insert(site.clone(), SiteState::Active);
        }
        Command::Site(SiteCommand::Put { config, .. }) => {
            ledger.sites.entry(config.id.clone()).or_insert(SiteState::Active);
        }
        Command::Site(SiteCommand::Delete { site, .. }) => {
            ledger.sites.remove(site);
        }
        Command::Config(command) => apply_config(ledger, command),
        _ => {}
    }
}

fn apply_config(ledger: &mut Ledger, command: &ConfigCommand) {
    match command {
        ConfigCommand::Put(put) => match &put.object {
            Object::Queue(queue) => put_queue(ledger, &queue.config),
            Object::Agent(agent) => ledger.put_agent(&agent.config),
            Object::Site(site) => {
                ledger.sites.entry(site.config.id.clone()).or_insert(SiteState::Active);
            }
            Object::Settings(settings) => ledger.settings = settings.config.clone(),
            _ => {}
        },
        ConfigCommand::PutQueue { config, .. } => put_queue(ledger, config),
        ConfigCommand::DeleteQueue { queue, .. } => {
            ledger.queues.remove(queue);
        }
        ConfigCommand::PutAgent { config, .. } => ledger.put_agent(config),
        ConfigCommand::DeleteAgent { agent, .. } => {
            ledger.agents.remove(agent);
        }
        ConfigCommand::MoveAgent { agent, queues, duration, .. } => {
            if let Some(agent) = ledger.agents.get_mut(agent) {
                match duration {
                    Some(_) => agent.queue_override = Some(queues.clone()),
                    None => {
                        agent.config.queues = queues.clone();
                        agent.queue_override = None;
                    }
                }
            }
        }
        ConfigCommand::PutSettings { settings, .. } => ledger.settings = settings.clone(),
        _ => {}
    }
}

fn put_queue(ledger: &mut Ledger, config: &QueueConfig) {
    let last = u8::try_from(config.steps.len()).unwrap_or(u8::MAX).saturating_sub(1);
    for contact in ledger.contacts.values_mut().filter(|c| c.queue == config.id) {
        contact.step = contact.step.min(last);
    }
    ledger.queues.insert(config.id.clone(), config.clone());
}

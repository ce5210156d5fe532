//! Completion of object names on the command line. Sites, queues, nodes and alarms come from the
//! dashboard snapshot; agents are queried from a node.

use client::{Client, ClientError};
use i18n::localise_received;
use proto::api::v1 as api;

use super::message::Effect;
use super::model::{InputLine, Model};
use crate::command_line::partial_command;

/// The value name of agent arguments in the CLI's help.
const AGENT: &str = "AGENT";
/// The number of agents to fetch, which is the number of suggestions shown.
const SUGGESTED_AGENTS_MAX: u32 = 8;

/// The agents suggested for the word being typed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Completion {
    /// The prefix of the last query, if any.
    last_prefix: Option<String>,
    /// Whether a query is in flight.
    in_flight: bool,
    /// The agents' ids and names.
    agents: Vec<(String, String)>,
}

impl Completion {
    /// Returns whether a query for agents with the prefix `text` is needed and, if so, marks it as
    /// in flight.
    fn start_query(&mut self, text: &str) -> bool {
        let is_due = !self.in_flight && self.last_prefix.as_deref() != Some(text);
        if is_due {
            (self.last_prefix, self.in_flight) = (Some(text.to_owned()), true);
        }
        is_due
    }

    /// Stores the suggested agents that a query returned. The list is empty if no node responded.
    pub(crate) fn store(&mut self, agents: Vec<(String, String)>) {
        (self.agents, self.in_flight) = (agents, false);
    }
}

/// Returns the candidates for an argument with this value name, each with a short description.
pub(crate) fn candidates(model: &Model, value: &str) -> Vec<(String, String)> {
    let Some(dashboard) = model.latest() else { return Vec::new() };
    match value {
        "SITE" => dashboard.sites.iter().map(|site| (site.id.clone(), site.name.clone())).collect(),
        "QUEUE" => {
            dashboard.queues.iter().map(|queue| (queue.id.clone(), queue.name.clone())).collect()
        }
        "NODE" => {
            dashboard.nodes.iter().map(|node| (node.id.to_string(), node.site.clone())).collect()
        }
        "ALARM" => {
            let alarms = dashboard.alarms.iter();
            alarms
                .map(|alarm| (alarm.id.clone(), localise_received(&alarm.text).into_owned()))
                .collect()
        }
        AGENT => model.completion.agents.clone(),
        _ => Vec::new(),
    }
}

/// Requests the agents that may complete the word being typed.
pub(crate) fn request_agents(model: &mut Model, effects: &mut Vec<Effect>) {
    let Some(InputLine::Command(typing, _)) = &model.input else { return };
    let Some((value, prefix)) = partial_command::partial_value(typing.before_cursor()) else {
        return;
    };
    let prefix = prefix.to_owned();
    if value == AGENT && model.completion.start_query(&prefix) {
        effects.push(Effect::ReadAgents(prefix));
    }
}

/// Reads the agents whose ids sort after `text`, so that those with this prefix come first.
pub(crate) async fn read_agents(
    client: &Client,
    text: &str,
) -> Result<Vec<(String, String)>, ClientError> {
    let request = api::ListAgentsRequest {
        after: text.to_owned(),
        page_size: SUGGESTED_AGENTS_MAX,
        ..api::ListAgentsRequest::default()
    };
    let listed = client.ask(request).await?;
    let configs = listed.agents.into_iter().filter_map(|agent| agent.config);
    Ok(configs.map(|config| (config.id, config.name)).collect())
}

//! Completion of object names on the command line. Sites, queues, nodes and alarms come from the
//! dashboard snapshot; agents are queried from a node.

use client::{Client, ClientError};
use language::received;
use proto::api::v1 as api;

use super::model::{Entry, Model};
use super::typed;
use super::update::Effect;

/// The value name of agent arguments in the CLI's help.
const AGENT: &str = "AGENT";
/// The number of agents to fetch, which is the number of suggestions shown.
const AGENTS: u32 = 8;

/// The agents suggested for the word being typed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Completion {
    /// The prefix of the last query, if any.
    asked: Option<String>,
    /// Whether a query is in flight.
    is_awaited: bool,
    /// The agents' ids and names.
    agents: Vec<(String, String)>,
}

impl Completion {
    /// Returns whether a query for `text` is needed and, if so, marks it as in flight.
    fn begin(&mut self, text: &str) -> bool {
        let is_due = !self.is_awaited && self.asked.as_deref() != Some(text);
        if is_due {
            (self.asked, self.is_awaited) = (Some(text.to_owned()), true);
        }
        is_due
    }

    /// Stores the result of a query, which is empty if no node responded.
    pub(crate) fn take(&mut self, agents: Vec<(String, String)>) {
        (self.agents, self.is_awaited) = (agents, false);
    }
}

/// Returns the candidates for an argument with this value name, each with a short description.
pub(crate) fn objects(model: &Model, value: &str) -> Vec<(String, String)> {
    let Some(board) = model.latest() else { return Vec::new() };
    match value {
        "SITE" => board.sites.iter().map(|site| (site.id.clone(), site.name.clone())).collect(),
        "QUEUE" => {
            board.queues.iter().map(|queue| (queue.id.clone(), queue.name.clone())).collect()
        }
        "NODE" => board.nodes.iter().map(|node| (node.id.to_string(), node.site.clone())).collect(),
        "ALARM" => {
            let alarms = board.alarms.iter();
            alarms.map(|alarm| (alarm.id.clone(), received(&alarm.text).into_owned())).collect()
        }
        AGENT => model.completion.agents.clone(),
        _ => Vec::new(),
    }
}

/// Requests the agents that may complete the word being typed.
pub(super) fn ask(model: &mut Model, effects: &mut Vec<Effect>) {
    let Some(Entry::Line(typing, _)) = &model.entry else { return };
    let Some((value, begun)) = typed::awaited(typing.before()) else { return };
    let begun = begun.to_owned();
    if value == AGENT && model.completion.begin(&begun) {
        effects.push(Effect::ReadAgents(begun));
    }
}

/// Reads the agents whose ids sort after `text`, so that those with this prefix come first.
pub(super) async fn read(
    client: &Client,
    text: &str,
) -> Result<Vec<(String, String)>, ClientError> {
    let request = api::ListAgentsRequest {
        after: text.to_owned(),
        page_size: AGENTS,
        ..api::ListAgentsRequest::default()
    };
    let listed = client.ask(request).await?;
    let configs = listed.agents.into_iter().filter_map(|agent| agent.config);
    Ok(configs.map(|config| (config.id, config.name)).collect())
}

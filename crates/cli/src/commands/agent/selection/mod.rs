//! Selects agents by name or by filters.

pub(super) mod filter;

use std::collections::BTreeSet;

use acd::ids::AgentId;
use clap::{ArgGroup, Args};
use client::Client;
use i18n::tr;
use proto::api::v1 as api;

use self::filter::AgentFilter;
use crate::failure::{ErrorCode, Failure};
use crate::options::values::parse_agent;

/// The maximum number of agents that one command can change. The cluster remembers 10,000 request
/// ids.
pub(super) const AGENTS_MAX: usize = 1_000;
/// The page size for listing agents.
const PAGE_SIZE: u32 = 1_000;

/// Agents to change.
#[derive(Debug, Args)]
#[command(group(ArgGroup::new("who").required(true).multiple(true)
    .args(["agents", "queue", "site", "presence", "skill"])))]
pub struct AgentSelectionArgs {
    /// Agent ids. Omit them to select agents with the filters.
    #[arg(
        value_name = "AGENT",
        value_parser = parse_agent,
        conflicts_with_all = ["queue", "site", "presence", "skill"]
    )]
    pub agents: Vec<AgentId>,
    /// Filters.
    #[command(flatten)]
    pub filter: AgentFilter,
}

impl AgentSelectionArgs {
    /// Reads the selected agents linearizably, sorted by id.
    pub(crate) async fn find(
        &self,
        client: &Client,
    ) -> Result<(Option<api::Freshness>, Vec<api::AgentStatus>), Failure> {
        if self.agents.len() > AGENTS_MAX {
            return Err(too_many(self.agents.len() as u64));
        }
        if self.agents.is_empty() {
            self.by_filter(client).await
        } else {
            self.by_name(client).await
        }
    }

    async fn by_name(
        &self,
        client: &Client,
    ) -> Result<(Option<api::Freshness>, Vec<api::AgentStatus>), Failure> {
        let names: BTreeSet<_> = self.agents.iter().collect();
        let mut freshness = None;
        let mut agents = Vec::with_capacity(names.len());
        for agent in names {
            let agent = agent.as_str().to_owned();
            let request = api::GetAgentRequest { linearizable: true, agent };
            let answer = client.ask(request).await?;
            agents.extend(answer.agent);
            freshness = answer.freshness;
        }
        Ok((freshness, agents))
    }

    async fn by_filter(
        &self,
        client: &Client,
    ) -> Result<(Option<api::Freshness>, Vec<api::AgentStatus>), Failure> {
        let first = api::ListAgentsRequest {
            linearizable: true,
            page_size: PAGE_SIZE,
            ..self.filter.request()
        };
        let answer = client.ask(first).await?;
        // One page is enough, since it holds `AGENTS_MAX` agents.
        if answer.total > AGENTS_MAX as u64 {
            return Err(too_many(answer.total));
        }
        Ok((answer.freshness, answer.agents))
    }
}

fn too_many(count: u64) -> Failure {
    Failure::new(
        ErrorCode::Precondition,
        tr!("error-nothing-changed"),
        tr!("agent-selection-too-large", count, max = AGENTS_MAX),
        tr!("agent-selection-too-large-remedy"),
    )
}

//! `quorumcall agent list`.

use acd::ids::AgentId;
use clap::Args;
use i18n::tr;
use proto::api::v1 as api;
use serde::Serialize;

use super::selection::filter::AgentFilter;
use crate::connection::ClusterConnection;
use crate::failure::Failure;
use crate::options::values::parse_agent;
use crate::options::{Options, ReadArgs};
use crate::output::{
    AgentMetrics, Freshness, Printable, RowLimit, Table, duration, left, percent, right,
};
use crate::status::agent::AgentRow;

/// The number of rows that a terminal shows by default.
const SCREEN_ROWS: u32 = 100;
const PAGE_ROWS_MAX: u32 = 1_000;

/// Arguments of `quorumcall agent list`.
#[derive(Debug, Args)]
pub struct AgentListArgs {
    /// Agent filter.
    #[command(flatten)]
    pub filter: AgentFilter,
    /// Only agents whose id or name contains this text (case-insensitive).
    #[arg(long, value_name = "TEXT", default_value = "")]
    pub text: String,
    /// Start after this id, as printed by the previous page.
    #[arg(long, value_name = "AGENT", value_parser = parse_agent)]
    pub after: Option<AgentId>,
    /// Maximum number of rows: 1 to 1,000 [default: 100 on a terminal, otherwise all].
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=1_000))]
    pub limit: Option<u32>,
    /// Read options.
    #[command(flatten)]
    pub read: ReadArgs,
}

#[derive(Debug, Serialize)]
pub(super) struct AgentList {
    freshness: Freshness,
    agents: Vec<AgentRow>,
    /// The number of matching agents across all pages.
    total: u64,
    /// The `--after` value for the next page. `None` on the last page.
    next: Option<String>,
}

impl AgentList {
    pub(super) fn read(options: &Options, args: &AgentListArgs) -> Result<Self, Failure> {
        let limit = RowLimit::new(args.limit, SCREEN_ROWS, options.output);
        let mut request = api::ListAgentsRequest {
            linearizable: args.read.linearizable,
            text: args.text.clone(),
            after: args.after.as_ref().map(|id| id.as_str().to_owned()).unwrap_or_default(),
            page_size: limit.page_size(PAGE_ROWS_MAX),
            ..args.filter.request()
        };
        let (connection, mut agents) = (ClusterConnection::open(options)?, Vec::new());
        loop {
            let page = connection.read(request.clone())?;
            let freshness = Freshness::of(page.freshness)?;
            // A partial page is the last.
            let is_full = page.agents.len() >= request.page_size as usize;
            for agent in page.agents {
                agents.push(AgentRow::of(agent)?);
            }
            match agents.last().filter(|_| is_full).map(|agent| agent.id.clone()) {
                Some(after) if limit == RowLimit::All => request.after = after,
                next => return Ok(Self { freshness, agents, total: page.total, next }),
            }
        }
    }
}

impl Printable for AgentList {
    fn table(&self) -> String {
        let now_ms = self.freshness.now_ms;
        let home_site = left(tr!("agent-list-home-site"));
        let mut table = Table::new([
            left("AGENT"),
            left("NAME"),
            left("SITE"),
            home_site.human_only(),
            left("STATE").human_only(),
            right("SINCE").human_only(),
            left("PRESENCE").machine_only(),
            right("SINCE").machine_only(),
            right("CONTACTS"),
            right("ANSWERED"),
            right("OCCUPANCY"),
            left("QUEUES"),
            left("ACTIVITY").machine_only(),
            home_site.machine_only(),
        ]);
        for agent in &self.agents {
            let today = agent.metrics.as_ref().map(AgentMetrics::today);
            table.row([
                agent.id.clone(),
                agent.name.clone(),
                agent.site.clone().unwrap_or_default(),
                agent.home_site.clone(),
                agent.state_text(),
                duration(now_ms.saturating_sub(agent.doing_since_ms)),
                agent.presence_text(),
                duration(now_ms.saturating_sub(agent.since_ms)),
                agent.work.len().to_string(),
                today.map_or_else(|| "–".into(), |today| today.answered.to_string()),
                today.map_or_else(|| "–".into(), |today| percent(today.occupancy())),
                agent.queues_text(),
                agent.contact_activity_text(now_ms),
                agent.home_site.clone(),
            ]);
        }
        let shown = self.agents.len() as u64;
        let more = match &self.next {
            Some(next) if self.total > shown => {
                let total = self.total;
                tr!("agent-list-more", shown, total, next) + "\n"
            }
            _ => String::new(),
        };
        format!("{}{more}\n{}", table.text("no agents"), self.freshness.footer())
    }
}

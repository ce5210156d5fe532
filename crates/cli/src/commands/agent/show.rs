//! `quorumcall agent show`.

use acd::ids::AgentId;
use centre_file::{ObjectEntry, agent_file_form};
use clap::Args;
use i18n::{localise_static, tr};
use proto::api::v1 as api;
use serde::Serialize;

use crate::commands::queue::format_configuration;
use crate::connection::ClusterConnection;
use crate::failure::Failure;
use crate::options::values::parse_agent;
use crate::options::{Options, ReadArgs};
use crate::output::{
    AgentMetrics, Freshness, Printable, PropertyList, Table, format_future, format_past,
    is_machine_readable, left, missing_field_failure, percent,
};
use crate::status::agent::{AgentRow, PhoneRow, WorkRow};

/// Arguments of `quorumcall agent show`.
#[derive(Debug, Args)]
pub struct AgentShowArgs {
    /// Agent id.
    #[arg(value_name = "AGENT", value_parser = parse_agent)]
    pub agent: AgentId,
    /// Read options.
    #[command(flatten)]
    pub read: ReadArgs,
}

#[derive(Debug, Serialize)]
pub(super) struct AgentDetails {
    freshness: Freshness,
    agent: AgentRow,
    /// The configuration in `centre.toml` form.
    config: ObjectEntry,
}

impl AgentDetails {
    pub(super) fn read(options: &Options, args: &AgentShowArgs) -> Result<Self, Failure> {
        let AgentShowArgs { agent, read: ReadArgs { linearizable } } = args;
        let request =
            api::GetAgentRequest { linearizable: *linearizable, agent: agent.to_string() };
        let answer = ClusterConnection::open(options)?.read(request)?;
        let freshness = Freshness::of(answer.freshness)?;
        let stored =
            answer.agent.ok_or_else(|| missing_field_failure(tr!("response-missing-agent")))?;
        let config = stored.config.clone().unwrap_or_default();
        let config = agent_file_form(config, stored.options)
            .map_err(|_| missing_field_failure(tr!("response-unknown-configuration")))?;
        Ok(Self { freshness, agent: AgentRow::of(stored)?, config })
    }
}

impl Printable for AgentDetails {
    fn table(&self) -> String {
        let agent = &self.agent;
        let now_ms = self.freshness.now_ms;
        let session = match (agent.host.as_ref().or(agent.site.as_ref()), agent.node) {
            (Some(site), Some(node)) => tr!("agent-show-session", site, node),
            _ => tr!("word-none").into(),
        };
        let mut facts = PropertyList::default();
        facts.fact("agent", &agent.id).fact("name", &agent.name);
        match is_machine_readable() {
            // Scripts depend on these names.
            true => facts
                .fact("presence", agent.presence_text())
                .fact("since", format_past(agent.since_ms, now_ms))
                .fact("activity", agent.contact_activity_text(now_ms)),
            false => facts
                .fact("state", agent.state_text())
                .fact("since", format_past(agent.doing_since_ms, now_ms)),
        };
        facts
            .fact("session", session)
            .fact("home site", &agent.home_site)
            .fact("serves", agent.queues_text());
        if let Some(moved) = &agent.moved {
            let until = format_future(moved.until_ms, now_ms);
            let site = &moved.home_site;
            facts.fact("moved", tr!("agent-show-moved", until, site));
        }
        if let Some(PhoneRow { name, site }) = &agent.phone {
            let phone = match agent.alone {
                true => tr!("agent-show-phone-only", phone = name, site),
                false => tr!("agent-show-phone", phone = name, site),
            };
            facts.fact("phone", phone);
        }
        if !agent.teams.is_empty() {
            facts.fact("teams", agent.teams.join(", "));
        }
        if !agent.closed_media.is_empty() {
            let media: Vec<_> = agent.closed_media.iter().copied().map(localise_static).collect();
            facts.fact("closed media", media.join(", "));
        }
        if let Some(today) = agent.metrics.as_ref().map(AgentMetrics::today) {
            facts
                .fact("answered today", today.answered.to_string())
                .fact("missed today", today.rona.to_string())
                .fact("declined today", today.declined.to_string())
                .fact("occupancy today", percent(today.occupancy()));
        }
        if let Some(outgoing) = &agent.outgoing {
            facts.fact("outbound today", outgoing.describe());
        }
        facts.fact("revision", agent.revision.to_string());
        let mut work = Table::new([left("CONTACT"), left("STAGE"), left("QUEUE")]);
        for WorkRow { contact, stage, queue } in &agent.work {
            work.row([contact.clone(), i18n::text(stage).into_owned(), queue.clone()]);
        }
        format!(
            "{}\n{}\n{}\n{}",
            facts.text(),
            work.text("no contacts"),
            format_configuration(&self.config),
            self.freshness.footer()
        )
    }
}

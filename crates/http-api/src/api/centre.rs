//! The current state of queues, agents and sites, and supervisors' commands for agents.

use client::labels::drilled_now;
use hyper::Response;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use proto::stored::v1::agent_command::{Command, ForceLogOut, SetNotReady, SetReady};
use proto::stored::v1::any_command::Command as Group;
use schemars::JsonSchema;
use serde::Deserialize;

use super::administration::Idempotency;
use super::problem::Problem;
use super::query::Query;
use super::request_context::RequestContext;
use super::responses::{Body, ok};
use super::views::{self, Agents, Queues, Sites};

/// The agent state requested by a supervisor.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline, description = "")]
pub(super) struct NewState {
    state: Wanted,
    /// Reason for the audit log. Required for `not-ready`, and shown to the agent.
    #[serde(default)]
    reason: String,
}

#[derive(Clone, Copy, Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(inline)]
pub(super) enum Wanted {
    Ready,
    NotReady,
    LogOut,
}

impl Wanted {
    /// Builds the command for a supervisor's request to make `agent` ready, not ready or logged
    /// out. An agent who is made not ready sees `reason`.
    pub fn command(self, agent: String, reason: String) -> Command {
        match self {
            Self::Ready => Command::SetReady(SetReady { agent }),
            Self::NotReady => Command::SetNotReady(SetNotReady { agent, reason }),
            Self::LogOut => Command::ForceLogOut(ForceLogOut { agent }),
        }
    }
}

impl NewState {
    pub fn parse(body: &[u8]) -> Result<Self, Problem> {
        let new: Self = serde_json::from_slice(body)
            .map_err(|error| Problem::bad_request(error.to_string()))?;
        match new.state {
            Wanted::NotReady if new.reason.is_empty() => Err(Problem::bad_request(
                "a break requires a `reason`, which is shown to the agent",
            )),
            _ => Ok(new),
        }
    }
}

impl RequestContext {
    /// Changes an agent's state on behalf of a supervisor.
    pub async fn set_agent_state(
        &self,
        id: &str,
        idempotency: &Idempotency,
        new: NewState,
    ) -> Result<Response<Body>, Problem> {
        let NewState { state, reason } = new;
        let command = Some(state.command(id.to_owned(), reason.clone()));
        let command = Group::Agent(stored::AgentCommand { command });
        self.submit_change(idempotency, Some(reason), command).await
    }

    pub async fn list_queues(&self) -> Result<Response<Body>, Problem> {
        let answer = self.queues(None).await?;
        let queues = answer.queues.iter().map(views::queue).collect();
        Ok(ok(&views::as_of(Queues { queues }, answer.freshness.as_ref())))
    }

    pub async fn get_queue(&self, id: &str) -> Result<Response<Body>, Problem> {
        let answer = self.queues(Some(id)).await?;
        let queue = answer.queues.first();
        let queue = queue.ok_or_else(|| Problem::not_found(format!("queue {id:?} not found")))?;
        Ok(ok(&views::as_of(views::queue(queue), answer.freshness.as_ref())))
    }

    async fn queues(&self, only: Option<&str>) -> Result<api::ListQueuesResponse, Problem> {
        let request =
            api::ListQueuesRequest { linearizable: false, queue: only.map(str::to_owned) };
        Ok(self.query(request).await?)
    }

    pub async fn list_agents(&self, query: Query) -> Result<Response<Body>, Problem> {
        let request = api::ListAgentsRequest {
            linearizable: false,
            queue: query.text("queue").map(str::to_owned),
            site: query.text("site").map(str::to_owned),
            presence: None,
            text: query.text("text").unwrap_or_default().to_owned(),
            after: query.text("after").unwrap_or_default().to_owned(),
            page_size: query.number("limit")?,
            skill: query.text("skill").map(str::to_owned),
        };
        let page = self.query(request).await?;
        let agents = page.agents.iter().map(views::agent).collect();
        let list = Agents { agents, total: page.total };
        Ok(ok(&views::as_of(list, page.freshness.as_ref())))
    }

    pub async fn get_agent(&self, id: &str) -> Result<Response<Body>, Problem> {
        let request = api::GetAgentRequest { linearizable: false, agent: id.to_owned() };
        let answer = self.query(request).await?;
        let agent = answer.agent.as_ref();
        let agent = agent.ok_or_else(|| Problem::not_found(format!("agent {id:?} not found")))?;
        Ok(ok(&views::as_of(views::agent_detail(agent), answer.freshness.as_ref())))
    }

    pub async fn list_sites(&self) -> Result<Response<Body>, Problem> {
        let (api::ClusterStatus { sites, alarms, time_zone, drill, .. }, freshness) =
            self.cluster().await?;
        let sites = sites.iter().map(|site| views::site(site, &alarms)).collect();
        let now_ms = freshness.as_ref().map_or(0, |freshness| freshness.now_ms);
        let drilled = drill.as_ref().and_then(|drill| drilled_now(drill, now_ms));
        let list = Sites { sites, alarms: views::alarm_views(&alarms, drilled), time_zone };
        Ok(ok(&views::as_of(list, freshness.as_ref())))
    }

    pub async fn get_site(&self, id: &str) -> Result<Response<Body>, Problem> {
        let (api::ClusterStatus { sites, alarms, .. }, freshness) = self.cluster().await?;
        let site = sites.iter().find(|site| site.id == id);
        let site = site.ok_or_else(|| Problem::not_found(format!("site {id:?} not found")))?;
        Ok(ok(&views::as_of(views::site(site, &alarms), freshness.as_ref())))
    }

    async fn cluster(&self) -> Result<(api::ClusterStatus, Option<api::Freshness>), Problem> {
        let answer = self.get_cluster().await?;
        Ok((answer.cluster.unwrap_or_default(), answer.freshness))
    }

    /// Returns the cluster's status, including its sites and reporting time zone.
    pub async fn get_cluster(&self) -> Result<api::GetClusterResponse, Problem> {
        Ok(self.query(api::GetClusterRequest::default()).await?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn forced_break_requires_reason() {
        let command = |new: &str| {
            let NewState { state, reason } = NewState::parse(new.as_bytes())?;
            Ok::<_, Problem>(state.command("anna".to_owned(), reason))
        };
        let (agent, reason) = ("anna".to_owned(), "training".to_owned());
        assert_eq!(
            command(r#"{"state":"not-ready","reason":"training"}"#),
            Ok(Command::SetNotReady(SetNotReady { agent: agent.clone(), reason }))
        );
        let out = Command::ForceLogOut(ForceLogOut { agent });
        assert_eq!(command(r#"{"state":"log-out"}"#), Ok(out));
        for invalid in [r#"{"state":"not-ready"}"#, r#"{"state":"away"}"#, r#"{"reason":"x"}"#] {
            assert!(command(invalid).is_err(), "{invalid}");
        }
    }
}

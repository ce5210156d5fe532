//! `quorumcall agent set-pin` and `quorumcall agent clear-pin`.

use std::io;

use acd::features::phone_access::PhonePinCommand;
use acd::ids::AgentId;
use acd::text::Label;
use clap::Args;
use i18n::tr;
use proto::api::v1 as api;
use serde::Serialize;

use crate::change::consent::{Confirmation, Consent};
use crate::change::flow::{ChangeFlow, PlannedCommand, Proposal, SentCommand};
use crate::change::plan::{Plan, PlanReport};
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::options::Options;
use crate::options::values::parse_agent;
use crate::output::{PropertyList, time};
use crate::terminal::Terminal;

/// Arguments of `quorumcall agent set-pin` and `quorumcall agent clear-pin`.
#[derive(Debug, Args)]
pub struct AgentPinArgs {
    /// Agent whose PIN to change.
    #[arg(value_name = "AGENT", value_parser = parse_agent)]
    pub agent: AgentId,
    /// Confirmation and audit reason.
    #[command(flatten)]
    pub consent: Consent,
}

#[derive(Clone, Debug, Serialize)]
struct PinPlan {
    agent: String,
    /// When the current PIN was set, or `None` if the agent has none.
    set_at_ms: Option<u64>,
    /// The end of the current PIN's lock, or `None` if it is not locked.
    locked_until_ms: Option<u64>,
    #[serde(skip)]
    is_removal: bool,
}

impl PinPlan {
    fn read(
        connection: &ClusterConnection,
        agent: &AgentId,
        is_removal: bool,
    ) -> Result<Self, Failure> {
        let agent = agent.to_string();
        let api::PhonePinStatus { set_at_ms, locked_until_ms } =
            connection.read(api::GetPhonePinRequest { agent: agent.clone() })?;
        Ok(Self { agent, set_at_ms, locked_until_ms, is_removal })
    }
}

impl Plan for PinPlan {
    fn name(&self) -> String {
        match self.is_removal {
            true => tr!("phone-pin-clear-plan-name", agent = self.agent),
            false => tr!("phone-pin-set-plan-name", agent = self.agent),
        }
    }

    fn text(&self) -> String {
        let status = match (self.set_at_ms, self.locked_until_ms) {
            (_, Some(until)) => tr!("phone-pin-status-locked", time = time(until)),
            (Some(at), None) => tr!("phone-pin-status-set", time = time(at)),
            (None, None) => tr!("word-none").to_owned(),
        };
        let effect = match self.is_removal {
            true => tr!("phone-pin-clear-effect"),
            false => tr!("phone-pin-set-effect"),
        };
        let mut facts = PropertyList::default();
        facts.fact("agent", self.agent.clone()).fact("PIN", status).fact("then", effect);
        facts.text()
    }

    fn inspect_command(&self) -> String {
        format!("quorumcall agent set-pin {} --dry-run", self.agent)
    }
}

pub(super) fn set(
    options: &Options,
    AgentPinArgs { agent, consent }: &AgentPinArgs,
    terminal: &mut dyn Terminal,
) -> Result<CommandOutput, Failure> {
    let connection = ClusterConnection::open(options)?;
    let plan = PinPlan::read(&connection, agent, false)?;
    let proposal = Proposal {
        text: plan.text(),
        report: PlanReport::planned(plan),
        failed_precondition: None,
        // Entering the PIN confirms the change.
        confirmation: Confirmation::NotNeeded,
        needs_reason: false,
    };
    let flow = ChangeFlow { options, consent, terminal, out: &mut io::sink() };
    flow.execute(proposal, |report, reason, terminal| {
        let pin = read_pin(terminal)?;
        let (pin, reason) = (pin.as_str(), reason.as_ref().map(Label::as_str));
        let sent = SentCommand::send_with(&connection, |client, request| async move {
            client.set_phone_pin(agent.as_str(), pin, request, reason).await
        })?;
        report.outcome = sent.outcome();
        Ok(sent.failure(&report.plan))
    })
}

pub(super) fn clear(
    options: &Options,
    AgentPinArgs { agent, consent }: &AgentPinArgs,
    terminal: &mut dyn Terminal,
) -> Result<CommandOutput, Failure> {
    let connection = ClusterConnection::open(options)?;
    let plan = PinPlan::read(&connection, agent, true)?;
    let change = PlannedCommand {
        failed_precondition: None,
        confirmation: Confirmation::YesOrNo(tr!("phone-pin-clear-confirm", agent)),
        needs_reason: false,
        command: PhonePinCommand::ClearPin { agent: agent.clone() }.into(),
    };
    ChangeFlow { options, consent, terminal, out: &mut io::sink() }.send(&connection, plan, change)
}

/// Prompts twice for the PIN without echoing it, or reads one line if no user is present. An
/// argument would stay in the shell's history.
fn read_pin(terminal: &mut dyn Terminal) -> Result<String, Failure> {
    let unchanged = |code, why: String| {
        Failure::new(code, tr!("error-nothing-changed"), why, tr!("remedy-run-again"))
    };
    let failed = |error: io::Error| unchanged(ErrorCode::Interrupted, error.to_string());
    if !terminal.is_attended() {
        return terminal.prompt("", tr!("phone-pin-prompt")).map_err(failed);
    }
    let pin = terminal.prompt_secret(tr!("phone-pin-prompt")).map_err(failed)?;
    match terminal.prompt_secret(tr!("phone-pin-prompt-confirm")).map_err(failed)? == pin {
        true => Ok(pin),
        false => Err(unchanged(ErrorCode::NotConfirmed, tr!("phone-pin-mismatch").into())),
    }
}

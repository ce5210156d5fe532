//! `quorumcall identity unbind`.

use std::io;

use acd::command::{Command, IdentityCommand};
use acd::ids::PrincipalId;
use clap::Args;
use i18n::tr;
use proto::api::v1 as api;
use serde::Serialize;

use super::{look_up, parse_principal};
use crate::change::consent::{Confirmation, Consent};
use crate::change::flow::{ChangeFlow, PlannedCommand};
use crate::change::plan::Plan;
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, Failure};
use crate::options::Options;
use crate::output::PropertyList;
use crate::terminal::Terminal;

const LIST_COMMAND: &str = "quorumcall identity list";

/// Arguments of `quorumcall identity unbind`.
#[derive(Debug, Args)]
pub struct UnbindArgs {
    /// Name of the user or machine.
    #[arg(value_name = "PRINCIPAL", value_parser = parse_principal)]
    pub principal: PrincipalId,
    /// Confirmation and audit reason.
    #[command(flatten)]
    pub consent: Consent,
}

/// The SSO identity to which an account is bound.
#[derive(Clone, Debug, Serialize)]
pub(super) struct BoundIdentity {
    issuer: String,
    pub subject: String,
    bound_ms: u64,
}

impl BoundIdentity {
    pub(super) fn of(row: &api::IdentityRow) -> Option<Self> {
        let binding = row.sso_binding.as_ref()?;
        let identity = binding.identity.clone()?;
        Some(Self {
            issuer: identity.issuer,
            subject: identity.subject,
            bound_ms: binding.bound_ms,
        })
    }
}

#[derive(Clone, Debug, Serialize)]
struct UnbindPlan {
    principal: String,
    sso: BoundIdentity,
}

impl Plan for UnbindPlan {
    fn name(&self) -> String {
        tr!("unbind-plan-name", principal = self.principal)
    }

    fn text(&self) -> String {
        let mut facts = PropertyList::default();
        facts
            .fact("principal", self.principal.clone())
            .fact("SSO binding", format!("{} ({})", self.sso.subject, self.sso.issuer))
            .fact("then", tr!("unbind-effect"));
        facts.text()
    }

    fn inspect_command(&self) -> String {
        LIST_COMMAND.into()
    }
}

/// Plans, confirms and carries out the reset of an SSO binding.
pub(super) fn unbind(
    options: &Options,
    args: &UnbindArgs,
    terminal: &mut dyn Terminal,
) -> Result<CommandOutput, Failure> {
    let UnbindArgs { principal, consent } = args;
    let connection = ClusterConnection::open(options)?;
    let row = look_up(&connection, principal)?;
    let Some(sso) = BoundIdentity::of(&row) else {
        let why = tr!("unbind-not-bound", principal);
        let remedy = tr!("remedy-check-current-state", command = LIST_COMMAND);
        return Err(Failure::not_found(tr!("error-nothing-changed"), why, remedy));
    };
    let change = PlannedCommand {
        failed_precondition: None,
        confirmation: Confirmation::YesOrNo(tr!("unbind-confirm", principal)),
        needs_reason: false,
        command: Command::Identity(IdentityCommand::UnbindSso { principal: principal.clone() }),
    };
    let plan = UnbindPlan { principal: row.principal, sso };
    ChangeFlow { options, consent, terminal, out: &mut io::sink() }.send(&connection, plan, change)
}

#[cfg(test)]
mod tests {
    use acd::command::Submission;
    use acd::features::sign_in::CredentialCommand;
    use acd::features::sign_in::binding::{SsoIdentity, SsoSubject};
    use acd::text::Label;
    use test_node::{TestNode, principal};

    use crate::commands::tests::assert_documented;
    use crate::testing::RunCli;

    #[test]
    fn binding_is_listed_and_can_be_reset() {
        let node = TestNode::start();
        let identity = SsoIdentity {
            issuer: Label::new("https://id.example").unwrap(),
            subject: SsoSubject::new("f3a1").unwrap(),
        };
        let bind =
            CredentialCommand::BindSso { principal: principal("vira"), identity, proof: None };
        node.state().apply(Submission::new(principal("node-1"), bind.into())).expect("bound");
        assert!(node.run(&["identity", "list"]).assert_ok().out.contains("f3a1"));
        assert_documented(&node.run(&["identity", "list", "-o", "json"]).assert_ok().json());

        let unbind = ["identity", "unbind", "vira", "--yes", "-o", "json"];
        assert_documented(&node.run(&unbind).assert_ok().json());
        assert!(node.state().centre.sso_binding(&principal("vira")).is_none());
        assert_eq!(node.run(&unbind[..3]).error(), "E-NOT-FOUND");
    }
}

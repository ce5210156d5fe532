//! `quorumcall identity invite` and `quorumcall identity delete-password`.

use std::io;

use acd::command::{Command, IdentityCommand};
use acd::ids::PrincipalId;
use acd::limits::INVITATION_MAX;
use acd::text::Label;
use acd::time::{LogTime, Millis};
use clap::Args;
use client::Invitation;
use i18n::tr;
use serde::Serialize;

use super::{format_roles, look_up_with_freshness, parse_principal, roles};
use crate::change::consent::{Confirmation, Consent};
use crate::change::flow::{ChangeFlow, PlannedCommand, Proposal, SentCommand};
use crate::change::period::{PeriodArg, length};
use crate::change::plan::Plan;
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, Failure};
use crate::options::Options;
use crate::options::values::parse_reason;
use crate::output::{Freshness, Printable, PropertyList, duration, time};
use crate::terminal::Terminal;

const LIST_COMMAND: &str = "quorumcall identity list";
/// The minimum validity of an invitation: long enough to open the link.
const VALIDITY_MIN: Millis = Millis::minutes(5);

/// Arguments of `quorumcall identity invite`.
#[derive(Debug, Args)]
pub struct InviteArgs {
    /// Name of the user or machine.
    #[arg(value_name = "PRINCIPAL", value_parser = parse_principal)]
    pub principal: PrincipalId,
    /// Validity of the link (5m to 30d) or its expiry time (18:00, 'tomorrow 8:00',
    /// 2027-02-01T12:00).
    #[arg(
        long = "for",
        visible_alias = "until",
        value_name = "TIME",
        value_parser = length(VALIDITY_MIN, INVITATION_MAX),
        default_value = "3d",
        overrides_with = "valid"
    )]
    pub valid: PeriodArg,
    /// URL of the web app, such as `https://kyiv.desk.example`.
    #[arg(long, value_name = "URL", value_parser = parse_address)]
    pub address: Option<String>,
    /// Reason to record in the audit log: 1 to 200 bytes.
    #[arg(long, value_name = "TEXT", value_parser = parse_reason)]
    pub reason: Option<Label>,
    /// Show the access that the link would grant, without creating it.
    #[arg(long)]
    pub dry_run: bool,
}

/// Arguments of `quorumcall identity delete-password`.
#[derive(Debug, Args)]
pub struct DeletePasswordArgs {
    /// Name of the user or machine.
    #[arg(value_name = "PRINCIPAL", value_parser = parse_principal)]
    pub principal: PrincipalId,
    /// Confirmation and audit reason.
    #[command(flatten)]
    pub consent: Consent,
}

fn parse_address(text: &str) -> Result<String, String> {
    let address = text.trim_end_matches('/');
    let host = address.strip_prefix("https://").or_else(|| address.strip_prefix("http://"));
    let is_host = |host: &str| {
        !host.is_empty() && host.bytes().all(|b| b.is_ascii_alphanumeric() || b"-.:[]".contains(&b))
    };
    match host.is_some_and(is_host) {
        true => Ok(address.to_owned()),
        false => Err(tr!("invite-invalid-url").into()),
    }
}

/// A planned or created invitation.
#[derive(Debug, Serialize)]
struct InvitationReport {
    principal: String,
    roles: Vec<&'static str>,
    #[serde(skip)]
    valid: Millis,
    expires_ms: u64,
    /// The link, containing a secret that is stored nowhere else. `None` until the invitation is
    /// created.
    link: Option<String>,
}

impl Printable for InvitationReport {
    fn table(&self) -> String {
        // Print only the link, so that scripts can capture it.
        if let Some(link) = &self.link {
            return format!("{link}\n");
        }
        let principal = &self.principal;
        let roles =
            if self.roles.is_empty() { tr!("word-none").into() } else { format_roles(&self.roles) };
        let mut facts = PropertyList::default();
        facts
            .fact("plan", tr!("invite-plan", principal))
            .fact("roles", roles)
            .fact("valid for", duration(self.valid.0));
        facts.text()
    }
}

/// Returns the address of a gateway's web app, preferably under the centre's name, or else with
/// HTTPS. Clusters below feature level 6 know none.
fn announced_web_app(connection: &ClusterConnection) -> Option<String> {
    let gateways = connection.read(proto::api::v1::ListChannelsRequest::default()).ok()?.gateways;
    let centre = gateways.iter().filter_map(|gateway| gateway.centre_web_app.as_ref());
    let sites = gateways.iter().filter_map(|gateway| gateway.web_app.as_ref());
    let addresses = centre.chain(sites).filter_map(|origin| parse_address(origin).ok());
    addresses.min_by_key(|address| !address.starts_with("https:"))
}

/// Invites a user to set a password. Only the hash of the link's secret is sent to the cluster.
pub(super) fn invite(
    options: &Options,
    args: &InviteArgs,
    terminal: &mut dyn Terminal,
) -> Result<CommandOutput, Failure> {
    let InviteArgs { principal, valid, address, reason, dry_run } = args;
    let conversation = ClusterConnection::open(options)?;
    valid.fetch_time_zone(&conversation)?;
    let (freshness, row) = look_up_with_freshness(&conversation, principal)?;
    // Use the cluster's clock, since the local clock may be wrong.
    let now = LogTime(Freshness::of(freshness)?.now_ms);
    let valid = valid.start(now)?.length;
    let planned = InvitationReport {
        principal: principal.to_string(),
        roles: roles(&row.roles),
        valid,
        expires_ms: now.plus(valid).0,
        link: None,
    };
    let proposal = Proposal {
        text: planned.table(),
        report: planned,
        failed_precondition: None,
        // No confirmation: an invitation has no effect until used, and can be withdrawn.
        confirmation: Confirmation::NotNeeded,
        needs_reason: false,
    };
    let consent = Consent { reason: reason.clone(), yes: false, dry_run: *dry_run };
    let flow = ChangeFlow { options, consent: &consent, terminal, out: &mut io::sink() };
    flow.execute(proposal, |invited, reason, terminal| {
        let invitation = Invitation::draw();
        let command = Command::Identity(IdentityCommand::Invite {
            principal: principal.clone(),
            invitation: invitation.public(),
            expires: LogTime(invited.expires_ms),
        });
        let sent = SentCommand::command(&conversation, &command, reason.as_ref())?;
        sent.committed(&tr!("invite-outcome-unknown", principal), LIST_COMMAND)?;
        terminal.say(&tr!("invite-created", principal, time = duration(valid.0)));
        // Scripts put their own address before the printed path, so the whole link is only advice.
        if address.is_none() {
            terminal.say(&match announced_web_app(&conversation) {
                Some(address) => tr!("invite-whole-link", link = invitation.link(&address)),
                None => tr!("invite-address-unknown").to_owned(),
            });
        }
        invited.link = Some(invitation.link(address.as_deref().unwrap_or_default()));
        Ok(None)
    })
}

#[derive(Clone, Debug, Serialize)]
struct DeletionPlan {
    principal: String,
    /// When the password was set. `None` if there is no password.
    password_ms: Option<u64>,
    /// When the invitation to set a password expires, or `None` if there is no invitation.
    invited_until_ms: Option<u64>,
}

impl Plan for DeletionPlan {
    fn name(&self) -> String {
        tr!("password-delete-plan-name", principal = self.principal)
    }

    fn text(&self) -> String {
        let none = || tr!("word-none").to_owned();
        let mut facts = PropertyList::default();
        facts
            .fact("principal", self.principal.clone())
            .fact("password", self.password_ms.map_or_else(none, time))
            .fact("invited until", self.invited_until_ms.map_or_else(none, time))
            .fact("then", tr!("password-delete-effect"));
        facts.text()
    }

    fn inspect_command(&self) -> String {
        LIST_COMMAND.into()
    }
}

/// Plans, confirms and carries out the deletion of a password.
pub(super) fn delete(
    options: &Options,
    args: &DeletePasswordArgs,
    terminal: &mut dyn Terminal,
) -> Result<CommandOutput, Failure> {
    let DeletePasswordArgs { principal, consent } = args;
    let conversation = ClusterConnection::open(options)?;
    let (_, row) = look_up_with_freshness(&conversation, principal)?;
    if row.password_ms.is_none() && row.invited_until_ms.is_none() {
        let why = tr!("password-not-set", principal);
        let remedy = tr!("remedy-check-current-state", command = LIST_COMMAND);
        return Err(Failure::not_found(tr!("error-nothing-changed"), why, remedy));
    }
    let plan = DeletionPlan {
        principal: row.principal,
        password_ms: row.password_ms,
        invited_until_ms: row.invited_until_ms,
    };
    let change = PlannedCommand {
        failed_precondition: None,
        confirmation: Confirmation::YesOrNo(tr!("password-delete-confirm", principal)),
        needs_reason: false,
        command: Command::Identity(IdentityCommand::DeletePassword {
            principal: principal.clone(),
        }),
    };
    ChangeFlow { options, consent, terminal, out: &mut io::sink() }.send(
        &conversation,
        plan,
        change,
    )
}

#[cfg(test)]
mod tests {
    use acd::command::{ConfigCommand, OperationsCommand, Submission};
    use acd::password::PasswordHash;
    use acd::roles::{Role, Roles};
    use test_node::{TestNode, principal};

    use super::*;
    use crate::commands::tests::assert_documented;
    use crate::testing::RunCli;

    #[test]
    fn address_must_be_an_origin() {
        let address = "https://kyiv.desk.example";
        assert_eq!(parse_address("https://kyiv.desk.example/").as_deref(), Ok(address));
        assert!(parse_address("http://127.0.0.1:8080").is_ok());
        for invalid in ["", "kyiv.desk.example", "https://", "https://a/b", "https://a#b"] {
            assert!(parse_address(invalid).is_err(), "{invalid}");
        }
    }

    #[test]
    fn invitation_yields_link_and_password_can_be_deleted() {
        let node = TestNode::start();
        let (roles, site, expected) = (Roles::of(&[Role::Viewer]), None, None);
        let put =
            ConfigCommand::PutPrincipal { principal: principal("vera"), roles, site, expected };
        node.state().configure(put).expect("granted");
        let invite = ["identity", "invite", "vera", "--address", "https://kyiv.desk.example"];
        let planned =
            node.run(&[&invite[..], &["--dry-run", "-o", "json"]].concat()).assert_ok().json();
        assert_documented(&planned);
        assert!(planned["link"].is_null(), "{planned}");
        assert_eq!(node.state().centre.invitations().count(), 0);

        let link = node.run(&invite).assert_ok().out;
        let secret = link.trim().strip_prefix("https://kyiv.desk.example/#welcome=");
        assert!(secret.is_some_and(|secret| secret.starts_with("qi_")), "{link}");
        let invitation = {
            let inside = node.state();
            let invited = inside.centre.invitations().next().expect("an invitation");
            assert_eq!(invited.principal, principal("vera"));
            invited.key.clone()
        };

        let password = PasswordHash::new("$argon2id$v=19$m=19456,t=2,p=1$c2FsdA$aGFzaA").ok();
        let choose = OperationsCommand::SetPassword { invitation, password };
        let choose = Submission::new(principal("vera"), choose.into());
        node.state().apply(choose).expect("the credential is valid");
        let listed = node.run(&["identity", "list", "-o", "json"]).assert_ok().json();
        assert_documented(&listed);
        let delete = ["identity", "delete-password", "vera"];
        node.run(&[&delete[..], &["--dry-run"]].concat()).assert_ok();
        assert!(node.state().centre.password_of(&principal("vera")).is_some());
        let deleted =
            node.run(&[&delete[..], &["--yes", "-o", "json"]].concat()).assert_ok().json();
        assert_documented(&deleted);
        assert!(node.state().centre.password_of(&principal("vera")).is_none());
        assert_eq!(node.run(&delete).error(), "E-NOT-FOUND");
    }
}

//! Shared code for listing, adding and revoking SSH keys and API keys.

use std::io;

use acd::command::{Command, IdentityCommand};
use acd::text::Label;
use acd::time::LogTime;
use clap::Args;
use i18n::tr;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use serde::Serialize;

use crate::change::consent::{Confirmation, Consent};
use crate::change::flow::{ChangeFlow, Proposal, SentCommand};
use crate::change::outcome::Outcome;
use crate::change::plan::{Plan, format_outline};
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, Failure};
use crate::options::values::parse_reason;
use crate::options::{Options, ReadArgs};
use crate::output::{Freshness, Printable, Table, format_future, left, right};
use crate::terminal::Terminal;
use crate::text::sanitise;

/// The number of rows requested per page when listing keys.
const PAGE_SIZE: u32 = 1_000;
const DAY_MS: u64 = 86_400_000;

/// Validity and dry-run options for a new key.
#[derive(Debug, Args)]
pub struct GrantArgs {
    /// Validity in days: 1 to 3650 [default: until revoked].
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=3_650))]
    pub days: Option<u32>,
    /// Reason to record in the audit log: 1 to 200 bytes.
    #[arg(long, value_name = "TEXT", value_parser = parse_reason)]
    pub reason: Option<Label>,
    /// Show the access that the key would grant, without adding it.
    #[arg(long)]
    pub dry_run: bool,
}

impl GrantArgs {
    /// Returns the expiry of a key added at `now_ms`, which should be cluster time since the local
    /// clock may be wrong.
    pub(super) fn expiry(&self, now_ms: u64) -> Option<LogTime> {
        self.days.map(|days| LogTime(now_ms + u64::from(days) * DAY_MS))
    }
}

/// The human-readable identifier of one kind of key.
pub(super) trait KeyLabel: Serialize {
    const HEADING: &'static str;
    /// The command line that lists the keys.
    const LIST_COMMAND: &'static str;

    fn text(&self) -> &str;

    /// Returns the secret key if it has just been created. It is never shown again.
    fn secret(&self) -> Option<&str> {
        None
    }
}

#[derive(Debug, Serialize)]
pub(super) struct KeyRow<M> {
    pub principal: String,
    pub name: String,
    #[serde(flatten)]
    pub mark: M,
    pub added_ms: u64,
    /// When the key expires, or `None` if it is valid until revoked.
    pub expires_ms: Option<u64>,
}

impl<M: KeyLabel> KeyRow<M> {
    pub(super) fn table(keys: &[Self], freshness: &Freshness) -> String {
        let mut table =
            Table::new([left("PRINCIPAL"), left("NAME"), left(M::HEADING), right("EXPIRES")]);
        for KeyRow { principal, name, mark, expires_ms, .. } in keys {
            let expires = expires_ms.map(|expires| format_future(expires, freshness.now_ms));
            let mark = mark.text().to_owned();
            table.row([principal.clone(), name.clone(), mark, expires.unwrap_or_default()]);
        }
        format!("{}\n{}", table.text("no keys"), freshness.footer())
    }
}

/// Lists all SSH keys and API keys, sorted by owner.
pub(super) fn list(
    connection: &ClusterConnection,
    read: ReadArgs,
) -> Result<(Freshness, Vec<stored::SshKey>), Failure> {
    let mut ask = api::ListIdentitiesRequest {
        linearizable: read.linearizable,
        page_size: PAGE_SIZE,
        ..api::ListIdentitiesRequest::default()
    };
    let mut keys = Vec::new();
    loop {
        let page_request = ask.clone();
        let page =
            connection.request(|client| async move { client.identities(page_request).await })?;
        let last = page.identities.last().map(|last| last.principal.clone());
        keys.extend(page.identities.into_iter().flat_map(|row| row.ssh_keys));
        match last {
            Some(last) if page.more => ask.after = last,
            _ => return Ok((Freshness::of(page.freshness)?, keys)),
        }
    }
}

#[derive(Debug, Serialize)]
struct KeyPlan<M> {
    /// `true` when adding the key, `false` when revoking it.
    #[serde(skip)]
    adds: bool,
    #[serde(flatten)]
    key: KeyRow<M>,
    consequences: Vec<String>,
}

impl<M: KeyLabel> Plan for KeyPlan<M> {
    fn name(&self) -> String {
        let KeyRow { principal, name, .. } = &self.key;
        match self.adds {
            true => tr!("key-add-plan-name", name, principal),
            false => tr!("key-revoke-plan-name", name, principal),
        }
    }

    fn text(&self) -> String {
        let (name, mark) = (self.name(), self.key.mark.text());
        let plan = tr!("key-plan-title", plan = sanitise(&name), key = mark);
        format!("{plan}\n{}", format_outline(&[], &self.consequences))
    }

    fn inspect_command(&self) -> String {
        M::LIST_COMMAND.into()
    }

    fn uncertainty(&self) -> String {
        tr!("key-change-outcome-unknown").into()
    }
}

/// The output of a key change. Scripts expect the key's fields at the same level as the outcome.
#[derive(Debug, Serialize)]
struct KeyReport<M> {
    /// The change made to the key: `added` or `revoked`. `None` if the key was not changed or the
    /// outcome is unknown.
    action: Option<&'static str>,
    #[serde(flatten)]
    plan: KeyPlan<M>,
    outcome: Outcome,
}

impl<M: KeyLabel> Printable for KeyReport<M> {
    fn table(&self) -> String {
        if self.action.is_none() {
            return self.plan.format_outcome(&self.outcome);
        }
        let KeyRow { principal, name, mark, .. } = &self.plan.key;
        let (name, key) = (sanitise(name), mark.text());
        let text = match mark.secret() {
            // Print only the secret, so that scripts can capture it.
            Some(secret) => secret.to_owned(),
            None if self.plan.adds => {
                tr!("key-added", name, principal, key)
            }
            None => tr!("key-revoked", name, principal, key),
        };
        text + "\n"
    }
}

/// Adds or updates a key. No confirmation is needed: the key can be revoked, and grants only its
/// owner's roles.
pub(super) fn add<M: KeyLabel>(
    options: &Options,
    connection: &ClusterConnection,
    grant: &GrantArgs,
    terminal: &mut dyn Terminal,
    key: KeyRow<M>,
    consequences: Vec<String>,
    command: IdentityCommand,
) -> Result<CommandOutput, Failure> {
    let plan = KeyPlan { adds: true, key, consequences };
    let consent = Consent { reason: grant.reason.clone(), yes: false, dry_run: grant.dry_run };
    let flow = ChangeFlow { options, consent: &consent, terminal, out: &mut io::sink() };
    execute_key_plan(flow, connection, plan, Confirmation::NotNeeded, command, "added")
}

/// Revokes a key. For compatibility with existing scripts, `--yes` is not required without a
/// terminal.
pub(super) fn revoke<M: KeyLabel>(
    options: &Options,
    connection: &ClusterConnection,
    consent: &Consent,
    terminal: &mut dyn Terminal,
    key: KeyRow<M>,
    consequence: &str,
    command: IdentityCommand,
) -> Result<CommandOutput, Failure> {
    let ask = match terminal.is_attended() {
        true => Confirmation::YesOrNo(tr!(
            "key-revoke-confirm",
            name = sanitise(&key.name),
            principal = key.principal
        )),
        false => Confirmation::NotNeeded,
    };
    let plan = KeyPlan { adds: false, key, consequences: vec![consequence.to_owned()] };
    let flow = ChangeFlow { options, consent, terminal, out: &mut io::sink() };
    execute_key_plan(flow, connection, plan, ask, command, "revoked")
}

/// Executes a plan to add or revoke a key. `action` is the word to report on success.
fn execute_key_plan(
    flow: ChangeFlow<'_>,
    connection: &ClusterConnection,
    plan: KeyPlan<impl KeyLabel>,
    confirmation: Confirmation,
    command: IdentityCommand,
    action: &'static str,
) -> Result<CommandOutput, Failure> {
    let proposal = Proposal {
        text: plan.text(),
        report: KeyReport { action: None, plan, outcome: Outcome::planned() },
        failed_precondition: None,
        confirmation,
        needs_reason: false,
    };
    flow.execute(proposal, |report, reason: Option<Label>, _| {
        let sent = SentCommand::command(connection, &Command::Identity(command), reason.as_ref())?;
        report.outcome = sent.outcome();
        report.action = sent.reply.is_ok().then_some(action);
        match sent.failure(&report.plan) {
            // Print nothing on failure: scripts would take the output for the key.
            Some(failure) if report.plan.key.mark.secret().is_some() => Err(failure),
            failure => Ok(failure),
        }
    })
}

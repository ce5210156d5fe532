//! `quorumcall identity ssh-key`.

use acd::command::IdentityCommand;
use acd::ids::PrincipalId;
use acd::ssh_key::PublicKey;
use acd::text::Label;
use clap::{Args, Subcommand};
use client::SshPublicKey;
use i18n::{localise_received, tr};
use proto::stored::v1 as stored;
use serde::Serialize;

use super::keys::{self, GrantArgs, KeyLabel, KeyRow};
use super::parse_principal;
use crate::change::consent::Consent;
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::noun::Effect;
use crate::options::values::parse_reason;
use crate::options::{Options, ReadArgs};
use crate::output::{Freshness, Printable, print};
use crate::terminal::Terminal;

/// SSH key subcommands.
#[derive(Debug, Subcommand)]
pub enum SshKeyVerb {
    /// Register an SSH key for logging in as this user on every node host.
    Add(SshKeyAddArgs),
    /// List keys and their owners.
    List(ReadArgs),
    /// Revoke an SSH key and close its connections immediately.
    Revoke(SshKeyRevokeArgs),
}

/// Arguments of `quorumcall identity ssh-key add`.
#[derive(Debug, Args)]
pub struct SshKeyAddArgs {
    /// User name.
    #[arg(value_name = "PRINCIPAL", value_parser = parse_principal)]
    pub principal: PrincipalId,
    /// Public key: the contents of a `.pub` file.
    // Parsed later, because clap would print a private key in its error.
    #[arg(long, value_name = "KEY", allow_hyphen_values = true)]
    pub key: String,
    /// Name of the key [default: the key's comment].
    #[arg(long, value_name = "TEXT", value_parser = parse_reason)]
    pub name: Option<Label>,
    /// Validity and dry-run options.
    #[command(flatten)]
    pub grant: GrantArgs,
}

/// Arguments of `quorumcall identity ssh-key revoke`.
#[derive(Debug, Args)]
pub struct SshKeyRevokeArgs {
    /// Public key, or its fingerprint as shown by `list` or `ssh-add -l`.
    #[arg(value_name = "KEY|FINGERPRINT")]
    pub key: String,
    /// Confirmation and audit reason.
    #[command(flatten)]
    pub consent: Consent,
}

#[derive(Debug, Serialize)]
struct SshKeyLabel {
    fingerprint: String,
    key: String,
}

impl KeyLabel for SshKeyLabel {
    const HEADING: &'static str = "FINGERPRINT";
    const LIST_COMMAND: &'static str = "quorumcall identity ssh-key list";

    fn text(&self) -> &str {
        &self.fingerprint
    }
}

type Row = KeyRow<SshKeyLabel>;

fn row(stored: stored::SshKey) -> Row {
    let stored::SshKey { principal, key, name, added_ms, expires_ms } = stored;
    let mark = SshKeyLabel { fingerprint: SshPublicKey::fingerprint(&key), key };
    Row { principal, name, mark, added_ms, expires_ms }
}

#[derive(Debug, Serialize)]
struct SshKeyList {
    freshness: Freshness,
    ssh_keys: Vec<Row>,
}

impl Printable for SshKeyList {
    fn table(&self) -> String {
        Row::table(&self.ssh_keys, &self.freshness)
    }
}

impl SshKeyVerb {
    pub(super) fn effect(&self) -> Effect {
        match self {
            Self::List(_) => Effect::Read,
            Self::Add(args) => Effect::for_dry_run(args.grant.dry_run),
            Self::Revoke(args) => Effect::for_dry_run(args.consent.dry_run),
        }
    }

    pub(super) fn run(
        &self,
        options: &Options,
        terminal: &mut dyn Terminal,
    ) -> Result<CommandOutput, Failure> {
        let conversation = ClusterConnection::open(options)?;
        match self {
            Self::List(read) => {
                print(&list(&conversation, *read)?, options.output).map(CommandOutput::from)
            }
            Self::Add(args) => add(options, &conversation, args, terminal),
            Self::Revoke(args) => revoke(options, &conversation, args, terminal),
        }
    }
}

fn list(conversation: &ClusterConnection, read: ReadArgs) -> Result<SshKeyList, Failure> {
    let (freshness, listed) = keys::list(conversation, read)?;
    let is_ssh = |key: &stored::SshKey| PublicKey::new(&key.key).is_ok_and(|key| !key.is_api_key());
    let ssh_keys = listed.into_iter().filter(is_ssh).map(row).collect();
    Ok(SshKeyList { freshness, ssh_keys })
}

fn add(
    options: &Options,
    conversation: &ClusterConnection,
    args: &SshKeyAddArgs,
    terminal: &mut dyn Terminal,
) -> Result<CommandOutput, Failure> {
    let SshKeyAddArgs { principal, key, name, grant } = args;
    let SshPublicKey { key, comment } = SshPublicKey::parse(key).map_err(|why| Failure {
        code: ErrorCode::InvalidArgument,
        ..unsuitable(&why.to_string())
    })?;
    let name = name.clone().or(comment).map_or_else(|| Label::new("key"), Ok);
    let name = name.map_err(|why| unsuitable(&why.to_string()))?;
    let SshKeyList { freshness, ssh_keys } = list(conversation, ReadArgs { linearizable: true })?;
    let now_ms = freshness.now_ms;
    let expires = grant.expiry(now_ms);
    let mut consequences = vec![match &grant.days {
        None => {
            tr!("ssh-key-grants-access", principal)
        }
        Some(days) => tr!("ssh-key-grants-access-days", days = *days, principal),
    }];
    if let Some(before) = ssh_keys.into_iter().find(|row| row.mark.key == key.as_str()) {
        let Row { principal, name, .. } = before;
        consequences.push(tr!("ssh-key-already-registered", name, principal));
    }
    let added = stored::SshKey {
        principal: principal.to_string(),
        key: key.as_str().to_owned(),
        name: name.to_string(),
        added_ms: now_ms,
        expires_ms: expires.map(|expires| expires.0),
    };
    let command = IdentityCommand::PutSshKey { principal: principal.clone(), key, name, expires };
    keys::add(options, conversation, grant, terminal, row(added), consequences, command)
}

fn revoke(
    options: &Options,
    conversation: &ClusterConnection,
    args: &SshKeyRevokeArgs,
    terminal: &mut dyn Terminal,
) -> Result<CommandOutput, Failure> {
    let wanted = args.key.trim();
    // Also accept a full line, including its comment.
    let start = wanted.split_whitespace().take(2).collect::<Vec<_>>().join(" ");
    let listed = list(conversation, ReadArgs { linearizable: true })?.ssh_keys;
    let is_match = |row: &Row| row.mark.key == start || row.mark.fingerprint == wanted;
    let found = listed.into_iter().find(is_match).ok_or_else(|| {
        let remedy = tr!("ssh-key-not-found-remedy", command = SshKeyLabel::LIST_COMMAND);
        Failure::not_found(tr!("revoke-failed"), tr!("ssh-key-not-registered"), remedy)
    })?;
    let key = PublicKey::new(&found.mark.key).map_err(|why| unsuitable(&why.to_string()))?;
    let consequence = tr!("ssh-key-revoke-effect");
    let command = IdentityCommand::DeleteSshKey { key };
    keys::revoke(options, conversation, &args.consent, terminal, found, consequence, command)
}

fn unsuitable(why: &str) -> Failure {
    Failure::new(
        ErrorCode::Refused,
        tr!("error-nothing-changed"),
        localise_received(why).into_owned(),
        tr!("ssh-key-invalid-remedy"),
    )
}

#[cfg(test)]
mod tests {
    use std::io;

    use acd::command::ConfigCommand;
    use acd::roles::{Role, Roles};
    use clap::Parser;
    use test_node::{ADMIN, TestNode, principal};

    use super::*;
    use crate::commands::identity::IdentityVerb;
    use crate::commands::tests::assert_documented;
    use crate::commands::{self, Cli};
    use crate::testing::RunCli;

    const KEY: &str = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHl5eXl5eXl5eXl5eXl5eXl5eXl5eXl5eXl5eXl5eXl5 vera@laptop";
    const ADD: [&str; 6] = ["identity", "ssh-key", "add", "vera", "--key", KEY];

    fn node() -> TestNode {
        let node = TestNode::start();
        let (roles, site, expected) = (Roles::of(&[Role::Viewer]), None, None);
        let put =
            ConfigCommand::PutPrincipal { principal: principal("vera"), roles, site, expected };
        node.state().configure(put).expect("granted");
        node
    }

    /// A terminal that gives the same answer to every prompt.
    struct FixedTerminal(&'static str, String);

    impl Terminal for FixedTerminal {
        fn is_attended(&self) -> bool {
            true
        }

        fn prompt(&mut self, text: &str, prompt: &str) -> io::Result<String> {
            self.1 = format!("{text}{prompt}");
            Ok(self.0.into())
        }

        fn say(&mut self, _: &str) {}

        fn progress(&mut self, _: usize, _: usize) {}
    }

    #[test]
    fn ssh_key_is_added_listed_and_revoked_by_fingerprint() {
        let node = node();
        let added =
            node.run(&[&ADD[..], &["--days", "30", "-o", "json"]].concat()).assert_ok().json();
        assert_documented(&added);
        assert_eq!((&added["action"], &added["name"]), (&"added".into(), &"vera@laptop".into()));
        assert_eq!(added["outcome"]["outcome"], "done");
        let output = node.run(&["identity", "ssh-key", "add", "vera", "--key", "ssh-ed25519 AAAA"]);
        assert!(output.err.contains(".pub"), "{}", output.err);
        let private = "-----BEGIN OPENSSH PRIVATE KEY-----\nc2VjcmV0";
        let output = node.run(&["identity", "ssh-key", "add", "vera", "--key", private]);
        assert!(
            output.err.contains("a private key") && !output.err.contains("c2Vj"),
            "{}",
            output.err
        );
        let fingerprint = added["fingerprint"].as_str().expect("a text").to_owned();
        assert_eq!(fingerprint.len(), "SHA256:".len() + 43);
        // Scripts revoke without a terminal and without `--yes`.
        let revoke = ["identity", "ssh-key", "revoke", &fingerprint];
        let revoked = node.run(&revoke).assert_ok();
        assert_eq!(revoked.out, format!("revoked key vera@laptop of vera: {fingerprint}\n"));
        assert!(node.state().centre.ssh_keys().is_empty());
        assert_eq!(node.run(&revoke).error(), "E-NOT-FOUND");
    }

    #[test]
    fn dry_run_changes_no_key() {
        let node = node();
        let planned = node.run(&[&ADD[..], &["--dry-run"]].concat()).assert_ok().out;
        assert!(planned.contains("can log in as vera until it is revoked"), "{planned}");
        assert!(node.state().centre.ssh_keys().is_empty());
        node.run(&ADD).assert_ok();
        let again =
            node.run(&[&ADD[..], &["--name", "desk", "--dry-run"]].concat()).assert_ok().out;
        assert!(again.contains("currently registered to vera as vera@laptop"), "{again}");
        let revoke = ["identity", "ssh-key", "revoke", KEY, "--dry-run", "-o", "json"];
        let planned = node.run(&revoke).assert_ok().json();
        assert_documented(&planned);
        assert!(planned["action"].is_null(), "{planned}");
        assert_eq!(planned["outcome"]["outcome"], "planned");
        assert_eq!(node.state().centre.ssh_keys().len(), 1);
    }

    #[test]
    fn interactive_revocation_asks_for_confirmation() {
        let node = node();
        node.run(&ADD).assert_ok();
        let identity = node.identity(ADMIN, &[node.address]);
        let line = ["quorumcall", "--identity", identity.to_str().expect("UTF-8")];
        let line = line.into_iter().chain(["identity", "ssh-key", "revoke", KEY]);
        let cli = Cli::try_parse_from(line).expect("proper");
        let commands::Command::Identity(IdentityVerb::SshKey(verb)) = &cli.command else {
            panic!()
        };
        let mut person = FixedTerminal("no", String::new());
        let refused =
            verb.run(&cli.options, &mut person).expect_err("the confirmation was declined");
        assert_eq!(refused.code, ErrorCode::NotConfirmed);
        assert!(person.1.ends_with("Revoke key vera@laptop of vera? [y/N]"), "{}", person.1);
        assert_eq!(node.state().centre.ssh_keys().len(), 1);
        let done =
            verb.run(&cli.options, &mut FixedTerminal("yes", String::new())).expect("agreed");
        assert_eq!(done.failure, None);
        assert!(node.state().centre.ssh_keys().is_empty());
    }
}

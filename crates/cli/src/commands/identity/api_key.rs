//! `quorumcall identity key`: API keys for HTTP clients.

use acd::command::IdentityCommand;
use acd::ids::PrincipalId;
use acd::ssh_key::PublicKey;
use acd::text::Label;
use clap::{Args, Subcommand};
use client::ApiKey;
use i18n::tr;
use proto::stored::v1 as stored;
use serde::Serialize;

use super::keys::{self, GrantArgs, KeyLabel, KeyRow};
use super::parse_principal;
use crate::audit_log::command_line::key_id;
use crate::change::consent::Consent;
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, Failure};
use crate::noun::Effect;
use crate::options::values::parse_reason;
use crate::options::{Options, ReadArgs};
use crate::output::{Freshness, Printable, print};
use crate::terminal::Terminal;

/// API key subcommands.
#[derive(Debug, Subcommand)]
pub enum KeyVerb {
    /// Create an API key for an HTTP client. The key is shown only once.
    Add(KeyAddArgs),
    /// List keys and their owners.
    List(ReadArgs),
    /// Revoke an API key, with immediate effect.
    Revoke(KeyRevokeArgs),
}

/// Arguments of `quorumcall identity key add`.
#[derive(Debug, Args)]
pub struct KeyAddArgs {
    /// Principal that the client authenticates as.
    #[arg(value_name = "PRINCIPAL", value_parser = parse_principal)]
    pub principal: PrincipalId,
    /// Name describing the key's purpose, shown in the audit log.
    #[arg(long, value_name = "TEXT", value_parser = parse_reason)]
    pub name: Label,
    /// Validity and dry-run options.
    #[command(flatten)]
    pub grant: GrantArgs,
}

/// Arguments of `quorumcall identity key revoke`.
#[derive(Debug, Args)]
pub struct KeyRevokeArgs {
    /// Key id as shown by `list`, or the key itself.
    #[arg(value_name = "ID|KEY")]
    pub key: String,
    /// Confirmation and audit reason.
    #[command(flatten)]
    pub consent: Consent,
}

#[derive(Debug, Serialize)]
struct ApiKeyMark {
    id: String,
    /// The secret key, present only when it has just been created.
    #[serde(skip_serializing_if = "Option::is_none")]
    key: Option<String>,
}

impl KeyLabel for ApiKeyMark {
    const HEADING: &'static str = "ID";
    const LIST_COMMAND: &'static str = "quorumcall identity key list";

    fn text(&self) -> &str {
        &self.id
    }

    fn secret(&self) -> Option<&str> {
        self.key.as_deref()
    }
}

type Row = KeyRow<ApiKeyMark>;

#[derive(Debug, Serialize)]
struct ApiKeyList {
    freshness: Freshness,
    keys: Vec<Row>,
}

impl Printable for ApiKeyList {
    fn table(&self) -> String {
        Row::table(&self.keys, &self.freshness)
    }
}

impl KeyVerb {
    pub(crate) fn effect(&self) -> Effect {
        match self {
            Self::List(_) => Effect::Read,
            Self::Add(args) => Effect::for_dry_run(args.grant.dry_run),
            Self::Revoke(args) => Effect::for_dry_run(args.consent.dry_run),
        }
    }

    pub(crate) fn run(
        &self,
        options: &Options,
        terminal: &mut dyn Terminal,
    ) -> Result<CommandOutput, Failure> {
        let conversation = ClusterConnection::open(options)?;
        match self {
            Self::List(read) => {
                let (freshness, keys) = list_api_keys(&conversation, *read)?;
                let keys = keys.into_iter().map(|(_, row)| row).collect();
                print(&ApiKeyList { freshness, keys }, options.output).map(CommandOutput::from)
            }
            Self::Add(args) => add(options, &conversation, args, terminal),
            Self::Revoke(args) => revoke(options, &conversation, args, terminal),
        }
    }
}

/// Lists the API keys, excluding SSH keys.
fn list_api_keys(
    connection: &ClusterConnection,
    read: ReadArgs,
) -> Result<(Freshness, Vec<(PublicKey, Row)>), Failure> {
    let (freshness, listed) = keys::list(connection, read)?;
    let keys = listed.into_iter().filter_map(|listed| {
        let stored::SshKey { principal, key, name, added_ms, expires_ms } = listed;
        let key = PublicKey::new(&key).ok().filter(PublicKey::is_api_key)?;
        let mark = ApiKeyMark { id: key_id(&key).to_owned(), key: None };
        Some((key, Row { principal, name, mark, added_ms, expires_ms }))
    });
    Ok((freshness, keys.collect()))
}

fn add(
    options: &Options,
    conversation: &ClusterConnection,
    args: &KeyAddArgs,
    terminal: &mut dyn Terminal,
) -> Result<CommandOutput, Failure> {
    let KeyAddArgs { principal, name, grant } = args;
    let secret = ApiKey::draw();
    let key = secret.public();
    let now_ms = keys::list(conversation, ReadArgs { linearizable: true })?.0.now_ms;
    let expires = grant.expiry(now_ms);
    let row = Row {
        principal: principal.to_string(),
        name: name.to_string(),
        mark: ApiKeyMark {
            id: key_id(&key).to_owned(),
            key: (!grant.dry_run).then(|| secret.reveal().to_owned()),
        },
        added_ms: now_ms,
        expires_ms: expires.map(|expires| expires.0),
    };
    let consequence = match &grant.days {
        None => tr!("api-key-grants-access", principal),
        Some(days) => tr!("api-key-grants-access-days", days = *days, principal),
    };
    let (principal, name) = (principal.clone(), name.clone());
    let command = IdentityCommand::PutSshKey { principal, key, name, expires };
    keys::add(options, conversation, grant, terminal, row, vec![consequence], command)
}

fn revoke(
    options: &Options,
    conversation: &ClusterConnection,
    args: &KeyRevokeArgs,
    terminal: &mut dyn Terminal,
) -> Result<CommandOutput, Failure> {
    let wanted = args.key.trim();
    let secret = ApiKey::parse(wanted).map(|secret| secret.public());
    let (_, listed) = list_api_keys(conversation, ReadArgs { linearizable: true })?;
    let is_match =
        |(key, row): &(PublicKey, Row)| secret.as_ref() == Some(key) || row.mark.id == wanted;
    let (key, row) = listed.into_iter().find(is_match).ok_or_else(|| {
        let remedy = tr!("api-key-not-found-remedy", command = ApiKeyMark::LIST_COMMAND);
        Failure::not_found(tr!("revoke-failed"), tr!("api-key-not-found-cause"), remedy)
    })?;
    let consequence = tr!("api-key-revoke-effect");
    let command = IdentityCommand::DeleteSshKey { key };
    keys::revoke(options, conversation, &args.consent, terminal, row, consequence, command)
}

#[cfg(test)]
mod tests {
    use acd::command::ConfigCommand;
    use acd::roles::{Role, Roles};
    use client::ApiKey;
    use test_node::{TestNode, principal};

    use crate::commands::tests::assert_documented;
    use crate::testing::RunCli;

    #[test]
    fn api_key_is_shown_once_listed_and_revoked() {
        let node = TestNode::start();
        let (roles, site, expected) = (Roles::of(&[Role::Ingress]), None, None);
        let put =
            ConfigCommand::PutPrincipal { principal: principal("crm"), roles, site, expected };
        node.state().configure(put).expect("granted");
        let add = ["identity", "key", "add", "crm", "--name", "import", "--days", "30"];
        let added = node.run(&[&add[..], &["-o", "json"]].concat()).assert_ok().json();
        assert_documented(&added);
        let secret = ApiKey::parse(added["key"].as_str().expect("a text")).expect("a key");
        assert!(node.state().centre.ssh_keys().find(&secret.public()).is_some());

        let planned =
            node.run(&[&add[..], &["--dry-run", "-o", "json"]].concat()).assert_ok().json();
        assert!(planned["key"].is_null() && planned["action"].is_null(), "{planned}");
        assert_eq!(node.state().centre.ssh_keys().len(), 1);

        let listed = node.run(&["identity", "key", "list", "-o", "json"]).assert_ok().json();
        assert_documented(&listed);
        assert_eq!(listed["keys"][0]["id"], added["id"]);
        assert!(!listed.to_string().contains(secret.reveal()), "the secret is shown only once");
        let ssh_keys = node.run(&["identity", "ssh-key", "list", "-o", "json"]).assert_ok().json();
        assert_eq!(ssh_keys["ssh_keys"].as_array().map(Vec::len), Some(0));

        let id = added["id"].as_str().expect("a text").to_owned();
        let revoke = ["identity", "key", "revoke", &id];
        node.run(&[&revoke[..], &["--dry-run"]].concat()).assert_ok();
        assert_eq!(node.state().centre.ssh_keys().len(), 1);
        let revoked = node.run(&revoke);
        assert!(node.state().centre.ssh_keys().is_empty(), "{}", revoked.err);
        assert_eq!(node.run(&revoke).error(), "E-NOT-FOUND");
    }
}

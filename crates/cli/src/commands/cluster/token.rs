//! `quorumcall cluster join-token`, `tokens`, `revoke-token`.

use std::io;

use acd::command::{Command, SiteCommand};
use acd::ids::{NodeId, Seq, SiteId};
use acd::members::survival;
use acd::reply::Reply;
use acd::site::NodeRole;
use acd::text::{Label, is_loopback};
use acd::time::Millis;
use clap::Args;
use client::{Secret, TOKEN_ADDRESSES_MAX};
use i18n::{Installation, localise_received, localise_static, tr};
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use serde::Serialize;

use crate::change::consent::{Confirmation, Consent};
use crate::change::flow::{ChangeFlow, Proposal, SentCommand};
use crate::commands::node::unknown_node;
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::options::values::{parse_reason, parse_role, parse_site, parse_ttl};
use crate::options::{Options, ReadArgs};
use crate::output::{
    Freshness, Printable, PropertyList, Table, duration, format_future, left,
    missing_field_failure, print, right,
};
use crate::status::{format_tolerance, read_cluster_linearizable};
use crate::terminal::Terminal;

/// Arguments of `quorumcall cluster join-token`.
#[derive(Debug, Args)]
pub struct JoinTokenArgs {
    /// Site of the new node; created when the node joins, if it does not exist.
    #[arg(long, value_name = "SITE", value_parser = parse_site)]
    #[arg(required_unless_present = "replaces")]
    pub site: Option<SiteId>,
    /// Role of the new node: voter, learner or witness (votes but serves no agents).
    ///
    /// Default: voter, or the role of the replaced node.
    #[arg(long, value_name = "ROLE", value_parser = parse_role)]
    pub role: Option<NodeRole>,
    /// Lost node to replace. The new node takes over its site, role and vote, and may reuse its
    /// address.
    #[arg(long, value_name = "NODE")]
    pub replaces: Option<u64>,
    /// Admit any number of the site's nodes, including nodes that have lost their disks.
    ///
    /// Intended for `quorumcall node start`. The default lifetime is 1825d, and an alarm is raised
    /// 25 days before the token expires.
    #[arg(long, conflicts_with = "replaces")]
    pub reusable: bool,
    /// Print the `quorumcall serve` command that adds a complete site.
    #[arg(long)]
    pub serve: bool,
    /// Whether to print the `quorumcall node join` command instead of the bare token.
    #[arg(skip)]
    pub prints_node_command: bool,
    /// Token lifetime: 1s to 7d, or to 3650d with --reusable.
    #[arg(long, value_name = "DURATION", value_parser = parse_ttl, default_value = "1h")]
    #[arg(default_value_if("reusable", "true", "1825d"))]
    pub ttl: Millis,
    /// Reason to record in the audit log: 1 to 200 bytes.
    #[arg(long, value_name = "TEXT", value_parser = parse_reason)]
    pub reason: Option<Label>,
    /// Show what the token would permit, without creating it.
    #[arg(long)]
    pub dry_run: bool,
}

/// Arguments of `quorumcall cluster revoke-token`.
#[derive(Debug, Args)]
pub struct RevokeTokenArgs {
    /// Token number, as shown by `quorumcall cluster tokens`.
    #[arg(value_name = "TOKEN")]
    pub token: u64,
    /// Reason to record in the audit log: 1 to 200 bytes.
    #[arg(long, value_name = "TEXT", value_parser = parse_reason)]
    pub reason: Option<Label>,
    /// Show the token without revoking it.
    #[arg(long)]
    pub dry_run: bool,
}

/// A new join token. Its secret is not stored anywhere else.
#[derive(Debug, Serialize)]
struct IssuedToken {
    token: String,
    /// The command that adds a complete site, if it was requested.
    #[serde(skip_serializing_if = "Option::is_none")]
    command: Option<String>,
    id: u64,
    site: String,
    role: &'static str,
    /// The member that the joining node replaces.
    replaces: Option<u64>,
    reusable: bool,
    expires_ms: u64,
}

impl Printable for IssuedToken {
    /// Prints only the token or the command, so that scripts can capture it.
    fn table(&self) -> String {
        format!("{}\n", self.command.as_ref().unwrap_or(&self.token))
    }
}

#[derive(Debug, Serialize)]
struct TokenPlan {
    site: String,
    role: &'static str,
    /// The member that the joining node replaces.
    replaces: Option<u64>,
    reusable: bool,
    ttl_ms: u64,
    /// The addresses that the joining node can contact.
    addresses: Vec<String>,
    /// The site losses that the cluster would not survive even with the new node. Empty if it
    /// survives the loss of any one site.
    losses_then: String,
}

impl Printable for TokenPlan {
    fn table(&self) -> String {
        let (role, site) = (localise_static(self.role), &self.site);
        let plan = match self.reusable {
            true => tr!("token-reusable-plan", role, site),
            false => tr!("token-plan", role, site),
        };
        let mut facts = PropertyList::default();
        facts
            .fact("plan", plan)
            .fact("valid for", duration(self.ttl_ms))
            .fact("joins via", self.addresses.join(", "))
            .fact("tolerance after", format_tolerance(&self.losses_then));
        if let Some(node) = self.replaces {
            facts.fact("replacement", replacement_effect(node));
        }
        facts.text()
    }
}

/// The command's output: the plan, or the issued token.
#[derive(Debug, Serialize)]
#[serde(untagged)]
enum JoinTokenOutput {
    Planned(TokenPlan),
    Issued(IssuedToken),
}

impl Printable for JoinTokenOutput {
    fn table(&self) -> String {
        match self {
            Self::Planned(planned) => planned.table(),
            Self::Issued(issued) => issued.table(),
        }
    }
}

fn role_to_stored(role: NodeRole) -> stored::NodeRole {
    match role {
        NodeRole::Voter => stored::NodeRole::Voter,
        NodeRole::Learner => stored::NodeRole::Learner,
        NodeRole::Witness => stored::NodeRole::Witness,
    }
}

fn replacement_effect(node: u64) -> String {
    tr!("token-replacement-effect", node)
}

/// Returns the site and role of the joining node: those of the replaced member, or those in the
/// arguments.
fn placement(
    cluster: &api::ClusterStatus,
    args: &JoinTokenArgs,
) -> Result<(SiteId, NodeRole), Failure> {
    let Some(node) = args.replaces else {
        let site = args.site.clone().expect("the parser requires --site without --replaces");
        return Ok((site, args.role.unwrap_or(NodeRole::Voter)));
    };
    let old =
        cluster.nodes.iter().find(|row| row.node == node).ok_or_else(|| unknown_node(node))?;
    let role = NodeRole::ALL.into_iter().find(|role| role_to_stored(*role) == old.role());
    let (Ok(site), Some(role)) = (SiteId::new(&old.site), role) else {
        return Err(missing_field_failure(tr!("response-missing-cluster")));
    };
    let is_other_site = args.site.as_ref().is_some_and(|given| *given != site);
    if is_other_site || args.role.is_some_and(|given| given != role) {
        return Err(Failure::new(
            ErrorCode::InvalidArgument,
            tr!("token-not-issued"),
            tr!(
                "token-replacement-mismatch-cause",
                node,
                site,
                role = localise_static(role.word())
            ),
            tr!("token-replacement-mismatch-remedy"),
        ));
    }
    Ok((site, role))
}

/// Issues a join token. Advice is printed on the terminal rather than included in the output.
pub(crate) fn issue(
    options: &Options,
    args: &JoinTokenArgs,
    terminal: &mut dyn Terminal,
) -> Result<CommandOutput, Failure> {
    let JoinTokenArgs { replaces, reusable, ttl, .. } = *args;
    if !reusable && ttl > acd::limits::TOKEN_TTL_MAX {
        return Err(Failure::new(
            ErrorCode::InvalidArgument,
            tr!("token-not-issued"),
            tr!("token-ttl-cause"),
            tr!("token-ttl-remedy"),
        ));
    }
    let conversation = ClusterConnection::open(options)?;
    let cluster = read_cluster_linearizable(&conversation)?;
    let (site, role) = placement(&cluster, args)?;
    let mut addresses = addresses(&cluster);
    // The joining node may itself listen at the replaced node's address, and does not respond
    // before it has joined.
    let old = cluster.nodes.iter().find(|row| Some(row.node) == replaces);
    if let Some(old) = old.filter(|_| addresses.len() > 1) {
        addresses.retain(|address| *address != old.address);
    }
    let losses = fault_tolerance_advice(&cluster, &site, role, replaces);
    // If the token has only loopback addresses, this node needs a reachable one.
    let local_node = (cluster.nodes.iter())
        .find(|row| row.member && addresses.first() == Some(&row.address))
        .filter(|_| addresses.iter().all(|address| is_loopback(address)))
        .map(|row| row.node);
    let planned = TokenPlan {
        site: site.to_string(),
        role: role.word(),
        replaces,
        reusable,
        ttl_ms: args.ttl.0,
        addresses: addresses.clone(),
        losses_then: losses.clone().unwrap_or_default(),
    };
    let proposal = Proposal {
        text: planned.table(),
        report: JoinTokenOutput::Planned(planned),
        failed_precondition: None,
        // No confirmation: a token has no effect until used, and can be revoked.
        confirmation: Confirmation::NotNeeded,
        needs_reason: false,
    };
    let consent = Consent { reason: args.reason.clone(), yes: false, dry_run: args.dry_run };
    let flow = ChangeFlow { options, consent: &consent, terminal, out: &mut io::sink() };
    flow.execute(proposal, |token, reason, terminal| {
        // A reusable token would outlast the options.
        let serve_toml = match reusable {
            true => String::new(),
            false => inherited_options(&conversation, &cluster, &site)?.serve_toml,
        };
        let secret = Secret::draw();
        let hash = secret.hash();
        let command = Command::Site(match replaces {
            Some(node) => SiteCommand::IssueReplacementToken { hash, node: NodeId(node), ttl },
            None if reusable => SiteCommand::IssueSiteToken { hash, site: site.clone(), role, ttl },
            None => SiteCommand::IssueToken { hash, site: site.clone(), role, ttl },
        });
        let sent = SentCommand::command(&conversation, &command, reason.as_ref())?;
        let committed =
            sent.committed(tr!("token-creation-in-doubt"), "quorumcall cluster tokens")?;
        let Reply::TokenIssued { token: id, expires } = committed.reply else {
            return Err(missing_field_failure(tr!("response-lacks-token")));
        };
        let stored_role = role_to_stored(role);
        let (site, role) = (site.as_str(), role.word());
        let (role_name, time) = (localise_static(role), duration(ttl.0));
        terminal.say(&match reusable {
            true => tr!("token-reusable-created", token = id.0, role = role_name, site, time),
            false => tr!("token-created", token = id.0, role = role_name, site, time),
        });
        if let Some(node) = replaces {
            terminal.say(&replacement_effect(node));
        }
        if let Some(why) = losses {
            terminal.say(&localise_received(&why));
        }
        if let Some(node) = local_node {
            terminal.say(&match Installation::current().is_serve() {
                true => tr!("token-local-only-warning-serve").to_owned(),
                false => tr!("token-local-only-warning", node),
            });
        }
        let own = conversation.identity();
        let contents = api::JoinToken {
            addresses,
            site: site.to_owned(),
            role: stored_role.into(),
            expires_ms: expires.0,
            serve_toml,
            replaces,
            ..Default::default()
        };
        let text = secret.token_from(own, contents);
        let witness = if stored_role == stored::NodeRole::Witness { " --witness" } else { "" };
        let command = match (args.serve, args.prints_node_command) {
            (true, _) => Some(format!("quorumcall serve{witness} --join {text}")),
            (_, true) => {
                Some(format!("quorumcall node join --listen HOST:PORT --data DIR --token {text}"))
            }
            _ => None,
        };
        *token = JoinTokenOutput::Issued(IssuedToken {
            token: text,
            command,
            id: id.0,
            site: site.into(),
            role,
            replaces,
            reusable,
            expires_ms: expires.0,
        });
        Ok(None)
    })
}

/// Returns the options that a new machine of `site` inherits. Earlier feature levels store none.
pub(crate) fn inherited_options(
    connection: &ClusterConnection,
    cluster: &api::ClusterStatus,
    site: &SiteId,
) -> Result<api::GetSiteOptionsResponse, Failure> {
    match cluster.version >= acd::level::AUTOMATIC_BACKUPS {
        true => connection.read(api::GetSiteOptionsRequest { site: site.to_string() }),
        false => Ok(api::GetSiteOptionsResponse::default()),
    }
}

/// Returns the addresses for the joining node to contact. Voters come first because they hold the
/// CA key.
fn addresses(cluster: &api::ClusterStatus) -> Vec<String> {
    let (voters, others): (Vec<_>, Vec<_>) = cluster
        .nodes
        .iter()
        .filter(|node| node.member && !node.leaving)
        .partition(|node| node.voter);
    let all = voters.into_iter().chain(others).map(|node| node.address.clone());
    all.take(TOKEN_ADDRESSES_MAX).collect()
}

/// Describes the site losses that the cluster would not survive even with the new node.
fn fault_tolerance_advice(
    cluster: &api::ClusterStatus,
    site: &SiteId,
    role: NodeRole,
    replaces: Option<u64>,
) -> Option<String> {
    let voting = cluster.nodes.iter().filter(|node| !node.leaving && Some(node.node) != replaces);
    let voting = voting.filter(|node| node.role() != stored::NodeRole::Learner);
    let mut sites: Vec<SiteId> = voting.filter_map(|node| SiteId::new(&node.site).ok()).collect();
    if role.votes() {
        sites.push(site.clone());
    }
    Some(survival(&sites).why).filter(|why| !why.is_empty())
}

pub(crate) fn revoke(
    options: &Options,
    args: &RevokeTokenArgs,
    terminal: &mut dyn Terminal,
) -> Result<CommandOutput, Failure> {
    let conversation = ClusterConnection::open(options)?;
    let list =
        TokenList::read(&conversation, ReadArgs { linearizable: true })?.retain_id(args.token)?;
    let proposal = Proposal {
        text: list.table(),
        report: Revocation::Planned(Box::new(list)),
        failed_precondition: None,
        // No confirmation: a token is easily reissued.
        confirmation: Confirmation::NotNeeded,
        needs_reason: false,
    };
    let consent = Consent { reason: args.reason.clone(), yes: false, dry_run: args.dry_run };
    let flow = ChangeFlow { options, consent: &consent, terminal, out: &mut io::sink() };
    flow.execute(proposal, |revocation, reason, _| {
        let command = Command::Site(SiteCommand::RevokeToken { token: Seq(args.token) });
        let sent = SentCommand::command(&conversation, &command, reason.as_ref())?;
        let whether = tr!("token-revocation-in-doubt", token = args.token);
        sent.committed(&whether, "quorumcall cluster tokens")?;
        *revocation = Revocation::Revoked { id: args.token };
        Ok(None)
    })
}

/// The command's output: the plan, or the revoked token's id.
#[derive(Debug, Serialize)]
#[serde(untagged)]
enum Revocation {
    /// The token to revoke.
    Planned(Box<TokenList>),
    Revoked {
        id: u64,
    },
}

impl Printable for Revocation {
    fn table(&self) -> String {
        match self {
            Self::Planned(list) => list.table(),
            Self::Revoked { id } => {
                format!("{}\n", tr!("token-revoked", token = id))
            }
        }
    }
}

pub(crate) fn list(options: &Options, read: ReadArgs) -> Result<String, Failure> {
    print(&TokenList::read(&ClusterConnection::open(options)?, read)?, options.output)
}

#[derive(Debug, Serialize)]
struct TokenRow {
    id: u64,
    site: String,
    role: &'static str,
    /// The join token's state: `open`, `used`, `revoked` or `expired`.
    state: &'static str,
    /// The node that joined with this token.
    node: Option<u64>,
    /// The member that the joining node replaces.
    replaces: Option<u64>,
    reusable: bool,
    issued_ms: u64,
    expires_ms: u64,
}

impl TokenRow {
    fn of(stored: &stored::JoinToken, now_ms: u64) -> Self {
        use stored::join_token::End;
        let (state, node) = match &stored.end {
            Some(End::Used(used)) => ("used", Some(used.node)),
            Some(End::Revoked(_)) => ("revoked", None),
            None if stored.expires_ms <= now_ms => ("expired", None),
            None => ("open", None),
        };
        Self {
            id: stored.id,
            site: stored.site.clone(),
            role: crate::text::labels::node_role(stored.role()),
            state,
            node,
            replaces: stored.replaces,
            reusable: stored.reusable,
            issued_ms: stored.issued_ms,
            expires_ms: stored.expires_ms,
        }
    }
}

#[derive(Debug, Serialize)]
struct TokenList {
    freshness: Freshness,
    tokens: Vec<TokenRow>,
}

impl TokenList {
    fn read(conversation: &ClusterConnection, read: ReadArgs) -> Result<Self, Failure> {
        let request = api::GetClusterRequest { linearizable: read.linearizable };
        let answer = conversation.read(request)?;
        let freshness = Freshness::of(answer.freshness)?;
        let cluster =
            answer.cluster.ok_or_else(|| missing_field_failure(tr!("response-missing-cluster")))?;
        let tokens = cluster.tokens.iter().map(|token| TokenRow::of(token, freshness.now_ms));
        Ok(Self { tokens: tokens.collect(), freshness })
    }

    /// Keeps only the token `id`, or fails if there is none.
    fn retain_id(mut self, id: u64) -> Result<Self, Failure> {
        self.tokens.retain(|token| token.id == id);
        match self.tokens.is_empty() {
            false => Ok(self),
            true => Err(Failure::new(
                ErrorCode::NotFound,
                tr!("token-not-found", token = id),
                tr!("token-not-found-cause"),
                tr!("token-not-found-remedy"),
            )),
        }
    }
}

impl Printable for TokenList {
    fn table(&self) -> String {
        let mut table = Table::new([
            right("TOKEN"),
            left("SITE"),
            left("ROLE"),
            left("STATE"),
            right("NODE"),
            left("EXPIRES"),
        ]);
        for token in &self.tokens {
            let expires = match token.state {
                "open" => format_future(token.expires_ms, self.freshness.now_ms),
                _ => String::new(),
            };
            let state = match token.state {
                "open" if token.reusable => tr!("token-reusable"),
                state => localise_static(state),
            };
            table.row([
                token.id.to_string(),
                token.site.clone(),
                localise_static(token.role).into(),
                state.into(),
                token.node.map(|node| node.to_string()).unwrap_or_default(),
                expires,
            ]);
        }
        format!("{}\n{}", table.text("no tokens"), self.freshness.footer())
    }
}

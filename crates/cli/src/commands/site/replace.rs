//! `quorumcall site replace`: prints the command with which a machine takes a site's place.

use acd::ids::SiteId;
use acd::site::NodeRole;
use acd::text::Label;
use acd::time::Millis;
use clap::Args;
use i18n::{Installation, tr};

use crate::commands::cluster::token::{self, JoinTokenArgs};
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::options::Options;
use crate::options::values::{parse_reason, parse_site, parse_ttl};
use crate::status::read_cluster_linearizable;
use crate::terminal::Terminal;

/// Arguments of `quorumcall site replace`.
#[derive(Debug, Args)]
pub struct SiteReplaceArgs {
    /// Site id.
    #[arg(value_name = "SITE", value_parser = parse_site)]
    pub site: SiteId,
    /// Node to replace, if the site has several.
    #[arg(long, value_name = "NODE")]
    pub node: Option<u64>,
    /// Bring a site without nodes back as a witness. Default: as it last ran.
    #[arg(long)]
    pub witness: bool,
    /// Token lifetime: 1s to 7d.
    #[arg(long, value_name = "DURATION", value_parser = parse_ttl, default_value = "1h")]
    pub ttl: Millis,
    /// Reason to record in the audit log: 1 to 200 bytes.
    #[arg(long, value_name = "TEXT", value_parser = parse_reason)]
    pub reason: Option<Label>,
    /// Show what the token would permit, without creating it.
    #[arg(long)]
    pub dry_run: bool,
}

pub(super) fn run(
    options: &Options,
    args: &SiteReplaceArgs,
    terminal: &mut dyn Terminal,
) -> Result<CommandOutput, Failure> {
    let (connection, site) = (ClusterConnection::open(options)?, &args.site);
    let cluster = read_cluster_linearizable(&connection)?;
    if cluster.sites.iter().all(|it| it.id != site.as_str()) {
        return Err(super::not_found(site));
    }
    let nodes = cluster.nodes.iter().filter(|it| it.site == site.as_str() && !it.leaving);
    let nodes: Vec<_> = nodes.map(|it| it.node).collect();
    if args.node.is_none() && nodes.len() > 1 {
        return Err(Failure::new(
            ErrorCode::InvalidArgument,
            tr!("token-not-issued"),
            tr!("site-replace-ambiguous", site),
            tr!("site-replace-ambiguous-remedy"),
        ));
    }
    let replaces = args.node.or(nodes.first().copied());
    let stored = token::inherited_options(&connection, &cluster, site)?;
    let is_witness = args.witness || replaces.is_none() && stored.is_witness;
    // Below feature level 7, no options are stored, so this machine's installation must stand in.
    let serve = stored.is_own || Installation::current().is_serve();
    let token = JoinTokenArgs {
        site: Some(site.clone()),
        role: is_witness.then_some(NodeRole::Witness),
        replaces,
        reusable: false,
        serve,
        prints_node_command: !serve,
        ttl: args.ttl,
        reason: args.reason.clone(),
        dry_run: args.dry_run,
    };
    let output = token::issue(options, &token, terminal)?;
    if serve && !args.dry_run && output.failure.is_none() {
        terminal.say(tr!("site-replace-usage"));
    }
    Ok(output)
}

//! The cluster's nodes, its fault tolerance, and the command that adds or replaces a site.

use std::collections::BTreeSet;
use std::sync::Arc;

use acd::features::sign_in::gateway_principal;
use acd::ids::SiteId;
use acd::reply::Reply;
use acd::text::is_loopback;
use axum::extract::State;
use hyper::{Response, StatusCode};
use i18n::{Installation, tr};
use proto::api::v1 as api;
use proto::stored::v1::any_command::Command as Group;
use proto::stored::v1::{NodeRole, SiteCommand, site_command};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{ADMIN_ROLES, Reason};
use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::responses::{Body, json_with_status, ok};
use crate::routing::docs::{LIVE_STATUSES, READER_ROLES};
use crate::routing::{Access, AppState, Change, Route};
use crate::views::{AsOf, as_of};

const TOKEN_TTL_MS: u64 = 3_600_000;
/// The age of a node's last report from which it counts as unreachable. Nodes are polled every second.
const SILENCE_MS: u64 = 5_000;
/// The lag that a node may have from the age of its report alone, on a busy cluster.
const LAG_ENTRIES_MAX: u64 = 5_000;

/// The cluster's nodes, and what their placement survives.
#[derive(Serialize, JsonSchema)]
struct ClusterNodes {
    nodes: Vec<ClusterNode>,
    /// `any-site` if the reachable voters survive the loss of any one site. Otherwise `one-site`,
    /// `two-sites`, or `degraded` with three or more.
    tolerance: &'static str,
    /// The sites whose loss would stop the cluster now.
    critical_sites: Vec<String>,
    /// Whether all nodes have loopback addresses, so that no other machine can join.
    is_local: bool,
    /// The sites that have no node, as after a recovery.
    sites_without_nodes: Vec<String>,
    /// How the responding gateway's site runs: `serve`, `service` or `separate`.
    installation: &'static str,
}

/// A node of the cluster.
#[derive(Serialize, JsonSchema)]
struct ClusterNode {
    id: u64,
    site: String,
    address: String,
    is_witness: bool,
    /// `joining`, `catching-up`, `ready`, `leaving` or `unreachable`.
    state: &'static str,
}

/// A site to add, or whose machine to replace.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct NewSite {
    site: String,
    /// Whether the site only votes.
    #[serde(default)]
    witness: bool,
    /// The site's node that the new machine replaces, with its role.
    replaces: Option<u64>,
    reason: Reason,
}

/// How to add a site, or to replace its machine.
#[derive(Serialize, JsonSchema)]
struct JoinCommand {
    /// The command for the new machine, which works once, within an hour. Null for a retry, because
    /// the token is not stored.
    command: Option<String>,
    /// The DNS name that must lead to the new machine, if the command obtains a certificate.
    host: Option<String>,
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::get("/v1/admin/nodes", Access::KeyOrSession, list)
            .calls("Services/List")
            .with_docs(
                "getClusterNodes",
                "Read the nodes, and what the cluster survives",
                READER_ROLES,
            )
            .with_response::<AsOf<ClusterNodes>>(LIVE_STATUSES),
        Route::action("/v1/admin/join-tokens", create_token)
            .calls("Administration/SteerSite")
            .with_docs(
                "createJoinToken",
                "Create the command that adds a site or replaces its machine",
                ADMIN_ROLES,
            )
            .with_body::<NewSite>()
            .with_response::<JoinCommand>(&[(201, "The token was created.")]),
    ]
}

async fn list(context: RequestContext) -> Result<Response<Body>, Problem> {
    // Unlike the next query, this one rejects wallboards and scoped users.
    context.query(api::ListServicesRequest::default()).await?;
    let api::GetClusterResponse { cluster, freshness, .. } =
        context.query(api::GetClusterRequest::default()).await?;
    let api::ClusterStatus { nodes, sites, .. } = cluster.unwrap_or_default();
    let empty = sites.into_iter().filter(|site| site.nodes.is_empty()).map(|site| site.id);
    let described = ClusterNodes { sites_without_nodes: empty.collect(), ..describe(&nodes) };
    Ok(ok(&as_of(described, freshness.as_ref())))
}

fn is_reachable(node: &api::NodeStatus) -> bool {
    node.reached_by_leader || node.heard_ms.is_some_and(|age| age < SILENCE_MS)
}

fn describe(nodes: &[api::NodeStatus]) -> ClusterNodes {
    let newest = nodes.iter().filter_map(|node| node.applied).max().unwrap_or_default();
    let state = |node: &api::NodeStatus| {
        let is_behind =
            node.applied.is_none_or(|applied| applied == 0 || newest - applied > LAG_ENTRIES_MAX);
        match () {
            () if node.leaving => "leaving",
            () if !node.member => "joining",
            () if !is_reachable(node) => "unreachable",
            () if is_behind || node.went_back || node.records_missing_to_ms.is_some() => {
                "catching-up"
            }
            () => "ready",
        }
    };
    let voters = || nodes.iter().filter(|node| node.voter);
    let available = || voters().filter(|node| is_reachable(node) && !node.went_back);
    let is_critical = |site: &&String| {
        2 * available().filter(|node| node.site != **site).count() <= voters().count()
    };
    let sites: BTreeSet<_> = nodes.iter().map(|node| &node.site).collect();
    let critical_sites: Vec<_> = sites.iter().copied().filter(is_critical).cloned().collect();
    let rows = nodes.iter().map(|node| ClusterNode {
        id: node.node,
        site: node.site.clone(),
        address: node.address.clone(),
        is_witness: node.role() == NodeRole::Witness,
        state: state(node),
    });
    ClusterNodes {
        nodes: rows.collect(),
        tolerance: match sites.len() {
            ..=1 => "one-site",
            2 => "two-sites",
            _ if critical_sites.is_empty() => "any-site",
            _ => "degraded",
        },
        critical_sites,
        is_local: nodes.iter().all(|node| is_loopback(&node.address)),
        sites_without_nodes: Vec::new(),
        installation: match Installation::current() {
            Installation::Serve(_) => "serve",
            Installation::Service => "service",
            Installation::Separate => "separate",
        },
    }
}

async fn create_token(
    State(state): State<Arc<AppState>>,
    context: RequestContext,
    Change(idempotency, new): Change<NewSite>,
) -> Result<Response<Body>, Problem> {
    let NewSite { site, witness, replaces, reason } = new;
    gateway_principal(&SiteId::new(&site)?)?;
    let cluster = context.query(api::GetClusterRequest { linearizable: true }).await?.cluster;
    let api::ClusterStatus { mut nodes, version, .. } = cluster.unwrap_or_default();
    let stored = match version >= acd::level::AUTOMATIC_BACKUPS {
        true => context.query(api::GetSiteOptionsRequest { site: site.clone() }).await?,
        false => api::GetSiteOptionsResponse::default(),
    };
    let role = match replaces {
        Some(id) => {
            let old = nodes.iter().find(|node| node.node == id && node.site == site);
            old.ok_or_else(|| {
                Problem::not_found(tr!("site-replace-unknown-node", site, node = id))
            })?
            .role()
        }
        None if witness || stored.is_witness => NodeRole::Witness,
        None => NodeRole::Voter,
    };
    // Voters come first, because they hold the CA key. The new machine may have the replaced node's
    // address, and does not respond there before it has joined.
    nodes.retain(|node| node.member && !node.leaving);
    if nodes.len() > 1 {
        nodes.retain(|node| Some(node.node) != replaces);
    }
    nodes.sort_by_key(|node| !node.voter);
    let addresses = nodes.into_iter().map(|node| node.address);
    let addresses = addresses.take(client::TOKEN_ADDRESSES_MAX).collect();

    let secret = client::Secret::draw();
    let (hash, ttl_ms) = (secret.hash().to_be_bytes().to_vec().into(), TOKEN_TTL_MS);
    let issue = match replaces {
        Some(node) => {
            site_command::Command::IssueReplacementToken(site_command::IssueReplacementToken {
                hash,
                node,
                ttl_ms,
            })
        }
        None => {
            let (site, role) = (site.clone(), role.into());
            site_command::Command::IssueToken(site_command::IssueToken { hash, site, role, ttl_ms })
        }
    };
    let command = Group::Site(SiteCommand { command: Some(issue) });
    let committed = context.commit(&idempotency, reason.into(), command).await?;

    let is_witness = role == NodeRole::Witness;
    let domain = state.web_app()?.discovery_domain().filter(|_| !is_witness);
    let program = match domain {
        _ if replaces.is_some() && !stored.is_own && !Installation::current().is_serve() => {
            "node join --listen HOST:PORT --data DIR --token".to_owned()
        }
        _ if is_witness => "serve --witness --join".to_owned(),
        // The token carries the domain, unless no site has stored one.
        Some(domain) if !stored.serve_toml.contains(domain) => {
            format!("serve --domain {domain} --join")
        }
        _ => "serve --join".to_owned(),
    };
    let command = match committed.reply {
        Reply::TokenIssued { expires, .. } if !committed.is_repeat => {
            let contents = api::JoinToken {
                addresses,
                site: site.clone(),
                role: role.into(),
                expires_ms: expires.0,
                serve_toml: stored.serve_toml,
                replaces,
                ..Default::default()
            };
            let token = secret.token_from(state.nodes.identity(), contents);
            Some(format!("quorumcall {program} {token}"))
        }
        _ => None,
    };
    Ok(json_with_status(
        StatusCode::CREATED,
        &JoinCommand { command, host: domain.map(|domain| format!("{site}.{domain}")) },
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tolerance_counts_only_reachable_voters() {
        let node = |site: &str, voter, heard_ms| api::NodeStatus {
            site: site.into(),
            voter,
            member: true,
            heard_ms: Some(heard_ms),
            ..Default::default()
        };
        let summary = |nodes: &[_]| {
            let ClusterNodes { tolerance, critical_sites, .. } = describe(nodes);
            format!("{tolerance}: {}", critical_sites.join(" "))
        };
        assert_eq!(summary(&[node("a", true, 0)]), "one-site: a");
        assert_eq!(summary(&[node("a", true, 0), node("b", false, 0)]), "two-sites: a");
        assert_eq!(
            summary(&[node("a", true, 0), node("b", false, 0), node("c", false, 0)]),
            "degraded: a"
        );
        assert_eq!(
            summary(&[node("a", true, 0), node("b", true, 0), node("c", true, 0)]),
            "any-site: "
        );
        assert_eq!(
            summary(&[node("a", true, 9_000), node("b", true, 0), node("c", true, 0)]),
            "degraded: b c"
        );
    }
}

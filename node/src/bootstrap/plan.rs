//! The operator-written plan for a new cluster.
//!
//! ```toml
//! cluster = "Three cities"      # display name
//! admin = "olena"               # the first operator
//! profile = "metro"             # round trip between nodes: city 5 ms, metro 20, wan 80
//! replay = false                # if true, clients advance log time; for replays and tests
//!
//! [[nodes]]
//! site = "kyiv"
//! address = "kyiv-1.example:7400"   # advertised address
//! listen = "0.0.0.0:7400"           # bind address; defaults to the advertised address
//! ```

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use acd::ids::{PrincipalId, SiteId};
use acd::text::Label;
use i18n::tr;
use serde::Deserialize;
use toml::Spanned;

use crate::config::{ConfigError, ConfigSource, Profile, read_file};
use crate::identity::node_of;

/// Maximum number of initial members. Five voters tolerate two simultaneous failures and more would
/// slow down writes, so further nodes join as learners.
pub const VOTERS_MAX: usize = 5;

/// The plan of a new cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClusterPlan {
    /// The cluster's display name.
    pub cluster: Label,
    /// The first operator.
    pub admin: PrincipalId,
    pub profile: Profile,
    /// Whether the cluster runs in replay mode, in which clients control log time.
    pub replay: bool,
    /// The nodes, numbered from 1 in this order.
    pub nodes: Vec<PlannedNode>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PlannedNode {
    pub site: SiteId,
    /// The address advertised to other nodes and clients, as `host:port`.
    pub address: String,
    /// The bind address, as `host:port`.
    pub listen: String,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct RawPlan {
    cluster: Spanned<String>,
    admin: Spanned<String>,
    profile: Profile,
    #[serde(default)]
    replay: bool,
    nodes: Spanned<Vec<PlanNodeToml>>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct PlanNodeToml {
    site: Spanned<String>,
    address: Spanned<String>,
    listen: Option<Spanned<String>>,
}

impl ClusterPlan {
    pub fn load(path: &Path) -> Result<Self, ConfigError> {
        Self::parse(&read_file(path)?, path)
    }

    /// Parses a plan. `path` is used in error messages.
    pub fn parse(text: &str, path: &Path) -> Result<Self, ConfigError> {
        let source = ConfigSource { text, path };
        let written: RawPlan = source.deserialise()?;
        let count = written.nodes.as_ref().len();
        if !(1..=VOTERS_MAX).contains(&count) {
            return Err(source.refuse(
                Some(written.nodes.span()),
                "nodes",
                tr!("bootstrap-node-count", max = VOTERS_MAX, number = count),
                "bootstrap with three or five nodes; more can join later",
            ));
        }
        let cluster = source.label("cluster", &written.cluster)?;
        let admin = source.admin(&written.admin)?;
        let mut nodes = Vec::new();
        let mut addresses = BTreeSet::new();
        for node in written.nodes.into_inner() {
            let address = source.address("address", &node.address, false)?;
            if !addresses.insert(address.clone()) {
                return Err(source.refuse(
                    Some(node.address.span()),
                    "address",
                    tr!("bootstrap-duplicate-address", address),
                    "give each node a unique address",
                ));
            }
            let listen = match &node.listen {
                Some(listen) => source.address("listen", listen, true)?,
                None => address.clone(),
            };
            nodes.push(PlannedNode { site: source.site(&node.site)?, address, listen });
        }
        Ok(Self { cluster, admin, profile: written.profile, replay: written.replay, nodes })
    }

    /// Returns warnings about the plan's fault tolerance: sites whose loss breaks the quorum, and
    /// an even number of nodes.
    pub fn warnings(&self) -> Vec<String> {
        let mut sites = BTreeMap::new();
        for node in &self.nodes {
            *sites.entry(&node.site).or_insert(0) += 1;
        }
        let total = self.nodes.len();
        let mut warnings: Vec<_> = sites
            .iter()
            .filter(|(_, site_nodes)| (total - **site_nodes) * 2 <= total)
            .map(|(site, site_nodes)| {
                tr!("bootstrap-warning-critical-site", site, here = site_nodes, total)
            })
            .collect();
        if total.is_multiple_of(2) {
            warnings.push(tr!("bootstrap-warning-even-count", total, fewer = total - 1));
        }
        warnings
    }
}

impl ConfigSource<'_> {
    pub(super) fn label(
        &self,
        key: &'static str,
        text: &Spanned<String>,
    ) -> Result<Label, ConfigError> {
        Label::new(text.as_ref()).map_err(|error| {
            self.refuse(
                Some(text.span()),
                key,
                error.to_string(),
                "use a name of 1 to 200 bytes without control characters",
            )
        })
    }

    pub(super) fn admin(&self, text: &Spanned<String>) -> Result<PrincipalId, ConfigError> {
        let refuse =
            |what: String, remedy: &str| self.refuse(Some(text.span()), "admin", what, remedy);
        let admin = PrincipalId::new(text.as_ref()).map_err(|error| {
            refuse(error.to_string(), "use at most 63 characters from a-z, 0-9, `.`, `_` and `-`")
        })?;
        if node_of(&admin).is_some() {
            return Err(refuse(tr!("bootstrap-admin-reserved-name", admin), "use a person's name"));
        }
        Ok(admin)
    }
}

//! Bootstraps a cluster of one or more nodes.
//!
//! A [`ClusterPlan`] lists the members and their sites. [`NewCluster::from_plan`] generates
//! everything else: the cluster id and CA, each node's id, disk incarnation and identity, and an
//! identity for the first operator. [`NewCluster::write`] writes one directory per node, to be
//! copied to its machine:
//!
//! ```text
//! ca.pem                     the CA certificate and key, which can impersonate any principal
//! operator.identity          the first operator's identity, with the nodes' addresses
//! node-1/node.toml           the node's configuration
//! node-1/node.identity       the node's identity
//! node-1/node-p256.identity  its identity for clients without Ed25519
//! node-1/founding.toml       the initial members: a Founding
//! ```
//!
//! A node with an empty log takes the initial Raft membership from `founding.toml`. The file is
//! identical on all nodes, so they agree regardless of start order. [`mark_complete`] renames it
//! once the bootstrap is complete.

mod error;
mod members;
mod plan;
mod record;

use std::fs;
use std::io;
use std::path::Path;

use acd::ids::NodeId;
pub use error::BootstrapError;
pub(crate) use members::{MemberToml, MemberTomlRef, format_hex_id, read_hex_id};
pub use plan::{ClusterPlan, PlannedNode, VOTERS_MAX};
use rand::{Rng, RngExt};
pub use record::{BootstrapConfig, InitialMember};

use crate::config::NodeConfig;
use crate::dir;
use crate::identity::{CertificateAuthority, ClusterId, Identity, Validity, write_private};

/// File name of the node's configuration.
pub const CONFIG_FILE: &str = "node.toml";
/// File name of the node's identity.
pub const IDENTITY_FILE: &str = "node.identity";
/// File name of the node's identity for clients without Ed25519.
pub const P256_FILE: &str = "node-p256.identity";
/// File name of the CA certificate and key on a voter.
pub const CA_FILE: &str = "authority.pem";
/// The file with a generated recovery key, on the voters of a cluster whose CA key is offline.
pub const RECOVERY_KEY_FILE: &str = "recovery.key";
/// File name of the first operator's identity.
pub const OPERATOR_FILE: &str = "operator.identity";
/// File name of the identity of the directory's owner, which the node maintains.
pub const OWNER_FILE: &str = "owner.identity";
/// File name of the bootstrap configuration, present until the bootstrap is complete.
pub const BOOTSTRAP_FILE: &str = "founding.toml";
/// The name to which `founding.toml` is renamed after the bootstrap.
pub const BOOTSTRAP_DONE_FILE: &str = "founding.done.toml";

/// Validity periods of the certificates issued at bootstrap.
#[derive(Clone, Copy, Debug)]
pub struct CertificateValidities {
    /// The validity of node certificates, which are short-lived when nodes renew them
    /// automatically.
    pub nodes: Validity,
    /// The validity of the CA certificate and of the first operator's certificate.
    pub long_lived: Validity,
}

/// Uses the same validity for all certificates.
impl From<Validity> for CertificateValidities {
    fn from(all: Validity) -> Self {
        Self { nodes: all, long_lived: all }
    }
}

/// A new cluster before its first start.
#[derive(Debug)]
pub struct NewCluster {
    pub bootstrap: BootstrapConfig,
    pub ca: CertificateAuthority,
    /// The configuration and identity of each node, in id order starting at 1.
    pub nodes: Vec<(NodeConfig, Identity)>,
    /// The nodes' identities for clients without Ed25519.
    pub p256: Vec<Identity>,
    pub operator: Identity,
}

impl NewCluster {
    /// Generates a cluster from a plan. Ids come from `rng`, and keys from system entropy.
    pub fn from_plan(
        plan: &ClusterPlan,
        validities: impl Into<CertificateValidities>,
        rng: &mut (impl Rng + ?Sized),
    ) -> Result<Self, BootstrapError> {
        let CertificateValidities { nodes: of_nodes, long_lived: validity } = validities.into();
        let cluster = ClusterId(rng.random());
        let ca = CertificateAuthority::create(cluster, validity, rng)?;
        let mut members = Vec::new();
        let mut nodes = Vec::new();
        for (number, planned) in (1..).zip(&plan.nodes) {
            let node = NodeId(number);
            members.push(InitialMember {
                node,
                site: planned.site.clone(),
                address: planned.address.clone(),
                incarnation: rng.random(),
            });
            let mut config = NodeConfig::new(
                node,
                planned.site.clone(),
                &planned.address,
                "".into(),
                plan.profile,
            );
            config.listen.clone_from(&planned.listen);
            nodes.push((config, ca.issue_to_node(node, of_nodes, rng)?));
        }
        let operator = ca.issue_to(&plan.admin, validity, rng)?;
        let p256 = nodes
            .iter()
            .map(|(config, _)| ca.issue_p256_to_node(config.node, of_nodes, rng))
            .collect::<Result<_, _>>()?;
        let bootstrap = BootstrapConfig {
            cluster,
            name: plan.cluster.clone(),
            admin: plan.admin.clone(),
            replay: plan.replay,
            members,
        };
        Ok(Self { bootstrap, ca, nodes, p256, operator })
    }

    /// Writes all files into a directory accessible only to its owner, creating it if necessary.
    ///
    /// Returns [`BootstrapError::NotEmpty`] if the directory is not empty. Files written before an
    /// error are not removed.
    pub fn write(&self, dir: &Path) -> Result<(), BootstrapError> {
        let failed = |path: &Path, error| BootstrapError::Dir { path: path.to_owned(), error };
        create_empty_dir(dir)?;
        self.ca.save(&dir.join("ca.pem"))?;
        self.write_operator(dir)?;
        for ((config, identity), p256) in self.nodes.iter().zip(&self.p256) {
            let own = dir.join(format!("node-{}", config.node.0));
            dir::create_private(&own).map_err(|error| failed(&own, error))?;
            self.write_node(&own, config, [identity, p256])?;
        }
        Ok(())
    }

    /// Writes all files, including the CA key, into the directory of a single-node cluster.
    ///
    /// Fails in the same cases as [`NewCluster::write`].
    pub fn write_single_node(&self, dir: &Path) -> Result<(), BootstrapError> {
        create_empty_dir(dir)?;
        self.ca.save(&dir.join(CA_FILE))?;
        self.write_operator(dir)?;
        for ((config, identity), p256) in self.nodes.iter().zip(&self.p256) {
            self.write_node(dir, config, [identity, p256])?;
        }
        Ok(())
    }

    fn write_operator(&self, dir: &Path) -> Result<(), BootstrapError> {
        let nodes = self.bootstrap.members.iter().map(|member| member.address.clone());
        let nodes: Vec<_> = nodes.collect();
        Ok(self.operator.save_with_endpoints(&dir.join(OPERATOR_FILE), &nodes)?)
    }

    fn write_node(
        &self,
        dir: &Path,
        config: &NodeConfig,
        [identity, p256]: [&Identity; 2],
    ) -> Result<(), BootstrapError> {
        identity.save(&dir.join(IDENTITY_FILE))?;
        p256.save(&dir.join(P256_FILE))?;
        write_private(&dir.join(BOOTSTRAP_FILE), self.bootstrap.to_toml().as_bytes())?;
        Ok(write_private(&dir.join(CONFIG_FILE), config.to_toml().as_bytes())?)
    }
}

fn create_empty_dir(path: &Path) -> Result<(), BootstrapError> {
    let failed = |error| BootstrapError::Dir { path: path.to_owned(), error };
    dir::create_private(path).map_err(failed)?;
    match dir::is_empty(path, &[]).map_err(failed)? {
        true => Ok(()),
        false => Err(BootstrapError::NotEmpty { path: path.to_owned() }),
    }
}

/// Durably marks the bootstrap as complete. Idempotent.
///
/// From then on, an empty log means a lost disk rather than a new cluster, which keeps the node
/// from voting twice. Must be called once the node has applied all bootstrap entries.
pub fn mark_complete(dir: &Path) -> io::Result<()> {
    match fs::rename(dir.join(BOOTSTRAP_FILE), dir.join(BOOTSTRAP_DONE_FILE)) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
        _ => fs::File::open(dir)?.sync_all(),
    }
}

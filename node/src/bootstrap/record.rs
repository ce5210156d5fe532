//! The bootstrap configuration stored on each initial member (`founding.toml`).

use std::collections::BTreeMap;
use std::path::Path;

use acd::command::{ClusterCommand, Command};
use acd::ids::{NodeId, PrincipalId, SiteId};
use acd::level;
use acd::text::Label;
use i18n::tr;
use serde::{Deserialize, Serialize};
use toml::Spanned;

use super::members::{MemberToml, MemberTomlRef, read_hex_id};
use crate::config::{ConfigError, ConfigSource, read_file};
use crate::identity::ClusterId;
use crate::raft::Member;

/// A cluster's bootstrap configuration, identical on all initial members.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BootstrapConfig {
    pub cluster: ClusterId,
    /// The cluster's display name.
    pub name: Label,
    /// The first operator.
    pub admin: PrincipalId,
    /// Whether the cluster runs in replay mode, in which clients control log time.
    pub replay: bool,
    /// The initial members, with consecutive ids starting at 1.
    pub members: Vec<InitialMember>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InitialMember {
    pub node: NodeId,
    pub site: SiteId,
    /// The address advertised to other nodes and clients, as `host:port`.
    pub address: String,
    /// The incarnation of the node's disk.
    pub incarnation: u128,
}

#[derive(Serialize)]
struct BootstrapTomlRef<'a> {
    cluster: String,
    name: &'a str,
    admin: &'a str,
    replay: bool,
    members: Vec<MemberTomlRef<'a>>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct RawBootstrapConfig {
    cluster: Spanned<String>,
    name: Spanned<String>,
    admin: Spanned<String>,
    replay: bool,
    members: Vec<MemberToml>,
}

impl InitialMember {
    /// Returns the node's id and Raft membership entry.
    pub fn to_member(&self) -> (u64, Member) {
        let Self { node, site, address, incarnation } = self;
        let (address, site) = (address.clone(), site.to_string());
        (node.0, Member { address, site, incarnation: *incarnation })
    }
}

impl BootstrapConfig {
    pub fn member(&self, node: NodeId) -> Option<&InitialMember> {
        self.members.iter().find(|member| member.node == node)
    }

    /// Returns the initial Raft membership.
    pub fn raft_members(&self) -> BTreeMap<u64, Member> {
        self.members.iter().map(InitialMember::to_member).collect()
    }

    /// Returns the log's first command, which creates the first site and node 1. The remaining
    /// members are added in order by commands submitted as the admin.
    ///
    /// `feature_level` is the initial feature level, the highest that this binary supports.
    pub fn init_command(&self, feature_level: u32) -> Option<Command> {
        let first = self.members.first()?;
        Some(Command::Cluster(ClusterCommand::Init {
            cluster: self.name.clone(),
            site: first.site.clone(),
            admin: self.admin.clone(),
            replay: self.replay,
            // Omitted for level 1, for compatibility with releases that support no other level.
            rules: Some(feature_level).filter(|feature_level| *feature_level > level::BASE),
        }))
    }

    /// Serialises the configuration as `founding.toml`.
    pub fn to_toml(&self) -> String {
        let members = self.members.iter().map(|member| {
            let InitialMember { node, site, address, incarnation } = member;
            MemberTomlRef::new(node.0, site.as_str(), address, *incarnation)
        });
        let record = BootstrapTomlRef {
            cluster: self.cluster.to_string(),
            name: self.name.as_str(),
            admin: self.admin.as_str(),
            replay: self.replay,
            members: members.collect(),
        };
        // Serialisation cannot fail: the record has only strings, numbers, a flag and a trailing
        // table.
        let text = toml::to_string(&record).expect("TOML");
        format!("# The cluster's initial members. Identical on all nodes; do not edit.\n{text}")
    }

    pub fn load(path: &Path) -> Result<Self, ConfigError> {
        Self::parse(&read_file(path)?, path)
    }

    /// Parses `founding.toml`. `path` is used in error messages.
    pub fn parse(text: &str, path: &Path) -> Result<Self, ConfigError> {
        const REMEDY: &str = "restore the file as written by `quorumcall-node bootstrap`";
        let source = ConfigSource { text, path };
        let written: RawBootstrapConfig = source.deserialise()?;
        let mut members = Vec::new();
        for (expected, member) in (1..).zip(&written.members) {
            if *member.node.as_ref() != expected {
                return Err(source.refuse(
                    Some(member.node.span()),
                    "node",
                    tr!("bootstrap-record-numbering", number = expected),
                    REMEDY,
                ));
            }
            members.push(member.validate(&source, REMEDY)?);
        }
        if members.is_empty() {
            return Err(source.refuse(None, "members", "the list is empty", REMEDY));
        }
        Ok(Self {
            cluster: ClusterId(read_hex_id(&source, "cluster", &written.cluster, REMEDY)?),
            name: source.label("name", &written.name)?,
            admin: source.admin(&written.admin)?,
            replay: written.replay,
            members,
        })
    }
}

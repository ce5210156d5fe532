//! The membership at the time a node joined (`joined.toml`), used until the node's log has a newer
//! one.

use std::collections::BTreeMap;
use std::path::Path;

use acd::ids::NodeId;
use serde::{Deserialize, Serialize};
use toml::Spanned;

use crate::bootstrap::{MemberToml, MemberTomlRef, format_hex_id, read_hex_id};
use crate::config::{ConfigError, ConfigSource, read_file};
use crate::identity::ClusterId;
use crate::raft::Member;

/// Name of the file that records a completed join.
pub const JOINED_FILE: &str = "joined.toml";

/// The membership at the time a node joined.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct JoinedRecord {
    pub cluster: ClusterId,
    pub node: NodeId,
    /// The incarnation of the disk with which the node joined.
    pub incarnation: u128,
    /// The members, by node id.
    pub members: Vec<(u64, Member)>,
}

#[derive(Serialize)]
struct JoinedTomlRef<'a> {
    cluster: String,
    node: u64,
    incarnation: String,
    members: Vec<MemberTomlRef<'a>>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct RawJoinedRecord {
    cluster: Spanned<String>,
    node: u64,
    incarnation: Spanned<String>,
    members: Vec<MemberToml>,
}

impl JoinedRecord {
    pub fn raft_members(&self) -> BTreeMap<u64, Member> {
        self.members.iter().cloned().collect()
    }

    /// Serialises the record as `joined.toml`.
    pub fn to_toml(&self) -> String {
        let members = self.members.iter().map(|(node, member)| {
            MemberTomlRef::new(*node, &member.site, &member.address, member.incarnation)
        });
        let record = JoinedTomlRef {
            cluster: self.cluster.to_string(),
            node: self.node.0,
            incarnation: format_hex_id(self.incarnation),
            members: members.collect(),
        };
        // Serialisation cannot fail: the record has only strings, numbers and a trailing table.
        let text = toml::to_string(&record).expect("TOML");
        format!(
            "# Cluster members at the time this node joined. The Raft log has the current \
                 membership.\n\
                 {text}"
        )
    }

    pub fn load(path: &Path) -> Result<Self, ConfigError> {
        Self::parse(&read_file(path)?, path)
    }

    /// Parses `joined.toml`. `path` is used in error messages.
    pub fn parse(text: &str, path: &Path) -> Result<Self, ConfigError> {
        const REMEDY: &str = "restore the file as written by `quorumcall-node join`";
        let source = ConfigSource { text, path };
        let written: RawJoinedRecord = source.deserialise()?;
        let mut members = Vec::new();
        for member in &written.members {
            members.push(member.validate(&source, REMEDY)?.to_member());
        }
        let number = |key, text| read_hex_id(&source, key, text, REMEDY);
        Ok(Self {
            cluster: ClusterId(number("cluster", &written.cluster)?),
            node: NodeId(written.node),
            incarnation: number("incarnation", &written.incarnation)?,
            members,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn record_round_trips_through_toml() {
        let member = |n: u128| Member {
            address: format!("10.0.0.{n}:7101"),
            site: "kyiv".to_owned(),
            incarnation: n,
        };
        let record = JoinedRecord {
            cluster: ClusterId(0xfeed),
            node: NodeId(4),
            incarnation: 0xabc,
            members: vec![(1, member(1)), (3, member(3))],
        };
        let read = JoinedRecord::parse(&record.to_toml(), Path::new("joined.toml")).unwrap();
        assert_eq!(read, record);
        let broken = record.to_toml().replace("10.0.0.3:7101", "nowhere");
        let error = JoinedRecord::parse(&broken, Path::new("joined.toml")).unwrap_err();
        assert!(error.to_string().contains("E-CONFIG-VALUE"), "{error}");
    }
}

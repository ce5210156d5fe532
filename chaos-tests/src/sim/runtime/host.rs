//! Names of simulated hosts.

use std::fmt;
use std::str::FromStr;

use crate::sim::derive_seed;

/// A simulated host with its own clock, tasks and address.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Host {
    Outside,
    /// A cluster node, with a host name such as `node-1`.
    Node(u64),
    /// A client of the cluster, with a host name such as `client-1`.
    Client(u64),
}

impl Host {
    pub fn address(self, port: u16) -> String {
        format!("{self}:{port}")
    }

    pub(super) fn stream(self) -> u64 {
        match self {
            Host::Outside => 0,
            Host::Node(id) => derive_seed(1, id),
            Host::Client(id) => derive_seed(2, id),
        }
    }
}

impl fmt::Display for Host {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Host::Outside => f.write_str("outside"),
            Host::Node(id) => write!(f, "node-{id}"),
            Host::Client(id) => write!(f, "client-{id}"),
        }
    }
}

/// Error returned when a string is not a valid host name.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("no host is called {0:?}")]
pub struct UnknownHost(pub String);

impl FromStr for Host {
    type Err = UnknownHost;

    fn from_str(name: &str) -> Result<Self, UnknownHost> {
        let unknown = || UnknownHost(name.to_owned());
        match name.split_once('-') {
            None if name == "outside" => Ok(Host::Outside),
            Some(("node", id)) => id.parse().map(Host::Node).map_err(|_| unknown()),
            Some(("client", id)) => id.parse().map(Host::Client).map_err(|_| unknown()),
            _ => Err(unknown()),
        }
    }
}

//! Errors while joining a cluster.

use std::collections::BTreeMap;
use std::io;
use std::path::PathBuf;

use crate::config::ConfigError;
use crate::explain::{Explain, Explanation};
use crate::identity::{ClusterId, IdentityError};
use i18n::{localise_received, refusal, tr};

#[derive(Debug, thiserror::Error)]
#[error("{}", self.line())]
pub enum JoinError {
    /// The text is not a valid join token.
    Token {
        /// Why the join token is invalid. Never includes any part of the token.
        what: &'static str,
    },
    /// The responding node is not in the token's cluster.
    OtherCluster {
        /// The `host:port` address of the responding node that is in another cluster.
        address: String,
        theirs: ClusterId,
    },
    /// The responding node's CA does not match the token.
    OtherCa {
        /// The `host:port` address of the responding node whose CA does not match the join token.
        address: String,
    },
    Rejected {
        code: String,
        message: String,
    },
    NoResponse {
        /// Each node's last response, as `host:port: message`.
        said: Vec<String>,
    },
    /// No cluster node can reach the joiner.
    Unreachable {
        /// The joiner's address, as `host:port`.
        address: String,
        /// Each node's last response, as `host:port: message`.
        said: Vec<String>,
    },
    /// The cluster's response is invalid.
    Answer {
        what: &'static str,
    },
    /// The directory cannot be used for joining.
    Dir {
        path: PathBuf,
        what: &'static str,
        remedy: &'static str,
    },
    File {
        path: PathBuf,
        error: io::Error,
    },
    Identity(#[from] IdentityError),
    Config(#[from] ConfigError),
}

impl Explain for JoinError {
    fn explain(&self) -> Explanation {
        let what = "cannot join the cluster";
        match self {
            Self::Token { what: why } => Explanation::new(
                "E-TOKEN-MALFORMED",
                what,
                *why,
                "copy the entire line printed by `quorumcall cluster join-token`",
            ),
            Self::OtherCluster { address, theirs } => Explanation::new(
                "E-JOIN-OTHER-CLUSTER",
                what,
                tr!("join-wrong-cluster-cause", address, theirs),
                "use a token from the intended cluster; if the token is correct, the address now \
                 belongs to another cluster",
            ),
            Self::OtherCa { address } => Explanation::new(
                "E-JOIN-AUTHORITY",
                what,
                tr!("join-other-ca-cause", address),
                "do not join: either the connection is being intercepted, or the cluster's CA \
                 changed after the token was created; find out which, then create a new token",
            ),
            Self::Rejected { code, message } => Explanation::new(
                "E-JOIN-REFUSED",
                what,
                tr!("join-rejected-cause", code, what = refusal(code, message, &BTreeMap::new())),
                match code.as_str() {
                    "address-taken" => {
                        "if this machine replaces that node, join with a token from `quorumcall \
                         cluster join-token --replaces NODE`; otherwise choose another address"
                    }
                    _ => {
                        "look up the code in docs/errors.md; tokens are single-use and expire, \
                         so you may need a new one from `quorumcall cluster join-token`"
                    }
                },
            ),
            Self::NoResponse { said } => Explanation::new(
                "E-JOIN-NO-ANSWER",
                what,
                tr!("join-timed-out-cause", why = localise_received(&said.join("; "))),
                "check that this machine can reach one of these addresses and that the cluster \
                 has a leader, then run the same command again to resume",
            ),
            Self::Unreachable { address, said } => Explanation::new(
                "E-JOIN-UNREACHABLE",
                what,
                tr!("join-unreachable-cause", address, why = localise_received(&said.join("; "))),
                "specify a reachable address with --address, and open its port in every firewall \
                 and NAT on the path; the token is still valid",
            ),
            Self::Answer { what: why } => Explanation::new(
                "E-JOIN-ANSWER",
                what,
                *why,
                "use the same version of Quorumcall that the cluster runs; if you already do, \
                 report the problem",
            ),
            Self::Dir { path, what: why, remedy } => Explanation::new(
                "E-JOIN-FOLDER",
                tr!("join-directory-rejected", file = path.display()),
                *why,
                *remedy,
            ),
            Self::File { path, error } => Explanation::new(
                "E-JOIN-FILE",
                tr!("join-directory-unusable", file = path.display()),
                error.to_string(),
                "specify a directory that this user can create or write to, on a disk with free \
                 space; then run the same command again",
            ),
            Self::Identity(error) => error.explain(),
            Self::Config(error) => error.explain(),
        }
    }
}

//! Options that select the cluster for a replay or benchmark.

use std::path::PathBuf;

use clap::Args;
use i18n::tr;

/// Cluster to use. By default, a temporary cluster is bootstrapped on this machine and removed
/// afterwards.
#[derive(Clone, Debug, Default, Args)]
pub struct TestbedArgs {
    /// Node of a running cluster; repeatable. Default: the nodes listed in the identity.
    #[arg(long = "endpoint", value_name = "HOST:PORT", requires = "identity")]
    pub endpoints: Vec<String>,
    /// Admin identity for a running cluster. Other identities are read from PRINCIPAL.identity in
    /// the same directory.
    #[arg(long, value_name = "FILE")]
    pub identity: Option<PathBuf>,
    /// Directory in which to bootstrap the cluster, kept afterwards. It must be empty or not exist.
    #[arg(long = "dir", alias = "folder", value_name = "DIR", conflicts_with = "identity")]
    pub folder: Option<PathBuf>,
}

/// Parses the timing profile for a local cluster.
///
/// # Errors
///
/// Fails if the profile is unknown.
pub fn parse_profile(text: &str) -> Result<&'static str, String> {
    let known = ["city", "metro", "wan"].into_iter().find(|known| *known == text);
    known.ok_or_else(|| tr!("testbed-network-invalid").into())
}

//! Options that select the cluster for a replay or benchmark.

use std::path::PathBuf;

use clap::Args;
use language::tr;

/// Which cluster to use. Without these one is founded on this machine and removed afterwards.
#[derive(Clone, Debug, Default, Args)]
pub struct TestbedArgs {
    /// A node of a running cluster; repeatable. Default: those the identity names.
    #[arg(long = "endpoint", value_name = "HOST:PORT", requires = "identity")]
    pub endpoints: Vec<String>,
    /// Uses a running cluster, as this admin. The other identities are read from
    /// the same folder, named PRINCIPAL.identity.
    #[arg(long, value_name = "FILE")]
    pub identity: Option<PathBuf>,
    /// Founds the cluster in this folder, which must be empty or not there yet, and leaves it there.
    #[arg(long, value_name = "FOLDER", conflicts_with = "identity")]
    pub folder: Option<PathBuf>,
}

/// Parses the timing profile for a local cluster.
///
/// # Errors
///
/// Fails if the profile is unknown.
pub fn profile(text: &str) -> Result<&'static str, String> {
    let known = ["city", "metro", "wan"].into_iter().find(|known| *known == text);
    known.ok_or_else(|| tr!("testbed-network-invalid").into())
}

//! Loads and validates a node's data directory before startup.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use i18n::tr;

use crate::bootstrap::{
    BOOTSTRAP_DONE_FILE, BOOTSTRAP_FILE, BootstrapConfig, CONFIG_FILE, IDENTITY_FILE,
};
use crate::config::{ConfigError, NodeConfig};
use crate::explain::{Explain, Explanation};
use crate::identity::{Identity, IdentityError};
use crate::joining::{JOINED_FILE, JoinedRecord};

/// The contents of a node's data directory.
#[derive(Debug)]
pub struct NodeSetup {
    pub folder: PathBuf,
    pub config: NodeConfig,
    pub identity: Identity,
    /// The bootstrap configuration, if this node has yet to bootstrap the cluster.
    pub bootstrap: Option<BootstrapConfig>,
    /// The membership recorded when this node joined, or `None` if it is a bootstrap node.
    pub joined: Option<JoinedRecord>,
}

#[derive(Debug, thiserror::Error)]
#[error("{}", self.line())]
pub enum SetupError {
    Config(#[from] ConfigError),
    Identity(#[from] IdentityError),
    /// The node has already bootstrapped its cluster.
    AlreadyBootstrapped,
    /// Two files in the data directory contradict each other.
    Mismatch {
        what: String,
    },
}

impl Explain for SetupError {
    fn explain(&self) -> Explanation {
        match self {
            Self::Config(error) => error.explain(),
            Self::Identity(error) => error.explain(),
            Self::AlreadyBootstrapped => Explanation::new(
                "E-FOUNDED-BEFORE",
                "this node cannot start",
                "founding.done.toml shows that it has already bootstrapped its cluster, and \
                 founding.toml would bootstrap it again",
                "move founding.toml elsewhere; if the data directory is lost, rejoin as a new node",
            ),
            Self::Mismatch { what } => Explanation::new(
                "E-SETUP-MISMATCH",
                "this node's files do not match each other",
                what.clone(),
                "return each file to the data directory of its own node",
            ),
        }
    }
}

/// Converts the result of reading a configuration file to `Ok(None)` if the file does not exist.
fn none_if_missing<T>(read: Result<T, ConfigError>) -> Result<Option<T>, ConfigError> {
    match read {
        Ok(read) => Ok(Some(read)),
        Err(ConfigError::File { error, .. }) if error.kind() == ErrorKind::NotFound => Ok(None),
        Err(error) => Err(error),
    }
}

impl NodeSetup {
    /// Reads `node.toml`, `node.identity` and, if present, `founding.toml` and `joined.toml`.
    ///
    /// Checks that the files are consistent and that peers would accept the identity at `now_ms`,
    /// in milliseconds since the Unix epoch.
    pub fn load(dir: &Path, now_ms: u64) -> Result<Self, SetupError> {
        let config = NodeConfig::load(&dir.join(CONFIG_FILE))?;
        let identity = Identity::load(&dir.join(IDENTITY_FILE))?;
        identity.check(now_ms)?;
        let bootstrap = none_if_missing(BootstrapConfig::load(&dir.join(BOOTSTRAP_FILE)))?;
        if bootstrap.is_some() && dir.join(BOOTSTRAP_DONE_FILE).exists() {
            return Err(SetupError::AlreadyBootstrapped);
        }
        let joined = none_if_missing(JoinedRecord::load(&dir.join(JOINED_FILE)))?;
        let setup = Self { folder: dir.to_owned(), config, identity, bootstrap, joined };
        setup.check()?;
        Ok(setup)
    }

    fn check(&self) -> Result<(), SetupError> {
        let Self { config, identity, bootstrap, .. } = self;
        let node = config.node.0;
        let refused = |what| Err(SetupError::Mismatch { what });
        if identity.node() != Some(config.node) {
            return refused(tr!(
                "node-files-identity-mismatch",
                node,
                principal = identity.principal()
            ));
        }
        if let Some(joined) = &self.joined
            && (joined.cluster, joined.node) != (identity.cluster(), config.node)
        {
            return refused(tr!("node-files-joined-mismatch", node));
        }
        let Some(bootstrap) = bootstrap else { return Ok(()) };
        if bootstrap.cluster != identity.cluster() {
            return refused(tr!(
                "node-files-cluster-mismatch",
                cluster = bootstrap.cluster,
                another = identity.cluster()
            ));
        }
        let Some(founder) = bootstrap.member(config.node) else {
            return refused(tr!("node-files-node-unlisted", node));
        };
        // The address may change after bootstrap, but a disk's site cannot.
        if founder.site != config.site {
            return refused(tr!(
                "node-files-site-mismatch",
                site = config.site,
                node,
                another = founder.site
            ));
        }
        Ok(())
    }
}

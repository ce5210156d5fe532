//! Resolves the operator's identity and the node addresses from the command line, the environment
//! or a context.

use std::ffi::OsString;
use std::path::PathBuf;

use client::Identity;
use i18n::tr;
use proto::api::v1 as api;

use super::contexts::{Context, ContextStore};
use super::local_site::{SERVICE_NODE_DIRS, fallback_identity};
use crate::failure::client_error::{expired_identity, unusable_identity};
use crate::failure::{ErrorCode, Failure};
use crate::options::Options;
use crate::options::values::parse_context;

/// The environment variable that names the identity file.
const IDENTITY_VARIABLE: &str = "QUORUMCALL_IDENTITY";
/// The environment variable that names a context.
const CONTEXT_VARIABLE: &str = "QUORUMCALL_CONTEXT";

/// An identity and the nodes to connect to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Access {
    /// The path of the identity file, which holds the certificate and its private key.
    pub identity: PathBuf,
    /// Node addresses. If empty, those in the identity file are used.
    pub endpoints: Vec<String>,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Environment {
    pub identity: Option<PathBuf>,
    pub context: Option<String>,
    /// The user's configuration directory. `None` if there is no home directory.
    pub dir: Option<PathBuf>,
    /// The directories in which a service may run a node.
    pub service_dirs: Vec<PathBuf>,
}

/// Returns the path of the default identity, in the current directory.
pub(crate) fn default_identity_path() -> PathBuf {
    "operator.identity".into()
}

/// Returns the site and address of each node that is not leaving the cluster.
pub fn addresses(cluster: &api::ClusterStatus) -> Vec<(String, String)> {
    let nodes = cluster.nodes.iter().filter(|node| !node.leaving);
    nodes.map(|node| (node.site.clone(), node.address.clone())).collect()
}

impl Options {
    /// Loads the identity and returns it with the selected nodes.
    ///
    /// # Errors
    ///
    /// Fails if no identity can be resolved, or if the identity is unusable.
    pub fn load_identity(&self) -> Result<(Identity, Access), Failure> {
        if let Some(visit) = &self.visit {
            let access = Access { identity: PathBuf::new(), endpoints: Vec::new() };
            return Ok((Identity::of_visit(visit.clone()), access));
        }
        let access = self.resolve_access()?;
        let identity = Identity::load(&access.identity);
        let identity = identity.map_err(|error| unusable_identity(&access.identity, &error))?;
        identity.check_expiry().map_err(|error| expired_identity(&access.identity, &error))?;
        Ok((identity, access))
    }

    /// Resolves the identity and the nodes.
    ///
    /// The order of precedence is `--identity`, `--context`, `QUORUMCALL_IDENTITY`,
    /// `QUORUMCALL_CONTEXT`, the current context, `operator.identity` in the current directory, and
    /// the node on this machine.
    ///
    /// # Errors
    ///
    /// Fails if the context does not exist or the contexts file cannot be read.
    pub(crate) fn resolve_access(&self) -> Result<Access, Failure> {
        self.access_in(&Environment::read_process_env())
    }

    /// Returns the installation to which the selected identity belongs, or else this machine's.
    pub fn installation(&self) -> i18n::Installation {
        let identity = self.resolve_access().map(|access| access.identity);
        i18n::Installation::detect(&identity.unwrap_or_default())
    }

    pub(crate) fn access_in(&self, environment: &Environment) -> Result<Access, Failure> {
        let Self { identity, context, endpoints, .. } = self;
        let by_identity = |identity: &PathBuf| Access {
            identity: identity.clone(),
            endpoints: endpoints.clone(),
        };
        // The command line takes precedence over the environment.
        let exported = environment.identity.as_ref().filter(|_| context.is_none());
        if let Some(identity) = identity.as_ref().or(exported) {
            return Ok(by_identity(identity));
        }
        let named = match (context, &environment.context) {
            (Some(name), _) => Some(name.clone()),
            (None, Some(name)) => Some(parse_context(name).map_err(|why| {
                Failure::new(
                    ErrorCode::NotFound,
                    tr!("context-variable-invalid", variable = CONTEXT_VARIABLE),
                    i18n::text(&why).into_owned(),
                    tr!("context-variable-invalid-remedy"),
                )
            })?),
            (None, None) => None,
        };
        let contexts = match (&environment.dir, &named) {
            // Without a home directory there are no contexts.
            (None, None) => return Ok(by_identity(&fallback_identity(environment))),
            _ => environment.store()?.read()?,
        };
        let Some(name) = named.or_else(|| contexts.in_use.clone()) else {
            return Ok(by_identity(&fallback_identity(environment)));
        };
        let Context { identity, endpoints: saved } = contexts.find(&name)?.clone();
        let endpoints = if endpoints.is_empty() { saved } else { endpoints.clone() };
        Ok(Access { identity, endpoints })
    }
}

impl Environment {
    pub(crate) fn read_process_env() -> Self {
        let variable = |name: &str| std::env::var_os(name).filter(|value| !value.is_empty());
        // As in the XDG Base Directory Specification, a relative path is ignored.
        let absolute =
            |value: OsString| Some(PathBuf::from(value)).filter(|path| path.is_absolute());
        let home = || Some(variable("HOME").and_then(absolute)?.join(".config"));
        Self {
            identity: variable(IDENTITY_VARIABLE).map(PathBuf::from),
            context: variable(CONTEXT_VARIABLE).map(|name| name.to_string_lossy().into_owned()),
            dir: variable("XDG_CONFIG_HOME").and_then(absolute).or_else(home),
            service_dirs: SERVICE_NODE_DIRS.map(PathBuf::from).into(),
        }
    }

    /// Returns the context store.
    pub(crate) fn store(&self) -> Result<ContextStore, Failure> {
        let dir = self.dir.as_ref().ok_or_else(|| {
            Failure::new(
                ErrorCode::Contexts,
                tr!("context-no-directory"),
                tr!("context-no-directory-cause"),
                tr!("context-no-directory-remedy"),
            )
        })?;
        Ok(ContextStore::in_dir(dir.join("quorumcall")))
    }

    /// Returns the environment variable that overrides the current context, if one is set.
    pub(crate) fn overriding_variable(&self) -> Option<&'static str> {
        match (&self.identity, &self.context) {
            (Some(_), _) => Some(IDENTITY_VARIABLE),
            (None, Some(_)) => Some(CONTEXT_VARIABLE),
            (None, None) => None,
        }
    }
}

//! How Quorumcall is installed on this machine, so that remedies name commands that work here.

use std::path::{Path, PathBuf};
use std::sync::{PoisonError, RwLock};

/// The file that marks a site's directory of `quorumcall serve`.
pub const SITE_SETTINGS_FILE: &str = "serve.toml";
/// The site's directory of the service `quorumcall-serve`.
const SERVICE_DIR: &str = "/var/lib/quorumcall-site";

static CURRENT: RwLock<Installation> = RwLock::new(Installation::Separate);

/// The way in which a machine runs its node and its gateway.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Installation {
    /// A user runs `quorumcall serve` on this site's directory.
    Serve(PathBuf),
    /// The service `quorumcall-serve`.
    Service,
    /// Separate node and gateway processes, or no site on this machine.
    Separate,
}

impl Installation {
    /// Returns the installation whose site's directory is `dir`.
    pub fn at(dir: &Path) -> Self {
        match is_within_service(dir) {
            true => Self::Service,
            false => Self::Serve(dir.to_owned()),
        }
    }

    /// Returns the installation to which `path` belongs: a site's directory, its node's directory,
    /// or a file in either.
    pub fn of(path: &Path) -> Self {
        let path = path.canonicalize().or_else(|_| std::path::absolute(path)).unwrap_or_default();
        // Only its owner can look into the service's directory.
        let is_site = |dir: &&Path| dir.join(SITE_SETTINGS_FILE).exists() || is_within_service(dir);
        path.ancestors().take(3).find(is_site).map_or(Self::Separate, Self::at)
    }

    /// Returns the installation of the user's `identity`, or else the service if it has run here.
    pub fn detect(identity: &Path) -> Self {
        match Self::of(identity) {
            Self::Separate => Self::of(Path::new(SERVICE_DIR)),
            own => own,
        }
    }

    /// Returns the installation that this process has [selected](Self::select).
    pub fn current() -> Self {
        CURRENT.read().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Makes this installation the one that the process's remedies describe.
    pub fn select(self) {
        *CURRENT.write().unwrap_or_else(PoisonError::into_inner) = self;
    }

    /// Returns whether `quorumcall serve` runs the site, directly or as a service.
    pub fn is_serve(&self) -> bool {
        *self != Self::Separate
    }

    /// Returns the site's directory, unless the processes are separate.
    pub fn site_dir(&self) -> Option<&Path> {
        match self {
            Self::Serve(dir) => Some(dir),
            Self::Service => Some(Path::new(SERVICE_DIR)),
            Self::Separate => None,
        }
    }

    /// Returns the command that starts the node, and under `serve` the whole site.
    pub fn start_command(&self) -> String {
        match self {
            Self::Serve(dir) => format!("quorumcall serve --data {}", quote(dir)),
            Self::Service => "systemctl start quorumcall-serve".to_owned(),
            Self::Separate => "systemctl start quorumcall-node".to_owned(),
        }
    }

    /// Returns the command that plans a recovery from the stopped node.
    pub fn recover_command(&self) -> String {
        match self {
            Self::Serve(_) => format!("{} --recover", self.start_command()),
            Self::Service => {
                format!("runuser -u quorumcall -- quorumcall serve --data {SERVICE_DIR} --recover")
            }
            Self::Separate => "quorumcall node recover --data /var/lib/quorumcall".to_owned(),
        }
    }
}

fn is_within_service(path: &Path) -> bool {
    let canonical = |path: &Path| path.canonicalize().ok();
    let both = canonical(path).zip(canonical(Path::new(SERVICE_DIR)));
    both.is_some_and(|(path, service)| path.starts_with(service))
}

fn quote(path: &Path) -> String {
    let text = path.to_string_lossy();
    shlex::try_quote(&text).unwrap_or_default().into_owned()
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn site_is_found_from_its_node_and_its_files() {
        let home = tempfile::tempdir().unwrap();
        let site = home.path().canonicalize().unwrap().join("my site");
        fs::create_dir_all(site.join("node")).unwrap();
        assert_eq!(Installation::of(&site.join("node")), Installation::Separate);
        fs::write(site.join(SITE_SETTINGS_FILE), "").unwrap();
        for path in [site.clone(), site.join("node"), site.join("node/owner.identity")] {
            assert_eq!(Installation::of(&path), Installation::Serve(site.clone()));
        }
        assert!(Installation::of(&site).recover_command().ends_with("/my site' --recover"));
    }
}

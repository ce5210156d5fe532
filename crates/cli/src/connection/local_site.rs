//! The node on this machine, which commands use if nothing selects another cluster.
//!
//! `quorumcall serve` registers its node with a symbolic link in the user's configuration directory.
//! The services have fixed directories.

use std::fs::{self, DirBuilder};
use std::io;
use std::os::unix::fs::{DirBuilderExt, symlink};
use std::path::{Path, PathBuf};

use super::access::{Environment, default_identity_path};

/// The nodes' directories of the services `quorumcall-serve` and `quorumcall-node`.
pub const SERVICE_NODE_DIRS: [&str; 2] = ["/var/lib/quorumcall-site/node", "/var/lib/quorumcall"];
const LINK: &str = "quorumcall/local-site.identity";
pub(crate) const OWNER_FILE: &str = "owner.identity";

/// Returns the identity with which the owner of a node's directory runs commands.
///
/// Below feature level 7, only the node that created the cluster has one: the first administrator's.
pub fn local_identity(node_dir: &Path) -> PathBuf {
    let (owner, operator) = (node_dir.join(OWNER_FILE), node_dir.join(default_identity_path()));
    if !owner.exists() && operator.exists() { operator } else { owner }
}

/// Returns whether `dir` is a node's directory that this user can enter.
pub fn is_node_dir(dir: &Path) -> bool {
    dir.join("node.identity").exists()
}

/// Returns the directory of the node that is registered in a user's configuration directory.
pub fn registered_node_dir(config_dir: &Path) -> Option<PathBuf> {
    let target = fs::read_link(config_dir.join(LINK)).ok()?;
    target.parent().filter(|dir| is_node_dir(dir)).map(Path::to_owned)
}

/// Returns the identity to use without an option, a variable or a current context.
pub(super) fn fallback_identity(environment: &Environment) -> PathBuf {
    let default = default_identity_path();
    if default.symlink_metadata().is_ok() {
        return default;
    }
    let registered = environment.dir.as_deref().and_then(registered_node_dir);
    let service = || environment.service_dirs.iter().find(|dir| is_node_dir(dir)).cloned();
    registered.or_else(service).map_or(default, |dir| local_identity(&dir))
}

/// Makes the node at the absolute path `node_dir` the fallback, unless another site's node already
/// is. Returns whether commands without options use it.
pub fn register_local_site(node_dir: &Path) -> bool {
    let environment = Environment::read_process_env();
    if let Some(dir) = &environment.dir {
        // After a failure, the result is false and the caller names the identity instead.
        let _ = create_link(dir, node_dir);
    }
    let contexts = environment.dir.as_ref().map(|_| environment.store().and_then(|it| it.read()));
    environment.overriding_variable().is_none()
        && contexts.is_none_or(|read| read.is_ok_and(|contexts| contexts.in_use.is_none()))
        && fallback_identity(&environment) == local_identity(node_dir)
}

fn create_link(config_dir: &Path, node_dir: &Path) -> io::Result<()> {
    let (link, identity) = (config_dir.join(LINK), local_identity(node_dir));
    let is_taken = registered_node_dir(config_dir).is_some_and(|other| other != node_dir);
    if is_taken || fs::read_link(&link).is_ok_and(|target| target == identity) {
        return Ok(());
    }
    if link.is_symlink() {
        fs::remove_file(&link)?;
    }
    DirBuilder::new().recursive(true).mode(0o700).create(config_dir.join("quorumcall"))?;
    symlink(identity, link)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn node_dir(parent: &Path, name: &str, files: &[&str]) -> PathBuf {
        let dir = parent.join(name);
        fs::create_dir(&dir).unwrap();
        for file in files.iter().chain(&["node.identity"]) {
            fs::write(dir.join(file), "").unwrap();
        }
        dir
    }

    #[test]
    fn first_site_stays_the_fallback_until_it_is_deleted() {
        let dir = tempfile::tempdir().unwrap();
        let environment = Environment { dir: Some(dir.path().into()), ..Environment::default() };
        assert_eq!(fallback_identity(&environment), default_identity_path());

        let [first, second] = ["first", "second"].map(|name| node_dir(dir.path(), name, &[]));
        for node in [&first, &second] {
            create_link(dir.path(), node).unwrap();
            assert_eq!(fallback_identity(&environment), first.join(OWNER_FILE));
        }
        fs::remove_dir_all(first).unwrap();
        create_link(dir.path(), &second).unwrap();
        assert_eq!(fallback_identity(&environment), second.join(OWNER_FILE));
    }

    #[test]
    fn service_needs_no_home_and_prefers_the_owner_to_the_first_administrator() {
        let dir = tempfile::tempdir().unwrap();
        let node = node_dir(dir.path(), "node", &["operator.identity"]);
        let service_dirs = vec![dir.path().join("absent"), node.clone()];
        let environment = Environment { service_dirs, ..Environment::default() };
        assert_eq!(fallback_identity(&environment), node.join("operator.identity"));
        fs::write(node.join(OWNER_FILE), "").unwrap();
        assert_eq!(fallback_identity(&environment), node.join(OWNER_FILE));
    }
}

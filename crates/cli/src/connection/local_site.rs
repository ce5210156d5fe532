//! The site that `quorumcall serve` runs for this user, which commands use if nothing selects
//! another cluster. A symbolic link in the configuration directory points to its identity.

use std::fs::{self, DirBuilder};
use std::io;
use std::os::unix::fs::{DirBuilderExt, symlink};
use std::path::{Path, PathBuf};

use super::access::{Environment, default_identity_path};

const LINK: &str = "quorumcall/local-site.identity";

/// Returns the identity to use without an option, a variable or a current context.
pub(super) fn fallback_identity(environment: &Environment) -> PathBuf {
    let default = default_identity_path();
    let dir = environment.dir.as_ref().filter(|_| default.symlink_metadata().is_err());
    dir.and_then(|dir| fs::read_link(dir.join(LINK)).ok()).unwrap_or(default)
}

/// Makes the absolute path `identity` the fallback, unless another site's identity already is.
/// Returns whether commands without options use it.
pub fn register_local_site(identity: &Path) -> bool {
    let environment = Environment::read_process_env();
    let contexts = environment.store().and_then(|store| store.read());
    environment.dir.as_ref().is_some_and(|dir| create_link(dir, identity).is_ok())
        && environment.overriding_variable().is_none()
        && contexts.is_ok_and(|contexts| contexts.in_use.is_none())
        && fallback_identity(&environment) == identity
}

fn create_link(config_dir: &Path, identity: &Path) -> io::Result<()> {
    let link = config_dir.join(LINK);
    if link.try_exists()? {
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

    #[test]
    fn first_site_stays_the_fallback_until_it_is_deleted() {
        let dir = tempfile::tempdir().unwrap();
        let environment = Environment { dir: Some(dir.path().into()), ..Environment::default() };
        assert_eq!(fallback_identity(&environment), default_identity_path());

        let [first, second] = ["first", "second"].map(|name| dir.path().join(name));
        for identity in [&first, &second] {
            fs::write(identity, "").unwrap();
            create_link(dir.path(), identity).unwrap();
            assert_eq!(fallback_identity(&environment), first);
        }
        fs::remove_file(first).unwrap();
        create_link(dir.path(), &second).unwrap();
        assert_eq!(fallback_identity(&environment), second);
    }
}

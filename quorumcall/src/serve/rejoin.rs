//! Crash-safe replacement of a site's node by one that has joined on the same machine.
//!
//! ```text
//! node/rejoin.new/          the joining node; the old one is untouched until the cluster admits it
//! node/rejoin.ready/        the same, once the old node's files are aside
//! node/before-recovery-…/   the old node's files, which the new node deletes like a recovery's
//! ```
//!
//! The old node's settings, backups, islands and recordings stay.

use std::fs;
use std::path::{Path, PathBuf};

use cli::Failure;
use i18n::tr;
use node::bootstrap::CONFIG_FILE;
use node::config::NodeConfig;
use node::joining::{JOINED_FILE, PENDING_FILE};
use node::program::say;

use super::directory::{self, file_failure};
use super::set_aside::{move_entries, new_dir_name, set_aside, sync};

const STAGING_DIR: &str = "rejoin.new";
const READY_DIR: &str = "rejoin.ready";

pub fn staging_dir(node_dir: &Path) -> PathBuf {
    node_dir.join(STAGING_DIR)
}

/// Installs the staged node, if it has joined. Repeats safely after a crash.
pub fn install(node_dir: &Path) -> Result<(), Failure> {
    let (staging, ready) = (staging_dir(node_dir), node_dir.join(READY_DIR));
    let failed = |error| file_failure(node_dir, error);
    if staging.join(JOINED_FILE).exists() && !staging.join(PENDING_FILE).exists() {
        let config = keep_old_settings(node_dir, &staging)?;
        let aside = node_dir.join(new_dir_name());
        set_aside(node_dir, &aside, &staging, &config).map_err(failed)?;
        fs::rename(&staging, &ready).and_then(|()| sync(node_dir)).map_err(failed)?;
        say(&tr!("serve-restore-replaced", dir = aside.display()));
    }
    if ready.exists() {
        move_entries(&ready, node_dir, |_| false).map_err(failed)?;
        fs::remove_dir(&ready).map_err(failed)?;
    }
    Ok(())
}

/// Adds the settings of the old `node.toml`, if it is readable, to the staged one. Returns the result.
fn keep_old_settings(node_dir: &Path, staging: &Path) -> Result<NodeConfig, Failure> {
    let file = staging.join(CONFIG_FILE);
    let new = NodeConfig::load(&file).map_err(|error| file_failure(&file, error))?;
    let Ok(old) = NodeConfig::load(&node_dir.join(CONFIG_FILE)) else { return Ok(new) };
    let NodeConfig { node, site, listen, address, timing, .. } = new;
    let config = NodeConfig { node, site, listen, address, timing, data: "".into(), ..old };
    directory::write(&file, &config.to_toml())?;
    Ok(config)
}

#[cfg(test)]
mod tests {
    use acd::ids::{NodeId, SiteId};
    use node::config::Profile;

    use super::*;

    fn write_node(dir: &Path, id: u64, recordings_dir: Option<PathBuf>, files: &[&str]) {
        fs::create_dir_all(dir).unwrap();
        let site = SiteId::new("lviv").unwrap();
        let config = NodeConfig::new(NodeId(id), site, "127.0.0.1:7400", "".into(), Profile::Wan);
        fs::write(dir.join(CONFIG_FILE), NodeConfig { recordings_dir, ..config }.to_toml())
            .unwrap();
        files.iter().for_each(|name| fs::write(dir.join(name), id.to_string()).unwrap());
    }

    #[test]
    fn old_node_is_replaced_only_after_the_join_and_despite_crashes() {
        let dir = tempfile::tempdir().unwrap();
        let (node_dir, staging) = (dir.path(), staging_dir(dir.path()));
        let kept = ["island", "backups", "recording-store", "calls"];
        write_node(
            node_dir,
            2,
            Some(node_dir.join("calls")),
            &[&kept[..], &["log", "events"]].concat(),
        );
        write_node(&staging, 4, None, &["log", JOINED_FILE, PENDING_FILE]);
        let content = |name: &str| fs::read_to_string(node_dir.join(name)).unwrap_or_default();
        let config = || NodeConfig::load(&node_dir.join(CONFIG_FILE)).unwrap();
        install(node_dir).unwrap();
        assert_eq!((content("log").as_str(), config().node.0), ("2", 2));

        fs::remove_file(staging.join(PENDING_FILE)).unwrap();
        install(node_dir).unwrap();
        // The state after a crash between two moves into place.
        fs::create_dir(node_dir.join(READY_DIR)).unwrap();
        fs::rename(node_dir.join("log"), node_dir.join(READY_DIR).join("log")).unwrap();
        install(node_dir).unwrap();
        assert_eq!(["log", "events"].map(content), ["4", ""]);
        assert_eq!(kept.map(content), ["2"; 4]);
        assert_eq!((config().node.0, config().recordings_dir), (4, Some(node_dir.join("calls"))));
    }
}

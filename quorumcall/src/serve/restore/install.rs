//! Crash-safe replacement of a site's node by a restored one.
//!
//! ```text
//! node/restore.new/         the restored node, which is disposable until the record names it
//! restored.toml             the record: the source, and the stage of the replacement
//! node/before-recovery-…/   the old node's files, which the new node deletes like a recovery's
//! ```
//!
//! The old node's backups, islands and recordings stay in place.

use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use cli::Failure;
use node::bootstrap::CONFIG_FILE;
use node::config::NodeConfig;
use node::dir::SITE_NODE;
use serde::{Deserialize, Serialize};

use crate::serve::directory::{NODE_LOCK_FILE, file_failure, read, write};
use crate::serve::set_aside::{move_entries, new_dir_name, set_aside, sync};

const RECORD_FILE: &str = "restored.toml";
const STAGING_DIR: &str = "restore.new";

/// The progress of a restore. Each stage's work can be repeated after a crash.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum RestoreStage {
    /// The staged node is complete, and the old node's files are being moved aside.
    Staged,
    /// The staged files are being moved into place.
    Cleared,
    Installed,
    /// The site has started, and has printed the next steps.
    Served,
}

/// `restored.toml`: the restore from which the site comes.
#[derive(Serialize, Deserialize)]
pub struct RestoreRecord {
    pub(super) source: PathBuf,
    pub(super) stage: RestoreStage,
    /// The name of the directory that receives the old node's files.
    pub(super) replaced_dir: String,
    #[serde(default)]
    pub(super) missing_sites: Vec<MissingSite>,
}

/// A site of the backup that must join again.
#[derive(Serialize, Deserialize)]
pub struct MissingSite {
    pub id: String,
    pub is_witness: bool,
}

impl RestoreRecord {
    pub(super) fn path(dir: &Path) -> PathBuf {
        dir.join(RECORD_FILE)
    }

    pub(super) fn advance(&mut self, dir: &Path, stage: RestoreStage) -> Result<(), Failure> {
        self.stage = stage;
        let file = Self::path(dir);
        write(&file, &toml::to_string(self).map_err(|error| file_failure(&file, error))?)
    }
}

pub(super) fn staging_dir(dir: &Path) -> PathBuf {
    dir.join(SITE_NODE).join(STAGING_DIR)
}

/// Installs the staged node. From its first write on, an interruption leads to the new node.
pub(super) fn commit(
    dir: &Path,
    source: PathBuf,
    missing_sites: Vec<MissingSite>,
) -> Result<RestoreRecord, Failure> {
    let replaced_dir = new_dir_name();
    let mut record =
        RestoreRecord { source, stage: RestoreStage::Staged, replaced_dir, missing_sites };
    let node_dir = dir.join(SITE_NODE);
    sync(&node_dir).map_err(|error| file_failure(&node_dir, error))?;
    record.advance(dir, RestoreStage::Staged)?;
    finish(dir, &mut record)?;
    Ok(record)
}

/// Finishes a committed restore, or removes the files of an uncommitted one. Returns the record of
/// the latest committed restore.
pub(super) fn resume(dir: &Path) -> Result<Option<RestoreRecord>, Failure> {
    let file = RestoreRecord::path(dir);
    let parsed = read(&file)?.map(|text| toml::from_str(&text)).transpose();
    let mut record: Option<RestoreRecord> =
        parsed.map_err(|error| file_failure(&file, error.message()))?;
    if let Some(record) = &mut record {
        finish(dir, record)?;
    }
    match fs::remove_dir_all(staging_dir(dir)) {
        Err(error) if error.kind() != ErrorKind::NotFound => {
            Err(file_failure(&staging_dir(dir), error))
        }
        _ => Ok(record),
    }
}

/// Cleans up after a failed restore, so that a new directory is empty again.
pub(super) fn abandon(dir: &Path) {
    // The restore's own error is reported, and the next start repeats this step.
    let _ = resume(dir);
    // Fails unless the directory is empty, in which case no node holds the lock.
    let _ = fs::remove_dir(dir.join(SITE_NODE));
    if !dir.join(SITE_NODE).exists() {
        let _ = fs::remove_file(dir.join(NODE_LOCK_FILE));
    }
}

fn finish(dir: &Path, record: &mut RestoreRecord) -> Result<(), Failure> {
    let (node_dir, staging) = (dir.join(SITE_NODE), staging_dir(dir));
    let failed = |error| file_failure(&node_dir, error);
    if record.stage == RestoreStage::Staged {
        let file = staging.join(CONFIG_FILE);
        let config = NodeConfig::load(&file).map_err(|error| file_failure(&file, error))?;
        let aside = node_dir.join(&record.replaced_dir);
        set_aside(&node_dir, &aside, &staging, &config).map_err(failed)?;
        record.advance(dir, RestoreStage::Cleared)?;
    }
    if record.stage == RestoreStage::Cleared {
        move_entries(&staging, &node_dir, |_| false).map_err(failed)?;
        record.advance(dir, RestoreStage::Installed)?;
        fs::remove_dir(&staging).map_err(failed)?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use acd::ids::{NodeId, SiteId};
    use node::config::Profile;

    use super::*;

    const REPLACED: &str = "before-recovery-1";

    /// Returns a site with an old node, and a staged one that keeps its recordings in `node/calls`.
    fn staged_site() -> tempfile::TempDir {
        let dir = tempfile::tempdir().unwrap();
        let (node_dir, staging) = (dir.path().join(SITE_NODE), staging_dir(dir.path()));
        fs::create_dir_all(&staging).unwrap();
        for name in ["log", "marker", "events", "backups", "calls"] {
            fs::write(node_dir.join(name), "old").unwrap();
        }
        for name in ["log", "marker"] {
            fs::write(staging.join(name), "new").unwrap();
        }
        let site = SiteId::new("main").unwrap();
        let mut config =
            NodeConfig::new(NodeId(2), site, "127.0.0.1:7400", "".into(), Profile::Wan);
        config.recordings_dir = Some(node_dir.join("calls"));
        fs::write(staging.join(CONFIG_FILE), config.to_toml()).unwrap();
        dir
    }

    fn content(dir: &Path, name: &str) -> Option<String> {
        fs::read_to_string(dir.join(SITE_NODE).join(name)).ok()
    }

    #[test]
    fn uncommitted_restore_leaves_the_old_node() {
        let dir = staged_site();
        assert!(resume(dir.path()).unwrap().is_none());
        assert!(!staging_dir(dir.path()).exists());
        assert_eq!(content(dir.path(), "log").unwrap(), "old");
    }

    #[test]
    fn committed_restore_is_finished_after_a_crash_at_any_move() {
        let aside = ["log", "marker", "events"].map(|it| (it.into(), format!("{REPLACED}/{it}")));
        let staged =
            ["log", "marker", CONFIG_FILE].map(|it| (format!("{STAGING_DIR}/{it}"), it.into()));
        let moves: Vec<(String, String)> = aside.into_iter().chain(staged).collect();
        for done in 0..=moves.len() {
            let site = staged_site();
            let (dir, node_dir) = (site.path(), site.path().join(SITE_NODE));
            fs::create_dir(node_dir.join(REPLACED)).unwrap();
            for (from, to) in &moves[..done] {
                fs::rename(node_dir.join(from), node_dir.join(to)).unwrap();
            }
            let stage = if done > 3 { RestoreStage::Cleared } else { RestoreStage::Staged };
            let (source, replaced_dir) = ("s3://backups".into(), REPLACED.into());
            let mut record =
                RestoreRecord { source, stage, replaced_dir, missing_sites: Vec::new() };
            record.advance(dir, stage).unwrap();

            assert_eq!(resume(dir).unwrap().unwrap().stage, RestoreStage::Installed);
            let names = ["log", "marker", "backups", "calls", "before-recovery-1/log", "events"];
            let found = names.map(|name| content(dir, name).unwrap_or_default());
            assert_eq!(found, ["new", "new", "old", "old", "old", ""], "after {done} moves");
            assert!(!staging_dir(dir).exists());
        }
    }
}

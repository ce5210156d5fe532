//! Finds the automatic backups in a node's or site's directory.

use std::path::{Path, PathBuf};

use serde::Deserialize;
use settings::Overlay;

use super::Archive;
use crate::Error;

const CONFIG_FILE: &str = "node.toml";
const CONFIG_BYTES_MAX: u64 = 1 << 20;
const BACKUPS_DIR: &str = "backups";
/// The node's directory within a site's.
const NODE_DIR: &str = "node";

/// The keys of `node.toml` that locate the backups.
#[derive(Default, Deserialize)]
struct NodePaths {
    data: Option<String>,
    backups_dir: Option<String>,
}

/// Returns the directory of a node's automatic backups. A damaged `node.toml` selects the default.
pub fn backups_of_node(node_dir: &Path) -> PathBuf {
    let text = proto::text_file::read(&node_dir.join(CONFIG_FILE), CONFIG_BYTES_MAX).ok();
    let parsed = text.and_then(|text| Overlay::from_env("QUORUMCALL_NODE").deserialise(&text).ok());
    let NodePaths { data, backups_dir } = parsed.map(|(paths, _)| paths).unwrap_or_default();
    match backups_dir.filter(|dir| !dir.is_empty()) {
        Some(dir) => node_dir.join(dir),
        None => node_dir.join(data.unwrap_or_default()).join(BACKUPS_DIR),
    }
}

impl Archive {
    /// Like [`Self::open`], but a site's or node's directory stands for its automatic backups.
    pub fn open_source(argument: &Path) -> Result<Option<Self>, Error> {
        match Self::open_node_dir(argument)? {
            None => Self::open(argument),
            found => Ok(found),
        }
    }

    /// Opens the automatic backups of a site's or node's directory. Returns `None` for any other
    /// argument, and for a directory that itself has backups.
    pub fn open_node_dir(argument: &Path) -> Result<Option<Self>, Error> {
        let is_node =
            |path: &PathBuf| path.join(CONFIG_FILE).exists() || path.join(BACKUPS_DIR).is_dir();
        let node_dir = [argument.join(NODE_DIR), argument.to_owned()].into_iter().find(is_node);
        let Some(node_dir) = node_dir else { return Ok(None) };
        let has_backups = !Self::directory(argument).list(None)?.is_empty();
        Ok((!has_backups).then(|| Self::directory(&backups_of_node(&node_dir))))
    }
}

//! A cache of the cluster's nodes, stored next to an identity that lists only some of them.
//!
//! ```text
//! operator.identity         endpoint: kyiv-1.example:7400
//! operator.identity.nodes   the other nodes, as last reported by the cluster
//! ```
//!
//! Clients fall back to these nodes when the identity's endpoints do not respond. The file holds no
//! secrets, and TLS proves that a node belongs to the cluster, so a missing, stale or wrong file
//! only costs time.
//!
//! Each update replaces the whole list, so the cache follows address changes and recoveries. The
//! file is replaced atomically, so concurrent clients do not interfere. A service with restricted
//! write access can keep the file in its own directory. If the file cannot be written, nothing is
//! persisted.

use std::fs::{self, File, OpenOptions};
use std::io::{self, Read, Write};
use std::os::unix::fs::{MetadataExt, OpenOptionsExt, fchown};
use std::path::{Path, PathBuf};
use std::sync::{Arc, PoisonError};

use super::identity::Identity;

/// Maximum number of cached nodes. No cluster has more voters, and the voters lead to the other
/// nodes.
const NODES_MAX: usize = 20;
/// Maximum size of the node cache file: enough for `NODES_MAX` addresses of 260 bytes, with
/// headroom.
const FILE_BYTES_MAX: u64 = 16 << 10;
const HEADER: &str = "# Cluster nodes to try when those in the identity file are unreachable. `quorumcall` \
     updates this file; it is safe to delete.\n";

/// Returns the path of the cache file for an identity.
fn node_cache_path(identity: &Path) -> PathBuf {
    let mut name = identity.as_os_str().to_owned();
    name.push(".nodes");
    name.into()
}

/// Returns the addresses cached for `cluster` next to an identity, if any.
pub(crate) fn read(identity: &Path, cluster: &str) -> Vec<String> {
    let path = node_cache_path(identity);
    let mut text = String::new();
    // The path may be something else, such as a pipe, that would block the read.
    let is_file = fs::metadata(&path).is_ok_and(|found| found.is_file());
    let read = is_file.then(|| File::open(&path)?.take(FILE_BYTES_MAX).read_to_string(&mut text));
    if !matches!(read, Some(Ok(_))) || !text.lines().any(|line| line == cluster_line(cluster)) {
        return Vec::new();
    }
    let nodes = text.lines().filter_map(|line| line.strip_prefix("endpoint: "));
    nodes.filter(|address| super::is_endpoint(address)).take(NODES_MAX).map(str::to_owned).collect()
}

fn cluster_line(cluster: &str) -> String {
    format!("cluster: {cluster}")
}

/// Orders node addresses round-robin by site, because a whole site may be unreachable.
fn interleave_by_site(nodes: &[(String, String)]) -> Vec<String> {
    let mut turns: Vec<(usize, &str)> = Vec::new();
    for (at, (site, address)) in nodes.iter().enumerate() {
        if super::is_endpoint(address) {
            let before = nodes[..at].iter().filter(|(other, _)| other == site).count();
            turns.push((before, address));
        }
    }
    turns.sort_by_key(|(turn, _)| *turn);
    turns.into_iter().take(NODES_MAX).map(|(_, address)| address.to_owned()).collect()
}

/// Atomically replaces the node cache file of `identity`. The file gets the identity file's owner,
/// if that file exists, even when run as root.
fn write(identity: &Path, text: &str) -> io::Result<()> {
    let path = node_cache_path(identity);
    let mut new = path.clone().into_os_string();
    new.push(format!(".{}", std::process::id()));
    let mut file = OpenOptions::new().write(true).create_new(true).mode(0o600).open(&new)?;
    let maker = file.metadata()?.uid();
    let owner = fs::metadata(identity).ok().filter(|owner| owner.uid() != maker);
    let given = owner.map_or(Ok(()), |to| fchown(&file, Some(to.uid()), Some(to.gid())));
    let written =
        given.and_then(|()| file.write_all(text.as_bytes())).and_then(|()| fs::rename(&new, path));
    if written.is_err() {
        // A leftover temporary file would block the next attempt.
        let _ = fs::remove_file(&new);
    }
    written
}

impl Identity {
    /// Caches the cluster's nodes, given as site and address pairs from a current response. Returns
    /// whether the list changed.
    ///
    /// The list is used by clients created afterwards, and is persisted if the identity was loaded
    /// from a file.
    #[doc(alias = "cache_nodes")]
    pub fn remember(&self, nodes: &[(String, String)]) -> bool {
        let nodes = interleave_by_site(nodes);
        // Poisoning is harmless because the value is replaced as a whole.
        let mut cached = self.cached_nodes.lock().unwrap_or_else(PoisonError::into_inner);
        if nodes.is_empty() || nodes == *cached {
            return false;
        }
        *cached = nodes;
        if let Some(path) = &self.path {
            let nodes = cached.iter().map(|node| format!("endpoint: {node}\n"));
            let text =
                format!("{HEADER}{}\n{}", cluster_line(&self.cluster), nodes.collect::<String>());
            // If the file cannot be written, the list is kept in memory only.
            let _ = write(path, &text);
        }
        true
    }

    /// Keeps the node cache in `dir` instead of next to the identity file, for services that cannot
    /// write elsewhere.
    #[doc(alias = "with_cache_dir")]
    pub fn remembering_in(mut self, dir: &Path) -> Self {
        if let Some(name) = self.path.as_deref().and_then(Path::file_name) {
            let path = dir.join(name);
            self.cached_nodes = Arc::new(read(&path, &self.cluster).into());
            self.path = Some(path);
        }
        self
    }

    /// Returns the identity's endpoints, followed by the cached nodes.
    pub fn nodes(&self) -> Vec<String> {
        let others = self.cached_nodes().into_iter().filter(|node| !self.endpoints.contains(node));
        self.endpoints.iter().cloned().chain(others).collect()
    }

    /// Returns the addresses of the cluster nodes cached for this identity.
    pub(crate) fn cached_nodes(&self) -> Vec<String> {
        self.cached_nodes.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt;
    use std::sync::Mutex;

    use acd::ids::PrincipalId;

    use super::*;

    const CLUSTER: &str = "00112233445566778899aabbccddeeff";

    fn identity(path: &Path) -> Identity {
        Identity {
            cluster: CLUSTER.to_owned(),
            principal: PrincipalId::new("olena").expect("a name"),
            serial: None,
            endpoints: vec!["kyiv-1:7400".to_owned()],
            credential: None,
            ca_der: Vec::new(),
            key: String::new(),
            ssh_session: None,
            cached_nodes: Arc::new(Mutex::new(read(path, CLUSTER))),
            path: Some(path.to_owned()),
            source: None,
            island_epoch: None,
        }
    }

    fn nodes(nodes: &[(&str, &str)]) -> Vec<(String, String)> {
        nodes.iter().map(|(site, address)| ((*site).to_owned(), (*address).to_owned())).collect()
    }

    #[test]
    fn nodes_are_cached_next_to_identity_interleaved_by_site() {
        let dir = tempfile::tempdir().expect("a folder");
        let path = dir.path().join("operator.identity");
        fs::write(&path, "").expect("mine");
        let all = nodes(&[
            ("kyiv", "kyiv-1:7400"),
            ("kyiv", "kyiv-2:7400"),
            ("lviv", "lviv-1:7400"),
            ("odesa", "no address"),
        ]);
        assert!(identity(&path).remember(&all));
        assert_eq!(identity(&path).cached_nodes(), ["kyiv-1:7400", "lviv-1:7400", "kyiv-2:7400"]);
        assert!(!identity(&path).remember(&all), "the nodes are already known");
        // The cluster has moved, or has permanently lost the other nodes.
        assert!(identity(&path).remember(&nodes(&[("lviv", "10.0.0.2:7400")])));
        assert_eq!(identity(&path).cached_nodes(), ["10.0.0.2:7400"]);
        assert_eq!(identity(&path).nodes(), ["kyiv-1:7400", "10.0.0.2:7400"]);
        assert_eq!(read(&path, "another"), [""; 0], "the file now holds another identity");
        assert_eq!(fs::read_dir(dir.path()).expect("mine").count(), 2, "no temporary file remains");
    }

    #[test]
    fn service_caches_nodes_in_its_own_directory() {
        let [settings, own] = [(); 2].map(|()| tempfile::tempdir().expect("a folder"));
        let path = settings.path().join("gateway.identity");
        fs::write(&path, "").expect("mine");
        let started = || identity(&path).remembering_in(own.path());
        assert!(started().remember(&nodes(&[("lviv", "lviv-1:7400")])));
        assert_eq!(started().nodes(), ["kyiv-1:7400", "lviv-1:7400"]);
        assert_eq!(fs::read_dir(settings.path()).expect("mine").count(), 1);
    }

    #[test]
    fn unwritable_cache_is_kept_in_memory() {
        let dir = tempfile::tempdir().expect("a folder");
        let path = dir.path().join("operator.identity");
        fs::write(&path, "").expect("mine");
        // Put a directory at the file's path, which not even root can replace.
        fs::create_dir_all(node_cache_path(&path).join("full")).expect("mine");
        fs::set_permissions(&path, fs::Permissions::from_mode(0o400)).expect("mine");
        let identity = identity(&path);
        assert!(identity.remember(&nodes(&[("lviv", "lviv-1:7400")])));
        assert_eq!(
            (identity.cached_nodes(), read(&path, CLUSTER)),
            (vec!["lviv-1:7400".into()], vec![])
        );
        assert_eq!(fs::read_dir(dir.path()).expect("mine").count(), 2, "no temporary file remains");
    }
}

//! The nodes of a cluster, remembered beside the identity that names only some of them.
//!
//! ```text
//! operator.identity         endpoint: kyiv-1.example:7400
//! operator.identity.nodes   the others, as the cluster has named them last
//! ```
//!
//! Clients ask these nodes when those of the identity do not answer. The file has no secrets, and TLS proves that a node
//! belongs to the cluster. So it may be lost, old or wrong: that costs time and nothing else. Each answer replaces the whole
//! list, so that it follows the cluster to other addresses, and to the nodes that remain after a recovery. Programs replace
//! the file in one step, and so do not disturb each other. A service that may write nowhere else has the file in a folder of
//! its own. Where it cannot be written, nothing is remembered.

use std::fs::{self, File, OpenOptions};
use std::io::{self, Read, Write};
use std::os::unix::fs::{MetadataExt, OpenOptionsExt, fchown};
use std::path::{Path, PathBuf};
use std::sync::{Arc, PoisonError};

use super::Identity;

/// Most nodes that are remembered. No cluster has more voters, and they lead to the other nodes.
const NODES_MAX: usize = 20;
/// Largest file in bytes: that many addresses of 260 bytes, with room.
const FILE_BYTES_MAX: u64 = 16 << 10;
const HEAD: &str = "# The nodes of the cluster, for when those in the identity do not answer. `quorumcall` renews \
                    this file, and can do without it.\n";

/// The file beside this identity.
fn beside(identity: &Path) -> PathBuf {
    let mut name = identity.as_os_str().to_owned();
    name.push(".nodes");
    name.into()
}

/// The addresses that are remembered for this cluster beside an identity. Empty: none are.
pub(super) fn read(identity: &Path, cluster: &str) -> Vec<String> {
    let path = beside(identity);
    let mut text = String::new();
    // Something else may have this name, such as a pipe, on which a program would wait.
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

/// The addresses of nodes, one of each city before the second one of any: a whole city may be silent.
fn by_turns(nodes: &[(String, String)]) -> Vec<String> {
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

/// Replaces the file. It belongs to the owner of the identity, also if the system's administrator runs this. In a folder of the
/// program's own there is no identity.
fn write(identity: &Path, text: &str) -> io::Result<()> {
    let path = beside(identity);
    let mut new = path.clone().into_os_string();
    new.push(format!(".{}", std::process::id()));
    let mut file = OpenOptions::new().write(true).create_new(true).mode(0o600).open(&new)?;
    let maker = file.metadata()?.uid();
    let owner = fs::metadata(identity).ok().filter(|owner| owner.uid() != maker);
    let given = owner.map_or(Ok(()), |to| fchown(&file, Some(to.uid()), Some(to.gid())));
    let written =
        given.and_then(|()| file.write_all(text.as_bytes())).and_then(|()| fs::rename(&new, path));
    if written.is_err() {
        // What could not be renamed is in the way of the next attempt.
        let _ = fs::remove_file(&new);
    }
    written
}

impl Identity {
    /// Remembers the nodes of the cluster, each by its site and its address, as a current answer names them: for clients
    /// that are made after this, and if the identity was read from a file, for the next start. Returns whether they are
    /// others than before.
    pub fn remember(&self, nodes: &[(String, String)]) -> bool {
        let nodes = by_turns(nodes);
        // The value is replaced as a whole.
        let mut known = self.known.lock().unwrap_or_else(PoisonError::into_inner);
        if nodes.is_empty() || nodes == *known {
            return false;
        }
        *known = nodes;
        if let Some(path) = &self.path {
            let nodes = known.iter().map(|node| format!("endpoint: {node}\n"));
            let text =
                format!("{HEAD}{}\n{}", cluster_line(&self.cluster), nodes.collect::<String>());
            // A folder or a disk that cannot be written: this program knows the nodes until it ends.
            let _ = write(path, &text);
        }
        true
    }

    /// This identity with its nodes remembered in a folder of the program's own, and not beside the file that it was read from:
    /// a service may be able to write nowhere else.
    pub fn remembering_in(mut self, folder: &Path) -> Self {
        if let Some(name) = self.path.as_deref().and_then(Path::file_name) {
            let path = folder.join(name);
            self.known = Arc::new(read(&path, &self.cluster).into());
            self.path = Some(path);
        }
        self
    }

    /// The addresses of the nodes that it names, and then of those that it remembers.
    pub fn nodes(&self) -> Vec<String> {
        let others = self.known().into_iter().filter(|node| !self.endpoints.contains(node));
        self.endpoints.iter().cloned().chain(others).collect()
    }

    /// The nodes that it remembers.
    pub(super) fn known(&self) -> Vec<String> {
        self.known.lock().unwrap_or_else(PoisonError::into_inner).clone()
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
            authority_der: Vec::new(),
            key: String::new(),
            visit: None,
            known: Arc::new(Mutex::new(read(path, CLUSTER))),
            path: Some(path.to_owned()),
            source: None,
            island: None,
        }
    }

    fn nodes(nodes: &[(&str, &str)]) -> Vec<(String, String)> {
        nodes.iter().map(|(site, address)| ((*site).to_owned(), (*address).to_owned())).collect()
    }

    #[test]
    fn the_nodes_are_remembered_beside_the_identity_city_by_city() {
        let folder = tempfile::tempdir().expect("a folder");
        let path = folder.path().join("operator.identity");
        fs::write(&path, "").expect("mine");
        let all = nodes(&[
            ("kyiv", "kyiv-1:7400"),
            ("kyiv", "kyiv-2:7400"),
            ("lviv", "lviv-1:7400"),
            ("odesa", "no address"),
        ]);
        assert!(identity(&path).remember(&all));
        assert_eq!(identity(&path).known(), ["kyiv-1:7400", "lviv-1:7400", "kyiv-2:7400"]);
        assert!(!identity(&path).remember(&all), "it knows them");
        // The cluster has moved, or has lost the others for good.
        assert!(identity(&path).remember(&nodes(&[("lviv", "10.0.0.2:7400")])));
        assert_eq!(identity(&path).known(), ["10.0.0.2:7400"]);
        assert_eq!(identity(&path).nodes(), ["kyiv-1:7400", "10.0.0.2:7400"]);
        assert_eq!(read(&path, "another"), [""; 0], "another identity lies there now");
        assert_eq!(fs::read_dir(folder.path()).expect("mine").count(), 2, "nothing is left over");
    }

    #[test]
    fn a_service_remembers_the_nodes_in_its_own_folder_and_leaves_that_of_the_identity_alone() {
        let [settings, own] = [(); 2].map(|()| tempfile::tempdir().expect("a folder"));
        let path = settings.path().join("gateway.identity");
        fs::write(&path, "").expect("mine");
        let started = || identity(&path).remembering_in(own.path());
        assert!(started().remember(&nodes(&[("lviv", "lviv-1:7400")])));
        assert_eq!(started().nodes(), ["kyiv-1:7400", "lviv-1:7400"]);
        assert_eq!(fs::read_dir(settings.path()).expect("mine").count(), 1);
    }

    #[test]
    fn without_a_place_to_write_the_nodes_are_known_until_the_program_ends() {
        let folder = tempfile::tempdir().expect("a folder");
        let path = folder.path().join("operator.identity");
        fs::write(&path, "").expect("mine");
        // A folder stands where the file would be: nobody may replace it, not even the administrator.
        fs::create_dir_all(beside(&path).join("full")).expect("mine");
        fs::set_permissions(&path, fs::Permissions::from_mode(0o400)).expect("mine");
        let identity = identity(&path);
        assert!(identity.remember(&nodes(&[("lviv", "lviv-1:7400")])));
        assert_eq!((identity.known(), read(&path, CLUSTER)), (vec!["lviv-1:7400".into()], vec![]));
        assert_eq!(fs::read_dir(folder.path()).expect("mine").count(), 2, "nothing is left over");
    }
}

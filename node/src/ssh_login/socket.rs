//! The Unix socket for local logins. The kernel reports the peer's UID.
//!
//! A service binds the socket in its runtime directory. An ordinary user has no directory that the
//! login account can enter, so `quorumcall ssh set-up` creates one that survives a reboot, and names
//! the node in [`SET_UP_FILE`]. Nodes poll that file, so the set-up needs no restart.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::time::Duration;
use std::{env, io};

use futures::future::BoxFuture;
use serde::{Deserialize, Serialize};
use tokio::net::UnixListener;
use tokio::time::{Instant, sleep_until, timeout_at};

use crate::environment::BoxByteStream;

/// The SSH login socket of the services `quorumcall-serve` and `quorumcall-node`.
pub const SERVICE_SOCKET: &str = "/run/quorumcall/ssh";
/// The SSH login socket of a node that an ordinary user runs.
pub const USER_SOCKET: &str = "/var/lib/quorumcall-ssh/ssh";
/// The file that holds the machine's [`SshSetUp`].
pub const SET_UP_FILE: &str = "/etc/quorumcall/ssh.toml";

const CHECK_INTERVAL: Duration = Duration::from_secs(1);
const SET_UP_BYTES_MAX: u64 = 16 << 10;

/// The record of `quorumcall ssh set-up`.
#[derive(Debug, Serialize, Deserialize)]
pub struct SshSetUp {
    /// The canonical directory of the node that accepts this machine's SSH logins.
    pub node: PathBuf,
    /// The release of the binary that was copied for `sshd`, if a copy was needed.
    pub copied_release: Option<String>,
}

/// Accepts local connections.
pub trait LocalAcceptor: Send + 'static {
    /// Accepts the next connection and returns it with the peer's UID. Returns `None` periodically
    /// while nothing is wrong.
    fn accept(&mut self) -> BoxFuture<'_, io::Result<Option<(BoxByteStream, u32)>>>;
}

/// A node's SSH login socket, which is bound whenever the machine's configuration calls for one.
pub struct LoginSocket {
    node_dir: PathBuf,
    set_up_file: PathBuf,
    user_socket: PathBuf,
    runtime_socket: Option<PathBuf>,
    bound: Option<(PathBuf, UnixListener)>,
    has_reported_old_copy: bool,
    next_check: Instant,
}

impl LoginSocket {
    /// Creates the socket of the node in `node_dir`. A failure to bind it is reported by `accept`.
    pub fn new(node_dir: &Path) -> Self {
        let dirs = env::var("RUNTIME_DIRECTORY").ok();
        let runtime_dir = dirs.as_ref().and_then(|dirs| dirs.split(':').next());
        let mut socket = Self {
            node_dir: node_dir.canonicalize().unwrap_or_else(|_| node_dir.to_owned()),
            set_up_file: SET_UP_FILE.into(),
            user_socket: USER_SOCKET.into(),
            runtime_socket: runtime_dir.map(|dir| Path::new(dir).join("ssh")),
            bound: None,
            has_reported_old_copy: false,
            next_check: Instant::now(),
        };
        drop(socket.update());
        socket
    }

    /// Returns the machine's set-up, if it names this node.
    fn read_set_up(&self) -> Option<SshSetUp> {
        let text = proto::text_file::read(&self.set_up_file, SET_UP_BYTES_MAX).ok()?;
        toml::from_str(&text).ok().filter(|set_up: &SshSetUp| set_up.node == self.node_dir)
    }

    /// Binds, rebinds or closes the socket.
    fn update(&mut self) -> io::Result<()> {
        let set_up = self.read_set_up();
        if let Some(copy) = set_up.as_ref().and_then(|set_up| set_up.copied_release.as_deref())
            && copy != env!("CARGO_PKG_VERSION")
            && !std::mem::replace(&mut self.has_reported_old_copy, true)
        {
            tracing::warn!(copy, "SSH users run another release: repeat `quorumcall ssh set-up`");
        }
        let is_service = self.runtime_socket.as_deref() == Some(Path::new(SERVICE_SOCKET));
        let wanted = match set_up {
            Some(_) if !is_service => Some(&self.user_socket),
            _ => self.runtime_socket.as_ref(),
        };
        self.bound.take_if(|(path, _)| Some(&*path) != wanted || !path.exists());
        if let (None, Some(path)) = (&self.bound, wanted) {
            let with_path = |error: io::Error| {
                io::Error::new(error.kind(), format!("cannot bind {}: {error}", path.display()))
            };
            self.bound = Some((path.clone(), bind(path).map_err(with_path)?));
        }
        Ok(())
    }
}

/// Binds the socket, replacing any left by a previous process.
fn bind(path: &Path) -> io::Result<UnixListener> {
    match fs::remove_file(path) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
        _ => {}
    }
    let listener = UnixListener::bind(path)?;
    // Any account may connect, but needs a ticket to log in.
    fs::set_permissions(path, Permissions::from_mode(0o666))?;
    Ok(listener)
}

impl LocalAcceptor for LoginSocket {
    fn accept(&mut self) -> BoxFuture<'_, io::Result<Option<(BoxByteStream, u32)>>> {
        Box::pin(async move {
            if let Some((_, listener)) = &self.bound
                && let Ok(accepted) = timeout_at(self.next_check, listener.accept()).await
            {
                let (stream, _) = accepted?;
                let uid = stream.peer_cred()?.uid();
                return Ok(Some((Box::new(stream) as BoxByteStream, uid)));
            }
            sleep_until(self.next_check).await;
            self.next_check = Instant::now() + CHECK_INTERVAL;
            self.update().map(|()| None)
        })
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::net::UnixStream;

    use super::*;

    #[tokio::test]
    async fn socket_follows_the_set_up_and_reports_a_failed_bind() {
        let dir = tempfile::tempdir().unwrap();
        let [set_up_file, user_socket] = ["ssh.toml", "run/ssh"].map(|name| dir.path().join(name));
        let mut socket = LoginSocket {
            node_dir: "/site/node".into(),
            set_up_file: set_up_file.clone(),
            user_socket: user_socket.clone(),
            runtime_socket: None,
            bound: None,
            has_reported_old_copy: false,
            next_check: Instant::now(),
        };
        let set_up = |node: &str| fs::write(&set_up_file, format!("node = {node:?}")).unwrap();
        let is_listening = || UnixStream::connect(&user_socket).is_ok();
        set_up("/site/node");
        let error = socket.accept().await.err().unwrap().to_string();
        assert!(error.contains("run/ssh"), "{error}");

        fs::create_dir(dir.path().join("run")).unwrap();
        for _ in 0..2 {
            socket.update().unwrap();
            assert!(is_listening());
            fs::remove_file(&user_socket).unwrap();
        }
        set_up("/another/node");
        socket.update().unwrap();
        assert!(!is_listening());
    }
}

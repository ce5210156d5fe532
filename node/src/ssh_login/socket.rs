//! The Unix socket for local logins. The kernel reports the peer's UID.

use std::fs::{self, Permissions};
use std::io;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use futures::future::BoxFuture;
use tokio::net::UnixListener;

use crate::environment::BoxByteStream;

/// The file name of the SSH login socket in the service's runtime directory.
pub const SOCKET: &str = "ssh";

/// Accepts local connections.
pub trait LocalAcceptor: Send + 'static {
    /// Accepts the next connection and returns it with the peer's UID.
    fn accept(&mut self) -> BoxFuture<'_, io::Result<(BoxByteStream, u32)>>;
}

pub struct Socket {
    listener: UnixListener,
}

impl Socket {
    /// Binds the socket, replacing any left by a previous process.
    ///
    /// # Errors
    ///
    /// Returns the underlying I/O error.
    pub fn bind(path: &Path) -> io::Result<Self> {
        match fs::remove_file(path) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
            _ => {}
        }
        let listener = UnixListener::bind(path)?;
        // Any account may connect, but needs a ticket to log in.
        fs::set_permissions(path, Permissions::from_mode(0o666))?;
        Ok(Self { listener })
    }
}

impl LocalAcceptor for Socket {
    fn accept(&mut self) -> BoxFuture<'_, io::Result<(BoxByteStream, u32)>> {
        Box::pin(async move {
            let (stream, _) = self.listener.accept().await?;
            let uid = stream.peer_cred()?.uid();
            Ok((Box::new(stream) as BoxByteStream, uid))
        })
    }
}

//! SIGHUP: reloads certificates and reopens the log file, without stopping the process.

use std::fs::{self, File, OpenOptions};
use std::io;
use std::os::fd::AsFd;
use std::os::unix::fs::{MetadataExt, OpenOptionsExt};
use std::path::{Path, PathBuf};

use tokio::signal::unix::{Signal, SignalKind, signal};

use crate::daemon::FileSecretStore;
use crate::environment::{SystemClock, WallClock};
use crate::identity::Credentials;

/// Installs the SIGHUP handler. If standard error is a regular file, each SIGHUP reopens it by
/// name, as logrotate expects.
pub(crate) fn reopen_log_on_hangup() -> io::Result<()> {
    let mut hangup = signal(SignalKind::hangup())?;
    // Pipes, terminals and the journal have no file to reopen; nor is the name known without /proc.
    let Some(path) = fs::read_link("/proc/self/fd/2").ok().filter(|path| path.is_file()) else {
        return Ok(());
    };
    tokio::spawn(async move {
        while hangup.recv().await.is_some() {
            match reopen_log(&path) {
                Ok(()) => tracing::info!(path = %path.display(), "log file reopened"),
                Err(error) => {
                    tracing::warn!(path = %path.display(), %error, "failed to reopen log file")
                }
            }
        }
    });
    Ok(())
}

fn reopen_log(path: &Path) -> io::Result<()> {
    let current = File::from(io::stderr().as_fd().try_clone_to_owned()?).metadata()?;
    let is_current =
        |named: fs::Metadata| (named.dev(), named.ino()) == (current.dev(), current.ino());
    // An unrotated file keeps its descriptor, whose offset standard output may share.
    if !fs::metadata(path).is_ok_and(is_current) {
        let file = OpenOptions::new().append(true).create(true).mode(0o600).open(path)?;
        rustix::stdio::dup2_stderr(&file)?;
    }
    Ok(())
}

/// Reloads the node's certificates from its directory at each signal.
pub(crate) async fn reload_certificates(
    mut hangup: Signal,
    dir: PathBuf,
    credentials: Credentials,
) {
    while hangup.recv().await.is_some() {
        let (store, credentials) = (FileSecretStore::new(&dir), credentials.clone());
        let reload = move || store.reload(&credentials, SystemClock.now_ms());
        match tokio::task::spawn_blocking(reload).await {
            Ok(Ok(())) => tracing::info!("certificates reloaded"),
            Ok(Err(error)) => {
                tracing::error!(%error, "certificate reload failed; keeping the current certificates");
            }
            // The runtime is shutting down.
            Err(_) => return,
        }
    }
}

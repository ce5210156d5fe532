//! The site's node, as a child process that stops with this process, even after `kill -9`.

use std::fs::{File, TryLockError};
use std::io::{self, IsTerminal};
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Child, ExitStatus, Stdio};
use std::time::Duration;

use cli::Failure;
use cli::process::Daemon;
use i18n::{Language, localise_received, tr};
use jiff::Timestamp;
use node::program::{LogFormat, RunOptions};
use rustix::process::{self, Pid};
use tokio::signal::unix::{Signal, SignalKind, signal};
use tokio::time::{Instant, sleep};

use super::directory::{NODE_LOCK_FILE, SiteDirectory, file_failure, in_use_failure};
use super::settings::SetupStage;
use super::{POLL_INTERVAL, failure, restart_remedy};

/// How long the node of a killed `serve` may take to stop.
const SHUTDOWN_WAIT: Duration = Duration::from_secs(60);
const BOOTSTRAP_PERMISSION: Duration = Duration::from_secs(3_600);

/// Waits until the node of an earlier start has exited. Returns a lock for the next node to inherit.
pub async fn wait_for_previous(dir: &Path) -> Result<File, Failure> {
    let path = dir.join(NODE_LOCK_FILE);
    let lock = File::create(&path).map_err(|error| file_failure(&path, error))?;
    let deadline = Instant::now() + SHUTDOWN_WAIT;
    loop {
        match lock.try_lock() {
            Ok(()) => return Ok(lock),
            Err(TryLockError::Error(error)) => return Err(file_failure(&path, error)),
            Err(_) if Instant::now() > deadline => return Err(in_use_failure(dir)),
            Err(_) => sleep(POLL_INTERVAL).await,
        }
    }
}

pub struct NodeProcess {
    child: Child,
    site: String,
    child_signal: Signal,
    hangup: Signal,
}

impl NodeProcess {
    /// Starts the node, which holds `lock` until it exits.
    pub fn start(dir: &SiteDirectory, run: &RunOptions, lock: File) -> Result<Self, Failure> {
        let start = || {
            let (child_signal, hangup) =
                (signal(SignalKind::child())?, signal(SignalKind::hangup())?);
            Ok(Self {
                child: spawn(dir, run, lock)?,
                site: dir.settings.site.clone(),
                child_signal,
                hangup,
            })
        };
        start().map_err(system_failure)
    }

    /// Forwards SIGHUP to the node until it exits, or until this process's terminal is closed.
    pub async fn supervise(&mut self) {
        let had_terminal = io::stdout().is_terminal();
        while let Ok(None) = self.child.try_wait() {
            tokio::select! {
                _ = self.child_signal.recv() => continue,
                _ = self.hangup.recv() => {}
            }
            if had_terminal && !io::stdout().is_terminal() {
                return;
            }
            // Cannot fail, because the child has not been reaped.
            let _ = process::kill_process(Pid::from_child(&self.child), process::Signal::HUP);
        }
    }

    /// Stops the node. Fails if the node had already exited, or does not shut down cleanly.
    pub async fn stop(mut self) -> Result<(), Failure> {
        let was_running = self.child.try_wait().map_err(system_failure)?.is_none();
        drop(self.child.stdin.take());
        self.supervise().await;
        match self.child.wait().map_err(system_failure)? {
            status if was_running && status.success() => Ok(()),
            status => {
                let rejoin = tr!("serve-node-rejoin-remedy", site = self.site);
                let remedy = format!("{}. {rejoin}", restart_remedy());
                Err(failure(tr!("serve-node-exited", status), remedy))
            }
        }
    }
}

fn spawn(dir: &SiteDirectory, run: &RunOptions, lock: File) -> io::Result<Child> {
    let settings = &dir.settings;
    let mut command = Daemon::for_current_exe()?.command("start");
    command.arg("--data").arg(dir.node_dir());
    command.args(["--site", &settings.site, "--listen", &settings.listen]);
    command.args(settings.address.iter().flat_map(|address| ["--address", address]));
    if settings.stage == SetupStage::New {
        let until = (Timestamp::now() + BOOTSTRAP_PERMISSION).to_string();
        command.args(["--bootstrap-node", settings.node_address(), "--bootstrap-until", &until]);
        command.args(["--cluster", tr!("serve-centre-name"), "--admin", &settings.admin]);
    }
    // With a token, the node would join a cluster whose settings the first start then replaces.
    command.env_remove("QUORUMCALL_NODE_TOKEN_FILE").env_remove("QUORUMCALL_NODE_ADDRESS");
    let format = if run.log_format == LogFormat::Json { "json" } else { "text" };
    command.args(["--log", &run.log, "--log-format", format, "--lang", Language::current().code()]);
    // The node logs to standard error, so its standard output is free to carry the lock.
    command.arg("--stop-at-end-of-input").stdin(Stdio::piped()).stdout(lock);
    // Ctrl-C must reach only this process, which stops the gateway first.
    command.process_group(0).spawn()
}

/// Waits for a short-lived child without blocking the runtime.
pub async fn wait_for_exit(mut child: Child) -> Result<ExitStatus, Failure> {
    loop {
        match child.try_wait().map_err(system_failure)? {
            Some(status) => return Ok(status),
            None => sleep(POLL_INTERVAL).await,
        }
    }
}

pub fn system_failure(error: io::Error) -> Failure {
    failure(localise_received(&error.to_string()), tr!("gateway-system-error-remedy"))
}

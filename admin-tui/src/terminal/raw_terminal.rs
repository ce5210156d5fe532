//! Raw mode for the console's terminal. The terminal is restored while the console is suspended,
//! and however the session ends.

use std::io::{self, BufWriter, Stdout};

use crossterm::terminal::{disable_raw_mode, enable_raw_mode, size};
use rustix::process::{Signal, getpgid, getpid, getppid, getsid, kill_process};
use tokio::signal::unix::{self, SignalKind, signal};

use super::screen::Screen;

/// The output buffer size, large enough to send most frames in one write.
const FRAME_BYTES: usize = 64 << 10;

/// This process's terminal, in raw mode.
pub(crate) struct RawTerminal {
    pub(crate) screen: Screen<BufWriter<Stdout>>,
}

impl RawTerminal {
    pub(crate) fn enter() -> io::Result<Self> {
        let screen = Screen::new(BufWriter::with_capacity(FRAME_BYTES, io::stdout()), size()?);
        enable_raw_mode()?;
        let mut terminal = Self { screen };
        terminal.screen.open()?;
        Ok(terminal)
    }

    /// Re-enters raw mode after a suspension, since the shell may have changed the terminal's
    /// modes.
    pub(crate) fn reenter_raw_mode(&mut self) -> io::Result<()> {
        disable_raw_mode()?;
        enable_raw_mode()?;
        self.screen.open()?;
        self.screen.invalidate()
    }

    fn restore(&mut self) -> io::Result<()> {
        self.screen.close()?;
        disable_raw_mode()
    }
}

/// Restores the terminal, even after a panic.
impl Drop for RawTerminal {
    fn drop(&mut self) {
        // This fails only if the terminal is gone.
        _ = self.screen.close();
        _ = disable_raw_mode();
    }
}

/// Job control: suspending and resuming this process.
pub(crate) struct JobControl {
    stopped: unix::Signal,
    continued: unix::Signal,
}

impl JobControl {
    /// Installs the handlers for the suspend and resume signals.
    pub(crate) fn listen() -> io::Result<Self> {
        let listen = |kind: Signal| signal(SignalKind::from_raw(kind.as_raw()));
        Ok(Self { stopped: listen(Signal::TSTP)?, continued: listen(Signal::CONT)? })
    }

    /// Waits for a signal. Returns `true` for a request to suspend, and `false` on being resumed.
    pub(crate) async fn next_signal(&mut self) -> bool {
        tokio::select! {
            _ = self.stopped.recv() => true,
            _ = self.continued.recv() => false,
        }
    }

    /// Restores the terminal and suspends this process. Returns when it is resumed.
    pub(crate) async fn suspend(&mut self, terminal: &mut RawTerminal) -> io::Result<()> {
        if !has_job_control_shell() {
            return Ok(());
        }
        terminal.restore()?;
        kill_process(getpid(), Signal::STOP)?;
        // The signal may stop another thread first, so wait for `SIGCONT` rather than assume that
        // the stop has happened.
        self.continued.recv().await;
        terminal.reenter_raw_mode()
    }
}

/// Returns whether a job-control shell can resume this process: it must lead its own process group
/// in its parent's session. Otherwise it would stay suspended forever.
fn has_job_control_shell() -> bool {
    let leads = getpgid(None).is_ok_and(|group| group == getpid());
    let session = getsid(None).ok();
    leads && session.is_some() && getppid().and_then(|parent| getsid(Some(parent)).ok()) == session
}

//! Child processes that exit with this process, even if it is killed.

use std::ffi::OsStr;
use std::fs::{self, File};
use std::io;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Child, Command, Stdio};

/// A shell script that runs a child process until it exits or standard input closes.
///
/// This process holds the other end of that pipe, which the kernel closes even after `kill -9`. A
/// child that ignores SIGTERM is killed.
const SCRIPT: &str = r#"
exec 3<&0
"$@" 3<&- </dev/null &
program=$!
{ read -r _; kill "$program"; sleep 5; kill -9 "$program"; } <&3 >/dev/null 2>&1 &
guard=$!
wait "$program"
ended=$?
kill "$guard" 2>/dev/null
exit "$ended"
"#;

/// A child process that is stopped on drop or when this process exits.
pub struct GuardedChild(Child);

impl GuardedChild {
    /// Starts `binary` as a child process, with its output redirected to `log`.
    pub fn start(
        binary: &Path,
        args: impl IntoIterator<Item = impl AsRef<OsStr>>,
        log: &Path,
    ) -> io::Result<Self> {
        let log = File::create(log)?;
        let mut shell = Command::new("sh");
        shell.args(["-c", SCRIPT, "sh"]).arg(binary).args(args);
        shell.stdin(Stdio::piped()).stdout(log.try_clone()?).stderr(log);
        // Use a separate process group, so that Ctrl-C reaches only this process, which stops its
        // children in order.
        shell.process_group(0).spawn().map(Self)
    }

    /// Writes a configuration file and starts this binary as a gateway.
    pub fn start_gateway(config_path: &Path, config_text: &str, log: &Path) -> io::Result<Self> {
        fs::write(config_path, config_text)?;
        let [gateway, run, file] = ["gateway", "run", "--config"].map(OsStr::new);
        Self::start(&std::env::current_exe()?, [gateway, run, file, config_path.as_os_str()], log)
    }

    /// Returns whether the process has exited on its own.
    pub fn has_exited(&mut self) -> bool {
        matches!(self.0.try_wait(), Ok(Some(_)))
    }
}

impl Drop for GuardedChild {
    fn drop(&mut self) {
        // `wait` closes the child's standard input first.
        let _ = self.0.wait();
    }
}

#[cfg(test)]
mod tests {
    use std::thread::sleep;
    use std::time::Duration;

    use super::*;

    fn wait_until(condition: impl Fn() -> bool) {
        while !condition() {
            sleep(Duration::from_millis(10));
        }
    }

    #[test]
    fn drop_terminates_and_waits_for_child() {
        let dir = tempfile::tempdir().expect("a folder");
        let log = dir.path().join("log");
        let script = "trap 'echo asked; exit' TERM; echo began; while :; do sleep 0.05; done";
        let program = GuardedChild::start(Path::new("sh"), ["-c", script], &log).expect("a shell");
        let read_log = || fs::read_to_string(&log).expect("the log is readable");
        wait_until(|| read_log() == "began\n");
        drop(program);
        assert_eq!(read_log(), "began\nasked\n");
    }

    #[test]
    fn child_exit_is_detected() {
        let dir = tempfile::tempdir().expect("a folder");
        let log = dir.path().join("log");
        let mut program = GuardedChild::start(Path::new("true"), [""; 0], &log).expect("a shell");
        while !program.has_exited() {
            sleep(Duration::from_millis(10));
        }
    }
}

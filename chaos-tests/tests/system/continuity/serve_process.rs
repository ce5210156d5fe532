//! A site's `quorumcall serve` process, which runs the gateway, and its child, the node.

use std::fs::{self, File};
use std::process::{Child, Command};
use std::sync::Mutex;

use rustix::process::{Pid, Signal, kill_process};

use super::wait_until;

#[derive(Default)]
pub struct ServeProcess {
    child: Mutex<Option<Child>>,
    /// The standard input of a node that has outlived its gateway. The node stops when it is closed.
    orphaned_node: Mutex<Option<File>>,
}

impl ServeProcess {
    /// Runs `command`, which waits for any orphaned node to stop.
    pub fn start(&self, command: &mut Command) {
        *self.orphaned_node.lock().unwrap() = None;
        *self.child.lock().unwrap() = Some(command.spawn().unwrap());
    }

    pub fn is_running(&self) -> bool {
        self.child.lock().unwrap().as_mut().is_some_and(|child| child.try_wait().unwrap().is_none())
    }

    /// Stops the site cleanly.
    pub fn stop(&self) {
        self.end(Signal::TERM, |_| {});
    }

    /// Kills the gateway and the node.
    pub fn kill(&self) {
        self.end(Signal::KILL, |node| kill_process(node, Signal::KILL).unwrap());
    }

    /// Kills only the gateway, as can happen where it is a separate service.
    pub fn kill_gateway(&self) {
        self.end(Signal::KILL, |node| {
            let input =
                File::options().write(true).open(format!("/proc/{}/fd/0", node.as_raw_pid()));
            *self.orphaned_node.lock().unwrap() = Some(input.unwrap());
        });
    }

    /// Passes the node to `prepare`, sends `signal` to the process, and waits for its exit.
    fn end(&self, signal: Signal, prepare: impl FnOnce(Pid)) {
        assert!(self.is_running(), "the site has stopped by itself");
        let mut child = self.child.lock().unwrap().take().unwrap();
        let pid = Pid::from_child(&child);
        // Otherwise the process would notice the loss of its node, and shut down cleanly.
        kill_process(pid, Signal::STOP).unwrap();
        prepare(find_child(&child).expect("a running node"));
        kill_process(pid, signal).unwrap();
        kill_process(pid, Signal::CONT).unwrap();
        wait_until("the process's exit", || child.try_wait().unwrap());
    }
}

fn find_child(parent: &Child) -> Option<Pid> {
    let parent_line = format!("\nPPid:\t{}\n", parent.id());
    fs::read_dir("/proc").unwrap().flatten().find_map(|entry| {
        let status = fs::read_to_string(entry.path().join("status")).ok()?;
        let pid = entry.file_name().to_str()?.parse().ok()?;
        Pid::from_raw(pid).filter(|_| status.contains(&parent_line))
    })
}

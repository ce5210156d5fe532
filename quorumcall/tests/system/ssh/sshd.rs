//! A real `sshd` on loopback, configured from `deploy/ssh`.

use std::fs::{self, Permissions};
use std::net::Ipv4Addr;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};
use std::time::{Duration, Instant};

use crate::pane::Pane;
use crate::world::{TEST_TIMEOUT, World, expect_success, wait_for_listener};

/// The `sshd` configuration that is shipped in `deploy/ssh`. Tests change only its paths.
const SSHD_CONFIG: &str = include_str!("../../../../deploy/ssh/sshd.conf");
/// The text of `docs/ssh.md`, from which the tests take the example that requires a second factor.
const GUIDE: &str = include_str!("../../../../docs/ssh.md");
/// The client source address for which the test `sshd` requires a second authentication factor.
pub const SECOND_FACTOR_SOURCE: &str = "127.0.0.2";
/// The client source address for which the test `sshd` drops unresponsive clients after seconds
/// instead of a minute.
pub const SHORT_TIMEOUT_SOURCE: &str = "127.0.0.3";
/// The SSH destination, as `user@host`, that the tests log in to.
const ACCOUNT: &str = "root@127.0.0.1";

/// An `sshd` process that authenticates users against the first node of a test cluster. It uses the
/// test's own account, root, so that no user is added to the machine.
pub struct Sshd {
    process: Child,
    pub port: u16,
    /// A directory writable only by root, as `sshd` requires.
    secure_dir: PathBuf,
    /// The directory that holds the tests' SSH key files.
    pub dir: PathBuf,
    /// Path of the Unix socket on which the node accepts SSH logins.
    socket: String,
}

impl Drop for Sshd {
    fn drop(&mut self) {
        // The process may have exited already.
        let _ = self.process.kill();
        let _ = self.process.wait();
        let _ = fs::remove_dir_all(&self.secure_dir);
    }
}

pub fn run(program: &str, args: &[&str]) -> String {
    expect_success(
        Command::new(program).args(args).stdin(Stdio::null()).output().expect("the process starts"),
    )
}

impl Sshd {
    pub fn start(world: &World) -> Self {
        test_support::require_root("run sshd");
        test_support::require_program("/usr/sbin/sshd", "openssh-server");
        let dir = world.data_path("ssh");
        fs::create_dir_all(&dir).expect("writable");
        let file = |name: &str| dir.join(name).display().to_string();
        for name in ["host", "olena", "vera", "guest", "other", "authority"] {
            run("ssh-keygen", &["-q", "-t", "ed25519", "-N", "", "-C", name, "-f", &file(name)]);
        }
        let address = test_support::address(Ipv4Addr::LOCALHOST);
        let port = address.port();
        let secure_dir = Path::new("/run").join(format!("quorumcall-test-{port}"));
        fs::create_dir_all(&secure_dir).expect("writable");
        // Use a wrapper, since the binary's parent directories may not be owned by root.
        let program = secure_dir.join("quorumcall");
        let script = format!("#!/bin/sh\nexec {} \"$@\"\n", test_support::quorumcall_binary());
        fs::write(&program, script).expect("writable");
        fs::set_permissions(&program, Permissions::from_mode(0o755)).expect("ours");
        let socket = world.data_path("kyiv.run/ssh").display().to_string();
        let command = format!(
            "{} ssh keys %U %t %k --socket {socket} --authorities {}",
            program.display(),
            file("authority.pub")
        );
        let settings = SSHD_CONFIG
            .replace("Match User noc", "Match User root")
            .replace("/usr/bin/quorumcall ssh keys %U %t %k", &command)
            .replace("CommandUser quorumcall", "CommandUser root");
        let hasty = settings
            .replace("Match User root", &format!("Match User root Address {SHORT_TIMEOUT_SOURCE}"))
            .replace("ClientAliveInterval 20", "ClientAliveInterval 1");
        let strict = GUIDE.split("```").find(|part| part.contains("Match User noc"));
        let strict = strict.expect("an example");
        let strict =
            strict.replace("User noc", &format!("User root Address {SECOND_FACTOR_SOURCE}"));
        // Accept extra environment variables, as some hosts wrongly do. Set `SHLVL` so that bash
        // skips root's .bashrc, which on some machines starts dozens of programs per login.
        let config = format!(
            "Port {port}\nListenAddress 127.0.0.1\nHostKey {}\nPidFile none\nUsePAM no\nPermitRootLogin yes\nAcceptEnv QUORUMCALL_*\nSetEnv SHLVL=1\nSubsystem sftp /usr/lib/openssh/sftp-server\n{hasty}{settings}{strict}",
            file("host")
        );
        fs::write(dir.join("config"), config).expect("writable");
        fs::create_dir_all("/run/sshd").expect("writable");
        let log = fs::File::create(dir.join("log")).expect("writable");
        // Newer versions temporarily block an address after several failures.
        const LENIENT: [&str; 2] = ["-o", "PerSourcePenalties=no"];
        let mut config_check = Command::new("/usr/sbin/sshd");
        let config_check = config_check.args(["-t", "-f", &file("config")]).args(LENIENT).output();
        let lenient = if config_check.expect("the process is running").status.success() {
            &LENIENT[..]
        } else {
            &[]
        };
        let process = Command::new("/usr/sbin/sshd")
            .args(["-D", "-e", "-f", &file("config")])
            .args(lenient)
            .stdin(Stdio::null())
            .stderr(log)
            .spawn()
            .expect("the process starts");
        wait_for_listener(&address.to_string());
        Self { process, port, secure_dir, dir, socket }
    }

    /// Returns the id of the `sshd` process, which spawns the sessions.
    pub fn pid(&self) -> u32 {
        self.process.id()
    }

    /// Returns the contents of the `.pub` file of the test key named `key`.
    pub fn public_key(&self, key: &str) -> String {
        fs::read_to_string(self.dir.join(key).with_extension("pub")).expect("made")
    }

    /// Registers a key for a principal.
    pub fn register_key(&self, world: &World, principal: &str, key: &str) {
        let key = self.public_key(key);
        let add = ["identity", "ssh-key", "add", principal, "--key", &key, "--reason", "on call"];
        world.must_run(&add);
    }

    /// Issues an OpenSSH certificate, signed by `ca`, that `ssh` then offers with `key`. `names`
    /// holds the certificate's key ID and principal.
    pub fn certify(&self, key: &str, ca: &str, names: (&str, &str), validity: &str) {
        let file = |name: &str| self.dir.join(name).display().to_string();
        let ((id, principal), key) = (names, file(&format!("{key}.pub")));
        let sign = ["-q", "-s", &file(ca), "-I", id, "-n", principal, "-V", validity, &key];
        run("ssh-keygen", &sign);
    }

    fn arguments(&self, key: &str, options: &[&str], args: &[&str]) -> Vec<String> {
        let key = self.dir.join(key).display().to_string();
        let port = self.port.to_string();
        let usual = ["-F", "none", "-i", &key, "-p", &port, "-o", "IdentitiesOnly=yes"];
        let quiet = ["-o", "StrictHostKeyChecking=no", "-o", "UserKnownHostsFile=/dev/null"];
        let quiet = [&quiet[..], &["-o", "LogLevel=ERROR", "-o", "BatchMode=yes"]].concat();
        // The default key exchange costs 0.1 s of CPU time per connection.
        let quick = ["-o", "KexAlgorithms=curve25519-sha256"];
        let all = [&usual[..], &quiet, &quick, options, &[ACCOUNT], args].concat();
        all.into_iter().map(str::to_owned).collect()
    }

    /// Runs a command over SSH, authenticating with `key`.
    pub fn ssh(&self, key: &str, args: &[&str]) -> Output {
        self.ssh_with(key, &[], args)
    }

    /// Runs a command over SSH, authenticating with `key` and passing extra `options` to `ssh`.
    pub fn ssh_with(&self, key: &str, options: &[&str], args: &[&str]) -> Output {
        let mut ssh = Command::new("ssh");
        let ssh = ssh.args(self.arguments(key, options, args)).stdin(Stdio::null());
        ssh.output().expect("the process starts")
    }

    /// Opens the console over SSH in a new pseudo-terminal, authenticating with `key`.
    pub fn open_console(&self, key: &str) -> Pane {
        self.run_in_terminal(key, &[], &[])
    }

    /// Runs a command over SSH in a new pseudo-terminal, passing extra `options` to `ssh`.
    pub fn run_in_terminal(&self, key: &str, options: &[&str], args: &[&str]) -> Pane {
        Pane::run_program("ssh", &self.arguments(key, &[&["-t"][..], options].concat(), args))
    }

    /// Returns the number of open SSH sessions.
    pub fn session_count(&self) -> usize {
        let processes = fs::read_dir("/proc").expect("a system with /proc");
        let lines = processes.filter_map(|entry| {
            // Processes that exit meanwhile cannot be read.
            let line = fs::read(entry.ok()?.path().join("cmdline")).ok()?;
            String::from_utf8(line).ok()
        });
        lines.filter(|line| line.contains("\0ssh\0enter\0") && line.contains(&self.socket)).count()
    }

    /// Waits until at most `sessions_max` SSH sessions are open.
    pub fn wait_for_sessions_at_most(&self, sessions_max: usize) {
        let start = Instant::now();
        while self.session_count() > sessions_max {
            assert!(
                start.elapsed() < TEST_TIMEOUT,
                "a session outlived its connection: {}",
                self.log()
            );
            std::thread::sleep(Duration::from_millis(100));
        }
    }

    pub fn log(&self) -> String {
        fs::read_to_string(self.dir.join("log")).unwrap_or_default()
    }
}

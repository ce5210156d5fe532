//! Tests the Debian package on a minimal Debian system, booted by systemd in a container.

mod asterisk;
mod paused_audio;
mod runbooks;
mod serve;

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::OnceLock;
use std::thread;
use std::time::{Duration, Instant};

use rcgen::{CertificateParams, KeyPair};

/// Runs a command, asserts that it succeeds, and returns its output.
fn run(command: &mut Command) -> String {
    let output = command.stdin(Stdio::null()).output().unwrap();
    let printed = String::from_utf8_lossy(&output.stdout).into_owned();
    let errors = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{command:?}: {}\n{printed}{errors}", output.status);
    printed
}

/// Polls `probe` until it returns a value. Booting and elections take seconds, or longer on a busy
/// machine.
fn wait_for<T>(description: &str, mut probe: impl FnMut() -> Option<T>) -> T {
    let start = Instant::now();
    loop {
        if let Some(answer) = probe() {
            return answer;
        }
        assert!(start.elapsed() < Duration::from_secs(120), "no {description}");
        thread::sleep(Duration::from_millis(50));
    }
}

/// Returns a cached archive of a minimal Debian with systemd, sshd and nftables, built from the
/// host's apt release and mirror.
fn minimal_debian() -> PathBuf {
    // Concurrent tests would write the same unfinished archive.
    static ARCHIVE: OnceLock<PathBuf> = OnceLock::new();
    ARCHIVE.get_or_init(cache_minimal_debian).clone()
}

fn cache_minimal_debian() -> PathBuf {
    let ask_apt = || {
        run(Command::new("apt-get").args([
            "indextargets",
            "--format=$(CODENAME) $(REPO_URI)",
            "Identifier: Packages",
            "Label: Debian",
        ]))
    };
    let mut sources = ask_apt();
    if sources.is_empty() {
        // apt knows the labels only after downloading its indexes.
        run(Command::new("apt-get").arg("update"));
        sources = ask_apt();
    }
    let (release, mirror) = sources
        .lines()
        .filter_map(|source| source.split_once(' '))
        .find(|(release, _)| !release.contains('-')) // not bookworm-updates
        .expect("apt has a mirror of Debian");
    let dir = test_support::cache_dir();
    let archive = dir.join(format!("debian-{release}-ssh-nftables.tar"));
    if !archive.exists() {
        fs::create_dir_all(&dir).unwrap();
        let unfinished = dir.join(format!("debian-{release}.{}.tar", std::process::id()));
        // mmdebstrap fails if it inherits many descriptors: it passes one of its own to sh, which
        // supports none above 9.
        run(Command::new("sh")
            .args(["-c", r#"exec "$0" "$@" 3>&- 4>&- 5>&- 6>&- 7>&- 8>&- 9>&-"#, "mmdebstrap"])
            .args(["--quiet", "--variant=apt", "--include=systemd-sysv,openssh-server,nftables"])
            .args(["--dpkgopt=force-unsafe-io", release])
            .arg(&unfinished)
            .arg(mirror));
        fs::rename(unfinished, &archive).unwrap();
    }
    archive
}

/// A Debian container, booted by systemd, with only a loopback network.
struct Machine {
    root: PathBuf,
    /// Host directory to mount as `/etc/asterisk`.
    etc_asterisk: PathBuf,
    /// Host directory to mount as `/var/spool/asterisk`.
    spool: PathBuf,
    container: Option<Child>,
    /// Host PID of the container's init process.
    init: String,
    /// File lock that prevents concurrent test runs, whose containers would share cgroups.
    _lock: File,
}

impl Machine {
    fn unpack(archive: &Path, asterisk: &phone_lab::Asterisk) -> Self {
        let lock = test_support::lock_resource("container");
        let root = Path::new(env!("CARGO_TARGET_TMPDIR")).join("debian-root");
        let _ = fs::remove_dir_all(&root);
        fs::create_dir_all(&root).unwrap();
        run(Command::new("tar").arg("-xpf").arg(archive).arg("-C").arg(&root));
        let etc_asterisk = asterisk.config_dir();
        let spool = asterisk.recordings_dir().parent().unwrap().to_owned();
        Self { root, etc_asterisk, spool, container: None, init: String::new(), _lock: lock }
    }

    fn nspawn(&self) -> Command {
        let mut nspawn = Command::new("systemd-nspawn");
        // Machines cannot be registered on a host without systemd.
        nspawn.args(["--quiet", "--register=no", "--keep-unit", "--private-network"]);
        nspawn.args(["--console=pipe", "--machine=quorumcall", "--directory"]).arg(&self.root);
        nspawn.arg(format!("--bind={}:/etc/asterisk", self.etc_asterisk.display()));
        nspawn.arg(format!("--bind={}:/var/spool/asterisk", self.spool.display()));
        nspawn
    }

    /// Runs a shell command without booting the container, as image builders do.
    fn run_unbooted(&self, command: &str) -> String {
        run(self.nspawn().args(["sh", "-ec", command]))
    }

    fn boot(&mut self) {
        let console = File::create(self.root.with_extension("console")).unwrap();
        let mut nspawn = self.nspawn();
        nspawn.stdin(Stdio::null()).stdout(console.try_clone().unwrap()).stderr(console);
        let container = nspawn.arg("--boot").spawn().unwrap();
        let id = container.id();
        self.container = Some(container);
        wait_for("running systemd", || {
            let children = fs::read_to_string(format!("/proc/{id}/task/{id}/children")).ok()?;
            self.init = children.trim().to_owned();
            let output = self.command("systemctl is-system-running --wait").output().unwrap();
            output.status.success().then_some(())
        });
    }

    fn command(&self, line: &str) -> Command {
        let mut command = Command::new("nsenter");
        command.args(["--all", "--root", "--wd", "--target", &self.init, "sh", "-ec", line]);
        command.env("QUORUMCALL_IDENTITY", "/var/lib/quorumcall/operator.identity");
        command
    }

    /// Runs a shell command in the booted container.
    fn run(&self, command: &str) -> String {
        run(&mut self.command(command))
    }

    /// Waits until the node is the leader and returns its main PID.
    fn wait_for_leader_pid(&self) -> String {
        wait_for("leader", || {
            let status = self.command("quorumcall cluster status").output().unwrap();
            String::from_utf8_lossy(&status.stdout).contains("leading").then_some(())
        });
        self.main_pid("quorumcall-node")
    }

    /// Returns the main PID of a service.
    fn main_pid(&self, unit: &str) -> String {
        self.run(&format!("systemctl show --property=MainPID {unit}"))
    }
}

impl Drop for Machine {
    fn drop(&mut self) {
        if let Some(mut container) = self.container.take() {
            if thread::panicking() {
                let log = self.command("journalctl --lines=50 --unit='quorumcall-*'").output();
                println!("{}", String::from_utf8_lossy(&log.unwrap().stdout));
            }
            // Shut down the container.
            let _ = Command::new("kill").arg(container.id().to_string()).status();
            let _ = container.wait();
        }
        let _ = fs::remove_dir_all(&self.root);
    }
}

/// Copies the package under test into the container, along with a later version of it. The package
/// is `QUORUMCALL_PACKAGE` if set, and is otherwise built from the binary under test.
fn build_packages(machine: &Machine) {
    // Skip compression, since the package is unpacked immediately.
    const COMPRESSOR: (&str, &str) = ("DPKG_DEB_COMPRESSOR_TYPE", "none");

    let current = machine.root.join("root/current.deb");
    if let Some(package) = std::env::var_os("QUORUMCALL_PACKAGE") {
        fs::copy(package, current).expect("QUORUMCALL_PACKAGE is readable");
    } else {
        run(Command::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../deploy/package"))
            .args(["--program", test_support::quorumcall_binary(), "--version", "1.0", "--output"])
            .arg(current)
            .envs([COMPRESSOR]));
    }
    run(Command::new("sh")
        .args([
            "-ec",
            "dpkg-deb --raw-extract current.deb next
             sed -i 's/^Version: .*/&.1/' next/DEBIAN/control
             dpkg-deb --root-owner-group --build next next.deb
             rm -r next",
        ])
        .current_dir(machine.root.join("root"))
        .envs([COMPRESSOR]));
}

/// Triggers the report's systemd timer as if it had missed two daily runs, which it then catches up
/// on at once. A stub mailer stores the messages.
fn write_reports(machine: &Machine) {
    machine.run(
        "install -m 0700 -d -o quorumcall-report /etc/quorumcall-report
         install -m 0600 -o quorumcall-report /var/lib/quorumcall/operator.identity \
             /etc/quorumcall-report/report.identity
         echo TO=noc@example.com >/etc/quorumcall-report/mail
         printf '%s\\n' '#!/bin/sh' 'exec cat >/var/lib/quorumcall-report/sent' >/usr/sbin/sendmail
         chmod +x /usr/sbin/sendmail
         install -d /var/lib/systemd/timers
         touch -d '2 days ago' /var/lib/systemd/timers/stamp-quorumcall-report.timer
         systemctl enable --now quorumcall-report.timer",
    );
    // Each day has a directory, in which the sites report is written last.
    let ended = "test $(systemctl show --property=ActiveState --value quorumcall-report) = inactive
         cd /var/lib/quorumcall-report/*/ && test -e sites.xlsx && head -c 2 *.xlsx";
    let written = wait_for("reports", || {
        let output = machine.command(ended).output().unwrap();
        output.status.success().then(|| String::from_utf8_lossy(&output.stdout).into_owned())
    });
    // Spreadsheets are ZIP files.
    for subject in ["agents", "queues", "sites"] {
        assert!(written.contains(&format!("==> {subject}.xlsx <==\nPK")), "{written}");
    }
    // The last line marks the message as complete.
    let mail = "cd /var/lib/quorumcall-report && tail -n 1 sent | grep -q 'quorumcall_report--$'
         grep -o -E '^To: .*|filename=.*' sent";
    let sent = wait_for("mail", || {
        let output = machine.command(mail).output().unwrap();
        output.status.success().then(|| String::from_utf8_lossy(&output.stdout).into_owned())
    });
    let files =
        ["agents", "queues", "sites"].map(|subject| format!("filename=\"{subject}.xlsx\"\n"));
    assert_eq!(sent, format!("To: noc@example.com\n{}", files.concat()));
}

/// Path of the packaged script that enables SSH login.
const SET_UP_SSH: &str = "/usr/share/doc/quorumcall/deploy/ssh/set-up";

/// Sets up SSH login while the node runs under an earlier release's systemd unit, which prevents it
/// from opening the SSH socket, and checks that the script asks for a restart.
fn set_up_ssh_under_an_older_unit(machine: &Machine) {
    const OLDER_UNIT: &str = "/etc/systemd/system/quorumcall-node.service";
    machine.run(&format!(
        "systemctl stop quorumcall-node
         sed '/^RuntimeDirectory/d; s/^NoNewPrivileges=yes$/&\\nPrivateUsers=yes/' \
             /usr/lib/systemd/system/quorumcall-node.service >{OLDER_UNIT}
         systemctl daemon-reload
         systemctl start quorumcall-node"
    ));
    let node = machine.wait_for_leader_pid();
    let printed = machine.run(SET_UP_SSH);
    assert!(printed.contains("systemctl restart quorumcall-node"), "{printed}");
    assert_eq!(machine.wait_for_leader_pid(), node, "the operator chooses when to restart");
    machine.run("systemctl restart quorumcall-node");
    machine.wait_for_leader_pid();
    machine.run("test -S /run/quorumcall/ssh");

    machine.run(&format!(
        "systemctl stop quorumcall-node
         rm -r {OLDER_UNIT} {OLDER_UNIT}.d
         systemctl daemon-reload
         systemctl start quorumcall-node"
    ));
    machine.wait_for_leader_pid();
}

/// Serves the web app as `docs/pages.md` describes, including on the default HTTPS port.
fn serve_web_app(machine: &Machine) {
    let page = include_str!("../../../../../docs/pages.md");
    let block = |beginning: &str| {
        let mut blocks = page.split("```\n").skip(1).step_by(2);
        blocks.find(|block| block.starts_with(beginning)).expect("the guide contains the example")
    };
    machine.run("rm -f /etc/quorumcall/gateway.*");
    let key = KeyPair::generate().unwrap();
    let certificate = CertificateParams::new(vec!["kyiv.desk.example".to_owned()]).unwrap();
    let dir = machine.root.join("etc/quorumcall");
    let write = |name: &str, text: &str| fs::write(dir.join(name), text).unwrap();
    write("certificate.pem", &certificate.self_signed(&key).unwrap().pem());
    write("key.pem", &key.serialize_pem());
    write("pages.toml", block("[[principal]]\nid = \"web-kyiv\""));
    write("gateway.toml", block("identity = \"gateway.identity\""));
    machine.run("quorumcall apply -f /etc/quorumcall/pages.toml --yes --reason pages");
    machine.run(block("quorumcall identity issue web-kyiv"));
    machine.run(block("chown quorumcall-gateway"));
    let listens = |port: u16| {
        let connect = format!("bash -c 'exec 3<>/dev/tcp/127.0.0.1/{port}'");
        wait_for("gateway", || {
            let output = machine.command(&connect).output().unwrap();
            output.status.success().then_some(())
        });
    };
    listens(8443);
    // Write the override directly, since `systemctl edit` needs a terminal.
    machine.run(&format!(
        "install -d /etc/systemd/system/quorumcall-gateway.service.d
cat >/etc/systemd/system/quorumcall-gateway.service.d/override.conf <<'END'
{}END
sed -i s/:8443/:443/ /etc/quorumcall/gateway.toml
systemctl daemon-reload
systemctl restart quorumcall-gateway",
        block("[Service]")
    ));
    listens(443);
}

#[test]
#[ignore = "slow: `chaos-tests/before-release` runs it"]
fn package_installs_upgrades_and_purges_safely() {
    test_support::require_root("start a container");
    test_support::require_program("mmdebstrap", "mmdebstrap");
    test_support::require_program("systemd-nspawn", "systemd-container");
    test_support::require_program("dpkg-shlibdeps", "dpkg-dev");
    let asterisk = asterisk::set_up();
    let mut machine = Machine::unpack(&minimal_debian(), &asterisk);
    build_packages(&machine);

    // Install without a running systemd, as in an image build. There is no network, so every
    // dependency must already be present.
    machine.run_unbooted("apt-get install --yes /root/current.deb");
    for unit in ["quorumcall-node", "quorumcall-gateway"] {
        let state = machine.run_unbooted(&format!("systemctl is-enabled {unit} || true"));
        assert_eq!(state.trim(), "disabled", "{unit}");
    }

    machine.boot();
    asterisk::bootstrap_cluster(&machine);
    let node = machine.wait_for_leader_pid();
    write_reports(&machine);
    asterisk::connect_asterisk(&machine, asterisk);
    // The gateway caches the node list for its next start, when the node in its identity may be
    // down.
    wait_for("memory of the nodes", || {
        let memory = "/var/lib/quorumcall-gateway/gateway.identity.nodes";
        let probe = machine.command(&format!("grep -q ^endpoint: {memory}")).output().unwrap();
        probe.status.success().then_some(())
    });
    let connector = machine.main_pid("quorumcall-gateway");

    let printed = machine.run("apt-get install --yes /root/next.deb");
    assert!(printed.contains("`systemctl restart quorumcall-node`"), "{printed}");
    assert!(printed.contains("`systemctl restart quorumcall-gateway`"), "{printed}");
    assert!(printed.contains("/usr/share/doc/quorumcall/docs/upgrade.md"), "{printed}");
    machine.run("test -e /usr/share/doc/quorumcall/docs/upgrade.md");
    machine.run("test -e /usr/share/doc/quorumcall/proto/quorumcall/api/v1/reads.proto");
    for file in [
        "man/man1/quorumcall.1.gz",
        "bash-completion/completions/quorumcall",
        "bash-completion/completions/quorumcall-node",
        "zsh/vendor-completions/_quorumcall",
        "zsh/vendor-completions/_quorumcall-node",
        "fish/vendor_completions.d/quorumcall.fish",
        "fish/vendor_completions.d/quorumcall-node.fish",
    ] {
        machine.run(&format!("test -s /usr/share/{file}"));
    }
    assert_eq!(machine.wait_for_leader_pid(), node, "the same process is still running");
    assert_eq!(machine.main_pid("quorumcall-gateway"), connector);
    machine.run("systemctl restart quorumcall-node");
    assert_ne!(machine.wait_for_leader_pid(), node);
    runbooks::back_up_and_diagnose(&machine);

    machine.run("apt-get remove --yes quorumcall");
    machine.run("! systemctl is-active quorumcall-node quorumcall-gateway");
    let printed = machine.run("apt-get purge --yes quorumcall");
    assert!(printed.contains("/var/lib/quorumcall is kept"), "{printed}");
    let left = machine.run("ls /var/lib/quorumcall; find /etc/systemd/system -name 'quorumcall*'");
    for file in ["log\n", "node.toml\n", "node.identity\n"] {
        assert!(left.contains(file), "{left}");
    }
    assert!(!left.contains("/etc"), "no unit is enabled any more: {left}");

    machine.run("apt-get install --yes /root/next.deb && systemctl start quorumcall-node");
    machine.wait_for_leader_pid();
    serve_web_app(&machine);

    // SSH login also works with a socket-activated sshd.
    machine.run("systemctl disable --now ssh.service; systemctl enable --now ssh.socket");
    set_up_ssh_under_an_older_unit(&machine);
    let printed = machine.run(SET_UP_SSH);
    assert!(
        printed.contains("A test log-in as noc"),
        "the running node accepts logins without a restart: {printed}"
    );
    assert!(printed.contains("quorumcall identity ssh-key add"), "{printed}");
    let settings = machine.run("sshd -t && sshd -T -C user=noc,host=localhost,addr=127.0.0.1");
    assert!(settings.contains("authorizedkeyscommand /usr/bin/quorumcall ssh keys"), "{settings}");
    machine.run("test ! -e /etc/systemd/system/quorumcall-node.service.d/ssh.conf");
    let status = machine.run(
        "ssh-keygen -q -t ed25519 -N '' -f /root/key
         quorumcall identity ssh-key add operator --key \"$(cat /root/key.pub)\" --reason 'on call'
         noc() {
             ssh -F none -i /root/key -o BatchMode=yes -o LogLevel=ERROR -o StrictHostKeyChecking=no \
                 -o UserKnownHostsFile=/dev/null noc@127.0.0.1 \"$@\"
         }
         noc queue show nowhere || test $? = 1
         if noc sh -c id | grep uid=; then exit 9; fi
         noc cluster status -o json",
    );
    assert!(status.contains("\"leader\": 1"), "{status}");
    assert!(machine.run("quorumcall audit list").contains("ssh from 127.0.0.1"));
}

//! A per-test Asterisk instance with its own files, so that several can run concurrently.
//!
//! It is Debian's build, unpacked into the cache by `.ci/install` and run there under `chroot`.

use std::collections::BTreeMap;
use std::fmt::Write;
use std::fs::{self, File, Permissions};
use std::io;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicU8, Ordering::Relaxed};
use std::thread;
use std::time::{Duration, Instant};

use tempfile::TempDir;

use crate::audio;
use crate::host::{self, Host};
use crate::network::add_address;
use crate::phone::Phone;

/// Timeout for Asterisk's startup. It normally takes a second, but a busy machine may need longer.
const BOOT_TIMEOUT: Duration = Duration::from_secs(120);
/// Polling interval for the Asterisk CLI.
const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// The last octet of the IP address of the first simulated PSTN phone in an Asterisk's subnet.
const FIRST_CALLER_HOST: u8 = 128;
/// The last octet of the IP address of the first agent phone in an Asterisk's subnet.
const FIRST_PHONE_HOST: u8 = 31;
/// Number of Asterisk log lines printed when a test fails.
const LOG_LINES: usize = 150;

/// The names and contents of the sample Asterisk configuration files that users install. Tests use
/// the same files.
const SAMPLE_FILES: [(&str, &str); 3] = [
    ("ari.conf", include_str!("../../../deploy/asterisk/ari-quorumcall.conf")),
    ("extensions.conf", include_str!("../../../deploy/asterisk/extensions-quorumcall.conf")),
    ("http.conf", include_str!("../../../deploy/asterisk/http-quorumcall.conf")),
];
/// PJSIP templates, which must precede the sections that use them.
const SAMPLE_PHONES: &str = include_str!("../../../deploy/asterisk/pjsip-quorumcall.conf");

/// Asterisk configuration files that are created empty, because Asterisk warns if they are missing.
const EMPTY_FILES: [&str; 9] = [
    "acl.conf",
    "ccss.conf",
    "cdr.conf",
    "cel.conf",
    "features.conf",
    "pjproject.conf",
    "queues.conf",
    "udptl.conf",
    "websocket_client.conf",
];

/// Returns the directory into which Asterisk is unpacked. Panics if it is missing.
fn root() -> PathBuf {
    test_support::require_cached("asterisk")
}

/// Extracts the configuration sections of Asterisk's XML documentation, without which modules do
/// not load. Parsing the remaining sections would take 80% of the CPU time at startup.
fn extract_config_docs() -> io::Result<String> {
    let whole = root().join("usr/share/asterisk/documentation/core-en_US.xml");
    let whole = fs::read_to_string(whole)?;
    let settings = whole.split_inclusive("</configInfo>");
    let settings = settings.filter_map(|part| part.get(part.find("<configInfo ")?..));
    let settings: String = settings.collect();
    Ok(format!("<docs xmlns:xi=\"http://www.w3.org/2001/XInclude\">{settings}</docs>"))
}

/// Removes old directories left behind by killed tests.
fn remove_stale_dirs(parent: &Path) {
    const STALE_DIR_AGE: Duration = Duration::from_secs(24 * 3600);
    for dir in fs::read_dir(parent).into_iter().flatten().flatten() {
        let changed = dir.metadata().and_then(|found| found.modified());
        if changed.is_ok_and(|at| at.elapsed().is_ok_and(|age| age > STALE_DIR_AGE)) {
            let _ = fs::remove_dir_all(dir.path()); // Another test may be removing it too.
        }
    }
}

/// Asterisk configuration, built on the user samples in `deploy/asterisk`. The contexts for phones
/// and trunks are `from-agents` and `from-trunk`.
///
/// Each Asterisk has its own subnet, `127.0.N.0/24`: Asterisk itself at `.10`, agent phones from
/// `.31`, and PSTN callers from `.128`.
#[derive(Clone, Debug)]
pub struct Config {
    name: String,
    network: u8,
    /// The process that holds the network namespace of the [`Host`], if Asterisk runs on one.
    host_pid: Option<u32>,
    music: String,
    prompts: Vec<(String, Duration)>,
    phones: Vec<String>,
    files: BTreeMap<String, String>,
}

impl Config {
    /// Creates the configuration of an Asterisk called `name`, which also prefixes its channel IDs.
    pub fn new(name: &str, subnet: u8) -> Self {
        Self::with_location(name, subnet, None)
    }

    /// Like [`Self::new`], but Asterisk runs on `host`, and all subnets are `10.0.N.0/24`. Changes
    /// the host's address to `.10`. The phones stay in the test's own network namespace.
    pub fn on_host(name: &str, host: &Host) -> Self {
        host.set_address(10);
        Self::with_location(name, host.subnet(), Some(host.pid()))
    }

    fn with_location(name: &str, subnet: u8, host_pid: Option<u32>) -> Self {
        let mut config = Self {
            name: name.to_owned(),
            network: subnet,
            host_pid,
            music: "music".into(),
            prompts: Vec::new(),
            phones: Vec::new(),
            files: BTreeMap::new(),
        };
        let address = config.address(10).to_string();
        let lab = [
            ("ari.conf", include_str!("../etc/ari.conf")),
            ("asterisk.conf", include_str!("../etc/asterisk.conf")),
            ("extensions.conf", include_str!("../etc/extensions.conf")),
            ("http.conf", include_str!("../etc/http.conf")),
            ("logger.conf", include_str!("../etc/logger.conf")),
            ("modules.conf", include_str!("../etc/modules.conf")),
            ("musiconhold.conf", include_str!("../etc/musiconhold.conf")),
            ("pjsip.conf", SAMPLE_PHONES),
            ("pjsip.conf", include_str!("../etc/pjsip.conf")),
            ("rtp.conf", include_str!("../etc/rtp.conf")),
            ("amd.conf", "[general]\n"),
            ("indications.conf", include_str!("../etc/indications.conf")),
        ];
        for file in EMPTY_FILES {
            config = config.append(file, "");
        }
        for (file, text) in lab.into_iter().chain(SAMPLE_FILES) {
            let text = text.replace("NAME", name).replace("ADDRESS", &address);
            let text = text.replace("NETWORK", &format!("{}.0.{subnet}", config.first_octet()));
            // Fill in the placeholders, as a user would.
            let text =
                text.replace("from-internal", "from-agents").replace("CHANGE-ME", "lab-only");
            config = config.append(file, &text);
        }
        config
    }

    fn first_octet(&self) -> u8 {
        if self.host_pid.is_some() { 10 } else { 127 }
    }

    fn address(&self, host: u8) -> IpAddr {
        Ipv4Addr::new(self.first_octet(), 0, self.network, host).into()
    }

    /// Adds an agent phone with the extension `number`. The extension `*45` followed by `number` is
    /// a busy lamp field (BLF) hint for the device state `Stasis:ready-NAME`.
    pub fn phone(self, name: &str, number: &str) -> Self {
        let address = self.next_phone();
        self.phone_with_contact(name, number, &format!("contact = sip:{name}@{address}:5060"))
    }

    /// Adds an agent phone with the extension `number` that is reachable only while registered
    /// ([`Phone::register`]).
    pub fn registering_phone(self, name: &str, number: &str) -> Self {
        self.phone_with_contact(name, number, "max_contacts = 1\nremove_existing = yes")
    }

    fn next_phone(&self) -> IpAddr {
        assert!(
            self.phones.len() < usize::from(FIRST_CALLER_HOST - FIRST_PHONE_HOST),
            "an Asterisk has addresses for 97 phones"
        );
        self.address(FIRST_PHONE_HOST + self.phones.len() as u8)
    }

    fn phone_with_contact(mut self, name: &str, number: &str, contact: &str) -> Self {
        let address = self.next_phone();
        self.phones.push(name.to_owned());
        self.append(
            "pjsip.conf",
            &format!(
                "[{name}](phone)\naors = {name}\ncallerid = {name} <{number}>\n\
                 [{name}]\ntype = aor\n{contact}\n\
                 [{name}]\ntype = identify\nendpoint = {name}\nmatch = {address}\n"
            ),
        )
        .append(
            "extensions.conf",
            &format!(
                "[from-agents]\nexten => {number},hint,PJSIP/{name}\n\
                 exten => *45{number},hint,Stasis:ready-{name}\n\
                 exten => {number},1,Dial(PJSIP/{name},60)\n same => n,Hangup(${{HANGUPCAUSE}})\n"
            ),
        )
    }

    /// Adds the endpoint of the browser softphones. Browsers send audio to `media_address`, and the
    /// gateway listens for SIP at `gateway`.
    pub fn softphones(self, media_address: IpAddr, gateway: SocketAddr) -> Self {
        let sample = include_str!("../../../deploy/asterisk/pjsip-quorumcall-softphone.conf");
        self.append("pjsip.conf", sample)
            .substitute("pjsip.conf", "192.0.2.10", &media_address.to_string())
            .substitute("pjsip.conf", "127.0.0.1:5070", &gateway.to_string())
    }

    /// Routes `number` to `queue`. By default, 600 routes to `support` and 601 to `sales`.
    pub fn queue(self, number: &str, queue: &str) -> Self {
        let line = format!(
            "[queues]\nexten => {number},1,Gosub(quorumcall-queue,${{EXTEN}},1({queue}))\n"
        );
        self.append("extensions.conf", &line)
    }

    /// Adds the endpoint and dial plan of the automatic trunks, as `gateway setup` does. The connector
    /// must share Asterisk's network namespace, and reach the nodes from [`Asterisk::sip_address`]
    /// (`source` in `gateway.toml`).
    pub fn automatic_trunks(self) -> Self {
        let endpoint = include_str!("../../../deploy/asterisk/pjsip-quorumcall-sites.conf")
            .replace("127.0.0.71", &format!("127.0.{}.11", self.network))
            // The transport binds RTP to this Asterisk's address.
            .replace("allow = alaw,ulaw", "allow = ulaw\ntransport = udp");
        let dial_plan = include_str!("../../../deploy/asterisk/extensions-quorumcall-sites.conf");
        self.append("pjsip.conf", &endpoint).append("extensions.conf", dial_plan)
    }

    /// Adds a hand-written trunk to another site's Asterisk, whose phones are then reachable as
    /// `PJSIP/PHONE@SITE`.
    pub fn trunk_to_site(self, name: &str, subnet: u8) -> Self {
        let peer = Ipv4Addr::new(self.first_octet(), 0, subnet, 10);
        self.append(
            "pjsip.conf",
            &format!(
                "[{name}](city)\naors = {name}\n\
                 [{name}]\ntype = aor\ncontact = sip:{peer}:5060\n\
                 qualify_frequency = 2\nqualify_timeout = 1.6\n\
                 [{name}]\ntype = identify\nendpoint = {name}\nmatch = {peer}\n"
            ),
        )
    }

    /// Connects the PSTN trunk to the Asterisk in `subnet`, which acts as a carrier, instead of to
    /// simulated phones.
    pub fn trunk_to_carrier(self, subnet: u8) -> Self {
        let (phones, carrier) = (self.address(FIRST_CALLER_HOST), format!("127.0.{subnet}.10"));
        self.substitute("pjsip.conf", &format!("{phones}/25"), &carrier).substitute(
            "pjsip.conf",
            &format!("{phones}:5060"),
            &format!("{carrier}:5060"),
        )
    }

    /// Makes the PSTN trunk reject calls with SIP 503 while this site cannot serve them.
    pub fn carrier_failover(self) -> Self {
        self.substitute("pjsip.conf", "context = from-trunk", "context = quorumcall-carrier")
    }

    /// Sets the name of the synthetic voice (an identifiable tone) played as music on hold.
    /// Defaults to `music`.
    pub fn music(mut self, voice: &str) -> Self {
        self.music = voice.into();
        self
    }

    /// Adds an audio prompt, such as `queue-thankyou` or `digits/1`. It plays a synthetic voice (an
    /// identifiable tone) of the same name.
    pub fn prompt(mut self, name: &str, length: Duration) -> Self {
        self.prompts.push((name.into(), length));
        self
    }

    /// Appends text to a configuration file. Existing sections are extended.
    pub fn append(mut self, file: &str, text: &str) -> Self {
        let whole = self.files.entry(file.into()).or_default();
        whole.push('\n');
        whole.push_str(text);
        self
    }

    /// Replaces every occurrence of `from` in a configuration file.
    ///
    /// # Panics
    ///
    /// Panics if the file does not contain `from`.
    pub fn substitute(mut self, file: &str, from: &str, to: &str) -> Self {
        let whole = self.files.entry(file.into()).or_default();
        assert!(whole.contains(from), "{file} has no {from}");
        *whole = whole.replace(from, to);
        self
    }

    /// Replaces a whole configuration file.
    pub fn replace_file(mut self, file: &str, text: impl Into<String>) -> Self {
        self.files.insert(file.into(), text.into());
        self
    }
}

/// A running Asterisk, killed on drop. Its log is printed if the test fails.
pub struct Asterisk {
    config: Config,
    dir: TempDir,
    process: Option<Child>,
    callers: AtomicU8,
}

impl Asterisk {
    /// Starts an Asterisk and waits until it has booted.
    ///
    /// # Panics
    ///
    /// Panics if Asterisk fails to boot.
    pub fn start(config: Config) -> Self {
        let mut asterisk = Self::prepare(config);
        asterisk.boot();
        asterisk
    }

    /// Writes an Asterisk's files without starting it. Use [`Self::boot`] to start it.
    ///
    /// # Panics
    ///
    /// Panics if the cache is not writable.
    pub fn prepare(config: Config) -> Self {
        let dirs = root().join("tmp");
        remove_stale_dirs(&dirs);
        let dir = TempDir::with_prefix_in("lab-", dirs).expect("the cache is writable");
        let asterisk =
            Self { config, dir, process: None, callers: AtomicU8::new(FIRST_CALLER_HOST) };
        asterisk.write_files().expect("the cache is writable");
        asterisk
    }

    fn write_files(&self) -> io::Result<()> {
        let dir = self.dir.path();
        let data = ["data/documentation", "data/sounds/en"];
        for name in ["etc", "run", "log", "spool/recording", "lib", "music"].iter().chain(&data) {
            fs::create_dir_all(dir.join(name))?;
        }
        for name in ["documentation/appdocsxml.xslt", "rest-api"] {
            symlink(Path::new("/usr/share/asterisk").join(name), dir.join("data").join(name))?;
        }
        fs::write(dir.join("data/documentation/core-en_US.xml"), extract_config_docs()?)?;
        for (file, text) in &self.config.files {
            fs::write(dir.join("etc").join(file), text.replace("FOLDER", &self.chroot_path("")))?;
        }
        fs::write(
            dir.join("music/music.ulaw"),
            audio::ulaw_file(&self.config.music, Duration::from_secs(10)),
        )?;
        for (name, length) in &self.config.prompts {
            let file = dir.join("data/sounds/en").join(format!("{name}.ulaw"));
            fs::create_dir_all(file.parent().unwrap_or(dir))?;
            fs::write(file, audio::ulaw_file(name, *length))?;
        }
        Ok(())
    }

    /// Converts `path`, relative to this instance's directory, to the path that Asterisk sees
    /// inside its chroot.
    fn chroot_path(&self, path: &str) -> String {
        let dir = self.dir.path().file_name().unwrap_or_default().to_string_lossy();
        format!("/tmp/{dir}{path}")
    }

    fn command(&self) -> Command {
        let mut program = match self.config.host_pid {
            Some(pid) => host::command_in(pid, "chroot"),
            None => Command::new("chroot"),
        };
        program.arg(root()).args([
            "/usr/sbin/asterisk",
            "-C",
            &self.chroot_path("/etc/asterisk.conf"),
        ]);
        program.stdin(Stdio::null());
        program
    }

    /// Starts the process of an Asterisk that is not running, whether new, killed or stopped, and
    /// waits until it has booted.
    ///
    /// # Panics
    ///
    /// Panics if Asterisk fails to boot.
    pub fn boot(&mut self) {
        assert!(self.process.is_none(), "{} is already running", self.config.name);
        let console =
            File::create(self.dir.path().join("log/console")).expect("a file for the console");
        let socket = self.dir.path().join("run/asterisk.ctl");
        let _ = fs::remove_file(&socket); // A killed instance leaves its socket behind.
        let mut start = self.command();
        start.arg("-f").stdout(console.try_clone().expect("a second handle")).stderr(console);
        self.process = Some(start.spawn().expect("chroot"));
        let started = Instant::now();
        // The first command that reaches Asterisk blocks until startup is complete.
        while !socket.exists() || !self.run_cli("core waitfullybooted").contains("fully booted") {
            let ended = self.process.as_mut().and_then(|process| process.try_wait().ok().flatten());
            assert!(
                ended.is_none() && started.elapsed() < BOOT_TIMEOUT,
                "{} failed to boot: {ended:?}",
                self.config.name
            );
            thread::sleep(POLL_INTERVAL);
        }
    }

    /// Runs an Asterisk CLI command, such as `core show channels`, and returns its output.
    pub fn run_cli(&self, command: &str) -> String {
        let output = self.command().args(["-rx", command]).output().expect("chroot");
        String::from_utf8_lossy(&output.stdout).into_owned()
    }

    /// Returns a directory for `PATH` in which `asterisk` runs this instance's CLI.
    ///
    /// # Panics
    ///
    /// Panics if the cache is not writable.
    pub fn cli_dir(&self) -> PathBuf {
        let dir = self.dir.path().join("bin");
        fs::create_dir_all(&dir).expect("the cache is writable");
        let (root, config) = (root(), self.chroot_path("/etc/asterisk.conf"));
        let text = format!(
            "#!/bin/sh\nexec chroot {} /usr/sbin/asterisk -C {config} \"$@\"\n",
            root.display()
        );
        let program = dir.join("asterisk");
        fs::write(&program, text).expect("the cache is writable");
        fs::set_permissions(&program, Permissions::from_mode(0o755))
            .expect("the test owns the resource");
        dir
    }

    /// Replaces `from` with `to` in a configuration file of the running Asterisk, and reloads
    /// `module`.
    ///
    /// # Panics
    ///
    /// Panics if the file does not contain `from`.
    pub fn edit_config(&self, file: &str, from: &str, to: &str, module: &str) {
        let path = self.dir.path().join("etc").join(file);
        let text = fs::read_to_string(&path).expect("a configuration file");
        assert!(text.contains(from), "{file} has no {from}");
        fs::write(&path, text.replace(from, to)).expect("writable");
        self.run_cli(&format!("module reload {module}"));
    }

    /// Waits until this Asterisk reports the trunk or phone `name` as reachable, based on its
    /// qualify (SIP OPTIONS) probes.
    ///
    /// # Panics
    ///
    /// Panics on timeout.
    pub fn wait_until_reachable(&self, name: &str) {
        /// Number of consecutive checks that must show a peer as reachable. A qualify probe (SIP
        /// OPTIONS) sent before the peer was up may still fail shortly afterwards.
        const SUCCESSES_MIN: usize = 10;

        let started = Instant::now();
        let mut answers = 0;
        while answers < SUCCESSES_MIN {
            let contacts = self.run_cli("pjsip show contacts");
            if has_status(&contacts, name, "Avail") {
                answers += 1;
                continue;
            }
            answers = 0;
            assert!(
                started.elapsed() < BOOT_TIMEOUT,
                "{} cannot reach {name}:\n{contacts}",
                self.config.name
            );
            self.run_cli(&format!("pjsip qualify {name}"));
            thread::sleep(POLL_INTERVAL);
        }
    }

    /// Waits until this Asterisk reports the trunk or phone `name` as unreachable, based on its
    /// qualify (SIP OPTIONS) probes.
    ///
    /// # Panics
    ///
    /// Panics on timeout.
    pub fn wait_until_unreachable(&self, name: &str) {
        let started = Instant::now();
        while !has_status(&self.run_cli("pjsip show contacts"), name, "Unavail") {
            assert!(started.elapsed() < BOOT_TIMEOUT, "{} still reaches {name}", self.config.name);
            thread::sleep(POLL_INTERVAL);
        }
    }

    /// Waits until the Asterisk log contains `text`.
    ///
    /// # Panics
    ///
    /// Panics on timeout.
    pub fn wait_for_log(&self, text: &str) {
        let started = Instant::now();
        while !fs::read_to_string(self.dir.path().join("log/full"))
            .is_ok_and(|log| log.contains(text))
        {
            assert!(started.elapsed() < BOOT_TIMEOUT, "{} did not log {text}", self.config.name);
            thread::sleep(POLL_INTERVAL);
        }
    }

    /// Kills Asterisk with SIGKILL, simulating a power cut.
    pub fn kill(&mut self) {
        if let Some(mut process) = self.process.take() {
            let _ = process.kill(); // The process may already have exited.
            let _ = process.wait();
        }
    }

    /// Stops Asterisk with SIGTERM and waits for it to exit.
    pub fn stop(&mut self) {
        self.signal("TERM");
        if let Some(mut process) = self.process.take() {
            let _ = process.wait();
        }
    }

    /// Sends Asterisk a signal, such as `STOP` to freeze it or `CONT` to resume it.
    pub fn signal(&self, signal: &str) {
        if let Some(process) = &self.process {
            let sent =
                Command::new("kill").args(["-s", signal, &process.id().to_string()]).status();
            assert!(sent.is_ok_and(|status| status.success()), "failed to send signal {signal}");
        }
    }

    /// Returns the CPU time that Asterisk has used, including that of threads that have ended.
    ///
    /// # Panics
    ///
    /// Panics if Asterisk is not running.
    pub fn cpu_time(&self) -> Duration {
        let id = self.process.as_ref().expect("Asterisk is running").id();
        let stat = fs::read_to_string(format!("/proc/{id}/stat")).expect("Asterisk is running");
        // `utime` and `stime`, in units of 10 ms.
        let ticks = stat.split(' ').skip(13).take(2).map(|it| it.parse::<u64>().expect("a number"));
        Duration::from_millis(10 * ticks.sum::<u64>())
    }

    /// Measures Asterisk's CPU usage for `period`, as a fraction of one core. Threads that exit
    /// meanwhile are not counted.
    ///
    /// # Panics
    ///
    /// Panics if Asterisk is not running.
    pub fn cpu_usage(&self, period: Duration) -> f64 {
        let id = self.process.as_ref().expect("Asterisk is running").id();
        // The process's own counters have a resolution of only 10 ms.
        let nanos_by_thread = || -> BTreeMap<_, u64> {
            let threads = fs::read_dir(format!("/proc/{id}/task")).expect("Asterisk is running");
            let nanos = threads.flatten().filter_map(|thread| {
                let counters = fs::read_to_string(thread.path().join("schedstat")).ok()?;
                Some((thread.file_name(), counters.split(' ').next()?.parse().ok()?))
            });
            nanos.collect()
        };
        let before = nanos_by_thread();
        thread::sleep(period);
        let used = nanos_by_thread().into_iter();
        let used = used.map(|(thread, nanos)| nanos - before.get(&thread).unwrap_or(&0));
        Duration::from_nanos(used.sum()).div_duration_f64(period)
    }

    /// Switches on an agent phone that was added with [`Config::phone`].
    ///
    /// # Panics
    ///
    /// Panics if there is no such phone or it is already on.
    pub fn phone(&self, name: &str) -> Phone {
        let number = self.config.phones.iter().position(|phone| phone == name);
        let number = number.unwrap_or_else(|| panic!("{} has no phone {name}", self.config.name));
        self.switch_on_phone(name, FIRST_PHONE_HOST + number as u8)
    }

    /// Switches on a simulated PSTN phone. The first such phone also receives the calls to all
    /// external numbers.
    pub fn caller(&self, name: &str) -> Phone {
        self.switch_on_phone(name, self.callers.fetch_add(1, Relaxed))
    }

    fn switch_on_phone(&self, name: &str, last_octet: u8) -> Phone {
        let address = self.config.address(last_octet);
        if !address.is_loopback() {
            add_address(address);
        }
        Phone::new(name, address, self.sip_address())
    }

    /// Returns the address on which this Asterisk listens for SIP.
    pub fn sip_address(&self) -> SocketAddr {
        SocketAddr::new(self.config.address(10), 5060)
    }

    /// Returns the ARI address. The user is `quorumcall` and the password is `lab-only`.
    pub fn ari_address(&self) -> SocketAddr {
        SocketAddr::new(self.config.address(10), 8088)
    }

    /// Returns the directory that holds this Asterisk's configuration files.
    pub fn config_dir(&self) -> PathBuf {
        self.dir.path().join("etc")
    }

    /// Returns the directory in which this Asterisk stores call recordings.
    pub fn recordings_dir(&self) -> PathBuf {
        self.dir.path().join("spool/recording")
    }

    /// Returns the last lines of the Asterisk logs.
    pub fn log_tail(&self) -> String {
        let mut text = String::new();
        for file in ["console", "full"] {
            let log = fs::read(self.dir.path().join("log").join(file)).unwrap_or_default();
            let log = String::from_utf8_lossy(&log);
            // Skip warnings about the documentation that was stripped.
            let lines: Vec<_> = log.lines().filter(|line| !line.contains(" xmldoc.c: ")).collect();
            let last = lines[lines.len().saturating_sub(LOG_LINES)..].join("\n");
            // Writing to a `String` cannot fail.
            let _ = writeln!(text, "== {}, {file}:\n{last}", self.config.name);
        }
        text
    }
}

/// Returns whether the phone or trunk `name` has `status` in `contacts`, the output of
/// `pjsip show contacts`.
fn has_status(contacts: &str, name: &str, status: &str) -> bool {
    let (name, status) = (format!(" {name}/"), format!(" {status} "));
    contacts.lines().any(|line| line.contains(&name) && line.contains(&status))
}

impl Drop for Asterisk {
    fn drop(&mut self) {
        if thread::panicking() {
            println!("{}", self.log_tail());
        }
        self.kill();
    }
}

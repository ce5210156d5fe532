//! The system under test: three sites, each in a network namespace, and their providers.

use std::fs::{self, File};
use std::io::Write;
use std::ops::Index;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering::SeqCst};
use std::{env, thread};

use chaos_tests::layer3::plan::Site;
use chaos_tests::layer3::reports::{Reports, items};
use phone_lab::{Asterisk, AutoResponse, Host, Phone, network};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;
use test_support::quorumcall_binary;

use super::config::{self, AGENT_QUEUES};
use super::mail_servers::MailServers;
use super::object_storage::{ACCESS_KEY, ObjectStorage, SECRET_KEY};
use super::{now_ms, poll, wait_until};

/// A node or gateway process, which may be stopped.
#[derive(Default)]
pub struct Daemon(Mutex<Option<Child>>);

impl Daemon {
    /// Sends `signal`, and waits for the process to exit.
    pub fn stop(&self, signal: Signal) {
        if self.is_running() {
            let mut child = self.0.lock().unwrap().take().unwrap();
            kill_process(Pid::from_child(&child), signal).unwrap();
            wait_until("the process's exit", || child.try_wait().unwrap());
        }
    }

    pub fn is_running(&self) -> bool {
        self.0.lock().unwrap().as_mut().is_some_and(|child| child.try_wait().unwrap().is_none())
    }
}

/// One site's machine, processes and phones.
pub struct SiteLab {
    pub node: Daemon,
    pub gateway: Daemon,
    asterisk: Mutex<Asterisk>,
    pub host: Host,
    /// The carrier's end of the trunk, which carries all customers' calls.
    pub trunk: Phone,
    pub phones: Vec<Phone>,
    /// Whether the carrier sends calls to this site.
    pub takes_calls: AtomicBool,
    /// The number of times that the PBX has died, each of which cuts its calls.
    pub pbx_deaths: AtomicU32,
    pub is_pbx_up: AtomicBool,
}

impl SiteLab {
    fn prepare(site: Site) -> Self {
        let host = Host::start();
        let asterisk = Asterisk::prepare(config::asterisk(site, &host));
        // With a default route, Asterisk's DNS lookup at start-up takes 5 s to fail.
        let router = format!("10.0.{}.1", host.subnet());
        host.run_script(&format!("ip route del default; ip route add 10.0.0.0/22 via {router}"));
        let names = (0..AGENT_QUEUES.len()).map(|index| config::agent_name(site, index));
        let phones: Vec<_> = names.map(|name| asterisk.phone(&name)).collect();
        let trunk = asterisk.caller("customer");
        phones.iter().chain([&trunk]).for_each(|it| it.set_auto_response(AutoResponse::Answer));
        Self {
            node: Daemon::default(),
            gateway: Daemon::default(),
            asterisk: Mutex::new(asterisk),
            host,
            trunk,
            phones,
            takes_calls: false.into(),
            pbx_deaths: 0.into(),
            is_pbx_up: false.into(),
        }
    }

    pub fn kill_pbx(&self) {
        self.takes_calls.store(false, SeqCst);
        self.is_pbx_up.store(false, SeqCst);
        self.asterisk.lock().unwrap().kill();
        self.pbx_deaths.fetch_add(1, SeqCst);
    }

    pub fn boot_pbx(&self) {
        self.asterisk.lock().unwrap().boot();
        self.is_pbx_up.store(true, SeqCst);
        self.takes_calls.store(true, SeqCst);
    }
}

/// Returns a command that runs `program` with its working directory mounted on `/tmp`. SeaweedFS
/// names its sockets there after its ports, which are the same in concurrent runs.
fn with_private_tmp(program: PathBuf) -> Command {
    // The mount may hide the program's path.
    let script = r#"exec 9<"$0"; mount --bind . /tmp; cd /tmp; exec /proc/self/fd/9 "$@""#;
    let mut command = Command::new("unshare");
    command.args(["--mount", "sh", "-ec", script]).arg(program);
    command
}

/// A running contact centre. Its processes end with the test's PID namespace.
pub struct Centre {
    pub dir: PathBuf,
    sites: [SiteLab; 3],
    pub mail: MailServers,
    pub storage: ObjectStorage,
    /// The previous release's binary, until the upgrade starts.
    pub released: Mutex<Option<String>>,
    /// A site that the current fault spares, at which the operator and the desk agent work.
    pub safe_site: Mutex<Site>,
}

impl Index<Site> for Centre {
    type Output = SiteLab;

    fn index(&self, site: Site) -> &SiteLab {
        &self.sites[site as usize]
    }
}

impl Centre {
    pub fn start(dir: &Path, released: Option<String>) -> Self {
        // The mail servers start only while the namespace has no link to a host.
        let (mail, storage) = thread::scope(|scope| {
            let mail = scope.spawn(MailServers::start);
            let storage = ObjectStorage::start_with(&dir.join("s3"), with_private_tmp);
            (mail.join().unwrap(), storage)
        });
        network::route_hosts(config::SERVICES);
        let centre = Self {
            dir: dir.to_owned(),
            sites: Site::ALL.map(SiteLab::prepare),
            mail,
            storage,
            released: Mutex::new(released),
            safe_site: Mutex::new(Site::Kyiv),
        };
        centre.bootstrap();
        centre
    }

    fn bootstrap(&self) {
        self.write("mail.password", "pa\"ss пароль");
        self.write("passphrase", "a passphrase for tests");
        self.write("plan.toml", &config::cluster_plan());
        self.run("node bootstrap --plan plan.toml --out cluster");
        for site in Site::ALL {
            // Each node has a file system of its own, which a fault can fill.
            let (node, mut shell) = (site as u8 + 1, Command::new("sh"));
            shell.current_dir(&self.dir).arg("-ec").arg(format!(
                "mkdir {site}; mount -t tmpfs -o size=256m disk {site}
                mv cluster/node-{node} {site}/data; cp -p cluster/ca.pem {site}/data/authority.pem"
            ));
            assert!(shell.status().unwrap().success());
            self.start_node(site);
        }
        self.sites.iter().for_each(SiteLab::boot_pbx);
        self.run("node wait --timeout 2m");
        self.write("centre.toml", &config::centre(&Site::ALL));
        self.change("apply -f centre.toml");
        for site in Site::ALL {
            self.run(&format!("identity issue pbx-{site} --out {site}.identity"));
            self.write(&format!("{site}.toml"), &config::gateway(site, &self.mail.path("ca.pem")));
            self.start_gateway(site);
        }
        let log = |site| fs::read_to_string(self.dir.join(format!("gateway-{site}.log"))).unwrap();
        wait_until("the mailbox", || Site::ALL.map(log).concat().find("mail folder opened"));
        self.wait_until_in_service();
    }

    pub fn safe_site(&self) -> Site {
        *self.safe_site.lock().unwrap()
    }

    pub fn write(&self, name: &str, text: &str) {
        fs::write(self.dir.join(name), text).unwrap();
    }

    fn open_log(&self, name: &str) -> File {
        File::options()
            .create(true)
            .append(true)
            .open(self.dir.join(format!("{name}.log")))
            .unwrap()
    }

    /// Appends a line to the log of the operator's and the agents' actions.
    pub fn log(&self, text: &str) {
        self.open_log("actions").write_all(format!("{} {text}\n", now_ms()).as_bytes()).unwrap();
    }

    /// Returns a `quorumcall` command that runs at `site`.
    fn command(&self, site: Site, arguments: &str) -> Command {
        let released = self.released.lock().unwrap();
        let binary = released.as_deref().unwrap_or(quorumcall_binary());
        let mut command = self[site].host.command(binary);
        command.args(arguments.split_whitespace()).current_dir(&self.dir).stdin(Stdio::null());
        command.env_clear().env("PATH", env::var_os("PATH").unwrap()).env("HOME", &self.dir).envs(
            [
                ("QUORUMCALL_IDENTITY", "cluster/operator.identity"),
                ("QUORUMCALL_PASSPHRASE_FILE", "passphrase"),
                ("AWS_ENDPOINT_URL", &self.storage_url()),
                ("AWS_ALLOW_HTTP", "true"),
                ("AWS_ACCESS_KEY_ID", ACCESS_KEY),
                ("AWS_SECRET_ACCESS_KEY", SECRET_KEY),
            ],
        );
        command
    }

    fn storage_url(&self) -> String {
        format!(
            "http://{}",
            self.storage.address.replace("127.0.0.1", &config::SERVICES.to_string())
        )
    }

    fn spawn(&self, daemon: &Daemon, site: Site, role: &str, options: &str) {
        let log = self.open_log(&format!("{role}-{site}"));
        let mut command = self.command(site, &format!("{role} run {options}"));
        let child = command.stdout(log.try_clone().unwrap()).stderr(log).spawn().unwrap();
        *daemon.0.lock().unwrap() = Some(child);
    }

    pub fn start_node(&self, site: Site) {
        self.spawn(&self[site].node, site, "node", &format!("--data {site}/data"));
    }

    pub fn start_gateway(&self, site: Site) {
        self.spawn(&self[site].gateway, site, "gateway", &format!("--config {site}.toml"));
    }

    /// Runs a command at `site`, and returns its standard output or its error message.
    pub fn run_at(&self, site: Site, arguments: &str) -> Result<String, String> {
        let output = self.command(site, arguments).output().unwrap();
        let [stdout, stderr] =
            [output.stdout, output.stderr].map(|it| String::from_utf8(it).unwrap());
        let shown = if arguments.ends_with("-o json") { "" } else { &stdout };
        self.log(format!("{site}$ {arguments} ({})\n{stderr}{shown}", output.status).trim_end());
        if output.status.success() { Ok(stdout.trim().to_owned()) } else { Err(stderr) }
    }

    pub fn try_run(&self, arguments: &str) -> Result<String, String> {
        self.run_at(self.safe_site(), arguments)
    }

    /// Runs a command that must succeed.
    pub fn run(&self, arguments: &str) -> String {
        self.try_run(arguments).unwrap_or_else(|error| panic!("{arguments}: {error}"))
    }

    /// Runs a command that needs a confirmation and a reason.
    pub fn change(&self, arguments: &str) {
        self.run(&format!("{arguments} --yes --reason test"));
    }

    /// Returns a command's JSON output, or null if the command fails.
    pub fn query(&self, arguments: &str) -> Value {
        let output = self.try_run(&format!("{arguments} -o json"));
        output.map_or(Value::Null, |text| serde_json::from_str(&text).unwrap())
    }

    /// Waits until all nodes have caught up, all sites are active, all islands are merged, and no
    /// call awaits its connector or a rescue.
    pub fn wait_until_in_service(&self) {
        self.run("node wait --timeout 2m");
        wait_until("active sites", || {
            let status = self.query("cluster status --linearizable");
            status["sites"].as_array()?.iter().all(|site| site["state"] == "active").then_some(())
        });
        // The checker reports records that stay incomplete.
        poll(|| (self.query("report contacts --last 1")["incomplete"] == false).then_some(()));
    }

    /// Restores every node's newest automatic backup, unless an earlier release is under test.
    pub fn check_automatic_backups(&self) {
        let status = self.query("snapshot status");
        if status.is_null() && env::var_os("QUORUMCALL_BIN").is_some() {
            return;
        }
        let nodes = items(&status["nodes"]);
        assert!(!nodes.is_empty(), "{status}");
        // A short run can end before a node's first backup.
        if nodes.iter().any(|node| node["backups"]["newest_ms"].is_null()) {
            self.run("snapshot now --wait 2m");
        }
        self.write("recovery.key", self.query("snapshot key")["key"].as_str().expect("a key"));
        for node in nodes {
            let site = node["site"].as_str().unwrap();
            self.run(&format!("snapshot check {site}/data/backups --passphrase-file recovery.key"));
        }
    }

    pub fn reports(&self) -> Reports {
        let show = |live: &Value| {
            let mut contact = self.query(&format!("contact show {}", live["id"].as_str().unwrap()));
            contact["contact"] = live["id"].clone();
            contact
        };
        self.write("continuity.md", &self.run("report continuity"));
        Reports {
            live: items(&self.query("contact list")["contacts"]).iter().map(show).collect(),
            closed: self.query("report contacts --last 100000 --linearizable"),
            unserved: self.query("report contacts --call-back --linearizable"),
            continuity: self.query("report continuity"),
            queues: self.query("report queues --from 1d"),
            messages: self.query("message search Question"),
        }
    }
}

impl Drop for Centre {
    fn drop(&mut self) {
        for (site, lab) in Site::ALL.iter().zip(&self.sites) {
            let Ok(asterisk) = lab.asterisk.lock() else { continue };
            let log = asterisk.config_dir().with_file_name("log/full");
            // An Asterisk that never started has no log.
            let _ = fs::copy(log, self.dir.join(format!("asterisk-{site}.log")));
        }
    }
}

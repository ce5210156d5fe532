//! The system under test: three `quorumcall serve` sites, each in a network namespace, and their providers.

use std::fs::{self, File};
use std::io::Write;
use std::ops::Index;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering::SeqCst};
use std::{env, thread};

use chaos_tests::layer3::plan::Site;
use chaos_tests::layer3::reports::{Reports, items};
use phone_lab::{Asterisk, AutoResponse, Host, Phone, network};
use serde_json::Value;
use test_support::quorumcall_binary;

use super::config::{self, AGENT_QUEUES};
use super::mail_servers::MailServers;
use super::object_storage::{ACCESS_KEY, ObjectStorage, SECRET_KEY};
use super::serve_process::ServeProcess;
use super::{now_ms, poll, wait_until};

/// One site's machine, processes and phones.
pub struct SiteLab {
    pub serve: ServeProcess,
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
    fn prepare(site: Site, has_automatic_trunks: bool) -> Self {
        let host = Host::start();
        let asterisk = Asterisk::prepare(config::asterisk(site, &host, has_automatic_trunks));
        // With a default route, Asterisk's DNS lookup at start-up takes 5 s to fail.
        let router = format!("10.0.{}.1", host.subnet());
        host.run_script(&format!("ip route del default; ip route add 10.0.0.0/22 via {router}"));
        let names = (0..AGENT_QUEUES.len()).map(|index| config::agent_name(site, index));
        let phones: Vec<_> = names.map(|name| asterisk.phone(&name)).collect();
        let trunk = asterisk.caller("customer");
        phones.iter().chain([&trunk]).for_each(|it| it.set_auto_response(AutoResponse::Answer));
        Self {
            serve: ServeProcess::default(),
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
            sites: Site::ALL.map(|site| SiteLab::prepare(site, released.is_none())),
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
        for site in Site::ALL {
            // Each site has a file system of its own, which a fault can fill.
            let script = format!("mkdir {site}; mount -t tmpfs -o size=256m disk {site}");
            let shell = Command::new("sh").current_dir(&self.dir).args(["-ec", &script]).status();
            assert!(shell.unwrap().success());
            let options = match site {
                Site::Kyiv => format!("--site {site} --admin operator"),
                _ => {
                    let token = self.query(&format!("cluster join-token --serve --site {site}"));
                    format!("--join {}", token["token"].as_str().expect("a token"))
                }
            };
            self.start_site_until_ready(
                site,
                &format!("{options} --listen {}", config::endpoint(site)),
            );
            self.run("node wait --timeout 2m");
        }
        self.sites.iter().for_each(SiteLab::boot_pbx);
        self.write("centre.toml", &config::centre());
        self.change("config owner file --all");
        self.change("apply -f centre.toml");
        for site in Site::ALL {
            let gateway = config::gateway(site, &self.dir, &self.mail.path("ca.pem"));
            self.write(&format!("{site}/data/gateway.toml"), &gateway);
            self[site].serve.stop();
        }
        // Restarted in turn, each site would be lost, and would return only after 30 s.
        Site::ALL.into_iter().for_each(|site| self.start_site(site, ""));
        let logs = || Site::ALL.map(|site| self.site_log(site)).concat();
        wait_until("the mailbox", || logs().find("mail folder opened"));
        self.wait_until_in_service();
        if self.released.lock().unwrap().is_none() {
            wait_until("a working trunk from each site to each other", || {
                let list = self.query("service list");
                let trunks =
                    items(&list["services"]).iter().filter(|it| it["kind"] == "site-trunk");
                (trunks.filter(|it| it["state"] == "healthy").count() == 6).then_some(())
            });
        }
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
        // Before feature level 7, only the first site has an identity.
        let owner = format!("{site}/data/node/owner.identity");
        let has_owner = self.dir.join(&owner).exists();
        let identity = if has_owner { owner.as_str() } else { "kyiv/data/node/operator.identity" };
        command.env_clear().env("PATH", env::var_os("PATH").unwrap()).env("HOME", &self.dir).envs(
            [
                ("QUORUMCALL_IDENTITY", identity),
                ("TZ", "UTC"),
                // With the default profile, a busy machine would cause outages.
                ("QUORUMCALL_NODE__PROFILE", "wan"),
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

    fn site_log(&self, site: Site) -> String {
        fs::read_to_string(self.dir.join(format!("serve-{site}.log"))).unwrap_or_default()
    }

    /// Starts `quorumcall serve` with `options`, without waiting.
    pub fn start_site(&self, site: Site, options: &str) {
        let log = self.open_log(&format!("serve-{site}"));
        let serve = format!("serve --data {site}/data --log info,openraft=warn {options}");
        let mut command = self.command(site, &serve);
        self[site].serve.start(command.stdout(log.try_clone().unwrap()).stderr(log));
    }

    pub fn start_site_until_ready(&self, site: Site, options: &str) {
        let starts = || self.site_log(site).matches(&format!("The site {site} is ready")).count();
        let before = starts();
        self.start_site(site, options);
        wait_until("a ready site", || {
            assert!(self[site].serve.is_running(), "{site} has failed; see serve-{site}.log");
            (starts() > before).then_some(())
        });
    }

    /// Restarts a site cleanly, and waits until its node has caught up.
    pub fn restart_site(&self, site: Site) {
        self[site].serve.stop();
        self.start_site_until_ready(site, "");
        self.run("node wait --timeout 2m");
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

    /// Restores every node's newest automatic backup.
    pub fn check_automatic_backups(&self) {
        let status = self.query("snapshot status");
        let nodes = items(&status["nodes"]);
        assert!(!nodes.is_empty(), "{status}");
        // A short run can end before a node's first backup.
        if nodes.iter().any(|node| node["backups"]["newest_ms"].is_null()) {
            self.run("snapshot now --wait 2m");
        }
        self.write("recovery.key", self.query("snapshot key")["key"].as_str().expect("a key"));
        for node in nodes {
            let site = node["site"].as_str().unwrap();
            self.run(&format!(
                "snapshot check {site}/data/node/backups --passphrase-file recovery.key"
            ));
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

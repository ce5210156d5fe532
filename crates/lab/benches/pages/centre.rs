//! The benchmark setup: three nodes, one gateway and a roster.

use std::fs::{self, File};
use std::net::{Ipv4Addr, SocketAddr, TcpListener};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::thread::sleep;
use std::time::{Duration, Instant};

use acd::ids::{PrincipalId, SiteId};
use cli::process::Daemon;
use client::Client;
use lab::local::{LocalCluster, LocalPlan};
use rcgen::{CertifiedKey, generate_simple_self_signed};
use rustls::pki_types::CertificateDer;
use tempfile::TempDir;

/// The host name in the gateway's certificate.
pub const HOST_NAME: &str = "desk.example";
const SITES: [&str; 3] = ["kyiv", "lviv", "dnipro"];
/// The benchmark's `centre.toml`: the agents' site, the non-agent principals and the shared queue,
/// with timeouts long enough never to fire.
const CENTRE: &str = r#"
[[site]]
id = "kyiv"
name = "Kyiv"

[[principal]]
id = "web"
roles = ["gateway"]

[[principal]]
id = "crm"
roles = ["ingress"]
site = "kyiv"

[[queue]]
id = "mail"
name = "Mail"
channels = ["email"]
offer_timeout = "10m"
wrap_up = "10m"
"#;
/// Timeout for leader election and gateway startup.
const STARTUP_TIMEOUT: Duration = Duration::from_secs(60);
const CALL_TIMEOUT: Duration = Duration::from_secs(30);
const POLL_INTERVAL: Duration = Duration::from_millis(100);

pub struct BenchCentre {
    binary: PathBuf,
    gateway: Child,
    /// The gateway's listen address.
    pub address: SocketAddr,
    pub certificate: CertificateDer<'static>,
    cluster: LocalCluster,
    dir: TempDir,
}

impl Drop for BenchCentre {
    fn drop(&mut self) {
        // The gateway may have exited already.
        let _ = self.gateway.kill();
        let _ = self.gateway.wait();
    }
}

/// Returns an agent's id, which is also the sign-in name.
pub fn agent_id(number: usize) -> String {
    format!("agent-{number}")
}

fn poll_until<T>(what: &str, mut poll: impl FnMut() -> Result<T, String>) -> T {
    let started = Instant::now();
    loop {
        match poll() {
            Ok(found) => return found,
            Err(why) => assert!(started.elapsed() < STARTUP_TIMEOUT, "{what}: {why}"),
        }
        sleep(POLL_INTERVAL);
    }
}

/// Runs the operator CLI and returns its output.
fn run_cli(binary: &Path, cluster: &LocalCluster, args: &[&str]) -> Result<String, String> {
    let mut command = Command::new(binary);
    command.arg("--identity").arg(cluster.operator_path()).args(args).stdin(Stdio::null());
    let output = command.output().map_err(|error| format!("{}: {error}", binary.display()))?;
    let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).trim().to_owned();
    if output.status.success() { Ok(text(&output.stdout)) } else { Err(text(&output.stderr)) }
}

impl BenchCentre {
    /// Starts a cluster and a gateway, configured with `users` agents.
    pub fn bootstrap(binary: &Path, users: usize) -> Self {
        // Avoid /tmp, which may be in memory.
        let dir = tempfile::Builder::new().prefix("quorumcall-pages-").tempdir_in("/var/tmp");
        let dir = dir.expect("a folder");
        let plan = LocalPlan {
            name: "Pages".to_owned(),
            nodes: SITES.map(|site| SiteId::new(site).expect("a slug")).to_vec(),
            profile: "city",
            replay: false,
            settings: String::new(),
        };
        let daemon = Daemon::at(binary.to_owned());
        let cluster = LocalCluster::bootstrap(daemon, &dir.path().join("nodes"), &plan);
        let mut cluster = cluster.expect("a cluster");
        cluster.start_all().expect("nodes");

        let mut centre = CENTRE.to_owned();
        for number in 0..users {
            let (id, site) = (agent_id(number), SITES[0]);
            centre += &format!(
                "[[agent]]\nid = \"{id}\"\nname = \"Agent {number}\"\nhome_site = \"{site}\"\n\
                 queues = {{ mail = 1 }}\ncapacity = {{ email = 1 }}\n"
            );
        }
        let file = dir.path().join("centre.toml");
        fs::write(&file, centre).expect("writable");
        let file = file.display().to_string();
        let apply = ["apply", "-f", &file, "--yes", "--reason", "benchmark"];
        poll_until("there is no centre", || run_cli(binary, &cluster, &apply));

        let web = PrincipalId::new("web").expect("a name");
        cluster.identity(&web).expect("an identity");
        let certified =
            generate_simple_self_signed(vec![HOST_NAME.to_owned()]).expect("a certificate");
        let CertifiedKey { cert, signing_key } = certified;
        let at = |name: &str| dir.path().join(name);
        fs::write(at("certificate.pem"), cert.pem()).expect("writable");
        fs::write(at("key.pem"), signing_key.serialize_pem()).expect("writable");
        // The port is released before the gateway binds it.
        let free = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).and_then(|free| free.local_addr());
        let address = free.expect("a port");
        let config = format!(
            "identity = {:?}\nsite = \"{}\"\n[http]\nlisten = \"{address}\"\ncertificate = \"certificate.pem\"\n\
             key = \"key.pem\"\n[pages]\naddress = \"https://{HOST_NAME}:{}\"\n",
            cluster.identity_path(&web),
            SITES[0],
            address.port()
        );
        fs::write(at("gateway.toml"), config).expect("writable");
        let log = File::create(at("gateway.log")).expect("writable");
        let gateway = Command::new(binary)
            .args(["gateway", "run", "--config"])
            .arg(at("gateway.toml"))
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(log)
            .spawn()
            .expect("the gateway starts");
        let (binary, certificate) = (binary.to_owned(), cert.der().clone());
        Self { binary, gateway, address, certificate, cluster, dir }
    }

    /// Returns the gateway's process id.
    pub fn gateway_pid(&self) -> u32 {
        self.gateway.id()
    }

    /// Returns the gateway's log.
    pub fn log(&self) -> String {
        fs::read_to_string(self.dir.path().join("gateway.log")).unwrap_or_default()
    }

    /// Returns the nodes' process ids.
    pub fn node_pids(&self) -> Vec<u32> {
        self.cluster.pids()
    }

    /// Returns an operator client. Must be called within a runtime.
    pub fn operator(&self) -> Client {
        let operator = self.cluster.operator().expect("an identity");
        Client::new(&operator, &[], CALL_TIMEOUT).expect("the identity lists nodes")
    }

    /// Creates an API key for the integration that enqueues contacts.
    pub fn create_api_key(&self) -> String {
        let add = ["identity", "key", "add", "crm", "--name", "benchmark"];
        run_cli(&self.binary, &self.cluster, &add).expect("a key")
    }
}

//! Fixture: three sites with one queue, and an Asterisk connector.

use std::fs::{self, File};
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};
use std::time::{Duration, Instant};

use acd::ids::PrincipalId;
use client::{Client, Identity, reads};
use lab::local::LocalCluster;
use phone_lab::{Asterisk, network};
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;
use tokio::time::sleep;

use crate::sites::{self, Operator, TEST_TIMEOUT};

/// Number of connector log lines printed when a test fails.
const LOG_LINES: usize = 60;

/// The default queue and agent configuration for phone tests.
pub const DEFAULT_CENTRE_CONFIG: &str = r#"
[[queue]]
id = "support"
name = "Support"
offer_timeout = "20s"
cool_down = "0s"
wrap_up = "0s"

[[queue]]
id = "sales"
name = "Sales"
wrap_up = "0s"

[[agent]]
id = "anna"
name = "Anna"
home_site = "kyiv"
phone = "anna"
queues = { support = 1 }

[[agent]]
id = "borys"
name = "Borys"
home_site = "kyiv"
phone = "borys"
queues = { sales = 1 }

[[agent]]
id = "vira"
name = "Vira"
home_site = "kyiv"
phone = "vira"
queues = { support = 2 }
"#;

/// Connector setting that enables transfer notifications, which the test phones expect on every
/// Asterisk version. Without it, the connector adapts to the running version.
pub const TRANSFER_FIX_SETTING: &str = "has_transfer_fix = true";

/// IDs of the nodes outside Kyiv.
const REMOTE_NODES: [u64; 2] = [2, 3];

/// Returns the source address of a node outside Kyiv.
fn source_address(node: u64) -> IpAddr {
    Ipv4Addr::new(127, 0, 100 + node as u8, 1).into()
}

/// A phone test fixture: a running cluster, and an operator that runs CLI commands against it.
pub struct PhoneFixture {
    cluster: LocalCluster,
    operator: Operator,
}

impl PhoneFixture {
    /// Bootstraps a contact centre with three sites and the default queues and agents. The only
    /// node and all phones are in Kyiv.
    pub fn bootstrap_centre(name: &str) -> Self {
        Self::bootstrap_with(name, DEFAULT_CENTRE_CONFIG)
    }

    /// Bootstraps a contact centre with a single node in Kyiv, and the given queue and agent
    /// configuration.
    pub fn bootstrap_with(name: &str, queues_and_agents: &str) -> Self {
        Self::bootstrap_in(&["kyiv"], name, queues_and_agents)
    }

    /// Bootstraps a contact centre with a node at each of three sites, and the given queue and
    /// agent configuration.
    pub fn with_three_nodes(name: &str, queues_and_agents: &str) -> Self {
        Self::bootstrap_in(&sites::SITES, name, queues_and_agents)
    }

    fn bootstrap_in(sites: &[&str], name: &str, queues_and_agents: &str) -> Self {
        let name = format!("phones-{name}");
        // With the `city` profile, heartbeats are late on a busy machine, and while there is no
        // leader callers fall through to the dial plan.
        Self::configure_cluster(sites::bootstrap_sites(sites, &name, "wan"), queues_and_agents)
    }

    /// Bootstraps a three-node contact centre with the `metro` timing profile, and with links that
    /// allow Kyiv to be partitioned.
    pub fn with_partitionable_links(name: &str, queues_and_agents: &str) -> Self {
        let cluster = sites::set_up(&sites::SITES, &format!("phones-{name}"), "metro");
        for node in REMOTE_NODES {
            let path = cluster.data_dir(node).join("node.toml");
            let settings = fs::read_to_string(&path).expect("settings");
            let source = format!("source = \"{}\"\n", source_address(node));
            fs::write(&path, source + &settings).expect("writable");
        }
        Self::configure_cluster(sites::start(cluster), queues_and_agents)
    }

    /// Bootstraps a contact centre with a node that holds recordings at each of `sites`.
    pub fn with_recording_store(sites: &[&str], name: &str, queues_and_agents: &str) -> Self {
        let cluster = sites::set_up(sites, &format!("phones-{name}"), "wan");
        for node in cluster.nodes() {
            let (path, dir) =
                (cluster.data_dir(node).join("node.toml"), holder_dir(&cluster, node));
            fs::create_dir_all(&dir).expect("writable");
            let settings = fs::read_to_string(&path).expect("settings");
            fs::write(&path, format!("recordings_dir = {dir:?}\n{settings}")).expect("writable");
        }
        Self::configure_cluster(sites::start(cluster), queues_and_agents)
    }

    /// Returns the recordings directory of a node of [`Self::with_recording_store`].
    pub fn holder_dir(&self, node: u64) -> PathBuf {
        holder_dir(&self.cluster, node)
    }

    fn configure_cluster(
        (cluster, operator): (LocalCluster, Operator),
        queues_and_agents: &str,
    ) -> Self {
        let centre = Self { cluster, operator };
        let mut file = queues_and_agents.to_owned();
        for site in sites::SITES {
            file += &format!("[[site]]\nid = \"{site}\"\nname = \"{site}\"\nisland = \"never\"\n");
            file += &format!(
                "[[principal]]\nid = \"pbx-{site}\"\nroles = [\"ingress\", \"gateway\"]\nsite = \"{site}\"\n"
            );
        }
        centre.apply(&file);
        centre
    }

    /// Partitions Kyiv, including all local clients, from the nodes at the other sites.
    pub fn partition_kyiv(&self) {
        self.partition_from(&REMOTE_NODES);
    }

    /// Cuts only the links between Kyiv and `nodes`.
    pub fn partition_from(&self, nodes: &[u64]) {
        let listens = |node| -> SocketAddr {
            self.cluster.endpoint(node).and_then(|at| at.parse().ok()).expect("a valid address")
        };
        let others: Vec<_> =
            nodes.iter().map(|node| (listens(*node), source_address(*node))).collect();
        network::partition(listens(1), &others);
    }

    /// Waits until the sites that Kyiv is partitioned from have closed `contact`, and returns the
    /// outcome recorded there.
    pub async fn wait_for_remote_close(&self, contact: &str) -> stored::Outcome {
        let operator = self.cluster.operator().expect("an identity");
        let others = REMOTE_NODES.iter().filter_map(|node| self.cluster.endpoint(*node));
        let others: Vec<String> = others.map(str::to_owned).collect();
        let client = Client::new(
            &operator.from_address(source_address(REMOTE_NODES[0])),
            &others,
            TEST_TIMEOUT,
        );
        let (client, start) = (client.expect("nodes"), Instant::now());
        loop {
            let ask = |channel| {
                let contact = contact.to_owned();
                let request = api::GetContactRequest { linearizable: false, contact };
                async move { reads(channel).get_contact(request).await }
            };
            let found = client.read(ask).await;
            if let Ok(api::GetContactResponse { closed: Some(closed), .. }) = &found {
                return closed.outcome();
            }
            assert!(start.elapsed() < TEST_TIMEOUT, "{found:?}");
            sleep(Duration::from_millis(100)).await;
        }
    }

    /// Waits until a site is in service.
    pub fn wait_until_in_service(&self, site_name: &str) {
        self.operator.watch_until(&["cluster", "status", "--linearizable"], |json| {
            let all = json["sites"].as_array().map_or(&[][..], Vec::as_slice);
            all.iter().any(|site| site["id"] == site_name && site["state"] == "active")
        });
    }

    /// Returns the rows of the report on closed contacts.
    pub fn contact_report(&self) -> Vec<Value> {
        let args = ["report", "contacts", "-o", "json"];
        let parse = |output: &Output| serde_json::from_slice::<Value>(&output.stdout);
        let is_whole = |output: &Output| parse(output).is_ok_and(|it| it["incomplete"] == false);
        let report = parse(&self.operator.retry_until(&args, is_whole)).expect("JSON");
        report["contacts"].as_array().expect("a list").clone()
    }

    /// Applies `config`, the contents of a `centre.toml`, to the cluster.
    pub fn apply(&self, config: &str) {
        let path = self.cluster.dir().join("centre.toml");
        fs::write(&path, config).expect("writable");
        self.must_succeed(&[
            "apply",
            "-f",
            &path.display().to_string(),
            "--yes",
            "--reason",
            "test",
        ]);
    }

    /// Returns an identity for the principal `name`.
    pub fn identity(&self, name: &str) -> Identity {
        self.cluster.identity(&PrincipalId::new(name).expect("a name")).expect("an identity")
    }

    /// Returns the operator, for commands that need more than [`Self::must_succeed`].
    pub fn cli(&self) -> &Operator {
        &self.operator
    }

    /// Returns a client with the operator's identity.
    pub fn operator_client(&self) -> Client {
        Client::new(&self.cluster.operator().expect("an identity"), &[], TEST_TIMEOUT)
            .expect("nodes")
    }

    /// Returns the path of a file in the test's directory.
    pub fn file(&self, name: &str) -> String {
        self.cluster.dir().join(name).display().to_string()
    }

    /// Returns the path of an identity file for the principal `name`.
    pub fn identity_file(&self, name: &str) -> PathBuf {
        self.identity(name);
        self.cluster.dir().join(format!("cluster/{name}.identity"))
    }

    /// Runs a CLI command as the operator and asserts that it succeeds.
    pub fn must_succeed(&self, args: &[&str]) {
        self.operator.run_ok(args);
    }

    /// Retries a CLI command until it is rejected with a message that contains `expected`. Retrying
    /// is needed because the cluster waits only briefly for the rejection reason, which may arrive
    /// too late on a busy machine.
    pub fn wait_for_rejection(&self, args: &[&str], expected: &str) {
        let is_refused = |output: &Output| {
            !output.status.success() && sites::text(&output.stderr).contains(expected)
        };
        self.operator.retry_until(args, is_refused);
    }

    /// Starts a site's connector.
    pub fn start_connector(&self, site: &str, asterisk: &Asterisk) -> Connector {
        self.start_connector_with(site, asterisk, "")
    }

    /// Starts a site's connector, with extra `waiting_settings` for what waiting callers hear.
    pub fn start_connector_with(
        &self,
        site: &str,
        asterisk: &Asterisk,
        waiting_settings: &str,
    ) -> Connector {
        let mut connector = self.connector(site, asterisk, waiting_settings);
        connector.start();
        connector
    }

    /// Starts the Lviv connector, which stays on the side with the quorum when Kyiv is partitioned.
    pub fn start_lviv_connector(&self, asterisk: &Asterisk) -> Connector {
        self.start_connector_from(source_address(REMOTE_NODES[0]), "lviv", asterisk)
    }

    /// Starts a connector that reaches the nodes from `source`. Automatic trunks send audio there.
    pub fn start_connector_from(
        &self,
        source: IpAddr,
        site: &str,
        asterisk: &Asterisk,
    ) -> Connector {
        let mut connector = self.connector(site, asterisk, "");
        let path = connector.dir.join("gateway.toml");
        let settings = fs::read_to_string(&path).expect("a configuration");
        fs::write(&path, format!("source = \"{source}\"\n{settings}")).expect("writable");
        connector.start();
        connector
    }

    /// Waits until the automatic trunks between two sites have carried audio in both directions.
    pub fn wait_for_site_trunks(&self) {
        self.operator.watch_until(&["service", "list"], |json| {
            let all = json["services"].as_array().map_or(&[][..], Vec::as_slice);
            all.iter().filter(|it| it["kind"] == "site-trunk" && it["state"] == "healthy").count()
                == 2
        });
    }

    /// Configures a connector whose only cluster endpoint is `node`, without starting it.
    pub fn connector_for_node(&self, node: u64, site: &str, asterisk: &Asterisk) -> Connector {
        let connector = self.connector(site, asterisk, "");
        let path = self.cluster.dir().join(format!("cluster/pbx-{site}.identity"));
        let identity = fs::read_to_string(&path).expect("an identity");
        let endpoint = self.cluster.endpoint(node).expect("a node");
        let is_kept = |line: &&str| !line.starts_with("endpoint: ") || line.ends_with(endpoint);
        let lines: Vec<&str> = identity.lines().filter(is_kept).collect();
        fs::write(&path, lines.join("\n") + "\n").expect("writable");
        connector
    }

    /// Configures a site's connector without starting it.
    pub fn connector(&self, site: &str, asterisk: &Asterisk, waiting: &str) -> Connector {
        let dir = self.cluster.dir().join(format!("pbx-{site}"));
        fs::create_dir_all(&dir).expect("writable");
        let name = format!("pbx-{site}");
        self.identity(&name);
        let identity = self.cluster.dir().join(format!("cluster/{name}.identity"));
        let copies = dir.join("recordings");
        fs::create_dir_all(&copies).expect("writable");
        let config = format!(
            "identity = {identity:?}\nsite = \"{site}\"\n\
             [asterisk]\nurl = \"http://{}/ari\"\npassword = \"lab-only\"\n{TRANSFER_FIX_SETTING}\n\
             [queues]\n600 = \"support\"\n601 = \"sales\"\n[breaks]\n1 = \"lunch\"\n\
             [phones]\noutside = \"PJSIP/{{number}}@trunk\"\n[waiting]\ncallback_key = \"1\"\n{waiting}\n\
             [recordings]\nfolder = {:?}\ncopy_to = {copies:?}\n",
            asterisk.ari_address(),
            asterisk.recordings_dir(),
        );
        fs::write(dir.join("gateway.toml"), config).expect("writable");
        Connector { dir, process: None, log_offset: 0 }
    }

    /// Waits until an agent can be offered calls.
    pub fn wait_until_ready(&self, agent: &str) {
        self.operator
            .watch_until(&["agent", "show", agent], |json| find_key(json, "presence") == "ready");
    }

    /// Waits until an agent has the given presence.
    pub fn wait_for_presence(&self, agent: &str, presence: &str) {
        self.operator
            .watch_until(&["agent", "show", agent], |json| find_key(json, "presence") == presence);
    }

    /// Waits until a contact reaches `stage`.
    pub fn wait_for_stage(&self, contact: &str, stage: &str) {
        self.operator
            .watch_until(&["contact", "show", contact], |json| json["live"]["stage"] == stage);
    }

    /// Waits until an offer of `contact` to `agent` has ended with `outcome`.
    pub fn wait_for_offer_end(&self, contact: &str, agent: &str, outcome: &str) {
        self.operator.watch_until(&["contact", "explain", contact], |json| {
            let all = json["past_offers"].as_array().map_or(&[][..], Vec::as_slice);
            all.iter().any(|offer| offer["agent"] == agent && offer["end"] == outcome)
        });
    }

    /// Waits until a contact has the given attribute value.
    pub fn wait_for_attribute(&self, contact: &str, name: &str, value: &str) {
        self.operator.watch_until(&["contact", "show", contact], |json| {
            let all = json["attributes"].as_array().map_or(&[][..], Vec::as_slice);
            all.iter().any(|found| found["name"] == name && found["value"] == value)
        });
    }

    /// Waits until an agent is not ready with the given reason.
    pub fn wait_until_not_ready(&self, agent: &str, reason: &str) {
        self.operator
            .watch_until(&["agent", "show", agent], |json| json.to_string().contains(reason));
    }

    /// Waits until exactly `count` contacts are queued.
    pub fn wait_for_queue_length(&self, count: u64) {
        self.operator.watch_until(&["contact", "list"], |json| {
            let all = json["contacts"].as_array().map_or(&[][..], Vec::as_slice);
            all.iter().filter(|contact| contact["stage"] == "queued").count() as u64 == count
        });
    }

    /// Waits until there is exactly one contact and returns its ID.
    pub fn wait_for_only_contact(&self) -> String {
        let list = self.operator.watch_until(&["contact", "list"], |json| json["total"] == 1);
        list["contacts"][0]["id"].as_str().expect("a valid ID").to_owned()
    }

    /// Waits until a contact is closed, and returns its outcome and agent.
    pub fn wait_until_closed(&self, contact: &str) -> (String, String) {
        let shown = self
            .operator
            .watch_until(&["contact", "show", contact], |json| json["closed"].is_object());
        let word = |name: &str| shown["closed"][name].as_str().unwrap_or_default().to_owned();
        (word("outcome"), word("agent"))
    }

    /// Waits until a contact has the given disposition.
    pub fn wait_for_disposition(&self, contact: &str, disposition: &str) {
        let show = ["contact", "show", contact];
        self.operator.watch_until(&show, |json| find_key(json, "disposition") == disposition);
    }

    /// Returns a new handle for running CLI commands as the operator.
    pub fn operator(&self) -> Operator {
        Operator::at(self.cluster.operator_path())
    }

    /// Waits until exactly `count` agents are ready.
    pub fn wait_for_ready_count(&self, count: usize) {
        self.operator
            .watch_until(&["agent", "list", "--presence", "ready"], |json| json["total"] == count);
    }

    /// Waits until there are no live contacts.
    pub fn wait_for_no_contacts(&self) {
        self.operator.watch_until(&["contact", "list"], |json| json["total"] == 0);
    }

    /// Kills the leader, waits for a new one to be elected, and returns the killed node's ID.
    pub fn kill_leader(&mut self) -> u64 {
        let leader = |json: &Value| json["leader"].as_u64();
        let status =
            self.operator.watch_until(&["cluster", "status"], |json| leader(json).is_some());
        let node = leader(&status).expect("a leader");
        self.cluster.kill(node);
        self.operator.watch_until(&["cluster", "status"], |json| {
            leader(json).is_some_and(|next| next != node)
        });
        node
    }

    /// Kills a node with SIGKILL.
    pub fn kill(&mut self, node: u64) {
        self.cluster.kill(node);
    }

    /// Restarts a killed node.
    pub fn restart_node(&mut self, node: u64) {
        self.cluster.start(node).expect("the process starts");
    }

    /// Saves a backup without the CA key.
    pub fn save_backup(&self) -> PathBuf {
        let file = self.cluster.dir().join("backup.qc");
        let path = file.display().to_string();
        self.must_succeed(&["snapshot", "save", &path, "--without-authority", "--clear-text"]);
        file
    }

    /// Appends at least `entries` entries to the log.
    pub fn fill_log(&self, entries: usize) {
        let queue = |number| format!("[[queue]]\nid = \"new-{number}\"\nname = \"New\"\n");
        self.apply(&(0..entries).map(queue).collect::<String>());
    }

    /// Recovers the cluster from the disk of `node`, as if all other disks were lost.
    pub fn recover(&mut self, node: u64) {
        self.cluster.nodes().for_each(|node| self.cluster.kill(node));
        let data = self.cluster.data_dir(node).display().to_string();
        run_recovery(&["recover", "--data", &data, "--yes", "--reason", "test"]);
        self.restart_node(node);
    }

    /// Restores the cluster from `backup` at the address of `node`, as if all disks were lost.
    pub fn restore(&mut self, node: u64, backup: &Path) {
        self.cluster.nodes().for_each(|node| self.cluster.kill(node));
        let data = self.cluster.data_dir(node);
        fs::remove_dir_all(&data).expect("the entry exists");
        let ca = self.cluster.dir().join("cluster/ca.pem");
        let [backup, data, ca] = [backup, &data, &ca].map(|path| path.display().to_string());
        let listen = self.cluster.endpoint(node).expect("a node").to_owned();
        run_recovery(
            &[
                ["restore", &backup, "--site", "kyiv", "--profile", "wan"].as_slice(),
                &["--listen", &listen, "--data", &data, "--authority", &ca],
                &["--erased", "/dev/null"],
            ]
            .concat(),
        );
        self.restart_node(node);
    }

    /// Kills two of the three nodes, so that the cluster loses its quorum.
    pub fn break_quorum(&mut self) {
        for node in [1, 2] {
            self.cluster.kill(node);
        }
    }
}

fn holder_dir(cluster: &LocalCluster, node: u64) -> PathBuf {
    cluster.dir().join(format!("recordings-{node}"))
}

/// Runs `quorumcall node recover` or `restore`.
fn run_recovery(args: &[&str]) {
    let mut command = Command::new(test_support::quorumcall_binary());
    let output = command.arg("node").args(args).output().expect("the binary starts");
    assert!(output.status.success(), "{args:?}: {output:?}");
}

/// Polls a condition for which there is no notification.
pub fn poll_until(description: &str, condition: impl Fn() -> bool) {
    let start = Instant::now();
    while !condition() {
        assert!(start.elapsed() < TEST_TIMEOUT, "timed out: {description}");
        std::thread::sleep(Duration::from_millis(20));
    }
}

/// Searches `json` at any depth and returns the first value with the key `name`.
fn find_key(json: &Value, name: &str) -> Value {
    let within = |mut values: Box<dyn Iterator<Item = &Value> + '_>| {
        values.find_map(|value| Some(find_key(value, name)).filter(|found| !found.is_null()))
    };
    let found = match json {
        Value::Object(fields) => {
            fields.get(name).cloned().or_else(|| within(Box::new(fields.values())))
        }
        Value::Array(values) => within(Box::new(values.iter())),
        _ => None,
    };
    found.unwrap_or_default()
}

/// A connector process. Its log is printed if the test fails.
pub struct Connector {
    dir: PathBuf,
    process: Option<Child>,
    /// Length of the connector's log in bytes when it was last started. Searches of the current run
    /// begin at this offset.
    log_offset: usize,
}

impl Connector {
    /// Returns a stopped connector that uses the `gateway.toml` in `dir`, and logs to `dir`.
    pub fn with_config_dir(dir: &Path) -> Self {
        Self { dir: dir.to_owned(), process: None, log_offset: 0 }
    }

    /// Starts the connector and waits until it is connected to both Asterisk and the cluster.
    pub fn start(&mut self) {
        self.spawn();
        self.wait_for_log("connected to the cluster");
    }

    /// Starts the connector without waiting.
    pub fn spawn(&mut self) {
        // Append, to keep the log of earlier runs.
        let file = File::options().create(true).append(true).open(self.dir.join("log"));
        let file = file.expect("writable");
        self.log_offset = file.metadata().map_or(0, |file| file.len() as usize);
        let mut command = Command::new(test_support::quorumcall_binary());
        command.args(["gateway", "run", "--log", "info,gateway=debug", "--config"]);
        command.arg(self.dir.join("gateway.toml")).stdin(Stdio::null());
        command.stdout(file.try_clone().expect("a second handle")).stderr(file);
        self.process = Some(command.spawn().expect("the process starts"));
    }

    /// Appends `settings` to the configuration, for the next start.
    pub fn append_config(&self, settings: &str) {
        let path = self.dir.join("gateway.toml");
        let text = fs::read_to_string(&path).expect("a configuration");
        fs::write(&path, text + settings).expect("writable");
    }

    /// Restarts the connector with `from` replaced by `to` in its configuration.
    pub fn reconfigure(&mut self, from: &str, to: &str) {
        let path = self.dir.join("gateway.toml");
        let text = fs::read_to_string(&path).expect("a configuration");
        assert!(text.contains(from), "the text lacks {from}");
        self.kill();
        fs::write(&path, text.replace(from, to)).expect("writable");
        self.start();
    }

    /// Waits until the connector has logged `text` since its last start.
    pub fn wait_for_log(&self, text: &str) {
        poll_until(text, || self.has_logged(text));
    }

    /// Waits until the connector has logged `text` at least `count` times since its last start.
    pub fn wait_for_log_count(&self, text: &str, count: usize) {
        poll_until(text, || {
            self.log()
                .get(self.log_offset..)
                .is_some_and(|recent| recent.matches(text).count() >= count)
        });
    }

    /// Returns whether the connector has logged `text` since its last start.
    pub fn has_logged(&self, text: &str) -> bool {
        self.log().get(self.log_offset..).is_some_and(|recent| recent.contains(text))
    }

    fn log(&self) -> String {
        fs::read_to_string(self.dir.join("log")).unwrap_or_default()
    }

    /// Returns the directory to which recordings are copied.
    pub fn recordings_dir(&self) -> PathBuf {
        self.dir.join("recordings")
    }

    /// Waits until the connector has logged `text`, before or after any restart.
    pub fn wait_for_any_log(&self, text: &str) {
        poll_until(text, || self.log().contains(text));
    }

    /// Waits for the connector to exit.
    pub fn wait_until_exited(&mut self) {
        let mut process = self.process.take().expect("the process is running");
        let start = Instant::now();
        while process.try_wait().expect("a child").is_none() {
            assert!(start.elapsed() < TEST_TIMEOUT, "the operation continues");
            std::thread::sleep(Duration::from_millis(20));
        }
    }

    /// Sends the connector a signal, such as `STOP` to freeze it or `CONT` to resume it.
    pub fn signal(&self, signal: Signal) {
        let process = self.process.as_ref().expect("the process is running");
        kill_process(Pid::from_child(process), signal).expect("the process is running");
    }

    /// Kills the connector with SIGKILL.
    pub fn kill(&mut self) {
        if let Some(mut process) = self.process.take() {
            process.kill().expect("the process is running");
            process.wait().expect("the run ended");
        }
    }
}

impl Drop for Connector {
    fn drop(&mut self) {
        if std::thread::panicking() {
            let log = self.log();
            let lines: Vec<&str> = log.lines().collect();
            println!("{}", lines[lines.len().saturating_sub(LOG_LINES)..].join("\n"));
        }
        if let Some(mut process) = self.process.take() {
            // The process may already have exited.
            let _ = process.kill();
            let _ = process.wait();
        }
    }
}

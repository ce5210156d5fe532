//! SSO tests against `oidc-provider`, a certified OpenID provider for Node.js.

use std::fs::{self, File, Permissions};
use std::io::{self, BufRead, BufReader, Write};
use std::net::{Shutdown, SocketAddr, TcpListener, TcpStream};
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::{Child, ChildStdout, Command, Stdio};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::thread;

use rcgen::{CertifiedKey, generate_simple_self_signed};
use serde_json::{Value, json};

use super::fixture::{AGENT_QUEUES, WebFixture};
use super::hostnames::{start_named_gateways, wait_for_cookie_sync};
use super::page::{AxNode, Page};
use crate::deployment::proxies::{ProxiedGateway, Proxy};
use crate::http::Gateway;
use crate::world::{EXTERNAL_CAS_FILE, loopback_ip, reserve_address};

/// Script that checks whether the page has recorded a session renewal.
const RENEWED: &str = "localStorage.getItem('quorumcall.renewed') !== null";

/// Lock that serialises the SSO tests, since a contact centre has only one OpenID provider.
static PROVIDER_LOCK: Mutex<()> = Mutex::new(());

pub struct Provider {
    pub address: String,
    process: Child,
    stdout: BufReader<ChildStdout>,
    _lock: Option<MutexGuard<'static, ()>>,
}

impl Drop for Provider {
    fn drop(&mut self) {
        // The process may already have exited.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

impl Provider {
    /// Starts an OpenID provider for a gateway's web app, and writes its certificate to
    /// `EXTERNAL_CAS_FILE` in `dir`.
    fn listen(dir: &Path, origin: &str, address: String) -> Self {
        let library =
            test_support::require_cached("clients/node_modules/oidc-provider/lib/index.js");
        let (host, _) = address.rsplit_once(':').expect("a port");
        let certified = generate_simple_self_signed(vec![host.to_owned()]).expect("a certificate");
        let CertifiedKey { cert, signing_key } = certified;
        let file = |name: &str| dir.join(name);
        fs::write(file(EXTERNAL_CAS_FILE), cert.pem()).expect("writable");
        fs::write(file("provider.key"), signing_key.serialize_pem()).expect("writable");
        let mut process = Command::new("node")
            .arg(format!("{}/tests/system/browser/provider.mjs", env!("CARGO_MANIFEST_DIR")))
            .args([&library, &file(EXTERNAL_CAS_FILE), &file("provider.key")])
            .args([address.as_str(), origin, &loopback_ip().to_string()])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(File::create(file("provider.err")).expect("writable"))
            .spawn()
            .expect("the process starts");
        let stdout = BufReader::new(process.stdout.take().expect("a pipe"));
        let mut provider = Self { address, process, stdout, _lock: None };
        provider.wait_for_completion();
        provider
    }

    /// Starts an OpenID provider and configures the contact centre to use it.
    fn start(centre: &WebFixture) -> Self {
        Self::start_for(centre, &centre.gateway.web_app_url, reserve_address())
    }

    fn start_for(centre: &WebFixture, origin: &str, address: String) -> Self {
        // Ignore poisoning: a failed test still stops its provider.
        let only = PROVIDER_LOCK.lock().unwrap_or_else(PoisonError::into_inner);
        let mut provider = Self::listen(&centre.world.data_path(""), origin, address);
        provider._lock = Some(only);
        let (address, file) = (&provider.address, |name: &str| centre.world.data_path(name));
        // A centre file may refer only to objects that it defines.
        let all = fs::read_to_string(file("centre.toml")).expect("the centre's file");
        let settings = format!(
            "{all}\n[settings.sign_in]\nname = \"Example ID\"\nissuer = \"https://{address}\"\n\
             client = \"desk\"\ndomain = \"example.com\"\n\
             roles = {{ leads = [\"supervisor\"], renewals = [\"supervisor\"] }}\n\
             only = {{ renewals = {{ queues = [\"renewals\"] }} }}\n"
        );
        fs::write(file("sign-in.toml"), settings).expect("writable");
        let settings = file("sign-in.toml").display().to_string();
        centre.world.must_run(&["apply", "-f", &settings, "--yes", "--reason", "test"]);
        // Each provider has its own issuer, so an earlier test's bindings would lock its users out.
        for user in ["marta", "sofia"] {
            let status = centre.world.run_as_operator(&["identity", "unbind", user, "--yes"]);
            let error = String::from_utf8_lossy(&status.stderr);
            assert!(status.status.success() || error.contains("E-NOT-FOUND"), "{error}");
        }
        provider
    }

    /// Sends a command to the script that runs the OpenID provider, and waits for it to complete.
    fn send_command(&mut self, command: &str) {
        let mut stdin = self.process.stdin.as_ref().expect("a pipe");
        writeln!(stdin, "{command}").expect("the peer is listening");
        self.wait_for_completion();
    }

    fn wait_for_completion(&mut self) {
        let mut line = String::new();
        while line.trim() != "done" {
            line.clear();
            let read = self.stdout.read_line(&mut line).expect("a line");
            assert!(read > 0, "the provider exited: see provider.err");
        }
    }
}

/// Makes the page renew its SSO session with the OpenID provider immediately.
fn force_renewal(page: &Page<'_>) {
    page.evaluate("localStorage.removeItem('quorumcall.renewed')");
    page.reload();
}

#[test]
fn sso_grants_group_roles_until_provider_revokes_access() {
    let centre = WebFixture::shared();
    let mut provider = Provider::start(&centre);
    let pages = format!("http://{}", centre.gateway.address);
    let page = centre.open_page(&format!("{pages}/floor#now?queue=billing"));
    page.click("button", "Sign in with Example ID");
    page.find("heading", "Agents");
    page.wait_for_script("location.href.endsWith('/floor/agents?queue=billing')");
    let audit = centre.world.must_run(&["audit", "list"]);
    assert!(audit.contains("Example ID from"), "{audit}");

    page.open_account_menu();
    page.click("menuitem", "Sign out");
    page.click("button", "Leave Example ID");
    page.click("button", "Sign in with Example ID");
    // She lands on the supervisor page.
    page.find("heading", "Queues");
    page.wait_for_script(RENEWED);

    // A single failed request does not end the session.
    provider.send_command("fail UserInfo");
    force_renewal(&page);
    page.wait_for_script(RENEWED);
    provider.send_command("restore UserInfo");
    page.find("heading", "Queues");

    provider.send_command("renew without ID tokens");
    force_renewal(&page);
    page.wait_for_script(RENEWED);
    page.find("heading", "Queues");

    provider.send_command("omit groups");
    force_renewal(&page);
    page.find("button", "Sign in with Example ID");
    provider.send_command("restore groups");

    provider.send_command("fail UserInfo");
    page.click("button", "Sign in with Example ID");
    page.wait_for_all(&["Single sign-on is unavailable"]);
    provider.send_command("restore UserInfo");
    page.click("button", "Sign in with Example ID");
    page.find("heading", "Queues");

    provider.send_command("disable");
    force_renewal(&page);
    page.find("button", "Sign in with Example ID");

    provider.send_command("enable");
    page.click("button", "Sign in with Example ID");
    page.find("heading", "Queues");
    provider.send_command("fall");
    force_renewal(&page);
    page.wait_for_script(RENEWED);
    page.find("heading", "Queues");
}

#[test]
fn account_with_password_is_bound_only_by_its_owner_or_an_invitation() {
    const PASSWORD: &str = "four words nobody combines";
    let centre = WebFixture::isolated("sso-binding");
    let mut provider = Provider::start(&centre);
    let (world, origin) = (&centre.world, &centre.gateway.web_app_url);
    let file = world.data_path("keeper.toml");
    fs::write(&file, "[[principal]]\nid = \"keeper\"\nroles = [\"supervisor\"]\n")
        .expect("writable");
    world.must_run(&["apply", "-f", &file.display().to_string(), "--yes"]);
    drop(centre.onboard("keeper", &centre.gateway));
    let bound_subject = || {
        let list = world.must_run(&["identity", "list", "--linearizable", "-o", "json"]);
        let list: Value = serde_json::from_str(&list).expect("JSON");
        let mut rows = list["identities"].as_array().expect("a list").iter();
        rows.find(|row| row["principal"] == "keeper").expect("a row")["sso"]["subject"].clone()
    };
    let sign_in = || {
        let page = centre.open_page(&format!("{origin}/floor/agents"));
        page.click("button", "Sign in with Example ID");
        page
    };

    provider.send_command("seat keeper");
    let owner = sign_in();
    owner.wait_for_all(&["not linked to single sign-on yet"]);
    owner.fill("textbox", "User name", "keeper");
    owner.fill("textbox", "Password", PASSWORD);
    owner.screenshot("sso-unbound");
    owner.click("button", "Link this account to Example ID");
    owner.find("heading", "Queues");
    assert_eq!(bound_subject(), "f3a3");

    provider.send_command("seat namesake");
    sign_in().wait_for_all(&["linked to another single sign-on user"]);
    provider.send_command("seat keeper");
    provider.send_command("rename keeper");
    let renamed = sign_in();
    renamed.find("heading", "Agents");
    assert_eq!(renamed.evaluate("fetch('/seat/me').then(it => it.json())")["person"], "keeper");

    let admin = centre.onboard("zinaida", &centre.gateway);
    admin.navigate(&format!("{origin}/admin/people/keeper"));
    admin.wait_for_all(&["f3a3"]);
    admin.screenshot("sso-binding");
    admin.click("button", "Reset SSO link");
    admin.fill("textbox", "Reason", "new provider");
    admin.wait_for_all(&["Single sign-on sessions end"]);
    admin.press("Enter");
    admin.wait_for_all(&["SSO links reset: 1"]);
    assert_eq!(bound_subject(), Value::Null);
    renamed.find("button", "Sign in with Example ID");

    provider.send_command("seat namesake");
    let link = world.must_run(&["identity", "invite", "keeper", "--address", origin]);
    let invited = centre.open_page(link.trim());
    invited.find("button", "Use Example ID instead");
    invited.screenshot("sso-invitation");
    invited.click("button", "Use Example ID instead");
    invited.find("heading", "Queues");
    assert_eq!(bound_subject(), "f3a4");
}

/// Returns whether the accessibility `tree` shows only the given agent and queue.
fn shows_only((agent, queue): (&str, &str), tree: &[AxNode]) -> bool {
    let shows = |name: &str| tree.iter().any(|one| one.name.contains(name));
    let mut others = AGENT_QUEUES.into_iter().filter(|desk| desk.1 != queue);
    shows(agent) && shows(queue) && !others.any(|(agent, queue)| shows(agent) || shows(queue))
}

#[test]
fn queue_scoped_group_sees_only_its_queue() {
    let centre = WebFixture::shared();
    let mut provider = Provider::start(&centre);
    let uliana = centre.start_agent("uliana", &centre.gateway);
    let yarema = centre.start_agent("yarema", &centre.gateway);
    centre.enqueue_email("contract-of-renewals", "renewals", &json!({}));
    centre.enqueue_email("contract-of-upgrades", "upgrades", &json!({}));
    // Wait for both offers, so that there is a contact to filter out.
    for agent in [&uliana, &yarema] {
        agent.find("button", "Answer");
    }
    provider.send_command("seat sofia");
    let floor = format!("http://{}/floor", centre.gateway.address);
    let sofia = centre.open_page(&format!("{floor}/agents"));
    sofia.click("button", "Sign in with Example ID");
    let desk = ("Uliana", "Renewals");
    sofia.wait_for_condition("her agent and queue alone", |seen| shows_only(desk, seen));
    sofia.navigate(&format!("{floor}#live?queue=renewals"));
    sofia.wait_for_all(&["contract-of-renewals"]);
    let offered = "fetch('/v1/contacts?state=offered').then(response => response.json())
        .then(page => page.contacts.map(({contact}) => contact))";
    assert_eq!(sofia.evaluate(offered), json!(["contract-of-renewals"]));
}

/// The provider rotates refresh tokens, and revokes the session if an old one is presented.
#[test]
fn sso_session_is_renewed_at_another_site_after_failover() {
    let centre = WebFixture::shared();
    let [kyiv, _lviv] = start_named_gateways(&centre.world);
    let _provider = Provider::start_for(&centre, &kyiv.web_app_url, reserve_address());
    let page = centre.open_page(&format!("{}/floor/agents", kyiv.web_app_url));
    page.click("button", "Sign in with Example ID");
    page.find("heading", "Agents");
    page.wait_for_script(RENEWED);
    page.wait_for_script("navigator.serviceWorker.controller !== null");
    wait_for_cookie_sync(&page);
    drop(kyiv);
    force_renewal(&page);
    page.wait_for_script(RENEWED);
    page.find("heading", "Agents");
}

#[test]
fn sso_works_when_tls_ends_at_nginx() {
    let centre = WebFixture::shared();
    let nginx = ProxiedGateway::start(&centre.world, Proxy::Nginx);
    let origin = &nginx.gateway.web_app_url;
    let _provider = Provider::start_for(&centre, origin, reserve_address());
    let page = centre.open_page(&format!("{origin}/floor/agents"));
    page.click("button", "Sign in with Example ID");
    page.find("heading", "Agents");
    assert_eq!(page.evaluate("location.origin"), *origin);
}

/// Starts an HTTP proxy that tunnels `id.desk.example:8443` to the loopback interface.
fn start_outbound_proxy() -> SocketAddr {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let (address, ip) = (listener.local_addr().expect("bound"), loopback_ip());
    thread::spawn(move || -> io::Result<()> {
        loop {
            let (mut client, _) = listener.accept()?;
            let (request, _) = test_support::read_http_head(&mut BufReader::new(&client))?;
            assert_eq!(request, "CONNECT id.desk.example:8443 HTTP/1.1");
            let server = TcpStream::connect((ip, 8443))?;
            client.write_all(b"HTTP/1.1 200 OK\r\n\r\n")?;
            for (mut from, mut to) in [(client.try_clone()?, server.try_clone()?), (server, client)]
            {
                thread::spawn(move || {
                    io::copy(&mut from, &mut to).and_then(|_| to.shutdown(Shutdown::Write))
                });
            }
        }
    });
    address
}

#[test]
fn sso_works_through_an_outbound_proxy() {
    // This network has no DNS, so the gateway can reach the provider only through the proxy.
    phone_lab::network::run_isolated(async || {
        let centre = WebFixture::isolated("sso-proxy");
        let (proxy, binary) = (start_outbound_proxy(), test_support::quorumcall_binary());
        let [dir, launcher] = ["", "with-proxy"].map(|name| centre.world.data_path(name));
        let script = format!("#!/bin/sh\nHTTPS_PROXY=http://{proxy} exec '{binary}' \"$@\"\n");
        fs::write(&launcher, script).expect("writable");
        fs::set_permissions(&launcher, Permissions::from_mode(0o755)).expect("owned");
        let address = reserve_address();
        let pages = format!("[pages]\naddress = \"http://{address}\"\n");
        let gateway = Gateway::start_binary(&launcher, &dir, "kyiv", &address, &pages);
        let origin = &gateway.web_app_url;
        let _provider = Provider::start_for(&centre, origin, "id.desk.example:8443".to_owned());
        let page = centre.open_page(&format!("{origin}/floor/agents"));
        page.click("button", "Sign in with Example ID");
        page.find("heading", "Agents");
    });
}

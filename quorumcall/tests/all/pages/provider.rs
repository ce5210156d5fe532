//! SSO tests against `oidc-provider`, a certified OpenID provider for Node.js.

use std::fs::{self, File};
use std::io::{BufRead, BufReader, Write};
use std::path::Path;
use std::process::{Child, ChildStdout, Command, Stdio};
use std::sync::{Mutex, MutexGuard, PoisonError};

use rcgen::{CertifiedKey, generate_simple_self_signed};
use serde_json::json;

use super::centre::{Centre, DESKS};
use super::page::{Page, Seen};
use crate::world::{AUTHORITIES, address};

/// Script that checks whether the page has recorded a session renewal.
const RENEWED: &str = "localStorage.getItem('quorumcall.renewed') !== null";

/// Serialises the tests, since a centre has only one provider.
static ONLY: Mutex<()> = Mutex::new(());

pub struct Provider {
    pub address: String,
    process: Child,
    says: BufReader<ChildStdout>,
    _only: Option<MutexGuard<'static, ()>>,
}

impl Drop for Provider {
    fn drop(&mut self) {
        // The process may already have exited.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

impl Provider {
    /// Starts a provider for a gateway's web app and writes its certificate to `AUTHORITIES` in
    /// `folder`. Returns `None` if the provider is not installed.
    pub fn listen(folder: &Path, gateway: &str) -> Option<Self> {
        let library = test_support::cache().join("clients/node_modules/oidc-provider/lib/index.js");
        if !library.is_file() {
            let library = library.display();
            test_support::skip(format_args!("there is no {library}: .ci/install gets it"));
            return None;
        }
        let address = address();
        let (host, _) = address.rsplit_once(':').expect("a port");
        let made = generate_simple_self_signed(vec![host.to_owned()]).expect("a certificate");
        let CertifiedKey { cert, signing_key } = made;
        let file = |name: &str| folder.join(name);
        fs::write(file(AUTHORITIES), cert.pem()).expect("writable");
        fs::write(file("provider.key"), signing_key.serialize_pem()).expect("writable");
        let mut process = Command::new("node")
            .arg(format!("{}/tests/all/pages/provider.mjs", env!("CARGO_MANIFEST_DIR")))
            .args([&library, &file(AUTHORITIES), &file("provider.key")])
            .args([&address, &format!("http://{gateway}")])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(File::create(file("provider.err")).expect("writable"))
            .spawn()
            .expect("the process starts");
        let says = BufReader::new(process.stdout.take().expect("a pipe"));
        let mut provider = Self { address, process, says, _only: None };
        provider.until_done();
        Some(provider)
    }

    /// Starts a provider and configures the centre to use it. Returns `None` if the provider is not
    /// installed.
    fn start(centre: &Centre) -> Option<Self> {
        // Ignore poisoning: a failed test still stops its provider.
        let only = ONLY.lock().unwrap_or_else(PoisonError::into_inner);
        let mut provider = Self::listen(&centre.world.data(""), &centre.gateway.address)?;
        provider._only = Some(only);
        let (address, file) = (&provider.address, |name: &str| centre.world.data(name));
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
        centre.world.must(&["apply", "-f", &settings, "--yes", "--reason", "test"]);
        Some(provider)
    }

    /// Sends a command to the provider's script and waits for completion.
    fn must(&mut self, deed: &str) {
        let mut tell = self.process.stdin.as_ref().expect("a pipe");
        writeln!(tell, "{deed}").expect("a listen address");
        self.until_done();
    }

    fn until_done(&mut self) {
        let mut said = String::new();
        while said.trim() != "done" {
            said.clear();
            let read = self.says.read_line(&mut said).expect("a line");
            assert!(read > 0, "the provider exited: see provider.err");
        }
    }
}

/// Forces an immediate session renewal with the provider.
fn ask_again(page: &Page<'_>) {
    page.run("localStorage.removeItem('quorumcall.renewed')");
    page.reload();
}

#[test]
fn sso_grants_group_roles_until_provider_revokes_access() {
    let Some(centre) = Centre::shared() else { return };
    let Some(mut provider) = Provider::start(&centre) else { return };
    let pages = format!("http://{}", centre.gateway.address);
    let page = centre.visit(&format!("{pages}/floor#now?queue=billing"));
    page.click("button", "Sign in with Example ID");
    page.find("heading", "Queues");
    page.until_true("location.hash === '#now?queue=billing'");
    let audit = centre.world.must(&["audit", "list"]);
    assert!(audit.contains("Example ID from"), "{audit}");

    page.run("document.getElementById('sign-out').click()");
    page.click("button", "Leave Example ID");
    page.click("button", "Sign in with Example ID");
    // She lands on the supervisor page.
    page.find("heading", "Queues");
    page.until_true(RENEWED);

    provider.must("renew without ID tokens");
    ask_again(&page);
    page.until_true(RENEWED);
    page.find("heading", "Queues");

    provider.must("disable");
    ask_again(&page);
    page.find("button", "Sign in with Example ID");

    provider.must("enable");
    page.click("button", "Sign in with Example ID");
    page.find("heading", "Queues");
    provider.must("fall");
    ask_again(&page);
    page.until_true(RENEWED);
    page.find("heading", "Queues");
}

/// Returns whether the page shows only this agent and queue.
fn has_alone((agent, queue): (&str, &str), seen: &[Seen]) -> bool {
    let shows = |name: &str| seen.iter().any(|one| one.name.contains(name));
    let mut others = DESKS.into_iter().filter(|desk| desk.1 != queue);
    shows(agent) && shows(queue) && !others.any(|(agent, queue)| shows(agent) || shows(queue))
}

#[test]
fn queue_scoped_group_sees_only_its_queue() {
    let Some(centre) = Centre::shared() else { return };
    let Some(mut provider) = Provider::start(&centre) else { return };
    let uliana = centre.begin("uliana", &centre.gateway);
    let yarema = centre.begin("yarema", &centre.gateway);
    centre.write("contract-of-renewals", "renewals", &json!({}));
    centre.write("contract-of-upgrades", "upgrades", &json!({}));
    // Wait for both offers, so that there is a contact to filter out.
    for agent in [&uliana, &yarema] {
        agent.find("button", "Answer");
    }
    provider.must("seat sofia");
    let floor = format!("http://{}/floor", centre.gateway.address);
    let sofia = centre.visit(&floor);
    sofia.click("button", "Sign in with Example ID");
    let desk = ("Uliana", "Renewals");
    sofia.until_so("her agent and queue alone", |seen| has_alone(desk, seen));
    sofia.go(&format!("{floor}#live?state=offered"));
    sofia.until_so("her contact alone", |seen| {
        let shows = |name: &str| seen.iter().any(|one| one.name.contains(name));
        shows("contract-of-renewals") && !shows("contract-of-upgrades")
    });
}

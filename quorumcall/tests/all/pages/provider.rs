//! People who sign in by an OpenID provider: `oidc-provider` for Node.js, which is certified.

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

/// Whether she may stay, as far as the page was told.
const RENEWED: &str = "localStorage.getItem('quorumcall.renewed') !== null";

/// A contact centre has one provider.
static ONLY: Mutex<()> = Mutex::new(());

pub struct Provider {
    pub address: String,
    process: Child,
    says: BufReader<ChildStdout>,
    _only: Option<MutexGuard<'static, ()>>,
}

impl Drop for Provider {
    fn drop(&mut self) {
        // It may have ended already.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

impl Provider {
    /// Starts one for the pages of a gateway. Its certificate is in `AUTHORITIES` of the folder. None: it is not on this machine.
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
            .expect("it starts");
        let says = BufReader::new(process.stdout.take().expect("a pipe"));
        let mut provider = Self { address, process, says, _only: None };
        provider.until_done();
        Some(provider)
    }

    /// Starts one by which people sign in at the centre. None: it is not on this machine.
    fn start(centre: &Centre) -> Option<Self> {
        // A test that failed has ended its provider all the same.
        let only = ONLY.lock().unwrap_or_else(PoisonError::into_inner);
        let mut provider = Self::listen(&centre.world.data(""), &centre.gateway.address)?;
        provider._only = Some(only);
        let (address, file) = (&provider.address, |name: &str| centre.world.data(name));
        // A file names only what it has.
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

    /// Has it do something that its script knows.
    fn must(&mut self, deed: &str) {
        let mut tell = self.process.stdin.as_ref().expect("a pipe");
        writeln!(tell, "{deed}").expect("it listens");
        self.until_done();
    }

    fn until_done(&mut self) {
        let mut said = String::new();
        while said.trim() != "done" {
            said.clear();
            let read = self.says.read_line(&mut said).expect("a line");
            assert!(read > 0, "it has ended: provider.err says why");
        }
    }
}

/// Has the provider asked at once whether somebody may stay.
fn ask_again(page: &Page<'_>) {
    page.run("localStorage.removeItem('quorumcall.renewed')");
    page.reload();
}

#[test]
fn whoever_the_provider_lets_in_has_the_roles_of_their_groups_until_it_says_no() {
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
    // Her page is that of supervisors.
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

/// Whether a page shows this desk, and no other one.
fn has_alone((agent, queue): (&str, &str), seen: &[Seen]) -> bool {
    let shows = |name: &str| seen.iter().any(|one| one.name.contains(name));
    let mut others = DESKS.into_iter().filter(|desk| desk.1 != queue);
    shows(agent) && shows(queue) && !others.any(|(agent, queue)| shows(agent) || shows(queue))
}

#[test]
fn whoever_leads_one_queue_by_their_group_sees_no_other_on_their_page() {
    let Some(centre) = Centre::shared() else { return };
    let Some(mut provider) = Provider::start(&centre) else { return };
    let uliana = centre.begin("uliana", &centre.gateway);
    let yarema = centre.begin("yarema", &centre.gateway);
    centre.write("contract-of-renewals", "renewals", &json!({}));
    centre.write("contract-of-upgrades", "upgrades", &json!({}));
    // Both contacts are offered, so that there is one to be left out.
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

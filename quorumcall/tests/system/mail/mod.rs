//! Mailboxes, against a real Dovecot and Postfix.

mod chat_replies;
mod ingestion;
pub mod internet;
mod login;
mod privacy;
mod replies;
mod review;
mod served_sites;
pub mod servers;
mod team;

use std::path::PathBuf;
use std::time::{Duration, Instant};
use std::{fs, thread};

use serde_json::Value;

use self::servers::MailServers;
use crate::browser::fixture::WebFixture;
use crate::http::{Gateway, HttpResponse};
use crate::world::{TEST_TIMEOUT, reserve_address};

const GUIDE: &str = include_str!("../../../../docs/email.md");
pub const PASSWORD: &str = "pa\"ss пароль";
const ACKNOWLEDGEMENT: &str = "We have your mail.";

#[track_caller]
fn wait_until<T>(description: &str, mut probe: impl FnMut() -> Option<T>) -> T {
    let start = Instant::now();
    loop {
        if let Some(found) = probe() {
            return found;
        }
        assert!(start.elapsed() < TEST_TIMEOUT, "timed out waiting for: {description}");
        thread::sleep(Duration::from_millis(100));
    }
}

/// Returns the guide's TOML example that contains `key`.
fn guide_example(key: &str) -> &'static str {
    let mut examples = GUIDE.split("```").filter_map(|block| block.strip_prefix("toml"));
    examples.find(|example| example.contains(key)).expect("an example")
}

/// A contact centre whose agent Anna answers the mail of shop.test.
struct MailCentre {
    fixture: WebFixture,
    servers: MailServers,
    api_key: String,
}

impl MailCentre {
    fn start(name: &str) -> Self {
        Self::start_with(MailServers::start(), WebFixture::isolated(name))
    }

    fn start_with(servers: MailServers, fixture: WebFixture) -> Self {
        let api_key = fixture.world.must_run(&["identity", "key", "add", "crm", "--name", "mail"]);
        fs::copy(servers.path("ca.pem"), fixture.world.data_path("mail-ca.pem")).expect("writable");
        let centre = Self { fixture, servers, api_key: api_key.trim().to_owned() };
        centre.write_file("support.password", PASSWORD);
        centre
    }

    fn write_file(&self, name: &str, content: impl AsRef<[u8]>) -> String {
        let file = self.fixture.world.data_path(name);
        fs::write(&file, content).expect("writable");
        file.display().to_string()
    }

    /// Returns the guide's `[[mailbox]]` table, adapted to the test's servers and queue.
    fn mailbox() -> String {
        let table = guide_example("[[mailbox]]").replace("mail.shop.example", "127.0.0.1");
        table.replace(".example", ".test").replace("\"mail\"", "\"billing\"")
            + "ca_file = 'mail-ca.pem'\n"
    }

    fn acknowledging_mailbox() -> String {
        format!("{}acknowledgement = '{ACKNOWLEDGEMENT}'\n", Self::mailbox())
    }

    fn start_gateway(&self, site: &str, mailboxes: &str) -> Gateway {
        let address = reserve_address();
        let settings = format!("[pages]\naddress = 'http://{address}'\n{mailboxes}");
        Gateway::serve(&self.fixture.world, site, &address, &settings)
    }

    /// Starts a gateway, and waits until it reads all of `mailboxes`.
    fn start_reader(&self, mailboxes: &str) -> Gateway {
        let gateway = self.start_gateway("kyiv", mailboxes);
        let count = mailboxes.matches("[[mailbox]]").count();
        wait_until("open folders", || {
            (self.log(&gateway).matches("mail folder opened").count() >= count).then_some(())
        });
        gateway
    }

    fn log(&self, gateway: &Gateway) -> String {
        let name = format!("gateway-{}.err", gateway.address.replace(':', "-"));
        fs::read_to_string(self.fixture.world.data_path(&name)).expect("a log")
    }

    /// Delivers a customer's mail to the support mailbox. `rest` has further headers, an empty line
    /// and the body. The Message-ID is derived from the subject.
    fn write(&self, customer: &str, subject: &str, rest: impl AsRef<[u8]>) -> PathBuf {
        let (from, id) = (format!("{customer}@customer.test"), subject.replace([' ', ':'], ""));
        let head = format!(
            "From: {from}\nTo: support@shop.test\nSubject: {subject}\nMessage-ID: <{id}@{customer}>\n"
        );
        self.servers.deliver(&from, "support", &[head.as_bytes(), rest.as_ref()].concat())
    }

    /// Waits for a message that contains `words`, and returns the newest.
    fn wait_for_message(&self, words: &str) -> Value {
        let search = format!("messages?text={}", words.replace(' ', "%20"));
        wait_until(words, || self.fixture.get(&search)["messages"].get(0).cloned())
    }

    /// Returns the messages of each live contact, oldest first.
    fn transcripts(&self) -> Vec<Vec<Value>> {
        let list = |path: &str, key: &str| {
            wait_until(path, || self.fixture.get(path)[key].as_array().cloned())
        };
        let contacts = list("contacts?order=created", "contacts");
        let ids = contacts.iter().map(|contact| contact["contact"].as_str().expect("an id"));
        ids.map(|id| list(&format!("contacts/{id}/messages"), "messages")).collect()
    }

    fn original(&self, gateway: &Gateway, message: &Value, part: &str) -> HttpResponse {
        let (contact, seq) = (message["contact"].as_str().expect("an id"), &message["seq"]);
        let request = format!("GET /v1/contacts/{contact}/original?message={seq}&part={part}");
        gateway.request(&self.api_key, &request, "", "")
    }
}

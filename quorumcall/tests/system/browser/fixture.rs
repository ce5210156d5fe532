//! Shared fixture for the web app tests: a cluster, its gateway and a browser.

use std::fs;
use std::ops::Deref;
use std::sync::{Arc, Mutex, OnceLock, Weak};
use std::thread;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use serde_json::{Value, json};
use test_support::ClusterPermit;

use super::chromium::Browser;
use super::crm::Crm;
use super::page::Page;
use crate::http::Gateway;
use crate::world::{TEST_TIMEOUT, World, reserve_address};

/// The test agents, each with a dedicated queue, so that concurrent tests cannot receive each
/// other's contacts.
pub const AGENT_QUEUES: [(&str, &str); 33] = [
    ("Anna", "Billing"),
    ("Ihor", "Complaints"),
    ("Borys", "Support"),
    ("Vira", "Returns"),
    ("Taras", "Repairs"),
    ("Petro", "Sales"),
    ("Daria", "Orders"),
    ("Marko", "Warranty"),
    ("Roman", "Reviews"),
    ("Oksana", "Refunds"),
    ("Nina", "Claims"),
    ("Ostap", "Advice"),
    ("Nadia", "Tenders"),
    ("Lev", "Hotline"),
    ("Uliana", "Renewals"),
    ("Yarema", "Upgrades"),
    ("Solomia", "Surveys"),
    ("Severyn", "Loans"),
    ("Tamara", "Pensions"),
    ("Khrystyna", "Parts"),
    ("Arsen", "Tools"),
    ("Hanna", "Bookings"),
    ("Yulia", "Opinions"),
    ("Bohdana", "Enquiries"),
    ("Denys", "Subscriptions"),
    ("Fedir", "Invoices"),
    ("Danylo", "Chats"),
    ("Orysia", "Samples"),
    ("Myroslava", "Mistakes"),
    ("Zlata", "Deposits"),
    ("Yevhen", "Headsets"),
    // These agents never log in.
    ("Zoya", "Parcels"),
    ("Rostyslav", "Deliveries"),
];
/// Suffix that tests escaping in the names of one agent, queue and disposition. Contains markup,
/// quotes, braces and right-to-left text.
pub const AWKWARD_SUFFIX: &str = " <u>\"&amp;'</u> {name} שלום";
const EXTRA_CONFIG: &str = r#"
[[site]]
id = "kyiv"
name = "Kyiv"

[[site]]
id = "lviv"
name = "Lviv"

# Nobody serves it at first.
[[queue]]
id = "letters"
name = "Example letters"
channels = ["email"]
offer_timeout = "10m"

# Nobody ever serves these.
[[queue]]
id = "fairs"
name = "Example fairs"
channels = ["email"]

[[queue]]
id = "ferries"
name = "Example ferries"
channels = ["email", "chat"]
closed = { queue = "visits" }

[[queue]]
id = "tours"
name = "Example tours"
channels = ["email"]

[[queue]]
id = "visits"
name = "Example visits"
channels = ["email"]

# Its name is wider than a telephone.
[[queue]]
id = "islands"
name = "Example questions about deliveries to islands and to other countries"
channels = ["email"]

[[break]]
id = "lunch"
name = "Lunch"
names = { uk = "Обід", ru = "Обед" }

[[disposition]]
id = "solved"
name = "Solved"
names = { uk = "Вирішено", ru = "Решено" }

[[principal]]
id = "web"
roles = ["gateway"]

[[principal]]
id = "crm"
roles = ["ingress", "viewer"]
site = "kyiv"

[[principal]]
id = "telephones"
roles = ["ingress"]
site = "kyiv"

[[principal]]
id = "switchboard"
roles = ["ingress"]
site = "kyiv"

# Also rings phones for calls that agents make.
[[principal]]
id = "exchange"
roles = ["ingress", "gateway"]
site = "kyiv"

[[principal]]
id = "olena"
roles = ["supervisor"]

[[principal]]
id = "maria"
roles = ["supervisor"]

[[principal]]
id = "lesia"
roles = ["supervisor"]

[[principal]]
id = "yana"
roles = ["supervisor"]

[[principal]]
id = "daria"
roles = ["supervisor"]

[[principal]]
id = "vira"
roles = ["supervisor"]

[[principal]]
id = "severyn"
roles = ["supervisor"]

[[principal]]
id = "ivanna"
roles = ["supervisor"]

[[principal]]
id = "bohdan"
roles = ["operator"]

[[principal]]
id = "zinaida"
roles = ["admin"]

[[principal]]
id = "polina"
roles = ["supervisor"]

[[principal]]
id = "ruslana"
roles = ["supervisor"]

[[principal]]
id = "stefania"
roles = ["supervisor"]

[[principal]]
id = "myroslava"
roles = ["supervisor"]

[[principal]]
id = "larysa"
roles = ["viewer"]

[[principal]]
id = "halyna"
roles = ["viewer"]

[[principal]]
id = "danylo"
roles = ["viewer"]

[[principal]]
id = "board"
roles = ["viewer"]

[[principal]]
id = "lobby"
roles = ["wallboard"]
"#;
const PASSWORD: &str = "four words nobody combines";

/// The number of shared fixtures created so far, and a weak reference to the current one.
static SHARED_FIXTURE: Mutex<(u32, Weak<WebFixture>)> = Mutex::new((0, Weak::new()));

pub struct WebFixture {
    /// The shared browser, started on first use because some tests run their own.
    browser: OnceLock<Browser>,
    /// A mock CRM that serves the screen pops for the queues `returns`, `reviews` and `opinions`.
    pub crm: Crm,
    /// The default gateway, which runs for as long as the fixture exists.
    pub gateway: Gateway,
    pub world: World,
    time_zone: String,
    /// API key for enqueuing contacts.
    api_key: String,
}

/// One test's handle to the shared web app fixture.
pub struct FixtureHandle {
    centre: Arc<WebFixture>,
    _turn: ClusterPermit,
}

impl Deref for FixtureHandle {
    type Target = WebFixture;

    fn deref(&self) -> &WebFixture {
        &self.centre
    }
}

/// Returns a time zone in which it is about noon, so that the date cannot change during a test.
pub fn noon_time_zone() -> String {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).expect("after 1970");
    let hour = (since.as_secs() / 3600 % 24).cast_signed();
    // `Etc/GMT` names use a plus sign for zones behind Greenwich.
    format!("Etc/GMT{:+}", hour - 12)
}

/// Returns a time zone whose current date differs from that in `noon_zone`, a result of
/// [`noon_time_zone`].
fn other_day_time_zone(noon_zone: &str) -> String {
    let offset: i32 = noon_zone.trim_start_matches("Etc/GMT").parse().expect("hours");
    // `Etc/GMT` names range from GMT-14 to GMT+12.
    let other_offset = if offset >= -2 { offset - 12 } else { offset + 13 };
    format!("Etc/GMT{other_offset:+}")
}

/// Starts a site's gateway at `address`, with the gateway at `fallback_address` as its fallback.
pub fn start_gateway(world: &World, site: &str, address: &str, fallback_address: &str) -> Gateway {
    let pages = format!(
        "[pages]\naddress = \"http://{address}\"\nothers = [\"http://{fallback_address}\"]\n"
    );
    Gateway::serve(world, site, address, &pages)
}

impl WebFixture {
    /// Waits until the test may run, and returns the fixture shared by the running tests.
    pub fn shared() -> FixtureHandle {
        Browser::require();
        // Hold the centre while waiting for a turn, so that it is bootstrapped only once.
        let centre = Self::running();
        FixtureHandle { centre, _turn: ClusterPermit::acquire_loaded() }
    }

    fn running() -> Arc<Self> {
        let mut shared = SHARED_FIXTURE.lock().expect("the first test bootstrapped the cluster");
        let (count, centre) = &mut *shared;
        if let Some(centre) = centre.upgrade() {
            return centre;
        }
        *count += 1;
        // The previous centre may still be shutting down.
        let fixture = Arc::new(Self::isolated(&format!("pages-{count}")));
        *centre = Arc::downgrade(&fixture);
        fixture
    }

    /// Creates a private fixture for a test that changes global settings.
    pub fn isolated(name: &str) -> Self {
        Self::start_in(World::bootstrap_single(name))
    }

    /// Creates a private fixture with three sites, for tests of site loss.
    pub fn with_three_sites(name: &str) -> Self {
        let mut centre = Self::start_in(World::bootstrap_with_profile(name, "metro"));
        centre.world.grow_to_three();
        centre
    }

    /// Creates a private fixture on a bootstrapped cluster.
    pub fn start_in(world: World) -> Self {
        let crm = Crm::start();
        let broken = json!(format!("Broken{AWKWARD_SUFFIX}"));
        let time_zone = noon_time_zone();
        let mut centre = format!(
            "{EXTRA_CONFIG}\n[settings]\ntime_zone = \"{time_zone}\"\n\
             [[disposition]]\nid = \"broken\"\nname = {broken}\nqueues = [\"returns\"]\n"
        );
        for (agent, queue) in AGENT_QUEUES {
            let (agent_id, queue_id) = (agent.to_lowercase(), queue.to_lowercase());
            let more = match queue {
                "Returns" => format!(
                    "card_url = \"{}/open?name={{name}}&id={{contact}}\"\ncard = \"frame\"\n",
                    crm.address
                ),
                "Reviews" => format!("card_url = \"{}/open?id={{contact}}\"\n", crm.address),
                "Opinions" => format!(
                    "card_url = \"{}/open?id={{contact}}\"\nauto_answer = true\n",
                    crm.address
                ),
                "Refunds" => "auto_answer = true\n".to_owned(),
                // Anna reads the history of contacts that she transferred to this queue.
                "Complaints" => "past_for = \"everybody\"\n".to_owned(),
                "Hotline" | "Loans" | "Deposits" => "connect_timeout = \"10m\"\n".to_owned(),
                _ => String::new(),
            };
            let channels = match queue {
                "Hotline" => "\"voice\", \"callback\"",
                "Loans" | "Deposits" => "\"voice\"",
                "Chats" => "\"chat\"",
                _ => "\"email\"",
            };
            // Long timeouts prevent RONA on a busy machine, except in the queue that tests RONA.
            let offer_timeout = if queue == "Parts" { "1s" } else { "10m" };
            let end = if queue == "Returns" { AWKWARD_SUFFIX } else { "" };
            let at_once = if queue == "Enquiries" { 2 } else { 1 };
            let [agent, queue] = [agent, queue].map(|name| json!(format!("{name}{end}")));
            centre += &format!(
                "[[queue]]\nid = \"{queue_id}\"\nname = {queue}\nchannels = [{channels}]\n\
                 offer_timeout = \"{offer_timeout}\"\nwrap_up = \"10m\"\n{more}\
                 [[agent]]\nid = \"{agent_id}\"\nname = {agent}\nhome_site = \"kyiv\"\n\
                 queues = {{ {queue_id} = 1 }}\ncapacity = {{ email = {at_once}, chat = 1 }}\n"
            );
        }
        let file = world.data_path("centre.toml");
        fs::write(&file, centre).expect("writable");
        world.must_run(&["apply", "-f", &file.display().to_string(), "--yes", "--reason", "test"]);
        let identity = world.data_path("gateway.identity").display().to_string();
        world.must_run(&["identity", "issue", "web", "--out", &identity]);
        let api_key = world.must_run(&["identity", "key", "add", "crm", "--name", "test"]);
        let gateway_address = reserve_address();
        let gateway = start_gateway(&world, "kyiv", &gateway_address, &gateway_address);
        let api_key = api_key.trim().to_owned();
        Self { browser: OnceLock::new(), crm, gateway, world, time_zone, api_key }
    }

    fn browser(&self) -> &Browser {
        self.browser.get_or_init(|| self.new_browser("browser"))
    }

    /// Returns a time zone whose current date differs from the contact centre's.
    pub fn distant_time_zone(&self) -> String {
        other_day_time_zone(&self.time_zone)
    }

    /// Starts a separate browser, representing another computer.
    pub fn new_browser(&self, name: &str) -> Browser {
        Browser::start(&self.world.data_path(name), &self.time_zone)
    }

    /// Opens `path` on the gateway in a fresh browser profile.
    pub fn open_path(&self, path: &str) -> Page<'_> {
        Page::open(self.browser(), &format!("http://{}/{path}", self.gateway.address))
    }

    /// Opens `address` in a fresh browser profile.
    pub fn open_page(&self, address: &str) -> Page<'_> {
        Page::open(self.browser(), address)
    }

    /// Invites a user and sets their password.
    pub fn onboard(&self, user: &str, gateway: &Gateway) -> Page<'_> {
        self.onboard_in(self.browser(), user, gateway)
    }

    fn onboard_in<'a>(&self, browser: &'a Browser, person: &str, gateway: &Gateway) -> Page<'a> {
        let link =
            self.world.must_run(&["identity", "invite", person, "--address", &gateway.web_app_url]);
        let page = Page::open(browser, link.trim());
        page.fill("textbox", "New password", PASSWORD);
        page.press("Enter");
        // Requests fail while there is no leader, so retry as a user would.
        while page.shows("the cluster is unavailable") {
            page.press("Enter");
        }
        page.wait_for_all(&[&format!("sign in with the user name {person}")]);
        page.press("Enter");
        page.wait_for_script(
            "'started' in document.documentElement.dataset && !document.querySelector('.sign-in')",
        );
        page
    }

    /// Signs in a user who has already accepted an invitation.
    pub fn sign_in(&self, page: &Page<'_>, user: &str) {
        page.fill("textbox", "User name", user);
        page.fill("textbox", "Password", PASSWORD);
        page.press("Enter");
    }

    /// Invites an agent and makes them available.
    pub fn start_agent(&self, agent: &str, gateway: &Gateway) -> Page<'_> {
        self.start_agent_in(self.browser(), agent, gateway)
    }

    /// Invites an agent and makes them available, using `browser`.
    pub fn start_agent_in<'a>(
        &self,
        browser: &'a Browser,
        agent: &str,
        gateway: &Gateway,
    ) -> Page<'a> {
        let page = self.onboard_in(browser, agent, gateway);
        page.find("heading", "Not ready");
        page.press("Alt+R");
        page.find("heading", "Available");
        page
    }

    /// Enqueues an e-mail.
    pub fn enqueue_email(&self, contact: &str, queue: &str, attributes: &Value) {
        self.put_contact(
            contact,
            &json!({ "queue": queue, "channel": "email", "attributes": attributes }),
        );
    }

    /// Enqueues a chat.
    pub fn enqueue_chat(&self, contact: &str, queue: &str) {
        self.put_contact(contact, &json!({ "queue": queue, "channel": "chat" }));
    }

    fn put_contact(&self, contact: &str, what: &Value) {
        let request = format!("PUT /v1/contacts/{contact}");
        let start = Instant::now();
        // The request is idempotent, and fails during an election.
        let put = loop {
            let response = self.gateway.request(&self.api_key, &request, "", &what.to_string());
            if response.status < 503 || start.elapsed() > TEST_TIMEOUT {
                break response.json();
            }
            thread::sleep(Duration::from_millis(100));
        };
        assert_eq!(put["state"], "queued", "{put}");
    }

    /// Withdraws a contact as abandoned.
    pub fn withdraw(&self, contact: &str) {
        let request = format!("DELETE /v1/contacts/{contact}");
        let status = self.gateway.request(&self.api_key, &request, "", "").status;
        assert!((200..300).contains(&status), "{status}");
    }

    /// Returns an agent's state, its start time and the agent's contacts.
    pub fn agent_state(&self, agent: &str) -> Value {
        self.resource(&format!("agents/{agent}"))
    }

    fn resource(&self, what: &str) -> Value {
        let mut resource = self.get(what);
        // These fields advance with unrelated activity.
        resource["as_of"] = Value::Null;
        resource["last_event_id"] = Value::Null;
        resource
    }

    /// Waits until the API resource at `path`, such as `agents/anna` or `contacts/invoice`,
    /// satisfies `condition`.
    pub fn wait_for_resource(&self, path: &str, condition: impl Fn(&Value) -> bool) {
        let start = Instant::now();
        loop {
            let resource = self.resource(path);
            if condition(&resource) {
                return;
            }
            assert!(start.elapsed() < TEST_TIMEOUT, "{path} is {resource}");
            thread::sleep(Duration::from_millis(100));
        }
    }

    /// Fetches an API resource, such as `queues/billing`.
    pub fn get(&self, path: &str) -> Value {
        self.gateway.request(&self.api_key, &format!("GET /v1/{path}"), "", "").json()
    }
}

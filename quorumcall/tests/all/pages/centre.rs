//! Shared fixture for the web app tests: a cluster, its gateway and a browser.

use std::fs;
use std::ops::Deref;
use std::sync::{Arc, Mutex, OnceLock, Weak};
use std::thread;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use serde_json::{Value, json};
use test_support::Turn;

use super::browser::Browser;
use super::crm::Crm;
use super::page::Page;
use crate::http::Gateway;
use crate::world::{PATIENCE, World, address};

/// Agents, each with a dedicated queue, so that tests cannot receive each other's contacts.
pub const DESKS: [(&str, &str); 32] = [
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
    // These agents never log in.
    ("Zoya", "Parcels"),
    ("Rostyslav", "Deliveries"),
];
/// Awkward suffix for the names of Vira, her queue and one of its dispositions: markup, quotes,
/// braces and right-to-left text.
pub const ODD: &str = " <u>\"&amp;'</u> {name} שלום";
const OTHERS: &str = r#"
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

/// Number of centres created so far, and the current centre.
static SHARED: Mutex<(u32, Weak<Centre>)> = Mutex::new((0, Weak::new()));

pub struct Centre {
    /// Started on first use, since some tests use their own browser.
    browser: OnceLock<Browser>,
    /// Serves a screen pop for each customer of `returns`, `reviews` and `opinions`.
    pub crm: Crm,
    /// A gateway that lives as long as the centre.
    pub gateway: Gateway,
    pub world: World,
    time_zone: String,
    /// API key for enqueuing contacts.
    key: String,
}

/// One test's handle to the shared centre.
pub struct Visit {
    centre: Arc<Centre>,
    _turn: Turn,
}

impl Deref for Visit {
    type Target = Centre;

    fn deref(&self) -> &Centre {
        &self.centre
    }
}

/// Returns a time zone in which it is about noon, so that the date cannot change during a test.
fn at_noon() -> String {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).expect("after 1970");
    let hour = (since.as_secs() / 3600 % 24).cast_signed();
    // `Etc/GMT` names use a plus sign for zones behind Greenwich.
    format!("Etc/GMT{:+}", hour - 12)
}

/// Returns a time zone whose date differs from that in `noon`, a result of [`at_noon`].
fn on_another_day(noon: &str) -> String {
    let behind: i32 = noon.trim_start_matches("Etc/GMT").parse().expect("hours");
    // `Etc/GMT` names range from GMT-14 to GMT+12.
    let far = if behind >= -2 { behind - 12 } else { behind + 13 };
    format!("Etc/GMT{far:+}")
}

/// Starts a site's gateway, with `other` as its fallback gateway.
pub fn serve(world: &World, city: &str, address: &str, other: &str) -> Gateway {
    let pages = format!("[pages]\naddress = \"http://{address}\"\nothers = [\"http://{other}\"]\n");
    Gateway::serve(world, city, address, &pages)
}

impl Centre {
    /// Waits for a turn and returns the centre shared by the running tests, or `None` if no browser
    /// is installed.
    pub fn shared() -> Option<Visit> {
        if !Browser::is_installed() {
            return None;
        }
        // Hold the centre while waiting for a turn, so that it is bootstrapped only once.
        let centre = Self::running();
        Some(Visit { centre, _turn: Turn::loaded() })
    }

    fn running() -> Arc<Self> {
        let mut shared = SHARED.lock().expect("the first test bootstrapped the cluster");
        let (count, centre) = &mut *shared;
        if let Some(centre) = centre.upgrade() {
            return centre;
        }
        *count += 1;
        // The previous centre may still be shutting down.
        let founded = Arc::new(Self::found(&format!("pages-{count}")));
        *centre = Arc::downgrade(&founded);
        founded
    }

    /// Creates a private centre for a test that changes global settings. Returns `None` if no
    /// browser is installed.
    pub fn apart(name: &str) -> Option<Self> {
        Browser::is_installed().then(|| Self::found(name))
    }

    /// Like `apart`, but with three sites, for tests of site loss.
    pub fn in_three_cities(name: &str) -> Option<Self> {
        Browser::is_installed().then(|| {
            let mut centre = Self::begin_in(World::found_with(name, "metro"));
            centre.world.grow_to_three();
            centre
        })
    }

    fn found(name: &str) -> Self {
        Self::begin_in(World::found(name))
    }

    fn begin_in(world: World) -> Self {
        let crm = Crm::start();
        let broken = json!(format!("Broken{ODD}"));
        let time_zone = at_noon();
        let mut centre = format!(
            "{OTHERS}\n[settings]\ntime_zone = \"{time_zone}\"\n\
             [[disposition]]\nid = \"broken\"\nname = {broken}\nqueues = [\"returns\"]\n"
        );
        for (agent, queue) in DESKS {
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
            let end = if queue == "Returns" { ODD } else { "" };
            let at_once = if queue == "Enquiries" { 2 } else { 1 };
            let [agent, queue] = [agent, queue].map(|name| json!(format!("{name}{end}")));
            centre += &format!(
                "[[queue]]\nid = \"{queue_id}\"\nname = {queue}\nchannels = [{channels}]\n\
                 offer_timeout = \"{offer_timeout}\"\nwrap_up = \"10m\"\n{more}\
                 [[agent]]\nid = \"{agent_id}\"\nname = {agent}\nhome_site = \"kyiv\"\n\
                 queues = {{ {queue_id} = 1 }}\ncapacity = {{ email = {at_once}, chat = 1 }}\n"
            );
        }
        let file = world.data("centre.toml");
        fs::write(&file, centre).expect("writable");
        world.must(&["apply", "-f", &file.display().to_string(), "--yes", "--reason", "test"]);
        let identity = world.data("gateway.identity").display().to_string();
        world.must(&["identity", "issue", "web", "--out", &identity]);
        let key = world.must(&["identity", "key", "add", "crm", "--name", "test"]);
        let here = address();
        let gateway = serve(&world, "kyiv", &here, &here);
        let key = key.trim().to_owned();
        Self { browser: OnceLock::new(), crm, gateway, world, time_zone, key }
    }

    fn browser(&self) -> &Browser {
        self.browser.get_or_init(|| self.new_browser("browser"))
    }

    /// Returns a time zone whose date differs from the centre's.
    pub fn far_away(&self) -> String {
        on_another_day(&self.time_zone)
    }

    /// Starts a separate browser, representing another computer.
    pub fn new_browser(&self, name: &str) -> Browser {
        Browser::start(&self.world.data(name), &self.time_zone)
    }

    /// Opens `path` on the gateway in a fresh browser profile.
    pub fn open(&self, path: &str) -> Page<'_> {
        Page::open(self.browser(), &format!("http://{}/{path}", self.gateway.address))
    }

    /// Opens `address` in a fresh browser profile.
    pub fn visit(&self, address: &str) -> Page<'_> {
        Page::open(self.browser(), address)
    }

    /// Invites a user and sets their password.
    pub fn welcome(&self, person: &str, gateway: &Gateway) -> Page<'_> {
        self.welcome_at(self.browser(), person, gateway)
    }

    fn welcome_at<'a>(&self, browser: &'a Browser, person: &str, gateway: &Gateway) -> Page<'a> {
        let link = self.world.must(&["identity", "invite", person, "--address", &gateway.pages]);
        let page = Page::open(browser, link.trim());
        page.fill("textbox", "New password", PASSWORD);
        page.press("Enter");
        // Requests fail while there is no leader, so retry as a user would.
        while page.says("the cluster is unavailable") {
            page.press("Enter");
        }
        page.until(&[&format!("you sign in with the name {person}")]);
        page.press("Enter");
        page
    }

    /// Signs in a user who has already accepted an invitation.
    pub fn sign_in(&self, page: &Page<'_>, person: &str) {
        page.fill("textbox", "Name", person);
        page.fill("textbox", "Password", PASSWORD);
        page.press("Enter");
    }

    /// Invites an agent and makes them ready.
    pub fn begin(&self, agent: &str, gateway: &Gateway) -> Page<'_> {
        self.begin_at(self.browser(), agent, gateway)
    }

    /// Like `begin`, in the given browser.
    pub fn begin_at<'a>(&self, browser: &'a Browser, agent: &str, gateway: &Gateway) -> Page<'a> {
        let page = self.welcome_at(browser, agent, gateway);
        page.find("heading", "Not ready");
        page.press("Alt+R");
        page.find("heading", "Ready");
        page
    }

    /// Enqueues an e-mail.
    pub fn write(&self, contact: &str, queue: &str, attributes: &Value) {
        self.put(contact, &json!({ "queue": queue, "channel": "email", "attributes": attributes }));
    }

    /// Enqueues a chat.
    pub fn chat(&self, contact: &str, queue: &str) {
        self.put(contact, &json!({ "queue": queue, "channel": "chat" }));
    }

    fn put(&self, contact: &str, what: &Value) {
        let request = format!("PUT /v1/contacts/{contact}");
        let put = self.gateway.ask(&self.key, &request, "", &what.to_string()).json();
        assert_eq!(put["state"], "queued", "{put}");
    }

    /// Withdraws a contact as abandoned.
    pub fn withdraw(&self, contact: &str) {
        let request = format!("DELETE /v1/contacts/{contact}");
        let status = self.gateway.ask(&self.key, &request, "", "").status;
        assert!((200..300).contains(&status), "{status}");
    }

    /// Returns an agent's state, its start time and the agent's contacts.
    pub fn agent(&self, agent: &str) -> Value {
        self.known(&format!("agents/{agent}"))
    }

    fn known(&self, what: &str) -> Value {
        let mut known = self.get(what);
        known["as_of"] = Value::Null;
        known
    }

    /// Waits until a resource, such as `agents/anna` or `contacts/invoice`, satisfies `is_so`.
    pub fn until_known(&self, what: &str, is_so: impl Fn(&Value) -> bool) {
        let begun = Instant::now();
        loop {
            let known = self.known(what);
            if is_so(&known) {
                return;
            }
            assert!(begun.elapsed() < PATIENCE, "{what} is {known}");
            thread::sleep(Duration::from_millis(100));
        }
    }

    /// Fetches an API resource, such as `queues/billing`.
    pub fn get(&self, path: &str) -> Value {
        self.gateway.ask(&self.key, &format!("GET /v1/{path}"), "", "").json()
    }
}

//! The administration endpoints, called with users' sessions through a gateway.

use std::collections::BTreeSet;

use serde_json::{Value, json};
use test_support::ClusterPermit;

use super::fixture::WebFixture;
use super::pbx::MockPbx;
use crate::http::{HttpResponse, send};
use crate::interop::api_contract::ResponseLog;
use crate::receiver::start_receiver;
use crate::world::{TEST_TIMEOUT, json as parsed};

const PASSWORD: &str = "four words nobody combines";
const ANNA: &str = "/v1/admin/accounts/anna";

/// A signed-in user, as the gateway sees a browser.
pub struct Session<'a> {
    centre: &'a WebFixture,
    cookie: String,
    responses: ResponseLog,
}

impl<'a> Session<'a> {
    pub fn of(centre: &'a WebFixture, user: &str) -> Self {
        let link = centre.world.must_run(&["identity", "invite", user]);
        Self::accept(centre, link.trim()).expect("the invitation is valid")
    }

    /// Accepts an invitation. Returns `None` if it is rejected.
    fn accept(centre: &'a WebFixture, link: &str) -> Option<Self> {
        let invitation = link.strip_prefix("/#welcome=").expect("an invitation link");
        let body = json!({ "invitation": invitation, "password": PASSWORD });
        let anonymous = Self { centre, cookie: String::new(), responses: ResponseLog::default() };
        let response = anonymous.send("POST /seat/welcome", "", &body);
        let (cookie, _) = response.headers.get("set-cookie")?.split_once(';')?;
        Some(Self { cookie: cookie.to_owned(), ..anonymous })
    }

    pub fn send(&self, request: &str, headers: &str, body: &Value) -> HttpResponse {
        let (gateway, cookie) = (&self.centre.gateway, &self.cookie);
        let origin = &gateway.web_app_url;
        let headers = format!(
            "Origin: {origin}\r\nContent-Type: application/json\r\nCookie: {cookie}\r\n{headers}"
        );
        let body = if body.is_null() { String::new() } else { body.to_string() };
        send(&gateway.address, request, &headers, &body)
    }

    #[track_caller]
    pub fn expect(&self, status: u16, request: &str, body: &Value) -> Value {
        let response = self.send(request, "", body);
        let (actual, body) = (response.status, self.responses.record(request, response));
        assert_eq!(actual, status, "{request}: {body}");
        body
    }

    #[track_caller]
    pub fn get(&self, path: &str) -> Value {
        self.expect(200, &format!("GET {path}"), &Value::Null)
    }

    #[track_caller]
    pub fn post(&self, status: u16, path: &str, body: &Value) -> Value {
        self.expect(status, &format!("POST {path}"), body)
    }

    fn revision(&self, principal: &str) -> Value {
        self.get(&format!("/v1/admin/accounts/{principal}"))["revision"].take()
    }

    fn audit(&self, query: &str) -> Vec<Value> {
        self.get(&format!("/v1/admin/audit?{query}"))["entries"].as_array().expect("a list").clone()
    }

    pub fn is_signed_in(&self) -> bool {
        // A linearizable read shows a revocation at once.
        self.send("GET /v1/admin/accounts", "", &Value::Null).status != 401
    }
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_else(|| panic!("{value} is not a string"))
}

#[test]
fn account_is_invited_reset_deactivated_and_reactivated() {
    let _turn = ClusterPermit::acquire_idle();
    let centre = WebFixture::isolated("admin-accounts");
    let admin = Session::of(&centre, "zinaida");
    let invite = |reset: bool, status| {
        let body = json!({ "reset": reset, "revision": admin.revision("anna"), "reason": "new" });
        admin.post(status, &format!("{ANNA}/invite"), &body)
    };
    let first = invite(false, 201);
    assert!(admin.get(ANNA)["invited_until"].is_string());
    let anna = Session::accept(&centre, text(&first["link"])).expect("valid");
    let account = admin.get(ANNA);
    assert_eq!((&account["roles"], &account["sessions"]), (&json!(["agent"]), &json!(1)));

    let second = invite(true, 201);
    assert!(!anna.is_signed_in() && admin.get(ANNA)["password_set_at"].is_null());
    let anna = Session::accept(&centre, text(&second["link"])).expect("valid");

    let stale = json!({ "revision": account["revision"], "reason": "on leave" });
    let current = || json!({ "revision": admin.revision("anna"), "reason": "on leave" });
    for action in ["invite", "deactivate", "reactivate"] {
        assert_eq!(admin.post(409, &format!("{ANNA}/{action}"), &stale)["code"], "stale-revision");
    }
    assert!(anna.is_signed_in());
    admin.post(200, &format!("{ANNA}/deactivate"), &current());
    assert!(!anna.is_signed_in());
    assert_eq!(admin.get(ANNA)["deactivated"], true);
    assert!(text(&invite(false, 403)["detail"]).contains("revoked"));

    admin.post(200, &format!("{ANNA}/reactivate"), &current());
    let account = admin.get(ANNA);
    assert_eq!((&account["deactivated"], &account["certificates"]), (&json!(false), &json!(0)));
    assert!(Session::accept(&centre, text(&second["link"])).is_none(), "old links stay invalid");
    assert!(Session::accept(&centre, text(&invite(false, 201)["link"])).is_some());

    admin.post(400, "/v1/admin/accounts/zinaida/deactivate", &stale);
    admin.post(400, &format!("{ANNA}/invite"), &json!({ "revision": "", "reason": " " }));
    admin.post(404, "/v1/admin/accounts/nobody/invite", &stale);
    let revocations = admin.audit("subject=anna&text=revoke");
    assert_eq!(revocations[0]["principal"], "zinaida");
    assert_eq!(revocations[0]["reason"], "on leave");

    let page = admin.get("/v1/admin/accounts?limit=2");
    let rest =
        admin.get(&format!("/v1/admin/accounts?limit=1000&cursor={}", text(&page["next_cursor"])));
    assert!(text(&rest["accounts"][0]["principal"]) > text(&page["accounts"][1]["principal"]));
    assert!(rest["next_cursor"].is_null());
}

#[test]
fn nodes_reject_administration_by_other_roles() {
    let _turn = ClusterPermit::acquire_idle();
    const SSH_KEY: &str = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAAXk=";
    let centre = WebFixture::isolated("admin-roles");
    let admin = Session::of(&centre, "zinaida");
    let crm = admin.get("/v1/admin/accounts/crm");
    let (key, revision) = (&crm["api_keys"][0]["id"], &crm["revision"]);
    let change = json!({ "revision": revision, "reason": "test" });
    centre.world.must_run(&["config", "owner", "web", "--all", "--yes"]);
    let url = format!("http://{}/hook", start_receiver().0);
    let hook = json!({ "url": url, "addresses": ["127.0.0.1"], "reason": "test" });
    let entry = json!({ "id": "extra", "roles": ["admin"] });
    let edit = json!({ "kind": "principal", "id": "extra", "revision": 0, "entry": entry });
    let requests = [
        ("accounts/crm/invite", &change),
        ("accounts/crm/deactivate", &change),
        ("accounts/crm/reactivate", &change),
        ("accounts/crm/keys", &json!({ "name": "test", "revision": revision, "reason": "test" })),
        ("accounts/crm/revoke-key", &json!({ "id": key, "revision": revision, "reason": "test" })),
        (
            "accounts/crm/ssh-keys",
            &json!({ "key": SSH_KEY, "revision": revision, "reason": "test" }),
        ),
        ("wallboard-keys", &json!({ "name": "test", "reason": "test" })),
        ("webhooks/crm", &hook),
        ("webhooks/crm/remove", &json!({ "revision": 0, "reason": "test" })),
        ("erasures", &json!({ "customer": "+380441234567", "revision": 0, "reason": "test" })),
        ("backups/secret", &json!({ "secret": "test", "revision": 0, "reason": "test" })),
        ("backups/abandon", &json!({ "destination": "/mnt/old", "reason": "test" })),
        ("backups/test", &json!({})),
        ("recovery-key", &json!({})),
        ("recovery-key/confirm", &json!({ "fingerprint": "0" })),
    ];
    // A supervisor, an operator, a viewer and an agent.
    for user in ["olena", "bohdan", "halyna", "anna"] {
        let session = Session::of(&centre, user);
        for (path, body) in &requests {
            session.post(403, &format!("/v1/admin/{path}"), body);
        }
        session.expect(403, "GET /v1/admin/erasures", &Value::Null);
        let status = if user == "anna" { 403 } else { 200 };
        for path in ["admin/audit", "admin/backups", "config", "config/export"] {
            session.expect(status, &format!("GET /v1/{path}"), &Value::Null);
        }
        session.post(403, "/v1/config/apply", &json!({ "edits": [edit] }));
        session.post(403, "/v1/config/owner", &json!({ "kind": "queue", "owner": "file" }));
    }
}

#[test]
fn keys_and_webhook_secrets_are_shown_once() {
    let _turn = ClusterPermit::acquire_idle();
    let centre = WebFixture::isolated("admin-keys");
    let admin = Session::of(&centre, "zinaida");
    let status_with = |key: &Value, path| {
        centre.gateway.request(text(key), &format!("GET {path}"), "", "").status
    };
    let revision = || admin.revision("board");
    let new =
        json!({ "name": "<b>import</b>", "days": 30, "revision": revision(), "reason": "CRM" });
    let create =
        || admin.send("POST /v1/admin/accounts/board/keys", "Idempotency-Key: 1\r\n", &new).json();
    let key = create()["key"].clone();
    assert_eq!(status_with(&key, "/v1/contacts"), 200);
    assert_eq!(create(), json!({ "key": null }), "a retry creates no second key");
    admin.post(409, "/v1/admin/accounts/board/keys", &new);
    let listed = admin.get("/v1/admin/accounts/board")["api_keys"].clone();
    assert_eq!(listed.as_array().map(Vec::len), Some(1));
    assert!(listed[0]["expires_at"].is_string() && !listed.to_string().contains(text(&key)));
    let revoke = || json!({ "id": listed[0]["id"], "revision": revision(), "reason": "leaked" });
    admin.post(200, "/v1/admin/accounts/board/revoke-key", &revoke());
    assert_eq!(status_with(&key, "/v1/contacts"), 401);
    admin.post(404, "/v1/admin/accounts/board/revoke-key", &revoke());
    let forever =
        json!({ "name": "x", "days": u64::MAX, "revision": revision(), "reason": "test" });
    admin.post(422, "/v1/admin/accounts/board/keys", &forever);

    let new = json!({ "name": "Lobby", "reason": "new screen" });
    let wall = admin.post(201, "/v1/admin/wallboard-keys", &new)["key"].clone();
    assert_eq!((status_with(&wall, "/v1/queues"), status_with(&wall, "/v1/contacts")), (200, 403));

    let (receiver, deliveries) = start_receiver();
    let url = format!("http://{receiver}/hook");
    let hook = |revision: u64| json!({ "url": url, "addresses": ["127.0.0.1"], "revision": revision, "reason": "CRM" });
    assert!(
        text(&admin.post(201, "/v1/admin/webhooks/crm", &hook(0))["secret"]).starts_with("whsec_")
    );
    deliveries.recv_timeout(TEST_TIMEOUT).expect("a test event");
    admin.post(409, "/v1/admin/webhooks/crm", &hook(0));
    assert!(admin.post(200, "/v1/admin/webhooks/crm", &hook(1))["secret"].is_null());
    let at = |revision: u64| json!({ "revision": revision, "reason": "unused" });
    admin.post(409, "/v1/admin/webhooks/crm/remove", &at(1));
    admin.post(200, "/v1/admin/webhooks/crm/remove", &at(2));
    let log = json!(admin.audit("limit=1000")).to_string();
    assert!(!log.contains("whsec_") && !log.contains(text(&key)), "{log}");
}

#[test]
fn flows_scripts_cards_and_policies_can_be_undone() {
    const OBJECTS: &str = "
        [[flow]]
        id = 'undone'
        name = 'Main'
        step = [{ id = 'end', hang_up = true }]
        [[script]]
        id = 'undone'
        name = 'Greeting'
        step = [{ id = 'greet', say = 'Hello', end = 'greeted' }]
        [[score_card]]
        id = 'undone'
        name = 'Calls'
        item = [{ id = 'polite', name = 'Polite' }]
        [[quality_policy]]
        queue = 'letters'
        card = 'undone'";
    let _turn = ClusterPermit::acquire_idle();
    let centre = WebFixture::isolated("admin-undo-objects");
    let lead = Session::of(&centre, "olena");
    let export = || centre.world.must_run(&["config", "export"]);
    let before = export();
    let file = concat!(env!("CARGO_TARGET_TMPDIR"), "/undone-objects.toml");
    std::fs::write(file, format!("{before}{OBJECTS}")).expect("writable");
    centre.world.must_run(&["apply", "-f", file, "--reason", "rollout", "--yes"]);
    let after = export();
    assert_ne!(after, before);

    for entry in lead.audit("text=rollout") {
        let path = format!("/v1/admin/audit/{}/undo", text(&entry["action"]));
        let undo = json!({ "at": entry["at"], "steps": 1, "reason": "rollback" });
        assert_eq!(lead.post(200, &path, &undo), json!({ "undone": 1, "rejections": [] }));
    }
    assert_eq!(export(), before);

    for entry in lead.audit("text=rollback") {
        centre.world.must_run(&["audit", "undo", text(&entry["action"]), "--yes"]);
    }
    assert_eq!(export(), after);
}

#[test]
fn audit_log_pages_backwards_and_undo_keeps_later_changes() {
    let _turn = ClusterPermit::acquire_idle();
    let centre = WebFixture::isolated("admin-audit");
    let (lead, viewer) = (Session::of(&centre, "olena"), Session::of(&centre, "halyna"));
    let run = |line: &str| centre.world.must_run(&line.split(' ').collect::<Vec<_>>());
    run("agent move anna ihor borys --to letters --for 1h --reason rush --yes");
    run("agent move borys --to tours --for 2h --reason later --yes");

    let moves = lead.audit("text=RUSH&category=change");
    assert_eq!(moves.len(), 3);
    assert!(moves.iter().all(|it| it["undoable"] == true && it["action"] == moves[0]["action"]));
    assert!(moves[0]["changes"].to_string().contains("letters"), "{}", moves[0]);
    let (path, at) =
        (format!("/v1/admin/audit/{}/undo", text(&moves[0]["action"])), &moves[0]["at"]);
    let plan = lead.get(&format!("{path}?at={}", text(at)));
    let steps = plan["steps"].as_array().expect("a list");
    let skipped: Vec<_> = steps.iter().filter(|step| step["changed_by"].is_string()).collect();
    assert_eq!((steps.len(), skipped.len(), text(&skipped[0]["subject"])), (3, 1, "borys"));

    let undo = |steps: usize| json!({ "at": at, "steps": steps, "reason": "mistake" });
    lead.post(409, &path, &undo(3));
    viewer.post(403, &path, &undo(2));
    for _retry in 0..2 {
        let request = format!("POST {path}");
        let response = lead.send(&request, "Idempotency-Key: 1\r\n", &undo(2));
        let done = lead.responses.record(&request, response);
        assert_eq!(done, json!({ "undone": 2, "rejections": [] }));
    }
    lead.post(409, &path, &undo(2));
    let moved = ["anna", "ihor", "borys"]
        .map(|agent| lead.get(&format!("/v1/agents/{agent}"))["moved"].take());
    assert!(moved[0].is_null() && moved[1].is_null(), "{moved:?}");
    assert!(moved[2]["queues"].get("tours").is_some(), "{moved:?}");
    let undone = lead.audit("principal=olena&text=mistake");
    assert!(undone.len() == 2 && undone[0]["action"] == undone[1]["action"], "{undone:?}");

    // Small pages yield the same entries as the command line, each once.
    let listed = parsed(&run("audit list -o json --linearizable"));
    let listed = listed["acts"].as_array().expect("a list").iter().rev();
    let expected: Vec<_> = listed.map(|it| format!("{}-{}", it["index"], it["ordinal"])).collect();
    let (mut ids, mut query) = (Vec::new(), String::new());
    loop {
        let page = lead.get(&format!("/v1/admin/audit?limit=7{query}"));
        let entries = page["entries"].as_array().expect("a list");
        ids.extend(entries.iter().map(|entry| text(&entry["id"]).to_owned()));
        let Some(next) = page["next_cursor"].as_str() else { break };
        query = format!("&cursor={next}");
    }
    assert_eq!(ids, expected);
    let users: BTreeSet<_> =
        lead.audit("category=sign-in").iter().map(|it| text(&it["principal"]).to_owned()).collect();
    assert_eq!(users, ["halyna", "olena"].map(String::from).into());
    for invalid in ["limit=1001", "category=other", "from=yesterday"] {
        lead.expect(400, &format!("GET /v1/admin/audit?{invalid}"), &Value::Null);
    }
}

#[test]
fn erasure_removes_records_and_is_audited_without_the_number() {
    const NUMBER: &str = "+380441234567";
    let _turn = ClusterPermit::acquire_idle();
    let centre = WebFixture::isolated("admin-erasure");
    let admin = Session::of(&centre, "zinaida");
    centre.enqueue_email("closed", "letters", &json!({ "from": NUMBER }));
    centre.withdraw("closed");
    let mut pbx = MockPbx::start(&centre.world, "telephones");
    pbx.enqueue_call("live", "hotline", NUMBER);
    let preview = |customer: &str| {
        admin.post(200, "/v1/admin/erasures/preview", &json!({ "customer": customer }))
    };
    let plan = preview(NUMBER);
    assert_eq!(plan["recordings_may_remain"], false, "{plan}");
    assert_eq!((&plan["contacts"], &plan["live"]), (&json!(1), &json!(1)), "{plan}");
    assert_eq!(preview("(044) 123-45-67")["similar"], json!([NUMBER]));
    admin.post(400, "/v1/admin/erasures/preview", &json!({ "customer": "9".repeat(129) }));

    let erase = |status, plan: &Value| {
        let body = json!({ "customer": NUMBER, "revision": plan["revision"], "reason": "request" });
        admin.post(status, "/v1/admin/erasures", &body)
    };
    centre.enqueue_email("later", "letters", &json!({ "from": NUMBER }));
    erase(409, &plan);
    erase(200, &preview(NUMBER));
    assert_eq!(preview(NUMBER)["contacts"], 0);
    let list = admin.get("/v1/admin/erasures");
    assert_eq!(list["count"], 4, "one for each form of the number");
    let encrypted =
        proto::erased::parse_encrypted(list["file"].as_str().unwrap()).unwrap().unwrap();
    let key = centre.world.must_run(&["snapshot", "key"]);
    let saved = backup::SavedList::read("list", std::io::Cursor::new(encrypted), &[key.trim()]);
    let printed = centre.world.must_run(&["customer", "erased", "--clear-text"]);
    assert_eq!(saved.unwrap().to_string(), printed);
    assert_eq!(admin.audit("text=customer+erase")[0]["principal"], "zinaida");
    let log = json!(admin.audit("limit=1000")).to_string();
    assert!(!log.contains("441234567"), "{log}");
}

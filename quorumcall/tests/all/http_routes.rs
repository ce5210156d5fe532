//! HTTP API tests: a gateway process in front of a single-node cluster.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;
use std::process::Command;
use std::time::{Duration, Instant};

use acd::roles::Role;
use http_api::{Route, api_routes};
use serde_json::{Value, json};
use test_support::{ClusterPermit, quorumcall_binary};

use crate::http::{Gateway, bootstrap_for_http};
use crate::receiver::start_receiver;
use crate::world::{TEST_TIMEOUT, World, json as parsed, reserve_address};

/// The roles that each HTTP route is expected to require; any one of them suffices. Routes without
/// roles are for signed-in users.
const EXPECTED_ROLES: &str = "
    POST   /v1/callbacks                   ingress gateway
    DELETE /v1/callbacks/{contact}         ingress gateway
    POST   /v1/call-lists                  supervisor admin
    GET    /v1/campaigns                   viewer supervisor operator admin gateway
    POST   /v1/campaigns                   supervisor admin
    GET    /v1/campaigns/{campaign}        viewer supervisor operator admin gateway
    DELETE /v1/campaigns/{campaign}        supervisor admin
    GET    /v1/campaigns/{campaign}/results supervisor admin
    POST   /v1/campaigns/{campaign}/settings supervisor admin
    POST   /v1/campaigns/{campaign}/pause  supervisor admin
    POST   /v1/campaigns/{campaign}/resume supervisor admin
    POST   /v1/campaigns/{campaign}/reset  supervisor admin
    POST   /v1/campaigns/{campaign}/rows   supervisor admin
    POST   /v1/campaigns/{campaign}/end    supervisor admin
    POST   /v1/do-not-call/add             supervisor admin
    POST   /v1/do-not-call/remove          supervisor admin
    POST   /v1/do-not-call/check           supervisor admin ingress
    GET    /v1/do-not-call/lists           viewer supervisor operator admin gateway
    POST   /v1/do-not-call/lists/{list}    supervisor admin
    DELETE /v1/do-not-call/lists/{list}    supervisor admin
    GET    /v1/config                      viewer supervisor operator admin gateway
    GET    /v1/config/export               viewer supervisor operator admin gateway
    POST   /v1/config/plan
    POST   /v1/config/apply
    POST   /v1/config/owner
    POST   /v1/config/centre
    GET    /v1/admin/channels              viewer supervisor operator admin gateway
    POST   /v1/admin/channels/{channel}/secret
    POST   /v1/admin/channels/{channel}/test
    GET    /v1/admin/backups               viewer supervisor operator admin gateway
    POST   /v1/admin/backups/start
    POST   /v1/admin/backups/abandon
    POST   /v1/admin/backups/secret
    POST   /v1/admin/backups/test
    POST   /v1/admin/recovery-key
    POST   /v1/admin/recovery-key/confirm
    GET    /v1/admin/mail-imports
    POST   /v1/admin/mail-imports/{inbox}
    POST   /v1/webhooks/{webhook}/replay   admin
    GET    /v1/admin/nodes                 viewer supervisor operator admin gateway
    POST   /v1/admin/join-tokens
    POST   /v1/admin/sites/{site}/rescue
    POST   /v1/admin/sites/{site}/removal
    GET    /v1/admin/sites/{site}/drain-plan   viewer supervisor operator admin gateway
    POST   /v1/admin/sites/{site}/drain
    POST   /v1/admin/sites/{site}/return
    GET    /v1/admin/setup                 viewer supervisor operator admin
    POST   /v1/config/import
    GET    /v1/contacts                    viewer supervisor operator admin gateway
    POST   /v1/contacts                    ingress gateway
    PUT    /v1/contacts/{contact}          ingress gateway
    GET    /v1/contacts/{contact}          viewer supervisor operator admin gateway
    DELETE /v1/contacts/{contact}          ingress gateway
    PATCH  /v1/contacts/{contact}          ingress gateway
    POST   /v1/contacts/{contact}/annotate ingress gateway
    POST   /v1/contacts/{contact}/survey   ingress gateway
    POST   /v1/contacts/{contact}/discard  ingress gateway
    GET    /v1/customers/{customer}/contacts viewer supervisor operator admin gateway
    GET    /v1/contacts/{contact}/records  viewer supervisor operator admin gateway
    POST   /v1/contacts/{contact}/listen
    POST   /v1/contacts/{contact}/move
    POST   /v1/contacts/{contact}/remove
    POST   /v1/contacts/{contact}/dismiss
    GET    /v1/offers                      viewer supervisor operator admin gateway
    GET    /v1/queues                      viewer supervisor operator admin gateway wallboard
    GET    /v1/queues/{queue}              viewer supervisor operator admin gateway wallboard
    POST   /v1/queues/{queue}/close
    POST   /v1/queues/{queue}/reopen
    GET    /v1/agents                      viewer supervisor operator admin gateway wallboard
    GET    /v1/agents/{agent}              viewer supervisor operator admin gateway
    GET    /v1/agents/{agent}/states       viewer supervisor operator admin gateway
    POST   /v1/agents/{agent}/state
    POST   /v1/agents/{agent}/move
    POST   /v1/agents/{agent}/move-back
    GET    /v1/agents/{agent}/pin
    POST   /v1/agents/{agent}/set-pin
    POST   /v1/agents/{agent}/clear-pin
    GET    /v1/sites                       viewer supervisor operator admin gateway wallboard
    GET    /v1/sites/{site}                viewer supervisor operator admin gateway wallboard
    GET    /v1/reports/queues              viewer supervisor operator admin gateway
    GET    /v1/reports/agents              viewer supervisor operator admin gateway
    GET    /v1/reports/sites               viewer supervisor operator admin gateway
    GET    /v1/reports/dispositions        viewer supervisor operator admin gateway
    GET    /v1/reports/surveys             viewer supervisor operator admin gateway
    GET    /v1/reports/contacts            viewer supervisor operator admin gateway
    GET    /v1/reports/ivr                 viewer supervisor operator admin gateway
    GET    /v1/contacts/{contact}/recordings listener
    GET    /v1/contacts/{contact}/recordings/audio listener
    GET    /v1/contacts/{contact}/recordings/transcript listener
    GET    /v1/transcripts                 listener
    GET    /v1/score-cards                 viewer supervisor operator admin gateway
    POST   /v1/score-cards                 supervisor admin
    DELETE /v1/score-cards/{card}          supervisor admin
    GET    /v1/quality-policies            viewer supervisor operator admin gateway
    POST   /v1/quality-policies            supervisor admin
    DELETE /v1/quality-policies/{queue}    supervisor admin
    GET    /v1/reviews                     viewer supervisor operator admin gateway
    POST   /v1/reviews                     supervisor
    GET    /v1/reviews/{review}            viewer supervisor operator admin gateway
    POST   /v1/reviews/{review}/score      supervisor
    POST   /v1/reviews/{review}/dispute
    POST   /v1/reviews/{review}/resolve    supervisor
    POST   /v1/reviews/{review}/close      supervisor
    GET    /v1/reports/quality             viewer supervisor operator admin gateway
    GET    /v1/contacts/{contact}/voicemail listener
    GET    /v1/contacts/{contact}/messages viewer supervisor operator admin gateway
    GET    /v1/contacts/{contact}/original viewer supervisor operator admin gateway
    POST   /v1/contacts/{contact}/release  supervisor
    GET    /v1/contacts/{contact}/earlier-messages   viewer supervisor operator admin gateway
    GET    /v1/conversations               viewer supervisor operator admin gateway
    POST   /v1/conversations/actions       supervisor
    GET    /v1/messages                    viewer supervisor operator admin gateway
    POST   /v1/inboxes/{inbox}/messages    ingress gateway
    GET    /v1/inboxes/{inbox}/outbox      ingress gateway
    GET    /v1/inboxes/{inbox}/attachment  ingress gateway
    POST   /v1/inboxes/{inbox}/deliveries  ingress gateway
    POST   /v1/inboxes/{inbox}/lease       ingress gateway
    GET    /v1/curves                      viewer supervisor operator admin gateway wallboard
    GET    /v1/events                      viewer supervisor operator admin gateway
    GET    /v1/services                    viewer supervisor operator admin gateway
    GET    /v1/announcements               viewer supervisor operator admin gateway
    POST   /v1/announcements               supervisor
    DELETE /v1/announcements/{announcement} supervisor
    GET    /v1/prompts                     viewer supervisor operator admin gateway
    GET    /v1/prompts/{prompt}/audio      viewer supervisor operator admin gateway
    POST   /v1/prompts/{prompt}/audio      supervisor admin
    DELETE /v1/prompts/{prompt}            supervisor admin
    POST   /v1/emergency-message           supervisor operator admin
    GET    /v1/rebalancing                 viewer supervisor operator admin gateway
    POST   /v1/rebalancing/preview         viewer supervisor operator admin gateway
    GET    /v1/resilience                  viewer supervisor operator admin gateway
    POST   /v1/queues/{queue}/reroute
    POST   /v1/queues/{queue}/restore-routing
    GET    /v1/staffing-plan               viewer supervisor operator admin gateway
    POST   /v1/what-if                     viewer supervisor operator admin gateway
    GET    /v1/dashboard
    POST   /v1/alarms/{alarm}/acknowledge
    GET    /v1/incidents                   viewer supervisor operator admin gateway
    GET    /v1/incidents/{incident}        viewer supervisor operator admin gateway
    POST   /v1/incidents/{incident}/notes  supervisor operator admin
    GET    /v1/webhooks                    operator admin gateway
    GET    /v1/webhooks/{webhook}          operator admin gateway
    PUT    /v1/webhooks/{webhook}          admin
    DELETE /v1/webhooks/{webhook}          admin
    GET    /v1/admin/accounts
    GET    /v1/admin/accounts/{principal}
    POST   /v1/admin/accounts/{principal}/invite
    POST   /v1/admin/accounts/{principal}/deactivate
    POST   /v1/admin/accounts/{principal}/reactivate
    POST   /v1/admin/accounts/{principal}/unbind
    POST   /v1/admin/accounts/{principal}/keys
    POST   /v1/admin/accounts/{principal}/revoke-key
    POST   /v1/admin/accounts/{principal}/ssh-keys
    POST   /v1/admin/accounts/{principal}/revoke-ssh-key
    POST   /v1/admin/wallboard-keys
    POST   /v1/admin/webhooks/{webhook}
    POST   /v1/admin/webhooks/{webhook}/remove
    GET    /v1/admin/audit                 viewer supervisor operator admin
    GET    /v1/admin/audit/{action}/undo
    POST   /v1/admin/audit/{action}/undo
    POST   /v1/admin/customer-exports
    GET    /v1/admin/erasures
    POST   /v1/admin/erasures
    POST   /v1/admin/erasures/preview
";

/// Objects exposed by both the CLI's `-o json` and the HTTP API, with the field names that appear
/// in only one of the two.
///
/// These names date from release 5d74c742 and clients depend on them. New fields have the same name
/// in both, so the lists must never grow.
const DIFFERING_FIELDS: [(&str, &str, &str); 4] = [
    (
        "queue",
        "support",
        "channels closed_until closed_until_ms connected expected_wait expected_wait_ms id \
         longest_wait_ms metrics oldest_wait_ms outgoing queue service_level when_closed \
         with_agents",
    ),
    (
        "agent",
        "anna",
        "agent alone closed_media contacts doing doing_since_ms id metrics node outgoing pending \
         phone presence reason_kind set_by since since_ms state usual_queues work",
    ),
    (
        "site",
        "kyiv",
        "agents_by_state busy_agents carried_by drain engaged id leader_priority lost_since \
         metrics nodes occupancy returns_ms revision silent site unreachable with_agents",
    ),
    (
        "contact",
        "t-1",
        "agent arrived_at arrived_ms attributes contact effective_ms entered_queue_ms \
         failed_offers id ingress muted notes orphaned put_in_by seq stage state step transfers \
         waited_ms waits_as with",
    ),
];

fn create_api_key(world: &World, principal: &str, name: &str) -> String {
    world.must_run(&["identity", "key", "add", principal, "--name", name]).trim().to_owned()
}

/// Checks that the CLI and the HTTP API report the same fields, except for those in
/// `DIFFERING_FIELDS`.
fn check_field_names(world: &World, gateway: &Gateway, api_key: &str) {
    for (thing, id, apart) in DIFFERING_FIELDS {
        let listed = parsed(&world.must_run(&[thing, "list", "-o", "json"]));
        let shown = gateway.request(api_key, &format!("GET /v1/{thing}s/{id}"), "", "").json();
        let names = |object: &Value| -> BTreeSet<String> {
            let object =
                object.as_object().unwrap_or_else(|| panic!("no {thing}: {listed} {shown}"));
            object
                .keys()
                .filter(|name| !["as_of", "last_event_id"].contains(&name.as_str()))
                .cloned()
                .collect()
        };
        let (listed, shown) = (names(&listed[format!("{thing}s")][0]), names(&shown));
        let differ: Vec<_> = listed.symmetric_difference(&shown).map(String::as_str).collect();
        assert_eq!(differ.join(" "), apart, "{thing}");
    }
}

#[test]
fn gateway_rejects_unknown_site() {
    let _turn = ClusterPermit::acquire_idle();
    let world = bootstrap_for_http("unknown-site", "");
    // Windows PowerShell writes UTF-16 with a byte-order mark.
    let save = |path: &Path, text: &str| {
        let units =
            format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<_>>();
        fs::write(path, units).expect("writable");
    };
    let (identity, config) = (world.data_path("gateway.identity"), world.data_path("gateway.toml"));
    world.must_run(&["identity", "issue", "web-kyiv", "--out", &identity.display().to_string()]);
    save(&identity, &fs::read_to_string(&identity).expect("an identity"));
    let listen = reserve_address();
    save(
        &config,
        &format!("identity = \"gateway.identity\"\nsite = \"kiev\"\n[http]\nlisten = \"{listen}\""),
    );
    // A gateway that accepted the site would run forever.
    let ended = Command::new("timeout")
        .args(["120", quorumcall_binary(), "gateway", "run", "--config"])
        .arg(config)
        .output()
        .expect("the process starts");
    let stderr = String::from_utf8_lossy(&ended.stderr);
    assert_eq!(ended.status.code(), Some(2), "{stderr}");
    assert!(stderr.contains("site kiev does not exist") && stderr.contains("kyiv"), "{stderr}");
}

#[test]
fn client_enqueues_and_follows_contact_until_key_is_revoked() {
    let _turn = ClusterPermit::acquire_idle();
    let anna = "[[agent]]\nid = \"anna\"\nname = \"Anna\"\nhome_site = \"kyiv\"\nqueues = { support = 1 }\n";
    let world = bootstrap_for_http("http", anna);
    let gateway = Gateway::start(&world);
    let key = create_api_key(&world, "crm", "import");
    let mail =
        json!({ "queue": "support", "channel": "email", "attributes": { "from": "\"<b>\r\n" } });
    let mail = mail.to_string();

    let put = gateway.request(&key, "PUT /v1/contacts/t-1", "", &mail);
    assert_eq!(put.status, 200);
    let first = put.json();
    assert_eq!(first["state"], "queued");
    let again = gateway.request(&key, "PUT /v1/contacts/t-1", "", &mail);
    assert_eq!((again.status, again.json()), (200, first), "a retry gets the same response");
    let other = gateway.request(&key, "PUT /v1/contacts/t-1", "", &mail.replace("<b>", "<i>"));
    assert_eq!((other.status, &other.json()["code"]), (409, &json!("contact-id-reused")));
    let contact = gateway.request(&key, "GET /v1/contacts/t-1", "", "").json();
    assert_eq!(contact["attributes"]["from"], "\"<b>\r\n", "text is preserved verbatim");
    check_field_names(&world, &gateway, &key);

    // Events are streamed, including those that occurred while no client was connected.
    let mut events = gateway.request(&key, "GET /v1/events?about=contact", "", "");
    assert_eq!(events.headers["content-type"], "text/event-stream");
    let once = "Idempotency-Key: \"mail-2\"\r\n";
    let added = gateway.request(&key, "POST /v1/contacts", once, &mail);
    assert_eq!(added.status, 201);
    let id = added.headers["location"].trim_start_matches("/v1/contacts/").to_owned();
    let (event, place) = events.next_contact_event(&id).expect("the event is delivered");
    assert_eq!(event["type"], "quorumcall.contact.enqueued");
    drop(events);
    let repeat = gateway.request(&key, "POST /v1/contacts", once, &mail);
    assert_eq!(repeat.headers["location"], format!("/v1/contacts/{id}"));
    assert_eq!(gateway.request(&key, "DELETE /v1/contacts/t-1", "", "").status, 204);
    let delete = format!("DELETE /v1/contacts/{id}");
    assert_eq!(gateway.request(&key, &delete, "", "").status, 204);
    for (request, once, status) in
        [("PUT /v1/contacts/t-1", "", 200), ("POST /v1/contacts", once, 201)]
    {
        let over = gateway.request(&key, request, once, &mail);
        assert_eq!(over.status, status, "{request}");
        let body = over.json();
        assert_eq!((&body["over"], &body["state"]), (&json!(true), &json!("closed")), "{request}");
    }
    let last = format!("Last-Event-ID: {place}\r\n");
    let mut events = gateway.request(&key, "GET /v1/events", &last, "");
    let (event, _) = events.next_contact_event("t-1").expect("the missed event is delivered");
    assert_eq!(event["type"], "quorumcall.contact.closed");

    let audit_log = world.must_run(&["audit", "list"]);
    assert!(audit_log.contains("key import"), "{audit_log}");
    assert!(!audit_log.contains(&key), "the secret is not logged");
    let listed = parsed(&world.must_run(&["identity", "key", "list", "-o", "json"]));
    world.must_run(&[
        "identity",
        "key",
        "revoke",
        listed["keys"][0]["id"].as_str().expect("a valid ID"),
    ]);
    let refused = gateway.request(&key, "GET /v1/queues", "", "");
    assert_eq!((refused.status, &refused.json()["code"]), (401, &json!("key-not-good")));
    assert!(
        events.next_contact_event("nobody").is_none(),
        "the stream ends when the key is revoked"
    );
}

#[test]
fn webhook_receives_events_from_before_sender_started() {
    let _turn = ClusterPermit::acquire_idle();
    let world = bootstrap_for_http(
        "http-webhooks",
        "[[principal]]\nid = \"hooks\"\nroles = [\"gateway\"]\n",
    );
    // This gateway is read-only.
    let gateway = Gateway::start(&world);
    let key = create_api_key(&world, "crm", "import");
    let (at, events) = start_receiver();
    let url = format!("http://{at}/hook");
    let add = ["webhook", "add", "crm", "--url", &url, "--event", "contact", "--yes"];
    let secret = world.must_run(&[&add[..], &["--allow-address", "127.0.0.1"]].concat());
    assert!(secret.starts_with("whsec_"), "{secret}");
    let mail = json!({ "queue": "support", "channel": "email" }).to_string();
    assert_eq!(gateway.request(&key, "PUT /v1/contacts/t-1", "", &mail).status, 200);
    assert_eq!(gateway.request(&key, "DELETE /v1/contacts/t-1", "", "").status, 204);

    let identity = world.data_path("gateway.identity").display().to_string();
    world.must_run(&["identity", "issue", "hooks", "--replace", "--out", &identity]);
    let _sends = Gateway::serve(&world, "kyiv", &reserve_address(), "");
    let mut kinds: Vec<String> = Vec::new();
    while kinds.last().is_none_or(|kind| kind != "quorumcall.contact.closed") {
        let event = events.recv_timeout(TEST_TIMEOUT).expect("the send succeeds").event();
        if event["subject"] == "t-1" {
            kinds.push(event["type"].as_str().expect("a text").to_owned());
        }
    }
    assert_eq!(kinds[0], "quorumcall.contact.enqueued");
    assert_eq!(world.must_run(&["webhook", "test", "crm"]), "crm accepted the test event\n");
}

#[test]
fn admin_client_registers_webhook_and_reads_delivery_progress() {
    let _turn = ClusterPermit::acquire_idle();
    let more = "[[principal]]\nid = \"setup\"\nroles = [\"admin\"]\n\
                [[principal]]\nid = \"hooks\"\nroles = [\"gateway\"]\n";
    let world = bootstrap_for_http("http-register", more);
    let identity = world.data_path("gateway.identity").display().to_string();
    world.must_run(&["identity", "issue", "hooks", "--out", &identity]);
    let gateway = Gateway::serve(&world, "kyiv", &reserve_address(), "");
    let key = create_api_key(&world, "setup", "set-up");
    let (at, events) = start_receiver();
    let hook = json!({
        "url": format!("http://{at}/hook"),
        "events": ["contact.closed"],
        "addresses": ["127.0.0.1"],
        "reason": "a new CRM",
    });
    let once = "Idempotency-Key: one\r\n";
    let put = |hook: &Value| gateway.request(&key, "PUT /v1/webhooks/crm", once, &hook.to_string());
    let added = put(&hook);
    assert_eq!(added.status, 201);
    let added = added.json();
    let secret = added["secret"].as_str().expect("the secret is shown").to_owned();
    let again = put(&hook).json();
    assert_eq!(
        (&again["revision"], &again["secret"]),
        (&json!(1), &Value::Null),
        "nothing has changed"
    );

    let test = events.recv_timeout(TEST_TIMEOUT).expect("a test event is delivered").event();
    assert_eq!(test["type"], "quorumcall.webhook.test");
    let start = Instant::now();
    let webhook = loop {
        let webhook = gateway.request(&key, "GET /v1/webhooks/crm", "", "").json();
        if webhook["tested"] == true {
            break webhook;
        }
        assert!(start.elapsed() < TEST_TIMEOUT, "{webhook}");
        std::thread::sleep(Duration::from_millis(50));
    };
    assert_eq!((&webhook["test_failure"], &webhook["failure"]), (&Value::Null, &Value::Null));
    assert!(webhook["cursor"].as_str().is_some_and(|cursor| cursor.contains('-')), "{webhook}");
    let listed = gateway.request(&key, "GET /v1/webhooks", "", "").json();
    assert_eq!(listed["webhooks"][0]["url"], hook["url"]);
    assert!(!format!("{webhook}{listed}").contains(&secret), "the secret is not shown again");

    let unreachable_hook = json!({ "url": "http://127.0.0.1:9/hook", "queues": ["nowhere"] });
    let refused = put(&unreachable_hook);
    assert_eq!((refused.status, &refused.json()["code"]), (422, &json!("unknown")));
    let delete = |name: &str| {
        let request = format!("DELETE /v1/webhooks/{name}?reason=an+old+CRM");
        gateway.request(&key, &request, "", "").status
    };
    assert_eq!((delete("crm"), delete("crm")), (204, 404));
    let audit_log = world.must_run(&["audit", "list"]);
    assert!(audit_log.contains("a new CRM") && audit_log.contains("an old CRM"), "{audit_log}");
    assert!(audit_log.contains("key set-up from 127.0.0.1 by hooks from 127.0.0.1"), "{audit_log}");
    assert!(!audit_log.contains(&secret), "{audit_log}");
}

#[test]
fn reports_add_up_and_drill_down_to_contacts() {
    const IDS: [&str; 3] = ["r-1", "r-2", "r-3"];

    let _turn = ClusterPermit::acquire_idle();
    let world = bootstrap_for_http("http-reports", "");
    let gateway = Gateway::start(&world);
    let key = create_api_key(&world, "crm", "reports");
    let mail = json!({ "queue": "support", "channel": "email" }).to_string();
    let arrived = IDS.map(|id| {
        let put = gateway.request(&key, &format!("PUT /v1/contacts/{id}"), "", &mail).json();
        put["arrived_at"].as_str().expect("a time").to_owned()
    });
    for id in IDS {
        let withdrawn = gateway.request(&key, &format!("DELETE /v1/contacts/{id}"), "", "");
        assert_eq!(withdrawn.status, 204);
    }
    let get = |what: &str| gateway.request(&key, &format!("GET /v1/reports/{what}"), "", "");

    let from = &arrived[0];
    for (what, id) in [("queues", "support"), ("sites", "kyiv")] {
        for by in ["", "&by=15m", "&by=day"] {
            let report = get(&format!("{what}?from={from}{by}")).json();
            let rows = report["rows"].as_array().expect("rows");
            assert!(!rows.is_empty() && rows.iter().all(|row| row["id"] == id), "{report}");
            for counter in ["offered", "abandoned"] {
                let counted = rows.iter().map(|row| row["contacts"][counter].as_u64());
                assert_eq!(counted.sum::<Option<u64>>(), Some(3), "{what}{by}: {report}");
            }
        }
    }
    assert_eq!(get("agents").status, 200, "the report defaults to today");
    let compared = get(&format!("queues?from={from}&compare_days=7")).json();
    let repeats = get(&format!("queues?from={from}&repeat_days=7")).json();
    let end = |report: &Value| report["period"]["to_ms"].as_u64().expect("a time");
    assert!(end(&compared) < end(&repeats), "a comparison omits the running interval: {compared}");
    let row = &repeats["rows"][0];
    assert_eq!((&row["contacts"]["offered"], &row["earlier"]), (&json!(3), &Value::Null), "{row}");
    assert_eq!(row["repeats"]["repeats"], 0, "no earlier contact was answered: {row}");

    let abandoned = format!("contacts?from={from}&queue=support&outcome=abandoned&limit=2");
    let first = get(&abandoned).json();
    let next = first["next"].as_str().expect("there is a next page");
    let second = get(&format!("{abandoned}&after={next}")).json();
    let pages = [&first, &second].map(|page| page["contacts"].as_array().expect("a list"));
    let listed: Vec<_> = pages.into_iter().flatten().map(|listed| &listed["contact"]).collect();
    assert_eq!(listed, IDS);
    let counted = get(&format!("contacts?from={from}&site=kyiv&counted_as=abandoned")).json();
    assert_eq!(counted["contacts"].as_array().map(Vec::len), Some(3), "{counted}");
    let handled = get(&format!("contacts?from={from}&outcome=handled")).json();
    assert_eq!(handled["contacts"], json!([]));

    for (invalid, parameter) in [
        ("queues?from=yesterday", "from"),
        ("agents?to=2026-13-01", "to"),
        ("sites?by=20m", "by"),
        ("sites?compare_days=401", "compare_days"),
        ("queues?repeat_days=32", "repeat_days"),
        ("contacts?queue=two+words", "queue"),
        ("contacts?outcome=forgotten", "outcome"),
        ("contacts?counted_as=forgotten", "counted_as"),
        ("contacts?after=here", "after"),
        ("contacts?limit=1001", "limit"),
    ] {
        let refused = get(invalid);
        assert_eq!(refused.status, 400, "{invalid}");
        let problem = refused.json();
        let detail = problem["detail"].as_str().expect("words");
        assert!(detail.contains(&format!("{parameter:?}")), "{invalid}: {detail}");
    }
}

#[test]
fn every_route_admits_only_its_intended_roles() {
    let _turn = ClusterPermit::acquire_idle();
    // The agent role comes from the roster, and the node role from membership.
    let roles = Role::ALL.iter().filter(|role| !matches!(role, Role::Agent | Role::Node));
    let roles: Vec<_> = roles.map(|role| role.word()).collect();
    let principals = roles.iter().map(|role| {
        format!("[[principal]]\nid = \"only-{role}\"\nroles = [\"{role}\"]\nsite = \"kyiv\"\n")
    });
    let world = bootstrap_for_http("http-roles", &principals.collect::<String>());
    let gateway = Gateway::start(&world);
    let keys: Vec<_> = roles
        .iter()
        .map(|role| (*role, create_api_key(&world, &format!("only-{role}"), "test")))
        .collect();
    let expected: BTreeMap<_, Vec<_>> = EXPECTED_ROLES
        .lines()
        .filter_map(|line| {
            let mut words = line.split_whitespace();
            Some(((words.next()?, words.next()?), words.collect()))
        })
        .collect();
    let mut request_count = 0;
    for Route { method, path, node_method, .. } in &api_routes() {
        if node_method.is_none() {
            continue;
        }
        request_count += 1;
        let needed = expected.get(&(*method, *path));
        let needed = needed.unwrap_or_else(|| panic!("{method} {path} has no permitted role"));
        for (role, key) in &keys {
            let path = path.replace("{incident}", "1").replace("{review}", "1");
            let path = path.replace('{', "").replace('}', &format!("-{role}"));
            let path = path.replace("/attachment", &format!("/attachment?asset={:064}&size=1", 0));
            let once = format!("Idempotency-Key: {role}\r\n");
            let body = match *method {
                // No gateway delivers to this URL.
                "PUT" if path.contains("webhook") => r#"{"url":"http://127.0.0.1:9/hook"}"#,
                "POST" if path.contains("announcement") => {
                    r#"{"audience":{"site":"kyiv"},"text":"Hello"}"#
                }
                "POST" if path == "/v1/campaigns" => {
                    r#"{"id":"a","list":[],"settings":{"queue":"support","caller_id":"100",
                        "time_zone":"UTC","ends_at":"2000-01-01T00:00:00Z"}}"#
                }
                "POST" if path.ends_with("/settings") => r#"{"settings":{}}"#,
                "POST" if path.ends_with("/messages") => {
                    r#"{"thread":"1","id":"1","text":"Hello","queue":"support"}"#
                }
                "POST" if path.ends_with("/deliveries") => r#"{"contact":"c","seq":1}"#,
                "POST" if path == "/v1/conversations/actions" => {
                    r#"{"action":"close","contacts":["c"]}"#
                }
                "POST" if path.ends_with("/lease") => r#"{"holder":"a"}"#,
                "POST" if path == "/v1/score-cards" => {
                    r#"{"id":"a","name":"A","items":[{"id":"a","name":"A","weight":1}]}"#
                }
                "POST" if path == "/v1/quality-policies" => r#"{"queue":"support"}"#,
                "POST" if path == "/v1/reviews" => r#"{"contact":"c"}"#,
                "POST" if path == "/v1/reviews/1/score" => r#"{"answers":[]}"#,
                "POST" if path == "/v1/reviews/1/close" => "{}",
                "POST" if path.starts_with("/v1/reviews/") => r#"{"item":"a"}"#,
                "PATCH" => "{}",
                "POST" if path.ends_with("/replay") => "{}",
                "POST" if path.ends_with("/annotate") || path.ends_with("/survey") => "{}",
                "POST" if path.ends_with("/reset") => r#"{"result":"busy"}"#,
                "POST" if path.contains("campaign") => "{}",
                "POST" if path.contains("callback") => r#"{"number":"12","queue":"support"}"#,
                "POST" if path.contains("do-not-call") => r#"{"number":"+380670000001"}"#,
                "POST" if path.contains("emergency") => r#"{"on":false}"#,
                "POST" if path.contains("incident") => r#"{"text":"Hello"}"#,
                "POST" if path.contains("rebalancing") => r#"{"action":"widen","queue":"support"}"#,
                "POST" if path.contains("what-if") => r#"{"date":"2000-01-01"}"#,
                "PUT" | "POST" => r#"{"queue":"support","channel":"email"}"#,
                _ => "",
            };
            let answer = gateway.request(key, &format!("{method} {path}"), &once, body);
            assert_ne!(answer.status, 401, "{method} {path}");
            assert_eq!(answer.status != 403, needed.contains(role), "{method} {path} for {role}");
        }
    }
    assert_eq!(request_count, expected.len(), "a rule matches no route");
}

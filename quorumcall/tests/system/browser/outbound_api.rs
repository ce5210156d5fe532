//! Callbacks, campaigns and the do-not-call list over HTTP.

use std::io::Read;

use jiff::{SignedDuration, Timestamp};
use serde_json::{Value, json};
use test_support::ClusterPermit;

use super::admin_api::Session;
use super::fixture::WebFixture;
use super::pbx::MockPbx;
use crate::http::HttpResponse;

const NUMBER: &str = "+380670000001";

/// An API client with one principal's key.
pub(super) struct Api<'a> {
    centre: &'a WebFixture,
    key: String,
}

impl<'a> Api<'a> {
    pub(super) fn of(centre: &'a WebFixture, principal: &str) -> Self {
        let key = centre.world.must_run(&["identity", "key", "add", principal, "--name", "calls"]);
        Self { centre, key: key.trim().to_owned() }
    }

    fn send(&self, request: &str, idempotency_key: &str, body: &str) -> HttpResponse {
        let header = format!("Idempotency-Key: {idempotency_key}\r\n");
        self.centre.gateway.request(&self.key, request, &header, body)
    }

    #[track_caller]
    pub(super) fn expect_once(
        &self,
        status: u16,
        request: &str,
        idempotency_key: &str,
        body: impl ToString,
    ) -> Value {
        let response = self.send(request, idempotency_key, &body.to_string());
        let (actual, body) = (response.status, response.json());
        assert_eq!(actual, status, "{request}: {body}");
        body
    }

    #[track_caller]
    pub(super) fn expect(&self, status: u16, request: &str, body: impl ToString) -> Value {
        self.expect_once(status, request, "", body)
    }
}

fn tomorrow() -> String {
    (Timestamp::now() + SignedDuration::from_hours(24)).to_string()
}

#[test]
fn callback_is_idempotent_screened_and_cancelled_by_its_requester() {
    let _turn = ClusterPermit::acquire_idle();
    let centre = WebFixture::isolated("http-callbacks");
    let [crm, other, olena] = ["crm", "switchboard", "olena"].map(|id| Api::of(&centre, id));
    let request =
        |status, key, body: &Value| crm.expect_once(status, "POST /v1/callbacks", key, body);
    let body = json!({ "number": "+380 67 000-00-01", "queue": "hotline", "at": tomorrow(), "language": "UK" });
    assert_eq!(request(409, "a", &body)["code"], "no-connector");
    let _pbx = MockPbx::start(&centre.world, "exchange");
    assert_eq!(request(400, "", &body)["code"], "idempotency-key-missing");
    let created = request(201, "a", &body);
    assert_eq!(request(201, "a", &body), created);
    assert_eq!(request(409, "b", &body)["code"], "callback-pending");
    assert_eq!(
        request(422, "c", &json!({ "number": "12", "queue": "hotline" }))["code"],
        "incomplete-number"
    );

    let id = created["contact"].as_str().expect("an id");
    let contact = centre.get(&format!("contacts/{id}"));
    let attributes = &contact["attributes"];
    assert_eq!(
        [&contact["state"], &attributes["callback"], &attributes["language"]],
        ["scheduled", NUMBER, "uk"]
    );
    let cancel = format!("DELETE /v1/callbacks/{id}");
    assert!(matches!(other.send(&cancel, "", "").status, 403 | 409));
    crm.expect(204, &cancel, "");
    crm.expect(204, &cancel, "");
    crm.expect(404, "DELETE /v1/callbacks/unknown", "");

    let number = json!({ "number": NUMBER });
    Session::of(&centre, "lev").post(403, "/v1/do-not-call/add", &number);
    let (import, file) = ("POST /v1/do-not-call/lists/registry", format!("phone\n{NUMBER}\n12\n"));
    let check = || crm.expect(200, "POST /v1/do-not-call/check", &number);
    assert_eq!(olena.expect(200, &format!("{import}?dry_run=true"), &file)["unusable"], 1);
    assert_eq!(check()["listed"], false);
    olena.expect(422, import, &file);
    let skipping = format!("{import}?skip_invalid=true");
    assert_eq!(olena.expect(200, &skipping, &file)["rows"], 1);
    olena.expect(200, &skipping, "phone\n+380631234567\n12\n");
    olena.expect(422, import, "phone\n12\n");
    assert_eq!(check()["list"], "registry");
    assert_eq!(request(409, "d", &body)["code"], "do-not-call");
    olena.expect(200, "POST /v1/do-not-call/remove", &number);
    olena.expect(200, "POST /v1/do-not-call/add", json!({ "number": NUMBER, "marketing": true }));
    olena.expect(200, "POST /v1/do-not-call/lists/tps?marketing=true", format!("phone\n{NUMBER}"));
    assert_eq!([&check()["listed"], &check()["marketing"]], [true, true]);
    request(201, "d", &body);
}

#[test]
fn campaign_with_several_parts_is_created_changed_exported_and_deleted() {
    let _turn = ClusterPermit::acquire_idle();
    let centre = WebFixture::isolated("http-campaigns");
    let olena = Api::of(&centre, "olena");
    let doubtful = format!("phone,Marketing,Notes\n{NUMBER},yes,x");
    olena.expect(422, "POST /v1/call-lists", &doubtful);
    let decided = "POST /v1/call-lists?dry_run=true&column=2%3Dconsent&column=3%3Dignored";
    assert_eq!(olena.expect(200, decided, &doubtful)["columns"], json!(["Marketing"]));
    let rows: Vec<_> = (0..20_001).map(|row| format!("+38067{row:07},=1+1")).collect();
    let file = format!("phone,surname\n3.80671E+11,Damaged\n{}", rows.join("\n"));
    let upload = olena.expect(200, "POST /v1/call-lists", file);
    assert_eq!(
        [&upload["rows"], &upload["unusable"], &upload["problems"][0]["line"]],
        [20_001, 1, 2]
    );
    assert!(upload["list"][1].is_string(), "{upload}");

    let settings = json!({ "queue": "hotline", "caller_id": NUMBER, "time_zone": "UTC", "ends_at": tomorrow() });
    let new = json!({ "id": "renewals", "list": upload["list"], "settings": settings });
    for (field, value) in [
        ("attempts", json!(16)),
        ("mode", json!("fast")),
        ("hours_to", json!("08:00")),
        ("hours_from", json!("24:01")),
        ("ends_at", Value::Null),
        ("colour", json!("red")),
    ] {
        let mut invalid = new.clone();
        invalid["settings"][field] = value;
        let problem = olena.send("POST /v1/campaigns", "", &invalid.to_string()).json();
        assert_eq!(problem["errors"][0]["field"], field, "{problem}");
    }
    olena.expect_once(201, "POST /v1/campaigns", "a", &new);
    olena.expect_once(201, "POST /v1/campaigns", "a", &new);
    assert_eq!(olena.expect(409, "POST /v1/campaigns", &new)["code"], "campaign-exists");

    let mut before = centre.get("campaigns/renewals");
    let change = json!({ "settings": { "hours_to": "24:00" }, "revision": before["revision"] });
    let configure = "POST /v1/campaigns/renewals/settings";
    olena.expect(200, configure, &change);
    assert_eq!(olena.expect(409, configure, &change)["code"], "stale-revision");
    before["settings"]["hours_to"] = json!("24:00");
    assert_eq!(centre.get("campaigns")["campaigns"][0]["settings"], before["settings"]);

    let mut csv = String::new();
    let mut export = olena.send("GET /v1/campaigns/renewals/results", "", "");
    export.body.read_to_string(&mut csv).expect("UTF-8");
    assert_eq!([csv.matches("surname").count(), csv.matches("'=1+1").count()], [1, 20_001]);

    let more = "surname,phone\nKnown,+380670020000\nNew,+380630000001";
    for duplicates in [1, 2] {
        assert_eq!(
            olena.expect(200, "POST /v1/campaigns/renewals/rows", more)["duplicates"],
            duplicates
        );
    }
    assert_eq!(centre.get("campaigns/renewals")["rows"], 20_002);

    assert_eq!(olena.expect(409, "DELETE /v1/campaigns/renewals", "")["code"], "campaign-active");
    olena.expect(200, "POST /v1/campaigns/renewals/reset", r#"{"result": "invalid-number"}"#);
    olena.expect(200, "POST /v1/campaigns/renewals/end", "{}");
    assert_eq!(
        olena.expect(409, "POST /v1/campaigns/renewals/resume", "{}")["code"],
        "campaign-ended"
    );
    olena.expect(204, "DELETE /v1/campaigns/renewals", "");
    olena.expect(404, "GET /v1/campaigns/renewals", "");
}

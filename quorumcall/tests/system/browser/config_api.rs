//! The configuration endpoints together with `config export`, `config owner` and `apply`.

use std::{fs, thread};

use data_encoding::BASE64;
use rustix::process::Signal;
use serde_json::{Value, json};
use test_support::ClusterPermit;

use super::admin_api::Session;
use super::fixture::WebFixture;

#[test]
fn web_edits_and_the_file_agree() {
    let _turn = ClusterPermit::acquire_idle();
    let centre = WebFixture::isolated("config-api");
    let run = |args: &[&str]| centre.world.must_run(args);
    let path = centre.world.data_path("exported.toml");
    let file = path.to_str().expect("UTF-8");
    let editor = "[[principal]]\nid = \"editor\"\nroles = [\"supervisor\", \"admin\"]\n";
    fs::write(&path, editor).expect("writable");
    run(&["apply", "-f", file, "--yes"]);
    let user = Session::of(&centre, "editor");
    let edit = |revision: u64, holidays: Value| {
        let entry = json!({
            "id": "desk", "name": "Desk", "time_zone": "UTC", "holidays": holidays,
            "weekly": { "mon": ["09:00-18:00"] },
        });
        let edit =
            json!({ "kind": "calendar", "id": "desk", "revision": revision, "entry": entry });
        json!({ "edits": [edit], "reason": "new year" })
    };
    assert_eq!(user.post(409, "/v1/config/apply", &edit(0, json!([])))["code"], "file-owned");

    run(&["config", "owner", "web", "--all", "--yes"]);
    user.post(200, "/v1/config/apply", &edit(0, json!([])));
    run(&["config", "export", "-f", file]);
    assert_eq!(user.get("/v1/config/export")["toml"], fs::read_to_string(&path).expect("readable"));
    let invalid = user.post(422, "/v1/config/plan", &edit(1, json!(["2099-02-30"])));
    assert_eq!(invalid["errors"][0]["field"], "holidays");
    let holiday = edit(1, json!(["2099-01-01"]));
    let fields = json!([{ "field": "holidays", "before": null, "after": "2099-01-01" }]);
    assert_eq!(user.post(200, "/v1/config/plan", &holiday)["changes"][0]["fields"], fields);
    assert_eq!(user.post(200, "/v1/config/apply", &holiday)["changes"][0]["fields"], fields);
    assert_eq!(user.post(200, "/v1/config/apply", &holiday)["changes"], json!([]), "a retry");
    assert_eq!(user.post(409, "/v1/config/apply", &edit(1, json!([])))["code"], "stale-revision");

    // "login,name\nivo,Ivo\n", which lacks the site.
    let people = json!({ "file": "bG9naW4sbmFtZQppdm8sSXZvCg==" });
    assert_eq!(user.post(422, "/v1/config/import", &people)["errors"][0]["row"], 2);

    let diff = || run(&["diff", "-f", file, "--prune"]);
    assert!(diff().starts_with("no changes"), "{}", diff());
    user.post(200, "/v1/config/owner", &json!({ "kind": "calendar", "owner": "file" }));
    let plan = diff();
    assert!(plan.contains("! undoes the web change by editor"), "{plan}");
    assert!(plan.contains("holiday removed: 1 January 2099"), "{plan}");
    run(&["config", "export", "-f", file]);
    assert!(diff().starts_with("no changes"), "{}", diff());

    // Rerouting is an operational action, so it is allowed although the file owns queues.
    run(&["config", "owner", "file", "--all", "--yes"]);
    assert!(diff().starts_with("no changes"), "{}", diff());
    let revision = centre.get("queues/letters")["revision"].take();
    let overflow = json!({ "helper": "billing", "revision": revision, "reason": "backlog" });
    user.post(200, "/v1/queues/letters/reroute", &overflow);
    assert!(diff().contains("! undoes the web change by editor"), "{}", diff());
}

#[test]
fn interrupted_import_reports_its_changes_and_a_retry_completes_it() {
    const PEOPLE: usize = 1_000;
    let _turn = ClusterPermit::acquire_loaded();
    let centre = WebFixture::isolated("config-import");
    centre.world.must_run(&["config", "owner", "web", "agent", "--yes"]);
    let user = Session::of(&centre, "olena");
    let rows: Vec<_> = (0..PEOPLE).map(|n| format!("new-{n},Agent {n},Kyiv")).collect();
    let csv = format!("login,name,site\n{}", rows.join("\n"));
    let file = json!({ "file": BASE64.encode(csv.as_bytes()) });
    let remaining = || user.post(200, "/v1/config/import", &file)["edits"].take();
    let import = json!({ "edits": remaining(), "reason": "new team" });

    let response = thread::scope(|scope| {
        let request = scope.spawn(|| user.send("POST /v1/config/apply", "", &import));
        // This agent is not in the first batch, which has therefore been confirmed.
        centre.wait_for_resource("agents/new-150", |agent| agent["name"] == "Agent 150");
        centre.world.signal("kyiv", Signal::STOP);
        request.join().expect("a response")
    });
    centre.world.signal("kyiv", Signal::CONT);
    let (status, outcome) = (response.status, response.json());
    let confirmed = outcome["changes"].as_array().unwrap_or_else(|| panic!("{outcome}"));
    println!("{} of {PEOPLE} changes were confirmed", confirmed.len());
    // On a busy machine, the import may finish before the node stops.
    assert_eq!(status, if confirmed.len() < PEOPLE { 207 } else { 200 });
    let rest = remaining();
    let rest = rest.as_array().expect("a list");
    assert!(confirmed.iter().all(|change| rest.iter().all(|edit| edit["id"] != change["id"])));

    user.post(200, "/v1/config/apply", &import);
    assert_eq!(remaining(), json!([]));
}

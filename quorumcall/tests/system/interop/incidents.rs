//! Incidents through the CLI and the HTTP API, whose responses must match the OpenAPI document.

use std::fs;
use std::path::Path;

use acd::ids::PrincipalId;
use serde_json::json;
use test_support::{ClusterPermit, quorumcall_binary};

use crate::http::Gateway;
use crate::interop::api_contract::ResponseLog;
use crate::sites::{bootstrap_three_sites, text};
use crate::world::{json as parsed, reserve_address};

const CENTRE: &str = r#"
[[queue]]
id = "loans"
name = "Loans"
[[principal]]
id = "web"
roles = ["gateway"]
[[principal]]
id = "oleh"
roles = ["operator"]
[[principal]]
id = "vera"
roles = ["supervisor"]
only = { queues = ["loans"] }
"#;

#[test]
fn site_loss_has_notes_and_a_post_mortem() {
    let _turn = ClusterPermit::acquire_loaded();
    let (mut cluster, operator) = bootstrap_three_sites("incidents");
    let dir = cluster.dir().to_owned();
    let centre = dir.join("centre.toml").display().to_string();
    fs::write(&centre, CENTRE).expect("writable");
    operator.run_ok(&["apply", "-f", &centre, "--yes", "--reason", "new | queue"]);
    let web = PrincipalId::new("web").expect("a slug");
    cluster.identity(&web).expect("an identity");
    fs::copy(cluster.identity_path(&web), dir.join("gateway.identity")).expect("writable");
    let [oleh, vera] = ["oleh", "vera"]
        .map(|who| operator.run_ok(&["identity", "key", "add", who, "--name", "test"]));
    let binary = Path::new(quorumcall_binary());
    let gateway = Gateway::start_binary(binary, &dir, "kyiv", &reserve_address(), "");

    cluster.kill(3);
    let list = operator.watch_until(&["incident", "list"], |list| {
        list["incidents"][0]["sites"]
            .as_array()
            .is_some_and(|sites| sites.contains(&json!("dnipro")))
    });
    let (incident, id) = (&list["incidents"][0], &list["incidents"][0]["id"]);
    assert_eq!((&incident["state"], &incident["severity"]), (&json!("open"), &json!("critical")));
    operator.run_ok(&["incident", "note", "last", "Power cut in <b>Dnipro</b>"]);

    // Over HTTP, a retry adds no second note, and a scope hides audit entries.
    let add_note = |key: &str, id: &str| {
        let (request, body) = (format!("POST /v1/incidents/{id}/notes"), r#"{"text":"On site"}"#);
        gateway
            .request(key.trim(), &request, &format!("Idempotency-Key: note-{id}\r\n"), body)
            .status
    };
    let id = id.to_string();
    assert_eq!([&oleh, &oleh, &vera].map(|key| add_note(key, &id)), [204, 204, 403]);
    assert_eq!(add_note(&oleh, "999"), 404);
    let (responses, last) = (ResponseLog::default(), "GET /v1/incidents/last");
    let get = |key: &str| responses.record(last, gateway.request(key.trim(), last, "", ""));
    let scoped = get(&vera);
    assert_eq!((&scoped["notes"], &scoped["changes"]), (&json!([]), &json!([])));
    assert!(scoped["analysis"].is_null() && get(&oleh)["analysis"].is_object(), "{scoped}");

    let report = operator.run_ok(&["incident", "report", "--linearizable"]);
    for expected in ["dnipro was declared lost", "new \\| queue", "\\<b\\>Dnipro", "> On site"] {
        assert_eq!(report.matches(expected).count(), 1, "{expected}: {report}");
    }
    let shown = parsed(&operator.run_ok(&["incident", "show", &id, "-o", "json"]));
    let contacts: Vec<_> = shown["contacts_command"].as_str().expect("a line").split(' ').collect();
    operator.run_ok(&contacts[1..]);
    let missing = operator.run(&["incident", "show", "999"]);
    assert!(text(&missing.stderr).contains("incident 999 not found"), "{missing:?}");
}

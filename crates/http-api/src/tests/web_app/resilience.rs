//! The failure matrix, and the warnings of a plan.

use serde_json::{Value, json};

use super::{Gateway, OWN_ORIGIN};
use crate::mock_node::secret;

async fn request_in(gateway: &Gateway, language: &str, request: &str, body: &str) -> Value {
    let headers = format!(
        "Cookie: qc_session={}\r\nOrigin: {OWN_ORIGIN}\r\nAccept-Language: {language}\r\n",
        secret("supervisor")
    );
    gateway.send(request, &headers, body).await.json().await
}

fn is_translated(text: &Value) -> bool {
    text.as_str().is_some_and(|text| !text.is_ascii())
}

#[tokio::test]
async fn matrix_has_stable_values_and_translated_sentences() {
    let gateway = Gateway::start().await;
    let english = request_in(&gateway, "en", "GET /v1/resilience", "").await;
    let ukrainian = request_in(&gateway, "uk", "GET /v1/resilience", "").await;
    assert_eq!(english["failures"], ukrainian["failures"]);
    let failure = &english["failures"][0];
    assert_eq!([&failure["kind"], &failure["verdict"]], ["site-and-agents", "critical"]);
    assert_eq!(failure.get("recovery_ms"), Some(&Value::Null));
    let remedy = json!({
        "kind": "give-skill", "site": "lviv", "subject": "de", "count": 3, "nodes": [], "links": [],
    });
    assert_eq!(failure["weaknesses"][0]["remedy"], remedy);
    for path in ["/text/summary", "/text/failures/0/name", "/text/failures/0/weaknesses/0/remedy"] {
        let texts = [&english, &ukrainian].map(|report| report.pointer(path).expect("a text"));
        assert!(texts[0] != texts[1] && is_translated(texts[1]), "{texts:?}");
    }
}

#[tokio::test]
async fn pairs_of_sites_are_assessed_on_request() {
    let gateway = Gateway::start().await;
    for (query, kind) in [("", Value::Null), ("?pairs=true", json!("site-pair"))] {
        let report = request_in(&gateway, "en", &format!("GET /v1/resilience{query}"), "").await;
        assert_eq!(report["failures"][1]["kind"], kind);
    }
    let rejected = request_in(&gateway, "en", "GET /v1/resilience?pairs=all", "").await;
    assert_eq!(rejected["code"], "bad-request");
}

#[tokio::test]
async fn plan_of_a_move_warns_of_a_new_single_point_of_failure() {
    let gateway = Gateway::start().await;
    let moves = json!([{ "agent": "anna", "queues": { "sales": 1 } }, { "agent": "petro" }]);
    let rebalance = json!({ "rebalance": { "moves": moves } });
    for action in [json!({ "end-move": { "agent": "anna" } }), rebalance] {
        let plan = request_in(&gateway, "uk", "POST /seat/forecast", &action.to_string()).await;
        let warning = &plan["warnings"][0];
        assert!(is_translated(warning) && warning.to_string().contains("kyiv"), "{plan}");
    }
}

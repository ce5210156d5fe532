//! Score cards, policies and reviews over HTTP, in webhooks and on the command line.

use serde_json::{Value, json};
use test_support::ClusterPermit;

use super::fixture::{CUSTOMER, QUALITY_TOML, QualityFixture};
use crate::browser::admin_api::Session;
use crate::receiver::start_receiver;
use crate::world::{TEST_TIMEOUT, json as parsed};

const COMMENT: &str = "The refund was not explained";

/// Returns an evaluation that scores 25, 63 or 100 for 0, 1 or 2 `solved` points.
fn evaluation(solved: u32) -> Value {
    json!({ "answers": [
        { "item": "greeting", "points": 1 },
        { "item": "solved", "points": solved },
        { "item": "hold", "points": null },
    ] })
}

#[test]
fn sampled_call_is_scored_disputed_exported_and_erased() {
    let _turn = ClusterPermit::acquire_idle();
    let mut centre = QualityFixture::start("quality-reviews");
    let [part, _] = ["call-1", "call-2"].map(|contact| centre.record_call(contact));
    let run = |line: &str| centre.world.must_run(&line.split(' ').collect::<Vec<_>>());
    let (address, deliveries) = start_receiver();
    run(&format!(
        "webhook add hr --url http://{address}/ --allow-address 127.0.0.1 --queue hotline --yes \
         --event contact.review-scored --event contact.review-disputed --event contact.review-resolved"
    ));
    centre.apply(&format!("{QUALITY_TOML}per_agent = 2\n"));
    centre.wait_for_resource("reviews?status=pending&kind=sampled", |it| {
        it["reviews"][1].is_object()
    });
    let [olena, maria, lev] = ["olena", "maria", "lev"].map(|user| Session::of(&centre, user));
    let ids = ["call-1", "call-2"].map(|contact| {
        olena.get(&format!("/v1/reviews?contact={contact}"))["reviews"][0]["id"].take()
    });
    let [first, second] = ids.each_ref().map(|id| format!("/v1/reviews/{id}"));
    assert_eq!(lev.get("/v1/reviews")["reviews"], json!([]), "pending reviews are hidden");
    olena.expect(400, "GET /v1/reviews?status=lost", &Value::Null);

    let mut scored = evaluation(0);
    scored["comments"] = json!([{ "text": COMMENT, "part": part, "offset_ms": 7_000 }]);
    olena.post(422, &format!("{first}/score"), &evaluation(3));
    olena.post(200, &format!("{first}/score"), &scored);
    assert_eq!(maria.post(409, &format!("{first}/score"), &scored)["code"], "review-state");
    let seen = lev.get(&first);
    assert_eq!(
        json!([seen["review"]["score"], seen["comments"][0]["part"], seen["can_dispute"]]),
        json!([25, part, true])
    );
    lev.get("/v1/contacts/call-1/recordings/audio");
    let dispute = |key: &str| {
        let body = json!({ "item": "solved", "comment": "It was" });
        lev.send(&format!("POST {first}/dispute"), &format!("Idempotency-Key: {key}\r\n"), &body)
            .status
    };
    assert_eq!(["a", "a", "b"].map(dispute), [200, 200, 409]);
    let decision = json!({ "item": "solved", "points": 1 });
    assert_eq!(olena.post(403, &format!("{first}/resolve"), &decision)["code"], "own-review");
    maria.post(200, &format!("{first}/resolve"), &decision);
    for (step, score) in [("scored", 25), ("disputed", 25), ("resolved", 63)] {
        let kind = format!("quorumcall.contact.review-{step}");
        let next = || deliveries.recv_timeout(TEST_TIMEOUT).expect("a delivery").event();
        let event = std::iter::repeat_with(next).find(|event| event["type"] == kind).unwrap();
        assert_eq!(json!([event["subject"], event["data"]["score"]]), json!(["call-1", score]));
    }

    olena.post(200, &format!("{second}/score"), &evaluation(2));
    check_calibration(&centre, &olena, &maria);
    let overall = json!({ "count": 2, "mean": 81.5, "margin": 100.0 });
    assert_eq!(lev.get("/v1/reports/quality?from=2000-01-01")["overall"], overall);
    let report = run("report quality --file -");
    assert!(report.contains("lev,2,81.5,100,0,1,0,0,0"), "{report}");
    let export = run("review list --kind sampled --file -");
    assert!(export.contains(",points.greeting,points.hold,points.solved,period_from"), "{export}");
    assert!(export.contains(",olena,63,0,1,1,,1"), "{export}");
    let shown = run(&format!("review show {}", ids[0]));
    assert!(shown.contains("raised to 1 by maria") && shown.contains(COMMENT), "{shown}");

    check_editing(&centre, &olena);
    assert_eq!(olena.get(&first)["card"]["name"], "Calls", "a review keeps its revision");
    run(&format!("customer erase {CUSTOMER} --yes --reason request"));
    let erased = olena.get(&first);
    assert_eq!(
        json!([erased["review"]["score"], erased["comments"], erased["contact_removed"]]),
        json!([63, [], true])
    );
}

#[test]
fn mistyped_id_is_reported_instead_of_empty_result() {
    let _turn = ClusterPermit::acquire_idle();
    let centre = QualityFixture::start("quality-ids");
    let identity = centre.identity_of("olena");
    let run = |line: &str| {
        let args: Vec<_> = ["--identity", &identity].into_iter().chain(line.split(' ')).collect();
        centre.world.run_as_operator(&args)
    };
    for line in ["report quality --queue nope", "review list --agent nope", "recording list nope"] {
        let stderr = String::from_utf8(run(line).stderr).unwrap();
        assert!(stderr.contains("E-NOT-FOUND") && stderr.contains("nope"), "{line}: {stderr}");
    }
    let empty = run("review list --queue hotline --agent lev");
    assert!(empty.status.success(), "{empty:?}");
}

fn check_calibration(centre: &QualityFixture, olena: &Session<'_>, maria: &Session<'_>) {
    let new = json!({ "contact": "call-2", "calibration": true });
    let [opened, retried] =
        [(); 2].map(|()| olena.send("POST /v1/reviews", "Idempotency-Key: a\r\n", &new).json());
    assert_eq!(opened, retried);
    assert_eq!(maria.post(409, "/v1/reviews", &new)["code"], "review-exists");
    let review = format!("/v1/reviews/{}", opened["id"]);
    olena.post(200, &format!("{review}/score"), &evaluation(0));
    assert_eq!(maria.get(&review)["review"]["evaluations"], json!([]));
    let export =
        parsed(&centre.world.must_run(&["customer", "export", CUSTOMER, "--allow-incomplete"]));
    assert!(export["gaps"].to_string().contains("review-comments"), "{export}");
    let comments = &export["review_comments"];
    assert_eq!([&comments[0]["text"], &comments[1]["text"]], [COMMENT, "It was"]);
    assert_eq!(export["omitted_reviews"], json!([opened["id"]]));
    maria.post(200, &format!("{review}/score"), &evaluation(1));
    maria.post(200, &format!("{review}/close"), &json!({}));
    assert_eq!(
        maria.get(&review)["agreement"][1],
        json!({ "item": "solved", "agreeing": 1, "total": 2 })
    );
}

fn check_editing(centre: &QualityFixture, olena: &Session<'_>) {
    let mut card = olena.get("/v1/score-cards")["cards"][0].take();
    card["name"] = json!("Hotline calls");
    olena.post(200, "/v1/score-cards", &card);
    assert_eq!(olena.post(409, "/v1/score-cards", &card)["code"], "stale-revision");
    let mut policy = olena.get("/v1/quality-policies")["policies"][0].take();
    policy["phrase_lists"] =
        json!([{ "id": "churn", "phrases": ["cancel"], "speaker": "customer" }]);
    olena.post(200, "/v1/quality-policies", &policy);
    let export = centre.world.must_run(&["config", "export"]);
    assert!(
        export.contains("Hotline calls") && export.contains("speaker = \"customer\""),
        "{export}"
    );
    let file = centre.world.data_path("export.toml").display().to_string();
    std::fs::write(&file, export).expect("writable");
    centre.world.must_run(&["diff", "-f", &file, "--prune", "--check"]);

    let statuses =
        ["score-cards/calls", "quality-policies/hotline", "score-cards/calls", "score-cards/calls"]
            .map(|path| olena.send(&format!("DELETE /v1/{path}"), "", &Value::Null).status);
    assert_eq!(statuses, [409, 204, 204, 404]);
}

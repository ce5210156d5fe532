//! Lookups against a local mock CRM.

use acd::codec::number_plan_to_stored;

use super::*;
use crate::outbound::tests::{MockBehaviour, MockServer};
use crate::service_health::ServiceKind;

/// A CRM lookup timeout, in milliseconds, that is long enough for a loaded test machine.
const LONG_TIMEOUT_MS: u64 = 5_000;
const SECRET: &str = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";

fn screen_pop(page: Option<&str>, look_up: Option<(&str, u64)>) -> api::get_rules_response::Card {
    let page =
        page.map(|url| stored::CardPage { url: url.to_owned(), framed: true, by_hand: false });
    let addresses = vec!["127.0.0.1".to_owned()];
    let look_up = look_up.map(|(url, within_ms)| stored::LookUp {
        url: url.to_owned(),
        within_ms,
        addresses,
    });
    let rules = Some(stored::CardRules { page, look_up });
    api::get_rules_response::Card { queue: "support".to_owned(), rules }
}

/// Looks up a caller in the mock CRM.
async fn enrich(mock_crm: &MockServer, timeout_ms: u64) -> EnrichedContact {
    let crm = Crm::new(Secret::new(SECRET), NumberPlan::default(), ServiceRegistry::default());
    crm.update_rules(vec![screen_pop(None, Some((mock_crm.url().as_str(), timeout_ms)))]);
    crm.enrich(caller("<b>Ann</b>\r\n")).await
}

fn caller(name: &str) -> stored::Enqueue {
    let items = [("from", "+380441234567"), ("name", name)];
    let items = items
        .map(|(name, value)| stored::Attribute { name: name.to_owned(), value: value.to_owned() });
    stored::Enqueue {
        contact: "pbx1-7.0".to_owned(),
        queue: "support".to_owned(),
        channel: stored::Channel::Voice.into(),
        attributes: stored::Attributes { items: items.into() }.encode_to_vec().into(),
        ..stored::Enqueue::default()
    }
}

#[tokio::test]
async fn crm_response_is_applied_to_contact() {
    let answer = json!({ "priority": 7, "preferred_agent": "anna" }).to_string();
    let played = MockServer::start(MockBehaviour::Respond(200, answer)).await;
    let EnrichedContact { contact, original } = enrich(&played, LONG_TIMEOUT_MS).await;
    assert_eq!((contact.priority, contact.preferred.as_deref()), (7, Some("anna")));
    let original = original.expect("the cluster may reject the CRM's response");
    assert_eq!((original.priority, original.preferred), (0, None));
    assert_eq!(contact.asked_for, original.asked_for);

    let (head, body) = played.requests().pop().expect("a question");
    assert!(head.contains("webhook-id: pbx1-7.0\r\n"), "{head}");
    assert!(head.contains("webhook-signature: v1,"), "{head}");
    let request: serde_json::Value = serde_json::from_str(&body).expect("JSON");
    let attributes = json!({ "from": "+380441234567", "name": "<b>Ann</b>\r\n" });
    assert_eq!((&request["channel"], &request["attributes"]), (&json!("voice"), &attributes));
}

#[tokio::test]
async fn lookup_uses_normalised_number() {
    let played = MockServer::start(MockBehaviour::Respond(404, String::new())).await;
    let crm = Crm::new(None, NumberPlan::default(), ServiceRegistry::default());
    crm.update_rules(vec![screen_pop(None, Some((played.url().as_str(), LONG_TIMEOUT_MS)))]);
    let dialled = [(None, "380"), (Some("berlin"), "49")].map(|(site, country)| {
        let plan = Some(number_plan_to_stored(&centre::NumberPlan::new(country)));
        api::get_rules_response::Numbers { site: site.map(str::to_owned), plan }
    });
    crm.numbers.centre.update(dialled.into(), Vec::new());
    let written = "030 1234567";
    let from = stored::Attribute { name: "from".to_owned(), value: written.to_owned() };
    let attributes = stored::Attributes { items: vec![from] }.encode_to_vec();
    for (site, whole) in
        [(Some("kyiv"), "+380301234567"), (Some("berlin"), "+49301234567"), (None, written)]
    {
        let (site, attributes) = (site.map(str::to_owned), attributes.clone().into());
        let new = stored::Enqueue { site, attributes, ..caller("Ann") };
        let EnrichedContact { contact, .. } = crm.enrich(new.clone()).await;
        assert_eq!(contact.attributes, new.attributes, "the cluster completes the attributes");
        let (_, body) = played.requests().pop().expect("a question");
        let request: serde_json::Value = serde_json::from_str(&body).expect("JSON");
        assert_eq!(request["attributes"]["from"], whole);
    }
}

#[tokio::test(start_paused = true)]
async fn lookup_respects_queue_timeout() {
    let played = MockServer::start(MockBehaviour::Stall).await;
    let start = Instant::now();
    let EnrichedContact { contact, original } = enrich(&played, 300).await;
    // Timers have millisecond resolution.
    assert!((300..=301).contains(&start.elapsed().as_millis()), "{:?}", start.elapsed());
    let asked_for = contact.asked_for;
    assert_eq!(contact, stored::Enqueue { asked_for, ..caller("<b>Ann</b>\r\n") });
    assert!(original.is_none() && asked_for.is_some());
}

#[tokio::test]
async fn unusable_response_leaves_contact_unchanged() {
    for behaviour in [
        MockBehaviour::Respond(200, "<html>".to_owned()),
        MockBehaviour::Respond(200, "{".repeat(RESPONSE_BYTES_MAX + 1)),
        MockBehaviour::Respond(200, r#"{"priority":10,"preferred_agent":"Anna B."}"#.to_owned()),
        MockBehaviour::Respond(404, String::new()),
        MockBehaviour::Respond(302, String::new()),
        MockBehaviour::Respond(500, r#"{"priority":7}"#.to_owned()),
    ] {
        let EnrichedContact { contact, .. } =
            enrich(&MockServer::start(behaviour).await, LONG_TIMEOUT_MS).await;
        let asked_for = contact.asked_for;
        assert_eq!(contact, stored::Enqueue { asked_for, ..caller("<b>Ann</b>\r\n") });
    }
}

#[test]
fn only_unknown_agent_or_skill_is_dropped() {
    let needs = |skills: &[&str]| {
        let skills = skills.iter().map(|skill| (*skill).to_owned());
        skills.map(|skill| stored::Requirement { skill, level: 1 }).collect::<Vec<_>>()
    };
    let plain = stored::Enqueue { requirements: needs(&["english"]), ..caller("Ann") };
    let contact = stored::Enqueue {
        priority: 9,
        preferred: Some("vera".to_owned()),
        requirements: needs(&["english", "welsh"]),
        ..plain.clone()
    };
    let enriched = EnrichedContact { contact, original: Some(plain.clone()) };
    let enriched = enriched.fallback_after_rejection("there is no agent vera");
    assert_eq!((enriched.contact.priority, &enriched.contact.preferred), (9, &None));
    assert_eq!(enriched.contact.requirements, needs(&["english", "welsh"]));
    let enriched = enriched.fallback_after_rejection("there is no skill welsh");
    assert_eq!(
        (enriched.contact.priority, &enriched.contact.requirements),
        (9, &plain.requirements)
    );
    // The client itself requested this skill.
    let enriched = enriched.fallback_after_rejection("there is no skill english");
    assert!(enriched.contact == plain && enriched.original.is_none());
}

#[test]
fn fingerprint_identifies_retries() {
    assert_eq!(fingerprint(&caller("Ann")), fingerprint(&caller("Ann")));
    assert_ne!(fingerprint(&caller("Ann")), fingerprint(&caller("Anna")));
}

#[tokio::test(start_paused = true)]
async fn only_queues_with_lookup_url_delay_contacts() {
    let crm = Crm::new(None, NumberPlan::default(), ServiceRegistry::default());
    assert!(crm.may_need_lookup("support"), "the setting is not known yet");
    assert_eq!(crm.enrich(caller("Ann")).await.contact, caller("Ann"));
    crm.update_rules(vec![screen_pop(Some("https://crm.example:8443/?phone={from}"), None)]);
    assert!(!crm.may_need_lookup("support") && !crm.may_need_lookup("sales"));
    assert_eq!(crm.frame_origins(), BTreeSet::from(["https://crm.example:8443".to_owned()]));
}

#[tokio::test]
async fn screen_pop_opens_window_unless_framed_or_manual() {
    let crm = Crm::new(None, NumberPlan::default(), ServiceRegistry::default());
    for (framed, by_hand, opens) in
        [(false, false, true), (true, false, false), (false, true, false)]
    {
        let page = stored::CardPage { url: "https://crm.example/".to_owned(), framed, by_hand };
        let rules = Some(stored::CardRules { page: Some(page), look_up: None });
        crm.update_rules(vec![api::get_rules_response::Card {
            queue: "support".to_owned(),
            rules,
        }]);
        assert_eq!(crm.windowed_pop_queues().await.contains("support"), opens);
    }
}

#[tokio::test]
async fn failure_is_reported_until_a_probe_succeeds() {
    let services = ServiceRegistry::default();
    let crm = Crm::new(None, NumberPlan::default(), services.clone());
    let configure = |url: &str, ms| crm.update_rules(vec![screen_pop(None, Some((url, ms)))]);
    let outcome = || services.last_outcome(ServiceKind::Crm, "support");
    let respond =
        |status, body: &str| MockServer::start(MockBehaviour::Respond(status, body.into()));
    let repaired = respond(404, "").await;
    let closed = tokio::net::TcpSocket::new_v4().expect("a socket");
    closed.bind(([127, 0, 0, 1], 0).into()).expect("a port");
    let closed_url = format!("http://{}/", closed.local_addr().expect("bound"));
    for (url, timeout_ms, kind) in [
        (closed_url, LONG_TIMEOUT_MS, FailureKind::Unreachable),
        (MockServer::start(MockBehaviour::Stall).await.url(), 300, FailureKind::Timeout),
        (respond(401, "").await.url(), LONG_TIMEOUT_MS, FailureKind::Credentials),
        (respond(200, "<h1>Sign in</h1>").await.url(), LONG_TIMEOUT_MS, FailureKind::Rejected),
    ] {
        configure(&url, timeout_ms);
        crm.enrich(caller("Ann")).await;
        configure(&repaired.url(), LONG_TIMEOUT_MS);
        assert_eq!(outcome(), Some(Err(kind)));
        crm.probe_failing().await;
        assert_eq!(outcome(), Some(Ok(())));
    }
    crm.probe_failing().await;
    let probes = repaired.requests();
    assert_eq!(probes.len(), 4, "a healthy CRM is not probed");
    assert!(probes.iter().all(|(_, body)| body.contains(r#""attributes":{}"#)));
    crm.update_rules(Vec::new());
    assert_eq!(outcome(), None);
}

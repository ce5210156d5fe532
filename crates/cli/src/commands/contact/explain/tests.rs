use api::explain_contact_response::Exclusion as Excluded;

use super::*;

const NOW: u64 = 1_801_476_000_000;

fn freshness(applied: u64) -> Option<api::Freshness> {
    Some(api::Freshness { node: 1, applied, now_ms: NOW, ..api::Freshness::default() })
}

fn waiting() -> (api::ExplainContactResponse, api::GetContactResponse, stored::QueueConfig) {
    let excluded = |rule: &str, about: &str, agents| Excluded {
        rule: rule.into(),
        about: about.into(),
        agents,
    };
    let why = api::ExplainContactResponse {
        freshness: freshness(10),
        contact: "c-1".into(),
        queue: "billing".into(),
        stage: "queued".into(),
        waited_ms: 13_000,
        step: 0,
        effective_ms: NOW as i64 - 103_000,
        next_review_ms: Some(NOW + 7_000),
        past_offers: vec![stored::PastOffer {
            agent: "anna".into(),
            offered_ms: NOW - 12_000,
            ended_ms: NOW - 2_000,
            end: stored::OfferEnd::Declined.into(),
            excluded_until_ms: Some(NOW + 58_000),
            ..stored::PastOffer::default()
        }],
        excluded: vec![excluded("busy", "", 2), excluded("skill-missing", "english", 21)],
        ..api::ExplainContactResponse::default()
    };
    let live = api::ContactStatus {
        id: "c-1".into(),
        channel: stored::Channel::Voice.into(),
        priority: 2,
        site: "kyiv".into(),
        ingress: "edge-kyiv".into(),
        stage: "queued".into(),
        arrived_ms: NOW - 13_000,
        entered_queue_ms: NOW - 13_000,
        ahead: Some(4),
        ..api::ContactStatus::default()
    };
    let place = api::GetContactResponse {
        freshness: freshness(9),
        live: Some(live),
        ..api::GetContactResponse::default()
    };
    let queue = stored::QueueConfig {
        steps: vec![
            stored::Step::default(),
            stored::Step {
                after_ms: 20_000,
                extra_queues: vec!["general".into()],
                head_start_ms: 10_000,
                ..stored::Step::default()
            },
        ],
        offer_timeout_ms: 20_000,
        ..stored::QueueConfig::default()
    };
    (why, place, queue)
}

fn explanation(
    (why, place, queue): (
        api::ExplainContactResponse,
        api::GetContactResponse,
        stored::QueueConfig,
    ),
) -> ContactExplanation {
    ContactExplanation::of(why, place, Some(queue), false).expect("complete")
}

#[test]
fn waiting_contact_is_explained() {
    let explained = explanation(waiting());
    assert_eq!(explained.freshness.applied, 9, "freshness is that of the oldest part");
    let text = explained.table();
    let lines: Vec<_> = text.lines().take(20).collect();
    assert_eq!(
        lines,
        [
            "contact c-1: queued in billing",
            "  voice, priority 2, at kyiv, via edge-kyiv",
            "  arrived 2027-02-01 09:59:47Z, 13s ago",
            "  queued with a head start of 1m 30s",
            "  4 contacts ahead in the queue",
            "  in this queue for 13s, at step 1 of 2",
            "",
            "next",
            "  2027-02-01 10:00:07Z, in 7s: routing widens to step 2: also agents serving general; \
             head start of 10s",
            "",
            "why agents are excluded (23 agents)",
            "      21 lacking the skill english at the required level",
            "       2 at full capacity",
            "",
            "unsuccessful offers",
            "  2027-02-01 09:59:48Z  anna: declined after 10s",
            "    not offered to this agent for another 58s",
            "",
            "NO LEADER is known to node 1; this data may be out of date",
            lines.last().copied().unwrap_or_default(),
        ]
    );
}

#[test]
fn next_event_is_identified_by_its_time() {
    let next = |change: fn(&mut api::ExplainContactResponse, &mut stored::QueueConfig)| {
        let (mut why, place, mut queue) = waiting();
        change(&mut why, &mut queue);
        let explained = explanation((why, place, queue));
        (explained.next.kind, explained.next.text)
    };
    let (kind, text) = next(|why, _| why.next_review_ms = Some(NOW + 58_000));
    assert_eq!((kind, &*text), (Some("cool-down"), "the contact can be offered to anna again"));
    let (kind, _) = next(|_, queue| {
        queue.steps.truncate(1);
        let policy = stored::site_policy::LocalFirst { spill_after_ms: 20_000 };
        let policy = Some(stored::site_policy::Policy::LocalFirst(policy));
        queue.site_policy = Some(stored::SitePolicy { policy });
    });
    assert_eq!(kind, Some("spill"));
    let (kind, _) = next(|why, _| why.next_review_ms = Some(NOW + 1));
    assert_eq!(kind, Some("preferred"));
    let (kind, text) = next(|why, _| why.next_review_ms = None);
    assert_eq!((kind, &*text), (None, "an agent becomes available, or the customer abandons"));
    let (kind, text) = next(|why, _| {
        why.stage = "offered".into();
        why.with = Some(stored::Engagement {
            agent: "petro".into(),
            offered_ms: NOW - 5_000,
            ..stored::Engagement::default()
        });
    });
    assert_eq!(kind, Some("offer-timeout"));
    assert_eq!(text, "the contact returns to its queue position unless petro answers");
}

#[test]
fn queue_position_is_explained_by_head_start() {
    assert_eq!(position_text(5_000, 5_000), "queued by arrival time");
    assert_eq!(position_text(100_000, 10_000), "queued with a head start of 1m 30s");
    let strict = acd::limits::HEAD_START_STRICT.0;
    assert_eq!(
        position_text(NOW, (NOW - strict) as i64),
        "queued ahead of all contacts without strict priority"
    );
    assert_eq!(position_text(0, -5), "queued ahead of all contacts without strict priority");
}

#[test]
fn closed_contact_is_reported_as_closed() {
    let id = ContactId::new("c-1").expect("a valid ID");
    let closed = stored::ClosedContact {
        closed_ms: NOW - 60_000,
        outcome: stored::Outcome::Abandoned.into(),
        ..stored::ClosedContact::default()
    };
    let place = |closed| api::GetContactResponse {
        freshness: freshness(9),
        closed,
        ..api::GetContactResponse::default()
    };
    let text = ClosedExplanation::of(&id, place(Some(closed))).expect("known").table();
    assert!(text.starts_with("contact c-1: closed (abandoned while waiting), "), "{text}");
    let unknown = ClosedExplanation::of(&id, place(None)).expect_err("unknown");
    assert_eq!(unknown.code, ErrorCode::NotFound);
}

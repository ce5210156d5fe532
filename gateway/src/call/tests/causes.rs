//! How unanswered phones are reported, and who is at fault.

use super::*;

#[test]
fn unanswered_phone_is_reported_with_reason() {
    for (rings, answers, cause, why) in [
        (true, true, 19, "tell BRIDGE_FAILURE_AGENT_NO_ANSWER"),
        (true, true, 21, "work decline"),
        (true, false, 21, "tell BRIDGE_FAILURE_AGENT_NO_ANSWER"),
        (false, true, 19, "tell BRIDGE_FAILURE_AGENT_PHONE_OFF"),
        (false, true, 27, "tell BRIDGE_FAILURE_AGENT_PHONE_OFF"),
    ] {
        let mut story = Story::waiting();
        story.ring(7, "anna", answers);
        story.call.started("qc-7");
        if rings {
            story.call.changed("qc-7", false);
        }
        story.wants();
        story.call.gone("qc-7", cause);
        assert_eq!(story.wants(), [why], "{cause}");
    }
    let mut story = Story::waiting();
    story.ring(7, "anna", true);
    story.wants();
    story.call.answered(Asked::Line(7), 500);
    assert_eq!(story.wants(), ["DELETE qc-7", "tell BRIDGE_FAILURE_AGENT_PHONE_OFF"]);
}

#[test]
fn ringing_stops_when_agent_is_in_another_call() {
    let mut story = Story::waiting();
    story.ring(7, "anna", true);
    story.call.started("qc-7");
    story.call.changed("qc-7", false);
    story.wants();
    assert_eq!(story.call.ringing("anna").collect::<Vec<_>>(), [("qc-7", CALLER, 7)]);
    assert_eq!(story.call.ringing("borys").next(), None);
    assert_eq!(story.call.give_back("qc-7"), Some(7));
    assert_eq!(story.wants(), ["DELETE qc-7", "tell BRIDGE_FAILURE_NO_LINE"]);
    assert_eq!(story.call.give_back("qc-7"), None);

    // An agent who has answered keeps the customer.
    let mut story = Story::talking();
    assert_eq!(story.call.ringing("anna").next(), None);
    assert_eq!(story.call.give_back("qc-7"), None);
}

/// Returns the report to the cluster when the channel to `phone` ends with `cause`, or cannot be
/// created.
fn blames(phone: &str, site: &str, cause: Option<u32>) -> String {
    let mut story = Story::waiting();
    let phone = Some(stored::Phone { name: phone.into(), site: site.into() });
    story.happens(Happened::Ring(Ring { token: 7, agent: "lena".into(), phone, answers: true }));
    story.wants();
    match cause {
        Some(cause) => {
            story.call.started("qc-7");
            story.wants();
            story.call.gone("qc-7", cause);
        }
        None => story.call.answered(Asked::Line(7), 500),
    }
    story.wants().pop().unwrap_or_default()
}

#[test]
fn single_phone_failure_does_not_mark_site_unreachable() {
    for (cause, why) in [
        (Some(34), "tell BRIDGE_FAILURE_AGENT_SITE_UNREACHABLE"),
        (Some(44), "tell BRIDGE_FAILURE_AGENT_SITE_UNREACHABLE"),
        (None, "tell BRIDGE_FAILURE_AGENT_SITE_UNREACHABLE"),
        // The phone immediately reports itself unavailable.
        (Some(19), "tell BRIDGE_FAILURE_AGENT_PHONE_OFF"),
        // The phone and Asterisk have no codec in common.
        (Some(58), "tell BRIDGE_FAILURE_AGENT_PHONE_OFF"),
    ] {
        assert_eq!(blames("lena", "kyiv", cause), why, "{cause:?}");
    }
}

#[test]
fn full_trunk_is_not_blamed_on_remote_agent_or_site() {
    for site in ["lviv", "kyiv"] {
        for (cause, why) in [
            (Some(34), "tell BRIDGE_FAILURE_NO_LINE"),
            (Some(38), "tell BRIDGE_FAILURE_NO_LINE"),
            (None, "tell BRIDGE_FAILURE_NO_LINE"),
            // The phone is off, or the number is wrong.
            (Some(19), "tell BRIDGE_FAILURE_AGENT_PHONE_OFF"),
            (Some(1), "tell BRIDGE_FAILURE_AGENT_PHONE_OFF"),
        ] {
            assert_eq!(blames("+380441234567", site, cause), why, "{site} {cause:?}");
        }
    }
}

#[test]
fn only_rona_shows_as_missed_call() {
    use stored::OfferEnd as E;
    for (end, cause) in [(E::Rona, 19), (E::Abandoned, 26), (E::Withdrawn, 26)] {
        let mut story = Story::waiting();
        story.ring(7, "anna", true);
        story.call.started("qc-7");
        story.call.changed("qc-7", false);
        story.wants();
        let ended = OfferEnded { token: 7, end: end.into(), ..OfferEnded::default() };
        story.happens(Happened::OfferEnded(ended));
        let cancelled = Act::Ask(Request::cancel("qc-7", cause), Asked::Nothing);
        assert!(story.call.acts().contains(&cancelled), "{end:?}");
    }
}

#[test]
fn call_is_found_by_agent_phone_or_trunk() {
    for (site, endpoint) in [("lviv", "anna"), ("kyiv", "kyiv")] {
        let mut story = Story::waiting();
        let phone = Some(stored::Phone { name: "anna".into(), site: site.into() });
        let ring = Ring { token: 7, agent: "anna".into(), phone, answers: true };
        story.happens(Happened::Ring(ring));
        story.call.started("qc-7");
        story.call.changed("qc-7", true);
        story.accepts(7);
        story.wants();
        assert_eq!(story.call.talks_at(endpoint), Some(("qc-7", false)));
        story.happens(Happened::Held(nothing()));
        assert_eq!(story.call.talks_at(endpoint), Some(("qc-7", true)));
        assert_eq!(story.call.talks_at("borys"), None);
        assert_eq!(story.call.is_remote_phone("qc-7"), site == "kyiv");
    }
}

//! Sampled, flagged and hand-picked reviews.

use super::*;

/// Samples the next period, with the given pairs of contact and agent.
fn sample(s: &Scene, picks: &[(&str, &str)], is_last: bool) -> Q {
    let (period, _) = s.centre.sampling_period("billing").unwrap();
    let targets = picks.iter().map(|(contact, agent)| target(contact, agent)).collect();
    Q::Sample { queue: queue("billing"), from: period.start, to: period.end, targets, is_last }
}

#[test]
fn period_is_sampled_once_per_agent() {
    let mut s = scene();
    let first = sample(&s, &[("c1", "anna"), ("c2", "anna")], false);
    assert_eq!(
        s.refused("node-1", first.clone()).code(),
        "review-state",
        "the period has not ended"
    );
    skip(&mut s, seconds(1));
    s.refused("node-1", sample(&s, &[("c1", "anna"), ("c2", "anna"), ("c3", "anna")], true));
    s.apply_ok("node-1", first);

    // A new leader continues from a snapshot.
    s.centre = restored(&s.centre);
    s.refused("node-2", sample(&s, &[("c3", "anna"), ("c1", "borys")], true));
    let rest = sample(&s, &[("c1", "borys")], true);
    s.apply_ok("node-2", rest.clone());
    s.refused("node-2", rest);
    let is_short = [1, 2, 3].map(|id| s.centre.open_review(id).unwrap().short_sample);
    assert_eq!(is_short, [false, false, true]);
}

#[test]
fn recreated_policy_continues_and_missed_periods_are_merged() {
    let mut s = scene();
    let period = |s: &Scene| s.centre.sampling_period("billing").unwrap().0;
    let end = period(&s).end;
    skip(&mut s, seconds(1));
    s.apply_ok("node-1", sample(&s, &[], true));
    s.apply_ok("olena", Q::DeletePolicy { queue: queue("billing") });
    s.apply_ok("olena", put_policy(|_| {}));
    assert_eq!(period(&s), end..end.plus(Millis::days(7)));
    skip(&mut s, Millis::days(15));
    assert_eq!(period(&s), end..end.plus(Millis::days(14)));
}

#[test]
fn hand_picking_does_not_keep_a_contact_out_of_the_sample() {
    let mut s = scene();
    open(&mut s, "c1");
    assert_eq!(s.refused("vera", pick("c1", false)).code(), "review-exists");
    skip(&mut s, seconds(1));
    s.apply_ok("node-1", sample(&s, &[("c1", "anna"), ("c1", "anna")], true));
    assert_eq!(s.centre.open_review(2).unwrap().kind(), ReviewKind::Sampled);
    assert_eq!(s.centre.open_reviews().count(), 2);
}

#[test]
fn flags_are_idempotent_and_bounded() {
    let mut s = scene();
    for count in 1..=limits::FLAGGED_PER_AGENT_MAX + 1 {
        s.apply_ok("node-1", flag(&format!("c{count}")));
        s.apply_ok("node-2", flag(&format!("c{count}")));
        assert_eq!(s.centre.open_reviews().count(), count.min(limits::FLAGGED_PER_AGENT_MAX));
    }
}

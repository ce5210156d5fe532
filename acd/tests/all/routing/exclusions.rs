//! Tests that explaining many waiting contacts in a batch gives the same result as explaining each
//! alone.

use std::collections::BTreeSet;

use acd::Centre;
use acd::ids::ContactId;

use crate::generator::CommandGenerator;
use crate::scene::*;

fn contacts(centre: &Centre) -> Vec<ContactId> {
    let mut contacts: Vec<_> = centre.tables().contacts().collect();
    contacts.sort_unstable_by_key(|contact| contact.place());
    contacts.into_iter().map(|contact| contact.id.clone()).collect()
}

#[test]
fn batch_explanation_matches_individual_ones() {
    const RULES: [&str; 5] =
        ["busy", "cooling-down", "site-not-allowed", "skill-missing", "waits-for-another"];
    let mut met: BTreeSet<&str> = BTreeSet::new();
    for seed in 0..12 {
        if seed >= 4 && RULES.iter().all(|rule| met.contains(rule)) {
            break;
        }
        let mut chance = CommandGenerator::new(seed);
        let mut s = chance.scene();
        for n in 0..400 {
            s.now += chance.next_delay();
            let submission = chance.submission(&s.centre);
            _ = s.submit(submission);
            if n % 8 != 0 {
                continue;
            }
            let all = contacts(&s.centre);
            let together = s.centre.exclusions(&all, usize::MAX);
            let board = s.centre.board();
            for id in &all {
                let alone = s.centre.explain(id).unwrap();
                let contact = board.contact(s.centre.contact_slot(id).unwrap());
                let batched = together.of(&board, contact).unwrap_or_default();
                assert_eq!(batched, alone.excluded, "seed {seed}, entry {n}: {id}");
                met.extend(batched.keys().map(|rule| rule.code()));
            }
        }
    }
    assert!(RULES.iter().all(|rule| met.contains(rule)), "{met:?}");
}

#[test]
fn examined_demands_are_limited_and_taken_in_queue_order() {
    let mut s = Scene::new();
    for id in ["billing", "loans", "cards"] {
        s.put_queue(queue_config(id));
    }
    s.put_agent(roster_entry("anna", "kyiv", &[("billing", 1)]));
    for (id, to) in [("b1", "billing"), ("l1", "loans"), ("c1", "cards"), ("b2", "billing")] {
        s.call(id, to, "kyiv");
    }
    let exclusions = s.centre.exclusions(&contacts(&s.centre), 2);
    // A later arrival has the same demand as contacts already examined.
    s.call("b3", "billing", "kyiv");
    let board = s.centre.board();
    let is_reported = |id: &str| {
        let contact = board.contact(s.centre.contact_slot(&contact(id)).unwrap());
        exclusions.of(&board, contact).is_some()
    };
    assert!(["b1", "l1", "b2", "b3"].into_iter().all(is_reported));
    assert!(!is_reported("c1"));
}

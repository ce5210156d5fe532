use acd::command::{AgentCommand, ContactCommand, Enqueue, Put};
use acd::config::{Priority, QueueConfig, QueueOptions, WholeQueue};
use acd::event::ContactEvent;
use acd::event_history::HistoryEvent;
use acd::record::Outcome;
use acd::time::Millis;

use super::{call_from, centre, dial, has_event, number, serve_all, write_notes};
use crate::contacts::histories::restore;
use crate::scene::*;

fn interrupt(s: &mut Scene, id: &str) {
    s.apply_ok("edge-kyiv", ContactCommand::Interrupted { contact: contact(id) });
}

fn is_redial(s: &Scene, id: &str) -> bool {
    s.contact(id).attributes.value("redial").as_deref() == Some("unverified")
}

#[test]
fn waiting_caller_regains_place_at_another_site() {
    let mut s = centre();
    dial(&mut s, "before", 1, "lviv");
    dial(&mut s, "cut", 2, "kyiv");
    dial(&mut s, "after", 3, "lviv");
    s.lose("kyiv");
    restore(&mut s);
    dial(&mut s, "again", 2, "dnipro");

    assert_eq!(s.record("cut").outcome, Outcome::Redialled);
    assert!(has_event(&s, "again", &HistoryEvent::RedialOf(contact("cut"))));
    assert_eq!(s.centre.queue(&queue("billing")).unwrap().length(), 3);
    s.add_ready_agent("lesia", "lviv", &[("billing", 1)]);
    assert_eq!(serve_all(&mut s, "lesia"), ["before", "again", "after"]);
}

#[test]
fn interrupted_conversation_continues_with_same_agent_and_notes() {
    let mut s = centre();
    s.add_ready_agent("lesia", "lviv", &[("billing", 1)]);
    dial(&mut s, "cut", 1, "kyiv");
    s.connect("cut");
    write_notes(&mut s, "cut", "refund promised");
    s.add_ready_agent("petro", "lviv", &[("billing", 1)]);
    s.lose("kyiv");
    dial(&mut s, "again", 1, "lviv");

    assert_eq!(s.with("again").as_deref(), Some("lesia"), "Petro has been idle for longer");
    assert_eq!(s.contact("again").notes().as_str(), "refund promised");
    assert!(is_redial(&s, "again"));
    assert_eq!(s.record("cut").outcome, Outcome::Redialled);
    restore(&mut s);
}

#[test]
fn interrupted_conversation_goes_first_if_its_agent_is_lost() {
    let mut s = centre();
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    dial(&mut s, "cut", 1, "kyiv");
    s.connect("cut");
    // This caller has the better position.
    let config = QueueConfig {
        head_starts: vec![(Priority::new(1).unwrap(), acd::config::HeadStart::By(seconds(600)))],
        ..queue_config("billing")
    };
    s.put_queue(config);
    s.enqueue(Enqueue { priority: Priority::new(1).unwrap(), ..call("vip", "billing") }, "lviv");
    s.lose("kyiv");
    dial(&mut s, "again", 1, "lviv");
    s.add_ready_agent("lesia", "lviv", &[("billing", 1)]);
    assert_eq!(serve_all(&mut s, "lesia"), ["again", "vip"]);
}

#[test]
fn crashed_pbx_frees_the_agent_and_keeps_places() {
    let mut s = centre();
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    dial(&mut s, "talking", 1, "kyiv");
    s.connect("talking");
    dial(&mut s, "waiting", 2, "kyiv");
    dial(&mut s, "gone", 3, "kyiv");
    for id in ["talking", "waiting", "gone", "gone"] {
        interrupt(&mut s, id);
        assert_eq!(s.state(id), "stranded");
    }
    dial(&mut s, "new", 4, "kyiv");
    dial(&mut s, "waiting-again", 2, "kyiv");
    dial(&mut s, "talking-again", 1, "lviv");
    s.complete_transferred("anna", "talking");
    assert_eq!(serve_all(&mut s, "anna"), ["talking-again", "waiting-again", "new"]);
    s.advance(acd::limits::RESCUE_CONFIRMED_AFTER);
    assert_eq!(serve_all(&mut s, "anna"), ["gone"]);
}

#[test]
fn redial_inherits_no_attributes() {
    let mut s = centre();
    let mut first = call_from("cut", &number(1));
    first.attributes = first.attributes.with_prepended("verified", "yes").unwrap();
    s.enqueue(first, "kyiv");
    s.lose("kyiv");
    dial(&mut s, "again", 1, "lviv");
    assert!(is_redial(&s, "again"));
    assert_eq!(s.contact("again").attributes.value("verified"), None);
}

#[test]
fn erasing_the_first_customer_covers_the_copied_notes() {
    let mut s = centre();
    s.add_ready_agent("lesia", "lviv", &[("billing", 1)]);
    let mut first = call_from("cut", &number(1));
    first.attributes = first.attributes.with_prepended("customer", "account-7").unwrap();
    s.enqueue(first, "kyiv");
    s.connect("cut");
    write_notes(&mut s, "cut", "refund promised");
    s.lose("kyiv");
    dial(&mut s, "again", 1, "lviv");
    assert_eq!(s.contact("again").attributes.value("customer"), None);
    assert!(s.contact("again").customers().contains(&"account-7".to_owned()));
}

#[test]
fn shared_incomplete_and_live_numbers_do_not_match() {
    let mut s = centre();
    dial(&mut s, "office-1", 1, "kyiv");
    dial(&mut s, "office-2", 1, "kyiv");
    dial(&mut s, "live", 2, "lviv");
    let incomplete = ["201", "0671234567", "anonymous", "+380"];
    for from in incomplete {
        s.enqueue(call_from(&format!("cut{}", from.len()), from), "kyiv");
    }
    s.lose("kyiv");
    for (n, from) in incomplete.into_iter().chain([&*number(1), &*number(2)]).enumerate() {
        let id = format!("new-{n}");
        s.enqueue(call_from(&id, from), "lviv");
        assert!(!is_redial(&s, &id), "{from}");
    }
    assert_eq!(s.centre.tables().contacts().count(), 13, "no contact was replaced");
}

#[test]
fn late_or_disabled_redial_starts_last_but_prevents_a_rescue() {
    for is_disabled in [false, true] {
        let mut s = centre();
        let options = QueueOptions { ignores_redials: is_disabled, ..QueueOptions::default() };
        s.apply_ok("olena", Put::new(WholeQueue { options, ..queue_config("billing").into() }));
        dial(&mut s, "cut", 1, "kyiv");
        dial(&mut s, "other", 2, "lviv");
        s.lose("kyiv");
        s.advance(if is_disabled { seconds(1) } else { Millis::minutes(5) });
        dial(&mut s, "again", 1, "lviv");
        assert!(!is_redial(&s, "again"));
        assert!(s.contact("other").place() < s.contact("again").place());
        assert_eq!(s.record("cut").outcome, Outcome::Redialled);
    }
}

#[test]
fn redial_is_admitted_to_a_queue_that_has_filled() {
    let mut s = centre();
    s.put_queue(QueueConfig { length_max: 1, ..queue_config("billing") });
    dial(&mut s, "cut", 1, "kyiv");
    s.lose("kyiv");
    dial(&mut s, "other", 2, "lviv");
    dial(&mut s, "again", 1, "lviv");
    assert_eq!((s.state("other"), s.state("again")), ("queued", "queued"));
}

#[test]
fn redials_wait_for_the_upgrade() {
    let mut s = Scene::at_level(4);
    s.put_queue(queue_config("billing"));
    s.attach("edge-kyiv", "kyiv");
    dial(&mut s, "cut", 1, "kyiv");
    let interrupted = ContactCommand::Interrupted { contact: contact("cut") };
    assert_eq!(s.refused("edge-kyiv", interrupted).code(), "needs-upgrade");
    s.lose("kyiv");
    dial(&mut s, "again", 1, "lviv");
    assert_eq!((s.state("cut"), is_redial(&s, "again")), ("stranded", false));
}

#[test]
fn ingress_is_warned_before_it_rings_a_phone_for_a_redial() {
    let mut s = centre();
    dial(&mut s, "cut", 1, "kyiv");
    interrupt(&mut s, "cut");
    for (name, number) in [("lesia", "201"), ("petro", "202")] {
        s.add_ready_agent(name, "lviv", &[("billing", 1)]);
        let (agent, epoch, phone) = (agent(name), s.epoch(name), Some(phone(number, "lviv")));
        s.apply_ok("desk", AgentCommand::UsePhone { agent, epoch, phone, alone: true });
    }
    dial(&mut s, "again", 1, "lviv");
    dial(&mut s, "other", 2, "lviv");
    assert!(matches!(
        s.history("again")[..],
        [.., ContactEvent::UnverifiedCaller, ContactEvent::Ring { .. }]
    ));
    assert!(matches!(
        s.history("other")[..],
        [.., ContactEvent::Offered { .. }, ContactEvent::Ring { .. }]
    ));
}

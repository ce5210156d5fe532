//! Unserved contacts: waiting contacts that no on-duty agent can take now or soon.

use acd::agent::Presence;
use acd::board::Board;
use acd::channel::Channel;
use acd::command::{AgentCommand, ConfigCommand, Put, TransferTarget};
use acd::config::{AgentConfig, Capacity, Overflow, SitePolicy, Step, WholeQueue};
use acd::contact::{Contact, Stage};
use acd::event::OfferEnd;
use acd::explain::Rule;
use acd::limits::PAST_OFFERS_MAX;
use acd::time::LogTime;

use crate::generator::CommandGenerator;
use crate::scene::*;

/// Creates a test centre in which the agents Anna in Kyiv and Boris in Lviv serve the `billing`
/// queue. Both take only calls.
fn two_agents() -> Scene {
    let mut s = Scene::new();
    let mut billing = queue_config("billing");
    billing.channels = all_channels();
    s.put_queue(billing);
    s.put_queue(queue_config("loans"));
    for (id, site) in [("anna", "kyiv"), ("boris", "lviv")] {
        let capacity = Capacity { max: [1, 0, 0, 0], ..Capacity::default() };
        s.add_ready_agent_with(AgentConfig {
            capacity,
            ..roster_entry(id, site, &[("billing", 1)])
        });
    }
    s
}

fn unserved_in(board: &Board, id: &str) -> u32 {
    let count = board.queue_rows(Some(&queue(id)))[0].unserved;
    let lately = board.queues_lately();
    assert_eq!(lately.iter().find(|row| row.queue.id().as_str() == id).unwrap().unserved, count);
    count
}

fn unserved(s: &Scene) -> u32 {
    unserved_in(&s.centre.board(), "billing")
}

/// Returns the queues whose waiting contacts no on-duty agent can take, but which the agent `id`
/// could serve if ready.
fn queues_needing(s: &Scene, id: &str) -> Vec<String> {
    let board = s.centre.board();
    let missed = board.missed_by(board.agent(s.centre.agent_slot(&agent(id)).unwrap()));
    missed.into_iter().map(ToString::to_string).collect()
}

#[test]
fn caller_is_unserved_once_all_agents_miss_the_offer() {
    let mut s = two_agents();
    s.call("c1", "billing", "kyiv");
    s.advance(seconds(20));
    assert_eq!((s.with("c1").as_deref(), unserved(&s)), (Some("boris"), 0));
    s.advance(seconds(20));
    assert_eq!((s.state("c1"), unserved(&s)), ("queued", 1));
    assert_eq!(queues_needing(&s, "anna"), ["billing"]);
    s.set_ready("anna");
    assert_eq!((unserved(&s), queues_needing(&s, "anna").len()), (0, 0));
}

#[test]
fn missed_caller_stays_unserved_while_ringing_again() {
    let mut s = two_agents();
    let mut billing = WholeQueue::from(queue_config("billing"));
    billing.options.ring_again = true;
    s.apply_ok("olena", Put::new(billing));
    s.call("c1", "billing", "kyiv");
    s.advance(seconds(20));
    assert_eq!((s.with("c1").as_deref(), unserved(&s)), (Some("boris"), 0));
    s.advance(seconds(20));
    assert_eq!((s.presence("boris"), s.state("c1"), unserved(&s)), (&Presence::Ready, "queued", 1));
    s.advance(seconds(40));
    assert_eq!(
        (s.with("c1").as_deref(), unserved(&s)),
        (Some("anna"), 1),
        "the agent was offered the contact before"
    );
    s.connect("c1");
    s.call("c2", "billing", "kyiv");
    assert_eq!(
        (s.with("c2").as_deref(), unserved(&s)),
        (Some("boris"), 0),
        "an eligible agent is present"
    );
    s.complete("c1");
    assert_eq!(unserved(&s), 0);
}

#[test]
fn busy_agents_serve_queue_unless_break_is_pending() {
    let mut s = two_agents();
    s.log_out("boris");
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.call("c2", "billing", "kyiv");
    assert_eq!(unserved(&s), 0);
    s.not_ready("anna", "lunch");
    assert_eq!(unserved(&s), 1);
}

#[test]
fn agent_with_phone_in_use_serves_queue() {
    let mut s = two_agents();
    s.log_out("boris");
    let phone = Some(phone("201", "kyiv"));
    s.apply_ok("olena", ConfigCommand::PutPhone { agent: agent("anna"), phone, expected: None });
    s.apply_ok("desk", AgentCommand::PhoneInUse { agent: agent("anna"), in_use: true });
    s.call("c1", "billing", "kyiv");
    assert_eq!((s.presence("anna").word(), unserved(&s)), ("not-ready", 0));
}

#[test]
fn unreachable_agents_and_out_of_service_sites_are_off_duty() {
    let mut s = two_agents();
    s.lose_session("anna");
    s.suspect("lviv");
    s.call("c1", "billing", "kyiv");
    assert_eq!((s.state("c1"), unserved(&s)), ("queued", 0), "Lviv may become reachable shortly");
    s.lose("lviv");
    assert_eq!(unserved(&s), 1);
    let mut s = two_agents();
    s.log_out("anna");
    s.drain("lviv");
    s.call("c1", "billing", "kyiv");
    assert_eq!(
        (unserved(&s), queues_needing(&s, "boris").len()),
        (1, 0),
        "becoming ready does not serve the contact"
    );
}

#[test]
fn missing_skill_leaves_callers_unserved_until_waiver_is_near() {
    let mut s = two_agents();
    s.put_skill("polish");
    let mut billing = queue_config("billing");
    let polish = Step { skills: requires(&[("polish", 3)]), ..step_at(0) };
    billing.steps = vec![polish, step_at(300)];
    s.put_queue(billing);
    s.call("c1", "billing", "kyiv");
    assert_eq!(unserved(&s), 1);
    s.advance(seconds(239));
    assert_eq!(unserved(&s), 1);
    s.advance(seconds(1));
    assert_eq!((s.state("c1"), unserved(&s)), ("queued", 0));
    assert_eq!(queues_needing(&s, "anna").len(), 0);
}

#[test]
fn caller_about_to_reach_other_agents_is_served() {
    let mut s = two_agents();
    let mut cards = queue_config("cards");
    cards.site_policy = SitePolicy::LocalFirst { spill_after: seconds(60) };
    s.put_queue(cards);
    s.add_ready_agent("vira", "dnipro", &[("cards", 1)]);
    s.call("far", "cards", "kyiv");
    assert_eq!((s.state("far"), unserved_in(&s.centre.board(), "cards")), ("queued", 0));

    let mut loans = queue_config("loans");
    (loans.wait_max, loans.overflow) = (seconds(61), Overflow::Queue(queue("billing")));
    s.put_queue(loans);
    s.call("c1", "loans", "kyiv");
    let in_loans = |s: &Scene| unserved_in(&s.centre.board(), "loans");
    assert_eq!(in_loans(&s), 1);
    s.advance(seconds(1));
    assert_eq!(in_loans(&s), 0);
    for id in ["anna", "boris"] {
        s.not_ready(id, "lunch");
    }
    assert_eq!(in_loans(&s), 1, "that queue has no agents either");
}

#[test]
fn caller_declined_by_all_is_unserved_until_accepted() {
    let mut s = two_agents();
    s.call("c1", "billing", "kyiv");
    s.decline("c1");
    assert_eq!((s.with("c1").as_deref(), unserved(&s)), (Some("boris"), 0));
    s.decline("c1");
    assert_eq!((s.state("c1"), unserved(&s)), ("queued", 1));
    s.advance(seconds(60));
    assert_eq!(
        (s.state("c1"), unserved(&s)),
        ("offered", 1),
        "both agents were offered the contact before"
    );
    s.accept("c1");
    assert_eq!(unserved(&s), 0);
}

#[test]
fn agent_who_declined_serves_caller_after_transfer() {
    let mut s = two_agents();
    s.call("c1", "billing", "kyiv");
    s.decline("c1");
    s.connect("c1");
    s.not_ready("boris", "lunch");
    s.transfer("c1", TransferTarget::Queue(queue("billing")));
    assert_eq!((s.state("c1"), unserved(&s)), ("queued", 0));
}

#[test]
fn caller_is_unserved_when_declines_exceed_offer_history() {
    let mut s = two_agents();
    for number in 0..PAST_OFFERS_MAX {
        s.add_ready_agent(&format!("agent-{number}"), "kyiv", &[("billing", 1)]);
    }
    s.call("c1", "billing", "kyiv");
    for _ in 0..PAST_OFFERS_MAX {
        assert_eq!(unserved(&s), 0);
        s.decline("c1");
    }
    assert_eq!((s.state("c1"), unserved(&s)), ("offered", 1));
}

#[test]
fn only_real_time_contacts_count_as_unserved() {
    let mut s = two_agents();
    for id in ["anna", "boris"] {
        s.log_out(id);
    }
    for (channel, count) in [
        (Channel::Email, 0),
        (Channel::Message, 0),
        (Channel::Chat, 1),
        (Channel::Callback, 2),
        (Channel::Voice, 3),
    ] {
        s.enqueue(on_channel(channel, &format!("{channel:?}").to_lowercase(), "billing"), "kyiv");
        assert_eq!(unserved(&s), count, "{channel:?}");
    }
    let until = LogTime(s.now + 3_600_000);
    let close =
        ConfigCommand::CloseQueue { queue: queue("billing"), until, flush: false, expected: None };
    s.apply_ok("olena", close);
    s.advance(seconds(1));
    assert_eq!(unserved(&s), 2, "all but the callback, which waits for the queue to open");
    s.attach("edge-kyiv", "kyiv");
    s.detach("edge-kyiv", "kyiv");
    assert_eq!(unserved(&s), 0, "the contacts' ingress is gone");
}

#[test]
fn contact_eligible_for_busy_agent_is_not_unserved() {
    let was_declined =
        |contact: &Contact| contact.past_offers.iter().any(|past| past.end == OfferEnd::Declined);
    let mut met = [0, 0];
    for seed in 0..12 {
        if seed >= 4 && met.iter().all(|count| *count > 100) {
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
            let board = s.centre.board();
            for row in board.queue_rows(None) {
                let waiting = board.customers().filter(|contact| {
                    (contact.stage == Stage::Queued || was_declined(contact))
                        && board.queue(contact.queue).id() == row.queue.id()
                });
                let is_served = |rule: &Rule| matches!(rule, Rule::Busy | Rule::None);
                let (served, others): (Vec<_>, Vec<_>) = waiting.partition(|contact| {
                    !was_declined(contact)
                        && s.centre.explain(&contact.id).unwrap().excluded.keys().any(is_served)
                });
                assert!(row.unserved as usize <= others.len(), "seed {seed}, entry {n}");
                met[0] += served.len();
                met[1] += row.unserved as usize;
            }
        }
    }
    assert!(met.iter().all(|count| *count > 100), "{met:?}");
}

//! Tests of the census: counts of agents and contacts.

use acd::census::{AgentCounts, QueueCensus, SiteCensus, StageCounts};
use acd::command::ConfigCommand;
use acd::event::SiteState;
use acd::time::{LogTime, Millis};

use crate::scene::*;

fn queue_of(s: &Scene, id: &str) -> QueueCensus {
    let census = s.centre.roll().count(LogTime(s.now));
    census.queues.into_iter().find(|queue| queue.id.as_str() == id).unwrap()
}

fn site_of(s: &Scene, id: &str) -> SiteCensus {
    let census = s.centre.roll().count(LogTime(s.now));
    census.sites.into_iter().find(|site| site.id.as_str() == id).unwrap()
}

/// Creates a test centre whose `billing` queue has five agents: one each talking, available, not
/// ready, unreachable and offline. The unreachable agent, Vira, logged in at Lviv, but her home
/// site is Dnipro.
fn five_agents() -> Scene {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.put_queue(queue_config("loans"));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1), ("loans", 2)]);
    s.call("c1", "billing", "lviv");
    s.connect("c1");
    s.add_ready_agent("boris", "kyiv", &[("billing", 1)]);
    s.not_ready("boris", "lunch");
    s.put_agent(roster_entry("vira", "lviv", &[("billing", 1)]));
    s.log_in("vira", "kyiv");
    s.lose_session("vira");
    s.put_agent(roster_entry("taras", "dnipro", &[("billing", 1)]));
    s.add_ready_agent("zoya", "kyiv", &[("billing", 1)]);
    s
}

#[test]
fn agent_is_counted_once_per_queue_and_site() {
    let s = five_agents();
    let all = AgentCounts {
        ready: 1,
        busy: 1,
        not_ready: 1,
        unreachable: 1,
        offline: 1,
        out_of_service: 0,
    };
    assert_eq!(queue_of(&s, "billing").agents, all);
    let anna = AgentCounts { busy: 1, ..AgentCounts::default() };
    assert_eq!(queue_of(&s, "loans").agents, anna);
    let kyiv = AgentCounts { ready: 1, busy: 1, not_ready: 1, ..AgentCounts::default() };
    assert_eq!(site_of(&s, "kyiv").agents, kyiv);
    let lviv = AgentCounts { unreachable: 1, ..AgentCounts::default() };
    assert_eq!(
        site_of(&s, "lviv").agents,
        lviv,
        "the agent counts where she works, not where her session was"
    );
    let dnipro = AgentCounts { offline: 1, ..AgentCounts::default() };
    assert_eq!(site_of(&s, "dnipro").agents, dnipro, "the agent counts at the home site");
    assert_eq!(all.by_word().map(|(_, count)| count).iter().sum::<u32>(), 5);
}

#[test]
fn ready_agents_at_drained_site_are_counted_separately() {
    let mut s = five_agents();
    s.drain("kyiv");
    let kyiv = AgentCounts { out_of_service: 1, busy: 1, not_ready: 1, ..AgentCounts::default() };
    assert_eq!(site_of(&s, "kyiv").agents, kyiv);
    assert_eq!(queue_of(&s, "billing").agents.out_of_service, 1);
}

#[test]
fn contacts_are_counted_by_stage_queue_and_site() {
    let mut s = five_agents();
    s.advance(seconds(1));
    s.call("c2", "billing", "lviv"); // Offered to Zoya.
    s.advance(seconds(5));
    s.call("c3", "billing", "lviv");
    let first = s.now;
    s.advance(seconds(10));
    s.call("c4", "billing", "dnipro");
    s.call("c5", "loans", "dnipro");
    s.call("c6", "loans", "kyiv");
    s.hang_up("c6", "kyiv");

    let census = s.centre.roll().count(LogTime(s.now));
    let expected = StageCounts { connected: 1, offered: 1, queued: 3, ..StageCounts::default() };
    assert_eq!(census.contacts, expected);
    assert_eq!((expected.before_agents(), expected.with_agents()), (1, 1));
    let ids: Vec<_> = census.queues.iter().map(|queue| queue.id.as_str()).collect();
    assert_eq!(ids, ["billing", "loans"]);

    let billing = queue_of(&s, "billing");
    assert_eq!(billing.contacts, StageCounts { queued: 2, ..expected });
    assert_eq!(billing.waiting_since, Some(LogTime(first)), "c3 has waited longest");
    assert_eq!(billing.today.answered, 1);
    let loans = queue_of(&s, "loans");
    assert_eq!((loans.contacts.queued, loans.today.abandoned), (1, 1));
    let lviv = site_of(&s, "lviv");
    assert_eq!(
        (lviv.waiting, lviv.engaged),
        (1, 0),
        "Lviv hosts the media of c3 and has no engaged agents"
    );
    assert_eq!(site_of(&s, "kyiv").engaged, 2, "c1 with anna, c2 with zoya");
    assert_eq!(site_of(&s, "dnipro").waiting, 2);

    s.lose("lviv");
    assert_eq!(site_of(&s, "lviv").state, SiteState::Lost);
}

#[test]
fn roll_is_frozen_but_counters_reset_on_new_day() {
    let mut s = five_agents();
    let roll = s.centre.roll();
    s.call("c2", "billing", "kyiv");
    s.complete("c1");
    assert_eq!(roll.count(roll.now()).contacts.connected, 1);
    assert_eq!(queue_of(&s, "billing").today.answered, 1);
    let tomorrow = LogTime(s.now).plus(Millis::days(1));
    let census = s.centre.roll().count(tomorrow);
    assert_eq!(census.queues[0].today.answered, 0, "nothing was counted on that day");
}

#[test]
fn deleted_queues_are_not_counted_and_slots_are_reused() {
    let mut s = five_agents();
    for id in ["a", "b", "c"] {
        s.put_queue(queue_config(id));
    }
    let delete = ConfigCommand::DeleteQueue { queue: queue("b"), successor: None, expected: None };
    s.apply_ok("olena", delete);
    let ids = |s: &Scene| {
        let census = s.centre.roll().count(LogTime(s.now));
        census.queues.iter().map(|queue| queue.id.to_string()).collect::<Vec<_>>()
    };
    assert_eq!(ids(&s), ["a", "billing", "c", "loans"]);
    s.put_queue(queue_config("d"));
    assert_eq!(ids(&s), ["a", "billing", "c", "d", "loans"]);
}

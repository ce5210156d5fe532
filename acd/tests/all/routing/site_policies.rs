//! Site policies: how a queue distributes contacts across sites.

use std::collections::BTreeMap;

use acd::channel::{Channel, Channels};
use acd::command::SiteCommand;
use acd::config::{AgentConfig, Capacity, QueueConfig, SitePolicy};
use acd::event::{ContactEvent, SiteChoice};
use acd::time::Millis;

use crate::scene::*;

fn scene_with(site_policy: SitePolicy) -> Scene {
    let mut s = Scene::new();
    s.put_queue(QueueConfig { site_policy, ..queue_config("billing") });
    s
}

/// Staffs a site with `count` agents named `<site>-1`, `<site>-2` and so on.
fn staff_site(s: &mut Scene, site: &str, count: usize) {
    for n in 1..=count {
        s.add_ready_agent(&format!("{site}-{n}"), site, &[("billing", 1)]);
    }
}

/// Enqueues a call in Kyiv and returns the site of the agent to whom it is offered.
fn offered_site(s: &mut Scene, id: &str) -> String {
    s.call(id, "billing", "kyiv");
    let agent = s.with(id).unwrap();
    agent.split('-').next().unwrap().to_string()
}

#[test]
fn any_policy_pools_all_sites() {
    let mut s = scene_with(SitePolicy::Any);
    staff_site(&mut s, "lviv", 1);
    staff_site(&mut s, "kyiv", 1);
    assert_eq!(
        offered_site(&mut s, "c1"),
        "lviv",
        "the longest-idle agent is chosen regardless of the caller's site"
    );
    assert_eq!(s.reason("c1").site, SiteChoice::Any);
}

// -- Local first ----------------------------------------------------------------------------------

#[test]
fn local_first_waits_for_own_site_then_spills() {
    let mut s = scene_with(SitePolicy::LocalFirst { spill_after: seconds(10) });
    staff_site(&mut s, "lviv", 1);
    s.call("c1", "billing", "kyiv");
    s.advance(Millis(9_999));
    assert_eq!(s.state("c1"), "queued");
    s.advance(Millis(1));
    assert_eq!(s.with("c1").as_deref(), Some("lviv-1"));
    assert_eq!(s.reason("c1").site, SiteChoice::Spilled);
    assert!(s.history("c1").contains(&&ContactEvent::Spilled));
}

#[test]
fn local_first_prefers_own_site_after_spill_time() {
    let mut s = scene_with(SitePolicy::LocalFirst { spill_after: Millis::ZERO });
    staff_site(&mut s, "lviv", 1);
    staff_site(&mut s, "kyiv", 1);
    assert_eq!(offered_site(&mut s, "c1"), "kyiv");
    assert_eq!(s.reason("c1").site, SiteChoice::Local);
    assert_eq!(offered_site(&mut s, "c2"), "lviv");
}

#[test]
fn grade_takes_precedence_over_site() {
    let mut s = scene_with(SitePolicy::LocalFirst { spill_after: Millis::ZERO });
    s.add_ready_agent("kyiv-1", "kyiv", &[("billing", 2)]);
    staff_site(&mut s, "lviv", 1);
    assert_eq!(offered_site(&mut s, "c1"), "lviv");
}

#[test]
fn local_first_does_not_wait_for_lost_site() {
    let mut s = scene_with(SitePolicy::LocalFirst { spill_after: seconds(600) });
    staff_site(&mut s, "lviv", 2);
    s.call("c1", "billing", "kyiv");
    assert_eq!(s.state("c1"), "queued");
    s.lose("kyiv");
    assert_eq!(s.state("c1"), "offered", "without delay");
    s.call("c2", "billing", "kyiv");
    assert_eq!(s.state("c2"), "offered");
}

#[test]
fn agent_site_follows_session_below_level_7() {
    let mut s = Scene::at_level(6);
    let site_policy = SitePolicy::LocalFirst { spill_after: seconds(600) };
    s.put_queue(QueueConfig { site_policy, ..queue_config("billing") });
    s.put_agent(roster_entry("anna", "lviv", &[("billing", 1)]));
    s.log_in("anna", "kyiv");
    s.set_ready("anna");
    s.call("c1", "billing", "kyiv");
    assert_eq!(s.with("c1").as_deref(), Some("anna"));
}

// -- Shares ---------------------------------------------------------------------------------------

fn shares(list: &[(&str, u32)]) -> SitePolicy {
    SitePolicy::Shares(list.iter().map(|(id, n)| (site(id), *n)).collect())
}

#[test]
fn shares_are_exact_and_evenly_interleaved() {
    let mut s = scene_with(shares(&[("kyiv", 5), ("lviv", 3), ("dnipro", 2)]));
    for site in ["kyiv", "lviv", "dnipro"] {
        staff_site(&mut s, site, 1);
    }
    let mut got: BTreeMap<String, usize> = BTreeMap::new();
    for n in 1..=200usize {
        let id = format!("c{n}");
        *got.entry(offered_site(&mut s, &id)).or_default() += 1;
        assert_eq!(s.reason(&id).site, SiteChoice::Share);
        s.hang_up(&id, "kyiv");
        for (site, tenths) in [("kyiv", 5), ("lviv", 3), ("dnipro", 2)] {
            let actual = got.get(site).copied().unwrap_or(0);
            assert!((n * tenths).abs_diff(actual * 10) <= 10, "{site}: {actual} of {n}");
        }
    }
    assert_eq!(got.into_values().collect::<Vec<_>>(), [40, 100, 60]);
}

#[test]
fn site_without_available_agents_yields_its_share() {
    let mut s = scene_with(shares(&[("kyiv", 9), ("lviv", 1)]));
    staff_site(&mut s, "lviv", 3);
    for id in ["c1", "c2", "c3"] {
        assert_eq!(offered_site(&mut s, id), "lviv");
    }
}

#[test]
fn site_without_share_is_last_resort() {
    let mut s = scene_with(shares(&[("kyiv", 1)]));
    staff_site(&mut s, "dnipro", 1);
    staff_site(&mut s, "kyiv", 1);
    assert_eq!(offered_site(&mut s, "c1"), "kyiv");
    assert_eq!(offered_site(&mut s, "c2"), "dnipro");
}

// -- Free capacity --------------------------------------------------------------------------------

#[test]
fn free_capacity_picks_site_with_most_available_agents() {
    let mut s = scene_with(SitePolicy::FreeCapacity { hysteresis: 1 });
    staff_site(&mut s, "kyiv", 1);
    staff_site(&mut s, "lviv", 3);
    assert_eq!(offered_site(&mut s, "c1"), "lviv");
    assert_eq!(s.reason("c1").site, SiteChoice::FreeCapacity);
}

#[test]
fn free_capacity_switches_site_only_beyond_hysteresis() {
    let mut s = scene_with(SitePolicy::FreeCapacity { hysteresis: 2 });
    staff_site(&mut s, "lviv", 4);
    staff_site(&mut s, "kyiv", 3);
    // Available agents, Lviv to Kyiv: 4:3, 3:3, 2:3, then 1:3, when Kyiv leads by two.
    let sites: Vec<_> = (1..=4).map(|n| offered_site(&mut s, &format!("c{n}"))).collect();
    assert_eq!(sites, ["lviv", "lviv", "lviv", "kyiv"]);
}

#[test]
fn suspect_site_has_no_free_capacity() {
    let mut s = scene_with(SitePolicy::FreeCapacity { hysteresis: 2 });
    staff_site(&mut s, "lviv", 4);
    staff_site(&mut s, "kyiv", 1);
    assert_eq!(offered_site(&mut s, "c1"), "lviv");
    s.apply_ok("node-1", SiteCommand::Suspect { site: site("lviv") });
    assert_eq!(offered_site(&mut s, "c2"), "kyiv");
}

#[test]
fn free_capacity_prefers_idle_agents_to_those_in_chat() {
    let mut s = Scene::new();
    let (channels, site_policy) =
        (Channels::of(&[Channel::Chat]), SitePolicy::FreeCapacity { hysteresis: 2 });
    s.put_queue(QueueConfig { channels, site_policy, ..queue_config("chats") });
    let agents = [("k1", "kyiv"), ("k2", "kyiv"), ("k3", "kyiv"), ("l1", "lviv"), ("l2", "lviv")];
    for (id, site) in agents {
        let capacity = Capacity { max: [1, 4, 1, 1], ..Capacity::default() };
        s.add_ready_agent_with(AgentConfig { capacity, ..roster_entry(id, site, &[("chats", 1)]) });
    }
    for number in 1..=10 {
        let id = format!("c{number}");
        s.enqueue(on_channel(Channel::Chat, &id, "chats"), "kyiv");
        s.connect_chat(&id);
        let load = |id: &str| s.centre.agent(&agent(id)).unwrap().load()[1];
        let loads = agents.map(|(id, _)| load(id));
        let (least, most) = (loads.iter().min().unwrap(), loads.iter().max().unwrap());
        assert!(most - least <= 1, "after {number}: {loads:?}");
    }
}

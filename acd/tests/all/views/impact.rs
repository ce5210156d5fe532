//! Tests of the preview of how draining or losing a site would affect its work.

use std::collections::BTreeSet;

use acd::board::{AgentStateCounts, Board};
use acd::channel::Channel;
use acd::impact::{Load, QueueImpact, SiteImpact};
use acd::time::Millis;

use crate::scene::*;

/// Creates a busy test centre. In Lviv, the agent Anna is talking, Anton has an offer and Olha is
/// at lunch. In Kyiv, Boris is available for the `loans` queue and Vira for `sales`. One `billing`
/// call waits at each site.
fn busy_centre() -> Scene {
    let mut s = Scene::new();
    for id in ["billing", "loans", "sales"] {
        s.put_queue(queue_config(id));
    }
    for site in ["kyiv", "lviv"] {
        s.attach(&format!("edge-{site}"), site);
    }
    s.add_ready_agent("anna", "lviv", &[("billing", 1)]);
    s.call("talks", "billing", "kyiv");
    s.connect("talks");
    s.add_ready_agent("anton", "lviv", &[("billing", 1)]);
    s.call("rings", "billing", "lviv");
    s.add_ready_agent("olha", "lviv", &[("billing", 1), ("loans", 1)]);
    s.not_ready("olha", "lunch");
    s.call("waits-in-lviv", "billing", "lviv");
    s.call("waits-in-kyiv", "billing", "kyiv");
    s.add_ready_agent("boris", "kyiv", &[("loans", 1)]);
    s.add_ready_agent("vira", "kyiv", &[("sales", 1)]);
    s
}

fn impact<R>(s: &Scene, site_name: &str, inspect: impl FnOnce(SiteImpact<'_>) -> R) -> R {
    let partitioned = s.centre.attached_only_at(&site(site_name));
    let board: Board = s.centre.board();
    inspect(board.site_impact(&site(site_name), &partitioned).unwrap())
}

fn of<'a, 'b>(impact: &'a SiteImpact<'b>, id: &str) -> &'a QueueImpact<'b> {
    impact.queues.iter().find(|q| q.queue.id().as_str() == id).unwrap()
}

#[test]
fn impact_lists_site_contacts_agents_and_nodes() {
    let s = busy_centre();
    impact(&s, "lviv", |lviv| {
        assert_eq!((lviv.offered, lviv.talking, lviv.wrapping_up), (1, 1, 0));
        assert_eq!(lviv.waiting, 1, "the contact's media is at that site");
        assert_eq!(
            lviv.agents,
            AgentStateCounts { busy: 2, not_ready: 1, ..AgentStateCounts::default() }
        );
        assert_eq!(lviv.nodes, [Scene::node_of("lviv")]);
        assert_eq!(lviv.site.revision, s.centre.site(&site("lviv")).unwrap().revision);
        let queues: Vec<_> = lviv.queues.iter().map(|q| q.queue.id().to_string()).collect();
        assert_eq!(queues, ["billing", "loans"], "the sales queue is unaffected");
    });
    let board = s.centre.board();
    assert!(board.site_impact(&site("odesa"), &BTreeSet::new()).is_none());
}

#[test]
fn site_loss_matches_preview() {
    let mut s = busy_centre();
    let foretold = impact(&s, "lviv", |lviv| (lviv.offered, lviv.talking, lviv.agents.not_ready));
    s.lose("lviv");
    let ends = s.offer_ends("rings").len() as u32;
    let orphans = u32::from(s.contact("talks").orphaned);
    assert_eq!((ends, orphans, 1), foretold);
    assert_eq!(s.presence("olha").word(), "unreachable");
}

#[test]
fn impact_shows_remaining_staff_per_queue() {
    let mut s = busy_centre();
    impact(&s, "lviv", |lviv| {
        let billing = of(&lviv, "billing");
        assert_eq!((billing.waiting, billing.handled, billing.handled_there), (2, 2, 2));
        assert_eq!(billing.agents_elsewhere, AgentStateCounts::default());
        // Two contacts wait and two are being handled, by two agents with a capacity of one each.
        // Olha is at lunch.
        assert_eq!(billing.load_now, Load::PerMille(2_000));
        assert_eq!(billing.load_then, Load::Nobody);
        let loans = of(&lviv, "loans");
        assert_eq!(
            loans.agents_elsewhere,
            AgentStateCounts { free: 1, ..AgentStateCounts::default() }
        );
        assert_eq!((loans.load_now, loans.load_then), (Load::PerMille(0), Load::PerMille(0)));
        // Overall, each of the four ready agents counts once.
        assert_eq!((lviv.load_now, lviv.load_then), (Load::PerMille(1_000), Load::PerMille(2_000)));
    });
    // Agents at drained Dnipro do not count as remaining staff.
    s.add_ready_agent("dasha", "dnipro", &[("billing", 1)]);
    impact(&s, "lviv", |lviv| assert_eq!(of(&lviv, "billing").agents_elsewhere.busy, 1));
    s.drain("dnipro");
    impact(&s, "lviv", |lviv| assert_eq!(of(&lviv, "billing").agents_elsewhere.busy, 0));
}

#[test]
fn site_return_reduces_load_on_others() {
    let mut s = busy_centre();
    let before = impact(&s, "lviv", |lviv| (lviv.load_now, lviv.load_back));
    assert_eq!(before, (Load::PerMille(1_000), Load::PerMille(1_000)));
    s.drain("lviv");
    impact(&s, "lviv", |lviv| {
        assert_eq!((lviv.load_now, lviv.load_then), (Load::PerMille(2_000), Load::PerMille(2_000)));
        assert_eq!(lviv.load_back, Load::PerMille(1_000));
        let billing = of(&lviv, "billing");
        assert_eq!((billing.load_now, billing.load_back), (Load::Nobody, Load::PerMille(2_000)));
    });
}

#[test]
fn load_accounts_for_agent_capacity() {
    let mut s = Scene::new();
    let mut config = queue_config("care");
    config.channels = all_channels();
    s.put_queue(config);
    s.add_ready_agent("anna", "lviv", &[("care", 1)]);
    s.add_ready_agent("boris", "kyiv", &[("care", 1)]);
    s.attach("edge-kyiv", "kyiv");
    for n in 0..3 {
        s.enqueue(on_channel(Channel::Chat, &format!("chat-{n}"), "care"), "kyiv");
    }
    // Two agents with a capacity of three chats each, then only one.
    impact(&s, "lviv", |lviv| {
        assert_eq!((lviv.load_now, lviv.load_then), (Load::PerMille(500), Load::PerMille(1_000)));
    });
    // A call blocks chats, so its share is added.
    s.call("call", "care", "kyiv");
    impact(&s, "lviv", |lviv| assert_eq!(lviv.load_then, Load::PerMille(2_000)));
}

#[test]
fn contacts_of_single_site_ingress_count_as_cut_off() {
    let mut s = busy_centre();
    s.attach("edge-kyiv", "lviv");
    impact(&s, "lviv", |lviv| {
        assert_eq!(lviv.cut_off, 2, "the contacts of edge-lviv are disconnected")
    });
    impact(&s, "kyiv", |kyiv| assert_eq!(kyiv.cut_off, 0, "edge-kyiv has a stream to Lviv"));
    impact(&s, "dnipro", |dnipro| assert_eq!(dnipro.cut_off, 0));
    let foretold = impact(&s, "lviv", |lviv| lviv.cut_off);
    s.lose("lviv");
    let stranded = ["rings", "waits-in-lviv"].iter().filter(|id| s.state(id) == "stranded");
    assert_eq!(stranded.count() as u32, foretold);
    s.advance(Millis(1));
    impact(&s, "lviv", |lviv| assert_eq!(lviv.cut_off, 0, "the contacts are already disconnected"));
}

#[test]
fn lost_site_has_no_further_impact() {
    let mut s = busy_centre();
    s.lose("lviv");
    impact(&s, "lviv", |lviv| {
        assert_eq!((lviv.offered, lviv.agents.free, lviv.agents.busy), (0, 0, 0));
        assert_eq!(lviv.agents.unreachable, 3);
        assert_eq!(lviv.load_now, lviv.load_then, "no agent at the site accepts contacts now");
    });
}

#[test]
fn consultation_does_not_count_as_waiting() {
    let mut s = busy_centre();
    let waiting = |s: &Scene| {
        let billing = |lviv: SiteImpact<'_>| (of(&lviv, "billing").waiting, lviv.load_now);
        impact(s, "lviv", billing)
    };
    let before = waiting(&s);
    s.consult("talks", "ask", to_queue("billing"));
    assert_eq!(s.state("ask"), "queued");
    assert_eq!(waiting(&s), before);
}

//! Tests of island mode: a partitioned site serves its own callers and merges its state afterwards.

mod concurrent_changes;
mod cross_site;
mod drill_service;
mod late_events;
mod randomised;
mod recording_pauses;
mod rescue;

use acd::channel::Channel;
use acd::command::{
    ClusterCommand, Command, ConfigCommand, ContactCommand, DrillCommand, HeldContact, Put,
    SiteCommand, WorkCommand,
};
use acd::config::{ReturnMode, SiteConfig, SiteOptions, WholeSite};
use acd::drill::DrillPlan;
use acd::event::{ContactEvent, Event};
use acd::ids::{DrillId, NodeId, OfferToken};
use acd::island::MergeBuilder;
use acd::record::Record;
use acd::reply::{Reply, Verdict};
use acd::report::Subject;
use acd::roles::Role;
use acd::time::{LogTime, Millis};

use crate::contacts::histories::restore;
use crate::scene::*;

/// Creates three sites with island mode enabled, each with a connector (`edge-kyiv`, …), and the
/// queue `billing`.
fn centre() -> Scene {
    let mut s = Scene::new();
    enable_island_mode(&mut s);
    s.put_queue(queue_config("billing"));
    s
}

pub fn enable_island_mode(s: &mut Scene) {
    for site_name in ["kyiv", "lviv", "dnipro"] {
        let config = SiteConfig::new(site(site_name), label(site_name));
        let options = SiteOptions { island: Some(seconds(10)), ..SiteOptions::default() };
        s.apply_ok("olena", Put::new(WholeSite { config, options }));
        let connector = format!("edge-{site_name}");
        s.grant(&connector, &[Role::Ingress, Role::Gateway], Some(site_name));
        s.attach(&connector, site_name);
    }
}

/// Copies a test centre, to serve as the other side of a network partition.
fn fork_scene(s: &Scene) -> Scene {
    let (events, log, records) = (Vec::new(), Vec::new(), Vec::new());
    Scene { centre: s.centre.clone(), now: s.now, index: s.index, events, log, records }
}

fn isolated(epoch: u64) -> ClusterCommand {
    ClusterCommand::Isolated { epoch, node: NodeId(1) }
}

fn end_island() -> ClusterCommand {
    ClusterCommand::EndIsland { site: site("kyiv") }
}

/// Partitions the Kyiv site and returns its side of the partition. The cluster declares the site
/// lost after three seconds, and the site enters island mode after ten.
pub fn partition(s: &mut Scene) -> Scene {
    let mut island = fork_scene(s);
    s.now += 3_000;
    s.lose("kyiv");
    island.now += 10_000;
    island.apply_ok("node-1", isolated(7));
    island
}

/// Connects Kyiv's clients to `s`, one side of a network partition: attaches the PBX connector,
/// logs in `agents` and reports `calls` as still in progress. Returns the status of each call.
pub fn connect_site(
    s: &mut Scene,
    agents: &[&str],
    calls: &[(&str, Option<OfferToken>)],
) -> Vec<Verdict> {
    s.attach("edge-kyiv", "kyiv");
    for agent in agents {
        s.log_in(agent, "kyiv");
    }
    let held = |(id, token): &(&str, _)| HeldContact { contact: contact(id), token: *token };
    let contacts = calls.iter().map(held).collect();
    match s.apply_ok("edge-kyiv", ContactCommand::Reattach { contacts }) {
        Reply::Verdicts(verdicts) => verdicts,
        other => panic!("{other:?}"),
    }
}

/// Returns the commands that merge the state of a site in island mode back into the cluster.
fn merge_commands(island: &Scene) -> Vec<ClusterCommand> {
    let mut back = MergeBuilder::new(&island.centre).expect("the state is in island mode");
    let mut parts: Vec<_> = island.records.iter().filter_map(|record| back.add(record)).collect();
    parts.extend(back.rest());
    parts
}

/// Ends the simulated network partition between the cluster `s` and Kyiv's `island`: returns Kyiv
/// to service and ends its island mode.
fn heal(s: &mut Scene, island: &mut Scene) {
    s.now = s.now.max(island.now);
    island.now = s.now;
    s.caught_up("kyiv");
    s.apply_ok("olena", SiteCommand::Return { site: site("kyiv"), expected: None });
    island.apply_ok("node-1", end_island());
}

pub fn merge(s: &mut Scene, island: &mut Scene) {
    heal(s, island);
    for part in merge_commands(island) {
        s.apply_ok("node-1", part);
    }
}

/// Returns the ids of the closed contacts, in the order in which they closed.
fn closed_contacts(s: &Scene) -> Vec<String> {
    let ids = s.events.iter().filter_map(|event| match event {
        Event::Contact { contact, what: ContactEvent::Closed(_) } => Some(contact.to_string()),
        _ => None,
    });
    ids.collect()
}

/// Returns how many contacts the interval statistics count as offered, by interval.
fn offered_by_interval(s: &Scene) -> Vec<(LogTime, u32)> {
    let recorded = s.records.iter().filter_map(|record| match record {
        Record::Tally(stats) => Some(&**stats),
        _ => None,
    });
    let tallies = recorded.chain([&**s.centre.interval_stats()]);
    let rows = tallies.flat_map(|stats| stats.rows.iter());
    let queues = rows.filter(|(key, _)| key.subject == Subject::Queue);
    queues.map(|(key, sums)| (key.quarter, sums.contacts.offered)).collect()
}

fn waiting(s: &Scene) -> u32 {
    s.centre.queue(&queue("billing")).unwrap().length()
}

#[test]
fn island_keeps_conversations_and_queue_positions() {
    let mut s = centre();
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.call("c2", "billing", "kyiv");
    let (token, second) = (s.token("c1"), s.contact("c2").clone());
    let held = [("c1", Some(token)), ("c2", None)];
    let verdicts = [Verdict::WithAgent(token), Verdict::Waiting];

    let mut island = partition(&mut s);
    assert_eq!(connect_site(&mut island, &["anna"], &held), verdicts);
    assert_eq!(island.contact("c2").place(), second.place());
    s.advance(Millis::minutes(20));
    island.advance(Millis::minutes(20));
    assert_eq!(
        (s.state("c1"), s.state("c2")),
        ("connected", "stranded"),
        "the contacts are retained"
    );
    assert_eq!(waiting(&s), 0, "the contacts wait elsewhere");

    merge(&mut s, &mut island);
    assert_eq!(connect_site(&mut s, &["anna"], &held), verdicts);
    let on_island = s.contact("c2");
    assert_eq!(
        (on_island.place(), on_island.arrived, on_island.entered_queue),
        (second.place(), second.arrived, second.entered_queue)
    );
    s.complete("c1");
    assert!(s.record("c1").talk >= Millis::minutes(20), "talk time covers the whole conversation");
    assert_eq!(s.with("c2").as_deref(), Some("anna"));
}

#[test]
fn agents_logged_in_elsewhere_continue_at_their_phones_site() {
    let mut s = centre();
    for (id, name) in [("anna", "201"), ("boris", "202")] {
        s.add_ready_agent(id, "lviv", &[("billing", 1)]);
        let phone = Some(phone(name, "kyiv"));
        s.apply_ok("olena", ConfigCommand::PutPhone { agent: agent(id), phone, expected: None });
    }
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    let token = s.token("c1");
    let (held, verdicts) = ([("c1", Some(token))], [Verdict::WithAgent(token)]);

    let mut island = partition(&mut s);
    for id in ["anna", "boris"] {
        s.lose_session(id);
    }
    assert_eq!(connect_site(&mut island, &["anna", "boris"], &held), verdicts);
    island.call("c2", "billing", "kyiv");
    assert_eq!(
        island.with("c2").as_deref(),
        Some("boris"),
        "the agent becomes ready again automatically"
    );
    island.hang_up("c2", "kyiv");
    s.advance(Millis::minutes(20));
    island.advance(Millis::minutes(20));

    merge(&mut s, &mut island);
    assert_eq!(connect_site(&mut s, &["anna"], &held), verdicts);
    s.complete("c1");
    assert_eq!(closed_contacts(&s), ["c2", "c1"]);
}

#[test]
fn joining_site_inherits_island_mode() {
    for (mut s, after) in [(centre(), Some(seconds(10))), (Scene::new(), None)] {
        s.apply_ok("olena", crate::cluster::joining::issue(1, "odesa", acd::site::NodeRole::Voter));
        s.apply_ok("node-1", crate::cluster::joining::redeem(1, 1, "odesa-1:7400"));
        assert_eq!(s.centre.site(&site("odesa")).unwrap().options.island, after);
    }
}

#[test]
fn calls_from_before_upgrade_continue_on_island() {
    let mut s = Scene::at_level(3);
    s.put_queue(queue_config("billing"));
    s.attach("edge-kyiv", "kyiv");
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.call("c2", "billing", "kyiv");
    assert_eq!(s.refused("node-1", isolated(7)).code(), "needs-upgrade");
    s.apply_ok("olena", ClusterCommand::RaiseVersion { to: 4 });
    enable_island_mode(&mut s);

    let token = s.token("c1");
    let held = [("c1", Some(token)), ("c2", None)];
    let verdicts = [Verdict::WithAgent(token), Verdict::Waiting];
    let mut island = partition(&mut s);
    assert_eq!(connect_site(&mut island, &["anna"], &held), verdicts);
    merge(&mut s, &mut island);
    assert_eq!(connect_site(&mut s, &["anna"], &held), verdicts);
    s.complete("c1");
    assert_eq!(s.with("c2").as_deref(), Some("anna"));
}

#[test]
fn site_awaiting_manual_return_keeps_its_callers() {
    let mut s = centre();
    let mut config = SiteConfig::new(site("kyiv"), label("kyiv"));
    config.return_mode = ReturnMode::ByHand;
    let options = SiteOptions { island: Some(seconds(10)), ..SiteOptions::default() };
    s.apply_ok("olena", Put::new(WholeSite { config, options }));
    s.call("c1", "billing", "kyiv");
    let place = s.contact("c1").place();
    let mut island = partition(&mut s);
    connect_site(&mut island, &[], &[("c1", None)]);
    s.caught_up("kyiv");
    s.advance(Millis::hours(13));
    assert_eq!(
        (s.state("c1"), waiting(&s)),
        ("stranded", 0),
        "the site's island keeps serving the contact"
    );

    merge(&mut s, &mut island);
    assert_eq!(connect_site(&mut s, &[], &[("c1", None)]), [Verdict::Waiting]);
    assert_eq!(s.contact("c1").place(), place);
}

#[test]
fn call_is_merged_from_every_stage() {
    let called = |island: &mut Scene| island.call("c1", "billing", "kyiv");
    type Stage = (&'static str, fn(&mut Scene), &'static str);
    let stages: [Stage; 7] = [
        ("queued", |island| island.not_ready("anna", "lunch"), "queued"),
        ("offered", |_| {}, "offered"),
        // The connector may bridge the call during the merge.
        ("accepted", |island| island.accept("c1"), "accepted"),
        ("connected", |island| island.connect("c1"), "connected"),
        (
            "held",
            |island| {
                island.connect("c1");
                island.hold("c1");
            },
            "held",
        ),
        (
            "wrap-up",
            |island| {
                island.connect("c1");
                island.end("c1");
            },
            "wrap-up",
        ),
        (
            "scheduled",
            |island| {
                let command =
                    ContactCommand::RequestCallback { contact: contact("c1"), not_before: None };
                island.apply_ok("edge-kyiv", command);
            },
            "offered",
        ),
    ];
    for (on_island, setup, back) in stages {
        let mut s = centre();
        s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
        let mut island = partition(&mut s);
        connect_site(&mut island, &["anna"], &[]);
        if on_island == "queued" {
            setup(&mut island);
            called(&mut island);
        } else {
            called(&mut island);
            setup(&mut island);
        }
        assert_eq!(island.state("c1"), on_island);
        island.advance(seconds(1));
        assert_eq!(island.state("c1"), on_island, "an island places no callbacks");
        let token = island.contact("c1").stage.engagement().map(|with| with.token);
        let token = token.filter(|_| ["connected", "held"].contains(&on_island));
        let arrived = island.contact("c1").arrived;

        merge(&mut s, &mut island);
        connect_site(&mut s, &["anna"], &[("c1", token)]);
        s.advance(seconds(1));
        assert_eq!((s.state("c1"), s.contact("c1").arrived), (back, arrived), "{on_island}");
    }
}

#[test]
fn closed_contact_is_recorded_once_where_it_ended() {
    let mut s = centre();
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    let token = s.token("c1");
    let mut island = partition(&mut s);
    connect_site(&mut island, &["anna"], &[("c1", Some(token))]);
    island.complete("c1");
    island.call("c2", "billing", "kyiv");
    island.connect("c2");
    island.complete("c2");
    s.advance(Millis::minutes(40));
    island.advance(Millis::minutes(40));

    merge(&mut s, &mut island);
    assert_eq!(closed_contacts(&s), ["c1", "c2"]);
    assert_eq!(s.record("c2"), island.record("c2"));
    let morning = LogTime(MORNING_MS / 900_000 * 900_000);
    assert_eq!(offered_by_interval(&s), [(morning, 2)]);
    let merged = s.centre.merge_of(7).expect("the state is in island mode");
    assert_eq!((merged.whole, merged.closed, merged.live), (true, 2, 0));
    assert_eq!(s.centre.island(), None);
    let is_of_islands = |command: &Command| {
        use ClusterCommand::{EndIsland, Isolated};
        matches!(command, Command::Cluster(Isolated { .. } | EndIsland { .. }))
    };
    let entries = s.audit().into_iter().filter(|entry| is_of_islands(&entry.command));
    assert_eq!(entries.count(), 2, "the start and end of island mode are audited");
}

#[test]
fn merge_parts_are_idempotent() {
    let mut s = centre();
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    let mut island = partition(&mut s);
    connect_site(&mut island, &["anna"], &[]);
    for number in 0..80 {
        let id = format!("c{number}");
        island.call(&id, "billing", "kyiv");
        island.connect(&id);
        let text = notes(&"x".repeat(1_900));
        island.work(&id, |contact, token| WorkCommand::SetNotes { contact, token, notes: text });
        island.complete(&id);
    }
    island.call("waits", "billing", "kyiv");
    // Closed contacts are merged while the island is still serving.
    let mut early = MergeBuilder::new(&island.centre).expect("the state is in island mode");
    let first: Vec<_> = island.records.iter().filter_map(|record| early.add(record)).collect();
    assert!(first.len() >= 2 && early.rest().is_empty());
    heal(&mut s, &mut island);
    let all = merge_commands(&island);
    restore(&mut island);
    assert_eq!(merge_commands(&island), all, "the result is the same after a restart");
    let items = |part: &ClusterCommand| match part {
        ClusterCommand::Adopt { part, items, .. } => (*part, items.clone()),
        other => panic!("{other:?}"),
    };
    assert!(first.iter().map(items).eq(all.iter().take(first.len()).map(items)));
    let mut later =
        MergeBuilder::from_part(&island.centre, 1).expect("the state is in island mode");
    let recorded = island.records.iter().filter(|record| !matches!(record, Record::Tally(_)));
    let recorded = recorded.skip(items(&all[0]).1.len());
    let mut rest: Vec<_> = recorded.filter_map(|record| later.add(record)).collect();
    rest.extend(later.rest());
    assert_eq!(rest, all[1..], "the records of the first chunk are omitted");

    assert_eq!(s.refused("node-1", all[1].clone()).code(), "part-missing");
    for part in &all {
        s.apply_ok("node-1", part.clone());
        let hash = s.state_hash();
        for again in &all[..2] {
            let merged = s.centre.merge_of(7).expect("the state is in island mode").next;
            if items(again).0 < merged {
                s.apply_ok("node-1", again.clone());
            }
        }
        assert_eq!(s.state_hash(), hash);
    }
    restore(&mut s);
    let (merged, last) = (s.centre.merge_of(7).cloned(), all.len() - 1);
    s.apply_ok("node-1", all[last].clone());
    assert_eq!(s.centre.merge_of(7).cloned(), merged);
    assert_eq!((closed_contacts(&s).len(), s.state("waits")), (80, "stranded"));
    // A retry by a connector that got no reply.
    s.hang_up("c79", "kyiv");
}

#[test]
fn island_leaves_all_other_work_to_cluster() {
    let mut s = centre();
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.add_ready_agent("lesia", "lviv", &[("billing", 1)]);
    s.call("theirs", "billing", "lviv");
    assert_eq!(s.refused("node-1", end_island()).code(), "unknown");
    let mut island = partition(&mut s);
    assert_eq!(
        (island.state("theirs"), closed_contacts(&island)),
        ("closed", vec![]),
        "the island has no record of the contact"
    );
    connect_site(&mut island, &["anna"], &[]);
    let skill =
        ConfigCommand::PutSkill { skill: skill("english"), name: label("English"), expected: None };
    assert_eq!(island.refused("olena", skill).code(), "cut-off");
    let duplicate = ContactCommand::Enqueue(call("c1", "billing"));
    assert_eq!(island.refused("edge-lviv", duplicate.clone()).code(), "cut-off");
    let chat = ContactCommand::Enqueue(on_channel(Channel::Chat, "c1", "billing"));
    assert_eq!(island.refused("edge-kyiv", chat).code(), "cut-off");
    island.apply_ok("node-1", isolated(7));

    island.apply_ok("edge-kyiv", duplicate.clone());
    island.apply_ok("olena", end_island());
    let own = island.centre.island().expect("the state is in island mode");
    assert_eq!(own.ended_by, Some(principal("olena")));
    let hash = island.centre.state_hash();
    assert_eq!(island.try_as("edge-kyiv", duplicate).unwrap_err().code(), "island-over");
    island.apply_ok("node-1", end_island());
    assert_eq!(island.centre.state_hash(), hash);
}

#[test]
fn agent_time_counts_once_when_all_sites_were_partitioned() {
    let mut s = centre();
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.advance(seconds(60));
    // There is no quorum, so Kyiv is never declared lost.
    let mut island = fork_scene(&s);
    island.now += 10_000;
    island.apply_ok("node-1", isolated(7));
    connect_site(&mut island, &["anna"], &[]);
    island.advance(seconds(300));
    island.apply_ok("node-1", end_island());

    let (leader, gap) = (NodeId(2), Millis(island.now - s.now));
    s.now = island.now;
    s.apply_ok("node-2", ClusterCommand::TermStarted { leader, gap });
    s.lose_session("anna");
    for part in merge_commands(&island) {
        s.apply_ok("node-1", part);
    }
    let times =
        s.centre.interval_stats().times.values().map(|time| time.handling.0 + time.available.0);
    assert_eq!(times.sum::<u64>(), 360_000);
}

#[test]
fn agent_time_counts_once_across_leader_changes_while_suspect() {
    let mut s = centre();
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.advance(seconds(60));
    s.apply_ok("node-2", SiteCommand::Suspect { site: site("kyiv") });
    // Each gap alone is too short to start an island, but together they are long enough.
    for _ in 0..3 {
        s.now += 8_000;
        s.apply_ok("node-2", ClusterCommand::TermStarted { leader: NodeId(2), gap: seconds(8) });
    }
    s.lose_session("anna");
    let times = s.centre.interval_stats().times.values().map(|time| time.available.0);
    assert_eq!(times.sum::<u64>(), 60_000, "the island counts the remaining time");
}

#[test]
fn unused_island_is_superseded_by_later_merged_one() {
    let mut s = centre();
    let mut later = fork_scene(&s);
    let mut earlier = partition(&mut s);
    later.now = earlier.now + 30_000;
    later.apply_ok("node-1", isolated(8));
    connect_site(&mut later, &[], &[]);
    assert!(!earlier.centre.is_passed_over(&s.centre), "the site may still be up");
    merge(&mut s, &mut later);
    assert!(earlier.centre.is_passed_over(&s.centre));
    assert!(!later.centre.is_passed_over(&s.centre) && !s.centre.is_passed_over(&s.centre));
    connect_site(&mut earlier, &[], &[]);
    assert!(
        !earlier.centre.is_passed_over(&s.centre),
        "the site's connector is active on the island"
    );
    earlier.detach("edge-kyiv", "kyiv");
    assert!(earlier.centre.is_passed_over(&s.centre));
    earlier.attach("edge-lviv", "kyiv");
    earlier.apply_ok("node-1", end_island());
    assert!(!earlier.centre.is_passed_over(&s.centre), "the island has another connector's calls");
}

#[test]
fn island_counts_no_agent_time_before_ingress_attaches() {
    let mut s = centre();
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    let held = [("c1", Some(s.token("c1")))];
    let mut island = partition(&mut s);
    // Until now the ingress was on another island of the same site.
    island.advance(seconds(60));
    connect_site(&mut island, &["anna"], &held);
    island.advance(seconds(20));
    island.complete("c1");
    let times = island.centre.interval_stats().times.values();
    assert_eq!(times.map(|time| time.handling.0 + time.available.0).sum::<u64>(), 20_000);
}

#[test]
fn next_island_continues_from_previous_one() {
    let mut s = centre();
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    let mut first = partition(&mut s);
    connect_site(&mut first, &["anna"], &[]);
    first.call("c1", "billing", "kyiv");
    first.connect("c1");
    let token = first.token("c1");
    heal(&mut s, &mut first);
    // The link fails again before anything has been merged.
    let mut second = fork_scene(&first);
    second.now += 60_000;
    second.apply_ok("node-1", isolated(8));
    assert_eq!(
        connect_site(&mut second, &["anna"], &[("c1", Some(token))]),
        [Verdict::WithAgent(token)]
    );
    second.complete("c1");
    second.call("c2", "billing", "kyiv");
    assert!(second.token("c2") > token);
    s.lose("kyiv");
    heal(&mut s, &mut second);
    for part in merge_commands(&first).into_iter().chain(merge_commands(&second)) {
        s.apply_ok("node-1", part);
    }
    assert_eq!((closed_contacts(&s), s.state("c2")), (vec!["c1".to_owned()], "stranded"));
}

#[test]
fn island_drill_requires_island_mode() {
    let mut s = centre();
    let isolate = |site_name| DrillCommand::Isolate { plan: drill_of(site_name), expected: None };
    let config = SiteConfig::new(site("lviv"), label("lviv"));
    s.apply_ok("olena", Put::new(WholeSite { config, options: SiteOptions::default() }));
    assert_eq!(s.refused("olena", isolate("lviv")).code(), "drill-unsafe");
    s.apply_ok("olena", isolate("kyiv"));
    assert!(s.centre.running_drill().is_some_and(|drill| drill.island));
    restore(&mut s);
}

#[test]
fn site_not_back_after_drill_may_still_be_island() {
    let mut s = centre();
    s.apply_ok("olena", DrillCommand::Isolate { plan: drill_of("kyiv"), expected: None });
    s.now += 3_000;
    s.lose("kyiv");
    s.advance(seconds(25));
    s.apply_ok("node-1", DrillCommand::End { drill: DrillId(1), logs: vec![] });
    let drill = s.centre.drills().last().expect("a drill");
    assert!(drill.facts.lost.is_some() && drill.deviations_of_islands(&[]).is_empty());
}

#[test]
fn drill_report_covers_island_work_and_disconnected_calls() {
    for is_parted in [false, true] {
        let mut s = centre();
        s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
        s.call("c1", "billing", "kyiv");
        s.connect("c1");
        let held = [("c1", Some(s.token("c1")))];
        let plan = DrillPlan { overload: true, ..drill_of("kyiv") };
        s.apply_ok("olena", DrillCommand::Isolate { plan, expected: None });
        let mut island = partition(&mut s);
        connect_site(&mut island, &["anna"], &held);
        s.advance(seconds(25));
        merge(&mut s, &mut island);
        if !is_parted {
            connect_site(&mut s, &["anna"], &held);
        }
        s.apply_ok("node-1", DrillCommand::End { drill: DrillId(1), logs: vec![] });

        let drill = s.centre.drills().last().expect("a drill");
        let islands = s.centre.islands_of(drill);
        let [merged] = &islands[..] else { panic!("{islands:?}") };
        assert_eq!((merged.whole, merged.closed, merged.live), (true, 0, 1));
        assert!(drill.deviations_of_islands(&islands).is_empty());
        assert!(
            !drill.deviations_of_islands(&[]).is_empty(),
            "the island did serve its own callers"
        );
        assert_eq!(drill.facts.parted, u32::from(is_parted));
    }
}

#[test]
fn island_rejects_flow_changes_and_its_ivr_sessions_are_merged() {
    use acd::features::ivr::{IvrEvent, IvrOutcome};

    use crate::features::ivr::{counted, main_flow, report};

    let mut s = centre();
    s.apply_ok("edge-kyiv", report("before", IvrOutcome::Contained));
    let mut island = partition(&mut s);
    assert_eq!(island.refused("olena", Put::new(main_flow())).code(), "cut-off");
    island.apply_ok("edge-kyiv", report("during", IvrOutcome::Contained));
    s.apply_ok("edge-lviv", report("elsewhere", IvrOutcome::Contained));
    merge(&mut s, &mut island);
    assert_eq!(counted(&s, &IvrEvent::Outcome(IvrOutcome::Contained)), 3);
}

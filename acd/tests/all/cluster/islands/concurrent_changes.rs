//! Tests that a merge preserves what the cluster did during the partition.

use acd::agent::Presence;
use acd::channel::Channel;
use acd::command::{
    AgentCommand, ClusterCommand, ConfigCommand, ContactCommand, Enqueue, HeldContact,
    IdentityCommand, NewSession, OperationsCommand, SiteCommand, WorkCommand,
};
use acd::ids::NodeId;
use acd::record::{Amended, Outcome, Record};
use acd::reply::Verdict;
use acd::roles::Role;
use acd::ssh_key::PublicKey;
use acd::text::{Address, Attributes};
use acd::time::{LogTime, Millis};

use super::randomised::check_time;
use super::{
    centre, closed_contacts, connect_site, end_island, fork_scene, heal, isolated, merge,
    merge_commands, partition, waiting,
};
use crate::contacts::updates::annotate;
use crate::scene::*;

const CALLER: &str = "+380441234567";

#[test]
fn contact_closed_meanwhile_only_receives_amendments() {
    let mut s = centre();
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.call("c2", "billing", "kyiv");
    let token = s.token("c1");
    let mut island = partition(&mut s);
    connect_site(&mut island, &["anna"], &[("c1", Some(token)), ("c2", None)]);
    island.work("c1", |contact, token| WorkCommand::Complete {
        contact,
        token,
        disposition: Some(label("invoice")),
        resolved: Some(true),
    });
    s.apply_ok("olena", SiteCommand::DeclareLost { site: site("kyiv"), expected: None });
    s.advance(Millis::minutes(11));
    assert_eq!(closed_contacts(&s), ["c2", "c1"], "no contact waits for the site any longer");

    merge(&mut s, &mut island);
    assert_eq!(closed_contacts(&s), ["c2", "c1"]);
    assert_eq!(s.record("c1").outcome, Outcome::Orphaned);
    let is_agent_input = |record: &Record| match record {
        Record::Amendment(amendment) => match &amendment.what {
            Amended::Disposition { disposition, .. } => disposition.as_str() == "invoice",
            _ => false,
        },
        _ => false,
    };
    assert!(s.records.iter().any(is_agent_input));
    assert_eq!(s.centre.merge_of(7).unwrap().closed, 0);
    check_time(&s).expect("only the island counts the time of its agents");
}

#[test]
fn script_answers_survive_merge() {
    use acd::features::scripts::ScriptField;

    use crate::features::scripts::{answer, script, values};

    let mut s = centre();
    s.apply_ok("olena", acd::command::Put::new(script(ScriptField::Text)));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.apply_ok("anna", answer(&s, "c1", &["yes"]));
    let token = s.token("c1");
    let mut island = partition(&mut s);
    connect_site(&mut island, &["anna"], &[("c1", Some(token))]);
    let command = answer(&island, "c1", &["yes", "two"]);
    island.apply_ok("anna", command);
    merge(&mut s, &mut island);
    assert_eq!(values(s.contact("c1").script_progress()), ["yes", "two"]);
}

#[test]
fn integration_notes_survive_merge() {
    let mut s = centre();
    s.call("c1", "billing", "kyiv");
    s.call("c2", "billing", "kyiv");
    let mut island = partition(&mut s);
    connect_site(&mut island, &[], &[("c1", None), ("c2", None)]);
    for id in ["c1", "c2"] {
        assert_eq!(island.refused("desk", annotate(id, "Case 7.")).code(), "cut-off");
        s.apply_ok("desk", annotate(id, "Case 7."));
    }
    island.hang_up("c2", "kyiv");
    merge(&mut s, &mut island);
    assert_eq!(s.contact("c1").notes(), notes("Case 7."));
    let added = Amended::Notes(notes("Case 7."));
    assert!(s.records.iter().any(|it| matches!(it, Record::Amendment(it) if it.what == added)));
}

/// Simulates a disaster recovery with `node` as the cluster's only member, which becomes leader at
/// time `then`, in ms.
fn recover(s: &mut Scene, node: NodeId, then: u64) {
    s.centre.leave_out_numbers();
    let recovered = ClusterCommand::Recovered {
        epoch: 9,
        node,
        site: site("kyiv"),
        address: Address::new("kyiv-1:7400").unwrap(),
        incarnation: 99,
        new_authority: false,
    };
    let (by, gap) = (format!("node-{}", node.0), Millis(then - s.now));
    s.apply_ok(&by, recovered);
    s.now = then;
    s.apply_ok(&by, ClusterCommand::TermStarted { leader: node, gap });
}

#[test]
fn cluster_recovered_from_island_node_merges_all_its_work() {
    let mut s = centre();
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.call("c2", "billing", "kyiv");
    let (first, place) = (s.token("c1"), s.contact("c2").place());
    // The other sites are permanently lost.
    let mut island = fork_scene(&s);
    island.now += 10_000;
    island.apply_ok("node-1", isolated(7));
    connect_site(&mut island, &["anna"], &[("c1", Some(first)), ("c2", None)]);
    island.advance(Millis::minutes(20));
    island.complete("c1");
    island.connect("c2");
    island.call("c3", "billing", "kyiv");
    island.apply_ok("node-1", end_island());

    recover(&mut s, NodeId(1), island.now);
    for part in merge_commands(&island) {
        s.apply_ok("node-1", part);
    }
    let second = island.token("c2");
    let verdicts = connect_site(&mut s, &["anna"], &[("c2", Some(second)), ("c3", None)]);
    assert_eq!(verdicts, [Verdict::WithAgent(second), Verdict::Waiting]);
    assert_eq!((closed_contacts(&s), s.contact("c2").place()), (vec!["c1".to_owned()], place));
    s.complete("c2");
    assert_eq!(s.with("c3").as_deref(), Some("anna"));
}

#[test]
fn restored_cluster_merges_island_except_erased_customers() {
    let mut s = centre();
    s.put_queue(queue_config("sales"));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    let mut restored = fork_scene(&s);
    // The log advances well beyond the backup.
    for _ in 0..20 {
        s.apply_ok("node-1", ClusterCommand::Tick);
    }
    s.call("talks", "billing", "kyiv");
    s.connect("talks");
    s.call("waits", "sales", "kyiv");
    let (held, place) =
        ([("talks", Some(s.token("talks"))), ("waits", None)], s.contact("waits").place());
    let mut island = partition(&mut s);
    connect_site(&mut island, &["anna"], &held);
    island.complete("talks");
    let attributes = Attributes::default().with_prepended("from", CALLER).unwrap();
    island.enqueue(Enqueue { attributes, ..call("c1", "billing") }, "kyiv");
    island.connect("c1");
    island.complete("c1");
    island.apply_ok("node-1", end_island());

    let node = restored.centre.node_to_begin_with();
    recover(&mut restored, node, island.now);
    let by = format!("node-{}", node.0);
    let customers = vec![proto::erased::hashed(7, CALLER)];
    let (recordings, contacts) = (Vec::new(), Vec::new());
    restored.apply_ok(&by, ClusterCommand::Erase { key: 7, customers, recordings, contacts });
    for part in merge_commands(&island) {
        restored.apply_ok(&by, part);
    }
    assert_eq!(
        closed_contacts(&restored),
        ["talks", "c1"],
        "contacts from before the partition are included"
    );
    assert_eq!((restored.state("waits"), restored.contact("waits").place()), ("stranded", place));
    assert_eq!(restored.record("c1").attributes, Attributes::default());
}

#[test]
fn call_after_erasure_survives_merge_into_restored_cluster() {
    let mut s = centre();
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    let customers = vec![proto::erased::hashed(7, CALLER)];
    let (recordings, contacts) = (Vec::new(), Vec::new());
    s.apply_ok("olena", ClusterCommand::Erase { key: 7, customers, recordings, contacts });
    let now = s.now;
    recover(&mut s, NodeId(1), now);
    connect_site(&mut s, &["anna"], &[]);
    let mut island = partition(&mut s);
    connect_site(&mut island, &["anna"], &[]);
    let attributes = Attributes::default().with_prepended("from", CALLER).unwrap();
    let again = Enqueue { attributes: attributes.clone(), ..call("c1", "billing") };
    island.enqueue(again, "kyiv");
    island.connect("c1");
    island.complete("c1");
    merge(&mut s, &mut island);
    assert_eq!(s.record("c1").attributes, attributes);
}

#[test]
fn only_possible_island_keeps_queue_positions() {
    let mut s = centre();
    s.call("c1", "billing", "lviv");
    s.drain("lviv");
    s.advance(seconds(15));
    s.lose("lviv");
    assert_eq!((s.state("c1"), waiting(&s)), ("stranded", 1), "a drained site serves no contacts");

    s.lose("kyiv");
    s.caught_up("kyiv");
    s.apply_ok("olena", SiteCommand::Return { site: site("kyiv"), expected: None });
    s.attach("edge-kyiv", "kyiv");
    s.advance(Millis::minutes(20));
    assert_eq!(closed_contacts(&s), ["c1"]);
    s.call("c2", "billing", "kyiv");
    // The connector fails long after the site has returned.
    s.detach("edge-kyiv", "kyiv");
    assert_eq!((s.state("c2"), waiting(&s)), ("stranded", 1));
    s.advance(Millis::minutes(6));
    assert_eq!(closed_contacts(&s), ["c1", "c2"]);

    // The site is lost again, and drained as soon as it returns.
    s.lose("kyiv");
    s.caught_up("kyiv");
    let (deadline, expiry, expected) = (Millis::minutes(1), Millis::hours(1), None);
    let (site, callback, force) = (site("kyiv"), false, false);
    s.apply_ok("olena", SiteCommand::Drain { site, deadline, expiry, callback, force, expected });
    s.advance(Millis::minutes(20));
    s.attach("edge-kyiv", "kyiv");
    s.call("c3", "billing", "kyiv");
    s.detach("edge-kyiv", "kyiv");
    assert_eq!((s.state("c3"), waiting(&s)), ("stranded", 1), "the site left island mode long ago");
}

#[test]
fn site_partitioned_before_seeing_its_drain_still_serves() {
    let mut s = centre();
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.call("c2", "billing", "kyiv");
    let held = [("c1", Some(s.token("c1"))), ("c2", None)];
    let mut island = fork_scene(&s);
    s.drain("kyiv");
    s.now += 3_000;
    s.lose("kyiv");
    island.now += 10_000;
    island.apply_ok("node-1", isolated(7));
    connect_site(&mut island, &["anna"], &held);
    island.complete("c1");
    island.connect("c2");
    s.advance(Millis::minutes(20));
    assert_eq!((closed_contacts(&s), s.state("c2"), waiting(&s)), (vec![], "stranded", 0));

    s.now = s.now.max(island.now);
    island.now = s.now;
    s.caught_up("kyiv");
    assert!(s.centre.site(&site("kyiv")).unwrap().drain.is_some(), "the site stays drained");
    island.apply_ok("node-1", end_island());
    for part in merge_commands(&island) {
        s.apply_ok("node-1", part);
    }
    assert_eq!(
        (closed_contacts(&s), s.record("c1").outcome),
        (vec!["c1".to_owned()], Outcome::Handled)
    );
    let second = island.token("c2");
    let verdicts = connect_site(&mut s, &["anna"], &[("c2", Some(second))]);
    assert_eq!(verdicts, [Verdict::WithAgent(second)], "the call is not disconnected");
}

#[test]
fn erasures_and_revocations_survive_merge() {
    let mut s = centre();
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.grant("petro", &[Role::Viewer], None);
    s.grant("maria", &[Role::Viewer], None);
    let mut island = partition(&mut s);
    connect_site(&mut island, &["anna"], &[]);
    let attributes = Attributes::default().with_prepended("from", CALLER).unwrap();
    for id in ["over", "live"] {
        let call = Enqueue { attributes: attributes.clone(), ..call(id, "billing") };
        island.enqueue(call, "kyiv");
        island.connect(id);
        if id == "over" {
            island.complete(id);
        }
    }
    let expires = LogTime(island.now).plus(Millis::hours(8));
    for (who, secret) in [("olena", 1), ("petro", 2), ("maria", 3)] {
        let (key, ssh_key, vouched) = (PublicKey::of_session([secret; 32]), None, false);
        let session = Some(NewSession { key, expires, ssh_key, vouched });
        island.apply_ok(who, OperationsCommand::SignIn { way: label("password"), session });
    }
    let customers = vec![proto::erased::hashed(7, CALLER)];
    let (recordings, contacts) = (Vec::new(), Vec::new());
    s.apply_ok("olena", ClusterCommand::Erase { key: 7, customers, recordings, contacts });
    let (principal, serial, expected) = (principal("petro"), None, None);
    s.apply_ok("olena", IdentityCommand::Revoke { principal, serial, expected });
    s.grant("maria", &[], None);

    merge(&mut s, &mut island);
    assert_eq!(s.record("over").attributes, Attributes::default());
    connect_site(&mut s, &["anna"], &[("live", Some(island.token("live")))]);
    s.complete("live");
    assert_eq!(s.record("live").attributes, Attributes::default());
    let is_in = |secret| s.centre.sign_in_session(&PublicKey::of_session([secret; 32])).is_some();
    assert_eq!([1, 2, 3].map(is_in), [true, false, false]);
}

#[test]
fn sign_out_on_island_is_merged() {
    let mut s = centre();
    let key = |secret: u8| PublicKey::of_session([secret; 32]);
    let expires = LogTime(s.now).plus(Millis::hours(8));
    for secret in [1, 2] {
        let session = NewSession { key: key(secret), expires, ssh_key: None, vouched: false };
        let session = Some(session);
        s.apply_ok("olena", OperationsCommand::SignIn { way: label("password"), session });
    }
    let mut island = partition(&mut s);
    island.apply_ok("olena", OperationsCommand::SignOut { session: key(1) });

    merge(&mut s, &mut island);
    let is_in = |secret| s.centre.sign_in_session(&key(secret)).is_some();
    assert!(!is_in(1) && is_in(2));
}

#[test]
fn hang_up_on_island_releases_callback_after_merge() {
    // Test with the agent both on and off the island.
    for site in ["kyiv", "lviv"] {
        let mut s = centre();
        s.add_ready_agent("anna", site, &[("billing", 1)]);
        let attributes = Attributes::default().with_prepended("from", CALLER).unwrap();
        let back = on_channel(Channel::Callback, "back", "billing");
        s.enqueue(Enqueue { attributes: attributes.clone(), ..call("c1", "billing") }, "kyiv");
        s.connect("c1");
        s.enqueue(Enqueue { attributes, ..back }, "lviv");
        s.add_ready_agent("petro", "lviv", &[("billing", 1)]);
        let mut island = partition(&mut s);
        connect_site(&mut island, &[], &[("c1", None)]);
        island.hang_up("c1", "kyiv");
        s.advance(Millis::minutes(11));
        assert_eq!(s.state("back"), "scheduled", "the customer may be in a call on the island");
        merge(&mut s, &mut island);
        s.advance(seconds(1));
        assert_eq!((s.state("c1"), s.state("back")), ("closed", "offered"), "{site}");
    }
}

#[test]
fn conference_survives_if_colleague_is_at_same_site() {
    for site in ["kyiv", "lviv"] {
        let mut s = centre();
        s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
        s.call("c1", "billing", "kyiv");
        s.connect("c1");
        s.add_ready_agent("borys", site, &[("billing", 1)]);
        s.consult("c1", "ask", to_agent("borys"));
        s.connect("ask");
        let consult = contact("ask");
        s.work("c1", |contact, token| WorkCommand::Conference { contact, token, consult });
        let [first, second] = ["c1", "ask"].map(|id| s.token(id));
        let held = [("c1", Some(first)), ("ask", Some(second))];
        let verdicts = [Verdict::WithAgent(first), Verdict::WithAgent(second)];

        let mut island = partition(&mut s);
        if site == "kyiv" {
            assert_eq!(connect_site(&mut island, &["anna", "borys"], &held), verdicts);
            assert!(island.contact("ask").is_in_conference());
            merge(&mut s, &mut island);
            assert_eq!(connect_site(&mut s, &["anna", "borys"], &held), verdicts);
        } else {
            assert_eq!(
                connect_site(&mut island, &["anna"], &held),
                [verdicts[0], Verdict::Unknown]
            );
            merge(&mut s, &mut island);
            assert_eq!(connect_site(&mut s, &["anna"], &held[..1]), verdicts[..1]);
        }
        assert!(s.contact("ask").is_in_conference());
        s.hang_up("c1", "kyiv");
        assert_eq!(s.state("ask"), "closed", "the consultation has no customer left");
    }
}

#[test]
fn connector_that_stayed_with_cluster_keeps_its_calls() {
    let mut s = centre();
    s.add_ready_agent("lesia", "lviv", &[("billing", 1)]);
    // Only the site's nodes are partitioned; its connector still reaches Lviv.
    s.attach("edge-kyiv", "lviv");
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.call("c2", "billing", "kyiv");
    let mut island = partition(&mut s);
    // No ingress attaches to the island, so it gives up the calls that it knows.
    island.advance(Millis::minutes(11));
    assert_eq!((island.state("c1"), island.state("c2")), ("closed", "closed"));

    merge(&mut s, &mut island);
    assert_eq!((s.state("c1"), s.state("c2")), ("connected", "queued"));
    s.complete("c1");
    assert_eq!(
        (closed_contacts(&s), s.with("c2").as_deref()),
        (vec!["c1".to_owned()], Some("lesia"))
    );
}

#[test]
fn late_merge_does_not_change_calls_continued_elsewhere() {
    for has_next in [false, true] {
        let mut s = centre();
        s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
        s.call("c1", "billing", "kyiv");
        s.connect("c1");
        let held = [("c1", Some(s.token("c1")))];
        let mut second = fork_scene(&s);
        let mut first = partition(&mut s);
        connect_site(&mut first, &["anna"], &held);
        // The island's node becomes unreachable.
        second.now = first.now + 60_000;
        first.detach("edge-kyiv", "kyiv");
        first.lose_session("anna");
        first.advance(Millis::minutes(11));
        assert_eq!(first.state("c1"), "closed");

        if has_next {
            // The site's other nodes start the next island.
            second.apply_ok("node-1", ClusterCommand::Isolated { epoch: 8, node: NodeId(1) });
            connect_site(&mut second, &["anna"], &held);
            merge(&mut s, &mut second);
        } else {
            s.caught_up("kyiv");
        }
        connect_site(&mut s, &["anna"], &held);
        s.now = first.now;
        first.apply_ok("node-1", end_island());
        for part in merge_commands(&first) {
            s.apply_ok("node-1", part);
        }
        assert_eq!((s.state("c1"), closed_contacts(&s)), ("connected", vec![]));
    }
}

#[test]
fn two_islands_of_one_site_merge_only_their_own_calls() {
    for is_first in [false, true] {
        let mut s = centre();
        s.apply_ok("olena", SiteCommand::AddNode { site: site("kyiv") });
        s.grant("edge-kyiv-2", &[Role::Ingress, Role::Gateway], Some("kyiv"));
        s.attach("edge-kyiv-2", "kyiv");
        for (agent, call, connector) in [("anna", "c1", "kyiv"), ("borys", "c2", "kyiv-2")] {
            s.add_ready_agent(agent, "kyiv", &[("billing", 1)]);
            s.call(call, "billing", connector);
            s.connect(call);
        }
        let (first, second) = (s.token("c1"), s.token("c2"));

        // The two nodes are also partitioned from each other.
        let mut other = fork_scene(&s);
        other.now += 10_000;
        let node = NodeId(4);
        other.apply_ok("node-4", ClusterCommand::Isolated { epoch: 8, node });
        let ingress = principal("edge-kyiv-2");
        other.apply_ok("node-4", ContactCommand::Attach { ingress, node });
        let contacts = vec![HeldContact { contact: contact("c2"), token: Some(second) }];
        other.apply_ok("edge-kyiv-2", ContactCommand::Reattach { contacts });
        other.apply_ok("borys", AgentCommand::LogIn { agent: agent("borys"), node });
        let mut island = partition(&mut s);
        connect_site(&mut island, &["anna"], &[("c1", Some(first))]);
        island.advance(Millis::minutes(11));
        assert_eq!(island.state("c2"), "closed", "no agent is present for the contact");

        heal(&mut s, &mut island);
        other.now = s.now;
        other.apply_ok("node-4", end_island());
        assert_eq!(other.state("c1"), "closed");
        let mut sides = [merge_commands(&island), merge_commands(&other)];
        if is_first {
            sides.reverse();
        }
        for part in sides.into_iter().flatten() {
            s.apply_ok("node-1", part);
        }
        assert_eq!(
            (closed_contacts(&s), s.state("c1"), s.state("c2")),
            (vec![], "connected", "connected")
        );
        assert_eq!((s.token("c1"), s.token("c2")), (first, second));
        for agent in ["anna", "borys"] {
            s.log_in(agent, "kyiv");
            assert_eq!(
                *s.presence(agent),
                Presence::Ready,
                "the presence of {agent} matches the island"
            );
        }
        check_time(&s).expect("only the agent's own island counts the time");
    }
}

#[test]
fn queue_cannot_be_deleted_while_island_may_use_it() {
    let mut s = centre();
    s.put_queue(queue_config("sales"));
    let delete = |successor| {
        let (queue, expected) = (queue("sales"), None);
        ConfigCommand::DeleteQueue { queue, successor, expected }
    };
    s.call("c0", "sales", "kyiv");
    let mut island = partition(&mut s);
    connect_site(&mut island, &[], &[("c0", None)]);
    island.call("c1", "sales", "kyiv");
    for successor in [None, Some(queue("billing"))] {
        let refused = s.refused("olena", delete(successor));
        assert_eq!(refused.to_string(), "sales is used by calls that kyiv may be serving alone");
    }
    let (until, flush, expected) = (LogTime(s.now).plus(Millis::hours(1)), true, None);
    s.apply_ok(
        "olena",
        ConfigCommand::CloseQueue { queue: queue("sales"), until, flush, expected },
    );
    assert_eq!(s.state("c0"), "stranded", "the island does not reject the caller");

    merge(&mut s, &mut island);
    let arrived = island.contact("c1").arrived;
    let held = [("c0", None), ("c1", None)];
    assert_eq!(connect_site(&mut s, &[], &held), [Verdict::Waiting, Verdict::Waiting]);
    s.advance(Millis::minutes(11));
    s.apply_ok("olena", delete(Some(queue("billing"))));
    assert_eq!((s.state("c1"), s.contact("c1").arrived), ("queued", arrived));
}

#[test]
fn node_offline_for_months_merges_nothing_twice() {
    for (is_whole, days) in [(true, 300), (false, 500)] {
        let mut s = centre();
        s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
        let mut island = partition(&mut s);
        connect_site(&mut island, &["anna"], &[]);
        island.call("c1", "billing", "kyiv");
        island.connect("c1");
        island.complete("c1");
        heal(&mut s, &mut island);
        let [mut part] =
            <[_; 1]>::try_from(merge_commands(&island)).expect("the merge fits in one chunk");
        if let ClusterCommand::Adopt { last, .. } = &mut part {
            *last = is_whole;
        }
        s.apply_ok("node-1", part.clone());

        s.now += Millis::days(days).0;
        let mut next = fork_scene(&s);
        next.apply_ok("node-1", ClusterCommand::Isolated { epoch: 8, node: NodeId(1) });
        next.apply_ok("node-1", end_island());
        for part in merge_commands(&next).into_iter().chain([part]) {
            s.apply_ok("node-1", part);
        }
        assert_eq!(closed_contacts(&s), ["c1"]);
    }
}

//! Tests of dashboard snapshots, whose rows are computed from a fork while the centre continues.

use acd::alarm::JUDGED_MIN;
use acd::board::{
    AgentActivity, AgentStateCounts, Board, BusyAgentCounts, Configured, QueueRow, SiteRow,
};
use acd::command::{ConfigCommand, SiteCommand, Submission};
use acd::config::{Overflow, QueueConfig};
use acd::explain::AGENTS_LISTED_MAX;
use acd::time::{LogTime, Millis};

use crate::contacts::callbacks::{in_office, put_office_hours};
use crate::scene::*;

/// Creates a test centre with two queues and four agents: Anna in Kyiv is talking, Boris in Lviv is
/// available for the `loans` queue, Vira in Dnipro is not ready, and Taras is offline.
fn busy_centre() -> Scene {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.put_queue(queue_config("loans"));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.add_ready_agent("boris", "lviv", &[("loans", 1)]);
    s.add_ready_agent("vira", "dnipro", &[("billing", 1), ("loans", 2)]);
    s.not_ready("vira", "lunch");
    s.put_agent(roster_entry("taras", "kyiv", &[("billing", 1)]));
    s.attach("edge-kyiv", "kyiv");
    s.attach("edge-lviv", "lviv");
    s.call("c0", "billing", "kyiv");
    s.connect("c0");
    s.advance(seconds(10));
    s.call("c1", "billing", "lviv");
    s.advance(seconds(5));
    s.call("c2", "billing", "kyiv");
    s
}

fn row<'a>(board: &'a Board, id: &str) -> QueueRow<'a> {
    let mut rows = board.queue_rows(Some(&queue(id)));
    assert_eq!(rows.len(), 1);
    rows.remove(0)
}

fn at<'a>(rows: &'a [SiteRow<'a>], site: &str) -> &'a SiteRow<'a> {
    rows.iter().find(|row| row.site.id().as_str() == site).unwrap()
}

#[test]
fn queue_row_shows_waiting_contacts_and_agents() {
    let mut s = busy_centre();
    let board = s.centre.board();
    let billing = row(&board, "billing");
    assert_eq!(
        (billing.waiting, billing.offered, billing.connected, billing.stranded),
        (2, 0, 1, 0)
    );
    assert_eq!(billing.oldest_wait, Some(seconds(5)));
    let counts =
        AgentStateCounts { busy: 1, not_ready: 1, offline: 1, ..AgentStateCounts::default() };
    assert_eq!(billing.agents, counts);
    assert_eq!(billing.metrics.today.answered, 1);
    let loans = row(&board, "loans");
    assert_eq!((loans.waiting, loans.oldest_wait), (0, None));
    assert_eq!(
        loans.agents,
        AgentStateCounts { free: 1, not_ready: 1, ..AgentStateCounts::default() }
    );
    // The expected wait matches the centre's answer for a single queue.
    s.complete("c0");
    let board = s.centre.board();
    for id in ["billing", "loans"] {
        assert_eq!(Some(row(&board, id).expected), s.centre.expected_wait(&queue(id)), "{id}");
    }
    assert_eq!(row(&board, "billing").offered, 1);
    let ids: Vec<_> = board.queue_rows(None).iter().map(|r| r.queue.id().to_string()).collect();
    assert_eq!(ids, ["billing", "loans"]);
}

#[test]
fn dashboard_snapshot_is_unaffected_by_later_commands() {
    let mut s = busy_centre();
    let before = s.centre.board();
    let c1 = s.centre.contact_slot(&contact("c1")).unwrap();
    let anna = s.centre.agent_slot(&agent("anna")).unwrap();
    s.hang_up("c1", "lviv");
    s.complete("c0");
    s.advance(Millis::minutes(20));
    s.apply_ok(
        "olena",
        ConfigCommand::CloseQueue {
            queue: queue("loans"),
            flush: false,
            until: LogTime(s.now + 60_000),
            expected: None,
        },
    );
    assert_eq!((row(&before, "billing").waiting, row(&before, "loans").is_open), (2, true));
    assert_eq!(before.contact(c1).stage.word(), "queued");
    let work: Vec<_> = before.agent_row(before.agent(anna)).work.into_iter().collect();
    assert_eq!((work.len(), work[0].contact.as_str(), work[0].stage), (1, "c0", "connected"));
    let now = s.centre.board();
    assert_eq!((row(&now, "billing").waiting, row(&now, "loans").is_open), (1, false), "c2 rang");
}

#[test]
fn manually_closed_queue_reopens_according_to_calendar() {
    let mut s = Scene::new();
    let begun = s.now;
    put_office_hours(&mut s);
    s.put_queue(in_office("billing", Overflow::Reject));
    let opens = |s: &Scene| {
        let board = s.centre.board();
        let opens = row(&board, "billing").opens;
        opens.map(|at| Millis(at.0 - begun))
    };
    assert_eq!(opens(&s), None);
    let day = Millis::days(1);
    for (until, then) in [(30, Millis::minutes(30)), (90, day)] {
        let until = LogTime(begun + Millis::minutes(until).0);
        let (queue, flush, expected) = (queue("billing"), false, None);
        s.apply_ok("olena", ConfigCommand::CloseQueue { queue, until, flush, expected });
        assert_eq!(opens(&s), Some(then));
    }
    s.advance(Millis::hours(2));
    assert_eq!(opens(&s), Some(day), "the closure no longer applies");
}

#[test]
fn agent_row_shows_activity_and_its_start() {
    let mut s = busy_centre();
    let activity_of = |s: &Scene, id: &str| {
        let board = s.centre.board();
        let (activity, since) =
            board.activity(board.agent(s.centre.agent_slot(&agent(id)).unwrap()));
        (activity, (s.now - since.0) / 1_000)
    };
    assert_eq!(activity_of(&s, "anna"), (AgentActivity::Talking, 15));
    assert_eq!(activity_of(&s, "boris"), (AgentActivity::Ready, 15));
    assert_eq!(activity_of(&s, "vira"), (AgentActivity::NotReady, 15));
    assert_eq!(activity_of(&s, "taras"), (AgentActivity::Offline, 15));
    s.call("c3", "loans", "lviv");
    s.advance(seconds(4));
    assert_eq!(activity_of(&s, "boris"), (AgentActivity::Ringing, 4));
    s.connect("c3");
    s.advance(seconds(6));
    assert_eq!(activity_of(&s, "boris"), (AgentActivity::Talking, 6), "ring time is excluded");
    s.hang_up("c3", "lviv");
    s.advance(seconds(2));
    assert_eq!(activity_of(&s, "boris"), (AgentActivity::WrapUp, 2));
    s.lose_session("boris");
    assert_eq!(activity_of(&s, "boris").0, AgentActivity::Unreachable);
}

#[test]
fn activity_is_long_near_limit_or_far_above_average() {
    let mut s = busy_centre();
    let long_after = |s: &Scene, id: &str| {
        let board = s.centre.board();
        let agent = board.agent(s.centre.agent_slot(&agent(id)).unwrap());
        board.long_from(agent).map(|from| from.since(board.activity(agent).1))
    };
    assert_eq!(long_after(&s, "boris"), None, "the agent is available");
    assert_eq!(long_after(&s, "vira"), Some(Millis::hours(1)));
    let (offer_timeout, wrap_up) = (seconds(20), seconds(40));
    s.put_queue(QueueConfig { offer_timeout, wrap_up, ..queue_config("loans") });
    for number in 0..=JUDGED_MIN {
        let id = format!("loan-{number}");
        s.call(&id, "loans", "lviv");
        assert_eq!(long_after(&s, "boris"), Some(seconds(15)));
        s.connect(&id);
        let average = (number == JUDGED_MIN).then_some(seconds(3 * 50));
        assert_eq!(long_after(&s, "boris"), average, "too few calls for an average");
        s.advance(seconds(10));
        s.hang_up(&id, "lviv");
        assert_eq!(long_after(&s, "boris"), Some(seconds(30)));
        s.advance(wrap_up);
    }
}

#[test]
fn busy_agents_are_counted_by_contact_stage() {
    let mut s = busy_centre();
    let lviv = |s: &Scene| {
        let board = s.centre.board();
        let rows = board.site_rows();
        let BusyAgentCounts { talking, ringing, wrapping_up } = at(&rows, "lviv").busy;
        (talking, ringing, wrapping_up)
    };
    assert_eq!(lviv(&s), (0, 0, 0));
    s.call("c3", "loans", "lviv");
    assert_eq!(lviv(&s), (0, 1, 0));
    s.connect("c3");
    assert_eq!(lviv(&s), (1, 0, 0));
    s.hang_up("c3", "lviv");
    assert_eq!(lviv(&s), (0, 0, 1));
    s.lose_session("boris");
    assert_eq!(lviv(&s), (0, 0, 0), "Boris's activity is unknown");
}

#[test]
fn contact_row_shows_queue_position_and_agent() {
    let s = busy_centre();
    let board = s.centre.board();
    for id in ["c0", "c1", "c2"] {
        let id = contact(id);
        let on_board = board.contact(s.centre.contact_slot(&id).unwrap());
        assert_eq!(board.ahead(on_board), s.centre.position(&id).map(|p| p.ahead), "{id}");
        assert_eq!(board.with(on_board), s.centre.explain(&id).unwrap().with, "{id}");
    }
}

#[test]
fn site_row_shows_agents_and_their_time() {
    let mut s = busy_centre();
    s.lose_session("boris");
    let board = s.centre.board();
    let rows = board.site_rows();
    let sites: Vec<_> = rows.iter().map(|row| row.site.id().to_string()).collect();
    assert_eq!(sites, ["dnipro", "kyiv", "lviv"]);
    let kyiv = at(&rows, "kyiv");
    assert_eq!((kyiv.nodes.len(), kyiv.waiting, kyiv.site.engaged()), (1, 1, 1));
    assert_eq!(
        kyiv.agents,
        AgentStateCounts { busy: 1, offline: 1, ..AgentStateCounts::default() }
    );
    assert_eq!(kyiv.busy, BusyAgentCounts { talking: 1, ..BusyAgentCounts::default() });
    // A conversation in progress is included.
    assert_eq!(kyiv.handling, seconds(15));
    let lviv = at(&rows, "lviv");
    assert_eq!(lviv.agents, AgentStateCounts { unreachable: 1, ..AgentStateCounts::default() });
    assert_eq!((lviv.waiting, lviv.available), (1, seconds(15)));
    assert_eq!(
        at(&rows, "dnipro").agents,
        AgentStateCounts { not_ready: 1, ..AgentStateCounts::default() }
    );
    // The final duration equals the one shown while it was in progress.
    s.complete("c0");
    s.hang_up("c1", "lviv");
    let board = s.centre.board();
    assert_eq!(at(&board.site_rows(), "kyiv").handling, seconds(15));
}

#[test]
fn agents_at_out_of_service_site_are_not_available() {
    let mut s = busy_centre();
    let boris = |s: &Scene| {
        let board = s.centre.board();
        let loans = row(&board, "loans").agents;
        let rows = board.site_rows();
        let lviv = at(&rows, "lviv").agents;
        assert_eq!((loans.free, loans.out_of_service), (lviv.free, lviv.out_of_service));
        (lviv.free, lviv.out_of_service)
    };
    assert_eq!(boris(&s), (1, 0));
    s.suspect("lviv");
    assert_eq!(boris(&s), (0, 1));
    s.apply_ok("node-1", SiteCommand::Heard { site: site("lviv") });
    assert_eq!(boris(&s), (1, 0));
    s.drain("lviv");
    assert_eq!(boris(&s), (0, 1));
    s.apply_ok("olena", SiteCommand::Return { site: site("lviv"), expected: None });
    assert_eq!(boris(&s), (1, 0));
}

#[test]
fn site_row_shows_which_sites_handle_its_contacts() {
    let mut s = busy_centre();
    // Offered to Boris in Lviv, because Anna in Kyiv is talking to c0.
    s.call("c3", "loans", "kyiv");
    let board = s.centre.board();
    let rows = board.site_rows();
    let carriers = at(&rows, "kyiv").carried_by.iter();
    let carriers: Vec<_> = carriers.map(|(site, contacts)| (site.as_str(), *contacts)).collect();
    assert_eq!(carriers, [("kyiv", 1), ("lviv", 1)]);
    assert!(at(&rows, "lviv").carried_by.is_empty(), "c1 waits");
}

#[test]
fn configuration_is_listed_in_dependency_order() {
    let mut s = busy_centre();
    s.put_skill("russian");
    let configuration = s.centre.configuration();
    s.put_skill("polish");
    s.put_queue(queue_config("loans"));
    let objects: Vec<_> = configuration.objects().collect();
    let name = |(object, revision): &(Configured, acd::ids::Revision)| match object {
        Configured::Site(site) => format!("site {} {revision}", site.id),
        Configured::Skill(skill) => format!("skill {} {revision}", skill.id),
        Configured::Calendar(calendar) => format!("calendar {} {revision}", calendar.id),
        Configured::Queue(queue) => format!("queue {} {revision}", queue.id),
        Configured::Agent(agent) => format!("agent {} {revision}", agent.id),
        Configured::Principal(principal) => format!("principal {} {revision}", principal.id),
        Configured::Settings(_) => format!("settings {revision}"),
    };
    assert_eq!(
        objects.iter().map(name).collect::<Vec<_>>(),
        [
            "site dnipro 1",
            "site kyiv 1",
            "site lviv 1",
            "skill russian 1",
            "queue billing 1",
            "queue loans 1",
            "agent anna 1",
            "agent boris 1",
            "agent taras 1",
            "agent vira 1",
            "principal desk 1",
            "principal edge-dnipro 1",
            "principal edge-kyiv 1",
            "principal edge-lviv 1",
            "principal olena 1",
            "settings 0",
        ]
    );
}

#[test]
fn explanation_lists_lowest_agent_ids_of_large_roster() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    // Add the agents in reverse order.
    let hire = |n: usize| {
        let config = roster_entry(&format!("agent-{n:04}"), "kyiv", &[("billing", 1)]);
        Submission::new(
            principal("olena"),
            ConfigCommand::PutAgent { config, expected: None }.into(),
        )
    };
    s.apply_entry((0..1_200).rev().map(hire).collect());
    s.call("c0", "billing", "kyiv");
    let explanation = s.centre.explain(&contact("c0")).unwrap();
    assert_eq!(explanation.excluded.values().sum::<u32>(), 1_200);
    let listed: Vec<_> = explanation.agents.iter().map(|(id, _)| id.to_string()).collect();
    let first: Vec<_> = (0..AGENTS_LISTED_MAX).map(|n| format!("agent-{n:04}")).collect();
    assert_eq!(listed, first);
}

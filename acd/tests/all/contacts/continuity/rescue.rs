use acd::agent::Presence;
use acd::channel::{Channel, Channels};
use acd::command::{
    AgentCommand, BridgeFailure, ClusterCommand, ContactCommand, DrillCommand, HeldContact, Put,
    SiteCommand,
};
use acd::config::{QueueConfig, SiteConfig, SiteOptions, WholeSite};
use acd::event::NotReadyReason;
use acd::ids::OfferToken;
use acd::metrics::QueueCounters;
use acd::record::Outcome;
use acd::reply::{Reply, Verdict};
use acd::report::Subject;
use acd::time::Millis;

use super::{call_from, centre, dial, rescue, serve_all, write_notes};
use crate::contacts::histories::restore;
use crate::scene::*;
use crate::views::reports::{by_id, report};

/// Loses Kyiv with one waiting caller, `cut`, and rescues the caller.
fn rescued_caller() -> Scene {
    let mut s = centre();
    dial(&mut s, "cut", 1, "kyiv");
    s.lose("kyiv");
    rescue(&mut s, "kyiv");
    s
}

/// Creates a centre in which Kyiv's callers are rescued automatically after `delay`.
pub(super) fn rescuing_after(delay: Millis) -> Scene {
    let mut s = centre();
    let config = SiteConfig::new(site("kyiv"), label("kyiv"));
    let options = SiteOptions { rescue_after: Some(delay), ..SiteOptions::default() };
    s.apply_ok("olena", Put::new(WholeSite { config, options }));
    s
}

/// Creates a centre in which only an operator rescues Kyiv's callers.
pub(super) fn never_rescuing() -> Scene {
    let mut s = centre();
    let config = SiteConfig::new(site("kyiv"), label("kyiv"));
    let options = SiteOptions { never_rescues: true, ..SiteOptions::default() };
    s.apply_ok("olena", Put::new(WholeSite { config, options }));
    s
}

fn fail_attempt(s: &mut Scene, why: BridgeFailure) {
    let (connector, token) = (s.contact("cut").ingress.to_string(), s.token("cut"));
    let contact = contact("cut");
    s.apply_ok(&connector, ContactCommand::BridgeFailedBecause { contact, token, why });
}

#[test]
fn conversations_are_called_first_then_waiting_callers_in_order() {
    let mut s = never_rescuing();
    s.put_queue(QueueConfig {
        channels: Channels::of(&[Channel::Voice]),
        ..queue_config("billing")
    });
    dial(&mut s, "first", 1, "kyiv");
    dial(&mut s, "elsewhere", 2, "lviv");
    dial(&mut s, "second", 3, "kyiv");
    s.enqueue(call_from("withheld", "anonymous"), "kyiv");
    s.put_queue(queue_config("sales"));
    s.add_ready_agent("anna", "kyiv", &[("sales", 1)]);
    let talking = call_from("talking", &super::number(4));
    s.enqueue(acd::command::Enqueue { queue: queue("sales"), ..talking }, "kyiv");
    s.connect("talking");
    write_notes(&mut s, "talking", "wants the blue one");
    s.lose("kyiv");
    // The callers are kept for longer than `stranded_for` and `orphan_after`.
    s.advance(Millis::minutes(30));
    assert_eq!(s.record("withheld").outcome, Outcome::LostIngress);
    rescue(&mut s, "kyiv");
    restore(&mut s);

    assert_eq!(s.contact("first").ingress.as_str(), "edge-lviv");
    assert_eq!(s.contact("talking").notes().as_str(), "wants the blue one");
    s.add_ready_agent("lesia", "lviv", &[("billing", 1), ("sales", 1)]);
    assert_eq!(serve_all(&mut s, "lesia"), ["talking", "first", "elsewhere", "second"]);
    assert_eq!(s.record("first").outcome, Outcome::Handled);
    assert_eq!(s.centre.queue(&queue("billing")).unwrap().length(), 0);
}

#[test]
fn conversation_returns_to_its_agent_if_that_agent_is_available() {
    let mut s = centre();
    for (name, site, id, n) in [("anna", "kyiv", "earlier", 1), ("lesia", "lviv", "cut", 2)] {
        s.add_ready_agent(name, site, &[("billing", 1)]);
        dial(&mut s, id, n, "kyiv");
        s.connect(id);
    }
    s.lose("kyiv");
    s.complete("cut");
    s.add_ready_agent("petro", "lviv", &[("billing", 1)]);
    rescue(&mut s, "kyiv");
    assert_eq!(s.with("cut").as_deref(), Some("lesia"), "Lesia has been idle for longer");
    assert_eq!(s.with("earlier").as_deref(), Some("petro"));
}

/// Reports Anna's phone in Lviv as in use, so that she is on duty but unavailable.
fn start_other_call(s: &mut Scene) {
    s.apply_ok("edge-lviv", AgentCommand::PhoneInUse { agent: agent("anna"), in_use: true });
}

#[test]
fn rescue_ends_the_wrap_up_of_the_interrupted_conversation() {
    for has_hung_up in [false, true] {
        let mut s = talking("lviv");
        dial(&mut s, "waiting", 2, "kyiv");
        s.lose("kyiv");
        if has_hung_up {
            s.apply_ok("edge-lviv", ContactCommand::Interrupted { contact: contact("cut") });
        }
        s.add_ready_agent("petro", "lviv", &[("billing", 1)]);
        rescue(&mut s, "kyiv");
        restore(&mut s);
        assert_eq!(s.with("waiting").as_deref(), Some("petro"));
        assert_eq!(serve_all(&mut s, "anna"), ["cut"]);
    }
}

#[test]
fn agent_who_cannot_take_the_callback_stays_in_wrap_up() {
    let obstacles: [fn(&mut Scene); 2] = [start_other_call, |s| {
        s.not_ready("anna", "lunch");
    }];
    for obstacle in obstacles {
        let mut s = talking("lviv");
        s.lose("kyiv");
        obstacle(&mut s);
        rescue(&mut s, "kyiv");
        assert_eq!(s.state("cut"), "queued");
        assert_eq!(s.centre.agent(&agent("anna")).unwrap().passed_on.len(), 1);
    }
}

fn is_on_another_call(s: &Scene) -> bool {
    let presence = &s.centre.agent(&agent("anna")).unwrap().presence;
    *presence == Presence::NotReady(NotReadyReason::OtherCall)
}

/// Loses Kyiv after Anna has accepted its caller `cut`, and lets the bridge time out.
fn accepted_but_never_bridged() -> Scene {
    let mut s = centre();
    s.add_ready_agent("anna", "lviv", &[("billing", 1)]);
    dial(&mut s, "cut", 1, "kyiv");
    s.accept("cut");
    s.lose("kyiv");
    s.advance(queue_config("billing").connect_timeout);
    assert!(is_on_another_call(&s), "a partitioned site may have bridged the call");
    s
}

#[test]
fn rescue_or_redial_frees_the_agent_who_accepted_the_lost_call() {
    for redials in [false, true] {
        let mut s = accepted_but_never_bridged();
        match redials {
            true => dial(&mut s, "again", 1, "lviv"),
            false => rescue(&mut s, "kyiv"),
        }
        assert_eq!(s.centre.agent(&agent("anna")).unwrap().presence, Presence::Ready);
    }
}

#[test]
fn rescue_does_not_free_a_phone_that_is_in_a_later_call() {
    let mut s = accepted_but_never_bridged();
    s.apply_ok("edge-lviv", AgentCommand::PhoneInUse { agent: agent("anna"), in_use: false });
    dial(&mut s, "other", 2, "lviv");
    assert_eq!(serve_all(&mut s, "anna"), ["other"]);
    start_other_call(&mut s);
    rescue(&mut s, "kyiv");
    assert!(is_on_another_call(&s));
}

#[test]
fn waiting_callers_do_not_overtake_a_conversation_whose_agent_is_busy() {
    for is_petro_early in [false, true] {
        let mut s = talking("lviv");
        dial(&mut s, "first", 2, "kyiv");
        dial(&mut s, "second", 3, "kyiv");
        s.lose("kyiv");
        if is_petro_early {
            s.add_ready_agent("petro", "lviv", &[("billing", 1)]);
        }
        start_other_call(&mut s);
        rescue(&mut s, "kyiv");
        restore(&mut s);
        if !is_petro_early {
            s.add_ready_agent("petro", "lviv", &[("billing", 1)]);
        }
        assert_eq!(serve_all(&mut s, "petro"), ["cut", "first", "second"]);
    }
}

#[test]
fn conversation_precedes_the_primary_queue_of_any_agent() {
    let mut s = talking("kyiv");
    s.put_queue(queue_config("sales"));
    let waiting = call_from("waiting", &super::number(2));
    s.enqueue(acd::command::Enqueue { queue: queue("sales"), ..waiting }, "kyiv");
    s.lose("kyiv");
    rescue(&mut s, "kyiv");
    restore(&mut s);
    s.add_ready_agent("petro", "lviv", &[("billing", 2), ("sales", 1)]);
    assert_eq!(serve_all(&mut s, "petro"), ["cut", "waiting"]);
}

#[test]
fn redial_after_a_rescue_waits_for_the_same_agent() {
    let mut s = talking("lviv");
    s.lose("kyiv");
    start_other_call(&mut s);
    rescue(&mut s, "kyiv");
    dial(&mut s, "again", 1, "lviv");
    s.add_ready_agent("petro", "lviv", &[("billing", 1)]);
    assert_eq!(s.state("again"), "queued", "Anna is in wrap-up");
    s.advance(queue_config("billing").preferred_wait);
    assert_eq!(s.with("again").as_deref(), Some("petro"));
}

#[test]
fn interrupted_conversation_precedes_its_agents_primary_queue() {
    for resumed in ["cut", "again"] {
        let mut s = centre();
        s.put_queue(queue_config("sales"));
        s.add_ready_agent("lesia", "lviv", &[("billing", 2), ("sales", 1)]);
        dial(&mut s, "cut", 1, "kyiv");
        s.connect("cut");
        s.enqueue(call("other", "sales"), "lviv");
        s.lose("kyiv");
        s.complete("cut");
        rescue(&mut s, "kyiv");
        if resumed == "again" {
            dial(&mut s, resumed, 1, "lviv");
        }
        s.apply_ok("edge-lviv", AgentCommand::PhoneInUse { agent: agent("lesia"), in_use: false });
        assert_eq!(s.with(resumed).as_deref(), Some("lesia"));
    }
}

#[test]
fn site_option_rescues_after_its_delay_even_if_the_nodes_return() {
    for returns in [false, true] {
        let mut s = rescuing_after(seconds(60));
        dial(&mut s, "cut", 1, "kyiv");
        s.lose("kyiv");
        s.advance(seconds(59));
        restore(&mut s);
        assert_eq!(s.state("cut"), "stranded");
        if returns {
            s.caught_up("kyiv");
        }
        s.advance(seconds(1));
        assert!(s.contact("cut").callback().rescued);
    }
}

#[test]
fn drill_starts_no_rescue() {
    let mut s = rescuing_after(seconds(5));
    s.add_ready_agent("lesia", "lviv", &[("billing", 1)]);
    s.apply_ok("olena", DrillCommand::Start { plan: drill_of("kyiv"), expected: None });
    dial(&mut s, "cut", 1, "kyiv");
    s.lose("kyiv");
    s.advance(seconds(10));
    assert_eq!((s.state("cut"), s.contact("cut").channel), ("stranded", Channel::Voice));
}

#[test]
fn calls_from_before_a_quorum_recovery_are_rescued() {
    let mut s = centre();
    dial(&mut s, "cut", 1, "kyiv");
    let recovered = ClusterCommand::Recovered {
        epoch: 2,
        node: Scene::node_of("lviv"),
        site: site("lviv"),
        address: acd::text::Address::new("restored:7400").unwrap(),
        incarnation: 7,
        new_authority: false,
    };
    s.apply_ok(&format!("node-{}", Scene::node_of("lviv").0), recovered);
    rescue(&mut s, "kyiv");
    assert!(s.contact("cut").callback().rescued);
}

#[test]
fn failover_without_callbacks_gives_the_callers_up() {
    let mut s = centre();
    dial(&mut s, "cut", 1, "kyiv");
    s.lose("kyiv");
    s.apply_ok("olena", SiteCommand::DeclareLost { site: site("kyiv"), expected: None });
    s.advance(Millis::minutes(5));
    assert_eq!(s.record("cut").outcome, Outcome::LostIngress);
}

#[test]
fn calls_of_a_connector_that_is_lost_later_follow() {
    let mut s = centre();
    s.attach("edge-kyiv", "lviv");
    dial(&mut s, "cut", 1, "kyiv");
    s.lose("kyiv");
    rescue(&mut s, "kyiv");
    s.advance(seconds(15));
    assert_eq!(s.contact("cut").channel, Channel::Voice, "the connector still has the call");
    s.detach("edge-kyiv", "lviv");
    s.advance(acd::limits::RESCUE_GRACE);
    assert!(s.contact("cut").callback().rescued);
}

#[test]
fn customer_is_dialled_at_most_once() {
    type Ending = fn(&mut Scene);
    let endings: [Ending; 4] = [
        |s| fail_attempt(s, BridgeFailure::CustomerNoAnswer),
        |s| s.advance(Millis::hours(1)),
        |s| s.lose_session("lesia"),
        |s| {
            s.lose("lviv");
            rescue(s, "lviv");
        },
    ];
    for (n, end) in endings.into_iter().enumerate() {
        let mut s = rescued_caller();
        s.add_ready_agent("lesia", "dnipro", &[("billing", 1)]);
        s.accept("cut");
        s.add_ready_agent("petro", "dnipro", &[("billing", 1)]);
        end(&mut s);
        s.advance(Millis::hours(2));
        // A lost connector may have reached the customer.
        let outcome = if n == 3 { Outcome::LostIngress } else { Outcome::Unreached };
        assert_eq!(s.record("cut").outcome, outcome, "ending {n}");
        assert_eq!(s.offered_to("cut"), ["lesia"], "ending {n}");
    }
}

#[test]
fn attempt_that_did_not_dial_the_customer_is_repeated() {
    for why in [BridgeFailure::AgentNoAnswer, BridgeFailure::NoLine] {
        let mut s = rescued_caller();
        s.add_ready_agent("lesia", "lviv", &[("billing", 1)]);
        s.accept("cut");
        s.add_ready_agent("petro", "lviv", &[("billing", 1)]);
        fail_attempt(&mut s, why);
        s.advance(acd::limits::NO_LINE_FOR);
        assert_eq!(s.offered_to("cut")[..2], ["lesia", "petro"], "{why:?}");
    }
}

#[test]
fn redial_cancels_the_callback_and_takes_its_place() {
    let mut s = rescued_caller();
    dial(&mut s, "other", 2, "lviv");
    dial(&mut s, "again", 1, "dnipro");
    assert_eq!(s.record("cut").outcome, Outcome::Redialled);
    s.add_ready_agent("lesia", "lviv", &[("billing", 1)]);
    assert_eq!(serve_all(&mut s, "lesia"), ["again", "other"]);
}

#[test]
fn returning_connector_gets_its_waiting_caller_back() {
    let mut s = rescued_caller();
    let place = s.contact("cut").place();
    s.caught_up("kyiv");
    s.attach("edge-kyiv", "kyiv");
    assert_eq!(s.reattach("edge-kyiv", &["cut"]), [Verdict::Waiting]);
    let call = s.contact("cut");
    assert_eq!((call.channel, call.ingress.as_str()), (Channel::Voice, "edge-kyiv"));
    assert_eq!((call.place(), s.state("cut")), (place, "queued"));
    restore(&mut s);
    s.hang_up("cut", "kyiv");
    assert_eq!(s.record("cut").outcome, Outcome::Abandoned);
}

/// Creates a centre in which Anna, at `agent_site`, has talked to Kyiv's caller `cut` for a minute.
fn talking(agent_site: &str) -> Scene {
    let mut s = centre();
    s.put_queue(QueueConfig { wrap_up: Millis::minutes(10), ..queue_config("billing") });
    s.add_ready_agent("anna", agent_site, &[("billing", 1)]);
    dial(&mut s, "cut", 1, "kyiv");
    s.connect("cut");
    s.advance(Millis::minutes(1));
    s
}

/// Brings Kyiv back, with a connector that still has `cut` bridged under `token`.
fn return_with_conversation(s: &mut Scene, token: OfferToken) -> Reply {
    s.caught_up("kyiv");
    s.attach("edge-kyiv", "kyiv");
    let contacts = vec![HeldContact { contact: contact("cut"), token: Some(token) }];
    s.apply_ok("edge-kyiv", ContactCommand::Reattach { contacts })
}

/// Returns the live counters of `billing`, after checking that its report has the same figures.
fn figures(s: &Scene) -> QueueCounters {
    let live = s.centre.queue(&queue("billing")).unwrap().metrics.today;
    assert_eq!(by_id(&report(s, &s.records, Subject::Queue, None))["billing"].contacts, live);
    live
}

#[test]
fn interrupted_conversation_is_not_a_transfer() {
    let mut s = talking("kyiv");
    s.lose("kyiv");
    rescue(&mut s, "kyiv");
    s.advance(seconds(30));
    s.add_ready_agent("lesia", "lviv", &[("billing", 1)]);
    assert_eq!(serve_all(&mut s, "lesia"), ["cut"]);
    let counters = figures(&s);
    assert_eq!((counters.transferred, counters.handled, counters.talk_ms), (0, 2, 60_000));
    assert_eq!(s.record("cut").transfers, 0);
    assert_eq!(s.centre.agent(&agent("anna")).unwrap().metrics.today.transferred, 0);
}

#[test]
fn conversation_that_outlasts_its_rescue_returns_to_its_agent() {
    // Anna is lost with the site, or stays connected at another and misses the callback.
    for (agent_site, is_held) in [("kyiv", false), ("lviv", false), ("kyiv", true)] {
        let mut s = talking(agent_site);
        let token = s.token("cut");
        write_notes(&mut s, "cut", "wants the blue one");
        if is_held {
            s.hold("cut");
        }
        s.lose("kyiv");
        rescue(&mut s, "kyiv");
        s.advance(Millis::minutes(5));
        let reply = return_with_conversation(&mut s, token);
        assert_eq!(reply, Reply::Verdicts(vec![Verdict::WithAgent(token)]), "{agent_site}");
        assert_eq!(s.state("cut"), if is_held { "held" } else { "connected" });
        assert_eq!(s.with("cut").as_deref(), Some("anna"));
        restore(&mut s);

        s.log_in("anna", agent_site);
        s.advance(Millis::minutes(1));
        s.complete("cut");
        let record = s.record("cut");
        assert_eq!((record.outcome, record.channel), (Outcome::Handled, Channel::Voice));
        assert_eq!(record.talk.0 + record.hold.0, Millis::minutes(7).0);
        assert_eq!(record.notes, Some(notes("wants the blue one")));
        let counters = figures(&s);
        assert_eq!((counters.answered, counters.transferred, counters.lost), (1, 0, 0));
    }
}

#[test]
fn conversation_is_not_restored_to_an_agent_with_another_call() {
    let mut s = talking("kyiv");
    let token = s.token("cut");
    s.lose("kyiv");
    rescue(&mut s, "kyiv");
    s.put_queue(queue_config("sales"));
    s.put_agent(roster_entry("anna", "kyiv", &[("sales", 1)]));
    s.advance(Millis::minutes(5));
    s.log_in("anna", "lviv");
    s.set_ready("anna");
    s.call("other", "sales", "lviv");
    s.connect("other");
    assert_eq!(return_with_conversation(&mut s, token), Reply::Verdicts(vec![Verdict::Closed]));
    assert_eq!(s.record("cut").outcome, Outcome::Orphaned);
}

#[test]
fn conversation_that_outlasts_its_dialled_rescue_is_marked() {
    use acd::event_history::{HistoryEvent, SimpleEvent};
    let mut s = talking("kyiv");
    let token = s.token("cut");
    s.lose("kyiv");
    rescue(&mut s, "kyiv");
    s.add_ready_agent("lesia", "lviv", &[("billing", 1)]);
    s.connect("cut");
    return_with_conversation(&mut s, token);
    assert!(super::has_event(&s, "cut", &HistoryEvent::Plain(SimpleEvent::CalledDespiteIsland)));
}

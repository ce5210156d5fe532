//! Sessions and streams that a witness or an out-of-service site relays for a lost site.

use acd::command::{AgentCommand, ContactCommand, SiteCommand};
use acd::ids::SiteId;
use acd::roles::Role;
use acd::site::NodeRole;

use crate::scene::*;

/// Adds to the test centre one queue, a connector in Kyiv, and the agent Anna, who works in Kyiv.
fn anna_in_kyiv(mut s: Scene) -> Scene {
    s.put_queue(queue_config("billing"));
    s.grant("edge-kyiv", &[Role::Ingress, Role::Gateway], Some("kyiv"));
    s.put_agent(roster_entry("anna", "kyiv", &[("billing", 1)]));
    s
}

fn make_dnipro_a_witness(s: &mut Scene) {
    let (node, role) = (Scene::node_of("dnipro"), NodeRole::Witness);
    s.apply_ok("olena", SiteCommand::SetNodeRole { node, role, fewer: false, expected: None });
}

fn session_site(s: &Scene) -> &SiteId {
    let session = s.centre.agent(&agent("anna")).unwrap().live_session().unwrap();
    s.centre.tables().site(session.host).id()
}

#[test]
fn relayed_agent_is_offered_only_contacts_of_the_lost_site() {
    let relays: [fn(&mut Scene); 3] = [
        make_dnipro_a_witness,
        |s| s.drain("dnipro"),
        |s| {
            s.lose("dnipro");
            s.caught_up("dnipro");
        },
    ];
    for make_relay in relays {
        let mut s = anna_in_kyiv(Scene::new());
        make_relay(&mut s);
        let relay_state = s.site_state("dnipro");
        s.lose("kyiv");
        s.attach("edge-lviv", "lviv");
        s.call("remote", "billing", "lviv");
        s.attach("edge-kyiv", "dnipro");
        s.call("local", "billing", "kyiv");

        s.log_in("anna", "dnipro");
        s.set_ready("anna");
        assert_eq!(*session_site(&s), site("kyiv"));
        s.connect("local");
        assert_eq!(s.with("local").as_deref(), Some("anna"));
        assert_eq!(s.site_state("dnipro"), relay_state);
        s.end("local");
        s.complete("local");
        assert_eq!(s.state("remote"), "queued");

        s.caught_up("kyiv");
        s.apply_ok("olena", SiteCommand::Return { site: site("kyiv"), expected: None });
        assert_eq!(s.with("remote").as_deref(), Some("anna"));
    }
}

#[test]
fn session_of_a_site_without_a_connector_is_not_relayed() {
    let mut s = anna_in_kyiv(Scene::new());
    s.drain("dnipro");
    s.lose("kyiv");
    s.log_in("anna", "dnipro");
    assert_eq!(*session_site(&s), site("dnipro"));
}

#[test]
fn witness_relays_only_for_a_lost_undrained_site_at_level_5() {
    let drained = |s: &mut Scene| {
        s.drain("kyiv");
        s.lose("kyiv");
    };
    let failures: [fn(&mut Scene); 3] = [|s| s.lose("kyiv"), |s| s.suspect("kyiv"), drained];
    for (level, fail) in [4, 5, 5].into_iter().zip(failures) {
        let mut s = anna_in_kyiv(Scene::at_level(level));
        make_dnipro_a_witness(&mut s);
        fail(&mut s);
        s.attach("edge-kyiv", "lviv");
        let node = Scene::node_of("dnipro");
        let attach = ContactCommand::Attach { ingress: principal("edge-kyiv"), node };
        assert_eq!(s.refused("edge-kyiv", attach).code(), "wrong-node");
        let log_in = AgentCommand::LogIn { agent: agent("anna"), node };
        assert_eq!(s.refused("anna", log_in).code(), "wrong-node");
    }
}

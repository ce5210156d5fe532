//! The contacts of a deleted connector or site.

use acd::channel::Channel;
use acd::command::{ConfigCommand, Enqueue, SiteCommand};
use acd::config::{QueueConfig, SitePolicy};
use acd::features::conversations::{
    ConversationCommand, ConversationRoute, InboxId, MessageContent, ThreadKey,
};
use acd::level::SITE_REMOVAL;
use acd::reply::Reply;
use acd::roles::Role;
use acd::time::{LogTime, Millis};

use crate::scene::*;
use crate::state_machine::snapshots::restored;

/// Returns a centre with connectors at Lviv and Dnipro, and a local-first queue.
fn scene(level: u32) -> Scene {
    let mut s = Scene::at_level(level);
    let site_policy = SitePolicy::LocalFirst { spill_after: Millis::minutes(10) };
    s.put_queue(QueueConfig { channels: all_channels(), site_policy, ..queue_config("all") });
    for site in ["lviv", "dnipro"] {
        s.grant(&format!("edge-{site}"), &[Role::Ingress, Role::Gateway], Some(site));
        s.attach(&format!("edge-{site}"), site);
    }
    s
}

fn delete_connector() -> ConfigCommand {
    ConfigCommand::DeletePrincipal { principal: principal("edge-dnipro"), expected: None }
}

/// Removes Dnipro's node, and returns the command that deletes the site.
fn remove_node(s: &mut Scene) -> SiteCommand {
    s.retire(Scene::node_of("dnipro"));
    s.apply_ok("node-1", SiteCommand::RemoveNode { node: Scene::node_of("dnipro") });
    SiteCommand::Delete { site: site("dnipro"), expected: None }
}

fn site_of(s: &Scene, id: &str) -> String {
    s.centre.tables().site(s.contact(id).site).id().to_string()
}

#[test]
fn callbacks_keep_their_times_and_positions_at_another_connector() {
    for is_destroyed in [false, true] {
        let mut s = scene(SITE_REMOVAL);
        let not_before = Some(LogTime(s.now).plus(Millis::hours(1)));
        s.enqueue(
            Enqueue { not_before, ..on_channel(Channel::Callback, "later", "all") },
            "dnipro",
        );
        s.call("due", "all", "dnipro");
        let request = acd::command::ContactCommand::RequestCallback {
            contact: contact("due"),
            not_before: None,
        };
        s.apply_ok("edge-dnipro", request);
        s.hang_up("due", "dnipro");
        let before = (s.contact("later").stage, s.contact("due").place());
        if is_destroyed {
            s.lose("dnipro");
            assert_eq!(s.state("due"), "stranded");
        }
        s.apply_ok("olena", delete_connector());
        let delete = remove_node(&mut s);
        s.apply_ok("olena", delete);
        assert_eq!((s.contact("later").stage, s.contact("due").place()), before);
        assert_eq!(restored(&s.centre).state_hash(), s.centre.state_hash());

        s.add_ready_agent("anna", "lviv", &[("all", 1)]);
        for id in ["due", "later"] {
            assert_eq!(s.contact(id).ingress.as_str(), "edge-lviv");
            s.connect(id);
            s.end(id);
            s.advance(Millis::hours(1));
            assert_eq!(s.state(id), "closed");
        }
    }
}

#[test]
fn connector_stays_while_a_contact_cannot_move() {
    let with_contact = |level, channel| {
        let mut s = scene(level);
        s.enqueue(on_channel(channel, "c1", "all"), "dnipro");
        s
    };
    let mut alone = with_contact(SITE_REMOVAL, Channel::Callback);
    alone.detach("edge-lviv", "lviv");
    let mut unreported = with_contact(SITE_REMOVAL, Channel::Callback);
    unreported.add_ready_agent("anna", "dnipro", &[("all", 1)]);
    unreported.accept("c1");
    unreported.advance(Millis::minutes(3));
    assert_eq!(unreported.state("c1"), "scheduled");
    let (call, old) =
        (with_contact(SITE_REMOVAL, Channel::Voice), with_contact(5, Channel::Callback));
    for mut s in [alone, unreported, call, old] {
        assert_eq!(s.refused("olena", delete_connector()).code(), "in-use");
    }
}

#[test]
fn written_contacts_move_to_a_remaining_site() {
    for level in [5, SITE_REMOVAL] {
        let mut s = scene(level);
        let route = ConversationRoute::new(queue("all"), Channel::Email, Default::default());
        let receive = ConversationCommand::Receive {
            inbox: InboxId::new("support").unwrap(),
            thread: ThreadKey::new("thread").unwrap(),
            id: label("1"),
            content: MessageContent::plain("Hello").unwrap(),
            route: Some(route.into()),
            progress: None,
        };
        let Reply::Posted { contact: mail, .. } = s.apply_ok("edge-dnipro", receive) else {
            panic!("the mail is not queued");
        };
        s.enqueue(on_channel(Channel::Message, "ticket", "all"), "dnipro");
        s.grant("edge-dnipro", &[Role::Ingress], Some("lviv"));
        s.add_ready_agent("anna", "kyiv", &[("all", 1)]);
        let delete = remove_node(&mut s);
        if level < SITE_REMOVAL {
            assert_eq!(s.refused("olena", delete).code(), "in-use");
            continue;
        }
        s.apply_ok("olena", delete);
        assert_eq!([site_of(&s, mail.as_str()), site_of(&s, "ticket")], ["kyiv", "lviv"]);
        assert_eq!(s.offered_to(mail.as_str()), ["anna"]);
        assert_eq!(restored(&s.centre).state_hash(), s.centre.state_hash());
    }
}

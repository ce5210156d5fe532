//! Messengers' messages whose queue cannot take them.

use acd::channel::Channels;
use acd::features::conversations::limits::REROUTING_REPORTED_FOR;

use super::*;

fn message_to(name: &str, key: &str) -> C {
    let mut command = receive(Channel::Message, key, "hello");
    let C::Receive { route: Some(route), .. } = &mut command else { unreachable!() };
    route.queue = queue(name);
    command
}

/// Posts a message as an adapter, and returns the queue in which it waits.
fn queue_of(s: &mut Scene, command: C) -> String {
    let Reply::Posted { contact, .. } = s.apply_ok("edge-kyiv", command) else { unreachable!() };
    s.centre.tables().queue(s.contact(contact.as_str()).queue).id().to_string()
}

fn reported(s: &Scene) -> Option<&str> {
    s.centre.rejected_queue(s.centre.inbox(&inbox()).unwrap()).map(|queue| queue.as_str())
}

fn put_queue(s: &mut Scene, name: &str, channel: Channel) {
    s.put_queue(QueueConfig { channels: Channels::of(&[channel]), ..queue_config(name) });
}

#[test]
fn message_falls_back_to_the_inboxes_last_queue_and_reports_the_cause() {
    let mut s = scene();
    put_queue(&mut s, "a-calls", Channel::Voice);
    put_queue(&mut s, "b-sales", Channel::Message);
    assert_eq!(queue_of(&mut s, message_to("deleted", "1")), "b-sales");
    assert_eq!(queue_of(&mut s, message_to("support", "2")), "support");
    assert_eq!(reported(&s), Some("deleted"));
    reload(&mut s);
    assert_eq!(queue_of(&mut s, message_to("a-calls", "3")), "support");
    assert_eq!(reported(&s), Some("a-calls"));
    put_queue(&mut s, "a-calls", Channel::Message);
    assert_eq!(reported(&s), None);

    queue_of(&mut s, message_to("deleted", "4"));
    s.advance(REROUTING_REPORTED_FOR);
    assert_eq!(reported(&s), None);
}

#[test]
fn message_is_rejected_before_finalisation() {
    let mut s = scene_at(acd::level::RELIABLE_INTAKE - 1);
    assert_eq!(s.refused("edge-kyiv", message_to("deleted", "1")).code(), "unknown");
}

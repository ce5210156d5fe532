//! Chat visitors at the gateway of a lost site.

use acd::features::conversations::limits::PRESENCE_DURATION;
use acd::record::Outcome;
use acd::roles::Role;
use acd::time::Millis;

use super::*;
use crate::contacts::histories::restore;

/// Returns a scene with a waiting chat from Kyiv, whose visitor's gateway at `site` is then lost.
fn cut_off_at(site: &str, level: u32) -> (Scene, String) {
    let mut s = scene_at(level);
    let (id, _) = post(&mut s, receive(Channel::Chat, "t", "hello"));
    s.grant("desk", &[Role::Gateway], Some(site));
    renew(&mut s, "t");
    s.lose(site);
    s.grant("desk", &[Role::Gateway], None);
    (s, id)
}

#[test]
fn visitor_keeps_place_through_a_partition() {
    for site in ["kyiv", "dnipro"] {
        let (mut s, id) = cut_off_at(site, acd::level::LATEST);
        let place = s.contact(&id).place();
        s.add_ready_agent("anna", "lviv", &[("support", 1)]);
        s.advance(Millis::minutes(30));
        restore(&mut s);
        s.caught_up(site);
        s.advance(seconds(59));
        assert_eq!(s.state(&id), "stranded");
        renew(&mut s, "t");
        assert_eq!((s.state(&id), s.contact(&id).place()), ("offered", place));
    }
}

#[test]
fn chat_of_a_visitor_who_does_not_return_is_requeued_from_level_7() {
    for (level, site_returns) in [(6, false), (6, true), (7, false), (7, true)] {
        let (mut s, id) = cut_off_at("kyiv", level);
        if site_returns {
            s.caught_up("kyiv");
        }
        s.advance(if site_returns { PRESENCE_DURATION } else { Millis::hours(1) });
        match level {
            6 => assert_eq!(s.record(&id).outcome, Outcome::LostIngress),
            _ => assert_eq!((s.state(&id), conversation(&s, &id).customer_left), ("queued", true)),
        }
    }
}

#[test]
fn visitor_keeps_place_while_only_the_gateway_is_silent() {
    use crate::features::service_health::record;
    let mut s = scene();
    let (id, _) = post(&mut s, receive(Channel::Chat, "t", "hello"));
    for silent_since in [None, Some(acd::time::LogTime(s.now))] {
        s.apply_ok("node-1", record("kyiv", |gateway| gateway.silent_since = silent_since));
    }
    s.advance(Millis::minutes(10));
    renew(&mut s, "t");
    assert_eq!(s.state(&id), "queued");
}

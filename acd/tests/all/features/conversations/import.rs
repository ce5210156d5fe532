//! The offer to import a new mailbox's unread mail.

use super::*;

#[test]
fn decision_lasts_until_the_gateway_ends_the_offer() {
    let mut s = scene();
    let offer = |unread| C::OfferImport { inbox: inbox(), unread };
    let accept = || C::DecideImport { inbox: inbox(), accept: true };
    let state = |s: &Scene| {
        let inbox = s.centre.inbox(&inbox()).unwrap();
        (inbox.importable, inbox.import_accepted, inbox.awaits_import_decision())
    };
    s.apply_ok("desk", C::Lease { inbox: inbox(), holder: label("kyiv"), cursor: None });
    assert_eq!(s.refused("olena", accept()).code(), "unknown");
    s.apply_ok("desk", offer(12));
    assert_eq!(state(&s), (12, None, true));
    s.apply_ok("olena", accept());
    s.apply_ok("desk", offer(5));
    reload(&mut s);
    assert_eq!(state(&s), (5, Some(true), false));
    s.apply_ok("desk", offer(0));
    assert_eq!(state(&s), (0, None, false));
}

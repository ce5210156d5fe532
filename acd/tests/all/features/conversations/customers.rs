//! Customers' names, linked ids and screenshots.

use acd::features::conversations::limits::{CHAT_SCREENSHOTS_MAX, SCREENSHOT_BYTES_MAX};
use proto::stored::v1;

use super::*;

const NUMBER: &str = "+380441234567";

fn link(id: &str) -> C {
    C::LinkCustomer { contact: contact(id), customer: Some(label(NUMBER)) }
}

fn link_count(s: &Scene) -> usize {
    s.centre.board().customer_links(&[NUMBER.into()]).len()
}

#[test]
fn link_is_audited_without_its_ids_and_can_be_undone() {
    let (mut s, id) = answered(Channel::Chat);
    s.add_ready_agent("boris", "lviv", &[("support", 1)]);
    assert_eq!(s.refused("boris", link(&id)).code(), "not-yours");
    s.apply_ok("anna", link(&id));
    let entry = (*s.audit().last().unwrap()).clone();
    assert!(!format!("{entry:?}").contains(NUMBER));
    reload(&mut s);
    assert_eq!(link_count(&s), 1);
    let undo = *entry.inverse.unwrap();
    assert_eq!(s.refused("boris", undo.clone()).code(), "not-yours");
    s.apply_ok("olena", undo);
    assert_eq!(link_count(&s), 0);
    s.apply_ok("anna", link(&id));
    erase_customer(&mut s);
    assert!(!is_in_snapshot(&s, NUMBER));
}

#[test]
fn claimed_address_reveals_no_history_and_cannot_be_linked() {
    let (mut s, _) = parked();
    let mut form = receive(Channel::Email, "form", "hello");
    let C::Receive { route: Some(route), .. } = &mut form else { unreachable!() };
    route.attributes = route.attributes.with_appended("unverified", "true").unwrap();
    let (id, _) = post(&mut s, form);
    s.accept(&id);
    assert_eq!(s.contact(&id).established_customer(), None);
    assert_eq!(s.refused("anna", link(&id)).code(), "malformed");
}

#[test]
fn author_of_a_forwarded_mail_becomes_the_customer() {
    const AUTHOR: &str = "author@customer.example";
    let change = |id: &str, address: &str| C::ChangeCustomer {
        contact: contact(id),
        address: Some(label(address)),
    };
    let (mut s, chat) = answered(Channel::Chat);
    assert_eq!(s.refused("anna", change(&chat, AUTHOR)).code(), "malformed");

    let mut s = Scene::at_level(acd::level::LATEST);
    s.put_queue(support());
    s.add_ready_agent("anna", "lviv", &[("support", 1)]);
    s.apply_ok("desk", C::Lease { inbox: inbox(), holder: label("kyiv"), cursor: None });
    let mut mail = receive(Channel::Email, "t", "forwarded");
    let C::Receive { progress, .. } = &mut mail else { unreachable!() };
    let (holder, cursor) = (label("kyiv"), label("1"));
    *progress = Some(acd::features::conversations::InboxProgress { holder, cursor });
    let (id, _) = post(&mut s, mail);
    s.accept(&id);
    s.add_ready_agent("boris", "lviv", &[("support", 1)]);
    assert_eq!(s.refused("boris", change(&id, AUTHOR)).code(), "not-yours");
    assert_eq!(s.refused("anna", change(&id, NUMBER)).code(), "malformed");
    s.apply_ok("anna", change(&id, AUTHOR));
    assert!(!format!("{:?}", s.audit().last().unwrap()).contains(AUTHOR));
    reload(&mut s);
    assert_eq!(s.contact(&id).customers(), [AUTHOR]);
}

#[test]
fn visitor_keeps_their_name_in_the_next_chat() {
    let (mut s, id) = answered(Channel::Chat);
    s.apply_ok("anna", C::NameCustomer { contact: contact(&id), name: Some(label("Vasyl")) });
    s.complete(&id);
    let (next, _) = post(&mut s, receive(Channel::Chat, "t", "again"));
    assert_eq!(s.contact(&next).attributes.value("name").as_deref(), Some("Vasyl"));
}

fn image(key: &str, number: usize, bytes: usize) -> C {
    let mut message = receive(Channel::Chat, key, &number.to_string());
    let C::Receive { content, .. } = &mut message else { unreachable!() };
    let asset = Some(v1::Asset { id: vec![number as u8; 32].into(), bytes: bytes as u64 });
    let attachments = vec![v1::MessageAttachment { asset, ..Default::default() }];
    *content =
        MessageContent::new(v1::MessageContent { attachments, ..Default::default() }).unwrap();
    message
}

#[test]
fn records_keep_screenshots_from_before_and_after_finalisation() {
    let recorded_sizes = |s: &Scene| -> Vec<u64> {
        let sizes = s.records.iter().filter_map(|record| match record {
            acd::record::Record::File(file) => Some(file.asset.bytes),
            _ => None,
        });
        sizes.collect()
    };
    let to = acd::level::CONTACT_FILES;
    let (mut s, id) = answered_at(to - 1, Channel::Chat);
    post(&mut s, image("t", 1, 11));
    assert!(recorded_sizes(&s).is_empty());
    s.apply_ok("olena", acd::command::ClusterCommand::RaiseVersion { to });
    post(&mut s, image("t", 2, 22));
    assert_eq!((recorded_sizes(&s), s.centre.assets().len()), (vec![11, 22], 2));
    read(&mut s, &id);
    s.complete(&id);
    assert_eq!((s.centre.assets().len(), s.centre.discarded_screenshots().count()), (0, 0));
}

#[test]
fn screenshots_are_limited_and_erased() {
    let (mut s, id) = answered_at(acd::level::SHARED_INBOX, Channel::Chat);
    assert_eq!(s.refused("desk", image("no-chat", 0, 9)).code(), "malformed");
    s.refused("desk", image("t", 0, SCREENSHOT_BYTES_MAX + 1));
    for number in 0..CHAT_SCREENSHOTS_MAX {
        post(&mut s, image("t", number, 9));
    }
    s.refused("desk", image("t", 99, 9));
    reload(&mut s);
    assert!(s.centre.assets().contains(&s.centre.screenshot(&id, 2).unwrap()));
    erase_customer(&mut s);
    assert_eq!(
        (s.centre.assets().len(), s.centre.discarded_screenshots().count()),
        (0, CHAT_SCREENSHOTS_MAX)
    );
}

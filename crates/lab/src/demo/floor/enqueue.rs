//! The command that enqueues a simulated customer, whose attributes script the agent's side.

use std::time::Duration;

use prost::Message;
use proto::stored::v1 as stored;

use crate::demo::scenario::traffic::{Customer, fake_name};

/// Number of distinct customers per site, who call repeatedly.
pub(super) const CUSTOMERS: u64 = 200;
const PLANS: [&str; 3] = ["Fibre 100", "Fibre 500", "Mobile Unlimited"];

/// Contact attribute read by the desktop: the talk time in milliseconds.
pub(super) const TALK_MS: &str = "demo.talk-ms";
/// Contact attribute: the wrap-up time in milliseconds.
pub(super) const WRAP_UP_MS: &str = "demo.wrap-up-ms";
/// Contact attribute: "yes" if the customer ends the conversation.
pub(super) const CUSTOMER_ENDS: &str = "demo.customer-ends";
/// Contact attribute: "yes" if the agent puts the customer on hold midway.
pub(super) const HOLD: &str = "demo.hold";

pub(super) fn enqueue(contact: &str, from: String, customer: &Customer) -> stored::Enqueue {
    let ms = |duration: Duration| duration.as_millis().to_string();
    let number = customer.number % CUSTOMERS;
    let account = format!("A-{}", &from[from.len().saturating_sub(6)..]);
    let mut items = vec![
        attribute("from", from),
        attribute("name", fake_name(number)),
        attribute("account", account),
        attribute("plan", PLANS[number as usize % PLANS.len()].to_owned()),
        attribute("language", if customer.english { "English" } else { "Ukrainian" }.to_owned()),
        attribute(TALK_MS, ms(customer.talk)),
        attribute(WRAP_UP_MS, ms(customer.wrap_up)),
    ];
    for (name, is_set) in [(CUSTOMER_ENDS, customer.customer_ends), (HOLD, customer.hold)] {
        if is_set {
            items.push(attribute(name, "yes".to_owned()));
        }
    }
    let channel = match customer.kind.chat {
        true => stored::Channel::Chat,
        false => stored::Channel::Voice,
    };
    let english = stored::Requirement { skill: "english".to_owned(), level: 5 };
    stored::Enqueue {
        contact: contact.to_owned(),
        queue: customer.kind.queue.to_owned(),
        channel: channel.into(),
        priority: u32::from(customer.gold),
        requirements: if customer.english { vec![english] } else { Vec::new() },
        attributes: stored::Attributes { items }.encode_to_vec().into(),
        ..stored::Enqueue::default()
    }
}

fn attribute(name: &str, value: String) -> stored::Attribute {
    stored::Attribute { name: name.to_owned(), value }
}

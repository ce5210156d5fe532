//! A contact's attributes and channel, as used by calls, the CRM and API clients.

use std::collections::BTreeMap;

pub use client::labels::word;
use client::record::Channel;
use prost::Message;
use proto::stored::v1 as stored;

/// The name of the contact attribute that holds the customer's callback number.
pub const CALLBACK_ATTRIBUTE: &str = "callback";

/// Decodes the attributes that the ingress set on a contact.
pub fn decode_attributes(encoded: &[u8]) -> BTreeMap<String, String> {
    // Nodes accept only attributes that can be decoded.
    let attributes = stored::Attributes::decode(encoded).unwrap_or_default();
    // For duplicate names, the first wins.
    attributes.items.into_iter().rev().map(|item| (item.name, item.value)).collect()
}

pub fn channel(channel: stored::Channel) -> String {
    Channel::from(channel).0
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn first_duplicate_callback_number_wins() {
        let item = |value: &str| {
            let (name, value) = (CALLBACK_ATTRIBUTE.to_owned(), value.to_owned());
            stored::Attribute { name, value }
        };
        let items = vec![item("0671234567"), item("112")];
        let shown = decode_attributes(&stored::Attributes { items }.encode_to_vec());
        assert_eq!(shown.get(CALLBACK_ATTRIBUTE).map(String::as_str), Some("0671234567"));
    }
}

//! Recognises the mailbox's own addresses among a mail's recipients.

use mail_thread::address_key;

use crate::message::MailHeaders;

pub(crate) fn contains_address(addresses: &[String], address: &str) -> bool {
    let key = address_key(address);
    addresses.iter().any(|it| address_key(it) == key)
}

/// Returns the address at which a mail reached the mailbox, and moves the mailbox's other addresses
/// from `To` and `Cc` to `delivered_to`, so that no reply goes back to the mailbox.
///
/// `configured` has the mailbox's address and then its aliases. The envelope's recipients in their
/// domains count too, because they led to the mailbox: an unlisted alias, or a mailing list.
pub(crate) fn resolve(headers: &mut MailHeaders, configured: &[String]) -> String {
    let domain = |address: &str| address_key(address).rsplit('@').next().map(str::to_owned);
    // A mail that its author has redirected keeps its earlier envelopes.
    let is_own = |address: &&String| {
        address_key(address) != address_key(&headers.from)
            && configured.iter().any(|it| domain(it) == domain(address))
    };
    let mut own = configured.to_vec();
    own.extend(headers.delivered_to.iter().filter(is_own).cloned());
    if !headers.from.is_empty()
        && contains_address(&own, &headers.reply_to)
        && !contains_address(&own, &headers.from)
    {
        headers.reply_to.clone_from(&headers.from);
        headers.sender_name.clone_from(&headers.from_name);
    }
    let visible = headers.all_to.iter().chain(&headers.cc).find(|it| contains_address(&own, it));
    let blind = headers.delivered_to.iter().rfind(|it| contains_address(configured, it));
    let reached = visible.or(blind).or(configured.first()).cloned().unwrap_or_default();
    own.retain(|it| address_key(it) != address_key(&reached));
    for list in [&mut headers.all_to, &mut headers.cc] {
        headers.delivered_to.extend(list.extract_if(.., |it| contains_address(&own, it)));
    }
    reached
}

#[cfg(test)]
mod tests {
    use super::*;

    fn receive(lines: &str) -> (String, MailHeaders) {
        let raw = format!("From: Olena <olena@customer.test>\n{lines}\n\nHi");
        let mut headers = MailHeaders::parse(raw.as_bytes());
        let configured = ["support@shop.test".to_owned(), "billing@shop.test".to_owned()];
        (resolve(&mut headers, &configured), headers)
    }

    #[test]
    fn alias_is_found_in_recipients_and_envelopes() {
        for (lines, expected) in [
            ("To: a@b.test", "support@shop.test"),
            ("To: a@b.test\nCc: billing@shop.test", "billing@shop.test"),
            (
                "Delivered-To: support@shop.test\nDelivered-To: billing@shop.test",
                "billing@shop.test",
            ),
            ("Received: by mx (Postfix)\n\tfor <billing@shop.test>; 1 May", "billing@shop.test"),
            ("To: sales@shop.test\nReceived: by mx for sales@shop.test; 1 May", "sales@shop.test"),
        ] {
            assert_eq!(receive(lines).0, expected, "{lines}");
        }
    }

    #[test]
    fn further_own_recipients_remain_only_for_rules() {
        let (_, headers) = receive("To: support@shop.test\nCc: billing@shop.test, a@b.test");
        assert_eq!([headers.cc, headers.delivered_to], [["a@b.test"], ["billing@shop.test"]]);
    }

    #[test]
    fn reply_to_the_mailbox_itself_is_ignored() {
        for lines in [
            "Reply-To: Help <Support@shop.test>",
            "Reply-To: list@shop.test\nDelivered-To: list@shop.test",
            "Delivered-To: olena@customer.test",
        ] {
            let (_, headers) = receive(lines);
            assert_eq!([headers.reply_to, headers.sender_name], ["olena@customer.test", "Olena"]);
        }
    }
}

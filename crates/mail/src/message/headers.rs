//! The bounded and validated headers of a received mail.

use mail_parser::{AddressList, Message, TextList};
use mail_thread::OwnMessageId;

use super::mime::{normalise_headers, raw_header, split_headers};
use crate::text::single_line;

const SUBJECT_BYTES_MAX: usize = 600;
const NAME_BYTES_MAX: usize = 200;
/// The maximum size of an address or a Message-ID.
const ADDRESS_BYTES_MAX: usize = 254;
const REFERENCES_MAX: usize = 12;
/// The maximum number of addresses that are kept of one header.
const ADDRESSES_MAX: usize = 50;

/// What produced a mail, according to RFC 3834 and common non-standard headers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum MailOrigin {
    #[default]
    Person,
    /// A web form, a list or another program. Its mail may need an agent, but no acknowledgement.
    Program,
    /// An out-of-office reply or a read receipt.
    AutoResponder,
    /// A mail server that reports on a delivery.
    MailServer,
}

/// A mail's headers. Missing and invalid values are empty.
#[derive(Debug, Default)]
pub(crate) struct MailHeaders {
    pub from: String,
    /// The `Reply-To` address, or else the `From` address.
    pub reply_to: String,
    /// The first `To` address.
    pub to: String,
    pub all_to: Vec<String>,
    pub cc: Vec<String>,
    /// The envelope's recipients according to the receiving servers, such as an alias in `Bcc`.
    pub delivered_to: Vec<String>,
    /// The name of `reply_to`, or else `from_name`.
    pub sender_name: String,
    pub from_name: String,
    pub subject: String,
    /// Without angle brackets, like the references.
    pub message_id: String,
    /// The root and the latest ancestors, oldest first.
    pub references: Vec<String>,
    /// The `Date`, in Unix seconds.
    pub sent_at: Option<i64>,
    pub origin: MailOrigin,
    /// Whether the sender is missing, or is an address such as `postmaster` or `no-reply`.
    pub is_from_system: bool,
    /// The `X-Failed-Recipients` of a bounce.
    pub failed_recipients: String,
}

impl MailHeaders {
    pub fn parse(raw: &[u8]) -> Self {
        let Some(headers) = split_headers(raw, normalise_headers).0 else { return Self::default() };
        let from = first_address(headers.from()).unwrap_or_default();
        let from_name = display_name(headers.from());
        let name = Some(display_name(headers.reply_to())).filter(|name| !name.is_empty());
        let reply_to = first_address(headers.reply_to()).unwrap_or_else(|| from.clone());
        Self {
            to: first_address(headers.to()).unwrap_or_default(),
            all_to: addresses(headers.to()),
            cc: addresses(headers.cc()),
            delivered_to: envelope_recipients(&headers),
            sender_name: name.unwrap_or_else(|| from_name.clone()),
            from_name,
            subject: single_line(headers.subject().unwrap_or_default(), SUBJECT_BYTES_MAX),
            message_id: headers
                .message_id()
                .filter(|id| is_valid_id(id))
                .unwrap_or_default()
                .into(),
            references: references(&headers),
            sent_at: headers.date().filter(|date| date.is_valid()).map(|date| date.to_timestamp()),
            origin: classify(&headers, &reply_to),
            is_from_system: is_system_address(&reply_to),
            failed_recipients: single_line(
                raw_header(&headers, "X-Failed-Recipients"),
                ADDRESS_BYTES_MAX,
            ),
            from,
            reply_to,
        }
    }
}

pub(super) fn is_valid_address(text: &str) -> bool {
    text.len() <= ADDRESS_BYTES_MAX
        && !text.contains(char::is_control)
        && text.parse::<lettre::Address>().is_ok()
}

fn is_system_address(address: &str) -> bool {
    let user = address.split('@').next().unwrap_or_default().to_ascii_lowercase();
    let user = user.replace(['-', '_', '.'], "");
    ["", "noreply", "donotreply", "postmaster", "mailerdaemon", "maildaemon", "bounce", "bounces"]
        .contains(&user.as_str())
        || user.starts_with("microsoftexchange")
}

fn addresses(list: Option<AddressList<'_>>) -> Vec<String> {
    let all = list.into_iter().flat_map(|list| list.mailboxes()).filter_map(|it| it.address());
    all.filter(|text| is_valid_address(text)).take(ADDRESSES_MAX).map(str::to_owned).collect()
}

/// Returns the first valid address. An unquoted comma in a name adds an entry without one.
fn first_address(list: Option<AddressList<'_>>) -> Option<String> {
    addresses(list).into_iter().next()
}

/// Returns the name of the first address, including any parts before an unquoted comma.
fn display_name(list: Option<AddressList<'_>>) -> String {
    let mut parts = Vec::new();
    for entry in list.into_iter().flat_map(|list| list.mailboxes()) {
        parts.extend(entry.name().map(str::to_owned));
        if entry.address().is_some_and(is_valid_address) {
            break;
        }
    }
    single_line(&parts.join(", "), NAME_BYTES_MAX)
}

/// Returns the recipients that the servers on the mail's way have recorded, each field's latest first.
fn envelope_recipients(headers: &Message<'_>) -> Vec<String> {
    let mut recipients = Vec::new();
    for name in ["Delivered-To", "Received", "X-Original-To"] {
        for header in headers.headers().all(name).take(ADDRESSES_MAX) {
            let value = String::from_utf8_lossy(header.raw_value());
            let mut words = value.split_whitespace();
            if name == "Received" && !words.any(|word| word.eq_ignore_ascii_case("for")) {
                continue;
            }
            let address = words.next().unwrap_or_default().trim_matches(['<', '>', ';']);
            if is_valid_address(address) {
                recipients.push(address.to_owned());
            }
        }
    }
    recipients
}

/// Returns the root and the latest ancestors, oldest first. The latest own id is always among them.
fn references(headers: &Message<'_>) -> Vec<String> {
    let mut ids: Vec<String> = message_ids(headers.references()).collect();
    let parent = message_ids(headers.in_reply_to()).next();
    ids.extend(parent.filter(|parent| !ids.contains(parent)));
    // Our mails cite their own id, so an answer has it twice.
    ids.dedup();
    if ids.len() > REFERENCES_MAX {
        let last_dropped = ids.len() - REFERENCES_MAX;
        let own = ids.iter().rposition(|id| OwnMessageId::parse(id).is_some());
        if let Some(own) = own.filter(|at| (1..=last_dropped).contains(at)) {
            ids.swap(own, last_dropped + 1);
        }
        ids.drain(1..=last_dropped);
    }
    ids
}

fn message_ids(list: Option<TextList<'_>>) -> impl Iterator<Item = String> {
    list.into_iter().flat_map(|list| list.iter()).filter(|id| is_valid_id(id)).map(str::to_owned)
}

pub(super) fn is_valid_id(id: &str) -> bool {
    id.len() <= ADDRESS_BYTES_MAX && id.bytes().all(|byte| byte.is_ascii_graphic())
}

fn classify(headers: &Message<'_>, reply_to: &str) -> MailOrigin {
    let value = |name: &str| raw_header(headers, name).to_ascii_lowercase();
    let is_set = |name: &&str| {
        let value = value(name);
        let word = value.split([' ', ';', '(']).next().unwrap_or_default();
        !["", "no", "none", "false", "off", "0"].contains(&word)
    };
    let has_any = |names: &[&str]| names.iter().any(is_set);
    let report = headers.content_type().and_then(|value| value.attribute("report-type"));
    let report = report.unwrap_or_default().to_ascii_lowercase();
    let (automatic, precedence) = (value("Auto-Submitted"), value("Precedence"));
    let suppressed = value("X-Auto-Response-Suppress");
    let user = reply_to.split('@').next().unwrap_or_default().to_ascii_lowercase();

    if report.ends_with("delivery-status")
        || user == "mailer-daemon"
        || (is_system_address(reply_to) && value("From").contains("mailer-daemon"))
        || has_any(&["X-Failed-Recipients"])
    {
        MailOrigin::MailServer
    } else if automatic.starts_with("auto-replied")
        || report == "disposition-notification"
        || precedence == "auto_reply"
        || has_any(&["X-Autoreply", "X-Autorespond"])
        // Exchange marks its out-of-office replies as generated.
        || (automatic.starts_with("auto-") && value("Return-Path") == "<>" && has_any(&["In-Reply-To"]))
    {
        MailOrigin::AutoResponder
    } else if !(automatic.is_empty() || automatic.starts_with("no"))
        || matches!(precedence.as_str(), "bulk" | "junk" | "list")
        || has_any(&["List-Id", "List-Unsubscribe"])
        || value("Return-Path") == "<>"
        || value("X-Spam-Flag") == "yes"
        || suppressed.contains("all")
        || suppressed.contains("autoreply")
        || user.starts_with("owner-")
        || user.ends_with("-request")
        || is_system_address(reply_to)
    {
        MailOrigin::Program
    } else {
        MailOrigin::Person
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unquoted_comma_in_a_name_keeps_the_address() {
        for lines in ["From: form@shop.test\nReply-To:", "From:"] {
            let raw = format!("{lines} Doe, John <john@customer.test>\n\nHi");
            let headers = MailHeaders::parse(raw.as_bytes());
            assert_eq!(
                [headers.reply_to, headers.sender_name],
                ["john@customer.test", "Doe, John"]
            );
        }
    }

    #[test]
    fn long_references_keep_the_own_id() {
        let own = format!("qc.{}.tag.1@shop.test", "0".repeat(32));
        let others = Vec::from_iter((0..30).map(|n| format!("<{n}@c>"))).join(" ");
        let raw = format!("References: <root@c> <{own}> {others}\n\nHi");
        let ids = MailHeaders::parse(raw.as_bytes()).references;
        assert_eq!([&ids[0], &ids[1], &ids[REFERENCES_MAX - 1]], ["root@c", own.as_str(), "29@c"]);
    }
}

//! The bounded and validated headers of a received mail.

use mail_parser::{AddressList, Message, TextList};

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
    pub sender_name: String,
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
        let mut references: Vec<String> = message_ids(headers.references()).collect();
        let parent = message_ids(headers.in_reply_to()).next();
        references.extend(parent.filter(|parent| !references.contains(parent)));
        if references.len() > REFERENCES_MAX {
            references.drain(1..=references.len() - REFERENCES_MAX);
        }
        let name =
            [headers.reply_to(), headers.from()].into_iter().find_map(|list| list?.first()?.name());
        let reply_to = first_address(headers.reply_to()).unwrap_or_else(|| from.clone());
        Self {
            to: first_address(headers.to()).unwrap_or_default(),
            all_to: addresses(headers.to()),
            cc: addresses(headers.cc()),
            delivered_to: ["X-Original-To", "Delivered-To"]
                .map(|name| single_line(raw_header(&headers, name), ADDRESS_BYTES_MAX))
                .into(),
            sender_name: single_line(name.unwrap_or_default(), NAME_BYTES_MAX),
            subject: single_line(headers.subject().unwrap_or_default(), SUBJECT_BYTES_MAX),
            message_id: headers
                .message_id()
                .filter(|id| is_valid_id(id))
                .unwrap_or_default()
                .into(),
            references,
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

fn first_address(list: Option<AddressList<'_>>) -> Option<String> {
    list?.first()?.address().filter(|text| is_valid_address(text)).map(str::to_owned)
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

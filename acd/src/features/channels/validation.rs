//! The rules for a single channel. Gateways check the details that need a mail or URL parser.

use alloc::format;
use alloc::string::String;
use core::net::IpAddr;

use super::limits::{NUMBER_DIGITS_MAX, ORIGINS_MAX, TEMPLATE_BYTES_MAX};
use super::validate_mail_rules;
use super::{
    ChannelConfig, ChannelId, ChannelKind, ChatChannel, MailboxChannel, PhoneChannel,
    TelegramChannel,
};
use crate::channel::Channel;
use crate::config::{WebUrl, limit};
use crate::features::ivr::FlowId;
use crate::ids::QueueId;
use crate::limits::WEBHOOK_ADDRESSES_MAX;
use crate::rejection::Rejection;
use crate::text::Label;

/// Validates a channel, apart from its references.
///
/// # Errors
///
/// Returns the first violated rule.
pub fn validate_channel(config: &ChannelConfig) -> Result<(), Rejection> {
    ChannelId::new(&config.id)?;
    Label::new(&config.name)?;
    QueueId::new(&config.queue)?;
    match &config.kind {
        Some(ChannelKind::Chat(chat)) => validate_chat(chat),
        Some(ChannelKind::Mailbox(mailbox)) => validate_mailbox(mailbox),
        Some(ChannelKind::Telegram(bot)) => validate_bot(bot),
        Some(ChannelKind::Phone(phone)) => validate_phone(phone),
        None => require(false, "a channel needs exactly one of chat, mailbox, telegram and phone"),
    }
}

/// Identifies the channel and servers for which a secret is valid. `None` if the channel has no secret.
pub fn secret_scope(config: &ChannelConfig) -> Option<String> {
    let id = &config.id;
    match config.kind.as_ref()? {
        ChannelKind::Mailbox(MailboxChannel { imap, smtp, .. }) => {
            Some(format!("{id} {imap} {smtp}"))
        }
        ChannelKind::Telegram(bot) => Some(format!("{id} {}", bot.api_url())),
        ChannelKind::Chat(_) | ChannelKind::Phone(_) => None,
    }
}

/// Returns the number of a phone channel, without its `+`.
pub fn dialled_digits(config: &ChannelConfig) -> Option<&str> {
    let Some(ChannelKind::Phone(phone)) = &config.kind else { return None };
    Some(phone.number.trim_start_matches('+'))
}

/// Returns the type of contact that a channel creates.
pub(super) fn contact_type(config: &ChannelConfig) -> Channel {
    match config.kind {
        Some(ChannelKind::Chat(_)) => Channel::Chat,
        Some(ChannelKind::Mailbox(_)) => Channel::Email,
        Some(ChannelKind::Telegram(_)) => Channel::Message,
        Some(ChannelKind::Phone(_)) | None => Channel::Voice,
    }
}

pub(crate) fn require(is_valid: bool, what: &'static str) -> Result<(), Rejection> {
    if is_valid { Ok(()) } else { Err(Rejection::InvalidConfig { what }) }
}

fn validate_chat(
    ChatChannel { origins, offline_mailbox, survey, form: _, identity_key }: &ChatChannel,
) -> Result<(), Rejection> {
    limit("web sites of a widget", origins.len(), ORIGINS_MAX)?;
    require(
        origins.iter().all(|origin| is_server_url(origin, "http")),
        "a web site must be a URL without a path, such as https://shop.example",
    )?;
    identity_key.as_deref().map(validate_identity_key).transpose()?;
    offline_mailbox.as_deref().map(ChannelId::new).transpose()?;
    let known = ["csat", "nps"].into_iter().filter(|name| survey.iter().any(|it| it == name));
    require(known.count() == survey.len(), "a survey may list csat and nps, once each")
}

/// Checks that `key` is an Ed25519 public key, as the base64 line of its PEM file.
///
/// # Errors
///
/// Fails for any other text, such as a private key.
pub fn validate_identity_key(key: &str) -> Result<(), Rejection> {
    /// The encoded start of an Ed25519 `SubjectPublicKeyInfo` (RFC 8410).
    const PREFIX: &str = "MCowBQYDK2VwAyEA";
    let digits =
        key.strip_prefix(PREFIX).and_then(|rest| rest.strip_suffix('=')).unwrap_or_default();
    let is_digit = |c: char| c.is_ascii_alphanumeric() || "+/".contains(c);
    // The last digit has two bits of padding.
    let is_padded = digits.ends_with(|c| "AEIMQUYcgkosw048".contains(c));
    require(
        digits.len() == 43 && digits.chars().all(is_digit) && is_padded,
        "identity_key must be the base64 line of an Ed25519 public key in PEM format",
    )
}

fn validate_mailbox(mailbox: &MailboxChannel) -> Result<(), Rejection> {
    let MailboxChannel {
        address,
        imap,
        smtp,
        user,
        folder,
        signature,
        acknowledgement,
        private_addresses,
        rules,
        sent_folder,
        aliases,
    } = mailbox;
    super::validate_aliases(aliases)?;
    validate_mail_rules(rules)?;
    for text in [address]
        .into_iter()
        .chain(user)
        .chain(folder)
        .chain(sent_folder.iter().filter(|name| !name.is_empty()))
    {
        Label::new(text)?;
    }
    require(address.contains('@'), "a mailbox needs an e-mail address")?;
    require(
        is_server_url(imap, "imap"),
        "the IMAP server must be imaps://HOST[:PORT], or imap:// for STARTTLS",
    )?;
    require(
        is_server_url(smtp, "smtp"),
        "the SMTP server must be smtps://HOST[:PORT], or smtp:// for STARTTLS",
    )?;
    validate_templates([signature, acknowledgement])?;
    validate_allowlist(private_addresses)
}

fn validate_bot(bot: &TelegramChannel) -> Result<(), Rejection> {
    let TelegramChannel { api_url, greeting, acknowledgement, private_addresses } = bot;
    api_url.as_deref().map(WebUrl::new).transpose()?;
    validate_templates([greeting, acknowledgement])?;
    validate_allowlist(private_addresses)
}

fn validate_phone(PhoneChannel { number, flow }: &PhoneChannel) -> Result<(), Rejection> {
    flow.as_deref().map(FlowId::new).transpose()?;
    let digits = number.strip_prefix('+').unwrap_or(number);
    require(
        (1..=NUMBER_DIGITS_MAX).contains(&digits.len())
            && digits.bytes().all(|byte| byte.is_ascii_digit()),
        "a dialled number must be digits, with an optional + in front",
    )
}

fn validate_templates(texts: [&Option<String>; 2]) -> Result<(), Rejection> {
    texts
        .into_iter()
        .flatten()
        .try_for_each(|text| limit("bytes of an automatic text", text.len(), TEMPLATE_BYTES_MAX))
}

fn validate_allowlist(addresses: &[String]) -> Result<(), Rejection> {
    limit("private addresses of a channel", addresses.len(), WEBHOOK_ADDRESSES_MAX)?;
    require(
        addresses.iter().all(|address| address.parse::<IpAddr>().is_ok()),
        "a private address must be an IP address",
    )
}

/// Returns whether `url` is `SCHEME[s]://HOST[:PORT]`. That excludes credentials, which an export would reveal.
fn is_server_url(url: &str, scheme: &str) -> bool {
    let rest = url.strip_prefix(scheme).map(|rest| rest.strip_prefix('s').unwrap_or(rest));
    let Some(authority) = rest.and_then(|rest| rest.strip_prefix("://")) else { return false };
    let authority = authority.strip_suffix('/').unwrap_or(authority);
    let with_port = authority.rsplit_once(':').filter(|(_, port)| port.parse::<u16>().is_ok());
    let host = with_port.map_or(authority, |(host, _)| host);
    let is_label = |label: &str| {
        !label.is_empty() && label.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-')
    };
    let is_host = match host.strip_prefix('[').and_then(|rest| rest.strip_suffix(']')) {
        Some(address) => matches!(address.parse(), Ok(IpAddr::V6(_))),
        None => host.split('.').all(is_label),
    };
    is_host && Label::new(url).is_ok()
}

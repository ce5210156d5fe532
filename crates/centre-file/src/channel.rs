//! `[[channel]]`: chat widgets, mailboxes, Telegram bots and dialled numbers.

use acd::config::Object;
use acd::features::channels::{
    ChannelConfig, ChannelId, ChannelKind, ChatChannel, MailRule, MailboxChannel, PhoneChannel,
    TelegramChannel, dialled_digits, validate_channel,
};
use acd::ids::{QueueId, Revision};
use acd::rejection::Rejection;
use acd::text::Label;
use i18n::tr;
use proto::api::v1::ListChannelsRequest;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

use crate::Text;
use crate::kinds::{Conflict, FeatureKind, ObjectsFuture};
use crate::plan::refused;
use crate::reconcile::{Cluster, ReadError, VersionedObject};

pub(crate) const KIND: FeatureKind = FeatureKind {
    since: acd::level::CHANNELS,
    to_objects: |file| {
        file.channels
            .iter()
            .map(|it| it.to_object().map(Object::from).map_err(refused("channel", &it.id)))
            .collect()
    },
    to_entry: |object| {
        let Object::ChannelConfig(config) = object else { return None };
        toml::Table::try_from(ChannelEntry::from_object(config)?).ok()
    },
    conflict,
    read,
};

fn read(cluster: &Cluster, linearizable: bool) -> ObjectsFuture<'_> {
    Box::pin(async move {
        let listed =
            cluster.query(ListChannelsRequest { linearizable, known_version: None }).await?;
        let objects = listed.channels.into_iter().map(|status| {
            let whole = status.config.ok_or_else(ReadError::unknown_object)?.into();
            Ok(VersionedObject { revision: Revision(status.revision), whole })
        });
        objects.collect()
    })
}

/// Returns a conflict if two channels have the same number, or would read the same mail twice.
fn conflict(channel: &Object, other: &Object) -> Option<Conflict> {
    let (Object::ChannelConfig(channel), Object::ChannelConfig(other)) = (channel, other) else {
        return None;
    };
    let folder = |it: &MailboxChannel| {
        let (user, folder) =
            (it.user.as_ref().unwrap_or(&it.address), it.folder.as_deref().unwrap_or("INBOX"));
        format!("{} {user} {folder}", it.imap).to_lowercase()
    };
    let field = match (channel.kind.as_ref()?, other.kind.as_ref()?) {
        (ChannelKind::Mailbox(one), ChannelKind::Mailbox(two)) if folder(one) == folder(two) => {
            "mailbox.address"
        }
        _ if dialled_digits(channel)? == dialled_digits(other)? => "phone.number",
        _ => return None,
    };
    Some(Conflict { field, message: tr!("channel-source-taken", name = other.name) })
}

/// A `[[channel]]` entry, which has exactly one of its four tables.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ChannelEntry {
    pub id: Text<ChannelId>,
    name: Text<Label>,
    queue: Text<QueueId>,
    chat: Option<ChatEntry>,
    mailbox: Option<MailboxEntry>,
    telegram: Option<TelegramEntry>,
    phone: Option<PhoneEntry>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct ChatEntry(#[serde(with = "ChatFields")] ChatChannel);

#[derive(Serialize, Deserialize)]
#[serde(remote = "ChatChannel", deny_unknown_fields)]
struct ChatFields {
    // Always written, so that the table is never empty.
    #[serde(default)]
    origins: Vec<String>,
    offline_mailbox: Option<String>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    survey: Vec<String>,
    #[serde(default, skip_serializing_if = "is_default")]
    form: bool,
    identity_key: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct MailboxEntry(#[serde(with = "MailboxFields")] MailboxChannel);

#[derive(Serialize, Deserialize)]
#[serde(remote = "MailboxChannel", deny_unknown_fields)]
struct MailboxFields {
    address: String,
    imap: String,
    smtp: String,
    user: Option<String>,
    folder: Option<String>,
    signature: Option<String>,
    acknowledgement: Option<String>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    private_addresses: Vec<String>,
    sent_folder: Option<String>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    aliases: Vec<String>,
    #[serde(default, rename = "rule", skip_serializing_if = "Vec::is_empty")]
    #[serde(serialize_with = "write_rules", deserialize_with = "read_rules")]
    rules: Vec<MailRule>,
}

#[derive(Serialize, Deserialize)]
struct RuleEntry(#[serde(with = "RuleFields")] MailRule);

#[derive(Serialize, Deserialize)]
#[serde(remote = "MailRule", deny_unknown_fields)]
struct RuleFields {
    to: Option<String>,
    from: Option<String>,
    subject: Option<String>,
    queue: Option<String>,
    #[serde(default, skip_serializing_if = "is_default")]
    priority: u32,
    #[serde(default, skip_serializing_if = "is_default")]
    skills: BTreeMap<String, u32>,
}

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

fn write_rules<S: serde::Serializer>(rules: &[MailRule], out: S) -> Result<S::Ok, S::Error> {
    out.collect_seq(rules.iter().cloned().map(RuleEntry))
}

fn read_rules<'de, D: serde::Deserializer<'de>>(input: D) -> Result<Vec<MailRule>, D::Error> {
    Ok(Vec::deserialize(input)?.into_iter().map(|RuleEntry(rule)| rule).collect())
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct TelegramEntry(#[serde(with = "TelegramFields")] TelegramChannel);

#[derive(Serialize, Deserialize)]
#[serde(remote = "TelegramChannel", deny_unknown_fields)]
struct TelegramFields {
    api_url: Option<String>,
    greeting: Option<String>,
    acknowledgement: Option<String>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    private_addresses: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct PhoneEntry(#[serde(with = "PhoneFields")] PhoneChannel);

#[derive(Serialize, Deserialize)]
#[serde(remote = "PhoneChannel", deny_unknown_fields)]
struct PhoneFields {
    number: String,
    flow: Option<String>,
}

impl ChannelEntry {
    fn to_object(&self) -> Result<ChannelConfig, Rejection> {
        let Self { id, name, queue, chat, mailbox, telegram, phone } = self.clone();
        let kind = match (chat, mailbox, telegram, phone) {
            (Some(it), None, None, None) => Some(ChannelKind::Chat(it.0)),
            (None, Some(it), None, None) => Some(ChannelKind::Mailbox(it.0)),
            (None, None, Some(it), None) => Some(ChannelKind::Telegram(it.0)),
            (None, None, None, Some(it)) => Some(ChannelKind::Phone(it.0)),
            _ => None,
        };
        let config = ChannelConfig {
            id: id.0.to_string(),
            name: name.0.to_string(),
            queue: queue.0.to_string(),
            kind,
        };
        validate_channel(&config).map(|()| config)
    }

    fn from_object(config: &ChannelConfig) -> Option<Self> {
        let mut entry = Self {
            id: Text(ChannelId::new(&config.id).ok()?),
            name: Text(Label::new(&config.name).ok()?),
            queue: Text(QueueId::new(&config.queue).ok()?),
            chat: None,
            mailbox: None,
            telegram: None,
            phone: None,
        };
        match config.kind.clone()? {
            ChannelKind::Chat(it) => entry.chat = Some(ChatEntry(it)),
            ChannelKind::Mailbox(it) => entry.mailbox = Some(MailboxEntry(it)),
            ChannelKind::Telegram(it) => entry.telegram = Some(TelegramEntry(it)),
            ChannelKind::Phone(it) => entry.phone = Some(PhoneEntry(it)),
        }
        Some(entry)
    }
}

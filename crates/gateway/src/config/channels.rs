//! The written channels in `gateway.toml`: `[chat]`, `[[mailbox]]` and `[[telegram]]`.

use std::collections::BTreeSet;
use std::path::Path;

use acd::features::conversations::limits::INBOXES_MAX;
use acd::ids::QueueId;
use mail::{Mailbox, MailboxConfig, MailboxToml};
use messaging::{Inboxes, TelegramBot, TelegramConfig, TelegramToml};
use proto::stored::v1::Channel;
use web_chat::{ChatConfig, ChatToml, WidgetConfig};

/// A gateway's chat widget, mailboxes and bots.
#[derive(Clone)]
pub struct ChannelsConfig {
    /// The chat server's configuration, or `None` if it is disabled.
    pub chat: Option<ChatConfig>,
    mailboxes: Vec<MailboxConfig>,
    bots: Vec<TelegramConfig>,
}

impl ChannelsConfig {
    pub(super) fn validate(
        chat: Option<ChatToml>,
        mailboxes: Vec<MailboxToml>,
        bots: Vec<TelegramToml>,
        dir: &Path,
    ) -> Result<Self, String> {
        let config = Self {
            chat: chat.map(|chat| chat.validate(dir)).transpose()?,
            mailboxes: mailboxes
                .into_iter()
                .map(|it| it.validate(dir))
                .collect::<Result<_, _>>()?,
            bots: bots.into_iter().map(|it| it.validate(dir)).collect::<Result<_, _>>()?,
        };
        let mut names: BTreeSet<_> = config.widget().into_iter().map(|chat| &chat.name).collect();
        let mailboxes = config.mailboxes.iter().map(|mailbox| ("mailbox", &mailbox.name));
        for (table, name) in mailboxes.chain(config.bots.iter().map(|bot| ("telegram", &bot.name)))
        {
            if !names.insert(name) {
                return Err(format!("`{table}.name`: another inbox is already named {name}"));
            }
        }
        if names.len() > INBOXES_MAX {
            return Err(format!("a cluster can have at most {INBOXES_MAX} inboxes"));
        }
        if let Some(offline) = config.widget().and_then(|chat| chat.offline.as_ref())
            && config.bots.iter().any(|bot| bot.name == offline.mailbox)
        {
            return Err("`chat.offline.mailbox` must name a mailbox, not a bot".to_owned());
        }
        Ok(config)
    }

    /// Returns the widget that `[chat]` itself configures, if any.
    pub fn widget(&self) -> Option<&WidgetConfig> {
        self.chat.as_ref()?.widget.as_ref()
    }

    /// Returns whether no written channel is configured.
    pub fn is_empty(&self) -> bool {
        self.chat.is_none() && !self.has_inboxes()
    }

    /// Returns whether there is a mailbox or a bot.
    pub(crate) fn has_inboxes(&self) -> bool {
        !self.mailboxes.is_empty() || !self.bots.is_empty()
    }

    /// Creates the mailboxes and bots, without connecting to them.
    pub fn inboxes(&self) -> Inboxes {
        let inboxes = Inboxes::default();
        self.mailboxes.iter().for_each(|config| inboxes.add(Mailbox::new(config.clone())));
        self.bots.iter().for_each(|config| inboxes.add(TelegramBot::new(config.clone())));
        inboxes
    }

    /// Returns the queues of new conversations, each with the channel that it must accept.
    pub(super) fn routes(&self) -> BTreeSet<(QueueId, Channel)> {
        let offline = self.widget().into_iter().filter_map(|chat| chat.offline.as_ref());
        let chat = self.widget().into_iter().map(|chat| (chat.queue.clone(), Channel::Chat));
        let rules = self.mailboxes.iter().flat_map(MailboxConfig::routings);
        chat.chain(offline.map(|offline| (offline.queue.clone(), Channel::Email)))
            .chain(self.mailboxes.iter().map(|mailbox| (mailbox.queue.clone(), Channel::Email)))
            .chain(rules.filter_map(|rule| Some((rule.queue.clone()?, Channel::Email))))
            .chain(self.bots.iter().map(|bot| (bot.queue.clone(), Channel::Message)))
            .collect()
    }

    /// Returns the skills that the mailboxes' rules require.
    pub(super) fn skills(&self) -> BTreeSet<String> {
        let rules = self.mailboxes.iter().flat_map(MailboxConfig::routings);
        rules.flat_map(|rule| rule.requirements.iter()).map(|it| it.skill.to_string()).collect()
    }
}

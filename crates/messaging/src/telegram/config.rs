//! A bot's configuration, from `[[telegram]]` in `gateway.toml` or from a channel.

use std::net::IpAddr;
use std::path::{Path, PathBuf};

use acd::features::conversations::InboxId;
use acd::ids::QueueId;
use hyper::Uri;
use i18n::error_text;
use proto::api::v1::ChannelSecret;
use proto::error_text::ErrorText;
use proto::stored::v1::{ChannelConfig, TelegramChannel};
use serde::Deserialize;

use super::split::{MESSAGE_UNITS_MAX, split_text};

const DEFAULT_API_URL: &str = "https://api.telegram.org";
const TOKEN_FILE_BYTES_MAX: u64 = 4_096;

/// An unvalidated `[[telegram]]` section.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TelegramToml {
    name: String,
    queue: String,
    token_file: PathBuf,
    api_url: Option<String>,
    greeting: Option<String>,
    acknowledgement: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum BotToken {
    File(PathBuf),
    Stored(ChannelSecret),
}

/// A bot's configuration.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TelegramConfig {
    /// The inbox.
    pub name: InboxId,
    /// The queue of new conversations.
    pub queue: QueueId,
    token: BotToken,
    pub(super) api_url: String,
    /// The private addresses that the server may have.
    pub(super) private_allowlist: Vec<IpAddr>,
    pub(super) greeting: Option<String>,
    pub(super) acknowledgement: Option<String>,
}

impl TelegramToml {
    /// Validates the section. Relative paths are resolved against `dir`.
    ///
    /// # Errors
    ///
    /// Returns a message that names the invalid key.
    pub fn validate(self, dir: &Path) -> Result<TelegramConfig, String> {
        let Self { name, queue, token_file, api_url, greeting, acknowledgement } = self;
        // Errors about the file show its name.
        if token_file.to_str().is_some_and(is_token) {
            return Err("`telegram.token_file` must name a file that contains the token".into());
        }
        for (key, text) in [("greeting", &greeting), ("acknowledgement", &acknowledgement)] {
            if text.as_ref().is_some_and(|text| split_text(text) != [text]) {
                return Err(format!(
                    "`telegram.{key}` must have 1 to {MESSAGE_UNITS_MAX} characters"
                ));
            }
        }
        let api_url = api_url.as_deref().unwrap_or(DEFAULT_API_URL).trim_end_matches('/');
        let config = TelegramConfig {
            name: InboxId::new(&name).map_err(|why| format!("`telegram.name`: {why}"))?,
            queue: QueueId::new(&queue).map_err(|why| format!("`telegram.queue`: {why}"))?,
            token: BotToken::File(dir.join(token_file)),
            api_url: api_url.to_owned(),
            private_allowlist: validate_url(api_url)?.into_iter().collect(),
            greeting,
            acknowledgement,
        };
        config.read_token()?;
        Ok(config)
    }
}

/// Checks that `url` protects the token, and returns its host if that is an IP address.
fn validate_url(url: &str) -> Result<Option<IpAddr>, &'static str> {
    const INVALID: &str =
        "`telegram.api_url` must be an https:// URL, or http:// with a loopback IP address";
    let url: Uri = url.parse().map_err(|_| INVALID)?;
    let address = url.host().ok_or(INVALID)?.trim_matches(['[', ']']).parse::<IpAddr>().ok();
    match (url.scheme_str(), url.query()) {
        (Some("https"), None) => Ok(address),
        (Some("http"), None) if address.is_some_and(|it| it.is_loopback()) => Ok(address),
        _ => Err(INVALID),
    }
}

fn is_token(text: &str) -> bool {
    let is_url_safe = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_');
    text.split_once(':').is_some_and(|(bot, secret)| {
        bot.parse::<u64>().is_ok() && !secret.is_empty() && secret.bytes().all(is_url_safe)
    })
}

impl TelegramConfig {
    /// Builds the configuration of a bot's channel, whose server must pass the address filter.
    ///
    /// # Errors
    ///
    /// Fails if the token or the URL is malformed.
    pub fn from_channel(
        channel: &ChannelConfig,
        bot: &TelegramChannel,
        token: ChannelSecret,
    ) -> Result<Self, ErrorText> {
        if !is_token(token.value.trim()) {
            return Err(error_text!("channel-token-invalid"));
        }
        let api_url = bot.api_url.as_deref().unwrap_or(DEFAULT_API_URL).trim_end_matches('/');
        validate_url(api_url).map_err(|_| error_text!("channel-telegram-url-invalid"))?;
        let invalid = |text: String| error_text!("channel-settings-invalid", text);
        let text = |text: &Option<String>| text.clone().filter(|text| !text.trim().is_empty());
        Ok(Self {
            name: InboxId::new(&channel.id).map_err(|why| invalid(why.to_string()))?,
            queue: QueueId::new(&channel.queue).map_err(|why| invalid(why.to_string()))?,
            token: BotToken::Stored(token),
            api_url: api_url.to_owned(),
            // The cluster has validated the addresses.
            private_allowlist: bot.private_addresses.iter().flat_map(|it| it.parse()).collect(),
            greeting: text(&bot.greeting),
            acknowledgement: text(&bot.acknowledgement),
        })
    }

    /// Returns whether the server is Telegram's own, or one that the host's operator has named.
    pub(super) fn has_trusted_server(&self) -> bool {
        self.api_url == DEFAULT_API_URL || matches!(self.token, BotToken::File(_))
    }

    /// Reads the token. Each request does so, and rotation therefore needs no restart.
    pub(super) fn read_token(&self) -> Result<String, String> {
        let file = match &self.token {
            BotToken::File(file) => file,
            BotToken::Stored(token) => return Ok(token.value.trim().to_owned()),
        };
        let path = file.display();
        let text = proto::files::open(file)
            .and_then(|file| proto::text_file::read_from(file, TOKEN_FILE_BYTES_MAX))
            .map_err(|error| format!("`telegram.token_file`: {path}: {error}"))?;
        match text.trim() {
            token if is_token(token) => Ok(token.to_owned()),
            _ => Err(format!(
                "`telegram.token_file`: {path} must contain only the token from @BotFather"
            )),
        }
    }
}

//! `[chat]` in `gateway.toml`.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use acd::features::channels::validate_identity_key;
use acd::ids::{InboxId, QueueId};
use acd::rejection::Rejection;
use http_api::public::{normalise_origin, validate_listener};
use http_api::{TlsFiles, TrustedProxies};
use serde::Deserialize;

use crate::survey::SurveyQuestion;

const DEFAULT_INBOX: &str = "web";
/// Maximum number of entries in `chat.origins` and in `chat.others`.
const ORIGINS_MAX: usize = 64;

/// The configuration of the chat widget's server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ChatConfig {
    /// The address and port to listen on.
    pub listen: SocketAddr,
    /// The certificate for HTTPS, or `None` for plain HTTP on loopback or behind a proxy.
    pub tls: Option<TlsFiles>,
    /// The public origin, without which the server does not serve the cluster's widgets.
    pub address: Option<String>,
    /// The widget that `gateway.toml` itself configures, if any.
    pub widget: Option<WidgetConfig>,
    pub(crate) trusted_proxies: TrustedProxies,
    /// Whether `/` shows a widget.
    pub has_sample_page: bool,
}

/// The configuration of one widget.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WidgetConfig {
    /// The prefix of the widget's URL paths: empty, or `/widgets/NAME`.
    pub(crate) path: String,
    /// The widget's inbox, which is the same at every site.
    pub name: InboxId,
    /// The queue for chats.
    pub queue: QueueId,
    /// The destination of offline messages, or `None` if the widget takes none.
    pub offline: Option<OfflineConfig>,
    /// The origins of the pages that may embed the widget.
    pub(crate) origins: Vec<String>,
    /// The origins of the chat servers to which the widget fails over.
    pub(crate) others: Vec<String>,
    /// The questions that the widget asks after a chat, in order.
    pub(crate) survey: Vec<SurveyQuestion>,
    /// Whether the widget asks for a name and an e-mail address before a chat.
    pub(crate) has_form: bool,
    /// The valid public key that verifies the tokens of signed-in visitors.
    pub(crate) identity_key: Option<String>,
}

/// The destination of offline messages.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OfflineConfig {
    /// The mailbox that sends the replies. It may run on another gateway.
    pub mailbox: InboxId,
    /// The queue for the resulting e-mail contacts.
    pub queue: QueueId,
}

/// The unvalidated `[chat]` section of `gateway.toml`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ChatToml {
    listen: String,
    certificate: Option<PathBuf>,
    key: Option<PathBuf>,
    #[serde(default)]
    trusted_proxies: Vec<String>,
    address: Option<String>,
    name: Option<String>,
    queue: Option<String>,
    #[serde(default)]
    origins: Vec<String>,
    #[serde(default)]
    others: Vec<String>,
    offline: Option<OfflineToml>,
    #[serde(default)]
    sample_page: bool,
    #[serde(default)]
    survey: Vec<SurveyQuestion>,
    #[serde(default)]
    form: bool,
    identity_key: Option<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct OfflineToml {
    mailbox: String,
    queue: String,
}

impl ChatToml {
    /// Uses the certificate and key in `file`, unless the section names its own.
    pub fn set_default_certificate(&mut self, file: &Path) {
        if self.certificate.is_none() && self.key.is_none() {
            (self.certificate, self.key) = (Some(file.into()), Some(file.into()));
        }
    }

    /// Validates the section. Relative paths are resolved against `dir`.
    ///
    /// # Errors
    ///
    /// Returns a message that names the invalid key.
    pub fn validate(mut self, dir: &Path) -> Result<ChatConfig, String> {
        let (listen, tls, trusted_proxies) = validate_listener(
            "chat",
            &self.listen,
            self.certificate.take(),
            self.key.take(),
            &self.trusted_proxies,
            dir,
        )?;
        let address = parse_origins("address", self.address.as_slice())?.pop();
        let has_sample_page = self.sample_page;
        Ok(ChatConfig {
            listen,
            tls,
            address,
            widget: self.validate_widget()?,
            trusted_proxies,
            has_sample_page,
        })
    }

    fn validate_widget(self) -> Result<Option<WidgetConfig>, String> {
        let Some(queue) = &self.queue else {
            let has_widget_keys = self.name.is_some()
                || self.offline.is_some()
                || self.form
                || self.identity_key.is_some()
                || !(self.origins.is_empty() && self.others.is_empty() && self.survey.is_empty());
            return match self.address.is_none() || has_widget_keys {
true => Err("`chat.queue` is required, unless `address` is set and all widgets are channels".to_owned()),
false => Ok(None),
};
        };
        if self.origins.is_empty() {
            return Err("`chat.origins` must list the web sites that embed the widget".to_owned());
        }
        let name =
            InboxId::new(self.name.as_deref().unwrap_or(DEFAULT_INBOX)).map_err(invalid("name"))?;
        let offline = self.offline.map(OfflineToml::validate).transpose()?;
        if offline.as_ref().is_some_and(|offline| offline.mailbox == name) {
            return Err("`chat.offline.mailbox` must name a mailbox, not the chat".to_owned());
        }
        if self.survey.iter().enumerate().any(|(at, question)| self.survey[..at].contains(question))
        {
            return Err("`chat.survey` must list each question only once".to_owned());
        }
        self.identity_key
            .as_deref()
            .map(validate_identity_key)
            .transpose()
            .map_err(invalid("identity_key"))?;
        Ok(Some(WidgetConfig {
            has_form: self.form,
            identity_key: self.identity_key,
            path: String::new(),
            name,
            queue: QueueId::new(queue).map_err(invalid("queue"))?,
            offline,
            origins: parse_origins("origins", &self.origins)?,
            others: parse_origins("others", &self.others)?,
            survey: self.survey,
        }))
    }
}

impl OfflineToml {
    fn validate(self) -> Result<OfflineConfig, String> {
        Ok(OfflineConfig {
            mailbox: InboxId::new(&self.mailbox).map_err(invalid("offline.mailbox"))?,
            queue: QueueId::new(&self.queue).map_err(invalid("offline.queue"))?,
        })
    }
}

fn invalid(key: &str) -> impl Fn(Rejection) -> String {
    move |rejection| format!("`chat.{key}`: {rejection}")
}

fn parse_origins(key: &str, entries: &[String]) -> Result<Vec<String>, String> {
    if entries.len() > ORIGINS_MAX {
        return Err(format!("`chat.{key}` must have at most {ORIGINS_MAX} entries"));
    }
    let parse = |entry: &String| {
        normalise_origin(entry).ok_or_else(|| {
            format!(
                "`chat.{key}` must contain URLs without a path or wildcard, such as \
                 https://shop.example, not {entry:?}"
            )
        })
    };
    entries.iter().map(parse).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn validate(change: &str) -> Result<ChatConfig, String> {
        let valid = "listen = '127.0.0.1:7480'\nqueue = 'support'\norigins = ['https://a.example']";
        let mut table: toml::Table = toml::from_str(valid).unwrap();
        table.extend(toml::from_str::<toml::Table>(change).unwrap());
        table.try_into::<ChatToml>().unwrap().validate(Path::new(""))
    }

    #[test]
    fn origins_are_normalised_as_browsers_send_them() {
        let config = validate("origins = ['https://Shop.example:443/']").unwrap();
        assert_eq!(config.widget.unwrap().origins, ["https://shop.example"]);
    }

    #[test]
    fn errors_name_the_invalid_key() {
        for change in [
            "listen = '0.0.0.0:7480'",
            "certificate = 'chat.pem'",
            "trusted_proxies = ['0.0.0.0/0']",
            "address = 'chat.example'",
            "origins = []",
            "origins = ['https://*.example']",
            "others = ['https://chat.example/widget.js']",
            "name = 'Web chat'",
            "queue = ''",
            "survey = ['nps', 'csat', 'nps']",
            "offline = { mailbox = 'web', queue = 'mail' }",
        ] {
            let (key, _) = change.split_once(' ').unwrap();
            let error = validate(change).unwrap_err();
            assert!(error.starts_with(&format!("`chat.{key}")), "{error}");
        }
    }
}

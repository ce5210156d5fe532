//! `gateway.toml`: the configuration of a site's gateway.

mod acme;
mod channels;
mod transfer_keys;
mod trunk;

use std::collections::BTreeMap;
use std::io;
use std::mem::take;
use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};
use std::time::Duration;

use acd::features::ivr::Destination;
use acd::ids::{QueueId, SiteId};
use acd::rejection::Rejection;
use acd::text::Label;
use http_api::{HttpConfig, HttpToml, RawPagesConfig};
use i18n::{Language, refusal};
use mail::MailboxToml;
use messaging::TelegramToml;
use serde::Deserialize;
use settings::{Overlay, OverlayError};
use softphone::SoftphoneToml;
use telephony::{AriLogin, ConnectorConfig, PhoneRoutes, RecordingsConfig, WaitingConfig};
use transcription::{TranscriptionConfig, TranscriptionToml};
use upstream::numbers::{NumberPlan, is_keypad_number};
use upstream::outbound::Secret;
use web_chat::ChatToml;

use crate::references::References;
use acme::AcmeToml;
pub use acme::{AcmeConfig, is_domain_name};
pub use channels::ChannelsConfig;
use transfer_keys::TransfersToml;
use trunk::TrunkToml;

/// The default configuration file, which is optional if the environment has settings.
pub const DEFAULT_CONFIG_FILE: &str = "gateway.toml";
/// The prefix of the environment variables that override `gateway.toml`.
const VARIABLE_PREFIX: &str = "QUORUMCALL_GATEWAY";
/// The maximum size in bytes of `gateway.toml`, and of each password file that it refers to.
const FILE_BYTES_MAX: u64 = 1 << 20;

/// The services of a site's gateway: any of an Asterisk connector, the HTTP API, written
/// channels and transcription.
#[derive(Clone)]
pub struct ServicesConfig {
    /// The path of the identity file that authenticates the gateway to the cluster. Its principal
    /// needs the gateway role. It also needs the ingress role if the gateway runs an Asterisk
    /// connector.
    pub identity: PathBuf,
    /// The source address for connections to nodes, or `None` to let the system choose.
    pub source: Option<IpAddr>,
    /// The gateway's site. The gateway prefers to connect to the cluster nodes at this site.
    pub site: SiteId,
    /// The connector's configuration, or `None` if there is no Asterisk.
    pub connector: Option<ConnectorConfig>,
    /// The HTTP API's configuration, or `None` if it is disabled.
    pub http: Option<HttpConfig>,
    /// The source of automatic HTTPS certificates, if any.
    pub acme: Option<AcmeConfig>,
    /// The chat widget, mailboxes and bots.
    pub channels: ChannelsConfig,
    /// The transcription service, or `None` if this gateway does not transcribe.
    pub transcription: Option<TranscriptionConfig>,
    /// The plain-HTTP address for metrics and probes, or `None` if it is disabled.
    pub metrics: Option<SocketAddr>,
    /// The sites and queues named in `gateway.toml`. The gateway checks that they exist in the
    /// cluster.
    pub references: References,
    /// The names, files and settings that other sites may lack.
    pub resources: crate::Resources,
}

/// An error loading `gateway.toml`.
#[derive(Debug, thiserror::Error)]
pub enum ConfigError {
    /// The configuration file, or a password file that it names, cannot be read.
    #[error("{}: {error}", path.display())]
    File {
        /// The path of the file that could not be read.
        path: PathBuf,
        /// The underlying I/O error.
        error: io::Error,
    },
    /// The configuration file is not valid TOML, or has an unknown or invalid setting.
    #[error("{}: {what}", path.display())]
    Invalid {
        /// The path of the invalid configuration file.
        path: PathBuf,
        /// A description of the error, with its line number if known.
        what: String,
    },
    /// A setting from the environment is unknown or invalid.
    #[error("{names}: {what}")]
    Variable {
        /// The names of the environment variables concerned.
        names: String,
        /// A description of the error.
        what: String,
    },
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct GatewayToml {
    identity: PathBuf,
    site: String,
    source: Option<IpAddr>,
    asterisk: Option<AsteriskToml>,
    http: Option<HttpToml>,
    acme: Option<AcmeToml>,
    pages: Option<RawPagesConfig>,
    softphone: Option<SoftphoneToml>,
    chat: Option<ChatToml>,
    #[serde(default)]
    mailbox: Vec<MailboxToml>,
    #[serde(default)]
    telegram: Vec<TelegramToml>,
    transcription: Option<TranscriptionToml>,
    #[serde(default)]
    numbers: NumberPlan,
    #[serde(default)]
    phones: PhonesToml,
    #[serde(default)]
    waiting: WaitingToml,
    #[serde(default)]
    recordings: RecordingsToml,
    #[serde(default)]
    transfers: TransfersToml,
    #[serde(default)]
    queues: BTreeMap<String, String>,
    #[serde(default)]
    breaks: BTreeMap<String, String>,
    #[serde(default)]
    flows: BTreeMap<String, String>,
    #[serde(default)]
    trunk: TrunkToml,
    #[serde(default)]
    lookups: LookupsToml,
    metrics: Option<MetricsToml>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct MetricsToml {
    listen: SocketAddr,
}

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
struct LookupsToml {
    secret: Option<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct AsteriskToml {
    #[serde(default = "asterisk_url")]
    url: String,
    #[serde(default = "application")]
    user: String,
    password: Option<String>,
    password_file: Option<PathBuf>,
    #[serde(default = "application")]
    application: String,
    #[serde(default)]
    has_transfer_fix: bool,
    prompts_listen: Option<SocketAddr>,
    queue_log: Option<PathBuf>,
    #[serde(default)]
    queue_log_numbers: bool,
}

fn asterisk_url() -> String {
    "http://127.0.0.1:8088/ari".to_owned()
}

fn application() -> String {
    "quorumcall".to_owned()
}

#[derive(Default, Deserialize, PartialEq)]
#[serde(deny_unknown_fields)]
struct PhonesToml {
    #[serde(default)]
    sites: BTreeMap<String, String>,
    outside: Option<String>,
    caller_id: Option<String>,
    ring_for: Option<TomlDuration>,
    ring_customers_for: Option<TomlDuration>,
    #[serde(default)]
    tell_when_overheard: bool,
}

#[derive(Default, Deserialize, PartialEq)]
#[serde(deny_unknown_fields)]
struct WaitingToml {
    #[serde(default)]
    music: String,
    announce_every: Option<TomlDuration>,
    callback_key: Option<String>,
    callback_sound: Option<String>,
    patience: Option<TomlDuration>,
}

#[derive(Deserialize, PartialEq)]
#[serde(deny_unknown_fields, default)]
struct RecordingsToml {
    folder: PathBuf,
    copy_to: Option<PathBuf>,
    record_key: String,
    pause_key: String,
    stereo: bool,
}

impl Default for RecordingsToml {
    fn default() -> Self {
        Self {
            folder: PathBuf::from("/var/spool/asterisk/recording"),
            copy_to: None,
            record_key: "*2".to_owned(),
            pause_key: "*3".to_owned(),
            stereo: false,
        }
    }
}

impl RecordingsToml {
    fn validate(self, dir: &Path) -> Result<RecordingsConfig, String> {
        let Self { folder: own, copy_to, record_key, pause_key, stereo } = self;
        for (name, keys) in [("record_key", &record_key), ("pause_key", &pause_key)] {
            if keys.len() > 4 || !keys.chars().all(is_dtmf_digit) {
                return Err(format!("`recordings.{name}` must be up to 4 DTMF keys: 0-9, * or #"));
            }
        }
        let copy_to = copy_to.map(|copies| dir.join(copies));
        let (folder, upload_journal) = (dir.join(own), None);
        Ok(RecordingsConfig { folder, copy_to, record_key, pause_key, stereo, upload_journal })
    }
}

fn is_dtmf_digit(key: char) -> bool {
    key.is_ascii_digit() || matches!(key, '*' | '#')
}

/// A duration in `gateway.toml`, such as `45s` or `2m`. Must be a whole number of seconds, and at
/// most one day.
#[derive(Clone, Copy, Deserialize, PartialEq)]
#[serde(try_from = "String")]
struct TomlDuration(Duration);

impl TryFrom<String> for TomlDuration {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        // Earlier releases allow a space before the unit.
        let span = i18n::durations::parse(&text.replace(' ', ""));
        let span =
            span.ok_or_else(|| format!("{text:?} is not a valid duration, such as 45s or 2m"))?;
        let span = Duration::from_millis(span.0);
        // Asterisk counts in whole seconds, and a duration over a day is likely a typo.
        if span.subsec_millis() > 0 || span > Duration::from_secs(86_400) {
            return Err(format!("{text:?} must be a whole number of seconds, at most 1d"));
        }
        Ok(Self(span))
    }
}

impl ServicesConfig {
    /// Loads `gateway.toml`, and applies the `QUORUMCALL_GATEWAY__*` environment variables.
    /// Relative paths are resolved against the file's directory.
    pub fn load(path: &Path) -> Result<Self, ConfigError> {
        let overlay = Overlay::from_env(VARIABLE_PREFIX)
            .with_alternatives("asterisk.password", "asterisk.password_file")
            .with_alternatives("softphone.turn_secret", "softphone.turn_secret_file");
        let has_file =
            overlay.is_empty() || path != Path::new(DEFAULT_CONFIG_FILE) || path.exists();
        let text = if has_file { read(path)? } else { String::new() };
        let locate = |names: Option<String>, what| match names {
            Some(names) => ConfigError::Variable { names, what },
            None if has_file => ConfigError::Invalid { path: path.to_owned(), what },
            None => ConfigError::Variable { names: format!("{VARIABLE_PREFIX}__*"), what },
        };
        let (written, overrides) = overlay.deserialise(&text).map_err(|error| match error {
            OverlayError::File(error) if has_file => {
                locate(None, format_parse_error(&text, &error))
            }
            OverlayError::File(error) => locate(None, error.message().to_owned()),
            OverlayError::Variable { name, message } => {
                locate(Some(name), i18n::reword_parser_error(&message))
            }
        })?;
        let config = Self::from_toml(written, path, &|what| {
            // Validation errors quote the settings concerned, as `table.key` or [table].
            let keys: Vec<_> = what.split(['`', '[', ']']).skip(1).step_by(2).collect();
            locate(overrides.variables_for(&keys), what)
        })?;
        Ok(Self { resources: crate::Resources::of_config(&text), ..config })
    }

    /// Checks the keys and value types of a `gateway.toml`, without reading the files that it names.
    pub fn check_keys(text: &str) -> Result<(), String> {
        toml::from_str::<GatewayToml>(text)
            .map(drop)
            .map_err(|error| format_parse_error(text, &error))
    }

    fn from_toml(
        mut written: GatewayToml,
        path: &Path,
        invalid: &dyn Fn(String) -> ConfigError,
    ) -> Result<Self, ConfigError> {
        let metrics = written.metrics.take().map(|metrics| metrics.listen);
        let dir = path.parent().unwrap_or(Path::new(""));
        let site = SiteId::new(&written.site);
        let site = site.map_err(|error| invalid(describe_rejection("site", &error)))?;
        written.numbers.validate_plan().map_err(invalid)?;
        let mut acme =
            written.acme.take().map(|acme| acme.validate(dir)).transpose().map_err(invalid)?;
        if let Some(AcmeConfig { certificate_file, .. }) = &acme {
            written.http.iter_mut().for_each(|http| http.set_default_certificate(certificate_file));
            written.chat.iter_mut().for_each(|chat| chat.set_default_certificate(certificate_file));
        }
        let (mailboxes, bots) = (take(&mut written.mailbox), take(&mut written.telegram));
        let channels = ChannelsConfig::validate(written.chat.take(), mailboxes, bots, dir);
        let channels = channels.map_err(invalid)?;
        let transcription = written.transcription.take().map(|table| table.validate(dir));
        let transcription = transcription.transpose().map_err(invalid)?;
        let references = written.references(&channels).map_err(invalid)?;
        let pages = written.pages.take();
        if pages.is_some() && written.http.is_none() {
            return Err(invalid(
                "[pages] requires [http], which sets the gateway's listen address".to_owned(),
            ));
        }
        let softphone = written.softphone.take().map(|table| {
            if pages.is_none() {
                let what = "[softphone] requires [pages], which enables the web app";
                return Err(invalid(what.to_owned()));
            }
            let file = table.turn_secret_file.as_ref().map(|file| read(&dir.join(file)));
            let secret = file.transpose()?.map(|text| first_line(&text).to_owned());
            table.validate(secret).map_err(invalid)
        });
        let softphone = softphone.transpose()?;
        let http = written.http.take().map(|http| http.validate_http(pages, dir));
        let http = http.transpose().map_err(invalid)?;
        if let Some((acme, pages)) =
            acme.as_mut().zip(http.as_ref().and_then(|it| it.pages.as_ref()))
        {
            acme.assign_names(pages);
        }
        if let (Some(http), Some(chat)) = (&http, &channels.chat)
            && http.listen == chat.listen
        {
            return Err(invalid("`chat.listen` must differ from `http.listen`".to_owned()));
        }
        let lookup_secret = written.lookups.secret.take().map(|text| {
            let what = "`lookups.secret` must be whsec_ followed by 24 to 64 bytes in base64";
            Secret::new(&text).ok_or_else(|| invalid(what.to_owned()))
        });
        let lookup_secret = lookup_secret.transpose()?;
        let http = http.map(|http| HttpConfig {
            lookup_secret: lookup_secret.clone(),
            numbers: written.numbers.clone(),
            softphone,
            ..http
        });
        let (identity, source) = (dir.join(&written.identity), written.source);
        let connector = match written.asterisk.take() {
            None if http.is_none() && channels.is_empty() && transcription.is_none() => {
                let what = "at least one of [asterisk] (telephony), [http] (HTTP API), [chat], \
                            [[mailbox]], [[telegram]] and [transcription] is required";
                return Err(invalid(what.to_owned()));
            }
            None => None,
            Some(asterisk) => {
                let password = match (&asterisk.password, &asterisk.password_file) {
                    (Some(password), None) => password.clone(),
                    (None, Some(file)) => first_line(&read(&dir.join(file))?).to_owned(),
                    _ => {
                        let what = "[asterisk] requires `password` or `password_file`";
                        return Err(invalid(what.to_owned()));
                    }
                };
                let has_transfer_fix = asterisk.has_transfer_fix;
                let queue_log = asterisk.queue_log.as_ref().map(|file| dir.join(file));
                let queue_log_numbers = asterisk.queue_log_numbers;
                let prompts_listen = asterisk.prompts_listen;
                if prompts_listen.is_some_and(|address| address.ip().is_unspecified()) {
                    let what = "`asterisk.prompts_listen` must be an address that Asterisk can \
                                connect to, such as 127.0.0.1:7480";
                    return Err(invalid(what.to_owned()));
                }
                let login = asterisk.login(password).map_err(invalid)?;
                let connector = written.validate(dir, site.clone(), login).map_err(invalid)?;
                Some(ConnectorConfig {
                    lookup_secret,
                    has_transfer_fix,
                    prompts_listen,
                    queue_log,
                    queue_log_numbers,
                    ..connector
                })
            }
        };
        Ok(Self {
            identity,
            source,
            site,
            connector,
            http,
            acme,
            channels,
            transcription,
            metrics,
            references,
            resources: Default::default(),
        })
    }
}

fn read(path: &Path) -> Result<String, ConfigError> {
    proto::files::open(path)
        .and_then(|file| proto::text_file::read_from(file, FILE_BYTES_MAX))
        .map_err(|error| ConfigError::File { path: path.to_owned(), error })
}

/// Formats a TOML parse error with its line number. The text of the line is omitted, because it may
/// contain a secret.
fn format_parse_error(text: &str, error: &toml::de::Error) -> String {
    let Some(span) = error.span() else { return error.message().to_owned() };
    let line = text.get(..span.start).unwrap_or(text).matches('\n').count();
    let is_secret = |line: &str| ["password", "secret", "token"].iter().any(|it| line.contains(it));
    // The message about an unknown key quotes no value.
    let is_secret = text.lines().nth(line).is_some_and(is_secret)
        && !error.message().starts_with("unknown field");
    let message = i18n::reword_parser_error(error.message());
    let what = if is_secret { "expected a quoted string" } else { &message };
    format!("line {}: {what}", line + 1)
}

/// Describes the invalid value of `key` in English, in the wording of the message catalogue.
fn describe_rejection(key: &str, why: &Rejection) -> String {
    let describe = || refusal(why.code(), &why.to_string(), &BTreeMap::new()).into_owned();
    format!("`{key}`: {}", Language::English.scope(describe))
}

fn first_line(text: &str) -> &str {
    text.lines().next().unwrap_or_default()
}

impl GatewayToml {
    /// Returns the sites and queues named in `gateway.toml`, so that they can be checked against
    /// the cluster. Fails if an id or a DTMF code in the file is malformed.
    fn references(&self, channels: &ChannelsConfig) -> Result<References, String> {
        let numbers = self.numbers.sites.keys().map(|site| ("numbers", site));
        let sites = numbers.chain(self.phones.sites.keys().map(|site| ("phones", site)));
        for (table, site) in sites.clone() {
            SiteId::new(site)
                .map_err(|error| describe_rejection(&format!("{table}.sites"), &error))?;
        }
        for (number, queue) in &self.queues {
            if !is_keypad_number(number) {
                return Err(format!("`queues`: {number:?} cannot be dialled on a phone"));
            }
            QueueId::new(queue)
                .map_err(|error| describe_rejection(&format!("queues.{number}"), &error))?;
        }
        for (keys, reason) in &self.breaks {
            if !is_keypad_number(keys) {
                return Err(format!("`breaks`: {keys:?} cannot be dialled on a phone"));
            }
            Label::new(reason)
                .map_err(|error| describe_rejection(&format!("breaks.{keys}"), &error))?;
        }
        let connector_tables = [
            ("[phones]", self.phones != PhonesToml::default()),
            ("[waiting]", self.waiting != WaitingToml::default()),
            ("[recordings]", self.recordings != RecordingsToml::default()),
            ("[transfers]", self.transfers != TransfersToml::default()),
            ("[queues]", !self.queues.is_empty()),
            ("[breaks]", !self.breaks.is_empty()),
            ("[flows]", !self.flows.is_empty()),
            ("[trunk]", self.trunk != TrunkToml::default()),
        ];
        let unused =
            connector_tables.into_iter().filter(|(_, is_set)| *is_set && self.asterisk.is_none());
        Ok(References {
            sites: sites.map(|(_, site)| site.clone()).collect(),
            queues: self.queues.values().cloned().collect(),
            routes: channels.routes(),
            skills: channels.skills(),
            unused_tables: unused.map(|(table, _)| table).collect(),
        })
    }

    /// Validates the connector's settings.
    fn validate(
        self,
        dir: &Path,
        site: SiteId,
        asterisk: AriLogin,
    ) -> Result<ConnectorConfig, String> {
        let PhonesToml { sites, outside, caller_id, ring_for, ring_customers_for, .. } =
            self.phones;
        for (site, template) in &sites {
            if !template.contains("{phone}") {
                return Err(format!(
                    "`phones.sites.{site}` must contain {{phone}}, as in PJSIP/{{phone}}"
                ));
            }
        }
        if outside.as_ref().is_some_and(|template| !template.contains("{number}")) {
            return Err(
                "`phones.outside` must contain {number}, as in PJSIP/{number}@trunk".to_owned()
            );
        }
        let WaitingToml {
            music,
            announce_every,
            callback_key,
            callback_sound: callback_prompt,
            patience,
        } = self.waiting;
        if callback_key
            .as_ref()
            .is_some_and(|key| key.len() != 1 || !key.chars().all(is_dtmf_digit))
        {
            return Err("`waiting.callback_key` must be a single DTMF key: 0-9, * or #".to_owned());
        }
        let seconds = |given: Option<TomlDuration>, default: u64| {
            given.map_or(Duration::from_secs(default), |span| span.0)
        };
        let numbers = self.numbers.for_connector(site.as_str());
        let trunk = self.trunk.validate(&numbers, outside.is_some())?;
        let mut flows = BTreeMap::new();
        for (number, flow) in self.flows {
            if !is_keypad_number(&number) || self.queues.contains_key(&number) {
                return Err(format!(
                    "`flows`: {number:?} cannot be dialled, or is the number of a queue"
                ));
            }
            let flow = Destination::new(&flow)
                .map_err(|error| describe_rejection(&format!("flows.{number}"), &error))?;
            flows.insert(number, flow);
        }
        Ok(ConnectorConfig {
            site,
            flows,
            asterisk,
            has_transfer_fix: false,
            prompts_listen: None,
            numbers,
            phones: PhoneRoutes {
                endpoints: Default::default(),
                sites,
                outside,
                trunk,
                caller_id,
                agent_ring_timeout: seconds(ring_for, 20),
                customer_ring_timeout: seconds(ring_customers_for, 30),
                beep_on_monitor: self.phones.tell_when_overheard,
            },
            waiting: WaitingConfig {
                music,
                announce_interval: Some(seconds(announce_every, 45))
                    .filter(|every| !every.is_zero()),
                callback_key,
                callback_prompt,
                cluster_timeout: seconds(patience, 15),
            },
            transfer_keys: self.transfers.validate(&self.recordings)?,
            queue_log: None,
            queue_log_numbers: false,
            recordings: self.recordings.validate(dir)?,
            queues: self.queues,
            breaks: self.breaks,
            lookup_secret: None,
            services: Default::default(),
            channels: Default::default(),
        })
    }
}

impl AsteriskToml {
    fn login(self, password: String) -> Result<AriLogin, String> {
        let Some(rest) = self.url.strip_prefix("http://") else {
            let message = "`asterisk.url` must begin with http://: the connector runs on the same \
                         machine as Asterisk, so their traffic stays local";
            return Err(message.to_owned());
        };
        let (address, path) = rest.split_at(rest.find('/').unwrap_or(rest.len()));
        let address =
            if address.contains(':') { address.to_owned() } else { format!("{address}:80") };
        let plain = |b: u8| b.is_ascii_alphanumeric() || matches!(b, b'-' | b'_' | b'.');
        if self.application.is_empty() || !self.application.bytes().all(plain) {
            return Err(
                "`asterisk.application` may contain only letters, digits, `-`, `_` and `.`"
                    .to_owned(),
            );
        }
        Ok(AriLogin {
            address,
            path: path.trim_end_matches('/').to_owned(),
            user: self.user,
            password,
            application: self.application,
        })
    }
}

#[cfg(test)]
mod tests;

//! A mailbox's configuration, from `[[mailbox]]` in `gateway.toml` or from a channel.

use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};
use std::{fmt, fs, io};

use acd::features::channels::validate_aliases;
use acd::ids::{InboxId, QueueId};
use hyper::Uri;
use i18n::error_text;
use lettre::message::Mailbox as NamedAddress;
use proto::api::v1::ChannelSecret;
use proto::error_text::ErrorText;
use proto::stored::v1::{ChannelConfig, MailboxChannel};
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use serde::Deserialize;
use upstream::outbound::resolve_permitted;

use crate::oauth::{OAuthConfig, OAuthToml};
use crate::rules::{self, RoutingRule, RuleToml};

/// The maximum size of the signature and of the acknowledgement.
const TEMPLATE_BYTES_MAX: usize = 4_000;
/// The systemd unit hides the kernel's copy in `/proc/sys`.
const HOST_NAME_FILE: &str = "/etc/hostname";

/// A `[[mailbox]]` table, before validation.
#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct MailboxToml {
    name: String,
    queue: String,
    address: String,
    #[serde(default)]
    aliases: Vec<String>,
    imap: Option<String>,
    smtp: Option<String>,
    user: Option<String>,
    password_file: Option<PathBuf>,
    oauth: Option<OAuthToml>,
    smtp_user: Option<String>,
    smtp_password_file: Option<PathBuf>,
    smtp_auth: Option<bool>,
    smtp_helo: Option<String>,
    ca_file: Option<PathBuf>,
    folder: Option<String>,
    #[serde(default)]
    import_days: u16,
    signature: Option<String>,
    acknowledgement: Option<String>,
    sent_folder: Option<String>,
    #[serde(default)]
    rule: Vec<RuleToml>,
}

/// The validated configuration of a mailbox. Secret files are read at each login.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MailboxConfig {
    /// The inbox under which the cluster stores the lease and the read position.
    pub name: InboxId,
    /// The queue of new conversations.
    pub queue: QueueId,
    pub(crate) address: NamedAddress,
    /// Further addresses that reach the mailbox, and from which their mail is answered.
    pub(crate) aliases: Vec<String>,
    pub(crate) imap: Endpoint,
    pub(crate) smtp: Endpoint,
    pub(crate) user: String,
    pub(crate) login: LoginMethod,
    /// The SMTP user and secret, or `None` for a relay that needs no login.
    pub(crate) smtp_login: Option<(String, LoginMethod)>,
    /// The name in `EHLO`.
    pub(crate) smtp_helo: String,
    /// CA certificates that are trusted in addition to the system's.
    pub(crate) authorities: Vec<CertificateDer<'static>>,
    /// The private addresses that the servers may have, or `None` if the host's operator named them.
    pub(crate) private_allowlist: Option<Vec<IpAddr>>,
    pub(crate) folder: String,
    /// The maximum age of the unread mail that the first start imports.
    pub(crate) import_days: u16,
    pub(crate) signature: Option<String>,
    pub(crate) acknowledgement: Option<String>,
    /// The folder for copies of replies: empty for no copies, or `None` for the server's own.
    pub(crate) sent_folder: Option<String>,
    pub(crate) rules: Vec<RoutingRule>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum LoginMethod {
    PasswordFile(PathBuf),
    Password(ChannelSecret),
    OAuth(OAuthConfig),
}

/// The address of an IMAP or SMTP server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Endpoint {
    pub host: String,
    pub port: u16,
    /// Whether TLS begins with a STARTTLS command instead of with the first byte.
    pub uses_starttls: bool,
}

impl MailboxConfig {
    /// Builds the configuration of a mailbox channel, whose servers must pass the address filter.
    ///
    /// # Errors
    ///
    /// Returns a message that names the invalid field.
    pub fn from_channel(
        channel: &ChannelConfig,
        mailbox: &MailboxChannel,
        password: ChannelSecret,
    ) -> Result<Self, ErrorText> {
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
        } = mailbox.clone();
        let table = MailboxToml {
            name: channel.id.clone(),
            queue: channel.queue.clone(),
            address,
            aliases,
            imap: Some(imap),
            smtp: Some(smtp),
            user,
            folder,
            signature,
            acknowledgement,
            sent_folder,
            ..MailboxToml::default()
        };
        // The cluster has validated the addresses.
        let private_allowlist = Some(private_addresses.iter().flat_map(|it| it.parse()).collect());
        let invalid = |text: String| error_text!("channel-settings-invalid", text);
        let config = table.into_config(Path::new(""), Some(password)).map_err(invalid)?;
        Ok(Self { private_allowlist, rules: rules::compile(&rules).map_err(invalid)?, ..config })
    }

    /// Returns the mailbox's address, and then its aliases.
    pub(crate) fn own_addresses(&self) -> Vec<String> {
        [self.address.email.to_string()].into_iter().chain(self.aliases.iter().cloned()).collect()
    }

    pub(crate) async fn resolve(&self, server: &Endpoint) -> io::Result<Vec<SocketAddr>> {
        resolve_permitted(&server.host, server.port, self.private_allowlist.as_deref()).await
    }
}

impl MailboxToml {
    /// Validates the table. Relative paths are resolved against `dir`.
    ///
    /// # Errors
    ///
    /// Returns a message that names the mailbox and the invalid key or unreadable file.
    pub fn validate(self, dir: &Path) -> Result<MailboxConfig, String> {
        let name = self.name.clone();
        self.into_config(dir, None).map_err(|reason| format!("mailbox {name:?}: {reason}"))
    }

    fn into_config(
        self,
        dir: &Path,
        password: Option<ChannelSecret>,
    ) -> Result<MailboxConfig, String> {
        let address: NamedAddress = self.address.parse().map_err(
            |_| "`address` must be an e-mail address, such as \"Shop <support@shop.example>\"",
        )?;
        validate_aliases(&self.aliases).map_err(
            |_| "`aliases` must be at most 50 addresses, such as \"billing@shop.example\"",
        )?;
        let (imap, smtp) = self.oauth.as_ref().map(OAuthToml::default_servers).unzip();
        let login = match (self.password_file, self.oauth, password) {
            (.., Some(password)) => LoginMethod::Password(password),
            (Some(file), None, None) => LoginMethod::PasswordFile(resolve_secret_file(dir, &file)?),
            (None, Some(oauth), None) => LoginMethod::OAuth(oauth.validate(dir)?),
            _ => return Err("set either `password_file` or [mailbox.oauth]".to_owned()),
        };
        let user = self.user.unwrap_or_else(|| address.email.to_string());
        let smtp_login = match (self.smtp_auth, self.smtp_user, self.smtp_password_file) {
            (Some(false), None, None) => None,
            (Some(false), ..) => {
                return Err(
                    "`smtp_auth = false` excludes `smtp_user` and `smtp_password_file`".to_owned()
                );
            }
            (_, smtp_user, file) => {
                let file = file.map(|file| resolve_secret_file(dir, &file)).transpose()?;
                let method = file.map_or_else(|| login.clone(), LoginMethod::PasswordFile);
                Some((smtp_user.unwrap_or_else(|| user.clone()), method))
            }
        };
        let smtp_helo = match self.smtp_helo {
            Some(name) => {
                qualified_name(&name).ok_or("`smtp_helo` must be a fully qualified host name")?
            }
            // An unreadable host name counts as unqualified.
            None => default_helo(
                &fs::read_to_string(HOST_NAME_FILE).unwrap_or_default(),
                address.email.domain(),
            ),
        };
        let authorities = self.ca_file.map(|file| read_certificates(&dir.join(file)));
        Ok(MailboxConfig {
            name: InboxId::new(&self.name).map_err(|error| format!("`name`: {error}"))?,
            queue: QueueId::new(&self.queue).map_err(|error| format!("`queue`: {error}"))?,
            imap: Endpoint::parse(self.imap.as_deref().or(imap), "imap", 993, 143)?,
            smtp: Endpoint::parse(self.smtp.as_deref().or(smtp), "smtp", 465, 587)?,
            user,
            address,
            aliases: self.aliases,
            login,
            smtp_login,
            smtp_helo,
            authorities: authorities.transpose()?.unwrap_or_default(),
            private_allowlist: None,
            folder: self.folder.unwrap_or_else(|| "INBOX".to_owned()),
            import_days: self.import_days,
            sent_folder: self.sent_folder,
            rules: rules::compile(&Vec::from_iter(self.rule.into_iter().map(Into::into)))?,
            signature: validate_template("signature", self.signature)?,
            acknowledgement: validate_template("acknowledgement", self.acknowledgement)?,
        })
    }
}

impl Endpoint {
    fn parse(
        url: Option<&str>,
        protocol: &str,
        tls_port: u16,
        starttls_port: u16,
    ) -> Result<Self, String> {
        let parse = |url: &str| {
            let url: Uri = url.parse().ok().filter(|url: &Uri| url.path() == "/")?;
            let (uses_starttls, default_port) = match url.scheme_str()?.strip_prefix(protocol)? {
                "s" => (false, tls_port),
                "" => (true, starttls_port),
                _ => return None,
            };
            let host = url.host().filter(|host| !host.is_empty())?;
            let port = match url.authority()?.as_str().strip_prefix(host)? {
                "" => default_port,
                port => port.strip_prefix(':')?.parse().ok()?,
            };
            Some(Self { host: host.trim_matches(['[', ']']).to_owned(), port, uses_starttls })
        };
        url.and_then(parse).ok_or_else(|| {
            format!(
                "`{protocol}` must be {protocol}s://HOST[:PORT] for TLS, or \
                 {protocol}://HOST[:PORT] for STARTTLS"
            )
        })
    }
}

impl fmt::Display for Endpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} port {}", self.host, self.port)
    }
}

/// Returns the ASCII form of a fully qualified domain name.
fn qualified_name(name: &str) -> Option<String> {
    idna::domain_to_ascii_strict(name.trim()).ok().filter(|name| name.contains('.'))
}

/// Returns the host's name, or else the sender's domain. Servers reject unqualified and local names.
fn default_helo(host: &str, domain: &str) -> String {
    let is_local = |name: &str| name.ends_with(".local") || name.ends_with(".localdomain");
    let host = qualified_name(host).filter(|name| !is_local(name));
    host.or_else(|| qualified_name(domain)).unwrap_or_else(|| domain.to_owned())
}

fn validate_template(key: &str, text: Option<String>) -> Result<Option<String>, String> {
    let text = text.as_deref().unwrap_or_default().trim();
    if text.len() > TEMPLATE_BYTES_MAX {
        return Err(format!("`{key}` exceeds {TEMPLATE_BYTES_MAX} bytes"));
    }
    Ok((!text.is_empty()).then(|| text.to_owned()))
}

fn read_certificates(file: &Path) -> Result<Vec<CertificateDer<'static>>, String> {
    match CertificateDer::pem_file_iter(file).and_then(Iterator::collect::<Result<Vec<_>, _>>) {
        Ok(found) if found.is_empty() => Err(format!("{} has no PEM certificate", file.display())),
        Ok(found) => Ok(found),
        Err(error) => Err(format!("failed to read {}: {error}", file.display())),
    }
}

/// Resolves `file` against `dir`, and checks that it holds a secret.
pub(crate) fn resolve_secret_file(dir: &Path, file: &Path) -> Result<PathBuf, String> {
    let file = dir.join(file);
    read_secret(&file).map(|_| file)
}

/// Reads a file without its byte order mark and trailing line breaks.
pub(crate) fn read_secret(file: &Path) -> Result<String, String> {
    let text = fs::read_to_string(file)
        .map_err(|error| format!("failed to read {}: {error}", file.display()))?;
    match text.trim_start_matches('\u{feff}').trim_end_matches(['\r', '\n']) {
        "" => Err(format!("{} is empty", file.display())),
        secret => Ok(secret.to_owned()),
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;

    const PASSWORD: &str = "imap = 'imaps://[::1]'\nsmtp = 'smtp://localhost:25'\n\
                            password_file = 'secret'\n";
    const MICROSOFT: &str = "[oauth]\nprovider = 'microsoft'\ntenant = 'shop.test'\n\
                             client_id = 'app'\nclient_secret_file = 'secret'\n";

    fn validate(keys: &str) -> Result<MailboxConfig, String> {
        let dir = tempfile::tempdir().unwrap();
        fs::write(dir.path().join("secret"), "secret\r\n").unwrap();
        let text = format!(
            "name = 'support'\nqueue = 'mail'\naddress = 'Shop <support@shop.test>'\n{keys}"
        );
        toml::from_str::<MailboxToml>(&text).unwrap().validate(dir.path())
    }

    pub fn sample_config() -> MailboxConfig {
        validate(PASSWORD).unwrap()
    }

    #[test]
    fn servers_and_user_have_defaults() {
        let config = sample_config();
        assert_eq!(config.user, "support@shop.test");
        assert_eq!(config.imap, Endpoint { host: "::1".into(), port: 993, uses_starttls: false });
        assert_eq!((config.smtp.port, config.smtp.uses_starttls), (25, true));
        assert_eq!(validate(MICROSOFT).unwrap().smtp.to_string(), "smtp.office365.com port 587");
    }

    #[test]
    fn greeting_is_fully_qualified() {
        assert_eq!(default_helo("kyiv.shop.test\n", "shop.test"), "kyiv.shop.test");
        for host in ["", "gateway-0", "localhost.localdomain"] {
            assert_eq!(default_helo(host, "shop.test"), "shop.test");
        }
    }

    #[test]
    fn errors_name_the_invalid_key() {
        for (keys, expected) in [
            (PASSWORD.replace("imaps://", ""), "`imap` must be"),
            (PASSWORD.replace(":25", ":99999"), "`smtp` must be"),
            (PASSWORD.replace("localhost", "me:secret@localhost"), "`smtp` must be"),
            (PASSWORD.replace("secret", "missing"), "failed to read"),
            (format!("{PASSWORD}{MICROSOFT}"), "either `password_file`"),
            (format!("{PASSWORD}ca_file = 'secret'"), "no PEM certificate"),
            (format!("{PASSWORD}signature = '{}'", "x".repeat(4_001)), "`signature` exceeds"),
            (format!("{PASSWORD}aliases = ['billing']"), "`aliases`"),
            (format!("{PASSWORD}smtp_helo = 'a b.test'"), "`smtp_helo`"),
            (format!("{PASSWORD}smtp_auth = false\nsmtp_user = 'a'"), "excludes"),
            (MICROSOFT.replace("tenant", "#"), "`oauth.tenant`"),
            (MICROSOFT.replace("microsoft", "google"), "`oauth.refresh_token_file`"),
            (format!("{MICROSOFT}token_url = 'http://shop.test'"), "`oauth.token_url`"),
        ] {
            let error = validate(&keys).unwrap_err();
            assert!(error.contains(expected), "{error}");
        }
    }
}

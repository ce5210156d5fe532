//! Generates the setup's files from the samples in `deploy/asterisk`.
//!
//! The samples are valid as they are, so their example values serve as placeholders.

use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};

use cli::import::read_asterisk_section;
use cli::{ErrorCode, Failure};
use data_encoding::HEXLOWER;
use i18n::tr;
use ring::rand::{SystemRandom, generate};

use crate::layout::{Layout, read_lossy};
use crate::record::Settings;
use crate::{endpoints, moved, rejected, site_trunks, softphone};

/// The samples' queue extension.
pub(crate) const NUMBER: &str = "600";
/// The samples' queue id.
pub(crate) const QUEUE: &str = "support";
/// The samples' feature code prefix.
pub(crate) const KEYS: &str = "*4";
/// The samples' context for phones.
pub(crate) const PHONES: &str = "from-internal";
const PASSWORD: &str = "CHANGE-ME";
const DEFAULT_URL: &str = "http://127.0.0.1:8088/ari";
const DEFAULT_RECORDINGS_DIR: &str = "/var/spool/asterisk/recording";

/// A sample Asterisk file, and the files that include it.
pub(crate) struct Sample {
    pub name: &'static str,
    pub text: &'static str,
    /// The file that Asterisk loads.
    pub main_file: &'static str,
    /// The file that FreePBX reserves for additions to `main_file`.
    pub custom_file: &'static str,
}

macro_rules! sample {
    ($kind:literal, $custom_file:literal) => {
        Sample {
            name: concat!($kind, "-quorumcall.conf"),
            text: include_str!(concat!("../../../deploy/asterisk/", $kind, "-quorumcall.conf")),
            main_file: concat!($kind, ".conf"),
            custom_file: $custom_file,
        }
    };
}

pub(crate) const DIAL_PLAN: Sample = sample!("extensions", "extensions_custom.conf");
pub(crate) const ARI: Sample = sample!("ari", "ari_additional_custom.conf");
pub(crate) const HTTP: Sample = sample!("http", "http_custom.conf");
pub(crate) const SAMPLES: [Sample; 4] =
    [DIAL_PLAN, sample!("pjsip", "pjsip_custom.conf"), ARI, HTTP];
const GATEWAY: &str = include_str!("../../../deploy/asterisk/gateway.toml");

/// Returns the names of all files that the setup may create in Asterisk's directory.
pub(crate) fn file_names() -> impl Iterator<Item = &'static str> {
    let optional =
        [moved::FILE, softphone::ENDPOINT.name, softphone::NAT.name, endpoints::ADDITIONS.name];
    // A file's first `#include` must be removed last, or a missing final line break is not restored.
    optional.into_iter().chain(site_trunks::FILES.iter().chain(&SAMPLES).map(|sample| sample.name))
}

/// The parts of the existing configuration that the generated files depend on.
///
/// They are read with the setup's own files included, and are the same before and after a run.
pub(crate) struct Environment {
    pub password: String,
    /// Whether Asterisk's HTTP server is enabled already.
    pub is_http_enabled: bool,
    /// The HTTP server's address, if it is reachable from other hosts.
    pub exposed_address: Option<String>,
    pub url: String,
    /// Channel variables that ARI already sends. The sample's list would replace them.
    channel_variables: Vec<String>,
    /// Whether the HTTP sample is installed verbatim, as the `set-up` script does without FreePBX.
    has_verbatim_http: bool,
}

impl Environment {
    pub fn read(layout: &Layout) -> Result<Self, Failure> {
        let dir = &layout.asterisk_dir;
        let (http, ari) = (general_section(dir, &HTTP)?, general_section(dir, &ARI)?);
        let own_ari = read_lossy(&dir.join(ARI.name))?;
        if own_ari.is_none() && read_asterisk_section(dir, ARI.main_file, "quorumcall")?.is_some() {
            return Err(rejected(
                tr!("setup-ari-user-exists"),
                tr!("setup-ari-user-exists-remedy"),
            ));
        }
        let last =
            |name: &str| http.iter().rfind(|(key, _)| key == name).map(|(_, value)| &**value);
        let is_http_enabled = last("enabled").is_some_and(is_true);
        // The setup binds a server that it enables to loopback.
        let bound = last("bindaddr").filter(|_| is_http_enabled).unwrap_or("127.0.0.1");
        let (host, port) = parse_bind_address(bound);
        let port = port.or_else(|| last("bindport")?.parse().ok()).unwrap_or(8088);
        let authority = match host {
            Some(ip) if ip.is_unspecified() => format!("127.0.0.1:{port}"),
            Some(ip) => SocketAddr::new(ip, port).to_string(),
            None => format!("{bound}:{port}"),
        };
        let prefix = last("prefix").unwrap_or_default().trim_matches('/');
        let separator = if prefix.is_empty() { "" } else { "/" };
        let variables = ari.iter().filter(|(key, _)| key == "channelvars");
        let variables = variables.flat_map(|(_, list)| list.split(',')).map(str::trim);
        Ok(Self {
            password: choose_password(layout, own_ari.as_deref())?,
            is_http_enabled,
            exposed_address: host.is_some_and(|ip| !ip.is_loopback()).then(|| bound.to_owned()),
            url: format!("http://{authority}{separator}{prefix}/ari"),
            channel_variables: variables
                .filter(|name| !name.is_empty())
                .map(str::to_owned)
                .collect(),
            has_verbatim_http: read_lossy(&dir.join(HTTP.name))?.as_deref() == Some(HTTP.text),
        })
    }
}

/// Returns the settings of the `[general]` section that `sample` extends.
fn general_section(dir: &Path, sample: &Sample) -> Result<Vec<(String, String)>, Failure> {
    read_asterisk_section(dir, sample.main_file, "general")?.ok_or_else(|| {
        let why = tr!("setup-general-missing", path = dir.join(sample.main_file).display());
        rejected(why, tr!("setup-general-missing-remedy"))
    })
}

/// Returns whether Asterisk reads `value` as true.
pub(crate) fn is_true(value: &str) -> bool {
    ["yes", "true", "y", "t", "1", "on"].contains(&&*value.to_ascii_lowercase())
}

/// Parses `bindaddr`. The address is `None` for a host name.
fn parse_bind_address(text: &str) -> (Option<IpAddr>, Option<u16>) {
    match text.parse::<SocketAddr>() {
        Ok(address) => (Some(address.ip()), Some(address.port())),
        Err(_) => (text.trim_matches(['[', ']']).parse().ok(), None),
    }
}

/// Returns the password of an earlier run, or a new one.
fn choose_password(layout: &Layout, own_ari: Option<&str>) -> Result<String, Failure> {
    let gateway = read_gateway_config(layout)?;
    // Other characters would need different quoting in the two files.
    let is_usable = |password: &&str| {
        !["", PASSWORD].contains(password)
            && password.chars().all(|c| c.is_ascii_graphic() && !";\\\"".contains(c))
    };
    let mut known = own_ari.and_then(ari_password).into_iter().chain(gateway_password(&gateway));
    if let Some(password) = known.find(is_usable) {
        return Ok(password.to_owned());
    }
    let random = generate::<[u8; 16]>(&SystemRandom::new()).map_err(|_| {
        let (what, why) = (tr!("error-nothing-changed"), tr!("setup-no-randomness"));
        Failure::new(ErrorCode::System, what, why, tr!("gateway-system-error-remedy"))
    })?;
    Ok(HEXLOWER.encode(&random.expose()))
}

/// Returns the password in the text of `ari-quorumcall.conf`.
pub(crate) fn ari_password(text: &str) -> Option<&str> {
    text.lines().find_map(|line| {
        let (key, value) = line.split(';').next()?.split_once('=')?;
        (key.trim() == "password").then(|| value.trim())
    })
}

/// Parses `gateway.toml`. A missing or invalid file has no settings; the gateway reports the latter.
pub(crate) fn read_gateway_config(layout: &Layout) -> Result<toml::Table, Failure> {
    let text = read_lossy(&layout.gateway_config())?.unwrap_or_default();
    Ok(toml::from_str(&text).unwrap_or_default())
}

pub(crate) fn gateway_password(gateway: &toml::Table) -> Option<&str> {
    gateway.get("asterisk")?.get("password")?.as_str()
}

/// Generates the Asterisk files in the order of [`SAMPLES`], and then `gateway.toml`.
pub(crate) fn render(
    layout: &Layout,
    environment: &Environment,
    settings: &Settings,
) -> Vec<(PathBuf, String)> {
    let asterisk = SAMPLES.iter().map(|sample| {
        let mut text = substitute(sample.text, layout, environment, settings);
        if sample.name == HTTP.name && !environment.has_verbatim_http {
            text += "bindaddr = 127.0.0.1\n";
        }
        (layout.asterisk_dir.join(sample.name), text)
    });
    let mut gateway = substitute(GATEWAY, layout, environment, settings);
    let recordings = layout.recordings_dir().display().to_string();
    for (key, default, value) in
        [("url", DEFAULT_URL, &environment.url), ("folder", DEFAULT_RECORDINGS_DIR, &recordings)]
    {
        if value != default {
            let setting = format!("{key} = {}", toml::Value::String(value.clone()));
            gateway = gateway.replace(&format!("#{key} = \"{default}\""), &setting);
        }
    }
    asterisk.chain([(layout.gateway_config(), gateway)]).collect()
}

fn substitute(
    sample: &str,
    layout: &Layout,
    environment: &Environment,
    settings: &Settings,
) -> String {
    let Settings { site, number, queue, keys, phones } = settings;
    let substitute_line = |line: &str| {
        let mut line = replace_keys(line, keys);
        if line.starts_with("site = ") {
            line = format!("site = \"{site}\"");
        } else if line.starts_with(&format!("{NUMBER} = ")) {
            line = format!("{number} = \"{queue}\"");
        } else if let Some(list) = line.strip_prefix("channelvars = ") {
            let mut names: Vec<_> = list.split(',').collect();
            for name in &environment.channel_variables {
                if !names.contains(&name.as_str()) {
                    names.push(name);
                }
            }
            line = format!("channelvars = {}", names.join(","));
        } else if line.starts_with("exten => ") {
            line = line
                .replace(&format!("exten => {NUMBER},"), &format!("exten => {number},"))
                .replace(&format!("({QUEUE})"), &format!("({queue})"))
                .replace(&format!(",{QUEUE},"), &format!(",{queue},"));
        }
        // FreePBX's phones include [from-internal-custom]. [from-internal] matches every number, to
        // announce invalid ones, whereas [from-internal-xfer] matches only those that exist.
        let line = match layout.is_freepbx {
            true if line == format!("[{PHONES}]") => format!("[{PHONES}-custom]"),
            true => line.replace(&format!("({PHONES},"), &format!("({PHONES}-xfer,")),
            false => line.replace(PHONES, phones),
        };
        line.replace(PASSWORD, &environment.password) + "\n"
    };
    sample.lines().map(substitute_line).collect()
}

/// Replaces the prefix of the feature codes and patterns in `line`.
fn replace_keys(line: &str, keys: &str) -> String {
    let mut parts = line.split(KEYS);
    let mut replaced = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let is_code = part.starts_with(|c: char| c.is_ascii_digit() || "[XZN".contains(c));
        replaced += if is_code { keys } else { KEYS };
        replaced += part;
    }
    replaced
}

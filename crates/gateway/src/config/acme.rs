//! `[acme]` in `gateway.toml`.

use std::env;
use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};

use http_api::WebAppConfig;
use http_api::public::normalise_origin;
use instant_acme::LetsEncrypt;
use serde::Deserialize;
use xxhash_rust::xxh3::xxh3_64;

use crate::addresses::host_of;
use crate::serve::STATE_DIR_VARIABLE;

/// Let's Encrypt's limit.
const DOMAINS_MAX: usize = 100;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct AcmeToml {
    domains: Vec<String>,
    directory: Option<String>,
    listen: Option<SocketAddr>,
}

/// The settings for obtaining an HTTPS certificate through ACME.
#[derive(Clone)]
pub struct AcmeConfig {
    /// The plain-HTTP address that answers the CA's challenges.
    pub listen: SocketAddr,
    /// The certificate's chain and key. One file keeps their replacement atomic.
    pub certificate_file: PathBuf,
    pub(crate) account_file: PathBuf,
    pub(crate) domains: Vec<String>,
    /// The name among `domains` that all sites share.
    pub(crate) centre_name: Option<String>,
    /// The name among `domains` that leads only to this site.
    pub(crate) site_name: Option<String>,
    /// The URL of the CA's directory.
    pub(crate) directory: String,
}

impl AcmeConfig {
    /// Finds the centre's name and the site's among the domains.
    pub(super) fn assign_names(&mut self, pages: &WebAppConfig) {
        let listed = |name: Option<String>| name.filter(|name| self.domains.contains(name));
        let centre = listed(pages.discovery_domain().map(str::to_owned));
        let own = listed(host_of(&pages.url_of(""))).filter(|own| Some(own) != centre.as_ref());
        (self.centre_name, self.site_name) = (centre, own);
    }

    pub(crate) fn backoff_file(&self) -> PathBuf {
        self.certificate_file.with_extension("backoff")
    }
}

/// Returns whether `name` is a lower-case DNS name with at least two labels.
pub fn is_domain_name(name: &str) -> bool {
    let origin = format!("https://{name}");
    let is_name = name.contains('.') && !name.contains(':') && name.parse::<IpAddr>().is_err();
    is_name && normalise_origin(&origin) == Some(origin)
}

impl AcmeToml {
    pub fn validate(self, dir: &Path) -> Result<AcmeConfig, String> {
        let domains: Vec<_> = self.domains.iter().map(|name| name.to_ascii_lowercase()).collect();
        if !(1..=DOMAINS_MAX).contains(&domains.len())
            || !domains.iter().all(|name| is_domain_name(name))
        {
            return Err(
                "`acme.domains` must list 1 to 100 host names, such as desk.example".to_owned()
            );
        }
        let directory = self.directory.unwrap_or_else(|| LetsEncrypt::Production.url().to_owned());
        if !directory.starts_with("https://") {
            return Err("`acme.directory` must begin with https://".to_owned());
        }
        let dir = env::var_os(STATE_DIR_VARIABLE).map_or_else(|| dir.to_owned(), PathBuf::from);
        // The names change with the settings, so that a staging certificate is never reused.
        let file = |key: &str, extension| {
            let name = format!("acme-{:016x}.{extension}", xxh3_64(key.as_bytes()));
            std::path::absolute(dir.join(name)).map_err(|error| error.to_string())
        };
        Ok(AcmeConfig {
            listen: self.listen.unwrap_or(([0, 0, 0, 0], 80).into()),
            certificate_file: file(&format!("{directory} {}", domains.join(" ")), "pem")?,
            account_file: file(&directory, "json")?,
            domains,
            centre_name: None,
            site_name: None,
            directory,
        })
    }
}

//! `serve.toml`, and the `gateway.toml` that follows from it.

use std::net::{Ipv4Addr, SocketAddr};

use acd::text::is_loopback;
use node::program::listen_address_for;
use serde::{Deserialize, Serialize};

use super::ServeArgs;
use super::args::NO_DOMAIN;

const NODE_PORT: u16 = 7400;

/// The progress of the first start. Each stage's work can be repeated after a crash.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum SetupStage {
    /// Nothing has been served, so the cluster may be bootstrapped and configured, or joined.
    New,
    /// The administrator is not known to have a password.
    Configured,
    Complete,
}

/// How the site's node is created. Afterwards, only a witness differs from other sites.
#[derive(Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum SiteRole {
    /// The node bootstraps a cluster.
    #[default]
    First,
    Joined,
    Witness,
}

/// `serve.toml`: the options of earlier starts.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SiteSettings {
    pub stage: SetupStage,
    #[serde(default)]
    pub role: SiteRole,
    pub site: String,
    pub admin: String,
    pub listen: String,
    pub address: Option<String>,
    pub web_listen: Option<SocketAddr>,
    pub chat_listen: Option<SocketAddr>,
    /// Whether `gateway setup` has connected the machine's Asterisk. Set only in the cluster's copy,
    /// because release 0.1.6 rejects the key.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_asterisk: bool,
    pub https: Option<HttpsSettings>,
}

/// The host names in the generated part of `gateway.toml`. A file keeps the form that it has, since
/// the names select its certificate.
#[derive(Clone, Copy)]
enum HostNames {
    Both,
    /// Release 0.1.6 wrote one of these two.
    Centre,
    Site,
}

#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct HttpsSettings {
    pub domain: String,
    acme_directory: Option<String>,
    pub acme_listen: Option<SocketAddr>,
}

impl Default for SiteSettings {
    fn default() -> Self {
        Self {
            stage: SetupStage::New,
            role: SiteRole::First,
            site: "main".to_owned(),
            admin: "admin".to_owned(),
            listen: format!("127.0.0.1:{NODE_PORT}"),
            address: None,
            web_listen: None,
            chat_listen: None,
            has_asterisk: false,
            https: None,
        }
    }
}

impl SiteSettings {
    pub fn node_address(&self) -> &String {
        self.address.as_ref().unwrap_or(&self.listen)
    }

    /// Returns the centre's DNS name.
    pub fn domain(&self) -> Option<&str> {
        self.https.as_ref().map(|https| https.domain.as_str())
    }

    /// Returns the site's own DNS name.
    pub fn site_name(&self) -> Option<String> {
        self.domain().map(|domain| gateway::site_name(&self.site, domain))
    }

    pub fn with_args(self, args: &ServeArgs) -> Self {
        let public = args
            .address
            .as_ref()
            .filter(|address| is_loopback(&self.listen) && !is_loopback(address));
        let wildcard = public.map(|address| listen_address_for(address));
        // The advertised address belongs to the listen address that it was given with.
        let is_moved = args.listen.as_ref().is_some_and(|listen| *listen != self.listen);
        let https = args.domain.clone().map_or(self.https.clone(), |domain| {
            // A command that repeats the centre's domain keeps the inherited ACME settings.
            let same = self.https.as_ref().filter(|it| args.join.is_some() && it.domain == domain);
            (domain != NO_DOMAIN).then(|| HttpsSettings {
                domain,
                acme_directory: args
                    .acme_directory
                    .clone()
                    .or_else(|| same?.acme_directory.clone()),
                acme_listen: args.acme_listen.or_else(|| same?.acme_listen),
            })
        });
        // Loopback ports do not suit a domain, nor public ones plain HTTP.
        let keeps_ports = https.is_some() == self.https.is_some();
        Self {
            stage: self.stage,
            role: self.role,
            site: args.site.as_ref().map_or(self.site, ToString::to_string),
            admin: args.admin.as_ref().map_or(self.admin, ToString::to_string),
            listen: args.listen.clone().or(wildcard).unwrap_or(self.listen),
            address: args.address.clone().or(self.address.filter(|_| !is_moved)),
            web_listen: args.web_listen.or(self.web_listen.filter(|_| keeps_ports)),
            chat_listen: args.chat_listen.or(self.chat_listen.filter(|_| keeps_ports)),
            has_asterisk: self.has_asterisk,
            https,
        }
    }

    /// Returns the generated beginning of `gateway.toml`.
    pub fn gateway_toml(&self) -> String {
        self.generate(HostNames::Both)
    }

    /// Returns `text` with the beginning that these settings generate instead of that of `previous`,
    /// or `None` if that beginning has been edited.
    pub fn update_gateway_toml(&self, text: &str, previous: &Self) -> Option<String> {
        [HostNames::Both, HostNames::Centre, HostNames::Site].into_iter().find_map(|names| {
            let rest = text.strip_prefix(&previous.generate(names))?;
            Some(self.generate(names) + rest)
        })
    }

    fn generate(&self, names: HostNames) -> String {
        let (site, centre) = (self.site_name(), self.domain().map(str::to_owned));
        let mut hosts: Vec<_> = match names {
            HostNames::Both => site.into_iter().chain(centre).collect(),
            HostNames::Centre => centre.into_iter().collect(),
            HostNames::Site => site.into_iter().collect(),
        };
        hosts.dedup();
        let (scheme, ip, web_port, chat_port) = match self.https {
            Some(_) => ("https", Ipv4Addr::UNSPECIFIED, 443, 8443),
            None => ("http", Ipv4Addr::LOCALHOST, 8400, 8401),
        };
        let web = self.web_listen.unwrap_or((ip, web_port).into());
        let chat = self.chat_listen.unwrap_or((ip, chat_port).into());
        let host = |listen: SocketAddr| match hosts.first() {
            Some(host) => host.clone(),
            None if listen.is_ipv6() => format!("[{}]", listen.ip()),
            None => listen.ip().to_string(),
        };
        let url = |listen: SocketAddr| format!("{scheme}://{}:{}", host(listen), listen.port());
        format!(
            include_str!("gateway.toml"),
            site = self.site,
            acme = self.https.as_ref().map(|https| https.acme_table(&hosts)).unwrap_or_default(),
            domain = self.https.as_ref().map_or_else(|| host(web), |https| https.domain.clone()),
            web = web,
            web_url = url(web),
            chat = chat,
            chat_url = url(chat),
        )
    }
}

impl HttpsSettings {
    fn acme_table(&self, hosts: &[String]) -> String {
        let mut table = toml::Table::from_iter([("domains".into(), hosts.to_vec().into())]);
        table.extend(self.acme_directory.clone().map(|url| ("directory".into(), url.into())));
        table.extend(self.acme_listen.map(|listen| ("listen".into(), listen.to_string().into())));
        format!("\n[acme]\n{table}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn generated_part_keeps_the_host_names_of_an_earlier_release() {
        let https = Some(toml::from_str("domain = 'desk.example'").unwrap());
        let old = SiteSettings { https, ..SiteSettings::default() };
        let new = SiteSettings { web_listen: "0.0.0.0:9443".parse().ok(), ..old.clone() };
        for (names, url) in [
            (HostNames::Centre, "https://desk.example:9443"),
            (HostNames::Site, "https://main.desk.example:9443"),
        ] {
            let text = new.update_gateway_toml(&(old.generate(names) + "# own"), &old).unwrap();
            assert!(text.contains(url) && text.ends_with("# own"), "{text}");
        }
        assert!(new.gateway_toml().contains(r#"["main.desk.example", "desk.example"]"#));
        assert_eq!(new.update_gateway_toml("# edited", &old), None);
    }
}

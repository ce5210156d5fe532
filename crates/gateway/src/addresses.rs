//! The gateway's public origins, under the site's name and the centre's.
//!
//! A gateway announces only names that its certificate covers, so that no page or link leads to a
//! name that is missing from DNS.

use axum::http::Uri;
use http_api::TlsFiles;
use proto::api::v1::GatewayAddresses;
use upstream::channels::ChannelDirectory;

use crate::https_certificate::HttpsCertificate;
use crate::{AcmeConfig, ServicesConfig, is_domain_name};

/// Returns a site's own host name in the centre's `domain`. A site whose id makes no valid host
/// name has only the centre's.
pub fn site_name(site: &str, domain: &str) -> String {
    let name = format!("{}.{domain}", site.replace('_', "-"));
    if is_domain_name(&name) { name } else { domain.to_owned() }
}

/// Returns the host name of an origin.
pub(crate) fn host_of(origin: &str) -> Option<String> {
    Some(origin.parse::<Uri>().ok()?.host()?.to_owned())
}

impl ServicesConfig {
    /// Makes a gateway whose `[acme]` lists the centre's name `domain`, or the site's name in it,
    /// serve both. The certificate's file keeps its name, so the current certificate stays in use.
    pub fn serve_both_names(&mut self, domain: &str) {
        let names = [site_name(self.site.as_str(), domain), domain.to_owned()];
        let pages = self.http.as_ref().and_then(|http| http.pages.as_ref());
        let Some(acme) = self.acme.as_mut().filter(|acme| {
            pages.is_some_and(|pages| pages.discovery_domain() == Some(domain))
                && names.iter().any(|name| acme.domains.contains(name))
        }) else {
            return;
        };
        for name in &names {
            if !acme.domains.contains(name) {
                acme.domains.push(name.clone());
            }
        }
        let [own, centre] = names;
        (acme.site_name, acme.centre_name) = (Some(own).filter(|own| *own != centre), Some(centre));
    }

    /// Returns the origins that the gateway can serve with its current certificate.
    pub fn public_addresses(&self) -> GatewayAddresses {
        Announcer::new(self, ChannelDirectory::default()).addresses(true)
    }
}

/// A listener's origin in `gateway.toml`.
struct ConfiguredOrigin {
    origin: String,
    /// Whether the listener has the certificate that ACME provides.
    uses_acme: bool,
}

/// Derives the gateway's origins from its certificate, and publishes them within the process.
pub(crate) struct Announcer {
    pub directory: ChannelDirectory,
    site: String,
    acme: Option<AcmeConfig>,
    /// The web app and the chat server.
    listeners: [Option<ConfiguredOrigin>; 2],
}

impl Announcer {
    pub fn new(config: &ServicesConfig, directory: ChannelDirectory) -> Self {
        let acme = config.acme.clone();
        let listener = |origin: String, tls: Option<&TlsFiles>| {
            let files = tls.zip(acme.as_ref());
            let uses_acme =
                files.is_some_and(|(tls, acme)| tls.certificate == acme.certificate_file);
            ConfiguredOrigin { origin, uses_acme }
        };
        let (http, chat) = (config.http.as_ref(), config.channels.chat.as_ref());
        let listeners = [
            http.and_then(|http| {
                Some(listener(http.pages.as_ref()?.url_of(""), http.tls.as_ref()))
            }),
            chat.and_then(|chat| Some(listener(chat.address.clone()?, chat.tls.as_ref()))),
        ];
        Self { directory, site: config.site.to_string(), acme, listeners }
    }

    pub fn announce(&self) {
        // Only a cluster at `level::SHARED_DNS_NAME` lists origins under the centre's name.
        let listing = self.directory.current().unwrap_or_default();
        let lists_centre = listing.gateways.iter().any(|it| it.centre_web_app.is_some());
        self.directory.publish_own(self.addresses(lists_centre));
    }

    /// Returns whether another site has a web app.
    pub fn has_peers(&self) -> bool {
        let listing = self.directory.current().unwrap_or_default();
        listing.gateways.iter().any(|it| it.site != self.site && it.web_app.is_some())
    }

    /// Without `prefers_site_name`, a site that is configured with the centre's name keeps
    /// announcing it, because gateways of release 0.1.6 accept only announced origins.
    fn addresses(&self, prefers_site_name: bool) -> GatewayAddresses {
        let acme = self.acme.as_ref();
        let certificate = acme.and_then(|acme| HttpsCertificate::read(&acme.certificate_file));
        let [site_name, centre_name] =
            acme.map_or([None; 2], |acme| [acme.site_name.as_deref(), acme.centre_name.as_deref()]);
        let [(web_app, centre_web_app), (chat, centre_chat)] =
            self.listeners.each_ref().map(|listener| {
                let Some(ConfiguredOrigin { origin, uses_acme }) = listener else {
                    return (None, None);
                };
                let host = host_of(origin);
                let under = |name: Option<&str>| {
                    let name = name.filter(|_| *uses_acme)?;
                    let renamed =
                        origin.replacen(&format!("//{}", host.as_ref()?), &format!("//{name}"), 1);
                    certificate.as_ref()?.covers(name).then_some(renamed)
                };
                let is_renamed = prefers_site_name && host.as_deref() == centre_name;
                let own = under(site_name.filter(|_| is_renamed))
                    .or_else(|| under(host.as_deref()))
                    .or_else(|| under(site_name))
                    .or_else(|| under(centre_name));
                (own.or_else(|| Some(origin.clone())), under(centre_name))
            });
        GatewayAddresses { site: self.site.clone(), web_app, chat, centre_web_app, centre_chat }
    }
}

#[cfg(test)]
mod tests {
    use upstream::channels::ChannelListing;

    use super::*;

    const CENTRE: &str = "desk.example";
    const OWN: &str = "kyiv.desk.example";

    /// Loads the configuration of a site that `gateway.toml` knows only as `host`.
    fn config(dir: &tempfile::TempDir, host: &str) -> ServicesConfig {
        let file = dir.path().join("gateway.toml");
        let text = format!(
            "identity = 'gateway.identity'\nsite = 'kyiv'\n[acme]\ndomains = ['{host}']\n\
             [http]\nlisten = '0.0.0.0:443'\n[pages]\naddress = 'https://{host}'\ndomain = '{CENTRE}'\n\
             [chat]\nlisten = '0.0.0.0:8443'\naddress = 'https://{host}:8443'\n"
        );
        std::fs::write(&file, text).unwrap();
        ServicesConfig::load(&file).unwrap()
    }

    fn certify(config: &ServicesConfig, names: &[&str]) {
        let file = &config.acme.as_ref().unwrap().certificate_file;
        std::fs::write(file, HttpsCertificate::sample_pem(names, 24)).unwrap();
    }

    #[test]
    fn only_certified_names_are_announced_at_any_site() {
        for host in [CENTRE, OWN] {
            let dir = tempfile::tempdir().unwrap();
            let mut config = config(&dir, host);
            config.serve_both_names(CENTRE);
            assert_eq!(config.public_addresses().web_app, Some(format!("https://{host}")));
            for (names, own, centre) in [
                (&[OWN, CENTRE][..], OWN, Some(CENTRE)),
                (&[OWN], OWN, None),
                (&[CENTRE], CENTRE, Some(CENTRE)),
            ] {
                certify(&config, names);
                let expected = GatewayAddresses {
                    site: "kyiv".to_owned(),
                    web_app: Some(format!("https://{own}")),
                    chat: Some(format!("https://{own}:8443")),
                    centre_web_app: centre.map(|name| format!("https://{name}")),
                    centre_chat: centre.map(|name| format!("https://{name}:8443")),
                };
                assert_eq!(config.public_addresses(), expected, "{host} {names:?}");
            }
        }
    }

    #[test]
    fn former_first_site_announces_its_own_name_only_after_finalisation() {
        let dir = tempfile::tempdir().unwrap();
        let mut config = config(&dir, CENTRE);
        certify(&config, &[OWN, CENTRE]);
        config.serve_both_names(CENTRE);
        let announcer = Announcer::new(&config, ChannelDirectory::default());
        announcer.announce();
        let before = announcer.directory.own();
        assert_eq!(before.web_app.as_deref(), Some("https://desk.example"));
        announcer
            .directory
            .publish(ChannelListing { gateways: vec![before], ..Default::default() });
        announcer.announce();
        assert_eq!(announcer.directory.own().web_app.as_deref(), Some("https://kyiv.desk.example"));
    }

    #[test]
    fn separate_gateway_serves_the_centre_name_only_if_listed() {
        let dir = tempfile::tempdir().unwrap();
        let centre_name = |host| config(&dir, host).acme.unwrap().centre_name;
        assert_eq!([OWN, CENTRE].map(centre_name), [None, Some(CENTRE.to_owned())]);
    }

    #[test]
    fn any_site_id_yields_a_host_name() {
        assert_eq!(site_name("new_york", CENTRE), "new-york.desk.example");
        assert_eq!(site_name("a..b", CENTRE), CENTRE);
    }
}

//! The names, files and settings that this gateway has, so that the failure matrix can find those
//! that only one site has.

use std::collections::BTreeSet;
use std::net::{IpAddr, UdpSocket};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use proto::api::v1::GatewayResource;
use proto::api::v1::gateway_resource::Kind;
use tokio::net::lookup_host;
use tokio::time::sleep;
use toml::{Table, Value};

use crate::https_certificate::HttpsCertificate;

/// The tables without which another site treats calls differently. Channels and integrations are
/// reported as services.
const SHARED_TABLES: [&str; 5] = ["softphone", "numbers", "waiting", "transfers", "lookups"];
/// The tables in which each key is a number that only this gateway may know.
const ROUTING_TABLES: [&str; 3] = ["queues", "flows", "breaks"];
/// The file with which `quorumcall ssh set-up` configures sshd.
const SSHD_CONFIG_FILE: &str = "/etc/ssh/sshd_config.d/60-quorumcall.conf";
/// The limits that nodes enforce.
const RESOURCES_MAX: usize = 64;
const NAME_BYTES_MAX: usize = 253;
const CERTIFICATE_INTERVAL: Duration = Duration::from_secs(2);
const DNS_INTERVAL: Duration = Duration::from_secs(60);

/// A gateway's resources. Clones share the state of the centre's name.
#[derive(Clone, Default)]
pub struct Resources {
    configured: Vec<GatewayResource>,
    /// The centre's DNS name and the gateway's own.
    names: Option<(String, String)>,
    serves_centre: Arc<AtomicBool>,
}

impl Resources {
    /// Finds the files and settings in the text of `gateway.toml`.
    pub(crate) fn of_config(text: &str) -> Self {
        let config = text.parse::<Table>().unwrap_or_default();
        let mut configured = Vec::new();
        for (name, value) in &config {
            add_files(name, value, &mut configured);
            if SHARED_TABLES.contains(&name.as_str()) {
                configured.push(resource(Kind::Setting, name));
            } else if ROUTING_TABLES.contains(&name.as_str()) {
                let keys = value.as_table().into_iter().flat_map(Table::keys);
                configured
                    .extend(keys.map(|key| resource(Kind::Setting, &format!("{name}.{key}"))));
            }
        }
        // Files come first, in case the list is too long.
        configured.sort_by_key(|it| it.kind);
        let pages = |key: &str| config.get("pages")?.get(key)?.as_str();
        let own = pages("address").and_then(|url| reqwest::Url::parse(url).ok());
        let own = own.and_then(|url| url.host_str().map(str::to_owned));
        let centre = pages("domain").map(str::to_ascii_lowercase);
        let names = centre.filter(|centre| crate::is_domain_name(centre)).zip(own);
        Self { configured, names, ..Self::default() }
    }

    /// Returns the resources for a heartbeat.
    pub(crate) fn list(&self) -> Vec<GatewayResource> {
        let names = self.names.as_ref().filter(|_| self.serves_centre.load(Ordering::Relaxed));
        let name = names.map(|(centre, _)| resource(Kind::Name, centre));
        let ssh = Path::new(SSHD_CONFIG_FILE).exists().then(|| resource(Kind::SshLogin, ""));
        let all = name.into_iter().chain(ssh).chain(self.configured.iter().cloned());
        all.take(RESOURCES_MAX).collect()
    }

    /// Tracks whether `certificate` covers the centre's name, and DNS leads that name to this site.
    pub(crate) async fn track_centre_name(self, certificate: Option<PathBuf>) {
        let Some((centre, own)) = self.names else { return };
        let is_covered = || match &certificate {
            Some(file) => HttpsCertificate::read(file).is_some_and(|it| it.covers(&centre)),
            // A reverse proxy has the certificate.
            None => own == centre,
        };
        while !is_covered() {
            sleep(CERTIFICATE_INTERVAL).await;
        }
        loop {
            let has_address = |ip| UdpSocket::bind((ip, 0)).is_ok();
            let is_listed = leads_here(&resolve(&centre).await, &resolve(&own).await, has_address);
            self.serves_centre.store(is_listed, Ordering::Relaxed);
            sleep(DNS_INTERVAL).await;
        }
    }
}

fn resource(kind: Kind, name: &str) -> GatewayResource {
    let printable = name.chars().map(|c| if c.is_ascii_graphic() { c } else { '?' });
    GatewayResource { kind: kind.into(), name: printable.take(NAME_BYTES_MAX).collect() }
}

/// Adds the keys at or below `path` that name a file. Inboxes are identified by their names.
fn add_files(path: &str, value: &Value, found: &mut Vec<GatewayResource>) {
    match value {
        Value::Table(table) => {
            table.iter().for_each(|(key, value)| add_files(&format!("{path}.{key}"), value, found));
        }
        Value::Array(items) => {
            for item in items {
                let name = item.get("name").and_then(Value::as_str).unwrap_or_default();
                add_files(&format!("{path}.{name}"), item, found);
            }
        }
        _ if path.ends_with("_file") || ["http.key", "chat.key"].contains(&path) => {
            found.push(resource(Kind::File, path));
        }
        _ => {}
    }
}

async fn resolve(host: &str) -> BTreeSet<IpAddr> {
    lookup_host((host, 0)).await.into_iter().flatten().map(|address| address.ip()).collect()
}

/// Returns whether one of the centre's addresses is this machine's. Behind NAT, only the site's
/// `own` name reveals that address.
fn leads_here(
    centre: &BTreeSet<IpAddr>,
    own: &BTreeSet<IpAddr>,
    has_address: impl Fn(IpAddr) -> bool,
) -> bool {
    centre.iter().any(|ip| own.contains(ip) || has_address(*ip))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn files_and_call_settings_are_resources() {
        let resources = Resources::of_config(
            "[http]\nlisten = '0.0.0.0:443'\n\
             [pages]\naddress = 'https://kyiv.desk.example:443'\ndomain = 'desk.example'\n\
             client_secret_file = 'sso'\n\
             [queues]\n600 = 'support'\n[softphone]\n\
             [[mailbox]]\nname = 'mail'\noauth = { refresh_token_file = 'token' }",
        );
        resources.serves_centre.store(true, Ordering::Relaxed);
        let listed = resources.list().into_iter().filter(|it| it.kind() != Kind::SshLogin);
        let listed: BTreeSet<_> = listed.map(|it| format!("{:?} {}", it.kind(), it.name)).collect();
        let expected = [
            "File mailbox.mail.oauth.refresh_token_file",
            "File pages.client_secret_file",
            "Name desk.example",
            "Setting queues.600",
            "Setting softphone",
        ];
        assert_eq!(Vec::from_iter(listed), expected);
    }

    #[test]
    fn centre_name_leads_here_through_an_interface_or_the_own_name() {
        let [kyiv, lviv] = [1, 2].map(|host| IpAddr::from([192, 0, 2, host]));
        let at_lviv = |centre: &[IpAddr], is_behind_nat: bool| {
            let centre = centre.iter().copied().collect();
            let own = BTreeSet::from_iter(is_behind_nat.then_some(lviv));
            leads_here(&centre, &own, |ip| !is_behind_nat && ip == lviv)
        };
        for is_behind_nat in [false, true] {
            assert!(at_lviv(&[kyiv, lviv], is_behind_nat) && !at_lviv(&[kyiv], is_behind_nat));
        }
    }
}

//! A site's Asterisk, and a gateway that serves softphones over HTTPS.

use std::fs;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use phone_lab::{Asterisk, Config, network};

use crate::phones::fixture::{Connector, PhoneFixture};
use crate::phones::kyiv_config;

/// Each site's id, and the address at which browsers reach it.
const ADDRESSES: [(&str, Ipv4Addr); 2] =
    [("kyiv", Ipv4Addr::new(192, 0, 2, 10)), ("lviv", Ipv4Addr::new(192, 0, 2, 11))];

fn hostname(site: &str) -> String {
    format!("{site}.desk.example")
}

fn url(site: &str) -> String {
    format!("https://{}", hostname(site))
}

/// Returns the Chromium flag that resolves the gateways' hostnames.
pub fn resolver_flag() -> String {
    let rules = ADDRESSES.map(|(site, address)| format!("MAP {} {address}", hostname(site)));
    format!("--host-resolver-rules={}", rules.join(","))
}

/// The running servers of one site.
pub struct Site {
    pub gateway: Connector,
    pub asterisk: Asterisk,
    /// The web app's URL.
    pub url: String,
}

impl Site {
    /// Starts Kyiv as the only site.
    pub fn kyiv(centre: &PhoneFixture) -> Self {
        Self::start(centre, 0, kyiv_config(), &[])
    }

    /// Starts Kyiv and Lviv, with a trunk between them.
    pub fn kyiv_and_lviv(centre: &PhoneFixture) -> [Self; 2] {
        let kyiv = Self::start(centre, 0, kyiv_config().trunk_to_site("lviv", 2), &[url("lviv")]);
        let lviv = Config::new("lviv", 2).trunk_to_site("kyiv", 1);
        let lviv = Self::start(centre, 1, lviv, &[url("kyiv")]);
        kyiv.asterisk.wait_until_reachable("lviv");
        [kyiv, lviv]
    }

    fn start(centre: &PhoneFixture, index: u8, config: Config, others: &[String]) -> Self {
        let (id, address) = ADDRESSES[usize::from(index)];
        let address = IpAddr::from(address);
        network::add_address(address);
        let sip = SocketAddr::from(([127, 0, index + 1, 10], 5070));
        let asterisk = Asterisk::start(config.softphones(address, sip));

        let tls = rcgen::generate_simple_self_signed([hostname(id)]).expect("a certificate");
        let [certificate, key] = ["pem", "key"].map(|kind| centre.file(&format!("{id}.{kind}")));
        fs::write(&certificate, tls.cert.pem()).expect("writable");
        fs::write(&key, tls.signing_key.serialize_pem()).expect("writable");
        let url = url(id);
        let mut gateway = centre.connector(id, &asterisk, "");
        gateway.append_config(&format!(
            "[http]\nlisten = \"{address}:443\"\ncertificate = {certificate:?}\nkey = {key:?}\n\
             [pages]\naddress = {url:?}\nothers = {others:?}\n\
             [softphone]\nmedia_address = \"{address}\"\nlisten = \"{sip}\"\n"
        ));
        gateway.start();
        Self { gateway, asterisk, url }
    }

    /// Returns the names of Asterisk's softphone channels.
    pub fn softphone_legs(&self) -> Vec<String> {
        let channels = self.asterisk.run_cli("core show channels concise");
        let names = channels.lines().filter_map(|line| line.split('!').next());
        names
            .filter(|name| name.starts_with("PJSIP/quorumcall-softphone"))
            .map(str::to_owned)
            .collect()
    }
}

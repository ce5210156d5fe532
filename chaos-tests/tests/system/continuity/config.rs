//! The configuration files of the contact centre, its gateways and its PBXs.

use std::net::{IpAddr, Ipv4Addr};
use std::path::Path;
use std::time::Duration;

use chaos_tests::layer3::plan::Site;
use phone_lab::{Config, Host};

/// The address at which the sites reach the mail servers.
pub const SERVICES: IpAddr = IpAddr::V4(Ipv4Addr::new(10, 0, 0, 1));
/// The origin of the web app and of the site that embeds the chat.
pub const ORIGIN: &str = "http://127.0.0.1:8080";
pub const HTTP_PORT: u16 = 8080;
pub const CHAT_PORT: u16 = 8444;
pub const ACKNOWLEDGEMENT: &str = "We have your mail.";
/// The queue of each of a site's phone agents.
pub const AGENT_QUEUES: [&str; 6] =
    ["support", "support", "support", "expert", "sales", "callbacks"];

pub fn address(site: Site) -> IpAddr {
    Ipv4Addr::new(10, 0, site as u8 + 1, 10).into()
}

pub fn endpoint(site: Site) -> String {
    format!("{}:7400", address(site))
}

/// Returns the name of an agent, and of the agent's phone and voice.
pub fn agent_name(site: Site, index: usize) -> String {
    format!("agent-{site}{index}")
}

pub fn campaign_number(row: usize) -> String {
    format!("+38044300{row:04}")
}

pub fn centre() -> String {
    let mut text = include_str!("centre.toml").to_owned();
    for site in Site::ALL {
        text += &format!(
            "[[site]]\nid = '{site}'\nname = '{site}'\n\
             [[principal]]\nid = 'gateway-{site}'\nroles = ['ingress', 'gateway']\nsite = '{site}'\n"
        );
        for (index, queue) in AGENT_QUEUES.iter().enumerate() {
            let name = agent_name(site, index);
            text += &format!(
                "[[agent]]\nid = '{name}'\nname = '{name}'\nhome_site = '{site}'\n\
                 phone = '{name}'\nqueues.{queue} = 1\n"
            );
        }
    }
    text
}

pub fn gateway(site: Site, dir: &Path, mail_ca: &Path) -> String {
    let (address, password) = (address(site), dir.join("mail.password"));
    format!(
        "identity = 'gateway.identity'\nsite = '{site}'\n\
         [asterisk]\nurl = 'http://{address}:8088/ari'\npassword = 'lab-only'\n\
         [phones]\noutside = 'PJSIP/{{number}}@trunk'\n\
         [waiting]\nannounce_every = '0s'\n\
         [http]\nlisten = '{address}:{HTTP_PORT}'\ntrusted_proxies = ['10.0.0.0/16']\n\
         [pages]\naddress = '{ORIGIN}'\n\
         [chat]\nlisten = '{address}:{CHAT_PORT}'\ntrusted_proxies = ['10.0.0.0/16']\n\
         queue = 'messages'\norigins = ['{ORIGIN}']\n\
         [[mailbox]]\nname = 'support'\nqueue = 'messages'\naddress = 'support@shop.test'\n\
         imap = 'imaps://{SERVICES}'\nsmtp = 'smtps://{SERVICES}'\nca_file = {mail_ca:?}\n\
         password_file = {password:?}\nacknowledgement = '{ACKNOWLEDGEMENT}'\n"
    )
}

/// A run that starts with the previous release needs hand-written trunks, and keeps them.
pub fn asterisk(site: Site, host: &Host, has_automatic_trunks: bool) -> Config {
    let flow = "[queues]\nexten => 603,1,Gosub(quorumcall-flow,${EXTEN},1(main,support))\n";
    let mut config = Config::on_host(&site.to_string(), host)
        .queue("601", "expert")
        .prompt("menu", Duration::from_secs(30))
        .append("extensions.conf", flow);
    for index in 0..AGENT_QUEUES.len() {
        config = config.phone(&agent_name(site, index), &format!("10{index}"));
    }
    if has_automatic_trunks {
        return config.automatic_trunks();
    }
    for other in site.others() {
        config = config.trunk_to_site(&other.to_string(), other as u8 + 1);
    }
    config
}

//! Configuration files for the demo's Asterisk and connector.

use std::fs::{self, DirBuilder};
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::os::unix::fs::DirBuilderExt;
use std::path::Path;

use super::tune;
use crate::demo::scenario::plan::SITES;
use crate::demo::tracking::calls::PREFIX;

/// Templates for the files in `etc/`. Placeholders in braces are [filled in](fill).
const ETC_TEMPLATES: [(&str, &str); 9] = [
    ("ari.conf", include_str!("etc/ari.conf")),
    ("asterisk.conf", include_str!("etc/asterisk.conf")),
    ("extensions.conf", include_str!("etc/extensions.conf")),
    ("http.conf", include_str!("etc/http.conf")),
    ("logger.conf", include_str!("etc/logger.conf")),
    ("modules.conf", include_str!("etc/modules.conf")),
    ("musiconhold.conf", include_str!("etc/musiconhold.conf")),
    ("pjsip.conf", include_str!("etc/pjsip.conf")),
    ("rtp.conf", include_str!("etc/rtp.conf")),
];

/// The softphones' endpoint, whose example addresses serve as placeholders.
const SOFTPHONE_SAMPLE: &str =
    include_str!("../../../../../deploy/asterisk/pjsip-quorumcall-softphone.conf");

/// Asterisk's listen addresses and the connector's password.
#[derive(Clone, Debug)]
pub(super) struct AsteriskAccess {
    /// The SIP address for phones.
    pub sip: SocketAddr,
    /// The ARI address for the connector.
    pub ari: SocketAddr,
    /// The SIP address of the gateway that answers for the softphone.
    pub softphone: SocketAddr,
    /// The address for the softphone's audio.
    pub media: IpAddr,
    /// The connector's password.
    pub password: String,
}

/// Writes Asterisk's files into a new directory that only this user can read.
pub(super) fn write(dir: &Path, access: &AsteriskAccess) -> io::Result<()> {
    DirBuilder::new().mode(0o700).create(dir)?;
    for name in ["etc", "lib", "lib/outgoing", "lib/recording", "log", "music", "run"] {
        fs::create_dir(dir.join(name))?;
    }
    for (name, text) in ETC_TEMPLATES {
        fs::write(dir.join("etc").join(name), fill(text, dir, access))?;
    }
    // Without a transport, Asterisk resolves the host name for each call, which stalls offline.
    let endpoint = SOFTPHONE_SAMPLE
        .replace("type = endpoint\n", "type = endpoint\ntransport = udp\n")
        .replace("192.0.2.10", &access.media.to_string())
        .replace("127.0.0.1:5070", &access.softphone.to_string());
    fs::write(dir.join("etc/pjsip-quorumcall-softphone.conf"), endpoint)?;
    fs::write(dir.join("music/tune.sln"), tune::generate_sln())
}

fn fill(text: &str, dir: &Path, access: &AsteriskAccess) -> String {
    // A semicolon starts a comment in these files.
    let dir = dir.display().to_string().replace(';', "\\;");
    text.replace("{folder}", &dir)
        .replace("{prefix}", PREFIX)
        .replace("{sip}", &access.sip.to_string())
        .replace("{host}", &access.sip.ip().to_string())
        .replace("{ari}", &access.ari.port().to_string())
        .replace("{password}", &access.password)
}

/// Returns the connector's configuration. This Asterisk hosts the phones of agents at all sites.
pub(super) fn connector_config(identity: &Path, access: &AsteriskAccess) -> String {
    let AsteriskAccess { ari, password, .. } = access;
    let mut text = format!(
        "identity = {identity:?}\nsite = \"{}\"\n\
         [asterisk]\nurl = \"http://{ari}/ari\"\npassword = \"{password}\"\n\
         prompts_listen = \"127.0.0.1:0\"\n[phones.sites]\n",
        SITES[0]
    );
    for site in SITES {
        text += &format!("{site} = \"Local/{{phone}}@agents/n\"\n");
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    fn access() -> AsteriskAccess {
        AsteriskAccess {
            sip: "192.0.2.7:15060".parse().expect("a valid address"),
            ari: "127.0.0.1:40123".parse().expect("a valid address"),
            softphone: "192.0.2.7:40124".parse().expect("a valid address"),
            media: [192, 0, 2, 7].into(),
            password: "secret".into(),
        }
    }

    #[test]
    fn all_placeholders_are_filled_in() {
        for (name, text) in ETC_TEMPLATES {
            let filled = fill(text, Path::new("/tmp/a;b"), &access());
            // `${EXTEN}` is Asterisk syntax.
            let left = filled.match_indices('{').find(|(at, _)| !filled[..*at].ends_with('$'));
            assert_eq!(left, None, "{name}");
        }
        let of = |name: &str| {
            let found = ETC_TEMPLATES.iter().find(|(known, _)| *known == name).expect("a file");
            fill(found.1, Path::new("/tmp/a;b"), &access())
        };
        assert!(of("asterisk.conf").contains("=> /tmp/a\\;b/run\n"));
        assert!(of("pjsip.conf").contains("bind = 192.0.2.7:15060\n"));
        assert!(of("http.conf").contains("bindaddr = 127.0.0.1\nbindport = 40123\n"));
    }

    #[test]
    fn connector_parses_generated_config() {
        let dir = tempfile::tempdir().expect("a folder");
        let path = dir.path().join("gateway.toml");
        let identity = Path::new("/tmp/a \"b\"/pbx.identity");
        fs::write(&path, connector_config(identity, &access())).expect("writable");
        let served = ::gateway::ServicesConfig::load(&path).expect("a configuration");
        assert_eq!(served.identity, identity);
        let config = served.connector.expect("an Asterisk connector is configured");
        assert_eq!(config.asterisk.address, "127.0.0.1:40123");
        let dialled = config.phones.endpoint("kyiv", "olena", "lviv");
        assert_eq!(dialled.as_deref(), Some("Local/olena@agents/n"));
    }
}

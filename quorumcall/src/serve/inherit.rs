//! What a joining site inherits from the cluster.
//!
//! The token carries the options that the join itself needs. `gateway.toml` may hold passwords, so
//! the new node fetches it once it is a member.

use std::net::{IpAddr, SocketAddr};

use cli::Failure;
use i18n::tr;
use node::program::say;
use proto::api::v1::GetSiteOptionsRequest;

use super::addresses::{Machine, THIS_MACHINE, default_address};
use super::directory::{self, SiteDirectory};
use super::settings::SiteSettings;
use super::setup::ask_as_node;
use super::{ServeArgs, asterisk};

/// Returns the options of a new machine of `site`: all of `stored` if they are that site's, and
/// otherwise those that every site shares.
pub fn options(site: &str, stored: Option<SiteSettings>) -> SiteSettings {
    let mut stored = stored.unwrap_or_default();
    if stored.site == site {
        return SiteSettings { has_asterisk: false, ..stored };
    }
    // The centre's URLs have the same ports at every site.
    let has_domain = stored.https.is_some();
    let shared = |listen: Option<SocketAddr>| {
        listen.filter(|listen| has_domain && listen.ip().is_unspecified())
    };
    stored.https.iter_mut().for_each(|https| https.acme_listen = shared(https.acme_listen));
    SiteSettings {
        site: site.to_owned(),
        web_listen: shared(stored.web_listen),
        chat_listen: shared(stored.chat_listen),
        https: stored.https,
        ..SiteSettings::default()
    }
}

/// Installs the `gateway.toml` of the site's previous machine, unless this machine's has been edited.
/// Also connects Asterisk if the previous machine had done so.
pub async fn gateway_config(dir: &SiteDirectory, args: &ServeArgs) -> Result<(), Failure> {
    let file = dir.gateway_config();
    if directory::read(&file)? != Some(dir.settings.gateway_toml()) {
        return Ok(());
    }
    let request = GetSiteOptionsRequest { site: dir.settings.site.clone() };
    let stored = ask_as_node(dir, request).await?;
    let (Ok(previous), Some(text)) =
        (toml::from_str::<SiteSettings>(&stored.serve_toml), stored.gateway_toml)
    else {
        return Ok(());
    };
    let mut text = dir.settings.update_gateway_toml(&text.value, &previous).unwrap_or(text.value);
    if previous.has_asterisk {
        let requested = args.asterisk.flatten();
        text = with_media_address(&text, &dir.settings, requested, &THIS_MACHINE);
    }
    directory::write(&file, &text)?;
    say(&tr!("serve-inherited", site = dir.settings.site, address = dir.settings.node_address()));
    // The site must vote and serve chats even without Asterisk, whose absence raises an alarm.
    if previous.has_asterisk
        && args.asterisk.is_none()
        && let Err(Failure { why, remedy, .. }) = asterisk::connect(dir, None).await
    {
        say(&tr!("serve-inherited-asterisk-failed", why, remedy));
    }
    Ok(())
}

/// Replaces the softphones' media address in `text`, unless it leads to this machine.
fn with_media_address(
    text: &str,
    settings: &SiteSettings,
    requested: Option<IpAddr>,
    machine: &Machine,
) -> String {
    let table = text.parse::<toml::Table>().unwrap_or_default();
    let old = table.get("softphone").and_then(|it| it.get("media_address")?.as_str());
    let Some(old) = old.and_then(|old| old.parse::<IpAddr>().ok()) else { return text.to_owned() };
    // Behind NAT, only DNS knows the address at which browsers reach the machine.
    let public = settings.site_name().map(|name| (machine.resolve)(&name)).unwrap_or_default();
    let kept = Some(old).filter(|old| (machine.has_address)(*old) || public.contains(old));
    let named = public.iter().copied().find(|ip| ip.is_ipv4() == old.is_ipv4());
    let new = requested.or(kept).or(named).or_else(default_address).unwrap_or(old);
    text.replace(&format!("media_address = \"{old}\""), &format!("media_address = \"{new}\""))
}

#[cfg(test)]
mod tests {
    use super::*;

    const KYIV: &str = "stage = 'complete'\nsite = 'kyiv'\nadmin = 'olena'\nlisten = '0.0.0.0:7500'\n\
        web_listen = '0.0.0.0:9443'\nchat_listen = '192.0.2.1:9444'\nhas_asterisk = true\n\
        https = { domain = 'desk.example', acme_directory = 'https://ca.example/dir' }";

    #[test]
    fn new_site_inherits_only_the_names_and_public_ports() {
        let kyiv: SiteSettings = toml::from_str(KYIV).unwrap();
        let lviv = options("lviv", Some(kyiv.clone()));
        assert!(lviv.https == kyiv.https && lviv.listen == SiteSettings::default().listen);
        assert_eq!([lviv.web_listen, lviv.chat_listen], [kyiv.web_listen, None]);
        let own = toml::to_string(&options("kyiv", Some(kyiv))).unwrap();
        assert!(own.contains("192.0.2.1:9444"), "{own}");
        assert!(!own.contains("asterisk"), "release 0.1.6 rejects the key");
    }

    #[test]
    fn media_address_follows_the_name_of_the_site() {
        let machine = Machine { has_address: |_| false, resolve: |_| vec![[192, 0, 2, 2].into()] };
        let text = |ip: &str| format!("[softphone]\nmedia_address = \"{ip}\"\n");
        let settings = toml::from_str(KYIV).unwrap();
        let adapt =
            |requested| with_media_address(&text("192.0.2.1"), &settings, requested, &machine);
        assert_eq!(adapt(None), text("192.0.2.2"));
        assert_eq!(adapt(Some([192, 0, 2, 3].into())), text("192.0.2.3"));
    }
}

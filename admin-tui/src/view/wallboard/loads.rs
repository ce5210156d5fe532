//! Shows which sites' agents are handling the contacts that arrived at an out-of-service site.

use cli::status::SiteRow;
use i18n::tr;

use crate::data::dashboard::Dashboard;

/// Returns a line per out-of-service site, such as
/// `contacts via lviv: 9 handled at kyiv, 5 at dnipro, 6 waiting`.
pub(super) fn describe_all(dashboard: &Dashboard) -> Vec<String> {
    let out = dashboard.sites.iter().filter(|site| site.state != "active" || site.silent);
    out.filter_map(describe_site).collect()
}

/// Describes which sites handle an out-of-service site's contacts, or returns `None` if the node is
/// too old to report this.
fn describe_site(site: &SiteRow) -> Option<String> {
    let carriers = site.carried_by.as_ref()?.iter().enumerate();
    let with = carriers.map(|(at, carrier)| match at {
        // Only the first item spells out "handled".
        0 => tr!("console-load-with-agents", count = carrier.contacts, site = carrier.site),
        _ => tr!("console-load-at-site", count = carrier.contacts, site = carrier.site),
    });
    let mut parts: Vec<_> = with.collect();
    if site.waiting > 0 || parts.is_empty() {
        parts.push(tr!("console-waiting-count", count = site.waiting));
    }
    let contacts = parts.join(", ");
    Some(tr!("console-load-via-site", site = site.id, contacts))
}

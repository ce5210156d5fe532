//! The default for a site's `island` setting.
//!
//! It is on in a new centre and, from feature level 7, at every site with a connector. Otherwise it
//! stays off in a centre that was configured before island mode existed.

use std::collections::BTreeSet;

use acd::config::Object as Whole;
use acd::ids::SiteId;
use acd::roles::Role;
use acd::{level, limits};

use super::running::RunningConfig;
use crate::CentreFile;

/// Returns the site of `object`, if the object is a connector's principal.
fn connector_site(object: &Whole) -> Option<SiteId> {
    let Whole::Principal(principal) = object else { return None };
    let is_connector =
        principal.roles.contains(Role::Ingress) && principal.roles.contains(Role::Gateway);
    principal.site.clone().filter(|_| is_connector)
}

/// Applies the default island-mode setting to sites whose entries in `file` omit `island`.
pub(super) fn apply_island_default(
    desired: &mut [Whole],
    file: &CentreFile,
    running: &RunningConfig,
) {
    let existing = || running.objects.values().map(|configured| &configured.whole);
    let sites =
        || existing().filter_map(|it| if let Whole::Site(site) = it { Some(site) } else { None });
    let is_new = running.feature_level >= level::ISLANDS
        && !existing().any(|it| matches!(it, Whole::Queue(_)));
    // A new site follows the existing ones.
    let is_on = |id: &SiteId| match sites().find(|site| site.config.id == *id) {
        Some(site) => site.options.island.is_some(),
        None => sites().any(|site| site.options.island.is_some()),
    };
    let with_connector: BTreeSet<_> = existing()
        .filter_map(connector_site)
        .chain(desired.iter().filter_map(connector_site))
        .collect();
    let has_pbx =
        |id: &SiteId| running.feature_level >= level::DEFAULT_RESCUE && with_connector.contains(id);
    let is_unsaid = |id: &SiteId| file.sites.iter().any(|it| it.id.0 == *id && it.island.is_none());
    for object in desired {
        if let Whole::Site(site) = object
            && is_unsaid(&site.config.id)
            && (is_new || is_on(&site.config.id) || has_pbx(&site.config.id))
        {
            site.options.island = Some(limits::ISLAND_AFTER);
        }
    }
}

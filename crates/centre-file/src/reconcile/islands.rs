//! The default for a site's `island` setting.
//!
//! It is on in a new centre but stays off in one configured before island mode existed, where
//! applying an unchanged file must be a no-op.

use acd::config::Object as Whole;
use acd::ids::SiteId;
use acd::level;
use acd::time::Millis;

use super::running::RunningConfig;
use crate::CentreFile;

/// Default time without a quorum before a site enters island mode.
const DEFAULT_ISLAND_DELAY: Millis = Millis::seconds(10);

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
    let is_unsaid = |id: &SiteId| file.sites.iter().any(|it| it.id.0 == *id && it.island.is_none());
    for object in desired {
        if let Whole::Site(site) = object
            && is_unsaid(&site.config.id)
            && (is_new || is_on(&site.config.id))
        {
            site.options.island = Some(DEFAULT_ISLAND_DELAY);
        }
    }
}

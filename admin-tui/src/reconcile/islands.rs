//! The default of a site's `island`. It is on in a new centre, and stays off in one that was set up before there were islands:
//! there, a file that has not changed must change nothing.

use acd::config::Object as Whole;
use acd::ids::SiteId;
use acd::time::Millis;

use super::running::Running;
use crate::centre_file::CentreFile;

/// Time without a majority after which a city serves its own callers, unless its entry says otherwise.
const ISLAND_AFTER: Millis = Millis::seconds(10);

/// Gives the default to the sites whose entries do not name `island`.
pub(super) fn by_default(wanted: &mut [Whole], file: &CentreFile, running: &Running) {
    let there = || running.objects.values().map(|configured| &configured.whole);
    let sites =
        || there().filter_map(|it| if let Whole::Site(site) = it { Some(site) } else { None });
    let is_new = running.rules >= 4 && !there().any(|it| matches!(it, Whole::Queue(_)));
    // A site that is added does as the others do.
    let is_on = |id: &SiteId| match sites().find(|site| site.config.id == *id) {
        Some(site) => site.options.island.is_some(),
        None => sites().any(|site| site.options.island.is_some()),
    };
    let is_unsaid = |id: &SiteId| file.sites.iter().any(|it| it.id.0 == *id && it.island.is_none());
    for object in wanted {
        if let Whole::Site(site) = object
            && is_unsaid(&site.config.id)
            && (is_new || is_on(&site.config.id))
        {
            site.options.island = Some(ISLAND_AFTER);
        }
    }
}

//! Fixtures for report tests.

use std::sync::Arc;

use acd::Centre;
use acd::command::{ClusterCommand, Command, ConfigCommand, Submission};
use acd::ids::{PrincipalId, SiteId};
use acd::text::Label;
use acd::time::LogTime;
use acd::timetable::Rules;
use storage::records::{LoggedRecord, RecordStore};

use super::totals::TotalsReader;
use super::{Sources, StateFork};

/// Returns the fork of an empty centre whose reporting days are in `zone`.
pub(super) fn fork_in(zone: &str) -> StateFork {
    let mut centre = Centre::new();
    let olena = PrincipalId::new("olena").unwrap();
    let init = ClusterCommand::Init {
        cluster: Label::new("test").unwrap(),
        site: SiteId::new("kyiv").unwrap(),
        admin: olena.clone(),
        replay: false,
        rules: Some(acd::limits::CLUSTER_VERSION_MAX),
    };
    let rules = Some(Rules::new(zone).unwrap());
    let days = ConfigCommand::PutTimetable { of: None, rules };
    for (index, command) in [(1, Command::from(init)), (2, days.into())] {
        let submission = Submission::new(olena.clone(), command);
        centre.apply(index, LogTime(0), submission, &mut Vec::new()).unwrap();
    }
    StateFork::of(&centre)
}

/// Returns sources without daily totals.
pub(super) fn sources<'a>(
    records: &'a RecordStore,
    recent: &'a [Arc<LoggedRecord>],
) -> Sources<'a> {
    let totals = TotalsReader::new(records, &fork_in("UTC"), LogTime(0));
    Sources { records, recent, totals, is_wanted: &|| true }
}
